"""With --check-pods, the LimitRanges and quotas that a Namespace generates count like written ones."""

from limit_samples import (
    ANY_POD,
    NEEDS_LIMIT,
    LimitScenario,
    app,
    at_most,
    defaults,
    flux,
    generating,
    limit_range,
    namespace,
    placed,
    quota,
)
from policy_samples import deny, merging
from scenario import classic, native, obj

RUN = "policy.yaml -r repo --check-pods"
BY_QUOTA = "(the policy budgets generates ResourceQuota budget)"
BY_RANGE = "(the policy sizes generates LimitRange defaults)"


class Generated(LimitScenario):
    def setUp(self):
        super().setUp()
        self.write("repo/namespace.yaml", namespace())
        self.write("repo/apps.yaml", app(), app("single", kind="Pod"), app("elsewhere", "other", "1Gi"))

    def assert_named(self, origin, *names):
        failures = self.failures(RUN)
        self.assertEqual(sorted(failures), sorted(names))
        for messages in failures.values():
            self.assertEqual([message for message in messages if not message.endswith(origin)], [])

    def test_a_quota_refuses_pods_and_the_finding_names_its_policy(self):
        self.write("policy.yaml", *ANY_POD, generating("budgets", quota()))
        self.assert_named(BY_QUOTA, "web", "single")
        self.cli("apply policy.yaml -r repo --strict", 0, absent="must specify")

    def test_an_invalid_limit_is_left_out_with_a_warning(self):
        rejected = "the API server would reject the object that the rule produces"
        for item in (
            {"default": {"memory": "256Mi"}, "defaultRequest": {"memory": "1Gi"}},
            {"default": {"memory": "256Mi"}, "type": "Containers"},
            {"default": {"memory": "256MB"}},
        ):
            invalid = limit_range(**item)
            self.write("written.yaml", invalid)
            self.cli("validate written.yaml", 1)
            self.write("policy.yaml", generating("budgets", quota()), generating("sizes", invalid))
            self.assert_named(BY_QUOTA, "web", "single")
            self.cli("apply policy.yaml -r repo --strict", 3, rejected)
        negative = quota() | {"spec": {"hard": {"limits.memory": "-1"}}}
        self.write("policy.yaml", *ANY_POD, generating("budgets", negative))
        self.cli(f"apply {RUN}", 0, rejected)

    def test_a_generating_policy_counts_too(self):
        made = (
            "{'apiVersion': dyn('v1'), 'kind': dyn('ResourceQuota'), 'metadata': dyn({'name': 'budget'}), "
            "'spec': dyn({'hard': {'limits.memory': '8Gi'}})}"
        )
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["namespaces"]}
        spec = {
            "matchConstraints": {"resourceRules": [rule]},
            "generate": [{"expression": f"generator.Apply(object.metadata.name, [{made}])"}],
        }
        self.write("policy.yaml", *ANY_POD, obj("policies.kyverno.io/v1", "GeneratingPolicy", "budgets", spec=spec))
        self.assert_named(BY_QUOTA, "web", "single")

    def test_a_limit_range_completes_pods(self):
        # The API server takes the default from the maximum.
        for one in defaults(), at_most("2Gi"):
            self.write("policy.yaml", *NEEDS_LIMIT, generating("budgets", quota()), generating("sizes", one))
            self.cli(f"apply {RUN} --strict", 0)
            self.assert_fails("policy.yaml -r repo", "single")

    def test_only_the_policy_that_causes_a_finding_is_named(self):
        small = native("small", "object.spec.containers.all(c, c.?resources.?limits.?memory.orValue('') != '256Mi')")
        counted = placed("shop", obj("v1", "ResourceQuota", "pods", spec={"hard": {"pods": "9"}}))
        self.write("policy.yaml", *small, generating("counts", counted), generating("sizes", defaults()))
        self.assert_named(BY_RANGE, "web", "single")
        self.write("policy.yaml", *native("never", "false"), generating("sizes", defaults()))
        self.assertNotIn("generates", str(self.failures(RUN)))

    def test_a_written_object_of_the_name_wins(self):
        self.write("policy.yaml", *ANY_POD, generating("budgets", quota()))
        self.write("repo/quota.yaml", quota() | {"spec": {"hard": {"pods": "9"}}})
        self.assert_fails(RUN)
        self.write("repo/quota.yaml", quota("other") | {"spec": {"hard": {"pods": "9"}}})
        self.assert_fails(RUN, "web", "single")

    def test_nothing_else_that_is_generated_counts(self):
        account = obj("v1", "ServiceAccount", "default", automountServiceAccountToken=False)
        self.write("policy.yaml", *native("tokens", "has(object.spec.volumes)"), generating("accounts", account))
        self.assert_fails(RUN)
        for_maps = classic("maps", "ConfigMap", generate=generating("", quota())["spec"]["rules"][0]["generate"])
        self.write("policy.yaml", *ANY_POD, for_maps)
        self.write("repo/map.yaml", placed("shop", obj("v1", "ConfigMap", "shop")))
        self.assert_fails(RUN)

    def test_a_namespace_beside_the_manifests_generates_nothing(self):
        self.write("policy.yaml", *ANY_POD, generating("budgets", quota()))
        self.assert_fails("policy.yaml -r repo/apps.yaml --namespaces repo/namespace.yaml --check-pods")

    def test_printed_objects_lack_the_generated_defaults(self):
        self.write(
            "policy.yaml", merging("label", {"metadata": {"labels": {"a": "b"}}}), generating("sizes", defaults())
        )
        self.assertEqual(self.cli(f"apply {RUN} --stdin", 0), self.cli("apply policy.yaml -r repo --stdin", 0))

    def test_lookups_find_them(self):
        self.write("repo/apps.yaml", app("single", memory="1Gi", kind="Pod"))
        for path, query in ("", "items | length(@)"), ("/budget", "spec.hard | length(@)"):
            call = {"urlPath": "/api/v1/namespaces/{{ request.namespace }}/resourcequotas" + path, "jmesPath": query}
            counts = classic(
                "counts", context=[{"name": "count", "apiCall": call}], validate=deny("{{ count }}", "NotEquals", 1)
            )
            self.write("policy.yaml", counts, generating("budgets", quota()))
            self.assert_fails(RUN)
            self.assert_fails("policy.yaml -r repo", "single")

    def test_a_pod_meets_those_of_its_own_namespace_manifest(self):
        condition = deny("{{ request.object.metadata.labels.budget || '' }}", "Equals", "yes")["deny"]["conditions"]
        self.write("policy.yaml", *ANY_POD, generating("budgets", quota(), preconditions=condition))
        for name, labels in ("east", {"budget": "yes"}), ("west", {}):
            self.write(f"{name}/all.yaml", namespace(labels=labels), app(name))
        self.assert_fails("policy.yaml -r east,west --check-pods", "east")
        self.write("dev/all.yaml", namespace(labels={"budget": "yes"}), app("dev"))
        self.write("prod/all.yaml", app("prod"))
        self.assert_fails("policy.yaml -r dev,prod --check-pods", "dev")

    def test_each_flux_variant_of_a_namespace_generates_its_own(self):
        self.git("init -q")
        self.write(
            "repo/flux.yaml",
            flux("a", "./repo/tenant", NAME="a", MOST="2Gi"),
            flux("b", "./repo/tenant", NAME="b", MOST="512Mi"),
        )
        self.write(
            "policy.yaml",
            *ANY_POD,
            generating("sizes", at_most("{{ request.object.metadata.annotations.most || '4Gi' }}")),
        )
        self.write("repo/apps.yaml", app("a", "a", "1Gi"), app("b", "b", "1Gi"))
        self.write("repo/tenant/namespace.yaml", namespace("${NAME}", annotations={"most": "${MOST}"}))
        self.assert_fails(RUN, "b")
        self.write("repo/tenant/namespace.yaml", namespace("a", annotations={"most": "${MOST}"}))
        self.cli(f"apply {RUN} --strict", 3, "substitute different values here")

    def test_a_new_namespace_reaches_unchanged_workloads(self):
        self.write("policy.yaml", *ANY_POD, generating("budgets", quota()))
        self.write("repo/namespace.yaml", namespace("spare"))
        for command in "init -q", "add -A", "commit -q -m start":
            self.git(command)
        self.write("repo/namespace.yaml", namespace())
        self.assert_fails(RUN + " --changed-since HEAD", "web", "single")
        self.cli(f"diff --since HEAD {RUN}", 1, "2 now denied", "the policy budgets")
