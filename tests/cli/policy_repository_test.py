"""`check` and `test` on a directory that has policies beside their tests."""

from scenario import PINNED, Scenario, classic, obj, pod


class PolicyRepository(Scenario):
    def write_suite(self, resources: str) -> None:
        results = [{"policy": "pinned", "resources": ["web"], "result": "pass", "patchedResources": "patched.yaml"}]
        self.write("p.yaml", PINNED)
        self.write("tests/pods/web.yaml", pod())
        self.write("tests/patched.yaml", pod())
        self.write(
            "tests/kyverno-test.yaml",
            obj("cli.kyverno.io/v1alpha1", "Test", "t", policies=["../p.yaml"], resources=[resources], results=results),
        )

    def test_check_warns_only_of_objects_that_no_test_names(self) -> None:
        self.write("e2e/pod.yaml", pod())
        self.write(
            "e2e/chainsaw-test.yaml",
            obj(
                "chainsaw.kyverno.io/v1alpha1",
                "Test",
                "t",
                spec={"steps": [{"try": [{"apply": {"file": "pod.yaml"}}]}]},
            ),
        )
        for resources in ("./pods/web.yaml", "pods", "../tests/pods/*.yaml"):
            self.write_suite(resources)
            self.cli("check . --strict", 0, absent="not a policy")
        self.write("tests/stray.yaml", pod("stray"))
        self.cli("check . --strict", 1, "tests/stray.yaml", "is not a policy", absent="web.yaml")

    def test_a_log_level_may_be_attached(self) -> None:
        self.write_suite("pods")
        for level in (0, 9, 10):
            command = "apply p.yaml -r tests/pods -v"
            self.assertEqual(self.cli(f"{command}{level}", 0), self.cli(f"{command}={level}", 0))
        self.cli("test tests -v9", 0)

    def test_check_counts_the_arguments_of_a_call(self) -> None:
        for call, *problem in (
            ("join(',', keys(request.object))",),
            ("not_null(request.name, 'a', 'b')",),
            ("keys(request.object) | join(',')", "join() takes 2 arguments, but is called with 1"),
            ("to_upper(request.name, 'a')", "to_upper() takes 1 argument, but is called with 2"),
            ("not_null()", "not_null() takes at least 1 argument"),
        ):
            for text, context in ((call, []), ("v", [{"name": "v", "variable": {"jmesPath": call}}])):
                patch = {"metadata": {"annotations": {"a": "{{ " + text + " }}"}}}
                self.write("p.yaml", classic("p", context=context, mutate={"patchStrategicMerge": patch}))
                self.cli("check p.yaml --strict", len(problem), *problem)
        self.cli("check p.yaml", 0)
