"""An object whose admission was slow looks like a copy. It is deleted if it grants access, and is otherwise listed."""

import datetime
import json
import subprocess

import stage
from framework.objects import RBAC, thing
from stage import check

from controllers.cases.common import (
    GRACE,
    account,
    backlog,
    becomes,
    generates,
    listed_items,
    settle,
    start,
    stop,
    stored,
)
from controllers.cases.revoked_access import BINDINGS, binds

SELECTED = {"selector": {"matchLabels": {"member": "yes"}}}
TIME = "%Y-%m-%dT%H:%M:%SZ"


def binding_of(name, ns):
    return thing("RoleBinding", f"access-{name}", ns, RBAC + "/v1")


def settings_of(name, ns):
    return thing("ConfigMap", f"settings-{name}", ns)


def date_back(site, o, seconds):
    """Gives the object the timestamps that it would have if its admission had taken that long."""
    metadata = stored(site, o)["metadata"]
    began = datetime.datetime.strptime(metadata["creationTimestamp"], TIME) - datetime.timedelta(seconds=seconds)
    fields = [entry | {"time": began.strftime(TIME)} for entry in metadata["managedFields"]]
    # The API server ignores an update that changes nothing but these timestamps.
    site.patch(o, {"metadata": {"managedFields": fields, "annotations": {"dated": "back"}}})
    site.patch(o, {"metadata": {"annotations": {"dated": None}}})


def plan(site):
    """Returns the exit status of `scan --plan`, and the action for each name."""
    words = ["scan", "--plan", "--controllers=generate", "-o", "json", f"--kubeconfig={site.kubectl.config}"]
    done = subprocess.run([stage.BINARY, *words], capture_output=True, text=True, check=False)
    return done.returncode, {one["resource"]["name"]: one["action"] for one in json.loads(done.stdout)["changes"]}


def test_slowly_admitted_objects_go_or_are_listed(site, ns):
    site.put(*BINDINGS)
    replica = start(site)
    settings = generates("settings", ns, {"a": "b"}, SELECTED)
    site.enact(binds(ns, "view", SELECTED), settings)
    seconds = {"left": 60, "gone": 30, "restored": 61, "stays": 30}
    site.put(*(account(name, ns, member="yes") for name in seconds))
    made = [(of(name, ns), name) for name in seconds for of in (binding_of, settings_of)]
    becomes("all are generated", lambda: all(stored(site, o) for o, _ in made), True)
    settle(replica, timers=3)
    stop(replica)
    for o, name in made:
        date_back(site, o, seconds[name])
    for name in ("left", "restored"):
        site.patch(account(name, ns), {"metadata": {"labels": {"member": None}}})
    site.remove(account("gone", ns))

    kept = ["settings-gone", "settings-left", "settings-restored", "access-restored"]
    unclaimed = dict.fromkeys(kept, "unclaimed")
    wanted = (1, unclaimed | {"access-left": "delete", "access-gone": "delete"})
    check("the plan names each object that no rule generates", plan(site) == wanted, plan(site))

    replica = start(site)
    for name in ("left", "gone"):
        becomes(f"the binding of `{name}` is deleted", lambda name=name: stored(site, binding_of(name, ns)), None)
    described = sorted(f"{'RoleBinding' if name.startswith('access') else 'ConfigMap'} {ns}/{name}" for name in kept)
    becomes("the others are listed", lambda: backlog(site, "unclaimed"), described)
    check("the log says why", "because it looks like a copy" in replica.log(), replica.log())
    check("the plan names them too, and succeeds", plan(site) == (0, unclaimed), plan(site))

    site.remove(settings)
    becomes("the wanted object goes with its rule", lambda: stored(site, settings_of("stays", ns)), None)
    becomes("the others stay listed", lambda: backlog(site, "unclaimed"), described)
    items = listed_items(site, "unclaimed")
    check("... with the reason", all("looks like a copy" in json.dumps(item) for item in items), items)
    check("... and stay in the plan", plan(site) == (0, unclaimed), plan(site))


def test_a_label_that_goes_without_a_leader_revokes_at_once(site, ns):
    """The trigger's only update removes a field, so its managedFields show no update."""
    site.put(*BINDINGS)
    replica = start(site)
    site.enact(binds(ns, "view", SELECTED), generates("settings", ns, {"a": "b"}, SELECTED))
    settle(replica)
    site.put(account("a", ns, member="yes"))
    becomes("both are generated", lambda: all(stored(site, of("a", ns)) for of in (binding_of, settings_of)), True)
    stop(replica)
    site.patch(account("a", ns), {"metadata": {"labels": {"member": None}}})
    start(site, GRACE + "1h")
    becomes("the binding is deleted", lambda: stored(site, binding_of("a", ns)), None)
    becomes("and so is the ConfigMap", lambda: stored(site, settings_of("a", ns)), None)
