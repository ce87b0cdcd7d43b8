"""The laws of docs/laws.md hold under one seed of tests/laws, and that test can fail."""

import os
import random
import sys
from unittest import mock

from scenario import BINARY, ROOT, SEED
from unit import Case

sys.path.insert(0, str(ROOT / "tests"))
from laws import executable, suite
from laws.findings import Findings, Law


class Laws(Case):
    def test_the_laws_hold(self):
        if report := suite.run_checks(SEED).report():
            self.fail(f"Repeat this with: tests/laws/run 1 {SEED}\n{report}")


class FaultyEngines(Case):
    """Each test runs a check on the real executable, but edits what that prints."""

    def findings_with(self, edit, check):
        self.write("faulty", f"#!/bin/sh\n'{BINARY}' \"$@\" | sed '{edit}'\n")
        (self.directory / "faulty").chmod(0o755)
        findings = Findings(7)
        with mock.patch.object(executable, "BINARY", str(self.directory / "faulty")):
            suite.CHECKS[check](findings, random.Random(7))
        return findings

    def test_a_break_names_its_law_and_seed_and_has_a_witness_that_runs(self):
        findings = self.findings_with('/"policy":"cel"/s/"result":"fail"/"result":"pass"/', "requesters")
        witness = findings.breaks()["Form is broken under seed 7: requesters: [ValidatingPolicy]"]
        self.assertIn(witness, findings.report())
        self.assertIn("# ValidatingPolicy: admitted", witness)
        output = self.call("sh", "-c", witness, status=1, env=os.environ | {"PORTCULLIS": BINARY})
        self.assertEqual(output.count("1 resource, 1 policy: pass: 0, fail: 1"), 2, output)

    def test_an_engine_that_always_agrees_with_itself_fails(self):
        for edit, verdict in (
            ('s/"result":"fail"/"result":"pass"/', "admitted"),
            ('s/"result":"[a-z]*"/"result":"fail"/', "denied"),
        ):
            with self.subTest(verdict):
                findings = self.findings_with(edit, "exception_conditions")
                self.assertEqual(findings.breaks(), {})
                self.assertRegex(
                    findings.report(), f"^Selection checks nothing .* with the verdicts \\['{verdict}'\\]$"
                )

    def test_a_law_without_comparisons_fails(self):
        with mock.patch.dict(suite.CHECKS, clear=True):
            report = suite.run_checks(7, []).report()
        for law in Law:
            self.assertIn(f"{law} checks nothing under seed 7", report)
