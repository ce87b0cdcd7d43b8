"""An upgrade from release 0.9 or 0.10, and a rollback to it, delete no wanted object and change no content.

A test exists only if PORTCULLIS_EARLIER names the executable of its release.
"""

import os
import subprocess

from framework.objects import RBAC, thing
from stage import check

from controllers.cases.changed_policies import CLAIM, PASSWORD, classic
from controllers.cases.common import (
    ALL,
    GRACE,
    TRIGGER_NAME,
    account,
    backlog,
    becomes,
    data_of,
    generates,
    pause,
    settle,
    stop,
)
from controllers.cases.holds import COMPAT, EDITED, V1, held
from controllers.cases.irreplaceable import planned
from controllers.cases.pauses_and_retries import keys
from controllers.cases.recorded_requests import user
from controllers.cases.revoked_access import BINDINGS, binds

EARLIER = os.environ.get("PORTCULLIS_EARLIER")
VERSION = subprocess.check_output([EARLIER, "version"], text=True) if EARLIER else ""
REQUESTER = "{{request.userInfo.username}}"
COLLECTIONS = [f"/api/v1/namespaces/%s/{name}" for name in ("configmaps", "secrets", "persistentvolumeclaims")]
COLLECTIONS.append(f"/apis/{RBAC}/v1/namespaces/%s/rolebindings")


def contents(site, ns):
    """Returns the UID and everything outside `metadata` of each object, by its name."""
    return {
        o["metadata"]["name"]: o | {"metadata": (o["metadata"]["uid"], o["metadata"].get("deletionTimestamp"))}
        for path in COLLECTIONS
        for o in site.api.req("GET", path % ns)[2]["items"]
    }


def lead(site, binary):
    return site.replica(ALL, COMPAT, GRACE + "1s", "--shutdown-delay=0s", binary=binary)


def fill(site, ns):
    """Returns a leader of 0.9 that holds one edit, and has failed to revoke the binding `creates-gone`."""
    site.put(*BINDINGS)
    replica = lead(site, EARLIER)
    settle(replica)
    site.enact(
        classic("shared", ns, CLAIM, PASSWORD),
        generates("login", ns, kind="Secret", data={"stringData": PASSWORD["stringData"] | {"user": TRIGGER_NAME}}),
        generates("named", ns, V1, {"names": ["a", "b"], "operations": ["CREATE", "UPDATE"]}),
        binds(ns, "view", {"names": ["a", "b"]}, REQUESTER, "owner"),
        binds(ns, "view", {"names": ["a", "gone"], "operations": ["CREATE"]}, policy="creates"),
        generates(
            "waiting", ns, {"by": REQUESTER}, {"kinds": ["Service"], "operations": ["DELETE"]}, synchronize=False
        ),
    )
    for name in ("a", "b", "gone"):
        assert site.create(account(name, ns), dry=False, user=user(name)).allowed
    becomes("0.9 generates", lambda: len(contents(site, ns)), 11)
    settle(replica, timers=1)
    site.remove(account("gone", ns))
    site.patch(thing("ConfigMap", "named-a", ns), {"data": EDITED})
    site.patch(thing("Secret", "login-b", ns), {"stringData": {"password": "set by hand"}})
    becomes("it holds the edit", lambda: "named-a" in held(site), True)
    settle(replica, timers=2)
    return replica


def switch(site, ns, replica, binary, step):
    """Replaces the paused leader while a recorded request waits, and returns the next one."""
    service = thing("Service", step, ns, spec={"type": "ExternalName", "externalName": "localhost"})
    site.put(service)
    pause(site, replica)
    assert site.api.req("DELETE", site.api.obj_path(service), user=user(step))[0] == 200
    becomes(f"{step}: a request waits", lambda: bool(keys(site, 8)), True)
    stop(replica)
    before, replica = contents(site, ns), lead(site, binary)
    pause(site, replica, position="on")
    becomes(f"{step}: the request runs", lambda: data_of(site, f"waiting-{step}", ns), {"by": step})
    settle(replica, timers=3)
    after = contents(site, ns)
    changed = [
        name for name in (before.keys() | after.keys()) - {f"waiting-{step}"} if before.get(name) != after.get(name)
    ]
    check(f"{step}: no other object is created, deleted or changed", not changed, (changed, replica.log()[-3000:]))
    becomes(f"{step}: the edit stays held", lambda: ("named-a" in held(site), backlog(site, "deleting")), (True, []))
    unclaimed = {name.rpartition("/")[2] for name in backlog(site, "unclaimed")}
    check(f"{step}: no wanted object is listed as unclaimed", unclaimed <= {"creates-gone"}, unclaimed)
    return replica


