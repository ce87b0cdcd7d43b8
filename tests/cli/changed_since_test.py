"""--changed-since reports every finding that a branch has added (docs/internals/shortcuts.md)."""

import itertools
import json
import os
import shlex
import shutil
import subprocess
from unittest import mock

from policy_samples import deny, with_spec
from scenario import BINARY, PINNED, ROUNDS, Scenario, classic, deployment, dump, native, obj, pod, validating

FLUX = "kustomize.toolkit.fluxcd.io/v1"
ALLOW_FILES = "-c protocol.file.allow=always"


def in_namespace(namespace, one):
    return one | {"metadata": one["metadata"] | {"namespace": namespace}}


def only_in(namespace, expression):
    return native(namespace, f"request.namespace != '{namespace}' || ({expression})")


def team(name, tier):
    return obj("v1", "Namespace", name, metadata={"labels": {"tier": tier}})


def limits(namespace="sized", **default):
    return in_namespace(
        namespace, obj("v1", "LimitRange", "l", spec={"limits": [{"type": "Container", "default": default}]})
    )


def account(**fields):
    return in_namespace("tokens", obj("v1", "ServiceAccount", "default", **fields))


def settings(name, namespace="default", **data):
    return in_namespace(namespace, obj("v1", "ConfigMap", name, data=data))


def exception(name):
    conditions = [{"name": "it", "expression": f"object.metadata.name == '{name}'"}]
    spec = {"policyRefs": [{"name": "no-pid", "kind": "ValidatingPolicy"}], "matchConditions": conditions}
    return in_namespace("default", obj("policies.kyverno.io/v1", "PolicyException", name, spec=spec))


def release(name, path, **spec):
    return in_namespace("default", obj(FLUX, "Kustomization", name, spec={"path": path} | spec))


def from_map(name):
    return {"substituteFrom": [{"kind": "ConfigMap", "name": name}]}


def with_parameter():
    policy, binding = only_in("params", "params.data.word != 'no'")
    reference = {"name": "word", "namespace": "default", "parameterNotFoundAction": "Deny"}
    return with_spec(policy, paramKind={"apiVersion": "v1", "kind": "ConfigMap"}), with_spec(
        binding, paramRef=reference
    )


# A LimitRange gives the Pods of these namespaces the limit that a policy demands.
SIZED = ("sized", "repeated", "filtered")
ROT13 = "tr A-Za-z N-ZA-Mn-za-m"
POLICIES = [
    PINNED,
    validating("no-pid", "!object.spec.?hostPID.orValue(false)"),
    *(
        one
        for name in SIZED
        for one in only_in(name, "object.spec.containers.all(c, c.resources.?limits.memory.hasValue())")
    ),
    *only_in("tokens", "!has(object.spec.volumes)"),
    *native("tiers", "!request.namespace.startsWith('team') || namespaceObject.metadata.labels.tier == 'open'"),
    *with_parameter(),
]
LOOKS_UP = classic(
    "looks-up",
    context=[{"name": "map", "configMap": {"name": "switch", "namespace": "default"}}],
    validate=deny("{{ map.data.closed }}", "Equals", "{{ request.object.metadata.name }}"),
)
TEAMS = ("plain", "linked", "vendored", "substituted", "listed", "built")


