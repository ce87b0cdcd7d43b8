"""Fixtures for the test scripts that are plain functions with `check`. A new script uses scenario.py instead."""

import atexit
import json
import os
import pathlib
import shutil
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "harness"))
import quick_yaml  # noqa: F401
from checks import check, check_equal, counts, finish, skip
from finding import find_tests, run_test
from tally import BINARY, ROOT

__all__ = [
    "BINARY",
    "ROOT",
    "Result",
    "check",
    "check_equal",
    "check_result",
    "counts",
    "expect",
    "finish",
    "run_tests",
    "skip",
    "work",
    "write",
]

if not os.access(BINARY, os.X_OK):
    sys.exit(f"no executable at {BINARY}: run ./dev build, or name one in PORTCULLIS")
work = pathlib.Path(tempfile.mkdtemp(prefix="portcullis-test-"))
atexit.register(shutil.rmtree, work, ignore_errors=True)


def write(name, content):
    """Writes text or bytes to a file in `work`, and returns its name."""
    path = work / name
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content if isinstance(content, bytes) else content.encode())
    return name


class Result:
    """A finished process, with its output as text."""

    def __init__(self, done):
        self.status = done.returncode
        self.out, self.err = (
            text if isinstance(text, str) else text.decode(errors="replace") for text in (done.stdout, done.stderr)
        )

    def __str__(self):
        return f"  status {self.status}\n  stdout: {self.out[-2000:]}\n  stderr: {self.err[-1500:]}"

    def json(self):
        try:
            return json.loads(self.out)
        except ValueError:
            return {}


def check_result(name, done, status, texts, absent=(), unwrap=False):
    """Checks the exit status and the output of a process, and returns that output. `unwrap` joins the lines of wrapped messages."""
    result = done if isinstance(done, Result) else Result(done)
    output = " ".join((result.out + result.err).split()) if unwrap else result.out + result.err
    missing = [text for text in texts if text not in output]
    unwanted = [text for text in absent if text in output]
    check(
        name,
        result.status == status and not missing and not unwanted,
        f"expected status {status}; missing {missing}; unwanted {unwanted}\n{result}",
    )
    return output


def expect(name, done, status, *texts, absent=()):
    check_result(name, done, status, texts, absent)


def run_tests(functions):
    """Runs those whose names start with `test_`, or those that the command line names, and ends the script."""
    for name, test in find_tests(functions):
        run_test(name, test)
    finish()
