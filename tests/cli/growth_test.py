"""No small input takes a replica down: some seeds of tests/growth, and an example of each rule."""

import base64
import http.server
import json
import sys
import threading

import unit
import waiting
from tally import BINARY, ROOT

sys.path.append(str(ROOT / "tests/growth"))
import growth
from growth_objects import NAMESPACE, POD_RULE, cel, classic, pod, policy

DATA = "request.object.metadata.annotations.data"
PARSED = "{{ parse_yaml(%s) }}" % DATA
ALIASES = "[&a " + "x" * 100_000 + ", *a" * 9000 + "]"
WRITES = "/policyvalidate/detailed"
TOO_LARGE_TO_STORE = "too large for the API server to store"
TOO_LARGE_FOR_MEMORY = "too large for the policy"


def conditions(key, operator="AnyNotIn", value=("approved",)):
    return {"all": [{"key": key, "operator": operator, "value": value}]}


def ignoring(*rules):
    return classic(*rules, failure_policy="Ignore")


def tenant(**rule):
    return classic(rule, namespace=NAMESPACE)


def generating(data):
    template = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a, namespace: {NAMESPACE}}}\ndata: {data}"
    return cel("GeneratingPolicy", NAMESPACE, generate=[{"template": {"interpolate": "cel", "value": template}}])


class Growth(unit.Case):
    def replica(self, *documents, **options):
        return growth.Replica(BINARY, self.directory, *documents, **options)

    def ask(self, obj, *documents, **options):
        with self.replica(*documents, **options) as replica:
            response = replica.ask(obj)
            self.assertLess(replica.usage()[0], growth.REQUEST_MIB)
        return response

    def assert_denied(self, response, text):
        self.assertIs(response.get("allowed"), False, json.dumps(response)[:500])
        self.assertIn(text, response["status"]["message"])


class Seeds(Growth):
    def test_drawn_cases(self):
        for seed in range(1, 37):
            with self.subTest(seed=seed):
                result = growth.run(BINARY, seed)
                self.assertEqual(result.problem, "", result)


class Texts(Growth):
    def test_a_message_is_cut(self):
        response = self.ask(pod(ALIASES), ignoring({"validate": {"message": f"got {PARSED}", "deny": {}}}))
        self.assert_denied(response, 'got ["xxx')
        self.assertTrue(response["status"]["message"].endswith("x..."))

    def test_a_warning_is_cut_between_characters(self):
        check = {"expression": "false", "messageExpression": "string(object.metadata.annotations.data)"}
        response = self.ask(pod("€" * 50_000), cel("ValidatingPolicy", validationActions=["Warn"], validations=[check]))
        self.assertTrue(response["allowed"])
        self.assertTrue(response["warnings"][0].endswith("€..."))

    def test_a_message_does_not_keep_the_next_rule_from_deciding(self):
        audits = {"validate": {"failureAction": "Audit", "message": f"got {PARSED}", "deny": {}}}
        denies = {"validate": {"message": "not approved", "deny": {"conditions": conditions("{{ request.name }}")}}}
        self.assert_denied(self.ask(pod(ALIASES), ignoring(audits, denies)), "not approved")

    def test_explain_cuts_a_value(self):
        self.write("policy.json", json.dumps(classic({"validate": {"message": PARSED, "deny": {}}})))
        self.write("pod.json", json.dumps(pod(ALIASES)))
        output = self.call(*growth.CAPPED, BINARY, "explain", "policy.json", "-r", "pod.json", status=1)
        self.assertIn("x...", output)
        self.assertLess(len(output), growth.LONGEST_TEXT)

    def test_a_cut_secret_stays_out_of_the_log(self):
        value = base64.b64encode(b"confidential" * 10_000).decode()
        secret = {"apiVersion": "v1", "kind": "Secret", "metadata": pod()["metadata"], "data": {"a": value}}
        rule = {"match": {"any": [{"resources": {"kinds": ["Secret"]}}]}}
        with self.replica(
            classic(rule | {"validate": {"message": "got {{request.object.data}}", "deny": {}}})
        ) as replica:
            self.assert_denied(replica.ask(secret), value[:100])
            waiting.require("the log's entry", lambda: "a policy objects" in replica.log())
            self.assertNotIn(value[:16], replica.log())


