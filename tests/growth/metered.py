#!/usr/bin/env python3
"""Runs the worst case of each kind of meeting lists under a meter that refuses after a fixed count. See README.md.

metered.py METERED_REVIEW
"""

import json
import pathlib
import random
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
import meeting_lists
from growth_objects import review

UNITS = 2_000_000
# After a refusal, the work may still grow with the lists, but not with their product.
QUESTIONS_AFTER_REFUSAL = 25 * meeting_lists.IN_OBJECT
MEBIBYTES = 96  # the 64 of a policy, and what it can allocate before it notices that limit
VARIANTS = 3


def usages(program, documents, reviews, units):
    """For each review, a list with what each policy has done."""
    with tempfile.TemporaryDirectory() as folder:
        file = pathlib.Path(folder, "policies.json")
        file.write_text("\n".join(map(json.dumps, documents)))
        command = ["prlimit", "--core=0", f"--cpu={60 * len(reviews)}", program, file, str(units)]
        lines = "".join(json.dumps(one) + "\n" for one in reviews)
        done = subprocess.run(command, input=lines, stdout=subprocess.PIPE, text=True, check=True)
    return [json.loads(line) for line in done.stdout.splitlines()]


def usage_of(program, meeting, units):
    [[usage]] = usages(program, meeting.documents, [review(meeting.object)], units)
    return usage


def problem_of(usage):
    if usage["questions_after_refusal"] > QUESTIONS_AFTER_REFUSAL:
        return "it goes on working after the refusal"
    return "it takes too much memory" if usage["bytes"] > MEBIBYTES << 20 else ""


def main(program):
    problems = []
    for kind in meeting_lists.KINDS:
        cases = [meeting_lists.build(random.Random(seed), kind) for seed in range(VARIANTS)]
        results = [usage_of(program, case, UNITS) for case in cases]
        problems += [f"{kind}: {problem_of(usage)}: {usage}" for usage in results if problem_of(usage)]
        if not any(usage["is_refused"] for usage in results):
            problems.append(f"{kind}: its work is not counted: {results}")
    print(*problems, f"{len(meeting_lists.KINDS)} kinds, {len(problems)} problems", sep="\n")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
