"""A faster namespace controller, because nearly every suite waits for the deletion of a Namespace."""

import base64
import contextlib
import http.client
import json
import time

from framework.whole_cluster.control_plane import ControlPlane, Object, path_of  # adds tests/record to the module path

from server import PORTS

NAMESPACES = "/api/v1/namespaces"
DISCOVERY = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
# Resources that have another name in etcd.
STORED_AS = {"ingresses": "ingress", "replicationcontrollers": "controllers"}


def stored_resources(namespace: str) -> set[str]:
    """The resources that have objects in the namespace. One call to etcd saves the API server about sixty."""
    query = {
        "key": base64.b64encode(b"/registry/").decode(),
        "range_end": base64.b64encode(b"/registry0").decode(),
        "keys_only": True,
    }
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
    for group in [
        group
        for root in ("/api", "/apis")
        for page in cluster.stream(root, DISCOVERY)
        for group in page.get("items", [])
    ]:
        prefix = f"/apis/{group['metadata']['name']}" if group["metadata"].get("name") else "/api"
        for version in group["versions"]:
            for resource in version.get("resources", []):
                plural = resource["resource"]
                if resource["scope"] == "Namespaced" and STORED_AS.get(plural, plural) in stored:
                    urls.setdefault((prefix, plural), f"{prefix}/{version['version']}/namespaces/{namespace}/{plural}")
    return list(urls.values())


def finish_namespace(cluster: ControlPlane, path: str, namespace: Object) -> None:
    """Empties a deleted Namespace without the real controller's five-second delay. That controller handles whatever remains."""
    if (
        "deletionTimestamp" not in namespace["metadata"]
        or namespace["status"].get("conditions")
        or not namespace["spec"].get("finalizers")
    ):
        return
    for _ in range(8):
        time.sleep(0.1)
        left = collections_in(cluster, namespace["metadata"]["name"])
        if not left:
            cluster.call("PUT", path + "/finalize", namespace | {"spec": {}})
            return
        for url in left:
            cluster.call("DELETE", url + "?propagationPolicy=Background")


def start(cluster: ControlPlane) -> None:
    cluster.follow(
        NAMESPACES,
        lambda event, o: None if event == "DELETED" else finish_namespace(cluster, path_of(NAMESPACES, o), o),
    )
