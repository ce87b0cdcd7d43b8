"""Kubernetes' own network-policy controller on the real node, and what it makes of the chart's NetworkPolicy."""

import contextlib
import socket

from framework.whole_cluster.control_plane import RBAC, Object, eventually, path_of
from framework.whole_cluster.local_pods import NAMESPACE as RELEASE_NAMESPACE
from stage import check

from node import pods, steps
from node.real_cluster import API_PORT, HOST, RealCluster
from node.release import Release

PROGRAM = "kube-network-policies"
READS = [
    {"apiGroups": [""], "resources": ["pods", "namespaces"], "verbs": ["list", "watch"]},
    {"apiGroups": ["networking.k8s.io"], "resources": ["networkpolicies"], "verbs": ["list", "watch"]},
]
WEBHOOK_PORT, OTHER_PORT = 9443, 8080
NEEDED = {API_PORT, 53, 443, 80}  # the API server, DNS, registries, and revocation lists
NOT_NEEDED = {22, OTHER_PORT}
CONNECT_SECONDS = 15  # the controller drops packets, so a blocked connection can only time out


def start_controller(cluster: RealCluster) -> None:
    """The guest must have PROGRAM in its /seed."""
    cluster.create("/api/v1/namespaces/kube-system/serviceaccounts", {"metadata": {"name": PROGRAM}})
    cluster.create(f"{RBAC}/clusterroles", {"metadata": {"name": PROGRAM}, "rules": READS})
    cluster.bind(PROGRAM, "User", f"system:serviceaccount:kube-system:{PROGRAM}")
    container = {
        "command": [f"/{PROGRAM}", "--disable-nri", "--metrics-bind-address=127.0.0.1:9080"],
        "securityContext": {"privileged": True},
        "volumeMounts": [{"name": "program", "mountPath": f"/{PROGRAM}"}],
    }
    cluster.create(
        pods.collection("kube-system"),
        pods.pod(
            PROGRAM,
            container,
            hostNetwork=True,
            serviceAccountName=PROGRAM,
            priorityClassName="system-node-critical",
            tolerations=[{"operator": "Exists"}],
            volumes=[{"name": "program", "hostPath": {"path": f"/seed/{PROGRAM}"}}],
        ),
    )
    pods.wait_until_ready(cluster, "kube-system", PROGRAM)


def open_ports(cluster: RealCluster, pod: Object, address: str, ports: set[int]) -> set[int]:
    """Those to which the Pod's container `idle` can connect."""
    script = (
        "".join(f"nc -w {CONNECT_SECONDS} {address} {port} -e sleep 0 && echo {port} & " for port in ports) + "wait"
    )
    output = cluster.run(
        "kubectl",
        "exec",
        "--namespace",
        pod["metadata"]["namespace"],
        pod["metadata"]["name"],
        "--container=idle",
        "--",
        "sh",
        "-c",
        script,
    )
    return set(map(int, output.split()))


def add_listener(cluster: RealCluster, replica: Object) -> None:
    """An ephemeral container shares the replica's network, and so its NetworkPolicy."""
    path = path_of(pods.collection(RELEASE_NAMESPACE), replica)
    container = {
        "name": "idle",
        "image": pods.IMAGE,
        "command": ["nc", "-ll", "-p", str(OTHER_PORT), "-e", "sleep", "0"],
    }
    cluster.call("PATCH", f"{path}/ephemeralcontainers", {"spec": {"ephemeralContainers": [container]}})
    cluster.require(
        "the ephemeral container",
        lambda: any(
            "running" in status["state"]
            for status in cluster.call("GET", path)["status"].get("ephemeralContainerStatuses", [])
        ),
    )
    cluster.require("its listener", lambda: open_ports(cluster, replica, "127.0.0.1", {OTHER_PORT}))


def network_policy(release: Release) -> None:
    """All steps run under the controller. This one shows that it blocks what the chart does not list."""
    cluster = release.cluster
    replica = release.replicas()[0]
    steps.start(release, steps.PODS, pods.pod("neighbour"))
    add_listener(cluster, replica)
    pods.wait_until_ready(cluster, steps.NAMESPACE, "neighbour")
    neighbour, address = pods.find(cluster, steps.NAMESPACE, "neighbour")[0], replica["status"]["podIP"]
    ports = NEEDED | NOT_NEEDED
    with contextlib.ExitStack() as listeners:
        for port in ports - {API_PORT}:
            listeners.enter_context(socket.create_server((HOST, port)))
        found = open_ports(cluster, neighbour, HOST, ports)
        check("a Pod without a NetworkPolicy reaches every port", found == ports, found)
        found = open_ports(cluster, replica, HOST, ports)
        check("a replica reaches only the ports that it needs", found == NEEDED, found)
    found = open_ports(cluster, neighbour, address, {WEBHOOK_PORT, OTHER_PORT})
    check("another Pod reaches only the webhook's port", found == {WEBHOOK_PORT}, found)

    release.deploy(release.current, f"--set=networkPolicy.ingressFrom[0].ipBlock.cidr={HOST}/32")
    check("ingressFrom keeps the replicas", address in [pod["status"]["podIP"] for pod in release.replicas()])
    check(
        "ingressFrom shuts out another Pod",
        eventually(lambda: not open_ports(cluster, neighbour, address, {WEBHOOK_PORT}), 4 * CONNECT_SECONDS),
    )
    steps.check_enforcement(release, "when only the API server may connect")
    release.deploy(release.current)
