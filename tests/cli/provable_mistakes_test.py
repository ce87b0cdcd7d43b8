"""A provable mistake is refused when it is written, and a stored one goes on working (docs/reference/checking-files/check.md)."""

import copy
import json

import pytest
from policy_samples import with_spec
from registries import review_of
from scenario import Scenario, classic, dump, obj, pod, validating
from standalone import Server, post
from write_mistakes_test import MISSING, labels_with, run, selecting, with_rules, write

IMAGE, TTY = {"image": "example.com/*"}, {"tty": True}
SHOP = "registry.example.com/shop"
KEY = {"keys": {"secret": {"name": "key", "namespace": "keys"}}}
NOBODY = {"keyless": {"issuer": "https://issuer.example.com", "rekor": {"url": "https://rekor.example.com"}}}
IN_SHOP = [{"name": "shop", "expression": "request.namespace == 'shop'"}]
CONDITION = {"key": "{{ request.name }}", "operator": "Equals", "value": "web"}
RULE, PATTERN, ENTRY = "spec.rules[0].", "spec.rules[0].validate.pattern.", "spec.rules[0].verifyImages[0]."


def shaped(pattern, **rule):
    return classic("p", validate={"pattern": pattern}, **rule)


def containers(*items, key="containers"):
    return shaped({"spec": {key: list(items)}})


def excluding(block):
    return shaped({"spec": {"containers": [IMAGE]}}, exclude=block)


def excepting(match, annotations=None, **spec):
    prefix = "containers:" if annotations else ""
    spec |= {"exceptions": [{"policyName": prefix + "p", "ruleNames": ["main"]}], "match": match}
    metadata = {"namespace": "ops", "annotations": annotations or {}}
    return obj("kyverno.io/v2", "PolicyException", "e", metadata=metadata, spec=spec)


