"""What follows from the graph of a repository: places of findings, missing paths, and files of other tools. Needs helm and kubectl."""

import json
import os
import shutil
import subprocess
from unittest import mock

from scenario import PINNED, ROOT, Object, Scenario, classic, deployment, dump, obj, pod

URL = "https://git.example/shop/home.git"
SHOP = {"namespace": "shop"}


def flux(name: str = "web", source: str = "home", **spec: object) -> Object:
    return obj(
        "kustomize.toolkit.fluxcd.io/v1",
        "Kustomization",
        name,
        metadata=SHOP,
        spec={"sourceRef": {"kind": "GitRepository", "name": source}, **spec},
    )


def application(**source: object) -> Object:
    return obj("argoproj.io/v1alpha1", "Application", "web", metadata=SHOP, spec={"source": {"repoURL": URL, **source}})


class Repository(Scenario):
    def setUp(self) -> None:
        super().setUp()
        self.git("init -q -b main")
        self.git("remote add origin " + URL)


class Places(Repository):
    def setUp(self) -> None:
        super().setUp()
        self.write("base/kustomization.yaml", {"resources": ["web.yaml"], "namePrefix": "a-"})
        self.write("base/web.yaml", deployment("other"), deployment())

    def points_to(self, file: str, text: str, command: str = "validate . --render") -> None:
        [row] = [row for row in json.loads(self.cli(command + " -o json", 1))["results"] if row["result"] == "fail"]
        self.assertEqual(row["location"]["file"], file)
        self.assertIn(text, self.read(file).splitlines()[row["location"]["line"] - 1])
        self.assertTrue(row["properties"]["rendered"].startswith("prod "), row)

    def overlay(self, **members: object) -> None:
        self.write(
            "prod/kustomization.yaml", {"resources": ["../base"], "nameSuffix": "-b", "namespace": "shop", **members}
        )

    def merge(self, *containers: Object) -> Object:
        return obj("apps/v1", "Deployment", "web", spec={"template": {"spec": {"containers": list(containers)}}})

    def test_a_field_of_the_base_behind_an_added_container(self) -> None:
        broken = deployment()
        broken["spec"]["template"]["spec"]["containers"][0]["imagePullPolicy"] = "Sometimes"
        self.write("base/web.yaml", deployment("other"), broken)
        self.overlay(patches=[{"patch": dump(self.merge({"name": "side", "image": "side:1"}))}])
        self.points_to("base/web.yaml", "imagePullPolicy: Sometimes")
        self.cli("validate . --render", 1, "prod (rendered)\n  base/web.yaml:")
        self.cli("validate . --render -o github", 1, "file=base/web.yaml,line=")

    def test_patches(self) -> None:
        self.overlay(patches=[{"path": "change.yaml"}])
        for container, text in (
            ({"name": "app", "imagePullPolicy": "Sometimes"}, "Sometimes"),
            ({"name": "app", "image": None}, "image: null"),
            ({"name": "side"}, "name: side"),
        ):
            self.write("prod/change.yaml", self.merge(container))
            self.points_to("prod/change.yaml", text)
        (self.root / "prod/change.yaml").unlink()
        self.write(
            "prod/kustomization.yaml",
            "resources: [../base]\npatches:\n- target: {name: web}\n  patch: |\n    - op: add\n      path: /spec/replicas\n      value: -3\n",
        )
        self.points_to("prod/kustomization.yaml", "value: -3")

    def test_other_members(self) -> None:
        self.overlay(replicas=[{"name": "web", "count": -3}])
        self.points_to("prod/kustomization.yaml", "count: -3")
        self.overlay(configMapGenerator=[{"name": "first"}, {"name": "Second"}])
        self.points_to("prod/kustomization.yaml", "name: Second")
        self.write(".policy.yaml", PINNED)
        self.write("base/web.yaml", pod())
        self.overlay(images=[{"name": "app", "newTag": "latest"}])
        self.points_to("prod/kustomization.yaml", "newTag: latest", "apply .policy.yaml -r . --render")
        self.overlay()
        self.write("release.yaml", flux(path="./prod", images=[{"name": "app", "newTag": "latest"}]))
        self.points_to("release.yaml", "newTag: latest", "apply .policy.yaml -r . --render")

    def test_a_renamed_object(self) -> None:
        self.write("base/web.yaml", deployment("other"), deployment(replicas=-3))
        self.overlay(
            patches=[
                {
                    "target": {"name": "web"},
                    "patch": dump([{"op": "replace", "path": "/metadata/name", "value": "site"}]),
                }
            ]
        )
        self.points_to("base/web.yaml", "replicas: -3")

    def test_an_unknown_cause_points_to_the_object(self) -> None:
        self.write("base/web.yaml", pod("other"), deployment())
        target = {"select": {"kind": "Pod"}, "fieldPaths": ["spec.restartPolicy"], "options": {"create": True}}
        self.overlay(replacements=[{"source": {"kind": "Deployment", "fieldPath": "kind"}, "targets": [target]}])
        self.points_to("base/web.yaml", "apiVersion: v1")


