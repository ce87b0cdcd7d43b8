"""`validate` gives the recorded answers of an API server; `apply --validate` and `--fix` act on them."""

import json
import pathlib
import subprocess
import sys

import pytest
from script import BINARY, ROOT, check

sys.path.insert(0, str(ROOT / "tests/record"))
import validation_cases as cases  # noqa: E402

OBJECTS, CRDS = cases.load("objects.yaml"), cases.load("crds.yaml")
SERVICE = "apiVersion: v1\nkind: Service\nmetadata: {name: web}\nspec:\n  ports:\n  - port: %s\n"
PORT_ERROR = "spec.ports[0].port: Invalid value: 0: must be between 1 and 65535, inclusive"
MUTATION = """apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: edit}
spec: {rules: [{name: edit, match: {any: [{resources: {kinds: [Service]}}]}, mutate: {patchStrategicMerge: %s}}]}
"""


def run(words, status, *texts, **files):
    for name, content in files.items():
        pathlib.Path(name + ".yaml").write_text(content if isinstance(content, str) else json.dumps(content))
    done = subprocess.run([BINARY, *words.split()], capture_output=True, text=True, check=False)
    output = done.stdout + done.stderr
    check(words, done.returncode == status and all(text in output for text in texts), f"{done.returncode} {output}")
    return output


def named(version, kind, name="a", **fields):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **fields}


def test_recorded_answers():
    for _, difference in cases.compare(BINARY, OBJECTS, CRDS, cases.recorded()):
        check("recorded answer", not difference, difference)
    for old in [], OBJECTS:
        errors = cases.validate(BINARY, OBJECTS, CRDS, old)
        check("the originals are valid, also as unchanged updates", not any(errors), errors)


def test_mistyped_old_objects():
    """Old objects are completed and compared without a type check, like the results of a mutation."""
    new, old = [], []
    for base, original in enumerate(OBJECTS):
        for path, _ in cases.fields(original, []):
            if path[0] != "metadata" and len(path) < 5:
                metadata = {"name": f"r{len(new)}"}
                new.append({**original, "metadata": metadata})
                old.append({**cases.Case(base, path, True, True).edited(OBJECTS), "metadata": metadata})
    check("mistyped old objects give errors, not a crash", any(cases.validate(BINARY, new, CRDS, old)))


def test_mistyped_custom_resources():
    """The verdicts are those of kube-apiserver 1.38.0-rc.0; tests/e2e/commands/validation.py compares many more."""
    preserve = {"x-kubernetes-preserve-unknown-fields": True}
    crd = json.loads(json.dumps(CRDS[0]))
    properties = crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]["properties"]
    properties["open"] = {"type": "object", "additionalProperties": True}
    properties["kept"] = {"type": "array", "items": {"type": "object"}, **preserve}
    owner = {"apiVersion": "v1", "kind": "Pod", "name": "a", "uid": "1", "controller": True}
    embedded = ["spec", "template", "metadata"]
    for path, value, error in (
        (["spec", "formats", "date"], [{"a": 1}], 'unknown field "spec.formats.date[0].a"'),
        (["spec", "formats", "date"], ["x"], None),
        (["spec", "open"], {"a": {"b": 1}}, 'unknown field "spec.open.a.b"'),
        (["spec", "open"], {"a": [1]}, None),
        (["spec", "kept"], [{"a": 1}], None),
        ([*embedded, "name"], [], "spec.template.metadata"),
        ([*embedded, "generation"], "", "spec.template.metadata"),
        ([*embedded, "ownerReferences"], [owner, owner], "Only one reference"),
        ([*embedded, "generateName"], "..", None),
        (["spec", "template", "kind"], 7, "spec.template.kind: Invalid value: 7: must be a string"),
        (["metadata"], {"name": False, "generateName": "a"}, "cannot unmarshal bool"),
        (["metadata", "namespace"], 2024, "cannot unmarshal number"),
        (["metadata", "uid"], 1, "cannot unmarshal number"),
    ):
        [errors] = cases.validate(BINARY, [cases.Case(-2, path, value, False).edited(OBJECTS)], [crd], [])
        check(f"{path} = {value}", any(error in text for text in errors) if error else not errors, errors)


