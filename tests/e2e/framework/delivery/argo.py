"""The real Argo CD in a whole cluster. The caller provides its executables; see ../../README.md.

A root Application deploys the other Applications from a Git repository, so each change is a commit.
"""

import contextlib
import pathlib
import shutil
import sys
import time
from collections.abc import Callable, Iterator

from operators import code_block, find_helm

import yaml
from framework.objects import thing
from framework.whole_cluster.control_plane import Object, eventually
from framework.whole_cluster.installation import WholeCluster

HOME, VERSION = "argocd", "argoproj.io/v1alpha1"
APPLICATIONS = f"/apis/{VERSION}/namespaces/{HOME}/applications"
CASCADE = "resources-finalizer.argocd.argoproj.io"
FILES = ("argocd", "redis-server", "core-install.yaml", "git-verify-wrapper.sh")
REDIS = "--redis=127.0.0.1:6379"
PROGRAMS = {
    "argocd-repo-server": [
        REDIS,
        "--disable-tls",
        "--client-ca-path=",
        "--address=127.0.0.1",
        "--metrics-address=127.0.0.1",
    ],
    "argocd-application-controller": [
        REDIS,
        "--repo-server=127.0.0.1:8081",
        "--repo-server-plaintext",
        "--persist-resource-health",
    ],
}
PATIENCE = 400


def example() -> Object:
    """The Application of the manual."""
    return dict(yaml.safe_load(code_block("deploy.md", "Install with Argo CD", "yaml")))


def errors(application: Object) -> str:
    """Why the comparison or the last sync of its present values has failed."""
    status = application.get("status", {})
    sync = status.get("operationState", {}).get("syncResult", {})
    results = sync.get("resources", []) if sync.get("source") == application["spec"]["source"] else []
    return " | ".join(
        [
            one["message"]
            for one in status.get("conditions", [])
            if one["type"] in ("ComparisonError", "InvalidSpecError")
        ]
        + [one["message"] for one in results if one.get("status") == "SyncFailed"]
    )


def is_deployed(application: Object) -> bool:
    """Its last sync has succeeded, although some objects may differ from Git."""
    status = application["status"]
    return (
        "operation" not in application
        and status.get("operationState", {}).get("phase") == "Succeeded"
        and status["health"]["status"] == "Healthy"
    )


def is_synced(application: Object) -> bool:
    status = application["status"]
    return "operation" not in application and (status["sync"]["status"], status["health"]["status"]) == (
        "Synced",
        "Healthy",
    )


class ArgoCD:
    def __init__(self, cluster: WholeCluster) -> None:
        self.cluster, self.folder = cluster, cluster.work / "git"
        self.heads: dict[str, str] = {}  # the last commit of each repository, by URL

    def application(self, name: str, namespace: str, values: Object | None = None) -> Object:
        """The manual's example, for the repository `name`. With `values`, that holds a chart."""
        made = example()
        made["metadata"]["name"] = name
        made["spec"]["destination"]["namespace"] = namespace
        source = made["spec"]["source"]
        source["repoURL"] = (self.folder / name).as_uri()
        if values is None:
            del source["helm"]
            source["path"] = "."
        else:
            source["helm"] = {"releaseName": name, "valuesObject": values}
        return made

    def commit(self, repository: str) -> None:
        folder = self.folder / repository
        git = ("git", "-C", str(folder), "-c", "user.name=test", "-c", "user.email=test@example.com")
        self.cluster.run(*git, "init", "--initial-branch=main")
        self.cluster.run(*git, "add", "--all", "--force")
        if self.cluster.run(*git, "status", "--porcelain"):
            self.cluster.run(*git, "commit", "--message=Change")
        self.heads[folder.as_uri()] = self.cluster.run(*git, "rev-parse", "HEAD").strip()

    def push_chart(self, repository: str, chart: pathlib.Path) -> None:
        target = self.folder / repository / example()["spec"]["source"]["path"]
        shutil.rmtree(target, ignore_errors=True)
        shutil.copytree(chart, target, copy_function=shutil.copy)
        self.commit(repository)

    def push(self, repository: str, **files: list[Object]) -> None:
        """Argo CD learns of the commit in `wait`, or after some minutes."""
        (self.folder / repository).mkdir(parents=True, exist_ok=True)
        for name, objects in files.items():
            (self.folder / repository / f"{name}.yaml").write_text(yaml.safe_dump_all(objects))
        self.commit(repository)

    def declare(self, **files: list[Object]) -> None:
        """Commits files of Applications, and returns when the root has applied and pruned them."""
        self.push("root", **files)
        root = self.application("root", HOME)
        root["spec"]["syncPolicy"] = {"automated": {"prune": True, "selfHeal": True, "allowEmpty": True}}
        del root["metadata"]["annotations"]
        self.cluster.call("POST", APPLICATIONS, root)
        self.wait("root")

    def get(self, name: str) -> Object:
        return self.cluster.call("GET", f"{APPLICATIONS}/{name}")

    def patch(self, name: str, patch: Object) -> None:
        answer = self.cluster.request("PATCH", f"{APPLICATIONS}/{name}", patch)
        assert answer.allowed, answer

    def wait(self, name: str, condition: Callable[[Object], object] = is_synced, refresh: str = "normal") -> Object:
        """Returns the Application once its status is about the last commit, and meets the condition."""
        request = "argocd.argoproj.io/refresh"
        self.patch(name, {"metadata": {"annotations": {request: refresh}}})
        seen: Object = {}

        def is_there() -> bool:
            nonlocal seen
            time.sleep(0.5)
            seen = self.get(name)
            sync, source = (seen.get("status", {}).get("sync", {}), seen["spec"]["source"])
            return (
                request not in seen["metadata"].get("annotations", {})
                and sync.get("comparedTo", {}).get("source") == source
                and sync.get("revision") == self.heads[source["repoURL"]]
                and bool(condition(seen))
            )

        if not eventually(is_there, PATIENCE):
            (path := self.cluster.work / f"application-{name}.yaml").write_text(yaml.safe_dump(seen))
            sys.exit(f"the Application {name} is not as expected; see {path}. {errors(seen)}")
        return seen

    def terminate(self, name: str) -> None:
        """Argo CD retries a refused sync for minutes, and takes no other commit meanwhile."""

        def has_ended() -> bool:
            now = self.get(name)
            if now["status"]["operationState"]["phase"] == "Running":
                unchanged = {"resourceVersion": now["metadata"]["resourceVersion"]}
                self.cluster.call(
                    "PATCH",
                    f"{APPLICATIONS}/{name}",
                    {"metadata": unchanged, "status": {"operationState": {"phase": "Terminating"}}},
                )
            return "operation" not in now

        self.cluster.require("the end of the sync", has_ended)


