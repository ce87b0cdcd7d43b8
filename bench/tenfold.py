#!/usr/bin/env python3
"""Time each command at an ordinary size, and with ten times the objects, policies, exceptions or findings.

  tenfold.py [--seed N] [--runs N] [--keep DIR] [PATTERN...]

Takes the binary that PORTCULLIS names. Each line has a command, a policy language, what grows, both CPU times and their
ratio. A PATTERN is a regular expression that selects lines. The exit status is 1 if a ratio is above 12.
"""

import argparse
import copy
import dataclasses
import json
import os
import pathlib
import random
import re
import subprocess
import sys
import tempfile
from typing import Any
from unittest import mock

import gen_policies
import gen_resources
import time_cli

BINARY = os.path.abspath(os.environ.get("PORTCULLIS", "build/release/bin/portcullis"))
LARGEST_RATIO = 12
Document = dict[str, Any]


@dataclasses.dataclass(frozen=True)
class Size:
    objects: int = 100
    failing: int = sys.maxsize  # the objects after so many comply with every policy
    policies: int = 10
    exceptions: int = 0
    mutations: int = 1
    containers: int = 1  # the number of copies of each container, and so of its findings


# Each entry has the ordinary size, and the size with ten times as much.
GROWTH = {
    "objects": (Size(), Size(objects=1000)),
    "policies": (Size(objects=40, policies=20), Size(objects=40, policies=200)),
    "policies+mutations": (Size(objects=40, policies=20, mutations=2), Size(objects=40, policies=200, mutations=20)),
    "exceptions": (Size(exceptions=400), Size(exceptions=4000)),
    "objects+exceptions": (Size(exceptions=100), Size(objects=1000, exceptions=1000)),
    "findings": (Size(objects=200, failing=20), Size(objects=200, failing=200)),
    "containers": (Size(objects=40, containers=2), Size(objects=40, containers=20)),
}
ALL = tuple(GROWTH)
OF_POLICIES = ("policies+mutations", "exceptions")
OF_OBJECTS = ("objects", "policies+mutations", "findings", "containers")
APPLY = "apply policies -r objects.yaml"


@dataclasses.dataclass(frozen=True)
class Command:
    words: str
    grows: tuple[str, ...]
    languages: tuple[str, ...] = ("classic", "vpol", "vap")
    preparation: str = ""  # a command that runs once before, and is not timed


COMMANDS = {
    "apply": Command(APPLY, ALL),
    "apply -o json": Command(APPLY + " -o json", ("exceptions", *OF_OBJECTS)),
    "apply -o sarif": Command(APPLY + " -o sarif", ALL),
    "apply --check-pods": Command(APPLY + " --check-pods", ALL),
    "apply --all-violations": Command(APPLY + " --all-violations", ALL),
    "apply --update-baseline": Command(APPLY + " --baseline new.yaml --update-baseline", ALL),
    "apply --baseline": Command(
        APPLY + " --baseline known.yaml", ALL, preparation=APPLY + " --baseline known.yaml --update-baseline"
    ),
    "apply --generate-exceptions": Command(APPLY + " --generate-exceptions", OF_OBJECTS, ("classic", "vpol")),
    "apply --fix": Command(APPLY + " --fix --dry-run", OF_OBJECTS, ("classic",)),
    "apply --fix, a List": Command("apply policies -r list.json --fix --dry-run", OF_OBJECTS, ("classic",)),
    "validate": Command("validate objects.yaml", ("objects", "containers"), ("vap",)),
    "explain": Command("explain policies -r objects.yaml", ("exceptions", *OF_OBJECTS)),
    "review": Command("review policies -r objects.yaml", ALL),
    "diff": Command("diff policies fewer -r objects.yaml", ALL),
    "test": Command("test .", ALL, preparation="create test {policies} -r objects.yaml -o kyverno-test.yaml"),
    "create test": Command("create test {policies} -r objects.yaml", ALL),
    "check": Command("check policies", OF_POLICIES),
    "migrate check": Command("migrate check policies", OF_POLICIES, ("classic", "vpol")),
    "autogen": Command("autogen policies", OF_POLICIES, ("classic", "vpol")),
    "autogen --target native": Command("autogen policies --target native", OF_POLICIES, ("vpol",)),
    "convert": Command("convert policies", OF_POLICIES, ("classic",)),
    "create chart-values": Command("create chart-values policies", OF_POLICIES),
    "webhooks generate": Command("webhooks generate policies", OF_POLICIES),
}


def make_objects(seed: int, size: Size) -> list[Document]:
    """Return Pods and Deployments. Among the failing ones, one in eight fails each policy."""
    rng = random.Random(seed)
    objects = [gen_resources.resource(rng, number) for number in range(min(size.objects, size.failing))]
    with mock.patch.object(gen_resources, "CHECKS", []):
        objects += [gen_resources.resource(rng, number) for number in range(len(objects), size.objects)]
    for one in objects:
        spec = one["spec"].get("template", one)["spec"]
        spec["containers"] = [
            copy.deepcopy(container) | {"name": f"{container['name']}-{number}"}
            for number in range(size.containers)
            for container in spec["containers"]
        ]
    return objects