class MissingPaths(Repository):
    def setUp(self) -> None:
        super().setUp()
        self.write("web/pod.yaml", {**pod(), "metadata": {"name": "web", **SHOP}})
        self.write(
            "source.yaml", obj("source.toolkit.fluxcd.io/v1", "GitRepository", "home", metadata=SHOP, spec={"url": URL})
        )

    def test_each_kind_of_release(self) -> None:
        chart = {"chart": {"spec": {"chart": "./wbe", "sourceRef": {"kind": "GitRepository", "name": "home"}}}}
        for release, field in (
            (flux(path="./wbe"), "spec.path"),
            (application(path="wbe"), "spec.source.path"),
            (
                {**application(), "spec": {"sources": [{"repoURL": URL, "path": path} for path in ("web", "web/no")]}},
                "spec.sources[1].path",
            ),
            (
                obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", metadata=SHOP, spec=chart),
                "spec.chart.spec.chart",
            ),
            (
                obj("source.toolkit.fluxcd.io/v1", "HelmChart", "web", metadata=SHOP, spec=chart["chart"]["spec"]),
                "spec.chart",
            ),
            (
                obj(
                    "fluxcd.controlplane.io/v1",
                    "FluxInstance",
                    "a",
                    spec={"sync": {"kind": "GitRepository", "url": URL, "path": "wbe"}},
                ),
                "spec.sync.path",
            ),
        ):
            self.write("release.yaml", release)
            for command in "validate .", "apply -r . --render":
                self.cli(command, 1, field + ": Not found")
        self.cli("validate . --baseline .known.yaml --update-baseline", 0)
        self.cli("validate . --baseline .known.yaml", 0)

    def test_another_release_shows_that_the_source_is_this_repository(self) -> None:
        self.write("release.yaml", flux(source="unknown", path="./wbe"))
        self.cli("validate .", 0, "and 1 other input")
        self.write("other.yaml", flux("other", source="unknown", path="./web"))
        self.cli("validate .", 1, "spec.path: Not found")

    def test_a_change_removes_the_path_of_an_unchanged_release(self) -> None:
        self.write("release.yaml", flux(path="./web"), flux("old", path="./never"))
        self.git("add -A")
        self.git("commit -qm first")
        self.git("mv web site")
        self.cli("validate . --changed-since HEAD", 1, '"./web"', "fail: 1")

    def test_the_path_may_exist_elsewhere(self) -> None:
        for release in (
            application(path="wbe", repoURL=URL.replace("shop", "upstream")),
            application(path="wbe", targetRevision="v1"),
            flux(path="./${STAGE}"),
        ):
            self.write("release.yaml", release)
            self.cli("validate .", 0, "and 1 other input")
        self.write("release.yaml", flux(path="./unset"))
        self.write(
            "kustomization.yaml", {"resources": ["release.yaml"], "patches": [{"patch": dump(flux(path="./web"))}]}
        )
        for flag in "", "--render":
            self.cli(f"validate . {flag}", 0)


