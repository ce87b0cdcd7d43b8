"""`check`, `diff` and `convert` say when a generate rule would replace a password or a user."""

import json

from scenario import Scenario, classic, obj

RANDOM, USER = "random('[a-z]{16}')", "request.userInfo.username"
AT_UPDATE, AT_EDIT = "matches UPDATE", "can replace the random values"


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
    def test_check_warns_of_updates(self):
        by_context = rule("who", context=[{"name": "who", "variable": {"jmesPath": USER}}])
        plain = [make(value) for make in (rule, cel) for value in (RANDOM, USER)]
        for policy in (*plain, by_context, cel(RANDOM, ["*"]), rule("serviceAccountName")):
            with self.subTest(policy):
                self.write("p.yaml", policy)
                self.cli("check p.yaml", 0, AT_UPDATE, "operations: [CREATE]", "p.yaml:")

    def test_check_says_what_its_advice_does_to_a_password(self):
        apart, inherited = "in a separate policy", "gets its old password"
        outside = of_kind("Secret", rule(RANDOM))
        outside["spec"]["rules"][0]["generate"]["namespace"] = "shared"
        for policy, hints in (
            (of_kind("Secret", cel(RANDOM)), [apart]),
            (outside, [inherited]),
            (of_kind("Secret", rule(RANDOM)), []),
            (cel(USER), []),
        ):
            with self.subTest(policy):
                self.write("p.yaml", policy)
                self.cli("check p.yaml", 0, AT_UPDATE, *hints)
                for other in {apart, inherited} - set(hints):
                    self.cli("check p.yaml", 0, absent=other)

    def test_check_accepts_stable_rules(self):
        creates = {"all": [{"key": "{{request.operation}}", "operator": "Equals", "value": "CREATE"}]}
        policies = [
            rule(RANDOM, preconditions=creates),
            cel(RANDOM, **only_if("request.operation == 'CREATE'")),
            cel("'a'", **only_if(USER + " != 'robot'")),
        ]
        for make in (rule, cel):
            policies += [make(RANDOM, ["CREATE"]), make(USER, synchronize=False), make("request.name")]
        for policy in policies:
            with self.subTest(policy):
                self.write("p.yaml", policy)
                self.cli("check p.yaml", 0, absent=AT_UPDATE)

    def diff(self, before, after, *texts, **options):
        self.write("old.yaml", before)
        self.write("new.yaml", after)
        self.write("shop.yaml", obj("v1", "Namespace", "shop"))
        self.cli("diff old.yaml new.yaml -r shop.yaml", None, *texts, **options)

    def test_diff_warns_even_of_a_space(self):
        for make in (rule, cel):
            self.diff(make(RANDOM), make(RANDOM + " "), AT_EDIT, "renamed copy")

    def test_diff_says_when_a_new_match_keeps_values(self):
        narrower = cel(RANDOM, ["CREATE"], **only_if("object.metadata.name != 'x'"))
        self.diff(cel(RANDOM), narrower, "only if the controllers are running", absent=AT_EDIT)
        self.diff(cel(RANDOM, synchronize=False), cel(RANDOM), absent="only if the controllers are running")

    def test_diff_accepts_edits_that_keep_values(self):
        for make in (rule, cel):
            self.diff(make(RANDOM, synchronize=False), make(RANDOM), absent=AT_EDIT)
            self.diff(make(RANDOM), make(RANDOM + " ", synchronize=False), absent=AT_EDIT)
            self.diff(make(RANDOM), make(RANDOM + " ") | {"metadata": {"name": "renamed"}}, absent=AT_EDIT)

    def test_diff_says_what_a_secret_keeps(self):
        for make in (rule, cel):
            fixed, drawn, edited = (of_kind("Secret", make(value)) for value in ("request.name", RANDOM, RANDOM + " "))
            for before in (fixed, drawn):
                self.diff(before, edited, "old host", "fixed password stays", "portcullis/overwrite", absent=AT_EDIT)
            self.diff(drawn, fixed, "no longer count as passwords", absent="old host")
        narrower = of_kind("Secret", cel(RANDOM, ["CREATE"]))
        self.diff(drawn, narrower, absent="only if the controllers are running")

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
