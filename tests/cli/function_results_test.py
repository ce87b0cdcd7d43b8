"""`orValue` and `divide` give what their names promise."""

import json

from admission_samples import Admission, cel_policy, checking, matching
from policy_samples import HOST_PID, each_container, mutating
from scenario import classic, native, pod

USER = "c.?securityContext.?runAsUser.orValue(object.spec.securityContext.runAsUser)"
NOT_ROOT = f"object.spec.containers.all(c, {USER} != 0)"


def running_as(user):
    return pod(containers=[{"name": "app", "image": "app:1", "securityContext": {"runAsUser": user}}])


class OrValue(Admission):
    def test_the_default_is_read_only_if_it_is_needed(self):
        ignoring = checking(matching("pods"), NOT_ROOT, failurePolicy="Ignore")
        for policies in [checking(matching("pods"), NOT_ROOT)], [ignoring], native("p", NOT_ROOT):
            for user in 0, 1000:
                for item in running_as(user), pod(securityContext={"runAsUser": user}):
                    self.assertEqual(self.admits(policies, item), user != 0, (policies, item))
            self.assertEqual(self.results(policies, pod())["results"][0]["result"], "error")

    def test_other_kinds_of_policies_agree(self):
        label = f"Object{{metadata: Object.metadata{{labels: {{'user': string(object.spec.containers.map(c, {USER})[0])}}}}}}"
        (patched,) = self.results([mutating("p", label)], running_as(7))["patched"]
        self.assertEqual(patched["object"]["metadata"]["labels"], {"user": "7"})
        deleting = cel_policy(
            "DeletingPolicy",
            schedule="0 3 * * *",
            matchConstraints=matching("pods"),
            conditions=[{"name": "root", "expression": f"!{NOT_ROOT}"}],
        )
        results = [self.results([deleting], item)["results"][0]["result"] for item in (running_as(0), pod())]
        self.assertEqual(results, ["pass", "error"])

    def test_a_plain_value_is_returned_and_a_missing_field_is_an_error(self):
        for expression, result in (
            ("object.kind.orValue(object.missing) == 'Pod'", "pass"),
            ("object.missing.orValue('Pod') == 'Pod'", "error"),
        ):
            self.assertEqual(
                self.results([checking(matching("pods"), expression)], pod())["results"][0]["result"], result
            )

    def test_migrate_check_names_only_defaults_that_can_fail(self):
        in_a_rule = classic("p", validate={"cel": {"expressions": [{"expression": NOT_ROOT}]}})
        for policy in checking(matching("pods"), NOT_ROOT), in_a_rule:
            self.assertIn("unneeded-defaults", self.differences(policy))
        constants = checking(matching("pods"), "object.?a.orValue([1]) == object.?b.orValue('b')")
        for policy in HOST_PID, constants:
            self.assertNotIn("unneeded-defaults", self.differences(policy))


class Divide(Admission):
    QUARTER = each_container({"resources": {"requests": {"cpu": "{{ divide(element.resources.limits.cpu, `4`) }}"}}})

    def query(self, expression):
        return json.loads(self.cli(f'jp query "{expression}" -o json', 0, stdin="{}"))[0]["result"]

    def test_a_small_quantity_is_divided_to_thousandths_and_bytes_stay_whole(self):
        for quantity, divisor, quotient in (
            ("2", 4, "500m"),
            ("2000m", 4, "500m"),
            ("0.5", 4, "125m"),
            ("-2", 4, "-500m"),
            ("8", 4, "2"),
            ("0", 4, "0"),
            ("10", 3, "3333m"),
            ("10u", 4, "2u"),
            ("999", 2, "499500m"),
            ("1000", 3, "333"),
            ("1Ki", 3, "341"),
            ("1G", 3, "333333333"),
            ("1Gi", 4, "256Mi"),
        ):
            self.assertEqual(self.query(f"divide('{quantity}', `{divisor}`)"), quotient, quantity)

    def test_the_advice_gives_a_whole_count(self):
        self.assertEqual(self.query("floor(divide(to_number('10'), `3`))"), 3)

    def test_a_mutation_requests_a_quarter_of_two_cpus(self):
        item = pod(containers=[{"name": "app", "image": "app:1", "resources": {"limits": {"cpu": "2"}}}])
        (patched,) = self.results([self.QUARTER], item)["patched"]
        self.assertEqual(patched["object"]["spec"]["containers"][0]["resources"]["requests"]["cpu"], "500m")
        self.assertIn("divided-quantities", self.differences(self.QUARTER))

    def test_convert_declines_a_quantity_of_the_request_and_computes_a_constant_alike(self):
        self.write("p.yaml", self.QUARTER)
        self.cli("convert p.yaml", 1, "arithmetic is only converted")
        constant = each_container({"resources": {"requests": {"cpu": "{{ divide('2', `4`) }}"}}})
        self.assertIn("500m", self.converted(constant))
