#!/usr/bin/env python3
"""Converts the conformance cases of a cel-spec checkout to JSON: convert_cel_spec.py CHECKOUT OUTPUT

Needs protoc and Python's protobuf package, which `./dev suites` installs.
"""

import importlib
import json
import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from typing import Any

# Kubernetes has no protobuf messages or enums in CEL, so the runner counts these cases apart.
PROTOBUF = re.compile(
    r"TestAllTypes|TestRequired|GlobalEnum|cel\.expr\.conformance|google\.protobuf\.?(?!\.|Duration|Timestamp)|\b(Duration|Timestamp)\{"
)
# Kubernetes gives other results for these cases, as recorded in tests/data/cel-kubernetes.
UNLIKE_KUBERNETES = {"string_ext/value_errors/indexof_out_of_range", "timestamps/duration_converters/get_milliseconds"}


def read_suites(checkout: pathlib.Path) -> Iterator[tuple[str, dict[str, Any]]]:
    protos = checkout / "proto"
    names = [
        path.relative_to(protos) for path in protos.glob("cel/expr/**/*.proto") if path.stem != "conformance_service"
    ]
    with tempfile.TemporaryDirectory() as generated:
        subprocess.run(["protoc", f"--python_out={generated}", *names], cwd=protos, check=True)
        sys.path.insert(0, generated)
        modules = {name.stem: importlib.import_module(".".join(name.with_suffix("").parts) + "_pb2") for name in names}
    message, json_format = modules["simple"].SimpleTestFile, importlib.import_module("google.protobuf.json_format")
    for path in sorted(checkout.glob("tests/simple/testdata/*.textproto")):
        # Python's own parser of the text format misreads some escapes.
        encoded = subprocess.check_output(
            ["protoc", f"--encode={message.DESCRIPTOR.full_name}", *names], cwd=protos, input=path.read_bytes()
        )
        yield path.stem, json_format.MessageToDict(message.FromString(encoded))


def main(checkout: pathlib.Path, output: pathlib.Path) -> None:
    for name, suite in read_suites(checkout):
        tests = [
            test | {"section": section["name"]}
            for section in suite.pop("section", [])
            for test in section.get("test", [])
        ]
        suite["tests"] = [test for test in tests if f"{name}/{test['section']}/{test['name']}" not in UNLIKE_KUBERNETES]
        for test in suite["tests"]:
            if PROTOBUF.search(json.dumps(test)):
                test["needsProto"] = True
        (output / f"{name}.json").write_text(json.dumps(suite, indent=1))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*map(pathlib.Path, sys.argv[1:]))
