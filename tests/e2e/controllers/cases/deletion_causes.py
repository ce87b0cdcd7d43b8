"""A generated object that nobody wants is deleted at once if its trigger is the cause, and otherwise after the grace period."""

import contextlib
import itertools
import json
import pathlib
import time

from framework.installation import eventually
from framework.objects import CEL, thing
from stage import DISABLED, NO_ANSWER, PATIENCE, SLOWDOWN, check

from controllers.cases.common import (
    GRACE,
    LABEL,
    TRIGGER_NAME,
    account,
    backlog,
    becomes,
    data_of,
    generates,
    generating,
    restore,
    settle,
    start,
    stop,
    stored,
    uid_of,
    writes,
)

import server

V1, V2 = {"v": "1"}, {"v": "2"}
RANDOM = {"password": "{{ random('[a-z]{16}') }}"}


def deletions(replica):
    return [target for verb, target in writes(replica, "/configmaps") if verb == "DELETE"]


def clones_list(name, ns, source_ns):
    policy = generates(
        name,
        ns,
        cloneList={"namespace": source_ns, "kinds": ["v1/ConfigMap"], "selector": {"matchLabels": {"for": name}}},
    )
    for field in ("apiVersion", "kind", "name"):
        del policy["spec"]["rules"][0]["generate"][field]
    return policy


def copies(name, ns, source_ns):
    """A GeneratingPolicy that copies the ConfigMap NAME to the namespace of the trigger."""
    policy = generating(name, ns, "{}")
    policy["spec"]["generate"] = [
        {
            "expression": f"generator.Apply(object.metadata.namespace, [resource.Get('v1', 'configmaps', '{source_ns}', '{name}')])"
        }
    ]
    return policy


def test_a_clone_gets_no_finalizers(site, ns):
    start(site)
    sources = [thing("ConfigMap", name, ns + "-from", data=V1) for name in ("classic", "copied")]
    site.namespace(ns + "-from")
    site.put(*(source | {"metadata": source["metadata"] | {"finalizers": ["example.com/held"]}} for source in sources))
    site.enact(
        generates("classic", ns, clone={"namespace": ns + "-from", "name": "classic"}),
        copies("copied", ns, ns + "-from"),
    )
    site.put(account("a", ns))
    becomes("both clone", lambda: [data_of(site, name, ns) for name in ("classic-a", "copied")], [V1] * 2)
    check(
        "without them",
        not any(
            "finalizers" in stored(site, thing("ConfigMap", name, ns))["metadata"] for name in ("classic-a", "copied")
        ),
    )


def test_clones_wait_for_their_source_and_return_with_it(site, ns):
    replica = start(site, GRACE + "1h")
    names = ("classic-a", "listed", "copied")
    sources = [
        thing("ConfigMap", name, "default", labels={"for": name}, data=V1) for name in ("classic", "listed", "copied")
    ]
    policies = [
        generates("classic", ns, clone={"namespace": "default", "name": "classic"}),
        clones_list("listed", ns, "default"),
        copies("copied", ns, "default"),
    ]

    def clones():
        return [data_of(site, name, ns) for name in names]

    site.put(*sources)
    site.enact(*policies)
    site.put(account("a", ns))
    becomes("each rule clones", clones, [V1] * 3)
    time.sleep(1)  # timestamps have whole seconds, and the trigger must be older than the next policies
    for policy in policies:
        site.remove(policy)
    site.enact(*policies)
    settle(replica)
    for source in sources:
        site.remove(source)
    becomes(
        "the deletions are announced",
        lambda: backlog(site, "deleting"),
        sorted(f"ConfigMap {ns}/{name}" for name in names),
    )
    site.put(*(source | {"data": V2} for source in sources))
    becomes("a replaced source is followed", clones, [V2] * 3)
    becomes("that ends the grace period", lambda: backlog(site, "deleting"), [])
    check("nothing was deleted", not deletions(replica), deletions(replica))

    for source in sources:
        site.remove(source)
    assert eventually(lambda: len(backlog(site, "deleting")) == 3)
    stop(replica)
    time.sleep(3)
    restarted = time.monotonic()
    replica = start(site, GRACE + "3s")
    assert eventually(lambda: None in clones())
    check("a new leader waits for the whole period", time.monotonic() - restarted >= 3)
    becomes("the clones go with their sources", clones, [None] * 3)
    settle(replica)
    stop(replica)
    replica.start()
    settle(replica)
    site.put(*sources)
    becomes("they return with them, although the trigger is older than the policies", clones, [V1] * 3)


