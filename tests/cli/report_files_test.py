"""A report replaces earlier reports, and never a user's YAML or JSON."""

from scenario import Scenario, pod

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
