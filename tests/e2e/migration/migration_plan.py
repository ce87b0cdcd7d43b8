#!/usr/bin/env python3
"""`migrate plan` derives complete values from an installation, lists each difference and no noise, and only reads."""

import functools
import json
import pathlib
import sys
import time

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.objects import CEL, RBAC, classic, deny, mutating, rules, thing, validating
from framework.plans.kyverno import READ, WRITE, Kyverno, Site, binding, rbac, rule
from operators import find_helm, run
from stage import check, config_map

import yaml
from migration import planned_values, surroundings

KYVERNO = Kyverno()
LATER = {"seconds": int(time.time()) + 3600, "nanos": 0}


def put(*objects):
    added.extend(objects)
    return site.put(*objects)


def plan(expected, *words):
    status, document = site.migrate("plan", "-o", directory, "--image", "portcullis", *words)
    check(f"the plan exits with {expected}", status == expected, json.dumps(document["findings"], indent=1))
    return document


def found(document, code):
    """The objects by subject."""
    return {one["subject"]: one["objects"] for one in document["findings"] if one["code"] == code}


def rendered(*files):
    """The chart accepts the values, and the server accepts the flags that they give."""
    status, output, errors = run(
        [
            helm,
            "template",
            "portcullis",
            stage.ROOT / "deploy/chart",
            *(f"--values={directory / name}" for name in files),
        ]
    )
    check("the chart accepts the values", status == 0, errors)
    pod = next(o for o in yaml.safe_load_all(output) if o and o["kind"] == "Deployment")["spec"]["template"]["spec"]
    words = pod["containers"][0]["args"]
    errors = run([stage.BINARY, *words], env={})[2]
    check("the server gets as far as reading its files", "/policies: it does not exist" in errors, errors)
    return words


def generating(name, generate, names=("shop",), kind="Namespace", **more):
    match = {"any": [{"resources": {"kinds": [kind], "names": list(names)}}]}
    return thing(
        "ClusterPolicy",
        name,
        version="kyverno.io/v1",
        spec={"rules": [{"name": "r", "match": match, "generate": generate} | more]},
    )


def generated(policy, namespace, **data):
    links = {
        "policy-name": policy,
        "policy-namespace": "",
        "rule-name": "r",
        "trigger-group": "",
        "trigger-version": "v1",
        "trigger-kind": "Namespace",
        "trigger-namespace": "",
        "trigger-uid": site.get(thing("Namespace", namespace))["metadata"]["uid"],
    }
    return config_map(
        policy,
        namespace,
        {"app.kubernetes.io/managed-by": "kyverno"}
        | {f"generate.kyverno.io/{key}": value for key, value in links.items()},
        **data,
    )


def looking_up(name, path, **options):
    return classic(name, context=[{"name": "found", "apiCall": {"urlPath": path}}], **options)


def report(o, *results):
    stored = put(o)["metadata"]
    scope = {"apiVersion": o["apiVersion"], "kind": o["kind"]} | {
        key: stored[key] for key in ("name", "namespace", "uid")
    }
    put(
        thing(
            "PolicyReport",
            stored["uid"],
            stored["namespace"],
            "wgpolicyk8s.io/v1alpha2",
            scope=scope,
            results=[{"source": "KyvernoValidatingPolicy", "timestamp": LATER} | result for result in results],
        )
    )


def with_own_values(values):
    """The plan, while my-values.yaml has these."""
    (directory / "my-values.yaml").write_text(json.dumps(values))
    document = site.migrate("plan", "-o", directory, "--image", "portcullis")[1]
    document["flags"] = rendered("values.yaml", "my-values.yaml")
    (directory / "my-values.yaml").unlink()
    return document


def test_plain_installation():
    document = plan(0)
    check(
        "the installation is found",
        document["kyverno"] == {"namespace": "sec", "release": "pol", "version": "1.19.0", "configMap": "pol-kyverno"},
        document,
    )
    words = rendered("values.yaml", "controllers.yaml")
    check("its settings apply", {"--kyverno-config=sec/pol-kyverno", "--exception-namespace=sec"} <= set(words), words)
    check(
        "Kyverno's bookkeeping is not granted",
        document["controllers"]["generate"]["rules"] == [rule("configmaps", READ + WRITE)],
        document,
    )
    check("the text says what to do", "Pass -o DIR" in site.portcullis("migrate", "plan")[1])
    other = cluster.folder / "other"
    other.mkdir()
    (other / "values.yaml").write_text("mine")
    check(
        "a user's file is not overwritten",
        site.portcullis("migrate", "plan", "-o", other)[0] == 2 and (other / "values.yaml").read_text() == "mine",
    )


def test_memory():
    put(classic("reported", spec={"background": True}))
    document = site.migrate("plan", "--image", "portcullis")[1]
    [message] = (one["message"] for one in document["findings"] if one["code"] == "memory")
    namespaces, maps = (
        len(cluster.api.req("GET", f"/api/v1/{resource}")[2]["items"]) for resource in ("namespaces", "configmaps")
    )
    native = site.kubectl("get", "validatingadmissionpolicies,validatingadmissionpolicybindings", "-o", "name")[
        1
    ].split()
    check(
        "the objects are counted",
        f"(namespaces: {namespaces}," in message
        and f"exceptions: {1 + len(native)}, objects to report on: {maps})" in message,
        message,
    )
    check(
        "a small cluster keeps the chart's limit",
        "512Mi is enough" in message and "resources" not in document["values"],
        document["values"],
    )


def test_flags():
    put(
        KYVERNO.deployment(
            "admission",
            "--forceFailurePolicyIgnore",
            "-protectManagedResources=true",
            "--imagePullSecrets=pull",
            "--omitEvents=PolicyApplied",
            "--registryCredentialHelpers=default,github",
            "--generateValidatingAdmissionPolicy=false",
            version="v1.13.2",
        ),
        KYVERNO.deployment(
            "reports", "--openreportsEnabled=true", "--allowedResults=fail,warn", "--backgroundScanInterval=2h"
        ),
        KYVERNO.deployment("cleanup", replicas=0),
        config_map("pol-kyverno", "sec"),
    )
    cluster.patch(KYVERNO.deployment("admission"), {"metadata": {"labels": {"helm.toolkit.fluxcd.io/name": "kyverno"}}})
    document = plan(1)
    codes = {one["code"] for one in document["findings"] if one["level"] == "attention"}
    check("an old Kyverno must not skip 1.19", "upgrade to 1.19, and no further" in json.dumps(document))
    check(
        "each setting is told",
        codes == {"untested-version", "setting", "synchronized", "namespace-excluded", "namespace-enforced"},
        codes,
    )
    off = {name for name, one in document["controllers"].items() if isinstance(one, dict) and not one["enabled"]}
    check("what Kyverno does not run stays off", off == {"cleanup", "ttl", "nativePolicies"}, off)
    check("and so do exceptions", document["values"]["exceptionNamespaces"] == [])
    wanted = {
        "--ignore-failures",
        "--open-reports",
        "--report-results=fail,warn",
        "--resync-interval=2h",
        "--image-pull-secrets=pull",
        "--secret-namespace=sec",
        "--registry-providers=github",
        "--omit-events=PolicyApplied",
    }
    check("flags are carried over", wanted <= set(rendered("values.yaml")), document["values"])
    errors = run([directory / "cut-over.sh"], env=site.kubectl.environment)[2]
    check("the cut-over waits for Flux to be suspended", "Flux would start Kyverno again" in errors, errors)
    document = with_own_values({"excludeNamespaces": ["sec"]})
    check(
        "Kyverno's namespace is excluded as advised",
        not found(document, "namespace-enforced") and "--exclude-namespaces=sec" in document["flags"],
        document,
    )


