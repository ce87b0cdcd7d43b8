#!/usr/bin/env python3
"""In a whole cluster, the chart binds the real creator of a Namespace and no stranger: in both layouts, with and without clientCA.

Probes and metrics answer throughout, and a wrong CA sets the metric of PortcullisWebhookUnreachable.
"""

import contextlib
import http.client
import json
import pathlib
import sys
import tempfile

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from controllers.cases.common import TRIGGER_NAME, generates
from controllers.cases.false_reviews import REQUESTER
from controllers.cases.recorded_requests import user
from controllers.cases.revoked_access import access
from framework.objects import RBAC, thing
from framework.whole_cluster import installation, policies
from stage import check, eventually

from client_certificates import Authority, admission_flags

BINDING = {"apiVersion": RBAC + "/v1", "kind": "RoleBinding", "synchronize": False, "data": access("view", REQUESTER)}
CREATED = {"namespaces": None, "names": ["team-*"], "operations": ["CREATE"]}
POLICIES = [
    generates("namespace", TRIGGER_NAME, match=CREATED | {"kinds": ["Namespace"]}, name="by-" + REQUESTER, **BINDING),
    generates(
        "config", "default", match=CREATED | {"kinds": ["ConfigMap"]}, name=f"{TRIGGER_NAME}-{REQUESTER}", **BINDING
    ),
]


def values_for_policies():
    (keys / "policies.json").write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": POLICIES}))
    cluster.run(stage.BINARY, "create", "chart-values", keys / "policies.json", "-o", keys / "values.yaml")
    return f"--values={keys}/values.yaml"


def upgrade(*options):
    cluster.helm("upgrade", "portcullis", installation.CHART, *values, *options)
    cluster.wait_for_rollout()


def bound():
    found = cluster.items(f"/apis/{RBAC}/v1/rolebindings?labelSelector=generate.kyverno.io/policy-name")
    return [subject["name"] for one in found for subject in one["subjects"]]


def replay(pod, o, resource):
    """Posts the creation of a stored object under a stranger's name, and returns the HTTP statuses."""
    request = {
        "uid": "1",
        "operation": "CREATE",
        "kind": {"group": "", "version": "v1", "kind": o["kind"]},
        "resource": {"group": "", "version": "v1", "resource": resource},
        "name": o["metadata"]["name"],
        "namespace": o["metadata"].get("namespace", o["metadata"]["name"]),
        "object": o,
        "userInfo": {"username": "stranger"},
    }
    body = json.dumps({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request})
    port = pod.container["ports"][0]["containerPort"]
    for hook in cluster.call("GET", f"{installation.CONFIGURATIONS}/portcullis")["webhooks"]:
        if any(resource in rule["resources"] for rule in hook["rules"]):
            with contextlib.closing(http.client.HTTPSConnection(pod.address, port, context=cluster.trust)) as to:
                to.request("POST", hook["clientConfig"]["service"]["path"], body, {"Content-Type": "application/json"})
                yield to.getresponse().status


def gauge(name):
    """The highest value among the Pods."""
    pages = [pod.get("/metrics")[1].splitlines() for pod in cluster.replicas()]
    return max((float(line.split()[1]) for page in pages for line in page if line.startswith(name + " ")), default=None)


def try_creations(layout, statuses):
    """`statuses`: what the Pods answer to a stranger."""
    name, answered = "team-" + layout, set()
    for o, resource in ((thing("Namespace", name), "namespaces"), (thing("ConfigMap", name, "default"), "configmaps")):
        path = policies.collection(cluster, o)
        created = stage.require("the trigger", lambda o=o, path=path: cluster.call("POST", path, o, user(layout)))
        answered |= {status for pod in cluster.replicas() for status in replay(pod, created, resource)}
    check(f"{layout}: a stranger is answered with {statuses}", answered == statuses, answered)
    # The journal keeps its order, so a recorded replay would run before this request.
    cluster.call("POST", "/api/v1/namespaces", thing("Namespace", name + "-last"), user(layout))
    check(f"{layout}: the creator is bound", eventually(lambda: bound().count(layout) == 3, 120), bound())
    check(f"{layout}: the stranger is not", "stranger" not in bound())
    pages = {pod.get(path)[0] for pod in cluster.replicas() for path in ("/livez", "/readyz", "/metrics")}
    check(f"{layout}: probes and metrics answer", pages == {200}, pages)
    for fault in ("webhook_unreachable", "unreadable_resources"):
        check(f"{layout}: no {fault}", eventually(lambda fault=fault: gauge("portcullis_" + fault) == 0))


installation.isolate()
with tempfile.TemporaryDirectory() as folder:
    keys = pathlib.Path(folder)
    ours, other = Authority(keys, "ours"), Authority(keys, "other")
    with installation.whole_cluster(node_count=1, api_flags=admission_flags(keys, ours.issue("api"))) as cluster:
        values = (*policies.ONE_REPLICA, values_for_policies())
        apart, trusting = "--set=controllers.deployment.enabled=true", f"--set-file=clientCA={ours.file}"
        cluster.install(*values)
        for policy in POLICIES:
            cluster.require("the policy", lambda policy=policy: policies.create(cluster, policy).allowed)
            policies.wait_until_ready(cluster, policy)
        try_creations("together", {200})
        upgrade(apart)
        try_creations("apart", {200, 404})
        upgrade(apart, trusting)
        try_creations("apart-with-ca", {403, 404})
        upgrade(trusting)
        try_creations("together-with-ca", {403})
        upgrade(f"--set-file=clientCA={other.file}")
        check("a wrong CA is noticed", eventually(lambda: gauge("portcullis_webhook_unreachable") == 1, 180, 1))
        upgrade(trusting)
        check("and so is its repair", eventually(lambda: gauge("portcullis_webhook_unreachable") == 0, 180, 1))
        check("no Pod has crashed", not cluster.crashes(), cluster.crashes())
stage.finish()
