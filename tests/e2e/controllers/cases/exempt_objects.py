"""The controllers neither delete nor overwrite what is exempt, or what others have written."""

import json
import re
import subprocess

import stage
from framework.objects import CEL, RBAC, grant, rules, thing
from stage import check, require

import yaml
from controllers.cases.cleanup_and_ttl import is_deleted
from controllers.cases.common import account, backlog, becomes, data_of, generates, settle, start, stop, stored, uid_of
from controllers.cases.full_journal import await_failure
from controllers.cases.reports_and_events import audit, results

V1, V2 = {"v": "1"}, {"v": "2"}


def test_cleanup_spares_exempt_objects(site, ns):
    stale = {"stale": "yes"}
    webhooks = {
        selector: {"matchExpressions": [{"key": key, "operator": "DoesNotExist"}]}
        for selector, key in (("namespaceSelector", "system"), ("objectSelector", "skip"))
    }
    goes = [thing("Namespace", "selected", labels=stale), thing("ConfigMap", "plain", ns, labels=stale)]
    stays = [
        thing("Namespace", "unselected", labels=stale | {"system": "yes"}),
        thing("ConfigMap", "inside", "unselected", labels=stale),
        thing("ConfigMap", "labelled", ns, labels=stale | {"skip": "yes"}),
        thing("ConfigMap", "excepted", ns, labels=stale),
    ]
    exception = {
        "policyRefs": [{"name": "tidy", "kind": "DeletingPolicy"}],
        "matchConditions": [{"name": "named", "expression": "object.metadata.name == 'excepted'"}],
    }
    match = rules() | {"objectSelector": {"matchLabels": stale}}
    match["resourceRules"][0]["resources"].append("namespaces")
    policy = {"schedule": "* * * * * * *", "matchConstraints": match}  # each second
    site.put(
        *grant("namespaces", "", "namespaces", "delete"),
        *goes,
        *stays,
        thing("ConfigMap", "settings", ns, data={"webhooks": json.dumps(webhooks)}),
        thing("PolicyException", "e", ns, CEL, spec=exception),
        thing("DeletingPolicy", "tidy", version=CEL, spec=policy),
    )
    replica = site.replica(
        "--controllers=cleanup",
        "--shutdown-delay=0s",
        "--kyverno-compat",
        f"--kyverno-config={ns}/settings",
        f"--exception-namespace={ns}",
    )
    becomes("the others go", lambda: [is_deleted(site, o) for o in goes], [True, True])
    require("the end of a run", lambda: "a cleanup policy ran" in replica.log())
    for o in stays:
        check(f"{o['metadata']['name']} stays", not is_deleted(site, o))


def test_cleanup_spares_what_created_exceptions_name(site, ns):
    """One exception has the kind that `create exception` writes by default."""

    def created(name, *flags):
        command = [stage.BINARY, "create", "exception", name, f"--namespace={ns}", *flags]
        return yaml.safe_load(subprocess.run(command, capture_output=True, check=True).stdout)

    stale = {"stale": "yes"}
    goes = [thing("Namespace", "dropped", labels=stale), thing("ConfigMap", "plain", ns, labels=stale)]
    stays = [
        thing("Namespace", "wanted", labels=stale),
        thing("ConfigMap", "inside", "wanted", labels=stale),
        thing("ConfigMap", "web-1", ns, labels=stale),
        thing("ConfigMap", "ledger", ns, labels=stale),
    ]
    match = rules() | {"objectSelector": {"matchLabels": stale}}
    match["resourceRules"][0]["resources"].append("namespaces")
    site.put(
        *grant("namespaces", "", "namespaces", "delete"),
        *goes,
        *stays,
        created("right", "--policy=DeletingPolicy/tidy", "--any=namespace=wanted", "--any=kind=ConfigMap,name=web-*"),
        created("wrong", "--policy=tidy", "--condition=object.metadata.name == 'ledger'"),
        thing("DeletingPolicy", "tidy", version=CEL, spec={"schedule": "* * * * * * *", "matchConstraints": match}),
    )
    replica = site.replica("--controllers=cleanup", "--shutdown-delay=0s", f"--exception-namespace={ns}")
    becomes("the others go", lambda: [is_deleted(site, o) for o in goes], [True, True])
    require("the error of the run", lambda: f"stopped by PolicyException {ns}/wrong" in replica.log())
    for o in stays:
        check(f"{o['metadata']['name']} stays", not is_deleted(site, o))


