"""Policies about workloads, each in a Namespace of its own, and the answers to the same requests under each engine."""

import json

from admission.workloads import manifests
from admission.workloads.policies import Policy
from framework.objects import thing
from framework.whole_cluster.control_plane import Object
from framework.whole_cluster.installation import WholeCluster
from stage import check


def outcome(cluster: WholeCluster, method: str, path: str, body: Object) -> Object:
    answer = cluster.request(method, path + "?dryRun=All", body)
    if not answer.allowed:
        return {"rejected": True, "message": answer.message}
    spec = answer.document["spec"]
    # The name of the service account's volume is random.
    text = json.dumps({"spec": spec} | manifests.labels_and_annotations(answer.document), sort_keys=True)
    for volume in spec.get("volumes", []):
        text = text.replace(volume["name"], "token") if volume["name"].startswith("kube-api-access-") else text
    return dict(json.loads(text))


class Samples:
    def __init__(self, cluster: WholeCluster, drawn: list[Policy]) -> None:
        self.cluster = cluster
        self.policies = {f"sample-{number}": policy for number, policy in enumerate(drawn)}

    def create_workloads(self) -> None:
        """Before the policies, which may forbid them."""
        for namespace in self.policies:
            self.cluster.call("POST", "/api/v1/namespaces", thing("Namespace", namespace))
            self.cluster.call(
                "POST",
                manifests.collection("Deployment", namespace),
                manifests.workload("Deployment", namespace, manifests.plain(), 1),
            )

    def documents(self) -> list[Object]:
        return [policy.confined(namespace, enforces=True) for namespace, policy in self.policies.items()]

    def answers(self) -> dict[tuple[str, str], Object]:
        found = {}
        for namespace, policy in self.policies.items():
            deployments = manifests.collection("Deployment", namespace)
            found[namespace, "label"] = outcome(
                self.cluster, "PATCH", deployments + "/web", {"metadata": {"labels": {"new": "yes"}}}
            )
            variants = policy.pair or policy.variants()[1:] or policy.variants()
            for number, variant in enumerate((variants[0], variants[-1])):  # a good one and a bad one, by their names
                workload = manifests.workload("Deployment", namespace, variant, 1)
                workload["metadata"]["name"] = "new"
                found[namespace, f"Deployment {number}"] = outcome(self.cluster, "POST", deployments, workload)
                found[namespace, f"Pod {number}"] = outcome(
                    self.cluster, "POST", manifests.collection("Pod", namespace), manifests.pod_of(workload)
                )
        return found

    def compare(self, before: dict[tuple[str, str], Object], plan: Object) -> None:
        """Each difference from `before` must belong to a policy that needs attention. Notes do not count, because some name most policies."""
        named, after = json.dumps([one for one in plan["findings"] if one["level"] == "attention"]), self.answers()
        different = [key for key in before if before[key] | {"message": ""} != after[key] | {"message": ""}]
        for namespace, request in different:
            policy = self.policies[namespace]
            check(
                f"the plan names {policy.name}, which treats {request} differently",
                policy.confined(namespace, True)["metadata"]["name"] in named,
                f"Kyverno: {json.dumps(before[namespace, request])[:1400]}\nPortcullis: {json.dumps(after[namespace, request])[:1400]}",
            )
        if before:
            print(
                f"{len(before)} sample requests, {sum('rejected' in one for one in before.values())} rejected by Kyverno, {len(different)} with another outcome: "
                f"{sorted({self.policies[namespace].name for namespace, _ in different})}"
            )
