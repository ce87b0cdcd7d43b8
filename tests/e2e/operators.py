"""The tools of an operator: kubectl and helm with the API server of a scenario, and the commands of docs/deploy.md."""

import base64
import json
import os
import re
import shutil
import subprocess

import stage  # finds the modules of tests/record
import server


def run(command, text="", **options):
    """Status, output and errors of a command that reads `text`."""
    done = subprocess.run(command, input=text, capture_output=True, text=True, **options)
    return done.returncode, done.stdout, done.stderr


def copy_manifests(folder):
    """deploy/ with a certificate of its own."""
    shutil.copytree(stage.ROOT / "deploy", folder, ignore=shutil.ignore_patterns("tls"))
    stage.check("make-certificate works", run([folder / "make-certificate"])[0] == 0)
    return folder


def code_block(page, heading, language):
    """The first one after the heading."""
    text = (stage.ROOT / "docs" / page).read_text()
    return re.search(rf"^##+ {heading}\n.*?^```{language}\n(.*?)^```", text, re.M | re.S).group(1)


class Kubectl:
    """kubectl as an operator of this cluster has it."""

    def __init__(self, cluster):
        self.home = cluster.folder
        self.config = self.home / ".kube/config"
        self.config.parent.mkdir(exist_ok=True)
        address = {"server": f"https://127.0.0.1:{server.PORTS.api}", "insecure-skip-tls-verify": True}
        self.config.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "e2e",
            "clusters": [{"name": "e2e", "cluster": address}], "users": [{"name": "admin", "user": {"token": "admintoken"}}],
            "contexts": [{"name": "e2e", "context": {"cluster": "e2e", "user": "admin"}}]}))
        tools = self.home / "bin"
        tools.mkdir(exist_ok=True)
        (tools / "portcullis").symlink_to(os.path.abspath(stage.BINARY))
        self.environment = os.environ | {"PATH": f"{tools}:{cluster.binaries}:{os.environ['PATH']}", "HOME": str(self.home),
                                         "KUBECONFIG": str(self.config), "KUBECACHEDIR": str(self.home / "cache")}

    def __call__(self, *arguments, text=""):
        return run(["kubectl", *map(str, arguments)], text, env=self.environment)

    def wait_for_crds(self):
        """`kubectl wait` fails at once on a CRD that has no conditions yet."""
        assert stage.wait_for(lambda: self("wait", "--for=condition=Established", "crd", "--all")[0] == 0, 90), "a CRD is not established"

    def documented(self, heading, page="deploy.md"):
        """Runs the commands that a page of docs/ has under a heading, where `copy_manifests` may have put deploy/."""
        block = code_block(page, heading, "sh")
        return run(["bash", "-euo", "pipefail", "-c", block], env=self.environment, cwd=self.home)


class Account:
    """The service account that deploy/cluster makes, for processes outside of Pods."""

    def __init__(self, cluster, kubectl, name="portcullis"):
        self.token = kubectl("create", "token", name, "-n", "portcullis")[1].strip()
        self.authority = stage.pathlib.Path(cluster.work) / "pki/apiserver.crt"
        config = json.loads(kubectl.config.read_text())
        certificate = base64.b64encode(self.authority.read_bytes()).decode()
        config["clusters"][0]["cluster"] = {"server": f"https://127.0.0.1:{server.PORTS.api}", "certificate-authority-data": certificate}
        config["users"][0]["user"] = {"token": self.token}
        self.config = cluster.folder / f"account-{name}"
        self.config.write_text(json.dumps(config))


class ChartReplica(stage.Webhook):
    """A process with the arguments and the service account of an installed Deployment."""

    proxy = None  # it reaches the API server directly

    def __init__(self, cluster, kubectl, name="portcullis", port=None):
        self.folder, self.port = cluster.folder / f"{name}-{len(cluster.webhooks)}", port or stage.free_port()
        (self.folder / "policies").mkdir(parents=True)
        pod = cluster.api.req("GET", f"/apis/apps/v1/namespaces/portcullis/deployments/{name}")[2]["spec"]["template"]["spec"]
        local = {"--in-cluster": f"--kubeconfig={Account(cluster, kubectl, pod['serviceAccountName']).config}",
                 "--listen": f"--listen=127.0.0.1:{self.port}", "--register": f"--register=portcullis/portcullis:{self.port}",
                 "--policies": f"--policies={self.folder}/policies"}
        self.command = [stage.BINARY, *(local.get(text.split("=")[0], text) for text in pod["containers"][0]["args"])]
        cluster.patch({"apiVersion": "v1", "kind": "Service", "metadata": {"name": "portcullis", "namespace": "portcullis"}},
                      {"spec": {"type": "ExternalName", "externalName": "localhost"}})
        self.start()
        cluster.webhooks.append(self)

    def trust(self):
        return stage.probe_trust()


def find_helm():
    """The program, installed with micromamba where there is none; None: neither."""
    folder = stage.CACHE / "helm"
    found = shutil.which("helm", path=f"{os.environ['PATH']}:{folder}/bin")
    if not found and shutil.which("micromamba"):
        run(["micromamba", "create", "-y", "-q", "-p", folder, "-c", "conda-forge", "kubernetes-helm"])
        found = shutil.which("helm", path=f"{folder}/bin")
    return found


def find_helm_of_version(major):
    """Returns Helm of that major version, and installs it with micromamba if necessary. Returns None if that is impossible."""
    usual, folder = find_helm(), stage.CACHE / f"helm-{major}"
    if usual and run([usual, "version", "--short"])[1].startswith(f"v{major}."):
        return usual
    if not (folder / "bin/helm").exists() and shutil.which("micromamba"):
        run(["micromamba", "create", "-y", "-q", "-p", folder, "-c", "conda-forge", f"kubernetes-helm={major}"])
    return shutil.which("helm", path=f"{folder}/bin")
