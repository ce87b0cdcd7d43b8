"""What a run and its baseline make of releases and Pods that could not be checked. Needs helm and kubectl."""

import functools
import http.server
import json
import subprocess
import threading

from registries import Front, problem, running_registry
from scenario import PINNED, Scenario, classic, deployment, dump, native, obj, pod, validating

import yaml

CHECK = "apply --pss baseline -r . --render --fetch-charts --strict"
GATE = CHECK + " --baseline known.yaml"
UPDATE = GATE + " --update-baseline"
CHANGED = "it has changed since the baseline accepted it"
TEMPLATE = """{{ if and .Values.monitor (not (.Capabilities.APIVersions.Has "example.com/v1")) }}{{ fail "no monitors" }}{{ end }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}
spec:
  hostPID: {{ .Values.hostPID }}
  containers: [{name: app, image: "app:1"}]
{{ with .Values.extra }}
---
{{ toYaml . }}
{{ end }}
"""


def helm_release(name, url, version="1.0.0", **values):
    chart = {"chart": "chart", "version": version, "sourceRef": {"kind": "HelmRepository", "name": name}}
    return dump(
        obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", name, spec={"chart": {"spec": chart}, "values": values}),
        obj("source.toolkit.fluxcd.io/v1", "HelmRepository", name, spec={"url": url, "insecure": True}),
    )


def application(name, **source):
    return obj(
        "argoproj.io/v1alpha1",
        "Application",
        name,
        spec={"source": {"repoURL": "https://git.example/home.git", **source}},
    )


