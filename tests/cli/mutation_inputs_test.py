"""What a MutatingPolicy sees and selects: the Namespace of a target, `request.object`, and excluded names."""

import itertools

from admission_samples import Admission, exception_for, in_shop, matching
from policy_samples import EXISTING, LABEL, PODS_ONLY, mutating, with_spec
from scenario import obj, pod

THAWED = "namespaceObject.?metadata.?labels.?frozen.orValue('') != 'true'"
TRIGGER = obj("v1", "Secret", "trigger", metadata={"namespace": "vault"})


def conditions(expression):
    return [{"name": "c", "expression": expression}]


def namespace(name, **labels):
    return obj("v1", "Namespace", name, metadata={"labels": labels})


def settings(place):
    return obj("v1", "ConfigMap", f"in-{place}", metadata={"namespace": place})


def for_targets(expression=LABEL, resource="configmaps", **spec):
    return mutating(
        "p",
        expression,
        matchConstraints=matching("secrets"),
        evaluation=EXISTING,
        targetMatchConstraints=matching(resource),
        **spec,
    )


class TargetNamespaces(Admission):
    SPARING = for_targets(targetMatchConditions=conditions(THAWED))
    PLACES = (namespace("vault", team="keys"), namespace("shop", team="blue"), namespace("bank", frozen="true"))

    def changed(self, policies, *objects, status=0):
        """Returns the labels of each changed target, by its name."""
        self.write("targets.yaml", *objects)
        output = self.results(policies, TRIGGER, "--target-resource targets.yaml", status)
        changed = [row["object"]["metadata"] for row in output["patched"] + output["generated"]]
        return {metadata["name"]: metadata["labels"] for metadata in changed}

    def test_a_condition_spares_the_targets_in_a_frozen_namespace(self):
        through_variable = for_targets(
            variables=conditions(THAWED), targetMatchConditions=conditions("variables.c == true")
        )
        by_expression = with_spec(
            self.SPARING, targetMatchConstraints={"expression": "resource.List('v1', 'configmaps', '')"}
        )
        exempting = [for_targets(), exception_for("MutatingPolicy", matchConditions=conditions(f"!({THAWED})"))]
        for policies in [self.SPARING], [through_variable], [by_expression], exempting:
            with self.subTest(policies):
                changed = self.changed(policies, *self.PLACES, settings("shop"), settings("bank"))
                self.assertEqual(list(changed), ["in-shop"])
                self.assertIn("namespaces-of-targets", self.differences(*policies))

    def test_the_trigger_and_each_target_have_their_own(self):
        team = "string(namespaceObject.metadata.labels.team)"
        is_of_keys = conditions(team + " == 'keys'")
        policy = for_targets(LABEL.replace("'b'", team), matchConditions=is_of_keys)
        self.assertEqual(
            self.changed([policy], *self.PLACES, settings("shop"), settings("vault")),
            {"in-shop": {"a": "blue"}, "in-vault": {"a": "keys"}},
        )
        self.assertNotIn("namespaces-of-targets", self.differences(for_targets(matchConditions=is_of_keys)))

    def test_a_namespace_is_its_own_and_a_node_has_none(self):
        policy = for_targets(resource="namespaces", targetMatchConditions=conditions(THAWED))
        self.assertEqual(sorted(self.changed([policy], *self.PLACES)), ["shop", "vault"])
        policy = for_targets(resource="nodes", targetMatchConditions=conditions("namespaceObject == null"))
        self.assertEqual(list(self.changed([policy], obj("v1", "Node", "worker"))), ["worker"])

    def test_a_namespace_that_cannot_be_read_changes_no_target(self):
        objects = *self.PLACES, settings("shop"), settings("unknown")
        for failure_policy in "Fail", "Ignore":
            policy = with_spec(self.SPARING, failurePolicy=failure_policy)
            self.assertEqual(list(self.changed([policy], *objects, status=None)), ["in-shop"])
        self.write("p.yaml", self.SPARING)
        self.cli("apply p.yaml -r item.yaml --target-resource targets.yaml", 1, '"unknown" is not among the inputs')
        self.assertEqual(sorted(self.changed([for_targets()], *objects)), ["in-shop", "in-unknown"])

    def test_a_test_gives_the_namespace_in_its_values(self):
        self.write("p.yaml", self.SPARING)
        self.write("trigger.yaml", TRIGGER)
        self.write("targets.yaml", settings("shop"))
        self.write("patched.yaml", in_shop(settings("shop"), labels={"a": "b"}))
        row = {"policy": "p", "isMutatingPolicy": True, "kind": "ConfigMap", "resources": ["shop/in-shop"]}
        files = {"policies": ["p.yaml"], "resources": ["trigger.yaml"], "targetResources": ["targets.yaml"]}
        for frozen, expected in (
            ("false", {"result": "pass", "patchedResources": "patched.yaml"}),
            ("true", {"result": "skip"}),
        ):
            test = obj(
                "cli.kyverno.io/v1alpha1",
                "Test",
                "t",
                values={"namespaces": [namespace("shop", frozen=frozen)]},
                results=[row | expected],
                **files,
            )
            self.write("kyverno-test.yaml", test)
            self.cli("test .", 0)


