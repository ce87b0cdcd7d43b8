"""Seeded JSON documents, such as attestations and services give, and classic conditions on them."""

import random
from typing import Any

from scenario import Object

# A map, a list of one item, or the values of a scalar.
MODEL: Object = {
    "builder": {"id": ("release", "laptop", "https://ci.example.com/a")},
    "critical": (0, 1, 5),
    "score": (0.5, 7, 9.5),
    "passed": (True, False),
    "finished": ("2001-01-01T00:00:00Z", "2201-01-01T00:00:00Z"),
    "reviewers": [("ann", "bob", "eve")],
    "results": [{"findings": [{"severity": ("HIGH", "LOW"), "score": (1, 8.5)}]}],
}
ODD_SCALARS = ["", "0", "5", "release", "*", 0, 2.5, False]
ODD_VALUES = [None, None, [], {}, ["ann"], {"id": "release"}, *ODD_SCALARS]
EQUALITY = ["Equals", "NotEquals"]
ORDER = [*EQUALITY, "GreaterThan", "LessThanOrEquals"]
SETS = ["AnyIn", "AllIn", "AnyNotIn", "AllNotIn"]
# A key, its operators and its values. `$` stands before each member of the document's root.
QUESTIONS: list[tuple[str, list[str], list[Any]]] = [
    ("$builder.id", EQUALITY, ["release", "https://*"]),
    ("$builder.id || ''", EQUALITY, ["release", ""]),
    ("$builder.id", [*SETS, "In", "NotIn"], [["release", "https://*"]]),
    ("starts_with($builder.id, 'https')", EQUALITY, [True]),
    ("regex_match('^rel', '{{ $builder.id }}')", EQUALITY, [True]),
    ("keys($builder)", SETS, [["id"]]),
    ("$critical", ORDER, [0, 1, "1"]),
    ("$critical || `0`", ORDER, [0, 1]),
    ("$critical", SETS, [[0, 1]]),
    ("to_number($score)", ORDER, [7]),
    ("$score", ORDER, [7, 0.5]),
    ("$passed", EQUALITY, [True, False]),
    ("to_string($passed)", EQUALITY, ["true"]),
    ("$reviewers", SETS, [["ann", "bob"]]),
    ("$reviewers[0]", EQUALITY, ["ann"]),
    ("contains($reviewers, 'ann')", EQUALITY, [True]),
    ("join(',', $reviewers)", EQUALITY, ["ann*"]),
    ("length($reviewers || `[]`)", ORDER, [1]),
    ("$results[].findings[].severity", SETS, [["HIGH"], ["LOW"]]),
    ("$results[].findings[?severity == 'HIGH'][] | length(@)", ORDER, [0]),
    ("$results[0].findings[?score > `7`] || `[]` | length(@)", ORDER, [0]),
]
# A malformed time is an error in CEL, which another alternative would outweigh. So it stands alone.
AGE = ("time_since('', '{{ $finished }}', '')", ["GreaterThan", "LessThanOrEquals"], ["24h"])


def draw_document(draw: random.Random, model: Any = MODEL) -> Any:
    """Now and then a member is missing, null or of another type. No set has a nested item."""
    if isinstance(model, tuple):
        return draw.choice(model)
    if isinstance(model, list):
        odd = ODD_SCALARS if isinstance(model[0], tuple) else ODD_VALUES
        return [
            draw.choice(odd) if draw.random() < 0.1 else draw_document(draw, model[0])
            for _ in range(draw.randint(0, 2))
        ]
    members = {}
    for key, part in model.items():
        if (chance := draw.random()) < 0.7:
            members[key] = draw_document(draw, part)
        elif chance < 0.9:
            members[key] = draw.choice([None, *ODD_SCALARS] if key == "severity" else ODD_VALUES)
    return members


def draw_conditions(draw: random.Random, root: str = "") -> Object:
    def condition(key: str, operators: list[str], values: list[Any]) -> Object:
        return {
            "key": "{{ " + key.replace("$", root) + " }}",
            "operator": draw.choice(operators),
            "value": draw.choice(values),
        }

    questions = [AGE] if draw.random() < 0.08 else draw.sample(QUESTIONS, draw.choice([1, 1, 2]))
    return {draw.choice(["any", "all"]): [condition(*question) for question in questions]}
