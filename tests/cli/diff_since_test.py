"""`diff --since REVISION` takes from that revision every input that changes a decision, and nothing else."""

import json
import os
import shutil
from unittest import mock

from scenario import PINNED, ROUNDS, Scenario, classic, deployment, native, obj, pod, validating

BAD = pod(image="app:latest")
SAME = "no decision changes"


def only_for(name, expression):
    return validating(name, f"object.metadata.name != '{name}' || ({expression})")


def denies_if(name, variable, value="no", **body):
    condition = {"key": "{{ %s || '' }}" % variable, "operator": "Equals", "value": value}  # noqa: UP031
    policy = classic(name, validate={"deny": {"conditions": {"all": [condition]}}}, **body)
    policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["names"] = [name]
    return policy


def with_parameters():
    policy, binding = native("params", "object.metadata.name != 'params' || params.data.word != 'no'")
    policy["spec"]["paramKind"] = {"apiVersion": "v1", "kind": "ConfigMap"}
    binding["spec"]["paramRef"] = {"name": "params", "namespace": "shop", "parameterNotFoundAction": "Allow"}
    return policy, binding


def in_shop(one, namespace="shop"):
    return {**one, "metadata": {**one["metadata"], "namespace": namespace}}


def config_map(name, word):
    return in_shop(obj("v1", "ConfigMap", name, data={"word": word}))


def exception(name, word="yes"):
    spec = {
        "policyRefs": [{"name": name, "kind": "ValidatingPolicy"}],
        "matchConditions": [{"name": "word", "expression": f"'{word}' == 'yes'"}],
    }
    return in_shop(obj("policies.kyverno.io/v1", "PolicyException", name, spec=spec), name)


def crd(word):
    schema = {"type": "object", "properties": {"word": {"type": "string", "default": word}}}
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
    names = {"kind": "Queue", "plural": "queues"}
    spec = {"group": "example.com", "scope": "Namespaced", "names": names, "versions": [version]}
    return obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "queues.example.com", spec=spec)


def lacks_word(name):
    listed = "dyn(resource.List('v1', 'configmaps', 'shop')).items"
    return only_for(name, f"!{listed}.exists(c, c.metadata.name == '{name}' && c.data.word == 'no')")


# For each key of portcullis.yaml that names files: their content. With the word "no", it gets some object denied.
CLI = "cli.kyverno.io/v1alpha1"
FILES = {
    "policies": lambda word: only_for("policies", f"'{word}' != 'no'"),
    "resources": lambda word: in_shop(pod("resources", "app:" + word)),
    "exceptions": lambda word: exception("exceptions", word),
    "params": lambda word: config_map("params", word),
    "crds": crd,
    "namespaces": lambda word: obj("v1", "Namespace", "team", metadata={"labels": {"word": word}}),
    "contextFiles": lambda word: obj(CLI, "Context", "data", spec={"resources": [config_map("context", word)]}),
    "targetResources": lambda word: config_map("targets", word),
    "helmValues": lambda word: {"file": word},
    "userInfo": lambda word: obj(CLI, "UserInfo", "user", userInfo={"username": word}),
    "valuesFile": lambda word: obj(CLI, "Values", "values", globalValues={"request.word": word}),
}
# For each other key: two values that lead to different decisions.
SETTINGS = {
    "pss": (None, "baseline"),
    "exclude": (None, ["/apps/excluded.yaml"]),
    "gitignore": (None, False),
    "helmSet": (None, {"single": "no"}),
    "fluxVariables": ({"TAG": "yes"}, {"TAG": "no"}),
    "exceptionNamespaces": (None, ["exceptions"]),
    "authorizer": ("allow", "deny"),
    "operation": (None, "UPDATE"),
    "defaulting": (None, False),
    "defaultNamespace": (None, "closed"),
    "kubernetesVersion": (None, "1.33"),
    "validate": ("strict", None),
    "serverSide": (None, True),
    "checkPods": (None, True),
}


class Repository(Scenario):
    def setUp(self):
        super().setUp()
        self.root = self.directory / "home"
        self.root.mkdir()
        self.git("init -q -b main")
        self.write("policy.yaml", PINNED)

    def write(self, path, *documents):
        super().write(str(self.root / path), *documents)

    def commit(self):
        self.git("add -A")
        self.git("commit -q --allow-empty -m change")

    def since(self, words, status, *texts):
        return self.cli("diff --since HEAD " + words, status, *texts, absent=str(self.root))


