"""The command line says what it has not checked or written, also under -q, and keeps long results short."""

import json
import re

from scenario import BINARY, PINNED, POD_RULES, ROOT, Scenario, classic, deployment, dump, obj, pod, validating

NEWER = "Kubernetes 1.99 is not a known version"
LABEL = {"patchStrategicMerge": {"metadata": {"labels": {"backup": "daily"}}}}


def sweep(condition):
    spec = {
        "schedule": "0 2 * * *",
        "matchConstraints": POD_RULES,
        "conditions": [{"name": "due", "expression": condition}],
    }
    return obj("policies.kyverno.io/v1", "DeletingPolicy", "sweep", spec=spec)


class Repository(Scenario):
    def setUp(self):
        super().setUp()
        self.write("policies/pinned.yaml", PINNED)
        self.write("cart/pod.yaml", pod("cart"))
        self.write("web/app.yaml", deployment(image="app:latest"))


class NothingIsSilent(Repository):
    def test_second_directory(self):
        for command in (
            "apply policies -r cart web -q",
            "apply policies --resource=cart ./web/",
            "explain policies -r cart web",
            "apply -r cart policies web",
        ):
            self.cli(command, 2, "has workloads and no policy", "repeat -r")
        self.cli("apply policies -r cart -r web", 1)
        self.cli("apply -r cart policies --strict", 0)

    def test_lookup_data(self):
        self.write(
            "policies/count.yaml",
            validating("count", "size(resource.List('apps/v1', 'deployments', 'default').items) == 1"),
        )
        self.cli("apply policies -r cart web", 2, "has workloads and no policy")
        self.cli("apply policies web -r cart --strict", 0)
        self.cli("apply -r cart policies web --strict", 0)
        self.cli("apply policies -r cart web/app.yaml -q", 0, "web/app.yaml were given as policies")
        self.write("portcullis.yaml", {"resources": ["cart"]})
        self.cli("apply web policies --strict", 0)

    def test_quiet_run_says_what_it_left_out(self):
        self.write("maps/map.yaml", obj("v1", "ConfigMap", "settings"))
        self.chart("chart", pod(image="{{ .Values.image }}"), image="app:latest")
        self.cli("apply policies -r cart -q", 0, absent="warning")
        self.cli("apply policies -r cart maps -q", 0, "not checked")
        self.cli("apply policies web -r cart -q", 0, "not checked")
        self.cli("apply policies -r cart,chart -q", 0, "1 input could not be checked")
        self.cli("apply policies -r cart chart -q", 0, "could not be checked")

    def test_ignored_files_are_read_if_git_fails(self):
        self.git("init -q")
        self.write(".gitignore", "web/\n")
        self.cli("apply policies -r .", 0)
        self.write(".git/index", "damaged")
        self.cli("apply policies -r .", 1, "web/app.yaml")

    def test_output_is_written_or_gets_a_message(self):
        for flags, message in {
            "-o md": "the formats are",
            "-o wide": "the formats are",
            "-o out": "out was not written",
            "-o results.yaml": "results.yaml was not written",
            "--output-dir out": "out was not written",
            "--output-format json": "use -o json",
            "-t -o json": "--table has no effect",
            "--generate-exceptions -o junit": "junit=FILE",
        }.items():
            for quiet in ("", "-q"):
                self.cli(f"apply policies -r cart {flags} {quiet}", 0, message)
        self.cli("apply policies -r cart -p --output-format json", 0, absent="warning")


class NewerKubernetes(Repository):
    def test_every_flag_and_file(self):
        for command in (
            "apply policies -r cart --strict -q",
            "validate cart",
            "check policies",
            "explain policies -r cart",
            "diff policies policies -r cart",
            "pss baseline",
            "cel eval 1",
        ):
            self.cli(command + " --kubernetes-version v1.99.2", 0, NEWER)
        self.cli("apply --pss restricted:v1.99 -r cart", 1, NEWER)
        self.assertEqual(self.cli("pss restricted:v1.99", 0, NEWER), self.cli("pss restricted", 0))
        self.write("rule.yaml", classic("pss", validate={"podSecurity": {"level": "baseline", "version": "v1.99"}}))
        self.cli("apply rule.yaml -r cart", 0, NEWER)
        self.write(
            "ns.yaml",
            obj("v1", "Namespace", "a", metadata={"labels": {"pod-security.kubernetes.io/enforce-version": "v1.99"}}),
        )
        self.cli("validate ns.yaml", 0, NEWER)
        self.write("portcullis.yaml", {"kubernetesVersion": "1.99"})
        self.cli("validate cart", 0, NEWER)

    def test_policy_can_forbid_an_unknown_field(self):
        self.write("new.yaml", pod(futureNetwork="None", volumes=[{"name": "a", "future": {"size": 1}}]))
        self.write(
            "forbid.yaml",
            validating("field", "!has(object.spec.futureNetwork)"),
            validating("volume", "object.spec.volumes.all(v, has(v.emptyDir))"),
            classic("label", mutate=LABEL),
        )
        unknown = 'unknown field "spec.futureNetwork"'
        self.cli("apply forbid.yaml -r new.yaml --kubernetes-version 1.99", 1, unknown, "fail: 2")
        self.cli("validate new.yaml --kubernetes-version 1.99", 1, unknown)
        environments = {"a": {"kubernetesVersion": "1.99", "resources": ["cart"]}, "b": {"resources": ["new.yaml"]}}
        self.write("portcullis.yaml", {"environments": environments})
        self.cli("apply forbid.yaml --only field", 0, NEWER, unknown)


