#!/usr/bin/env python3
"""How does the cost of `portcullis apply` and `test` grow with each kind of input?

  growth.py PORTCULLIS [NAME...]     prints, for each dimension, the CPU for n and 4n and the exponent (1 = linear); exit 1 over 1.3

Generates its own JSON and YAML inputs; no peer needed.
"""

import json
import math
import os
import resource
import subprocess
import sys
import tempfile

PC, ONLY = os.path.abspath(sys.argv[1]), sys.argv[2:]
T = tempfile.mkdtemp(prefix="growth-")


def vpol(name, expr="object.spec.containers.all(c, c.image.contains(':'))", res="pods", group="", extra=""):
    return f"""apiVersion: policies.kyverno.io/v1
kind: ValidatingPolicy
metadata: {{name: {name}}}
spec:
  matchConstraints: {{resourceRules: [{{apiGroups: ["{group}"], apiVersions: [v1], operations: [CREATE], resources: [{res}]}}]}}
{extra}  validations: [{{message: refused {name}, expression: "{expr}"}}]
"""


def vap(name, expr="object.spec.containers.all(c, c.image.contains(':'))", extra="", bind=""):
    return f"""apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {{name: {name}}}
spec:
  matchConstraints: {{resourceRules: [{{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}}]}}
{extra}  validations: [{{message: refused {name}, expression: "{expr}"}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {{name: {name}-b}}
spec: {{policyName: {name}, validationActions: [Deny]{bind}}}
"""


def pod(name="web", image="nginx:1", n=1, labels=1, ns="default", env=0, volumes=0, ann=""):
    o = {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "namespace": ns, "labels": {f"l{i}": "v" for i in range(labels)}},
        "spec": {
            "containers": [
                {"name": f"c{i}", "image": image, "env": [{"name": f"E{j}", "value": "x"} for j in range(env)]}
                for i in range(n)
            ],
            "volumes": [{"name": f"v{i}", "emptyDir": {}} for i in range(volumes)],
        },
    }
    if ann:
        o["metadata"]["annotations"] = {"a": ann}
    return o


def docs(objects):
    return "\n---\n".join(json.dumps(o) for o in objects)


def ylist(objects):
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": objects})


def exc(i):
    return f"""apiVersion: policies.kyverno.io/v1
kind: PolicyException
metadata: {{name: e{i}, namespace: default}}
spec: {{policyRefs: [{{name: p, kind: ValidatingPolicy}}], matchConditions: [{{name: a, expression: "object.metadata.name == 'x{i}'"}}]}}
"""


def crd(i):
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"things{i}.g{i}.example.com"},
        "spec": {
            "group": f"g{i}.example.com",
            "scope": "Namespaced",
            "names": {"kind": f"Thing{i}", "plural": f"things{i}"},
            "versions": [
                {
                    "name": "v1",
                    "served": True,
                    "storage": True,
                    "schema": {
                        "openAPIV3Schema": {
                            "type": "object",
                            "properties": {
                                f"p{j}": {"type": "object", "properties": {"a": {"type": "string"}}} for j in range(40)
                            },
                        }
                    },
                }
            ],
        },
    }


def cm(i, ns="default"):
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": f"cm{i}", "namespace": ns, "labels": {"k": "v"}},
        "data": {"max": "3"},
    }


def test_rows(n):
    return (
        "apiVersion: cli.kyverno.io/v1alpha1\nkind: Test\nmetadata: {name: t}\npolicies: [p.yaml]\nresources: [r.yaml]\nresults:\n"
        + "".join(
            f"- {{policy: p, isValidatingPolicy: true, kind: Pod, resources: [w{i}], result: pass}}\n" for i in range(n)
        )
    )


def generating_rules(n):
    rule = {
        "match": {"any": [{"resources": {"kinds": ["Namespace"]}}]},
        "generate": {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "name": "owner",
            "namespace": "{{request.object.metadata.name}}",
            "synchronize": True,
            "data": {"data": {"owner": "{{request.object.metadata.name}}"}},
        },
    }
    spec = {"rules": [rule | {"name": f"r{i}"} for i in range(n)]}
    policy = {"apiVersion": "kyverno.io/v1", "kind": "ClusterPolicy", "metadata": {"name": "p"}, "spec": spec}
    return {"p.yaml": docs([policy])}


