"""Themes about who sends a request: roles through every kind of binding, and the empty lists that templates render."""

from . import classic, reads, simple
from .cluster import thing
from .dice import DEV, ID, PROD, Dice, Json

RBAC = "rbac.authorization.k8s.io/v1"
ROLES = (f"{ID}-lead", f"{ID}-owner")
WILDCARD_SUBJECTS = (
    {"kind": "User", "name": "system:*", "apiGroup": "rbac.authorization.k8s.io"},
    {"kind": "Group", "name": "d?v"},
    {"kind": "ServiceAccount", "name": "*", "namespace": "tools"},
)


def bindings(d: Dice) -> list[Json]:
    result = []
    for number in range(d.randint(2, 4)):
        namespace = d.one(PROD, PROD, DEV, DEV, "")
        role = {"kind": d.one("Role", "ClusterRole") if namespace else "ClusterRole", "name": d.choice(ROLES)}
        kind = "RoleBinding" if namespace else "ClusterRoleBinding"
        result.append(thing(kind, f"{ID}-{number}", namespace, RBAC, roleRef=role, subjects=d.few(*classic.SUBJECTS)))
    return result


def who(d: Dice) -> Json:
    by_role = {"roles": [f"{d.one(PROD, DEV, '*')}:{name}" for name in d.few(*ROLES)]}
    by_cluster_role = {"clusterRoles": d.few(*ROLES, f"{ID}-*")}
    return d.one(
        by_role, by_cluster_role, by_cluster_role, by_role | by_cluster_role, {"subjects": d.few(*WILDCARD_SUBJECTS)}
    )


def narrowed(d: Dice, rule: Json, part: Json) -> list[Json]:
    """A policy of the rule, with `part` of a filter in its match, in its exclusion or in an exception."""
    own = rule["match"]["any"][0]
    both = own | part | {"resources": part.get("resources", {}) | own["resources"]}
    place = d.one("match", "exclude", "exclude", "exception")
    if place == "exception":
        return [simple.classic_policy(rule), simple.classic_exception(both)]
    return [simple.classic_policy(rule | {place: {d.one("any", "all"): [both if place == "match" else part]}})]


def roles(d: Dice) -> Json:
    kind = d.one("ConfigMap", "Pod")
    rule = simple.any_rule(d, kind)
    documents = narrowed(d, rule, who(d))
    if d.chance(0.2):
        variable, value = d.one(("clusterRoles", ROLES[0]), ("roles", f"{PROD}:{ROLES[0]}"))
        test = reads.condition(d, (f"contains(request.{variable} || `[]`, '{value}')", ("Equals",), d.chance(0.5)))
        documents = [simple.classic_policy(rule | {"preconditions": {"all": [test]}})]
    return {"setup": bindings(d), "documents": documents, "requests": reads.requests(d, kind)}


def empty_lists(d: Dice) -> Json:
    kind = d.one("ConfigMap", "Pod")
    part: Json = {d.one("subjects", "roles", "clusterRoles"): []}
    if d.chance(0.6):
        name = d.one("names", "namespaces", "kinds", "operations", "annotations", "selector", "namespaceSelector")
        part = {"resources": {name: {} if name in ("annotations", "selector", "namespaceSelector") else []}}
    if d.chance(0.3):
        part = d.one({"subjects": d.few(*classic.SUBJECTS)}, {"resources": {"name": "web-*"}}) | part
    return {"documents": narrowed(d, simple.any_rule(d, kind), part), "requests": reads.requests(d, kind)}
