#!/usr/bin/env python3
"""Chart values reach the objects that they describe, and mistakes are rejected."""

import json
import pathlib
import random
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from operators import Kubectl, find_helm, run
from stage import check

import yaml

CHART = stage.ROOT / "deploy/chart"
VERSION = yaml.safe_load((CHART / "Chart.yaml").read_text())["appVersion"]
DIGEST = "sha256:" + "ab" * 32
TEXT = {"example.com/note": 'a: "b" # {{ c }}\nd'}
POD, JOB = "Deployment.spec.template.spec", "Job.spec.template.spec"
SERVER = POD + ".containers.0"
NODES = {
    "requiredDuringSchedulingIgnoredDuringExecution": {
        "nodeSelectorTerms": [{"matchExpressions": [{"key": "a", "operator": "Exists"}]}]
    }
}


def copied(name, value, *places):
    return {name: value}, dict.fromkeys(places, value)


# Values, and what they put where.
EFFECTS = [
    *(
        copied(name, value, f"{POD}.{name}", f"{JOB}.{name}")
        for name, value in {
            "imagePullSecrets": [{"name": "registry"}],
            "tolerations": [{"operator": "Exists"}],
            "priorityClassName": "",
        }.items()
    ),
    ({"affinity": {"nodeAffinity": NODES}}, {f"{pod}.affinity.nodeAffinity": NODES for pod in (POD, JOB)}),
    (
        {"nodeSelector": {"pool": "true"}},
        {f"{pod}.nodeSelector": {"pool": "true", "kubernetes.io/os": "linux"} for pod in (POD, JOB)},
    ),
    ({"flowSchema": {"enabled": False}}, {"FlowSchema": None, "PriorityLevelConfiguration": None}),
    *(
        copied(name, value, f"{POD}.{name}")
        for name, value in {
            "hostNetwork": True,
            "topologySpreadConstraints": [{"maxSkew": 2, "topologyKey": "rack", "whenUnsatisfiable": "DoNotSchedule"}],
        }.items()
    ),
    copied("podSecurityContext", {"runAsNonRoot": True}, POD + ".securityContext", JOB + ".securityContext"),
    copied(
        "securityContext", {"runAsUser": 1000000}, SERVER + ".securityContext", JOB + ".containers.0.securityContext"
    ),
    copied("podAnnotations", TEXT, "Deployment.spec.template.metadata.annotations"),
    copied("extraEnv", [{"name": "TZ", "value": "UTC"}], SERVER + ".env"),
    copied("containerPort", 10250, SERVER + ".ports.0.containerPort"),
    ({"image": {"pullPolicy": "Always"}}, {SERVER + ".imagePullPolicy": "Always"}),
    (
        {"resources": {"limits": {"memory": "1Gi"}}},
        {SERVER + ".resources.limits.memory": "1Gi", SERVER + ".resources.requests.cpu": "100m"},
    ),
    (
        {"commonLabels": {"team": "1", "app.kubernetes.io/name": "other"}},
        {
            "Service.metadata.labels": {
                "team": "1",
                "app.kubernetes.io/name": "portcullis",
                "app.kubernetes.io/part-of": "portcullis",
            }
        },
    ),
    (
        {"podLabels": {"tier": "a"}},
        {"Deployment.spec.template.metadata.labels.tier": "a", "Job.spec.template.metadata.labels.tier": "a"},
    ),
    ({"serviceAccount": {"annotations": TEXT}}, {"ServiceAccount.metadata.annotations": TEXT}),
    (
        {"service": {"annotations": TEXT, "ipFamilyPolicy": "PreferDualStack", "ipFamilies": ["IPv4"]}},
        {
            "Service.metadata.annotations": TEXT,
            "Service.spec.ipFamilyPolicy": "PreferDualStack",
            "Service.spec.ipFamilies": ["IPv4"],
        },
    ),
    (
        {"autoscaling": {"enabled": False}, "replicas": 2},
        {"Deployment.spec.replicas": 2, "HorizontalPodAutoscaler": None},
    ),
    ({"podDisruptionBudget": {"enabled": False}}, {"PodDisruptionBudget": None}),
    (
        {
            "networkPolicy": {
                "apiServerPorts": [16443],
                "ingressFrom": [{"podSelector": {}}],
                "extraEgress": [{"ports": [{"port": 3128}]}],
            }
        },
        {
            "NetworkPolicy.spec.ingress.0.from": [{"podSelector": {}}],
            **{f"NetworkPolicy.spec.egress.{i}.ports.0.port": port for i, port in enumerate([16443, 53, 3128])},
        },
    ),
    (
        {"extraVolumes": [{"name": "x", "emptyDir": {}}], "extraVolumeMounts": [{"name": "x", "mountPath": "/x"}]},
        {POD + ".volumes.-1.name": "x", SERVER + ".volumeMounts.-1.mountPath": "/x"},
    ),
    (
        {"serviceMonitor": {"enabled": True, "labels": {"release": "p"}}, "tlsSecret": "mine"},
        {
            "ServiceMonitor.metadata.labels.release": "p",
            "ServiceMonitor.spec.endpoints.0.tlsConfig.ca.secret.name": "mine",
        },
    ),
    (
        {
            "prometheusRule": {
                "enabled": True,
                "disabledAlerts": ["PortcullisDown"],
                "extraRules": [{"alert": "Mine", "expr": "up"}],
            }
        },
        {
            "PrometheusRule.spec.groups.0.rules.0.alert": "PortcullisWebhooksOff",
            "PrometheusRule.spec.groups.0.rules.-1.alert": "Mine",
        },
    ),
]
FLAGS = {
    "--look-up=configmaps": {"lookUp": ["configmaps"]},
    "--cached-look-ups": {"cachedLookUps": True},
    "--image-pull-secrets=a,default/b": {
        "registry": {"pullSecrets": ["a", "default/b"], "cacheTTL": "5m", "allowInsecure": True}
    },
    "--allow-kms=hashivault://ci,awskms:///alias/ci": {"allowKMS": ["hashivault://ci", "awskms:///alias/ci"]},
    "--allow-http=*.svc:8443": {"allowHTTP": ["*.svc:8443"], "allowHTTPInNamespacedPolicies": True},
    "--kyverno-compat": {"kyvernoCompat": True},
    "--predict-kyverno=false": {"kyvernoCompat": True, "predictKyverno": False},
    "--protect-generation-labels=false": {
        "protectGenerationLabels": False,
        "controllers": {"generate": {"enabled": True}},
    },
    "--self-service-exceptions": {"selfServiceExceptions": True},
    "--exception-namespace=*": {"exceptionNamespaces": ["*"]},
    "--exclude-namespaces=a,b": {"excludeNamespaces": ["a", "b"]},
    "--exclude-groups=system:nodes,a: b": {"excludeGroups": ["system:nodes", "a: b"]},
    "--exclude-usernames=!ann": {"excludeUsernames": ["!ann"]},
    "--exclude-roles=a:b": {"excludeRoles": ["a:b"]},
    "--exclude-cluster-roles=c": {"excludeClusterRoles": ["c"]},
    "--resource-filters=[Event,*,*][Node,*,*]": {"resourceFilters": ["[Event,*,*]", "[Node,*,*]"]},
    "--threads=4": {"arguments": ["--threads=4"]},
    "--listen=127.0.0.1:0": {"extraArgs": ["--listen=127.0.0.1:0"]},
}


