"""`check` warns of common mistakes, and the line that it shows corrects each of them."""

import json
import re

from scenario import Object, Scenario, classic, deployment, native, obj, pod, validating


def with_operations(policy: Object, *operations: str) -> Object:
    rule = {**policy["spec"]["matchConstraints"]["resourceRules"][0], "operations": operations}
    policy["spec"]["matchConstraints"] = {"resourceRules": [rule]}
    return policy


def mutating(patch_type: str, expression: str, **spec: object) -> Object:
    policy = validating("p")
    field = "jsonPatch" if patch_type == "JSONPatch" else "applyConfiguration"
    mutations = [{"patchType": patch_type, field: {"expression": expression}}]
    return {
        **policy,
        "kind": "MutatingPolicy",
        "spec": {"matchConstraints": policy["spec"]["matchConstraints"], "mutations": mutations, **spec},
    }


def limited(name: str, memory: str) -> Object:
    return pod(name, containers=[{"name": "app", "image": "app:1", "resources": {"limits": {"memory": memory}}}])


class Mistakes(Scenario):
    def correction(self, policy: Object, text: str, *others: Object, is_refused: bool = False) -> str:
        """The last piece of code in the help of the only warning, apart from one that says that the webhook refuses."""
        self.write("p.yaml", policy, *others)
        self.cli(
            "check --strict p.yaml", 1, text, *(("2 warnings", "webhook refuses") if is_refused else ("1 warning",))
        )
        hints = re.findall(r'"hint": *("(?:[^"\\]|\\.)*")', self.cli("check p.yaml -o json", 0))
        return re.findall("`([^`]*)`", json.loads(hints[0]))[-1]

    def clean(self, *documents: Object) -> None:
        self.write("p.yaml", *documents)
        self.cli("check --strict p.yaml", 0)

    def results(self, *objects: Object, flags: str = "") -> list[str]:
        self.write("r.yaml", *objects)
        return [result for _, _, result in self.verdicts(f"apply p.yaml -r r.yaml --show-passes {flags}")]

    def test_quantities(self) -> None:
        for comparison in (
            "c.resources.limits.memory <= '4Gi'",
            "'4Gi' >= c.resources.limits['memory']",
            "c.?resources.?limits.?memory.orValue('0') < '4294967297'",
            "string(c.resources.limits.memory) <= variables.most",
        ):
            policy = validating("p", f"variables.most != '' && object.spec.containers.all(c, {comparison})")
            policy["spec"]["variables"] = [{"name": "most", "expression": "'4Gi'"}]
            policy["spec"]["validations"] = [{"expression": self.correction(policy, "compared as text")}]
            self.clean(policy)
            self.assertEqual(self.results(limited("a", "16Gi"), limited("b", "512Mi")), ["fail", "pass"])
        self.correction(validating("p", "object.spec.containers[0].resources.limits.cpu == '0.5'"), "compared as text")
        self.clean(
            validating(
                "p",
                "object.metadata.name < 'm'",
                "object.spec.containers[0].resources.limits.cpu > '0'",
                "object.spec.containers[0].resources.limits.memory == '1Gi'",
            )
        )

    def test_braces_in_a_message(self) -> None:
        policy = validating("p", "object.spec.containers.all(c, c.image.startsWith('ok'))")
        validation = policy["spec"]["validations"][0]
        validation["message"] = "{{ request.object.metadata.name }} can't use {{ c.image }}"
        line = self.correction(policy, "printed as it is")
        del validation["message"]
        validation["messageExpression"] = json.loads(line.removeprefix("messageExpression: "))
        self.clean(policy)
        self.write("r.yaml", pod(containers=[{"name": "a", "image": "ok:1"}, {"name": "b", "image": "bad:1"}]))
        self.cli("apply p.yaml -r r.yaml", 1, "web can't use bad:1\n")
        validation["messageExpression"] = "'bad: {{ object.metadata.name }}'"
        validation["messageExpression"] = self.correction(policy, "printed as it is")
        self.clean(policy)
        self.cli("apply p.yaml -r r.yaml", 1, "bad: web\n")

    def test_null_objects(self) -> None:
        same = "object.metadata.name == oldObject.metadata.name"
        for operations in (("CREATE", "UPDATE"), ("UPDATE", "DELETE")):
            line = self.correction(with_operations(validating("p", same), *operations), "is null")
            self.clean(with_operations(validating("p", line), *operations))
            self.assertEqual(self.results(pod(), flags="--operation " + min(operations)), ["pass"])
        for guarded in (
            f"oldObject == null || {same}",
            f"request.operation != 'UPDATE' || {same}",
            f"request.operation in ['CREATE'] || {same}",
            f"oldObject != null ? {same} : true",
            f"!has(oldObject.metadata) || {same}",
            "oldObject.?metadata.?name.orValue('') != 'a'",
        ):
            self.clean(validating("p", guarded))
        self.correction(validating("p", f"request.operation == 'UPDATE' || {same}"), "is null")
        policy = validating("p", "variables.old == 'a'")
        policy["spec"]["variables"] = [{"name": "old", "expression": "oldObject.metadata.name"}]
        self.correction(policy, "is null", is_refused=True)
        policy["spec"]["matchConditions"] = [{"name": "update", "expression": "request.operation == 'UPDATE'"}]
        self.clean(policy)

    def test_the_help_names_the_null_object(self) -> None:
        self.write("p.yaml", validating("p", "object.metadata.name == oldObject.metadata.name"))
        self.write("r.yaml", pod())
        self.cli("apply p.yaml -r r.yaml", 1, "`oldObject` is null on CREATE", absent="has(object.metadata)")

    def test_a_cel_rule_without_operations(self) -> None:
        policy = classic("p", validate={"cel": {"expressions": [{"expression": "object.spec.containers.size() > 0"}]}})
        self.correction(policy, "operations: [CREATE, UPDATE]")
        self.assertEqual(self.results(pod(), flags="--operation DELETE"), ["fail"])
        policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["operations"] = ["CREATE", "UPDATE"]
        self.clean(policy)

    def test_atomic_fields(self) -> None:
        source = "Object{spec: Object.spec{tolerations: [Object.spec.tolerations{key: 'spot', operator: 'Exists'}]}}"
        self.write("r.yaml", pod("a"), pod("b", tolerations=[{"key": "own", "operator": "Exists"}]))
        # Only the author knows whether a list is to grow, and which item of a list is meant.
        for field in (
            "tolerations: [Object.spec.tolerations{key: 'spot', operator: 'Exists'}]",
            "containers: [Object.spec.containers{name: 'sidecar', args: ['run']}]",
            "nodeSelector: object.metadata.labels",
        ):
            self.write("p.yaml", mutating("ApplyConfiguration", "Object{spec: Object.spec{" + field + "}}"))
            self.cli("check --strict p.yaml", 1, "is atomic", "useServerSideApply", absent="JSONPatch{")
        self.write("p.yaml", mutating("ApplyConfiguration", source))
        self.cli("apply p.yaml -r r.yaml", 1, "use patchType JSONPatch")
        self.correction(
            mutating("ApplyConfiguration", "Object{spec: Object.spec{nodeSelector: {'a': 'b'}}}"),
            "is atomic",
            is_refused=True,
        )
        self.clean(mutating("ApplyConfiguration", source, evaluation={"useServerSideApply": True}))
        self.clean(
            mutating("ApplyConfiguration", "Object{spec: Object.spec{containers: [Object.spec.containers{name: 'a'}]}}")
        )

    def test_slashes_in_keys(self) -> None:
        labelled = pod()
        labelled["metadata"]["labels"] = {"app": "web"}
        self.write("r.yaml", labelled)
        for path in ("'/metadata/labels/corp.example/spot'", "'/metadata/labels/' + 'corp.example/spot'"):
            line = self.correction(mutating("JSONPatch", f"[JSONPatch{{op: 'add', path: {path}, value: 'a'}}]"), "`~1`")
            self.cli("apply p.yaml -r r.yaml", 1, "corp.example~1spot")
            self.clean(mutating("JSONPatch", line))
            self.cli("apply p.yaml -r r.yaml", 0, "corp.example/spot")
        source = "[JSONPatch{op: 'add', path: '/spec/containers/' + string(0) + '/resources/limits/a.example/gpu', value: '1'}]"
        self.assertIn("limits/a.example~1gpu", self.correction(mutating("JSONPatch", source), "`~1`"))
        patch = "- {op: add, path: '/metadata/annotations/a.example/b', value: '{{ request.name }}'}"
        self.assertEqual(
            self.correction(classic("p", mutate={"patchesJson6902": patch}), "`~1`"),
            "path: /metadata/annotations/a.example~1b",
        )

    def test_hints_for_apply_configurations(self) -> None:
        for source, hint in (
            ("{metadata: {labels: {'a': 'b'}}}", "Object{metadata:"),
            ("{'metadata': {'labels': {'a': 'b'}}}", "Object{metadata:"),
            ("Object{spec: Object.spec{tolerations: [{'key': 'a', 'tolerationSeconds': 5}]}}", "dyn(5)"),
        ):
            self.write("p.yaml", mutating("ApplyConfiguration", source))
            self.cli("check p.yaml", 2, hint)

    def test_autogen_moves_the_name(self) -> None:
        condition = {"key": "{{ request.object.metadata.name }}", "operator": "NotEquals", "value": "tools"}
        policy = classic("p", preconditions={"all": [condition]}, validate={"pattern": {"spec": {"=(hostPID)": False}}})
        condition["key"] = json.loads(self.correction(policy, "of the Pod template").removeprefix("key: "))
        self.clean(policy)
        self.assertEqual(self.results(deployment()), ["pass"])
        policy = classic("p", validate={"pattern": {"metadata": {"namespace": "!default"}}})
        name, value = self.correction(policy, "of the Pod template").split(": ")
        policy["metadata"]["annotations"] = {name: value}
        self.clean(policy)
        policy = classic("p", validate={"cel": {"expressions": [{"expression": "object.metadata.name != 'a'"}]}})
        policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["operations"] = ["CREATE"]
        self.assertEqual(self.correction(policy, "of the Pod template"), "request.name != 'a'")

    def test_current_value_in_a_list(self) -> None:
        container = {"(name)": "*", "image": "{{ replace_all('{{@}}', 'a.test', 'b.test') }}"}
        line = self.correction(
            classic("p", mutate={"patchStrategicMerge": {"spec": {"containers": [container]}}}),
            "list: request.object.spec.containers",
        )
        container = {"name": "{{ element.name }}", "image": json.loads(line.removeprefix("image: "))}
        self.clean(
            classic(
                "p",
                mutate={
                    "foreach": [
                        {
                            "list": "request.object.spec.containers",
                            "patchStrategicMerge": {"spec": {"containers": [container]}},
                        }
                    ]
                },
            )
        )
        self.write("r.yaml", pod(containers=[{"name": name, "image": f"a.test/{name}:1"} for name in ("web", "proxy")]))
        self.cli("apply p.yaml -r r.yaml", 0, "b.test/web:1", "b.test/proxy:1")
        self.clean(classic("p", mutate={"patchStrategicMerge": {"spec": {"hostname": "{{@}}-a"}}}))

    def test_namespace_in_a_native_condition(self) -> None:
        policy, binding = native("p", "true")
        policy["spec"]["matchConditions"] = [{"name": "a", "expression": "namespaceObject.metadata.name != 'a'"}]
        self.assertEqual(self.correction(policy, "always null", binding), "request.namespace != 'a'")
        self.clean({**validating("p"), "spec": policy["spec"]})

    def test_the_classic_annotation(self) -> None:
        for named, results in (("none", []), ("Deployment", ["fail"])):
            policy = validating("p", "false")
            policy["metadata"]["annotations"] = {"pod-policies.kyverno.io/autogen-controllers": named}
            controllers = re.findall(r"\[(.*)\]", self.correction(policy, "only classic policies"))[0]
            policy["spec"]["autogen"] = {"podControllers": {"controllers": controllers.split()}}
            self.clean(policy)
            self.assertEqual(self.results(deployment(), flags="--allow-empty"), results)

    def test_the_body_of_a_subresource(self) -> None:
        self.write("p.yaml", classic("p", "PodExecOptions", validate={"deny": {}}))
        self.cli("check p.yaml", 2, "kinds: [Pod/exec]")

    def test_a_namespaced_policy_lists_namespaces(self) -> None:
        spec = validating("p", "resource.List('v1', 'namespaces').items.size() == 0")["spec"]
        self.correction(
            obj(
                "policies.kyverno.io/v1",
                "NamespacedValidatingPolicy",
                "p",
                metadata={"namespace": "default"},
                spec=spec,
            ),
            "cannot list",
        )
        self.assertEqual(self.results(pod()), ["error"])

    def test_a_string_in_the_place_of_labels(self) -> None:
        def lists(kind: str, arguments: str) -> Object:
            spec = validating("p", f"resource.List('v1', 'pods', {arguments}).items.size() >= 0")["spec"]
            if arguments == "variables.ns":
                spec["variables"] = [{"name": "ns", "expression": "object.metadata.namespace"}]
            return obj(
                "policies.kyverno.io/v1",
                kind,
                "p",
                metadata={"namespace": "default"} if "Namespaced" in kind else {},
                spec=spec,
            )

        for namespace in ("object.metadata.namespace", "variables.ns"):
            self.write("p.yaml", lists("NamespacedValidatingPolicy", namespace))
            self.cli(
                "check --strict p.yaml", 1, f"`{namespace}` is a string", "take no namespace", "0 errors, 1 warning"
            )
            self.assertEqual(self.results(pod()), ["error"])
            self.clean(lists("ValidatingPolicy", namespace))
        self.clean(lists("NamespacedValidatingPolicy", "object.metadata.labels"))
        self.write("p.yaml", lists("ValidatingPolicy", "'default', object.metadata.name"))
        self.cli("check --strict p.yaml", 1, "argument 4 of `resource.List` must be a map(string, string)")