def make_mutation(number: int) -> str:
    patch = {"metadata": {"annotations": {f"example.com/setting-{number}": "on"}}}
    match = {"any": [{"resources": {"kinds": ["Pod", "Deployment"]}}]}
    spec = {"rules": [{"name": "annotate", "match": match, "mutate": {"patchStrategicMerge": patch}}]}
    metadata = {"name": f"annotate-{number}"}
    return json.dumps({"apiVersion": "kyverno.io/v1", "kind": "ClusterPolicy", "metadata": metadata, "spec": spec})


def make_policies(language: str, count: int) -> list[str]:
    policies = []
    for number in range(count):
        check = gen_policies.base(number % 10, number // 10)
        arguments = (check, f"p{number:03d}-{check['name']}", "Enforce", False)
        if language == "classic":
            policies.append(gen_policies.classic(*arguments, False))
        else:
            policies.append(getattr(gen_policies, language)(*arguments))
    return policies


def write_documents(path: pathlib.Path, documents: list[str]) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text("\n---\n".join(documents))


def generate_exceptions(policies: pathlib.Path, seed: int, count: int, flags: tuple[str, ...] = ()) -> list[str]:
    """Return the exceptions that `apply` generates for every second failure of the first objects."""
    words = ["apply", str(policies), "-r", "-", "--generate-exceptions", "--exception-namespace", "exceptions", *flags]
    rng, exceptions, made = random.Random(seed), list[str](), 0
    while len(exceptions) < count:
        objects = "\n---\n".join(json.dumps(gen_resources.resource(rng, made + number)) for number in range(count))
        made += count
        done = subprocess.run([BINARY, *words], input=objects, capture_output=True, text=True, check=False)
        if "PolicyException" not in done.stdout:
            sys.exit(f"no exception was generated: {done.stderr}")
        exceptions += done.stdout.split("---\n")[1::2]
    return exceptions[:count]


def write_inputs(folder: pathlib.Path, language: str, size: Size, seed: int) -> None:
    objects = make_objects(seed, size)
    write_documents(folder / "objects.yaml", [gen_resources.to_yaml(one) for one in objects])
    (folder / "list.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}, indent=2))
    policies = make_policies(language, size.policies) + [make_mutation(number) for number in range(size.mutations)]
    write_documents(folder / "policies/policies.yaml", policies)
    write_documents(folder / "fewer/policies.yaml", policies[1:])
    if size.exceptions:
        exceptions = generate_exceptions(folder / "policies/policies.yaml", seed, size.exceptions)
        write_documents(folder / "policies/exceptions.yaml", exceptions)
        write_documents(folder / "fewer/exceptions.yaml", exceptions)


def cpu_seconds(command: Command, folder: pathlib.Path, runs: int) -> float:
    """Return the shortest CPU time of the runs, because other load can only add to it."""
    files = " ".join(f"-p policies/{path.name}" for path in sorted((folder / "policies").iterdir()))

    def run(words: str) -> float:
        (folder / "new.yaml").unlink(missing_ok=True)
        result = time_cli.run_once([BINARY, *words.format(policies=files).split()], 600, 0, cwd=folder)
        if result["rc"] not in (0, 1):
            sys.exit(f"`{words}` failed in {folder}: {result['stderr'].decode()[-2000:]}")
        return float(result["user"] + result["sys"])

    if command.preparation:
        (folder / "kyverno-test.yaml").unlink(missing_ok=True)
        run(command.preparation)
    return min(run(command.words) for _ in range(runs))


def compare(work: pathlib.Path, options: argparse.Namespace) -> int:
    """Print a line for each selected case, and return how many take too long."""
    cases = [
        (f"{name} | {language} | {grows}", command, language, grows)
        for name, command in COMMANDS.items()
        for language in command.languages
        for grows in command.grows
        if language != "vap" or "exceptions" not in grows  # native policies have no exceptions
    ]
    too_slow = 0
    for title, command, language, grows in cases:
        if options.patterns and not any(re.search(pattern, title) for pattern in options.patterns):
            continue
        seconds = []
        for step, size in zip(("ordinary", "tenfold"), GROWTH[grows]):
            folder = work / f"{language}-{grows}-{step}"
            if not folder.exists():
                write_inputs(folder, language, size, options.seed)
            seconds.append(cpu_seconds(command, folder, options.runs))
        ratio = seconds[1] / seconds[0]
        too_slow += ratio > LARGEST_RATIO
        verdict = "OVER" if ratio > LARGEST_RATIO else "ok  "
        print(f"{verdict} {title}: {seconds[0]:.3f} s, {seconds[1]:.3f} s, {ratio:.1f} times", flush=True)
    return too_slow


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--keep", type=pathlib.Path, help="keep the inputs in this directory, and use them again")
    parser.add_argument("patterns", nargs="*")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as temporary:
        return int(compare((options.keep or pathlib.Path(temporary)).resolve(), options) > 0)


if __name__ == "__main__":
    sys.exit(main())
