"""What `create chart-values` grants for the reports of native policies."""

import yaml
from scenario import Scenario, native, obj

LABELS = {"reports.kyverno.io/enabled": "true"}


class NativeReportValues(Scenario):
    def rules(self, api_version, kind, labels, *texts):
        policy, binding = native("p", "params.metadata.name != ''")
        policy["metadata"]["labels"] = labels
        policy["spec"]["paramKind"] = {"apiVersion": api_version, "kind": kind}
        self.write("p.yaml", policy, binding)
        version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
        spec = {
            "group": "example.com",
            "scope": "Cluster",
            "names": {"kind": "Team", "plural": "teams"},
            "versions": [version],
        }
        self.write(
            "crd.yaml", obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "teams.example.com", spec=spec)
        )
        self.write("v.yaml", {"controllers": {"reports": {"enabled": True}}})
        values = yaml.safe_load(self.cli("create chart-values p.yaml --crd crd.yaml -f v.yaml", 0, *texts))
        self.assertEqual(list(values), ["controllers"])
        return values["controllers"]["reports"].get("rules", [])

    def test_a_custom_parameter_can_be_read(self):
        wanted = {"apiGroups": ["example.com"], "resources": ["teams"], "verbs": ["get", "list"]}
        self.assertEqual(self.rules("example.com/v1", "Team", LABELS), [wanted])

    def test_a_policy_without_the_label_gets_nothing(self):
        self.assertEqual(self.rules("example.com/v1", "Team", {}), [])

    def test_secrets_are_only_a_comment(self):
        self.assertEqual(self.rules("v1", "Secret", LABELS, "NOT GRANTED", "#   - {apiGroups"), [])
