"""No spelling of an image, wildcard or failed lookup gets a request past what a policy plainly means."""

from admission_samples import Admission, in_shop
from policy_samples import deny, with_spec
from registries import cel_images, classic_images
from scenario import ROOT, classic, obj, pod

import yaml

DIGEST = "@sha256:" + "a" * 64
SIGNED = yaml.safe_load((ROOT / "examples/guide/signed-images/policy.yaml").read_text())
KEY = SIGNED["spec"]["attestors"][0]["cosign"]["key"]["data"]
HOSTS = "request.object.spec.rules[].host"
DROPS = "request.object.spec.containers[].securityContext.capabilities.drop[]"


def braced(expression):
    return "{{ " + expression + " }}"


def variable(name, **definition):
    return {"name": name, "variable": definition}


def ingress(host, **spec):
    return in_shop(obj("networking.k8s.io/v1", "Ingress", "web", spec={"rules": [{"host": host}]} | spec))


def dropping(name):
    return in_shop(
        pod(containers=[{"name": "app", "image": "app:1", "securityContext": {"capabilities": {"drop": [name]}}}])
    )


class Images(Admission):
    def is_verified(self, policy, image):
        """Without a registry, a policy denies each image that it verifies."""
        return not self.admits([policy], in_shop(pod(image=image)))

    def test_another_spelling_of_an_image_is_verified(self):
        for pattern, image, is_covered in (
            ("registry.example.com/shop:*", "registry.example.com/shop" + DIGEST, True),
            ("registry.example.com/shop:*", "registry.example.com/shop:1" + DIGEST, True),
            ("docker.io/acme/shop:*", "acme/shop" + DIGEST, True),
            ("docker.io/acme/*", "acme/shop:1", True),
            ("docker.io/acme/shop:latest", "acme/shop", True),
            ("registry.example.com/shop:*", "registry.example.com/shop-tools" + DIGEST, False),
            ("registry.example.com/shop:v*", "registry.example.com/shop" + DIGEST, False),
            ("registry.example.com/*", "registry.example.com:5000/shop:1", False),
            ("docker.io/acme/*", "ghcr.io/acme/shop:1", False),
        ):
            rule = classic_images(KEY, imageReferences=[pattern])
            for policy in rule, self.converted(rule), cel_images(KEY, matchImageReferences=[{"glob": pattern}]):
                with self.subTest(pattern=pattern, image=image, policy=policy):
                    self.assertEqual(self.is_verified(policy, image), is_covered)

    def test_a_short_glob_covers_a_bare_digest(self):
        policy = cel_images(KEY, matchImageReferences=[{"glob": "acme/shop:*"}])
        self.assertTrue(self.is_verified(policy, "acme/shop" + DIGEST))
        self.assertIn("image-spellings", self.differences(policy))

    def test_patterns_that_skip_are_not_widened(self):
        for pattern in "docker.io/*", "docker.io/*:*":
            policy = classic_images(
                KEY, imageReferences=[pattern], skipImageReferences=["docker.io/busybox:*"], verifyDigest=False
            )
            self.assertTrue(self.is_verified(policy, "busybox" + DIGEST))
            self.assertFalse(self.is_verified(policy, "busybox:1"))


