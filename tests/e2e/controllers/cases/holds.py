"""With --kyverno-compat, some objects are neither deleted nor overwritten (docs/holds.md). They are listed, with a command that ends that."""

import json
import shlex
import subprocess

import stage
from framework.installation import eventually
from framework.objects import CEL, RBAC, rules, thing
from stage import check

from controllers.cases.common import (
    ALL,
    GRACE,
    LABEL,
    TRIGGER_NAME,
    account,
    backlog,
    becomes,
    data_of,
    generates,
    generating,
    listed_items,
    rule_policy,
    settle,
    start,
    stop,
    stored,
    triggers_command,
    writes,
)

COMPAT = "--kyverno-compat"
V1, V2, EDITED = {"v": "1"}, {"v": "2"}, {"v": "edited"}


def held(site):
    return {item["object"].rpartition("/")[2]: item for item in listed_items(site, "held")}


def follow_advice(site, item):
    for command in item["command"].split(" && "):
        program, *words = shlex.split(command)
        site.kubectl(*words) if program == "kubectl" else triggers_command(site, *words[1:])


def restart(replica):
    stop(replica)
    replica.start()
    settle(replica, timers=2.5)


def test_other_causes_than_the_trigger_delete_nothing(site, ns):
    replica, namespace = start(site, COMPAT), thing("Namespace", ns, None)
    site.patch(namespace, {"metadata": {"labels": {"selected": "yes"}}})
    narrowed, renamed = generates("narrowed", ns, V1), generates("renamed", ns, V1)
    site.enact(
        narrowed,
        renamed,
        generates("selected", ns, V1, {"namespaceSelector": {"matchLabels": {"selected": "yes"}}}),
        generates("plain", ns, V1),
    )
    site.put(account("a", ns))
    names = ["narrowed-a", "renamed-a", "selected-a"]
    becomes("all generate", lambda: [data_of(site, name, ns) for name in names], [V1] * 3)
    site.patch(narrowed, generates("narrowed", ns, V1, {"names": ["b"]}, name="other"))  # `match` cannot change alone
    site.patch(renamed, generates("renamed", ns, V1, name="new-" + TRIGGER_NAME))
    becomes("the edits of rules are held", lambda: sorted(held(site)), names[:2])
    check(
        "with the reason",
        "no longer generates it; Kyverno would not delete it" in held(site)["narrowed-a"]["detail"],
        held(site),
    )
    site.patch(namespace, {"metadata": {"labels": {"selected": None}}})
    restart(replica)
    becomes("the next leader holds them, and finds the Namespace changed", lambda: sorted(held(site)), names)
    plan = subprocess.run(
        [stage.BINARY, "scan", "--plan", COMPAT, "-o", "json", f"--kubeconfig={site.kubectl.config}", "-n", ns],
        capture_output=True,
        text=True,
        check=False,
    )
    check(
        "so does the plan",
        sorted((one["resource"]["name"], one["action"]) for one in json.loads(plan.stdout)["changes"])
        == [(name, "hold") for name in names],
        plan,
    )
    site.patch(account("a", ns), account("a", ns, unrelated="label"))
    settle(replica)
    site.remove(account("a", ns))
    becomes(
        "other objects go with the trigger",
        lambda: [data_of(site, name, ns) for name in ("plain-a", "new-a")],
        [None, None],
    )
    check(
        "the log says why",
        eventually(
            lambda: any("plain-a" in line and "its trigger was deleted" in line for line in replica.log().splitlines())
        ),
    )
    restart(replica)
    becomes("these outlive it", lambda: sorted(held(site)), names)
    for item in held(site).values():
        follow_advice(site, item)
    becomes(
        "the commands delete them", lambda: (held(site), [data_of(site, name, ns) for name in names]), ({}, [None] * 3)
    )


