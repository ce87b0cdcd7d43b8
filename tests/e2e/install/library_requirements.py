"""Installs the policies of Kyverno's library that need a setting, in seeded sets, with only the values that `create chart-values` prints.

The server's warnings come from the same code as those values. So each policy also meets the objects of its own tests, and the audit log
and the answers show whether anything was refused.
"""

import collections
import os
import pathlib
import random
import subprocess

import stage
from framework.objects import thing
from framework.whole_cluster.installation import CHART
from framework.whole_cluster.policies import ONE_REPLICA, create, path, refused_requests, unmet, wait_until_ready
from stage import check

import yaml

SET_SIZE = 12


def values_for(*files):
    return subprocess.run([stage.BINARY, "create", "chart-values", *files], capture_output=True, text=True, check=False)


def documents(file):
    return [
        one
        for one in yaml.load_all(file.read_text(), yaml.CSafeLoader)
        if isinstance(one, dict) and "apiVersion" in one and "name" in one.get("metadata", {})
    ]


def samples(file):
    """The objects of the policy's tests, other than policies and permissions."""
    found = [one for other in sorted(file.parent.glob(".*/*.yaml")) for one in documents(other)]
    return [
        one
        for one in found
        if "kyverno.io" not in one["apiVersion"] and one["kind"] not in ("ClusterRole", "ClusterRoleBinding", "Node")
    ]


def lacks(cluster, file):
    """All that the policies of a file lack in this installation."""
    start, problems, created = cluster.audit_log.stat().st_size, [], []
    for policy in documents(file):
        create(cluster, thing("Namespace", policy["metadata"].get("namespace", "default")))
        answer = create(cluster, policy)
        problems += [text for text in answer.warnings if "add this" in text]
        if not answer.allowed:
            problems.append(answer.message)
            continue
        created.append(policy)
        if "schedule" not in policy["spec"]:
            wait_until_ready(cluster, policy)
            problems.append(unmet(cluster, policy))
    for o in samples(file):
        create(cluster, thing("Namespace", o["metadata"].get("namespace", "default")))
        answer = create(cluster, o)
        if answer.allowed and o["kind"] != "Namespace":
            created.append(o)
    troubles = cluster.run(stage.BINARY, "triggers", "list")
    problems += [line for line in troubles.splitlines() if "forbidden" in line]
    for o in created:
        cluster.call("DELETE", path(cluster, o))
    names = [f'"policy":"{one["metadata"]["name"]}"' for one in documents(file)]
    for replica in cluster.replicas():
        problems += [
            line
            for line in replica.log.read_text(errors="replace").splitlines()
            if "does not allow" in line and any(name in line for name in names)
        ]
    return [*filter(None, problems), *refused_requests(cluster, start)]


def play(cluster, seed):
    library = pathlib.Path(os.environ["PORTCULLIS_CORPUS"]) / "kyverno-policies"
    printed = {
        file: values_for(file).stdout for file in sorted(library.glob("**/*.yaml")) if file.stem == file.parent.name
    }
    files = [file for file, text in printed.items() if yaml.safe_load(text) or "# NOT " in text]
    check("the library has policies that need a setting", files)
    random.Random(seed).shuffle(files)
    counts = collections.Counter()
    for first in range(0, len(files), SET_SIZE):
        chosen = files[first : first + SET_SIZE]
        values = cluster.work / "chart-values.yaml"
        values.write_text("")
        # One after the other, because the library has policies of the same name.
        for file in chosen:
            values_for(file, "--values", values, "-o", values).check_returncode()
        given = yaml.safe_load(values.read_text()) or {}
        for entry in given.get("lookUp", []):
            create(cluster, thing("Namespace", entry.partition("@")[2]))
        for entry in given.get("registry", {}).get("secrets", []):
            create(cluster, thing("Namespace", entry.rpartition("/")[0]))
        cluster.helm("upgrade", "portcullis", CHART, "--reset-values", "--no-hooks", "--values", values, *ONE_REPLICA)
        cluster.wait_for_rollout()
        for file in chosen:
            problems = lacks(cluster, file)
            named = [note for note in ("NOT GRANTED", "NOT DERIVED") if note in printed[file]]
            check(
                f"{file.parent.relative_to(library)} needs nothing that the command did not name",
                named or not problems,
                problems,
            )
            counts[
                " and ".join(named) or "nothing left open", "lacked something" if problems else "lacked nothing"
            ] += 1
            if named and problems:
                print(f"{file.stem}, as announced: {str(problems)[:400]}")
    print(f"{len(files)} of {len(printed)} files need a setting")
    for (announced, seen), count in sorted(counts.items()):
        print(f"{count:4} {announced}: {seen}")
