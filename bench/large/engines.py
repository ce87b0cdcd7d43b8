"""Installs Portcullis or Kyverno's admission controller, and runs its replicas as processes."""

import contextlib
import http.client
import pathlib
import re
import subprocess
from typing import Protocol

import yaml

from .cluster import Cluster
from .cost import LIMIT_MIB
from .harness import PROJECT, SceneError, operators, parity, server, stage
from .objects import RBAC, Json, namespace, thing, workload

CHART = PROJECT / "deploy/chart"
PORT = 9443  # the port of the replica that the API server calls


def read_crds(directory: pathlib.Path) -> list[Json]:
    return [yaml.load(text, yaml.CSafeLoader) for text in parity.definitions(directory)]


def render(chart: pathlib.Path, release: str, values: list[str]) -> list[Json]:
    """The release's namespace has the same name. `values` are for `helm --set`."""
    helm = [operators.find_helm() or "helm", "template", release, str(chart), f"--namespace={release}", "--no-hooks"]
    text = subprocess.check_output(helm + [f"--set={value}" for value in values])
    return [one for one in yaml.load_all(text, yaml.CSafeLoader) if one]


def admin_binding(accounts_in: str) -> Json:
    """Makes the accounts of a namespace cluster-admin, because nothing aggregates roles here."""
    return thing(
        RBAC + "/v1",
        "ClusterRoleBinding",
        "measured",
        "",
        roleRef={"kind": "ClusterRole", "name": "cluster-admin"},
        subjects=[{"kind": "Group", "name": "system:serviceaccounts:" + accounts_in}],
    )


class Replica:
    def __init__(
        self, command: list[str], port: int, work: pathlib.Path, environment: dict[str, str] | None = None
    ) -> None:
        self.port, self.log = port, work / f"log-{port}"
        with self.log.open("w") as file:
            self.process = subprocess.Popen(command, stdout=file, stderr=file, env=environment)
        self.pid = self.process.pid

    def get(self, path: str) -> tuple[int, str]:
        if self.process.poll() is not None:
            raise SceneError(f"the replica has ended: {self.log.read_text()[-2000:]}")
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=30, context=stage.probe_trust())
        with contextlib.closing(connection):
            connection.request("GET", path)
            response = connection.getresponse()
            return response.status, response.read().decode()

    def metric(self, name: str) -> list[float]:
        """Return the values of all series of the metric."""
        series = rf"^portcullis_{name}(?:{{.*}})? (\S+)"
        return [float(value) for value in re.findall(series, self.get("/metrics")[1], re.M)]

    def is_working(self) -> bool:
        return any(self.metric("controller_queued")) or not all(self.metric("controller_leader"))

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait(120)


class Engine(Protocol):
    readiness: str  # the path of its probe

    def start(self, port: int) -> Replica: ...


class Portcullis:
    """Runs Portcullis with the arguments of the chart's container. `values` are passed to `helm --set`."""

    readiness = "/readyz"

    def __init__(self, cluster: Cluster, values: list[str]) -> None:
        self.work = cluster.work
        reports = yaml.safe_load((CHART / "report-crds/crds.yaml").read_text())["items"]
        cluster.define(read_crds(CHART / "policy-crds") + reports)
        values = ["registry.enabled=false", f"resources.limits.memory={LIMIT_MIB}Mi", *values]
        rendered = render(CHART, "portcullis", values)
        self.install(cluster, rendered)
        kubeconfig = cluster.write_kubeconfig({"server": f"http://127.0.0.1:{cluster.proxy.server_address[1]}"}, {})
        deployment = next(one for one in rendered if one["kind"] == "Deployment")
        container = deployment["spec"]["template"]["spec"]["containers"][0]
        replaced = ("--policies", "--listen", "--in-cluster", "--register")
        self.command = [
            stage.BINARY,
            *(flag for flag in container["args"] if flag.split("=")[0] not in replaced),
            f"--kubeconfig={kubeconfig}",
            f"--register=portcullis/portcullis:{PORT}",
            "--shutdown-delay=0s",
            f"--memory-limit={container['resources']['limits']['memory']}B",
        ]

    @staticmethod
    def install(cluster: Cluster, rendered: list[Json]) -> None:
        cluster.create(
            namespace("portcullis"),
            *(one for one in rendered if one["kind"] not in ("Service", "Deployment")),
            thing(
                "v1", "Service", "portcullis", "portcullis", spec={"type": "ExternalName", "externalName": "localhost"}
            ),
            admin_binding("portcullis"),
        )
        cluster.proxy.token = cluster.token("portcullis", "portcullis")

    def start(self, port: int) -> Replica:
        return Replica([*self.command, f"--listen=127.0.0.1:{port}"], port, self.work)


class Kyverno:
    """Runs Kyverno. It calls the API server directly, so it needs real storage, and its requests are not counted."""

    readiness = "/health/readiness"

    def __init__(self, cluster: Cluster, directory: pathlib.Path, crds: pathlib.Path) -> None:
        self.work = cluster.work
        cluster.define(read_crds(crds))
        cluster.create(
            namespace("kyverno"),
            thing("v1", "ConfigMap", "kyverno", "kyverno", data={"resourceFilters": "[Event,*,*] [*/*,kyverno,*]"}),
            thing("apps/v1", "Deployment", "kyverno", "kyverno", spec=workload("Deployment")["spec"]),
        )
        kubeconfig = cluster.write_kubeconfig(
            {
                "server": f"https://127.0.0.1:{server.PORTS.api}",
                "certificate-authority": str(self.work / "pki/apiserver.crt"),
            },
            {"token": "admintoken"},
        )
        flags = parity.KYVERNO_FLAGS | {
            "kubeconfig": kubeconfig,
            "controllerRuntimeMetricsAddress": 0,
            "serverIP": f"127.0.0.1:{PORT}",
            "webhookServerHost": "127.0.0.1",
            "caSecretName": "ca",
            "tlsSecretName": "pair",
            "admissionReports": "false",
            "backgroundServiceAccountName": parity.ENGINE,
            "reportsServiceAccountName": parity.ENGINE,
            "leaderElectionRetryPeriod": "5s",
        }
        self.command = [str(directory.absolute() / "kyverno"), *(f"--{name}={value}" for name, value in flags.items())]

    def start(self, port: int) -> Replica:
        environment = dict.fromkeys(parity.KYVERNO_NAMES, "kyverno") | {"HOME": str(self.work)}
        return Replica([*self.command, f"--webhookServerPort={port}"], port, self.work, environment)
