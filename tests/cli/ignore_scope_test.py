"""An inline ignore hides only its own field, or else the run says what it could not verify."""

import json

from scenario import ROUNDS, SEED, Scenario, classic, native, validating

IGNORE = "  # portcullis:ignore p because it is known"
APPLY = "apply policy.yaml -r pod.yaml --allow-ignores --strict"
WARNING = "the ignore may hide other violations"
# A container's field: what a rule demands of it in CEL, a right value, and a wrong one. None is absence.
FIELDS = {
    "image": ("c.image.matches('^.+:v[0-9]+$')", "web:v1", "web:latest"),
    "workingDir": ("c.?workingDir.orValue('').matches('^/[a-c]{3}$')", "/abc", "/root"),
    "tty": ("!c.?tty.orValue(false)", None, "true"),
    "stdin": ("c.?stdin.orValue(false)", "true", None),
    "imagePullPolicy": ("c.imagePullPolicy == 'Never'", "Never", "Always"),
}
NO_HOST = "!object.spec.?hostPID.orValue(false)"
BOTH = f"object.spec.containers.all(c, {FIELDS['image'][0]} && {FIELDS['tty'][0]})"


def manifest(*containers, name="web", host=False):
    text = f"apiVersion: v1\nkind: Pod\nmetadata: {{name: {name}}}\nspec:\n  containers:\n"
    for i, fields in enumerate(containers):
        text += f"  - name: c{i}\n"
        text += "".join(f"    {key}: {value}\n" for key, value in ({"image": "web:v1"} | fields).items() if value)
    return text + ("  hostPID: true\n" if host else "")


class IgnoreScope(Scenario):
    def draw_policy(self, keys):
        """Demands the fields of each container, and no hostPID."""
        demands = [FIELDS[key][0] for key in keys]
        each = "object.spec.containers.all(c, {})".format
        expressions = self.random.choice(
            [
                [each(" && ".join([*demands, NO_HOST]))],
                [each(" && ".join(demands)) + " && " + NO_HOST],
                [" && ".join([*map(each, demands), NO_HOST])],
                [*map(each, demands), NO_HOST],
            ]
        )
        in_rule = classic("p", validate={"cel": {"expressions": [{"expression": one} for one in expressions]}})
        return self.random.choice([[validating("p", *expressions)], native("p", *expressions), [in_rule]])

    def draw_pod(self, name, keys):
        """Has several ignored violations, and exactly one without an ignore."""
        containers = [{key: FIELDS[key][1] for key in keys} for _ in range(self.random.randint(1, 3))]
        places = [(container, key) for container in containers for key in keys]
        (container, key), *ignored = self.random.sample(places, min(len(places), self.random.randint(2, 4)))
        host = self.random.random() < 0.25
        if not host:
            container[key] = FIELDS[key][2]
        for container, key in ignored:
            if FIELDS[key][2]:
                container[key] = FIELDS[key][2] + IGNORE
        return manifest(*containers, name=name, host=host)

    def test_a_violation_without_an_ignore_never_passes_silently(self):
        warned = 0
        for _ in range(ROUNDS * 5):
            keys = self.random.sample(sorted(FIELDS), self.random.randint(2, 4))
            self.write("policy.yaml", *self.draw_policy(keys))
            pods = {f"p{i}": self.draw_pod(f"p{i}", keys) for i in range(12)}
            for name, text in pods.items():
                self.write(f"pods/{name}.yaml", text)
            report = json.loads(self.cli("apply policy.yaml -r pods --allow-ignores -o json", None))
            failed = {row["resource"]["name"] for row in report["results"] if row["result"] == "fail"}
            unverified = {one["file"] for one in report.get("diagnostics", []) if WARNING in one["message"]}
            warned += len(unverified)
            for name in pods.keys() - failed:
                self.assertIn(f"pods/{name}.yaml", unverified, f"seed {SEED}\n{self.read('policy.yaml')}{pods[name]}")
        self.assertGreater(warned, 0)

    def test_the_warning_fails_only_a_strict_run(self):
        self.write("policy.yaml", validating("p", BOTH))
        self.write("pod.yaml", manifest({"image": "web:latest" + IGNORE, "tty": "true"}))
        self.cli(APPLY, 3, "pod.yaml:7:", WARNING, "also reads spec.containers[0].tty")
        self.cli(APPLY.removesuffix(" --strict"), 0, WARNING)

    def test_ignores_that_cover_all_that_is_read_give_no_warning(self):
        self.write("policy.yaml", validating("p", BOTH))
        wrong = manifest({"image": "web:latest", "tty": "true"}, {})
        for text in (
            wrong.replace("c0", "c0" + IGNORE),
            wrong.replace("containers:", "containers:" + IGNORE),
            IGNORE.strip() + "\n" + wrong,
        ):
            self.write("pod.yaml", text)
            self.cli(APPLY, 0)

    def test_an_ignore_that_the_rule_never_reaches_is_unused(self):
        self.write("policy.yaml", validating("p", BOTH))
        for value in "false", "true":
            self.write("pod.yaml", manifest({"image": "web:latest" + IGNORE, "tty": value + IGNORE}))
            self.cli(APPLY, 3, "pod.yaml:8:", "unused ignore", "one ignore above both fields")

    def test_a_rule_about_one_field_gives_no_warning(self):
        ignored = {"image": "web:latest" + IGNORE}
        lists = "(object.spec.containers + object.spec.?initContainers.orValue([]))"
        matches = {"key": "{{ regex_match(':v[0-9]+$', element.image) }}", "operator": "Equals", "value": False}
        loop = {
            "list": "request.object.spec.[containers, initContainers][]",
            "deny": {"conditions": {"all": [matches]}},
        }
        for policy in (
            validating("p", f"{lists}.all(c, {FIELDS['image'][0]})"),
            classic("p", validate={"foreach": [loop]}),
        ):
            self.write("policy.yaml", policy)
            for more in "", "  initContainers: [{name: init, image: 'web:v1'}]\n":
                self.write("pod.yaml", manifest(ignored, {}, ignored) + more)
                self.cli(APPLY, 0)

    def test_a_baseline_accepts_the_other_fields_only_as_they_are(self):
        self.write("policy.yaml", validating("p", BOTH))
        self.write("pod.yaml", manifest({"image": "web:latest" + IGNORE}))
        self.cli(APPLY + " --baseline known.yaml --update-baseline", 0)
        self.cli(APPLY + " --baseline known.yaml", 0, absent=WARNING)
        self.write("pod.yaml", manifest({"image": "web:latest" + IGNORE, "tty": "true"}))
        self.cli(APPLY + " --baseline known.yaml", 3, WARNING)
