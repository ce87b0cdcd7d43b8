"""Draws a real policy, moves it into a namespace, and stretches some of its parts.

It knows no field by name, so it also reaches the fields that growing_policies.py does not think of.
"""

import copy
import functools
import json

from growth_objects import NAMESPACE, amount

import yaml

BYTES, VALUES = 220_000, 9000  # below the limits of a namespaced policy
# Pieces of the languages that a string can hold: variables, references, JMESPath, CEL, patterns, globs, paths and YAML.
PIECES = [
    *("{{", "}}", "{{@}}", "{{a}}", "\\{{", "$(", "\\$(", "$(./../name) ", "((", "))", "(( a ))", "\\pL", "[]", ".a"),
    *(",a[][][]", "&&a", "- a\n", "\n---\n", "\n---\na: b", *"{}[]()*?|&!,./:-'\"` \na1"),
]


def in_namespace(policy):
    kind = policy["kind"].removeprefix("Cluster").removeprefix("Namespaced")
    if policy["apiVersion"].startswith("policies.") and kind != "PolicyException":
        kind = "Namespaced" + kind
    return policy | {"kind": kind, "metadata": {"name": "drawn", "namespace": NAMESPACE}}


def is_policy(document):
    is_kyvernos = isinstance(document, dict) and "kyverno.io/" in str(document.get("apiVersion"))
    return is_kyvernos and document["kind"].endswith(("Policy", "PolicyException")) and bool(document.get("spec"))


@functools.cache
def policies_in(folder):
    texts = [path.read_text() for path in sorted(folder.rglob("*.yaml"))]
    documents = [one for text in texts if "kyverno.io/v" in text for one in yaml.load_all(text, yaml.CSafeLoader)]
    return [json.dumps(in_namespace(one), default=str) for one in documents if is_policy(one)]


def places(value):
    """Each list or map at or below `value`, with each of its keys."""
    keys = value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else []
    for key in keys:
        yield value, key
        yield from places(value[key])


def stretched_text(rng, text, room):
    if rng.random() < 0.5:  # most strings are still valid then
        return text + "a" * amount(rng, room)
    at = rng.choice([0, len(text), rng.randint(0, len(text))])
    own = text[at : at + amount(rng, len(text))]
    piece = own if own and rng.random() < 0.3 else "".join(rng.choices(PIECES, k=rng.choice([1, 1, 2, 3])))
    before, after = rng.choice([("", ""), ("", ""), ("", ""), ("{{ request.object.[a", "] }}")])
    return text[:at] + before + piece * amount(rng, room // len(piece)) + after + text[at:]


def numbered(item, number):
    if isinstance(item, dict) and "name" in item:
        return item | {"name": f"{item['name']}{number}"}
    return f"{item}{number}" if isinstance(item, str) else item


def stretched(rng, value, share):
    """A string repeats a piece, and a list or map one of its items. `share` is the part of the limits for that."""
    if isinstance(value, str):
        return stretched_text(rng, value, BYTES * share)
    key, item = rng.choice(list(value.items() if isinstance(value, dict) else enumerate(value)))
    most = min(BYTES / len(json.dumps([key, item])), VALUES / len(list(places([item]))))
    numbers = range(amount(rng, most * share))
    if isinstance(value, dict):
        return value | {f"{key}{number}": item for number in numbers}
    return value + ([numbered(item, number) for number in numbers] if rng.random() < 0.7 else [item] * len(numbers))


def draw(rng, folder):
    """Returns a description and the policy."""
    policy = json.loads(rng.choice(policies_in(folder)))
    chosen = []
    # A long string and a long list together show whether each item gets a copy of the string.
    for shape, counts in (str, [0, 1, 1, 2, 5]), (list, [0, 1, 1, 2]), (dict, [0, 0, 1]):
        parts = [(at, key) for at, key in places(policy["spec"]) if isinstance(at[key], shape) and at[key]]
        chosen += rng.sample(parts, min(len(parts), rng.choice(counts)))
    for at, key in chosen:
        at[key] = stretched(rng, copy.deepcopy(at[key]), 1 / len(chosen))
    return f"{policy['kind']}, stretched at {', '.join(str(key) for _, key in chosen)}", policy
