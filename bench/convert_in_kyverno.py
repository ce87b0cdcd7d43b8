#!/usr/bin/env python3
"""Lets Kyverno judge the conversions of generated policies (README.md, "Quality of conversions").

RECORDINGS is a directory of tests/e2e/admission/differential.py, which has Kyverno's answers for the classic policies.
The exit status is 1 if Kyverno rejects a conversion, or answers otherwise although no note of the summary covers that.
"""

import argparse
import collections
import json
import os
import pathlib
import subprocess
import sys

import yaml

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests/e2e"))
from framework import programs
from admission.parity import commands, compare, judge, kinds, records
from admission.parity.cluster import PORTCULLIS, kyverno_in
from admission.parity.dice import Json
from framework.whole_cluster import isolation

ROWS = {
    row["id"]: row | {"what": row["what"].replace("`", "")}
    for file in judge.TABLE.glob("*.yaml")
    for row in yaml.safe_load(file.read_text())
}
# These notes explain no mismatch: their cases change no answer, or do not occur in the generated objects.
IDLE = ("convert-messages", "convert-wildcard-values", "convert-repeated-items")
# The summary of `convert` describes these rows with other words than their own `what`.
OWN_WORDS = {"list-order": ROWS["convert-order"]["what"]}


def converted(case: Json) -> Json | None:
    """Return the case with its policies converted, or None if `convert` declines a policy."""
    definitions = [kinds.widget_definition()] if case.get("theme") == kinds.versions.__name__ else []
    text = "\n---\n".join(map(json.dumps, case["documents"] + definitions))
    done = subprocess.run(
        [PORTCULLIS.program, "convert", "-v", "-"], input=text, capture_output=True, text=True, check=False
    )
    if done.returncode != 0:
        return None
    documents = [one for one in yaml.load_all(done.stdout, yaml.CSafeLoader) if one]
    return case | {"documents": documents, "summary": " ".join(done.stderr.split())}


def key_of(case: Json) -> str:
    return json.dumps([case["id"], case["documents"]])


def is_classic(case: Json, answer: Json) -> bool:
    return all(one["apiVersion"].startswith("kyverno.io/") for one in case["documents"]) and not any(
        answer["rejections"]
    )


def note_for(mismatch: compare.Mismatch, summary: str) -> str:
    """Return the ID of the row in the summary that explains the mismatch, preferring rows about the classic engine."""
    if mismatch.row and OWN_WORDS.get(mismatch.row, ROWS[mismatch.row]["what"]) in summary:
        return mismatch.row
    own = (
        name
        for name, row in ROWS.items()
        if name.startswith("convert-") and name not in IDLE and row["what"] in summary
    )
    return next((name for name in own if mismatch.question["direction"] in ROWS[name]["directions"]), "")


def outcome(case: Json, answer: Json, found: list[compare.Mismatch]) -> str:
    if any(answer["rejections"]):
        print(f"FAIL {case['id']}: rejected: {' '.join(answer['rejections'])[:400]}")
        return "rejected"
    notes = {note_for(mismatch, case["summary"]): mismatch for mismatch in reversed(found)}
    for note, mismatch in notes.items():
        print(
            f"{note or 'FAIL'} {case['id']}, request {mismatch.request} ({mismatch.row}): {mismatch.kind}: {' '.join(mismatch.detail.split())[:400]}"
        )
    return "agree" if not found else "differ without a note" if "" in notes else "differ with a note"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("recordings", type=pathlib.Path)
    parser.add_argument("--kyverno", metavar="DIR", type=pathlib.Path, required=True, help="Kyverno's executables")
    parser.add_argument(
        "--crds", metavar="DIR", type=pathlib.Path, help="Kyverno's CRDs; default: crds in the directory of --kyverno"
    )
    parser.add_argument("--only", metavar="ID", nargs="+", help="only these cases")
    parser.add_argument(
        "--keep",
        metavar="DIR",
        type=pathlib.Path,
        help="keep the answers there, and ask only about conversions that have changed",
    )
    args = parser.parse_args()
    os.environ["PORTCULLIS_KUBERNETES"] = "1.34"  # of the recordings
    programs.api_server()
    isolation.isolate()
    recorded = [
        pair
        for pair in records.load(args.recordings, "cases")
        if is_classic(*pair) and (not args.only or pair[0]["id"] in args.only)
    ]
    triples = [(original, before, made) for original, before in recorded if (made := converted(original))]
    cases = [made for _, _, made in triples]
    kept = {key_of(case): answer for case, answer in records.load(args.keep, "cases")} if args.keep else {}
    stale = [case for case in cases if key_of(case) not in kept or args.only]
    fresh = commands.answers("cases", kyverno_in(args.kyverno), stale, args.crds or args.kyverno / "crds")
    kept.update((key_of(case), answer) for answer, case in zip(list(fresh), stale, strict=True))
    answers = [kept[key_of(case)] for case in cases]
    if args.keep and not args.only:
        records.store(args.keep, "cases", list(zip(cases, answers, strict=True)))
    found = judge.with_rows(
        [
            [] if any(after["rejections"]) else list(compare.mismatches(original, before, after))
            for (original, before, _), after in zip(triples, answers, strict=True)
        ]
    )
    counts = collections.Counter(map(outcome, cases, answers, found))
    print(json.dumps({"cases": len(recorded), "declined": len(recorded) - len(cases), **counts}))
    return int(not counts["agree"] or counts["rejected"] + counts["differ without a note"] > 0)


if __name__ == "__main__":
    sys.exit(main())
