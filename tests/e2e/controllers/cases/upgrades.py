"""An upgrade from the last release, and a rollback to it, delete no wanted object and change no content.

The test exists only if PORTCULLIS_EARLIER names the executable of that release.
"""

import os

from framework.objects import RBAC
from stage import check

from controllers.cases.changed_policies import CLAIM, PASSWORD, classic
from controllers.cases.common import ALL, GRACE, account, backlog, becomes, data_of, generates, pause, settle, stop
from controllers.cases.recorded_requests import user
from controllers.cases.revoked_access import BINDINGS, binds

EARLIER = os.environ.get("PORTCULLIS_EARLIER")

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


if EARLIER:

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
        # Another release counts as an edit of each rule, so the password goes on waiting.
        check("the rollback changes no object", not changed, changed)
        replica, changed = switch_to(None, "again", replica)
        check("a second upgrade changes no object", not changed, changed)
