"""Flux variables, HelmReleases and Argo CD Applications. Needs helm and kubectl."""

import json
import subprocess

from scenario import PINNED, ROUNDS, Scenario, classic, deployment, dump, obj, pod, validating

SOURCE = {"kind": "GitRepository", "name": "home"}
FEW = classic("few", "Deployment", validate={"pattern": {"spec": {"replicas": "<5"}}})
FEW["spec"]["rules"][0]["match"]["any"][0]["resources"]["kinds"].append("Deployment/scale")
APPLY = "apply policy.yaml -r clusters,apps"


def flux(path="./apps", **spec):
    return obj(
        "kustomize.toolkit.fluxcd.io/v1", "Kustomization", "apps", spec={"path": path, "sourceRef": SOURCE, **spec}
    )


def release(**spec):
    return obj(
        "helm.toolkit.fluxcd.io/v2",
        "HelmRelease",
        "web",
        metadata={"namespace": "shop"},
        spec={"chart": {"spec": {"chart": "./charts/web", "sourceRef": SOURCE}}, **spec},
    )


def application(**source):
    source = {"repoURL": "https://git.example/team/home.git", "path": "charts/web", **source}
    return obj(
        "argoproj.io/v1alpha1", "Application", "web", spec={"source": source, "destination": {"namespace": "shop"}}
    )


