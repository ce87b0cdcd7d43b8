"""From policies to webhooks, as users see it: versions, the order of mutations, calls, outages and unreachable policies. ../chain has the seeded test."""

import base64
import json
import subprocess

from scenario import BINARY, POD_RULES, Scenario, classic, obj, pod, validating

import yaml

HPA = obj(
    "autoscaling/v1",
    "HorizontalPodAutoscaler",
    "web",
    spec={"maxReplicas": 500, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}},
)
NAMED = {"pattern": {"metadata": {"name": "?*"}}}
MARK = "portcullis/just-mutated"


def about(policy, group, version, resource, operation="CREATE", **more):
    rule = {"apiGroups": [group], "apiVersions": [version], "operations": [operation], "resources": [resource]}
    return changed(policy, matchConstraints={"resourceRules": [rule]} | more)


def changed(policy, **spec):
    return policy | {"spec": policy["spec"] | spec}


def mutating(name, label="a", value="'b'"):
    patch = f"Object{{metadata: Object.metadata{{labels: {{'{label}': {value}}}}}}}"
    return obj(
        "policies.kyverno.io/v1",
        "MutatingPolicy",
        name,
        spec={
            "matchConstraints": POD_RULES,
            "mutations": [{"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": patch}}],
        },
    )


def labelling(name, label="a", value="c"):
    return classic(name, mutate={"patchStrategicMerge": {"metadata": {"labels": {label: value}}}})


def inside(namespace, policy):
    kind = "Policy" if policy["kind"] == "ClusterPolicy" else "Namespaced" + policy["kind"]
    return policy | {"kind": kind, "metadata": policy["metadata"] | {"namespace": namespace}}


def widgets(conversion):
    schema = {"openAPIV3Schema": {"type": "object"}}
    return obj(
        "apiextensions.k8s.io/v1",
        "CustomResourceDefinition",
        "widgets.example.com",
        spec={
            "group": "example.com",
            "scope": "Namespaced",
            "names": {"kind": "Widget", "plural": "widgets"},
            "conversion": conversion,
            "versions": [
                {"name": name, "served": True, "storage": name == "v1", "schema": schema} for name in ("v1", "v2")
            ],
        },
    )


class Versions(Scenario):
    def test_a_policy_sees_the_version_that_it_names(self):
        external = [{"type": "External", "external": {"metricName": "queue", "targetValue": "5"}}]
        self.write(
            "hpa.yaml",
            HPA
            | {
                "metadata": {
                    "name": "web",
                    "annotations": {"autoscaling.alpha.kubernetes.io/metrics": json.dumps(external)},
                }
            },
        )
        cel = about(
            validating(
                "cel",
                "object.spec.metrics.all(m, !has(m.external) || m.external.metric.name != 'queue' || m.external.target.type != 'Value')",
            ),
            "autoscaling",
            "v2",
            "horizontalpodautoscalers",
        )
        exact = about(
            validating("exact", "false"), "autoscaling", "v2", "horizontalpodautoscalers", matchPolicy="Exact"
        )
        rule = classic(
            "rule",
            "autoscaling/v2/HorizontalPodAutoscaler",
            validate={"pattern": {"spec": {"metrics": [{"type": "Resource"}]}}},
        )
        self.write("policies.yaml", cel, exact, rule)
        self.assertEqual(
            self.verdicts("apply policies.yaml -r hpa.yaml", 1), [("cel", "web", "fail"), ("rule", "web", "fail")]
        )

    def test_a_mutation_is_converted_back(self):
        patch = "[{op: replace, path: /spec/metrics/0/resource/target/averageUtilization, value: 50}]"
        self.write(
            "policy.yaml", classic("p", "autoscaling/v2/HorizontalPodAutoscaler", mutate={"patchesJson6902": patch})
        )
        result = yaml.safe_load(self.cli("apply policy.yaml --post-renderer", 0, stdin=yaml.safe_dump(HPA)))
        self.assertEqual(result, HPA | {"spec": HPA["spec"] | {"targetCPUUtilizationPercentage": 50}})

    def test_an_object_that_needs_a_conversion_webhook_is_unchecked(self):
        self.write(
            "policy.yaml", about(validating("p", "object.metadata.name == 'new'"), "example.com", "v2", "widgets")
        )
        self.write("widgets.yaml", obj("example.com/v1", "Widget", "old"), obj("example.com/v2", "Widget", "new"))
        self.write("crd.yaml", widgets({"strategy": "None"}))
        self.cli("apply policy.yaml -r widgets.yaml --crd crd.yaml --strict", 1)
        self.write(
            "crd.yaml",
            widgets(
                {
                    "strategy": "Webhook",
                    "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": {"url": "https://localhost"}},
                }
            ),
        )
        self.cli(
            "apply policy.yaml -r widgets.yaml --crd crd.yaml --strict", 3, "conversion webhook", "ValidatingPolicy p"
        )


