"""In a generated GitOps repository, any subset of inputs gives the deployed verdicts or `unchecked`. Needs helm and kubectl.

The generator knows the namespace and image with which each Pod is deployed. A policy prints both for every Pod that a run sees.
"""

import dataclasses
import json
import shutil

from scenario import ROUNDS, Object, Scenario, classic, dump, obj, pod

SHOW = "{{ request.object.metadata.name }} {{ request.namespace }} {{ request.object.spec.containers[0].image }}"
SOURCE = {"kind": "GitRepository", "name": "home"}
FLUX = "kustomize.toolkit.fluxcd.io/v1"
SET_IMAGE = {
    "target": {"kind": "Pod"},
    "patch": dump([{"op": "replace", "path": "/spec/containers/0/image", "value": "patched"}]),
}
COMPONENT = {"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component"}
REDIRECTED = ("nested", "path", "patching overlay")  # too rare a combination to leave to chance


@dataclasses.dataclass
class App:
    name: str
    sources: dict[str, str]  # the file of each Pod
    path: str = ""  # that its release deploys
    release: str = ""  # the file that defines the release
    namespace: str = "default"
    image: str = "app:1"
    is_plain: bool = True  # it deploys as written


def is_among(path: str, inputs: list[str]) -> bool:
    return any(one in (".", path) or path.startswith(one + "/") for one in inputs)