def template(values, with_job=False):
    connected = ["--dry-run=server", "--set=crds.install=false"] if with_job else []
    return run(
        [helm, "template", "portcullis", CHART, *connected, "-n", "default", "-f", "-"],
        json.dumps(values),
        env=kubectl.environment,
    )


def render(values, with_job=False):
    status, output, errors = template(values, with_job)
    check(f"{values} renders without warnings", status == 0 and not errors, errors)
    return [o for o in yaml.load_all(output, yaml.CSafeLoader) if o]


def at(objects, path):
    found = {o["kind"]: o for o in objects}
    for step in path.split("."):
        found = found[int(step)] if isinstance(found, list) else (found or {}).get(step)
    return found


def merged(parts):
    return {name: value for part in parts for name, value in part.items()}


def combinations():
    """No value disturbs another, and the API server accepts each result."""
    for kind in "ServiceMonitor", "PrometheusRule":
        cluster.must_create(stage.definition("monitoring.coreos.com", kind, kind.lower() + "s", "Namespaced"))
    assert stage.wait_for(
        lambda: len(kubectl("api-resources", "--api-group=monitoring.coreos.com", "--output=name")[1].split()) == 2
    )
    chance = random.Random(17)
    for chosen in [EFFECTS, *(chance.sample(EFFECTS, 7) for _ in range(4))]:
        objects = render(merged(values for values, _ in chosen), with_job=True)
        wrong = {
            path: at(objects, path)
            for path, value in merged(places for _, places in chosen).items()
            if at(objects, path) != value
        }
        check("each value has its effect", not wrong, wrong)
        check(
            "the Service does not select the Job",
            "app.kubernetes.io/name" not in at(objects, "Job.spec.template.metadata.labels"),
        )
        built_in = [o for o in objects if not o["apiVersion"].startswith("monitoring.")]
        status, _, errors = kubectl("apply", "--dry-run=server", "-f", "-", text=yaml.safe_dump_all(built_in))
        check("the API server accepts them", status == 0, errors)
    check("the NetworkPolicy can be disabled", not at(render({"networkPolicy": {"enabled": False}}), "NetworkPolicy"))


