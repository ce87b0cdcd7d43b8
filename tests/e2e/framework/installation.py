"""An API server of its own with deploy/crds and deploy/cluster applied, and replicas that run with that service account."""

import contextlib
import json
import pathlib
import shutil
import sys

import stage  # finds the modules of tests/record
from operators import Account, Kubectl
from stage import eventually

from framework import keys, storage
from framework.fault_proxy import FaultProxy
from framework.objects import RBAC, binding, thing

CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/%swebhookconfigurations/portcullis"
LEASE = "/apis/coordination.k8s.io/v1/namespaces/portcullis/leases/portcullis"
NATIVE = {b"validatingadmissionpolicies": "vap", b"mutatingadmissionpolicies": "map"}
PROBE_TRUST = stage.probe_trust()


class Replica(stage.Webhook):
    """Reaches the API server through `proxy`, or directly if that is None."""

    def __init__(self, site, port, options, proxy, binary=None):
        self.folder = site.folder / f"replica-{len(site.webhooks)}"
        self.folder.mkdir()
        shutil.copy(f"{site.work}/pki/ca.crt", self.folder)
        self.site, self.port, self.proxy = site, port, proxy
        config = json.loads(site.account.config.read_text())
        if proxy:
            config["clusters"][0]["cluster"] = {
                "server": f"https://127.0.0.1:{proxy.server_port}",
                "certificate-authority": "ca.crt",
                "tls-server-name": "localhost",
            }
        (self.folder / "config").write_text(json.dumps(config))
        self.command = [
            binary or stage.BINARY,
            "serve",
            f"--kubeconfig={self.folder}/config",
            f"--listen=127.0.0.1:{port}",
            "--threads=2",
            f"--register=portcullis/portcullis:{site.port}",
            *options,
        ]
        site.webhooks.append(self)
        self.start()

    def trust(self):
        return PROBE_TRUST

    def review(self, o, resource, path=None, **user):
        """Without a path, it runs all validations, with a key that is made from the Lease's secret."""
        return super().review(o, resource, path or keys.every_validation(self.site.secrets()[-1]), **user)

    def peak_mib(self):
        status = pathlib.Path(f"/proc/{self.process.pid}/status").read_text()
        return int(status.split("VmHWM:")[1].split()[0]) / 1024


class Site(stage.Stage):
    def __init__(self, shared):
        super().__init__(shared)
        self.kubectl, self.port = Kubectl(self), stage.free_port()
        for directory in ("crds", "cluster"):
            self.install(directory)
        self.api.req("DELETE", "/api/v1/namespaces/portcullis/services/portcullis")
        self.service("portcullis/portcullis")
        self.account = Account(self, self.kubectl)
        read = {
            "apiGroups": [""],
            "resources": ["configmaps", "secrets", "services"],
            "verbs": ["get", "list", "watch"],
        }
        self.must_create(thing("ClusterRole", "reads", version=RBAC + "/v1", rules=[read]))
        self.must_create(
            binding("reads", "reads", {"kind": "ServiceAccount", "name": "portcullis", "namespace": "portcullis"})
        )
        self.keep()

    def install(self, directory):
        status, _, errors = self.kubectl(
            "apply", "--server-side", "--validate=false", "-k", stage.ROOT / "deploy" / directory
        )
        if status != 0:
            sys.exit(errors)
        if directory == "crds":
            self.kubectl.wait_for_crds()
            self.api.discover()

    def replica(self, *options, asked=True, proxy=None, direct=False, memory="256MiB", binary=None):
        """`asked`: the Service leads to it."""
        proxy = None if direct else proxy or FaultProxy(self.work)
        return Replica(
            self, self.port if asked else stage.free_port(), [f"--memory-limit={memory}", *options], proxy, binary
        )

    def put(self, *objects):
        for o in objects:
            self.must_create(o)

    def get(self, o):
        return self.api.req("GET", self.api.obj_path(o))[2]

    def is_ready(self, policy):
        """Whether the status says so of the current version."""
        stored = self.get(policy)
        status = stored.get("status", {})
        conditions = status.get("conditionStatus", status).get("conditions", [])
        return any(
            c["type"] in ("Ready", "WebhookConfigured")
            and c["status"] == "True"
            and c["observedGeneration"] == stored["metadata"]["generation"]
            for c in conditions
        )

    def wait_ready(self, *policies):
        for policy in policies:
            if not eventually(lambda policy=policy: self.is_ready(policy)):
                raise AssertionError(f"not ready: {self.get(policy)}\n{self.webhooks[-1].log()[-2000:]}")

    def enact(self, *policies):
        self.put(*policies)
        self.wait_ready(*policies)

    def registered(self, kind="validating"):
        return self.api.req("GET", CONFIGURATIONS % kind)[2].get("webhooks", [])

    def paths(self):
        """Returns the paths of both webhook configurations."""
        return [keys.path_of(hook) for kind in ("mutating", "validating") for hook in self.registered(kind)]

    def secrets(self):
        """Returns the secrets from which keys are made, oldest first, once the Lease has one."""

        def read():
            annotations = self.api.req("GET", LEASE)[2]["metadata"].get("annotations", {})
            secrets = json.loads(annotations.get(keys.ANNOTATION, "{}")).get("secrets", {})
            return sorted(secrets, key=lambda secret: secrets[secret]["created"])

        return stage.require("a secret in the Lease", read)

    def expect(self, what, o, text=None, **options):
        """Checks that a dry run is allowed, or that it is rejected with `text`."""
        answer = self.create(o, **options)
        return stage.check(what, answer.allowed if text is None else text in answer.message, answer)

    def keep(self):
        """Makes the objects that exist now part of the installation, which `reset` leaves alone."""
        self.kept = storage.keys()

    def reset(self):
        """Stops the replicas, and removes every object that was added since `keep`, whoever made it. The Lease goes too: replicas create it."""
        for replica in self.webhooks:
            if replica.process.poll() is None:
                replica.proxy.heal()
                replica.process.send_signal(stage.signal.SIGINT)
                stage.check(
                    "the replica stops cleanly", replica.process.wait(stage.PATIENCE) == 0, replica.log()[-3000:]
                )
            elif replica.process.returncode not in (0, -stage.signal.SIGKILL):
                stage.check("the replica has not crashed", False, replica.log()[-3000:])
        storage.remove(added := storage.keys() - self.kept)
        for path in (CONFIGURATIONS % "validating", CONFIGURATIONS % "mutating", LEASE):
            self.api.req("DELETE", path)
        # The API server notices a little later that webhooks and native policies are gone.
        self.stale = {"vwc", "mwc"} | {NATIVE[resource] for key in added if (resource := key.split(b"/")[2]) in NATIVE}
        self.namespace("oracle-probe")
        self.settle()
        storage.remove(storage.keys() - self.kept)


@contextlib.contextmanager
def installed():
    with stage.shared_server() as shared:
        site = Site(shared)
        try:
            yield site
        finally:
            for replica in site.webhooks:
                replica.kill()
