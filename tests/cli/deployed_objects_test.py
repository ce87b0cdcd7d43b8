"""The gate checks what is deployed: ApplicationSets, Flux variables in referenced objects, and the same objects in `apply` and `validate`.

Needs helm and kubectl.
"""

import json

from scenario import PINNED, Scenario, deployment, dump, obj, pod

URL = "https://git.example/team/home.git"
SOURCE = {"kind": "GitRepository", "name": "home"}
APPLY = "apply policy.yaml -r repo --render --strict"


def flux(name, path, **variables):
    spec = {"path": path, "sourceRef": SOURCE} | ({"postBuild": {"substitute": variables}} if variables else {})
    return obj(
        "kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, metadata={"namespace": "flux-system"}, spec=spec
    )


def git(**fields):
    return {"git": {"repoURL": URL, "revision": "HEAD", **fields}}


def elements(*items):
    return {"list": {"elements": list(items)}}


class Repository(Scenario):
    def setUp(self):
        super().setUp()
        self.write("policy.yaml", PINNED)
        self.chart("repo/chart", pod("{{ .Release.Name }}", "app:{{ .Values.tag }}"), tag="stable")
        self.git("init -q repo")


class ApplicationSets(Repository):
    def generate(self, generator, name, go=False, **spec):
        source = {"repoURL": URL, "path": "chart", "helm": {"valueFiles": [f"../envs/{name}/values.yaml"]}}
        template = {
            "metadata": {"name": f"web-{name}", "labels": {"id": "{{ trunc 9 .unused }}"}},
            "spec": {"source": source, "destination": {"namespace": "shop"}},
        }
        self.write(
            "repo/set.yaml",
            obj(
                "argoproj.io/v1alpha1",
                "ApplicationSet",
                "web",
                spec={"goTemplate": go, "generators": [generator], "template": template, **spec},
            ),
        )

    def setUp(self):
        super().setUp()
        for name, tag in ("dev", "one"), ("prod", "latest"):
            self.write(f"repo/envs/{name}/values.yaml", {"tag": tag})
            self.write(f"repo/envs/{name}/config.json", json.dumps({"cluster": {"name": name}}))

    def test_generators(self):
        directories = [{"path": "envs/*"}]
        files = [{"path": "envs/**/config.json"}]
        for generator, name, go in (
            (elements({"env": "dev"}, {"env": "prod"}), "{{ env }}", False),
            (elements({"a": {"b-c": "dev"}}, {"a": {"b-c": "prod"}}), ' {{- index .a "b-c" -}} ', True),
            (git(directories=directories), "{{path.basename}}", False),
            (git(directories=directories), "{{path[1]}}", False),
            (git(directories=directories, pathParamPrefix="env"), "{{env.path.basenameNormalized}}", False),
            (git(directories=directories, values={"env": "{{.path.basename}}"}), "{{.values.env}}", True),
            (git(directories=directories), "{{ index .path.segments 1 }}", True),
            (git(files=files), "{{cluster.name}}", False),
            (git(files=files), "{{.cluster.name}}", True),
            (
                {"matrix": {"generators": [elements({"top": "envs"}), git(directories=[{"path": "{{.top}}/*"}])]}},
                "{{.path.basename}}",
                True,
            ),
        ):
            with self.subTest(name=name, generator=generator):
                self.generate(generator, name, go)
                found = self.verdicts(APPLY + " --show-passes", 1)
                self.assertEqual(found, [("pinned", "web-dev", "pass"), ("pinned", "web-prod", "fail")])

    def test_an_excluded_directory_is_not_deployed(self):
        self.generate(
            git(directories=[{"path": "envs/*"}, {"path": "envs/prod", "exclude": True}]), "{{path.basename}}"
        )
        self.cli(APPLY, 3, "no release uses ../envs/prod/values.yaml", "pass: 1, fail: 0")
        (self.root / "repo/envs/prod/values.yaml").unlink()
        self.cli(APPLY, 0)

    def test_anything_else_is_unchecked(self):
        prod = elements({"env": "prod"})
        for generator, name, spec, reason in (
            ({"clusters": {}}, "{{.name}}", {}, "clusters is not evaluated"),
            ({"matrix": {"generators": [prod, {"clusters": {}}]}}, "{{.env}}", {}, "clusters is not evaluated"),
            (prod | {"selector": {"matchLabels": {"a": "b"}}}, "{{.env}}", {}, "selector is not evaluated"),
            ({"list": {"elementsYaml": "[]"}}, "{{.env}}", {}, "elementsYaml of its list generator"),
            (
                {"list": {**prod["list"], "template": {"spec": {"project": "a"}}}},
                "{{.env}}",
                {},
                "template of its list generator",
            ),
            (git(directories=[{"path": "envs/*"}], revision="v1"), "{{.path.basename}}", {}, "reads the revision v1"),
            (git(files=[{"path": "envs/{dev,prod}/config.json"}]), "{{.cluster.name}}", {}, "a path with braces"),
            (prod, "{{ .env | lower }}", {}, "more than a parameter"),
            (prod, "{{.other}}", {}, "a generator does not set"),
            (prod, "{{.env}}", {"templatePatch": "{}"}, "templatePatch of its spec"),
            (elements({"env": "gone"}), "{{.env}}", {}, "in its Application web-gone, its values file"),
        ):
            with self.subTest(reason):
                self.generate(generator, name, True, **spec)
                self.cli(APPLY + " -v", 3, reason)


