"""`review`, `webhooks generate` and `webhooks check` agree with the table of housekeeping requests."""

import json
import re

from scenario import ROOT, Scenario, classic, obj

import yaml

TABLE = yaml.safe_load((ROOT / "src/webhooks/housekeeping.yaml").read_text())
PATTERN = {"pattern": {"metadata": {"labels": {"team": "?*"}}}}
NEVER = {"all": [{"key": "{{ request.object.metadata.name }}", "operator": "Equals", "value": "none"}]}


def denying(request):
    resource = "/".join(filter(None, (request["resource"]["resource"], request.get("subResource"))))
    rule = {
        "apiGroups": [request["resource"]["group"]],
        "apiVersions": ["v1"],
        "operations": [request["operation"]],
        "resources": [resource],
    }
    return obj(
        "policies.kyverno.io/v1",
        "ValidatingPolicy",
        "never",
        spec={
            "autogen": {"podControllers": {"controllers": []}},
            "matchConstraints": {"resourceRules": [rule]},
            "validations": [{"expression": "false"}],
        },
    )


class Housekeeping(Scenario):
    def generate(self, *policies):
        self.write("policies.yaml", *policies)
        made = json.loads(self.cli("webhooks generate policies.yaml --service portcullis/portcullis -o json", 0))[
            "items"
        ]
        for configuration in made:
            configuration["metadata"]["annotations"]["cert-manager.io/inject-ca-from"] = "portcullis/portcullis"
        self.write("hooks.yaml", *made)
        return made

    def pod_operations(self, policy):
        hooks = self.generate(policy)[-1]["webhooks"]
        return {
            name
            for hook in hooks
            for rule in hook["rules"]
            if "pods" in rule["resources"]
            for name in rule["operations"]
        }

    def test_review_gives_each_entry_its_effect(self):
        for entry in TABLE:
            self.write("policy.yaml", denying(entry["example"]))
            self.write("request.yaml", entry["example"])
            for endpoint in ("/admit", "/vpol/never"):
                command = f"review policy.yaml --request request.yaml --endpoint {endpoint}"
                with self.subTest(entry["change"], endpoint=endpoint):
                    if entry["effect"] == "never-denied":
                        self.cli(command, 0, '"allowed":true', "no policy is asked", entry["change"])
                    else:
                        self.cli(command, 1, '"allowed":false')

    def test_no_entry_is_blocked_by_our_own_webhooks(self):
        for entry in (one for one in TABLE if "blocked" in one):
            with self.subTest(entry["change"]):
                made = self.generate(denying(entry["example"]))
                self.cli("webhooks check hooks.yaml", 0, "0 errors", absent="the cluster out")
                for hook in made[0]["webhooks"]:
                    del hook["matchConditions"]
                self.write("hooks.yaml", *made)
                self.cli("webhooks check hooks.yaml --strict", 1, "the cluster out while it is down")

    def test_check_tells_how_to_end_a_preemption_lock_out(self):
        made = self.generate(classic("closed", validate={"deny": {}}))
        hook = made[0]["webhooks"][0]
        del hook["matchConditions"]
        hook["rules"][0]["resources"] = ["*/*"]
        hook["rules"] = [hook["rules"][0] | {"apiGroups": [""], "operations": ["*"], "scope": "Namespaced"}]
        made[0]["webhooks"] = [hook]
        self.write("hooks.yaml", *made)
        findings = json.loads(self.cli("webhooks check hooks.yaml -o json", 0, "no drain ends"))["diagnostics"]
        self.assertLess(len(findings[0]["hint"]), 450)
        hook["matchConditions"] = [
            {"name": "tidy", "expression": re.search(r"match condition (.*)", findings[0]["hint"])[1]}
        ]
        self.write("hooks.yaml", *made)
        self.cli("webhooks check hooks.yaml --strict", 0, "0 errors")

    def test_a_rule_that_cannot_deny_a_deletion_does_not_get_it(self):
        mixed = classic("mixed", validate=PATTERN)
        mixed["spec"]["rules"].append(
            classic("", mutate={"patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}})["spec"]["rules"][0]
            | {"name": "other"}
        )
        for policy in (
            classic("pattern", validate=PATTERN),
            classic("any-pattern", validate={"anyPattern": [PATTERN["pattern"]]}),
            mixed,
        ):
            with self.subTest(policy["metadata"]["name"]):
                self.assertEqual(self.pod_operations(policy) - {"CONNECT"}, {"CREATE", "UPDATE"})

    def test_other_rules_get_deletions(self):
        named, conditional = classic("named", validate=PATTERN), classic("conditional", validate=PATTERN)
        named["spec"]["rules"][0]["match"]["any"][0]["resources"]["operations"] = ["CREATE", "DELETE"]
        conditional["spec"]["webhookConfiguration"] = {
            "matchConditions": [{"name": "c", "expression": "object.metadata.name != 'a'"}]
        }
        for policy in (
            named,
            conditional,
            classic("deny", validate={"deny": {}}),
            classic("precondition", validate=PATTERN, preconditions=NEVER),
            classic("context", validate=PATTERN, context=[{"name": "a", "variable": {"value": 1}}]),
            classic(
                "loop", validate={"foreach": [{"list": "request.object.spec.containers", "pattern": {"name": "?*"}}]}
            ),
        ):
            with self.subTest(policy["metadata"]["name"]):
                self.assertTrue(self.pod_operations(policy) & {"DELETE", "*"})

    def test_a_configuration_with_recovery_webhooks_fits_into_etcd(self):
        etcd_limit, ca_bundle = 1536 * 1024, 1800
        everything = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*/*"]}
        for values in (1, 25, 55):
            policies = [denying(TABLE[0]["example"]) for _ in range(200)]
            for number, policy in enumerate(policies):
                selector = {
                    "matchExpressions": [
                        {"key": "team", "operator": "In", "values": [f"{number:030}-{i:030}" for i in range(values)]}
                    ]
                }
                policy["metadata"]["name"] = f"policy-{number}"
                policy["spec"]["matchConstraints"] = {"resourceRules": [everything], "objectSelector": selector}
                policy["spec"]["matchConditions"] = [{"name": "named", "expression": "object.metadata.name != 'a'"}]
            with self.subTest(values=values):
                made = self.generate(*policies)[-1]
                self.assertLess(
                    len(json.dumps(made, separators=(",", ":"))) + ca_bundle * len(made["webhooks"]), etcd_limit
                )
