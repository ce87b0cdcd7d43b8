"""No gap, and visible: changes admit nothing, and Ready means enforced on every replica."""

import time

from framework.fault_proxy import FaultProxy
from framework.installation import eventually
from framework.objects import binding, classic, rules, thing, validating
from stage import check, config_map, require


def test_frozen_replica_catches_up(site):
    site.replica(asked=False)
    asked = site.replica()
    asked.proxy.lag = 3600
    policy = validating("moving", failurePolicy="Ignore")
    site.enact(policy)
    site.expect("a replica that never got the event enforces a ready policy", config_map("c"), "moving says no")
    for change in (
        {"failurePolicy": "Fail"},
        {"matchConditions": [{"name": "all", "expression": "true"}]},
        {"failurePolicy": "Ignore"},
    ):
        site.patch(policy, {"spec": change})
        answers = []
        require(
            "the changed policy",
            lambda answers=answers: answers.append(site.create(config_map("c"))) or site.is_ready(policy),
        )
        check(
            f"nothing is admitted during {change}",
            all("moving says no" in a.message for a in answers),
            list(map(str, answers)),
        )
    site.patch(policy, {"spec": validating("edited", failurePolicy="Fail")["spec"]})
    site.wait_ready(policy)
    site.expect("an edit is enforced once it is ready", config_map("c"), "edited says no")

    asked.proxy.fail("/", 503)
    site.enact(validating("unseen", match=rules("secrets"), webhookConfiguration={"timeoutSeconds": 4}))
    site.expect(
        "a replica that cannot catch up gives no verdict", thing("Secret", "s", "default"), "failed calling webhook"
    )
    check("... and counts it", eventually(lambda: 'reason="stale"} 1' in asked.get("/metrics")[1]))


def test_stale_configuration(site):
    leader = site.replica(asked=False)
    site.replica()
    old, new = validating("old"), classic("new", spec={"failurePolicy": "Ignore"})
    site.enact(old)
    leader.proxy.fail("webhookconfigurations", 403)
    site.put(new)
    time.sleep(1)
    check("no status without a webhook", not site.is_ready(new), site.get(new))
    site.remove(old)
    answers = []
    check(
        "the successor is enforced",
        eventually(lambda: answers.append(site.create(config_map("c"))) or "new says no" in answers[-1].message),
    )
    check("... without a gap", all(answer.is_denied_by("says no") for answer in answers), list(map(str, answers)))


def test_new_leader_does_not_undo(site):
    leader = site.replica(asked=False)
    other = site.replica()
    other.proxy.lag = 3600
    site.enact(validating("recent"))
    before = site.registered()
    leader.process.terminate()
    check("the other replica takes over", eventually(lambda: other.metric("portcullis_registration_leader")))
    check("... and keeps the webhooks", not eventually(lambda: site.registered() != before, 3), site.registered())
    check("... of policies that it had missed", eventually(lambda: other.metric("portcullis_policies") == 1))


def test_errors_keep_state(site):
    policy = classic("admins")
    policy["spec"]["rules"][0]["match"]["any"][0]["clusterRoles"] = ["cluster-admin"]
    site.put(policy, binding("someone", "cluster-admin", {"kind": "User", "name": "someone"}))
    proxy, user = FaultProxy(site.work), {"username": "someone"}
    proxy.fail("rolebindings", 403)
    replica = site.replica(proxy=proxy)
    site.wait_ready(policy)
    site.expect(
        "roles that were never read are not taken as none", config_map("c"), "failed calling webhook", user=user
    )
    proxy.heal()
    check(
        "... and are read later",
        eventually(lambda: "admins says no" in site.create(config_map("c"), user=user).message),
    )
    for status in (403, 404, 410, 500):
        proxy.fail("/", status)
        check(
            f"{status} erases nothing",
            not eventually(lambda: "admins says no" not in site.create(config_map("c"), user=user).message, 1.5),
        )
    check("... and is reported", replica.metric("portcullis_source_problems") > 0)


def test_backoff(site):
    proxy = site.replica().proxy
    proxy.retry_after = 60
    proxy.fault = lambda target: 429 if "/roles?" in target else 500 if "/rolebindings?watch" in target else None
    proxy.calls.clear()
    time.sleep(4)
    check("Retry-After is obeyed", sum("/roles?" in target for _, target in proxy.calls) == 1, proxy.calls)
    check(
        "ERROR events back off",
        1 <= sum("/rolebindings?limit" in target for _, target in proxy.calls) <= 6,
        proxy.calls,
    )


def test_dead_connection(site):
    replica = site.replica()
    replica.proxy.lag = 3600
    check("a silent watch is noticed", eventually(lambda: "timed out" in replica.log(), 45), replica.log()[-1000:])


def test_kinds_installed_later(site):
    site.kubectl("delete", "crd", "validatingpolicies.policies.kyverno.io")
    site.replica()
    site.install("crds")
    site.put(validating("late"))
    check(
        "a new kind does not wait for periodic discovery",
        eventually(lambda: "late says no" in site.create(config_map("c")).message, 12),
    )


def test_status(site):
    replica = site.replica()
    replica.proxy.fail("/status", 403)
    policy = classic("quiet")
    site.put(policy)
    check(
        "a missing permission is a warning",
        eventually(lambda: "cannot write policy status" in replica.log()),
        replica.log()[-1000:],
    )
    site.expect("... and the policy is enforced", config_map("c"), "quiet says no")
    replica.proxy.heal()
    site.wait_ready(policy)
    site.patch(policy, {"status": None}, "/status")
    site.wait_ready(policy)
    replica.proxy.calls.clear()
    time.sleep(2.5)
    check(
        "nothing is written at rest",
        all(method == "GET" or "/leases" in target for method, target in replica.proxy.calls),
        replica.proxy.calls,
    )
