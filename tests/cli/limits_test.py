"""Which LimitRanges, quotas and Namespaces a Pod meets, in a repository with tenants or several environments."""

import shutil

from limit_samples import ANY_POD, NEEDS_LIMIT, LimitScenario, app, at_most, defaults, flux, namespace, placed, quota
from policy_samples import deny, with_spec
from scenario import POD_RULES, classic, native, obj, validating

FIRST_IS_USED = "substitute different values here"
FOREIGN = "was used for manifests in the directory of another environment"
RUN = "policy.yaml -r repo --check-pods"


class Directories(LimitScenario):
    def setUp(self):
        super().setUp()
        self.write("policy.yaml", *NEEDS_LIMIT)

    def test_only_sibling_environments_are_separated(self):
        # A case has the file of the Pod, the file of the limit, and whether the limit applies.
        cases = [
            ("prod/web", "dev/limit", False),
            ("apps/prod/eu/web", "apps/staging/base/limit", False),
            ("prod/dev/web", "dev/prod/limit", False),
            ("prod/web", "prod/limit", True),
            ("prod/web", "common/limit", True),
            ("prod/web", "limit", True),
            ("prod/web", "production/limit", True),
            ("stg/web", "staging/limit", True),
            ("dev/web", "live-chat/limit", True),
            ("eu-prod/web", "us-dev/limit", True),
            ("east/web", "west/limit", True),
            ("prod", "dev", True),
            ("prod/web", "dev", True),
        ]
        for pod_file, limit_file, applies in cases:
            for kind, flags in ("Deployment", "--check-pods"), ("Pod", "--check-pods"), ("Pod", ""):
                with self.subTest(pod=pod_file, limit=limit_file, kind=kind, flags=flags):
                    shutil.rmtree(self.root / "repo", ignore_errors=True)
                    self.write(f"repo/{pod_file}.yaml", app(kind=kind))
                    self.write(f"repo/{limit_file}.yaml", defaults())
                    self.cli(f"apply policy.yaml -r repo --strict {flags}", 0 if applies else 1)

    def test_a_policy_lists_the_limits_that_the_pod_meets(self):
        listed = "dyn(resource.List('v1', 'limitranges', 'shop')).items.size() > 0"
        self.write("policy.yaml", validating("p", listed))
        for directory, applies in ("production", True), ("live-chat", True), ("dev", False):
            with self.subTest(directory=directory):
                shutil.rmtree(self.root / "repo", ignore_errors=True)
                self.write("repo/prod/web.yaml", app(kind="Pod"))
                self.write(f"repo/{directory}/limit.yaml", defaults())
                self.cli("apply policy.yaml -r repo --strict", 0 if applies else 1)

    def test_a_list_warns_of_another_environment_whatever_its_subdirectories_are_named(self):
        self.write("policy.yaml", validating("p", "dyn(resource.List('v1', 'configmaps', 'shop')).items.size() > 0"))
        self.write("repo/prod/live-chat/web.yaml", app(kind="Pod"))
        self.write("repo/dev/live-chat/one.yaml", placed("shop", obj("v1", "ConfigMap", "settings")))
        self.cli("apply policy.yaml -r repo --strict", 3, "settings " + FOREIGN)

    def test_a_lookup_elsewhere_does_not_loosen_the_rule(self):
        context = [{"name": "all", "apiCall": {"urlPath": "/api/v1/limitranges"}}]
        self.write("policy.yaml", *ANY_POD, classic("lists", "Secret", context=context, validate={"deny": {}}))
        self.write("repo/prod/web.yaml", app())
        self.write("repo/live-chat/quota.yaml", quota())
        self.assert_fails(RUN, "web")

    def test_a_limit_below_another_environment_elsewhere_applies_with_a_warning(self):
        self.write("repo/apps/prod/web.yaml", app())
        self.write("repo/infra/dev/limit.yaml", defaults())
        self.cli(f"apply {RUN} --strict", 3, "LimitRange defaults " + FOREIGN, "environments")
        self.write("repo/infra/prod/limit.yaml", defaults(memory="1Gi"))
        self.cli(f"apply {RUN} --strict", 0)

    def test_an_object_that_only_another_environment_defines_gives_a_warning(self):
        settings = placed("shop", obj("v1", "ConfigMap", "settings"))
        policy, binding = native("p", "params != null")
        policy = with_spec(policy, paramKind={"apiVersion": "v1", "kind": "ConfigMap"})
        required = {"parameterNotFoundAction": "Deny"}
        cases = [
            (namespace(), native("p", "namespaceObject.metadata.name == 'shop'")),
            (placed("shop", obj("v1", "ServiceAccount", "default")), ANY_POD),
            (settings, [policy, with_spec(binding, paramRef=required | {"name": "settings"})]),
            (settings, [policy, with_spec(binding, paramRef=required | {"selector": {}})]),
            (settings, [validating("p", "resource.Get('v1', 'configmaps', 'shop', 'settings').size() > 0")]),
        ]
        for number, (one, policies) in enumerate(cases):
            with self.subTest(case=number):
                shutil.rmtree(self.root / "repo", ignore_errors=True)
                self.write("policy.yaml", *policies)
                self.write("repo/prod/web.yaml", app(kind="Pod"))
                self.write("repo/dev/one.yaml", one)
                self.cli("apply policy.yaml -r repo --strict", 3, f"{one['metadata']['name']} {FOREIGN}")
                self.cli("apply policy.yaml -r repo/prod --params repo/dev --strict", 0)
                self.write("repo/common/one.yaml", one)
                self.cli("apply policy.yaml -r repo --strict", 0)

    def test_the_working_directory_may_be_one_of_the_environments(self):
        self.write("repo/prod/web.yaml", app())
        self.write("repo/dev/limit.yaml", defaults())
        self.assert_fails("policy.yaml -r repo/dev -r repo/dev/../prod --check-pods", "web")
        self.root /= "repo/prod"
        self.assert_fails("../../policy.yaml -r . -r ../dev --check-pods", "web")

    def test_a_linked_limit_belongs_to_the_directory_of_the_link(self):
        self.write("repo/prod/web.yaml", app())
        self.write("store/dev/limit.yaml", defaults())
        (self.root / "repo/prod/limit.yaml").symlink_to("../../store/dev/limit.yaml")
        self.cli(f"apply {RUN} --strict", 0)


