#!/usr/bin/env python3
"""The Job and the Pod that `apply` tries for a workload are those that the real controllers create, field by field."""

import contextlib
import json
import pathlib
import re
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import programs
from framework.objects import rules, thing, validating
from operators import Kubectl
from stage import check

NAMESPACE = "rollouts"
ADMISSION = "admissionregistration.k8s.io/v1"
CONTAINER = {"name": "app", "image": "example.com/app:1"}
COLLECTIONS = {"Pod": f"/api/v1/namespaces/{NAMESPACE}/pods", "Job": f"/apis/batch/v1/namespaces/{NAMESPACE}/jobs"}
# What a cluster draws or computes. No name below has a hyphen or a digit of its own.
DRAWN = {
    r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}": "UID",
    r"\d{4}-\d\d-\d\dT[\d:+Z-]+": "TIME",
    r"(?<=nightly-)\d{8}": "MINUTE",
    r"\b[4-9bcdf]{6,10}\b": "HASH",
    r'-([2-9bcdfghj-np-tv-xz]{5}|abcde)"': '-RANDOM"',
}


def workload(kind, name, pod=None, **spec):
    metadata = {"labels": {"app": name}, "annotations": {"note": "kept"}, "finalizers": ["example.com/keep"]}
    restart = {"restartPolicy": "Never"} if "Job" in kind else {}
    spec["template"] = {"metadata": metadata, "spec": {"containers": [CONTAINER]} | restart | (pod or {})}
    if kind == "CronJob":
        spec = {"schedule": "0 * * * *", "jobTemplate": {"metadata": {"labels": {"app": name}}, "spec": spec}}
    version = "batch/v1" if "Job" in kind else "v1" if kind == "ReplicationController" else "apps/v1"
    if version == "apps/v1" or spec.get("manualSelector"):
        spec["selector"] = {"matchLabels": {"app": name}}
    return thing(kind, name, NAMESPACE, version, spec=spec)


CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
ANY_NODE = {"matchExpressions": [{"key": "spot", "operator": "DoesNotExist"}]}
AFFINITY = {
    "requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [ANY_NODE]},
    "preferredDuringSchedulingIgnoredDuringExecution": [{"weight": 1, "preference": ANY_NODE}],
}
BRIEFLY = {"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 5}
WORKLOADS = [
    workload("Deployment", "web"),
    workload("ReplicaSet", "copies"),
    workload("ReplicationController", "legacy"),
    workload("StatefulSet", "plain", {"hostname": "own", "subdomain": "own"}),
    workload(
        "StatefulSet",
        "store",
        {"volumes": [{"name": name, "emptyDir": {}} for name in ("tmp", "data")]},
        serviceName="peers",
        ordinals={"start": 3},
        volumeClaimTemplates=[{"metadata": {"name": "data"}, "spec": CLAIM}],
    ),
    workload("DaemonSet", "agent"),
    workload(
        "DaemonSet",
        "router",
        {"hostNetwork": True, "affinity": {"nodeAffinity": AFFINITY}, "tolerations": [BRIEFLY, {"operator": "Exists"}]},
    ),
    workload("Job", "once"),
    workload("Job", "manual", manualSelector=True),
    workload(
        "Job",
        "indexed",
        {"initContainers": [CONTAINER | {"name": "first"}]},
        completionMode="Indexed",
        completions=1,
        backoffLimitPerIndex=1,
    ),
    workload("CronJob", "nightly"),
]


@contextlib.contextmanager
def workload_controllers(kubeconfig):
    command = [
        programs.component("kube-controller-manager"),
        f"--kubeconfig={kubeconfig}",
        "--controllers=deployment,replicaset,replicationcontroller,statefulset,daemonset,job,cronjob",
        "--use-service-account-credentials",
        "--leader-elect=false",
        "--secure-port=0",
    ]
    with subprocess.Popen(
        command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
    ) as process:
        try:
            yield
        finally:
            process.kill()


def predicted_requests(cluster, kind):
    """By the name of the workload. A policy denies each request of a controller, with the request as its message."""
    is_owned = {
        "key": "{{ request.object.metadata.ownerReferences[0].controller || `false` }}",
        "operator": "Equals",
        "value": True,
    }
    validate = {"message": "request={{ to_string(request) }}", "deny": {"conditions": {"all": [is_owned]}}}
    rule = {"name": "echo", "match": {"any": [{"resources": {"kinds": [kind]}}]}, "validate": validate}
    spec = {"background": False, "validationFailureAction": "Enforce", "rules": [rule]}
    policy = thing("ClusterPolicy", "echo", version="kyverno.io/v1", spec=spec)
    policy["metadata"]["annotations"] = {"pod-policies.kyverno.io/autogen-controllers": "none"}
    (cluster.folder / "echo.json").write_text(json.dumps(policy))
    command = [stage.BINARY, "apply", "echo.json", "-r", "-", "--check-pods", "-o", "json"]
    manifests = "\n---\n".join(map(json.dumps, WORKLOADS))
    done = subprocess.run(command, input=manifests, cwd=cluster.folder, capture_output=True, text=True, check=False)
    assert done.returncode == 1, done
    return {
        row["resource"]["name"]: json.loads(row["message"].partition("request=")[2])
        for row in json.loads(done.stdout)["results"]
        if row["result"] == "fail"
    }


def only_from(users):
    """Policies that admit an owned object only from the user that `users` has for the kind of its owner."""
    expression = (
        f"object.metadata.?ownerReferences.orValue([]).all(o, {json.dumps(users)}[o.kind] == request.userInfo.username)"
    )
    match = {"resourceRules": rules("pods")["resourceRules"] + rules("jobs", "batch")["resourceRules"]}
    policy = {"matchConstraints": match, "validations": [{"expression": expression}]}
    binding = {"policyName": "users", "validationActions": ["Deny"]}
    return [
        thing("ValidatingAdmissionPolicy", "users", version=ADMISSION, spec=policy),
        thing("ValidatingAdmissionPolicyBinding", "users", version=ADMISSION, spec=binding),
    ]


def leaves(value, path=""):
    if not value or not isinstance(value, (dict, list)):
        return set() if value is None else {f"{path}: {json.dumps(value)}"}
    members = value.items() if isinstance(value, dict) else enumerate(value)
    return {leaf for key, member in members for leaf in leaves(member, f"{path}/{key}")}


def fields_of(created):
    metadata = created["metadata"] | dict.fromkeys(("managedFields", "resourceVersion", "generation"))
    text = json.dumps({"metadata": metadata, "spec": created["spec"]})
    for pattern, word in DRAWN.items():
        text = re.sub(pattern, word, text)
    return leaves(json.loads(text))


def created_by(cluster, kind, name):
    def found():
        return cluster.api.req("GET", f"{COLLECTIONS[kind]}?labelSelector=app%3D{name}")[2]["items"]

    stage.require(f"a {kind} of {name}, from the predicted user", found)
    return found()[0]


def blocked_by(cluster, kubeconfig, expression):
    """The workloads that `diff --cluster` names if a policy for Pods gets this validation."""
    for name, text in ("old", "true"), ("new", expression):
        policy = validating("pods", text, match=rules("pods"), autogen={"podControllers": {"controllers": []}})
        (cluster.folder / f"{name}.json").write_text(json.dumps(policy))
    command = [stage.BINARY, "diff", "old.json", "new.json", "--cluster", f"--kubeconfig={kubeconfig}", "-o", "json"]
    done = subprocess.run(command, cwd=cluster.folder, capture_output=True, text=True, check=False)
    return [one["resource"] for one in json.loads(done.stdout)["workloads"]]


def main():
    stage.DISABLED = "TaintNodesByCondition"  # no kubelet makes the node ready
    with stage.api_server() as cluster:
        requests = [(kind, *item) for kind in COLLECTIONS for item in predicted_requests(cluster, kind).items()]
        check("each workload has a Pod, and the CronJob a Job too", len(requests) == len(WORKLOADS) + 1, requests)
        users = {r["object"]["metadata"]["ownerReferences"][0]["kind"]: r["userInfo"]["username"] for *_, r in requests}
        cluster.enforce(*only_from(users))
        cluster.namespace(NAMESPACE)
        for o in (thing("Node", "node-1"), thing("ServiceAccount", "default", NAMESPACE), *WORKLOADS):
            cluster.must_create(o)
        kubeconfig = Kubectl(cluster).config
        blocked = blocked_by(cluster, kubeconfig, "!object.metadata.name.matches('^web-[a-z0-9]+-[a-z0-9]{5}$')")
        check("diff --cluster sees the generated name", blocked == [f"Deployment/{NAMESPACE}/web"], blocked)
        # A CronJob that has missed its schedule starts at once.
        cluster.patch(WORKLOADS[-1], {"status": {"lastScheduleTime": "2020-01-01T00:00:00Z"}}, "/status")
        with workload_controllers(kubeconfig):
            for kind, name, request in requests:
                real, ours = fields_of(created_by(cluster, kind, name)), fields_of(request["object"])
                check(f"the {kind} of {name}", real == ours, {"missing": real - ours, "extra": ours - real})
    stage.finish()


if __name__ == "__main__":
    main()
