"""Checks rules that let only one requester write a kind of object, whatever the object holds."""

from .conversions import conversions_of
from .executable import Results
from .findings import Law
from .forms import REFERENCE
from .objects import (
    ALWAYS_DENY,
    cel_policy,
    classic_policy,
    condition,
    constraints,
    deny_if_any,
    expressions,
    native_policy,
    resource,
    user,
    variable,
)

# Unless: Kubernetes' own components may update such an object, and so may anybody while it is being deleted.
USERS = [user("administrator", "platform"), user("developer", "shop"), user("system:serviceaccount:shop:deployer")]
NAME, GROUPS = variable("request.userInfo.username"), variable("request.userInfo.groups")
IS_SOMEBODY_ELSE = {
    "name NotEquals": condition(NAME, "NotEquals", "administrator"),
    "name AnyNotIn": condition(NAME, "AnyNotIn", ["administrator"]),
    "group AnyNotIn": condition("platform", "AnyNotIn", GROUPS),
}


def write_policies():
    rules = {
        f"exclude: {kind}": ALWAYS_DENY | {"exclude": {"any": [{"subjects": [{"kind": kind, "name": name}]}]}}
        for kind, name in (("User", "administrator"), ("Group", "platform"))
    }
    for name, test in IS_SOMEBODY_ELSE.items():
        rules[f"deny: {name}"] = {"validate": deny_if_any(test)}
        rules[f"precondition: {name}"] = {"preconditions": {"all": [test]}} | ALWAYS_DENY
    classic = {
        label: [classic_policy(f"classic{i}", rule, resources={"kinds": ["ConfigMap"]})]
        for i, (label, rule) in enumerate(rules.items())
    }
    is_allowed, match = "request.userInfo.username == 'administrator'", constraints("configmaps")
    cel = cel_policy("ValidatingPolicy", "cel", validations=expressions(is_allowed), matchConstraints=match)
    native = native_policy("native", is_allowed, matchConstraints=match)
    return {REFERENCE: native, "ValidatingPolicy": cel} | classic | conversions_of(classic)


def check_requesters(findings, dice):
    """All forms agree on a creation, and give an update the verdict of a creation."""
    creations, updates = findings.topic(Law.FORM, "requesters"), findings.topic(Law.HISTORY, "requesters")
    policies = write_policies()
    old = resource("ConfigMap", "settings", "shop", data={"mode": "safe"})
    edit = dice.choice([{"data": {"mode": "open"}}, {"metadata": old["metadata"] | {"labels": {"mode": "open"}}}])
    new = old | edit
    for requester in USERS:
        created = Results(policies, [new], userinfo=[requester]).verdicts(new)
        updated = Results(policies, [new], userinfo=[requester], old=[old]).verdicts(new)
        for label in policies:
            creations.expect_same(f"[{label}]", created[REFERENCE], created[label])
            updates.expect_same(f"[{label}]", created[label], updated[label])
