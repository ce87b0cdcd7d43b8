#!/usr/bin/env python3
"""With the real garbage collector, the webhook configurations go with the two owners of deploy/cluster, and with nothing less."""

import contextlib
import pathlib
import signal
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import programs
from framework.fault_proxy import FaultProxy
from framework.installation import CONFIGURATIONS, eventually, installed
from framework.objects import RBAC, binding, mutating, thing, validating
from stage import check, config_map

OWNERS = [thing(kind, "portcullis", version=RBAC + "/v1") for kind in ("ClusterRole", "ClusterRoleBinding")]
PHASES = ("mutating", "validating")
DEPLOYMENT = "/apis/apps/v1/namespaces/portcullis/deployments/portcullis"
ACCOUNT = {"kind": "ServiceAccount", "name": "portcullis", "namespace": "portcullis"}


@contextlib.contextmanager
def garbage_collector():
    command = [
        programs.component("kube-controller-manager"),
        f"--kubeconfig={site.kubectl.config}",
        "--controllers=garbagecollector",
        "--leader-elect=false",
        "--secure-port=0",
    ]
    with subprocess.Popen(
        command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
    ) as process:
        try:
            yield
        finally:
            process.kill()


def configurations():
    """The metadata of those that exist."""
    return [
        o["metadata"]
        for status, _, o in (site.api.req("GET", CONFIGURATIONS % phase) for phase in PHASES)
        if status == 200
    ]


def are_owned_by(*owners):
    uids = {site.get(owner)["metadata"]["uid"] for owner in owners}
    return [
        {reference["uid"] for reference in metadata.get("ownerReferences", [])} for metadata in configurations()
    ] == [uids, uids]


def delete(owner, cascade="background"):
    """Returns the object, to create it again."""
    stored = site.get(owner)
    assert (
        site.kubectl("delete", owner["kind"], "portcullis", f"--cascade={cascade}", f"--timeout={stage.PATIENCE}s")[0]
        == 0
    )
    return stored | {"metadata": {"name": "portcullis"}}


def stop(replica):
    replica.process.send_signal(signal.SIGINT)
    replica.process.wait(stage.PATIENCE)


def unreadable_owners():
    proxy = FaultProxy(site.work)
    proxy.fault = lambda target: 403 if "/clusterrole" in target and "metadata.name" in target else None
    replica = site.replica(*flags, proxy=proxy)
    site.enact(validating("guard"), mutating("mark", "Object{metadata: Object.metadata{labels: {'marked': 'yes'}}}"))
    site.expect("policies are enforced if the owners cannot be read", config_map("c"), "guard says no")
    check(
        "... which is logged, and raises no alert",
        eventually(lambda: "cannot read an owner" in replica.log())
        and replica.metric("portcullis_registration_problems") == 0,
        replica.log()[-2000:],
    )
    stop(replica)


def replaced_owners():
    replica = site.replica(*flags)
    check("stored configurations get both owners", eventually(lambda: are_owned_by(*OWNERS)), configurations())
    uids = [metadata["uid"] for metadata in configurations()]
    for (owner, other), cascade in zip((OWNERS, OWNERS[::-1]), ("background", "foreground")):
        again = delete(owner, cascade)
        check(
            f"without the {owner['kind']}, the other owner keeps them",
            eventually(lambda other=other: are_owned_by(other)),
            configurations(),
        )
        site.must_create(again)
        check(
            f"a new {owner['kind']} owns them again",
            eventually(lambda: are_owned_by(*OWNERS)),
            (configurations(), replica.log()[-2000:]),
        )
    stop(replica)
    again = delete(OWNERS[0])
    check("they outlive the replicas and one owner", eventually(lambda: are_owned_by(OWNERS[1])), configurations())
    site.must_create(again)
    check("... and were never deleted", [metadata["uid"] for metadata in configurations()] == uids, configurations())


def pruned_release():
    """The replica has permissions from elsewhere, so it could create the configurations again."""
    role = site.get(OWNERS[0])
    site.put(role | {"metadata": {"name": "elsewhere"}}, binding("elsewhere", "elsewhere", ACCOUNT))
    replica = site.replica(*flags)
    site.api.req("DELETE", CONFIGURATIONS % "validating")
    check(
        "a deleted configuration comes back with its owners",
        eventually(lambda: are_owned_by(*OWNERS)),
        configurations(),
    )
    for owner in OWNERS:
        delete(owner)
    stage.require("the garbage collector", lambda: not configurations())
    renewals = replica.proxy.calls.count(
        renewal := ("PUT", "/apis/coordination.k8s.io/v1/namespaces/portcullis/leases/portcullis")
    )
    stage.require("two renewals of the Lease", lambda: replica.proxy.calls.count(renewal) >= renewals + 2)
    stop(replica)
    check(
        "they go with both owners, although a replica still ran",
        eventually(lambda: not configurations() and site.create(config_map("c")).allowed),
        configurations(),
    )


with installed() as site, garbage_collector():
    arguments = site.api.req("GET", DEPLOYMENT)[2]["spec"]["template"]["spec"]["containers"][0]["args"]
    flags = [argument for argument in arguments if argument.startswith("--webhook-owner")]
    unreadable_owners()
    replaced_owners()
    pruned_release()
stage.finish()
