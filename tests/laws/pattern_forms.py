"""Writes a requirement as the patterns of classic rules."""

import functools

from .grammar import SPARED_NAME, Scope, Spared


def can_write(requirement):
    return all(
        demand.predicate.pattern(demand.required) is not None and not demand.field.is_inherited
        for demand in requirement.demands
    )


def optional(key):
    return f"=({key})"


def joined(one, other):
    """Returns a pattern that demands both. A key that one of them requires is no longer optional."""
    if isinstance(one, list):
        return [joined(one[0], other[0])]
    if not isinstance(one, dict):
        return other
    required = {optional(key): key for key in [*one, *other]}
    result = {}
    for written, value in [*one.items(), *other.items()]:
        key = required.get(written, written)
        result[key] = joined(result[key], value) if key in result else value
    return result


def field_pattern(demand):
    """Returns the pattern of the object at which the demand's path starts."""
    pattern = demand.predicate.pattern(demand.required)
    for step in reversed(demand.field.path):
        pattern = {step if demand.required else optional(step): pattern}
    return pattern


def each_item(pattern, is_sparing):
    return [({"(name)": "!" + SPARED_NAME} if is_sparing else {}) | pattern]


def container_pattern(demand, spared):
    if demand.scope == Scope.VARIABLE:
        return {optional("env"): each_item(field_pattern(demand), spared == Spared.ITEM)}
    return field_pattern(demand)


def pod_pattern(demand, spared, containers_key="containers"):
    if demand.scope == Scope.VOLUME:
        return {"spec": {optional("volumes"): each_item(field_pattern(demand), spared == Spared.ITEM)}}
    if not demand.is_in_containers:
        return field_pattern(demand)
    containers = each_item(container_pattern(demand, spared), spared == Spared.CONTAINER)
    return {"spec": {containers_key: containers, optional("initContainers"): containers}}


def whole_pattern(requirement):
    """Returns one pattern with all demands."""
    # Unless: if a condition skips every item of a plain list, it skips the other fields of the pattern too.
    could_skip = requirement.spared == Spared.CONTAINER and not all(one.is_in_containers for one in requirement.demands)
    key = optional("containers") if could_skip else "containers"
    return functools.reduce(joined, [pod_pattern(one, requirement.spared, key) for one in requirement.demands])
