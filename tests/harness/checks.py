"""Counts the results of one test program, and ends it with the line that tally.py reads. A skip is never a pass, and a dead thread is a failure."""

import socketserver
import sys
import threading
import traceback

import closing

LONGEST_DETAIL = 4000  # characters
counts = {"passed": 0, "failed": 0, "skipped": 0}
skip_reasons = []


def check(what, good, detail=""):
    """Counts one result, and prints it if it is a failure. Returns whether it is good."""
    counts["passed" if good else "failed"] += 1
    if not good:
        text, half = str(detail), LONGEST_DETAIL // 2
        if len(text) > LONGEST_DETAIL:
            text = f"{text[:half]}\n...\n{text[-half:]}"
        print(f"FAIL {what}: {text}" if text else f"FAIL {what}", flush=True)
    return bool(good)


def check_equal(what, actual, expected):
    return check(what, actual == expected, f"\n  expected: {expected!r}\n  actual:   {actual!r}")


def skip(reason):
    """Counts a part that this machine cannot run."""
    counts["skipped"] += 1
    skip_reasons.append(reason)
    print(f"---- {reason}", flush=True)


def finish():
    closing.finish(**counts)


def fail_thread(name):
    """Counts the exception that is being handled. Daemon threads may still die after the closing line."""
    if not closing.statuses:
        check(f"{name} ends without an exception", False, traceback.format_exc())


def fail_handler(mock, *_):
    """A client that goes away is no fault of a mock server, but a missing file is."""
    error = sys.exc_info()[1]
    if not isinstance(error, OSError) or error.filename:
        fail_thread(f"a request to {type(mock).__name__}")


threading.excepthook = lambda death: fail_thread(f"the thread {death.thread.name}")
socketserver.BaseServer.handle_error = fail_handler