def create_objects(cluster: WholeCluster, manifest: pathlib.Path) -> None:
    objects = [
        o
        for o in yaml.load_all(manifest.read_text(), yaml.CSafeLoader)
        if o["kind"] not in ("Deployment", "StatefulSet", "Service", "NetworkPolicy")
    ]
    (path := cluster.work / "argocd.yaml").write_text(
        yaml.dump_all([thing("Namespace", HOME), *objects], Dumper=yaml.CSafeDumper)
    )
    cluster.run("kubectl", "create", f"--namespace={HOME}", "--validate=false", f"--filename={path}")
    cluster.call(
        "PATCH", f"/api/v1/namespaces/{HOME}/secrets/argocd-secret", {"stringData": {"server.secretkey": "test"}}
    )
    everything = {
        "sourceRepos": ["*"],
        "destinations": [{"server": "*", "namespace": "*"}],
        "clusterResourceWhitelist": [{"group": "*", "kind": "*"}],
    }
    project = thing("AppProject", "default", HOME, VERSION, spec=everything)
    cluster.require(
        "the project", lambda: cluster.call("POST", f"/apis/{VERSION}/namespaces/{HOME}/appprojects", project)
    )


@contextlib.contextmanager
def running(cluster: WholeCluster, directory: pathlib.Path) -> Iterator[ArgoCD]:
    if missing := [name for name in FILES if not (directory / name).exists()]:
        sys.exit(f"{directory} lacks {', '.join(missing)}")
    create_objects(cluster, directory / "core-install.yaml")
    token = cluster.run(
        "kubectl", "create", "token", "argocd-application-controller", f"--namespace={HOME}", "--duration=24h"
    )
    kubeconfig = cluster.write_kubeconfig(HOME, token.strip())
    cluster.run("kubectl", f"--kubeconfig={kubeconfig}", "config", "set-context", "--current", f"--namespace={HOME}")
    (data := cluster.work / HOME).mkdir()
    environment = [
        f"PATH={directory}:{pathlib.Path(find_helm()).parent}:{cluster.environment['PATH']}",
        f"KUBECONFIG={kubeconfig}",
        "ARGOCD_FAKE_IN_CLUSTER=true",
        "ARGOCD_GPG_ENABLED=false",
        f"ARGOCD_ASK_PASS_SOCK={data}/ask-pass",
        *(
            f"{name}={data}"
            for name in ("TMPDIR", "ARGOCD_TLS_DATA_PATH", "ARGOCD_SSH_DATA_PATH", "ARGOCD_PLUGINSOCKFILEPATH")
        ),
    ]
    commands = {"redis": [str(directory / "redis-server"), "--bind", "127.0.0.1", "--save", ""]}
    for name, flags in PROGRAMS.items():
        commands[name] = ["env", *environment, f"ARGOCD_BINARY_NAME={name}", "argocd", *flags]
    with contextlib.ExitStack() as stack:
        for name, command in commands.items():
            stack.enter_context(cluster.process(command, cluster.work / f"{name}.log"))
        yield ArgoCD(cluster)
