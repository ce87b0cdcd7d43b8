"""Policies and exceptions are taken as their Flux or Argo CD release deploys them (docs/gitops.md)."""

import json
import os
from unittest import mock

import yaml
from deployed_policies_test import EXCEPTION, NO_IPC, NOT_DEPLOYED, REPAIR, Repository
from gitops_test import SOURCE, application, flux, release
from policy_samples import HOST_PID
from scenario import dump, native, obj, pod, validating

LAX = validating("p", "true")
FORBIDS_PID = HOST_PID["spec"]["validations"][0]["expression"]
TEMPLATE = validating("p", "{{ .Values.rule }}")
CONFIG = {"policies": ["policies"], "resources": ["apps"], "render": True, "strict": True}
UNCHECKED = "was not rendered, so its policies count as they are written"


def named(document, name):
    return document | {"metadata": document["metadata"] | {"name": name}}


def setting(expression, kind="ValidatingPolicy", path="/spec/validations/0/expression"):
    return [{"target": {"kind": kind}, "patch": json.dumps([{"op": "replace", "path": path, "value": expression}])}]


def deleting(document):
    patch = {"$patch": "delete"} | {key: document[key] for key in ("apiVersion", "kind", "metadata")}
    return [{"patch": json.dumps(patch)}]


def helm_release(**spec):
    return release(chart={"spec": {"chart": "./policies", "sourceRef": SOURCE}}, **spec)


def to_cluster(name, **source):
    document = named(application(**source), f"{name}-{source['path']}")
    document["spec"]["destination"]["name"] = name
    return document


class Released(Repository):
    def setUp(self):
        super().setUp()
        self.git("init -q -b main")
        self.write("portcullis.yaml", CONFIG)
        self.write("apps/pod.yaml", pod(hostPID=True))

    def environments(self, *names):
        self.write("portcullis.yaml", CONFIG | {"environments": {n: {"resources": [f"clusters/{n}"]} for n in names}})


