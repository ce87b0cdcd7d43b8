"""Pausing, failed triggers, and changes of the cluster around the controllers."""

import base64
import gzip
import json
import random
import re
import subprocess

import stage
from framework.installation import eventually
from framework.objects import CEL, RBAC, binding, mutating, rules, thing, validating
from stage import check

from controllers.cases.common import (
    ALL,
    account,
    backlog,
    becomes,
    data_of,
    generates,
    generating,
    journal,
    pause,
    rule_policy,
    settle,
    start,
    stop,
    stored,
    triggers_command,
    uid_of,
    writes,
)
from controllers.cases.reports_and_events import TTL, cleanup, items

V1, V2 = {"v": "1"}, {"v": "2"}


def keys(site, *shards):
    return [key for shard in shards for key in (stored(site, journal(shard)) or {}).get("data", {})]


def allow(site, group, resource):
    site.put(
        thing(
            "ClusterRole",
            resource,
            version=RBAC + "/v1",
            rules=[{"apiGroups": [group], "resources": [resource], "verbs": ["*"]}],
        ),
        binding(resource, resource, {"kind": "ServiceAccount", "name": "portcullis", "namespace": "portcullis"}),
    )


def patches(name, ns, match, data):
    policy = rule_policy(
        name,
        ns,
        match,
        mutate={
            "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "target", "namespace": ns}],
            "patchStrategicMerge": {"data": data},
        },
    )
    policy["spec"]["webhookTimeoutSeconds"] = min(10 * stage.SLOWDOWN, 30)  # a large request must be recorded within it
    return policy


def test_pause(site, ns):
    replica = start(site)
    site.enact(
        generates("sync", ns, V1),
        generates("once", ns, V1, synchronize=False),
        generates(
            "seen",
            ns,
            V1,
            {"operations": ["UPDATE"]},
            name="seen-{{request.object.metadata.labels.n}}",
            synchronize=False,
        ),
    )
    site.put(account("old", ns))
    becomes("it generates", lambda: data_of(site, "sync-old", ns), V1)
    settle(replica)
    pause(site, replica)
    replica.proxy.calls.clear()
    site.remove(account("old", ns))
    site.put(
        account("new", ns),
        account("brief", ns),
        cleanup(ns),
        thing("ConfigMap", "stale", ns, data={"state": "stale"}),
        thing("ConfigMap", "expired", ns, labels={TTL: "1s"}, data={"state": "fresh"}),
    )
    for n in "123":
        site.patch(account("brief", ns), account("brief", ns, n=n))
    becomes("recorded requests leave room for new ones", lambda: (len(keys(site, 8)), keys(site, 4, 5)), (3, []))
    site.remove(account("brief", ns))
    check(
        "the journal's usage shows them",
        eventually(lambda: replica.metric("portcullis_controller_journal_usage_ratio") > 0),
    )
    stop(replica)
    replica.start()
    assert eventually(
        lambda: replica.metric("portcullis_controller_leader") and replica.metric("portcullis_controller_backlog") >= 6
    )
    check("waiting triggers are listed", eventually(lambda: f"ServiceAccount {ns}/new" in backlog(site, "pending")))
    written = [call for part in (f"/namespaces/{ns}/", "/events") for call in writes(replica, part)]
    check("nothing is written, also by the next leader", not written, written)
    pause(site, replica, position="on")
    names = ("sync-new", "once-new", "seen-1", "seen-2", "seen-3", "sync-old", "stale", "expired")
    becomes("all that waited is done", lambda: [data_of(site, name, ns) for name in names], [V1] * 5 + [None] * 3)
    becomes("the journal forgets it", lambda: keys(site, 8), [])


def test_a_forced_upgrade_loses_nothing(site, ns):
    """`helm upgrade --force` replaces each object with that of the chart."""
    replica = start(site)
    site.enact(generates("seen", ns, V1, {"operations": ["UPDATE"]}, synchronize=False))
    site.put(account("a", ns))
    pause(site, replica)
    site.patch(account("a", ns), account("a", ns, n="1"))
    becomes(
        "the request waits",
        lambda: (len(keys(site, 8)), keys(site, 4, 5), "checkpoint" in keys(site, 0)),
        (1, [], True),
    )
    waiting, lease = keys(site, 8), thing("Lease", "portcullis", "portcullis", "coordination.k8s.io/v1")
    renewed = stored(site, lease)["spec"]["renewTime"]
    assert eventually(lambda: stored(site, lease)["spec"]["renewTime"] != renewed)  # so its holder has seen the pause
    for empty in journal(0), journal(8), lease:
        site.kubectl("replace", "-f", "-", text=json.dumps(empty))
    becomes("the journal is written back", lambda: (keys(site, 8), "checkpoint" in keys(site, 0)), (waiting, True))
    becomes(
        "and so is the pause",
        lambda: stored(site, lease)["metadata"].get("annotations", {}).get("portcullis/controllers"),
        "off",
    )
    check("nothing has run meanwhile", not data_of(site, "seen-a", ns))
    stop(replica)
    replica.start()
    pause(site, replica, position="on")
    becomes("the next leader runs the request", lambda: data_of(site, "seen-a", ns), V1)
    settle(replica)
    becomes("what is done does not come back", lambda: keys(site, 8), [])


