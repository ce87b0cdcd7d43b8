"""`diff --since` agrees with a run of `apply` on each side (docs/internals/shortcuts.md)."""

import hashlib
import json
import os
import shutil
import subprocess
import tarfile
from unittest import mock

from policy_samples import merging
from scenario import BINARY, PINNED, ROUNDS, Scenario, classic, obj, pod

CONFIG = {"policies": ["policy.yaml"], "resources": ["apps"], "render": True, "baseline": "known.yaml"}


def application(version="1.0.0", **values):
    source = {"repoURL": "https://charts.invalid", "chart": "queue", "targetRevision": version}
    spec = {
        "project": "default",
        "source": source | {"helm": {"valuesObject": values}},
        "destination": {"namespace": "shop"},
    }
    return obj("argoproj.io/v1alpha1", "Application", "queue", metadata={"namespace": "argocd"}, spec=spec)


def definition(size=1):
    schema = {"type": "object", "properties": {"size": {"type": "integer", "minimum": 1, "default": size}}}
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
    spec = {
        "group": "example.com",
        "scope": "Cluster",
        "names": {"kind": "Queue", "plural": "queues"},
        "versions": [version],
    }
    return obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "queues.example.com", spec=spec)


class Sides(Scenario):
    def write(self, path, *documents):
        super().write(str(self.root / path), *documents)

    def library(self, name, version, tag, url):
        """What `helm dependency update` leaves after a release of the library."""
        self.write(f"{name}/Chart.yaml", {"apiVersion": "v2", "name": name, "version": version, "type": "library"})
        self.write(f"{name}/templates/_tag.tpl", '{{- define "tag" }}' + tag + "{{ end }}")
        dependencies = [{"name": name, "version": "1.x" if url.startswith("file") else version, "repository": url}]
        chart = f"apps/with-{name}"
        self.write(
            f"{chart}/Chart.yaml", {"apiVersion": "v2", "name": "web", "version": "1.0.0", "dependencies": dependencies}
        )
        self.write(f"{chart}/templates/pod.yaml", pod(name, 'app:{{ include "tag" . }}'))
        shutil.rmtree(self.root / chart / "charts", ignore_errors=True)
        (self.root / chart / "charts").mkdir()
        with tarfile.open(self.root / chart / f"charts/{name}-{version}.tgz", "w:gz") as archive:
            archive.add(self.root / name, name)

    def local(self, tag):
        self.library("local", "1.0.0", tag, "file://../../local")

    def remote(self, version, tag):
        self.library("remote", version, tag, "https://charts.invalid")

    def vault(self, *envs):
        self.write(
            "apps/vault/kustomization.yaml", {"secretGenerator": [{"name": "keys", "envs": envs, "literals": ["a=b"]}]}
        )

    def commit(self):
        self.git("add -A")
        self.git("commit -q --allow-empty -m change")

    def setUp(self):
        super().setUp()
        self.root = self.directory / "home"
        self.write(".gitignore", "*.tgz\n/remote/\n")
        self.write("policy.yaml", PINNED)
        self.write("portcullis.yaml", CONFIG)
        self.write("apps/plain.yaml", pod("plain"))
        self.write("apps/queue.yaml", application(size=1))
        self.write("apps/shop/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("apps/shop/pod.yaml", pod("built"))
        self.vault("absent.env")
        self.local("1")
        self.remote("1.0.0", "1")
        self.git("init -q -b main")
        self.cli("apply --update-baseline", 0)
        self.commit()

    def edits(self):
        """With the name that the report must give an unchecked input, if any."""
        queue = "Application/argocd/queue"
        return {
            "nothing": (lambda: None, None),
            "harmless": (lambda: self.write("apps/plain.yaml", pod("plain", "app:2")), None),
            "plain": (lambda: self.write("apps/plain.yaml", pod("plain", "app:latest")), None),
            "built": (lambda: self.write("apps/shop/pod.yaml", pod("built", "app:latest")), None),
            "local dependency": (lambda: self.local("latest"), None),
            "harmless dependency": (lambda: self.local("2"), None),
            "remote dependency": (lambda: self.remote("1.1.0", "latest"), "apps/with-remote"),
            "values": (lambda: self.write("apps/queue.yaml", application(size=2)), queue),
            "version": (lambda: self.write("apps/queue.yaml", application("1.1.0", size=1)), queue),
            "repaired": (self.vault, "apps/vault"),
            "broken otherwise": (
                lambda: self.write("apps/vault/kustomization.yaml", {"resources": ["absent.yaml"]}),
                None,
            ),
            "newly broken": (lambda: self.write("apps/shop/kustomization.yaml", {"resources": ["absent.yaml"]}), None),
        }

    def test_drawn_changes(self):
        start = self.root
        for name in list(self.edits()) * max(ROUNDS // 3, 1):
            self.root = self.directory / "branch"
            shutil.rmtree(self.root, ignore_errors=True)
            shutil.copytree(start, self.root)
            is_strict = name == "values" or self.random.random() < 0.5
            self.write("portcullis.yaml", CONFIG | {"strict": is_strict})
            self.commit()
            edit, unchecked = self.edits()[name]
            edit()
            if self.random.random() < 0.5:
                self.git("add -A")
            # The old side passes, so the status of `apply` is the one that `diff` must have.
            applied = self.run_json("apply")
            compared = self.run_json("diff --since HEAD")
            with self.subTest(edit=name, strict=is_strict):
                self.assertEqual(compared["status"], applied["status"])
                self.assertEqual(compared.get("inputsNotCompared", []), [unchecked] if unchecked else [])
                if applied["status"] == 1:
                    denied = {row["resource"]["name"] for row in applied["results"] if row["result"] == "fail"}
                    self.assertEqual({one["resource"].rpartition("/")[2] for one in compared["decisions"]}, denied)

    def run_json(self, command):
        done = subprocess.run([BINARY, *command.split(), "-o", "json"], cwd=self.root, capture_output=True, check=False)
        return json.loads(done.stdout) | {"status": done.returncode}

    def test_a_lasting_failure_needs_the_baseline(self):
        self.write("portcullis.yaml", {key: value for key, value in CONFIG.items() if key != "baseline"})
        self.cli("diff --since HEAD", 2, "HEAD:apps/vault", "2 input errors")
        self.vault()
        self.cli("diff --since HEAD", 0, "apps/vault was not checked on the old side")

    def test_an_accepted_class_fails_nothing(self):
        self.write("apps/queue.yaml", application(size=2))
        for settings, status in ({}, 0), ({"strict": True}, 3), ({"strict": True, "accept": ["remote-charts"]}, 0):
            self.write("portcullis.yaml", CONFIG | settings)
            self.cli("diff --since HEAD --allow-empty", status, "queue has changed, but was not fully checked")

    def test_a_sparse_checkout_has_removed_nothing(self):
        self.write("apps/hidden/pod.yaml", pod("hidden", "app:latest"))
        self.commit()
        self.git("sparse-checkout set --no-cone /* !/apps/hidden/")
        self.assertFalse((self.root / "apps/hidden").exists())
        self.cli("diff --since HEAD", 0, "no decision changes")

    def test_a_partial_clone_downloads_nothing_that_it_omits(self):
        for name in "kept.bin", "deleted.bin", "gone/with-its-directory.bin":
            self.write(f"media/{name}", name)
        self.write("apps/removed.yaml", pod("removed"))
        self.write("apps/[odd] name.yaml", pod("odd"))
        self.commit()
        self.git("rm -q -r media/deleted.bin media/gone apps/removed.yaml")
        self.write("apps/[odd] name.yaml", pod("odd", "app:latest"))
        self.commit()
        self.git("config uploadpack.allowFilter true")
        self.git(f"clone -q --filter=blob:none --sparse file://{self.root} ../sparse")
        self.root = self.directory / "sparse"
        for patterns in "apps", "--no-cone /*.yaml /apps/", "--cone --sparse-index apps":
            self.git(f"sparse-checkout set {patterns}")
            before = {file: file.read_bytes() for file in (self.root / ".git").glob("[ci]*") if file.is_file()}
            command = "diff --since HEAD~ --no-config policy.yaml -r apps/*.yaml"
            self.cli(command, 1, "Pod/default/odd  now denied")
            self.assertEqual({file: file.read_bytes() for file in before}, before)
            listing = ["git", "rev-list", "--objects", "--all", "--missing=print"]
            objects = subprocess.run(listing, cwd=self.root, capture_output=True, text=True, check=True).stdout
            for name in "kept.bin", "deleted.bin", "gone/with-its-directory.bin":
                blob = hashlib.sha1(f"blob {len(name)}\0{name}".encode()).hexdigest()
                self.assertIn(f"?{blob}", objects, (patterns, name))

    def test_the_old_side_has_a_file_that_the_branch_deleted_in_a_sparse_checkout(self):
        self.write("rules/pinned.yaml", PINNED)
        self.write("rules/other.txt", "text")
        self.write("apps/plain.yaml", pod("plain", "app:latest"))
        self.write("policy.yaml", merging("harmless", {}))
        self.commit()
        self.git("sparse-checkout set --no-cone *.yaml")
        self.git("rm -q rules/pinned.yaml")
        self.cli("diff --since HEAD --no-config policy.yaml rules -r apps/plain.yaml", 1, "now admitted")

    def test_git_lfs_can_be_told_to_download_nothing(self):
        self.write(".gitattributes", "*.bin filter=media\n")
        self.write("film.bin", "pointer")
        self.commit()
        # Like Git LFS without a login, this filter fails unless it may skip the download.
        self.git("config filter.media.smudge 'printenv GIT_LFS_SKIP_SMUDGE >/dev/null && cat'")
        self.git("config filter.media.clean cat")
        self.git("config filter.media.required true")
        for environment, status in ({}, 2), ({"GIT_LFS_SKIP_SMUDGE": "1"}, 0):
            with mock.patch.dict(os.environ):
                os.environ.pop("GIT_LFS_SKIP_SMUDGE", None)
                os.environ.update(environment)
                self.cli("diff --since HEAD", status)

    def test_fail_on_fails_a_changed_input_of_its_class(self):
        queue = obj("example.com/v1", "Queue", "jobs", size=1)
        self.write("schemas/queue.json", '{"type": "object"}')
        self.write("apps/custom.yaml", queue)
        self.commit()
        self.write("portcullis.yaml", CONFIG | {"failOn": ["remote-charts", "missing-schemas"]})
        self.cli("diff --since HEAD", 0)
        self.write("apps/queue.yaml", application(size=2))
        self.write("apps/custom.yaml", queue | {"speed": 2})
        cases = [
            ({"failOn": ["remote-charts"]}, 3),
            ({"failOn": ["remote-charts"], "strict": True}, 3),
            ({"failOn": ["remote-charts"], "accept": ["remote-charts"]}, 0),
            ({"failOn": ["templates"]}, 0),
            ({"failOn": ["missing-schemas"]}, 3),
            ({"failOn": ["missing-schemas"], "schemas": ["schemas/{{.ResourceKind}}.json"]}, 0),
        ]
        for settings, status in cases:
            with self.subTest(settings=settings):
                self.write("portcullis.yaml", CONFIG | settings)
                self.cli("diff --since HEAD", status, *["`failOn` fails on 1 changed input"][:status])
        self.write("portcullis.yaml", CONFIG | {"failOn": ["charts"]})
        self.cli("diff --since HEAD", 2, "portcullis.yaml:", "failOn")

    def test_a_crd_is_validated_again_if_it_or_its_mutation_changes(self):
        self.write("apps/crd.yaml", definition())
        self.commit()
        command = "diff --since HEAD --validate strict"
        self.cli(command, 0)
        self.write("policy.yaml", PINNED, merging("m", {"spec": {"scope": "Nowhere"}}, "CustomResourceDefinition"))
        self.cli(command, 1, "queues.example.com  now denied")
        self.write("policy.yaml", PINNED)
        self.write("apps/crd.yaml", definition(size=0))
        self.cli(command, 1, "queues.example.com  now denied")


class LaterWrites(Scenario):
    def compare(self, before, after, *texts, **options):
        self.write("old.yaml", *before)
        self.write("new.yaml", *after)
        self.write("r.yaml", obj("v1", "ConfigMap", "a", metadata={"namespace": "shop"}))
        self.cli("diff old.yaml new.yaml -r r.yaml --allow-empty", 0, *texts, **options)

    def test_a_setting_is_compared_for_each_policy(self):
        def generates(name, synchronize):
            made = {"apiVersion": "v1", "kind": "ServiceAccount", "name": name, "namespace": "shop", "data": {}}
            return classic(name, "ConfigMap", generate=made | {"synchronize": synchronize})

        one, other = [generates("a", True), generates("b", False)], [generates("a", False), generates("b", True)]
        self.compare(one, one, absent="differ")
        self.compare(one, other, "differ in synchronize")

    def test_rewriting_existing_objects_is_named(self):
        def restarts(at_once):
            targets = [{"apiVersion": "v1", "kind": "ConfigMap", "namespace": "shop"}]
            mutation = {"targets": targets, "patchStrategicMerge": {"data": {"a": "b"}}}
            return [classic("a", "Secret", mutate=mutation | {"mutateExistingOnPolicyUpdate": at_once})]

        self.compare(restarts(False), restarts(True), "differ in mutateExisting")
