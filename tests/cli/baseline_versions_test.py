"""What entries hold, and how the baselines of earlier releases live on. Needs helm and kubectl."""

import json
import shutil

from scenario import ROOT, Scenario, classic, native, obj, pod, validating

import yaml

BASELINE = " --render --strict --baseline baseline.yaml"
APPLY = "apply policies.yaml --pss baseline -r repo --validate=strict" + BASELINE
VALIDATE = "validate repo" + BASELINE


class Stored(Scenario):
    RELEASE = ""

    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / f"tests/data/compatibility/gate-{self.RELEASE}", self.root, dirs_exist_ok=True)
        self.git("init -q repo")

    def edit(self, path, old, new):
        self.assertIn(old, self.read(path))
        self.write(path, self.read(path).replace(old, new))


class FirstVersion3(Stored):
    RELEASE = "db249e9d"
    COMMAND = "apply policies.yaml -r repo" + BASELINE

    def test_it_stays_green_and_asks_for_one_update(self):
        (self.root / "repo/install.tf").rename(self.root / "repo/moved.tf")
        self.cli(self.COMMAND, 0, "accept more than an updated entry would", absent="no longer occur")
        self.cli(self.COMMAND + " --update-baseline", 0)
        self.cli(self.COMMAND, 0, absent="accept more than an updated entry would")

    def test_an_updated_entry_covers_each_file_of_its_input(self):
        self.cli(self.COMMAND + " --update-baseline", 0)
        for path in "settings/web/config.yaml", "shared/.argocd-source.yaml":
            self.edit("repo/" + path, "v1", "v2")
        self.cli(self.COMMAND, 0)
        edits = [
            (path, "false", "true")
            for path in (
                "idle/templates/pod.yaml",
                "needy/templates/pod.yaml",
                "install.tf",
                "release.yaml.j2",
                "settings/web/config.yaml",
                "shared/.argocd-source.yaml",
            )
        ]
        for path, old, new in *edits, ("argo.yaml", '"off"', '"on"'):
            with self.subTest(path):
                before = self.read("repo/" + path)
                self.edit("repo/" + path, old, new)
                try:
                    self.cli(self.COMMAND, 3, "it has changed since the baseline accepted it")
                finally:
                    self.write("repo/" + path, before)


class SecondVersion3(Stored):
    RELEASE = "5ce876cd"
    COMMAND = FirstVersion3.COMMAND

    def test_it_stays_green_and_asks_for_one_update(self):
        self.cli(self.COMMAND, 0, "accept more than an updated entry would", absent="no longer occur")
        self.cli(self.COMMAND + " --update-baseline", 0)
        self.cli(self.COMMAND, 0, absent="accept more than an updated entry would")
        self.edit("repo/values/prod.yaml", "false", "true")
        self.cli(self.COMMAND, 3, "it has changed since the baseline accepted it")


class ThirdVersion3(Stored):
    RELEASE = "5ce876cd"
    COMMAND = FirstVersion3.COMMAND

    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "tests/data/compatibility/gate-51595222", self.root, dirs_exist_ok=True)

    def test_it_stays_green_until_an_unchecked_input_changes(self):
        self.cli(self.COMMAND, 0, absent="no longer occur")
        self.edit("repo/values/prod.yaml", "false", "true")
        self.cli(self.COMMAND, 3, "it has changed since the baseline accepted it")

    def test_its_namesakes_keep_an_entry_of_dev_from_prod(self):
        (self.root / "repo/agents/dev.yaml").replace(self.root / "repo/agents/prod.yaml")
        self.cli(self.COMMAND, 1, "Pod/shop/node-agent")


