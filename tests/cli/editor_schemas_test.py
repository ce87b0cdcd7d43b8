"""The JSON Schemas of `portcullis schema` accept what the loaders accept, find mistakes, and describe every field."""

import functools
import json
import re
import subprocess

import jsonschema
from scenario import BINARY, PINNED, ROOT, Scenario, native, obj, validating
from tally import CORPUS

import yaml

SORTS = ("policy", "exception", "test", "values", "user-info", "config")
EXCEPTION = obj(
    "policies.kyverno.io/v1", "PolicyException", "e", spec={"policyRefs": [{"name": "v", "kind": "ValidatingPolicy"}]}
)


class Loader(yaml.CSafeLoader):
    """Times are text, as in editors and in Kubernetes."""


Loader.add_constructor("tag:yaml.org,2002:timestamp", Loader.construct_yaml_str)
Loader.add_constructor("tag:yaml.org,2002:value", Loader.construct_yaml_str)


@functools.cache
def schema(name):
    return json.loads(subprocess.run([BINARY, "schema", name], capture_output=True, check=True).stdout)


def problems(name, document):
    return [
        f"{'.'.join(map(str, error.absolute_path))}: {error.message[:150]}"
        for error in jsonschema.Draft7Validator(schema(name)).iter_errors(document)
    ]


def fields(node, path=""):
    for name, below in node.get("properties", {}).items():
        yield f"{path}.{name}", below
        yield from fields(below, f"{path}.{name}")
    if "items" in node:
        yield from fields(node["items"], path)


def example(node):
    """A value with every field."""
    kind = node.get("type", "object")
    kind = kind[0] if isinstance(kind, list) else kind
    if kind == "object":
        return {name: example(below) for name, below in node.get("properties", {}).items()}
    return (
        [example(node["items"])]
        if kind == "array"
        else node.get("enum", [{"string": "x", "boolean": False, "integer": 1}[kind]])[0]
    )


def is_rejected(path):
    return subprocess.run([BINARY, "check", path], capture_output=True).returncode == 2


def sort_of(path, document):
    kind = document.get("kind")
    if path.name == "kyverno-test.yaml":
        return "test"
    if re.match(r"((policies\.)?kyverno\.io|admissionregistration\.k8s\.io)/", str(document.get("apiVersion"))):
        return "policy" if "spec" in document else None
    return {"Values": "values", "Value": "values", "UserInfo": "user-info"}.get(kind) if isinstance(kind, str) else None


class Schemas(Scenario):
    def test_names(self):
        names = self.cli("schema", 0).split()
        self.assertLess(
            {*SORTS, "ClusterPolicy", "NamespacedMutatingPolicy", "MutatingAdmissionPolicyBinding"}, set(names)
        )
        self.assertEqual(schema("validatingpolicy"), schema("ValidatingPolicy"))
        self.assertEqual(yaml.safe_load(self.cli("schema test -o yaml", 0)), schema("test"))
        self.cli("schema polcy", 2, "did you mean policy?")

    def test_every_field_is_described(self):
        for name in SORTS:
            jsonschema.Draft7Validator.check_schema(schema(name))
            found = [
                field
                for title, node in {name: schema(name), **schema(name).get("definitions", {})}.items()
                for field in fields(node, title)
            ]
            self.assertGreater(len(found), 8)
            self.assertEqual(
                [path for path, node in found if not node.get("description")],
                [],
                "add them to src/editor/descriptions.txt",
            )

    def test_mistakes_are_found(self):
        good = validating("v", "true")
        for document in (
            good,
            PINNED,
            EXCEPTION,
            *native("n", "true"),
            obj("v1", "ConfigMap", "params", data={}),
            None,
        ):
            self.assertEqual(problems("policy", document), [])
        rule = PINNED["spec"]["rules"][0]
        for name, document, text in [
            ("policy", good | {"spec": {"validation": []}}, "'validation' was unexpected"),
            ("policy", good | {"spec": {"validations": [{"message": "m"}]}}, "'expression' is a required property"),
            ("policy", good | {"kind": "ValidatingPolcy"}, "'ValidatingPolcy' is not one of"),
            ("policy", PINNED | {"spec": {"rules": [rule | {"exlude": {}}]}}, "'exlude' was unexpected"),
            ("policy", PINNED | {"spec": {"validationFailureAction": "Deny"}}, "'Deny' is not one of"),
            (
                "policy",
                native("n", "true")[1] | {"spec": {"policyName": "n", "validationActions": "Deny"}},
                "is not of type 'array'",
            ),
            ("ClusterPolicy", good, "'ValidatingPolicy' is not one of"),
            ("exception", EXCEPTION | {"spec": {"policyRef": []}}, "'policyRef' was unexpected"),
            ("test", {"results": [{"policy": "p", "result": "passed"}]}, "'passed' is not one of"),
            ("test", {"resource": []}, "'resource' does not match"),
            ("config", {"strict": "yes"}, "is not of type 'boolean'"),
        ]:
            self.assertIn(text, "\n".join(problems(name, document)))

    def test_configuration_has_the_keys_of_the_published_file(self):
        published = json.loads((ROOT / "docs/portcullis-config.schema.json").read_text())
        self.assertEqual(set(schema("config")["properties"]), set(published["properties"]))

    def test_test_files_have_the_fields_of_their_decoder(self):
        sources = "".join((ROOT / "src/testfile" / name).read_text() for name in ("test_file.cc", "values.cc"))
        read = set(re.findall(r'\.(?:Texts?|Flag|Number|Any|Map|Items|TextMap)\("(\w+)"\)', sources))
        known = {path.split(".")[-1] for name in ("test", "values", "user-info") for path, _ in fields(schema(name))}
        self.assertGreater(len(read), 50)
        self.assertEqual(read - known, {"annotations"})  # of a Namespace, which has a free form
        self.write("kyverno-test.yaml", example(schema("test")) | {"kind": "Test"})
        self.cli("test .", 2, "is not an RFC 3339 time", absent="unknown field")

    def accepts_all(self, folder, at_least, may_be_invalid=False):
        checked, wrong = 0, []
        for path in sorted(folder.rglob("*.yaml")):
            # Cluster tests hold fragments of policies for assertions, and patches are fragments too.
            if ".chainsaw-test" in path.parts or not re.search(
                r"kyverno\.io/|admissionregistration", text := path.read_text()
            ):
                continue
            for document in yaml.load_all(text, Loader):
                if isinstance(document, dict) and (name := sort_of(path, document)):
                    checked += 1
                    found = problems(name, document)
                    if found and not (may_be_invalid and name == "policy" and is_rejected(path)):
                        wrong += [f"{path}: {problem}" for problem in found]
        self.assertEqual(wrong, [])
        self.assertGreaterEqual(checked, at_least)

    def test_examples_pass(self):
        self.accepts_all(ROOT / "examples", 3)
        self.accepts_all(ROOT / "deploy/server/policies", 3)
        self.assertEqual(
            problems("config", yaml.safe_load((ROOT / "tests/data/compatibility/portcullis.yaml").read_text())), []
        )

    def test_policy_library_passes(self):
        if not (CORPUS / "kyverno-policies").is_dir():
            self.skipTest(f"no kyverno-policies in {CORPUS} (see ./dev suites)")
        # Not every published policy is valid. The schemas must accept those that `check` accepts.
        self.accepts_all(CORPUS / "kyverno-policies", 700, may_be_invalid=True)
