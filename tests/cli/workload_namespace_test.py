"""A classic rule for Pods reads the same namespace for a workload as for its Pods."""

import copy

from admission_samples import Admission, in_shop
from policy_samples import deny, with_spec
from scenario import classic, deployment, obj, pod

NAMESPACE = "request.object.metadata.namespace"
NO_HOST = {"pattern": {"spec": {"=(hostNetwork)": False}}}
HOME = {"patchStrategicMerge": {"metadata": {"annotations": {"home": f"{{{{ {NAMESPACE} || 'none' }}}}"}}}}


def workloads(namespace, **spec):
    """Returns a Pod, a Deployment, and a CronJob whose template has no metadata."""
    job = {"spec": {"template": {"spec": pod(restartPolicy="Never", **spec)["spec"]}}}
    cron_job = obj("batch/v1", "CronJob", "web", spec={"schedule": "0 3 * * *", "jobTemplate": job})
    template = {"metadata": {"labels": {"app": "web"}}, "spec": pod(**spec)["spec"]}
    return [in_shop(one, namespace=namespace) for one in (pod(**spec), deployment(template=template), cron_job)]


def unless_infra(expression):
    return classic(
        "p", preconditions=deny(f"{{{{ {expression} }}}}", "NotEquals", "infra")["deny"]["conditions"], validate=NO_HOST
    )


def in_cel(namespace):
    test = f"{namespace} == 'infra' || !object.spec.?hostNetwork.orValue(false)"
    return classic("p", validate={"cel": {"expressions": [{"expression": test}]}})


def older_deployment(labels=None, image="app:1", **annotations):
    item = in_shop(deployment(image=image), labels=labels or {})
    item["spec"]["template"]["metadata"]["annotations"] = annotations
    return item


