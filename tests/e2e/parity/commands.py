"""Replaying, recording and shrinking, for each suite."""

import collections
import contextlib
import pathlib
import sys
from collections.abc import Callable, Generator, Iterator
from typing import NamedTuple, cast

from . import cases, judge, play, records, sequences, shrink
from .cluster import PORTCULLIS, Cluster, Engine, kyverno_in, new_cluster
from .compare import Mismatch
from .dice import Json


class Suite(NamedTuple):
    draw: Callable[[int], Json]  # from a seed
    play: Callable[[Cluster, Engine, list[Json]], Iterator[Json]]  # starts the engine, and gives one record for each input
    judge: Callable[[Json, Json, Json], list[Mismatch]]  # an input, Kyverno's record and ours


SUITES = {"cases": Suite(cases.draw, play.play, judge.judge), "sequences": Suite(sequences.draw, sequences.play, sequences.judge)}


def answers(suite: str, engine: Engine, inputs: list[Json], crds: pathlib.Path | None = None) -> Generator[Json, None, None]:
    """Of an engine in a new cluster."""
    if not inputs:
        return
    with new_cluster(crds) as cluster, contextlib.suppress(GeneratorExit):
        with contextlib.closing(cast(Generator[Json, None, None], SUITES[suite].play(cluster, engine, inputs))) as played:
            for count, record in enumerate(played, 1):
                if count % 500 == 0 or count == len(inputs):
                    print(f"{engine.name}: {count} of {len(inputs)} {suite}; CPU seconds {cluster.cpu_seconds()}", file=sys.stderr, flush=True)
                yield record


def record(directory: pathlib.Path, suite: str, seeds: range, kyverno: pathlib.Path, crds: pathlib.Path) -> None:
    """Adds to the directory. What was answered before an interruption is kept."""
    pairs = records.load(directory, suite)
    known = {item["id"] for item, _ in pairs}
    inputs = [item for item in map(SUITES[suite].draw, seeds) if item["id"] not in known]
    try:
        for answer, item in zip(answers(suite, kyverno_in(kyverno), inputs, crds), inputs):
            pairs.append((item, answer))
    finally:
        records.store(directory, suite, pairs)


def replay(directory: pathlib.Path, suite: str, only: list[str], stop: bool, ours: pathlib.Path | None) -> collections.Counter[str]:
    """Prints each mismatch without a row, and counts inputs as "passed" or "failed". `ours`: a directory that keeps our answers between runs."""
    pairs = [pair for pair in records.load(directory, suite) if not only or pair[0]["id"] in only]
    kept = {answer["id"]: answer for answer in records.read(records.file_of(ours, suite, "portcullis"))} if ours else {}
    stale = [item for item, _ in pairs if only or item["id"] not in kept]
    counts, rows, asked = collections.Counter[str](), collections.Counter[str](), {item["id"] for item in stale}
    try:
        with contextlib.closing(answers(suite, PORTCULLIS, stale)) as fresh:
            for item, theirs in pairs:
                if item["id"] in asked:
                    kept[item["id"]] = next(fresh)
                found = SUITES[suite].judge(item, theirs, kept[item["id"]])
                rows.update({mismatch.row for mismatch in found if mismatch.row})
                unannounced = {mismatch.kind: mismatch for mismatch in reversed(found) if not mismatch.row}
                for mismatch in unannounced.values():
                    where = "policies" if mismatch.request is None else f"request {mismatch.request}"
                    print(f"FAIL {item['id']}, {where}: {mismatch.kind}: {' '.join(mismatch.detail.split())[:600]}", flush=True)
                counts["failed" if unannounced else "passed"] += 1
                if unannounced and stop:
                    break
    finally:
        if ours and stale:
            records.write(records.file_of(ours, suite, "portcullis"), kept.values())
    if pairs:
        print(f"{counts.total()} {suite}; differences with a row: {', '.join(f'{row} {count}' for row, count in rows.most_common()) or 'none'}")
    return counts


def shrink_cases(directory: pathlib.Path, only: list[str], into: pathlib.Path, kyverno: pathlib.Path, crds: pathlib.Path, rounds: int = 2) -> None:
    """Records a smaller case, with one request, for the first mismatch without a row of each case."""
    with new_cluster(crds) as cluster:
        def first_mismatches(items: list[Json]) -> list[Mismatch | None]:
            theirs, ours = (list(play.play(cluster, engine, items)) if items else [] for engine in (kyverno_in(kyverno), PORTCULLIS))
            return [next((found for found in judge.judge(*three) if not found.row), None) for three in zip(items, theirs, ours)]

        def still_differ(items: list[Json]) -> list[bool]:
            return [found is not None and found.kind == item["mismatch"] for item, found in zip(items, first_mismatches(items))]

        items = [item for item, _ in records.load(directory, "cases") if item["id"] in only]
        items = [item | {"mismatch": found.kind, "requests": [] if found.request is None else [item["requests"][found.request]]}
                 for item, found in zip(items, first_mismatches(items)) if found]
        for _ in range(rounds):
            items = shrink.shrink(items, still_differ, width=12)
        records.store(into, "cases", list(zip(items, list(play.play(cluster, kyverno_in(kyverno), items)))))
