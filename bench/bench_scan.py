#!/usr/bin/env python3
"""Peak memory and CPU time of `portcullis scan` as a cluster grows: bench_scan.py [POD_COUNT...]

Takes the binary that PORTCULLIS names, and the API server of `./dev e2e`. Every Pod fails one check.
"""

import importlib
import pathlib
import subprocess
import sys
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests/e2e"))
# These modules are test code without type annotations, so they are imported dynamically.
stage, operators = (importlib.import_module(name) for name in ("stage", "operators"))
NAMESPACES = 20


def measure(cluster: Any, config: pathlib.Path, count: int, output: str) -> None:
    usage = cluster.folder / "usage"
    scan = [
        stage.BINARY,
        "scan",
        "--pss=baseline",
        f"--kubeconfig={config}",
        "-o",
        f"{output}={cluster.folder}/{count}.{output}",
    ]
    done = subprocess.run(
        ["/usr/bin/time", "-qf", "%M %U %S", "-o", usage, *scan], capture_output=True, text=True, check=False
    )
    if done.returncode != 1 or f"fail: {count}," not in done.stdout:
        sys.exit(f"unexpected result: {done.stdout[-500:]}{done.stderr[-500:]}")
    memory, user, system = map(float, usage.read_text().split())
    print(f"{count} Pods, {output}: {memory / 1024:.1f} MiB, {user + system:.2f} s CPU", flush=True)


def main() -> None:
    with stage.api_server() as cluster:
        config = operators.Kubectl(cluster).config
        for i in range(NAMESPACES):
            cluster.namespace(f"team-{i}")
        created = 0
        for count in sorted(map(int, sys.argv[1:])) or [2000, 20000]:
            for i in range(created, count):
                metadata = {"name": f"pod-{i}", "namespace": f"team-{i % NAMESPACES}"}
                spec = {"hostPID": True, "containers": [{"name": "app", "image": "app:1"}]}
                cluster.must_create({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})
            created = count
            for output in ("text", "json", "report", "html"):
                measure(cluster, config, count, output)


if __name__ == "__main__":
    main()
