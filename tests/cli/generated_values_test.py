"""`check`, `diff`, `convert` and `migrate check` say what becomes of the objects of a generate rule."""

import json

from scenario import PINNED, ROOT, Scenario, classic, obj

RANDOM, USER = "random('[a-z]{16}')", "request.userInfo.username"
CLOCK, CEL_CLOCK = "time_now_utc()", "string(time.now())"
KEPT, UNSYNCHRONIZED = "portcullis/overwrite", "as if it lacked `synchronize`"
NAME = "request.object.metadata.name"


def rule(value, operations=None, synchronize=True, **more):
    target = {"apiVersion": "v1", "kind": "ConfigMap", "name": "c", "namespace": "{{request.object.metadata.name}}"}
    generate = target | {"synchronize": synchronize, "data": {"data": {"v": "{{" + value + "}}"}}}
    policy = classic("p", "Namespace", generate=generate, **more)
    if operations:
        policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["operations"] = operations
    return policy


def cel(value, operations=("CREATE", "UPDATE"), synchronize=True, **more):
    made = "{'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({'name': 'c'}), 'data': variables.data}"
    resources = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["namespaces"], "operations": operations}
    spec = {
        "evaluation": {"synchronize": {"enabled": synchronize}},
        "matchConstraints": {"resourceRules": [resources]},
        "variables": [{"name": "data", "expression": f"dyn({{'v': {value}}})"}],
        "generate": [{"expression": f"generator.Apply(object.metadata.name, [{made}])"}],
    }
    return obj("policies.kyverno.io/v1", "GeneratingPolicy", "p", spec=spec | more)


def of_kind(kind, policy):
    return json.loads(json.dumps(policy).replace("ConfigMap", kind))


def only_if(expression):
    return {"matchConditions": [{"name": "c", "expression": expression}]}


