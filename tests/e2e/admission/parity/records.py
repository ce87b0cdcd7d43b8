"""A directory of recordings: `SUITE.jsonl.gz` has the inputs, and the same line of `SUITE-kyverno.jsonl.gz` has Kyverno's answers."""

import gzip
import json
import pathlib
import sys
from collections.abc import Iterable

from .dice import Json


def read(file: pathlib.Path) -> list[Json]:
    """Nothing if the file is missing."""
    return [json.loads(line) for line in gzip.decompress(file.read_bytes()).splitlines()] if file.exists() else []


def write(file: pathlib.Path, items: Iterable[Json]) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_bytes(gzip.compress("".join(json.dumps(item) + "\n" for item in items).encode(), mtime=0))


def file_of(directory: pathlib.Path, suite: str, engine: str = "") -> pathlib.Path:
    return directory / f"{suite}{'-' * bool(engine)}{engine}.jsonl.gz"


def load(directory: pathlib.Path, suite: str) -> list[tuple[Json, Json]]:
    inputs, answers = read(file_of(directory, suite)), read(file_of(directory, suite, "kyverno"))
    if [item["id"] for item in inputs] != [answer["id"] for answer in answers]:
        sys.exit(
            f"{file_of(directory, suite, 'kyverno')}: these are not the answers to {file_of(directory, suite).name}"
        )
    return list(zip(inputs, answers))


def store(directory: pathlib.Path, suite: str, pairs: list[tuple[Json, Json]]) -> None:
    write(file_of(directory, suite), (item for item, _ in pairs))
    write(file_of(directory, suite, "kyverno"), (answer for _, answer in pairs))
