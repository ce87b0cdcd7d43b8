"""The cluster that the suites expect: an API server, a controller manager, and the names of a kind cluster."""

import base64
import contextlib
import http.client
import json
import os
import pathlib
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

import stage  # adds tests/record to the module path
import server

Object = dict[str, Any]
NO_ANSWER = (OSError, ValueError, http.client.HTTPException)
NODE = "kind-control-plane"
# Name and groups. The token of a user is its key followed by `token`; server.Api is `admin`.
USERS = {
    "admin": ("admin", "system:masters"),
    "suite": ("kubernetes-admin", "kubeadm:cluster-admins"),
    "manager": ("system:kube-controller-manager", "system:masters"),
    "portcullis": ("system:serviceaccount:portcullis:portcullis", "system:serviceaccounts,system:serviceaccounts:portcullis"),
}
CONTROLLERS = (
    "garbagecollector,namespace,serviceaccount,serviceaccount-token,root-ca-cert-publisher,clusterrole-aggregation,deployment,replicaset,"
    "replicationcontroller,statefulset,daemonset,job,cronjob,resourcequota,disruption,csrsigning,pvc-protection,pv-protection"
)
# Suites were written for a `kubectl debug` that adds no capabilities by default.
KUBERC = {"apiVersion": "kubectl.config.k8s.io/v1beta1", "kind": "Preference",
          "defaults": [{"command": "debug", "options": [{"name": "profile", "default": "legacy"}]}]}
RBAC = "/apis/rbac.authorization.k8s.io/v1"


def flags(options: Object) -> list[str]:
    return [f"--{name}={value}" for name, value in options.items()]


def eventually(condition: Callable[[], object], seconds: float) -> bool:
    """Polls until the condition holds. A server that does not answer yet is no error."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        with contextlib.suppress(*NO_ANSWER):
            if condition():
                return True
        time.sleep(0.1)
    return False


def path_of(collection: str, item: Object) -> str:
    base, _, plural = collection.rpartition("/")
    if "namespace" in item["metadata"] and "/namespaces/" not in collection:
        base += "/namespaces/" + item["metadata"]["namespace"]
    return f"{base}/{plural}/{item['metadata']['name']}"


class ControlPlane:
    """Listens on fixed ports, so it needs a network namespace of its own."""

    def __init__(self, work: pathlib.Path, binaries: str) -> None:
        self.work, self.binaries = work, binaries
        self.clients = threading.local()
        self.trust = stage.probe_trust()
        # Nothing else is inherited: no proxy, no credentials, no other cluster.
        self.environment = {"PATH": f"{binaries}:{os.environ['PATH']}", "HOME": str(work), "KUBECONFIG": str(work / "suite.kubeconfig"),
                            "PORTCULLIS_REGISTRY_HOSTS": os.environ["PORTCULLIS_REGISTRY_HOSTS"],
                            "KUBERC": str(work / "kuberc"), "GOGC": "400"}
        (work / "kuberc").write_text(json.dumps(KUBERC))

    def run(self, *command: str | pathlib.Path) -> str:
        done = subprocess.run(command, cwd=self.work, env=self.environment, capture_output=True, text=True, timeout=300)
        if done.returncode:
            raise SystemExit(f"{command[0]}: {done.stderr}")
        return done.stdout

    @contextlib.contextmanager
    def process(self, command: list[str], log: pathlib.Path) -> Iterator[subprocess.Popen[bytes]]:
        with open(log, "a") as out:
            process = subprocess.Popen(command, cwd=self.work, env=self.environment, stdin=subprocess.DEVNULL, stdout=out, stderr=out,
                                       start_new_session=True)
        try:
            yield process
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()

    def require(self, what: str, condition: Callable[[], object]) -> None:
        if not eventually(condition, 180):
            raise SystemExit(f"{what} is not ready; see the logs in {self.work}")

    def call(self, method: str, path: str, body: Object | None = None, user: Object | None = None) -> Object:
        """The response, or {} for an error status."""
        if not hasattr(self.clients, "api"):
            self.clients.api = server.Api()
        content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        status, _, response = self.clients.api.req(method, path, body, user=user, ctype=content_type)
        return response if status < 300 else {}

    def stream(self, path: str, accept: str = "application/json") -> Iterator[Object]:
        """The JSON lines of a response, as they arrive."""
        with contextlib.closing(http.client.HTTPSConnection("127.0.0.1", server.PORTS.api, context=self.trust)) as connection:
            connection.request("GET", path, headers={"Authorization": "Bearer admintoken", "Accept": accept})
            yield from map(json.loads, connection.getresponse())

    def bind(self, role: str, kind: str, name: str) -> Object:
        return self.call("POST", f"{RBAC}/clusterrolebindings", {
            "metadata": {"name": f"{name}:{role}"}, "roleRef": {"kind": "ClusterRole", "name": role}, "subjects": [{"kind": kind, "name": name}]})

    def write_kubeconfig(self, user: str) -> str:
        authority = base64.b64encode((self.work / "pki/ca.crt").read_bytes()).decode()
        cluster = {"server": f"https://127.0.0.1:{server.PORTS.api}", "certificate-authority-data": authority}
        path = self.work / f"{user}.kubeconfig"
        path.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "kind-kind", "clusters": [{"name": "kind-kind", "cluster": cluster}],
            "users": [{"name": user, "user": {"token": user + "token"}}],
            "contexts": [{"name": "kind-kind", "context": {"cluster": "kind-kind", "user": user}}]}))
        return str(path)

    @contextlib.contextmanager
    def api_server(self) -> Iterator[None]:
        pki, tokens = self.work / "pki", self.work / "users.csv"
        tokens.write_text("".join(f'{user}token,{name},{user},"{groups}"\n' for user, (name, groups) in USERS.items()))
        os.environ["GOGC"] = self.environment["GOGC"]
        try:
            server.start(self.work, self.binaries, "TaintNodesByCondition", {
                "advertise-address": "127.0.0.1", "endpoint-reconciler-type": "none", "service-cluster-ip-range": "10.96.0.0/16",
                "tls-cert-file": pki / "hook.crt", "tls-private-key-file": pki / "hook.key", "client-ca-file": pki / "ca.crt",
                "token-auth-file": tokens, "audit-log-path": "", "enable-priority-and-fairness": "false", "profiling": "false"})
            self.require("the API server", lambda: self.call("GET", "/readyz") and self.bind("cluster-admin", "Group", USERS["suite"][1]))
            self.write_kubeconfig("suite")
            yield
        finally:
            server.stop(self.work)

    @contextlib.contextmanager
    def controller_manager(self) -> Iterator[None]:
        options = flags({
            "kubeconfig": self.write_kubeconfig("manager"), "secure-port": 0, "leader-elect": "false", "controllers": CONTROLLERS,
            "use-service-account-credentials": "true", "service-account-private-key-file": "pki/sa.key", "root-ca-file": "pki/ca.crt",
            "cluster-signing-cert-file": "pki/ca.crt", "cluster-signing-key-file": "pki/ca.key", "kube-api-qps": 200, "kube-api-burst": 400})
        with self.process(["kube-controller-manager", *options], self.work / "kube-controller-manager.log"):
            self.require("the default service account", lambda: self.call("GET", "/api/v1/namespaces/default/serviceaccounts/default"))
            self.require("ClusterRole aggregation", lambda: self.call("GET", f"{RBAC}/clusterroles/view").get("rules"))
            yield
