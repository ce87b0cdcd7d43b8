"""What releases really deploy: their fields, remote charts and the build cache. Needs helm and kubectl."""

import base64
import functools
import http.server
import json
import os
import pathlib
import shutil
import subprocess
import threading
from unittest import mock

from registries import running_registry
from scenario import ROUNDS, Scenario, classic, deployment, dump, obj, pod

SOURCE = {"kind": "GitRepository", "name": "home"}
SHOW = classic("show", validate={"message": "{{ request.object.spec.containers[0].image }}", "deny": {}})
APPLY = "apply policy.yaml -r . --render"


def release(chart=None, **spec):
    spec = {"chart": {"spec": {"chart": "./web", "sourceRef": SOURCE, **(chart or {})}}, **spec}
    return obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", metadata={"namespace": "shop"}, spec=spec)


def flux(path, **spec):
    return obj(
        "kustomize.toolkit.fluxcd.io/v1", "Kustomization", "apps", spec={"path": path, "sourceRef": SOURCE, **spec}
    )


def application(**source):
    source = {"repoURL": "https://git.example/home.git", "path": "web", **source}
    return obj(
        "argoproj.io/v1alpha1", "Application", "web", spec={"source": source, "destination": {"namespace": "shop"}}
    )


class Repository(Scenario):
    def setUp(self):
        super().setUp()
        self.git("init -q")
        self.write("policy.yaml", SHOW)
        self.chart("web", pod(image="app:{{ .Values.tag | default `none` }}"), tag="default")

    def deploys(self, *images, flags=""):
        results = json.loads(self.cli(f"{APPLY} {flags} -o json", 1, absent="not checked"))["results"]
        self.assertEqual(sorted(row["message"] for row in results), sorted(images))


