"""The policies in examples/guide pass their tests, the manual lists every annotation of the source, and the
README's picture shows the measured figures."""

import re
import sys
from xml.etree import ElementTree

import yaml
from registries import Front, Key, running_registry
from scenario import ROOT, Scenario, pod

import unit

GUIDE = ROOT / "examples/guide"
# These need a registry, so they have no kyverno-test.yaml.
IMAGE_POLICIES = [*GUIDE.glob("signed-images/*.yaml"), GUIDE / "tenant/signed-by-shop.yaml"]
# The default Service, a property of results, the match conditions of webhooks, and a mark that exists only in memory.
NOT_ANNOTATIONS = {
    "portcullis",
    "created-kind",
    "configured",
    "forbidden-labels",
    "new-images",
    "not-housekeeping",
    "stored-failure-policy",
    "not-protected",
    "not-recovery",
    "not-shared",
    "own-dry-run",
    "policy-changes",
    "recovery",
}


def documents(paths):
    return [document for path in paths for document in yaml.safe_load_all(path.read_text())]


class Examples(Scenario):
    def test_they_pass_their_tests_without_a_warning(self):
        for directory in GUIDE.iterdir():
            self.cli(f"check {directory} --strict --exclude patched.yaml", 0)
        self.cli(f"test {GUIDE} --strict", 0)

    def test_every_kind_of_policy_has_a_tested_example(self):
        kinds = {crd["spec"]["names"]["kind"] for crd in yaml.safe_load_all(self.cli("crds", 0))}
        kinds |= {"ValidatingAdmissionPolicy", "MutatingAdmissionPolicy"}
        policies = [one for one in documents(GUIDE.rglob("*.yaml")) if one["kind"].endswith("Policy")]
        self.assertEqual({one["kind"] for one in policies}, {kind for kind in kinds if kind.endswith("Policy")})
        tested = {row["policy"] for test in documents(GUIDE.rglob("kyverno-test.yaml")) for row in test["results"]}
        tested |= {one["metadata"]["name"] for one in documents(IMAGE_POLICIES)}
        self.assertEqual({one["metadata"]["name"] for one in policies}, tested)

    def test_the_lists_of_an_exception_are_plain_strings_and_are_joined(self):
        example = GUIDE / "no-capabilities"
        (exception,) = documents([example / "exception.yaml"])

        def passing(policy, *lists):
            for number, spec in enumerate(lists):
                metadata = exception["metadata"] | {"name": f"exception-{number}"}
                self.write(f"{number}.yaml", exception | {"metadata": metadata, "spec": exception["spec"] | spec})
            flags = " ".join(f"-e {number}.yaml" for number in range(len(lists)))
            verdicts = self.verdicts(f"apply {policy} -r {example}/resources.yaml {flags}", 1)
            self.assertLessEqual({result for _, _, result in verdicts}, {"pass", "fail"})
            return {name for _, name, result in verdicts if result == "pass"}

        policy = example / "policy.yaml"
        self.assertEqual(passing(policy, {"images": ["postgres:*"]}), set())
        other = {"images": ["other:1"], "allowedValues": ["SYS_ADMIN"]}
        self.assertEqual(passing(policy, {}, other), {"allowed", "other-capability"})
        (by_prefix,) = re.findall(
            r"`(exceptions\.allowedImages\.exists.*?)`", (ROOT / "docs/exceptions.md").read_text()
        )
        self.write("by-prefix.yaml", policy.read_text().replace("c.image in exceptions.allowedImages", by_prefix))
        self.assertEqual(passing("by-prefix.yaml", {"images": ["postgres:"]}), {"allowed", "other-image"})

    def test_the_image_policies_admit_only_signed_images(self):
        registry = self.enterContext(running_registry())
        host = self.enterContext(Front(registry, "tls")).address
        key = Key(registry.directory / "key")
        good, bad = registry.push("shop/signed"), registry.push("shop/unsigned")
        registry.sign("shop/signed", good, key)
        scan = "https://example.com/scan/v1"
        registry.attest("shop/signed", good, key, {"critical": 0}, predicate_type=scan)
        registry.attest("shop/unsigned", bad, key, {"critical": 2}, predicate_type=scan)
        apply = (
            f"apply policy.yaml -r pod.yaml --default-namespace shop --registry --registry-ca {registry.certificate}"
        )
        for path in IMAGE_POLICIES:
            policy = yaml.safe_load(path.read_text().replace("registry.example.com", host))
            policy["spec"]["attestors"][0]["cosign"]["key"]["data"] = key.public
            self.write("policy.yaml", policy)
            for field in ("containers", "initContainers"):
                for image, result in {"signed": "pass", "unsigned": "fail"}.items():
                    workload = pod(image=f"{host}/shop/signed:v1")
                    workload["spec"][field] = [{"name": "tried", "image": f"{host}/shop/{image}:v1"}]
                    self.write("pod.yaml", workload)
                    self.assertEqual({row[2] for row in self.verdicts(apply)}, {result}, (path, field))