class Variants(LimitScenario):
    def setUp(self):
        super().setUp()
        self.write("policy.yaml", *ANY_POD)
        self.write(
            "repo/flux.yaml",
            *(flux(name, "./repo/tenant", NAME=name, PODS=str(len(name))) for name in ("billing", "shop")),
        )
        self.write("repo/apps.yaml", *(app(name, name, "1Gi", "Pod", hostPID=True) for name in ("billing", "shop")))
        self.git("init -q")

    def test_each_tenant_has_its_limits_and_its_namespace(self):
        baseline = namespace("${NAME}", labels={"pod-security.kubernetes.io/enforce": "baseline"})
        for one in at_most("512Mi", namespace="${NAME}"), baseline:
            self.write("repo/tenant/all.yaml", one)
            self.assert_fails(RUN + " --validate strict", "billing", "shop")
            self.cli(f"apply {RUN}", None, absent=FIRST_IS_USED)

    def test_different_limits_of_one_namespace_are_pooled_with_a_warning(self):
        for inputs in "-r repo", "-r repo/apps.yaml --params repo/tenant":
            command = f"apply policy.yaml {inputs} --check-pods --strict"
            self.write("repo/tenant/all.yaml", at_most("${PODS}Gi", "of-${NAME}"))
            self.cli(command, 3, "checked against all the resulting limits")
            self.write("repo/tenant/all.yaml", at_most("2Gi", "of-${NAME}"))
            self.cli(command, 0)

    def test_each_tenant_has_its_parameter(self):
        policy, binding = native("owned", "params.data.owner == request.namespace")
        reference = {"name": "owner", "parameterNotFoundAction": "Deny"}
        kind = {"apiVersion": "v1", "kind": "ConfigMap"}
        self.write("policy.yaml", with_spec(policy, paramKind=kind), with_spec(binding, paramRef=reference))
        self.write(
            "repo/tenant/all.yaml", placed("${NAME}", obj("v1", "ConfigMap", "owner", data={"owner": "${NAME}"}))
        )
        self.cli(f"apply {RUN} --strict", 0)
        self.cli("apply policy.yaml -r repo/apps.yaml --params repo/tenant --strict", 0)

    def test_each_tenant_has_its_exception(self):
        spec = {
            "policyRefs": [{"name": "no-pid", "kind": "ValidatingPolicy"}],
            "matchConditions": [{"name": "own", "expression": "object.metadata.name == '${NAME}'"}],
        }
        exception = obj("policies.kyverno.io/v1", "PolicyException", "own", spec=spec)
        self.write("policy.yaml", validating("no-pid", "!object.spec.hostPID"))
        self.write("repo/tenant/all.yaml", placed("${NAME}", exception))
        self.assert_fails(RUN + " --exceptions-within-resources")
        self.write("repo/tenant/all.yaml", placed("shop", exception))
        self.cli(f"apply {RUN} --exceptions-within-resources", 1, FIRST_IS_USED)

    def test_variants_of_one_name_warn_if_they_matter(self):
        def noted(one):
            return one | {"metadata": one["metadata"] | {"annotations": {"owner": "${NAME}"}}}

        def reading(name):
            context = [{"name": "map", "configMap": {"name": name, "namespace": "shop"}}]
            return [classic("reads", context=context, validate=deny("{{ map.metadata.name }}", "Equals", "none"))]

        maps = [noted(placed("shop", obj("v1", "ConfigMap", "own"))), placed("shop", obj("v1", "ConfigMap", "same"))]
        counted = placed("shop", obj("v1", "ResourceQuota", "q", spec={"hard": {"pods": "${PODS}"}}))
        harmless = [
            noted(namespace()),
            noted(defaults()),
            noted(quota()),
            noted(placed("shop", obj("v1", "ServiceAccount", "default"))),
        ]
        annotated = "request.namespace != 'shop' || namespaceObject.metadata.annotations.owner != ''"
        # A case has the objects, the policies, and whether the run warns.
        cases = [
            ([*harmless, *maps], ANY_POD, False),
            ([*harmless, *maps], reading("same"), False),
            (maps, reading("own"), True),
            ([noted(namespace()), namespace("billing")], native("annotated", annotated), True),
            ([namespace(labels={"owner": "${NAME}"})], ANY_POD, True),
            ([counted], ANY_POD, True),
        ]
        for number, (objects, policies, warns) in enumerate(cases):
            with self.subTest(case=number):
                self.write("policy.yaml", *policies)
                self.write("repo/tenant/all.yaml", *objects)
                messages = [one["message"] for one in self.report(RUN)["diagnostics"]]
                self.assertEqual(sum(FIRST_IS_USED in message for message in messages), warns, messages)
                self.cli(f"apply {RUN} --strict", 3 if warns else 0)


