"""An exception, a template or a limit does what it seems to say, or `check` warns of it."""

import json

from policy_samples import (
    HOST_PID,
    LABEL,
    PODS_ONLY,
    cel_exception,
    classic_exception,
    denies_if,
    deny,
    mutating,
    with_spec,
)
from scenario import PINNED, ROUNDS, Scenario, classic, native, obj, pod, validating

IS_AGENT = "object.metadata.?labels.role.orValue('') == 'agent'"


def annotated(document, name, value):
    return document | {"metadata": document["metadata"] | {"annotations": {f"portcullis/{name}": value}}}


def for_apps(policy, *resources, operations=("CREATE", "UPDATE")):
    rule = {"apiGroups": ["apps"], "apiVersions": ["v1"], "operations": operations, "resources": resources}
    return with_spec(policy, matchConstraints={"resourceRules": [rule]})


class MisleadingPolicies(Scenario):
    def check(self, documents, warning=None, status=1):
        self.write("p.yaml", *documents)
        self.cli("check --strict p.yaml", status if warning else 0, warning or "0 warnings")

    def test_a_misspelt_field_of_an_exception_is_found_at_any_depth(self):
        paths = [
            ("", "spec.securityContext.runAsUser"),
            ("", "metadata.labels"),
            ("", "spec.template.spec.hostNetwork"),
            ("", "spec.jobTemplate.spec.backoffLimit"),
            ("object.kind == 'CronJob' && ", "spec.suspend"),
        ]
        for guard, path in paths * max(1, ROUNDS // 3):
            name = self.random.choice(path.split(".")[1:][-2:])
            field = self.random.choice(["matchConditions", "validations"])
            typo = (name + "x").join(path.rsplit(name, 1))
            for text, warning in (path, None), (typo, f"undefined field '{name}x'"):
                item = {"expression": f"{guard}has(object.{text})"} | ({} if field == "validations" else {"name": "c"})
                self.check([HOST_PID, with_spec(cel_exception("true"), **{field: [item]})], warning)

    def test_a_field_counts_where_the_expression_is_evaluated(self):
        small = cel_exception("object.spec.?replicas.orValue(1) <= 1")
        self.check([HOST_PID, small], "test `object.kind` in the same expression")
        both = with_spec(small, policyRefs=[{"name": name, "kind": "ValidatingPolicy"} for name in "pq"])
        self.check([HOST_PID, for_apps(validating("q", "true"), "deployments"), both])
        self.check([HOST_PID, cel_exception("has(object.spec.hostPID) && has(object.status.replicas)")])
        self.check([with_spec(HOST_PID, autogen=PODS_ONLY), cel_exception("has(object.spec.template)")], "a Pod has no")

    def test_the_conditions_of_a_classic_exception(self):
        for field, warning in ("hostPID", None), ("replicas", None), ("hostPid", "did you mean `hostPID`?"):
            conditions = deny("{{ request.object.spec." + field + " || '' }}", "Equals", "")["deny"]
            self.check([PINNED, classic_exception(**conditions)], warning)

    def test_pod_metadata_without_effect(self):
        exception = annotated(cel_exception(IS_AGENT), "pod-metadata", "true")
        self.check([HOST_PID, exception])
        self.check([for_apps(validating("p", "true"), "daemonsets"), exception], "matches Pod controllers itself")
        self.check([with_spec(HOST_PID, autogen=PODS_ONLY), exception], "no rules for built-in Pod controllers")
        self.check([HOST_PID, annotated(cel_exception("request.name == 'a'"), "pod-metadata", "true")], "no labels")

    def test_the_advice_for_a_native_policy_works(self):
        advised = "object.?metadata.?labels.?role.orValue('')"
        for condition, status in (IS_AGENT, 1), (advised + " == 'agent'", 0):
            exception = annotated(cel_exception(condition), "pod-metadata", "true")
            self.write("p.yaml", with_spec(HOST_PID, failurePolicy="Ignore"), exception)
            self.cli("autogen p.yaml --target native", status, advised if status else "Binding")

    def test_a_template_gets_a_warning_exactly_if_it_stays_text(self):
        data = {"host": "{{ request.namespace }}", "plain": "default", "key": "host", "next": "{{ s.data.host }}"}
        config_map = obj("v1", "ConfigMap", "s", metadata={"namespace": "a"}, data=data)
        context = [{"name": "s", "configMap": {"name": "s", "namespace": "a"}}]

        def writing(**notes):
            mutate = {"patchStrategicMerge": {"metadata": {"annotations": notes}}}
            return annotated(classic("p", context=context, mutate=mutate), "templates", "s")

        self.write("r.yaml", pod())
        reads = ["s.data.host", "s.data.plain", "s.data.next", "s.data.host || 'a'", "s.data.{{ s.data.key }}"]
        for value in (f"{before}{{{{ {read} }}}}" for read in reads for before in ("", "at ")):
            documents = [writing(tried=value, filled="at {{ s.data.host }}"), config_map]
            self.write("p.yaml", *documents)
            stays_text = "{{" in self.cli("apply p.yaml -r r.yaml --stdin", 0)
            self.check(documents, "reads a template as text" if stays_text else None)
        self.check([writing(asked="{{- s.data.host }}", filled="at {{ s.data.host }}"), config_map])
        self.check([writing(tried="{{ s.data.plain }}", filled="at {{ s.data.host }}")])
        self.check([writing(tried="{{ s.data.host }}")], "no rule fills in a template of s")

    def test_a_created_exception_covers_a_pod_that_has_no_name_yet(self):
        exception = self.cli(
            "create exception e -n a --expires never --policy MutatingPolicy/m --any 'namespace=shop,name=web-*'", 0
        )
        self.check([mutating("m", LABEL), exception])
        self.cli("autogen p.yaml --target native", 0, "generateName")
        for metadata, is_exempt in [
            ({"generateName": "web-5d9c-"}, True),
            ({"name": "web-0"}, True),
            ({"generateName": "cart-"}, False),
            ({"name": "cart", "generateName": "web-"}, False),
            ({"generateName": "web-", "namespace": "other"}, False),
        ]:
            self.write("r.yaml", pod() | {"metadata": {"namespace": "shop"} | metadata})
            response = json.loads(self.cli("review p.yaml -r r.yaml -o json", 0))["response"]
            self.assertEqual("patch" not in response, is_exempt, metadata)

    def test_a_replica_limit_that_scaling_passes(self):
        limit = "object.spec.?replicas.orValue(0) <= 5"
        for policy, *binding in native("p", limit), [validating("p", limit)]:
            self.check([for_apps(policy, "deployments"), *binding], "also match deployments/scale")
            self.check([for_apps(policy, "deployments", "deployments/scale"), *binding])
            self.check(
                [for_apps(policy, "deployments"), *binding, for_apps(validating("q", limit), "deployments/scale")]
            )
            self.check([for_apps(policy, "deployments", operations=["CREATE"]), *binding])

    def test_hints_for_expressions_that_do_not_compile(self):
        for text, hint in [
            ("object.spec.?hostPID.orValue(false)", "add `== true`"),
            ("object.metadata.labels.cost-center == 'a'", "map['cost-center']"),
            ("has(object.metadata.labels.cost-center)", "'cost-center' in map"),
            ("object.spec.priority-1 > obj.spec.priority", "did you mean `object`?"),
        ]:
            self.check(native("p", text), hint, 2)
            self.check([validating("p", text)], hint, 2)
        self.check([denies_if("{{ request.object.metadata.labels.cost-center }}")], '."cost-center"', 2)

    def test_a_bare_null_is_no_misspelt_field(self):
        self.check([denies_if("{{ request.object.spec.containers[?image == null] }}")])
        self.check([denies_if("{{ request.object.spec.containers[?imge == null] }}")], "did you mean `image`?")