def test_a_restore_beside_the_original(site, ns):
    replica = start(site)
    there = ns + "-2"
    site.namespace(there)
    policy = generates("random", ns, {"v": "{{ random('[a-z]{12}') }}"}, {"namespaces": [ns, there], "names": ["a"]})
    policy["spec"]["rules"][0]["generate"]["namespace"] = "{{request.namespace}}"
    site.enact(policy, generating("cel", ns, "{'v': '1'}"))
    site.put(account("a", ns))
    assert eventually(lambda: data_of(site, "random-a", ns) and data_of(site, "cel-a", ns))
    backups = [stored(site, thing("ConfigMap", name, ns)) for name in ("random-a", "cel-a")]
    time.sleep(2)  # timestamps have whole seconds
    for backup in backups:
        restore(site, backup | {"metadata": backup["metadata"] | {"namespace": there}})
    site.put(account("a", there))
    trigger = uid_of(site, account("a", there))
    assert eventually(
        lambda: (
            stored(site, thing("ConfigMap", "random-a", there))["metadata"]["labels"][LABEL + "trigger-uid"] == trigger
        )
    )
    site.remove(account("a", ns))
    becomes("the original goes with its trigger", lambda: data_of(site, "cel-a", ns), None)
    settle(replica, 2)
    check(
        "the copies keep their data",
        [data_of(site, name, there) for name in ("random-a", "cel-a")] == [backup["data"] for backup in backups],
    )


def test_an_applied_object_outlives_its_grace_period(site, ns):
    replica, policy = start(site, GRACE + "1h"), generates("p", ns, V1)
    site.enact(policy)  # after that, the webhook that checks policies is registered too
    nameless = generates("nameless", ns, V1)
    nameless["spec"]["rules"][0]["name"] = ""
    check("a new generate rule needs a name", "spec.rules[0].name" in site.create(nameless).message)
    ways = {"client": "--server-side=false", "server": "--server-side"}
    site.put(*(account(name, ns) for name in (*ways, "untouched")))
    settle(replica, timers=1)  # timestamps have whole seconds
    site.remove(policy)
    becomes("all wait", lambda: len(backlog(site, "deleting")), 3)
    for name, flag in ways.items():
        manifest = pathlib.Path(site.work) / "own.json"
        manifest.write_text(json.dumps(thing("ConfigMap", f"p-{name}", ns, data=V1)))
        site.kubectl("apply", flag, "--validate=false", "-f", manifest)
    stop(replica)
    replica = start(site)
    becomes("the next leader deletes the untouched one", lambda: data_of(site, "p-untouched", ns), None)
    becomes("and lists the others", lambda: backlog(site, "unclaimed"), [f"ConfigMap {ns}/p-{name}" for name in ways])
    site.enact(generates("p", ns, {"v": "new"}, generateExisting=True))
    becomes("the rule returns", lambda: data_of(site, "p-untouched", ns), {"v": "new"})
    settle(replica)
    check("and leaves them as they are", all(data_of(site, f"p-{name}", ns) == V1 for name in ways))
    for name in ways:
        site.remove(thing("ConfigMap", f"p-{name}", ns))
    becomes("until they are deleted", lambda: [data_of(site, f"p-{name}", ns) for name in ways], [{"v": "new"}] * 2)
    for name in (*ways, "untouched"):  # later tests would find them in the list
        site.remove(account(name, ns))
    becomes(
        "all go with their triggers",
        lambda: any(data_of(site, f"p-{name}", ns) for name in (*ways, "untouched")),
        False,
    )


def test_a_namespace_label_deletes_at_once(site, ns):
    replica = start(site, GRACE + "1h")
    namespace = thing("Namespace", ns, None)
    site.patch(namespace, {"metadata": {"labels": {"selected": "yes"}}})
    site.enact(
        generates(
            "selected",
            ns,
            V1,
            {"namespaceSelector": {"matchLabels": {"selected": "yes"}}, "selector": {"matchLabels": {"on": "yes"}}},
        )
    )
    site.put(account("a", ns, on="yes"), account("b", ns, on="yes"))
    becomes("it generates", lambda: [data_of(site, name, ns) for name in ("selected-a", "selected-b")], [V1] * 2)
    settle(replica)
    site.patch(account("b", ns), account("b", ns, on="no"))
    becomes("a change of the trigger deletes at once", lambda: data_of(site, "selected-b", ns), None)
    site.patch(namespace, {"metadata": {"labels": {"selected": None}}})
    becomes("and so does one of its Namespace", lambda: data_of(site, "selected-a", ns), None)


