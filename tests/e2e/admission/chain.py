#!/usr/bin/env python3
"""The rules of ../../chain/README.md in a real API server: chain [SETS [FIRST SEED]]

With PORTCULLIS_EARLIER, the executable of an earlier release, it checks an upgrade instead: each release answers the other's webhooks.
"""

import copy
import os
import pathlib
import re
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.installation import eventually, installed
from service import Service
from stage import check

from admission.chain_cluster import admissible, in_cluster, offline, prepare, sets, warns_of_conditions

UNREACHABLE = "no admission request reaches"


def enact(site, drawn, policies, seed):
    for policy in policies:
        answer = site.create(admissible(policy), dry=False)
        check(f"seed {seed}: the policy is accepted", answer.allowed, answer)
        name = policy["metadata"]["name"]
        check(
            f"seed {seed}: {name} is warned of if it is unreachable",
            any(UNREACHABLE in text for text in answer.warnings) == (name in drawn.unreachable + drawn.outdated),
            (policy, answer.warnings),
        )
    site.wait_ready(*policies)


def enforces(policy):
    spec = policy["spec"]
    return (
        spec.get("validationActions") == ["Deny"]
        or spec.get("rules", [{}])[0].get("validate", {}).get("failureAction") == "Enforce"
    )


def violating(request, policy):
    """The same creation, with the letter that makes the policy deny."""
    aimed = copy.deepcopy(request)
    aimed["object"]["metadata"]["annotations"]["deny"] = policy["metadata"]["name"][-1]
    return aimed


def enact_in_turn(site, replica, seed, drawn, requests):
    """Each enforcing policy alone, then all that validate, and the mutations last."""
    validating = [policy for policy in drawn.policies if policy["metadata"]["name"][-1] in drawn.denying]
    denied, before = [], replica.metric("portcullis_policies")
    for policy in filter(enforces, validating if len(validating) > 1 else []):
        enact(site, drawn, [policy], seed)
        aimed = [violating(request, policy) if request["operation"] == "CREATE" else request for request in requests]
        denied += [request for request in aimed if not in_cluster(site, request)[0]]
        site.remove(policy)
        assert eventually(lambda: replica.metric("portcullis_policies") == before)
    enact(site, drawn, validating, seed)
    for request in denied:
        check(f"seed {seed}: what a policy denies alone stays denied", not in_cluster(site, request)[0], request)
    enact(site, drawn, [policy for policy in drawn.policies if policy not in validating], seed)


def load(replica, change, exceptions):
    """Exceptions have no status that would show when they count."""
    for exception in exceptions:
        before = replica.generation()
        change(exception)
        assert eventually(lambda before=before: replica.generation() > before)


def play(site, replica, seed, drawn):
    requests = [
        request
        for request in drawn.requests
        if request["operation"] == "CREATE" or request["kind"]["kind"] != "Namespace"
    ]
    stored = [request["oldObject"] for request in requests if request["oldObject"]]
    for o in stored:
        stage.require(
            "the old object", lambda o=o: site.create(o, dry=False).allowed
        )  # once the last set's webhooks have gone
    before = replica.metric("portcullis_policies")
    load(replica, lambda o: eventually(lambda: site.create(o, dry=False).allowed), drawn.trusted)
    enact_in_turn(site, replica, seed, drawn, requests)
    wanted = offline(site, drawn.policies + drawn.trusted, requests)
    for request in requests:
        got, answer = in_cluster(site, request)
        if wanted[request["uid"]] and not got and "is forbidden: expression" in str(answer):
            if not request["subResource"]:  # which apply cannot be given
                check(
                    f"seed {seed}: apply warns of the conditions that deny",
                    warns_of_conditions(site, drawn.policies + drawn.trusted, request),
                    (request, str(answer)),
                )
            continue
        check(
            f"seed {seed}: the cluster decides as apply does",
            got == wanted[request["uid"]],
            (request, wanted[request["uid"]], str(answer)),
        )
    for policy in drawn.policies:
        status = site.get(policy)["status"]
        says = any(
            c["status"] == "False" and UNREACHABLE in c["message"]
            for c in status.get("conditionStatus", status)["conditions"]
        )
        check(
            f"seed {seed}: the status says whether the policy is unreachable",
            says == (policy["metadata"]["name"] in drawn.unreachable + drawn.outdated),
            status,
        )
        site.remove(policy)
    stage.require("the policies to go", lambda: replica.metric("portcullis_policies") == before)
    load(replica, site.remove, drawn.trusted)
    for o in stored:
        stage.require("the old object to go", lambda o=o: site.remove(o).allowed)


