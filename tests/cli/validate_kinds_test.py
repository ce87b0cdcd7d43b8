"""`validate` on cluster-level kinds and on rules that depend on how an object is deployed; `check` on static manifests."""

import sys

from scenario import BINARY, ROOT, Object, Scenario, deployment, native, obj, pod

sys.path.insert(0, str(ROOT / "tests/record"))
import signing_requests
import validation_cases as cases

OBJECTS = cases.load("cluster-objects.yaml")


def namespace(level: str, **labels: str) -> Object:
    labels = {
        f"pod-security.kubernetes.io/{key.replace('_', '-')}": value
        for key, value in {"enforce": level, **labels}.items()
    }
    return obj("v1", "Namespace", "shop", metadata={"labels": labels})


def in_shop(item: Object) -> Object:
    return {**item, "metadata": {**item["metadata"], "namespace": "shop"}}


class Kinds(Scenario):
    def test_recorded_answers(self) -> None:
        self.assertEqual(
            [text for _, text in cases.compare(BINARY, OBJECTS, [], cases.recorded("cluster-answers.json")) if text], []
        )

    def test_recorded_answers_about_devices(self) -> None:
        objects = cases.load("device-objects.yaml")
        self.assertEqual(list(cases.compare_fields(BINARY, objects, cases.recorded("device-answers.json"))), [])
        self.write("all.yaml", *objects)
        self.cli("validate all.yaml --strict", 0, f"pass: {len(objects)},")

    def test_valid_objects_pass(self) -> None:
        self.write("all.yaml", *OBJECTS)
        self.cli("validate all.yaml --strict", 0, f"pass: {len(OBJECTS)},")
        self.cli("validate all.yaml --old all.yaml", 0)

    def test_missing_rules_do_not_pass_strict(self) -> None:
        selected = obj(
            "resource.k8s.io/v1",
            "DeviceClass",
            "a",
            spec={"selectors": [{"cel": {"expression": "device.driver == 'a'"}}]},
        )
        for item in obj("v1", "Node", "a"), obj("storage.k8s.io/v1", "CSINode", "a", spec={"drivers": []}), selected:
            self.write("one.yaml", item)
            self.cli("validate one.yaml --strict", 3, "only partially validated", "not checked: missing-rules")
        self.write("one.yaml", {**selected, "spec": {"selectors": [{"cel": {"expression": "device.driver =="}}]}})
        self.cli("validate one.yaml", 1, "spec.selectors[0].cel.expression")

    def test_a_new_signing_request_cannot_have_an_ml_dsa_key(self) -> None:
        requests = signing_requests.load(["digital signature"])
        refusal = ["spec.request: Invalid value: ML-DSA keys cannot be used for requests"]
        expected = {"ed25519": [], "ml-dsa-44": refusal, "ml-dsa-65": refusal, "ml-dsa-87": refusal}
        objects = list(requests.values())
        for version in "1.34", "1.38":
            errors = cases.validate(BINARY, objects, [], [], "--kubernetes-version", version)
            self.assertEqual(dict(zip(requests, errors, strict=True)), expected)
        self.assertEqual(cases.validate(BINARY, objects, [], objects), [[]] * len(objects))

    def test_misplaced_built_in_kinds(self) -> None:
        self.write("ok.yaml", pod())
        slips = (
            ("apps.k8s.io/v1", "Deployment"),
            ("rbac.authorisation.k8s.io/v1", "Role"),
            ("networking.k8s.io/v1", "HTTPRoute"),
        )
        slips += ("rbac.k8s.io/v1", "ClusterRole"), ("network.k8s.io/v1", "NetworkPolicy")
        custom = ("kueue.x-k8s.io/v1", "Workload"), ("migration.k8s.io/v1alpha1", "StorageVersionMigration")
        for version, kind in slips + custom:
            self.write("other.yaml", obj(version, kind, "a"))
            self.cli("validate .", int((version, kind) in slips))

    def test_quantity_with_spaces(self) -> None:
        for size, status in (" 5Gi ", 0), ("5 Gi", 1):
            spec = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": size}}}
            self.write("claim.yaml", obj("v1", "PersistentVolumeClaim", "a", spec=spec))
            self.cli("validate claim.yaml", status)


