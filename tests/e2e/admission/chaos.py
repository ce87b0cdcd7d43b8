#!/usr/bin/env python3
"""Three replicas under seeded random changes and faults: chaos [--requests N] [--seed N]

Every version of each guard policy denies the same objects. So whatever happens, no such object may be stored and no other object may be
denied by a verdict; and soon after the faults end, every request gets its verdict again. The seed fixes the choices, not their timing.
"""

import argparse
import collections
import itertools
import pathlib
import random
import subprocess
import sys
import threading
import time

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.installation import eventually, installed
from framework.objects import classic, deny, entries, quadratic, slow, validating
from service import Service
from stage import check, config_map

from admission.cases.isolation import unfit_for_webhooks

PROD = {"namespaceSelector": {"matchLabels": {"tier": "prod"}}}
GUARDS = ("cel", "classic", "lookup")


def guard(kind, choose):
    """A random version of the policy that denies the label bad=KIND."""
    conditions = choose([[], [{"name": "any", "expression": f"object.metadata.name != 'x{choose(range(9))}'"}]])
    webhook = {"timeoutSeconds": choose([3, 4, 5])}
    if kind == "cel":
        match = choose([{}, PROD, {"objectSelector": {"matchExpressions": [{"key": "bad", "operator": "Exists"}]}}])
        return validating(
            kind,
            "object.metadata.?labels.?bad.orValue('') != 'cel'",
            match=match,
            matchConditions=conditions,
            webhookConfiguration=webhook,
        )
    label, spec = (
        "{{ request.object.metadata.labels.bad || '' }}",
        {"webhookConfiguration": webhook | {"matchConditions": conditions}},
    )
    if kind == "classic":
        return classic(kind, deny(label, "Equals", kind), match=choose([{}, PROD]), spec=spec)
    return classic(
        kind,
        deny(label, "Equals", "{{ list.data.banned }}"),
        match={"selector": {"matchLabels": {"bad": "lookup*"}}},
        spec=spec,
        context=[{"name": "list", "configMap": {"name": "list", "namespace": "default"}}],
    )


class Traffic:
    def __init__(self, site, seed):
        self.site, self.seed, self.numbers, self.namespaces = site, seed, itertools.count(), []
        self.counts, self.wrong, self.last_failure, self.lock = collections.Counter(), [], 0, threading.Lock()

    def send(self, api):
        number = next(self.numbers)
        chance = random.Random(f"{self.seed}-{number}")
        label = chance.choices([*GUARDS, "no", "lookup-no"], [24, 24, 2, 48, 2])[0]
        o = config_map(f"c{number}", chance.choice(self.namespaces[-3:]), {"bad": label})
        is_tenant = chance.random() < 0.005
        if is_tenant:
            o = config_map(f"c{number}", "tenant", {"bad": label}, **entries(chance.choice([1, 1, 600])))
        begin = time.monotonic()
        answer = self.site.create(o, dry=label not in GUARDS, api=api)
        outcome = "allowed" if answer.allowed else "denied" if "denied the request" in answer.message else "no verdict"
        with self.lock:
            self.counts[outcome] += 1
            # A tenant's broken policies may deny in its own namespace.
            if (outcome == "allowed" and label in GUARDS) or (
                outcome == "denied" and label not in GUARDS and not is_tenant
            ):
                self.wrong.append((o["metadata"], answer.message))
            if outcome == "no verdict" and not is_tenant:
                self.last_failure = max(self.last_failure, begin)


