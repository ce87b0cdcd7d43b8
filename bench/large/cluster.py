"""A real API server behind the counting proxy, and a quick way to fill it."""

import base64
import contextlib
import functools
import http.client
import itertools
import json
import pathlib
from collections.abc import Iterator
from typing import Any

from .harness import SceneError, require, server, wait
from .mock_storage import Entry, Request
from .objects import Json, encode, stamp, uid_of_copies
from .proxy import Proxy


def etcd_peak_mib() -> int:
    """Return the size of etcd's file, which never shrinks. End the scene if etcd has reached its quota."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", server.PORTS.etcd, timeout=120)) as etcd:
        etcd.request("POST", "/v3/maintenance/status", "{}")
        status = json.load(etcd.getresponse())
    require(not status.get("errors"), f"etcd: {status.get('errors')}")
    return int(status["dbSize"]) >> 20


def etcd_prefix(api_version: str, resource: str) -> str:
    group = api_version.partition("/")[0]
    if group.endswith(("kyverno.io", "wgpolicyk8s.io")):
        return f"/registry/{group}/{resource}"
    return "/registry/" + ("ingress" if resource == "ingresses" else resource)


class Cluster:
    def __init__(self, work: pathlib.Path) -> None:
        self.work, self.api = work, server.Api()
        self.proxy = Proxy(server.PORTS.api, self.api.ctx)
        wait(lambda: self.api.req("GET", "/readyz")[0] == 200, "the API server")
        self.api.discover()

    def define(self, crds: list[Json]) -> None:
        self.create(*crds)
        wanted = {
            (f"{crd['spec']['group']}/{one['name']}", crd["spec"]["names"]["kind"])
            for crd in crds
            for one in crd["spec"]["versions"]
            if one["served"]
        }
        wait(lambda: self.api.discover() or wanted <= self.api.kinds.keys(), "the CRDs")

    def write_kubeconfig(self, cluster: Json, user: Json, name: str = "kubeconfig") -> pathlib.Path:
        config = {
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": "c",
            "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}],
            "clusters": [{"name": "c", "cluster": cluster}],
            "users": [{"name": "c", "user": user}],
        }
        (self.work / name).write_bytes(encode(config))
        return self.work / name

    def token(self, namespace: str, account: str) -> str:
        path = f"/api/v1/namespaces/{namespace}/serviceaccounts/{account}/token"
        return str(self.call("POST", path, {"spec": {"expirationSeconds": 86400}})["status"]["token"])

    def call(self, method: str, path: str, body: Json | None = None, is_real: bool = False) -> Json:
        request = Request(method, path, {}, encode(body))
        if not is_real and (collection := self.proxy.collection(request)):
            status, text = collection.answer(request)
            answer = json.loads(text)
        else:
            status, _, answer = self.api.req(
                method, path, body, ctype="application/merge-patch+json" if method == "PATCH" else "application/json"
            )
        if status >= 300 and not (status == 404 and method in ("GET", "DELETE")):
            raise SceneError(f"{method} {path}: {answer}")
        return dict(answer) if status < 300 else {}

    def create(self, *documents: Json) -> list[Json]:
        return [self.call("POST", self.api.obj_path(one, False), one) for one in documents]

    def get(self, document: Json) -> Json:
        return self.call("GET", self.api.obj_path(document))

    def update(self, document: Json, **members: Any) -> None:
        self.call("PUT", self.api.obj_path(document), self.get(document) | members)

    def refusal(self, document: Json, user: Json | None = None) -> str:
        """Return the message with which a dry run is denied, or an empty string. Any thread may call this."""
        status, _, answer = server.Api().req(
            "POST", self.api.obj_path(document, False) + "?dryRun=All", document, user=user
        )
        return "" if status < 300 else " ".join(answer["message"].split())

    def as_stored(self, prototype: Json, awaits_status: bool = False) -> Json:
        """Return the object as the API server stores it, with its defaults and managedFields."""
        path, call = (self.api.obj_path(prototype), functools.partial(self.call, is_real=True))
        call("POST", self.api.obj_path(prototype, False) + "?fieldManager=helm", prototype)
        if "status" in prototype:
            call("PATCH", path + "/status?fieldManager=controller", {"status": prototype["status"]})
        if awaits_status:
            wait(lambda: call("GET", path).get("status"), "the status of a policy")
        stored = call("GET", path)
        if prototype["kind"] != "Namespace":
            call("DELETE", path + "?gracePeriodSeconds=0&propagationPolicy=Background")
        return stored

    def fill(self, prototype: Json, count: int, teams: int) -> None:
        """Spreads copies over the namespaces. They go straight into etcd, as in a restore, which is much cheaper."""
        stored = prototype if "uid" in prototype["metadata"] else self.as_stored(prototype)
        resource = self.api.kinds[stored["apiVersion"], stored["kind"]][0]
        collection = self.proxy.mocked.get(resource)
        metadata = stored["metadata"] | {
            "uid": uid_of_copies(stored),
            "resourceVersion": "9000000" if collection else "",
        }
        texts = {False: encode(stored | {"metadata": metadata}), True: encode({"metadata": metadata})}
        place = f"{metadata.get('namespace', '')}/{metadata['name']}".encode()

        def text(serial: int, metadata_only: bool) -> bytes:
            return stamp(texts[metadata_only], serial % teams, serial)

        places = sorted((stamp(place, serial % teams, serial).decode(), serial) for serial in range(count))
        if collection:
            for one, serial in places:
                collection.set(
                    (one.split("/")[0], one.split("/")[1]),
                    Entry(metadata.get("labels", {}), functools.partial(text, serial)),
                )
            return
        prefix = etcd_prefix(stored["apiVersion"], resource)
        pairs = ((f"{prefix}/{one.lstrip('/')}", text(serial, False)) for one, serial in places)
        self.store(pairs, batch=min(100, 1_000_000 // len(texts[False])) or 1)

    def store(self, pairs: Iterator[tuple[str, bytes]], batch: int) -> None:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", server.PORTS.etcd, timeout=120)) as etcd:
            while some := list(itertools.islice(pairs, batch)):
                puts = [
                    {
                        "request_put": {
                            "key": base64.b64encode(key.encode()).decode(),
                            "value": base64.b64encode(value).decode(),
                        }
                    }
                    for key, value in some
                ]
                etcd.request("POST", "/v3/kv/txn", encode({"success": puts}))
                if b'"succeeded":true' not in (answer := etcd.getresponse().read()):
                    raise SceneError(f"etcd: {answer!r}")
