"""A nested `request` in a Values file means the same as its dotted keys."""

from policy_samples import with_spec
from scenario import POD_RULES, Scenario, classic, obj, pod, validating

APPLY = "apply policy.yaml -r pod.yaml -f values.yaml"


class NestedValues(Scenario):
    def setUp(self):
        super().setUp()
        self.write("pod.yaml", pod())

    def values(self, **fields):
        self.write("values.yaml", obj("cli.kyverno.io/v1alpha1", "Values", "v", **fields))

    def test_the_operation(self):
        rules = {"resourceRules": [POD_RULES["resourceRules"][0] | {"operations": ["*"]}]}
        self.write("policy.yaml", with_spec(validating("p", "request.operation == 'UPDATE'"), matchConstraints=rules))
        for given, status in (
            ({"request": {"operation": "UPDATE"}}, 0),
            ({"request": {"operation": "UPDATE"}, "request.operation": "CREATE"}, 0),
            ({"request": {"operation": None}, "request.operation": "UPDATE"}, 0),
            ({"request": {"operation": "CREATE"}}, 1),
            ({"request": {"operation": "PATCH"}}, 2),
        ):
            self.values(globalValues=given)
            self.cli(APPLY, status)
        self.values(
            policies=[{"name": "p", "resources": [{"name": "web", "values": {"request": {"operation": "UPDATE"}}}]}]
        )
        self.cli(APPLY, 0)
        self.values(globalValues={"request": {"operatoin": "UPDATE"}})
        self.cli(APPLY, 1, 'did you mean "request.operation"?')

    def test_the_rest_of_the_request_stays(self):
        message = (
            '{{ request.operation }} {{ request.object.metadata.name }} {{ request.object.metadata.labels."a.b/c" }}'
        )
        self.write("policy.yaml", classic("p", validate={"message": message, "deny": {}}))
        self.values(globalValues={"request": {"object": {"metadata": {"labels": {"a.b/c": "given"}}}}})
        self.cli(APPLY, 1, "CREATE web given")

    def test_a_converted_test_keeps_the_operation(self):
        condition = {"key": "{{ request.operation }}", "operator": "Equals", "value": "DELETE"}
        policy = classic("p", validate={"message": "no", "deny": {"conditions": {"all": [condition]}}})
        self.write("in/policy.yaml", policy)
        self.write("in/pod.yaml", pod())
        result = {"policy": "p", "rule": "main", "kind": "Pod", "resources": ["web"], "result": "fail"}
        fields = {"policies": ["policy.yaml"], "resources": ["pod.yaml"], "results": [result]}
        values = {"globalValues": {"request": {"operation": "DELETE"}}}
        self.write("in/kyverno-test.yaml", obj("cli.kyverno.io/v1alpha1", "Test", "t", values=values, **fields))
        self.cli("test in", 0)
        self.cli("convert in -o out", 0)
        self.assertIn("DELETE", self.read("out/kyverno-test.yaml"))
        self.cli("test out", 0, "1 tests passed")
