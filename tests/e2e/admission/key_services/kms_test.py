"""The tests of the scenario `kms`, which starts them in a network namespace.

Every secret starts with MARKED, and no output may have that word. src/registry/kms_keys_test.cc moves the cache's clock.
"""

import contextlib
import functools
import gzip
import itertools
import json
import os
import re
import resource as limits
import shutil
import subprocess
import sys
from unittest import mock

import pytest
import stage
from framework.whole_cluster.isolation import is_isolated
from waiting import wait_for

sys.path.insert(0, str(stage.ROOT / "tests/cli"))
from registries import (
    Cosign,
    Front,
    Webhook,
    b64,
    canonical,
    cel_images,
    classic_images,
    key_attestors,
    openssl,
    reply,
    review_of,
    running_registry,
)
from scenario import Scenario, classic, pod

from admission.key_services.mocks import (
    AZURE_HOST,
    AZURE_HSM,
    AZURE_SECRET,
    GOOGLE_HOST,
    GOOGLE_KEY,
    Azure,
    Google,
    LocalKey,
)
from admission.key_services.real import REGION, ROOT_TOKEN, AmazonKey, Moto, Vault, VaultKey

KUBECTL = shutil.which("kubectl") or f"{stage.binaries()}/kubectl"
UNLISTED = "does not list"
WRONG_KEY = "no matching signatures"


def in_kms_field(address):
    return classic_images(attestors=[{"entries": [{"keys": {"kms": address, "rekor": {"ignoreTlog": True}}}]}])


FAMILIES = (in_kms_field, cel_images)


def ignoring(policy):
    return policy | {"spec": policy["spec"] | {"failurePolicy": "Ignore"}}


def of_tenant(policy):
    kind = "Policy" if policy["kind"] == "ClusterPolicy" else "Namespaced" + policy["kind"]
    return policy | {"kind": kind, "metadata": {"name": "own", "namespace": "default"}}


def image_of(*keys):
    digest = registry.push("app")
    return f"{registry.address}/app@{registry.sign('app', digest, *keys) if keys else digest}"


def cut_over_obstacle(server):
    """What the probe in the scripts of `migrate plan` says about the server. Empty if it lets them go on."""
    common = (stage.ROOT / "src/migrate/scripts/common.sh").read_text()
    probe = re.search(r"^probe_portcullis\(\) \{.*?^\}", common, re.M | re.S)[0]
    # The real kubectl, which rewrites the query, asks the server without the API server's proxy.
    flags = f"--server=https://127.0.0.1:{server.port} --certificate-authority={registry.certificate} --token=none"
    script = f'kubectl() {{ "{KUBECTL}" {flags} "${{@#*/proxy}}"; }}; fail() {{ exit 1; }}; {probe}; probe_portcullis'
    done = subprocess.run(["bash", "-ec", script], capture_output=True, text=True, check=False)
    assert bool(done.returncode) == bool(done.stderr), done
    return done.stderr


@functools.cache
def moto():
    return programs.enter_context(Moto(registry.directory))