class ChartServer(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def do_GET(self):
        if self.path in self.server.failures:
            self.send_error(self.server.failures[self.path])
        else:
            super().do_GET()


class Repository(Scenario):
    def setUp(self):
        super().setUp()
        self.git("init -q")
        self.write("good.yaml", pod("good"))

    def unchecked(self):
        entries = yaml.safe_load(self.read("known.yaml")).get("unchecked", [])
        return sorted((one.get("file", one["path"]), one.get("object"), one["code"]) for one in entries)


class RemoteCharts(Repository):
    def setUp(self):
        super().setUp()
        self.chart(".chart", TEMPLATE, hostPID=False)
        for words in "package .chart -d .served", "repo index .served":
            self.helm(words)
        server = http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), functools.partial(ChartServer, directory=self.root / ".served")
        )
        self.failures = server.failures = {}
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"

    def helm(self, words):
        subprocess.run(["helm", *words.split()], cwd=self.root, check=True, capture_output=True)

    def kustomize(self, **releases):
        for name, release in releases.items():
            self.write(f"apps/{name}.yaml", release)
        self.write("apps/kustomization.yaml", {"resources": [name + ".yaml" for name in releases]})

    def test_a_bad_release_is_accepted_with_its_values_and_its_neighbours_are_checked(self):
        releases = {
            "broken": functools.partial(helm_release, "broken", self.url, monitor=True),
            "private": functools.partial(helm_release, "private", self.url + "/private"),
            "web": functools.partial(helm_release, "web", self.url),
        }
        self.failures["/private/index.yaml"] = 401
        self.kustomize(**{name: release() for name, release in releases.items()})
        self.cli(
            CHECK + " --accept releases,remote-charts", 2, "apps/broken.yaml:1:1", "--crd", "apps/private.yaml:1:1"
        )
        self.cli(UPDATE, 0)
        self.assertEqual(
            self.unchecked(),
            [
                ("apps/broken.yaml", "HelmRelease/broken", "unrendered"),
                ("apps/private.yaml", "HelmRelease/private", "unavailable"),
            ],
        )
        self.kustomize(
            broken=releases["broken"](tag="v2"), private=releases["private"]("2.0.0"), web=releases["web"](size=2)
        )
        self.cli(GATE, 0, "unchecked: 2")
        self.kustomize(**{name: release(hostPID=True) for name, release in releases.items()})
        self.cli(
            GATE + " -v", 2, "HelmRelease/broken: " + CHANGED, "HelmRelease/private: " + CHANGED, "apps/web.yaml:1:1"
        )

    def test_so_is_one_that_renders_a_document_without_a_kind(self):
        extra = {"apiVersion": "v1", "kind": None, "metadata": {"name": "a"}}
        self.kustomize(web=helm_release("web", self.url, extra=extra))
        self.cli(CHECK + " -o github", 2, "::error file=apps/web.yaml", "templates/all.yaml")
        self.cli(UPDATE, 0)
        self.assertEqual(self.unchecked(), [("apps/web.yaml", "HelmRelease/web", "unreadable")])
        self.cli(GATE, 0, "unchecked: 1")
        self.kustomize(web=helm_release("web", self.url, extra=extra | {"spec": {"hostPID": True}}))
        self.cli(GATE, 2, CHANGED)

    def test_a_refusal_is_recorded_and_an_outage_is_not(self):
        for version, failures, is_recorded in (
            ("1.0.0", {"/index.yaml": 404}, True),
            ("1.0.0", {"/chart-1.0.0.tgz": 403}, True),
            ("9.0.0", {}, True),
            ("1.0.0", {"/index.yaml": 429}, False),
            ("1.0.0", {"/index.yaml": 200}, False),
            ("1.0.0", {"/chart-1.0.0.tgz": 503}, False),
        ):
            with self.subTest(version=version, failures=failures):
                self.failures.clear()
                self.failures.update(failures)
                self.write("web.yaml", helm_release("web", self.url, version))
                self.check_update(is_recorded)

    def check_update(self, is_recorded):
        (self.root / "known.yaml").unlink(missing_ok=True)
        if is_recorded:
            self.cli(UPDATE, 0)
            self.assertEqual(self.unchecked(), [("web.yaml", "HelmRelease/web", "unavailable")])
        else:
            self.cli(UPDATE, 2, "the baseline was not updated")
            self.assertFalse((self.root / "known.yaml").exists())

    def test_the_same_for_a_registry(self):
        with running_registry() as registry:
            self.helm(f"push --plain-http .served/chart-1.0.0.tgz oci://{registry.address}/charts")
            for traits, version, is_recorded in (
                (["basic"], "1.0.0", True),
                (["bearer"], "1.0.0", True),
                (["bearer", "anonymous"], "9.0.0", True),
                (["bearer", "anonymous"], "1.0.0", False),
            ):
                with self.subTest(traits=traits, version=version), Front(registry, *traits) as front:
                    # Helm would wait and try again after a 503.
                    front.hook = lambda request: problem(400, "UNKNOWN") if "/blobs/" in request.path else None
                    self.write("web.yaml", helm_release("web", f"oci://{front.address}/charts", version))
                    self.check_update(is_recorded)

    def test_nor_is_the_error_of_a_policy_whose_registry_is_down(self):
        context = [{"name": "image", "imageRegistry": {"reference": "{{ request.object.spec.containers[0].image }}"}}]
        self.write(
            ".policy.yaml",
            classic(
                "user",
                context=context,
                validate={"pattern": {"spec": {"hostname": "{{ image.configData.config.User }}"}}},
            ),
        )
        with running_registry() as registry, Front(registry) as front:
            front.hook = lambda _: problem(503, "UNAVAILABLE")
            self.write("good.yaml", pod(image=front.address + "/app:1"))
            self.cli(
                "apply .policy.yaml -r . --registry --baseline known.yaml --update-baseline",
                2,
                "the baseline was not updated",
            )
        self.assertFalse((self.root / "known.yaml").exists())

    def test_no_other_download_that_fails_is_recorded(self):
        self.failures["/part.json"] = 503
        self.write("app/kustomization.yaml", {"patches": [{"path": self.url + "/part.json"}]})
        self.check_update(is_recorded=False)
        (self.root / "app/kustomization.yaml").unlink()
        self.chart("app", pod(), size=1)
        self.write("app/values.schema.json", json.dumps({"$ref": self.url + "/part.json"}))
        # A schema is never downloaded, so its entry does not depend on the server.
        self.cli(UPDATE, 0)
        self.assertEqual(self.unchecked(), [("app", None, "values-schema")])
        self.failures.clear()
        self.cli(GATE, 0)

    def test_exclude_leaves_out_the_chart_of_an_unreachable_server(self):
        self.failures["/inner/index.yaml"] = 502
        self.kustomize(inner=helm_release("inner", self.url + "/inner"))
        self.cli(UPDATE, 2, "--exclude apps/inner.yaml")
        self.cli(UPDATE + " --exclude apps/inner.yaml", 0)
        self.cli(GATE + " --exclude apps/inner.yaml", 0, "unchecked: 1")
        self.kustomize(inner=helm_release("inner", self.url + "/inner", hostPID=True))
        self.cli(GATE + " --exclude apps/inner.yaml", 3, "apps/inner.yaml: HelmRelease/inner: " + CHANGED)

    def test_a_finding_points_to_its_release(self):
        self.kustomize(
            audit=helm_release("audit", self.url), web="# the shop\n" + helm_release("web", self.url, hostPID=True)
        )
        self.write("prod/kustomization.yaml", {"resources": ["../apps"]})
        remote = {
            "repoURL": self.url,
            "chart": "chart",
            "targetRevision": "1.0.0",
            "helm": {"valuesObject": {"hostPID": True}},
        }
        self.chart("parent", application("child", **remote))
        template = {"metadata": {"name": "{{name}}"}, "spec": {"source": remote}}
        self.write(
            "set.yaml",
            obj(
                "argoproj.io/v1alpha1",
                "ApplicationSet",
                "all",
                spec={"generators": [{"list": {"elements": [{"name": "a"}]}}], "template": template},
            ),
        )
        issues = json.loads(self.cli(CHECK + " --exclude apps/ -o gitlab", 1))
        places = [
            (one["location"]["path"], one["location"]["lines"]["begin"])
            for one in issues
            if one["check_name"].startswith("pss-")
        ]
        self.assertEqual(sorted(places), [("apps/web.yaml", 2), ("parent/templates/all.yaml", 1), ("set.yaml", 1)])


