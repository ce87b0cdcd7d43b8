#!/usr/bin/env python3
"""Lets Kyverno judge the conversions of generated policies (README.md, "Quality of conversions").

RECORDINGS is a directory of tests/e2e/differential, which has Kyverno's answers for the classic policies.
The exit status is 1 if Kyverno rejects a conversion, or answers otherwise although the summary has no note.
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
import programs
from parity import commands, compare, kinds, records
from parity.cluster import PORTCULLIS, kyverno_in
from parity.dice import Json
from whole_cluster import isolation

# These say nothing about a verdict or an object.
IDLE_NOTES = ("Kinds without a group", "A variable in a message", "As before", "Like the classic rule")


def converted(case: Json) -> Json | None:
    """None if a policy is declined."""
    definitions = [kinds.widget_definition()] if case.get("theme") == kinds.versions.__name__ else []
    text = "\n---\n".join(map(json.dumps, case["documents"] + definitions))
    done = subprocess.run([PORTCULLIS.program, "convert", "-"], input=text, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        return None
    lines = [line.removeprefix("note").strip() for line in done.stderr.splitlines() if line.startswith(("note ", " "))]
    documents = [one for one in yaml.load_all(done.stdout, yaml.CSafeLoader) if one]
    return case | {"documents": documents, "notes": [line for line in lines if not line.startswith(IDLE_NOTES)]}


def is_classic(case: Json, answer: Json) -> bool:
    return all(one["apiVersion"].startswith("kyverno.io/") for one in case["documents"]) and not any(answer["rejections"])


def judge(case: Json, before: Json, after: Json) -> str:
    if any(after["rejections"]):
        print(f"FAIL {case['id']}: rejected: {' '.join(after['rejections'])[:400]}")
        return "rejected"
    found = list(compare.mismatches(case, before, after))
    for mismatch in found[:1]:
        print(f"{'note' if case['notes'] else 'FAIL'} {case['id']}, request {mismatch.request}: {mismatch.kind}: {' '.join(mismatch.detail.split())[:400]}")
    return "agree" if not found else "differ with a note" if case["notes"] else "differ without a note"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("recordings", type=pathlib.Path)
    parser.add_argument("--kyverno", metavar="DIR", type=pathlib.Path, required=True, help="Kyverno's executables")
    parser.add_argument("--crds", metavar="DIR", type=pathlib.Path, help="Kyverno's CRDs; default: crds in the directory of --kyverno")
    parser.add_argument("--only", metavar="ID", nargs="+", help="only these cases")
    parser.add_argument("--keep", metavar="DIR", type=pathlib.Path, help="store the conversions and their answers there")
    args = parser.parse_args()
    os.environ["PORTCULLIS_KUBERNETES"] = "1.34"  # of the recordings
    programs.api_server()
    isolation.isolate()
    recorded = [pair for pair in records.load(args.recordings, "cases") if is_classic(*pair) and (not args.only or pair[0]["id"] in args.only)]
    pairs = [(made, answer) for case, answer in recorded if (made := converted(case))]
    cases = [case for case, _ in pairs]
    answers = list(commands.answers("cases", kyverno_in(args.kyverno), cases, args.crds or args.kyverno / "crds"))
    if args.keep:
        records.store(args.keep, "cases", list(zip(cases, answers, strict=True)))
    counts = collections.Counter(judge(case, before, after) for (case, before), after in zip(pairs, answers, strict=True))
    print(json.dumps({"cases": len(recorded), "declined": len(recorded) - len(pairs), **counts}))
    return int(not counts["agree"] or counts["rejected"] + counts["differ without a note"] > 0)


if __name__ == "__main__":
    sys.exit(main())
