"""Substitutes for the scheduler and the kubelet, and a faster namespace controller."""

import base64
import contextlib
import http.client
import json
import threading
import time
from collections.abc import Callable

from control_plane import NO_ANSWER, NODE, ControlPlane, Object, path_of
from server import PORTS

KUBELET = {"username": f"system:node:{NODE}", "groups": ["system:nodes", "system:masters"]}
SCHEDULER = {"username": "system:kube-scheduler", "groups": ["system:masters"]}
DISCOVERY = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
# Resources that have another name in etcd.
STORED_AS = {"ingresses": "ingress", "replicationcontrollers": "controllers"}


def advance_pod(cluster: ControlPlane, path: str, pod: Object) -> None:
    """A Pod is bound, is ready at once, and disappears when it is deleted."""
    metadata = pod["metadata"]
    if "deletionTimestamp" in metadata:
        if any(owner["kind"] == "Job" for owner in metadata.get("ownerReferences", [])):
            time.sleep(2)  # a suite expects the Pod of a deleted Job to use some of its grace period
        cluster.call("DELETE", path, {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}}, KUBELET)
    elif "nodeName" not in pod["spec"]:
        cluster.call("POST", path + "/binding", {"metadata": {"name": metadata["name"]}, "target": {"kind": "Node", "name": NODE}}, SCHEDULER)
    elif pod["status"]["phase"] == "Pending":
        running = {"ready": True, "started": True, "state": {"running": {}}}
        status = {
            "phase": "Running",
            "conditions": [{"type": name, "status": "True"} for name in ("Initialized", "Ready", "ContainersReady", "PodScheduled")],
            "containerStatuses": [{"name": c["name"], "image": c["image"], **running} for c in pod["spec"]["containers"]],
        }
        cluster.call("PATCH", path + "/status", {"status": status}, KUBELET)


def stored_resources(namespace: str) -> set[str]:
    """The resources that have objects in the namespace. One call to etcd saves the API server about sixty."""
    query = {"key": base64.b64encode(b"/registry/").decode(), "range_end": base64.b64encode(b"/registry0").decode(), "keys_only": True}
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", PORTS.etcd)) as etcd:
        etcd.request("POST", "/v3/kv/range", json.dumps(query))
        keys = [base64.b64decode(entry["key"]).decode().split("/") for entry in json.load(etcd.getresponse())["kvs"]]
    return {part for key in keys if key[-2] == namespace for part in key[:-2]}


def collections_in(cluster: ControlPlane, namespace: str) -> list[str]:
    """One URL for each resource with objects in the namespace, in its preferred version."""
    stored = stored_resources(namespace)
    if not stored:
        return []
    urls: dict[tuple[str, str], str] = {}
    for group in [group for root in ("/api", "/apis") for page in cluster.stream(root, DISCOVERY) for group in page.get("items", [])]:
        prefix = f"/apis/{group['metadata']['name']}" if group["metadata"].get("name") else "/api"
        for version in group["versions"]:
            for resource in version.get("resources", []):
                plural = resource["resource"]
                if resource["scope"] == "Namespaced" and STORED_AS.get(plural, plural) in stored:
                    urls.setdefault((prefix, plural), f"{prefix}/{version['version']}/namespaces/{namespace}/{plural}")
    return list(urls.values())


def finish_namespace(cluster: ControlPlane, path: str, namespace: Object) -> None:
    """Empties a deleted Namespace without the real controller's five-second delay. That controller handles whatever remains."""
    if "deletionTimestamp" not in namespace["metadata"] or namespace["status"].get("conditions") or not namespace["spec"].get("finalizers"):
        return
    for _ in range(8):
        time.sleep(0.1)
        left = collections_in(cluster, namespace["metadata"]["name"])
        if not left:
            cluster.call("PUT", path + "/finalize", namespace | {"spec": {}})
            return
        for url in left:
            cluster.call("DELETE", url + "?propagationPolicy=Background")


def follow(cluster: ControlPlane, collection: str, react: Callable[[ControlPlane, str, Object], None]) -> None:
    while True:
        with contextlib.suppress(*NO_ANSWER):
            for event in cluster.stream(collection + "?watch=1&timeoutSeconds=60"):
                if event.get("type") in ("ADDED", "MODIFIED"):
                    react(cluster, path_of(collection, event["object"]), event["object"])
        time.sleep(0.2)


def start(cluster: ControlPlane) -> None:
    """They run until the process ends. The Node has no address, so nothing connects to it."""
    cluster.call("POST", "/api/v1/nodes", {
        "metadata": {"name": NODE, "labels": {"kubernetes.io/hostname": NODE, "kubernetes.io/os": "linux"}},
        "status": {"conditions": [{"type": "Ready", "status": "True"}]}})
    for collection, react in (("/api/v1/pods", advance_pod), ("/api/v1/namespaces", finish_namespace)):
        threading.Thread(target=follow, args=(cluster, collection, react), daemon=True).start()
