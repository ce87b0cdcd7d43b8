"""The base class of tests that run programs in a directory of their own."""

import pathlib
import subprocess
import tempfile
import unittest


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
