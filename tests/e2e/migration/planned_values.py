"""Tests of `migration_plan`: the planned values meet what `create chart-values` requires. `put` adds objects for one test."""

import json
import os
import pathlib
import re

import stage
from framework.objects import CEL, RBAC, classic, rules, thing
from framework.plans.kyverno import READ, Kyverno, rbac, rule
from stage import check

import yaml
from admission.workloads import policies

KYVERNO = Kyverno()
LIBRARY = pathlib.Path(os.environ.get("PORTCULLIS_CORPUS") or stage.CACHE / "corpus") / "kyverno-policies"
REQUESTER = "{{request.userInfo.username}}"
# Kyverno's component for each controller of Portcullis. The controllers of one component share the rules of the first.
COMPONENTS = {"background": ("generate", "mutateExisting"), "cleanup": ("cleanup", "ttl"), "reports": ("reports",)}


def plan(site, *words):
    """Without a chart, the command need not run Helm."""
    return site.migrate("plan", "--image=portcullis", "--chart=/nonexistent", *words)[1]


def findings(document, code):
    return [one for one in document["findings"] if one["code"] == code]


def binds_requester(name, kind, operations=("CREATE",), synchronize=False, **spec):
    data = {
        "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": "view"},
        "subjects": [{"apiGroup": RBAC, "kind": "User", "name": REQUESTER}],
    }
    target = {"apiVersion": RBAC + "/v1", "kind": "RoleBinding", "name": name, "namespace": "shop", "data": data}
    one = {
        "name": "r",
        "match": {"any": [{"resources": {"kinds": [kind], "operations": list(operations)}}]},
        "generate": target | {"synchronize": synchronize},
    }
    return thing("ClusterPolicy", name, version="kyverno.io/v1", spec={"background": False, "rules": [one]} | spec)


def test_triggers_of_rules_that_read_the_requester(site, directory, put):
    def plan_with(own_values):
        directory.mkdir(exist_ok=True)
        (directory / "my-values.yaml").write_text(json.dumps(own_values))
        document = plan(site, "-o", directory)
        (directory / "my-values.yaml").unlink()
        return document

    put(*(binds_requester(kind.lower(), kind) for kind in ("Deployment", "Secret", "Namespace")))
    document = plan_with({})
    check("the webhook may get the triggers", document["values"]["triggerReads"] == ["apps/deployments"], document)
    withheld = [(one["level"], one["subject"], one["objects"]) for one in findings(document, "trigger-unread")]
    check("the user decides about Secrets", withheld == [("attention", "secrets", ["ClusterPolicy secret"])], withheld)
    document = plan_with({"triggerReads": ["apps/deployments", "secrets"]})
    check("as advised", not findings(document, "trigger-unread") + findings(document, "values-replaced"), document)
    document = plan_with({"clientCA": "PEM"})
    check(
        "a client CA needs no read",
        "triggerReads" not in document["values"] and not findings(document, "trigger-unread"),
        document,
    )


def test_warnings_about_requesters(site, directory, put):
    made = "{'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({'name': request.userInfo.username})}"
    noting = {
        "matchConstraints": rules("namespaces"),
        "generate": [{"expression": f"generator.Apply('shop', [{made}])"}],
    }
    put(
        binds_requester("careful", "Namespace"),
        binds_requester("updates", "Namespace", ("CREATE", "UPDATE")),
        binds_requester("synchronized", "Namespace", ("CREATE", "UPDATE"), synchronize=True),
        binds_requester("ignoring", "Namespace", failurePolicy="Ignore"),
        thing("GeneratingPolicy", "noting", version=CEL, spec=noting),
    )
    notes = sorted(
        (one["subject"], re.search("claiming|Ignore", one["message"])[0], one["level"])
        for one in findings(plan(site), "requester")
    )
    check(
        "the plan repeats each warning as a note",
        notes
        == [
            ("ClusterPolicy ignoring", "Ignore", "note"),
            ("ClusterPolicy synchronized", "claiming", "note"),
            ("ClusterPolicy updates", "claiming", "note"),
            ("GeneratingPolicy noting", "Ignore", "note"),
        ],
        notes,
    )


