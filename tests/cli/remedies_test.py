"""Follows the help for common mistakes to its end: a policy that denies the bad object and admits the good one."""

import json
import re

from scenario import POD_RULES, Scenario, classic, deployment, native, obj, pod, validating


def labelled(name, labels):
    return pod(name) | {"metadata": {"name": name, "namespace": "shop", "labels": labels}}


def denies(key, value, operator="Equals"):
    condition = {"key": "{{ " + key + " }}", "operator": operator, "value": value}
    return classic("p", validate={"deny": {"conditions": {"any": [condition]}}})


def exception(version, **spec):
    return obj(version, "PolicyException", "e", metadata={"namespace": "waivers"}, spec=spec)


class Remedies(Scenario):
    def separates(self, *policies, flags=""):
        self.write("p.yaml", *policies)
        self.cli("check p.yaml --strict", 0)
        self.assertEqual([row[2] for row in self.verdicts(f"apply p.yaml -r bad.yaml {flags}", 1)], ["fail"])
        self.assertEqual([row[2] for row in self.verdicts(f"apply p.yaml -r good.yaml {flags}", 0)], ["pass"])

    def advice(self, command, status, pattern):
        """The first group of the pattern, in the hint of a diagnostic or in the help of a finding."""
        hints = [one.get("hint", "") for one in json.loads(self.cli(command + " -o json", status))["diagnostics"]]
        found = re.search(pattern, "\n".join(hints) + self.cli(command, status))
        self.assertIsNotNone(found, hints)
        return found[1]


class Variables(Remedies):
    def setUp(self):
        super().setUp()
        self.write("bad.yaml", labelled("bad", {"app": "a"}))
        self.write("good.yaml", labelled("good", {"team": "a", "cert-manager.io/issuer": "a", "app.version": "a"}))

    def test_a_default_in_double_quotes(self):
        self.write("p.yaml", denies('request.object.metadata.labels.team || "none"', "none"))
        default = self.advice("check p.yaml --strict", 1, "for a string, write `(.*?)`")
        self.separates(denies(f"request.object.metadata.labels.team || {default}", "none"))

    def test_names_are_checked_wherever_the_variables_are_the_root(self):
        loop = {"list": "reqest.object.spec.containers", "deny": {}}
        entry = {"name": "limit", "variable": {"jmesPath": "request.object.spec.priority || zero"}}
        self.write("p.yaml", classic("p", context=[entry], validate={"foreach": [loop]}))
        self.cli("check p.yaml --strict", 1, '"zero"', "did you mean `request`?")
        condition = {
            "all": [{"key": '{{ target.metadata.labels.keep || "no" }}', "operator": "NotEquals", "value": "no"}]
        }
        match = {"any": [{"resources": {"kinds": ["Pod"]}}]}
        spec = {"schedule": "0 * * * *", "match": match, "conditions": condition}
        self.write("c.yaml", obj("kyverno.io/v2", "ClusterCleanupPolicy", "c", spec=spec))
        self.cli("check c.yaml --strict", 1, "write `'no'`")
        names = [{"policyName": "p", "ruleNames": ["main"]}]
        self.write(
            "e.yaml",
            denies("request.name", "a"),
            exception("kyverno.io/v2", exceptions=names, match=match, conditions=condition),
        )
        self.cli("check e.yaml --strict", 1, "write `'no'`")

    def test_defined_names_get_no_warning(self):
        entries = [
            {"name": "a.b", "variable": {"value": {"x": 1}, "jmesPath": "x"}},
            {"name": "c", "variable": {"jmesPath": "a.b"}},
        ]
        key = "{{ sort_by(element.env || `[]`, &name)[?value == null].name || c || images.containers || elementIndex }}"
        loop = {
            "list": "request.object.spec.containers",
            "deny": {"conditions": [{"key": key, "operator": "Equals", "value": 1}]},
        }
        self.write("p.yaml", classic("p", context=entries, validate={"foreach": [loop]}))
        self.cli("check p.yaml", 0, absent="nothing defines")

    def test_a_key_with_dots_or_a_slash(self):
        for key, status in ("cert-manager.io/issuer", 2), ("app.version", 1):
            self.write("p.yaml", denies(f"request.object.metadata.labels.{key}", "a", "NotEquals"))
            quoted = self.advice("apply p.yaml -r good.yaml", status, "double quotes: write `(.*?)`")
            self.write("p.yaml", denies(f"request.object.metadata.labels{quoted}", "a", "NotEquals"))
            fixed = self.advice("apply p.yaml -r bad.yaml", 1, "give it a default: `{{ (.*?) }}`")
            self.separates(denies(fixed, "a", "NotEquals"))

    def test_object_without_request(self):
        self.write("p.yaml", denies("object.metadata.labels.app || 'b'", "a"))
        root = self.advice("apply p.yaml -r bad.yaml", 2, "write `(.*?)`")
        self.separates(denies(f"{root}.metadata.labels.app || 'b'", "a"))

    def test_no_default_is_advised_for_a_misspelled_field(self):
        for key, text in (
            ("request.object.metadata.lables.team", "did you mean `labels`?"),
            ("request.objct.kind", "no `objct`"),
        ):
            self.write("p.yaml", denies(key, "a"))
            self.cli("apply p.yaml -r good.yaml", 1, text, absent="||")

    def test_a_misspelled_controller(self):
        policy = denies("request.name", "bad")
        for kinds, status, text in ("Deployment,Cronjob", 1, '"Cronjob"'), ("Deployment,CronJob", 0, "0 warnings"):
            policy["metadata"]["annotations"] = {"pod-policies.kyverno.io/autogen-controllers": kinds}
            self.write("p.yaml", policy)
            self.cli("check p.yaml --strict", status, text)


