"""A baseline holds no hash of a value that a patch may write into a Secret."""

import itertools

from scenario import Scenario, dump, obj, pod

APPLY = "apply -r app --strict --baseline known.yaml"
TARGETS = [{"name": "database"}, {"labelSelector": "part=database"}, {"kind": "Secret|ConfigMap"}]
SETTINGS = obj("v1", "ConfigMap", "settings", metadata={"labels": {"part": "web"}}, data={"login": "none"})
CHANGED = "it has changed since the baseline accepted it"
OUTDATED = "an older version wrote the baseline's entry"
UNWATCHED = "does not notice changes to the data of a patch"
TEMPLATE = """\
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata:
  name: {{ .Values.name }}
spec:
  path: PATH
  {{- if .Values.patched }}
  patches:
  - target: TARGET
    patch: |
      - op: add
        path: /data/login
        value: VALUE
      {{- if .Values.url }}
      - {op: add, path: /stringData, value: {url: "db://admin:VALUE@{{ .Values.host }}/shop"}}
      {{- end }}
  {{- end }}
"""
STORED = """\
version: 4
findings: []
unchecked:
- {path: app, class: kustomizations, code: unbuilt, digest: d2698d198f02, command: apply}
"""


def operations(value, label):
    return [
        {"op": "replace", "path": "/data/login", "value": value},
        {"op": "add", "path": "/metadata/labels", "value": {"stage": label}},
    ]


def merge(value, label):
    return obj("v1", "Any", "any", metadata={"labels": {"stage": label}}, stringData={"login": value})


