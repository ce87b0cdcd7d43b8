"""The chart lets the webhook look up Secrets only for known callers, and `create chart-values` says so beforehand. Needs helm."""

import subprocess

from scenario import PINNED, ROOT, Scenario, classic

ADVICE = "the chart will refuse these values"
SECRETS = {"lookUp": ["secrets"]}
READ = {"apiGroups": [""], "resources": ["secrets"], "verbs": ["get"]}
CONTROL_PLANE = {"ipBlock": {"cidr": "192.0.2.0/24"}}


def only_from(*peers, **settings):
    return SECRETS | {"networkPolicy": {"ingressFrom": list(peers)} | settings}


REFUSED = [
    SECRETS,
    {"lookUp": ["configmaps", "secrets@shop"]},
    {"lookUp": ["configmaps,secrets"]},
    {"parameters": ["secrets"]},
    {"parameters": ["*"]},
    {"extraArgs": ["--look-up=pods,secrets@shop"]},
    {"extraArgs": ["--look-up=$(RESOURCES)"]},
    {"arguments": ["--look-up", "pods", "secrets"]},
    {"arguments": ["--secret-parameters"]},
    {"extraArgs": ["--secret-parameters=true"]},
    SECRETS | {"observe": True},
    SECRETS | {"acceptSecretExposure": False},
    only_from(CONTROL_PLANE, enabled=False),
    only_from(CONTROL_PLANE) | {"hostNetwork": True},
    only_from(CONTROL_PLANE, {"ipBlock": {"cidr": "0.0.0.0/0"}}),
    only_from({"namespaceSelector": {}}),
]
ACCEPTED = [
    {},
    {"lookUp": ["configmaps@secrets", "external-secrets.io/externalsecrets", "example.com/secrets"]},
    {"extraArgs": ["--look-up", "pods", "--exclude-namespaces", "secrets"]},
    {"triggerReads": ["secrets"], "registry": {"secrets": ["pull"]}},
    {"controllers": {"generate": {"enabled": True, "rules": [READ]}}},
    SECRETS | {"acceptSecretExposure": True},
    SECRETS | {"clientCA": "-----BEGIN CERTIFICATE-----"},
    SECRETS | {"extraArgs": ["--client-ca=/ca/ca.crt"]},
    only_from(CONTROL_PLANE),
    only_from({"namespaceSelector": {}, "podSelector": {"matchLabels": {"app": "konnectivity-agent"}}}),
    only_from({"ipBlock": {"cidr": "0.0.0.0/0", "except": ["10.0.0.0/8"]}}),
]


class SecretExposure(Scenario):
    def render(self):
        command = ["helm", "template", "portcullis", ROOT / "deploy/chart", "-f", self.root / "values.yaml"]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def test_the_chart_and_the_command_agree(self):
        self.write("p.yaml", PINNED)
        for values in REFUSED:
            with self.subTest(values):
                self.write("values.yaml", values)
                error = self.render().stderr
                for text in "clientCA", "ingressFrom locks the API server out", "acceptSecretExposure":
                    self.assertIn(text, error)
                self.cli("create chart-values p.yaml -f values.yaml", 0, ADVICE)
        for values in ACCEPTED:
            with self.subTest(values):
                self.write("values.yaml", values)
                self.assertEqual(self.render().stderr, "")
                self.cli("create chart-values p.yaml -f values.yaml", 0, absent=ADVICE)

    def test_only_parameters_let_the_webhook_read_secrets_as_parameters(self):
        controllers = {"controllers": {"generate": {"enabled": True, "rules": [READ | {"verbs": ["*"]}]}}}
        accepted = {"acceptSecretExposure": True}
        for values, count in (
            (controllers, 0),
            (accepted | {"parameters": ["configmaps", "example.com/secrets"]}, 0),
            (accepted | {"parameters": ["secrets", "*"]}, 1),
            (accepted | {"parameters": ["secrets"], "arguments": ["--secret-parameters"]}, 1),
        ):
            with self.subTest(values):
                self.write("values.yaml", values)
                rendered = self.render()
                self.assertEqual((rendered.stderr, rendered.stdout.count("--secret-parameters")), ("", count))

    def test_the_values_for_secret_parameters_need_a_decision(self):
        cel = {
            "paramKind": {"apiVersion": "v1", "kind": "Secret"},
            "paramRef": {"name": "login", "namespace": "shop", "parameterNotFoundAction": "Deny"},
            "expressions": [{"expression": "params.type == 'Opaque'"}],
        }
        self.write("p.yaml", classic("p", validate={"cel": cel}))
        self.cli("create chart-values p.yaml -o values.yaml", 0, ADVICE)
        self.assertIn("parameters lets the webhook look up Secrets", self.render().stderr)

    def test_only_a_lookup_of_the_webhook_needs_a_decision(self):
        context = [{"name": "login", "apiCall": {"urlPath": "/api/v1/namespaces/shop/secrets/login"}}]
        self.write("p.yaml", classic("p", context=context, validate={"deny": {}}))
        self.cli("create chart-values p.yaml -o values.yaml", 0, ADVICE)
        self.assertIn("acceptSecretExposure", self.render().stderr)
        (self.root / "values.yaml").unlink()
        copy = {
            "apiVersion": "v1",
            "kind": "Secret",
            "name": "a",
            "namespace": "a",
            "data": {"data": "{{ login.data }}"},
        }
        self.write("p.yaml", classic("p", "Namespace", context=context, generate=copy))
        self.cli("create chart-values p.yaml -o values.yaml", 0, absent=ADVICE)
        self.assertEqual(self.render().stderr, "")
