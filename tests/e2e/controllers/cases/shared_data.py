"""A claim that workloads share keeps its data while one workload replaces another."""

import itertools

from framework.objects import thing
from stage import check, require

from controllers.cases.common import LABEL, becomes, rule_policy, settle, start, stop, triggers_command, uid_of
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


def await_entry(site, claim):
    """Waits until the leader says why the claim stays, or has deleted it."""
    name = "{kind} {namespace}/{name}".format(kind=claim["kind"], **claim["metadata"])
    require("the claim's entry", lambda: name in triggers_command(site, "list").stdout or not is_alive(site, claim))


def check_passes_to(site, claim, uid, trigger):
    def holder():
        return site.get(claim)["metadata"].get("labels", {}).get(LABEL + "trigger-uid")

    becomes(f"the claim passes to the {trigger['kind']}", holder, uid_of(site, trigger))
    check("and keeps its data", is_alive(site, claim) and uid_of(site, claim) == uid)


def share(site, ns, replica, holder, *others):
    """Returns the claim, which names the first workload, and its UID."""
    claim = thing("PersistentVolumeClaim", "files", ns)
    site.put(holder)
    becomes("the claim is generated", lambda: is_alive(site, claim), True)
    site.put(*others)
    settle(replica)
    return claim, uid_of(site, claim)


def test_a_rollout_keeps_a_shared_claim(site, ns):
    """The rule reads the requester, so it can tell what the new Deployment wants only from a recorded request."""
    blue, green, replica = workload("blue", ns), workload("green", ns), start(site)
    site.enact(storage(ns, ["Deployment"], annotations={"by": "{{request.userInfo.username}}"}))
    claim, before = share(site, ns, replica, blue)
    # The first read is the webhook's. After it, the leader cannot tell whether the request was accepted.
    reads = itertools.count()
    replica.proxy.fault = lambda target: 429 if "/deployments/green" in target and next(reads) > 0 else None
    site.put(green)
    site.remove(blue)
    await_entry(site, claim)
    replica.proxy.heal()
    check_passes_to(site, claim, before, green)
    site.remove(green)
    becomes("it goes with the last Deployment", lambda: is_alive(site, claim), False)


def test_a_shared_claim_waits_for_a_throttled_list(site, ns):
    tool, database, replica = workload("tool", ns), workload("database", ns, "StatefulSet"), start(site)
    site.enact(storage(ns, ["Deployment", "StatefulSet"]))
    claim, before = share(site, ns, replica, tool, database)
    stop(replica)
    site.remove(tool)
    replica.proxy.fault = lambda target: 429 if "/statefulsets" in target and "labelSelector" not in target else None
    replica.start()
    await_entry(site, claim)
    replica.proxy.heal()
    check_passes_to(site, claim, before, database)


def test_a_shared_claim_outlasts_a_late_watch(site, ns):
    old, new, replica = workload("web", ns), workload("web", ns, "StatefulSet"), start(site)
    site.enact(storage(ns, ["Deployment", "StatefulSet"]))
    claim, before = share(site, ns, replica, old)
    replica.proxy.stalled = {port for port, target in list(replica.proxy.watches.items()) if "/statefulsets?" in target}
    assert replica.proxy.stalled
    site.put(new)
    site.remove(old)
    check_passes_to(site, claim, before, new)
