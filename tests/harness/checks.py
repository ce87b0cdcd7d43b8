"""Counts the results of one test program, and ends it with the line that tally.py reads. A skip is never a pass."""
import closing

LONGEST_DETAIL = 4000  # characters
counts = {"passed": 0, "failed": 0, "skipped": 0}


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
    print(f"---- {reason}", flush=True)


def finish():
    closing.finish(**counts)
