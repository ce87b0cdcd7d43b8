"""Respelling a policy changes no finding of `migrate check` or `check`, nothing in its account, no conversion, and nothing that a search finds."""

import json
import re

from policy_samples import GIVE_AWAY, QUIET, TEAM, deny, each_container, merging, mutating, with_spec
from scenario import ROOT, ROUNDS, Scenario, classic, validating

import yaml

# Kyverno finds `object.spec`, `object.metadata` and `request.userInfo` by their text, so another spelling of those is another policy.
CEL_TOKEN = re.compile(
    r"""'[^'"\\]*'|"(?:[^"\\]|\\.)*"|r?'(?:[^'\\]|\\.)*'|\w*bject\.(?:spec|metadata)\b|\d+\.\d+|\w+|\.\?|\[\?|[=!<>]=|&&|\|\||\S"""
)
JMESPATH_TOKEN = re.compile(r"""'[^']*'|"[^"]*"|`[^`]*`|\.[A-Za-z]\w*\b(?!\()|[(,)]""")
PATCH = "- op: add\n  path: /spec/tolerations/-\n  value: {key: '" + TEAM + "'}"
MORE = [
    classic("appends", mutate={"patchesJson6902": PATCH}),
    classic(
        "appends-once",
        preconditions={
            "all": [
                {"key": "a", "operator": "AnyNotIn", "value": "{{ request.object.spec.tolerations[].key || `[]` }}"}
            ]
        },
        mutate={"patchesJson6902": PATCH},
    ),
    each_container({"imagePullPolicy": "Always"}),
    merging("copies", {"metadata": {"annotations": {"team": TEAM}}}),
    classic(
        "message",
        validate={"message": "{{ request.object.metadata.name }} is wrong", "pattern": {"spec": {"hostPID": False}}},
    ),
    classic("user", validate=deny("{{ request.userInfo.username }}", "NotEquals", "system:serviceaccount:kyverno:*")),
    classic(
        "authored",
        "ConfigMap",
        validate={
            "cel": {
                "expressions": [
                    {"expression": "has(object.data) && object.data.all(k, k != 'a') || object.apiVersion == 'v2'"}
                ]
            }
        },
    ),
    classic(
        "looks-up",
        context=[
            {
                "name": "pods",
                "apiCall": {"urlPath": "/api/v1/namespaces/{{ request.namespace }}/pods", "jmesPath": "length(items)"},
            }
        ],
        validate=deny("{{ pods }}", "GreaterThan", 3),
    ),
    with_spec(
        validating("calls", "http.Get(variables.url + '/a').ok == true"),
        variables=[{"name": "url", "expression": "'https://inventory.tools.svc:8443'"}],
    ),
    validating("gets", "resource.Get('v1', 'configmaps', 'a', 'b').data.a == image.GetMetadata('a').digest"),
    mutating("blind", "[JSONPatch{op: 'add', path: '/spec/tolerations/-', value: {'key': 'a'}}]"),
]


def samples():
    documents = [
        one for group in (*GIVE_AWAY.values(), *QUIET.values()) for one in group if one["kind"] != "PolicyException"
    ] + MORE
    for path in sorted((ROOT / "examples").rglob("*.yaml")):
        if re.search(r"^kind: (Cluster|Validating|Mutating|Generating)Policy$", path.read_text(), re.M):
            documents += [
                one
                for one in yaml.safe_load_all(path.read_text())
                if one and "kyverno.io/" in one["apiVersion"] and one["kind"].endswith("Policy")
            ]
    return [one | {"metadata": one["metadata"] | {"name": f"p{number}"}} for number, one in enumerate(documents)]