class KmsScenario(Scenario):
    """Every service is behind the front `kms`. With TLS, it is also behind a proxy that answers for every host."""

    def setUp(self):
        super().setUp()
        self.kms, self.secure, self.proxy = (
            self.enterContext(Front(registry, *traits)) for traits in ([], ["tls"], [])
        )

        def tunnel(request):
            request.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            self.secure.finish_request(request.connection, request.client_address)

        self.kms.hook, self.secure.hook, self.proxy.hook = vault.relay, lambda request: self.kms.hook(request), tunnel
        kept = {
            name: value
            for name, value in os.environ.items()
            if name == "PATH" or name.startswith("PORTCULLIS") or name.endswith("SAN_OPTIONS")
        }
        self.enterContext(
            mock.patch.dict(
                os.environ,
                kept,
                clear=True,
                HOME=str(self.root),
                HTTPS_PROXY=f"http://ann:MARKEDproxy@{self.proxy.address}",
                SSL_CERT_FILE=str(registry.certificate),
                VAULT_ADDR=self.kms.url,
                VAULT_TOKEN=vault.token(),
                AWS_ENDPOINT_URL=self.kms.url,
                AWS_ACCESS_KEY_ID="MARKEDid",
                AWS_SECRET_ACCESS_KEY="MARKEDkey",
                AWS_REGION=REGION,
                GCE_METADATA_HOST=self.kms.address,
                AZURE_AUTHORITY_HOST=self.kms.url,
                AZURE_CLIENT_ID="client",
                AZURE_TENANT_ID="tenant",
                AZURE_CLIENT_SECRET=AZURE_SECRET,
            )
        )

    @contextlib.contextmanager
    def serving(self, policy, listed, *flags):
        mode = policy["spec"].get("failurePolicy", "Fail").lower()
        with Webhook(registry, [policy], f"--allow-kms={listed}", *flags, failure_policy=mode) as server:
            yield server
            status = server.get("/readyz?verbose")[1]
        self.assertNotIn("MARKED", status + server.log())

    def apply(self, policy, listed, resource, status, *texts):
        self.write("policy.yaml", policy)
        self.write("pod.yaml", resource)
        self.cli(
            f"apply policy.yaml -r pod.yaml --registry --allow-kms {listed} -o json", status, *texts, absent="MARKED"
        )

    def judge(self, policy, listed, *cases):
        """Each case is a Pod and a part of its denial, or None. Both `apply` and the webhook must agree."""
        with self.serving(policy, listed) as server:
            for resource, denial in cases:
                self.apply(policy, listed, resource, 1 if denial else 0, denial or "")
                answer = server.admit(resource)
                self.assertRegex(answer, f"^denied: .*{denial}" if denial else "^allowed$")
                self.assertNotIn("MARKED", answer)

    def verifies(self, address, image, families=FAMILIES):
        for family in families:
            self.judge(
                family(address),
                address,
                (pod(image=image), None),
                (pod(image=foreign), WRONG_KEY),
                (pod(image=unsigned), "no signatures"),
            )

    def denies(self, address, image, why):
        for family in FAMILIES:
            self.judge(ignoring(family(address)), address, (pod(image=image), why))

    def is_outage(self, address, why):
        """The failurePolicy decides about an image that the missing key may have signed, and about no other."""
        for family in FAMILIES:
            self.apply(family(address), address, pod(image=foreign), 1, why)
            with self.serving(family(address), address) as server:
                self.assertIn(why, server.admit(pod(image=foreign)))
            self.apply(ignoring(family(address)), address, pod(image=foreign), 0, why)
            self.apply(ignoring(family(address)), address, pod(image=unsigned), 1, "no signatures")
            with self.serving(ignoring(family(address)), address) as server:
                for _ in range(2):  # the second time with cached results
                    self.assertRegex(server.admit(pod(image=foreign)), "^(allowed|no verdict)")
                    self.assertRegex(server.admit(pod(image=unsigned)), "^denied: .*no signatures")

    def record_paths(self):
        """Returns a set that collects the paths of all calls to Vault."""
        paths = set()
        self.kms.hook = lambda request: paths.add(request.path) or vault.relay(request)
        return paths

    def signed_by_cosign(self, key, bundle=False):
        cosign, image = Cosign(self.enterContext(Front(registry)), os.urandom(4).hex()), image_of()
        cosign.environment |= {"VAULT_ADDR": vault.url, "VAULT_TOKEN": ROOT_TOKEN}
        cosign.run(
            "sign",
            "--yes",
            f"--key={key.address}",
            "--use-signing-config=false",
            "--tlog-upload=false",
            f"--new-bundle-format={bundle}",
            image,
        )
        return image