class Annotations(Scenario):
    def test_the_page_lists_those_of_the_source(self):
        names = set()
        for path in [*(ROOT / "src").rglob("*"), *(ROOT / "deploy").rglob("*")]:
            if path.suffix in (".h", ".cc", ".sh", ".yaml", ".tpl") and not path.stem.endswith("_test"):
                # Paths and the names of JSON formats go on with a slash or an extension.
                names.update(re.findall(r"(?<![\w/.-])portcullis/([\w-]*\w)-?(?![\w/-]|\.\w)", path.read_text()))
        # The names in a report are put together at run time.
        self.write("pod.yaml", pod())
        self.write("broken.yaml", "{")
        names.update(re.findall(r"portcullis/(\w+):", self.cli("apply -r pod.yaml,broken.yaml --policy-report", 2)))
        first_cells = re.findall(r"^\|[^|]*", (ROOT / "docs/reference/annotations.md").read_text(), re.M)
        self.assertEqual(set(re.findall(r"portcullis/([\w-]+)", "".join(first_cells))), names - NOT_ANNOTATIONS)


class BenchmarkPicture(unit.Case):
    TOOL, PAGE, PICTURE = "tools/gen_benchmark_picture.py", "docs/benchmarks.md", "docs/benchmarks.svg"

    def setUp(self):
        super().setUp()
        for name in (self.TOOL, self.PAGE, self.PICTURE, "README.md"):
            self.write(name, (ROOT / name).read_text())

    def tool(self, *flags, status=0):
        return self.call(sys.executable, self.TOOL, *flags, status=status)

    def bars(self):
        """For each label, such as `3.7×`, the rectangles that stand between it and the name of its engine."""
        found, rectangles = {}, []
        for shape in ElementTree.parse(self.directory / self.PICTURE).getroot():
            if shape.tag.endswith("rect") and shape.get("class") != "background":
                rectangles.append(shape)
            elif rectangles:
                found[shape.text], rectangles = rectangles, []
        self.assertEqual(len(found), 8)
        return found

    def test_it_is_up_to_date(self):
        self.tool("--check")

    def test_the_check_fails_if_a_figure_or_the_version_changes(self):
        page = (ROOT / self.PAGE).read_text()
        changes = [(f"| {label.rstrip('×')}", f"| 1{label.rstrip('×')}") for label in self.bars()]
        for old, new in [*changes, ("Kyverno 1.", "Kyverno 2.")]:
            self.write(self.PAGE, page.replace(old, new))
            output = self.tool("--check", status=1)
            self.assertIn(f"{self.PICTURE} does not match", output, old)
            self.assertIn("README.md does not match", output, old)
        self.tool()
        self.tool("--check")

    def test_a_missing_row_or_another_unit_is_an_error(self):
        page = (ROOT / self.PAGE).read_text()
        for old, new, error in (
            ("| ValidatingPolicy |", "| Policy |", "expected one"),
            (" s,", " ms,", "not a figure"),
        ):
            self.write(self.PAGE, page.replace(old, new))
            self.assertIn(error, self.tool(status=1))

    def test_bars_start_at_zero_and_have_one_linear_scale_for_each_unit(self):
        starts, lengths = set(), {}
        for label, rectangles in self.bars().items():
            values = re.findall(r"[\d.]+", label)
            for value, rectangle in zip(values, rectangles, strict=True):
                starts.add(rectangle.get("x"))
                unit_name = label.rpartition(values[-1])[2]
                lengths.setdefault(unit_name, []).append((float(value), float(rectangle.get("width"))))
        self.assertEqual(len(starts), 1)
        for pairs in lengths.values():
            largest, longest = max(pairs)
            for value, length in pairs:
                self.assertAlmostEqual(length, longest * value / largest, delta=0.1)
