"""The webhook gives the warnings of `check` for a policy that is written, and refuses one that would deny everything."""

import copy
import json
import subprocess

import pytest
from scenario import BINARY, ROOT, classic, obj, pod, validating
from standalone import Server, post

import yaml

CEL = "policies.kyverno.io/v1"
POOL = "Object{spec: Object.spec{nodeSelector: {'pool': 'spot'}}}"
LABEL = "Object{metadata: Object.metadata{labels: {'a': 'b'}}}"


def matching(*resources, operations=("CREATE",), group=""):
    rule = {"apiGroups": [group], "apiVersions": ["*"], "operations": list(operations), "resources": list(resources)}
    return {"resourceRules": [rule]}


def mutates(*expressions, **spec):
    mutations = [{"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": e}} for e in expressions]
    return obj(CEL, "MutatingPolicy", "p", spec={"matchConstraints": matching("pods"), "mutations": mutations} | spec)


def validates(expression, **spec):
    policy = validating("p", expression)
    return policy | {"spec": policy["spec"] | spec}


def in_spec(fields):
    return "Object{spec: Object.spec{" + fields + "}}"


def variables(**expressions):
    return [{"name": name, "expression": expression} for name, expression in expressions.items()]


@pytest.fixture(scope="module")
def server():
    with Server("write-mistakes", {"p": json.dumps(validating("p", "true"))}) as running:
        yield running


def write(server, new, old=None):
    group, version = new["apiVersion"].split("/")
    request = {
        "uid": "1",
        "operation": "UPDATE" if old else "CREATE",
        "object": new,
        "oldObject": old,
        "userInfo": {},
        "name": new["metadata"]["name"],
        "kind": {"group": group, "version": version, "kind": new["kind"]},
        "resource": {"group": group, "version": version, "resource": "policies"},
    }
    review = {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request}
    with server.connection() as connection:
        return json.loads(post(connection, json.dumps(review), "/policyvalidate/detailed")[1])["response"]


def run(*words, text):
    done = subprocess.run([BINARY, *words, "-o", "json"], input=text, capture_output=True, text=True, check=False)
    return json.loads(done.stdout)


def results_for_pods(policy, tmp_path):
    pods = [pod("a"), pod("b", hostPID=True, nodeSelector={"a": "b"})]
    (tmp_path / "pods.yaml").write_text(yaml.safe_dump_all(pods))
    return {
        row["result"] for row in run("apply", "-", "-r", tmp_path / "pods.yaml", text=json.dumps(policy))["results"]
    }


ALWAYS_FAIL = [
    mutates(POOL),
    mutates(LABEL, POOL),
    mutates(f"has(object.spec.hostPID) ? {POOL} : {in_spec('tolerations: []')}"),
    mutates(in_spec("nodeSelector: variables.pool"), variables=variables(pool="{'a': 'b'}")),
    mutates(in_spec("nodeSelector: variables.pool"), variables=variables(pool="dyn(null)")),
    mutates(in_spec("containers: [Object.spec.containers{name: 'app', args: ['a']}]")),
    mutates(in_spec("volumes: [{'name': 'scratch'}]")),
    mutates(in_spec("hostPid: false")),
    mutates(in_spec("hostPID: 'false'")),
    mutates("Object{metadata: Object.metadata{labels: {'a': true}}}"),
    mutates(in_spec("hostPid: false"), evaluation={"useServerSideApply": True}),
    validates("object.spec.hostPid == false"),
    validates("!has(object.spec.securitycontext.runAsUser)"),
    validates("object.spec.container.all(c, c.name != '')"),
    validates("variables.all.size() < 9", variables=variables(spec="object.spec", all="variables.spec.container")),
    validates("object.metadata.nme.startsWith('a') || object.metadata.nme == 'b'"),
    validates("has(object.spec.hostPID) ? object.spec.a == 1 : object.spec.b == 1"),
    validates("oldObject.metadata.name == 'a'"),
]
MAY_WORK = [
    mutates(f"has(object.spec.hostPID) ? {POOL} : {LABEL}"),
    mutates(f"has(object.spec.hostPID) ? {LABEL} : {POOL}"),
    mutates(in_spec("?nodeSelector: optional.none()")),
    mutates(in_spec("volumes: [?optional.none()]"), failurePolicy="Ignore"),
    mutates(in_spec("initContainers: [].map(c, Object.spec.initContainers{name: c, args: ['a']})")),
    mutates(POOL, evaluation={"useServerSideApply": True}),
    mutates(LABEL, variables=variables(unused=POOL)),
    validates("!has(object.spec.hostPid)"),
    validates("!object.spec.?hostPid.orValue(false)"),
    validates("object.metadata.name == 'a' || object.spec.hostPid"),
    validates("object.metadata.name == 'a' ? true : object.spec.hostPid == true"),
    validates("[].all(c, object.spec.hostPid)"),
    validates("[{'x': true}].all(object, object.x)"),
    validates("object.kind == 'Pod' && object.apiVersion == 'v1'"),
    validates("object.spec.nodeSelector.a == 'b'"),
    validates("true", variables=variables(unused="object.spec.hostPid")),
]
DENY_NOT_ALL = [
    mutates(POOL, failurePolicy="Ignore"),
    mutates(POOL, matchConstraints=matching("pods", operations=["DELETE"])),
    mutates(POOL, matchConstraints=matching("*")),
    mutates(in_spec("hostPID: true"), matchConstraints=matching("pods", "services")),
    mutates(POOL, matchConstraints=matching("widgets", group="example.com")),
    mutates(POOL, evaluation={"admission": {"enabled": False}, "mutateExisting": {"enabled": True}}),
    validates("object.spec.hostPid == true", validationActions=["Audit", "Warn"]),
    validates("object.spec.hostPid == true", failurePolicy="Ignore"),
    validates("object.spec.hostPid == true", matchConditions=variables(has="has(object.spec.hostPid)")),
    validates("oldObject.metadata.name == 'a'", matchConstraints=matching("pods", operations=["CREATE", "UPDATE"])),
    validates(
        "object.spec.targetCPUUtilizationPercentage > 0",
        matchConstraints=matching("horizontalpodautoscalers", group="autoscaling"),
    ),
]