class Data(Growth):
    def test_aliases_that_are_only_read_cost_nothing(self):
        rule = {"validate": {"deny": {"conditions": conditions("{{ length(parse_yaml(%s)) }}" % DATA, value=[9001])}}}
        self.assertTrue(self.ask(pod(ALIASES), classic(rule))["allowed"])

    def test_an_oversized_mutation_denies_in_each_family(self):
        each = {"spec": {"containers": [{"(name)": "*", "workingDir": "{{ %s }}" % DATA}]}}
        container = "Object.spec.containers{name: c.name, workingDir: object.metadata.annotations.data}"
        merge = "Object{spec: Object.spec{containers: object.spec.containers.map(c, %s)}}" % container
        mutations = [{"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": merge}}]
        spec = {"matchConstraints": {"resourceRules": [POD_RULE]}, "mutations": mutations, "failurePolicy": "Ignore"}
        native = "admissionregistration.k8s.io/v1beta1"
        for documents in (
            [ignoring({"mutate": {"patchStrategicMerge": each}})],
            [cel("MutatingPolicy", failure_policy="Ignore", mutations=mutations)],
            [
                policy(native, "MutatingAdmissionPolicy", spec | {"reinvocationPolicy": "Never"}),
                policy(native, "MutatingAdmissionPolicyBinding", {"policyName": "drawn"}),
            ],
        ):
            with self.subTest(documents[0]["kind"]), self.replica(*documents) as replica:
                patch = json.loads(base64.b64decode(replica.ask(pod("x" * 200_000, 5))["patch"]))
                self.assertEqual([one["value"] for one in patch], ["x" * 200_000] * 5)
                self.assert_denied(replica.ask(pod("x" * 200_000, 20)), TOO_LARGE_TO_STORE)
                self.assert_denied(replica.ask(pod("x" * 200_000, 1500)), "too large")

    def test_an_oversized_value_does_not_switch_a_policy_off(self):
        guarded = {"list": "request.object.spec.containers", "preconditions": conditions([PARSED]), "deny": {}}
        call = {"method": "POST", "service": {"url": "http://127.0.0.1:1"}, "data": [{"key": "a", "value": PARSED}]}
        calls = {"context": [{"name": "v", "apiCall": call | {"default": "approved"}}]}
        for rule in (
            {"validate": {"deny": {"conditions": conditions([PARSED])}}},
            {"validate": {"foreach": [guarded]}},
            {"validate": {"pattern": {"absent": PARSED}}},
            calls | {"validate": {"deny": {"conditions": conditions("{{ v }}")}}},
        ):
            with self.subTest(rule):
                self.assert_denied(self.ask(pod(ALIASES), ignoring(rule)), TOO_LARGE_FOR_MEMORY)
                rule["validate"]["failureAction"] = "Audit"
                self.assertTrue(self.ask(pod(ALIASES), ignoring(rule))["allowed"])

    def test_an_oversized_value_does_not_switch_a_cel_policy_off(self):
        escaped = pod("[&a " + "<" * 100_000 + ", *a" * 300 + "]")
        text = "json.marshal(yaml.parse(object.metadata.annotations.data))"
        for fields in (
            {"validations": [{"expression": f"{text} == ''"}]},
            {
                "validations": [{"expression": "false"}],
                "matchConditions": [{"name": "a", "expression": f"{text} != ''"}],
            },
        ):
            validating = cel("ValidatingPolicy", failure_policy="Ignore", validationActions=["Deny"], **fields)
            self.assert_denied(self.ask(escaped, validating), TOO_LARGE_FOR_MEMORY)

    def test_an_oversized_generated_object_is_an_error(self):
        generated = {"apiVersion": "v1", "kind": "ConfigMap", "name": "a", "namespace": "a", "data": {"data": PARSED}}
        self.write("policy.json", json.dumps(classic({"generate": generated})))
        self.write("pod.json", json.dumps(pod("[&a " + "x" * 100_000 + ", *a" * 40 + "]")))
        self.assertIn(TOO_LARGE_TO_STORE, self.call(BINARY, "apply", "policy.json", "-r", "pod.json", status=1))


