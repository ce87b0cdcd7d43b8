"""Only a caller that knows a registered path, with its key, is answered. ../key_rotation.py is the long run."""

import concurrent.futures
import json
import re
import time

import stage
from framework import keys
from framework.installation import CONFIGURATIONS, LEASE, eventually
from framework.interference import Platform
from framework.objects import NOT_BAD, binding, mutating, validating
from stage import check, config_map

GUARD = validating("guard", NOT_BAD)
STAMP = mutating("stamp", "Object{data: {'stamp': 'private'}}")
BAD = config_map("c", labels={"bad": "yes"})
REFUSED = "403 no registered webhook has this path and key\n"
FAST = "--key-rotation=1s"


def answers(replica, paths):
    """Posts to all paths at once, because a refusal takes seconds."""
    with concurrent.futures.ThreadPoolExecutor(len(paths)) as pool:
        return dict(zip(paths, pool.map(lambda path: replica.review(BAD, "configmaps", path), paths), strict=True))


def refused(replica, paths):
    return [path for path, answer in answers(replica, paths).items() if answer[0].isdigit()]


def unanswered(replica):
    """By reason, without those that are zero. The check of policies calls the ConfigMaps of these tests malformed."""
    counts = re.findall(
        r'^portcullis_unanswered_requests_total\{reason="(\w+)"\} (\d+)', replica.get("/metrics")[1], re.M
    )
    return {reason: int(count) for reason, count in counts if count != "0" and reason != "malformed"}


def next_paths(site):
    """Waits until every key has been replaced."""
    before = set(site.paths())
    return stage.require("a rotation", lambda: before.isdisjoint(paths := site.paths()) and paths)


def move_clock(leader, seconds):
    """Lets the leader record what it has seen, and returns when it has acted on the new time."""
    for step in 0, seconds:
        leader.proxy.clock += step
        last = leader.proxy.calls.count(("PUT", LEASE)) + 2
        stage.require("two renewals", lambda last=last: leader.proxy.calls.count(("PUT", LEASE)) >= last)


def leaks(text, paths):
    return [key for path in paths for key in keys.KEY.findall(path) if key in text]


def store_paths(site, change):
    """Replaces each path of the validating configuration, as a restore of a backup does."""
    stored = site.api.req("GET", CONFIGURATIONS % "validating")[2]
    for hook in stored["webhooks"]:
        hook["clientConfig"]["service"]["path"] = change(keys.path_of(hook))
    assert site.update(stored).allowed
    return [keys.path_of(hook) for hook in stored["webhooks"]]


def with_key(path, digits):
    return keys.KEY.sub(lambda found: found[0].replace(found[1], digits), path)


def test_strangers_are_refused(site):
    replica = site.replica()
    site.enact(GUARD, STAMP)
    paths = site.paths()
    found = [key for path in paths for key in keys.KEY.findall(path)]
    check("each webhook has a key of its own", len(set(found)) == len(paths) >= 4, paths)
    check("the registered paths are answered", not refused(replica, paths))
    guesses = {
        *("/admit", "/admit/mutate", "/admit/validate/fail/route.0.any.full", "/mutate/fail", "/vpol/guard", "*"),
        *map(keys.without_key, paths),
        *(with_key(path, key) for path in paths for key in (*found, "0" * 32)),
        *(path + "/stamp" for path in paths),
    } - set(paths)
    got = answers(replica, sorted(guesses))
    check("no other path is", set(got.values()) == {REFUSED}, got)
    check("the refusals are counted", unanswered(replica) == {"key": len(guesses)}, unanswered(replica))
    check("the log says what to do", eventually(lambda: "restart it" in replica.log()), replica.log()[-1000:])
    shown = replica.log() + replica.get("/metrics")[1] + replica.get("/readyz?verbose")[1]
    check("no key is shown", not leaks(shown + json.dumps([site.get(GUARD), site.api.req("GET", LEASE)[2]]), paths))
    site.expect("the API server is answered", BAD, "guard says no")


def test_viewers_cannot_read_keys(site):
    site.replica()
    site.enact(GUARD)
    # No controller aggregates the role `view` here.
    site.put(binding("views", "system:aggregate-to-view", {"kind": "User", "name": "eve"}))
    eve = {"username": "eve"}
    stage.require("the role", lambda: site.api.req("GET", "/api/v1/namespaces/portcullis/pods", user=eve)[0] == 200)
    statuses = {site.api.req("GET", path, user=eve)[0] for path in (LEASE, CONFIGURATIONS % "validating")}
    check("the role view reads neither the secret nor the paths", statuses == {403}, statuses)


def test_a_rotation_changes_nothing_else(site):
    leader, follower = site.replica(FAST), site.replica(FAST, asked=False)
    site.enact(GUARD, STAMP)
    stage.require("the follower's policies", lambda: "guard says no" in follower.review(BAD, "configmaps"))
    old = next_paths(site)

    def state():
        return leader.generation(), follower.generation(), site.get(GUARD), site.get(STAMP)

    before = state()
    follower.proxy.stalled = set(follower.proxy.watches)
    with stage.Load(1, lambda api: time.sleep(0.05) or site.create(BAD, api=api).message) as load:
        new = next_paths(site) and next_paths(site)
    check("each request gets its verdict", all("guard says no" in answer for *_, answer in load.answers))
    check("a replica with frozen watches answers old and new paths", not refused(follower, old + new))
    check("no policy is loaded again or changes its status", state() == before, (before, state()))
    check("no request is unanswered", not unanswered(leader) and not unanswered(follower))


