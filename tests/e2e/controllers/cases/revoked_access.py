"""Access that a rule no longer grants goes away, and nothing else does."""

from framework.objects import RBAC, grant, mutating, rules, thing, validating
from stage import check, require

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
    literal,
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
from controllers.cases.kyverno_takeover import REQUESTER, as_kyverno
from controllers.cases.labels import namespaced

V1, V2 = {"v": "1"}, {"v": "2"}
BINDINGS = grant("bindings", RBAC, "*", "create update delete bind")


def access(role, *users):
    return {
        "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": role},
        "subjects": [{"apiGroup": RBAC, "kind": "User", "name": user} for user in users],
    }


def binds(ns, role, match=None, user="ann", policy="access", **more):
    target = {"apiVersion": RBAC + "/v1", "kind": "RoleBinding", "data": access(role, user)}
    return generates(policy, ns, match=match, **target, **more)


def binding_names(site, ns):
    found = site.api.req("GET", f"/apis/{RBAC}/v1/namespaces/{ns}/rolebindings")[2]["items"]
    return sorted(one["metadata"]["name"] for one in found)


def binding_of(trigger, ns):
    return thing("RoleBinding", f"access-{trigger}", ns, RBAC + "/v1")


def role_of(site, ns):
    return (stored(site, binding_of("a", ns)) or {}).get("roleRef", {}).get("name")


def on_bindings(*operations):
    return {"resourceRules": [rules("rolebindings", operations=operations)["resourceRules"][0] | {"apiGroups": [RBAC]}]}


def test_each_kind_of_rule_revokes_at_once(site, ns):
    def classic(policy, match=None, **more):
        return binds(ns, "view", selected | (match or {}), policy=policy, **more)

    def in_cel(name):
        policy = generating(name, ns, "{}")
        made = thing("RoleBinding", "{{'" + name + "-' + object.metadata.name}}", version=RBAC + "/v1")
        expression = f"generator.Apply('{ns}', [{literal(made | access('view', 'ann'))}])"
        policy["spec"]["generate"] = [{"expression": expression}]
        policy["spec"]["matchConstraints"]["objectSelector"] = selected["selector"]
        return policy

    def names(trigger, *members):
        named = [f"{policy['metadata']['name']}-{trigger}" for policy in policies]
        return [*named, f"lead-{trigger}-{members[-1]}", *(f"member-{trigger}-{member}" for member in members)]

    selected = {"selector": {"matchLabels": {"on": "yes"}}}
    policies = [
        classic("creates", {"operations": ["CREATE"]}),
        classic("updates", {"operations": ["CREATE", "UPDATE"]}),
        classic("by-user", rule={"exclude": {"any": [{"subjects": [{"kind": "User", "name": "nobody"}]}]}}),
        in_cel("selector"),
        namespaced(in_cel("tenant"), ns),
    ]
    members = "split(request.object.metadata.labels.members, '.')"
    each = classic("member", name=f"member-{TRIGGER_NAME}-" + "{{element}}")["spec"]["rules"][0]["generate"]
    del each["synchronize"]
    site.put(*BINDINGS)
    replica = start(site, GRACE + "1h")
    site.enact(
        *policies,
        classic("lead", name=f"lead-{TRIGGER_NAME}-" + "{{" + members + "[-1]}}"),
        rule_policy("member", ns, selected, generate={"synchronize": True, "foreach": [each | {"list": members}]}),
    )
    triggers = ("changed", "deleted", "unlabelled")
    site.put(*(account(name, ns, on="yes", members="ann.bob") for name in triggers))
    granted = sorted(name for trigger in triggers for name in names(trigger, "ann", "bob"))
    becomes("all rules bind", lambda: binding_names(site, ns), granted)
    settle(replica)
    site.patch(account("changed", ns), account("changed", ns, members="ann.cy"))
    site.remove(account("deleted", ns))
    site.patch(account("unlabelled", ns), account("unlabelled", ns, on=None))
    becomes("only the wanted bindings stay", lambda: binding_names(site, ns), sorted(names("changed", "ann", "cy")))


