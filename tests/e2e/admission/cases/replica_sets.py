"""A rule for the templates of ReplicaSets does not make the real Deployment controller create them without end."""

from commands.rollouts import workload_controllers
from framework.objects import classic, mutating, rules, thing
from stage import check, require

WRITES = ["CREATE", "UPDATE"]


def workload(kind, name):
    labels = {"app": name}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "app", "image": "app:1"}]}}
    spec = {"replicas": 0, "selector": {"matchLabels": labels}, "template": template}
    return thing(kind, name, "default", "apps/v1", spec=spec)


def test_a_deployment_keeps_one_replicaset_for_each_template(site):
    deployment = workload("Deployment", "web")

    def rolled_out(count):
        def has_ended():
            stored = site.get(deployment)
            status = stored["status"]
            return status.get("collisionCount") or (
                status.get("observedGeneration") == stored["metadata"]["generation"]
                and any(one["reason"] == "NewReplicaSetAvailable" for one in status.get("conditions", []))
            )

        require("the end of the rollout", has_ended)
        found = site.api.req("GET", "/apis/apps/v1/namespaces/default/replicasets")[2]["items"]
        status = site.get(deployment)["status"]
        check(f"there are {count} ReplicaSets", len(found) == count and "collisionCount" not in status, status)
        for one in found:
            pod = one["spec"]["template"]["spec"]
            check("the template is unchanged", not {"hostname", "subdomain"} & set(pod), pod)
            check("the rest is mutated", one["metadata"]["annotations"].get("seen") == "yes", one["metadata"])

    patch = {"metadata": {"annotations": {"seen": "yes"}}, "spec": {"template": {"spec": {"hostname": "a"}}}}
    site.replica()
    site.enact(
        classic(
            "hostname", match={"kinds": ["ReplicaSet"], "operations": WRITES}, mutate={"patchStrategicMerge": patch}
        ),
        mutating(
            "subdomain",
            "[JSONPatch{op: 'add', path: '/spec/template/spec/subdomain', value: 'a'}]",
            match=rules("replicasets", "apps", WRITES),
        ),
    )
    site.put(deployment)
    with workload_controllers(site.kubectl.config):
        rolled_out(1)
        site.patch(deployment, {"spec": {"template": {"metadata": {"annotations": {"version": "2"}}}}})
        rolled_out(2)

    forged = workload("ReplicaSet", "forged")
    owner = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web", "controller": True}
    forged["metadata"]["ownerReferences"] = [owner | {"uid": site.get(deployment)["metadata"]["uid"]}]
    site.put(forged)
    pod = site.get(forged)["spec"]["template"]["spec"]
    check("a user's ReplicaSet is mutated, whatever owner it names", {"hostname", "subdomain"} <= set(pod), pod)
