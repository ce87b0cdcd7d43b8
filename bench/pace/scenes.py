"""The scenes. Each prints its figures, and returns whether the engine has finished its work within the limit."""

import contextlib
import dataclasses
import os
import statistics
import sys
import time
from collections.abc import Callable

from large.cost import cpu_seconds
from large.harness import SceneError, wait
from large.objects import Json
from large.site import Site

from . import policies
from .history import Change, Test, revision_of
from .tenants import EngineEndedError, Tenants, create_at_once, require_running, tenant_names

READS = ("get", "list")


class Traffic:
    """Counts the engine's calls and CPU time from now on. Watches add bytes, but no calls."""

    def __init__(self, site: Site) -> None:
        self.site, self.requests, self.bytes = site, site.requests(), site.proxy.bytes.copy()
        self.cpu = self.engine_cpu()

    def engine_cpu(self) -> float:
        return sum(cpu_seconds(replica.pid) for replica in self.site.replicas)

    def describe(self, tenants: int) -> str:
        requests, sent = self.site.requests() - self.requests, self.site.proxy.bytes.copy() - self.bytes
        reads = sum(count for label, count in requests.items() if label.split()[0] in READS)
        most = ", ".join(f"{count / tenants:.1f} {label}" for label, count in requests.most_common(12))
        return (
            f"for each tenant {(self.engine_cpu() - self.cpu) / tenants * 1000:.1f} ms of CPU time, "
            f"{requests.total() / tenants:.1f} calls, of which {reads / tenants:.1f} read, "
            f"and {sent.total() / tenants / 1000:.0f} kB [{most}]"
        )


@dataclasses.dataclass
class Disturbance:
    """A change during a backlog. It is answered when the tenant's object of that kind passes `test`."""

    name: str
    tenant: str
    kind: str
    test: Test
    revision: int
    began: float = dataclasses.field(default_factory=time.monotonic)


class Backlog:
    """`outcome` returns the change with which the engine has done the scene's work for a tenant."""

    def __init__(self, tenants: Tenants, outcome: Callable[[str], Change | None]) -> None:
        self.tenants, self.history, self.outcome = tenants, tenants.history, outcome
        self.done: dict[str, Change] = {}
        self.traffic, self.began = Traffic(tenants.site), time.monotonic()

    def waiting(self) -> list[str]:
        self.done |= {name: end for name in self.tenants.names if name not in self.done and (end := self.outcome(name))}
        return [name for name in self.tenants.names if name not in self.done]

    def time_left(self) -> float:
        return self.began + self.tenants.limit - time.monotonic()

    def advance(self, share: float) -> None:
        """Waits until that share of the tenants is served, or the time is over."""
        while len(self.waiting()) > (1 - share) * len(self.tenants.names) and self.time_left() > 0:
            self.history.check()
            require_running(self.tenants.site)
            time.sleep(0.2)

    def victim(self, taken: list[str]) -> str:
        """Chooses a tenant that has its objects, and if possible one whose turn has not come."""
        candidates = [*self.done, *self.waiting()]
        return next(name for name in reversed(candidates) if name not in taken and self.history.has_objects(name))

    def repair(self, name: str) -> Disturbance:
        site, deny = self.tenants.site, policies.generated("NetworkPolicy", name)
        before = revision_of(site.get(deny))
        site.call("DELETE", site.api.obj_path(deny))

        def deletion() -> Change | None:
            return self.history.first("NetworkPolicy", name, lambda stored: not stored, before)

        wait(deletion, "the deletion", pause=0.01)
        deleted = deletion()
        assert deleted
        return Disturbance("repair", name, "NetworkPolicy", bool, deleted.revision, deleted.seen)

    def revoke(self, name: str) -> Disturbance:
        changed = self.tenants.patch(policies.tenant(name), {"metadata": {"labels": dict.fromkeys(policies.LABELS)}})
        self.tenants.names.remove(name)
        return Disturbance("revocation", name, "RoleBinding", lambda stored: not stored, revision_of(changed))

    def answer(self, one: Disturbance) -> Change | None:
        return self.history.first(one.kind, one.tenant, one.test, one.revision)

    def describe(self, one: Disturbance) -> str:
        answer = self.answer(one)
        others = [self.done.get(name) for name in self.tenants.names if name != one.tenant]
        waiting = [end for end in others if not end or end.revision > one.revision]
        first = sum(1 for end in waiting if end and (not answer or end.revision < answer.revision))
        took = f"took {answer.seen - one.began:.1f} s" if answer else "has NOT happened"
        return f"the {one.name} {took}, after {first} of {len(waiting)} waiting tenants"

    def play(self, cause: Callable[[], object]) -> bool:
        """Calls `cause`, and follows the backlog that it makes."""
        try:
            cause()
            return self.follow()
        except EngineEndedError as error:
            served = len(self.tenants.names) - len(self.waiting())
            print(f"    THE ENGINE EXITED after {time.monotonic() - self.began:.0f} s: {served} tenants are served")
            print(error, file=sys.stderr)
            return False

    def follow(self) -> bool:
        """A repair becomes due after a tenth of the backlog, and a revocation after a fifth."""
        disturbances: list[Disturbance] = []
        for share, disturb in ((0.1, self.repair), (0.2, self.revoke)):
            self.advance(share)
            if self.time_left() > 0:
                disturbances.append(disturb(self.victim([one.tenant for one in disturbances])))
        self.advance(1)
        waiting, is_idle = self.waiting(), False
        if waiting:
            print(f"    NOT FINISHED after {time.monotonic() - self.began:.0f} s: {len(self.done)} tenants are served")
        else:
            print(f"    {max(end.seen for end in self.done.values()) - self.began:.1f} s until the last object")
            with contextlib.suppress(SceneError):
                self.tenants.site.settle(self.time_left())
                is_idle = True
        print(f"    {'' if is_idle else 'STILL BUSY; so far '}{self.traffic.describe(self.tenants.count)}")
        for one in disturbances:
            print("    " + self.describe(one))
        print(f"    load average {os.getloadavg()[0]:.1f}")
        return is_idle


