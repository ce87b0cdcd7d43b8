"""Nodes that KWOK plays: Pods are ready at once, a Job's Pods succeed after a minute, and nothing runs."""

import contextlib
import pathlib
import threading
from collections.abc import Iterator

from framework import programs
from framework.whole_cluster.control_plane import NODE, RBAC, ControlPlane, Object, flags, kubelet_of

STAGES = pathlib.Path(__file__).resolve().parent / "stages.yaml"
CAPACITY = {"cpu": "10k", "memory": "100Ti", "ephemeral-storage": "100Ti", "pods": "10k"}
# KWOK reads more than the Node authorizer allows a kubelet. It gets these rights through a group of its own, and writes as a kubelet.
GROUP = "kwok"
READS = [
    {"apiGroups": [""], "resources": ["nodes"], "verbs": ["list"]},
    {"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "verbs": ["list", "watch"]},
]


def node(name: str) -> Object:
    """It has no address, so nothing connects to it."""
    return {
        "metadata": {
            "name": name,
            "labels": {"kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64"},
        },
        "status": {"capacity": CAPACITY, "allocatable": CAPACITY},
    }


@contextlib.contextmanager
def kwok(cluster: ControlPlane, name: str, number: int, stages: pathlib.Path) -> Iterator[None]:
    """Plays the kubelet of one Node, under that kubelet's name. `number` chooses the addresses of its Pods."""
    user = kubelet_of(name)
    user["groups"].append(GROUP)
    options = flags(
        {
            "kubeconfig": cluster.write_kubeconfig(f"kwok-{name}", "admintoken", user),
            "config": stages,
            "manage-single-node": name,
            "cidr": f"10.{100 + number}.0.1/16",
            "node-lease-duration-seconds": 40,
        }
    )
    with cluster.process([str(programs.find("kwok")), *options], cluster.work / f"kwok-{name}.log"):
        yield


@contextlib.contextmanager
def running(cluster: ControlPlane, count: int, also_local: str | None = None) -> Iterator[None]:
    """Creates Nodes, and also plays those that a test adds. `also_local`: a further namespace whose Pods are left to local_pods.py."""
    stages = cluster.work / STAGES.name
    stages.write_text(STAGES.read_text().replace("[portcullis]", f"[portcullis, {also_local or 'portcullis'}]"))
    cluster.call("POST", f"{RBAC}/clusterroles", {"metadata": {"name": GROUP}, "rules": READS})
    cluster.bind(GROUP, "Group", GROUP)
    played: set[str] = set()
    may_start = threading.Lock()

    def play(_: str, found: Object) -> None:
        name = found["metadata"]["name"]
        with may_start:
            if name not in played:
                played.add(name)
                processes.enter_context(kwok(cluster, name, len(played), stages))

    with contextlib.ExitStack() as processes:
        try:
            cluster.follow("/api/v1/nodes", play)
            for name in [NODE, *(f"kind-worker{number}" for number in range(1, count))]:
                cluster.call("POST", "/api/v1/nodes", node(name))
            cluster.require(
                "a node",
                lambda: (
                    sum(
                        bool(o["status"].get("conditions")) and not o["spec"].get("taints")
                        for o in cluster.items("/api/v1/nodes")
                    )
                    == count
                ),
            )
            yield
        finally:
            may_start.acquire()  # for good, because the watch outlives this block
