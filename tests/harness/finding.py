"""Finds and runs the tests of a script that are plain functions named `test_...`."""

import os
import random
import sys
import traceback

from checks import check


def find_tests(*scopes, parts=None):
    """Returns pairs of a name and a function. A scope is `globals()` or `vars(module)`.

    A test is chosen if MODULE.NAME contains one of `parts`, which are the script's arguments by default.
    PORTCULLIS_ORDER is a seed that shuffles the tests.
    """
    parts = sys.argv[1:] if parts is None else parts
    known = {
        f"{scope['__name__'].rpartition('.')[2]}.{name}": (name, test)
        for scope in scopes
        for name, test in scope.items()
        if name.startswith("test_")
    }
    if unknown := [part for part in parts if not any(part in name for name in known)]:
        sys.exit(f"no test is named {' or '.join(unknown)}")
    tests = [known[name] for name in known if any(part in name for part in parts or [""])]
    if order := os.environ.get("PORTCULLIS_ORDER"):
        random.Random(order).shuffle(tests)
    return tests


def run_test(name, test, *arguments, log=lambda: ""):
    """An exception fails this test, and the script goes on. `log` returns more text for that failure."""
    try:
        test(*arguments)
    except Exception, SystemExit:
        check(name, False, traceback.format_exc() + log())
