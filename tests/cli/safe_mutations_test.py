"""No mutation restarts a Pod, makes a Deployment loop, blocks the update of a Job, or shows a Secret in the results."""

import base64
import json

from admission_samples import Admission, in_shop, matching
from policy_samples import each_container, merging, mutating
from scenario import classic, deployment, obj, pod

PASSWORD = "correct-horse-1"
ENCODED = base64.b64encode(PASSWORD.encode()).decode()
SECRET = in_shop(obj("v1", "Secret", "login", data={"password": ENCODED}))
SEEN = {"labels": {"seen": "yes"}}


def both_kinds(kind, constraints, spec, cel_spec):
    """Returns a classic rule and a MutatingPolicy, each of which sets a label and a part of the spec."""
    patch = "Object{metadata: Object.metadata{labels: {'seen': 'yes'}}, spec: " + cel_spec + "}"
    return merging("p", {"metadata": SEEN, "spec": spec}, kind), mutating("p", patch, matchConstraints=constraints)


class Pods(Admission):
    POLICIES = both_kinds("Pod", matching("pods"), {"hostname": "a"}, "Object.spec{hostname: 'a'}")
    OLD = in_shop(pod(), labels={"role": "a"})

    def test_an_update_that_leaves_the_spec_alone_keeps_it(self):
        for policy in self.POLICIES:
            for new in self.OLD, in_shop(self.OLD, labels={"role": "b"}), in_shop(self.OLD, annotations={"a": "b"}):
                with self.subTest(kind=policy["kind"], new=new):
                    self.assertEqual(self.patched_paths([policy], new, self.OLD), ["/metadata/labels/seen"])
            self.assertIn("unchanged-pod-specs", self.differences(policy))

    def test_the_same_holds_for_manifests(self):
        self.write("old.yaml", self.OLD)
        for policy in self.POLICIES:
            labelled = in_shop(self.OLD, labels={"role": "b"})
            (patched,) = self.results([policy], labelled, "--operation UPDATE --old old.yaml")["patched"]
            self.assertNotIn("hostname", patched["object"]["spec"])
            (patched,) = self.results([policy], self.OLD, "--operation UPDATE")["patched"]
            self.assertIn("hostname", patched["object"]["spec"])

    def test_other_requests_are_mutated(self):
        gated = in_shop(pod(schedulingGates=[{"name": "example.com/approval"}]))
        for policy in self.POLICIES:
            for new, old in (self.OLD, None), (in_shop(pod(image="app:2")), self.OLD), (in_shop(gated, **SEEN), gated):
                self.assertIn("/spec/hostname", self.patched_paths([policy], new, old))
            self.assertNotIn("/spec/hostname", self.patched_paths([policy], in_shop(gated, finalizers=["a/b"]), gated))

    def test_a_converted_policy_follows(self):
        for form in self.forms_of(merging("p", {"spec": {"hostname": "a"}})):
            self.assertEqual(self.patched_paths([form], self.OLD), ["/spec/hostname"])
            self.assertEqual(self.patched_paths([form], in_shop(self.OLD, **SEEN), self.OLD), [])

    def test_an_error_in_a_skipped_update_does_not_stop_the_conversion(self):
        """The rule fails for a Pod with an invalid image."""
        path = 'registry.example.com/{{ images.containers."{{ element.name }}".path }}'
        self.assertIn("MutatingAdmissionPolicy", self.converted(each_container({"image": path}), "--to native"))


class ReplicaSets(Admission):
    def test_the_deployment_controllers_replicaset_keeps_its_template(self):
        owner = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web", "uid": "1", "controller": True}
        item = in_shop(deployment(), ownerReferences=[owner]) | {"kind": "ReplicaSet"}
        for policy in both_kinds(
            "ReplicaSet",
            matching("replicasets", group="apps"),
            {"template": {"spec": {"hostname": "a"}}},
            "Object.spec{template: Object.spec.template{spec: Object.spec.template.spec{hostname: 'a'}}}",
        ):
            with self.subTest(policy["kind"]):
                for user in "system:serviceaccount:kube-system:deployment-controller", "system:kube-controller-manager":
                    for old in None, item:
                        self.assertEqual(self.patched_paths([policy], item, old, user=user), ["/metadata/labels"])
                self.assertIn("/spec/template/spec/hostname", self.patched_paths([policy], item))
                self.assertIn("replicasets-keep-templates", self.differences(policy))


def job(template=None, status=None, metadata=None, **spec):
    spec["template"] = {"spec": pod(restartPolicy="Never", **template or {})["spec"]}
    item = in_shop(obj("batch/v1", "Job", "import", spec=spec), **{"labels": {"role": "a"}} | (metadata or {}))
    return item | ({"status": status} if status else {})


