#!/usr/bin/env python3
"""Real requests through fast rotations of the keys and through faults, with two replicas and two API servers: key_rotation [ROTATIONS]

No request may be refused for its key. While the webhooks are registered, none that a policy denies is admitted, each mutation runs once,
and each trigger is recorded. With PORTCULLIS_EARLIER, the executable of the last release, it also upgrades from that and rolls back.
"""

import collections
import contextlib
import http.client
import itertools
import os
import pathlib
import sys
import threading
import time

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage  # finds the modules of tests/record
from controllers.cases.common import ALL, account, generates, installed, stop
from framework import keys
from framework.backup import Etcd
from framework.installation import CONFIGURATIONS, eventually
from framework.interference import Platform
from framework.objects import NOT_BAD, classic, mutating, rules, thing, validating
from service import Service
from stage import check

import server

EARLIER = os.environ.get("PORTCULLIS_EARLIER")
ACCOUNTS = rules("serviceaccounts")
# The CEL mutation appends a letter, so its annotation shows how often it has run.
POLICIES = (
    validating("guard", NOT_BAD, match=ACCOUNTS),
    mutating(
        "cel",
        "[JSONPatch{op: 'add', path: '/metadata/annotations/cel', value: object.metadata.annotations.cel + 'x'}]",
        match=ACCOUNTS,
    ),
    classic(
        "classic",
        match={"kinds": ["ServiceAccount"]},
        mutate={"patchStrategicMerge": {"metadata": {"annotations": {"classic": "yes"}}}},
    ),
    # Only a recorded request knows its user.
    generates("by", "load", {"user": "{{request.userInfo.username}}"}, {"operations": ["CREATE"]}, synchronize=False),
)


class SecondServer:
    """Another API server on the same etcd."""

    def __init__(self, site):
        self.site, self.port, self.work = site, stage.free_port(), pathlib.Path(site.work, "second")
        self.work.mkdir()
        for name in ("pki", "tokens.csv", "audit-policy.json"):
            (self.work / name).symlink_to(self.work.parent / name)
        self.api = server.Api(self.port)
        self.start()

    def start(self):
        server.start_api(self.work, self.site.binaries, stage.DISABLED, {"secure-port": self.port})
        stage.require("the second API server", lambda: self.api.req("GET", "/readyz")[0] == 200, 120)

    def kill(self):
        server.kill(self.work)


class Traffic:
    """Creates ServiceAccounts through both API servers, and judges each answer."""

    def __init__(self, site, second):
        self.site, self.apis, self.numbers = site, (site.api, second.api), itertools.count()
        self.counts, self.wrong, self.created = collections.Counter(), [], set()
        self.lock = threading.Lock()
        self.gaps = 0  # It is odd while the webhooks may be missing.
        self.phase = "rotations"

    def send(self, _):
        time.sleep(0.05)
        number, gaps = next(self.numbers), self.gaps
        is_bad, is_stored = number % 3 == 0, number % 7 == 0
        o = account(f"a{number}", "load")
        o["metadata"] |= {"annotations": {"cel": ""}, "labels": {"bad": "yes"} if is_bad else {}}
        with contextlib.suppress(OSError, http.client.HTTPException):
            answer = self.site.create(o, dry=is_bad or not is_stored, api=self.apis[number % 2])
            with self.lock:
                self.judge(answer, is_bad, is_stored, is_registered=gaps == self.gaps and gaps % 2 == 0)

    def judge(self, answer, is_bad, is_stored, is_registered):
        outcome = "allowed" if answer.allowed else "denied" if answer.is_denied_by("guard") else "no verdict"
        self.counts[outcome] += 1
        if outcome == "no verdict":
            print(f"no verdict during {self.phase}: {answer}", flush=True)
        if outcome == "denied" and not is_bad:
            self.wrong.append(str(answer))
        if answer.allowed and is_registered:
            if is_bad or answer.document["metadata"]["annotations"] != {"cel": "x", "classic": "yes"}:
                self.wrong.append(str(answer))
            elif is_stored:
                self.created.add(answer.document["metadata"]["name"])

    def is_enforced(self):
        o = account("probe", "load")
        o["metadata"]["annotations"] = {"cel": ""}
        bad = o | {"metadata": o["metadata"] | {"labels": {"bad": "yes"}}}
        return all(
            self.site.create(bad, api=api).is_denied_by("guard")
            and self.site.create(o, api=api).document["metadata"].get("annotations", {}).get("cel") == "x"
            for api in self.apis
        )

    @contextlib.contextmanager
    def gap(self):
        self.gaps += 1
        yield
        stage.require("the webhooks", self.is_enforced, 120)
        self.gaps += 1

    def check_triggers(self, what):
        def missing():
            listed = self.site.api.req("GET", "/api/v1/namespaces/load/configmaps")[2]["items"]
            with self.lock:
                return self.created - {one["metadata"]["name"].removeprefix("by-") for one in listed}

        wanted = missing()
        check(f"{what}: each trigger is recorded", eventually(lambda: not wanted & missing(), 120), wanted & missing())


