"""A cluster with an engine, in which the steps of a scene are measured."""

import collections
import contextlib
import pathlib
import re
import time
from collections.abc import Callable, Iterator

from .cluster import Cluster
from .cost import Cost, cpu_seconds, mebibytes, reset_peak
from .engines import PORT, Engine, Replica
from .harness import stage, wait
from .mock_storage import Collection

MOCKED = (
    "namespaces",
    "roles",
    "rolebindings",
    "pods",
    "replicasets",
    "deployments",
    "jobs",
    "secrets",
    "configmaps",
    "networkpolicies",
    "resourcequotas",
    "ingresses",
    "policyreports",
    "clusterpolicyreports",
)
ROUTINE = re.compile("watch |.* (leases|discovery)$")  # An idle replica makes these requests too.
LONGEST_STEP = 1500  # seconds
Installer = Callable[[Cluster], Engine]


class Site(Cluster):
    def __init__(self, work: pathlib.Path, install: Installer) -> None:
        super().__init__(work)
        self.engine = install(self)
        self.replicas: list[Replica] = []
        self.costs: list[Cost] = []

    def start(self, is_called: bool = True) -> None:
        """Start a replica. The API server calls only one replica, and the first to start is the leader."""
        replica = self.engine.start(PORT if is_called else stage.free_port())
        self.replicas.append(replica)
        wait(lambda: replica.get(self.engine.readiness)[0] == 200, "a ready replica", LONGEST_STEP)

    def stop(self) -> None:
        while self.replicas:
            self.replicas.pop().stop()

    def restart(self, step: str = "start") -> None:
        self.stop()
        with self.measure(step):
            self.start()

    def cut_watches(self) -> None:
        if self.proxy.watches:  # Kyverno's watches do not pass through the proxy.
            with self.measure("all watches break"):
                self.proxy.cut_watches()

    def requests(self) -> collections.Counter[str]:
        return collections.Counter(
            {label: count for label, count in dict(self.proxy.requests).items() if not ROUTINE.match(label)}
        )

    def settle(self, seconds: float = LONGEST_STEP) -> None:
        """Waits for three seconds without requests, queued work or more than idle CPU."""

        def is_quiet() -> bool:
            requests, cpu = self.requests(), cpu_seconds(self.replicas[-1].pid)
            time.sleep(3)
            return (
                requests == self.requests()
                and cpu_seconds(self.replicas[-1].pid) - cpu < 0.1
                and not self.replicas[0].is_working()
            )

        wait(is_quiet, "the replica to finish", seconds, 0)

    @contextlib.contextmanager
    def measure(self, step: str) -> Iterator[Cost]:
        api, cost = int((self.work / "api.pid").read_text()), Cost(step)
        for replica in self.replicas:
            reset_peak(replica.pid)
        cpu = {pid: cpu_seconds(pid) for pid in (api, *(replica.pid for replica in self.replicas))}
        requests, sent = self.requests(), self.proxy.bytes.copy()
        yield cost
        self.settle()
        pid = self.replicas[-1].pid
        cost.peak_mib, cost.rest_mib = mebibytes(pid, "VmHWM"), mebibytes(pid, "VmRSS")
        cost.cpu, cost.api_server_cpu = (cpu_seconds(pid) - cpu.get(pid, 0), cpu_seconds(api) - cpu[api])
        cost.requests, cost.bytes = (self.requests() - requests, self.proxy.bytes.copy() - sent)
        if self.replicas[0].log.read_text().count("this replica runs the controllers") > 1:
            cost.note += " DISTURBED: the replica has lost its Lease at some time"
        self.costs.append(cost)
        print(cost, flush=True)


@contextlib.contextmanager
def installed(install: Installer, is_mock: bool) -> Iterator[Site]:
    """Yield a cluster with the engine. With `is_mock`, MOCKED resources are served from memory and skip admission."""
    flags = {
        "advertise-address": "127.0.0.1",
        "endpoint-reconciler-type": "none",
        "audit-log-path": "",
        "audit-policy-file": "",
    }
    with stage.shared_server(flags) as shared:
        site = Site(pathlib.Path(shared["work"]), install)
        if is_mock:
            site.proxy.mocked = {resource: Collection() for resource in MOCKED}
        try:
            yield site
        finally:
            for replica in site.replicas:
                replica.process.kill()
                replica.process.wait()
                problems = [
                    line
                    for line in replica.log.read_text().splitlines()
                    if re.search('"level":"(error|warn)(?!.*transfer closed)', line)
                ]
                for line in problems[:3]:
                    print(f"  one of {len(problems)} problems in the log: {line[:300]}")
            site.proxy.shutdown()