class Subresources(Scenario):
    """Each way of naming a namespace means the same for every request in it, whatever its body holds."""

    BODIES = [
        ("Pod", "", "CREATE", "v1/Pod"),
        ("Pod", "exec", "CONNECT", "v1/PodExecOptions"),
        ("Pod", "attach", "CONNECT", "v1/PodAttachOptions"),
        ("Pod", "portforward", "CONNECT", "v1/PodPortForwardOptions"),
        ("Pod", "proxy", "CONNECT", "v1/PodProxyOptions"),
        ("Service", "proxy", "CONNECT", "v1/ServiceProxyOptions"),
        ("Pod", "eviction", "CREATE", "policy/v1/Eviction"),
        ("Pod", "binding", "CREATE", "v1/Binding"),
        ("ServiceAccount", "token", "CREATE", "authentication.k8s.io/v1/TokenRequest"),
    ]

    def spellings(self, kind, part, operation):
        """Each denies in the namespace `shop`, and not in `lab`."""
        kinds = {"kinds": [kind + f"/{part}" * bool(part)]}

        def rule(match=None, validate=None, **more):
            policy = classic(
                "p",
                validate={"deny": {}} | (validate or {}),
                match={"any": [{"resources": kinds | (match or {})}]},
                **more,
            )
            return changed(policy, background=False)

        def cel(**more):
            return about(
                validating("p", "false"), "", "v1", kind.lower() + "s" + f"/{part}" * bool(part), operation, **more
            )

        selector = {"namespaceSelector": {"matchLabels": {"env": "shop"}}}
        exception = obj(
            "kyverno.io/v2",
            "PolicyException",
            "e",
            spec={
                "background": False,
                "exceptions": [{"policyName": "p", "ruleNames": ["*"]}],
                "match": {"any": [{"resources": kinds | {"namespaces": ["lab"]}}]},
            },
        )
        yield from (
            [policy]
            for policy in (
                inside("shop", rule()),
                rule({"namespaces": ["shop"]}),
                rule(selector),
                rule(exclude={"any": [{"resources": {"namespaces": ["lab"]}}]}),
                rule(
                    validate={
                        "failureAction": "Audit",
                        "failureActionOverrides": [{"action": "Enforce", "namespaces": ["shop"]}],
                    }
                ),
                inside("shop", cel()),
                cel(**selector),
            )
        )
        yield [rule(), exception]

    def test_a_request_is_in_its_namespace(self):
        self.write(
            "namespaces.yaml",
            *(
                obj("v1", "Namespace", name) | {"metadata": {"name": name, "labels": {"env": name}}}
                for name in ("shop", "lab")
            ),
        )
        for kind, part, operation, body in self.BODIES:
            version, _, body_kind = body.rpartition("/")
            for policies in self.spellings(kind, part, operation):
                self.write("policies.yaml", *policies)
                for namespace in ("shop", "lab"):
                    metadata = {} if operation == "CONNECT" else {"metadata": {"name": "web", "namespace": namespace}}
                    request = {
                        "uid": "1",
                        "operation": operation,
                        "kind": {"group": version.rpartition("/")[0], "version": "v1", "kind": body_kind},
                        "resource": {"version": "v1", "resource": kind.lower() + "s"},
                        "subResource": part,
                        "namespace": namespace,
                        "name": "web",
                        "object": {"apiVersion": version, "kind": body_kind} | metadata,
                    }
                    done = subprocess.run(
                        [BINARY, "review", "policies.yaml", "--namespaces", "namespaces.yaml", "--request", "-"],
                        cwd=self.root,
                        input=json.dumps(request),
                        capture_output=True,
                        text=True,
                        check=False,
                    )
                    self.assertEqual(
                        json.loads(done.stdout)["response"]["allowed"],
                        namespace == "lab",
                        (request, policies, done.stderr),
                    )


