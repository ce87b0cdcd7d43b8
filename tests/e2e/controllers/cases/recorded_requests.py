"""The journal: a request that was stored triggers its rules, and one that was rejected does not."""

import base64
import gzip
import itertools
import json
import os
import random
import time

from framework.installation import eventually
from framework.objects import classic, rules, thing, validating
from stage import check, require

from controllers.cases.common import (
    ALL,
    account,
    becomes,
    data_of,
    generates,
    generating,
    journal,
    on_delete,
    settle,
    start,
    stop,
    stored,
    writes,
)
from controllers.cases.generate_rules import V1, V2

REQUEST_SHARDS = [journal(4), journal(5)]


def user(name):
    return {"username": name, "groups": ["system:masters"]}


def fill_journal(site, shards=REQUEST_SHARDS):
    """With the annotation that replicas write. Otherwise the leader would write a removed filler back."""
    for shard in shards:
        metadata = shard["metadata"] | {"annotations": {"portcullis/journal": "written"}}
        site.put(shard | {"metadata": metadata, "data": {"filler": base64.b64encode(bytes(2**20 - 10)).decode()}})


def entries_of(site, shard):
    return (stored(site, shard) or {}).get("data", {})


def work_off_requests(site):
    worker = site.replica(ALL, "--controllers-role=worker", asked=False)
    assert eventually(lambda: not any(entries_of(site, shard) for shard in REQUEST_SHARDS), 90)
    settle(worker)


def test_recorded_requests(site, ns):
    webhook = site.replica(ALL, "--controllers-role=webhook")
    by = {"by": "{{request.userInfo.username}}"}
    site.enact(
        generates("owner", ns, by, {"operations": ["CREATE"]}),
        generates("changed", ns, by, {"operations": ["UPDATE"]}, synchronize=False),
        generates("deleted", ns, by, {"operations": ["DELETE"]}),
        validating(
            "guard",
            "request.userInfo.username != 'denied'",
            match=rules("serviceaccounts", operations=("CREATE", "UPDATE", "DELETE")),
        ),
    )
    check("a dry run passes", site.create(account("dry", ns)).allowed)
    site.create(account("never", ns), dry=False, user=user("denied"))
    site.put(account("b", ns), account("c", ns))
    for name in ("denied", "first"):
        site.create(account("a", ns), dry=False, user=user(name))
        site.patch(account("a", ns), account("a", ns, edit=name), user=user(name))
        site.api.req("DELETE", site.api.obj_path(account("b", ns)), user=user(name))
    site.create(account("a", ns), dry=False, user=user("too-late"))
    site.patch(account("a", ns), account("a", ns, edit="again"), user=user("second"))
    site.api.req("DELETE", site.api.obj_path(account("c", ns)), user=user("denied"))
    webhook.proxy.fail("-journal-", 500)
    check(
        "what cannot be recorded is not admitted",
        "could not be recorded" in site.create(account("lost", ns), dry=False).message,
    )
    webhook.kill()

    worker = site.replica(ALL, "--controllers-role=worker", "--shutdown-delay=0s", asked=False)
    for name in ("owner-a", "changed-a", "deleted-b"):
        becomes(
            f"{name} has the user of the stored request", lambda name=name: data_of(site, name, ns), {"by": "first"}
        )
    stop(worker)
    site.remove(thing("ConfigMap", "owner-a", ns))
    worker.start()
    becomes("the requester outlives a restart", lambda: data_of(site, "owner-a", ns), {"by": "first"})
    for name in ("owner-dry", "owner-never", "owner-lost", "deleted-c"):
        check(f"{name} is not generated", data_of(site, name, ns) is None)


def test_the_first_requester_stays(site, ns):
    def label(name, by, **labels):
        assert site.patch(account(name, ns), account(name, ns, **labels), user=user(by)).allowed

    def owners():
        return [data_of(site, f"owner-{name}", ns) for name in ("created", "labelled", "older")]

    selected = {"selector": {"matchLabels": {"owned": "yes"}}}
    site.put(account("older", ns, owned="yes"))
    replica = start(site)
    site.enact(generates("owner", ns, {"by": "{{request.userInfo.username}}"}, selected))
    site.create(account("created", ns, owned="yes"), dry=False, user=user("ann"))
    site.create(account("labelled", ns), dry=False, user=user("ann"))
    label("labelled", "bob", owned="yes")
    wanted = [{"by": "ann"}, {"by": "bob"}, None]
    becomes("the requester is whoever made the trigger match", owners, wanted)
    for name in ("created", "labelled", "older"):
        label(name, "cy", n="1")
    settle(replica)
    check("a later update changes no owner, and makes none", owners() == wanted, owners())


