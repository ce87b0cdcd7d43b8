"""What a repository deploys in another form than was checked must not pass `--strict`. Needs helm and kubectl."""

import json
import os
import subprocess
from unittest import mock

from scenario import Scenario, dump, obj, pod

URL = "https://git.example/shop/home.git"
SOURCE = {"kind": "GitRepository", "name": "home"}
VALIDATE = "validate . --strict --accept missing-schemas"
APPLY = "apply -r . --strict"
SHOP = {"namespace": "shop"}
WEB = {**pod(), "metadata": {"name": "web", **SHOP}}


def application(name="web", **source):
    return obj("argoproj.io/v1alpha1", "Application", name, spec={"source": {"repoURL": URL, "path": "web", **source}})


def git_repository(**ref):
    return obj("source.toolkit.fluxcd.io/v1", "GitRepository", "home", metadata=SHOP, spec={"url": URL, "ref": ref})


def flux(path):
    return obj(
        "kustomize.toolkit.fluxcd.io/v1",
        "Kustomization",
        "apps",
        metadata=SHOP,
        spec={"path": path, "sourceRef": SOURCE},
    )


def helm_release(chart=None, **spec):
    spec = {"chart": {"spec": {"chart": "./web", "sourceRef": SOURCE, **(chart or {})}}, **spec}
    return obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", metadata=SHOP, spec=spec)


def skaffold(profiles=(), **release):
    return {
        "apiVersion": "skaffold/v4beta11",
        "kind": "Config",
        "metadata": {"name": "shop"},
        "deploy": {"helm": {"releases": [{"name": "web", **release}]}},
        "profiles": list(profiles),
    }


class Repository(Scenario):
    def setUp(self):
        super().setUp()
        self.git("init -q -b main")
        self.git("remote add origin " + URL)

    def both(self, status, *texts, flags="", absent="\0"):
        for command in VALIDATE, APPLY:
            self.cli(f"{command} {flags}", status, *texts, absent=absent)


