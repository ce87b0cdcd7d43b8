"""The test harness fails when it should, and the documentation lists every deliberate difference."""

import ast
import contextlib
import io
import json
import os
import re
import sys
from unittest import mock

import finding
from framework import programs
import serving
import stage
import suites
import tally
import unit
from tally import ROOT
from waiting import eventually, require, wait_for

import differences

os.environ.pop(differences.UPDATE, None)
PYTEST = f"PYTHONPATH=tests/harness {sys.executable} -B -m pytest -c pyproject.toml -p pytest_counting"


class Counting(unit.Case):
    def counts(self, script, may_skip=".", **options):
        total = tally.Tally()
        with mock.patch.dict(os.environ, PORTCULLIS_MAY_SKIP=may_skip), contextlib.redirect_stdout(io.StringIO()):
            total.add("name", tally.script(["sh", "-c", script], **options))
        return total.passed, total.failed, total.skipped

    def test_crashes_hangs_and_empty_runs_fail(self):
        self.assertEqual(self.counts("echo 2 passed, 0 failed; exit 3"), (2, 1, 0))
        self.assertEqual(self.counts("true"), (0, 1, 0))
        self.assertEqual(self.counts("echo 0 passed, 0 failed"), (0, 1, 0))
        self.assertEqual(self.counts("sleep 600", timeout=0.1), (0, 1, 0))

    def test_a_thread_inside_openssl_does_not_crash_the_exit(self):
        program = (
            "import closing, ssl, threading, time\n"
            "def work():\n"
            "    while True: ssl.create_default_context()\n"
            "for _ in range(4): threading.Thread(target=work, daemon=True).start()\n"
            "time.sleep(0.1)\n"
            "closing.finish(1, %d)"
        )
        for failed in (0, 1) * 4:
            self.assertEqual(
                tally.run(["env", "PYTHONPATH=tests/harness", "python3", "-Bc", program % failed]),
                (failed, f"1 passed, {failed} failed\n"),
            )

    def test_skips_are_counted_or_fail(self):
        script = "echo ---- no browser; echo 1 passed, 0 failed, 2 skipped"
        self.assertEqual(self.counts(script), (1, 0, 2))
        self.assertEqual(self.counts(script, may_skip="browser"), (1, 1, 1))
        self.assertEqual(self.counts(script, may_skip=""), (1, 2, 0))

    def test_a_skipped_unit_test_is_not_a_pass(self):
        self.write(
            "some_test.py",
            """import unit, unittest
class Some(unit.Case):
    def test_passes(self): pass
    def test_skips(self): self.skipTest("no helm")
    def test_skips_a_part(self):
        for number in 1, 2:
            with self.subTest(number): self.skipTest("no browser")
class Others(unit.Case):
    @classmethod
    def setUpClass(cls): raise unittest.SkipTest("no cosign")
    def test_never_runs(self): pass
""",
        )
        program = f"{PYTEST} {self.directory}/some_test.py"
        self.assertEqual(self.counts(program), (1, 0, 4))
        self.assertEqual(self.counts(program, may_skip="browser|cosign"), (1, 1, 3))
        self.assertEqual(self.counts(program + "::Some::test_skips"), (0, 0, 1))

    def test_pytest_overlooks_no_failure(self):
        for statement, expected in {
            "pass": (1, 0, 0),
            "checks.check('a', False)": (0, 1, 0),
            "checks.skip('no helm')": (1, 1, 0),
            "with self.subTest([1]): self.fail()": (0, 1, 0),
            "(thread := threading.Thread(target=self.fail)).start(); thread.join()": (0, 1, 0),
            "a syntax error": (0, 1, 0),
        }.items():
            self.write(
                "a_test.py",
                f"import checks, threading, unit\nclass A(unit.Case):\n  def test_a(self):\n    {statement}\n",
            )
            self.assertEqual(self.counts(f"{PYTEST} {self.directory}/a_test.py", may_skip=""), expected, statement)

    def test_checks_and_skips_are_counted(self):
        program = "PYTHONPATH=tests/harness python3 -Bc 'from checks import *; %s; finish()'"
        self.assertEqual(
            self.counts(program % 'check("a", [1]); check("b", None); check_equal("c", 1, 2); skip("no helm")'),
            (1, 2, 1),
        )
        self.assertEqual(self.counts(program % 'skip("no helm")'), (0, 0, 1))
        self.assertEqual(self.counts(program % "pass"), (0, 1, 0))

    def test_a_dead_thread_or_mock_fails_the_program(self):
        self.write(
            "dies",
            """import checks, socket, socketserver, sys, threading
def work(*_): raise eval(sys.argv[2])
if sys.argv[1] == "thread":
    (thread := threading.Thread(target=work)).start()
    thread.join()
else:
    with socketserver.TCPServer(("127.0.0.1", 0), work) as mock, socket.create_connection(mock.server_address): mock.handle_request()
checks.check("the main thread", True)
checks.finish()""",
        )
        for arguments, failed in {
            "thread KeyError": 1,
            "thread SystemExit": 1,
            "thread OSError": 1,
            "mock KeyError": 1,
            "mock BrokenPipeError": 0,
        }.items():
            self.assertEqual(
                self.counts(f"PYTHONPATH=tests/harness python3 -B {self.directory}/dies {arguments}"),
                (1, failed, 0),
                arguments,
            )

    def test_only_a_policy_denies(self):
        for message, expected in {
            'admission webhook "a" denied the request: guard says no': True,
            'admission webhook "guard" denied the request: no': False,
            'failed calling webhook "guard": connection refused': False,
        }.items():
            self.assertEqual(
                stage.Answer(400, mock.Mock(get_all=lambda _: []), {"message": message}).is_denied_by("guard"),
                expected,
                message,
            )

    def test_stages_add_up_and_continue_after_a_failure(self):
        stages, good = ROOT / "tests/harness/stages", "echo 2 passed, 0 failed, 1 skipped"
        self.assertTrue(self.call(stages, good, good).endswith("\n4 passed, 0 failed, 2 skipped\n"))
        output = self.call(stages, "true", "echo 1 passed, 0 failed; false", "echo 0 passed, 3 failed", good, status=1)
        self.assertTrue(output.endswith("\n3 passed, 5 failed, 1 skipped\n"), output)

    def test_the_summary_repeats_what_has_failed(self):
        self.write("log", "ok   first\nFAIL the certificate stays\n1 passed, 1 failed\n")
        output = self.call(ROOT / "tests/harness/stages", "cat log", "echo 1 passed, 0 failed", status=1)
        self.assertRegex(output, r"\nFAIL cat log, \d+ s\n +FAIL the certificate stays\nok ")


