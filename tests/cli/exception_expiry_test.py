"""Once its TTL label has run out, an exception exempts nothing from checks, but still protects objects from changes."""

import json

from policy_samples import CEL, LABEL, merging, mutating
from registries import review_of
from scenario import POD_RULES, Scenario, classic, obj, pod, validating

PODS = {"any": [{"resources": {"kinds": ["Pod"]}}]}
IMAGES = {
    "matchConstraints": POD_RULES,
    "validationConfigurations": {"mutateDigest": False},
    "validations": [{"expression": "false"}],
    "attestors": [{"name": "a", "notary": {"certs": {"value": "none"}}}],
}
CHECKS = [
    classic("p", validate={"deny": {}}),
    classic("p", validate={"podSecurity": {"level": "restricted", "version": "latest"}}),
    classic("p", verifyImages=[{"imageReferences": ["*"], "mutateDigest": False, "required": False}]),
    validating("p", "false"),
    obj(CEL, "ImageValidatingPolicy", "p", spec=IMAGES),
]
CHANGES = [
    merging("p", {"metadata": {"labels": {"a": "b"}}}),
    classic(
        "p",
        generate={"apiVersion": "v1", "kind": "ConfigMap", "name": "a", "namespace": "a", "data": {"data": {"a": "b"}}},
    ),
    obj("kyverno.io/v2", "ClusterCleanupPolicy", "p", spec={"schedule": "* * * * *", "match": PODS}),
    mutating("p", LABEL),
    obj(CEL, "DeletingPolicy", "p", spec={"schedule": "* * * * *", "matchConstraints": POD_RULES}),
]


def exception(policy, ttl, created="2020-01-01T00:00:00Z"):
    """For the Pod `web`."""
    metadata = {"namespace": "ops", "creationTimestamp": created, "labels": {"cleanup.kyverno.io/ttl": ttl}}
    if policy["apiVersion"] == CEL:
        conditions = [{"name": "web", "expression": "object.metadata.name == 'web'"}]
        spec = {"policyRefs": [{"name": "p", "kind": policy["kind"]}], "matchConditions": conditions}
        return obj(CEL, "PolicyException", "e", metadata=metadata, spec=spec)
    match = {"any": [{"resources": {"kinds": ["Pod"], "names": ["web"]}}]}
    spec = {"exceptions": [{"policyName": "p", "ruleNames": ["*"]}], "match": match}
    return obj("kyverno.io/v2", "PolicyException", "e", metadata=metadata, spec=spec)


class Expiry(Scenario):
    def results(self, *documents, now="2020-01-03T00:00:00Z"):
        self.write("p.yaml", *documents)
        self.write("pod.yaml", pod())
        return {result for _, _, result in self.verdicts(f"apply p.yaml -r pod.yaml --now {now}")}

    def test_checks_apply_from_the_second_at_which_it_ends(self):
        for policy in CHECKS:
            for ttl in ("48h", "2d", "2020-01-03", "2020-01-03T000000Z"):
                with self.subTest(policy=policy, ttl=ttl):
                    self.assertEqual(self.results(policy, exception(policy, ttl), now="2020-01-02T23:59:59Z"), {"skip"})
                    self.assertEqual(self.results(policy, exception(policy, ttl)), {"fail"})

    def test_check_warns_of_a_label_that_never_runs_out(self):
        for policy in (CHECKS[0], CHECKS[3]):
            for ttl in ("2020-13-01", "2020-1-1", "2020-01-01T000000"):
                with self.subTest(policy=policy, ttl=ttl):
                    self.assertEqual(self.results(policy, exception(policy, ttl)), {"fail"})
                    self.cli("check p.yaml", 0, "e counts as expired", "cleanup.kyverno.io/ttl", "write 1d12h")
            for ttl in ("soon", ""):
                with self.subTest(policy=policy, ttl=ttl):
                    self.assertEqual(self.results(policy, exception(policy, ttl)), {"skip"})
                    self.cli("check p.yaml", 0, "e never expires", "cleanup.kyverno.io/ttl", "write 1d12h")
            self.write("p.yaml", policy, exception(policy, "2999-01-01"))
            self.cli("check p.yaml", 0, absent="expire")

    def test_a_duration_starts_when_the_exception_is_stored(self):
        self.assertEqual(self.results(CHECKS[0], exception(CHECKS[0], "1s", created=None)), {"skip"})
        self.assertEqual(self.results(CHECKS[0], exception(CHECKS[0], "2020-01-02", created=None)), {"fail"})
        self.cli("check p.yaml --strict", 1, "PolicyException e expired at 2020-01-02")

    def test_changes_honour_it_until_it_is_deleted(self):
        for policy in CHANGES:
            with self.subTest(policy=policy):
                self.assertEqual(self.results(policy), {"pass"})
                # An exception stops a cleanup policy with an error.
                spared = "error" if policy["kind"] == "ClusterCleanupPolicy" else "skip"
                self.assertEqual(self.results(policy, exception(policy, "1h")), {spared})

    def test_only_a_client_that_it_exempted_is_told(self):
        for policy in CHECKS:
            self.write("p.yaml", policy, exception(policy, "1h"))
            for name in ("web", "other"):
                with self.subTest(policy=policy, name=name):
                    review = json.loads(self.cli("review p.yaml --request -", 1, stdin=review_of(pod(name)).decode()))
                    message = " ".join(review["response"]["status"]["message"].split())
                    self.assertEqual("ops/e: it has expired" in message, name == "web", message)