class OneRelease(Released):
    def test_a_chart_gets_the_values_of_its_release(self):
        self.chart("policies", TEMPLATE, rule="true")
        self.cli("apply", 0)
        self.write("clusters/strict.yaml", {"rule": FORBIDS_PID})
        values = obj("v1", "ConfigMap", "values", data={"values.yaml": dump({"rule": FORBIDS_PID})})
        for deployers in (
            [helm_release(values={"rule": FORBIDS_PID})],
            [helm_release(valuesFrom=[{"kind": "ConfigMap", "name": "values"}]), values],
            [application(path="policies", helm={"valuesObject": {"rule": FORBIDS_PID}})],
            [application(path="policies", helm={"valueFiles": ["../clusters/strict.yaml"]})],
        ):
            self.write("clusters/release.yaml", *deployers)
            for words in "", "-r .":
                self.cli(f"apply {words}", 1, "fail: 1", "web changes ValidatingPolicy p")
            named_too = "apply policies clusters/release.yaml"
            self.cli(
                named_too,
                2 if values in deployers else 1,
                "fail: 1",
                "web deploys policies with values",
                absent="web is not",
            )

    def test_a_chart_may_need_the_values_of_its_release(self):
        self.chart("policies", validating("p", '{{ required "no rule" .Values.rule }}'))
        self.cli("apply", 2, "no rule")
        self.write("clusters/release.yaml", helm_release(values={"rule": "true"}))
        self.cli("apply", 0, "pass: 1")

    def test_a_patch_or_an_overlay_changes_a_policy(self):
        self.write("policies/p.yaml", LAX)
        self.write("clusters/release.yaml", flux("./policies"))
        self.cli("apply", 0, absent="changes")
        self.write("clusters/release.yaml", flux("./policies", patches=setting(FORBIDS_PID)))
        self.cli("apply", 1, "clusters/release.yaml:1:1", "Kustomization apps changes ValidatingPolicy p")
        self.listing("p.yaml")
        self.listing("../policies", directory="overlay", patches=setting(FORBIDS_PID))
        for deployer in flux("./overlay"), application(path="overlay"):
            self.write("clusters/release.yaml", deployer)
            self.cli("apply", 1, "fail: 1")

    def test_a_patch_of_the_release_counts(self):
        self.chart("policies", TEMPLATE, rule="true")
        self.write("base/release.yaml", helm_release(values={"rule": "true"}))
        self.listing("release.yaml", directory="base")
        patches = setting(FORBIDS_PID, "HelmRelease", "/spec/values/rule")
        self.write("clusters/root.yaml", flux("./base", patches=patches))
        self.cli("apply", 1, "fail: 1")
        (self.root / "clusters/root.yaml").unlink()
        self.listing("../base", directory="clusters", patches=patches)
        self.cli("apply", 1, "fail: 1")

    def test_a_release_may_come_from_a_chart_or_a_set(self):
        self.chart("policies", TEMPLATE, rule="true")
        strict = application(path="policies", helm={"valuesObject": {"rule": FORBIDS_PID}})
        spec = {"generators": [{"list": {"elements": [{"a": "b"}]}}], "template": strict}
        del spec["template"]["apiVersion"], spec["template"]["kind"]
        self.write("clusters/set.yaml", obj("argoproj.io/v1alpha1", "ApplicationSet", "set", spec=spec))
        self.cli("apply", 1, "fail: 1")
        (self.root / "clusters/set.yaml").unlink()
        child = application(path="policies", helm={"valuesObject": {"rule": "{{ .Values.rule }}"}})
        self.chart("root", child, rule=FORBIDS_PID)
        self.cli("apply", 1, "fail: 1")
        self.chart("root", "{{ if .Values.enabled }}\n" + dump(child) + "{{ end }}\n", rule=FORBIDS_PID)
        self.cli("apply", 3, "pass: 1", "not with the chart's default values")
        self.cli("apply --helm-set enabled=true", 1, "fail: 1")

    def test_a_patch_changes_a_parameter(self):
        policy, binding = native("p", "params.data.open == 'yes'")
        policy["spec"]["paramKind"] = {"apiVersion": "v1", "kind": "ConfigMap"}
        binding["spec"]["paramRef"] = {"name": "c", "namespace": "a", "parameterNotFoundAction": "Deny"}
        self.write("policies/p.yaml", policy, binding)
        self.write("policies/c.yaml", obj("v1", "ConfigMap", "c", metadata={"namespace": "a"}, data={"open": "yes"}))
        self.cli("apply", 0)
        self.write("clusters/release.yaml", flux("./policies", patches=setting("never", "ConfigMap", "/data/open")))
        self.cli("apply", 1, "fail: 1", "changes ConfigMap c")

    def test_an_exception_counts_only_if_its_release_deploys_it(self):
        self.write("policies/p.yaml", HOST_PID)
        self.write("policies/waivers/e.yaml", EXCEPTION)
        source = obj("source.toolkit.fluxcd.io/v1", "GitRepository", SOURCE["name"], spec={"ignore": "waivers/"})
        for ignored, deployers, counts in (
            ("", [application(path="policies", directory={"recurse": True})], True),
            ("", [application(path="policies")], False),
            ("", [application(path="policies", directory={"recurse": True, "exclude": "waivers/*"})], False),
            ("e.yaml\n", [application(path="policies", directory={"recurse": True})], True),
            ("", [flux("./policies")], True),
            ("e.yaml\n", [flux("./policies")], False),
            ("/*\n!/policies/p.yaml\n", [flux("./policies")], False),
            ("/*\n!/policies\n", [flux("./policies")], True),
            ("", [flux("./policies"), source], False),
        ):
            self.write(".sourceignore", ignored)
            self.write("clusters/release.yaml", *deployers)
            self.cli("apply", 0 if counts else 1, *(["exempted: 1"] if counts else ["fail: 1", NOT_DEPLOYED]))
            self.cli("apply -e policies/waivers/e.yaml", 0, absent=NOT_DEPLOYED)

    def test_a_patch_deletes_an_exception_or_a_validation(self):
        self.write("policies/all.yaml", HOST_PID, EXCEPTION, NO_IPC)
        self.write("clusters/release.yaml", flux("./policies", patches=deleting(EXCEPTION)))
        self.cli("apply", 1, "fail: 1", "changes PolicyException e", absent=NOT_DEPLOYED)
        self.write("apps/pod.yaml", pod(hostPID=True, hostIPC=True))
        self.write("clusters/release.yaml", flux("./policies", patches=deleting(NO_IPC)))
        self.cli("apply", 0, "changes ValidatingPolicy no-ipc")

    def test_a_validation_that_its_release_leaves_out_still_judges(self):
        self.write("policies/extra/p.yaml", HOST_PID, REPAIR)
        self.write("clusters/release.yaml", application(path="policies"))
        self.cli("apply", 1, "fail: 1", "Application web leaves out its file")

    def test_only_an_overlay_adds_to_the_policies(self):
        self.write("policies/p.yaml", HOST_PID)
        self.listing("p.yaml")
        self.write("overlay/team/e.yaml", EXCEPTION)
        self.listing("e.yaml", directory="overlay/team")
        self.write("clusters/release.yaml", flux("./overlay"))
        self.listing("../policies", "team", directory="overlay")
        self.cli("apply", 1, "fail: 1")
        self.listing("../policies", "team/e.yaml", directory="overlay")
        self.cli("apply", 0, "exempted: 1", "changes PolicyException e")

    def test_a_release_that_cannot_be_rendered_is_unchecked(self):
        self.write("policies/p.yaml", LAX)
        broken = flux("./policies", patches=setting("x", path="/spec/absent/0"))
        for deployer in broken, application(path="policies", kustomize={"namePrefix": "a-"}):
            self.write("clusters/release.yaml", deployer)
            self.cli("apply", 3, "pass: 1", UNCHECKED, "not checked: releases")
            self.cli("apply --accept releases", 0)
            self.cli("apply --baseline b.yaml --update-baseline", 0)
            self.cli("apply --baseline b.yaml", 0)
        self.write("policies/p.yaml", HOST_PID)
        self.cli("apply", 1, "fail: 1")

    def test_a_chart_that_depends_on_the_policies_is_unchecked(self):
        self.chart("policies", TEMPLATE, rule="true")
        dependency = {"name": "chart", "version": "1.0.0", "repository": "file://../policies"}
        self.write(
            "all/Chart.yaml", {"apiVersion": "v2", "name": "all", "version": "1.0.0", "dependencies": [dependency]}
        )
        source = {"spec": {"chart": "./all", "sourceRef": SOURCE}}
        self.write("clusters/release.yaml", release(chart=source, values={"chart": {"rule": FORBIDS_PID}}))
        for words in "", "-r .":
            self.cli(f"apply {words}", 3, "it may give the policies other values")
        self.write("portcullis.yaml", CONFIG | {"policies": ["all"]})
        self.cli("apply", 1, "fail: 1", absent="other values")

    def test_a_failure_of_the_machine_enters_no_baseline(self):
        self.chart("policies", TEMPLATE, rule="true")
        self.write("clusters/release.yaml", helm_release(values={"rule": FORBIDS_PID}))
        with mock.patch.dict(os.environ, TMPDIR=str(self.root / "portcullis.yaml")):
            for words in "", "-r .":
                self.cli(f"apply --no-cache --baseline b.yaml --update-baseline {words}", 2, "was not updated")

    def test_changes_since_a_revision_include_the_release(self):
        self.chart("policies", TEMPLATE, rule="true")
        self.write("clusters/release.yaml", application(path="policies", helm={"valueFiles": ["../values.yaml"]}))
        self.write("values.yaml", {"rule": "true"})
        self.commit()
        self.cli("diff --since main", 0)
        self.write("values.yaml", {"rule": FORBIDS_PID})
        self.cli("diff --since main", 1, "now denied")
        self.cli("apply --changed-since main", 1, "fail: 1")

    def test_a_namespace_does_not_change_a_cluster_wide_policy(self):
        self.write("policies/p.yaml", HOST_PID)
        self.write("clusters/release.yaml", flux("./policies", targetNamespace="kyverno"))
        self.cli("apply", 1, "fail: 1", absent="changes")

    def test_outside_git_the_resources_have_the_release(self):
        self.write("policies/p.yaml", LAX)
        self.write("apps/release.yaml", flux("./policies", patches=setting(FORBIDS_PID)))
        (self.root / ".git").rename(self.root / ".gone")
        self.cli("apply", 1, "fail: 1")


