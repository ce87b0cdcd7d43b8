#!/usr/bin/env python3
"""Seeded random changes of triggers, sources, downstreams and policies, while two workers lag, get errors, lose permissions, are
paused and are killed, and the webhook cannot always write the journal. Sources are replaced, a policy is renamed, backups are restored, and the
served versions of a custom resource change.

Afterwards the cluster must equal a model of an undisturbed run, and nothing that had to stay may have been replaced. An object that
no rule wants may be left over, but only if it is listed as unclaimed.
"""

import argparse
import pathlib
import random
import signal
import sys
import time

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.installation import eventually
from framework.objects import rules, thing, validating

from controllers.cases import common
from controllers.cases.common import account, generates, generating, on_delete
from controllers.cases.reports_and_events import items

NS = "chaos"
SELECTED = {"selector": {"matchLabels": {"selected": "yes"}}}
STEADY = [f"steady-{i}" for i in range(4)]  # always exist and are selected
RESTLESS = [f"restless-{i}" for i in range(10)]

DEFINITION = stage.definition("example.com", "Store", "stores", "Namespaced")
DONE = {
    "preconditions": {
        "all": [{"key": "{{ request.object.status.phase || '' }}", "operator": "Equals", "value": "Done"}]
    }
}


def store_versions(*served):
    return [
        DEFINITION["spec"]["versions"][0] | {"name": name, "served": name in served, "storage": name == "v1"}
        for name in ("v1", "v2")
    ]


def renamed(number):
    return generates(
        f"renamed-{number}",
        NS,
        {"password": "{{ random('[a-z]{16}') }}"},
        {"names": ["steady-*"]},
        name="random-{{request.object.metadata.name}}",
    )


