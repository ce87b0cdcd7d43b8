"""`convert` takes along the tests of a repository, and says what it leaves to be done by hand."""

from scenario import PINNED, Object, Scenario, classic, native, obj, pod, validating

import yaml

CONVERT = "convert in -o out --max-objects 20"
EXCEPTION = obj(
    "kyverno.io/v2",
    "PolicyException",
    "e",
    metadata={"namespace": "ops"},
    spec={
        "exceptions": [{"policyName": "pinned", "ruleNames": ["*"]}],
        "match": {"any": [{"resources": {"kinds": ["Pod"], "namespaces": ["shop"]}}]},
    },
)


def unless(key: str, value: str) -> Object:
    return {"deny": {"conditions": {"all": [{"key": key, "operator": "NotEquals", "value": value}]}}}


def in_shop(name: str, image: str) -> Object:
    return pod(image=image) | {"metadata": {"name": name, "namespace": "shop"}}


class Repository(Scenario):
    def suite(
        self, policy: Object, results: dict[str, str], resources: list[Object], values: Object | None = None
    ) -> None:
        self.write("in/p.yaml", policy)
        self.write("in/pods.yaml", *resources)
        kinds = {one["metadata"]["name"]: one["kind"] for one in resources}
        rows = [
            {"policy": policy["metadata"]["name"], "kind": kinds[name], "resources": [name], "result": result}
            for name, result in results.items()
        ]
        self.write(
            "in/kyverno-test.yaml",
            obj(
                "cli.kyverno.io/v1alpha1",
                "Test",
                "t",
                policies=["p.yaml"],
                resources=["pods.yaml"],
                results=rows,
                **({"values": values} if values else {}),
            ),
        )

    def test_values_of_a_config_map_become_a_context(self) -> None:
        context = [{"name": "wanted", "configMap": {"name": "images", "namespace": "{{ request.namespace }}"}}]
        policy = classic(
            "p",
            context=context,
            validate=unless("{{ request.object.spec.containers[0].image }}", "{{ wanted.data.image }}"),
        )
        values = {
            "globalValues": {"request.namespace": "shop"},
            "policies": [{"name": "p", "rules": [{"name": "main", "values": {"wanted.data.image": "a"}}]}],
        }
        self.suite(policy, {"good": "pass", "bad": "fail"}, [in_shop("good", "a"), in_shop("bad", "b")], values)
        self.cli("test in --strict", 0)
        self.cli(CONVERT, 0, "1 test file", absent="do not meet")
        self.assertEqual(
            yaml.safe_load(self.read("out/converted-context-1.yaml"))["spec"]["resources"],
            [obj("v1", "ConfigMap", "images", metadata={"namespace": "shop"}, data={"image": "a"})],
        )
        self.cli("test out --strict", 0, "2 tests passed")

    def test_cases_that_need_different_objects_get_a_test_each(self) -> None:
        call = {
            "urlPath": "/api/v1/namespaces/{{ request.namespace }}",
            "jmesPath": "metadata.labels.\"example.com/image\" || ''",
        }
        policy = classic(
            "p",
            context=[{"name": "wanted", "apiCall": call}],
            validate=unless("{{ request.object.spec.containers[0].image }}", "{{ wanted }}"),
        )
        policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["namespaceSelector"] = {"matchLabels": {"team": "a"}}
        values = {
            "namespaceSelector": [{"name": "shop", "labels": {"team": "a"}}],
            "policies": [
                {
                    "name": "p",
                    "resources": [
                        {"name": name, "values": {"wanted": value}}
                        for name, value in (("x", "a"), ("w", "b"), ("z", "a"))
                    ],
                }
            ],
        }
        self.suite(
            policy,
            {"x": "pass", "w": "fail", "z": "fail"},
            [in_shop("x", "a"), in_shop("w", "a"), in_shop("z", "b")],
            values,
        )
        self.cli("test in --strict", 0)
        self.cli(CONVERT, 0, absent="do not meet")
        self.assertEqual(len(list(yaml.safe_load_all(self.read("out/kyverno-test.yaml")))), 2)
        self.cli("test out --strict", 0, "3 tests passed")

    def test_a_value_that_no_object_gives_is_left_to_the_user(self) -> None:
        call = {"urlPath": "/api/v1/namespaces/shop/services", "jmesPath": "length(items)"}
        policy = classic(
            "p",
            context=[{"name": "count", "apiCall": call}],
            validate={"deny": {"conditions": {"all": [{"key": "{{ count }}", "operator": "GreaterThan", "value": 1}]}}},
        )
        for key in ("count", "request.object.spec.hostPID"):
            self.suite(policy, {"x": "fail"}, [in_shop("x", "a")], {"globalValues": {key: 2}})
            self.cli(CONVERT + " --force", 1, f"- Rewrite the test in/kyverno-test.yaml: it sets the variable {key}")

    def test_a_value_does_not_replace_a_variable_entry(self) -> None:
        policy = classic(
            "p",
            context=[{"name": "wanted", "variable": {"value": {"image": "a"}}}],
            validate=unless("{{ request.object.spec.containers[0].image }}", "{{ wanted.image }}"),
        )
        for key, value in (("wanted.image", "b"), ("wanted", {"image": "b"})):
            self.suite(
                policy,
                {"x": "pass"},
                [in_shop("x", "a")],
                {"policies": [{"name": "p", "rules": [{"name": "main", "values": {key: value}}]}]},
            )
            self.cli("test in --strict", 0)
        self.cli(CONVERT, 0)
        self.cli("test out --strict", 0)

    def test_skip_expects_that_a_policy_does_not_match(self) -> None:
        other = obj("v1", "ConfigMap", "other")
        for policy in (validating("pinned", "false"), PINNED):
            self.suite(policy, {"other": "fail"}, [other])
            self.cli("test in --strict", 1)
            self.suite(policy, {"web": "skip"}, [pod(image="a:latest")])
            self.cli("test in --strict", 1)
            self.suite(policy, {"other": "skip"}, [other])
            self.cli("test in --strict", 0, "1 tests passed")
        self.cli(CONVERT, 0)
        self.cli("test out --strict", 0, "1 tests passed")

    def test_a_case_that_checked_nothing_is_announced(self) -> None:
        self.suite(PINNED, {"other": "fail"}, [obj("v1", "ConfigMap", "other")])
        self.cli(CONVERT, 0, "- Look at 1 case of out/kyverno-test.yaml")

    def test_a_case_is_judged_after_the_mutations_of_its_test(self) -> None:
        only_latest = {
            "all": [{"key": "{{ request.object.spec.containers[0].image }}", "operator": "Equals", "value": "a:latest"}]
        }
        check = classic("p", preconditions=only_latest, validate={"pattern": {"metadata": {"name": "?*"}}})
        pin = {"patchStrategicMerge": {"spec": {"containers": [{"(name)": "*", "image": "a:1"}]}}}
        self.suite(check, {"x": "skip"}, [in_shop("x", "a:latest")])
        self.write("in/p.yaml", classic("pin", mutate=pin), check)
        self.cli(CONVERT, 0, "1 of 1 converted case passed")
        self.cli("test out --strict", 0)

    def test_a_case_is_judged_for_the_user_of_its_test(self) -> None:
        match = {"any": [{"resources": {"kinds": ["Pod"]}, "subjects": [{"kind": "User", "name": "ann"}]}]}
        self.suite(
            classic("p", match=match, validate=PINNED["spec"]["rules"][0]["validate"]),
            {"x": "pass"},
            [in_shop("x", "a:1")],
        )
        self.write("in/user.yaml", obj("cli.kyverno.io/v1alpha1", "UserInfo", "u", userInfo={"username": "ann"}))
        self.write(
            "in/kyverno-test.yaml", yaml.safe_load(self.read("in/kyverno-test.yaml")) | {"userinfo": "user.yaml"}
        )
        self.cli(CONVERT, 0, "1 of 1 converted case passed")
        self.assertIn("result: pass", self.read("out/kyverno-test.yaml"))

    def test_a_case_that_passed_before_and_fails_now_is_named(self) -> None:
        policy = classic(
            "p",
            validate={
                "deny": {
                    "conditions": {
                        "all": [
                            {
                                "key": "{{ request.object.spec.containers[0].image }}",
                                "operator": "AnyIn",
                                "value": ["a"],
                            }
                        ]
                    }
                }
            },
        )
        self.suite(
            policy,
            {"star": "fail", "wrong": "fail", "right": "fail"},
            [in_shop("star", "*"), in_shop("wrong", "b"), in_shop("right", "a")],
        )
        self.cli(
            CONVERT,
            0,
            "2 of 3 converted cases passed",
            "1 case of out/kyverno-test.yaml that failed before",
            absent="fails now",
        )
        self.cli(
            CONVERT + " --force --literal-values",
            1,
            "passed before fails now: out/kyverno-test.yaml:",
            "p on v1/Pod/shop/star: Want fail, got pass",
            absent="shop/wrong",
        )

    def test_an_object_that_does_not_opt_in_is_skipped_unless_that_would_delete(self) -> None:
        asks = {
            "all": [{"key": "{{ request.object.metadata.annotations.scratch }}", "operator": "Equals", "value": "yes"}]
        }
        target = {"apiVersion": "v1", "kind": "ConfigMap", "name": "c", "namespace": "shop"}
        self.write("plain.yaml", obj("v1", "Secret", "s"))
        for body, note, errors in (
            ({"generate": target | {"data": {}}}, "skips the object without an error: p", 0),
            (
                {"mutate": {"targets": [target], "patchStrategicMerge": {"data": {"a": "b"}}}},
                "skips the object without an error: p",
                0,
            ),
            ({"generate": target | {"data": {}, "synchronize": True}}, "give the variable a default", 1),
        ):
            self.write("in/p.yaml", classic("p", "Secret", preconditions=asks, **body))
            self.cli(CONVERT + " --force -v", 0, note)
            self.cli("apply out -r plain.yaml --allow-empty", None, "pass: 0", f"error: {errors}")

    def test_a_difference_of_a_generate_rule_is_named(self) -> None:
        self.write(
            "in/p.yaml",
            classic(
                "p",
                "Namespace",
                generate={
                    "apiVersion": "v1",
                    "kind": "ServiceAccount",
                    "name": "default",
                    "namespace": "{{ request.name }}",
                    "data": {},
                },
            ),
        )
        self.cli(CONVERT, 0, "A difference from Kyverno's classic engine", "kube-root-ca.crt")

    def test_a_refusal_names_the_expression_and_a_remedy(self) -> None:
        for key, remedy in (
            ("{{ request.object.spec.containers[1:] }}", "write the expression without that"),
            ("{{ join(',') }}", "correct the call"),
        ):
            self.write("in/p.yaml", classic("p", validate=unless(key, "a")))
            self.cli(CONVERT, 1, f"(in {key}); {remedy}")

    def test_a_target_may_have_the_kind_of_its_trigger(self) -> None:
        target = {
            "apiVersion": "{{ request.object.apiVersion }}",
            "kind": "{{ request.object.kind }}",
            "name": "{{ request.name }}",
        }
        mutate = {"targets": [target], "patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}}
        made = []
        for written in (target, target | {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress"}):
            self.write("p.yaml", classic("p", "Ingress", mutate=mutate | {"targets": [written]}))
            made.append(self.cli("convert p.yaml --max-objects 20", 0, "targetMatchConstraints"))
        self.assertEqual(made[0], made[1])
        self.write(
            "p.yaml", classic("p", match={"any": [{"resources": {"kinds": ["Ingress", "Service"]}}]}, mutate=mutate)
        )
        self.cli("convert p.yaml", 1, "write one rule for each kind")

    def test_a_field_keeps_its_type_below_parents_that_a_patch_makes(self) -> None:
        patch = "- op: add\n  path: /spec/dnsConfig/options/-\n  value:\n    name: {{ request.object.spec.containers[0].image }}\n"
        self.write("in/p.yaml", classic("p", mutate={"patchesJson6902": patch}))
        self.write("pod.yaml", pod(image="needle"))
        self.cli(CONVERT, 0)
        self.cli("apply out -r pod.yaml -i", 0, "name: needle")

    def test_a_shell_command_is_no_reference(self) -> None:
        for script, *outcome in (("$(cat file)", 0, "$(cat file)"), ("$(./../name)", 1, "references $( )")):
            self.write(
                "p.yaml",
                classic(
                    "p",
                    "ConfigMap",
                    mutate={"patchStrategicMerge": {"data": {"name": "{{ request.name }}", "script": script}}},
                ),
            )
            self.cli("convert p.yaml --max-objects 20", *outcome)

    def test_an_assertion_about_a_crd_is_no_crd(self) -> None:
        self.write("in/p.yaml", PINNED)
        self.write(
            "in/.chainsaw-test/assert.yaml",
            obj(
                "apiextensions.k8s.io/v1",
                "CustomResourceDefinition",
                "builds.example.com",
                spec={},
                status={"storedVersions": ["v1"]},
            ),
        )
        self.write("in/q.yaml", classic("q", validate=unless("{{ request.name || '' }}", "")))
        self.cli(CONVERT, 0, "converted 2 of 2")

    def test_a_loop_over_a_list_of_a_custom_kind(self) -> None:
        self.write(
            "in/p.yaml",
            classic(
                "p",
                "example.com/v1/Build",
                validate={
                    "foreach": [{"list": "request.object.spec.steps[]", "pattern": {"mounts": [{"mode": "read"}]}}]
                },
            ),
        )
        self.cli(CONVERT, 0)
        for step, result in (
            ({"mounts": [{"mode": "read"}]}, "pass"),
            ({"mounts": [{"mode": "write"}]}, "fail"),
            ({}, "fail"),
        ):
            self.write("build.yaml", obj("example.com/v1", "Build", "b", spec={"steps": [step]}))
            self.assertEqual(self.verdicts("apply out -r build.yaml"), [("p", "b", result)])

    def test_patches_of_the_old_kind_are_listed(self) -> None:
        self.write("in/base/p.yaml", PINNED)
        self.write("in/base/kustomization.yaml", {"resources": ["p.yaml"]})
        enforce = "[{op: replace, path: /spec/validationFailureAction, value: Enforce}]"
        patches = [
            {"target": {"kind": "Deployment"}, "patch": "[]"},
            {"target": {"kind": "ClusterPolicy"}, "patch": enforce},
            {"patch": "{apiVersion: kyverno.io/v1, kind: ClusterPolicy, metadata: {name: pinned}}"},
        ]
        self.write("in/prod/kustomization.yaml", {"resources": ["../base"], "patches": patches})
        for command in (CONVERT, "convert in --max-objects 5"):
            self.cli(
                command,
                0,
                "- Rewrite patches[1], patches[2] of in/prod/kustomization.yaml",
                "would only audit",
                absent="of in/base",
            )

    def test_a_namespace_among_the_resources_has_its_labels(self) -> None:
        policy = classic(
            "pinned",
            match={"any": [{"resources": {"kinds": ["Pod"], "namespaceSelector": {"matchLabels": {"a": "b"}}}}]},
            validate=PINNED["spec"]["rules"][0]["validate"],
        )
        self.suite(
            policy,
            {"good": "pass", "bad": "fail"},
            [
                in_shop("good", "a:1"),
                in_shop("bad", "a:latest"),
                obj("v1", "Namespace", "shop", metadata={"labels": {"a": "b"}}),
            ],
        )
        self.cli(CONVERT, 0, absent="do not meet")
        self.cli("test out --strict", 0, "2 tests passed")

    def test_a_conversion_replaces_nothing_silently(self) -> None:
        theirs = obj(
            "policies.kyverno.io/v1",
            "PolicyException",
            "e",
            metadata={"namespace": "ops"},
            spec={"policyRefs": [{"name": "other", "kind": "ValidatingPolicy"}]},
        )
        self.write("in/p.yaml", PINNED, EXCEPTION)
        for existing, flags in (
            (validating("pinned", "false"), ""),
            (theirs, ""),
            (native("pinned", "false")[0], "--to native"),
            (native("pinned", "false")[1], "--to native"),
        ):
            self.write("in/existing.yaml", existing)
            subject = f"the {existing['kind']} {existing['metadata']['name']} in in/existing.yaml"
            self.cli(
                f"convert in/p.yaml in/existing.yaml --max-objects 5 {flags}",
                1,
                "would replace " + subject,
                absent="apiVersion",
            )
            self.cli(f"convert in --max-objects 5 {flags}", 0, "replaces " + subject)
        self.write(
            "in/existing.yaml", validating("other", "false"), theirs | {"metadata": {"name": "e", "namespace": "other"}}
        )
        self.cli("convert in/p.yaml in/existing.yaml --max-objects 5", 0, absent="replace")

    def test_a_leftover_exception_for_the_new_policy_is_named(self) -> None:
        for name, texts in (("pinned", ["Review the PolicyException old in p.yaml"]), ("other", [])):
            leftover = obj(
                "policies.kyverno.io/v1",
                "PolicyException",
                "old",
                spec={"policyRefs": [{"name": name, "kind": "ValidatingPolicy"}]},
            )
            self.write("p.yaml", PINNED, leftover)
            self.cli("convert p.yaml --max-objects 5", 0, *texts, absent="ValidatingPolicy other")

    def test_an_exception_keeps_its_end(self) -> None:
        metadata = EXCEPTION["metadata"] | {"labels": {"cleanup.kyverno.io/ttl": "720h"}}
        self.write("p.yaml", PINNED, EXCEPTION | {"metadata": metadata | {"creationTimestamp": "2199-01-01T00:00:00Z"}})
        self.cli("convert p.yaml --max-objects 5", 0, "2199-01-31T000000Z", absent="starts again")
        self.write("p.yaml", PINNED, EXCEPTION | {"metadata": metadata})
        self.cli("convert p.yaml --max-objects 5", 0, "720h", "starts again")

    def test_a_chart_is_recognised(self) -> None:
        self.chart(
            "in",
            "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\n{{- if .Values.a }}\nmetadata: {name: a}\n{{- end }}\n",
        )
        self.cli("convert in", 2, "- in is a Helm chart", "helm template")

    def test_a_policy_that_only_scans_is_compared_on_stored_objects(self) -> None:
        policy = classic(
            "p",
            "StatefulSet",
            validate={
                "deny": {
                    "conditions": {
                        "any": [{"key": "{{ request.object.spec.replicas }}", "operator": "LessThan", "value": 2}]
                    }
                }
            },
        )
        self.write("p.yaml", policy | {"spec": policy["spec"] | {"admission": False, "background": True}})
        self.cli("convert p.yaml --max-objects 200", 0, "no difference on")

    def test_no_conversion_deletes_what_the_classic_rule_keeps(self) -> None:
        def convert(
            status: int,
            text: str,
            kind: str = "Namespace",
            operations: list[str] | None = None,
            spec: Object | None = None,
            **rule: object,
        ) -> None:
            generate = {
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "name": "c",
                "namespace": "{{ request.object.metadata.name }}",
                "data": {"data": {"a": "b"}},
            }
            match = {"any": [{"resources": {"kinds": [kind]} | ({"operations": operations} if operations else {})}]}
            for synchronize, outcome in ((True, (status, text)), (False, (0, "kind: GeneratingPolicy"))):
                policy = classic("p", match=match, generate=generate | {"synchronize": synchronize}, **rule)
                self.write("p.yaml", policy | {"spec": policy["spec"] | (spec or {})})
                self.cli("convert p.yaml --max-objects 5", *outcome)

        def only_if(key: str, operator: str, value: object) -> Object:
            return {"key": "{{ " + key + " }}", "operator": operator, "value": value}

        converted, at_update, with_trigger = (
            (0, "kind: GeneratingPolicy"),
            (1, "at each update that it does not match"),
            (1, "when their trigger is deleted"),
        )
        creates, labelled = (
            only_if("request.operation", "Equals", "CREATE"),
            only_if("request.object.metadata.labels.a || ''", "Equals", "b"),
        )
        convert(*at_update, operations=["CREATE"])
        convert(*at_update, preconditions={"all": [creates]})
        convert(*at_update, preconditions={"any": [creates, labelled]})
        convert(*at_update, preconditions={"all": [only_if("request.userInfo.username", "NotEquals", "ann")]})
        convert(
            *at_update, preconditions={"all": [only_if("request.oldObject.metadata.labels.a || ''", "NotEquals", "b")]}
        )
        convert(*at_update, exclude={"any": [{"subjects": [{"kind": "User", "name": "ann"}]}]})
        convert(
            *at_update,
            spec={
                "webhookConfiguration": {
                    "matchConditions": [{"name": "c", "expression": "has(object.metadata.labels)"}]
                }
            },
        )
        convert(*with_trigger, "ServiceAccount", ["CREATE", "UPDATE"])
        convert(*converted, "Namespace", ["CREATE", "UPDATE"])
        convert(*converted, "ServiceAccount")
        convert(
            *converted, preconditions={"all": [labelled, only_if("request.operation", "AnyIn", ["CREATE", "UPDATE"])]}
        )
