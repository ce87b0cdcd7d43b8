"""A repository that Flux's kustomize-controller and helm-controller deploy, with pruning and drift correction. The caller provides both; see ../../README.md.

A file server stands in for Git and source-controller.
"""

import contextlib
import functools
import hashlib
import http.server
import io
import pathlib
import tarfile
import threading
import time
from collections.abc import Iterator

from framework.objects import classic, thing
from framework.whole_cluster.control_plane import Object
from framework.whole_cluster.installation import CHART, WholeCluster
from operators import find_helm

import yaml

HOME = "flux-system"
SOURCES, KUSTOMIZE, HELM = "source.toolkit.fluxcd.io/v1", "kustomize.toolkit.fluxcd.io/v1", "helm.toolkit.fluxcd.io/v2"
PLURALS = {
    "GitRepository": "gitrepositories",
    "HelmChart": "helmcharts",
    "Kustomization": "kustomizations",
    "HelmRelease": "helmreleases",
}
CHARTED_POLICY = classic("from-chart", match={"namespaces": ["stream"], "names": ["never"]})


def address(o: Object) -> str:
    return f"/apis/{o['apiVersion']}/namespaces/{HOME}/{PLURALS[o['kind']]}/{o['metadata']['name']}"


def kustomization(name: str) -> Object:
    """Of the repository with the same name."""
    return thing(
        "Kustomization",
        name,
        HOME,
        KUSTOMIZE,
        spec={
            "interval": "1h",
            "retryInterval": "5s",
            "prune": True,
            "sourceRef": {"kind": "GitRepository", "name": name},
        },
    )


def release(name: str, namespace: str, values: Object) -> Object:
    """Of the chart with the same name."""
    return thing(
        "HelmRelease",
        name,
        HOME,
        HELM,
        spec={
            "interval": "30s",
            "releaseName": name,
            "targetNamespace": namespace,
            "values": values,
            "chartRef": {"kind": "HelmChart", "name": name},
            "driftDetection": {"mode": "enabled"},
        },
    )


def archive(files: dict[str, str]) -> bytes:
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w:gz") as tar:
        for name, text in files.items():
            entry = tarfile.TarInfo(name)
            entry.size = len(text.encode())
            tar.addfile(entry, io.BytesIO(text.encode()))
    return out.getvalue()


class QuietFiles(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_: object) -> None:
        pass


class Flux:
    def __init__(self, cluster: WholeCluster, folder: pathlib.Path, port: int) -> None:
        self.cluster, self.folder, self.port = cluster, folder, port
        self.tree: dict[str, list[Object]] = {}  # the files of the cluster's repository

    def publish(self, source: Object, content: bytes, revision: str = "") -> str:
        digest = hashlib.sha256(content).hexdigest()
        (self.folder / digest).write_bytes(content)
        self.cluster.call("POST", address(source).rpartition("/")[0], source)
        now, revision = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()), revision or f"main@sha1:{digest[:40]}"
        status = {
            "observedGeneration": 1,
            "conditions": [
                {
                    "type": "Ready",
                    "status": "True",
                    "reason": "Succeeded",
                    "message": "",
                    "lastTransitionTime": now,
                    "observedGeneration": 1,
                }
            ],
            "artifact": {
                "path": digest,
                "url": f"http://127.0.0.1:{self.port}/{digest}",
                "revision": revision,
                "digest": f"sha256:{digest}",
                "lastUpdateTime": now,
            },
        }
        answer = self.cluster.request("PATCH", address(source) + "/status", {"status": status})
        assert answer.allowed, answer
        return revision

    def publish_chart(self, name: str, content: bytes) -> None:
        spec = {"chart": name, "interval": "1h", "sourceRef": {"kind": "HelmRepository", "name": "charts"}}
        self.publish(thing("HelmChart", name, HOME, SOURCES, spec=spec), content, "1.0.0")

    def package(self, name: str, chart: pathlib.Path) -> None:
        self.cluster.run(str(find_helm()), "package", chart, "--version=1.0.0", "--destination", self.folder)
        self.publish_chart(name, (self.folder / f"{name}-1.0.0.tgz").read_bytes())

    def push(self, name: str, objects: list[Object]) -> str:
        source = thing(
            "GitRepository", name, HOME, SOURCES, spec={"url": f"https://git.example.com/{name}", "interval": "1h"}
        )
        return self.publish(source, archive({"all.yaml": yaml.safe_dump_all(objects)}))

    def ready(self, o: Object) -> str:
        """ "True" or "False" once its controller has dealt with the current spec."""
        stored = self.cluster.call("GET", address(o))
        return next(
            (
                one["status"]
                for one in stored.get("status", {}).get("conditions", [])
                if one["type"] == "Ready" and one["observedGeneration"] == stored["metadata"]["generation"]
            ),
            "Unknown",
        )

    def commit(self, expected: str = "True", **files: list[Object]) -> None:
        """Replaces these files; an empty one is removed. Returns when what they deploy has the `expected` readiness."""
        self.tree |= files
        revision = self.push("cluster", [o for objects in self.tree.values() for o in objects])
        root = kustomization("cluster")
        self.cluster.call("POST", address(root).rpartition("/")[0], root)
        self.cluster.require(
            "the commit",
            lambda: self.cluster.call("GET", address(root)).get("status", {}).get("lastAppliedRevision") == revision,
        )
        for o in (
            o for objects in files.values() for o in objects if o["kind"] in PLURALS and not o["spec"].get("suspend")
        ):
            self.cluster.require(
                f"{o['kind']} {o['metadata']['name']}", lambda o=o: self.ready(o) == expected or time.sleep(0.5)
            )

    def commit_policies(self, objects: list[Object]) -> None:
        """Those objects in a Kustomization, and one more policy in a chart."""
        self.push("policies", objects)
        self.publish_chart(
            "policies",
            archive(
                {
                    "policies/Chart.yaml": "{apiVersion: v2, name: policies, version: 1.0.0}",
                    "policies/templates/policy.yaml": yaml.safe_dump(CHARTED_POLICY),
                }
            ),
        )
        self.commit(policies=[kustomization("policies"), release("policies", HOME, {})])


@contextlib.contextmanager
def running(cluster: WholeCluster, directory: pathlib.Path, kyverno_chart: pathlib.Path) -> Iterator[Flux]:
    folder = cluster.work / "artifacts"
    folder.mkdir()
    cluster.run("kubectl", "create", f"--filename={directory}/crds")
    cluster.run("kubectl", "create", "namespace", HOME)
    cluster.require(
        "Flux's kinds", lambda: all(cluster.call("GET", f"/apis/{group}") for group in (SOURCES, KUSTOMIZE, HELM))
    )
    with contextlib.ExitStack() as stack:
        files = stack.enter_context(
            http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(QuietFiles, directory=str(folder)))
        )
        threading.Thread(target=files.serve_forever, daemon=True).start()
        stack.callback(files.shutdown)
        for name in ("kustomize-controller", "helm-controller"):
            command = [
                str(directory / name),
                "--metrics-addr=0",
                "--health-addr=0",
                "--requeue-dependency=2s",
                "--max-retry-delay=5s",
            ]
            stack.enter_context(cluster.process(command, cluster.work / f"{name}.log"))
        flux = Flux(cluster, folder, files.server_port)
        flux.package("kyverno", kyverno_chart)
        flux.package("portcullis", CHART)
        yield flux