class World:
    """Makes changes, and remembers what must follow from them."""

    def __init__(self, site, rng):
        self.site, self.rng = site, rng
        self.triggers, self.lasting, self.source, self.version, self.serial = {}, {}, "0", "0", 0
        self.foreign = thing("ConfigMap", "data-restless-0", NS, data={"owner": "somebody else"})
        self.name, self.stores, self.restored = 0, {}, set()
        site.put(thing("ConfigMap", "source", NS, data={"v": self.source}), self.foreign)
        site.enact(
            *self.edited_policies(),
            generates("clone", NS, match=SELECTED, clone={"namespace": NS, "name": "source"}),
            renamed(0),
            generates("done", NS, {"v": "done"}, {"kinds": ["Store"]}, DONE),
            generates("shared", NS, {"v": "shared"}, SELECTED, name="shared"),
            generates("owner", NS, {"by": "{{request.userInfo.username}}"}, {"operations": ["CREATE"]}),
            generates("once", NS, {"v": "once"}, {"names": ["lasting-*"]}, synchronize=False),
            generates(
                "deleted",
                NS,
                {"v": "deleted"},
                {"operations": ["DELETE"]},
                name="deleted-{{request.object.metadata.uid}}",
            ),
            on_delete("gone", NS),
            validating(
                "audit",
                "object.metadata.labels.selected == 'yes'",
                NS,
                rules("serviceaccounts"),
                validationActions=["Audit"],
            ),
        )
        for name in STEADY:
            self.create(name)

    def edited_policies(self):
        return generates("data", NS, {"v": self.version}, SELECTED), generating("cel", NS, f"{{'v': '{self.version}'}}")

    def next(self):
        self.serial += 1
        return str(self.serial)

    def create(self, name):
        user, trigger = f"user-{self.next()}", account(name, NS, selected="yes")
        if self.site.create(trigger, dry=False, user={"username": user, "groups": ["system:masters"]}).allowed:
            self.triggers[name] = {"selected": True, "by": user, "uid": self.site.get(trigger)["metadata"]["uid"]}

    def delete(self, name):
        if self.site.remove(account(name, NS)).allowed:
            self.lasting["deleted-" + self.triggers.pop(name)["uid"]] = {"v": "deleted"}
            self.lasting[f"gone-{name}"] = {"v": "1"}

    def step(self):
        site, rng = self.site, self.rng
        name, prefix = rng.choice(RESTLESS), rng.choice(["data", "clone", "cel", "owner"])
        action = rng.choices(
            ["create", "delete", "recreate", "label", "edit", "drop", "source", "policy", "lasting", "operate"],
            [4, 2, 3, 4, 3, 2, 2, 1, 1, 6],
        )[0]
        if action in ("delete", "recreate"):
            self.delete(name)
        if action in ("create", "recreate") and name not in self.triggers:
            self.create(name)
        elif action == "lasting":
            self.create(f"lasting-{self.next()}")
        elif action == "label" and name in self.triggers:
            selected = self.triggers[name]["selected"] = rng.random() < 0.5
            assert site.patch(account(name, NS), account(name, NS, selected="yes" if selected else "no")).allowed
        elif action == "edit":
            site.patch(
                thing("ConfigMap", f"{prefix}-{rng.choice(STEADY + RESTLESS[1:])}", NS),
                {"data": {rng.choice("vw"): "edited"}},
            )
        elif action == "drop":
            site.remove(thing("ConfigMap", f"{prefix}-{rng.choice(RESTLESS[1:])}", NS))
        elif action == "source":
            self.source = self.next()
            assert site.patch(thing("ConfigMap", "source", NS), {"data": {"v": self.source}}).allowed
        elif action == "policy":
            self.version = self.next()
            assert all(site.patch(policy, policy).allowed for policy in self.edited_policies())
        elif action == "operate":
            rng.choices(
                [self.replace_source, self.rename, self.restore, self.change_status, self.change_versions],
                [2, 1, 2, 4, 1],
            )[0]()

    def replace_source(self):
        self.source = self.next()
        self.site.remove(thing("ConfigMap", "source", NS))
        time.sleep(self.rng.choice([0, 0.5]))
        self.site.put(thing("ConfigMap", "source", NS, data={"v": self.source}))

    def rename(self):
        old, self.name = renamed(self.name), self.name + 1
        for change in self.rng.sample([lambda: self.site.remove(old), lambda: self.site.put(renamed(self.name))], 2):
            change()

    def restore(self):
        """A downstream from a backup, whose trigger never comes."""
        backup, name = self.stored()["data-steady-0"], f"restored-{self.next()}"
        labels = backup["metadata"]["labels"] | {common.LABEL + "trigger-uid": name}
        common.restore(
            self.site,
            thing("ConfigMap", name, NS)
            | {"metadata": backup["metadata"] | {"name": name, "labels": labels}, "data": {"v": "restored"}},
        )
        self.restored.add(name)

    def change_status(self):
        name, phase = f"store-{self.rng.randrange(3)}", self.rng.choice(["Done", "New"])
        store = thing("Store", name, NS, "example.com/v1", status={"phase": phase})
        assert (self.site.patch(store, store) if name in self.stores else self.site.create(store, dry=False)).allowed
        self.stores[name] = phase

    def change_versions(self):
        """The watches prefer v2 while it is served."""
        assert self.site.patch(
            DEFINITION, {"spec": {"versions": store_versions(*self.rng.choice([["v1"], ["v1", "v2"]]))}}
        ).allowed

    def stored(self):
        return {
            o["metadata"]["name"]: o
            for o in self.site.api.req("GET", f"/api/v1/namespaces/{NS}/configmaps")[2]["items"]
        }

    def differences(self):
        wanted = self.lasting | {"source": {"v": self.source}, "shared": {"v": "shared"}}
        found = {name: o.get("data") for name, o in self.stored().items()}
        reports = {
            r["metadata"]["name"]: [x["result"] for x in r["results"] if x["policy"] == f"{NS}/audit"]
            for r in items(self.site, NS)
        }
        for name, trigger in self.triggers.items():
            wanted |= {f"cel-{name}": {"v": self.version}, f"owner-{name}": {"by": trigger["by"]}}
            if trigger["selected"]:
                wanted |= {f"data-{name}": {"v": self.version}, f"clone-{name}": {"v": self.source}}
            if name.startswith("lasting"):
                wanted[f"once-{name}"] = {"v": "once"}
            wanted[f"report of {name}"], found[f"report of {name}"] = (
                ["pass" if trigger["selected"] else "fail"],
                reports.get(trigger["uid"]),
            )
        wanted["data-restless-0"] = self.foreign["data"]
        wanted |= {f"done-{name}": {"v": "done"} for name, phase in self.stores.items() if phase == "Done"}
        wanted |= {f"random-{name}": found.get(f"random-{name}") or "a password" for name in STEADY}
        wanted |= {name: {"v": "restored"} for name in self.restored}
        unclaimed = {name.partition("/")[2] for name in common.backlog(self.site, "unclaimed")}
        wanted["unclaimed"], found["unclaimed"] = self.restored, unclaimed & self.restored
        found = {name: data for name, data in found.items() if name in wanted or name not in unclaimed}
        return {
            name: {"wanted": wanted.get(name), "found": found.get(name)}
            for name in wanted | found
            if wanted.get(name) != found.get(name)
        }


