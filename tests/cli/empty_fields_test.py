"""An empty value in any field of a classic policy means to every command what it means to Kyverno."""

import collections
import json

from empty_fields import ANSWERS, OBJECTS, PATTERN, answer, variants
from scenario import Scenario, classic

import yaml

POLICIES = variants()
KYVERNO = dict(line.split("\t") for line in ANSWERS.read_text().splitlines() if not line.startswith("#"))
LABEL = {"patchStrategicMerge": {"metadata": {"labels": {"seen": "yes"}}}}
# Kyverno rejects a policy with one of these. Portcullis has stored such policies, and ignores the field.
IGNORED = ("rules.0.match.all []", "rules.0.validate {}", "foreach.0.foreach {}")


def expected(case):
    body = case.split()[0]
    if case.endswith(IGNORED) and not (
        case.endswith("validate {}") and "validate" in POLICIES[body]["spec"]["rules"][0]
    ):
        return KYVERNO[body]
    if ".validate.assert " in case:  # Kyverno 1.19 ignores it, unlike the recorded version
        return KYVERNO[body]
    if case.endswith("mutate.targets []"):  # the CLI has no cluster to look for targets in
        return KYVERNO[case].replace("Pod:error", "").strip() or "nothing"
    if case == "generate rules.0.celPreconditions []":  # Kyverno 1.19 rejects it, unlike the recorded version
        return "nothing"
    return KYVERNO[case]


class EmptyFields(Scenario):
    def setUp(self):
        super().setUp()
        self.write("objects.yaml", *OBJECTS)

    def valid(self):
        """Writes the policies that `check` accepts to valid.yaml."""
        for policy in POLICIES.values():
            self.write(f"all/{policy['metadata']['name']}.yaml", policy)
        refused = {
            one["file"]
            for one in json.loads(self.cli("check all -o json", 2))["diagnostics"]
            if one["severity"] == "error"
        }
        valid = {
            case: policy for case, policy in POLICIES.items() if f"all/{policy['metadata']['name']}.yaml" not in refused
        }
        self.write("valid.yaml", *valid.values())
        return valid

    def answers(self, file):
        rows = collections.defaultdict(list)
        for row in json.loads(self.cli(f"apply {file} -r objects.yaml -o json --allow-empty", None))["results"]:
            rows[row["policy"].split("-")[0]].append(
                (row["resource"]["kind"], row["result"])
            )  # a conversion may add a suffix
        return collections.defaultdict(lambda: "nothing", {name: answer(own) for name, own in rows.items()})

    def test_results_are_those_of_kyverno(self):
        self.valid()
        answers = self.answers("valid.yaml")
        ours = {case: answers[policy["metadata"]["name"]] for case, policy in POLICIES.items()}
        self.assertEqual({case: (expected(case), own) for case, own in ours.items() if own != expected(case)}, {})

    def test_a_conversion_does_what_its_original_does(self):
        valid = self.valid()
        converted = self.cli("convert valid.yaml --max-objects 1", 1)
        self.write("converted.yaml", converted)
        names = {one["metadata"]["name"] for one in yaml.load_all(converted, yaml.CSafeLoader) if one}
        self.assertGreater(len(names), len(valid) * 0.8)
        before, after = self.answers("valid.yaml"), self.answers("converted.yaml")
        # A rule that cannot be evaluated fails with its message after the conversion.
        changed = {
            case
            for case, policy in valid.items()
            if (name := policy["metadata"]["name"]) in names and before[name].replace("error", "fail") != after[name]
        }
        self.assertEqual(changed, set())

    def test_the_other_commands_agree_on_what_a_rule_is(self):
        valid = self.valid()
        for command in "autogen valid.yaml", "webhooks generate valid.yaml", "migrate check valid.yaml -v":
            self.cli(command, None)
        types = {rule["policy"]: rule["type"] for rule in json.loads(self.cli("migrate check valid.yaml --rules", 0))}
        self.assertEqual(types[valid["merge rules.0.mutate.targets []"]["metadata"]["name"]], "mutateExisting")

    def test_check_warns_of_a_field_that_switches_a_rule_off(self):
        for body in (
            {"mutate": LABEL | {"targets": []}},
            {"mutate": LABEL | {"foreach": []}},
            {"validate": {"foreach": []}},
            {"validate": {"cel": {}}},
            {"validate": {"podSecurity": {}}},
            {"preconditions": {"any": []}, "mutate": LABEL},
        ):
            self.write("p.yaml", classic("p", **body))
            self.cli("check p.yaml", 0, "is empty, which switches the rule off")
            self.cli("convert p.yaml", 1, "this field is empty")
            self.assertNotIn("Pod", self.answers("p.yaml")["p"])

    def test_an_empty_assertion_beside_a_check_is_ignored(self):
        self.write("p.yaml", classic("p", validate={"pattern": PATTERN, "assert": {}}))
        self.cli("check p.yaml", 0, absent="assert")
        self.assertEqual(self.answers("p.yaml")["p"], KYVERNO["pattern"])
