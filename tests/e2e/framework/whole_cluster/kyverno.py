"""Kyverno in a whole cluster: Helm installs its chart, and its Pods run as processes. The caller provides both; see ../../README.md."""

import argparse
import dataclasses
import pathlib
import shutil
import subprocess
import sys

import server
from framework.whole_cluster.control_plane import ControlPlane, Object
from framework.whole_cluster.local_pods import LocalPod

CONTROLLERS = ("kyverno", "background-controller", "cleanup-controller", "reports-controller")
RENAMED = {"kyvernopre": "kyverno-init"}  # other executables have the name of their image
# The chart's default also has the helpers of four clouds, which ask metadata services.
VALUES = ("--set=features.registryClient.credentialHelpers={default}",)
HOST_FLAGS = {"kyverno": "webhookServerHost", "cleanup-controller": "cleanupServerHost"}
ACCOUNT_FILES = "/var/run/secrets/kubernetes.io/serviceaccount"


@dataclasses.dataclass
class Kyverno:
    directory: pathlib.Path
    namespace: str = "kyverno"
    release: str = "kyverno"

    def __post_init__(self) -> None:
        self.directory = self.directory.resolve()
        if missing := [name for name in (*CONTROLLERS, "chart/Chart.yaml") if not (self.directory / name).exists()]:
            sys.exit(f"{self.directory} lacks {', '.join(missing)}")

    @staticmethod
    def add_arguments(parser: argparse.ArgumentParser, default: pathlib.Path | None = None) -> None:
        parser.add_argument(
            "--kyverno",
            type=pathlib.Path,
            default=default,
            metavar="DIR",
            help="a directory with Kyverno's executables and `chart`",
        )
        parser.add_argument("--kyverno-namespace", default="kyverno", metavar="NAME")
        parser.add_argument("--kyverno-release", default="kyverno", metavar="NAME")

    @staticmethod
    def of(arguments: argparse.Namespace) -> Kyverno | None:
        return arguments.kyverno and Kyverno(arguments.kyverno, arguments.kyverno_namespace, arguments.kyverno_release)


class KyvernoPod(LocalPod):
    def __init__(self, directory: pathlib.Path, cluster: ControlPlane, pod: Object, address: str) -> None:
        super().__init__(cluster, pod, address)
        self.directory = directory

    def program_of(self, container: Object) -> str:
        name = container["image"].rpartition("/")[2].partition(":")[0]
        return RENAMED.get(name, name)

    def environment(self, container: Object | None = None) -> dict[str, str]:
        return super().environment(container) | {"TUF_ROOT": str(self.folder / "tuf"), "GOGC": "200"}

    def command(self, environment: dict[str, str], container: Object | None = None) -> list[str]:
        container = container or self.container
        name, token = self.program_of(container), self.log_in(environment)
        if not (self.directory / name).exists():  # an init container or a hook that the caller has left out
            return ["true"]
        command = [str(self.directory / name), *container.get("args", [])]
        if name == "readiness-checker":
            return self.in_cluster(command, environment, token)
        command.append(f"--kubeconfig={environment['KUBECONFIG']}")
        # A later flag replaces an earlier one.
        if name in CONTROLLERS:
            command.append(f"--metricsHost={self.address}")
        if name in HOST_FLAGS:
            command.append(f"--{HOST_FLAGS[name]}={self.address}")
        for flag, value in {"--controllerRuntimeMetricsAddress": "0", "--registryCredentialHelpers": "default"}.items():
            if any(argument.startswith(flag) for argument in command):
                command.append(f"{flag}={value}")
        return command

    def in_cluster(self, command: list[str], environment: dict[str, str], token: str) -> list[str]:
        """For a program that takes no kubeconfig. Only it sees the mount."""
        (self.folder / "token").write_text(token)
        shutil.copy(self.cluster.work / "pki/ca.crt", self.folder)
        environment |= {"KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": str(server.PORTS.api)}
        setup = (
            f'mount -t tmpfs none /var/run && mkdir -p {ACCOUNT_FILES} && cp token ca.crt {ACCOUNT_FILES} && exec "$@"'
        )
        return ["unshare", "--mount", "sh", "-c", setup, "-", *command]

    def run_container(self) -> int:
        for container in self.pod["spec"].get("initContainers", []):
            environment = self.environment(container)
            with open(self.log, "a") as log:
                self.process = subprocess.Popen(
                    self.command(environment, container),
                    cwd=self.folder,
                    env=environment,
                    stdin=subprocess.DEVNULL,
                    stdout=log,
                    stderr=log,
                )
            while self.process.poll() is None:
                if self.deleted.wait(0.1):
                    self.process.kill()
            if self.process.returncode:
                return self.process.returncode
        return super().run_container()
