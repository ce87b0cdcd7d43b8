#!/usr/bin/env python3
"""Generated policies get Kyverno's recorded answers from Portcullis, unless the table of differences announces otherwise. See parity/README.md."""

import argparse
import collections
import os
import pathlib
import shutil
import signal
import sys

sys.dont_write_bytecode = True

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
from framework import programs  # adds tests/harness to the module path
import closing
from admission.parity import commands
from admission.parity.cluster import ROOT
from framework.whole_cluster import isolation

KUBERNETES = "1.34"  # of all recordings, whose objects have its defaults


def seeds(text: str) -> range:
    first, last = map(int, text.split("-"))
    return range(first, last + 1)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "directory",
        nargs="?",
        type=pathlib.Path,
        default=ROOT / "tests/data/differential",
        help="the recordings; default: the sample",
    )
    parser.add_argument("--suite", choices=list(commands.SUITES), help="only this kind of input")
    parser.add_argument("--only", metavar="ID", nargs="+", default=[], help="only these inputs")
    parser.add_argument("--stop", action="store_true", help="stop at the first mismatch without a row")
    parser.add_argument(
        "--ours",
        metavar="DIR",
        type=pathlib.Path,
        help="keep our answers there, and play again only what it lacks or --only names",
    )
    parser.add_argument(
        "--record",
        metavar="FIRST-LAST",
        type=seeds,
        nargs="+",
        help="add these seeds of --suite to the directory, with Kyverno's answers",
    )
    parser.add_argument(
        "--shrink", metavar="DIR", type=pathlib.Path, help="record smaller forms of the cases of --only there"
    )
    parser.add_argument(
        "--kyverno", metavar="DIR", type=pathlib.Path, help="Kyverno's executables, for --record and --shrink"
    )
    parser.add_argument(
        "--crds", metavar="DIR", type=pathlib.Path, help="Kyverno's CRDs; default: crds in the directory of --kyverno"
    )
    arguments = parser.parse_args()
    if (arguments.record or arguments.shrink) and not arguments.kyverno:
        parser.error("--record and --shrink need --kyverno")
    if shutil.which("micromamba"):
        os.environ["PORTCULLIS_KUBERNETES"] = KUBERNETES
    programs.api_server()  # installs it, which the isolated process cannot
    isolation.isolate()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("told to stop"))
    crds = arguments.kyverno and (arguments.crds or arguments.kyverno / "crds")
    if arguments.record:
        commands.record(
            arguments.directory,
            arguments.suite or "cases",
            [seed for part in arguments.record for seed in part],
            arguments.kyverno,
            crds,
        )
        return 0
    if arguments.shrink:
        commands.shrink_cases(arguments.directory, arguments.only, arguments.shrink, arguments.kyverno, crds)
        return 0
    counts = collections.Counter[str]()
    for suite in [arguments.suite] if arguments.suite else commands.SUITES:
        if not (arguments.stop and counts["failed"]):
            counts += commands.replay(arguments.directory, suite, arguments.only, arguments.stop, arguments.ours)
    return closing.finish(counts["passed"], counts["failed"])


if __name__ == "__main__":
    sys.exit(main())
