#!/usr/bin/env python3
"""The native policies that `portcullis convert` makes of classic ones decide in the API server as their sources do at the webhook,
and `convert --cluster` converts what is installed. `convert LIBRARY` instead puts a whole library into the API server, and asks about the objects of its tests.
"""

import json
import pathlib
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from comparison import ask, ask_natively, ask_webhook
from framework import programs
from stage import check

import yaml

sys.path.insert(0, str(stage.ROOT / "bench"))
from bench_convert import classic_policies
from convert_quality import documents, objects_of_tests

SOURCES = """\
apiVersion: kyverno.io/v1
kind: ClusterPolicy
metadata: {name: workloads}
spec:
  validationFailureAction: Enforce
  rules:
  - name: tags
    match: {any: [{resources: {kinds: [Pod], namespaces: [shop]}}]}
    validate: {pattern: {spec: {containers: [{image: "!*:latest", =(resources): {=(limits): {=(memory): <=1Gi}}}]}}}
  - name: capabilities
    match: {any: [{resources: {kinds: [Pod], namespaces: [shop]}}]}
    validate:
      message: "a container in {{ request.namespace }} adds a capability"
      foreach:
      - list: request.object.spec.[initContainers, containers][]
        deny: {conditions: {any: [{key: "{{ element.securityContext.capabilities.add[] || `[]` }}", operator: AnyIn, value: [SYS_ADMIN]}]}}
  - name: defaults
    match: {any: [{resources: {kinds: [Pod], namespaces: [shop]}}]}
    mutate:
      patchStrategicMerge:
        metadata: {labels: {+(example.com/team): shop}}
        spec: {containers: [{(image): "web:*", env: [{name: MODE, value: web}]}]}
---
apiVersion: kyverno.io/v2
kind: PolicyException
metadata: {name: legacy, namespace: default}
spec:
  exceptions: [{policyName: workloads, ruleNames: [tags]}]
  match: {any: [{resources: {kinds: [Pod], names: [legacy]}}]}
"""


def pod(name, image="app:1", **container):
    spec = {"automountServiceAccountToken": False, "containers": [{"name": "app", "image": image, **container}]}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name, "namespace": "shop"}, "spec": spec}


def deployment(of):
    template = {"metadata": {"labels": {"app": "a"}}, "spec": of["spec"]}
    return {
        **of,
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "spec": {"selector": {"matchLabels": {"app": "a"}}, "template": template},
    }


def convert(*arguments, text=""):
    return subprocess.run(
        [stage.BINARY, "convert", "--max-objects", "200", *arguments],
        input=text,
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )


def native(cluster):
    policy, exception = yaml.safe_load_all(SOURCES)
    mutates = stage.has_kubernetes("1.36", "MutatingAdmissionPolicy")
    policy["spec"]["rules"] = [rule for rule in policy["spec"]["rules"] if mutates or "mutate" not in rule]
    sources = yaml.safe_dump_all([policy, exception], sort_keys=False)
    made = convert("-", "--to", "native", "--kubernetes-version", programs.version(), text=sources)
    check("the policy is converted", made.returncode == 0, made.stderr)
    pods = [
        pod("plain"),
        pod("web", "web:1", env=[{"name": "A", "value": "b"}]),
        pod("latest", "app:latest"),
        pod("legacy", "app:latest"),
        pod("large", resources={"limits": {"memory": "2Gi"}}),
        pod("star", securityContext={"capabilities": {"add": ["SYS_*"]}}),
    ]
    requests = [(request,) for request in pods + list(map(deployment, pods))]
    cluster.namespace("shop")
    theirs = [answers[0] for answers in ask_natively(cluster, list(yaml.safe_load_all(made.stdout)), requests)]
    ours = ask_webhook(cluster, {"source.yaml": sources}, requests, "--exception-namespace", "default")
    for (request,), a, b in zip(requests, theirs, ours, strict=True):
        same = ("message" in a) == ("message" in b) and a.get("object") == b.get("object")
        check(
            f"{request['kind']} {request['metadata']['name']}: as the source says",
            same,
            f"\n  native: {a}\n  source: {b}",
        )
    counts = sum("message" in answer for answer in theirs), sum("MODE" in answer.get("object", "") for answer in theirs)
    check("the native policies deny and mutate", counts == (7, 2 if mutates else 0), counts)


def unknown_kind(cluster):
    rule = {
        "name": "a",
        "match": {"any": [{"resources": {"kinds": ["Mouse"]}}]},
        "validate": {"failureAction": "Enforce", "pattern": {"metadata": {"name": "good"}}},
    }
    made = convert(
        "-",
        "--to",
        "native",
        text=json.dumps(
            {
                "apiVersion": "kyverno.io/v1",
                "kind": "ClusterPolicy",
                "metadata": {"name": "mice"},
                "spec": {"rules": [rule]},
            }
        ),
    )
    cluster.define(stage.definition("example.com", "Mouse", "mice"))
    requests = [
        ({"apiVersion": "example.com/v1", "kind": "Mouse", "metadata": {"name": name}},) for name in ("good", "bad")
    ] + [(pod("bad"),)]
    answers = ask_natively(cluster, documents(made.stdout), requests)
    check(
        "a kind that was converted without its CRD is matched, and no other",
        ["message" in answer for (answer,) in answers] == [False, True, False],
        answers,
    )