BAD = "nginx"
PARAM = "  paramKind: {apiVersion: v1, kind: ConfigMap}\n"
# name: (n, files(n), command)
A = ["apply", "p.yaml", "-r", "r.yaml"]
CASES = {
    "documents": (2000, lambda n: {"p.yaml": vpol("p"), "r.yaml": docs(pod(f"w{i}") for i in range(n))}, A),
    "documents, all failing": (
        1000,
        lambda n: {"p.yaml": vpol("p"), "r.yaml": docs(pod(f"w{i}", BAD) for i in range(n))},
        A,
    ),
    "items of a List": (100, lambda n: {"p.yaml": vpol("p"), "r.yaml": ylist([pod(f"w{i}") for i in range(n)])}, A),
    "items of a List, all failing": (
        100,
        lambda n: {"p.yaml": vpol("p"), "r.yaml": ylist([pod(f"w{i}", BAD) for i in range(n)])},
        A,
    ),
    "containers": (500, lambda n: {"p.yaml": vpol("p"), "r.yaml": docs([pod(n=n)])}, A),
    "failing containers": (500, lambda n: {"p.yaml": vpol("p"), "r.yaml": docs([pod(n=n, image=BAD)])}, A),
    "labels": (2000, lambda n: {"p.yaml": vpol("p"), "r.yaml": docs([pod(labels=n)])}, A),
    "environment": (2000, lambda n: {"p.yaml": vpol("p"), "r.yaml": docs([pod(env=n)])}, A),
    "volumes": (1000, lambda n: {"p.yaml": vpol("p"), "r.yaml": docs([pod(volumes=n)])}, A),
    "an annotation's length": (500000, lambda n: {"p.yaml": vpol("p"), "r.yaml": docs([pod(ann="x" * n)])}, A),
    "policies that match": (
        400,
        lambda n: {
            "p.yaml": "---\n".join(vpol(f"p{i}") for i in range(n)),
            "r.yaml": docs(pod(f"w{i}") for i in range(50)),
        },
        A,
    ),
    "policies that do not match": (
        1000,
        lambda n: {
            "p.yaml": "---\n".join(vpol(f"p{i}", "true", "secrets") for i in range(n)),
            "r.yaml": docs(pod(f"w{i}") for i in range(50)),
        },
        A,
    ),
    "native policies with bindings": (
        400,
        lambda n: {
            "p.yaml": "---\n".join(vap(f"p{i}") for i in range(n)),
            "r.yaml": docs(pod(f"w{i}") for i in range(50)),
        },
        A,
    ),
    "exceptions": (
        200,
        lambda n: {
            "p.yaml": vpol("p") + "---\n" + "---\n".join(exc(i) for i in range(n)),
            "r.yaml": docs(pod(f"w{i}") for i in range(100)),
        },
        A,
    ),
    "params by selector": (
        200,
        lambda n: {
            "p.yaml": vap(
                "p",
                "size(object.spec.containers) <= int(params.data.max)",
                PARAM,
                ", paramRef: {selector: {matchLabels: {k: v}}, parameterNotFoundAction: Deny}",
            ),
            "r.yaml": docs([pod(f"w{i}") for i in range(20)] + [cm(i) for i in range(n)]),
        },
        A,
    ),
    "objects beside one param by name": (
        2000,
        lambda n: {
            "p.yaml": vap(
                "p",
                "size(object.spec.containers) <= int(params.data.max)",
                PARAM,
                ", paramRef: {name: cm1, parameterNotFoundAction: Deny}",
            ),
            "r.yaml": docs([pod(f"w{i}") for i in range(50)] + [cm(i) for i in range(n)]),
        },
        A,
    ),
    "look-ups": (
        300,
        lambda n: {
            "p.yaml": vpol("p", "resource.Get('v1','configmaps','default','cm1').data.max == '3'"),
            "r.yaml": docs([pod(f"w{i}") for i in range(n)] + [cm(i) for i in range(n)]),
        },
        A,
    ),
    "look-ups that list": (
        100,
        lambda n: {
            "p.yaml": vpol("p", "resource.List('v1','configmaps','default').items.size() > 0"),
            "r.yaml": docs([pod(f"w{i}") for i in range(20)] + [cm(i) for i in range(n)]),
        },
        A,
    ),
    "namespaces": (
        1000,
        lambda n: {
            "p.yaml": vap("p", "has(namespaceObject.metadata.labels)"),
            "r.yaml": docs(
                [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": f"n{i}"}} for i in range(n)]
                + [pod(f"w{i}", ns=f"n{i}") for i in range(n)]
            ),
        },
        A,
    ),
    "custom resource definitions": (
        50,
        lambda n: {"p.yaml": vpol("p"), "r.yaml": docs([crd(i) for i in range(n)] + [pod()])},
        A,
    ),
    "rows of a test": (
        500,
        lambda n: {
            "p.yaml": vpol("p"),
            "r.yaml": docs(pod(f"w{i}") for i in range(n)),
            "kyverno-test.yaml": test_rows(n),
        },
        ["test", "."],
    ),
    "expression's length": (
        200,
        lambda n: {
            "p.yaml": vpol("p", " && ".join(f"object.metadata.name != 'x{i}'" for i in range(n))),
            "r.yaml": docs([pod()]),
        },
        A,
    ),
    "variables": (
        100,
        lambda n: {
            "p.yaml": vpol(
                "p",
                f"variables.v{n-1} > 0",
                extra="  variables:\n"
                + "".join(
                    f"  - {{name: v{i}, expression: \"{'1' if i == 0 else f'variables.v{i-1} + 1'}\"}}\n"
                    for i in range(n)
                ),
            ),
            "r.yaml": docs([pod()]),
        },
        A,
    ),
    "generate rules, checked": (100, generating_rules, ["check", "p.yaml"]),
    "generate rules, for chart values": (100, generating_rules, ["create", "chart-values", "p.yaml"]),
    "SARIF findings": (
        500,
        lambda n: {"p.yaml": vpol("p"), "r.yaml": docs(pod(f"w{i}", BAD) for i in range(n))},
        A + ["-o", "sarif"],
    ),
    "JUnit findings": (
        500,
        lambda n: {"p.yaml": vpol("p"), "r.yaml": docs(pod(f"w{i}", BAD) for i in range(n))},
        A + ["-o", "junit"],
    ),
}


def cpu(files, command):
    d = tempfile.mkdtemp(dir=T)
    for name, text in files.items():
        open(os.path.join(d, name), "w").write(text)
    best = None
    for _ in range(2):
        a = resource.getrusage(resource.RUSAGE_CHILDREN)
        try:
            r = subprocess.run([PC] + command, cwd=d, capture_output=True, timeout=60)
        except subprocess.TimeoutExpired:
            return 60.0, "stopped"
        b = resource.getrusage(resource.RUSAGE_CHILDREN)
        t = b.ru_utime + b.ru_stime - a.ru_utime - a.ru_stime
        best = t if best is None else min(best, t)
    return best, r.returncode


bad = 0
for name, (n, make, command) in CASES.items():
    if ONLY and not any(o in name for o in ONLY):
        continue
    base, _ = cpu(make(1), command)
    a, ra = cpu(make(n), command)
    b, rb = cpu(make(4 * n), command)
    x = math.log(max(b - base, 1e-3) / max(a - base, 1e-3), 4) if b - base > 0.02 else 1.0
    over = x > 1.3
    bad += over
    print(
        f"{'OVER ' if over else 'ok   '}{name}: {n} {a:.3f} s, {4 * n} {b:.3f} s, exponent {x:.2f}, exit {rb}",
        flush=True,
    )
print(f"{bad} of {len(CASES)} grow faster than linear")
sys.exit(bad > 0)
