"""`check` reports every expression that cannot compile. The test breaks each one in turn."""

import collections
import json
import re

from policy_samples import deny, with_spec
from scenario import ROOT, Scenario, classic, pod, validating
from tally import CORPUS

import yaml

SAMPLES = ROOT / "tests/data/expression-fields.yaml"
GROUPS = ("kyverno.io/", "policies.kyverno.io/", "admissionregistration.k8s.io/")


def is_expression(field):
    return field in ("expression", "jmesPath", "list") or field.endswith("Expression")


def broken_forms(value, fault, opening, path="spec"):
    """Each copy of the value with the fault at the start of one expression, and the path of that."""
    if isinstance(value, str):
        starts = [found.end() for found in re.finditer(opening, value)]
        for at in starts + [0] * is_expression(path.rpartition(".")[2]):
            yield path, value[:at] + fault + value[at:]
    elif isinstance(value, list):
        for at, item in enumerate(value):
            for place, form in broken_forms(item, fault, opening, path):
                yield place, [*value[:at], form, *value[at + 1 :]]
    elif isinstance(value, dict):
        for key, member in value.items():
            for place, form in broken_forms(member, fault, opening, f"{path}.{key}"):
                yield place, value | {key: form}
            for place, form in broken_forms(key, fault, opening, f"{path}.KEY"):
                yield place, value | {form: member}


def broken_copies(policy, fault):
    is_classic = policy["apiVersion"].startswith("kyverno.io/")
    opening = r"(?<!\\)\{\{-?" if is_classic else r"(?<=: )\(\( "
    for path, spec in broken_forms(policy["spec"], fault, opening):
        yield path, policy | {"spec": spec}


def declared_expressions(schema, path="spec"):
    for key, member in schema.get("items", schema).get("properties", {}).items():
        if is_expression(key):
            yield f"{path}.{key}"
        yield from declared_expressions(member, f"{path}.{key}")


class BrokenExpressions(Scenario):
    def problems(self, policies):
        """What `check` says about each of the policies, without their names."""
        # The last document fixes the exit status.
        named = [
            one | {"metadata": one["metadata"] | {"name": f"numbered-{at}"}}
            for at, one in enumerate([*policies, classic("invalid")])
        ]
        self.write("all.yaml", *(json.dumps(one, default=str) + "\n" for one in named))
        found = collections.defaultdict(set)
        for one in json.loads(self.cli("check all.yaml -o json", 2))["diagnostics"]:
            found[one["line"] // 2].add((one.get("path"), re.sub(r"numbered-\d+", "", one["message"])))
        return [found[at] for at in range(len(policies))]

    def reports_each(self, policies, fault, at_least):
        cases = [
            (known, path, copy)
            for policy, known in zip(policies, self.problems(policies))
            for path, copy in broken_copies(policy, fault)
        ]
        self.assertGreater(len(cases), at_least)
        said = self.problems([copy for _, _, copy in cases])
        missed = [
            f"{copy['kind']} {copy['metadata']['name']}: {path}"
            for (known, path, copy), now in zip(cases, said)
            if now <= known
        ]
        self.assertFalse(missed, f"with {fault!r}")

    def test_each_field_of_each_kind(self):
        self.cli(f"check {SAMPLES}", 0, "has no binding", "0 errors, 2 warnings")
        policies = list(yaml.safe_load_all(SAMPLES.read_text()))
        for fault in " ) ", " nowhere(request) || ":
            with self.subTest(fault):
                self.reports_each(policies, fault, 100)

    def test_the_samples_have_each_field_that_a_crd_declares(self):
        written = {
            (one["kind"], path)
            for one in yaml.safe_load_all(SAMPLES.read_text())
            for path, _ in broken_copies(one, ")")
        }
        declared = {
            (kind, path)
            for crd in yaml.load_all(self.cli("crds", 0), yaml.CSafeLoader)
            if (kind := crd["spec"]["names"]["kind"]) not in ("Policy", "CleanupPolicy")
            and not kind.startswith("Namespaced")
            for version in crd["spec"]["versions"]
            for path in declared_expressions(version["schema"]["openAPIV3Schema"].get("properties", {}).get("spec", {}))
        }
        self.assertGreater(len(declared), 50)
        forbidden = ("ClusterCleanupPolicy", "spec.context.imageRegistry.jmesPath")
        self.assertEqual(declared - written, {forbidden})

    def test_each_expression_of_the_library(self):
        library = CORPUS / "kyverno-policies"
        if not library.is_dir():
            self.skipTest(f"no kyverno-policies in {CORPUS} (see ./dev suites)")
        policies = [
            one
            for file in sorted(library.rglob("*.yaml"))
            if "/." not in f"/{file.relative_to(library)}"
            for one in yaml.load_all(file.read_text(), yaml.CSafeLoader)
            if isinstance(one, dict) and one.get("apiVersion", "").startswith(GROUPS) and "spec" in one
        ]
        self.reports_each(policies, " ) ", 1000)

    def test_several_in_one_policy(self):
        self.write("p.yaml", classic("p", validate=deny("{{ request.( }}", "Equals", "{{ request.[ }}")))
        self.cli("check p.yaml", 2, "all[0].key", "all[0].value", "1 error, 1 warning")

    def test_a_variable_may_be_any_part_of_an_expression(self):
        context = [{"name": "v", "variable": {"value": "a"}}]
        for text in (
            "request.object.{{ v }}[{{ v }}] > `{{ v }}`",
            "request.name {{ v }} 'a'",
            "request.object.spec.containers[0]{{ v }}",
            '`{"a": {{ v }}}`.a || request.name',
        ):
            entry = {"name": "w", "variable": {"jmesPath": text}}
            self.write("p.yaml", classic("p", context=[*context, entry], validate=deny("{{ w }}", "Equals", "a")))
            self.cli("check p.yaml --strict", 0)

    def test_a_field_that_is_never_compiled(self):
        policy = with_spec(validating("p", "true"), matchConstraints=None, evaluation={"mode": "JSON"})
        self.write("p.yaml", with_spec(policy, auditAnnotations=[{"key": "a", "valueExpression": "nowhere()"}]))
        self.cli("check p.yaml --strict", 1, "neither compiled nor evaluated")

    def test_data_is_no_expression(self):
        data = dict.fromkeys(("expression", "jmesPath", "list"), ")")
        self.write("p.yaml", classic("p", mutate={"patchStrategicMerge": {"spec": {"nodeSelector": data}}}))
        self.cli("check p.yaml --strict", 0)

    def test_a_classic_rule_with_broken_cel_loads_with_a_warning(self):
        self.write("p.yaml", classic("p", validate={"cel": {"expressions": [{"expression": "nowhere(object)"}]}}))
        self.write("pod.yaml", pod())
        self.cli("apply p.yaml -r pod.yaml", 1, "warning: spec.rules[0].validate.cel.expressions[0].expression")
