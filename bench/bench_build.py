#!/usr/bin/env python3
"""CPU time of a first `./dev build` of two commits. Both build at once, one job each, so that they meet the same load."""
import argparse
import concurrent.futures
import os
import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[1]


def first_build(commit: str, folder: pathlib.Path) -> float:
    """The CPU seconds of building the commit in a new directory, without ccache."""
    folder.mkdir(parents=True)
    archive = subprocess.run(["git", "-C", ROOT, "archive", commit], check=True, capture_output=True).stdout
    subprocess.run(["tar", "-x", "-C", folder], input=archive, check=True)
    with open(folder / "build.log", "w") as log:
        build = subprocess.Popen([folder / "dev", "build"], env=os.environ | {"CCACHE_DISABLE": "1", "PORTCULLIS_JOBS": "1"}, stdout=log, stderr=log)
        _, status, usage = os.wait4(build.pid, 0)
    if status != 0:
        sys.exit(f"{commit} does not build: see {folder / 'build.log'}")
    return usage.ru_utime + usage.ru_stime


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old")
    parser.add_argument("new")
    parser.add_argument("--work", type=pathlib.Path, required=True, help="a new directory; it keeps both builds")
    options = parser.parse_args()
    with concurrent.futures.ThreadPoolExecutor(2) as pool:
        old, new = pool.map(first_build, (options.old, options.new), (options.work / "old", options.work / "new"))
    print(f"{options.old}: {old:.0f} s; {options.new}: {new:.0f} s; ratio {new / old:.2f}")
    return 0


if __name__ == "__main__":
    sys.exit(main())
