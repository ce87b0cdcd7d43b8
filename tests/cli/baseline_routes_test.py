"""The baseline's promises hold by whatever route a setting reaches a Pod, and whether or not that route can be rendered.

A route writes a repository from a value for each cluster. Each gets PORTCULLIS_ROUNDS seeded edits. Needs helm and kubectl.
"""

import json
import shutil

from scenario import ROUNDS, Scenario, classic, dump, obj, pod, validating

COMMAND = "apply policies.yaml -r repo --render --strict --baseline baseline.yaml"
SOURCE = {"kind": "GitRepository", "name": "home"}
URL = "https://git.example/home.git"
REMOTE = "https://git.example/crds.yaml"
CLUSTERS = ["dev", "test", "prod"]
GOOD, BAD = "fine", "forbidden"
POLICIES = [
    validating("env", f"object.spec.containers.all(c, !has(c.env) || c.env.all(e, e.value == '{GOOD}'))"),
    classic(
        "skipped",
        validate={"pattern": {"spec": {"=(hostname)": GOOD}}},
        exclude={"any": [{"resources": {"namespaces": ["kube-system"]}}]},
    ),
]


def setting(value, name="web"):
    return pod(name, containers=[{"name": "a", "image": "a:1", "env": [{"name": "A", "value": value}]}])


def flux(path, name="app", **spec):
    return obj(
        "kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, spec={"path": path, "sourceRef": SOURCE, **spec}
    )


def helm(**spec):
    return obj(
        "helm.toolkit.fluxcd.io/v2",
        "HelmRelease",
        "web",
        spec={"chart": {"spec": {"chart": "./chart", "sourceRef": SOURCE}}, **spec},
    )


def remote_helm(**spec):
    return helm(chart={"spec": {"chart": "web", "sourceRef": {"kind": "HelmRepository", "name": "charts"}}}, **spec)


def application_set(*generators):
    source = {
        "repoURL": URL,
        "path": "chart",
        "helm": {"releaseName": "web", "parameters": [{"name": "value", "value": "{{value}}"}]},
    }
    template = {"metadata": {"name": "{{cluster}}"}, "spec": {"source": source}}
    return obj(
        "argoproj.io/v1alpha1", "ApplicationSet", "all", spec={"generators": list(generators), "template": template}
    )


def chart(template=None, **metadata):
    return {
        "chart/Chart.yaml": {"apiVersion": "v2", "name": "web", "version": "1.0.0", **metadata},
        "chart/values.yaml": {"value": GOOD},
        "chart/templates/pod.yaml": template or setting("{{ .Values.value }}"),
    }


def each(values, release):
    return {f"{cluster}/release.yaml": release(value) for cluster, value in values.items()}


def variables(value):
    return flux("./app", postBuild={"substitute": {"VALUE": value}})


def from_source(kind, path="./app", name="app"):
    return flux(path, name, postBuild={"substituteFrom": [{"kind": kind, "name": "settings"}]})


def secret(**data):
    return obj("v1", "Secret", "settings", stringData=data)


def patches(value):
    return [{"patch": dump(setting(value))}]


def secret_patch(value):
    return [{"op": "add", "path": "/stringData/key", "value": value}]


def argo(kind="Application", **source):
    spec = {
        "sources": [{"repoURL": "https://charts.example", "chart": "web", **source}, {"repoURL": URL, "ref": "own"}]
    }
    return obj(
        "argoproj.io/v1alpha1",
        kind,
        "web",
        spec=spec if kind == "Application" else {"generators": [{"clusters": {}}], "template": {"spec": spec}},
    )


def with_spec(release, **fields):
    return release | {"spec": release["spec"] | fields}


def helmfile(item):
    return f"releases:\n- name: web\n  chart: remote/web\n  {{{{- if .Values.custom }}}}\n  values:\n  - {item}\n  {{{{- end }}}}\n"


def terraform(argument, name="web"):
    return f'resource "helm_release" "a" {{\n  chart = "{name}"\n  values = [{argument}]\n}}\n'


def failing_build(**fields):
    return {"resources": ["absent.yaml"], **fields}


