"""Workloads for the real node. Their only image is a shell that sleeps."""

from framework.whole_cluster.control_plane import ControlPlane, Object

IMAGE = "localhost/idle:1"


def collection(namespace: str) -> str:
    return f"/api/v1/namespaces/{namespace}/pods"


def pod(name: str, container: Object | None = None, **spec: object) -> Object:
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "labels": {"app": name}},
        "spec": {"containers": [{"name": "idle", "image": IMAGE} | (container or {})], **spec},
    }


def controller(of: Object, **spec: object) -> Object:
    """A Deployment, DaemonSet or Job of that Pod."""
    metadata = dict(of["metadata"])
    return {
        "metadata": {"name": metadata.pop("name")},
        "spec": {"template": {"metadata": metadata, "spec": of["spec"]}, **spec},
    }


def selector(name: str) -> Object:
    return {"matchLabels": {"app": name}}


def filling(name: str, node: Object, **spec: object) -> Object:
    """A Pod that leaves no CPU on that Node for another."""
    return pod(name, {"resources": {"requests": {"cpu": node["status"]["allocatable"]["cpu"]}}}, **spec)


def find(cluster: ControlPlane, namespace: str, name: str) -> list[Object]:
    """The Pod of that name, or those of the controller of that name."""
    return cluster.items(f"{collection(namespace)}?labelSelector=app={name}")


def has_ready_condition(item: Object) -> bool:
    return any(
        (condition["type"], condition["status"]) == ("Ready", "True")
        for condition in item.get("status", {}).get("conditions", [])
    )


def is_ready(found: Object) -> bool:
    return "deletionTimestamp" not in found["metadata"] and has_ready_condition(found)


def wait_until_ready(cluster: ControlPlane, namespace: str, *names: str) -> None:
    cluster.require(
        f"the Pods {', '.join(names)}",
        lambda: all(any(map(is_ready, find(cluster, namespace, name))) for name in names),
    )


def create_namespace(cluster: ControlPlane, name: str) -> None:
    cluster.call("POST", "/api/v1/namespaces", {"metadata": {"name": name}})
    cluster.require(
        f"the namespace {name}", lambda: cluster.call("GET", f"/api/v1/namespaces/{name}/serviceaccounts/default")
    )
