"""`webhooks check` and `webhooks route` on rendered charts. tests/e2e/commands/lockouts.py asks an API server."""

import itertools
import json

from scenario import PINNED, POD_RULES, Scenario, deployment, native, obj, pod

GROUP = "admissionregistration.k8s.io"
PODS = POD_RULES["resourceRules"][0]
NAME = "kubernetes.io/metadata.name"


def without(key, *values):
    return {"matchExpressions": [{"key": key, "operator": "NotIn", "values": values}]}


def hook(name="a", condition="true", namespace="mesh", **fields):
    return {
        "name": f"{name}.example.com",
        "admissionReviewVersions": ["v1"],
        "sideEffects": "None",
        "clientConfig": {"service": {"name": "hook", "namespace": namespace}},
        "rules": [PODS],
        "matchConditions": [{"name": "only", "expression": condition}],
    } | fields


def configuration(*hooks):
    metadata = {"annotations": {"cert-manager.io/inject-ca-from": "mesh/ca"}}
    return obj(f"{GROUP}/v1", "MutatingWebhookConfiguration", "mesh", metadata=metadata, webhooks=hooks)


SAFE = configuration(hook(namespaceSelector=without(NAME, "mesh", "kube-system")))


class Charts(Scenario):
    def route(self, status, *texts, flags="", **options):
        self.write("pod.yaml", pod())
        return self.cli(f"webhooks route chart.yaml -r pod.yaml {flags}", status, *texts, **options)

    def test_other_kinds_are_skipped_in_silence(self):
        others = [obj("example.com/v1", "Widget", "other"), obj("policy/v1beta1", "PodSecurityPolicy", "other")]
        self.write("chart.yaml", SAFE, deployment("other"), PINNED, *native("open", "true"), *others)
        self.cli("webhooks check chart.yaml --strict", 0, "0 warnings", absent="other")
        self.route(0, "mutating    a.example.com", absent="chart.yaml")

    def test_a_controller_may_write_the_rules_and_the_ca_later(self):
        skeleton = configuration(hook(rules=[])) | {"metadata": {"name": "mesh"}}
        self.write("chart.yaml", skeleton)
        self.cli("webhooks check chart.yaml --strict", 0, "has no rules and no CA certificate yet")
        self.write("chart.yaml", skeleton | {"metadata": {"name": "mesh", "uid": "stored"}})
        self.cli("webhooks check chart.yaml --strict", 1, "is never called")

    def test_a_pod_must_be_bound_too(self):
        bindings = [PODS | {"resources": ["pods/binding"]}]
        self.write("chart.yaml", configuration(hook(rules=bindings)))
        self.cli("webhooks check chart.yaml", 1, "Pods cannot be scheduled in its own namespace mesh")
        self.write(
            "chart.yaml", configuration(hook(rules=bindings, namespaceSelector=without(NAME, "mesh", "kube-system")))
        )
        self.cli("webhooks check chart.yaml --strict", 0)

    def test_reviews_reach_webhooks_before_1_37(self):
        for group, resource in (
            ("authorization.k8s.io", "subjectaccessreviews"),
            ("authentication.k8s.io", "tokenreviews"),
        ):
            self.write(
                "chart.yaml", configuration(hook(rules=[PODS | {"apiGroups": [group], "resources": [resource]}]))
            )
            self.cli("webhooks check chart.yaml --kubernetes-version 1.36", 1, "kubelets and aggregated APIs")
            self.cli("webhooks check chart.yaml --kubernetes-version 1.37", 0)
            request = {
                "id": "a",
                "operation": "CREATE",
                "resource": {"group": group, "version": "v1", "resource": resource},
            }
            self.write("requests.yaml", [request])
            self.cli(
                "webhooks route chart.yaml -r requests.yaml --down --kubernetes-version 1.36", None, "is down: denied"
            )

    def test_webhooks_meet_unless_their_selectors_contradict(self):
        def selector(operator, *values):
            return {"matchExpressions": [{"key": "a", "operator": operator} | ({"values": values} if values else {})]}

        # With the values of the label that each admits. None is the absent label, and z any other value.
        selectors = [
            (selector("Exists"), {"x", "w", "z"}),
            (selector("DoesNotExist"), {None}),
            (selector("In", "x"), {"x"}),
            (selector("In", "x", "w"), {"x", "w"}),
            (selector("NotIn", "x"), {None, "w", "z"}),
            ({"matchLabels": {"a": "w"}}, {"w"}),
        ]
        for (first, one), (second, other) in itertools.product(selectors, repeat=2):
            field = self.random.choice(["namespaceSelector", "objectSelector"])
            rules = [PODS | {"resources": ["configmaps"]}]
            self.write(
                "chart.yaml",
                configuration(*(hook(n, rules=rules, **{field: s}) for n, s in (("a", first), ("b", second)))),
            )
            self.cli("webhooks check chart.yaml --strict", int(bool(one & other)))
        volumes = [PODS | {"resources": ["persistentvolumes"]}]
        hooks = [hook(name, rules=volumes, namespaceSelector=one) for name, (one, _) in zip("ab", selectors)]
        self.write("chart.yaml", configuration(*hooks))
        self.cli("webhooks check chart.yaml --strict", 1, "does not see changes")

    def test_an_unrendered_chart_gets_advice_that_works(self):
        self.chart("mesh", "{{ toYaml .Values.hooks }}", hooks=SAFE)
        self.write("pod.yaml", pod())
        for command, flags in (("check", ""), ("route", "-r pod.yaml")):
            advice = f"helm template mesh | portcullis webhooks {command} -"
            self.cli(f"webhooks {command} mesh {flags}", 3, advice, absent="--render")
            self.cli(f"webhooks {command} - {flags}", 0, stdin=json.dumps(SAFE))

    def test_route_uses_namespaces_policies_and_parameters(self):
        policy, binding = native("open", "params.data.open == 'yes'")
        policy["spec"]["paramKind"] = {"apiVersion": "v1", "kind": "ConfigMap"}
        binding["spec"]["paramRef"] = {"name": "p", "namespace": "mesh", "parameterNotFoundAction": "Allow"}
        self.write(
            "chart.yaml",
            configuration(hook(namespaceSelector={"matchLabels": {"mesh": "on"}})),
            obj("v1", "Namespace", "default", metadata={"labels": {"mesh": "on"}}),
            obj("v1", "ConfigMap", "p", metadata={"namespace": "mesh"}, data={"open": "no"}),
            policy,
            binding,
        )
        self.route(0, "mutating    a.example.com", "failed expression: params.data.open")

    def test_a_mistyped_configuration_is_reported(self):
        for wrong in (
            SAFE | {"kind": "MutatingWebhookConfig"},
            SAFE | {"apiVersion": f"{GROUP}/v1beta1"},
            SAFE | {"apiVersion": GROUP},
            SAFE | {"apiVersion": "example.com/v1"},
            SAFE | {"apiVersion": "v1", "kind": "ConfigMap"},
            obj(f"{GROUP}/v1", "Hooks", "h"),
            obj(f"{GROUP}/v2", "ValidatingAdmissionPolicy", "p"),
        ):
            with self.subTest(f"{wrong['apiVersion']} {wrong['kind']}"):
                self.write("chart.yaml", SAFE, wrong)
                self.cli("webhooks check chart.yaml --strict", 2 if "beta" in wrong["apiVersion"] else 1, "chart.yaml:")
                self.route(2, "chart.yaml:")

    def test_route_says_why_a_webhook_is_not_called(self):
        reasons = {
            "resource pods is not in [secrets]": {"rules": [PODS | {"resources": ["secrets"]}]},
            "operation CREATE is not in [UPDATE]": {"rules": [PODS | {"operations": ["UPDATE"]}]},
            "it has no rules": {"rules": []},
            f"namespaceSelector {NAME} notin (default) does not match": {"namespaceSelector": without(NAME, "default")},
            "does not match the object (labels: added=yes)": {"objectSelector": without("added", "yes")},
            "matchConditions[0] (only) is false": {"condition": "!has(object.metadata.labels)"},
            "no such key: nothing": {"condition": "object.nothing == 1", "failurePolicy": "Ignore"},
            "it is down": {"name": "down"},
            "denied before its turn": {},
        }
        hooks = [hook(**{"name": f"h{i}"} | fields) for i, fields in enumerate(reasons.values())]
        self.write("chart.yaml", configuration(hook(), *hooks))
        patch = [{"op": "add", "path": "/metadata/labels", "value": {"added": "yes"}}]
        self.write("answers.yaml", {"a.example.com": {"patch": patch}, "down.example.com": {"down": True}})
        self.route(0, "not called  h0.example.com  (mesh): resource", *reasons, flags="--answers answers.yaml")
        found = json.loads(self.route(0, flags="--answers answers.yaml -o json"))["notCalled"]
        for entry, one, reason in zip(found, hooks, reasons, strict=True):
            self.assertEqual(entry["webhook"], one["name"])
            self.assertIn(reason, entry["reason"])

    def test_cannot_recover_is_an_error_only_if_nothing_may_exempt_its_pods(self):
        for fields, *texts in (
            ({"condition": "object.metadata.namespace != 'shop'"}, "2 errors, 0 warnings"),
            ({"namespaceSelector": without(NAME, "shop")}, "2 errors, 0 warnings"),
            ({"namespaceSelector": without("tier", "system")}, "1 error, 1 warning", "unless the label tier"),
            ({"objectSelector": without("app", "hook")}, "1 error, 1 warning", "unless the label app"),
            ({"objectSelector": without("app", "hook"), "namespace": "kube-system"}, "1 error, 1 warning"),
            ({"condition": "!object.spec.?hostNetwork.orValue(false)"}, "1 error, 1 warning", "match condition only"),
            ({"condition": "object.metadata.annotations.a == 'b'"}, "even while the webhook is up", "no such key"),
        ):
            self.write("chart.yaml", configuration(hook(**fields)))
            self.cli("webhooks check chart.yaml", 1, "cannot recover", "created in kube-system", *texts)
