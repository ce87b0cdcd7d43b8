"""The promises about exceptions hold for every kind of policy, cluster-wide and namespaced (docs/exceptions.md)."""

import json
import shlex
import subprocess

from exception_scope_test import (
    CONDITIONS,
    NOW,
    PODS,
    TARGET,
    WRITERS,
    cel_exception,
    cel_policy,
    classic_exception,
    classic_policy,
)
from policy_samples import CEL, with_spec
from scenario import BINARY, Scenario, deployment, obj, validating

CEL_FORMS = ("validating", "images", "mutating", "existing", "generating", "deleting")
CLASSIC_FORMS = ("validate", "cel", "verify", "mutate", "targets", "generate", "cleanup")
VALIDATIONS = {"validating", "validate", "cel"}
CHECKS = VALIDATIONS | {"images", "verify"}
SELF_SERVICE = "--exception-namespace ops --self-service-exceptions"
OPT_IN = {"portcullis/self-service-exceptions": "true"}
CONTAINERS = {"portcullis/containers": "mesh.example/proxy", "portcullis/namespaces": "default"}


def with_metadata(document, **metadata):
    return document | {"metadata": document["metadata"] | metadata}


def namespaced(policy):
    kind = policy["kind"]
    kind = kind.removeprefix("Cluster") if kind.startswith("Cluster") else "Namespaced" + kind
    # A namespaced policy generates only into its own namespace, so it names none.
    policy = json.loads(json.dumps(policy).replace("generator.Apply('default', ", "generator.Apply("))
    return with_metadata(policy | {"kind": kind}, namespace="default")


CLUSTER_WIDE = [(form, cel_policy(form, "p", False)) for form in CEL_FORMS]
CLUSTER_WIDE += [(form, classic_policy(form, "p")) for form in CLASSIC_FORMS]
POLICIES = CLUSTER_WIDE + [(form, namespaced(policy)) for form, policy in CLUSTER_WIDE]


def exception_for(policy, condition="true", prefix="", **spec):
    """Returns an exception whose condition is `true` or `false`, ends in an `error`, or is `invalid`."""
    if policy["apiVersion"] == CEL:
        return cel_exception(prefix + "p", kind=policy["kind"], condition=CONDITIONS.get(condition, "1 +"), **spec)
    key = {"true": "a", "false": "b", "error": "{{ request.object.metadata.labels.app }}"}.get(condition)
    conditions = {"all": [{"key": key, "operator": "Equals", "value": "a"}]} if key else 1
    name = "default/p" if "namespace" in policy["metadata"] else "p"
    return classic_exception(prefix + name, conditions=conditions, **spec)