def test_an_untrusted_exception_stops_deletions(site, ns):
    stale = {"stale": "yes"}
    first, ledger = (thing("ConfigMap", name, ns, labels=stale) for name in ("first", "ledger"))
    match = rules() | {"objectSelector": {"matchLabels": stale}}
    policy = thing("DeletingPolicy", "tidy", version=CEL, spec={"schedule": "* * * * * * *", "matchConstraints": match})
    keep = thing("PolicyException", "keep", ns, CEL, spec={"policyRefs": [{"name": "tidy", "kind": "DeletingPolicy"}]})
    site.put(first, policy)
    replica = site.replica("--controllers=cleanup", "--shutdown-delay=0s")
    becomes("the policy deletes", lambda: is_deleted(site, first), True)
    answer = site.create(keep, dry=False)
    check("the exception's author is warned", "stops the DeletingPolicy" in str(answer.warnings), answer)
    runs = replica.log().count("a cleanup policy ran")
    require("a whole run", lambda: replica.log().count("a cleanup policy ran") > runs + 1)
    site.put(ledger)
    require("an error that names the setting", lambda: "no namespace is trusted" in replica.log())
    check("the object stays", not is_deleted(site, ledger))
    site.remove(keep)
    becomes("the policy resumes without the exception", lambda: is_deleted(site, ledger), True)


def test_an_untrusted_exception_keeps_its_namespace(site, ns):
    stale = {"stale": "yes"}
    match = rules() | {"objectSelector": {"matchLabels": stale}}
    policy = thing("DeletingPolicy", "tidy", version=CEL, spec={"schedule": "* * * * * * *", "matchConstraints": match})
    keep = thing("PolicyException", "keep", ns, CEL, spec={"policyRefs": [{"name": "tidy", "kind": "DeletingPolicy"}]})
    ledger, scrap = thing("ConfigMap", "ledger", ns, labels=stale), thing("ConfigMap", "scrap", "default", labels=stale)
    site.put(ledger, keep, policy)
    for flag in "--exception-namespace=platform", "--self-service-exceptions":
        site.put(scrap)
        words = ["scan", "--plan", "--controllers=cleanup", flag, f"--kubeconfig={site.kubectl.config}"]
        plan = subprocess.run([stage.BINARY, *words], capture_output=True, text=True, check=False).stdout
        deletions = re.findall(r"delete ConfigMap ([\w/-]+)", plan)
        check(f"with {flag}, the plan deletes only elsewhere", deletions == ["default/scrap"], plan)
        replica = site.replica("--controllers=cleanup", "--shutdown-delay=0s", flag)
        becomes("the policy deletes elsewhere", lambda: is_deleted(site, scrap), True)
        require("an error that names the exception", lambda now=replica: f"{ns}/keep: it is not trusted" in now.log())
        check("the team's object stays", not is_deleted(site, ledger))
        for kind in "DeletingPolicy", "ValidatingPolicy":
            other = thing("PolicyException", "other", ns, CEL, spec={"policyRefs": [{"name": "tidy", "kind": kind}]})
            said = str(site.create(other).warnings)
            is_right = "for its own Namespace" in said and "ignored" not in said and "does not apply" not in said
            check(f"the author is warned under the kind {kind}", is_right, said)
        stop(replica)


def test_a_removed_file_or_an_exclusion_deletes_nothing(site, ns):
    folder = site.folder / ns
    folder.mkdir()
    for name in ("removed", "loaded"):
        policy = generates(name, ns, V1, {"namespaces": [ns, "left-out"]})
        (folder / f"{name}.yaml").write_text(json.dumps(policy))
    site.namespace("left-out")
    included, excluded = account("in", ns), account("out", "left-out")
    names = ("loaded-in", "loaded-out", "removed-in")

    def contents():
        return [data_of(site, name, ns) for name in names]

    replica = start(site, f"--policies={folder}")
    site.put(included, excluded)
    becomes("both files generate", contents, [V1, V1, V1])
    settle(replica)
    stop(replica)
    (folder / "removed.yaml").unlink()
    policy["spec"]["rules"][0]["generate"]["data"]["data"] = V2
    (folder / "loaded.yaml").write_text(json.dumps(policy))
    replica = start(site, f"--policies={folder}", "--exclude-namespaces=left-out", "--deletion-grace-period=0s")
    require(
        "the object of the excluded trigger to be listed",
        lambda: f"ConfigMap {ns}/loaded-out" in backlog(site, "unclaimed"),
    )
    becomes("only the included trigger's object is updated", contents, [V2, V1, V1])
    site.remove(excluded)
    site.remove(included)
    settle(replica)
    becomes("only the objects of the loaded policy go with their triggers", contents, [None, None, V1])


