"""Asks the same of policies in the API server and of policies at the webhook."""

import copy
import json
import re
import time

import stage  # finds the modules of tests/record
import normal
from stage import configuration, hook

KINDS = {"ValidatingAdmissionPolicy", "MutatingAdmissionPolicy"}
CONFIG_MAP = {"apiVersion": "v1", "kind": "ConfigMap"}
UID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
EVERY = [{"apiGroups": ["*"], "apiVersions": ["*"], "resources": ["*/*"], "operations": ["*"]}]


def isolated(policies, namespace):
    """Policies and bindings under names of their own that are about this Namespace only."""
    out = []
    for policy in copy.deepcopy(policies):
        policy["metadata"] = dict(policy["metadata"], name=f"{namespace}-{policy['metadata']['name']}")
        if policy["kind"] not in KINDS:
            spec = policy["spec"]
            spec["policyName"] = f"{namespace}-{spec['policyName']}"
            match = spec["matchResources"] = dict(spec.get("matchResources") or {})
            match["namespaceSelector"] = {"matchLabels": {"kubernetes.io/metadata.name": namespace}}
            match["excludeResourceRules"] = match.get("excludeResourceRules", []) + [EVERY[0] | {"scope": "Cluster"}]
        out.append(policy)
    return out


def ask(cluster, request, user=None):
    for _ in range(100):  # the server watches a kind of params from the first policy on that names it
        answer = cluster.create(request, user=user)
        if "not yet synced to use for admission" not in answer.message:
            break
        time.sleep(0.1)
    if answer.allowed:
        text = json.dumps(normal.normal(answer.document), sort_keys=True)
        return {"object": re.sub(UID, normal.FIXED_UID, text), "warnings": answer.warnings}
    message = re.sub(r'^admission webhook "[^"]*" denied the request: ', "", answer.message)
    message = re.sub(r'^\S+ "[^"]*" is forbidden: ', "", message)
    # Only the webhook names the field behind a denial.
    warnings = [text for text in answer.warnings if not re.match(r"policy \S+ failed at ", text)]
    return {"code": answer.status, "reason": answer.document.get("reason"), "message": message,
            "details": answer.document.get("details"), "warnings": warnings}


def as_list(objects):
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})


def around(cluster, objects):
    """The Namespaces of the cluster and `objects`, for the webhook to know."""
    namespaces = cluster.api.req("GET", "/api/v1/namespaces")[2]["items"]
    return as_list([o | {"apiVersion": "v1", "kind": "Namespace"} for o in namespaces] + objects)


def ask_natively(cluster, policies, requests, times=1):
    """Asks with `policies` in the cluster, and returns lists of answers."""
    cluster.enforce(*policies)
    answers = [[ask(cluster, *request) for _ in range(times)] for request in requests]
    cluster.forget(*policies)
    return answers


def ask_webhook(cluster, files, requests, *options):
    """Asks with the policies of `files` at the webhook."""
    webhook = stage.Webhook(cluster, f"webhook-{len(cluster.webhooks)}", files, *options)
    registered = [configuration(kind, "portcullis", hook(webhook, path, EVERY)) for kind, path in (
        ("MutatingWebhookConfiguration", "/admit/mutate"), ("ValidatingWebhookConfiguration", "/admit/validate"))]
    cluster.enforce(*registered)
    answers = [ask(cluster, *request) for request in requests]
    cluster.forget(*registered)
    return answers