def disturb(site, rng, webhook, workers):
    journal_errors, journal_dice = rng.choice([0, 0, 0.4]), random.Random(rng.random())
    webhook.proxy.fault = lambda target: (
        500 if "-journal-" in target and journal_dice.random() < journal_errors else None
    )
    leader = max(workers, key=lambda worker: worker.metric("portcullis_controller_leader"))
    fault = rng.choice(["kill", "kill", "stop", "lag", "errors", "errors", "forbid", "pause", "heal"])
    leader.proxy.heal()
    common.pause(site, position="off" if fault == "pause" else "on")
    if fault == "forbid":
        leader.proxy.fail("/configmaps/", 403)
    elif fault == "lag":
        leader.proxy.lag = rng.uniform(0.5, 3)
    elif fault == "errors":
        status, dice = rng.choice([403, 410, 429, 500, 503]), random.Random(rng.random())
        leader.proxy.fault = lambda target: (
            status if "leases" not in target and dice.random() < (0.02 if "watch=1" in target else 0.25) else None
        )
    elif fault == "stop":
        common.stop(leader)
        leader.start()
    elif fault == "kill":
        holds_lease = leader.metric("portcullis_controller_leader")
        leader.kill()
        if holds_lease:  # instead of waiting for it to expire
            site.api.req("PATCH", common.LEASE, {"spec": {"holderIdentity": ""}}, ctype="application/merge-patch+json")
        leader.start()
    return fault


def freeze(world, rng, workers):
    """Calls time out and the Lease is lost, but the processes live on."""
    hangs = rng.random() < 0.3
    for worker in rng.choice([workers, workers, workers[:1], workers[1:]]):
        if hangs:
            worker.proxy.fail("/", "hang")
        else:
            worker.process.send_signal(signal.SIGSTOP)
    for _ in range(4):
        world.step()
    time.sleep(rng.choice([4, 6, 6, 11, 17]))
    for worker in workers:
        worker.process.send_signal(signal.SIGCONT)
        worker.proxy.heal()
    time.sleep(rng.choice([0.02, 0.1, 0.3, 1, 3]))


def describe(site, workers):
    """What tells a stalled leader from a slow one, and from having none."""
    lines = [f"Lease: {site.api.req('GET', common.LEASE)[2].get('spec')}"]
    for worker in workers:
        lines += [line for line in worker.get("/metrics")[1].splitlines() if line.startswith("portcullis_controller_")]
        lines += [" ".join(call) for call in worker.proxy.calls[-30:]] + worker.log().splitlines()[-40:]
    return "\n".join(lines)


def check_convergence(what, world, workers):
    if not stage.check(what, eventually(lambda: time.sleep(0.3) or not world.differences(), 90), world.differences()):
        print(describe(world.site, workers))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument(
        "--rounds", type=int, default=1, help="each has 90 changes and 6 faults, and ends with a comparison"
    )
    parser.add_argument(
        "--freezes", type=int, default=0, help="how often workers freeze for several seconds at the end of a round"
    )
    arguments = parser.parse_args()
    rng = random.Random(arguments.seed)
    with common.installed() as site:
        site.namespace(NS)
        site.define(DEFINITION | {"spec": DEFINITION["spec"] | {"versions": store_versions("v1", "v2")}})
        webhook = site.replica(common.ALL, "--controllers-role=webhook")
        workers = [
            site.replica(
                common.ALL, "--controllers-role=worker", "--shutdown-delay=0s", common.GRACE + "15s", asked=False
            )
            for _ in range(2)
        ]
        world = World(site, rng)
        common.becomes("the undisturbed start equals the model", world.differences, {})
        first = world.stored()
        for number in range(arguments.rounds):
            faults = []
            for step in range(90):
                world.step()
                if step % 15 == 7:
                    faults.append(disturb(site, rng, webhook, workers))
                time.sleep(rng.choice([0, 0, 0.05, 0.4]))
            for replica in (webhook, *workers):
                replica.proxy.heal()
            for _ in range(arguments.freezes):
                freeze(world, rng, workers)
            common.pause(site, position="on")
            common.triggers_command(site, "retry")
            begin = time.monotonic()
            check_convergence(f"round {number} converges", world, workers)
            print(f"round {number}: {' '.join(faults)}; {time.monotonic() - begin:.1f} s to converge", flush=True)
            for name in sorted(world.triggers.keys() - STEADY):
                site.remove(thing("ConfigMap", f"owner-{name}", NS))
            check_convergence(f"round {number}: deleted objects return with their requester", world, workers)
        last = world.stored()
        replaced = [
            name
            for name, o in first.items()
            if name != "source" and last.get(name, {}).get("metadata", {}).get("uid") != o["metadata"]["uid"]
        ]
        stage.check("what had to stay was never deleted", not replaced, replaced)
        changed = [
            name
            for name in first
            if name.startswith("random-") and last.get(name, {}).get("data") != first[name]["data"]
        ]
        stage.check("renaming changed no random value", not changed, changed)
        stage.check("another's object was never written", last["data-restless-0"] == first["data-restless-0"])
        site.reset()
    stage.finish()


if __name__ == "__main__":
    main()