def dashboard():
    objects = render({"grafanaDashboard": {"enabled": True, "namespace": "grafana", "annotations": TEXT}})
    [found] = [o for o in objects if o["metadata"]["name"] == "portcullis-dashboard"]
    metadata = found["metadata"]
    check(
        "Grafana's sidecar finds the dashboard",
        (metadata["namespace"], metadata["labels"]["grafana_dashboard"], metadata["annotations"])
        == ("grafana", "1", TEXT),
    )
    check("... unchanged", found["data"] == {"portcullis.json": (CHART / "dashboard.json").read_text()})


def images():
    for given, expected in [
        ("p:1.2", "p:1.2"),
        ("example.com:5000/p", f"example.com:5000/p:{VERSION}"),
        (f"p@{DIGEST}", f"p@{DIGEST}"),
        ({"registry": "example.com", "tag": "1.10"}, "example.com/portcullis:1.10"),
        ({"repository": "p", "digest": DIGEST}, f"p@{DIGEST}"),
    ]:
        objects = render({"image": given}, with_job=True)
        found = {at(objects, pod + ".containers.0.image") for pod in (POD, JOB)}
        check(f"image {given}", found == {expected}, found)


def flags():
    check("the server listens on both IP families", "--listen=:9443" in at(render({}), SERVER + ".args"))
    arguments = at(render(merged(FLAGS.values())), SERVER + ".args")
    check("values become flags", set(FLAGS) <= set(arguments), arguments)
    # Outside a Pod, the first thing to fail after parsing is the search for the API server.
    _, _, errors = run(
        [stage.BINARY, *(text for text in arguments if not text.startswith("--policies"))],
        env={},
        timeout=stage.PATIENCE,
    )
    check("the server accepts these flags", "KUBERNETES_SERVICE_HOST" in errors, errors)


def permissions(objects, account):
    roles = {o["metadata"]["name"]: o.get("rules", []) for o in objects if o["kind"] == "ClusterRole"}
    bound = [
        o["roleRef"]["name"]
        for o in objects
        if o["kind"] == "ClusterRoleBinding" and account in [s["name"] for s in o["subjects"]]
    ]
    return {
        resource
        for name in bound
        for rule in roles.get(name, [])
        for resource in rule["resources"]
        if "delete" in rule["verbs"]
    }


def controllers():
    """Whatever is enabled, each account gets the rules of its own controllers and no others."""
    chance = random.Random(19)
    names = {
        "reports": "reports",
        "events": "events",
        "generate": "generate",
        "mutateExisting": "mutate-existing",
        "cleanup": "cleanup",
        "ttl": "ttl",
        "nativePolicies": "native-policies",
    }
    for enabled, apart in [
        (set(), True),
        (set(names), True),
        *((set(chance.sample(list(names), 3)), i % 2 == 0) for i in range(4)),
    ]:
        settings = {
            name: {
                "enabled": name in enabled,
                "rules": [{"apiGroups": ["test"], "resources": [name], "verbs": ["delete"]}],
            }
            for name in names
        }
        objects = render(
            {"controllers": settings | {"deployment": {"enabled": apart}}, "scan": {"enabled": True}, "userRoles": True}
        )
        expected = {
            "portcullis": enabled & {"reports", "events", "nativePolicies"} if apart else enabled,
            "portcullis-controllers": enabled - {"nativePolicies"} if apart else set(),
            "portcullis-cleanup": enabled & {"cleanup", "ttl"},
            "portcullis-scan": set(),
        }
        found = {account: permissions(objects, account) & set(names) for account in expected}
        check(f"the permissions for {enabled}", found == expected, found)
        named = {
            name
            for flag in at(objects, SERVER + ".args")
            if flag.startswith("--controllers=")
            for name in flag.split("=")[1].split(",")
        }
        check("exactly these controllers run", named == {names[name] for name in enabled}, named)
        if enabled == set(names):
            status, _, errors = kubectl("apply", "--dry-run=server", "-f", "-", text=yaml.safe_dump_all(objects))
            check("the API server accepts them", status == 0, errors)


def mistakes():
    for values, named in [
        ({"replica": 2}, "replica"),
        ({"replicas": 0}, "replicas"),
        ({"image": {"tag": 1.10}}, "tag"),
        ({"lookUp": "pods"}, "lookUp"),
        ({"image": {"repository": "p:1", "tag": "2"}}, "image.tag"),
        ({"resourceFilters": ["Event"]}, "resourceFilters"),
        ({"clientCA": "ca.crt"}, "clientCA"),
        ({"clientName": "front"}, "without clientCA"),
        ({"triggerReads": ["secrets@vault"]}, "triggerReads"),
        ({"prometheusRule": {"enabled": True, "disabledAlerts": ["Down"]}}, "no such alert: Down"),
    ]:
        status, _, errors = template(values)
        check(f"{values} is rejected", status != 0 and named in errors, errors)


helm = find_helm() or stage.leave_out("there is no helm, and no micromamba to install it")
with stage.api_server() as cluster:
    kubectl = Kubectl(cluster)
    kubectl.config.chmod(0o600)
    for part in (combinations, dashboard, images, flags, controllers, mistakes):
        part()
stage.finish()
