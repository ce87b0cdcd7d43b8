"""A policy for Pods checks each Pod template of a custom workload, under the workload's name."""

import itertools

from admission_samples import Admission, cel_policy, checking, exception_for, in_shop, matching
from scenario import obj

JOB_SETS = {"podControllers": {"controllers": ["jobsets.v1alpha2.jobset.x-k8s.io"]}}
NO_HOST_NETWORK = "!object.spec.?hostNetwork.orValue(false)"
OWN_REGISTRY = "object.spec.containers.all(c, c.image.startsWith('example.com/'))"
GOOD = {"name": "app", "image": "example.com/app:1"}
FOREIGN = {"name": "foreign", "image": "example.org/app:1"}
BARE = {"name": "bare"}


def policy(*expressions, **spec):
    return checking(matching("pods"), *expressions, autogen=JOB_SETS, validationActions=["Deny"], **spec)


def template(*containers, metadata=None, **spec):
    return {"metadata": metadata or {}, "spec": {"containers": list(containers)} | spec}


def job_set(*templates, name="train"):
    jobs = [{"template": {"spec": {"template": one}}} for one in templates]
    return in_shop(obj("jobset.x-k8s.io/v1alpha2", "JobSet", name, spec={"replicatedJobs": jobs}))


class Workloads(Admission):
    def result(self, policies, item):
        """Returns the result of `apply`, after it has checked that the webhook agrees."""
        (row,) = self.results(policies, item)["results"]
        self.assertEqual(self.admits(policies, item), row["result"] in ("pass", "skip"), row)
        return row["result"]


class MissingImages(Workloads):
    def test_a_template_without_an_image_is_checked(self):
        policies = [policy(NO_HOST_NETWORK)]
        self.assertEqual(self.result(policies, job_set(template(BARE))), "pass")
        for templates in itertools.permutations([template(GOOD), template(BARE, hostNetwork=True)]):
            self.assertEqual(self.result(policies, job_set(*templates)), "fail")
            self.assertIn("checked even without an image", self.denial(policies, job_set(*templates)))
        self.assertIn("templates-without-images", self.differences(*policies))

    def test_an_error_there_is_a_skip(self):
        policies = [policy(OWN_REGISTRY)]
        self.assertEqual(self.result(policies, job_set(template(BARE))), "skip")
        for templates in itertools.permutations([template(GOOD), template(BARE)]):
            self.assertEqual(self.result(policies, job_set(*templates)), "pass")
        of_init = [policy(OWN_REGISTRY.replace("containers", "initContainers"))]
        self.assertEqual(self.result(of_init, job_set(template(GOOD, initContainers=[BARE]))), "skip")
        self.assertEqual(self.result(of_init, job_set(template(GOOD))), "error")

    def test_that_error_hides_no_violation(self):
        for failure_policy, expressions in itertools.product(
            ("Fail", "Ignore"), itertools.permutations([OWN_REGISTRY, NO_HOST_NETWORK])
        ):
            for templates in (
                [template(BARE, FOREIGN)],
                [template(BARE, hostNetwork=True)],
                [template(BARE), template(FOREIGN)],
            ):
                policies = [policy(*expressions, failurePolicy=failure_policy)]
                self.assertEqual(self.result(policies, job_set(*templates)), "fail", (policies, templates))

    def test_an_image_policy_checks_the_other_images(self):
        images = cel_policy(
            "ImageValidatingPolicy",
            matchConstraints=matching("pods"),
            autogen=JOB_SETS,
            validationActions=["Deny"],
            validationConfigurations={"required": False, "verifyDigest": False, "mutateDigest": False},
            attestors=[{"name": "a", "cosign": {"keyless": {"identities": [{"subject": "a", "issuer": "b"}]}}}],
            validations=[{"expression": "images.containers.all(i, i.startsWith('example.com/'))"}],
        )
        for containers, result in ((BARE,), "pass"), ((BARE, GOOD), "pass"), ((BARE, FOREIGN), "fail"):
            self.assertEqual(self.result([images], job_set(template(*containers))), result)


class Names(Workloads):
    def exempting(self, condition):
        exception = exception_for("ValidatingPolicy", matchConditions=[{"name": "c", "expression": condition}])
        return [policy(NO_HOST_NETWORK), exception]

    def test_a_template_cannot_choose_its_name(self):
        for condition in (
            "request.name == 'probe'",
            "object.metadata.name == 'probe' || object.metadata.?generateName.orValue('') == 'probe-'",
        ):
            policies = self.exempting(condition)
            for name, metadata in itertools.product(
                ("probe", "train"), ({}, {"name": "probe"}, {"name": "main"}, {"generateName": "probe-"})
            ):
                item = job_set(template(GOOD, metadata=metadata, hostNetwork=True), name=name)
                self.assertEqual(self.result(policies, item), "skip" if name == "probe" else "fail", item)
            self.assertIn("template-name", self.differences(*policies))

    def test_an_exception_reads_the_labels_of_the_template(self):
        policies = self.exempting("object.metadata.?labels.?app.orValue('') == 'probe'")
        item = job_set(template(GOOD, metadata={"labels": {"app": "probe"}}, hostNetwork=True))
        self.assertEqual(self.result(policies, item), "skip")
        self.assertNotIn("template-name", self.differences(*policies))