def test_restores_in_any_order(site, ns):
    replica = start(site)
    cases = list(itertools.product(itertools.permutations(("trigger", "downstream")), (False, True)))
    policy = generates("p", ns, RANDOM)
    site.enact(policy)
    site.put(*(account(f"t{i}", ns) for i in range(len(cases))))
    assert eventually(lambda: all(data_of(site, f"p-t{i}", ns) for i in range(len(cases))))
    for i, (order, is_down) in enumerate(cases):
        backup = {"trigger": account(f"t{i}", ns), "downstream": stored(site, thing("ConfigMap", f"p-t{i}", ns))}
        site.remove(backup["trigger"])
        becomes("a downstream goes with its trigger", lambda i=i: data_of(site, f"p-t{i}", ns), None)
        if order[0] == "trigger" and not is_down:
            continue  # the rule would generate a new object first, and a backup tool leaves that alone
        if is_down:
            stop(replica)
        restore(site, backup[order[0]])
        if order[0] == "trigger":
            restore(site, backup["downstream"])
        if is_down:
            replica.start()
        if order[0] == "downstream":
            becomes(
                "a downstream without a trigger is reported",
                lambda: backlog(site, "unclaimed"),
                [f"ConfigMap {ns}/p-t{i}"],
            )
            restore(site, backup["trigger"])
        becomes(
            "the restored trigger claims it",
            lambda backup=backup: stored(site, backup["downstream"])["metadata"]["labels"][LABEL + "trigger-uid"],
            uid_of(site, backup["trigger"]),
        )
        settle(replica)
        check(
            f"it keeps its random value ({order}, down: {is_down})",
            data_of(site, f"p-t{i}", ns) == backup["downstream"]["data"],
        )

    stray = stored(site, thing("ConfigMap", "p-t0", ns)) or stored(site, thing("ConfigMap", "p-t1", ns))
    stray["metadata"] |= {"name": "stray", "labels": stray["metadata"]["labels"] | {LABEL + "trigger-uid": "unknown"}}
    restore(site, stray)
    time.sleep(1)
    site.put(account("younger", ns))
    assert eventually(lambda: data_of(site, "p-younger", ns))
    settle(replica)
    stop(replica)
    site.remove(account("younger", ns))
    replica.start()
    becomes(
        "a trigger that was deleted while no leader ran takes its downstream along",
        lambda: data_of(site, "p-younger", ns),
        None,
    )
    becomes(
        "an older stray object is still only reported", lambda: backlog(site, "unclaimed"), [f"ConfigMap {ns}/stray"]
    )


def test_renaming_in_either_order(site, ns):
    replica = start(site, GRACE + f"{14 * SLOWDOWN}s")
    site.put(thing("ConfigMap", "source", ns, data=V1))
    by = {"by": "{{request.userInfo.username}}"}

    def policies(prefix):
        cel = generating("cel", ns, "{'v': '1'}")
        cel["metadata"]["name"] = prefix + "-cel"
        return [
            generates(prefix + "-random", ns, RANDOM, name="random"),
            generates(prefix + "-owner", ns, by, name="owner"),
            generates(prefix + "-clone", ns, name="clone", clone={"namespace": ns, "name": "source"}),
            cel,
        ]

    def found(read):
        return [
            read(stored(site, thing("ConfigMap", name, ns)) or {"metadata": {"labels": {}}})
            for name in ("random", "owner", "clone", "cel-a")
        ]

    def identities():
        return found(lambda o: (o["metadata"].get("uid"), o.get("data")))

    def owners():
        return {
            name.partition("-")[0] for name in found(lambda o: o["metadata"]["labels"].get(LABEL + "policy-name", ""))
        }

    site.enact(*policies("first"), generates("unwanted", ns, V1))
    site.put(account("a", ns))
    becomes("they generate", owners, {"first"})
    settle(replica)
    before = identities()
    time.sleep(1)
    site.enact(*policies("second"))
    settle(replica)
    for policy in policies("first"):
        site.remove(policy)
    becomes("the new name takes over when the old one is deleted", owners, {"second"})
    for policy in [*policies("second"), generates("unwanted", ns)]:
        site.remove(policy)
    assert eventually(lambda: f"ConfigMap {ns}/random" in backlog(site, "deleting"))
    site.enact(*policies("third"))
    becomes("also when it comes second", owners, {"third"})
    becomes("what nobody takes over goes after the grace period", lambda: data_of(site, "unwanted-a", ns), None)
    settle(replica)
    check("the objects are the same", identities() == before, (identities(), before))
    site.patch(thing("ConfigMap", "owner", ns), {"data": {"by": "edited"}})
    becomes("the new policy knows the requester", identities, before)


