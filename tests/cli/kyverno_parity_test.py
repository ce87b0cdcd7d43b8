"""Edge cases in which `test`, `apply` and `check` must behave as Kyverno or the API server does."""

import json
import pathlib
import subprocess
import tempfile

import pytest
from script import BINARY, check

LABEL = {"expression": "Object{metadata: Object.metadata{labels: {'seen': 'yes'}}}"}
MUTATIONS = [{"patchType": "ApplyConfiguration", "applyConfiguration": LABEL}]
APPLY = "apply policy.json -r resource.json --defaulting=off"


def manifest(kind, version="v1", metadata=None, **fields):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": "a", **(metadata or {})}, **fields}


def pod(**metadata):
    return manifest("Pod", metadata=metadata, spec={"containers": [{"name": "a", "image": "a", "resources": {}}]})


def classic(**rule):
    match = {"any": [{"resources": {"kinds": ["Pod"]}}]}
    return manifest("ClusterPolicy", "kyverno.io/v1", spec={"rules": [{"name": "r", "match": match, **rule}]})


def on_pods(operation="CREATE", version="v1"):
    rule = {"apiGroups": [""], "apiVersions": [version], "operations": [operation], "resources": ["pods"]}
    return {"matchConstraints": {"resourceRules": [rule]}, "mutations": MUTATIONS}


def target_suite(operation, **evaluation):
    selection = {"expression": "resource.get('v1', 'configmaps', object.metadata.namespace, 'a')"}
    spec = {**on_pods(operation), "targetMatchConstraints": selection, "evaluation": evaluation}
    result = {"isMutatingPolicy": True, "policy": "a", "kind": "ConfigMap", "resources": ["shop/a"], "result": "pass"}
    return {
        "policy": manifest("MutatingPolicy", "policies.kyverno.io/v1", spec=spec),
        "resource": pod(name="trigger", namespace="shop"),
        "target": manifest("ConfigMap", metadata={"namespace": "shop"}),
        "patched": manifest("ConfigMap", metadata={"namespace": "shop", "labels": {"seen": "yes"}}),
        "suite": manifest(
            "Test",
            "cli.kyverno.io/v1alpha1",
            policies=["policy.json"],
            resources=["resource.json"],
            targetResources=["target.json"],
            results=[{**result, "operation": operation, "patchedResources": "patched.json"}],
        ),
    }


def cases():
    """Command, files, whether it succeeds, and a text in its output."""
    for operation in "CREATE", "DELETE":
        yield "test . -f suite.json", target_suite(operation, mutateExisting={"enabled": True}), True, "1 tests passed"

    for evaluation in {}, {"mutateExisting": {}}, {"mutateExisting": {"enabled": False}}:
        files = target_suite("CREATE", **evaluation)
        yield "test . -f suite.json", files, False, "0 tests passed"
        yield "check --strict policy.json", files, False, "changes nothing: mutateExisting is not enabled"
        command = APPLY + " --target-resource target.json"
        yield command, files, True, "pass: 0, fail: 0, warn: 0, error: 0, skip: 1"
        yield command + " --show-passes -o json", files, True, "mutateExisting.enabled is not true"

    for field in "annotations", "labels":
        policy = classic(validate={"pattern": {"metadata": {f"=({field})": {"X(debug)": "null"}}}})
        yield APPLY, {"policy": policy, "resource": pod(**{field: None})}, True, "pass: 1"

    limits = {"memory": "{{ element.resources.requests.memory || `null` }}"}
    for name in "name", "(name)":
        patch = {"spec": {"containers": [{name: "{{ element.name }}", "resources": {"limits": limits}}]}}
        policy = classic(mutate={"foreach": [{"list": "request.object.spec.containers", "patchStrategicMerge": patch}]})
        yield APPLY, {"policy": policy, "resource": pod()}, True, "pass: 1"

    once = {**on_pods(), "matchConditions": [{"name": "new", "expression": "!has(object.metadata.labels)"}]}
    policy = manifest(
        "MutatingAdmissionPolicy", "admissionregistration.k8s.io/v1", spec={**once, "reinvocationPolicy": "Never"}
    )
    yield APPLY, {"policy": policy, "resource": pod()}, True, "pass: 1, fail: 0, warn: 0, error: 0, skip: 0"

    policy = classic(validate={"allowExistingViolations": True, "cel": {"expressions": [{"expression": "true"}]}})
    yield "check policy.json", {"policy": policy}, True, "has no effect on validate.cel"

    for key, text in ("{{request.operation}}", "float64"), ("{{ request.operation || 'BACKGROUND' }}", "a number"):
        for value in 1, ["CREATE", 1]:
            conditions = {"all": [{"key": key, "operator": "AnyIn", "value": value}]}
            yield "check policy.json", {"policy": classic(validate={"deny": {"conditions": conditions}})}, False, text

    policy = manifest("MutatingPolicy", "policies.kyverno.io/v1", spec=on_pods(version="apps/v1"))
    yield "check --strict policy.json", {"policy": policy}, False, "apiGroups: [apps] and apiVersions: [v1]"


@pytest.mark.parametrize("command, files, succeeds, expected", list(cases()))
def test_edge_case(command, files, succeeds, expected):
    with tempfile.TemporaryDirectory() as work:
        for stem, content in files.items():
            pathlib.Path(work, stem + ".json").write_text(json.dumps(content))
        done = subprocess.run([BINARY, *command.split()], cwd=work, capture_output=True, text=True, check=False)
    check(
        command,
        (done.returncode == 0) == succeeds and expected in done.stdout + done.stderr,
        f"expected {expected!r}, got exit {done.returncode}\n{done.stdout}{done.stderr}",
    )
