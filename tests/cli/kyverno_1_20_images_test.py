"""What image policies take over from Kyverno 1.20: signed times, errors under Ignore, reasons, and a tenant's logins."""

import dataclasses
import itertools
import json
import os
import pathlib
import tempfile

import pytest
from drawn_images import SCAN, SIGNATURE, STORAGES, Attachment, Host, Image, Question, QuickKey, login_secrets
from policy_samples import LABEL, mutating, with_spec
from registries import Registry, Webhook, problem, review_of
from scenario import ROUNDS, Scenario, obj, pod

SIGNED = Image((Attachment("tag", SIGNATURE),))
GUESSED = "the registry's order decides"


class Images(Scenario):
    def setUp(self):
        super().setUp()
        self.host = self.enterContext(Host(registry, keys))

    def policy(self, kind, rotation="", **spec):
        return with_spec(
            Question("cel", kind, rotation).policy(keys[True], retired=keys["retired"]), matchConditions=[], **spec
        )

    def answer(self, policy, reference):
        self.write("p.yaml", policy)
        self.write("r.yaml", sent := pod(image=reference))
        return json.loads(self.cli("review p.yaml --registry --request -", None, stdin=review_of(sent).decode()))[
            "response"
        ]

    def test_the_latest_scan_counts_wherever_and_whenever_it_was_attached(self):
        draw = self.random
        for _ in range(8 * ROUNDS):
            days, is_clean = (draw.sample(range(1, 29), draw.randint(2, 4)), draw.random() < 0.5)
            scans = [
                Attachment(
                    draw.choice(STORAGES),
                    SCAN,
                    critical=int((day == max(days)) != is_clean),
                    day=draw.randint(1, 28),
                    finished=day,
                    is_retired=draw.random() < 0.3,
                )
                for day in days
            ]
            answer = self.answer(self.policy(SCAN, draw.choice(["first", "last"])), self.host.push(Image(tuple(scans))))
            self.assertEqual(answer["allowed"], is_clean, scans)
            self.assertNotIn(GUESSED, str(answer), scans)

    def test_the_time_of_a_log_counts_only_if_it_is_verified(self):
        scans = [Attachment("tag", SCAN, critical=3, logged=20), Attachment("tag", SCAN, logged=10)]
        policy = self.policy(SCAN)
        self.assertIn(GUESSED, str(self.answer(policy, self.host.push(Image(tuple(scans))))["warnings"]))
        policy["spec"]["attestors"][0]["cosign"]["ctlog"] = {"url": self.host.url, "rekorPubKey": keys["log"].public}
        repaired = [scans[0], dataclasses.replace(scans[1], logged=25)]
        for attached, step in itertools.product((scans, repaired), (1, -1)):
            answer = self.answer(policy, self.host.push(Image(tuple(attached[::step]))))
            self.assertEqual(answer["allowed"], attached is repaired, answer)

    def test_without_signed_times_the_order_decides_with_a_warning(self):
        clean = Attachment("tag", SCAN)
        for first, warns in (
            (Attachment("tag", SCAN, critical=3), True),
            (Attachment("tag", SCAN, critical=3, finished=2), True),
            (clean, False),
        ):
            answer = self.answer(self.policy(SCAN), self.host.push(Image((first, clean))))
            self.assertEqual((answer["allowed"], GUESSED in str(answer)), (True, warns))
            self.cli("apply p.yaml -r r.yaml --registry --strict", 3 if warns else 0, GUESSED if warns else "pass: 1")

    def test_an_older_storage_that_is_down_changes_no_verdict(self):
        for critical, failure_policy in (0, "Fail"), (3, "Ignore"):
            image = Image((Attachment("api", SCAN, critical=critical, finished=2),), broken="tag")
            answer = self.answer(self.policy(SCAN, failurePolicy=failure_policy), self.host.push(image))
            self.assertEqual((answer["allowed"], GUESSED in str(answer)), (critical == 0, True))

    def test_an_older_storage_that_is_forbidden_gets_a_warning(self):
        """Unless the registry forbids every tag that it lacks."""
        scan = Attachment("api", SCAN, finished=2)
        for storage, missing in itertools.product(STORAGES[1:], (404, 403)):
            self.host.missing = missing
            image = Image((scan,), storage, problem(403, "DENIED"))
            answer = self.answer(self.policy(SCAN), self.host.push(image))
            self.assertTrue(answer["allowed"], answer)
            self.assertEqual(GUESSED in str(answer), missing == 404, image)

    def test_a_denial_says_why_the_attestor_refused(self):
        for attachments, reason in (
            ((), "no signatures found"),
            ((Attachment("tag", SIGNATURE, is_trusted=False),), "no matching signatures"),
        ):
            reference = self.host.push(Image(attachments))
            self.assertIn(
                f"{reference}, attestor k0: {reason}",
                self.answer(self.policy(SIGNATURE), reference)["status"]["message"],
            )
            self.cli("apply p.yaml -r r.yaml --registry -o json", 1, reason)

    def test_an_ignored_error_admits_no_unverified_image(self):
        error, (verifies,) = ({"expression": "object.spec.missing == 1"}, self.policy(SIGNATURE)["spec"]["validations"])
        policy = self.policy(SIGNATURE, failurePolicy="Ignore", validations=[error, verifies])
        self.assertTrue(self.answer(policy, self.host.push(SIGNED))["allowed"])
        self.assertFalse(self.answer(policy, self.host.push(Image(())))["allowed"])
        self.assertFalse(self.answer(policy, self.host.push(SIGNED, by_tag=True) + "-missing")["allowed"])
        self.assertFalse(self.answer(with_spec(policy, validations=[error]), self.host.push(SIGNED))["allowed"])
        unattested = {"expression": "extractPayload(images.containers[0], 'scan').predicate.critical == 0"}
        self.assertFalse(
            self.answer(
                self.policy(SCAN, failurePolicy="Ignore", validations=[verifies, unattested]), self.host.push(SIGNED)
            )["allowed"]
        )

    def tenant_policy(self, secret, is_for_signatures=False):
        policy = self.policy(SIGNATURE, credentials={"secrets": [] if is_for_signatures else [secret]})
        if is_for_signatures:
            policy["spec"]["attestors"][0]["cosign"]["source"] = {"PullSecrets": [{"name": secret}]}
        return policy | {"kind": "NamespacedImageValidatingPolicy", "metadata": {"name": "p", "namespace": "default"}}

    def test_a_tenant_logs_in_only_with_its_own_secrets(self):
        self.host.login = "basic"
        self.write("r.yaml", pod(image=self.host.push(SIGNED)))
        for is_for_signatures, (namespace, result) in itertools.product(
            (False, True), (("default", "pass"), ("kyverno", "error"))
        ):
            secret = login_secrets()[0] | {"metadata": {"name": "login", "namespace": namespace}}
            self.write("p.yaml", self.tenant_policy("login", is_for_signatures), secret)
            self.assertEqual(self.verdicts("apply p.yaml -r r.yaml --registry")[0][2], result)
            results = [{"policy": "p", "kind": "Pod", "resources": ["web"], "result": result}]
            self.write(
                "kyverno-test.yaml",
                obj("cli.kyverno.io/v1alpha1", "Test", "t", policies=["p.yaml"], resources=["r.yaml"], results=results),
            )
            self.cli("test . --registry", 0)
            self.write("p.yaml", self.tenant_policy(f"{namespace}/login", is_for_signatures))
            self.cli("check p.yaml", 0 if namespace == "default" else 2)

    def test_a_stored_policy_that_would_now_be_refused_still_runs(self):
        with Webhook(
            registry, [self.tenant_policy("bank/login"), mutating("json", LABEL, evaluation={"mode": "JSON"})]
        ) as server:
            self.assertEqual(server.admit(pod(image=self.host.push(SIGNED))), "allowed")
            self.assertRegex(server.admit(pod(image=self.host.push(Image(())))), "^denied.*failed to verify image")


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global keys, registry
    os.environ.update(SSL_CERT_FILE=os.devnull, SSL_CERT_DIR=os.devnull)  # each run would read the system's CAs
    with tempfile.TemporaryDirectory() as directory:
        os.environ["DOCKER_CONFIG"] = directory  # not the user's logins
        registry = Registry(pathlib.Path(directory))
        keys = {name: QuickKey(registry.directory / str(name)) for name in (True, False, "retired", "log")}
        yield
