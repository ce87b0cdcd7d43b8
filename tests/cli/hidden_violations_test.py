"""One key, item or container never hides the violation of another, in a classic rule or in its conversions."""

from admission_samples import Admission, in_shop
from policy_samples import deny
from scenario import classic, deployment, obj, pod

PROFILE = "container.apparmor.security.beta.kubernetes.io/"
SAFE = {"=(securityContext)": {"=(privileged)": False}}
UNLESS_MESH = [{"(name)": "!mesh"} | SAFE]
KEY = {"name": "KEY", "value": "BEGIN PRIVATE KEY"}
HARMLESS = {"name": "MODE", "value": "fast"}
FROM_FIELD = {"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}
KEYS = "spec.containers[].env[?contains(value, 'PRIVATE KEY')][]"


def container(name="app", privileged=False, **fields):
    return {"name": name, "image": "app:1", "securityContext": {"privileged": privileged}} | fields


def shaped(pattern):
    return classic("p", validate={"pattern": pattern})


def with_env(*lists):
    return in_shop(pod(containers=[container(f"c{i}", env=env) for i, env in enumerate(lists)]))


class Forms(Admission):
    def expect(self, policy, *cases):
        """Each case is an object, and whether the policy and both its conversions admit it."""
        for form in self.forms_of(policy):
            for item, is_admitted in cases:
                with self.subTest(form=form, item=item):
                    self.assertEqual(self.admits([form], item), is_admitted)


class WildcardKeys(Forms):
    def test_a_variable_of_any_type_checks_its_label(self):
        for field, value, text in ("priority", 5, "5"), ("hostPID", True, "true"):
            labels = {"size": f"{{{{ request.object.spec.{field} }}}}"}
            for written in labels, f"{{{{ {{size: request.object.spec.{field}}} }}}}":
                policy = shaped({"metadata": {"labels": written}})
                items = [in_shop(pod(**{field: value}), labels={"size": size}) for size in (text, "7")]
                self.assertEqual([self.admits([policy], item) for item in items], [True, False], written)
                self.assertIn("label-variables", self.differences(policy))

    def test_a_wildcard_key_checks_every_match(self):
        def profiles(app, proxy):
            return in_shop(pod(), annotations={PROFILE + "app": app, PROFILE + "proxy": proxy})

        policy = shaped({"=(metadata)": {"=(annotations)": {f"=({PROFILE}*)": "runtime/default | localhost/*"}}})
        self.expect(
            policy,
            (profiles("runtime/default", "unconfined"), False),
            (profiles("unconfined", "runtime/default"), False),
            (profiles("runtime/default", "localhost/proxy"), True),
            (in_shop(pod(), annotations={"note": "unconfined"}), True),
        )
        self.assertIn(f"/{PROFILE}proxy/", self.denial([policy], profiles("runtime/default", "unconfined")))
        self.assertIn("wildcard-keys", self.differences(policy))

    def test_a_plain_wildcard_key_needs_a_match(self):
        self.expect(
            shaped({"metadata": {"labels": {"cost-*": "c?*"}}}),
            (in_shop(pod(), labels={"app": "web"}), False),
            (in_shop(pod(), labels={"cost-a": "c7", "cost-b": "c8"}), True),
            (in_shop(pod(), labels={"cost-a": "c7", "cost-b": "x"}), False),
        )

    def test_a_workload_has_the_keys_of_its_template_checked(self):
        workload = in_shop(deployment())
        workload["spec"]["template"]["metadata"]["labels"] |= {"cost-a": "c7", "cost-b": "x"}
        self.expect(shaped({"metadata": {"labels": {"cost-*": "c?*"}}}), (workload, False))

    def test_a_second_label_takes_no_pod_out_of_a_condition(self):
        policy = shaped({"(metadata)": {"labels": {"tier-*": "prod"}}, "spec": {"=(hostNetwork)": False}})
        for labels in {"tier-a": "prod", "tier-b": "test"}, {"tier-b": "test", "tier-a": "prod"}:
            item = in_shop(pod(hostNetwork=True), labels=labels)
            self.expect(policy, (item, False))
            self.assertEqual([row["result"] for row in self.results([policy], item)["results"]], ["fail"])
        self.assertNotIn("wildcard-keys", self.differences(policy))


class OptionalLists(Forms):
    MESHED = [container("mesh", privileged=True)]

    def test_an_exempt_item_switches_no_other_check_off(self):
        policy = shaped({"spec": {"containers": [SAFE], "=(initContainers)": UNLESS_MESH}})
        self.expect(
            policy,
            (in_shop(pod(containers=[container(privileged=True)], initContainers=self.MESHED)), False),
            (in_shop(pod(initContainers=self.MESHED)), True),
            (in_shop(pod(initContainers=[*self.MESHED, container("other", privileged=True)])), False),
        )
        self.assertIn("optional-lists", self.differences(policy))
        rows = self.results([policy], in_shop(pod(initContainers=self.MESHED)))["results"]
        self.assertEqual([row["result"] for row in rows], ["pass"])

    def test_the_checks_above_the_list_still_run(self):
        self.expect(
            shaped({"metadata": {"labels": {"team": "?*"}}, "spec": {"=(initContainers)": UNLESS_MESH}}),
            (in_shop(pod(initContainers=self.MESHED), labels={"app": "web"}), False),
            (in_shop(pod(initContainers=self.MESHED), labels={"team": "shop"}), True),
        )

    def test_a_list_inside_a_container_hides_nothing_of_it(self):
        ports = [{"(name)": "http", "containerPort": 8080}]
        metrics = [{"name": "metrics", "containerPort": 9090}]
        self.expect(
            shaped({"spec": {"containers": [{"=(ports)": ports, "image": "app:2"}]}}),
            (in_shop(pod(containers=[container(ports=metrics)])), False),
            (in_shop(pod(containers=[container(ports=metrics, image="app:2")])), True),
        )

    def test_a_list_that_only_selects_still_skips_the_pattern(self):
        volumes = [{"name": "data", "hostPath": {"path": "/data"}}]
        spec = {"containers": [container(privileged=True)], "initContainers": [container("setup")], "volumes": volumes}
        item = in_shop(pod(**spec), labels={"app": "web"})
        for selecting in (
            {"spec": {"=(volumes)": [{"(hostPath)": {"path": "/run/*"}}]}},
            {"spec": {"=(initContainers)": [{"=(securityContext)": {"(privileged)": True}}]}},
            {"spec": {"=(volumes)": [{"<(name)": "socket", "X(emptyDir)": "null"}]}},
            {"=(metadata)": {"labels": {"(app)": "db"}}, "spec": {}},
        ):
            policy = shaped(selecting | {"spec": selecting["spec"] | {"containers": [SAFE]}})
            with self.subTest(selecting):
                self.assertEqual([row["result"] for row in self.results([policy], item)["results"]], ["skip"])
                self.assertNotIn("optional-lists", self.differences(policy))


class ItemErrors(Forms):
    def test_an_error_in_one_item_hides_no_other(self):
        for validate in (
            {"foreach": [{"list": f"request.object.{KEYS}", "deny": {}}]},
            deny(f"{{{{ length(request.object.{KEYS} || `[]`) }}}}", "GreaterThan", 0),
        ):
            policy = classic("p", validate=validate)
            self.expect(
                policy,
                (with_env([KEY, FROM_FIELD]), False),
                (with_env([FROM_FIELD, KEY]), False),
                (with_env([FROM_FIELD], [KEY]), False),
                (with_env([FROM_FIELD, HARMLESS]), True),
                (with_env([FROM_FIELD], [HARMLESS]), True),
            )
            self.assertIn("item-errors", self.differences(policy))

    def test_an_error_that_nothing_forgives_stays_an_error(self):
        policy = classic("p", validate=deny("{{ request.object.spec.containers[?contains(args, 'x')] }}", "Equals", 1))
        item = in_shop(pod(containers=[container(args=["x"]), container("other")]))
        self.assertEqual([row["result"] for row in self.results([policy], item)["results"]], ["error"])
        self.assertNotIn("item-errors", self.differences(policy))

    def test_a_list_that_errors_have_emptied_starts_no_deletion(self):
        conditions = deny(f"{{{{ length(target.{KEYS}) }}}}", "Equals", 0)["deny"]["conditions"]
        spec = {
            "schedule": "0 3 * * *",
            "match": {"any": [{"resources": {"kinds": ["Pod"]}}]},
            "conditions": conditions,
        }
        policy = obj("kyverno.io/v2", "ClusterCleanupPolicy", "p", spec=spec)
        for form in policy, self.converted(policy):
            self.write("policy.yaml", form)
            for lists, is_deleted in (
                ([[HARMLESS]], True),
                ([[FROM_FIELD]], False),
                ([[FROM_FIELD], [HARMLESS]], False),
                ([[HARMLESS], [FROM_FIELD]], False),
                ([[FROM_FIELD, KEY]], False),
            ):
                self.write("pod.yaml", with_env(*lists))
                with self.subTest(form=form, lists=lists):
                    self.assertEqual("would delete" in self.cli("apply policy.yaml -r pod.yaml", None), is_deleted)
