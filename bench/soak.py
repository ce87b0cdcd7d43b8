#!/usr/bin/env python3
"""Churns a whole cluster as a CI system would, with a new name for everything, and samples what each replica keeps.

A pipeline is a Namespace with an account, bindings, data, five policies, an exception, a Job and a Pod. Each tenth also has a CRD and
two cluster-wide policies. Besides, AdmissionReviews go straight to each replica. It prints one sample a line as JSON, and fails if a
verdict is wrong, a request fails, a generated object is missing, a replica crashes, or work is still queued at the end.
It needs docker-registry, the executable that PORTCULLIS names, and the programs of `./dev cluster`.
"""

import argparse
import concurrent.futures
import importlib
import json
import pathlib
import sys
import time

from churn import samples
from churn.load import Load, registries
from large.objects import Json

installation = importlib.import_module("framework.whole_cluster.installation")

EVERYTHING = {
    "apiGroups": ["*"],
    "resources": ["*"],
    "verbs": ["get", "list", "watch", "create", "update", "patch", "delete"],
}
VALUES = {
    "replicas": 2,
    "autoscaling": {"enabled": False},
    "kyvernoCompat": True,
    "lookUp": ["configmaps"],
    "exceptionNamespaces": ["*"],
    "allowHTTP": ["127.0.0.1"],
    "registry": {"hosts": ["127.0.0.1"]},
    "controllers": {
        **{
            name: {"enabled": True, "rules": [EVERYTHING]}
            for name in ("reports", "generate", "mutateExisting", "cleanup", "ttl")
        },
        "events": {"enabled": True},
        "nativePolicies": {"enabled": True},
        "deletionGracePeriod": "1m",
    },
    "arguments": ["--memory-limit=512MiB", "--certificate-life=9m", "--resync-interval=4m"],
}
SAMPLE_SECONDS = 30


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--minutes", type=float, default=50, help="of churn")
    parser.add_argument("--rest", type=float, default=4, help="minutes of sampling after the churn")
    parser.add_argument("--period", type=float, default=10, help="seconds between pipelines")
    parser.add_argument("--rate", type=int, default=20, help="direct reviews a second, for each replica")
    parser.add_argument("--plot", type=pathlib.Path, metavar="FILE", help="also draw the samples, as SVG")
    return parser.parse_args()


def soak(load: Load, options: argparse.Namespace) -> list[Json]:
    rows: list[Json] = []
    start = time.monotonic()
    until = start + 60 * options.minutes

    def sample() -> None:
        rows.append(
            {"seconds": round(time.monotonic() - start), "seen": dict(load.seen), "figures": samples.take(load.cluster)}
        )
        print(json.dumps(rows[-1]), flush=True)

    with concurrent.futures.ThreadPoolExecutor() as pool:
        sample()
        work = [pool.submit(load.send_reviews, pod.address, until, options.rate) for pod in load.cluster.replicas()]
        work.append(pool.submit(load.run_pipelines, until, options.period))
        while concurrent.futures.wait(work, SAMPLE_SECONDS).not_done:
            sample()
        for one in work:
            one.result()
    for _ in range(round(60 * options.rest / SAMPLE_SECONDS)):
        time.sleep(SAMPLE_SECONDS)
        sample()
    return rows


def main() -> None:
    options = parse_options()
    installation.isolate()
    with (
        installation.whole_cluster() as cluster,
        registries.running_registry() as registry,
        registries.Front(registry) as front,
    ):
        values = cluster.work / "soak-values.json"
        values.write_text(json.dumps(VALUES))
        cluster.install(f"--values={values}")
        load = Load(cluster, front)
        rows = soak(load, options)
        if options.plot:
            options.plot.write_text("\n".join(samples.plot(rows)))
        cluster.require("empty queues", lambda: not any(samples.take(cluster)["Queued"]))
        if load.faults or cluster.crashes():
            sys.exit(f"faults: {dict(load.faults)}; crashes: {cluster.crashes()}")


if __name__ == "__main__":
    main()
