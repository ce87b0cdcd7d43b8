"""Kyverno's admission and background controllers, as processes with the arguments of its chart."""

import pathlib

from large.cluster import Cluster
from large.engines import PORT, Replica, admin_binding, render
from large.harness import stage
from large.objects import Json, namespace
from large.proxy import Proxy

VALUES = [
    # The scenes leave out reports, for both engines.
    "features.admissionReports.enabled=false",
    "features.reporting.generate=false",
    # The chart's default also has the helpers of four clouds, which ask metadata services.
    "features.registryClient.credentialHelpers={default}",
]
PROGRAMS = ("kyverno", "background-controller")


class KyvernoRelease:
    """`directory` has the PROGRAMS and `chart`. The calls of both controllers are delayed and counted."""

    readiness = "/health/readiness"

    def __init__(self, cluster: Cluster, directory: pathlib.Path) -> None:
        self.cluster, self.directory = cluster, directory.absolute()
        rendered = render(directory / "chart", "kyverno", VALUES)
        cluster.define([one for one in rendered if one["kind"] == "CustomResourceDefinition"])
        others = (one for one in rendered if one["kind"] not in ("CustomResourceDefinition", "Service"))
        # Kyverno reviews its own permissions without its groups, so the binding names each account.
        accounts = [
            {"kind": "ServiceAccount", "namespace": "kyverno", "name": one["metadata"]["name"]}
            for one in rendered
            if one["kind"] == "ServiceAccount"
        ]
        cluster.create(namespace("kyverno"), *others, admin_binding("kyverno") | {"subjects": accounts})
        self.pods: dict[str, Json] = {
            one["metadata"]["name"]: one["spec"]["template"]["spec"] for one in rendered if one["kind"] == "Deployment"
        }
        # A proxy logs in as one account, and Kyverno's webhook must recognize that of the background controller.
        first = cluster.proxy
        self.second_proxy = second = Proxy(first.api_port, first.trust)
        second.delay, second.requests, second.bytes = first.delay, first.requests, first.bytes

    def start(self, port: int) -> Replica:
        flags = [f"--serverIP=127.0.0.1:{PORT}", "--webhookServerHost=127.0.0.1", f"--webhookServerPort={port}"]
        return self.run("kyverno", "kyverno-admission-controller", self.cluster.proxy, port, flags)

    def start_background_controller(self) -> Replica:
        return self.run("background-controller", "kyverno-background-controller", self.second_proxy, 0, [])

    def run(self, program: str, deployment: str, proxy: Proxy, port: int, flags: list[str]) -> Replica:
        pod, work = self.pods[deployment], self.cluster.work
        container = pod["containers"][0]
        proxy.token = self.cluster.token("kyverno", pod["serviceAccountName"])
        server = {"server": f"http://127.0.0.1:{proxy.server_address[1]}"}
        # A later flag replaces an earlier one.
        command = [
            str(self.directory / program),
            *container["args"],
            *flags,
            f"--kubeconfig={self.cluster.write_kubeconfig(server, {}, deployment)}",
            "--metricsHost=127.0.0.1",
            f"--metricsPort={stage.free_port()}",
            "--controllerRuntimeMetricsAddress=0",
        ]
        # The variables without a value are the names of the Pod and of its namespace.
        environment = {one["name"]: one.get("value", "kyverno") for one in container["env"]}
        return Replica(command, port, work, environment | {"HOME": str(work), "TUF_ROOT": str(work / "tuf")})
