"""`--generate-exceptions` writes none for an object that the exception of its controller covers."""

import yaml
from scenario import PINNED, Scenario, classic, deployment, obj, pod, validating

CEL = validating("pinned", "object.spec.containers.all(c, !c.image.endsWith(':latest'))")


def owned(subject, owner="ReplicaSet", **metadata):
    reference = {"apiVersion": "apps/v1", "kind": owner, "name": "owner", "uid": "1", "controller": True}
    return subject | {"metadata": subject["metadata"] | {"ownerReferences": [reference]} | metadata}


class GeneratedExceptions(Scenario):
    def exempted(self, policy, *resources) -> list[str]:
        """Returns the ends of the exceptions' names, after checking that they exempt every resource."""
        self.write("p.yaml", policy)
        self.write("r.yaml", *resources)
        text = self.cli("apply p.yaml -r r.yaml --generate-exceptions --exception-namespace ops", 1)
        self.write("e.yaml", text)
        self.cli("apply p.yaml -r r.yaml -e e.yaml", 0)
        return sorted(one["metadata"]["name"].split("-default-")[-1] for one in yaml.safe_load_all(text))

    def test_in_any_order(self) -> None:
        resources = [owned(pod("web-5d9-x", "a:latest")), deployment("web", "a:latest")]
        for policy in (CEL, PINNED):
            self.assertEqual(self.exempted(policy, *resources), ["web"])
            self.assertEqual(self.exempted(policy, *reversed(resources)), ["web"])

    def test_the_jobs_of_a_cron_job(self) -> None:
        job = {"template": {"spec": pod(image="a:latest")["spec"] | {"restartPolicy": "Never"}}}
        resources = [
            owned(pod("backup-1-x", "a:latest"), "Job"),
            owned(obj("batch/v1", "Job", "backup-1", spec=job), "CronJob"),
            obj("batch/v1", "CronJob", "backup", spec={"schedule": "0 * * * *", "jobTemplate": {"spec": job}}),
        ]
        for policy in (CEL, PINNED):
            self.assertEqual(self.exempted(policy, *resources), ["backup"])

    def test_a_pod_that_is_not_covered_keeps_its_own(self) -> None:
        resources = [
            deployment("web", "a:latest"),
            deployment("repaired"),
            owned(pod("repaired-5d9-x", "a:latest")),
            owned(pod("webs-5d9-x", "a:latest")),
            owned(pod("web-5d9-x", "a:latest"), namespace="shop"),
        ]
        for policy in (CEL, PINNED):
            names = self.exempted(policy, *resources)
            self.assertEqual(
                [name.split("-shop-")[-1] for name in names], ["web-5d9-x", "repaired-5d9-x", "web", "webs-5d9-x"]
            )

    def test_a_pod_that_violates_further_controls_keeps_its_own(self) -> None:
        policy = classic("standards", validate={"podSecurity": {"level": "baseline", "version": "latest"}})
        workload = deployment()
        workload["spec"]["template"]["spec"]["hostPID"] = True
        self.assertEqual(self.exempted(policy, workload, owned(pod("web-a", hostPID=True))), ["web"])
        injected = owned(pod("web-b", hostPID=True, volumes=[{"name": "v", "hostPath": {"path": "/"}}]))
        self.assertEqual(self.exempted(policy, workload, injected), ["web", "web-b"])