class Branch(Scenario):
    def git_in(self, directory, *commands):
        for command in commands:
            self.git(f"-C {directory} {ALLOW_FILES} {command}")

    def commit_in(self, directory):
        self.git_in(directory, "init -q -b main", "add -A", "commit -q --allow-empty -m change")

    def link(self, path, target):
        (self.root / path).unlink(missing_ok=True)
        (self.root / path).symlink_to(target)

    def remove(self, path):
        (self.root / path).unlink()

    def setUp(self):
        super().setUp()
        self.write("upstream/apps/pod.yaml", pod("vendored"))
        self.write("upstream/apps/old.yaml", pod("vendored-old", "app:latest"))
        self.write("upstream/apps/team.yaml", team("team-vendored", "open"))
        self.write("upstream/policies/named.yaml", *native("named", "true"))
        self.commit_in("upstream")
        self.root = self.directory / "home"
        self.write(".gitignore", "ignored*\n")
        self.write("policies/all.yaml", *POLICIES)
        self.write("exceptions/keep.yaml", exception("other"))
        self.write("exceptions/pid.yaml", exception("exempt"))
        self.write("apps/old.yaml", pod("old", "app:latest"))
        self.write("apps/edited.yaml", pod("edited"), in_namespace("default", obj("v1", "ServiceAccount", "edited")))
        self.write("apps/assumed.yaml", pod("assumed"))
        self.write("apps/commented.yaml", pod("commented"))
        dependants = [in_namespace(name, deployment(name)) for name in (*SIZED, "tokens", "params")]
        dependants += [in_namespace(f"team-{name}", pod(f"in-{name}")) for name in TEAMS]
        self.write("apps/dependants.yaml", *dependants, pod("exempt", hostPID=True))
        self.write("apps/limits.yaml", limits(memory="1Gi"))
        repeated = dump(limits("repeated", memory="1Gi")).replace("  name: l\n", "  name: l\n" * 2)
        self.write("apps/repeated.yaml", repeated, pod("repeated"))
        self.write("apps/filtered.yaml", limits("filtered", memory="1Gi"), pod("filtered"))
        self.write(".gitattributes", "filtered*.yaml filter=hide\n")
        self.write("apps/exempt.yaml", pod("exempt-by-link", hostPID=True), pod("exempt-by-name", hostPID=True))
        self.write("shared/keep.yaml", exception("another"))
        self.write("shared/pid.yaml", exception("exempt-by-link"))
        self.link("policies/shared", "../shared")
        self.write("expanded/keep.yaml", exception("third"))
        self.write("expanded/pid.json", json.dumps(exception("exempt-by-name")))
        self.link("expanded/link.yaml", "../spare/exception.yaml")
        self.write("spare/exception.yaml", exception("exempt-by-named-link"))
        self.write("apps/exempt-too.yaml", pod("exempt-by-named-link", hostPID=True))
        self.write("apps/account.yaml", account(automountServiceAccountToken=False))
        self.write("apps/word.yaml", settings("word", word="yes"))
        self.write("apps/switch.yaml", settings("switch", closed="none"))
        self.write("apps/team.yaml", team("team-plain", "open"))
        self.write("teams/listed.yaml", team("team-listed", "open"))
        self.write("teams/spare.yaml", team("spare", "open"))
        self.write("apps/built/kustomization.yaml", {"resources": ["team.yaml"]})
        self.write("apps/built/team.yaml", team("team-built", "open"))
        self.write("spare/bad/pod.yaml", pod("spare", "app:latest"))
        self.write("spare/good/pod.yaml", pod("spare"))
        self.write("spare/team.yaml", team("team-linked", "open"))
        self.link("apps/linked", "../spare/good")
        self.link("apps/linked-team.yaml", "../spare/team.yaml")
        self.write("flux/root.yaml", release("root", "./flux/teams", postBuild=from_map("outer")))
        self.write("flux/outer.yaml", settings("outer", OUTER="1"))
        self.write("flux/inner.yaml", settings("inner", TIER="open"))
        self.write("flux/teams/web.yaml", release("web", "./apps/web", postBuild={"substitute": {"TAG": "v${OUTER}"}}))
        self.write("flux/teams.yaml", release("teams", "./apps/teams", postBuild=from_map("inner")))
        self.write("apps/web/pod.yaml", pod("substituted", "app:${TAG}"))
        self.write("apps/teams/team.yaml", team("team-substituted", "${TIER}"))
        self.write("policies/tags.yaml", *native("tags", "!object.spec.containers[0].image.endsWith(':v2')"))
        self.git_in(".", "init -q -b main", "submodule -q add ../upstream vendor")
        # The filter stands for git-crypt: Git stores another text than the working tree has.
        self.git_in(".", f"config filter.hide.clean '{ROT13}'", f"config filter.hide.smudge '{ROT13}'")
        self.commit_in(".")
        self.options = (
            "policies vendor/policies -e 'exceptions/*.yaml' --namespaces teams -r apps,vendor/apps --check-pods"
        )

    def write(self, path, *documents):
        super().write(str(self.root / path), *documents)

    def findings(self, flags=""):
        # These are the words that a shell makes of `expanded/*`.
        expanded = shlex.join(f"expanded/{file.name}" for file in (self.root / "expanded").iterdir())
        results = json.loads(self.cli(f"apply {expanded} {self.options} {flags} -o json", None))["results"]
        return {(row["policy"], row["resource"]["name"]) for row in results if row["result"] in ("fail", "error")}

    def add_submodule(self):
        self.git_in(".", "submodule -q add ../upstream apps/second")
        self.write("apps/second/apps/pod.yaml", pod("second", "app:latest"))
        self.commit_in("apps/second")

    def hide_an_edit(self):
        self.git("update-index --assume-unchanged apps/assumed.yaml")
        self.write("apps/assumed.yaml", pod("assumed", "app:latest"))

    def name_an_ignored_file(self):
        self.write("ignored.yaml", pod("ignored", "app:latest"))
        self.options += " -r ignored.yaml"

    def name_another_checkout(self):
        self.write("../outside.yaml", pod("outside", "app:latest"))
        self.options += " -r ../outside.yaml"

    def edits(self):
        """Each adds a finding."""
        locked = {"resources": ["team.yaml"], "labels": [{"pairs": {"tier": "locked"}}]}
        quota = in_namespace("sized", obj("v1", "ResourceQuota", "q", spec={"hard": {"cpu": "1"}}))
        return {
            "manifest": lambda: self.write("apps/edited.yaml", pod("edited", "app:latest")),
            "limit range": lambda: self.write("apps/limits.yaml", limits(cpu="1")),
            "deleted limit range": lambda: self.remove("apps/limits.yaml"),
            "quota": lambda: self.write("apps/quota.yaml", quota),
            "service account": lambda: self.write("apps/account.yaml", account()),
            "parameter": lambda: self.write("apps/word.yaml", settings("word", word="no")),
            "context": lambda: self.write("apps/switch.yaml", settings("switch", closed="in-plain")),
            "namespace": lambda: self.write("apps/team.yaml", team("team-plain", "locked")),
            "deleted lookup": lambda: self.remove("teams/listed.yaml"),
            "deleted exception": lambda: self.remove("exceptions/pid.yaml"),
            "deleted from an expanded pattern": lambda: self.remove("expanded/pid.json"),
            "link deleted from an expanded pattern": lambda: self.remove("expanded/link.yaml"),
            "deleted behind a link": lambda: self.remove("shared/pid.yaml"),
            "edited beside a repeated key": lambda: self.write("apps/repeated.yaml", pod("repeated")),
            "deleted with a repeated key": lambda: self.remove("apps/repeated.yaml"),
            "edited behind a filter": lambda: self.write("apps/filtered.yaml", pod("filtered")),
            "deleted behind a filter": lambda: self.remove("apps/filtered.yaml"),
            "new link": lambda: self.link("apps/new.yaml", "../spare/bad/pod.yaml"),
            "moved link": lambda: self.link("apps/linked", "../spare/bad"),
            "deleted link": lambda: self.remove("apps/linked-team.yaml"),
            "linked namespace": lambda: self.write("spare/team.yaml", team("team-linked", "locked")),
            "submodule manifest": lambda: self.write("vendor/apps/pod.yaml", pod("vendored", "app:latest")),
            "submodule namespace": lambda: self.remove("vendor/apps/team.yaml"),
            "submodule policy": lambda: self.write("vendor/policies/named.yaml", *native("named", "false")),
            "new submodule": self.add_submodule,
            "assumed unchanged": self.hide_an_edit,
            "ignored": self.name_an_ignored_file,
            "outside": self.name_another_checkout,
            "inherited variable": lambda: self.write("flux/outer.yaml", settings("outer", OUTER="2")),
            "variable of a namespace": lambda: self.write("flux/inner.yaml", settings("inner", TIER="locked")),
            "built namespace": lambda: self.write("apps/built/kustomization.yaml", locked),
            "unbuilt namespace": lambda: self.write("apps/built/team.yaml", team("team-other", "open")),
        }

    def test_drawn_branches(self):
        start, options = self.root, self.options
        for name in list(self.edits()) * max(ROUNDS // 3, 1):
            self.root = self.directory / "branch"
            shutil.rmtree(self.root, ignore_errors=True)
            shutil.copytree(start, self.root, symlinks=True)
            self.options = options + (" --render" if "built" in name or self.random.random() < 0.2 else "")
            if name == "context" or self.random.random() < 0.2:
                self.write("policies/looks-up.yaml", LOOKS_UP)
                self.commit_in(".")
            before = self.findings()
            self.git("checkout -q -b change")
            self.edits()[name]()
            # A run in which some manifest has changed gives no warning. A comment changes no kept object.
            self.write("apps/commented.yaml", pod("commented"), "# a comment\n")
            for directory in ("vendor", ".")[: self.random.randrange(3)]:
                self.commit_in(directory)
            added = self.findings() - before
            with self.subTest(edit=name, options=self.options):
                self.assertNotEqual(added, set())
                self.assertEqual(added - self.findings("--changed-since main"), set())

    def test_unchanged_manifests_are_skipped(self):
        self.write(
            "apps/edited.yaml", pod("edited", "app:2"), in_namespace("default", obj("v1", "ServiceAccount", "edited"))
        )
        self.write("vendor/apps/pod.yaml", pod("vendored", "app:2"))
        self.commit_in("vendor")
        self.write("README.md", "text")
        for flags in "", " --render":
            self.cli(f"apply {self.options} --changed-since main{flags}", 0, absent="does not track")

    def test_which_deletions_and_edits_cost_the_shortcut(self):
        workloads = [pod("gone"), deployment("gone")]
        broken = "kind: Pod\napiVersion: v1\nmetadata: [\n"
        # A case has a path, the old text, the new text or None, and whether everything is evaluated.
        cases = [
            ("apps/a.yaml", dump(*workloads), None, False),
            ("apps/filtered-too.yaml", dump(*workloads), None, False),
            ("apps/filtered-too.yaml", dump(*workloads), dump(pod("gone")), False),
            ("apps/notes.txt", "text", None, False),
            ("apps/package.json", '{"name": "a"}', '{"name": "b"}', False),
            ("elsewhere/a.yaml", broken, dump(pod()), False),
            ("apps/a.yaml", dump(*workloads, settings("gone")), None, True),
            ("apps/a.yaml", dump(*workloads, broken), None, True),
            ("apps/a.yaml", dump(obj("example.com/v1", "Deployment", "gone")), None, True),
            ("apps/a.yaml", broken, dump(pod()), True),
            ("apps/package.json", '{"name": "a"}', None, True),
            ("elsewhere/a.yml", dump(*workloads), None, True),
            ("elsewhere/Kustomization", "resources: []\n", None, True),
        ]
        for path, old, new, is_whole in cases:
            with self.subTest(path=path, old=old, new=new):
                self.write(path, old)
                self.commit_in(".")
                self.remove(path) if new is None else self.write(path, new)
                self.write("apps/harmless.yaml", pod("harmless"))
                self.assertEqual(("pinned", "old") in self.findings("--changed-since HEAD"), is_whole)
                line = f"--changed-since evaluates everything, because {path} "
                command = f"apply {self.options} --changed-since HEAD"
                if is_whole:
                    self.assertNotIn("evaluates everything", self.cli(command + " -o json", None, line))
                else:
                    self.cli(command, None, absent="evaluates everything")
                self.remove("apps/harmless.yaml")

    def test_each_reason_to_evaluate_everything_names_its_file(self):
        start = self.root
        for edit, flags, file in (
            ("submodule policy", "", "vendor/policies/named.yaml"),
            ("deleted from an expanded pattern", "", "expanded/pid.json"),
            ("submodule namespace", "", "vendor/apps/team.yaml"),
            ("variable of a namespace", "", "flux/inner.yaml"),
            ("built namespace", "--render", "apps/built/kustomization.yaml"),
        ):
            self.root = self.directory / edit
            shutil.copytree(start, self.root, symlinks=True)
            self.edits()[edit]()
            self.cli(f"apply {self.options} --changed-since main {flags}", 1, f"everything, because {file} ")

    def test_a_deleted_workload_counts_if_a_policy_may_look_it_up(self):
        self.write("policies/looks-up.yaml", LOOKS_UP)
        self.commit_in(".")
        self.remove("apps/assumed.yaml")
        self.assertIn(("pinned", "old"), self.findings("--changed-since HEAD"))

    def test_a_deleted_submodule_costs_the_shortcut(self):
        self.git_in(".", "submodule -q add ../upstream elsewhere")
        self.commit_in(".")
        self.git("rm -q elsewhere")
        self.assertIn(("pinned", "old"), self.findings("--changed-since HEAD"))

    def test_a_deleted_overlay_no_longer_completes_its_base(self):
        self.write("apps/base/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("apps/base/pod.yaml", pod("incomplete", image=None))
        patch = {"patch": dump(pod("incomplete"))}
        self.write("overlay/kustomization.yaml", {"resources": ["../apps/base"], "patches": [patch]})
        self.commit_in(".")
        self.options += " --validate strict"
        before = self.findings()
        self.remove("overlay/kustomization.yaml")
        self.write("apps/harmless.yaml", pod("harmless"))
        added = self.findings() - before
        self.assertEqual({name for _, name in added}, {"incomplete"})
        self.assertLessEqual(added, self.findings("--changed-since HEAD"))

    def test_an_untracked_policy_counts_as_unchanged_and_is_named_once(self):
        self.write("ignored.yaml", *native("a", "false"))
        self.write("../outside.yaml", *native("b", "false"))
        command = f"apply ignored.yaml ../outside.yaml {self.options} --changed-since main --strict -o json"
        notes = [
            one["message"] for one in json.loads(self.cli(command, 0))["diagnostics"] if "not track" in one["message"]
        ]
        self.assertEqual(len(notes), 1)
        self.assertIn("ignored.yaml, ../outside.yaml", notes[0])

    def test_annotations_name_a_file_of_a_submodule_from_the_root(self):
        self.cli(f"apply {self.options} -o github", 1, "file=vendor/apps/old.yaml")

    def test_git_s_refusal_is_passed_on(self):
        # Git's own switch, with which it treats every repository as that of another user.
        git = shutil.which("git")
        self.write(
            "../bin/git", f'#!/bin/sh\nGIT_TEST_ASSUME_DIFFERENT_OWNER=1 GIT_CONFIG_NOSYSTEM=1 HOME=/ exec {git} "$@"\n'
        )
        (self.directory / "bin/git").chmod(0o755)
        with mock.patch.dict(os.environ, PATH=f"{self.directory}/bin:{os.environ['PATH']}"):
            self.cli(f"apply {self.options} --changed-since main", 2, "ownership", absent="unknown git revision")


class FluxRefusals(Scenario):
    """Two clusters deploy `apps`, and the branch changes only the variables of one of them."""

    # An edit has the text in the deployed object, the variables on main, and those on the branch.
    EDITS = (
        ("plain", {"V": "a"}, {"V": "a", "cluster-name": "a"}),
        ("plain", {}, {"1st": "a"}),
        ("${V}", {"V": "a"}, {"V": "a", "cluster-name": "a"}),
        ("${V}", {"V": "a"}, {"V": "*/5 * * * *"}),
        ("${V}", {"V": '"@daily"'}, {"V": "@daily"}),
        ("${V:=@daily}", {"V": '"@daily"'}, {"V": ""}),
        ("${user.name}", {}, {"V": "a"}),
    )

    def define(self, cluster, source, variables):
        post_build = {"substituteFrom": [{"kind": source, "name": cluster}]}
        if source == "inline":
            post_build = {"substitute": variables}
        elif source == "Secret":
            secret = obj("v1", "Secret", cluster, stringData=variables)
            self.write(f"{cluster}/variables.yaml", in_namespace("default", secret))
        else:
            self.write(f"{cluster}/variables.yaml", settings(cluster, **variables))
        self.write(f"{cluster}/release.yaml", release(cluster, "./apps", postBuild=post_build))

    def refusals(self, flags):
        report = json.loads(self.cli(f"apply policy.yaml -r apps,east,west {flags} -o json", None))
        return {json.dumps(one) for one in report["diagnostics"] if "Flux cannot build" in one["message"]}

    def test_drawn_branches(self):
        self.write("policy.yaml", PINNED)
        self.write("apps/old.yaml", pod("old", "app:latest"))
        self.git("init -q")
        cases = itertools.product(("ConfigMap", "Secret", "inline"), ("east", "west"), self.EDITS)
        for source, changed, (text, old, new) in list(cases) * max(ROUNDS // 3, 1):
            self.write("apps/settings.yaml", obj("example.com/v1", "Settings", "s", spec={"text": text}))
            for cluster in "east", "west":
                self.define(cluster, source, old)
            self.git("add -A")
            self.git("commit -q --allow-empty -m start")
            flags = self.random.choice(("", "", "--check-pods", "--render"))
            before = self.refusals(flags)
            self.define(changed, source, new)
            added = self.refusals(flags) - before
            with self.subTest(source=source, changed=changed, text=text, new=new, flags=flags):
                self.assertNotEqual(added, set())
                self.assertEqual(added - self.refusals(flags + " --changed-since HEAD"), set())

    def test_other_manifests_are_still_skipped(self):
        self.write("policy.yaml", PINNED)
        self.write("apps/old.yaml", pod("old", "app:latest"))
        self.define("east", "ConfigMap", {"V": "a"})
        for command in "init -q", "add -A", "commit -q -m start":
            self.git(command)
        self.define("east", "ConfigMap", {"cluster-name": "a"})
        command = "apply policy.yaml -r apps,east --changed-since HEAD --allow-empty"
        self.cli(command, 0, '"cluster-name" is not a valid variable name', "fail: 0")


class Reason(Scenario):
    def test_it_fails_nothing_and_is_shown_once_for_all_environments(self):
        environments = {name: {"resources": [name]} for name in ("dev", "prod")}
        self.write("portcullis.yaml", {"policies": ["policy.yaml"], "strict": True, "environments": environments})
        self.write("policy.yaml", PINNED)
        for name in environments:
            self.write(f"{name}/pod.yaml", pod())
        for command in "init -q", "add -A", "commit -q -m start":
            self.git(command)
        self.write("policy.yaml", PINNED, "# a comment\n")
        words = [BINARY, "apply", "--changed-since", "HEAD"]
        done = subprocess.run(words, cwd=self.root, capture_output=True, text=True, check=True)
        self.assertRegex(done.stderr, r"\A--changed-since evaluates everything, because policy.yaml .*\n\Z")
