"""Policies with the fields of Kyverno 1.20, beside classic ones, give the same results in `apply`, `test` and a cluster. Part of the scenario `images`."""

import json
import subprocess
import sys

import stage
from framework.objects import CEL, classic, deny, mutating, thing, validating

sys.path.insert(0, str(stage.ROOT / "tests/cli"))
from registries import Key, cel_images, classic_images
from scenario import deployment, dump, pod

RULE = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"]}
PODS = {"resourceRules": [RULE | {"resources": ["pods", "pods/ephemeralcontainers"]}]}
OFF = {"podControllers": {"enabled": False, "controllers": ["deployments"]}}
UNPINNED = {"mutateDigest": False, "verifyDigest": False}
SETS_HOSTNAME = "Object{spec: Object.spec{hostname: 'set'}}"
CLOSED = thing("ConfigMap", "closed", "default", data={"cel": "red", "classic": "blue"})


def named(name):
    return [{"name": "name", "expression": f"object.metadata.name.startsWith('{name}')"}]


def policies_with(key):
    tools = classic_images(key.public, **UNPINNED) | {"metadata": {"name": "tools"}}
    extractor = {"path": "/spec/containers/*/env/*", "key": "name", "value": "value", "filter": "TOOL"}
    tools["spec"]["rules"][0] |= {"name": "r", "imageExtractors": {"Pod": [extractor]}}
    tools["spec"]["rules"][0]["match"]["any"][0]["resources"]["names"] = ["tool-*"]
    lenient = [
        {"expression": "object.metadata.labels.stage != 'retired'"},
        {"expression": "!has(object.spec.subdomain)"},
    ]
    return [
        tools,
        cel_images(
            key.public,
            matchConstraints=PODS,
            validationConfigurations=UNPINNED,
            autogen={"podControllers": {"enabled": True}},
        ),
        validating("no-hostname", "!has(object.spec.hostname)", match=PODS),
        validating("pods-only", "!has(object.spec.hostPID)", match=PODS, autogen=OFF),
        mutating("set-hostname", SETS_HOSTNAME, match=PODS, autogen=OFF, matchConditions=named("mutated")),
        validating(
            "lenient", match=PODS, failurePolicy="Ignore", validations=lenient, matchConditions=named("lenient")
        ),
        validating("open-team", "!globalContext.Get('teams', 'cel').includes(object.metadata.name)", match=PODS),
        classic(
            "classic-team",
            deny("{{ request.object.metadata.name }}", "AnyIn", "{{ closed }}"),
            match={"kinds": ["Pod"], "names": ["*"]},
            context=[{"name": "closed", "globalReference": {"name": "teams.classic"}}],
        ),
    ]


def entry_and_exception():
    projections = [
        {"name": name, "expression": f"object.filter(c, c.metadata.name == 'closed').map(c, c.data.{name})"}
        for name in CLOSED["data"]
    ]
    source = {"version": "v1", "resource": "configmaps", "namespace": "default"}
    exception = {
        "policyRefs": [{"name": "pods-only", "kind": "ValidatingPolicy"}],
        "matchConditions": named("exempt"),
        "validations": [{"expression": "has(object.spec.subdomain)"}],
    }
    return [
        thing(
            "GlobalContextEntry",
            "teams",
            version="kyverno.io/v2",
            spec={"kubernetesResource": source, "projections": projections},
        ),
        thing("PolicyException", "with-subdomain", "default", CEL, spec=exception),
    ]


def cases_with(signed, unsigned):
    """Each has an object, a policy and its result. No other policy objects."""

    def workload(name, image="app:1", **spec):
        out = deployment(name, image)
        out["spec"]["template"]["spec"] |= spec
        return out

    def with_tool(name, image):
        env = [{"name": "KIND", "value": "Not An Image"}, {"name": "TOOL", "value": image}]
        return pod(name, containers=[{"name": "app", "image": "app:1", "env": env}])

    return [
        (workload("hostname", hostname="a"), "no-hostname", "fail"),
        (workload("verified", signed), "signed", "pass"),
        (workload("unverified", unsigned), "signed", "fail"),
        (workload("mutated-never", hostPID=True), "no-hostname", "pass"),
        (pod("mutated"), "no-hostname", "fail"),
        (pod("exempt-not", hostPID=True), "pods-only", "fail"),
        (pod("exempt", hostPID=True, subdomain="a"), "pods-only", "skip"),
        (pod("lenient-error"), "lenient", "error"),
        (pod("lenient-violation", subdomain="a"), "lenient", "fail"),
        (pod("red"), "open-team", "fail"),
        (pod("blue"), "classic-team", "fail"),
        (with_tool("tool-good", signed), "tools", "pass"),
        (with_tool("tool-bad", unsigned), "tools", "fail"),
    ]


def check_offline(folder, documents, cases, trust):
    def run(*words):
        return subprocess.run(
            [stage.BINARY, *words, "--registry", trust], cwd=folder, capture_output=True, text=True, check=False
        )

    results = [
        {"policy": policy, "kind": sent["kind"], "resources": [sent["metadata"]["name"]], "result": result}
        for sent, policy, result in cases
    ]
    test = thing(
        "Test", "t", version="cli.kyverno.io/v1alpha1", policies=["p.yaml"], resources=["r.yaml"], results=results
    )
    folder.mkdir()
    (folder / "p.yaml").write_text(dump(*documents))
    (folder / "r.yaml").write_text(dump(CLOSED, *(sent for sent, _, _ in cases)))
    (folder / "kyverno-test.yaml").write_text(dump(test))
    rows = json.loads(run("apply", "p.yaml", "-r", "r.yaml", "-o", "json").stdout)["results"]
    found = {(row["resource"]["name"], row["policy"], row["result"]) for row in rows}
    wanted = {(sent["metadata"]["name"], policy, result) for sent, policy, result in cases}
    wrong = (wanted - found) | {row for row in found - wanted if row[2] in ("fail", "error")}
    stage.check("both generations: apply", not wrong, wrong)
    tested = run("test", ".")
    stage.check("both generations: test", tested.returncode == 0, tested.stdout + tested.stderr)


def check_both_generations(site, front):
    registry = front.registry
    key, trust = (Key(registry.directory / "both.key"), f"--registry-ca={registry.certificate}")
    digests = registry.sign("both", registry.push("both"), key), registry.push("both")
    cases = cases_with(*(f"{front.address}/both@{digest}" for digest in digests))
    for sent, _, _ in cases:
        sent["metadata"]["namespace"] = "default"
    policies, others = policies_with(key), entry_and_exception()
    check_offline(site.folder / "both-generations", [*policies, *others], cases, trust)

    site.put(CLOSED, *others)
    site.replica(trust, "--look-up=configmaps", "--exception-namespace=default")
    site.enact(*policies)
    for sent, policy, result in cases:
        answer = site.create(sent)
        holds = answer.is_denied_by(policy) if result == "fail" else answer.allowed
        warns = any(f"Policy {policy} error" in text for text in answer.warnings)
        stage.check(
            f"both generations: {sent['metadata']['name']} in a cluster", holds and warns == (result == "error"), answer
        )
    for_payloads = mutating("json", "[JSONPatch{op: 'add', path: '/a', value: 1}]", evaluation={"mode": "JSON"})
    site.expect("a mutation of JSON payloads is accepted", for_payloads)
    foreign = thing(
        "NamespacedImageValidatingPolicy",
        "foreign",
        "default",
        CEL,
        spec=cel_images(key.public, secrets=("bank/login",))["spec"],
    )
    site.expect("a tenant cannot name another namespace's Secret", foreign, "Secrets of its own namespace")
    site.reset()
