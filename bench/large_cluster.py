#!/usr/bin/env python3
"""Measures one replica with a memory limit of 256 MiB in a large cluster.

It needs helm, the executable that PORTCULLIS names, and the API server of `./dev e2e`.
Each step prints the peak and final resident memory, the CPU time, and the number and
bytes of API requests. `!` marks a peak above the limit, which nothing enforces here.
"""

import argparse
import pathlib
import sys
from collections.abc import Callable
from typing import NamedTuple

from large import admission_scenes, bounds, controller_scenes, objects
from large.cluster import Cluster
from large.cost import Cost
from large.engines import Kyverno, Portcullis
from large.harness import SceneError, isolate
from large.site import Site, installed

REPORTS = "controllers.reports.enabled=true"
GENERATE = "controllers.generate.enabled=true"
EXCEPTIONS = "exceptionNamespaces={*}"


class Scene(NamedTuple):
    play: Callable[[Site, int], None]
    values: list[str]  # the Helm chart's values, as KEY=VALUE
    full_size: int = 10_000  # the number of namespaces, which sets all other counts


SCENES = {
    scene.play.__name__: scene
    for scene in (
        Scene(admission_scenes.rbac, []),
        Scene(admission_scenes.tenants, [], 3500),
        Scene(admission_scenes.cel_tenants, [], 3000),
        Scene(admission_scenes.edits, [], 3500),
        Scene(admission_scenes.exceptions, [EXCEPTIONS], 3000),
        Scene(admission_scenes.lookups, ["lookUp={networking.k8s.io/ingresses}"], 7000),
        Scene(controller_scenes.reports, [REPORTS, EXCEPTIONS]),
        Scene(controller_scenes.mutations, [REPORTS], 3500),
        Scene(controller_scenes.secrets, [REPORTS], 500),
        Scene(controller_scenes.churn, [REPORTS], 2000),
        Scene(controller_scenes.clones, [GENERATE]),
        Scene(controller_scenes.clone_list, [GENERATE]),
        Scene(controller_scenes.journal, [GENERATE]),
        Scene(controller_scenes.shared_journal, [GENERATE]),
        Scene(controller_scenes.together, [REPORTS, GENERATE]),
        Scene(controller_scenes.pause, [REPORTS, GENERATE, "controllers.ttl.enabled=true", "kyvernoCompat=true"], 1000),
        Scene(controller_scenes.cleanup, ["controllers.cleanup.enabled=true"]),
        Scene(controller_scenes.mutate_existing, ["controllers.mutateExisting.enabled=true"]),
    )
}
# These scenes send requests to the API server, which does not know the namespaces in mock storage.
NEED_REAL_STORAGE = {"rbac", "tenants", "cel_tenants", "edits", "exceptions", "lookups", "journal", "shared_journal"}


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="\n".join(f"{name:16} {scene.play.__doc__}" for name, scene in SCENES.items()),
    )
    parser.add_argument("scenes", nargs="+", choices=SCENES, metavar="SCENE")
    size = parser.add_mutually_exclusive_group()
    size.add_argument("--full", action="store_true", help="the full size, instead of a tenth")
    size.add_argument("--namespaces", type=int, metavar="N", help="another size")
    size.add_argument("--check", action="store_true", help="fail beyond the bounds in large/bounds.py")
    parser.add_argument(
        "--mock",
        action="store_true",
        help="serve the large collections from memory; policies and Leases stay on the API server",
    )
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="another chart value")
    parser.add_argument(
        "--kyverno", type=pathlib.Path, metavar="DIR", help="measure DIR/kyverno instead, in rbac, tenants or lookups"
    )
    parser.add_argument("--kyverno-crds", type=pathlib.Path, metavar="DIR", help="its CRDs")
    options = parser.parse_args()
    if options.kyverno and (options.mock or not options.kyverno_crds):
        parser.error("--kyverno needs --kyverno-crds and real storage")
    if options.mock and (real := NEED_REAL_STORAGE.intersection(options.scenes)):
        parser.error("--mock does not work with " + ", ".join(sorted(real)))
    if "pause" in options.scenes and not options.mock:
        parser.error("pause needs --mock")
    if options.check and set(options.scenes) - set(bounds.PEAK_MIB):
        parser.error("--check has bounds only for " + ", ".join(bounds.PEAK_MIB))
    return options


def play(scene: Scene, teams: int, options: argparse.Namespace) -> list[Cost]:
    def install(cluster: Cluster) -> Portcullis | Kyverno:
        if options.kyverno:
            return Kyverno(cluster, options.kyverno, options.kyverno_crds)
        return Portcullis(cluster, scene.values + options.set)

    with installed(install, options.mock) as site:
        site.fill(objects.namespace(), teams, teams)
        scene.play(site, teams)
        return site.costs


def main() -> None:
    options = parse_options()
    isolate()
    problems: list[str] = []
    for name in options.scenes:
        scene = SCENES[name]
        teams = options.namespaces or scene.full_size // (1 if options.full else 10)
        print(f"{name}, {teams} namespaces, {'mock' if options.mock else 'real'} storage", flush=True)
        try:
            costs = play(scene, teams, options)
        except SceneError as error:
            problems.append(f"{name}: {error}")
            continue
        if options.check:
            problems += bounds.exceeded(name, teams, costs)
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()