class Parameters(Remedies):
    def setUp(self):
        super().setUp()
        self.write("bad.yaml", pod("bad"))
        self.write("good.yaml", pod("good"))
        self.write(
            "limits.yaml", obj("v1", "ConfigMap", "limits", metadata={"namespace": "platform"}, data={"name": "good"})
        )

    def policy(self, read, **spec):
        policy, binding = native("p", f"object.metadata.name == {read}")
        policy["spec"] |= {"paramKind": {"apiVersion": "v1", "kind": "ConfigMap"}} | spec
        return policy, binding

    def bound(self, policy, binding):
        binding["spec"]["paramRef"] = {"name": "limits", "namespace": "platform", "parameterNotFoundAction": "Deny"}
        return policy, binding

    def test_null_params_lead_to_the_binding(self):
        for policy, binding in (
            self.policy("params.data.name"),
            self.policy("params['data'].name"),
            self.policy("variables.name", variables=[{"name": "name", "expression": "params.data.name"}]),
            self.policy("variables.all.data.name", variables=[{"name": "all", "expression": "params"}]),
        ):
            for documents in [policy], [policy, binding]:
                self.write("p.yaml", *documents)
                self.cli(
                    "apply p.yaml -r good.yaml --params limits.yaml", 1, "a binding with `paramRef", absent="optional"
                )
        self.separates(*self.bound(*self.policy("params.data.name")), flags="--params limits.yaml")

    def test_a_missing_key_of_a_parameter_is_not_made_optional(self):
        self.write("p.yaml", *self.bound(*self.policy("params.data.nam")))
        self.cli("apply p.yaml -r good.yaml --params limits.yaml", 1, "the parameter has no `nam`", absent="optional")

    def test_a_recorded_test_has_its_parameters_and_a_failed_one_says_why(self):
        self.write("p.yaml", *self.bound(*self.policy("params.data.name")))
        self.cli("create test -p p.yaml -r good.yaml --params limits.yaml -o t/kyverno-test.yaml", 0)
        self.assertIn("result: pass", self.read("t/kyverno-test.yaml"))
        self.cli("test t --strict", 0, absent="ID 1:")
        self.write("limits.yaml", obj("v1", "ConfigMap", "other"))
        for flags in "", "--fail-only", "-o markdown":
            self.cli(f"test t {flags}", 1, "ID 1: failed to configure binding: no params found", absent="MESSAGE")