def test_a_late_write_back_undoes_nothing(site, ns):
    """The leader goes on writing the journal before its watch shows that the Secrets were replaced."""

    def checkpoint():
        packed = (stored(site, journal(0)) or {}).get("data", {}).get("checkpoint", "")
        return gzip.decompress(base64.b64decode(packed)).decode()

    replica = start(site)
    site.enact(generates("seen", ns, V1, {"operations": ["UPDATE"]}, synchronize=False))
    site.put(account("a", ns))
    pause(site, replica)
    site.patch(account("a", ns), account("a", ns, n="1"))
    becomes("the request waits", lambda: (len(keys(site, 8)), keys(site, 4, 5), "seen" in checkpoint()), (1, [], True))
    stage.require("the events", replica.proxy.has_relayed_all)
    replica.proxy.stalled = {
        port for port, target in list(replica.proxy.watches.items()) if re.search("journal-[08]&", target)
    }
    for empty in journal(0), journal(8):
        assert site.update(empty).allowed
    pause(site, replica, position="on")
    site.enact(generates("newer", ns, V1))
    stage.require(
        "the newer writes", lambda: "newer" in checkpoint() and "annotations" in stored(site, journal(8))["metadata"]
    )
    settle(replica)
    replica.proxy.calls.clear()
    replica.proxy.stalled = set()
    stage.require("the write-back", lambda: writes(replica, "journal-0") and writes(replica, "journal-8"))
    settle(replica)
    check("a finished request does not come back", not keys(site, 8))
    check("the newer checkpoint stays", "newer" in checkpoint(), checkpoint())


def test_an_object_is_deleted_before_any_list_shows_it(site, ns):
    replica, watch = start(site), "/configmaps?labelSelector"
    site.enact(generates("sync", ns, V1))
    site.put(account("a", ns))
    becomes("it generates", lambda: data_of(site, "sync-a", ns), V1)
    settle(replica)
    replica.proxy.fail(watch, 503)
    stage.require("the end of the watch", lambda: not replica.proxy.is_watching(watch))
    site.put(account("b", ns))
    becomes("it generates without the watch", lambda: data_of(site, "sync-b", ns), V1)
    settle(replica)
    site.remove(thing("ConfigMap", "sync-b", ns))
    replica.proxy.heal()
    check("the object comes back", eventually(lambda: data_of(site, "sync-b", ns) == V1, 90))


def test_a_pause_ends_the_retries_of_a_write(site, ns):
    replica = start(site)
    replica.proxy.retry_after = 3
    replica.proxy.fail(f"/namespaces/{ns}/configmaps/expired", 429)
    site.put(thing("ConfigMap", "expired", ns, labels={TTL: "1s"}, data=V1))
    assert eventually(lambda: any(call[0] == "DELETE" for call in writes(replica, "/configmaps/expired")))
    pause(site, replica)
    replica.proxy.heal()
    check("the deletion is not sent again", not eventually(lambda: data_of(site, "expired", ns) is None, 7))
    pause(site, replica, position="on")
    becomes("it is done after the pause", lambda: data_of(site, "expired", ns), None)


