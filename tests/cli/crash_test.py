"""A crash ends the process, and leaves a report that the manual's command turns into function names."""

import contextlib
import os
import pathlib
import re
import resource
import signal
import subprocess

from scenario import BINARY, ROOT, Scenario, pod, validating
from tally import SLOWDOWN
from waiting import wait_for

CRASHING = pathlib.Path(BINARY).with_name("crashing_program")
AS_PROCESS_ONE = ["unshare", "--map-root-user", "--pid", "--fork", "--kill-child"]
resource.setrlimit(resource.RLIMIT_CORE, (0, 0))


def cpu_seconds(pid):
    ticks = pathlib.Path(f"/proc/{pid}/stat").read_text().split()[13]
    return int(ticks) / os.sysconf("SC_CLK_TCK")


class Crashes(Scenario):
    def functions(self, program, report):
        symbols = pathlib.Path(f"{program}.debug")
        if not symbols.exists():  # only a static build is stripped
            symbols = self.root / "symbols"
            # Reading the line numbers would take addr2line many seconds.
            self.call("objcopy", "--strip-debug", program, symbols)
        build_id = re.search("Build ID: (.+)", self.call("readelf", "-n", symbols))[1]
        self.assertIn(f"\nbuild ID: {build_id}\n", report)
        self.write("crash.log", report)
        manual = (ROOT / "docs/troubleshooting.md").read_text()
        command = re.search(r"(?m)^(.*\| addr2line .*) \S+$", manual)[1]
        return self.call("sh", "-c", command + ' "$0"', symbols)

    def test_no_thread_function_of_a_static_executable_is_null(self):
        symbols = pathlib.Path(f"{BINARY}.debug")
        if not symbols.exists():
            self.skipTest("the executable is not static")
        library = self.call("c++", "-print-file-name=libstdc++.a").strip()
        weak = set(re.findall(r" w ((?:pthread|sched)_\w+)", self.call("nm", library)))
        self.assertEqual(weak - set(self.call("nm", "--defined-only", "-j", symbols).split()), set())

    def signal_during_evaluation(self, number, prefix=()):
        """Returns the status and the log of the executable, which spends its time in one policy."""
        loops = "lists.range(200).all(a, lists.range(200).all(b, a + b >= 0))"
        self.write("policy.yaml", validating("slow", *[loops] * 8))
        self.write("pods.yaml", *(pod(f"confidential-{n}") for n in range(300)))
        arguments = ["apply", "policy.yaml", "-r", "pods.yaml", "--threads=1"]
        process = self.enterContext(
            subprocess.Popen(
                [*prefix, BINARY, *arguments],
                cwd=self.root,
                stdout=subprocess.DEVNULL,
                stderr=subprocess.PIPE,
                text=True,
            )
        )
        self.addCleanup(process.kill)
        pid = process.pid
        if prefix:
            pid = int(wait_for(pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text))
        self.assertTrue(wait_for(lambda: cpu_seconds(pid) > 0.3 * SLOWDOWN))
        os.kill(pid, number)
        log = process.communicate(timeout=60)[1]
        return process.returncode, log

    def check_executable(self, prefix, expected_status):
        # The signal can arrive in the moment between two evaluations.
        for _ in range(5):
            status, report = self.signal_during_evaluation(signal.SIGBUS, prefix)
            self.assertEqual(status, expected_status, report)
            if "\npolicy:" in report:
                break
        version = self.cli("--version", 0).split()[1]
        self.assertIn(f"portcullis crashed: SIGBUS\nversion: {version}\n", report)
        self.assertIn("policy: ValidatingPolicy slow\nrequest: CREATE Pod\n", report)
        self.assertNotIn("confidential", report)
        self.assertRegex(self.functions(BINARY, report), "portcullis::(cel|engine)::")

    def test_the_executable_reports_and_dies_of_the_signal(self):
        self.check_executable([], -signal.SIGBUS)

    def test_process_one_ends_too(self):
        if subprocess.run([*AS_PROCESS_ONE, "true"], check=False).returncode:
            self.skipTest("no PID namespace can be created")
        self.check_executable(AS_PROCESS_ONE, 128 + signal.SIGBUS)

    def test_sigterm_is_no_crash(self):
        self.assertEqual(self.signal_during_evaluation(signal.SIGTERM), (-signal.SIGTERM, ""))

    def test_faults_in_any_thread(self):
        for fault, number, function in [
            ("overflow", signal.SIGSEGV, "OverflowStack"),
            ("null", signal.SIGSEGV, "portcullis::engine::Evaluate"),
            ("assertion", signal.SIGABRT, "portcullis::engine::Evaluate"),
        ]:
            for thread in ("main", "worker"):
                with self.subTest(fault=fault, thread=thread):
                    report = self.call(CRASHING, fault, thread, status=-number)
                    self.assertIn(f"portcullis crashed: {number.name}\n", report)
                    self.assertIn("policy: NamespacedValidatingPolicy shop/fatal\n", report)
                    self.assertIn("request: CREATE Secret?forged\n", report)
                    self.assertNotIn("confidential", report)
                    self.assertIn(function, self.functions(CRASHING, report))

    def test_the_process_ends_although_nobody_reads_its_log(self):
        reader, writer = os.pipe2(os.O_NONBLOCK)
        self.addCleanup(os.close, reader)
        self.addCleanup(os.close, writer)
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(writer, bytes(4096))
        os.set_blocking(writer, True)
        status = subprocess.call([CRASHING, "null", "worker"], stderr=writer, timeout=60)
        self.assertEqual(status, -signal.SIGSEGV)
