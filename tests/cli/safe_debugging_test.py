"""A policy that checks debug containers judges the request of `kubectl debug`."""

from admission_samples import Admission, checking, in_shop, matching
from policy_samples import ATTESTED, deny, with_spec
from scenario import classic, pod

import yaml

WARNING = "`kubectl debug` adds one"
ALL = "(object.spec.containers + object.spec.?ephemeralContainers.orValue([]))"
UNPRIVILEGED = "!c.?securityContext.?privileged.orValue(false)"
PRIVILEGED = {"securityContext": {"privileged": True}}
CONTAINER = {
    "name": "app",
    "image": "app:1",
    "readinessProbe": {"tcpSocket": {"port": 80}},
    "resources": {"limits": {"cpu": "1"}},
}
GOOD = in_shop(pod(containers=[CONTAINER]))
BAD = in_shop(pod(containers=[CONTAINER | PRIVILEGED]))


def of_pods(*expressions, **spec):
    return checking(matching("pods"), *expressions, **spec)


def each(test):
    return f"{ALL}.all(c, {test})"


class Debugging(Admission):
    def request(self, old, **container):
        shell = {"name": "shell", "image": "shell:1", "resources": {}} | container
        return old | {"spec": old["spec"] | {"ephemeralContainers": [shell]}}, old, "ephemeralcontainers"

    def may_debug(self, policy, old, **container):
        return self.admits([policy], *self.request(old, **container))

    def is_warned_of(self, policy):
        self.write("p.yaml", policy)
        return WARNING in self.cli("check p.yaml -o json", 0)


class CelPolicies(Debugging):
    def test_a_cel_policy_that_reads_debug_containers_sees_them(self):
        lists = "['containers', 'ephemeralContainers']"
        for policy in (
            of_pods(each(UNPRIVILEGED)),
            in_shop(of_pods(each(UNPRIVILEGED))) | {"kind": "NamespacedValidatingPolicy"},
            of_pods(f"variables.list.all(c, {UNPRIVILEGED})", variables=[{"name": "list", "expression": ALL}]),
            of_pods(f"{lists}.all(k, object.spec[?k].orValue([]).all(c, {UNPRIVILEGED}))"),
            of_pods(f"!{ALL}.exists(c, c.?securityContext.?privileged.orValue(false))"),
            checking(matching("*"), f"object.kind != 'Pod' || {each(UNPRIVILEGED)}"),
            # These only forbid what no debug container can have, or demand it of other containers.
            of_pods(each(UNPRIVILEGED), each("!has(c.lifecycle) && c.?ports.orValue([]).all(p, !has(p.hostPort))")),
            of_pods(each(UNPRIVILEGED), each("!has(c.resources.limits) || has(c.resources.limits.cpu)")),
            of_pods(each(UNPRIVILEGED), each("has(c.ports) ? has(c.readinessProbe) : true")),
            of_pods(
                each(UNPRIVILEGED), "object.spec.containers.all(c, has(c.readinessProbe) && has(c.resources.limits))"
            ),
            of_pods(each(UNPRIVILEGED), f"{ALL}.exists(c, has(c.readinessProbe))"),
        ):
            with self.subTest(policy["spec"]):
                self.assertIn("must comply", self.denial([policy], *self.request(GOOD, **PRIVILEGED)))
                self.assertTrue(self.may_debug(policy, GOOD))
                self.assertFalse(self.is_warned_of(policy))
                self.assertIn("cel-policies-see-debugging", self.differences(policy))

    def test_a_ban_on_debug_containers_works(self):
        for text in "!has(object.spec.ephemeralContainers)", "size(object.spec.?ephemeralContainers.orValue([])) == 0":
            self.assertFalse(self.may_debug(of_pods(text), GOOD))

    def test_a_demand_that_none_can_meet_keeps_the_warning(self):
        for demand in (
            each("has(c.readinessProbe) || has(c.livenessProbe)"),
            each("has(c.resources)"),
            each("c.?resources.?limits.?cpu.hasValue()"),
            each("c.?resources.?limits.?cpu.orValue('') != ''"),
            each("'cpu' in c.resources.limits"),
            each("c.resources.limits.cpu == '1'"),
            each("c.name == 'proxy' || has(c.readinessProbe)"),
            f"!{ALL}.exists(c, !has(c.readinessProbe))",
            f"{ALL}.filter(c, c.name != 'proxy').all(c, has(c.readinessProbe))",
            f"{ALL}.map(c, has(c.readinessProbe)).all(ok, ok)",
            f"size({ALL}.filter(c, !has(c.readinessProbe))) == 0",
        ):
            with self.subTest(demand):
                policy = of_pods(each(UNPRIVILEGED), demand)
                self.assertTrue(self.may_debug(policy, GOOD))
                self.assertTrue(self.is_warned_of(policy))

    def test_other_policies_leave_an_older_pod_alone(self):
        excluded = matching("pods", resourceNames=["web"])["resourceRules"]
        not_debugging = "request.?subResource.orValue('') != 'ephemeralcontainers'"
        for policy in (
            checking(matching("pods", operations=["CREATE"]), each(UNPRIVILEGED)),
            of_pods(f"object.spec.containers.all(c, {UNPRIVILEGED} && c.name != 'ephemeralContainers')"),
            checking(matching("pods") | {"excludeResourceRules": excluded}, each(UNPRIVILEGED)),
            of_pods(each(UNPRIVILEGED), matchConditions=[{"name": "c", "expression": not_debugging}]),
        ):
            with self.subTest(policy["spec"]):
                self.assertTrue(self.may_debug(policy, BAD))

    def test_the_webhook_and_the_native_form_get_the_request(self):
        self.write("p.yaml", of_pods(each(UNPRIVILEGED)))
        self.cli("webhooks generate p.yaml --url https://policy.example.com", 0, "pods/ephemeralcontainers")
        self.cli("autogen p.yaml", 0, "Deployment")
        native = self.cli("autogen p.yaml --target native", 0)
        self.assertFalse(self.may_debug(native, GOOD, **PRIVILEGED))
        self.assertTrue(self.may_debug(native, GOOD))

    def test_a_native_policy_keeps_the_warning(self):
        spec = of_pods(each(UNPRIVILEGED))["spec"]
        policy = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy"}
        self.assertTrue(self.is_warned_of(yaml.safe_dump(policy | {"metadata": {"name": "p"}, "spec": spec})))

    def test_an_image_policy_sees_them(self):
        check = "images.?ephemeralContainers.orValue([]).all(i, i != 'shell:1')"
        settings = dict.fromkeys(["mutateDigest", "verifyDigest", "required"], False)
        policy = with_spec(
            ATTESTED,
            matchConstraints=matching("pods"),
            validationConfigurations=settings,
            validations=[{"expression": check}],
        )
        self.assertFalse(self.may_debug(policy, GOOD))
        self.assertTrue(self.may_debug(policy, GOOD, image="shell:2"))


