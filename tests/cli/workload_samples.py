"""Workloads of every built-in kind, for the tests of their Pods."""

from scenario import obj, pod

KINDS = ("Deployment", "ReplicaSet", "StatefulSet", "DaemonSet", "Job", "CronJob", "ReplicationController")


def workload(kind="Deployment", name="web", spec=None, **of_pod):
    restart = {"restartPolicy": "Never"} if "Job" in kind else {}
    own = {"template": {"metadata": {"labels": {"app": "a"}}, "spec": pod(**of_pod)["spec"] | restart}}
    version = "batch/v1" if "Job" in kind else "v1" if kind == "ReplicationController" else "apps/v1"
    if version == "apps/v1":
        own["selector"] = {"matchLabels": {"app": "a"}}
    if kind == "CronJob":
        own = {"schedule": "0 1 * * *", "jobTemplate": {"spec": own}}
    return obj(version, kind, name, metadata={"namespace": "shop"}, spec=own | (spec or {}))


def without_autogen(policy):
    annotations = {"pod-policies.kyverno.io/autogen-controllers": "none"}
    return policy | {"metadata": policy["metadata"] | {"annotations": annotations}}


def containers(*images):
    return [{"name": f"c{i}", "image": image} for i, image in enumerate(images)]
