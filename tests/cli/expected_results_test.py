"""A green `test --strict` has compared everything that the test file expects."""

import json
import pathlib
import shutil

from policy_samples import CEL, LABEL, merging, mutating, with_spec
from scenario import PINNED, POD_RULES, Scenario, classic, native, obj, pod, validating
from tally import CORPUS

import yaml

HOST_PID = with_spec(validating("p"), validations=[{"expression": "!object.spec.hostPID", "message": "no hostPID"}])


def config_map(name, namespace="default", **data):
    return obj("v1", "ConfigMap", name, metadata={"namespace": namespace}, data=data)


def result(outcome="pass", name="web", **fields):
    return {"policy": "p", "kind": "Pod", "resources": [name], "result": outcome} | fields


def generating(**fields):
    target = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "namespace": "default",
        "name": "{{ request.object.metadata.name }}",
        "data": {"data": {"a": "b"}},
    }
    return target | fields


class Suite(Scenario):
    def suite(self, policies, resources, *results, **fields):
        self.write("policies.yaml", *policies)
        self.write("resources.yaml", *resources)
        files = {"policies": ["policies.yaml"], "resources": ["resources.yaml"]}
        self.write("kyverno-test.yaml", obj("cli.kyverno.io/v1alpha1", "Test", "t", results=results, **files | fields))

    def passes(self, flags=""):
        self.cli(f"test . --strict {flags}", 0, absent="warning")

    def is_noted(self, text):
        self.cli("test .", 0, "kyverno-test.yaml:", text)
        self.cli("test . --strict", 1, text)