class Order(Scenario):
    def test_a_cluster_runs_classic_rules_between_the_cel_kinds(self):
        def appends(policy):
            return mutating(policy, value=f"object.metadata.labels.a + '{policy}'")

        self.write(
            "policies.yaml",
            inside("default", appends("t")),
            labelling("c", value="{{ request.object.metadata.labels.a }}c"),
            appends("m"),
        )
        given = pod() | {"metadata": {"name": "web", "namespace": "default", "labels": {"a": "x"}}}
        self.assertEqual(
            yaml.safe_load(self.cli("apply policies.yaml --post-renderer", 0, stdin=yaml.safe_dump(given)))["metadata"][
                "labels"
            ],
            {"a": "xmct"},
        )

    def test_a_test_keeps_the_order_of_kyvernos_cli_and_warns_if_it_matters(self):
        self.write("pod.yaml", pod())
        for label, labels in ("a", {"a": "b"}), ("other", {"a": "b", "other": "c"}):
            self.write("policies.yaml", labelling("rule", label), mutating("cel"))
            self.write("patched.yaml", pod() | {"metadata": {"name": "web", "labels": labels}})
            self.write(
                "kyverno-test.yaml",
                obj(
                    "cli.kyverno.io/v1alpha1",
                    "Test",
                    "t",
                    policies=["policies.yaml"],
                    resources=["pod.yaml"],
                    results=[
                        {
                            "policy": "cel",
                            "isMutatingPolicy": True,
                            "kind": "Pod",
                            "resources": ["web"],
                            "patchedResources": "patched.yaml",
                            "result": "pass",
                        }
                    ],
                ),
            )
            warning = "a cluster mutates Pod web differently"
            self.cli("test .", 0, *[warning] * (label == "a"), absent="\0" if label == "a" else warning)

    def test_an_audit_rule_does_not_use_up_apply_rules_one(self):
        self.write("pod.yaml", pod())
        for first, status in (("Audit", 1), ("Enforce", 0)):
            rules = [
                classic("p", validate=check | {"failureAction": action})["spec"]["rules"][0] | {"name": name}
                for name, check, action in (("passes", NAMED, first), ("denies", {"deny": {}}, "Enforce"))
            ]
            self.write("policy.yaml", changed(classic("p", validate=NAMED), applyRules="One", rules=rules))
            self.cli("review policy.yaml -r pod.yaml", status)
            self.cli("apply policy.yaml -r pod.yaml", status)

    def test_defaults_between_families_are_no_reason_for_a_second_run(self):
        earlier = labelling("a", "seen", "{{ length(request.object.spec.containers) }}-containers")
        adds = classic(
            "b", mutate={"patchStrategicMerge": {"spec": {"containers": [{"name": "side", "image": "side:1"}]}}}
        )
        idle = about(
            inside("default", mutating("idle")), "", "v1", "pods", objectSelector={"matchLabels": {"never": "set"}}
        )
        self.write("policies.yaml", earlier, adds, idle)
        request = {
            "uid": "1",
            "operation": "CREATE",
            "kind": {"version": "v1", "kind": "Pod"},
            "resource": {"version": "v1", "resource": "pods"},
            "namespace": "default",
            "name": "web",
            "object": pod(),
        }
        answer = json.loads(
            self.cli(
                "review policies.yaml --request - --endpoint /admit/mutate/fail/route.0.any.full",
                0,
                stdin=json.dumps(request),
            )
        )
        self.assertIn(
            {"op": "add", "path": "/metadata/labels", "value": {"seen": "1-containers"}},
            json.loads(base64.b64decode(answer["response"]["patch"])),
        )

    def test_the_paths_of_earlier_releases_run_a_rule_once(self):
        self.write("policy.yaml", labelling("p", value="{{ request.object.metadata.labels.a }}c"))

        def patch(call, status=0, **annotations):
            self.write(
                "pod.yaml",
                pod()
                | {
                    "metadata": {"name": "web", "labels": {"a": "x"}}
                    | ({"annotations": annotations} if annotations else {})
                },
            )
            answer = json.loads(
                self.cli(
                    f"review policy.yaml -r pod.yaml --endpoint /admit/mutate/fail/route.0.{call}-clusterpolicy.full/p",
                    status,
                )
            )
            return sorted(
                (one["op"], one["path"])
                for one in json.loads(base64.b64decode(answer["response"].get("patch", "W10=")))
            )

        self.assertEqual(patch("first"), [("add", "/metadata/annotations"), ("replace", "/metadata/labels/a")])
        self.assertEqual(patch("again", 3, **{MARK: "true"}), [("remove", "/metadata/annotations")])
        self.assertEqual(patch("again", 3), [])


