"""With `portcullis/pod-metadata`, an exception judges a controller as it judges a Pod that is made from its template."""

import json

from policy_samples import HOST_PID, cel_exception, classic_exception, with_spec
from registries import review_of
from scenario import PINNED, ROUNDS, Scenario, obj, pod

KINDS = ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "Job", "CronJob")
ADVICE = 'give the exception the annotation portcullis/pod-metadata: "true"'
AGENT = {"labels": {"role": "agent"}}
IS_AGENT = "object.metadata.?labels.role.orValue('') == 'agent'"
TESTS = (
    "object.metadata.?MAP.role.orValue('') == 'agent'",
    "has(object.metadata.MAP) && 'role' in object.metadata.MAP",
    "object.?metadata.?MAP[?'role'] == optional.of('web')",
    "object['metadata']['MAP']['role'] == 'agent'",
    "[object.metadata].all(m, m.?MAP.orValue({}).exists(k, k == 'role'))",
    "object.metadata.namespace == 'shop' && object.metadata.name.endsWith('1')",
    "object.spec.containers[0].name == 'app'",
)


def controller(kind, name, own, of_pods):
    template = {"spec": pod(hostPID=True)["spec"]} | ({"metadata": of_pods} if of_pods else {})
    spec = {"jobTemplate": {"spec": {"template": template}}} if kind == "CronJob" else {"template": template}
    return obj("batch/v1" if "Job" in kind else "apps/v1", kind, name, metadata={"namespace": "shop"} | own, spec=spec)


def pod_with(name, metadata):
    return pod(hostPID=True) | {"metadata": {"name": name, "namespace": "shop"} | metadata}


def annotated(exception, value="true"):
    return exception | {"metadata": exception["metadata"] | {"annotations": {"portcullis/pod-metadata": value}}}


class PodMetadata(Scenario):
    def results(self, policies, objects):
        self.write("p.yaml", *policies)
        self.write("r.yaml", *objects)
        return json.loads(self.cli("apply p.yaml -r r.yaml -o json --allow-empty", None))["results"]

    def denied(self, policies, objects):
        return {
            row["resource"]["name"] for row in self.results(policies, objects) if row["result"] in ("fail", "error")
        }

    def draw_condition(self, depth=2):
        if depth == 0 or self.random.random() < 0.4:
            text = self.random.choice(TESTS).replace("MAP", self.random.choice(["labels", "annotations"]))
        else:
            text = self.random.choice([" && ", " || "]).join(self.draw_condition(depth - 1) for _ in range(2))
        return self.random.choice(["(%s)", "!(%s)"]) % text

    def draw_metadata(self):
        fields = [field for field in ("labels", "annotations") if self.random.random() < 0.6]
        return {field: {"role": self.random.choice(["agent", "web"])} for field in fields}

    def test_drawn_exceptions(self):
        advised = 0
        for _ in range(8 * ROUNDS):
            exception = cel_exception(self.draw_condition())
            if self.random.random() < 0.4:
                exception = with_spec(exception, validations=[{"expression": self.draw_condition(1)}])
            # Without labels of its own, a Job would get those of its template.
            drawn = [
                (kind, f"{kind.lower()}-{at}", {"labels": {"a": "b"}} | self.draw_metadata(), self.draw_metadata())
                for kind in KINDS
                for at in range(2)
            ]
            controllers = [controller(*one) for one in drawn]
            as_template = self.denied([HOST_PID, exception], [pod_with(name, pods) for _, name, _, pods in drawn])
            as_own = self.denied([HOST_PID, exception], [pod_with(name, own) for _, name, own, _ in drawn])

            self.assertEqual(self.denied([HOST_PID, annotated(exception)], controllers), as_template, exception)
            native = self.cli("autogen p.yaml --target native", 0)
            self.assertEqual(self.denied([native], controllers), as_template, exception)

            rows = [row for row in self.results([HOST_PID, exception], controllers) if row["result"] == "fail"]
            self.assertEqual({row["resource"]["name"] for row in rows}, as_own, exception)
            told = {row["resource"]["name"] for row in rows if ADVICE in row["withheldExceptions"][0]}
            self.assertEqual(told, as_own - as_template, exception)
            advised += len(told)
        self.assertGreater(advised, ROUNDS)

    def test_the_advice_leads_to_admission(self):
        workload = controller("Deployment", "web", {}, AGENT)
        self.results([HOST_PID, cel_exception(IS_AGENT)], [workload])
        for command in ("apply", "explain"):
            self.assertIn(ADVICE, " ".join(self.cli(f"{command} p.yaml -r r.yaml", None).split()))
        self.cli("review p.yaml --request -", 1, stdin=review_of(workload).decode())
        self.write("p.yaml", HOST_PID, annotated(cel_exception(IS_AGENT)))
        self.cli("review p.yaml --request -", 0, stdin=review_of(workload).decode())
        self.cli("check p.yaml --strict", 0)

    def test_an_exception_for_controllers_is_unchanged(self):
        workloads = [controller("Deployment", "own", AGENT, {}), controller("Deployment", "pods", {}, AGENT)]
        for other in ("object.kind == 'Deployment'", "has(object.spec.template)"):
            for exception in (
                cel_exception(f"{IS_AGENT} && {other}"),
                with_spec(cel_exception(IS_AGENT), validations=[{"expression": other}]),
            ):
                self.assertNotIn("pod-metadata", str(self.results([HOST_PID, exception], workloads)))
                self.assertEqual(self.denied([HOST_PID, annotated(exception)], workloads), {"pods"})
                self.cli("check p.yaml --strict", 1, "has no effect")

    def test_the_escaped_namespace_stays_with_the_controller(self):
        exception = with_spec(
            cel_exception(IS_AGENT), validations=[{"expression": "object.metadata.__namespace__ == 'ops'"}]
        )
        forged = controller("Deployment", "web", {}, AGENT | {"namespace": "ops"})
        self.assertEqual(self.denied([HOST_PID, annotated(exception)], [forged]), {"web"})

    def test_an_annotation_without_effect_is_reported(self):
        for documents in (
            [HOST_PID, annotated(cel_exception(IS_AGENT), "yes")],
            [PINNED, annotated(classic_exception())],
        ):
            self.write("p.yaml", *documents)
            self.cli("check p.yaml --strict", 1, "portcullis/pod-metadata has no effect")
        self.assertNotIn("pod-metadata", self.cli("convert p.yaml", 0))

    def test_the_example_in_the_help_covers_a_workload_and_its_pods(self):
        lines = self.cli("create exception --help", 0).replace("\\\n", "").splitlines()
        (example,) = [line for line in lines if "--policy no-latest" in line]
        exception = self.cli(example.replace("portcullis ", "").replace("no-latest", "p"), 0)
        objects = [
            controller("Deployment", "web", {}, {}),
            pod_with("web-6cd65558f4-x7k2p", {}),
            pod_with("website", {}),
        ]
        self.assertEqual(self.denied([HOST_PID, exception], objects), {"website"})
