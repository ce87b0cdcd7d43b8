#!/usr/bin/env python3
"""One `helm install` with the values of `create chart-values` is enough, and with the default values each policy says what it lacks.

With --library SEED it installs the policies of Kyverno's library in seeded sets instead, and prints how many needed more.
"""

import argparse
import pathlib
import re
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.objects import rules, thing, validating
from framework.whole_cluster.control_plane import RBAC, eventually
from framework.whole_cluster.installation import isolate, whole_cluster
from framework.whole_cluster.policies import (
    ONE_REPLICA,
    conditions,
    create,
    path,
    refused_requests,
    unmet,
    wait_until_ready,
)
from stage import check

import yaml
from install import library_requirements, policy_changes

FILE = stage.ROOT / "tests/data/requirements/policies.yaml"
POLICIES = {one["metadata"]["name"]: one for one in yaml.safe_load_all(FILE.read_text())}
LACKS = {
    "generate": ("generate", "networkpolicies"),
    "cel-generate": ("generate", "resourcequotas"),
    "clone": ("generate", "secrets"),
    "cel-clone": ("generate", "podtemplates"),
    "mutate": ("mutateExisting", "csidrivers", "storageclasses"),
    "cel-mutate": ("mutateExisting", "runtimeclasses"),
    "cleanup": ("cleanup", "limitranges"),
    "cel-cleanup": ("cleanup", "poddisruptionbudgets"),
    "lookup": ("lookUp", "configmaps"),
    "cel-lookup": ("lookUp", "networking.k8s.io/ingressclasses"),
    "ttl": ("ttl", "serviceaccounts"),
}
WITH_STATUS = [name for name in POLICIES if "cleanup" not in name]
TTL = {"cleanup.kyverno.io/ttl": "1h"}
WORKER = thing("PodTemplate", "worker", "default", template={"spec": {"containers": [{"name": "c", "image": "a:1"}]}})
TARGETS = [
    thing("StorageClass", "fast", version="storage.k8s.io/v1", provisioner="example.com/disks"),
    thing("RuntimeClass", "sandbox", version="node.k8s.io/v1", handler="sandbox"),
]
STALE = [thing("LimitRange", "stale", "default"), thing("PodDisruptionBudget", "stale", "default", "policy/v1")]
SOURCES = [
    WORKER,
    thing("Secret", "login", "default", stringData={"user": "a"}),
    thing("ConfigMap", "teams", "default", data={"team": "known"}),
    thing("IngressClass", "known", version="networking.k8s.io/v1", spec={"controller": "example.com/proxy"}),
]


def advice(text):
    """What a message asks for: the chart value, and the resources in it."""
    found = re.search(r"add this to the chart's values: (\{.*\})", text)
    values = yaml.safe_load(found[1].replace('\\"', '"')) if found else {}
    out = ("lookUp", *values["lookUp"]) if "lookUp" in values else ()
    for name, controller in values.get("controllers", {}).items():
        out += (name, *(rule["resources"][0] for rule in controller["rules"]))
    return out


def advice_for(cluster, o):
    return advice("\n".join(create(cluster, o, dry=True).warnings))


def install(cluster, *options):
    cluster.install(*ONE_REPLICA, *options)
    broken = thing("ClusterPolicy", "broken", version="kyverno.io/v1", spec={"rules": [{"name": "r", "match": {}}]})
    cluster.require("the check of policies", lambda: "admission webhook" in create(cluster, broken, dry=True).message)


