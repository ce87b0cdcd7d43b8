"""The triggers are Teams, a custom resource. Their members lose access when they should, and their data stays while they exist."""

import signal

import stage
from framework.objects import CEL, RBAC, rules, thing
from stage import check, require

from controllers.cases.common import (
    GRACE,
    TRIGGER_NAME,
    backlog,
    becomes,
    data_of,
    generates,
    literal,
    settle,
    start,
    stop,
    stored,
    triggers_command,
    uid_of,
)
from controllers.cases.irreplaceable import is_alive
from controllers.cases.pauses_and_retries import allow, keys
from controllers.cases.revoked_access import BINDINGS, access, binding_names, binds

TEAMS = stage.definition("example.com", "Team", "teams")
ALL_TEAMS = {"kinds": ["example.com/v1/Team"], "namespaces": None}
ACTIVE_TEAMS = ALL_TEAMS | {"selector": {"matchLabels": {"active": "yes"}}}
SPACE, CLOSED = thing("Namespace", "red"), thing("NetworkPolicy", "closed-red", "red", "networking.k8s.io/v1")
PASSWORD = thing("Secret", "{{object.metadata.name}}", stringData={"password": "{{random('[a-z]{16}')}}"})


def team(name, *members, **labels):
    return thing("Team", name, version="example.com/v1", labels=labels, spec={"members": list(members)})


def bound(site, ns):
    found = site.api.req("GET", f"/apis/{RBAC}/v1/namespaces/{ns}/rolebindings")[2]["items"]
    return sorted(subject["name"] for one in found for subject in one.get("subjects", []))


def test_bindings_follow_the_members_beside_a_password(site, ns):
    """Each member gets a binding with a fixed name, and one with a random name."""

    def each_member(name):
        made = thing("RoleBinding", "{{" + name + "}}", version=RBAC + "/v1") | access("view", "{{m}}")
        return f"object.spec.members.map(m, {literal(made)})"

    def lasting():
        return [name for name in binding_names(site, ns) if "ann" in name], site.get(thing("Secret", "red", ns))["data"]

    lists = f"[{literal(PASSWORD)}]", each_member("'member-' + m"), each_member("m + random('-[0-9]{8}')")
    spec = {
        "evaluation": {"synchronize": {"enabled": True}},
        "matchConstraints": rules("teams", "example.com"),
        "generate": [{"expression": f"generator.Apply('{ns}', {one})"} for one in lists],
    }
    site.define(TEAMS)
    site.put(*BINDINGS)
    replica = start(site)
    site.enact(thing("GeneratingPolicy", "members", version=CEL, spec=spec))
    site.put(team("red", "ann", "bob"))
    becomes("the members are bound", lambda: bound(site, ns), ["ann", "ann", "bob", "bob"])
    settle(replica)
    before = lasting()
    site.patch(team("red"), team("red", "ann", "cy"))
    becomes("the new member is bound instead of the old one", lambda: bound(site, ns), ["ann", "ann", "cy", "cy"])
    check("the password and the other member's bindings stay", lasting() == before, (lasting(), before))


def test_an_absent_field_in_a_precondition(site, ns):
    def unless_absent(field):
        return {
            "preconditions": {
                "all": [{"key": "{{request.object." + field + "}}", "operator": "Equals", "value": "yes"}]
            }
        }

    def member(name, value, **labels):
        return team(name, **labels) | {"spec": {"shared": value}}

    site.define(TEAMS)
    site.put(*BINDINGS)
    replica = start(site, GRACE + "1h")
    site.enact(
        binds(ns, "view", ALL_TEAMS, policy="label", rule=unless_absent("metadata.labels.active")),
        binds(ns, "view", ALL_TEAMS, policy="field", rule=unless_absent("spec.shared")),
        generates("notes", ns, {"a": "b"}, ALL_TEAMS, unless_absent("metadata.labels.active")),
    )
    site.put(team("bare"), member("red", "yes", active="yes"))
    becomes("only the team with the fields is bound", lambda: binding_names(site, ns), ["field-red", "label-red"])
    settle(replica)
    check(
        "the other one is not retried", not replica.metric("portcullis_controller_errors_total") and not keys(site, 8)
    )
    site.patch(team("red"), member("red", None, active=None))
    becomes("removing the label revokes at once", lambda: binding_names(site, ns), ["field-red"])
    becomes("removing the field revokes later", lambda: backlog(site, "deleting"), [f"RoleBinding {ns}/field-red"])
    becomes("the team that holds objects is listed", lambda: set(backlog(site, "failed")), {"Team red"})
    check("what is no access stays", data_of(site, "notes-red", ns) and binding_names(site, ns) == ["field-red"])