class Faults:
    def __init__(self, site, replicas, traffic, seed):
        self.site, self.replicas, self.traffic, self.choose = site, replicas, traffic, random.Random(seed).choice
        self.done, self.queue = collections.Counter(), []

    def edit_guard(self):
        policy = guard(self.choose(GUARDS), self.choose)
        self.site.api.req(
            "PATCH",
            self.site.api.obj_path(policy),
            [{"op": "replace", "path": "/spec", "value": policy["spec"]}],
            ctype="application/json-patch+json",
        )

    def toggle(self, policy):
        if not self.site.remove(policy).allowed:
            self.site.create(policy, dry=False)

    def toggle_bystander(self):
        self.toggle(
            self.choose(
                [
                    validating("bystander", "true", failurePolicy=self.choose(["Fail", "Ignore"])),
                    validating(
                        "audit", "object.metadata.name != 'c1' || object.nothing == 1", validationActions=["Audit"]
                    ),
                ]
            )
        )

    def toggle_tenant(self):
        self.toggle(
            self.choose(
                [
                    quadratic("costly", namespace="tenant"),
                    slow("slow", 3, namespace="tenant"),
                    validating("broken", "objet", "tenant"),
                    self.choose(unfit_for_webhooks("tenant")),
                ]
            )
        )

    def new_namespace(self):
        name = f"space-{len(self.traffic.namespaces)}"
        self.site.namespace(name, tier="prod")
        self.traffic.namespaces.append(name)

    def lag(self):
        self.choose(self.replicas).proxy.lag = self.choose([0.3, 2, 20])

    def fail_calls(self):
        part = self.choose(["/", "policies", "watch=1", "/api/v1/namespaces", "webhookconfigurations", "rbac"])
        self.choose(self.replicas).proxy.fail(part, (403, 410, 429)[self.done["fail_calls"] % 3])

    def heal(self):
        self.choose(self.replicas).proxy.heal()

    def kill(self):
        replica = self.choose(self.replicas)
        check("the replica has not crashed", replica.process.poll() is None, replica.log()[-3000:])
        if all(other.ready() for other in self.replicas):
            replica.kill()
            with open(replica.log_file, "a") as log:
                replica.process = subprocess.Popen(replica.command, stderr=log)

    def step(self):
        """Each round has all actions, in random order."""
        if not self.queue:
            often = [
                self.edit_guard,
                self.edit_guard,
                self.heal,
                self.heal,
                self.heal,
                self.toggle_bystander,
                self.toggle_tenant,
                self.new_namespace,
                self.lag,
            ]
            self.queue = 4 * often + 3 * [self.fail_calls] + [self.kill]
        action = self.queue.pop(self.choose(range(len(self.queue))))
        action()
        self.done[action.__name__] += 1


def converge(site, replicas, traffic, load):
    """Seconds from the end of the faults, or from a leader's takeover, until a new policy is ready and no request fails."""
    for replica in replicas:
        replica.proxy.heal()
    stage.require(
        "a leader",
        lambda: any(replica.ready() and replica.metric("portcullis_registration_leader") for replica in replicas),
    )
    begin = time.monotonic()
    site.enact(validating("last", "object.metadata.name != 'last'"))
    check("all replicas are ready", eventually(lambda: all(replica.ready() for replica in replicas)))
    ready = time.monotonic()
    for replica in replicas:
        check(
            "... and have the last policy",
            eventually(lambda r=replica: "last says no" in r.review(config_map("last"), "configmaps")),
        )
    check(
        "requests get verdicts again",
        eventually(lambda: load.wait(200) or time.monotonic() > max(begin, traffic.last_failure) + 6),
    )
    return max(ready, traffic.last_failure) - begin


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--requests", type=int, default=4000 // stage.SAMPLE)
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    with installed() as site:
        site.namespace("tenant", tier="prod")
        guards = [guard(kind, random.Random(options.seed).choice) for kind in GUARDS]
        site.put(
            config_map("list", banned="lookup"),
            validating("stored-broken", "objet", "tenant", failurePolicy="Ignore"),
            *unfit_for_webhooks("tenant"),
            *guards,
        )
        replicas = [site.replica("--look-up=configmaps", "--certificate-life=45s", asked=False) for _ in range(3)]
        service = Service(replicas, site.port)
        site.wait_ready(*guards)
        traffic = Traffic(site, options.seed)
        faults = Faults(site, replicas, traffic, options.seed)
        faults.new_namespace()
        certificate, begin = replicas[0].certificate(), time.monotonic()
        with stage.Load(8, traffic.send) as load:
            while (
                len(load.answers) < options.requests or faults.done.total() < 80 // stage.SAMPLE
            ) and time.monotonic() < begin + 120 + options.requests / 30:
                faults.step()
                time.sleep(0.3)
            seconds = converge(site, replicas, traffic, load)
        service.running = False
        print(f"seed {options.seed}: {dict(traffic.counts)}; {dict(faults.done)}; converged after {seconds:.1f} s")
        stored = site.api.req("GET", "/api/v1/configmaps?labelSelector=bad")[2]["items"]
        check("no forbidden object is stored", not stored, stored[:3])
        check("no verdict is wrong", not traffic.wrong, (len(traffic.wrong), traffic.wrong[:5]))
        check("all requests were sent", traffic.counts.total() >= options.requests, traffic.counts)
        check(
            "many got a verdict",
            min(traffic.counts["allowed"], traffic.counts["denied"]) > options.requests / 10,
            traffic.counts,
        )
        check("the certificate was rotated", eventually(lambda: replicas[0].certificate() != certificate))
        site.reset()
    stage.finish()


main()