class Repositories(Scenario):
    preferred: tuple[str, ...] = ()

    def pick(self, options: list[str]) -> str:
        return self.random.choice([one for one in options if one in self.preferred] or options)

    def manifests(self, name: str, image: str) -> App:
        app = App(name, {f"{name}-{i}": f"apps/{name}/base/{i}.yaml" for i in range(2)}, f"apps/{name}/base")
        for pod_name, file in app.sources.items():
            self.write(file, pod(pod_name, image))
        layout = self.pick(["plain", "kustomization", "overlay", "patching overlay"])
        if layout != "plain":
            self.write(f"{app.path}/kustomization.yaml", {"resources": ["0.yaml", "1.yaml"]})
        if "overlay" in layout:
            app.path = f"apps/{name}/prod"
            self.write(
                f"{app.path}/kustomization.yaml",
                {"resources": ["../base"], "patches": [SET_IMAGE] if "patching" in layout else None},
            )
        if "patching" in layout:
            app.image, app.is_plain = "patched", False
        return app

    def flux_app(self, name: str) -> tuple[App, Object, Object]:
        """Returns the app, its release, and the fields of the spec that a patch may supply."""
        change = self.pick(["none", "path", "namespace", "patches", "variables", "variables from"])
        app = self.manifests(name, "app:${TAG:=1}" if "variables" in change else "app:1")
        spec: Object = {"path": app.path, "sourceRef": SOURCE}
        fields: Object = {"interval": "5m"}
        if change == "path":
            fields, spec["path"] = {"path": app.path}, "./unset"
        elif change == "namespace":
            fields, app.namespace = {"targetNamespace": "prod"}, "prod"
        elif change == "patches":
            fields, app.image = {"patches": [SET_IMAGE]}, "patched"
        elif "variables" in change:
            spec["postBuild"] = {"substitute": {"OTHER": "a"}}
            fields = {"postBuild": {"substitute": {"TAG": "2"}}}
            app.image = app.image.replace("app:1", "app:2")
        if change == "variables from":
            fields = {"postBuild": {"substituteFrom": [{"kind": "ConfigMap", "name": name}]}}
            is_patched = self.random.random() < 0.5
            self.write(
                f"settings/{name}/base/map.yaml", obj("v1", "ConfigMap", name, data={"TAG": "1" if is_patched else "2"})
            )
            if is_patched:
                self.write(f"settings/{name}/base/kustomization.yaml", {"resources": ["map.yaml"]})
                patch = {"patch": dump(obj("v1", "ConfigMap", name, data={"TAG": "2"}))}
                self.write(f"settings/{name}/prod/kustomization.yaml", {"resources": ["../base"], "patches": [patch]})
        app.is_plain &= change == "none"
        return app, obj(FLUX, "Kustomization", name, spec=spec), fields

    def argo_app(self, name: str) -> tuple[App, Object, Object]:
        app = self.manifests(name, "app:1")
        app.namespace, app.is_plain = "shop", False
        spec = {"source": {"repoURL": "https://git.example/home.git", "path": app.path}}
        return app, obj("argoproj.io/v1alpha1", "Application", name, spec=spec), {"destination": {"namespace": "shop"}}

    def helm_app(self, name: str) -> tuple[App, Object, Object]:
        self.chart(f"apps/{name}", pod(name, "app:{{ .Values.tag }}"), tag="1")
        app = App(name, {name: f"apps/{name}/templates/all.yaml"}, f"apps/{name}", image="app:2", is_plain=False)
        spec = {"chart": {"spec": {"chart": app.path, "sourceRef": SOURCE}}}
        return app, obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", name, spec=spec), {"values": {"tag": "2"}}

    def place_release(self, app: App, release: Object, fields: Object) -> None:
        """Writes the release so that it has `fields` when it reaches the cluster."""
        directory = f"clusters/{app.name}"
        app.release = f"{directory}/base/release.yaml"
        merge = dump({**release, "spec": fields})
        merged = {
            key: {**release["spec"][key], **value} if key == "postBuild" else value for key, value in fields.items()
        }
        if "substitute" in fields.get("postBuild", {}):
            merged["postBuild"]["substitute"] = {"OTHER": "a", **fields["postBuild"]["substitute"]}
        operations = dump([{"op": "add", "path": f"/spec/{key}", "value": value} for key, value in merged.items()])
        target = {"kind": release["kind"]}
        way = self.pick(["written", "written", "inline", "file", "json", "component", "parent", "nested"])
        if way == "written":
            self.write(app.release, {**release, "spec": {**release["spec"], **merged}})
            return
        self.write(app.release, release)
        self.write(f"{directory}/base/kustomization.yaml", {"resources": ["release.yaml"]})
        patch = self.random.choice([{"patch": merge}, {"patch": merge, "target": target}])
        if way == "json":
            patch = {"patch": operations, "target": target}
        if way == "file":
            self.write(f"{directory}/prod/patch.yaml", merge)
            patch = {"path": "patch.yaml"}
        if way == "parent":
            spec = {"path": f"{directory}/base", "sourceRef": SOURCE, "patches": [patch]}
            self.write(f"{directory}/prod/parent.yaml", obj(FLUX, "Kustomization", "parent-" + app.name, spec=spec))
        elif way == "nested":  # an overlay gives the patch to the parent
            parent = obj(
                FLUX, "Kustomization", "parent-" + app.name, spec={"path": f"{directory}/base", "sourceRef": SOURCE}
            )
            self.write(f"{directory}/parent/parent.yaml", parent)
            self.write(f"{directory}/parent/kustomization.yaml", {"resources": ["parent.yaml"]})
            nested = {"patch": dump({**parent, "spec": {"patches": [patch]}})}
            self.write(f"{directory}/prod/kustomization.yaml", {"resources": ["../parent"], "patches": [nested]})
        elif way == "component":
            self.write(f"{directory}/extra/kustomization.yaml", {**COMPONENT, "patches": [patch]})
            self.write(f"{directory}/prod/kustomization.yaml", {"resources": ["../base"], "components": ["../extra"]})
        else:
            self.write(f"{directory}/prod/kustomization.yaml", {"resources": ["../base"], "patches": [patch]})

    def generate(self) -> list[App]:
        for directory in ("apps", "clusters", "settings"):
            shutil.rmtree(self.root / directory, ignore_errors=True)
        apps = []
        for name in ("one", "two")[: self.random.randint(1, 2)]:
            app, release, fields = self.random.choice([self.flux_app] * 4 + [self.argo_app, self.helm_app])(name)
            self.place_release(app, release, fields)
            apps.append(app)
        return apps

    def choose_inputs(self, apps: list[App]) -> list[str]:
        """Some of one app, which keeps the others from making the run unchecked, and perhaps a part of its release."""
        app = self.random.choice(apps)
        manifests = ["apps", f"apps/{app.name}", app.path]
        if app.name not in app.sources:  # a template cannot be named
            manifests += [*app.sources.values(), f"apps/{app.name}/base"]
        cluster = f"clusters/{app.name}"
        releases = ["clusters", cluster, f"{cluster}/base", f"{cluster}/prod", app.release]
        settings = ["settings", f"settings/{app.name}/base"]
        inputs = [self.random.choice(manifests)]
        inputs += [
            self.random.choice(paths) for paths in (manifests, releases, settings) if self.random.random() < 0.45
        ]
        return sorted({path for path in inputs if (self.root / path).exists()})

    def run_with(self, inputs: list[str], flags: str) -> tuple[set[str], bool]:
        """The Pods that were checked, and whether something is unchecked."""
        report = json.loads(
            self.cli(f"apply .policy.yaml -r {','.join(inputs)} {flags} --allow-empty -v -o json", None)
        )
        unchecked = [entry for entry in report["inputs"] if entry["state"] == "unchecked"]
        self.assertTrue(all(entry.get("reason") for entry in unchecked), unchecked)
        # Nobody applies the generated bases themselves, so they may not excuse a missed Pod.
        unchecked = [entry for entry in unchecked if not entry["reason"].startswith("base that")]
        return {row["message"] for row in report["results"] if row["result"] == "fail"}, bool(unchecked)

    def test_deployed_verdict_or_unchecked(self) -> None:
        self.git("init -q")
        self.write(".policy.yaml", classic("show", validate={"message": SHOW, "deny": {}}))
        for number in range(ROUNDS * 8):
            self.preferred = REDIRECTED if number % 8 == 0 else ()
            apps = self.generate()
            deployed = {name: f"{name} {app.namespace} {app.image}" for app in apps for name in app.sources}
            self.assertEqual(self.run_with(["."], "--render"), (set(deployed.values()), False), f"repository {number}")
            for flags in ["--render"] * 3 + [""] * 6:
                inputs = self.choose_inputs(apps)
                checked, is_unchecked = self.run_with(inputs, flags)
                owed = {
                    deployed[name]
                    for app in apps
                    for name, file in app.sources.items()
                    if any(is_among(path, inputs) for path in (file, app.path, app.release))
                }
                context = f"repository {number}: -r {inputs} {flags}"
                self.assertTrue(is_unchecked or owed <= checked, f"{context} misses {owed - checked}")
                # Calling everything unchecked would satisfy that too.
                if all(app.is_plain for app in apps) and all(path.endswith(("/0.yaml", "/1.yaml")) for path in inputs):
                    self.assertFalse(is_unchecked, context)
