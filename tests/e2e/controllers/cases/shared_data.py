"""A claim that workloads share keeps its data while one workload replaces another."""

import itertools

from framework.objects import thing
from stage import check

from controllers.cases.changed_policies import edit
from controllers.cases.common import LABEL, becomes, listed_items, rule_policy, settle, start, stop, stored, uid_of
from controllers.cases.irreplaceable import is_alive

CLAIM = {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}


def workload(name, ns, kind="Deployment"):
    template = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": "c", "image": "app:1"}]}}
    spec = {"replicas": 0, "selector": {"matchLabels": {"app": name}}, "template": template}
    return thing(kind, name, ns, version="apps/v1", spec=spec)


def storage(ns, kinds, **metadata):
    claim = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "name": "files", "namespace": ns}
    data = {"metadata": metadata, "spec": CLAIM}
    return rule_policy("storage", ns, {"kinds": kinds}, generate=claim | {"synchronize": True, "data": data})


def owner_of(site, claim):
    return stored(site, claim)["metadata"]["labels"][LABEL + "trigger-uid"]


def waits_for(site, obstacle):
    return any(obstacle in item.get("detail", "") for item in listed_items(site, "pending"))


def test_a_rollout_keeps_a_shared_claim(site, ns):
    claim, blue, green = thing("PersistentVolumeClaim", "files", ns), workload("blue", ns), workload("green", ns)
    replica = start(site)
    site.enact(storage(ns, ["Deployment"], annotations={"by": "{{request.userInfo.username}}"}))
    site.put(blue)
    becomes("the claim is generated", lambda: is_alive(site, claim), True)
    settle(replica)
    # The claim is now older than its rule, so its deletion also starts a search among older triggers.
    edit(site, storage(ns, ["Deployment"], annotations={"creator": "{{request.userInfo.username}}"}))
    settle(replica)
    before = uid_of(site, claim)
    # The first read is the webhook's. After it, the leader cannot tell whether the request was accepted.
    reads = itertools.count()
    replica.proxy.fault = lambda target: 429 if "/deployments/green" in target and next(reads) > 0 else None
    site.put(green)
    site.remove(blue)
    becomes("the deletion waits for that request", lambda: waits_for(site, "earlier requests"), True)
    replica.proxy.heal()
    becomes("the claim passes to the new Deployment", lambda: owner_of(site, claim), uid_of(site, green))
    settle(replica)
    check("and keeps its data", is_alive(site, claim) and uid_of(site, claim) == before)
    site.remove(green)
    becomes("it goes with the last Deployment", lambda: is_alive(site, claim), False)


def test_a_shared_claim_waits_for_a_throttled_list(site, ns):
    claim, tool = thing("PersistentVolumeClaim", "files", ns), workload("tool", ns)
    database = workload("database", ns, "StatefulSet")
    replica = start(site)
    site.enact(storage(ns, ["Deployment", "StatefulSet"]))
    site.put(database)
    becomes("the claim is generated", lambda: is_alive(site, claim), True)
    site.put(tool)
    becomes("the Deployment takes it over", lambda: owner_of(site, claim), uid_of(site, tool))
    settle(replica)
    before = uid_of(site, claim)
    stop(replica)
    site.remove(tool)
    replica.proxy.fault = lambda target: 429 if "/statefulsets" in target and "labelSelector" not in target else None
    replica.start()
    becomes("the deletion waits for the list", lambda: waits_for(site, "to be listed"), True)
    replica.proxy.heal()
    becomes("the claim returns to the StatefulSet", lambda: owner_of(site, claim), uid_of(site, database))
    check("with its data", is_alive(site, claim) and uid_of(site, claim) == before)