def test_a_custom_resource_waits_for_the_grace_period(site, ns):
    database = thing("Database", "db-red", ns, "example.com/v1")
    site.define(TEAMS, stage.definition("example.com", "Database", "databases", "Namespaced"))
    allow(site, "example.com", "databases")
    start(site, GRACE + "1h")
    site.enact(
        generates(
            "db", ns, None, ACTIVE_TEAMS, apiVersion="example.com/v1", kind="Database", data={"spec": {"size": 1}}
        )
    )
    site.put(team("red", active="yes"))
    before = require("the database", lambda: uid_of(site, database))
    site.patch(team("red"), team("red", active=None))
    becomes("a lost label starts the grace period", lambda: backlog(site, "deleting"), [f"Database {ns}/db-red"])
    site.patch(team("red"), team("red", active="yes"))
    becomes("its return ends that", lambda: (backlog(site, "deleting"), uid_of(site, database)), ([], before))
    site.remove(team("red"))
    becomes("its deletion starts one too", lambda: backlog(site, "deleting"), [f"Database {ns}/db-red"])


def give_a_namespace(site, ns, *flags):
    """Returns the leader, when the team red has its Namespace with a NetworkPolicy and a binding, and a password in `ns`."""
    site.define(TEAMS)
    site.put(*BINDINGS)
    allow(site, "", "namespaces")
    allow(site, "networking.k8s.io", "networkpolicies")
    replica, inside = start(site, *flags), {"match": ACTIVE_TEAMS, "namespace": TRIGGER_NAME}
    site.enact(
        generates(
            "space",
            "",
            None,
            ACTIVE_TEAMS,
            kind="Namespace",
            name=TRIGGER_NAME,
            data={"metadata": {"labels": {"a": "b"}}},
        ),
        generates(
            "closed",
            ns,
            **inside,
            apiVersion=CLOSED["apiVersion"],
            kind=CLOSED["kind"],
            data={"spec": {"podSelector": {}}},
        ),
        binds(ns, "view", user="{{request.object.spec.members[0]}}", **inside),
        generates("login", ns, None, ACTIVE_TEAMS, kind="Secret", data={"stringData": PASSWORD["stringData"]}),
    )
    site.put(team("red", "ann", active="yes"))
    becomes("the member is bound", lambda: bound(site, "red"), ["ann"])
    require(
        "the other objects", lambda: all(stored(site, o) for o in (SPACE, CLOSED, thing("Secret", "login-red", ns)))
    )
    settle(replica)
    return replica


def test_a_kept_namespace_stays_closed(site, ns):
    replica = give_a_namespace(site, ns)
    site.patch(team("red"), team("red", "ann", active=None))
    becomes("a lost label revokes", lambda: bound(site, "red"), [])
    listed = ["Namespace red", "NetworkPolicy red/closed-red", f"Secret {ns}/login-red"]
    becomes("the other objects are listed", lambda: backlog(site, "unclaimed"), listed)
    settle(replica, timers=2)
    check("the Namespace keeps its NetworkPolicy", is_alive(site, SPACE) and is_alive(site, CLOSED))
    site.patch(team("red"), team("red", "ann", active="yes"))
    becomes("the label restores the access", lambda: (bound(site, "red"), backlog(site, "unclaimed")), (["ann"], []))


def test_a_new_team_of_an_old_name_inherits_nothing(site, ns):
    def password():
        return (stored(site, thing("Secret", "login-red", ns)) or {}).get("data")

    replica, before = give_a_namespace(site, ns), password()
    stop(replica)
    site.remove(team("red"))
    site.put(team("red", "bob", active="yes"))
    replica.start()
    becomes("nobody has access to the old Namespace", lambda: bound(site, "red"), [])
    becomes(
        "the old data is listed",
        lambda: {"Namespace red", f"Secret {ns}/login-red"} <= set(backlog(site, "unclaimed")),
        True,
    )
    settle(replica, timers=2)
    check("it outlasts the grace period", is_alive(site, SPACE) and password() == before and not bound(site, "red"))
    site.remove(SPACE)
    site.remove(thing("Secret", "login-red", ns))
    becomes("the new team then gets another password", lambda: password() not in (None, before), True)
    # No controller manager empties and finalizes a Namespace here.
    site.remove(CLOSED)
    site.api.req("PUT", site.api.obj_path(SPACE) + "/finalize", site.get(SPACE) | {"spec": {"finalizers": []}})
    triggers_command(site, "retry")
    becomes("the member is bound in a new one", lambda: (is_alive(site, SPACE), bound(site, "red")), (True, ["bob"]))


def test_a_trigger_that_goes_with_its_crd_takes_only_access(site, ns):
    site.define(TEAMS)
    site.put(*BINDINGS)
    replica = start(site)
    site.enact(generates("data", ns, {"a": "b"}, ALL_TEAMS), binds(ns, "view", ALL_TEAMS))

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
