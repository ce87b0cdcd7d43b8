"""A policy and an exception mean the same to every command: each gives the server's verdict, or refuses.

The commands that need a cluster are compared with the server in tests/e2e/admission/exceptions.py and tests/e2e/admission/cases.
"""

import json
import shlex
import subprocess

from registries import Registry, Webhook
from scenario import BINARY, Object, Scenario, classic, obj, pod, validating

import yaml

SETTINGS = [
    "--exception-namespace ''",
    "--exception-namespace ops",
    "--exception-namespace ops --self-service-exceptions",
    "--exception-namespace '*'",
]
OPT_IN = {"portcullis/self-service-exceptions": "true"}
CHECK = "object.spec.containers.all(c, !has(c.tty) || c.image in exceptions.allowedImages)"
# In each namespace, a Pod that complies and two that do not.
PODS = [
    pod(containers=[{"name": "app", "image": "app"}, {"name": "side", "image": image, **fields}])
    | {"metadata": {"name": f"{space}-{name}", "namespace": space}}
    for space in ("shop", "bank")
    for name, image, fields in (
        ("good", "app", {}),
        ("mesh", "mesh.example/proxy", {"tty": True}),
        ("bad", "app", {"tty": True}),
    )
]
ALL = {one["metadata"]["name"] for one in PODS}


def cel(annotations: Object | None = None, **spec: object) -> Object:
    policy = validating("p", CHECK)
    return policy | {
        "metadata": {"name": "p", "annotations": annotations or {}},
        "spec": policy["spec"] | {"autogen": {"podControllers": {"controllers": []}}, **spec},
    }


def old(annotations: Object | None = None) -> Object:
    policy = classic("p", validate={"pattern": {"spec": {"containers": [{"X(tty)": "null"}]}}})
    return policy | {
        "metadata": {
            "name": "p",
            "annotations": {"pod-policies.kyverno.io/autogen-controllers": "none", **(annotations or {})},
        }
    }


def exception(family: str, namespace: str, for_containers: bool = False, **spec: object) -> Object:
    name, metadata = "containers:p" if for_containers else "p", {"namespace": namespace}
    if for_containers:
        metadata |= {"annotations": {"portcullis/containers": "mesh.example/proxy", "portcullis/namespaces": "shop"}}
    if family == "cel":
        return obj(
            "policies.kyverno.io/v1",
            "PolicyException",
            "e",
            metadata=metadata,
            spec={"policyRefs": [{"name": name, "kind": "ValidatingPolicy"}], **spec},
        )
    spec = {
        "exceptions": [{"policyName": name, "ruleNames": ["main"]}],
        "match": {"any": [{"resources": {"kinds": ["Pod"]}}]},
        **spec,
    }
    return obj("kyverno.io/v2", "PolicyException", "e", metadata=metadata, spec=spec)


def when(expression: str) -> list[Object]:
    return [{"name": "c", "expression": expression}]


MESH = when("object.metadata.name.endsWith('mesh')")
TABLE = {
    "a trusted exception": [cel(), exception("cel", "ops", matchConditions=MESH)],
    "a stranger's exception": [cel(), exception("cel", "shop", matchConditions=MESH)],
    "a tenant's exception": [cel(OPT_IN), exception("cel", "shop", matchConditions=MESH)],
    "an expired exception": [cel(), exception("cel", "ops", matchConditions=MESH, expiresAt="2020-01-01T00:00:00Z")],
    "a list of images": [cel(), exception("cel", "ops", images=["mesh.example/proxy"])],
    "an exception with validations": [
        cel(),
        exception("cel", "shop", validations=[{"expression": "request.namespace == 'bank'"}]),
    ],
    "an exception for a container": [cel(), exception("cel", "ops", for_containers=True)],
    "an exception with an unknown field": [cel(), exception("cel", "ops", matchConditions=MESH, onlyOnSundays=True)],
    "a condition on the Namespace": [
        cel(matchConditions=when("namespaceObject != null && namespaceObject.metadata.name == 'bank'"))
    ],
    "orValue on a field that is not optional": [
        cel(validations=[{"expression": CHECK.replace("containers", "containers.orValue([])")}])
    ],
    "orValue in a variable": [
        cel(
            variables=[{"name": "all", "expression": "object.spec.containers"}],
            validations=[{"expression": CHECK.replace("object.spec.containers", "variables.all.orValue([])")}],
        )
    ],
    "a trusted classic exception": [
        old(),
        exception("classic", "ops", match={"any": [{"resources": {"kinds": ["Pod"], "names": ["*-mesh"]}}]}),
    ],
    "a stranger's classic exception": [old(), exception("classic", "shop")],
    "a tenant's classic exception": [old(OPT_IN), exception("classic", "shop")],
    "a classic exception for a container": [old(), exception("classic", "ops", for_containers=True)],
}
NAMESPACES = [obj("v1", "Namespace", name) for name in ("shop", "bank")]


