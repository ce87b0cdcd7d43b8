"""Generated data survives a forced replacement, an orphaning deletion and a restore. Removing the last member revokes."""

import json
import shlex

from framework.objects import thing
from stage import check, require

from controllers.cases.changed_policies import CLAIM, PASSWORD
from controllers.cases.common import (
    GRACE,
    LABEL,
    TRIGGER_NAME,
    account,
    backlog,
    becomes,
    generates,
    listed_items,
    pause,
    restore,
    rule_policy,
    settle,
    start,
    stored,
    uid_of,
)
from controllers.cases.irreplaceable import is_alive
from controllers.cases.revoked_access import BINDINGS, binds
from controllers.cases.teams import ALL_TEAMS, CLOSED, SPACE, TEAMS, bound, give_a_namespace, team

LONG_GRACE = GRACE + "1h"


def logins(ns, match=None, **more):
    return generates("login", ns, match=match, kind="Secret", data={"stringData": PASSWORD["stringData"]}, **more)


def holder_of(site, o):
    return site.get(o)["metadata"]["labels"][LABEL + "trigger-uid"]


def identities(site, *objects):
    return [(uid_of(site, o), is_alive(site, o), site.get(o).get("data")) for o in objects]


def replace(site, o):
    file = site.folder / "replacement.json"
    file.write_text(json.dumps(o))
    site.kubectl("replace", "--force", "--validate=false", "-f", file)


def apply_on_server(site, o):
    path = site.api.obj_path(o) + "?fieldManager=team&force=true"
    assert site.api.req("PATCH", path, o, ctype="application/apply-patch+yaml")[0] == 200


def test_an_unchanged_team_survives_a_forced_replacement(site, ns):
    give_a_namespace(site, ns, LONG_GRACE)
    objects = SPACE, CLOSED, thing("Secret", "login-red", ns)
    before = identities(site, *objects)
    replace(site, team("red", "ann", active="yes"))
    becomes("it takes its objects over", lambda: {holder_of(site, o) for o in objects}, {uid_of(site, team("red"))})
    becomes("its member is bound again", lambda: bound(site, "red"), ["ann"])
    check("nothing is lost", identities(site, *objects) == before, identities(site, *objects))


def test_one_command_hands_everything_over_to_a_changed_team(site, ns):
    def notes():
        events = site.api.req("GET", "/apis/events.k8s.io/v1/namespaces/default/events")[2]["items"]
        return " ".join(one["note"] for one in events if one["regarding"].get("uid") == uid_of(site, team("red")))

    def commands():
        return {item["command"] for item in listed_items(site, "failed")}

    replica = give_a_namespace(site, ns, LONG_GRACE)
    objects = SPACE, thing("Secret", "login-red", ns)
    before = identities(site, *objects)
    replace(site, team("red", "bob", active="yes"))
    require("the team's Event", lambda: "only to the same owner" in notes())
    becomes("every rule offers the same command", lambda: (len(backlog(site, "failed")), len(commands())), (3, 1))
    check("the team has no access yet", bound(site, "red") == [], bound(site, "red"))
    for call in commands().pop().split(" && "):
        site.kubectl(*shlex.split(call)[1:])
    becomes("the new member is bound", lambda: bound(site, "red"), ["bob"])
    becomes("nothing is listed", lambda: backlog(site, "failed") + backlog(site, "unclaimed"), [])
    settle(replica)
    check("nothing is lost", identities(site, *objects) == before, identities(site, *objects))


def test_an_orphaned_claim_does_not_get_its_owner_back(site, ns):
    def owners():
        return site.get(claim)["metadata"].get("ownerReferences", [])

    owner = {"apiVersion": "v1", "kind": "ServiceAccount", "name": TRIGGER_NAME}
    owned = {"ownerReferences": [owner | {"uid": "{{request.object.metadata.uid}}"}]}
    claim = thing(CLAIM["kind"], "files-a", ns)
    replica = start(site, LONG_GRACE)
    site.enact(generates("files", ns, kind=CLAIM["kind"], data={"metadata": owned, "spec": CLAIM["spec"]}))
    site.put(account("a", ns))
    require("the claim", lambda: stored(site, claim))
    site.patch(claim, {"metadata": {"ownerReferences": None}})
    becomes("the rule restores the owner while the trigger lives", lambda: len(owners()), 1)
    # No garbage collector runs here, so the trigger keeps its finalizer, and the test removes the reference.
    site.api.req("DELETE", site.api.obj_path(account("a", ns)) + "?propagationPolicy=Orphan")
    site.patch(claim, {"metadata": {"ownerReferences": None}})
    settle(replica, timers=1)
    check("the claim stays an orphan", owners() == [], owners())
    site.patch(account("a", ns), {"metadata": {"finalizers": None}})


