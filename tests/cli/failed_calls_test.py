"""A failed system call is never read as a result. Needs kubectl."""

import os
import shlex
import signal
import subprocess

from scenario import BINARY, PINNED, Scenario, pod


class FailedCalls(Scenario):
    def setUp(self):
        super().setUp()
        self.write("policy.yaml", PINNED)
        self.write("apps/good/pod.yaml", pod())

    def run_after(self, prepare, command):
        done = subprocess.run(
            [BINARY, *shlex.split(command)],
            cwd=self.root,
            preexec_fn=prepare,
            capture_output=True,
            text=True,
            check=False,
        )
        return done.returncode, done.stderr

    def test_a_caller_that_ignores_sigchld(self):
        def status(flags):
            return self.run_after(
                lambda: signal.signal(signal.SIGCHLD, signal.SIG_IGN), "apply policy.yaml -r apps " + flags
            )[0]

        self.write("apps/overlay/pod.yaml", pod("bad", "app:latest"))
        self.write("apps/overlay/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.assertEqual(status("--render"), 1)
        self.write("apps/overlay/kustomization.yaml", {"resources": ["pod.yaml", "missing.yaml"]})
        self.assertEqual(status("--render"), 2)
        self.cli("apply policy.yaml -r apps --render", 2)
        self.git("init -q")
        self.assertEqual(status("--changed-since unknown"), 2)

    def test_a_directory_that_cannot_be_read(self):
        self.write("apps/closed/deeper/pod.yaml", pod("bad", "app:latest"))
        closed = self.root / "apps/closed"
        self.addCleanup(closed.chmod, 0o755)
        # Without its capabilities, root is bound by the permissions of its own files.
        prefix = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] if os.geteuid() == 0 else []
        for mode in 0o000, 0o444:
            closed.chmod(mode)
            for path in "apps", "apps/**/*.yaml", "apps/*/*/pod.yaml", "apps/*/deeper":
                words = [*prefix, BINARY, "apply", "policy.yaml", "-r", "apps/good", "-r", path]
                done = subprocess.run(words, cwd=self.root, capture_output=True, text=True, check=False)
                self.assertEqual(done.returncode, 2, (mode, path, done.stderr))
                self.assertIn("Permission denied", done.stderr)
