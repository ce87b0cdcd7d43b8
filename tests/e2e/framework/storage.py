"""Lists and removes the objects of a test's API server in its etcd, where no kind is overlooked and no finalizer or webhook interferes."""

import base64
import contextlib
import http.client
import json

import server

# The API server's own bookkeeping
INTERNAL = (
    b"/registry/masterleases/",
    b"/registry/peerserverleases/",
    b"/registry/ranges/",
    b"/registry/leases/kube-system/apiserver-",
)
LARGEST_TRANSACTION = 128


def call(method, body):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", server.PORTS.etcd, timeout=60)) as connection:
        connection.request("POST", f"/v3/kv/{method}", json.dumps(body))
        response = connection.getresponse()
        assert response.status == 200, response.read()
        return json.load(response)


def encoded(key):
    return base64.b64encode(key).decode()


def keys():
    """One for each stored object."""
    found = call("range", {"key": encoded(b"/registry/"), "range_end": encoded(b"/registry0"), "keys_only": True})
    return {key for item in found["kvs"] if not (key := base64.b64decode(item["key"])).startswith(INTERNAL)}


def remove(unwanted):
    deletions = [{"request_delete_range": {"key": encoded(key)}} for key in sorted(unwanted)]
    for first in range(0, len(deletions), LARGEST_TRANSACTION):
        call("txn", {"success": deletions[first : first + LARGEST_TRANSACTION]})
