"""What CI runs, and in which order: its stages, the sample of the long scenarios, and the pacing of scenarios."""

import concurrent.futures
import functools
import os
import re
import shutil
import sys
import threading
import time
from unittest import mock

import pacing
import unit
from tally import ROOT

import yaml

sys.path += [str(ROOT / "tests/e2e"), str(ROOT / "tests/e2e/live")]
import chainsaw
from framework import sampling

WORKFLOWS = ROOT / ".github/workflows"


class Stages(unit.Case):
    def run_ci(self, *parts, failing="none", status=0, corpus="given"):
        """.ci/run with a ./dev that only notes its arguments. Returns those of the stages, and the output."""
        for name in (".ci/run", "tests/harness/stages", "tests/e2e/core"):
            self.write(name, "")
            shutil.copy(ROOT / name, self.directory / name)
        for name in ("dev", "tests/record/build_server"):
            (self.directory / name).unlink(
                missing_ok=True
            )  # the last run's background work may be starting it, which forbids writes
            self.write(name, f'#!/bin/sh\necho "ran $*"\n[ "$*" != "{failing}" ] && echo 1 passed, 0 failed\n')
            (self.directory / name).chmod(0o755)
        self.call("git", "init", "-q")
        output = self.call(
            ".ci/run", *parts, status=status, env=os.environ | {"PORTCULLIS_CORPUS": corpus, "KUBEBUILDER_ASSETS": ""}
        )
        return re.findall(r"^ran (\w.*)", output, re.M), output

    def test_quick_linters_come_first_and_each_stage_has_its_time(self):
        ran, output = self.run_ci()
        self.assertEqual(
            [" ".join(words.split()[:2]) for words in ran],
            [
                "setup",
                "lint --quick",
                "test",
                "test extra",
                "e2e guarantees",
                "sanitized --parsers",
                "lint --tidy-only",
            ],
        )
        self.assertEqual(len(re.findall(r"^ok   .*, \d+ s$", output, re.M)), 6)
        self.assertTrue(output.endswith("\n6 passed, 0 failed, 0 skipped\n"), output)

    def test_any_failure_counts(self):
        [scenarios] = [words for words in self.run_ci()[0] if words.startswith("e2e")]
        for failing in ("lint --quick", scenarios, "lint --tidy-only"):
            self.assertTrue(self.run_ci(failing=failing, status=1)[1].endswith("\n5 passed, 1 failed, 0 skipped\n"))
        self.assertIn("unknown part", self.run_ci("tset", status=2)[1])

    def test_a_run_that_cannot_get_the_public_suites_says_so_and_fails(self):
        ran, output = self.run_ci(corpus="", failing="suites", status=1)
        self.assertEqual(ran, ["setup", "suites"])
        self.assertIn("CI needs the public suites", output)
        self.assertTrue(output.endswith("\n0 passed, 1 failed, 0 skipped\n"), output)

    def test_a_failed_download_names_its_suite_and_leaves_no_directory(self):
        without_network = os.environ | {"GIT_ALLOW_PROTOCOL": "file"}
        output = self.call(ROOT / "tools/fetch_suites", "corpus", status=1, env=without_network)
        self.assertIn("The public suite kyverno-cli cannot be downloaded", output)
        self.assertEqual(list((self.directory / "corpus").iterdir()), [])

    def test_the_jobs_of_the_workflow_have_every_stage(self):
        jobs = yaml.safe_load((WORKFLOWS / "ci.yml").read_text())["jobs"]
        parts = [
            jobs["format"]["steps"][-1]["run"].split()[1],
            *re.findall(r'"([a-z]+)"', jobs["checks"]["strategy"]["matrix"]["part"]),
        ]
        ran = self.run_ci(*parts)[0]
        # Without names, `./dev e2e` runs every scenario of the sample.
        self.assertLess({re.sub("^e2e .*", "e2e", words) for words in self.run_ci()[0]}, set(ran))
        self.assertLess(
            {"e2e live", "sanitized --sample", "e2e asan", "e2e tsan"}, {" ".join(words.split()[:2]) for words in ran}
        )

    def test_work_in_the_meantime_gives_way_and_ends_with_the_stages(self):
        os.mkfifo(self.directory / "pipe")
        reader = os.open(self.directory / "pipe", os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, reader)
        output = self.call(
            ROOT / "tests/harness/stages",
            "--meanwhile",
            "exec 3>pipe; nice >level; sleep 600; false",
            "until [ -s level ]; do sleep 0.05; done; echo 1 passed, 0 failed",
            timeout=300,
        )
        self.assertTrue(output.endswith("\n1 passed, 0 failed, 0 skipped\n"), output)
        self.assertEqual((self.directory / "level").read_text(), f"{min(19, os.nice(0) + 19)}\n")
        os.set_blocking(reader, True)
        begin = time.monotonic()
        os.read(reader, 1)  # returns when the last writer has ended
        self.assertLess(time.monotonic() - begin, 300)


