"""Whether the mismatches of a case are announced."""

from . import compare
from .dice import Json


def judge(case: Json, kyverno: Json, ours: Json) -> list[compare.Mismatch]:
    return list(compare.mismatches(kyverno, ours))
