"""Runs the Pods of the release's namespace as processes, with their arguments, environment, volumes and service accounts.

Each listens on an address of its own, and is ready when its probe says so. Rollouts, the Service's endpoints and Helm's hooks therefore work
as in a real cluster. The image is the executable under test, or `images/TAG` in the cluster's directory if that exists.
"""

import base64
import contextlib
import http.client
import itertools
import os
import re
import subprocess
import threading
import time
from collections.abc import Callable, Iterator

import stage

from framework.whole_cluster.control_plane import NO_ANSWER, ControlPlane, Object, kubelet_of
from framework.whole_cluster.isolation import LOCAL_PODS

NAMESPACE = "portcullis"
TOKEN_SECONDS = 7 * 24 * 3600
VOLUME_SECONDS = 5  # between updates of a volume
addresses = itertools.cycle(f"{LOCAL_PODS}.{number}" for number in range(2, 252))


class LocalPod(threading.Thread):
    def __init__(self, cluster: ControlPlane, pod: Object, address: str) -> None:
        super().__init__(daemon=True)
        self.cluster, self.pod, self.address = cluster, pod, address
        self.name = pod["metadata"]["name"]
        self.kubelet = kubelet_of(pod["spec"]["nodeName"])
        self.base = f"/api/v1/namespaces/{pod['metadata']['namespace']}"
        self.container = pod["spec"]["containers"][0]
        self.folder = cluster.work / "pods" / self.name
        self.folder.mkdir(parents=True, exist_ok=True)
        self.log = self.folder / "log"
        self.log_starts: list[int] = []  # where in the log each run of the container begins
        self.process: subprocess.Popen[bytes] | None = None
        self.deleted = threading.Event()
        self.is_ready = False
        self.crashes: list[int] = []  # exit statuses that nobody asked for
        self.life = (time.time(), float("inf"))  # until its process has ended for good

    def get(self, path: str) -> tuple[int, str]:
        """Status and body of a GET from its port; 0 if it does not answer."""
        port = self.container["ports"][0]["containerPort"]
        # A test's firewall tells the kubelet from the API server by this address.
        to = http.client.HTTPSConnection(
            self.address, port, timeout=30, context=self.cluster.trust, source_address=("127.0.0.1", 0)
        )
        with contextlib.suppress(*NO_ANSWER), contextlib.closing(to):
            to.request("GET", path)
            response = to.getresponse()
            return response.status, response.read().decode()
        return 0, ""

    def files_of(self, volume: Object) -> dict[str, bytes]:
        if "configMap" in volume:
            found = self.cluster.call("GET", f"{self.base}/configmaps/{volume['configMap']['name']}")
            return {name: text.encode() for name, text in found.get("data", {}).items()}
        if "secret" in volume:
            found = self.cluster.call("GET", f"{self.base}/secrets/{volume['secret']['secretName']}")
            return {name: base64.b64decode(text) for name, text in found.get("data", {}).items()}
        return {}

    def write_volumes(self) -> None:
        for volume in self.pod["spec"].get("volumes", []):
            folder, files = self.folder / "volumes" / volume["name"], self.files_of(volume)
            folder.mkdir(parents=True, exist_ok=True)
            for name, content in files.items():
                if not (folder / name).exists() or (folder / name).read_bytes() != content:
                    (self.folder / "new").write_bytes(content)
                    (self.folder / "new").rename(folder / name)
            for path in folder.iterdir() if "emptyDir" not in volume else []:
                if path.name not in files:
                    path.unlink()

    def environment(self, container: Object | None = None) -> dict[str, str]:
        fields = {f"metadata.{name}": value for name, value in self.pod["metadata"].items()} | {
            "status.podIP": self.address
        }
        for section in ("labels", "annotations"):
            fields |= {
                f"metadata.{section}['{key}']": value for key, value in self.pod["metadata"].get(section, {}).items()
            }
        own = {
            variable["name"]: variable.get("value")
            or fields.get(variable.get("valueFrom", {}).get("fieldRef", {}).get("fieldPath"), "")
            for variable in (container or self.container).get("env", [])
        }
        return (
            {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
            | self.cluster.environment
            | own
        )

    def log_in(self, environment: dict[str, str]) -> str:
        """Points KUBECONFIG at its service account, and returns the token."""
        token: str = (
            self.cluster.call(
                "POST",
                f"{self.base}/serviceaccounts/{self.pod['spec']['serviceAccountName']}/token",
                {"spec": {"expirationSeconds": TOKEN_SECONDS}},
            )
            .get("status", {})
            .get("token", "none")
        )
        environment["KUBECONFIG"] = self.cluster.write_kubeconfig(f"pods/{self.name}/account", token)
        return token

    def command(self, environment: dict[str, str]) -> list[str]:
        self.log_in(environment)

        def localized(argument: str) -> str:
            argument = re.sub(r"\$\((\w+)\)", lambda found: environment.get(found[1], found[0]), argument)
            for mount in self.container.get("volumeMounts", []):
                argument = re.sub(
                    rf"(^|=){re.escape(mount['mountPath'])}(?=/|$)",
                    rf"\1{self.folder}/volumes/{mount['name']}",
                    argument,
                )
            argument = re.sub(r"^(--[\w-]*listen=):", rf"\g<1>{self.address}:", argument)
            return f"--kubeconfig={environment['KUBECONFIG']}" if argument == "--in-cluster" else argument

        image = self.cluster.work / "images" / self.container["image"].rpartition(":")[2]
        return [
            str(image) if image.exists() else os.path.abspath(stage.BINARY),
            *map(localized, self.container.get("args", [])),
        ]

    def report(self, phase: str, ready: bool, state: Object) -> None:
        self.is_ready = ready
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        status = {
            "phase": phase,
            "podIP": self.address,
            "podIPs": [{"ip": self.address}],
            "conditions": [
                {"type": name, "status": str(ready), "lastTransitionTime": now} for name in ("ContainersReady", "Ready")
            ],
            "containerStatuses": [
                {
                    "name": self.container["name"],
                    "image": self.container["image"],
                    "ready": ready,
                    "restartCount": len(self.crashes),
                    "state": state,
                }
            ],
        }
        self.cluster.require(
            "the API server",
            lambda: (
                self.cluster.request(
                    "PATCH", f"{self.base}/pods/{self.name}/status", {"status": status}, self.kubelet
                ).status
                < 500
            ),
        )

    def run_container(self) -> int:
        self.write_volumes()
        environment = self.environment()
        with open(self.log, "a") as log:
            self.log_starts.append(log.tell())
            process = self.process = subprocess.Popen(
                self.command(environment),
                cwd=self.folder,
                env=environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )
        probe = self.container.get("readinessProbe")
        self.report("Running", not probe, {"running": {}})
        written = time.monotonic()
        while process.poll() is None and not self.deleted.wait(
            probe["periodSeconds"] if probe and self.is_ready else 0.2
        ):
            if probe and (self.get(probe["httpGet"]["path"])[0] == 200) != self.is_ready:
                self.report("Running", not self.is_ready, {"running": {}})
            if time.monotonic() > written + VOLUME_SECONDS:
                with contextlib.suppress(*NO_ANSWER):
                    self.write_volumes()
                written = time.monotonic()
        self.is_ready = False
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(self.container.get("lifecycle", {}).get("preStop", {}).get("sleep", {}).get("seconds", 0))
        process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(self.pod["spec"]["terminationGracePeriodSeconds"])
        process.kill()
        return process.wait()

    def run(self) -> None:
        while not self.deleted.is_set():
            status = self.run_container()
            ended = {"terminated": {"exitCode": status if status >= 0 else 128 - status}}
            if self.pod["spec"]["restartPolicy"] != "Always":
                self.report("Failed" if status else "Succeeded", False, ended)
                self.deleted.wait()
            elif not self.deleted.is_set():
                self.crashes.append(status)
                self.report("Running", False, ended)
                self.deleted.wait(min(2 ** len(self.crashes), 60))
        self.life = (self.life[0], time.time())
        with contextlib.suppress(*NO_ANSWER):
            self.cluster.call(
                "DELETE",
                f"{self.base}/pods/{self.name}",
                {"gracePeriodSeconds": 0, "preconditions": {"uid": self.pod["metadata"]["uid"]}},
                self.kubelet,
            )


@contextlib.contextmanager
def running(
    cluster: ControlPlane, namespace: str = NAMESPACE, make: Callable[[ControlPlane, Object, str], LocalPod] = LocalPod
) -> Iterator[dict[str, LocalPod]]:
    """Yields every Pod that has started so far, by UID."""
    pods: dict[str, LocalPod] = {}
    closed = threading.Event()

    def react(event: str, pod: Object) -> None:
        uid = pod["metadata"]["uid"]
        if event == "DELETED" or "deletionTimestamp" in pod["metadata"]:
            if uid in pods:
                pods[uid].deleted.set()
        elif uid not in pods and "nodeName" in pod["spec"] and not closed.is_set():
            pods[uid] = make(cluster, pod, next(addresses))
            pods[uid].start()

    cluster.follow(f"/api/v1/namespaces/{namespace}/pods", react)
    try:
        yield pods
    finally:
        closed.set()
        for pod in list(pods.values()):
            pod.deleted.set()
        for pod in list(pods.values()):
            if pod.process:
                pod.process.kill()
            pod.join(stage.PATIENCE)
