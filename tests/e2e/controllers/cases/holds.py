"""A takeover holds each generated object that differs from its rule, and --kyverno-compat holds the targets that Kyverno would not mutate."""

import shlex

import stage
from framework.installation import eventually
from framework.objects import CEL, RBAC, rules, thing
from stage import check

from controllers.cases.common import (
    ALL,
    TRIGGER_NAME,
    account,
    backlog,
    becomes,
    data_of,
    generates,
    journal,
    listed_items,
    rule_policy,
    settle,
    start,
    stop,
    stored,
    triggers_command,
    writes,
)
from controllers.cases.irreplaceable import planned
from controllers.cases.kyverno_takeover import as_kyverno
from controllers.cases.revoked_access import BINDINGS, binding_of, binds

COMPAT = "--kyverno-compat"
V1, V2, EDITED = {"v": "1"}, {"v": "2"}, {"v": "edited"}


def held(site):
    return {item["object"].rpartition("/")[2]: item for item in listed_items(site, "held")}


def follow_advice(site, item):
    for command in item["command"].split(" && "):
        program, *words = shlex.split(command)
        site.kubectl(*words) if program == "kubectl" else triggers_command(site, *words[1:])


def test_a_takeover_holds_what_differs(site, ns):
    def contents():
        return {name: data_of(site, name, ns) for name in left}

    selected = {"selector": {"matchLabels": {"on": "yes"}}}
    left = {"p-same": V1, "p-edited": EDITED, "p-mended": EDITED, "p-unwanted": V1, "p-gone": V1}
    site.put(generates("p", ns, V1, selected))
    for name, data in left.items():
        site.put(trigger := account(name[2:], ns, on="no" if name == "p-unwanted" else "yes"))
        as_kyverno(site, "p", site.get(trigger), name, ns, **data)
    site.remove(account("gone", ns))
    names = sorted(left.keys() - {"p-same"})
    plan = planned(site)
    check("the plan shows the holds", plan == dict.fromkeys(names, "hold"), plan)
    replica = start(site)
    becomes("the leader lists them", lambda: sorted(held(site)), names)
    site.patch(account("edited", ns), account("edited", ns, unrelated="label"))
    settle(replica)
    stop(replica)
    site.patch(thing("ConfigMap", "p-same", ns), {"data": EDITED})
    replica.start()
    becomes("a restart holds nothing more", lambda: data_of(site, "p-same", ns), V1)
    settle(replica, timers=2)
    becomes("and ends no hold", lambda: (sorted(held(site)), contents()), (names, left))
    site.patch(thing("ConfigMap", "p-mended", ns), {"data": V1})
    becomes("agreement ends a hold", lambda: sorted(held(site)), ["p-edited", "p-gone", "p-unwanted"])
    for item in held(site).values():
        follow_advice(site, item)
    wanted = dict.fromkeys(left, V1) | {"p-unwanted": None, "p-gone": None}
    becomes("and so do the listed commands", lambda: (held(site), contents()), ({}, wanted))


def test_held_access_follows_its_next_change(site, ns):
    def users(name):
        return [subject["name"] for subject in (stored(site, binding_of(name, ns)) or {}).get("subjects", [])]

    site.put(*BINDINGS)
    replica, names = start(site), ("changed", "deleted", "unchanged")
    site.enact(binds(ns, "view", user="{{request.object.metadata.labels.lead}}"))
    site.put(*(account(name, ns, lead="ann") for name in names))
    becomes("all are bound", lambda: [users(name) for name in names], [["ann"]] * 3)
    stop(replica)
    for name in names:
        site.patch(account(name, ns), account(name, ns, lead="bob"))
    site.remove(journal(0))
    replica.start()
    becomes("a leader without a checkpoint holds the bindings", lambda: len(held(site)), 3)
    site.patch(account("changed", ns), account("changed", ns, lead="cy"))
    site.remove(account("deleted", ns))
    becomes(
        "each one stays held until its trigger changes",
        lambda: ([users(name) for name in names], list(held(site))),
        ([["cy"], [], ["ann"]], ["access-unchanged"]),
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
    site.put(config, *(thing("ConfigMap", "target-" + name, ns, data=V1) for name in ("ann", "bob")))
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
    data, usual = {"v": "{{request.object.metadata.labels.v}}"}, {"names": ["changed", "deleted"]}
    site.enact(
        generates("p", ns, data, usual),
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
    names = ["p-changed", "p-deleted"]
    becomes("both generate", lambda: [data_of(site, name, ns) for name in names], [V1, V1])
    site.kubectl("--as=ann", "-n", ns, "label", "--overwrite", "serviceaccount/changed", "v=2")
    site.kubectl("--as=ann", "-n", ns, "delete", "serviceaccount/deleted")
    becomes(
        "generated objects follow an excluded user", lambda: [data_of(site, name, ns) for name in names], [V2, None]
    )
    site.kubectl("--as=ann", "-n", ns, "create", "serviceaccount", "ann")
    site.put(account("bob", ns))
    becomes("another user's request mutates its target", lambda: data_of(site, "target-bob", ns), V2)
    stage.time.sleep(1)  # timestamps have whole seconds, and the triggers must be older than the change
    site.patch(config, {"data": {"excludeUsernames": ""}})
    stop(replica)
    replica.start()
    settle(replica, timers=2.5)
    check("the excluded user's does not", data_of(site, "target-ann", ns) == V1)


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
