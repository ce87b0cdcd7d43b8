"""An exclusion of a `podSecurity` rule, or of its exception, exempts only the values that it lists."""

import itertools

from admission_samples import Admission, in_shop
from policy_samples import classic_exception
from scenario import classic, pod


def rule(*exclusions, level="baseline"):
    settings = {"level": level, "version": "latest"} | ({"exclude": list(exclusions)} if exclusions else {})
    return classic("pinned", validate={"podSecurity": settings})


def with_paths(*paths):
    return pod(volumes=[{"name": f"v{at}", "hostPath": {"path": path}} for at, path in enumerate(paths)])


def with_ports(*ports):
    ports = [{"containerPort": int(port), "hostPort": int(port)} for port in ports]
    return pod(containers=[{"name": "app", "image": "app:1", "ports": ports}])


def with_sysctls(*names):
    return pod(securityContext={"sysctls": [{"name": name, "value": "1"} for name in names]})


def exclusion(control, field, value, **more):
    return {"controlName": control, "restrictedField": field, "values": [value]} | more


LOGS = exclusion("HostPath Volumes", "spec.volumes[*].hostPath", "/var/log")
# Each case has an exclusion, a builder of Pods, and a value that the exclusion does not list.
CASES = (
    (LOGS, with_paths, "/etc"),
    (exclusion("Host Ports", "spec.containers[*].ports[*].hostPort", "9100", images=["*"]), with_ports, "2222"),
    (exclusion("Sysctls", "spec.securityContext.sysctls[*].name", "kernel.msgmax"), with_sysctls, "kernel.sem"),
)


class Exclusions(Admission):
    def test_overlapping_exclusions_exempt_no_other_value(self):
        for entry, make, forbidden in CASES:
            (exempt,) = entry["values"]
            exception = classic_exception(podSecurity=[entry])
            for policies in (
                [rule(entry)],
                [rule(entry, entry)],
                [rule(entry), exception],
                [rule(), classic_exception(podSecurity=[entry, entry])],
            ):
                with self.subTest(policies):
                    self.assertTrue(self.admits(policies, in_shop(make(exempt))))
                    for values in itertools.permutations([exempt, forbidden]):
                        denial = self.denial(policies, in_shop(make(*values)))
                        self.assertIn("forbidden values found: " + forbidden, denial)
                        self.assertNotIn(exempt, denial)

    def test_a_repeated_value_is_exempt_each_time(self):
        self.assertTrue(self.admits([rule(LOGS)], with_paths("/var/log", "/var/log")))

    def test_an_exclusion_without_images_still_covers_a_container_that_sets_nothing(self):
        tidy = {
            "allowPrivilegeEscalation": False,
            "capabilities": {"drop": ["ALL"]},
            "seccompProfile": {"type": "RuntimeDefault"},
        }
        item = pod(
            containers=[
                {"name": "app", "image": "app:1", "securityContext": tidy | {"runAsNonRoot": True}},
                {"name": "log", "image": "log:1", "securityContext": tidy},
            ]
        )
        self.assertFalse(self.admits([rule(level="restricted")], item))
        self.assertTrue(self.admits([rule({"controlName": "Running as Non-root"}, level="restricted")], item))

    def test_migrate_check_names_them_and_convert_declines_them(self):
        for documents in [rule(LOGS)], [rule(), classic_exception(podSecurity=[LOGS])]:
            self.assertIn("pod-security-exclusion-values", self.differences(*documents))
            self.cli("convert policies.yaml", 1, "not converted")
        self.assertNotIn("pod-security-exclusion-values", self.differences(rule({"controlName": "Sysctls"})))