class OtherTools(Repository):
    def setUp(self) -> None:
        super().setUp()
        self.write("pod.yaml", pod())

    def test_actions_that_read_as_comments(self) -> None:
        text = dump(pod("other"))
        values = [
            f"{text}  hostPID:{action}\n"
            for action in (" #@ data.values.debug", "\t#@ data.values.debug", " #@data.values.debug", " #{Debug}")
        ]
        for template in *values, "#@overlay/match by=overlay.all\n---\nspec: {hostPID: true}\n", "<% if a %>\n" + text:
            self.write("other.yaml", template)
            self.cli("apply -r . --strict", 3, "1 template was not rendered")
        for comment in (
            "  hostname: a #@param\n",
            "  overhead: #{}\n",
            "  hostname: 'a #@ b'\n",
            "  hostname: |-\n    #@ a\n",
            "#@ ask the shop team\n",
            "  hostname: a #@ short\n",
        ):
            self.write("other.yaml", text + "  hostPID: true\n" + comment)
            self.cli("apply -r .", 1, absent="not rendered")
        self.write("other.yaml", text + "  hostPID: true #@ Kustomize ignores this\n")
        self.write("kustomization.yaml", {"resources": ["other.yaml"]})
        self.cli("apply -r .", 1)
        self.write("policies/pinned.yaml", "#@ if/end data.values.pinned:\n---\n" + dump(PINNED))
        self.cli("apply policies -r pod.yaml", 2, "is a template")

    def test_what_a_template_has_besides_its_actions_is_checked(self) -> None:
        text = "#@data/values\n---\nimage: a\n---\n" + dump(pod("other", "IMAGE")).replace(
            "IMAGE", "#@ data.values.image"
        )
        self.write("pinned.yaml", PINNED)
        self.write("other.yaml", text)
        for command in (
            "validate other.yaml pod.yaml",
            "validate . --exclude pinned.yaml",
            "apply pinned.yaml -r other.yaml -r pod.yaml --validate=strict",
        ):
            self.cli(command, 0, "1 template was not rendered")
            self.cli(command + " --strict", 3, "not checked: templates")
        self.assertNotIn(
            "other", self.cli("apply pinned.yaml -r other.yaml -r pod.yaml --post-renderer --default-namespace shop", 0)
        )
        self.write("other.yaml", text + "  hostPID: true\n")
        self.cli("apply -r .", 1, "hostPID")
        self.write("other.yaml", text + "  dnsPolicy: Sometimes\n")
        self.cli("validate other.yaml", 1, "dnsPolicy")
        self.write("label.yaml", classic("label", mutate={"patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}}))
        self.cli("apply label.yaml -r other.yaml --fix", 0, "not fixed: the file is a template")
        self.assertEqual(self.read("other.yaml"), text + "  dnsPolicy: Sometimes\n")

    def test_a_helmfile_of_any_name(self) -> None:
        for state in (
            {"releases": [{"name": "a", "chart": "shop/a"}]},
            {"helmfiles": ["a.yaml"]},
            {"bases": ["a.yaml"], "releases": [{"name": "a", "namespace": "b"}]},
            "releases:\n{{ range .Values.all }}\n- chart: {{ . }}\n{{ end }}\n",
        ):
            self.write("clusters/prod.yaml", state)
            self.cli("validate . --strict", 3, "helmfile template -f clusters/prod.yaml")
        self.write("clusters/prod.yaml", {"releases": [{"version": "1.0", "notes": "a new chart"}]})
        self.cli("validate . --strict", 0)

    def test_other_values_may_complete_a_chart(self) -> None:
        self.chart("web", pod("chart", "{{ .Values.image }}"), image="")
        self.cli("validate . --render", 1, "image: Required")
        self.write("web/values-prod.yaml", {"image": "app:1"})
        self.cli("validate . --render --strict", 3, "it may be completed by web/values-prod.yaml")
        self.chart("web", pod("chart", "{{ .Values.image.name }}"), other="")
        self.cli("validate . --render --strict", 3, "it needs values")

    def test_a_baseline_knows_each_unused_values_file(self) -> None:
        self.chart("web", pod("chart"), image="")
        for name in "abcde":
            self.write(f"web/values-{name}.yaml", {"image": name})
        command = "validate . --render --strict --baseline .known.yaml"
        self.cli(command + " --update-baseline", 0)
        (self.root / "web/values-e.yaml").unlink()
        self.cli(command, 0)
        self.write("web/values-f.yaml", {"image": "f"})
        self.cli(command, 3, "values-f.yaml")

    def test_a_missing_tool_is_an_error_in_a_fleet_bundle_too(self) -> None:
        self.write("fleet.yaml", {"kustomize": {"dir": "."}})
        self.write("kustomization.yaml", {"resources": ["pod.yaml"]})
        with mock.patch.dict(os.environ, PATH=str(self.root)):
            self.cli("validate . --render", 2, "needs kubectl")

    def test_packaged_charts_need_no_tar_or_gzip(self) -> None:
        asks = pod("part", "app:{{ .Capabilities.APIVersions.Has `policy/v1beta1` }}")
        self.chart(".part")
        self.write(f".part/templates/{'long-' * 30}.yaml", asks)
        self.chart(".middle")
        self.chart("web")
        for chart, parent in (".part", ".middle"), (".middle", "web"):
            subprocess.run(
                ["helm", "package", chart, "-d", parent + "/charts"], cwd=self.root, check=True, capture_output=True
            )
        self.write(
            ".policy.yaml",
            classic("show", validate={"message": "{{ request.object.spec.containers[0].image }}", "deny": {}}),
        )
        (self.root / ".bin").mkdir()
        (self.root / ".bin/helm").symlink_to(str(shutil.which("helm")))
        with mock.patch.dict(os.environ, PATH=str(self.root / ".bin")):
            self.cli("apply .policy.yaml -r web --render", 1, "app:false")


class Environment(Repository):
    def test_a_clone_leaves_the_index_of_a_hook_alone(self) -> None:
        self.write("policy.yaml", PINNED)
        self.git("add policy.yaml")
        self.git("commit -qm policy")
        self.write("pod.yaml", pod())
        with mock.patch.dict(os.environ, GIT_INDEX_FILE=str(self.root / "index")):
            self.cli(f"apply file://{self.root} -r pod.yaml", 0, "pass: 1")
        self.assertFalse((self.root / "index").exists())

    def test_tools_keep_logins_and_proxies(self) -> None:
        self.chart("web", pod())
        self.write(".bin/helm", f'#!/bin/sh\nenv > {self.root}/.seen\nexec {shutil.which("helm")} "$@"\n')
        (self.root / ".bin/helm").chmod(0o755)
        kept = ["HTTPS_PROXY", "HELM_REGISTRY_CONFIG", "GIT_SSH_COMMAND", "GIT_ASKPASS", "AWS_PROFILE"]
        dropped = ["HELM_NAMESPACE", "HELM_KUBECONTEXT", "KUBECONFIG", "GIT_DIR", "GIT_OBJECT_DIRECTORY"]
        with mock.patch.dict(
            os.environ, dict.fromkeys(kept + dropped, "marked"), PATH=f"{self.root}/.bin:{os.environ['PATH']}"
        ):
            self.cli("validate web --render", 0)
        self.assertEqual(
            {line.partition("=")[0] for line in self.read(".seen").splitlines() if line.endswith("=marked")}, set(kept)
        )

    def test_a_chart_gets_the_default_namespace(self) -> None:
        self.chart("web", {**pod(), "metadata": {"name": "web", "namespace": "{{ .Release.Namespace }}"}})
        with mock.patch.dict(os.environ, HELM_NAMESPACE="other"):
            self.cli("validate web --render -o json", 0, '"default"', absent='"other"')
            self.cli("validate web --render -o json --default-namespace prod", 0, '"prod"')

    def test_a_changed_lookup_in_a_build_affects_unchanged_files(self) -> None:
        match = {"any": [{"resources": {"kinds": ["Pod"], "namespaceSelector": {"matchLabels": {"tier": "locked"}}}}]}
        self.write(".policy.yaml", classic("locked", match=match, validate={"deny": {}}))
        self.write("pod.yaml", {**pod(), "metadata": {"name": "web", **SHOP}})
        self.write("base/namespace.yaml", obj("v1", "Namespace", "shop"))
        self.write("base/kustomization.yaml", {"resources": ["namespace.yaml"]})
        self.git("add -A")
        self.git("commit -qm first")
        self.write(
            "base/kustomization.yaml", {"resources": ["namespace.yaml"], "labels": [{"pairs": {"tier": "locked"}}]}
        )
        self.cli("apply .policy.yaml -r . --render --changed-since HEAD", 1)


class EarlierRelease(Repository):
    """That release placed the findings of a kustomization in its output."""

    DATA = ROOT / "tests/data/compatibility"
    APPLY = "apply --pss baseline -r . --render --validate=strict --allow-ignores"

    def setUp(self) -> None:
        super().setUp()
        shutil.copytree(self.DATA / "rendered-383f24eb", self.root, dirs_exist_ok=True)

    def test_its_baseline_and_ignores_still_match(self) -> None:
        self.cli(self.APPLY + " --baseline baseline.yaml", 0, "(6 ignored)", absent="no longer")

    def test_fingerprints_stay(self) -> None:
        alerts = json.loads(self.cli(self.APPLY + " -o sarif", 1))["runs"][0]["results"]
        issues = json.loads(self.cli(self.APPLY + " -o gitlab", 1))
        found = [one["partialFingerprints"]["primaryLocationLineHash"] for one in alerts] + [
            one["fingerprint"] for one in issues if one["check_name"] != "input"
        ]
        self.assertEqual(sorted(found), self.read("fingerprints.txt").split())