class Exceptions(Remedies):
    CLASSIC = classic("p", validate={"pattern": {"spec": {"=(initContainers)": [{"=(tty)": False}]}}})
    CEL = validating("p", "object.spec.?initContainers.orValue([]).all(c, !c.?tty.orValue(false))")
    COMMAND = "apply p.yaml -r web.yaml -e e.yaml"
    MATCH = {"any": [{"resources": {"names": ["web"]}}]}  # noqa: RUF012

    def setUp(self):
        super().setUp()
        for name in "web", "other":
            made = pod(name, initContainers=[{"name": "setup", "image": "mirror.example/proxy:1", "tty": True}])
            self.write(f"{name}.yaml", made | {"metadata": {"name": name, "namespace": "shop"}})

    def exempts_only_web(self):
        self.assertTrue(self.cli(self.COMMAND, 0).endswith("skip: 1, exempted: 1\n"))
        self.cli(self.COMMAND + " -o table", 0, "skip: 1, exempted: 1\n")
        self.cli("apply p.yaml -r other.yaml -e e.yaml", 1, absent="exempted:")

    def test_the_other_api_group(self):
        for policy, wrong in (
            (
                self.CEL,
                exception("kyverno.io/v2", exceptions=[{"policyName": "p", "ruleNames": ["main"]}], match=self.MATCH),
            ),
            (self.CLASSIC, exception("policies.kyverno.io/v1", policyRefs=[{"name": "p", "kind": "ValidatingPolicy"}])),
            (self.CLASSIC, exception("policies.kyverno.io/v1", policyRefs=[{"name": "p", "kind": "ClusterPolicy"}])),
        ):
            self.write("p.yaml", policy)
            self.write("e.yaml", wrong)
            command = self.advice(self.COMMAND, 1, "`portcullis (create exception .*?)`")
            command = (
                command.replace("NAME", "e -n waivers").replace("RULE", "main").replace("FILTER", "kind=Pod,name=web")
            )
            self.write("e.yaml", self.cli(command, 0))
            self.exempts_only_web()

    def test_a_wrong_rule_name(self):
        def naming(*rules):
            self.write(
                "e.yaml",
                exception("kyverno.io/v2", exceptions=[{"policyName": "p", "ruleNames": rules}], match=self.MATCH),
            )

        self.write("p.yaml", self.CLASSIC)
        naming("autogen-restrict-main")
        self.cli(self.COMMAND, 1, 'did you mean "autogen-main"?')
        naming("restrict-main")
        naming(self.advice(self.COMMAND, 1, 'did you mean "(.*?)"'))
        self.exempts_only_web()

    def test_another_image(self):
        for policy, names in (self.CLASSIC, "--policy-rules p,main"), (self.CEL, "--policy p"):
            self.write("p.yaml", policy)
            create = f"create exception e -n waivers {names} --expires never --in-namespace shop --container "
            self.write("e.yaml", self.cli(create + "other=registry.example/proxy", 0))
            self.cli(self.COMMAND, 1, absent="has the image")
            self.write("e.yaml", self.cli(create + "setup=registry.example/proxy", 0))
            image = self.advice(
                self.COMMAND, 1, r"setup has the image (\S+), but the exception is for registry.example/proxy"
            )
            self.write("e.yaml", self.cli(create + f"setup={image}", 0))
            self.cli(self.COMMAND, 0, ", exempted: 1\n")


