"""Which suites run, and which of them are known to fail."""

import csv
import dataclasses
import pathlib
import re

HERE = pathlib.Path(__file__).resolve().parent
TABLE = HERE.parent.parent / "data/kyverno-chainsaw/live.tsv"
# The features of suites that need only admission, policy status and policy validation.
ADMISSION = {"-", "status", "autogen-status", "policy-validation", "webhook-name"}


@dataclasses.dataclass(frozen=True, order=True)
class Suite:
    flags: tuple[str, ...]  # that the server needs for it
    name: str


def read_table(path: pathlib.Path) -> list[dict[str, str]]:
    with open(path) as table:
        return list(csv.DictReader(table, delimiter="\t", quoting=csv.QUOTE_NONE))


def select(table: pathlib.Path, prefixes: list[str], features: set[str], without: set[str]) -> list[Suite]:
    """The suites with one of `features`, if any are given, and none of `without`. Sorted by flags, so that the server restarts seldom."""
    rows = [row for row in read_table(table) if row["class"] in ("run", "flags")]
    chosen: set[Suite] = set()
    for prefix in prefixes or ["."]:
        found = [row for row in rows if pathlib.PurePath(row["suite"]).is_relative_to(prefix)]
        if not found:
            raise SystemExit(f"no runnable suite in {prefix}")
        for row in found:
            used = set(row["features"].split(","))
            if used <= ADMISSION:
                used.add("admission")
            if (not features or used & features) and not used & without:
                chosen.add(Suite(tuple(re.findall(r"--\S+", row["needs"])), row["suite"]))
    if not chosen:
        raise SystemExit("no suite has these features")
    return sorted(chosen)


def known_failures() -> dict[str, dict[str, str]]:
    """The failing `step` and its `cause`, by suite."""
    return {row["suite"]: row for row in read_table(HERE / "known_failures.tsv")}
