"""Seeded repositories with bases, overlays, components, charts, and Flux and Argo CD releases.

The generator builds each app from the cluster backwards, so it knows every place from which a Pod can get `hostPID`.
One seed decides what is deployed, and another how it is spelled.
"""

import dataclasses
import json
import pathlib
import random
from collections.abc import Callable
from typing import Any

import yaml
from scenario import Object, obj, pod

URL = "https://git.example/shop/home.git"
SOURCE = {"kind": "GitRepository", "name": "home"}
SYSTEM = {"namespace": "flux-system"}
COMPONENT = {"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component"}
WORDS = ("orders", "dispatch", "web-patch", "helm", "chart", "kind", "templates", "release")
COMMENTS = (
    "kind: Deployment",
    "helm install a chart: --set a=b",
    "type: library",
    "dependencies:",
    "patch.yaml",
    "apiVersion: v1",
)
COMMENT_MARKS = ("#", "#@")
TEMPLATE = """apiVersion: v1
kind: Pod
metadata:
  name: NAME
  namespace: {{ .Release.Namespace }}
spec:
  hostPID: {{ .Values.debug }}
  containers: [{name: app, image: "app:1"}]
"""
YTT = '#@ load("@ytt:data", "data")\n---\napiVersion: v1\nkind: Pod\nmetadata: {name: NAME, namespace: shop}\nspec:\n  hostPID: #@ data.values.debug\n  containers: [{name: app, image: "app:1"}]\n'


@dataclasses.dataclass
class Site:
    """A place for a mistake."""

    kind: str
    status: int  # that it gives under --strict
    file: str = ""  # to which its finding must point, if that is known


def shop_pod(name: str, is_bad: bool = False) -> Object:
    return {**pod(**({"hostPID": True} if is_bad else {})), "metadata": {"name": name, "namespace": "shop"}}