class ExpectedObjects(Suite):
    def test_each_way_to_generate_too_few(self):
        self.write("expected.yaml", config_map("x", a="b"), config_map("w", a="b"))
        sources = [config_map(name, "source", a="b") for name in "xw"]
        for source in sources:
            source["metadata"]["labels"] = {"app.kubernetes.io/managed-by": source["metadata"]["name"]}
        self.write("sources.yaml", *sources)
        for names in ["x", "w"], ["x"], []:
            made = "{'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({'name': n}), 'data': dyn({'a': 'b'})}"
            expression = f"generator.Apply('default', ['x', 'w'].filter(n, n in {names}).map(n, {made}))"
            loop = generating(
                name="{{ element }}",
                list="['x', 'w']",
                preconditions={"all": [{"key": "{{ element }}", "operator": "AnyIn", "value": [*names, "z"]}]},
                context=[{"name": "b", "variable": {"value": "b"}}],
                data={"data": {"a": "{{ b }}"}},
            )
            selector = {
                "matchExpressions": [{"key": "app.kubernetes.io/managed-by", "operator": "In", "values": [*names, "z"]}]
            }
            clones = {
                "namespace": "default",
                "cloneList": {"namespace": "source", "kinds": ["v1/ConfigMap"], "selector": selector},
            }
            for policy in (
                obj(
                    CEL,
                    "GeneratingPolicy",
                    "p",
                    spec={"matchConstraints": POD_RULES, "generate": [{"expression": expression}]},
                ),
                classic("p", generate={"foreach": [loop]}),
                classic("p", generate=clones),
                classic("p", generate={"foreach": [clones | {"list": "['once']"}]}),
            ):
                with self.subTest(policy):
                    self.suite(
                        [policy], [pod()], result(generatedResource="expected.yaml", cloneSourceResource="sources.yaml")
                    )
                    if "w" in names:
                        self.passes()
                    else:
                        self.is_noted("expected.yaml expects ConfigMap default/w")

    def test_results_may_share_a_file(self):
        self.write("expected.yaml", config_map("x", a="b"), config_map("w", a="b"))
        inputs = [classic("p", generate=generating())], [pod("x"), pod("w")]
        results = [result(name=name, generatedResource="expected.yaml") for name in "xw"]
        self.suite(*inputs, *results)
        self.passes()
        self.passes("-t resource=x")
        self.suite(*inputs, results[0])
        self.is_noted("ConfigMap default/w")

    def test_a_second_object_of_one_name_is_compared_too(self):
        self.write("expected.yaml", config_map("web", a="b"), config_map("web", a="c"))
        self.suite([classic("p", generate=generating())], [pod()], result(generatedResource="expected.yaml"))
        self.is_noted("with that content")

    def test_a_missing_file_that_nothing_is_compared_with(self):
        policy = classic("p", generate={"foreach": [generating(list="`[]`")]})
        self.suite([policy], [pod()], result(generatedResource="typo.yaml"))
        self.is_noted("typo.yaml")

    def test_empty_items_count_and_empty_members_do_not(self):
        def network(**spec):
            return obj("networking.k8s.io/v1", "NetworkPolicy", "web", spec={"policyTypes": ["Ingress"]} | spec)

        rules = [[], [{}], [{"from": [{"podSelector": {}}]}]]
        for made in rules:
            target = generating(
                apiVersion="networking.k8s.io/v1", kind="NetworkPolicy", data={"spec": network(ingress=made)["spec"]}
            )
            self.suite([classic("p", generate=target)], [pod()], result(generatedResource="expected.yaml"))
            for expected in rules:
                self.write("expected.yaml", network(ingress=expected, podSelector={}, egress=None))
                if made == expected:
                    self.passes()
                else:
                    self.is_noted("empty list item: spec.ingress")

    def test_patched_objects(self):
        self.suite([merging("p", {"spec": {"hostPID": False}})], [pod()], result(patchedResources="expected.yaml"))
        self.write("expected.yaml", pod(hostPID=False, tolerations=[]))
        self.passes()
        self.write("expected.yaml", pod(hostPID=False, tolerations=[{}]))
        self.is_noted("spec.tolerations")
        self.write("expected.yaml", pod(hostPID=False), pod("other"))
        self.is_noted("expects Pod other")

    def test_a_target_that_stays_unchanged(self):
        rules = {"resourceRules": [POD_RULES["resourceRules"][0] | {"resources": ["configmaps"]}]}
        target = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "namespace": "default",
            "context": [{"name": "mode", "variable": {"jmesPath": "target.data.mode"}}],
            "preconditions": {"all": [{"key": "{{ mode }}", "operator": "Equals", "value": "on"}]},
        }
        labelled = config_map("done", mode="on")
        labelled["metadata"]["labels"] = {"a": "b"}
        for policy in (
            mutating(
                "p",
                LABEL,
                targetMatchConstraints=rules,
                evaluation={"mutateExisting": {"enabled": True}},
                targetMatchConditions=[{"name": "c", "expression": "object.data.mode == 'on'"}],
            ),
            classic("p", mutate={"targets": [target], "patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}}),
        ):

            def expect(outcome, name, policy=policy):
                self.suite([policy], [pod()], result(outcome, name, kind="ConfigMap"), targetResources=["targets.yaml"])

            with self.subTest(policy["kind"]):
                self.write(
                    "targets.yaml",
                    config_map("changed", mode="on"),
                    config_map("kept", mode="off"),
                    config_map("web", mode="off"),
                    labelled,
                )
                for name in "kept", "web", "done":
                    expect("skip", name)
                    self.passes()
                expect("skip", "changed")
                self.cli("test .", 1, "Want skip, got pass")
                expect("pass", "kept")
                self.cli("test . --strict", 1, 'no policy changes the target "kept"')
                self.write("targets.yaml", config_map("kept", other="off"))
                expect("skip", "kept")
                self.cli("test .", 1, "Want skip, got error")


class Checks(Suite):
    def check(self, status, *texts, **check):
        self.suite(
            [HOST_PID, PINNED],
            [pod(hostPID=True), config_map("other")],
            checks=[{"match": {"policy": {"kind": "ValidatingPolicy"}}} | check],
        )
        self.cli("test . --strict", status, *texts)

    def test_both_languages_decide(self):
        for tree, holds in (
            ({"(object.status == 'fail')": True}, True),
            ({"(object.status != 'fail')": True}, False),
            ({"(status != 'fail')": True}, False),
            ({"(type(@) == 'object' && @.object == null)": True}, True),
            ({"(['pass', 'fail'].exists(s, s == object.status))": True}, True),
            ({"message": {"(object.contains('hostPID'))": True}}, True),
            ({"(size(object.message))": "(2 * 5)"}, True),
            ({"status": '("fail")'}, True),
            ({"([object.status])": '(["fail"])'}, True),
            ({'("status")': "fail"}, True),
            ({"status->object": "($object)"}, True),
            ({"~i.(object.message.split(' '))->words": "(bindings.words[bindings.i])"}, True),
            ({"~.(object.message.split(' '))->words": "(bindings.words[0])"}, False),
        ):
            with self.subTest(tree):
                self.check(int(not holds), **{"assert": tree})
                self.check(int(holds), error=tree)

    def test_a_broken_expression_fails_in_every_tree(self):
        for text in ("(object.statos != 'fail')", '(object.status != `"fail"`)', "(bindings.none == 1)"):
            self.check(1, text, **{"assert": {text: True}})
            self.check(1, text, error={text: True})
            self.check(1, text, match={"resource": {text: True}}, error={"status": "skip"})

    def test_cel_selects_results(self):
        match = {"resource": {"(object.spec.hostPID)": True}, "rule": {"(object.name != 'validation')": True}}
        self.check(0, match=match, error={"status": "fail"})
        self.check(1, "expected to fail", match=match, error={"status": "pass"})

    def test_the_result_of_a_validating_policy_has_a_name(self):
        for name in "validation", "":
            self.check(0, match={"rule": {"name": name}}, **{"assert": {"name": name, "status": "fail"}})
        self.suite([HOST_PID], [pod(hostPID=True)], result("fail", rule="validation"))
        self.passes()
        self.suite([mutating("p", LABEL)], [pod()], result(rule="validation"))
        self.is_noted('has no rule "validation"')


class Messages(Suite):
    def test_a_broken_message_in_each_family(self):
        validations = [{"expression": "false", "messageExpression": "'ask ' + object.spec.hostname"}]
        text = {"message": "ask {{ request.object.spec.hostname }}"}
        pattern = {"spec": {"hostPID": True}}
        policy, binding = native("p")
        for policies in (
            [with_spec(HOST_PID, validations=validations, failurePolicy="Ignore")],
            [with_spec(policy, validations=[{"expression": "false"}, *validations]), binding],
            [classic("p", validate={"cel": {"expressions": validations}})],
            [classic("p", validate=text | {"pattern": pattern})],
            [classic("p", validate=text | {"anyPattern": [pattern]})],
            [classic("p", validate=text | {"foreach": [{"list": "['a']", "deny": {}}]})],
        ):
            with self.subTest(policies):
                self.suite(policies, [pod(hostname="a")], result("fail"))
                self.passes()
                self.suite(policies, [pod()], result("fail"))
                self.is_noted("message cannot be evaluated")
                self.suite(policies, [pod()], checks=[{"assert": {"status": "fail"}}])
                self.is_noted("message cannot be evaluated")


class Inputs(Suite):
    def test_a_mock_may_project_with_cel(self):
        policy = validating("p", "globalContext.Get('teams', 'count') == 2")
        for projection, status, text in (
            ({"expression": "size(object)"}, 0, "1 test"),
            ({"expression": "size(object) + 1"}, 1, "Want pass, got fail"),
            ({"expression": "size("}, 2, "projections[0].expression"),
            ({"expression": "2", "path": "length(@)"}, 2, "projections[0]"),
        ):
            entry = {
                "name": "teams",
                "data": {"items": ["a", "b"]},
                "fieldPath": "items",
                "projections": [{"name": "count"} | projection],
            }
            self.suite([policy], [pod()], result(), globalContextEntries=[entry])
            self.cli("test .", status, text)

    def test_deprecations_fail_on_request(self):
        self.suite([HOST_PID], [pod(hostPID=True)], result("fail"))
        self.passes("--warnings-as-errors")
        self.write("values.yaml", {"globalValues": {}})
        for policies, fields in (
            ([HOST_PID, PINNED], {}),
            ([HOST_PID], {"apiVersion": ""}),
            ([HOST_PID], {"variables": "values.yaml"}),
        ):
            self.suite(policies, [pod(hostPID=True)], result("fail"), **fields)
            self.cli("test . --strict", 0)
            self.cli("test . --warnings-as-errors", 1, "deprecated")

    def test_a_bundle_needs_the_flag_for_registries(self):
        self.suite([HOST_PID], [pod(hostPID=True)], result("fail"), exceptions=["oci://127.0.0.1:1/bundle:1"])
        self.cli(f"test {self.root}", 2, "needs --registry")


class Library(Scenario):
    def failures(self, tests):
        """The test files that have a failed case."""
        output = self.cli(f"test --strict -o json {' '.join(map(str, tests))}", None)
        return {
            pathlib.Path(test["file"])
            for test in json.loads(output)["tests"]
            if not all(row["ok"] for row in test["rows"])
        }

    def test_an_added_or_changed_object_fails_each_suite(self):
        library = CORPUS / "kyverno-policies"
        if not library.is_dir():
            self.skipTest(f"no kyverno-policies in {CORPUS} (see ./dev suites)")
        files = {}  # for each test, one of its files of expected objects
        for test in sorted(library.rglob("kyverno-test.yaml")):
            results = yaml.load(test.read_text(), yaml.CSafeLoader).get("results") or []
            names = sorted(
                {one[key] for one in results for key in ("generatedResource", "patchedResources") if key in one}
            )
            if names:
                copy = self.root / test.relative_to(library)
                shutil.copytree(test.parents[1], copy.parents[1], dirs_exist_ok=True, copy_function=shutil.copyfile)
                files[copy] = copy.parent / self.random.choice(names)
        failing = self.failures(files)
        files = {test: file for test, file in files.items() if test not in failing}
        self.assertGreater(len(files), 50)
        texts = {file: file.read_text() for file in files.values()}
        for edit in (
            lambda objects, one: objects.append(one | {"metadata": {"name": "added"}}),
            lambda _, one: one.update(changed=True),
            lambda _, one: one.update(changed=[{}]),
        ):
            for file, text in texts.items():
                objects = list(filter(None, yaml.load_all(text, yaml.CSafeLoader)))
                edit(objects, self.random.choice(objects))
                file.write_text(yaml.dump_all(objects, Dumper=yaml.CSafeDumper))
            self.assertEqual(files.keys() - self.failures(files), set())
