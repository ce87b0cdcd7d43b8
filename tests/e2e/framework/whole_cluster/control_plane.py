"""etcd, the API server, the controller manager and the scheduler, with the names of a kind cluster, which Kyverno's suites expect."""

import base64
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import signal
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from typing import Any

import stage  # adds tests/record to the module path
from stage import NO_ANSWER, eventually

import server
from framework import programs

Object = dict[str, Any]
NODE = "kind-control-plane"
# Name and groups. The token of a user is its key followed by `token`; server.Api is `admin`.
USERS = {
    "admin": ("admin", "system:masters"),
    "suite": ("kubernetes-admin", "kubeadm:cluster-admins"),
    "manager": ("system:kube-controller-manager", "system:authenticated"),
    "scheduler": ("system:kube-scheduler", "system:authenticated"),
}
# Writes, and also the reads of the release's accounts. Leases and Events never come to rest.
AUDIT_POLICY = {
    "apiVersion": "audit.k8s.io/v1",
    "kind": "Policy",
    "omitStages": ["RequestReceived"],
    "rules": [
        {"level": "None", "resources": [{"group": "coordination.k8s.io"}]},
        {"level": "Metadata", "userGroups": ["system:serviceaccounts:portcullis"]},
        {"level": "None", "verbs": ["get", "list", "watch"]},
        {"level": "None", "resources": [{"group": group, "resources": ["events"]} for group in ("", "events.k8s.io")]},
        {"level": "Metadata"},
    ],
}
# Suites were written for a `kubectl debug` that adds no capabilities by default.
KUBERC = {
    "apiVersion": "kubectl.config.k8s.io/v1beta1",
    "kind": "Preference",
    "defaults": [{"command": "debug", "options": [{"name": "profile", "default": "legacy"}]}],
}
RBAC = "/apis/rbac.authorization.k8s.io/v1"


def flags(options: Object) -> list[str]:
    return [f"--{name}={value}" for name, value in options.items()]


def kubelet_of(node: str) -> Object:
    """The user to impersonate. The Node authorizer and NodeRestriction confine it to that Node and its Pods."""
    return {"username": f"system:node:{node}", "groups": ["system:nodes"]}


def path_of(collection: str, item: Object) -> str:
    base, _, plural = collection.rpartition("/")
    if "namespace" in item["metadata"] and "/namespaces/" not in collection:
        base += "/namespaces/" + item["metadata"]["namespace"]
    return f"{base}/{plural}/{item['metadata']['name']}"


