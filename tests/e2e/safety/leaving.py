"""A replica stops, or Portcullis is uninstalled, while somebody else is writing."""

import itertools
import json
import signal

import stage
from operators import run
from stage import check

from safety.fault_proxy import FaultProxy
from safety.installation import LEASE
from safety.objects import RBAC, binding, thing

SECRET = "/api/v1/namespaces/portcullis/secrets/portcullis-certificate"


def lease_calls(replica):
    return [method for method, target in replica.proxy.calls if target == LEASE]


def test_a_leader_hands_over_after_another_write_to_the_lease(site):
    """Other replicas write the Lease during a rollout, to claim their authorities."""
    replica, numbers = site.replica(), itertools.count()
    lease = site.api.req("GET", LEASE)[2]
    check("the replica holds the Lease", lease["spec"].get("holderIdentity"), lease)

    def write_first(target):
        if target == LEASE and lease_calls(replica)[-2:] == ["PUT", "PUT"]:
            edit = {
                "metadata": {"annotations": {"example.com/edit": str(next(numbers))}}
            }
            check("somebody else writes the Lease", site.patch(lease, edit).allowed)

    replica.proxy.fault = write_first
    replica.process.send_signal(signal.SIGINT)
    check(
        "the replica stops cleanly",
        replica.process.wait(stage.PATIENCE) == 0,
        replica.log()[-2000:],
    )
    left = site.get(lease)
    check("the Lease is free", not left["spec"].get("holderIdentity"), left["spec"])


def test_uninstalling_leaves_no_key_behind(site):
    """Policies that clone Secrets give the replicas the right to create their own Secret again."""
    create = {"apiGroups": [""], "resources": ["secrets"], "verbs": ["create"]}
    account = {
        "kind": "ServiceAccount",
        "name": "portcullis",
        "namespace": "portcullis",
    }
    site.put(
        thing("ClusterRole", "clones", version=RBAC + "/v1", rules=[create]),
        binding("clones", "clones", account),
    )
    secret = site.api.req("GET", SECRET)[2]
    replica, slow = site.replica(), FaultProxy(site.work)

    def let_the_replica_react(_, body):
        if slow.calls[-1] == ("DELETE", SECRET):
            count = len(lease_calls(replica))
            check(
                "the replica goes on",
                stage.wait_for(lambda: len(lease_calls(replica)) >= count + 3),
            )
        return body

    slow.rewrite = let_the_replica_react
    config = json.loads((replica.folder / "config").read_text())
    config["clusters"][0]["cluster"]["server"] = f"https://127.0.0.1:{slow.server_port}"
    (replica.folder / "slow").write_text(json.dumps(config))
    try:
        status, output, errors = run(
            [
                stage.BINARY,
                "webhooks",
                "remove",
                "--kubeconfig",
                replica.folder / "slow",
            ]
        )
        check(
            "the command deletes the Secret",
            status == 0 and SECRET in output,
            output + errors,
        )
        for path in LEASE, SECRET:
            check(f"{path} is gone", site.api.req("GET", path)[0] == 404)
    finally:
        del secret["metadata"]["resourceVersion"]
        site.must_create(secret, also=[409])
