"""Starts a whole cluster, and installs the chart into it with Helm."""

import contextlib
import functools
import os
import pathlib
import sys
import tempfile
from collections.abc import Iterator

import stage
from operators import find_helm

from framework import programs
from framework.whole_cluster import isolation, local_pods, nodes
from framework.whole_cluster.control_plane import ControlPlane, Object
from framework.whole_cluster.kyverno import VALUES, Kyverno, KyvernoPod
from framework.whole_cluster.local_pods import NAMESPACE, LocalPod

CHART = stage.ROOT / "deploy/chart"
DEPLOYMENTS = f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments"
CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"


def install_programs() -> None:
    if not os.access(stage.BINARY, os.X_OK):
        sys.exit(f"no executable at {stage.BINARY}: run ./dev build, or name one in PORTCULLIS")
    if not find_helm():
        sys.exit("there is no helm, and no micromamba to install it")
    programs.build("kwok")
    for name in ("kube-controller-manager", "kube-scheduler"):
        programs.component(name)


def isolate() -> None:
    """A program calls this first: it starts again without a network, once everything is installed."""
    if not isolation.is_isolated():
        install_programs()
        isolation.isolate()


def has_rolled_out(deployment: Object) -> bool:
    status = deployment.get("status", {})
    counts = {status.get(name, 0) for name in ("replicas", "updatedReplicas", "readyReplicas")}
    return status.get("observedGeneration") == deployment["metadata"]["generation"] and counts == {
        deployment["spec"]["replicas"]
    }


class WholeCluster(ControlPlane):
    def __init__(self, work: pathlib.Path) -> None:
        super().__init__(work)
        self.pods: dict[str, LocalPod] = {}
        self.kyverno_pods: dict[str, LocalPod] = {}

    def helm(self, *arguments: str | pathlib.Path) -> str:
        return self.run(str(find_helm()), *arguments, f"--namespace={NAMESPACE}")

    def install(self, *options: str, chart: pathlib.Path = CHART) -> None:
        """`options`: for Helm, such as --set=replicas=1. Returns when Portcullis has registered its webhooks."""
        self.helm("install", "portcullis", chart, "--create-namespace", *options)
        self.wait_for_rollout()
        self.require("the webhook configuration", lambda: self.call("GET", f"{CONFIGURATIONS}/portcullis"))

    def install_kyverno(self, kyverno: Kyverno, *options: str) -> None:
        """Returns when its Pods are ready and it has registered the webhook that checks policies."""
        self.run(
            str(find_helm()),
            "install",
            kyverno.release,
            kyverno.directory / "chart",
            f"--namespace={kyverno.namespace}",
            "--create-namespace",
            *VALUES,
            *options,
        )
        self.require(
            "Kyverno",
            lambda: all(map(has_rolled_out, self.items(f"/apis/apps/v1/namespaces/{kyverno.namespace}/deployments"))),
        )
        self.require(
            "Kyverno's webhook", lambda: self.call("GET", f"{CONFIGURATIONS}/kyverno-policy-validating-webhook-cfg")
        )

    def wait_for_rollout(self) -> None:
        def is_done() -> bool:
            if crashed := [pod for pod in list(self.pods.values()) if len(pod.crashes) > 1 and pod.is_alive()]:
                sys.exit(f"Portcullis does not start: {crashed[0].log.read_text()[-2000:]}")
            deployments = self.items(DEPLOYMENTS)
            replicas = {o["metadata"]["name"]: o["spec"]["replicas"] for o in deployments}
            scalers = self.items(f"/apis/autoscaling/v2/namespaces/{NAMESPACE}/horizontalpodautoscalers")
            return (
                all(map(has_rolled_out, deployments))
                and len(self.replicas()) == sum(replicas.values())
                and all(replicas[o["spec"]["scaleTargetRef"]["name"]] >= o["spec"]["minReplicas"] for o in scalers)
            )

        self.require("Portcullis", is_done)

    def replicas(self) -> list[LocalPod]:
        """The Pods of the release's Deployments, including those that are stopping."""
        return [
            pod for pod in list(self.pods.values()) if pod.is_alive() and pod.pod["spec"]["restartPolicy"] == "Always"
        ]

    def crashes(self) -> list[str]:
        return [
            f"{pod.name} exited with {pod.crashes}: {pod.log.read_text(errors='replace')[-2000:]}"
            for pod in list(self.pods.values())
            if pod.crashes
        ]


@contextlib.contextmanager
def whole_cluster(
    work: pathlib.Path | None = None,
    node_count: int = 2,
    audit: bool = False,
    kyverno: Kyverno | None = None,
    api_flags: Object | None = None,
) -> Iterator[WholeCluster]:
    """A cluster without Portcullis. Its logs stay in `work`; without one they are removed unless a check has failed. It can run the Pods of `kyverno`."""
    if not isolation.is_isolated():
        sys.exit("a whole cluster needs a network namespace of its own: call isolate() first")
    cluster = WholeCluster((work or pathlib.Path(tempfile.mkdtemp(prefix="portcullis-cluster-"))).resolve())
    (cluster.work / "images").mkdir(exist_ok=True)
    with (
        cluster.tidied(keep_logs=bool(work)),
        cluster.api_server(audit, api_flags),
        cluster.controllers(),
        nodes.running(cluster, node_count, kyverno.namespace if kyverno else None),
        local_pods.running(cluster) as cluster.pods,
        contextlib.ExitStack() as stack,
    ):
        if kyverno:
            cluster.kyverno_pods = stack.enter_context(
                local_pods.running(cluster, kyverno.namespace, functools.partial(KyvernoPod, kyverno.directory))
            )
        yield cluster
