"""Somebody else writes one of the objects that Portcullis manages, between two of its steps."""

import itertools
import json
import signal
import subprocess
import threading

import stage
from framework.fault_proxy import FaultProxy
from framework.installation import CONFIGURATIONS, LEASE
from framework.objects import RBAC, binding, thing, validating
from operators import run
from stage import check

CONFIGURATION = CONFIGURATIONS % "validating"
SECRET = "/api/v1/namespaces/portcullis/secrets/portcullis-certificate"


def lease_calls(replica):
    return [method for method, target in replica.proxy.calls if target == LEASE]


def wait_for_beats(replica):
    """The replica acts on what it has seen after each look at the Lease."""
    count = len(lease_calls(replica))
    check("the replica goes on", stage.wait_for(lambda: len(lease_calls(replica)) >= count + 2))


def switch_off(site):
    stop = {"metadata": {"annotations": {"portcullis/webhooks": "off"}}}
    site.patch(site.api.req("GET", LEASE)[2], stop)


def test_a_leader_hands_over_after_another_write_to_the_lease(site):
    """Other replicas write the Lease during a rollout, to claim their authorities."""
    replica, numbers = site.replica(), itertools.count()
    lease = site.api.req("GET", LEASE)[2]
    check("the replica holds the Lease", lease["spec"].get("holderIdentity"), lease)

    def write_first(target):
        if target == LEASE and lease_calls(replica)[-2:] == ["PUT", "PUT"]:
            edit = {"metadata": {"annotations": {"example.com/edit": str(next(numbers))}}}
            check("somebody else writes the Lease", site.patch(lease, edit).allowed)

    replica.proxy.fault = write_first
    replica.process.send_signal(signal.SIGINT)
    check("the replica stops cleanly", replica.process.wait(stage.PATIENCE) == 0, replica.log()[-2000:])
    left = site.get(lease)
    check("the Lease is free", not left["spec"].get("holderIdentity"), left["spec"])


def test_uninstalling_leaves_no_key_behind(site):
    """Policies that clone Secrets give the replicas the right to create their own Secret again."""
    create = {"apiGroups": [""], "resources": ["secrets"], "verbs": ["create"]}
    account = {"kind": "ServiceAccount", "name": "portcullis", "namespace": "portcullis"}
    site.put(thing("ClusterRole", "clones", version=RBAC + "/v1", rules=[create]), binding("clones", "clones", account))
    secret = site.api.req("GET", SECRET)[2]
    replica, slow = site.replica(), FaultProxy(site.work)

    def let_the_replica_react(_, body):
        if slow.calls[-1] == ("DELETE", SECRET):
            beats = threading.Thread(target=wait_for_beats, args=[replica])
            beats.start()
            beats.join(6)  # the command gives up after ten seconds
        return body

    slow.rewrite = let_the_replica_react
    config = json.loads((replica.folder / "config").read_text())
    config["clusters"][0]["cluster"]["server"] = f"https://127.0.0.1:{slow.server_port}"
    (replica.folder / "slow").write_text(json.dumps(config))
    try:
        status, output, errors = run([stage.BINARY, "webhooks", "remove", "--kubeconfig", replica.folder / "slow"])
        check("the command deletes the Secret", status == 0 and SECRET in output, output + errors)
        wait_for_beats(replica)
        for path in LEASE, SECRET:
            check(f"{path} is gone", site.api.req("GET", path)[0] == 404)
    finally:
        del secret["metadata"]["resourceVersion"]
        site.must_create(secret, also=[409])


def overtake(replica, method, action):
    """Holds the response to the next such write of the configuration, until the replica has seen what `action` does."""
    done = threading.Event()

    def hold(target, body):
        if target == CONFIGURATION and (method, target) in replica.proxy.calls[first:]:
            replica.proxy.heal()
            action()
            stage.require("the events", replica.proxy.has_relayed_all)
            wait_for_beats(replica)
            done.set()
        return body

    first, replica.proxy.rewrite = len(replica.proxy.calls), hold
    return done


def test_a_deletion_overtakes_the_response_to_a_write(site):
    replica = site.replica()
    site.enact(validating("guard"))
    stored = site.api.req("GET", CONFIGURATION)[2]
    done = overtake(replica, "PUT", lambda: site.remove(stored))
    site.patch(stored, {"webhooks": []})
    stage.require("the repair", done.is_set)
    check("the webhooks come back", stage.wait_for(site.registered), replica.log()[-2000:])


def test_a_creation_overtakes_the_response_to_a_deletion(site):
    replica = site.replica()
    site.enact(validating("guard"))
    stored = site.api.req("GET", CONFIGURATION)[2]
    del stored["metadata"]["resourceVersion"]
    done = overtake(replica, "DELETE", lambda: site.must_create(stored))
    switch_off(site)
    stage.require("the deletion", done.is_set)
    check("the emergency stop holds", stage.wait_for(lambda: not site.registered()), replica.log()[-2000:])


def test_a_finalizer_starts_no_loop_of_deletions(site):
    replica = site.replica()
    stored = site.api.req("GET", CONFIGURATION)[2]
    site.patch(stored, {"metadata": {"finalizers": ["example.com/hold"]}})
    switch_off(site)
    stage.require("the deletion", lambda: "deletionTimestamp" in site.get(stored)["metadata"])
    command = [stage.BINARY, "webhooks", "remove", "--kubeconfig", site.account.config]
    done = subprocess.run(command, capture_output=True, text=True, timeout=stage.PATIENCE)
    check(
        "uninstalling names the obstacle",
        done.returncode != 0 and "finalizers" in done.stderr and not done.stdout,
        done,
    )
    deletions = replica.proxy.calls.count(("DELETE", CONFIGURATION))
    check("the leader deletes once or twice", deletions <= 2, deletions)
    site.patch(stored, {"metadata": {"finalizers": None}})
    check("without the finalizer the webhooks go", not site.registered())


def test_a_status_changes_before_a_list_of_several_pages(site):
    policies = [validating(f"p-{number:03}") for number in range(101)]
    site.put(*policies)
    replica, collection = site.replica(), "/validatingpolicies?"
    site.wait_ready(*policies)
    proxy = replica.proxy
    stage.require("the events", proxy.has_relayed_all)
    proxy.fail(collection, 503)
    stage.require("the end of the watch", lambda: not proxy.is_watching(collection))
    site.patch(policies[0], {"status": {"conditionStatus": None}}, "/status")
    check("the status is lost", not site.is_ready(policies[0]))

    def delay_the_last_page(target):
        if collection in target and "continue=" in target:
            proxy.heal()
            wait_for_beats(replica)

    proxy.fault = delay_the_last_page
    check("the status comes back", stage.wait_for(lambda: site.is_ready(policies[0])))
