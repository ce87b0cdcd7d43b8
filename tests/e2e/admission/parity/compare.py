"""Where two records of the same case differ. Texts of messages are not compared."""

import json
from collections.abc import Iterator
from typing import Any, NamedTuple

from .dice import Json, labels_of


class Mismatch(NamedTuple):
    kind: str
    request: int | None  # None: about the policies themselves
    detail: str
    question: Json  # what the table of differences is asked about it; see `judge`
    row: str = ""  # of the table of differences, if one covers it


def differences(a: Any, b: Any, path: str = "") -> Iterator[str]:
    if isinstance(a, dict) and isinstance(b, dict):
        for key in sorted(a.keys() | b.keys()):
            yield from differences(a.get(key), b.get(key), f"{path}/{key}")
    elif isinstance(a, list) and isinstance(b, list) and len(a) == len(b):
        for at, pair in enumerate(zip(a, b)):
            yield from differences(*pair, f"{path}/{at}")
    elif a != b:
        yield f"{path}: {json.dumps(a)[:150]} | {json.dumps(b)[:150]}"


def unordered(value: Any) -> Any:
    if isinstance(value, list):
        return sorted(map(unordered, value), key=lambda item: json.dumps(item, sort_keys=True))
    return {key: unordered(item) for key, item in value.items()} if isinstance(value, dict) else value


def without_counters(answer: Json) -> Json:
    """A generation only repeats that a spec differs, and would hide that nothing but an order does."""
    metadata = (answer.get("object") or {}).get("metadata", {})
    if "generation" not in metadata:
        return answer
    annotations = {
        key: value
        for key, value in metadata.get("annotations", {}).items()
        if key != "deprecated.daemonset.template.generation"
    }
    return answer | {
        "object": answer["object"] | {"metadata": metadata | {"generation": 0, "annotations": annotations}}
    }


def direction_of(kyverno: Json, ours: Json) -> str:
    """Of two answers that differ, from our side."""
    if (kyverno["outcome"] == "admitted") != (ours["outcome"] == "admitted"):
        return "admits-more" if ours["outcome"] == "admitted" else "denies-more"
    return "other-object" if kyverno.get("object") != ours.get("object") else "other-message"


def difference(a: Json, b: Json) -> tuple[str, str] | None:
    """Its kind and details. Two refusals are equal, unless ours is for lack of an answer."""
    if a["outcome"] != b["outcome"] and ("admitted" in (a["outcome"], b["outcome"]) or b["outcome"] == "unanswered"):
        return f"{a['outcome']}/{b['outcome']}", f"{a.get('message', '')} | {b.get('message', '')}"
    if a.get("object") != b.get("object"):
        return "list order" if unordered(a["object"]) == unordered(b["object"]) else "object", "; ".join(
            differences(a["object"], b["object"])
        )
    if a.get("results") != b.get("results"):
        return "results", f"{a['results']} | {b['results']}"
    if bool(a.get("warnings")) != bool(b.get("warnings")):
        return "warned/silent" if a["warnings"] else "silent/warned", str(a["warnings"] or b["warnings"])
    return None


def mismatches(case: Json, kyverno: Json, ours: Json) -> Iterator[Mismatch]:
    """Kinds and details name Kyverno's side first."""

    def question(request: Json, a: Json, b: Json) -> Json:
        if "results" in a:  # a result that passes has no message that would name its policy
            a = a | {"warnings": sorted(set(a["results"]) ^ set(b["results"]))}
        return {
            "documents": case["documents"],
            "setup": case.get("setup", []),
            "config": case.get("config", {}),
            "request": request,
            "direction": direction_of(a, b),
            "kyverno": a,
            "ours": b,
            "namespaceLabels": labels_of(request["object"]["metadata"].get("namespace", "")),
        }

    for document, *reasons in zip(case["documents"], kyverno["rejections"], ours["rejections"]):
        a, b = ({"outcome": "denied" if reason else "admitted", "message": reason} for reason in reasons)
        if a["outcome"] != b["outcome"]:
            yield Mismatch(
                "rejected/accepted" if a["message"] else "accepted/rejected",
                None,
                a["message"] or b["message"],
                question({"operation": "INSTALL", "object": document}, a, b),
            )
    for at, (request, a, b) in enumerate(
        zip(case["requests"], *(map(without_counters, record["answers"]) for record in (kyverno, ours)))
    ):
        if found := difference(a, b):
            yield Mismatch(found[0], at, found[1], question(request, a, b))
