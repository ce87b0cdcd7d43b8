"""What the expressions of a PolicyException see, and what a tenant's exception can and cannot exempt."""

import json

from scenario import ROUNDS, Object, Scenario, classic, obj, pod, validating

import yaml

NOW = "--now 2030-01-10T00:00:00Z"
SELF_SERVICE = f"--self-service-exceptions --exception-namespace ops {NOW}"
OPT_IN = "portcullis/self-service-exceptions"
ANYTHING = {"resourceRules": [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["CREATE"], "resources": ["*"]}]}


def exception(
    namespace: str, policy: str = "p", kind: str = "ValidatingPolicy", metadata: Object | None = None, **spec: object
) -> Object:
    metadata = {"namespace": namespace, **(metadata or {})}
    if kind == "ClusterPolicy":
        spec = {
            "exceptions": [{"policyName": policy, "ruleNames": ["*"]}],
            "match": {"any": [{"resources": {"kinds": ["*"]}}]},
            **spec,
        }
        return obj("kyverno.io/v2", "PolicyException", policy, metadata=metadata, spec=spec)
    return obj(
        "policies.kyverno.io/v1",
        "PolicyException",
        policy,
        metadata=metadata,
        spec={"policyRefs": [{"name": policy, "kind": kind}], **spec},
    )


def denying(name: str, kind: str, terms: str | None) -> Object:
    policy = classic(name, "ConfigMap", validate={"deny": {}}) if kind == "ClusterPolicy" else validating(name, "false")
    if kind == "ClusterPolicy":
        policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["kinds"] = [
            "ConfigMap",
            "Namespace",
            "PriorityClass",
        ]
    else:
        policy["spec"]["matchConstraints"] = ANYTHING
    if terms is not None:
        policy["metadata"]["annotations"] = {OPT_IN: terms}
    return policy


def config_map(namespace: str) -> Object:
    return obj("v1", "ConfigMap", "in-" + namespace, metadata={"namespace": namespace})


def conditions(expression: str) -> list[Object]:
    return [{"name": "a", "expression": expression}]


