"""`test --coverage` lists the validations that no test makes fail."""

import json

from scenario import PINNED, Scenario, classic, native, obj, pod, validating

CHECKS = ("object.metadata.name != 'first'", "object.metadata.name != 'second'")


class Coverage(Scenario):
    def suite(self, folder, policy, name, **rule):
        self.write(f"{folder}/pod.yaml", pod(name, "app:latest"))
        results = [{"policy": policy, "kind": "Pod", "resources": [name], "result": "fail", **rule}]
        self.write(
            f"{folder}/kyverno-test.yaml",
            obj(
                "cli.kyverno.io/v1alpha1",
                "Test",
                folder,
                policies=["../p.yaml"],
                resources=["pod.yaml"],
                results=results,
            ),
        )

    def uncovered(self):
        return [
            (one["policy"], one["path"])
            for one in json.loads(self.cli("test . --coverage -o json", 0))["coverage"]
            if not one["covered"]
        ]

    def test_tests_add_up(self):
        for policies in ([validating("p", *CHECKS)], native("p", *CHECKS)):
            self.write("p.yaml", *policies)
            self.suite("a", "p", "first")
            self.suite("b", "p", "first")
            self.assertEqual(self.uncovered(), [("p", "spec.validations[1]")])
            self.cli("test . --coverage", 0, "1 of 2 validations", "p  spec.validations[1]")
            self.suite("b", "p", "second")
            self.assertEqual(self.uncovered(), [])

    def test_classic_rules(self):
        loops = [
            {"list": "request.object.spec.containers", "pattern": pattern}
            for pattern in ({"name": "?*"}, {"image": "!*:latest"})
        ]
        self.write("p.yaml", PINNED, classic("loops", validate={"foreach": loops}))
        self.suite("a", "pinned", "web", rule="main")
        self.assertEqual(self.uncovered(), [("loops", "spec.rules[0].validate.foreach[0]")])
