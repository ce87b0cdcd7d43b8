"""Every command reads a policy's mode alike, and `check` warns alike however CEL spells the read of a member."""

from scenario import POD_RULES, Scenario, obj, pod, validating

SPELLINGS = ["{}.{}", "{}.?{}.orValue([])", "{}['{}']", "{}[?'{}'].orValue([])"]
SIGNER = {"name": "a", "cosign": {"keyless": {"identities": [{"issuer": "https://issuer.example", "subject": "ci"}]}}}


def with_mode(policy, mode):
    policy["spec"]["evaluation"] = {"mode": mode}
    return policy


class Modes(Scenario):
    def test_a_policy_with_an_unknown_mode_is_checked_as_it_is_enforced(self):
        self.write("pod.yaml", pod(hostPID=True))
        for mode in "Kubernetes", "kubernetes", "json":
            self.write("right.yaml", with_mode(validating("p", "!object.spec.?hostPID.orValue(false)"), mode))
            self.write("wrong.yaml", with_mode(validating("p", "!object.spec.?hostPid.orValue(false)"), mode))
            self.cli("apply right.yaml -r pod.yaml", 1)
            self.cli("check right.yaml --strict", 0)
            self.cli("check wrong.yaml --strict", 1, "undefined field 'hostPid'")
            self.cli("autogen right.yaml --target native", 0, "kind: ValidatingAdmissionPolicy")

    def test_the_fields_of_a_json_payload_are_not_checked(self):
        self.write("policy.yaml", with_mode(validating("p", "!object.spec.?hostPid.orValue(false)"), "JSON"))
        self.cli("check policy.yaml", 0, absent="undefined field")

    def test_a_mutating_policy_ignores_a_mode_that_only_validations_have(self):
        patch = "[JSONPatch{op: 'add', path: '/spec/hostPID', value: object.spec.?hostPid.orValue(false)}]"
        spec = {
            "matchConstraints": POD_RULES,
            "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": patch}}],
        }
        self.write("policy.yaml", with_mode(obj("policies.kyverno.io/v1", "MutatingPolicy", "p", spec=spec), "HTTP"))
        self.cli("check policy.yaml --strict", 1, "undefined field 'hostPid'")


class Members(Scenario):
    def test_debug_containers_are_warned_of_in_each_spelling(self):
        for spelling in SPELLINGS:
            images = spelling.format("images", "ephemeralContainers")
            spec = {
                "matchConstraints": {"resourceRules": [POD_RULES["resourceRules"][0] | {"operations": ["CREATE"]}]},
                "attestors": [SIGNER],
                "matchImageReferences": [{"glob": "*"}],
                "validations": [{"expression": images + ".all(i, verifyImageSignatures(i, [attestors.a]) > 0)"}],
            }
            self.write("policy.yaml", obj("policies.kyverno.io/v1", "ImageValidatingPolicy", "p", spec=spec))
            self.cli("check policy.yaml", 0, "kubectl debug")

    def test_only_an_unread_list_of_an_exception_is_warned_of(self):
        spec = {"policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}], "images": ["a:1"], "allowedValues": ["a"]}
        exception = obj("policies.kyverno.io/v1", "PolicyException", "e", metadata={"namespace": "ops"}, spec=spec)
        for spelling in SPELLINGS[:2]:  # `exceptions` is an object, which has no index
            values = "'a' in " + spelling.format("exceptions", "allowedValues")
            self.write("both.yaml", validating("p", "'a:1' in exceptions.allowedImages && " + values), exception)
            self.cli("check both.yaml", 0, absent="does not read")
            self.write("one.yaml", validating("p", values), exception)
            self.cli("check one.yaml", 0, "does not read exceptions.allowedImages")