class ControlPlane:
    """Listens on fixed ports, so it needs a network namespace of its own."""

    patience = 180  # seconds that `require` waits

    def __init__(self, work: pathlib.Path) -> None:
        self.work, self.binaries = work, str(programs.api_server())
        self.audit_log = work / "audit.log"
        self.client = server.Api()
        self.trust = stage.probe_trust()
        # Nothing else is inherited: no proxy, no credentials, no other cluster.
        self.environment = {
            "PATH": f"{self.binaries}:{os.environ['PATH']}",
            "HOME": str(work),
            "KUBECONFIG": str(work / "suite.kubeconfig"),
            "PORTCULLIS_REGISTRY_HOSTS": os.environ["PORTCULLIS_REGISTRY_HOSTS"],
            "KUBERC": str(work / "kuberc"),
            "GOGC": "400",
        }
        (work / "kuberc").write_text(json.dumps(KUBERC))

    def run(self, *command: str | pathlib.Path) -> str:
        done = subprocess.run(
            command, env=self.environment, capture_output=True, text=True, timeout=self.patience + 120
        )
        if done.returncode:
            raise SystemExit(f"{command[0]}: {done.stderr}")
        return done.stdout

    @contextlib.contextmanager
    def process(self, command: list[str], log: pathlib.Path) -> Iterator[subprocess.Popen[bytes]]:
        with open(log, "a") as out:
            process = subprocess.Popen(
                command,
                cwd=self.work,
                env=self.environment,
                stdin=subprocess.DEVNULL,
                stdout=out,
                stderr=out,
                start_new_session=True,
            )
        try:
            yield process
        finally:
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()

    @contextlib.contextmanager
    def tidied(self, keep_logs: bool) -> Iterator[None]:
        """Removes the cluster's directory afterwards. The logs stay if something has failed."""
        try:
            yield
        finally:
            shutil.rmtree(self.work / "etcd", ignore_errors=True)
        if stage.counts["failed"]:
            print(f"the cluster's logs are in {self.work}")
        elif not keep_logs:
            shutil.rmtree(self.work, ignore_errors=True)

    def require(self, what: str, condition: Callable[[], object]) -> None:
        if not eventually(condition, self.patience):
            raise SystemExit(f"{what} is not ready; see the logs in {self.work}")

    def request(self, method: str, path: str, body: Object | None = None, user: Object | None = None) -> stage.Answer:
        """From any thread. A PATCH is a merge patch."""
        content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        return stage.Answer(*self.client.req(method, path, body, user=user, ctype=content_type))

    def call(self, method: str, path: str, body: Object | None = None, user: Object | None = None) -> Object:
        """The response, or {} for an error status."""
        answer = self.request(method, path, body, user)
        return answer.document if answer.allowed else {}

    def items(self, collection: str) -> list[Object]:
        return self.call("GET", collection).get("items") or []

    def stream(self, path: str, accept: str = "application/json") -> Iterator[Object]:
        """The JSON lines of a response, as they arrive."""
        with contextlib.closing(
            http.client.HTTPSConnection("127.0.0.1", server.PORTS.api, context=self.trust)
        ) as connection:
            connection.request("GET", path, headers={"Authorization": "Bearer admintoken", "Accept": accept})
            yield from map(json.loads, connection.getresponse())

    def follow(self, collection: str, react: Callable[[str, Object], None]) -> None:
        """Calls `react` with the type and the object of each event, on a thread of its own, until the process ends."""

        def watch() -> None:
            version = ""
            while True:
                with contextlib.suppress(*NO_ANSWER):
                    for event in self.stream(
                        f"{collection}?watch=1&allowWatchBookmarks=true&resourceVersion={version}"
                    ):
                        version = (
                            event.get("object", {}).get("metadata", {}).get("resourceVersion", "")
                        )  # an error has none
                        if event.get("type") in ("ADDED", "MODIFIED", "DELETED"):
                            react(event["type"], event["object"])
                time.sleep(0.2)

        threading.Thread(target=watch, daemon=True).start()

    def bind(self, role: str, kind: str, name: str) -> Object:
        return self.call(
            "POST",
            f"{RBAC}/clusterrolebindings",
            {
                "metadata": {"name": f"{name}:{role}"},
                "roleRef": {"kind": "ClusterRole", "name": role},
                "subjects": [{"kind": kind, "name": name}],
            },
        )

    def write_kubeconfig(self, user: str, token: str = "", impersonated: Object | None = None) -> str:
        """`user`: one of USERS, or any name if there is a token."""
        identity = {"as": impersonated["username"], "as-groups": impersonated["groups"]} if impersonated else {}
        authority = base64.b64encode((self.work / "pki/ca.crt").read_bytes()).decode()
        cluster = {"server": f"https://127.0.0.1:{server.PORTS.api}", "certificate-authority-data": authority}
        path = self.work / f"{user}.kubeconfig"
        path.write_text(
            json.dumps(
                {
                    "apiVersion": "v1",
                    "kind": "Config",
                    "current-context": "kind-kind",
                    "clusters": [{"name": "kind-kind", "cluster": cluster}],
                    "users": [{"name": user, "user": {"token": token or user + "token"} | identity}],
                    "contexts": [{"name": "kind-kind", "context": {"cluster": "kind-kind", "user": user}}],
                }
            )
        )
        return str(path)

    @contextlib.contextmanager
    def api_server(self, audit: bool, overrides: Object | None = None) -> Iterator[None]:
        """`overrides`: flags that replace or add to these."""
        pki, tokens, audit_policy = self.work / "pki", self.work / "users.csv", self.work / "audited.json"
        tokens.write_text("".join(f'{user}token,{name},{user},"{groups}"\n' for user, (name, groups) in USERS.items()))
        audit_policy.write_text(json.dumps(AUDIT_POLICY))
        os.environ["GOGC"] = self.environment["GOGC"]
        try:
            server.start(
                self.work,
                self.binaries,
                "",
                {
                    "advertise-address": "127.0.0.1",
                    "endpoint-reconciler-type": "none",
                    "service-cluster-ip-range": "10.96.0.0/16",
                    "enable-aggregator-routing": "true",  # there is no kube-proxy, so webhook calls go straight to a Service's endpoints
                    "tls-cert-file": pki / "hook.crt",
                    "tls-private-key-file": pki / "hook.key",
                    "client-ca-file": pki / "ca.crt",
                    "audit-policy-file": audit_policy,
                    "audit-log-path": self.audit_log if audit else "",
                    "audit-log-maxsize": 10_000,
                    "authorization-mode": "Node,RBAC",
                    "enable-admission-plugins": "NodeRestriction",
                    "enable-bootstrap-token-auth": "true",
                    "token-auth-file": tokens,
                    "profiling": "false",
                }
                | (overrides or {}),
            )
            self.require(
                "the API server",
                lambda: self.call("GET", "/readyz") and self.bind("cluster-admin", "Group", USERS["suite"][1]),
            )
            programs.check_version(self.call("GET", "/version"))
            self.write_kubeconfig("suite")
            yield
        finally:
            server.kill(self.work)

    @contextlib.contextmanager
    def component(self, name: str, user: str, options: Object) -> Iterator[None]:
        common = {
            "kubeconfig": self.write_kubeconfig(user),
            "secure-port": 0,
            "leader-elect": "false",
            "kube-api-qps": 200,
            "kube-api-burst": 400,
        }
        with self.process([programs.component(name), *flags(common | options)], self.work / f"{name}.log"):
            yield

    @contextlib.contextmanager
    def controllers(self) -> Iterator[None]:
        """The controller manager with its default controllers, each with its own account, and the scheduler."""
        manager = {
            "use-service-account-credentials": "true",
            "service-account-private-key-file": "pki/sa.key",
            "root-ca-file": "pki/ca.crt",
            "cluster-signing-cert-file": "pki/ca.crt",
            "cluster-signing-key-file": "pki/ca.key",
            "flex-volume-plugin-dir": self.work / "plugins",
        }
        with (
            self.component("kube-controller-manager", "manager", manager),
            self.component("kube-scheduler", "scheduler", {}),
        ):
            self.require(
                "the default service account",
                lambda: self.call("GET", "/api/v1/namespaces/default/serviceaccounts/default"),
            )
            self.require("ClusterRole aggregation", lambda: self.call("GET", f"{RBAC}/clusterroles/view").get("rules"))
            yield
