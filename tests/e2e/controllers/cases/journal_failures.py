"""Whichever writes to the journal fail before a leader stops, the next leader synchronizes and holds the same objects, or says that it cannot."""

import itertools
import time

from framework.installation import eventually
from framework.objects import rules, thing
from stage import SLOWDOWN, check

from controllers.cases.common import (
    ALL,
    GRACE,
    LABEL,
    account,
    backlog,
    becomes,
    data_of,
    generates,
    journal,
    settle,
    start,
    stop,
    stored,
)
from controllers.cases.holds import V1, V2
from controllers.cases.recorded_requests import REQUEST_SHARDS, entries_of, fill_journal, user

PARTS = {"checkpoint": [0], "origins": [1, 2, 3], "requests": [4, 5]}


def owner_policy(name, ns):
    return generates(
        name,
        ns,
        {"by": "{{request.userInfo.username}}"},
        {"operations": ["CREATE"]},
        name="of-{{request.object.metadata.name}}",
    )


def held(site, ns):
    """Earlier tests leave objects in other namespaces."""
    return [name.rpartition("/")[2] for name in backlog(site, "held") if name.startswith(f"ConfigMap {ns}/")]


def start_worker(site, ns):
    site.replica(ALL, "--controllers-role=webhook")
    worker = site.replica(ALL, "--controllers-role=worker", "--shutdown-delay=0s", GRACE + "1h", asked=False)
    site.enact(owner_policy("first", ns))
    settle(worker)
    return worker


def fail_writes(worker, part):
    worker.proxy.rejects = lambda method, target: (
        method != "GET" and target.endswith(tuple(f"-journal-{shard}" for shard in PARTS[part]))
    )


def generate(site, ns, name):
    assert site.create(account(name, ns), dry=False, user=user(name)).allowed
    becomes(f"{name}: it is generated", lambda: data_of(site, f"of-{name}", ns), {"by": name})


def replace_leader(worker):
    time.sleep(2 * SLOWDOWN)  # for what it does in spite of the failed writes
    stop(worker)
    worker.proxy.heal()
    worker.start()
    settle(worker)


def check_synchronized(site, ns, name):
    site.remove(thing("ConfigMap", f"of-{name}", ns))
    becomes(f"{name}: it returns with its requester", lambda: data_of(site, f"of-{name}", ns), {"by": name})


def test_a_requester_outlives_failed_writes(site, ns):
    worker = start_worker(site, ns)
    for part in PARTS:
        fail_writes(worker, part)
        generate(site, ns, part)
        replace_leader(worker)
        check_synchronized(site, ns, part)


def test_a_requester_outlives_a_renaming_with_failed_writes(site, ns):
    def policy_name():
        return stored(site, thing("ConfigMap", "of-a", ns))["metadata"]["labels"][LABEL + "policy-name"]

    worker = start_worker(site, ns)
    generate(site, ns, "a")
    settle(worker)
    for old, new in (("first", "second"), ("second", "third")):
        fail_writes(worker, "origins")
        site.enact(owner_policy(new, ns))
        site.remove(owner_policy(old, ns))
        assert eventually(lambda: worker.proxy.rejected)
        replace_leader(worker)
        becomes(f"{new} takes it over", policy_name, new)
        settle(worker)
        check_synchronized(site, ns, "a")


def test_no_room_for_requesters_holds_up_no_request(site, ns):
    worker = start_worker(site, ns)
    fill_journal(site, map(journal, PARTS["origins"]))
    generate(site, ns, "a")
    check(
        "the request leaves the journal",
        eventually(lambda: not any(entries_of(site, shard) for shard in REQUEST_SHARDS)),
    )
    check(
        "the full Secret is reported",
        eventually(lambda: "write the Secret portcullis-journal-" in worker.log()),
        worker.log(),
    )
    check_synchronized(site, ns, "a")
    check("nothing is held while the requester is known", not held(site, ns), held(site, ns))
    replace_leader(worker)
    becomes("the next leader lists the object", lambda: held(site, ns), ["of-a"])
    check(
        "and logs that once",
        sum("an object is held" in line and f"{ns}/of-a" in line for line in worker.log().splitlines()) == 1,
        worker.log(),
    )


