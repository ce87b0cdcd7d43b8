"""The chart's release on the real node, under enforcing policies of Kyverno's library."""

import dataclasses
import os
import pathlib
import runpy
import subprocess
import sys
import tarfile

import stage
from framework.whole_cluster.control_plane import Object
from framework.whole_cluster.installation import DEPLOYMENTS, has_rolled_out
from framework.whole_cluster.local_pods import NAMESPACE
from operators import find_helm

import yaml
from node import pods
from node.real_cluster import RealCluster

EARLIER_COMMIT: str = runpy.run_path(str(stage.ROOT / "tools/lint/selection.py"))["LAST_RELEASE"][:8]
LIBRARY = pathlib.Path(os.environ.get("PORTCULLIS_CORPUS") or stage.CACHE / "corpus") / "kyverno-policies"
# By name, with their folders. The first has a `deny` rule without `operations`, and the second a plain pattern.
POLICIES = {
    "allowed-annotations": "other",
    "disallow-host-namespaces": "pod-security/baseline",
    "protect-node-taints": "other",
    "restrict-node-label-creation": "other",
}
CLUSTER_POLICIES = "/apis/kyverno.io/v1/clusterpolicies"
CONFIGURATIONS = [f"/apis/{stage.ADM}/{kind}webhookconfigurations" for kind in ("validating", "mutating")]
DEPLOYMENT = f"{DEPLOYMENTS}/portcullis"
REPLICAS = 2
FORBIDDEN_POD = pods.pod("forbidden", hostPID=True)
DENIED, UNANSWERED = "denied the request", "failed calling webhook"


@dataclasses.dataclass
class Build:
    name: str
    executable: pathlib.Path
    chart: pathlib.Path

    def write_image(self, folder: pathlib.Path) -> pathlib.Path:
        archive = folder / f"{self.name}.tar"
        subprocess.run(
            [stage.ROOT / "package/make-image", self.executable, archive], stdout=subprocess.DEVNULL, check=True
        )
        return archive


def earlier_build() -> Build:
    """Its sources come from the Git history. They are compiled once, unless PORTCULLIS_EARLIER names the executable."""
    tree = stage.CACHE / f"source-{EARLIER_COMMIT}"
    if not tree.exists():
        archive = tree.with_suffix(".tar")
        if subprocess.run(["git", "-C", stage.ROOT, "archive", "--output", archive, EARLIER_COMMIT]).returncode:
            sys.exit(f"the upgrade needs commit {EARLIER_COMMIT}; in a shallow clone, run: git fetch --unshallow")
        with tarfile.open(archive) as sources:
            sources.extractall(tree.with_suffix(".new"))
        tree.with_suffix(".new").rename(tree)
        archive.unlink()
    executable = pathlib.Path(os.environ.get("PORTCULLIS_EARLIER") or tree / "build/release/bin/portcullis")

    if not executable.exists() and (
        os.environ.get("PORTCULLIS_EARLIER") or subprocess.run([tree / "dev", "build"]).returncode
    ):
        sys.exit(f"no executable of commit {EARLIER_COMMIT} at {executable}")
    return Build("earlier", executable, tree / "deploy/chart")


def enforcing(name: str) -> Object:
    policy: Object = yaml.safe_load((LIBRARY / POLICIES[name] / name / f"{name}.yaml").read_text())
    policy["spec"]["validationFailureAction"] = "Enforce"
    for rule in policy["spec"]["rules"]:
        rule["validate"].pop("failureAction", None)
    return policy


class Release:
    def __init__(self, cluster: RealCluster, current: Build, earlier: Build | None, options: list[str]) -> None:
        """`options`: for each `helm install` and `helm upgrade`."""
        self.cluster, self.current, self.earlier, self.options = cluster, current, earlier, options

    def helm(self, *arguments: str | pathlib.Path) -> None:
        self.cluster.run(
            str(find_helm()), *arguments, f"--namespace={NAMESPACE}", f"--timeout={self.cluster.patience}s"
        )

    def deploy(self, build: Build, *options: str) -> None:
        """Installs or upgrades."""
        self.helm(
            "upgrade",
            "--install",
            "portcullis",
            build.chart,
            "--create-namespace",
            "--reset-values",
            f"--set=image=localhost/{build.name}:1,replicas={REPLICAS}",
            *self.options,
            *options,
        )
        self.cluster.require("Portcullis", self.is_ready)

    def uninstall(self) -> None:
        self.helm("uninstall", "portcullis")
        self.cluster.require("the end of the replicas", lambda: not self.replicas())

    def is_installed(self) -> bool:
        return bool(self.cluster.call("GET", DEPLOYMENT))

    def replicas(self) -> list[Object]:
        return self.cluster.items(f"{pods.collection(NAMESPACE)}?labelSelector=app.kubernetes.io/name=portcullis")

    def is_ready(self) -> bool:
        return (
            has_rolled_out(self.cluster.call("GET", DEPLOYMENT))
            and [pods.is_ready(pod) for pod in self.replicas()] == [True] * REPLICAS
        )

    def scale(self, replicas: int) -> None:
        """The autoscaler leaves a Deployment without replicas alone."""
        self.cluster.call("PATCH", f"{DEPLOYMENT}/scale", {"spec": {"replicas": replicas}})

    def configurations(self) -> list[str]:
        return [
            f"{collection}/{item['metadata']['name']}"
            for collection in CONFIGURATIONS
            for item in self.cluster.items(collection)
        ]

    def try_pod(self, pod: Object, user: Object | None = None) -> stage.Answer:
        return self.cluster.request("POST", pods.collection("default") + "?dryRun=All", pod, user)

    def enforce(self) -> None:
        """Creates the policies that are missing, and returns when they are in force."""

        def is_ready(name: str) -> bool:
            policy = self.cluster.call("GET", f"{CLUSTER_POLICIES}/{name}") or self.cluster.call(
                "POST", CLUSTER_POLICIES, enforcing(name)
            )
            return pods.has_ready_condition(policy)

        self.cluster.require("the policies", lambda: all(map(is_ready, POLICIES)))
        self.cluster.require("their webhook", lambda: DENIED in self.try_pod(FORBIDDEN_POD).message)

    def lift(self, name: str) -> None:
        self.cluster.require(
            f"the deletion of {name}",
            lambda: self.cluster.request("DELETE", f"{CLUSTER_POLICIES}/{name}").status in (200, 404),
        )
