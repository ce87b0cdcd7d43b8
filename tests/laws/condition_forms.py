"""Writes a demand as the conditions and loops of a classic rule."""

import json

from .grammar import SPARED_NAME, Scope, Spared
from .objects import condition, deny_if_any, variable

CONTAINERS = "request.object.spec.[containers, initContainers][]"
VOLUMES = "request.object.spec.volumes"
NOT_SPARED = {"preconditions": {"all": [condition(variable("element.name"), "NotEquals", SPARED_NAME)]}}


def operators(demand):
    """Returns the names of the operators with which the demand can be written."""
    names = list(demand.predicate.violations("@"))
    # The values of several keys are a list, for which only the operators about any item mean the demand.
    return [name for name in names if name.startswith("Any")] if demand.scope == Scope.KEYS else names


def query(demand):
    """Returns the JMESPath of the demand's field, inside the loops that `in_loops` writes."""
    path = ".".join(demand.field.path)
    if demand.field.is_inherited:
        return f"not_null(element.{path}, request.object.spec.{path})"
    return f"request.object.{path}" if demand.scope == Scope.POD else f"element.{path}"


def violations_by_keys(demand, operator):
    *path, key = demand.field.path
    entries = f"items(request.object.{'.'.join(path)} || `{{}}`, 'k', 'v')"
    values = f"{entries}[?starts_with(k, '{key.removesuffix('*')}')].v"
    none_is_there = [condition(variable(f"length({values})"), "Equals", 0)] if demand.required else []
    return [demand.predicate.violations(values)[operator], *none_is_there]


def violations(demand, operator):
    """Returns conditions, of which any one means a violation. They give an absent field a default."""
    if demand.scope == Scope.KEYS:
        return violations_by_keys(demand, operator)
    if demand.predicate.reads_list:  # Unless: no operator holds of null, so a list needs a default.
        return [demand.predicate.violations(f"{query(demand)} || `[]`")[operator]]
    default = json.dumps(demand.predicate.compliant_value(demand.field.values))
    is_absent = [condition(variable(f"{query(demand)} == `null`"), "Equals", True)] if demand.required else []
    return [demand.predicate.violations(f"not_null({query(demand)}, `{default}`)")[operator], *is_absent]


def needs_no_default(demand):
    """Returns true if an absent field may simply be an error of the rule, which denies."""
    is_one_field = demand.scope != Scope.KEYS and not demand.field.is_inherited
    return demand.required and is_one_field and not demand.predicate.reads_list


def violation_without_default(demand):
    return demand.predicate.violations(query(demand))[operators(demand)[0]]


def loop(items, check, is_sparing):
    return {"foreach": [{"list": items} | (NOT_SPARED if is_sparing else {}) | check]}


def in_loops(demand, spared, check):
    """Returns the body of `validate` that applies the check wherever the demand's path starts."""
    match demand.scope:
        case Scope.POD | Scope.KEYS:
            return check
        case Scope.VOLUME:
            return loop(f"{VOLUMES} || `[]`", check, spared == Spared.ITEM)
        case Scope.CONTAINER:
            return loop(CONTAINERS, check, spared == Spared.CONTAINER)
        case Scope.VARIABLE:
            return loop(
                CONTAINERS, loop("element.env || `[]`", check, spared == Spared.ITEM), spared == Spared.CONTAINER
            )


def denial(demand, spared, *conditions):
    return in_loops(demand, spared, deny_if_any(*conditions))


def offenders(demand):
    """Returns a JMESPath filter for the items that violate an optional demand, or None."""
    test = demand.predicate.filter(".".join(demand.field.path))
    if test is None or demand.required or not demand.is_in_containers:
        return None
    items = CONTAINERS if demand.scope == Scope.CONTAINER else f"{CONTAINERS}.env[]"
    return f"{items} | [?{test}]"
