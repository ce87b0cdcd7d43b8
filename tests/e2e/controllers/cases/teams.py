"""The triggers are Teams, a custom resource. Their members lose access in spite of a password, and also when the CRD goes."""

import signal

import stage
from framework.objects import CEL, RBAC, rules, thing
from stage import check, require

from controllers.cases.changed_policies import literal
from controllers.cases.common import backlog, becomes, generates, settle, start, stored, uid_of
from controllers.cases.revoked_access import BINDINGS, access

TEAMS = stage.definition("example.com", "Team", "teams")
PASSWORD = thing("Secret", "{{object.metadata.name}}", stringData={"password": "{{random('[a-z]{16}')}}"})


def team(name, *members):
    return thing("Team", name, version="example.com/v1", spec={"members": list(members)})


def bound(site, ns):
    found = site.api.req("GET", f"/apis/{RBAC}/v1/namespaces/{ns}/rolebindings")[2]["items"]
    return sorted(subject["name"] for one in found for subject in one.get("subjects", []))


def for_members(ns, name_of_binding):
    """Generates a password for the team, and a binding for each member `m`."""
    member = thing("RoleBinding", "{{" + name_of_binding + "}}", version=RBAC + "/v1") | access("view", "{{m}}")
    lists = (f"[{literal(PASSWORD)}]", f"object.spec.members.map(m, {literal(member)})")
    spec = {
        "evaluation": {"synchronize": {"enabled": True}},
        "matchConstraints": rules("teams", "example.com"),
        "generate": [{"expression": f"generator.Apply('{ns}', {one})"} for one in lists],
    }
    return thing("GeneratingPolicy", "members", version=CEL, spec=spec)


def replace_a_member(site, ns, name_of_binding):
    """Replaces bob with cy, and returns when the controllers have seen that."""
    site.define(TEAMS)
    site.put(*BINDINGS)
    replica = start(site)
    site.enact(for_members(ns, name_of_binding))
    site.put(team("red", "ann", "bob"))
    becomes("the members are bound", lambda: bound(site, ns), ["ann", "bob"])
    password = require("the password", lambda: stored(site, thing("Secret", "red", ns)))["data"]
    settle(replica, timers=1)
    site.patch(team("red"), team("red", "ann", "cy"))
    settle(replica, timers=2)
    check("the password stays", site.get(thing("Secret", "red", ns))["data"] == password)


def test_bindings_follow_the_members_beside_a_password(site, ns):
    replace_a_member(site, ns, "'member-' + m")
    becomes("the new member is bound instead of the old one", lambda: bound(site, ns), ["ann", "cy"])


def test_bindings_with_random_names_are_not_guessed_at(site, ns):
    replace_a_member(site, ns, "m + random('-[a-z]{8}')")
    check("none is deleted or made twice", bound(site, ns) == ["ann", "bob"], bound(site, ns))


def test_a_trigger_that_goes_with_its_crd_takes_only_access(site, ns):
    site.define(TEAMS)
    site.put(*BINDINGS)
    replica = start(site)
    teams = {"kinds": ["example.com/v1/Team"], "namespaces": None}
    site.enact(
        generates("data", ns, {"a": "b"}, teams),
        generates("access", ns, match=teams, apiVersion=RBAC + "/v1", kind="RoleBinding", data=access("view", "ann")),
    )

    def data(name):
        return uid_of(site, thing("ConfigMap", f"data-{name}", ns))

    site.put(team("red"), team("blue"))
    becomes("both teams are bound", lambda: bound(site, ns), ["ann", "ann"])
    kept = require("the ConfigMaps", lambda: data("blue") and data("red"))
    settle(replica, timers=1)
    site.remove(team("blue"))
    becomes("an ordinary deletion takes everything along", lambda: (bound(site, ns), data("blue")), (["ann"], None))
    replica.process.send_signal(signal.SIGSTOP)
    site.remove(TEAMS)
    becomes("the CRD goes", lambda: stored(site, TEAMS), None)
    replica.process.send_signal(signal.SIGCONT)
    becomes("the binding is revoked", lambda: bound(site, ns), [])
    becomes("the ConfigMap is listed", lambda: backlog(site, "unclaimed"), [f"ConfigMap {ns}/data-red"])
    becomes("nothing is retried", lambda: backlog(site, "pending") + backlog(site, "failed"), [])
    site.define(TEAMS)
    require("the watch of the new CRD", lambda: replica.proxy.is_watching("/teams"), 60)
    settle(replica, timers=2)
    check("the return of the CRD deletes nothing", data("red") == kept)
