"""The guarantees of docs/images.md in `serve`, with a real registry that moves tags, stalls and breaks."""

import concurrent.futures
import json
import os
import threading

import pytest
from registries import (
    PASSWORD,
    Front,
    Key,
    Webhook,
    cel_images,
    classic_images,
    forged_annotations,
    key_attestors,
    openssl,
    problem,
    pull_secret,
    recorded,
    reply,
    running_registry,
)
from scenario import ROUNDS, Scenario, classic, deployment, obj, pod, validating
from serving import free_port
from waiting import wait_for

FAULTS = [
    problem(500, "UNKNOWN"),
    problem(429, "TOOMANYREQUESTS"),
    problem(404, "BLOB_UNKNOWN"),
    problem(403, "DENIED"),
    reply({}),
    reply([]),
    (200, {}, b"<html>"),
    (200, {"Content-Length": "99", "Connection": "close"}, b"{"),
    reply({}, 307, Location="?again"),
]

OUTAGE = problem(503, "UNAVAILABLE", Retry_After="60")  # too late for a retry
JOBSETS = {"autogen": {"podControllers": {"controllers": ["jobsets.v1alpha2.jobset.x-k8s.io"]}}}


def job_set(*images):
    return obj(
        "jobset.x-k8s.io/v1alpha2",
        "JobSet",
        "jobs",
        spec={"replicatedJobs": [{"template": {"spec": pod(image=image)["spec"]}} for image in images]},
    )


