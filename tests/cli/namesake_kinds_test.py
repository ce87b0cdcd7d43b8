"""For cleanup and derived grants, a kind without a group is the built-in resource, or else the only custom one."""

import re

from scenario import Scenario, classic, obj

import yaml

GROUPS = {
    "Service": ["", "serving.knative.dev"],
    "Ingress": ["networking.k8s.io", "config.openshift.io"],
    "Backup": ["a.example.com", "b.example.com"],
    "Restore": ["a.example.com"],
}
SPECS = {
    "": {"ports": [{"port": 80}]},
    "networking.k8s.io": {"defaultBackend": {"service": {"name": "a", "port": {"number": 80}}}},
}
# The kinds of a policy, and the groups that they mean.
CASES = {
    "Service": [""],
    "v1/Service": [""],
    "Ingress": ["networking.k8s.io"],
    "serving.knative.dev/v1/Service": ["serving.knative.dev"],
    "Service serving.knative.dev/*/Service": ["", "serving.knative.dev"],
    "Restore": ["a.example.com"],
    "Backup": [],
    "Backup Service": [""],
    "Backup b.example.com/v1/Backup": ["b.example.com"],
}


def definition(group, kind):
    plural = kind.lower() + ("es" if kind.endswith("s") else "s")
    schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
    spec = {"group": group, "scope": "Namespaced", "names": {"kind": kind, "plural": plural}, "versions": [version]}
    return obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", f"{plural}.{group}", spec=spec)


def cleanup(*filters, **spec):
    match = {"any": [{"resources": one} for one in filters]}
    return obj("kyverno.io/v2", "ClusterCleanupPolicy", "p", spec={"schedule": "0 0 * * *", "match": match} | spec)


def name_in(group):
    return group.replace(".", "-") or "core"


class NamesakeKinds(Scenario):
    def setUp(self):
        super().setUp()
        kinds = [(group, kind) for kind in GROUPS for group in GROUPS[kind]]
        self.write("crds.yaml", *(definition(group, kind) for group, kind in kinds if group not in SPECS))
        self.write(
            "r.yaml",
            *(obj(f"{group}/v1".lstrip("/"), kind, name_in(group), spec=SPECS.get(group, {})) for group, kind in kinds),
        )

    def deleted(self, policy, *texts):
        self.write("p.yaml", policy)
        text = self.cli("apply p.yaml -r r.yaml --crd crds.yaml --allow-empty", None, *texts)
        return sorted(re.findall(r"would delete \S+/(\S+) by", text))

    def granted(self, controller, *texts):
        values = yaml.safe_load(self.cli("create chart-values p.yaml --crd crds.yaml", 0, *texts))
        return [rule["apiGroups"][0] for rule in values["controllers"][controller].get("rules", [])]

    def test_deletions_and_grants_agree(self):
        for kinds, groups in CASES.items():
            with self.subTest(kinds):
                asks = ["name its group"] if "Backup" in kinds.split() else []
                self.assertEqual(
                    self.deleted(cleanup({"kinds": kinds.split()}), *asks), [name_in(group) for group in groups]
                )
                self.assertEqual(self.granted("cleanup", *asks), groups)

    def test_a_filter_does_not_widen_another(self):
        narrow = {"kinds": ["serving.knative.dev/v1/Service"], "names": ["other"]}
        self.assertEqual(self.deleted(cleanup({"kinds": ["Service"]}, narrow)), ["core"])

    def test_exclude_protects_every_group(self):
        exclude = {"any": [{"resources": {"kinds": ["Service", "Ingress", "Backup"]}}]}
        self.assertEqual(self.deleted(cleanup({"kinds": ["*"]}, exclude=exclude)), ["a-example-com"])

    def test_a_converted_policy_deletes_the_same(self):
        self.write("p.yaml", cleanup({"kinds": ["Service"]}))
        for flags in ("", "--crd crds.yaml"):
            self.write("q.yaml", self.cli(f"convert p.yaml --max-objects 5 {flags}", 0))
            self.cli("apply q.yaml -r r.yaml --crd crds.yaml", None, "would delete", absent="serving-knative-dev by")

    def test_a_trigger_gets_no_grant_on_a_guess(self):
        made = {"apiVersion": "v1", "kind": "ConfigMap", "name": "x", "namespace": "shop", "data": {"data": {}}}
        for kind, texts in (("Ingress", []), ("Backup", ["NOT GRANTED"])):
            self.write("p.yaml", classic("p", kind, generate=made))
            self.assertEqual(self.granted("generate", *texts), [""])

    def test_admission_matches_every_group(self):
        self.write("p.yaml", classic("p", "Service", validate={"deny": {}}))
        self.cli("apply p.yaml -r r.yaml --crd crds.yaml", None, "fail: 2")