def tenant(tenants: Tenants) -> bool:
    """Five new tenants, each after the engine has become idle."""
    traffic, times = Traffic(tenants.site), []
    for name in (f"single-{number}" for number in range(5)):
        began = time.monotonic()
        tenants.site.create(policies.tenant(name))
        tenants.site.settle(tenants.limit)
        end = tenants.history.completion(name)
        if not end:
            raise SceneError("the engine is idle, but a tenant lacks objects")
        times.append(end.seen - began)
    print(f"    {statistics.median(times):.2f} s until the last object\n    {traffic.describe(len(times))}")
    return True


def burst(tenants: Tenants) -> bool:
    """Twenty clients create all Namespaces."""
    tenants.names = tenant_names(tenants.count)
    backlog = Backlog(tenants, tenants.history.completion)
    return backlog.play(lambda: create_at_once(tenants.site, [policies.tenant(name) for name in tenants.names]))


def spread(tenants: Tenants, changed: Json, member: str, kind: str, wanted: Json) -> bool:
    """Replaces `member` of `changed`, and follows the backlog until that member of each object of `kind` is `wanted`."""

    def is_current(stored: Json | None) -> bool:
        return stored is not None and stored[member] == wanted

    tenants.fill()
    backlog = Backlog(tenants, lambda name: tenants.history.first(kind, name, is_current))
    return backlog.play(lambda: tenants.patch(changed, {member: changed[member]}))


def edit(tenants: Tenants) -> bool:
    """The policy raises every tenant's quota."""
    return spread(tenants, tenants.policy("30"), "spec", "ResourceQuota", {"hard": {"pods": "30"}})


def rotation(tenants: Tenants) -> bool:
    """The source of the cloned Secret changes."""
    source = policies.source("dHdv")
    return spread(tenants, source, "data", "Secret", source["data"])


# The edit comes last, because Kyverno stays busy for long after it.
SCENES = {scene.__name__: scene for scene in (tenant, burst, rotation, edit)}