def test_a_password_that_is_restored_over_a_new_one_stays(site, ns):
    login = thing("Secret", "login", "restored")
    replica = start(site, LONG_GRACE)
    spaces = {"kinds": ["Namespace"], "names": ["restored"], "namespaces": None}
    site.enact(logins(ns, spaces, name="login", namespace=TRIGGER_NAME))
    site.put(thing("Namespace", "restored"))
    require("the new password", lambda: stored(site, login))
    settle(replica)
    saved = {"password": "c2F2ZWQ="}
    site.patch(login, {"metadata": {"labels": {LABEL + "trigger-uid": "of-the-backup"}}, "data": saved})
    becomes("the Namespace takes it over", lambda: holder_of(site, login), uid_of(site, thing("Namespace", "restored")))
    check("the saved password stays", site.get(login)["data"] == saved, site.get(login))


def test_a_mutation_does_not_get_a_restored_password_deleted(site, ns):
    login = thing("Secret", "login-a", ns)
    replica = start(site)
    site.enact(logins(ns))
    site.put(account("a", ns))
    backup = require("the password", lambda: stored(site, login))
    site.remove(account("a", ns))
    becomes("it goes with its trigger", lambda: stored(site, login), None)
    for entry in backup["metadata"]["managedFields"]:
        entry["time"] = "2020-01-01T00:00:00Z"
    pause(site, replica)
    restore(site, backup)
    pause(site, replica, position="on")
    mutation = {
        "targets": [{"apiVersion": "v1", "kind": "Secret", "namespace": ns, "name": "login-a"}],
        "patchStrategicMerge": {"metadata": {"labels": {"seen": "yes"}}},
    }
    site.enact(rule_policy("labels", ns, {"kinds": ["ConfigMap"]}, mutate=mutation))
    site.put(thing("ConfigMap", "go", ns))
    becomes("the other rule labels it", lambda: site.get(login)["metadata"]["labels"].get("seen"), "yes")
    settle(replica, timers=3)
    becomes("it stays as a restored object", lambda: backlog(site, "unclaimed"), [f"Secret {ns}/login-a"])
    check("it keeps its password", site.get(login)["data"] == backup["data"])


def test_a_teams_own_secret_is_no_clone(site, ns):
    own, labelled = (thing("Secret", f"pull-{name}", ns) for name in "ab")
    site.put(thing("Secret", "source", ns, stringData={"token": "shared"}))
    replica = start(site)
    selected = {"selector": {"matchLabels": {"on": "yes"}}}
    site.enact(generates("pull", ns, None, selected, kind="Secret", clone={"namespace": ns, "name": "source"}))
    site.put(account("a", ns, on="yes"), account("b", ns, on="yes"))
    require("the clones", lambda: stored(site, own) and stored(site, labelled))
    settle(replica, timers=2)
    pause(site, replica)
    for name in "ab":
        site.patch(account(name, ns), account(name, ns, on=None))
    apply_on_server(site, own | {"data": {"token": "b3du"}})
    apply_on_server(site, thing("Secret", "pull-b", ns, labels={"backup": "daily"}))
    pause(site, replica, position="on")
    becomes("a clone that a tool has only labelled goes", lambda: stored(site, labelled), None)
    becomes("the team's Secret is listed", lambda: backlog(site, "unclaimed"), [f"Secret {ns}/pull-a"])
    check("it keeps its content", site.get(own)["data"] == {"token": "b3du"}, site.get(own))


def test_removing_the_last_member_revokes(site, ns):
    site.define(TEAMS)
    site.put(*BINDINGS)
    replica = start(site)
    site.enact(binds(ns, "view", ALL_TEAMS, "{{request.object.spec.members[0]}}"))
    site.put(team("red", "ann"), team("blue", "bob"))
    becomes("the members are bound", lambda: bound(site, ns), ["ann", "bob"])
    settle(replica)
    site.patch(team("red"), {"spec": {"members": None}})
    becomes("the last member loses access", lambda: bound(site, ns), ["bob"])
    site.patch(team("red"), team("red", "cy"))
    becomes("a new member gets it", lambda: bound(site, ns), ["bob", "cy"])
