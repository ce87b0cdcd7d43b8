#!/usr/bin/env python3
"""How a tenant's costly policies delay another namespace's admission requests.

  bench_tenants.py --work DIR [--check] [SCENE...]

In each scene, 200 clients send Pods to the namespace `shop`, whose policies are costly for them. Another namespace sends 200
requests a second, which a cluster-wide policy and its own ordinary one judge. Its latency is compared with that of the same
server without those clients. The scene `cheap` shows what the clients cost without a costly policy. Takes the binary that
PORTCULLIS names, and needs two cores that nothing else uses.
"""

import argparse
import json
import pathlib
import statistics
import subprocess
import sys
import time
from typing import Any

import bench_serve

Object = dict[str, Any]
CLIENTS = 200
PROBES_PER_SECOND = 200
ARGS = "object.spec.containers[0].args"
UNIQUE = f"{ARGS}.all(a, {ARGS}.exists_one(b, a == b))"


def cel_policy(name: str, namespace: str | None, expressions: list[str], failure_policy: str = "Fail") -> Object:
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}
    return {
        "apiVersion": "policies.kyverno.io/v1",
        "kind": "NamespacedValidatingPolicy" if namespace else "ValidatingPolicy",
        "metadata": {"name": name} | ({"namespace": namespace} if namespace else {}),
        "spec": {
            "validationActions": ["Deny"],
            "failurePolicy": failure_policy,
            "matchConstraints": {"resourceRules": [rule]},
            "validations": [{"expression": expression} for expression in expressions],
        },
    }


def classic_policy(key: str, rules: int) -> Object:
    """Returns a Policy whose rules evaluate the JMESPath expression `key` for each argument."""
    condition = {"key": "{{ " + key + " }}", "operator": "Equals", "value": "never"}
    loop = {"list": "request.object.spec.containers[0].args", "deny": {"conditions": {"all": [condition]}}}
    rule = {
        "match": {"any": [{"resources": {"kinds": ["Pod"]}}]},
        "validate": {"failureAction": "Enforce", "foreach": [loop]},
    }
    return {
        "apiVersion": "kyverno.io/v1",
        "kind": "Policy",
        "metadata": {"name": "costly", "namespace": "shop"},
        "spec": {"background": False, "rules": [rule | {"name": f"r{i}"} for i in range(rules)]},
    }


# Each scene has the tenant's policies, and the number of arguments of its Pod.
SCENES: dict[str, tuple[list[Object], int]] = {
    "cheap": ([cel_policy("costly", "shop", [UNIQUE])], 2),
    "short": ([cel_policy("costly", "shop", [UNIQUE])], 80),
    "medium": ([cel_policy("costly", "shop", [UNIQUE] * 20)], 120),
    "long": ([cel_policy("costly", "shop", [UNIQUE] * 60)], 350),
    "many": ([cel_policy(f"costly-{i}", "shop", [UNIQUE], "Ignore") for i in range(40)], 120),
    "denying": ([cel_policy("costly", "shop", [f"!({UNIQUE})"])], 80),
    "classic": ([classic_policy("to_upper(to_string(request.object))", 10)], 120),
}


def write_review(file: pathlib.Path, namespace: str, arguments: int) -> None:
    container = {"name": "app", "image": "example.com/app:1", "args": [f"--flag{i}" for i in range(arguments)]}
    request = {
        "uid": "1",
        "kind": {"group": "", "version": "v1", "kind": "Pod"},
        "resource": {"group": "", "version": "v1", "resource": "pods"},
        "name": "web",
        "namespace": namespace,
        "operation": "CREATE",
        "userInfo": {"username": "someone"},
        "object": {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": "web", "namespace": namespace},
            "spec": {"containers": [container]},
        },
    }
    file.write_text(json.dumps({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request}))


def probe(work: pathlib.Path, port: int, pid: int, seconds: int) -> tuple[float, int]:
    """Returns the other namespace's 99th percentile in milliseconds, and how many of its requests were not allowed."""
    count = PROBES_PER_SECOND * seconds
    result = bench_serve.load(work, port, bench_serve.OURS, pid, 64, count, PROBES_PER_SECOND, "other.json")
    allowed = result["answers"].get("allowed", {"count": 0, "p99_ms": float("inf")})
    return allowed["p99_ms"], count - allowed["count"]


def measure(scene: str, options: argparse.Namespace) -> bool:
    """Prints the scene's figures, and returns whether they meet the target."""
    work: pathlib.Path = options.work
    costly, arguments = SCENES[scene]
    no_latest = ["object.spec.containers.all(c, !c.image.endsWith(':latest'))"]
    policies = [*costly, cel_policy("wide", None, no_latest), cel_policy("ordinary", "other", [UNIQUE])]
    # The server reads its policies again after each write in their folder, so its log must lie elsewhere.
    file = work / "tenants" / "policies.yaml"
    file.parent.mkdir(exist_ok=True)
    file.write_text("\n---\n".join(map(json.dumps, policies)))
    write_review(work / "other.json", "other", 2)
    write_review(work / "shop.json", "shop", arguments)
    idle, beside, refused = [], [], 0
    for _ in range(options.rounds):
        with bench_serve.serving(work, file) as (port, server, _start):
            alone = bench_serve.load(work, port, bench_serve.OURS, server.pid, 1, 5, bodies="shop.json")
            idle.append(probe(work, port, server.pid, options.seconds)[0])
            target = f"{bench_serve.OURS}?timeout=10s"
            command = [work / "load", port, target, work / "shop.json", CLIENTS, options.rate, 10**9]
            with subprocess.Popen([*map(str, command)]) as flood:
                try:
                    time.sleep(2)  # the clients' TLS handshakes are not measured
                    p99, failures = probe(work, port, server.pid, options.seconds)
                    if flood.poll() is not None:
                        sys.exit("the tenant's clients have ended early")
                finally:
                    flood.kill()
        beside.append(p99)
        refused += failures
    ratio = statistics.median(beside) / statistics.median(idle)
    print(
        f"{scene}: the tenant's request takes {alone['cpu_us'] / 1000:.2f} ms of CPU time; the other namespace's p99 is "
        f"{statistics.median(idle):.2f} ms idle and {statistics.median(beside):.2f} ms beside it ({ratio:.1f} times); "
        f"{refused} refused",
        flush=True,
    )
    return ratio <= 2 and refused == 0


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("scenes", nargs="*", metavar="SCENE", help=f"{', '.join(SCENES)} (default: all)")
    parser.add_argument("--work", type=pathlib.Path, required=True)
    parser.add_argument("--rounds", type=int, default=3, help="the median counts")
    parser.add_argument("--seconds", type=int, default=5, help="the length of each measurement")
    parser.add_argument("--rate", type=int, default=400, help="the tenant's requests a second; 0 means without pause")
    parser.add_argument("--check", action="store_true", help="fail if a request is refused, or a ratio is above 2")
    options = parser.parse_args()
    if unknown := set(options.scenes) - set(SCENES):
        parser.error(f"unknown scenes: {', '.join(sorted(unknown))}")
    bench_serve.prepare(options.work, [])
    results = [measure(scene, options) for scene in options.scenes or SCENES]
    return int(options.check and not all(results))


if __name__ == "__main__":
    sys.exit(main())
