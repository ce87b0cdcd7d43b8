"""Policies that delete, and exceptions, select no more Namespaces and objects than they say."""

from scenario import Scenario, classic, obj

TEMPORARY = {"kinds": ["Namespace"], "namespaceSelector": {"matchLabels": {"temp": "yes"}}}


def cleanup(**spec):
    return obj(
        "kyverno.io/v2",
        "ClusterCleanupPolicy",
        "p",
        spec={"schedule": "0 0 * * *", "match": {"any": [{"resources": TEMPORARY}]}} | spec,
    )


class NamespaceScope(Scenario):
    def setUp(self):
        super().setUp()
        self.write(
            "all.yaml",
            obj("v1", "Namespace", "bank"),
            obj("v1", "Namespace", "preview", metadata={"labels": {"temp": "yes"}}),
            obj("v1", "ConfigMap", "old", metadata={"namespace": "bank"}),
        )

    def test_cleanup_selects_a_namespace_by_its_own_labels(self):
        self.write("policy.yaml", cleanup())
        self.cli(
            "apply policy.yaml -r all.yaml",
            None,
            "would delete Namespace/preview",
            absent="would delete Namespace/bank",
        )

    def test_an_exception_selects_a_namespace_by_its_own_labels(self):
        exception = obj(
            "kyverno.io/v2",
            "PolicyException",
            "e",
            spec={
                "exceptions": [{"policyName": "p", "ruleNames": ["main"]}],
                "match": {"any": [{"resources": TEMPORARY}]},
            },
        )
        self.write("policy.yaml", classic("p", "Namespace", validate={"deny": {}}), exception)
        self.assertEqual(
            self.verdicts("apply policy.yaml -r all.yaml", 1), [("p", "bank", "fail"), ("p", "preview", "skip")]
        )

    def test_cleanup_cannot_read_the_object_of_a_request(self):
        def reading(variable):
            condition = {"key": "{{ " + variable + ".metadata.labels.keep || '' }}", "operator": "Equals", "value": ""}
            self.write("policy.yaml", cleanup(conditions={"all": [condition]}))
            return "apply policy.yaml -r all.yaml"

        self.cli(reading("request.object"), 2, "has no request.object", "target", absent="would delete")
        self.cli(reading("target"), None, "would delete Namespace/preview")

    def test_a_namespaced_policy_never_deletes_its_namespace(self):
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["*"]}
        self.write(
            "policy.yaml",
            obj(
                "policies.kyverno.io/v1",
                "NamespacedDeletingPolicy",
                "p",
                metadata={"namespace": "bank"},
                spec={"schedule": "0 0 * * *", "matchConstraints": {"resourceRules": [rule]}},
            ),
        )
        self.cli(
            "apply policy.yaml -r all.yaml", None, "would delete ConfigMap/bank/old", absent="would delete Namespace"
        )