def test_settings_that_are_not_carried_over():
    admission = KYVERNO.deployment(
        "admission",
        "--webhookTimeout=30",
        "--imageVerifyCacheEnabled=false",
        "--webhookServerPort=10250",
        "--enableTuf",
        "--tufMirror=https://tuf.example.com",
    )
    admission["metadata"]["annotations"]["configmanagement.gke.io/managed"] = "enabled"
    pod = admission["spec"]["template"]["spec"]
    pod["affinity"] = {
        "nodeAffinity": {
            "requiredDuringSchedulingIgnoredDuringExecution": {
                "nodeSelectorTerms": [{"matchExpressions": [{"key": "pool", "operator": "Exists"}]}]
            }
        }
    }
    pod["containers"][1]["env"].append({"name": "SIGSTORE_REKOR_PUBLIC_KEY", "value": "/keys/rekor"})
    config = KYVERNO.config_map()
    config["data"]["webhooks"] = "[{}]"
    image = {"name": "image", "imageRegistry": {"reference": "1.dkr.ecr.eu-west-1.amazonaws.com/app"}}
    put(
        admission,
        config,
        KYVERNO.deployment("cleanup", "--protectManagedResources=true"),
        classic("metadata", context=[image]),
        KYVERNO.own(
            "cleanup-controller",
            rbac("ClusterRole", "pol-kyverno:cleanup-controller:additional", rules=[rule("pods", ["list", "delete"])]),
        ),
    )
    document = plan(1)
    check(
        "each is told",
        found(document, "setting")
        == {
            "--webhookTimeout": [],
            "--protectManagedResources": [],
            "SIGSTORE_REKOR_PUBLIC_KEY": [],
            "webhooks": ["[{}]"],
        },
        document["findings"],
    )
    check(
        "and so are the node's login and another synchronizer",
        found(document, "cloud-identity") and found(document, "synchronized"),
        document["findings"],
    )
    check(
        "the others are carried over",
        {"--listen=:10250", "--image-cache-ttl=0s"} <= set(rendered("values.yaml", "controllers.yaml")),
        document["values"],
    )
    check(
        "with the placement and the reach",
        [document["values"][key] for key in ("affinity", "networkPolicy")] == [pod["affinity"], {"extraEgress": [{}]}],
    )
    check(
        "cleanup would delete protected objects, so only TTL runs",
        [document["controllers"][name] for name in ("cleanup", "ttl")]
        == [{"enabled": False}, {"enabled": True, "rules": [rule("pods", ["list", "delete"])]}],
        document["controllers"],
    )
    del config["data"]["webhooks"]
    site.put(config)
    check("the list is removed as advised", "webhooks" not in found(plan(1), "setting"))


def test_what_the_plan_does_not_know():
    admission = KYVERNO.deployment(
        "admission",
        "--newFeature",
        "--enableTracing",
        "--tracingPort=1",
        "-v=2",
        "--apiCallTimeout=30s",
        "--dumpPayload=false",
    )
    admission["spec"]["template"]["spec"]["containers"][1]["env"].append({"name": "FLAG_NEW", "value": "true"})
    config = KYVERNO.config_map()
    config["data"] |= {"newKey": "1", "updateRequestThreshold": "5"}
    limited = {"type": "Limited", "limited": {"limitResponse": {"type": "Reject"}}}
    in_release = {"labels": {"app.kubernetes.io/managed-by": "Helm"}, "annotations": config["metadata"]["annotations"]}
    put(
        admission,
        KYVERNO.deployment("reports", "--otelConfig", "grpc"),
        config,
        KYVERNO.own(
            "config",
            config_map("pol-kyverno-metrics", "sec", namespaces='{"include": ["shop"]}', metricsRefreshInterval="1h"),
        ),
        KYVERNO.own(
            "config",
            thing("PriorityLevelConfiguration", "kyverno", version="flowcontrol.apiserver.k8s.io/v1", spec=limited),
        ),
        KYVERNO.own("config", thing("LimitRange", "limits", "sec", spec={"limits": []})),
        thing("LimitRange", "mine", "sec", spec={"limits": []}),
        KYVERNO.own("config", thing("Secret", "tls", "sec")),
        config_map("dashboard", "shop") | {"metadata": in_release | {"name": "dashboard", "namespace": "shop"}},
    )
    cluster.patch(KYVERNO.deployment("cleanup"), KYVERNO.deployment("cleanup", "--tlsSecretName=tls"))
    document = plan(1)
    check(
        "each flag and key is told",
        set(found(document, "setting"))
        == {"--newFeature", "--enableTracing", "--otelConfig", "FLAG_NEW", "newKey", "namespaces"},
        found(document, "setting"),
    )
    check(
        "and each object",
        found(document, "not-carried-over")
        == {
            "PriorityLevelConfiguration": ["PriorityLevelConfiguration kyverno"],
            "LimitRange": ["LimitRange sec/limits"],
            "ConfigMap": ["ConfigMap shop/dashboard"],
        },
        found(document, "not-carried-over"),
    )


