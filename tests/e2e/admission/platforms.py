#!/usr/bin/env python3
"""Policies stay enforced behind a platform that edits or refuses our webhook configurations: platforms [SETS [FIRST SEED]]

The sets are those of ../../chain/README.md. Without arguments it runs fixed cases too.
"""

import json
import pathlib
import signal
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.installation import CONFIGURATIONS, LEASE, eventually, installed
from framework.interference import Platform, names_resource
from framework.objects import grant, mutating, rules, validating
from operators import run
from stage import check

from admission.chain_cluster import admissible, in_cluster, offline, prepare, sets, write

SAMPLE = (38, 40, 41, 43)  # an added match condition, removed webhooks, refused rules, refused match conditions
PHASES = ("mutating", "validating")
PROBLEMS, WEAKENED = "portcullis_registration_problems", "portcullis_weakened_webhooks"
APPEND = "[JSONPatch{op: 'add', path: '/metadata/annotations/trail', value: object.metadata.annotations.trail + '%s'}]"


def name_of(policy):
    return policy["metadata"]["name"]


def conditions(site, policy):
    """By type, those for the policy's current version."""
    stored = site.get(policy)
    status = stored.get("status", {})
    return {
        c["type"]: c
        for c in status.get("conditionStatus", status).get("conditions", [])
        if c["observedGeneration"] == stored["metadata"]["generation"]
    }


def complaint(site, policy):
    """What its status says against its webhooks; None if it has no status."""
    found = conditions(site, policy)
    relevant = [found[kind] for kind in ("Ready", "WebhookConfigured", "WebhookIntact") if kind in found]
    return " ".join(c["message"] for c in relevant if c["status"] == "False") if relevant else None


def is_blamed(site, policy):
    return "refuses" in (complaint(site, policy) or "")


def stored_webhooks(site):
    return [site.registered(phase) for phase in PHASES]


def is_at_rest(platform):
    """Whether the leader renews its Lease twice without a write or a dry run."""

    def renewals():
        return platform.calls.count(("PUT", LEASE))

    writes, last = len(platform.writes), renewals() + 2
    return (
        stage.wait_for(lambda: renewals() >= last or len(platform.writes) > writes) and len(platform.writes) == writes
    )


def restart(site, replica, platform, *options):
    replica.process.send_signal(signal.SIGINT)
    replica.process.wait(stage.PATIENCE)
    return site.replica(*options, proxy=platform)


def is_refused_alone(site, platform, policy):
    status, output, _ = run(
        [
            stage.BINARY,
            "webhooks",
            "generate",
            write(site, "alone.yaml", [policy]),
            "--crd",
            site.folder / "crds.yaml",
            "-o",
            "json",
        ]
    )
    return status == 0 and any(map(platform.is_refused, json.loads(output)["items"]))


def check_verdicts(site, what, drawn, requests, blamed, weakened):
    """The cluster decides as `apply` does for the other policies. An impaired one may still act on the requests that reach it."""
    impaired = blamed + weakened
    if any(name_of(p)[-1] not in drawn.denying and (p in weakened or "namespace" in p["metadata"]) for p in impaired):
        return  # nobody knows which objects such a mutation has changed
    others = [policy for policy in drawn.policies if policy not in impaired]
    wanted = offline(site, others, requests) if others else {}
    for request in requests * bool(others):
        got, answer = in_cluster(site, request)
        # The chain's own scenario checks the denials by match conditions.
        if got or not any(text in answer.message for text in ("is forbidden: expression", *map(name_of, impaired))):
            check(
                f"{what}: every other policy is enforced",
                got == wanted[request["uid"]],
                (request, wanted[request["uid"]], str(answer)),
            )


def check_visible(site, what, replica, platform, policies):
    """Returns the policies that are blamed for a refusal, and those with a weakened webhook."""
    paths = [hook["clientConfig"]["service"]["path"] for hooks in platform.weakened.values() for hook in hooks]
    weakened = [policy for policy in policies if any(name_of(policy) in path.split("/") for path in paths)]
    blamed = [policy for policy in policies if is_blamed(site, policy)]
    complaints = {name_of(policy): complaint(site, policy) for policy in policies}
    check(
        f"{what}: only the policies of weakened or refused webhooks say so",
        {name for name, text in complaints.items() if text != ""} == set(map(name_of, weakened + blamed)),
        (complaints, paths),
    )
    check(
        f"{what}: the metric counts the weakened webhooks",
        replica.metric(WEAKENED) == len(paths),
        (replica.metric(WEAKENED), paths),
    )
    problems = replica.metric(PROBLEMS)
    check(
        f"{what}: a refusal counts as a problem, and an edit does not",
        problems == 0 if platform.edit else problems > 0 or not blamed,
        replica.get("/readyz?verbose")[1],
    )
    return blamed, weakened