class PublishedApi(Scenario):
    def result(self, *documents: Object, flags: str = "") -> str:
        self.write("p.yaml", *documents)
        self.write("r.yaml", {**pod(), "metadata": {"name": "web", "namespace": "shop", "labels": {"a.b/c-d": "x"}}})
        return self.verdicts(f"apply p.yaml -r r.yaml {flags}")[0][2]

    def test_authorizer(self) -> None:
        rbac = "rbac.authorization.k8s.io"
        role = obj(
            rbac + "/v1",
            "ClusterRole",
            "r",
            rules=[{"apiGroups": [""], "resources": ["pods"], "verbs": ["break-glass"]}],
        )
        binding = obj(
            rbac + "/v1",
            "RoleBinding",
            "r",
            metadata={"namespace": "shop"},
            roleRef={"apiGroup": rbac, "kind": "ClusterRole", "name": "r"},
            subjects=[{"apiGroup": rbac, "kind": "User", "name": "alice"}],
        )
        for check in (
            "authorizer.requestResource",
            "authorizer.group('').resource('pods').namespace(request.namespace)",
        ):
            expression = check + ".check('break-glass').allowed()"
            for spec in ({"matchConditions": conditions(expression)}, {"validations": [{"expression": expression}]}):
                for user, result in (("alice", "skip"), ("bob", "fail")):
                    self.cli(f"create user-info --username {user} -o u.yaml", 0)
                    self.assertEqual(
                        self.result(
                            validating("p", "false"), exception("ops", **spec), role, binding, flags="-u u.yaml"
                        ),
                        result,
                    )

    def test_variables(self) -> None:
        policy = validating("p", "variables.allowed")
        policy["spec"]["variables"] = [
            {"name": "allowed", "expression": "'app:1' in exceptions.allowedImages"},
            {"name": "count", "expression": "size(object.spec.containers)"},
        ]
        for expression, result in (
            ("variables.count == 1", "skip"),
            ("variables.count == 2", "fail"),
            ("variables.allowed", "fail"),
        ):
            self.assertEqual(self.result(policy, exception("ops", validations=[{"expression": expression}])), result)
        # The policy does not get the value that a variable had before the exception was granted.
        self.assertEqual(
            self.result(policy, exception("ops", images=["app:1"], validations=[{"expression": "!variables.allowed"}])),
            "pass",
        )
        self.assertEqual(
            self.result(policy, exception("ops", validations=[{"expression": "variables.cuont == 1"}])), "fail"
        )
        self.cli("check --strict p.yaml", 1, "has no variable cuont")
        self.cli("autogen --target native p.yaml", None, "reads variables", absent="kind: ValidatingAdmissionPolicy")
        self.write("p.yaml", policy, exception("ops", matchConditions=conditions("variables.count == 1")))
        self.cli("check p.yaml", 2, "undeclared reference to 'variables'")

    def test_escaped_fields(self) -> None:
        for expression in (
            "object.metadata.__namespace__ == 'shop'",
            "has(object.metadata.labels.a__dot__b__slash__c__dash__d)",
            "object.metadata.?__namespace__.orValue('') + '.__in__' == 'shop.__in__'",
        ):
            self.assertEqual(
                self.result(validating("p", "false"), exception("ops", validations=[{"expression": expression}])),
                "skip",
            )

    def test_reason(self) -> None:
        for reason, code in (
            ("Forbidden", 403),
            ("Unauthorized", 401),
            ("Invalid", 422),
            ("RequestEntityTooLarge", 413),
            (None, 422),
        ):
            control = {"expression": "false", "message": "no ticket"} | ({"reason": reason} if reason else {})
            self.result(validating("p", "false"), exception("ops", validations=[control]))
            status = json.loads(self.cli("review p.yaml -r r.yaml -o json", None).splitlines()[-1])["response"][
                "status"
            ]
            self.assertEqual((status["code"], status.get("reason")), (code, reason or "Invalid"))


