"""Edits that are particular to a CRD: keywords in any place of its schema, and rules of any cost."""

import random
from collections.abc import Iterator
from typing import Any

from validation_cases import Case, Object, Path

KEYWORDS: dict[str, list[Any]] = {
    "type": ["object", "array", "string", "null", "text"],
    "default": [1, "x", {}, {"other": 1}, [], ["a", "a"], [{"size": 1}], {"times": 0}, {"apiVersion": "v1"}],
    "nullable": [True],
    "uniqueItems": [True],
    "pattern": ["(", "(?=a)", "a+"],
    "id": ["a"],
    "$ref": ["#/a"],
    "$schema": ["a"],
    "definitions": [{"a": {"type": "string"}}],
    "patternProperties": [{"a": {"type": "string"}}],
    "items": [{}, {"type": "string"}, {"type": "object"}, [{"type": "string"}], {"type": "string", "nullable": True}],
    "properties": [{"a": {}}, {"kind": {"type": "integer"}}, {"metadata": {"type": "object", "required": ["name"]}}],
    "additionalProperties": [True, False, {}, {"type": "string"}],
    "anyOf": [[{"type": "string"}], [{"required": ["a"]}], [{"properties": {"a": {"default": 1}}}]],
    "allOf": [[{"anyOf": [{"type": "integer"}, {"type": "string"}]}], [{"description": "a", "nullable": True}]],
    "not": [{"items": {"minimum": 1}}, {"x-kubernetes-validations": [{"rule": "true"}]}],
    "x-kubernetes-preserve-unknown-fields": [True, False],
    "x-kubernetes-embedded-resource": [True],
    "x-kubernetes-int-or-string": [True],
    "x-kubernetes-list-type": ["atomic", "set", "map", "bag"],
    "x-kubernetes-list-map-keys": [["name"], ["size"], ["name", "name"], ["other"]],
    "x-kubernetes-map-type": ["atomic", "granular", "flat"],
    "x-kubernetes-validations": [
        [{"rule": "self == oldSelf"}],
        [{"rule": "oldSelf.hasValue()", "optionalOldSelf": True}],
        [{"rule": "true", "optionalOldSelf": False}],
        [{"rule": "size(self) > 1"}],
        [{"rule": "self"}],
        [{"rule": "true &&\ntrue"}],
        [{"rule": "true", "messageExpression": "1"}],
        [{"rule": "true", "fieldPath": "['count']"}],
    ],
}

# Conditions on `self`, the spec of the first CRD in cluster-objects.yaml.
CONDITIONS = """
self.count > 1
has(self.code) && self.code == self.note
self.other == 1
self.count == 'a'
self.note.matches('^[a-z]+(-[a-z]+)*$')
self.code.matches(self.mode)
self.note.contains(self.code)
self.code.startsWith(self.mode) || self.mode.endsWith('t')
self.code + self.mode < self.note
self.words.all(a, self.words.exists_one(b, a == b))
self.words.all(w, w.size() < 9)
self.tags.all(t, t.lowerAscii() == t.trim())
self.tags.all(t, t in self.tags)
self.tags.isSorted() && self.tags.indexOf('a') < 1
self.tags.join(', ').contains('a')
self.code.split('-').all(p, p.matches('^a'))
self.code.replace('a', 'bb').find('b+') == ''
self.parts.map(p, p.name).exists(n, n == 'a')
self.parts.filter(p, has(p.size)).size() < 3
self.parts.map(p, p.size).sum() < 9
self.parts[0].name == self.labels['a']
self.labels.all(k, k.matches('^a') && self.labels[k].size() < 9)
['a', 'bc'].exists(x, self.code.contains(x))
(self.count > 1 ? self.code : self.mode).contains('a')
{'a': 1}[self.mode] == 1
type(self.port) == string ? self.port.endsWith('%') : self.port < 9
self.timeout < duration('1h')
self.?code.orValue('a') == 'a'
isURL(self.code) && url(self.code).getHost() == 'a'
url(self.code).getHostname().matches('^a') && url(self.code).getEscapedPath().contains(self.mode)
url(self.code).getQuery().all(k, k == 'a')
self.code.findAll('a+').all(p, p.contains(self.mode))
self.code.split('-')[0].matches('^a')
self.code.split('-').join('+').contains('a')
isQuantity(self.code) && quantity(self.code) == quantity('1')
cidr(self.code).containsIP(self.mode) && ip(self.code).family() == 4
!format.dns1123Label().validate(self.code).hasValue()
sets.contains(self.tags, ['a']) && sets.equivalent(self.tags, self.tags)
self.labels.all(k, v, v != k)
isSemver(self.code)
self.tags.sort() == self.tags.distinct()
self.parts.sortBy(p, p.name).size() > 1
self.tags.slice(0, 2).reverse().size() == 2
self.template.kind == 'Pod' && self.template.metadata.name.contains('a')
string(bytes(self.code)) == '%s'.format([self.mode])
""".strip().split("\n")


def schemas(schema: Object, path: Path) -> Iterator[Path]:
    yield path
    for name, child in schema.get("properties", {}).items():
        yield from schemas(child, [*path, "properties", name])
    for keyword in "items", "additionalProperties":
        if keyword in schema:
            yield from schemas(schema[keyword], [*path, keyword])


def generate(objects: list[Object], seed: int, count: int) -> Iterator[Case]:
    rng = random.Random(seed)
    base = next(number for number, item in enumerate(objects) if item["kind"] == "CustomResourceDefinition")
    root: Path = ["spec", "versions", 0, "schema", "openAPIV3Schema"]
    places = list(schemas(objects[base]["spec"]["versions"][0]["schema"]["openAPIV3Schema"], root))
    for _ in range(count):
        keyword = rng.choice(list(KEYWORDS))
        yield Case(base, [*rng.choice(places), keyword], rng.choice(KEYWORDS[keyword]), False)
    # The server shows a cost only between 1 and 100 times the budget, so loops raise the cheap ones.
    for condition in CONDITIONS:
        for loops in "{}", "self.parts.all(i, self.tags.all(j, {}))", "self.words.all(i, {})":
            rules = [{"rule": loops.replace("{}", condition)}]
            yield Case(base, [*root, "properties", "spec", "x-kubernetes-validations"], rules, False)
