"""The flags and inputs that Kyverno 1.20 added to its command line."""

from policy_samples import LABEL, mutating, with_spec
from scenario import Scenario, obj, pod, validating

APPLY = "apply policies -r pod.yaml"


class KyvernoFlags(Scenario):
    def setUp(self):
        super().setUp()
        skipped = with_spec(validating("skipped", "false"), matchConditions=[{"name": "never", "expression": "false"}])
        self.write("policies/all.yaml", mutating("label", LABEL), skipped)
        self.write("pod.yaml", pod())

    def test_the_flag_says_whether_a_path_is_a_file(self):
        for name in "plain", "json", "out.json":
            self.cli(f"{APPLY} --output-file {name} -o json", 0, '"results"')
            self.assertIn("a: b", self.read(name))
        self.cli(f"{APPLY} --output-dir out.yaml", 0)
        (file,) = (self.root / "out.yaml").iterdir()
        self.assertIn("a: b", file.read_text())
        self.cli(f"{APPLY} --output-file out.yaml", 2, "cannot write the file")
        self.cli(f"{APPLY} --output-dir plain", 2, "cannot write to the directory")
        self.cli(f"{APPLY} --output-file policies/all.yaml", 2, "was not overwritten")

    def test_the_table_format_wins_over_the_configuration(self):
        table = self.cli(f"{APPLY} --table", 0)
        self.write("portcullis.yaml", {"output": ["json"]})
        self.cli(APPLY, 0, '"results"')
        self.assertEqual(self.cli(f"{APPLY} --output-format table", 0), table)

    def test_explain_covers_every_policy(self):
        self.assertEqual(
            self.cli(f"{APPLY} --explain -o json", 0, "why: label", "why: skipped", "never"),
            self.cli(f"{APPLY} -o json", 0, absent="why:"),
        )

    def test_flags_that_exclude_each_other(self):
        for flag, others in {
            "--output-file a": ("--output-dir b", "-o a.yaml"),
            "--output-dir a": ("-o ./a",),
            "--output-format table": ("-p", "--generate-exceptions"),
            "--explain": ("-p", "--generate-exceptions", "--stdin"),
        }.items():
            for other in others:
                self.cli(f"{APPLY} {flag} {other}", 2, flag.split()[0], absent="unknown")

    def test_bundles_are_only_read(self):
        self.write("policies/kyverno-bundle.yaml", obj("cli.kyverno.io/v1alpha1", "PolicyBundle", "all"))
        for command in "oci pull", "oci push", "apply policies/kyverno-bundle.yaml -r pod.yaml":
            self.cli(command, 2, "oci:// URL")
        self.cli(APPLY, 0, absent="bundle")  # the source of a bundle has its description
