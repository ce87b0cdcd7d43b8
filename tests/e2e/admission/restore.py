#!/usr/bin/env python3
"""After etcd is restored from a backup, running replicas follow the restored cluster within a minute, however they meet the new API server."""

import pathlib
import signal
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.backup import Etcd
from framework.installation import eventually, installed
from framework.objects import CEL, thing, validating
from stage import check, config_map

PROMISED = 60  # seconds
EXCEPTION = thing(
    "PolicyException", "incident", "default", CEL, spec={"policyRefs": [{"name": "kept", "kind": "ValidatingPolicy"}]}
)


def denies(name):
    return validating(name, f"object.metadata.name != '{name}'")


def denied_by(replica):
    return [name for name in ("kept", "later", "newest") if "says no" in replica.review(config_map(name), "configmaps")]


def advance(site, steps):
    for step in range(steps):
        site.patch(thing("Namespace", "kube-public"), {"metadata": {"annotations": {"step": str(step)}}})
    return int(site.get(thing("Namespace", "kube-public"))["metadata"]["resourceVersion"])


with installed() as site:
    etcd = Etcd(site)
    replicas = {
        name: site.replica("--exception-namespace=default", asked=name == "refused", direct=name != "silent")
        for name in ("refused", "silent", "behind", "overtaken")
    }
    site.enact(denies("kept"))
    advance(site, 200)  # etcd has written the policy to its files
    etcd.back_up()
    lost = advance(site, 100)
    site.enact(denies("later"))
    site.must_create(EXCEPTION)
    for name, replica in replicas.items():
        check(
            f"before the restore, {name} has the exception and the later policy",
            eventually(lambda r=replica: denied_by(r) == ["later"]),
        )

    # A load balancer keeps connections open that lead nowhere. A suspended process never sees the API server start.
    replicas["silent"].proxy.stalled = set(replicas["silent"].proxy.watches)
    for name in ("behind", "overtaken"):
        replicas[name].process.send_signal(signal.SIGSTOP)
    etcd.restore()
    check("the backup has neither", site.get(EXCEPTION)["code"] == site.get(denies("later"))["code"] == 404)
    for name, replica in replicas.items():
        if name == "overtaken":
            check("the resourceVersion has passed the lost one", advance(site, 300) > lost + 100)
        replica.process.send_signal(signal.SIGCONT)
        check(
            f"{name} forgets them",
            eventually(lambda r=replica: denied_by(r) == ["kept"], PROMISED),
            (denied_by(replica), replica.log()[-1500:]),
        )
    site.enact(denies("newest"))
    for name, replica in replicas.items():
        check(
            f"{name} follows later changes",
            eventually(lambda r=replica: denied_by(r) == ["kept", "newest"]),
            denied_by(replica),
        )
stage.finish()
