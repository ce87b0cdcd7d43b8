"""Every input is accounted for, however it is packaged. Needs helm and kubectl."""

import json
import os
from unittest import mock

from scenario import PINNED, ROUNDS, Scenario, classic, deployment, dump, native, obj, pod, validating

NOTES = obj("v1", "ConfigMap", "notes")
BAD = pod(image="app:latest")


class Accounting(Scenario):
    def package(self, name, objects):
        """Writes the objects in every form and returns the paths."""
        for i, one in enumerate(objects):
            self.write(f"{name}/directory/{i % 2}/{i}.json", json.dumps(one))
            self.write(f"{name}/kustomize/base/{i}.yaml", one)
        self.write(
            f"{name}/kustomize/base/kustomization.yaml", {"resources": [f"{i}.yaml" for i in range(len(objects))]}
        )
        self.write(f"{name}/kustomize/top/kustomization.yaml", {"resources": ["../base"]})
        self.write(f"{name}/file.yaml", *objects)
        self.write(f"{name}/list.yaml", {"apiVersion": "v1", "kind": "List", "items": objects})
        self.chart(f"{name}/chart", *objects)
        return [
            f"{name}/{form}"
            for form in ("file.yaml", "directory", "list.yaml", "kustomize", "kustomize --render", "chart --render")
        ] + ["-"]

    def test_packaging_changes_no_verdict(self):
        policies = [
            PINNED,
            validating("pid", "!has(object.spec.hostPID)"),
            *native("tag", "object.spec.containers[0].image.contains(':')"),
        ]
        for i in range(ROUNDS):
            choice = self.random.choice
            objects = [
                pod(f"p{n}", choice(["a", "a:1", "a:latest"]), hostPID=choice([True, False]))
                for n in range(self.random.randint(1, 6))
            ]
            expected = []
            for one in objects:
                image = one["spec"]["containers"][0]["image"]
                for name, fails in (
                    ("pinned", "latest" in image),
                    ("pid", one["spec"]["hostPID"]),
                    ("tag", ":" not in image),
                ):
                    expected.append((name, one["metadata"]["name"], "fail" if fails else "pass"))
            self.random.shuffle(policies)
            policy_forms, forms = self.package(f"p{i}", policies), self.package(f"r{i}", objects)
            for form in forms:
                self.assertEqual(
                    self.verdicts(f"apply {choice(policy_forms[:3])} -r {form}", stdin=dump(*objects)),
                    sorted(expected),
                    form,
                )
            for form in policy_forms:
                self.assertEqual(
                    self.verdicts(f"apply {form} -r {choice(forms[:3])}", stdin=dump(*policies)), sorted(expected), form
                )

    def test_each_file_has_one_state(self):
        samples = [
            (pod(), "resource"),
            ("", "skipped"),
            ("a: 1\n", "skipped"),
            ("apiVersion: v1\nkind: [\n", "error"),
            (deployment(replicas="two"), "error"),
            ("apiVersion: v1\nkind: {{ x }}\n", "unchecked"),
            (obj("builtin", "LabelTransformer", "t"), "skipped"),
        ]
        self.write("policy.yaml", PINNED)
        self.write("ns.yaml", obj("v1", "Namespace", "shop"))
        for count in (30, 2100):  # the second is read on several threads
            expected = {"policy.yaml": "policy", "ns.yaml": "lookup"}
            for i in range(count):
                path = f"r{count}/{i % 7}/{i}.yaml"
                content, expected[path] = samples[i] if i < len(samples) else self.random.choice(samples)
                self.write(path, content)
            self.write(f"r{count}/0/0.yaml", "# padding\n" * 30000 + dump(pod()))
            outputs = {
                self.cli(f"apply policy.yaml -r r{count} --namespaces ns.yaml -v -o json --threads {n}", 2)
                for n in (1, 4)
            }
            self.assertEqual(len(outputs), 1)
            result = json.loads(outputs.pop())
            self.assertEqual([(row["file"], row["state"]) for row in result["inputs"]], sorted(expected.items()))
            self.assertEqual(result["summary"]["unchecked"], list(expected.values()).count("unchecked"))
            self.assertEqual(result["summary"]["pass"], list(expected.values()).count("resource"))

    def test_policies_are_never_skipped_quietly(self):
        self.write("app.yaml", pod())
        self.write("p/good.yaml", validating("good", "true"))
        for text in (
            dump(PINNED) + "  x: {{ request.name }}\n",
            "{{ if x }}\n" + dump(PINNED),
            "kind: ClusterPolicy\nspec: {}\n",
        ):
            self.write("p/broken.yaml", text)
            self.cli("check p", 2, "broken.yaml")
            self.cli("apply p -r app.yaml", 2, "broken.yaml")
        self.write("p/broken.yaml", PINNED)
        self.write("p/kustomization.yaml", {"resources": ["good.yaml"], "patches": [{"path": "broken.yaml"}]})
        self.cli("check p --strict", 1, "broken.yaml")
        self.cli("apply -r app.yaml,p/good.yaml", 0, "not enforced", "good.yaml")

    def test_render_only_replaces_what_it_builds(self):
        self.write("policy.yaml", PINNED)
        self.write("r/pod.yaml", BAD)
        self.write(
            "r/kustomization.yaml",
            {"apiVersion": "kustomize.config.k8s.io/v1alpha1", "kind": "Component", "resources": ["pod.yaml"]},
        )
        self.cli("apply policy.yaml -r r --render", 1)
        for name, other in ("ab", "ba"):
            self.write(f"cycle/{name}/kustomization.yaml", {"resources": [f"../{other}"]})
        self.cli("apply policy.yaml -r cycle --render", 2, "cycle detected")

    def test_policy_chart(self):
        self.chart("guard", "{{ if .Values.enabled }}\n" + dump(PINNED) + "{{ end }}\n", NOTES, enabled=True)
        self.write("guard/tests/pod.yaml", pod())
        self.write("app.yaml", BAD)
        self.cli("apply guard -r app.yaml --pss baseline", 2, "all.yaml", "--render")
        self.cli("apply guard -r app.yaml --render", 1, "ConfigMap notes")
        self.cli("check guard --render --strict", 0, "1 policy")
        self.cli("check guard --render --helm-set enabled=false", 3)
        self.cli("apply - -r app.yaml", 1, "ConfigMap notes", stdin=dump(PINNED, NOTES))
        self.cli("apply - -r app.yaml", 2, stdin=dump(NOTES))

    def test_rendered_findings_name_real_files(self):
        self.write("policy.yaml", PINNED)
        self.package("r", [BAD])
        for form, file in (("chart", "templates/all.yaml"), ("kustomize", "base/0.yaml")):
            self.cli(f"apply policy.yaml -r r/{form} --render -o sarif", 1, f'"uri":"r/{form}/{file}"')
            self.cli(f"apply policy.yaml -r r/{form} --render -o github", 1, f"file=r/{form}/{file},")

    def test_sarif_keeps_the_most_severe_results(self):
        grave = validating("grave", "object.metadata.name != 'p250'")
        grave["metadata"]["annotations"] = {"policies.kyverno.io/severity": "critical"}
        self.write("policy.yaml", *native("many", *["false"] * 100), grave)
        self.write("app.yaml", *(pod(f"p{i}") for i in range(251)))
        results = json.loads(self.cli("apply policy.yaml -r app.yaml -o sarif", 1, "most severe of 25101"))["runs"][0][
            "results"
        ]
        self.assertEqual((len(results), results[-1]["ruleId"]), (25000, "grave"))

    def test_results_replace_only_results(self):
        self.write("policy.yaml", PINNED)
        self.write("pods.yaml", *(pod(f"p{i}", "app:latest") for i in range(300)))
        for form in ("json", "yaml", "report", "sarif"):
            command = f"apply policy.yaml -r pods.yaml -o {form}=out.{form}"
            self.cli(command, 1)
            self.cli(command, 1)
            self.write(f"out.{form}", self.read(f"out.{form}"), pod())
            self.cli(command, 2, "contains a manifest")

    def test_rendering_runs_no_program_of_the_repository(self):
        marker, plugin = self.root / "ran", "r/plugins/example.com/v1/stamp/Stamp"
        self.write(plugin, f"#!/bin/sh\ntouch {marker}\ncat\n")
        program = self.root / plugin
        program.chmod(0o755)
        self.enterContext(mock.patch.dict(os.environ, KUSTOMIZE_PLUGIN_HOME=str(self.root / "r/plugins")))
        self.write("policy.yaml", PINNED)
        function = {"annotations": {"config.kubernetes.io/function": f"exec: {{path: {program}}}"}}
        for name, metadata in (("plugin", {}), ("function", function)):
            self.write(f"r/{name}/pod.yaml", BAD)
            self.write(f"r/{name}/stamp.yaml", obj("example.com/v1", "Stamp", "stamp", metadata=metadata))
            self.write(f"r/{name}/kustomization.yaml", {"resources": ["pod.yaml"], "transformers": ["stamp.yaml"]})
            self.cli(f"apply policy.yaml -r r/{name} --render", 2, "kubectl")
        self.chart("r/chart", BAD)
        flag = f"--post-renderer={program}"
        source = {"repoURL": "https://git.example/r.git", "path": "r/chart", "helm": {"releaseName": flag}}
        self.write("r/app.yaml", obj("argoproj.io/v1alpha1", "Application", "web", spec={"source": source}))
        self.cli("apply policy.yaml -r r/app.yaml -r r/chart --render", 1, "Pod/")
        self.assertFalse(marker.exists())
        self.cli("apply policy.yaml -r r/plugin --render --kustomize-flag=--enable-alpha-plugins", 1)
        self.assertTrue(marker.exists())

    def test_kustomize_scalars_and_plugins(self):
        self.write(
            "policy.yaml",
            classic(
                "p", validate={"pattern": {"metadata": {"annotations": {"days": "?.10"}}, "spec": {"hostname": "yes"}}}
            ),
        )
        self.write("r/pod.yaml", dump(pod()).replace("spec:", "  annotations: {days: 1.10}\nspec:\n  hostname: yes"))
        self.cli("apply policy.yaml -r r", 2)
        self.write(
            "r/stamp.yaml",
            obj(
                "builtin",
                "LabelTransformer",
                "stamp",
                labels={"a": "b"},
                fieldSpecs=[{"path": "metadata/labels", "create": True}],
            ),
        )
        self.write("r/kustomization.yaml", {"resources": ["pod.yaml"], "transformers": ["stamp.yaml"]})
        for form in ("r", "r/pod.yaml", "r --render"):
            self.cli(f"apply policy.yaml -r {form}", 0, "1 resource", absent="LabelTransformer")

    def test_json_whole_numbers(self):
        for replicas, status in ((2.0, 0), (2.5, 2)):
            self.cli("apply -r -", status, stdin=json.dumps(deployment(replicas=replicas)))

    def test_pasted_spaces(self):
        self.cli(
            "apply -r -",
            2,
            "line 8 contains a narrow no-break space",
            stdin=dump(pod()).replace("image: ", "image:\u202f"),
        )
        self.cli("apply -r -", 2, "line 1 contains a no-break space", stdin=dump(pod()).replace(" ", "\u00a0", 1))

    def test_built_in_namespaces(self):
        match = {"any": [{"resources": {"kinds": ["Pod"], "namespaceSelector": {"matchLabels": {"tier": "tenant"}}}}]}
        self.write("policy.yaml", classic("p", match=match, validate={"deny": {}}))
        for namespace, status in (("shop", 1), ("default", 0), ("kube-system", 0)):
            self.write("app.yaml", {**pod(), "metadata": {"name": "a", "namespace": namespace}})
            self.cli("apply policy.yaml -r app.yaml --allow-empty", status)
        self.cli("apply policy.yaml -r app.yaml", 3, "--allow-empty")
        self.cli(
            "apply policy.yaml -r app.yaml -r -",
            1,
            "fail: 1",
            stdin=dump(obj("v1", "Namespace", "kube-system", metadata={"labels": {"tier": "tenant"}})),
        )

    def test_list_lookups_stay_in_their_environment(self):
        self.write("policy.yaml", validating("p", "resource.List('v1', 'pods', '').items.size() == 1"))
        for environment in ("dev", "staging", "prod"):
            for app in ("web", "db"):
                self.write(
                    f"apps/{app}/{environment}/pod.yaml",
                    {**pod(), "metadata": {"name": f"{app}-{environment}", "namespace": "shop"}},
                )
        self.cli("apply policy.yaml -r apps --strict", 0, "pass: 6")
        for environment in ("dev", "prod"):
            self.write(f"one/{environment}/pod.yaml", {**pod(), "metadata": {"name": "web", "namespace": environment}})
        self.cli("apply policy.yaml -r one --strict", 3, "pass: 2", "one/dev")

    def test_limit_applies_to_generated_objects(self):
        self.write(
            "policy.yaml",
            classic(
                "p",
                generate={
                    "apiVersion": "v1",
                    "kind": "ConfigMap",
                    "name": "c",
                    "namespace": "shop",
                    "data": {"data": {"greeting": "hi"}},
                },
            ),
        )
        self.write("app.yaml", *(pod(name) for name in "abc"))
        for limit in (0, 2):
            self.assertEqual(
                self.cli(
                    f"apply policy.yaml -r app.yaml --limit {limit}", 0, f"{3 - limit} mutated or generated"
                ).count("generated ConfigMap"),
                limit,
            )

    def test_partial_exception_counts_as_used(self):
        self.write("policy.yaml", validating("p", "object.spec.containers.all(c, c.image in exceptions.allowedImages)"))
        self.write(
            "e.yaml",
            obj(
                "policies.kyverno.io/v1",
                "PolicyException",
                "e",
                spec={"policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}], "images": ["app:1"]},
            ),
        )
        self.write("app.yaml", pod(), deployment())
        self.cli("apply policy.yaml -r app.yaml", 1)
        self.cli("apply policy.yaml -r app.yaml -e e.yaml --strict", 0)

    def test_check_foreach(self):
        items = "request.object.spec.containers"
        for listed, image, status in (
            (items, "a", 0),
            ("{{ " + items + " }}", "a", 1),
            (items + "[", "a", 1),
            (items, "{{ " + items + "[{{elementIndex0}}].image }}", 1),
        ):
            self.cli(
                "check --strict -",
                status,
                stdin=dump(classic("p", validate={"foreach": [{"list": listed, "pattern": {"image": image}}]})),
            )


class Lists(Scenario):
    def test_a_list_without_a_list_of_items_is_an_error(self):
        self.write("policy.yaml", PINNED)
        self.write("apps/good.yaml", pod())
        for fields in ({"items": pod(image="app:latest")}, {"item": [pod(image="app:latest")]}):
            self.write("apps/list.yaml", {"apiVersion": "v1", "kind": "List", **fields})
            self.cli("apply policy.yaml -r apps", 2, "apps/list.yaml", "a List needs a list of objects in items")
