"""A team changes its generate policies. What is still wanted stays, and no password changes."""

import base64
import shlex
import time

from framework.objects import CEL, RBAC, rules, thing
from stage import check

from controllers.cases.common import (
    GRACE,
    LABEL,
    account,
    backlog,
    becomes,
    data_of,
    generates,
    generating,
    listed_items,
    literal,
    settle,
    start,
    stop,
    stored,
    triggers_command,
    uid_of,
    writes,
)
from controllers.cases.labels import DENIED, DEVELOPER, labels, namespaced, permit_writers
from controllers.cases.revoked_access import BINDINGS, access

CLAIM = thing(
    "PersistentVolumeClaim",
    "files",
    spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}},
)
PASSWORD = thing("Secret", "db", stringData={"password": "{{random('[a-z]{16}')}}"})
BINDING = thing("RoleBinding", "team", version=RBAC + "/v1", **access("view", "ann"))
NOTES = thing("ConfigMap", "notes", data={"v": "1"})
PARTS = (CLAIM, PASSWORD, BINDING)


def cel(name, ns, *parts):
    """All ServiceAccounts of the namespace share these objects."""
    policy = generating(name, ns, "{}")
    policy["spec"]["generate"] = [{"expression": f"generator.Apply('{ns}', [{literal(part)}])"} for part in parts]
    return policy


def classic(name, ns, *parts):
    def rule(part):
        target = {"apiVersion": part["apiVersion"], "kind": part["kind"], "name": part["metadata"]["name"]}
        data = {key: value for key, value in part.items() if key not in ("apiVersion", "kind", "metadata")}
        return generates(name, ns, data=data, **target)["spec"]["rules"][0] | {"name": target["name"]}

    policy = generates(name, ns)
    policy["spec"]["rules"] = [rule(part) for part in parts]
    return policy


def found(site, ns, part):
    return stored(site, part | {"metadata": part["metadata"] | {"namespace": ns}})


def label_of(site, ns, part, name="policy-name"):
    return (o := found(site, ns, part)) and o["metadata"]["labels"].get(LABEL + name)


def identities(site, ns, parts=PARTS):
    objects = [found(site, ns, part) for part in parts]
    return [o and (o["metadata"]["uid"], o.get("data"), o.get("subjects")) for o in objects]


def edit(site, policy):
    answer = site.patch(policy, {"spec": policy["spec"]})
    assert answer.allowed, answer
    site.wait_ready(policy)
    return answer


def remove_triggers_in_turn(site, ns, parts):
    """The ServiceAccounts a and b share the objects. The one that the binding names goes first."""
    before = identities(site, ns, parts)
    first, last = account("a", ns), account("b", ns)
    if uid_of(site, last) == label_of(site, ns, BINDING, "trigger-uid"):
        first, last = last, first
    site.remove(first)
    becomes(
        "the objects pass to the other trigger",
        lambda: {label_of(site, ns, part, "trigger-uid") for part in parts},
        {uid_of(site, last)},
    )
    check("the same objects", identities(site, ns, parts) == before)
    site.remove(last)
    becomes("the last trigger takes the binding with it", lambda: found(site, ns, BINDING), None)


def test_each_kind_of_change(site, ns):
    site.put(*BINDINGS)
    replica = start(site, GRACE + "60s")
    site.enact(classic("first", ns, *PARTS, NOTES))
    site.put(account("a", ns), account("b", ns))
    becomes("the policy generates", lambda: all(identities(site, ns)), True)
    settle(replica, timers=1)
    before = identities(site, ns)

    def change(what, owner, *steps):
        for step, policy in steps:
            step(policy)
            settle(replica)
        becomes(f"{what} passes the objects on", lambda: {label_of(site, ns, part) for part in PARTS}, {owner})
        settle(replica)
        check(f"{what} keeps their UIDs and data", identities(site, ns) == before, replica.log()[-2000:])

    add, remove, update = site.enact, site.remove, lambda policy: edit(site, policy)
    renamed = classic("renamed", ns, *PARTS, NOTES)
    change("renaming", "renamed", (add, renamed), (remove, classic("first", ns)))
    change("recreating", "renamed", (remove, renamed), (add, renamed))
    change("converting", "all", (remove, renamed), (add, cel("all", ns, *PARTS, NOTES)))
    change("splitting", "split", (add, cel("split", ns, *PARTS)), (update, cel("all", ns, NOTES)))
    change(
        "merging",
        "merged",
        (add, cel("merged", ns, *PARTS, NOTES)),
        (remove, cel("all", ns)),
        (remove, cel("split", ns)),
    )
    change("splitting with the edit first", "last", (update, cel("merged", ns, NOTES)), (add, cel("last", ns, *PARTS)))
    stop(replica)
    start(site)
    remove_triggers_in_turn(site, ns, PARTS)


