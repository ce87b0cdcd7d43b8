"""`check` annotates files for GitHub and GitLab, and GitLab's Code Quality report has every finding once."""

import json
import re

from scenario import PINNED, Scenario, pod, validating

UNUSED = validating("unused", "true")
UNUSED["spec"]["variables"] = [{"name": "spare", "expression": "1"}]
MISSPELLED = validating("misspelled", "true")
MISSPELLED["spec"]["failurePolcy"] = "Fail"


class Check(Scenario):
    def setUp(self):
        super().setUp()
        self.write("policies/broken.yaml", validating("broken", "1 +\n::error::x"))
        self.write("policies/misspelled.yaml", MISSPELLED)
        self.write("policies/unused.yaml", UNUSED)
        self.write("policies/unparsable.yaml", "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nspec: {rules: [\n")
        self.places = sorted(
            (row["file"], row["line"], row["severity"])
            for row in json.loads(self.cli("check policies -o json", 2))["diagnostics"]
        )
        self.assertEqual(
            {file for file, _, _ in self.places},
            {f"policies/{name}.yaml" for name in ("broken", "misspelled", "unused", "unparsable")},
        )

    def test_sarif(self):
        run = json.loads(self.cli("check policies -o sarif", 2, absent="payload"))["runs"][0]
        places = [(result["locations"][0]["physicalLocation"], result["level"]) for result in run["results"]]
        self.assertEqual(
            sorted((at["artifactLocation"]["uri"], at["region"]["startLine"], level) for at, level in places),
            self.places,
        )
        rules = run["tool"]["driver"]["rules"]
        self.assertEqual(
            [rules[result["ruleIndex"]]["id"] for result in run["results"]],
            [result["ruleId"] for result in run["results"]],
        )
        levels = {rule["id"]: rule["defaultConfiguration"]["level"] for rule in rules}
        self.assertEqual((levels["check/likely-mistake"], levels["check/syntax"]), ("warning", "error"))
        self.assertIn("check/unknown-field", levels)
        self.assertTrue(run["invocations"][0]["executionSuccessful"])

    def test_github(self):
        text = self.cli("check policies -o github", 2, absent="payload")
        commands = re.findall(r"^::(\w+) file=([^,]+),line=(\d+)", text, re.M)
        self.assertEqual(sorted((file, int(line), level) for level, file, line in commands), self.places)
        self.assertEqual(len(text.splitlines()), len(commands) + 1)
        self.assertEqual(text.splitlines()[-1], self.cli("check policies", 2).splitlines()[-1])

    def test_gitlab(self):
        issues = json.loads(self.cli("check policies -o gitlab", 2))
        levels = {"major": "error", "minor": "warning"}
        self.assertEqual(
            sorted((i["location"]["path"], i["location"]["lines"]["begin"], levels[i["severity"]]) for i in issues),
            self.places,
        )

    def test_a_missing_file_is_not_silent(self):
        for form in ("sarif", "github", "gitlab"):
            self.cli(f"check absent.yaml -o {form}", 2, "no such file")
        self.assertFalse(
            json.loads(self.cli("check absent.yaml -o sarif", 2))["runs"][0]["invocations"][0]["executionSuccessful"]
        )


class CodeQuality(Scenario):
    def issues(self, status=1):
        self.cli("apply policy.yaml -r apps --validate strict -o gitlab=apps/report.json", status)
        return json.loads(self.read("apps/report.json"))

    def test_fingerprints_are_unique_and_survive_moved_lines(self):
        self.write("policy.yaml", PINNED)
        self.write("apps/a.yaml", pod(image="app:latest"))
        self.write("apps/b.yaml", pod(image="app:latest"), pod(image="app:latest"), pod("Upper"))
        before = self.issues()
        self.assertEqual(len({issue["fingerprint"] for issue in before}), len(before))
        self.assertEqual(
            [issue["check_name"] for issue in before if issue["check_name"] != "input"],
            ["pinned/main"] * 3 + ["api-validation/invalid-value"],
        )
        self.assertEqual(
            (before[0]["severity"], before[0]["location"]), ("major", {"path": "apps/a.yaml", "lines": {"begin": 8}})
        )
        self.write("apps/a.yaml", "# A comment\n" + self.read("apps/a.yaml"))
        after = self.issues()
        self.assertEqual([issue["fingerprint"] for issue in after], [issue["fingerprint"] for issue in before])
        self.assertEqual(after[0]["location"]["lines"]["begin"], 9)

    def test_no_findings(self):
        self.write("policy.yaml", PINNED)
        self.write("apps/a.yaml", pod())
        self.assertEqual([self.issues(0), self.issues(0)], [[], []])

    def test_audit_findings_are_minor(self):
        self.write("policy.yaml", PINNED | {"spec": PINNED["spec"] | {"validationFailureAction": "Audit"}})
        self.write("apps/a.yaml", pod(image="app:latest"))
        self.assertEqual([issue["severity"] for issue in self.issues()], ["minor"])
