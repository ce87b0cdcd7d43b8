"""Pastes the code that a hint prints, and checks what it does. followed_hints_test.py does so for edits of whole policies."""

import json
import re
import subprocess

import yaml
from policy_samples import HOST_PID, PODS_ONLY, cel_exception, with_spec
from registries import review_of
from scenario import BINARY, PINNED, POD_RULES, Scenario, classic, deployment, obj, pod, validating

VARIABLES = {"x": " Ab", "text": "abc", "list": [{"name": "a"}], "map": {"a": "b"}, "key": "a", "name": "d"}
VARIABLES |= {"object": {"spec": {"replicas": 1}}, "request": {"name": "web"}, "a": True, "b": False, "condition": True}

# Each key is a form that the help prints. It has the expressions that get this help, an expression in which `{}` is the
# place of that form, and its value. Where the form needs other variables, they come last.
# fmt: off
FORMS = {
    "size(x)": (["len(x)", "length(x)", "count(x)"], "{}", 3),
    "x.lowerAscii()": (["x.toLower()", "x.toLowerCase()", "lower(x)"], "{}", " ab"),
    "x.upperAscii()": (["x.toUpper()", "x.toUpperCase()", "upper(x)"], "{}", " AB"),
    "x.trim()": (["strip(x)"], "{}", "Ab"),
    "'a' in list": (["Includes(list)"], "{}", True, {"list": ["a"]}),
    "text.contains('a')": (["Includes(text)", "'a' in 'abc'"], "{}", True),
    "has(object.spec)": (["object.has('spec')"], "{}", True),
    "has(object.spec.replicas)": (["has(object)"], "{}", True),
    "'a' in map": (["map.has('a')", "has(map['a'])"], "{}", True),
    "x.startsWith('a')": (["x.hasPrefix('a')"], "{}", True, {"x": "ab"}),
    "x.endsWith('a')": (["x.hasSuffix('a')"], "{}", True, {"x": "ba"}),
    "list.exists(x, x.name == 'a')": (["any(list)", "some(list)", "exist(list)"], "{}", True),
    "list.all(x, x.name != '')": (["every(list)", "list.all(x => true)", "list.all(x -> true)", "list.all('x', true)"], "{}", True),
    "size(x) == 0": (["x.isEmpty()", "empty(x)"], "{}", False),
    "!x": (["not(x)", "not x"], "{}", False, {"x": True}),
    "a && b": (["and(a, b)"], "{}", False),
    "a || b": (["OR(a, b)"], "{}", True),
    "x.matches('^a')": (["regexMatch(x)", "match(x)"], "{}", True, {"x": "ab"}),
    "text.matches('^a')": (["text =~ 'a'", "text like 'a'"], "{}", True),
    "string(x)": (["str(x)", "toString(x)", "'a' + 1"], "{}", "5", {"x": 5}),
    "int(x)": (["parseInt(x)", "'a' + 1", "'a' < 1"], "{}", 5, {"x": "5"}),
    "map.map(key, key)": (["keys(map)"], "{}", ["a"]),
    "map.map(key, map[key])": (["values(map)"], "{}", ["b"]),
    "x.size()": (["'a'.size"], "{}", 3),
    "!=": (["1 !== 2", "1 <> 2", "1 ne 2"], "1 {} 2", True),
    "==": (["1 === 1", "1 = 1", "1 is 1", "1 eq 1"], "1 {} 1", True),
    "&&": (["a and b", "a AND b", "a & b"], "a {} b", False),
    "||": (["a or b", "a OR b", "a | b"], "a {} b", True),
    "<": (["1 lt 2"], "1 {} 2", True),
    ">": (["1 gt 2"], "1 {} 2", False),
    "%": (["5 mod 2"], "5 {} 2", 1),
    "//": (["1 # one"], "1 {} one", 1),
    "!(a in b)": (["a not in b"], "{}", True, {"a": 1, "b": [2]}),
    "condition ? a : b": (["if a then b else a", "a then b", "a else b"], "{}", True),
    "object.spec": (["{{ object.spec }}"], "{}", {"replicas": 1}),
    "request.name": (["{{ request.name }}"], "{}", "web"),
    "'a' + name": (["${name}"], "{}", "ad"),
    "a.?b": (["a?.b"], "{}.orValue(2)", 2, {"a": {}}),
    "a.startsWith(b)": (["a startsWith b"], "{}", True, {"a": "xy", "b": "x"}),
    "quantity('4Gi')": (["4Gi"], "{}.asInteger()", 4 << 30),
    "duration('5s')": (["5s"], "{}.getSeconds()", 5),
    "duration('5m')": (["duration('1s') < 5"], "{}.getSeconds()", 300),
    "timestamp('2026-01-31T12:00:00Z')": (["timestamp(0) < 5"], "{}.getHours()", 12),
    "a.isLessThan(b)": (["quantity('1') < quantity('2')"], "[quantity('1')].map(a, [quantity('2')].map(b, {}))", [[True]]),
    "a.isGreaterThan(b)": (["semver('1.0.0') > semver('2.0.0')"], "[semver('1.0.0')].map(a, [semver('2.0.0')].map(b, {}))", [[False]]),
    "a.compareTo(b)": (["quantity('1') < quantity('2')"], "[quantity('1')].map(a, [quantity('2')].map(b, {}))", [[-1]]),
}
# fmt: on


