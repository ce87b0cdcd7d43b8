"""No text of an input acts on a terminal or in a CI log, whichever command prints it.

Each round puts a drawn text into some of the names, values and file names of a small repository.
"""

import json
import re
import shutil
import subprocess

from policy_samples import merging
from scenario import BINARY, ROUNDS, SEED, Scenario, classic, obj, pod, validating

PIECES = ["\x1b[31m", "\x1b]0;title\x07", "\r", "\x9b2J", "\u202e", "\n::notice::x", "\n\u00a0::error::x", "##[group]"]
ACTIVE = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e]|^\s*::[a-z]|##\w*\[|^FORGED", re.MULTILINE)
OWN_ANNOTATION = re.compile(r"^::(error|warning|notice) (file|title)=", re.MULTILINE)
# The inputs stay valid with any text in these places.
FREE = ["annotation", "role", "test", "rule", "file", "directory", "expression", "message", "reason", "script"]
CHECKED = ["policy", "pod", "namespace", "condition", "audit", "label", "kind", "field", "version"]
APPLY = "apply policies -r apps --allow-ignores --show-ignored"
COLOURED = [
    APPLY + " --why cel",
    APPLY + " --strict -v --limit 1",
    APPLY + " -o table --detailed-results",
    "explain policies -r apps",
    "autogen policies",
    "check policies",
    "validate apps --strict",
    "test . --detailed-results --coverage",
    "diff before.yaml policies -r apps",
]
PLAIN = [
    APPLY + " -q",
    APPLY + " --fix --dry-run",
    *(f"{APPLY} -o {form}" for form in ("github", "markdown", "junit")),
    *(f"test . -o {form}" for form in ("markdown", "junit")),
    "migrate check policies",
    "convert policies --max-objects 5 -o converted",
    "cel eval [object.metadata.name] -r apps",
]


class Escaping(Scenario):
    def write_repository(self, places):
        shutil.rmtree(self.root)
        odd = "\nFORGED" + "".join(self.random.sample(PIECES, 5))

        def text(place, usual="a"):
            return usual + odd if place in places else usual

        cel = validating(text("policy", "cel"), f"object.spec.nodeName == '''{text('expression')}'''")
        cel["spec"]["matchConditions"] = [{"name": text("condition"), "expression": "true"}]
        cel["spec"]["auditAnnotations"] = [{"key": text("audit"), "valueExpression": "'x'"}]
        role = {
            "apiVersion": "rbac.authorization.k8s.io/v1",
            "kind": "Role",
            "namespace": "shop",
            "data": {"rules": []},
        }
        generates = classic("generates", generate=role | {"name": "{{ request.object.metadata.annotations.team }}"})
        pattern = {"metadata": {"labels": {text("label"): "?*"}}}
        denies = classic("denies", validate={"message": text("message"), "pattern": pattern})
        denies["spec"]["rules"][0]["name"] = text("rule")[:40]
        sweep = {"schedule": "* * * * *", "match": {"any": [{"resources": {"kinds": ["Role"]}}]}}
        deletes = obj("kyverno.io/v2", "ClusterCleanupPolicy", "deletes", spec=sweep)
        mutates = merging("mutates", {"metadata": {"annotations": {"added": text("annotation")}}})
        policies, apps = (f"{top}/{text('directory')}/{text('file')}.yaml" for top in ("policies", "apps"))
        self.write(policies, cel, generates, denies, deletes, mutates)
        self.write("before.yaml", validating("cel", "true"))
        web = pod(text("pod", "web"), **{text("field", "nodeName"): "node"})
        notes = {"team": text("annotation"), "portcullis/ignore": "cel because " + text("reason")}
        web["metadata"] |= {"namespace": text("namespace", "shop"), "annotations": notes}
        script = "::notice::x" if "script" in places else "x"
        plain = f"apiVersion: v1\nkind: Pod\nmetadata:\n  name: b\n  annotations:\n    team: |\n      {script}\n"
        plain += f"spec: {json.dumps(pod()['spec'])}\n"
        self.write(apps, web, plain, obj(role["apiVersion"], text("kind", "Role"), text("role")))
        result = {"policy": "denies", "rule": text("rule")[:40], "kind": "Pod", "resources": [text("pod", "web")]}
        fields = {"policies": [policies], "resources": [apps], "results": [result | {"result": "pass"}]}
        self.write("kyverno-test.yaml", obj("cli.kyverno.io/v1alpha1", "Test", text("test"), **fields))
        self.write("portcullis.yaml", {"kubernetesVersion": text("version", "1.34")})

    def output(self, command):
        words = [BINARY, *command.split()]
        done = subprocess.run(words, cwd=self.root, capture_output=True, timeout=600, check=False)
        self.assertIn(done.returncode, (0, 1, 2, 3), command)
        return (done.stdout + done.stderr).decode()

    def assert_inert(self, command, places):
        out = self.output(command)
        shown = OWN_ANNOTATION.sub("", out) if "github" in command else out
        if found := ACTIVE.search(shown):
            self.fail(f"seed {SEED}, {places}: {command}: {shown[max(found.start() - 150, 0) : found.end() + 30]!r}")
        return out

    def test_valid_inputs(self):
        self.write_repository(FREE)
        for command in COLOURED + PLAIN:
            with self.subTest(command):
                out = self.assert_inert(command, FREE)
                if command.split()[0] not in (
                    "check",
                    "validate",
                    "migrate",
                    "convert",
                ):  # these have nothing to report
                    self.assertIn("FORGED", out)
                if command in COLOURED:
                    self.assertEqual(re.sub(r"\x1b\[\d+m", "", self.output(command + " --color always")), out)

    def test_drawn_places(self):
        for checked in self.random.sample(CHECKED, min(ROUNDS, len(CHECKED))):
            places = [checked, *self.random.sample(FREE, 3)]
            self.write_repository(places)
            for command in COLOURED + PLAIN:
                with self.subTest(command):
                    self.assert_inert(command, places)

    def test_a_name_stays_on_its_line(self):
        self.write_repository(["role", "test", "file", "directory"])
        for command in COLOURED + PLAIN:
            with self.subTest(command):
                self.assertNotRegex(self.output(command), r"(\n|<br>|&#10;|%0A) *FORGED")

    def test_a_diff_of_a_windows_file_still_applies(self):
        self.write("policy.yaml", merging("label", {"metadata": {"labels": {"team": "shop"}}}))
        lines = [
            "\ufeffmetadata:",
            "  name: web",
            "apiVersion: v1",
            "kind: Pod",
            f"spec: {json.dumps(pod()['spec'])}",
            "",
        ]
        (self.root / "pod.yaml").write_bytes("\r\n".join(lines).encode())
        (self.root / "fix.diff").write_bytes(self.output("apply policy.yaml -r pod.yaml --fix --dry-run").encode())
        self.git("apply fix.diff")
        self.assertIn(b"team: shop\r\n", (self.root / "pod.yaml").read_bytes())
