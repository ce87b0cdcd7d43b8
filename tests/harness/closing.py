"""Ends a test program with its closing line.

Servers and proxies of the tests run in daemon threads. If one of them is inside OpenSSL while that library cleans up at exit, the
interpreter crashes after the last test. So a program that has printed its closing line exits without that clean-up.
"""

import atexit
import os
import sys

statuses = []


@atexit.register  # before the handlers of the tests, so it runs after them
def leave():
    if statuses and not hasattr(sys, "last_value"):  # which is an uncaught exception
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(statuses[-1])


def announce(passed, failed, skipped=0, status=0):
    """Prints the line, and returns the exit status. A program that has neither run nor skipped anything fails."""
    print(f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""))
    statuses.append(status or int(failed > 0 or passed + skipped == 0))
    return statuses[-1]


def finish(passed, failed, skipped=0):
    sys.exit(announce(passed, failed, skipped))
