"""Support for test scripts that use unittest."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

import checks


class Case(unittest.TestCase):
    """Each test has a temporary directory."""

    def setUp(self):
        directory = tempfile.TemporaryDirectory(prefix="portcullis-test-")
        self.addCleanup(directory.cleanup)
        self.directory = pathlib.Path(directory.name)

    def write(self, name, text):
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)

    def call(self, *command, status=0, **options):
        """Runs a command in the directory, checks its exit status and returns its output."""
        done = subprocess.run(
            command, cwd=self.directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, **options
        )
        self.assertEqual(done.returncode, status, done.stdout[-4000:])
        return done.stdout

    def commit(self):
        self.call("git", "add", "-A")
        self.call(
            "git",
            "-c",
            "user.name=test",
            "-c",
            "user.email=test@example.com",
            "-c",
            "commit.gpgsign=false",
            "commit",
            "-qm",
            "test",
        )


class Counter(unittest.TextTestResult):
    """A test passes only if it ran to its end, and none of its subtests failed or was skipped."""

    def addSuccess(self, test):
        super().addSuccess(test)
        checks.counts["passed"] += 1


def main():
    result = unittest.main(
        exit=False, testRunner=unittest.TextTestRunner(stream=sys.stdout, verbosity=0, resultclass=Counter)
    ).result
    failed = [test for test, _ in result.failures + result.errors] + result.unexpectedSuccesses
    checks.counts["failed"] += len({getattr(test, "test_case", test).id() for test in failed})
    for _, reason in result.skipped:
        checks.skip(reason)
    checks.finish()
