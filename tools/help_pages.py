"""Reads the help of the executable, for the man page and the reference."""

import os
import re
import subprocess
from collections.abc import Iterator
from typing import NamedTuple


class Page(NamedTuple):
    command: str
    summary: str
    usage: str
    # Maps each group's title to its flags, arguments or exit statuses, with their descriptions.
    groups: dict[str, list[tuple[str, str]]]
    examples: list[str]


def entries(body: str) -> Iterator[tuple[str, str]]:
    for entry in re.split(r"\n(?=  \S)", body):
        name, *description = re.split(r"\s{2,}", entry.strip(), maxsplit=1)
        if name not in ("-h, --help", "help"):
            yield name, " ".join("".join(description).split())


def pages(binary: list[str], command: str = "") -> Iterator[Page]:
    """Yield the help page of each command that has no subcommands, in the order of the help."""
    text = subprocess.run(
        [*binary, *command.split(), "--help"],
        env={**os.environ, "COLUMNS": "10000"},
        capture_output=True,
        text=True,
        check=True,
    ).stdout
    summary, usage = text.splitlines()[:2]
    bodies = dict(re.findall(r"^(\S.*):\n((?:  .*\n)+)", text, re.M))
    examples = [line.strip() for line in bodies.pop("Examples", "").splitlines()]
    groups = {title: found for title, body in bodies.items() if (found := list(entries(body)))}
    if not usage.endswith("COMMAND"):
        yield Page(command, summary, usage.removeprefix("Usage: "), groups, examples)
        return
    for title, found in groups.items():
        for name, _ in found if title != "Options" else []:
            yield from pages(binary, f"{command} {name.split(',')[0]}".strip())
