"""In a classic rule, only the current word of a signer that the rule names counts (docs/reference/signatures.md)."""

import json
import shutil

import pytest
from registries import (
    Cosign,
    Front,
    Key,
    Webhook,
    b64,
    canonical,
    classic_images,
    key_attestors,
    openssl,
    running_registry,
)
from scenario import Scenario, pod

import yaml

ISSUER, SIGNER = "https://issuer.example.com", "https://git.example.com/stranger"
CLEAN = {"key": "{{ critical }}", "operator": "Equals", "value": 0}


def image(name):
    return f"{registry.address}/{name}:v1"


def scan(critical, day=None):
    return {"critical": critical} | ({"metadata": {"scanFinishedOn": f"2026-01-{day:02}T00:00:00Z"}} if day else {})


def attested(name, *statements):
    """Pushes an image, and attaches each predicate with the signature of its key."""
    digest = registry.push(name)
    layers = [registry.attest(name, digest, key, predicate)[0] for key, predicate in statements]
    registry.push(name, digest.replace(":", "-") + ".att", layers)
    return name


def scanned(attestors, predicate_type="scan"):
    return classic_images(
        attestations=[{"type": predicate_type, "attestors": attestors, "conditions": [{"all": [CLEAN]}]}]
    )


def keyless(**identity):
    unlogged = {"rekor": {"url": "http://127.0.0.1", "ignoreTlog": True}, "ctlog": {"ignoreSCT": True}}
    return {"keyless": {"roots": CA, "issuer": ISSUER} | unlogged | identity}


def ignoring(policy):
    return policy | {"spec": policy["spec"] | {"failurePolicy": "Ignore"}}


class Signers(Scenario):
    def expect(self, policies, admitted, denied, says=""):
        action = "ignore" if policies[0]["spec"].get("failurePolicy") == "Ignore" else "fail"
        with Webhook(registry, policies, failure_policy=action) as server:
            for name in admitted:
                self.assertEqual(server.admit(pod(image=image(name))), "allowed", name)
            for name in denied:
                self.assertRegex(server.admit(pod(image=image(name))), "^denied.*" + says, name)

    def converted(self, policy):
        self.write("old.yaml", policy)
        return list(yaml.safe_load_all(self.cli("convert old.yaml --max-objects 20 --attestation-conditions", 0)))

    def test_an_attestor_without_a_subject_accepts_nobody(self):
        emptied = keyless(subject="{{ request.object.metadata.labels.signer || '' }}")
        for entry in (keyless(), emptied, {"attestor": {"entries": [keyless(subjectRegExp="")]}}):
            policy = classic_images(attestors=[{"entries": [entry]}])
            for one in (policy, ignoring(policy)):
                self.expect([one], [], ["keyless", "unsigned"], "name the signer in `subject`")
        self.expect([ignoring(scanned([{"entries": [emptied]}]))], [], ["keyless"], "name the signer in `subject`")

    def test_a_named_attestor_still_counts(self):
        for identity in ({"subject": "*"}, {"subject": SIGNER}, {"subjectRegExp": "/stranger$"}):
            self.expect([classic_images(attestors=[{"entries": [keyless(**identity)]}])], ["keyless"], ["unsigned"])
        (ours,) = key_attestors(NEW.public)
        either = ours | {"entries": [keyless(), *ours["entries"]]}
        self.expect([classic_images(attestors=[either])], ["signed"], ["keyless"])

    def test_an_attestation_without_attestors_takes_those_of_its_entry(self):
        for name, key in (("ours", NEW), ("theirs", OLD)):
            digest = registry.sign(name, registry.push(name), NEW)
            registry.attest(name, digest, key, scan(0))
        policy = classic_images(NEW.public, attestations=[{"type": "scan"}])
        for policies in ([policy], self.converted(policy)):
            self.expect(policies, ["ours"], ["theirs", "signed"])
        own = classic_images(NEW.public, attestations=[{"type": "scan", "attestors": key_attestors(OLD.public)}])
        self.expect([own], ["theirs"], ["ours"])

        nobody = ignoring(classic_images(attestations=[{"type": "scan"}]))
        self.expect([nobody], [], ["ours"], "name the signers in `attestors`")
        self.write("p.yaml", nobody)
        self.cli("check p.yaml --strict", 1, "so every image fails")
        self.cli("convert p.yaml", 1, "name the signers in `attestors`")

    def test_the_latest_scan_decides_where_one_attestor_suffices(self):
        admitted = [
            attested("repaired", (OLD, scan(2, 1)), (NEW, scan(0, 2))),
            attested("not-rescanned", (OLD, scan(0, 1))),
            attested("undated", (OLD, scan(0)), (NEW, scan(2))),
        ]
        denied = [
            attested("rotated", (OLD, scan(0, 1)), (NEW, scan(3, 2))),
            attested("rolled-back", (OLD, scan(3, 2)), (NEW, scan(0, 1))),
        ]
        (either,) = key_attestors(OLD.public, NEW.public)
        old, new = either["entries"]
        for attestors in (
            [either],
            [either | {"entries": [new, old]}],
            key_attestors(OLD.public + NEW.public),
            [{"entries": [{"attestor": either}]}],
            [either | {"entries": [{"attestor": {"entries": [old]}}, new]}],
            [either, either],
        ):
            self.expect([scanned(attestors)], admitted, denied, "has signed a later scan")
        self.expect(self.converted(scanned([either])), admitted, denied)

    def test_conditions_on_all_attestations_read_the_latest_scan(self):
        attestation = {"name": "report", "type": "scan", "attestors": key_attestors(OLD.public, NEW.public)}
        dirty = {"key": "{{ report.critical }}", "operator": "NotEquals", "value": 0}
        self.expect(
            [classic_images(attestations=[attestation], validate={"deny": {"conditions": {"all": [dirty]}}})],
            [attested("fixed", (OLD, scan(2, 1)), (NEW, scan(0, 2)))],
            [attested("found", (OLD, scan(0, 1)), (NEW, scan(2, 2)))],
        )

    def test_a_later_scan_hides_no_findings_that_count(self):
        twice = attested("twice", (NEW, scan(3, 1)), (NEW, scan(0, 2)))
        (either,) = key_attestors(OLD.public, NEW.public)
        self.expect([scanned([either])], [], [twice])
        both_clean = attested("both-clean", (OLD, scan(0, 1)), (NEW, scan(0, 2)))
        one_clean = attested("one-clean", (OLD, scan(3, 1)), (NEW, scan(0, 2)))
        for attestors in ([either | {"count": 2}], key_attestors(OLD.public) + key_attestors(NEW.public)):
            self.expect([scanned(attestors)], [both_clean], [one_clean])

    def test_an_outage_of_another_attestor_does_not_deny(self):
        (either,) = key_attestors(OLD.public, NEW.public)
        with Front(registry) as down:
            down.hook = lambda _: (503, {}, b"")
            either["entries"][1]["repository"] = f"{down.address}/attestations"
            self.expect([scanned([either])], [attested("outage", (OLD, scan(0, 1)))], [])
            self.assertNotEqual(down.requests, [])

    @pytest.mark.skipif(not shutil.which("cosign"), reason="cosign is not installed")
    def test_scans_that_cosign_has_attested(self):
        with Front(registry) as front:
            retired, current = Cosign(front, "retired"), Cosign(front, "current")
            for name, findings in (("cosign-rotated", (0, 3)), ("cosign-repaired", (3, 0))):
                digest = registry.push(name)
                for day, (signer, critical) in enumerate(zip((retired, current), findings, strict=True), 1):
                    (self.root / "scan.json").write_text(json.dumps(scan(critical, day)))
                    signer.run(
                        "attest",
                        "--yes",
                        f"--key={signer.prefix}.key",
                        "--use-signing-config=false",
                        "--tlog-upload=false",
                        "--new-bundle-format=false",
                        "--type=https://example.com/scan",
                        f"--predicate={self.root}/scan.json",
                        f"{registry.address}/{name}@{digest}",
                    )
        policy = scanned(key_attestors(retired.public, current.public), "https://example.com/scan")
        self.expect([policy], ["cosign-repaired"], ["cosign-rotated"], "has signed a later scan")


