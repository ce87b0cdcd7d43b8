"""A red run says why, in every format, and one `--update-baseline` makes it green until the next hole. Needs helm and kubectl."""

import json
import os
import re
import resource
import subprocess
import xml.etree.ElementTree as ET
from unittest import mock

from scenario import BINARY, PINNED, Scenario, classic, deployment, dump, obj, pod, validating

import yaml

FORMATS = ["text", "table", "json", "yaml", "report", "sarif", "junit", "github", "gitlab", "markdown", "html"]
BASELINE = "--baseline known.yaml"
TWICE = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\n  labels:\n    app: a\n    app: a\n"
BROKEN = "apiVersion: v1\nkind: Pod\nmetadata:\n\tname: web\n"


def queue(name="jobs", group="example.com", **spec):
    return obj(group + "/v1", "Queue", name, spec=spec)


def crd(**properties):
    schema = {"type": "object", "properties": {"spec": {"type": "object", "properties": properties}}}
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
    spec = {
        "group": "example.com",
        "scope": "Namespaced",
        "names": {"kind": "Queue", "plural": "queues"},
        "versions": [version],
    }
    return obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "queues.example.com", spec=spec)


def remote_release(name):
    source = {"repoURL": "https://charts.example", "chart": name, "targetRevision": "1.0.0"}
    return obj("argoproj.io/v1alpha1", "Application", name, spec={"source": source})


def rollout(image="app:1", replicas=1, privileged=(False, True)):
    containers = [
        {"name": f"c{i}", "image": image, "securityContext": {"privileged": one}} for i, one in enumerate(privileged)
    ]
    return obj(
        "argoproj.io/v1alpha1",
        "Rollout",
        "web",
        spec={"replicas": replicas, "template": {"spec": {"containers": containers}}},
    )


def ending_of(form, text):
    """The exit status, and the counts of checked and unchecked objects, as a reader of the format finds them."""
    if form in ("json", "yaml"):
        found = yaml.safe_load(text)["summary"]
    elif form == "sarif":
        found = json.loads(text)["runs"][0]["invocations"][0]["properties"]
    elif form == "html":
        found = json.loads(text.split('id="run">')[1].split("</script>")[0])["ending"]
    elif form == "gitlab":
        found = json.loads(text)[-1]["run"]
    elif form == "junit":
        found = {one.get("name"): one.get("value") for one in ET.fromstring(text).iter("property")}  # noqa: S314
    elif form == "report":
        found = {
            key.removeprefix("portcullis/"): value
            for key, value in yaml.safe_load(text)["metadata"]["annotations"].items()
        }
    else:
        (status,) = set(re.findall(r"exit status:? (\d+)", text, re.I))
        return int(status), *map(int, re.search(r"(\d+) objects? checked, (\d+) unchecked", text).groups())
    return tuple(int(found[name]) for name in ("exitStatus", "checkedObjects", "uncheckedObjects"))


class Gate(Scenario):
    def setUp(self):
        super().setUp()
        self.git("init -q")
        self.write("app/pod.yaml", pod())

    def run_in(self, command, directory=".", **options):
        return subprocess.run(
            [BINARY, *command.split()],
            cwd=self.root / directory,
            capture_output=True,
            text=True,
            check=False,
            **options,
        )

    def closing(self, command, status):
        """What standard error has from the line with the exit status on."""
        done = self.run_in(command)
        self.assertEqual(done.returncode, status, done.stderr)
        start = f"exit status {status}: "
        self.assertEqual(done.stderr.count(start), 1, done.stderr)
        return done.stderr[done.stderr.index(start) :]


