#!/usr/bin/env python3
"""`portcullis validate` agrees with the API server on seeded edits of CRDs, admission objects and other cluster-level kinds."""

import argparse
import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import programs

# isort: split
import crd_cases
import signing_requests
import validation_cases as cases

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--seed", type=int, default=7)
parser.add_argument(
    "--record", action="store_true", help="run many more cases and rewrite their answers in tests/data/validation"
)
args = parser.parse_args()
objects = cases.load("cluster-objects.yaml")
devices = cases.load("device-objects.yaml")

if programs.version() != programs.BUILT:
    stage.leave_out(
        f"its objects and messages are those of Kubernetes {programs.BUILT}; the scenario `versions` covers the others"
    )
with stage.api_server() as cluster:
    edits = [
        *cases.generate(objects, args.seed, 2500 if args.record else 300),
        *crd_cases.generate(objects, args.seed, 900 if args.record else 100),
    ]
    answers = cases.ask(cluster.api, objects, edits)
    about_devices = cases.ask(
        cluster.api, devices, list(cases.generate(devices, args.seed, 700 if args.record else 80))
    )
    # The second usage is one that an ML-DSA key cannot have even where such keys are allowed.
    requests = [one for use in ("digital signature", "key agreement") for one in signing_requests.load([use]).values()]
    replies = [cluster.api.req("POST", cluster.api.obj_path(one, False) + "?dryRun=All", one)[2] for one in requests]
stage.check("the server answers most cases", len(answers) > 0.8 * len(edits), len(answers))
if args.record:
    cases.save(answers, "cluster-answers.json")
    cases.save(about_devices, "device-answers.json")
for _, difference in cases.compare(stage.BINARY, objects, [], answers):
    stage.check("same answer", not difference, difference)
differences = list(cases.compare_fields(stage.BINARY, devices, about_devices))
stage.check("same verdicts about devices", not differences, differences)
for request, reply, ours in zip(requests, replies, cases.validate(stage.BINARY, requests, [], []), strict=True):
    # The server repeats the whole request in its error, and the command leaves it out.
    causes = reply.get("details", {}).get("causes", [])
    theirs = [f"{one['field']}: {one['message']}".replace(f'"{request["spec"]["request"]}": ', "") for one in causes]
    stage.check(f"same errors for the key {request['metadata']['name']}", ours == theirs, (ours, theirs))
stage.finish()
