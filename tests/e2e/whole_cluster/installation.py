"""Portcullis in place of the Kyverno installation that the suites expect."""

import contextlib
import http.client
import os
import pathlib
import subprocess
from collections.abc import Iterator

import stage
import yaml
from control_plane import ControlPlane, flags
from operators import find_helm

PORT = 9443
HERE = pathlib.Path(__file__).resolve().parent
CHART = stage.ROOT / "deploy/chart"


def install(cluster: ControlPlane, corpus: pathlib.Path, own_crds: bool) -> list[str]:
    """Installs the chart, except that the replica is a local process. Returns its flags."""
    crds = CHART.glob("*-crds/crds.yaml") if own_crds else (corpus / "crds").rglob("*.yaml")
    cluster.run("kubectl", "create", "--validate=false", *(f"--filename={path}" for path in [*crds, HERE / "kyverno.yaml"]))
    cluster.call("POST", "/api/v1/namespaces", {"metadata": {"name": "portcullis"}})
    rendered = cluster.run(find_helm(), "template", "portcullis", CHART, "--namespace=portcullis", "--no-hooks", "--values", HERE / "values.yaml")
    objects = [item for item in yaml.load_all(rendered, yaml.CSafeLoader) if item]
    [deployment] = [item for item in objects if item["kind"] == "Deployment"]
    objects.remove(deployment)
    (cluster.work / "chart.yaml").write_text(yaml.safe_dump_all(objects))
    cluster.run("kubectl", "create", "--validate=false", "--filename=chart.yaml")
    cluster.call("PATCH", "/api/v1/namespaces/portcullis/services/portcullis", {"spec": {"type": "ExternalName", "externalName": "localhost"}})
    for role in ("view", "portcullis-aggregated-admission"):  # policies ask what this account may do
        cluster.bind(role, "User", "system:serviceaccount:kyverno:kyverno-admission-controller")
    arguments = deployment["spec"]["template"]["spec"]["containers"][0]["args"][1:]
    return [flag for flag in arguments if flag.split("=")[0] not in ("--policies", "--in-cluster", "--listen", "--register")]


def is_ready() -> bool:
    with contextlib.closing(http.client.HTTPSConnection("127.0.0.1", PORT, timeout=5, context=stage.probe_trust())) as probe:
        probe.request("GET", "/readyz")
        return probe.getresponse().status == 200


@contextlib.contextmanager
def replica(cluster: ControlPlane, wanted_flags: list[str], extra_flags: list[str]) -> Iterator[subprocess.Popen[bytes]]:
    """Runs the server with `extra_flags`, and those of `wanted_flags` that it has."""
    serve = [os.path.abspath(stage.BINARY), "serve"]
    usage = cluster.run(*serve, "--help")
    options = [flag for flag in wanted_flags if flag.split("=")[0] in usage] + flags({
        "kubeconfig": cluster.write_kubeconfig("portcullis"), "listen": f"127.0.0.1:{PORT}", "register": f"portcullis/portcullis:{PORT}",
        "shutdown-delay": "0s", "log-format": "text"})
    with cluster.process([*serve, *options, *extra_flags], cluster.work / "portcullis.log") as process:
        cluster.require("Portcullis", lambda: process.poll() is not None or is_ready())
        if process.poll() is not None:
            raise SystemExit(f"Portcullis does not start; see {cluster.work}/portcullis.log")
        yield process
        process.terminate()  # releases the Lease for the next one
        process.wait(stage.PATIENCE)