class Respelling(Scenario):
    def space(self):
        return self.random.choice(["", " ", "  "])

    def cel(self, text):
        def respelled(token):
            is_plain = re.fullmatch(r"""'[^'"\\]*'""", token) and self.random.random() < 0.5
            return f'"{token[1:-1]}"' if is_plain else token

        return (
            text
            if "//" in re.sub(r"'[^']*'", "", text)
            else " ".join(self.space() + respelled(token) for token in CEL_TOKEN.findall(text))
        )

    def jmespath(self, text):
        def respelled(token):
            if token[0] == ".":
                return (
                    f'."{token[1:]}"'
                    if token not in (".object", ".oldObject", ".spec", ".metadata", ".userInfo")
                    and self.random.random() < 0.3
                    else token
                )
            return token + self.space() if token in "(," else token

        return JMESPATH_TOKEN.sub(lambda found: respelled(found[0]), text)

    def variables(self, text):
        # `{{-` is one token.
        return re.sub(
            r"\{\{(?!-)\s*([^{}]*?)\s*\}\}",
            lambda found: "{{" + self.space() + self.jmespath(found[1]) + self.space() + "}}",
            text,
        )

    def respell(self, value, key=""):
        if isinstance(value, dict):
            return {
                name: member if name == "metadata" and not key else self.respell(member, name)
                for name, member in value.items()
            }
        if isinstance(value, list):
            return [self.respell(item, key) for item in value]
        if not isinstance(value, str):
            return value
        if key == "patchesJson6902" and not re.search(r": *\{\{", value):
            operations = yaml.safe_load(value)
            value = self.random.choice(
                [json.dumps(operations), yaml.safe_dump(operations, default_style="'", width=999), value]
            )
            return re.sub(
                r"\{\{ *(.*?) *\}\}", lambda found: "{{" + self.space() + found[1] + self.space() + "}}", value
            )
        return self.cel(value) if key in ("expression", "messageExpression") else self.variables(value)

    def write_respelled(self, path, documents):
        styles = [
            json.dumps,
            lambda one: yaml.safe_dump(one, default_flow_style=True, sort_keys=False),
            lambda one: yaml.safe_dump(one, sort_keys=False, width=30),
        ]
        self.write(
            path, *(self.random.choice(styles)(self.respell(json.loads(json.dumps(one)))) + "\n" for one in documents)
        )

    def hold(self, documents, outcome, at_least=11):
        self.write("policies.yaml", *documents)
        expected, written = outcome(), self.read("policies.yaml")
        self.assertGreaterEqual(len(expected), at_least)
        for _ in range(ROUNDS):
            self.write_respelled("policies.yaml", documents)
            self.assertNotEqual(self.read("policies.yaml"), written)
            actual = outcome()
            for before, after in zip(expected, actual):
                self.assertEqual(before, after)
            self.assertEqual(len(actual), len(expected))

    def test_empty_members(self):
        """Go clients write them into each classic rule."""
        empty = {
            "exclude": {"resources": {}},
            "validate": {},
            "mutate": {},
            "generate": {"clone": {}, "cloneList": {}},
            "verifyImages": [],
        }
        digests = classic(
            "digests",
            verifyImages=[{"imageReferences": ["*"], "mutateDigest": False, "verifyDigest": True, "required": False}],
        )
        documents = [digests, *(one for one in samples() if one["kind"] == "ClusterPolicy")]

        def outcomes(policies):
            self.write("policies.yaml", *policies)
            results = json.loads(self.cli(f"apply policies.yaml -r {ROOT}/examples/shop -o json", None))["results"]
            return [
                [(one["policy"], one.get("rule"), one["result"]) for one in results],
                json.loads(self.cli("migrate check policies.yaml -o json", 1))["findings"],
                list(yaml.safe_load_all(self.cli("convert policies.yaml --max-objects 10", None))),
            ]

        expected = outcomes(documents)
        self.assertIn(("digests", "fail"), [(policy, result) for policy, _, result in expected[0]])
        padded = [
            with_spec(
                one,
                rules=[empty | rule | {"match": {"resources": {}} | rule["match"]} for rule in one["spec"]["rules"]],
            )
            for one in documents
        ]
        for before, after in zip(expected, outcomes(padded)):
            self.assertEqual(before, after)

    def test_findings(self):
        self.hold(samples(), lambda: json.loads(self.cli("migrate check policies.yaml -o json", 1))["findings"])

    def test_accounts(self):
        def accounts():
            rules = json.loads(self.cli("migrate check policies.yaml --rules", 0))
            for write in (write for rule in rules for write in rule["writes"]):
                write["value"] = write["value"] and json.loads(write["value"])
            return [
                {key: value for key, value in rule.items() if key not in ("spec", "document", "fields")}
                for rule in rules
            ]

        self.hold(samples(), accounts)

    def test_warnings(self):
        def warnings():
            """Without the expression that a message quotes."""
            found = json.loads(self.cli("check policies.yaml -o json", 0))["diagnostics"]
            return [(one["path"], re.sub(r"<input>:\d+:\d+|\n.*", "", one["message"])) for one in found]

        self.hold(samples(), warnings, at_least=2)

    def test_searches(self):
        def counterexamples():
            self.cli("diff other.yaml policies.yaml --search --max-objects 100 --counterexamples found.yaml", 1)
            return self.read("found.yaml").splitlines()

        self.write("other.yaml", classic("other", "Node", validate={"pattern": {"metadata": {"name": "*"}}}))
        self.hold(samples(), counterexamples)

    def test_conversions(self):
        def converted():
            """An author's own CEL and messages are copied as they are spelled."""
            text = self.cli("convert policies.yaml --max-objects 10", None)
            comments = [line for line in text.splitlines() if line.startswith("#")]
            return [
                re.sub(r"""\s|\\n|\\?["']""", "", json.dumps(one)) for one in (*yaml.safe_load_all(text), *comments)
            ]

        self.hold([one for one in samples() if one["kind"] == "ClusterPolicy"], converted)