class Causes(Gate):
    def test_the_last_lines_name_each_cause(self):
        self.write("app/twice.yaml", TWICE % "a")
        self.write("app/queue.yaml", queue())
        self.chart("app/web", pod(image="{{ .Values.image }}"))
        causes = [
            "app/twice.yaml:7:5",
            "missing-schemas",
            "app/queue.yaml",
            "templates",
            "app/web/templates/all.yaml",
            "--update-baseline",
        ]
        for status, path, content, cause in (
            (3, "app/pod.yaml", pod(), "1 warning"),
            (1, "app/bad.yaml", pod("BAD"), "1 finding"),
            (2, "app/broken.yaml", BROKEN, "1 input error: app/broken.yaml:4"),
        ):
            self.write(path, content)
            causes.append(cause)
            for flags in "", "-q", "-o json", "-v":
                lines = self.closing("validate app --strict " + flags, status)
                self.assertEqual([text for text in causes if text not in lines], [], lines)
                self.assertNotIn("--accept", lines)

    def test_other_causes(self):
        self.write("audit.yaml", {**PINNED, "spec": {**PINNED["spec"], "validationFailureAction": "Audit"}})
        self.write("latest.yaml", pod(image="app:latest"))
        self.write("map.yaml", obj("v1", "ConfigMap", "a"))
        self.write("queue.yaml", queue())
        self.assertIn(
            "--warn-exit-code", self.closing("apply audit.yaml -r latest.yaml --audit-warn --warn-exit-code 7 -q", 7)
        )
        self.assertIn("nothing was checked", self.closing("apply audit.yaml -r map.yaml -q", 3))
        self.assertIn("nothing was checked", self.closing("validate queue.yaml -q", 3))
        self.assertIn("--fail-on", self.closing("validate app queue.yaml --fail-on missing-schemas -q", 3))
        self.cli("validate app", 0, absent="exit status")

    def test_check_test_and_diff_name_their_causes(self):
        self.write("pinned.yaml", PINNED)
        self.write("other.yaml", classic("other", validate={"pattern": {"spec": {"hostname": "?*"}}}))
        self.write(
            "unused.yaml",
            {
                **validating("unused", "true"),
                "spec": {**validating("unused", "true")["spec"], "variables": [{"name": "a", "expression": "1"}]},
            },
        )
        self.write("broken.yaml", BROKEN)
        self.write("map.yaml", obj("v1", "ConfigMap", "a"))
        result = {"policy": "pinned", "rule": "main", "resources": ["web"], "kind": "Pod", "result": "fail"}
        self.write(
            "wrong.yaml",
            obj(
                "cli.kyverno.io/v1alpha1",
                "Test",
                "a",
                policies=["pinned.yaml"],
                resources=["app/pod.yaml"],
                results=[result],
            ),
        )
        for command, status, cause in (
            ("check unused.yaml --strict", 1, "1 warning or unchecked input, with --strict"),
            ("check pinned.yaml broken.yaml -o sarif", 2, "1 input error: broken.yaml:4"),
            ("check app", 3, "no policy was found"),
            ("test wrong.yaml -o junit", 1, "1 test failed"),
            ("test wrong.yaml broken.yaml", 2, "also: 1 test failed"),
            ("test app", 3, "no test passed"),
            ("diff pinned.yaml other.yaml -r app -o json", 1, "1 difference"),
            ("diff pinned.yaml other.yaml -r app -r broken.yaml", 2, "broken.yaml:4"),
            ("diff pinned.yaml other.yaml -r map.yaml", 3, "nothing was checked"),
        ):
            with self.subTest(command):
                self.assertIn(cause, self.closing(command, status))

    def test_causes_come_before_other_warnings(self):
        self.write("old.yaml", pod("old", nodeSelector={"beta.kubernetes.io/os": "linux"}))
        self.write("twice.yaml", TWICE % "a")
        for inputs in ".", "old.yaml twice.yaml":
            errors = self.run_in(f"validate {inputs} --strict").stderr
            self.assertLess(errors.index("twice.yaml"), errors.index("old.yaml"), errors)

    def test_every_format_has_the_ending(self):
        self.write("app/queue.yaml", queue())
        self.chart("app/web", pod(image="{{ .Values.image }}"))
        for status, errors in (3, 0), (2, 1):
            if errors:
                self.write("app/broken.yaml", BROKEN)
            self.cli("validate app --strict " + " ".join(f"-o {name}=out.{name}" for name in FORMATS), status)
            out = {name: self.read("out." + name) for name in FORMATS}
            counts = {
                "exitStatus": status,
                "errors": errors,
                "checkedObjects": 1,
                "uncheckedObjects": 1,
                "uncheckedInputs": 1,
            }
            invocation = json.loads(out["sarif"])["runs"][0]["invocations"][0]
            page = json.loads(out["html"].split('id="run">')[1].split("</script>")[0])
            junit = ET.fromstring(out["junit"])  # noqa: S314
            notes = yaml.safe_load(out["report"])["metadata"]["annotations"]
            for found in (
                json.loads(out["json"])["summary"],
                yaml.safe_load(out["yaml"])["summary"],
                invocation["properties"],
                page["ending"],
                {one.get("name"): int(one.get("value")) for one in junit.iter("property")},
                {name: int(notes["portcullis/" + name]) for name in counts},
            ):
                self.assertEqual({name: found[name] for name in counts}, counts)
            self.assertEqual((invocation["exitCode"], junit.get("errors")), (status, "1"))
            self.assertIn("::error ", out["github"])
            for name in "text", "table", "github":
                self.assertIn(
                    f"unchecked: 2 (1 object and 1 other input), {'input errors: 1, ' * errors}exit status: {status}",
                    out[name],
                )
            self.assertIn(f"exit status {status}: ", json.loads(out["gitlab"])[-1]["description"])
            head = out["markdown"].split("| pass")[0]
            self.assertIn(
                f"**Exit status {status}.** 1 workload among 1 object checked, 1 unchecked; 1 input unchecked", head
            )
            self.assertNotIn("no failures", head)
            for name, text in out.items():
                self.assertEqual("broken.yaml" in text, errors == 1, name)

    def test_every_format_has_every_ending(self):
        self.write("audit.yaml", {**PINNED, "spec": {**PINNED["spec"], "validationFailureAction": "Audit"}})
        for name, content in {
            "latest": pod("latest", "app:latest"),
            "map": obj("v1", "ConfigMap", "a"),
            "queue": queue(),
            "twice": TWICE % "a",
            "broken": BROKEN,
        }.items():
            self.write(name + ".yaml", content)
        for command, *ending in (
            ("validate app", 0, 1, 0),
            ("validate app queue.yaml", 0, 1, 1),
            ("apply audit.yaml -r app,latest.yaml --audit-warn", 0, 2, 0),
            ("apply audit.yaml -r app,latest.yaml", 1, 2, 0),
            ("apply audit.yaml -r latest.yaml,queue.yaml --validate=strict --strict", 1, 1, 1),
            ("validate app broken.yaml", 2, 1, 0),
            ("apply audit.yaml -r map.yaml", 3, 1, 0),
            ("validate app twice.yaml --strict", 3, 2, 0),
            ("validate app queue.yaml --strict", 3, 1, 1),
            ("validate app queue.yaml --fail-on missing-schemas", 3, 1, 1),
            ("apply audit.yaml -r latest.yaml --audit-warn --warn-exit-code 7", 7, 1, 0),
        ):
            self.cli(command + " -v" + "".join(f" -o {form}=out.{form}" for form in FORMATS), ending[0])
            outputs = [(form, self.read("out." + form)) for form in FORMATS]
            outputs += [(form, self.cli(f"{command} -o {form}", ending[0])) for form in ("github", "gitlab")]
            for form, text in outputs:
                with self.subTest(command=command, form=form):
                    if form == "gitlab" and command == "validate app":
                        self.assertEqual(json.loads(text), [])
                    else:
                        self.assertEqual(ending_of(form, text), tuple(ending))

    def test_sarif_names_the_object(self):
        stream = dump(pod("first", hostPID=True), pod("second", hostPID=True))
        results = json.loads(self.cli("apply -r - -o sarif", 1, stdin=stream))["runs"][0]["results"]
        self.assertEqual(
            [result["message"]["text"].split(": ")[0] for result in results],
            ["Pod/default/first", "Pod/default/second"],
        )

    def test_a_failed_write_is_an_error(self):
        if not os.path.exists("/dev/full"):
            self.skipTest("no /dev/full")
        self.assertIn(
            "/dev/full", self.closing("validate app -o gitlab=first.json -o junit=/dev/full -o json=out.json", 2)
        )
        self.assertEqual(json.loads(self.read("out.json"))["summary"]["exitStatus"], 2)
        self.assertEqual(json.loads(self.read("first.json")), [])

    def test_a_full_temporary_directory_loses_nothing(self):
        self.write(
            "many.yaml",
            "".join(
                f"---\n{{apiVersion: v1, kind: Pod, metadata: {{name: p{i}}}, spec: {{containers: [{{name: a, image: 'a:latest'}}]}}}}\n"
                for i in range(300)
            ),
        )
        self.write(
            "long.yaml", classic("long", validate={**PINNED["spec"]["rules"][0]["validate"], "message": "word " * 2000})
        )
        done = self.run_in(
            "apply long.yaml -r many.yaml -o junit",
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (100_000, 100_000)),
        )
        self.assertGreater(len(done.stdout), 5 << 20)
        self.assertEqual((done.returncode, len(list(ET.fromstring(done.stdout).iter("failure")))), (1, 300))  # noqa: S314


