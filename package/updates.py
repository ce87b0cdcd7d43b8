"""Warns of outdated parts, because a static executable and an image get no updates from the system."""

import os
import pathlib
import re
import shlex
import subprocess
import sys

import linked


def candidates(names: list[str]) -> dict[str, str]:
    """The versions that apt would install. PORTCULLIS_APT_LISTS names newer package lists than the system's."""
    command = ["apt-cache", "policy", *names]
    if lists := os.environ.get("PORTCULLIS_APT_LISTS"):
        command += ["-o", f"Dir::State::lists={lists}"]
        command += ["-o", "Dir::Cache::pkgcache=", "-o", "Dir::Cache::srcpkgcache="]
    done = subprocess.run(command, env=os.environ | {"LC_ALL": "C"}, stdout=subprocess.PIPE, text=True)
    return dict(re.findall(r"^(\S+):\n.*\n  Candidate: (\d\S*)", done.stdout, re.M))


def is_older(version: str, other: str) -> bool:
    # Each architecture counts its own rebuilds of the same source, as +b1 or +b2.
    version, other = (re.sub(r"\+b\d+$", "", one) for one in (version, other))
    return subprocess.run(["dpkg", "--compare-versions", version, "lt", other]).returncode == 0


def warn(versions: dict[str, str], program: pathlib.Path, libraries: pathlib.Path | None) -> None:
    """`versions` has the version of each Debian package that the product contains."""
    versions = {linked.apt_name(name): version for name, version in versions.items()}
    offered = candidates(list(versions))
    installed_at = linked.installed("${db-fsys:Last-Modified}")
    lines, pending, needs_build = [], [], False
    for name, version in versions.items():
        is_linked = name not in linked.IMAGE_DATA
        if name not in offered:
            lines.append(f"warning: apt cannot tell whether {name} has an update")
        elif is_older(version, offered[name]):
            lines.append(f"warning: {name} {version} has an update to {offered[name]}")
            pending.append(name)
            needs_build |= is_linked
        elif is_linked and int(installed_at.get(name) or 0) > program.stat().st_mtime:
            lines.append(f"warning: {name} was updated after {program} was built")
            needs_build = True
    if pending:
        lines.append("To install the updates, run:")
        lines.append(f"  sudo apt-get update && sudo apt-get install --only-upgrade {shlex.join(pending)}")
    if needs_build:
        # dpkg keeps the old timestamps of a package's files, so Ninja may not notice an update.
        also = f" and {libraries}" if libraries else ""
        lines.append(f"To use updated libraries, delete the build directory of {program}{also}, and build again.")
    for line in lines:
        print(line, file=sys.stderr)
