"""Nodes that KWOK plays: Pods are ready at once, a Job's Pods succeed after a minute, and nothing runs."""

import contextlib
import pathlib
from collections.abc import Iterator

import programs

from whole_cluster.control_plane import NODE, ControlPlane, Object, flags

STAGES = pathlib.Path(__file__).resolve().parent / "stages.yaml"
CAPACITY = {"cpu": "10k", "memory": "100Ti", "ephemeral-storage": "100Ti", "pods": "10k"}


def node(name: str) -> Object:
    """It has no address, so nothing connects to it."""
    return {"metadata": {"name": name, "labels": {"kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64"}},
            "status": {"capacity": CAPACITY, "allocatable": CAPACITY}}


@contextlib.contextmanager
def running(cluster: ControlPlane, count: int, also_local: str | None = None) -> Iterator[None]:
    """`also_local`: a further namespace whose Pods are left to local_pods.py."""
    stages = cluster.work / STAGES.name
    stages.write_text(STAGES.read_text().replace("[portcullis]", f"[portcullis, {also_local or 'portcullis'}]"))
    names = [NODE, *(f"kind-worker{number}" for number in range(1, count))]
    for name in names:
        cluster.call("POST", "/api/v1/nodes", node(name))
    options = flags({"kubeconfig": cluster.write_kubeconfig("kubelet"), "config": stages, "manage-all-nodes": "true",
                     "cidr": "10.244.0.1/16", "node-lease-duration-seconds": 40})
    with cluster.process([str(programs.find("kwok")), *options], cluster.work / "kwok.log"):
        cluster.require("a node", lambda: sum(bool(o["status"].get("conditions")) and not o["spec"].get("taints")
                                              for o in cluster.items("/api/v1/nodes")) == count)
        yield
