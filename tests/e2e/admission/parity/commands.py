"""Replaying, recording and shrinking, for each suite."""

import collections
import contextlib
import pathlib
import sys
from collections.abc import Callable, Generator, Iterator
from typing import NamedTuple, cast

from . import alone, compare, installations, judge, play, records, reports, sequence_changes, sequences, shrink, themes
from .cluster import PORTCULLIS, Cluster, Engine, kyverno_in, new_cluster
from .compare import Mismatch
from .dice import Json


class Suite(NamedTuple):
    draw: Callable[[int], Json]  # from a seed
    play: Callable[
        [Cluster, Engine, list[Json]], Iterator[Json]
    ]  # starts the engine, and gives one record for each input
    mismatches: Callable[[Json, Json, Json], Iterator[Mismatch]]  # of an input, Kyverno's record and ours
    enforces_rbac: bool = False


SUITES = {
    "cases": Suite(themes.draw, play.play, compare.mismatches),
    "reports": Suite(reports.draw, reports.play, compare.mismatches),
    "sequences": Suite(sequences.draw, sequences.play, sequence_changes.mismatches),
    "alone": Suite(installations.draw, alone.play, compare.mismatches, enforces_rbac=True),
}


def answers(suite: str, engine: Engine, inputs: list[Json], crds: pathlib.Path | None = None) -> Generator[Json]:
    """Of an engine in a new cluster."""
    if not inputs:
        return
    with new_cluster(crds, SUITES[suite].enforces_rbac) as cluster, contextlib.suppress(GeneratorExit):
        with contextlib.closing(cast(Generator[Json], SUITES[suite].play(cluster, engine, inputs))) as played:
            for count, record in enumerate(played, 1):
                if count % 500 == 0 or count == len(inputs):
                    print(
                        f"{engine.name}: {count} of {len(inputs)} {suite}; CPU seconds {cluster.cpu_seconds()}",
                        file=sys.stderr,
                        flush=True,
                    )
                yield record


def record(directory: pathlib.Path, suite: str, seeds: list[int], kyverno: pathlib.Path, crds: pathlib.Path) -> None:
    """Adds to the directory. What was answered before an interruption is kept."""
    pairs = records.load(directory, suite)
    known = {item["id"] for item, _ in pairs}
    inputs = [item for item in map(SUITES[suite].draw, seeds) if item["id"] not in known]
    try:
        for answer, item in zip(answers(suite, kyverno_in(kyverno), inputs, crds), inputs):
            pairs.append((item, answer))
    finally:
        records.store(directory, suite, pairs)


def replay(
    directory: pathlib.Path, suite: str, only: list[str], stop: bool, ours: pathlib.Path | None
) -> collections.Counter[str]:
    """Prints each mismatch without a row, and counts inputs as "passed" or "failed". `ours`: a directory that keeps our answers between runs."""
    pairs = [pair for pair in records.load(directory, suite) if not only or pair[0]["id"] in only]
    kept = {answer["id"]: answer for answer in records.read(records.file_of(ours, suite, "portcullis"))} if ours else {}
    stale = {item["id"]: item for item, _ in pairs if only or item["id"] not in kept}
    counts, rows, step = collections.Counter[str](), collections.Counter[str](), themes.BLOCK if stop else 1000
    try:
        with contextlib.closing(answers(suite, PORTCULLIS, list(stale.values()))) as fresh:
            for part in (pairs[start : start + step] for start in range(0, len(pairs), step)):
                kept.update((item["id"], next(fresh)) for item, _ in part if item["id"] in stale)
                judged = judge.with_rows(
                    [list(SUITES[suite].mismatches(item, theirs, kept[item["id"]])) for item, theirs in part]
                )
                for (item, _), found in zip(part, judged):
                    rows.update({mismatch.row for mismatch in found if mismatch.row})
                    counts["failed" if tell_unannounced(item, found) else "passed"] += 1
                if stop and counts["failed"]:
                    break
    finally:
        if ours and stale:
            records.write(records.file_of(ours, suite, "portcullis"), kept.values())
    if pairs:
        print(
            f"{counts.total()} {suite}; differences with a row: {', '.join(f'{row} {count}' for row, count in rows.most_common()) or 'none'}"
        )
    return counts


def tell_unannounced(item: Json, found: list[Mismatch]) -> bool:
    """Prints the first mismatch of each kind that has no row."""
    unannounced = {mismatch.kind: mismatch for mismatch in reversed(found) if not mismatch.row}
    for mismatch in unannounced.values():
        where = "policies" if mismatch.request is None else f"request {mismatch.request}"
        print(f"FAIL {item['id']}, {where}: {mismatch.kind}: {' '.join(mismatch.detail.split())[:600]}", flush=True)
    return bool(unannounced)


def shrink_cases(
    directory: pathlib.Path,
    only: list[str],
    into: pathlib.Path,
    kyverno: pathlib.Path,
    crds: pathlib.Path,
    rounds: int = 2,
) -> None:
    """Records a smaller case, with one request, for the first mismatch without a row of each case."""
    with new_cluster(crds) as cluster:

        def first_mismatches(items: list[Json]) -> list[Mismatch | None]:
            theirs, ours = (
                list(play.play(cluster, engine, items)) if items else [] for engine in (kyverno_in(kyverno), PORTCULLIS)
            )
            judged = judge.with_rows([list(compare.mismatches(*three)) for three in zip(items, theirs, ours)])
            return [next((mismatch for mismatch in found if not mismatch.row), None) for found in judged]

        def still_differ(items: list[Json]) -> list[bool]:
            return [
                found is not None and found.kind == item["mismatch"]
                for item, found in zip(items, first_mismatches(items))
            ]

        items = [item for item, _ in records.load(directory, "cases") if item["id"] in only]
        items = [
            item
            | {"mismatch": found.kind, "requests": [] if found.request is None else [item["requests"][found.request]]}
            for item, found in zip(items, first_mismatches(items))
            if found
        ]
        for _ in range(rounds):
            items = shrink.shrink(items, still_differ, width=12)
        records.store(into, "cases", list(zip(items, list(play.play(cluster, kyverno_in(kyverno), items)))))