class Run:
    def __init__(self, site, second):
        self.site, self.second, self.traffic = site, second, Traffic(site, second)
        self.seen, self.rotations = set(), 0
        self.replicas = [self.new_replica(), self.new_replica()]
        self.service = Service(self.replicas, site.port)

    def new_replica(self, binary=None):
        flags = [ALL, "--shutdown-delay=1s", *([] if binary else ["--key-rotation=1s"])]
        return self.site.replica(*flags, asked=False, proxy=Platform(self.site.work), binary=binary)

    def leader(self):
        def find():
            return next((one for one in self.replicas if one.metric("portcullis_registration_leader")), None)

        return stage.require("a leader", find, 60)

    def follower(self):
        return self.replicas[1 - self.replicas.index(self.leader())]

    def replace(self, replica, binary=None):
        self.replicas.append(self.new_replica(binary))
        self.replicas.remove(replica)
        stop(replica)

    def rotate(self, count):
        for _ in range(count):
            before = set(self.site.paths())
            self.seen |= before
            stage.require("a rotation", lambda before=before: (now := self.site.paths()) and before.isdisjoint(now), 90)
            self.rotations += 1

    def frozen_watch(self):
        proxy = self.follower().proxy
        proxy.stalled = set(proxy.watches)
        self.rotate(3)
        self.site.enact(validating("bystander", "true", match=ACCOUNTS))
        self.rotate(3)
        proxy.stalled = set()

    def killed_leader(self):
        leader = self.leader()
        leader.kill()
        self.rotate(1)
        leader.start()

    def restart_of_all_replicas(self):
        for replica in self.replicas:
            replica.kill()
        for replica in self.replicas:
            replica.start()

    def restored_etcd(self):
        etcd = Etcd(self.site)
        etcd.back_up()
        self.rotate(3)
        with self.traffic.gap():
            self.second.kill()
            etcd.restore()
            self.second.start()
            self.traffic.created.clear()

    def deleted_configuration(self):
        for kind in ("mutating", "validating"):
            with self.traffic.gap():
                self.site.api.req("DELETE", CONFIGURATIONS % kind)
                self.rotate(1)

    def refused_webhook(self):
        for replica in self.replicas:
            replica.proxy.refuses = lambda hook: keys.path_of(hook).startswith("/verifyttl")
        leader = self.leader()
        writes = len(leader.proxy.writes)
        self.site.remove(validating("bystander"))
        stage.require("ten attempts", lambda: len(leader.proxy.writes) > writes + 10)
        for replica in self.replicas:
            replica.proxy.refuses = lambda hook: False

    def emergency_stop(self):
        annotate = ("-n", "portcullis", "annotate", "lease", "portcullis")
        with self.traffic.gap():
            self.site.kubectl(*annotate, "portcullis/webhooks=off")
            stage.require("the stop", lambda: not self.site.paths())
            self.site.kubectl(*annotate, "portcullis/webhooks-")
            self.rotate(1)

    def rollback_and_upgrade(self):
        """Each release leads beside a replica of the other one."""
        self.replace(self.follower(), EARLIER)
        self.rotate(5)
        self.replace(self.leader(), EARLIER)
        stage.require("paths without keys", lambda: not keys.KEY.search("".join(self.site.paths())))
        for binary in None, EARLIER, None:
            self.replace(self.follower(), binary)
            self.site.enact(validating(f"change-{len(self.site.webhooks)}", "true", match=ACCOUNTS))
            count = self.traffic.counts.total()
            stage.require("more requests", lambda count=count: self.traffic.counts.total() > count + 150)
        self.replace(self.leader())

    def check_history(self, what):
        """An API server that lags would call the paths that were stored since the last check."""
        recent, self.seen = self.seen, set()
        refused = [
            (path, answer)
            for replica in self.replicas
            for path in recent
            if path.startswith("/admit/validate")
            and (answer := replica.review(thing("Pod", "p", "load"), "pods", path)).startswith("403")
        ]
        check(f"{what}: the earlier paths are answered", recent and not refused, refused[:3])


def main():
    rotations = int(sys.argv[1]) if sys.argv[1:] else 100
    with installed() as site, contextlib.ExitStack() as stack:
        second = SecondServer(site)
        stack.callback(second.kill)
        site.namespace("load")
        run = Run(site, second)
        site.enact(*POLICIES)
        stage.require("the webhooks", run.traffic.is_enforced)
        faults = [
            run.frozen_watch,
            run.killed_leader,
            run.restart_of_all_replicas,
            run.restored_etcd,
            run.deleted_configuration,
            run.refused_webhook,
            run.emergency_stop,
        ]
        if EARLIER:
            faults.append(run.rollback_and_upgrade)
        else:
            print("PORTCULLIS_EARLIER is not set, so there is no upgrade")
        with stage.Load(2, run.traffic.send):
            for number, fault in enumerate(faults, 1):
                print(fault.__name__, flush=True)
                run.traffic.phase = fault.__name__
                fault()
                run.traffic.phase = f"the rotations after {fault.__name__}"
                run.rotate(max(2, rotations * number // len(faults) - run.rotations))
                run.check_history(fault.__name__)
                run.traffic.check_triggers(fault.__name__)
        run.service.close()
        counts = run.traffic.counts
        print(f"{run.rotations} rotations: {dict(counts)}")
        refusals = [line for replica in site.webhooks for line in replica.log().splitlines() if "no valid key" in line]
        check("no request is refused for its key", not refusals, refusals[:5])
        check("no verdict or mutation is wrong", not run.traffic.wrong, run.traffic.wrong[:5])
        check("most requests get a verdict", counts["no verdict"] < counts.total() / 4 < counts["allowed"], counts)
    stage.finish()


main()