class RequestObject(Admission):
    def mutated(self, *policies):
        return self.results(policies, pod())["patched"][-1]["object"]

    def test_a_policy_sees_what_earlier_ones_have_changed(self):
        inject = "Object{spec: Object.spec{containers: [Object.spec.containers{name: 'proxy', image: 'proxy:1'}]}}"
        each = "request.object.spec.containers.map(c, Object.spec.containers{name: c.name, tty: true})"
        second = mutating("b", f"Object{{spec: Object.spec{{containers: {each}}}}}")
        containers = self.mutated(mutating("a", inject), second)["spec"]["containers"]
        self.assertEqual({one["name"]: one.get("tty") for one in containers}, {"app": True, "proxy": True})
        self.assertIn("request-object-of-mutations", self.differences(second))
        self.assertNotIn("request-object-of-mutations", self.differences(mutating("a", inject)))

    def test_a_policy_can_read_the_value_that_it_has_replaced(self):
        mirror = mutating("p", "[JSONPatch{op: 'replace', path: '/spec/containers/0/image', value: 'mirror/app:1'}]")
        images = (
            "{'before': string(request.object.spec.containers[0].image), "
            "'after': string(object.spec.containers[0].image)}"
        )
        note = mutating("p", f"Object{{metadata: Object.metadata{{annotations: {images}}}}}")
        policy = with_spec(mirror, mutations=mirror["spec"]["mutations"] + note["spec"]["mutations"])
        self.assertEqual(self.mutated(policy)["metadata"]["annotations"], {"before": "app:1", "after": "mirror/app:1"})


class ExcludedNames(Admission):
    POLICY = mutating(
        "p",
        LABEL,
        matchConstraints=matching("pods", "configmaps")
        | {"excludeResourceRules": matching("pods", "configmaps", resourceNames=["other", "api"])["resourceRules"]},
        autogen=PODS_ONLY,
    )
    HASH = {"pod-template-hash": "5d9c"}
    EXCLUDED = ({"name": "api"}, {"generateName": "api-"}, {"generateName": "api-5d9c-", "labels": HASH})
    MUTATED = (
        {"name": "api-0", "generateName": "api-"},
        {"generateName": "api"},
        {"generateName": "api-admin-"},
        {"generateName": "api-admin-", "labels": HASH},
        {"generateName": "api-5d9c-"},
        {"generateName": "api-admin-5d9c-", "labels": HASH},
        {"generateName": "apiary-5d9c-", "labels": HASH},
    )

    def is_mutated(self, policy, metadata, item=None):
        return bool(
            self.patched_paths([policy], (item or pod()) | {"metadata": {"name": "", "namespace": "shop"} | metadata})
        )

    def test_an_excluded_name_covers_only_its_object_and_its_workloads_pods(self):
        self.write("source.yaml", self.POLICY)
        forms = self.POLICY, self.cli("autogen source.yaml --target native", 0)
        for form, metadata in itertools.product(forms, self.EXCLUDED + self.MUTATED):
            self.assertEqual(self.is_mutated(form, metadata), metadata in self.MUTATED, (form, metadata))
        for form in forms:
            self.assertTrue(self.is_mutated(form, {"generateName": "api-"}, obj("v1", "ConfigMap", "")))
        self.assertIn("excluded-names", self.differences(self.POLICY))

    def test_a_selected_name_is_still_a_prefix(self):
        policy = mutating("p", LABEL, matchConstraints=matching("pods", resourceNames=["api"]))
        self.assertTrue(self.is_mutated(policy, {"generateName": "api-admin-5d9c-"}))
        self.assertNotIn("excluded-names", self.differences(policy))