def test_source_is_no_downstream(site, ns):
    replica = start(site)
    source, policy = thing("ConfigMap", "copied", ns, data=V1), copies("copied", ns, ns)
    policy["spec"]["matchConditions"] = [{"name": "ours", "expression": "object.metadata.name == 'copier'"}]
    site.put(source)
    site.enact(policy)
    site.put(account("copier", ns), account("copier", "default"))
    becomes("it copies", lambda: data_of(site, "copied", "default"), V1)
    settle(replica)
    check(
        "the source is skipped without an error",
        "background work failed" not in replica.log() and "labels" not in stored(site, source)["metadata"],
    )
    site.patch(
        source,
        {
            "metadata": {
                "labels": {LABEL + "policy-name": "copied", LABEL + "trigger-uid": uid_of(site, account("copier", ns))}
            },
            "data": V2,
        },
    )
    becomes("a labelled source is still copied", lambda: data_of(site, "copied", "default"), V2)
    site.remove(account("copier", ns))
    settle(replica)
    site.remove(policy)
    settle(replica, timers=2.5)
    check("neither it nor its copy is deleted", not deletions(replica), deletions(replica))
    site.remove(thing("ConfigMap", "copied", "default"))


def test_the_prediction_deletes_the_clones_of_a_list(site, ns):
    for mode, flags in (("own", []), ("compat", ["--kyverno-compat"])):
        replica = start(site, *flags)
        policies = [
            clones_list(mode, ns, "default"),
            generates(mode + "-old", ns, V1, name=mode + "-kept", orphanDownstreamOnPolicyDelete=True),
            generates(mode + "-data", ns, V1),
        ]
        names = mode, f"{mode}-kept", f"{mode}-data-{mode}"
        site.put(thing("ConfigMap", mode, "default", labels={"for": mode}, data=V1))
        site.enact(*policies)
        site.put(account(mode, ns))

        def contents(names=names):
            return [data_of(site, name, ns) for name in names]

        becomes("they generate", contents, [V1] * 3)
        for policy in policies:
            site.remove(policy)
        wanted = [None if flags else V1, V1, None]
        becomes(f"{mode}: the deleted policies take their objects along", contents, wanted)
        settle(replica, timers=1)
        check(f"{mode}: and no others", contents() == wanted, contents())
        stop(replica)


def test_terminating_namespace(site, ns):
    replica = start(site)
    site.enact(generates("p", ns, V1))
    site.put(account("a", ns))
    becomes("it generates", lambda: data_of(site, "p-a", ns), V1)
    settle(replica)
    site.remove(thing("Namespace", ns))
    # This API server runs without NamespaceLifecycle, which refuses new objects in such a Namespace.
    replica.proxy.fault = lambda target: 403 if target.partition("?")[0].endswith(f"/{ns}/configmaps") else None
    site.remove(thing("ConfigMap", "p-a", ns))
    assert eventually(lambda: replica.proxy.calls.count(("GET", f"/api/v1/namespaces/{ns}")))
    settle(replica)
    check(
        "nothing is created in it again",
        data_of(site, "p-a", ns) is None and "background work failed" not in replica.log(),
        replica.log()[-1000:],
    )


