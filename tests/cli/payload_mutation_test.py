"""A MutatingPolicy in JSON mode mutates payloads, before they are validated."""

import yaml
from policy_samples import LABEL, cel_exception, mutating, with_spec
from scenario import POD_RULES, Scenario, obj, pod, validating

JSON = {"evaluation": {"mode": "JSON"}, "matchConstraints": None}
LARGE = 9007199254740993


def patching(name, *patches, **spec):
    mutations = [{"patchType": "JSONPatch", "jsonPatch": {"expression": f"[JSONPatch{{{one}}}]"}} for one in patches]
    return mutating(name, "JSONPatch", **(JSON | {"mutations": mutations} | spec))


REGION = patching("a", "op: 'add', path: '/region', value: 'west'")


class Payloads(Scenario):
    def setUp(self):
        super().setUp()
        self.write("plan.json", f'{{"id": {LARGE}, "n": 1}}')

    def mutated(self, *documents, status=0):
        """Returns the payload after the policies, and their results."""
        self.write("p.yaml", *documents)
        output = self.root / "out/plan-mutated.yaml"
        output.unlink(missing_ok=True)
        results = [(policy, result) for policy, _, result in self.verdicts("apply p.yaml --json plan.json", status)]
        self.cli("apply p.yaml --json plan.json -o out/", status)
        return output.exists() and yaml.safe_load(output.read_text()), results

    def test_validations_see_the_mutated_payload(self):
        validates = with_spec(validating("v", "object.?region.orValue('') == 'west' && object.id % 2 == 1"), **JSON)
        self.assertEqual(self.mutated(validates, status=1), (False, [("v", "fail")]))
        self.assertEqual(
            self.mutated(validates, REGION), ({"id": LARGE, "n": 1, "region": "west"}, [("a", "pass"), ("v", "pass")])
        )

    def test_policies_run_in_the_order_of_their_names(self):
        later = patching("b", "op: 'add', path: '/zone', value: object.region + '-1'")
        self.assertEqual(self.mutated(later, REGION)[0]["zone"], "west-1")

    def test_a_variable_sees_earlier_mutations(self):
        step = "op: 'replace', path: '/n', value: variables.next"
        policy = patching("a", step, step, variables=[{"name": "next", "expression": "object.n + 1"}])
        self.assertEqual(self.mutated(policy)[0]["n"], 3)

    def test_a_policy_changes_everything_or_nothing(self):
        first = "op: 'add', path: '/x', value: 1"
        for second, result, status in (
            ("op: 'test', path: '/n', value: 2", "skip", 0),
            ("op: 'remove', path: '/missing'", "error", 1),
            ("op: 'replace', path: '', value: [1]", "error", 1),
        ):
            self.assertEqual(self.mutated(patching("a", first, second), status=status), (False, [("a", result)]))

    def test_conditions_and_exceptions_spare_a_payload(self):
        exception = with_spec(cel_exception("object.n == 1"), policyRefs=[{"name": "a", "kind": "MutatingPolicy"}])
        unmatched = with_spec(REGION, matchConditions=[{"name": "c", "expression": "object.n == 2"}])
        for documents in [REGION, exception | {"spec": exception["spec"] | {"evaluationMode": "JSON"}}], [unmatched]:
            self.assertEqual(self.mutated(*documents), (False, [("a", "skip")]))

    def test_only_its_resource_rules_let_a_policy_change_manifests(self):
        self.write("pod.yaml", pod())
        marks = patching("a", "op: 'add', path: '/spec/hostPID', value: true")
        self.write("p.yaml", marks, validating("v", "!has(object.spec.hostPID)"))
        self.assertEqual(self.verdicts("apply p.yaml -r pod.yaml", 0), [("v", "web", "pass")])
        self.write("p.yaml", with_spec(marks, matchConstraints=POD_RULES))
        self.cli("apply p.yaml -r pod.yaml", 0, "+ spec.hostPID")
        self.assertEqual(self.mutated(with_spec(REGION, matchConstraints=POD_RULES))[0]["region"], "west")

    def test_what_needs_a_kubernetes_object_is_refused(self):
        self.write("p.yaml", mutating("a", "Object{}", **JSON))
        self.cli("check p.yaml", 2, "p.yaml:", "spec.mutations[0].patchType", "JSONPatch")
        self.write("p.yaml", with_spec(REGION, targetMatchConstraints=POD_RULES))
        self.cli("check p.yaml", 2, "a payload has no targets")
        self.write("p.yaml", mutating("a", LABEL))
        self.cli("apply p.yaml --json plan.json", 3, "no policy reads this payload")

    def test_the_payload_file_is_never_changed(self):
        before = self.read("plan.json")
        self.write("p.yaml", REGION)
        self.cli("apply p.yaml --json plan.json --fix", 2)
        self.cli("apply p.yaml --json plan.json -o plan.json", 2)
        self.assertEqual(self.read("plan.json"), before)

    def test_a_test_compares_the_payload_after_each_policy(self):
        self.write("p.yaml", REGION, patching("b", "op: 'remove', path: '/n'"))
        result = {"policy": "a", "resources": ["plan.json"], "patchedResources": "wanted.json", "result": "pass"}
        self.write(
            "kyverno-test.yaml",
            obj(
                "cli.kyverno.io/v1alpha1",
                "Test",
                "t",
                policies=["p.yaml"],
                jsonPayloads=["plan.json"],
                results=[result],
            ),
        )
        for number, status in (LARGE, 0), (LARGE - 1, 1):
            self.write("wanted.json", f'{{"id": {number}, "n": 1, "region": "west"}}')
            self.cli("test . --strict", status)