class Family:
    def setUp(self):
        super().setUp()
        self.front = self.enterContext(Front(registry, "tls"))
        self.image = f"{self.front.address}/app"
        self.digest = registry.sign("app", registry.push("app"), key)

    def serve(self, *flags, **fields):
        return self.enterContext(Webhook(registry, [self.policy(key.public, **fields)], *flags))

    def test_only_signed_digests_are_admitted(self):
        """Whenever the tag moves, and whichever responses break."""
        server, signed = self.serve(), {self.digest}

        def move():
            digest = registry.push("app")
            signers = self.random.choice([[], [other], [key], [other, key]])
            if key in signers:
                signed.add(digest)
            return registry.sign("app", digest, *signers) if signers else digest

        def disturb(_):
            if self.random.random() < 0.3:
                move()
            return self.random.choice(FAULTS) if self.random.random() < 0.25 else None

        for _ in range(8 * ROUNDS):
            digest = move()
            for hook in (disturb, lambda _: None):
                self.front.hook = hook
                sent = pod(image=self.image + (":v1" if hook is disturb else "@" + digest))
                allowed = server.admit(sent) == "allowed"
                is_signed = sent["spec"]["containers"][0]["image"].partition("@")[2] in signed
                self.assertTrue(allowed <= is_signed if hook is disturb else allowed == is_signed, sent)

    def test_a_verified_digest_costs_no_request(self):
        server, sent = self.serve(), pod(image=self.image + ":v1")
        self.assertEqual(server.admit(sent), "allowed")
        self.assertEqual(sent, pod(image=f"{self.image}:v1@{self.digest}"))
        self.assertLessEqual(len([path for path in self.front.requests if path != "/v2/"]), 4)
        self.front.requests.clear()
        self.assertEqual((server.admit(sent), self.front.requests), ("allowed", []))
        self.assertEqual(
            (server.admit(pod(image=self.image + ":v1")), self.front.requests), ("allowed", ["/v2/app/manifests/v1"])
        )

    def test_any_of_several_keys_costs_no_request(self):
        server, sent = (
            self.enterContext(Webhook(registry, [self.policy(other.public, key.public)])),
            pod(image=f"{self.image}@{self.digest}"),
        )
        self.assertEqual(server.admit(sent), "allowed")
        self.front.requests.clear()
        self.assertEqual((server.admit(sent), self.front.requests), ("allowed", []))

    def test_refusals_and_expired_results_are_not_reused(self):
        sent = pod(image=f"{self.image}@{self.digest}")
        for flags, signers in (([], [other, key]), (["--image-cache-ttl=0s"], [key, other])):
            server = self.serve(*flags)
            for signer in signers:
                registry.sign("app", self.digest, signer)
                self.assertEqual(server.admit(sent) == "allowed", signer is key)

    def test_validation_ignores_the_annotation(self):
        image = f"{self.image}@{registry.push('app')}"
        sent = pod(image=image)
        sent["metadata"]["annotations"] = forged_annotations(image)
        for flags in ([], ["--registry=false"]):
            self.assertRegex(self.serve(*flags).ask(sent), "^denied")

    def test_pinning_keeps_an_image_within_every_policy(self):
        registry.push("unsigned")
        pinners = [
            classic_images(required=False),
            cel_images(key.public, validations=[{"expression": "true"}], validationConfigurations={"required": False}),
        ]
        for first in [[], *([pinner | {"metadata": {"name": "a-pins"}}] for pinner in pinners)]:
            with Webhook(registry, [*first, self.policy(key.public, **self.matching("127.0.0.1:*:v1"))]) as server:
                self.assertEqual(server.admit(pod(image=self.image + ":v1")), "allowed")
                self.assertRegex(server.admit(pod(image=f"{self.front.address}/unsigned:v1")), "^denied")
                self.assertEqual(server.admit(pod(image=f"{self.image}:v2@{registry.push('app', 'v2')}")), "allowed")

    def test_an_ignored_outage_covers_only_its_own_images(self):
        digests = {name: registry.push(name) for name in ("app", "unsigned", "private", "down", "down2")}
        registry.attest("app", registry.sign("app", digests["app"], key), key, {"problems": 0})
        self.front.hook = lambda request: (
            OUTAGE if "/down" in request.path else problem(403, "DENIED") if "/private/" in request.path else None
        )
        for fields in ({}, self.clean_scan(), *self.variants):
            policy = self.policy(key.public, **fields)
            policy["spec"]["failurePolicy"] = "Ignore"
            with Webhook(registry, [policy], failure_policy="ignore") as server:
                for bad in [[], ["unsigned"], ["private"]] * 2 * ROUNDS:
                    names = ["down", *bad, *self.random.sample(["app", "down2"], self.random.randrange(3))]
                    self.random.shuffle(names)
                    sent = pod(
                        containers=[
                            {
                                "name": name,
                                "image": f"{self.front.address}/{name}"
                                + self.random.choice([":v1", "@" + digests[name]]),
                            }
                            for name in names
                        ]
                    )
                    answer = server.admit(sent)
                    self.assertEqual(answer.startswith("denied"), bool(bad), (answer, sent, fields))

    def test_every_image_of_a_pod_is_verified(self):
        registry.push("unsigned")
        server = self.serve(**self.all_images)
        for name, expected in (("app", "^allowed"), ("unsigned", "^denied")):
            image = f"{self.front.address}/{name}:v1"
            for place in (
                {"initContainers": [{"name": "other", "image": image}]},
                {"ephemeralContainers": [{"name": "other", "image": image}]},
                {"volumes": [{"name": "scratch", "emptyDir": {}}, {"name": "data", "image": {"reference": image}}]},
            ):
                sent = pod(image=self.image + ":v1", **place)
                self.assertRegex(server.admit(sent), expected, place)
                if name == "app":
                    self.assertEqual(json.dumps(sent).count(self.digest), 2, sent)

    def test_an_invalid_image_does_not_hide_the_others(self):
        policy = self.policy(key.public)
        policy["spec"]["failurePolicy"] = "Ignore"
        sent = pod(
            containers=[
                {"name": "a", "image": "NOT//valid"},
                {"name": "b", "image": f"{self.image}@{registry.push('app')}"},
            ]
        )
        with Webhook(registry, [policy], failure_policy="ignore") as server:
            self.assertRegex(server.admit(sent), "^denied")

    def test_images_are_fetched_in_parallel(self):
        names = [f"part{i}" for i in range(5)]
        for name in names:
            registry.sign(name, registry.push(name), key)
        together = threading.Barrier(len(names), timeout=8)

        def meet(request):
            if request.path.endswith((".sig", "/v1")):
                together.wait()

        self.front.hook = meet
        sent = pod(containers=[{"name": name, "image": f"{self.front.address}/{name}:v1"} for name in names])
        self.write("pod.yaml", sent)
        self.write("policy.yaml", self.policy(key.public))
        self.assertEqual(self.serve().admit(sent), "allowed")
        self.cli(f"apply policy.yaml -r pod.yaml --registry --registry-ca {registry.certificate}", 0)

    def test_a_stalled_registry_delays_only_its_images(self):
        server, stalled = self.serve(), self.enterContext(Front(registry, "tls"))
        stalled.hook = stalled.stall
        self.assertRegex(
            server.admit(pod(image=f"{stalled.address}/app:v1"), seconds=1), "^no verdict.*did not respond in time"
        )
        with concurrent.futures.ThreadPoolExecutor(24) as pool:
            waiting = [pool.submit(server.admit, pod(image=f"{stalled.address}/app:t{i}")) for i in range(24)]
            self.assertTrue(wait_for(lambda: len(stalled.requests) > 16, 60))
            self.assertEqual(server.admit(pod(image=self.image + ":v1")), "allowed")
            self.assertFalse(any(answer.done() for answer in waiting))
            stalled.released.set()
        self.assertTrue(all("MANIFEST_UNKNOWN" in answer.result() for answer in waiting))

    def test_broken_responses_are_named(self):
        server = self.serve()
        for part, response, text in [
            ("/v1", (200, {}, b" " * (5 << 20)), "too large"),
            (".sig", (200, {}, b"<html>"), "not a JSON object"),
            ("/blobs/", reply({}), "the content has the digest"),
            ("/blobs/", reply({}, 307, Location="?x"), "too many redirects"),
            ("/blobs/", reply({}, 307, Location=f"http://{registry.address}/"), "HTTPS to HTTP"),
            (".sig", reply({}, 502), "502"),
        ]:
            self.front.hook = lambda request, part=part, response=response: response if part in request.path else None
            self.assertRegex(server.admit(pod(image=self.image + ":v1")), "^no verdict.*" + text)

    def test_credentials_are_not_shared(self):
        self.front.traits.add("bearer")
        secret = pull_secret("pull", "default", self.front.address)
        server = self.enterContext(Webhook(registry, [self.policy(key.public), secret]))
        for image in (self.image + ":v1", f"{self.image}@{self.digest}"):
            self.assertEqual(server.admit(pod(image=image, imagePullSecrets=[{"name": "pull"}])), "allowed")
            self.assertRegex(server.admit(pod(image=image)), "^denied.*UNAUTHORIZED.*tried anonymous access")
        self.assertNotIn(PASSWORD, server.log())

    def test_flags_keep_it_from_registries(self):
        for flag in ("--registry=false", f"--registry-hosts={registry.address}"):
            self.assertRegex(self.serve(flag).admit(pod(image=f"{self.image}@{self.digest}")), "^denied.*registry")
        self.assertEqual(self.front.connections, 0)

    def test_attestations(self):
        server, sent = self.serve(**self.clean_scan()), pod(image=f"{self.image}@{self.digest}")
        layers = registry.attest("app", self.digest, key, {"problems": 0}, {"problems": 3})
        for fault in [*FAULTS, None]:
            self.front.hook = lambda request, fault=fault: fault if layers[1]["digest"] in request.path else None
            self.assertNotEqual(server.admit(sent), "allowed", "an unreadable attestation was ignored")
        registry.attest("app", self.digest, key, {"problems": 0})
        self.assertEqual(server.admit(sent), "allowed", "a replaced attestation stayed in the cache")


