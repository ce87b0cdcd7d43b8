"""Waits for a condition. Every timeout is multiplied by PORTCULLIS_SLOWDOWN."""

import contextlib
import http.client
import time

from tally import SLOWDOWN

SECONDS = 30  # for what takes milliseconds on an idle machine
PATIENCE = SECONDS * SLOWDOWN  # the same, for the timeouts of sockets and processes
NO_ANSWER = (OSError, ValueError, http.client.HTTPException)  # what a client raises while its server is down


def wait_for(condition, patience=None, pause=0.005, ignore=()):
    """Returns the first true value of `condition`, or None after `patience` seconds of a release build.

    `pause` is the shortest time between two attempts. An exception of a type in `ignore` means "not yet".
    """
    begin, limit = time.monotonic(), (SECONDS if patience is None else patience) * SLOWDOWN
    while True:
        with contextlib.suppress(*ignore):
            if value := condition():
                return value
        waited = time.monotonic() - begin
        if waited >= limit:
            return None
        time.sleep(max(pause, min(waited / 20, 0.25)))  # a long wait must leave the CPU to other tests


def eventually(condition, seconds=None, pause=0.05):
    """As `wait_for`, for a condition that asks a server. It may fail to answer at first, but not when the time is over."""
    return wait_for(condition, seconds, pause, NO_ANSWER) or condition() or None


def require(what, condition, seconds=None):
    """As `eventually`, for a test's setup: a timeout ends the test. `what` completes "waiting for"."""
    if value := eventually(condition, seconds):
        return value
    raise AssertionError(f"timed out while waiting for {what}")