def check_repair(site, what):
    before = stored_webhooks(site)
    for phase, hooks in zip(PHASES, before):
        if hooks:
            patch = [{"op": "replace", "path": "/webhooks/0/timeoutSeconds", "value": 29}]
            assert site.api.req("PATCH", CONFIGURATIONS % phase, patch, ctype="application/json-patch+json")[0] == 200
    check(
        f"{what}: a later edit is repaired", eventually(lambda: stored_webhooks(site) == before), stored_webhooks(site)
    )


def play(site, seed):
    drawn, platform = sets.Draw(seed), Platform(site.work)
    platform.draw(seed, drawn)
    what, options = f"seed {seed}, {platform.description}", ["--kyverno-compat"] * drawn.compat
    requests = [
        request
        for request in drawn.requests
        if request["operation"] == "CREATE" or request["kind"]["kind"] != "Namespace"
    ]
    for o in filter(None, (request["oldObject"] for request in requests)):
        stage.require(
            "the old object", lambda o=o: site.create(o, dry=False).allowed
        )  # once the last set's webhooks have gone
    replica = site.replica(*options, proxy=platform)
    for policy in drawn.policies:
        site.put(admissible(policy))
        if not check(
            f"{what}: each new policy gets a status",
            eventually(lambda policy=policy: complaint(site, policy) is not None),
            replica.log()[-2000:],
        ):
            return
    check(f"{what}: writes come to rest", eventually(lambda: is_at_rest(platform)), len(platform.writes))
    blamed, weakened = check_visible(site, what, replica, platform, drawn.policies)
    print(
        f"{what}: {len(blamed)} blamed and {len(weakened)} weakened of {len(drawn.policies)} policies, {len(platform.writes)} writes and dry runs",
        flush=True,
    )
    for policy in blamed:
        check(f"{what}: a blamed policy's own webhook is refused", is_refused_alone(site, platform, policy), policy)
    if "for conditions" in platform.description:
        check(f"{what}: only the conditions are left out", not blamed, blamed)
    check_verdicts(site, what, drawn, requests, blamed, weakened)
    check_repair(site, what)

    hooks, versions = (
        stored_webhooks(site),
        [site.get(policy)["metadata"]["resourceVersion"] for policy in drawn.policies],
    )
    replica = restart(site, replica, platform, *options)
    check(
        f"{what}: a new leader comes to rest with the same webhooks",
        eventually(lambda: is_at_rest(platform)) and stored_webhooks(site) == hooks,
        (hooks, stored_webhooks(site)),
    )
    check_visible(site, what + ", new leader", replica, platform, drawn.policies)
    check(
        f"{what}: a new leader changes no status",
        versions == [site.get(policy)["metadata"]["resourceVersion"] for policy in drawn.policies],
    )


def probe(kind, name="probe"):
    return {
        "apiVersion": "v1",
        "kind": kind,
        "metadata": {"name": name, "namespace": "default", "annotations": {"trail": ""}},
    }


def trail(site, kind="ServiceAccount"):
    return site.create(probe(kind)).document["metadata"]["annotations"]["trail"]


