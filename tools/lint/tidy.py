"""Runs clang-tidy. Most of its time goes to library headers, so files share a translation unit."""

import concurrent.futures
import os
import pathlib
import re
import subprocess
import tempfile

from passes import BUILD, CLANG_VERSION, JOBS, Passes, compiler_flags

PROGRAM = f"clang-tidy-{CLANG_VERSION}"
UNIT_FILES = 120
# These files are checked alone: performance-unnecessary-value-param searches the whole unit for each finding, and
# has many findings in CLI11's header.
ALONE = {"src/cli/args/parser.cc"}
# These parts of a directory define the same names as the rest. Finding that out by halving would take minutes.
APART = [f"tests/simulation/({names})" for names in ("judge/", "main|play", "race_", r"promise_|\w+_examples")]


def check_together(names: list[str], passes: Passes) -> str:
    with tempfile.NamedTemporaryFile("w", suffix=".cc", dir=BUILD) as unit:
        unit.writelines(f'#include "{os.path.abspath(name)}"\n' for name in names)
        unit.flush()
        done = subprocess.run(
            [
                PROGRAM,
                "--quiet",
                "--config-file=.clang-tidy",
                f"--header-filter=/({'|'.join(map(re.escape, names))})$",
                unit.name,
                "--",
                *compiler_flags(),
            ],
            capture_output=True,
            text=True,
        )
    if "clang-diagnostic-error" in done.stdout and len(names) > 1:  # two files may define the same name
        middle = len(names) // 2
        return check_together(names[:middle], passes) + check_together(names[middle:], passes)
    if done.returncode != 0:
        return done.stdout or done.stderr or f"clang-tidy exited with status {done.returncode}\n"
    for name in names:
        passes.add(name)
    return ""


def units(names: list[str]) -> list[list[str]]:
    """Group the files into translation units. Small libraries have separate namespaces, so they can share one."""
    groups: dict[tuple[str, ...], list[str]] = {}
    for name in names:
        part = name if name in ALONE else next((pattern for pattern in APART if re.match(pattern, name)), None)
        groups.setdefault((part,) if part else pathlib.Path(name).parts[:2], []).append(name)
    shared: list[list[str]] = []
    for key in [key for key in groups if key[0] == "src"]:
        if not shared or len(shared[-1]) + len(groups[key]) > UNIT_FILES:
            shared.append([])
        shared[-1] += groups.pop(key)
    return [sorted(unit, key=lambda name: name.endswith("_test.cc")) for unit in [*shared, *groups.values()]]


def check(names: list[str]) -> str:
    """Return clang-tidy's findings, or an empty string if there are none."""
    passes = Passes(names, PROGRAM, __file__, ".clang-tidy")
    print(f"clang-tidy: {len(passes.unchecked)} now, {len(names) - len(passes.unchecked)} earlier", flush=True)
    with concurrent.futures.ThreadPoolExecutor(JOBS) as pool:
        return "".join(pool.map(lambda group: check_together(group, passes), units(passes.unchecked)))
