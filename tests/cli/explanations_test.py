"""Each value that `explain` shows follows from those below it, and a finding points at the object's field."""

import json
import re
import subprocess

from scenario import BINARY, PINNED, ROOT, Scenario, deployment, native, obj, pod, validating
from tally import CORPUS

import yaml

LIBRARY = CORPUS / "kyverno-policies"
STORED = ROOT / "tests/data/compatibility/fields-dab00a1f"
STRING = r""""(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'"""


def with_images(*images, init=()):
    def named(prefix, some):
        return [{"name": f"{prefix}{i}", "image": image} for i, image in enumerate(some)]

    return pod(containers=named("c", images), initContainers=named("i", init))


def nodes_of(tree):
    yield tree
    for part in tree["parts"]:
        yield from nodes_of(part)


class Claims:
    """Turns each line of an explanation into CEL that is true if its value follows from its parts."""

    def __init__(self):
        self.values, self.claims = [], {}

    def reference(self, shown):
        """Raises ValueError for a value that is shortened, or that JSON cannot hold."""
        if shown is None or shown.startswith("error: "):
            return "object.absent"  # an error, so the result must not depend on it
        if shown == "optional.none()":
            return "object.?absent"
        if shown.startswith("optional("):
            return f"optional.of({self.reference(shown[9:-1])})"
        json.loads(shown)
        if re.match(r'\{"\w+Value":', shown):
            raise ValueError(shown)
        if shown not in self.values:
            self.values.append(shown)
        return f"object.shown[{self.values.index(shown)}]"

    def add(self, node):
        if not node["parts"] or node["value"].startswith("error: "):
            return
        first = node["parts"][0]
        if node["expression"].startswith(first["expression"] + ".orValue(") and first["value"] == node["value"]:
            return  # Kyverno's orValue() also takes a plain value, which a native policy cannot repeat
        between, rest = [], node["expression"]
        for part in node["parts"]:
            found = re.search(rf"(?<![\w.]){re.escape(part['expression'])}(?!\w)", rest)
            if not found:
                return
            between.append(rest[: found.start()])
            rest = rest[found.end() :]
        own = re.sub(STRING, "0", "#".join([*between, rest]))
        try:
            if re.fullmatch(r"[^#]*#?\)?\.(all|exists)\(\w+, #\)", own):
                body = node["parts"][-1]["value"]
                if body is None:  # the list is empty
                    return
                claim = self.reference(body)
            elif re.search(r"(?<![\w.?])(?!(in|true|false|null)\b)[a-zA-Z_]\w*\b(?!\()", own):
                return  # it reads a variable that has no line of its own
            else:
                claim = (
                    "".join(text + self.reference(part["value"]) for text, part in zip(between, node["parts"])) + rest
                )
            self.claims[f"dyn({claim}) == {self.reference(node['value'])}"] = node
        except ValueError:
            pass


