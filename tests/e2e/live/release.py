"""Portcullis in place of the Kyverno installation that the suites expect."""

import pathlib

import stage
from framework.whole_cluster.installation import DEPLOYMENTS, WholeCluster

HERE = pathlib.Path(__file__).resolve().parent
DEPLOYMENT = f"{DEPLOYMENTS}/portcullis"


class Release:
    def __init__(self, cluster: WholeCluster, corpus: pathlib.Path, own_crds: bool) -> None:
        self.cluster = cluster
        crds = [] if own_crds else (corpus / "crds").rglob("*.yaml")
        cluster.run(
            "kubectl", "create", "--validate=false", *(f"--filename={path}" for path in [*crds, HERE / "kyverno.yaml"])
        )
        cluster.install(f"--values={HERE}/values.yaml")
        for role in ("view", "portcullis-aggregated-admission"):  # policies ask what this account may do
            cluster.bind(role, "User", "system:serviceaccount:kyverno:kyverno-admission-controller")
        self.containers = cluster.call("GET", DEPLOYMENT)["spec"]["template"]["spec"]["containers"]
        self.usage = cluster.run(stage.BINARY, "serve", "--help")

    def use_flags(self, wanted: tuple[str, ...], extra: list[str]) -> None:
        """Rolls the server out with the chart's flags, `extra`, and those of `wanted` that it has, which replace the chart's."""
        replaced = {flag.split("=")[0] for flag in wanted}
        arguments = [
            *(word for word in self.containers[0]["args"] if word.split("=")[0] not in replaced),
            *(flag for flag in wanted if flag.split("=")[0] in self.usage),
            *extra,
        ]
        self.cluster.call(
            "PATCH",
            DEPLOYMENT,
            {"spec": {"template": {"spec": {"containers": [self.containers[0] | {"args": arguments}]}}}},
        )
        self.cluster.wait_for_rollout()