def test_failed_triggers_are_kept(site, ns):
    allow(site, "", "limitranges")
    replica = start(site)
    limits = {"kind": "LimitRange", "data": {"spec": {"limits": []}}, "synchronize": False}
    policies = [
        generates("watched", ns, None, {"names": ["a"]}, **limits),
        generates("recorded", ns, None, {"operations": ["DELETE"]}, **limits),
    ]
    site.enact(*policies, generates("healthy", ns, V1, {"operations": ["DELETE"]}))

    def failures():
        return [
            [c["message"][:21] for c in site.get(policy)["status"]["conditions"] if c["type"] == "TriggersSucceeded"]
            for policy in policies
        ]

    replica.proxy.fail("limitranges", 403)
    site.put(account("a", ns), account("b", ns))
    site.remove(account("b", ns))
    assert eventually(lambda: backlog(site, "failed") == [f"ServiceAccount {ns}/a", f"ServiceAccount {ns}/b"], 90), (
        backlog(site, "failed")
    )
    listed = triggers_command(site, "list")
    check(
        "the list names the policy and the cause",
        listed.returncode == 1 and "ClusterPolicy watched, rule r" in listed.stdout and "injected" in listed.stdout,
        listed,
    )
    becomes("the status shows them", failures, [["1 trigger has failed."]] * 2)
    check("the policies are still ready", all(map(site.is_ready, policies)))
    check(
        "so do the metrics",
        'portcullis_controller_backlog{kind="ClusterPolicy",policy="watched",state="failed"} 1'
        in replica.get("/metrics")[1],
    )
    becomes("they take no room from new requests", lambda: (len(keys(site, 8)), keys(site, 4, 5)), (2, []))
    check("another rule is not held up", data_of(site, "healthy-b", ns) == V1)
    seen = len(replica.proxy.calls)
    check(
        "an operator can retry them",
        triggers_command(site, "retry").returncode == 0
        and eventually(lambda: any("limitranges" in call[1] for call in replica.proxy.calls[seen:])),
    )
    stop(replica)
    replica.proxy.heal()
    replica.start()
    becomes(
        "the next leader has them",
        lambda: [bool(stored(site, thing("LimitRange", name, ns))) for name in ("watched-a", "recorded-b")],
        [True, True],
    )
    becomes("the status recovers", failures, [[], []])
    becomes("so does the journal", lambda: (keys(site, 8), triggers_command(site, "list").returncode), ([], 0))


def test_discarded_triggers_are_logged(site, ns):
    replica = start(site)
    policy = generates("doomed", ns, V1, synchronize=False)
    site.enact(policy)
    replica.proxy.fail("configmaps", 403)
    site.put(account("a", ns))
    assert eventually(lambda: replica.metric("portcullis_controller_errors_total"))
    site.remove(policy)
    line = f"ClusterPolicy doomed for ServiceAccount {ns}/a"
    check(
        "the log names the trigger",
        eventually(lambda: any("is discarded" in one and line in one for one in replica.log().splitlines())),
        replica.log(),
    )


def test_status_and_versions_of_custom_resources(site, ns):
    definition = stage.definition("example.com", "Store", "stores", "Namespaced")
    version = definition["spec"]["versions"][0]
    site.define(
        definition
        | {"spec": definition["spec"] | {"versions": [version | {"name": "v1beta1"}, version | {"storage": False}]}}
    )
    allow(site, "example.com", "stores")
    replica = start(site)

    def makes(api_version):
        return generates("made", ns, apiVersion=api_version, kind="Store", data={"spec": V1})

    done = {
        "preconditions": {
            "all": [{"key": "{{ request.object.status.phase || '' }}", "operator": "Equals", "value": "Done"}]
        }
    }
    site.enact(makes("example.com/v1beta1"), generates("done", ns, V1, {"kinds": ["Store"]}, done, synchronize=False))
    made, backup = (
        thing("Store", "made-a", ns, "example.com/v1"),
        thing("Store", "backup", ns, "example.com/v1", status={"phase": "New"}),
    )
    site.put(account("a", ns), backup)
    assert eventually(lambda: stored(site, made))
    settle(replica)
    site.patch(backup, {"status": {"phase": "Done"}})
    becomes(
        "without a status subresource, a change of the status is a trigger",
        lambda: data_of(site, "done-backup", ns),
        V1,
    )
    site.patch(makes(""), makes("example.com/v1"))
    site.patch(
        definition, {"spec": {"versions": [version | {"name": "v1beta1", "served": False, "storage": False}, version]}}
    )
    assert eventually(lambda: site.api.req("GET", "/apis/example.com/v1beta1/stores")[0] == 404)
    site.patch(made, {"spec": V2})
    assert eventually(lambda: stored(site, made)["spec"] == V1, 60), (
        "an edit is not undone after the old version is gone"
    )
    site.remove(makes(""))
    becomes("the downstream goes with its policy", lambda: stored(site, made), None)
    becomes("no watch is left behind", lambda: replica.metric("portcullis_controller_problems"), 0)


