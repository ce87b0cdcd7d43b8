"""Checks that a filter selects the same objects in every kind of rule, exclusion and exception."""

from . import roles
from .findings import Law
from .objects import constraints, name_of, resource, resource_rule

PLURALS = {"ConfigMap": "configmaps", "Namespace": "namespaces", "PersistentVolume": "persistentvolumes"}
LABELS = [{}, {"stage": "preview"}, {"stage": "live"}]
NAMES = ["web", "api", "api-2"]
SELECTORS = [
    {"matchLabels": {"stage": "preview"}},
    {"matchExpressions": [{"key": "stage", "operator": "NotIn", "values": ["live"]}]},
    {"matchExpressions": [{"key": "stage", "operator": "Exists"}]},
]
CLASSIC_LIMITS = {
    "names": [["api"], ["api*"]],
    "namespaces": [["api"], ["api*"]],
    "selector": SELECTORS,
    "namespaceSelector": SELECTORS,
}
EXPRESSIONS = {
    "name": "object.metadata.?name.orValue('').startsWith('api')",
    "namespace": "object.metadata.namespace == 'api'",
    "label": "object.metadata.?labels.?stage.orValue('') == 'preview'",
    "namespaceObject": "namespaceObject.?metadata.?labels.?stage.orValue('') != 'live'",
}
STORED_ROLES = ("cleanup", "DeletingPolicy", "exception from DeletingPolicy", "target")


class World:
    """Some objects of each kind, with drawn labels."""

    def __init__(self, dice):
        def labelled(kind, namespace=None):
            shuffled = dice.sample(LABELS, len(LABELS))
            return [resource(kind, name, namespace, metadata={"labels": one}) for name, one in zip(NAMES, shuffled)]

        self.namespaces = labelled("Namespace")
        unnamed = [
            {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"namespace": "web", "generateName": prefix}}
            for prefix in ("api-", "web-")
        ]
        self.objects = {
            "ConfigMap": [one for namespace in NAMES for one in labelled("ConfigMap", namespace)] + unnamed,
            "Namespace": self.namespaces,
            "PersistentVolume": labelled("PersistentVolume"),
        }

    def compare(self, topic, kind, limits, role_by_name):
        """Compares each role with the first. `limits` has the names of the filter's fields."""
        selections = roles.Selections(role_by_name, self.objects[kind], self.namespaces)
        reference, *others = role_by_name
        for subject in self.objects[kind]:
            for role in others:
                if is_promised(role, limits, subject):
                    answer = selections.answer(role, subject)
                    heading = f"{kind} by {' and '.join(limits)} [{role}] {answer.verdict}"
                    topic.expect_same(heading, selections.answer(reference, subject), answer)


def is_promised(role, limits, subject):
    if name_of(subject):
        return True
    # Unless: a MutatingPolicy takes an included name for a prefix of `generateName`.
    if role == "MutatingPolicy" and "resourceRules" in limits:
        return False
    if "MutatingPolicy" in role and "name" in limits:  # The API server makes up the name only after the mutations.
        return False
    return role not in STORED_ROLES  # Every stored object has a name.


def draw_limits(dice, choices):
    """Yields a filter for each single field, and one with two fields."""
    for fields in [*([field] for field in choices), dice.sample(list(choices), 2)]:
        yield {field: dice.choice(choices[field]) for field in sorted(fields)}


def check_classic_filters(findings, dice):
    topic, world = findings.topic(Law.SELECTION, "classic filters"), World(dice)
    for kind in PLURALS:
        choices = dict(CLASSIC_LIMITS)
        if kind == "Namespace":  # Unless: a classic rule's `namespaceSelector` selects no Namespace.
            del choices["namespaceSelector"]
        for limits in draw_limits(dice, choices):
            world.compare(topic, kind, limits, roles.classic_roles(kind, limits))


def check_match_constraints(findings, dice):
    topic, world = findings.topic(Law.SELECTION, "match constraints"), World(dice)
    for kind, plural in PLURALS.items():
        named = [[resource_rule(plural, resourceNames=["api"])]]
        choices = {
            "resourceRules": named,
            "excludeResourceRules": named,
            "objectSelector": SELECTORS,
            "namespaceSelector": SELECTORS,
        }
        for limits in draw_limits(dice, choices):
            world.compare(topic, kind, limits, roles.constraint_roles(constraints(plural, **limits)))


def check_match_conditions(findings, dice):
    topic, world = findings.topic(Law.SELECTION, "match conditions"), World(dice)
    for limits in draw_limits(dice, {name: [expression] for name, expression in EXPRESSIONS.items()}):
        expression = " && ".join(limits.values())
        world.compare(topic, "ConfigMap", limits, roles.expression_roles("configmaps", expression))