class Wildcards(Admission):
    def test_a_wildcard_from_the_request_is_plain_text(self):
        allowed = ["shop.example.com", "*.apps.example.com"]
        for operator in "AnyNotIn", "AllNotIn":
            for body in (
                {"validate": deny(braced(HOSTS), operator, allowed)},
                {"validate": deny(braced("request.object.spec.rules[?host != '*'].host"), operator, allowed)},
                {
                    "validate": {
                        "foreach": [
                            {"list": "request.object.spec.rules"} | deny(braced("element.host"), operator, allowed)
                        ]
                    }
                },
                {
                    "context": [variable("found", jmesPath=HOSTS), variable("hosts", value=braced("found"))],
                    "validate": deny(braced("hosts"), operator, allowed),
                },
            ):
                policy = classic("p", "Ingress", **body)
                with self.subTest(body):
                    self.assertIn("is no wildcard here", self.denial([policy], ingress("*.example.com")))
                    self.assertNotIn("wildcard", self.denial([policy], ingress("bank.example.com")))
                    self.assertIn("wildcards-in-requests", self.differences(policy))
                    for form in self.forms_of(policy):
                        for host, is_allowed in {
                            "*.example.com": False,
                            "*.apps.example.com": True,
                            "a.apps.example.com": True,
                        }.items():
                            self.assertEqual(self.admits([form], ingress(host)), is_allowed, (host, form))

    def test_a_list_from_the_request_holds_no_patterns(self):
        for body in (
            {"validate": deny("ALL", "AnyNotIn", braced(DROPS))},
            {"validate": deny(["ALL"], "AnyNotIn", braced(DROPS))},
            {
                "context": [variable("wanted", value="ALL"), variable("drops", jmesPath=DROPS)],
                "validate": deny(braced("wanted"), "AnyNotIn", braced("drops")),
            },
        ):
            for form in self.forms_of(classic("p", **body)):
                with self.subTest(form):
                    self.assertEqual(
                        [self.admits([form], dropping(name)) for name in ("ALL", "*", "A?L")], [True, False, False]
                    )

    def test_a_single_text_from_the_request_is_no_pattern(self):
        policy = classic("p", validate=deny("ALL", "AnyNotIn", braced(DROPS + " | [0]")))
        for form in policy, self.converted(policy):
            self.assertEqual([self.admits([form], dropping(name)) for name in ("ALL", "*")], [True, False])

    def test_other_wildcards_still_work(self):
        domains = in_shop(obj("v1", "ConfigMap", "domains", data={"shop": '["*.example.com"]'}))
        lookup = {"name": "domains", "configMap": {"name": "domains", "namespace": "shop"}}
        item = ingress("a.example.com", tls=[{"hosts": ["*.example.com"]}])
        for context, key, value in (
            ([], braced(HOSTS), braced("request.object.spec.tls[].hosts[]")),
            ([lookup], braced(HOSTS), braced('domains.data."{{ request.namespace }}"')),
            ([lookup], ["a.example.com"], braced('domains.data."{{ request.namespace }}"')),
            ([], ["web-1"], ["{{ request.name }}-*"]),
            ([variable("prefix", jmesPath="join('-', [request.name, '*'])")], [braced("prefix")], ["web-1"]),
        ):
            with self.subTest(key=key, value=value):
                policy = classic("p", "Ingress", context=context, validate=deny(key, "AnyNotIn", value))
                self.assertTrue(self.admits([policy, domains] if lookup in context else [policy], item))

    def test_other_conditions_are_unchanged(self):
        self.assertFalse(self.admits([classic("p", validate=deny("NET_RAW", "AnyIn", braced(DROPS)))], dropping("*")))


class Loops(Admission):
    LOOKUP = {"name": "trusted", "configMap": {"name": "trusted", "namespace": "shop"}}
    OTHER = in_shop(obj("v1", "ConfigMap", "other"))

    def loop(self, key, denies=True, items="request.object.spec.containers"):
        return {"list": items, "preconditions": deny(key, "NotEquals", "a")["deny"]["conditions"]} | deny(
            denies, "Equals", True
        )

    def policy(self, *loops, context=()):
        return classic("p", context=[self.LOOKUP, *context], validate={"foreach": list(loops)})

    def outcomes(self, policy):
        return [row["result"] for row in self.results([policy, self.OTHER], in_shop(pod()))["results"]]

    def test_a_failed_lookup_in_a_loop_is_an_error(self):
        passing, failing = self.loop("b", denies=False), self.loop(braced("trusted.data.a"))
        for policy in (
            self.policy(failing),
            self.policy(passing, failing),
            self.policy(self.loop(braced("trusted.data.a || 'a'"))),
            self.policy(self.loop(braced("copy")), context=[variable("copy", jmesPath="trusted.data.a")]),
            self.policy(passing, self.loop("b", items="trusted.data.*")),
            self.policy({"list": "request.object.spec.containers", "foreach": [failing]}),
        ):
            with self.subTest(policy):
                self.assertEqual(self.outcomes(policy), ["error"])
                self.assertIn("create what the rule looks up", self.denial([policy, self.OTHER], in_shop(pod())))
                self.assertIn("failed-lookups-in-loops", self.differences(policy))

    def test_a_missing_field_still_skips_the_element(self):
        for policy in (
            self.policy(self.loop(braced("element.workingDir"))),
            self.policy(self.loop(braced("copy")), context=[variable("copy", jmesPath="request.object.spec.hostname")]),
            self.policy(self.loop(braced("copy")), context=[variable("copy", jmesPath="trusted.data.a", default="a")]),
        ):
            with self.subTest(policy):
                self.assertTrue(self.admits([policy, self.OTHER], in_shop(pod())))

    def test_an_ignored_error_hides_no_violation(self):
        policy = with_spec(self.policy(self.loop(braced("trusted.data.a")), self.loop("b")), failurePolicy="Ignore")
        self.assertFalse(self.admits([policy, self.OTHER], in_shop(pod())))