class Waiting(unit.Case):
    def test_returns_the_first_true_value_or_none(self):
        self.assertEqual(wait_for(iter([0, "", "done", "later"]).__next__), "done")
        self.assertEqual(wait_for(lambda: "at once", 0), "at once")
        self.assertIsNone(wait_for(lambda: False, 0))

    def test_ignores_only_the_named_errors(self):
        self.assertEqual(wait_for(mock.Mock(side_effect=[OSError, "up"]), ignore=[OSError]), "up")
        with self.assertRaises(KeyError):
            _ = wait_for(mock.Mock(side_effect=KeyError), ignore=[OSError])

    def test_a_server_that_never_answers_is_an_error(self):
        self.assertEqual(eventually(mock.Mock(side_effect=[OSError, "up"])), "up")
        with self.assertRaises(OSError):
            _ = eventually(mock.Mock(side_effect=OSError), 0)

    def test_setup_ends_at_a_timeout(self):
        self.assertEqual(require("a leader", lambda: "a"), "a")
        with self.assertRaisesRegex(AssertionError, "waiting for a leader"):
            require("a leader", lambda: None, 0)

    def test_no_test_discards_a_timeout(self):
        names = tally.run(
            [
                "grep",
                "-rlIE",
                "--exclude=*.md",
                "--exclude=*.cc",
                "--exclude-dir=data",
                r"^ *[a-z_.]*(eventually|wait_for)\(",
                "tests",
            ]
        )[1].split()
        self.assertTrue(names)
        discarded = [
            f"{name}:{node.lineno}"
            for name in names
            for node in ast.walk(ast.parse((ROOT / name).read_text()))
            if isinstance(node, ast.Expr)
            and isinstance(node.value, ast.Call)
            and node.value.args
            and ast.unparse(node.value.func).rpartition(".")[2] in ("eventually", "wait_for")
        ]
        self.assertFalse(discarded, "use require(), or check the result")


class AuditLog(unit.Case):
    def test_the_file_may_end_at_any_byte(self):
        entries = [{"latency": f"{number}µs"} for number in range(3)]
        lines = [json.dumps(entry, ensure_ascii=False).encode() + b"\n" for entry in entries]
        path, whole = self.directory / "audit.log", b"".join(lines)
        for size in range(len(whole) + 1):
            path.write_bytes(whole[:size])
            early, late = stage.AuditReader(path), stage.AuditReader(path, size)
            first = list(early.new_entries())
            self.assertEqual((len(first), list(late.new_entries())), (whole[:size].count(b"\n"), []))
            path.write_bytes(whole)
            self.assertEqual(first + list(early.new_entries()), entries)
            self.assertEqual(list(late.new_entries()), entries[len(whole[:size].splitlines()) :])


class Finding(unit.Case):
    def names(self, *parts, order=""):
        scope = {"__name__": "some", "helper": None} | {f"test_{number}": None for number in range(9)}
        with mock.patch.dict(os.environ, PORTCULLIS_ORDER=order):
            return [name for name, _ in finding.find_tests(scope, parts=parts)]

    def test_parts_of_names_choose_and_a_misspelt_one_is_an_error(self):
        self.assertEqual(self.names("_7", "some.test_2"), ["test_2", "test_7"])
        with self.assertRaisesRegex(SystemExit, "no test is named helper"):
            self.names("_7", "helper")

    def test_a_seed_shuffles(self):
        self.assertEqual(sorted(self.names(order="1")), self.names())
        self.assertEqual(len({tuple(self.names(order=order)) for order in ("", "1", "1", "2")}), 3)


