#!/usr/bin/env python3
"""Converts and checks the classic policies of a library, beside the time that Kyverno's CLI takes for its tests.

  bench_convert.py LIBRARY [--portcullis BINARY] [--kyverno BINARY]

Prints one JSON object. The ratio of the two CPU times is what to compare between runs.
"""

import argparse
import json
import os
import pathlib
import re

from time_cli import run_once

CLASSIC = re.compile(r"^kind: (ClusterPolicy|Policy|ClusterCleanupPolicy|CleanupPolicy)$", re.MULTILINE)
HOUR = 3600


def classic_policies(library: pathlib.Path) -> list[pathlib.Path]:
    """Return the library's classic policies. Each is named after its directory, and other files belong to tests."""
    return [
        p
        for p in sorted(library.rglob("*.yaml"))
        if p.stem == p.parent.name and p.is_file() and CLASSIC.search(p.read_text())
    ]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("library", type=pathlib.Path)
    parser.add_argument("--portcullis", default=os.environ.get("PORTCULLIS", "build/release/bin/portcullis"))
    parser.add_argument("--kyverno", help="Kyverno's CLI; without it there is no ratio")
    args = parser.parse_args()

    ours = run_once([args.portcullis, "convert", *map(str, classic_policies(args.library))], HOUR, 0)
    cpu = ours["user"] + ours["sys"]
    row = {"summary": ours["stderr"].decode().splitlines()[-1], "cpu_s": round(cpu, 1), "peak_mib": round(ours["rss"])}
    if args.kyverno:
        theirs = run_once([args.kyverno, "test", str(args.library)], HOUR, 0)
        peer = theirs["user"] + theirs["sys"]
        row |= {"kyverno_test_cpu_s": round(peer, 1), "ratio": round(cpu / peer, 2)}
    print(json.dumps(row))


if __name__ == "__main__":
    main()
