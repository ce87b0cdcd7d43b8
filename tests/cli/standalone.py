"""Fixtures for `portcullis serve` with a folder of policies: the server, a policy on ConfigMaps, and requests for it."""

import functools
import json

from script import BINARY, check, work  # adds tests/harness to the module path
import serving
import waiting
from tally import SLOWDOWN

SECONDS = 90  # loading the costliest policy takes a few on an idle machine
PATIENCE = SECONDS * SLOWDOWN
wait_for = functools.partial(waiting.wait_for, patience=SECONDS)

POLICY = """\
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: %s}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]
  validations: [{expression: "%s", message: "%s says no"}]
"""


class Server(serving.Server):
    """A running server with a folder of policies of its own."""

    patience = SECONDS

    def __init__(self, name, policies, *options, certificate=None, has_sources=True, threads=2):
        self.folder = work / name
        self.folder.mkdir()
        for policy, text in policies.items():
            (self.folder / f"{policy}.yaml").write_text(text)
        self.port = serving.free_port()
        self.authority = certificate or work / f"{name}.crt"
        own = [] if certificate else ["--write-cert", str(self.authority)]
        own += [] if "--shutdown-delay" in options else ["--shutdown-delay", "200ms"]
        self.command = [
            BINARY,
            "serve",
            "--policies",
            str(self.folder),
            "--listen",
            f"127.0.0.1:{self.port}",
            "--threads",
            str(threads),
            "--log-format",
            "json",
            *own,
            *options,
        ]
        self.start("/readyz" if has_sources else "/livez")

    @property
    def log_file(self):
        """Outside the folder, which the server watches."""
        return work / f"{self.folder.name}.log"

    def trust(self):
        return serving.trust_in(self.authority)

    def says(self, *texts):
        """Whether whoever asks for details is told this, at last."""
        return wait_for(lambda: all(text in self.get("/readyz?verbose")[1] for text in texts))

    def metric(self, name):
        for line in self.get("/metrics")[1].splitlines():
            if line.startswith(name + " "):
                return float(line.split()[-1])
        return None

    def events(self):
        return [json.loads(line) for line in self.log().splitlines()]

    def write(self, policy, text):
        """Replaces a file as a whole and waits until it counts."""
        before = self.generation()
        new = self.folder / f".{policy}"
        new.write_text(text)
        new.rename(self.folder / f"{policy}.yaml")
        check("a changed policy counts", wait_for(lambda: self.generation() > before), policy)


def review(value="1", uid="u"):
    return json.dumps(
        {
            "apiVersion": "admission.k8s.io/v1",
            "kind": "AdmissionReview",
            "request": {
                "uid": uid,
                "operation": "CREATE",
                "kind": {"group": "", "version": "v1", "kind": "ConfigMap"},
                "resource": {"group": "", "version": "v1", "resource": "configmaps"},
                "name": "c",
                "namespace": "default",
                "userInfo": {"username": "ann"},
                "object": {
                    "apiVersion": "v1",
                    "kind": "ConfigMap",
                    "metadata": {"name": "c", "namespace": "default"},
                    "data": {"a": value},
                },
            },
        }
    ).encode()


def post(connection, body, path="/admit/validate?timeout=10s", headers=()):
    connection.request("POST", path, body, {"Content-Type": "application/json", **dict(headers)})
    answer = connection.getresponse()
    return answer, answer.read()


def ask(connection, value="1"):
    """`allowed`, or the message."""
    response = json.loads(post(connection, review(value))[1])["response"]
    return "allowed" if response["allowed"] else response["status"]["message"]
