"""A report replaces earlier reports, and never a user's YAML or JSON."""

from scenario import PINNED, Scenario, classic, obj, pod

DATA = {
    "chart/values.yaml": "replicas: 3\n",
    "chart/commented.yml": "# replicas: 3\n",
    "chart/templates/all.yaml": '{{ include "all" . }}\n',
    "overlay/patch.yaml": "- {op: add, path: /data, value: {}}\n",
    "overlay/Kustomization": "resources: [map.yaml]\n",
    "broken.YAML": "a: [\n",
    "package.json": '{"name": "shop"}',
    "mixed.yaml": "apiVersion: openreports.io/v1alpha1\nkind: Report\nmetadata: {name: a}\n---\nreplicas: 3\n",
}


class ReportFiles(Scenario):
    def setUp(self):
        super().setUp()
        self.write("app/pod.yaml", pod())

    def test_data_outside_the_inputs_is_kept(self):
        for name, text in DATA.items():
            self.write(name, text)
            self.cli(
                f"validate app -o yaml={name}", 2, f"{name}: error: the file contains something other than a report"
            )
            self.assertEqual(self.read(name), text)

    def test_data_behind_a_link_is_kept(self):
        self.write("values.yaml", "replicas: 3\n")
        (self.root / "link").symlink_to("values.yaml")
        self.cli("validate app -o json=link", 2, "was not overwritten")
        self.assertEqual(self.read("values.yaml"), "replicas: 3\n")

    def test_an_empty_file_and_a_report_are_replaced(self):
        self.write("out.json", "\n")
        for command, status in (
            ("validate app", 0),
            ("apply -r app --pss restricted", 1),
            ("apply -r app --pss restricted -v", 1),
        ):
            for form in ("json", "yaml", "report", "sarif", "gitlab", "json"):
                self.cli(f"{command} -o {form}=out.json", status)

    def test_text_is_renewed(self):
        for _ in range(2):
            self.cli("validate app -o text=out.txt", 0)


class ReportsOfTestAndCheck(Scenario):
    def setUp(self):
        super().setUp()
        result = {"policy": "pinned", "rule": "main", "kind": "Pod", "resources": ["web"], "result": "fail"}
        fields = {"policies": ["policy.yaml"], "resources": ["pod.yaml"], "results": [result]}
        self.write("policy.yaml", PINNED)
        self.write("wrong.yaml", classic("wrong", validate={"patern": {}}))
        self.write("pod.yaml", pod())
        self.write("kyverno-test.yaml", obj("cli.kyverno.io/v1alpha1", "Test", "t", **fields))

    def test_a_file_gets_what_standard_output_would(self):
        for command, status, forms in (
            ("test .", 1, ("table", "json", "yaml", "markdown", "junit")),
            ("check wrong.yaml", 2, ("text", "json", "yaml", "sarif", "github", "gitlab")),
        ):
            usual = self.cli(command, status)
            for _ in range(2):  # the second run replaces the reports
                files = "".join(f" -o {form}=out.{form}" for form in forms)
                self.assertEqual(self.cli(command + files, status, absent="overwritten"), usual)
            for form in forms:
                self.assertEqual(self.read("out." + form), self.cli(f"{command} -o {form}", status))

    def test_a_report_among_the_inputs_does_not_fail_the_next_run(self):
        self.write("policies/policy.yaml", PINNED)
        for _ in range(2):
            self.cli("check policies --strict -o json=policies/out.json", 0)

    def test_a_report_that_is_not_written_fails_the_run(self):
        before = self.read("policy.yaml")
        for command in "test .", "check policy.yaml":
            self.cli(command + " -o yaml=policy.yaml", 2, "was not overwritten")
            self.cli(command + " -o json=missing/out.json", 2, "cannot write the file")
            self.cli(command + " -o out.html", 2, "unknown output format")
            self.cli(command + " -o html=out.json", 2, "unknown output format")
        self.assertEqual(self.read("policy.yaml"), before)
