"""Builders for the policies and reviews of the drawn cases."""

import math

NAMESPACE = "shop"
POD_RULE = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}


def amount(rng, most):
    """Half of the draws are near `most`. In the others, each order of magnitude is as likely."""
    most = max(int(most), 1)
    return rng.randint(most // 2 + 1, most) if rng.random() < 0.5 else round(math.exp(rng.uniform(0, math.log(most))))


def pod(data="", containers=1):
    metadata = {"name": "web", "namespace": NAMESPACE, "annotations": {"data": data}}
    spec = {"containers": [{"name": f"c{i}", "image": "app"} for i in range(containers)]}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}


def policy(api_version, kind, spec, namespace=None):
    metadata = {"name": "drawn"} | ({"namespace": namespace} if namespace else {})
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, "spec": spec}


def classic(*bodies, namespace=None, failure_policy="Fail"):
    match = {"any": [{"resources": {"kinds": ["Pod"]}}]}
    rules = [{"name": f"r{i}", "match": match} | body for i, body in enumerate(bodies)]
    spec = {"failurePolicy": failure_policy, "validationFailureAction": "Enforce", "rules": rules}
    return policy("kyverno.io/v1", "Policy" if namespace else "ClusterPolicy", spec, namespace)


def cel(kind, namespace=None, failure_policy="Fail", **fields):
    spec = {"matchConstraints": {"resourceRules": [POD_RULE]}} | fields
    if kind != "GeneratingPolicy":
        spec["failurePolicy"] = failure_policy
    return policy("policies.kyverno.io/v1", ("Namespaced" if namespace else "") + kind, spec, namespace)


def plural(obj):
    return (obj["kind"].lower() + "s").replace("policys", "policies").replace("sss", "sses")


def review(obj, old=None):
    group, _, version = obj["apiVersion"].rpartition("/")
    api = {"group": group, "version": version}
    request = {
        "uid": "1",
        "kind": api | {"kind": obj["kind"]},
        "resource": api | {"resource": plural(obj)},
        "name": obj["metadata"]["name"],
        "namespace": NAMESPACE,
        "operation": "UPDATE" if old else "CREATE",
        "userInfo": {"username": "tenant"},
        "object": obj,
        "oldObject": old,
    }
    return {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request}