class Sample(unit.Case):
    TESTS = [
        (name, None)
        for name in sorted(
            {"test_a_new_one", "test_failed_reads_delete_nothing", *sampling.SAMPLED, *sampling.UNSAMPLED}
        )
    ]

    def chosen(self, turn, tests=TESTS, parts=5):
        with mock.patch.object(sampling, "turn", lambda: turn):
            return {name for name, _ in sampling.choose(tests, parts)}

    def test_unlisted_tests_always_run_and_the_others_once_in_five_turns(self):
        turns = [self.chosen(turn) for turn in range(17, 22)]
        for name, _ in self.TESTS:
            expected = 0 if name in sampling.UNSAMPLED else 1 if name in sampling.SAMPLED else 5
            self.assertEqual(sum(name in chosen for chosen in turns), expected, name)

    def test_the_simulation_is_always_compared_with_a_real_api_server(self):
        names = {"api_contract", "simulation_replay"}
        for turn in range(5):
            self.assertEqual(self.chosen(turn, [(name, None) for name in names]), names)

    def test_a_whole_run_has_all(self):
        self.assertEqual(len(self.chosen(3, parts=1)), len(self.TESTS))

    def test_a_new_test_moves_no_other(self):
        self.assertEqual(self.chosen(1, [("test_first", None), *self.TESTS]), self.chosen(1) | {"test_first"})

    def test_only_the_environment_chooses_the_turn(self):
        for given, expected in ("", 0), ("3", 3):
            with mock.patch.dict(os.environ, PORTCULLIS_E2E_TURN=given):
                self.assertEqual(sampling.turn(), expected)


class Pacing(unit.Case):
    def most_at_once(self, load, expected):
        """Jobs end only in groups of the expected size."""
        together, running, counts = threading.Barrier(expected, timeout=120), [], []

        def job(number):
            running.append(number)
            counts.append(len(running))
            together.wait()
            time.sleep(0.1)
            running.remove(number)
            return number

        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            self.assertEqual(
                sorted(pacing.results(pool, [functools.partial(job, n) for n in range(8)], 2, 4, lambda: load)),
                list(range(8)),
            )
        return max(counts)

    def test_more_run_only_while_the_processors_are_idle(self):
        self.assertEqual(self.most_at_once(load=0.9, expected=2), 2)
        self.assertEqual(self.most_at_once(load=0.1, expected=4), 4)

    def test_the_load_is_a_share(self):
        with mock.patch.object(pacing, "PAUSE", 0.1):
            self.assertTrue(0 <= pacing.busy_share() <= 1)