class FailedReleases(Stored):
    RELEASE = "releases-51595222"
    COMMAND = "apply --pss baseline -r repo" + BASELINE

    def test_it_fails_only_for_what_that_release_did_not_notice(self):
        # One entry accepts all releases that share a build, such as umbrella-dev and umbrella-test.
        told = "fails on 1 input that was not checked: releases", "Workflow/backup", "--update-baseline"
        self.cli(self.COMMAND, 3, *told, absent="checked: remote-charts")
        self.cli(self.COMMAND, 3, absent="no longer occur")
        self.cli(self.COMMAND + " --update-baseline", 0)
        self.assertNotIn("version: 3", self.read("baseline.yaml"))
        self.cli(self.COMMAND, 0, absent="--update-baseline")
        self.edit("repo/workflow.yaml", "false", "true")
        self.cli(self.COMMAND, 3, "Workflow/backup")
        self.edit("repo/releases.yaml", "hostPID: false", "hostPID: true")
        self.cli(self.COMMAND, 2, "it has changed since the baseline accepted it")

    def test_a_shared_entry_accepts_no_other_build(self):
        (self.root / "repo/workflow.yaml").unlink()
        self.cli(self.COMMAND, 0, absent="no longer occur")
        source = "path: umbrella\n    helm: {releaseName: web, valuesObject: {hostPID: %s, size: 1}}"
        self.edit("repo/releases.yaml", source % "false", source % "true")
        self.cli(self.COMMAND, 3, "Application/umbrella-dev")

    def test_what_that_release_noticed_still_fails(self):
        self.edit("repo/monitor.yaml", "name: main", "name: second")
        self.cli(self.COMMAND, 3, "Prometheus/second")
        self.edit("repo/licensed/templates/pod.yaml", "app:1", "other:1")
        self.cli(self.COMMAND, 2, "repo/licensed")


class Version4(Stored):
    RELEASE, COMMANDS = "44ec7724", (APPLY, VALIDATE)

    def test_it_stays_green_and_needs_no_update(self):
        shutil.copy(
            ROOT / f"tests/data/compatibility/baselines-8c449c8c/gate-{self.RELEASE}.yaml", self.root / "baseline.yaml"
        )
        for command in self.COMMANDS:
            self.cli(command, 0, absent="--update-baseline")


class Version4OfUncheckedInputs(Version4):
    RELEASE, COMMANDS = FirstVersion3.RELEASE, [FirstVersion3.COMMAND]


class Version4OfFailedReleases(Version4):
    RELEASE, COMMANDS = FailedReleases.RELEASE, [FailedReleases.COMMAND]


