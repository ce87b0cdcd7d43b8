"""convert writes whole files, and never over one that it has read."""

import resource
import subprocess

from scenario import BINARY, PINNED, Scenario, obj, pod, validating

CONVERT = "convert in --max-objects 20 --force -o out"


class ConvertFiles(Scenario):
    def test_a_run_that_is_ended_while_it_writes_damages_nothing(self):
        def end_at_first_write():
            resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
            resource.setrlimit(resource.RLIMIT_FSIZE, (50, 50))

        self.write("in/policy.yaml", PINNED)
        self.write("out/policy.yaml", "earlier: output\n")
        ended = subprocess.run(
            [BINARY, *CONVERT.split()], cwd=self.root, capture_output=True, preexec_fn=end_at_first_write, check=False
        )
        self.assertNotEqual(ended.returncode, 0)
        self.assertEqual(self.read("out/policy.yaml"), "earlier: output\n")
        self.cli(CONVERT, 0)
        self.assertIn("ValidatingPolicy", self.read("out/policy.yaml"))

    def test_a_file_that_only_a_test_names_is_an_input_too(self):
        result = {"policy": "pinned", "rule": "main", "kind": "Pod", "resources": ["web"], "result": "pass"}
        fields = {"policies": ["policy.yaml"], "resources": ["pod.yaml"], "userinfo": "../out/policy.yaml"}
        self.write("in/policy.yaml", PINNED)
        self.write("in/pod.yaml", pod())
        self.write("in/kyverno-test.yaml", obj("cli.kyverno.io/v1alpha1", "Test", "t", **fields, results=[result]))
        self.write("out/policy.yaml", obj("cli.kyverno.io/v1alpha1", "UserInfo", "u", userInfo={"username": "dev"}))
        self.cli(CONVERT, 2, "out/policy.yaml is an input", "no file was written")
        self.assertIn("UserInfo", self.read("out/policy.yaml"))

    def test_a_path_through_a_missing_directory_replaces_nothing(self):
        for command, why in (
            ("convert in --max-objects 20 -o a/../in", "is an input"),
            ("create values -o b/../in/policy.yaml", "exists already"),
            ("create policy mine -o c/../in", "exists already"),
        ):
            self.write("in/policy.yaml", PINNED)
            before = self.read("in/policy.yaml")
            self.cli(command, 2, why)
            self.assertEqual(self.read("in/policy.yaml"), before)

    def test_convert_and_autogen_name_each_other(self):
        self.write("cel.yaml", validating("cel", "true"))
        self.write("classic.yaml", PINNED)
        self.cli("convert cel.yaml --to native", 2, "portcullis autogen --target native")
        self.cli("convert cel.yaml classic.yaml --to native --max-objects 20", 0, "convert skips 1 policy")
        self.cli("convert cel.yaml classic.yaml --max-objects 20", 0, absent="convert skips")
        self.cli("autogen classic.yaml --target native", 3, "portcullis convert --to native")
