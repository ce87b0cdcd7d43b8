"""What every scenario stands on: a real API server, `portcullis serve` in front of it, clients, and checks.

A scenario is a program: `with stage.api_server() as cluster:`, then requests and `check`, last `stage.finish()`. Each
starts its own API server.
"""

import base64
import contextlib
import http.client
import json
import os
import pathlib
import shutil
import signal
import ssl
import subprocess
import sys
import tempfile
import threading
import time

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
sys.path.insert(0, str(ROOT / "tests/record"))
sys.path.append(str(ROOT / "tests/harness"))
sys.path.append(str(ROOT / "tests/e2e/framework"))  # scripts outside the checkout import `whole_cluster` and `plans`
sys.dont_write_bytecode = True
from framework import programs  # noqa: E402
import quick_yaml  # noqa: E402, F401
import server  # noqa: E402
from audit_log import AuditReader  # noqa: E402, F401
from checks import check, counts, finish, skip  # noqa: E402, F401
from cluster import ADM, FAMILIES, Cluster  # noqa: E402
from finding import find_tests, run_test  # noqa: E402, F401
from serving import PORTS, Server, free_port, probe_trust, trust_in  # noqa: E402, F401
from tally import BINARY, SLOWDOWN, use_installed_programs  # noqa: E402, F401
from waiting import NO_ANSWER, PATIENCE, eventually, require, wait_for  # noqa: E402, F401

use_installed_programs()
CACHE = programs.CACHE
SAMPLE = int(os.environ.get("PORTCULLIS_E2E_SAMPLE", "1"))  # the long scenarios do one part in so many; see sampling.py
SERVICE = "e2e/webhook"
DISABLED = "ServiceAccount,NamespaceLifecycle"  # nobody makes accounts here

signal.signal(signal.SIGTERM, signal.default_int_handler)  # as Ctrl-C: past `run_test`, and through all blocks, which stop what they started


def leave_out(reason):
    """Ends a scenario that this machine cannot play."""
    skip(reason)
    finish()


def has_kubernetes(version, part):
    """Whether the cluster has that version or a later one. If not, `part` of the scenario is reported as skipped."""
    if int(programs.version().split(".")[1]) >= int(version.split(".")[1]):
        return True
    skip(f"{part} needs Kubernetes {version}")
    return False


# ---------------------------------------------------------------- the API server
def binaries():
    """The folder with kube-apiserver, etcd and kubectl, or None."""
    return programs.api_server()


@contextlib.contextmanager
def shared_server(*overrides):
    """Starts the API server for all scenarios that this process runs, and stops it at the end. A dictionary of flags may be given, which are added to its own."""
    place = binaries() or sys.exit("no API server: run tests/record/build_server")
    work = tempfile.mkdtemp(prefix="portcullis-e2e-")
    ports = {"api": free_port(), "etcd": free_port(2), "hook": free_port()}
    use_ports(ports)
    try:
        server.start(work, place, DISABLED, *overrides)
        yield {"work": work, "binaries": place, "ports": ports}
    finally:
        server.kill(work)
        shutil.rmtree(work, ignore_errors=True)


def use_ports(ports):
    server.PORTS.api, server.PORTS.etcd, server.PORTS.hook = ports["api"], ports["etcd"], ports["hook"]


@contextlib.contextmanager
def api_server(*overrides):
    """An empty cluster. `overrides` are flags for the API server, as for shared_server."""
    if not os.access(BINARY, os.X_OK):
        sys.exit(f"no executable at {BINARY}: run ./dev build, or name one in PORTCULLIS")
    with contextlib.ExitStack() as stack:
        cluster = Stage(stack.enter_context(shared_server(*overrides)))
        stack.callback(cluster.close)
        cluster.world([{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "oracle-probe"}}])  # `settle` asks there
        yield cluster


class Answer:
    """What the API server said to one request."""

    def __init__(self, status, headers, document):
        self.status, self.document = status, document
        self.message = document.get("message", "") if status >= 300 else ""
        self.warnings = [text[7:-1] for text in headers.get_all("Warning") or []]  # 299 - "TEXT"
        self.allowed = status < 300

    def is_denied_by(self, policy):
        """`policy` is its name or its message. A webhook that could not be called has denied nothing."""
        return any(policy in self.message.partition(words)[2] for words in ("denied the request", "denied request"))

    def __str__(self):
        return f"{self.status} {self.message or json.dumps(self.document)}"