class Runs(Remedies):
    def test_workloads_under_a_policy_for_pods(self):
        self.write("p.yaml", *native("p", "object.spec.containers.all(c, c.image != 'app:latest')"))
        self.write("bad.yaml", deployment("bad", "app:latest"))
        self.write("good.yaml", deployment("good"))
        self.cli("apply p.yaml -r good.yaml", 3, "(--check-pods checks", absent="--allow-empty")
        self.separates(self.read("p.yaml"), flags="--check-pods")
        self.write("map.yaml", obj("v1", "ConfigMap", "settings"))
        self.cli("apply p.yaml -r map.yaml", 3, "--allow-empty", absent="--check-pods")
        self.write("p.yaml", classic("p", "Service", validate={"pattern": {"spec": {"type": "ClusterIP"}}}))
        self.cli("apply p.yaml -r good.yaml", 3, "--allow-empty", absent="--check-pods")

    def test_an_invalid_policy_gets_no_advice_to_allow_an_empty_run(self):
        self.write("p.yaml", denies("object.kind", "Pod"))
        self.write("good.yaml", pod())
        self.cli("apply p.yaml -r good.yaml", 2, absent="--allow-empty")

    def test_a_generated_name_has_the_letters_of_kubernetes(self):
        self.write("p.yaml", *native("p", "object.metadata.name.matches('-[bcdfghjklmnpqrstvwxz2456789]{5}$')"))
        self.write("good.yaml", deployment())
        self.cli("apply p.yaml -r good.yaml --check-pods", 0)

    def test_a_workflow_is_no_test(self):
        self.cli("create policy team --example require-label", 0)
        for name in "kyverno-test.yaml", "kyverno-test.yml":
            self.write(f".github/workflows/{name}", "name: Policies\non: [push]\njobs: {}\n")
        for paths in ".", "team .github/", str(self.root):
            self.cli(f"test {paths} --strict", 0, absent="workflows")
        self.cli("test .github/workflows", 2, "workflows/kyverno-test.yaml")
        self.write("workflows/kyverno-test.yaml", "jobs: {}\n")
        self.cli("test .", 2, "workflows/kyverno-test.yaml")

    def test_a_misspelled_scope_of_a_crd(self):
        version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
        spec = {"group": "example.com", "names": {"kind": "Team", "plural": "teams"}, "versions": [version]}
        self.write("team.yaml", obj("example.com/v1", "Team", "a"))
        for scope, status, text in ("namespaced", 2, "spec.scope: Unsupported value"), ("Namespaced", 0, "pass: 1"):
            crd = obj(
                "apiextensions.k8s.io/v1", "CustomResourceDefinition", "teams.example.com", spec=spec | {"scope": scope}
            )
            self.write("crd.yaml", crd)
            self.cli("validate team.yaml --crd crd.yaml", status, text)

    def test_only_mutate_rules_have_no_action(self):
        patch = {"metadata": {"annotations": {"owner": "{{ request.object.metadata.labels.team }}"}}}
        policies = [
            classic("changes", mutate={"patchStrategicMerge": patch}),
            classic("checks", validate={"pattern": {"spec": {"hostname": "?*"}}}),
        ]
        for policy in policies:
            policy["spec"]["validationFailureAction"] = "Audit"
        self.write("p.yaml", *policies)
        self.write("bad.yaml", pod())
        results = json.loads(self.cli("apply p.yaml -r bad.yaml -o json", 1))["results"]
        self.assertEqual({row["policy"]: row.get("action", "") for row in results}, {"changes": "", "checks": "Audit"})

    def test_a_map_in_a_list_of_an_apply_configuration(self):
        def mutating(field):
            mutation = {
                "patchType": "ApplyConfiguration",
                "applyConfiguration": {"expression": f"Object{{spec: Object.spec{{{field}}}}}"},
            }
            spec = {"matchConstraints": POD_RULES, "mutations": [mutation]}
            self.write("p.yaml", obj("policies.kyverno.io/v1", "MutatingPolicy", "p", spec=spec))

        self.write("good.yaml", pod(containers=[{"name": name, "image": "app:1"} for name in "ab"]))
        for field, added in (
            ("volumes: [{'name': 'a'}, {'name': 'second'}]", "second"),
            ("volumes: [dyn({'name': dyn('b'), 'secret': dyn({'secretName': 'login'})})]", "login"),
            ("containers: object.spec.containers.map(c, {'name': string(c.name), 'workingDir': '/work'})", "/work"),
            ("volumes: has(object.spec.hostname) ? [] : [{'name': 'scratch'}]", "scratch"),
        ):
            mutating(field)
            typed = self.advice("check p.yaml --strict", 1, "its type: write `(.*)`")
            self.cli("apply p.yaml -r good.yaml", 1, "non-map elements", typed)
            mutating(typed)
            self.cli("check p.yaml --strict", 0)
            self.cli("apply p.yaml -r good.yaml", 0, added)
        mutating("volumes: [{'name': 'a'}] + [{'name': 'b'}]")  # the items of a sum are converted
        self.cli("check p.yaml --strict", 0)
        self.cli("apply p.yaml -r good.yaml", 0)


