#!/usr/bin/env python3
"""Under the default API Priority and Fairness, a burst of requests gets no wrong verdict from policies with lookups: fairness [--control]

With --control the bursts come without the FlowSchema of deploy/cluster, and the scenario must fail.
"""

import collections
import contextlib
import functools
import http.client
import json
import pathlib
import re
import signal
import sys
import threading

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage  # finds the modules of tests/record
from framework.installation import eventually, installed
from framework.objects import classic, deny, grant, rules, thing, validating
from stage import check, config_map

import server

BURST = 150
FLOW_CONTROL = "flowcontrol.apiserver.k8s.io/v1"
RESERVED = "/api/v1/namespaces/default/configmaps/reserved"
NAME_IS_FREE = "object.metadata.name != resource.Get('v1', 'configmaps', 'default', 'reserved').data.secret"


def reserved_names(failure_policy, **spec):
    """A classic policy that would admit everything if it used its `default`."""
    context = [{"name": "reserved", "apiCall": {"urlPath": RESERVED, "jmesPath": "data.secret", "default": "none"}}]
    return classic(
        "reserved",
        deny("{{ request.name }}", "Equals", "{{ reserved }}"),
        match={"kinds": ["Secret"]},
        context=context,
        spec={"failurePolicy": failure_policy, **spec},
    )


def asks_authorizer():
    """Each name needs an access review of its own."""
    may = "authorizer.group('').resource('secrets').namespace('default').name(object.metadata.name).check('create').allowed()"
    return classic(
        "reserved",
        {
            "cel": {
                "expressions": [
                    {"expression": f"{may} && object.metadata.name != 'forbidden'", "message": "reserved says no"}
                ]
            }
        },
        match={"kinds": ["Secret"]},
    )


def connect():
    connection = http.client.HTTPSConnection("127.0.0.1", server.PORTS.api, context=stage.probe_trust(), timeout=70)
    connection.connect()
    return connection


def send(connection, token, method, path, body=None):
    connection.request(
        method,
        path,
        body and json.dumps(body),
        {"Authorization": f"Bearer {token}", "Content-Type": "application/json"},
    )


def flow_metric(pattern):
    """The sum of the API server's series apiserver_flowcontrol_PATTERN."""
    with contextlib.closing(connect()) as connection:
        send(connection, "admintoken", "GET", "/metrics")
        return sum(
            map(
                float,
                re.findall(
                    rf"^apiserver_flowcontrol_{pattern}.* (\S+)$", connection.getresponse().read().decode(), re.M
                ),
            )
        )


@functools.cache
def wait_once_for_the_lending():
    """Every ten seconds the API server lends seats to busy levels, for minutes. That must not come to the rescue of the first burst."""
    demand = flow_metric("demand_seats_smoothed")
    stage.require("the lending", lambda: flow_metric("demand_seats_smoothed") != demand or stage.time.sleep(0.5))


def burst(replica, prefix):
    """Sends the Secrets `forbidden`, or `good-N`, all at once. Counts the outcomes, except a 429, which tells the client to come back."""
    with contextlib.ExitStack() as stack:
        connections = [stack.enter_context(contextlib.closing(connect())) for _ in range(BURST)]
        wait_once_for_the_lending()
        replica.process.send_signal(signal.SIGSTOP)  # so that a slow machine, too, has all requests waiting together
        for number, connection in enumerate(connections):
            name = prefix if prefix == "forbidden" else f"{prefix}-{number}"
            send(connection, pipeline, "POST", "/api/v1/namespaces/default/secrets?dryRun=All", thing("Secret", name))
        # The API server rejects a part of the burst if its queues are full.
        resume = threading.Timer(
            2, replica.process.send_signal, [signal.SIGCONT]
        )  # a slow scrape must not use up the webhook's timeout
        resume.start()
        _ = stage.wait_for(
            lambda: flow_metric('current_(?:inqueue|executing)_requests{flow_schema="service-accounts"') >= BURST, 2
        )
        resume.cancel()
        replica.process.send_signal(signal.SIGCONT)
        answers = [
            (response.status, response.read().decode())
            for response in (connection.getresponse() for connection in connections)
        ]
    return collections.Counter(
        "admitted" if status == 201 else "denied" if "reserved says no" in text else text[:300]
        for status, text in answers
        if status != 429
    )


