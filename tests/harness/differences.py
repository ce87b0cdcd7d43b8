"""Holds every case that passes by a rule of tests/differences.yaml to its exact result in tests/expected."""

import difflib
import json
import os

import yaml

from tally import ROOT

RULES = yaml.safe_load((ROOT / "tests/differences.yaml").read_text())
UPDATE = "PORTCULLIS_UPDATE_EXPECTED"


def admits_more(found):
    """Whether the texts show that the peer denies or fails where Portcullis does not."""
    recorded, ours = found["recorded"], found["ours"]
    return (
        recorded.startswith("denied")
        and ours.startswith("allowed")
        or ours.endswith(("does not refuse", "ours: allowed"))
        or any(f": {word}" in recorded for word in ("fail", "error"))
        and any(f": {word}" in ours for word in ("pass", "skip", "nothing"))
    )


def problems(name, found):
    """`found` has a {case, rule, recorded, ours} for each mismatch that a rule explains."""
    path = ROOT / "tests/expected" / (name.replace("/", "_") + ".jsonl")
    actual = sorted(
        json.dumps({key: item[key] for key in ("case", "rule", "ours")}, ensure_ascii=False) + "\n" for item in found
    )
    if os.environ.get(UPDATE):
        path.unlink(missing_ok=True)
        if actual:
            path.write_text("".join(actual))
    expected = path.read_text().splitlines(keepends=True) if path.exists() else []
    permissive = {rule["id"] for rule in RULES if rule.get("permissive")}
    wrong = [
        f"{item['case']}: admits what the peer denies, but the rule {item['rule']} is not marked `permissive`"
        for item in found
        if admits_more(item) and item["rule"] not in permissive
    ]
    if actual != expected:
        wrong.append(
            "".join(difflib.unified_diff(expected, actual, str(path.relative_to(ROOT)), "actual", n=0))
            + "If the new results are right, run again with tests/run_all --update-expected"
        )
    return wrong