class Explanations(Scenario):
    def document(self, *words):
        done = subprocess.run([BINARY, *words, "-o", "json"], cwd=self.root, capture_output=True, text=True)
        return json.loads(done.stdout)

    def explain(self, policy, objects, claims):
        self.write("objects.json", "\n".join(map(json.dumps, objects)))
        for decision in self.document("explain", policy, "-r", "objects.json")["decisions"]:
            for expression in decision["expressions"]:
                for node in nodes_of(expression["tree"]):
                    claims.add(node)

    def check(self, claims, at_least):
        self.assertGreaterEqual(len(claims.claims), at_least)
        policy, binding = native("claims")
        rule = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*"]}
        validations = [{"expression": text, "message": json.dumps(node)[:900]} for text, node in claims.claims.items()]
        policy["spec"] = {"matchConstraints": {"resourceRules": [rule]}, "validations": validations}
        self.write("claims.json", json.dumps(policy) + "\n" + json.dumps(binding))
        self.write(
            "values.json", json.dumps(obj("example.com/v1", "Shown", "all", shown=[*map(json.loads, claims.values)]))
        )
        self.cli("apply claims.json -r values.json -q", 0)

    def suites(self, *patterns):
        """Each policy of the library with the resources of its test."""
        if not LIBRARY.is_dir():
            self.skipTest(f"no kyverno-policies in {CORPUS} (see ./dev suites)")
        for test in sorted(path for one in patterns for path in LIBRARY.glob(one + "/**/kyverno-test.yaml")):
            written = next(yaml.load_all(test.read_text(), yaml.CSafeLoader))
            resources = [test.parent / name for name in written.get("resources", [])]
            if resources and all(path.is_file() for path in resources):
                yield test.parent / written["policies"][0], resources

    def results(self, policy, resources):
        return self.document("apply", policy, *(f"--resource={path}" for path in resources))["results"]

    def mixed_pods(self, policy, resources):
        """A Pod whose only container violates the policy, with two good containers around it in each way."""
        verdicts = {
            row["resource"]["name"]: row
            for row in sorted(self.results(policy, resources), key=lambda row: row["result"] == "fail")
            if row["resource"]["kind"] == "Pod"
        }
        pods = {"pass": [], "fail": []}
        for one in (one for path in resources for one in yaml.load_all(path.read_text(), yaml.CSafeLoader)):
            if one and one["kind"] == "Pod" and len(one.get("spec", {}).get("containers") or []) == 1:
                pods.get(verdicts.get(one["metadata"].get("name"), {}).get("result"), []).append(
                    json.loads(json.dumps(one, default=str))
                )
        for bad in pods["fail"][:2] if pods["pass"] else ():
            for position in range(3):
                containers = [pods["pass"][0]["spec"]["containers"][0] | {"name": name} for name in "ab"]
                containers.insert(position, bad["spec"]["containers"][0])
                yield bad | {"spec": bad["spec"] | {"containers": containers}}

    def test_library_is_explained_consistently(self):
        claims = Claims()
        for policy, resources in self.suites("*-cel", "*-vpol"):
            if pods := list(self.mixed_pods(policy, resources)):
                self.explain(policy, pods, claims)
        self.check(claims, 150)

    def assert_nine_in_ten(self, suites):
        paths = [
            row["location"].get("path") for suite in suites for row in self.results(*suite) if row["result"] == "fail"
        ]
        print(f"{sum(map(bool, paths))} of {len(paths)} failures point at a field")
        self.assertGreater(sum(map(bool, paths)), max(100, 0.9 * len(paths)))

    def test_library_points_at_fields(self):
        self.assert_nine_in_ten(self.suites("*-cel", "*-vpol"))

    def test_converted_library_points_at_fields(self):
        def converted():
            for policy, resources in self.suites("*"):
                done = subprocess.run([BINARY, "convert", policy, "--max-objects=1"], capture_output=True, text=True)
                if done.returncode == 0 and "ValidatingPolicy" in done.stdout:
                    self.write("converted.yaml", done.stdout)
                    yield "converted.yaml", resources

        self.assert_nine_in_ten(converted())

    def test_each_way_to_write_a_list_of_registries(self):
        claims = Claims()
        for position, container in enumerate(["containers[0]", "containers[1]", "initContainers[0]"]):
            images = ["good/app", "good/app"]
            images.insert(position, "bad/app")
            self.explain(STORED / "policies.yaml", [with_images(*images[:2], init=images[2:])], claims)
            paths = {
                row["policy"]: row["location"].get("path")
                for row in self.results(STORED / "policies.yaml", ["objects.json"])
            }
            self.assertGreater(len(paths), 8)
            self.assertEqual(paths, dict.fromkeys(paths, f"spec.{container}.image"))
        self.check(claims, 10)

    def test_enforced_conversion_points_at_each_container(self):
        self.write("classic.yaml", PINNED)
        self.write("policy.yaml", self.cli("convert classic.yaml --max-objects 1", 0))
        for position in range(3):
            workload = deployment()
            one = with_images(*("app:latest" if i == position else "app:1" for i in range(3)))
            workload["spec"]["template"]["spec"] = one["spec"]
            self.write("objects.yaml", one, workload)
            paths = [row["location"].get("path") for row in self.results("policy.yaml", ["objects.yaml"])]
            field = f"spec.containers[{position}].image"
            self.assertEqual(paths, [field, "spec.template." + field])

    def test_missing_item_is_blamed_on_the_list(self):
        self.write("pod.yaml", with_images("proxy", "app"))
        for loop in ("filter(c, c.image == 'proxy').size() == 2", "exists(c, c.image == 'logger')"):
            self.write("policy.yaml", validating("needs", "object.spec.containers." + loop))
            self.assertEqual(self.results("policy.yaml", ["pod.yaml"])[0]["location"]["path"], "spec.containers")

    def test_loop_shows_the_item_with_the_error(self):
        self.write("policy.yaml", validating("digits", "object.spec.containers.all(c, int(c.image) > 0)"))
        self.write("pod.yaml", with_images("1", "two", "3"))
        self.assertRegex(self.cli("explain policy.yaml -r pod.yaml", 1), r'c\.image += "two"')

    def test_stored_baseline_and_ignores_still_match(self):
        for name in ("policies.yaml", "pod.yaml", "ignored.yaml", "baseline.yaml"):
            self.write(name, (STORED / name).read_text())
        self.cli("apply policies.yaml -r ignored.yaml --allow-ignores --strict", 0)
        self.cli("apply policies.yaml -r pod.yaml --baseline baseline.yaml --strict", 0, absent="no longer")
        self.cli("apply policies.yaml -r pod.yaml --baseline new.yaml --update-baseline", 0)
        self.assertEqual(self.read("new.yaml"), self.read("baseline.yaml"))

    def test_ignore_at_the_shown_field_covers_only_that_field(self):
        def ignore(*images):
            text = (STORED / "pod.yaml").read_text()
            for image in images:
                text = text.replace(image, image + "  # portcullis:ignore * because it is old")
            self.write("pod.yaml", text)

        command = f"apply {STORED}/policies.yaml -r pod.yaml --allow-ignores"
        ignore("bad/one", "bad/two")
        self.cli(command + " --strict", 0)
        self.cli(command + " --baseline new.yaml --update-baseline", 0)
        self.assertNotIn("Pod/", self.read("new.yaml"))
        ignore("bad/one")
        rows = json.loads(self.cli(command + " -o json", 1))["results"]
        failed = {row["policy"]: row["location"]["path"] for row in rows if row["result"] == "fail"}
        self.assertEqual(failed, {row["policy"]: "spec.containers[2].image" for row in rows})
