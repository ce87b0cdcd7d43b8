"""A baseline holds no hash of a value that a patch may write into a Secret."""

import itertools

from scenario import Scenario, dump, obj, pod

APPLY = "apply -r app --strict --baseline known.yaml"
TARGETS = [{"name": "database"}, {"labelSelector": "part=database"}, {"kind": "Secret|ConfigMap"}]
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
    def write_patch(self, where, target, patch):
        objects = [obj("v1", "Secret", "database", data={"login": "bm9uZQ=="}), pod()]
        entry = {"target": target} | ({"path": "patch.yaml"} if where == "file" else {"patch": dump(patch)})
        if where == "file":
            self.write("app/patch.yaml", patch)
        if where == "release":
            chart = {"spec": {"chart": "db", "sourceRef": {"kind": "HelmRepository", "name": "charts"}}}
            spec = {"interval": "1h", "chart": chart, "postRenderers": [{"kustomize": {"patches": [entry]}}]}
            objects.append(obj("helm.toolkit.fluxcd.io/v2", "HelmRelease", "db", spec=spec))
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
            self.cli(APPLY, 3, "it has changed since the baseline accepted it")

    def test_a_digest_of_release_0_5_is_accepted_until_an_update_replaces_it(self):
        self.write_patch("inline", TARGETS[0], operations("dHVsaXA=", "dev"))
        self.write("known.yaml", STORED)
        self.cli(APPLY, 0, absent="no longer occur")
        self.cli(APPLY + " --update-baseline", 0)
        self.assertNotIn("d2698d198f02", self.read("known.yaml"))
        self.cli(APPLY, 0)
