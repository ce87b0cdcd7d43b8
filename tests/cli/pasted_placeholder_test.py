"""A hint's `<DEFAULT>` that is pasted into an exception or a cleanup policy decides nothing, and is reported.

These kinds still load with it, because a cluster stores them. followed_hints_test.py shows that a rule does not load.
"""

import json

from registries import review_of
from scenario import BINARY, PINNED, Scenario, obj, pod
from serving import Server, free_port, probe_trust

BROKEN = "invalid JMESPath expression"
PODS = {"any": [{"resources": {"kinds": ["Pod"]}}]}
HOLDS = {"key": "a", "operator": "Equals", "value": "a"}
FAILS = HOLDS | {"value": "b"}
# The Pod has the field, so the condition would hold with any default.
POD = pod(image="app:latest", priority=1)


def pasted(root="request.object"):
    return {"key": "{{ " + root + ".spec.priority || <DEFAULT> }}", "operator": "LessThan", "value": 5}


def exception(conditions):
    spec = {"exceptions": [{"policyName": "pinned", "ruleNames": ["main"]}], "match": PODS, "conditions": conditions}
    return obj("kyverno.io/v2", "PolicyException", "e", metadata={"namespace": "default"}, spec=spec)


class Webhook(Server):
    def __init__(self, folder):
        self.folder, self.port = folder, free_port()
        options = [f"--policies={folder}/p.yaml", f"--listen=127.0.0.1:{self.port}", "--exception-namespace=default"]
        self.command = [BINARY, "serve", *options, "--threads=1"]
        self.start()

    def trust(self):
        return probe_trust()

    def answer(self, one):
        with self.connection() as connection:
            body = review_of(one)
            connection.request("POST", "/admit/validate", body, {"Content-Type": "application/json"})
            return json.load(connection.getresponse())["response"]


class PastedPlaceholder(Scenario):
    def setUp(self):
        super().setUp()
        self.write("pod.yaml", POD)

    def test_the_condition_exempts_nothing(self):
        for conditions in {"all": [HOLDS, pasted()]}, {"any": [FAILS, pasted()]}, {"any": [pasted(), HOLDS]}:
            self.write("p.yaml", PINNED, exception(conditions))
            self.cli("apply p.yaml -r pod.yaml", 1, "not exempted by default/e: its conditions cannot be evaluated")
            with Webhook(self.root) as server:
                answer = server.answer(POD)
            self.assertFalse(answer["allowed"])
            self.assertIn("not exempted by default/e", answer["status"]["message"])

    def test_it_is_reported_even_if_an_earlier_condition_exempts(self):
        self.write("p.yaml", PINNED, exception({"any": [HOLDS, pasted()]}))
        self.cli("apply p.yaml -r pod.yaml", 0, "exempted: 1", f"spec.conditions.any[1].key: {BROKEN}")
        self.cli("apply p.yaml -r pod.yaml --strict", 3, BROKEN)
        self.cli("check p.yaml", 0, BROKEN, "0 errors, 1 warning")
        with Webhook(self.root) as server:
            self.assertTrue(server.answer(POD)["allowed"])
            self.assertIn(BROKEN, server.log())

    def test_a_cleanup_policy_reports_it_too(self):
        for form, status, result in ("all", 1, "error: 1"), ("any", 0, "error: 0"):
            spec = {"schedule": "* * * * *", "match": PODS, "conditions": {form: [HOLDS, pasted("target")]}}
            self.write("p.yaml", obj("kyverno.io/v2", "ClusterCleanupPolicy", "p", spec=spec))
            self.cli("apply p.yaml -r pod.yaml", status, result, f"spec.conditions.{form}[1].key: {BROKEN}")
