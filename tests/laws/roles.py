"""Writes one filter into each kind of rule, exclusion and exception, and finds out which objects it selects there.

Each function returns a Role for each name. The first role is the reference for the others.
"""

import dataclasses
import enum

from .executable import NOT_SELECTED, SELECTED, Answer, Apply, Results, changed_objects, identity
from .objects import (
    SCHEDULE,
    apply_configuration,
    cel_exception,
    cel_policy,
    classic_exception,
    classic_policy,
    constraints,
    expressions,
    matching,
    name_of,
    named_expressions,
    native_policy,
    resource,
)

TRIGGER = resource("Secret", "trigger", "triggers")


class Sign(enum.Enum):
    """What shows that a role's filter has selected an object."""

    RESULT = enum.auto()  # The policy has a result other than `skip`.
    NO_RESULT = enum.auto()  # The policy has none, because the filter exempts the object.
    FAILURE = enum.auto()  # The policy's result is `fail`.
    ANNOTATION = enum.auto()  # The object is a target, and gets an annotation with the policy's name.
    DELETION = enum.auto()  # The result is `pass`. A DeletingPolicy fails for an object that its conditions keep.


@dataclasses.dataclass
class Role:
    documents: list
    sign: Sign = Sign.RESULT

    @property
    def has_targets(self):
        return self.sign == Sign.ANNOTATION


def classic_annotation(name):
    return {"patchStrategicMerge": {"metadata": {"annotations": {name: "yes"}}}}


def cel_annotation(name):
    return [apply_configuration(f'Object{{metadata: Object.metadata{{annotations: {{"{name}": "yes"}}}}}}')]


def acting_policy(name, action, resources, **members):
    """Returns a ClusterPolicy that validates, mutates or generates for each object that it selects."""
    generated = {
        "apiVersion": "v1",
        "kind": "Secret",
        "name": name,
        "namespace": "triggers",
        "data": {"type": "Opaque"},
    }
    body = {"validate": {"deny": {}}, "mutate": classic_annotation(name), "generate": generated}[action]
    return classic_policy(name, {action: body} | members, resources=resources)


def classic_roles(kind, limits):
    everything, chosen = {"kinds": [kind]}, {"kinds": [kind]} | limits
    roles = {}
    for action in "validate", "mutate", "generate":
        roles[action] = Role([acting_policy(action, action, chosen)])
        excluding = acting_policy(f"{action}-exclude", action, everything, exclude=matching(chosen))
        roles[f"exclusion from {action}"] = Role([excluding], Sign.NO_RESULT)
        excepted = acting_policy(f"{action}-exception", action, everything)
        exception = classic_exception(name_of(excepted), name_of(excepted), chosen)
        roles[f"exception from {action}"] = Role([excepted, exception], Sign.NO_RESULT)
    spec = {"schedule": SCHEDULE, "match": matching(chosen)}
    roles["cleanup"] = Role([resource("ClusterCleanupPolicy", "cleanup", version="kyverno.io/v2", spec=spec)])
    # A classic target has no `namespaceSelector`, and its `namespace` says where it lies, which no Namespace does.
    if "namespaceSelector" not in limits and not (kind == "Namespace" and "namespaces" in limits):
        roles["target"] = classic_target("target", kind, limits)
    return roles


def classic_target(name, kind, limits):
    target = {"apiVersion": "v1", "kind": kind}
    for field, value in limits.items():  # A target has one `name` and one `namespace`, where a filter has lists.
        target |= {field.removesuffix("s"): value[0]} if isinstance(value, list) else {field: value}
    rule = {"mutate": {"targets": [target]} | classic_annotation(name)}
    return Role([classic_policy(name, rule, resources={"kinds": [TRIGGER["kind"]]})], Sign.ANNOTATION)


def cel_policies(prefix, **spec):
    """Returns a policy of each of Kyverno's CEL kinds, which acts on every object that `spec` matches."""
    actions = {
        "ValidatingPolicy": {"validations": expressions("false")},
        "MutatingPolicy": {"mutations": cel_annotation(prefix)},
        "GeneratingPolicy": {"generate": expressions("true")},
        "DeletingPolicy": {"schedule": SCHEDULE},
    }
    policies = {kind: cel_policy(kind, f"{prefix}-{kind.lower()}", **spec, **own) for kind, own in actions.items()}
    deleting = policies["DeletingPolicy"][0]["spec"]
    if "matchConditions" in deleting:
        deleting["conditions"] = deleting.pop("matchConditions")
    return policies


def mutating_existing(name, mutations, **spec):
    """Returns a MutatingPolicy that changes its targets when TRIGGER is created."""
    spec |= {"matchConstraints": constraints("secrets"), "evaluation": {"mutateExisting": {"enabled": True}}}
    return cel_policy("MutatingPolicy", name, mutations=mutations, **spec)


def cel_target(name, **spec):
    return Role(mutating_existing(name, cel_annotation(name), **spec), Sign.ANNOTATION)


def constraint_roles(match):
    """The filter is the `matchConstraints` of a CEL policy."""
    roles = {"native policy": Role(native_policy("native", "false", matchConstraints=match))}
    roles |= {kind: Role(documents) for kind, documents in cel_policies("cel", matchConstraints=match).items()}
    return roles | {"target": cel_target("target", targetMatchConstraints=match)}


def expression_roles(plural, expression):
    """The filter is a CEL expression."""
    match, conditions = constraints(plural), named_expressions(chosen=expression)
    native = native_policy("native", f"!({expression})", matchConstraints=match)
    roles = {"native policy": Role(native, Sign.FAILURE)}
    for kind, documents in cel_policies("cel", matchConstraints=match, matchConditions=conditions).items():
        roles[kind] = Role(documents, Sign.DELETION if kind == "DeletingPolicy" else Sign.RESULT)
    for kind, [policy] in cel_policies("exception", matchConstraints=match).items():
        roles[f"exception from {kind}"] = Role([policy, cel_exception(policy, expression)], Sign.NO_RESULT)
    target = cel_target("target", targetMatchConstraints=match, targetMatchConditions=conditions)
    return roles | {"target": target}


def shows_selection(sign, results):
    match sign:
        case Sign.RESULT:
            return not results <= {"skip"}
        case Sign.NO_RESULT:
            return results <= {"skip"}
        case Sign.FAILURE:
            return "fail" in results
        case Sign.DELETION:
            return "pass" in results


class Selections:
    """Says whether each role selects each subject. Subjects and namespaces need distinct names."""

    def __init__(self, roles, subjects, namespaces):
        self.roles = roles
        others = [one for one in namespaces if one not in subjects]
        direct = {name: role.documents for name, role in roles.items() if not role.has_targets}
        self.results = Results(direct, subjects, resource=others)
        self.annotations = {identity(subject): set() for subject in subjects}
        if indirect := {name: role.documents for name, role in roles.items() if role.has_targets}:
            stored = [subject for subject in subjects if name_of(subject)]
            self.target_run = Apply(indirect, stored, {"resource": [TRIGGER, *others]}, "target-resource")
            for changed in changed_objects(self.target_run):
                self.annotations[identity(changed)].update(changed["metadata"].get("annotations", {}))

    def answer(self, name, subject):
        role = self.roles[name]
        if role.has_targets:
            run, is_selected = self.target_run, name_of(role.documents[0]) in self.annotations[identity(subject)]
        else:
            run, is_selected = self.results.run, shows_selection(role.sign, self.results.of(subject)[name])
        return Answer(SELECTED if is_selected else NOT_SELECTED, run, name, subject)