def test_a_path_is_answered_for_ten_minutes(site):
    replica = site.replica("--key-rotation=5m")
    site.enact(GUARD, STAMP)
    old = site.paths()
    replica.proxy.clock = 300
    stage.require("the next secret", lambda: len(site.secrets()) == 2)
    check("a new secret is not used before the other replicas can know it", site.paths() == old)
    replica.proxy.clock += 10
    new = stage.require("a rotation", lambda: set(old).isdisjoint(paths := site.paths()) and paths)
    first = site.secrets()[0]

    move_clock(replica, 585)
    check("the old paths are still answered", not refused(replica, old))
    move_clock(replica, 60)
    check("and then no longer", set(answers(replica, old).values()) == {REFUSED})
    check("the Lease drops their secret", first not in site.secrets())
    check("the later paths are", not refused(replica, new + site.paths()))


def test_a_new_replica_answers_the_paths_of_deleted_configurations(site):
    first = site.replica(FAST, "--shutdown-delay=0s")
    site.enact(GUARD, STAMP)
    paths = site.paths() + next_paths(site)
    site.kubectl("-n", "portcullis", "annotate", "lease", "portcullis", "portcullis/webhooks=off")
    stage.require("the emergency stop", lambda: not site.paths())
    first.process.terminate()
    first.process.wait(stage.PATIENCE)
    second = site.replica()
    check("they are answered", not refused(second, paths))
    check("a path without a key is not", second.review(BAD, "configmaps", "/admit") == REFUSED)


def test_the_paths_of_a_backup_are_answered(site):
    leader, follower = site.replica(), site.replica(asked=False)
    site.enact(GUARD)
    current = site.paths()
    follower.proxy.stalled = set(follower.proxy.watches)
    restored = store_paths(site, lambda path: with_key(path, "1" * 32))
    check("the leader replaces them", eventually(lambda: site.paths() == current), site.paths())
    check("it still answers them", not refused(leader, restored))
    check("so does a replica that has never seen them", not refused(follower, restored))


def test_a_replica_that_cannot_read_refuses_no_key(site):
    leader, follower = site.replica(), site.replica(asked=False)
    site.enact(GUARD)
    leader.kill()
    follower.proxy.stalled = set(follower.proxy.watches)
    follower.proxy.fail("webhookconfigurations", 503)
    restored = store_paths(site, lambda path: with_key(path, "2" * 32))[0]
    answer = follower.review(BAD, "configmaps", restored + "?timeout=4s")
    check("its answer is stale", answer.startswith("503") and unanswered(follower) == {"stale": 1}, answer)
    follower.proxy.heal()
    check("then it finds the path", "guard says no" in follower.review(BAD, "configmaps", restored))


def test_a_configuration_without_keys_opens_the_webhook(site):
    """Release 0.10 writes such configurations, and records its earlier paths nowhere."""
    replica = site.replica()
    site.enact(GUARD)
    current = site.paths()
    store_paths(site, keys.without_key)
    check("the leader adds the keys", eventually(lambda: site.paths() == current), site.paths())
    check("any path without a key is answered", "guard says no" in replica.review(BAD, "configmaps", "/admit"))
    move_clock(replica, 700)
    check("but only for ten minutes", eventually(lambda: replica.review(BAD, "configmaps", "/admit") == REFUSED))


def test_a_refused_rotation_affects_no_policy(site):
    platform = Platform(site.work)
    replica = site.replica(FAST, proxy=platform)
    site.enact(GUARD)
    platform.refuses = lambda hook: True
    check("it is reported", eventually(lambda: "the old keys stay in use" in replica.log()), replica.log()[-1000:])
    kept, status, writes = site.paths(), site.get(GUARD), len(platform.writes)
    stage.require("further attempts", lambda: len(platform.writes) >= writes + 2)
    check("the policy's status stays", site.get(GUARD) == status and site.paths() == kept, site.get(GUARD))
    site.expect("it is still enforced", BAD, "guard says no")
    platform.refuses = lambda hook: False
    next_paths(site)
    check("the report ends", eventually(lambda: replica.metric("portcullis_registration_problems") == 0))


def test_a_flood_of_wrong_keys(site):
    replica = site.replica()
    site.enact(GUARD)
    wrong = with_key(site.paths()[0], "3" * 32)
    calls, begin = len(replica.proxy.calls), time.monotonic()

    def guess(_):
        time.sleep(0.2)
        return replica.review(BAD, "configmaps", wrong)

    with stage.Load(230, guess) as flood:
        stage.require("full queues", lambda: any(answer.startswith("503") for *_, answer in flood.answers))
        real = [site.create(BAD).message for _ in range(20)]
        flood.wait(300)
    reads = [call for call in replica.proxy.calls[calls:] if call[0] == "GET" and "?" not in call[1]]
    check("real requests keep their verdicts", all("guard says no" in message for message in real), real)
    check("no guess is answered", all(answer[0].isdigit() for *_, answer in flood.answers))
    check("there is at most one read a second", 3 <= len(reads) <= time.monotonic() - begin + 1, reads)
    lines = replica.log().count("has no valid key")
    check("the log has a budget", 100 <= lines <= 101 + time.monotonic() - begin < len(flood.answers), lines)
