"""A run counts the policies and exceptions that a cluster gets (docs/repository.md, docs/configuration.md)."""

import shutil

from gitops_test import SOURCE, application, flux
from policy_samples import HOST_PID, cel_exception, merging
from scenario import POD_RULES, Scenario, classic, dump, native, obj, pod, validating

NOT_DEPLOYED = "is not deployed"
NO_IPC = validating("no-ipc", "!object.spec.?hostIPC.orValue(false)")
EXCEPTION = cel_exception("true")
REPAIR = merging("repair", {"spec": {"hostPID": False}})
NATIVE = "admissionregistration.k8s.io/v1"


class Repository(Scenario):
    def listing(self, *resources, directory="policies", **fields):
        self.write(f"{directory}/kustomization.yaml", {"resources": list(resources)} | fields)

    def commit(self):
        self.git("add -A")
        self.git("commit -q -m change")


class Unlisted(Repository):
    def setUp(self):
        super().setUp()
        self.git("init -q -b main")
        self.write("portcullis.yaml", {"policies": ["policies"], "resources": ["apps"], "render": True})
        self.write("policies/pid.yaml", HOST_PID)
        self.write("apps/pod.yaml", pod(hostPID=True))
        self.listing("pid.yaml")

    def test_an_exception_or_a_mutation_counts_only_if_it_is_built(self):
        for name, document in ("e.yaml", EXCEPTION), ("below/deep/e.yaml", EXCEPTION), ("m.yaml", REPAIR):
            self.write(f"policies/{name}", document)
            self.listing("pid.yaml", name)
            self.cli("apply", 0, absent=NOT_DEPLOYED)
            self.listing("pid.yaml")
            self.cli("apply", 1, "fail: 1", f"policies/{name}:1:1", NOT_DEPLOYED, "policies/kustomization.yaml")
            self.cli("check --strict", 1, NOT_DEPLOYED)
            self.cli("apply policies -r apps --no-config", 0, absent=NOT_DEPLOYED)
            (self.root / "policies" / name).unlink()

    def test_a_baseline_can_accept_the_warning(self):
        self.write("apps/pod.yaml", pod())
        self.write("policies/e.yaml", EXCEPTION)
        self.cli("apply --strict", 3, NOT_DEPLOYED)
        self.cli("apply --strict --baseline b.yaml --update-baseline", 0)
        self.cli("apply --strict --baseline b.yaml", 0)

    def test_a_validation_still_judges(self):
        self.write("apps/pod.yaml", pod(hostIPC=True))
        for documents in [NO_IPC], native("no-ipc", "!has(object.spec.hostIPC)"):
            self.write("policies/ci.yaml", *documents)
            self.cli("apply", 1, "no-ipc", NOT_DEPLOYED)

    def test_of_a_classic_policy_only_the_validations_count(self):
        both = classic("both", validate={"pattern": {"spec": {"=(hostIPC)": False}}})
        both["spec"]["rules"].insert(0, REPAIR["spec"]["rules"][0] | {"name": "repair"})
        self.write("policies/both.yaml", both)
        self.write("apps/pod.yaml", pod(hostPID=True, hostIPC=True))
        line = self.read("policies/both.yaml").rpartition("pattern:")[0].count("\n") + 1
        self.cli("apply", 1, "fail: 2", f"policies/both.yaml:{line}:", absent="mutated")

    def test_a_native_mutation_needs_a_built_binding(self):
        patch = {"expression": "[JSONPatch{op: 'remove', path: '/spec/hostPID'}]"}
        spec = {"matchConstraints": POD_RULES, "reinvocationPolicy": "Never"}
        spec["mutations"] = [{"patchType": "JSONPatch", "jsonPatch": patch}]
        self.write("policies/m.yaml", obj(NATIVE, "MutatingAdmissionPolicy", "m", spec=spec))
        self.write("policies/b.yaml", obj(NATIVE, "MutatingAdmissionPolicyBinding", "m", spec={"policyName": "m"}))
        self.listing("pid.yaml", "m.yaml", "b.yaml")
        self.cli("apply", 0)
        self.listing("pid.yaml", "m.yaml")
        self.cli("apply", 1, "fail: 1", NOT_DEPLOYED)

    def test_an_unused_component_does_not_count(self):
        self.write("policies/waivers/e.yaml", EXCEPTION)
        self.listing("e.yaml", directory="policies/waivers", kind="Component")
        self.listing("pid.yaml", components=["waivers"])
        self.cli("apply", 0, absent=NOT_DEPLOYED)
        self.listing("pid.yaml")
        self.cli("apply", 1, "fail: 1", NOT_DEPLOYED)

    def test_an_exception_among_the_resources(self):
        self.write("apps/e.yaml", EXCEPTION)
        self.listing("pod.yaml", "e.yaml", directory="apps")
        self.cli("apply --exceptions-within-resources", 0, absent=NOT_DEPLOYED)
        self.listing("pod.yaml", directory="apps")
        self.cli("apply --exceptions-within-resources", 1, "fail: 1", NOT_DEPLOYED)

    def test_a_named_file_counts(self):
        self.write("policies/e.yaml", EXCEPTION)
        for words in "-e policies/e.yaml", "policies/e.yaml policies", "policies 'policies/e*.yaml'":
            self.cli(f"apply {words}", 0, absent=NOT_DEPLOYED)

    def test_a_file_that_is_deployed_in_another_way_counts(self):
        self.write("policies/extra/e.yaml", EXCEPTION)
        for name, deployer in (
            ("clusters/flux.yaml", flux("./policies/extra")),
            ("clusters/argo.yaml", application(path="policies/extra")),
            ("clusters/argo.yaml", application(path="policies", directory={"recurse": True})),
            ("clusters/kustomization.yaml", {"resources": ["../policies/extra/e.yaml"]}),
        ):
            self.write(name, deployer)
            self.cli("apply", 0, absent=NOT_DEPLOYED)
            (self.root / name).unlink()
        self.write("clusters/flux.yaml", flux("./policies"))
        self.cli("apply", 1, NOT_DEPLOYED)

    def test_a_release_beside_the_policies_counts_if_it_is_deployed_itself(self):
        self.write("policies/extra/e.yaml", EXCEPTION)
        self.write("policies/sync/release.yaml", flux("./policies/extra"))
        self.listing("pid.yaml", "sync/release.yaml")
        self.cli("apply", 0, absent=NOT_DEPLOYED)
        self.listing("pid.yaml")
        for deployer in flux("./policies/sync") | {"metadata": {"name": "root"}}, application(path="policies/sync"):
            self.write("clusters/root.yaml", deployer)
            self.cli("apply", 0, absent=NOT_DEPLOYED)

    def test_a_release_counts_in_a_fork_too(self):
        self.git("remote add origin https://git.example/somebody/fork.git")
        self.write("policies/extra/e.yaml", EXCEPTION)
        url = {"url": "https://git.example/team/home.git"}
        source = obj("source.toolkit.fluxcd.io/v1", "GitRepository", SOURCE["name"], spec=url)
        for deployer, status in (
            (flux("./policies/extra"), 0),
            (application(path="policies/extra"), 0),
            (application(path="policies", directory={"recurse": True}), 0),
            (flux("./"), 1),
        ):
            self.write("clusters/release.yaml", source, deployer)
            self.assertEqual("exempted: 1" in self.cli("apply", status), status == 0)

    def test_a_file_that_is_listed_through_a_link_is_deployed(self):
        self.write("policies/a.yaml", EXCEPTION)
        (self.root / "policies/link.yaml").symlink_to("a.yaml")
        self.listing("pid.yaml", "link.yaml")
        self.cli("apply", 0, absent=NOT_DEPLOYED)

    def test_a_failed_build_proves_nothing(self):
        self.write("policies/e.yaml", EXCEPTION)
        self.listing("pid.yaml", "absent.yaml")
        self.cli("apply", 2, absent=NOT_DEPLOYED)

    def test_diff_shows_that_a_validation_has_left_or_joined_the_build(self):
        self.write("policies/ipc.yaml", NO_IPC)
        self.listing("pid.yaml", "ipc.yaml", namePrefix="prod-")
        self.commit()
        shutil.copytree(self.root / "policies", self.root / "old")
        self.listing("ipc.yaml", namePrefix="prod-")
        for command in "diff --since main", "diff old policies":
            self.cli(command, 1, "now admitted", "ValidatingPolicy p has left the build")
        self.commit()
        self.cli("diff --since main", 0, absent="has left")
        self.listing("pid.yaml", "ipc.yaml", namePrefix="prod-")
        self.cli("diff --since main", 1, "now denied", absent="has left")

    def test_diff_notices_that_a_release_no_longer_deploys_an_exception(self):
        self.write("policies/extra/e.yaml", EXCEPTION)
        self.write("clusters/flux.yaml", flux("./policies/extra"))
        self.commit()
        (self.root / "clusters/flux.yaml").unlink()
        self.cli("diff --since main", 1, "now denied")


