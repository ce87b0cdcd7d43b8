"""A cluster in which an engine runs the tenant policy, and the ways to add tenants to it."""

import concurrent.futures
from collections.abc import Callable

from large.harness import SceneError, wait
from large.objects import NAMESPACE, Json
from large.site import Site

from . import policies
from .history import History
from .kyverno import KyvernoRelease

CLIENTS = 20


class EngineEndedError(SceneError):
    """A process of the engine has exited, for example because it has lost its Lease."""


def tenant_names(count: int) -> list[str]:
    return [f"team-{number:05}" for number in range(count)]


def require_running(site: Site) -> None:
    """Nothing restarts a process here, so an engine that has ended must not count as a slow one."""
    for replica in site.replicas:
        if (status := replica.process.poll()) is not None:
            raise EngineEndedError(f"a process has ended with {status}: {replica.log.read_text()[-4000:]}")


def create_at_once(site: Site, documents: list[Json]) -> None:
    try:
        with concurrent.futures.ThreadPoolExecutor(CLIENTS) as pool:
            list(pool.map(site.create, documents))
    finally:
        require_running(site)


class Tenants:
    """`count` is the size of a backlog, and `limit` the seconds for which a scene may run."""

    def __init__(self, site: Site, policy: Callable[[str], Json], count: int, limit: float) -> None:
        self.site, self.policy, self.count, self.limit = site, policy, count, limit
        self.history = History(site)
        self.names: list[str] = []  # of the tenants that a burst or `fill` has added, and that still are tenants
        site.create(policies.source("b25l"), policy("20"))
        self.start_engine(NAMESPACE)

    def start_engine(self, probe: str) -> None:
        """Returns when the engine has served the new tenant `probe`, and is idle."""
        self.site.start()
        if isinstance(self.site.engine, KyvernoRelease):
            self.site.replicas.append(self.site.engine.start_background_controller())
        self.site.settle()
        [tenant] = self.site.create(policies.tenant(probe))
        for attempt in range(12):
            try:
                wait(lambda: self.history.completion(probe), "the objects of the first tenant", 10, 0.1)
                return self.site.settle()
            except SceneError:
                if self.history.completion(probe):
                    raise
            # Kyverno misses a trigger that comes before its webhook.
            self.patch(tenant, {"metadata": {"annotations": {"attempt": str(attempt)}}})
        raise SceneError(f"the first tenant gets no objects: {self.site.replicas[-1].log.read_text()[-2000:]}")

    def patch(self, document: Json, patch: Json) -> Json:
        return self.site.call("PATCH", self.site.api.obj_path(document), patch)

    def fill(self) -> None:
        """Unless a burst has added the tenants, adds them at the pace at which the engine serves them."""
        if self.names:
            return
        self.names = tenant_names(self.count)
        for first in range(0, self.count, CLIENTS):
            self.add_and_await(self.names[first : first + CLIENTS])
        self.site.settle()

    def add_and_await(self, names: list[str]) -> None:
        create_at_once(self.site, [policies.tenant(name) for name in names])
        wait(lambda: all(map(self.history.completion, names)), "the objects of new tenants", pause=0.05)