def cel_exception(**spec):
    spec |= {"policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}], "matchConditions": IN_SHOP}
    return obj("policies.kyverno.io/v1", "PolicyException", "e", metadata={"namespace": "ops"}, spec=spec)


def signers(*entries):
    return [{"entries": list(entries)}]


def verifying(*patterns, **entry):
    entry = {"attestors": signers(KEY)} | ({"imageReferences": list(patterns)} if patterns else {}) | entry
    return classic("p", verifyImages=[entry])


def keyless(**identity):
    return {"keyless": NOBODY["keyless"] | identity}


def pods(**resources):
    return {"resources": {"kinds": ["Pod"]} | resources}


def namespaced(policy):
    return policy | {"kind": "Policy", "metadata": {"name": "p", "namespace": "shop"}}


def exported(document):
    return document | {"metadata": document["metadata"] | {"uid": "1"}}


EMPTIED, TWO_ITEMS = excepting({"any": [pods(namespaces=[])]}), containers(IMAGE, TTY)
MISTAKEN = [
    (EMPTIED, "spec.match.any[0].resources.namespaces"),
    (excepting({"any": [pods(names=["a"]), pods(names=None)]}), "spec.match.any[1].resources.names"),
    (excepting({"all": [pods(), pods(names=[], operations=["CREATE"])]}), "spec.match.all[1].resources.names"),
    (excepting({"any": [pods(names=[], namespaces=["*"])]}), "spec.match.any[0].resources.names"),
    (excepting({"any": [pods(names=[])]}, conditions={"all": []}), "spec.match.any[0].resources.names"),
    (excepting({"any": [pods() | {"subjects": []}]}, background=False), "spec.match.any[0].subjects"),
    (excepting({"any": [pods(names=["a"])]}, podSecurity=[]), "spec.podSecurity"),
    (cel_exception(images=[]), "spec.images"),
    (cel_exception(allowedValues=[]), "spec.allowedValues"),
    (excluding({"any": [pods(namespaces=[])]}), RULE + "exclude.any[0].resources.namespaces"),
    (excluding({"any": [pods() | {"clusterRoles": []}]}), RULE + "exclude.any[0].clusterRoles"),
    (
        shaped({"kind": "Pod"}, match=selecting("Pod", "Service"), exclude=pods(names=[])),
        RULE + "exclude.resources.names",
    ),
    (
        excluding({"any": [{"resources": {"operations": ["CREATE"], "names": []}}]}),
        RULE + "exclude.any[0].resources.names",
    ),
    (labels_with("a", exclude={"all": [pods(names=[])]}), RULE + "exclude.all[0].resources.names"),
    (TWO_ITEMS, PATTERN + "spec.containers[1]"),
    (namespaced(TWO_ITEMS), PATTERN + "spec.containers[1]"),
    (containers(IMAGE, TTY, key="=(initContainers)"), PATTERN + 'spec["=(initContainers)"][1]'),
    (containers({"args": ["a", "b"]}), PATTERN + "spec.containers[0].args[1]"),
    (containers(IMAGE, {"args": ["a", "b"]}, key="^(containers)"), PATTERN + 'spec["^(containers)"][1].args[1]'),
    (
        classic("p", validate={"anyPattern": [{"kind": "Pod"}, {"spec": {"containers": [IMAGE, TTY]}}]}),
        RULE + "validate.anyPattern[1].spec.containers[1]",
    ),
    (
        classic("p", validate={"foreach": [{"list": "request.object.spec.containers", "pattern": {"args": [1, 2]}}]}),
        RULE + "validate.foreach[0].pattern.args[1]",
    ),
    (shaped({"metadata": {"=(annotations)": {"X(a.b/c)": None}}}), PATTERN + 'metadata["=(annotations)"]["X(a.b/c)"]'),
    (shaped({"=(metadata)": {"labels": {"debug": False}}}), PATTERN[:-1] + '["=(metadata)"].labels.debug'),
    (
        shaped({"metadata": {"labels": {"tier": 1}}, "spec": {"type": "ClusterIP"}}, match=selecting("Service")),
        PATTERN + "metadata.labels.tier",
    ),
    (
        shaped({"spec": {"volumes": [{"ephemeral": {"volumeClaimTemplate": {"metadata": {"labels": {"a": 1}}}}}]}}),
        PATTERN + "spec.volumes[0].ephemeral.volumeClaimTemplate.metadata.labels.a",
    ),
    (verifying(SHOP), ENTRY + "imageReferences"),
    (verifying("registry.example.com:5000/shop", SHOP), ENTRY + "imageReferences"),
    (verifying(image=SHOP), ENTRY + "image"),
    (verifying("*", attestors=signers(KEY, NOBODY)), ENTRY + "attestors[0].entries[1].keyless"),
    (verifying("*", attestors=signers(keyless(subject=""))), ENTRY + "attestors[0].entries[0].keyless"),
    (verifying("*", issuer="https://issuer.example.com"), ENTRY + "issuer"),
    (
        verifying("*", attestors=signers({"attestor": signers(NOBODY)[0]})),
        ENTRY + "attestors[0].entries[0].attestor.entries[0].keyless",
    ),
    (
        verifying("*", attestations=[{"type": "scan", "attestors": signers(NOBODY)}]),
        ENTRY + "attestations[0].attestors[0].entries[0].keyless",
    ),
    (
        classic("p", validate={"manifests": {"attestors": signers(NOBODY)}}),
        RULE + "validate.manifests.attestors[0].entries[0].keyless",
    ),
]
SOUND = [
    excepting({"any": [pods(names=["web"], namespaces=[])]}),
    excepting({"any": [pods(namespaces=[], selector={"matchLabels": {"a": "*"}})]}),
    excepting({"any": [pods(names=[], namespaceSelector={"matchLabels": {"a": "b"}})]}),
    excepting({"any": [pods(names=[], annotations={"a": "b"})]}),
    excepting({"all": [pods(names=["web"]), pods(namespaces=[])]}),
    excepting({"any": [pods(names=[])]}, conditions={"all": [CONDITION]}),
    excepting(
        {"any": [pods(names=[])]}, {"portcullis/containers": "mesh.example/proxy/v2", "portcullis/namespaces": "shop"}
    ),
    excepting({"any": [pods(operations=[])]}),
    cel_exception(images=[], allowedValues=["x"]),
    cel_exception(images=["a"], allowedValues=[]),
    excluding({"any": [{"resources": {"namespaces": []}}]}),
    excluding({"any": [pods(namespaces=[]) | {"clusterRoles": ["admin"]}]}),
    excluding({"all": [pods(), {"resources": {"namespaces": []}}]}),
    shaped({"spec": {"containers": [IMAGE]}}, match=selecting("Pod", namespaces=[])),
    obj(
        "kyverno.io/v2",
        "ClusterCleanupPolicy",
        "p",
        spec={"schedule": "@daily", "match": selecting("Pod", "Service"), "exclude": {"any": [pods(names=[])]}},
    ),
    containers(IMAGE, TTY, key="^(containers)"),
    containers({"args": [["a"], ["b"]]}),
    containers({"args": ["{{ request.object.spec.containers[].args }}", "b"]}),
    containers({"X(args)": ["a", "b"]}),
    classic("p", validate={"anyPattern": [{"kind": "Pod"}, {"kind": "Job"}]}),
    classic("p", mutate={"patchStrategicMerge": {"spec": {"containers": [{"name": "a"}, {"name": "b"}]}}}),
    shaped({"metadata": {"=(annotations)": {"X(a.b/c)": "null", "=(debug)": "false"}}}),
    shaped({"metadata": {"X(annotations)": None}, "spec": {"=(labels)": {"a": 1}}}),
    *(verifying(SHOP, other) for other in (SHOP + ":*", SHOP + ":1", SHOP + "@sha256:" + "a" * 64, SHOP + "*")),
    verifying(SHOP, image=SHOP + ":1"),
    verifying("${IMAGES}"),
    verifying("*", attestors=signers(keyless(subject="*"), keyless(subjectRegExp="^a$"))),
    verifying("*", attestors=signers(keyless(subject="{{ request.namespace }}"))),
    verifying("*", annotations={"keyless": "yes"}),
]


@pytest.fixture(scope="module")
def server():
    with Server("provable-mistakes", {"p": json.dumps(TWO_ITEMS)}) as running:
        yield running


def diagnostics(document, severity):
    return [one for one in run("check", "-", text=dump(document))["diagnostics"] if one["severity"] == severity]


@pytest.mark.parametrize(("document", "path"), MISTAKEN)
def test_a_new_mistake_is_refused(server, document, path):
    (error,) = diagnostics(document, "error")
    assert (error["path"], error["line"] > 5, bool(error["hint"])) == (path, True, True)
    assert path not in [one["path"] for one in diagnostics(document, "warning")]
    response = write(server, document)
    assert not response["allowed"]
    assert response["status"]["message"] == f"{path}: {error['message']} ({error['hint']})"
    assert error["message"] not in str(response.get("warnings"))


@pytest.mark.parametrize(("document", "path"), MISTAKEN)
def test_a_stored_mistake_gets_a_warning(server, document, path):
    response = write(server, document | {"metadata": document["metadata"] | {"annotations": {"a": "b"}}}, document)
    assert response["allowed"]
    assert any(warning.startswith(path + ": ") for warning in response["warnings"])
    assert diagnostics(exported(document), "error") == []
    assert path in [one["path"] for one in diagnostics(exported(document), "warning")]


@pytest.mark.parametrize("document", SOUND)
def test_a_working_neighbour_is_accepted(server, document):
    assert diagnostics(document, "error") == []
    assert write(server, document)["allowed"]


def renamed(policy, name):
    policy = copy.deepcopy(policy)
    policy["spec"]["rules"][0]["name"] = name
    return policy


def test_an_edit_may_keep_a_mistake_but_not_add_one(server):
    sound, failing = containers(IMAGE), labels_with(MISSING)
    for old, new, is_allowed in (
        (TWO_ITEMS, with_spec(TWO_ITEMS, failurePolicy="Ignore"), True),
        (TWO_ITEMS, containers({"image": "example.org/*"}, TTY), True),
        (TWO_ITEMS, renamed(TWO_ITEMS, "other"), True),
        (TWO_ITEMS, with_spec(sound, rules=renamed(sound, "a")["spec"]["rules"] + TWO_ITEMS["spec"]["rules"]), True),
        (with_rules(TWO_ITEMS, TWO_ITEMS), with_rules(sound, TWO_ITEMS), True),
        (EMPTIED, excepting({"any": [pods(names=["a"]), pods(namespaces=[])]}), True),
        (sound, TWO_ITEMS, False),
        (TWO_ITEMS, containers(IMAGE, TTY, {"stdin": True}), False),
        (TWO_ITEMS, containers(IMAGE, TTY, key="initContainers"), False),
        (with_rules(TWO_ITEMS), with_rules(TWO_ITEMS, TWO_ITEMS), False),
        (with_rules(TWO_ITEMS), with_rules(TWO_ITEMS, verifying(SHOP)), False),
        (with_rules(TWO_ITEMS, sound), with_rules(sound, TWO_ITEMS), False),
        (with_rules(failing), with_rules(failing, TWO_ITEMS), False),
        (with_rules(TWO_ITEMS), with_rules(TWO_ITEMS, failing), False),
        (EMPTIED, with_spec(EMPTIED, podSecurity=[]), False),
    ):
        assert write(server, new, old)["allowed"] == is_allowed, (old, new)


def test_a_server_enforces_a_policy_that_has_a_mistake(server):
    for image, is_allowed in (("example.com/app:1", True), ("example.org/app:1", False)):
        with server.connection() as connection:
            review = review_of(pod(image=image) | {"metadata": {"name": "web", "namespace": "shop"}})
            assert json.loads(post(connection, review, "/validate")[1])["response"]["allowed"] == is_allowed


def test_a_mistake_is_refused_while_errors_are_ignored():
    with Server("ignores-errors", {"p": json.dumps(validating("p", "true"))}, "--ignore-failures") as lenient:
        assert not write(lenient, TWO_ITEMS)["allowed"]


class Commands(Scenario):
    def setUp(self):
        super().setUp()
        self.write("policies/p.yaml", TWO_ITEMS)
        self.write("pod.yaml", pod(image="example.com/app:1"))

    def test_apply_names_the_line_and_the_remedy(self):
        line = self.read("policies/p.yaml").splitlines().index("          - tty: true") + 1
        for command in ("check policies", "apply policies -r pod.yaml"):
            self.cli(command, 2, f"policies/p.yaml:{line}:", "spec.containers[1]", "merge it into the first item")
        self.write("policies/p.yaml", exported(TWO_ITEMS))
        self.cli("apply policies -r pod.yaml", 0, "warning", "never checked")

    def test_commands_that_only_evaluate_warn(self):
        row = {"policy": "p", "rule": "main", "kind": "Pod", "resources": ["web"], "result": "pass"}
        test = obj("cli.kyverno.io/v1alpha1", "Test", "t", policies=["policies"], resources=["pod.yaml"], results=[row])
        self.write("kyverno-test.yaml", test)
        for command in ("test .", "review policies -r pod.yaml", "explain policies -r pod.yaml"):
            self.cli(command, 0, "never checked")

    def test_diff_accepts_the_commit_that_corrects_a_mistake(self):
        self.git("init -q")
        self.git("add .")
        self.git("commit -qm old")
        self.write("policies/p.yaml", containers(IMAGE))
        self.cli("diff --since HEAD policies -r pod.yaml", 0)

    def test_migrate_check_names_the_field(self):
        self.write("policies/e.yaml", EMPTIED)
        findings = json.loads(self.cli("migrate check policies -o json", None))["findings"]
        self.assertEqual(
            {one["subject"]: one["objects"] for one in findings if one.get("difference") == "provable-mistakes"},
            {
                "ClusterPolicy p": [PATTERN + "spec.containers[1]"],
                "PolicyException ops/e": ["spec.match.any[0].resources.namespaces"],
            },
        )

    def test_convert_does_not_hide_a_mistake(self):
        self.cli("convert policies", 1, "merge it into the first item", absent="ValidatingPolicy\n")
        self.write("policies/p.yaml", containers(IMAGE), EMPTIED)
        self.cli("convert policies", 1, "delete the exception if nothing is", absent="ValidatingPolicy\n")

    def test_a_baseline_accepts_the_mistakes_that_it_has(self):
        for command in ("check policies", "apply policies -r pod.yaml"):
            self.write("policies/p.yaml", containers(IMAGE), EMPTIED)
            self.cli(f"{command} --baseline accepted.yaml --update-baseline", 0)
            self.cli(f"{command} --baseline accepted.yaml --strict", 0)
            self.write("policies/p.yaml", TWO_ITEMS, EMPTIED)
            self.cli(f"{command} --baseline accepted.yaml", 2, "never checked", absent="it is empty")
            (self.root / "accepted.yaml").unlink()

    def test_a_baseline_of_7b8d3a26_still_accepts_an_emptied_list(self):
        self.write("policies/p.yaml", containers(IMAGE), EMPTIED)
        self.write("accepted.yaml", OLD_BASELINE)
        self.cli("check policies --baseline accepted.yaml --strict", 0)
        self.cli("apply policies -r pod.yaml --baseline accepted.yaml --strict", 0)


# Release 7b8d3a26 wrote this with `check` and `apply`, for which the emptied list was a warning.
OLD_BASELINE = """\
# Suppressed findings. Written by `portcullis apply --update-baseline`.
version: 4
findings: []
warnings:
- {path: policies/p.yaml, object: PolicyException/ops/e, code: required, field: "spec.match.any[0].resources.namespaces", command: apply, reason: "spec.match.any[0].resources.namespaces: it is empty, which counts as absent: it does not limit what the exception exempts"}
- {path: policies/p.yaml, object: PolicyException/ops/e, code: required, field: "spec.match.any[0].resources.namespaces", command: check, reason: "spec.match.any[0].resources.namespaces: it is empty, which counts as absent: it does not limit what the exception exempts"}
"""
