"""A generated object follows its trigger, source and rule, and keeps its random values.

Each test waits for an event that it names. To show that nothing happens, it waits for a witness: the last rule of the same policy,
which runs after the others in the same job.
"""

import base64
import itertools
import os

from framework.installation import eventually
from framework.objects import rules, thing, validating
from stage import check

from controllers.cases.common import (
    ALL,
    LABEL,
    account,
    backlog,
    becomes,
    data_of,
    generates,
    pause,
    rule_policy,
    start,
    stored,
    uid_of,
    writes,
)
from controllers.cases.pauses_and_retries import allow
from controllers.cases.reports_and_events import items

COMPAT = "--kyverno-compat"
V1, V2 = {"v": "1"}, {"v": "2"}
RANDOM = {"v": "{{ random('[a-z]{16}') }}"}
DEPLOYMENTS = {"kinds": ["Deployment"]}
REVISION = {"metadata": {"annotations": {"deployment.kubernetes.io/revision": "7"}}}


def deployment(name, ns):
    template = {"metadata": {"labels": V1}, "spec": {"containers": [{"name": "c", "image": "app"}]}}
    return thing(
        "Deployment", name, ns, "apps/v1", spec={"replicas": 3, "selector": {"matchLabels": V1}, "template": template}
    )


def with_witness(ns, *policies):
    """One policy with their rules. Its last rule copies the replicas and the revision of a Deployment to the ConfigMap witness-NAME."""
    seen = {
        "v": "{{request.object.spec.replicas}}/{{request.object.metadata.annotations.\"deployment.kubernetes.io/revision\" || ''}}"
    }
    joined = [
        one["spec"]["rules"][0] | {"name": one["metadata"]["name"]}
        for one in (*policies, generates("witness", ns, seen, DEPLOYMENTS))
    ]
    return thing("ClusterPolicy", ns, version="kyverno.io/v1", spec={"background": False, "rules": joined})


def write_subresources(site, ns, name):
    for subresource, patch, seen in (("/scale", {"spec": {"replicas": 1}}, "1/"), ("/status", REVISION, "1/7")):
        assert site.patch(deployment(name, ns), patch, subresource).allowed
        becomes(
            f"the rules have run for the write to {subresource}",
            lambda: data_of(site, f"witness-{name}", ns),
            {"v": seen},
        )


def update_until(site, trigger, what, has_happened):
    """The API server learns of a new webhook a moment after the policy is ready, so the first updates may not be recorded."""
    serial = itertools.count()
    check(
        what,
        eventually(
            lambda: (
                site.patch(trigger, {"metadata": {"labels": {"n": str(next(serial))}}}).allowed
                and eventually(has_happened, 2)
            )
        ),
    )


def test_objects_follow_a_subresource_and_keep_their_password(site, ns):
    start(site, COMPAT)
    several = {
        "preconditions": {"all": [{"key": "{{request.object.spec.replicas}}", "operator": "GreaterThan", "value": 1}]}
    }
    site.enact(
        with_witness(
            ns, generates("password", ns, RANDOM, DEPLOYMENTS), generates("budget", ns, V1, DEPLOYMENTS, several)
        )
    )
    site.put(deployment("web", ns))
    becomes("the budget is generated", lambda: data_of(site, "budget-web", ns), V1)
    password, drawn = thing("ConfigMap", "password-web", ns), eventually(lambda: data_of(site, "password-web", ns))
    write_subresources(site, ns, "web")
    becomes("scaling deletes it", lambda: data_of(site, "budget-web", ns), None)
    site.patch(deployment("web", ns), {"metadata": {"labels": V2}, "spec": {"replicas": 2}})
    becomes("an update brings it back", lambda: data_of(site, "budget-web", ns), V1)
    check("none of that changes the password", drawn and data_of(site, "password-web", ns) == drawn)
    site.patch(password, {"metadata": {"annotations": {"backup": "daily"}}, "data": {"v": "by hand"}})
    becomes("an edit is undone", lambda: stored(site, password)["metadata"].get("annotations"), None)
    check("but a password that was set by hand stays", data_of(site, "password-web", ns) == {"v": "by hand"})


def test_a_restart_rule_runs_once_for_each_request(site, ns):
    def mark():
        return stored(site, web)["spec"]["template"]["metadata"].get("annotations")

    allow(site, "apps", "deployments")
    start(site)
    web = deployment("web", ns)
    restart = {
        "targets": [{"apiVersion": "apps/v1", "kind": "Deployment", "name": "web", "namespace": ns}],
        "patchStrategicMerge": {"spec": {"template": {"metadata": {"annotations": RANDOM}}}},
    }
    site.enact(with_witness(ns, rule_policy("restart", ns, DEPLOYMENTS, mutate=restart)))
    site.put(web)
    becomes("the rules have run for the creation", lambda: data_of(site, "witness-web", ns), {"v": "3/"})
    assert eventually(mark)
    first = mark()
    write_subresources(site, ns, "web")
    check("they do not restart it", mark() == first)
    update_until(site, web, "an update does", lambda: mark() != first)


