"""The promises of safety.md that the simulation cannot try, because they are about cleanup, resource filters or admission."""

import json

from framework.objects import CEL, mutating, rules, thing
from stage import check, require

from controllers.cases.common import (
    TRIGGER_NAME,
    account,
    becomes,
    data_of,
    generates,
    generating,
    rule_policy,
    settle,
    start,
    stop,
    stored,
)

V1 = {"v": "1"}
CLEANUP_KINDS = ("ClusterCleanupPolicy", "CleanupPolicy", "DeletingPolicy", "NamespacedDeletingPolicy")
NAMESPACED_CLEANUP_KINDS = ("CleanupPolicy", "NamespacedDeletingPolicy")


def deletes_unless_kept(kind, ns):
    """Each second, deletes the ConfigMaps with the label `by: KIND`, unless the ConfigMap that their key `keeper` names has `keep: yes`."""
    is_namespaced = kind in NAMESPACED_CLEANUP_KINDS
    selector = {"matchLabels": {"by": kind}}
    if "Cleanup" in kind:
        path = f"/api/v1/namespaces/{ns}/configmaps/" + "{{target.data.keeper}}"
        spec = {
            "schedule": "@every 1s",
            "match": {"any": [{"resources": {"kinds": ["ConfigMap"], "selector": selector}}]},
            "context": [{"name": "keep", "apiCall": {"urlPath": path, "jmesPath": "data.keep", "default": "no"}}],
            "conditions": {"all": [{"key": "{{keep}}", "operator": "NotEquals", "value": "yes"}]},
        }
    else:
        place = "" if is_namespaced else f"'{ns}', "
        keep = f"resource.Get('v1', 'configmaps', {place}object.data.keeper).data.keep"
        spec = {
            "schedule": "* * * * * * *",
            "matchConstraints": rules() | {"objectSelector": selector},
            "conditions": [{"name": "unkept", "expression": keep + " != 'yes'"}],
        }
    return thing(kind, "tidy", ns if is_namespaced else None, "kyverno.io/v2" if "Cleanup" in kind else CEL, spec=spec)


def test_each_kind_of_cleanup_deletes_only_what_it_has_evaluated(site, ns):
    other = ns + "-2"
    site.namespace(other)
    keepers = {"free": "no", "forbidden": "yes", "unavailable": "yes"}

    def candidate(kind, name, namespace=ns):
        data = {"keeper": name} if name in keepers else V1
        return thing("ConfigMap", f"{kind.lower()}-{name}", namespace, labels={"by": kind}, data=data)

    def lines(message):
        return [json.loads(line) for line in replica.log().split("\n")[:-1] if message in line]

    site.put(*(thing("ConfigMap", name, ns, data={"keep": keep}) for name, keep in keepers.items()))
    site.put(*(candidate(kind, name) for kind in CLEANUP_KINDS for name in (*keepers, "incomplete")))
    site.put(*(candidate(kind, "free", other) for kind in CLEANUP_KINDS))
    replica = start(site)
    statuses = {"/configmaps/forbidden": 403, "/configmaps/unavailable": 500}
    replica.proxy.fault = lambda target: next((code for part, code in statuses.items() if part in target), None)
    site.put(*(deletes_unless_kept(kind, ns) for kind in CLEANUP_KINDS))
    require("a run of each policy", lambda: len({line["policy"] for line in lines("a cleanup policy ran")}) == 4, 90)
    deleted = {(line["object"], line["policy"].split()[0]) for line in lines("deleted an object")}
    for kind in CLEANUP_KINDS:
        check(f"{kind}: what nothing keeps goes", stored(site, candidate(kind, "free")) is None)
        check(f"{kind}: the log names the policy", (f"ConfigMap {ns}/{kind.lower()}-free", kind) in deleted, deleted)
        for name in ("forbidden", "unavailable", "incomplete"):
            check(f"{kind}: the object stays if its condition is {name}", stored(site, candidate(kind, name)))
        check(
            f"{kind}: only a cluster-wide policy deletes elsewhere",
            bool(stored(site, candidate(kind, "free", other))) == (kind in NAMESPACED_CLEANUP_KINDS),
        )


def in_namespace(policy, ns):
    """Returns the namespaced form of a cluster-wide policy."""
    text = json.dumps(policy["spec"]).replace(f"Apply('{ns}', ", "Apply(").replace(f', "namespaces": ["{ns}"]', "")
    kind = "Policy" if policy["kind"] == "ClusterPolicy" else "Namespaced" + policy["kind"]
    return thing(kind, policy["metadata"]["name"], ns, policy["apiVersion"], spec=json.loads(text))


