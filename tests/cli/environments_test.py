"""`environments`, definitions that differ between roots, and objects without a namespace. Needs helm."""

import itertools
import json

from scenario import PINNED, Scenario, classic, deployment, dump, native, obj, pod, validating

import yaml

SHOP = {"namespace": "shop"}
MARK = "postrenderer.helm.sh/postrender-filename"


def namespace(**labels):
    return obj("v1", "Namespace", "shop", metadata={"labels": labels})


def web(name="web", **spec):
    return {**pod(**spec), "metadata": {"name": name, **SHOP}}


class Environments(Scenario):
    def configure(self, dev=None, prod=None, **shared):
        environments = {"dev": {"resources": ["dev"], **(dev or {})}, "prod": {"resources": ["prod"], **(prod or {})}}
        self.write("portcullis.yaml", {"resources": ["apps"], **shared, "environments": environments})

    def setUp(self):
        super().setUp()
        self.write("dev/namespace.yaml", namespace(env="dev"))
        self.write("prod/namespace.yaml", namespace(env="prod"))
        self.write("apps/web.yaml", web())
        self.configure()

    def findings(self, command, status=1):
        results = json.loads(self.cli(command + " -o json", status))["results"]
        return sorted(
            (row["properties"]["environment"], row["resource"]["name"]) for row in results if row["result"] == "fail"
        )

    def test_each_has_a_world_of_its_own(self):
        self.write("policy.yaml", *native("small", "namespaceObject.metadata.labels.env != 'prod'"))
        self.assertEqual(self.findings("apply policy.yaml"), [("prod", "web")])
        self.cli("apply policy.yaml", 1, "Pod/shop/web in prod")
        self.cli("apply policy.yaml --environment dev --strict", 0)
        self.cli("apply policy.yaml --environment dev,prod", 1)
        self.cli("apply policy.yaml --environment qa", 2, "portcullis.yaml has dev, prod")
        self.cli("apply policy.yaml -r dev,apps", 0, "environments of portcullis.yaml are not used")
        self.cli("apply policy.yaml --fix", 2, "--environment")

    def test_a_shared_finding_is_reported_once(self):
        self.write("apps/web.yaml", web(hostPID=True))
        self.write("prod/own.yaml", web("own", hostPID=True))
        self.assertEqual(self.findings("apply"), [("dev", "web"), ("prod", "own")])
        self.cli("apply", 1, "fail: 2", "prod shares 1 finding")
        self.assertEqual(self.findings("apply --environment prod"), [("prod", "own"), ("prod", "web")])

    def test_values_and_variables(self):
        self.chart("apps/chart", web("chart", image="{{ .Values.image }}"), image="app:1")
        self.write("apps/web.yaml", web(image="app:${TAG}"))
        self.write("policy.yaml", PINNED)
        self.write("latest.yaml", {"image": "app:latest"})
        self.configure(
            {"helmValues": ["latest.yaml"]},
            {"fluxVariables": {"TAG": "latest"}},
            render=True,
            fluxVariables={"TAG": "1"},
        )
        self.assertEqual(self.findings("apply policy.yaml"), [("dev", "chart"), ("prod", "web")])
        self.assertEqual(self.findings("apply policy.yaml --flux-var TAG=2"), [("dev", "chart")])

    def test_charts_are_rendered_for_the_default_namespace(self):
        self.chart("apps/chart", pod("in-{{ .Release.Namespace }}", hostPID=True))
        self.configure({"defaultNamespace": "a"}, {"defaultNamespace": "b"}, render=True)
        self.cli("apply", 1, "Pod/a/in-a in dev", "Pod/b/in-b in prod")

    def test_kubernetes_versions(self):
        self.write(
            "apps/class.yaml",
            obj("storage.k8s.io/v1", "VolumeAttributesClass", "fast", driverName="example.com", parameters={"a": "b"}),
        )
        for old in "dev", "prod":
            self.configure(**{old: {"kubernetesVersion": "1.30"}})
            self.assertEqual(self.findings("validate"), [(old, "fast")])

    def test_a_baseline_keeps_them_apart(self):
        self.write("apps/web.yaml", web(image="app:${TAG}"))
        self.write("apps/queue.yaml", obj("example.com/v1", "Queue", "jobs"))
        self.write("policy.yaml", PINNED)
        shared = {"policies": ["policy.yaml"], "baseline": "known.yaml", "strict": True, "validate": "strict"}
        self.configure({"fluxVariables": {"TAG": "latest"}}, {"fluxVariables": {"TAG": "1"}}, **shared)
        self.cli("apply --update-baseline", 0)
        known = self.read("known.yaml")
        for name in "dev", "prod":
            self.cli("apply --update-baseline --environment " + name, 0)
            self.assertEqual(self.read("known.yaml"), known)
        self.cli("apply", 0, absent="no longer")
        self.configure(fluxVariables={"TAG": "latest"}, **shared)
        self.assertEqual(self.findings("apply"), [("prod", "web")])

    def test_an_earlier_baseline_holds_for_all(self):
        self.write("apps/web.yaml", web(hostPID=True))
        self.cli("apply -r apps --baseline known.yaml --update-baseline", 0)
        self.cli("apply --baseline known.yaml", 0)

    def test_an_environment_that_checks_nothing_fails(self):
        self.write(
            "portcullis.yaml", {"environments": {"dev": {"resources": ["apps"]}, "prod": {"resources": ["prod"]}}}
        )
        self.cli("apply", 3, "nothing was checked in prod")

    def test_mistakes_have_their_places(self):
        for text, message in (
            ("environments:\n  dev:\n    resource: [a]\n", "portcullis.yaml:3:5: error: unknown key"),
            ("environments:\n  dev:\n    kubernetesVersion: '1.2'\n", "portcullis.yaml:3:5: error: "),
            ("environments: [dev]\n", "portcullis.yaml:1:1: error: environments"),
            ("environments:\n  dev: {}\n", "environment dev has no resources"),
            ("resources: [apps]\npss: Baseline\n", "portcullis.yaml:2:1: error: pss: the level must be"),
            ("resources: [apps]\npss:\n", "portcullis.yaml:2:1: error: pss"),
            ("resources: [apps]\naccept: [all]\n", "portcullis.yaml:2:1: error: accept"),
        ):
            self.write("portcullis.yaml", text)
            self.cli("apply", 2, message)


