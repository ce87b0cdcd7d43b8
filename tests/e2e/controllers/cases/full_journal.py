"""What the controllers keep, refuse and drop when the journal is full (docs/reference/controller-reference/limits.md#the-size-of-the-journal)."""

import base64
import random

from framework.objects import thing
from stage import check, require

from controllers.cases.common import ALL, account, becomes, data_of, generates, journal, settle, start
from controllers.cases.deletion_causes import V1
from controllers.cases.journal_failures import PARTS, cloning
from controllers.cases.labels import namespaced
from controllers.cases.recorded_requests import REQUEST_SHARDS, entries_of, fill_journal

DROPPED = "portcullis_controller_dropped_total"
DELETED_SECRETS = {"kinds": ["Secret"], "operations": ["DELETE"]}
TENANT_REQUESTS = journal(7)


def noise(size):
    """Compression does not shrink it."""
    return base64.b64encode(random.Random(1).randbytes(size)).decode()


def delete_secret(site, name, ns, size):
    """Sends a DELETE that takes about `size` bytes of the journal, and must be admitted."""
    secret = thing("Secret", name, ns, data={"k": noise(size)})
    site.put(secret)
    answer = site.remove(secret)
    assert answer.allowed, answer


def await_failure(replica, *parts):
    """Waits for a line of the log that has all parts."""
    require(
        f"{parts} in the log", lambda: any(all(part in line for part in parts) for line in replica.log().splitlines())
    )


def await_no_requests(site):
    require("the leader to take the requests", lambda: not any(entries_of(site, shard) for shard in REQUEST_SHARDS))


def generated(site, ns, names):
    return [name for name in names if data_of(site, f"p-{name}", ns) == V1]


def test_a_replica_holds_requests_up_to_its_limit(site, ns):
    """All requests of a namespaced policy go to one Secret."""
    fill_journal(site, [TENANT_REQUESTS])
    webhook = site.replica(ALL, "--controllers-role=webhook")
    policy = namespaced(generates("p", ns, V1, DELETED_SECRETS, synchronize=False), ns)
    policy["spec"]["failurePolicy"] = "Ignore"
    site.enact(policy, generates("cluster", ns, V1, {"operations": ["DELETE"]}))
    sizes = {"huge": 1_040_000} | dict.fromkeys("abcd", 850_000) | {"small": 1}
    for name, size in sizes.items():
        delete_secret(site, name, ns, size)
    await_failure(webhook, f"DELETE secrets {ns}/huge", "too large for the journal")
    await_failure(webhook, f"DELETE secrets {ns}/d", "too many requests are waiting")
    site.put(account("a", ns))
    check("a cluster-wide policy still has room", site.remove(account("a", ns)).allowed)
    site.patch(TENANT_REQUESTS, {"data": {"filler": noise(300_000)}})
    becomes(
        "the small request does not wait for the large ones",
        lambda: len(entries_of(site, TENANT_REQUESTS).keys() - {"filler"}),
        1,
    )
    site.patch(TENANT_REQUESTS, {"data": {"filler": None}})
    site.replica(ALL, "--controllers-role=worker", asked=False)
    becomes("the held requests run", lambda: generated(site, ns, sizes), [*"abc", "small"])
    check("the other two are counted", webhook.metric(DROPPED) == 2)


def test_large_requests_leave_room_for_small_ones(site, ns):
    """No leader runs, so each request stays in the one Secret of namespaced policies."""
    webhook = site.replica(ALL, "--controllers-role=webhook")
    site.enact(namespaced(generates("p", ns, V1, DELETED_SECRETS, synchronize=False), ns))
    delete_secret(site, "first", ns, 600_000)
    second = thing("Secret", "second", ns, data={"k": noise(20_000)})
    site.put(second)
    check("a large request is rejected", "could not be recorded" in site.remove(second).message)
    await_failure(webhook, "write a large request to the Secret portcullis-journal-7", "half full")
    delete_secret(site, "small", ns, 1)
    site.replica(ALL, "--controllers-role=worker", asked=False)
    names = ["first", "second", "small"]
    becomes("the admitted requests run", lambda: generated(site, ns, names), ["first", "small"])
    check("the large request passes once there is room", site.remove(second).allowed)
    becomes("and runs", lambda: generated(site, ns, names), names)


def test_a_full_journal_does_not_reject_what_a_rule_skips(site, ns):
    """The deletion of a collection gets its name only when it is recorded, so it is never skipped."""
    rule = {
        "context": [{"name": "found", "configMap": {"name": "source", "namespace": ns}}],
        "preconditions": {"all": [{"key": "{{request.name || ''}}", "operator": "Equals", "value": "wanted"}]},
    }
    skipped, wanted = (thing("Secret", name, ns) for name in ("skipped", "wanted"))
    site.put(thing("ConfigMap", "source", ns, data=V1), skipped, wanted)
    fill_journal(site)
    site.replica(ALL, "--controllers-role=webhook")
    site.enact(generates("p", ns, {"v": "{{found.data.v}}"}, DELETED_SECRETS, rule, synchronize=False))
    check("a skipped request is admitted", site.remove(skipped).allowed)
    check("a wanted one needs the journal", "could not be recorded" in site.remove(wanted).message)
    for shard in REQUEST_SHARDS:
        site.patch(shard, {"data": {"filler": None}})
    assert site.api.req("DELETE", f"/api/v1/namespaces/{ns}/secrets")[0] == 200
    site.replica(ALL, "--controllers-role=worker", asked=False)
    becomes("the rule runs for the collection", lambda: generated(site, ns, ["skipped", "wanted"]), ["wanted"])


def test_a_clone_follows_its_source_without_room_for_marks(site, ns):
    replica, source = start(site), thing("ConfigMap", "source", ns, data=V1)
    fill_journal(site, [journal(shard) for shard in PARTS["origins"]])
    site.put(source)
    site.enact(cloning("p", ns))
    site.put(account("a", ns))
    becomes("it is cloned", lambda: data_of(site, "clone", ns), V1)
    settle(replica)
    site.remove(source)
    becomes("it goes with its source", lambda: data_of(site, "clone", ns), None)
    site.put(source)
    becomes("and returns with its source", lambda: data_of(site, "clone", ns), V1)
    check("no filler is written back", "are written back" not in replica.log())