def test_failing_exception_stops_everything(site, ns):
    replica = start(site, "--exception-namespace=*")
    site.put(thing("ConfigMap", "copied", "default", data=V1))
    site.enact(copies("copied", ns, "default"))
    site.put(account("a", ns))
    becomes("it copies", lambda: data_of(site, "copied", ns), V1)
    settle(replica)  # a run that has begun ends with the policies that it began with
    loads = replica.log().count(
        "policies are in force"
    )  # the generation also rises when an object changes that a policy reads
    site.put(
        thing(
            "PolicyException",
            "faulty",
            ns,
            CEL,
            spec={
                "policyRefs": [{"kind": "GeneratingPolicy", "name": "copied"}],
                "matchConditions": [{"name": "c", "expression": "object.metadata.labels.missing == 'x'"}],
            },
        )
    )
    assert eventually(lambda: replica.log().count("policies are in force") > loads)
    site.patch(thing("ConfigMap", "copied", "default"), {"data": V2})
    check(
        "the error names the exception",
        eventually(
            lambda: any("background work failed" in line and "faulty" in line for line in replica.log().splitlines())
        ),
    )
    site.remove(thing("ConfigMap", "copied", "default"))
    assert eventually(lambda: backlog(site, "failed"), 60)
    found = data_of(site, "copied", ns), backlog(site, "deleting")
    check("the clone is neither updated nor deleted", found == (V1, []), (found, replica.log()[-2500:]))


def test_edited_rule_waits(site, ns):
    replica = start(site, GRACE + "1h")
    policy = generating("p", ns, "{'v': '1'}")
    site.enact(policy)
    site.put(account("a", ns))
    becomes("it generates", lambda: data_of(site, "p-a", ns), V1)
    site.patch(policy, {"spec": {"matchConditions": [{"name": "mistake", "expression": "false"}]}})
    becomes(
        "a rule that stops matching starts a grace period", lambda: backlog(site, "deleting"), [f"ConfigMap {ns}/p-a"]
    )
    site.patch(account("a", ns), account("a", ns, unrelated="label"))
    settle(replica)
    site.patch(policy, policy)
    becomes("undoing the edit ends it", lambda: backlog(site, "deleting"), [])
    check("an update of the trigger has not cut it short", not deletions(replica), deletions(replica))


def is_serving(site):
    with contextlib.suppress(*NO_ANSWER):
        return all(site.api.req("GET", path)[0] == 200 for path in ("/readyz", "/apis/kyverno.io/v1/clusterpolicies"))


def test_a_policy_is_deleted_after_a_restart_of_the_api_server(site, ns):
    """The restarted API server refuses a watch from any resourceVersion that the last leader knew."""
    replica = start(site)
    plain, orphaning = generates("plain", ns, V1), generates("orphaning", ns, V1)
    site.enact(plain, orphaning)
    site.put(account("a", ns))
    becomes("both generate", lambda: [data_of(site, name, ns) for name in ("plain-a", "orphaning-a")], [V1] * 2)
    settle(replica)
    stop(replica)
    server.stop(site.work, ["api.pid"])
    server.start_api(site.work, site.binaries, DISABLED)
    assert eventually(lambda: is_serving(site), 4 * PATIENCE)
    site.patch(orphaning, generates("orphaning", ns, V1, orphanDownstreamOnPolicyDelete=True))
    site.remove(orphaning)
    site.remove(plain)
    replica.start()
    becomes("the plain policy's object goes", lambda: data_of(site, "plain-a", ns), None)
    becomes("the orphaned one is listed", lambda: backlog(site, "unclaimed"), [f"ConfigMap {ns}/orphaning-a"])
    check("both last versions were read", "is not known" not in replica.log(), replica.log()[-2000:])


def test_a_shared_object_follows_one_trigger(site, ns):
    replica = start(site)
    site.enact(generates("p", ns, {"of": TRIGGER_NAME}, {"operations": ["CREATE"]}, name="shared"))
    site.put(account("first", ns))
    becomes("the first trigger has it", lambda: data_of(site, "shared", ns), {"of": "first"})
    site.put(account("second", ns))
    settle(replica)
    check("a newer one does not take it", data_of(site, "shared", ns) == {"of": "first"})
    site.remove(account("first", ns))
    becomes("it follows the trigger that is left", lambda: data_of(site, "shared", ns), {"of": "second"})
    check("and was never deleted", not deletions(replica), deletions(replica))


def test_a_terminating_trigger(site, ns):
    replica, trigger = start(site, "--kyverno-compat"), account("a", ns)
    site.enact(generates("p", ns, V1))
    site.put(trigger | {"metadata": trigger["metadata"] | {"finalizers": ["example.com/held"]}})
    becomes("it generates", lambda: data_of(site, "p-a", ns), V1)
    site.remove(trigger)
    settle(replica, timers=2)
    check("the object stays while a finalizer holds the trigger", data_of(site, "p-a", ns) == V1)
    site.patch(trigger, {"metadata": {"finalizers": None}})
    becomes("and goes with it", lambda: data_of(site, "p-a", ns), None)