class EmptyLists(Remedies):
    def setUp(self):
        super().setUp()
        call = {
            "urlPath": "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers",
            "jmesPath": "length(items)",
        }
        policy = denies("found", 0)
        policy["spec"]["rules"][0]["context"] = [{"name": "found", "apiCall": call}]
        self.write("p.yaml", policy)
        self.write("web.yaml", pod())

    def result(self, *resources):
        self.write("c.yaml", obj("cli.kyverno.io/v1alpha1", "Context", "c", spec={"resources": resources}))
        return self.verdicts("apply p.yaml -r web.yaml --context-file c.yaml")[0][2]

    def test_the_error_names_the_list_to_add(self):
        typed = self.advice("apply p.yaml -r web.yaml", 1, r"add `\{apiVersion: autoscaling/v2, kind: (\w+), items: ")
        self.assertEqual(self.result({"apiVersion": "autoscaling/v2", "kind": typed, "items": []}), "fail")

    def test_a_list_in_cel_or_a_global_entry_is_no_more_empty_than_that_of_a_call(self):
        services = {"kubernetesResource": {"version": "v1", "resource": "services"}}
        entry = obj("kyverno.io/v2", "GlobalContextEntry", "all", spec=services)
        for listed, more in (
            ("dyn(resource.List('v1', 'services', 'default').items)", []),
            ("dyn(globalContext.Get('all', ''))", [entry]),
        ):
            self.write("p.yaml", validating("unique", listed + ".all(s, s.metadata.name != 'web')"), *more)
            typed = self.advice("apply p.yaml -r web.yaml", 1, r"add `\{apiVersion: v1, kind: (\w+), items: ")
            self.assertEqual(self.result(), "error")
            self.assertEqual(self.result({"apiVersion": "v1", "kind": typed, "items": []}), "pass")
            self.assertEqual(self.result(obj("v1", "Service", "web")), "fail")

    def test_only_a_typed_list_of_that_kind_is_empty(self):
        def empty(version, kind):
            return {"apiVersion": version, "kind": kind, "items": []}

        none = empty("autoscaling/v2", "HorizontalPodAutoscalerList")
        self.assertEqual(self.result(none), "fail")
        self.assertEqual(self.result(none, obj("autoscaling/v2", "HorizontalPodAutoscaler", "web")), "pass")
        self.assertEqual(self.result(), "error")
        self.assertEqual(self.result(empty("v1", "ServiceList")), "error")
        self.assertEqual(self.result(none, obj("autoscaling/v1", "HorizontalPodAutoscaler", "web")), "error")
        self.write("c.yaml", obj("cli.kyverno.io/v1alpha1", "Context", "c", spec={"resources": [empty("v1", "List")]}))
        self.cli("apply p.yaml -r web.yaml --context-file c.yaml", 2)
