"""Objects aimed at the differences between Kubernetes versions, and the verdicts of `portcullis validate` on them."""

import json
from typing import Any

import validation_cases
import yaml

Object = dict[str, Any]
VERDICTS = validation_cases.DATA / "version-verdicts.json"
CONTAINER = {"name": "a", "image": "a"}
TEMPLATE = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [CONTAINER]}}
SELECTING = {"selector": {"matchLabels": {"a": "b"}}, "template": TEMPLATE}
JOB = {"template": {"spec": {"containers": [CONTAINER], "restartPolicy": "Never"}}}
RULES = {"resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}]}
SCALER = {"maxReplicas": 2, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "a"}}
CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}


def of(api_version: str, kind: str, name: str = "a", **fields: Any) -> Object:
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name}, **fields}


def definition(field: Object, **version: Any) -> Object:
    schema = {"openAPIV3Schema": {"type": "object", "properties": {"spec": field}}}
    spec = {"group": "example.com", "scope": "Namespaced", "names": {"kind": "A", "plural": "as"}}
    versions = [{"name": "v1", "served": True, "storage": True, "schema": schema, **version}]
    return of(
        "apiextensions.k8s.io/v1", "CustomResourceDefinition", "as.example.com", spec={**spec, "versions": versions}
    )


def webhook(expression: str) -> Object:
    hook = {
        "name": "a.example.com",
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
        "clientConfig": {"url": "https://a.example.com"},
    }
    return of(
        "admissionregistration.k8s.io/v1",
        "ValidatingWebhookConfiguration",
        webhooks=[{**hook, "matchConditions": [{"name": "a", "expression": expression}]}],
    )


# For each section of version-cases.yaml, the objects that an item stands for.
FORMS = {
    "container": lambda item: [of("v1", "Pod", spec={"containers": [CONTAINER | item]})],
    "pod": lambda item: [of("v1", "Pod", spec={"containers": [CONTAINER]} | item)],
    "service": lambda item: [of("v1", "Service", spec={"ports": [{"port": 80}]} | item)],
    "job": lambda item: [of("batch/v1", "Job", spec=JOB | item)],
    "cronJob": lambda item: [
        of("batch/v1", "CronJob", spec={"schedule": "* * * * *", "jobTemplate": {"spec": JOB}} | item)
    ],
    "statefulSet": lambda item: [of("apps/v1", "StatefulSet", spec=SELECTING | item)],
    "autoscaler": lambda item: [of("autoscaling/v2", "HorizontalPodAutoscaler", spec=SCALER | item)],
    "claim": lambda item: [of("v1", "PersistentVolumeClaim", spec=CLAIM | item)],
    "schema": lambda item: [definition(item)],
    "crdVersion": lambda item: [definition({"type": "string"}, **item)],
    "expression": lambda item: [
        of(
            "admissionregistration.k8s.io/v1",
            "ValidatingAdmissionPolicy",
            spec={"matchConstraints": RULES, "validations": [{"expression": item}]},
        ),
        webhook(item),
        definition({"type": "object", "x-kubernetes-validations": [{"rule": item}]}),
    ],
    "object": lambda item: [{"metadata": {"name": "a"}} | item],
}


def load() -> list[Object]:
    sections = yaml.safe_load((validation_cases.DATA / "version-cases.yaml").read_text())
    return [one for name, items in sections.items() for item in items for one in FORMS[name](item)]


def verdicts(binary: str, minor: int, objects: list[Object]) -> list[list[str]]:
    """The errors of each object."""
    return validation_cases.validate(binary, objects, [], [], "--kubernetes-version", f"1.{minor}")


def recorded() -> dict[str, str]:
    """For each version a letter for each object: y if the server accepts it, n if not, - if it cannot tell."""
    return json.loads(VERDICTS.read_text()) if VERDICTS.exists() else {}
