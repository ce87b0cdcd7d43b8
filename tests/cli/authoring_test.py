"""From `create policy` to a passing test: examples, recorded results, updates, and all violations at once."""

import json

from scenario import PINNED, Scenario, classic, deployment, native, obj, pod, validating

import yaml


class Authoring(Scenario):
    def test_examples(self) -> None:
        for example in ("require-label", "check-containers", "immutable-label", "add-defaults"):
            self.cli(f"create policy no --example {example} -o {example}", 0)
            self.cli(f"check --strict {example}/policy.yaml", 0)
            self.cli(f"validate {example}/resources.yaml", 0)
            report = json.loads(self.cli(f"test {example} --strict --coverage -o json", 0))
            self.assertTrue(all(one["covered"] for one in report["coverage"]))
            # Recording gives the results that the example has.
            old = f"--old {example}/old.yaml" if example == "immutable-label" else ""
            self.cli(
                f"create test -p {example}/policy.yaml -r {example}/resources.yaml {old} -o again/{example}/kyverno-test.yaml",
                0,
            )
            again = json.loads(self.cli(f"test again/{example} --strict -o json", 0))
            self.assertCountEqual(again["tests"][0]["rows"], report["tests"][0]["rows"])
        self.write("add-defaults/policy.yaml", self.read("add-defaults/policy.yaml").replace("Exists", "Equal"))
        self.cli("test again/add-defaults", 1, "Resource diff")

    def test_the_example_sees_every_container(self) -> None:
        self.cli("create policy a --example check-containers", 0)
        self.cli(
            "webhooks generate a/policy.yaml --url https://127.0.0.1:9443", 0, "pods/ephemeralcontainers", "pods/resize"
        )
        good = next(yaml.safe_load_all(self.read("a/resources.yaml")))
        self.write("old.yaml", good)
        good["spec"]["ephemeralContainers"] = [{"name": "shell", "image": "busybox:1"}]
        self.write("new.yaml", good)
        self.cli(
            "apply a/policy.yaml -r new.yaml --operation UPDATE --old old.yaml", 1, "registry.example.com: busybox:1"
        )
        self.write("old.yaml", deployment() | {"kind": "ReplicaSet"})
        self.cli("apply a/policy.yaml -r old.yaml", 1, "registry.example.com")
        self.write("old.yaml", deployment())
        self.cli("apply a/policy.yaml -r old.yaml", 1, "registry.example.com")
        stopped = deployment()
        stopped["spec"]["replicas"] = 0
        self.write("new.yaml", stopped)
        self.cli("apply a/policy.yaml -r new.yaml --operation UPDATE --old old.yaml --allow-empty", 0)

    def test_nothing_is_overwritten(self) -> None:
        self.write("a/resources.yaml", "mine")
        self.cli("create policy a", 2, "exists already")
        self.assertEqual([path.name for path in (self.root / "a").iterdir()], ["resources.yaml"])
        self.write("p.yaml", validating("p", "namespaceObject.metadata.labels.a == 'b'"))
        self.write("r.yaml", pod())
        self.cli("create test -p p.yaml -r r.yaml -o t.yaml", 0, "the result of p for Pod web is an error: ")
        for name in ("p.yaml", "r.yaml", "t.yaml", "a/resources.yaml"):
            before = self.read(name)
            self.cli(f"create test -p p.yaml -r r.yaml -o {name}", 2, "exists already")
            self.assertEqual(self.read(name), before)
        self.cli("create policy ../a", 2, "lower-case")
        self.cli("create policy b --example none", 2, "require-label")

    def test_only_the_same_object_is_replaced(self) -> None:
        command = "create exception {} --namespace {} --policy pinned --any name={}"
        billing, search = (self.cli(command.format(name, "trusted", name), 0) for name in ("billing", "search"))
        for text, name, namespace, status in (
            (billing, "billing", "trusted", 0),
            ("---\n" + billing + "---\n", "billing", "trusted", 0),
            (billing, "mail", "trusted", 2),
            (billing, "billing", "other", 2),
            (billing + "---\n" + search, "billing", "trusted", 2),
            (billing + "---\n{broken", "billing", "trusted", 2),
        ):
            self.write("e.yaml", text)
            self.cli(command.format(name, namespace, "ledger") + " -o e.yaml", status)
            self.assertEqual(self.read("e.yaml") == text, status == 2)

    def test_recorded_results(self) -> None:
        generate = classic(
            "copy",
            generate={
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "name": "{{ request.object.metadata.name }}",
                "namespace": "a",
                "data": {"data": {"a": "b"}},
            },
        )
        self.write("p.yaml", PINNED, generate, *native("native", "object.metadata.name == 'good'", "true"))
        self.write("r.yaml", pod("good"), pod("bad", "app:latest"), obj("v1", "ConfigMap", "bad"))
        self.cli("create test -p p.yaml -r r.yaml -o kyverno-test.yaml", 0, "review them")
        self.assertEqual(
            {r["result"] for r in yaml.safe_load(self.read("kyverno-test.yaml"))["results"]}, {"pass", "fail"}
        )
        self.cli("test --strict", 0, "6 tests passed")
        self.cli("create test -p absent.yaml -r r.yaml", 0, "does not exist", absent="results:")
        self.write("r.yaml", obj("v1", "Secret", "a"))
        self.cli("create test -p p.yaml -r r.yaml", 0, "no policy matches", absent="results:")

    def test_an_update_needs_its_old_object(self) -> None:
        self.cli("create policy a --example immutable-label", 0)
        test = self.read("a/kyverno-test.yaml")
        self.write("a/kyverno-test.yaml", test.replace("oldResources:", "operation: CREATE, oldResources:"))
        self.cli("test a", 2, "needs the operation UPDATE")
        self.write("a/kyverno-test.yaml", test)
        self.write("a/old.yaml", self.read("a/old.yaml").replace("kept", "other"))
        self.cli("test a", 1, '"kept" must be in both')

    def test_all_violations(self) -> None:
        checks = ["object.spec.containers.all(c, !c.image.endsWith(':latest'))", "!has(object.spec.hostPID)"]
        self.write("p.yaml", PINNED, validating("cel", *checks), *native("native", *checks))
        containers = [{"name": f"c{i}", "image": image} for i, image in enumerate(["a:latest", "b:1", "c:latest"])]
        self.write("r.yaml", pod(containers=containers, hostPID=True), pod("good"))
        images = ["spec.containers[0].image", "spec.containers[2].image"]
        report = json.loads(self.cli("apply p.yaml -r r.yaml --all-violations -o json", 1))
        found = [(row["policy"], row["location"]["path"]) for row in report["results"] if row["result"] == "fail"]
        self.assertCountEqual(
            found,
            [("pinned", path) for path in images]
            + [(name, path) for name in ("cel", "native") for path in [*images, "spec.hostPID"]],
        )
        self.assertEqual(report["summary"]["fail"], 8)
        self.cli("apply p.yaml -r r.yaml", 1, "fail: 4")
        # A baseline hides what it holds, and nothing else.
        self.cli("apply p.yaml -r r.yaml --baseline b.json --update-baseline", 0)
        more = [{"name": f"d{i}", "image": "d:latest"} for i in range(2)]
        self.write("r.yaml", pod(containers=containers + more, hostPID=True))
        self.cli("apply p.yaml -r r.yaml --baseline b.json --all-violations", 1, "fail: 6")