def check_levels():
    """The API server names the priority level of each request in a header."""

    def is_in_our_level(method, path, token=site.account.token):
        with contextlib.closing(connect()) as connection:
            send(connection, token, method, path, None if method == "GET" else {})
            return connection.getresponse().getheader("X-Kubernetes-PF-PriorityLevel-UID") == level

    level = site.get(thing("PriorityLevelConfiguration", "portcullis", version=FLOW_CONTROL))["metadata"]["uid"]
    check("the FlowSchema is in force", eventually(lambda: is_in_our_level("GET", RESERVED)))
    for request in [
        ("GET", "/api/v1/namespaces/default"),
        ("GET", "/apis/apps/v1/deployments"),
        ("GET", "/apis/apps/v1"),
        ("POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews"),
        ("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews"),
        ("PUT", "/api/v1/namespaces/portcullis/secrets/portcullis-journal-4"),
        ("PUT", "/apis/coordination.k8s.io/v1/namespaces/portcullis/leases/portcullis"),
        ("PUT", f"/apis/{stage.ADM}/validatingwebhookconfigurations/portcullis"),
    ]:
        check(f"{request} has seats of its own", is_in_our_level(*request))
    for request in [
        ("POST", "/api/v1/namespaces/default/secrets"),
        ("DELETE", RESERVED),
        ("PUT", "/apis/kyverno.io/v1/clusterpolicies/a/status"),
        ("POST", "/apis/coordination.k8s.io/v1/namespaces/default/leases"),
        ("POST", f"/apis/{stage.ADM}/validatingadmissionpolicies"),
    ]:
        check(f"{request} can pass the webhook, and takes none of them", not is_in_our_level(*request))
    check("nor does another account", not is_in_our_level("GET", RESERVED, pipeline))


def check_bursts():
    replica = site.replica("--look-up=configmaps", direct=True)
    for policy in [
        reserved_names("Ignore"),
        reserved_names("Fail"),
        validating("reserved", NAME_IS_FREE, match=rules("secrets")),
        asks_authorizer(),
    ]:
        site.enact(policy)
        for prefix, verdict in ("forbidden", "denied"), ("good", "admitted"):
            outcomes = burst(replica, prefix)
            check(
                f"{BURST} {prefix} Secrets are {verdict} under {policy['spec']}",
                set(outcomes) == {verdict} and outcomes[verdict] > BURST / 2,
                outcomes,
            )
        site.remove(policy)


def check_throttled_lookups():
    """The API server may turn lookups away all the same."""

    def refuse(part, times):
        left = iter([429] * times)
        replica.proxy.fault = lambda target: next(left, None) if part in target else None

    replica = site.replica("--look-up=configmaps")
    replica.proxy.retry_after = 0
    forbidden, good = (thing("Secret", name, "default") for name in ("forbidden", "good"))
    for policy, call in (reserved_names("Ignore"), RESERVED), (asks_authorizer(), "/subjectaccessreviews"):
        site.enact(policy)
        refuse(call, 4)
        site.expect(f"{call} is repeated after each 429", forbidden, "reserved says no")
        site.remove(policy)

    replica.proxy.retry_after = 5
    quick = {"webhookConfiguration": {"timeoutSeconds": 2}}
    for policy in (
        reserved_names("Fail", **quick),
        validating("reserved", NAME_IS_FREE, match=rules("secrets"), **quick),
    ):
        site.enact(policy)
        for fault in 429, "hang":
            replica.proxy.fail(RESERVED, fault)
            for secret in forbidden, good:
                site.expect(
                    f"{fault} until the deadline is no verdict of a {policy['kind']}", secret, "failed calling webhook"
                )
        replica.proxy.heal()
        site.remove(policy)
    site.reset()


with installed() as site:
    site.must_create(config_map("reserved", secret="forbidden"))
    account = thing("ServiceAccount", "pipeline", "default")
    for o in account, *grant("pipeline", "", "secrets", "create", {"kind": "ServiceAccount", **account["metadata"]}):
        site.must_create(o)
    pipeline = site.kubectl("create", "token", "pipeline", "--namespace=default")[1].strip()
    site.keep()
    check_levels()
    check_throttled_lookups()
    if "--control" in sys.argv:
        site.remove(thing("FlowSchema", "portcullis", version=FLOW_CONTROL))
    check_bursts()
stage.finish()