def test_deletions_that_kyverno_does_not_see(site, ns):
    replica = start(site, COMPAT, "--exception-namespace=*")
    site.enact(generates("first", ns, V1), generates("excepted", ns, V1))
    made = generates("second", ns, V1, {"kinds": ["ConfigMap"], "names": ["first-*"]})
    site.put(account("a", ns))
    assert eventually(lambda: data_of(site, "first-a", ns) and data_of(site, "excepted-a", ns))
    made["spec"]["rules"][0]["generate"]["generateExisting"] = True
    stage.time.sleep(1)  # timestamps have whole seconds, and its trigger must be older than the policy
    site.enact(made)
    becomes("a generated object is a trigger", lambda: data_of(site, "second-first-a", ns), V1)
    settle(replica)
    loaded = replica.generation()
    replica.proxy.fail(f"/{ns}/serviceaccounts/a", 500)  # the rule cannot look at the trigger again before it goes
    site.put(
        thing(
            "PolicyException",
            "late",
            ns,
            "kyverno.io/v2",
            spec={
                "exceptions": [{"policyName": "excepted", "ruleNames": ["r"]}],
                "match": {"any": [{"resources": {"kinds": ["ServiceAccount"], "names": ["a"]}}]},
            },
        )
    )
    assert eventually(lambda: replica.generation() > loaded)
    site.remove(account("a", ns))
    replica.proxy.heal()
    becomes(
        "a late exception and a deletion by a rule are held",
        lambda: sorted(held(site)),
        ["excepted-a", "second-first-a"],
    )
    check(
        "only the first rule has deleted",
        [data_of(site, name, ns) for name in ("first-a", "excepted-a", "second-first-a")] == [None, V1, V1],
    )


def test_updates_that_kyverno_does_not_make(site, ns):
    replica, operations = start(site, COMPAT), {"operations": ["CREATE", "UPDATE"]}
    cloning = generates("clone", ns, clone={"namespace": ns, "name": "one"})
    site.put(thing("ConfigMap", "one", ns, data=V1), thing("ConfigMap", "two", ns, data=V2))
    site.enact(
        generates("named", ns, V1, operations),
        generates("requested", ns, V1, operations),
        generates("plain", ns, V1),
        generating("cel", ns, "{'v': '1'}"),
        cloning,
    )
    site.put(account("a", ns))
    names = ["cel-a", "clone-a", "named-a", "requested-a"]
    becomes("all generate", lambda: [data_of(site, name, ns) for name in [*names, "plain-a"]], [V1] * 5)
    settle(replica)
    site.remove(thing("ConfigMap", "cel-a", ns))
    becomes("a missing object is created", lambda: data_of(site, "cel-a", ns), V1)
    settle(replica)
    site.patch(cloning, generates("clone", ns, clone={"namespace": ns, "name": "two"}))
    for name in ("cel-a", "named-a", "requested-a", "plain-a"):
        site.patch(thing("ConfigMap", name, ns), {"data": EDITED})
    edited = ["named-a", "requested-a"]
    becomes(
        "the others follow their rule",
        lambda: [data_of(site, name, ns) for name in ("cel-a", "clone-a", "plain-a")],
        [V1, V2, V1],
    )
    becomes("edits under a rule with operations are held", lambda: sorted(held(site)), edited)
    restart(replica)
    becomes(
        "also by the next leader",
        lambda: (sorted(held(site)), [data_of(site, name, ns) for name in edited]),
        (edited, [EDITED, EDITED]),
    )
    follow_advice(site, held(site)["named-a"])
    becomes(
        "the command allows one update",
        lambda: (
            data_of(site, "named-a", ns),
            stored(site, thing("ConfigMap", "named-a", ns))["metadata"].get("annotations"),
        ),
        (V1, None),
    )
    site.patch(account("a", ns), account("a", ns, unrelated="label"))
    settle(replica)
    becomes(
        "an update of the trigger ends no hold",
        lambda: (list(held(site)), data_of(site, "requested-a", ns)),
        (["requested-a"], EDITED),
    )