class SeveralClusters(Released):
    def setUp(self):
        super().setUp()
        self.write("policies/p.yaml", LAX)
        self.write("clusters/dev/policies.yaml", flux("./policies"))
        self.write("clusters/prod/policies.yaml", flux("./policies", patches=setting(FORBIDS_PID)))

    def test_a_manifest_must_pass_each_version(self):
        for words in "", "-r .":
            self.cli(f"apply {words}", 1, "fail: 1", "2 versions of the policies")
        self.cli("apply -r -", 1, "fail: 1", stdin=dump(pod(hostPID=True)))
        self.cli("check --strict", 0, "1 policy")
        self.cli("apply --fix", 2, "one version of the policies at a time")
        self.cli("explain", None, "uses only the first")
        self.write("apps/pod.yaml", pod())
        self.cli("apply -r .", 0)

    def test_an_exception_that_ends_in_one_cluster_makes_a_version(self):
        self.write("policies/p.yaml", HOST_PID, EXCEPTION)
        for ended, lasting in ("dev", "prod"), ("prod", "dev"):
            for name, end in (ended, "2020-01-01"), (lasting, "2999-01-01"):
                labels = {"labels": {"cleanup.kyverno.io/ttl": end}}
                self.write(f"clusters/{name}/policies.yaml", flux("./policies", commonMetadata=labels))
            self.cli("apply", 1, "fail: 1", "2 versions of the policies")

    def test_an_environment_chooses_its_version(self):
        self.environments("dev", "prod", "other")
        self.write("clusters/other/pod.yaml", pod("other"))
        self.cli("apply --environment dev", 0, absent="versions")
        self.cli("apply --environment prod", 1, "fail: 1", absent="versions")
        self.cli("apply --environment other", 1, "fail: 1", "2 versions")
        self.write("portcullis.yaml", CONFIG | {"resources": ["apps", "clusters/dev"]})
        self.cli("apply", 1, "2 versions")

    def test_variables_make_versions_too(self):
        self.write("policies/p.yaml", validating("p", "${RULE} == true"))
        for name, rule in ("dev", "true"), ("prod", "false"):
            self.write(f"clusters/{name}/policies.yaml", flux("./policies", postBuild={"substitute": {"RULE": rule}}))
        self.cli("apply", 1, "pass: 1, fail: 1")

    def test_an_exception_of_one_cluster_exempts_in_no_other(self):
        self.write("policies/p.yaml", HOST_PID)
        self.write("waivers/e.yaml", EXCEPTION)
        self.write("clusters/dev/waivers.yaml", named(flux("./waivers"), "waivers"))
        self.cli("apply -e waivers", 1, "fail: 1")
        self.environments("dev", "prod")
        self.cli("apply -e waivers --environment dev", 0)
        self.cli("apply -e waivers --environment prod", 1, "fail: 1")
        self.write("apps/pod.yaml", pod())
        self.cli("apply -e waivers -r .", 0, absent="among the resources exempt")

    def test_destinations_tell_clusters_apart(self):
        self.write("policies/p.yaml", HOST_PID)
        self.write("waivers/e.yaml", EXCEPTION)
        (self.root / "clusters/dev/policies.yaml").unlink()
        policies = [to_cluster(name, path="policies") for name in ("dev", "prod")]
        self.write("clusters/prod/policies.yaml", *policies, to_cluster("dev", path="waivers"))
        self.cli("apply -e waivers", 1, "fail: 1")
        self.write("clusters/prod/more.yaml", to_cluster("prod", path="waivers"))
        self.cli("apply -e waivers", 0, absent="versions")

    def test_a_shared_release_belongs_to_each_root(self):
        self.write("policies/p.yaml", HOST_PID)
        self.write("waivers/e.yaml", EXCEPTION)
        self.write("shared/policies.yaml", named(flux("./policies"), "policies"))
        for name in "dev", "prod":
            self.write(f"clusters/{name}/policies.yaml", flux("./shared"))
        self.write("clusters/dev/waivers.yaml", named(flux("./waivers"), "waivers"))
        self.cli("apply -e waivers", 1, "fail: 1")
        self.write("shared/waivers.yaml", self.read("clusters/dev/waivers.yaml"))
        (self.root / "clusters/dev/waivers.yaml").unlink()
        self.cli("apply -e waivers", 0, absent="versions")

    def test_one_baseline_serves_all_versions(self):
        self.write("clusters/dev/policies.yaml", flux("./policies", patches=setting("!has(object.spec.hostIPC)")))
        self.write("apps/pod.yaml", pod(hostPID=True), pod("ipc", hostIPC=True))
        self.cli("apply", 1, "fail: 2")
        for _ in range(2):
            self.cli("apply --baseline b.yaml --update-baseline", 0)
            self.cli("apply --baseline b.yaml", 0, absent="no longer occur")
        self.write("apps/pod.yaml", pod(hostPID=True), pod("ipc"))
        self.cli("apply --baseline b.yaml", 0, "1 baseline finding no longer occurs")

    def test_diff_compares_each_cluster_with_itself(self):
        strict = self.read("clusters/prod/policies.yaml")
        self.write("clusters/prod/policies.yaml", flux("./policies"))
        self.commit()
        self.write("clusters/prod/policies.yaml", strict)
        self.cli("diff --since main", 1, "now denied", "[Kustomization apps in clusters/prod]")
        self.commit()
        self.cli("diff --since main", 0)
        self.write("clusters/dev/policies.yaml", strict)
        self.cli("diff --since main", 1, "now denied", "in clusters/dev]")