def marking_policies(prefix, ns, operation):
    """Returns policies that generate the ConfigMap POLICY-TRIGGER, or add that key to the ConfigMap `target`."""
    names = [f"{prefix}-{number}" for number in range(4)]
    match, constraints = {"operations": [operation]}, rules("serviceaccounts", operations=[operation])
    cel = generating(names[1], ns, "{'v': '1'}")
    cel["spec"] = {
        "matchConstraints": constraints,
        "generate": json.loads(json.dumps(cel["spec"]["generate"]).replace("object.metadata.name", "request.name")),
    }
    target = {"apiVersion": "v1", "kind": "ConfigMap", "name": "target", "namespace": ns}
    targets = rules()
    targets["resourceRules"][0]["resourceNames"] = ["target"]
    patch = {"data": {f"{names[2]}-{TRIGGER_NAME}": "1"}}
    return [
        generates(names[0], ns, V1, match, synchronize=False),
        cel,
        rule_policy(names[2], ns, match, mutate={"targets": [target], "patchStrategicMerge": patch}),
        mutating(
            names[3],
            f"[JSONPatch{{op: 'add', path: '/data/{names[3]}-' + request.name, value: '1'}}]",
            None,
            constraints,
            evaluation={"mutateExisting": {"enabled": True}},
            targetMatchConstraints=targets,
        ),
    ]


def test_an_exempt_object_triggers_no_kind_of_policy(site, ns):
    def marks():
        found = site.api.req("GET", f"/api/v1/namespaces/{ns}/configmaps")[2]["items"]
        return ({o["metadata"]["name"] for o in found} | set(data_of(site, "target", ns))) - {"target", "v"}

    site.put(thing("ConfigMap", "target", ns, data=V1))
    replica = start(site, "--resource-filters=[ServiceAccount,*,exempt]")
    policies = {
        operation: marking_policies("wide-" + operation.lower(), ns, operation)
        + [in_namespace(policy, ns) for policy in marking_policies("own-" + operation.lower(), ns, operation)]
        for operation in ("CREATE", "UPDATE", "DELETE")
    }
    site.enact(*(policy for group in policies.values() for policy in group))
    settle(replica)
    wanted = set()
    for operation, send in (
        ("CREATE", site.put),
        ("UPDATE", lambda o: site.patch(o, {"metadata": {"labels": V1}})),
        ("DELETE", site.remove),
    ):
        for name in ("exempt", "plain"):
            send(account(name, ns))
        wanted |= {policy["metadata"]["name"] + "-plain" for policy in policies[operation]}
        becomes(f"{operation} of the other object triggers each policy", marks, wanted)
        settle(replica)
    check("the exempt one has triggered none", marks() == wanted, marks() - wanted)


def test_a_filtered_trigger_loses_nothing_while_it_exists(site, ns):
    def contents(trigger):
        return [data_of(site, f"{name}-{trigger}", ns) for name in ("classic", "own", "cel")]

    replica, selected = start(site), {"selector": {"matchLabels": V1}}
    cel = generating("cel", ns, "{'v': '1'}")
    cel["spec"]["matchConstraints"]["objectSelector"] = selected["selector"]
    site.enact(generates("classic", ns, V1, selected), in_namespace(generates("own", ns, V1, selected), ns), cel)
    site.put(*(triggers := [account("exempt", ns, **V1), account("plain", ns, **V1)]))
    becomes("all generate", lambda: contents("exempt") + contents("plain"), [V1] * 6)
    settle(replica)
    stop(replica)
    replica = start(site, "--resource-filters=[ServiceAccount,*,exempt]")
    for trigger in triggers:
        site.patch(trigger, {"metadata": {"labels": None}})
    becomes("the objects of the other trigger go", lambda: contents("plain"), [None] * 3)
    settle(replica, timers=2.5)
    check("these stay", contents("exempt") == [V1] * 3, contents("exempt"))
    site.remove(account("exempt", ns))
    becomes("until their trigger is deleted", lambda: contents("exempt"), [None] * 3)


def test_a_tenants_cel_policy_spares_generated_objects_and_quotas(site, ns):
    start(site)
    site.put(quota := thing("ResourceQuota", "quota", ns, spec={"hard": {"pods": "1", "secrets": "1"}}))
    status = rules("resourcequotas/status", operations=["UPDATE"])
    raises = "[JSONPatch{op: 'add', path: '/status/hard/%s', value: '100'}]"
    site.enact(
        generates("classic", ns, V1),
        generating("cel", ns, "{'v': '1'}"),
        mutating("data", "[JSONPatch{op: 'add', path: '/data/v', value: 'changed'}]", ns),
        mutating("tenant", raises % "pods", ns, status),
        mutating("operator", raises % "secrets", None, status),
    )
    site.put(thing("ConfigMap", "own", ns, data=V1), account("a", ns))
    check("it mutates the tenant's own object", data_of(site, "own", ns) == {"v": "changed"})
    becomes("but no generated one", lambda: [data_of(site, name, ns) for name in ("classic-a", "cel-a")], [V1, V1])
    written = site.patch(quota, {"status": quota["spec"]}, "/status").document
    check("nor the status", written["status"]["hard"] == {"pods": "1", "secrets": "100"}, written)
