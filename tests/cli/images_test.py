"""Registries on the command line: logins, proxies, trusted roots, messages and flags."""

import itertools
import json
import os
import re
import urllib.parse
from unittest import mock

import pytest
from registries import (
    PASSWORD,
    USER,
    Front,
    Key,
    b64,
    cel_images,
    classic_images,
    digest_of,
    docker_config,
    key_attestors,
    openssl,
    problem,
    pull_secret,
    recorded,
    reply,
    running_registry,
    tuf_repository,
)
from scenario import Scenario, classic, deployment, dump, obj, pod

CASES = {case["name"]: case for case in recorded("cases")}


class Images(Scenario):
    def setUp(self):
        super().setUp()
        self.front = self.enterContext(Front(registry, "tls"))
        self.enterContext(
            mock.patch.dict(os.environ, SSL_CERT_FILE=str(registry.certificate), DOCKER_CONFIG=str(self.root))
        )
        self.write("policy.yaml", classic_images(key.public))
        self.write("pod.yaml", pod(image=f"{self.front.address}/app:v1"))

    def apply(self, flags, status, *texts):
        return self.cli(f"apply policy.yaml -r pod.yaml --registry {flags}", status, *texts, absent=PASSWORD)

    def use_case(self, name):
        case = json.loads(json.dumps(CASES[name]).replace("REGISTRY", self.front.address))
        self.write("policy.yaml", *case["policy"])
        self.write("pod.yaml", *case["resource"])
        return case["policy"][0]

    def test_nothing_is_contacted_without_the_flag(self):
        result = {"policy": "signed", "rule": "main", "resources": ["web"], "kind": "Pod", "result": "pass"}
        self.write(
            "kyverno-test.yaml",
            obj(
                "cli.kyverno.io/v1alpha1",
                "Test",
                "t",
                policies=["policy.yaml"],
                resources=["pod.yaml"],
                results=[result],
            ),
        )
        self.cli("apply policy.yaml -r pod.yaml --allow-http 127.0.0.1", 1, "no registry access", "pass --registry")
        self.cli("test .", 1, "pass --registry")
        self.assertEqual(self.front.connections, 0)
        self.cli("test . --registry", 0)

    def test_fix_writes_only_verified_digests(self):
        image = f"{self.front.address}/app:v1"
        label = classic("label", mutate={"patchStrategicMerge": {"metadata": {"labels": {"owner": "shop"}}}})
        for policy, workload in itertools.product((classic_images, cel_images), (pod, deployment)):
            with self.subTest(f"{policy.__name__} {workload.__name__}"):
                original = dump(workload(image=image))
                self.write("pod.yaml", original)
                self.write("policy.yaml", policy(key.public))
                self.apply("--fix", 0, "1 object changed")
                self.assertEqual(re.sub("@sha256:[0-9a-f]{64}", "", self.read("pod.yaml")), original)
                self.apply("--fix", 0, "0 objects changed")
                self.write("pod.yaml", original)
                self.write("policy.yaml", policy(other.public), label)
                self.apply("--fix", 1)
                self.assertNotRegex(self.read("pod.yaml"), "sha256|verify-images")
                self.assertIn("owner: shop", self.read("pod.yaml"))

    def test_docker_configuration(self):
        self.front.traits.add("bearer")
        host = self.front.address
        for config, status in [
            (docker_config(f"https://{host}/v1/"), 0),
            (docker_config(f"{host}/app"), 0),
            (docker_config(f"{host}/ap"), 1),
            (docker_config("127.0.0.1"), 1),
            (docker_config("*"), 1),
            (docker_config(host.replace("127", "*", 1)), 0),
            ({"auths": {host: {"identitytoken": PASSWORD}}}, 0),
            ({"auths": {host: {"username": USER, "password": PASSWORD}}}, 0),
        ]:
            self.write("config.json", json.dumps(config))
            self.apply("", status)
        self.write("config.json", json.dumps({"credsStore": "missing"}))
        self.apply("", 1, "docker-credential-missing (not installed)")

    def test_secrets_among_the_inputs(self):
        self.front.traits.add("basic")
        secrets = [
            pull_secret("old", "kyverno", self.front.address, "outdated"),
            pull_secret("new", "shop", self.front.address),
            obj("v1", "Secret", "key", metadata={"namespace": "shop"}, data={"cosign.pub": b64(key.public)}),
        ]
        for policy in (classic_images, cel_images):
            self.write("policy.yaml", policy("k8s://shop/key", secrets=("gone", "old")), *secrets)
            self.apply("", 1, "Secret kyverno/gone (not among the inputs), Secret kyverno/old, anonymous access")
            self.apply("--image-pull-secrets shop/new", 0)

    def test_secrets_of_a_signature_source_and_of_a_context_entry(self):
        private = self.enterContext(Front(registry, "tls", "basic"))
        for name, status in (("absent", 1), ("login", 0)):
            verifying = cel_images(key.public)
            verifying["spec"]["attestors"][0]["cosign"]["source"] = {
                "repository": f"{private.address}/app",
                "PullSecrets": [{"name": name}],
            }
            entry = {
                "reference": f"{private.address}/app:v1",
                "jmesPath": "identifier",
                "imageRegistryCredentials": {"secrets": [name]},
            }
            reading = classic(
                "p",
                context=[{"name": "tag", "imageRegistry": entry}],
                validate={"pattern": {"spec": {"containers": [{"image": "*:{{ tag }}"}]}}},
            )
            for policy in (verifying, reading):
                self.write("policy.yaml", policy, pull_secret("login", "kyverno", private.address))
                self.apply("", status)

    def test_logins_stay_with_their_host(self):
        storage, seen = self.enterContext(Front(registry, "tls")), []
        storage.hook = lambda request: seen.append(request.headers.get("Authorization"))
        self.front.traits.add("basic")
        self.front.hook = lambda request: (
            reply({}, 307, Location=f"{storage.url}{request.path}?{PASSWORD}") if "/blobs/" in request.path else None
        )
        self.write("config.json", json.dumps(docker_config(self.front.address)))
        self.apply("", 0)
        storage.traits.add("bearer")
        self.apply("", 1)
        self.assertEqual(set(seen), {None})
        self.front.hook = lambda _: reply({"errors": [{"code": PASSWORD, "message": PASSWORD}]}, 403)
        self.apply("", 1, "403")

    def test_proxy(self):
        def tunnel(request):
            request.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n")
            self.front.finish_request(request.connection, request.client_address)

        proxy = self.enterContext(Front(registry))
        proxy.hook = tunnel
        os.environ.update(HTTPS_PROXY=proxy.url, NO_PROXY="", no_proxy="")
        self.write("policy.yaml", classic_images(key.public, imageReferences=["registry.test/*"]))
        self.write("pod.yaml", pod(image="registry.test/app:v1"))
        self.apply("--registry-hosts registry.test", 0)
        self.assertEqual(proxy.requests, ["registry.test:443"])

    def test_paged_and_empty_referrers(self):
        self.use_case("classic-bundle-ecdsa")
        self.front.hook = lambda request: reply({"manifests": []}) if "/referrers/" in request.path else None
        self.apply("", 0)
        self.front.traits.add("referrers")
        self.apply("", 1)
        self.front.hook = lambda request: (
            reply({}, Link='<?page=2>; rel="next"')
            if "/referrers/" in request.path and "?" not in request.path
            else None
        )
        self.apply("", 0)

    def test_a_listed_attestation_must_be_readable(self):
        self.use_case("classic-bundle-attestation")
        self.apply("", 0)
        gone = {"artifactType": "application/vnd.dev.sigstore.bundle.v0.3+json", "digest": digest_of(b"gone")}
        self.front.hook = lambda request: reply({"manifests": [gone]}) if "/referrers/" in request.path else None
        self.apply("", 1, "MANIFEST_UNKNOWN")

    def test_a_denied_listing_does_not_hide_attestations(self):
        for code, status in ((400, 0), (406, 0), (401, 1), (403, 1), (405, 1)):
            self.front.hook = lambda request, code=code: reply({}, code) if "/referrers/" in request.path else None
            for name, expected in (("classic-bundle-attestation", status), ("classic-bundle-ecdsa", 0)):
                self.use_case(name)
                self.apply("", expected)

    def test_one_connection_serves_consecutive_requests(self):
        self.apply("", 0)
        self.assertEqual(self.front.connections, 1)

    def test_repositories_share_a_token(self):
        names = [f"shared{i}" for i in range(5)]
        for name in names:
            registry.sign(name, registry.push(name), key)
        self.write(
            "pod.yaml",
            *(pod(name, f"{self.front.address}/{name}:v1") for name in names),
            pod("other", "other.test/app:v1"),
        )

        def scoped(request, grant, refusal):
            path, _, query = request.path.partition("?")
            if path == "/token":
                granted = grant([scope.split(":")[1] for scope in urllib.parse.parse_qs(query)["scope"]])
                return reply({"token": ",".join(granted)}) if granted else problem(403, "DENIED")
            token = request.headers.get("Authorization")
            if token is None:
                return problem(401, "UNAUTHORIZED", WWW_Authenticate=f'Bearer realm="{self.front.url}/token"')
            return (
                None if path.split("/")[2] in token.removeprefix("Bearer ").split(",") else problem(refusal, "DENIED")
            )

        # Token services that grant all scopes, only the first, or nothing if there are several.
        for grant, refusal, tokens, reads in (
            (lambda scopes: scopes, 401, 1, 15),
            (lambda scopes: scopes[:1], 401, 5, 16),
            (lambda scopes: scopes[:1], 404, 5, 19),
            (lambda scopes: scopes if len(scopes) == 1 else [], 401, 6, 15),
        ):
            self.front.hook = lambda request, grant=grant, refusal=refusal: scoped(request, grant, refusal)
            self.front.requests.clear()
            self.cli("apply policy.yaml -r pod.yaml --registry", 0, "pass: 10")
            self.assertEqual(
                [sum(path.startswith(start) for path in self.front.requests) for start in ("/token", "/v2/shared")],
                [tokens, reads],
            )
            self.assertNotIn("app", " ".join(self.front.requests))

    def test_reasons(self):
        self.write("policy.yaml", cel_images(other.public, key.public))
        self.apply("--why signed", 0, "attestor k0", "no matching signatures", "attestor k1")
        self.write("policy.yaml", classic_images(key.public, type="SigstoreBundle"))
        self.apply("--why signed", 1, "another format: a cosign tag (type: Cosign)")
        self.use_case("classic-key-bundle-without-type")
        self.apply("", 1, "another format: a Sigstore bundle (type: SigstoreBundle)")

    def test_deprecated_fields_apply_to_attestations(self):
        registry.attest("attested", registry.push("attested"), key, {})
        self.write("pod.yaml", pod(image=f"{self.front.address}/attested:v1"))
        for fields, status, text in (
            ({}, 0, "fail: 0"),
            ({"annotations": {"a": "b"}}, 1, "annotations mismatch"),
            ({"key": other.public}, 1, "attestors[1]"),
        ):
            self.write(
                "policy.yaml",
                classic_images(attestations=[{"type": "scan", "attestors": key_attestors(key.public)}], **fields),
            )
            self.apply("", status, text)

    def test_trusted_roots(self):
        policy = self.use_case("cel-keyless-bundle")
        cosign = policy["spec"]["attestors"][0]["cosign"]
        root = cosign.pop("trustedRoot")["value"]
        self.write("policy.yaml", policy)
        self.write("trusted.json", root)
        mirror = self.enterContext(Front(registry))
        self.apply(f"--trusted-root trusted.json --tuf-mirror {mirror.url}", 0)
        empty, line = json.dumps({"mediaType": json.loads(root)["mediaType"]}), json.dumps(json.loads(root))
        for lines, status, text in (
            ([empty, line], 0, ""),
            ([line, empty], 0, ""),
            ([empty, empty], 1, "fail: 1"),
            ([line, "{}"], 2, "document 2"),
        ):
            self.write("trusted.jsonl", "\n".join(lines) + "\n")
            self.apply(f"--trusted-root trusted.jsonl --tuf-mirror {mirror.url}", status, text)
        self.assertEqual(mirror.requests, [])
        for signer, status in ((other, 1), (key, 0)):
            files = tuf_repository(root.encode(), key, signer)
            mirror.hook = lambda request, files=files: (200, {}, files[request.path]) if request.path in files else None
            self.write("root.json", files["/root.json"].decode())
            self.apply(f"--tuf-mirror {mirror.url} --tuf-root root.json", status)
        cosign["tuf"] = {"mirror": mirror.url, "root": {"data": b64(files["/root.json"])}}
        self.write("policy.yaml", policy)
        self.apply("", 0)

    def test_a_mistake_in_the_trust_material_is_no_outage(self):
        policy = self.use_case("cel-keyless-bundle")
        cosign = policy["spec"]["attestors"][0]["cosign"]
        files = tuf_repository(cosign.pop("trustedRoot")["value"].encode(), key, key)
        mirror = self.enterContext(Front(registry, "tls"))
        mirror.hook = lambda request: (
            (200, {}, files[request.path])
            if request.path in files
            else reply({}, 503, Retry_After="60")
            if "/down" in request.path
            else None
        )
        root = {"path": mirror.url + "/root.json"}

        def tuf(**fields):
            return {"tuf": {"mirror": mirror.url, "root": root} | fields}

        mistakes = [
            {"trustedRoot": {"value": "{}"}},
            tuf(root={"path": "missing.json"}),
            tuf(root={"path": mirror.url + "/missing.json"}),
            tuf(root={"data": "?"}),
            tuf(root={"data": b64("{}")}),
            tuf(root={}),
            tuf(mirror="ftp://127.0.0.1"),
            tuf(mirror=mirror.url + "/missing"),
        ]
        outages = [tuf(root={"path": mirror.url + "/down.json"}), tuf(mirror=mirror.url + "/down")]
        for result, changes in (("pass", [tuf()]), ("fail", mistakes), ("error", outages)):
            for change in changes:
                policy["spec"]["attestors"][0]["cosign"] = cosign | change
                self.write("policy.yaml", policy)
                self.assertEqual(self.verdicts("apply policy.yaml -r pod.yaml --registry")[-1][2], result, change)
        policy["spec"]["attestors"][0]["cosign"] = cosign
        self.write("policy.yaml", policy)
        self.apply(f"--tuf-mirror {mirror.url}/missing", 1, "error: 1")
        self.apply(f"--tuf-mirror {mirror.url} --registry-hosts {self.front.address}", 1, "fail: 1")

    def test_a_custom_predicate_stays_text(self):
        custom = "https://cosign.sigstore.dev/attestation/v1"
        self.write("pod.yaml", pod(image=f"{self.front.address}/reviewed:v1"))
        for review, status in (("APPROVED", 0), ("REJECTED", 1)):
            registry.attest(
                "reviewed",
                registry.push("reviewed"),
                key,
                {"Data": json.dumps({"review": review})},
                predicate_type=custom,
            )
            for condition in (
                {"key": "{{ Data }}", "operator": "NotEquals", "value": "*REJECTED*"},
                {"key": "{{ parse_json(Data).review }}", "operator": "Equals", "value": "APPROVED"},
            ):
                self.write(
                    "policy.yaml",
                    classic_images(
                        attestations=[
                            {
                                "type": custom,
                                "attestors": key_attestors(key.public),
                                "conditions": [{"all": [condition]}],
                            }
                        ]
                    ),
                )
                self.apply("", status)

    def test_a_certificate_uses_the_hash_of_its_entry(self):
        certificate = {
            "cert": openssl("req", "-x509", "-key", key.path, "-subj", "/CN=release").decode(),
            "rekor": {"ignoreTlog": True},
        }
        signer = mock.Mock(sign=lambda data: openssl("dgst", "-sha384", "-sign", key.path, stdin=data))
        registry.sign("sha384", registry.push("sha384"), signer)
        self.write("pod.yaml", pod(image=f"{self.front.address}/sha384:v1"))
        for algorithm, status in (("sha256", 1), ("sha512", 1), ("sha384", 0)):
            self.write(
                "policy.yaml",
                classic_images(
                    attestors=[{"entries": [{"signatureAlgorithm": algorithm, "certificates": certificate}]}]
                ),
            )
            self.apply("", status)
        self.cli("convert policy.yaml", None, "a certificate of a CEL policy has no signatureAlgorithm")

    def test_a_rekor_outage_leaves_only_trusted_signers_undecided(self):
        rekor = self.enterContext(Front(registry, "tls"))
        rekor.hook = lambda _: reply({}, 503, Retry_After="60")
        for change, flags, result in [
            ({}, "", "error: 1"),
            ({"identities": [{"subject": "other"}]}, "", "fail: 1"),
            ({"roots": registry.certificate.read_text()}, "", "fail: 1"),
            ({}, f"--registry-hosts {self.front.address}", "fail: 1"),
        ]:
            policy = self.use_case("cel-keyless-bundle")
            cosign = policy["spec"]["attestors"][0]["cosign"]
            cosign |= {"keyless": cosign["keyless"] | change, "ctlog": {"url": rekor.url}}
            self.write("policy.yaml", policy)
            self.write("pod.yaml", pod(image=f"{self.front.address}/keyless/timestamped:v1"))  # has no stored log entry
            self.apply(flags, 1, result)

    def test_subject_expression(self):
        policy = self.use_case("cel-keyless-bundle")
        for subject, status in (("/acme/shop/", 0), ("/acme/other/", 1), ("", 1)):
            policy["spec"]["variables"] = [{"name": "subject", "expression": repr(subject)}]
            policy["spec"]["attestors"][0]["cosign"]["keyless"]["identities"] = [
                {"issuerRegExp": ".*", "subjectExpression": "variables.subject"}
            ]
            self.write("policy.yaml", policy)
            self.apply("", status)

    def test_unsupported_keys_fail_to_load(self):
        manifests = classic(
            "signed", validate={"manifests": {"attestors": [{"entries": [{"keys": {"kms": "env://KEY"}}]}]}}
        )
        for policy in (classic_images("env://KEY"), cel_images("env://KEY"), manifests):
            self.write("policy.yaml", policy)
            self.apply("", 2, "policy.yaml:", "env keys are not supported")

    def test_invalid_flags(self):
        for flag, value in [
            ("--registry-ca", "pod.yaml"),
            ("--trusted-root", "pod.yaml"),
            ("--tuf-root", "missing"),
            ("--tuf-mirror", "ftp://x"),
            ("--allow-kms", "hashivault://*"),
            ("--allow-http", "https://a/b"),
            ("--registry-hosts", "a:b"),
            ("--registry-providers", "other"),
        ]:
            self.apply(f"{flag} {value}", 2, flag)


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global key, other, registry
    with running_registry() as registry:
        key, other = Key(registry.directory / "key"), Key(registry.directory / "other")
        registry.sign("app", registry.push("app"), key)
        registry.load_recorded("bundle/ecdsa", "bundle/attested", "keyless/bundle", "keyless/timestamped")
        yield