class LocalCharts(Repository):
    def test_the_entry_of_a_broken_chart_accepts_no_release_of_it(self):
        self.chart("web", "{{ .Values.broken")
        self.cli(UPDATE, 0)
        self.write("web.yaml", application("web", path="web", helm={"valuesObject": {"hostPID": True}}))
        self.cli(GATE, 2, "as deployed by web")

    def test_a_test_is_checked_only_if_it_is_deployed_as_another_hook(self):
        hooks = {name: {"helm.sh/hook": name} for name in ("test", "test-success", "pre-install")}
        hooks["both"] = {"helm.sh/hook": "pre-install,test"}
        hooks["argo"] = {"helm.sh/hook": "test", "argocd.argoproj.io/hook": "PostSync"}
        self.chart(
            "web",
            *(pod(hostPID=True) | {"metadata": {"name": name, "annotations": one}} for name, one in hooks.items()),
        )
        chart = {"spec": {"chart": "./web", "sourceRef": {"kind": "GitRepository", "name": "home"}}}
        flux = obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", spec={"chart": chart})
        for release, deployed in (
            (application("web", path="web"), {"pre-install", "both", "argo"}),
            (flux, {"pre-install", "both"}),
        ):
            self.write("web.yaml", release)
            self.assertEqual({name for _, name, result in self.verdicts(CHECK, 1) if result == "fail"}, deployed)

    def test_a_repeated_key_in_a_pipe_is_a_warning_and_its_last_value_is_checked(self):
        command = "apply --pss baseline -r - --strict --baseline known.yaml"
        stream = dump(pod(hostPID=False)) + "  hostPID: %s\n"
        self.cli("apply --pss baseline -r - --strict", 3, stdin=stream % "false")
        for flags, last, status in ((" --update-baseline", "false", 0), ("", "false", 0), ("", "true", 1)):
            self.cli(command + flags, status, stdin=stream % last)


