#!/usr/bin/env python3
"""Seeds of the controllers' simulation give the same objects on a real API server: simulation_replay [SEED...]

The simulator leaves out the faults and the steps that race, and prints the other requests with the objects that each one leads to.
"""

import json
import pathlib
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.installation import eventually

from controllers.cases import common
from controllers.cases.pauses_and_retries import allow

SIMULATOR = pathlib.Path(stage.BINARY).with_name("controller_simulator")
SEEDS = ["2", "3"]
COLLECTIONS = {
    "ConfigMap": "/api/v1/namespaces/%s/configmaps",
    "Secret": "/api/v1/namespaces/%s/secrets",
    "Deployment": "/apis/apps/v1/namespaces/%s/deployments",
}


def random_part(o):
    """What a rule has drawn for the object, if anything."""
    if o["kind"] == "Deployment":
        return o["spec"]["template"]["metadata"].get("annotations")
    return o.get("data") if o["metadata"]["name"].startswith("password-") else None


def summary(objects, earlier):
    """What both clusters must agree on. Of a random value, that is whether it differs from the one in `earlier`."""
    drawn = {o["metadata"]["name"]: random_part(o) for o in earlier}
    out = []
    for o in objects:
        if o["kind"] not in COLLECTIONS:
            continue
        name, labels, value = o["metadata"]["name"], o["metadata"].get("labels", {}), random_part(o)
        content = o.get("data") if value is None else "kept" if value == drawn.get(name) else "new"
        annotations = None if o["kind"] == "Deployment" else o["metadata"].get("annotations")
        out.append(
            json.dumps(
                [
                    "tombstone" if name.startswith("tombstone-") else name,
                    content,
                    annotations,
                    {key: text for key, text in labels.items() if not key.endswith("-uid")},
                ],
                sort_keys=True,
            )
        )
    return sorted(out)


def stored_objects(site):
    return [
        item | {"kind": kind}
        for kind, path in COLLECTIONS.items()
        for item in site.api.req("GET", path % "shop")[2]["items"]
    ]


def send(site, requests):
    """Returns the policies that were created or edited."""
    policies = []
    for request in requests:
        status, _, answer = site.api.req(
            request["method"],
            request["target"],
            request.get("body", "").encode() or None,
            user={"username": request["user"], "groups": ["system:masters"]},
            ctype="application/merge-patch+json" if request["method"] == "PATCH" else "application/json",
        )
        assert status < 300 or (status, request["target"]) == (409, "/api/v1/namespaces"), (request, answer)
        if answer["kind"].endswith("Policy") and request["method"] != "DELETE":
            policies.append(answer)
    return policies


def replay(site, seed):
    setup, *steps = map(
        json.loads,
        subprocess.run([SIMULATOR, "--transcript", seed], capture_output=True, check=True).stdout.splitlines(),
    )
    print(f"seed {seed}:{setup['step']}", flush=True)
    allow(site, "apps", "deployments")
    policies = send(site, setup["requests"])
    replica = common.start(site, *(word for word in setup["step"].split() if word.startswith("--")))
    site.wait_ready(*policies)
    common.settle(replica)
    simulated, real = setup["objects"], stored_objects(site)
    for step in steps:
        site.wait_ready(*send(site, step["requests"]))
        wanted = summary(step["objects"], simulated)
        _ = eventually(
            lambda wanted=wanted, real=real: summary(stored_objects(site), real) == wanted
        )  # the check below shows the difference
        common.settle(replica)
        simulated, earlier, real = step["objects"], real, stored_objects(site)
        found = summary(real, earlier)
        if not stage.check(
            f"seed {seed}, after {step['step']}",
            found == wanted,
            f"only real: {set(found) - set(wanted)}; only simulated: {set(wanted) - set(found)}",
        ):
            return


def main():
    if not SIMULATOR.exists():
        sys.exit(f"no simulator at {SIMULATOR}: run ./dev e2e simulation_replay")
    with common.installed() as site:
        for seed in sys.argv[1:] or SEEDS:
            replay(site, seed)
            site.reset()
    stage.finish()


if __name__ == "__main__":
    main()
