#!/usr/bin/env python3
"""Judges the CPU time of the drawn cases of tests/growth. See README.md.

meter_gaps.py gaps METERED_REVIEW SEEDS...     the time between two questions to the meter
meter_gaps.py library METERED_REVIEW FOLDER    the same for a folder of policies, on stretched objects
meter_gaps.py timeout PORTCULLIS SEEDS...      the time that a server spends on a request with a timeout of 1 s
"""

import importlib
import pathlib
import random
import sys
import tempfile
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "tests/growth"))
import growing_requests
import meeting_lists
import metered
import stretched_objects
from growth_objects import review

# This is tests/growth/growth.py, not the module of that name beside this file.
growth: Any = importlib.import_module("growth")

UNITS = 20_000_000
LONGEST_GAP, LONGEST_STOP = 0.05, 0.1  # seconds
LONGEST_REQUEST = 1.5


def judged(name: str, usage: dict[str, Any]) -> bool:
    """Prints a line, and returns whether all rules hold."""
    gap, stop = usage["longest_gap"] / 1e9, usage["time_after_refusal"] / 1e9
    problem = metered.problem_of(usage)
    if gap > LONGEST_GAP:
        problem = "it does not ask the meter"
    if stop > LONGEST_STOP:
        problem = "it does not stop"
    print(f"gap {gap:.3f} s", f"stop {stop:.3f} s", f"{usage['bytes'] >> 20} MiB", name, problem, sep="\t", flush=True)
    return not problem


def draw(seed: int) -> Any:
    """Return a random case. Two in three seeds give one from meeting_lists, and the third from growing_requests."""
    if seed % 3:
        return meeting_lists.draw(random.Random(seed))
    case = growing_requests.draw(random.Random(seed))
    return meeting_lists.Meeting([case.policy], case.pod, name=case.name)


def gaps(program: str, *seeds: str) -> list[bool]:
    cases = ((seed, draw(seed)) for seed in growth.seeds_in(seeds))
    return [judged(f"{seed}: {case.name}", metered.usage_of(program, case, UNITS)) for seed, case in cases]


def library(program: str, folder: str) -> list[bool]:
    policies = stretched_objects.library_in(pathlib.Path(folder))
    return [
        judged(f"{usage['policy']}, {name}", usage)
        for name, obj in stretched_objects.all_objects()
        for usage in metered.usages(program, policies, [review(obj)], UNITS)[0]
    ]


def timeout(program: str, *seeds: str) -> list[bool]:
    results = []
    for seed in growth.seeds_in(seeds):
        with tempfile.TemporaryDirectory() as folder:
            result = growth.run_meeting(program, pathlib.Path(folder), meeting_lists.draw(random.Random(seed)))
        problem = "it works beyond its timeout" if result.seconds > LONGEST_REQUEST else result.problem
        print(f"{result.seconds:.2f} s", f"{seed}: {result.name}", problem, sep="\t", flush=True)
        results.append(not problem)
    return results


def main() -> int:
    modes: dict[str, Any] = {"gaps": gaps, "library": library, "timeout": timeout}
    if len(sys.argv) < 4 or sys.argv[1] not in modes:
        sys.exit(__doc__)
    results = modes[sys.argv[1]](*sys.argv[2:])
    print(f"{results.count(True)} passed, {results.count(False)} failed")
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
