"""No value of the chart is ignored in silence. Only renders the chart. Needs helm."""

import json
import shlex
import subprocess

from scenario import ROOT, Scenario, obj, pod, validating

import yaml

CHART = ROOT / "deploy/chart"
ON = {"enabled": True}
GENERATE = {"generate": ON}
RULES = [{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]
BINDING = {"name": "b", "roleRef": {"kind": "ClusterRole", "name": "view"}, "accounts": ["portcullis-scan"]}
# For the values that take no arbitrary text.
SAMPLES = {
    "image": "other",
    "policies": {"a.yaml": "a"},
    "kyvernoConfig": "a/b",
    "clientCA": "-----BEGIN CERTIFICATE-----",
    "deletionGracePeriod": "1m",
    "interval": "1m",
    "rules": RULES,
    "providers": ["google"],
    "resourceFilters": ["[Event,*,*]"],
    "extraBindings": [BINDING],
    "imagePullSecrets": [{"name": "a"}],
    "resources": {"limits": {"cpu": 1}},
    "affinity": {"nodeAffinity": {"a": "b"}},
    "ipFamilyPolicy": "SingleStack",
    "ipFamilies": ["IPv6"],
    "predictKyverno": True,
    "apiServerPorts": [1],
    **dict.fromkeys(
        [
            "extraEnv",
            "extraVolumes",
            "extraVolumeMounts",
            "tolerations",
            "topologySpreadConstraints",
            "ingressFrom",
            "extraEgress",
            "relabelings",
            "metricRelabelings",
            "extraRules",
        ],
        [{"name": "a"}],
    ),
}
# These act on what the cluster has.
NEED_A_CLUSTER = {"crds.install", "excludeOpenShiftNamespaces"}
# Alone, this one is rejected, because its author would believe that callers are authenticated.
NEEDS_CLIENT_CA = "clientName"


def helm(*words, values):
    return subprocess.run(
        ["helm", *words, "portcullis", CHART, "-f", "-"], input=json.dumps(values), capture_output=True, text=True
    )


def render(values):
    """The objects, and the warnings that the Deployment had."""
    done = helm("template", values=values)
    assert done.returncode == 0, done.stderr
    objects = [item for item in yaml.load_all(done.stdout, yaml.CSafeLoader) if item]
    return objects, "".join(
        item["metadata"].pop("annotations", {}).get("portcullis/warnings", "")
        for item in objects
        if item["kind"] == "Deployment"
    )


def changes(defaults):
    """For each value, its path and values that differ from the defaults only there."""
    for name, default in defaults.items():
        if name not in SAMPLES and isinstance(default, dict) and default:
            yield from ((f"{name}.{path}", {name: values}) for path, values in changes(default))
        else:
            by_type = {bool: not default, int: 11, str: "a", list: ["a"], dict: {"a": "b"}}
            yield name, {name: SAMPLES[name] if name in SAMPLES else by_type[type(default)]}


class Warnings(Scenario):
    def test_each_value_has_an_effect_or_is_named(self):
        defaults, warnings = render({})
        self.assertEqual(warnings, "")
        for path, values in changes(yaml.safe_load((CHART / "values.yaml").read_text())):
            if path == NEEDS_CLIENT_CA:
                continue
            with self.subTest(path):
                objects, warnings = render(values)
                self.assertTrue(objects != defaults or path in warnings or path in NEED_A_CLUSTER)

    def test_client_name_needs_a_ca(self):
        name, authority = {NEEDS_CLIENT_CA: "front"}, {"clientCA": SAMPLES["clientCA"]}
        self.assertIn("without clientCA", helm("template", values=name).stderr)
        self.assertIn("--client-name=front", helm("template", values=name | authority).stdout)

    def test_combinations(self):
        """Each row has what is named, values that have no effect, and a change that gives them one."""
        for named, values, remedy in [
            (
                '"baseline" of policies',
                {"policies": {"a.YAML": "", "baseline": ""}},
                {"policies": {"a.YAML": "", "b.json": "", "c.yml": ""}},
            ),
            ('".b.yaml" of policies', {"policies": {"a.yaml": "", ".b.yaml": ""}}, {"policies": {}}),
            ("maxReplicas", {"maxReplicas": 5, "autoscaling": {"enabled": False}}, {"autoscaling": ON}),
            ("maxReplicas", {"maxReplicas": 5, "replicas": 6}, {"replicas": 5}),
            ("threads", {"threads": 4, "extraArgs": ["--threads=8"]}, {"extraArgs": []}),
            ("image.tag", {"image": {"tag": "2", "digest": "sha256:" + "a" * 64}}, {"image": {"tag": "2"}}),
            ("kyvernoSettings", {"kyvernoSettings": {"excludeGroups": "a"}}, {"kyvernoCompat": True}),
            (
                "selfServiceExceptions",
                {"selfServiceExceptions": True, "exceptionNamespaces": ["*"]},
                {"exceptionNamespaces": ["a"]},
            ),
            (
                '"team-*" of exceptionNamespaces',
                {"exceptionNamespaces": ["team-*"]},
                {"exceptionNamespaces": ["*", "a,b"]},
            ),
            ('"Team" of excludeNamespaces', {"excludeNamespaces": ["Team"]}, {"excludeNamespaces": ["team"]}),
            ('"admin" of excludeRoles', {"excludeRoles": ["admin"]}, {"excludeRoles": ["a:admin", "*"]}),
            ('"secrets@a" of parameters', {"parameters": ["secrets@a"]}, {"parameters": ["configmaps"]}),
            (
                "allowHTTPInNamespacedPolicies",
                {"allowHTTPInNamespacedPolicies": True},
                {"arguments": ["--allow-http=a"]},
            ),
            (
                "registry.pullSecrets",
                {"registry": {"enabled": False, "pullSecrets": ["a"]}},
                {"registry": {"pullSecrets": ["a"]}},
            ),
            ("registry.ca", {"registry": {"enabled": False, "ca": "a"}}, {"allowHTTP": ["a"]}),
            (
                "networkPolicy.apiServerPorts",
                {"networkPolicy": {"enabled": False, "apiServerPorts": [1]}},
                {"networkPolicy": {"enabled": False}},
            ),
            (
                "networkPolicy.ingressFrom",
                {"hostNetwork": True, "networkPolicy": {"ingressFrom": [{}]}},
                {"hostNetwork": False},
            ),
            (
                "controllers.paused",
                {"controllers": {"paused": True}},
                {"controllers": {"paused": True, "nativePolicies": ON}},
            ),
            (
                "controllers.deletionGracePeriod",
                {"controllers": {"deletionGracePeriod": 0, "ttl": ON}},
                {"controllers": {"deletionGracePeriod": 0, **GENERATE}},
            ),
            (
                "controllers.deployment.enabled",
                {"controllers": {"deployment": ON, "nativePolicies": ON}},
                {"controllers": {"deployment": ON, **GENERATE}},
            ),
            ('"b" of extraBindings', {"extraBindings": [BINDING]}, {"scan": ON}),
            (
                '"app.kubernetes.io/name" of podLabels',
                {"podLabels": {"app.kubernetes.io/name": "a"}},
                {"podLabels": {"app.kubernetes.io/part-of": "a"}},
            ),
            ("global", {"global": {"imageRegistry": "a"}}, {"global": {}}),
            ("enabled=false", {"enabled": False}, ON),
        ]:
            with self.subTest(named):
                self.assertIn(named, render(values)[1])
                self.assertEqual(render(values | remedy)[1], "")

    def test_the_end_of_a_migration_keeps_its_exemptions(self):
        migrated = {"kyvernoCompat": True, "kyvernoSettings": {"excludeGroups": "a"}, "controllers": GENERATE}
        before, after = (json.dumps(render(migrated | more)) for more in ({}, {"predictKyverno": False}))
        self.assertNotEqual(after, before)
        self.assertEqual(after.replace(', "--predict-kyverno=false"', ""), before)
        self.assertIn("predictKyverno=false", render(migrated | {"kyvernoCompat": False})[1])
        for predicts in True, False:
            done = helm("template", values=migrated | {"kyvernoCompat": False, "predictKyverno": predicts})
            self.assertEqual((done.returncode, "keep kyvernoCompat=true" in done.stderr), (1, True), done.stderr)

    def test_helm_prints_them(self):
        self.assertIn(
            "\nWARNING: scan.schedule has no effect",
            helm("install", "--dry-run=client", values={"scan": {"schedule": "@daily"}}).stdout,
        )

    def test_values_that_would_enforce_nothing_are_refused(self):
        for values, remedy in (
            ({"policies": {"baseline": "a"}}, r"policies.mine\.yaml="),
            ({"excludeNamespaces": ["a", "team-*"]}, "[*,team-*,*]"),
        ):
            done = helm("template", values=values)
            self.assertEqual((done.returncode, remedy in done.stderr), (1, True), done.stderr)

    def test_the_scan_job_trusts_the_exceptions_that_the_server_trusts(self):
        self.write(
            "p.yaml",
            validating("p", "false")
            | {"metadata": {"name": "p", "annotations": {"portcullis/self-service-exceptions": "true"}}},
            *(
                obj(
                    "policies.kyverno.io/v1",
                    "PolicyException",
                    "e",
                    metadata={"namespace": space},
                    spec={
                        "policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}],
                        "matchConditions": [{"name": "c", "expression": f"request.name == '{space}'"}],
                    },
                )
                for space in ("ops", "shop")
            ),
        )
        self.write(
            "pods.yaml", *(pod() | {"metadata": {"name": name, "namespace": "shop"}} for name in ("ops", "shop"))
        )
        for values, exempt in (
            ({}, []),
            ({"exceptionNamespaces": ["ops"]}, ["ops"]),
            ({"selfServiceExceptions": True}, ["shop"]),
            ({"arguments": ["--exception-namespace=ops"]}, ["ops"]),
            ({"extraArgs": ["--exceptionNamespace", "ops", "--self-service-exceptions"]}, ["ops", "shop"]),
        ):
            job = next(item for item in render({"scan": ON, **values})[0] if item["kind"] == "CronJob")
            words = job["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"][0]["args"]
            flags = shlex.join(word for word in words if "exception" in word or not word)
            self.assertEqual(
                [name for _, name, result in self.verdicts(f"apply p.yaml -r pods.yaml {flags}") if result == "skip"],
                exempt,
                values,
            )

    def test_both_monitors_relabel(self):
        steps = [{"action": "labeldrop", "regex": "a"}]
        objects, _ = render(
            {
                "controllers": {"deployment": ON, **GENERATE},
                "serviceMonitor": ON | {"relabelings": steps, "metricRelabelings": steps},
            }
        )
        endpoints = [
            item["spec"].get("endpoints", item["spec"].get("podMetricsEndpoints"))[0]
            for item in objects
            if item["kind"].endswith("Monitor")
        ]
        self.assertEqual(
            [(endpoint["relabelings"], endpoint["metricRelabelings"][1:]) for endpoint in endpoints],
            [(steps, steps)] * 2,
        )
