"""A baseline lets `check --strict` fail only on new warnings."""

from scenario import Scenario, obj, pod, validating

TYPO = validating("typo", "!has(object.spec.hostPid)")
STRICT = "check policies --strict --baseline known.yaml"
UPDATE = STRICT + " --update-baseline"


class CheckBaseline(Scenario):
    def setUp(self) -> None:
        super().setUp()
        self.write("policies/a.yaml", TYPO)

    def test_only_new_warnings_fail(self) -> None:
        self.cli("check policies --strict", 1, "hostPid")
        self.cli(STRICT, 2, "baseline file not found")
        self.cli(UPDATE, 0, "baseline written", "1 warning")
        self.assertIn("version: 4", self.read("known.yaml"))
        self.cli(STRICT, 0, "0 warnings", absent="hostPid")
        self.cli(STRICT + " -o json", 0, '"diagnostics": []')
        self.cli(STRICT + " -v", 0, "hostPid", "ignored: in known.yaml")
        self.write("policies/a.yaml", validating("first", "true"), TYPO)
        self.cli(STRICT, 0)
        self.write("policies/a.yaml", TYPO, validating("copy", "!has(object.spec.hostPid)"))
        self.cli(STRICT, 1, "1 warning")
        self.write("policies/a.yaml", validating("typo", "!has(object.spec.hostIpc)"))
        self.cli(STRICT, 1, "hostIpc")

    def test_an_entry_follows_its_file_and_goes_with_its_warning(self) -> None:
        self.cli(UPDATE, 0)
        (self.root / "policies/a.yaml").rename(self.root / "policies/b.yaml")
        self.cli(STRICT, 0)
        self.write("policies/b.yaml", validating("typo", "true"))
        self.cli(STRICT, 0, "no longer occurs")
        self.cli(UPDATE, 0)
        self.assertNotIn("typo", self.read("known.yaml"))

    def test_an_error_is_never_accepted_and_drops_no_entry(self) -> None:
        self.cli(UPDATE, 0)
        before = self.read("known.yaml")
        for broken in (
            validating("typo", "object.("),
            "kind: ValidatingPolicy\napiVersion: policies.kyverno.io/v1\n: [",
        ):
            self.write("policies/a.yaml", broken)
            self.cli(UPDATE, 2)
            self.cli(STRICT, 2)
            self.assertEqual(self.read("known.yaml"), before)

    def test_the_commands_share_the_configured_file(self) -> None:
        self.write("policies/b.yaml", validating("never", "false"))
        self.write("apps/web.yaml", pod(), obj("example.com/v1", "Queue", "jobs"))
        self.write("portcullis.yaml", {"policies": ["policies"], "resources": ["apps"], "baseline": "known.yaml"})
        for _ in range(2):
            for command in ("apply", "validate", "check"):
                self.cli(f"{command} --update-baseline", 0)
        for command in ("apply", "validate", "check"):
            self.cli(f"{command} --strict", 0, absent="no longer")

    def test_each_environment_has_its_entries(self) -> None:
        self.write("prod/b.yaml", validating("other", "!has(object.spec.hostIpc)"))
        environments = {"dev": {"policies": ["policies"]}, "prod": {"policies": ["policies", "prod"]}}
        self.write("portcullis.yaml", {"baseline": "known.yaml", "environments": environments})
        self.cli("check --update-baseline", 0)
        self.cli("check --strict", 0, absent="no longer")
        self.write("policies/c.yaml", validating("new", "!has(object.spec.hostIpc)"))
        self.cli("check --strict", 1, "1 warning")

    def test_unchecked_inputs(self) -> None:
        self.chart("policies/chart", "{{ .Values.policy }}\n")
        self.cli("check policies --strict", 1)
        self.cli(UPDATE, 0)
        self.cli(STRICT, 0)
        self.write("policies/chart/templates/all.yaml", "{{ .Values.other }}\n")
        self.cli(STRICT, 1)

    def test_an_update_needs_a_file(self) -> None:
        self.cli("check policies --update-baseline", 2, "needs --baseline")
        self.write("portcullis.yaml", {"policies": ["policies"]})
        self.cli("check --update-baseline", 2, "needs --baseline")
        self.cli("check policies --baseline policies/a.yaml --update-baseline", 2, "was not overwritten")
