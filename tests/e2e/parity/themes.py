"""What a case is about. Consecutive seeds share a theme, because the webhooks of cases that are in force together affect each other."""

from . import cases, kinds, reads
from .dice import Dice, Json

BLOCK = 25  # seeds of one theme in a row
THEMES = (cases.plain, kinds.versions, reads.lookups, kinds.wildcards, reads.json_text, cases.plain, kinds.subresources, reads.chains, kinds.owned, cases.plain)


def draw(seed: int) -> Json:
    theme = THEMES[seed // BLOCK % len(THEMES)]
    return cases.unshared({"id": str(seed), "theme": theme.__name__} | theme(Dice(seed)))