# Several clusters deploy one source.
SHARED = {
    "variables": lambda values: {"app/pod.yaml": setting("${VALUE}"), **each(values, variables)},
    "patches": lambda values: {
        "app/pod.yaml": setting(GOOD),
        **each(values, lambda value: flux("./app", patches=patches(value))),
    },
    "chart": lambda values: {**chart(), **each(values, lambda value: helm(values={"value": value}))},
    "variables in a release": lambda values: {
        **chart(),
        "app/web.yaml": helm(values={"value": "${VALUE}"}),
        **each(values, variables),
    },
    "set": lambda values: {
        **chart(),
        "set.yaml": application_set(
            {"list": {"elements": [{"cluster": key, "value": value} for key, value in values.items()]}}
        ),
    },
}

# The same, or each cluster has an object of the same name.
NAMESAKES = SHARED | {
    "files": lambda values: {f"{cluster}/pod.yaml": setting(value) for cluster, value in values.items()},
    "overlays": lambda values: {
        "base/pod.yaml": setting(GOOD),
        "base/kustomization.yaml": {"resources": ["pod.yaml"]},
        **each(values, lambda _: flux("./base")),
        **{
            f"apps/{cluster}/kustomization.yaml": {"resources": ["../../base"], "patches": patches(value)}
            for cluster, value in values.items()
        },
    },
    "repairs": lambda values: {
        "app/pod.yaml": setting(BAD),
        "app/kustomization.yaml": {"resources": ["pod.yaml"]},
        **each(values, lambda value: flux("./app") if value == BAD else flux("./app", patches=patches(value))),
    },
}

# A tool computes the name of the file values/prod.yaml.
COMPUTED = {
    "Helmfile": {"helmfile.yaml.gotmpl": helmfile("values/{{ .Environment.Name }}.yaml")},
    "Helmfile, quoted": {"deploy/helmfile.yaml": helmfile('"../values/{{ env "STAGE" }}.yaml"')},
    "Helmfile, glob": {"helmfile.yaml": helmfile("values/*.yaml")},
    "Helmfile, printf": {
        "helmfile.yaml.gotmpl": helmfile(
            '{{ readFile (printf "values/%s.yaml" .Environment.Name) | fromYaml | toJson }}'
        )
    },
    "Helmfile, whole name": {"deploy/helmfile.yaml.gotmpl": helmfile("{{ .Values.file }}")},
    "Helmfile, nested": {
        "helmfile.yaml": helmfile("all.yaml.gotmpl"),
        "all.yaml.gotmpl": '{{ readFile "values/prod.yaml" }}\n',
    },
    "Terraform": {"infra/main.tf": terraform('file("${path.module}/../values/${var.stage}.yaml")')},
    "Terraform, format": {"main.tf": terraform('templatefile(format("values/%s.yaml", var.stage), {})')},
    "Terraform, whole name": {"infra/main.tf": terraform("file(var.values)")},
    "Terraform, local chart": {**chart(), "main.tf": terraform('file("values/${var.stage}.yaml")', "./chart")},
    "Application": {"web.yaml": argo(helm={"valueFiles": ["$own/values/$ARGOCD_APP_NAMESPACE.yaml"]})},
    "set": {"web.yaml": argo("ApplicationSet", helm={"valueFiles": ["$own/values/{{name}}.yaml"]})},
    "set, whole name": {"web.yaml": argo("ApplicationSet", helm={"valueFiles": ["{{metadata.annotations.values}}"]})},
    "set, going up": {
        "web.yaml": argo("ApplicationSet", helm={"valueFiles": ["$own/{{path}}/../../values/{{name}}.yaml"]})
    },
    "set, templatePatch": {
        "web.yaml": with_spec(
            argo("ApplicationSet"),
            templatePatch=(
                "spec:\n  source:\n    helm:\n      valueFiles:\n      {{- range .stages }}\n      - $own/values/{{ . }}.yaml\n      {{- end }}\n"
            ),
        )
    },
    "set, generator": {
        "web.yaml": with_spec(
            argo("ApplicationSet"),
            generators=[
                {
                    "clusters": {
                        "template": {"spec": {"source": {"helm": {"valueFiles": ["$own/values/{{name}}.yaml"]}}}}
                    }
                }
            ],
        )
    },
    "set, braces": {
        "web.yaml": with_spec(
            argo("ApplicationSet"),
            generators=[{"git": {"repoURL": URL, "files": [{"path": "values/{dev,prod}.yaml"}]}}],
        )
    },
}

