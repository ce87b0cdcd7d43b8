"""A review that the API server has not sent starts no rule. The simulation draws many more of them."""

import json
import uuid

import stage
from framework import keys
from framework.installation import eventually
from framework.objects import classic, mutating, rules, thing, validating
from stage import check

from controllers.cases.common import (
    ALL,
    account,
    becomes,
    generates,
    generating,
    rule_policy,
    settle,
    start,
    stored,
    triggers_command,
    writes,
)
from controllers.cases.recorded_requests import user
from controllers.cases.revoked_access import BINDINGS, access, binds

REQUESTER = "{{request.userInfo.username}}"


def noting(ns, **match):
    """Generates the ConfigMap by-NAME-USER for each request."""
    name = "by-{{request.name || request.oldObject.metadata.name}}-" + REQUESTER
    return generates("by", ns, {"a": "b"}, match, name=name, synchronize=False)


def notes(site, ns):
    return sorted(o["metadata"]["name"] for o in site.api.req("GET", f"/api/v1/namespaces/{ns}/configmaps")[2]["items"])


def changed(o, **metadata):
    return o | {"metadata": o["metadata"] | metadata}


def paths_of(site, resource):
    return [
        hook["clientConfig"]["service"]["path"]
        for hook in site.registered()
        if any(resource in rule["resources"] for rule in hook["rules"])
    ]


def claim(replica, path, operation, new=None, old=None, /, **members):
    """Posts a review of a ServiceAccount as the user `stranger`, and returns the HTTP status."""
    metadata = (new or old)["metadata"]
    request = {
        "uid": str(uuid.uuid4()),
        "kind": {"group": "", "version": "v1", "kind": "ServiceAccount"},
        "resource": {"group": "", "version": "v1", "resource": "serviceaccounts"},
        "operation": operation,
        "name": metadata["name"],
        "namespace": metadata["namespace"],
        "object": new,
        "oldObject": old,
        "userInfo": {"username": "stranger"},
    } | members
    review = {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request}
    with replica.connection() as connection:
        connection.request("POST", path, json.dumps(review), {"Content-Type": "application/json"})
        return connection.getresponse().status


def dropped(replica):
    """By reason, without those that are zero."""
    prefix = 'portcullis_dropped_reviews_total{reason="'
    lines = [line.removeprefix(prefix) for line in replica.get("/metrics")[1].splitlines() if line.startswith(prefix)]
    return {reason: int(count) for reason, count in (line.split('"} ') for line in lines) if count != "0"}


def test_false_reviews_start_no_rule(site, ns):
    site.put(account("old", ns), account("system", "kube-system"))
    replica = start(site)
    site.enact(noting(ns, namespaces=[ns, "kube-system"], operations=["CREATE", "UPDATE", "DELETE"]))
    site.create(account("new", ns), dry=False, user=user("ann"))
    old, new, system = (site.get(o) for o in (account("old", ns), account("new", ns), account("system", "kube-system")))
    [path] = paths_of(site, "serviceaccounts")
    invented = changed(old, name="invented", uid=str(uuid.uuid4()))
    labelled = changed(old, labels={"tier": "gold"})
    false_reviews = {
        "outdated": [
            ("CREATE", old, None, {}),
            ("CREATE", new, None, {}),
            ("CREATE", new, None, {"name": ""}),
            ("CREATE", new, None, {"name": "unused"}),
            ("DELETE", None, invented, {}),
            ("UPDATE", labelled, changed(old, resourceVersion="1"), {}),
        ],
        "contradictory": [
            ("CREATE", new, None, {"resource": {"group": "", "version": "v1", "resource": "secrets"}}),
            ("CREATE", new, None, {"subResource": "token"}),
            ("UPDATE", changed(labelled, name="new"), old, {"name": "old"}),
            ("UPDATE", changed(labelled, uid=new["metadata"]["uid"]), old, {}),
        ],
        "excluded_namespace": [("DELETE", None, system, {})],
    }
    for reviews in false_reviews.values():
        for operation, claimed_new, claimed_old, members in reviews:
            claim(replica, path, operation, claimed_new, claimed_old, **members)
    # This one changes nothing, so it must not wait for the next update.
    claim(replica, path, "UPDATE", changed(old, generation=7), old)
    site.remove(system)
    site.patch(old, {"metadata": {"labels": {"tier": "gold"}}}, user=user("bob"))
    becomes("real requests start the rule", lambda: notes(site, ns), ["by-new-ann", "by-old-bob"])
    settle(replica, timers=1)
    check("and no other review does", notes(site, ns) == ["by-new-ann", "by-old-bob"], notes(site, ns))
    check("each reason is counted", dropped(replica).keys() == false_reviews.keys(), dropped(replica))
    check("also each replay", dropped(replica).get("outdated") == len(false_reviews["outdated"]), dropped(replica))