def test_a_lookup_revokes_after_the_grace_period(site, ns):
    approved = thing("ConfigMap", "approved", ns, data={"names": "a,b"})
    rule = {
        "context": [{"name": "approved", "configMap": {"name": "approved", "namespace": ns}}],
        "preconditions": {
            "all": [{"key": TRIGGER_NAME, "operator": "AnyIn", "value": "{{split(approved.data.names, ',')}}"}]
        },
    }
    site.put(*BINDINGS, approved)
    replica = start(site)
    site.enact(binds(ns, "view", rule=rule), generates("notes", ns, V1, rule=rule))
    site.put(account("a", ns), account("b", ns))
    becomes("both are bound", lambda: binding_names(site, ns), ["access-a", "access-b"])
    settle(replica)
    site.patch(approved, {"data": {"names": "a"}})
    becomes("whoever leaves the list loses the binding", lambda: binding_names(site, ns), ["access-a"])
    becomes("the ConfigMap stays, and is listed", lambda: backlog(site, "unclaimed"), [f"ConfigMap {ns}/notes-b"])


def test_a_binding_gets_its_new_role_despite_a_crash(site, ns):
    site.put(*BINDINGS)
    replica = start(site, GRACE + "1h")
    guard = validating("guard", "object.roleRef.name != 'view'", match=on_bindings("CREATE"))
    site.enact(binds(ns, "admin"), guard)
    site.put(account("a", ns))
    becomes("the rule binds", lambda: role_of(site, ns), "admin")
    settle(
        replica, timers=1
    )  # the trigger must be older than the next policy, so that only its binding shows that the rule applies
    first = uid_of(site, binding_of("a", ns))
    site.remove(binds(ns, "admin"))
    site.enact(binds(ns, "view"))
    becomes(
        "a refusal is listed", lambda: "still grants the old role admin" in triggers_command(site, "list").stdout, True
    )
    check("and leaves the binding", uid_of(site, binding_of("a", ns)) == first)

    replica.proxy.fault = lambda target: 500 if target.endswith("/rolebindings?fieldManager=portcullis") else None
    site.remove(guard)
    require("the binding is deleted", lambda: triggers_command(site, "retry") and not role_of(site, ns))
    replica.kill()
    replica.proxy.heal()
    site.remove(thing("Lease", "portcullis-controllers", "portcullis", "coordination.k8s.io/v1"))
    replica.start()
    becomes("the next leader creates it", lambda: role_of(site, ns), "view")

    site.patch(binds(ns, "view"), binds(ns, "edit"))
    becomes("an edit of the rule changes the role too", lambda: role_of(site, ns), "edit")
    last = uid_of(site, binding_of("a", ns))
    site.enact(
        mutating("cap", "[JSONPatch{op: 'replace', path: '/roleRef/name', value: 'edit'}]", match=on_bindings("CREATE"))
    )
    probe = binding_of("probe", ns) | access("admin", "ann")
    target = site.api.obj_path(probe, False) + "?dryRun=All"
    require(
        "the API server calls the new webhook",
        lambda: site.api.req("POST", target, probe)[2].get("roleRef", {}).get("name") == "edit",
    )
    site.patch(binds(ns, "edit"), binds(ns, "admin"))
    site.wait_ready(binds(ns, "admin"))
    settle(replica)
    check("a binding stays if admission would give it the same role again", uid_of(site, binding_of("a", ns)) == last)