class DrawnCommits(Repository):
    def setUp(self):
        super().setUp()
        self.write(
            "policy.yaml",
            validating("image", "!object.spec.containers[0].image.matches(':(no|33)$')"),
            validating("closed", "request.namespace != 'closed'"),
            classic("crds", "Queue", validate={"pattern": {"=(word)": "!no"}}),
            *with_parameters(),
            only_for("namespaces", "dyn(namespaceObject).?metadata.?labels.?word.orValue('') != 'no'"),
            *(only_for(name, "false") for name in ("exceptions", "trusted")),
            exception("trusted"),
            *map(lacks_word, ("context", "targets")),
            only_for("defaults", "has(object.spec.dnsPolicy)"),
            *native("rbac", "object.metadata.name != 'rbac' || authorizer.path('/').check('get').allowed()"),
            *native("stuck", "object.spec.containers[0].image != 'app:stuck'"),
            denies_if("user", "request.userInfo.username"),
            denies_if("values", "request.word"),
        )
        names = "policies exceptions trusted params context targets defaults rbac user values"
        manifests = [*map(pod, names.split()), pod("pss", hostPID=True), pod("flux", "app:${TAG}")]
        repeated = pod("repeated", imagePullSecrets=[{"name": "a"}] * 2)
        manifests += [pod("invalid", restartPolicy="Seldom"), repeated, deployment("stuck", "app:stuck")]
        self.write("apps/all.yaml", *map(in_shop, [*manifests, obj("example.com/v1", "Queue", "crds")]))
        self.write("apps/others.yaml", pod("homeless"), in_shop(pod("namespaces"), "team"))
        for name in "excluded", "ignored":
            self.write(f"apps/{name}.yaml", in_shop(pod(name, "app:no")))
        self.write(".gitignore", "ignored.yaml\njudge.yaml\n")
        tags = {"file": ".Values.file", "single": ".Values.single", "version": ".Capabilities.KubeVersion.Minor"}
        pods = (in_shop(pod(name, "app:{{ " + tag + " }}")) for name, tag in tags.items())
        self.chart("apps/chart", *pods, file="yes", single="yes")
        self.settings = {key: values[0] for key, values in SETTINGS.items()}
        self.paths = {key: f"inputs/{key}/a.yaml" for key in FILES}
        self.words = dict.fromkeys(FILES, "yes")  # None: the file does not exist
        self.denied = self.save()

    def configuration(self, keys):
        config = {"render": True, "policies": ["policy.yaml"], "resources": ["apps"]}
        for key in keys:
            path = self.paths[key]
            if key in ("userInfo", "valuesFile"):
                config[key] = path
                continue
            directory = path.rpartition("/")[0]
            spellings = [path] if key == "helmValues" else [path, directory, directory + "/*.yaml"]
            config.setdefault(key, []).append(self.random.choice(spellings))
        return config | {key: value for key, value in self.settings.items() if value is not None}

    def save(self, also=()):
        """Writes the state, and returns what `apply` denies. The configuration still names the deleted files `also`."""
        shutil.rmtree(self.root / "inputs", ignore_errors=True)
        present = [key for key, word in self.words.items() if word]
        for key in present:
            self.write(self.paths[key], FILES[key](self.words[key]))
        # Without any Namespace, its policy would end in an error.
        self.write("apps/team.yaml", obj("v1", "Namespace", "other" if "namespaces" in present else "team"))
        self.write("judge.yaml", self.configuration(present))
        self.write("portcullis.yaml", self.configuration([*present, *also]))
        results = json.loads(self.cli("apply --config judge.yaml -o json", None))["results"]
        self.assertEqual({(row["policy"], row["message"]) for row in results if row["result"] == "error"}, set())
        return {row["resource"]["name"] for row in results if row["result"] == "fail"}

    def judge(self, deleted=()):
        before, self.denied = self.denied, self.save(deleted)
        found = json.loads(self.since("-o json", int(before != self.denied)))["decisions"]
        for side, expected in ("before", before - self.denied), ("after", self.denied - before):
            names = {one["resource"].split("/")[-1] for one in found if (one[side] or {}).get("admission") == "denied"}
            self.assertEqual(names, expected, (side, self.words, self.settings))
        self.write("portcullis.yaml", self.read("judge.yaml"))
        return before != self.denied

    def edit(self, key):
        if key in FILES:
            self.words[key] = "yes" if self.words[key] == "no" else "no"
        else:
            self.settings[key] = SETTINGS[key][self.settings[key] == SETTINGS[key][0]]

    def test_each_input_changes_a_decision(self):
        self.commit()
        committed = self.denied
        for key in FILES | SETTINGS:
            if key == "operation":  # only a denied object shows that its policy no longer applies
                self.edit("policies")
                committed = self.save()
                self.commit()
            self.denied = committed
            self.edit(key)
            self.assertTrue(self.judge(), key)
            self.edit(key)

    def test_inputs_are_added_edited_moved_and_deleted(self):
        for step in range(4 * ROUNDS):
            self.commit()
            deleted = []
            for key in self.random.sample([*FILES, *SETTINGS], 5):
                action = self.random.choice(["edit", "move", "delete"]) if self.words.get(key) else "edit"
                if action == "edit":
                    self.edit(key)
                elif action == "move":
                    self.paths[key] = f"inputs/{key}{step}/b.yaml"
                else:
                    self.words[key] = None
                    deleted.append(key)
            self.judge(deleted)


