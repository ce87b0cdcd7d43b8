"""Runs test programs and adds up their closing lines: `N passed, N failed[, N skipped]`."""

import contextlib
import dataclasses
import os
import pathlib
import re
import signal
import subprocess
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
BINARY = os.path.abspath(os.environ.get("PORTCULLIS", ROOT / "build/release/bin/portcullis"))
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "portcullis"
CORPUS = pathlib.Path(os.environ.get("PORTCULLIS_CORPUS") or CACHE / "corpus").resolve()
SLOWDOWN = int(os.environ.get("PORTCULLIS_SLOWDOWN", "1"))  # multiplies timeouts, for a sanitized or unoptimised build
CLOSING = re.compile(r"^(\d+) passed, (\d+) failed(?:, (\d+) skipped)?$", re.M)
SKIP = re.compile(r"^---- (.*)$", re.M)
running = set()


@dataclasses.dataclass
class Result:
    passed: int = 0
    failed: int = 0
    skips: list = dataclasses.field(default_factory=list)  # one reason each
    output: str = ""  # shown on failure
    note: str = ""


def use_installed_programs():
    """Adds what ./dev has installed to the PATH, for a script that ./dev did not start."""
    os.environ["PATH"] += f":{CACHE}/clients/bin:{CACHE}/cosign/bin:{CACHE}/registry/usr/bin"


def run(command, timeout=1200 * SLOWDOWN):
    """Exit status and output. Whatever the command has started ends with it."""
    with tempfile.TemporaryFile() as log:
        try:
            process = subprocess.Popen(
                command,
                cwd=ROOT,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
                env={**os.environ, "PORTCULLIS_CORPUS": str(CORPUS)},
            )
        except OSError as error:
            return 127, str(error)
        running.add(process)
        try:
            status, ending = process.wait(timeout), ""
        except subprocess.TimeoutExpired:
            status, ending = 124, f"\ntimed out after {timeout} seconds"
        finally:
            running.remove(process)
            process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(30)
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
        log.seek(0)
        return status, log.read().decode(errors="replace") + ending


def stop(pool):
    """Ends the commands of a thread pool. They have their own sessions, so Ctrl-C does not reach them."""
    pool.shutdown(wait=False, cancel_futures=True)
    for process in list(running):
        process.terminate()
    pool.shutdown()


def step(command):
    """A command that counts as one test."""
    status, output = run(command)
    return Result(int(status == 0), int(status != 0), output=output)


def script(command, **options):
    """A program that prints a closing line, and `---- REASON` for each part that it skips."""
    status, output = run(command, **options)
    closing = CLOSING.findall(output)
    if not closing:
        return Result(failed=1, output=f"{output}\nexit status {status}, and no closing line")
    passed, failed, skipped = (int(count or 0) for count in closing[-1])
    skips = SKIP.findall(output)
    skips += ["no reason given"] * (skipped - len(skips))
    return Result(passed, max(failed, int(status != 0)), skips, f"{output}exit status {status}")


def googletest(command):
    status, output = run(command)
    passed, failed = (sum(map(int, re.findall(rf"\[  {word}  \] (\d+) test", output))) for word in ("PASSED", "FAILED"))
    skips = re.findall(r"^\[  SKIPPED \] (\S+) \(", output, re.M)
    return Result(passed, max(failed, int(status != 0)), skips, re.sub(r"(?m)^\[ RUN +\].*\n\[ +OK \].*\n", "", output))


class Tally:
    """If PORTCULLIS_MAY_SKIP is set, a skip fails unless that regular expression is found in `NAME: REASON`."""

    def __init__(self):
        self.passed = self.failed = self.skipped = 0
        self.failures = []

    def add(self, name, result, seconds=0):
        allowed = os.environ.get("PORTCULLIS_MAY_SKIP", ".")
        failed = result.failed or int(not result.passed and not result.skips)
        if failed:
            print(result.output[-8000:] if result.failed else f"{name} ran no test")
        for reason in result.skips:
            if allowed and re.search(allowed, f"{name}: {reason}"):
                self.skipped += 1
                print(f"skip {name}: {reason}", flush=True)
            else:
                failed += 1
                print(f"  must not be skipped: {reason}")
        self.passed += result.passed
        self.failed += failed
        if failed:
            self.failures.append(name)
        if failed or result.passed:
            print(
                f"{'FAIL' if failed else 'ok  '} {name}: {result.passed} passed, {failed} failed{result.note}, {seconds:.0f} s",
                flush=True,
            )

    def finish(self):
        if self.failures:
            print("\nFailed: " + ", ".join(self.failures))
        print(f"\n{self.passed} passed, {self.failed} failed, {self.skipped} skipped")
        return 0 if self.passed and not self.failed else 1
