"""Policies whose check is plain, for the themes that vary who and what a policy applies to."""

from . import cel, objects
from .cluster import thing
from .dice import DEV, ID, PROD, Dice, Json

HAS_TEAM = "'team' in object.metadata.?labels.orValue({})"


def own_filter(kind: str) -> Json:
    return {"resources": {"kinds": [kind], "namespaces": [f"{ID}-*"]}}


def team_rule(kind: str, name: str = "r0") -> Json:
    validate = {"failureAction": "Enforce", "message": "no", "pattern": {"metadata": {"labels": {"team": "?*"}}}}
    return {"name": name, "match": {"any": [own_filter(kind)]}, "validate": validate}


def annotating_rule(kind: str, value: str = "x") -> Json:
    patch = {"metadata": {"annotations": {"classic": value}}}
    return {"name": "r0", "match": {"any": [own_filter(kind)]}, "mutate": {"patchStrategicMerge": patch}}


def any_rule(d: Dice, kind: str) -> Json:
    return team_rule(kind) if d.chance(0.7) else annotating_rule(kind)


def classic_policy(*rules: Json, **spec: object) -> Json:
    return thing(
        "ClusterPolicy", f"{ID}-p0", api="kyverno.io/v1", spec={"background": False, "rules": list(rules)} | spec
    )


def classic_exception(match: Json) -> Json:
    spec = {
        "background": False,
        "match": {"any": [match]},
        "exceptions": [{"policyName": f"{ID}-p0", "ruleNames": ["*"]}],
    }
    return thing("PolicyException", f"{ID}-p0", PROD, "kyverno.io/v2", spec=spec)


def constraints(api: str, plural: str) -> Json:
    group, _, version = api.rpartition("/")
    rule = {"apiGroups": [group], "apiVersions": [version], "resources": [plural], "operations": ["CREATE", "UPDATE"]}
    return {"resourceRules": [rule]}


def cel_policy(kind: str, mutates: bool, **spec: object) -> Json:
    own = {"matchExpressions": [{"key": "kubernetes.io/metadata.name", "operator": "In", "values": [PROD, DEV]}]}
    work: Json = {"validationActions": ["Deny"], "validations": [{"expression": HAS_TEAM, "message": "no"}]}
    if mutates:
        patch = {"expression": cel.initializer(("metadata", "annotations", "cel"), "'x'")}
        work = {"mutations": [{"patchType": "ApplyConfiguration", "applyConfiguration": patch}]}
    work["matchConstraints"] = constraints(*objects.APIS[kind]) | {"namespaceSelector": own}
    return thing("MutatingPolicy" if mutates else "ValidatingPolicy", f"{ID}-p1", api=cel.API, spec=work | spec)
