"""Classic rules see what later mutations have changed, and repeat nothing (docs/reference/server-guarantees/isolation.md)."""

import json

from scenario import Scenario, classic, obj, pod

import yaml

PODS = {"resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}]}
INJECT = obj(
    "policies.kyverno.io/v1",
    "MutatingPolicy",
    "inject",
    spec={
        "matchConstraints": PODS,
        "mutations": [
            {
                "patchType": "JSONPatch",
                "jsonPatch": {
                    "expression": "[JSONPatch{op: 'add', path: '/spec/containers/-', value: {'name': 'side', 'image': 'side:1'}}]"
                },
            }
        ],
    },
)
PULL = {"patchStrategicMerge": {"spec": {"containers": [{"(name)": "*", "imagePullPolicy": "Never"}]}}}
APPEND = {"patchesJson6902": "[{op: add, path: /spec/containers/0/args/-, value: more}]"}


def with_rules(*mutations, **spec):
    policy = classic("p", mutate=mutations[0])
    first = policy["spec"]["rules"][0]
    policy["spec"] |= spec | {
        "rules": [first | {"name": f"r{i}", "mutate": mutation} for i, mutation in enumerate(mutations)]
    }
    return policy


class Reinvocation(Scenario):
    def containers(self, *policies):
        self.write("policies.yaml", *policies)
        given = pod()
        given["spec"]["containers"][0]["args"] = ["first"]
        return yaml.safe_load(self.cli("apply policies.yaml --post-renderer", 0, stdin=yaml.safe_dump(given)))["spec"][
            "containers"
        ]

    def test_a_rule_mutates_an_injected_container_and_its_neighbour_appends_once(self):
        for rules in (PULL, APPEND), (APPEND, PULL):
            main_container, side = self.containers(with_rules(*rules), INJECT)
            self.assertEqual((main_container["args"], side["imagePullPolicy"]), (["first", "more"], "Never"))

    def test_rules_that_stand_in_for_each_other_are_repeated_together(self):
        self.assertEqual(self.containers(with_rules(PULL, applyRules="One"), INJECT)[1]["imagePullPolicy"], "Never")
        self.assertEqual(self.containers(with_rules(PULL, APPEND, applyRules="One"), INJECT)[0]["args"], ["first"])

    def test_a_rule_that_fails_on_its_own_result_denies_nothing(self):
        once = {
            "patchesJson6902": "[{op: test, path: /spec/containers/0/args/0, value: first}, {op: replace, path: /spec/containers/0/args/0, value: new}]"
        }
        self.assertEqual(self.containers(with_rules(once), INJECT)[0]["args"], ["new"])

    def test_rules_that_together_change_their_result_run_once(self):
        def image(pattern, value):
            return {
                "foreach": [
                    {
                        "list": "request.object.spec.containers[:1]",
                        "preconditions": {
                            "all": [{"key": "{{ element.image }}", "operator": pattern, "value": "docker.io/*"}]
                        },
                        "patchStrategicMerge": {
                            "spec": {"containers": [{"name": "{{ element.name }}", "image": value}]}
                        },
                    }
                ]
            }

        chain = with_rules(
            image("NotEquals", "docker.io/{{ element.image }}"),
            image("Equals", "{{ replace(element.image, 'docker.io', 'mirror', `1`) }}"),
        )
        self.assertEqual(self.containers(chain, INJECT)[0]["image"], "mirror/app:1")

    def test_a_rule_that_reads_a_later_one_does_not_prevent_its_second_run(self):
        def marks(name, field, value):
            return classic(
                name,
                "autoscaling/v2/HorizontalPodAutoscaler",
                mutate={"patchStrategicMerge": {"metadata": {"labels": {field: value}}}},
            )

        rules = [
            {
                "apiGroups": ["autoscaling"],
                "apiVersions": ["*"],
                "operations": ["CREATE"],
                "resources": ["horizontalpodautoscalers"],
            }
        ]
        patch = {
            "patchType": "JSONPatch",
            "jsonPatch": {"expression": "[JSONPatch{op: 'add', path: '/metadata/labels/tier', value: 'db'}]"},
        }
        later = obj(
            INJECT["apiVersion"],
            "NamespacedMutatingPolicy",
            "c",
            metadata={"namespace": "shop"},
            spec={"matchConstraints": {"resourceRules": rules}, "mutations": [patch]},
        )
        self.write(
            "policies.yaml",
            marks("a", "seen", "{{ request.object.metadata.labels.tier }}"),
            marks("b", "tier", "web"),
            later,
        )
        labels = []
        for version in ("v1", "v2"):
            given = obj(
                "autoscaling/" + version,
                "HorizontalPodAutoscaler",
                "web",
                metadata={"namespace": "shop", "labels": {"tier": "web"}},
                spec={
                    "maxReplicas": 3,
                    "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                },
            )
            labels.append(
                yaml.safe_load(self.cli("apply policies.yaml --post-renderer", 0, stdin=yaml.safe_dump(given)))[
                    "metadata"
                ]["labels"]
            )
        self.assertEqual(labels, [{"tier": "web", "seen": "web"}] * 2)

    def test_webhook_rules_cover_wildcards_and_unknown_kinds(self):
        for kind, resource, says in (
            ("Pod/exec*", "pods/*", ""),
            ("Rollout/scale", "rollouts/scale", "an unknown kind"),
            ("example.com/v1/*", "*", "an unknown kind"),
        ):
            self.write("policy.yaml", classic("p", kind, validate={"deny": {}}))
            made = yaml.safe_load_all(self.cli("webhooks generate policy.yaml --url https://localhost", 0, says))
            self.assertIn(
                [resource], [rule["resources"] for one in made for hook in one["webhooks"] for rule in hook["rules"]]
            )

    def test_a_rule_has_one_result(self):
        self.write("policies.yaml", with_rules(PULL), INJECT)
        self.write("pod.yaml", pod())
        self.assertEqual(len(self.verdicts("apply policies.yaml -r pod.yaml")), 2)

    def warnings(self, *policies):
        self.write("policies.yaml", *policies)
        given = pod()
        given["metadata"]["labels"] = {"old": "yes", "app": "web"}
        self.write("pod.yaml", given)
        results = json.loads(self.cli("apply policies.yaml -r pod.yaml -o json", 0))["results"]
        return [
            one["policy"] for one in results if one["result"] == "warn" and "the API server may deny" in one["message"]
        ]

    def test_conditions_that_fail_on_the_mutated_object_are_a_warning(self):
        def policies(expression, **spec):
            conditions = {"matchConditions": [{"name": "c", "expression": expression}]}
            yield with_rules(
                {"patchesJson6902": "[{op: remove, path: /metadata/labels/old}]"},
                webhookConfiguration=conditions,
                **spec,
            )
            yield obj(
                "policies.kyverno.io/v1",
                "MutatingPolicy",
                "p",
                spec={
                    "matchConstraints": PODS,
                    "mutations": [
                        {
                            "patchType": "JSONPatch",
                            "jsonPatch": {"expression": "[JSONPatch{op: 'remove', path: '/metadata/labels/old'}]"},
                        }
                    ],
                }
                | conditions
                | spec,
            )

        for policy in policies("object.metadata.labels.old == 'yes'"):
            self.assertEqual(self.warnings(policy), ["p"])
        for policy in (
            *policies("has(object.metadata.labels.old)"),
            *policies("object.metadata.labels.old == 'yes'", failurePolicy="Ignore"),
        ):
            self.assertEqual(self.warnings(policy), [])

    def test_conditions_that_fail_on_an_exempt_object_are_a_warning(self):
        exception = obj(
            "policies.kyverno.io/v1",
            "PolicyException",
            "e",
            spec={"policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}]},
        )
        for action, warned in ("Deny", ["p"]), ("Audit", []):
            policy = obj(
                "policies.kyverno.io/v1",
                "ValidatingPolicy",
                "p",
                spec={
                    "matchConstraints": PODS,
                    "validationActions": [action],
                    "validations": [{"expression": "false"}],
                    "matchConditions": [{"name": "c", "expression": "object.metadata.labels.team == 'a'"}],
                },
            )
            self.assertEqual(self.warnings(policy, exception), warned)