class Calls(Scenario):
    def route(self, policies, request=None):
        """The calls of a request as `m` and `v`, and whether it passes while each of them fails."""
        self.write("policies.yaml", *policies)
        self.write("hooks.yaml", self.cli("webhooks generate policies.yaml", 0))
        self.cli("webhooks check hooks.yaml", 0, "0 errors")
        self.write(
            "request.yaml",
            [
                {
                    "operation": "CREATE",
                    "resource": {"version": "v1", "resource": "pods"},
                    "namespace": "shop",
                    "name": "web",
                }
                | (request or {})
            ],
        )
        text = self.cli("webhooks route hooks.yaml --requests request.yaml --down", 0)
        return "".join(
            line[2] for line in text.splitlines() if line.startswith(("  mutating", "  validating", "  reinvoked"))
        ), "down: denied" not in text

    def test_a_webhook_that_is_called_anyway_answers_for_the_others(self):
        selected = about(
            validating("selected", "true"),
            "",
            "v1",
            "pods",
            namespaceSelector={"matchLabels": {"kubernetes.io/metadata.name": "shop"}},
        )
        validations = [
            classic("enforce", validate=NAMED),
            changed(validating("audit", "true"), validationActions=["Audit"]),
            changed(validating("ignore", "true"), failurePolicy="Ignore"),
            selected,
        ]
        rules = [
            labelling("a"),
            changed(labelling("b"), failurePolicy="Ignore"),
            labelling("c"),
            inside("shop", labelling("d")),
        ]
        self.assertEqual(self.route(validations), ("v", False))
        self.assertEqual(self.route(validations + rules), ("mv", False))
        self.assertEqual(
            self.route([*validations, *rules, mutating("e"), changed(mutating("f"), failurePolicy="Ignore")]),
            ("mmv", False),
        )

    def test_sharing_blocks_no_other_request(self):
        everything = about(changed(validating("audit", "true"), validationActions=["Audit"]), "*", "*", "*")
        policies = [classic("enforce", validate=NAMED), everything]
        self.assertEqual(self.route(policies), ("v", False))
        self.assertEqual(self.route(policies, {"resource": {"version": "v1", "resource": "secrets"}}), ("v", True))

    def test_a_rule_for_all_kinds_sees_ephemeral_containers(self):
        policies = [changed(classic("all", "*", validate=NAMED), background=False)]
        for part, calls in (("ephemeralcontainers", "v"), ("status", "")):
            self.assertEqual(self.route(policies, {"operation": "UPDATE", "subResource": part})[0], calls)

    def test_only_a_tenants_namespace_pays_for_its_mutation(self):
        policies = [labelling("rule"), inside("lab", mutating("own"))]
        self.assertEqual(
            [self.route(policies, {"namespace": namespace})[0] for namespace in ("shop", "lab")], ["m", "mm"]
        )

    def test_recovery_is_judged_and_passes_an_outage(self):
        policies = [
            about(validating("nodes", "false"), "", "v1", "nodes", "UPDATE"),
            about(validating("volumes", "false"), "", "v1", "persistentvolumes", "UPDATE"),
        ]
        tainted = obj("v1", "Node", "node", spec={"taints": [{"key": "example.com/starting", "effect": "NoSchedule"}]})
        for user, groups, old, passes in (
            ("system:node:n", ["system:nodes"], None, True),
            ("system:cloud-controller-manager", [], None, True),
            ("system:serviceaccount:kube-system:node-controller", ["system:serviceaccounts:kube-system"], None, True),
            ("system:serviceaccount:net:agent", [], tainted, True),
            ("system:serviceaccount:net:agent", [], None, False),
            ("ann", [], tainted, False),
        ):
            request = {
                "operation": "UPDATE",
                "namespace": "",
                "name": "node",
                "userInfo": {"username": user, "groups": [*groups, "system:authenticated"]},
            }
            self.assertEqual(
                self.route(
                    policies,
                    request
                    | {"resource": {"version": "v1", "resource": "nodes"}}
                    | ({"oldObject": old} if old else {}),
                ),
                ("v", passes),
                user,
            )
            self.assertEqual(
                self.route(policies, request | {"resource": {"version": "v1", "resource": "persistentvolumes"}}),
                ("v", False),
                user,
            )

    def test_check_finds_a_network_plugin_that_cannot_start(self):
        def daemon_set(namespace, **spec):
            template = {
                "metadata": {"labels": {"app": "agent"}},
                "spec": {"hostNetwork": True, "priorityClassName": "system-node-critical"} | spec,
            }
            return obj("apps/v1", "DaemonSet", "agent", spec={"template": template}) | {
                "metadata": {"name": "agent", "namespace": namespace}
            }

        for selector, daemon, status in (
            ({}, daemon_set("calico-system"), 1),
            ({"app": "agent"}, daemon_set("calico-system"), 1),
            ({"app": "web"}, daemon_set("calico-system"), 0),
            ({}, daemon_set("kube-system"), 0),
            ({}, daemon_set("logs", hostNetwork=False), 0),
            ({}, daemon_set("logs", priorityClassName="low"), 0),
        ):
            self.write(
                "policy.yaml",
                about(validating("p", "true"), "", "v1", "pods", objectSelector={"matchLabels": selector}),
            )
            self.write("hooks.yaml", self.cli("webhooks generate policy.yaml", 0))
            self.write("daemon.yaml", daemon)
            self.cli(
                "webhooks check hooks.yaml daemon.yaml",
                status,
                *["DaemonSet calico-system/agent", "values: [calico-system]"] * status,
                absent="is not a webhook",
            )


