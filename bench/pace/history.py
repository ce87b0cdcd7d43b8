"""Follows the generated objects through watches of its own, which are neither delayed nor counted."""

import contextlib
import http.client
import json
import threading
import time
from collections.abc import Callable
from typing import NamedTuple

from large.cluster import Cluster
from large.harness import require, server
from large.objects import Json

from .policies import GENERATED


class Change(NamedTuple):
    revision: int  # of etcd, which orders the changes of all kinds
    seen: float  # on the monotonic clock
    stored: Json | None  # None after a deletion


Test = Callable[[Json | None], bool]


def revision_of(stored: Json) -> int:
    return int(stored["metadata"]["resourceVersion"])


class History:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.changes: dict[tuple[str, str], list[Change]] = {}  # by kind and namespace
        self.watches = [threading.Thread(target=self.follow, args=[kind], daemon=True) for kind in GENERATED]
        for watch in self.watches:
            watch.start()

    def follow(self, kind: str) -> None:
        version, name = GENERATED[kind]
        path = self.cluster.api.path(version, kind).replace("/namespaces/default", "")
        query = f"?watch=1&resourceVersion=0&fieldSelector=metadata.name%3D{name}"
        connection = http.client.HTTPSConnection("127.0.0.1", server.PORTS.api, context=self.cluster.api.ctx)
        with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
            connection.request("GET", path + query, headers={"Authorization": "Bearer admintoken"})
            for line in connection.getresponse():
                event = json.loads(line)
                stored = event["object"]
                change = Change(revision_of(stored), time.monotonic(), None if event["type"] == "DELETED" else stored)
                self.changes.setdefault((kind, stored["metadata"]["namespace"]), []).append(change)

    def check(self) -> None:
        require(all(watch.is_alive() for watch in self.watches), "the API server has ended a watch of the benchmark")

    def first(self, kind: str, namespace: str, test: Test, after: int = 0) -> Change | None:
        changes = self.changes.get((kind, namespace), [])
        return next((one for one in changes if one.revision > after and test(one.stored)), None)

    def has_objects(self, namespace: str) -> bool:
        """Returns whether a tenant has all its objects now. Kyverno deletes them when a GeneratingPolicy is edited."""
        return all((changes := self.changes.get((kind, namespace))) and changes[-1].stored for kind in GENERATED)

    def completion(self, namespace: str) -> Change | None:
        """Returns the change that gave a tenant the last of its objects."""
        found = [change for kind in GENERATED if (change := self.first(kind, namespace, bool))]
        return max(found, key=lambda change: change.revision) if len(found) == len(GENERATED) else None