class Printed(Scenario):
    def output(self, *words):
        done = subprocess.run([BINARY, *words], cwd=self.root, capture_output=True, text=True, check=False)
        return done.stdout + done.stderr

    def code(self, pattern, *words):
        output = self.output(*words)
        found = re.search(pattern, output, re.MULTILINE)
        self.assertIsNotNone(found, output)
        return found[1]


class Expressions(Printed):
    def test_each_form_of_the_help_for_syntax_runs_as_printed(self):
        for form, (mistakes, around, value, *more) in FORMS.items():
            self.write("vars.yaml", VARIABLES | (more[0] if more else {}))
            for mistake in mistakes:
                self.assertIn(f"`{form}`", self.output("cel", "eval", "--vars=vars.yaml", "--", mistake), mistake)
            test = f"dyn({around.replace('{}', form)}\n) == {json.dumps(value)}"
            self.assertEqual(self.output("cel", "eval", "--vars=vars.yaml", "--", test), "true\n", form)

    def test_a_guard_for_deletions(self):
        def write(expression):
            policy = validating("p", expression)
            rule = POD_RULES["resourceRules"][0] | {"operations": ["CREATE", "DELETE"]}
            self.write("p.yaml", policy | {"spec": policy["spec"] | {"matchConstraints": {"resourceRules": [rule]}}})

        wrong = "object.metadata.name != 'bad'"
        write(wrong)
        self.write("r.yaml", pod("bad"))
        write(self.code("write `(.*)`", "apply", "p.yaml", "-r", "r.yaml", "--operation=DELETE").replace("...", wrong))
        self.cli("apply p.yaml -r r.yaml --operation DELETE", 0, "pass: 1")
        self.cli("apply p.yaml -r r.yaml", 1, "fail: 1")


class Policies(Printed):
    def test_the_kind_of_a_subresource(self):
        self.write("p.yaml", classic("p", "PodExecOptions", validate={"deny": {}}))
        (kind,) = yaml.safe_load(self.code("write `kinds: (.*)`", "check", "p.yaml"))
        self.write("p.yaml", classic("p", kind, validate={"deny": {}}))
        review = json.loads(review_of(pod()))
        review["request"] |= {
            "operation": "CONNECT",
            "subResource": "exec",
            "kind": {"group": "", "version": "v1", "kind": "PodExecOptions"},
            "object": {"apiVersion": "v1", "kind": "PodExecOptions", "command": ["sh"]},
        }
        self.cli("review p.yaml --request -", 1, "blocked", stdin=json.dumps(review))

    def test_the_object_of_a_cleanup_policy(self):
        def write(key):
            conditions = {"all": [{"key": key, "operator": "Equals", "value": "old"}]}
            spec = {"schedule": "0 * * * *", "match": {"any": [{"resources": {"kinds": ["Pod"]}}]}}
            self.write(
                "p.yaml", obj("kyverno.io/v2", "ClusterCleanupPolicy", "p", spec=spec | {"conditions": conditions})
            )

        write("{{ request.object.metadata.name }}")
        write(self.code(r"as in (\{\{.*\}\})", "check", "p.yaml"))
        self.write("r.yaml", pod("old"), pod("new"))
        self.assertEqual(self.verdicts("apply p.yaml -r r.yaml --show-passes")[-1], ("p", "old", "pass"))
        self.assertNotIn(("p", "new", "pass"), self.verdicts("apply p.yaml -r r.yaml --show-passes"))

    def test_the_kind_that_an_exception_names(self):
        policy, exception = validating("p", "false"), cel_exception("true")
        exception["spec"]["policyRefs"][0]["kind"] = "MutatingPolicy"
        self.write("p.yaml", policy, exception)
        exception["spec"]["policyRefs"][0] |= yaml.safe_load(self.code("write `(kind: .*?)`", "check", "p.yaml"))
        self.write("p.yaml", policy, exception)
        self.write("r.yaml", pod())
        self.cli("apply p.yaml -r r.yaml", 0, "exempted: 1")

    def test_no_pod_controllers(self):
        def write(setting):
            self.write("p.yaml", with_spec(HOST_PID, autogen={"podControllers": yaml.safe_load(setting)}))

        write("controllers: [none]")
        write(self.code("write `(.*)` for none", "check", "p.yaml"))
        self.cli("check p.yaml", 0, absent="unknown Pod controller")
        self.write("r.yaml", pod(), deployment("other"))
        self.assertEqual(self.verdicts("apply p.yaml -r r.yaml --show-passes"), [("p", "web", "pass")])

    def test_no_pod_controllers_for_a_classic_rule(self):
        policy = classic("p", validate={"pattern": {"metadata": {"name": "!x"}}})
        self.write("p.yaml", policy)
        policy["metadata"]["annotations"] = yaml.safe_load(self.code("set the annotation `(.*)`", "check", "p.yaml"))
        self.write("p.yaml", policy)
        self.cli("check p.yaml --strict", 0)
        self.write("r.yaml", pod("x"), deployment())
        self.assertEqual(self.verdicts("apply p.yaml -r r.yaml --show-passes"), [("p", "x", "fail")])

    def test_an_empty_list_for_a_lookup(self):
        self.write("p.yaml", validating("p", "size(resource.List('apps/v1', 'deployments', 'shop').items) == 0"))
        self.write("r.yaml", pod())
        empty = yaml.safe_load(self.code("add `(.*)` to spec.resources", "apply", "p.yaml", "-r", "r.yaml"))
        self.write("context.yaml", obj("cli.kyverno.io/v1alpha1", "Context", "c", spec={"resources": [empty]}))
        self.cli("apply p.yaml -r r.yaml --context-file context.yaml", 0, "pass: 1")

    def test_the_group_of_a_patch_for_classic_policies(self):
        def write(target):
            patch = "- {op: add, path: /spec/validationFailureAction, value: Enforce}"
            self.write(
                "in/kustomization.yaml", {"resources": ["p.yaml"], "patches": [{"target": target, "patch": patch}]}
            )

        self.write("in/p.yaml", PINNED)
        write({"name": "pinned"})
        write({"name": "pinned"} | yaml.safe_load(self.code(r"add `(group:\s+\S+)`", "convert", "in", "-o", "out")))
        self.cli("convert in -o again", 0, "converted  pinned", absent="would also patch")


