#!/usr/bin/env python3
"""On objects exported from a cluster, `apply`, `diff` and `explain` name the deletions and targets that `scan --plan` names."""

import json
import pathlib
import re
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.objects import rules, thing
from operators import Kubectl
from stage import check

CEL = "policies.kyverno.io/v1"
PODS = {"any": [{"resources": {"kinds": ["Pod"]}}]}
PHASES = {"new": "Pending", "serving": "Running", "done": "Succeeded", "owned": "Succeeded", "leaving": "Succeeded"}
MARK = {"metadata": {"labels": {"seen": "yes"}}}


def deleting(condition):
    spec = {"matchConstraints": rules("pods"), "conditions": [{"name": "due", "expression": condition}]}
    return thing("DeletingPolicy", "subject", version=CEL, spec=spec | {"schedule": "0 2 * * *"})


def equals(key, value):
    return {"all": [{"key": "{{ " + key + " }}", "operator": "Equals", "value": value}]}


def cleanup(key, value):
    spec = {"schedule": "0 2 * * *", "match": PODS, "conditions": equals(key, value)}
    return thing("ClusterCleanupPolicy", "subject", version="kyverno.io/v2", spec=spec)


def cluster_policy(name, **rule):
    spec = {"validationFailureAction": "Enforce", "rules": [{"name": "main", "match": PODS, **rule}]}
    return thing("ClusterPolicy", name, version="kyverno.io/v1", spec=spec)


def mutate_existing(target, **rule):
    targets = [{"apiVersion": "v1", "namespace": "shop", **target}]
    mutate = {"mutateExistingOnPolicyUpdate": True, "targets": targets, "patchStrategicMerge": MARK}
    return cluster_policy("subject", mutate=mutate, **rule)


def mutate_existing_in_cel(condition):
    patch = {"expression": "Object{metadata: Object.metadata{labels: {'seen': 'yes'}}}"}
    spec = {
        "evaluation": {"mutateExisting": {"enabled": True}},
        "matchConstraints": rules("pods"),
        "matchConditions": [{"name": "due", "expression": condition}],
        "targetMatchConstraints": rules()
        | {"expression": "resource.Get('v1', 'configmaps', 'shop', object.metadata.name)"},
        "mutations": [{"patchType": "ApplyConfiguration", "applyConfiguration": patch}],
    }
    return thing("MutatingPolicy", "subject", version=CEL, spec=spec)


def cases(serving):
    """Policies by title. `serving` is the metadata of that Pod."""
    own_map = {"kind": "ConfigMap", "name": "{{ request.object.metadata.name }}"}
    is_done = equals("request.object.status.phase", "Succeeded")
    spared = {
        "policyRefs": [{"name": "subject", "kind": "DeletingPolicy"}],
        "matchConditions": [{"name": "done", "expression": "object.metadata.name == 'done'"}],
        "reportResult": "pass",
    }
    return {
        "every Pod": [deleting("true")],
        "a phase": [deleting("object.status.phase != 'Pending'")],
        "a phase that is spared": [deleting("object.status.phase != 'Running'")],
        "no owner": [deleting("object.status.phase == 'Succeeded' && !has(object.metadata.ownerReferences)")],
        "an age": [deleting(f"object.metadata.creationTimestamp <= '{serving['creationTimestamp']}'")],
        "a UID": [deleting(f"object.metadata.uid == '{serving['uid']}'")],
        "a label that admission would add": [
            deleting("!object.metadata.?labels.seen.hasValue()"),
            cluster_policy("mark", mutate={"patchStrategicMerge": MARK}),
        ],
        "an exception that passes": [deleting("true"), thing("PolicyException", "keep", "shop", CEL, spec=spared)],
        "a classic cleanup policy": [cleanup("target.status.phase", "Succeeded")],
        "the status of a trigger": [mutate_existing(own_map, preconditions=is_done)],
        "the status of a trigger, in CEL": [mutate_existing_in_cel("object.status.phase == 'Succeeded'")],
        "the status of a target": [
            mutate_existing({"kind": "Pod", "preconditions": equals("target.status.phase", "Running")})
        ],
        "a trigger that admission would deny": [
            mutate_existing(own_map, preconditions=is_done),
            cluster_policy("closed", validate={"deny": {}}),
        ],
    }


def fill(cluster):
    cluster.namespace("shop")
    for namespace, name, phase in [*(("shop", *one) for one in PHASES.items()), ("kube-system", "dns", "Succeeded")]:
        cluster.must_create(thing("ServiceAccount", "default", namespace), also=[409])
        cluster.must_create(thing("ConfigMap", name, "shop"))
        pod = thing("Pod", name, namespace, spec={"containers": [{"name": "app", "image": "app:1"}]})
        if name == "owned":
            pod["metadata"]["ownerReferences"] = [{"apiVersion": "batch/v1", "kind": "Job", "name": "job", "uid": "1"}]
        if name == "leaving":
            pod["metadata"]["finalizers"] = ["example.com/hold"]
        cluster.must_create(pod)
        check(f"{name} has its phase", cluster.patch(pod, {"status": {"phase": phase}}, "/status").allowed)
        if name == "leaving":
            cluster.remove(pod)


def write(name, *documents):
    (cluster.folder / name).write_text("\n---\n".join(map(json.dumps, documents)))


def run(command):
    done = subprocess.run(
        [stage.BINARY, *command.split()], cwd=cluster.folder, capture_output=True, text=True, timeout=300
    )
    if done.returncode not in (0, 1):
        check(command, False, done.stderr)
    return done.stdout


def named_in_text(command):
    found = re.findall(r"(would delete|mutated target) (\S+) by", run(command))
    return {("delete" if action == "would delete" else "update", name) for action, name in found}


def named_by_diff(objects):
    found = set()
    for change in json.loads(run(f"diff none.yaml policies.yaml {objects} -o json"))["decisions"]:
        for effect in change["after"].get("effects", []):
            if effect["action"] in ("delete", "update"):
                found.add((effect["action"], effect["object"] or change["resource"]))
    return found


with stage.api_server() as cluster:
    fill(cluster)
    kubeconfig = Kubectl(cluster).config
    pods, maps = (cluster.api.req("GET", "/api/v1/" + path)[2] for path in ("pods", "namespaces/shop/configmaps"))
    write("export.json", pods, maps)
    write("none.yaml", deleting("false"))
    for title, policies in cases(
        next(o["metadata"] for o in pods["items"] if o["metadata"]["name"] == "serving")
    ).items():
        write("policies.yaml", *policies)
        changes = json.loads(run(f"scan --plan policies.yaml --kubeconfig {kubeconfig} -o json"))["changes"]
        planned = {(one["action"], "{kind}/{namespace}/{name}".format(**one["resource"])) for one in changes}
        previews = {
            "apply": named_in_text("apply policies.yaml -r export.json"),
            "apply --cluster": named_in_text(f"apply policies.yaml --cluster --kubeconfig {kubeconfig}"),
            "explain": named_in_text("explain policies.yaml -r export.json"),
            "diff": named_by_diff("-r export.json"),
            "diff --cluster": named_by_diff(f"--cluster --kubeconfig {kubeconfig}"),
        }
        for command, named in previews.items():
            check(f"{title}: {command}", planned and named == planned, f"{sorted(named)}, planned {sorted(planned)}")
stage.finish()