class Holes(Gate):
    def holes(self):
        """For each kind of hole, a way to make one more."""
        yield lambda name: self.write(f"app/{name}.yaml", TWICE % name)
        yield lambda name: self.write("app/queues.yaml", *(queue(one) for one in sorted({"first", name})))
        yield lambda name: self.write(f"app/{name}-release.yaml", remote_release(name))
        yield lambda name: self.write(
            f"app/{name}.yaml.j2", "apiVersion: v1\nkind: Pod\nmetadata: {name: {{ name }}}\n"
        )
        yield lambda name: self.chart(f"app/{name}-chart", pod(image="{{ .Values.image }}"))
        yield lambda name: self.write(
            f"app/{name}-port.yaml",
            obj("v1", "Service", name, spec={"type": "NodePort", "ports": [{"port": 80, "nodePort": 80}]}),
        )

    def test_only_new_holes_fail(self):
        for command in "validate app", "apply -r app --validate=strict":
            for number, make in enumerate(self.holes()):
                with self.subTest(command=command, hole=number):
                    subprocess.run(["rm", "-rf", "app", "known.yaml"], cwd=self.root, check=True)
                    self.write("app/pod.yaml", pod())
                    make("first")
                    self.cli(command + " --strict", 3)
                    self.cli(f"{command} {BASELINE} --update-baseline", 0)
                    self.cli(f"{command} {BASELINE} --strict", 0)
                    make("second")
                    lines = self.closing(f"{command} {BASELINE} --strict", 3)
                    self.assertTrue("second" in lines and "first" not in lines, lines)

    def test_entries_do_not_depend_on_lines_or_the_working_directory(self):
        for make in self.holes():
            make("first")
        self.write("app/copies/kustomization.yaml", {"resources": ["binding.yaml"], "namespace": "shop"})
        self.write(
            "app/copies/binding.yaml",
            obj(
                "rbac.authorization.k8s.io/v1",
                "ClusterRoleBinding",
                "a",
                subjects=[{"kind": "ServiceAccount", "name": "a"}],
                roleRef={"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "a"},
            ),
        )
        self.cli(f"validate app {BASELINE} --strict --update-baseline", 0)
        known = self.read("known.yaml")
        for entry in yaml.safe_load(known)["unchecked"] + yaml.safe_load(known)["warnings"]:
            self.assertTrue(entry["path"].startswith("app/") and entry["reason"], entry)
        self.write("app/first.yaml", "# a comment\n\n" + self.read("app/first.yaml"))
        for flags in "--strict", "--update-baseline":
            for directory, command in (
                ("app", "validate . --baseline ../known.yaml"),
                (".", f"validate {self.root}/app {BASELINE}"),
            ):
                done = self.run_in(f"{command} {flags}", directory)
                self.assertEqual((done.returncode, self.read("known.yaml")), (0, known), done.stderr)

    def test_reasons_are_only_for_people(self):
        for make in self.holes():
            make("first")
        command = f"validate app {BASELINE} --strict"
        self.cli(command + " --update-baseline", 0)
        known = yaml.safe_load(self.read("known.yaml"))
        for entry in known["unchecked"] + known["warnings"]:
            entry["reason"] = "agreed with the shop team"
        self.write("known.yaml", known)
        self.cli(command, 0, absent="no longer")
        self.cli(command + " --update-baseline", 0)
        self.assertEqual(yaml.safe_load(self.read("known.yaml")), known)

    def test_an_object_without_a_schema_is_accepted_with_its_fields(self):
        command = f"validate app {BASELINE} --strict"
        self.write("app/queue.yaml", queue(size=1, topics=[{"name": "a"}]))
        self.cli(command + " --update-baseline", 0)
        labelled = {"metadata": {"name": "jobs", "labels": {"team": "shop"}}}
        self.write("app/queue.yaml", queue(topics=[{"name": "b"}, {"name": "c"}], size=2) | labelled)
        self.cli(command, 0)
        for spec in (
            {"size": "1", "topics": [{"name": "a"}]},
            {"size": 1},
            {"size": 1, "topics": [{"name": "a"}, {"nmae": "b"}]},
        ):
            self.write("app/queue.yaml", queue(**spec))
            self.assertIn("Queue/jobs: its fields are not those that the baseline accepts", self.closing(command, 3))
        for change in {"kind": "Topic"}, {"apiVersion": "example.com/v2"}, {"metadata": {"name": "other"}}:
            self.write("app/queue.yaml", queue(size=1, topics=[{"name": "a"}]) | change)
            self.cli(command, 3)

    def test_policies_see_every_value_of_an_object_without_a_schema(self):
        self.write("small.yaml", classic("small", "Queue", validate={"pattern": {"spec": {"size": "<5"}}}))
        command = f"apply small.yaml -r app --validate=strict {BASELINE} --strict"
        self.write("app/queue.yaml", queue(size=1))
        self.cli(command + " --update-baseline", 0)
        self.write("app/queue.yaml", queue(size=9))
        self.cli(command, 1, "spec.size")

    def test_pods_of_a_custom_resource_are_accepted_with_their_values(self):
        self.write("named.yaml", classic("named", "Rollout", validate={"pattern": {"metadata": {"name": "?*"}}}))
        for policies in "", "named.yaml":
            command = f"apply {policies} --pss baseline -r app {BASELINE} --strict"
            self.write("app/rollout.yaml", rollout())
            self.cli(command + " --update-baseline", 0)
            self.write(
                "app/rollout.yaml", rollout("app:2", 3) | {"metadata": {"name": "web", "labels": {"team": "shop"}}}
            )
            self.cli(command, 0)
            for privileged in (True, True), (True, False), (False, True, True):
                self.write("app/rollout.yaml", rollout(privileged=privileged))
                self.assertIn(
                    "Rollout/web: its fields are not those that the baseline accepts", self.closing(command, 3)
                )

    def test_an_entry_with_the_digest_of_the_fields_stays_valid(self):
        entry = {
            "path": "app/rollout.yaml",
            "object": "Rollout/web",
            "class": "releases",
            "code": "pods",
            "digest": "66bc308c2551",
        }
        self.write("known.yaml", {"version": 2, "unchecked": [entry]})
        command = f"apply -r app {BASELINE} --strict"
        self.write("app/rollout.yaml", rollout(privileged=[False]))
        self.cli(command, 0, absent="no longer")
        self.cli(command + " --update-baseline", 0)
        self.write("app/rollout.yaml", rollout(privileged=[True]))
        self.cli(command, 3)

    def test_a_warning_does_not_stand_in_for_another(self):
        def service(*node_ports):
            return obj(
                "v1",
                "Service",
                "a",
                spec={
                    "type": "NodePort",
                    "ports": [{"name": f"p{i}", "port": 80 + i, "nodePort": port} for i, port in enumerate(node_ports)],
                },
            )

        unused = [
            classic(name, kind, validate={"pattern": {"spec": {}}})
            for name, kind in (("a", "Job"), ("b", "Pod"), ("a", "Pod"), ("b", "Job"))
        ]
        for command, path, before, after in (
            ("validate app", "app/a.yaml", [service(80, 30001)], [service(30001, 80)]),
            ("validate app", "app/a.yaml", [TWICE % "a"], [TWICE % "b"]),
            ("validate app", "app/a.yaml", [TWICE % "a"], [(TWICE % "a").replace("app:", "team:")]),
            ("validate app", "app/a.yaml", [TWICE % "a"], [TWICE % "a" + "    team: a\n    team: a\n"]),
            ("apply policies.yaml -r app/pod.yaml", "policies.yaml", unused[:2], unused[2:]),
        ):
            with self.subTest(after=after):
                self.write(path, *before)
                self.cli(f"{command} {BASELINE} --update-baseline", 0)
                self.write(path, "# moved\n\n", *before)
                self.cli(f"{command} {BASELINE} --strict", 0)
                self.write(path, *after)
                self.cli(f"{command} {BASELINE} --strict", 3)

    def test_an_update_keeps_what_it_could_not_see(self):
        self.write("app/queue.yaml", queue())
        self.write("other/queue.yaml", queue())
        self.write("other/pod.yaml", pod())
        self.write("unused.yaml", PINNED, classic("unused", "Service", validate={"pattern": {"spec": {}}}))
        commands = [f"validate app {BASELINE}", f"validate other {BASELINE}", f"apply unused.yaml -r app {BASELINE}"]
        for command in commands:
            self.cli(command + " --strict", 3 if (self.root / "known.yaml").exists() else 2)
            self.cli(command + " --update-baseline", 0)
        for command in commands:
            self.cli(command + " --strict", 0, absent="no longer")
        (self.root / "app/queue.yaml").unlink()
        self.cli(commands[0] + " --strict", 0, "1 unchecked input or warning no longer occurs")
        self.cli(commands[0] + " --update-baseline", 0)
        self.assertEqual(
            [entry["path"] for entry in yaml.safe_load(self.read("known.yaml"))["unchecked"]], ["other/queue.yaml"]
        )

    def test_what_is_never_recorded(self):
        self.write("queue.yaml", queue())
        self.chart("web", pod(image="{{ .Values.image }}"), image="app:1")
        self.write("broken.yaml", BROKEN)
        for arguments, status in (
            ("queue.yaml", 3),
            ("app queue.yaml --fail-on missing-schemas", 3),
            ("app broken.yaml", 2),
            ("app web --render", 2),
            ("app queue.yaml --schemas http://127.0.0.1:1", 2),
        ):
            with self.subTest(arguments), mock.patch.dict(os.environ, PATH="/nonexistent"):
                for flags in "--update-baseline", "--strict":
                    self.cli(f"validate {arguments} {BASELINE} {flags}", status)

    def test_objects_that_apply_rejects(self):
        old = {**deployment(), "apiVersion": "extensions/v1beta1"}
        self.write("app/old.yaml", old, obj("v1", "ConfigMap", "a", data={"count": 1}))
        self.cli("apply -r app", 2)
        self.cli(f"apply -r app {BASELINE} --update-baseline", 0)
        self.cli(f"apply -r app {BASELINE} --strict", 0, "unchecked: 2")
        old["spec"]["template"]["spec"]["hostPID"] = True
        self.write("app/old.yaml", old)
        self.cli(f"apply -r app {BASELINE}", 2, "extensions/v1beta1")

    def test_what_does_not_render(self):
        self.write("app/overlay/kustomization.yaml", {"resources": ["absent.yaml"]})
        self.write("app/nameless.yaml", {"apiVersion": "v1", "metadata": {"name": "a"}})
        command = f"validate app --render --strict {BASELINE}"
        self.cli(command + " --update-baseline --fetch-charts", 0, "app/overlay: warning")
        self.cli(command + " --update-baseline", 0)
        self.cli(command, 0, "app/overlay: warning", "unchecked: 2")
        with mock.patch.dict(os.environ, PATH="/nonexistent"):
            self.cli(command + " --update-baseline --no-cache", 2, "in PATH")
        self.cli(command, 0)
        self.write("app/nameless.yaml", {"apiVersion": "v1", "metadata": {"name": "b"}})
        self.cli(command, 2, "1 input error: app/nameless.yaml")

    def test_a_failed_build_is_accepted_until_one_of_its_files_changes(self):
        self.chart("app", "{{ .Values.broken", image="app:1")
        self.chart("app/charts/db", pod("db"))
        self.write("app/values-prod.yaml", {"image": "app:2"})
        self.write("other/pod.yaml", pod())
        command = "validate app other --render --strict --baseline app/known.yaml"
        for file in (
            "values.yaml",
            "values-prod.yaml",
            "templates/_helpers.tpl",
            "charts/db/values.yaml",
            "charts/db/templates/all.yaml",
        ):
            with self.subTest(file):
                self.cli(command + " --update-baseline", 0)
                self.write("app/README.md", file)
                self.cli(command, 0)
                self.write("app/" + file, "# changed\n")
                self.cli(command, 2, "app")

    def test_entries_without_a_digest_stay_valid(self):
        self.write("app/overlay/kustomization.yaml", {"resources": ["absent.yaml"]})
        self.write("app/pod.yaml", pod())
        self.write(
            "known.yaml",
            {
                "version": 2,
                "unchecked": [
                    {"path": "app/overlay", "class": "invalid", "code": "invalid", "reason": "it does not build"}
                ],
            },
        )
        command = f"validate app --render --strict {BASELINE}"
        self.cli(command, 0)
        self.cli(command + " --update-baseline", 0)
        self.assertEqual(
            [bool(entry["digest"]) for entry in yaml.safe_load(self.read("known.yaml"))["unchecked"]], [True]
        )

    def test_a_removed_version_of_a_group_that_remains(self):
        self.write("app/old.yaml", obj("admissionregistration.k8s.io/v1beta1", "MutatingWebhookConfiguration", "old"))
        self.cli("apply -r app --validate=strict", 1, "did you mean apiVersion admissionregistration.k8s.io/v1")

    def test_a_privileged_namespace_hides_no_new_violation(self):
        self.write(
            "app/namespace.yaml",
            obj(
                "v1", "Namespace", "default", metadata={"labels": {"pod-security.kubernetes.io/enforce": "privileged"}}
            ),
        )
        self.write("app/pod.yaml", pod(hostPID=True))
        self.cli(f"apply -r app {BASELINE} --update-baseline", 0)
        self.cli(f"apply -r app {BASELINE} --strict", 0)
        self.write("app/pod.yaml", pod(hostPID=True, hostNetwork=True))
        self.cli(f"apply -r app {BASELINE} --strict", 3, "enforces privileged")

    def test_own_files_are_not_counted_as_skipped(self):
        self.write("portcullis.yaml", {"baseline": "known.yaml"})
        self.cli("validate . --update-baseline", 0)
        self.cli("validate .", 0, absent="skipped")


class Schemas(Gate):
    def setUp(self):
        super().setUp()
        self.write("app/crd.yaml", crd(size={"type": "integer"}))

    def test_a_catalogue_never_overrides_a_crd(self):
        for group in "example.com", "example.com.example.com", "queues.example.com":
            self.write(f"catalog/{group}/queue_v1.json", '{"type": "object"}')
        for change in {"kind": "QUEUE"}, {"kind": "queue"}, {"apiVersion": "example.com/v2"}:
            self.write("app/queue.yaml", {**queue(), **change})
            self.cli("validate app --schemas catalog", 1, "did you mean")

    def test_a_garbled_group(self):
        for group, status in ("example.com.example.com", 1), ("queues.example.com", 1), ("other.example.com", 0):
            self.write("app/queue.yaml", queue(group=group))
            self.cli(
                "validate app", status, "did you mean apiVersion example.com/v1?" if status else "lack of a schema"
            )

    def test_errors_name_the_crd(self):
        self.write("app/queue.yaml", queue(size="large"))
        self.write("given.yaml", crd(size={"type": "integer"}))
        self.cli("validate app", 1, "schema app/crd.yaml:1:1")
        self.cli("validate app --crd given.yaml", 1, "schema given.yaml:1:1")

    def test_validation_counts_as_a_check(self):
        self.cli("apply -r app/crd.yaml --validate=strict --strict", 0)
        self.cli("apply -r app/crd.yaml", 3)