# Portcullis 0.8 wrote this while a list for `prod` still left out `production`.
BASELINE_OF_08 = """\
# Suppressed findings. Written by `portcullis apply --update-baseline`.
version: 4
findings:
- {policy: p, resource: ConfigMap/shop/c0, digest: 60474718cf5e, source: repo/prod/a/one.yaml}
- {policy: p, resource: ConfigMap/shop/c1, digest: 60474718cf5e, source: repo/prod/b/one.yaml}
"""


class Lists(LimitScenario):
    """Each directory has one ConfigMap, and the policy denies it if the list has another."""

    GUESS = "a list lookup treats "

    def run_on(self, directories, status, *texts, spaces=None):
        shutil.rmtree(self.root / "repo", ignore_errors=True)
        alone = validating("p", "dyn(resource.List('v1', 'configmaps', '')).items.all(i, i.metadata.name == '')")
        alone["spec"]["matchConstraints"] = {
            "resourceRules": [POD_RULES["resourceRules"][0] | {"resources": ["configmaps"]}]
        }
        self.write("policy.yaml", alone)
        for number, directory in enumerate(directories):
            self.write(
                f"repo/{directory}/one.yaml",
                placed(spaces[number] if spaces else "shop", obj("v1", "ConfigMap", f"c{number}")),
            )
        self.cli("apply policy.yaml -r repo --strict", status, *texts)

    def test_alike_names_are_separate_in_silence(self):
        for pair in ("dev", "prod"), ("eu-dev", "eu-production"), ("web/dev", "infra/prod"), ("qa.1", "live.1"):
            self.run_on(pair, 0)

    def test_other_names_are_separate_with_a_warning(self):
        for first, second in ("live-chat", "dev-portal"), ("eu-dev", "us-prod"):
            self.run_on([first + "/base", second], 3, f"{self.GUESS}repo/{first} as", f"{self.GUESS}repo/{second} as")
        self.run_on(["staging", "prod-eu"], 3, "fails on 1 warning", self.GUESS + "repo/prod-eu as")

    def test_the_spellings_of_an_environment_are_one(self):
        for pair in ("prod", "production"), ("apps/stage", "infra/staging"), ("eu-prod", "eu-prd"):
            self.run_on(pair, 1, "fail: 2")

    def test_applications_do_not_prove_that_environments_are_separate(self):
        directories = ["dev", "prod", "dev-portal", "live-chat"]
        self.run_on(directories, 1, "includes objects from both", spaces=["one", "two", "shop", "shop"])
        directories[-1] = "prod-tools"
        self.run_on(directories, 1, self.GUESS + "repo/dev as", spaces=["one", "two", "shop", "shop"])

    def test_a_baseline_of_0_8_accepts_a_finding_whose_list_now_has_another_spelling(self):
        self.run_on(["prod/a", "prod/b", "production"], 1, "fail: 3")
        self.write("known.yaml", BASELINE_OF_08)
        self.assert_fails("policy.yaml -r repo --baseline known.yaml", "c2")
        self.write("repo/prod/c/one.yaml", placed("shop", obj("v1", "ConfigMap", "c3")))
        self.assert_fails("policy.yaml -r repo --baseline known.yaml", "c0", "c1", "c2", "c3")

    def test_a_lookup_takes_its_own_environment_under_another_spelling(self):
        self.write("policy.yaml", *native("p", "namespaceObject.metadata.labels.size == 'large'"))
        self.write("repo/apps/prod/web.yaml", app(kind="Pod"))
        self.write("repo/apps/dev/namespace.yaml", namespace(labels={"size": "small"}))
        self.write("repo/infra/production/namespace.yaml", namespace(labels={"size": "large"}))
        self.cli("apply policy.yaml -r repo --strict", 0)