if "0.9." in VERSION:

    def test_an_upgrade_and_a_rollback_change_no_object(site, ns):
        replica = fill(site, ns)
        holds = ["creates-gone", "named-a"]
        annotated = dict.fromkeys(["db", "login-a", "login-b"], "update")
        plan = dict.fromkeys(holds, "hold") | annotated
        check("the plan shows what will be held, and the Secrets to annotate", planned(site) == plan, planned(site))
        for step, binary in (("upgrade", None), ("rollback", EARLIER), ("second-upgrade", None)):
            replica = switch(site, ns, replica, binary, step)
        becomes("the binding that 0.9 has left is held too", lambda: sorted(held(site)), holds)

        shared = [contents(site, ns)[name] for name in ("files", "db")]
        site.remove(thing("RoleBinding", "owner-a", ns, RBAC + "/v1"))
        site.remove(account("b", ns))
        becomes(
            "a trigger takes its objects along", lambda: [name for name in contents(site, ns) if name[-2:] == "-b"], []
        )
        becomes(
            "a binding returns with the requester that 0.9 has stored",
            lambda: [subject["name"] for subject in contents(site, ns).get("owner-a", {}).get("subjects", [])],
            ["a"],
        )
        settle(replica, timers=2)
        check("the shared objects stay", [contents(site, ns).get(name) for name in ("files", "db")] == shared)


if "0.10." in VERSION:

    def test_an_upgrade_and_a_rollback_keep_what_is_wanted(site, ns):
        def lead_slowly(binary):
            return site.replica(ALL, GRACE + "1h", "--shutdown-delay=0s", binary=binary)

        def switch_to(binary, step, replica):
            """Replaces the paused leader while a recorded request waits. Returns the next one, and what has changed."""
            pause(site, replica)
            assert site.create(account(step, ns), dry=False, user=user(step)).allowed
            stop(replica)
            before, replica = contents(site, ns), lead_slowly(binary)
            pause(site, replica, position="on")
            becomes(f"{step}: the request runs", lambda: data_of(site, f"owner-{step}", ns), {"by": step})
            settle(replica, timers=3)
            after = contents(site, ns)
            return replica, [name for name in before if before[name] != after.get(name)]

        site.put(*BINDINGS)
        replica = lead_slowly(EARLIER)
        settle(replica)
        site.enact(
            classic("shared", ns, CLAIM, PASSWORD),
            generates("login", ns, kind="Secret", data={"stringData": PASSWORD["stringData"]}),
            generates("owner", ns, {"by": REQUESTER}),
            binds(ns, "view"),
        )
        for name in ("a", "gone"):
            assert site.create(account(name, ns), dry=False, user=user(name)).allowed
        becomes("0.10 generates", lambda: len(contents(site, ns)), 8)
        settle(replica, timers=1)
        replica, changed = switch_to(None, "upgrade", replica)
        check("the upgrade changes no object", not changed, changed)
        site.remove(account("gone", ns))
        becomes("a password waits", lambda: f"Secret {ns}/login-gone" in backlog(site, "deleting"), True)
        settle(replica, timers=2)
        replica, changed = switch_to(EARLIER, "rollback", replica)
        check("the rollback ends the wait, and changes nothing else", changed == ["login-gone"], changed)
        replica, changed = switch_to(None, "again", replica)
        check("a second upgrade changes no object", not changed, changed)
