"""Runs pipelines and sends AdmissionReviews, and checks each verdict and generated object."""

import collections
import hashlib
import http.client
import importlib
import itertools
import json
import sys
import time
import uuid
from typing import Any

from large.harness import PROJECT, require, wait
from large.objects import Json, encode

from . import objects
from .objects import RBAC, thing

sys.path.append(str(PROJECT / "tests/cli"))
registries = importlib.import_module("registries")
stored = importlib.import_module("framework.whole_cluster.policies")
LIVE_PIPELINES = 4


class Load:
    """Generates load on `cluster`, a whole cluster with the chart installed. `front` serves a registry on loopback."""

    def __init__(self, cluster: Any, front: Any) -> None:
        self.cluster, self.front = cluster, front
        self.key = registries.Key(cluster.work / "signing.key")
        self.seen: collections.Counter[str] = collections.Counter()
        self.faults: collections.Counter[str] = collections.Counter()
        front.hook = lambda request: registries.reply({"state": "go"}) if request.path.startswith("/builds/") else None
        policies = [*objects.standing_policies(front.url), registries.classic_images(self.key.public)]
        self.create(
            thing("Secret", "pull", "default", stringData={"a": "b"}), thing("Namespace", "ci-direct"), *policies
        )
        require(not self.faults, "the policies were refused")
        for policy in policies:
            if policy["kind"] != "ClusterCleanupPolicy":
                stored.wait_until_ready(cluster, policy)

    def fail(self, what: str, detail: object) -> None:
        self.faults[what] += 1
        if self.faults[what] <= 200:
            print(time.strftime("%X"), what, str(detail)[:400], file=sys.stderr)

    def create(self, *documents: Json, user: Json | None = None) -> None:
        for one in documents:
            answer = self.cluster.request("POST", stored.collection(self.cluster, one), one, user)
            self.seen["objects"] += 1
            if not answer.allowed:
                self.fail("refused", (one["kind"], answer.message))

    def pod(self, name: str, namespace: str, calls_out: bool, **spec: Any) -> Json:
        """Return a Pod. With `calls_out`, its image is verified, and two policies make lookups for it."""
        image = f"example.com/{name}@sha256:{hashlib.sha256(name.encode()).hexdigest()}"
        if calls_out:
            self.seen["signed images"] += 1
            registry = self.front.registry
            image = f"{self.front.address}/{name}@{registry.sign(name, registry.push(name), self.key)}"
        labels = {"owner": name, "asks": "yes" if calls_out else "no"}
        return thing(
            "Pod",
            name,
            namespace,
            labels=labels,
            spec={"restartPolicy": "Never", "containers": [{"name": "c", "image": image}]} | spec,
        )

    def start_pipeline(self) -> list[Json]:
        """Create a pipeline's objects, and return those that must be deleted at its end, its Namespace first."""
        name = f"ci-{uuid.uuid4().hex[:12]}"
        owned = [thing("Namespace", name), thing("ClusterRoleBinding", name, version=RBAC, **objects.edit_rights(name))]
        content = objects.pipeline_content(name, self.pod(name, name, True, serviceAccountName=name))
        self.create(*owned, *content, user={"username": f"user-{name}", "groups": ["system:masters"]})
        if self.seen["pipelines"] % 10 == 0:
            crd, policies, custom = objects.custom_kind(name)
            self.create(crd)
            wait(
                lambda: all(stored.create(self.cluster, one, dry=True).allowed for one in (custom, *policies)),
                "the new kind",
            )
            self.create(*policies, custom)
            owned += [*policies, crd]
            self.seen["crds"] += 1
        self.seen["pipelines"] += 1
        return owned

    def end_pipeline(self, owned: list[Json]) -> None:
        name = owned[0]["metadata"]["name"]
        for policy, pod in (
            ("baseline", self.pod("bad", name, False, hostPID=True)),
            (f"v-{name}", self.pod("bad", name, False, hostname=name)),
        ):
            answer = stored.create(self.cluster, pod, dry=True)
            if not answer.is_denied_by(policy):
                self.fail("wrong verdict", (policy, answer))
        found = {
            one["metadata"]["name"]
            for resource in ("configmaps", "secrets")
            for one in self.cluster.items(f"/api/v1/namespaces/{name}/{resource}")
        }
        if missing := {"settings", "pull", "password", "creator", f"job-{name}"} - found:
            self.fail("not generated", missing)
        for one in owned:
            self.cluster.call("DELETE", stored.path(self.cluster, one))

    def run_pipelines(self, until: float, period: float) -> None:
        alive: collections.deque[list[Json]] = collections.deque()
        while (began := time.monotonic()) < until or alive:
            try:
                if began < until:
                    alive.append(self.start_pipeline())
                if len(alive) > LIVE_PIPELINES or began >= until:
                    self.end_pipeline(alive.popleft())
            except (OSError, http.client.HTTPException) as error:
                self.fail("no answer", repr(error))
            time.sleep(max(0, began + period - time.monotonic()))

    def review(self, connection: http.client.HTTPSConnection, number: int) -> None:
        """Send one review as a dry run, which causes no Event. One in 40 causes lookups, and one in 50 is forbidden."""
        name, is_forbidden = f"p{uuid.uuid4().hex}", number % 50 == 1
        request = {
            "uid": name,
            "kind": {"group": "", "version": "v1", "kind": "Pod"},
            "resource": {"group": "", "version": "v1", "resource": "pods"},
            "namespace": "ci-direct",
            "name": name,
            "operation": "CREATE",
            "dryRun": True,
            "userInfo": {"username": f"system:serviceaccount:{name}:{name}", "groups": [name]},
            "object": self.pod(name, "ci-direct", number % 40 == 0, hostPID=is_forbidden),
        }
        body = encode({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request})
        connection.request("POST", "/admit", body, {"Content-Type": "application/json"})
        response = connection.getresponse()
        text = response.read()
        self.seen["reviews"] += 1
        if response.status != 200:
            self.fail("no verdict", text)
        elif json.loads(text)["response"]["allowed"] == is_forbidden:
            self.fail("wrong verdict", text)

    def send_reviews(self, address: str, until: float, rate: int) -> None:
        connection = http.client.HTTPSConnection(address, 9443, timeout=30, context=self.cluster.trust)
        numbers = itertools.count()
        while (began := time.monotonic()) < until:
            try:
                for number in itertools.islice(numbers, rate):
                    self.review(connection, number)
            except (OSError, http.client.HTTPException) as error:
                connection.close()
                self.fail("no answer", repr(error))
            time.sleep(max(0, began + 1 - time.monotonic()))
