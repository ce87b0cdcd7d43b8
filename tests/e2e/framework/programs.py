"""Finds and installs the programs of a test cluster. PORTCULLIS_KUBERNETES chooses the version, such as 1.30."""

import fcntl
import os
import pathlib
import re
import shutil
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "harness"))
from tally import CACHE, ROOT

BUILD_SERVER = ROOT / "tests/record/build_server"
# The product's newest version is built by BUILD_SERVER. Other versions come from conda-forge.
BUILT = "1." + re.findall(r"kNewestKubernetes = (\d+)", (ROOT / "src/schema/kubernetes_version.h").read_text())[0]
NEWEST_PACKAGED = "1.34"


def version() -> str:
    return os.environ.get("PORTCULLIS_KUBERNETES") or BUILT


def is_packaged(release: str) -> bool:
    return int(release.split(".")[1]) <= int(NEWEST_PACKAGED.split(".")[1])


def check_version(answer: dict[str, str]) -> None:
    """Ends the test unless this response of /version is from a server of the chosen version."""
    running = "1." + (answer.get("emulationMinor") or answer["gitVersion"].split(".")[1])
    if running != version():
        sys.exit(
            f"the API server in {api_server()} is Kubernetes {running}, but the tests need {version()}: "
            "correct KUBEBUILDER_ASSETS, or choose the version with PORTCULLIS_KUBERNETES"
        )


def packaged(release: str) -> pathlib.Path:
    """The folder with conda-forge's control plane of that minor version, which is installed on first use."""
    prefix = CACHE / f"kubernetes-{release}"
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / "packages.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (prefix / "bin/kube-apiserver").exists():
            if not shutil.which("micromamba"):
                sys.exit(f"Kubernetes {release} is installed with micromamba, which is not on the PATH")
            # The dependencies are a kubelet and its tools, which nothing here starts.
            command = [
                "micromamba",
                "create",
                "-y",
                "-q",
                "-p",
                str(prefix),
                "-c",
                "conda-forge",
                "--no-deps",
                f"kubernetes-server={release}",
                f"kubernetes-client={release}",
                "etcd",
            ]
            if subprocess.run(command, stdout=sys.stderr).returncode:
                sys.exit(f"conda-forge's Kubernetes {release} could not be installed")
    return prefix / "bin"


def built(release: str = BUILT) -> list[pathlib.Path]:
    """The newest comes first, and release candidates come last."""
    return sorted(
        CACHE.glob(f"apiserver-{release}.*"), key=lambda path: (path.name.count("-") == 1, path), reverse=True
    )


def has_server(folder: str | pathlib.Path) -> bool:
    return all(os.access(os.path.join(folder, name), os.X_OK) for name in ("kube-apiserver", "etcd", "kubectl"))


def api_server() -> str | None:
    """The folder with kube-apiserver, etcd and kubectl, or None if they have to be built."""
    if not is_packaged(version()):
        for place in filter(None, [os.environ.get("KUBEBUILDER_ASSETS"), *built(version())]):
            if has_server(place):
                return str(place)
    return None if version() == BUILT else str(packaged(version()))


def find(name: str) -> str | None:
    """A program beside the API server, on the PATH, or in the cache of BUILD_SERVER."""
    return shutil.which(name, path=":".join(map(str, filter(None, [api_server(), os.environ["PATH"], *built()]))))


def build(*names: str) -> None:
    """Builds those of BUILD_SERVER's further programs that are missing, and the API server if it is."""
    missing = [name for name in names if not find(name)]
    if missing or not api_server():
        print(
            f"building {', '.join(missing) or 'the API server'} with Go, once; this takes several minutes", flush=True
        )
        if subprocess.run(
            [str(BUILD_SERVER), "", *missing], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL
        ).returncode:
            sys.exit("the build failed")


def component(name: str) -> str:
    """kube-controller-manager or kube-scheduler. Unless BUILD_SERVER was asked for it, a prebuilt older one saves minutes of compiling."""
    if shutil.which("micromamba"):
        return shutil.which(name, path=api_server() or "") or str(packaged(NEWEST_PACKAGED) / name)
    build(name)
    return str(find(name))