def test_targets_that_kyverno_leaves(site, ns):
    site.put(account("a", ns), *(thing("ConfigMap", name, ns, data=V1) for name in ("named", "plain")))
    stage.time.sleep(1)  # timestamps have whole seconds, and the trigger must be older than the policies
    replica = start(site, COMPAT)
    site.enact(
        *(
            rule_policy(
                name,
                ns,
                match,
                mutate={
                    "mutateExistingOnPolicyUpdate": True,
                    "patchStrategicMerge": {"data": V2},
                    "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "name": name, "namespace": ns}],
                },
            )
            for name, match in (("named", {"operations": ["CREATE"]}), ("plain", {}))
        )
    )
    becomes(
        "a new rule mutates, unless it names operations",
        lambda: (data_of(site, "plain", ns), backlog(site, "held")),
        (V2, [f"ConfigMap {ns}/named"]),
    )
    check("that target is not written", not writes(replica, "/configmaps/named"))
    follow_advice(site, held(site)["named"])
    becomes("until the command allows it", lambda: (data_of(site, "named", ns), held(site)), (V2, {}))


def test_changes_of_excluded_users(site, ns):
    config = thing("ConfigMap", "settings", ns, data={"excludeUsernames": "ann"})
    site.put(
        config,
        thing("ConfigMap", "source", ns, data=V1),
        *(thing("ConfigMap", "target-" + name, ns, data=V1) for name in ("ann", "bob")),
    )
    site.must_create(
        thing(
            "ClusterRoleBinding",
            ns,
            version=RBAC + "/v1",
            roleRef={"kind": "ClusterRole", "name": "cluster-admin"},
            subjects=[{"kind": "User", "name": "ann"}],
        )
    )
    replica = start(site, COMPAT, f"--kyverno-config={ns}/settings")
    data, usual = {"v": "{{request.object.metadata.labels.v}}"}, {"names": ["changed", "deleted", "edited"]}
    site.enact(
        generates("p", ns, data, usual),
        generates("clone", ns, match={"names": ["edited"]}, clone={"namespace": ns, "name": "source"}),
        rule_policy(
            "m",
            ns,
            {"names": ["ann", "bob"]},
            mutate={
                "patchStrategicMerge": {"data": V2},
                "targets": [
                    {"apiVersion": "v1", "kind": "ConfigMap", "name": "target-" + TRIGGER_NAME, "namespace": ns}
                ],
            },
        ),
    )
    site.put(*(account(name, ns, v="1") for name in usual["names"]))
    names, refreshed = ["p-deleted"], ["p-changed", "p-edited", "clone-edited"]
    becomes("all generate", lambda: [data_of(site, name, ns) for name in names + refreshed], [V1] * 4)
    settle(replica)
    site.patch(account("changed", ns), account("changed", ns, v="2"))
    site.remove(account("deleted", ns))
    for name in ("p-edited", "source"):
        site.patch(thing("ConfigMap", name, ns), {"data": EDITED})
    becomes("the objects stay synchronized", lambda: [data_of(site, name, ns) for name in refreshed], [V2, V1, EDITED])
    becomes("a deletion that an excluded user may have caused is held", lambda: sorted(held(site)), names)
    check("as a doubt", all("Kyverno might not" in item["detail"] for item in held(site).values()), held(site))
    site.kubectl("--as=ann", "-n", ns, "create", "serviceaccount", "ann")
    site.put(account("bob", ns))
    becomes("another user's request mutates its target", lambda: data_of(site, "target-bob", ns), V2)
    stage.time.sleep(1)  # timestamps have whole seconds, and the triggers must be older than the change
    site.patch(config, {"data": {"excludeUsernames": ""}})
    restart(replica)
    check("the excluded user's does not", data_of(site, "target-ann", ns) == V1)
    becomes(
        "the holds outlast the leader",
        lambda: (sorted(held(site)), [data_of(site, name, ns) for name in names]),
        (names, [V1]),
    )