def with_default_values(cluster):
    install(cluster)
    check(
        "Helm's notes say how to get reports",
        "controllers.reports.enabled" in cluster.helm("get", "notes", "portcullis"),
    )
    for name, policy in POLICIES.items():
        answer = create(cluster, policy)
        check(
            f"the warning of {name} names its values",
            answer.allowed and advice("\n".join(answer.warnings)) == LACKS[name],
            (answer, answer.warnings),
        )
    for name in WITH_STATUS:
        wait_until_ready(cluster, POLICIES[name])
        message = unmet(cluster, POLICIES[name])
        # That policy does set its label.
        check(f"the condition of {name} names them", advice(message) == (() if name == "ttl" else LACKS[name]), message)
    ready = conditions(cluster, POLICIES["generate"])[0]
    check(
        "Ready is as always",
        [ready[key] for key in ("type", "status", "reason", "message")] == ["Ready", "True", "Succeeded", "Ready"],
        ready,
    )
    listed = manual_command(cluster)
    check(
        "the manual's command lists them", {line.split(":")[0] for line in listed} == set(WITH_STATUS) - {"ttl"}, listed
    )
    check(
        "a TTL label gets a warning",
        advice_for(cluster, thing("ServiceAccount", "a", "default", labels=TTL)) == ("ttl", "serviceaccounts"),
    )
    check_global_entry(cluster)
    for policy in POLICIES.values():
        cluster.call("DELETE", path(cluster, policy))
    cluster.helm("uninstall", "portcullis")
    cluster.require("the end of the replicas", lambda: not cluster.replicas())


def check_global_entry(cluster):
    reader = validating("reader", "globalContext.Get('nodes', '') != null", match=rules("services"))
    entry = thing(
        "GlobalContextEntry",
        "nodes",
        version="kyverno.io/v2",
        spec={"kubernetesResource": {"version": "v1", "resource": "nodes"}},
    )
    check("a missing entry gets a warning", "GlobalContextEntry nodes" in str(create(cluster, reader).warnings))
    assert create(cluster, entry).allowed
    check(
        "a policy lacks what its entry lacks",
        eventually(lambda: advice(unmet(cluster, reader)) == ("lookUp", "nodes"), cluster.patience),
    )
    for o in (reader, entry):
        cluster.call("DELETE", path(cluster, o))


def manual_command(cluster):
    blocks = re.findall(r"```sh\n(.*?)```", (stage.ROOT / "docs/deploy.md").read_text(), re.DOTALL)
    return cluster.run("sh", "-c", next(block for block in blocks if "RequirementsMet" in block)).splitlines()


def with_printed_values(cluster):
    values = cluster.work / "chart-values.yaml"
    subprocess.run([stage.BINARY, "create", "chart-values", FILE, "-o", values], check=True)
    for o in SOURCES + TARGETS + STALE:
        assert create(cluster, o).allowed, o
    # With an account of their own, the controllers cannot borrow the webhook's permissions.
    install(
        cluster,
        "--values",
        values,
        "--set=controllers.deployment.enabled=true",
        "--set=controllers.deletionGracePeriod=3s",
    )
    start = cluster.audit_log.stat().st_size
    for name, policy in POLICIES.items():
        answer = create(cluster, policy)
        check(
            f"{name} lacks nothing",
            answer.allowed and "add this" not in str(answer.warnings),
            (answer, answer.warnings),
        )
    for name in WITH_STATUS:
        wait_until_ready(cluster, POLICIES[name])
    check("no policy has the condition", not manual_command(cluster), manual_command(cluster))
    check_effects(cluster)
    refused = refused_requests(cluster, start)
    check("RBAC has refused nothing", not refused, refused)
    check(
        "a TTL label that works gets no warning",
        not advice_for(cluster, thing("ServiceAccount", "a", "default", labels=TTL)),
    )
    check(
        "one on another kind does",
        advice_for(cluster, thing("ConfigMap", "a", "default", labels=TTL)) == ("ttl", "configmaps"),
    )


