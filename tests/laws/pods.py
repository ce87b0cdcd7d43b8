"""Draws Pods on which a requirement can be tried."""

import functools

from .grammar import FIELDS, SPARED_NAME, Scope
from .objects import container, pod

NAMES = ["app", "log", "web", SPARED_NAME]


def nested(path, value):
    return functools.reduce(lambda inner, key: {key: inner}, reversed(path), value)


def merged(one, other):
    if not (isinstance(one, dict) and isinstance(other, dict)):
        return other
    return one | {key: merged(one.get(key), value) for key, value in other.items()}


def pod_with(field, value):
    """Returns the smallest Pod that has this value in the field."""
    content = nested([step.replace("*", "a") for step in field.path], value)
    match field.scope:
        case Scope.POD | Scope.KEYS:
            return merged(pod(), content)
        case Scope.CONTAINER:
            return pod(containers=[container() | content])
        case Scope.VARIABLE:
            return pod(containers=[container(env=[{"name": "app"} | content])])
        case Scope.VOLUME:
            return pod(volumes=[{"name": "app"} | content])


def plain_pods(requirement):
    """Returns a Pod for each value of each demanded field, and a Pod without any."""
    return [pod(), *(pod_with(one.field, value) for one in requirement.demands for value in one.field.values)]


class PodDrawer:
    """Draws Pods that mostly have the fields of a requirement, and now and then others."""

    def __init__(self, dice, requirement):
        self.dice = dice
        self.demanded = [demand.field for demand in requirement.demands]

    def pod(self):
        containers = [self.container(name) for name in self.names()]
        spec = {"containers": containers[:2]}
        if containers[2:]:
            spec["initContainers"] = containers[2:]
        spec |= self.optional_list("volumes", Scope.VOLUME)
        for field in self.demanded:
            if field.is_inherited and self.dice.random() < 0.5:
                spec = merged(spec, nested(field.path, self.dice.choice(field.values)))
        subject = pod(namespace=self.dice.choice(["shop", "shop", SPARED_NAME]), **spec)
        return merged(subject, self.fields(Scope.POD, Scope.KEYS))

    def container(self, name):
        return container(name) | self.fields(Scope.CONTAINER) | self.optional_list("env", Scope.VARIABLE)

    def names(self):
        if self.dice.random() < 0.15:
            return [SPARED_NAME]
        return self.dice.sample(NAMES, self.dice.choice([1, 1, 2, 3]))

    def optional_list(self, key, scope):
        if not any(field.scope == scope for field in self.demanded) or self.dice.random() < 0.2:
            return {}
        return {key: [{"name": name} | self.fields(scope) for name in self.names()]}

    def fields(self, *scopes):
        content = {}
        for field in FIELDS:
            if field.scope in scopes and self.dice.random() < (0.8 if field in self.demanded else 0.05):
                for suffix in self.dice.sample("ab", self.dice.randint(1, 2)):
                    path = [step.replace("*", suffix) for step in field.path]
                    content = merged(content, nested(path, self.dice.choice(field.values)))
        return content
