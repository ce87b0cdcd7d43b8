#!/usr/bin/env python3
"""`helm install` on a cluster without CRDs gives a working system. No way of installing replaces a CRD, and none deletes one."""

import json
import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from operators import ChartReplica, Kubectl, find_helm, run
from stage import check

import yaml
from install import alerts

RELEASE = ["portcullis", stage.ROOT / "deploy/chart", "--namespace", "portcullis"]
FOREIGN = stage.definition("kyverno.io", "Policy", "policies", "Namespaced")
CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
CLASSIC = yaml.safe_load("""
apiVersion: kyverno.io/v2beta1
kind: ClusterPolicy
metadata: {name: classic}
spec:
  rules:
  - name: team
    match: {any: [{resources: {kinds: [ConfigMap]}}]}
    validate: {failureAction: Enforce, message: name a team, pattern: {data: {team: "?*"}}}
""")
CEL = yaml.safe_load("""
apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {name: cel}
spec:
  matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [configmaps]}]}
  validations: [{expression: "has(object.data.owner)", message: name an owner}]
""")
NETWORK_PLUGIN = yaml.safe_load("""
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: plugin, namespace: default}
spec:
  selector: {matchLabels: {app: plugin}}
  template:
    metadata: {labels: {app: plugin}}
    spec: {hostNetwork: true, priorityClassName: system-node-critical, containers: [{name: agent, image: agent}]}
""")


def succeeds(*command, text=""):
    status, output, errors = run(command, text, env=kubectl.environment)
    check(" ".join(map(str, command)), status == 0, errors)
    return output


def stored():
    """What changes when a CRD is edited or recreated."""
    return {
        o["metadata"]["name"]: [
            o["metadata"].get(field) for field in ("uid", "generation", "annotations", "deletionTimestamp")
        ]
        for o in cluster.api.req("GET", CRDS)[2]["items"]
    }


def rendered(*options):
    objects = yaml.load_all(succeeds(helm, "template", *RELEASE, "--include-crds", *options), yaml.CSafeLoader)
    return {o["metadata"]["name"]: o for o in objects if o and o["kind"] == "CustomResourceDefinition"}


def without_a_cluster():
    check("helm template cannot know which CRDs exist, so it renders none", not rendered())
    argo = [
        "--api-versions=apiextensions.k8s.io/v1/CustomResourceDefinition,kyverno.io/v1/Policy,policies.kyverno.io/v9/PolicyException"
    ]
    missing = {
        name: o
        for name, o in ours.items()
        if name not in ("policies.kyverno.io", "policyexceptions.policies.kyverno.io")
    }
    check("Argo CD gets the missing CRDs, and not as hooks", rendered(*argo) == missing)
    check("crds.install=false renders none", not rendered(*argo, "--set=crds.install=false"))


def working_system():
    cluster.api.discover()
    misspelt = CLASSIC | {"spec": {"rules": [CLASSIC["spec"]["rules"][0] | {"exlude": {"any": []}}]}}
    answer = cluster.create(misspelt)
    check("the CRD prunes nothing", answer.allowed and "exlude" in answer.document["spec"]["rules"][0], answer)
    answer = cluster.create(CLASSIC | {"spec": CLASSIC["spec"] | {"background": "no"}})
    check("the CRD checks types", "spec.background" in answer.message, answer)

    succeeds("kubectl", "delete", "lease/portcullis", "-n", "portcullis")  # Argo CD leaves it out
    replica = ChartReplica(cluster, kubectl)
    check(
        "the webhook denies unknown fields",
        stage.wait_for(lambda: 'did you mean "exclude"' in cluster.create(misspelt).message),
        replica.log(),
    )
    succeeds("kubectl", "apply", "-f", "-", text=yaml.safe_dump_all([CLASSIC, CEL]))
    succeeds("kubectl", "wait", "cpol/classic", "--for=condition=Ready")
    succeeds("kubectl", "wait", "vpol/cel", "--for=jsonpath={.status.conditionStatus.ready}=true")
    for data, message in (({"owner": "a"}, "name a team"), ({"team": "a"}, "name an owner")):
        answer = cluster.create(stage.config_map("c", **data))
        check("a ready policy is enforced", message in answer.message, answer)
    row = succeeds("kubectl", "get", "cpol", "--no-headers").split()
    check("kubectl get shows readiness", row[:4] == ["classic", "true", "true", "True"], row)
    answer = cluster.patch(CLASSIC, {"spec": {"background": False}})
    check(
        "defaults of v1 do not block an update through v2beta1",
        answer.allowed and "unknown" not in str(answer.warnings),
        answer,
    )
    alerts.check_rules(replica)
    succeeds("portcullis", "webhooks", "remove", "--kubeconfig", kubectl.config)
    replica.kill()


def beside_an_aggregated_api():
    """Such as Kyverno's reports-server. This one is down, so that discovery does not name its kinds."""
    cluster.must_create(
        {
            "apiVersion": "apiregistration.k8s.io/v1",
            "kind": "APIService",
            "metadata": {"name": "v1alpha2.wgpolicyk8s.io"},
            "spec": {
                "group": "wgpolicyk8s.io",
                "version": "v1alpha2",
                "groupPriorityMinimum": 100,
                "versionPriority": 100,
                "insecureSkipTLSVerify": True,
                "service": {"namespace": "default", "name": "missing"},
            },
        }
    )
    before = stored()
    succeeds(helm, "install", *RELEASE, "--set=controllers.reports.enabled=true")
    groups = {name.partition(".")[2] for name in stored().keys() - before.keys()}
    check("the chart adds no CRD for its group", groups == {"openreports.io"}, groups)


helm = find_helm() or stage.leave_out("there is no helm, and no micromamba to install it")
with stage.api_server() as cluster:
    kubectl = Kubectl(cluster)
    ours = {o["metadata"]["name"]: o for o in json.loads(succeeds("portcullis", "crds", "-o", "json"))["items"]}
    without_a_cluster()
    cluster.define(FOREIGN)
    before = stored()
    succeeds(helm, "install", *RELEASE, "--create-namespace", "--set=controllers.events.enabled=true")
    installed = stored()
    check(
        "Helm adds the missing CRDs and changes no other",
        installed.keys() == ours.keys() and installed | before == installed,
        installed,
    )
    working_system()
    cluster.must_create(NETWORK_PLUGIN)
    warning = "DaemonSet default/plugin"
    check(
        "Helm warns of a network plug-in that policies can block",
        warning in succeeds(helm, "upgrade", *RELEASE, "--set=replicas=4", "--server-side=false"),
    )
    check(
        "... unless it is excluded",
        warning not in succeeds(helm, "upgrade", *RELEASE, "--set=excludeNamespaces={default}", "--dry-run=server"),
    )
    succeeds(helm, "rollback", "portcullis", "1", "--namespace", "portcullis", "--server-side=false")
    succeeds(helm, "uninstall", "portcullis", "--namespace", "portcullis", "--no-hooks")
    check("upgrade, rollback and uninstall leave the CRDs alone", stored() == installed)
    succeeds("kubectl", "get", "cpol/classic", "vpol/cel")

    succeeds("kubectl", "delete", "crd/deletingpolicies.policies.kyverno.io")
    before = stored()
    kubectl("create", "-k", stage.ROOT / "deploy/crds")
    after = stored()
    check(
        "kustomize adds the missing CRD and changes no other",
        after.keys() == ours.keys() and after | before == after,
        after,
    )
    beside_an_aggregated_api()
stage.finish()
