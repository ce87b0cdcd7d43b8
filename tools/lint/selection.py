"""Decides which files the linters check: all that were added after the baseline commit."""

import pathlib
import subprocess
import sys

BASELINE = "02745bea575c842778da9142fd40ff2db52954bf"
LAST_RELEASE = "7b8d3a26e00e0934f7d93ead914799c128713773"
DATA = ("tests/data/", "fuzz/regressions/")
GENERATED = {"src/schema/k8s_table.cc", "src/schema/version_table.cc"}


def git(*arguments: str) -> list[str]:
    done = subprocess.run(["git", "-c", "core.quotePath=false", *arguments], capture_output=True, text=True)
    if done.returncode != 0:
        sys.exit(
            f"git {' '.join(arguments)}: {done.stderr.strip()}\n"
            "Linting needs the Git history. In a shallow clone, run: git fetch --unshallow"
        )
    return done.stdout.splitlines()


def sources() -> list[str]:
    """Return the tracked and untracked files, without test data and generated code."""
    names = set(git("ls-files", "--cached", "--others", "--exclude-standard")) - GENERATED
    return sorted(name for name in names if not name.startswith(DATA) and pathlib.Path(name).is_file())


def exempt(baseline: str) -> set[str]:
    """Return the current paths of the files that existed at the baseline commit.

    Renames are followed commit by commit, so a file stays exempt however much it changes after a move.
    """
    paths = set(git("ls-tree", "-r", "--name-only", baseline))
    options = ["--name-status", "--find-renames=40%", "-l0", "--diff-filter=DR"]
    changes = git("log", "--reverse", "--topo-order", "--format=", *options, f"{baseline}..HEAD") + git(
        "diff", *options, "HEAD"
    )
    for change in filter(None, changes):
        _, before, *after = change.split("\t")
        if before in paths:
            paths.remove(before)
            paths.update(after)
    return paths


def changed_sources(base: str) -> list[str]:
    """Return the `.cc` files in src/ that have changed since `base`, or whose header has, newest change first."""
    names = git("ls-files", "--others", "--exclude-standard") + git("diff", "--name-only", "HEAD")
    names += git("log", "--format=", "--name-only", "--cc", f"{base}..HEAD")
    paths = (pathlib.Path(name) for name in names if name.startswith("src/") and name.endswith((".cc", ".h")))
    return list(dict.fromkeys(str(path.with_suffix(".cc")) for path in paths))


def language(name: str) -> str | None:
    path = pathlib.Path(name)
    if path.suffix:
        return {".cc": "c++", ".h": "c++", ".py": "python", ".sh": "shell", ".bash": "shell"}.get(path.suffix)
    with path.open("rb") as file:
        first = file.readline(200)
    if not first.startswith(b"#!"):
        return None
    return "python" if b"python" in first else "shell" if b"sh" in first else None