class Targets(unit.Case):
    def test_a_pattern_builds_only_what_its_tests_need(self):
        self.write("CMakeCache.txt", "")
        self.write("CTestTestfile.cmake", "add_test(pc_json_test none)\nadd_test(pc_cel_test none)\n")
        for patterns, expected in {
            "unit/*json*": "pc_json_test",
            "cli/serve*": "portcullis",
            "cli/harness_test": "",
            "recorded/cel-typecheck unit/pc_cel_test": "conformance_cel_typecheck pc_cel_test portcullis",
            "": "all",
        }.items():
            self.assertEqual(
                self.call(ROOT / "tests/run_all", "--build", ".", "--targets", *patterns.split()), expected + "\n"
            )

    def test_the_runner_needs_no_function_that_macos_lacks(self):
        self.write("CMakeCache.txt", "")
        self.write("CTestTestfile.cmake", "add_test(one true)\n")
        self.write("sitecustomize.py", "import os\ndel os.sched_getaffinity, os.sched_setaffinity\n")
        self.call(
            ROOT / "tests/run_all",
            "--build",
            ".",
            "other/ctest",
            env=os.environ | {"PYTHONPATH": str(self.directory), "PORTCULLIS_JOBS": ""},
        )

    def copy_dev(self):
        """Returns an environment in which the copy builds and installs nothing."""
        for name in "dev", ".python-version", "tests/requirements.txt":
            self.write(name, (ROOT / name).read_text())
        programs = {
            "tests/run_all": 'case "$*" in *--targets*) echo one two ;; *) echo "tests $*" ;; esac',
            "stubs/cmake": 'echo "cmake $*"',
            "stubs/dpkg-query": "echo ok installed",
            "stubs/docker-registry": "",
            "tools/note_edits": "",
        }
        for name, text in programs.items():
            self.write(name, f"#!/bin/sh\n{text}\n")
            (self.directory / name).chmod(0o755)
        return os.environ | {"PATH": f"{self.directory}/stubs:{os.environ['PATH']}", "PORTCULLIS_JOBS": "1"}

    def test_undefined_behaviour_fails_a_fuzzer(self):
        self.write("build/fuzz/bin/sum.cc", "int main(int count, char**) { volatile int sum = count + __INT_MAX__; }")
        self.call("c++", "-fsanitize=undefined", "build/fuzz/bin/sum.cc", "-o", "build/fuzz/bin/sum_fuzz")
        self.assertRegex(
            self.call("bash", "dev", "fuzz", "sum", env=self.copy_dev(), status=1), "(?s)integer overflow.*failed: sum"
        )

    def test_dev_builds_those_targets(self):
        environment = self.copy_dev()
        for command, build, tests in (
            ("test", "release", "tests a/b"),
            ("sanitized", "asan", "tests --build build/asan a/b"),
            ("tsan", "tsan", "tests --build build/tsan a/b"),
        ):
            self.assertEqual(
                self.call("bash", "dev", command, "a/b", env=environment).splitlines()[-2:],
                [f"cmake --build build/{build} -j 1 --target one two", tests],
            )
        self.assertEqual(
            self.call("bash", "dev", "test", "--debug", "a/b", env=environment).splitlines()[-2:],
            ["cmake --build build/debug -j 1 --target one two", "tests --build build/debug a/b"],
        )


class LiveSuites(unit.Case):
    def test_a_write_conflict_does_not_hide_an_admission(self):
        create, patch, done = (
            f"    | 12:00:00 | suite | step-01 | {event} | v1/Pod @ web\n"
            for event in ("CREATE | OK", "PATCH | OK", "APPLY | DONE")
        )
        conflict, denial = (
            f"{patch}      === ERROR\n      {text}\n"
            for text in ('Operation cannot be fulfilled on pods "web"', "denied the request")
        )
        for log in create + conflict, patch + conflict, create + patch + conflict:
            self.assertEqual(
                chainsaw.failing_step(chainsaw.hidden_admission(log + done)), "step-01 | APPLY v1/Pod @ web"
            )
        for log in create, denial, conflict, conflict + patch, create + done + conflict:
            self.assertEqual(chainsaw.hidden_admission(log + done), "")


class Workflows(unit.Case):
    def test_scripts_find_what_dev_installed_when_it_does_not_start_them(self):
        programs = ["clients/bin/helm", "cosign/bin/cosign", "registry/usr/bin/docker-registry"]
        for name in programs:
            self.assertIn(f"$cache/{os.path.dirname(name)}", (ROOT / "dev").read_text())
            self.write(f"portcullis/{name}", f"#!/bin/sh\necho {name}\n")
            (self.directory / "portcullis" / name).chmod(0o755)
        environment = {
            "PATH": "/nowhere",
            "XDG_CACHE_HOME": str(self.directory),
            "PYTHONPATH": f"{ROOT}/tests/cli:{ROOT}/tests/e2e",
        }
        for fixtures in "scenario", "stage":
            output = self.call(
                sys.executable,
                "-B",
                "-c",
                f"import os, {fixtures}; os.system('helm; cosign; docker-registry')",
                env=os.environ | environment,
            )
            self.assertEqual(output.split(), programs)

    def test_only_a_workflow_that_no_release_can_call_draws_seeds(self):
        drawing = [
            path
            for path in WORKFLOWS.iterdir()
            if re.search(r"command: .*(\$\(date|RANDOM|run_id|dev fuzz)", path.read_text())
        ]
        self.assertEqual([path.name for path in drawing], ["explore.yml"])
        self.assertNotIn("workflow_call", yaml.safe_load(drawing[0].read_text())[True])  # YAML reads `on` as true

    def test_actions_of_others_are_pinned_by_commit(self):
        used = [
            name
            for path in [ROOT / "action.yml", *WORKFLOWS.iterdir()]
            for name in re.findall(r"\buses: (\S+)", path.read_text())
        ]
        self.assertGreater(len(used), 10)
        self.assertEqual([name for name in used if not re.fullmatch(r"\./.*|.*@[0-9a-f]{40}", name)], [])
