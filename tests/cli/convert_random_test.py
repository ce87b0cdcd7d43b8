"""Seeded random classic policies against their conversions, on random objects, for CREATE and UPDATE.

The search inside `convert` is cut to one object, so that it cannot hide a wrong conversion by declining it.
"""

import json

from drawn_predicates import draw_conditions, draw_document
from scenario import ROUNDS, Scenario, classic, deployment, obj

TEXTS = ["a", "b", "ab", "web", "1", "5", "1.0", "true", "10m"]
IMAGES = ["a:1", "a:latest", "reg.io/a", "reg.io/b:1", "b"]
MEMORY = ["64Mi", "1Gi", "1024Mi", "2G"]
# The fields that policies speak of: a map, a list of one item, or the values of a scalar.
CONTAINER = {
    "name": tuple(TEXTS[:4]),
    "image": tuple(IMAGES),
    "workingDir": ("/a", "*", "a?", "5"),
    "args": [("a", "b", "*", "5")],
    "securityContext": {
        "privileged": (True, False),
        "runAsUser": (0, 5, 1000),
        "capabilities": {"add": [("ALL", "KILL", "K*")]},
    },
    "resources": {"limits": {"memory": tuple(MEMORY)}},
    "env": [{"name": ("A", "B"), "value": tuple(TEXTS)}],
}
POD = {
    "metadata": {
        "labels": {"team": tuple(TEXTS), "tier": tuple(TEXTS)},
        "annotations": {"note": (*TEXTS, "", "a*", "1h")},
    },
    "spec": {
        "containers": [CONTAINER],
        "initContainers": [CONTAINER],
        "hostPID": (True, False),
        "activeDeadlineSeconds": (1, 5, 60),
        "nodeSelector": {"zone": tuple(TEXTS)},
    },
}
REQUIRED = {"metadata", "spec", "containers", "name", "image"}
TERMS = [
    "*",
    "?*",
    "a*",
    "*:latest",
    "!*:latest",
    "reg.io/*",
    "a | b",
    "!a & !b",
    ">1",
    "<=5",
    "1-10",
    "1!-5",
    "<=1Gi",
    ">=10m",
    "?",
    "false",
]
OPERATORS = ["Equals", "NotEquals", "AnyIn", "AllIn", "AnyNotIn", "AllNotIn", "GreaterThan", "LessThanOrEquals"]
OPTIONAL_TEXTS = [
    f"request.object.{path}"
    for path in (
        "metadata.labels.team",
        "metadata.annotations.note",
        "metadata.labels.tier",
        "spec.initContainers[0].name",
    )
]
IMAGE_QUERIES = [
    "images.*.*.PART[]",
    "images.[containers, initContainers][].*.PART[]",
    "[images.containers.*, images.initContainers.*][].PART",
    "values(images.initContainers || `{}`)[].PART",
    "keys(images.containers)",
    "length(images.initContainers || `{}`)",
    "request.object.spec.containers[].image_normalize(image)",
    "image_normalize(request.object.metadata.annotations.note || 'a')",
]


def as_stored(value):
    """Without the null and empty fields that the API server drops."""
    if isinstance(value, list):
        return [as_stored(item) for item in value]
    return (
        {key: as_stored(part) for key, part in value.items() if part not in (None, "", [])}
        if isinstance(value, dict)
        else value
    )


