"""Large honest objects pass, and a limit that refuses one says what to do. growth_test.py has the hostile ones."""

import base64
import json
import random
import sys

import unit
from tally import BINARY, ROOT

sys.path.append(str(ROOT / "tests/growth"))
import growth
import lasting_memory
import meeting_lists
from growth_objects import NAMESPACE, cel, classic, pod, review
from meeting_lists import ENV, in_container, named, pod_with, variable, when, words

ALL_ENV = "request.object.spec.containers[].env[]"
CREDENTIAL = r"(?i)(api|secret)[\w.-]{0,200}[:=]\s{0,5}[\w.=-]{10,150}"


def with_variables(count, *more):
    return pod_with(env=[*named("V{}", count, value="old"), *more])


def patch_of(response):
    return {one["path"]: one.get("value") for one in json.loads(base64.b64decode(response["patch"]))}


class Served(unit.Case):
    def serve(self, *documents, **options):
        self.replica = self.enterContext(growth.Replica(BINARY, self.directory, *documents, **options))

    def ask(self, obj, mebibytes=growth.REQUEST_MIB):
        result = growth.Result("request", "")
        response = self.replica.measure(result, obj, "/admit")
        self.assertLessEqual(result.mebibytes, mebibytes)
        return response

    def assert_admitted(self, obj, **limit):
        response = self.ask(obj, **limit)
        self.assertTrue(response.get("allowed") and "warnings" not in response, json.dumps(response)[:500])
        return response

    def assert_denied(self, obj, pattern):
        response = self.ask(obj)
        self.assertIs(response.get("allowed"), False, json.dumps(response)[:500])
        self.assertRegex(response["status"]["message"], pattern)
        return response


class Loops(Served):
    """Each loop is long enough to free what its elements have left behind, several times."""

    def test_a_validation_reaches_the_last_element(self):
        names = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "names", "namespace": NAMESPACE}}
        names["data"] = {"all": json.dumps(words("BAD{}", 1000))}
        # The entries are first read inside the loop, and `late` only after memory has been freed.
        context = [
            {"name": "names", "configMap": {"name": "names", "namespace": NAMESPACE}},
            {"name": "late", "variable": {"value": "BAD-" + variable("request.name")}},
        ]
        conditions = when(variable("element.name"), "AnyIn", variable("parse_json(names.data.all)"))["all"]
        conditions += when(
            variable("starts_with(element.name, 'V5') && late || 'none'"), "Equals", variable("element.value")
        )["all"]
        loop = {"list": ENV, "deny": {"conditions": {"any": conditions}}}
        self.serve(classic({"context": context, "validate": {"message": "a bad name", "foreach": [loop]}}), names)
        self.assert_admitted(with_variables(1200), mebibytes=16)
        self.assert_denied(with_variables(1200, {"name": "BAD7"}), "a bad name")
        self.assert_denied(with_variables(1200, {"name": "V5x", "value": "BAD-web"}), "a bad name")

    def test_each_kind_of_mutation_changes_every_element(self):
        new = variable("element.name") + "-" + variable("element.value")
        merge = {
            "patchStrategicMerge": in_container(
                **{"(name)": "*", "env": [{"(name)": variable("element.name"), "value": new}]}
            )
        }
        operation = (
            f"- {{op: replace, path: '/spec/containers/0/env/{variable('elementIndex')}/value', value: '{new}'}}"
        )
        costly = {"preconditions": when(variable(f"length({ALL_ENV}.name)"), "GreaterThan", 0)}
        for name, loop in {
            "merge": {"list": ENV} | merge,
            "JSON Patch": {"list": ENV, "patchesJson6902": operation} | costly,
            "nested": {"list": ENV, "foreach": [{"list": "[element]"} | merge]},
        }.items():
            with self.subTest(name):
                self.serve(classic({"mutate": {"foreach": [loop]}}))
                patch = patch_of(self.assert_admitted(with_variables(500), mebibytes=16))
                self.assertEqual(patch, {f"/spec/containers/0/env/{i}/value": f"V{i}-old" for i in range(500)})

    def test_a_later_loop_sees_the_result_of_a_long_one(self):
        labels = {"list": ENV, "patchStrategicMerge": {"metadata": {"labels": {variable("element.name"): "a"}}}}
        count = {"metadata": {"annotations": {"data": "n" + variable("length(request.object.metadata.labels)")}}}
        self.serve(classic({"mutate": {"foreach": [labels, {"list": "['once']", "patchStrategicMerge": count}]}}))
        patch = patch_of(self.assert_admitted(with_variables(1500), mebibytes=16))
        self.assertEqual(
            patch, {"/metadata/labels": dict.fromkeys(words("V{}", 1500), "a"), "/metadata/annotations/data": "n1500"}
        )

    def test_an_element_without_memory_is_not_passed_over(self):
        hungry = when(variable("length(split(element.value, ''))"), "GreaterThan", 0)["all"] * 20
        self.serve(classic({"validate": {"foreach": [{"list": ENV, "preconditions": {"all": hungry}, "deny": {}}]}}))
        response = self.assert_denied(
            pod_with(env=[{"name": "a", "value": "a" * 300_000}, {"name": "b", "value": ""}]), "memory"
        )
        self.assertRegex(response["warnings"][0], r"more than the 64 MiB .* had used \d+ MiB.*raise")


