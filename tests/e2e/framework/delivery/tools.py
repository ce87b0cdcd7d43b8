"""Helm, `helm template` into kubectl, Argo CD and its imitation, behind one interface."""

import abc
import json
import pathlib
import sys

import stage
from operators import code_block, find_helm, run

import yaml
from framework.delivery import argo
from framework.objects import thing
from framework.whole_cluster.control_plane import Object
from framework.whole_cluster.installation import CHART, WholeCluster
from framework.whole_cluster.local_pods import NAMESPACE


def follow_manual(cluster: WholeCluster, heading: str) -> None:
    """Runs the first commands under that heading."""
    cluster.run("bash", "-ec", code_block("deploy.md", heading, "sh"))


def annotation(o: Object, name: str) -> str:
    return str(o["metadata"].get("annotations", {}).get(name, ""))


def identity(o: Object) -> tuple[str, str, str]:
    return o["kind"], o["metadata"].get("namespace", ""), o["metadata"]["name"]


class Tool(abc.ABC):
    def __init__(self, cluster: WholeCluster, chart: pathlib.Path = CHART) -> None:
        self.cluster, self.chart = cluster, chart

    @abc.abstractmethod
    def attempt(self, values: Object) -> str:
        """Installs or upgrades. Returns the error, if there is one."""

    @abc.abstractmethod
    def uninstall(self) -> None: ...

    def deploy(self, values: Object) -> None:
        if error := self.attempt(values):
            sys.exit(error)
        self.cluster.wait_for_rollout()

    def write_values(self, values: Object) -> pathlib.Path:
        (path := self.cluster.work / "chart-values.yaml").write_text(json.dumps(values))
        return path


class Helm(Tool):
    def attempt(self, values: Object) -> str:
        command = [
            find_helm(),
            "upgrade",
            "--install",
            "portcullis",
            self.chart,
            f"--namespace={NAMESPACE}",
            "--create-namespace",
        ]
        status, _, errors = run([*command, f"--values={self.write_values(values)}"], env=self.cluster.environment)
        return errors if status else ""

    def uninstall(self) -> None:
        self.cluster.helm("uninstall", "portcullis")


class AppliedTemplate(Tool):
    def __init__(self, cluster: WholeCluster, chart: pathlib.Path = CHART) -> None:
        super().__init__(cluster, chart)
        self.file = cluster.work / "portcullis.yaml"
        cluster.run("kubectl", "create", "namespace", NAMESPACE)
        cluster.run("kubectl", "create", "--kustomize", stage.ROOT / "deploy/crds")

    def attempt(self, values: Object) -> str:
        self.file.write_text(
            self.cluster.helm("template", "portcullis", self.chart, f"--values={self.write_values(values)}")
        )
        # A Pod that starts at once can create the Lease between kubectl's read and its creation.
        for _ in range(2):
            status, _, errors = run(["kubectl", "apply", f"--filename={self.file}"], env=self.cluster.environment)
            if status == 0:
                return ""
        return errors

    def uninstall(self) -> None:
        self.cluster.run(stage.BINARY, "webhooks", "remove", f"--kubeconfig={self.cluster.environment['KUBECONFIG']}")
        self.cluster.run("kubectl", "delete", f"--filename={self.file}", "--ignore-not-found")


class Application(Tool):
    @abc.abstractmethod
    def drift(self) -> list[str]:
        """The kinds that are OutOfSync with Argo CD's default comparison."""

    @abc.abstractmethod
    def delete_without_cascade(self) -> None:
        """The next `deploy` creates an Application of another name."""