# Nothing renders or evaluates the setting.
COMPONENT = {"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component"}
UNCHECKED = {
    "library": lambda value: chart(
        dump(setting(value)) + '{{ include "common.x" . }}\n',
        dependencies=[{"name": "common", "version": "1.0.0", "repository": "https://charts.example"}],
    ),
    "dependency": lambda value: chart(
        dependencies=[{"name": "db", "version": "1.0.0", "repository": f"https://{value}.example"}]
    ),
    "other values": lambda value: {
        **chart(dependencies=[{"name": "db", "version": "1.0.0", "repository": "https://charts.example"}]),
        "chart/values-seed.yaml": {"value": value},
    },
    "generator": lambda value: {
        **chart(),
        "clusters/a.json": json.dumps({"cluster": "a", "value": value}),
        "set.yaml": application_set(
            {
                "matrix": {
                    "generators": [{"clusters": {}}, {"git": {"repoURL": URL, "files": [{"path": "clusters/*.json"}]}}]
                }
            }
        ),
    },
    "component": lambda value: {
        "app/kustomization.yaml": {"resources": [REMOTE], "components": ["../part"]},
        "part/kustomization.yaml": COMPONENT | {"patches": patches(value)},
    },
    "component of a release": lambda value: {
        "app/kustomization.yaml": {"resources": [REMOTE]},
        "part/kustomization.yaml": COMPONENT | {"patches": patches(value)},
        "flux.yaml": flux("./app", components=["../part"]),
    },
    "variable in a patch": lambda value: {
        "app/kustomization.yaml": {"resources": [REMOTE], "patches": patches("${VALUE}")},
        "flux.yaml": from_source("ConfigMap"),
        "settings.yaml": obj("v1", "ConfigMap", "settings", data={"VALUE": value}),
    },
    "skipped rule": lambda value: {
        "app/pod.yaml": pod(hostname=value) | {"metadata": {"name": "web", "namespace": "${UNKNOWN}"}},
        "flux.yaml": from_source("Secret"),
    },
    "repository": lambda value: {
        "web.yaml": remote_helm(),
        "charts.yaml": obj(
            "source.toolkit.fluxcd.io/v1", "HelmRepository", "charts", spec={"url": f"https://{value}.example"}
        ),
    },
    "remote resource": lambda value: {
        "app/kustomization.yaml": {"resources": [f"https://git.example/{value}/v1.2/all.yaml"]}
    },
    "Terraform": lambda value: {
        "infra/web.yaml": {"value": value},
        "infra/main.tf": 'resource "helm_release" "a" {\n  chart = "web"\n  values = [file("${path.module}/web.yaml")]\n}\n',
    },
    "Helmfile": lambda value: {
        "values/web.yaml": {"value": value},
        "helmfile.yaml": {"releases": [{"name": "web", "chart": "remote/web", "values": ["values/web.yaml"]}]},
    },
    "Helmfile, any extension": lambda value: {
        "prod.env": {"value": value},
        "helmfile.yaml.gotmpl": helmfile("./prod.env"),
    },
    "Helmfile, in a base": lambda value: {
        "stages/prod": {"value": value},
        "stages.yaml": {"environments": {"prod": {"values": ["stages/prod"]}}},
        "helmfile.yaml": {"bases": ["stages.yaml"], "releases": [{"name": "web", "chart": "remote/web"}]},
    },
    "Terraform, any extension": lambda value: {
        "web.conf": {"value": value},
        "main.tf": terraform('file("${path.module}/web.conf")'),
    },
    "custom resource": lambda value: {
        "job.yaml": obj("example.com/v1", "Workflow", "a", spec={"container": setting(value)["spec"]["containers"][0]})
    },
    "Fleet": lambda value: {
        "web/prod.yaml": {"value": value},
        "web/fleet.yaml": {"helm": {"repo": "https://charts.example", "chart": "web", "valuesFiles": ["prod.yaml"]}},
    },
    "computed ConfigMap": lambda value: {
        "flux.yaml": from_source("Secret"),
        "app/web.yaml": remote_helm(valuesFrom=[{"kind": "ConfigMap", "name": "web-${STAGE}"}]),
        "app/values.yaml": obj("v1", "ConfigMap", "web-prod", data={"values.yaml": "value: " + value}),
    },
    "no tag": lambda value: {"web.yaml": remote_helm(values={"image": "app:1" if value == GOOD else "app"})},
    "lines in a tag": lambda value: {
        "web.yaml": remote_helm(values={"tag": "v1" if value == GOOD else "v1\nprivileged: true"})
    },
}

