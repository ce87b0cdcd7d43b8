"""A requester's roles and permissions, and the values that exceptions allow, are lookups. Losing them ends only access."""

from framework.objects import CEL, RBAC, binding, grant, thing
from stage import check

from controllers.cases.common import (
    GRACE,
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
)
from controllers.cases.labels import await_access
from controllers.cases.revoked_access import BINDINGS, V1, access, binding_names, binds
from controllers.cases.slow_admission import plan

ANN = {"kind": "User", "name": "ann"}
CREATOR_ROLE, CREATOR = grant("creator", "", "secrets", "get", ANN)
SELECTED = {"selector": {"matchLabels": {"on": "yes"}}}


def by_match(spec):
    spec["rules"][0]["match"]["any"][0]["clusterRoles"] = ["creator"]


def by_precondition(spec):
    condition = {"key": "creator", "operator": "AnyIn", "value": "{{request.clusterRoles || `[]`}}"}
    spec["rules"][0]["preconditions"] = {"all": [condition]}


def by_authorizer(spec):
    expression = "authorizer.group('').resource('secrets').check('get').allowed()"
    spec["webhookConfiguration"] = {"matchConditions": [{"name": "creator", "expression": expression}]}


def generate_for_creator(site, ns, restrict):
    """Ann has the role `creator`, and her ServiceAccount `a` gets a ConfigMap and a binding. Returns the replica."""
    site.put(*BINDINGS, *grant("accounts", "", "serviceaccounts", "create", ANN), CREATOR_ROLE, CREATOR)
    await_access(site, {"user": "ann"}, verb="get", resource="secrets")
    replica = start(site, GRACE + "10m")
    policies = [generates("notes", ns, V1, SELECTED), binds(ns, "view", SELECTED)]
    for policy in policies:
        restrict(policy["spec"])
    site.enact(*policies)
    answer = site.create(account("a", ns, on="yes"), dry=False, user={"username": "ann", "groups": []})
    assert answer.allowed, answer
    becomes("the rules generate", lambda: (data_of(site, "notes-a", ns), binding_names(site, ns)), (V1, ["access-a"]))
    settle(replica, timers=1)
    return replica


def expect_changed_lookup(site, ns):
    becomes("the binding gets the grace period", lambda: backlog(site, "deleting"), [f"RoleBinding {ns}/access-a"])
    becomes("the ConfigMap stays", lambda: backlog(site, "unclaimed"), [f"ConfigMap {ns}/notes-a"])


def lose_role(site, ns, restrict):
    replica = generate_for_creator(site, ns, restrict)
    check("the plan sees the role too", plan(site) == (0, {}), plan(site))
    site.remove(CREATOR)
    settle(replica)
    site.patch(account("a", ns), {"metadata": {"labels": {"unrelated": "yes"}}})
    expect_changed_lookup(site, ns)


def test_a_lost_role_of_a_match(site, ns):
    lose_role(site, ns, by_match)


def test_a_lost_role_of_a_precondition(site, ns):
    lose_role(site, ns, by_precondition)


def test_a_lost_permission_of_a_match_condition(site, ns):
    lose_role(site, ns, by_authorizer)


def test_another_role_delays_no_revocation(site, ns):
    replica = generate_for_creator(site, ns, by_match)
    site.put(binding("other", "edit", ANN))
    settle(replica)
    site.patch(account("a", ns), {"metadata": {"labels": {"on": None}}})
    becomes("both go at once", lambda: (data_of(site, "notes-a", ns), binding_names(site, ns)), (None, []))


def test_unknown_roles_delete_nothing(site, ns):
    replica = generate_for_creator(site, ns, by_match)
    stop(replica)
    replica.proxy.fail("/clusterrolebindings", 403)
    replica.start()
    becomes(
        "both rules wait, and say why",
        lambda: ["roles are unknown" in item.get("detail", "") for item in listed_items(site, "pending")],
        [True, True],
    )
    check("both objects stay", (data_of(site, "notes-a", ns), binding_names(site, ns)) == (V1, ["access-a"]))
    check("and nothing is to be deleted", not backlog(site, "deleting"))


def test_a_withdrawn_value_of_an_exception(site, ns):
    notes = thing("ConfigMap", "{{'notes-' + value}}", data=V1)
    granted = thing("RoleBinding", "{{'access-' + value}}", version=RBAC + "/v1", **access("view", "ann"))
    policy = generating("allowed", ns, "{}")
    policy["spec"]["generate"] = [
        {"expression": f"generator.Apply('{ns}', exceptions.allowedValues.map(value, {literal(part)}))"}
        for part in (notes, granted)
    ]
    spec = {"policyRefs": [{"name": "allowed", "kind": "GeneratingPolicy"}], "allowedValues": ["a"]}
    exception = thing("PolicyException", "values", ns, CEL, spec=spec)
    site.put(*BINDINGS, exception)
    replica = start(site, GRACE + "10m", f"--exception-namespace={ns}")
    site.enact(policy)
    site.put(account("trigger", ns))
    becomes("the rule generates", lambda: (data_of(site, "notes-a", ns), binding_names(site, ns)), (V1, ["access-a"]))
    settle(replica, timers=1)
    site.remove(exception)
    expect_changed_lookup(site, ns)
