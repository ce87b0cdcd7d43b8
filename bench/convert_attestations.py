#!/usr/bin/env python3
"""Lets Kyverno judge converted conditions on attestations (README.md, "Quality of conversions").

It needs cosign 3 and docker-registry on the PATH, and runs in a network namespace that has only loopback.
The exit status is 1 if Kyverno answers differently for a classic policy and its conversion.
"""

import argparse
import collections
import json
import pathlib
import random
import subprocess
import sys

import yaml

sys.dont_write_bytecode = True
sys.path[:0] = [str(pathlib.Path(__file__).resolve().parents[1] / "tests" / part) for part in ("e2e", "cli")]
from framework import programs
from drawn_predicates import draw_conditions, draw_document
from admission.parity.cluster import PORTCULLIS, Cluster, kyverno_in, new_cluster, thing
from admission.parity.dice import Json
from registries import Cosign, Front, classic_images, running_registry
from framework.whole_cluster import isolation

SCAN = "https://example.com/scan/v1"
CLEAN = {"key": "{{ critical }}", "operator": "Equals", "value": 0}


def attested(front: Front, name: str, predicates: dict[Cosign, Json], bundle: bool) -> str:
    image = f"{name}@{front.registry.push(name)}"
    file = front.registry.directory / "predicate.json"
    flags = [
        "--yes",
        f"--predicate={file}",
        f"--type={SCAN}",
        "--use-signing-config=false",
        "--tlog-upload=false",
        f"--new-bundle-format={bundle}",
    ]
    for signer, predicate in predicates.items():
        file.write_text(json.dumps(predicate))
        signer.run("attest", f"--key={signer.prefix}.key", *flags, f"{front.registry.address}/{image}")
    return f"{front.address}/{image}"


def attestor_set(count: int, *signers: Cosign) -> Json:
    """Return an attestor set for these signers, with settings that keep Kyverno from calling Sigstore's servers."""
    return {
        "count": count,
        "entries": [
            {"keys": {"publicKeys": one.public, "rekor": {"ignoreTlog": True}, "ctlog": {"ignoreSCT": True}}}
            for one in signers
        ],
    }


def policy_for(name: str, conditions: Json, attestors: list[Json], bundle: bool) -> Json:
    """Return an image policy that matches only the Pods with the same name as the policy."""
    attestation = {"type": SCAN, "attestors": attestors, "conditions": [conditions]}
    policy = classic_images(type="SigstoreBundle" if bundle else "Cosign", attestations=[attestation])
    policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["names"] = [name]
    return policy | {"metadata": {"name": name, "annotations": {"pod-policies.kyverno.io/autogen-controllers": "none"}}}


def converted(policies: list[Json]) -> list[Json]:
    command = [str(PORTCULLIS.program), "convert", "-", "--attestation-conditions", "--max-objects=1"]
    return list(
        yaml.safe_load_all(
            subprocess.run(
                command, input=yaml.safe_dump_all(policies), capture_output=True, text=True, check=True
            ).stdout
        )
    )


def denial(cluster: Cluster, name: str, image: str) -> str:
    """Return the message with which a Pod is denied, or an empty string if it is admitted."""
    reply = cluster.create(
        thing("Pod", name, "default", spec={"containers": [{"name": "app", "image": image}]}), "?dryRun=All"
    )
    return "" if reply.code == 201 else " ".join(reply.body["message"].split())


def install(cluster: Cluster, policies: list[Json], unsigned: str) -> None:
    cluster.wait("Kyverno's certificate", lambda: cluster.create(policies[0], "?dryRun=All").code < 500)
    for policy in policies:
        if (reply := cluster.create(policy)).code != 201:
            sys.exit(f"Kyverno rejects a policy: {reply.body['message']}")
    cluster.wait(
        "the policies", lambda: all("denied" in denial(cluster, one["metadata"]["name"], unsigned) for one in policies)
    )


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument(
        "--kyverno", metavar="DIR", type=pathlib.Path, required=True, help="Kyverno's executables, and its CRDs in crds"
    )
    parser.add_argument("--policies", type=int, default=30, help="how many to draw")
    parser.add_argument("--images", type=int, default=12, help="how many to draw")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--tags", action="store_true", help="store the attestations under tags, as cosign 2 does")
    args = parser.parse_args()
    programs.api_server()
    isolation.isolate()
    draw, bundle = random.Random(args.seed), not args.tags
    counts: collections.Counter[str] = collections.Counter()
    with running_registry() as registry, Front(registry, "referrers") as front:
        ann, bob = Cosign(front, "ann"), Cosign(front, "bob")
        signed = [{ann: draw_document(draw)} for _ in range(args.images)]
        signed += [{ann: {"critical": first}, bob: {"critical": second}} for first in (0, 1) for second in (0, 1)]
        images = {attested(front, f"app{i}", one, bundle): list(one.values()) for i, one in enumerate(signed)}
        rules = [(draw_conditions(draw), [attestor_set(1, ann)]) for _ in range(args.policies)]
        for sets in (
            [attestor_set(1, ann, bob)],
            [attestor_set(2, ann, bob)],
            [attestor_set(1, ann), attestor_set(1, bob)],
        ):
            rules.append(({"all": [CLEAN]}, sets))
        rules.append(({"any": [CLEAN, CLEAN | {"key": "{{ score }}"}]}, [attestor_set(1, ann)]))
        old, new = (
            [policy_for(f"{side}{i}", *rule, bundle) for i, rule in enumerate(rules)] for side in ("old", "new")
        )
        policies = old + converted(new)
        with new_cluster(args.kyverno / "crds") as cluster, cluster.engine(kyverno_in(args.kyverno)):
            install(cluster, policies, attested(front, "unsigned", {}, bundle))
            for i, (conditions, _) in enumerate(rules):
                for image, predicates in images.items():
                    before, after = (denial(cluster, f"{side}{i}", image) for side in ("old", "new"))
                    if bool(before) != bool(after):
                        print(f"FAIL {json.dumps(conditions)} on {json.dumps(predicates)}: {before or after}")
                    counts[f"{'denied' if before else 'admitted'}, then {'denied' if after else 'admitted'}"] += 1
    print(json.dumps(counts))
    return int(counts.keys() != {"denied, then denied", "admitted, then admitted"})


if __name__ == "__main__":
    sys.exit(main())
