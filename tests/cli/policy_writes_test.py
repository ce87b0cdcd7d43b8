"""The webhook for policies admits only what the server can load and register, and never blocks the removal of an invalid policy."""

import copy
import json
import os
import random
import subprocess
import sys

from stage import BINARY, ROOT, check

CONDITIONS = [{"name": "always", "expression": "true"}]
SELECTOR = {"matchLabels": {"app": "web"}, "matchExpressions": [{"key": "tier", "operator": "In", "values": ["a"]}]}
RULE = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["secrets"], "scope": "*"}
CEL = {
    "apiVersion": "policies.kyverno.io/v1",
    "kind": "ValidatingPolicy",
    "metadata": {"name": "p"},
    "spec": {
        "matchConstraints": {"resourceRules": [RULE], "objectSelector": SELECTOR, "matchPolicy": "Exact"},
        "matchConditions": CONDITIONS,
        "webhookConfiguration": {"timeoutSeconds": 5},
        "validations": [{"expression": "true"}],
    },
}
CLASSIC = {
    "apiVersion": "kyverno.io/v1",
    "kind": "ClusterPolicy",
    "metadata": {"name": "p"},
    "spec": {
        "webhookConfiguration": {"matchConditions": CONDITIONS},
        "rules": [
            {
                "name": "r",
                "match": {
                    "any": [{"resources": {"kinds": ["Secret"], "selector": SELECTOR, "operations": ["CREATE"]}}]
                },
                "validate": {"failureAction": "Enforce", "pattern": {"type": "Opaque"}},
            }
        ],
    },
}
EXCEPTION = {
    "apiVersion": "policies.kyverno.io/v1",
    "kind": "PolicyException",
    "metadata": {"name": "e", "namespace": "a"},
    "spec": {"policyRefs": [{"kind": "ValidatingPolicy", "name": "p"}]},
}
MANY = [{"name": f"c{i}", "expression": "true"} for i in range(65)]
MATCH = "spec.matchConstraints."
MISTAKES = [
    (CEL, "spec.matchConditions.0.name", "not for tokens", "spec.matchConditions[0].name"),
    (CEL, "spec.matchConditions", MANY, "at most 64"),
    (CEL, MATCH + "objectSelector.matchLabels.app", "web-*", "objectSelector.matchLabels"),
    (
        CEL,
        MATCH + "namespaceSelector",
        {"matchExpressions": [{"key": "a", "operator": "In"}]},
        "matchExpressions[0].values",
    ),
    (CEL, MATCH + "resourceRules.0.apiVersions", [""], "apiVersions[0]"),
    (CEL, MATCH + "resourceRules.0.operations", ["create"], "operations[0]"),
    (CEL, MATCH + "matchPolicy", "exact", "matchPolicy"),
    (CEL, "spec.validationAction", ["Audit"], 'did you mean "validationActions"'),
    (CEL, "validations", [], 'unknown field "validations"'),
    (CLASSIC, "spec.webhookConfiguration.matchConditions.0.name", "a b", "matchConditions[0].name"),
    (CLASSIC, "spec.webhookConfiguration.matchConditions", MANY, "at most 64"),
    (CLASSIC, "spec.rules.0.preconditions", {"anny": []}, 'did you mean "any"'),
    (CEL, MATCH + "resourceRules.0.apiGroups", [], "apiGroups"),
    (CLASSIC, "spec.rules.0.match.any.0.resources.kinds", ["Pod/exec"], "background scan"),
    (EXCEPTION, "spec.matchConditions", MANY, "at most 64"),
    (EXCEPTION, "spec.matchCondition", CONDITIONS, 'did you mean "matchConditions"'),
]


def changed(document, path, value):
    result = parent = copy.deepcopy(document)
    *steps, last = (int(step) if step.isdigit() else step for step in path.split("."))
    for step in steps:
        parent = parent[step]
    parent[last] = value
    return result


