"""The controllers continue Kyverno's work: its pending UpdateRequests, and the objects that it has generated."""

import re
import shlex
import subprocess
import uuid

import stage
from framework.installation import eventually
from framework.objects import grant, thing
from stage import check, definition

import yaml
from controllers.cases.common import (
    backlog,
    ALL,
    LABEL,
    account,
    becomes,
    data_of,
    generates,
    generating,
    pause,
    rule_policy,
    settle,
    start,
    stored,
    uid_of,
)

REQUESTS = "/apis/kyverno.io/v1/updaterequests"
REQUESTER = {"by": "{{request.userInfo.username}}"}


def prepare(site, ns):
    """Returns the flag that names `ns` as Kyverno's namespace."""
    site.define(definition("kyverno.io", "UpdateRequest", "updaterequests", "Namespaced"))
    site.put(*grant(ns, "kyverno.io", "updaterequests", "delete"))
    return f"--update-requests-from={ns}"


def update_request(name, ns, kind, policy, trigger, operation="CREATE", state="Pending"):
    """As Kyverno's webhook writes one for a request of the user alice."""
    request = {
        "uid": str(uuid.uuid4()),
        "kind": {"group": "", "version": "v1", "kind": "ServiceAccount"},
        "operation": operation,
        "resource": {"group": "", "version": "v1", "resource": "serviceaccounts"},
        "name": trigger["metadata"]["name"],
        "namespace": trigger["metadata"]["namespace"],
        "userInfo": {"username": "alice"},
        "oldObject" if operation == "DELETE" else "object": trigger,
    }
    rule = {"rule": "r"} if kind == "mutate" else {"ruleContext": [{"rule": "r" if kind == "generate" else ""}]}
    spec = {
        "requestType": kind,
        "policy": policy,
        "context": {"admissionRequestInfo": {"admissionRequest": request, "operation": operation}},
    }
    return thing("UpdateRequest", name, ns, "kyverno.io/v1", spec=spec | rule, status={"state": state})


def left(site):
    return sorted(o["metadata"]["name"] for o in site.api.req("GET", REQUESTS)[2]["items"])


def as_kyverno(site, policy, trigger, name, ns, **data):
    """Creates a downstream with Kyverno's labels and field manager."""
    links = {
        "policy-name": policy,
        "policy-namespace": "",
        "rule-name": "r",
        "trigger-group": "",
        "trigger-version": "v1",
        "trigger-kind": trigger["kind"],
        "trigger-namespace": trigger["metadata"].get("namespace", ""),
        "trigger-uid": trigger["metadata"]["uid"],
    }
    o = thing(
        "ConfigMap",
        name,
        ns,
        labels={"app.kubernetes.io/managed-by": "kyverno"} | {LABEL + key: value for key, value in links.items()},
        data=data,
    )
    assert site.api.req("POST", site.api.obj_path(o, False) + "?fieldManager=background-controller", o)[0] == 201
    return o


