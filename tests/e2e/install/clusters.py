#!/usr/bin/env python3
"""The chart and the manifests work in clusters that differ from ours, or say what is wrong: clusters [PART OF A ROW'S NAME...]

One whole cluster is changed for each row, and changed back afterwards. In a sample, the rows take the two installers in turn.
"""

import base64
import contextlib
import pathlib
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import sampling
from framework.objects import NOT_BAD, thing, validating
from framework.whole_cluster import installation, policies
from framework.whole_cluster.isolation import LOCAL_PODS
from operators import code_block
from stage import check, config_map, eventually

import yaml

HOME = "/api/v1/namespaces/portcullis"
NODES = "/api/v1/nodes"
ZONE = "topology.kubernetes.io/zone"
POLICY = validating("guard", NOT_BAD, failurePolicy="Ignore")


def kubectl(*words):
    return cluster.run("kubectl", "--namespace=portcullis", *words)


def node_names():
    return [node["metadata"]["name"] for node in cluster.items(NODES)]


def pods():
    return cluster.items(f"{HOME}/pods")


def kill_replicas():
    """Without the delay of an orderly shutdown."""
    cluster.call("DELETE", f"{HOME}/pods?gracePeriodSeconds=0")
    for replica in cluster.replicas():
        if replica.deleted.is_set() and replica.process:
            replica.process.kill()


# ---- installers


def chart(undo):
    cluster.helm("install", "portcullis", installation.CHART, "--no-hooks")
    undo.callback(cluster.helm, "uninstall", "portcullis", "--no-hooks")


def manifests(undo):
    """Without their Namespace, which the rows prepare."""
    rendered = yaml.safe_load_all(kubectl("kustomize", stage.ROOT / "deploy/cluster"))
    file = cluster.work / "manifests.yaml"
    file.write_text(yaml.safe_dump_all(o for o in rendered if o["kind"] != "Namespace"))
    kubectl("create", "--validate=false", "--filename", file)
    undo.callback(kubectl, "delete", "--filename", file, "--wait=false", "--ignore-not-found")


def remove_leftovers():
    cluster.require(
        "the end of the replicas",
        lambda: kill_replicas() or not (cluster.items("/apis/apps/v1/replicasets") or pods() or cluster.replicas()),
    )
    kubectl(
        "delete",
        "leases,secrets,validatingwebhookconfigurations,mutatingwebhookconfigurations,validatingpolicies",
        "--all",
    )


# ---- how a cluster differs


def add(undo, o):
    cluster.require(o["kind"], lambda: policies.create(cluster, o).allowed)
    undo.callback(cluster.call, "DELETE", policies.path(cluster, o) + "?gracePeriodSeconds=0")


def change(undo, path, patch, back):
    assert cluster.call("PATCH", path, patch)
    undo.callback(cluster.call, "PATCH", path, back)


def label(undo, path, key, value):
    change(undo, path, {"metadata": {"labels": {key: value}}}, {"metadata": {"labels": {key: None}}})


def filled(*percents):
    def fill(undo):
        for name, percent in zip(node_names(), percents, strict=True):
            requests = {"cpu": str(100 * percent), "memory": f"{percent}Ti"}
            container = {"name": "c", "image": "example.com/app:1", "resources": {"requests": requests}}
            add(undo, thing("Pod", name, "default", spec={"nodeName": name, "containers": [container]}))

    return fill


def two_zones(undo):
    for name, zone in zip(node_names(), "aab", strict=True):
        label(undo, f"{NODES}/{name}", ZONE, zone)


def one_node(undo):
    for name in node_names()[1:]:
        change(undo, f"{NODES}/{name}", {"spec": {"unschedulable": True}}, {"spec": {"unschedulable": False}})


def firewall(undo):
    """Only the kubelet's probes, which come from 127.0.0.1, still reach the webhook's port."""

    def rule(verb, text):
        subprocess.run(["ip", "rule", verb, *text.split()], check=True)

    for text in (
        "pref 1 from 127.0.0.1 lookup local",
        f"pref 2 to {LOCAL_PODS}.0/24 ipproto tcp dport 9443 blackhole",
        "pref 3 lookup local",
    ):
        rule("add", text)
        undo.callback(rule, "del", text)
    rule("del", "pref 0 lookup local")
    undo.callback(rule, "add", "pref 0 lookup local")


def dead_aggregated_api(undo):
    spec = {
        "group": "down.example.com",
        "version": "v1",
        "groupPriorityMinimum": 1,
        "versionPriority": 1,
        "service": {"namespace": "default", "name": "absent"},
    }
    add(undo, thing("APIService", "v1.down.example.com", version="apiregistration.k8s.io/v1", spec=spec))
    cluster.require("its failure", lambda: cluster.request("GET", "/apis/down.example.com/v1").status == 503)


def restricted(undo):
    label(undo, HOME, "pod-security.kubernetes.io/enforce", "restricted")


def limit_range(**limits):
    return lambda undo: add(
        undo, thing("LimitRange", "limits", "portcullis", spec={"limits": [{"type": "Container", **limits}]})
    )