def test_logins_that_policies_name(site, directory, put):
    login = {"providers": ["amazon"], "secrets": ["pull", "denied"]}
    image = {"name": "image", "imageRegistry": {"reference": "example.com/app", "imageRegistryCredentials": login}}
    put(classic("metadata", context=[image]), role_of("admission", [rule("secrets", ["get"], resourceNames=["pull"])]))
    document = plan(site)
    registry = document["values"]["registry"]
    check(
        "the values have the logins", (registry["providers"], registry["secrets"]) == (["amazon"], ["pull"]), registry
    )
    check("the provider is told", [one["subject"] for one in findings(document, "cloud-identity")] == ["amazon"])
    check(
        "and so is the Secret that Kyverno may not read", "sec/denied" in str(findings(document, "permission-missing"))
    )


def role_of(component, granted):
    name = f"{component}-controller"
    return KYVERNO.own(name, rbac("ClusterRole", f"pol-kyverno:{name}:core", rules=granted))


def entries(values, path=()):
    """Returns each switch and list entry of chart values, as its path and its JSON."""
    if isinstance(values, dict):
        return {entry for key, member in values.items() for entry in entries(member, (*path, key))}
    return {(path, json.dumps(one, sort_keys=True)) for one in (values if isinstance(values, list) else [values])}


def additions(site, documents, values):
    """Returns the entries that `create chart-values` adds to the values for these policies."""
    policy_file, values_file = (site.cluster.folder / name for name in ("policies.json", "given.yaml"))
    policy_file.write_text(json.dumps({"apiVersion": "v1", "kind": "List", "items": documents}))
    values_file.write_text(yaml.dump(json.loads(json.dumps(values)), Dumper=yaml.CSafeDumper))
    status, output, errors = site.portcullis("create", "chart-values", policy_file, "--values", values_file)
    assert status == 0, errors
    return entries(yaml.load(output, yaml.CSafeLoader)) - entries(values)


def is_served(site, entry):
    """Returns False for an entry about a resource that this cluster lacks, which neither engine can use."""
    path, value = entry[0], json.loads(entry[1])
    if path[-1] == "rules":
        group, resource = value["apiGroups"][0], value["resources"][0].partition("/")[0]
    elif path[-1] in ("lookUp", "parameters"):
        group, _, resource = value.partition("@")[0].rpartition("/")
    else:
        return True
    kinds = site.cluster.api.kinds.items()
    return any((version.rpartition("/")[0], plural) == (group, resource) for (version, _), (plural, _) in kinds)


def without_shared_entries(needs):
    """Divides the policies into sets in which no two need the same list entry, so that none can hide the lack of another."""
    sets = []
    for policy, needed in needs:
        listed = {entry for entry in needed if entry[1] != "true"}
        chosen = next((one for one in sets if not one["entries"] & listed), None)
        if not chosen:
            sets.append(chosen := {"policies": [], "entries": set()})
        chosen["policies"].append(policy)
        chosen["entries"] |= listed
    return sets


def test_the_library(site, directory, put):
    """Kyverno's controllers get only the rules that the policies need, and its admission controller may read everything."""
    if not LIBRARY.exists():
        return stage.skip(f"there are no policies in {LIBRARY}")
    with_reports = {"controllers": {"reports": {"enabled": True}}}
    needs = []
    for number, policy in enumerate(policies.library(LIBRARY)):
        o = policy.document
        o["metadata"]["name"] = f"{number}-{o['metadata']['name']}"[:60].rstrip("-")
        if "namespace" in o["metadata"] or o["kind"] == "Policy" or o["kind"].startswith("Namespaced"):
            o["metadata"]["namespace"] = "shop"
        if needed := {entry for entry in additions(site, [o], with_reports) if is_served(site, entry)}:
            needs.append((o, needed))
    check("the library has policies that need a setting", len(needs) > 50, len(needs))
    put(role_of("admission", [rule("*", READ, "*")]))
    for one in without_shared_entries(needs):
        for component, names in COMPONENTS.items():
            paths = [("controllers", name, "rules") for name in names]
            site.put(role_of(component, [json.loads(text) for path, text in one["entries"] if path in paths]))
        site.put(*one["policies"])
        document = plan(site)
        for o in one["policies"]:
            site.cluster.remove(o)
        controllers = document["controllers"]
        for names in COMPONENTS.values():
            for name in names[1:]:
                controllers[name]["rules"] = controllers[names[0]].get("rules", [])
        planned = document["values"] | {"controllers": controllers}
        unmet = [entry for entry in additions(site, one["policies"], planned) if is_served(site, entry)]
        titles = ", ".join(o["metadata"]["name"] for o in one["policies"])
        check(
            f"the planned values meet the requirements of {len(one['policies'])} policies", not unmet, (unmet, titles)
        )
    print(f"{len(needs)} policies of the library need a setting")