class Classic(Family, Scenario):
    policy = staticmethod(classic_images)
    variants = [{"required": False}]
    all_images = {}

    def matching(self, pattern):
        return {"imageReferences": [pattern]}

    def clean_scan(self):
        conditions = [
            {"key": "{{ problems }}", "operator": "Equals", "value": 0},
            {"key": "{{ image.path }}", "operator": "Equals", "value": "app"},
        ]
        deny = {"conditions": {"any": [{"key": "{{ scan.problems }}", "operator": "NotEquals", "value": 0}]}}
        return {
            "attestations": [
                {
                    "name": "scan",
                    "type": "scan",
                    "attestors": key_attestors(key.public),
                    "conditions": [{"all": conditions}],
                }
            ],
            "validate": {"deny": deny},
        }

    def test_a_stored_annotation_proves_nothing(self):
        server, label = self.serve(), {"labels": {"a": "b"}}
        for digest in (registry.push("app"), self.digest):
            image = f"{self.image}@{digest}"
            for stored, change, is_bookkeeping in [
                ({}, label, False),
                ({}, {"annotations": forged_annotations(image) | {"a": "b"}}, False),
                ({}, {"finalizers": []}, True),
                ({"deletionTimestamp": "2020-01-01T00:00:00Z"}, label, True),
            ]:
                old = pod(image=image)
                old["metadata"] |= {"annotations": forged_annotations(image), "finalizers": ["a.example/b"]} | stored
                for part in ("mutate", "validate"):
                    answer = server.ask(old | {"metadata": old["metadata"] | change}, part, old=old)
                    self.assertRegex(
                        answer, "^allowed" if is_bookkeeping or digest == self.digest else "^denied", change
                    )

    def test_a_controller_scales_down_after_its_key_is_removed(self):
        server, image = self.enterContext(Webhook(registry, [self.policy(other.public)])), f"{self.image}@{self.digest}"

        def scaled(replicas, **spec):
            out = deployment(image=image, replicas=replicas, **spec) | {
                "kind": "ReplicaSet",
                "status": {"replicas": replicas},
            }
            out["metadata"]["annotations"] = forged_annotations(image, "autogen-main") | {
                "deployment.kubernetes.io/desired-replicas": str(replicas)
            }
            return out

        for new, expected in (
            (scaled(1), "^allowed"),
            (scaled(3), "^denied"),
            (scaled(1, minReadySeconds=1), "^denied"),
        ):
            for part in ("mutate", "validate"):
                self.assertRegex(server.ask(new, part, old=scaled(2)), expected)

    def test_a_skipped_tag_does_not_cover_other_digests(self):
        registry.push("app", "debug")
        server = self.serve(skipImageReferences=["*:debug"])
        self.assertEqual(server.admit(pod(image=self.image + ":debug")), "allowed")
        self.assertRegex(server.admit(pod(image=f"{self.image}:debug@{registry.push('app')}")), "^denied")