def sign_keyless(name):
    """Signs an image with a certificate for SIGNER, from the CA whose key is OLD."""
    key = Key(registry.directory / "stranger.key")
    extensions = (
        "basicConstraints=critical,CA:FALSE",
        "keyUsage=critical,digitalSignature",
        "extendedKeyUsage=codeSigning",
        f"subjectAltName=critical,URI:{SIGNER}",
        f"1.3.6.1.4.1.57264.1.1=DER:{ISSUER.encode().hex()}",
    )
    words = ["-key", key.path, "-subj", "/O=signer", "-CA", registry.directory / "ca.crt", "-CAkey", OLD.path]
    certificate = openssl("req", "-x509", *words, *(word for one in extensions for word in ("-addext", one)))
    digest = registry.push(name)
    claim = {"identity": {}, "image": {"docker-manifest-digest": digest}, "type": "cosign container image signature"}
    payload = canonical({"critical": claim})
    layer = registry.put_blob(name, payload, "application/vnd.dev.cosign.simplesigning.v1+json")
    annotations = {
        "dev.cosignproject.cosign/signature": b64(key.sign(payload)),
        "dev.sigstore.cosign/certificate": certificate.decode(),
    }
    registry.push(name, digest.replace(":", "-") + ".sig", [layer | {"annotations": annotations}])


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global OLD, NEW, CA, registry
    with running_registry() as registry:
        OLD, NEW = (Key(registry.directory / name) for name in ("old.key", "new.key"))
        CA = openssl("req", "-x509", "-key", OLD.path, "-subj", "/CN=ca", "-addext", "keyUsage=keyCertSign").decode()
        (registry.directory / "ca.crt").write_text(CA)
        registry.push("unsigned")
        registry.sign("signed", registry.push("signed"), NEW)
        sign_keyless("keyless")
        yield