class Sample(KmsScenario):
    def test_the_life_of_a_key_in_vault(self):
        key = VaultKey(vault)
        first, paths = self.signed_by_cosign(key), self.record_paths()
        self.judge(ignoring(in_kms_field(key.address)), "hashivault://other", (pod(image=first), UNLISTED))
        self.assertLessEqual(paths, {"/v1/transit/keys/other"})
        self.verifies(key.address, first)
        key.rotate()
        second = image_of(key)
        self.verifies(key.address, first)
        self.denies(key.address, second, WRONG_KEY)
        key.configure(min_decryption_version=2, deletion_allowed=True)
        self.denies(key.address, first, "min_decryption_version")
        os.environ["VAULT_KEY_PREFIX"] = "vault:v2:"
        self.verifies(key.address, second)
        vault.write(key.path, "DELETE")
        self.denies(key.address, second, "status 404")

    def test_an_idle_server_has_its_keys_and_reports_the_others(self):
        key = VaultKey(vault)
        self.kms.hook = lambda request: self.kms.stall(request) or vault.relay(request)
        with self.serving(ignoring(cel_images(key.address)), key.address + ",hashivault://gone") as server:
            self.assertIn("is still being fetched", cut_over_obstacle(server))
            self.kms.released.set()
            self.assertTrue(wait_for(lambda: "still being" not in cut_over_obstacle(server)))
            self.assertIn("hashivault://gone cannot be fetched: Vault: status 404", cut_over_obstacle(server))
            self.assertIn("a KMS key cannot be fetched", server.log())
            self.assertIn("portcullis_kms_key_problems 1", server.get("/metrics")[1])
            self.assertEqual(server.get("/readyz")[0], 200)
            self.kms.hook = lambda _: reply({}, 307)
            self.assertEqual(server.admit(pod(image=image_of(key))), "allowed")
            self.assertRegex(server.admit(pod(image=foreign)), "^denied: ")

    def test_a_missing_key_excuses_only_what_it_could_change(self):
        known, missing = VaultKey(vault), VaultKey(vault)
        self.kms.hook = lambda request: reply({}, 307) if missing.name in request.path else vault.relay(request)
        listed, resource = f"{known.address},{missing.address}", pod(image=image_of(missing))
        one, other, both = (
            f"verifyImageSignatures(i, [{names}])"
            for names in ("attestors.k0", "attestors.k1", "attestors.k0, attestors.k1")
        )
        for test, can_pass in (
            (f"{both} == 2", False),
            (f"{one} + {other} > 1", False),
            (f"{both} > 0", True),
            (f"{one} == {other}", True),
        ):
            validation = {"expression": f"images.containers.all(i, {test})", "message": "too few"}
            policy = ignoring(cel_images(known.address, missing.address, validations=[validation]))
            if can_pass:
                self.apply(policy, listed, resource, 0, "status 307")
            else:
                self.judge(policy, listed, (resource, "too few"))