class Loading(Growth):
    def test_only_a_new_spec_is_refused_for_its_cost(self):
        loops = {"deny": {}}
        for _ in range(100):
            loops = {"foreach": [{"list": "request.object.spec.containers"} | loops]}
        patch = "- {op: add, path: /a, value: [&a '%s'%s]}" % ("{{request.name}}" * 60, ", *a" * 60)
        letters = {"expressions": [{"expression": r"object.kind.matches(r'\pL{25}')"}]}
        types = "[[]]" + ".map(v, {v: v})" * 10 + ".map(v, [v%s]).size() > 0" % (", v" * 20)
        costly = [
            ("longer than 1 KiB", tenant(validate=loops)),
            ("24 MiB", tenant(validate={"pattern": {"a": "{{request.name}}" * 3000}})),
            ("24 MiB", tenant(mutate={"patchesJson6902": patch})),
            ("24 MiB", tenant(validate={"pattern": {"a": "x" * 10_000, "b": "$(./../a) " * 120}})),
            ("too complex", tenant(validate={"cel": {"expressions": [{"expression": types}]}})),
            ("25,000 instructions", tenant(validate={"cel": letters})),
        ]
        with self.replica(growth.HARMLESS) as replica:
            for limit, written in costly:
                with self.subTest(limit):
                    self.assert_denied(replica.ask(written, WRITES), limit)
                    annotated = written | {"metadata": written["metadata"] | {"annotations": {"owner": "shop"}}}
                    self.assertTrue(replica.ask(annotated, WRITES, old=written)["allowed"])
                    cluster_wide = policy("kyverno.io/v1", "ClusterPolicy", written["spec"])
                    self.assertTrue(replica.ask(cluster_wide, WRITES)["allowed"])

    def test_an_expression_counts_however_it_is_put_together(self):
        inside = {"a": "[]" * 200} | {f"b{i}": "{{ request.object.spec.x%d $(./../a) }}" % i for i in range(500)}
        braces = {"a": "{request.name" + "[]" * 200} | {f"b{i}": "{$(./../a) .x%d}}" % i for i in range(500)}
        bare = "request.name" + "[]" * 200
        for validate in (
            {"pattern": {"spec": inside}},
            {"pattern": {"spec": braces}},
            {"deny": {"conditions": conditions(" || ".join([bare] * 500), "Equals", "a")}},
        ):
            with self.subTest(str(validate)[:40]), self.replica(growth.HARMLESS) as replica:
                self.assert_denied(replica.ask(tenant(validate=validate), WRITES), "24 MiB")
                self.assertLess(replica.usage()[0], growth.REQUEST_MIB)

    def test_a_large_ordinary_policy_is_accepted(self):
        fields = {f"a{i}": "{{ request.object.metadata.labels.a%d }}" % i for i in range(700)}
        limits = {"a": "1Gi"} | {f"b{i}": "$(<=./../a)" for i in range(300)}
        script = {"a": "\\$(" * 80_000, "b": "echo \\$(date) " * 1000}
        with self.replica(growth.HARMLESS) as replica:
            for pattern in fields, limits, script:
                response = replica.ask(tenant(validate={"pattern": {"spec": pattern}}), WRITES)
                self.assertTrue(response["allowed"], response)

    def test_many_errors_do_not_each_copy_a_long_value(self):
        entries = [{"name": f"a{i}", "configMap": {"name": "a" * 50}} for i in range(2000)]
        cleanup = policy("kyverno.io/v2", "CleanupPolicy", {"schedule": "* * * * *", "context": entries}, NAMESPACE)
        cleanup["spec"]["match"] = {"any": [{"resources": {"kinds": ["Pod"]}}]}
        for written in cleanup, generating(f"[{'x' * 200_000}{', (( objct ))' * 1000}]"):
            with self.subTest(written["kind"]), self.replica(growth.HARMLESS) as replica:
                self.assert_denied(replica.ask(written, WRITES), "Invalid value")
                self.assertLess(replica.usage()[0], growth.REQUEST_MIB)

    def test_the_aliases_of_a_stored_template_share_its_expressions(self):
        with self.replica(generating(f"[&a {'(( object.kind ))' * 300}{', *a' * 3000}]")) as replica:
            self.assertIn("\nportcullis_policies 1\n", replica.get("/metrics")[1])
            self.assertLess(replica.usage()[0], growth.REQUEST_MIB)
        self.write("policy.json", json.dumps(generating("{a: &a (( object.kind ))!, b: *a}")))
        self.write("pod.json", json.dumps(pod()))
        self.assertIn("b: Pod!", self.call(BINARY, "apply", "policy.json", "-r", "pod.json", "-v"))

    def test_a_stored_policy_shares_its_paths_and_expressions(self):
        loops = {"deny": {}}
        for _ in range(3000):
            loops = {"foreach": [{"list": "'a'"} | loops]}
        for validate in (
            loops,
            {"pattern": {"spec": {"k" * 60_000: {f"a{i}": "{{ request.name }}" for i in range(4000)}}}},
            {"pattern": {"spec": {"k" * 3000: "{{@}} " * 5000}}},
        ):
            self.assert_denied(self.ask(pod(), tenant(validate=validate)), "was blocked")

    def test_a_variable_below_a_long_key_reads_its_own_field(self):
        key = "example.com/" + "k" * 600
        mutation = classic({"mutate": {"patchStrategicMerge": {"spec": {key: {"a": "{{@}}!"}}}}})
        obj = pod()
        obj["spec"][key] = {"a": "own"}
        self.assertEqual(json.loads(base64.b64decode(self.ask(obj, mutation)["patch"]))[0]["value"], "own!")

    def test_characters_for_private_use_stay_text_in_a_patch(self):
        text = "\ue000hx\ue001 \ue000h99\ue001 \ue000h"
        mutation = classic({"mutate": {"patchesJson6902": f"- {{op: add, path: /a, value: '{text}'}}"}})
        self.assertEqual(json.loads(base64.b64decode(self.ask(pod(), mutation)["patch"]))[0]["value"], text)


