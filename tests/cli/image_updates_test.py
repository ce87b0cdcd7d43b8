"""Image rules leave running workloads alone, and still let no unverified image start (docs/images.md, "Existing workloads")."""

import base64
import copy
import json

import pytest
from registries import Key, Webhook, cel_images, classic_images, review_of, running_registry
from scenario import Scenario, deployment, obj, pod
from standalone import wait_for

GROUPS = {
    "Pod": "",
    "Deployment": "apps",
    "StatefulSet": "apps",
    "DaemonSet": "apps",
    "ReplicaSet": "apps",
    "Job": "batch",
    "CronJob": "batch",
}
OWNER = {
    "ownerReferences": [{"apiVersion": "apps/v1", "kind": "Deployment", "name": "web", "uid": "1", "controller": True}]
}


def workload(kind, image):
    spec = {"template": deployment(image=image)["spec"]["template"]}
    spec = {
        "Pod": pod(image=image)["spec"],
        "Job": spec | {"parallelism": 2},
        "CronJob": {"jobTemplate": {"spec": spec}},
        "DaemonSet": spec,
    }.get(kind, spec | {"replicas": 2})
    return obj(
        (GROUPS[kind] + "/v1").lstrip("/"),
        kind,
        "web",
        metadata={"namespace": "default", "finalizers": ["a.example/b"]},
        spec=spec,
    )


def container(item):
    spec = item["spec"].get("jobTemplate", item)["spec"]
    return spec.get("template", {"spec": spec})["spec"]["containers"][0]


def changed(item, spec=None, **metadata):
    return copy.deepcopy(item | {"metadata": item["metadata"] | metadata, "spec": item["spec"] | (spec or {})})


def with_container(item, **fields):
    out = changed(item)
    container(out).update(fields)
    return out


class Family:
    """The policy names every kind itself."""

    def setUp(self):
        super().setUp()
        self.server = self.enterContext(Webhook(registry, [self.policy()]))

    def admit(self, new, old=None):
        """The image that is stored, or None if the request is denied. `self.patched` lists the changed paths."""
        new, self.patched = copy.deepcopy(new), []
        for part in ("mutate", "validate"):
            response = json.loads(self.server.call("POST", f"/admit/{part}/fail?timeout=30s", review_of(new, old))[2])[
                "response"
            ]
            if not response["allowed"]:
                return None
            for step in json.loads(base64.b64decode(response.get("patch", "W10="))):
                self.patched.append(step["path"])
                if step["path"].endswith("/image"):
                    container(new)["image"] = step["value"]
        return container(new)["image"]

    def test_an_update_that_starts_nothing_needs_no_signature(self):
        for kind in GROUPS:
            for image in (UNSIGNED, "127.0.0.1:1/unreachable:v1"):
                old = workload(kind, image)
                deleted = changed(old, deletionTimestamp="2020-01-01T00:00:00Z")
                updates = [
                    (changed(old, finalizers=[]), old),
                    (changed(deleted, labels={"a": "b"}), deleted),
                    (old | {"status": {"a": 1}}, old),
                ]
                updates += [
                    (changed(old, {field: 1}), old) for field in ("replicas", "parallelism") if field in old["spec"]
                ]
                updates += [(changed(old, {"suspend": True}), old)] if kind.endswith("Job") else []
                for new, before in updates:
                    self.assertEqual((self.admit(new, before), self.patched), (image, []), new)

    def test_every_other_update_is_verified(self):
        for kind in GROUPS:
            old = workload(kind, UNSIGNED)
            updates = [changed(old, labels={"a": "b"}), with_container(old, args=["a"])]
            updates += [changed(old, {field: 3}) for field in ("replicas", "parallelism") if field in old["spec"]]
            for new in updates:
                self.assertIsNone(self.admit(new, old), new)
            self.assertIsNone(self.admit(changed(old, {"replicas": 1}, finalizers=[]), workload(kind, PINNED)), kind)
            self.assertIsNone(self.admit(changed(old, **OWNER)), kind)

    def test_an_unchanged_template_is_not_pinned(self):
        for kind in GROUPS:
            old = workload(kind, SIGNED)
            self.assertEqual(self.admit(old), PINNED, kind)
            self.assertEqual(self.admit(changed(old, labels={"a": "b"}), old), SIGNED, kind)
            self.assertEqual(self.admit(old, workload(kind, UNSIGNED)), PINNED, kind)
            self.assertEqual(
                self.admit(with_container(old, resources={"limits": {"cpu": "1"}}), old),
                SIGNED if kind in ("Pod", "Job") else PINNED,
                kind,
            )

    def test_pinning_is_logged_without_the_image(self):
        def changes():
            return [line for line in self.server.log().splitlines() if "a policy changed an object" in line]

        kept = workload("Pod", PINNED)
        self.assertEqual((self.admit(changed(kept, finalizers=[]), kept), self.patched), (PINNED, []))
        self.assertEqual(self.admit(changed(workload("Pod", SIGNED), name="tagged")), PINNED)
        self.assertTrue(wait_for(lambda: "tagged" in str(changes())))
        (line,) = changes()
        for text in self.policy()["kind"], "signed", "Pod", "ann":
            self.assertIn(text, line)
        self.assertNotIn(registry.address, line)
        self.assertNotIn("sha256", line)

    def test_applying_a_manifest_again_keeps_its_digest(self):
        for kind in GROUPS:
            old, new = workload(kind, EARLIER), workload(kind, SIGNED)
            self.assertEqual(self.admit(changed(new, labels={"a": "b"}), old), EARLIER, kind)
            self.assertEqual(
                self.admit(with_container(new, resources={"limits": {"cpu": "1"}}), old),
                EARLIER if kind in ("Pod", "Job") else PINNED,
                kind,
            )
            self.assertIsNone(
                self.admit(changed(new, labels={"a": "b"}), workload(kind, SIGNED + "@" + unsigned_digest)), kind
            )

    def test_a_replica_set_stays_like_its_deployment(self):
        owned = changed(workload("ReplicaSet", SIGNED), **OWNER)
        for new, old in ((owned, None), (changed(owned, {"replicas": 3}), owned)):
            self.assertEqual((self.admit(new, old), self.patched), (SIGNED, []))

    def test_a_report_verifies_what_admission_lets_pass(self):
        self.write("policy.yaml", self.policy())
        self.write("old.yaml", workload("Pod", UNSIGNED))
        self.cli(
            "apply policy.yaml -r old.yaml --operation UPDATE --old old.yaml --registry", 1, "failed to verify image"
        )


