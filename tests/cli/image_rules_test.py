"""An image's verdict depends only on what its policy asks: three rules, on drawn registries, images and logins.

Each round draws 20 images, so PORTCULLIS_ROUNDS=100 gives 2,000. A policy of each family is asked about each image, for each rule.
"""

import contextlib
import dataclasses
import itertools
import os
import pathlib
import random
import tempfile

import pytest
from drawn_images import (
    BAD_LOGINS,
    MIB,
    QUESTIONS,
    REFUSED_LOGINS,
    ROTATIONS,
    SBOM,
    SCAN,
    SIGNATURE,
    THROTTLED,
    UNAVAILABLE,
    Attachment,
    Host,
    Image,
    Question,
    QuickKey,
    draw_image,
    login_secrets,
    with_fault,
    with_retired_key,
    with_unrelated,
)
from registries import Registry, Webhook, b64, canonical
from scenario import ROUNDS, SEED, Scenario, obj, pod

POLICY_SECRETS = [(), ("wrong", "locked", "malformed")]
CLEAN = Image((Attachment("api", SCAN), Attachment("tag", SCAN), Attachment("tag", SIGNATURE)))


class KeptConnection(Webhook):
    """Saves a TLS handshake for each of the thousands of requests."""

    kept = None

    def call(self, method, path, body=None):
        if method != "POST":
            return super().call(method, path, body)
        self.kept = self.kept or self.connect()
        try:
            self.kept.request(method, path, body, {"Content-Type": "application/json"})
            response = self.kept.getresponse()
        except OSError:  # the server has closed the idle connection
            self.kept.close()
            return super().call(method, path, body)
        return response.status, {}, response.read()

    def __exit__(self, *error):
        if self.kept:
            self.kept.close()
        super().__exit__(*error)


def ask(question, host, image, failure_policy="Fail", logins=("working",), secrets=(), by_tag=False, seconds=30):
    """Returns the server's answer to the validating webhook."""
    server.failure_policy = failure_policy.lower()
    name = question.policy(keys[True], failure_policy, secrets, keys["retired"])["metadata"]["name"]
    return server.ask(
        pod(name, host.push(image, by_tag), imagePullSecrets=[{"name": login} for login in logins]), seconds=seconds
    )


def drawn():
    """Yields each image twice: with a question of an ImageValidatingPolicy, and with one of a classic rule."""
    for number in range(20 * ROUNDS):
        draw = random.Random(f"{SEED} {number}")
        host = draw.choice(hosts)
        image = draw_image(draw, host)
        for form in ("cel", draw.choice(["SigstoreBundle", "Cosign"])):
            yield draw, host, image, Question(form, draw.choice([SCAN, SCAN, SIGNATURE]))


class Rules(Scenario):
    def setUp(self):
        super().setUp()
        self.broken, self.verdicts = [], set()

    def expect(self, expected, *arguments, **options):
        answer = ask(*arguments, **options)
        self.verdicts.add(answer.partition(":")[0])
        if not answer.startswith(expected):
            self.broken.append(f"expected {expected}, got {answer[:300]}\n  {arguments} {options}")

    def assert_rule_held(self, *verdicts):
        self.assertFalse(self.broken[:1], f"seed {SEED}: {len(self.broken)} of {40 * ROUNDS} answers break the rule")
        self.assertLessEqual(set(verdicts), self.verdicts)

    def test_an_older_storage_never_overrides_a_newer_one(self):
        for draw, host, image, question in drawn():
            asked = with_fault(draw, host, image) if question.kind == SCAN and draw.random() < 0.3 else image
            refusals = ("denied", "no verdict") if asked.broken else "denied"
            self.expect(
                "allowed" if question.admits(asked) else refusals, question, host, asked, by_tag=draw.random() < 0.3
            )
        self.assert_rule_held("allowed", "denied")

    def test_that_also_holds_across_a_key_rotation(self):
        for draw, host, image, question in drawn():
            asked, rotated = (
                with_retired_key(draw, image),
                dataclasses.replace(question, kind=SCAN, rotation=draw.choice(["first", "last"])),
            )
            self.expect("allowed" if rotated.admits(asked) else "denied", rotated, host, asked)
        self.assert_rule_held("allowed", "denied")

    def test_what_the_policy_does_not_ask_for_changes_nothing(self):
        for draw, host, image, question in drawn():
            logins = [*draw.sample(BAD_LOGINS, draw.randrange(4)), *(["working"] if host.is_private else [])]
            draw.shuffle(logins)
            # With Ignore, an outage would pass for the expected admission, and with Fail for the expected denial.
            expected, failure_policy = ("allowed", "Fail") if question.admits(image) else ("denied", "Ignore")
            self.expect(
                expected,
                question,
                host,
                with_unrelated(draw, host, image, question),
                failure_policy,
                logins,
                draw.choice(POLICY_SECRETS),
                draw.random() < 0.3,
            )
        self.assert_rule_held("allowed", "denied")

    def test_a_failure_of_the_pods_own_login_is_no_outage(self):
        for draw, host, image, question in drawn():
            expected = "allowed" if question.admits(image) and not host.is_private else "denied"
            self.expect(
                expected,
                question,
                host,
                image,
                "Ignore",
                draw.sample(BAD_LOGINS, draw.randint(1, 3)),
                draw.choice(POLICY_SECRETS),
                draw.random() < 0.3,
            )
        self.assert_rule_held("denied")