class TestFiles(Admission):
    def test_an_expected_failure_needs_a_rule_that_applies(self):
        rule = {"validate": {"pattern": {"metadata": {"labels": {"team": "?*"}}}}}
        elsewhere = {"exclude": {"any": [{"resources": {"namespaces": ["shop"]}}]}}
        self.write("pod.yaml", in_shop(pod()))
        for policy, name, result, status in (
            (classic("p", **rule), "main", "fail", 0),
            (classic("p", **rule), "renamed", "fail", 1),
            (classic("p", **rule, **elsewhere), "main", "fail", 1),
            (classic("p", **rule, **elsewhere), "main", "skip", 0),
        ):
            row = {"policy": "p", "rule": name, "kind": "Pod", "resources": ["web"], "result": result}
            test = obj(
                "cli.kyverno.io/v1alpha1", "Test", "t", policies=["p.yaml"], resources=["pod.yaml"], results=[row]
            )
            self.write("p.yaml", policy)
            self.write("kyverno-test.yaml", test)
            with self.subTest(name=name, result=result):
                self.cli("test .", status, *["or expect skip"] * status)

    def test_only_a_namesake_of_another_kind_is_excused(self):
        self.write("p.yaml", classic("p", validate={"deny": {}}))
        self.write("r.yaml", pod(), obj("v1", "Namespace", "web"), obj("v1", "Namespace", "other"))
        for names, status in (["web"], 0), ([], 0), (["web", "other"], 1):
            row = {"policy": "p", "rule": "main", "kind": "Pod", "resources": names, "result": "fail"}
            test = obj("cli.kyverno.io/v1alpha1", "Test", "t", policies=["p.yaml"], resources=["r.yaml"], results=[row])
            self.write("kyverno-test.yaml", test)
            with self.subTest(names):
                self.cli("test .", status)

    def test_an_expected_effect_needs_a_rule_that_applies(self):
        def in_namespace(name, one):
            return one | {"metadata": one["metadata"] | {"namespace": name}}

        labelled = pod() | {"metadata": {"name": "web", "namespace": "lab", "labels": {"team": "a"}}}
        made = obj("v1", "ConfigMap", "made", metadata={"namespace": "lab"}, data={"a": "b"})
        mutate = {"patchStrategicMerge": {"metadata": {"labels": {"team": "a"}}}}
        generate = {"apiVersion": "v1", "kind": "ConfigMap", "name": "made", "namespace": "lab"}
        generate["data"] = {"data": made["data"]}
        self.write("made.yaml", made)
        self.write("patched.yaml", labelled, in_shop(pod()))
        patched, generated = {"patchedResources": "patched.yaml"}, {"generatedResource": "made.yaml"}
        for rule, expected, namespaces, status in (
            ({"mutate": mutate}, patched, ["shop"], 1),
            ({"mutate": mutate}, patched, ["shop", "lab"], 0),
            ({"mutate": mutate}, patched | {"result": "skip"}, ["shop"], 0),
            ({"generate": generate}, generated, ["shop"], 1),
            ({"generate": generate}, generated, ["shop", "lab"], 0),
            ({"validate": {"deny": {}}}, {"result": "warn"}, ["shop"], 1),
            ({"validate": {"deny": {}}}, {"result": "error"}, ["shop"], 1),
            ({"validate": {"deny": {}}}, {}, ["shop"], 0),
        ):
            self.write("p.yaml", classic("p", exclude={"any": [{"resources": {"namespaces": ["shop"]}}]}, **rule))
            self.write("r.yaml", *(in_namespace(name, pod()) for name in namespaces))
            row = {"policy": "p", "rule": "main", "kind": "Pod", "resources": ["web"], "result": "pass"} | expected
            test = obj("cli.kyverno.io/v1alpha1", "Test", "t", policies=["p.yaml"], resources=["r.yaml"], results=[row])
            self.write("kyverno-test.yaml", test)
            with self.subTest(expected=expected, namespaces=namespaces):
                self.cli("test .", status, *["or expect skip"] * status)