def library(cluster, folder):
    """Each policy enforces, but only for a user of its own. A mutation is right if the API server stores the same for the object that the source has mutated."""
    cases, policies = [], []
    for number, file in enumerate(classic_policies(folder)):
        source = (
            file.read_text()
            .replace("ailureAction: Audit", "ailureAction: Enforce")
            .replace("ailureAction: audit", "ailureAction: Enforce")
        )
        made = convert("-", "--to", "native", text=source)
        for document in documents(made.stdout):
            document["metadata"]["name"] = f"p{number}-{document['metadata']['name']}"
            spec = document["spec"]
            if "policyName" in spec:
                spec["policyName"] = document["metadata"]["name"]
            else:
                spec.setdefault("matchConditions", []).insert(
                    0, {"name": "own-user", "expression": f"request.userInfo.username == 'u{number}'"}
                )
            policies.append(document)
        objects = [
            o
            for o in objects_of_tests(file)
            if (o["apiVersion"], o["kind"]) in cluster.api.kinds and made.returncode == 0
        ]
        for o in objects:
            if cluster.api.kinds[o["apiVersion"], o["kind"]][1]:
                cluster.namespace(o["metadata"].setdefault("namespace", "default"))
        cases.append((file, source, f"u{number}", [o for o in objects if cluster.create(o).allowed]))
    cluster.enforce(*policies)
    print(f"the API server has accepted {len(policies) // 2} policies")
    for file, source, user, objects in cases:
        if not objects:
            continue
        (cluster.folder / "source.yaml").write_text(source)
        command = [
            stage.BINARY,
            "apply",
            cluster.folder / "source.yaml",
            "-r",
            "-",
            "-o",
            "json",
            "--validate=off",
            "--no-config",
            "--show-secrets",
        ]
        report = json.loads(
            subprocess.run(
                command, input="\n---\n".join(map(json.dumps, objects)), capture_output=True, text=True, check=False
            ).stdout
        )
        denied = {
            (r["resource"]["kind"], r["resource"]["name"])
            for r in report["results"]
            if r["result"] in ("fail", "error") and "Audit" not in r["action"]
        }
        mutated = {(p["resource"]["kind"], p["resource"]["name"]): p["object"] for p in report["patched"]}
        for o in objects:
            key = (o["kind"], o["metadata"]["name"])
            answer = ask(cluster, o, {"username": user, "groups": ["system:masters"]})
            wanted = {} if key in denied else ask(cluster, mutated.get(key, o))
            check(
                f"{file.relative_to(folder).parent}: {key}",
                answer.get("object") == wanted.get("object"),
                f"\n  native: {answer}\n  source: {wanted}",
            )


def installed(cluster):
    for crd in yaml.safe_load_all(
        subprocess.run([stage.BINARY, "crds"], capture_output=True, text=True, check=True).stdout
    ):
        cluster.must_create(crd, also=[409])
    needed = {("kyverno.io/v1", "ClusterPolicy"), ("kyverno.io/v2", "PolicyException")}
    needed |= {("policies.kyverno.io/v1", kind) for kind in ("ValidatingPolicy", "MutatingPolicy", "PolicyException")}
    stage.require("the new kinds", lambda: cluster.api.discover() or needed <= set(cluster.api.kinds))
    for document in yaml.safe_load_all(SOURCES):
        cluster.must_create(document)
    address = {"server": f"https://127.0.0.1:{stage.server.PORTS.api}", "insecure-skip-tls-verify": True}
    contexts = [{"name": "a", "context": {"cluster": "a", "user": "a"}}]
    config = {
        "current-context": "a",
        "contexts": contexts,
        "clusters": [{"name": "a", "cluster": address}],
        "users": [{"name": "a", "user": {"token": "admintoken"}}],
    }
    (cluster.folder / "kubeconfig").write_text(json.dumps(config))
    made = convert("--cluster", "--kubeconfig", cluster.folder / "kubeconfig")
    converted = list(yaml.safe_load_all(made.stdout))
    kinds = [document["kind"] for document in converted]
    check(
        "what is installed is converted",
        kinds == ["ValidatingPolicy", "ValidatingPolicy", "MutatingPolicy", "PolicyException"],
        made.stderr,
    )
    check("without the fields of the server", "resourceVersion" not in json.dumps(converted))
    for document in converted:
        answer = cluster.create(document)
        check(f"the cluster accepts {document['metadata']['name']}", answer.status == 201, answer)
    cluster.must_create(converted[0])
    again = convert("--cluster", "--kubeconfig", cluster.folder / "kubeconfig")
    check(
        "what is installed is never replaced",
        again.returncode == 1 and not again.stdout and "would replace the ValidatingPolicy" in again.stderr,
        again.stderr,
    )


with stage.api_server() as server:
    if sys.argv[1:]:
        library(server, pathlib.Path(sys.argv[1]))
    else:
        native(server)
        unknown_kind(server)
        installed(server)
stage.finish()
