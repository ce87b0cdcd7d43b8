"""Converted image rules give the verdicts and digests of their sources, on signatures in a registry."""

import copy

import pytest
from drawn_predicates import draw_conditions, draw_document
from registries import Key, Webhook, classic_images, key_attestors, running_registry
from scenario import ROUNDS, Scenario, classic, deployment, pod

import yaml


def image(name):
    return f"{registry.address}/{name}:v1"


def with_volume(name):
    return pod(image="other.example/app:1", volumes=[{"name": "data", "image": {"reference": image(name)}}])


def with_init(name):
    return pod(image="other.example/app:1", initContainers=[{"name": "init", "image": image(name)}])


def scanned(conditions, attestors=None, **entry):
    return classic_images(
        attestations=[
            {"type": "scan", "attestors": attestors or key_attestors(ANN.public), "conditions": [conditions]}
        ],
        **entry,
    )


CLEAN = {"key": "{{ critical }}", "operator": "Equals", "value": 0, "message": "Fix the critical findings."}


class ConvertImages(Scenario):
    def convert(self, policy, status=0, *says):
        self.write("old.yaml", policy)
        return list(
            yaml.safe_load_all(self.cli("convert -v old.yaml --max-objects 20 --attestation-conditions", status, *says))
        )

    def check(self, policy, admitted, denied):
        """Each object is an image's name, or a Pod."""
        objects = [pod(image=image(item)) if isinstance(item, str) else item for item in admitted + denied]
        stored = []
        for policies in ([policy], self.convert(policy)):
            copies = copy.deepcopy(objects)
            with Webhook(registry, policies) as server:
                answers = [server.admit(item) for item in copies]
            self.assertEqual(
                [answer.partition(":")[0] for answer in answers],
                ["allowed"] * len(admitted) + ["denied"] * len(denied),
                (policies, answers),
            )
            stored.append(copies[: len(admitted)])
        self.assertEqual(stored[1], stored[0])
        return stored[1]

    def test_a_key_in_every_place_of_an_image(self):
        for required in (True, False):
            stored = self.check(
                classic_images(ANN.public, required=required),
                ["ann", with_volume("ann"), with_init("ann")],
                ["bob", "unsigned", "missing", with_volume("bob"), with_init("bob")],
            )
            self.assertIn("@sha256:", stored[0]["spec"]["containers"][0]["image"])

    def test_the_template_of_a_controller(self):
        policy = classic_images(ANN.public, mutateDigest=False, verifyDigest=False)
        self.check(policy, [deployment(image=image("ann"))], [deployment(image=image("bob"))])

    def test_counts_and_sets(self):
        (either,) = key_attestors(ANN.public, BOB.public)
        self.check(classic_images(attestors=[either]), ["ann", "bob", "both"], ["unsigned"])
        for attestors in (
            [either | {"count": 2}],
            [{"entries": either["entries"]}],
            key_attestors(ANN.public) + key_attestors(BOB.public),
        ):
            self.check(classic_images(attestors=attestors), ["both"], ["ann", "bob"])
        self.check(classic_images(ANN.public + BOB.public), ["ann", "bob"], ["unsigned"])

    def test_attestations(self):
        attestations = [{"type": "scan", "attestors": key_attestors(ANN.public)}]
        self.check(classic_images(attestations=attestations), ["scanned"], ["ann", "scanned-by-bob"])
        self.check(classic_images(attestations=attestations, annotations={"team": "shop"}), [], ["scanned"])

    def test_conditions_need_a_flag_because_only_one_attestation_counts(self):
        registry.attest("rescanned", registry.push("rescanned"), ANN, {"critical": 1}, {"critical": 0})
        self.write(
            "new.yaml",
            *self.convert(
                scanned({"all": [CLEAN]}),
                0,
                "a clean scan can now outweigh a failed one: signed",
                "attest your images with cosign 3",
                CLEAN["message"],
            ),
        )
        self.cli(
            "convert -v old.yaml",
            1,
            "attestations[0].conditions",
            "it can admit more; pass --attestation-conditions",
            absent="apiVersion",
        )
        self.write("pod.yaml", pod(image=image("rescanned")))
        self.cli("apply old.yaml -r pod.yaml --registry", 1)
        self.cli("apply new.yaml -r pod.yaml --registry", 0)

    def test_an_attestor_counts_only_if_its_own_attestation_meets_the_conditions(self):
        for name, findings in (("neither", (1, 1)), ("first", (0, 1)), ("second", (1, 0)), ("each", (0, 0))):
            digest = registry.push(name)
            layers = [
                registry.attest(name, digest, key, {"critical": count})[0]
                for key, count in zip((ANN, BOB), findings, strict=True)
            ]
            registry.push(name, digest.replace(":", "-") + ".att", layers)
        (either,) = key_attestors(ANN.public, BOB.public)
        self.check(
            scanned({"all": [CLEAN]}, [either]),
            ["first", "second", "each", "scanned", "scanned-by-bob"],
            ["neither", "unsigned"],
        )
        for attestors in ([either | {"count": 2}], key_attestors(ANN.public) + key_attestors(BOB.public)):
            self.check(scanned({"all": [CLEAN]}, attestors), ["each"], ["first", "second", "scanned"])

    def test_every_variable_of_the_conditions_needs_a_value(self):
        for other, admitted, denied in (("absent || ''", ["scanned"], []), ("absent", [], ["scanned"])):
            self.check(scanned({"any": [CLEAN, CLEAN | {"key": "{{ " + other + " }}"}]}), admitted, denied)

    def test_conditions_read_the_context_unless_the_predicate_hides_it(self):
        for name, predicate in (("worse", {"critical": 3}), ("hiding", {"critical": 3, "allowed": 3})):
            registry.attest(name, registry.push(name), ANN, predicate)
        policy = scanned(
            {
                "all": [
                    CLEAN | {"value": "{{ allowed }}"},
                    {"key": "{{ image.registry }}", "operator": "Equals", "value": "127.*"},
                ]
            }
        )
        policy["spec"]["rules"][0]["context"] = [{"name": "allowed", "variable": {"value": 0}}]
        self.check(policy, ["scanned", "hiding"], ["worse"])

    def test_no_error_in_a_condition_is_left_to_an_ignoring_failure_policy(self):
        recent = {"key": "{{ time_since('', finished, '') }}", "operator": "LessThan", "value": "24h"}
        for condition, *outcome in ((CLEAN, 0), (recent, 1, "set failurePolicy: Fail")):
            policy = scanned({"all": [condition]})
            policy["spec"]["failurePolicy"] = "Ignore"
            self.convert(policy, *outcome)

    def test_an_invalid_image_hides_no_other(self):
        policy = classic_images(ANN.public)
        policy["spec"]["failurePolicy"] = "Ignore"
        with Webhook(registry, self.convert(policy, 0, "not valid"), failure_policy="ignore") as server:
            for invalid in ("A B", image("A B")):
                self.assertRegex(
                    server.admit(pod(image=invalid, initContainers=[{"name": "init", "image": image("bob")}])),
                    "^denied",
                )

    def test_random_conditions_on_random_attestations(self):
        names = [f"drawn{i}" for i in range(4 * ROUNDS)]
        predicates = {name: draw_document(self.random) for name in names}
        for name in names:
            registry.attest(name, registry.push(name), ANN, predicates[name])
        conditions = {f"p{i}": draw_conditions(self.random) for i in range(6 * ROUNDS)}
        self.write(
            "old.yaml",
            *(
                scanned(one, mutateDigest=False, verifyDigest=False) | {"metadata": {"name": name}}
                for name, one in conditions.items()
            ),
        )
        self.write("new.yaml", self.cli("convert old.yaml --max-objects 1 --attestation-conditions", 0))
        self.write("pods.yaml", *(pod(name, image(name)) for name in names))
        old, new = (
            {row[:2]: row[2] for row in self.verdicts(f"apply {side} -r pods.yaml --registry") if row[2] != "pass"}
            for side in ("old.yaml", "new.yaml")
        )
        self.assertTrue(0 < len(old) < len(names) * len(conditions))
        self.assertEqual([(conditions[policy], predicates[name]) for policy, name in old.keys() ^ new.keys()], [])
        # With failurePolicy Ignore, an error would admit the image.
        self.assertEqual(
            [
                conditions[policy]
                for (policy, _), result in new.items()
                if result != "fail" and "time_since" not in str(conditions[policy])
            ],
            [],
        )

    def test_a_skipped_image_needs_no_signature_but_a_digest(self):
        policy = classic_images(ANN.public, skipImageReferences=["*/unsigned*"], mutateDigest=False)
        pinned = {name: pod(image=f"{image(name)}@{digest}") for name, digest in DIGESTS.items()}
        self.check(policy, [pinned["unsigned"], pinned["ann"]], ["unsigned", "ann", pinned["bob"]])
        policy["spec"]["rules"][0]["verifyImages"][0]["verifyDigest"] = False
        self.check(policy, ["unsigned", "ann"], ["bob"])

    def test_a_skipped_pattern_inside_the_matched_one(self):
        entry = {"imageReferences": ["registry.example.com/a/*"], "skipImageReferences": ["registry.example.com/a/b*"]}
        for flags, says in (
            ({}, "does not pin skipped images"),
            ({"mutateDigest": False, "verifyDigest": False}, "ImageValidatingPolicy"),
        ):
            self.write("old.yaml", classic_images(ANN.public, **entry, **flags))
            self.cli("convert -v old.yaml", 0, says)

    def test_all_entries_have_the_strictest_action(self):
        entries = [
            {
                "imageReferences": [f"*/{name}*"],
                "attestors": key_attestors(BOB.public),
                "mutateDigest": False,
                "verifyDigest": False,
            }
            for name in ("ann", "unsigned")
        ]
        policy = classic("p", verifyImages=[entries[0] | {"failureAction": "Enforce"}, entries[1]])
        policy["spec"]["validationFailureAction"] = "Audit"
        self.check(policy, ["bob"], ["ann", "unsigned"])

    def test_an_identity_gets_both_its_parts(self):
        keyless = {"rekor": {"url": "https://rekor.example.com"}}
        self.convert(classic_images(attestors=[{"entries": [{"keyless": keyless}]}]), 1, "name the signer")
        (made,) = self.convert(classic_images(attestors=[{"entries": [{"keyless": keyless | {"subject": "*"}}]}]))
        self.assertEqual(
            made["spec"]["attestors"][0]["cosign"]["keyless"]["identities"],
            [{"issuerRegExp": ".*", "subjectRegExp": ".*"}],
        )

    def test_what_would_go_unverified_is_declined(self):
        self.convert(classic_images(ANN.public, cosignOCI11=True), 1, "cosignOCI11")
        for kind in ("ReplicationController", "Rollout"):
            self.convert(
                classic("p", kind, verifyImages=classic_images(ANN.public)["spec"]["rules"][0]["verifyImages"]),
                1,
                f"finds no images in the kind {kind}",
            )


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global ANN, BOB, DIGESTS, registry
    with running_registry() as registry:
        ANN, BOB = (Key(registry.directory / name) for name in ("ann.key", "bob.key"))
        DIGESTS = {
            name: registry.push(name) for name in ("ann", "bob", "both", "unsigned", "scanned", "scanned-by-bob")
        }
        for name, keys in (("ann", [ANN]), ("bob", [BOB]), ("both", [ANN, BOB])):
            registry.sign(name, DIGESTS[name], *keys)
        for name, key in (("scanned", ANN), ("scanned-by-bob", BOB)):
            registry.attest(name, DIGESTS[name], key, {"critical": 0})
        yield