# The setting belongs to a release that fails to build.
REFUSING = chart('{{ fail "only in a cluster" }}')
FAILING = {
    "values": lambda value: {**REFUSING, "web.yaml": helm(values={"value": value})},
    "ConfigMap": lambda value: {
        **REFUSING,
        "web.yaml": helm(valuesFrom=[{"kind": "ConfigMap", "name": "web"}]),
        "map.yaml": obj("v1", "ConfigMap", "web", data={"values.yaml": "value: " + value}),
    },
    "variable": lambda value: {
        **REFUSING,
        "app/web.yaml": helm(values={"value": "${VALUE}"}),
        "flux.yaml": variables(value),
    },
    "set": lambda value: {
        **REFUSING,
        "set.yaml": application_set(
            {"list": {"elements": [{"cluster": "dev", "value": BAD}, {"cluster": "prod", "value": value}]}}
        ),
    },
    "template": lambda value: {**REFUSING, "web.yaml": helm(), "chart/templates/more.yaml": setting(value)},
    "post-renderer": lambda value: {
        **REFUSING,
        "web.yaml": helm(postRenderers=[{"kustomize": {"patches": patches(value)}}]),
    },
    "patch": lambda value: {
        "app/kustomization.yaml": failing_build(),
        "flux.yaml": flux("./app", patches=patches(value)),
    },
}

# The setting is the value of a Secret.
NAME_REFERENCE = {
    "nameReference": [{"kind": "Secret", "fieldSpecs": [{"kind": "HelmRelease", "path": "spec/valuesFrom/name"}]}]
}
SUM = '{{ include (print $.Template.BasePath "/secret.yaml") . | sha256sum'
CHECKSUMS = (
    f"{{apiVersion: v1, kind: Pod, metadata: {{name: reader, annotations: {{checksum/secret: '{SUM} | b64enc }}}}', restart: '{SUM} }}}}'}}}},\n"
    f" spec: {{containers: [{{name: a, image: 'a:1', env: [{{name: A, value: 'v-{SUM} | trunc 32 }}}}'}}]}}]}}}}\n"
)
# It fails for the Pod `reader`, and reads all of that and of the ConfigMap `copy`.
READS_ALL = classic(
    "all",
    context=[{"name": "copy", "apiCall": {"urlPath": "/api/v1/configmaps"}}],
    preconditions={"all": [{"key": "{{ request.object.metadata.name }}", "operator": "Equals", "value": "reader"}]},
    validate={
        "deny": {
            "conditions": {
                "any": [
                    {"key": "{{ length(to_string([request.object, copy])) }}", "operator": "GreaterThan", "value": 1}
                ]
            }
        }
    },
)
SECRET = {
    "child": lambda value: {
        "secret.yaml": secret(key=value),
        "flux.yaml": from_source("Secret", "./parent", "parent"),
        "parent/app.yaml": variables("${key}"),
        "app/pod.yaml": setting("${VALUE}"),
    },
    "invalid object": lambda value: {
        "secret.yaml": secret(key=value),
        "flux.yaml": from_source("Secret"),
        "app/pod.yaml": setting("${key}") | {"status": "a"},
    },
    "values": lambda value: {
        **chart(),
        "secret.yaml": secret(key=value),
        "flux.yaml": from_source("Secret"),
        "app/web.yaml": helm(values={"value": "${key}"}),
    },
    "patch": lambda value: {
        "app/patch.yaml": secret_patch(value),
        "app/kustomization.yaml": {
            "resources": [REMOTE],
            "patches": [
                {"target": {"kind": "Secret"}, "path": "patch.yaml"},
                {"target": {"kind": "Secret"}, "patch": dump(secret_patch(value))},
            ],
        },
    },
    "generated name": lambda value: {
        "app/web.yaml": remote_helm(valuesFrom=[{"kind": "Secret", "name": "settings"}]),
        "app/names.yaml": NAME_REFERENCE,
        "app/kustomization.yaml": {
            "resources": ["web.yaml"],
            "configurations": ["names.yaml"],
            "secretGenerator": [{"name": "settings", "literals": ["key=" + value]}],
        },
    },
    "patch in a failed build": lambda value: {
        "app/patch.yaml": secret_patch(value),
        "app/data.yaml": [{"op": "add", "path": "/data/key", "value": value}],
        "app/kustomization.yaml": failing_build(
            patches=[
                {"target": {"kind": "Secret"}, "path": "patch.yaml"},
                {"target": {"name": "settings"}, "path": "data.yaml"},
                {"patch": json.dumps(secret(key=value))},
            ],
            patchesJson6902=[{"target": {"kind": "Secret"}, "patch": dump(secret_patch(value))}],
            patchesStrategicMerge=[dump(secret(key=value))],
        ),
    },
    "patch that fails the build": lambda value: {
        "app/secret.yaml": secret(key="a"),
        "app/kustomization.yaml": {
            "resources": ["secret.yaml"],
            "patches": [{"target": {"kind": "Secret"}, "patch": "- " + value}],
        },
    },
    "patch without a kind": lambda value: {
        "app/kustomization.yaml": {
            "resources": [REMOTE],
            "patches": [
                {"target": {"name": "settings"}, "patch": dump(secret_patch(value))},
                {"patch": json.dumps(secret(key=value))},
            ],
        }
    },
    "checksum": lambda value: {
        **chart(CHECKSUMS),
        "chart/templates/secret.yaml": secret(key="{{ .Values.value }}"),
        "chart/values.yaml": {"value": value},
    },
    "looked-up object": lambda value: {
        **chart(pod("reader")),
        "chart/values.yaml": {"value": value},
        "chart/templates/more.yaml": dump(
            secret(key="{{ .Values.value }}"),
            obj(
                "v1",
                "ConfigMap",
                "copy",
                data={"url": "db://{{ .Values.value }}@db", "sum": "{{ .Values.value | sha1sum }}"},
            ),
        ),
    },
    "plain looked-up object": lambda value: {
        "all.yaml": dump(pod("reader"), secret(key=value), obj("v1", "ConfigMap", "copy", data={"url": value}))
    },
    "values of a remote chart": lambda value: {"web.yaml": remote_helm(values={"auth": {"rootPassword": value}})},
    "values of a failed release": lambda value: {
        **chart("{{ fail .Values.password }}"),
        "web.yaml": helm(values={"password": value}),
    },
    "values of a failed chart": lambda value: {**chart("{{ .Values.broken"), "chart/values.yaml": {"password": value}},
}


