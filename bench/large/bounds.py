"""What `--check` allows at a tenth of the full size. It bounds no time, which depends on the machine."""

from collections.abc import Iterator

from .controller_scenes import ROTATION, TAKEOVER
from .cost import Cost

# About a quarter above what the scenes take.
PEAK_MIB = {"rbac": 32, "tenants": 50, "lookups": 80, "clones": 45, "together": 60}
REQUESTS_PER_NAMESPACE = {ROTATION: 4, TAKEOVER: 4}
OTHER_REQUESTS = 100  # of a step, for the journal and the status of policies


def exceeded(scene: str, teams: int, costs: list[Cost]) -> Iterator[str]:
    for cost in costs:
        place = f"{scene}, {cost.step}"
        if cost.peak_mib > PEAK_MIB[scene]:
            yield f"{place}: {cost.peak_mib} MiB, but at most {PEAK_MIB[scene]} are allowed"
        if cost.refused:
            yield f"{place}: {cost.refused} valid requests were refused"
        if cost.step in REQUESTS_PER_NAMESPACE:
            most = REQUESTS_PER_NAMESPACE[cost.step] * teams + OTHER_REQUESTS
            if cost.requests.total() > most:
                yield f"{place}: {cost.requests.total()} requests, but at most {most} are allowed"