class Variables(Scenario):
    def setUp(self):
        super().setUp()
        self.write("policy.yaml", PINNED, FEW)
        self.write("clusters/a/apps.yaml", flux(postBuild={"substitute": {"REGION": "eu-west"}}))
        self.write("apps/web.yaml", deployment(replicas="${COUNT:=2}"))

    def test_operators(self):
        forms = {
            "${REGION}": "eu-west",
            "${X:=a}-${REGION:-b}": "a-eu-west",
            "${X:=${REGION}}": "eu-west",
            "${REGION:3:2}": "we",
            "${REGION/west/east}": "eu-east",
            "${REGION^^}": "EU-WEST",
            "${REGION%-*}": "eu",
            "${REGION#*}": "u-west",
            "${REGION%*}": "eu-wes",
            "$${REGION}": "${REGION}",
            "$REGION {": "$REGION {",
        }
        self.write(
            "policy.yaml",
            validating(
                "p", *(f"object.metadata.annotations.a{i} == '{value}'" for i, value in enumerate(forms.values()))
            ),
        )
        self.write(
            "apps/web.yaml",
            {**pod(), "metadata": {"name": "a", "annotations": {f"a{i}": form for i, form in enumerate(forms)}}},
        )
        self.cli(APPLY + " --strict", 0, "pass: 1")

    def test_precedence(self):
        self.cli(APPLY + " --strict", 0, "pass: 2")
        self.write("clusters/a/settings.yaml", obj("v1", "ConfigMap", "settings", data={"COUNT": "7"}))
        post_build = {"substituteFrom": [{"kind": "ConfigMap", "name": "settings"}]}
        self.write("clusters/a/apps.yaml", flux(postBuild=post_build))
        self.cli(APPLY, 1, "replicas: ${COUNT:=2}")
        self.write("clusters/a/apps.yaml", flux(postBuild={**post_build, "substitute": {"COUNT": "3"}}))
        self.cli(APPLY, 0)
        self.cli(APPLY + " --flux-var COUNT=9", 1)

    def test_shared_base_is_checked_for_each_cluster(self):
        self.write("apps/kustomization.yaml", {"resources": ["web.yaml"]})
        self.write("overlay/kustomization.yaml", {"resources": ["../apps"]})
        self.git("init -q")
        self.git("add .")
        self.git("commit -qm first")
        self.write("clusters/b/apps.yaml", flux("./overlay", postBuild={"substitute": {"COUNT": "9"}}))
        self.cli("apply policy.yaml -r apps", 1, "pass: 3, fail: 1")
        self.cli("apply policy.yaml -r apps,clusters/a", 0, "pass: 2")
        self.cli("apply policy.yaml -r overlay --render", 1, "fail: 1")
        self.cli(APPLY + " --changed-since HEAD", 1, "pass: 1, fail: 1")
        before = self.read("apps/web.yaml")
        self.write(
            "policy.yaml",
            classic("label", "Deployment", mutate={"patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}}),
        )
        self.cli("apply policy.yaml -r apps/web.yaml -o apps/web.yaml", 2)
        self.cli(APPLY + " --fix", 0)
        self.assertEqual(self.read("apps/web.yaml"), before.replace("spec:", "  labels:\n    a: b\nspec:", 1))

    def test_file_that_is_also_deployed_without_substitution(self):
        self.write("policy.yaml", FEW, validating("host", "object.spec.?hostname.orValue('eu-west') == 'eu-west'"))
        self.write("apps/pod.yaml", pod(hostname="${REGION}"))
        self.git("init -q")
        self.cli(APPLY + " --strict", 0)
        for plain in (flux(), application(path="apps")):
            self.write("clusters/b/apps.yaml", plain)
            for inputs in ("clusters,apps", "clusters,apps --render", "apps", "clusters/b,apps"):
                self.cli("apply policy.yaml -r " + inputs, 1, "hostname: ${REGION}", "without substituting variables")
            self.cli(APPLY, 1, "fail: 1", absent="no Flux Kustomization")
            self.cli("apply policy.yaml -r clusters/a,apps --strict", 0)

    def test_post_build_patched_in_by_a_parent(self):
        patch = {
            "target": {"kind": "Kustomization", "labelSelector": "skip notin (true)"},
            "patch": dump(flux(postBuild={"substitute": {"COUNT": "9"}})),
        }
        self.write("clusters/a/apps.yaml", flux())
        self.cli(APPLY, 0, "no Flux Kustomization with postBuild")
        self.write("clusters/root.yaml", flux("./clusters/a", patches=[patch]))
        self.cli(APPLY, 1)

    def test_a_parent_selects_its_children_by_label(self):
        child = flux(postBuild={"substitute": {"COUNT": "1"}})
        child["metadata"]["labels"] = {"env": "prod", "tier": "web"}
        self.write("clusters/a/apps.yaml", child)
        selecting = ["env=prod", "env == prod,tier", "env in (dev, prod), !old", "env!=nonprod", "old notin (a)"]
        others = [
            "env=nonprod",
            "env=prod,tier=db",
            "env=prod,env=dev",
            "!env",
            "env notin (prod)",
            "old",
            "env in (p)",
        ]
        for selector in selecting + others:
            target = {"kind": "Kustomization", "labelSelector": selector}
            patch = {"target": target, "patch": dump(flux(postBuild={"substitute": {"COUNT": "9"}}))}
            self.write("clusters/root.yaml", flux("./clusters/a", patches=[patch]))
            with self.subTest(selector):
                self.cli(APPLY, int(selector in selecting))

    def test_unknown_values_spoil_only_their_readers(self):
        self.write(
            "policy.yaml",
            PINNED,
            FEW,
            validating("registry", "object.spec.containers.all(c, c.image.startsWith('corp.example/'))"),
        )
        for image, replicas, expected in (
            ("app:latest", "${X}", "skip fail fail"),
            ("${X}", 9, "fail skip skip"),
            ("${X}/app:latest", 1, "pass fail skip"),
            ("corp.example/app:${X}", 1, "pass skip pass"),
        ):
            self.write("apps/web.yaml", deployment(image=image, replicas=replicas))
            self.assertEqual([result for _, _, result in self.verdicts(APPLY)], expected.split(), image)
        self.cli(APPLY + " --strict", 3, "${X} is unknown", "unchecked: 1")
        self.write("apps/web.yaml", deployment("${X}", "corp.example/app:1", minReadySeconds="${X}"))
        self.cli(APPLY, 0, "pass: 3", "unchecked: 1")
        self.write("apps/web.yaml", pod(hostPID="${X}"))
        self.cli("apply -r clusters,apps", 0, "pss-host-namespaces was not checked", "skip: 1")

    def test_no_way_of_reading_an_unknown_value_passes_silently(self):
        self.write("apps/web.yaml", pod(image="app:${X}"))
        for _ in range(ROUNDS):
            cuts = {key: self.random.randint(0, len(key)) for key in ("spec", "containers", "image")}
            spec, containers, image = (f"['{key[:at]}' + '{key[at:]}']" for key, at in cuts.items())
            too_long = f"size(object{spec}{containers}[0]{image}) > 40"
            selective = validating("p", "false")
            selective["spec"]["matchConditions"] = [{"name": "long", "expression": too_long}]
            for policy in (validating("p", f"!({too_long})"), selective):
                self.write("policy.yaml", policy, validating("other", "true"))
                self.cli(APPLY + " --strict", 3, "${X} is unknown", "unchecked: 1")
                self.cli(APPLY + " --flux-var X=a", 0, absent="unchecked")
                self.cli(APPLY + " --flux-var X=" + "a" * 50, 1)

    def test_only_objects_that_no_check_reads_stay_checked(self):
        self.write("policy.yaml", PINNED)
        self.write("apps/data.yaml", obj("v1", "ConfigMap", "data", data={"a": "${X}"}))
        self.cli(APPLY + " --strict", 0, absent="warning")
        self.cli(APPLY + " --validate strict", 0, "unchecked: 2", "not fully checked")
        condition = {"key": "{{ c.data.a }}", "operator": "Equals", "value": "closed"}
        self.write(
            "policy.yaml",
            classic(
                "p",
                "Deployment",
                context=[{"name": "c", "configMap": {"name": "data", "namespace": "default"}}],
                validate={"deny": {"conditions": {"all": [condition]}}},
            ),
        )
        self.cli(APPLY + " --strict", 3, "pass: 1", "unchecked: 1")
        self.cli(
            "apply policy.yaml apps/data.yaml -r clusters,apps/web.yaml --strict --flux-var Y=1", 3, "${X} is unknown"
        )

    def test_a_pattern_that_is_not_evaluated_leaves_the_value_unknown(self):
        for text in "${REGION#[a-z]}", "${REGION%\\t}", "${REGION#${REGION}}":
            self.write("apps/web.yaml", pod(nodeSelector={"a": text}))
            self.cli(APPLY, 0, "${REGION} is unknown", "unchecked: 1")

    def test_forms_that_are_not_substituted(self):
        for selector, reason in (({"${REGION}": "a"}, "keys"), ({"a": "${#REGION}"}, "not supported")):
            self.write("apps/web.yaml", pod(nodeSelector=selector))
            self.cli(APPLY, 0, reason, "unchecked: 1")
        self.write(
            "apps/web.yaml",
            pod(image="app:${TAG}"),
            pod("shell", containers=[{"name": "a", "image": "a:1", "args": ["${HOME}"]}]),
        )
        self.cli("apply policy.yaml -r apps", 0, "pass: 2", "unchecked: 1")

    def test_a_missing_source_may_override(self):
        self.write("clusters/a/settings.yaml", obj("v1", "ConfigMap", "settings", data={"COUNT": "3"}))
        known, missing = {"kind": "ConfigMap", "name": "settings"}, {"kind": "Secret", "name": "vault"}
        for sources in ([missing], [{**missing, "optional": True}], [known, missing]):
            self.write("clusters/a/apps.yaml", flux(postBuild={"substituteFrom": sources}))
            self.cli(APPLY + " --strict", 3, "${COUNT} may be overridden by Secret vault", "pass: 2", "unchecked: 1")
            self.cli(APPLY + " --strict --flux-var COUNT=2", 0)
        for post_build in (
            {"substituteFrom": [missing, known]},
            {"substituteFrom": [missing], "substitute": {"COUNT": "2"}},
        ):
            self.write("clusters/a/apps.yaml", flux(postBuild=post_build))
            self.cli(APPLY + " --strict", 0)
        self.write("clusters/b/apps.yaml", flux(postBuild={"substitute": {"COUNT": "${SIZE:=2}"}}))
        self.write("clusters/root.yaml", flux("./clusters/b", postBuild={"substituteFrom": [missing]}))
        self.cli(APPLY + " --strict", 3, "${COUNT} may be overridden by a parent")

    def test_ambiguous_source(self):
        self.write(
            "clusters/a/apps.yaml", flux(postBuild={"substituteFrom": [{"kind": "ConfigMap", "name": "settings"}]})
        )
        for name, count in (("dev", "1"), ("prod", "9")):
            self.write(f"config/{name}.yaml", obj("v1", "ConfigMap", "settings", data={"COUNT": count}))
        self.cli(APPLY + ",config --strict", 3, "ambiguous")
        self.cli(APPLY + ",config/prod.yaml", 1)

    def test_unknown_value_in_a_selector(self):
        self.write(
            "policy.yaml",
            classic(
                "p", match={"any": [{"resources": {"kinds": ["Pod"], "namespaces": ["prod"]}}]}, validate={"deny": {}}
            ),
        )
        self.write("apps/web.yaml", {**pod(), "metadata": {"name": "a", "namespace": "${X}"}})
        self.cli(APPLY, 0, "unchecked: 1")

    def test_encrypted_value_overrides_the_default(self):
        secret = obj("v1", "Secret", "s", stringData={"COUNT": "ENC[AES256_GCM,data:AA]"}, sops={"mac": "x"})
        self.write(
            "clusters/a/apps.yaml", flux(postBuild={"substituteFrom": [{"kind": "Secret", "name": "s"}]}), secret
        )
        self.cli(APPLY, 0, "${COUNT} is unknown")

    def test_opt_out(self):
        self.write(
            "apps/web.yaml",
            {
                **deployment(replicas="${COUNT:=2}"),
                "metadata": {"name": "a", "labels": {"kustomize.toolkit.fluxcd.io/substitute": "disabled"}},
            },
        )
        self.cli(APPLY, 2, "cannot unmarshal")


def set_image(image):
    return {
        "target": {"kind": "Pod"},
        "patch": dump([{"op": "replace", "path": "/spec/containers/0/image", "value": image}]),
    }


class Overlays(Scenario):
    def setUp(self):
        super().setUp()
        self.git("init -q")
        self.write(
            "policy.yaml",
            classic(
                "show",
                validate={
                    "message": "{{ request.namespace }} {{ request.object.metadata.name }} {{ request.object.spec.containers[0].image }} {{ request.object.metadata.labels.a || '-' }}",
                    "deny": {},
                },
            ),
        )
        self.write("apps/web.yaml", pod())

    def deploys(self, *expected):
        results = json.loads(self.cli("apply policy.yaml -r . --render -o json", 1, absent="not checked"))["results"]
        self.assertEqual(sorted(row["message"] for row in results), sorted(expected))

    def test_flux_fields(self):
        self.write(
            "extra/kustomization.yaml",
            {"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component", "patches": [set_image("extra")]},
        )
        for fields, expected in (
            ({"targetNamespace": "prod", "namePrefix": "x-"}, "prod x-web app:1 -"),
            ({"patches": [set_image("other")], "commonMetadata": {"labels": {"a": "b"}}}, "default web other b"),
            ({"components": ["../extra"]}, "default web extra -"),
        ):
            self.write("clusters/apps.yaml", flux(**fields))
            self.deploys(expected)
            self.cli(APPLY, 1, "unchecked: 1", "use --render")
        self.write("clusters/apps.yaml", flux(patches=[{"patch": "nonsense"}]))
        self.cli(APPLY + " --render", 2, "as deployed by apps")

    def test_the_existing_kustomization_is_edited(self):
        self.write("apps/kustomization.yaml", {"resources": ["web.yaml"]})
        self.write(
            "prod/kustomization.yaml",
            {"resources": ["../apps"], "namePrefix": "a-", "images": [{"name": "app", "newName": "kept"}]},
        )
        before = self.read("prod/kustomization.yaml")
        self.write("clusters/apps.yaml", flux("./prod", namePrefix="b-", images=[{"name": "app", "newTag": "2"}]))
        self.deploys("default b-web kept:2 -")
        self.cli("apply policy.yaml -r . --render -o sarif", 1, '"apps/web.yaml"')
        self.assertEqual(self.read("prod/kustomization.yaml"), before)

    def test_release_outside_the_inputs(self):
        self.write("clusters/apps.yaml", flux(targetNamespace="prod"))
        for inputs in ("apps", "apps --render", "apps/web.yaml", "apps/*.yaml"):
            self.cli("apply policy.yaml -r " + inputs, 1, "clusters/apps.yaml", "was not applied", "unchecked: 1")
        self.write("other/web.yaml", pod())
        self.write("dev/apps.yaml", flux())
        for inputs in ("other", "apps,dev", "apps --exclude clusters"):
            self.cli("apply policy.yaml -r " + inputs, 1, absent="unchecked")
        self.cli(APPLY + " --render -o sarif", 1, '"apps/web.yaml"', absent="was not applied")

    def test_a_base_that_is_also_deployed_directly(self):
        self.write("apps/kustomization.yaml", {"resources": ["web.yaml"]})
        self.write("prod/kustomization.yaml", {"resources": ["../apps"], "patches": [set_image("other")]})
        self.write("clusters/prod.yaml", flux("./prod", targetNamespace="prod"))
        self.cli("apply policy.yaml -r apps", 1, "clusters/prod.yaml", "unchecked: 1")
        self.write("clusters/dev.yaml", flux())
        self.deploys("default web app:1 -", "prod web other -")

    def test_unbuilt_kustomizations(self):
        self.write(
            "base/kustomization.yaml",
            {"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization", "resources": ["pod.yaml"]},
        )
        self.write("base/pod.yaml", pod("base"))
        for fields in (
            {"patches": [set_image("other")]},
            {"secretGenerator": [{"name": "a"}]},
            {"resources": ["absent.yaml"]},
            {"resources": ["https://git.example/a.yaml"]},
            {"resources": ["../base"]},
        ):
            self.write("apps/kustomization.yaml", fields)
            self.cli("apply policy.yaml -r apps", 1, "not built", "unchecked: 1")
        self.cli("apply policy.yaml -r apps,base", 1, absent="not built")
        self.cli(
            "apply policy.yaml -r apps/web.yaml,base/kustomization.yaml --render",
            1,
            "pass the directory base",
            "unchecked: 1",
        )
        self.write("policies/kustomization.yaml", {"resources": ["pinned.yaml", "../policy.yaml"]})
        self.write("policies/pinned.yaml", PINNED)
        self.cli("apply policies -r base --strict", 3, "unchecked: 1")

    def test_kustomize_flags(self):
        flag = "--kustomize-flag=--load-restrictor=LoadRestrictionsNone"
        self.write("prod/kustomization.yaml", {"resources": ["../apps/web.yaml"]})
        self.cli("apply policy.yaml -r . --render", 2, flag)
        self.write("clusters/apps.yaml", flux("./prod", targetNamespace="prod"))
        self.cli("apply policy.yaml -r . --render", 1, "prod web app:1")
        self.cli(f"apply {flag} policy.yaml -r . --render", 1, "prod web app:1")
        self.write("prod/kustomization.yaml", {"helmCharts": [{"name": "web"}]})
        self.cli(
            "apply policy.yaml -r prod --render --allow-empty --fail-on kustomizations",
            3,
            "has helmCharts",
            "--kustomize-flag=--enable-helm",
        )

    def test_each_cluster_keeps_its_variables(self):
        self.write("apps/web.yaml", pod(image="app:${TAG}"))
        for name in "ab":
            self.write(
                f"clusters/{name}/apps.yaml", flux(targetNamespace=name, postBuild={"substitute": {"TAG": name}})
            )
        self.deploys("a web app:a -", "b web app:b -")

    def test_a_cluster_without_patches_keeps_the_original(self):
        self.write("clusters/a/apps.yaml", flux(patches=[set_image("other")]))
        self.write("clusters/b/apps.yaml", flux())
        self.deploys("default web app:1 -", "default web other -")

    def test_patched_release_with_post_renderers(self):
        hook = {**pod(), "metadata": {"name": "hook", "annotations": {"helm.sh/hook": "pre-install"}}}
        self.chart("charts/web", pod("{{ .Values.name }}"), hook, name="default")
        self.write(
            "apps/web.yaml",
            release(
                postRenderers=[
                    {"kustomize": {"patches": [set_image("other")]}},
                    {"kustomize": {"images": [{"name": "other", "newTag": "2"}]}},
                ]
            ),
        )
        self.write(
            "clusters/apps.yaml",
            flux(targetNamespace="prod", patches=[{"patch": dump(release(values={"name": "patched"}))}]),
        )
        self.deploys("prod patched other:2 -", "prod hook other:2 -")

    def test_argo_cd(self):
        self.write("apps/web.yaml", pod(), {**pod(), "metadata": {"name": "own", "namespace": "kept"}})
        self.write("clusters/apps.yaml", application(path="apps"))
        self.deploys("shop web app:1 -", "kept own app:1 -")
        self.cli(APPLY, 1, "unchecked: 1")
        self.write("apps/kustomization.yaml", {"resources": ["web.yaml"]})
        self.write("clusters/apps.yaml", application(path="apps", kustomize={"images": ["app=host:5000/app:2"]}))
        self.deploys("shop web host:5000/app:2 -", "kept own host:5000/app:2 -")
        self.write("clusters/apps.yaml", application(path="apps", kustomize={"labelWithoutSelector": True}))
        self.cli(APPLY + " --render", 1, "labelWithoutSelector is not applied")


class PartialInputs(Scenario):
    """Cases that gitops_random_test does not generate, and those that must stay checked."""

    def setUp(self):
        super().setUp()
        self.git("init -q")
        self.write("policy.yaml", PINNED)
        self.write("apps/web/pod.yaml", pod())

    def unchecked(self, inputs, *texts):
        self.cli("apply policy.yaml --strict -r " + inputs, 3, "unchecked: 1", *texts)

    def checked(self, inputs):
        self.cli("apply policy.yaml --strict -r " + inputs, 0, absent="unchecked")

    def overlay(self, **fields):
        self.write("clusters/base/kustomization.yaml", {"resources": ["apps.yaml"]})
        self.write("clusters/prod/kustomization.yaml", {"resources": ["../base"], **fields})

    def test_sources_partly_among_the_inputs(self):
        self.write("clusters/apps.yaml", flux())
        self.write("apps/notes.yaml", {"owner": "team"})
        self.checked("clusters,apps/web")
        self.write("apps/db/pod.yaml", pod("db"))
        for flags in ("", " --render"):
            self.unchecked("clusters,apps/web" + flags, "also deploys apps/db/pod.yaml")
            self.checked("clusters,apps/web --exclude db" + flags)
            self.checked("apps/web" + flags)

    def test_releases_of_another_cluster_are_named(self):
        self.write("clusters/dev.yaml", flux())
        self.write("clusters/prod.yaml", flux(targetNamespace="prod"))
        self.cli(
            "apply policy.yaml --strict -r apps,clusters/dev.yaml", 0, "left out 1 other release", "clusters/prod.yaml"
        )

    def test_outside_release_that_cannot_be_parsed(self):
        self.write("clusters/apps.yaml", dump(flux()) + "  path: ./apps\n")
        self.unchecked("apps", "cannot be parsed")

    def test_hidden_resource_of_a_kustomization(self):
        self.write("apps/web/.hidden.yaml", pod("hidden", "app:latest"))
        self.write("apps/web/kustomization.yaml", {"resources": ["pod.yaml", ".hidden.yaml"]})
        self.unchecked("apps", "not built")

    def test_unusual_kustomizations(self):
        latest = [{"name": "app", "newTag": "latest"}]
        for fields in ({"imageTags": latest}, {"Images": latest}):
            self.write("apps/web/kustomization.yaml", {"resources": ["pod.yaml"], **fields})
            self.unchecked("apps", "not built")
        self.write("apps/web/kustomization.yaml", {"resources": ["pod.yaml"], "patches": []})
        self.checked("apps")
        self.checked("apps/web/pod.yaml,apps/web/kustomization.yaml")
        self.write("apps/prod/Kustomization", {"resources": ["../web"], "images": latest})
        self.unchecked("apps", "not built")
        self.cli("apply policy.yaml -r apps --render", 1)
        self.write("apps/prod/Kustomization", "resources: [../web\n")
        self.unchecked("apps", "not built")
        self.cli("apply policy.yaml -r apps --render", 2, "apps/prod: error")

    def test_chart_with_only_a_packaged_subchart(self):
        self.chart("sub", pod(image="app:latest"))
        self.write("apps/all/Chart.yaml", {"apiVersion": "v2", "name": "all", "version": "1.0.0"})
        subprocess.run(
            ["helm", "package", "sub", "-d", "apps/all/charts"], cwd=self.root, check=True, capture_output=True
        )
        self.unchecked("apps", "not rendered")
        self.cli("apply policy.yaml -r apps --render", 1)

    def test_patches_that_do_not_change_what_is_deployed(self):
        self.write("clusters/base/apps.yaml", flux())
        controller = {
            "target": {"kind": "Deployment"},
            "patch": dump([{"op": "add", "path": "/spec/path", "value": "a"}]),
        }
        other = {"target": {"kind": "Kustomization", "name": "other"}, "patch": dump(flux(targetNamespace="prod"))}
        interval = {
            "target": {"kind": "Kustomization"},
            "patch": dump([{"op": "add", "path": "/spec/interval", "value": "1m"}]),
        }
        self.overlay(patches=[controller, other, interval])
        self.checked("apps/web/pod.yaml")
        self.checked("apps,clusters/base")
        self.overlay(patches=[{"patch": dump(flux(postBuild={"substitute": {"A": "b"}}))}])
        self.checked("apps")
        self.write("apps/web/pod.yaml", pod(hostname="${A}"))
        self.unchecked("apps", "patched by clusters/prod/kustomization.yaml")

    def test_replacements_and_transformers(self):
        self.write("clusters/base/apps.yaml", flux())
        replacement = {
            "source": {"kind": "Namespace"},
            "targets": [{"select": {"kind": "Kustomization"}, "fieldPaths": ["spec.targetNamespace"]}],
        }
        self.write("clusters/prod/replace.yaml", [replacement])
        self.write(
            "clusters/prod/patch.yaml",
            obj("builtin", "PatchTransformer", "a", patch=dump(flux(targetNamespace="prod"))),
        )
        self.write("clusters/prod/plugin.yaml", obj("example.com/v1", "Plugin", "a"))
        for fields in (
            {"replacements": [replacement]},
            {"replacements": [{"path": "replace.yaml"}]},
            {"transformers": ["patch.yaml"]},
            {"transformers": ["plugin.yaml"]},
        ):
            self.overlay(**fields)
            self.unchecked("apps", "patched by clusters/prod")

    def test_overlay_that_patches_a_parent(self):
        patch = {"target": {"kind": "Kustomization"}, "patch": dump(flux(targetNamespace="prod"))}
        self.write("clusters/base/apps.yaml", flux("./tenants"))
        self.write("tenants/apps.yaml", flux())
        self.overlay(
            patches=[
                {
                    "target": {"kind": "Kustomization"},
                    "patch": dump([{"op": "add", "path": "/spec/patches", "value": [patch]}]),
                }
            ]
        )
        self.unchecked("apps", "tenants/apps.yaml")

    def test_nested_patch_redirects_a_child(self):
        def setting(field, value, **target):
            return {"target": target, "patch": dump([{"op": "add", "path": "/spec/" + field, "value": value}])}

        redirect = setting("path", "./overlays/prod", name="apps")
        self.write("apps/web/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write(
            "overlays/prod/kustomization.yaml", {"resources": ["../../apps/web"], "patches": [set_image("app:latest")]}
        )
        self.write("tenants/apps.yaml", flux("./apps/web"))
        self.write("teams/tenants.yaml", flux("./tenants"))
        self.write("extra/kustomization.yaml", {"kind": "Component", "patches": [redirect]})
        for parent, patch in (
            (flux("./tenants"), setting("patches", [redirect])),
            (flux("./teams"), setting("patches", [setting("patches", [redirect])])),
            (flux("./tenants"), setting("components", ["../extra"])),
            (flux("./unset", patches=[redirect]), setting("path", "./tenants")),
            (
                flux("./tenants", patches=[{**redirect, "target": {"name": "other"}}]),
                setting("patches/0/target/name", "apps"),
            ),
        ):
            self.write("clusters/base/apps.yaml", parent)
            self.overlay(patches=[patch])
            self.cli(
                "apply policy.yaml --strict -v -r apps",
                3,
                "tenants/apps.yaml:1:1: Kustomization apps: it is patched by clusters/prod",
            )
        self.write("clusters/base/apps.yaml", flux("./tenants"))
        for field in ("spec.patches", "spec.patches.0.patch", "spec.components.0"):
            self.overlay(
                replacements=[
                    {
                        "source": {"kind": "ConfigMap"},
                        "targets": [{"select": {"kind": "Kustomization"}, "fieldPaths": [field]}],
                    }
                ]
            )
            self.cli("apply policy.yaml --strict -v -r apps", 3, "tenants/apps.yaml:1:1")
        self.overlay(
            patches=[setting("patches", [setting("interval", "1m"), setting("values", {"a": 1}, kind="HelmRelease")])]
        )
        self.checked("apps")
        self.overlay(patches=[setting("patches", [redirect])])
        self.git("add -A")
        self.git("commit -qm start")
        self.write("apps/web/pod.yaml", pod(image="app:2"))
        self.unchecked("apps,tenants,clusters/base --changed-since HEAD", "patched by clusters/prod")

    def test_argo_parent_or_plug_in_redirects_a_child(self):
        def setting(field, value):
            return {
                "target": {"kind": "Application"},
                "patch": dump([{"op": "add", "path": "/spec/source/" + field, "value": value}]),
            }

        command, redirect = "apply policy.yaml --strict -v -r apps", setting("path", "overlays/prod")
        self.write("apps/web/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write(
            "overlays/prod/kustomization.yaml", {"resources": ["../../apps/web"], "patches": [set_image("app:latest")]}
        )
        self.write("tenants/apps.yaml", application(path="elsewhere"))
        self.write("tenants/kustomization.yaml", {"resources": ["apps.yaml"]})
        for parent, patch in (
            (application(path="tenants"), setting("kustomize", {"patches": [redirect]})),
            (application(path="unset", kustomize={"patches": [redirect]}), setting("path", "tenants")),
        ):
            self.write("clusters/base/apps.yaml", parent)
            self.overlay()
            self.checked("apps")
            self.overlay(patches=[patch])
            self.cli(command, 3, "tenants/apps.yaml:1:1: Application web: it is patched by clusters/prod")
        self.write("clusters/base/apps.yaml", flux("./unset"))
        self.overlay(transformers=["plugin.yaml"])
        self.write("clusters/prod/plugin.yaml", obj("builtin", "NamespaceTransformer", "a"))
        self.checked("apps")
        self.write("clusters/prod/plugin.yaml", obj("example.com/v1", "Redirect", "a"))
        self.cli(command, 3, "clusters/base/apps.yaml:1:1: Kustomization apps: it is patched by clusters/prod")

    def test_helmfiles(self):
        state = {"releases": [{"name": "web", "chart": "shop/web"}]}
        for name, text in (
            ("helmfile.yaml", state),
            ("helmfile.yaml.gotmpl", "releases:\n- name: {{ .Values.name }}\n"),
            ("helmfile.d/web.yaml.gotmpl", state),
        ):
            self.write("apps/" + name, text)
            for inputs in ("apps", "apps --render", f"apps/web,apps/{name}"):
                self.unchecked(inputs, f"helmfile template -f apps/{name} | portcullis apply ... -r -")
            (self.root / "apps" / name).unlink()
        self.write("apps/helmfile.yaml", pod("runner"))
        self.checked("apps")

    def test_openshift_template(self):
        self.write(
            "apps/template.yaml", obj("template.openshift.io/v1", "Template", "web", objects=[pod(image="app:latest")])
        )
        for flags in ("", " --render"):
            self.unchecked("apps" + flags, "Template web", "oc process --local")

    def test_parents_with_different_variables(self):
        self.write("apps/web/pod.yaml", pod(image="app:${TAG}"))
        self.write("tenants/apps.yaml", flux())
        for name, tag in (("a", "latest"), ("b", "1")):
            patch = {"target": {"kind": "Kustomization"}, "patch": dump(flux(postBuild={"substitute": {"TAG": tag}}))}
            self.write(f"clusters/{name}.yaml", flux("./tenants", patches=[patch]))
        self.unchecked("apps", "may be overridden by a parent")

    def test_variable_in_the_path(self):
        self.write("apps/web/pod.yaml", pod(image="app:${TAG:=1}"))
        self.write("clusters/root.yaml", flux("./tenants", postBuild={"substitute": {"APP": "web"}}))
        self.write("tenants/apps.yaml", flux("./apps/${APP}", postBuild={"substitute": {"TAG": "latest"}}))
        self.cli("apply policy.yaml -r .", 1, absent="unchecked")
        self.write("apps/web/pod.yaml", pod())
        self.checked("apps")
        self.write("tenants/apps.yaml", flux("./apps/${APP}", namePrefix="a-"))
        self.unchecked("apps")

    def test_generated_applications(self):
        template = application(path="{{ path }}")
        generators = [{"git": {"directories": [{"path": "apps/*"}]}}]
        self.write("other/pod.yaml", pod())
        self.write(
            "argo/set.yaml",
            obj("argoproj.io/v1alpha1", "ApplicationSet", "all", spec={"generators": generators, "template": template}),
        )
        self.unchecked("apps/web/pod.yaml", "ApplicationSet all")
        self.checked("other")
        self.write("apps/web/pod.yaml", {**pod(), "metadata": {"name": "web", "namespace": "shop"}})
        self.checked("apps")
        self.chart("root", application(path="{{ .Values.path }}"))
        self.write("root/values.yaml", {"path": "apps/web"})
        self.unchecked("apps", "root/templates/all.yaml")
        self.checked("other")

    def test_flux_instance(self):
        sync = {"kind": "GitRepository", "url": "https://git.example/home.git", "path": "prod"}
        self.write("flux/instance.yaml", obj("fluxcd.controlplane.io/v1", "FluxInstance", "flux", spec={"sync": sync}))
        self.write("apps/web/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("prod/kustomization.yaml", {"resources": ["../apps/web"], "namespace": "prod"})
        self.unchecked("apps", "FluxInstance flux")
        self.checked(". --render")
        self.write("flux/instance.yaml", obj("fluxcd.controlplane.io/v1", "FluxInstance", "flux", spec={}))
        self.checked("apps,flux")

    def test_argo_cd_sources(self):
        self.write("argo/app.yaml", application(path="apps"))
        self.checked("apps")
        source = application(path="apps/web")["spec"]
        self.write(
            "argo/app.yaml",
            obj(
                "argoproj.io/v1alpha1",
                "Application",
                "web",
                spec={"sourceHydrator": {"drySource": source["source"]}, "destination": source["destination"]},
            ),
        )
        self.unchecked("apps")
        self.checked("apps,argo --render")
        self.write("apps/web/.argocd-source-web.yaml", {"kustomize": {"images": ["app:latest"]}})
        self.unchecked("apps,argo --render", ".argocd-source")

    def test_bases_of_a_built_kustomization(self):
        self.write("apps/web/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("apps/kustomization.yaml", {"resources": ["web"]})
        self.write("clusters/apps.yaml", flux("./apps/web"))
        self.checked("apps --render")
        self.write("apps/kustomization.yaml", {"resources": ["web"], "patches": [set_image("other:1")]})
        self.unchecked("apps --render")

    def test_built_kustomization_with_a_base_outside(self):
        self.write("apps/web/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("apps/prod/kustomization.yaml", {"resources": ["../web"]})
        self.write("clusters/apps.yaml", flux("./apps/prod"))
        self.checked("apps/prod --render")
        self.write("clusters/apps.yaml", flux("./apps/prod", targetNamespace="prod"))
        self.unchecked("apps/prod --render")

    def test_old_objects_do_not_select_a_cluster(self):
        self.write("clusters/apps.yaml", flux(targetNamespace="prod"))
        self.cli("validate apps --old clusters --strict", 3, "was not applied")

    def test_unchanged_release_of_a_changed_file(self):
        self.write("clusters/apps.yaml", flux(targetNamespace="prod"))
        self.git("add .")
        self.git("commit -qm first")
        self.write("other/pod.yaml", pod("other"))
        self.checked(". --changed-since HEAD")
        self.write("apps/web/pod.yaml", pod(image="app:2"))
        self.unchecked(". --changed-since HEAD")


class Releases(Scenario):
    def setUp(self):
        super().setUp()
        self.write("policy.yaml", PINNED)
        self.chart("charts/web", pod("{{ .Release.Name }}", "app:{{ .Values.tag }}"), tag="1")
        self.write("charts/web/latest.yaml", {"tag": "latest"})
        self.write(
            "apps/other.yaml",
            pod("other"),
            obj("v1", "ConfigMap", "values", data={"values.yaml": "tag: latest", "tag": "latest"}),
        )

    def test_local_charts_get_their_values(self):
        for one in (
            release(values={"tag": "latest"}),
            release(valuesFrom=[{"kind": "ConfigMap", "name": "values"}]),
            release(valuesFrom=[{"kind": "ConfigMap", "name": "values", "valuesKey": "tag", "targetPath": "tag"}]),
            application(helm={"valueFiles": ["latest.yaml"]}),
            application(helm={"values": "tag: '2'", "valuesObject": {"tag": "latest"}}),
            application(helm={"values": "tag: '2'", "parameters": [{"name": "tag", "value": "latest"}]}),
        ):
            self.write("apps/web.yaml", one)
            unused = "" if "latest.yaml" in str(one) else "--exclude latest.yaml"
            self.cli(
                "apply policy.yaml -r apps,charts --render " + unused,
                1,
                "Pod/shop/web",
                "pass: 1, fail: 1",
                absent="unchecked",
            )
            self.cli("apply policy.yaml -r apps", 0, "unchecked: 1", "use --render")

    def test_everything_else_is_unchecked(self):
        self.git("init -q")
        self.git("remote add origin /srv/home.git")
        for one in (
            release(chart=None, chartRef={"kind": "OCIRepository", "name": "web"}),
            release(valuesFrom=[{"kind": "Secret", "name": "missing"}]),
            release(valuesFrom=[{"kind": "Secret", "name": "missing", "optional": True}]),
            obj("fluxcd.controlplane.io/v1", "ResourceSet", "web"),
            obj("helm.cattle.io/v1", "HelmChart", "web"),
            application(chart="web"),
            application(repoURL="https://git.example/team/other.git"),
            application(path="../outside"),
            application(helm={"valueFiles": ["missing.yaml"]}),
            obj("argoproj.io/v1alpha1", "ApplicationSet", "web"),
            flux("./charts"),
            flux("./", targetNamespace="tenant"),
            flux("./", sourceRef={"kind": "OCIRepository", "name": "other"}),
        ):
            self.write("apps/web.yaml", one)
            self.cli("apply policy.yaml -r apps --render --strict", 3, "unchecked: 1", one["kind"])

    def test_variables_in_values(self):
        self.write("apps/web.yaml", release(values={"tag": "${TAG}"}))
        self.write("clusters/apps.yaml", flux(postBuild={"substitute": {"A": "b"}}))
        self.cli(APPLY + " --render", 0, "${TAG} is unknown")
        self.cli(APPLY + " --render --flux-var TAG=latest", 1)

    def test_variable_that_only_a_template_reads(self):
        self.chart("charts/web", pod(image="app:{{ ternary `latest` `1` (eq .Values.env `dev`) }}"))
        self.write("apps/web.yaml", release(values={"env": "${ENV}"}))
        self.write("clusters/apps.yaml", flux(postBuild={"substitute": {"A": "b"}}))
        self.cli(APPLY + " --render --strict", 3, "${ENV} is unknown", "unchecked: 1")

    def test_template_with_another_extension(self):
        (self.root / "charts/web/templates/all.yaml").rename(self.root / "charts/web/templates/all.tpl")
        self.cli("apply policy.yaml -r apps,charts", 0, "unchecked: 1")
        self.cli("apply policy.yaml -r apps,charts --render --helm-set tag=latest", 1)

    def test_app_of_apps(self):
        self.chart("root", application(helm={"values": "tag: latest"}))
        self.cli("apply policy.yaml -r root --render", 1, "Pod/shop/web")

    def test_values_on_the_command_line(self):
        self.cli("apply policy.yaml -r charts --render", 0)
        self.cli("apply policy.yaml -r charts --render --helm-values charts/web/latest.yaml", 1)
        self.cli("apply policy.yaml -r charts --helm-set tag=latest", 2, "--render")
        self.write("portcullis.yaml", {"render": True, "helmSet": {"tag": "latest"}})
        self.cli("apply policy.yaml -r charts", 1)
