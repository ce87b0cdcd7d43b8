"""`create chart-values` grants what policies need, and nothing that hands out wider trust. tests/e2e/install/requirements.py installs its values."""

import json
import random

import jsonschema
from scenario import PINNED, POD_RULES, ROOT, SEED, Scenario, classic, native, obj, validating

import yaml

SCHEMA = json.loads((ROOT / "deploy/chart/values.schema.json").read_text())
RBAC = "rbac.authorization.k8s.io"
CEL = "policies.kyverno.io/v1"
READ = ["get", "list", "watch"]
CREATE = ["get", "create"]
SYNC = [*READ, "create", "update", "delete"]


def generates(kind="ResourceQuota", api_version="v1", name="p", **fields):
    target = {"apiVersion": api_version, "kind": kind, "name": "x", "namespace": "shop", "data": {"spec": {}}}
    return classic(name, generate=target | fields)


def generating(expression):
    return obj(
        CEL,
        "GeneratingPolicy",
        "p",
        spec={"matchConstraints": POD_RULES, "generate": [{"expression": f"generator.Apply('shop', {expression})"}]},
    )


def calls(**call):
    return classic("p", context=[{"name": "found", "apiCall": call}], validate={"deny": {}})


def of_tenant(policy):
    kind = "Policy" if policy["kind"] == "ClusterPolicy" else "Namespaced" + policy["kind"]
    return policy | {"kind": kind, "metadata": {"name": "own", "namespace": "shop"}}


def rule(resource, verbs, group=""):
    return {"apiGroups": [group], "resources": [resource], "verbs": verbs}


def controller(name, *rules):
    return {"controllers": {name: {"enabled": True} | ({"rules": list(rules)} if rules else {})}}