class Calls(Growth):
    def setUp(self):
        super().setUp()
        paths = self.paths = []

        class Service(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                paths.append(self.path)
                self.send_response(200)
                self.end_headers()
                self.wfile.write(b'{"next": "%d"}' % len(self.path))

        service = http.server.HTTPServer(("127.0.0.1", 0), Service)
        threading.Thread(target=service.serve_forever, daemon=True).start()
        self.addCleanup(service.server_close)
        self.addCleanup(service.shutdown)
        self.host = f"127.0.0.1:{service.server_port}"

    def rule(self, *paths):
        """Calls each path, and denies with the last response."""
        calls = [
            {"name": f"v{i}", "apiCall": {"service": {"url": f"http://{self.host}/{path}"}}}
            for i, path in enumerate(paths)
        ]
        last = "{{ v%d.next }}" % (len(paths) - 1)
        return {"context": calls, "validate": {"message": f"got {last}", "deny": {"conditions": conditions(last)}}}

    def ask_service(self, document):
        return self.ask(pod(), document, options=[f"--allow-http={self.host}"])

    def test_a_call_with_a_random_value_fails_at_once(self):
        check = {"expression": f"http.Get('http://{self.host}/' + random('[a-z]{{20}}')).next == ''"}
        for document in classic(self.rule("{{ random('[a-z]{20}') }}")), cel("ValidatingPolicy", validations=[check]):
            self.paths.clear()
            response = self.ask_service(document)
            self.assertFalse(response.get("allowed"))
            self.assertIn("the call contains a random value", json.dumps(response))
            self.assertEqual(len(self.paths), 1)

    def test_the_other_calls_of_that_policy_still_decide(self):
        chain = self.rule("a", "b{{ v0.next }}", "cc{{ v1.next }}")
        self.assert_denied(self.ask_service(ignoring(self.rule("{{ random('[a-z]{20}') }}"), chain)), "got 4")