class Jobs(Admission):
    POOL = {"nodeSelector": {"pool": "batch"}}
    SELECTOR = "/spec/template/spec/nodeSelector"
    SELECTS = f"JSONPatch{{op: 'add', path: '{SELECTOR}', value: {{'pool': 'batch'}}}}"
    LABELS = "JSONPatch{op: 'add', path: '/metadata/labels/seen', value: 'yes'}"
    RULES = matching("jobs", group="batch")
    POLICIES = (
        merging("p", {"metadata": SEEN, "spec": {"template": {"spec": POOL}}}, "Job"),
        mutating("p", f"[{LABELS}, {SELECTS}]", matchConstraints=RULES),
    )
    STARTED = {"startTime": "2026-01-01T00:00:00Z"}
    RELABELLED = {"labels": {"role": "b"}}
    # Each pair is a new and an old Job.
    STOPPING = (
        (job(suspend=True), job()),
        (job(status=STARTED, suspend=False), job(status=STARTED, suspend=True)),
        (job(), job(metadata={"finalizers": ["a/b"]})),
    )
    PROTECTED = (*STOPPING, (job(metadata=RELABELLED), job()), (job(parallelism=2), job()))
    MUTABLE = (
        (job(), None),
        (job(metadata=RELABELLED, suspend=True), job(suspend=True)),
        (job(suspend=False), job(suspend=True)),
        (job(), job(POOL)),  # The original manifest is applied again.
    )

    def native_form(self, policy):
        self.write("source.yaml", policy)
        return self.cli("autogen source.yaml --target native", 0)

    def test_an_update_that_leaves_the_template_alone_keeps_it(self):
        for policy in self.POLICIES:
            for new, old in self.PROTECTED:
                with self.subTest(kind=policy["kind"], new=new):
                    self.assertEqual(self.patched_paths([policy], new, old), ["/metadata/labels/seen"])
            self.assertIn("jobs-keep-templates", self.differences(policy))
        self.assertNotIn("jobs-keep-templates", self.differences(merging("p", {"metadata": SEEN}, "Job")))

    def test_other_requests_are_mutated(self):
        for policy in self.POLICIES:
            for new, old in self.MUTABLE:
                self.assertIn(self.SELECTOR, self.patched_paths([policy], new, old), (new, old))

    def test_a_suspended_job_gets_only_the_changes_that_kubernetes_allows(self):
        new, old = job(suspend=False), job(suspend=True)
        both = merging("p", {"spec": {"template": {"spec": self.POOL | {"hostname": "a"}}}}, "Job")
        self.assertEqual(self.patched_paths([both], new, old), [self.SELECTOR])
        for form in self.forms_of(merging("p", {"spec": {"template": {"spec": {"hostname": "a"}}}}, "Job")):
            self.assertEqual(self.patched_paths([form], new, old), [])
        ungating = "[JSONPatch{op: 'remove', path: '/spec/template/spec/schedulingGates'}]"
        gated = job({"schedulingGates": [{"name": "example.com/approval"}]}, suspend=True)
        self.assertEqual(
            self.patched_paths([mutating("p", ungating, matchConstraints=self.RULES)], in_shop(gated, **SEEN), gated),
            ["/spec/template/spec/schedulingGates"],
        )

    def test_the_same_holds_for_manifests(self):
        for policy in self.POLICIES:
            for new, old in self.PROTECTED:
                self.write("old.yaml", old)
                (patched,) = self.results([policy], new, "--operation UPDATE --old old.yaml")["patched"]
                self.assertNotIn("nodeSelector", patched["object"]["spec"]["template"]["spec"])
            (patched,) = self.results([policy], job(), "--operation UPDATE")["patched"]
            self.assertIn("nodeSelector", patched["object"]["spec"]["template"]["spec"])

    def test_converted_and_native_policies_follow(self):
        forms = self.forms_of(merging("p", {"spec": {"template": {"spec": self.POOL}}}, "Job"))
        forms.append(self.native_form(mutating("p", f"[{self.SELECTS}]", matchConstraints=self.RULES)))
        for form in forms:
            for new, old in self.PROTECTED:
                self.assertEqual(self.patched_paths([form], new, old), [], (form, new))
            for new, old in self.MUTABLE:
                self.assertEqual(self.patched_paths([form], new, old), [self.SELECTOR], (form, new))

    def test_a_native_policy_that_changes_more_lets_a_job_stop(self):
        self.write("both.yaml", *self.POLICIES[:1])
        self.cli("convert both.yaml --to native -v", 0, "The native policy does not mutate")
        self.write("both.yaml", *self.POLICIES[1:])
        self.cli("autogen both.yaml --target native", 0, "change the template in a policy of its own")
        for form in self.converted(self.POLICIES[0], "--to native"), self.native_form(self.POLICIES[1]):
            for new, old in self.STOPPING:
                self.assertEqual(self.patched_paths([form], new, old), [])
            self.assertIn("/metadata/labels/seen", self.patched_paths([form], job(metadata=self.RELABELLED), job()))


class Secrets(Admission):
    def test_results_mask_secrets(self):
        target = {"apiVersion": "v1", "kind": "Secret", "name": "copy", "namespace": "bank"}
        copied = {"metadata": {"annotations": {"copy": "{{ request.object.data.password }}"}}}
        expiring = {"schedule": "0 3 * * *", "match": {"any": [{"resources": {"kinds": ["Secret"]}}]}}
        space = obj("v1", "Namespace", "bank")
        for documents, item in (
            ([merging("p", {"metadata": SEEN}, "Secret")], SECRET),
            ([merging("p", copied, "Secret")], SECRET),
            ([classic("p", "Namespace", generate=target | {"data": {"data": SECRET["data"]}})], space),
            (
                [
                    classic("p", "Namespace", generate=target | {"clone": {"namespace": "shop", "name": "login"}}),
                    SECRET,
                ],
                space,
            ),
            ([obj("kyverno.io/v2", "ClusterCleanupPolicy", "p", spec=expiring)], SECRET),
        ):
            with self.subTest(documents):
                self.assertIn(ENCODED, json.dumps(self.results(documents, item, "--show-secrets")))
                for form in "json", "yaml":
                    self.cli(f"apply policies.yaml -r item.yaml -o {form}", None, "***", absent=ENCODED)

    def test_written_objects_stay_whole(self):
        self.results([merging("p", {"metadata": SEEN}, "Secret")], SECRET, "-o out.yaml")
        self.assertIn(ENCODED, self.read("out.yaml"))