def edited_policies_keep_their_webhooks(site):
    """A policy that is edited into a refused one goes on judging what it did, and runs once beside those that share its webhook."""
    platform, accounts = Platform(site.work), rules("serviceaccounts")
    platform.refuses = names_resource("limitranges")
    widened = {
        "spec": {
            "matchConstraints": {"resourceRules": accounts["resourceRules"] + rules("limitranges")["resourceRules"]}
        }
    }
    guard = validating("guard", "object.metadata.name != 'forbidden'", match=accounts)
    first, second, tenant = (
        mutating(name, APPEND % name, namespace, accounts)
        for name, namespace in (("a", None), ("b", None), ("t", "default"))
    )
    replica = site.replica(proxy=platform)
    site.enact(guard, first, second, tenant)
    for policy in (guard, first, tenant):
        site.patch(policy, widened)
        check(
            f"{name_of(policy)} is blamed for its new rule",
            eventually(lambda policy=policy: is_blamed(site, policy)),
            site.get(policy),
        )
    for who in ("the leader", "a new leader"):
        newer = mutating("c", APPEND % "c", match=rules("secrets"))
        site.put(newer)
        check(
            f"{who} registers a newer policy",
            eventually(lambda newer=newer: complaint(site, newer) == "") and trail(site, "Secret") == "c",
            site.get(newer),
        )
        site.expect(f"{who} keeps the stored validation", probe("ServiceAccount", "forbidden"), "guard says no")
        check(f"{who} keeps the stored mutations", trail(site) == "abt", trail(site))
        check(
            f"{who} blames only the edited policies",
            [is_blamed(site, p) for p in (guard, first, second, tenant)] == [True, True, False, True],
        )
        site.remove(newer)
        replica = restart(site, replica, platform)
    for policy in (guard, first, tenant):
        site.patch(policy, {"spec": {"matchConstraints": accounts}})
    check(
        "corrected policies are ready again",
        eventually(lambda: all(map(site.is_ready, (guard, first, tenant))) and replica.metric(PROBLEMS) == 0),
        replica.log()[-2000:],
    )


def stored_webhooks_stay(site):
    """The platform begins to refuse every write, and then a rule that is already stored."""
    platform = Platform(site.work)
    guard, newer, mark = (
        validating("guard", match=rules("serviceaccounts")),
        validating("newer"),
        mutating("m", APPEND % "m", match=rules("secrets")),
    )
    replica = site.replica(proxy=platform)
    site.enact(guard)
    before = site.registered()
    platform.is_refused = lambda configuration: configuration["kind"].startswith("Validating")
    site.put(newer, mark)
    check(
        "a refused configuration does not hold up the other one",
        eventually(lambda: site.is_ready(mark)) and trail(site, "Secret") == "m",
        site.get(mark),
    )
    check(
        "a refusal of every write blames no policy",
        eventually(lambda: replica.metric(PROBLEMS) > 0)
        and (complaint(site, guard), complaint(site, newer)) == ("", None),
        site.get(newer),
    )
    platform.refuses = names_resource("serviceaccounts")
    del platform.is_refused
    check(
        "a policy whose stored rule is refused is blamed",
        eventually(lambda: is_blamed(site, guard)),
        replica.log()[-2000:],
    )
    check(
        "... and its webhook stays",
        eventually(lambda: is_at_rest(platform)) and site.registered() == before,
        site.registered(),
    )
    check("... and no newer policy claims to be ready", complaint(site, newer) is None, site.get(newer))
    site.remove(guard)
    check(
        "without that policy the newer one is registered",
        eventually(lambda: site.is_ready(newer) and replica.metric(PROBLEMS) == 0),
        replica.log()[-2000:],
    )


def own_parts_are_left_out(site):
    """The check of TTL labels has a wildcard, and setting owner references can take a permission."""
    platform = Platform(site.work)
    platform.is_refused = lambda o: "ownerReferences" in o["metadata"] or any(map(names_resource("*"), o["webhooks"]))
    site.put(*grant("ttl", "coordination.k8s.io", "leases", "get create update"))
    replica = site.replica("--controllers=ttl", "--webhook-owner=portcullis", proxy=platform)
    site.put(guard := validating("guard", match=rules("serviceaccounts")))
    check(
        "a refusal that is no policy's fault stops none",
        eventually(lambda: site.is_ready(guard)) and "guard says no" in site.create(probe("ServiceAccount")).message,
        replica.log()[-2000:],
    )
    check(
        "... and is reported",
        eventually(
            lambda: all(text in replica.get("/readyz?verbose")[1] for text in ("validate-ttl", "owner references"))
        ),
        replica.get("/readyz?verbose")[1],
    )


def main():
    count, first = (int(word) for word in [*sys.argv[1:], *("0", "0")[len(sys.argv) - 1 :]])
    seeds = range(first, first + count) if count else SAMPLE if stage.SAMPLE > 1 else range(22, 44)
    with installed() as site:
        prepare(site)
        for seed in seeds:
            play(site, seed)
            site.reset()
        for test in (
            () if count else (edited_policies_keep_their_webhooks, stored_webhooks_stay, own_parts_are_left_out)
        ):
            test(site)
            site.reset()
    stage.finish()


main()
