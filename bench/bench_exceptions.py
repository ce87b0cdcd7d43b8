#!/usr/bin/env python3
"""The webhook's CPU time for a request with 4,000 generated exceptions, as a multiple of that with none.

  bench_exceptions.py --work DIR [--exceptions N] [--rounds N]

Takes the binary that PORTCULLIS names. The exit status is 1 if a ratio is above 1.5.
"""

import argparse
import contextlib
import json
import pathlib
import random
import statistics
import sys

import bench_serve
import gen_resources
import tenfold

LARGEST_RATIO = 1.5
WITHOUT, WITH = "served/without", "served/with"
# Each case has a policy language, a number of policies, and the flags with which the exceptions are generated.
CASES = {
    "1 ClusterPolicy": ("classic", 1, ()),
    "1 ValidatingPolicy": ("vpol", 1, ()),
    "9 ClusterPolicies": ("classic", 9, ()),
    "9 ValidatingPolicies": ("vpol", 9, ()),
    "9 ClusterPolicies, for containers": ("classic", 9, ("--exempt-containers",)),
    "9 ValidatingPolicies, for containers": ("vpol", 9, ("--exempt-containers",)),
}


def write_requests(path: pathlib.Path, are_updates: bool) -> None:
    """Write requests in the namespaces of the exceptions, but with other names. Some of them are denied."""
    rng = random.Random(2)
    objects = [gen_resources.resource(rng, number) for number in range(10**6, 10**6 + 200)]
    reviews = [gen_resources.review(one, 0) for one in objects]
    for review in reviews if are_updates else []:
        review["request"] |= {"operation": "UPDATE", "oldObject": review["request"]["object"]}
    path.write_text("".join(json.dumps(review) + "\n" for review in reviews))


def measure(work: pathlib.Path, rounds: int) -> tuple[float, float, float]:
    """Return the microseconds without and with the exceptions, and the median ratio of alternating rounds."""
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(bench_serve.serving(work, work / name)) for name in (WITHOUT, WITH)]
        results = [
            [
                bench_serve.load(work, port, bench_serve.OURS, process.pid, 16, 5000, bodies="requests.jsonl")
                for port, process, _ in servers
            ]
            for _ in range(rounds + 1)
        ][1:]  # the first round warms the servers up
    if any(bench_serve.counts(none) != bench_serve.counts(many) for none, many in results):
        print("  the servers' answers differ, perhaps because they have shed load", file=sys.stderr)
    times = [(none["cpu_us"], many["cpu_us"]) for none, many in results]
    without, with_exceptions = map(statistics.median, zip(*times))
    return without, with_exceptions, statistics.median(many / none for none, many in times)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--work", type=pathlib.Path, required=True)
    parser.add_argument("--exceptions", type=int, default=4000)
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    work = options.work.resolve()
    bench_serve.prepare(work, [])
    bench_serve.OPTIONS.append("--exception-namespace=exceptions")
    is_too_slow = False
    for title, (language, count, flags) in CASES.items():
        for name in WITHOUT, WITH:
            tenfold.write_documents(work / name / "policies.yaml", tenfold.make_policies(language, count))
        exceptions = tenfold.generate_exceptions(work / WITH / "policies.yaml", 1, options.exceptions, flags)
        tenfold.write_documents(work / WITH / "exceptions.yaml", exceptions)
        for operation in "CREATE", "UPDATE":
            write_requests(work / "requests.jsonl", operation == "UPDATE")
            without, with_exceptions, ratio = measure(work, options.rounds)
            is_too_slow = is_too_slow or ratio > LARGEST_RATIO
            print(f"{title}, {operation}: {without:.0f} us, {with_exceptions:.0f} us, {ratio:.2f} times", flush=True)
    return int(is_too_slow)


if __name__ == "__main__":
    sys.exit(main())