class Corners(Scenario):
    def host(self, **traits):
        return self.enterContext(Host(registry, keys, **traits))

    def test_a_real_outage_stays_one_whatever_the_logins(self):
        def after_login(host, request):
            response = host.answer(request)
            return UNAVAILABLE if response[0] == 200 and "/app" in request.path else response

        faults = [
            lambda _, __: UNAVAILABLE,
            lambda _, __: THROTTLED,
            after_login,
            lambda host, request: UNAVAILABLE if "/blobs/" in request.path else host.answer(request),
        ]
        for login, fault in itertools.product(("none", "basic", "bearer"), faults):
            host = self.host(login=login)
            host.hook = lambda request, host=host, fault=fault: fault(host, request)
            for form in ("cel", "Cosign"):
                for logins in (["working"], [*REFUSED_LOGINS, "working"]):
                    self.assertRegex(
                        ask(Question(form, SCAN), host, CLEAN, logins=logins),
                        "^no verdict",
                        (host, faults.index(fault), form, logins),
                    )

    def test_a_retired_key_does_not_override_a_newer_storage(self):
        host = self.host()
        for question in (one for one in ROTATIONS if one.form != "Cosign"):
            self.assertRegex(
                ask(
                    question,
                    host,
                    Image((Attachment("api", SCAN, critical=5, day=2), Attachment("fallback", SCAN, is_retired=True))),
                ),
                "^denied",
                question,
            )
            self.assertEqual(
                ask(
                    question,
                    host,
                    Image((Attachment("api", SCAN, day=2), Attachment("fallback", SCAN, critical=5, is_retired=True))),
                ),
                "allowed",
                question,
            )

    def test_the_quota_of_a_policys_login_is_an_outage(self):
        question, host = Question("Cosign", SIGNATURE), self.host(login="bearer")
        with Webhook(
            registry, [policy := question.policy(keys[True], secrets=("exhausted",)), *login_secrets()]
        ) as own:
            self.assertRegex(own.ask(pod(policy["metadata"]["name"], host.push(CLEAN))), "^no verdict.*TOOMANYREQUESTS")

    def test_an_outage_of_rekor_hides_no_mistake_in_the_trusted_root(self):
        rekor = self.host()
        rekor.hook = lambda _: UNAVAILABLE
        for log, more, result in (
            ({"rekorPubKey": keys[False].public}, {}, "error: 1"),
            ({}, {"trustedRoot": {"value": "junk"}}, "fail: 1"),
        ):
            policy = Question("cel", SIGNATURE).policy(keys[True])
            policy["spec"]["attestors"][0]["cosign"] |= {"ctlog": {"url": rekor.url} | log} | more
            self.write("policy.yaml", policy)
            self.write(
                "pod.yaml", pod(policy["metadata"]["name"], self.host().push(Image((Attachment("tag", SIGNATURE),))))
            )
            self.cli("apply policy.yaml -r pod.yaml --registry", 1, result)

    def test_a_login_that_stalls_is_no_outage(self):
        host = self.host(login="basic")
        host.hook = lambda request: (
            host.stall(request) or UNAVAILABLE
            if request.headers.get("Authorization") == "Basic " + b64("wrong:secret")
            else host.answer(request)
        )
        self.assertRegex(ask(Question("Cosign", SIGNATURE), host, CLEAN, "Ignore", ["wrong"], seconds=3), "^denied")

    def test_the_login_that_worked_is_tried_first(self):
        host, seen = self.host(login="basic"), []
        host.hook = lambda request: seen.append(request.headers.get("Authorization")) or host.answer(request)
        sent = pod(
            "cosign-signature-fail",
            host.push(CLEAN, by_tag=True),
            imagePullSecrets=[{"name": "wrong"}, {"name": "working"}],
        )
        server.failure_policy = "fail"
        self.assertEqual(server.ask(sent), "allowed")
        seen.clear()
        self.assertEqual((server.ask(sent), seen), ("allowed", ["Basic " + b64("working:secret")]))

    def test_a_denial_says_why_each_login_failed(self):
        self.write("policy.yaml", policy := Question("Cosign", SIGNATURE).policy(keys[True]), *login_secrets())
        self.write(
            "pod.yaml",
            pod(
                policy["metadata"]["name"],
                self.host(login="bearer").push(CLEAN),
                imagePullSecrets=[{"name": "locked"}, {"name": "malformed"}],
            ),
        )
        self.cli(
            "apply policy.yaml -r pod.yaml --registry -o json",
            1,
            "default/malformed (its registrytoken has a control character)",
            "default/locked (GET ",
            "TOOMANYREQUESTS",
        )

    def test_field_names_of_a_pull_secret_have_any_case(self):
        host = self.host(login="basic")
        for entry in ({"Username": "working", "PASSWORD": "secret"}, {"Auth": b64("working:secret")}):
            secret = obj(
                "v1",
                "Secret",
                "pull",
                metadata={"namespace": "default"},
                data={".dockerconfigjson": b64(canonical({"Auths": {host.address: entry}}))},
            )
            self.write("policy.yaml", policy := Question("Cosign", SIGNATURE).policy(keys[True]), secret)
            self.write(
                "pod.yaml", pod(policy["metadata"]["name"], host.push(CLEAN), imagePullSecrets=[{"name": "pull"}])
            )
            self.cli("apply policy.yaml -r pod.yaml --registry", 0, "pass: 2")

    def test_attestations_of_other_types_are_not_downloaded(self):
        host = self.host()
        for storage in ("api", "fallback", "tag"):
            others = [Attachment(storage, SBOM, day=day) for day in range(1, 9)]
            self.assertEqual(ask(Question("cel", SCAN), host, Image((*others, Attachment(storage, SCAN)))), "allowed")
            self.assertEqual(sum("/blobs/" in path for path in host.requests), 1)

    def test_memory_does_not_grow_with_attachments_that_name_no_type(self):
        """The server has 8 MiB for responses."""
        host, question = self.host(), Question("cel", SCAN)
        others = [
            Attachment(storage, SBOM, day=day, is_annotated=False, size=2 * MIB)
            for storage in ("api", "tag")
            for day in (1, 2)
        ]
        with Webhook(
            registry, [policy := question.policy(keys[True], "Ignore")], "--memory-limit=64MiB", failure_policy="ignore"
        ) as small:
            for more, expected in (
                ([], "^allowed"),
                ([Attachment("tag", SBOM, is_annotated=False, size=7 * MIB)], "^denied"),
            ):
                self.assertRegex(
                    small.ask(
                        pod(policy["metadata"]["name"], host.push(Image((*others, *more, Attachment("tag", SCAN)))))
                    ),
                    expected,
                )

    def test_a_large_bundle_counts_as_a_signature_but_is_read_last(self):
        host, large = self.host(), Attachment("api", SBOM, size=MIB)
        for more in ([], [Attachment("tag", SIGNATURE)]):
            self.assertEqual(ask(Question("cel", SIGNATURE), host, Image((large, *more))), "allowed")
            self.assertEqual(sum("/blobs/" in path for path in host.requests), 1)

    def test_the_server_review_and_apply_agree_about_an_outage(self):
        host = self.host()
        host.hook = lambda request: UNAVAILABLE if "/app" in request.path else host.answer(request)
        for form, failure_policy in itertools.product(("cel", "Cosign"), ("Fail", "Ignore")):
            question, is_admitted = Question(form, SIGNATURE), failure_policy == "Ignore"
            self.write("policy.yaml", policy := question.policy(keys[True], failure_policy))
            self.write("pod.yaml", sent := pod(policy["metadata"]["name"], host.push(CLEAN)))
            server.failure_policy = failure_policy.lower()
            answer = server.ask(sent)
            printed = self.cli(
                f"review policy.yaml -r pod.yaml --registry --endpoint /admit/validate/{server.failure_policy}",
                int(not is_admitted),
            )
            self.assertEqual("allowed" if '"allowed":true' in printed else "no verdict: " + printed, answer)
            texts = ["its failurePolicy Ignore allowed the objects", "error: 0"] if is_admitted else ["skip: 0"]
            self.cli("apply policy.yaml -r pod.yaml --registry", int(not is_admitted), "UNAVAILABLE", "pass: 0", *texts)


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global hosts, keys, registry, server
    # A sanitized server would spend a request's time on reading the system's CAs.
    os.environ.update(SSL_CERT_FILE=os.devnull, SSL_CERT_DIR=os.devnull)
    with contextlib.ExitStack() as stack:
        directory = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory()))
        os.environ["DOCKER_CONFIG"] = str(directory)  # not the user's logins
        registry = Registry(directory)
        keys = {
            True: QuickKey(directory / "trusted"),
            False: QuickKey(directory / "other"),
            "retired": QuickKey(directory / "retired"),
        }
        hosts = [
            stack.enter_context(Host(registry, keys, referrers, missing, login))
            for referrers, missing in ((200, 404), (200, 403), (404, 404), (400, 401), (404, 403))
            for login in ("none", "anonymous", "basic", "bearer")
        ]
        policies = [
            question.policy(keys[True], *rest)
            for question, *rest in itertools.product(QUESTIONS, ("Fail", "Ignore"), POLICY_SECRETS)
        ]
        policies += [question.policy(keys[True], retired=keys["retired"]) for question in ROTATIONS]
        server = stack.enter_context(KeptConnection(registry, [*policies, *login_secrets()]))
        yield