class CustomPods(Repository):
    def custom(self, **spec):
        self.write("custom.yaml", obj("example.com/v1", "Runner", "a", spec=spec))

    def test_they_are_reported_if_a_policy_checks_pods_and_not_their_kind(self):
        self.custom(template={"spec": pod()["spec"]})
        either = classic(
            "either", match={"any": [{"resources": {"kinds": ["Pod", "Runner"]}}]}, validate={"pattern": {"kind": "?*"}}
        )
        every = classic("every", "*", validate={"pattern": {"metadata": {"name": "?*"}}})
        for policies, status in (
            ([PINNED], 3),
            ([validating("a", "true")], 3),
            (native("a", "true"), 3),
            ([either], 0),
            ([every], 0),
            ([either, PINNED], 3),
        ):
            with self.subTest(policies):
                self.write(".policies.yaml", *policies)
                self.cli("apply .policies.yaml -r . --fail-on releases", status)

    def test_which_objects_describe_pods(self):
        for spec, status in (
            ({"templates": [{"container": {"image": "a:1"}}]}, 3),
            ({"templates": [{"script": {"image": "a:1", "source": "true"}}]}, 3),
            ({"steps": [{"image": "a:1"}]}, 3),
            ({"image": "a:1", "resources": {}}, 3),
            ({"hostNetwork": True, "workflowTemplateRef": {"name": "a"}}, 3),
            ({"image": "a", "interval": "1h"}, 0),
        ):
            with self.subTest(spec):
                self.custom(**spec)
                self.cli(CHECK, status)

    def test_an_upgrade_passes(self):
        for command, version, host, status in (
            (UPDATE, "v3.1.0", False, 0),
            (GATE, "v3.2.0", False, 0),
            (GATE, "latest", False, 3),
            (GATE, "v3.1.0", True, 3),
        ):
            labels = {"app.kubernetes.io/version": version, "helm.sh/chart": "a-" + version}
            self.custom(
                image="a:" + version,
                initImage="b:" + version,
                version=version,
                podMetadata={"labels": labels},
                hostNetwork=host,
            )
            self.cli(command, status)


class Summary(Repository):
    def test_the_counts_add_up(self):
        self.write("web.yaml", deployment(), obj("v1", "ConfigMap", "a"))
        self.write("custom.yaml", obj("example.com/v1", "Runner", "a", spec=pod()["spec"]))
        self.write("remote.yaml", application("a", repoURL="https://charts.example", chart="a", plugin={"name": "a"}))
        self.write(
            "app/kustomization.yaml", {"resources": ["https://git.example/a.yaml", "https://git.example/b.yaml"]}
        )
        command = "apply --pss baseline -r . --render --strict --validate=strict -o text -o gitlab=.report.json"
        self.cli(command, 3, "unchecked: 4 (2 objects and 2 other inputs)")
        run = json.loads(self.read(".report.json"))[-1]["run"]
        self.assertEqual(
            [run[name] for name in ("checkedWorkloads", "checkedObjects", "uncheckedObjects", "uncheckedInputs")],
            [2, 3, 2, 2],
        )
        self.assertEqual(sum(cause["count"] for cause in run["causes"]), 4)
        self.write(".maps.yaml", classic("maps", "ConfigMap", validate={"pattern": {"kind": "?*"}}))
        self.cli("apply .maps.yaml -r web.yaml -o markdown", 0, "0 workloads among 2 objects checked")

    def test_skipped_rules_are_a_finding_only_if_they_may_hide_a_change(self):
        spec = {
            "type": "object",
            "required": ["name"],
            "properties": {"name": {"type": "string"}, "size": {"type": "integer"}},
            "x-kubernetes-validations": [{"rule": "self.size < 5"}],
        }
        version = {
            "name": "v1",
            "served": True,
            "storage": True,
            "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}},
        }
        crd = {
            "group": "example.com",
            "scope": "Namespaced",
            "names": {"kind": "Queue", "plural": "queues"},
            "versions": [version],
        }
        self.write(
            "crd.yaml", obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "queues.example.com", spec=crd)
        )
        self.write("queue.yaml", obj("example.com/v1", "Queue", "a", spec={"size": 1}))
        self.cli("validate .", 1, "fail: 1,", "some validation rules were not checked")
        self.cli("validate . --baseline known.yaml --update-baseline", 0, "with 1 finding")
        self.write("queue.yaml", obj("example.com/v1", "Queue", "a", spec={"size": 9}))
        self.cli("validate . --baseline known.yaml", 1, "fail: 1,", "some validation rules were not checked")