def test_command():
    run("validate", 2, "no manifests given")
    run("validate r.yaml", 0, "pass: 1", r=SERVICE % 80)
    run("validate r.yaml", 1, "cannot unmarshal string", r=SERVICE % "http")
    run("validate r.yaml", 1, 'unknown field "spec.tpye"', r=SERVICE % 80 + "  tpye: NodePort\n")
    run("validate r.yaml", 0, "default range", r=SERVICE % "80\n    nodePort: 8080\n  type: NodePort")
    run("validate r.yaml", 1, "no matches for kind", r=named("batch/v1beta1", "CronJob"))
    run("validate r.yaml", 0, "partially validated: CSINode (1)", "skip: 1", r=named("storage.k8s.io/v1", "CSINode"))
    run("validate r.yaml", 1, "metadata.name", r=named("coordination.k8s.io/v1", "Lease", "A"))
    crds = subprocess.run([BINARY, "crds"], capture_output=True, text=True, check=True).stdout
    exception = named("policies.kyverno.io/v1", "PolicyException", "A", spec={})
    output = run("validate r.yaml p.yaml --crd c.yaml", 1, "metadata.name", r=exception, p=MUTATION % "{}", c=crds)
    check("policies and exceptions are manifests like others", "among the resources" not in output, output)
    nameless = [named("storage.k8s.io/v1", "StorageClass", None, provisioner=name) for name in "ab"]
    items = [*nameless, named("v1", "PersistentVolumeClaim")]  # the claim looks for a default class
    run("validate r.yaml", 1, "name or generateName", r={"apiVersion": "v1", "kind": "List", "items": items})
    run("validate r.yaml", 3, "Shape (1)", "--crd", r=OBJECTS[-2])
    run("validate r.yaml c.yaml", 0, "pass: 2", c=CRDS[0])
    run("validate r.yaml c.yaml --crd d.yaml --strict", 0, d={**CRDS[0], "status": {}})
    other = {**CRDS[0], "spec": {**CRDS[0]["spec"], "names": {**CRDS[0]["spec"]["names"], "shortNames": ["other"]}}}
    run(
        "validate r.yaml c.yaml --crd d.yaml --strict",
        3,
        "c.yaml:1:1: warning",
        "overridden by a different definition at d.yaml",
        d=other,
    )
    run("validate r.yaml s.yaml", 0, "Shape (1)", s=SERVICE % 80)
    run("validate r.yaml s.yaml --strict", 3)
    run("validate p.yaml s.yaml", 0, "portcullis crds", "portcullis check", p=MUTATION % "{metadata: {labels: {a: b}}}")
    run("validate p.yaml --crd k.yaml --strict", 0, "pass: 1", k=run("crds", 0))
    run("validate r.yaml", 1, "6:5", PORT_ERROR, r=SERVICE % 0)
    for form in "json", "sarif", "junit", "github", "markdown", "html":
        run(f"validate r.yaml -o {form}", 1, "must be between 1 and 65535")
    run("validate r.yaml -o github", 1, "spec.ports[0].port = 0")
    run(
        "validate m.yaml -o github",
        1,
        "spec.tpye = {...}",
        "spec.ports is not set",
        m=named("v1", "Service", spec={"tpye": {"a": 1}}),
    )
    run("validate r.yaml --baseline b.yaml --update-baseline", 0)
    run("validate r.yaml --baseline b.yaml", 0)
    run("validate r.yaml --baseline b.yaml", 1, "spec.type", r=SERVICE % 0 + "  type: Nodeport\n")
    secret = named("v1", "Secret", type="kubernetes.io/dockerconfigjson", stringData={".dockerconfigjson": "hunter22"})
    check("a Secret stays hidden", "hunter22" not in run("validate r.yaml", 1, "redacted", r=secret))
    check("also in JSON", "hunter22" not in run("validate r.yaml -o json", 1, "redacted"))
    run("validate r.yaml", 0, "skip: 1", r={**secret, "sops": {"mac": "ENC[x]"}})


def test_huge_values():
    output = run(
        "validate r.yaml", 1, "must be no more than 253", r=named("v1", "ConfigMap", data={"k" * 1_000_000: "a"})
    )
    check("a huge key is not printed whole", len(output) < 100_000, len(output))


def test_flux_variables():
    service = (SERVICE % "${PORT}").replace("{name: web}", '{name: "${NAME}"}')
    run("validate r.yaml --flux-var OTHER=1", 0, "partially validated", r=service)
    run("validate r.yaml --flux-var PORT=0", 1, PORT_ERROR, "fail: 2")  # and its targetPort
    run("validate r.yaml --flux-var PORT=80 --flux-var NAME=web", 0, "pass: 1")


def test_updates():
    def claim(size):
        spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": size}}}
        return named("v1", "PersistentVolumeClaim", spec=spec)

    def shape(**spec):
        return named("validation.example.com/v1", "Shape", spec=spec)

    run("validate r.yaml --old o.yaml", 0, r=claim("3Gi"), o=claim("2Gi"))
    run("validate r.yaml --old o.yaml", 1, "can not be less", r=claim("1Gi"))
    run("validate r.yaml --crd c.yaml --old o.yaml", 1, "spec.code", r=shape(code="A", even=2), c=CRDS[0])
    run("validate r.yaml --crd c.yaml --old o.yaml", 0, o=shape(code="A"))
    run("validate r.yaml --crd c.yaml --old o.yaml", 1, "spec.code", r=shape(code="B"))
    prefixed = {**shape(code="abc"), "metadata": {"name": "a", "generateName": "A"}}
    run("validate r.yaml --crd c.yaml", 1, "metadata.generateName", r=prefixed)
    run("validate r.yaml --crd c.yaml --old o.yaml", 0)


def test_with_policies():
    apply = "apply p.yaml -r r.yaml"
    run(f"{apply} --strict", 0, PORT_ERROR, "fail: 0, warn: 0", p=MUTATION % "{spec: {type: NodePort}}", r=SERVICE % 0)
    check("off is silent", PORT_ERROR not in run(f"{apply} --validate=off", 0))
    run(f"{apply} --validate=strict", 1, PORT_ERROR)
    run(f"{apply} --fix", 0)
    check("an error that was there does not block a fix", "NodePort" in pathlib.Path("r.yaml").read_text())
    run(f"{apply} --validate=strict --defaulting=off", 0, r=SERVICE % 80)
    for mode, status in ("warn", 2), ("strict", 1):
        run(f"{apply} --fix --validate={mode}", status, "not fixed", p=MUTATION % "{spec: {type: Nodeport}}")
        check("an invalid result is not written", pathlib.Path("r.yaml").read_text() == SERVICE % 80)
    run(f"{apply} --validate=strict", 1, "after mutation", p=MUTATION % "{spec: {selector: {a: 1}}}")
    run(f"{apply} --fix --validate=off", 0, p=MUTATION % "{spec: {type: Nodeport}}")
    check("unless validation is off", "Nodeport" in pathlib.Path("r.yaml").read_text())


@pytest.fixture(autouse=True)
def own_directory(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
