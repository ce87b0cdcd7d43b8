"""The control plane of a whole cluster, and one real node in a QEMU guest. The kubelet and containerd run only inside that guest."""

import contextlib
import hashlib
import json
import os
import pathlib
import secrets
import shutil
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Iterator

import stage  # adds tests/record to the module path
from framework import programs
from framework.whole_cluster import isolation
from framework.whole_cluster.control_plane import ControlPlane, Object

import server

HERE = pathlib.Path(__file__).resolve().parent
NAME = "guest"
NODE = f"/api/v1/nodes/{NAME}"
UNREACHABLE = "node.kubernetes.io/unreachable"
HOST, GUEST = "192.0.2.1", "192.0.2.2"  # guest/init repeats these
SERVICES, PODS = "10.96.0.0/16", "10.244.0.0/24"
API_PORT = 6443  # as with kubeadm; the chart's NetworkPolicy names it
KERNEL_OPTIONS = "root=/dev/nvme0n1 rootwait rw init=/init console=ttyS0 quiet mitigations=off tsc=reliable init_on_alloc=0 norandmaps"
# The name and the addresses in each certificate. The API server also presents its own to the kubelet.
CERTIFICATES = {
    "apiserver": ("apiserver", ["127.0.0.1", HOST, "10.96.0.1"]),
    "kubelet": (NAME, [GUEST]),
    "proxy": ("system:kube-proxy", [GUEST]),
}
BOOTSTRAPPERS = "system:bootstrappers:kubeadm:default-node-token"
TOKEN_ID = "abcdef"


def built_guest() -> pathlib.Path:
    """The directory with the guest's kernel and disk, which are built on first use."""
    recipe = b"".join(path.read_bytes() for path in [HERE / "build-guest", *sorted((HERE / "guest").iterdir())])
    folder = stage.CACHE / f"guest-{hashlib.sha256(recipe).hexdigest()[:12]}"
    if (
        not (folder / "disk").exists()
        and subprocess.run([HERE / "build-guest", folder], stdin=subprocess.DEVNULL).returncode
    ):
        sys.exit("the guest could not be built")
    return folder


def install_programs() -> None:
    """Must be called while there is still a network."""
    if (
        not shutil.which("qemu-system-x86_64")
        or not shutil.which("micromamba")
        or not os.access("/dev/net/tun", os.W_OK)
    ):
        sys.exit("a real node needs /dev/net/tun, micromamba, and the packages that `./dev e2e node` installs")
    programs.build()
    for name in ("kube-controller-manager", "kube-scheduler"):
        programs.component(name)
    built_guest()


