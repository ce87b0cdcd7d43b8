#!/usr/bin/env python3
"""`portcullis validate --kubernetes-version` gives the server's verdict on objects aimed at the differences between versions."""

import argparse
import json
import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage

# isort: split
import version_cases

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--record", action="store_true", help="keep this server's verdicts in tests/data/validation")
args = parser.parse_args()
objects = version_cases.load()

with stage.api_server() as cluster:
    api = cluster.api
    version = api.req("GET", "/version")[2]
    minor = int(version.get("emulationMinor", version["minor"]))
    answers = [
        api.req("POST", api.obj_path(one, False) + "?dryRun=All&fieldValidation=Strict", one)
        if (one["apiVersion"], one["kind"]) in api.kinds
        else (404, None, {"message": "not served"})
        for one in objects
    ]
# A server that emulates an older version still knows the fields of its own, so it cannot answer for an object that has one.
own_fields = [f"(added in Kubernetes 1.{later})" for later in range(minor + 1, int(version["minor"]) + 1)]
letters = ""
for one, (status, _, body), ours in zip(
    objects, answers, version_cases.verdicts(stage.BINARY, minor, objects), strict=True
):
    if any(error.endswith(tuple(own_fields)) for error in ours):
        letters += "-"
        continue
    letters += "y" if status == 201 else "n"
    stage.check(
        f"same verdict in 1.{minor}",
        (status == 201) == (not ours),
        f"{json.dumps(one)}\n  server: {body.get('message')}\n  ours: {ours}",
    )
if args.record:
    verdicts = version_cases.recorded() | {f"1.{minor}": letters}
    version_cases.VERDICTS.write_text(json.dumps(verdicts, indent=1, sort_keys=True) + "\n")
stage.finish()