class RealApplication(Application):
    def __init__(self, server: argo.ArgoCD, chart: pathlib.Path, applies_server_side: bool) -> None:
        super().__init__(server.cluster, chart)
        self.server = server
        self.manifest = server.application("portcullis", NAMESPACE, {})
        if not applies_server_side:
            self.manifest["spec"]["syncPolicy"]["syncOptions"].remove("ServerSideApply=true")

    @property
    def name(self) -> str:
        return str(self.manifest["metadata"]["name"])

    def attempt(self, values: Object) -> str:
        self.manifest["spec"]["source"]["helm"]["valuesObject"] = values
        self.server.push_chart("portcullis", self.chart)
        self.server.declare(portcullis=[self.manifest])
        found = self.server.wait(self.name, lambda o: argo.is_synced(o) or "denied" in argo.errors(o))
        if argo.is_synced(found):
            return ""
        self.server.terminate(self.name)
        return argo.errors(found)

    def drift(self) -> list[str]:
        """The default comparison then stays. The manual's would hide faults, because it stops a refused commit before the sync."""
        self.manifest["metadata"].pop("annotations", None)
        self.server.declare(portcullis=[self.manifest])
        resources = self.server.wait(self.name, lambda o: o["status"]["sync"]["status"] != "Unknown", "hard")["status"][
            "resources"
        ]
        return [o["kind"] for o in resources if o.get("status") == "OutOfSync" and not o.get("requiresPruning")]

    def remove_from_git(self) -> None:
        self.server.declare(portcullis=[])
        self.cluster.require("the deletion of the Application", lambda: not self.server.get(self.name))

    def delete_without_cascade(self) -> None:
        self.remove_from_git()
        self.manifest["metadata"]["name"] += "-renamed"

    def uninstall(self) -> None:
        self.manifest["metadata"]["finalizers"] = [argo.CASCADE]
        self.server.declare(portcullis=[self.manifest])
        self.remove_from_git()


class ImitatedApplication(Application):
    """What Argo CD 3.5 does with the chart. `installers --argocd` makes the same assertions with the real one."""

    def __init__(self, cluster: WholeCluster, chart: pathlib.Path = CHART) -> None:
        super().__init__(cluster, chart)
        self.tracked: dict[tuple[str, str, str], Object] = {}  # without the objects that it never deletes
        self.deletion_hooks: list[Object] = []
        cluster.call("POST", "/api/v1/namespaces", thing("Namespace", NAMESPACE))

    def kubectl(self, objects: list[Object], *words: str) -> str:
        (path := self.cluster.work / "application.json").write_text(
            json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})
        )
        return self.cluster.run("kubectl", *words, f"--filename={path}") if objects else ""

    def render(self, values: Object) -> list[Object]:
        """Helm learns which kinds are served, but cannot look objects up. Leases are excluded."""
        rows = map(str.split, self.cluster.run("kubectl", "api-resources", "--no-headers").splitlines())
        served = ",".join(f"{version},{version}/{kind}" for *_, version, _, kind in rows)
        text = self.cluster.helm(
            "template", "portcullis", self.chart, f"--values={self.write_values(values)}", f"--api-versions={served}"
        )
        return [o for o in yaml.load_all(text, yaml.CSafeLoader) if o and o["kind"] != "Lease"]

    def attempt(self, values: Object) -> str:
        """In each wave it prunes first, and then tries every object. It stops after a wave that fails, and undoes nothing."""

        def wave(o: Object) -> int:
            return int(annotation(o, "argocd.argoproj.io/sync-wave") or 0)

        rendered = self.render(values)
        self.deletion_hooks = [o for o in rendered if annotation(o, "helm.sh/hook") == "pre-delete"]
        wanted = {identity(o): o for o in rendered if o not in self.deletion_hooks}
        assert not any(annotation(o, "helm.sh/hook") for o in wanted.values()), "other hooks are not imitated"
        for number in sorted(set(map(wave, wanted.values()))):
            extra = [key for key, o in self.tracked.items() if key not in wanted and wave(o) == number]
            self.kubectl([self.tracked.pop(key) for key in extra], "delete", "--wait=false", "--ignore-not-found")
            objects = [o for o in wanted.values() if wave(o) == number]
            try:
                self.kubectl(objects, "apply", "--server-side", "--force-conflicts", "--validate=false")
            except SystemExit as failure:
                return str(failure.code)
            self.tracked |= {
                identity(o): o for o in objects if "Prune=false" not in annotation(o, "argocd.argoproj.io/sync-options")
            }
        return ""

    def drift(self) -> list[str]:
        """Argo CD compares an atomic list as a whole. This looks only at those named `rules`."""

        def rules(o: Object) -> object:
            return o.get("spec", o).get("rules")

        stored = self.kubectl([o for o in self.tracked.values() if rules(o)], "get", "--output=json")
        return [o["kind"] for o in json.loads(stored)["items"] if rules(o) != rules(self.tracked[identity(o)])]

    def delete_without_cascade(self) -> None:
        self.kubectl(self.deletion_hooks, "create")
        self.kubectl(self.deletion_hooks, "wait", "--for=condition=Complete", "--timeout=90s")
        self.kubectl(self.deletion_hooks, "delete")

    def uninstall(self) -> None:
        self.delete_without_cascade()
        self.kubectl(
            list(self.tracked.values()), "delete", "--cascade=foreground", "--ignore-not-found", "--wait=false"
        )
