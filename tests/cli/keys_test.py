"""Where policies keep their keys, and what the commands say about them. tests/e2e/admission/kms.py fetches keys from a KMS."""

import csv
import json
import os
from unittest import mock

import pytest
from registries import (
    Front,
    Key,
    Webhook,
    cel_images,
    classic_images,
    docker_config,
    key_attestors,
    openssl,
    running_registry,
)
from scenario import ROOT, Scenario, classic, obj, pod
from tally import CORPUS

import yaml

APPLY = "apply policy.yaml -r pod.yaml --registry"
WITH_HOST = ["awskms://kms.test:4566/alias/ci", "azurekms://shop.vault.azure.net/ci/0a1b"]
WITHOUT_HOST = [
    "awskms:///1234abcd-12ab-34cd-56ef-1234567890ab",
    "awskms:///arn:aws-cn:kms:cn-north-1:111122223333:key/mrk-1234abcd12ab34cd56ef1234567890ab",
    "gcpkms://projects/example.com:shop/locations/global/keyRings/ci/cryptoKeys/images/versions/2",
    "hashivault://ci.images",
]


def places_of(text):
    """A policy for each field that can hold a key."""
    return [
        classic_images(text),
        classic_images(key=text),
        classic_images(attestors=[{"entries": [{"keys": {"kms": text}}]}]),
        classic_images(attestors=[{"entries": [{"attestor": key_attestors(text)[0]}]}]),
        classic_images(attestations=[{"type": "scan", "attestors": key_attestors(text)}]),
        classic("signed", validate={"manifests": {"attestors": key_attestors(text)}}),
        cel_images(text),
    ]


def computed(expression, **spec):
    policy = cel_images("", **spec)
    policy["spec"]["attestors"][0]["cosign"]["key"] = {"expression": expression}
    return policy


class Advice(Scenario):
    def listed(self, *texts, **options):
        return (yaml.safe_load(self.cli("create chart-values policy.yaml", 0, *texts, **options)) or {}).get("allowKMS")

    def test_openbao_is_told_the_scheme_that_works(self):
        self.write("policy.yaml", cel_images("openbao://ci"))
        self.cli("check policy.yaml", 2, "write hashivault:// instead")

    def codes(self):
        findings = json.loads(self.cli("migrate check policy.yaml -o json", None))["findings"]
        return {one["code"] for one in findings if one["code"].startswith(("key-", "kms-"))}

    def test_an_unusable_key_loads_with_a_warning(self):
        malformed = ("awskms://alias/ci", "hashivault://ci\n", "hashivault://a,hashivault://b", "azurekms://a@b/ci")
        for text in ("/etc/keys/cosign.pub", key.public[:70], key.path.read_text(), *malformed):
            for policy in places_of(text):
                self.write("policy.yaml", policy)
                self.cli("check policy.yaml", 0, "policy.yaml:", "this key verifies nothing")
            self.assertEqual((self.listed(), self.codes()), (None, {"key-unusable"}))

    def test_a_usable_key_gets_no_warning(self):
        policies = [*places_of(key.public * 2), *places_of("k8s://shop/key"), *places_of("hashivault://ci")]
        for policy in (*policies, classic_images("{{ request.object.metadata.annotations.key }}")):
            self.write("policy.yaml", policy)
            self.cli("check policy.yaml", 0, absent="this key")

    def test_addresses_become_chart_values(self):
        for policy in places_of("hashivault://ci"):
            self.write("policy.yaml", policy)
            self.assertEqual(self.listed(), ["hashivault://ci"])
        self.write("policy.yaml", classic_images(*WITHOUT_HOST))
        self.assertEqual(self.listed("metadata server", absent="to the host"), WITHOUT_HOST)
        self.assertEqual(self.codes(), {"kms-key"})
        self.write("policy.yaml", cel_images(*WITH_HOST))
        self.assertEqual(self.listed("to the host kms.test:4566", "to the host shop.vault.azure.net"), WITH_HOST)
        self.assertEqual(self.codes(), {"kms-key", "kms-host"})

    def test_a_computed_address_is_not_guessed(self):
        for policy in (
            classic_images("hashivault://{{ request.namespace }}"),
            computed("'hashivault://' + request.namespace"),
        ):
            self.write("policy.yaml", policy)
            self.assertEqual((self.listed("computes the address"), self.codes()), (None, {"kms-unknown"}))

    def test_a_tenant_gets_no_address_listed(self):
        self.write(
            "policy.yaml",
            classic_images(*WITH_HOST) | obj("kyverno.io/v1", "Policy", "own", metadata={"namespace": "shop"}),
        )
        self.cli("check policy.yaml", 0, "namespaced policies cannot")
        self.assertEqual((self.listed(), self.codes()), (None, {"key-unusable"}))


