"""One API server without controllers, and one engine at a time in front of it. Ports are fixed: it needs its own network namespace."""

import contextlib
import http.client
import json
import os
import pathlib
import shutil
import ssl
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from framework import programs  # adds tests/harness to the module path
from framework.whole_cluster import isolation
from tally import BINARY
from waiting import wait_for

from .cases import PLATFORM_USERS, USERS
from .dice import Json

ROOT = pathlib.Path(__file__).resolve().parents[4]
HOOKS = [f"/apis/admissionregistration.k8s.io/v1/{phase}webhookconfigurations" for phase in ("mutating", "validating")]
KYVERNO_NAMES = (
    "KYVERNO_NAMESPACE",
    "KYVERNO_SERVICEACCOUNT_NAME",
    "KYVERNO_DEPLOYMENT",
    "KYVERNO_POD_NAME",
    "INIT_CONFIG",
    "METRICS_CONFIG",
)
CUSTOM = ("kyverno.io/", ".acme.io/")  # their kinds take no strategic merge patch
KYVERNO_FLAGS: Json = {
    "enablePolicyException": "true",
    "exceptionNamespace": "*",
    "metricsHost": "127.0.0.1",
    "v": 0,
    "disableMetrics": "true",
    "disableLogColor": "true",
    "omitEvents": "PolicyApplied,PolicySkipped,PolicyViolation,PolicyError",
    "enableReporting": "validate",
    "registryCredentialHelpers": "default",
    "clientRateLimitQPS": 1000,
    "clientRateLimitBurst": 1000,
    "leaderElectionRetryPeriod": "30s",
}
ETCD = "http://127.0.0.1:2379"
ENGINE = "system:serviceaccount:kyverno:background"  # the user of both engines; a token is its user's name


class Engine(NamedTuple):
    name: str  # "kyverno" or "portcullis"
    program: pathlib.Path


def kyverno_in(directory: pathlib.Path) -> Engine:
    return Engine("kyverno", directory.absolute() / "kyverno")


PORTCULLIS = Engine("portcullis", pathlib.Path(BINARY))


class Reply(NamedTuple):
    code: int
    body: Json
    warnings: list[str]


def thing(kind: str, name: str, namespace: str = "", api: str = "v1", **rest: object) -> Json:
    return {
        "apiVersion": api,
        "kind": kind,
        "metadata": {"name": name} | ({"namespace": namespace} if namespace else {}),
    } | rest


def collection(item: Json) -> str:
    api, namespace, kind = item["apiVersion"], item["metadata"].get("namespace"), item["kind"].lower()
    plural = (
        kind[:-1] + "ies"
        if kind.endswith("y")
        else kind
        if kind == "endpoints"
        else kind + "es"
        if kind.endswith("s")
        else kind + "s"
    )
    return f"/api{'s' * (api != 'v1')}/{api}" + (f"/namespaces/{namespace}" if namespace else "") + f"/{plural}"


def path_of(item: Json) -> str:
    return f"{collection(item)}/{item['metadata']['name']}"


