"""A tenant's policy stays in its namespace, and policies fail closed, whatever their kind (SECURITY.md)."""

from exception_kinds_test import CHECKS, POLICIES, namespaced, with_metadata
from exception_scope_test import PODS, TARGET, cel_policy, classic_policy
from policy_samples import with_spec
from scenario import Scenario, classic, obj, validating

PRIVATE = obj("v1", "ConfigMap", "target", metadata={"namespace": "bank"}, data={"a": "confidential"})


class Tenants(Scenario):
    def apply(self, policy, *objects):
        """Returns the results and the objects that the policy writes, as text."""
        self.write("p.yaml", policy)
        self.write("r.yaml", *objects)
        self.write("stored.yaml", TARGET, PRIVATE)
        return self.cli("apply p.yaml -r r.yaml --target-resource stored.yaml --show-passes --allow-empty", None)

    def test_a_policy_acts_only_on_its_namespace(self):
        foreign = with_metadata(PODS[0], namespace="bank")
        for form, policy in POLICIES:
            with self.subTest(form=form, kind=policy["kind"]):
                output = self.apply(policy, PODS[0], foreign)
                self.assertIn("Pod/default/bad", output)
                self.assertEqual("/bank/" in output, "namespace" not in policy["metadata"], output)

    def test_a_policy_generates_and_mutates_only_in_its_namespace(self):
        generating = namespaced(cel_policy("generating", "p", False))
        (generate,) = generating["spec"]["generate"]
        elsewhere = "{'name': dyn('p'), 'namespace': dyn('ba' + 'nk')}"
        generate["expression"] = generate["expression"].replace("{'name': 'p'}", elsewhere)
        output = self.apply(generating, PODS[0])
        self.assertIn("generated ConfigMap/default/p", output)
        self.assertNotIn("bank", output)
        for form in ("generate", "targets"):
            for namespace in ("bank", "*", "{{ 'bank' }}"):
                policy = namespaced(classic_policy(form, "p"))
                (rule,) = policy["spec"]["rules"]
                (rule.get("generate") or rule["mutate"]["targets"][0])["namespace"] = namespace
                self.write("p.yaml", policy)
                self.cli("check p.yaml", 2, "namespace")

    def shown(self, policy, status=1):
        """Returns what a policy prints about a Pod whose label `from` names the other namespace."""
        self.write("p.yaml", policy)
        self.write("r.yaml", with_metadata(PODS[0], labels={"from": "bank"}))
        self.write("stored.yaml", obj("cli.kyverno.io/v1alpha1", "Context", "c", spec={"resources": [TARGET, PRIVATE]}))
        return self.cli("apply p.yaml -r r.yaml --context-file stored.yaml", status)

    def test_a_cel_policy_reads_only_its_namespace(self):
        def showing(read):
            return with_spec(validating("p"), validations=[{"expression": "false", "messageExpression": read}])

        for read in (
            "string(resource.Get('v1', 'configmaps'%s, 'target').data.a)",
            "dyn(resource.List('v1', 'configmaps'%s).items).map(i, string(i.data.a)).join()",
        ):
            foreign = showing(read % ", 'bank'")
            self.assertIn("confidential", self.shown(foreign))
            self.assertNotIn("confidential", self.shown(namespaced(foreign), status=2))
            self.assertRegex(self.shown(namespaced(showing(read % ""))), f"(?m)^ +{TARGET['data']['a']}$")

    def test_a_classic_policy_reads_only_its_namespace(self):
        namespace = "{{ request.object.metadata.labels.from }}"
        for entry in (
            {"configMap": {"name": "target", "namespace": namespace}},
            {"apiCall": {"urlPath": f"/api/v1/namespaces/{namespace}/configmaps/target"}},
            {"apiCall": {"urlPath": "/api/v1/configmaps", "jmesPath": "items[?metadata.namespace == 'bank'] | [0]"}},
        ):
            shows = {"message": "{{ found.data.a }}", "deny": {}}
            policy = classic("p", context=[{"name": "found"} | entry], validate=shows)
            self.assertIn("confidential", self.shown(policy))
            self.assertNotIn("confidential", self.shown(namespaced(policy)))


class Outages(Scenario):
    def is_denied(self, policy):
        """Returns whether the API server refuses a new Pod while the policy's webhooks are down."""
        self.write("p.yaml", policy)
        self.write("hooks.yaml", self.cli("webhooks generate p.yaml --url https://127.0.0.1:9443", 0))
        return "down: denied" in self.cli("webhooks route hooks.yaml -r pod.yaml --down", 0)

    def test_a_policy_fails_closed_by_default(self):
        self.write("pod.yaml", PODS[0])
        for form, policy in POLICIES:
            if form in CHECKS | {"mutating", "mutate"}:
                with self.subTest(form=form, kind=policy["kind"]):
                    self.assertTrue(self.is_denied(policy))
                    self.assertFalse(self.is_denied(with_spec(policy, failurePolicy="Ignore")))


class UsersText(Scenario):
    def test_only_an_expression_compares_a_users_text_literally(self):
        owner, team = "request.object.metadata.annotations.owner", "request.object.metadata.labels.team"
        pattern = {"pattern": {"metadata": {"labels": {"team": "{{ " + owner + " }}"}}}}
        differs = {"key": f"{{{{ {owner} == {team} }}}}", "operator": "Equals", "value": False}
        for text in ("blue", "red", "*", "!red", "red | blue"):
            self.write("r.yaml", with_metadata(PODS[0], labels={"team": "blue"}, annotations={"owner": text}))
            self.write("p.yaml", classic("p", validate=pattern))
            self.cli("apply p.yaml -r r.yaml", int(text == "red"))
            self.write("p.yaml", classic("p", validate={"deny": {"conditions": {"all": [differs]}}}))
            self.cli("apply p.yaml -r r.yaml", int(text != "blue"))