class Ports(unit.Case):
    def test_another_program_does_not_get_a_chosen_port(self):
        mine = serving.free_port()
        program = f"import serving; serving.port_order = iter([{mine}, *serving.PORTS[::2]]); print(serving.free_port() == {mine})"
        self.assertEqual(tally.run(["env", "PYTHONPATH=tests/harness", "python3", "-Bc", program]), (0, "False\n"))


class KubernetesVersion(unit.Case):
    def test_a_server_of_another_version_ends_the_scenario(self):
        with mock.patch.dict(os.environ, PORTCULLIS_KUBERNETES="1.99"), mock.patch.object(programs, "api_server"):
            programs.check_version({"gitVersion": "v1.99.2"})
            programs.check_version({"gitVersion": "v1.100.0", "emulationMinor": "99"})
            for answer in {"gitVersion": "v1.98.0"}, {"gitVersion": "v1.99.0", "emulationMinor": "98"}:
                with self.assertRaisesRegex(SystemExit, "is Kubernetes 1.98, but the tests need 1.99"):
                    programs.check_version(answer)

    def test_a_cached_server_of_another_version_is_not_chosen(self):
        for name in "kube-apiserver", "etcd", "kubectl":
            self.write(f"apiserver-1.99.0/{name}", "")
            (self.directory / "apiserver-1.99.0" / name).chmod(0o755)
        with (
            mock.patch.dict(os.environ, KUBEBUILDER_ASSETS="", PORTCULLIS_KUBERNETES=""),
            mock.patch.object(programs, "CACHE", self.directory),
        ):
            self.assertIsNone(programs.api_server())
            own = (self.directory / "apiserver-1.99.0").rename(self.directory / f"apiserver-{programs.BUILT}.0")
            self.assertEqual(programs.api_server(), str(own))

    def test_the_tables_and_the_built_server_are_of_the_newest_version(self):
        for path, prefix in {
            "tests/record/build_server": "KUBERNETES_VERSION:-",
            "tools/k8s_storage.txt": "Kubernetes ",
            "src/schema/k8s_table.cc": "Kubernetes ",
            "src/apiserver/rbac_table.cc": "kube-apiserver ",
            "src/schema/version_table.cc": "//   ",
        }.items():
            self.assertTrue(
                prefix + programs.BUILT in (ROOT / path).read_text(),
                f"{path}: see docs/internals/new-kubernetes-version.md",
            )


class PublicSuites(unit.Case):
    def test_every_published_suite_is_fetched(self):
        fetched = re.findall(r"^fetch (\S+) ", (ROOT / "tools/fetch_suites").read_text(), re.M)
        needed = {suite.get("public", suite.get("suites")) for suite in suites.SUITES if not suite.get("unpublished")}
        self.assertEqual(needed - {None, *fetched}, set())

    def test_ci_may_skip_only_unpublished_suites(self):
        [allowed] = re.findall(r"unavailable='(.+)'", (ROOT / ".ci/run").read_text())
        with mock.patch.object(suites, "CORPUS", self.directory):
            for suite in (suite for suite in suites.SUITES if "public" in suite):
                [reason] = suites.run_suite(suite, None, None, []).skips
                self.assertEqual(allowed in reason, suite.get("unpublished", False), reason)


class Differences(unit.Case):
    def test_results_are_compared_exactly(self):
        name = "kyverno-conditions"
        found = [
            {**json.loads(line), "recorded": ""}
            for line in (ROOT / f"tests/expected/{name}.jsonl").read_text().splitlines()
        ]
        self.assertEqual(differences.problems(name, found), [])
        self.assertTrue(differences.problems(name, found[1:]))
        next(item for item in found if item["ours"] == "holds")["ours"] = "does not hold"
        self.assertTrue(differences.problems(name, found))

    def test_admitting_more_needs_a_permissive_rule(self):
        found = [{"case": "a", "rule": "nothing-to-delete", "recorded": "denied: no", "ours": "allowed"}]
        self.assertIn("admits what the peer denies", differences.problems("none", found)[0])

    def named_in(self, text):
        return set(re.findall(r"[a-z0-9-]+", " ".join(re.findall(r"<!--.*?-->", text)))) & {
            rule["id"] for rule in differences.RULES
        }

    def test_every_rule_is_documented(self):
        self.assertEqual(
            self.named_in((ROOT / "docs/differences.md").read_text()), {rule["id"] for rule in differences.RULES}
        )

    def test_one_page_lists_exactly_the_permissive_rules(self):
        page = (ROOT / "docs/more-permissive.md").read_text()
        self.assertEqual(self.named_in(page), {rule["id"] for rule in differences.RULES if rule.get("permissive")})