def play_all(site, drawn):
    for compat, has_crowd in sorted({(one.compat, one.has_crowd) for one in drawn.values()}):
        crowd = sets.crowd() * has_crowd
        site.put(*crowd)
        replica = site.replica("--exception-namespace=" + sets.TRUSTED, *["--kyverno-compat"] * compat)
        site.wait_ready(*crowd)
        stage.require("the webhooks", lambda: site.registered())
        for seed, one in drawn.items():
            if (one.compat, one.has_crowd) == (compat, has_crowd):
                play(site, replica, seed, one)
        site.reset()


def answers(site, service, replicas, drawn):
    """For each replica, what the cluster does with each request while that replica answers."""
    requests = [request for request in drawn.requests if request["operation"] == "CREATE"]
    service.lead_to(replicas[0])
    before = replicas[0].metric("portcullis_policies")
    accepted = [
        policy
        for policy in drawn.policies
        if policy["metadata"]["name"] not in drawn.unreachable and site.create(admissible(policy), dry=False).allowed
    ]
    site.wait_ready(*accepted)
    out = []
    for replica in replicas:
        service.lead_to(replica)
        out.append([(request, *in_cluster(site, request)) for request in requests])
    for policy in accepted:
        site.remove(policy)
    stage.require(
        "the policies to go", lambda: all(replica.metric("portcullis_policies") == before for replica in replicas)
    )
    return out


def runs(outcome, letter):
    """How often the mutation with that letter has changed the object."""
    return re.findall(r"(\w)(?:[\w.]+?/)??v\d", outcome[1]["trail"]).count(letter)


def upgrade(site, drawn, earlier):
    service, seen = None, {seed: [] for seed in drawn}
    for compat, leader, follower in (
        (compat, *pair) for compat in (False, True) for pair in ((earlier, None), (None, earlier))
    ):
        replicas = [
            site.replica(*["--kyverno-compat"] * compat, asked=False, binary=binary) for binary in (leader, follower)
        ]
        service = service or Service(replicas, site.port)
        for seed, one in drawn.items():
            if one.compat == compat:
                seen[seed] += answers(site, service, replicas, one)
        site.reset()
    for seed, rounds in seen.items():
        for (request, old, first), new_answers, (_, new, second), old_answers in zip(*rounds, strict=True):
            for who, (_, got, answer) in (
                ("this release answers the earlier one's webhooks", new_answers),
                ("the earlier release answers ours", old_answers),
            ):
                detail = (request, str(first), str(second), str(answer))
                if (
                    bool(old) == bool(new)
                    and check(f"seed {seed}: {who} with the verdict of both", bool(got) == bool(new), detail)
                    and got
                ):
                    check(
                        f"seed {seed}: {who}, and runs no mutation more often than both",
                        all(
                            runs(got, letter) <= max(runs(old, letter), runs(new, letter), 1)
                            for letter in drawn[seed].letters
                        ),
                        detail,
                    )
                    check(
                        f"seed {seed}: {who}, and loses no mutation",
                        all(
                            runs(got, letter) >= min(runs(old, letter), runs(new, letter))
                            for letter in drawn[seed].letters
                        ),
                        detail,
                    )


def main():
    count, first = (int(word) for word in [*sys.argv[1:], *(str(40 // stage.SAMPLE or 1), "0")[len(sys.argv) - 1 :]])
    drawn = {seed: sets.Draw(seed) for seed in range(first, first + count)}
    with installed() as site:
        prepare(site)
        if earlier := os.environ.get("PORTCULLIS_EARLIER"):
            upgrade(site, drawn, earlier)
        else:
            play_all(site, drawn)
    stage.finish()


main()