class Roots(Scenario):
    def test_a_shared_object_is_checked_with_each_definition(self):
        self.write("policy.yaml", *native("small", "namespaceObject.metadata.labels.size != 'none'"))
        self.write("apps/web.yaml", web())
        roots = ["east", "north", "west"]
        for strict_root in None, *roots:
            for root in roots:
                labels = (
                    {"size": "none", "pod-security.kubernetes.io/enforce": "restricted"}
                    if root == strict_root
                    else {"size": root}
                )
                self.write(f"{root}/namespace.yaml", namespace(**labels))
            for command in "apply policy.yaml -r apps,east,north,west", "validate apps east north west":
                if strict_root is None:
                    self.cli(command + " --strict", 0, absent="warning")
                else:
                    self.cli(command, 1, f"Pod/shop/web with {strict_root}/namespace.yaml", absent="fail: 0")
                    self.cli(command + " --baseline known.yaml --update-baseline", 0)
                    self.cli(command + " --baseline known.yaml --strict", 0)

    def test_a_workload_whose_pods_one_root_rejects(self):
        self.write("a/namespace.yaml", namespace())
        self.write("b/namespace.yaml", namespace(**{"pod-security.kubernetes.io/enforce": "restricted"}))
        self.write("apps/web.yaml", {**deployment(), "metadata": {"name": "web", **SHOP}})
        self.cli("validate . --strict", 3, "its Pods will be rejected")

    def test_crds(self):
        for root, properties in (
            ("a", {"size": {"type": "integer"}, "ttl": {"type": "string"}}),
            ("b", {"size": {"type": "integer"}}),
        ):
            schema = {"type": "object", "properties": {"spec": {"type": "object", "properties": properties}}}
            version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
            spec = {
                "group": "example.com",
                "scope": "Namespaced",
                "names": {"kind": "Queue", "plural": "queues"},
                "versions": [version],
            }
            self.write(
                f"{root}/crd.yaml",
                obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "queues.example.com", spec=spec),
            )
        self.write("apps/queue.yaml", obj("example.com/v1", "Queue", "jobs", spec={"size": 1}))
        self.cli("validate . --strict", 0)
        self.write("apps/queue.yaml", obj("example.com/v1", "Queue", "jobs", spec={"ttl": "1h"}))
        self.cli("validate .", 1, "spec.ttl", "schema b/crd.yaml")

    def test_one_file_with_two_definitions_is_a_conflict(self):
        self.write("a/namespace.yaml", namespace(size="a"), namespace(size="b"))
        self.write("apps/web.yaml", web())
        self.cli("validate . --strict", 3, "already defined with different content")