def test_the_end_of_an_exclusion_repeats_no_trigger(site, ns):
    config = thing("ConfigMap", "settings", ns, data={"excludeUsernames": "nobody"})
    target = thing("ConfigMap", "target", ns, data={"seen": "-"})
    site.put(config, target)
    replica = start(site, COMPAT, f"--kyverno-config={ns}/settings")
    site.enact(
        rule_policy(
            "m",
            ns,
            mutate={
                "patchStrategicMerge": {"data": {"seen": "{{ target.data.seen }}" + TRIGGER_NAME}},
                "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "target", "namespace": ns}],
            },
        )
    )
    seen = "-"
    for name, excluded, is_stopped in (("a", "", False), ("b", "nobody", True), ("c", "", True), ("d", "", False)):
        assert eventually(lambda name=name: site.create(account(name, ns), dry=False).allowed)
        seen += name
        becomes(f"the trigger {name} runs once", lambda: data_of(site, "target", ns), {"seen": seen})
        settle(replica, timers=1)  # timestamps have whole seconds, and the trigger must be older than the change
        if is_stopped:
            stop(replica)
        loaded = is_stopped or replica.generation()
        if site.get(config)["data"]["excludeUsernames"] != excluded:
            site.patch(config, {"data": {"excludeUsernames": excluded}})
            replica.start() if is_stopped else eventually(lambda loaded=loaded: replica.generation() > loaded)
        settle(replica)
        assert eventually(
            lambda excluded=excluded: (
                any(hook["name"].startswith("record") for hook in site.registered()) == bool(excluded)
            )
        )
        if is_stopped:
            check(
                "a leader that has missed the change says so",
                f"{'now' if excluded else 'no longer'} reads the requester" in replica.log(),
            )


def test_targets_that_kyverno_cannot_list(site, ns):
    def marks(name, **selector):
        in_ns = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": ns}}}
        patch = {
            "patchType": "JSONPatch",
            "jsonPatch": {"expression": f"[JSONPatch{{op: 'add', path: '/data/{name}', value: 'x'}}]"},
        }
        return thing(
            "MutatingPolicy",
            name,
            version=CEL,
            spec={
                "evaluation": {"mutateExisting": {"enabled": True}},
                "mutations": [patch],
                "matchConstraints": rules("serviceaccounts") | in_ns,
                "targetMatchConstraints": rules() | in_ns | selector,
            },
        )

    site.put(thing("ConfigMap", "target", ns, data=V1))
    start(site, COMPAT)
    site.enact(marks("listed"), marks("unlisted", objectSelector={}))
    site.put(account("a", ns))
    becomes(
        "only the policy without an empty selector mutates",
        lambda: (list(held(site)), data_of(site, "target", ns)),
        (["target"], V1 | {"listed": "x"}),
    )
    follow_advice(site, held(site)["target"])
    becomes(
        "the listed command lets the other one",
        lambda: data_of(site, "target", ns),
        V1 | {"listed": "x", "unlisted": "x"},
    )


def test_a_target_that_appears_later(site, ns):
    replica = start(site, COMPAT)
    site.enact(
        rule_policy(
            "m",
            ns,
            mutate={
                "patchStrategicMerge": {"data": V2},
                "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "name": TRIGGER_NAME, "namespace": ns}],
            },
        )
    )
    site.put(account("a", ns))
    assert eventually(lambda: replica.metric("portcullis_controller_errors_total"))
    stage.time.sleep(3)  # Kyverno's attempts
    site.put(thing("ConfigMap", "a", ns, data=V1))
    becomes("a retry holds it", lambda: (list(held(site)), data_of(site, "a", ns)), (["a"], V1))
    follow_advice(site, held(site)["a"])
    becomes("the listed command mutates it", lambda: data_of(site, "a", ns), V2)


