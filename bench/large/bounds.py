"""The limits that `--check` enforces at a tenth of the full size. Time has no limit, as it depends on the machine."""

from collections.abc import Iterator

from .controller_scenes import ROTATION, TAKEOVER
from .cost import Cost

# The most memory that each scene may use, with headroom of a fifth or more.
PEAK_MIB = {"rbac": 30, "tenants": 50, "cel_tenants": 37, "lookups": 50, "clones": 38, "together": 63, "pause": 38}
REQUESTS_PER_NAMESPACE = {
    ("clones", ROTATION): 4,
    ("clones", "restart"): 8,
    ("together", "start with existing reports"): 1,
    ("together", "all watches break"): 1,
    ("together", TAKEOVER): 7,
}
OTHER_REQUESTS = 100  # allowed in each step, for the journal and policy status


def exceeded(scene: str, teams: int, costs: list[Cost]) -> Iterator[str]:
    for bounded_scene, step in REQUESTS_PER_NAMESPACE:
        if bounded_scene == scene and all(cost.step != step for cost in costs):
            yield f"{scene}, {step}: the step was not measured"
    for cost in costs:
        place = f"{scene}, {cost.step}"
        if cost.peak_mib > PEAK_MIB[scene]:
            yield f"{place}: {cost.peak_mib} MiB, but at most {PEAK_MIB[scene]} are allowed"
        if cost.refused:
            yield f"{place}: {cost.refused} valid requests were refused"
        if (scene, cost.step) in REQUESTS_PER_NAMESPACE:
            most = REQUESTS_PER_NAMESPACE[scene, cost.step] * teams + OTHER_REQUESTS
            if cost.requests.total() > most:
                yield f"{place}: {cost.requests.total()} requests, but at most {most} are allowed"
