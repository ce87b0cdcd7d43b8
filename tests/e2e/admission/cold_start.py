#!/usr/bin/env python3
"""Portcullis comes back by itself after all nodes are replaced, whatever the policies say: cold_start [--library]

--library enforces all policies of Kyverno's library in PORTCULLIS_CORPUS that the cluster accepts, and not only those about Nodes.
"""

import os
import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.objects import classic, mutating, rules, validating
from framework.whole_cluster import installation, nodes
from framework.whole_cluster.control_plane import eventually, kubelet_of
from operators import run
from stage import check

import yaml

LIBRARY = pathlib.Path(os.environ.get("PORTCULLIS_CORPUS") or stage.CACHE / "corpus") / "kyverno-policies"
CHANGES = ("CREATE", "UPDATE")
OWN = [
    validating("frozen-nodes", match=rules("nodes", operations=CHANGES)),
    mutating("labels-nodes", "Object{}", match=rules("nodes", operations=CHANGES)),
    classic("no-certificates", match={"kinds": ["CertificateSigningRequest"]}),
]
CLOUD = {"username": "system:cloud-controller-manager", "groups": ["system:masters"]}
START_UP_TAINTS = {
    "node.cloudprovider.kubernetes.io/uninitialized": "system:cloud-controller-manager",
    "node.cilium.io/agent-not-ready": "system:serviceaccount:cilium:cilium-operator",
}
NODES, PODS = "/api/v1/nodes", "/api/v1/namespaces/portcullis/pods"


def library():
    """Each policy that acts at admission, enforcing and failing closed."""
    for file in sorted(LIBRARY.glob("**/*.yaml")):
        if file.stem != file.parent.name:
            continue
        for policy in filter(None, yaml.safe_load_all(file.read_text())):
            spec = policy.get("spec", {})
            if policy["kind"] == "ClusterPolicy" and not any(
                "generate" in rule or "targets" in rule.get("mutate", {}) for rule in spec["rules"]
            ):
                spec |= {"validationFailureAction": "Enforce", "failurePolicy": "Fail"}
                for rule in spec["rules"]:
                    rule.get("validate", {}).pop("failureAction", None)
            elif policy["kind"] == "ValidatingPolicy":
                spec |= {"validationActions": ["Deny"], "failurePolicy": "Fail"}
            elif policy["kind"] != "MutatingPolicy":
                continue
            yield policy


def about_nodes(policy):
    filters = [
        one.get("resources", {})
        for rule in policy["spec"].get("rules", [])
        for one in [rule["match"], *rule["match"].get("any", [])]
    ]
    named = [
        name
        for one in [*filters, *policy["spec"].get("matchConstraints", {}).get("resourceRules", [])]
        for name in one.get("kinds", one.get("resources", []))
    ]
    return bool({"Node", "nodes", "*"} & set(named))


def collection(policy):
    return f"/apis/{policy['apiVersion']}/{policy['kind'].lower()[:-1]}ies"


def offline(policies, folder):
    for policy in policies:
        (folder / "policy.yaml").write_text(yaml.safe_dump(policy))
        status, hooks, _ = run([stage.BINARY, "webhooks", "generate", folder / "policy.yaml"])
        if status == 0:
            status, output, errors = run([stage.BINARY, "webhooks", "check", "-"], hooks)
            check(f"{policy['metadata']['name']} locks nothing out", status == 0, output + errors)


def replace_nodes(cluster):
    for pod in cluster.replicas():
        pod.deleted.set()
    stage.require("the replicas to stop", lambda: not cluster.replicas(), stage.PATIENCE)
    for node in cluster.items(NODES):
        cluster.call("DELETE", f"{NODES}/{node['metadata']['name']}", user=CLOUD)
    for pod in cluster.items(PODS):
        cluster.call("DELETE", f"{PODS}/{pod['metadata']['name']}?gracePeriodSeconds=0")
    new = nodes.node("new") | {"spec": {"taints": [{"key": key, "effect": "NoSchedule"} for key in START_UP_TAINTS]}}
    answer = cluster.request("POST", NODES, new, kubelet_of("new"))
    check("a node joins", answer.allowed, answer)
    for key, user in START_UP_TAINTS.items():

        def removes(key=key, user=user):
            node = cluster.call("GET", f"{NODES}/new")
            node["spec"]["taints"] = [taint for taint in node["spec"]["taints"] if taint["key"] != key]
            return cluster.request(
                "PUT", f"{NODES}/new", node, {"username": user, "groups": ["system:masters"]}
            ).allowed

        check(f"{user} removes its taint", eventually(removes, stage.PATIENCE))
        if key == next(iter(START_UP_TAINTS)):
            answer = cluster.request("PUT", f"{NODES}/new?dryRun=All", cluster.call("GET", f"{NODES}/new"))
            check("a person's change still fails closed", "failed calling webhook" in answer.message, answer)


def main():
    installation.isolate()
    found = list(library())
    if not found:
        stage.leave_out(f"no public suites at {LIBRARY}")
    policies = found if "--library" in sys.argv else [policy for policy in found if about_nodes(policy)]
    with installation.whole_cluster() as cluster:
        offline([*policies, *OWN], cluster.work)
        cluster.install()
        # Otherwise a new replica could start on an old node before that is deleted, and would judge the new node.
        for node in cluster.items(NODES):
            cluster.call("PATCH", f"{NODES}/{node['metadata']['name']}", {"spec": {"unschedulable": True}})
        accepted = [
            policy for policy in [*policies, *OWN] if cluster.request("POST", collection(policy), policy).allowed
        ]
        print(f"{len(accepted)} policies are in force")

        cluster.require(
            "the policies",
            lambda: "status" in cluster.call("GET", f"{collection(OWN[-1])}/{OWN[-1]['metadata']['name']}"),
        )
        check(
            "what recovery needs is judged while Portcullis is up",
            eventually(
                lambda: (
                    "denied the request"
                    in cluster.request("POST", NODES + "?dryRun=All", nodes.node("other"), kubelet_of("other")).message
                ),
                stage.PATIENCE,
            ),
        )
        replace_nodes(cluster)
        cluster.wait_for_rollout()
        check(
            "the policies are enforced again",
            eventually(
                lambda: (
                    "denied the request"
                    in cluster.request("PUT", f"{NODES}/new?dryRun=All", cluster.call("GET", f"{NODES}/new")).message
                ),
                stage.PATIENCE,
            ),
        )
    stage.finish()


main()
