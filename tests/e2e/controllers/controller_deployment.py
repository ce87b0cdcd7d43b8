#!/usr/bin/env python3
"""`scan` compares with what Kyverno has left. The controllers' own Deployment adopts it, and it and the scan Job have the RBAC that they need."""

import json
import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.installation import eventually
from framework.objects import RBAC, classic, thing
from operators import Account, ChartReplica, Kubectl, find_helm, run
from stage import check, config_map

from controllers.cases.common import settle

MANAGED = {"app.kubernetes.io/managed-by": "kyverno"}
CONTROLLERS = ("reports", "events", "generate", "mutateExisting", "cleanup", "ttl", "nativePolicies", "deployment")
LEASES = {
    "apiGroups": ["coordination.k8s.io"],
    "resources": ["leases"],
    "verbs": ["list"],
}  # the test cluster's own policies match them
VALUES = {
    "kyvernoCompat": True,
    "controllers": {name: {"enabled": True} for name in CONTROLLERS},
    "scan": {"enabled": True, "shards": 3, "rules": [LEASES]},
}
VALIDATE = classic(
    "team",
    {"pattern": {"metadata": {"labels": {"team": "?*"}}}},
    match={"kinds": ["ServiceAccount"], "namespaces": ["shop"]},
    spec={"background": True},
)
GENERATE = thing(
    "ClusterPolicy",
    "settings",
    version="kyverno.io/v1",
    spec={
        "rules": [
            {
                "name": "r",
                "match": {"any": [{"resources": {"kinds": ["Namespace"], "names": ["shop*"]}}]},
                "generate": {
                    "apiVersion": "v1",
                    "kind": "ConfigMap",
                    "name": "settings",
                    "namespace": "{{request.object.metadata.name}}",
                    "synchronize": True,
                    "data": {"data": {"level": "1"}},
                },
            }
        ]
    },
)
DOWNSTREAM, OFFENDER = config_map("settings", "shop"), thing("ServiceAccount", "old", "shop")


def get(o):
    return cluster.api.req("GET", cluster.api.obj_path(o))[2]


def create(o):
    assert eventually(lambda: cluster.create(o, dry=False).allowed), cluster.create(o)
    return get(o)


def kyverno_installation():
    """Returns the object that Kyverno has generated, and the report that it has written."""
    kubectl(
        "create",
        "--validate=false",
        *(f"--filename={path}" for path in stage.ROOT.glob("deploy/chart/*-crds/crds.yaml")),
    )
    kubectl.wait_for_crds()
    cluster.api.discover()
    # No controller manager aggregates ClusterRoles here.
    view, part = (thing("ClusterRole", name, version=RBAC + "/v1") for name in ("view", "system:aggregate-to-view"))
    cluster.patch(view, {"rules": get(part)["rules"]})
    for policy in (VALIDATE, GENERATE):
        create(policy)
    links = {
        "policy-name": "settings",
        "policy-namespace": "",
        "rule-name": "r",
        "trigger-group": "",
        "trigger-version": "v1",
        "trigger-kind": "Namespace",
        "trigger-namespace": "",
        "trigger-uid": create(thing("Namespace", "shop"))["metadata"]["uid"],
    }
    generated = config_map(
        "settings", "shop", MANAGED | {f"generate.kyverno.io/{name}": value for name, value in links.items()}, level="1"
    )
    owner = {"apiVersion": "v1", "kind": "ServiceAccount", "name": "old", "uid": create(OFFENDER)["metadata"]["uid"]}
    result = {
        "policy": "team",
        "rule": "r",
        "result": "fail",
        "source": "kyverno",
        "scored": True,
        "properties": {"process": "background scan"},
        "message": "validation error: team says no. rule r failed at path /metadata/labels/",
        "timestamp": {"seconds": 1, "nanos": 0},
    }
    report = thing(
        "PolicyReport",
        owner["uid"],
        "shop",
        "wgpolicyk8s.io/v1alpha2",
        MANAGED,
        scope=owner | {"namespace": "shop"},
        results=[result],
        summary={"pass": 0, "fail": 1, "warn": 0, "error": 0, "skip": 0},
    )
    report["metadata"]["ownerReferences"] = [owner]
    return create(generated), create(report)