class GeneratedValues(Scenario):
    def test_check_warns_of_a_time_in_a_name(self):
        def named(policy, name):
            return json.loads(json.dumps(policy).replace('"name": "c"', name).replace("'name': 'c'", name))

        by_context = rule("request.name", context=[{"name": "day", "variable": {"jmesPath": CLOCK}}])
        for policy, warns in (
            (named(rule("request.name"), f'"name": "c-{{{{{CLOCK}}}}}"'), True),
            (named(by_context, '"name": "c-{{day}}"'), True),
            (named(cel("'a'"), f"'name': 'c-' + {CEL_CLOCK}"), True),
            (named(rule("request.name", synchronize=False), f'"name": "c-{{{{{CLOCK}}}}}"'), False),
            (rule(CLOCK), False),
            (cel(CEL_CLOCK), False),
        ):
            with self.subTest(policy):
                self.write("p.yaml", policy)
                if warns:
                    self.cli("check p.yaml", 0, UNSYNCHRONIZED, "p.yaml:")
                else:
                    self.cli("check p.yaml", 0, absent=UNSYNCHRONIZED)

    def test_check_accepts_passwords_and_requesters_for_any_operation(self):
        for make in (rule, cel):
            for value in (RANDOM, USER):
                with self.subTest(policy := make(value)):
                    self.write("p.yaml", policy)
                    self.cli("check p.yaml", 0, absent="operations: [CREATE]")

    def diff(self, before, after, *texts, **options):
        self.write("old.yaml", before)
        self.write("new.yaml", after)
        self.write("shop.yaml", obj("v1", "Namespace", "shop"))
        self.cli("diff old.yaml new.yaml -r shop.yaml", None, *texts, **options)

    def test_diff_says_that_random_fields_stay(self):
        for make in (rule, cel):
            for before in (make("request.name"), make(RANDOM)):
                self.diff(before, make(RANDOM + " "), "old host", "fixed password stays", KEPT)

    def test_diff_says_that_only_secrets_keep_what_is_no_longer_random(self):
        for make in (rule, cel):
            drawn, fixed = make(RANDOM), make("request.name")
            self.diff(of_kind("Secret", drawn), of_kind("Secret", fixed), "keep their random keys", KEPT)
            self.diff(drawn, fixed, absent=KEPT)

    def test_diff_accepts_edits_that_change_no_content(self):
        self.diff(cel(RANDOM), cel(RANDOM, ["CREATE"], **only_if("object.metadata.name != 'x'")), absent=KEPT)
        for make in (rule, cel):
            self.diff(make(RANDOM, synchronize=False), make(RANDOM), absent=KEPT)
            self.diff(make(RANDOM), make(RANDOM + " ", synchronize=False), absent=KEPT)
            self.diff(make(RANDOM), make(RANDOM + " ") | {"metadata": {"name": "renamed"}}, absent=KEPT)

    def unwanted(self, before, after):
        """Returns when `diff` expects each object to be deleted that only the old policies generate."""
        self.write("old.yaml", *before)
        self.write("new.yaml", PINNED, *after)
        self.write("shop.yaml", obj("v1", "Namespace", "shop"))
        decisions = json.loads(self.cli("diff old.yaml new.yaml -r shop.yaml -o json --allow-empty", None))["decisions"]
        return {one["object"]: one["deleted"] for change in decisions for one in change.get("unwanted", [])}

    def test_diff_says_what_a_deleted_policy_deletes(self):
        def with_generate(**fields):
            policy = rule(NAME)
            policy["spec"]["rules"][0]["generate"] |= fields
            return policy

        for policy, fate in (
            (rule(NAME), {"ConfigMap/shop/c": "afterGracePeriod"}),
            (cel("'a'"), {"ConfigMap/shop/c": "afterGracePeriod"}),
            (with_generate(orphanDownstreamOnPolicyDelete=True), {"ConfigMap/shop/c": "never"}),
            (of_kind("Secret", rule(NAME)), {"Secret/shop/c": "afterGracePeriod"}),
            (of_kind("Secret", rule(RANDOM)), {"Secret/shop/c": "never"}),
            (rule(NAME, synchronize=False), {}),
        ):
            with self.subTest(policy):
                self.assertEqual(self.unwanted([policy], []), fate)

    def test_diff_says_what_an_edit_deletes(self):
        old, narrower = cel("'a'"), cel("'a'", **only_if("object.metadata.name != 'shop'"))
        self.assertEqual(self.unwanted([old], [narrower]), {"ConfigMap/shop/c": "afterGracePeriod"})
        self.cli("diff old.yaml new.yaml -r shop.yaml", 1, "ConfigMap/shop/c would be deleted after the grace period")
        claims = [[of_kind("PersistentVolumeClaim", one)] for one in (old, narrower)]
        self.assertEqual(self.unwanted(*claims), {"PersistentVolumeClaim/shop/c": "never"})

    def test_diff_expects_no_deletion_while_a_rule_wants_the_object_or_fails(self):
        for value in ("'other'", "object.metadata.labels.absent"):
            successor = cel(value) | {"metadata": {"name": "renamed"}}
            self.assertEqual(self.unwanted([rule(NAME)], [successor]), {})
        once = cel("'other'", synchronize=False)
        self.assertEqual(self.unwanted([rule(NAME)], [once]), {"ConfigMap/shop/c": "afterGracePeriod"})

    def test_diff_says_that_clones_outlive_their_policy(self):
        self.write("none.yaml", PINNED)
        example = ROOT / "examples/guide/pull-secret"
        for policy in ("classic.yaml", "policy.yaml"):
            command = f"diff {example / policy} none.yaml -r {example / 'resources.yaml'}"
            self.cli(command, 1, "Secret/shop/registry-login would stay, because it is a clone")

    def test_convert_and_migrate_name_what_cannot_be_made_again(self):
        hourly, unsafe, kept = "GeneratingPolicy every hour", "passwords: p (rule ", "not remove a tenant"
        for kind, value in (("PersistentVolumeClaim", "request.name"), ("Secret", RANDOM)):
            self.write("p.yaml", of_kind(kind, rule(value)))
            self.cli("convert p.yaml", None, "kind: GeneratingPolicy", hourly, unsafe)
            self.write("cel.yaml", of_kind(kind, cel(value)))
            for file in ("p.yaml", "cel.yaml"):
                self.cli(f"migrate check {file}", None, kept)
            self.write("p.yaml", of_kind(kind, rule(value, synchronize=False)))
            self.cli("convert p.yaml", None, "kind: GeneratingPolicy", absent="every hour")
        self.write("p.yaml", of_kind("Secret", rule("request.name")))
        self.cli("convert p.yaml", None, hourly, absent=unsafe)
        self.cli("migrate check p.yaml", None, absent=kept)

    def test_convert_does_not_advise_matching_updates(self):
        for value in (RANDOM, USER):
            self.write("p.yaml", rule(value, ["CREATE"]))
            self.cli("convert p.yaml", None, "keep the classic rule", absent="independent of")
        self.write("p.yaml", rule("request.name", ["CREATE"]))
        self.cli("convert p.yaml", None, "independent of the operation")

    def test_only_a_loop_may_have_an_unused_default(self):
        context = [{"name": "role", "variable": {"value": "used", "default": "unused"}}]
        self.write("p.yaml", rule("role", context=context))
        self.cli("check p.yaml", 2, "a default value only when")
        loop = rule("role")["spec"]["rules"][0]["generate"] | {
            "list": "[request.object]",
            "context": context,
            "name": "is-{{role}}",
        }
        del loop["synchronize"]
        self.write("p.yaml", classic("p", "Namespace", generate={"foreach": [loop]}))
        self.write("shop.yaml", obj("v1", "Namespace", "shop"))
        self.cli("apply p.yaml -r shop.yaml", 0, "is-used")
