"""A command reads an input however its path is given, or says that it does not."""

import itertools
import json

from scenario import PINNED, ROUNDS, Scenario, classic, obj, pod, validating

DECLINED = classic(
    "declined", mutate={"patchesJson6902": '[{"op": "copy", "from": "/metadata/name", "path": "/spec/hostname"}]'}
)


def exception(policy="pinned"):
    spec = {
        "exceptions": [{"policyName": policy, "ruleNames": ["main"]}],
        "match": {"any": [{"resources": {"kinds": ["Pod"], "names": ["legacy"]}}]},
    }
    return obj("kyverno.io/v2", "PolicyException", "legacy", metadata={"namespace": "policies"}, spec=spec)


def suite(wanted, **paths):
    results = [
        {"policy": "pinned", "rule": "main", "kind": "Pod", "resources": [name], "result": result}
        for name, result in wanted.items()
    ]
    return obj("cli.kyverno.io/v1alpha1", "Test", "t", results=results, **paths)


class Paths(Scenario):
    def test_a_converted_test_passes_without_its_source(self):
        for turn in range(6 * ROUNDS):
            files = {
                "policies": {"pinned": PINNED},
                "resources": {"good": pod("good"), "bad": pod("bad", "a:latest"), "legacy": pod("legacy", "a:latest")},
            }
            files.setdefault(self.random.choice(["policies", "exceptions"]), {})["legacy"] = exception()
            files["policies"] |= self.random.choice([{}, {"declined": DECLINED}, {"cel": validating("cel", "true")}])
            files |= self.random.choice([{}, {"paramResources": {"limits": obj("v1", "ConfigMap", "limits")}}])
            paths = {}
            for field, documents in files.items():
                for name, document in documents.items():
                    self.write(f"in/{field}/{name}.yaml", document)
                paths[field] = self.random.choice(
                    [
                        [f"../{field}"],
                        [f"../{field}/"],
                        [f"../{field}/*.yaml"],
                        [f"../{field}/{name}.yaml" for name in documents],
                    ]
                )
            self.write("in/tests/kyverno-test.yaml", suite({"good": "pass", "bad": "fail", "legacy": "skip"}, **paths))
            self.cli("test in", 0, "3 tests passed")
            source, target = self.random.choice(["in", "in/tests"]), self.random.choice(["kyverno", "native"])
            self.cli(
                f"convert {source} --to {target} -o out{turn} --max-objects 30", int("declined" in files["policies"])
            )
            (self.root / "in").rename(self.root / f"gone{turn}")
            self.cli(f"test out{turn}", 0, "3 tests passed")
            self.assertFalse((self.root / f"out{turn}/policies/declined.yaml").exists())

    def test_convert_names_a_test_whose_policies_are_missing(self):
        self.write("in/pinned.yaml", PINNED)
        self.write("in/kyverno-test.yaml", suite({"web": "pass"}, policies=["moved.yaml"]))
        self.cli(
            "convert in -o out --max-objects 30", 1, "in/kyverno-test.yaml:", "the test is not converted", "moved.yaml"
        )

    def test_check_reads_the_exceptions_of_the_configuration(self):
        self.write("policies/pinned.yaml", PINNED)
        for path, (policy, status) in itertools.product(
            ["exceptions", "policies/exceptions"], [("pinned", 0), ("pined", 1)]
        ):
            self.write(f"{path}/legacy.yaml", exception(policy))
            self.write("portcullis.yaml", {"policies": ["policies"], "exceptions": [path]})
            self.assertEqual(
                *(json.loads(self.cli(f"check {paths} --strict -o json", status)) for paths in ("", f"policies {path}"))
            )

    def test_a_test_file_runs_or_is_reported(self):
        self.write("pinned.yaml", PINNED)
        self.write("pod.yaml", pod())
        for extension in ("yml", "json", "YAML"):
            other = f"{extension}/b/kyverno-test.{extension}"
            for path in (f"{extension}/a/kyverno-test.yaml", other):
                self.write(
                    path,
                    json.dumps(suite({"web": "pass"}, policies=["../../pinned.yaml"], resources=["../../pod.yaml"])),
                )
            self.cli(f"test {extension}", 0, other, "is not run")
            self.cli(f"test {extension} --strict", 2, other, "is not run")
            self.cli(f"test {extension} {other} --strict", 0, "2 tests passed", absent="is not run")
