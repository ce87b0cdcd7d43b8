"""What a case is about. Consecutive seeds share a theme, because the webhooks of cases that are in force together affect each other."""

from . import cases, kinds, options, reads, requesters
from .dice import Dice, Json

BLOCK = 25  # seeds of one theme in a row
THEMES = (
    cases.plain,
    kinds.versions,
    reads.lookups,
    kinds.wildcards,
    reads.json_text,
    cases.plain,
    kinds.subresources,
    reads.chains,
    kinds.owned,
    cases.plain,
    requesters.roles,
    options.actions,
    options.classic_options,
    options.cel_options,
    requesters.empty_lists,
    options.request_fields,
)


def pad(d: Dice, rule: Json) -> None:
    """Adds the empty members that Go clients and Helm templates write."""
    empty = d.maybe(
        0.4,
        exclude=d.one({}, {"resources": {}}, {"any": []}),
        context=[],
        preconditions=d.one({}, [], {"all": []}, {"any": []}),
        mutate={},
        generate={"clone": {}, "cloneList": {}},
    )
    rule.update(empty | rule)
    for side in (rule[key] for key in ("match", "exclude") if key in rule and d.chance(0.5)):
        side.setdefault("resources", {})


def draw(seed: int) -> Json:
    theme, d = THEMES[seed // BLOCK % len(THEMES)], Dice(seed)
    case = cases.unshared({"id": str(seed), "theme": theme.__name__} | theme(d))
    for rule in (
        rule for document in case["documents"] if d.chance(0.04) for rule in document["spec"].get("rules", [])
    ):
        pad(d, rule)
    for request in (
        one
        for one in case["requests"]
        if one["operation"] == "CREATE" and one["object"]["kind"] == "Pod" and d.chance(0.05)
    ):
        env = request["object"]["spec"]["containers"][0].get("env", [])
        env += [entry | {"value": "again"} for entry in env[:1]]
    return case