def test_a_version_that_is_no_longer_served(site, ns):
    definition = stage.definition("example.com", "Depot", "depots", "Namespaced")
    version = definition["spec"]["versions"][0]

    def versions(serves_old):
        return {"versions": [version, version | {"name": "v1beta1", "served": serves_old, "storage": False}]}

    site.define(definition | {"spec": definition["spec"] | versions(True)})
    allow(site, "example.com", "depots")
    replica, kinds = start(site), {"kinds": ["example.com/v1beta1/Depot"]}
    old = {
        "resourceRules": [
            {
                "apiGroups": ["example.com"],
                "apiVersions": ["v1beta1"],
                "resources": ["depots"],
                "operations": ["CREATE"],
            }
        ]
    }
    target = {"apiVersion": "v1", "kind": "ConfigMap", "name": "target", "namespace": ns}
    site.enact(
        generates("old-generate", ns, V1, kinds),
        rule_policy("old-mutate", ns, kinds, mutate={"targets": [target], "patchStrategicMerge": {"data": V1}}),
        validating("old-scan", "false", match=old, validationActions=["Audit"]),
        generates("any-version", ns, V1, {"kinds": [*kinds["kinds"], "Depot"]}),
    )
    site.put(
        thing("DeletingPolicy", "old-cleanup", version=CEL, spec={"schedule": "0 0 1 1 *", "matchConstraints": old})
    )

    def named():
        return sorted(re.findall(r"Policy (\S+) cannot read depots.example.com", replica.get("/readyz?verbose")[1]))

    site.patch(definition, {"spec": versions(False)})
    becomes(
        "each controller names the policy that it cannot run",
        named,
        ["old-cleanup", "old-generate", "old-mutate", "old-scan"],
    )
    check("... in the metric of an alert", replica.metric("portcullis_controller_problems") > 0)
    scan = subprocess.run(
        [stage.BINARY, "scan", f"--kubeconfig={site.kubectl.config}"], capture_output=True, text=True, check=False
    )
    check("so does `scan`", "old-scan cannot read depots.example.com" in scan.stdout + scan.stderr, scan)
    site.patch(definition, {"spec": versions(True)})
    becomes("the problem ends with its cause", named, [])


def test_large_update(site, ns):
    rng = random.Random(1)

    def content():
        return {"data": {"blob": base64.b64encode(rng.randbytes(600_000)).decode()}}

    replica = start(site)
    secret, updates = thing("Secret", "bundle", ns), {"kinds": ["Secret"], "operations": ["UPDATE"]}
    site.put(secret | content(), thing("ConfigMap", "target", ns, data=V1))
    site.enact(patches("version", ns, updates, {"v": "{{request.object.metadata.resourceVersion}}"}))
    replaced = stored(site, secret)["metadata"]["resourceVersion"]
    check("600 kB can be replaced", site.patch(secret, content()).allowed)
    becomes("that triggers the rule", lambda: data_of(site, "target", ns), {"v": replaced})
    site.enact(patches("both", ns, updates, {"size": "{{length(request.oldObject.data.blob)}} bytes"}))
    answer = site.patch(secret, content())
    check(
        "if a rule needs both versions, the denial names the limit",
        "ClusterPolicy both" in answer.message and "the limit is 1000 KiB" in answer.message,
        answer,
    )
    check("that is no lasting problem", replica.metric("portcullis_controller_problems") == 0)


def test_report_keeps_a_mutation(site, ns):
    replica = start(site)
    site.put(thing("ConfigMap", "target", ns, data=V1))
    site.enact(patches("p", ns, None, V2))
    site.put(account("a", ns))

    def results():
        return [
            (r["result"], "patched-target" in r.get("properties", {}))
            for report in items(site, ns)
            for r in report["results"]
        ]

    becomes("the mutation is reported", results, [("pass", True)])
    site.patch(account("a", ns), account("a", ns, edit="x"))
    settle(replica)
    check("a run that finds its work done does not take that back", results() == [("pass", True)], results())


def test_plan_knows_mutating_policies(site, ns):
    replica = start(site)
    # A namespaced policy may not mutate what a cluster-wide one generates.
    match = rules("configmaps", operations=("CREATE", "UPDATE")) | {
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": ns}}
    }
    site.enact(
        generates("p", ns, V1),
        mutating("labels", "[JSONPatch{op: 'add', path: '/metadata/labels/added', value: 'yes'}]", match=match),
    )
    site.put(account("a", ns))
    becomes(
        "the downstream is labelled at admission",
        lambda: (stored(site, thing("ConfigMap", "p-a", ns)) or {}).get("metadata", {}).get("labels", {}).get("added"),
        "yes",
    )
    stop(replica)
    plan = subprocess.run(
        [stage.BINARY, "scan", "--plan", "--controllers=generate", "-o", "json", f"--kubeconfig={site.kubectl.config}"],
        capture_output=True,
        text=True,
        check=False,
    )
    check("the plan does not remove the label", json.loads(plan.stdout)["changes"] == [], plan)


