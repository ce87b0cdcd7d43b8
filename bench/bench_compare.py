#!/usr/bin/env python3
"""Webhook CPU per request and controller memory of one executable, as multiples of another's, measured in turns in one run."""
import argparse
import contextlib
import importlib
import pathlib
import statistics
import sys
from collections.abc import Iterator
from typing import Any

import bench_controllers

# Code without type annotations.
bench_serve, stage = (importlib.import_module(name) for name in ("bench_serve", "stage"))
SETS = [one for one in bench_serve.SETS if one[2] in (None, "vpol 16", "vap 16", "classic 16", "deny 16")]
Row = tuple[str, list[float], list[float]]  # what was measured, and the samples of the old and the new executable


def in_turns(rounds: int) -> list[int]:
    """0 is the old executable and 1 the new one. Neither always goes first."""
    return [side for number in range(rounds) for side in ((1, 0) if number % 2 else (0, 1))]


def webhook_cpu(binaries: list[str], work: pathlib.Path, rounds: int) -> Iterator[Row]:
    bench_serve.prepare(work, SETS)
    for name, path, made in SETS:
        samples: tuple[list[float], list[float]] = ([], [])
        with contextlib.ExitStack() as stack:
            servers = [stack.enter_context(bench_serve.serving(work, work / (made or "none").replace(" ", "-"), binary=one)) for one in binaries]
            for side in in_turns(rounds):
                port, process, _ = servers[side]
                bench_serve.load(work, port, path, process.pid, 16, 1000)  # warm-up
                samples[side].append(bench_serve.load(work, port, path, process.pid, 16, 10000)["cpu_us"])
        yield f"{name}, microseconds of CPU per request", *samples


def fill(site: Any, count: int) -> None:
    """ConfigMaps with a report each, and a tenth as many triggers with a generated object each."""
    common, objects = bench_controllers.common, bench_controllers.objects
    replica = bench_controllers.start(site)
    site.enact(bench_controllers.label_policy("team", "ConfigMap"), common.generates("made", "default", {"v": "1"}))
    for i in range(count):
        site.must_create(objects.thing("ConfigMap", f"application-settings-{i}", "default", labels={"team": "a"}, data=objects.entries(20)))
        if i % 10 == 0:
            site.must_create(common.account(f"trigger-{i}", "default"))
    bench_controllers.wait_for_silence(replica)
    common.stop(replica)


def controller_memory(binaries: list[str], count: int, rounds: int) -> Iterator[Row]:
    resident: tuple[list[float], list[float]] = ([], [])
    peak: tuple[list[float], list[float]] = ([], [])
    vars(stage)["BINARY"] = binaries[0]
    with bench_controllers.common.installed() as site:
        fill(site, count)
        for side in in_turns(rounds):
            vars(stage)["BINARY"] = binaries[side]
            replica = bench_controllers.start(site)
            resident[side].append(replica.metric("process_resident_memory_bytes") / 2**20)
            peak[side].append(replica.peak_mib())
            bench_controllers.common.stop(replica)
    yield f"controllers with {count} objects, MiB resident", *resident
    yield f"controllers with {count} objects, MiB at peak", *peak


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=pathlib.Path)
    parser.add_argument("new", type=pathlib.Path)
    parser.add_argument("--work", type=pathlib.Path, required=True)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--objects", type=int, default=2000)
    parser.add_argument("--limit", type=float, default=1.05)
    args = parser.parse_args()
    binaries, worst = [str(args.old.resolve()), str(args.new.resolve())], 0.0
    for rows in (webhook_cpu(binaries, args.work, args.rounds), controller_memory(binaries, args.objects, min(args.rounds, 3))):
        for what, old, new in rows:
            ratios = [after / before for before, after in zip(old, new, strict=True)]
            worst = max(worst, statistics.median(ratios))
            print(f"{what}: {statistics.median(old):.1f} -> {statistics.median(new):.1f}, "
                  f"{statistics.median(ratios):.3f} times (rounds: {min(ratios):.2f} to {max(ratios):.2f})", flush=True)
    return int(worst > args.limit)


if __name__ == "__main__":
    sys.exit(main())
