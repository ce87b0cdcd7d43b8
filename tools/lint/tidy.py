"""Runs clang-tidy. Most of its time goes to library headers, so files share a translation unit."""

import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import tempfile

BUILD = pathlib.Path("build/lint")
PROGRAM = shutil.which("clang-tidy-22") or "clang-tidy-19"  # whichever ./dev has installed
UNIT_FILES = 120
# performance-unnecessary-value-param searches the whole unit for each of its findings, and has many in CLI11's header.
ALONE = {"src/cli/args/parser.cc"}


def compiler_flags() -> list[str]:
    """The include paths and definitions of all targets, which also serve headers and optional targets."""
    subprocess.run(["cmake", "--preset", "dev", "-B", BUILD], check=True, stdout=subprocess.DEVNULL)
    flags = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        for word in shlex.split(entry["command"].replace("-isystem ", "-isystem")):
            if word.startswith(("-I", "-isystem", "-D")):
                flags[word.split("=")[0]] = word
    return ["-std=c++20", "-w", *flags.values()]


def stamp(name: str) -> pathlib.Path:
    """Exists once this content has passed. Included headers are not part of the key; CI starts without stamps."""
    content = pathlib.Path(".clang-tidy").read_bytes() + f"{PROGRAM} {name}".encode() + pathlib.Path(name).read_bytes()
    return BUILD / "passed" / hashlib.sha256(content).hexdigest()


def check_together(names: list[str], flags: list[str]) -> str:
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
                *flags,
            ],
            capture_output=True,
            text=True,
        )
    if "clang-diagnostic-error" in done.stdout and len(names) > 1:  # two files may define the same name
        middle = len(names) // 2
        return check_together(names[:middle], flags) + check_together(names[middle:], flags)
    if done.returncode != 0:
        return done.stdout or done.stderr or f"clang-tidy exited with status {done.returncode}\n"
    for name in names:
        stamp(name).touch()
    return ""


def units(names: list[str]) -> list[list[str]]:
    """Libraries have their own namespaces, so small ones can share a unit. Programs cannot."""
    groups: dict[tuple[str, ...], list[str]] = {}
    for name in names:
        groups.setdefault((name,) if name in ALONE else pathlib.Path(name).parts[:2], []).append(name)
    shared: list[list[str]] = []
    for key in [key for key in groups if key[0] == "src"]:
        if not shared or len(shared[-1]) + len(groups[key]) > UNIT_FILES:
            shared.append([])
        shared[-1] += groups.pop(key)
    return [sorted(unit, key=lambda name: name.endswith("_test.cc")) for unit in [*shared, *groups.values()]]


def check(names: list[str]) -> str:
    """The findings; empty if there are none."""
    groups = units([name for name in names if not stamp(name).exists()])
    if not groups:
        return ""
    flags = compiler_flags()
    (BUILD / "passed").mkdir(exist_ok=True)
    with concurrent.futures.ThreadPoolExecutor(int(os.environ.get("PORTCULLIS_JOBS", "1"))) as pool:
        return "".join(pool.map(lambda group: check_together(group, flags), groups))