class InVault(KmsScenario):
    def test_a_private_ca_counts_only_for_vault(self):
        key = VaultKey(vault)
        policy, image = in_kms_field(key.address), image_of(key)
        authority = os.environ.pop("SSL_CERT_FILE")
        os.environ["VAULT_ADDR"] = os.environ["AWS_ENDPOINT_URL"] = f"https://{self.secure.address}"
        self.apply(policy, key.address, pod(image=image), 1, "certificate")
        os.environ["VAULT_CACERT"] = authority
        self.apply(policy, key.address, pod(image=image), 0, '"pass"')
        # Neither a registry nor another KMS is trusted, although they have Vault's address.
        paths, amazon = self.record_paths(), "awskms:///alias/ci"
        self.apply(
            policy, key.address, pod(image=image.replace(registry.address, self.secure.address)), 1, "certificate"
        )
        self.apply(in_kms_field(amazon), amazon, pod(image=image), 1, "certificate")
        self.assertEqual(paths, {"/v1/" + key.path})
        os.environ["VAULT_CACERT"] = "missing.pem"
        self.denies(key.address, image, "VAULT_CACERT")

    def test_attestations_without_the_key(self):
        key, image = VaultKey(vault), image_of()
        policy = ignoring(classic_images(attestations=[{"type": "scan", "attestors": key_attestors(key.address)}]))
        self.kms.hook = lambda _: reply({}, 412)
        self.judge(policy, key.address, (pod(image=image), "no matching attestations"))
        registry.attest("app", image.partition("@")[2], key, {})
        self.apply(policy, key.address, pod(image=image), 0, "status 412")
        registry.attest("app", image.partition("@")[2], key, {}, predicate_type="sbom")
        self.judge(policy, key.address, (pod(image=image), "not found for predicate type scan"))

    def test_a_missing_key_does_not_excuse_the_failed_scan_of_another(self):
        scanner, missing = VaultKey(vault), VaultKey(vault)
        self.kms.hook = lambda request: reply({}, 307) if missing.name in request.path else vault.relay(request)
        listed, image = f"{scanner.address},{missing.address}", image_of(missing)
        is_clean = {"all": [{"key": "{{ clean }}", "operator": "Equals", "value": True}]}
        scan = {"type": "scan", "attestors": key_attestors(scanner.address), "conditions": [is_clean]}
        undecided = {"type": "scan", "attestors": key_attestors(missing.address)}
        for policy in (
            classic_images(missing.address, attestations=[scan]),
            classic_images(attestations=[undecided, scan]),
        ):
            registry.attest("app", image.partition("@")[2], scanner, {"clean": True})
            self.apply(ignoring(policy), listed, pod(image=image), 0, "status 307")
            registry.attest("app", image.partition("@")[2], scanner, {"clean": False})
            self.judge(ignoring(policy), listed, (pod(image=image), "attestation checks failed"))

    def test_each_type_of_key(self):
        for kind in ("ecdsa-p384", "ecdsa-p521", "rsa-2048"):
            key = VaultKey(vault, kind)
            self.verifies(key.address, self.signed_by_cosign(key))
        key = VaultKey(vault, "ed25519")
        self.denies(key.address, image_of(key), "Ed25519")
        self.denies(VaultKey(vault, "aes256-gcm96").address, foreign, "no public key")

    def test_bundles_and_attestations(self):
        key = VaultKey(vault)
        image = self.signed_by_cosign(key, bundle=True)
        registry.attest("app", image.partition("@")[2], key, {})
        attested = classic_images(attestations=[{"type": "scan", "attestors": key_attestors(key.address)}])
        for policy in (cel_images(key.address), classic_images(key.address, type="SigstoreBundle"), attested):
            self.judge(policy, key.address, (pod(image=image), None), (pod(image=foreign), "failed"))

    def test_signed_manifests(self):
        key, message = VaultKey(vault), canonical(pod())

        def signed(signer):
            parts = {"message": gzip.compress(message), "signature": signer.sign(message)}
            return pod() | {
                "metadata": {
                    "name": "web",
                    "namespace": "default",
                    "annotations": {f"cosign.sigstore.dev/{name}": b64(data) for name, data in parts.items()},
                }
            }

        policy = ignoring(classic("signed", validate={"manifests": {"attestors": key_attestors(key.address)}}))
        self.apply(of_tenant(policy), key.address, signed(key), 1, "namespaced policies")
        self.assertEqual(self.kms.connections, 0)
        paths = self.record_paths()
        self.judge(policy, "hashivault://other", (signed(key), UNLISTED))
        self.assertLessEqual(paths, {"/v1/transit/keys/other"})
        self.judge(of_tenant(policy), key.address, (signed(key), "namespaced policies"))
        self.judge(policy, key.address, (signed(key), None), (signed(VaultKey(vault)), "invalid signature"))

    def test_settings(self):
        vault.write("sys/mounts/team/signing", type="transit")
        key = VaultKey(vault, engine="team/signing")
        image = image_of(key)
        os.environ["TRANSIT_SECRET_ENGINE_PATH"] = "/team/signing/"
        self.denies(key.address, image, "status 403")
        del os.environ["VAULT_TOKEN"]
        self.denies(key.address, image, "VAULT_TOKEN is not set")
        self.write(".vault-token", ROOT_TOKEN + "\n")
        self.verifies(key.address, image)
        for name, value, why in (
            ("VAULT_KEY_PREFIX", "vault:v2:", "version 2"),
            ("VAULT_KEY_PREFIX", "2", "VAULT_KEY_PREFIX"),
            ("VAULT_ADDR", "", "VAULT_ADDR"),
        ):
            with mock.patch.dict(os.environ, {name: value}):
                self.denies(key.address, image, why)
        os.environ["VAULT_NAMESPACE"] = "team"  # only Vault Enterprise has namespaces
        self.kms.hook = lambda request: reply({}, 418 if request.headers["X-Vault-Namespace"] == "team" else 400)
        self.denies(key.address, image, "status 418")