def test_every_rule_follows_or_says_so(site, ns):
    """Whatever else a rule matches and reads, its edit reaches the object of a CREATE, or that object is listed."""
    operations = (["CREATE"], ["CREATE", "UPDATE"], ["CREATE", "DELETE"], ["CREATE", "UPDATE", "DELETE"])
    kinds = (["ServiceAccount"], ["ServiceAccount", "ServiceAccount/token"])
    values = ("2", "{{request.userInfo.username}}", "{{request.oldObject.metadata.name || 'none'}}")
    shapes = {f"shape{number}": shape for number, shape in enumerate(itertools.product(operations, kinds, values))}

    def policy(name, data):
        return generates(name, ns, data, {"operations": shapes[name][0], "kinds": shapes[name][1]})

    def unchanged():
        return {f"{name}-a" for name in shapes if data_of(site, f"{name}-a", ns) == V1}

    start(site)
    site.enact(*(policy(name, V1) for name in shapes))
    site.put(account("a", ns))
    becomes("all are generated", lambda: len(unchanged()), len(shapes))
    for name, (_, _, value) in shapes.items():
        site.patch(policy(name, V1), policy(name, {"v": value}))
    becomes(
        "exactly the unchanged ones are listed",
        lambda: [shapes[name[:-2]] for name in sorted(unchanged() ^ set(held(site, ns)))],
        [],
    )
    check("none is deleted", all(data_of(site, f"{name}-a", ns) for name in shapes))


def test_a_requester_outlives_denied_writes(site, ns):
    """A policy denies with the same status as a full Secret."""
    worker, version = start_worker(site, ns), "admissionregistration.k8s.io/v1"
    names = [journal(shard)["metadata"]["name"] for shard in PARTS["origins"]]
    binding = thing(
        "ValidatingAdmissionPolicyBinding", ns, version=version, spec={"policyName": ns, "validationActions": ["Deny"]}
    )
    policy = thing(
        "ValidatingAdmissionPolicy",
        ns,
        version=version,
        spec={
            "matchConstraints": rules("secrets", operations=("CREATE", "UPDATE")),
            "validations": [{"expression": f"!(object.metadata.name in {names})"}],
        },
    )
    site.put(policy, binding)
    assert eventually(lambda: site.create(journal(1)).is_denied_by("failed expression"))
    generate(site, ns, "a")
    time.sleep(2 * SLOWDOWN)  # for what it does in spite of the denied writes
    stop(worker)
    site.remove(binding)
    worker.start()
    settle(worker)
    check_synchronized(site, ns, "a")


def cloning(name, ns):
    return generates(f"{name}-{ns}", ns, name="clone", clone={"namespace": ns, "name": "source"})


def prepare_cut_over(site, ns):
    """Leaves a clone and its trigger, but no policy, checkpoint or running replica."""
    replica, source = start(site), thing("ConfigMap", "source", ns, data=V1)
    site.put(source)
    site.enact(cloning("p", ns))
    site.put(account("a", ns))
    becomes("it is cloned", lambda: data_of(site, "clone", ns), V1)
    settle(replica)
    stop(replica)
    site.remove(cloning("p", ns))
    site.remove(journal(0))
    return replica, source


def resume_with_failing_marks(site, ns, replica):
    time.sleep(1)  # timestamps have whole seconds
    site.put(cloning("p", ns))
    fail_writes(replica, "origins")
    replica.start()
    settle(replica)


def test_an_owed_clone_outlives_failed_writes(site, ns):
    replica, source = prepare_cut_over(site, ns)
    resume_with_failing_marks(site, ns, replica)
    site.remove(source)
    assert eventually(lambda: replica.proxy.rejected)
    replace_leader(replica)
    becomes("the clone has waited for its mark, and the next leader holds it", lambda: held(site, ns), ["clone"])
    site.put(source)
    becomes("until its source is back", lambda: (held(site, ns), data_of(site, "clone", ns)), ([], V1))


def test_a_stale_clone_outlives_failed_writes(site, ns):
    replica, source = prepare_cut_over(site, ns)
    site.patch(source, {"data": V2})
    resume_with_failing_marks(site, ns, replica)
    assert eventually(lambda: replica.proxy.rejected)
    replace_leader(replica)
    settle(replica, timers=2.5)
    becomes("the next leader holds the clone", lambda: (held(site, ns), data_of(site, "clone", ns)), (["clone"], V1))