class Variables(Repository):
    def release(self, kind="ConfigMap", **spec):
        spec = {
            "chart": {"spec": {"chart": "./chart", "sourceRef": SOURCE}},
            "valuesFrom": [{"kind": kind, "name": "values"}],
            **spec,
        }
        self.write(
            "repo/apps/web.yaml",
            obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", metadata={"namespace": "shop"}, spec=spec),
        )

    def values(self, path, kind="ConfigMap"):
        data = {"data" if kind == "ConfigMap" else "stringData": {"values.yaml": "tag: ${TAG}\n"}}
        self.write(path, obj("v1", kind, "values", metadata={"namespace": "shop"}, **data))

    def test_values_from(self):
        for kind in "ConfigMap", "Secret":
            self.release(kind)
            self.values("repo/apps/values.yaml", kind)
            for variables, flags, status in (
                ({"TAG": "one"}, "", 0),
                ({"TAG": "latest"}, "", 1),
                ({"A": "b"}, "", 3),
                ({"A": "b"}, " --flux-var TAG=latest", 1),
            ):
                with self.subTest(kind=kind, variables=variables):
                    self.write("repo/cluster/apps.yaml", flux("apps", "./apps", **variables))
                    self.cli(APPLY + flags + " -v", status, "in its values from values" if status == 3 else "")

    def test_each_cluster_gives_the_release_its_own_values(self):
        self.release(values={"region": "${REGION}"})
        for directory in "apps", "settings":
            self.values(f"repo/{directory}/values.yaml")
            for tags, status in (("one", "two"), 0), (("one", "latest"), 1), (("latest", "one"), 1):
                for cluster, tag in zip("ab", tags, strict=True):
                    self.write(
                        f"repo/clusters/{cluster}/all.yaml",
                        *(flux(one, "./" + one, REGION="eu", TAG=tag) for one in {"apps", directory}),
                    )
                self.cli(APPLY, status)
            (self.root / f"repo/{directory}/values.yaml").unlink()

    def test_variables_in_a_source_of_variables(self):
        apps = flux("apps", "./apps")
        apps["spec"]["postBuild"] = {"substituteFrom": [{"kind": "ConfigMap", "name": "settings"}]}
        self.write("repo/cluster/all.yaml", apps, flux("settings", "./settings", VERSION="latest"))
        self.write(
            "repo/settings/all.yaml",
            obj("v1", "ConfigMap", "settings", metadata={"namespace": "flux-system"}, data={"TAG": "${VERSION}"}),
        )
        self.write("repo/apps/pod.yaml", pod(image="app:${TAG}"))
        self.cli(APPLY, 1)


class BothCommands(Scenario):
    def setUp(self):
        super().setUp()
        self.git("init -q")
        self.write("good.yaml", pod("good"))

    def test_a_flux_build_may_list_any_file_of_the_repository(self):
        self.write("cluster/apps.yaml", flux("apps", "./apps"))
        self.write("apps/kustomization.yaml", {"resources": ["../common/pod.yaml"], "namespace": "shop"})
        self.write("common/pod.yaml", pod(hostPID=True))
        self.cli("validate . --render", 0)
        self.cli("apply -r . --render", 1, "Pod/shop/web")

    def test_a_repeated_key(self):
        self.write("twice.yaml", dump(pod(hostPID=False)) + "  hostPID: true\n")
        self.cli("validate . --strict", 3, "hostPID")
        self.cli("apply -r .", 1, "sharing the host PID namespace")
        self.cli("apply -r twice.yaml", 1, "already set", "sharing the host PID namespace")

    def test_accept_excuses_an_object_that_an_overlay_completes(self):
        bare = deployment()
        bare["spec"]["template"]["spec"] = {"priorityClassName": "high"}
        patch = dump([{"op": "add", "path": "/spec/template/spec/containers", "value": pod()["spec"]["containers"]}])
        self.write("web/deployment.yaml", bare)
        for target, status in ("Deployment", 0), ("Job", 3):
            self.write(
                "web/kustomization.yaml",
                {"resources": ["deployment.yaml"], "patches": [{"target": {"kind": target}, "patch": patch}]},
            )
            self.cli("validate . --strict --accept kustomizations", 1 if status else 0)
            self.cli("apply -r . --strict --accept kustomizations", status)

    def test_other_line_breaks(self):
        good, bad = dump(pod()), dump(pod("bad", hostPID=True))
        for line_break in "\r", "\x85", "\u2028":
            for text, status in (
                ("# a\n" + bad, 1),
                ("# a\n---\n" + bad, 1),
                ("# a\n# b\n", 0),
                (good + "---\n" + bad, 2),
            ):
                with self.subTest(line_break=line_break, text=text):
                    (self.root / "pod.yaml").write_bytes(text.replace("\n", line_break).encode())
                    self.cli("apply -r . --strict", status)

    def test_changed_since_a_branch_that_only_a_remote_has(self):
        self.write("old.yaml", pod("old", hostPID=True))
        for step in "add .", "commit -m first", "update-ref refs/remotes/origin/release/1 HEAD":
            self.git(step)
        self.write("new.yaml", pod("new", hostPID=True))
        self.cli("apply -r . --changed-since release/1", 1, "Pod/default/new", absent="Pod/default/old")
        self.cli("apply -r . --changed-since 1", 2, "unknown git revision")
        for step in "commit --allow-empty -m second", "update-ref refs/remotes/fork/release/1 HEAD":
            self.git(step)
        self.cli("apply -r . --changed-since release/1", 2, "several remotes")