class Texts(Served):
    def test_a_quoted_variable_holds_what_the_api_server_stores(self):
        found = variable("contains('%s', 'KEY')" % variable("request.object.spec.containers[0].args"))
        self.serve(classic({"validate": {"message": "has a key", "deny": {"conditions": when(found, "Equals", True)}}}))
        self.assert_admitted(pod_with(args=["<" * 1_400_000]))
        self.assert_denied(pod_with(args=["<" * 1_400_000, "KEY"]), "has a key")

    def searching(self, failure_policy):
        rule = when(variable(f"regex_match('{CREDENTIAL}', request.object.spec.containers[0].args[0])"), "Equals", True)
        validate = {"message": "a secret", "deny": {"conditions": rule}}
        return classic({"validate": validate}, namespace=NAMESPACE, failure_policy=failure_policy)

    def test_a_tenant_searches_a_long_text_up_to_a_named_limit(self):
        limit = r"a text of 1400000 bytes is too long .* \d+ instructions may search \d+ bytes; split"
        self.serve(self.searching("Fail"))
        self.assert_admitted(pod_with(args=["a" * 400_000]))
        self.assert_denied(pod_with(args=["a" * 400_000 + " secret: 0123456789"]), "a secret")
        self.assert_denied(pod_with(args=["a" * 1_400_000]), limit)
        self.serve(self.searching("Ignore"))
        response = self.ask(pod_with(args=["a" * 1_400_000]))
        self.assertTrue(response["allowed"])
        self.assertRegex(response["warnings"][0], limit)

    def test_regular_expressions_keep_little_memory(self):
        for seed in (6, 7, 10):
            result = growth.run_series(BINARY, self.directory, *lasting_memory.draw(random.Random(seed)))
            self.assertEqual(result.problem, "", result)


class PodSecurity(Served):
    def test_the_violations_of_the_largest_pod_fit_into_its_memory(self):
        policy = classic({"validate": {"podSecurity": {"level": "restricted", "version": "latest"}}})
        self.serve(*(policy | {"metadata": {"name": name}} for name in "abc"))
        self.assert_denied(pod_with(containers=named("c{}", 38_000, image="a")), "violates PodSecurity")

    def test_exclusions_cover_thousands_of_containers(self):
        exclude = [{"controlName": "Privileged Containers", "images": ["agent"]}]
        self.serve(
            classic({"validate": {"podSecurity": {"level": "baseline", "version": "latest", "exclude": exclude}}})
        )
        agents = named("c{}", 4000, image="agent", securityContext={"privileged": True})
        self.assert_admitted(pod_with(containers=agents), mebibytes=32)
        self.assert_denied(
            pod_with(containers=[*agents, agents[0] | {"name": "app", "image": "app"}]), r"containers\[4000\]"
        )


class Deadline(Served):
    def test_a_stopped_comparison_is_no_verdict(self):
        """The last argument is forbidden, and an interrupted comparison would not find it."""
        case = meeting_lists.build(random.Random(0), "condition")
        container = case.object["spec"]["containers"][0]
        container["args"].append(container["command"][-1])
        rule = when(variable(meeting_lists.ARGS), "AnyIn", variable(meeting_lists.COMMAND))
        self.serve(classic({"validate": {"deny": {"conditions": rule}}}), timeout=1)
        self.assertRegex(self.ask(case.object).get("reason", "a verdict"), "ran out of time|in time|are waiting")

    def test_a_longer_list_does_not_switch_a_loop_off(self):
        """Each of these policies needs a minute or more, and has reused its 4 MiB after a few milliseconds."""
        forbidden = when(variable("element.name"), "AnyIn", variable(meeting_lists.ARGS))
        anchors = [{"(name)": name, "value": "new"} for name in words("x{}*", 9000)]
        for rule in (
            {"validate": {"foreach": [{"list": ENV, "deny": {"conditions": forbidden}}]}},
            {"mutate": {"patchStrategicMerge": in_container(name="c0", env=anchors)}},
        ):
            with self.subTest(next(iter(rule))):
                self.serve(classic(rule, failure_policy="Ignore"), timeout=6, memory="32MiB")
                obj = pod_with(env=named("V{}", 30_000), args=["a"] * 150_000 + ["V29999"])
                self.assert_denied(obj, "ran out of time|interrupted")


class Bodies(Served):
    def setUp(self):
        super().setUp()
        self.serve(cel("ValidatingPolicy", validations=[{"expression": "!has(object.spec.hostPID)", "message": "no"}]))

    def post(self, body, length=None):
        with self.replica.connection() as connection:
            headers = {"Content-Type": "application/json", "Content-Length": length or len(body)}
            connection.request("POST", "/admit?timeout=30s", body, headers)
            answer = connection.getresponse()
            return answer.status, answer.read().decode()

    def test_the_escaped_form_of_a_stored_object_is_judged(self):
        obj = pod_with(args=["\x01" * 1_500_000])
        obj["spec"]["hostPID"] = True
        request = review(obj, old=obj)
        request["request"]["operation"] = "CREATE"
        status, text = self.post(json.dumps(request))
        self.assertEqual((status, json.loads(text)["response"]["allowed"]), (200, False))

    def test_a_review_is_parsed_within_the_memory_of_a_request(self):
        status, text = self.post(json.dumps(review(pod())).replace('"tenant"', f"[{'0,' * 10_000_000}0]"))
        self.assertRegex(f"{status} {text}", r"^500 .*its 200\d+ bytes need more than the 96 MiB.*raise")
        self.assertLess(self.replica.usage()[0], growth.REQUEST_MIB + 32)

    def test_a_larger_body_names_the_flag(self):
        status, text = self.post("", length=21 << 20)
        self.assertRegex(f"{status} {text}", "^413 .*22020096 bytes, and --max-body allows 20971520")
