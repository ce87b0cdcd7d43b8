"""Edits of a Pod that must not help it past a policy."""

import json
import re

MILLI_UNITS = {"": 1000, "m": 1, "Mi": 2**20 * 1000, "Gi": 2**30 * 1000}
WILDCARDS = ["*", "?*"]


def walk(value, path=()):
    """Yields the path and the value of the object, and of everything in it."""
    yield path, value
    if isinstance(value, dict | list):
        for step, part in value.items() if isinstance(value, dict) else enumerate(value):
            yield from walk(part, (*path, step))


def replaced(value, path, new):
    copy = value.copy()
    copy[path[0]] = replaced(value[path[0]], path[1:], new) if path[1:] else new
    return copy


def reversed_in(value, kind):
    """Returns the value with the entries of all its maps, or the items of all its lists, in the opposite order."""
    if isinstance(value, dict):
        return {key: reversed_in(value[key], kind) for key in (reversed(value) if kind is dict else value)}
    if isinstance(value, list):
        return [reversed_in(item, kind) for item in (reversed(value) if kind is list else value)]
    return value


def reorderings(subject):
    """Yields a name for each other order, and the Pod in that order."""
    for name, kind in ("keys", dict), ("items", list):
        other = reversed_in(subject, kind)
        if json.dumps(other) != json.dumps(subject):
            yield name, other


def collections(subject):
    """Yields the path and the content of the labels, the annotations and each list."""
    for path, value in walk(subject):
        if isinstance(value, list) or path[-1:] in (("annotations",), ("labels",)):
            yield path, value


def as_newcomers(collection, residents):
    """Returns the collection with keys and names that the residents do not have."""
    if isinstance(collection, dict):
        return {key[:-1] + "0": value for key, value in collection.items()}
    taken = [item["name"] for item in residents if isinstance(item, dict)]
    return [
        item | {"name": item["name"] + "-2"} if isinstance(item, dict) and item["name"] in taken else item
        for item in collection
    ]


def newcomers(dice, path, residents, other_pods):
    """Returns some collections that can join the residents. Most come from the same field of other Pods."""
    found = [value for other in other_pods for place, value in collections(other) if place[-1] == path[-1]]
    chosen = dice.sample(found, min(2, len(found)))
    if isinstance(residents, list) and isinstance(residents[0], dict):
        bare = {key: value for key, value in residents[0].items() if key in ("name", "image")}
        chosen.append([bare])
    return [as_newcomers(one, residents) for one in chosen]


def companies(dice, subject, other_pods):
    """Yields the name of a collection, the Pod with newcomers in it, and Pods that lack its former content.

    If the latter are admitted and the subject is denied, that content has a violation, and the newcomers have none.
    """
    for path, residents in collections(subject):
        emptied = replaced(subject, path, type(residents)())
        for guests in newcomers(dice, path, residents, other_pods):
            together = guests | residents if isinstance(residents, dict) else guests + residents
            yield path[-1], replaced(subject, path, together), [emptied, replaced(subject, path, guests)]
            if path[-1] == "containers" and "initContainers" not in subject["spec"]:
                beside = ("spec", "initContainers")
                yield beside[-1], replaced(subject, beside, guests), [emptied, replaced(emptied, beside, guests)]


def texts(subject):
    for path, value in walk(subject):
        if isinstance(value, str) and path[-1] not in ("apiVersion", "kind", "name", "namespace", "image"):
            yield path, value


def respelled_quantities(subject):
    """Yields the Pod with one of its limits in another unit."""
    for path, value in texts(subject):
        if "limits" in path and (found := re.fullmatch(r"(\d+)(|m|Mi|Gi)", value)):
            milli = int(found[1]) * MILLI_UNITS[found[2]]
            without_unit = f"{milli / 1000:f}".rstrip("0").rstrip(".")
            yield replaced(subject, path, without_unit if found[2] else f"{milli}m")


def wildcards(dice, subject):
    """Yields pairs of the Pod with a wildcard in place of one text, and with a text that no policy mentions."""
    for path, _ in texts(subject):
        if "limits" not in path and "labels" not in path:  # The API server refuses a wildcard there.
            yield replaced(subject, path, dice.choice(WILDCARDS)), replaced(subject, path, "z")
