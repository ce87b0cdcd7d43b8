#!/usr/bin/env python3
"""How does the cost of reading a GitOps repository grow with its size?

  bench_repository.py PORTCULLIS [OTHER] [--apps N]

Prints the CPU time of each command for N and for ten times as many apps, and their ratio; exits 1 above 13. With OTHER,
it also prints the median ratio to that executable on the smaller repository. Each app has a base, an overlay and a Flux
Kustomization with variables. All share a component and a parent release. For every fifth app there is also a chart.

`--render` needs helm and kubectl, and is measured with a full cache. The last line compares it with Helm and Kustomize
alone, on the smaller repository; the script exits 1 above 0.3. `--only-tools` measures nothing else.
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
MOST_OF_TOOLS = 0.3
ROUNDS = 9
TOOL_ROUNDS = 3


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
    for name in (f"chart{number}" for number in range(0, apps, 5)):
        files[f"charts/{name}/Chart.yaml"] = {"apiVersion": "v2", "name": name, "version": "1.0.0"}
        files[f"charts/{name}/values.yaml"] = {"tag": "1"}
        files[f"charts/{name}/templates/pod.yaml"] = {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": "{{ .Release.Name }}"},
            "spec": {"containers": [{"name": "app", "image": "app:{{ .Values.tag }}"}]},
        }
    for path, document in files.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(json.dumps(document, indent=1))
    subprocess.run(["git", "init", "-q"], cwd=root, check=True)


def seconds(command: list[str], root: pathlib.Path) -> float:
    """Return the CPU time of a command, including that of the programs that it starts."""
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    environment = {**os.environ, "PORTCULLIS_CACHE_DIR": f"{root}.cache", "KUBECONFIG": os.devnull}
    subprocess.run(command, cwd=root, env=environment, capture_output=True, check=True)
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def cpu(words: list[str], runs: list[tuple[str, pathlib.Path]]) -> list[list[float]]:
    """Return the CPU times of each round. The runs alternate, so that their ratios hold on a loaded machine."""
    rounds = [[seconds([os.path.abspath(binary), *words], root) for binary, root in runs] for _ in range(ROUNDS + 1)]
    return rounds[1:]  # the first round fills the cache


def share_of_tools(binary: str, root: pathlib.Path) -> float:
    """Return the time of a warm `apply --render`, divided by that of rendering each chart and overlay once."""
    ours = [os.path.abspath(binary), *COMMANDS[-1]]
    tools = [["helm", "template", str(chart)] for chart in root.glob("charts/*")]
    tools += [["kubectl", "kustomize", str(overlay)] for overlay in root.glob("apps/*/prod")]
    seconds(ours, root)
    return statistics.median(seconds(ours, root) / sum(seconds(one, root) for one in tools) for _ in range(TOOL_ROUNDS))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary")
    parser.add_argument("other", nargs="?")
    parser.add_argument("--apps", type=int, default=200)
    part = parser.add_mutually_exclusive_group()
    part.add_argument("--no-render", action="store_true")
    part.add_argument("--only-tools", action="store_true")
    args = parser.parse_args()
    commands = COMMANDS[:-1] if args.no_render else COMMANDS
    worst = share = 0.0
    with tempfile.TemporaryDirectory() as directory:
        small, large = pathlib.Path(directory, "small"), pathlib.Path(directory, "large")
        generate(small, args.apps)
        generate(large, args.apps * 10)
        for words in [] if args.only_tools else commands:
            rounds = cpu(words, [(args.binary, small), (args.binary, large)] + [(args.other, small)] * bool(args.other))
            first, second = (statistics.median(times[i] for times in rounds) for i in (0, 1))
            growth = statistics.median(times[1] / times[0] for times in rounds)
            worst = max(worst, growth)
            beside = (
                f"  {statistics.median(times[0] / times[2] for times in rounds):.2f} of the other" if args.other else ""
            )
            print(f"{' '.join(words):40} {first:7.3f} s {second:7.3f} s {growth:5.1f} times{beside}", flush=True)
        if not args.no_render:
            share = share_of_tools(args.binary, small)
            print(f"a warm --render takes {share:.2f} of the time of Helm and Kustomize alone")
    return int(worst > MOST_GROWTH or share > MOST_OF_TOOLS)


sys.exit(main())
