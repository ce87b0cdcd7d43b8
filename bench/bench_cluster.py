#!/usr/bin/env python3
"""`portcullis serve` with a real API server: latency beside a slow evaluation, and memory in a large cluster.

  bench_cluster.py [latency] [memory]

Takes the binary that PORTCULLIS names, and the API server of `./dev e2e`.
"""

import concurrent.futures
import importlib
import pathlib
import statistics
import sys
import time
from collections.abc import Callable
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests/e2e"))
# These modules are test code without type annotations, so they are imported dynamically.
installation, objects, bounded = (
    importlib.import_module(name) for name in ("framework.installation", "framework.objects", "admission.cases.bounded")
)
waiting: Any = importlib.import_module("waiting")


def milliseconds(call: Callable[[], object]) -> float:
    begin = time.perf_counter()
    call()
    return 1000 * (time.perf_counter() - begin)


def latency(site: Any) -> None:
    replica = site.replica()
    named = [{"name": "slow", "expression": "object.metadata.name == 'slow'"}]
    site.enact(
        *(objects.slow(f"slow-{i}", 200, matchConditions=named) for i in range(2)),
        objects.validating("quick", objects.NOT_BAD),
    )

    def review(name: str) -> None:
        answer = replica.review(
            objects.thing("ConfigMap", name, "default"), "configmaps", "/admit/validate?timeout=30s"
        )
        if answer != "allowed":
            raise RuntimeError(answer)

    def measure(what: str, is_over: Callable[[], bool]) -> None:
        samples: list[tuple[float, float]] = []
        while len(samples) < 300 or not is_over():
            samples.append((milliseconds(replica.ready), milliseconds(lambda: review("quick"))))
        probes, requests = (statistics.quantiles(column, n=100)[98] for column in zip(*samples, strict=True))
        print(
            f"{what}: p99 of {len(samples)} probes {probes:.1f} ms, of quick requests {requests:.1f} ms, each with a TLS handshake"
        )

    measure("idle", lambda: True)
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        slow = [pool.submit(milliseconds, lambda: review("slow")) for _ in range(5)]
        measure("beside slow evaluations", slow[-1].done)
    print(f"a slow evaluation took {statistics.median(one.result() for one in slow) / 1000:.1f} s")
    site.reset()


def memory(site: Any) -> None:
    for i in range(2000):
        site.namespace(f"team-{i}", team=f"team-{i}")
    for i in range(5000):
        binding = objects.binding(f"member-{i}", "edit", {"kind": "User", "name": f"user-{i}"}) | {
            "kind": "RoleBinding"
        }
        binding["metadata"]["namespace"] = f"team-{i % 2000}"
        site.put(binding)
    site.put(*map(bounded.large_crd, range(400)))
    site.put(*(objects.validating(f"cel-{i}", objects.NOT_BAD) for i in range(50)))
    site.put(
        *(
            objects.classic(
                f"classic-{i}", {"pattern": {"metadata": {"labels": {"team": "?*"}}}}, match={"kinds": ["Pod"]}
            )
            for i in range(49)
        )
    )
    waiting.SECONDS = 300  # the first list of the CRDs is 70 MB
    replica = site.replica()
    site.enact(objects.validating("last", objects.NOT_BAD))
    resident = replica.metric("process_resident_memory_bytes") / 2**20
    print(
        f"400 CRDs of 170 kB, 2,000 Namespaces, 5,000 RoleBindings, 100 policies: {resident:.0f} MiB resident, {replica.peak_mib():.0f} MiB at peak"
    )


def main() -> None:
    benchmarks = {"latency": latency, "memory": memory}
    if not set(sys.argv[1:]) <= benchmarks.keys():
        sys.exit(__doc__)
    with installation.installed() as site:
        for name, benchmark in benchmarks.items():
            if name in (sys.argv[1:] or benchmarks):
                benchmark(site)


if __name__ == "__main__":
    main()
