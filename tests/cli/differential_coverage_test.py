"""The differential test knows what it leaves out: each input is drawn, or is listed in tests/e2e/admission/parity/not_drawn.yaml."""

import json
import os
import pathlib

from admission.parity import coverage
from policy_samples import TABLE
from scenario import ROOT, Scenario, obj

import yaml

ENTRIES = yaml.safe_load((ROOT / "tests/e2e/admission/parity/not_drawn.yaml").read_text())
CRDS = pathlib.Path(os.environ.get("PORTCULLIS_KYVERNO_CRDS", ROOT / "deploy/chart/policy-crds"))


class Coverage(Scenario):
    def test_each_input_is_either_drawn_or_listed(self):
        not_drawn = (coverage.crd_fields(CRDS) | coverage.config_keys() | coverage.request_fields()) - coverage.drawn()
        listed = {
            f"{parent}.{name}"
            for entry in ENTRIES
            for parent, names in entry.get("fields", {}).items()
            for name in names
        }
        recorded = {field for entry in ENTRIES if "data" in entry for field in coverage.fields_in(ROOT / entry["data"])}
        self.assertEqual(sorted(not_drawn - listed - recorded), [], "draw these, or list them with a test or a reason")
        self.assertEqual(sorted(listed - not_drawn), [], "these are drawn, or do not exist: remove them from the list")

    def test_each_entry_has_a_test_or_a_reason(self):
        for entry in ENTRIES:
            if "data" in entry:
                self.assertEqual(list(entry), ["data"], "its fields are computed")
            elif "test" in entry:
                self.assertTrue((ROOT / entry["test"]).exists(), entry)
                self.assertNotRegex(entry["test"], "^tests/data/", "write `data`")
            elif "row" in entry:
                self.assertIn(entry["row"], TABLE)
            else:
                self.assertTrue(entry.get("reason") or entry.get("untested"), entry)

    def test_a_directory_covers_only_what_its_policies_set(self):
        policy = obj("kyverno.io/v1", "Policy", "p", spec={"background": False})
        other = obj("example.com/v1", "Policy", "p", spec={"admission": False})
        self.write("cases.jsonl", json.dumps({"documents": [policy, other]}) + "\n")
        self.assertEqual(coverage.fields_in(self.root), {"ClusterPolicy.background"})

    def test_a_new_field_of_a_crd_is_an_input(self):
        spec = {"properties": {"rules": {"items": {"properties": {"novel": {"type": "string"}}}}}}
        versions = [{"schema": {"openAPIV3Schema": {"properties": {"spec": spec}}}}]
        definition = {"group": "kyverno.io", "names": {"kind": "Policy"}, "versions": versions}
        self.write("crd.yaml", obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "policies", spec=definition))
        self.assertEqual(coverage.crd_fields(self.root), {"ClusterPolicy.rules", "ClusterPolicy.rules.novel"})
