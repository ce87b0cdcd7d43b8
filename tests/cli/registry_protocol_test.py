"""Registries that depart from the plain protocol: redirects, challenges, missing referrers, pull limits and proxies."""

import json
import os
import urllib.parse
from unittest import mock

import pytest
from registries import (
    INDEX,
    MANIFEST,
    PASSWORD,
    TOKEN,
    Front,
    Key,
    Webhook,
    b64,
    canonical,
    cel_images,
    classic_images,
    docker_config,
    key_attestors,
    openssl,
    problem,
    reply,
    running_registry,
)
from scenario import POD_RULES, Scenario, obj, pod

PAGE = {"Content-Type": "text/html"}, b"<html></html>"


class Protocol(Scenario):
    def setUp(self):
        super().setUp()
        self.front, self.other = self.enterContext(Front(registry, "tls")), self.enterContext(Front(registry, "tls"))
        self.enterContext(
            mock.patch.dict(os.environ, SSL_CERT_FILE=str(registry.certificate), DOCKER_CONFIG=str(self.root))
        )
        self.write("signed.yaml", cel_images(key.public))
        check = "images.containers.all(i, verifyAttestationSignatures(i, attestations.scan, [attestors.k0]) > 0)"
        self.write(
            "attested.yaml",
            cel_images(
                key.public,
                attestations=[{"name": "scan", "intoto": {"type": "scan"}}],
                validations=[{"expression": check}],
            ),
        )

    def result(self, policy, name="app"):
        self.write("pod.yaml", pod(image=f"{self.front.address}/{name}:v1"))
        return self.verdicts(f"apply {policy}.yaml -r pod.yaml --registry")[-1][2]

    def referrers(self, answer):
        self.front.hook = lambda request: answer(request) if "/referrers/" in request.path else None
        return self.result("attested"), self.result("signed", "unsigned")

    def test_a_missing_referrers_api_leaves_the_verdict_to_the_tags(self):
        self.other.hook = lambda _: (429, *PAGE)
        page = self.other.url + "/-/v2/packages/container/package/app"
        self.assertEqual(self.referrers(lambda _: reply({}, 303, Location=page)), ("pass", "fail"))
        self.assertEqual(self.other.requests, [])
        for answer in (
            reply({}, 302, Location=page),
            (200, *PAGE),
            (501, *PAGE),
            (200, {"Content-Type": "application/json"}, b"{no"),
        ):
            self.assertEqual(self.referrers(lambda _, answer=answer: answer), ("pass", "fail"), answer)

    def test_a_broken_referrers_api_denies_what_the_tags_cannot_prove(self):
        self.other.hook = lambda _: (502, *PAGE)
        for answer in (
            lambda request: reply({}, 307, Location=self.other.url + request.path),
            lambda _: reply({}, 303, Location=self.other.url + "/store"),
            lambda _: (200, {"Content-Type": INDEX}, b""),
            lambda _: (500, *PAGE),
            lambda _: (429, *PAGE),
        ):
            self.assertEqual(self.referrers(answer), ("fail", "fail"))
        registry.sign("tagged", registry.push("tagged"), key)
        self.assertEqual(self.result("signed", "tagged"), "pass")

    def test_it_is_an_outage_if_the_tags_fail_too(self):
        self.front.hook = lambda request: (500, *PAGE) if "sha256" in request.path else None
        self.assertEqual((self.result("attested"), self.result("signed", "unsigned")), ("error", "error"))

    def test_an_unsupported_listing_is_no_outage(self):
        self.assertEqual(self.referrers(lambda _: problem(500, "UNSUPPORTED")), ("fail", "fail"))

    def test_endless_referrers_deny(self):
        self.assertEqual(
            self.referrers(lambda _: reply({"manifests": []}, Link='<?more>; rel="next"')), ("fail", "fail")
        )

    def test_an_outdated_fallback_tag_matters_whatever_else_the_api_lists(self):
        digest = registry.push("moved")
        registry.attest("moved", digest, key, {})
        index = reply({"manifests": [{"digest": "sha256:" + "0" * 64}]})
        for listed in ([{"digest": digest, "artifactType": "application/spdx+json"}], []):
            self.front.hook = lambda request, listed=listed: (
                reply({"manifests": listed})
                if "/referrers/" in request.path
                else index
                if request.path.endswith(digest.replace(":", "-"))
                else None
            )
            self.assertEqual(self.result("attested", "moved"), "fail")

    def test_a_timeout_of_a_proxy_is_repeated(self):
        for status in (408, 499):
            failures = [reply({}, status)]
            self.front.hook = lambda request, failures=failures: (
                failures.pop() if failures and request.path.endswith(".sig") else None
            )
            self.assertEqual((self.result("signed"), failures), ("pass", []))

    def test_a_registry_that_hides_repositories_gets_the_login(self):
        self.write("config.json", json.dumps(docker_config(self.front.address)))
        self.front.hook = lambda request: (
            None
            if "Authorization" in request.headers
            else problem(401, "UNAUTHORIZED", WWW_Authenticate='Basic realm="r"')
            if request.path == "/v2/"
            else problem(404, "NAME_UNKNOWN")
        )
        self.assertEqual(self.result("signed"), "pass")

    def test_a_token_service_without_oauth(self):
        config = docker_config(self.front.address)
        config["auths"][self.front.address]["identitytoken"] = "refresh"
        self.write("config.json", json.dumps(config))
        self.front.traits.add("bearer")
        self.front.hook = lambda request: reply({}, 404) if request.command == "POST" else None
        self.assertEqual(self.result("signed"), "pass")

    def test_the_next_registry_gets_an_anonymous_token_and_no_login(self):
        logins = set()
        self.write("config.json", json.dumps(docker_config(self.front.address)))
        self.front.traits.add("basic")
        self.front.hook = lambda request: (
            self.front.log_in(request) or reply({}, 307, Location=self.other.url + request.path)
        )
        self.other.traits |= {"bearer", "anonymous"}
        self.other.hook = lambda request: logins.add(request.headers.get("Authorization"))
        self.assertEqual(self.result("signed"), "pass")
        self.assertEqual(sum(path.startswith("/token") for path in self.other.requests), 1)
        self.other.traits.remove("anonymous")
        self.assertEqual(self.result("signed"), "fail")
        self.assertEqual(logins, {None, "Bearer " + TOKEN})

    def test_the_scope_of_a_challenge_is_requested_first(self):
        def behind_a_prefix(request):
            if request.path.startswith("/token"):
                return reply({"token": urllib.parse.parse_qs(request.path.partition("?")[2])["scope"][0]})
            scope = "repository:mirror/app:pull"
            challenge = f'Bearer realm="{self.front.url}/token"' + (
                "" if request.path == "/v2/" else f',scope="{scope}"'
            )
            return (
                None
                if request.headers.get("Authorization") == "Bearer " + scope
                else problem(401, "UNAUTHORIZED", WWW_Authenticate=challenge)
            )

        self.front.hook = behind_a_prefix
        self.assertEqual(self.result("signed"), "pass")

    def test_a_tag_costs_no_pull(self):
        methods = []
        self.front.hook = lambda request: methods.append(request.command) if "/manifests/" in request.path else None
        with Webhook(registry, [classic_images(key.public)]) as server:
            self.assertEqual({server.admit(pod(image=f"{self.front.address}/app:v1")) for _ in range(3)}, {"allowed"})
        self.assertEqual(methods, ["HEAD", "GET", "HEAD", "HEAD"])  # the GET reads the signature

    def test_an_image_that_a_later_mutation_brings_in_is_verified(self):
        patch = f"[JSONPatch{{op: 'replace', path: '/spec/containers/0/image', value: '{self.front.address}/' + object.spec.containers[0].image}}]"
        mirror = obj(
            "policies.kyverno.io/v1",
            "MutatingPolicy",
            "mirror",
            spec={
                "matchConstraints": POD_RULES,
                "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": patch}}],
            },
        )
        self.write(
            "policy.yaml",
            mirror,
            classic_images(key.public, imageReferences=[f"{self.front.address}/*"], required=False, verifyDigest=False),
        )
        for name, status in (("app", 0), ("unsigned", 1)):
            self.write("pod.yaml", pod(image=f"{name}:v1"))
            self.cli("review policy.yaml -r pod.yaml --registry", status)

    def test_a_registry_without_head(self):
        for answer in (
            reply({}),
            reply({}, Docker_Content_Digest="sha256:../x"),
            reply({}, 403),
            reply({}, 405),
            reply({}, 500),
        ):
            self.front.hook = lambda request, answer=answer: answer if request.command == "HEAD" else None
            self.assertEqual(self.result("signed"), "pass", answer)

    def test_more_than_a_hundred_attestations(self):
        digest = registry.push("daily")
        registry.push("daily", digest.replace(":", "-") + ".att", registry.attest("daily", digest, key, {}) * 101)
        self.assertEqual(self.result("attested", "daily"), "pass")

    def test_a_classic_bundle_rule_needs_no_sct_unless_it_names_a_log(self):
        """As with GitHub's attestations for private repositories, the certificate has no SCT and the bundle no log entry."""

        def certificate(name, signer, *words):
            openssl(
                "req",
                "-x509",
                "-config",
                "/dev/null",
                "-key",
                signer.path,
                "-subj",
                f"/CN={name}",
                "-out",
                self.root / name,
                *words,
            )
            return {"rawBytes": b64(openssl("x509", "-in", self.root / name, "-outform", "DER"))}

        authority = Key(self.root / "root.key")
        root = certificate(
            "root", authority, "-addext=basicConstraints=critical,CA:TRUE", "-addext=keyUsage=critical,keyCertSign"
        )
        leaf = certificate(
            "leaf",
            key,
            "-CA",
            self.root / "root",
            "-CAkey",
            authority.path,
            "-addext=keyUsage=critical,digitalSignature",
            "-addext=extendedKeyUsage=codeSigning",
            "-addext=subjectAltName=URI:https://ci.example/build",
            "-addext=1.3.6.1.4.1.57264.1.8=ASN1:UTF8String:https://issuer.example",
        )
        self.write(
            "root.json",
            json.dumps(
                {
                    "mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1",
                    "certificateAuthorities": [
                        {"certChain": {"certificates": [root]}, "validFor": {"start": "2020-01-01T00:00:00Z"}}
                    ],
                }
            ),
        )
        digest, kind, form = (
            registry.push("private"),
            "application/vnd.in-toto+json",
            "application/vnd.dev.sigstore.bundle.v0.3+json",
        )
        statement = canonical(
            {
                "_type": "https://in-toto.io/Statement/v1",
                "predicateType": "scan",
                "predicate": {},
                "subject": [{"name": "private", "digest": {"sha256": digest[7:]}}],
            }
        )
        signature = key.sign(f"DSSEv1 {len(kind)} {kind} {len(statement)} ".encode() + statement)
        bundle = canonical(
            {
                "mediaType": form,
                "verificationMaterial": {"certificate": leaf},
                "dsseEnvelope": {
                    "payloadType": kind,
                    "payload": b64(statement),
                    "signatures": [{"sig": b64(signature)}],
                },
            }
        )
        referrer = registry.put_manifest(
            "private",
            "bundle",
            canonical(
                {
                    "schemaVersion": 2,
                    "mediaType": MANIFEST,
                    "artifactType": form,
                    "config": registry.put_blob("private", b"{}"),
                    "layers": [registry.put_blob("private", bundle, form)],
                }
            ),
        )
        self.front.hook = lambda request: (
            reply({"manifests": [{"digest": referrer}]}) if "/referrers/" in request.path else None
        )
        keyless = {
            "subject": "https://ci.example/build",
            "issuer": "https://issuer.example",
            "rekor": {"url": self.front.url, "ignoreTlog": True},
        }
        self.write("pod.yaml", pod(image=f"{self.front.address}/private:v1"))
        for more, status, text in (({}, 0, "pass"), ({"ctlog": {"pubkey": key.public}}, 1, "embedded SCT")):
            self.write(
                "policy.yaml",
                classic_images(type="SigstoreBundle", attestors=[{"entries": [{"keyless": keyless | more}]}]),
            )
            self.cli("apply policy.yaml -r pod.yaml --registry --trusted-root root.json", status, text)

    def test_plain_http_uses_its_own_proxy(self):
        def relay(request):
            if request.command == "CONNECT":
                return reply({}, 502)
            request.path = request.path.removeprefix("http://registry.test")
            return None

        proxy = self.enterContext(Front(registry))
        proxy.hook = relay
        os.environ.update(HTTPS_PROXY=proxy.url, HTTP_PROXY=proxy.url, NO_PROXY="", no_proxy="")
        self.write(
            "policy.yaml", classic_images(imageReferences=["registry.test/*"], attestors=key_attestors(key.public))
        )
        self.write("pod.yaml", pod(image="registry.test/app:v1"))
        self.cli(
            "apply policy.yaml -r pod.yaml --registry --registry-hosts registry.test --allow-insecure-registry",
            0,
            absent=PASSWORD,
        )
        self.assertIn("http://registry.test/v2/app/manifests/v1", proxy.requests)
        for is_allowed in (False, True):
            credentials = {"allowInsecureRegistry": is_allowed}
            self.write(
                "policy.yaml",
                classic_images(key.public, imageReferences=["registry.test/*"], imageRegistryCredentials=credentials),
            )
            self.cli("apply policy.yaml -r pod.yaml --registry --registry-hosts registry.test", 0 if is_allowed else 1)


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global key, registry
    with running_registry() as registry:
        key = Key(registry.directory / "signer.key")
        registry.attest("app", registry.sign("app", registry.push("app"), key), key, {})
        registry.push("unsigned")
        yield