class Deployed(Scenario):
    def test_pod_security_labels(self) -> None:
        self.write("app.yaml", namespace("restricted"), in_shop(pod()))
        self.cli("validate app.yaml", 1, 'violates PodSecurity "restricted:latest"', "runAsNonRoot")
        self.write("app.yaml", namespace("restricted", enforce_version="v1.18"), in_shop(pod()))
        self.cli("validate app.yaml", 1, "restricted:v1.18", absent="seccompProfile")
        self.write("app.yaml", namespace("baseline"), in_shop(pod()), pod("elsewhere", hostPID=True))
        self.cli("validate app.yaml --strict", 0)
        self.write("app.yaml", namespace("restricted"), in_shop(deployment()))
        self.cli("validate app.yaml", 0, "its Pods will be rejected")
        self.cli("validate app.yaml --strict", 3)

    def test_privileged_namespace(self) -> None:
        self.write("app.yaml", namespace("privileged"), in_shop(pod(hostPID=True)))
        self.cli("apply -r app.yaml", 0, "hostPID", "warn: 1", "enforces privileged")
        self.cli("apply -r app.yaml --strict", 3)
        self.cli("apply -r app.yaml --pss baseline", 1)

    def test_privileged_namespace_of_another_cluster(self) -> None:
        for one, other in ("dev", "prod"), ("eu", "us"):
            self.write(f"{one}/namespace.yaml", namespace("privileged"))
            self.write(f"{one}/apps/pod.yaml", in_shop(pod("own", hostPID=True)))
            self.write(f"{other}/pod.yaml", in_shop(pod("other", hostPID=True)))
            self.cli(f"apply -r {one},{other}", 1, "fail: 1, warn: 1", "another cluster")
            self.cli(f"apply -r {one},{other} --namespaces {one}/namespace.yaml", 0, "warn: 2")
        self.write("flat/a.yaml", namespace("privileged"))
        self.write("flat/b.yaml", namespace("baseline"))
        self.write("flat/pod.yaml", in_shop(pod(hostPID=True)))
        self.cli("apply -r flat", 1)

    def test_a_namespace_of_the_same_environment_counts(self) -> None:
        self.write("apps/dev/namespace.yaml", namespace("privileged"))
        self.write("infra/prod/namespace.yaml", namespace("baseline"))
        self.write("apps/prod/pod.yaml", in_shop(pod(hostPID=True)))
        self.cli("validate .", 1, "violates PodSecurity")

    def test_fields_of_classes(self) -> None:
        self.write("pod.yaml", pod(priority=5))
        self.cli("validate pod.yaml --strict", 3, "set priorityClassName")

    def test_server_side_apply(self) -> None:
        self.git("init -q .")
        self.write(
            "apps/web.yaml", pod(containers=[{"name": "app", "image": "a", "env": [{"name": "A"}, {"name": "A"}]}])
        )
        self.cli("validate apps", 0)
        self.cli("validate apps --server-side", 1, 'duplicate entries for key [name="A"]')
        spec = {
            "path": "./apps",
            "prune": True,
            "interval": "1m",
            "sourceRef": {"kind": "GitRepository", "name": "flux-system"},
        }
        self.write("clusters/apps.yaml", obj("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "apps", spec=spec))
        self.cli("validate .", 1, "duplicate entries")


class StaticManifests(Scenario):
    def test_policies(self) -> None:
        policy, binding = native("a.static.k8s.io", "true")
        with_params = {**policy, "spec": {**policy["spec"], "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"}}}
        self.write("static/ignored/pod.yaml", pod())
        self.write("static/a.yaml", "---\n# a comment\nkind: List\napiVersion: v1\nitems: []\n", policy, binding)
        self.cli("check --static-manifests static", 0)
        for documents, error in (
            (native("a", "true"), 'must end with ".static.k8s.io"'),
            (native("a.static.k8s.io", "true &&"), "Syntax error"),
            ([policy, binding, policy], "duplicate name"),
            ([binding], "does not exist in the manifest directory"),
            ([policy, binding, obj("v1", "ConfigMap", "a")], "unsupported resource type ConfigMap"),
            (["# a licence\n", policy, binding], "empty document"),
            ([with_params, binding], "not supported for static manifests"),
        ):
            self.write("static/a.yaml", *documents)
            self.cli("check --static-manifests static", 2, error)
        self.cli("check static/a.yaml", 2, "not supported for static manifests")
        self.cli("check --static-manifests static/a.yaml", 2, "cannot read the directory")

    def test_webhooks(self) -> None:
        by_service, by_url = ({**item, "metadata": {"name": "a.static.k8s.io"}} for item in OBJECTS[:2])
        self.write("static/a.yaml", by_url)
        self.cli("check --static-manifests static", 0)
        self.write("static/a.yaml", by_service)
        self.cli("check --static-manifests static", 2, "use clientConfig.url")
