"""Compiles each file alone. In a unity build, its neighbours can hide a missing include until the groups shift."""

import concurrent.futures
import os
import subprocess
import time

from passes import JOBS, Passes, compiler_flags


def check(names: list[str]) -> str:
    """Return the compiler's errors, or an empty string if there are none.

    The files are compiled in order. After PORTCULLIS_ALONE_SECONDS, the rest is left for the next run.
    """
    passes = Passes(names, "c++", __file__)
    deadline = time.monotonic() + float(os.environ.get("PORTCULLIS_ALONE_SECONDS") or "inf")

    def errors(name: str) -> str | None:
        if time.monotonic() > deadline and name != passes.unchecked[0]:
            return None
        done = subprocess.run(["c++", "-fsyntax-only", *compiler_flags(), name], capture_output=True, text=True)
        if done.returncode != 0:
            return f"{name}:\n{done.stderr}"
        passes.add(name)
        return ""

    with concurrent.futures.ThreadPoolExecutor(JOBS) as pool:
        results = list(pool.map(errors, passes.unchecked))
    left = results.count(None)
    print(
        f"compiled alone: {len(results) - left} now, {len(names) - len(results)} earlier, {left} left for lack of time"
    )
    return "".join(filter(None, results))
