"""Remembers in the user's cache which C++ files have passed a check, so that no checkout repeats it.

The cache key covers the checker's version and settings, the file's content, and every header that it includes.
"""

import functools
import hashlib
import json
import os
import pathlib
import shlex
import shutil
import subprocess

BUILD = pathlib.Path("build/lint")
CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "portcullis/lint-passes"
CLANG_VERSION = 22
JOBS = int(os.environ.get("PORTCULLIS_JOBS", "1"))


@functools.cache
def compiler_flags() -> list[str]:
    """Return the include paths and definitions of all targets, which also suit headers and optional targets."""
    subprocess.run(["cmake", "--preset", "dev", "-B", BUILD], check=True, stdout=subprocess.DEVNULL)
    flags = {}
    for entry in json.loads((BUILD / "compile_commands.json").read_text()):
        for word in shlex.split(entry["command"].replace("-isystem ", "-isystem")):
            if word.startswith(("-I", "-isystem", "-D")):
                flags[word.split("=")[0]] = word
    return ["-std=c++23", "-w", *flags.values()]


def files_read_by(names: list[str]) -> dict[str, list[str]]:
    """Map each file to the files that the preprocessor reads for it. A file with a missing header is left out."""
    command = [shutil.which(f"clang++-{CLANG_VERSION}"), *compiler_flags(), "-xc++", "-c"]
    database = BUILD / "scanned.json"
    entries = [
        {"directory": os.getcwd(), "file": name, "arguments": [*command, name, "-o", f"{name}.o"]} for name in names
    ]
    database.write_text(json.dumps(entries))
    scan = [f"clang-scan-deps-{CLANG_VERSION}", f"--compilation-database={database}", "-j", str(JOBS)]
    rules = subprocess.run(scan, capture_output=True, text=True).stdout.replace("\\\n", " ")
    found = {}
    for rule in rules.splitlines():
        target, *paths = shlex.split(rule) if "\\" in rule else rule.split()
        found[target.removesuffix(".o:")] = paths
    return found


@functools.cache
def digest_of(path: str) -> str:
    return hashlib.sha256(pathlib.Path(path).read_bytes()).hexdigest()


class Passes:
    def __init__(self, names: list[str], program: str, *settings: str) -> None:
        """`settings` are the files that decide how `program` runs."""
        version = subprocess.run([program, "--version"], check=True, capture_output=True, text=True).stdout
        common = [version, *map(digest_of, settings), *compiler_flags()]
        self.stamps = {}
        for name, paths in files_read_by(names).items():
            key = "\n".join([*common, name, *map(digest_of, paths)]).replace(os.getcwd(), ".")
            self.stamps[name] = CACHE / hashlib.sha256(key.encode()).hexdigest()
        self.unchecked = [name for name in names if name not in self.stamps or not self.stamps[name].exists()]
        CACHE.mkdir(parents=True, exist_ok=True)

    def add(self, name: str) -> None:
        if name in self.stamps:
            self.stamps[name].touch()