class Fields(Repository):
    def test_any_other_field_is_unchecked(self):
        for one in (
            release(future=False),
            release(upgrade={"preserveValues": True}),
            flux("./web", postBuild={"future": 1}),
            application(helm={"future": "a"}),
        ):
            self.write("release.yaml", one)
            self.cli(APPLY, 1, "is not applied", "unchecked: 1")

    def test_flux_values(self):
        self.write("web/other.yaml", {"a": 1})
        self.write(
            "values.yaml",
            obj("v1", "ConfigMap", "v", data={"values.yaml": "tag: whole", "quoted": '"q"', "commas": "a,b"}),
        )
        whole = {"kind": "ConfigMap", "name": "v"}
        single = {**whole, "valuesKey": "quoted", "targetPath": "tag"}
        for one, tag in (
            (release({"valuesFiles": ["web/other.yaml"]}), "none"),
            (release(valuesFrom=[single, whole]), "whole"),
            (release(valuesFrom=[whole, single]), "q"),
            (release(valuesFrom=[{**single, "valuesKey": "commas", "literal": True}]), "a,b"),
        ):
            self.write("release.yaml", one)
            self.deploys("app:" + tag)

    def test_argo_cd_options(self):
        self.chart(
            "web",
            pod(
                image="{{ .Release.Namespace }}/{{ .Values.tag }}:{{ .Capabilities.KubeVersion.Minor }}-{{ .Capabilities.APIVersions.Has `a.b/v1` }}"
            ),
        )
        parameters = [{"name": "tag", "value": "$ARGOCD_APP_NAMESPACE"}]
        self.write(
            "release.yaml",
            application(
                helm={
                    "namespace": "tools",
                    "kubeVersion": "1.30.0",
                    "apiVersions": ["a.b/v1"],
                    "parameters": parameters,
                }
            ),
        )
        self.deploys("tools/shop:30-true")

    def test_a_kustomization_wins_over_a_chart(self):
        self.write("web/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("web/pod.yaml", pod("plain"))
        self.write("release.yaml", application(kustomize={"images": ["app:2"]}))
        self.cli(APPLY, 1, "app:2")

    def test_helm_output_may_repeat_a_key(self):
        self.chart("web", dump(pod(image="app:first")) + "    image: app:last\n")
        self.cli(APPLY, 1, "app:last", "use the last value")

    def test_capabilities(self):
        self.chart("web", pod(image="app:{{ .Capabilities.APIVersions.Has `policy/v1/PodDisruptionBudget` }}"))
        self.deploys("app:true")

    def test_helm_installs_with_only_the_apis_of_the_target(self):
        asks = "{{ .Capabilities.APIVersions.Has `policy/v1beta1` }}-{{ .Capabilities.APIVersions.Has `resource.k8s.io/v1` }}"
        self.chart("web", pod(image="app:" + asks))
        self.chart(".part", pod("part", "part:" + asks))
        self.write(".part/Chart.yaml", {"apiVersion": "v2", "name": "part", "version": "1.0.0"})
        subprocess.run(["helm", "package", ".part", "-d", "web/charts"], cwd=self.root, check=True, capture_output=True)
        before = self.read("web/templates/all.yaml")
        self.write("release.yaml", release())
        self.deploys("app:false-true", "part:false-true")
        self.deploys("app:false-false", "part:false-false", flags="--kubernetes-version 1.31")
        self.assertEqual(self.read("web/templates/all.yaml"), before)
        self.write("release.yaml", application())  # Argo CD runs `helm template`, which has them compiled in
        self.deploys("app:true-true", "part:true-true")

    def test_flux_adds_build_metadata_to_the_version(self):
        self.chart("web", pod(image="app:{{ .Chart.Version }}"))
        files, revision = {"valuesFiles": ["web/values.yaml"]}, {"reconcileStrategy": "Revision"}
        for fields, version in (
            ({}, "1.0.0"),
            (files, "1.0.0+1"),
            (revision, "1.0.0+0123456789ab"),
            (files | revision, "1.0.0+0123456789ab.1"),
        ):
            self.write("release.yaml", release(fields))
            self.deploys("app:" + version)

    def test_dependencies(self):
        def depend(repository):
            self.write(
                "all/Chart.yaml",
                {
                    "apiVersion": "v2",
                    "name": "all",
                    "version": "1.0.0",
                    "dependencies": [{"name": "chart", "version": "1.0.0", "repository": repository}],
                },
            )

        self.write("all/values.yaml", {"chart": {"tag": "sub"}})
        depend("file://../web")
        self.deploys("app:default", "app:sub")
        self.assertFalse((self.root / "all/charts").exists())
        depend("https://charts.example")
        self.cli(APPLY, 1, "unchecked: 1", "--fetch-charts")

    def test_a_remote_dependency_that_is_turned_off(self):
        dependency = {
            "name": "redis",
            "alias": "cache",
            "version": "^2.1.x",
            "repository": "https://charts.example",
            "condition": "cache.enabled",
        }
        self.write(
            "web/Chart.yaml", {"apiVersion": "v2", "name": "web", "version": "1.0.0", "dependencies": [dependency]}
        )
        self.write("web/values.yaml", {"cache": {"enabled": False}})
        self.cli(APPLY, 1, "app:none", "no object from charts/cache", absent="--fetch-charts")
        self.cli(APPLY + " --helm-set cache.enabled=true --allow-empty --fail-on remote-charts", 3, "--fetch-charts")

    def test_the_run_says_what_rendering_left_out(self):
        self.write("web/templates/extra.yaml", "{{ if .Values.extra }}\n" + dump(pod("extra")) + "{{ end }}\n")
        self.write("web/values-prod.yaml", {"extra": True})
        self.write("base/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("base/pod.yaml", pod())
        self.write("test/kustomization.yaml", {"resources": ["../base"], "images": [{"name": "app", "newTag": "test"}]})
        self.cli(
            APPLY,
            1,
            "web: no object from templates/extra.yaml; not used: values-prod.yaml",
            "only as changed by an overlay",
        )
        self.cli(APPLY + " --helm-values web/values-prod.yaml", 1, absent="other values")

    def test_a_changed_base_is_unchecked(self):
        shutil.rmtree(self.root / "web")
        self.write("base/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("base/pod.yaml", pod(unknown=1))
        self.write(
            "test/kustomization.yaml",
            {
                "resources": ["../base"],
                "patches": [{"target": {"kind": "Pod"}, "patch": dump([{"op": "remove", "path": "/spec/unknown"}])}],
            },
        )
        strict = "validate . --exclude policy.yaml --render --strict --accept missing-schemas"
        self.cli(strict, 3, "unchecked: 1", "not checked: bases")
        self.cli(strict + ",bases", 0)
        self.cli("validate base --render", 1)
        self.write("release.yaml", flux("./test", targetNamespace="shop"))
        self.cli(strict, 0, absent="only as changed")

    def test_templates_that_are_turned_off_are_unchecked(self):
        off = "{{ if .Values.extra }}\n" + dump(pod("extra")) + "{{ end }}\n"
        strict = "validate . --exclude policy.yaml --render --strict --accept missing-schemas"
        self.chart("web", pod())
        self.chart("web/charts/any", pod("sub"))
        self.write("web/templates/helpers.tpl", '{{ define "a" }}b{{ end }}')
        self.write(
            "web/Chart.yaml",
            {
                "apiVersion": "v2",
                "name": "web",
                "version": "1.0.0",
                "dependencies": [{"name": "chart", "alias": "sub", "version": "1.0.0"}],
            },
        )
        self.cli(strict, 0, "pass: 2")
        for path in "templates/extra.yaml", "templates/extra.tpl", "charts/any/templates/extra.yaml":
            self.write(f"web/{path}", off)
            self.cli(strict, 3, "unchecked: 1", path.replace("any", "sub"), "not checked: chart-values")
            self.cli(strict + ",chart-values", 0)
            self.cli(strict + " --helm-set extra=true,sub.extra=true", 0, "pass: 3")
            self.write("release.yaml", release())
            self.cli(strict, 0)
            for one in f"web/{path}", "release.yaml":
                (self.root / one).unlink()

    def test_a_document_that_is_turned_off_is_unchecked(self):
        self.chart("web", pod(), "{{ if .Values.extra }}\n" + dump(pod("extra")) + "{{ end }}\n")
        self.cli("validate web --render --strict", 3, "a part of templates/all.yaml")
        self.cli("validate web --render --strict --helm-set extra=true", 0, "pass: 2")

    def test_a_chart_that_asks_for_values_is_unchecked(self):
        self.chart("web", pod(image="{{ required `give an image` .Values.image }}"))
        self.cli("validate web --render --allow-empty", 0, "give an image", "unchecked: 1")
        self.cli("validate web --render --allow-empty --fail-on chart-values", 3)
        self.cli("validate web --render --helm-set other=1", 2, "give an image")
        self.write("release.yaml", release())
        self.cli("validate . --render", 2, "give an image")
        self.chart("other", pod(), port="a")
        self.write("other/values.schema.json", json.dumps({"required": ["host"]}))
        self.cli("validate other --render --allow-empty", 0, "host", "unchecked: 1")
        self.write("other/values.schema.json", json.dumps({"properties": {"port": {"type": "integer"}}}))
        self.cli("validate other --render", 2, "port", "integer")

    def test_values_files_anywhere_count(self):
        strict = "validate . --exclude policy.yaml --render --strict"
        self.write("compose.yaml", {"services": {}, "tag": 1})
        self.write("other/values.yaml", {"unrelated": 1})
        self.write("dev.yaml", {"tag": "dev"})
        self.cli(strict, 3, "not used: ../dev.yaml")
        self.cli(strict + " --helm-values dev.yaml", 0)
        for path in "values-prod.yaml", "web/env/prod.yaml", "web/values-prod.yaml", "environments/prod/values.yaml":
            self.write(path, {"tag": "prod"})
            self.cli(
                strict + " --helm-values dev.yaml", 3, "not used: " + os.path.relpath(path, "web"), "once for each"
            )
            (self.root / path).unlink()
        self.chart("web", pod(image="{{ .Values.image.name }}"))
        (self.root / "web/values.yaml").unlink()
        self.cli(strict, 3, "it needs values")

    def test_files_that_git_has_not_fetched(self):
        self.write("app/pod.yaml", pod())
        self.write(".gitmodules", '[submodule "a"]\n\tpath = app/vendor\n\turl = ../a\n')
        (self.root / "app/vendor").mkdir()
        self.cli("validate app --strict", 3, "git submodule update")
        self.cli("validate app --strict --exclude vendor", 0)
        self.write("app/vendor/pod.yaml", pod("other"))
        self.cli("validate app --strict", 0)
        self.write("app/large.yaml", "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 1\n")
        self.cli("validate app --strict", 3, "git lfs pull")

    def test_an_upgrade_is_checked_too(self):
        self.chart(
            "web",
            pod("same"),
            pod(image="app:{{ .Release.IsUpgrade }}"),
            "{{ if not .Release.IsInstall }}\n" + dump(pod("job", "migrate:1")) + "{{ end }}\n",
        )
        self.deploys("app:1", "app:false", "app:true", "migrate:1")
        self.write(
            "release.yaml", release(postRenderers=[{"kustomize": {"images": [{"name": "migrate", "newTag": "2"}]}}])
        )
        self.deploys("app:1", "app:false", "app:true", "migrate:2")
        self.write("release.yaml", application())
        self.deploys("app:1", "app:false")
        self.write("release.yaml", release())
        self.chart("web", pod(), "{{ if .Release.IsUpgrade }}{{ fail `no password` }}{{ end }}\n")
        self.cli(APPLY, 1, "an upgrade cannot be rendered", "unchecked: 1")

    def test_objects_that_need_an_unknown_api_are_unchecked(self):
        self.write("release.yaml", application())
        self.chart("web", pod(image="app:{{ .Capabilities.APIVersions.Has `a.example/v1` }}"))
        self.deploys("app:false")
        self.chart(
            "web",
            pod(),
            '{{ if .Capabilities.APIVersions.Has "a.example/v1" }}\n' + dump(pod("more", "more:1")) + "{{ end }}\n",
        )
        self.cli(APPLY, 1, "if the cluster serves a.example/v1", "unchecked: 1")
        self.write("release.yaml", application(helm={"apiVersions": ["a.example/v1"]}))
        self.deploys("app:1", "more:1")

    def test_a_build_that_lacks_what_its_tool_adds_is_no_error(self):
        self.write("pod.yaml", pod())
        self.chart("web", pod(image="app:{{ required `a tag` .Values.tag }}"))
        self.write("release.yaml", application())
        self.cli(APPLY, 2, "a tag")
        self.write("web/.argocd-source-web.yaml", {"helm": {"parameters": [{"name": "tag", "value": "1"}]}})
        self.cli(APPLY, 1, "unchecked: 1")
        self.write("bundle/prod/kustomization.yaml", {"patches": [{"patch": dump(pod())}]})
        self.cli(APPLY, 2, "bundle/prod")
        self.write("bundle/fleet.yaml", {"kustomize": {"dir": "prod"}})
        self.cli(APPLY, 1, "unchecked: 3")

    def test_a_repository_of_another_owner(self):
        self.git("remote add origin git@git.example:acme/home.git")
        self.write("release.yaml", application(repoURL="https://git.example/acme/home"))
        self.cli(APPLY, 1, absent="another owner")
        self.write("release.yaml", application(repoURL="https://git.example/upstream/home"))
        self.cli(APPLY, 1, "another owner: upstream/home")

    def test_files_that_only_look_like_objects(self):
        validate = "validate . --exclude policy.yaml,web"
        self.write("app/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("app/pod.yaml", pod())
        self.write("release.yaml", flux("./app"))
        self.write("index.json", json.dumps({word: [1] for word in ("kind", "metadata", "spec")}))
        self.write("app/other-patch.yaml", pod("other", containers=[{"name": "app"}]))
        self.cli(validate, 1, "other-patch.yaml", absent="index.json")
        self.write("app/kustomization.yaml", {"resources": ["pod.yaml", "../deleted"]})
        self.cli(validate, 2, "deleted, which does not exist")

    def test_sources_of_other_tools_are_unchecked(self):
        self.write("app/pod.yaml", pod())
        self.write("app/hosts.yaml.j2", "hosts: {{ names }}\n")
        self.write("app/dashboard.jsonnet", "{title: 'a'}\n")
        self.cli("apply -r app --strict", 0)
        for files in (
            {"a.yaml.j2": pod("{{ name }}")},
            {"a.yaml": obj("tekton.dev/v1", "Task", "a", spec={"steps": [{"securityContext": {"privileged": True}}]})},
            {"a.jsonnet": json.dumps(pod())},
            {"fleet.yaml": {"helm": {"repo": "https://charts.example", "chart": "a"}}},
            {"a.yaml": obj("helm.crossplane.io/v1beta1", "Release", "a")},
            {"a.yaml": {**deployment(), "apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout"}},
            {
                "Chart.yaml": {"apiVersion": "v1", "name": "a", "version": "1.0.0"},
                "requirements.yaml": {
                    "dependencies": [{"name": "b", "version": "1.0.0", "repository": "https://charts.example"}]
                },
            },
        ):
            for name, content in files.items():
                self.write(f"app/other/{name}", content)
            for flag in "", "--render":
                self.cli(f"apply -r app --strict {flag}", 3, "unchecked: 1")
            shutil.rmtree(self.root / "app/other")

    def test_validate_reads_files_anywhere_in_a_flux_repository(self):
        self.write("shared/pod.yaml", pod())
        self.write("prod/kustomization.yaml", {"namespace": "shop", "resources": ["../shared/pod.yaml"]})
        self.cli("validate prod --render", 2, "LoadRestrictionsNone")
        self.write("release.yaml", flux("./prod"))
        self.cli("validate prod --render", 0, "pass: 1")
        outside = pathlib.Path(os.environ["PORTCULLIS_CACHE_DIR"], "outside.txt")
        outside.write_text("a")
        (self.root / "prod/link.txt").symlink_to(outside)
        for name in f"key={outside}", os.path.relpath(outside, self.root / "prod"), "link.txt", "../.git/HEAD":
            self.write(
                "prod/kustomization.yaml",
                {"resources": ["../shared/pod.yaml"], "configMapGenerator": [{"name": "a", "files": [name]}]},
            )
            self.cli("validate prod --render", 2, "LoadRestrictionsNone")

    def test_a_template_error_keeps_its_reason(self):
        self.chart("web", pod(image="{{ .Values.tag | upper }}"), tag={"a": 1})
        self.cli(APPLY, 2, "wrong type for value")


class Downloads(Scenario):
    def setUp(self):
        super().setUp()
        self.git("init -q")
        requests = self.requests = []

        class Recorder(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                requests.append(self.path)
                self.send_response(200)
                self.end_headers()
                self.wfile.write(dump(pod("remote")).encode())

            def log_message(self, *_):
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Recorder)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}/org/a.yaml"
        self.write("app/pod.yaml", pod())

    def test_nothing_is_downloaded_without_the_flag(self):
        url = self.url
        plugin = obj("builtin", "PatchTransformer", "a", path=url)
        self.write("app/plugin.yaml", plugin)
        self.write("top/kustomization.yaml", {"resources": ["../app"]})
        for members in (
            {"resources": ["pod.yaml", url]},
            {"Bases": [url.replace("http", "HTTP")]},
            {"components": [url + "//part?ref=v1"]},
            {"components": ["git::" + url]},
            {"patches": [{"path": url}]},
            {"patchesStrategicMerge": [url]},
            {"configMapGenerator": [{"name": "a", "files": ["key=" + url]}]},
            {"openapi": {"path": url}},
            {"crds": [url]},
            {"transformers": ["plugin.yaml"]},
            {"transformers": [dump(plugin)]},
        ):
            with self.subTest(members):
                self.write("app/kustomization.yaml", {"resources": ["pod.yaml"], **members})
                self.cli(
                    "validate . --exclude plugin.yaml --render --strict", 3, "pass: 1", "unchecked: 2", "--fetch-charts"
                )
                self.assertEqual(self.requests, [])

    def test_the_flag_allows_it(self):
        self.write("app/kustomization.yaml", {"resources": ["pod.yaml", self.url]})
        self.cli("validate . --render --fetch-charts --strict", 0, "pass: 2")

    def test_a_url_in_data_is_no_download(self):
        self.write(
            "app/kustomization.yaml",
            {
                "resources": ["pod.yaml"],
                "commonAnnotations": {"a": self.url},
                "configMapGenerator": [{"name": "a", "literals": ["a=" + self.url]}],
            },
        )
        self.cli("validate . --render --strict", 0, "pass: 2")

    def test_local_files_are_still_checked(self):
        self.write("app/kustomization.yaml", {"resources": ["pod.yaml", self.url.replace("//", "//me:secret@")]})
        self.write("app/pod.yaml", pod(unknown=1))
        self.cli("validate . --render -v", 1, "unknown field", absent="secret")

    def test_releases_download_nothing(self):
        self.write("policy.yaml", SHOW)
        self.chart("web", pod("chart"))
        patches = [{"path": self.url}]
        self.write("remote/sub/kustomization.yaml", {"resources": [self.url]})
        for one in (
            flux("./remote", targetNamespace="a"),
            flux("./app", components=[self.url]),
            flux("./app", patches=patches),
            release(postRenderers=[{"kustomize": {"patches": patches}}]),
        ):
            self.write("release.yaml", one)
            self.cli(APPLY, 1, "the workloads of 1 release")
        self.assertEqual(self.requests, [])

    def test_helm_downloads_no_schema(self):
        self.chart("web", pod("chart"), a=1)
        self.chart("web/charts/sub", pod("sub"), a=1)
        schema = json.dumps({"properties": {"a": {"$ref": self.url}}})
        for path in "web", "web/charts/sub":
            self.write(f"{path}/values.schema.json", schema)
            self.cli("validate web --render", 0, "pass: 2")
            self.write("web/values.schema.json", "{}")
        subprocess.run(
            ["tar", "czf", "chart-1.0.0.tgz", "--remove-files", "sub"], cwd=self.root / "web/charts", check=True
        )
        self.cli("validate web --render", 0, "pass: 2")
        self.cli("validate web --render --fetch-charts", 0, "pass: 2", "values.schema.json was not applied")
        self.assertEqual(self.requests, [])

    def test_policies_that_need_a_download_are_an_error(self):
        self.write("policies/kustomization.yaml", {"resources": ["show.yaml", self.url]})
        self.write("policies/show.yaml", SHOW)
        self.cli("apply policies -r app --render", 2, "--fetch-charts")


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Private(Quiet):
    def do_GET(self):
        if self.headers["Authorization"] != "Basic " + base64.b64encode(b"reader:test").decode():
            return self.send_error(401)
        return super().do_GET()


class RemoteCharts(Repository):
    def helm(self, *words):
        subprocess.run(["helm", *words], cwd=self.root, check=True, capture_output=True)

    def package(self, version, tag):
        self.chart(".source", pod(image="app:{{ .Values.tag }}"), tag=tag)
        self.helm("package", ".source", "--version", version, "-d", ".served")
        self.helm("repo", "index", ".served")

    def serve(self, handler):
        shutil.rmtree(self.root / "web")
        self.package("1.0.0", "first")
        server = http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), functools.partial(handler, directory=str(self.root / ".served"))
        )
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}"

    def test_the_login_of_helm_repo_add(self):
        self.enterContext(
            mock.patch.dict(
                os.environ, HELM_REPOSITORY_CONFIG=f"{self.root}/.helm/list", HELM_REPOSITORY_CACHE=f"{self.root}/.helm"
            )
        )
        url = self.serve(Private)
        self.write("release.yaml", application(repoURL=url + "/", chart="chart", targetRevision="1.x"))
        self.cli(APPLY + " --fetch-charts", 2, "401")
        self.helm("repo", "add", "corp", url, "--username=reader", "--password=test")
        self.package("1.1.0", "second")
        self.deploys("app:second", flags="--fetch-charts")
        self.assertNotIn("1.1.0", self.read(".helm/corp-index.yaml"))

    def test_chart_repository(self):
        url = self.serve(Quiet)
        source = obj("source.toolkit.fluxcd.io/v1", "HelmRepository", "charts", spec={"url": url})
        self.write(
            "release.yaml",
            source,
            release({"chart": "chart", "version": "1.x", "sourceRef": {"kind": "HelmRepository", "name": "charts"}}),
        )
        self.cli(APPLY + " --allow-empty --fail-on remote-charts", 3, "--fetch-charts")
        self.deploys("app:first", flags="--fetch-charts")
        self.package("1.1.0", "second")
        self.deploys("app:second", flags="--fetch-charts")
        signed = {
            "chart": "chart",
            "verify": {"provider": "cosign"},
            "sourceRef": {"kind": "HelmRepository", "name": "charts"},
        }
        self.write("release.yaml", source, release(signed))
        self.cli(APPLY + " --fetch-charts", 1, "app:second", "signature is not checked", "unchecked: 1")
        self.write("release.yaml", application(repoURL=url, chart="chart", targetRevision="1.0.0"))
        self.deploys("app:first", flags="--fetch-charts")
        shutil.rmtree(self.root / ".served")
        self.deploys("app:first", flags="--fetch-charts")
        self.cli(APPLY + " --fetch-charts --no-cache", 2, "cannot fetch the chart")

    def test_a_tag_is_resolved_again(self):
        shutil.rmtree(self.root / "web")
        with running_registry() as registry:
            spec = {"url": f"oci://{registry.address}/charts/chart", "insecure": True, "ref": {"tag": "1.0.0"}}
            source = obj("source.toolkit.fluxcd.io/v1", "OCIRepository", "web", spec=spec)
            self.write("release.yaml", source, release(chartRef={"kind": "OCIRepository", "name": "web"}))
            for tag in ("first", "second"):
                self.package("1.0.0", tag)
                self.helm("push", "--plain-http", ".served/chart-1.0.0.tgz", f"oci://{registry.address}/charts")
                self.deploys("app:" + tag, flags="--fetch-charts")
            for field, value in ("verify", {"provider": "cosign"}), ("layerSelector", {"mediaType": "text/plain"}):
                self.write(
                    "release.yaml",
                    {**source, "spec": {**spec, field: value}},
                    release(chartRef={"kind": "OCIRepository", "name": "web"}),
                )
                self.cli(APPLY + " --fetch-charts", 1, f"the field {field} of its source", "unchecked: 1")

    def test_a_release_may_hold_its_own_oci_repository(self):
        def write(kind="OCIRepository", **fields):
            self.write("release.yaml", release() | {"spec": {"chart": {"kind": kind, "spec": spec | fields}}})

        shutil.rmtree(self.root / "web")
        with running_registry() as registry:
            spec = {"url": f"oci://{registry.address}/charts/chart", "insecure": True, "secretRef": {"name": "login"}}
            for version, tag in ("1.0.0", "first"), ("2.0.0", "second"):
                self.package(version, tag)
                self.helm("push", "--plain-http", f".served/chart-{version}.tgz", f"oci://{registry.address}/charts")
            for ref, image in ({"tag": "1.0.0"}, "app:first"), ({"semver": ">1"}, "app:second"):
                write(ref=ref)
                self.deploys(image, flags="--fetch-charts")
            self.cli(APPLY + " -v", 3, "use --render --fetch-charts", absent="is not applied")
            for fields in {"verify": {"provider": "cosign"}}, {"future": 1}, {"ignore": "*.md"}:
                write(ref={"tag": "1.0.0"}, **fields)
                self.cli(APPLY + " --fetch-charts", 1, "is not applied", "unchecked: 1")
            write("Future", ref={"tag": "1.0.0"})
            self.cli(APPLY + " --fetch-charts", 3, "unchecked: 1")