class Cel(Family, Scenario):
    policy = staticmethod(cel_images)
    variants = [
        {"validations": [{"expression": expression}]}
        for expression in (
            "object.spec.containers.map(c, verifyImageSignatures(c.image, [attestors.k0])).all(n, n > 0)",
            "images.containers.map(i, image.GetMetadata(i).image).all(i, verifyImageSignatures(i, [attestors.k0]) > 0)",
            "images.containers.map(i, verifyImageSignatures(i, [attestors.k0])).size() > 0",
        )
    ]  # which leaves it to `required`
    all_images = {
        "validations": [
            {"expression": "images.all(list, images[list].all(i, verifyImageSignatures(i, [attestors.k0]) > 0))"}
        ]
    }

    def matching(self, pattern):
        return {"matchImageReferences": [{"glob": pattern}]}

    def clean_scan(self):
        check = "images.containers.all(i, verifyAttestationSignatures(i, 'scan', [attestors.k0]) > 0 && extractPayload(i, 'scan').predicate.problems == 0)"
        return {"attestations": [{"name": "scan", "intoto": {"type": "scan"}}], "validations": [{"expression": check}]}

    def test_a_pattern_covers_the_defaults_that_pinning_adds(self):
        for reference in ({"glob": "shop"}, {"expression": "ref == 'shop'"}):
            server = self.serve(
                matchImageReferences=[reference], validations=[{"expression": "images.containers == []"}]
            )
            for name, expected in (
                ("docker.io/shop:latest", "^denied"),
                ("docker.io/shop:v1", "^allowed"),
                ("other.test/shop:latest", "^allowed"),
            ):
                self.assertRegex(server.ask(pod(image=f"{name}@{self.digest}")), expected)

    def test_an_expression_covers_a_pinned_tag(self):
        unsigned = registry.push("unsigned")
        pinner = classic_images(required=False) | {"metadata": {"name": "a-pins"}}
        for first in ([], [pinner]):
            with Webhook(
                registry,
                [*first, self.policy(key.public, matchImageReferences=[{"expression": "ref.endsWith(':v1')"}])],
            ) as server:
                self.assertEqual(server.admit(pod(image=self.image + ":v1")), "allowed")
                self.assertRegex(server.admit(pod(image=f"{self.front.address}/unsigned:v1")), "^denied")
        exempting = self.serve(matchImageReferences=[{"expression": f"!ref.endsWith('@{unsigned}')"}])
        self.assertEqual(exempting.admit(pod(image=f"{self.front.address}/unsigned@{unsigned}")), "allowed")

    def test_a_tenant_cannot_satisfy_required_for_the_cluster(self):
        image = f"{self.image}@{registry.sign('app', registry.push('app'), other)}"
        second = self.policy(
            other.public,
            validations=[{"expression": "images.initContainers.all(i, verifyImageSignatures(i, [attestors.k0]) > 0)"}],
            validationConfigurations={"required": False},
        )
        for kind, metadata, expected in (
            ("ImageValidatingPolicy", {}, "^allowed"),
            ("NamespacedImageValidatingPolicy", {"namespace": "default"}, "^denied.*not verified"),
        ):
            with Webhook(
                registry, [self.policy(key.public), second | {"kind": kind, "metadata": {"name": "second"} | metadata}]
            ) as server:
                self.assertRegex(
                    server.admit(
                        pod(image=self.image + "@" + self.digest, initContainers=[{"name": "init", "image": image}])
                    ),
                    expected,
                )

    def test_an_ignored_outage_covers_only_its_own_pod_template(self):
        images = {
            name: f"{self.front.address}/{name}@{registry.push(name)}" for name in ("down", "unsigned", "private")
        } | {"app": f"{self.image}@{self.digest}"}
        self.front.hook = lambda request: (
            OUTAGE if "/down" in request.path else problem(403, "DENIED") if "/private/" in request.path else None
        )
        for fields in ({}, *self.variants):
            with Webhook(
                registry,
                [self.policy(key.public, failurePolicy="Ignore", **JOBSETS, **fields)],
                failure_policy="ignore",
            ) as server:
                for name in ("app", "down", "unsigned", "private"):
                    for order in (1, -1):
                        answer = server.admit(job_set(*[images["down"], images[name]][::order]))
                        self.assertEqual(
                            answer.startswith("denied"), name in ("unsigned", "private"), (answer, name, order, fields)
                        )

    def test_a_rule_can_refuse_the_cache(self):
        server = self.enterContext(Webhook(registry, [classic_images(key.public, useCache=False)]))
        for signer in (key, other):
            registry.sign("app", self.digest, signer)
            self.assertEqual(server.admit(pod(image=f"{self.image}@{self.digest}")) == "allowed", signer is key)

    def test_a_changed_trusted_root_takes_effect_at_once(self):
        registry.load_recorded("keyless/bundle")
        case = next(case for case in recorded("cases") if case["name"] == "cel-keyless-bundle")
        case = json.loads(json.dumps(case).replace("REGISTRY", self.front.address))
        root = json.loads(case["policy"][0]["spec"]["attestors"][0]["cosign"].pop("trustedRoot")["value"])
        self.write("root.json", json.dumps(root))
        server = self.enterContext(Webhook(registry, case["policy"], f"--trusted-root={self.root}/root.json"))
        for change, expected in (({}, "^allowed"), ({"certificateAuthorities": []}, "^denied"), ({}, "^allowed")):
            self.write("root.json", json.dumps(root | change))
            self.assertRegex(server.admit(case["resource"][0]), expected)