class ChartValues(Scenario):
    def values(self, *policies, flags="", says=()):
        self.write("p.yaml", *policies)
        text = self.cli(f"create chart-values p.yaml {flags}", 0)
        self.assertEqual([part for part in says if part not in text.replace("\n# ", " ")], [], text)
        values = yaml.safe_load(text) or {}
        jsonschema.validate(values, SCHEMA)
        return values

    def test_policies_that_need_nothing(self):
        self.assertEqual(self.values(PINNED, *native("native", "true"), calls(urlPath="/api/v1/namespaces")), {})

    def test_a_grant_names_all_its_policies(self):
        values = self.values(
            generates(name="a"),
            generates(name="b", synchronize=True),
            says=["resourcequotas: for ClusterPolicy a, ClusterPolicy b"],
        )
        self.assertEqual(values, controller("generate", rule("resourcequotas", ["get", "create", "update", "delete"])))

    def test_triggers_are_read_for_rules_that_read_the_requester(self):
        def noting(kind, value="{{request.userInfo.username}}"):
            policy = generates(data={"metadata": {"annotations": {"by": value}}})
            policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["kinds"] = [kind]
            return policy

        for policy, reads in (
            (noting("Deployment"), ["apps/deployments"]),
            (noting("Deployment", "{{serviceAccountName}}"), ["apps/deployments"]),
            (noting("Deployment", "{{request.name}}"), None),
            (noting("Namespace"), None),
            (noting("Pod/exec"), None),
            (of_tenant(noting("Deployment")), None),
        ):
            with self.subTest(policy):
                self.assertEqual(self.values(policy).get("triggerReads"), reads)
        self.assertFalse(self.values(noting("Secret"), says=["could then read every Secret"]).get("triggerReads"))
        self.write("v.yaml", {"clientCA": "-----BEGIN CERTIFICATE-----"})
        self.assertNotIn("triggerReads", self.values(noting("Deployment"), flags="-f v.yaml"))

    def test_secrets_are_pointed_out(self):
        self.assertEqual(
            self.values(generates("Secret", synchronize=True), says=["all Secrets in the cluster"]),
            controller("generate", rule("secrets", SYNC)),
        )
        self.assertEqual(
            self.values(calls(urlPath="/api/v1/namespaces/vault/secrets/a"), says=["all Secrets in that namespace"]),
            {"lookUp": ["secrets@vault"]},
        )
        self.assertEqual(
            self.values(calls(urlPath="/api/v1/namespaces/{{request.namespace}}/secrets"), says=["REVIEW"]),
            {"lookUp": ["secrets"]},
        )

    def test_bind_and_escalate_are_comments(self):
        role = {"kind": "ClusterRole", "name": "admin"}
        literal = (
            f"[{{'apiVersion': dyn('{RBAC}/v1'), 'kind': dyn('RoleBinding'), 'roleRef': dyn({json.dumps(role)})}}]"
        )
        for policy in (generates("RoleBinding", RBAC + "/v1", data={"roleRef": role}), generating(literal)):
            values = self.values(
                policy, says=["change RBAC", "resourceNames: [admin], verbs: [bind]", "can give anybody the role"]
            )
            self.assertEqual(values, controller("generate", rule("rolebindings", CREATE, RBAC)))
        self.assertEqual(
            self.values(generates("Role", RBAC + "/v1"), says=["verbs: [escalate]"]),
            controller("generate", rule("roles", CREATE, RBAC)),
        )

    def test_a_wildcard_is_a_comment(self):
        for wild in ({"resources": ["*"]}, {"apiGroups": ["*"]}):
            spec = {
                "schedule": "0 0 * * *",
                "matchConstraints": {"resourceRules": [POD_RULES["resourceRules"][0] | wild]},
            }
            self.assertEqual(
                self.values(obj(CEL, "DeletingPolicy", "p", spec=spec), says=["NOT GRANTED", "wildcard"]),
                controller("cleanup"),
            )

    def test_an_exception_gets_no_trust(self):
        exception = obj(
            CEL,
            "PolicyException",
            "e",
            metadata={"namespace": "ops"},
            spec={"policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}]},
        )
        self.assertEqual(
            self.values(
                validating("p", "true"), exception, says=["exceptionNamespaces", "- ops", "any object from any policy"]
            ),
            {},
        )

    def test_a_tenant_gets_nothing_outside_its_namespace(self):
        self.assertEqual(
            self.values(of_tenant(generates("Secret")), says=["NOT GRANTED for Policy shop/own"]),
            controller("generate"),
        )
        self.assertEqual(
            self.values(of_tenant(calls(urlPath="/api/v1/namespaces/bank/secrets"))), {"lookUp": ["secrets@shop"]}
        )
        self.assertEqual(
            self.values(
                of_tenant(validating("p", "http.Get('https://a.example/x').ok == true")),
                says=["allowHTTPInNamespacedPolicies"],
            ),
            {},
        )

    def test_other_settings(self):
        self.assertEqual(
            self.values(calls(service={"url": "https://stock.tools:8443/{{request.name}}"})),
            {"allowHTTP": ["stock.tools:8443"]},
        )
        entry = obj(
            "kyverno.io/v2",
            "GlobalContextEntry",
            "e",
            spec={"kubernetesResource": {"group": "apps", "version": "v1", "resource": "deployments"}},
        )
        self.assertEqual(self.values(PINNED, entry), {"lookUp": ["apps/deployments"]})
        cel = {
            "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"},
            "paramRef": {"name": "a", "parameterNotFoundAction": "Deny"},
            "expressions": [{"expression": "true"}],
        }
        self.assertEqual(self.values(classic("p", validate={"cel": cel})), {"parameters": ["configmaps"]})
        images = {
            "imageReferences": ["*"],
            "imageRegistryCredentials": {"providers": ["google"], "secrets": ["pull"]},
            "attestors": [{"entries": [{"keys": {"publicKeys": "k8s://keys/cosign"}}]}],
        }
        self.assertEqual(
            self.values(classic("p", verifyImages=[images])),
            {"registry": {"secrets": ["keys/cosign", "pull"], "providers": ["google"]}},
        )

    def test_what_is_computed_is_listed(self):
        self.assertEqual(
            self.values(
                calls(urlPath="/api/v1/{{request.name}}"),
                says=["NOT DERIVED for ClusterPolicy p: it computes the kind"],
            ),
            {},
        )
        self.assertEqual(
            self.values(calls(service={"url": "https://{{request.name}}/a"}), says=["it computes the host"]), {}
        )
        self.assertEqual(self.values(generating("[object]"), says=["it computes the kind"]), controller("generate"))
        # The server would not start with it.
        self.assertEqual(self.values(calls(urlPath="/api/v1/pod"), says=["no such resource"]), {})

    def test_an_entry_that_is_not_given_is_listed(self):
        context = [{"name": "found", "globalReference": {"name": "teams.names"}}]
        for policy in (
            classic("p", context=context, validate={"deny": {}}),
            validating("p", "globalContext.Get('teams', '') != null"),
        ):
            self.values(policy, says=["it reads the GlobalContextEntry teams;"])

    def test_a_crd_tells_the_resource(self):
        self.values(generates("Mouse", "example.com/v1"), says=["assumed to be mouses"])
        version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
        spec = {
            "group": "example.com",
            "scope": "Namespaced",
            "names": {"kind": "Mouse", "plural": "mice"},
            "versions": [version],
        }
        self.write(
            "crd.yaml", obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "mice.example.com", spec=spec)
        )
        self.assertEqual(
            self.values(generates("Mouse", "example.com/v1"), flags="--crd crd.yaml"),
            controller("generate", rule("mice", CREATE, "example.com")),
        )

    def test_the_text_of_a_policy_stays_text(self):
        for text in (
            "x\nuserRoles: true\n#",
            "x\u2028userRoles: true",
            "pods,secrets",
            "secrets@a",
            "a], verbs: ['*']} #",
        ):
            self.assertEqual(
                self.values(validating("p", f"resource.List('v1', {json.dumps(text)}, '').items == []")), {}
            )
            binding = generates("RoleBinding", RBAC + "/v1", data={"roleRef": {"kind": "Role", "name": text}})
            self.assertEqual(self.values(binding), controller("generate", rule("rolebindings", CREATE, RBAC)))

    def test_reports_count_once_they_are_enabled(self):
        policy = classic("p", "Node", validate={"deny": {}})
        policy["spec"]["background"] = True
        self.assertEqual(self.values(policy), {})
        self.write("v.yaml", controller("reports"))
        self.assertEqual(self.values(policy, flags="-f v.yaml"), controller("reports", rule("nodes", READ)))

    def test_an_existing_file_is_extended(self):
        own = {
            "replicas": 2,
            "lookUp": ["pods"],
            "controllers": {"generate": {"enabled": False, "rules": [rule("services", ["*"])]}},
        }
        self.write(
            "p.yaml",
            generates(name="a"),
            generates("Service", name="b"),
            calls(urlPath="/api/v1/nodes"),
            of_tenant(generates("Secret")),
        )
        block = "# Ours.\n" + yaml.safe_dump(own)
        for text in (
            block,
            "\ufeff" + block.replace("\n", "\r\n"),
            yaml.safe_dump(own, default_flow_style=None),
            json.dumps(own),
            json.dumps(own, indent=2),
        ):
            self.write("v.yaml", text)
            self.cli("create chart-values p.yaml -f v.yaml -o v.yaml", 0, "is only a comment")
            once = self.read("v.yaml")
            wanted = {"replicas": 2, "lookUp": ["pods", "nodes"]} | controller(
                "generate", rule("services", ["*"]), rule("resourcequotas", CREATE)
            )
            self.assertEqual((yaml.safe_load(once), "# Ours." in once), (wanted, "# Ours." in text))
            self.assertEqual(self.cli("create chart-values p.yaml -f v.yaml", 0), once)

    def test_the_default_values_can_be_extended(self):
        values = self.values(
            generates(name="a"), calls(urlPath="/api/v1/nodes"), flags=f"-f {ROOT}/deploy/chart/values.yaml"
        )
        self.assertEqual(
            (values["lookUp"], values["controllers"]["generate"]),
            (["nodes"], {"enabled": True, "rules": [rule("resourcequotas", CREATE)]}),
        )

    def test_an_empty_file_can_be_extended(self):
        for empty in ("{}", "null", "~", "---\n{ }", "--- {}", "{\n}", ""):
            self.write("v.yaml", f"# First.\n{empty} # Last.\n")
            self.assertEqual(
                self.values(calls(urlPath="/api/v1/nodes"), flags="-f v.yaml", says=["First.", "Last."]),
                {"lookUp": ["nodes"]},
            )

    def test_a_changed_setting_is_named(self):
        self.write(
            "p.yaml", obj(CEL, "DeletingPolicy", "p", spec={"schedule": "0 0 * * *", "matchConstraints": POD_RULES})
        )
        self.write("v.yaml", {"controllers": {"cleanup": {"enabled": False}}})
        command = "create chart-values p.yaml -f v.yaml -o v.yaml"
        self.cli(command, 0, "controllers.cleanup.enabled was false", "will delete objects")
        self.cli(command, 0, absent="was false")

    def test_policies_that_come_later_give_the_same_comments(self):
        draw = random.Random(SEED)
        kinds = [generates(), generates("Secret"), calls(urlPath="/api/v1/secrets")]
        policies = [
            one | {"metadata": {"name": f"{'p' * draw.randint(1, 40)}-{number}"}}
            for number, one in enumerate(kinds + draw.choices(kinds, k=21))
        ]
        self.write("p.yaml", *policies)
        at_once = self.cli("create chart-values p.yaml", 0)
        self.write("v.yaml", "")
        for first in range(0, len(policies), 3):
            self.write("p.yaml", *policies[first : first + 3])
            self.cli("create chart-values p.yaml -f v.yaml -o v.yaml", 0)
        self.assertEqual(self.read("v.yaml"), at_once)

    def test_only_a_trusted_exception_gets_its_lookups(self):
        reads = "resource.Get('v1', 'secrets', request.namespace, 'approval').size() > 0"
        exception = obj(
            CEL,
            "PolicyException",
            "e",
            metadata={"namespace": "shop"},
            spec={
                "policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}],
                "matchConditions": [{"name": "approved", "expression": reads}],
            },
        )
        for trusted, granted in (([], None), (["ops"], None), (["shop"], ["secrets"]), (["*"], ["secrets"])):
            self.write("v.yaml", {"exceptionNamespaces": trusted})
            values = self.values(validating("p", "true"), exception, flags="-f v.yaml", says=["- secrets"])
            self.assertEqual(values.get("lookUp"), granted)

    def test_bad_input_writes_nothing(self):
        self.write("p.yaml", calls(urlPath="/api/v1/nodes"))
        for text, message in (
            ("replicas: 1\nlookUp: pods\n", "v.yaml:2:1"),
            ("a: 1\na: 2\n", "v.yaml:2:1"),
            ("- a\n", "expected the values"),
            ("portcullis: {replicas: 2}\n", "parent chart"),
        ):
            self.write("v.yaml", text)
            self.cli("create chart-values p.yaml -f v.yaml -o v.yaml", 2, message)
            self.cli("create chart-values p.yaml -o v.yaml", 2, "exists already")
            self.assertEqual(self.read("v.yaml"), text)
        self.write("broken.yaml", validating("q", "1 +"))
        self.assertEqual(self.cli("create chart-values p.yaml broken.yaml", 2, "broken.yaml:"), "")

    def test_a_planned_list_is_not_hidden(self):
        planned = controller("generate", rule("secrets", "get create update delete"))
        self.write("plan/plan.json", '{"schema": "portcullis/migration-plan/v1"}')
        self.write("plan/values.yaml", "lookUp: [pods]\n")
        self.write("plan/controllers.yaml", planned)
        self.write("plan/my-values.yaml", "replicas: 2\n")
        self.write("generates.yaml", generates())
        self.write("reads.yaml", calls(urlPath="/api/v1/nodes"))
        for policy, flags, hidden in (
            ("generates", "-f plan/my-values.yaml -o plan/my-values.yaml", "controllers.generate.rules"),
            ("generates", "-f plan/my-values.yaml", "controllers.generate.rules"),
            ("generates", "-o plan/more.yaml", "controllers.generate.rules"),
            ("reads", "-f plan/controllers.yaml -o plan/controllers.yaml", "lookUp"),
        ):
            self.assertEqual(self.cli(f"create chart-values {policy}.yaml {flags}", 2, f"planned lists: {hidden}"), "")
        self.assertEqual(self.read("plan/my-values.yaml"), "replicas: 2\n")
        self.write("plan/my-values.yaml", "lookUp: [pods]\n")
        extended = self.cli("create chart-values reads.yaml -f plan/my-values.yaml", 0)
        self.assertEqual(sorted(yaml.safe_load(extended)["lookUp"]), ["nodes", "pods"])
        self.write("plan/chart-values.yaml", planned)
        self.cli("create chart-values generates.yaml -f plan/my-values.yaml", 2, "extend plan/chart-values.yaml")
        extended = self.cli("create chart-values generates.yaml -f plan/chart-values.yaml", 0)
        self.assertEqual(len(yaml.safe_load(extended)["controllers"]["generate"]["rules"]), 2)
        self.write("plan/plan.json", '{"format_version": "1.2"}')
        self.cli("create chart-values generates.yaml -f plan/my-values.yaml", 0)
