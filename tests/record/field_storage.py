"""Makes tools/k8s_storage.txt from the Go types of Kubernetes, because an OpenAPI document does not say how a field is stored."""

import functools
import json
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from typing import Any, NamedTuple

HEADER = """\
# How the API server stores each type, which its OpenAPI document does not say (Kubernetes %s).
# p: fields that are nil when absent, so that a zero value (0, false, "") stays. a: fields that are
# always written, with their zero value (null for a list or map) when the user left them out.
"""
# These rely on the layout that gofmt gives to every file of Kubernetes.
STRUCT = re.compile(r"^type (\w+) struct \{\n(.*?)^\}", re.M | re.S)
DERIVED = re.compile(r"^type (\w+) (?:= )?([\w.]+)$", re.M)
FIELD = re.compile(r'^\t(?:\w+ +)?([^\s/]\S*) +`(?:[^`]* )?json:"([^"]*)"', re.M)
IMPORT = re.compile(r'^(?:import |\t)(?:(\w+) )?"(k8s\.io/[^"]+)"$', re.M)


class Field(NamedTuple):
    name: str
    is_pointer: bool
    options: list[str]


@functools.cache
def module_directory(module: str) -> pathlib.Path:
    """Downloads MODULE@VERSION through the Go module proxy, unless it is in Go's cache."""
    with tempfile.TemporaryDirectory() as empty:
        # Go refuses a module that needs a newer toolchain, unless it may download that too.
        command = ["env", "GOTOOLCHAIN=auto", "go", "mod", "download", "-json", module]
        done = subprocess.run(command, cwd=empty, capture_output=True, text=True)
    if done.returncode:
        sys.exit(f"go mod download {module}: {done.stdout}{done.stderr}")
    return pathlib.Path(json.loads(done.stdout)["Dir"])


@functools.cache
def declarations(package: str, version: str) -> dict[str, tuple[list[tuple[str, str]], dict[str, str]]]:
    """For each type of a package: the Go type and JSON tag of its fields, and the imports of its file."""
    domain, module, path = package.split("/", 2)
    found = {}
    for file in (module_directory(f"{domain}/{module}@v0.{version.partition('.')[2]}") / path).glob("*.go"):
        if not file.name.endswith("_test.go"):
            text = file.read_text()
            imports = {alias or target.rpartition("/")[2]: target for alias, target in IMPORT.findall(text)}
            found |= {name: (FIELD.findall(body), imports) for name, body in STRUCT.findall(text)}
            found |= {
                name: ([(base, "")], imports) for name, base in DERIVED.findall(text)
            }  # as if it embedded its base
    return found


def fields(package: str, struct: str, version: str) -> Iterator[Field]:
    """With those of embedded structs, as JSON has them."""
    members, imports = declarations(package, version)[struct]
    for go_type, tag in members:
        name, *options = tag.split(",")
        if name:
            yield Field(name, go_type.startswith("*"), options)
        else:
            alias, _, embedded = go_type.lstrip("*").rpartition(".")
            yield from fields(imports[alias] if alias else package, embedded, version)


def is_always_written(field: Field, schema: dict[str, Any]) -> bool:
    """Go's `omitempty` has no effect on a struct, which OpenAPI shows as a reference."""
    is_struct = not field.is_pointer and ("$ref" in schema or "allOf" in schema)
    return "omitzero" not in field.options and ("omitempty" not in field.options or is_struct)


def table(types: dict[str, Any], version: str, older: dict[str, str]) -> str:
    """`types` are the OpenAPI schemas by name, such as io.k8s.api.core.v1.Pod. `version` is like 1.37.2.

    For each type that this version no longer has, `older` names a release that has it.
    """
    text = HEADER % version
    for name, schema in sorted(types.items()):
        properties = schema.get("properties")
        if not properties:
            continue
        *path, struct = name.removeprefix("io.k8s.").split(".")
        release = older.get(name, version)
        known = {field.name: field for field in fields("/".join(["k8s.io", *path]), struct, release)}
        if missing := properties.keys() - known.keys():
            sys.exit(f"the Go type of {name} lacks the fields {', '.join(sorted(missing))}")
        lists = {
            "p": [key for key in sorted(properties) if known[key].is_pointer],
            "a": [key for key in sorted(properties) if is_always_written(known[key], properties[key])],
        }
        if any(lists.values()):
            text += " ".join([name, *(f"{letter}={','.join(keys)}" for letter, keys in lists.items() if keys)]) + "\n"
    return text
