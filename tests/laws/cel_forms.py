"""Writes a requirement as CEL validations."""

from .grammar import ADMINISTRATOR, SPARED_NAME, Scope, Spared

CONTAINERS = "(object.spec.containers + object.spec.?initContainers.orValue([]))"
SPARED_REQUESTS = {
    Spared.NAMESPACE: f"object.metadata.namespace == '{SPARED_NAME}'",
    Spared.USER: f"request.userInfo.username == '{ADMINISTRATOR}'",
}


def optional(root, path):
    return root + "".join(f".?{step}" for step in path)


def complies(demand, value):
    """Binds the value to a name, so that a predicate need not care for its type or for parentheses."""
    return f"[dyn({value})].all(v, {demand.predicate.cel('v')})"


def field_complies(demand, root):
    field = optional(root, demand.field.path)
    if demand.field.is_inherited:  # The default ends in an error, and so denies, if the Pod lacks the field too.
        return complies(demand, f"{field}.orValue(object.spec.{'.'.join(demand.field.path)})")
    presence = f"{field}.hasValue() &&" if demand.required else f"!{field}.hasValue() ||"
    return f"({presence} {complies(demand, f'{field}.value()')})"


def keys_comply(demand):
    *path, key = demand.field.path
    entries, has_prefix = optional("object", path) + ".orValue({})", f"k.startsWith('{key.removesuffix('*')}')"
    each = f"{entries}.all(k, !{has_prefix} || {complies(demand, f'{entries}[k]')})"
    return f"({entries}.exists(k, {has_prefix}) && {each})" if demand.required else each


def for_all(items, name, test, is_sparing):
    spared = f"{name}.name == '{SPARED_NAME}' || " if is_sparing else ""
    return f"{items}.all({name}, {spared}{test})"


def expression(demand, spared):
    def for_items(items):
        return for_all(f"{items}.orValue([])", "item", field_complies(demand, "item"), spared == Spared.ITEM)

    match demand.scope:
        case Scope.POD:
            return field_complies(demand, "object")
        case Scope.KEYS:
            return keys_comply(demand)
        case Scope.VOLUME:
            return for_items("object.spec.?volumes")
        case Scope.CONTAINER:
            return for_all(CONTAINERS, "c", field_complies(demand, "c"), spared == Spared.CONTAINER)
        case Scope.VARIABLE:
            return for_all(CONTAINERS, "c", for_items("c.?env"), spared == Spared.CONTAINER)


def validations(requirement):
    """Returns one expression for each demand."""
    gate = f"{SPARED_REQUESTS[requirement.spared]} || " if requirement.spared in SPARED_REQUESTS else ""
    return [gate + expression(demand, requirement.spared) for demand in requirement.demands]
