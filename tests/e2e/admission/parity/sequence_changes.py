"""What the two engines did differently to each Secret in each step of a sequence."""

from collections.abc import Iterator

from .compare import Mismatch, direction_of
from .dice import Json
from .sequence_policies import encoded


def left_by_user(before: Json, step: Json, answer: Json) -> Json:
    """The Secrets just after the step, before any controller has acted."""
    if (
        step["role"] not in ("downstream", "target")
        or answer["outcome"] != "admitted"
        or (step["role"] == "downstream" and not before)
    ):
        return before
    name = min(before) if step["role"] == "downstream" else step["object"]["metadata"]["name"]
    if step["operation"] == "DELETE":
        return {key: data for key, data in before.items() if key != name}
    return before | {
        name: (before.get(name) or {}) | {key: encoded(text) for key, text in step["object"]["stringData"].items()}
    }


def change_of(their_start: Json | None, theirs: Json | None, our_start: Json | None, ours: Json | None) -> str:
    """Of one Secret, from our side. None: it does not exist. A difference that an earlier step has made counts only if we now do harm."""
    if theirs == ours:
        return ""
    if theirs is not None and our_start is not None and ours != our_start and (ours is None or theirs == their_start):
        return "deleted" if ours is None else "overwritten"
    if their_start != our_start:
        return ""
    if our_start is None:
        return "created" if theirs is None else "not created" if ours is None else "other content"
    return "kept" if theirs is None else "not updated" if ours == our_start else "other content"


def mismatches(sequence: Json, kyverno: Json, ours: Json) -> Iterator[Mismatch]:
    states: list[Json] = [{}, {}]
    apart: set[str] = set()  # Secrets that a step has edited under only one engine, because it came first only there
    for at, (step, *answers) in enumerate(zip(sequence["requests"], kyverno["answers"], ours["answers"], strict=True)):
        steps, (a, b) = sequence["requests"][: at + 1], answers
        latest = {one["role"]: one["object"] for one in steps if one["role"] in ("policy", "exception")}
        question = {"documents": list(latest.values()), "request": step, "steps": steps, "kyverno": a, "ours": b}
        if a["outcome"] != b["outcome"]:
            yield Mismatch(
                f"{a['outcome']}/{b['outcome']}",
                at,
                f"{a['message']} | {b['message']}",
                question | {"direction": direction_of(a, b), "change": ""},
            )
            return
        only_ours = states[1].keys() - states[0].keys()  # restoring one of these is no new difference
        if step["role"] == "downstream" and all(states) and min(states[0]) != min(states[1]):
            apart |= {min(state) for state in states}
        starts = [left_by_user(state, step, a) for state in states]
        states = [a["object"], b["object"]]
        for name in sorted({*starts[0], *starts[1], *states[0], *states[1]} - apart):
            versions = [secrets.get(name) for secrets in (starts[0], states[0], starts[1], states[1])]
            change = change_of(*versions)
            if change and not (change == "created" and name in only_ours):
                detail = f"{step['operation']} {step['role']}: {name} was {versions[2]}, and is {versions[1]} | {versions[3]}"
                yield Mismatch(
                    change,
                    at,
                    detail,
                    question | {"direction": "other-object", "change": change, "name": name, "before": starts[1]},
                )