class EveryKind(Scenario):
    def setUp(self):
        super().setUp()
        self.write("bad.yaml", PODS[0])
        self.write("target.yaml", TARGET)

    def outcome(self, *documents, flags=""):
        """Returns whether the policy `applies` to the Pod, is `stopped`, or finds it `exempt`."""
        self.write("p.yaml", *documents)
        command = f"apply p.yaml -r bad.yaml --target-resource target.yaml --now {NOW} --show-passes -o json {flags}"
        # An invalid exception gives the status 2, and the policy is still evaluated.
        done = subprocess.run([BINARY, *shlex.split(command)], cwd=self.root, capture_output=True, check=False)
        rows = [row for row in json.loads(done.stdout)["results"] if row["resource"]["name"] == "bad"]
        (result,) = {row["result"] for row in rows}
        if result == "error":
            self.assertIn("stopped by PolicyException", rows[0]["message"])
        if result == "pass":
            self.assertNotIn("Validating", documents[0]["kind"])
        return {"pass": "applies", "fail": "applies", "skip": "exempt", "error": "stopped"}[result]

    def each(self, forms):
        return [(form, policy) for form, policy in POLICIES if form in forms]

    def test_a_faulty_exception_stops_only_what_writes(self):
        for form, policy in POLICIES:
            with self.subTest(form=form, kind=policy["kind"]):
                self.assertEqual(self.outcome(policy), "applies")
                for fault in ("error", "invalid"):
                    wanted = "stopped" if form in WRITERS else "applies"
                    self.assertEqual(self.outcome(policy, exception_for(policy, fault)), wanted, fault)

    def test_all_conditions_and_validations_must_hold(self):
        for form, policy in self.each(CEL_FORMS):
            with self.subTest(form=form, kind=policy["kind"]):
                for values, wanted in (("true true", "exempt"), ("true false", "applies"), ("false true", "applies")):
                    pair = [{"name": f"c{i}", "expression": CONDITIONS[one]} for i, one in enumerate(values.split())]
                    self.assertEqual(self.outcome(policy, exception_for(policy, matchConditions=pair)), wanted)
                checks = [{"expression": CONDITIONS[one]} for one in ("true", "false")]
                wanted = "stopped" if form in WRITERS else "applies"
                self.assertEqual(self.outcome(policy, exception_for(policy, validations=checks)), wanted)

    def test_an_empty_list_is_the_same_as_none(self):
        for form, policy in POLICIES:
            with self.subTest(form=form, kind=policy["kind"]):
                if form in CEL_FORMS:
                    emptied = exception_for(policy, images=[], allowedValues=[], validations=[], matchConditions=[])
                else:
                    emptied = exception_for(policy, resources={"kinds": ["Pod"], "names": [], "namespaces": []})
                    emptied = with_spec(emptied, podSecurity=[])
                self.assertEqual(self.outcome(policy, emptied), "stopped" if form == "cleanup" else "exempt")

    def test_only_a_trusted_exception_has_an_effect(self):
        for form, policy in POLICIES:
            with self.subTest(form=form, kind=policy["kind"]):
                exception = exception_for(policy)
                for trusted in ("x", "'*'"):
                    self.assertNotEqual(
                        self.outcome(policy, exception, flags=f"--exception-namespace {trusted}"), "applies"
                    )
                for trusted in ("xy", "default", "''"):
                    self.assertEqual(
                        self.outcome(policy, exception, flags=f"--exception-namespace {trusted}"),
                        "stopped" if (form, trusted) == ("deleting", "''") else "applies",
                    )

    def test_a_manifest_cannot_exempt_itself(self):
        for form, policy in self.each(CHECKS):
            with self.subTest(form=form, kind=policy["kind"]):
                self.write("bad.yaml", exception_for(policy), PODS[0])
                self.assertEqual(self.outcome(policy), "applies")

    def test_the_ttl_label_ends_only_exemptions_from_checks(self):
        for form, policy in POLICIES:
            with self.subTest(form=form, kind=policy["kind"]):
                ended = with_metadata(exception_for(policy), labels={"cleanup.kyverno.io/ttl": "2029-12-31"})
                wanted = "applies" if form in CHECKS else "stopped" if form == "cleanup" else "exempt"
                self.assertEqual(self.outcome(policy, ended), wanted)

    def test_self_service_exempts_only_its_namespace_from_validations_that_allow_it(self):
        for form, policy in POLICIES:
            with self.subTest(form=form, kind=policy["kind"]):
                allowing, exception = with_metadata(policy, annotations=OPT_IN), exception_for(policy)
                own = with_metadata(exception, namespace="default")
                otherwise = "stopped" if form == "deleting" else "applies"
                wanted = "exempt" if form in VALIDATIONS else otherwise
                self.assertEqual(self.outcome(allowing, own, flags=SELF_SERVICE), wanted)
                self.assertEqual(self.outcome(allowing, exception, flags=SELF_SERVICE), "applies")
                self.assertEqual(self.outcome(policy, own, flags=SELF_SERVICE), otherwise)

    def test_self_service_cannot_read_the_roles_of_the_requester(self):
        self.write("user.yaml", obj("cli.kyverno.io/v1alpha1", "UserInfo", "u", clusterRoles=["admin"]))
        flags = SELF_SERVICE + " -u user.yaml"
        for _, policy in self.each(["validate"]):
            allowing, exception = with_metadata(policy, annotations=OPT_IN), exception_for(policy, background=False)
            is_admin = {"key": "{{ request.clusterRoles }}", "operator": "AnyIn", "value": ["admin"]}
            for spec in (
                {"conditions": {"all": [is_admin]}},
                {"match": {"any": [{"resources": {"kinds": ["Pod"]}, "clusterRoles": ["admin"]}]}},
            ):
                for namespace, wanted in (("ops", "exempt"), ("default", "applies")):
                    guess = with_metadata(with_spec(exception, **spec), namespace=namespace)
                    self.assertEqual(self.outcome(allowing, guess, flags=flags), wanted, spec)

    def test_self_service_makes_a_new_image_count_as_a_creation(self):
        self.write("new.yaml", self.read("bad.yaml").replace("other:1", "other:2"))
        update = "apply p.yaml -r new.yaml --operation UPDATE --old bad.yaml --allow-empty"
        for form, policy in self.each(VALIDATIONS):
            with self.subTest(form=form, kind=policy["kind"]):
                if form != "validating":
                    creations = {"any": [{"resources": {"kinds": ["Pod"], "operations": ["CREATE"]}}]}
                    policy = with_spec(policy, rules=[policy["spec"]["rules"][0] | {"match": creations}])
                for annotations, status in (({}, 0), (OPT_IN, 1)):
                    self.write("p.yaml", with_metadata(policy, annotations=annotations))
                    self.cli(update, status)

    def test_self_service_and_containers_stop_only_deletions(self):
        for form, policy in self.each(WRITERS):
            for condition in ("true", "error", "invalid"):
                with self.subTest(form=form, kind=policy["kind"], condition=condition):
                    own = with_metadata(exception_for(policy, condition), namespace="default")
                    allowing = with_metadata(policy, annotations=OPT_IN)
                    wanted = "stopped" if form == "deleting" else "applies"
                    self.assertEqual(self.outcome(allowing, own, flags=SELF_SERVICE), wanted)
                    narrow = with_metadata(exception_for(policy, condition, "containers:"), annotations=CONTAINERS)
                    self.assertEqual(self.outcome(policy, narrow), "applies")

    def test_a_classic_exception_stops_a_cel_policy_for_all_objects(self):
        old = classic_exception("p", resources={"kinds": ["Service"]})
        for form, policy in self.each(WRITERS & set(CEL_FORMS)):
            with self.subTest(form=form, kind=policy["kind"]):
                self.assertEqual(self.outcome(policy, old), "stopped")
                successor = exception_for(policy, "false")
                self.assertEqual(self.outcome(policy, old, with_metadata(successor, name="other")), "stopped")
                self.assertEqual(self.outcome(policy, old, successor), "applies")

    def test_the_wrong_kind(self):
        for form, policy in self.each(CEL_FORMS):
            kind = policy["kind"]
            twin = kind.removeprefix("Namespaced") if "namespace" in policy["metadata"] else "Namespaced" + kind
            other = "ImageValidatingPolicy" if form == "validating" else "ValidatingPolicy"
            with self.subTest(form=form, kind=kind):
                for near in (twin, kind[:-1]):
                    wanted = "stopped" if form in WRITERS else "applies"
                    self.assertEqual(self.outcome(policy, cel_exception("p", kind=near)), wanted, near)
                wanted = "stopped" if form == "deleting" else "applies"
                self.assertEqual(self.outcome(policy, cel_exception("p", kind=other)), wanted)


class Controllers(Scenario):
    def test_an_exception_for_deployments_does_not_exempt_their_pods(self):
        single = "object.kind == 'Deployment' && object.spec.replicas == 1"
        self.write("p.yaml", validating("p", "false"), cel_exception("p", condition=single))
        self.write("r.yaml", deployment("one", replicas=1), deployment("two", replicas=2), PODS[0])
        self.assertEqual(
            self.verdicts("apply p.yaml -r r.yaml", 1),
            [("p", "bad", "fail"), ("p", "one", "skip"), ("p", "two", "fail")],
        )