class BuildCache(Repository):
    def setUp(self):
        super().setUp()
        shutil.rmtree(self.root / "web")
        self.write(".bin/kubectl", f'#!/bin/sh\necho "$1" >> {self.root}/.calls\nexec {shutil.which("kubectl")} "$@"\n')
        (self.root / ".bin/kubectl").chmod(0o755)
        self.enterContext(mock.patch.dict(os.environ, PATH=f"{self.root}/.bin:{os.environ['PATH']}"))

    def test_secrets_are_not_stored_in_the_clear(self):
        builds = pathlib.Path(os.environ["PORTCULLIS_CACHE_DIR"], "builds")
        builds.mkdir()
        (builds / ("a" * 64)).write_text("kind: Secret, as an earlier release stored it")
        self.write("app/kustomization.yaml", {"secretGenerator": [{"name": "a", "literals": ["password=opensesame"]}]})
        for _ in range(2):
            self.cli("validate app --render", 0, "pass: 1")
        self.assertEqual(self.read(".calls").count("kustomize"), 1)
        [entry] = builds.iterdir()
        self.assertNotIn(b"Secret", entry.read_bytes() + base64.b64decode(entry.read_bytes()))
        entry.write_bytes(base64.b64encode(base64.b64decode(entry.read_bytes())[:-1]))
        self.cli("validate app --render", 0, "pass: 1")
        self.assertEqual(self.read(".calls").count("kustomize"), 2)

    def test_a_patched_release_is_built_once(self):
        merge = {"target": {"kind": "Pod"}, "patch": dump(pod(containers=[{"name": "app", "tty": True}]))}
        self.write(
            "root.yaml",
            flux(
                "./releases",
                patches=[{"target": {"kind": "Kustomization"}, "patch": dump(flux("./app", patches=[merge]))}],
            ),
        )
        self.write("releases/app.yaml", flux("./app", targetNamespace="shop"))
        self.write("app/pod.yaml", pod())
        self.deploys("app:1")  # the container is merged, not replaced
        self.assertEqual(self.read(".calls").count("kustomize"), 2)

    def test_a_merge_into_a_custom_resource(self):
        def queue(image):
            return obj("example.com/v1", "Queue", "a", spec={"containers": [{"name": image, "image": image}]})

        self.write(
            "policy.yaml",
            classic(
                "show",
                "Queue",
                validate={"message": "{{ join(',', request.object.spec.containers[].image) }}", "deny": {}},
            ),
        )
        self.write("app/queue.yaml", queue("old"))
        self.write(
            "release.yaml",
            flux("./app", targetNamespace="shop", patches=[{"patch": dump(queue("new")), "target": {"kind": "Queue"}}]),
        )
        self.deploys("new")

    def test_any_changed_input_is_built_again(self):
        def append(text):
            return {
                "target": {"kind": "Pod", "name": text[0]},
                "patch": dump([{"op": "replace", "path": "/spec/containers/0/image", "value": text}]),
            }

        changes = [
            lambda n: self.write("base/pod.yaml", pod("a", f"a:{n}"), pod("b"), pod("c"), pod("d"), pod("e")),
            lambda n: self.write("prod/.hidden/patch.txt", pod("b", f"b:{n}")),
            lambda n: self.write(
                "extra/kustomization.yaml",
                {"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component", "patches": [append(f"c:{n}")]},
            ),
            lambda n: self.write("base/kustomization.yaml", {"resources": ["pod.yaml"], "patches": [append(f"d:{n}")]}),
            lambda n: self.write("release.yaml", flux("./prod", components=["../extra"], patches=[append(f"e:{n}")])),
        ]
        self.write("prod/kustomization.yaml", {"resources": ["../base"], "patches": [{"path": ".hidden/patch.txt"}]})
        state = [0] * len(changes)
        for change in changes:
            change(0)
        for _ in range(max(1, ROUNDS // 3)):
            for which in self.random.sample(range(len(changes)), len(changes)):
                state[which] += 1
                changes[which](state[which])
                expected = [f"{name}:{n}" for name, n in zip("abcde", state, strict=True)]
                self.deploys(*expected)
        builds = self.read(".calls").count("kustomize")
        self.deploys(*expected)
        self.assertEqual(self.read(".calls").count("kustomize"), builds)