class Cluster:
    def __init__(self, work: pathlib.Path) -> None:
        self.work, self.kubeconfig, self.local = work, work / "kubeconfig", threading.local()
        self.running: dict[str, subprocess.Popen[bytes]] = {}
        self.commands: dict[str, list[str]] = {}

    def call(
        self, method: str, path: str, body: Json | bytes | None = None, user: str = "admin", headers: Json | None = None
    ) -> Reply:
        if (
            not hasattr(self.local, "connection") or time.monotonic() - self.local.used > 30
        ):  # the API server closes idle connections
            self.local.connection = http.client.HTTPSConnection(
                "127.0.0.1", 6443, context=ssl._create_unverified_context(), timeout=120
            )
        self.local.used = time.monotonic()
        media = (
            "yaml"
            if isinstance(body, bytes)
            else "json"
            if method != "PATCH"
            else "merge-patch+json"
            if any(group in path for group in CUSTOM)
            else "strategic-merge-patch+json"
        )
        headers = {
            "Authorization": f"Bearer {user}",
            "Content-Type": f"application/{media}",
            "Accept": "application/json",
        } | (headers or {})
        try:
            self.local.connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body, headers)
            response = self.local.connection.getresponse()
            text = response.read()
        except (OSError, http.client.HTTPException) as error:
            del self.local.connection
            return Reply(599, {"message": str(error)}, [])
        return Reply(
            response.status,
            json.loads(text) if text.startswith(b"{") else {},
            response.headers.get_all("Warning") or [],
        )

    def create(self, item: Json, query: str = "") -> Reply:
        return self.call("POST", collection(item) + query, item)

    def wait(self, what: str, condition: Callable[[], object], seconds: float = 240) -> None:
        def holds() -> object:
            value = condition()
            if not value and any(process.poll() is not None for process in self.running.values()):
                raise SystemExit(f"a process ended while waiting for {what}; see the logs in {self.work}")
            return value

        if not wait_for(holds, seconds, pause=0.15):
            raise SystemExit(f"gave up waiting for {what}; see the logs in {self.work}")

    def cpu_seconds(self) -> dict[str, float]:
        pids = {name: process.pid for name, process in self.running.items()} | {"driver": os.getpid()}
        return {
            name: sum(map(int, pathlib.Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:13])) / 100
            for name, pid in pids.items()
        }

    def start(self, name: str, command: list[str]) -> None:
        self.commands[name] = command
        with open(self.work / f"{name}.log", "a") as log:
            self.running[name] = subprocess.Popen(
                command,
                cwd=self.work,
                stdout=log,
                stderr=log,
                env={"HOME": str(self.work), "GOGC": "400", "GOMAXPROCS": "2"}
                | dict.fromkeys(KYVERNO_NAMES, "kyverno"),
            )

    def restart(self, name: str, meanwhile: Callable[[], object]) -> None:
        self.running[name].terminate()
        self.running[name].wait()
        meanwhile()
        self.start(name, self.commands[name])

    @contextlib.contextmanager
    def process(self, name: str, command: list[str], flags: Json) -> Iterator[None]:
        self.start(name, [*command, *(f"--{key}={value}" for key, value in flags.items())])
        try:
            yield
        finally:
            self.running[name].kill()
            self.running.pop(name).wait()

    @contextlib.contextmanager
    def started(self, folder: pathlib.Path, crds: list[bytes], enforces_rbac: bool) -> Iterator[None]:
        subprocess.run(["openssl", "genrsa", "-out", "sa.key", "2048"], cwd=self.work, check=True, capture_output=True)
        users = (
            USERS | (PLATFORM_USERS if enforces_rbac else {}) | {"admin": "system:masters", ENGINE: "system:masters"}
        )
        (self.work / "tokens").write_text(
            "".join(f'{user},{user},{user},"{groups}"\n' for user, groups in users.items())
        )
        self.kubeconfig.write_text(
            json.dumps(
                {
                    "apiVersion": "v1",
                    "kind": "Config",
                    "current-context": "c",
                    "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}],
                    "clusters": [
                        {
                            "name": "c",
                            "cluster": {
                                "server": "https://127.0.0.1:6443",
                                "certificate-authority": str(self.work / "apiserver.crt"),
                            },
                        }
                    ],
                    "users": [{"name": "c", "user": {"token": ENGINE}}],
                }
            )
        )
        flags = {
            "etcd-servers": ETCD,
            "cert-dir": ".",
            "bind-address": "127.0.0.1",
            "advertise-address": "127.0.0.1",
            "endpoint-reconciler-type": "none",
            "service-account-issuer": "https://test",
            "service-account-key-file": "sa.key",
            "service-account-signing-key-file": "sa.key",
            "service-cluster-ip-range": "10.96.0.0/16",
            "service-node-port-range": "20000-32767",
            "token-auth-file": "tokens",
            "allow-privileged": "true",
            "authorization-mode": "RBAC" if enforces_rbac else "RBAC,AlwaysAllow",
            "disable-admission-plugins": "ServiceAccount",
            "enable-priority-and-fairness": "false",
        }
        with (
            self.process(
                "etcd",
                [str(folder / "etcd")],
                {"listen-client-urls": ETCD, "advertise-client-urls": ETCD, "unsafe-no-fsync": "true"},
            ),
            self.process("apiserver", [str(folder / "kube-apiserver")], flags),
        ):
            self.wait("the API server", lambda: self.call("GET", "/readyz").code == 200)
            programs.check_version(self.call("GET", "/version").body)
            for definition in crds:
                if (
                    reply := self.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition)
                ).code != 201:
                    raise SystemExit(f"a CRD is rejected: {reply.body}")
            rbac = "rbac.authorization.k8s.io/v1"
            self.create(
                thing(
                    "ClusterRoleBinding",
                    "editor",
                    api=rbac,
                    roleRef={"kind": "ClusterRole", "name": "editor"},
                    subjects=[{"kind": "Group", "name": "dev"}],
                )
            )
            yield

    @contextlib.contextmanager
    def engine(self, engine: Engine, generates: bool = False, switches: Sequence[str] = ()) -> Iterator[None]:
        """`switches` are further flags for Portcullis."""
        name, program = engine
        self.create(thing("Namespace", name))
        try:
            with (
                self.kyverno(program, generates)
                if name == "kyverno"
                else self.portcullis(
                    program,
                    "generate,mutate-existing,cleanup" * generates,
                    [*switches, *["--kyverno-compat"] * generates],
                )
            ):
                self.wait(
                    f"{name}'s policy webhook", lambda: "clusterpolicies" in json.dumps(self.call("GET", HOOKS[1]).body)
                )
                yield
        finally:
            self.clear(name)

    @contextlib.contextmanager
    def reporter(self, engine: Engine) -> Iterator[None]:
        """Scans in the background."""
        flags = KYVERNO_FLAGS | {"kubeconfig": self.kubeconfig, "admissionReports": "false"}
        if engine.name == "kyverno":
            running = self.process("reports", [str(engine.program.with_name("reports-controller"))], flags)
        else:
            running = self.portcullis(engine.program, "reports")
        try:
            with running:
                yield
        finally:
            self.clear(engine.name)

    def clear(self, engine: str) -> None:
        for path in (*HOOKS, f"/apis/coordination.k8s.io/v1/namespaces/{engine}/leases"):
            self.call("DELETE", path)

    def portcullis(
        self, program: pathlib.Path, controllers: str, switches: Sequence[str] = ()
    ) -> contextlib.AbstractContextManager[None]:
        self.create(
            thing("Service", "portcullis", "portcullis", spec={"type": "ExternalName", "externalName": "localhost"})
        )
        flags = {
            "kubeconfig": self.kubeconfig,
            "register": "portcullis/portcullis:9444",
            "listen": "127.0.0.1:9444",
            "exception-namespace": "*",
            "look-up": "configmaps,namespaces",
        } | ({"controllers": controllers, "deletion-grace-period": "2s"} if controllers else {})
        return self.process("portcullis", [str(program), "serve", *switches], flags)

    @contextlib.contextmanager
    def kyverno(self, program: pathlib.Path, generates: bool) -> Iterator[None]:
        template = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "c", "image": "c"}]}}
        self.create(thing("ConfigMap", "kyverno", "kyverno", data={"resourceFilters": "[Event,*,*] [*/*,kyverno,*]"}))
        self.create(
            thing(
                "Deployment",
                "kyverno",
                "kyverno",
                "apps/v1",
                spec={"selector": {"matchLabels": {"a": "b"}}, "template": template},
            )
        )
        common = KYVERNO_FLAGS | {"kubeconfig": self.kubeconfig, "controllerRuntimeMetricsAddress": 0}
        admission = {
            "serverIP": "127.0.0.1:9443",
            "webhookServerHost": "127.0.0.1",
            "caSecretName": "ca",
            "tlsSecretName": "pair",
            "webhookTimeout": 30,
            "backgroundServiceAccountName": ENGINE,
            "reportsServiceAccountName": ENGINE,
            "admissionReports": "false",
            "tlsKeyAlgorithm": "ECDSA",
        }
        background = self.process(
            "background", [str(program.with_name("background-controller"))], common | {"metricsPort": 8001}
        )
        with (
            self.process("kyverno", [str(program)], common | admission),
            background if generates else contextlib.nullcontext(),
        ):
            yield


def definitions(directory: pathlib.Path) -> list[bytes]:
    return [
        text
        for file in sorted(directory.rglob("*.yaml"))
        for text in file.read_bytes().split(b"\n---\n")
        if b"\nkind: CustomResourceDefinition\n" in b"\n" + text
    ]


@contextlib.contextmanager
def new_cluster(crds: pathlib.Path | None = None, enforces_rbac: bool = False) -> Iterator[Cluster]:
    """`crds`: Kyverno's, which its programs need; by default ours. The logs are kept if the block fails. Call `isolation.isolate()` first."""
    if not isolation.is_isolated():
        sys.exit("the cluster has fixed ports, and needs a network namespace of its own")
    folder = programs.api_server() or sys.exit("no API server: run tests/record/build_server")
    found = definitions(crds or ROOT / "deploy/chart/policy-crds") or sys.exit(f"no CRDs in {crds}")
    cluster = Cluster(pathlib.Path(tempfile.mkdtemp(prefix="portcullis-differential-")))
    with cluster.started(pathlib.Path(folder), found, enforces_rbac):
        yield cluster
    if not os.environ.get("PORTCULLIS_E2E_KEEP"):
        shutil.rmtree(cluster.work)
