#!/usr/bin/env python3
"""How does the cost of reading a GitOps repository grow with its size?

  bench_repository.py PORTCULLIS [OTHER] [--apps N]

Prints the CPU time of each command for N and for ten times as many apps, and their ratio; exits 1 above 13. With OTHER,
it also prints the median ratio to that executable on the smaller repository. Each app has a base, an overlay and a Flux
Kustomization with variables. All share a component and a parent release. `--render` needs kubectl, and is measured
with a full cache, because Kustomize's own time would hide ours.
"""

import argparse
import json
import os
import pathlib
import resource
import statistics
import subprocess
import sys
import tempfile

APPLY = ["apply", "--pss", "baseline", "-r"]
COMMANDS = [[*APPLY, "."], [*APPLY, "apps"], ["validate", "."], [*APPLY, ".", "--render"]]
MOST_GROWTH = 13
ROUNDS = 9


def release(name: str, path: str, **spec: object) -> object:
    source = {"kind": "GitRepository", "name": "home"}
    return {
        "apiVersion": "kustomize.toolkit.fluxcd.io/v1",
        "kind": "Kustomization",
        "metadata": {"name": name, "namespace": "flux-system"},
        "spec": {"path": path, "sourceRef": source, "postBuild": {"substitute": {"TAG": "1"}}, **spec},
    }


def generate(root: pathlib.Path, apps: int) -> None:
    label = {
        "target": {"kind": "Pod"},
        "patch": json.dumps([{"op": "add", "path": "/metadata/labels", "value": {"team": "shop"}}]),
    }
    files = {
        "root.yaml": release("root", "./cluster"),
        "shared/kustomization.yaml": {
            "apiVersion": "kustomize.config.k8s.io/v1alpha1",
            "kind": "Component",
            "patches": [label],
        },
    }
    for name in (f"app{number}" for number in range(apps)):
        # The overlay supplies the missing image.
        containers = [{"name": "app", "image": "app:${TAG}"}, {"name": "side"}]
        image = [{"op": "add", "path": "/spec/containers/1/image", "value": "side:1"}]
        files[f"apps/{name}/base/pod.yaml"] = {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": name},
            "spec": {"containers": containers},
        }
        files[f"apps/{name}/base/kustomization.yaml"] = {"resources": ["pod.yaml"]}
        files[f"apps/{name}/prod/image.yaml"] = image
        files[f"apps/{name}/prod/kustomization.yaml"] = {
            "namespace": name,
            "resources": ["../base"],
            "components": ["../../../shared"],
            "patches": [{"target": {"kind": "Pod"}, "path": "image.yaml"}],
        }
        files[f"cluster/{name}.yaml"] = release(name, f"./apps/{name}/prod")
    for path, document in files.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(json.dumps(document, indent=1))
    subprocess.run(["git", "init", "-q"], cwd=root, check=True)


def cpu(words: list[str], runs: list[tuple[str, pathlib.Path]]) -> list[list[float]]:
    """The times of each round. In a round the runs take turns, so that their ratios hold on a loaded machine."""

    def once(binary: str, root: pathlib.Path) -> float:
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        subprocess.run(
            [os.path.abspath(binary), *words],
            cwd=root,
            env={**os.environ, "PORTCULLIS_CACHE_DIR": f"{root}.cache"},
            capture_output=True,
            check=True,
        )
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before

    return [[once(*run) for run in runs] for _ in range(ROUNDS + 1)][1:]  # the first round fills the cache


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary")
    parser.add_argument("other", nargs="?")
    parser.add_argument("--apps", type=int, default=200)
    parser.add_argument("--no-render", action="store_true")
    args = parser.parse_args()
    worst = 0.0
    with tempfile.TemporaryDirectory() as directory:
        small, large = pathlib.Path(directory, "small"), pathlib.Path(directory, "large")
        generate(small, args.apps)
        generate(large, args.apps * 10)
        for words in COMMANDS[:-1] if args.no_render else COMMANDS:
            rounds = cpu(words, [(args.binary, small), (args.binary, large)] + [(args.other, small)] * bool(args.other))
            first, second = (statistics.median(times[i] for times in rounds) for i in (0, 1))
            growth = statistics.median(times[1] / times[0] for times in rounds)
            worst = max(worst, growth)
            beside = (
                f"  {statistics.median(times[0] / times[2] for times in rounds):.2f} of the other" if args.other else ""
            )
            print(f"{' '.join(words):40} {first:7.3f} s {second:7.3f} s {growth:5.1f} times{beside}", flush=True)
    return int(worst > MOST_GROWTH)


sys.exit(main())