class Random(Scenario):
    def some(self, items, most):
        return self.random.sample(sorted(items), self.random.randint(1, min(most, len(items))))

    def value(self, model):
        if isinstance(model, dict):
            return {
                key: self.value(part) for key, part in model.items() if key in REQUIRED or self.random.random() < 0.6
            }
        if isinstance(model, tuple):
            return self.random.choice(model)
        items = [self.value(model[0]) for _ in range(self.random.randint(1, 2))]
        return list({item["name"]: item for item in items}.values()) if isinstance(model[0], dict) else items

    def workload(self, name, kind):
        template = self.value(POD)
        for container in template["spec"].get("initContainers", []):
            container["name"] += "-init"
        if kind == "Pod":
            return obj("v1", "Pod", name, **template)
        template["metadata"].setdefault("labels", {})["app"] = "web"
        return deployment(name, template=template)

    def pattern(self, model, anchors):
        if isinstance(model, dict):
            return {
                self.random.choice(anchors).format(key): self.pattern(model[key], anchors)
                for key in self.some(model, 2)
            }
        if isinstance(model, list):
            return [self.pattern(model[0], anchors)]
        return self.random.choice(model if self.random.random() < 0.5 else TERMS)

    def path(self, model, root):
        """A JMESPath expression, and the values that it may have."""
        is_projected = False
        while not isinstance(model, tuple):
            if isinstance(model, dict):
                key = self.random.choice(sorted(model))
                root, model = f"{root}.{key}", model[key]
            else:
                step = self.random.choice(
                    ["[]", "[]", "[0]", "[?name == 'a']" if isinstance(model[0], dict) else "[*]"]
                )
                root, model, is_projected = root + step, model[0], is_projected or step != "[0]"
        return root, model, is_projected

    def condition(self, model=POD, root="request.object"):
        path, values, is_list = self.path(model, root)
        path += self.random.choice(
            ["", " || `[]`", " || `[]` | length(@)"] if is_list else ["", " || ''", " || 'a'", " || `0`"]
        )
        operator = self.random.choice(OPERATORS)
        pool = [0, 1, 2] if "length" in path else [*values, "a*"]
        value = self.random.sample(pool, 2) if "In" in operator else self.random.choice(pool)
        key = "{{ " + path + " }}"
        return dict(
            zip(("key", "value"), (key, value) if self.random.random() < 0.85 else (value, key), strict=True),
            operator=operator,
        )

    def conditions(self, *where):
        return {
            form: [self.condition(*where) for _ in range(self.random.randint(1, 2))]
            for form in self.some({"any", "all"}, 2)
        }

    def validate(self):
        anchors = ["{}", "{}", "{}", "=({})", "=({})", "({})", "<({})", "X({})"]
        element = self.random.choice(
            [
                {"pattern": self.pattern(CONTAINER, anchors)},
                {"deny": {"conditions": self.conditions(CONTAINER, "element")}},
            ]
        )
        others = {key: part for key, part in POD["spec"].items() if key != "nodeSelector"}
        lists = [
            "request.object.spec.containers",
            "request.object.spec.initContainers",
            "request.object.spec.[initContainers, containers][]",
        ]
        return self.random.choice(
            [
                {"pattern": {"spec": self.pattern(POD["spec"], anchors)}},
                {
                    "pattern": {
                        "metadata": {
                            "labels": {self.random.choice(anchors).format("team"): self.random.choice(TERMS + TEXTS)}
                        }
                    }
                },
                {"pattern": {"spec": {"^(containers)": [self.pattern(CONTAINER, anchors[:5])]}}},
                {
                    "pattern": {
                        "spec": {
                            "=(nodeSelector)": {"<(zone)": self.random.choice(TEXTS)},
                            **self.pattern(others, anchors[2:]),
                        }
                    }
                },
                {"anyPattern": [{"spec": self.pattern(POD["spec"], anchors)} for _ in range(2)]},
                {"deny": {"conditions": self.conditions()}},
                {"foreach": [{"list": self.random.choice(lists), **element}]},
            ]
        )

    def patch(self, model):
        if not isinstance(model, dict):
            return self.value(model)
        return {
            self.random.choice(["{}", "{}", "+({})"]).format(key): self.patch(model[key])
            for key in self.some(model.keys() - {"name"}, 2)
        }

    def mutate(self):
        chooser = self.random.choice([{"(name)": "*"}, {"(image)": "*:latest"}, {"name": "a", "image": "b"}])
        item = {**self.patch({key: part for key, part in CONTAINER.items() if key != "image"}), **chooser}
        each = {"spec": {"containers": [{"name": "{{ element.name }}", **self.patch(CONTAINER)}]}}
        operation = {
            "op": "add",
            "path": self.random.choice(
                ["/spec/containers/0/args/-", "/metadata/labels/tier", "/spec/nodeSelector/zone"]
            ),
            "value": "b",
        }
        return self.random.choice(
            [
                {
                    "patchStrategicMerge": {
                        "metadata": self.patch(POD["metadata"]),
                        "spec": {self.random.choice(["containers", "initContainers"]): [item]},
                    }
                },
                {"foreach": [{"list": "request.object.spec.containers", "patchStrategicMerge": each}]},
                {
                    "patchStrategicMerge": self.patch(
                        {**POD, "spec": {"securityContext": {"runAsUser": (0, 5)}, "hostPID": (True, False)}}
                    )
                },
                {"patchesJson6902": json.dumps([operation, {"op": "remove", "path": "/metadata/annotations/note"}])},
            ]
        )

    def policy(self, name, **body):
        if self.random.random() < 0.25:
            body["preconditions"] = self.conditions()
        if self.random.random() < 0.2:
            body["exclude"] = {
                "any": [{"resources": {"selector": {"matchLabels": {"tier": self.random.choice(["a", "a*"])}}}}]
            }
        policy = classic(name, **body)
        if self.random.random() < 0.3:
            policy["metadata"]["annotations"] = {"pod-policies.kyverno.io/autogen-controllers": "none"}
        return policy

    def converted(self, policies):
        """Writes those that are valid and converted to old.yaml, and their conversions to new.yaml."""
        self.write("all.yaml", *policies)
        self.write("new.yaml", self.run_convert())
        names = {line.split()[1] for line in self.read("new.yaml").splitlines() if line.startswith("  name: ")}
        self.write("old.yaml", *(policy for policy in policies if policy["metadata"]["name"] in names))
        return names

    def run_convert(self):
        return self.cli("convert all.yaml --max-objects 1 --keep-init-order", None, absent="the conversion ")

    def results(self, policies, flags):
        return json.loads(self.cli(f"apply {policies} -r objects.yaml -o json --validate=off {flags}", None))

    def write_objects(self, count):
        kinds = [self.random.choice(["Pod", "Pod", "Deployment"]) for _ in range(count)]
        for file in ("objects.yaml", "before.yaml"):
            self.write(file, *(self.workload(f"o{i}", kind) for i, kind in enumerate(kinds)))

    def image_check(self):
        key = self.random.choice(IMAGE_QUERIES).replace("PART", self.random.choice(["registry", "tag", "name"]))
        value = self.random.sample(
            ["docker.io", "reg.io", "latest", "a", "1", "2", "docker.io/*:latest", "reg.io/b:1"], 4
        )
        return {
            "deny": {
                "conditions": {
                    "all": [
                        {"key": "{{ " + key + " }}", "operator": self.random.choice(OPERATORS[2:6]), "value": value}
                    ]
                }
            }
        }

    def fallback_patch(self):
        """Its variables are null for some objects."""
        first, second = ("{{ " + " || ".join(self.random.sample(OPTIONAL_TEXTS, 2)) + " }}" for _ in range(2))
        parts = {
            "tolerations": [{"key": "pool", "value": first}],
            self.random.choice(["nodeSelector", "+(nodeSelector)"]): {"+(zone)": first, "rack": second},
            "+(hostname)": first,
            "imagePullSecrets": [{"name": second}],
            "containers": [
                {
                    "name": self.random.choice(["a", "{{ request.object.spec.containers[0].name }}"]),
                    "image": "b",
                    "workingDir": first,
                    "env": [{"name": self.random.choice(["A", first]), "value": second}],
                }
            ],
        }
        return {"patchStrategicMerge": {"spec": {key: parts[key] for key in self.some(parts, 3)}}}

    def test_validations(self):
        self.compare_validations(self.validate, ROUNDS)

    def test_validations_that_ignore_errors(self):
        self.compare_validations(self.validate, (ROUNDS + 2) // 3, "Ignore")

    def test_groups_of_images(self):
        self.compare_validations(self.image_check, (ROUNDS + 2) // 3)

    def test_mutations(self):
        self.compare_mutations(self.mutate)

    def test_fallback_values(self):
        self.compare_mutations(self.fallback_patch)

    def test_responses_of_a_service(self):
        call = {"service": {"url": "http://127.0.0.1:1/{{ request.object.metadata.name }}"}}
        policies = [
            classic(
                f"p{i}",
                "ConfigMap",
                context=[{"name": "answer", "apiCall": call}],
                validate={"deny": {"conditions": draw_conditions(self.random, "answer.")}},
            )
            for i in range(4 * ROUNDS)
        ]
        self.assertEqual(len(self.converted(policies)), len(policies))
        answers = [(200, draw_document(self.random)) for _ in range(30)] + [(500, draw_document(self.random))]
        self.write("objects.yaml", *(obj("v1", "ConfigMap", f"o{i}") for i in range(len(answers))))
        mocks = [
            {"url": f"http://127.0.0.1:1/o{i}", "response": {"statusCode": status, "body": body}}
            for i, (status, body) in enumerate(answers)
        ]
        results = [{"policy": policy["metadata"]["name"], "result": "pass"} for policy in policies]
        denied = []
        for side in ("old.yaml", "new.yaml"):
            self.write(
                "kyverno-test.yaml",
                obj(
                    "cli.kyverno.io/v1alpha1",
                    "Test",
                    "t",
                    policies=[side],
                    resources=["objects.yaml"],
                    apiCallResponses=mocks,
                    results=results,
                ),
            )
            denied.append(
                {
                    (row["policy"], row["resource"])
                    for row in json.loads(self.cli("test . -o json", 1))["tests"][0]["rows"]
                    if row["actual"] != "pass"
                }
            )
        self.assertLess(len(denied[0]), len(policies) * len(answers))
        self.assertEqual(denied[1], denied[0])

    def test_preconditions_of_generate_rules(self):
        def generate(name):
            return {
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "name": name + "-{{ request.object.metadata.name }}",
                "namespace": "shop",
                "data": {},
            }

        self.converted(
            [
                classic(
                    f"p{i}", preconditions={"any": [self.condition(), self.condition()]}, generate=generate(f"p{i}")
                )
                for i in range(4 * ROUNDS)
            ]
        )
        self.write_objects(30)
        old, new = (
            {row for row in self.verdicts(f"apply {side} -r objects.yaml --validate=off") if row[2] != "skip"}
            for side in ("old.yaml", "new.yaml")
        )
        self.assertEqual({row[2] for row in old}, {"pass", "error"})
        self.assertEqual(new, {row for row in old if row[2] == "pass"})

    def compare_validations(self, validate, rounds, failure_policy="Fail"):
        denials = ("fail", "error") if failure_policy == "Fail" else ("fail",)
        for _ in range(rounds):
            policies = [self.policy(f"p{i}", validate=validate()) for i in range(12)]
            self.assertGreater(
                len(
                    self.converted(
                        [one | {"spec": one["spec"] | {"failurePolicy": failure_policy}} for one in policies]
                    )
                ),
                8 if failure_policy == "Fail" else 5,
            )
            self.write_objects(40)
            for flags in ("", "--operation UPDATE --old before.yaml"):
                old, new = (
                    {
                        (r["policy"], r["resource"]["name"])
                        for r in self.results(side, flags)["results"]
                        if r["result"] in denials
                    }
                    for side in ("old.yaml", "new.yaml")
                )
                self.assertTrue(old)
                self.assertEqual(
                    sorted(old ^ new),
                    [],
                    flags
                    + "\n"
                    + "".join(
                        text
                        for text in self.read("old.yaml").split("---\n")
                        if any(f"name: {p}\n" in text for p, _ in old ^ new)
                    ),
                )

    def compare_mutations(self, mutate):
        changed = 0
        for _ in range(3 * ROUNDS):
            if not self.converted([self.policy("p", mutate=mutate())]):
                continue
            self.write_objects(15)
            for flags in ("", "--operation UPDATE --old before.yaml"):
                old, new = (self.results(side, flags) for side in ("old.yaml", "new.yaml"))
                errors = [
                    [r["resource"]["name"] for r in side["results"] if r["result"] == "error"] for side in (old, new)
                ]
                self.assertEqual(errors[1], errors[0], self.read("old.yaml"))
                for before, after in zip(old["patched"], new["patched"], strict=False):
                    # A classic rule that runs twice adds a pull secret with an empty name twice. The conversion must add it once.
                    if before["object"]["spec"].get("imagePullSecrets") == [{}, {}]:
                        before["object"]["spec"]["imagePullSecrets"].pop()
                        before["object"], after["object"] = as_stored(before["object"]), as_stored(after["object"])
                self.assertEqual(
                    [p["object"] for p in new["patched"]], [p["object"] for p in old["patched"]], self.read("old.yaml")
                )
                changed += len(old["patched"])
        self.assertGreater(changed, 0)
