#!/usr/bin/env python3
"""What admission costs a cluster: the webhook calls for one dry-run Pod creation, and the CPU time of API server and engine.

  bench_admission.py library LIBRARY [--other EXECUTABLE] [--kyverno DIR --kyverno-crds DIR]
  bench_admission.py native

`library` takes mixes of Kyverno's policy library. `native` runs the same checks as ClusterPolicies in the webhook and as
ValidatingAdmissionPolicies. Takes the binary that PORTCULLIS names, and the API server of `./dev e2e`. The settings take turns, and the median counts.
"""

import argparse
import importlib
import json
import pathlib
import re
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

import yaml

BENCH = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(BENCH.parent / "tests/e2e"))
parity, isolation = (
    importlib.import_module(name) for name in ("admission.parity.cluster", "framework.whole_cluster.isolation")
)

Object = dict[str, Any]
REQUESTS = 200
STANDARDS = ("pod-security/baseline/*", "pod-security/restricted/*")
VALIDATIONS = (
    *STANDARDS,
    *(
        f"best-practices-vpol/{name}"
        for name in ("disallow-latest-tag", "require-drop-all", "require-labels", "require-ro-rootfs")
    ),
)
MUTATIONS = (
    *(
        f"other/{name}"
        for name in (
            "add-default-resources",
            "add-ndots",
            "add-tolerations",
            "always-pull-images",
            "disable-service-discovery",
        )
    ),
    *(f"other-mpol/{name}" for name in ("add-labels", "add-nodeSelector", "mitigate-log4shell")),
)
MIXES = {
    "one validation": ("pod-security/baseline/disallow-host-namespaces",),
    "one mutation": ("other-mpol/add-labels",),
    "validations": VALIDATIONS,
    "validations and mutations": VALIDATIONS + MUTATIONS,
    # Kyverno 1.20 runs only CEL policies.
    "CEL validations and mutations": (
        "pod-security-vpol/*/*",
        *(pattern for pattern in VALIDATIONS + MUTATIONS if "pol/" in pattern),
    ),
}
SECURITY = {
    "runAsNonRoot": True,
    "allowPrivilegeEscalation": False,
    "readOnlyRootFilesystem": True,
    "capabilities": {"drop": ["ALL"]},
    "seccompProfile": {"type": "RuntimeDefault"},
}
POD: Object = {
    "apiVersion": "v1",
    "kind": "Pod",
    "metadata": {"name": "web", "namespace": "shop", "labels": {"app.kubernetes.io/name": "web"}},
    "spec": {
        "containers": [
            {
                "name": name,
                "image": f"registry.example.com/{name}:1.2",
                "securityContext": SECURITY,
                "ports": [{"containerPort": port}],
                "env": [{"name": f"SETTING_{i}", "value": "value"} for i in range(8)],
            }
            for name, port in (("web", 8080), ("proxy", 8443))
        ]
    },
}
FORBIDDEN = POD | {
    "spec": {
        "hostNetwork": True,
        "containers": [{"name": "a", "image": "a:latest", "securityContext": {"privileged": True}}],
    }
}


def from_library(library: pathlib.Path, patterns: tuple[str, ...]) -> list[Object]:
    """Load the matching policies of the library. Those of the baseline standard are set to Enforce."""
    found = []
    for folder in sorted(folder for pattern in patterns for folder in library.glob(pattern) if folder.is_dir()):
        for policy in yaml.safe_load_all((folder / f"{folder.name}.yaml").read_text()):
            if "baseline" in folder.parts and policy["kind"] == "ClusterPolicy":
                policy["spec"]["validationFailureAction"] = "Enforce"
            elif "baseline" in folder.parts:
                policy["spec"]["validationActions"] = ["Deny"]
            found.append(policy)
    return found


def generated(script: str, *options: object) -> list[Object]:
    with tempfile.TemporaryDirectory() as folder:
        out = pathlib.Path(folder, "out")
        subprocess.run(
            [sys.executable, BENCH / script, *map(str, options), "--out", out], check=True, capture_output=True
        )
        if out.is_file():
            return [json.loads(line) for line in out.read_text().splitlines()]
        return [o for file in sorted(out.iterdir()) for o in yaml.safe_load_all(file.read_text()) if o]