class SelfService(Scenario):
    def exempt(
        self, policies: list[Object], exceptions: list[Object], objects: list[Object], flags: str = SELF_SERVICE
    ) -> set[tuple[str, str]]:
        self.write("p.yaml", *policies)
        self.write("e.yaml", *exceptions)
        self.write("r.yaml", *objects)
        rows = self.verdicts(f"apply p.yaml -e e.yaml -r r.yaml {flags}")
        self.assertEqual(len(rows), len(policies) * len(objects))
        return {(policy, name) for policy, name, result in rows if result != "fail"}

    def test_seeded(self) -> None:
        spaces = ["a", "b", "default"]
        objects = [
            *map(config_map, spaces),
            *(obj("v1", "Namespace", name) for name in spaces),
            obj("scheduling.k8s.io/v1", "PriorityClass", "claims-a", metadata={"namespace": "a"}, value=1),
        ]
        for _ in range(ROUNDS):
            policies = [
                denying(
                    f"p{i}",
                    self.random.choice(["ClusterPolicy", "ValidatingPolicy"]),
                    self.random.choice(["true", "true", "false", "yes", None]),
                )
                for i in range(8)
            ]
            pairs = [(policy, space) for policy in policies for space in spaces if self.random.random() < 0.5]
            exceptions = [exception(space, policy["metadata"]["name"], policy["kind"]) for policy, space in pairs]
            expected = {
                (p["metadata"]["name"], "in-" + space)
                for p, space in pairs
                if p["metadata"].get("annotations") == {OPT_IN: "true"}
            }
            self.assertEqual(self.exempt(policies, exceptions, objects), expected)
            results = [
                {
                    "policy": p["metadata"]["name"],
                    "kind": "ConfigMap",
                    "resources": ["in-" + space],
                    "result": "skip" if (p["metadata"]["name"], "in-" + space) in expected else "fail",
                }
                for p in policies
                for space in spaces
            ]
            self.write(
                "kyverno-test.yaml",
                obj(
                    "cli.kyverno.io/v1alpha1",
                    "Test",
                    "t",
                    policies=["p.yaml"],
                    exceptions=["e.yaml"],
                    resources=["r.yaml"],
                    results=results,
                ),
            )
            self.cli(f"test {SELF_SERVICE}", 0)

    def test_a_trusted_exception_needs_no_consent(self) -> None:
        self.assertEqual(
            self.exempt([denying("p", "ValidatingPolicy", None)], [exception("ops")], [config_map("a")]),
            {("p", "in-a")},
        )

    def test_expiry(self) -> None:
        for created, end, holds in (
            ("01-08", "01-15", True),
            ("01-07", "01-15", False),
            ("01-08", "01-10", False),
            ("01-08", None, False),
            (None, "01-17", True),
            (None, "01-18", False),
        ):
            metadata = {"creationTimestamp": f"2030-{created}T00:00:00Z"} if created else {}
            cel = exception("a", metadata=metadata, **({"expiresAt": f"2030-{end}T00:00:00Z"} if end else {}))
            old = exception(
                "a",
                kind="ClusterPolicy",
                metadata=metadata | ({"labels": {"cleanup.kyverno.io/ttl": f"2030-{end}"}} if end else {}),
            )
            for kind, one in (("ValidatingPolicy", cel), ("ClusterPolicy", old)):
                self.assertEqual(
                    bool(self.exempt([denying("p", kind, "168h")], [one], [config_map("a")])),
                    holds,
                    (kind, created, end),
                )

    def test_it_reads_only_the_request(self) -> None:
        self.write("r.yaml", config_map("a"))
        policy = denying("p", "ValidatingPolicy", "true")
        for read in (
            "authorizer.path('/')",
            "authorizer.requestResource",
            "variables.a",
            "resource.List('v1', 'secrets', '')",
            "http.Get('a')",
            "globalContext.Get('a', '')",
            "image.GetMetadata('a')",
        ):
            self.write("p.yaml", policy, exception("a", validations=[{"expression": f"size([{read}]) == 1"}]))
            self.cli(f"apply p.yaml -r r.yaml {SELF_SERVICE}", 2, "a self-service exception cannot read", "fail: 1")
        self.write("p.yaml", policy, exception("a", allowedValues=["a"] * 10001))
        self.cli(f"apply p.yaml -r r.yaml {SELF_SERVICE}", 2, "more than 10,000 values")
        policy = denying("p", "ClusterPolicy", "true")
        policy["spec"]["rules"][0]["context"] = [{"name": "secret", "variable": {"value": "s"}}]
        for space, holds in (("ops", True), ("a", False)):
            guess = exception(
                space,
                kind="ClusterPolicy",
                conditions={"all": [{"key": "{{ secret }}", "operator": "Equals", "value": "s"}]},
            )
            self.assertEqual(bool(self.exempt([policy], [guess], [config_map("a")])), holds)

    def test_it_cannot_spend_the_budget_of_the_policy(self) -> None:
        """Under failurePolicy Ignore, a policy without steps or memory would admit everything."""
        digits = "[0, 1, 2, 3, 4, 5, 6, 7, 8, 9]"
        loops = "".join(f"{digits}.all(x{i}, " for i in range(5)) + "true" + ")" * 5
        doubling = "[request.namespace]" + ".map(a, a + a + a + a)" * 12 + "[0] != ''"
        search = "[request.namespace]" + ".map(a, a + a + a + a)" * 8 + "[0].matches('(a|b|c){900}x|$')"
        projections = (
            "{{ length(" + " | ".join([f"`{digits}`", *["[@, @, @, @, @, @, @, @, @, @][]"] * 5]) + "[?@ == `1`]) }}"
        )
        hogs = [("ValidatingPolicy", {"matchConditions": conditions(hog)}) for hog in (loops, doubling, search)]
        hogs.append(
            ("ClusterPolicy", {"conditions": {"all": [{"key": projections, "operator": "GreaterThan", "value": 0}]}})
        )
        self.write("r.yaml", config_map("a"))
        for kind, spec in hogs:
            policy = denying("p", kind, "true")
            policy["spec"]["failurePolicy"] = "Ignore"
            self.write("p.yaml", policy, exception("a", kind=kind, **spec))
            self.cli(f"apply p.yaml -r r.yaml {SELF_SERVICE}", 1, "fail: 1", "take too much time or memory")

    def test_the_image_of_an_exempt_container_is_guarded(self) -> None:
        """Also by a policy that matches only CREATE, whose webhook the exception must not change."""

        def pods(image: str) -> Object:
            return {
                **pod(containers=[{"name": "a", "image": "a"}, {"name": "b", "image": image, "tty": True}]),
                "metadata": {"name": "web", "namespace": "a"},
            }

        cel = validating("p", "object.spec.containers.all(c, !has(c.tty))")
        cel["spec"]["matchConstraints"] = {
            "resourceRules": [ANYTHING["resourceRules"][0] | {"resources": ["pods", "secrets"]}]
        }
        old = classic("p", validate={"pattern": {"spec": {"containers": [{"X(tty)": "null"}]}}})
        old["spec"]["rules"][0]["match"]["any"][0]["resources"]["operations"] = ["CREATE"]
        self.write("old.yaml", pods("mesh.example/proxy"))
        self.write("new.yaml", pods("shell"))
        for policy, flag in ((cel, "--policy p"), (old, "--policy-rules p,main")):
            self.write("p.yaml", policy | {"metadata": {"name": "p", "annotations": {OPT_IN: "true"}}})
            self.write(
                "e.yaml",
                self.cli(
                    f"create exception e --namespace a {flag} --container mesh.example/proxy --in-namespace a {NOW}", 0
                ),
            )
            self.cli(f"apply p.yaml -e e.yaml -r old.yaml {SELF_SERVICE}", 0, "skip: 1")
            self.cli(
                f"apply p.yaml -e e.yaml -r new.yaml --operation UPDATE --old old.yaml {SELF_SERVICE}",
                1,
                "judged as a creation",
            )
            # The tenant deletes the exception, or narrows it.
            self.cli("apply p.yaml -r new.yaml --operation UPDATE --old old.yaml", 1, "judged as a creation")
            self.cli("apply p.yaml -r old.yaml --operation UPDATE --old old.yaml --allow-empty", 0)
            self.write("e.yaml", self.read("e.yaml").replace("namespaces: a", "namespaces: b"))
            self.cli(f"apply p.yaml -e e.yaml -r old.yaml {SELF_SERVICE}", 2, "only to its own namespace", "fail: 1")
            configurations = yaml.safe_load_all(self.cli("webhooks generate p.yaml --url https://127.0.0.1:9443", 0))
            rules = [rule for one in configurations for hook in one["webhooks"] for rule in hook["rules"]]
            self.assertEqual(
                {"pods", "secrets", "deployments"}
                & {name for rule in rules if "UPDATE" in rule["operations"] for name in rule["resources"]},
                {"pods"},
            )

    def test_the_webhook_gets_no_other_update_than_that_of_an_image(self) -> None:
        policy = validating("p", "true")
        policy["metadata"]["annotations"] = {OPT_IN: "true"}
        policy["spec"] |= {
            "matchConstraints": {"resourceRules": [ANYTHING["resourceRules"][0] | {"resources": ["pods"]}]},
            "autogen": {"podControllers": {"controllers": []}},
            "matchConditions": [{"name": "c", "expression": "object.metadata.labels.absent == 'yes'"}],
        }
        self.write("p.yaml", policy)
        configuration = self.cli("webhooks generate p.yaml --url https://127.0.0.1:9443", 0)
        self.write("webhooks.yaml", next(one for one in yaml.safe_load_all(configuration) if one))

        def is_left_alone(app: str, init: str) -> bool:
            old, new = (
                pod(image=one, initContainers=[{"name": "init", "image": other}])
                for one, other in (("a", "a"), (app, init))
            )
            self.write(
                "review.yaml",
                {
                    "apiVersion": "admission.k8s.io/v1",
                    "kind": "AdmissionReview",
                    "request": {
                        "uid": "1",
                        "operation": "UPDATE",
                        "name": "web",
                        "namespace": "a",
                        "userInfo": {"username": "ann"},
                        "object": new,
                        "oldObject": old,
                        "kind": {"group": "", "version": "v1", "kind": "Pod"},
                        "resource": {"group": "", "version": "v1", "resource": "pods"},
                    },
                },
            )
            return not yaml.safe_load(self.cli("webhooks route webhooks.yaml --requests review.yaml -o json", 0))[
                "calls"
            ][0]["webhooks"]

        self.assertEqual(
            [is_left_alone("a", "a"), is_left_alone("b", "a"), is_left_alone("a", "b")], [True, False, False]
        )

    def test_an_image_changes_only_while_an_exception_holds(self) -> None:
        """Whatever became of the exception that admitted the Pod."""
        old = pod(containers=[{"name": "a", "image": "a", "tty": True}]) | {
            "metadata": {"name": "web", "namespace": "a"}
        }
        self.write("old.yaml", old)
        self.write("new.yaml", json.loads(json.dumps(old).replace('"image": "a"', '"image": "b"')))
        tolerant = classic("p", validate={"pattern": {"spec": {"containers": [{"X(tty)": "null"}]}}})
        self.write("p.yaml", tolerant)
        self.cli("apply p.yaml -r new.yaml --operation UPDATE --old old.yaml", 0)
        self.write("p.yaml", tolerant | {"metadata": {"name": "p", "annotations": {OPT_IN: "true"}}})
        for end, status in (("2030-01-11", 0), ("2030-01-09", 1)):
            self.write(
                "e.yaml", exception("a", kind="ClusterPolicy", metadata={"labels": {"cleanup.kyverno.io/ttl": end}})
            )
            self.cli(f"apply p.yaml -e e.yaml -r new.yaml --operation UPDATE --old old.yaml {SELF_SERVICE}", status)
        self.cli("convert p.yaml --to native", 1, "self-service exceptions", absent="kind: ValidatingAdmissionPolicy")

    def test_it_neither_skips_nor_stops_other_work(self) -> None:
        label = {
            "patchType": "ApplyConfiguration",
            "applyConfiguration": {"expression": "Object{metadata: Object.metadata{labels: {'cel': 'a'}}}"},
        }
        mutating = obj(
            "policies.kyverno.io/v1",
            "MutatingPolicy",
            "m",
            metadata={"annotations": {OPT_IN: "true"}},
            spec={"matchConstraints": ANYTHING, "mutations": [label]},
        )
        mixed = denying("p", "ClusterPolicy", "true")
        match = {"any": [{"resources": {"kinds": ["ConfigMap"]}}]}
        mixed["spec"]["rules"] += [
            {
                "name": "label",
                "match": match,
                "mutate": {"patchStrategicMerge": {"metadata": {"labels": {"classic": "a"}}}},
            },
            {
                "name": "copy",
                "match": match,
                "generate": {
                    "apiVersion": "v1",
                    "kind": "LimitRange",
                    "name": "made",
                    "namespace": "a",
                    "data": {"spec": {}},
                },
            },
        ]
        self.write("p.yaml", mutating, mixed)
        self.write("r.yaml", config_map("a"))
        strays = [exception("a", "m", "MutatingPolicy"), exception("a", "p", "ClusterPolicy")]
        stray = exception("a")
        stray["spec"]["policyRefs"] = [{"name": "p", "kind": "ClusterPolicy"}]
        for exceptions, status in ((strays, 0), ([stray], 1), ([exception("a", "p", "ClusterPolicy", unknown=1)], 2)):
            self.write("e.yaml", *exceptions)
            self.cli(
                f"apply p.yaml -e e.yaml -r r.yaml {SELF_SERVICE}",
                status,
                "cel",
                "classic",
                "LimitRange",
                absent="stopped by",
            )