class Verification(Scenario):
    def test_another_hash_is_named(self):
        for name in ("sha224", "sha384", "sha512"):
            signer = mock.Mock(sign=lambda data, name=name: openssl("dgst", f"-{name}", "-sign", key.path, stdin=data))
            self.write(
                "pod.yaml",
                pod(image=f"{registry.address}/app@{registry.sign('app', registry.push('app', name), signer)}"),
            )
            old, new = classic_images(key.public), cel_images(key.public)
            for policy, holder, field in (
                (
                    old,
                    old["spec"]["rules"][0]["verifyImages"][0]["attestors"][0]["entries"][0]["keys"],
                    "signatureAlgorithm",
                ),
                (new, new["spec"]["attestors"][0]["cosign"]["key"], "hashAlgorithm"),
            ):
                self.write("policy.yaml", policy)
                self.cli(APPLY, 1, f"set {field} to {name}")
                holder[field] = name
                self.write("policy.yaml", policy)
                self.cli(APPLY, 0)
            self.write("policy.yaml", classic_images(other.public))
            self.cli(APPLY, 1, "invalid signature", absent="another hash")

    def test_a_key_from_a_config_map(self):
        keys = obj(
            "v1", "ConfigMap", "keys", metadata={"namespace": "shop"}, data={"ci": key.public, "other": other.public}
        )
        lookup = [{"name": "keys", "expression": "resource.Get('v1', 'configmaps', 'shop', 'keys')"}]
        self.write("pod.yaml", pod(image=signed))
        for path, status, text in (
            ("data.ci", 0, "pass: 1"),
            ("data.other", 1, "invalid signature"),
            ("data", 1, "must return"),
        ):
            self.write(
                "policy.yaml", computed("variables.keys." + path, variables=lookup, failurePolicy="Ignore"), keys
            )
            self.cli(APPLY, status, text)
        with Webhook(registry, [computed("object.spec", failurePolicy="Ignore")], failure_policy="ignore") as server:
            self.assertRegex(server.admit(pod(image=signed)), "^denied: .*must return")

    def test_public_keys_count_before_a_secret_and_a_kms(self):
        policy = classic_images("hashivault://first")
        policy["spec"]["rules"][0]["verifyImages"][0]["attestors"][0]["entries"][0]["keys"] |= {
            "secret": {"name": "key", "namespace": "shop"},
            "kms": "hashivault://last",
        }
        self.write("policy.yaml", policy)
        self.write("pod.yaml", pod(image=signed))
        self.cli(APPLY, 1, "does not list hashivault://first")

    def test_a_policy_that_only_pins_needs_no_attestor(self):
        self.write("pod.yaml", pod(image=f"{registry.address}/app:v1"))
        for required, status, text in ((False, 0, signed.partition("@")[2][:20]), (True, 1, "not verified")):
            self.write(
                "policy.yaml",
                cel_images(validations=[{"expression": "true"}], validationConfigurations={"required": required}),
            )
            self.cli(APPLY, status, text)

    def test_logins_of_podman(self):
        front = self.enterContext(Front(registry, "basic"))
        self.write("policy.yaml", classic_images(key.public))
        self.write("pod.yaml", pod(image=f"{front.address}/app:v1"))
        self.write("home/.config/containers/auth.json", json.dumps(docker_config(front.address)))
        places = {
            "REGISTRY_AUTH_FILE": "home/.config/containers/auth.json",
            "XDG_RUNTIME_DIR": "home/.config",
            "XDG_CONFIG_HOME": "home/.config",
            "HOME": "home",
        }
        self.enterContext(mock.patch.dict(os.environ, dict.fromkeys(places, ""), HOME=str(self.root)))
        self.cli(APPLY, 1, "UNAUTHORIZED")
        for name, path in places.items():
            with mock.patch.dict(os.environ, {name: str(self.root / path)}):
                self.cli(APPLY, 0)

    def test_the_password_of_a_malformed_proxy_is_not_shown(self):
        proxy = self.enterContext(Front(registry))
        self.write("policy.yaml", classic_images(key.public, imageReferences=["*"]))
        self.write("pod.yaml", pod(image="registry.test/app:v1"))
        for login in (
            "CORP\\svc:MARKED",
            "a:MARKED^",
            "a:MARKED%",
            "a:MARKED/b",
            "a:MARKED#",
            f"{proxy.address}/MARKED",
        ):
            with mock.patch.dict(os.environ, HTTPS_PROXY=f"http://{login}@{proxy.address}", NO_PROXY="", no_proxy=""):
                self.cli(APPLY + " --registry-hosts registry.test", 1, "HTTPS_PROXY", "percent-encode", absent="MARKED")


class Suites(Scenario):
    """Kyverno's cluster suites that need a public registry never run here, but their policies must load."""

    # Their suites expect Kyverno to reject them.
    INVALID = (
        "cleanup/validation/not-supported-attributes-in-context/",
        "image-validating-policies/validation-checks/invalid-action/",
        "policy-validation/cluster-policy/admission-disabled/policy-generate",
        "policy-validation/cluster-policy/admission-disabled/policy-mutate",
        "policy-validation/cluster-policy/admission-disabled/policy-verify-image",
        "validate/clusterpolicy/standard/wildcard/block-verifyimage-deprecated/",
    )

    def test_policies_of_the_class_registry_load(self):
        root = CORPUS / "kyverno-chainsaw"
        if not root.is_dir():
            self.skipTest(f"no kyverno-chainsaw in {CORPUS} (see ./dev suites)")
        rows = csv.DictReader((ROOT / "tests/data/kyverno-chainsaw/live.tsv").read_text().splitlines(), delimiter="\t")
        count = 0
        for path in (
            path for row in rows if row["class"] == "registry" for path in sorted((root / row["suite"]).glob("*.yaml"))
        ):
            for document in filter(None, yaml.load_all(path.read_text(), yaml.CSafeLoader)):
                # A document with a status is an assertion.
                if not document.get("kind", "").endswith("Policy") or not document.get("spec") or "status" in document:
                    continue
                count += 1
                name = str(path.relative_to(root))
                with self.subTest(name):
                    self.write("policy.yaml", document)
                    self.cli(
                        "check policy.yaml",
                        2 if name.startswith(self.INVALID) else 0,
                        absent="this key verifies nothing",
                    )
        self.assertGreater(count, 60)


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global key, other, registry, signed
    with running_registry() as registry:
        key, other = Key(registry.directory / "key"), Key(registry.directory / "other")
        signed = f"{registry.address}/app@{registry.sign('app', registry.push('app'), key)}"
        yield