def test_pending_update_requests(site, ns):
    flag, target = prepare(site, ns), thing("ConfigMap", "target", ns, data={})
    mutation = {
        "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "target", "namespace": ns}],
        "patchStrategicMerge": {"data": {"{{request.object.metadata.name}}": "{{request.userInfo.username}}"}},
    }
    site.put(target, *(account(name, ns) for name in ("a", "b", "gone")))
    a, b, gone = (site.get(account(name, ns)) for name in ("a", "b", "gone"))
    site.put(
        generates("plain", ns, {"v": "1"}, synchronize=False),
        generates("owner", ns, REQUESTER),
        generates("synced", ns, {"v": "1"}),
        generating("cel", ns, "{'v': '1'}"),
        rule_policy("mutates", ns, mutate=mutation),
    )
    as_kyverno(site, "synced", gone, "synced-gone", ns, v="1")
    site.remove(gone)
    rejected = b | {"metadata": b["metadata"] | {"uid": str(uuid.uuid4())}}
    site.put(
        *(
            update_request(name, ns, kind, name, a)
            for name, kind in (
                ("plain", "generate"),
                ("owner", "generate"),
                ("cel", "cel-generate"),
                ("mutates", "mutate"),
            )
        ),
        update_request("deleted", ns, "generate", "synced", gone, "DELETE"),
        update_request("completed", ns, "generate", "plain", b, state="Completed"),
        update_request("unknown", ns, "generate", "unknown", b),
        update_request("forged", "default", "generate", "owner", b),
        update_request("rejected", ns, "generate", "owner", rejected),
    )
    replica = start(site, flag)
    becomes(
        "they generate, for the requester of that time",
        lambda: [data_of(site, f"{name}-a", ns) for name in ("plain", "owner", "cel")],
        [{"v": "1"}, {"by": "alice"}, {"v": "1"}],
    )
    becomes("they mutate", lambda: data_of(site, "target", ns), {"a": "alice"})
    becomes("they delete", lambda: data_of(site, "synced-gone", ns), None)
    becomes(
        "only those that were run are deleted",
        lambda: [name for name in left(site) if name != "rejected"],
        ["completed", "forged", "unknown"],
    )
    check(
        "a rejected request, a completed one and one from another namespace generate nothing",
        not data_of(site, "plain-b", ns) and not data_of(site, "owner-b", ns),
        replica.log()[-2000:],
    )


def test_triggers_of_the_cut_over(site, ns):
    flag = prepare(site, ns)
    site.put(
        account("old", ns),
        generates("secret", ns, {"v": "{{ random('[a-z]{12}') }}"}),
        generates("owner", ns, REQUESTER),
    )
    as_kyverno(site, "secret", site.get(account("old", ns)), "secret-old", ns, v="kyverno")
    site.put(account("redrawn", ns), account("edited", ns))
    redrawn, edited = (
        as_kyverno(site, "secret", site.get(account(name, ns)), f"secret-{name}", ns, v="kyverno")
        for name in ("redrawn", "edited")
    )
    site.must_create(thing("Lease", "portcullis", "portcullis", "coordination.k8s.io/v1"), also=[409])
    pause(site)
    replica = site.replica(ALL, flag)
    assert eventually(lambda: site.registered() and replica.metric("portcullis_controller_leader"))
    site.put(account("both", ns), account("late", ns))
    both = site.get(account("both", ns))
    kept = as_kyverno(site, "secret", both, "secret-both", ns, v="kyverno")
    uid = uid_of(site, kept)
    site.put(update_request("again", ns, "generate", "secret", both))
    for o, manager in ((redrawn, "background-controller"), (edited, "kubectl-edit")):
        assert (
            site.api.req(
                "PATCH",
                f"{site.api.obj_path(o)}?fieldManager={manager}",
                {"data": {"v": "second"}},
                ctype="application/merge-patch+json",
            )[0]
            == 200
        )
    stage.time.sleep(stage.SLOWDOWN)  # for the watch to show the writes while the pause lasts
    site.remove(account("old", ns))
    check("nothing is written during the pause", left(site) == ["again"] and not data_of(site, "secret-late", ns))
    pause(site, replica, position="on")
    becomes(
        "triggers that Kyverno has missed generate",
        lambda: [bool(data_of(site, f"{name}-late", ns)) for name in ("secret", "owner")],
        [True, True],
    )
    becomes(
        "the object of a trigger that was deleted in the pause is held",
        lambda: backlog(site, "held"),
        [f"ConfigMap {ns}/secret-old"],
    )
    becomes("the UpdateRequest is run", lambda: left(site), [])
    settle(replica)
    check(
        "what Kyverno has generated keeps its random values",
        data_of(site, "secret-both", ns) == {"v": "kyverno"} and uid_of(site, kept) == uid,
        stored(site, kept),
    )
    check(
        "and so does what it has written again",
        data_of(site, "secret-redrawn", ns) == {"v": "second"},
        stored(site, redrawn),
    )
    check("or a user has set", data_of(site, "secret-edited", ns) == {"v": "second"}, stored(site, edited))