def write(new, old=None):
    """Whether the write is allowed, and all that kubectl shows."""
    group, version = new["apiVersion"].split("/")
    request = {
        "uid": "1",
        "operation": "UPDATE" if old else "CREATE",
        "object": new,
        "oldObject": old,
        "userInfo": {},
        "name": "p",
        "kind": {"group": group, "version": version, "kind": new["kind"]},
        "resource": {"group": group, "version": version, "resource": "policies"},
    }
    done = subprocess.run(
        [
            BINARY,
            "review",
            ROOT / "deploy/server/policies/pod-security.yaml",
            "--endpoint=/policyvalidate/detailed",
            "--request=-",
        ],
        input=json.dumps({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request}),
        capture_output=True,
        text=True,
    )
    if not done.stdout:
        sys.exit(f"no response for {new}: {done.stderr}")
    response = json.loads(done.stdout)["response"]
    return response["allowed"], "\n".join(
        [response.get("status", {}).get("message", ""), *response.get("warnings", [])]
    )


def run_check(document, *flags):
    return subprocess.run([BINARY, "check", "-", *flags], input=json.dumps(document), capture_output=True, text=True)


def test_kinds_of_the_cluster():
    rule = {
        "name": "r",
        "match": {"any": [{"resources": {"kinds": ["Namespace"]}}]},
        "generate": {"apiVersion": "example.com/v1", "kind": "Tenant", "name": "a", "data": {"spec": {}}},
    }
    done = run_check(changed(CLASSIC, "spec", {"rules": [rule]}), "--strict")
    check(
        "`check` does not guess the scope of a kind",
        done.returncode == 0 and "--crd" in done.stdout + done.stderr,
        done,
    )


def test_rules_with_only_assert():
    stored = changed(
        CLASSIC, "spec.rules.0.validate", {"failureAction": "Enforce", "assert": {"object": {"type": "Opaque"}}}
    )
    allowed, text = write(stored)
    check(
        "a new rule with only `assert` is rejected",
        not allowed and "spec.rules[0].validate" in text and "must be specified" in text,
        text,
    )
    check("and so is an edit of its spec", not write(changed(stored, "spec.background", False), stored)[0])
    check("its annotations can change", write(changed(stored, "metadata.annotations", {"a": "b"}), stored)[0])
    check("it can be repaired", write(CLASSIC, stored)[0])
    done = run_check(stored)
    check("`check` tells of the refusal", "unless it is already stored" in done.stdout + done.stderr, done)
    check(
        "a stored one loads with a warning",
        done.returncode == 0 and "it checks nothing" in done.stdout + done.stderr,
        done,
    )


def test_known_mistakes():
    for valid, path, value, expected in MISTAKES:
        invalid = changed(valid, path, value)
        for old in (None, valid):
            allowed, text = write(invalid, old)
            check(f"{path} is denied", not allowed and expected in text, text)
        done = run_check(invalid)
        check(f"`check` reports {path}", done.returncode == 2 and expected in done.stdout + done.stderr, done)
        check(f"{path} can be repaired", *write(valid, invalid))
        check(f"{path}: finalizers can be removed", *write(invalid, changed(invalid, "metadata.finalizers", ["a/b"])))
    check("64 conditions are allowed", *write(changed(CEL, "spec.matchConditions", MANY[:64])))
    check(
        "conditions may use Kyverno's functions",
        *write(changed(CEL, "spec.matchConditions.0.expression", "image('a').tag() == 'b'")),
    )


def paths(value, path):
    children = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else []
    return [path, *(found for key, child in children for found in paths(child, f"{path}.{key}"))]


def test_random_edits(tmp_path):
    """Whatever is admitted can be registered. `webhooks generate` validates its output as the API server does."""
    chance, admitted = random.Random(int(os.environ.get("PORTCULLIS_SEED", "17"))), 0
    for number in range(300):
        policy = chance.choice([CEL, CLASSIC])
        value = chance.choice(
            ["", "*", "*/*", "a b", "a/", "/a", "x" * 64, "x", None, 0, 31, [], [""], [None], ["*", "a"], {}, [{}]]
        )
        policy = changed(policy, chance.choice(paths(policy["spec"], "spec")), value) | {
            "metadata": {"name": f"p{number}"}
        }
        if write(policy)[0]:
            admitted += 1
            (tmp_path / f"p{number}.json").write_text(json.dumps(policy))
        else:
            check("`check` fails on what the webhook refuses", run_check(policy).returncode == 2, policy)
    check("some edits are admitted and some denied", 20 < admitted < 280, admitted)
    done = subprocess.run([BINARY, "webhooks", "generate", tmp_path, "--service=a/b"], capture_output=True, text=True)
    check(
        "the admitted policies give a valid configuration",
        done.returncode == 0,
        [line for line in done.stderr.splitlines() if "error" in line],
    )