def check_effects(cluster):
    def stored(o):
        return cluster.call("GET", path(cluster, o))

    def soon(what, condition):
        check(what, eventually(condition, cluster.patience))

    def labels(o):
        return stored(o).get("metadata", {}).get("labels", {})

    temporary = thing("ServiceAccount", "temporary", "default")
    assert create(cluster, thing("Namespace", "shop")).allowed and create(cluster, temporary).allowed
    closed, clone = (
        thing("NetworkPolicy", "closed", "shop", "networking.k8s.io/v1"),
        thing("PodTemplate", "worker", "shop"),
    )
    for o in (closed, clone, thing("ResourceQuota", "quota", "shop"), thing("Secret", "login", "shop")):
        soon(f"the {o['kind']} is generated", lambda o=o: stored(o))
    for o in TARGETS:
        soon(f"the {o['kind']} is mutated", lambda o=o: "marked" in labels(o))
    cluster.call("DELETE", path(cluster, closed))
    soon("a deleted object is restored", lambda: stored(closed))
    cluster.call("PATCH", path(cluster, WORKER), {"metadata": {"labels": {"version": "2"}}})
    soon("a clone follows its source", lambda: "version" in labels(clone))
    for family in ("classic", "cel"):
        good, bad = (
            create(cluster, thing("ServiceAccount", f"{family}-{name}", "default"), dry=True)
            for name in ("known", "other")
        )
        check(f"a {family} lookup decides", good.allowed and "the name is not known" in bad.message, (good, bad))
    warnings = create(cluster, thing("ServiceAccount", "classic-other", "default"), dry=True).warnings
    check("the client learns the field", warnings == ["policy lookup/known-team failed at metadata.name"], warnings)
    for o in [temporary, *STALE]:
        soon(f"the {o['kind']} is deleted", lambda o=o: not stored(o))


def check_failing_reviews(cluster, policy):
    """`policy` lacks a permission. Meanwhile, the server loses its right to ask about that."""
    role, before = f"{RBAC}/clusterroles/portcullis", conditions(cluster, policy)
    granted = cluster.call("GET", role)["rules"]
    others = [one for one in granted if one.get("resources") != ["subjectaccessreviews"]]
    cluster.call("PATCH", role, {"rules": others})
    probe = policy | {"metadata": {"name": "probe"}}
    cluster.require(
        "access reviews that fail",
        lambda: "cannot check the permissions" in str(create(cluster, probe, dry=True).warnings),
    )
    edited = cluster.call("PATCH", path(cluster, policy), {"spec": {"webhookTimeoutSeconds": 11}})
    generation = edited["metadata"]["generation"]
    assert generation > before[0]["observedGeneration"]
    cluster.require(
        "the readiness of the edited policy", lambda: conditions(cluster, policy)[0]["observedGeneration"] == generation
    )
    after = conditions(cluster, policy)
    check(
        "the condition stays while access reviews fail",
        next(one for one in before if one["type"] == "RequirementsMet") in after,
        after,
    )
    cluster.call("PATCH", role, {"rules": granted})


def with_lost_permissions(cluster):
    role, policy = f"{RBAC}/clusterroles/portcullis-generate", POLICIES["generate"]
    granted = cluster.call("GET", role)["rules"]
    cluster.call("PATCH", role, {"rules": [rule for rule in granted if rule["resources"] != ["networkpolicies"]]})
    check(
        "the condition follows a lost permission",
        eventually(lambda: advice(unmet(cluster, policy)) == LACKS["generate"], cluster.patience),
    )
    reads = POLICIES["lookup"]["spec"]["rules"][0] | {
        "context": [{"name": "teams", "apiCall": {"urlPath": "/api/v1/nodes"}}]
    }
    both = policy | {"metadata": {"name": "both"}, "spec": {"rules": [*policy["spec"]["rules"], reads]}}
    answer = create(cluster, both, dry=True)
    check(
        "a refusal names all that is missing", advice(answer.message) == ("lookUp", "nodes", *LACKS["generate"]), answer
    )
    check_failing_reviews(cluster, policy)
    cluster.call("PATCH", role, {"rules": granted})
    cluster.run("kubectl", "-n", "portcullis", "annotate", "lease", "portcullis", "portcullis/controllers=off")
    check(
        "it ends when the permission is back, also in a pause",
        eventually(lambda: not unmet(cluster, policy), cluster.patience),
    )


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--library", type=int, metavar="SEED")
options = parser.parse_args()
isolate()
with whole_cluster(node_count=1, audit=True) as whole:
    if options.library is None:
        with_default_values(whole)
        with_printed_values(whole)
        with_lost_permissions(whole)
        policy_changes.play(whole, POLICIES)
    else:
        install(whole)
        library_requirements.play(whole, options.library)
    check("nothing has crashed", not whole.crashes(), whole.crashes())
stage.finish()
