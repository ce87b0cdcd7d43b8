#!/usr/bin/env python3
"""Peak memory and CPU time of `portcullis migrate plan` beside `scan`: bench_migrate.py [POLICIES [OBJECTS]]

Takes the binary that PORTCULLIS names, and the API server of `./dev e2e`. Each policy applies to one of twenty namespaces,
one in ten mutates, and every object has a report with the results of its policies.
"""

import importlib
import json
import pathlib
import subprocess
import sys
from typing import Any

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "tests/e2e"))
# These modules are test code without type annotations, so they are imported dynamically.
stage, kyverno, objects = (
    importlib.import_module(name) for name in ("stage", "framework.plans.kyverno", "framework.objects")
)
NAMESPACES = 20
Document = dict[str, Any]


def make_policy(number: int) -> tuple[Document, Document | None]:
    """Return a policy that every object passes, and its result in a report, or None for a mutating policy."""
    name, namespace = f"policy-{number}", f"team-{number % NAMESPACES}"
    match, turn = {"namespaces": [namespace]}, number // NAMESPACES
    if turn % 10 == 9:
        return objects.classic(
            name, match=match, mutate={"patchStrategicMerge": {"metadata": {"labels": {"team": "a"}}}}
        ), None
    result = {
        "policy": name,
        "result": "pass",
        "scored": True,
        "timestamp": {"seconds": 1, "nanos": 0},
        "properties": {"process": "background scan"},
    }
    if turn % 2:
        policy = objects.classic(
            name, {"pattern": {"metadata": {"labels": {"team": "?*"}}}}, match=match, spec={"background": True}
        )
        return policy, result | {"source": "kyverno", "rule": "r", "message": "validation rule 'r' passed."}
    selector = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}}}
    policy = objects.validating(name, "'team' in object.metadata.?labels.orValue({})", match=selector)
    return policy, result | {"source": "KyvernoValidatingPolicy", "message": "success"}


def fill(site: Any, policies: int, count: int) -> int:
    """Create the policies, objects and reports, and return the number of results."""
    site.install(kyverno.Kyverno())
    results: list[list[Document]] = [[] for _ in range(NAMESPACES)]
    for i in range(NAMESPACES):
        site.cluster.namespace(f"team-{i}")
    for i in range(policies):
        policy, result = make_policy(i)
        site.put(policy)
        results[i % NAMESPACES] += [result] if result else []
    for i in range(count):
        stored = site.cluster.create(
            stage.config_map(f"map-{i}", f"team-{i % NAMESPACES}", {"team": "a"}, key="value"), dry=False
        ).document["metadata"]
        scope = {"apiVersion": "v1", "kind": "ConfigMap"} | {key: stored[key] for key in ("name", "namespace", "uid")}
        site.cluster.must_create(
            objects.thing(
                "PolicyReport",
                stored["uid"],
                stored["namespace"],
                "wgpolicyk8s.io/v1alpha2",
                scope=scope,
                results=results[i % NAMESPACES],
            )
        )
    return sum(len(results[i % NAMESPACES]) for i in range(count))


def measure(site: Any, *words: str) -> tuple[float, str]:
    usage = site.cluster.folder / "usage"
    done = subprocess.run(
        ["/usr/bin/time", "-qf", "%M %U %S %e", "-o", usage, stage.BINARY, *words],
        env=site.kubectl.environment,
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode != 0:
        sys.exit(f"unexpected result: {done.stdout[-500:]}{done.stderr[-500:]}")
    memory, user, system, elapsed = map(float, usage.read_text().split())
    progress = done.stderr.count("so far")
    print(
        f"{' '.join(words)}: {memory / 1024:.1f} MiB, {user + system:.2f} s CPU, {progress} lines of progress in {elapsed:.0f} s",
        flush=True,
    )
    return user + system, done.stdout


def main() -> None:
    policies, count = map(int, [*sys.argv[1:], *["500", "20000"][len(sys.argv) - 1 :]])
    with stage.api_server() as cluster:
        site = kyverno.Site(cluster)
        expected = fill(site, policies, count)
        scan, _ = measure(site, "scan")
        plan, output = measure(site, "migrate", "plan", "-o", "json")
        if json.loads(output)["summary"]["equal"] != expected:
            sys.exit(f"expected {expected} equal results: {output[-500:]}")
        print(
            f"{policies} policies, {count} objects, {expected} results: the plan takes {plan / scan:.2f} times the CPU of scan"
        )


if __name__ == "__main__":
    main()
