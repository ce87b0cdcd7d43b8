"""The API server fails while a request is being recorded, or while the objects of a removed rule are being deleted."""

import json

from framework.objects import thing, validating
from stage import check, require

from controllers.cases.common import ALL, account, becomes, data_of, generates, settle, start, stored
from controllers.cases.deletion_causes import V1, deletions
from controllers.cases.full_journal import await_failure
from controllers.cases.pauses_and_retries import allow
from controllers.cases.recorded_requests import REQUEST_SHARDS, entries_of, user, work_off_requests


def test_recording_with_an_undecided_policy(site, ns):
    """The replica can neither see nor read a new Namespace, so it cannot tell whether a selector matches."""
    webhook = site.replica(ALL, "--controllers-role=webhook", "--exclude-usernames=excluded")
    unseen, policies = ns + "-new", []
    for mode in ("Fail", "Ignore"):
        match = {"operations": ["DELETE"], "namespaces": [unseen], "names": [mode.lower() + "*"]}
        for name, more in (
            ("plain", {}),
            ("selects", {"namespaceSelector": {"matchLabels": V1}}),
            ("misses", {"namespaceSelector": {"matchLabels": {"v": "other"}}}),
        ):
            policies.append(generates(f"{name}-{mode.lower()}", ns, V1, match | more, name=name + "-{{request.name}}"))
            policies[-1]["spec"]["failurePolicy"] = mode
    site.enact(*policies)
    webhook.proxy.lag = 3600
    webhook.proxy.rejects = lambda _, target: target == f"/api/v1/namespaces/{unseen}"
    site.namespace(unseen, **V1)
    site.put(*(account(name, unseen) for name in ("fail", "fail-excluded", "ignore")))

    answer = site.remove(account("fail", unseen))
    check("Fail rejects", "could not be recorded" in answer.message, answer)
    check("and records nothing", not any(entries_of(site, shard) for shard in REQUEST_SHARDS))
    path = site.api.obj_path(account("fail-excluded", unseen))
    check("an excluded user is admitted", site.api.req("DELETE", path, user=user("excluded"))[0] == 200)
    webhook.proxy.rejected = False
    answer = site.remove(account("ignore", unseen))
    check("Ignore admits", answer.allowed and webhook.proxy.rejected, answer)
    webhook.proxy.heal()
    check("Fail admits after the outage", site.remove(account("fail", unseen)).allowed)
    work_off_requests(site)
    check("both of its policies run", data_of(site, "plain-fail", ns) == data_of(site, "selects-fail", ns) == V1)
    check("under Ignore, the decided policy runs", data_of(site, "plain-ignore", ns) == V1)
    check(
        "and the leader decides the others",
        [data_of(site, f"{name}-ignore", ns) for name in ("selects", "misses")] == [V1, None],
    )
    check(
        "none runs for the excluded user",
        [data_of(site, f"{name}-fail-excluded", ns) for name in ("plain", "selects")] == [None, None],
    )


def await_call(replica, *parts):
    """Waits for the replica's next call whose target has one of the parts."""
    seen = len(replica.proxy.calls)
    require(
        f"a call for {parts}", lambda: any(part in target for _, target in replica.proxy.calls[seen:] for part in parts)
    )


def remove_in_an_outage(site, ns, policy, made):
    """Returns a leader that has failed to delete the object of the removed policy, and keeps failing."""
    replica = start(site)
    site.enact(policy)
    site.put(account("a", ns))
    require("the generated object", lambda: stored(site, made))
    settle(replica)
    replica.proxy.fail(site.api.obj_path(made), 503)
    site.remove(policy)
    await_failure(replica, "p-a", "injected fault")
    return replica


def test_a_removed_rule_outlasts_failed_calls(site, ns):
    made = thing("ConfigMap", "p-a", ns)
    replica = remove_in_an_outage(site, ns, generates("p", ns, V1), made)
    await_call(replica, "/configmaps/p-a")
    replica.proxy.heal()
    becomes("the object goes after the outage", lambda: stored(site, made), None)


def test_a_removed_rule_waits_for_its_api(site, ns):
    group = "networking.k8s.io"

    def with_stale_group(target, body):
        """As for an aggregated API whose server is down."""
        if target != "/apis":
            return body
        document = json.loads(body)
        for item in document["items"]:
            if item["metadata"]["name"] == group:
                item["versions"] = [{"version": "v1", "freshness": "Stale"}]
        return json.dumps(document).encode()

    allow(site, group, "networkpolicies")
    made = thing("NetworkPolicy", "p-a", ns, group + "/v1")
    policy = generates("p", ns, apiVersion=made["apiVersion"], kind=made["kind"], data={"spec": {"podSelector": {}}})
    replica = remove_in_an_outage(site, ns, policy, made)
    replica.proxy.rewrite = with_stale_group
    other = validating("other", "true")
    seen = len(replica.proxy.calls)
    site.enact(other)  # each change of the policies repeats discovery
    require("discovery", lambda: ("GET", "/apis") in replica.proxy.calls[seen:])
    replica.proxy.heal()
    site.remove(other)
    becomes("the object goes when its API is back", lambda: stored(site, made), None)


def test_a_rule_that_returns_unseen_keeps_its_objects(site, ns):
    policy = generates("p", ns, V1)
    replica = remove_in_an_outage(site, ns, policy, thing("ConfigMap", "p-a", ns))
    replica.proxy.stalled |= {
        port for port, target in list(replica.proxy.watches.items()) if "/clusterpolicies?" in target
    }
    site.put(policy)
    # The first call ends any attempt that began before the policy returned.
    await_call(replica, "/clusterpolicies", "/configmaps/p-a")
    replica.proxy.heal()
    await_call(replica, "/clusterpolicies", "/configmaps/p-a")
    replica.proxy.stalled.clear()
    site.wait_ready(policy)
    settle(replica)
    check("nothing was deleted", data_of(site, "p-a", ns) == V1 and not deletions(replica), deletions(replica))
