"""Rules work beside what the scheduler, the API server, the cleanup controller and a late CRD do."""

from framework.objects import grant, thing
from stage import check, definition, require

from controllers.cases.cleanup_and_ttl import EXPIRED, cleans
from controllers.cases.common import (
    account,
    backlog,
    becomes,
    data_of,
    generates,
    pause,
    rule_policy,
    settle,
    start,
    stop,
    stored,
    writes,
)


def test_a_binding_of_a_pod_starts_a_rule(site, ns):
    replica = start(site)
    pod = thing("Pod", "pod", ns, spec={"containers": [{"name": "c", "image": "app"}]})
    site.put(account("default", ns), pod)
    bindings = {"kinds": ["Pod/binding"], "namespaces": []}
    site.enact(generates("placed", ns, {"node": "{{request.object.target.name}}"}, bindings))
    binding = thing("Binding", "pod", ns, target={"kind": "Node", "name": "one"})
    check("the Pod is bound", site.api.req("POST", site.api.obj_path(pod) + "/binding", binding)[0] == 201)
    becomes("the rule runs with that request", lambda: data_of(site, "placed-pod", ns), {"node": "one"})
    site.api.req("DELETE", site.api.obj_path(pod) + "?gracePeriodSeconds=0")
    settle(replica, timers=2)
    check("its object outlives the Pod", not stored(site, pod) and data_of(site, "placed-pod", ns) == {"node": "one"})


def test_a_cleanup_counts_like_a_users_deletion(site, ns):
    def results():
        return [data_of(site, f"{rule}-{name}", ns) for rule in ("with", "after") for name in ("expired", "tidied")]

    value, secrets = {"v": "1"}, {"kinds": ["Secret"]}
    start(site)
    site.enact(
        generates("with", ns, value, secrets),
        generates("after", ns, value, secrets | {"operations": ["DELETE"]}, synchronize=False),
    )
    site.put(thing("Secret", "expired", ns), thing("Secret", "tidied", ns))
    becomes("both triggers get their object", results, [value, value, None, None])
    site.patch(thing("Secret", "expired", ns), {"metadata": {"labels": EXPIRED}})
    becomes("a TTL counts", results, [None, value, value, None])
    site.put(cleans(ns, "Secret"))
    becomes("a cleanup policy counts", results, [None, None, value, value])


def test_an_object_comes_once_its_crd_arrives(site, ns):
    wanted = thing("Widget", "late-a", ns, "late.example.com/v1")
    site.put(*grant("widgets", "late.example.com", "widgets", "create update delete"))
    start(site)
    site.enact(generates("late", ns, apiVersion=wanted["apiVersion"], kind="Widget", data={"spec": {"size": 1}}))
    site.put(account("a", ns))
    becomes("the trigger is listed", lambda: backlog(site, "failed"), [f"ServiceAccount {ns}/a"])
    site.define(definition("late.example.com", "Widget", "widgets", "Namespaced"))
    check("the object comes by itself", require("the object", lambda: stored(site, wanted), 90)["spec"] == {"size": 1})


def test_a_service_keeps_its_cluster_ip(site, ns):
    def serves(port):
        return generates("web", ns, kind="Service", data={"spec": {"ports": [{"port": port}]}})

    def address():
        spec = (stored(site, thing("Service", "web-a", ns)) or {}).get("spec")
        return spec and (spec["clusterIP"], spec["ports"][0]["port"])

    replica = start(site)
    site.enact(serves(80))
    site.put(account("a", ns))
    cluster_ip, _ = require("the Service", address)
    site.patch(serves(81), serves(81))
    becomes("an edit of the rule keeps the address", address, (cluster_ip, 81))
    settle(replica)
    stop(replica)
    before = writes(replica, "/services")
    replica.start()
    settle(replica, timers=2)
    check("a restart writes nothing", writes(replica, "/services") == before and address() == (cluster_ip, 81))


def test_waiting_requests_mutate_in_their_order(site, ns):
    step = "{{target.data.steps}} {{request.oldObject.metadata.labels.v}}>{{request.object.metadata.labels.v}}"
    mutate = {
        "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "log", "namespace": ns}],
        "patchStrategicMerge": {"data": {"steps": step}},
    }
    site.put(account("a", ns, v="0"), thing("ConfigMap", "log", ns, data={"steps": "begin"}))
    replica = start(site)
    site.enact(rule_policy("p", ns, {"operations": ["UPDATE"]}, mutate=mutate))
    pause(site, replica)
    for version in "1234":
        site.patch(account("a", ns), account("a", ns, v=version))
    pause(site, replica, position="on")
    becomes("each runs once, in order", lambda: data_of(site, "log", ns), {"steps": "begin 0>1 1>2 2>3 3>4"})
