"""Waits for a condition. Every timeout is multiplied by PORTCULLIS_SLOWDOWN."""
import contextlib
import time

from tally import SLOWDOWN

SECONDS = 30  # for what takes milliseconds on an idle machine
PATIENCE = SECONDS * SLOWDOWN  # the same, for the timeouts of sockets and processes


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