class Stage(Cluster):
    def __init__(self, shared):
        super().__init__(shared["work"])
        programs.check_version(self.api.req("GET", "/version")[2])
        self.binaries = shared["binaries"]
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="scenario-", dir=shared["work"]))
        self.webhooks = []  # running

    def close(self):
        self.clear()
        for webhook in self.webhooks:
            webhook.kill()

    def enforce(self, *objects):
        """Creates policies and webhook configurations, and returns when the server acts on them."""
        for o in objects:
            self.must_create(o)
            self.active.append(o)
            self.stale.add(FAMILIES[o["kind"]])
        self.settle()

    def forget(self, *objects):
        for o in objects:
            self.api.delete(o)
            self.active.remove(o)
            self.stale.add(FAMILIES[o["kind"]])
        self.settle()

    def namespace(self, name, **labels):
        self.must_create({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name, "labels": labels}}, also=[409])

    def define(self, *definitions):
        """Returns when the server has these kinds."""
        for definition in definitions:
            self.must_create(definition, also=[409])
        wanted = {(f"{d['spec']['group']}/{version['name']}", d["spec"]["names"]["kind"])
                  for d in definitions for version in d["spec"]["versions"] if version["served"]}

        def known():
            self.api.discover()
            return wanted <= set(self.api.kinds)

        require("the new kinds", known)

    def service(self, name):
        """A Service that leads to this machine, whatever the port: nothing here gives others addresses."""
        namespace, name = name.split("/")
        self.namespace(namespace)
        service = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": name, "namespace": namespace}}
        self.must_create(service | {"spec": {"type": "ExternalName", "externalName": "localhost"}}, also=[409])

    def create(self, o, dry=True, api=None, **options):
        path = self.api.obj_path(o, False) + ("?dryRun=All" if dry else "")
        return Answer(*(api or self.api).req("POST", path, o, **options))

    def update(self, o, api=None, **options):
        return Answer(*(api or self.api).req("PUT", self.api.obj_path(o), o, **options))

    def patch(self, o, patch, subresource="", **options):
        path = self.api.obj_path(o) + subresource
        return Answer(*self.api.req("PATCH", path, patch, ctype="application/merge-patch+json", **options))

    def remove(self, o):
        return Answer(*self.api.req("DELETE", self.api.obj_path(o) + "?gracePeriodSeconds=0"))


def hook(webhook, path, rules, name="all.portcullis.example.com", **members):
    """One entry of a webhook configuration that asks `webhook`, a Webhook or what else has a port and a folder with ca.crt."""
    namespace, service = SERVICE.split("/")
    return {
        "name": name,
        "rules": rules,
        "clientConfig": {
            "service": {"namespace": namespace, "name": service, "port": webhook.port, "path": path},
            "caBundle": base64.b64encode((webhook.folder / "ca.crt").read_bytes()).decode(),
        },
        "sideEffects": "None",
        "admissionReviewVersions": ["v1"],
        "failurePolicy": "Fail",
        "timeoutSeconds": 10,
    } | members


def configuration(kind, name, *hooks):
    return {"apiVersion": ADM, "kind": kind, "metadata": {"name": name}, "webhooks": list(hooks)}


def config_map(name, namespace="default", labels=None, **data):
    metadata = {"name": name, "namespace": namespace} | ({"labels": labels} if labels else {})
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


def definition(group, kind, plural, scope="Cluster"):
    """Of a kind in version v1 that takes any members."""
    names = {"plural": plural, "singular": kind.lower(), "kind": kind, "listKind": kind + "List"}
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    version = {"name": "v1", "served": True, "storage": True, "schema": schema}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural}.{group}"},
        "spec": {"group": group, "scope": scope, "names": names, "versions": [version]},
    }


