"""Compiles each file alone. In a unity build, its neighbours can hide a missing include until the groups shift."""

import concurrent.futures
import os
import subprocess

import tidy


def check(names: list[str]) -> str:
    """The compiler's errors; empty if there are none."""
    command = ["c++", "-fsyntax-only", *tidy.compiler_flags()]

    def errors(name: str) -> str:
        done = subprocess.run([*command, name], capture_output=True, text=True)
        return f"{name}:\n{done.stderr}" if done.returncode else ""

    jobs = int(os.environ.get("PORTCULLIS_JOBS", "1"))
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        return "".join(pool.map(errors, names))
