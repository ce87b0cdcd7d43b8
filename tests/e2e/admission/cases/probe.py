"""The leader notices when the API server does not reach the webhook."""

import re
import shlex
import socket

import stage
from controllers.cases.common import stop
from framework.fault_proxy import FaultProxy
from framework.installation import LEASE, eventually
from framework.objects import classic, thing, validating
from stage import check

METRIC = "portcullis_webhook_unreachable"
PROBE = ("POST", LEASE.rpartition("/")[0] + "?dryRun=All")
QUICK = "--shutdown-delay=0s"
POLICIES = (validating("cel", failurePolicy="Ignore"), classic("classic", spec={"failurePolicy": "Ignore"}))


def lease(name, **labels):
    return thing("Lease", name, "portcullis", "coordination.k8s.io/v1", labels)


def verdict(site):
    return site.get(lease("portcullis"))["metadata"].get("annotations", {}).get("portcullis/webhook-called")


def complaints(site):
    statuses = [site.get(policy)["status"] for policy in POLICIES]
    return [
        one["message"]
        for status in statuses
        for one in status.get("conditionStatus", status)["conditions"]
        if (one["type"], one["status"]) == ("WebhookCalled", "False")
    ]


def documented_command_succeeds(site):
    [words] = re.findall(
        r"^kubectl (.*webhook-called.*) --timeout", (stage.ROOT / "docs/server-monitoring.md").read_text(), re.M
    )
    return site.kubectl(*shlex.split(words), "--timeout=0")[0] == 0


def blocked_leader(site):
    """Returns once it has noticed that the Service's port answers nothing."""
    site.put(*POLICIES)
    with socket.create_server(("127.0.0.1", site.port)):
        leader = site.replica(QUICK, asked=False)
        site.wait_ready(*POLICIES)
        stage.require("the condition", lambda: len(complaints(site)) == 2 and verdict(site) == "false")
    return leader


def test_a_blocked_webhook_is_reported(site):
    leader = blocked_leader(site)
    stage.require("the log line", lambda: "does not reach" in leader.log())
    for place, text in (
        ("the status", complaints(site)[0]),
        ("the log", leader.log()),
        ("/readyz", leader.get("/readyz?verbose")[1]),
    ):
        check(
            f"{place} names the port and the causes",
            f"on port {leader.port}" in text and "firewall" in text,
            text[-1000:],
        )
    check("the metric is set", leader.metric(METRIC) == 1)
    check("policies and replica stay ready", all(map(site.is_ready, POLICIES)) and leader.get("/readyz")[0] == 200)
    check("the documented command fails", not documented_command_succeeds(site))

    stop(leader)
    leader = site.replica(QUICK, asked=False)
    stage.require("a probe", lambda: PROBE in leader.proxy.calls)
    check("a new leader keeps the finding", leader.metric(METRIC) == 1 and len(complaints(site)) == 2)
    follower = site.replica(QUICK)
    check(
        "another replica's answer ends it",
        eventually(lambda: verdict(site) == "true" and not complaints(site)) and leader.metric(METRIC) == 0,
        leader.log()[-1000:],
    )
    check("the documented command succeeds", documented_command_succeeds(site))
    check("only the leader probes", PROBE not in follower.proxy.calls)
    check(
        "probes are not counted as requests",
        follower.metric('portcullis_admission_requests_total{operation="CREATE",allowed="false"}') == 0,
    )

    ours = {"username": "system:serviceaccount:portcullis:portcullis", "groups": ["system:masters"]}
    labelled = lease("labelled", **{"portcullis/probe": "portcullis"})
    site.expect("the webhook gets our dry run", labelled, "this denial is expected", user=ours)
    site.expect("but not that of another user", labelled)
    site.expect("nor one without the label", lease("plain"), user=ours)
    site.expect(
        "nor one in another namespace",
        labelled | {"metadata": labelled["metadata"] | {"namespace": "default"}},
        user=ours,
    )
    site.expect("nor a real write", labelled, dry=False, user=ours)
    check("nor a renewal", site.patch(labelled, {"spec": {"holderIdentity": "a"}}, "?dryRun=All", user=ours).allowed)

    site.patch(lease("portcullis"), {"metadata": {"annotations": {"portcullis/webhooks": "off"}}})
    stage.require("the emergency stop", lambda: not site.registered() and verdict(site) == "unknown")
    leader.proxy.calls.clear()
    stage.require("a renewal", lambda: ("PUT", LEASE) in leader.proxy.calls)
    check("the emergency stop has no probe", PROBE not in leader.proxy.calls and leader.metric(METRIC) == 0)


def test_a_refused_probe_blames_no_firewall(site):
    proxy = FaultProxy(site.work)
    proxy.fault = lambda target: 403 if target == PROBE[1] else None
    replica = site.replica(QUICK, proxy=proxy)
    check(
        "the log says that nothing is known",
        eventually(lambda: "cannot check whether" in replica.log() and verdict(site) == "unknown")
        and replica.metric(METRIC) == 0,
    )
    stop(replica)
    site.replica("--observe")
    check("an observer answers its probe", eventually(lambda: verdict(site) == "true"))