class Values(Repository):
    def setUp(self):
        super().setUp()
        self.chart("charts/web", pod(image="app:{{ .Values.tag }}"), tag="1")

    def each(self, files, status, *texts, flags="--render"):
        for name, content in files:
            with self.subTest(name=name, content=content):
                self.write(name, content)
                try:
                    self.cli(f"{VALIDATE} {flags}", status, *(text.format(name) for text in texts))
                finally:
                    (self.root / name).unlink()

    def test_other_tools_give_values(self):
        options = {
            "valuesFiles": ["/etc/a"],
            "setValues": {"tag": 2},
            "setValueTemplates": {"tag": "{{.TAG}}"},
            "setFiles": {"tag": "a"},
            "overrides": {"tag": 2},
        }
        profile = {
            "name": "prod",
            "patches": [{"op": "add", "path": "/deploy/helm/releases/0/setValues", "value": {"tag": 2}}],
        }
        self.each(
            [
                *(
                    ("skaffold.yaml", skaffold(chartPath="charts/web", **{key: value}))
                    for key, value in options.items()
                ),
                ("skaffold.yaml", skaffold([profile], chartPath="charts/web")),
                ("charts/dev.yaml", "---\n" + dump(skaffold(chartPath="web", setValues={"tag": 2}))),
                ("Tiltfile", "k8s_yaml(helm(\n  './charts/web',\n  set=['tag=2']))\n"),
                (
                    "infra/main.tf",
                    'resource "helm_release" "a" {\n  chart = "${path.module}/../charts/web"\n  set {\n    name = "tag"\n  }\n}\n',
                ),
                (
                    "devspace.yaml",
                    {
                        "version": "v2beta1",
                        "deployments": {"a": {"helm": {"chart": {"name": "./charts/web"}, "values": {"tag": 2}}}},
                    },
                ),
                (
                    "charts/web/garden.yml",
                    {
                        "kind": "Deploy",
                        "type": "helm",
                        "name": "a",
                        "spec": {"chart": {"path": "."}, "values": {"tag": 2}},
                    },
                ),
                ("Makefile", "CHART := charts/web\ndeploy:\n\t$(HELM) upgrade -i a $(CHART) \\\n\t  --set tag=2\n"),
                ("bin/deploy.sh", 'helm upgrade --install "$1" "charts/$1" -f "$2"\n'),
                ("bin/deploy.sh", '/usr/bin/helm -n shop install a "$ROOT/charts/web" --values=a.yaml\n'),
                ("deploy.sh", "helm template charts/web --set-string tag=2 | kubectl apply -f -\n"),
                (
                    ".github/workflows/a.yml",
                    {"jobs": {"a": {"steps": [{"run": "helm install a charts/web --set tag=2"}]}}},
                ),
            ],
            3,
            "it gets values from {}",
            "not checked: chart-values",
        )
        self.write("skaffold.yaml", skaffold(chartPath="charts/web", setValues={"tag": 2}))
        self.cli(APPLY + " --render", 3, "skaffold.yaml")
        self.cli("validate charts --render --strict", 3, "skaffold.yaml")
        self.both(0, flags="--render --exclude skaffold.yaml")
        self.write("release.yaml", application(path="charts/web"))
        self.both(3, "skaffold.yaml", flags="--render")

    def test_files_that_give_no_values(self):
        self.each(
            [
                ("skaffold.yaml", skaffold(chartPath="charts/web")),
                (
                    "Makefile",
                    "lint:\n\thelm lint charts/web --set tag=2\n\thelm template charts/web -f a.yaml\n\thelm package charts/web\n",
                ),
                (
                    "check.sh",
                    "helm dep build charts/web\nportcullis apply -r charts/web --render --helm-values a.yaml\n",
                ),
                ("deploy.sh", "# helm install a charts/web --set tag=2\nhelm install a charts/web\n"),
                ("deploy.sh", "helm template charts/web | kubectl apply -f -\n"),
                ("e2e.sh", "helm install a other/chart --set tag=2\n"),
                (
                    "charts/web/tests/a_test.yaml",
                    {"suite": "helm", "tests": [{"chart": {"path": ".."}, "set": {"tag": 2}}]},
                ),
                ("mkdocs.yml", {"nav": [{"Helm chart": "install.md"}, {"values": "charts/web"}]}),
                ("main.tf", '# resource "helm_release" "a" {}\noutput "chart" {\n  value = "helm_release"\n}\n'),
                ("README.md", "helm install a charts/web --set tag=2\n"),
                (".github/dependabot.yml", {"updates": [{"package-ecosystem": "helm", "directory": "/charts/web"}]}),
            ],
            0,
        )

    def test_other_tools_install_remote_charts(self):
        self.write("pod.yaml", WEB)
        self.each(
            [
                ("skaffold.yaml", skaffold(remoteChart="redis", repo="https://charts.example")),
                (
                    "main.tf",
                    'resource "helm_release" "a" {\n  repository = "https://charts.example"\n  chart = "redis"\n}\n',
                ),
                ("Tiltfile", "helm_remote('redis', repo_url='https://charts.example')\n"),
                ("play.yml", [{"hosts": "all", "tasks": [{"kubernetes.core.helm": {"chart_ref": "example/redis"}}]}]),
            ],
            3,
            "{}: it seems to install a chart",
            "not checked: remote-charts",
            flags="--exclude charts",
        )

    def test_values_files_that_no_release_uses(self):
        self.write("charts/web/values-dev.yaml", {"tag": "dev"})
        self.write("charts/web/ci/all-values.yaml", {"tag": "ci"})
        for release in (
            application(path="charts/web", helm={"valueFiles": ["values-dev.yaml"]}),
            helm_release({"chart": "charts/web", "valuesFiles": ["charts/web/values-dev.yaml"]}),
        ):
            self.write("release.yaml", release)
            self.both(0, flags="--render")
            self.each(
                [
                    (path, {"tag": "prod"})
                    for path in ("charts/web/values-prod.yaml", "charts/values-prod.yaml", "env/prod/values.yaml")
                ],
                3,
                "no release uses",
                "not checked: chart-values",
            )
        self.write("charts/web/values-prod.yaml", {"tag": "prod"})
        self.both(3, "no release uses values-prod.yaml", flags="--render")
        self.both(0, flags="--render --exclude values-prod.yaml")
        self.write(
            "prod/release.yaml", application("prod", path="charts/web", helm={"valueFiles": ["values-prod.yaml"]})
        )
        self.both(0, flags="--render")
        self.cli(
            "validate charts release.yaml --render --strict --accept missing-schemas", 0, "left out 1 other release"
        )

    def test_values_of_a_remote_chart_or_a_config_map_are_used(self):
        self.write(
            "release.yaml", helm_release({"chart": "charts/web"}, valuesFrom=[{"kind": "ConfigMap", "name": "v"}])
        )
        self.write("charts/values-prod.yaml", {"tag": "prod"})
        generator = {
            "name": "v",
            **SHOP,
            "files": ["values.yaml=charts/values-prod.yaml"],
            "options": {"disableNameSuffixHash": True},
        }
        self.write("kustomization.yaml", {"resources": ["release.yaml"], "configMapGenerator": [generator]})
        self.write("redis/values.yaml", {"tag": "7"})
        sources = [
            {"repoURL": URL, "ref": "home"},
            {
                "repoURL": "https://charts.example",
                "chart": "redis",
                "helm": {"valueFiles": ["$home/redis/values.yaml"]},
            },
        ]
        self.write("redis.yaml", {**application("redis"), "spec": {"sources": sources}})
        self.cli(VALIDATE + ",remote-charts --render", 0)