class PerEnvironment(Repository):
    def setUp(self):
        super().setUp()
        self.git("init -q -b main")
        environments = {"dev": {"exceptions": ["dev"]}, "prod": {"policies": ["prod"]}}
        self.write("portcullis.yaml", {"policies": ["common"], "resources": ["apps"], "environments": environments})
        self.write("common/pid.yaml", HOST_PID)
        self.write("dev/e.yaml", EXCEPTION)
        self.write("prod/ipc.yaml", NO_IPC)
        self.write("apps/pod.yaml", pod(hostPID=True, hostIPC=True))

    def test_each_environment_adds_its_own(self):
        self.assertEqual(self.verdicts("apply --environment dev --show-passes", 0), [("p", "web", "skip")])
        self.assertEqual(
            self.verdicts("apply --environment prod", 1), [("no-ipc", "web", "fail"), ("p", "web", "fail")]
        )
        self.cli("apply", 1, "fail: 2", "exempted: 1")

    def test_explain_takes_one_environment(self):
        self.cli("explain --environment prod", 1, "no-ipc")
        self.cli("explain --environment dev", 0, absent="no-ipc")
        self.cli("explain", 1, "choose an environment with --environment")

    def test_check_sees_every_environment(self):
        self.cli("check --strict", 0, "2 policies", "1 exception")
        self.write("prod/ipc.yaml", validating("no-ipc", "object.spec.("))
        self.cli("check", 2, "prod/ipc.yaml")

    def test_environments_may_have_policies_of_one_name_and_none_in_common(self):
        self.write("dev/e.yaml", validating("no-ipc", "true"))
        environments = {name: {"policies": [name]} for name in ("dev", "prod")}
        self.write("portcullis.yaml", {"resources": ["apps"], "environments": environments})
        self.cli("check --strict", 0, "2 policies")
        self.cli("apply", 1, "pass: 1, fail: 1")

    def test_diff_compares_each_environment_with_itself(self):
        policy, binding = native("bound", "false")
        self.write("prod/ipc.yaml", policy, binding)
        self.write("apps/pod.yaml", pod())
        self.commit()
        self.write("prod/ipc.yaml", policy)
        self.cli("diff --since main", 1, "now admitted", "[prod]", absent="[dev]")