def calls(cluster: Any) -> int:
    cluster.local.connection.request("GET", "/metrics", headers={"Authorization": "Bearer admin"})
    text = cluster.local.connection.getresponse().read().decode()
    return sum(
        map(
            int,
            re.findall(r"^apiserver_admission_webhook_admission_duration_seconds_count\S* (\d+)$", text, re.MULTILINE),
        )
    )


def cpu_seconds(cluster: Any, name: str) -> float:
    tasks = (
        pathlib.Path(f"/proc/{cluster.running[name].pid}/task").glob("*/schedstat") if name in cluster.running else []
    )
    return sum(int(task.read_text().split()[0]) for task in tasks) / 1e9


def measure(cluster: Any, engine: str, policies: list[Object], pod: Object) -> list[list[float]]:
    """Return, for each of three batches, the webhook calls and the API server's and engine's CPU ms per request."""

    def is_admitted(o: Object) -> bool:
        return bool(cluster.create(o, "?dryRun=All").code == 201)

    def is_any_in_force() -> bool:
        answer = cluster.create(FORBIDDEN, "?dryRun=All")
        return bool(answer.code != 201 or answer.body["metadata"]["labels"] != FORBIDDEN["metadata"]["labels"])

    def creates(policy: Object) -> Callable[[], bool]:
        return lambda: cluster.create(policy).code == 201

    for policy in policies:
        cluster.wait(policy["metadata"]["name"], creates(policy), 60)
    cluster.wait("enforcement", lambda: is_any_in_force() == bool(policies))
    time.sleep(8)  # Wait for the last policies, their status and their type checks.
    batches = []
    for _ in range(4):
        first_call, before = calls(cluster), [cpu_seconds(cluster, name) for name in ("apiserver", engine)]
        if not all(is_admitted(pod) for _ in range(REQUESTS)):
            sys.exit(f"a valid Pod was not admitted: {cluster.create(pod, '?dryRun=All').body}")
        spent = [
            1000 * (cpu_seconds(cluster, name) - old) / REQUESTS for name, old in zip(("apiserver", engine), before)
        ]
        batches.append([(calls(cluster) - first_call) / REQUESTS, *spent])
    for policy in policies:
        cluster.call("DELETE", parity.path_of(policy))
    cluster.wait("the end of enforcement", lambda: not is_any_in_force())
    return batches[1:]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", choices=("library", "native"))
    parser.add_argument("library", nargs="?", type=pathlib.Path)
    parser.add_argument("--other", type=pathlib.Path, help="another build of Portcullis")
    parser.add_argument("--kyverno", type=pathlib.Path, help="a directory with Kyverno's executables")
    parser.add_argument("--kyverno-crds", type=pathlib.Path)
    parser.add_argument("--mix", choices=MIXES, action="append")
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    if options.what == "library" and not options.library:
        parser.error("LIBRARY is missing")
    isolation.isolate()
    engines = {"Portcullis": parity.PORTCULLIS}
    if options.other:
        engines["the other build"] = parity.Engine("portcullis", options.other.absolute())
    if options.kyverno:
        engines["Kyverno"] = parity.kyverno_in(options.kyverno)
    if options.what == "library":
        pod, settings = POD, {name: from_library(options.library, MIXES[name]) for name in options.mix or MIXES}
    else:
        pod = next(o for o in generated("gen_resources.py", "--count", 20, "--good", "--json") if o["kind"] == "Pod")
        pod["metadata"]["namespace"] = "shop"
        settings = {
            f"{count} {where}": generated(
                "gen_policies.py", "--lang", language, "--count", count, "--action", "Enforce"
            )
            for count in (10, 50)
            for language, where in (("vap", "native"), ("classic", "in the webhook"))
        }
    results: dict[str, list[list[float]]] = {}
    with parity.new_cluster(options.kyverno_crds) as cluster:
        cluster.create(parity.thing("Namespace", "shop"))
        for _ in range(options.rounds):
            results.setdefault("no policy", []).extend(measure(cluster, "", [], pod))
            for label, engine in engines.items():
                with cluster.engine(engine):
                    for name, policies in settings.items():
                        results.setdefault(f"{label}, {name}", []).extend(measure(cluster, engine.name, policies, pod))
    floor = statistics.median(row[1] for row in results["no policy"])
    for name, rows in results.items():
        count, server, own = (statistics.median(column) for column in zip(*rows))
        print(
            f"{name}: {count:.1f} calls, API server {server:.2f} ms, engine {own:.2f} ms, {(server + own) / floor:.2f} times no policy"
        )


if __name__ == "__main__":
    main()