class Recorded(Stored):
    RELEASE = "44ec7724"

    def versions(self):
        known = yaml.safe_load(self.read("baseline.yaml"))
        return {
            (entry.get("command", ""), entry.get("version", known["version"]))
            for entry in known["findings"] + known["unchecked"] + known["warnings"]
        }

    def findings(self, command):
        """Returns the policy and the object's name for each failure that the run reports."""
        results = json.loads(self.cli(command + " -o json", 1))["results"]
        return {(row["policy"], row["resource"]["name"]) for row in results if row["result"] == "fail"}

    def test_each_finding_of_version_2_is_still_accepted(self):
        recorded = {entry["resource"] for entry in yaml.safe_load(self.read("baseline.yaml"))["findings"]}
        self.assertIn("Pod/default/chart", recorded)
        self.cli(APPLY + " --show-ignored", 1, *recorded, absent="baseline finding")
        failing = {name for _, name in self.findings(APPLY)}
        self.assertFalse(failing & {resource.rpartition("/")[2] for resource in recorded})

    def test_version_2_hides_no_input(self):
        # That release refused a repeated key and a file outside a kustomization, and expanded no ApplicationSet.
        unrecorded = {"twice", "shared", "web-prod"}
        without_baseline = self.findings(APPLY.replace(" --baseline baseline.yaml", ""))
        self.assertEqual({name for _, name in self.findings(APPLY)}, unrecorded)
        self.assertEqual(self.findings(APPLY), {one for one in without_baseline if one[1] in unrecorded})

    def test_each_command_updates_its_own_entries_of_version_2(self):
        self.cli(APPLY, 1, "an earlier release wrote entries")
        self.cli(VALIDATE, 0, absent="baseline finding")
        self.cli(APPLY + " --update-baseline", 0)
        self.assertEqual({one for one in self.versions() if one[0]}, {("apply", 4), ("validate", 2)})
        self.assertIn("Pod/shop/web-prod", self.read("baseline.yaml"))
        self.cli(APPLY, 0, absent="an earlier release")
        self.cli(VALIDATE, 0, "an earlier release")
        self.cli(VALIDATE + " --update-baseline", 0)
        for command in APPLY, VALIDATE:
            self.cli(command, 0, absent="an earlier release")

    def test_version_2_reports_a_vanished_digest(self):
        self.edit("repo/plain/objects.yaml", "team: shop", "app: shop")
        self.assertIn(("labels", "web"), self.findings(APPLY))

    def test_routine_edits_stay_green(self):
        self.cli(APPLY + " --update-baseline", 0)
        self.edit("repo/settings/kustomization.yaml", "level=info", "level=debug")
        self.edit("repo/cluster/releases.yaml", "targetRevision: 1.0.0", "targetRevision: 2.0.0")
        self.edit("repo/cluster/releases.yaml", "{size: 1}", "{size: 1, replicas: 3, tag: v2}")
        self.edit("repo/plain/objects.yaml", "app:1", "app:2")
        for old in "repo/plain", "repo/cluster", "repo/settings":
            (self.root / old).rename(self.root / (old + "-moved"))
        self.cli(APPLY, 0, "record the move")

    def test_what_is_unchecked_is_accepted_only_as_it_is(self):
        self.write("repo/chart/values-dev.yaml", {"hostPID": False, "image": {"tag": "v1"}})
        self.write("repo/cache/values.yaml", {"size": 1})
        sources = [
            {
                "repoURL": "https://charts.example",
                "chart": "cache",
                "helm": {"valueFiles": ["$own/{{name}}/values.yaml"]},
            }
        ]
        self.write(
            "repo/set.yaml",
            obj(
                "argoproj.io/v1alpha1",
                "ApplicationSet",
                "all",
                spec={"generators": [{"clusters": {}}], "template": {"spec": {"sources": sources}}},
            ),
        )
        release = {
            "chart": {"spec": {"chart": "db", "sourceRef": {"kind": "HelmRepository", "name": "a"}}},
            "interval": "1m",
            "valuesFrom": [{"kind": "ConfigMap", "name": "db"}],
        }
        self.write(
            "repo/db.yaml",
            obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "db", spec=release),
            obj("v1", "ConfigMap", "db", data={"values.yaml": "root: false\n"}),
        )
        self.cli(APPLY + " --update-baseline", 0)
        self.edit("repo/chart/values-dev.yaml", "v1", "v2")
        self.edit("repo/db.yaml", "1m", "5m")
        self.cli(APPLY, 0)
        for path, old, new in (
            ("repo/chart/values-dev.yaml", "false", "true"),
            ("repo/chart/values-dev.yaml", "v2", "latest"),
            ("repo/db.yaml", "false", "true"),
            ("repo/cache/values.yaml", "1", "2"),
            ("repo/cluster/releases.yaml", "size: 1", "size: 2"),
            ("repo/plain/pod.yaml.j2", "name }}", "other }}"),
        ):
            with self.subTest(path=path, new=new):
                before = self.read(path)
                self.edit(path, old, new)
                self.cli(APPLY, 3, "it has changed since the baseline accepted it")
                self.write(path, before)

    def test_only_a_generated_name_loses_its_hash(self):
        self.write("repo/settings/map.yaml", obj("v1", "ConfigMap", "plain-k4b9tgf9m9"))
        self.write(
            "repo/settings/kustomization.yaml",
            self.read("repo/settings/kustomization.yaml") + "resources: [map.yaml]\n",
        )
        self.cli(APPLY + " --update-baseline", 0)
        self.edit("repo/settings/map.yaml", "k4b9tgf9m9", "bbbbbbbbbb")
        self.cli(APPLY, 1, "plain-bbbbbbbbbb")