class Metadata(Scenario):
    def test_an_ignored_outage_hides_no_other_violation(self):
        front = self.enterContext(Front(registry, "tls"))
        front.hook = lambda request: OUTAGE if "/down" in request.path else None
        for name in ("good", "bad"):
            registry.push(name)
        policy = validating(
            "metadata",
            "object.spec.containers.map(c, image.GetMetadata(c.image)).all(m, m.repository != 'bad')",
            "object.spec.containers.exists(c, c.name == 'down' || c.name == 'app')",
            "!object.spec.?hostPID.orValue(false)",
        )
        policy["spec"] |= {"failurePolicy": "Ignore", "validationActions": ["Deny"]} | JOBSETS
        server = self.enterContext(Webhook(registry, [policy], failure_policy="ignore"))
        for others in ([], ["good"], ["down2", "good"], ["bad"], ["down2", "good", "bad"], ["missing"]):
            for order in (1, -1):
                containers = [
                    {"name": name, "image": f"{front.address}/{name}:v1"} for name in ["down", *others][::order]
                ]
                for sent in (pod(containers=containers), job_set(*(item["image"] for item in containers))):
                    answer = server.admit(sent)
                    self.assertEqual(
                        answer.startswith("denied"), "bad" in others or "missing" in others, (answer, sent)
                    )
        self.assertRegex(server.admit(pod(image=f"{front.address}/down:v1", hostPID=True)), "^denied.*index 2")