def test_a_failing_trigger_keeps_no_shared_binding(site, ns):
    """An older trigger for which the rule fails neither inherits the binding nor keeps it alive."""
    site.put(*BINDINGS, account("a", ns, team="x"), account("b", ns, team="x"), account("broken", ns))
    link = labels("by-hand", None, trigger=uid_of(site, account("a", ns)))
    site.put(BINDING | {"metadata": {"name": "team", "namespace": ns, "labels": link}})
    replica = start(site)
    settle(replica, timers=1)
    site.enact(cel("by-hand", ns, BINDING | access("view", "{{object.metadata.labels.team}}")))
    settle(replica)
    remove_triggers_in_turn(site, ns, [BINDING])


def test_a_shared_object_of_a_rule_that_reads_the_requester(site, ns):
    parts = [BINDING | access("view", "{{request.userInfo.username}}")]
    site.put(*BINDINGS)
    replica = start(site, GRACE + "60s")
    site.enact(classic("old", ns, *parts))
    site.put(account("a", ns), account("b", ns))
    becomes("the binding exists", lambda: bool(found(site, ns, BINDING)), True)
    settle(replica)
    last = label_of(site, ns, BINDING, "trigger-uid")
    site.enact(cel("new", ns, *parts))
    site.remove(classic("old", ns))
    becomes("the new rule takes it over", lambda: label_of(site, ns, BINDING), "new")
    settle(replica, timers=1)
    check("for the same trigger", label_of(site, ns, BINDING, "trigger-uid") == last)
    stop(replica)
    start(site)
    remove_triggers_in_turn(site, ns, parts)


def test_a_split_that_excludes_the_trigger_of_a_shared_object(site, ns):
    binding = BINDING | access("view", "{{request.userInfo.username}}")
    site.put(*BINDINGS)
    replica = start(site, GRACE + "3s")
    site.enact(cel("old", ns, binding, NOTES))
    site.put(account("b", ns))
    becomes("the binding exists", lambda: bool(found(site, ns, BINDING)), True)
    site.put(account("a", ns))
    settle(replica)
    before = identities(site, ns, [BINDING])
    narrower = cel("new", ns, binding)
    narrower["spec"]["matchConditions"].append({"name": "not-b", "expression": "object.metadata.name != 'b'"})
    site.enact(narrower)
    edit(site, cel("old", ns, NOTES))
    becomes("the new rule takes it over", lambda: label_of(site, ns, BINDING), "new")
    check("in place", identities(site, ns, [BINDING]) == before)
    site.remove(account("a", ns))
    becomes("it goes with the trigger that the new rule matches", lambda: found(site, ns, BINDING), None)


def test_a_shared_binding_beside_a_password(site, ns):
    def user():
        return (o := found(site, ns, BINDING)) and o["subjects"][0]["name"]

    site.put(*BINDINGS)
    replica = start(site)
    site.enact(cel("both", ns, PASSWORD, BINDING | access("view", "{{object.metadata.name}}")))
    site.put(account("b", ns))
    becomes("the binding is for the first trigger", user, "b")
    site.put(account("a", ns))
    settle(replica, timers=1)
    before = identities(site, ns, [PASSWORD])
    site.remove(account("b", ns))
    becomes("a deleted trigger loses its access", user, "a")
    settle(replica)
    check("the password stays", identities(site, ns, [PASSWORD]) == before)
    check("the binding has no annotation left", not found(site, ns, BINDING)["metadata"].get("annotations"))


