#!/usr/bin/env python3
"""`webhooks check` agrees with the API server about drawn webhooks that are down: lockouts [SEED [ROUNDS]]

It reports a namespace exactly if an ordinary Pod is refused there. "Cannot recover" is an error only if no label or field would
get the webhook's own Pod admitted.
"""

import copy
import json
import pathlib
import random
import socket
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.objects import thing
from operators import run
from stage import check

NAME = "kubernetes.io/metadata.name"
CONTROLLER = {"username": "system:serviceaccount:kube-system:replicaset-controller"}
ORDINARY = {"spec": {"containers": [{"name": "web", "image": "example.com/web:2"}]}}
# It has everything by which the selectors and conditions below exempt a Pod. So has the Namespace `marked`.
MARKED = {
    "metadata": {"labels": {"app": "hook"}, "annotations": {"inject": "no"}},
    "spec": {
        "containers": [{"name": "hook", "image": "example.com/hook:2"}],
        "hostNetwork": True,
        "serviceAccountName": "hook",
    },
}
OBJECT_REQUIREMENTS = [
    ("app", "NotIn", "hook"),
    ("app", "DoesNotExist"),
    ("job-name", "DoesNotExist"),
    ("inject", "In", "yes"),
]
NAMESPACE_REQUIREMENTS = [
    (NAME, "NotIn", "kube-system"),
    (NAME, "NotIn", "plain", "marked"),
    (NAME, "In", "plain", "kube-system"),
    (NAME, "Exists"),
    ("tier", "NotIn", "system"),
    ("tier", "DoesNotExist"),
    ("inject", "Exists"),
]
CONDITIONS = [
    "!object.spec.?hostNetwork.orValue(false)",
    "object.spec.hostNetwork == false",
    "object.spec.containers.all(c, !c.image.startsWith('example.com/hook'))",
    "object.spec.containers.exists(c, has(c.resources.limits))",
    "object.spec.serviceAccountName != 'hook'",
    "object.spec.schedulerName == 'default-scheduler'",
    "object.spec.restartPolicy == 'Never'",
    "object.spec.priority < 1000",
    "object.spec.volumes.exists(v, has(v.persistentVolumeClaim))",
    "object.spec.tolerations.exists(t, t.key == 'gpu')",
    "has(object.spec.securityContext.runAsUser)",
    "!('app' in object.metadata.labels)",
    "object.metadata.labels['app'] != 'hook'",
    "object.metadata.annotations['inject'] == 'yes'",
    "object.metadata.?annotations.?inject.orValue('') != 'no'",
    "!('annotations' in object.metadata)",
    "object.metadata.ownerReferences.exists(o, o.kind == 'ReplicaSet')",
    "object.metadata.name.startsWith('debug-')",
    "object.metadata.namespace != 'plain'",
    "request.namespace != 'kube-system'",
    "request.userInfo.username.startsWith('system:serviceaccount:')",
    "!('system:nodes' in request.userInfo.groups)",
    "oldObject == null",
    "!authorizer.group('example.com').resource('hooks').check('skip').allowed()",
]


def draw(source, namespace):
    def selector(requirements):
        chosen = source.sample(requirements, source.choice([0, 0, 1, 2]))
        return {"matchExpressions": [{"key": key, "operator": op, "values": values} for key, op, *values in chosen]}

    def condition():
        return source.choice(["{}", "{}", "!({})", "({}) || ({})"]).format(*source.sample(CONDITIONS, 2))

    hook = {
        "name": "drawn.example.com",
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
        "clientConfig": {"service": {"name": "hook", "namespace": namespace}},
        "failurePolicy": source.choice(["Fail"] * 9 + ["Ignore"]),
        "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}],
        "namespaceSelector": selector(NAMESPACE_REQUIREMENTS),
        "objectSelector": selector(OBJECT_REQUIREMENTS),
        "matchConditions": [{"name": f"c{i}", "expression": condition()} for i in range(source.choice([0, 1, 1, 2]))],
    }
    return stage.configuration(source.choice(["Mutating", "Validating"]) + "WebhookConfiguration", "drawn", hook)


def while_down(cluster, configuration, pods):
    """For each namespace and template, whether the ReplicaSet controller's Pod is refused."""

    def is_refused(namespace, template):
        written = template.get("metadata", {})
        metadata = written | {
            "generateName": "web-7c5b-",
            "namespace": namespace,
            "labels": written.get("labels", {}) | {"pod-template-hash": "7c5b"},
            "ownerReferences": [{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web-7c5b", "uid": "7"}],
        }
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": template["spec"]}
        answer = cluster.create(pod, user=CONTROLLER)
        assert answer.allowed or "connection refused" in answer.message or "resulted in error" in answer.message, str(
            answer
        )
        return not answer.allowed

    down = copy.deepcopy(configuration)
    with socket.socket() as closed:  # it never listens
        closed.bind(("127.0.0.1", 0))
        for hook in down["webhooks"]:
            hook["clientConfig"] = {"url": f"https://127.0.0.1:{closed.getsockname()[1]}/"}
        cluster.enforce(down)
        refused = [is_refused(*pod) for pod in pods]
        cluster.forget(down)
    return refused


def reported(configuration, *texts):
    """For each text, the severities of the findings that have it."""
    output = run([stage.BINARY, "webhooks", "check", "-", "-o", "json"], json.dumps(configuration))[1]
    findings = json.loads(output)["diagnostics"]
    return [{one["severity"] for one in findings if text in one["message"]} for text in texts]


def prepare(shared):
    cluster = stage.Stage(shared)
    for name in ("oracle-probe", "kube-system", "plain", "marked"):  # `settle` asks in the first
        cluster.namespace(name, **({"tier": "system"} if name == "marked" else {}))
        for account in ("default", "hook"):
            cluster.must_create(thing("ServiceAccount", account, name))
    return cluster


def compare(cluster, seed, rounds):
    outcomes = set()
    for number in range(rounds):
        source = random.Random(f"{seed} {number}")
        own = source.choice(["plain", "plain", "marked", "kube-system"])
        drawn = draw(source, own)
        system, ordinary, marked = while_down(
            cluster, drawn, [("kube-system", ORDINARY), (own, ORDINARY), (own, MARKED)]
        )
        of_system, of_own = reported(drawn, " kube-system", "cannot recover")
        detail = (
            f"seed {seed}, round {number}: {system=} {ordinary=} {marked=} {of_system=} {of_own=} {json.dumps(drawn)}"
        )
        check(
            "a lock-up of kube-system, and nothing else, is an error about it", system == ("error" in of_system), detail
        )
        check("a lock-up of its own namespace is reported", bool(of_own) or not ordinary, detail)
        check("a warning is true of a Namespace without labels", ordinary or not of_own or own == "marked", detail)
        check("'cannot recover' is true of every Pod", "error" not in of_own or (ordinary and marked), detail)
        outcomes |= of_own or {"nothing"}
    check("each outcome is drawn", outcomes == {"error", "warning", "nothing"}, outcomes)


if __name__ == "__main__":
    # The plugin ServiceAccount stays on, because conditions read what it adds.
    with stage.shared_server({"disable-admission-plugins": "NamespaceLifecycle"}) as server:
        compare(prepare(server), *(int(word) for word in [*sys.argv[1:], *["1", "40"][len(sys.argv) - 1 :]]))
    stage.finish()