def test_a_renamed_object_starts_its_rule(site, ns):
    start(site)
    prefix = {"patchStrategicMerge": {"metadata": {"name": "team-{{request.object.metadata.name}}"}}}
    site.enact(rule_policy("prefix", ns, {"names": ["new"]}, mutate=prefix), noting(ns, operations=["CREATE"]))
    site.create(account("new", ns), dry=False, user=user("ann"))
    becomes("the rule runs for the stored name", lambda: notes(site, ns), ["by-team-new-ann"])


def test_a_version_that_is_not_served_starts_no_rule(site, ns):
    definition = stage.definition("example.com", "Gadget", "gadgets", "Namespaced")
    served = definition["spec"]["versions"][0]
    versions = [served, served | {"name": "v1alpha1", "served": False, "storage": False}]
    site.define(definition | {"spec": definition["spec"] | {"versions": versions}})
    gadget = thing("Gadget", "a", ns, "example.com/v1", spec={"size": 1})
    held = changed(gadget, name="held", finalizers=["example.com/hold"])
    site.put(gadget, held)
    site.api.req("DELETE", site.api.obj_path(held))
    replica = start(site)
    policy = noting(ns, kinds=["Gadget"], operations=["UPDATE", "DELETE"])
    policy["spec"] |= {"webhookTimeoutSeconds": 2}
    site.enact(policy)
    path = paths_of(site, "gadgets")[0]  # the registration loses it with this policy

    def claim_in_old_version(operation, new, old):
        kind = {"group": "example.com", "version": "v1alpha1"}
        members = {"kind": kind | {"kind": "Gadget"}, "resource": kind | {"resource": "gadgets"}}
        objects = (o and o | {"apiVersion": "example.com/v1alpha1"} for o in (new, old))
        claim(replica, path, operation, *objects, **members)

    claim_in_old_version("UPDATE", site.get(gadget), site.get(gadget) | {"spec": {"size": 0}})
    check("the review is dropped", dropped(replica) == {"contradictory": 1}, dropped(replica))

    named = changed(noting(ns, kinds=["example.com/v1alpha1/Gadget"], operations=["DELETE"]), name="old")
    site.enact(named)
    site.remove(policy)
    claim_in_old_version("DELETE", None, changed(site.get(held), deletionTimestamp=None))
    settle(replica, timers=1)
    check(
        "a terminating object is not deleted again in a version that a rule names", not notes(site, ns), notes(site, ns)
    )
    site.patch(held, {"metadata": {"finalizers": None}})


def test_a_failed_read_is_not_believed(site, ns):
    replica = start(site)
    closed, opened = noting(ns, names=["closed"]), noting(ns, names=["open"])
    closed["spec"] |= {"webhookTimeoutSeconds": 2}
    opened["spec"] |= {"webhookTimeoutSeconds": 2, "failurePolicy": "Ignore"}
    site.enact(closed, changed(opened, name="open"))
    replica.proxy.fail(f"/namespaces/{ns}/serviceaccounts/", 429)
    answer = site.create(account("closed", ns), dry=False, user=user("ann"))
    check("under Fail, the request is refused with the reason", "injected fault" in answer.message, answer)
    answer = site.create(account("open", ns), dry=False, user=user("ann"))
    check("under Ignore, it is admitted", answer.allowed, answer)
    check("and counted", dropped(replica) == {"unread": 1}, dropped(replica))
    check("the log names the user", 'the unverified user \\"ann\\"' in replica.log(), replica.log()[-1000:])
    check("neither is recorded", not writes(replica, "-journal-4") + writes(replica, "-journal-5"))
    replica.proxy.heal()
    site.create(account("closed", ns), dry=False, user=user("bob"))
    becomes("the next request starts its rule", lambda: notes(site, ns), ["by-closed-bob"])


def test_a_kind_that_may_not_be_read_is_recorded_and_reported(site, ns):
    replica = start(site)

    def deny_reads(target, body):
        if "selfsubjectaccessreviews" not in target:
            return body
        review = json.loads(body)
        is_denied = review["spec"]["resourceAttributes"].get("resource") == "serviceaccounts"
        return json.dumps(review | {"status": {"allowed": not is_denied}}).encode()

    replica.proxy.rewrite = deny_reads
    site.enact(noting(ns, operations=["CREATE"]))
    becomes("the alert's metric counts the kind", lambda: replica.metric("portcullis_unreadable_resources"), 1)
    check("the probe names the chart value", "triggerReads" in replica.get("/readyz?verbose")[1])
    replica.proxy.fault = lambda target: (
        403 if target.endswith("/serviceaccounts/a") and not stored(site, account("a", ns)) else None
    )
    check("a request is admitted", site.create(account("a", ns), dry=False, user=user("ann")).allowed)
    becomes("and starts its rule", lambda: notes(site, ns), ["by-a-ann"])
    site.remove(noting(ns))
    becomes("the alert ends with the policy", lambda: replica.metric("portcullis_unreadable_resources"), 0)