def test_monitoring():
    group = "monitoring.coreos.com"
    cluster.define(
        *(
            stage.definition(group, kind, kind.lower() + "s", "Namespaced")
            for kind in ("ServiceMonitor", "PrometheusRule")
        ),
        stage.definition(group, "Prometheus", "prometheuses", "Namespaced"),
    )
    endpoint = {"interval": "15s", "relabelings": [{"targetLabel": "cluster", "replacement": "one"}]}

    def monitor(name, namespace, component):
        spec = {
            "selector": {"matchLabels": KYVERNO.selector(component)},
            "namespaceSelector": {"matchNames": ["sec"]},
            "endpoints": [endpoint],
        }
        return thing("ServiceMonitor", name, namespace, group + "/v1", {"release": "prometheus"}, spec=spec)

    def alerts(name, **queries):
        return thing(
            "PrometheusRule",
            name,
            "sec",
            group + "/v1",
            spec={
                "groups": [{"name": "g", "rules": [{"alert": key, "expr": query} for key, query in queries.items()]}]
            },
        )

    charted = KYVERNO.own(
        "admission-controller",
        alerts("charted", Slow="rate(kyverno_admission_review_duration_seconds_sum[5m]) > 1 # kyverno_other"),
    )
    put(
        KYVERNO.own(
            "admission-controller", thing("Service", "kyverno-svc-metrics", "sec", spec={"ports": [{"port": 8000}]})
        ),
        KYVERNO.own("admission-controller", monitor("charted", "sec", "admission-controller")),
        monitor("unrelated", "shop", "other"),
        charted,
    )
    values = plan(0)["values"]
    check(
        "the monitor is carried over",
        values["serviceMonitor"] == {"enabled": True, "labels": {"release": "prometheus"}} | endpoint,
        values,
    )
    check(
        "and so are the chart's rules",
        values["prometheusRule"]["extraRules"] == charted["spec"]["groups"][0]["rules"],
        values,
    )
    rendered("values.yaml")
    put(
        monitor("mine", "shop", "admission-controller"),
        config_map(
            "board",
            "shop",
            {"grafana_dashboard": "1"},
            board=json.dumps({"panels": [{"targets": [{"expr": "kyverno_client_queries_total"}]}]}),
        ),
        alerts(
            "mine",
            Queries="rate(kyverno_client_queries_total[5m])",
            Named='{__name__="kyverno_controller_drop_total"}',
            Down='up{job="kyverno-svc-metrics"} == 0',
            Label="sum by (resource_namespace) (kyverno_admission_requests_total)",
            Fine='kyverno_job:rate5m{a="kyverno_none"}',
            Pods='kube_pod_status_ready{pod=~"kyverno-admission-.+"}',
            Place='kube_pod_status_ready{namespace="sec"}',
            Either='{__name__=~"kyverno_policy_results_total|kyverno_validating_policy_results_total"}',
        ),
    )
    document = plan(1)
    named = {one["message"].split()[2] for one in document["findings"] if one["subject"] == "PrometheusRule sec/mine"}
    check(
        "rules that would go blind are named",
        named == {"Queries", "Named", "Down", "Pods", "Place"},
        document["findings"],
    )
    check(
        "and so is a dashboard",
        set(found(document, "metric-missing")) == {"PrometheusRule sec/mine", "ConfigMap shop/board"},
        document["findings"],
    )
    rendered("values.yaml")
    check(
        "and a monitor that Prometheus finds elsewhere",
        found(document, "monitoring") == {"ServiceMonitors": ["ServiceMonitor shop/mine"]},
        document["findings"],
    )
    cluster.remove(charted)
    cluster.patch(alerts("mine"), {"metadata": {"labels": {"role": "alerts", "app.kubernetes.io/instance": "team"}}})
    ours = plan(1)["values"]["prometheusRule"]
    check(
        "a monitor enables our alerts, with the labels of the team's",
        ours["enabled"] and ours["labels"] == {"role": "alerts"},
        ours,
    )
    rendered("values.yaml")
    put(
        thing("Prometheus", "main", "shop", group + "/v1", spec={"ruleSelector": {"matchLabels": {"tier": "platform"}}})
    )
    check("alerts that no Prometheus loads are told", "Alerts" in found(plan(1), "monitoring"))
    cluster.patch(put(alerts("other", Any="up == 0")), {"metadata": {"labels": {"tier": "platform"}}})
    document = plan(1)
    check(
        "unless another rule shows the labels",
        document["values"]["prometheusRule"]["labels"] == {"tier": "platform"}
        and "Alerts" not in found(document, "monitoring"),
    )


def test_objects_generated_for_our_chart():
    def listed():
        return found(
            site.migrate("plan", "-o", directory, "--image=portcullis", f"--chart={stage.ROOT}/deploy/chart")[1],
            "chart-triggers",
        )

    budget = {
        "apiVersion": "policy/v1",
        "kind": "PodDisruptionBudget",
        "name": "default",
        "namespace": "{{request.namespace}}",
        "data": {"spec": {"minAvailable": 1}},
    }
    quota = "generator.Apply(object.metadata.name, [{'apiVersion': dyn('v1'), 'kind': dyn('ResourceQuota'), 'metadata': dyn({'name': 'default'})}])"
    put(
        generating("budgets", budget, ["*"], "Deployment"),
        generating("elsewhere", budget | {"namespace": "shop"}, ["*"], "Deployment"),
        thing(
            "GeneratingPolicy",
            "quotas",
            version=CEL,
            spec={"matchConstraints": rules("namespaces"), "generate": [{"expression": quota}]},
        ),
    )
    check(
        "what Kyverno would generate in our namespace is named",
        (named := listed())
        == {
            "ClusterPolicy budgets": ["PodDisruptionBudget portcullis/default"],
            "GeneratingPolicy quotas": ["ResourceQuota portcullis/default"],
        },
        named,
    )
    cluster.patch(KYVERNO.config_map(), {"data": {"resourceFilters": "[*/*,portcullis,*]"}})
    check("the advised filter ends that", not (named := listed()), named)


def test_our_own_chart():
    def denied(*words):
        return {
            policy: sorted(objects)
            for policy, objects in found(plan(1, f"--chart={stage.ROOT}/deploy/chart", *words), "chart-denied").items()
        }

    labelled = {"pattern": {"metadata": {"labels": {"team": "?*"}}}}
    selected = {"namespaceSelector": {"matchExpressions": [{"key": "exempt", "operator": "DoesNotExist"}]}}
    put(
        classic("teams", labelled, match={"kinds": ["Service", "Namespace"]}),
        validating("audits", "false", match=rules("services"), validationActions=["Audit"]),
        validating(
            "pods",
            "object.spec.containers.all(c, c.imagePullPolicy == 'Always')",
            match=rules("pods") | selected,
            autogen={"podControllers": {"controllers": ["jobs"]}},
        ),
    )
    listed = denied()
    check(
        "each denied object is named",
        listed
        == {
            "ClusterPolicy teams": ["Namespace portcullis", "Service portcullis/portcullis"],
            "ValidatingPolicy pods": ["Pod portcullis/portcullis", "Pod portcullis/portcullis-controllers"],
        },
        listed,
    )
    (directory / "my-values.yaml").write_text("{commonLabels: {team: a}, image: {pullPolicy: Always}}")
    check("my-values.yaml counts", denied() == {"ClusterPolicy teams": ["Namespace portcullis"]}, denied())
    (directory / "my-values.yaml").unlink()
    check("and so do Kyverno's filters", denied("-n", "kube-node-lease") == {})
    check("a chart that cannot be rendered is told", found(plan(1, "--chart=missing"), "chart-unchecked"))


def test_own_values():
    def told(values):
        (directory / "my-values.yaml").write_text(json.dumps(values))
        findings = site.migrate("plan", "-o", directory)[1]["findings"]
        check(
            "plan.json has the same findings", json.loads((directory / "plan.json").read_text())["findings"] == findings
        )
        return [one["message"].split()[5].rstrip(",") for one in findings if one["code"] == "values-replaced"]

    plan(0)
    check("more entries are fine", told({"exceptionNamespaces": ["other", "sec"], "replicas": 2}) == [])
    check(
        "lost ones are not",
        told({"exceptionNamespaces": ["other"], "controllers": {"generate": None}})
        == ["controllers.generate.rules", "exceptionNamespaces"],
    )
    (directory / "my-values.yaml").write_text("a: [")
    status, _, errors = site.portcullis("migrate", "plan", "-o", directory)
    check("a broken file is an error", status == 2 and "my-values.yaml:" in errors, errors)
    (directory / "my-values.yaml").unlink()


def test_keys_in_a_kms():
    def signed(name, address, **options):
        return classic(
            name, {"manifests": {"attestors": [{"entries": [{"keys": {"publicKeys": address}}]}]}}, **options
        )

    settings = {
        "VAULT_ADDR": "https://vault.test:8200",
        "VAULT_KEY_PREFIX": "vault:v2:",
        "TRANSIT_SECRET_ENGINE_PATH": "signing",
        "AWS_REGION": "eu-west-1",
    }
    carried = [{"name": name, "value": value} for name, value in settings.items()]
    admission = KYVERNO.deployment("admission")
    admission["spec"]["template"]["spec"]["containers"][1]["env"] += [
        *carried,
        {"name": "VAULT_TOKEN", "value": "MARKED"},
    ]
    put(
        admission,
        signed("vault", "hashivault://ci"),
        signed("host", "awskms://kms.test/alias/ci"),
        signed("tenant", "hashivault://own", namespace="shop"),
    )
    document = plan(1)
    check(
        "the keys of cluster-wide policies are listed",
        "--allow-kms=awskms://kms.test/alias/ci,hashivault://ci" in rendered("values.yaml"),
        document,
    )
    check("their settings are carried over", document["values"]["extraEnv"] == carried, document["values"])
    told = [list(found(document, code)) for code in ("kms-host", "key-unusable", "setting")]
    check(
        "the host, the tenant's key and the token need attention",
        told == [["ClusterPolicy host"], ["Policy shop/tenant"], ["VAULT_TOKEN"]],
        told,
    )
    written = "".join(path.read_text() for path in directory.iterdir() if path.is_file())
    check("the token is copied nowhere", "MARKED" not in written + json.dumps(document))