def test_downstreams_in_our_own_namespace(site, ns):
    site.put(account("old", "portcullis"), generates("own", "portcullis", {"v": "1"}))
    inherited = as_kyverno(site, "own", site.get(account("old", "portcullis")), "own-old", "portcullis", v="1")
    replica = start(site)
    site.patch(generates("own", "portcullis"), generates("own", "portcullis", {"v": "2"}))
    becomes("it stays synchronized", lambda: data_of(site, "own-old", "portcullis"), {"v": "2"})
    site.remove(inherited)
    becomes("and is restored", lambda: data_of(site, "own-old", "portcullis"), {"v": "2"})
    site.put(account("new", "portcullis"))
    settle(replica)
    check("new triggers there generate nothing", not data_of(site, "own-new", "portcullis"))


def test_a_converted_policy(site, ns):
    """Follows the steps that `convert` prints."""
    start(site)
    source = thing("ConfigMap", "source", ns, data={"v": "1"})
    several = generates("several", ns, {"v": "1"}, name="data")
    several["spec"]["rules"].append(
        generates("several", ns, name="source", clone={"namespace": ns, "name": "source"})["spec"]["rules"][0]
        | {"name": "copy"}
    )
    several["spec"]["rules"][1]["generate"]["namespace"] = "default"
    classics = [generates("alone", ns, {"password": "{{ random('[a-z]{16}') }}"}), several]
    made = [thing("ConfigMap", name, place) for name, place in (("alone-a", ns), ("data", ns), ("source", "default"))]
    site.put(source)
    site.enact(*classics)
    site.put(account("a", ns))
    becomes("the classic rules generate", lambda: all(stored(site, o) for o in made), True)

    def identities():
        return [(uid_of(site, o), (stored(site, o) or {}).get("data")) for o in made]

    text = subprocess.run(
        [stage.BINARY, "convert", "-", "--max-objects=20"],
        input=yaml.safe_dump_all(classics),
        capture_output=True,
        text=True,
        check=True,
    ).stdout
    before = identities()
    for policy in classics:
        policy["spec"]["rules"][0]["generate"]["orphanDownstreamOnPolicyDelete"] = True
        site.patch(policy, {"spec": policy["spec"]})
    for policy in classics:
        site.remove(policy)
    for command in re.findall(r"^# \d\. kubectl (.*)", text, re.MULTILINE):
        site.kubectl(*shlex.split(command))
    converted = list(yaml.safe_load_all(text))
    for policy in converted:
        policy["spec"]["evaluation"]["generateExisting"] = {"enabled": True}
    site.enact(*converted)
    settle(site.webhooks[-1], timers=2)
    check("the objects and their random values stay", identities() == before, (identities(), before))
    site.patch(made[1], {"data": {"v": "edited"}})
    site.patch(source, {"data": {"v": "2"}})
    becomes(
        "the new policies keep them in step", lambda: [data for _, data in identities()[1:]], [{"v": "1"}, {"v": "2"}]
    )
    site.remove(account("a", ns))
    becomes("and delete them with their trigger", identities, [(None, None)] * 3)


def test_the_journal_of_a_helm_release(site, ns):
    """A rollback has Helm delete the journal while the leader runs. If it came back, the next cut-over would fail."""
    lease = thing("Lease", "portcullis", "portcullis", "coordination.k8s.io/v1")
    site.must_create(lease, also=[409])
    site.patch(lease, {"metadata": {"labels": {"app.kubernetes.io/managed-by": "Helm"}}})
    site.put(generates("p", ns, {"v": "1"}))
    replica = site.replica(ALL)
    check(
        "it says what to do",
        eventually(lambda: "`helm upgrade` creates it again" in replica.log()),
        replica.log()[-2000:],
    )
    check("and creates no Secret", not stored(site, thing("Secret", "portcullis-journal-0", "portcullis")))
