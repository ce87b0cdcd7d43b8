"""Which action holds when both a classic policy and its rule set one, also after `convert`."""

import json

from policy_samples import with_spec
from registries import review_of
from scenario import Scenario, classic, obj, pod

CHECK = {"failureAction": "Enforce", "pattern": {"metadata": {"labels": {"team": "?*"}}}}
PODS = [pod() | {"metadata": {"name": name, "namespace": name}} for name in ("dev", "prod")]


def override(action, namespace):
    return [{"action": action, "namespaces": [namespace]}]


class Overrides(Scenario):
    def denied_by(self, file, objects):
        def denies(item):
            review = json.loads(review_of(item))
            review["request"]["namespace"] = item["metadata"].get("namespace", "")
            return not json.loads(self.cli(f"review {file} --request -", None, stdin=json.dumps(review)))["response"][
                "allowed"
            ]

        return [item["metadata"]["name"] for item in objects if denies(item)]

    def assert_denies(self, policy, overrides, names, objects=PODS):
        self.write("p.yaml", with_spec(policy, validationFailureActionOverrides=overrides))
        self.assertEqual(self.denied_by("p.yaml", objects), names)
        if "validate" in policy["spec"]["rules"][0]:
            self.write("cel.yaml", self.cli("convert p.yaml", 0))
            self.assertEqual(self.denied_by("cel.yaml", objects), names)

    def test_an_audit_override_relaxes_a_validation(self):
        self.assert_denies(classic("p", validate=CHECK), override("Audit", "dev"), ["prod"])

    def test_the_first_override_decides(self):
        self.assert_denies(classic("p", validate=CHECK), override("Enforce", "dev") + [{"action": "Audit"}], ["dev"])

    def test_an_enforce_override_does_not_tighten_it(self):
        self.assert_denies(classic("p", validate=CHECK | {"failureAction": "Audit"}), override("Enforce", "dev"), [])

    def test_a_rule_with_its_own_overrides_is_not_relaxed(self):
        policy = classic("p", validate=CHECK | {"failureActionOverrides": override("Audit", "prod")})
        self.assert_denies(policy, override("Audit", "dev"), ["dev"])

    def test_a_cluster_scoped_object_is_not_relaxed(self):
        for kind in ("Node", "Namespace"):
            self.assert_denies(
                classic("p", kind, validate=CHECK), override("Audit", "*"), ["dev"], [obj("v1", kind, "dev")]
            )

    def test_an_image_rule_keeps_its_own_action(self):
        entry = {"imageReferences": ["*"], "mutateDigest": False, "required": False}
        self.assert_denies(classic("p", verifyImages=[entry]), override("Audit", "dev"), ["prod"])
        self.assert_denies(
            classic("p", verifyImages=[entry | {"failureAction": "Enforce"}]), override("Audit", "dev"), ["dev", "prod"]
        )