def test_opting_out_keeps_content_but_no_binding(site, ns):
    selected = {"selector": {"matchLabels": {"on": "yes"}}}
    site.put(*BINDINGS, thing("Secret", "source", ns, stringData=V1))
    replica = start(site)
    site.enact(
        generates("data", ns, V1, selected),
        binds(ns, "admin", selected),
        generates("clone", ns, None, selected, kind="Secret", clone={"namespace": ns, "name": "source"}),
    )
    site.put(account("a", ns, on="yes"), account("b", ns, on="yes"))
    settle(replica, timers=1)  # timestamps have whole seconds

    def manifests(name):
        return [
            thing("ConfigMap", f"data-{name}", ns, data=V2),
            thing("Secret", f"clone-{name}", ns, data={"v": "Mg=="}),
            binding_of(name, ns) | access("admin", "ann", "bob"),
        ]

    def apply(name):
        for o in manifests(name):
            target = site.api.obj_path(o) + "?fieldManager=team&force=true"
            assert (
                site.api.req(
                    "PATCH",
                    target,
                    o,
                    ctype="application/apply-patch+yaml",
                    user={"username": "ann", "groups": ["system:masters"]},
                )[0]
                == 200
            )

    def left(name):
        return [o["metadata"]["name"] for o in manifests(name) if stored(site, o)]

    pause(site, replica)
    site.patch(account("a", ns), account("a", ns, on="no"))
    apply("a")
    pause(site, replica, position="on")
    becomes("only the team's own content stays", lambda: left("a"), ["data-a", "clone-a"])
    settle(replica)
    stop(replica)
    apply("b")
    site.remove(account("b", ns))
    replica.start()
    becomes("also when a new leader finds the trigger deleted", lambda: left("b"), ["data-b", "clone-b"])
    kept = [f"{prefix}-{name}" for prefix in (f"ConfigMap {ns}/data", f"Secret {ns}/clone") for name in "ab"]
    becomes("all are listed", lambda: backlog(site, "unclaimed"), kept)


def test_neither_a_finalizer_nor_a_tenant_keeps_access(site, ns):
    site.put(*BINDINGS)
    replica = start(site)
    site.enact(binds(ns, "admin"))
    site.put(*(account(name, ns) for name in "abcde"))
    settle(replica)

    def subjects(name):
        return (stored(site, binding_of(name, ns)) or {}).get("subjects")

    for name in "ab":
        kept = {"metadata": {"finalizers": ["example.com/keep"]}}
        assert site.patch(binding_of(name, ns), kept).allowed and subjects(name)
    site.api.req("DELETE", site.api.obj_path(binding_of("b", ns)))
    site.remove(account("a", ns))
    becomes("a binding with a finalizer loses its subjects", lambda: subjects("a"), None)

    def successor(trigger, role, **changes):
        policy = binds(ns, role, {"names": [trigger]})
        policy["spec"]["rules"][0]["generate"] |= changes
        return policy | {"metadata": {"name": trigger}}

    site.enact(
        successor("c", "view", synchronize=False),
        namespaced(successor("d", "admin", synchronize=False), ns),
        namespaced(successor("e", "view", name="{{request.object.missing}}"), ns),
    )
    site.remove(binds(ns, "admin"))
    becomes("the others end with their rule", lambda: list(filter(subjects, "bcde")), [])


def test_a_clone_without_its_source_label_still_follows(site, ns):
    site.put(thing("ConfigMap", "source", ns, data=V1))
    replica, clone = start(site), thing("ConfigMap", "p-a", ns, data=V2)
    site.enact(generates("p", ns, clone={"namespace": ns, "name": "source"}))
    settle(replica, timers=1)  # timestamps have whole seconds
    site.put(account("a", ns))
    settle(replica)
    pause(site, replica)
    assert site.patch(clone, {"metadata": {"labels": {LABEL + "source-uid": None}}}).allowed
    target = site.api.obj_path(clone) + "?fieldManager=team&force=true"
    assert site.api.req("PATCH", target, clone, ctype="application/apply-patch+yaml")[0] == 200
    pause(site, replica, position="on")
    becomes("the manifest is undone", lambda: data_of(site, "p-a", ns), V1)


def test_a_loaded_rule_says_that_it_lacks_a_permission(site, ns):
    site.put(*BINDINGS)
    replica = start(site)
    site.enact(binds(ns, "admin"))
    site.put(account("a", ns))
    settle(replica)
    stop(replica)
    site.remove(BINDINGS[1])
    site.remove(account("a", ns))
    replica.proxy.fail("/rolebindings?", 403)
    replica.start()
    becomes("it lists a failure", lambda: backlog(site, "failed"), ["ClusterPolicy access"])
    site.put(BINDINGS[1])
    replica.proxy.heal()
    becomes(
        "and revokes the access when the permission is back",
        lambda: (role_of(site, ns), backlog(site, "failed")),
        (None, []),
    )