class Classic(Family, Scenario):
    def policy(self):
        out = classic_images(key.public)
        out["spec"]["rules"][0]["match"]["any"][0]["resources"]["kinds"] = list(GROUPS)
        return out


class Rewritten(Scenario):
    def test_a_classic_rule_pins_and_checks_the_image_of_a_later_mutation(self):
        rules = [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}]
        for image, is_admitted in (SIGNED, True), (UNSIGNED, False):
            patch = f"[JSONPatch{{op: 'replace', path: '/spec/containers/0/image', value: '{image}'}}]"
            mirror = obj(
                "policies.kyverno.io/v1",
                "MutatingPolicy",
                "mirror",
                spec={
                    "matchConstraints": {"resourceRules": rules},
                    "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": patch}}],
                },
            )
            self.server = self.enterContext(Webhook(registry, [classic_images(key.public), mirror]))
            stored = Family.admit(self, workload("Pod", SIGNED))
            self.assertEqual(stored and stored.partition("@sha256:")[:2], (image, "@sha256:") if is_admitted else None)


class Cel(Family, Scenario):
    def policy(self, **spec):
        rules = [
            {"apiGroups": [group], "apiVersions": ["v1"], "operations": ["*"], "resources": [kind.lower() + "s"]}
            for kind, group in GROUPS.items()
        ]
        return cel_images(key.public, matchConstraints={"resourceRules": rules}, **spec)

    def test_audit_changes_no_job(self):
        self.server = self.enterContext(Webhook(registry, [self.policy(validationActions=["Audit"])]))
        for image in (SIGNED, UNSIGNED):
            old = workload("Job", image)
            for new in (changed(old, finalizers=[]), changed(old, labels={"a": "b"})):
                self.assertEqual((self.admit(new, old), self.patched), (image, []))

    def test_a_deletion_is_not_verified(self):
        self.write("policy.yaml", self.policy())
        self.write("old.yaml", workload("Pod", UNSIGNED))
        self.cli("review policy.yaml -r old.yaml --operation DELETE", 3, '"allowed":true')

    def test_an_exception_for_one_image_exempts_no_other(self):
        exception = obj(
            "policies.kyverno.io/v1",
            "PolicyException",
            "debug",
            metadata={"namespace": "x"},
            spec={
                "policyRefs": [{"name": "signed", "kind": "ImageValidatingPolicy"}],
                "images": ["127.0.0.1:1/debug:1"],
            },
        )
        self.server = self.enterContext(Webhook(registry, [self.policy(), exception], "--exception-namespace=x"))
        self.assertEqual((self.admit(workload("Pod", UNSIGNED)), self.admit(workload("Pod", SIGNED))), (None, PINNED))


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global EARLIER, PINNED, SIGNED, UNSIGNED, key, registry, unsigned_digest
    with running_registry() as registry:
        key = Key(registry.directory / "key")
        SIGNED, UNSIGNED = f"{registry.address}/app:v1", f"{registry.address}/app:unsigned"
        unsigned_digest = registry.push("app", "unsigned")
        EARLIER, PINNED = (SIGNED + "@" + registry.sign("app", registry.push("app"), key) for _ in range(2))
        yield