def test_objects_that_kyverno_forgets(site, ns):
    replica, policy = start(site, COMPAT), generating("p", ns, "{'v': '1'}")
    policy["spec"]["matchConstraints"]["objectSelector"] = {}
    site.enact(policy)
    site.put(*(account(name, ns) for name in "abc"))

    def made():
        return [data_of(site, f"p-{name}", ns) for name in "abc"]

    becomes("it generates", made, [V1] * 3)
    settle(replica, timers=2.5)
    restart(replica)
    site.remove(account("a", ns))
    site.patch(thing("ConfigMap", "p-b", ns), {"data": EDITED})
    becomes(
        "a new leader undoes an edit, but deletes nothing", lambda: (sorted(held(site)), made()), (["p-a"], [V1] * 3)
    )
    site.patch(account("b", ns), {"metadata": {"labels": {"touched": "yes"}}})
    settle(replica)
    site.remove(policy)
    becomes("only the object of an updated trigger goes with the policy", made, [V1, None, V1])


def test_a_first_start_waits_for_kyverno(site, ns):
    """Helm may fail between the controllers' Deployment and the Lease that pauses them."""
    renewed = stage.time.strftime("%Y-%m-%dT%H:%M:%S.000000Z", stage.time.gmtime())
    lease = thing(
        "Lease",
        "kyverno-background-controller",
        ns,
        "coordination.k8s.io/v1",
        spec={"renewTime": renewed, "leaseDurationSeconds": 3600},
    )
    site.put(
        lease, thing("ConfigMap", "settings", ns), account("a", ns), generates("made", ns, V1, generateExisting=True)
    )
    replica = site.replica(ALL, COMPAT, f"--kyverno-config={ns}/settings")
    assert eventually(lambda: replica.metrics("portcullis_controller_leader", "portcullis_controller_paused") == [1, 1])
    check(
        "nothing is written while Kyverno's controller runs", not eventually(lambda: writes(replica, "/configmaps"), 2)
    )
    site.remove(lease)
    becomes("the work is done afterwards", lambda: data_of(site, "made-a", ns), V1)


def test_changes_that_kyverno_misses(site, ns):
    def unless_label(name, *more):
        tests = [{"key": "{{request.object.metadata.labels.stop || ''}}", "operator": "Equals", "value": ""}, *more]
        return generates(name, ns, V1, rule={"preconditions": {"all": tests}})

    site.put(
        thing("ConfigMap", "settings", ns, data={"resourceFilters": "[ConfigMap,*,source]"}),
        thing("ConfigMap", "source", ns, data=V1),
    )
    start(site, COMPAT, f"--kyverno-config={ns}/settings")
    operation = {"key": "{{request.operation || 'BACKGROUND'}}", "operator": "Equals", "value": "CREATE"}
    site.enact(
        unless_label("plain"),
        unless_label("created", operation),
        generates("clone", ns, clone={"namespace": ns, "name": "source"}),
        generates(
            "requested",
            ns,
            V1,
            rule={"preconditions": {"all": [operation | {"operator": "NotEquals", "value": "BACKGROUND"}]}},
        ),
    )
    site.put(account("a", ns))
    names = ["clone-a", "created-a", "requested-a"]
    becomes("all generate", lambda: [data_of(site, name, ns) for name in [*names, "plain-a"]], [V1] * 4)
    site.patch(account("a", ns), account("a", ns, stop="yes"))
    becomes("a condition on the trigger deletes", lambda: data_of(site, "plain-a", ns), None)
    settle(site.webhooks[-1])
    for name in ("source", "requested-a"):
        site.patch(thing("ConfigMap", name, ns), {"data": EDITED})
    becomes(
        "a condition on the operation holds only the deletion",
        lambda: (sorted(held(site)), [data_of(site, name, ns) for name in names]),
        (["created-a"], [EDITED, V1, V1]),
    )


