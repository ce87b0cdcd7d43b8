#!/usr/bin/env python3
"""`portcullis validate` agrees with the API server on seeded edits of valid manifests, as creates and as updates."""

import argparse
import copy
import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import programs

# isort: split
import random_crds
import validation_cases as cases

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--seed", type=int, default=7)
parser.add_argument("--record", action="store_true", help="run many more cases and rewrite tests/data/validation")
args = parser.parse_args()
objects, crds = cases.load("objects.yaml"), cases.load("crds.yaml")


def check(originals, definitions, answered):
    for _, difference in cases.compare(stage.BINARY, originals, definitions, answered):
        stage.check("same answer", not difference, difference)


def exported(api):
    """Objects as the server returns them can stand as --old for their manifests, and for themselves."""
    stored = [api.req("POST", api.obj_path(item, False) + "?dryRun=All", item)[2] for item in objects]
    for manifests in objects, stored:
        for item, errors in zip(manifests, cases.validate(stage.BINARY, manifests, crds, stored), strict=True):
            stage.check(f"unchanged {item['kind']}", item["kind"] != "Status" and not errors, errors)


def ratcheting(api, crd, original, invalid):
    """Stores an object under a loose schema, so that it violates the real one, and then updates it."""

    def set_schema(schema):
        versions = [{**crd["spec"]["versions"][0], "schema": schema}]
        api.req("PATCH", api.obj_path(crd), {"spec": {"versions": versions}}, ctype="application/merge-patch+json")

    old = copy.deepcopy(original)
    old["spec"].update(invalid)
    set_schema({"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}})
    stage.check("stored", stage.wait_for(lambda: api.create(old)[0] == 201))
    set_schema(crd["spec"]["versions"][0]["schema"])
    stage.check("tightened", stage.wait_for(lambda: api.create(old)[0] == 422))
    updates = [case for case in cases.generate([old], args.seed, 400) if case.update]
    check([old], [crd], cases.ask(api, [old], updates))


if programs.version() != programs.BUILT:
    stage.leave_out(
        f"its objects and messages are those of Kubernetes {programs.BUILT}; the scenario `versions` covers the others"
    )
with stage.api_server() as cluster:
    cases.install(cluster.api, crds)
    exported(cluster.api)
    edits = list(cases.generate(objects, args.seed, 9000 if args.record else 500))
    # On either side of the cost limit of one rule.
    edits += [cases.Case(len(objects) - 1, ["spec", "work"], [1] * size, False) for size in (370, 385)]
    answers = cases.ask(cluster.api, objects, edits)
    stage.check("few answers depend on the cluster", len(answers) > 0.9 * len(edits), len(answers))
    if args.record:
        cases.save(answers)
    check(objects, crds, answers)
    ratcheting(cluster.api, crds[0], objects[-2], {"code": "A", "tags": ["a", "a"], "weights": {"a": 0, "b": 1}})
    ratcheting(cluster.api, crds[1], objects[-1], {"timeout": "5m", "steps": [{"run": "long"}, {"run": "b"}]})
    generated, samples = random_crds.definitions(args.seed, 12)
    cases.install(cluster.api, generated)
    check(samples, generated, cases.ask(cluster.api, samples, list(random_crds.mistyped(samples, args.seed, 1500))))
    for definition in crds + generated:
        cluster.api.delete(definition)
stage.finish()