class Routes(Scenario):
    def setUp(self):
        super().setUp()
        self.write("policies.yaml", *POLICIES)

    def check(self, files, status, flags=""):
        shutil.rmtree(self.root / "repo", ignore_errors=True)
        for path, document in {"good.yaml": setting(GOOD, "good"), **files}.items():
            self.write("repo/" + path, document)
        self.git("init -q repo")
        self.cli(COMMAND + flags, status)

    def record(self, files):
        (self.root / "baseline.yaml").unlink(missing_ok=True)
        self.check(files, 0, " --update-baseline")
        return self.read("baseline.yaml")

    def test_an_entry_holds_for_its_own_cluster(self):
        for name, route in SHARED.items():
            for number in range(ROUNDS):
                broken, *accepted = self.random.sample(CLUSTERS, self.random.randint(2, 3))
                before = {cluster: BAD if cluster in accepted else GOOD for cluster in CLUSTERS}
                # Every other edit also repairs a cluster, so that no count gives it away.
                repaired = dict.fromkeys(accepted[: number % 2], GOOD)
                with self.subTest(name, before=before, broken=broken, repaired=repaired):
                    self.record(route(before))
                    self.check(route(before | repaired | {broken: BAD}), 1)
            with self.subTest(name, what="a renamed cluster"):
                self.check(route({cluster + "-2" * (value == BAD): value for cluster, value in before.items()}), 0)

    def test_an_entry_does_not_move_to_a_namesake(self):
        for name, route in NAMESAKES.items():
            gone, broken, other = self.random.sample(CLUSTERS, 3)
            before = {gone: BAD, broken: GOOD, other: GOOD}
            self.record(route(before))
            with self.subTest(name, gone=gone, broken=broken):
                self.check(route({broken: BAD, other: GOOD}), 1)
                self.check(route({"live": BAD, other: GOOD}), 1)
                self.check(route({gone + "-2": GOOD, broken + "-2": BAD, other: GOOD}), 1)
            with self.subTest(name, what="moves", gone=gone):
                self.check(route({"live": BAD, broken: GOOD, other: GOOD}), 0)
            with self.subTest(name, what="an ambiguous move needs an update"):
                self.check(route({"eu-" + cluster: value for cluster, value in before.items()}), 1)
                self.cli(COMMAND + " --update-baseline", 0)
                self.cli(COMMAND, 0, absent="--update-baseline")

    def test_an_entry_for_one_release_accepts_no_second(self):
        for name, route in NAMESAKES.items():
            first, second = self.random.sample(CLUSTERS, 2)
            with self.subTest(name, first=first, second=second):
                self.record(route({first: BAD}))
                self.check(route({first: BAD, second: BAD}), 1)
                self.check(route({first: GOOD, second: BAD}), 1)
                self.check(route({first: BAD, second: GOOD}), 0)

    def test_an_entry_without_a_release_accepts_none(self):
        files = {"app/pod.yaml": setting(BAD)}
        self.record(files)
        self.check(files | {"prod/release.yaml": flux("./app")}, 1)
        self.cli(COMMAND, 1, "while no release deploys it")

    def test_an_entry_outlasts_the_variables_and_the_release_of_its_manifest(self):
        plain = {"app/pod.yaml": setting(BAD), **each({"dev": BAD, "prod": BAD}, variables)}
        self.record(plain)
        self.cli(COMMAND.replace("-r repo", "-r repo/app"), 0)
        self.check(plain | {"app/pod.yaml": setting("${VALUE}")}, 0)
        self.check({"app/pod.yaml": setting(BAD)}, 0)

    def test_a_computed_name_means_every_file_that_fits(self):
        for name, files in COMPUTED.items():
            before = files | {
                "values/prod.yaml": {"other": GOOD},
                "values/dev.yaml": {"other": BAD},
                "docs/site.yaml": {"title": "a"},
            }
            with self.subTest(name):
                self.record(before)
                # The two files swap their texts, so that only their names give it away.
                self.check(before | {"values/prod.yaml": {"other": BAD}, "values/dev.yaml": {"other": GOOD}}, 3)
                # Only a name that is computed as a whole may mean any file.
                self.check(before | {"docs/site.yaml": {"title": "b"}}, 3 if "whole name" in name else 0)

    def test_the_order_of_values_files_counts(self):
        files = {
            "web.yaml": argo("Application", helm={"valueFiles": ["$own/values/base.yaml", "$own/values/prod.yaml"]})
        }
        self.record(files | {"values/base.yaml": {"other": BAD}, "values/prod.yaml": {"other": GOOD}})
        self.check(files | {"values/base.yaml": {"other": GOOD}, "values/prod.yaml": {"other": BAD}}, 3)

    def test_a_baseline_does_not_cover_itself(self):
        self.record(
            {
                "web.yaml": argo("ApplicationSet", helm={"valueFiles": ["$own/{{file}}"]}),
                "main.tf": terraform("file(var.values)"),
            }
        )
        command = COMMAND.replace("baseline.yaml", "repo/known.yaml")
        self.cli(command + " --update-baseline", 0)
        self.cli(command, 0)

    def test_the_values_of_a_chart_that_is_not_rendered_cannot_change(self):
        command = COMMAND.replace(" --render", "")
        self.record(chart())
        self.cli(command + " --update-baseline", 0)
        self.write("repo/chart/values.yaml", {"value": BAD})
        self.cli(command, 3)

    def test_values_that_nothing_names_are_reported(self):
        script = {"install.sh": "helm install web remote/web -f values-prod.yaml\n", "values-prod.yaml": {"value": BAD}}
        self.record(script)
        self.cli(COMMAND, 0, "nothing checked 1 file of Helm values", "repo/values-prod.yaml")
        self.record({"web.yaml": argo(helm={"valueFiles": ["$own/values-prod.yaml"]})} | script)
        self.cli(COMMAND, 0, absent="nothing checked")
        for key in "services", "jobs":
            self.record({"prod.yaml": {key: {"web": BAD}}})
            self.cli(COMMAND, 0, "skipped 1 non-Kubernetes file")

    def test_changed_values_count_although_their_release_is_unchanged(self):
        self.write("web.yaml", argo(helm={"valueFiles": ["$own/values-web.yaml"]}), setting(GOOD))
        for name in "web", "script":
            self.write(f"values-{name}.yaml", {"value": GOOD})
        command = "apply policies.yaml -r . --strict --baseline baseline.yaml"
        self.git("init -q -b main")
        self.cli(command + " --update-baseline", 0)
        self.git("add .")
        self.git("commit -m first")
        self.write("values-script.yaml", {"value": BAD})
        self.cli(command + " --changed-since main", 0, "nothing checked 1 file of Helm values")
        self.write("values-web.yaml", {"value": BAD})
        self.cli(command + " --changed-since main", 3, "it has changed since the baseline accepted it")

    def test_an_entry_of_the_first_release_of_version_3_holds_for_all_clusters(self):
        files = SHARED["variables"](dict.fromkeys(CLUSTERS, BAD))
        first = self.record(files).split("\n- ")[1]
        self.write("baseline.yaml", "version: 3\nfindings:\n- " + first.split(", release:")[0] + "}\n")
        self.cli(COMMAND, 0, "accept more than an updated entry would")

    def test_an_unchecked_setting_cannot_change(self):
        for name, route in UNCHECKED.items():
            with self.subTest(name):
                self.record(route(GOOD))
                self.cli(COMMAND, 0, absent="--update-baseline")
                self.check(route(BAD), 3)

    def test_nor_can_that_of_a_release_that_fails(self):
        for name, route in FAILING.items():
            with self.subTest(name):
                self.record(route(GOOD))
                self.cli(COMMAND, 0, absent="--update-baseline")
                self.check(route(BAD), 2)

    def test_nothing_depends_on_a_secret(self):
        self.write("policies.yaml", *POLICIES, READS_ALL)
        for name, route in SECRET.items():
            with self.subTest(name):
                first, second = (self.record(route(f"p{self.random.getrandbits(40):x}")) for _ in range(2))
                self.assertEqual(first, second)
                self.assertIn("\n- ", first)

    def test_nor_on_one_that_is_given_for_lookups(self):
        texts = []
        for password in "hunter2", "swordfish":
            self.write(
                "policies.yaml", READS_ALL, secret(key=password), obj("v1", "ConfigMap", "copy", data={"url": password})
            )
            texts.append(self.record({"pod.yaml": pod("reader")}))
        self.assertEqual(texts[0], texts[1])
        self.write(
            "policies.yaml",
            READS_ALL,
            secret(key=password),
            obj("v1", "ConfigMap", "copy", data={"url": "no password"}),
        )
        self.cli(COMMAND, 1, "a field that the rule reads has changed")

    def test_the_version_of_a_chart_in_a_kustomization_may_change(self):
        def files(version, value):
            return {
                "app/kustomization.yaml": {
                    "helmCharts": [
                        {
                            "name": "web",
                            "repo": "https://charts.example",
                            "version": version,
                            "valuesInline": {"value": value},
                        }
                    ]
                }
            }

        self.record(files("1.0.0", GOOD))
        self.check(files("2.0.0", GOOD), 0)
        self.check(files("1.0.0", BAD), 3)

    def test_the_version_of_a_remote_resource_may_change(self):
        def files(version):
            return {
                "app/kustomization.yaml": {
                    "resources": [
                        f"https://git.example/web/v{version}/all.yaml",
                        f"https://git.example/db.git//base?ref=v{version}",
                    ]
                }
            }

        self.record(files("1.9.0"))
        self.check(files("1.10.2"), 0)

    def test_the_keys_of_a_secret_count_however_they_are_written(self):
        policy = validating("keys", "object.data.filter(k, k.startsWith('AWS_')).size() == 0")
        policy["spec"]["matchConstraints"] = {
            "resourceRules": [
                {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["secrets"]}
            ]
        }
        self.write("policies.yaml", policy)
        for first, second in ("data", "data"), ("stringData", "stringData"), ("data", "stringData"):
            with self.subTest(first=first, second=second):
                before = obj("v1", "Secret", "settings") | {first: {"AWS_REGION": "YQ=="}}
                self.record({"secret.yaml": before})
                self.check({"secret.yaml": before | {second: before.get(second, {}) | {"AWS_KEY": "YQ=="}}}, 1)
