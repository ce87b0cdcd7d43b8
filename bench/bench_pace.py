#!/usr/bin/env python3
"""Measures how soon generate rules serve tenants, and how many calls to the API server that takes.

It needs helm, the executable that PORTCULLIS names, and the API server of `./dev e2e`.
A proxy in front of the API server delays each call of the engine by 20 ms, and counts it.
During each backlog, one tenant loses its NetworkPolicy, and another one its label.
"""

import argparse
import functools
import pathlib
import sys

from large.cluster import Cluster
from large.engines import Engine, Portcullis
from large.harness import SceneError, isolate
from large.site import Installer, installed
from pace import kyverno
from pace.journal import journal
from pace.policies import LANGUAGES
from pace.scenes import SCENES
from pace.tenants import Tenants

DELAY = 0.02  # seconds
VALUES = ["controllers.generate.enabled=true", "resources.limits.memory=512Mi"]


def parse_options() -> argparse.Namespace:
    descriptions = {name: scene.__doc__ for name, scene in SCENES.items()} | {"journal": journal.__doc__}
    parser = argparse.ArgumentParser(
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="\n".join(f"{name:10} {text}" for name, text in descriptions.items()),
    )
    parser.add_argument("scenes", nargs="+", choices=descriptions, metavar="SCENE")
    parser.add_argument("--namespaces", type=int, default=1000, metavar="N", help="the size of a backlog (1000)")
    parser.add_argument("--language", choices=LANGUAGES, help="only this kind of policy")
    parser.add_argument("--limit", type=float, default=1800, metavar="SECONDS", help="end a scene after that (1800)")
    parser.add_argument("--set", action="append", default=[], metavar="KEY=VALUE", help="a value of our chart")
    parser.add_argument(
        "--kyverno", type=pathlib.Path, metavar="DIR", help="also measure Kyverno, from its executables and `chart`"
    )
    options = parser.parse_args()
    if options.namespaces < 20:
        parser.error("--namespaces must be at least 20")
    needed = (*kyverno.PROGRAMS, "chart/Chart.yaml") if options.kyverno else ()
    if missing := [name for name in needed if not (options.kyverno / name).exists()]:
        parser.error(f"{options.kyverno} lacks {', '.join(missing)}")
    return options


def delayed(install: Installer) -> Installer:
    def install_behind_delay(cluster: Cluster) -> Engine:
        cluster.proxy.delay = DELAY
        return install(cluster)

    return install_behind_delay


def play(engine: str, install: Installer, language: str, options: argparse.Namespace) -> None:
    """The scenes share a cluster. After one that has not finished, the next gets a new cluster."""
    pending = [name for name in SCENES if name in options.scenes]
    while pending:
        with installed(install, is_mock=False) as site:
            tenants = Tenants(site, LANGUAGES[language], options.namespaces, options.limit)
            while pending:
                print(f"{engine}, {language}, {pending[0]}")
                if not SCENES[pending.pop(0)](tenants):
                    break


def main() -> None:
    options = parse_options()
    isolate()
    sys.stdout.reconfigure(line_buffering=True)  # type: ignore[union-attr]
    engines = {"Portcullis": delayed(functools.partial(Portcullis, values=VALUES + options.set))}
    if options.kyverno:
        engines["Kyverno"] = delayed(functools.partial(kyverno.KyvernoRelease, directory=options.kyverno))
    try:
        for language in [options.language] if options.language else LANGUAGES:
            for engine, install in engines.items():
                play(engine, install, language, options)
        if "journal" in options.scenes:
            print("Portcullis, journal")
            with installed(engines["Portcullis"], is_mock=False) as site:
                journal(site, options.namespaces)
    except SceneError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
