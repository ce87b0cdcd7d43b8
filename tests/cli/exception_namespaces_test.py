"""An exception's `spec.namespaces` limits it to the namespaced policies of those namespaces."""

from policy_samples import HOST_PID, LABEL, cel_exception, mutating, with_spec
from scenario import Scenario, pod

NAMESPACES = ("bank", "shop")


def in_namespace(document, namespace, **fields):
    return document | {"metadata": document["metadata"] | {"namespace": namespace}} | fields


def exception(*kinds, **spec):
    return with_spec(cel_exception("true"), policyRefs=[{"name": "p", "kind": kind} for kind in kinds], **spec)


class PolicyNamespaces(Scenario):
    def setUp(self):
        super().setUp()
        self.write("pods.yaml", *(in_namespace(pod(name, hostPID=True), name) for name in NAMESPACES))

    def exempt(self, policies, excuse, flags=""):
        self.write("p.yaml", *policies, excuse)
        verdicts = self.verdicts(f"apply p.yaml -r pods.yaml {flags}")
        self.assertEqual([name for _, name, _ in verdicts], list(NAMESPACES))
        return [name for _, name, result in verdicts if result == "skip"]

    def test_only_the_listed_namespaces_are_exempt(self):
        for policy in HOST_PID, mutating("p", LABEL):
            kind = "Namespaced" + policy["kind"]
            policies = [in_namespace(policy, name, kind=kind) for name in NAMESPACES]
            self.assertEqual(self.exempt(policies, exception(kind)), ["bank", "shop"])
            for listed, wanted in (["shop"], ["shop"]), (["*"], []), ([], []), (None, []):
                self.assertEqual(self.exempt(policies, exception(kind, namespaces=listed)), wanted)

    def test_the_field_gives_an_untrusted_exception_no_reach(self):
        kind = "NamespacedValidatingPolicy"
        policies = [in_namespace(HOST_PID, name, kind=kind) for name in NAMESPACES]
        self.assertEqual(self.exempt(policies, exception(kind, namespaces=["shop"]), "--exception-namespace b"), [])

    def test_check_says_when_the_field_limits_nothing_or_everything(self):
        excuse = exception("ValidatingPolicy", namespaces=["shop"])
        self.assertEqual(self.exempt([HOST_PID], excuse), ["bank", "shop"])
        self.cli("check p.yaml --strict", 1, "limits only namespaced policies")
        policy = in_namespace(HOST_PID, "shop", kind="NamespacedValidatingPolicy")
        self.write("p.yaml", policy, exception(policy["kind"], namespaces=[]))
        self.cli("check p.yaml --strict", 1, "the list is empty")
        self.write("p.yaml", policy, exception(policy["kind"], namespaces=["shop"]))
        self.cli("check p.yaml --strict", 0)
