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
PODS = [pod("a"), pod("b", hostPID=True, nodeSelector={"a": "b"})]
MISSING, NAME = "{{ request.object.spec.hostPid }}", "{{ request.object.metadata.name }}"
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


def of_kind(kind, policy):
    return policy | {"kind": kind, "metadata": policy["metadata"] | {"namespace": "default"}}


def verifies(expression, **spec):
    images = {
        "attestors": [{"name": "unused", "notary": {"certs": {"value": "none"}}}],
        "matchImageReferences": [{"glob": "registry.example/*"}],
    }
    return validates(expression, **images, **spec) | {"kind": "ImageValidatingPolicy"}


def patches(*expressions, **spec):
    return mutates(mutations=[{"patchType": "JSONPatch", "jsonPatch": {"expression": e}} for e in expressions], **spec)


def adds(path, value):
    return f"[JSONPatch{{op: 'add', path: '{path}', value: {value}}}]"


def equals(key, value="x"):
    return {"key": key, "operator": "Equals", "value": value}


def denies(conditions, **rule):
    return classic("p", validate={"deny": {"conditions": conditions}}, **rule)


def labels_with(value, **rule):
    return classic("p", mutate={"patchStrategicMerge": {"metadata": {"labels": {"a": value}}}}, **rule)


def in_cel(expression, **rule):
    return classic("p", validate={"cel": {"expressions": [{"expression": expression}]}}, **rule)


def with_rules(*policies, **spec):
    rules = [one["spec"]["rules"][0] | {"name": f"r{number}"} for number, one in enumerate(policies)]
    return policies[0] | {"spec": policies[0]["spec"] | {"rules": rules} | spec}


def selecting(*kinds, **resources):
    return {"any": [{"resources": {"kinds": list(kinds)} | resources}]}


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
    (tmp_path / "pods.yaml").write_text(yaml.safe_dump_all(PODS))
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
    validates("[object.spec.hostPid].size() == 1"),
    validates("true", matchConditions=variables(team="object.metadata.label.team == 'a'")),
    of_kind("NamespacedValidatingPolicy", validates("object.spec.hostPid == false")),
    of_kind("NamespacedMutatingPolicy", mutates(POOL)),
    mutates(in_spec("hostname: object.metadata.nme")),
    mutates(in_spec("hostname: object.metadata.nme, hostname: 'a'")),
    mutates(in_spec("hostname: oldObject.metadata.name")),
    mutates(LABEL, matchConditions=variables(team="object.metadata.label.team == 'a'")),
    patches(adds("/spec/hostname", "variables.name"), variables=variables(name="object.metadata.nme")),
    verifies("object.spec.hostPid == false"),
    of_kind("NamespacedImageValidatingPolicy", verifies("object.spec.container.size() > 0")),
    denies([equals(MISSING), equals(NAME)]),
    denies({"any": [equals(NAME, "team-{{ request.object.metadata.label.team }}")]}),
    denies({"all": [equals(NAME)]}, preconditions={"all": [equals(MISSING)]}),
    of_kind("Policy", denies({"all": [equals(MISSING)]})),
    classic("p", validate={"pattern": {"metadata": {"name": MISSING}}}),
    classic("p", validate={"anyPattern": [{"kind": "Pod"}, {"metadata": {"name": MISSING}}]}),
    labels_with(MISSING),
    with_rules(labels_with(MISSING), validationFailureAction="Audit"),
    with_rules(labels_with(MISSING), denies([equals(MISSING)])),
]
# A rule with `cel` reports an error as a failure, and the other policy also has a rule that passes.
ALWAYS_DENY = [
    in_cel("object.spec.hostPid == false"),
    in_cel("oldObject.metadata.name == 'a'", match=selecting("Pod", operations=["CREATE"])),
    with_rules(denies([equals(NAME)]), denies([equals(MISSING)])),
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
    mutates(in_spec("hostname: object.metadata.?nme.orValue('a')")),
    verifies("!has(object.spec.hostPid)"),
    denies([equals("{{ request.object.spec.hostPid || '' }}")]),
    denies([equals("{{ request.object.spec.nodeSelector.a }}")]),
    denies([equals("{{ request.object.spec.containers.name }}")]),
    denies([equals("{{ request.object.kind }}"), equals(MISSING)]),
    denies([equals("\\" + MISSING)]),
    denies([equals(MISSING)], preconditions=[equals(NAME, "b")]),
    classic("p", validate={"message": MISSING, "pattern": {"metadata": {"name": "a"}}}),
    in_cel("!has(object.spec.hostPid)"),
    with_rules(denies([equals(NAME)]), denies([equals(MISSING)]), applyRules="One"),
    with_rules(denies([equals(NAME)]), denies([equals(MISSING)], match=selecting("Pod", names=["b"]))),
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
    validates("true", matchConditions=variables(has="has(object.spec.hostPid)", on="object.spec.hostPid == true")),
    mutates(in_spec("hostname: object.spec.host"), matchConditions=variables(has="has(object.spec.host)")),
    patches(adds("/spec/host", "'a'"), adds("/spec/hostname", "object.spec.host")),
    verifies("object.spec.hostPid == true", validationActions=["Audit"]),
    verifies("object.spec.hostPid == true", matchConstraints=matching("pods", operations=["DELETE"])),
    obj(
        CEL,
        "GeneratingPolicy",
        "p",
        spec={
            "matchConstraints": matching("pods"),
            "generate": [{"expression": "generator.Apply(object.metadata.nme, [])"}],
        },
    ),
    with_rules(denies([equals(MISSING)]), validationFailureAction="Audit"),
    with_rules(denies([equals(MISSING)]), failurePolicy="Ignore"),
    with_rules(denies([equals(MISSING)]), webhookConfiguration={"failurePolicy": "Ignore"}),
    with_rules(denies([equals(MISSING)]), validationFailureActionOverrides=[{"action": "Audit", "namespaces": ["*"]}]),
    with_rules(denies([equals(MISSING)]), admission=False, background=True),
    denies([equals(MISSING)], match=selecting("Pod", "Widget")),
    denies([equals("{{ request.object.spec.hostPID }}")], match=selecting("Pod", "Service")),
    labels_with(MISSING, match=selecting("Pod", operations=["DELETE"])),
    in_cel("object.spec.hostPid == true", celPreconditions=variables(has="has(object.spec.hostPid)")),
    in_cel("oldObject.metadata.name == 'a'"),
    denies([equals("{{ request.oldObject.spec.hostPid }}")]),
]