class Environments(Released):
    def test_an_environment_below_the_common_directory(self):
        self.write("policies/p.yaml", HOST_PID)
        self.write("policies/dev/all.yaml", EXCEPTION, NO_IPC)
        self.write("apps/pod.yaml", pod(hostPID=True, hostIPC=True))
        environments = {"dev": {"exceptions": ["policies/dev"]}, "prod": {"policies": ["policies"]}}
        for render in False, True:
            if render:
                self.listing("p.yaml", "dev/all.yaml")
            self.write("portcullis.yaml", CONFIG | {"render": render, "environments": environments})
            self.assertEqual(
                self.verdicts("apply --environment dev"), [("no-ipc", "web", "fail"), ("p", "web", "skip")]
            )
            self.assertEqual(self.verdicts("apply --environment prod"), [("p", "web", "fail")])
            self.assertEqual(self.verdicts("apply -r apps"), [("no-ipc", "web", "fail"), ("p", "web", "fail")])


class BuiltWarnings(Released):
    def mistake(self, name, field):
        self.write("policies/typo.yaml", validating(name, f"!has(object.spec.{field})"))

    def setUp(self):
        super().setUp()
        self.write("policies/ipc.yaml", NO_IPC)
        self.mistake("typo", "hostPid")
        self.listing("ipc.yaml", "typo.yaml")

    def test_a_warning_names_its_policy_and_source(self):
        line = self.read("policies/typo.yaml").rpartition("expression")[0].count("\n") + 1
        self.cli("check --strict", 1, f"policies/typo.yaml:{line}:", "in ValidatingPolicy typo", absent="(rendered)")

    def test_an_entry_accepts_only_its_own_mistake(self):
        self.cli("check --strict --baseline b.yaml --update-baseline", 0)
        self.cli("check --strict --baseline b.yaml", 0)
        for name, field in ("typo", "hostNetwrk"), ("other", "hostPid"):
            self.mistake(name, field)
            self.cli("check --strict --baseline b.yaml", 1)

    def test_an_entry_of_0_10_is_accepted_and_narrowed(self):
        entry = {"path": "policies (rendered)", "code": "unknown-field", "field": "spec.validations[0].expression"}
        self.write("b.yaml", {"version": 4, "findings": [], "warnings": [entry | {"command": "check"}]})
        self.cli("check --strict --baseline b.yaml", 0)
        self.write("clusters/release.yaml", flux("./policies", commonMetadata={"annotations": {"a": "b"}}))
        self.cli("check --strict --baseline b.yaml", 0)
        self.cli("check --strict --baseline b.yaml --update-baseline", 0)
        self.assertEqual(
            [entry["object"] for entry in yaml.safe_load(self.read("b.yaml"))["warnings"]], ["ValidatingPolicy/typo"]
        )
        self.mistake("typo", "hostNetwrk")
        self.cli("check --strict --baseline b.yaml", 1)

    def test_an_entry_of_0_10_is_narrowed_to_each_of_its_policies(self):
        for name in "a", "b":
            policy = validating(name, "false")
            [rule] = policy["spec"]["matchConstraints"]["resourceRules"]
            policy["spec"]["matchConstraints"] = {"resourceRules": [rule | {"resources": ["secrets"]}]}
            self.write(f"policies/{name}.yaml", policy)
        self.mistake("typo", "hostIPC")
        self.listing("ipc.yaml", "typo.yaml", "a.yaml", "b.yaml")
        entry = {"path": "policies (rendered)", "code": "not-found", "count": 2, "command": "apply"}
        own = [f"ValidatingPolicy {name} matched no resource" for name in "ab"]
        for reason, expected in (own[0], own), ("for later", ["for later"] * 2):
            self.write("b.yaml", {"version": 4, "findings": [], "warnings": [entry | {"reason": reason}]})
            self.cli("apply --baseline b.yaml", 0)
            self.cli("apply --baseline b.yaml --update-baseline", 0)
            self.assertEqual([one["reason"] for one in yaml.safe_load(self.read("b.yaml"))["warnings"]], expected)