class Repeats(Repository):
    def test_a_chart_gives_an_object_twice(self):
        self.chart("web", pod())
        self.write("web/templates/copy.yaml", pod(image="app:2"))
        for flags in "", "--render":
            self.both(3, "Pod web is also defined at web/templates/", flags=flags)
        output = subprocess.run(
            ["helm", "template", "web"], cwd=self.root, check=True, capture_output=True, text=True
        ).stdout
        self.cli("validate - --strict", 3, "Pod web is also defined at", stdin=output)
        self.write("web/templates/copy.yaml", "{{ range list 1 2 }}\n---\n" + dump(pod("other")) + "{{ end }}\n")
        self.both(3, "Pod other is also defined at", flags="--render")
        self.write("web/templates/copy.yaml", WEB)
        self.both(0, flags="--render")
        self.write("release.yaml", helm_release())
        self.both(3, "Pod web is also defined at", flags="--render")

    def test_what_a_chart_may_repeat(self):
        self.chart("web", pod(), {**pod(), "metadata": {"name": "web", "annotations": {"helm.sh/hook": "pre-install"}}})
        self.chart("other", pod())
        self.write("releases.yaml", application("a"), application("b"))
        self.both(0, flags="--render")
        output = subprocess.run(
            ["helm", "template", "other"], cwd=self.root, check=True, capture_output=True, text=True
        ).stdout
        self.cli("validate - --strict", 0, stdin=output * 2)

    def test_kustomizations_fail_as_in_kustomize(self):
        self.write("base/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("base/pod.yaml", WEB)
        self.write("same/kustomization.yaml", {"resources": ["../base"]})
        self.write("renamed/kustomization.yaml", {"resources": ["../base"], "namePrefix": "a-"})
        self.write("app/a.yaml", WEB)
        self.write("app/b.yaml", WEB)
        self.write("app/c.yaml", pod())
        self.write("app/two.yaml", pod(), pod())
        for resources, more, fails in (
            (["a.yaml", "b.yaml"], {}, True),
            (["a.yaml", "a.yaml"], {}, True),
            (["two.yaml"], {}, True),
            (["a.yaml", "../base"], {}, True),
            (["../base", "../same"], {}, True),
            (["a.yaml", "b.yaml"], {"namePrefix": "a-"}, True),
            (["a.yaml", "c.yaml"], {}, False),
            (["a.yaml", "../renamed"], {}, False),
            (["../same"], {}, False),
        ):
            with self.subTest(resources=resources):
                self.write("app/kustomization.yaml", {"resources": resources, **more})
                self.cli("validate app --render", 2 if fails else 0)
                self.cli("validate .", 2 if fails else 0, *["Kustomize cannot build app: Pod web is"] * fails)
                self.cli(APPLY + " --accept kustomizations", 3 if fails else 0)
                self.cli("validate base --strict", 0)

    def test_an_unknown_member_is_unchecked_even_if_empty(self):
        self.write("pod.yaml", WEB)
        for member, status in ("patches", 0), ("patchs", 3):
            self.write("kustomization.yaml", {"resources": ["pod.yaml"], member: []})
            self.both(status)


class Revisions(Repository):
    def setUp(self):
        super().setUp()
        # These tests may run in CI themselves.
        environment = mock.patch.dict(
            os.environ,
            {name: os.environ[name] for name in ("PATH", "HOME", "PORTCULLIS_CACHE_DIR") if name in os.environ},
            clear=True,
        )
        environment.start()
        self.addCleanup(environment.stop)
        self.write("web/pod.yaml", WEB)
        for command in (
            "commit -q --allow-empty -m old",
            "tag v1",
            "branch production",
            "commit -q --allow-empty -m new",
            "tag -a v2 -m v2",
        ):
            self.git(command)

    def tracks(self, revision, status):
        self.write("release.yaml", application(targetRevision=revision))
        self.cli(VALIDATE, status, *[f"it deploys the revision {revision}"] * (status != 0))

    def commit(self, name):
        return subprocess.run(
            ["git", "rev-parse", name], cwd=self.root, check=True, capture_output=True, text=True
        ).stdout.strip()

    def test_another_revision_is_unchecked(self):
        for revision in "production", "v1", "1.*", self.commit("v1"):
            self.tracks(revision, 3)
        self.both(3, "not checked: revisions")
        self.cli(APPLY + " --accept revisions", 0)
        self.cli("validate .", 0, "and 1 other input")
        for revision in "HEAD", "", "main", "refs/heads/main", "v2", self.commit("HEAD"), self.commit("HEAD")[:8]:
            self.tracks(revision, 0)
        self.git("checkout -q production")
        self.tracks("production", 0)

    def test_a_pull_request_stands_for_its_target(self):
        for command in (
            "checkout -q -b feature",
            "commit -q --allow-empty -m change",
            "checkout -q --detach",
            "branch -D main",
        ):
            self.git(command)
            for revision in "HEAD", "main":
                self.tracks(revision, 0)
        self.tracks("production", 3)
        with mock.patch.dict(os.environ, GITHUB_BASE_REF="production"):
            self.tracks("production", 0)
        self.write(".event.json", json.dumps({"repository": {"default_branch": "trunk"}}))
        with mock.patch.dict(os.environ, GITHUB_EVENT_PATH=str(self.root / ".event.json")):
            self.tracks("trunk", 0)
        self.git("update-ref refs/remotes/origin/develop v1")
        self.git("symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/develop")
        self.tracks("develop", 0)
        self.tracks("main", 3)

    def test_flux_sources(self):
        for ref, status in (
            ({"branch": "main"}, 0),
            ({}, 0),
            ({"branch": "production"}, 3),
            ({"branch": "main", "tag": "v1"}, 3),
            ({"semver": ">=1"}, 3),
        ):
            self.write("release.yaml", git_repository(**ref), flux("./web"))
            self.both(status)
        sync = {"kind": "GitRepository", "url": URL, "path": "web", "ref": "refs/heads/production"}
        self.write("release.yaml", obj("fluxcd.controlplane.io/v1", "FluxInstance", "flux", spec={"sync": sync}))
        self.both(3, "not checked: revisions")
        self.write("release.yaml", flux("./web"))
        self.write("a/source.yaml", git_repository(branch="main"))
        self.write("b/source.yaml", git_repository(tag="v1"))
        self.both(3, "the revision v1")
        self.chart("web", pod("other"))
        self.write("release.yaml", helm_release())
        self.both(3, "the revision v1", flags="--render")

    def test_values_from_another_revision(self):
        self.chart("web", pod("other"))
        self.write("a.yaml", {"unread": 1})
        chart = {"repoURL": URL, "path": "web", "helm": {"valueFiles": ["$home/a.yaml"]}}
        self.write(
            "release.yaml",
            {**application(), "spec": {"sources": [chart, {"repoURL": URL, "ref": "home", "targetRevision": "v1"}]}},
        )
        self.both(3, "not checked: revisions", flags="--render")

    def test_a_release_outside_the_inputs(self):
        self.write("prod.yaml", application("prod", targetRevision="v1"))
        self.write("dev.yaml", application("dev"))
        self.write("other/pod.yaml", WEB)
        self.cli("validate web --strict", 3, "Application prod: it deploys the revision v1")
        self.cli("validate other --strict", 0)
        self.cli("validate web dev.yaml --strict --accept missing-schemas", 0)

    def test_a_generator_outside_the_inputs(self):
        for revision, status in ("HEAD", 0), ("v1", 3):
            template = {"spec": application(targetRevision=revision)["spec"]}
            self.write(
                "set.yaml",
                obj("argoproj.io/v1alpha1", "ApplicationSet", "web", spec={"generators": [], "template": template}),
            )
            self.cli("validate web --strict", status)

    def test_an_overlay_sets_the_revision(self):
        several = {
            **application(),
            "spec": {"sources": [{"repoURL": "https://charts.example", "chart": "a"}, {"repoURL": URL, "path": "web"}]},
        }
        self.write("base/kustomization.yaml", {"resources": ["all.yaml"]})
        for objects, pointer, value, status in (
            ([application()], "/spec/source/targetRevision", "v1", 3),
            ([application()], "/spec/source/targetRevision", "main", 0),
            ([several], "/spec/sources/1/targetRevision", "v1", 3),
            ([several], "/spec/sources/0/targetRevision", "v1", 0),
            ([git_repository(), flux("./web")], "/spec/ref", {"tag": "v1"}, 3),
        ):
            self.write("base/all.yaml", *objects)
            patch = {
                "target": {"kind": objects[0]["kind"]},
                "patch": dump([{"op": "add", "path": pointer, "value": value}]),
            }
            self.write("prod/kustomization.yaml", {"resources": ["../base"], "patches": [patch]})
            for inputs in "web", "web base", ". --render":
                with self.subTest(pointer=pointer, inputs=inputs):
                    self.cli(f"validate {inputs} --fail-on revisions", status)


class Messages(Repository):
    def test_a_template_for_envsubst(self):
        job = obj(
            "batch/v1", "Job", "list-${app}", spec={"template": {"spec": {**pod()["spec"], "restartPolicy": "Never"}}}
        )
        self.write("pod.yaml", WEB)
        self.write("job.tmpl.yaml", job)
        self.cli("validate .", 0, "unchecked: 1", "fills in this template")
        self.cli(VALIDATE, 3)
        self.write("job.tmpl.yaml", {**job, "unknown": 1})
        self.cli("validate .", 1, "unknown")
        (self.root / "job.tmpl.yaml").rename(self.root / "job.yaml")
        self.write("job.yaml", job)
        self.cli("validate .", 1, "metadata.name")

    def test_known_files_are_skipped_quietly(self):
        self.write("pod.yaml", WEB)
        self.write("kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("compose.yaml", {"services": {}})
        self.both(0, absent="skipped")
        self.both(0, "compose.yaml: compose file", flags="-v")
        self.write("headless.yaml", {"spec": {}})
        self.both(0, "skipped 3 non-Kubernetes files")
        self.write("portcullis.yaml", {"strict": True})
        self.write("known.yaml", {"findings": []})
        self.both(0, "skipped 3 non-Kubernetes files")

    def test_a_hidden_path(self):
        self.write(".web/pod.yaml", WEB)
        self.write("release.yaml", application(path=".web"))
        self.cli(APPLY, 3, "empty, hidden or excluded", "not checked: releases", "--allow-empty")
        self.cli(APPLY + " --accept releases --allow-empty", 0)
