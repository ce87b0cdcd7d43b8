"""Whichever writes to the journal fail before a leader stops, the next leader still synchronizes what was generated from a request."""

import time

from background.common import ALL, GRACE, LABEL, account, becomes, data_of, generates, journal, settle, stop, stored, writes
from background.recording import REQUEST_SHARDS, entries_of, fill_journal, user
from safety.installation import eventually
from safety.objects import thing
from stage import SLOWDOWN, check

PARTS = {"checkpoint": [0], "origins": [1, 2, 3], "requests": [4, 5]}


def owner_policy(name, ns):
    return generates(name, ns, {"by": "{{request.userInfo.username}}"}, {"operations": ["CREATE"]}, name="of-{{request.object.metadata.name}}")


def start_worker(site, ns):
    site.replica(ALL, "--controllers-role=webhook")
    worker = site.replica(ALL, "--controllers-role=worker", "--shutdown-delay=0s", GRACE + "1h", asked=False)
    site.enact(owner_policy("first", ns))
    settle(worker)
    return worker


def fail_writes(worker, part):
    worker.proxy.rejects = lambda method, target: method != "GET" and target.endswith(tuple(f"-journal-{shard}" for shard in PARTS[part]))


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
    for old, new, fails_at_once in (("first", "second", True), ("second", "third", False)):
        site.enact(owner_policy(new, ns))
        settle(worker)
        fail_writes(worker, "origins")
        if not fails_at_once:
            worker.proxy.calls.clear()
            worker.proxy.rejects = lambda *call, is_write=worker.proxy.rejects: is_write(*call) and writes(worker, "/configmaps/of-a")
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
    check("the request leaves the journal", eventually(lambda: not any(entries_of(site, shard) for shard in REQUEST_SHARDS)))
    check("the full Secret is reported", "write the Secret portcullis-journal-" in worker.log(), worker.log())
    check_synchronized(site, ns, "a")
