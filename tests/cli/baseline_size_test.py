"""The memory for a baseline follows the size of the object, however many violations it has."""

import os
import subprocess

from scenario import BINARY, Scenario, pod, validating

APPLY = "apply policy.yaml -r pod.yaml --baseline known.yaml"


class ManyViolations(Scenario):
    def write_pod(self, count):
        env = [{"name": f"E{i}", "valueFrom": {"secretKeyRef": {"name": "s", "key": f"k{i}"}}} for i in range(count)]
        self.write("pod.yaml", pod(containers=[{"name": "app", "image": "app:1", "env": env}]))

    def mebibytes_of_update(self, count):
        self.write_pod(count)
        with subprocess.Popen([BINARY, *APPLY.split(), "--update-baseline", "-q"], cwd=self.root) as process:
            _, status, usage = os.wait4(process.pid, 0)
        self.assertEqual(status, 0)
        return usage.ru_maxrss // 1024

    def test_each_violation_has_its_entry(self):
        rule = "object.spec.containers.all(c, c.env.all(e, !e.?valueFrom.secretKeyRef.hasValue()))"
        self.write("policy.yaml", validating("no-secrets", rule))
        least = self.mebibytes_of_update(1)
        self.assertLess(self.mebibytes_of_update(300), least + 64)
        self.assertEqual(self.read("known.yaml").count("path:"), 300)
        self.write_pod(299)
        self.cli(APPLY, 0)
        self.write_pod(301)
        self.cli(APPLY, 1, "env[300]")