class ClassicRules(Debugging):
    def test_an_old_violation_excuses_no_debug_container(self):
        unprivileged = [{"=(securityContext)": {"=(privileged)": False}}]
        lists = "request.object.spec.[containers, ephemeralContainers][]"
        flags = lists + ".securityContext.privileged"
        for body in (
            {"validate": {"podSecurity": {"level": "baseline", "version": "latest"}}},
            {"validate": {"pattern": {"spec": {"=(ephemeralContainers)": unprivileged, "containers": unprivileged}}}},
            {"validate": {"foreach": [{"list": lists, "pattern": unprivileged[0]}]}},
            {"validate": deny(True, "AnyIn", "{{ " + flags + " }}")},
            {
                "context": [{"name": "flags", "variable": {"jmesPath": flags}}],
                "validate": deny(True, "AnyIn", "{{ flags }}"),
            },
        ):
            policy = classic("p", **body)
            with self.subTest(body):
                self.assertIn("takes no debug container", self.denial([policy], *self.request(BAD, **PRIVILEGED)))
                self.assertIn("debugging-violating-pods", self.differences(policy))
                for form in self.forms_of(policy):
                    self.assertFalse(self.may_debug(form, BAD, **PRIVILEGED))
                    self.assertTrue(self.may_debug(form, GOOD))
                    self.assertTrue(self.admits([form], in_shop(BAD, labels={"a": "b"}), BAD))

    def test_a_rule_about_something_else_tolerates_it(self):
        pattern = {"metadata": {"labels": {"team": "?*"}}}
        policy = classic("p", validate={"message": "label it, also with ephemeralContainers", "pattern": pattern})
        self.assertNotIn("debugging-violating-pods", self.differences(policy))
        for form in self.forms_of(policy):
            self.assertTrue(self.may_debug(form, GOOD))