class Calls(Scenario):
    def setUp(self):
        super().setUp()
        self.service, self.elsewhere = (self.enterContext(Front(registry, "tls")) for _ in range(2))
        self.seen = []
        self.service.hook = self.elsewhere.hook = self.answer

    def answer(self, request):
        self.seen.append((request.path, request.headers.get("Authorization"), request.body))
        return (
            reply({}, 307, Location=self.elsewhere.url + "/there")
            if request.path == "/moved"
            else reply({"body": "text", "ok": True})
        )

    def ask(self, policy, *flags):
        with Webhook(registry, [policy], *flags) as server:
            return server.ask(pod())

    def test_hosts_must_be_allowed(self):
        policy = validating("calls", f"http.Get('{self.service.url}/moved', {{'Authorization': 'own'}}).ok == true")
        self.assertIn("--allow-http does not allow", self.ask(policy))
        self.assertIn("blocked address", self.ask(policy, "--allow-http=*"))
        self.assertEqual(self.service.connections, 0)
        self.assertIn(
            f"does not allow the host {self.elsewhere.address}",
            self.ask(policy, f"--allow-http={self.service.address}"),
        )
        self.assertEqual(self.elsewhere.connections, 0)
        self.assertEqual(self.ask(policy, "--allow-http=127.0.0.1"), "allowed")
        self.assertEqual(self.seen[1:], [("/moved", "own", b""), ("/there", None, b"")])

    def test_an_ignored_outage_hides_no_later_validation(self):
        policy = validating(
            "calls", f"http.Get('http://127.0.0.1:{free_port()}').ok == true", "object.metadata.name == 'web'"
        )
        policy["spec"] |= {"failurePolicy": "Ignore", "validationActions": ["Deny"]}
        with Webhook(registry, [policy], "--allow-http=127.0.0.1", failure_policy="ignore") as server:
            self.assertNotRegex(server.ask(pod("web")), "^denied")
            self.assertRegex(server.ask(pod("other")), "^denied.*index 1")

    def test_own_limits_choose_no_default(self):
        context = [
            {"name": "answer", "apiCall": {"service": {"url": self.service.url}, "default": {"ok": "by default"}}}
        ]
        policy = classic("calls", context=context, validate={"message": "got {{ answer.ok }}", "deny": {}})
        server = self.enterContext(Webhook(registry, [policy], "--allow-http=127.0.0.1"))
        self.service.hook = lambda _: OUTAGE
        self.assertIn("got by default", server.ask(pod()))
        self.service.hook = lambda _: reply("x" * 10_000_000)
        self.assertRegex(server.ask(pod()), "^no verdict.*too large")
        self.service.hook = self.service.stall
        self.service.requests.clear()
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            for _ in range(16):
                pool.submit(server.ask, pod())
            self.assertTrue(wait_for(lambda: len(self.service.requests) == 16))
            self.assertRegex(server.ask(pod(), seconds=2), "^no verdict.*wait behind others")
            self.service.released.set()

    def test_too_many_calls_choose_no_default(self):
        call = {"service": {"url": self.service.url + "/{{ element }}"}, "default": {"ok": True}}
        refused = {"all": [{"key": "{{ answer.ok }}", "operator": "Equals", "value": False}]}
        loop = {"list": "request.object.spec.containers[0].args", "context": [{"name": "answer", "apiCall": call}]}
        policy = classic("calls", validate={"foreach": [loop | {"deny": {"conditions": refused}}]})
        server = self.enterContext(Webhook(registry, [policy], "--allow-http=127.0.0.1"))
        for calls, answer in ((500, "^allowed"), (501, "^(denied|no verdict).*too many")):
            container = {"name": "app", "image": "app", "args": [str(number) for number in range(calls)]}
            self.assertRegex(server.ask(pod(containers=[container])), answer)

    def test_a_post_is_sent_once_with_final_data(self):
        context = [
            {
                "name": "first",
                "apiCall": {
                    "service": {"url": self.service.url + "/a", "caBundle": registry.certificate.read_text()},
                    "default": {"body": "none"},
                },
            },
            {
                "name": "second",
                "apiCall": {
                    "service": {"url": self.service.url + "/b"},
                    "method": "POST",
                    "data": [{"key": "k", "value": "{{ first.body }}"}],
                },
            },
        ]
        policy = classic("calls", context=context, validate={"message": "got {{ second.ok }}", "deny": {}})
        self.assertIn("got true", self.ask(policy, "--allow-http=127.0.0.1"))
        self.assertEqual(self.seen, [("/a", None, b""), ("/b", None, b'{"k":"text"}')])
        timed = validating(
            "calls", f"http.Post('{self.service.url}/c', {{'at': string(time.now())}}).statusCode == 200"
        )
        self.assertEqual((self.ask(timed, "--allow-http=127.0.0.1"), len(self.seen)), ("allowed", 3))

    def test_a_connection_is_not_reused_with_other_cas(self):
        stranger = openssl("req", "-x509", "-key", other.path, "-subj", "/CN=stranger").decode()
        calls = [
            f"{client}.Get('{self.service.url}/a').ok == true" for client in ("http", f"http.Client({stranger!r})")
        ]
        self.assertIn("certificate", self.ask(validating("calls", *calls), "--allow-http=127.0.0.1"))
        self.assertEqual(len(self.seen), 1)

    def test_headers_stay_headers(self):
        for header in (r"'A': 'b\r\nC: d'", "'Host': 'other'", "'A: b': 'c'"):
            self.assertIn(
                "reserved or has an invalid value",
                self.ask(
                    validating("calls", f"http.Get('{self.service.url}', {{{header}}}).ok == true"),
                    "--allow-http=127.0.0.1",
                ),
            )
        self.assertEqual(self.seen, [])

    def test_namespaced_policies_need_their_own_flag(self):
        policy = validating("calls", f"http.Get('{self.service.url}').ok == true") | {
            "kind": "NamespacedValidatingPolicy"
        }
        policy["metadata"]["namespace"] = "default"
        self.assertIn("not allowed in namespaced policies", self.ask(policy, "--allow-http=127.0.0.1"))
        self.assertEqual(self.ask(policy, "--allow-http=127.0.0.1", "--allow-http-in-namespaced-policies"), "allowed")


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global key, other, registry
    # A sanitized server would spend a request's time on reading the system's CAs.
    os.environ.update(SSL_CERT_FILE=os.devnull, SSL_CERT_DIR=os.devnull)
    with running_registry() as registry:
        key, other = Key(registry.directory / "key"), Key(registry.directory / "other")
        yield
