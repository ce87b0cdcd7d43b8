"""`check` warns of a label selector that can never match its subresource."""

from policy_samples import classic_exception, with_spec
from scenario import Scenario, classic, native, validating

WARNING = "this selector never matches"
LABELLED = {"matchLabels": {"tier": "payments"}}


def having(operator):
    return {"matchExpressions": [{"key": "tier", "operator": operator}]}


def constraints(resource, **selectors):
    rule = {"apiGroups": ["*"], "apiVersions": ["v1"], "operations": ["*"], "resources": [resource]}
    return {"resourceRules": [rule]} | selectors


class SubresourceSelectors(Scenario):
    def warns(self, *documents):
        self.write("p.yaml", *documents)
        return WARNING in self.cli("check p.yaml -o json", 0)

    def test_cel_and_native_policies_and_bindings(self):
        policy, binding = native("p", "false")
        for resource, selectors, expected in (
            *(
                (f"pods/{part}", {"objectSelector": LABELLED}, True)
                for part in ("exec", "attach", "portforward", "proxy", "eviction")
            ),
            ("*/scale", {"objectSelector": having("Exists")}, True),
            ("pods/exec", {"objectSelector": having("DoesNotExist")}, True),
            ("pods/eviction", {"objectSelector": having("DoesNotExist")}, False),
            ("pods/exec", {"objectSelector": {}, "namespaceSelector": LABELLED}, False),
            *(
                (name, {"objectSelector": LABELLED}, False)
                for name in ("pods", "pods/status", "pods/ephemeralcontainers")
            ),
        ):
            selected = constraints(resource, **selectors)
            for documents in (
                [with_spec(validating("p", "false"), matchConstraints=selected)],
                [with_spec(policy, matchConstraints=selected), binding],
                [
                    with_spec(policy, matchConstraints=constraints(resource)),
                    with_spec(binding, matchResources=selectors),
                ],
            ):
                with self.subTest(documents):
                    self.assertEqual(self.warns(*documents), expected)

    def test_classic_policies_and_exceptions(self):
        for kind, selector, expected in (
            ("Pod/exec", LABELLED, True),
            ("apps/v1/Deployment/scale", having("Exists"), True),
            ("Pod/exec", having("DoesNotExist"), False),
            ("Pod/status", LABELLED, False),
        ):
            both = {"resources": {"kinds": [kind], "selector": selector}}
            for blocks in (
                {"match": both},
                {"match": {"any": [both]}},
                {"match": {"all": [both]}},
                {"exclude": {"any": [{"resources": {"selector": selector}}]}},
            ):
                with self.subTest(kind=kind, blocks=blocks):
                    self.assertEqual(self.warns(classic("p", kind, validate={"deny": {}}, **blocks)), expected)
            self.assertEqual(self.warns(classic_exception(match={"any": [both]})), expected)
