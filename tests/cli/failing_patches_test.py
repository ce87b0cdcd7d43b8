"""`check` and `autogen --target native` know which native JSON Patches the target version of Kubernetes cannot apply."""

from patch_samples import COPYING, HARMLESS, LABELS, SUBJECT, native_mutation, spec_of
from scenario import POD_RULES, Scenario, obj

WARNING = "from Kubernetes 1.37 on"


class FailingPatches(Scenario):
    def setUp(self):
        super().setUp()
        self.write("r.yaml", SUBJECT, obj("v1", "Namespace", "shop", metadata={"labels": {"a": "b"}}))
        user = {"userInfo": {"username": "a", "groups": ["b"]}}
        self.write("user.yaml", {"apiVersion": "cli.kyverno.io/v1alpha1", "kind": "UserInfo"} | user)

    def agree(self, path, value, version, fails):
        """The warning and the refusal come exactly if the native policy denies the Pod."""
        flag = f"--kubernetes-version {version}"
        spec = spec_of(path, value)
        self.write("native.yaml", *native_mutation(spec))
        self.cli(f"apply native.yaml -r r.yaml -u user.yaml {flag}", int(fails), "conversion" if fails else "fail: 0")
        self.assertEqual(WARNING in self.cli(f"check native.yaml {flag}", 0), fails, value)
        autogen = {"podControllers": {"controllers": []}, "mutatingAdmissionPolicy": {"enabled": True}}
        self.write("p.yaml", obj("policies.kyverno.io/v1", "MutatingPolicy", "p", spec=spec | {"autogen": autogen}))
        self.cli(f"check p.yaml {flag}", 0, absent=WARNING)
        written = self.cli(f"autogen p.yaml --target native {flag}", int(fails), WARNING if fails else "")
        self.assertEqual("kind: MutatingAdmissionPolicy" in written, not fails, value)

    def test_a_patch_that_copies_fails_from_1_37_on(self):
        for path, value in COPYING:
            self.agree(path, value, "1.37", fails=True)
            self.agree(path, value, "1.36", fails=False)

    def test_a_patch_may_copy_scalars(self):
        for path, value in HARMLESS:
            self.agree(path, value, "1.38", fails=False)

    def test_the_conditions_of_another_policy_are_enough(self):
        policy, binding = native_mutation(spec_of(*COPYING[0]) | {"matchConditions": []})
        self.write("p.yaml", policy, binding)
        self.cli("check p.yaml --strict", 1, WARNING)
        self.write("a.yaml", *native_mutation(spec_of(*HARMLESS[0]), "a"))
        self.cli("apply a.yaml p.yaml -r r.yaml", 1, "type conversion error")

    def test_a_custom_resource_may_be_copied(self):
        rule = POD_RULES["resourceRules"][0] | {"apiGroups": ["example.com"], "resources": ["widgets"]}
        spec = spec_of(LABELS, "object.metadata.labels") | {"matchConstraints": {"resourceRules": [rule]}}
        self.write("p.yaml", *native_mutation(spec))
        self.cli("check p.yaml", 0, absent=WARNING)
