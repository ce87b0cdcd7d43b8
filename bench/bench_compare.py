#!/usr/bin/env python3
"""Webhook CPU per request and controller memory of one executable, as multiples of another's, measured in turns in one run.

With --kyverno-compat: the CPU and memory of the webhook with that flag, in a real API server with one namespace and with 1,000.
"""
import argparse
import contextlib
import importlib
import json
import os
import pathlib
import shutil
import statistics
import sys
from collections.abc import Iterator
from typing import Any

import bench_controllers

# Code without type annotations.
bench_serve, stage, operators = (importlib.import_module(name) for name in ("bench_serve", "stage", "operators"))
SETS = [one for one in bench_serve.SETS if one[2] in (None, "vpol 16", "vap 16", "classic 16", "deny 16")]
TURNS = 5  # of each executable in a round
Samples = tuple[list[float], list[float]]  # of the old and the new executable
Row = tuple[str, list[float], list[float]]  # what was measured, and those samples


def uncached_copy(executable: pathlib.Path, directory: pathlib.Path) -> str:
    """How much of an executable becomes resident depends on how it got into the page cache. A copy starts as on a new node."""
    directory.mkdir(parents=True, exist_ok=True)
    with open(shutil.copy(executable, directory.resolve() / "portcullis"), "rb") as copy:
        os.fsync(copy)
        os.posix_fadvise(copy.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        return str(copy.name)


def in_turns(rounds: int) -> list[int]:
    """0 is the old executable and 1 the new one. Neither always goes first."""
    return [side for number in range(rounds) for side in ((1, 0) if number % 2 else (0, 1))]


def webhook_cost(binaries: list[str], folder: pathlib.Path, path: str, rounds: int, bodies: str = "reviews.jsonl") -> tuple[Samples, Samples]:
    """Microseconds of CPU per request, and the MiB that are resident after a scrape. Short turns share the load of the machine evenly."""
    cpu: Samples = ([], [])
    memory: Samples = ([], [])
    work = folder.parent
    for _ in range(rounds):
        # Each round has new processes, because their layout in memory alone moves the ratio by up to a tenth.
        with contextlib.ExitStack() as stack:
            servers = [stack.enter_context(bench_serve.serving(work, folder, binary=one)) for one in binaries]
            for port, process, _ in servers:
                bench_serve.load(work, port, path, process.pid, 16, 2000, bodies=bodies)  # warm-up
            for side in in_turns(TURNS):
                port, process, _ = servers[side]
                cpu[side].append(bench_serve.load(work, port, path, process.pid, 16, 2000, bodies=bodies)["cpu_us"])
            for side, (port, process, _) in enumerate(servers):
                bench_serve.get(port, "/metrics").read()
                bench_serve.get(port, "/readyz").read()
                memory[side].append(bench_serve.megabytes(process.pid))
    return cpu, memory


def folder_of(work: pathlib.Path, made: str | None) -> pathlib.Path:
    return work / (made or "none").replace(" ", "-")


def webhook_cpu(binaries: list[str], work: pathlib.Path, rounds: int) -> Iterator[Row]:
    bench_serve.prepare(work, SETS)
    for name, path, made in SETS:
        yield f"{name}, microseconds of CPU per request", *webhook_cost(binaries, folder_of(work, made), path, rounds)[0]


def spread_reviews(work: pathlib.Path, namespaces: list[str]) -> str:
    """The name of a file with requests for each of these namespaces."""
    lines = (work / "reviews.jsonl").read_text().splitlines()
    with open(work / "spread.jsonl", "w") as out:
        for i in range(max(len(lines), len(namespaces))):
            review = json.loads(lines[i % len(lines)])
            review["request"]["namespace"] = review["request"]["object"]["metadata"]["namespace"] = namespaces[i % len(namespaces)]
            print(json.dumps(review), file=out)
    return "spread.jsonl"


def write_tenant_policies(work: pathlib.Path, namespaces: list[str]) -> None:
    shutil.copytree(folder_of(work, "classic 16"), work / "tenants", dirs_exist_ok=True)
    named = {"pattern": {"metadata": {"name": "?*"}}}
    policies = [bench_controllers.objects.classic(f"of-{name}", named, name, {"kinds": ["Pod", "Deployment"]}) for name in namespaces]
    (work / "tenants/tenants.yaml").write_text("\n---\n".join(map(json.dumps, policies)))


def compat_cost(binaries: list[str], work: pathlib.Path, rounds: int) -> Iterator[Row]:
    sets = [one for one in SETS if one[2] in ("vpol 16", "classic 16")]
    bench_serve.prepare(work, sets)
    namespaces = [f"team-{i}" for i in range(1000)]
    write_tenant_policies(work, namespaces)
    with stage.api_server() as cluster:
        bench_serve.OPTIONS.extend(["--kyverno-compat", f"--kubeconfig={operators.Kubectl(cluster).config}"])
        for count, measured in ((1, sets), (1000, [*sets, ("16 ClusterPolicies and a Policy in each", bench_serve.CLASSIC, "tenants")])):
            for namespace in namespaces[:count]:
                cluster.namespace(namespace)
            bodies = spread_reviews(work, namespaces[:count])
            for name, path, made in measured:
                cpu, memory = webhook_cost(binaries, folder_of(work, made), path, rounds, bodies)
                yield f"namespaces: {count}, {name}, microseconds of CPU per request", *cpu
                yield f"namespaces: {count}, {name}, MiB resident", *memory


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
    resident: Samples = ([], [])
    peak: Samples = ([], [])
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
    parser.add_argument("--kyverno-compat", action="store_true")
    args = parser.parse_args()
    binaries, worst = [uncached_copy(args.old, args.work / "old"), uncached_copy(args.new, args.work / "new")], 0.0
    parts = [webhook_cpu(binaries, args.work, args.rounds), controller_memory(binaries, args.objects, min(args.rounds, 3))]
    for rows in [compat_cost(binaries, args.work, args.rounds)] if args.kyverno_compat else parts:
        for what, old, new in rows:
            ratios = [after / before for before, after in zip(old, new, strict=True)]
            worst = max(worst, statistics.median(ratios))
            print(f"{what}: {statistics.median(old):.1f} -> {statistics.median(new):.1f}, "
                  f"{statistics.median(ratios):.3f} times (samples: {min(ratios):.2f} to {max(ratios):.2f})", flush=True)
    return int(worst > args.limit)


if __name__ == "__main__":
    sys.exit(main())