def test_a_late_watch_holds_no_deletion(site, ns):
    def stall(resource):
        proxy.stalled = {port for port, target in list(proxy.watches.items()) if f"/{resource}?" in target}
        assert proxy.stalled

    def generate(name):
        site.put(account(name, ns))
        becomes("it generates", lambda: data_of(site, "p-" + name, ns), V1)

    def is_deleted(name, what):
        becomes(
            f"the change of the trigger deletes at once, although {what}", lambda: data_of(site, "p-" + name, ns), None
        )

    def with_late_trigger(name):
        """An edit of the generated object runs the rule, which reads the trigger itself."""
        generate(name)
        settle(replica)
        stall("serviceaccounts")
        proxy.calls.clear()
        site.patch(account(name, ns), account(name, ns, stop="yes"))
        site.patch(thing("ConfigMap", "p-" + name, ns), {"data": EDITED})
        assert eventually(lambda: any(target.endswith("/configmaps/p-" + name) for _, target in list(proxy.calls)))
        proxy.stalled = set()
        is_deleted(name, "the rule saw it before the watch")

    def with_late_object(name):
        stall("configmaps")
        generate(name)
        site.patch(account(name, ns), account(name, ns, stop="yes"))
        is_deleted(name, "the watch has not shown the object")
        proxy.stalled = set()

    site.put(
        generates(
            "p",
            ns,
            V1,
            rule={
                "preconditions": {
                    "all": [{"key": "{{request.object.metadata.labels.stop || ''}}", "operator": "Equals", "value": ""}]
                }
            },
        )
    )
    for prefix, flag in (("compat", COMPAT), ("plain", GRACE + "1h")):
        replica = start(site, flag)
        proxy = replica.proxy
        with_late_trigger(prefix + "-a")
        with_late_object(prefix + "-b")
        stop(replica)


def test_objects_that_kyverno_would_not_find(site, ns):
    replica = start(site, COMPAT, GRACE + "3s")
    old = [
        generates("old-kept", ns, V1, name="kept-" + TRIGGER_NAME, orphanDownstreamOnPolicyDelete=True),
        generates("old-going", ns, V1, name="going-" + TRIGGER_NAME),
    ]
    moved = generates("moved", ns, V1, {"names": ["a"]})
    site.enact(*old, moved)
    site.put(account("a", ns), account("b", ns))
    names = ["going-a", "going-b", "kept-a", "kept-b"]
    becomes("all generate", lambda: [data_of(site, name, ns) for name in [*names, "moved-a"]], [V1] * 5)
    stage.time.sleep(1)  # timestamps have whole seconds, and the triggers must be older than the new policies
    site.enact(generates("kept", ns, V1), generates("going", ns, V1))
    for policy in old:
        site.remove(policy)
    site.patch(moved, generates("moved", ns, V1, {"names": ["a"]}, name="elsewhere"))
    becomes(
        "the new names take them over",
        lambda: [
            stored(site, thing("ConfigMap", name, ns))["metadata"]["labels"][LABEL + "policy-name"] for name in names
        ],
        ["going", "going", "kept", "kept"],
    )
    becomes("the former target is held", lambda: list(held(site)), ["moved-a"])
    site.patch(account("b", ns), account("b", ns, unrelated="label"))
    settle(replica)
    restart(replica)
    site.remove(moved)
    becomes("a removed rule deletes its present target", lambda: data_of(site, "elsewhere", ns), None)
    settle(replica)
    check("but not its former one", data_of(site, "moved-a", ns) == V1)
    site.remove(account("a", ns))
    site.remove(account("b", ns))
    becomes(
        "an orphan stays, unless the new rule has run for its trigger",
        lambda: (sorted(held(site)), [data_of(site, name, ns) for name in names]),
        (["kept-a", "moved-a"], [None, None, V1, None]),
    )