def test_lookups():
    service = {"service": {"url": "https://inventory.tools.svc:8443/items/{{request.name}}"}}
    put(
        looking_up("services", "/api/v1/namespaces/{{request.namespace}}/services"),
        looking_up("nodes", "/api/v1/nodes", namespace="shop"),
        looking_up("secrets", "/api/v1/namespaces/shop/secrets"),
        rbac("Role", "secrets", "shop", rules=[rule("secrets", READ)]),
        binding("secrets", "secrets", KYVERNO.account("admission"), "shop", "Role"),
        validating("deployments", "resource.List('apps/v1', 'deployments', 'shop').items.size() < 9"),
        thing(
            "GlobalContextEntry",
            "ingresses",
            version="kyverno.io/v2",
            spec={"kubernetesResource": {"group": "networking.k8s.io", "version": "v1", "resource": "ingresses"}},
        ),
        classic("inventory", context=[{"name": "found", "apiCall": service}]),
    )
    document = plan(1)
    check(
        "lookUp has what Kyverno may read",
        document["values"]["lookUp"] == ["apps/deployments", "networking.k8s.io/ingresses", "secrets@shop", "services"],
        document,
    )
    check("and nothing that a tenant asks for", list(found(document, "lookup-refused")) == ["Policy nodes"], document)
    check("the user decides who may see Secrets", list(found(document, "secrets-exposed")) == ["Values"], document)
    accepted = {"acceptSecretExposure": True}
    decided = with_own_values(accepted)
    check("the decision ends the finding", not found(decided, "secrets-exposed"), decided)
    check("the service is allowed", "--allow-http=inventory.tools.svc:8443" in decided["flags"])
    put(looking_up("volumes", "/api/v1/persistentvolumes"))
    document = with_own_values(accepted | {"lookUp": [*document["values"]["lookUp"], "nodes"]})
    check(
        "a lookup is allowed as advised, and no other",
        list(found(document, "lookup-refused")) == ["ClusterPolicy volumes"] and not found(document, "values-replaced"),
        document,
    )
    put(looking_up("any", "/api/v1/namespaces/shop/{{request.object.data.kind}}"))
    allowed = plan(1)["values"]["lookUp"]
    check("an unknown lookup gets what `view` has", "pods" in allowed and "secrets" not in allowed, allowed)


def test_secrets_as_parameters():
    cel = {
        "paramKind": {"apiVersion": "v1", "kind": "Secret"},
        "paramRef": {"name": "login", "namespace": "shop", "parameterNotFoundAction": "Deny"},
        "expressions": [{"expression": "params.type == 'Opaque'"}],
    }
    reader = KYVERNO.account("admission")
    put(
        classic("login", {"cel": cel}),
        rbac("Role", "secrets", "shop", rules=[rule("secrets", READ)]),
        binding("secrets", "secrets", reader, "shop", "Role"),
    )
    document = plan(1)
    values = document["values"]
    check("they are allowed where Kyverno may read them", "secrets@shop" in values["lookUp"], values)
    check("and not everywhere", "parameters" not in values and found(document, "secrets-exposed"), document)
    put(rbac("ClusterRole", "secrets", rules=[rule("secrets", READ)]), binding("secrets", "secrets", reader))
    document = plan(1)
    check("or in all namespaces", document["values"]["parameters"] == ["secrets"], document["values"])
    check("if the user decides who may see them", found(document, "secrets-exposed"), document)


def test_permissions():
    admin = {"apiGroup": RBAC, "kind": "ClusterRole", "name": "admin"}
    claims, jobs, gone = (
        rule("persistentvolumeclaims", WRITE),
        rule("jobs", ["list", "delete"], "batch"),
        rule("pods", ["delete"]),
    )
    put(
        generating(
            "owners",
            {
                "apiVersion": RBAC + "/v1",
                "kind": "RoleBinding",
                "name": "owners",
                "namespace": "shop",
                "data": {"roleRef": admin},
            },
        ),
        generating(
            "volumes",
            {"apiVersion": "v1", "kind": "ConfigMap", "name": "v", "namespace": "shop", "data": {}},
            kind="PersistentVolume",
        ),
        binding("grants-admin", "admin", KYVERNO.account("background")),
        binding("by-group", "edit", {"kind": "Group", "name": "system:serviceaccounts:sec"}, "shop"),
        binding("somebody-else", "admin", KYVERNO.account("background") | {"namespace": "shop"}),
        KYVERNO.own(
            "cleanup-controller", rbac("ClusterRole", "pol-kyverno:cleanup-controller:additional", rules=[jobs])
        ),
        rbac("ClusterRole", "older-labels", labels=KYVERNO.selector("background-controller"), rules=[claims]),
        rbac(
            "ClusterRole",
            "aggregated",
            labels={"rbac.kyverno.io/aggregate-to-cleanup-controller": "true"},
            rules=[gone],
        ),
    )
    document = plan(0)
    copies = {
        o["metadata"]["name"]: (o["roleRef"]["name"], [one["name"] for one in o["subjects"]])
        for o in yaml.safe_load_all((directory / "rbac.yaml").read_text())
    }
    check(
        "bindings by name are copied",
        copies
        == {
            "portcullis:grants-admin": ("admin", ["portcullis-controllers"]),
            "portcullis:by-group": ("edit", ["portcullis", "portcullis-cleanup", "portcullis-controllers"]),
        },
        copies,
    )
    controllers = document["controllers"]
    check(
        "rules that would disappear are copied",
        controllers["cleanup"]["rules"] == [jobs] and claims in controllers["generate"]["rules"],
        controllers,
    )
    check("triggers can be watched", rule("persistentvolumes", READ) in controllers["generate"]["rules"], controllers)
    cluster.remove(added[2])
    check("a missing permission is told", list(found(plan(1), "permission-missing")) == ["ClusterPolicy owners"])
    site.put(added[2])
    check("and granted as advised", not found(plan(0), "permission-missing"))


def test_a_stored_provable_mistake():
    put(classic("two-items", {"pattern": {"metadata": {"ownerReferences": [{"name": "a"}, {"kind": "B"}]}}}))
    document = plan(1)
    check("its policy loads", not found(document, "policy-broken"), document)
    fields = found(document, "difference").get("ClusterPolicy two-items")
    check("and its field is named", fields == ["spec.rules[0].validate.pattern.metadata.ownerReferences[1]"], document)


