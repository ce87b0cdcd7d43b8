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
for one, (status, _, body), ours in zip(
    objects, answers, version_cases.verdicts(stage.BINARY, minor, objects), strict=True
):
    stage.check(
        f"same verdict in 1.{minor}",
        (status == 201) == (not ours),
        f"{json.dumps(one)}\n  server: {body.get('message')}\n  ours: {ours}",
    )
if args.record:
    verdicts = version_cases.recorded() | {
        f"1.{minor}": "".join("y" if answer[0] == 201 else "n" for answer in answers)
    }
    version_cases.VERDICTS.write_text(json.dumps(verdicts, indent=1, sort_keys=True) + "\n")
stage.finish()