def test_a_request_waits_for_its_resource(site, ns):
    """Discovery lacks an aggregated API while its server is down."""
    replica = start(site)
    request = {
        "uid": "1",
        "kind": {"group": "down.example.com", "version": "v1", "kind": "Thing"},
        "name": "a",
        "namespace": ns,
        "operation": "CREATE",
        "resource": {"group": "down.example.com", "version": "v1", "resource": "things"},
        "userInfo": {"username": "ann"},
    }
    entry = json.dumps(
        {"version": 1, "time": int(time.time()) - 60, "rules": ["ClusterPolicy//p/r"], "request": request}
    )
    secret = thing(
        "Secret",
        "portcullis-journal-4",
        "portcullis",
        data={"0123456789abcdef.1.1": base64.b64encode(gzip.compress(entry.encode())).decode()},
    )
    site.put(secret)
    # The leader counts the 40 seconds in which a request may be under way from when it first sees the entry.
    is_logged = eventually(lambda: "its resource is not served" in replica.log(), 120)
    check("the log says why", is_logged, replica.log()[-1000:])
    check("and the request is kept", stored(site, secret).get("data") == secret["data"])


def test_journal_is_neither_filled_nor_misled(site, ns):
    site.replica(ALL, "--controllers-role=webhook")
    large = thing(
        "Secret", "large", ns, labels=V1, data={"k": base64.b64encode(random.Random(1).randbytes(600_000)).decode()}
    )
    site.put(large, account("a", ns))
    site.enact(
        generates(
            "was",
            ns,
            {"v": "{{request.oldObject.metadata.labels.v}}"},
            {"kinds": ["Secret"], "operations": ["UPDATE"]},
            synchronize=False,
        ),
        generates(
            "deleted",
            ns,
            V1,
            {"operations": ["DELETE"]},
            {"exclude": {"any": [{"subjects": [{"kind": "User", "name": "excluded"}]}]}},
        ),
        validating(
            "guard", "request.userInfo.username != 'denied'", match=rules("serviceaccounts", operations=["DELETE"])
        ),
    )
    check("updates without a change take no room", all(site.patch(large, {}).allowed for _ in range(3)))
    check("a large object is recorded once", site.patch(large, {"metadata": {"labels": V2}}).allowed)
    assert [
        site.api.req("DELETE", site.api.obj_path(account("a", ns)), user=user(name))[0] == 200
        for name in ("denied", "excluded")
    ] == [False, True]
    worker = site.replica(ALL, "--controllers-role=worker", asked=False)
    becomes("its old version is restored", lambda: data_of(site, "was-large", ns), V1)
    settle(worker)
    check("a denied request is not credited with another user's deletion", data_of(site, "deleted-a", ns) is None)


def test_full_journal_loses_no_trigger(site, ns):
    rng, names = random.Random(7), [f"a{i}" for i in range(40)]
    site.put(*(account(name, ns) for name in names))
    fill_journal(site)
    webhook = site.replica(ALL, "--controllers-role=webhook")
    site.enact(
        on_delete("p", ns),
        validating(
            "guard", "request.userInfo.username != 'denied'", match=rules("serviceaccounts", operations=["DELETE"])
        ),
    )
    deleted = set()
    for name in rng.sample(names, 30):
        by = rng.choice(["denied", "allowed", "allowed"])
        assert (site.api.req("DELETE", site.api.obj_path(account(name, ns)), user=user(by))[0] == 200) == (
            by == "allowed"
        )
        deleted |= {name} if by == "allowed" else set()
    check(
        "the replica holds the requests",
        eventually(lambda: webhook.metric("portcullis_controller_queued") >= len(deleted)),
    )
    site.replica(ALL, "--controllers-role=worker", asked=False)
    for shard in REQUEST_SHARDS:
        site.patch(shard, {"data": {"filler": None}})
    becomes(
        "each stored deletion generates", lambda: {name for name in names if data_of(site, f"p-{name}", ns)}, deleted
    )
    check("nothing is counted as lost", webhook.metric("portcullis_controller_dropped_total") == 0)


def test_lost_triggers_are_named_or_rejected(site, ns):
    site.put(account("a", ns), account("c", "default"))
    fill_journal(site)
    webhook = site.replica(ALL, "--controllers-role=webhook", "--shutdown-delay=0s")
    policy = on_delete("p", ns)
    site.enact(policy)
    check("a GeneratingPolicy admits by default", site.remove(account("a", ns)).allowed)
    site.patch(policy, {"metadata": {"annotations": {"portcullis/failure-policy": "Fail"}}})
    assert eventually(lambda: any(hook["name"].startswith("record-fail") for hook in site.registered()))
    check(
        "with the annotation it rejects",
        eventually(
            lambda: site.put(account("d", ns)) or "could not be recorded" in site.remove(account("d", ns)).message
        ),
    )
    check("a request that fails its matchConditions needs no journal", site.remove(account("c", "default")).allowed)
    stop(webhook)
    check(
        "a shutdown names what it could not write",
        f"the lost trigger DELETE serviceaccounts {ns}/a" in webhook.log(),
        webhook.log()[-1500:],
    )