def scan(flag, expected=0, compat=("--kyverno-compat",)):
    status, output, errors = run([stage.BINARY, "scan", flag, *compat], env=kubectl.environment)
    check(f"scan {flag} exits with {expected}", status == expected, output + errors)
    return output


def is_enforced():
    return "team says no" in cluster.create(thing("ServiceAccount", "new", "shop")).message


def compare():
    scan("--compare-reports")
    scan("--plan")
    cluster.patch(DOWNSTREAM, {"data": {"level": "drifted"}})
    for compat in (), ("--kyverno-compat",):
        check("the plan holds what has drifted", "hold ConfigMap shop/settings" in scan("--plan", compat=compat))
    cluster.patch(DOWNSTREAM, {"data": {"level": "1"}})
    cluster.patch(report, {"results": [report["results"][0] | {"result": "pass"}]})
    check("the comparison shows a different result", "shop/old" in scan("--compare-reports", 1))


def install():
    done = run(
        [
            helm,
            "install",
            "portcullis",
            stage.ROOT / "deploy/chart",
            "-n",
            "portcullis",
            "--create-namespace",
            "--values=-",
        ],
        json.dumps(VALUES),
        env=kubectl.environment,
    )
    check("the chart installs", done[0] == 0, done)


def scan_job():
    job = json.loads(
        kubectl("-n", "portcullis", "create", "job", "--from=cronjob/portcullis-scan", "scan-1", "-o", "json")[1]
    )["spec"]
    pod = job["template"]["spec"]
    environment = {"KUBECONFIG": str(Account(cluster, kubectl, pod["serviceAccountName"]).config)}
    shards = [
        run(
            [stage.BINARY, *(text.replace("$(JOB_COMPLETION_INDEX)", str(i)) for text in pod["containers"][0]["args"])],
            env=environment,
        )
        for i in range(job["completions"])
    ]
    check(
        "exactly one shard finds the violation",
        job["completionMode"] == "Indexed" and sorted(s[0] for s in shards) == [0, 0, 1],
        shards,
    )


def take_over():
    running = {name: ChartReplica(cluster, kubectl, name) for name in ("portcullis-controllers", "portcullis")}
    worker = running["portcullis-controllers"]
    check("Portcullis enforces", eventually(is_enforced))
    check("the report is corrected", eventually(lambda: get(report)["results"][0]["result"] == "fail"), worker.log())
    settle(worker)  # an object that differs at the takeover is held
    cluster.patch(DOWNSTREAM, {"data": {"level": "drifted"}})
    check(
        "Kyverno's object is synchronized",
        eventually(lambda: get(DOWNSTREAM).get("data") == {"level": "1"}),
        worker.log(),
    )
    cluster.namespace("shop-2")
    check("a new trigger generates", eventually(lambda: "data" in get(config_map("settings", "shop-2"))), worker.log())
    another = GENERATE | {"metadata": {"name": "another"}}
    check("permissions are checked for the worker", cluster.create(another).allowed, cluster.create(another))
    answer = cluster.create(json.loads(json.dumps(another).replace("ConfigMap", "Secret")))
    check("which may not create Secrets", "portcullis-controllers requires permissions" in answer.message, answer)
    forbidden = [line for replica in running.values() for line in replica.log().splitlines() if "forbidden" in line]
    check("the chart grants all that both Deployments use", not forbidden, forbidden)
    for before in (generated, report):
        after = get(before)["metadata"]
        check(
            f"the {before['kind']} is still Kyverno's object",
            after.get("uid") == before["metadata"]["uid"]
            and before["metadata"]["labels"].items() <= after["labels"].items(),
            after,
        )


helm = find_helm() or stage.leave_out("there is no helm, and no micromamba to install it")
with stage.api_server() as cluster:
    kubectl = Kubectl(cluster)
    generated, report = kyverno_installation()
    for step in (compare, install, scan_job, take_over):
        step()
stage.finish()