def test_a_tenant_neither_keeps_nor_takes_an_object(site, ns):
    site.put(*BINDINGS)
    replica = start(site, GRACE + "10s")
    site.enact(cel("old", ns, NOTES, BINDING))
    site.put(account("a", ns))
    settle(replica, timers=1)
    before = identities(site, ns, [BINDING])
    site.enact(namespaced(classic("tenant", ns, NOTES, BINDING), ns))
    site.remove(cel("old", ns))
    becomes("the grace period begins", lambda: len(backlog(site, "deleting")), 2)
    site.enact(cel("new", ns, BINDING))
    becomes("a cluster-wide policy takes the binding over", lambda: label_of(site, ns, BINDING), "new")
    check("in place", identities(site, ns, [BINDING]) == before)
    becomes("the ConfigMap goes, although the tenant's rule names it", lambda: found(site, ns, NOTES), None)


def test_edits_of_a_password_policy(site, ns):
    def policy(password, host, *others):
        return cel("db", ns, thing("Secret", "db", stringData={"password": password, "host": host}), *others)

    def value(key):
        return (o := found(site, ns, PASSWORD)) and base64.b64decode(o["data"][key]).decode()

    replica = start(site)
    site.enact(policy("{{random('[a-z]{16}')}}", "one", NOTES))
    site.put(account("a", ns))
    becomes("the Secret is generated", lambda: value("host"), "one")
    drawn = value("password")
    stop(replica)
    site.patch(policy("", ""), {"spec": policy("{{random('[0-9]{20}')}}", "two", NOTES)["spec"]})
    replica.start()
    becomes("an edit without a leader changes the host", lambda: value("host"), "two")
    check("another pattern draws no password", value("password") == drawn)
    edit(site, cel("db", ns, CLAIM))
    becomes("an object goes when it leaves the policy", lambda: found(site, ns, NOTES), None)
    becomes("the Secret is listed instead", lambda: backlog(site, "unclaimed"), [f"Secret {ns}/db"])
    check("and keeps its password, although the policy no longer calls `random`", value("password") == drawn)


def test_fields_that_kyverno_has_applied(site, ns):
    def policy(data):
        made = generates("p", ns, data)
        made["spec"]["useServerSideApply"] = True
        return made

    def apply(name, manager, data):
        link = labels("p", ns="", trigger=uid_of(site, account(name, ns))) if manager != "team" else {}
        link |= {"app.kubernetes.io/managed-by": "kyverno"} if link else {}
        o = thing("ConfigMap", f"p-{name}", ns, labels=link, data=data)
        target = f"{site.api.obj_path(o)}?fieldManager={manager}&force=true"
        assert site.api.req("PATCH", target, o, ctype="application/apply-patch+yaml")[0] < 300

    def managers(name):
        return {
            one["manager"] for one in stored(site, thing("ConfigMap", f"p-{name}", ns))["metadata"]["managedFields"]
        }

    both = {"region": "north", "proxy": "old"}
    site.put(account("a", ns), policy(both))
    apply("a", "kyverno-generate", both)
    apply("a", "team", {"own": "yes"})
    replica = start(site, "--resync-interval=2s")
    settle(replica, timers=3)
    check("a start and a recheck leave Kyverno's entry", managers("a") == {"kyverno-generate", "portcullis", "team"})
    edit(site, policy({"region": "north"}))
    becomes("only the dropped field goes", lambda: data_of(site, "p-a", ns), {"region": "north", "own": "yes"})
    check("with Kyverno's entry", managers("a") == {"portcullis", "team"})
    stop(replica)
    apply("a", "kyverno-generate", {"zone": "1"})
    check("after a rollback, a field that Kyverno drops stays", "region" in data_of(site, "p-a", ns))