def test_accounts_in_policies():
    both = [
        KYVERNO.account("background"),
        {"kind": "ServiceAccount", "name": "portcullis-controllers", "namespace": "portcullis"},
    ]
    put(
        classic("protect", exclude={"any": [{"subjects": both[:1]}]}),
        classic("updated", exclude={"any": [{"subjects": both}]}),
        classic("role", exclude={"any": [{"clusterRoles": ["pol-kyverno:background-controller"]}]}),
        validating("group", "'system:serviceaccounts:sec' in request.userInfo.groups"),
        validating("other", "'system:serviceaccounts:second' in request.userInfo.groups"),
    )
    half = classic("half", exclude={"any": [{"subjects": both}]})
    half["spec"]["rules"].append(
        half["spec"]["rules"][0] | {"name": "other", "exclude": {"any": [{"subjects": both[:1]}]}}
    )
    put(
        half,
        classic("variable", deny("{{serviceAccountNamespace}}", "NotEquals", "sec")),
        classic("unrelated", deny("{{request.namespace}}", "NotEquals", "sec")),
        classic("either", deny("{{serviceAccountNamespace}}", "AnyNotIn", ["sec", "portcullis"])),
    )
    named = set(found(plan(1), "account-named"))
    check(
        "policies that name only Kyverno are listed",
        named
        == {
            "ClusterPolicy protect",
            "ClusterPolicy role",
            "ValidatingPolicy group",
            "ClusterPolicy half",
            "ClusterPolicy variable",
        },
        named,
    )


def test_webhook_configuration_as_parameter():
    api, kind = "admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration"
    rule = {"apiGroups": ["example.com"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["things"]}
    spec = {
        "paramKind": {"apiVersion": api, "kind": kind},
        "matchConstraints": {"resourceRules": [rule]},
        "validations": [{"expression": "has(params.webhooks)"}],
    }
    put(thing("ValidatingAdmissionPolicy", "guard", version=api, spec=spec))
    for name, labels in (("of-kyverno", {"webhook.kyverno.io/managed-by": "kyverno"}), ("of-others", {})):
        reference = {"name": name, "parameterNotFoundAction": "Deny"}
        binding = {"policyName": "guard", "validationActions": ["Deny"], "paramRef": reference}
        put(thing(kind, name, version=api, labels=labels))
        put(thing("ValidatingAdmissionPolicyBinding", name, version=api, spec=binding))
    named = list(found(plan(1), "webhook-parameter"))
    check("only the binding to Kyverno's is named", named == ["ValidatingAdmissionPolicyBinding of-kyverno"], named)


def test_computed_urls():
    known = "http.Get('https://inventory.tools.svc/a').ok == true"
    put(
        validating("literal", known),
        validating("computed", known + " && http.Get(object.data.url).ok == true"),
        validating(
            "named",
            "http.Get(variables.url).ok == true",
            variables=[{"name": "url", "expression": "'https://inventory.tools.svc/' + object.metadata.name"}],
        ),
    )
    check(
        "a literal URL hides no computed one", list(found(plan(1), "service-unknown")) == ["ValidatingPolicy computed"]
    )


def test_patches_without_an_object():
    def patching(name, patch, condition=None):
        guard = (
            {"preconditions": {"all": [{"key": "a", "operator": "AnyNotIn", "value": condition}]}} if condition else {}
        )
        return classic(name, match={"kinds": ["Ingress"]}, mutate={"patchesJson6902": patch}, **guard)

    append = "[{op: add, path: /metadata/finalizers/-, value: a/b}]"
    tested = "object.metadata.finalizers.exists(f, f == 'a/b') ? [] : [JSONPatch{op: 'add', path: '/metadata/finalizers/-', value: 'a/b'}]"
    put(
        patching("flow", append),
        patching("first", "- op: add\n  path: /spec/rules/0\n  value: {}"),
        patching("other", append, "{{ request.object.metadata.name }}"),
        patching("guarded", append, "{{ request.object.metadata.finalizers }}"),
        patching("replaces", "- op: replace\n  path: /spec/rules/0\n  value: {}"),
        patching("range", "- op: add\n  path: /metadata/annotations/a\n  value: 10.0.0.0/8"),
        mutating("tested", "[] + (" + tested + ")", match=rules("ingresses", "networking.k8s.io")),
    )
    repeated = set(found(plan(1), "not-idempotent"))
    check(
        "only a condition on the list counts",
        repeated == {"ClusterPolicy flow", "ClusterPolicy first", "ClusterPolicy other"},
        repeated,
    )


def test_rarer_differences():
    def excepting(name, policy):
        spec = {
            "exceptions": [{"policyName": policy, "ruleNames": ["r"]}],
            "match": {"any": [{"resources": {"kinds": ["Pod"]}}]},
            "podSecurity": [{"controlName": "Host Namespaces"}],
        }
        return thing("PolicyException", name, "sec", "kyverno.io/v2", spec=spec)

    pods = {"kinds": ["Pod"]}
    target = {
        "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "none", "namespace": "shop"}],
        "patchStrategicMerge": {"data": {"a": "b"}},
    }
    put(
        classic(
            "index",
            {"foreach": [{"list": "request.object.spec.containers"} | deny("{{ elementIndex }}", "Equals", 1)]},
            match=pods,
        ),
        classic(
            "anchor",
            match={"kinds": ["Ingress"]},
            mutate={"patchStrategicMerge": {"metadata": {"(labels)": {"a": "b"}, "annotations": {"a": "b"}}}},
        ),
        classic("targets", match=pods, mutate=target),
        classic("pattern", {"pattern": {"spec": {"hostPID": False}}}, match=pods),
        classic("standard", {"podSecurity": {"level": "baseline", "version": "latest"}}, match=pods),
        excepting("misfit", "pattern"),
        excepting("fits", "standard"),
        thing(
            "PolicyException",
            "images",
            "sec",
            CEL,
            spec={"policyRefs": [{"name": "old", "kind": "DeletingPolicy"}], "images": ["a"]},
        ),
    )
    listed = set(found(plan(1), "difference"))
    check(
        "each is listed, unless Kyverno merely fails",
        listed
        == {"ClusterPolicy index", "ClusterPolicy targets", "PolicyException sec/misfit", "PolicyException sec/images"},
        listed,
    )


def test_expired_exceptions():
    spec = {
        "exceptions": [{"policyName": "p", "ruleNames": ["r"]}],
        "match": {"any": [{"resources": {"kinds": ["ConfigMap"]}}]},
    }
    put(
        classic("p"),
        *(
            thing("PolicyException", name, "sec", "kyverno.io/v2", labels={"cleanup.kyverno.io/ttl": ttl}, spec=spec)
            for name, ttl in (("over", "2020-01-01"), ("valid", "720h"))
        ),
    )
    check("the one that has run out is named", set(found(plan(1), "exception-expired")) == {"PolicyException sec/over"})


def test_reports():
    shop = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "shop"}}}
    native = {"matchConstraints": rules(), "validations": [{"expression": "false"}]}
    put(
        validating("good", "object.metadata.name != 'bad'", match=shop),
        validating("native", match=shop, autogen={"validatingAdmissionPolicy": {"enabled": True}}),
        thing("ValidatingAdmissionPolicy", "vpol-native", version=stage.ADM, spec=native),
        thing(
            "ValidatingAdmissionPolicyBinding",
            "vpol-native-binding",
            version=stage.ADM,
            spec={"policyName": "vpol-native", "validationActions": ["Audit"]},
        ),
        mutating(
            "mark",
            "Object{metadata: Object.metadata{labels: {'a': 'b'}}}",
            matchConditions=[{"name": "never", "expression": "false"}],
        ),
    )
    report(
        config_map("fine", "shop"),
        {"policy": "good", "result": "pass"},
        {"policy": "mark", "result": "skip", "source": "KyvernoMutatingPolicy"},
        {"policy": "vpol-native", "result": "fail", "source": "ValidatingAdmissionPolicy"},
    )
    status, output, _ = site.portcullis("scan", "--compare-reports", "-n", "shop")
    check("scan shows no noise", status == 0 and "equal: 2," in output, output)
    report(
        config_map("repaired", "shop"),
        {"policy": "good", "result": "fail", "timestamp": {"seconds": 1, "nanos": 0}},
        {"policy": "deleted", "result": "fail"},
    )
    explains = ["The ignored results show" in site.portcullis("migrate", "plan", *flags)[1] for flags in ([], ["-v"])]
    check("-v explains the ignored results", explains == [False, True], explains)
    check("an old result is only a note", found(plan(0), "report-outdated") == {"Reports": ["ConfigMap shop/repaired"]})
    report(config_map("bad", "shop"), {"policy": "good", "result": "pass"})
    check(
        "another verdict is listed",
        found(plan(1), "result-differs") == {"ValidatingPolicy good": ["ConfigMap shop/bad"]},
    )