class InClouds(KmsScenario):
    def test_each_type_of_key_in_aws(self):
        self.kms.hook = moto().relay
        for spec in ("ECC_NIST_P256", "ECC_NIST_P384", "ECC_NIST_P521", "RSA_2048"):
            key = AmazonKey(moto(), spec)
            self.verifies(key.address, image_of(key))

    def test_addresses_in_aws(self):
        self.kms.hook, key = moto().relay, AmazonKey(moto())
        image = image_of(key)
        moto().kms("CreateAlias", AliasName="alias/team/ci", TargetKeyId=key.id)
        self.verifies(f"awskms://{self.secure.address}/{key.id}", image)
        self.assertEqual(self.kms.connections, 0)
        for address in (
            f"awskms:///{key.id}",
            "awskms:///alias/team/ci",
            key.address.replace(f"key/{key.id}", "alias/team/ci"),
        ):
            self.verifies(address, image, [classic_images])
        self.denies("awskms:///alias/missing", image, "NotFoundException")
        del os.environ["AWS_REGION"]
        self.verifies(key.address, image)
        self.denies(f"awskms:///{key.id}", image, "set AWS_REGION")
        del os.environ["AWS_ACCESS_KEY_ID"]
        self.denies(key.address, image, "no AWS identity")

    def test_the_state_of_a_key_in_aws(self):
        self.kms.hook, key = moto().relay, AmazonKey(moto())
        image = image_of(key)
        moto().kms("DisableKey", KeyId=key.id)
        self.denies(key.address, image, "the key is disabled")
        moto().kms("EnableKey", KeyId=key.id)
        self.verifies(key.address, image)
        moto().kms("ScheduleKeyDeletion", KeyId=key.id, PendingWindowInDays=7)
        self.denies(key.address, image, "pending deletion")

    def test_only_a_missing_permission_excuses_describe_key(self):
        key = AmazonKey(moto())
        image, policy = image_of(key), in_kms_field(key.address)

        def fail(operation, status, code):
            answer = reply({"__type": code}, status, Retry_After="60")
            self.kms.hook = lambda request: (
                answer if request.headers["X-Amz-Target"].endswith(operation) else moto().relay(request)
            )

        fail("DescribeKey", 400, "AccessDeniedException")
        self.verifies(key.address, image)
        self.apply(policy, key.address, pod(image=image), 0, "kms:DescribeKey")
        with self.serving(policy, key.address) as server:
            self.assertTrue(wait_for(lambda: "kms:DescribeKey" in server.log()))
            self.assertIn("will not notice", server.get("/readyz?verbose")[1])
            self.assertEqual(cut_over_obstacle(server), "")
        for case in (
            ("DescribeKey", 403, ""),
            ("DescribeKey", 200, ""),
            ("DescribeKey", 400, "NotFoundException"),
            ("GetPublicKey", 400, "AccessDeniedException"),
        ):
            fail(*case)
            self.denies(key.address, image, "failed to load public key")
        fail("DescribeKey", 503, "AccessDeniedException")
        for family in FAMILIES:
            self.apply(family(key.address), key.address, pod(image=image), 1, "status 503")
            self.apply(ignoring(family(key.address)), key.address, pod(image=image), 0, "status 503")
        self.denies(key.address, foreign, WRONG_KEY)
        self.denies("awskms:///alias/missing", image, "NotFoundException")

    def test_errors_of_sts(self):
        self.write("token", "MARKEDidentity")
        os.environ.update(
            AWS_ACCESS_KEY_ID="", AWS_ROLE_ARN="role", AWS_WEB_IDENTITY_TOKEN_FILE=str(self.root / "token")
        )
        self.kms.hook = lambda _: reply({"Error": {"Code": "IDPCommunicationError"}}, 400)
        self.is_outage("awskms:///alias/ci", "IDPCommunicationError")
        for code in ("InvalidIdentityToken", "AccessDenied"):
            self.kms.hook = lambda _, code=code: reply({"Error": {"Code": code}}, 400)
            self.denies("awskms:///alias/ci", foreign, code)

    def test_google(self):
        google = self.kms.hook = Google()
        address, images = "gcpkms://" + GOOGLE_KEY, []
        for algorithm, key in (
            ("EC_SIGN_P256_SHA256", LocalKey(self.root)),
            ("EC_SIGN_P384_SHA384", LocalKey(self.root, "P-384", "sha384")),
            ("RSA_SIGN_PKCS1_2048_SHA256", LocalKey(self.root, 2048)),
            ("RSA_SIGN_PSS_4096_SHA512", LocalKey(self.root, 4096, "sha512", pss=True)),
        ):
            google.add(key, algorithm)
            images.append(image_of(key))
            self.verifies(address, images[-1])
        self.denies(address, images[0], WRONG_KEY)
        self.verifies(address + "/versions/1", images[0])
        google.versions[3]["state"] = "DISABLED"
        self.verifies(address, images[2])
        self.denies(address + "/cryptoKeyVersions/4", images[3], "FAILED_PRECONDITION")
        for algorithm in ("RSA_DECRYPT_OAEP_2048_SHA256", "EC_SIGN_ED25519"):
            google.versions[2]["algorithm"] = algorithm
            self.denies(address, images[2], algorithm)
        google.versions.clear()
        self.denies(address, images[0], "no enabled version")
        self.kms.requests.clear()
        os.environ["GOOGLE_APPLICATION_CREDENTIALS"] = "account.json"
        self.denies(address, images[0], "Workload Identity")
        self.assertEqual(self.kms.requests, [])

    def test_azure(self):
        azure = self.kms.hook = Azure()
        address, images = f"azurekms://{AZURE_HOST}/ci", []
        for size, digest in (
            ("P-256", "sha256"),
            ("P-384", "sha384"),
            ("P-521", "sha512"),
            (2048, "sha256"),
            (3072, "sha384"),
        ):
            key = LocalKey(self.root, size, digest)
            azure.add(key)
            images.append(image_of(key))
            self.verifies(address, images[-1])
        self.denies(address, images[0], WRONG_KEY)
        self.verifies(f"azurekms://{AZURE_HSM}/ci/v1", images[0])
        azure.versions[0]["attributes"]["enabled"] = False
        azure.versions[1]["key"]["key_ops"] = ["sign"]
        azure.versions[2]["key"]["y"] = azure.versions[2]["key"]["x"]
        azure.versions[3]["key"]["n"] = ""
        for index, why in enumerate(("disabled", "operation verify", "not a valid", "failed to load")):
            self.denies(f"{address}/v{index + 1}", images[index], why)
        self.denies(address + "/v9", images[0], "KeyNotFound")


