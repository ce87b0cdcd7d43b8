#!/usr/bin/env python3
"""Takes workloads through their life in a whole cluster, under drawn policies, and holds the guarantees of docs/reference/server-guarantees/lock-out.md."""

import argparse
import itertools
import os
import pathlib
import random
import sys
import time

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.whole_cluster import installation

from admission.workloads import manifests, policies
from admission.workloads.batch import Batch
from admission.workloads.observer import Observer
from admission.workloads.trial import REPAIR, Trial

sys.path.insert(0, str(stage.ROOT / "tests/cli"))
from registries import Key, Registry, cel_images, classic_images, running_registry

LIBRARY = pathlib.Path(os.environ.get("PORTCULLIS_CORPUS") or stage.CACHE / "corpus") / "kyverno-policies"


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "names", nargs="*", help="only the policies whose names start so, such as pod-security/ or own/"
    )
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument(
        "--policies",
        type=int,
        default=12 // stage.SAMPLE or 1,
        help="how many of the library's policies to draw; 0 is all",
    )
    parser.add_argument("--batch", type=int, default=50, help="how many policies are in force at a time")
    parser.add_argument(
        "--set",
        action="append",
        default=[],
        help="a chart value; controllers.reports.enabled=false saves a quarter of the requests",
    )
    parser.add_argument(
        "--chart",
        type=pathlib.Path,
        default=installation.CHART,
        help="that of the executable, if it is an older release",
    )
    return parser.parse_args()


def own_policies(registry: Registry) -> list[policies.Policy]:
    key = Key(registry.directory / "signer.key")
    registry.sign("signed", registry.push("signed"), key)
    registry.push("unsigned")
    images = (manifests.plain(f"{registry.address}/unsigned:v1"), manifests.plain(f"{registry.address}/signed:v1"))
    return policies.own([classic_images(key.public), cel_images(key.public, matchConstraints=policies.PODS)], images)


def draw(arguments: argparse.Namespace, own: list[policies.Policy]) -> list[policies.Policy]:
    limits = policies.limits()
    library = [policy for policy in policies.library(LIBRARY) if limits.get(policy.name) != policies.CANNOT_RUN]
    if not library:
        stage.skip(f"the policy library is not in {LIBRARY}")
    random.Random(arguments.seed).shuffle(library)
    if arguments.names:
        return [policy for policy in own + library if policy.name.startswith(tuple(arguments.names))] or sys.exit(
            "no policy has such a name"
        )
    if arguments.policies:  # a sample is better spent on policies about workloads
        library = [policy for policy in library if any(map(policy.names, policies.WORKLOADS))][: arguments.policies]
    return own + library


def report(trials: list[Trial]) -> None:
    limits = policies.limits()
    for trial in trials:
        for what, evidence in trial.forbids.items():
            print(f"{trial.policy.name} itself forbids the {what}: {evidence}")
        if trial.forbids.keys() & {"creation", "repair"}:
            trial.check(
                REPAIR,
                limits.get(trial.policy.name) == policies.FORBIDS_REPAIR,
                f"the policy forbids it, but is not listed in {policies.LIMITS.name}",
            )


def main() -> None:
    arguments = parse_arguments()
    installation.isolate()
    begin, numbers, done = time.monotonic(), itertools.count(1), []
    with running_registry() as registry, installation.whole_cluster(node_count=1, audit=True) as cluster:
        # Helm's hooks would take many times as long.
        cluster.run(
            "kubectl",
            "create",
            "--validate=false",
            *(f"--filename={path}" for path in arguments.chart.glob("*-crds/crds.yaml")),
        )
        cluster.install(
            f"--values={policies.LIMITS.parent}/values.yaml",
            *(f"--set={value}" for value in arguments.set),
            chart=arguments.chart,
        )
        cluster.run("kubectl", "create", f"--filename={policies.LIMITS.parent}/classes.yaml")
        observer, own = Observer(cluster), own_policies(registry)

        def batch_of(some: list[policies.Policy]) -> Batch:
            return Batch(
                cluster,
                observer,
                [Trial(cluster, observer, policy, f"trial-{next(numbers)}", arguments.seed) for policy in some],
            )

        drawn = draw(arguments, own)
        for start in range(0, len(drawn), arguments.batch):
            batch = batch_of(drawn[start : start + arguments.batch])
            batch.run()
            report(batch.trials)
            done += batch.trials
            print(f"{len(done)} of {len(drawn)} policies after {time.monotonic() - begin:.0f} s", flush=True)
        if any(policy in own for policy in drawn):
            batch_of(policies.trusting_the_replica_set_controller()).run_forgeries()
            cluster.helm(
                "upgrade",
                "portcullis",
                arguments.chart,
                "--reuse-values",
                f"--set=excludeUsernames={{{policies.REPLICA_SET_CONTROLLER}}}",
            )
            cluster.wait_for_rollout()
            batch_of([policy for policy in own if policy.pair]).run_forgeries()
        stage.check("no replica has crashed", not cluster.crashes(), cluster.crashes())
        print(
            f"Kubernetes {cluster.call('GET', '/version')['gitVersion']}: {len(done)} policies, {sum(bool(t.broken) for t in done)} with a failure, "
            f"{sum(t.enforces and t.has_forbidden_pods for t in done)} enforced against forbidden Pods, "
            f"{sum(len(t.activity.every_pod) for t in done)} Pods"
        )
    stage.finish()


main()
