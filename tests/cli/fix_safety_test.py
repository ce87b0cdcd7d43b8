"""--fix writes what the policies say and nothing else, and a second run changes nothing."""

import json
import shutil

from scenario import POD_RULES, ROUNDS, Scenario, classic, dump, obj, pod

import yaml

FIX = "apply policy.yaml -r app.yaml --fix"
SPOT = {"key": "spot", "operator": "Exists"}
INIT = [{"name": "prepare", "image": "prepare:latest", "imagePullPolicy": "Always"}]
VOLUMES = [{"name": "scratch", "emptyDir": {}}]


def merge(name, patch, kind="Pod"):
    return classic(name, kind, mutate={"patchStrategicMerge": patch})


def add(name, path, value, **rule):
    return classic(name, mutate={"patchesJson6902": json.dumps([{"op": "add", "path": path, "value": value}])}, **rule)


def mutating(name, patch):
    mutation = {"patchType": "JSONPatch", "jsonPatch": {"expression": f"[JSONPatch{{op: 'add', {patch}}}]"}}
    return obj(
        "policies.kyverno.io/v1", "MutatingPolicy", name, spec={"matchConstraints": POD_RULES, "mutations": [mutation]}
    )


NO_SPOT = {
    "all": [{"key": "spot", "operator": "AnyNotIn", "value": "{{ request.object.spec.tolerations[].key || `[]` }}"}]
}
LABEL = {"metadata": {"labels": {"owner": "shop"}}}
# Each policy with its effect on spec.
IDEMPOTENT = [
    (
        add("spot", "/spec/tolerations/-", SPOT, preconditions=NO_SPOT),
        lambda spec: spec.setdefault("tolerations", []).append(SPOT),
    ),
    (merge("init", {"spec": {"initContainers": INIT}}), lambda spec: spec.update(initContainers=INIT)),
    (merge("volume", {"spec": {"volumes": VOLUMES}}), lambda spec: spec.update(volumes=VOLUMES)),
    (merge("network", {"spec": {"hostNetwork": False}}), lambda spec: spec.update(hostNetwork=False)),
    (
        add("port", "/spec/containers/0/ports", [{"containerPort": 80}]),
        lambda spec: spec["containers"][0].update(ports=[{"containerPort": 80}]),
    ),
    (
        mutating("dns", "path: '/spec/dnsPolicy', value: 'ClusterFirst'"),
        lambda spec: spec.update(dnsPolicy="ClusterFirst"),
    ),
]
REPEATING = [
    add("again", "/spec/imagePullSecrets/-", {"name": "registry"}),
    add("again", "/spec/volumes/-", {"name": "roots", "configMap": {"name": "trust"}}),
    merge("again", {"metadata": {"annotations": {"at": "{{ time_now_utc() }}"}}}),
    mutating("again", "path: '/spec/containers/0/image', value: 'mirror/' + object.spec.containers[0].image"),
]