class Namespace(Admission):
    def test_a_workload_gets_the_verdict_of_its_pod(self):
        for policy in (
            unless_infra(NAMESPACE),
            unless_infra(NAMESPACE + " || ''"),
            unless_infra('request.object.metadata."namespace"'),
            in_cel("object.metadata.namespace"),
            in_cel("object.metadata.?namespace.orValue('')"),
            in_cel("object.metadata['namespace']"),
        ):
            self.write("p.yaml", policy)
            self.cli("check p.yaml", 0, absent="Pod template")
            self.assertIn("autogen-namespace", self.differences(policy))
            self.assertEqual(self.converted(policy).count("kind: ValidatingPolicy"), 1)
            for form in self.forms_of(policy):
                for namespace, host, is_admitted in ("shop", False, True), ("shop", True, False), ("infra", True, True):
                    for item in workloads(namespace, hostNetwork=host):
                        self.assertEqual(self.admits([form], item), is_admitted, (item, form))

    def test_each_spelling_of_a_selection_reads_the_template(self):
        for test in "!object.?spec.?hostNetwork.orValue(false)", "!('hostNetwork' in object['spec'])":
            policy = classic("p", validate={"cel": {"expressions": [{"expression": test}]}})
            self.assertIn("autogen-accesses", self.differences(policy))
            for form in self.forms_of(policy):
                self.assertEqual([self.admits([form], item) for item in workloads("shop")], [True] * 3, form)
                self.assertEqual([self.admits([form], one) for one in workloads("shop", hostNetwork=True)], [False] * 3)

    def test_labels_are_still_those_of_the_template(self):
        key = f"{{{{ {NAMESPACE} }}}}/{{{{ request.object.metadata.labels.app || '' }}}}"
        policy = classic("p", validate=deny(key, "Equals", "shop/web"))
        for form in self.forms_of(policy):
            self.assertEqual([self.admits([form], item) for item in workloads("shop")], [True, False, True], form)

    def test_a_baseline_with_the_namespace_of_the_template_still_accepts_the_workload(self):
        self.write("p.yaml", classic("p", validate=deny(f"{{{{ {NAMESPACE} || '' }}}}", "NotEquals", "infra")))
        self.write("r.yaml", workloads("shop")[1])
        entry = {"policy": "p", "rule": "autogen-main", "resource": "Deployment/shop/web", "source": "r.yaml"}
        findings = [entry | {"path": "spec.template.metadata.namespace"}]
        self.cli("apply p.yaml -r r.yaml", 1)
        for version in 2, 3:
            self.write("b.yaml", {"version": version, "findings": findings})
            self.cli("apply p.yaml -r r.yaml --baseline b.yaml", 0)
        self.write("b.yaml", {"version": 4, "findings": findings})
        self.cli("apply p.yaml -r r.yaml --baseline b.yaml --strict", 0)
        self.cli("apply p.yaml -r r.yaml --baseline b.yaml --update-baseline", 0)
        self.assertIn("path: metadata.namespace", self.read("b.yaml"))

    def test_an_ignore_on_the_metadata_of_the_template_still_covers_the_namespace(self):
        self.write("p.yaml", classic("p", validate=deny(f"{{{{ {NAMESPACE} || '' }}}}", "NotEquals", "infra")))
        self.write("r.yaml", workloads("shop")[1])
        self.cli("apply p.yaml -r r.yaml --allow-ignores", 1)
        ignored = self.read("r.yaml").replace("    metadata:", "    metadata:  # portcullis:ignore p because it moves")
        self.write("r.yaml", ignored)
        self.cli("apply p.yaml -r r.yaml --allow-ignores --strict", 0)

    def test_an_ignore_on_the_template_does_not_cover_the_namespace_under_a_rule_for_workloads(self):
        self.write("p.yaml", classic("p", "Deployment", validate=deny(f"{{{{ {NAMESPACE} }}}}", "NotEquals", "infra")))
        self.write("r.yaml", workloads("shop")[1])
        ignored = self.read("r.yaml").replace("    metadata:", "    metadata:  # portcullis:ignore p because it moves")
        self.write("r.yaml", ignored)
        for version in 3, 4:
            entry = {"policy": "p", "rule": "main", "resource": "Deployment/shop/web", "source": "r.yaml"}
            self.write("b.yaml", {"version": version, "findings": [entry | {"path": "spec.replicas"}]})
            self.cli("apply p.yaml -r r.yaml --allow-ignores --baseline b.yaml", 1, "unused ignore")

    def test_a_pattern_for_the_namespace_keeps_its_warning(self):
        self.write("p.yaml", classic("p", validate={"pattern": {"metadata": {"namespace": "!default"}}}))
        self.cli("check p.yaml", 0, "reads the namespace of the Pod template")

    def test_a_mutation_with_the_namespace_starts_no_rollout(self):
        old = older_deployment(home="none")
        for form in self.forms_of(classic("p", mutate=HOME)):
            with self.subTest(form):
                self.assertEqual(self.patched_paths([form], older_deployment({"a": "b"}, home="none"), old), [])
                changed = older_deployment(image="app:2", home="none")
                self.assertEqual(self.patched_paths([form], changed, old), ["/spec/template/metadata/annotations/home"])
                self.assertEqual(self.patched_paths([form], old), ["/spec/template/metadata/annotations/home"])

    def test_another_rule_of_the_policy_still_mutates_each_update(self):
        policy = classic("p", mutate=HOME)
        other = copy.deepcopy(policy["spec"]["rules"][0]) | {"name": "other"}
        other["mutate"] = {"patchStrategicMerge": {"metadata": {"annotations": {"seen": "yes"}}}}
        policy = with_spec(policy, rules=[*policy["spec"]["rules"], other])
        for form in policy, self.converted(policy):
            paths = self.patched_paths([form], older_deployment({"a": "b"}, home="none"), older_deployment(home="none"))
            self.assertIn("/spec/template/metadata/annotations/seen", paths, form)