@pytest.mark.parametrize("policy", ALWAYS_FAIL)
def test_a_policy_that_always_fails_is_refused(server, policy, tmp_path):
    assert results_for_pods(policy, tmp_path) == {"error"}
    response = write(server, policy)
    assert not response["allowed"]
    assert "fails on every object that it matches" in response["status"]["message"]
    said = [one["message"] for one in run("check", "-", text=json.dumps(policy))["diagnostics"]]
    assert any(response["status"]["message"].endswith(message) for message in said)


@pytest.mark.parametrize("policy", MAY_WORK + DENY_NOT_ALL)
def test_a_policy_that_may_work_is_stored(server, policy, tmp_path):
    if policy in MAY_WORK:
        assert results_for_pods(policy, tmp_path) - {"error"}
    assert write(server, policy)["allowed"]
    assert "every object" not in json.dumps(run("check", "-", text=json.dumps(policy)))


def test_a_stored_failure_can_be_edited(server):
    response = write(server, mutates(LABEL, " " + POOL), old=mutates(POOL))
    assert response["allowed"]
    assert "fails on every object" in str(response["warnings"])
    for old in (mutates(LABEL), mutates(in_spec("tolerations: []")), mutates(POOL, failurePolicy="Ignore")):
        assert not write(server, mutates(POOL), old)["allowed"]


def test_a_crd_may_gain_a_field():
    parts = {"type": "array", "items": {"type": "string"}}
    schema = {"openAPIV3Schema": {"type": "object", "properties": {"parts": parts}}}
    spec = {
        "group": "example.com",
        "scope": "Cluster",
        "names": {"kind": "Widget", "plural": "widgets"},
        "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
    }
    crd = obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "widgets.example.com", spec=spec)
    widgets = matching("widgets", group="example.com")
    with Server("widgets", {"crd": json.dumps(crd), "p": json.dumps(validating("p", "true"))}) as running:
        assert not write(running, mutates("Object{parts: ['a']}", matchConstraints=widgets))["allowed"]
        assert write(running, mutates("Object{spares: ['a']}", matchConstraints=widgets))["allowed"]


def test_nothing_is_refused_while_errors_are_ignored():
    with Server("ignores", {"p": json.dumps(validating("p", "true"))}, "--ignore-failures") as lenient:
        assert write(lenient, mutates(POOL))["allowed"]


def with_message(policy, message):
    policy = copy.deepcopy(policy)
    policy["spec"]["validations"][0]["message"] = message
    return policy


MISTAKEN = [
    mutates(POOL, failurePolicy="Ignore"),
    validates("!object.spec.?hostPid.orValue(false)"),
    validates("true", variables=variables(unused="1")),
    validates("object.spec.containers.all(c, c.resources.limits.memory <= '4Gi')"),
    validates("true", matchConstraints=matching("pods/exec")),
    validates("true", validations=[]),
    validates(
        "object.spec.replicas < 9", matchConstraints=matching("deployments", group="apps", operations=["UPDATE"])
    ),
    with_message(validates("false"), "no {{ object.metadata.name }}"),
    classic("p", validate={"pattern": {"spec": {"hostPid": False}}}),
    classic("p", validate={"message": "{{ request.object.spec.hostPid }}", "deny": {}}),
    classic("p", validate={"cel": {"expressions": [{"expression": "object.("}]}}),
    classic("p", validate={"foreach": [{"list": "{{ request.object.spec.containers }}", "deny": {}}]}),
]


@pytest.mark.parametrize("policy", MISTAKEN)
def test_the_webhook_gives_the_warnings_of_check(server, policy):
    expected = run("check", "-", text=json.dumps(policy))["diagnostics"]
    response = write(server, policy)
    assert expected and response["allowed"]
    for one in expected:
        assert any(one["path"] in warning and one["hint"] in warning for warning in response["warnings"]), one
    assert len(set(response["warnings"])) == len(response["warnings"])
    assert all(warning.isprintable() for warning in response["warnings"])


def test_the_examples_get_no_warning(server):
    for path in ("classic/probes.yaml", "kyverno/node-files.yaml", "guide/spot-nodes/policy.yaml"):
        assert "warnings" not in write(server, yaml.safe_load((ROOT / "examples" / path).read_text())), path


def test_what_is_left_out_is_said(server):
    many = validating("p", *(f"!has(object.spec.field{i})" for i in range(100)))
    *shown, last = warnings = write(server, many)["warnings"]
    assert last.startswith(f"{100 - len(shown)} more warnings")
    assert sum(map(len, warnings)) <= 4096
    large = with_message(validates("!has(object.spec.hostPid)"), "x" * 140_000)
    assert write(server, large)["warnings"] == [
        "this is too large to find all mistakes here; run `portcullis check` on it"
    ]
    assert not write(server, with_message(validates("object.spec.hostPid == true"), "x" * 140_000))["allowed"]