def future_certificate():
    """The data of a Secret, as a leader with a wrong clock writes it."""
    (cluster.work / "index").write_text("")
    (cluster.work / "ca.cnf").write_text(
        "[ca]\ndefault_ca=c\n[c]\ndatabase=index\nnew_certs_dir=.\nrand_serial=yes\ndefault_md=sha256\npolicy=p\nx509_extensions=x\n"
        "[p]\nCN=supplied\n[x]\nbasicConstraints=CA:TRUE\nsubjectAltName=DNS:portcullis.portcullis.svc\n"
    )
    for command in (
        "req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=webhook -keyout key -out request",
        "ca -batch -notext -config ca.cnf -selfsign -keyfile key -in request -out crt -startdate 21000101000000Z -enddate 21010101000000Z",
    ):
        subprocess.run(["openssl", *command.split()], cwd=cluster.work, check=True, capture_output=True)
    return {
        name: base64.b64encode((cluster.work / name[-3:]).read_bytes()).decode()
        for name in ("ca.crt", "tls.crt", "tls.key")
    }


# ---- what must happen


def enforces(what):
    def holds():
        good, bad = (policies.create(cluster, config_map("c", labels={key: "1"}), dry=True) for key in ("good", "bad"))
        return good.allowed and bad.is_denied_by("guard")

    cluster.wait_for_rollout()
    check(f"{what}: the policy is enforced", eventually(holds, 90), policies.conditions(cluster, POLICY))


def survives_any_node(what):
    nodes = [pod["spec"]["nodeName"] for pod in pods()]
    check(f"{what}: losing any node leaves a replica", len(set(nodes)) > 1, nodes)


def survives_any_zone(what):
    zones = [cluster.call("GET", f"{NODES}/{pod['spec']['nodeName']}")["metadata"]["labels"][ZONE] for pod in pods()]
    check(f"{what}: losing any zone leaves a replica", len(set(zones)) > 1, zones)


def stays_spread_in_a_rollout(what):
    kubectl("rollout", "restart", "deployment/portcullis")
    cluster.wait_for_rollout()
    survives_any_node(f"{what}, after a rollout")


def names_the_port(what):
    def complaints():
        return [
            one["message"]
            for one in policies.conditions(cluster, POLICY)
            if one["status"] == "False" and "9443" in one["message"]
        ]

    cluster.wait_for_rollout()
    check(f"{what}: the policy's status says so", eventually(complaints, 60), policies.conditions(cluster, POLICY))
    check(
        f"{what}: so does the log",
        eventually(
            lambda: any(
                "does not reach the webhook" in replica.log.read_text(errors="replace")
                for replica in cluster.replicas()
            )
        ),
    )


def names_the_limit(what):
    command = code_block("troubleshooting.md", "No Pods are created", "sh")
    check(
        f"{what}: the manual's command names it",
        eventually(lambda: "maximum memory usage" in cluster.run("sh", "-c", command), 60),
    )


def replaces_a_future_certificate(what):
    kubectl("scale", "deployment/portcullis", "--replicas=0")
    cluster.require("the end of the replicas", lambda: not cluster.replicas())
    assert cluster.call("PATCH", f"{HOME}/secrets/portcullis-certificate", {"data": future_certificate()})
    kubectl("scale", "deployment/portcullis", "--replicas=3")
    enforces(f"{what}, after a restart")


ROWS = [
    ("nodes without zones", [filled(30, 40, 45)], [enforces, survives_any_node, stays_spread_in_a_rollout]),
    ("unevenly full nodes", [filled(0, 90, 90)], [enforces, survives_any_node]),
    ("unevenly full zones", [filled(0, 10, 60), two_zones], [enforces, survives_any_zone]),
    ("a single node", [one_node], [enforces]),
    ("a blocked webhook port", [firewall], [names_the_port]),
    ("an aggregated API that is down", [dead_aggregated_api], [enforces, survives_any_node]),
    ("restricted Pod Security", [restricted], [enforces, survives_any_node]),
    (
        "a LimitRange with defaults",
        [limit_range(default={"cpu": "500m", "memory": "32Mi"})],
        [enforces, survives_any_node],
    ),
    ("a LimitRange that is too low", [limit_range(max={"memory": "128Mi"})], [names_the_limit]),
    ("a certificate from the future", [], [enforces, replaces_a_future_certificate]),
]


def play(what, install, differences, expectations):
    with contextlib.ExitStack() as undo:
        for differ in differences:
            differ(undo)
        undo.callback(remove_leftovers)
        add(undo, POLICY)
        install(undo)
        # The autoscaler would do the same, but later.
        kubectl("scale", "deployment/portcullis", "--replicas=3")
        for expect in expectations:
            expect(what)


installation.isolate()
with installation.whole_cluster(node_count=3) as cluster:
    kubectl("create", "--validate=false", "--kustomize", stage.ROOT / "deploy/crds")
    kubectl("create", "namespace", "portcullis")
    for number, (name, *row) in enumerate(ROWS):
        if not any(part in name for part in sys.argv[1:] or [""]):
            continue
        installers = [chart, manifests]
        if stage.SAMPLE > 1:
            installers = [installers[(number + sampling.turn()) % 2]]
        for installer in installers:
            print(title := f"{name}, with the {installer.__name__}", flush=True)
            stage.run_test(title, play, title, installer, *row)
stage.finish()
