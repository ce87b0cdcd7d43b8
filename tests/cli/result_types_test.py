"""An expression can compile with one type and give another. In every field, that is an error."""

import json

from scenario import POD_RULES, Scenario, classic, native, obj, pod, validating

CEL, NATIVE = "policies.kyverno.io/v1", "admissionregistration.k8s.io/v1"
SAMPLES = {
    "bool": "true",
    "string": "'a'",
    "list": "['a']",
    "map": "{'a': 'b'}",
    "int": "1",
    "optional": "optional.of(true)",
}
PASSES = {"validations": [{"expression": "true"}]}
IMAGES = PASSES | {
    "matchImageReferences": [{"glob": "*"}],
    "attestors": [{"name": "a", "notary": {"certs": {"value": "x"}}}],
    "validationConfigurations": {"mutateDigest": False, "verifyDigest": False, "required": False},
}


def disguised(value, like):
    return f"([{like}] + dyn([{value}]))[1]"


def merging(expression):
    mutation = {"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": expression}}
    return {"reinvocationPolicy": "Never", "mutations": [mutation]}


def patching(expression):
    mutation = {"patchType": "JSONPatch", "jsonPatch": {"expression": expression}}
    return {"reinvocationPolicy": "Never", "mutations": [mutation]}


def policy(kind, name, spec):
    version = NATIVE if "Admission" in kind else CEL
    return obj(version, kind, name, spec={"matchConstraints": POD_RULES} | spec)


def fields(value):
    """For each field: the type that it needs, the kind, and a spec in which it gives `value`."""
    flag, text = disguised(value, "true"), disguised(value, "'a'")
    named, plain = [{"name": "a", "expression": flag}], [{"expression": flag}]
    for kind, spec in [
        ("ValidatingPolicy", PASSES),
        ("ValidatingAdmissionPolicy", PASSES),
        ("ImageValidatingPolicy", IMAGES),
    ]:
        yield "bool", kind, spec | {"matchConditions": named}
        yield "bool", kind, spec | {"validations": plain}
        yield ("string", kind, spec | {"auditAnnotations": [{"key": "a", "valueExpression": text}]})
    for kind in ("MutatingPolicy", "MutatingAdmissionPolicy"):
        yield "bool", kind, merging("Object{}") | {"matchConditions": named}
        yield "Object", kind, merging(disguised(value, "Object{}"))
        yield "list", kind, patching(disguised(value, "[JSONPatch{}]"))
    targets = {"expression": disguised(value, SAMPLES["map"])}
    existing = {"targetMatchConstraints": targets, "evaluation": {"mutateExisting": {"enabled": True}}}
    yield ("map", "MutatingPolicy", merging("Object{}") | existing)
    yield "bool", "GeneratingPolicy", {"generate": plain}
    yield ("bool", "GeneratingPolicy", {"generate": [{"expression": "true"}], "matchConditions": named})
    yield "bool", "DeletingPolicy", {"schedule": "* * * * *", "conditions": named}
    images = [{"name": "a", "expression": disguised(value, "['a']")}]
    attestors = [{"name": "a", "notary": {"certs": {"expression": text}}}]
    yield "list", "ImageValidatingPolicy", IMAGES | {"images": images}
    yield "string", "ImageValidatingPolicy", IMAGES | {"attestors": attestors}
    yield "bool", "ImageValidatingPolicy", IMAGES | {"matchImageReferences": plain}


class ResultTypes(Scenario):
    def expect(self, policies, result, message):
        self.write("policies.yaml", *policies)
        self.write("pod.yaml", pod())
        rows = json.loads(self.cli("apply policies.yaml -r pod.yaml -o json", 1))["results"]
        for one in policies:
            with self.subTest(kind=one["kind"], spec=one["spec"]):
                own = [row for row in rows if row["policy"] == one["metadata"]["name"]]
                self.assertEqual({row["result"] for row in own}, {result})
                self.assertRegex(own[0]["message"], message)

    def test_every_field_of_every_kind(self):
        policies = [
            policy(kind, f"{given}-{number}", spec)
            for given, value in SAMPLES.items()
            for number, (needed, kind, spec) in enumerate(fields(value))
            if given != needed
        ]
        self.expect(policies, "error", "must return .*, but returned|unsupported return type")

    def test_a_patch_must_leave_an_object(self):
        patch = "[JSONPatch{op: 'replace', path: '', value: ['a']}]"
        text = '[{"op": "replace", "path": "", "value": ["a"]}]'
        policies = [
            policy("MutatingPolicy", "cel", patching(patch)),
            classic(
                "classic", mutate={"foreach": [{"list": "request.object.spec.containers", "patchesJson6902": text}]}
            ),
        ]
        self.expect(policies, "error", "the result is not an object")

    def test_functions_check_every_item_of_a_list(self):
        """A call's overload is chosen by the first item alone."""
        items = [*SAMPLES.values(), "1.5", "1u", "null", "duration('1s')", "quantity('1')"]
        values = ", ".join(f"dyn({item})" for item in items)
        methods = "join sum min max sort isSorted distinct flatten unwrapOpt".split()
        calls = [f"x.{method}()" for method in methods]
        calls += ["math.greatest(x)", "math.least(x)", "x.sortBy(i, i)", "'%s %d'.format(x)", "sets.contains(x, x)"]
        each_pair = f"[{values}].all(a, [{values}].all(b, [dyn([a, b])].all(x, [CALL].size() == 1 || true)))"
        self.write(
            "policies.yaml", *(validating(f"p{n}", each_pair.replace("CALL", call)) for n, call in enumerate(calls))
        )
        self.write("pod.yaml", pod())
        self.cli("apply policies.yaml -r pod.yaml", 0)

    def test_ignore_admits_nothing_that_the_api_server_denies(self):
        number = disguised("1", "true")
        policies = native("validation", number) + native("condition", "false")
        policies[0]["spec"]["failurePolicy"] = "Ignore"
        policies[2]["spec"] |= {"failurePolicy": "Ignore", "matchConditions": [{"name": "a", "expression": number}]}
        self.expect(policies, "fail", "failed expression")