def test_an_object_without_its_request_outlives_a_renaming(site, ns):
    old = [generates(name, ns, REQUESTER) for name in ("renamed", "removed")]
    site.put(account("a", ns), *old)
    for name in ("renamed", "removed"):
        as_kyverno(site, name, site.get(account("a", ns)), f"{name}-a", ns, by="ann")
    replica, before = start(site), uid_of(site, thing("ConfigMap", "renamed-a", ns))
    site.enact(generates("new", ns, REQUESTER, name="renamed-" + TRIGGER_NAME))
    for policy in old:
        site.remove(policy)
    becomes("a rule without a successor takes its object along", lambda: data_of(site, "removed-a", ns), None)
    settle(replica, timers=2)
    kept = uid_of(site, thing("ConfigMap", "renamed-a", ns)), data_of(site, "renamed-a", ns)
    check("the other object stays unchanged", kept == (before, {"by": "ann"}), kept)


def test_a_removed_rule_says_that_it_lacks_a_permission(site, ns):
    site.put(*BINDINGS)
    replica = start(site, GRACE + "1h")
    site.enact(binds(ns, "admin"))
    site.put(account("a", ns))
    settle(replica)
    site.remove(binds(ns, "admin"))
    becomes("the deletion waits", lambda: backlog(site, "deleting"), [f"RoleBinding {ns}/access-a"])
    settle(replica, timers=1)  # timestamps have whole seconds
    # An edit in the grace period must not keep the binding.
    assert site.patch(binding_of("a", ns), access("admin", "ann", "bob")).allowed
    stop(replica)
    site.remove(BINDINGS[1])
    replica.proxy.fail("/rolebindings?", 403)  # the tests' role may list every kind
    replica.command[replica.command.index(GRACE + "1h")] = GRACE + "1s"
    replica.start()
    becomes("the next leader lists a failure", lambda: backlog(site, "failed"), ["ClusterPolicy access"])
    site.put(BINDINGS[1])
    replica.proxy.heal()
    becomes(
        "and finishes when the permission is back", lambda: (role_of(site, ns), backlog(site, "failed")), (None, [])
    )


def test_a_later_policy_takes_over_old_clones(site, ns):
    replica, source = start(site), thing("ConfigMap", "source", ns, data=V1)
    first, second = (
        generates(name, ns, name="clone", clone={"namespace": ns, "name": "source"}) for name in ("first", "second")
    )
    site.put(source)
    site.enact(first)
    site.put(account("a", ns))
    becomes("the rule clones", lambda: data_of(site, "clone", ns), V1)
    settle(replica)
    before = uid_of(site, thing("ConfigMap", "clone", ns))
    site.remove(first)
    settle(replica, timers=3)
    site.enact(second)
    site.patch(source, {"data": V2})
    becomes("the old clone follows its source again", lambda: data_of(site, "clone", ns), V2)
    check("in place", uid_of(site, thing("ConfigMap", "clone", ns)) == before)


def test_labels_on_another_kind_start_no_rule(site, ns):
    site.put(account("a", ns), thing("Secret", "source", ns))
    site.put(generates("p", ns, kind="Secret", clone={"namespace": ns, "name": "source"}))
    labelled = as_kyverno(site, "p", site.get(account("a", ns)), "note", ns)
    replica = start(site)
    site.patch(labelled, {"metadata": {"labels": {LABEL + "source-uid": "gone"}}})
    settle(replica, timers=1)
    check("nothing is cloned", not writes(replica, f"/namespaces/{ns}/secrets"), replica.log()[-1000:])
    site.patch(account("a", ns), account("a", ns, edit="x"))
    becomes("until a request matches the rule", lambda: bool(stored(site, thing("Secret", "p-a", ns))), True)