def test_a_rotation_reaches_every_clone(site, ns):
    source, clone = (
        thing("ConfigMap", "source", ns, labels={"app.kubernetes.io/managed-by": "kyverno"}, data=V1),
        {"namespace": ns, "name": "source"},
    )
    site.put(source, thing("ConfigMap", "settings", ns, data={"excludeUsernames": "backup-robot"}))
    start(site, COMPAT, f"--kyverno-config={ns}/settings")
    site.enact(
        generates("plain", ns, clone=clone),
        generates("named", ns, match={"operations": ["CREATE", "UPDATE"]}, clone=clone),
    )
    site.put(account("a", ns), account("b", ns))
    names = ["named-a", "plain-a", "plain-b", "named-b"]
    becomes("all are cloned", lambda: [data_of(site, name, ns) for name in names], [V1] * 4)
    for name in ("plain-b", "named-b"):
        site.patch(thing("ConfigMap", name, ns), {"data": {"v": "edited"}})
    becomes("edits are undone, also under `operations`", lambda: [data_of(site, name, ns) for name in names], [V1] * 4)
    site.patch(source, {"data": V2})
    becomes("all follow the source", lambda: [data_of(site, name, ns) for name in names], [V2] * 4)


def test_a_replaced_object_is_restored(site, ns):
    replica = start(site)
    site.put(thing("ConfigMap", "p-first", ns, data=V2))
    site.enact(generates("p", ns, V1))
    site.put(*(account(name, ns) for name in ("first", "replaced", "controlled")))
    becomes("it generates", lambda: [data_of(site, f"p-{name}", ns) for name in ("replaced", "controlled")], [V1] * 2)
    pause(site, replica)  # so that both requests of `kubectl replace --force` come before the rule
    controller = {
        "apiVersion": "v1",
        "kind": "ServiceAccount",
        "name": "first",
        "uid": uid_of(site, account("first", ns)),
        "controller": True,
    }
    for name, owners in (("replaced", []), ("controlled", [controller])):
        successor = thing("ConfigMap", f"p-{name}", ns, data=V2)
        site.remove(successor)
        site.put(successor | {"metadata": successor["metadata"] | {"ownerReferences": owners}})
    pause(site, replica, position="on")
    becomes("the successor is overwritten", lambda: data_of(site, "p-replaced", ns), V1)
    check(
        "and has the rule's labels",
        stored(site, thing("ConfigMap", "p-replaced", ns))["metadata"]["labels"][LABEL + "policy-name"] == "p",
    )
    becomes(
        "the others are refused",
        lambda: backlog(site, "failed"),
        [f"ServiceAccount {ns}/{name}" for name in ("controlled", "first")],
    )
    check("and never written", not writes(replica, "/p-first") and not writes(replica, "/p-controlled"))


def test_an_orphaned_report_goes_with_its_subject(site, ns):
    def reported():
        return sorted(report["scope"]["name"] for report in items(site, ns))

    start(site, "--resync-interval=3s")
    site.enact(validating("audit", "false", ns, rules("serviceaccounts"), validationActions=["Audit"]))
    site.put(account("gone", ns), account("living", ns))
    becomes("both are reported", reported, ["gone", "living"])
    for report in items(site, ns):  # as the garbage collector does for a deletion that orphans
        site.patch(report, {"metadata": {"ownerReferences": None}})
    site.remove(account("gone", ns))
    becomes("only the report of the living object stays", reported, ["living"])


def test_optional_records_leave_room_for_required_ones(site, ns):
    webhook = site.replica(ALL, "--controllers-role=webhook")
    site.put(account("a", ns))
    site.enact(
        generates("password", ns, RANDOM, synchronize=False),
        generates("farewell", ns, V1, {"operations": ["DELETE"]}, synchronize=False),
    )

    def update_is_dropped():
        noise = base64.b64encode(os.urandom(30_000)).decode()
        assert site.patch(account("a", ns), {"metadata": {"annotations": {"noise": noise}}}).allowed
        return webhook.metric("portcullis_controller_dropped_total") > 0

    check("without a leader, updates are admitted until they are no longer recorded", eventually(update_is_dropped))
    for _ in range(20):
        update_is_dropped()
    check("none waits for room", webhook.metric("portcullis_controller_queued") == 0)
    check("a deletion that must be recorded is admitted", site.remove(account("a", ns)).allowed)
    site.replica(ALL, "--controllers-role=worker", asked=False)
    becomes("and runs", lambda: data_of(site, "farewell-a", ns), V1)
    site.put(account("b", ns))
    becomes("a new trigger runs", lambda: data_of(site, "password-b", ns) is not None, True)
    site.remove(thing("ConfigMap", "password-b", ns))
    update_until(site, account("b", ns), "updates are recorded again", lambda: data_of(site, "password-b", ns))