def admitted_pods(policy, tmp_path):
    (tmp_path / "policy.json").write_text(json.dumps(policy))
    command = [BINARY, "review", tmp_path / "policy.json", "-r", "-"]
    done = subprocess.run(command, input=yaml.safe_dump_all(PODS), capture_output=True, text=True, check=False)
    return [json.loads(line)["response"]["allowed"] for line in done.stdout.splitlines()]


@pytest.mark.parametrize("policy", ALWAYS_FAIL + ALWAYS_DENY)
def test_a_policy_that_always_fails_is_refused(server, policy, tmp_path):
    if policy in ALWAYS_FAIL:
        assert results_for_pods(policy, tmp_path) == {"error"}
    assert admitted_pods(policy, tmp_path) == [False, False]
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


def test_a_stored_failure_of_a_classic_rule_can_be_edited(server):
    stored = labels_with(MISSING)
    assert write(server, with_rules(denies([equals(NAME)]), stored), old=stored)["allowed"]
    assert not write(server, stored, old=labels_with(NAME))["allowed"]


def test_a_policy_is_compared_with_the_others_that_its_writer_may_read():
    def on_replicas(resource, name, namespace=None):
        rules = matching(resource, group="apps", operations=["UPDATE"])
        policy = validates("object.spec.?replicas.orValue(0) < 9", matchConstraints=rules)
        if namespace is None:
            return policy | {"metadata": {"name": name}}
        return policy | {"kind": "NamespacedValidatingPolicy", "metadata": {"name": name, "namespace": namespace}}

    loaded = {
        "cluster": on_replicas("statefulsets/scale", "cluster"),
        "tenant": on_replicas("deployments/scale", "tenant", "shop"),
    }
    with Server("beside", {name: json.dumps(policy) for name, policy in loaded.items()}) as running:
        for written, is_unseen in (
            (on_replicas("statefulsets", "new", "lab"), False),
            (on_replicas("deployments", "new", "shop"), False),
            (on_replicas("deployments", "new", "lab"), True),
            (on_replicas("statefulsets", "cluster"), True),  # it replaces the policy that sees the scaling
        ):
            assert ("kubectl scale" in str(write(running, written))) == is_unseen, written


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