class Guards(KmsScenario):
    ADDRESSES = ("hashivault://ci", "awskms:///alias/ci", "gcpkms://" + GOOGLE_KEY, f"azurekms://{AZURE_HOST}/ci")

    def test_only_listed_addresses_and_no_tenant(self):
        key, down = VaultKey(vault), self.enterContext(Front(registry))
        down.hook = lambda _: reply({}, 503, Retry_After="60")
        image = image_of(key)
        paths = self.record_paths()
        unreachable = image.replace(registry.address, down.address)
        others = [*self.ADDRESSES, f"awskms://{self.secure.address}/alias/ci", key.address + "2", key.address[:-1]]
        computed = [in_kms_field("{{ request.object.metadata.annotations.key }}"), cel_images("")]
        computed[1]["spec"]["attestors"][0]["cosign"]["key"] = {"expression": "object.metadata.annotations.key"}

        def naming(address, reference=image):
            return pod(image=reference) | {
                "metadata": {"name": "web", "namespace": "default", "annotations": {"key": address}}
            }

        for family, address in itertools.product(FAMILIES, others):
            self.judge(ignoring(family(address)), key.address, (pod(image=unreachable), UNLISTED))
        self.assertEqual(down.connections, 0)
        for policy in computed:
            cases = [(naming(address), UNLISTED) for address in others]
            cases += [(naming(key.address + end), "must have the form") for end in ("/../x", "?a", "\n")]
            self.judge(ignoring(policy), key.address, *cases, (naming(others[0], f"{down.address}/app:v1"), UNLISTED))
        for policy in (*computed, *(family(key.address) for family in FAMILIES)):
            self.judge(of_tenant(ignoring(policy)), key.address, (naming(key.address), "namespaced policies"))
        self.assertEqual(paths, {"/v1/" + key.path})  # by each server at its start
        self.assertEqual([front.connections for front in (self.secure, self.proxy)], [0, 0])
        for policy in computed:
            self.judge(policy, key.address, (naming(key.address), None))

    def test_only_a_service_that_is_down_is_an_outage(self):
        elsewhere = self.enterContext(Front(registry))
        for address, status in itertools.product(self.ADDRESSES, (200, 307, 401, 412, 429, 503)):

            def echo(request, status=status):
                if request.path.endswith("/token"):
                    return reply({"access_token": "MARKEDtoken"})
                body = {"errors": [str(request.headers)], "message": str(request.headers)}
                return reply(body, status, Location=elsewhere.url, Retry_After="60")

            self.kms.hook = echo
            if status >= 429 or (status in (307, 412) and address.startswith("hashivault:")):
                self.is_outage(address, f"status {status}")
            else:
                self.denies(address, foreign, "failed to load public key")
        self.assertEqual(elsewhere.connections, 0)

    def test_the_page_of_a_proxy_is_no_outage(self):
        for status in (200, 302, 403, 404):
            self.kms.hook = lambda _, status=status: (status, {}, b"<html>no</html>")
            self.denies("hashivault://ci", foreign, "failed to load public key")

    def test_no_login_is_shown(self):
        in_vault, amazon, google, azure = self.ADDRESSES
        role = {"AWS_ACCESS_KEY_ID": "", "AWS_ROLE_ARN": "role"}
        agent = {"AWS_ACCESS_KEY_ID": "", "AWS_CONTAINER_CREDENTIALS_FULL_URI": self.kms.url}
        logins = [
            (in_vault, "VAULT_TOKEN", {}),
            (in_vault, "VAULT_TOKEN_FILE", {"VAULT_TOKEN": ""}),
            (amazon, "AWS_ACCESS_KEY_ID", {}),
            (amazon, "AWS_SECRET_ACCESS_KEY", {}),
            (amazon, "AWS_SESSION_TOKEN", {}),
            (amazon, "AWS_WEB_IDENTITY_TOKEN_FILE", role),
            (amazon, "AWS_CONTAINER_AUTHORIZATION_TOKEN", agent),
            (amazon, "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", agent),
            (azure, "AZURE_CLIENT_SECRET", {}),
            (azure, "AZURE_FEDERATED_TOKEN_FILE", {}),
        ]
        urls = [
            (in_vault, "VAULT_ADDR", {}),
            (amazon, "AWS_ENDPOINT_URL", {}),
            (amazon, "AWS_CONTAINER_CREDENTIALS_FULL_URI", agent),
            (azure, "AZURE_AUTHORITY_HOST", {}),
            (in_vault, "HTTPS_PROXY", {"VAULT_ADDR": f"https://{AZURE_HOST}"}),
        ]

        def refuse(request):
            if request.path.startswith("/computeMetadata"):
                return reply({"access_token": secret})
            seen = f"{request.headers} {request.body}"
            return reply({"error": secret if secret in seen else "", "errors": [seen], "message": seen}, 403)

        def ask(address, variables):
            with self.subTest(variables), mock.patch.dict(os.environ, variables):
                self.judge(in_kms_field(address), address, (pod(image=foreign), "failed to load public key"))

        self.kms.hook = refuse
        for secret in ("MARKEDplain", "MARKED\r\nMARKED: b", 'MARKED %zz^"é\\', "12/MARKED"):
            self.write("token", secret)
            ask(google, {})
            for address, name, more in logins:
                ask(address, more | {name: secret})
                if name.endswith("_FILE"):
                    ask(address, more | {name: str(self.root / "token")})
            for address, name, more in urls:
                ask(address, more | {name: f"http://localhost:{secret}@{self.proxy.address}"})