def noting_creators(ns):
    """A GeneratingPolicy for Namespaces and ServiceAccounts that reads the requester."""
    policy = generating("creator", ns, "{'by': request.userInfo.username}")
    policy["spec"] |= {"matchConditions": []}
    policy["spec"]["matchConstraints"]["resourceRules"][0]["resources"].append("namespaces")
    return policy


def test_an_outage_rejects_only_creations_that_need_their_requester(site, ns):
    replica = start(site)
    site.enact(noting_creators(ns))
    site.put(thing("Namespace", "before-outage"))
    require("the creator is noted", lambda: data_of(site, "creator-before-outage", ns))
    stop(replica)
    site.expect("a new Namespace is rejected", thing("Namespace", "in-outage"), "failed calling webhook")
    site.expect("a ServiceAccount is admitted", account("a", ns))
    answer = site.patch(thing("Namespace", "before-outage"), {"metadata": {"labels": {"a": "b"}}})
    check("an update is admitted", answer.allowed, answer)


def test_a_flag_or_the_annotation_admits_creations_in_an_outage(site, ns):
    policy = noting_creators(ns)
    site.put(policy)
    for number, flags in enumerate((["--kyverno-compat"], ["--ignore-failures"], [])):
        # Each new generation gets a new status, which shows that this replica has registered its webhooks.
        change = {"spec": {"variables": [{"name": "round", "expression": str(number)}]}}
        if not flags:
            change["metadata"] = {"annotations": {"portcullis/failure-policy": "Ignore"}}
        site.patch(policy, change)
        replica = start(site, *flags)
        site.wait_ready(policy)
        stop(replica)
        site.expect(f"a new Namespace is admitted with {flags or 'the annotation'}", thing("Namespace", "in-outage"))


def test_excluded_users_are_not_mistaken_for_rejected_ones(site, ns):
    webhook = site.replica(ALL, "--controllers-role=webhook", "--exclude-usernames=excluded")
    site.put(*(account(name, ns) for name in "abcd"))
    site.enact(
        generates("deleted", ns, V1, {"operations": ["DELETE"]}),
        generates("changed", ns, V1, {"operations": ["UPDATE"]}, synchronize=False),
        validating(
            "guard",
            "request.userInfo.username != 'denied'",
            match=rules("serviceaccounts", operations=["UPDATE", "DELETE"]),
        ),
    )

    def delete(name, by):
        return site.api.req("DELETE", site.api.obj_path(account(name, ns)), user=user(by))[0] == 200

    assert [delete("a", by) for by in ("denied", "excluded")] == [False, True]
    assert [
        site.patch(account("b", ns), account("b", ns, edit="x"), user=user(by)).allowed for by in ("denied", "excluded")
    ] == [False, True]
    assert delete("c", "allowed")
    webhook.proxy.fail("-journal-", 500)
    check("an excluded user is admitted without the journal", delete("d", "excluded"))
    webhook.proxy.heal()
    worker = site.replica(ALL, "--controllers-role=worker", asked=False)
    becomes("another user's deletion generates", lambda: data_of(site, "deleted-c", ns), V1)
    settle(worker)
    for name in ("deleted-a", "changed-b", "deleted-d"):
        check(f"{name} is not generated", data_of(site, name, ns) is None)
    check(
        "the entries are removed",
        not any(stored(site, shard).get("data") for shard in REQUEST_SHARDS if stored(site, shard)),
        writes(worker, "journal"),
    )


def test_a_generate_rule_sees_the_stored_version(site, ns):
    site.replica(ALL, "--controllers-role=webhook")
    trigger = account("a", ns)
    site.put(trigger)
    site.enact(
        generates(
            "run",
            ns,
            V1,
            {"operations": ["UPDATE"]},
            name="run-{{request.object.metadata.resourceVersion}}",
            synchronize=False,
        )
    )
    versions = []
    for value in "12":
        site.patch(trigger, account("a", ns, edit=value))
        versions.append(site.get(trigger)["metadata"]["resourceVersion"])
    work_off_requests(site)  # the leader looks at the first update only after the second
    becomes("each update has its own", lambda: [data_of(site, f"run-{version}", ns) for version in versions], [V1, V1])


