#!/usr/bin/env python3
"""Measures what `convert` and `diff --search` make of a policy library (docs/convert.md, "Measurements").

  length    the expressions of each conversion, without the tolerance, against those of the library's own rewrite
  changes   how many seeded changes to converted policies the search finds, of those that the library's manifests show
  manifests both versions of each policy on the objects of its own tests, which also answer its lookups
  tests     the converted test files in Portcullis, or in Kyverno's CLI

The exit status is 1 if the figure misses its target.
"""

import argparse
import json
import os
import pathlib
import random
import re
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from typing import Any

import yaml
from bench_convert import classic_policies

STEADY = ("--now", "2026-01-01T00:00:00Z", "--no-config")
# The match conditions that skip requests of Kubernetes' controllers. A rewrite that relies on autogen has none.
SKIPS = ("not-an-owned-replicaset", "not-winding-down", "not-an-unchanged-job", "not-rescheduling-a-job")
# Typical mistakes in a manual edit, each as a regular expression and its replacement.
SLIPS = [
    (r" == ", " != "), (r" != ", " == "), (r" &&", " ||"), (r" \|\|", " &&"), (r"\.all\(", ".exists("), (r"\.exists\(", ".all("),
    (r" <= ", " < "), (r" < ", " <= "), (r" >= ", " > "), (r" > ", " >= "), (r"\btrue\b", "false"), (r"\bfalse\b", "true"),
    (r"!(?=[\w(])", ""), (r"startsWith", "endsWith"), (r"endsWith|contains", "startsWith"), (r"isGreaterThan", "isLessThan"),
    (r"'([\w./:-]+)'", r"'\1x'"), (r"(?<![\w'.\[-])(\d+)\b", r"\g<1>1"), (r"initContainers", "ephemeralContainers"), (r"'[^']+', ", ""),
]  # fmt: skip


def run(*words: Any) -> subprocess.CompletedProcess[str]:
    return subprocess.run(list(map(str, words)), capture_output=True, text=True, check=False)


def documents(text: str) -> list[Any]:
    try:
        return [document for document in yaml.load_all(text, yaml.CSafeLoader) if isinstance(document, dict)]
    except yaml.YAMLError:
        return []


def expressions(node: Any) -> Iterator[dict[str, str]]:
    """Yield the maps that have an `expression`: validations, mutations, variables and match conditions."""
    if isinstance(node, dict) and isinstance(node.get("expression"), str):
        yield node
    for part in node.values() if isinstance(node, dict) else node if isinstance(node, list) else []:
        yield from expressions(part)


def length(args: argparse.Namespace, _: pathlib.Path) -> bool:
    def size(text: str, without: tuple[str, ...] = ()) -> int:
        return sum(
            len(" ".join(holder["expression"].split()))
            for holder in expressions(documents(text))
            if holder.get("name") not in without
        )

    ratios: list[list[float]] = []
    for policy in classic_policies(args.library):
        area, *rest = policy.relative_to(args.library).parts
        for suffix in ("vpol", "mpol", "gpol", "dpol"):
            twin = args.library.joinpath(f"{area}-{suffix}", *rest)
            if not twin.exists() or not size(twin.read_text()):
                continue
            made = run(
                args.portcullis, "convert", policy, "--deny-existing-violations", "--literal-values", "--max-objects=1"
            )
            if made.returncode == 0:
                ratios.append([size(made.stdout, without) / size(twin.read_text()) for without in ((), SKIPS)])
                if args.verbose:
                    print(f"{ratios[-1][0]:.2f} {ratios[-1][1]:.2f} {twin}")
    whole, own = (statistics.median(column) for column in zip(*ratios, strict=True))
    print(
        json.dumps(
            {"pairs": len(ratios), "median": round(whole, 2), "median_without_controller_conditions": round(own, 2)}
        )
    )
    return whole <= 1.5


def objects_of_tests(policy: pathlib.Path, with_results: bool = True) -> list[Any]:
    """Return the objects in the policy's tests. If several have the same kind and name, only the first is kept."""
    objects: dict[tuple[str, str], Any] = {}
    for file in sorted(policy.parent.glob(".*-test/*.yaml")):
        for found in (
            documents(file.read_text())
            if with_results or not re.search("generated|patched", file.name, re.IGNORECASE)
            else []
        ):
            if "name" in (found.get("metadata") or {}) and "kyverno" not in found.get("apiVersion", "kyverno"):
                objects.setdefault(
                    (found["kind"], found["metadata"]["name"]), json.loads(json.dumps(found, default=str))
                )
    return list(objects.values())


def write_manifests(
    args: argparse.Namespace, policy: pathlib.Path, path: pathlib.Path, with_results: bool = True
) -> bool:
    """Write the valid objects of the policy's tests to `path`, and return whether there are any."""
    objects = {(found["kind"], found["metadata"]["name"]): found for found in objects_of_tests(policy, with_results)}
    path.write_text("\n---\n".join(map(json.dumps, objects.values())))
    rows = json.loads(run(args.portcullis, "validate", path, "-o", "json", "--no-config").stdout or "{}").get(
        "results", []
    )
    for row in rows:
        if row["result"] in ("fail", "error"):
            objects.pop((row["resource"]["kind"], row["resource"]["name"]), None)
    path.write_text("\n---\n".join(map(json.dumps, objects.values())))
    return bool(objects)