# ---------------------------------------------------------------- the webhook
class Webhook(Server):
    """`portcullis serve` with a folder of policies and a certificate for a Service. `policies`: texts by file name. `twin`: another
    one whose certificate this one has, too."""

    def __init__(self, cluster, name, policies, *options, service=SERVICE, twin=None):
        self.folder = cluster.folder / name
        self.policies = self.folder / "policies"
        self.policies.mkdir(parents=True)
        self.service = service
        cluster.service(service)
        if twin:
            for file in ("ca.crt", "tls.crt", "tls.key"):
                shutil.copy(twin.folder / file, self.folder)
        else:
            self.make_certificate()
        for file, text in policies.items():
            (self.policies / file).write_text(text)
        self.port = free_port()
        self.command = [BINARY, "serve", "--policies", self.policies, "--listen", f"127.0.0.1:{self.port}", "--log-format", "json",
                        "--cert", self.folder / "tls.crt", "--key", self.folder / "tls.key", "--threads", "2", *options]
        self.start()
        cluster.webhooks.append(self)

    def make_certificate(self, *options):
        subprocess.run([ROOT / "deploy/make-certificate", *options, self.service, self.folder], check=True, capture_output=True)

    def certificate(self):
        """That new connections see."""
        return ssl.get_server_certificate(("127.0.0.1", self.port))

    def configurations(self, port=None):
        """Webhook configurations for its policies, as `portcullis webhooks generate` writes them. `port`: where to ask, if not here."""
        command = [BINARY, "webhooks", "generate", self.policies, "--service", f"{self.service}:{port or self.port}",
                   "--ca-bundle", self.folder / "ca.crt", "-o", "json"]
        done = subprocess.run(command, capture_output=True, text=True)
        if done.returncode != 0:
            sys.exit(f"webhooks generate: {done.stderr}")
        return json.loads(done.stdout)["items"]

    def trust(self):
        context = trust_in(self.folder / "ca.crt")
        context.check_hostname = False  # probes come by address, whatever the name in the certificate
        return context

    def review(self, o, resource, path="/admit/validate", **user):
        """What it says to a request that creates the object, without an API server in between: "allowed", or why not."""
        group, _, version = o["apiVersion"].rpartition("/")
        request = {"uid": "1", "operation": "CREATE", "kind": {"group": group, "version": version, "kind": o["kind"]},
                   "resource": {"group": group, "version": version, "resource": resource}, "name": o["metadata"]["name"],
                   "namespace": o["metadata"].get("namespace", ""), "object": o, "userInfo": user}
        body = json.dumps({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request})
        with self.connection() as connection:
            connection.request("POST", path, body, {"Content-Type": "application/json"})
            answer = connection.getresponse()
            text = answer.read().decode()
        if answer.status != 200:
            return f"{answer.status} {text}"
        response = json.loads(text)["response"]
        return "allowed" if response["allowed"] else response["status"]["message"]

    def metric(self, name):
        """The sum over all labels."""
        return self.metrics(name)[0]

    def metrics(self, *names, over=None):
        """The same for several, at one moment."""
        lines = [line.split() for line in self.get("/metrics", over)[1].splitlines() if line.startswith(names)]
        return [sum(float(line[-1]) for line in lines if line[0].split("{")[0] == name) for name in names]

    def write(self, file, text):
        """Replaces a file of policies as a whole, and returns when it counts."""
        before = self.generation()
        new = self.policies / f".{file}"
        new.write_text(text)
        new.rename(self.policies / file)
        if not wait_for(lambda: self.generation() > before):
            sys.exit(f"{file} is not read: {self.log()}")


# ---------------------------------------------------------------- clients
class Load:
    """Clients that send one request after the other until the block ends. `send` takes an Api and returns what to keep;
    `answers` has them all, each with the times at which it was asked and answered."""

    def __init__(self, clients, send):
        self.answers, self.running = [], True
        self.threads = [threading.Thread(target=self.work, args=(send,), daemon=True) for _ in range(clients)]

    def work(self, send):
        api = server.Api()
        while self.running:
            begin = time.monotonic()
            try:
                answer = send(api)
            except (OSError, http.client.HTTPException) as error:
                answer = error
            self.answers.append((begin, time.monotonic(), answer))

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.running = False
        for thread in self.threads:
            thread.join()

    def wait(self, count):
        """Until so many more requests have been answered."""
        target = len(self.answers) + count
        if not wait_for(lambda: len(self.answers) >= target):
            sys.exit("requests are not answered any more")