def test_only_stored_updates_run(site, ns):
    """Users ask for the same few states of an object, so a later update often stores what a rejected one asked for, or more."""
    rng, names, expected = random.Random(int(os.environ.get("PORTCULLIS_SEED", "1"))), [f"a{i}" for i in range(12)], {}
    states = [{"a": a, "b": b} for a in "xy" for b in "xy"]
    site.replica(ALL, "--controllers-role=webhook")
    site.put(*(account(name, ns, **states[0]) for name in names))
    site.enact(
        generates("run", ns, V1, {"operations": ["UPDATE"]}, name="{{request.userInfo.username}}", synchronize=False),
        validating(
            "guard",
            "!request.userInfo.username.startsWith('denied')",
            match=rules("serviceaccounts", operations=["UPDATE"]),
        ),
    )
    for name in names:
        state = states[0]
        for allowed in [*rng.choices([True, False], k=4), True]:
            wanted, by = (
                rng.choice([other for other in states if other != state]),
                f"{'allowed' if allowed else 'denied'}-{len(expected)}",
            )
            assert site.patch(account(name, ns), account(name, ns, **wanted), user=user(by)).allowed == allowed
            expected[by], state = V1 if allowed else None, wanted if allowed else state
    work_off_requests(site)
    wrong = [by for by, data in expected.items() if data_of(site, by, ns) != data]
    check("a rule runs for the stored updates and for no other", not wrong, wrong)


def test_a_rejected_update_displaces_no_stored_one(site, ns):
    """For every pair of updates: one is rejected, the other is stored, and a request that is not recorded stores the first after all."""

    def labelled(name, state):
        return account(name, ns, a=state[0], b=state[1])

    cases = {
        "-".join([order, *pair]): pair
        for order in ("first", "last")
        for pair in itertools.permutations(["xy", "yx", "yy"], 2)
    }
    first = [
        {"key": "{{request.oldObject.metadata.labels." + label + "}}", "operator": "Equals", "value": "x"}
        for label in "ab"
    ]
    target = "{{request.object.metadata.name}}-{{request.object.metadata.labels.a}}{{request.object.metadata.labels.b}}"
    site.replica(ALL, "--controllers-role=webhook")
    site.put(*(labelled(name, "xx") for name in cases))
    site.enact(
        generates(
            "run", ns, V1, {"operations": ["UPDATE"]}, {"preconditions": {"all": first}}, name=target, synchronize=False
        ),
        validating(
            "guard", "request.userInfo.username != 'denied'", match=rules("serviceaccounts", operations=["UPDATE"])
        ),
    )
    for name, (rejected, kept) in cases.items():
        for state, by in (rejected, "denied"), (kept, "allowed"), (rejected, "allowed"):
            assert site.patch(account(name, ns), labelled(name, state), user=user(by)).allowed == (by == "allowed")
    for shard in REQUEST_SHARDS:  # concurrent requests are recorded in either order
        for key, packed in entries_of(site, shard).items():
            request = json.loads(gzip.decompress(base64.b64decode(packed)))["request"]
            assert request["oldObject"]["metadata"]["labels"] == {"a": "x", "b": "x"}
            if request["name"].startswith("last") and request["userInfo"]["username"] == "denied":
                assert site.patch(shard, {"data": {key: None, key.replace(".", ".9", 1): packed}}).allowed
    work_off_requests(site)
    lost = [name for name, (_, kept) in cases.items() if data_of(site, f"{name}-{kept}", ns) != V1]
    check("a rule runs for every stored update", not lost, lost)


def test_a_kubelets_deletion_triggers_rules(site, ns):
    """No policy denies the request that removes an evicted Pod, and it is the only DELETE that the Pod gets."""
    start(site)
    pod = thing("Pod", "evicted", ns, spec={"nodeName": "one", "containers": [{"name": "c", "image": "app:1"}]})
    site.put(pod)
    deletions = {"kinds": ["Pod"], "operations": ["DELETE"]}
    site.enact(
        generates("gone", ns, {"by": "{{ request.userInfo.username }}"}, deletions, synchronize=False),
        classic("keeps", match=deletions),
    )
    check(
        "the Pod is evicted",
        site.api.req("POST", site.api.obj_path(pod) + "/eviction", thing("Eviction", "evicted", ns, "policy/v1"))[0]
        == 201,
    )
    kubelet = {"username": "system:node:one", "groups": ["system:nodes", "system:masters"]}
    check(
        "the kubelet removes it",
        site.api.req("DELETE", site.api.obj_path(pod) + "?gracePeriodSeconds=0", user=kubelet)[0] == 200,
    )
    becomes("the rule runs for its request", lambda: data_of(site, "gone-evicted", ns), {"by": kubelet["username"]})