class Repository:
    def __init__(
        self, seed: str, spelling: str = "", planted: frozenset[int] = frozenset(), has_holes: bool = False
    ) -> None:
        """`planted` are the numbers of the sites that get their mistake. An empty `spelling` is block YAML with plain names."""
        self.random = random.Random(seed)
        self.speller = random.Random(spelling) if spelling else None
        self.planted = planted
        self.sites: list[Site] = []
        self.files: dict[str, str] = {}
        self.put(
            "cluster/source.yaml",
            obj("source.toolkit.fluxcd.io/v1", "GitRepository", "home", metadata=SYSTEM, spec={"url": URL}),
        )
        self.put(
            "mkdocs.yml", {"site_name": "Shop", "nav": [{self.spelled(["Installation", "Helm chart"]): "install.md"}]}
        )
        apps: list[Callable[[str], None]] = [
            self.kustomize_app,
            self.chart_app,
            self.random.choice([self.plain_app, self.kustomize_app, self.chart_app]),
        ]
        for number, app in enumerate(apps):
            app(f"app{number}")
        self.redirected_app()
        if has_holes:
            self.holes("old", lambda _: True)
            self.partly_checked()
        self.holes("new", lambda kind: self.site(kind, 3))

    def spelled(self, options: list[Any]) -> Any:
        return self.speller.choice(options) if self.speller else options[0]

    def name(self, stem: str) -> str:
        return self.spelled([stem, *(f"{stem}-{word}" for word in WORDS)]) + self.spelled([".yaml", ".yml"])

    def text(self, document: Any) -> str:
        document = json.loads(json.dumps(document))
        style = self.spelled(["block", "quoted", "flow", "json", "comments"])
        # Kustomize reads a patch that begins with a bracket as JSON.
        if style == "json" or (style == "flow" and isinstance(document, list)):
            return json.dumps(document, indent=self.spelled([None, 1])) + "\n"
        options: Object = {"quoted": {"default_style": '"'}, "flow": {"default_flow_style": True}}.get(style, {})
        text = yaml.safe_dump(document, sort_keys=style != "block", width=999, **options)
        text = text.replace('!!bool "true"', "true").replace('!!bool "false"', "false")
        return (
            "".join(f"{self.spelled(list(COMMENT_MARKS))} {self.spelled(list(COMMENTS))} (a note)\n" for _ in range(3))
            + text
            if style == "comments"
            else text
        )

    def put(self, path: str, document: Any) -> None:
        self.files[path] = document if isinstance(document, str) else self.text(document)

    def site(self, kind: str, status: int = 1, file: str = "") -> bool:
        self.sites.append(Site(kind, status, file))
        return len(self.sites) - 1 in self.planted

    def kustomization_in(self, directory: str) -> str:
        return f"{directory}/{self.spelled(['kustomization.yaml', 'kustomization.yml', 'Kustomization'])}"

    def patches(self, target: str, kind: str, holder: str) -> list[Object]:
        """A patch in the file `holder`, or beside it. It is harmless unless its site is planted."""
        forms = ["inline", "operations"] + (["file"] if kind in ("overlay", "component") else [])
        form, name = self.random.choice(forms), self.name("change")
        file = f"{holder.rpartition('/')[0]}/{name}" if form == "file" else holder
        field = (
            "hostPID"
            if self.site(f"{kind} {form} patch", file="" if kind == "post-renderer" else file)
            else "enableServiceLinks"
        )
        patch: Object = {"target": {"kind": "Pod", "name": target}}
        if form == "operations":
            return [{**patch, "patch": self.text([{"op": "add", "path": f"/spec/{field}", "value": True}])}]
        merge = obj("v1", "Pod", target, spec={field: True})
        if form == "inline":
            return [{**patch, "patch": self.text(merge)}]
        self.put(file, merge)
        return [{**patch, "path": name}]

    def manifest(self, directory: str, name: str, kind: str) -> str:
        file = self.name(name)
        self.put(f"{directory}/{file}", shop_pod(name, self.site(kind, file=f"{directory}/{file}")))
        return file

    def path(self, path: str, file: str) -> str:
        return path + "x" if self.site("mistyped path", file=file) else path

    def deploy(self, name: str, path: str, tools: list[str]) -> str:
        tool, file = self.random.choice(tools), f"cluster/{self.name(name)}"
        if tool == "none":
            return tool
        edits = {"patches": self.patches(name, tool, file)} if "patching" in tool else {}
        if "flux" in tool:
            spec = {"path": "./" + self.path(path, file), "sourceRef": SOURCE, **edits}
            self.put(file, obj("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, metadata=SYSTEM, spec=spec))
        else:
            source = {"repoURL": URL, "path": self.path(path, file), **({"kustomize": edits} if edits else {})}
            self.put(
                file,
                obj(
                    "argoproj.io/v1alpha1",
                    "Application",
                    name,
                    metadata=SYSTEM,
                    spec={"source": source, "destination": {"namespace": "shop"}},
                ),
            )
        return tool

    def redirected_app(self) -> None:
        """Its mistakes change no manifest, but only what deploys one."""
        self.put("apps/late/first/pod.yaml", shop_pod("late"))
        self.put("apps/late/second/pod.yaml", {**shop_pod("late"), "metadata": {"name": "later"}})
        path = "./apps/late/" + (
            "second" if self.site("indirectly: release of an object without a namespace", 3) else "first"
        )
        self.put(
            "cluster/late.yaml",
            obj(
                "kustomize.toolkit.fluxcd.io/v1",
                "Kustomization",
                "late",
                metadata=SYSTEM,
                spec={"path": path, "sourceRef": SOURCE},
            ),
        )
        self.put("apps/tamed/pod.yaml", shop_pod("tamed", is_bad=True))
        if not self.site("indirectly: deleted kustomization", file="apps/tamed/pod.yaml"):
            patch = {"target": {"kind": "Pod"}, "patch": self.text([{"op": "remove", "path": "/spec/hostPID"}])}
            self.put(self.kustomization_in("apps/tamed"), {"resources": ["pod.yaml"], "patches": [patch]})

    def plain_app(self, name: str) -> None:
        for stem in name, name + "-more":
            self.manifest(f"apps/{name}", stem, "plain manifest")
        if self.deploy(name, f"apps/{name}", ["none", "flux", "patching flux", "argo"]) == "flux" and self.site(
            "repeated object", 3
        ):
            self.put(f"apps/{name}/again.yaml", shop_pod(name))

    def kustomize_app(self, name: str) -> None:
        top = f"apps/{name}/base"
        self.put(self.kustomization_in(top), {"resources": [self.manifest(top, name, "base manifest")]})
        layers = self.random.randint(0, 2)
        for layer in range(layers):
            below, top = top, f"apps/{name}/overlay{layer}"
            file = self.kustomization_in(top)
            members: Object = {
                "resources": [
                    "../" + below.rpartition("/")[2],
                    self.manifest(top, f"{name}-{layer}", "overlay manifest"),
                ],
                "patches": self.patches(name, "overlay", file),
            }
            if self.random.random() < 0.6:
                part = f"apps/{name}/component{layer}"
                holder = self.kustomization_in(part)
                self.put(
                    holder,
                    {
                        **COMPONENT,
                        "resources": [self.manifest(part, f"{name}-part{layer}", "component manifest")],
                        "patches": self.patches(name, "component", holder),
                    },
                )
                members["components"] = [f"../component{layer}"]
            self.put(file, {**members, **self.random.choice([{}, {"namePrefix": "a-"}, {"nameSuffix": "-b"}])})
        # A base that nothing deploys is unchecked.
        self.deploy(name, top, ["flux", "patching flux", "argo", "patching argo"] + ([] if layers else ["none"]))

    def chart_app(self, name: str) -> None:
        chart, file = f"charts/{name}", f"cluster/{self.name(name)}"
        tool, shape = (
            self.random.choice(["none", "flux", "argo"]),
            self.random.choice(["single", "subchart", "umbrella"]),
        )
        metadata: Object = {"apiVersion": "v2", "name": name, "version": "1.0.0"}
        inner = {"single": chart, "subchart": f"{chart}/charts/part", "umbrella": f"charts/{name}-part"}[shape]
        if shape != "single":
            self.put(f"{inner}/Chart.yaml", {**metadata, "name": "part"})
            metadata["dependencies"] = [
                {
                    "name": "part",
                    "version": "1.0.0",
                    **({"repository": f"file://../{name}-part"} if shape == "umbrella" else {}),
                }
            ]
        self.put(f"{chart}/Chart.yaml", metadata)
        self.put(f"{inner}/values.yaml", {"debug": self.site("default values")})
        self.put(
            f"{inner}/templates/{self.name('pod')}",
            TEMPLATE.replace("NAME", name).replace(
                "{{ .Values.debug }}", "true" if self.site("template") else "{{ .Values.debug }}"
            ),
        )
        for ending in "yaml", "json":
            if self.site(f"unused values in {ending}", 3):
                self.put(f"{chart}/values-stage.{ending}", json.dumps({"debug": True}))
        self.put(
            "charts/library/Chart.yaml", {"apiVersion": "v2", "name": "library", "version": "1.0.0", "type": "library"}
        )
        self.put("charts/library/templates/part.yaml", '{{ define "a" }}b{{ end }}\n')

        def values(kind: str) -> Object:
            chosen = {"debug": True} if self.site(kind) else {"unread": True}
            return chosen if shape == "single" else {"part": chosen}

        if tool == "flux":
            self.put(
                f"cluster/{self.name(name + '-values')}",
                obj("v1", "ConfigMap", name, metadata=SYSTEM, data={"values.yaml": self.text(values("valuesFrom"))}),
            )
            spec = {
                "chart": {"spec": {"chart": self.path(chart, file), "sourceRef": SOURCE}},
                "targetNamespace": "shop",
                "values": values("HelmRelease values"),
                "valuesFrom": [{"kind": "ConfigMap", "name": name}],
                "postRenderers": [{"kustomize": {"patches": self.patches(name, "post-renderer", file)}}],
            }
            self.put(file, obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", name, metadata=SYSTEM, spec=spec))
        elif tool == "argo":
            given = self.name("prod")
            self.put(f"{chart}/{given}", values("values file"))
            source = {
                "repoURL": URL,
                "path": self.path(chart, file),
                "helm": {"valueFiles": [given], "valuesObject": values("Application values")},
            }
            self.put(
                file,
                obj(
                    "argoproj.io/v1alpha1",
                    "Application",
                    name,
                    metadata=SYSTEM,
                    spec={"source": source, "destination": {"namespace": "shop"}},
                ),
            )

    def holes(self, name: str, is_wanted: Callable[[str], bool]) -> None:
        """What deploys something that no run can render. The second app is always a chart."""
        remote = {"source": {"repoURL": "https://charts.example", "chart": "redis"}}
        for kind, document in (
            ("remote chart", obj("argoproj.io/v1alpha1", "Application", name, metadata=SYSTEM, spec=remote)),
            (
                "generator",
                obj("argoproj.io/v1alpha1", "ApplicationSet", name, metadata=SYSTEM, spec={"generators": []}),
            ),
            ("helmfile", {"releases": [{"name": name, "chart": "example/redis"}]}),
            ("ytt", YTT.replace("NAME", name)),
            ("script", f"helm upgrade --install {name} charts/app1 --set debug=true\n"),
        ):
            file = f"other/{name}.sh" if kind == "script" else f"other/{self.name(name + '-' + kind.split()[0])}"
            if is_wanted(kind):
                self.put(file, document)

    def partly_checked(self) -> None:
        """Holes that a baseline accepts, and that must hide no mistake in or beside them."""
        dependency = {"name": "redis", "version": "1.0.0", "repository": "https://charts.example"}
        self.put(
            "charts/cached/Chart.yaml",
            {"apiVersion": "v2", "name": "cached", "version": "1.0.0", "dependencies": [dependency]},
        )
        self.put("charts/cached/values.yaml", {"debug": self.site("partly: chart with a remote dependency")})
        self.put("charts/cached/templates/pod.yaml", TEMPLATE.replace("NAME", "cached"))
        self.put(
            "other/filled.yaml",
            YTT.replace("NAME", "filled")
            + "  hostIPC: true\n" * self.site("partly: ytt template", file="other/filled.yaml"),
        )
        for language, first in ("ytt", YTT), ("Jinja", TEMPLATE):
            second = yaml.safe_dump(shop_pod(language.lower())) + "  hostPID: false\n  hostPID: true\n" * self.site(
                f"partly: repeated key in a {language} template"
            )
            self.put(f"other/two-{language}.yaml", first.replace("NAME", "first") + "---\n" + second)
        template = {"spec": shop_pod("rolling", self.site("partly: Pods of a custom resource", 3))["spec"]}
        self.put(
            f"other/{self.name('rolling')}",
            obj("argoproj.io/v1alpha1", "Rollout", "rolling", spec={"template": template}),
        )
        template = {"spec": pod(hostPID=self.site("partly: value in the Pods of a custom resource", 3))["spec"]}
        self.put(
            f"other/{self.name('canary')}",
            obj("argoproj.io/v1alpha1", "Rollout", "canary", spec={"template": template}),
        )
        volume = {
            "name": "logs",
            "hostPath": {
                "path": "/" if self.site("partly: value of an accepted finding", file="other/logs.yaml") else "/var/log"
            },
        }
        self.put("other/logs.yaml", {**pod(volumes=[volume]), "metadata": {"name": "logs", "namespace": "shop"}})
        self.put(
            "broken/kustomization.yaml",
            {
                "resources": [
                    "pod.yaml",
                    "gone-too.yaml" if self.site("partly: second error of a build", 2) else "gone.yaml",
                ]
            },
        )
        self.put("broken/pod.yaml", shop_pod("broken", self.site("partly: manifest in a failing build", 2)))
        self.put("charts/tuned/Chart.yaml", {"apiVersion": "v2", "name": "tuned", "version": "1.0.0"})
        self.put("charts/tuned/values.yaml", {"debug": False})
        self.put("charts/tuned/templates/pod.yaml", TEMPLATE.replace("NAME", "tuned"))
        helm = {
            "parameters": [{"name": "commit", "value": "$ARGOCD_APP_REVISION"}],
            "valueFiles": ["valeus.yaml" if self.site("partly: second fault of a release", 3) else "values.yaml"],
        }
        self.put(
            f"cluster/{self.name('tuned')}",
            obj(
                "argoproj.io/v1alpha1",
                "Application",
                "tuned",
                metadata=SYSTEM,
                spec={"source": {"repoURL": URL, "path": "charts/tuned", "helm": helm}},
            ),
        )

    def write(self, root: pathlib.Path) -> None:
        for path, text in self.files.items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)