class Reach(Scenario):
    def test_check_names_what_no_request_reaches(self):
        def narrowed(kind, **resources):
            return classic("p", validate={"deny": {}}, match={"any": [{"resources": {"kinds": [kind]} | resources}]})

        for policy, why in (
            (classic("p", "ValidatingWebhookConfiguration", validate=NAMED), "asks no webhook"),
            (inside("kube-system", validating("p", "false")), "skip the namespace kube-system"),
            (narrowed("Pod", namespaces=["kube-system"]), "skip the namespace kube-system"),
            (narrowed("Namespace", names=["kube-system"]), "skip the namespace kube-system"),
            (
                changed(narrowed("Pod/exec", operations=["CREATE"]), background=False),
                "pods/exec have the operation CONNECT",
            ),
            (
                about(validating("p", "false"), "apps", "v1", "deployments/scale"),
                "deployments/scale have the operation UPDATE",
            ),
            (
                about(validating("p", "false"), "", "v1", "pods/eviction", "DELETE"),
                "pods/eviction have the operation CREATE",
            ),
            (about(validating("p", "false"), "", "v1", "pods", "CONNECT"), "CREATE or UPDATE or DELETE"),
            (
                about(validating("p", "false"), "apps", "v1", "deployments/scal", "UPDATE"),
                "no request writes deployments/scal",
            ),
            (
                about(validating("p", "false"), "autoscaling", "v2beta2", "horizontalpodautoscalers"),
                "in version v2beta2",
            ),
            (
                about(validating("p", "false"), "", "v1", "pods", excludeResourceRules=POD_RULES["resourceRules"]),
                "excludeResourceRules",
            ),
            (inside("shop", about(validating("p", "false"), "", "v1", "nodes")), "nodes are not in a namespace"),
        ):
            self.write("policy.yaml", policy)
            self.cli("check policy.yaml --strict", 1, "no admission request reaches", why)
        self.write(
            "policy.yaml",
            narrowed("Pod", namespaces=["kube-system", "shop"]),
            about(validating("q", "false"), "example.com", "v1", "widgets"),
        )
        self.cli("check policy.yaml", 0, absent="no admission request reaches")

    def test_a_version_that_is_no_longer_served_is_still_reached(self):
        definition = widgets({"strategy": "None"})
        definition["spec"]["versions"][1]["served"] = False
        self.write("crd.yaml", definition)
        self.write("policy.yaml", about(validating("p", "false"), "example.com", "v2", "widgets"))
        self.cli("check policy.yaml --crd crd.yaml", 0, absent="no admission request reaches")
        self.write("policy.yaml", about(validating("p", "false"), "example.com", "v2", "widgets", matchPolicy="Exact"))
        self.cli("check policy.yaml --crd crd.yaml", 0, "no admission request reaches")


class Conditions(Scenario):
    def test_a_condition_for_pods_does_not_keep_workloads_from_the_webhook(self):
        condition = {"name": "host", "expression": "has(object.spec.hostNetwork)"}
        policy = changed(validating("p", "false"), matchConditions=[condition], validationActions=["Deny"])
        for controllers, is_copied in ([], True), (["deployments"], False):
            self.write("p.yaml", changed(policy, autogen={"podControllers": {"controllers": controllers}}))
            written = self.cli("webhooks generate p.yaml", 0)
            self.assertEqual(condition["expression"] in written, is_copied, written)