class ShortText(Repository):
    def test_one_change_by_many_triggers_is_shown_once(self):
        self.write(
            "mark.yaml",
            classic("mark", "Namespace", mutate={"targets": [{"apiVersion": "v1", "kind": "Namespace"}], **LABEL}),
        )
        self.write("all.yaml", *(obj("v1", "Namespace", f"team-{i}") for i in range(6)))
        self.assertEqual(self.cli("apply mark.yaml -r all.yaml", 0).count("mutated target"), 6)

    def test_many_changes_follow_the_findings_in_groups(self):
        self.write("policies/label.yaml", classic("label", mutate=LABEL))
        self.write("all.yaml", *(pod(f"p{i}") for i in range(50)), pod(image="app:latest"))
        text = self.cli("apply policies -r all.yaml", 1, "mutated 51 objects", "and 48 more", "--limit 51")
        self.assertLess(text.index("app:latest"), text.index("backup"))
        self.assertLess(text.count("\n"), 25)
        self.assertEqual(self.cli("apply policies -r all.yaml --limit 51", 1).count("backup"), 51)

    def test_every_deletion_is_named(self):
        self.write(
            "sweep.yaml",
            sweep("object.status.phase == 'Succeeded'"),
            validating("new", "object.status.phase == 'Pending'"),
        )
        self.write("all.yaml", *(pod(f"p{i}") | {"status": {"phase": "Succeeded"}} for i in range(40)))
        self.assertEqual(self.cli("apply sweep.yaml -r all.yaml", 0).count("would delete Pod/"), 40)
        self.assertEqual(self.cli("apply sweep.yaml -r all.yaml -q", 0).count("would delete Pod/"), 40)

    def test_no_advice_gets_an_object_deleted(self):
        self.write("sweep.yaml", sweep("object.metadata.?labels.app.orValue('') == 'old'"))
        self.write("kept.yaml", pod())
        self.cli("apply sweep.yaml -r kept.yaml", 1, "resource did not match", absent="help:")

    def test_notes_have_one_line_and_a_link(self):
        self.write(
            "policies/more.yaml", classic("pss", validate={"podSecurity": {"level": "baseline", "version": "latest"}})
        )
        for command in ("migrate check policies", "convert policies --max-objects 1"):
            brief, full = (self.call(BINARY, *command.split(), *more) for more in ([], ["-v"]))
            links = re.findall(r"^(.*) See (docs/\S+)#(\S+)$", brief, re.M)
            self.assertTrue(links, brief)
            self.assertLess(len(brief), len(full))
            for line, page, anchor in links:
                self.assertLess(len(line), 160)
                self.assertIn(f'<a id="{anchor}">', (ROOT / page).read_text())
        for finding in json.loads(self.cli("migrate check policies -o json", 0))["findings"]:
            self.cli("migrate check policies -v", 0, finding["message"])

    def test_directory_without_policies(self):
        for name in "abcdefghijklmnopqrstuvwxyz":
            self.write(f"web/{name}.yaml", pod(name))
        self.assertLess(self.cli("check web", 3).count("\n"), 12)


class FirstSteps(Repository):
    def test_create_exception(self):
        command = "create exception old -n shop --policy pss-host-namespaces --any name=web --now 2030-01-01T00:00:00Z"
        for expires in ("30d", "2030-01-31"):
            self.cli(f"{command} --expires {expires} -o new/old.yaml", 0)
            self.assertIn("2030-01-31T00:00:00Z", self.read("new/old.yaml"))
        for expires in ("0d", "99999999999d", "2030-02-31"):
            self.cli(f"{command} --expires {expires}", 2, "--expires")
        self.cli("apply --pss baseline -e new -r cart", 0, "such as those of --pss", absent="did you mean")

    def test_unquoted_negation(self):
        self.write("policy.yaml", validating("host", "TEXT"))
        self.write("policy.yaml", self.read("policy.yaml").replace("TEXT", "!has(object.spec.hostPID)"))
        self.cli("check policy.yaml", 2, "put the value in quotes")

    def test_convert_names_only_charts_with_policies(self):
        self.chart("plain", pod(image="{{ .Values.image }}"))
        self.chart("guarded", "{{ if .Values.on }}\n" + dump(PINNED) + "{{ end }}\n")
        self.cli("convert . --max-objects 1", 2, "guarded is a Helm chart", "1.17", absent="plain is")

    def test_convert_finds_a_test_in_the_old_form(self):
        result = {"policy": "pinned", "rule": "main", "resources": ["cart"], "kind": "Pod", "result": "pass"}
        self.write(
            "test.yaml",
            {"name": "old", "policies": ["policies/pinned.yaml"], "resources": ["cart/pod.yaml"], "results": [result]},
        )
        self.cli("convert . -o out --max-objects 1", 0, "1 of 1 converted case passed")

    def test_converted_pod_security_passes_check(self):
        for controllers in ("none", "Deployment", "CronJob", "Deployment,CronJob"):
            policy = classic("pss", validate={"podSecurity": {"level": "restricted", "version": "latest"}})
            policy["metadata"]["annotations"] = {"pod-policies.kyverno.io/autogen-controllers": controllers}
            self.write("policy.yaml", policy)
            self.cli("check --strict -", 0, stdin=self.cli("convert policy.yaml --max-objects 200", 0))
