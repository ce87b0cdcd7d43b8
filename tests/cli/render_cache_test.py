"""Nothing is rendered twice, and the cache changes no verdict."""

import io
import json
import os
import pathlib
import shutil
import tarfile
from unittest import mock

from scenario import PINNED, ROUNDS, Scenario, classic, dump, obj, pod, validating

APPLY = "apply policy.yaml -r apps --render"
SHOW = classic("show", validate={"message": "{{ request.object.spec.containers[0].image }}", "deny": {}})
SOURCE = {"kind": "GitRepository", "name": "home"}


class Counted(Scenario):
    def setUp(self):
        super().setUp()
        self.git("init -q")
        self.write(".gitignore", ".bin\n.calls\n")
        self.write("policy.yaml", SHOW)
        for tool in "helm", "kubectl":
            self.write(f".bin/{tool}", f'#!/bin/sh\necho "$1" >> {self.root}/.calls\nexec {shutil.which(tool)} "$@"\n')
            (self.root / ".bin" / tool).chmod(0o755)
        self.enterContext(mock.patch.dict(os.environ, PATH=f"{self.root}/.bin:{os.environ['PATH']}"))

    def builds(self, command, status=1, *texts):
        """Returns how many builds the command starts, and keeps what it prints in self.printed."""
        calls = self.directory / ".calls"
        calls.write_text("")
        self.printed = self.cli(command, status, *texts)
        return sum(word in ("template", "kustomize") for word in calls.read_text().split())