class SecretPatches(Scenario):
    def write_patch(self, where, target, patch, *others):
        objects = [obj("v1", "Secret", "database", data={"login": "bm9uZQ=="}), pod(), *others]
        entry = {"target": target} | ({"path": "patch.yaml"} if where == "file" else {"patch": dump(patch)})
        if where == "file":
            self.write("app/patch.yaml", patch)
        if where == "release":
            chart = {"spec": {"chart": "db", "sourceRef": {"kind": "HelmRepository", "name": "charts"}}}
            spec = {"interval": "1h", "chart": chart, "postRenderers": [{"kustomize": {"patches": [entry]}}]}
            objects.append(obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "db", spec=spec))
        elif where == "flux":
            spec = {"path": "./app", "sourceRef": {"kind": "GitRepository", "name": "home"}, "patches": [entry]}
            objects.append(obj("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "app", spec=spec))
        elif where == "component":
            self.write("app/part/kustomization.yaml", {"kind": "Component", "patches": [entry]})
            self.write("app/kustomization.yaml", {"resources": ["objects.yaml"], "components": ["part"]})
        else:
            self.write("app/kustomization.yaml", {"resources": ["objects.yaml"], "patches": [entry]})
        self.write("app/objects.yaml", *objects)

    def baseline(self, *patch):
        self.write_patch(*patch)
        self.cli(APPLY + " --update-baseline", 0)
        return self.read("known.yaml")

    def test_only_the_value_is_left_out(self):
        places = itertools.product(("release", "inline", "file"), (operations, merge))
        for (where, form), target in zip(places, itertools.cycle(self.random.sample(TARGETS, 3))):
            with self.subTest(where=where, form=form.__name__, target=target):
                first = self.baseline(where, target, form("dHVsaXA=", "dev"))
                self.assertEqual(self.baseline(where, target, form("bWFwbGU=", "dev")), first)
                self.assertNotEqual(self.baseline(where, target, form("dHVsaXA=", "prod")), first)

    def test_the_data_of_a_config_map_still_counts(self):
        for where in "release", "inline", "file":
            self.baseline(where, {"kind": "ConfigMap"}, operations("one", "dev"))
            self.write_patch(where, {"kind": "ConfigMap"}, operations("two", "dev"))
            self.cli(APPLY, 3, CHANGED)

    def test_a_digest_of_release_0_5_is_accepted_until_an_update_replaces_it(self):
        self.write_patch("inline", TARGETS[0], operations("dHVsaXA=", "dev"))
        self.write("known.yaml", STORED)
        self.cli(APPLY, 0, OUTDATED, absent="no longer occur")
        self.cli(APPLY + " --update-baseline", 0)
        self.assertNotIn("d2698d198f02", self.read("known.yaml"))
        self.cli(APPLY, 0, absent=OUTDATED)

    def test_the_files_show_that_a_target_is_a_config_map(self):
        self.git("init -q")
        targets = [{"name": "set.*"}, {"labelSelector": "part=web"}, {"kind": "ConfigMap|Pod"}, {"name": "settings"}]
        for where, target in zip(("flux", "inline", "file", "component"), self.random.sample(targets, 4), strict=True):
            self.baseline(where, target, operations("one", "dev"), SETTINGS)
            # A component has an entry of its own too, but no objects, so it does get the warning.
            self.cli(APPLY, 0, absent="app: warning" if where == "component" else UNWATCHED)
            self.write_patch(where, target, operations("two", "dev"), SETTINGS)
            self.cli(APPLY, 3, CHANGED)

    def test_a_generated_config_map_in_a_build_that_fails(self):
        self.write("pod.yaml", pod())
        fields = {"resources": ["absent.yaml"], "configMapGenerator": [{"name": "settings"}]}
        for value, flag, status in ("one", "--update-baseline", 0), ("one", "", 0), ("two", "", 2):
            patch = {"target": {"name": "settings"}, "patch": dump(operations(value, "dev"))}
            self.write("app/kustomization.yaml", fields | {"patches": [patch]})
            self.cli(f"{APPLY} -r pod.yaml --render {flag}", status)

    def test_a_target_of_unknown_kind_is_named(self):
        for where, name in ("release", "settings"), ("inline", "elsewhere"), ("file", "settings|database"):
            first = self.baseline(where, {"name": name}, operations("one", "dev"), SETTINGS)
            self.assertEqual(self.baseline(where, {"name": name}, operations("two", "dev"), SETTINGS), first)
            self.cli(APPLY, 0, UNWATCHED)
        for kind in "ConfigMap", "Secret":
            self.baseline("file", {"name": "settings|database", "kind": kind}, operations("one", "dev"), SETTINGS)
            self.cli(APPLY, 0, absent=UNWATCHED)
        self.baseline("file", {"name": "database"}, operations("one", "dev"), SETTINGS)
        self.cli(APPLY, 0, absent=UNWATCHED)

    def test_a_patch_in_a_template(self):
        def baseline(target, value, path="apps", text=TEMPLATE):
            self.chart("app/chart", text.replace("TARGET", target).replace("VALUE", value).replace("PATH", path))
            self.cli(APPLY + " --update-baseline", 0)
            return self.read("known.yaml")

        self.write("app/pod.yaml", pod())
        for target in "{name: database}", "{kind: Secret}":
            first = baseline(target, "dHVsaXA=")
            self.assertEqual(baseline(target, "bWFwbGU="), first)
            self.assertNotEqual(baseline(target, "dHVsaXA=", text=TEMPLATE.replace("host", "other")), first)
            self.assertNotEqual(baseline(target, "test", path="test"), baseline(target, "prod", path="prod"))
        self.assertNotEqual(baseline("{kind: ConfigMap}", "one"), baseline("{kind: ConfigMap}", "two"))

    def test_a_digest_of_commit_8414e4e7_is_accepted(self):
        self.write_patch("inline", {"name": "settings"}, operations("one", "dev"), SETTINGS)
        self.write("known.yaml", STORED.replace("d2698d198f02", "1ccf33f030c4"))
        self.cli(APPLY, 0, OUTDATED, absent="no longer occur")

    def test_the_digests_of_release_0_6_need_no_update(self):
        for name, digest in ("database", "11b903dcf7f5"), ("settings", "b5f9f7d96bf2"):
            others = [SETTINGS] if name == "settings" else []
            self.write_patch("inline", {"name": name}, operations("one", "dev"), *others)
            self.write("known.yaml", STORED.replace("d2698d198f02", digest))
            self.cli(APPLY, 0, absent="--update-baseline")

    def test_nor_does_its_digest_of_a_patch_in_a_template(self):
        self.write("app/pod.yaml", pod())
        self.chart("app/chart", TEMPLATE.replace("TARGET", "{name: database}"))
        entry = {"path": "app/chart/templates/all.yaml", "class": "templates", "code": "template", "command": "apply"}
        self.write("known.yaml", {"version": 4, "findings": [], "unchecked": [entry | {"digest": "eccd6eafe98b"}]})
        self.cli(APPLY, 0, absent="--update-baseline")