class Files(Repository):
    def test_a_file_of_one_side_is_empty_on_the_other(self):
        self.write("app.yaml", pod(image="app:latest", hostPID=True))
        self.commit()
        self.write("new/policy.yaml", PINNED)
        self.since("new -r app.yaml", 1, "1 now denied")
        self.commit()
        (self.root / "new/policy.yaml").unlink()
        self.since("new -r app.yaml", 1, "1 now admitted")
        self.since("policy.yaml -r app.yaml --params typo.yaml", 2, "typo.yaml")

    def test_a_configuration_of_one_side(self):
        self.write("app.yaml", BAD)
        self.commit()
        self.write("portcullis.yaml", {"policies": ["policy.yaml"], "resources": ["app.yaml"]})
        self.since("", 1, "new manifest")
        self.commit()
        (self.root / "portcullis.yaml").unlink()
        self.since("", 1, "removed manifest")
        self.since("-r app.yaml", 1, "now admitted")
        self.since("-r app.yaml --no-config", 0, SAME)

    def test_unversioned_files_serve_both_sides(self):
        self.write("app/pod.yaml", BAD)
        generator = {"secretGenerator": [{"name": "a", "envs": ["private/a.env"]}]}
        self.write("app/kustomization.yaml", {"resources": ["pod.yaml", "../../shared"], **generator})
        self.write("../shared/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("../shared/pod.yaml", pod("outside", "app:latest"))
        self.commit()
        self.write(".gitignore", "*.env\nbuilt/\n*.local.yaml\n")
        self.write("app/private/a.env", "A=b\n")
        self.write("scratch/[a].local.yaml", pod("scratch", "app:latest"))
        self.git("init -q clone")
        for path in "../outside.yaml", "built/policy.yaml", "clone/policy.yaml":
            self.write(path, PINNED)
            self.since(path + " -r . --render", 0, SAME)

    def test_a_link_has_its_old_target(self):
        self.write("good/pod.yaml", pod())
        self.write("bad/pod.yaml", BAD)
        (self.root / "live").symlink_to("good")
        (self.root / "absolute").symlink_to(self.root / "live")
        self.commit()
        (self.root / "live").unlink()
        (self.root / "live").symlink_to("bad")
        for path in "live", "absolute", "../home/live", "../h*/live":
            self.since("policy.yaml -r " + path, 1, "now denied (was admitted)")

    def test_a_submodule_has_its_old_commit(self):
        self.write("app.yaml", BAD)
        self.git("init -q rules")
        for number, policy in enumerate([PINNED, validating("open", "true")]):
            self.write("rules/policy.yaml", policy)
            self.git("-C rules add .")
            self.git("-C rules commit -qm change")
            if number == 0:
                self.commit()
        self.since("rules -r app.yaml", 1, "1 now admitted")
        shutil.rmtree(self.root / "rules/.git")
        self.git("init -q rules")
        self.since("rules -r app.yaml", 2, "git fetch")
        self.since("policy.yaml -r .", 3, "1 submodule was not compared")
        shutil.rmtree(self.root / "rules")
        (self.root / "rules").mkdir()
        self.since("policy.yaml -r .", 0, SAME)
        self.git("rm -q rules")
        self.since("policy.yaml -r .", 3, "1 submodule was not compared")

    def test_the_old_side_knows_the_name_and_the_remotes(self):
        self.git("remote add origin https://git.example/shop/home.git")
        self.chart(".", pod("{{ .Release.Name }}", "app:latest"))
        source = {"repoURL": "https://git.example/vendor/agent.git", "path": "."}
        spec = {"source": source, "destination": {"namespace": "agents"}}
        self.write("release.yaml", obj("argoproj.io/v1alpha1", "Application", "agent", spec=spec))
        self.commit()
        self.since("policy.yaml -r . --render", 0, SAME)
        self.git("worktree add -q ../second")
        self.root = self.directory / "second"
        self.since("policy.yaml -r . --render", 0, SAME)

    def test_a_temporary_directory_among_the_inputs(self):
        self.write("tmp/app.yaml", BAD)
        self.commit()
        with mock.patch.dict(os.environ, TMPDIR=str(self.root / "tmp")):
            self.since("policy.yaml -r tmp", 0, "1 resource: " + SAME)

    def test_a_pipe_cannot_serve_both_sides(self):
        self.write("app.yaml", BAD)
        self.commit()
        self.since("policy.yaml -r app.yaml --params -", 2, "both sides read -")

    def test_counterexamples_replace_no_input(self):
        self.chart("apps/chart", pod())
        paths = ["apps/pod.yaml", "apps/chart/files/data.txt", "apps/built/data.txt", "values.txt"]
        self.write("apps/built/kustomization.yaml", {"configMapGenerator": [{"name": "a", "files": ["data.txt"]}]})
        for path in paths:
            self.write(path, BAD)
        self.commit()
        for path in paths:
            words = "policy.yaml -r apps --render --helm-values values.txt --search --max-objects 5"
            self.since(f"{words} --counterexamples {path}", 2, "not overwritten")
        self.git("diff --exit-code")


class Configuration(Repository):
    def configure(self, **keys):
        self.write("portcullis.yaml", {"policies": ["policy.yaml"], "resources": ["app"], **keys})

    def test_each_environment_is_compared(self):
        self.write("policy.yaml", *with_parameters())
        self.write("app/pod.yaml", pod("params"))
        self.write("open.yaml", config_map("params", "yes"))
        self.write("shut.yaml", config_map("params", "no"))
        opened, shut = {"params": ["open.yaml"]}, {"params": ["shut.yaml"]}
        self.configure(environments={"dev": opened, "prod": shut})
        self.commit()
        self.configure(environments={"live": shut, "dev": opened})
        self.since("", 0, SAME)
        self.configure(environments={"dev": shut, "prod": opened})
        self.since("", 1, "now denied (was admitted)  [dev]", "now admitted (was denied)  [prod]")
        self.configure(environments={"dev": opened, "prod": opened})
        self.assertEqual([one["environment"] for one in json.loads(self.since("-o json", 1))["decisions"]], ["prod"])
        self.since("--search --max-objects 50", 1, "in prod")

    def test_other_settings_are_named(self):
        self.write("app/pod.yaml", BAD)
        self.write("schemas/queue.json", "{}")
        files = {"baseline": "known.yaml", "schemas": ["schemas/{{.ResourceKind}}.json"]}
        self.configure(**files)
        self.cli("apply --update-baseline", 0)
        self.commit()
        self.cli("diff --since HEAD", 0, SAME, "only `apply` shows", absent="settings")
        edits = {"only": ["other"], "severity": "high", "baseline": "new.yaml", "accept": ["templates"]}
        for key, value in (edits | dict.fromkeys(["allowIgnores", "auditWarn", "strict", "render"], True)).items():
            self.configure(**files | {key: value})
            self.since("", 0, f"changed settings that were not compared: {key}\n")
        self.configure(**files, output=["json"])
        self.write("known.yaml", {"version": 4, "findings": []})
        self.write("schemas/queue.json", '{"type": "object"}')
        self.root /= "app"
        self.assertEqual(json.loads(self.since("-o json", 0))["settingsNotCompared"], ["baseline", "schemas"])

    def test_changed_schemas_of_a_flag_are_named(self):
        self.write("app/pod.yaml", BAD)
        self.write("schemas/queue.json", "{}")
        self.configure(validate="strict")
        self.commit()
        locations = ["schemas", "schemas/{{.ResourceKind}}.json", f"{self.root}/schemas"]
        for location in locations:
            self.cli(f"diff --since HEAD --schemas '{location}'", 0, SAME, absent="settings")
        self.write("schemas/queue.json", '{"type": "object"}')
        self.cli("diff --since HEAD", 0, SAME, absent="settings")
        for location in locations:
            self.cli(f"diff --since HEAD --schemas '{location}'", 0, "settings that were not compared: schemas\n")

    def test_the_checks_of_apply_judge_edited_manifests(self):
        self.write("policy.yaml", *native("pinned", "object.spec.containers[0].image != 'app:latest'"))
        self.write("schemas/queue.json", '{"type": "object", "properties": {"size": {"type": "integer"}}}')
        self.write("app/web.yaml", deployment())
        self.configure(checkPods=True, validate="strict", schemas=["schemas/{{.ResourceKind}}.json"])
        self.commit()
        self.since("", 0, SAME)
        queue = obj("example.com/v1", "Queue", "jobs", size="large")
        for manifest in queue, deployment(replicas=-1), deployment(image="app:latest"):
            self.write("app/web.yaml", manifest)
            self.cli("apply", 1)
            self.since("", 1, "1 now denied")
        command = "diff policy.yaml policy.yaml --old-resource HEAD:app"
        self.cli(command, 3, "could no longer replace", "apply only to the Pods", absent="nothing was checked")

    def test_a_search_cannot_compare_requests(self):
        self.write("app/pod.yaml", pod())
        self.configure()
        self.commit()
        self.since("--search --max-objects 20", 0)
        for keys in {"defaultNamespace": "shop"}, {"values": {"a": "b"}}, {"checkPods": True}:
            self.configure(**keys)
            self.since("--search --max-objects 20", 3, "the changed settings were not compared")

    def test_values_from_a_subdirectory(self):
        self.write("policy.yaml", denies_if("web", "request.word"))
        self.write("app/pod.yaml", pod())
        self.configure(values={"request.word": "no"})
        self.commit()
        self.configure(values={"request.word": "yes"})
        self.root /= "new"
        self.root.mkdir()
        self.since("", 1, "1 now admitted")
        self.since("--config ../portcullis.yaml", 1, "1 now admitted")
        self.since("--set request.word=no", 0, SAME)

    def test_the_revision_cannot_render_download_or_write(self):
        self.write("app/pod.yaml", pod())
        self.chart("app/chart", pod("{{ .Release.Name }}", "app:latest"))
        self.configure(render=True, helmSet={"a": "b"}, output=["json=report.json"], strict=True)
        self.commit()
        self.configure()
        self.since("", 0, SAME)
        self.assertFalse((self.root / "report.json").exists())
        self.commit()
        self.configure(render=True)
        self.since("", 0, SAME)
        self.configure(policies=[f"file://{self.root}//policy.yaml"])
        self.commit()
        self.since("", 0, SAME)
        self.configure()
        self.since("", 2, "a git URL that this run does not download")

    def test_an_error_in_the_old_configuration_has_its_place(self):
        self.write("app/pod.yaml", pod())
        for keys in {"typo": 1}, {"pss": "typo"}:
            self.configure(**keys)
            self.commit()
            self.configure()
            self.since("", 2, "HEAD:portcullis.yaml:5")

    def test_an_empty_list_trusts_no_exception(self):
        self.write("policy.yaml", only_for("web", "false"), exception("web"))
        self.write("app/pod.yaml", pod())
        for namespaces, status in (["web"], 0), (["*"], 0), (["other"], 1), ([], 1):
            self.configure(exceptionNamespaces=namespaces, allowEmpty=True)
            self.cli("apply", status)