class LastException(Repository):
    def setUp(self):
        super().setUp()
        self.write("p.yaml", HOST_PID)
        self.write("r.yaml", pod())
        self.write("exceptions/README.md", "One file for each exception.\n")

    def test_a_directory_of_exceptions_may_be_empty(self):
        for path in "exceptions", "'exceptions/*.yaml'", "'exceptions/**/*.yaml'":
            self.cli(f"apply p.yaml -r r.yaml -e {path} --strict", 0, "pass: 1")
            self.cli(f"check p.yaml -e {path} --strict", 0)

    def test_git_may_remove_it_with_its_last_file(self):
        for path in "gone", "'gone/*.yaml'":
            self.cli(f"apply p.yaml -r r.yaml -e {path}", 0, "warning: no exceptions were read from gone", "pass: 1")
        self.cli("apply p.yaml -r r.yaml -e exceptions", 0, absent="warning")

    def test_other_paths_must_lead_to_a_file(self):
        for words in "p.yaml -e exceptions/e.yaml", "p.yaml -e oci://127.0.0.1:1/e", "p.yaml missing", "exceptions":
            self.cli(f"apply {words} -r r.yaml", 2)

    def test_diff_shows_its_deletion(self):
        self.git("init -q -b main")
        self.write("r.yaml", pod(hostPID=True))
        self.write("exceptions/e.yaml", dump(EXCEPTION))
        self.commit()
        (self.root / "exceptions/e.yaml").unlink()
        self.cli("diff --since main p.yaml -r r.yaml -e exceptions", 1, "now denied")
        self.commit()
        self.cli("diff --since main p.yaml -r r.yaml -e exceptions", 0)

    def test_its_kustomization_may_list_nothing(self):
        self.listing(directory="exceptions")
        self.cli("apply p.yaml -r r.yaml -e exceptions --render --strict", 0, "pass: 1")