def test_journal_of_the_first_format(site, ns):
    """The checkpoint has no `paired` and no `removed`, and the requests are of versions 1 and 2."""
    policies = [
        generates("once", ns, V1, synchronize=False),
        generates("gone", ns, V1, {"operations": ["DELETE"]}),
        generates(
            "was", ns, {"v": "{{request.oldObject.metadata.labels.v}}"}, {"operations": ["UPDATE"]}, synchronize=False
        ),
        generating("cel", ns, "{'v': '1'}"),
    ]
    replica = start(site)
    site.enact(*policies)
    site.put(account("handled", ns, v="old"))
    becomes("it generates", lambda: [data_of(site, name, ns) for name in ("once-handled", "cel-handled")], [V1, V1])
    settle(replica)
    stop(replica)
    checkpoint = json.loads(gzip.decompress(base64.b64decode(stored(site, journal(0))["data"]["checkpoint"])))
    fields = ("apiVersion", "uid", "since", "resourceVersion", "digest", "matchDigest", "deletes", "clonesList")
    checkpoint["rules"] = {name: {field: rule[field] for field in fields} for name, rule in checkpoint["rules"].items()}
    site.api.req("DELETE", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/portcullis")
    site.remove(thing("ConfigMap", "once-handled", ns))
    site.put(account("missed", ns))
    before = stored(site, account("missed", ns))
    assert eventually(lambda: site.patch(account("missed", ns), account("missed", ns, v="new")).allowed)

    def entry(version, rule, operation, name, **request):
        request |= {
            "uid": name,
            "kind": {"group": "", "version": "v1", "kind": "ServiceAccount"},
            "name": name,
            "namespace": ns,
            "operation": operation,
            "resource": {"group": "", "version": "v1", "resource": "serviceaccounts"},
            "userInfo": {"username": "someone"},
        }
        return {"version": version, "time": 1, "rules": [f"ClusterPolicy//{rule}/r"], "request": request}

    def packed(value):
        return base64.b64encode(gzip.compress(json.dumps(value).encode())).decode()

    deleted = account("deleted", ns)
    deleted["metadata"]["uid"] = "uid-of-deleted"
    undo = [
        {"op": "replace", "path": "/metadata/labels/v", "value": "undone"},
        {"op": "replace", "path": "/metadata/resourceVersion", "value": before["metadata"]["resourceVersion"]},
    ]
    site.patch(journal(0), {"data": {"checkpoint": packed(checkpoint)}})
    site.remove(journal(4))
    site.put(
        journal(4)
        | {
            "data": {
                "a.1.a": packed(entry(1, "gone", "DELETE", "deleted", oldObject=deleted)),
                "b.1.b": packed(
                    entry(2, "was", "UPDATE", "missed", object=stored(site, account("missed", ns))) | {"undo": undo}
                ),
            }
        }
    )
    replica = site.replica(ALL)
    becomes(
        "the checkpoint and both requests count",
        lambda: [data_of(site, name, ns) for name in ("once-missed", "gone-deleted", "was-missed")],
        [V1, V1, {"v": "undone"}],
    )
    settle(replica)
    check("what was handled is not repeated", data_of(site, "once-handled", ns) is None)
    assert uid_of(site, thing("ConfigMap", "cel-handled", ns))
    site.remove(account("handled", ns))
    becomes("an older downstream goes with its trigger", lambda: data_of(site, "cel-handled", ns), None)


def test_a_failed_request_ends_with_its_object(site, ns):
    replica = start(site)
    site.enact(generates("p", ns, {"by": "{{request.userInfo.username}}"}, synchronize=False))
    replica.proxy.fail("configmaps", 403)
    site.put(account("stays", ns), account("goes", ns))
    assert eventually(lambda: len(backlog(site, "failed")) == 2, 90), backlog(site, "failed")
    site.remove(account("goes", ns))
    becomes("only the other one is still tried", lambda: backlog(site, "failed"), [f"ServiceAccount {ns}/stays"])
    check(
        "the log names it",
        any("its object is gone" in line and f"{ns}/goes" in line for line in replica.log().splitlines()),
        replica.log()[-1000:],
    )