def test_an_exception_of_a_cel_policy(site, ns):
    def exception(name, **more):
        condition = {"name": "named", "expression": f"object.metadata.name == '{name}'"}
        spec = {"policyRefs": [{"kind": "GeneratingPolicy", "name": "p"}], "matchConditions": [condition]}
        return thing("PolicyException", f"for-{name}", ns, CEL, spec=spec | more)

    site.put(exception("ended"), exception("expired"))
    replica = start(site, f"--exception-namespace={ns}")
    site.enact(generating("p", ns, "{'v': '1'}"))
    site.put(*(account(name, ns) for name in ("ended", "expired", "kept", "gone")))
    settle(replica)
    check("nothing is generated under an exception", not data_of(site, "p-ended", ns))
    site.remove(exception("ended"))
    site.patch(
        exception("expired"), exception("expired", expiresAt=time.strftime("%FT%TZ", time.gmtime(time.time() + 3)))
    )
    for name in ("ended", "expired"):
        becomes(f"an exception that has {name} generates", lambda name=name: data_of(site, f"p-{name}", ns), {"v": "1"})
    site.put(exception("kept"), exception("gone"))
    becomes("excepted objects are listed", lambda: len(backlog(site, "unclaimed")), 2)
    site.remove(account("gone", ns))
    becomes("one still goes with its trigger", lambda: data_of(site, "p-gone", ns), None)
    becomes("the other is left", lambda: backlog(site, "unclaimed"), [f"ConfigMap {ns}/p-kept"])
    (item,) = listed_items(site, "unclaimed")
    check("it names the exception", f"{ns}/for-kept" in item["detail"] and " delete " in item["command"], item)
    commands = [line for line in triggers_command(site, "list").stdout.splitlines() if "kubectl" in line]
    site.kubectl(*shlex.split(commands[0])[1:])
    becomes("the first command ends the entry", lambda: backlog(site, "unclaimed"), [])
    check("and keeps the object", data_of(site, "p-kept", ns) == {"v": "1"})


def test_excepted_objects_outlast_a_conversion(site, ns):
    site.put(*BINDINGS)
    replica = start(site, f"--exception-namespace={ns}", GRACE + "3s")
    site.enact(classic("old", ns, PASSWORD, BINDING, NOTES))
    site.put(account("a", ns))
    becomes("the policy generates", lambda: all(identities(site, ns, [PASSWORD, BINDING, NOTES])), True)
    before = identities(site, ns, [PASSWORD, BINDING])
    covers_all = {"policyRefs": [{"kind": "GeneratingPolicy", "name": "new"}]}
    site.put(thing("PolicyException", "all", ns, CEL, spec=covers_all))
    site.enact(cel("new", ns, PASSWORD, BINDING))
    settle(replica, timers=1)
    site.remove(classic("old", ns))
    becomes("what the new policy lacks goes", lambda: found(site, ns, NOTES), None)
    becomes("the rest is listed", lambda: len(backlog(site, "unclaimed")), 2)
    settle(replica, timers=1)
    check("and stays", identities(site, ns, [PASSWORD, BINDING]) == before)


def test_which_rules_have_protected_labels(site, ns):
    site.put(*BINDINGS)
    permit_writers(site, ns)
    start(site)
    mixed = cel("mixed", ns, NOTES, BINDING)
    del mixed["spec"]["evaluation"]
    site.enact(generates("once", ns, {"v": "1"}, synchronize=False), mixed)
    site.expect("not a rule that only creates", thing("ConfigMap", "x", ns, labels=labels("once")), user=DEVELOPER)
    site.expect(
        "but one that can generate a binding",
        thing("ConfigMap", "x", ns, labels=labels("mixed", None)),
        DENIED,
        user=DEVELOPER,
    )


def test_the_timer_skips_a_target_expression(site, ns):
    site.put(thing("ConfigMap", "state", ns, data={"by": "nobody"}))
    replica = start(site, "--resync-interval=1s")
    patch = "[JSONPatch{op: 'add', path: '/data/by', value: request.object.metadata.name}]"
    spec = {
        "evaluation": {"mutateExisting": {"enabled": True}},
        "matchConstraints": rules("serviceaccounts") | {"objectSelector": {"matchLabels": {"task": "yes"}}},
        "targetMatchConstraints": rules() | {"expression": f"resource.Get('v1', 'configmaps', '{ns}', 'state')"},
        "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": patch}}],
    }
    site.enact(thing("MutatingPolicy", "last-task", version=CEL, spec=spec))
    for name in ("old", "new"):
        site.put(account(name, ns, task="yes"))
        becomes("each trigger runs", lambda: data_of(site, "state", ns), {"by": name})
    settle(replica, timers=3, patience=20)
    check("once", len(writes(replica, "configmaps/state")) == 2)