def test_synchronizing_keeps_fields_that_others_fill(site, ns):
    """The test plays Kubernetes' controllers. With each field it edits a label, whose repair shows that the rule has run."""
    role = {"aggregationRule": {"clusterRoleSelectors": [{"matchLabels": {"to": ns}}]}}
    reads = [{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]
    empty = thing("ClusterRole", "empty", None, RBAC + "/v1", rules=[], **role)
    token = thing("Secret", "token", ns, type="kubernetes.io/service-account-token")
    token["metadata"]["annotations"] = {"kubernetes.io/service-account.name": "a"}
    # The generated object, the field that is filled in, its value, and whether that stays.
    cases = [
        (thing("ServiceAccount", "robot", ns), "secrets", [{"name": "token"}], True),
        (token, "data", {"token": "YQ=="}, True),
        (thing("Secret", "opaque", ns), "data", {"token": "YQ=="}, False),
        (thing("ClusterRole", "sum", None, RBAC + "/v1", **role), "rules", reads, True),
        (empty, "rules", reads, True),
        (thing("ClusterRole", "plain", None, RBAC + "/v1"), "rules", reads, False),
        (thing("ConfigMap", "applied", ns), "data", V1, True),
        (thing("ConfigMap", "updated", ns), "data", V1, False),
    ]

    def policy_for(o):
        name = o["metadata"]["name"]
        policy = generates(
            name,
            ns,
            match={"names": ["a"]},
            apiVersion=o["apiVersion"],
            kind=o["kind"],
            name=name,
            namespace=o["metadata"].get("namespace", ""),
            data=o | {"metadata": o["metadata"] | {"labels": V1}},
        )
        policy["spec"]["useServerSideApply"] = name == "applied"
        return policy

    def are_in_sync():
        found = [stored(site, o) for o, *_ in cases]
        return all(o and o["metadata"]["labels"]["v"] == "1" for o in found)

    policies = [policy_for(o) for o, *_ in cases]
    site.put(*grant("everything", "*", "*", "*"), *policies)
    replica = start(site)
    site.wait_ready(*policies)
    site.put(account("a", ns))
    require("the generated objects", are_in_sync)
    settle(replica)
    for o, field, value, _ in cases:
        assert site.patch(o, {"metadata": {"labels": V2}, field: value}).allowed
    require("the repair of the labels", are_in_sync)
    for o, field, value, stays in cases:
        found = site.get(o).get(field)
        what = f"{field} of {o['kind']} {o['metadata']['name']}"
        check(what, found == (value if stays else None), found)


def test_reports_of_another_tool_stay(site, ns):
    def report(name, subject, tool):
        scope = {"apiVersion": "v1", "kind": "ConfigMap", "name": subject, "uid": name}
        return thing(
            "PolicyReport",
            name,
            ns,
            "wgpolicyk8s.io/v1alpha2",
            {"app.kubernetes.io/managed-by": tool},
            scope=scope,
            results=[{"source": "scanner", "policy": "theirs", "result": "warn"}],
        )

    taken = thing("ConfigMap", "taken", ns)
    site.put(taken, thing("ConfigMap", "free", ns), audit(ns))
    theirs = [report(uid_of(site, taken), "taken", "scanner"), report("orphan", "gone", "scanner")]
    site.put(*theirs)
    replica = start(site)
    await_failure(replica, f"{ns}/taken", "belongs to another tool")
    untouched = {"taken": ["warn"], "gone": ["warn"]}
    becomes("only a free name gets a report", lambda: results(site, ns), untouched | {"free": ["pass"]})

    # The tool takes an orphan over just as the leader is about to delete it.
    claimed = report("claimed", "also-gone", "kyverno")
    path = site.api.obj_path(claimed)
    replica.proxy.fail(path, "hang")
    site.put(claimed)
    require("the check of the orphan", lambda: ("GET", path) in replica.proxy.calls)
    assert site.patch(claimed, report("claimed", "also-gone", "scanner")).allowed
    replica.proxy.heal()
    site.put(report("ours", "gone-too", "kyverno"))
    site.remove(audit(ns))
    require("our reports to go", lambda: not results(site, ns).keys() & {"free", "gone-too"})
    settle(replica)
    found = results(site, ns)
    check("theirs stay", found == untouched | {"also-gone": ["warn"]}, found)