class RealCluster(ControlPlane):
    patience = 900

    def connect(self) -> None:
        """Webhook calls go to the Service's address, and so through the guest's kube-proxy."""
        for command in (
            "tuntap add tap0 mode tap",
            f"address add {HOST}/24 dev tap0",
            "link set tap0 up",
            f"route add {SERVICES} via {GUEST}",
            f"route add {PODS} via {GUEST}",
        ):
            self.run("ip", *command.split())

    def issue_certificates(self) -> None:
        pki = self.work / "pki"
        server.make_keys(pki)
        for file, (name, addresses) in CERTIFICATES.items():
            self.run(
                "openssl",
                "req",
                "-newkey",
                "ec",
                "-pkeyopt",
                "ec_paramgen_curve:prime256v1",
                "-nodes",
                "-subj",
                f"/CN={name}",
                "-CA",
                pki / "ca.crt",
                "-CAkey",
                pki / "ca.key",
                "-keyout",
                pki / f"{file}.key",
                "-out",
                pki / f"{file}.crt",
                "-addext",
                "basicConstraints=CA:false",
                "-addext",
                "subjectAltName=" + ",".join(f"IP:{one}" for one in addresses),
            )

    def api_server_flags(self) -> Object:
        certificate, key = self.work / "pki/apiserver.crt", self.work / "pki/apiserver.key"
        return {
            "bind-address": "0.0.0.0",
            "advertise-address": HOST,
            "endpoint-reconciler-type": "lease",
            "enable-aggregator-routing": "false",
            "tls-cert-file": certificate,
            "tls-private-key-file": key,
            "kubelet-client-certificate": certificate,
            "kubelet-client-key": key,
            "kubelet-preferred-address-types": "InternalIP",
        }

    def create(self, collection: str, item: Object) -> Object:
        answer = self.request("POST", collection, item)
        if not answer.allowed:
            sys.exit(f"{item['metadata']['name']} could not be created: {answer}")
        created: Object = answer.document
        return created

    def create_bootstrap_token(self) -> str:
        """The kubelet gets its client certificate with this token, as after `kubeadm join`."""
        secret = secrets.token_hex(8)
        self.create(
            "/api/v1/namespaces/kube-system/secrets",
            {
                "metadata": {"name": f"bootstrap-token-{TOKEN_ID}"},
                "type": "bootstrap.kubernetes.io/token",
                "stringData": {
                    "token-id": TOKEN_ID,
                    "token-secret": secret,
                    "usage-bootstrap-authentication": "true",
                    "auth-extra-groups": BOOTSTRAPPERS,
                },
            },
        )
        for role in ("system:node-bootstrapper", "system:certificates.k8s.io:certificatesigningrequests:nodeclient"):
            self.bind(role, "Group", BOOTSTRAPPERS)
        return f"{TOKEN_ID}.{secret}"

    def write_seed(self, files: dict[str, pathlib.Path]) -> None:
        """A tar file that the guest unpacks into /seed at its first boot."""
        pki = self.work / "pki"
        users = {
            "bootstrap": {"token": self.create_bootstrap_token()},
            "proxy": {"client-certificate": "proxy.crt", "client-key": "proxy.key"},
        }
        for name, user in users.items():
            (pki / f"{name}.kubeconfig").write_text(
                json.dumps(
                    {
                        "apiVersion": "v1",
                        "kind": "Config",
                        "current-context": "c",
                        "users": [{"name": "c", "user": user}],
                        "clusters": [
                            {
                                "name": "c",
                                "cluster": {"server": f"https://{HOST}:{API_PORT}", "certificate-authority": "ca.crt"},
                            }
                        ],
                        "contexts": [{"name": "c", "context": {"cluster": "c", "user": "c"}}],
                    }
                )
            )
        credentials = {
            name: pki / name
            for name in (
                "ca.crt",
                "kubelet.crt",
                "kubelet.key",
                "bootstrap.kubeconfig",
                "proxy.crt",
                "proxy.key",
                "proxy.kubeconfig",
            )
        }
        with tarfile.open(self.work / "seed", "w", format=tarfile.GNU_FORMAT, dereference=True) as seed:
            for name, path in (credentials | files).items():
                seed.add(path, name)

    @contextlib.contextmanager
    def guest(self, files: dict[str, pathlib.Path]) -> Iterator[None]:
        """Boots the node. `files` appear in its /seed: NAME.tar becomes the image localhost/NAME:1, and manifests/ holds static Pods."""
        self.write_seed(files)
        self.bind("system:kubelet-api-admin", "User", CERTIFICATES["apiserver"][0])
        built = built_guest()
        # The chart's probes time out after a few seconds. With -icount, the guest's clock counts 4 ns for each instruction, so it slows down with a busy host.
        # Its only network is the tap device. QEMU's user networking would forward DNS and connections.
        command = [
            "nice",
            "-n",
            "-5",
            "qemu-system-x86_64",
            "-nodefaults",
            "-display",
            "none",
            "-accel",
            "tcg",
            "-cpu",
            "Westmere",
            "-m",
            "3G",
            "-icount",
            "shift=2",
            "-kernel",
            str(built / "kernel"),
            "-append",
            KERNEL_OPTIONS,
            "-drive",
            f"file={built}/disk,format=raw,snapshot=on,if=none,id=root",
            "-device",
            "nvme,drive=root,serial=root",
            "-drive",
            "file=seed,format=raw,readonly=on,if=virtio",
            "-netdev",
            "tap,id=net,ifname=tap0,script=no,downscript=no",
            "-device",
            "virtio-net-pci,netdev=net,romfile=",
            "-serial",
            "file:guest.log",
            "-monitor",
            "pipe:monitor",
        ]
        os.mkfifo(self.work / "monitor.in")
        (self.work / "monitor.out").touch()
        with self.process(command, self.work / "qemu.log") as qemu:
            self.require("the node", lambda: qemu.poll() is not None or self.is_schedulable())
            if qemu.poll() is not None:
                sys.exit((self.work / "qemu.log").read_text())
            yield

    def taints(self) -> set[str]:
        return {taint["key"] for taint in self.call("GET", NODE)["spec"].get("taints", [])}

    def is_schedulable(self) -> bool:
        return bool(self.call("GET", NODE)) and not self.taints()

    def tell_qemu(self, command: str) -> None:
        (self.work / "monitor.in").write_text(command + "\n")

    @contextlib.contextmanager
    def without_network(self) -> Iterator[None]:
        self.tell_qemu("set_link net off")
        try:
            yield
        finally:
            self.tell_qemu("set_link net on")

    @contextlib.contextmanager
    def without_power(self) -> Iterator[None]:
        """Afterwards the node boots from the same disk."""
        self.tell_qemu("stop")
        try:
            yield
        finally:
            self.tell_qemu("system_reset\ncont")


@contextlib.contextmanager
def control_plane(work: pathlib.Path | None) -> Iterator[RealCluster]:
    """A cluster whose node has not booted yet. Its logs stay in `work`; without one they are removed unless something has failed."""
    if not isolation.is_isolated():
        sys.exit("a real node needs a network namespace of its own: call isolate() first")
    if work:
        work.mkdir(parents=True)
    cluster = RealCluster((work or pathlib.Path(tempfile.mkdtemp(prefix="portcullis-node-"))).resolve())
    server.PORTS.api = API_PORT
    cluster.connect()
    cluster.issue_certificates()
    with (
        cluster.tidied(keep_logs=bool(work)),
        cluster.api_server(audit=True, overrides=cluster.api_server_flags()),
        cluster.controllers(),
    ):
        yield cluster
