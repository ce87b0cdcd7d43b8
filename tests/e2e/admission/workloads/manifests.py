"""Workloads of every kind, built from one Variant of a Pod template."""

import copy
import dataclasses

from framework.whole_cluster.control_plane import Object

# API version, resource and name. Pods carry the name in the label `workload`.
KINDS = {
    "Deployment": ("apps/v1", "deployments", "web"),
    "StatefulSet": ("apps/v1", "statefulsets", "store"),
    "DaemonSet": ("apps/v1", "daemonsets", "agent"),
    "Job": ("batch/v1", "jobs", "task"),
    "CronJob": ("batch/v1", "cronjobs", "cron"),
    "ReplicaSet": ("apps/v1", "replicasets", "forged"),
}
# A Pod's terminationGracePeriodSeconds says which template it came from; few policies care about that field.
VIOLATING, OLDER, REPAIRED = 1, 2, 3
UNUSABLE = ("nodeName", "schedulingGates", "ephemeralContainers", "activeDeadlineSeconds", "restartPolicy")


@dataclasses.dataclass
class Variant:
    pod: Object  # metadata and spec
    metadata: Object = dataclasses.field(default_factory=dict)  # of the workload


def plain(image: str = "registry.example/app:1", **container: object) -> Variant:
    return Variant({"spec": {"containers": [{"name": "app", "image": image, **container}]}})


def labels_and_annotations(o: Object) -> Object:
    return {key: dict((o.get("metadata") or {}).get(key) or {}) for key in ("labels", "annotations")}


def variant_of(o: Object) -> Variant | None:
    """From a Pod or a workload in a policy's tests."""
    holder = ((o.get("spec") or {}).get("jobTemplate") or o).get("spec") or {}
    pod = o if o.get("kind") == "Pod" else holder.get("template") if o.get("kind") in KINDS else None
    if not pod or not (pod.get("spec") or {}).get("containers"):
        return None
    spec = {key: value for key, value in pod["spec"].items() if key not in UNUSABLE}
    return Variant({"metadata": labels_and_annotations(pod), "spec": spec}, labels_and_annotations(o))


def template(kind: str, variant: Variant, stamp: int) -> Object:
    metadata = labels_and_annotations(variant.pod)
    metadata["labels"]["workload"] = KINDS[kind][2]
    spec = copy.deepcopy(variant.pod["spec"]) | {"terminationGracePeriodSeconds": stamp}
    if kind in ("Job", "CronJob"):
        metadata["annotations"]["runs-for"] = "1h" if kind == "Job" else "1s"
        spec["restartPolicy"] = "Never"
    return {"metadata": metadata, "spec": spec}


def workload(kind: str, namespace: str, variant: Variant, stamp: int) -> Object:
    version, _, name = KINDS[kind]
    pods = {"template": template(kind, variant, stamp)}
    selected = pods | {"selector": {"matchLabels": {"workload": name}}}
    spec = {
        "StatefulSet": selected | {"serviceName": name, "podManagementPolicy": "Parallel"},
        "Job": pods | {"completions": 9, "parallelism": 1, "backoffLimit": 99},
        "CronJob": {"schedule": "*/5 * * * *", "concurrencyPolicy": "Forbid", "jobTemplate": {"spec": pods}},
    }.get(kind, selected)
    return {
        "apiVersion": version,
        "kind": kind,
        "metadata": {"name": name, "namespace": namespace} | copy.deepcopy(variant.metadata),
        "spec": spec,
    }


def template_of(o: Object) -> Object:
    return o["spec"].get("jobTemplate", o)["spec"]["template"]


def pod_of(o: Object) -> Object:
    """What the controller of this workload would create."""
    pod = template_of(o)
    owner = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "owner", "uid": "0", "controller": True}
    metadata = labels_and_annotations(pod) | {
        "name": "sample",
        "namespace": o["metadata"]["namespace"],
        "ownerReferences": [owner],
    }
    return {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": pod["spec"]}


def collection(kind: str, namespace: str) -> str:
    if kind == "Pod":
        return f"/api/v1/namespaces/{namespace}/pods"
    return f"/apis/{KINDS[kind][0]}/namespaces/{namespace}/{KINDS[kind][1]}"