class DrawnEdits(Counted):
    flags: dict[str, str]

    def hold(self, edits):
        """Each edit takes a number, and changes what the run prints."""
        self.flags = {}
        for edit in edits:
            edit(0)

        def command():
            return " ".join([APPLY, *(f"{flag} {value}" for flag, value in self.flags.items())])

        self.builds(command())
        for number in range(1, max(1, ROUNDS // 3) + 1):
            for edit in self.random.sample(edits, len(edits)):
                before = self.printed
                edit(number)
                self.builds(command())
                self.assertEqual(self.printed, self.cli(command() + " --no-cache", 1), edits.index(edit))
                self.assertNotEqual(self.printed, before, edits.index(edit))
        before = self.printed
        self.git("add -A")
        self.git("commit -qm all")
        self.git("clone -q . elsewhere/other")
        self.root /= "elsewhere/other"
        self.assertEqual((self.builds(command()), self.printed), (0, before))
        self.assertEqual(self.builds(command().replace("apply", "diff --since HEAD"), 0), 0)

    def link(self, path, number, *documents):
        self.write(f"linked/{number}", *documents)
        (self.root / path).unlink(missing_ok=True)
        (self.root / path).symlink_to(f"../../linked/{number}")

    def package(self, number):
        files = {"Chart.yaml": {"name": "packed", "version": "1.0.0"}, "templates/a.yaml": pod("packed", f"a:{number}")}
        with tarfile.open(self.root / "apps/web/charts/packed-1.0.0.tgz", "w:gz") as archive:
            for name, document in files.items():
                entry = tarfile.TarInfo("packed/" + name)
                entry.size = len(dump(document))
                archive.addfile(entry, io.BytesIO(dump(document).encode()))

    def test_a_chart(self):
        reads = [".Values.own", ".Values.file", ".Values.single", ".Chart.Version", ".Release.Namespace"]
        reads += [".Capabilities.KubeVersion.Minor", "include `helper` .", ".Files.Get `.hidden`", ".Files.Get `link`"]
        reads += [".Files.Get `maybe`", ".Files.Glob `data/*` | toJson | sha1sum"]
        self.chart("apps/web", *(pod(f"p{i}", "a:v{{ " + read + " }}") for i, read in enumerate(reads)))
        self.chart("apps/web/charts/inner", pod("inner", "a:{{ .Values.tag }}"))
        self.write("apps/web/maybe", "there")

        def rename(number):
            shutil.rmtree(self.root / "apps/web/data", ignore_errors=True)
            self.write(f"apps/web/data/{number}", "same")

        def linked_directory(number):
            self.write("common/a.yaml", pod("common", f"a:{number}"))
            if number == 0:
                (self.root / "apps/web/templates/common").symlink_to("../../../common")

        def values_file(number):
            self.write("values.txt", {"file": number})
            self.flags["--helm-values"] = "values.txt"

        self.hold(
            [
                lambda n: self.write("apps/web/values.yaml", {"own": n}),
                lambda n: self.write("apps/web/Chart.yaml", {"apiVersion": "v2", "name": "a", "version": f"1.0.{n}"}),
                lambda n: self.write("apps/web/templates/_a.tpl", "{{ define `helper` }}" + str(n) + "{{ end }}"),
                lambda n: self.write(f"apps/web/templates/new{n}.yaml", pod(f"new{n}")),
                lambda n: self.write("apps/web/.hidden", str(n)),
                lambda n: self.write("apps/web/.helmignore", "maybe\n" * (n % 2)),
                lambda n: self.write("apps/web/charts/inner/values.yaml", {"tag": n}),
                lambda n: self.link("apps/web/link", n, str(n)),
                lambda n: self.flags.update({"--helm-set": f"single={n}"}),
                lambda n: self.flags.update({"--default-namespace": f"n{n}"}),
                lambda n: self.flags.update({"--kubernetes-version": f"1.3{n % 7}"}),
                self.package,
                linked_directory,
                rename,
                values_file,
            ]
        )

    def test_a_release_with_a_dependency_and_a_post_renderer(self):
        self.chart("apps/web", pod("{{ .Release.Name }}", "a:{{ .Values.tag }}"), pod("patched", "b:1"))
        needs = [{"name": "chart", "version": "1.0.0", "repository": "file://../../library"}]
        self.write("apps/web/Chart.yaml", {"apiVersion": "v2", "name": "a", "version": "1.0.0", "dependencies": needs})
        spec = {"chart": {"spec": {"chart": "./apps/web", "sourceRef": SOURCE}}}

        def release(**fields):
            spec.update(fields)
            self.write("apps/release.yaml", obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", spec=spec))

        self.hold(
            [
                lambda n: self.chart("library", pod("needed", f"c:{n}")),
                lambda n: release(values={"tag": n}),
                lambda n: release(releaseName=f"r{n}"),
                lambda n: release(postRenderers=[{"kustomize": {"images": [{"name": "b", "newTag": f"v{n}"}]}}]),
            ]
        )

    def test_a_kustomization_that_flux_builds(self):
        copy = {
            "source": {"kind": "ConfigMap", "fieldPath": "data.IMAGE"},
            "targets": [{"select": {"name": "web"}, "fieldPaths": ["spec.containers.0.image"]}],
        }
        generator = {"configMapGenerator": [{"name": "a", "envs": ["a.env"]}], "replacements": [copy]}
        self.write("apps/web/kustomization.yaml", {"resources": ["pod.yaml", "link", "../../far.yaml"], **generator})
        self.write("apps/web/pod.yaml", pod())

        def release(number):
            spec = {"path": "./apps/web", "sourceRef": SOURCE, "targetNamespace": f"n{number}"}
            self.write("apps/release.yaml", obj("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "web", spec=spec))

        self.hold(
            [
                lambda n: self.write("apps/web/a.env", f"# a comment\n\nIMAGE=a:{n}\n"),
                lambda n: self.write("far.yaml", pod("far", f"a:{n}")),
                lambda n: self.link("apps/web/link", n, pod("linked", f"a:{n}")),
                release,
            ]
        )

    def test_a_built_in_transformer(self):
        self.write("apps/kustomization.yaml", {"resources": ["pod.yaml"], "transformers": ["tag.yaml"]})
        self.write("apps/pod.yaml", pod())
        plugin = obj("builtin", "ImageTagTransformer", "tag")
        self.hold([lambda n: self.write("apps/tag.yaml", plugin | {"imageTag": {"name": "app", "newTag": f"v{n}"}})])


class NotCached(Counted):
    def test_a_failure(self):
        self.chart("apps/web", "{{ broken")
        self.assertEqual([self.builds(APPLY, 2) for _ in range(2)], [1, 1])

    def test_a_failure_is_tried_once_for_both_sides(self):
        self.chart("apps/web", "{{ broken")
        self.git("add -A")
        self.git("commit -qm all")
        command = APPLY.replace("apply", "diff --since HEAD")
        self.assertEqual(self.builds(command, 2, "HEAD:apps/web: error", "\napps/web: error"), 1)
        self.chart("apps/web", pod())
        self.assertEqual(self.builds(command, 1, "new manifest", "was not checked on the old side"), 2)

    def test_a_chart_that_can_read_its_repository(self):
        self.chart("apps/web", pod(image="a:{{ .Files.Get `.git/word` }}-{{ .Files.Get `data/.git/word` }}-"))
        for directory in "apps/web/data", "apps/web":
            self.git("init -q " + directory)
            for word in "one", "two":
                self.write(directory + "/.git/word", word)
                self.builds(APPLY, 1, word + "-")
        self.write("apps/web/.helmignore", ".git/\n")
        self.assertEqual([self.builds(APPLY, 1, "a:--") for _ in range(2)], [1, 0])

    def test_a_schema_that_refers_to_another_document(self):
        self.chart("apps/web", pod())
        self.write("other.json", "{}")
        for reference, builds in ("#/$defs/a", 0), ("http://127.0.0.1:1/a", 1), (f"file://{self.root}/other.json", 1):
            self.write("apps/web/values.schema.json", json.dumps({"$ref": reference, "$defs": {"a": {}}}))
            self.assertEqual([self.builds(APPLY) for _ in range(2)], [1, builds], reference)

    def test_a_variable_of_the_environment(self):
        self.write("apps/kustomization.yaml", {"configMapGenerator": [{"name": "a", "envs": ["a.env"]}]})
        self.write("apps/a.env", "LEVEL\n")
        self.assertEqual([self.builds("validate apps --render", 0) for _ in range(2)], [1, 1])

    def test_links_that_form_a_loop(self):
        self.chart("apps/web", pod())
        self.write("apps/web/.helmignore", "loops/\n")
        (self.root / "apps/web/loops").mkdir()
        for name in "ab":
            (self.root / "apps/web/loops" / name).symlink_to("..")
        self.assertEqual([self.builds(APPLY) for _ in range(2)], [1, 1])

    def test_the_output_of_another_helm(self):
        self.chart("apps/web", pod())
        self.builds(APPLY)
        self.write(".bin/helm", self.read(".bin/helm") + "# another version\n")
        self.assertEqual(self.builds(APPLY), 1)

    def test_objects_for_deployment(self):
        self.write("policy.yaml", classic("label", mutate={"patchStrategicMerge": {"spec": {"hostname": "a"}}}))
        self.chart("apps/web", pod(image="app:{{ randAlpha 20 }}"))
        cache = pathlib.Path(os.environ["PORTCULLIS_CACHE_DIR"])
        self.builds(APPLY + " --post-renderer", 0)
        self.assertEqual(list(cache.glob("*/*")), [])
        self.assertEqual([self.builds(APPLY, 0) for _ in range(2)], [1, 0])
        for flag in "--post-renderer", "--stdin", "-o out.yaml", "--output-file out.yaml", "--output-dir out":
            self.assertEqual(self.builds(f"{APPLY} {flag}", 0), 1, flag)
        for output, builds in ("json", 1), ("yaml=report.yaml", 1), ("sarif=report.sarif", 0):
            self.assertEqual(self.builds(f"{APPLY} -o {output}", 0), builds, output)
        self.write("policy.yaml", SHOW)
        self.assertEqual(self.builds(APPLY + " -o json"), 0)


class ChartOfPolicies(Scenario):
    def test_a_policy_that_was_not_rendered_is_named(self):
        self.chart("rules", PINNED)
        network = obj("networking.k8s.io/v1", "NetworkPolicy", "a")
        for name, document in ("show", validating("show", "false")), ("network", network):
            self.write(f"rules/templates/{name}.yaml", "{{ if .Values." + name + " }}\n", document, "{{ end }}")
        self.write("app.yaml", pod())
        command = "apply rules -r app.yaml --render --strict"
        self.cli(command, 0, "rules/templates/show.yaml", absent="network.yaml")
        self.cli("check rules --render", 0, "rules/templates/show.yaml")
        self.cli("diff rules rules --render --search --max-objects 5", 0, "rules/templates/show.yaml")
        self.git("init -q")
        self.git("add rules")
        self.git("commit -qm rules")
        self.cli("apply rules -r app.yaml --render --changed-since HEAD", 0, "rules/templates/show.yaml")
        self.cli(command + " --helm-set show=true", 1, absent="not rendered")

    def test_a_policy_of_a_dependency_is_named(self):
        self.chart("rules", PINNED)
        self.chart("part", validating("{{ .Chart.Name }}", "true"))
        self.write("part/templates/off.yaml", "{{ if .Values.show }}\n", validating("show", "false"), "{{ end }}")
        need = {"name": "chart", "alias": "extra", "version": "1.0.0", "repository": "file://../part"}
        self.write("rules/Chart.yaml", {"apiVersion": "v2", "name": "a", "version": "1.0.0", "dependencies": [need]})
        self.write("app.yaml", pod())
        self.git("init -q")
        command = "apply rules -r app.yaml --render --strict"
        self.cli(command, 0, "1 template", "rules/charts/extra/templates/off.yaml")
        (self.root / "rules/charts").mkdir()
        with tarfile.open(self.root / "rules/charts/chart-1.0.0.tgz", "w:gz") as archive:
            archive.add(self.root / "part", "chart")
        self.cli(command, 0, "1 template", "rules/charts/extra/templates/off.yaml")
        self.cli(command + " --helm-set extra.show=true", 1, absent="not rendered")