class Contents(Scenario):
    COMMAND = "apply policies.yaml -r app" + BASELINE

    def test_nothing_depends_on_the_value_of_a_secret(self):
        whole = {
            "deny": {
                "conditions": {
                    "any": [{"key": "{{ length(to_string(request.object)) }}", "operator": "GreaterThan", "value": 1}]
                }
            }
        }
        self.write(
            "policies.yaml",
            classic("field", "Secret", validate={"pattern": {"data": {"key": "x"}}}),
            classic("whole", "Secret", validate=whole),
            validating("env", "object.spec.containers.all(c, !has(c.env) || c.env.all(e, e.value == 'x'))"),
        )
        spec = {
            "path": "./app/web",
            "sourceRef": {"kind": "GitRepository", "name": "a"},
            "postBuild": {"substituteFrom": [{"kind": "Secret", "name": "settings"}]},
        }
        self.write("app/flux.yaml", obj("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "web", spec=spec))
        self.write(
            "app/web/pod.yaml",
            pod(containers=[{"name": "a", "image": "a:1", "env": [{"name": "A", "value": "${key}"}]}]),
        )
        self.write(
            "app/broken/kustomization.yaml",
            {"resources": ["absent.yaml"], "secretGenerator": [{"name": "a", "envs": ["a.env"]}]},
        )
        texts = []
        for password in "hunter2", "swordfish":
            self.write("app/secret.yaml", obj("v1", "Secret", "settings", stringData={"key": password}))
            self.write(
                "app/made/kustomization.yaml", {"secretGenerator": [{"name": "made", "literals": ["key=" + password]}]}
            )
            self.write("app/broken/a.env", "key=" + password)
            self.cli(self.COMMAND + " --update-baseline", 0)
            texts.append(self.read("baseline.yaml"))
        self.assertEqual(texts[0], texts[1])
        self.assertEqual({entry["policy"] for entry in yaml.safe_load(texts[0])["findings"]}, {"field", "whole", "env"})

    def test_nothing_depends_on_a_copy_of_such_a_value(self):
        self.write(
            "policies.yaml",
            validating("field", "object.spec.containers.all(c, c.env.all(e, e.value == 'x'))"),
            validating("item", "object.spec.containers.all(c, c.args.all(a, !a.startsWith('--password')))"),
            validating("whole", "object.spec.containers.map(c, c.env.size() + c.env[0].value.size()).sum() == 0"),
        )

        def copies(name, value, *more):
            container = {
                "name": "a",
                "image": "a:1",
                "args": ["--password=" + value, *more],
                "env": [{"name": "A", "value": f"db://admin:{value}@db"}],
            }
            custom = obj("example.com/v1", "Runner", name, spec={"template": {"spec": {"containers": [container]}}})
            return pod(name, containers=[container], pasword=value), custom

        source = {"kind": "GitRepository", "name": "a"}
        self.chart(
            "app/own",
            *copies("own", "{{ .Values.key }}"),
            obj("v1", "Secret", "own", data={"key": "{{ .Values.key | b64enc }}"}),
        )
        self.chart("app/given", *copies("given", "{{ .Values.db.key | b64enc }}"))
        self.write("app/web/all.yaml", *copies("web", "${key}", "${key}@${HOST}"))
        self.write(
            "app/flux.yaml",
            obj(
                "helm.toolkit.fluxcd.io/v2",
                "HelmRelease",
                "given",
                spec={
                    "chart": {"spec": {"chart": "./app/given", "sourceRef": source}},
                    "valuesFrom": [{"kind": "Secret", "name": "settings"}],
                },
            ),
            obj(
                "kustomize.toolkit.fluxcd.io/v1",
                "Kustomization",
                "web",
                spec={
                    "path": "./app/web",
                    "sourceRef": source,
                    "postBuild": {"substituteFrom": [{"kind": "Secret", "name": "settings"}]},
                },
            ),
        )
        for flags in "", " --show-secrets --validate=strict":
            texts = []
            for password in "hunter2", "swordfish":
                self.write("app/own/values.yaml", {"key": password + "1"})
                self.write(
                    "app/secret.yaml",
                    obj(
                        "v1",
                        "Secret",
                        "settings",
                        stringData={"key": password, "values.yaml": f"db: {{key: {password}2}}"},
                    ),
                )
                (self.root / "baseline.yaml").unlink(missing_ok=True)
                self.cli(f"{self.COMMAND} --pss baseline{flags} --update-baseline", 0)
                texts.append(self.read("baseline.yaml"))
            self.assertEqual(texts[0], texts[1])
            found = {
                entry["resource"].split("/")[-1]
                for entry in yaml.safe_load(texts[0])["findings"]
                if entry["policy"] == "field"
            }
            self.assertEqual(found, {"own", "given", "web"})
        self.cli(f"{self.COMMAND} --pss baseline{flags}", 0)
        self.write("app/web/all.yaml", self.read("app/web/all.yaml").replace("db://", "other://"))
        self.cli(f"{self.COMMAND} --pss baseline{flags}", 1, "Pod/default/web")

    def test_a_digest_covers_the_parameters(self):
        policy, binding = native(
            "p", "params.data.required.split(',').filter(k, !(k in object.metadata.labels)).size() == 0"
        )
        policy["spec"]["paramKind"] = {"apiVersion": "v1", "kind": "ConfigMap"}
        binding["spec"]["paramRef"] = {"name": "a", "namespace": "default", "parameterNotFoundAction": "Deny"}
        self.write("app/pod.yaml", pod() | {"metadata": {"name": "web", "labels": {"app": "web"}}})
        for flags, data, status in (
            (" --update-baseline", {"required": "team"}, 0),
            ("", {"required": "team", "note": "a"}, 0),
            ("", {"required": "team,owner"}, 1),
        ):
            self.write(
                "policies.yaml",
                policy,
                binding,
                obj("v1", "ConfigMap", "a", metadata={"namespace": "default"}, data=data),
            )
            self.cli(self.COMMAND + flags, status)

    def test_a_new_image_version_is_accepted_unless_the_version_is_to_blame(self):
        self.write(
            "policies.yaml",
            validating(
                "p",
                r"object.spec.containers.all(c, c.image.matches('^corp\\.example/') && !c.image.endsWith(':latest'))",
            ),
        )
        for flags, image, status in (
            (" --update-baseline", "other/app:1", 0),
            ("", "other/app:2", 0),
            ("", "other/app:latest", 1),
        ):
            self.write("app/pod.yaml", pod(image=image))
            self.cli(self.COMMAND + flags, status)

    def test_the_standards_accept_routine_edits_of_a_pod(self):
        command = "apply --pss restricted -r app" + BASELINE
        volumes = [{"name": "logs", "hostPath": {"path": "/var/log"}}, {"name": "settings", "configMap": {"name": "a"}}]
        sidecar = {
            "name": "b",
            "image": "b:1",
            "securityContext": {
                "allowPrivilegeEscalation": False,
                "runAsNonRoot": True,
                "capabilities": {"drop": ["ALL"]},
                "seccompProfile": {"type": "RuntimeDefault"},
            },
        }
        self.write("app/pod.yaml", pod(volumes=volumes))
        self.cli(command + " --update-baseline", 0)
        self.assertNotIn("digest", self.read("baseline.yaml"))
        self.write(
            "app/pod.yaml",
            pod(
                volumes=[{"name": "tmp", "emptyDir": {}}, *volumes],
                containers=[sidecar, {"name": "app", "image": "app:2", "args": ["-v"]}],
            ),
        )
        self.cli(command, 0)
        self.write("app/pod.yaml", pod(volumes=[{"name": "logs", "hostPath": {"path": "/"}}]))
        self.cli(command, 1, "different value")
