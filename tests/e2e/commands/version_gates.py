#!/usr/bin/env python3
"""Objects that a feature gate concerns are defaulted and validated as the server of the target version does it.

Run it on a server of each version, with PORTCULLIS_KUBERNETES=1.30 and so on.
"""

import copy
import json
import pathlib
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import programs
from framework.objects import thing
from stage import check

VERSION = ".".join(programs.version().split(".")[:2])
APP = {"name": "app", "image": "app:1"}
LIMITED = APP | {"resources": {"limits": {"cpu": "1", "memory": "1Gi"}}}
LABELS = {"labels": {"app": "web"}}
EVERYTHING = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*"]}
SHOW = thing("ValidatingPolicy", "show", version="policies.kyverno.io/v1")
SHOW["spec"] = {
    "autogen": {"podControllers": {"controllers": []}},
    "matchConstraints": {"resourceRules": [EVERYTHING]},
    "validations": [{"expression": "false", "messageExpression": "json.marshal(object)"}],
}


def pod(container=APP, **spec):
    spec = {"automountServiceAccountToken": False, "containers": [container]} | spec
    return thing("Pod", "web", "shop", **LABELS, spec=spec)


def job(**spec):
    template = {"spec": {"restartPolicy": "Never", "containers": [LIMITED]}}
    return thing("Job", "job", "shop", "batch/v1", spec={"template": template} | spec)


def driver(**spec):
    return thing("CSIDriver", "a.example.com", None, "storage.k8s.io/v1", spec=spec)


def autoscaler(**spec):
    target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}
    spec = {"scaleTargetRef": target, "maxReplicas": 3} | spec
    return thing("HorizontalPodAutoscaler", "web", "shop", "autoscaling/v2", spec=spec)


def stateful_set(**spec):
    spec |= {
        "selector": {"matchLabels": LABELS["labels"]},
        "template": {"metadata": LABELS, "spec": {"containers": [APP]}},
    }
    return thing("StatefulSet", "web", "shop", "apps/v1", spec={"serviceName": "web"} | spec)


def creations():
    for resources in {}, {"requests": {"memory": "2Gi"}}, {"limits": {"memory": "2Gi"}}, {"requests": {"cpu": "1"}}:
        yield f"the Pod's own {resources}", pod(LIMITED, resources=resources)
        for init in APP, LIMITED:
            yield (
                f"the Pod's own {resources}, and an init container with {init.get('resources')}",
                pod(LIMITED, resources=resources, initContainers=[init | {"name": "init"}]),
            )
    term = {"labelSelector": {}, "topologyKey": "zone", "matchLabelKeys": ["app"]}
    rule = {"action": "Restart", "exitCodes": {"operator": "In", "values": [1]}}
    from_file = {"name": "A", "valueFrom": {"fileKeyRef": {"volumeName": "v", "path": "a", "key": "A"}}}
    yield from {
        "a plain Pod": pod(),
        "matchLabelKeys": pod(affinity={"podAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [term]}}),
        "an image volume": pod(volumes=[{"name": "v", "image": {"reference": "data:1"}}]),
        "a container's restartPolicy": pod(APP | {"restartPolicy": "Never"}),
        "an init container's restartPolicy": pod(initContainers=[APP | {"name": "init", "restartPolicy": "Never"}]),
        "restartPolicyRules": pod(APP | {"restartPolicy": "Never", "restartPolicyRules": [rule]}),
        "resizePolicy": pod(LIMITED | {"resizePolicy": [{"resourceName": "cpu", "restartPolicy": "NotRequired"}]}),
        "fileKeyRef": pod(APP | {"env": [from_file]}, volumes=[{"name": "v", "emptyDir": {}}]),
        "hostnameOverride": pod(hostnameOverride="web"),
        "a StatefulSet": stateful_set(),
        "a partition": stateful_set(updateStrategy={"rollingUpdate": {"partition": 1}}),
        "maxUnavailable": stateful_set(updateStrategy={"rollingUpdate": {"maxUnavailable": 2}}),
        "an autoscaler": autoscaler(),
        "a tolerance": autoscaler(behavior={"scaleUp": {"tolerance": "0.2"}}),
        "a CSIDriver": driver(),
        "a CSIDriver's period": driver(nodeAllocatableUpdatePeriodSeconds=20),
        "managedBy": job(managedBy="example.com/queue"),
        "successPolicy": job(completionMode="Indexed", completions=2, successPolicy={"rules": [{"succeededCount": 1}]}),
    }.items()


def updates():
    larger = job(suspend=True)
    larger["spec"]["template"]["spec"]["containers"] = [APP | {"resources": {"limits": {"cpu": "2", "memory": "1Gi"}}}]
    yield "the resources of a suspended Job", job(suspend=True), larger["spec"]
    yield "an autoscaler's spec", autoscaler(), {"maxReplicas": 4}
    yield "a CSIDriver's period", driver(), {"nodeAllocatableUpdatePeriodSeconds": 30}


def fields_of(value, path=""):
    if not isinstance(value, dict | list):
        return {} if value is None else {path: value}
    items = value.items() if isinstance(value, dict) else enumerate(value)
    return {name: leaf for key, item in items for name, leaf in fields_of(item, f"{path}/{key}").items()}


def seen(stored):
    """The fields that a gate can change. Some labels of a Job have its UID, and the test server sets no account."""
    fields = fields_of(stored)
    return {
        path: value
        for path, value in fields.items()
        if path.startswith(("/spec/", "/metadata/generation", "/status/qosClass"))
        and "controller-uid" not in path
        and not path.startswith("/spec/serviceAccount")
    }


def compare(cluster, what, answer, manifest, old=None):
    for name, content in ("show.json", SHOW), ("new.json", manifest), ("old.json", old):
        (cluster.folder / name).write_text(json.dumps(content))
    words = f"apply show.json -r new.json --validate=strict --kubernetes-version={VERSION} -o json".split()
    words += ["--operation=UPDATE", "--old=old.json"] if old else []
    done = subprocess.run([stage.BINARY, *words], cwd=cluster.folder, capture_output=True, text=True, check=False)
    results = json.loads(done.stdout)["results"]
    errors = [one["message"] for one in results if one["policy"] != "show" and one["result"] == "fail"]
    if not answer.allowed:
        fields = [cause["field"] for cause in answer.document["details"]["causes"]]
        check(f"{what} is refused", answer.status == 422 and "metadata.name" not in fields and errors, answer)
        return
    [ours] = [seen(json.loads(one["message"])) for one in results if one["policy"] == "show"]
    theirs = seen(answer.document)
    # Portcullis keeps a written field whose gate is off by default, because a cluster may turn it on.
    if kept := seen(manifest).keys() - theirs.keys():
        check(f"{what} keeps the fields that the server drops", kept <= ours.keys(), kept - ours.keys())
        return
    different = {path: (ours.get(path), theirs.get(path)) for path, _ in ours.items() ^ theirs.items()}
    check(what, not different, different)


with stage.api_server() as server:
    server.namespace("shop")
    for title, manifest in creations():
        compare(server, title, server.create(manifest), manifest)
    for title, manifest, change in updates():
        old = server.create(manifest, dry=False).document
        new = copy.deepcopy(old)
        new["spec"] |= change
        if "template" in change:
            new["spec"]["template"] = old["spec"]["template"] | {
                "spec": old["spec"]["template"]["spec"] | change["template"]["spec"]
            }
        compare(server, f"an update of {title}", server.update(new), new, old)
stage.finish()
