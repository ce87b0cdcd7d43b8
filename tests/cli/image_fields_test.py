"""The fields of image policies that no recording sets. Each is put into a recorded case, once with a right value and once with a wrong one."""

import json
import os
from unittest import mock

import pytest
from policy_samples import with_spec
from registries import Front, recorded, running_registry
from scenario import Scenario

CASES = {case["name"]: case for case in recorded("cases")}
WITHOUT_LOGS = {"insecureIgnoreTlog": True, "insecureIgnoreSCT": True}


def check_of(case):
    return CASES[case]["policy"][0]["spec"]["rules"][0]["verifyImages"][0]


def entry_of(case):
    return check_of(case)["attestors"][0]["entries"][0]


def attestor_of(case):
    return CASES[case]["policy"][0]["spec"]["attestors"][0]


def cel(**spec):
    return with_spec(CASES["cel-key-ecdsa"]["policy"][0], **spec)


def cosign(**fields):
    return cel(attestors=[{"name": "s0", "cosign": {"ctlog": WITHOUT_LOGS} | fields}])


def classic(case, **fields):
    policy = CASES[case]["policy"][0]
    return with_spec(policy, rules=[policy["spec"]["rules"][0] | {"verifyImages": [check_of(case) | fields]}])


def computed(text):
    return {"expression": json.dumps(text)}


KEY = attestor_of("cel-key-ecdsa")["cosign"]["key"]["data"]
OTHER_KEY = entry_of("classic-key-rsa")["keys"]["publicKeys"]
OTHER_ROOT = entry_of("classic-notary-other-root")["certificates"]["cert"]


class ImageFields(Scenario):
    def setUp(self):
        super().setUp()
        self.front = self.enterContext(Front(registry))
        self.enterContext(
            mock.patch.dict(os.environ, SSL_CERT_FILE=str(registry.certificate), DOCKER_CONFIG=str(self.root))
        )

    def decides(self, case, policy_with, right, wrong):
        """The resource of the case passes with one value, and not with the other."""
        for value, status in (right, 0), (wrong, 1):
            with self.subTest(case=case, value=str(value)[:60]):
                for name, document in (("policy", policy_with(value)), ("pod", CASES[case]["resource"][0])):
                    self.write(f"{name}.json", json.dumps(document).replace("REGISTRY", self.front.address))
                self.cli("apply policy.json -r pod.json --registry --allow-empty", status)

    def test_keys(self):
        self.decides(
            "cel-key-ecdsa",
            lambda key: with_spec(
                cosign(key={"expression": "variables.key"}), variables=[{"name": "key"} | computed(key)]
            ),
            KEY,
            OTHER_KEY,
        )
        case = "classic-key-rsa-sha512"
        keys = entry_of(case)["keys"] | {"signatureAlgorithm": "sha256"}
        self.decides(
            case, lambda name: cosign(key={"data": keys["publicKeys"], "hashAlgorithm": name}), "sha512", "sha256"
        )
        self.decides(
            case,
            lambda name: classic(case, attestors=[{"entries": [{"keys": keys, "signatureAlgorithm": name}]}]),
            "sha512",
            "sha256",
        )

    def test_certificates(self):
        case = "classic-certificate-leaf-and-chain"
        given = entry_of(case)["certificates"]
        self.decides(case, lambda text: cosign(certificate={"cert": {"value": text}}), given["cert"], OTHER_ROOT)
        self.decides(case, lambda text: cosign(certificate={"cert": computed(text)}), given["cert"], OTHER_ROOT)
        self.decides(
            case, lambda text: cosign(certificate={"certChain": computed(text)}), given["certChain"], OTHER_ROOT
        )
        case = "cel-notary-jws-ecdsa"
        self.decides(
            case,
            lambda text: cel(attestors=[{"name": "s0", "notary": {"certs": computed(text)}}]),
            attestor_of(case)["notary"]["certs"]["value"],
            OTHER_ROOT,
        )

    def test_keyless(self):
        case = "classic-keyless-timestamp"
        given = entry_of(case)["keyless"]
        keyless = {"identities": [{"issuer": given["issuer"], "subject": given["subject"]}], "roots": given["roots"]}
        logs = {
            "insecureIgnoreTlog": True,
            "ctLogPubKey": given["ctlog"]["pubkey"],
            "tsaCertChain": given["ctlog"]["tsaCertChain"],
        }
        for wrong in ({"roots": OTHER_ROOT}, {"additionalExtensions": {"githubWorkflowTrigger": "other"}}):
            self.decides(
                case,
                lambda fields: cosign(keyless=keyless | fields, ctlog=logs),
                {"additionalExtensions": {"githubWorkflowTrigger": "push"}},
                wrong,
            )
        self.decides(
            case,
            lambda name: cosign(keyless=keyless | {"additionalExtensions": {name: "*"}}, ctlog=logs),
            "sourceRepositoryURI",
            "sourceRepositoryUri",
        )
        for wrong in {"ctLogPubKey": KEY}, {"tsaCertChain": OTHER_ROOT}:
            self.decides(case, lambda fields: cosign(keyless=keyless, ctlog=logs | fields), {}, wrong)
        bundle, other = (attestor_of(name)["cosign"] for name in ("cel-keyless-bundle", "cel-keyless-other-log"))
        self.decides(
            "cel-keyless-bundle",
            lambda root: cosign(keyless=bundle["keyless"], ctlog={}, trustedRoot=computed(root["value"])),
            bundle["trustedRoot"],
            other["trustedRoot"],
        )

    def test_which_images_are_checked(self):
        case = "cel-key-unsigned"
        self.decides(case, lambda text: cel(matchImageReferences=[{"expression": text}]), "ref == ''", "ref != ''")
        self.decides(case, lambda text: cel(matchConditions=[{"name": "c", "expression": text}]), "false", "true")
        self.decides(
            case,
            lambda required: cel(validations=[{"expression": "true"}], validationConfigurations={"required": required}),
            False,
            True,
        )

    def test_classic_fields(self):
        case = "classic-key-repository-not-named"
        self.decides(
            case,
            lambda name: classic(case, attestors=[{"entries": [entry_of(case) | {"repository": name}]}]),
            "REGISTRY/tag/signatures",
            "REGISTRY/tag/none",
        )
        case = "classic-rule-digest-missing"
        self.decides(case, lambda verifies: classic(case, verifyDigest=verifies), False, True)
        case = "classic-key-unsigned"
        self.decides(case, lambda pattern: classic(case, imageReferences=None, image=pattern), "other/*", "REGISTRY/*")
        case = "classic-attestation-condition"
        (attestation,) = check_of(case)["attestations"]
        self.decides(
            case,
            lambda name: classic(case, attestations=[attestation | {"type": None, "predicateType": name}]),
            attestation["type"],
            "other",
        )


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global registry
    with running_registry() as registry:
        registry.load_recorded()
        yield
