"""Plays one case at a time, as in a migrated cluster: with RBAC, Kyverno's ConfigMap and `--kyverno-compat`."""

import time
from collections.abc import Iterator

from .cluster import Cluster, Engine, collection, path_of, thing
from .dice import ID, Json
from .play import NAMES, ask, await_policy_webhook, canary, canary_acts, furnish, install, renamed
from .requesters import RBAC

# Of a case without a `config`.
USUAL_CONFIG = {"resourceFilters": "[Event,*,*] [*/*,kyverno,*]"}
SWITCHES = ("--kyverno-compat", "--look-up=pods,secrets,apps/deployments,x.acme.io/tenants")
# Custom kinds. Two have the names of built-in kinds.
SAMPLES = [
    thing("Gadget", "one", "default", "x.acme.io/v1"),
    thing("Tenant", "one", api="x.acme.io/v1"),
    thing("Service", "one", "default", "y.acme.io/v1"),
    thing("Job", "one", "default", "y.acme.io/v1"),
]
# Consecutive canaries have different kinds, so each acts only after the webhook configurations have changed.
PROBES = [thing(f"Probe{number}", "one", "canary", "canary.acme.io/v1") for number in range(2)]
WRITING = ["get", "create", "update", "patch", "delete", "deletecollection", "bind", "escalate"]


def labelled(item: Json, **labels: str) -> Json:
    return item | {"metadata": item["metadata"] | {"labels": labels}}


def definition_of(sample: Json) -> Json:
    group, plural = (sample["apiVersion"].partition("/")[0], collection(sample).rpartition("/")[2])
    free = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    scale = {"specReplicasPath": ".spec.replicas", "statusReplicasPath": ".status.replicas"}
    version = {
        "name": "v1",
        "served": True,
        "storage": True,
        "subresources": {"status": {}, "scale": scale},
        "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": free, "status": free}}},
    }
    scope = "Namespaced" if "namespace" in sample["metadata"] else "Cluster"
    spec = {"group": group, "scope": scope, "names": {"kind": sample["kind"], "plural": plural}, "versions": [version]}
    return thing("CustomResourceDefinition", f"{plural}.{group}", api="apiextensions.k8s.io/v1", spec=spec)


def prepare(cluster: Cluster) -> None:
    """Everybody may write everything, but not list it, so that `authorizer` gives both answers."""
    everybody = [{"kind": "Group", "name": "system:authenticated"}]
    for item in (
        *(thing("Namespace", name) for name in ("kyverno", "portcullis", "tools")),
        labelled(thing("Namespace", "canary"), env="prod"),
        thing("ConfigMap", "kyverno", "kyverno", data=USUAL_CONFIG),
        thing("ClusterRole", "writer", api=RBAC, rules=[{"apiGroups": ["*"], "resources": ["*"], "verbs": WRITING}]),
        thing(
            "ClusterRoleBinding",
            "writer",
            api=RBAC,
            roleRef={"kind": "ClusterRole", "name": "writer"},
            subjects=everybody,
        ),
        *map(definition_of, SAMPLES + PROBES),
    ):
        cluster.create(item)
    cluster.wait(
        "the custom kinds", lambda: all(cluster.call("GET", collection(one)).code == 200 for one in SAMPLES + PROBES)
    )


def await_canary(cluster: Cluster, probe: Json) -> list[Json]:
    """Returns its policies, for the caller to delete. The label gets them past a case's rule for all kinds."""
    documents = [labelled(one, team="core") for one in renamed(canary(probe), ID, next(NAMES))["documents"]]
    if any(rejections := install(cluster, {"documents": documents})):
        raise SystemExit(f"the canary is rejected: {rejections}")
    cluster.wait("the canary", lambda: canary_acts(cluster, labelled(probe, team="core")))
    return documents


def delete(cluster: Cluster, items: list[Json]) -> None:
    for item in items:
        cluster.call("DELETE", path_of(item))


def play_one(cluster: Cluster, drawn: Json) -> Json:
    name = next(NAMES)
    case = renamed(drawn, ID, name)
    config = thing("ConfigMap", "kyverno", "kyverno", data=case.get("config", USUAL_CONFIG))
    cluster.call("PUT", path_of(config), config)
    for env in ("prod", "dev"):
        metadata = {"name": f"{name}-{env}", "labels": {"env": env}, "annotations": {"owner": env}}
        cluster.create(thing("Namespace", "") | {"metadata": metadata})
    furnish(cluster, drawn, name)
    rejections = install(cluster, case)
    canaries = await_canary(cluster, PROBES[0])
    time.sleep(case.get("wait", 0))  # as when it was recorded
    answers = [] if any(rejections) else [ask(cluster, request) for request in case["requests"]]
    delete(cluster, case["documents"] + canaries)
    delete(cluster, await_canary(cluster, PROBES[1]))  # or the case would judge the next one's setup
    delete(cluster, case.get("setup", []))
    return renamed({"id": case["id"], "rejections": rejections, "answers": answers}, name, ID)


def play(cluster: Cluster, engine: Engine, cases: list[Json]) -> Iterator[Json]:
    prepare(cluster)
    with cluster.engine(engine, switches=SWITCHES):
        await_policy_webhook(cluster)
        for case in cases:
            yield play_one(cluster, case)