class EveryCommand(Scenario):
    def run_command(self, command: str) -> tuple[int, str]:
        done = subprocess.run(
            [BINARY, *shlex.split(command)], cwd=self.root, capture_output=True, text=True, check=False
        )
        self.assertNotIn("--help", done.stderr, command + " lacks a flag")
        return done.returncode, done.stdout

    def denied_by(self, policies: str, flags: str = "") -> set[str]:
        _, output = self.run_command(
            f"apply {policies} -r pods.yaml --namespaces namespaces.yaml --allow-empty -o json {flags}"
        )
        return {row["resource"]["name"] for row in json.loads(output)["results"] if row["result"] in ("fail", "error")}

    def compare(self, documents: list[Object], flags: str, denied: set[str]) -> int:
        """Returns how many of the commands that write native policies did so."""
        self.write("p.yaml", *documents)
        inputs = f"p.yaml -r pods.yaml --namespaces namespaces.yaml {flags}"
        self.assertEqual(self.denied_by("p.yaml", flags), denied, "apply")
        if self.run_command(f"check p.yaml {flags}")[0] == 2:
            self.assertEqual(
                denied, {name for name in ALL if not name.endswith("good")}, "what check refuses exempts nothing"
            )
        else:
            answers = [
                json.loads(line)["response"]["allowed"]
                for line in self.run_command(f"review {inputs} -o json")[1].splitlines()
            ]
            self.assertEqual(
                {one["metadata"]["name"] for one, allowed in zip(PODS, answers, strict=True) if not allowed},
                denied,
                "review",
            )
            self.assertEqual(self.run_command(f"explain {inputs}")[0], int(bool(denied)), "explain")
            results = [{"policy": "p", "kind": "Pod", "resources": [name], "result": "fail"} for name in sorted(ALL)]
            self.write(
                "kyverno-test.yaml",
                obj(
                    "cli.kyverno.io/v1alpha1",
                    "Test",
                    "t",
                    policies=["p.yaml"],
                    resources=["pods.yaml"],
                    results=results,
                ),
            )
            self.assertIn(f"{len(denied)} tests passed", self.run_command(f"test {flags}")[1], "test")
            recorded = yaml.safe_load(self.run_command(f"create test -p p.yaml -r pods.yaml {flags}")[1])["results"]
            self.assertEqual(
                {name.split("/")[1] for one in recorded if one["result"] == "fail" for name in one["resources"]},
                denied,
                "create test",
            )
            self.write("bare.yaml", documents[0])
            self.assertEqual(
                self.run_command(f"diff bare.yaml {inputs}")[0] == 0,
                self.denied_by("p.yaml", flags) == self.denied_by("bare.yaml")
                and self.verdicts(f"apply {inputs}")
                == self.verdicts("apply bare.yaml -r pods.yaml --namespaces namespaces.yaml"),
                "diff",
            )
        is_classic = documents[0]["kind"] == "ClusterPolicy"
        if is_classic:
            self.write("cel.yaml", self.cli(f"convert p.yaml --max-objects 5 {flags}", 0))
            self.assertEqual(self.denied_by("cel.yaml", flags), denied, "convert")
        status, output = self.run_command(
            f"convert p.yaml --to native --max-objects 5 {flags}"
            if is_classic
            else f"autogen p.yaml --target native {flags}"
        )
        if status != 0:
            self.assertEqual(
                [one for one in yaml.safe_load_all(output) if one], [], "a refusal prints nothing that could be applied"
            )
            return 0
        self.write("native.yaml", output)
        self.assertEqual(self.denied_by("native.yaml"), denied, "the native form")
        return 1

    def test_table(self) -> None:
        self.write("pods.yaml", *PODS)
        self.write("namespaces.yaml", *NAMESPACES)
        registry = Registry(self.root)
        verdicts, translated = set(), 0
        for name, documents in TABLE.items():
            for flags in SETTINGS:
                with self.subTest(name, flags=flags):
                    with Webhook(registry, documents + NAMESPACES, *shlex.split(flags)) as server:
                        denied = {one["metadata"]["name"] for one in PODS if server.ask(one) != "allowed"}
                    verdicts.add(frozenset(denied))
                    translated += self.compare(documents, flags, denied)
                    findings = json.loads(self.run_command(f"migrate check p.yaml -o json {flags}")[1])["findings"]
                    is_ignored = "is ignored: its namespace" in server.log()
                    self.assertEqual(
                        any(one["code"] == "exception-ignored" for one in findings), is_ignored, "migrate check"
                    )
        self.assertGreater(len(verdicts), 4)
        self.assertGreater(translated, len(TABLE))

    def test_only_the_server_trusts_nothing_by_default(self) -> None:
        self.write("pods.yaml", *PODS)
        self.write("namespaces.yaml", *NAMESPACES)
        documents = TABLE["a stranger's exception"]
        with Webhook(Registry(self.root), documents) as server:
            self.assertNotEqual(server.ask(PODS[1]), "allowed")
        self.compare(documents, "", {"shop-bad", "bank-bad"})

    def test_webhooks_are_those_of_the_trusted_exceptions(self) -> None:
        """An exception for containers makes the webhook get updates."""
        self.write("p.yaml", *TABLE["an exception for a container"])
        for flags, is_trusted in (("ops", True), ("other", False), ("other --self-service-exceptions", False)):
            output = self.cli(
                f"webhooks generate p.yaml --url https://127.0.0.1:9443 --exception-namespace {flags}",
                None if is_trusted else 2 * ("self" in flags),
            )
            rules = [
                rule
                for one in yaml.safe_load_all(output)
                if one
                for hook in one["webhooks"]
                for rule in hook["rules"]
                if "pods" in rule["resources"]
            ]
            self.assertEqual(any("UPDATE" in rule["operations"] for rule in rules), is_trusted)

    def test_or_value_on_an_optional_value_is_translated(self) -> None:
        for optional in (
            "object.?spec.hostname",
            "object.spec[?'hostname']",
            "variables.name",
            "variables.name.or(optional.of('a'))",
            "['a'].first()",
            "variables.name.optMap(n, n + 'a')",
            "object.?spec.optFlatMap(s, s.?hostname)",
        ):
            self.write(
                "p.yaml",
                cel(
                    variables=[{"name": "name", "expression": "object.spec.?hostname"}],
                    validations=[{"expression": optional + ".orValue('') != 'b'"}],
                ),
            )
            self.cli("autogen p.yaml --target native", 0, "kind: ValidatingAdmissionPolicy")

    def test_a_native_form_has_no_field_that_the_translator_does_not_know(self) -> None:
        noted = exception("cel", "ops", matchConditions=MESH)
        noted["metadata"]["annotations"] = {"portcullis/only-on": "sundays"}
        self.write("p.yaml", cel(), noted)
        self.cli("autogen p.yaml --target native", 1, "portcullis/only-on", absent="kind: ValidatingAdmissionPolicy")