def add_namespaces(path: pathlib.Path) -> None:
    """Add the objects' Namespaces, which exist in any cluster.

    Without its Namespace, a classic `validate.cel` rule sees an empty one, and a CEL policy has an error.
    """
    objects = documents(path.read_text())
    names = {found["metadata"].get("namespace") or "default" for found in objects} - {
        found["metadata"]["name"] for found in objects if found["kind"] == "Namespace"
    }
    objects += [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}} for name in sorted(names)]
    path.write_text("\n---\n".join(map(json.dumps, objects)))


def changes(args: argparse.Namespace, work: pathlib.Path) -> bool:
    draw = random.Random(args.seed)
    old, new, objects = (work / name for name in ("old.yaml", "new.yaml", "manifests.yaml"))
    policies = classic_policies(args.library)
    draw.shuffle(policies)
    shown = found = 0
    for policy in policies:
        made = run(args.portcullis, "convert", policy, "--max-objects=1")
        if made.returncode != 0 or not write_manifests(args, policy, objects):
            continue
        old.write_text(made.stdout)
        for _ in range(args.count):
            changed = documents(made.stdout)
            places = [
                (holder, slip, hit)
                for holder in expressions(changed)
                for pattern, slip in SLIPS
                for hit in re.finditer(pattern, holder["expression"])
            ]
            if not places:
                break
            holder, slip, hit = draw.choice(places)
            holder["expression"] = hit.string[: hit.start()] + hit.expand(slip) + hit.string[hit.end() :]
            new.write_text("\n---\n".join(map(json.dumps, changed)))
            if run(args.portcullis, "diff", old, new, "-r", objects, *STEADY).returncode != 1:
                continue
            shown += 1
            if run(args.portcullis, "diff", old, new, "--search", *STEADY).returncode == 1:
                found += 1
            else:
                print(
                    f"missed {policy.stem}: {hit[0]!r} in {' '.join(hit.string[max(hit.start() - 70, 0) : hit.end() + 50].split())}",
                    flush=True,
                )
    print(json.dumps({"changes": shown, "found": found}))
    return found >= 0.95 * shown > 0


def manifests(args: argparse.Namespace, work: pathlib.Path) -> bool:
    """Compare each policy with its conversion on its test objects. An error of the original may become a failure."""
    new, objects = work / "new.yaml", work / "objects.yaml"
    counts = {"agree": 0, "differ": 0, "not exercised": 0}
    for policy in classic_policies(args.library):
        made = run(args.portcullis, "convert", policy, "--max-objects=100")
        if made.returncode != 0:
            continue
        new.write_text(made.stdout)
        if write_manifests(args, policy, objects, with_results=False):
            add_namespaces(objects)
        report = json.loads(run(args.portcullis, "apply", policy, "-r", objects, "-o", "json", *STEADY).stdout or "{}")
        acts = (
            report.get("patched")
            or report.get("generated")
            or any(row["result"] in ("fail", "warn") for row in report.get("results", []))
        )
        decisions = json.loads(
            run(args.portcullis, "diff", policy, new, "-r", objects, "-o", "json", *STEADY).stdout or "{}"
        ).get("decisions", [])
        differing = [
            change["resource"]
            for change in decisions
            if not any(objection["error"] for objection in change["before"]["objections"])
        ]
        outcome = "differ" if differing else "agree" if acts else "not exercised"
        counts[outcome] += 1
        if outcome != "agree":
            print(outcome, policy.relative_to(args.library).parent, *differing[:3], flush=True)
    print(json.dumps(counts))
    return counts["agree"] > 0 == counts["differ"]


def tests(args: argparse.Namespace, work: pathlib.Path) -> bool:
    files = [
        file
        for policy in classic_policies(args.library)
        for file in policy.parent.glob(".kyverno-test/kyverno-test.yaml")
    ]
    out = args.output or work
    summary = run(args.portcullis, "convert", *files, "-o", out, "--force", "--max-objects=300").stderr
    print(summary.splitlines()[-1])
    done = run(args.kyverno or args.portcullis, "test", out, "--remove-color")
    lines = (done.stdout + done.stderr).splitlines()
    print(
        "\n".join(
            lines if args.verbose else [line for line in lines if re.search(r"Fail\b|FAIL|[Ee]rror:|passed", line)]
        )
    )
    return done.returncode == 0


def main() -> None:
    modes = {"length": length, "changes": changes, "manifests": manifests, "tests": tests}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("mode", choices=modes)
    parser.add_argument("library", type=pathlib.Path)
    parser.add_argument("--portcullis", default=os.environ.get("PORTCULLIS", "build/release/bin/portcullis"))
    parser.add_argument("--kyverno", help="tests: Kyverno's CLI")
    parser.add_argument("--output", type=pathlib.Path, help="tests: keep the converted library here")
    parser.add_argument("--seed", type=int, default=1, help="changes")
    parser.add_argument("--count", type=int, default=1, help="changes: how many to try for each policy")
    parser.add_argument("--verbose", action="store_true")
    args = parser.parse_args()
    with tempfile.TemporaryDirectory() as work:
        sys.exit(not modes[args.mode](args, pathlib.Path(work)))


if __name__ == "__main__":
    main()