class PostRenderer(Scenario):
    def render(self, status, *texts, flags="", stream=None):
        return self.cli(
            f"apply policy.yaml --post-renderer {flags}", status, *texts, stdin=dump(stream or pod(image="app:latest"))
        )

    def test_a_verdict_that_depends_on_the_namespace(self):
        def matching(**resources):
            rule = {**PINNED["spec"]["rules"][0], "match": {"any": [{"resources": {"kinds": ["Pod"], **resources}}]}}
            return {**PINNED, "spec": {**PINNED["spec"], "rules": [rule]}}

        for policy in (
            matching(namespaces=["prod-eu"]),
            matching(namespaces=["prod-*"]),
            {**PINNED, "kind": "Policy", "metadata": {"name": "pinned", "namespace": "prod-eu"}},
            validating(
                "cel", "!request.namespace.startsWith('prod') || object.spec.containers[0].image != 'app:latest'"
            ),
        ):
            with self.subTest(policy=policy):
                self.write("policy.yaml", policy)
                self.assertEqual(self.render(2, "depends on the namespace", "--default-namespace"), "")
                self.render(1, "Pod/prod-eu/web", flags="--default-namespace prod-eu")
                self.render(0, flags="--default-namespace dev")
                self.render(0, stream=pod())
        self.write("policy.yaml", matching(namespaceSelector={"matchLabels": {"env": "prod"}}))
        self.write("known.yaml", namespace(env="prod"), obj("v1", "Namespace", "default"))
        self.render(2, "depends on the namespace", flags="--namespaces known.yaml")
        self.render(1, "Pod/shop/web", flags="--namespaces known.yaml --default-namespace shop")

    def test_no_way_of_testing_the_namespace_hides_a_denial(self):
        """Each test holds in prod-eu, and in neither `default` nor an arbitrary namespace."""
        tests = [
            "NS == 'prod-eu'",
            "NS in ['a', 'prod-eu']",
            "NS.startsWith('prod') && !(NS in ['prod', 'prod-us'])",
            "['a', 'prod'].exists(p, NS.startsWith(p))",
            "NS.matches('^(live|prod)-[a-z]{2}$')",
            "NS.startsWith('prod') && NS.endsWith('-eu')",
            "NS.contains('d-e')",
            "NS.size() == 7 && NS.charAt(4) == '-'",
            "NS == 'prod' + '-eu'",
            "NS in 'a,prod-eu'.split(',')",
            "NS.split('-')[0] == 'prod'",
            "NS + '/' == 'prod-eu/'",
            "'prod-eu-1'.startsWith(NS)",
            "NS == object.metadata.labels.home",
            "{'prod-eu': true}[?NS].orValue(false)",
            "'%s!'.format([NS]) == 'prod-eu!'",
        ]
        names = itertools.cycle(["request.namespace", "object.metadata.?namespace.orValue('')"])
        policies = [validating("cel", f"!({test.replace('NS', next(names))})") for test in tests]
        conditions = [
            ("{{request.namespace}}", "*-eu"),
            ("{{request.namespace}}", "{{request.object.metadata.labels.home}}"),
            ("{{request.namespace}}!", "prod-eu!"),
            ("{{to_upper(request.namespace)}}", "PROD-EU"),
            ("{{request.object.metadata.labels.\"{{request.namespace}}\" || ''}}", "here"),
        ]
        policies += [
            classic(
                "deny",
                validate={
                    "failureAction": "Enforce",
                    "deny": {"conditions": {"all": [{"key": key, "operator": "Equals", "value": value}]}},
                },
            )
            for key, value in conditions
        ]
        stream = {**pod(), "metadata": {"name": "web", "labels": {"home": "prod-eu", "prod-eu": "here"}}}
        for policy in policies:
            with self.subTest(policy=policy):
                self.write("policy.yaml", policy)
                self.render(1, flags="--default-namespace prod-eu", stream=stream)
                self.render(0, flags="--default-namespace default", stream=stream)
                self.render(2, "depends on the namespace", stream=stream)
                self.cli(
                    "apply policy.yaml --post-renderer",
                    0,
                    stdin=dump(
                        stream | {"metadata": stream["metadata"] | {"namespace": "dev"}},
                        obj("v1", "ConfigMap", "other-kind"),
                    ),
                )

    def test_a_namespace_in_a_message_decides_nothing(self):
        policy = validating("cel", "object.metadata.?namespace.orValue('') != 'kube-system' || true")
        policy["spec"]["validations"][0]["messageExpression"] = "'in ' + request.namespace.upperAscii()"
        self.write("policy.yaml", policy)
        self.render(0)

    def test_a_mutation_that_depends_on_the_namespace(self):
        self.write(
            "policy.yaml",
            classic(
                "tenant", mutate={"patchStrategicMerge": {"metadata": {"labels": {"tenant": "{{request.namespace}}"}}}}
            ),
        )
        self.assertEqual(self.render(2, "depends on the namespace"), "")
        self.assertEqual(
            yaml.safe_load(self.render(0, flags="--default-namespace prod"))["metadata"],
            {"name": "web", "labels": {"tenant": "prod"}},
        )
        self.write("pod.yaml", pod())
        self.cli("apply policy.yaml -r pod.yaml --fix --default-namespace prod", 0)
        self.assertIn("tenant: prod", self.read("pod.yaml"))
        self.render(2, "name of a namespace", flags="--default-namespace Prod")

    def test_lookups_find_objects_in_that_namespace(self):
        self.write(
            "policy.yaml", validating("lookup", "resource.Get('v1', 'configmaps', 'prod', 'a').data.ok == 'true'")
        )
        self.render(
            0, flags="--default-namespace prod", stream=dump(pod(), obj("v1", "ConfigMap", "a", data={"ok": "true"}))
        )

    def test_policies_do_not_see_the_mark_of_helm(self):
        marked = {**pod(), "metadata": {"name": "web", "annotations": {MARK: "web/templates/pod.yaml"}}}
        self.write("policy.yaml", validating("none", "!has(object.metadata.annotations)"))
        self.assertEqual(yaml.safe_load(self.render(0, stream=marked)), marked)
        self.write(
            "policy.yaml", classic("note", mutate={"patchStrategicMerge": {"metadata": {"annotations": {"a": "b"}}}})
        )
        self.assertEqual(
            yaml.safe_load(self.render(0, stream=marked))["metadata"]["annotations"],
            {MARK: "web/templates/pod.yaml", "a": "b"},
        )

    def test_only_manifests_are_printed(self):
        self.write("app/pod.yaml", pod(), obj("skaffold/v4beta11", "Config", "tool"), pod("second"))
        self.write("app/values.yaml", {"replicas": 2})
        self.write(
            "app/kustomization.yaml",
            {"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization", "resources": []},
        )
        self.write("app/template.yaml", "apiVersion: v1\nkind: Pod\nmetadata:\n  name: {{ name }}\n{% if x %}\n")
        self.assertEqual(list(yaml.safe_load_all(self.cli("apply -r app --post-renderer", 0))), [pod(), pod("second")])