class NativeForms(Printed):
    AUTOGEN = ("autogen", "p.yaml", "--target=native")

    def native_verdicts(self, *objects):
        self.write("native.yaml", self.cli(" ".join(self.AUTOGEN), 0))
        self.write("r.yaml", *objects)
        return [name for _, name, result in self.verdicts("apply native.yaml -r r.yaml") if result in ("fail", "error")]

    def test_an_optional_value_before_or_value(self):
        def write(value):
            policy = validating("p", f"!has({value}.orValue({{}}).hostname)")
            self.write("p.yaml", with_spec(policy, autogen=PODS_ONLY))

        write("object.spec")
        write(self.code(r"such as (\S+):", *self.AUTOGEN))
        self.assertEqual(self.native_verdicts(pod(), pod("bad", hostname="a")), ["bad"])

    def test_an_exception_that_cannot_fail(self):
        def write(role):
            policy = with_spec(validating("p", "false"), autogen=PODS_ONLY, failurePolicy="Ignore")
            self.write("p.yaml", policy, cel_exception(role + " == 'admin'"))

        write("object.metadata.labels.role")
        write(self.code(r"as in (object\S+\))", *self.AUTOGEN))
        exempt = pod("exempt") | {"metadata": {"name": "exempt", "labels": {"role": "admin"}}}
        self.assertEqual(self.native_verdicts(pod(), exempt), ["web"])


class Manifests(Printed):
    def test_a_remedy_makes_the_manifest_pass(self):
        def pattern(spec):
            return classic("p", validate={"pattern": {"spec": spec}})

        for policy, spec in (
            (pattern({"securityContext": {"runAsNonRoot": "true"}}), {}),
            (pattern({"=(hostPID)": "false"}), {"hostPID": True}),
            (pattern({"priorityClassName": "?*"}), {}),
            (validating("p", "object.spec.?securityContext.runAsUser.orValue(0) == 7"), {}),
            (validating("p", "object.spec.dnsPolicy == 'Default'"), {"dnsPolicy": "None"}),
            (validating("p", "has(object.spec.hostname)"), {}),
            (validating("p", "!has(object.spec.hostname)"), {"hostname": "a"}),
        ):
            self.write("p.yaml", policy)
            self.write("r.yaml", pod(**spec))
            remedy = self.code("help: ((?:add|write|remove) `.*)`", "apply", "p.yaml", "-r", "r.yaml")
            verb, _, code = remedy.partition(" `")
            kept = {key: value for key, value in spec.items() if key != code}
            self.write("r.yaml", pod(**kept if verb == "remove" else spec | yaml.safe_load(code.replace("...", "a"))))
            self.cli("apply p.yaml -r r.yaml", 0, "pass: 1")

    def test_no_remedy_adds_a_value_that_the_api_server_drops(self):
        for policy in (
            classic("p", validate={"pattern": {"spec": {"hostPID": "false"}}}),
            validating("p", "object.spec.?hostPID.orValue(true) == false"),
        ):
            self.write("p.yaml", policy)
            for manifest in pod(), pod(hostPID=False):
                self.write("r.yaml", manifest)
                self.cli("apply p.yaml -r r.yaml", 1, "the API server omits hostPID if it is false", absent="add `")

    def test_no_remedy_adds_debug_containers(self):
        self.write("r.yaml", pod())
        for policy in (
            classic("p", validate={"pattern": {"spec": {"ephemeralContainers": [{"image": "app:1"}]}}}),
            validating("p", "has(object.spec.ephemeralContainers)"),
        ):
            self.write("p.yaml", policy)
            self.cli("apply p.yaml -r r.yaml", 1, "no new Pod may have ephemeralContainers", absent="add `")