class OverTime(KmsScenario):
    def test_a_thousand_requests_cause_one_call(self):
        key = VaultKey(vault)
        reviews = [review_of(pod(image=image)) for image in (image_of(key), foreign)] * 500
        most_files = limits.getrlimit(limits.RLIMIT_NOFILE)[1]
        limits.setrlimit(limits.RLIMIT_NOFILE, (most_files, most_files))
        self.kms.hook = lambda _: reply({}, 307)  # so the server starts without the key
        with (
            self.serving(cel_images(key.address), key.address, "--client-timeout=10m", "--max-wait=30s") as server,
            contextlib.ExitStack() as stack,
        ):
            connections = [stack.enter_context(server.connection()) for _ in reviews]
            self.assertTrue(wait_for(lambda: "a KMS key cannot be fetched" in server.log()))
            self.kms.requests.clear()
            self.kms.hook = lambda request: self.kms.stall(request) or vault.relay(request)
            for connection, review in zip(connections, reviews, strict=True):
                connection.request("POST", "/admit/validate?timeout=30s", review, {"Content-Type": "application/json"})
            self.kms.released.set()
            bodies = [connection.getresponse().read() for connection in connections]
        self.assertEqual({body for body in bodies if not body.startswith(b"{")}, set())
        self.assertEqual([json.loads(body)["response"]["allowed"] for body in bodies], [True, False] * 500)
        self.assertEqual(len(self.kms.requests), 1)

    def test_the_server_refreshes_keys_without_requests(self):
        """This waits four to five minutes for the server's own timer."""
        keys = retired, down, _ = [VaultKey(vault) for _ in range(3)]
        addresses, pods = [key.address for key in keys], [pod(image=image_of(key)) for key in keys]
        old_token = os.environ.pop("VAULT_TOKEN")
        os.environ["VAULT_TOKEN_FILE"] = str(self.root / "token")
        self.write("token", old_token)
        with self.serving(ignoring(cel_images(*addresses)), ",".join(addresses)) as server:
            self.assertEqual([server.admit(one) for one in pods], ["allowed"] * 3)
            retired.rotate()
            retired.configure(min_decryption_version=2)
            self.write("token", vault.token())
            vault.write("auth/token/revoke", token=old_token)
            self.kms.hook = lambda request: reply({}, 307) if down.name in request.path else vault.relay(request)
            self.assertTrue(wait_for(lambda: server.log().count("a KMS key cannot be fetched") == 2, 300), server.log())
            self.assertIn("portcullis_kms_key_problems 2", server.get("/metrics")[1])
            self.assertIn(f"{down.address} cannot be fetched: Vault: status 307", server.get("/readyz?verbose")[1])
            self.assertRegex(server.admit(pods[0]), "^denied: .*min_decryption_version")
            self.assertRegex(server.admit(pod(image=foreign)), "^denied: ")
            self.assertEqual([server.admit(one) for one in (*pods[1:], pod(image=image_of(down)))], ["allowed"] * 3)
            self.kms.hook = vault.relay
            self.assertTrue(wait_for(lambda: "can be fetched again" in server.log(), 90), server.log())


@pytest.fixture(scope="module", autouse=True)
def services():
    global foreign, programs, registry, unsigned, vault
    assert is_isolated(), "run these tests with ./dev e2e kms"
    with running_registry() as registry, Vault(registry.directory) as vault, contextlib.ExitStack() as programs:
        names = ",".join("DNS:" + name for name in (GOOGLE_HOST, AZURE_HOST, AZURE_HSM))
        openssl(
            "req",
            "-x509",
            "-key",
            registry.directory / "tls.key",
            "-subj",
            "/CN=kms",
            "-addext",
            f"subjectAltName=IP:127.0.0.1,{names}",
            "-out",
            registry.certificate,
        )
        foreign, unsigned = image_of(VaultKey(vault)), image_of()
        yield
