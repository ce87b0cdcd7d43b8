"""The webhook tells the client of a denied request which field broke each rule, in a warning that has no value in it."""

import json

from registries import review_of
from scenario import BINARY, PINNED, Scenario, classic, native, obj, pod, validating
from serving import Server, free_port, probe_trust

NOT_LATEST = "object.spec.containers.all(c, !c.image.endsWith(':latest'))"
POD = pod(containers=[{"name": "app", "image": "a:1"}, {"name": "proxy", "image": "private:latest"}])
PLACE = "failed at spec.containers[1].image (container proxy)"


class Webhook(Server):
    def __init__(self, folder):
        self.folder, self.port = folder, free_port()
        self.command = [
            BINARY,
            "serve",
            f"--policies={folder}/p.yaml",
            f"--listen=127.0.0.1:{self.port}",
            "--threads=1",
        ]
        self.start()

    def trust(self):
        return probe_trust()


def each_container(name, **check):
    return classic(name, validate={"foreach": [{"list": "request.object.spec.containers", **check}]})


class DeniedFields(Scenario):
    def warnings(self, *policies, allowed=False):
        """Also checks that `review` gives the same answer.

        Keep the policies few and small. Then the server is done before it first checks its budget of
        CPU time, and the speed of the machine does not matter.
        """
        self.write("p.yaml", *policies)
        (self.root / "review.json").write_bytes(review_of(POD, None))
        with Webhook(self.root) as server, server.connection() as connection:
            connection.request("POST", "/admit/validate", review_of(POD, None), {"Content-Type": "application/json"})
            response = json.load(connection.getresponse())["response"]
        self.assertEqual(
            response, json.loads(self.cli("review p.yaml --request review.json", 0 if allowed else 1))["response"]
        )
        return sorted(response.get("warnings", []))

    def test_each_kind_of_rule(self):
        deny = {"conditions": {"any": [{"key": "{{element.image}}", "operator": "Equals", "value": "*:latest"}]}}
        policies = {
            "cel": [validating("cel", NOT_LATEST)],
            "deny/main": [each_container("deny", deny=deny)],
            "loop/main": [each_container("loop", pattern={"image": "!*:latest"})],
            "native": native("native", NOT_LATEST),
            "pinned/main": [PINNED],
        }
        for name, documents in policies.items():
            self.assertEqual(self.warnings(*documents), [f"policy {name} {PLACE}"])

    def test_each_policy_that_denies(self):
        self.assertEqual(
            self.warnings(validating("cel", NOT_LATEST), PINNED), [f"policy cel {PLACE}", f"policy pinned/main {PLACE}"]
        )

    def test_only_rules_that_deny(self):
        audits = validating("audits", NOT_LATEST)
        audits["spec"]["validationActions"] = ["Audit"]
        self.assertEqual(self.warnings(audits, allowed=True), [])
        self.assertEqual(
            self.warnings(audits, PINNED, validating("no-field", "false")), [f"policy pinned/main {PLACE}"]
        )

    def test_a_name_that_fails_is_not_shown(self):
        self.assertEqual(
            self.warnings(each_container("p", pattern={"name": "app"})),
            ["policy p/main failed at spec.containers[1].name"],
        )

    def test_a_key_from_a_secret_is_not_shown(self):
        secret = obj("v1", "Secret", "s", metadata={"namespace": "ops"}, data={"key": "aHVudGVyMmh1bnRlcjIy"})
        policy = validating(
            "p", "object.metadata.?labels[?resource.Get('v1', 'secrets', 'ops', 's').data.key].orValue('') == 'yes'"
        )
        self.assertEqual(self.warnings(policy, secret), ["policy p failed at metadata.labels.***"])
