"""Seeded CRDs with a valid object each, and edits that put a value of another JSON type anywhere in those objects."""

import random
from collections.abc import Iterator
from typing import Any

from validation_cases import REMOVE, Case, Object, fields

GROUP = "random.example.com"
FORMATS = {
    "date-time": "2026-01-02T03:04:05Z",
    "date": "2026-01-02",
    "duration": "5m",
    "byte": "YWJj",
    "uri": "https://example.com",
    "ipv4": "10.0.0.1",
    "password": "a",
    "k8s-long-name": "a.b",
    "unknown": "a",
}
METADATA = {
    "name": "a",
    "generateName": "a-",
    "namespace": "b",
    "labels": {"a": "b"},
    "annotations": {"a": "b"},
    "finalizers": ["example.com/a"],
    "generation": 1,
    "creationTimestamp": "2026-01-02T03:04:05Z",
    "ownerReferences": [{"apiVersion": "v1", "kind": "Pod", "name": "a", "uid": "1", "controller": True}],
}
SCALARS = [None, 0, 7, 1.5, "", "x", True, False]
VALUES = [
    *SCALARS,
    [],
    {},
    ["x"],
    [1],
    [None],
    [[]],
    [{}],
    [{"a": 1}],
    [[{"a": 1}]],
    {"a": "x"},
    {"a": None},
    {"a": {"b": 1}},
]
PRESERVE = "x-kubernetes-preserve-unknown-fields"


def scalar(rng: random.Random) -> tuple[Object, Any]:
    name = rng.choice(list(FORMATS))
    text = {"type": "string", "format": name}
    choices: list[tuple[Object, Any]] = [
        (text, FORMATS[name]),
        ({**text, "maxLength": 30, "x-kubernetes-validations": [{"rule": "self == self"}]}, FORMATS[name]),
        ({**text, "enum": [FORMATS[name]]}, FORMATS[name]),
        ({"type": "string", "anyOf": [{"format": name}, {"pattern": "^x$"}]}, FORMATS[name]),
        ({PRESERVE: True, "format": name}, FORMATS[name]),
        ({"x-kubernetes-int-or-string": True, "format": name}, 1),
        ({"type": "string"}, "a"),
        ({"type": "boolean", "format": name}, True),
        ({"type": rng.choice(["integer", "number"]), "format": rng.choice(["int32", "int64", "float", name])}, 1),
    ]
    return rng.choice(choices)


def node(rng: random.Random, depth: int) -> tuple[Object, Any]:
    """A schema and a value that satisfies it."""
    shape = rng.choice(["scalar", "scalar", "object", "list", "map", "embedded"]) if depth < 3 else "scalar"
    if shape == "scalar":
        schema, value = scalar(rng)
        return {**schema, "nullable": rng.random() < 0.2}, value
    below, item = node(rng, depth + 1)
    if shape == "list":
        schema, value = {"type": "array", "maxItems": 5, "items": below}, [item]
    elif shape == "map" and rng.random() < 0.3:
        schema, value = {"type": "object", "additionalProperties": True}, {"key": 1}
    elif shape == "map":
        schema, value = {"type": "object", "maxProperties": 5, "additionalProperties": below}, {"key": item}
    else:
        schema, value = {"type": "object", "properties": {"data": below}}, {"data": item}
    if shape == "embedded":
        schema["x-kubernetes-embedded-resource"] = True
        value |= {"apiVersion": "v1", "kind": "Thing", "metadata": dict(rng.sample(sorted(METADATA.items()), 4))}
        if rng.random() < 0.4:
            metadata = {"type": "object", "properties": {"name": {"type": "string", "maxLength": 3}}}
            schema["properties"] |= {"kind": {"type": "string", "enum": ["Thing"]}, "metadata": metadata}
    return schema | ({PRESERVE: True} if rng.random() < 0.25 else {}), value


def definitions(seed: int, count: int) -> tuple[list[Object], list[Object]]:
    """CRDs, and an object of each."""
    rng = random.Random(seed)
    crds, objects = [], []
    for number in range(count):
        members = {f"f{i}": node(rng, 0) for i in range(5)}
        spec = {"type": "object", "properties": {name: schema for name, (schema, _) in members.items()}}
        schema = {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}}
        kind, plural = f"Random{number}", f"random{number}s"
        definition = {
            "group": GROUP,
            "scope": rng.choice(["Cluster", "Namespaced"]),
            "names": {"kind": kind, "plural": plural},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
        }
        head = {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition"}
        crds.append({**head, "metadata": {"name": f"{plural}.{GROUP}"}, "spec": definition})
        metadata = {"name": "a"} | dict(rng.sample(sorted(METADATA.items())[:5], 3))
        metadata |= {"namespace": "default", "uid": "", "deletionTimestamp": None, "selfLink": "", "managedFields": []}
        values = {name: value for name, (_, value) in members.items()}
        objects.append({"apiVersion": GROUP + "/v1", "kind": kind, "metadata": metadata, "spec": values})
    return crds, objects


def mistyped(objects: list[Object], seed: int, count: int) -> Iterator[Case]:
    rng = random.Random(seed)
    places = [(base, path) for base, item in enumerate(objects) for path, _ in fields(item, []) if len(path) > 1]
    places += [(base, ["metadata", "namespace"]) for base in range(len(objects))]
    for base, path in rng.choices(places, k=count):
        value = rng.choice([*VALUES, REMOVE])
        if path != ["metadata", "namespace"] or value != "x":  # that would not match the URL
            yield Case(base, path, value, False)
