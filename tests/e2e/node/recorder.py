"""A webhook that admits every request, and keeps one of each shape."""

import base64
import contextlib
import http.server
import json
import ssl
import threading
from collections.abc import Iterator
from typing import Any

import stage  # adds tests/record to the module path
from framework.whole_cluster.control_plane import USERS, ControlPlane, Object

import server

BOOKKEEPING = ("resourceVersion", "generation", "managedFields")
# These hold credentials, or are questions and not writes.
NOT_RECORDED = ("secrets", "tokenreviews", "subjectaccessreviews", "selfsubjectaccessreviews")


def differences(old: Any, new: Any, path: str) -> Iterator[str]:
    if old == new:
        return
    if path in ("metadata.labels", "metadata.annotations", "metadata.finalizers", "spec.taints"):
        before, after = (named_items(value, path) for value in (old, new))
        for name in before.keys() | after.keys():
            if before.get(name) != after.get(name):
                yield f"{path}[{'+' if name not in before else '-' if name not in after else ''}{name}]"
    elif path in ("metadata", "spec"):
        for name in ((old or {}).keys() | (new or {}).keys()) - set(BOOKKEEPING):
            yield from differences((old or {}).get(name), (new or {}).get(name), f"{path}.{name}")
    else:
        yield path


def named_items(value: Any, path: str) -> Object:
    if path == "spec.taints":
        return {f"{taint['key']}:{taint['effect']}": taint for taint in value or []}
    return dict.fromkeys(value, True) if isinstance(value, list) else value or {}


def milestones(old: Object, new: Object) -> Iterator[str]:
    """The changes of a Pod's status that belong to a preemption, an eviction or the Pod's end."""

    def is_target(status: Object) -> bool:
        return any(condition["type"] == "DisruptionTarget" for condition in status.get("conditions", []))

    if is_target(new) and not is_target(old):
        yield "status.conditions[+DisruptionTarget]"
    yield from (f"status.{name}" for name in ("phase", "nominatedNodeName") if old.get(name) != new.get(name))


def shape(request: Object) -> list[str]:
    """The fields that an update changes, with most of the status as one field. For a Pod, also what state it is in."""
    old, new = request["oldObject"] or {}, request["object"] or {}
    found = []
    if request["operation"] == "UPDATE":
        found = sorted(
            field for name in old.keys() | new.keys() for field in differences(old.get(name), new.get(name), name)
        )
    if request["kind"]["kind"] == "Pod" and request.get("subResource") == "status":
        found += milestones(old["status"], new["status"])
    elif request["kind"]["kind"] == "Pod":
        metadata = (old or new)["metadata"]
        found += ["(terminating)"] * ("deletionTimestamp" in metadata) + ["(mirror)"] * (
            "kubernetes.io/config.mirror" in metadata.get("annotations", {})
        )
    if request["operation"] == "DELETE" and request["options"].get("gracePeriodSeconds") == 0:
        found.append("(no grace period)")
    return found


def summary(request: Object) -> tuple[str, ...]:
    """Sender, operation, resource and shape. Of the requests with one summary, the first is kept."""
    resource = "/".join(filter(None, [request["resource"]["resource"], request.get("subResource")]))
    group = request["resource"]["group"]
    return (
        request["userInfo"]["username"],
        request["operation"],
        f"{resource} ({group})" if group else resource,
        " ".join(shape(request)),
    )


class Recorder(http.server.ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", server.PORTS.hook), Handler)
        self.scene = ""  # nothing is kept until the first one begins
        self.called: set[str] = set()
        self.kept: dict[str, dict[tuple[str, ...], Object]] = {"validating": {}, "mutating": {}}

    def keep(self, webhook: str, request: Object) -> None:
        self.called.add(webhook)
        is_staging = request["userInfo"]["username"] == USERS["admin"][0]
        if self.scene and not is_staging and request["resource"]["resource"] not in NOT_RECORDED:
            self.kept[webhook].setdefault(summary(request), {"scene": self.scene, "request": request})

    def lines(self) -> list[Object]:
        """A mutating webhook sees an object before the API server has prepared it. Its request is kept if that gives another shape."""
        validating = dict(self.kept["validating"])
        return [
            *validating.values(),
            *(
                line | {"webhook": "mutating"}
                for key, line in list(self.kept["mutating"].items())
                if key not in validating
            ),
        ]


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Recorder

    def handle(self) -> None:
        with contextlib.suppress(
            OSError, json.JSONDecodeError
        ):  # the API server drops a call when its own client has gone
            super().handle()

    def do_POST(self) -> None:
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = review.pop("request")
        self.server.keep(self.path.partition("?")[0].lstrip("/"), request)
        body = json.dumps(review | {"response": {"uid": request["uid"], "allowed": True}}).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


@contextlib.contextmanager
def recording(cluster: ControlPlane) -> Iterator[Recorder]:
    pki = cluster.work / "pki"
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(pki / "hook.crt", pki / "hook.key")
    with Recorder() as recorder:
        recorder.socket = context.wrap_socket(recorder.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=recorder.serve_forever, daemon=True).start()
        for webhook in recorder.kept:
            cluster.call(
                "POST",
                f"/apis/{stage.ADM}/{webhook}webhookconfigurations",
                {
                    "metadata": {"name": "recorder"},
                    "webhooks": [
                        {
                            "name": "recorder.example.com",
                            "failurePolicy": "Ignore",
                            "sideEffects": "None",
                            "admissionReviewVersions": ["v1"],
                            "timeoutSeconds": 30,
                            "rules": [
                                {"apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*/*"], "operations": ["*"]}
                            ],
                            "clientConfig": {
                                "url": f"https://127.0.0.1:{server.PORTS.hook}/{webhook}",
                                "caBundle": base64.b64encode((pki / "ca.crt").read_bytes()).decode(),
                            },
                        }
                    ],
                },
            )
        cluster.require(
            "the recorder",
            lambda: (
                cluster.call("POST", "/api/v1/namespaces/default/configmaps?dryRun=All", stage.config_map("probe"))
                and recorder.called == recorder.kept.keys()
            ),
        )
        try:
            yield recorder
        finally:
            recorder.shutdown()