def test_a_failed_write_shows_no_key(site, ns):
    """The API server quotes the path of a webhook that it cannot call."""
    site.put(account("a", ns), validating("guard", "true"))
    replica = site.replica(ALL, asked=False)
    site.wait_ready(validating("guard"))
    failure = stage.require("the webhook", lambda: site.create(stage.config_map("c", ns)).message)
    check("the API server shows the key", keys.KEY.search(failure), failure)
    site.put(generates("fails", ns, {"a": "b"}, generateExisting=True))

    def shown():
        events = site.api.req("GET", "/apis/events.k8s.io/v1/events")[2]
        return replica.log(), json.dumps(events), triggers_command(site, "list", "-o", "json").stdout

    check("the failure is reported", eventually(lambda: "/route." in replica.log()), shown())
    check("without the key", not keys.KEY.search("".join(shown())), shown())


def test_the_controllers_pod_takes_no_review(site, ns):
    site.replica(ALL, "--controllers-role=webhook")
    worker = site.replica(ALL, "--controllers-role=worker", asked=False)
    site.enact(noting(ns))
    [path] = paths_of(site, "serviceaccounts")
    invented = changed(account("a", ns), uid=str(uuid.uuid4()))
    statuses = {claim(worker, one, "CREATE", invented) for one in (path, "/admit/validate", "/validate")}
    check("it has no such path", statuses == {404}, statuses)


def test_a_rule_that_a_stranger_can_claim_gets_a_warning(site, ns):
    site.put(*BINDINGS)
    start(site)

    def is_warned_of(subject, **match):
        policy = binds(ns, "view", match)
        policy["spec"]["rules"][0]["generate"]["data"] = access("view", subject)
        return any("claiming somebody's update" in text for text in site.create(policy).warnings)

    check("a grant to the requester of an update", eventually(lambda: is_warned_of(REQUESTER)))
    check("or of a deletion", is_warned_of(REQUESTER, operations=["CREATE", "DELETE"]))
    check("not if it follows the advice", not is_warned_of(REQUESTER, operations=["CREATE"]))
    check("not a grant to a fixed user", not is_warned_of("ann"))
    warnings = site.create(noting(ns)).warnings
    check("not a rule that grants nothing", not any("claiming" in text for text in warnings), warnings)


def test_the_warning_names_the_flag_that_overrides_fail(site, ns):
    start(site, "--ignore-failures")
    advice = "remove the server's flag --ignore-failures"
    check("a rule under Fail", eventually(lambda: advice in " ".join(site.create(noting(ns)).warnings)))


def test_a_rule_that_can_lose_its_requester_gets_a_warning(site, ns):
    start(site)

    def advice(policy, annotations=None, **spec):
        policy["metadata"]["annotations"] = annotations
        answer = site.create(policy | {"spec": policy["spec"] | spec})
        assert answer.allowed, answer
        return " ".join(text for text in answer.warnings if "failure policy is Ignore" in text)

    check("a classic rule", eventually(lambda: "`failurePolicy: Fail`" in advice(noting(ns), failurePolicy="Ignore")))
    check(
        "with the price of Fail",
        "fail during an outage" in advice(noting(ns), webhookConfiguration={"failurePolicy": "Ignore"}),
    )
    check("not under Fail", not advice(noting(ns)))
    check("not without the requester", not advice(generates("by", ns, {"a": "b"}), failurePolicy="Ignore"))
    patch = {"patchStrategicMerge": {"metadata": {"annotations": {"by": REQUESTER}}}}
    targets = {"targets": [{"apiVersion": "v1", "kind": "ConfigMap", "namespace": ns, "name": "log"}]}
    check("a rule with targets", advice(classic("by", mutate=patch | targets), failurePolicy="Ignore"))
    check("not a mutation at admission", not advice(classic("by", mutate=patch), failurePolicy="Ignore"))
    by = "{'by': request.userInfo.username}"
    check("a GeneratingPolicy", "`portcullis/failure-policy: Fail`" in advice(generating("by", ns, by)))
    check("not if it follows the advice", not advice(generating("by", ns, by), {"portcullis/failure-policy": "Fail"}))
    for operations, wanted in (["CREATE"], ""), (["CREATE", "UPDATE"], "except for the creation of Namespaces"):
        said = advice(generating("by", ns, by), matchConstraints=rules("namespaces", operations=operations))
        check(f"for Namespaces and {operations}", wanted in said if wanted else not said, said)
    marking = mutating("by", f"Object{{metadata: Object.metadata{{annotations: {by}}}}}", failurePolicy="Ignore")
    check("a MutatingPolicy for existing objects", advice(marking, evaluation={"mutateExisting": {"enabled": True}}))
    check("not one for admission alone", not advice(marking))