class SafeFix(Scenario):
    def test_twice_equals_once(self):
        for _ in range(10 * ROUNDS):
            chosen = self.random.sample(IDEMPOTENT, self.random.randint(1, len(IDEMPOTENT)))
            repeating = self.random.sample(REPEATING, self.random.randint(0, 1))
            expected = pod(
                **self.random.choice(
                    [{}, {"tolerations": [{"key": "gpu", "operator": "Exists"}]}, {"dnsPolicy": "Default"}]
                )
            )
            self.write("policy.yaml", *(policy for policy, _ in chosen), *repeating)
            self.write("app.yaml", "# kept\n" + dump(expected))
            for _, effect in chosen:
                effect(expected["spec"])
            outcome = (2, "again is not idempotent") if repeating else (0,)
            self.cli(FIX, *outcome)
            once = self.read("app.yaml")
            self.assertEqual(yaml.safe_load(once), expected, once)
            self.assertIn("# kept", once)
            self.cli(FIX, *outcome)
            self.assertEqual(self.read("app.yaml"), once)

    def test_one_policy_triggers_another(self):
        self.write(
            "policy.yaml",
            merge("a", {"spec": {"(hostname)": "h", "subdomain": "s"}}),
            merge("b", {"spec": {"hostname": "h"}}),
        )
        self.write("app.yaml", pod(hostname="old"))
        self.cli(FIX, 0)
        self.assertEqual(yaml.safe_load(self.read("app.yaml")), pod(hostname="h", subdomain="s"))

    def test_other_outputs_keep_spelled_fields(self):
        self.write("policy.yaml", IDEMPOTENT[1][0], IDEMPOTENT[2][0])
        self.write("app.yaml", pod())
        for flag in ("-i", "--post-renderer"):
            self.assertEqual(
                yaml.safe_load(self.cli(f"apply policy.yaml -r app.yaml {flag}", 0)),
                pod(initContainers=INIT, volumes=VOLUMES),
            )

    def test_sops_files_stay(self):
        cipher = "ENC[AES256_GCM,data:AAAA,iv:AAAA,tag:AAAA,type:str]"
        secret = obj("v1", "Secret", "s", stringData={"word": cipher})
        self.write("policy.yaml", merge("label", LABEL, "Secret"))
        for document in ({"apiVersion": "v1", "kind": "List", "items": [secret]}, secret):
            sealed = dump({**document, "sops": {"mac": cipher}})
            self.write("app.yaml", sealed)
            self.write("plain.yaml", obj("v1", "Secret", "plain"))
            self.cli(FIX + " -r plain.yaml", 0, "SOPS")
            self.assertIn("owner", self.read("plain.yaml"))
            self.cli("apply policy.yaml -r app.yaml -o app.yaml", 2, "SOPS")
            self.assertEqual(self.read("app.yaml"), sealed)

    def test_dry_run_leaves_the_baseline_alone(self):
        self.write("policy.yaml", merge("label", LABEL), classic("never", validate={"deny": {}}))
        self.write("app.yaml", pod())
        update = FIX + " --baseline known.yaml --update-baseline"
        self.cli(update + " --dry-run -o json=results.json", 0, "+    owner: shop", "baseline not written")
        self.assertEqual(sorted(path.name for path in self.root.iterdir()), ["app.yaml", "policy.yaml", "results.json"])
        self.cli(update, 0, "baseline written")
        known = self.read("known.yaml")
        self.write("app.yaml", pod("other"))
        self.cli(update + " --dry-run", 0)
        self.assertEqual((self.read("known.yaml"), self.read("app.yaml")), (known, dump(pod("other"))))

    def test_variables_and_scalars_stay(self):
        text = dump(pod(image="app:${TAG}", activeDeadlineSeconds="${LIMIT:=5}")) + "  hostname: yes\n"
        self.write("app.yaml", text)
        self.write("kustomization.yaml", {"resources": ["app.yaml"]})
        copy = merge("copy", {"metadata": {"annotations": {"image": "{{ request.object.spec.containers[0].image }}"}}})
        for policy in (add("pin", "/spec/containers/0/image", "app:2"), copy):
            self.write("policy.yaml", policy)
            self.cli(FIX + " --flux-var TAG=1.2.3", 2, "Flux variable")
        self.write("policy.yaml", merge("label", LABEL))
        self.cli(FIX + " --flux-var TAG=1.2.3", 0)
        self.assertEqual(self.read("app.yaml"), text.replace("spec:", "  labels:\n    owner: shop\nspec:"))

    def test_assumed_namespace_is_not_written(self):
        copies = merge("copy", {"metadata": {"labels": {"+(cost-center)": "{{request.namespace}}"}}})
        selects = merge("select", LABEL)
        selects["spec"]["rules"][0]["match"]["any"][0]["resources"]["namespaces"] = ["default"]
        in_cel = mutating("cel", "path: '/metadata/labels', value: {'cost-center': object.metadata.namespace}")
        for policy in (copies, selects, in_cel):
            self.write("policy.yaml", policy)
            self.write("app.yaml", pod())
            for flags in (" --dry-run", ""):
                self.cli(FIX + flags, 2, "depends on the namespace", "--default-namespace NAME", absent="+++")
            self.assertEqual(self.read("app.yaml"), dump(pod()))
            self.write("app.yaml", pod() | {"metadata": {"name": "web", "namespace": "default"}})
            self.cli(FIX, 0, "1 object changed")
        self.write("policy.yaml", copies)
        self.write("app.yaml", pod())
        self.cli(FIX + " --set request.namespace=shop", 0)
        self.assertIn("cost-center: shop", self.read("app.yaml"))

    def test_rendered_objects_are_not_written(self):
        if not shutil.which("helm"):
            self.skipTest("helm is not installed")
        self.write("policy.yaml", merge("label", LABEL))
        self.write("app.yaml", pod())
        self.chart("chart", pod("a"), pod("b"))
        command, message = (
            "apply policy.yaml -r app.yaml,chart --render --fix",
            "rendered objects cannot be written back to chart/",
        )
        self.write("fix.diff", self.cli(command + " --dry-run", 2, message, "+++ b/app.yaml", absent="+++ b/chart"))
        self.git("apply --check fix.diff")
        self.cli(command, 2, message, "1 object changed", absent="regular file")
        self.assertIn("owner: shop", self.read("app.yaml"))

    def test_dry_run_refuses_utf16(self):
        self.write("policy.yaml", merge("label", LABEL))
        (self.root / "app.yaml").write_text(dump(pod()), encoding="utf-16")
        self.cli(FIX + " --dry-run", 2, "UTF-16", absent="+++")

    def test_empty_post_renderer_input(self):
        self.write("policy.yaml", merge("label", LABEL))
        self.assertEqual(self.cli("apply policy.yaml --post-renderer", 0, "no manifests"), "")
        self.cli("apply policy.yaml --post-renderer --strict", 3)
        self.cli("apply policy.yaml --post-renderer", 0, absent="no manifests", stdin=dump(pod()))


class OutputFile(Scenario):
    def assert_kept(self, path, flags):
        self.write("policy.yaml", merge("team", {"metadata": {"labels": {"team": "shop"}}}))
        self.git("init -q")
        before = self.read(path)
        self.cli(f"apply policy.yaml {flags} -o {path}", 2, "not overwritten")
        self.assertEqual(self.read(path), before)
        for _ in range(2):  # an earlier output is replaced
            self.cli(f"apply policy.yaml {flags} -o mutated.yaml", 0)

    def test_the_configuration_is_kept(self):
        self.write("app.yaml", pod())
        self.write("portcullis.yaml", {"strict": False})
        self.assert_kept("portcullis.yaml", "-r app.yaml")

    def test_the_source_of_a_build_is_kept(self):
        if not shutil.which("kubectl"):
            self.skipTest("kubectl is not installed")
        self.write("base/app.yaml", pod(), obj("v1", "ConfigMap", "settings"))
        self.write("base/kustomization.yaml", {"resources": ["app.yaml"]})
        self.write("overlay/kustomization.yaml", {"resources": ["../base"]})
        self.assert_kept("base/app.yaml", "-r overlay --render")