def test_coverage():
    def covered(expected):
        document = plan(expected)
        check(
            "too little needs attention",
            bool(found(document, "little-compared")) == bool(expected),
            document["findings"],
        )
        return [
            document["coverage"][key] for key in ("comparedResults", "results", "comparedPolicies", "policies")
        ], found(document, "not-compared")

    shop = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "shop"}}}
    put(validating("good", "object.metadata.name != 'bad'", match=shop))
    check("without objects nothing is compared", covered(1) == ([0, 0, 0, 1], {"Policies": ["ValidatingPolicy good"]}))
    report(config_map("first", "shop"), {"policy": "good", "result": "pass"})
    put(config_map("second", "shop"), config_map("bad", "shop"))
    check("objects without reports are counted", covered(1) == ([1, 3, 1, 1], {}))
    report(config_map("second", "shop"), {"policy": "good", "result": "pass"})
    check("most are enough", covered(0) == ([2, 3, 1, 1], {}))
    check(
        "the text has the numbers",
        "Compared 2 of 3 results and 1 of 1 policies" in site.portcullis("migrate", "plan")[1],
    )
    put(
        classic("requests", spec={"background": False}),
        classic("label", mutate={"patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}}),
    )
    check(
        "policies without scans are named",
        covered(1) == ([2, 3, 1, 3], {"Policies": ["ClusterPolicy label", "ClusterPolicy requests"]}),
    )
    put(*(classic(f"more-{number}") for number in range(10)))
    check(
        "all of them in JSON",
        len(covered(1)[1]["Policies"]) == 12 and "and 9 more" in site.portcullis("migrate", "plan")[1],
    )


def test_differences():
    pod = {"containers": [{"name": "app", "image": "app:1"}], "tolerations": [{"key": "a", "operator": "Exists"}]}
    template = {"selector": {"matchLabels": {"a": "b"}}, "template": {"metadata": {"labels": {"a": "b"}}, "spec": pod}}
    append = "[JSONPatch{op: 'add', path: '/spec/tolerations/-', value: {'key': 'b', 'operator': 'Exists'}}]"
    exception = {
        "exceptions": [{"policyName": "templates", "ruleNames": ["r"]}],
        "match": {"any": [{"resources": {"kinds": ["ConfigMap"], "operations": ["CREATE"]}}]},
    }
    pods = {"resourceRules": [rules("pods")["resourceRules"][0] | {"apiVersions": ["v1"]}]}
    each = {"spec": {"containers": [{"(name)": "*", "+(imagePullPolicy)": "Always"}]}}
    put(
        thing("Deployment", "web", "shop", "apps/v1", spec=template),
        mutating("tolerate", append.replace("/spec/", "/spec/template/spec/"), match=rules("deployments", "apps")),
        mutating("links", "[JSONPatch{op: 'add', path: '/spec/enableServiceLinks', value: false}]", match=pods),
        validating("optional", "!object.?spec.?hostPID.orValue(false)", match=pods),
        classic("each", match={"kinds": ["Pod"]}, mutate={"patchStrategicMerge": each}),
        classic("label", mutate={"patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}}),
        classic(
            "unseen",
            match={"kinds": ["Ingress"]},
            mutate={"patchesJson6902": "- op: add\n  path: /spec/rules/-\n  value: {}"},
        ),
        classic(
            "later",
            match={"kinds": ["Ingress"]},
            mutate={
                "patchesJson6902": "- op: add\n  path: /metadata/finalizers/-\n  value: a/b",
                "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "none", "namespace": "shop"}],
            },
        ),
        classic(
            "unmerged",
            match={"kinds": ["Pod"]},
            mutate={"patchStrategicMerge": {"spec": {"tolerations": [{"(key)": "a", "effect": "NoSchedule"}]}}},
        ),
        classic(
            "tested",
            match={"kinds": ["Ingress"]},
            mutate={"patchStrategicMerge": {"spec": {"<(defaultBackend)": {}, "ingressClassName": "a"}}},
        ),
        classic(
            "written", match={"kinds": ["Ingress"]}, mutate={"patchStrategicMerge": {"spec": {"+(defaultBackend)": {}}}}
        ),
        classic(
            "versions", deny("{{semver_compare(request.name, '>1.0.0')}}", "Equals", True), match={"kinds": ["Ingress"]}
        ),
        validating(
            "lenient",
            match=rules("ingresses", "networking.k8s.io"),
            failurePolicy="Ignore",
            autogen={"validatingAdmissionPolicy": {"enabled": True}},
        ),
        config_map("texts", "sec", text="{{ request.name }}"),
        classic("templates", context=[{"name": "t", "configMap": {"name": "texts", "namespace": "sec"}}]),
        thing("PolicyException", "creates", "sec", "kyverno.io/v2", spec=exception),
        validating("broken", "nothing("),
        thing(
            "PolicyException",
            "elsewhere",
            "shop",
            CEL,
            spec={"policyRefs": [{"name": "tolerate", "kind": "MutatingPolicy"}]},
        ),
    )
    document = plan(1)
    check(
        "repeated mutations",
        found(document, "not-idempotent")
        == {"MutatingPolicy tolerate": ["Deployment shop/web"], "ClusterPolicy unseen": []},
        document["findings"],
    )
    check(
        "documented differences",
        found(document, "difference")
        == {
            "MutatingPolicy links": ["Deployment shop/web"],
            "ClusterPolicy templates": ["ConfigMap sec/texts"],
            "PolicyException sec/creates": [],
            "ValidatingPolicy optional": ["Deployment shop/web"],
            "ClusterPolicy each": [],
            "ClusterPolicy unmerged": ["Deployment shop/web"],
            "ClusterPolicy versions": [],
            "ClusterPolicy written": [],
            "ValidatingPolicy lenient": [],
        },
        found(document, "difference"),
    )
    check(
        "policies with rules for Pod controllers",
        set(found(document, "workloads")["Policies for Pods"])
        == {"ClusterPolicy each", "ClusterPolicy unmerged", "MutatingPolicy links", "ValidatingPolicy optional"},
        document["findings"],
    )
    check(
        "a policy that does not load", list(found(document, "policy-broken")) == ["ValidatingPolicy broken"], document
    )
    check(
        "what keeps the namespace",
        set(found(document, "kept")["Namespace sec"])
        == {"ConfigMap sec/pol-kyverno", "ConfigMap sec/texts", "PolicyException sec/creates"},
    )


def test_generated_objects():
    def synchronized(name, value):
        target = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "name": name,
            "namespace": "{{request.object.metadata.name}}",
        }
        return generating(name, target | {"synchronize": True, "data": {"data": {"k": value}}}, ("shop", "kube-system"))

    owner = synchronized("owner", "{{request.userInfo.username}}")
    owner["spec"]["background"] = False
    put(
        synchronized("level", "1"),
        owner,
        synchronized("password", "{{ random('[a-z]{9}') }}"),
        generated("level", "shop", k="drifted"),
        generated("level", "kube-system", k="1"),
        generated("owner", "shop", k="me"),
    )
    # Random values that somebody other than Kyverno has written would be held as an edit.
    added.append(generated("password", "shop", k="drawn"))
    assert (
        cluster.api.req("POST", "/api/v1/namespaces/shop/configmaps?fieldManager=background-controller", added[-1])[0]
        == 201
    )
    for name, operations in (("both", ["CREATE", "DELETE"]), ("deletes", ["DELETE"])):
        policy = synchronized(name, "{{request.userInfo.username}}")
        policy["spec"]["background"] = False
        policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["operations"] = operations
        put(policy, generated(name, "shop", k="me"))
    document = plan(1)
    check(
        "a difference and an unknown requester are listed as held",
        found(document, "held")
        == {f"ClusterPolicy {name}, rule r": [f"ConfigMap shop/{name}"] for name in ("both", "level", "owner")},
        found(document, "held"),
    )
    check(
        "and the rules whose later edits are undone",
        sorted(found(document, "edits-undone")) == ["ClusterPolicy both, rule r", "ClusterPolicy owner, rule r"],
        found(document, "edits-undone"),
    )
    check(
        "and what Kyverno redraws when it starts",
        found(document, "rollback-regenerates") == {"ClusterPolicy password": ["ConfigMap shop/password"]},
        document,
    )
    check(
        "and what stops following",
        found(document, "not-synchronized")
        == {
            "ClusterPolicy level": ["ConfigMap kube-system/level"],
            "ClusterPolicy both": ["ConfigMap shop/both"],
            "ClusterPolicy owner": ["ConfigMap shop/owner"],
        },
        document,
    )


def test_sources_without_the_label():
    def cloning(name, **more):
        return generating(
            name,
            {
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "name": name,
                "namespace": "shop",
                "clone": {"namespace": "sec", "name": name},
            }
            | more,
        )

    put(
        cloning("bare", synchronize=True),
        cloning("tagged", synchronize=True),
        cloning("once"),
        config_map("bare", "sec"),
        config_map("tagged", "sec", {"generate.kyverno.io/clone-source": ""}),
        config_map("once", "sec"),
    )
    for name in "bare", "tagged", "once":
        links = {
            "group": "",
            "version": "v1",
            "kind": "ConfigMap",
            "namespace": "sec",
            "uid": site.get(config_map(name, "sec"))["metadata"]["uid"],
        }
        clone = generated(name, "shop")
        clone["metadata"]["labels"] |= {f"generate.kyverno.io/source-{key}": value for key, value in links.items()}
        put(clone)
    outcome = site.portcullis("migrate", "status", "--unlabeled-sources")
    check("only a source that Kyverno must follow and would not", outcome[:2] == (0, "sec configmaps/bare\n"), outcome)


def test_competing_mutations():
    pods = {"kinds": ["Pod"]}
    user = "Object{spec: Object.spec{securityContext: Object.spec.securityContext{runAsUser: 2000}}}"
    put(
        classic(
            "user", match=pods, mutate={"patchStrategicMerge": {"spec": {"securityContext": {"+(runAsUser)": 1000}}}}
        ),
        classic(
            "group",
            match=pods,
            mutate={"patchStrategicMerge": {"spec": {"securityContext": {"(runAsUser)": 1000, "fsGroup": 1}}}},
        ),
        classic(
            "team", mutate={"patchesJson6902": "- op: add\n  path: /metadata/labels/example.com~1team\n  value: a"}
        ),
        classic(
            "team-of-pods",
            match=pods,
            mutate={"patchStrategicMerge": {"metadata": {"labels": {"example.com/team": "c"}}}},
        ),
        classic("other-team", mutate={"patchStrategicMerge": {"metadata": {"labels": {"example.com/team": "c"}}}}),
        mutating("user", user, match=rules("pods")),
        mutating("team", "Object{metadata: Object.metadata{labels: {'example.com/team': 'b'}}}"),
    )
    listed = found(plan(1), "mutation-order")
    check(
        "classic policies that read or set one field of one kind",
        listed
        == {
            "ClusterPolicy group": ["ClusterPolicy user (runAsUser)"],
            "ClusterPolicy other-team": ["ClusterPolicy team (team)"],
        },
        listed,
    )


def test_native_conversions_keep_the_settings():
    spec = {
        "exceptions": [{"policyName": "named", "ruleNames": ["r"]}],
        "match": {"any": [{"resources": {"kinds": ["ConfigMap"], "names": ["old"]}}]},
    }
    config = KYVERNO.config_map()
    config["data"] |= {
        "resourceFilters": config["data"]["resourceFilters"] + "[ConfigMap,shop,leader-*][Event,*,*]",
        "excludeGroups": "system:nodes",
    }
    site.put(config)
    put(
        classic("named"),
        thing("PolicyException", "granted", "sec", "kyverno.io/v2", spec=spec),
        thing("PolicyException", "own", "shop", "kyverno.io/v2", spec=spec),
    )
    status, output, summary = site.portcullis("convert", "--cluster", "--to", "native", "--max-objects", "50")
    check(
        "each exception is named",
        status == 0 and "sec/granted is built in" in summary and "shop/own is left out" in summary,
        summary,
    )
    policy, bound = yaml.safe_load_all(output)
    check(
        "filtered namespaces stay exempt",
        bound["spec"]["matchResources"]["namespaceSelector"]["matchExpressions"][0]["values"]
        == ["kube-node-lease", "kube-system", "sec"],
        bound,
    )
    names = {condition["name"] for condition in policy["spec"]["matchConditions"]}
    check(
        "and so do other requests",
        names >= {"not-filtered", "not-an-excluded-user", "granted"} and "own" not in names,
        policy,
    )
    check("the API server accepts both", [cluster.create(one).status for one in (policy, bound)] == [201, 201], policy)


def test_what_the_controllers_write():
    label = "Object{metadata: Object.metadata{labels: {'a': 'b'}}}"
    put(
        generating(
            "settings",
            {"apiVersion": "v1", "kind": "ConfigMap", "name": "a", "namespace": "shop", "data": {"data": {"a": "b"}}},
        ),
        generating(
            "account",
            {
                "apiVersion": "v1",
                "kind": "ServiceAccount",
                "name": "default",
                "namespace": "shop",
                "data": {"automountServiceAccountToken": False},
            },
        ),
        mutating("maps", label),
        mutating("asked", label, evaluation={"skipBackgroundRequests": False}),
        mutating("services", label, match=rules("services")),
        validating(
            "native",
            match=rules("ingresses", "networking.k8s.io"),
            autogen={"validatingAdmissionPolicy": {"enabled": True}},
        ),
    )
    listed = found(plan(1), "difference")
    check(
        "each is listed",
        listed
        == {
            "MutatingPolicy maps": ["ClusterPolicy settings"],
            "ClusterPolicy account": [],
            "ValidatingPolicy native": [],
        },
        listed,
    )


def test_selectors_of_the_webhooks():
    config = KYVERNO.config_map()
    existing = generating(
        "existing",
        {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "name": "a",
            "namespace": "shop",
            "generateExisting": True,
            "data": {"data": {"a": "b"}},
        },
    )
    put(existing)
    for key, expected in ("kubernetes.io/metadata.name", {}), ("exempt", {"webhooks": ["ClusterPolicy existing"]}):
        config["data"]["webhooks"] = json.dumps(
            {"namespaceSelector": {"matchExpressions": [{"key": key, "operator": "NotIn", "values": ["kube-system"]}]}}
        )
        site.put(config)
        check(f"a selector for {key}", found(plan(1), "setting") == expected)


def test_deleted_triggers():
    def synchronized(name, **more):
        return generating(
            name,
            {
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "name": name,
                "namespace": "default",
                "synchronize": True,
                "data": {},
            },
            **more,
        )

    creates = synchronized("creates")
    creates["spec"]["rules"][0]["match"]["any"][0]["resources"]["operations"] = ["CREATE"]
    by_user = synchronized("by-user", exclude={"any": [{"clusterRoles": ["cluster-admin"]}]})
    by_user["spec"]["background"] = False
    put(
        creates,
        by_user,
        synchronized("plain"),
        *(generated(name, "default") for name in ("creates", "by-user", "plain")),
    )
    listed = found(plan(1), "difference")
    check(
        "only the rules that delete more than in Kyverno are listed",
        sorted(listed) == ["ClusterPolicy by-user", "ClusterPolicy creates"],
        listed,
    )


def test_quantities():
    def quota(name, wanted):
        target = {"apiVersion": "v1", "kind": "ResourceQuota", "name": name, "namespace": "shop", "synchronize": True}
        return (
            generating(name, target | {"data": {"spec": {"hard": {"requests.cpu": wanted}}}}),
            thing(
                "ResourceQuota",
                name,
                "shop",
                labels=generated(name, "shop")["metadata"]["labels"],
                spec={"hard": {"requests.cpu": "4"}},
            ),
        )

    def in_sync(kind, **content):
        name = kind.lower()
        target = {"apiVersion": "v1", "kind": kind, "name": name, "namespace": "shop", "synchronize": True}
        return generating(name, target | {"data": content}), thing(
            kind, name, "shop", labels=generated(name, "shop")["metadata"]["labels"], **content
        )

    put(
        *quota("same", "4000m"),
        *quota("more", "5"),
        *in_sync("Secret", data={"wrapped": "YWJj\nZGVm\n"}),
        *in_sync("LimitRange", spec={"limits": [{"type": "Container", "default": {"cpu": "1000m"}}]}),
    )
    listed = found(plan(1), "held")
    check(
        "another spelling is no change", listed == {"ClusterPolicy more, rule r": ["ResourceQuota shop/more"]}, listed
    )


def test_interrupted_uninstall():
    put(KYVERNO.deployment("admission", replicas=0))
    for name in ("pol-kyverno:admission-controller", "pol-kyverno:admission-controller:view"):
        cluster.remove(rbac("ClusterRoleBinding", name))
    status, _, errors = site.portcullis("migrate", "plan", "-o", directory)
    check("no plan is made from what is left", status == 2 and "run uninstall.sh" in errors, errors)


def test_update_requests():
    def request(name, policy):
        return thing("UpdateRequest", name, "sec", "kyverno.io/v2", spec={"policy": policy})

    definition = stage.definition("kyverno.io", "UpdateRequest", "updaterequests", "Namespaced")
    definition["spec"]["versions"][0]["name"] = "v2"
    site.put(definition)
    stage.require(
        "the new kind", lambda: cluster.api.discover() or ("kyverno.io/v2", "UpdateRequest") in cluster.api.kinds
    )
    put(
        classic("exists"),
        request("a", "exists"),
        request("b", "deleted"),
        request("c", "exists") | {"status": {"state": "Completed"}},
        request("d", "exists") | {"status": {"state": "Failed"}},
    )
    status, state = site.migrate("status", "--before", "uninstall")
    check(
        "a pending request blocks the uninstall",
        status == 1 and "UpdateRequests of Kyverno are pending: 2" in state["next"]["reasons"],
        state,
    )
    removal = request("removal", "deleted") | {
        "status": {"generatedResources": [{"kind": "ConfigMap", "name": "made"}]}
    }
    removal["spec"]["ruleContext"] = [{"deleteDownstream": True}]
    put(removal)
    for available in (1, 0):
        site.kubectl(
            "-n",
            "sec",
            "patch",
            "deployment",
            KYVERNO.deployment("background")["metadata"]["name"],
            "--subresource=status",
            "--type=merge",
            "-p",
            json.dumps({"status": dict.fromkeys(("replicas", "readyReplicas", "availableReplicas"), available)}),
        )
        reasons = [
            one
            for one in site.migrate("status", "--before", "stop-kyverno")[1]["next"]["reasons"]
            if "removed rule" in one
        ]
        check(
            "a Kyverno that works must finish deleting a policy's objects",
            [one[-11:] for one in reasons] == ["sec/removal"] * available,
            reasons,
        )


def test_access():
    """A user who may only read gets the plan, and one who may not read everything gets no files."""
    config = json.loads(site.kubectl.config.read_text())
    config["users"][0]["user"]["as"] = "reader"
    path, missing = cluster.folder / "reader", cluster.folder / "missing"
    path.write_text(json.dumps(config))
    put(
        rbac("ClusterRole", "reader", rules=[rule("*", ["get", "list"], group) for group in ("", "apps", RBAC)]),
        binding("reader", "reader", {"kind": "User", "name": "reader"}),
    )
    status, _, errors = site.portcullis("migrate", "plan", "--kubeconfig", path, "-o", missing)
    check("an unreadable kind is an error", status == 2 and "forbidden" in errors and not missing.exists(), errors)
    put(rbac("ClusterRole", "reader", rules=[rule("*", ["get", "list"], "*")]))
    plan(0, "--kubeconfig", path)
    put(thing("Namespace", "second"), Kyverno("second").deployment("admission"))
    check(
        "two installations need a choice",
        "choose one with --kyverno-namespace" in site.portcullis("migrate", "plan")[2],
    )
    plan(0, "--kyverno-namespace", "sec")


helm = find_helm() or stage.leave_out("there is no helm, and no micromamba to install it")
with stage.api_server() as cluster:
    site, directory = Site(cluster), cluster.folder / "plan"
    outcome = site.portcullis("migrate", "plan")
    check(
        "a cluster without Kyverno is named as such",
        outcome[0] == 2 and "Kyverno is not installed" in outcome[2],
        outcome,
    )
    check("also by status", site.migrate("status")[1]["phase"] == "none")
    cluster.namespace("shop")
    more = {
        name: functools.partial(test, site, directory, put)
        for name, test in (vars(surroundings) | vars(planned_values)).items()
        if name.startswith("test_")
    }
    for title, test in stage.find_tests(globals() | more):
        added = []
        site.install(KYVERNO)
        stage.run_test(title, test)
        for item in added:
            cluster.remove(item)
stage.finish()
