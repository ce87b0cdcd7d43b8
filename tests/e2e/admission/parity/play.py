"""Plays cases against an engine, and returns what a client sees."""

import itertools
import json
import re
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from . import kinds, themes
from .cluster import Cluster, Engine, collection, path_of, thing
from .conditions import SETTINGS
from .dice import DEV, ID, PROD, SLOT, Json, labels_of

SLOTS = [f"slot{number:02}" for number in range(themes.BLOCK)]  # one for each case that is in force
NAMES = (f"t{number:05}" for number in itertools.count())
POOL = ThreadPoolExecutor(4)
DRAWN = {
    "uid",
    "resourceVersion",
    "creationTimestamp",
    "deletionTimestamp",
    "managedFields",
    "status",
    "clusterIP",
    "clusterIPs",
    "nodePort",
}
SECRET = thing("Secret", "s", PROD)
UID = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")


def renamed(value: Json, old: str, new: str) -> Json:
    result: Json = json.loads(UID.sub("UID", json.dumps(value).replace(old, new)))
    return result


def canary(probe: Json = SECRET) -> Json:
    """Written after the batch. When each of its policies has an effect on `probe`, the engine has seen all others."""
    namespace, group, resource = (
        probe["metadata"]["namespace"],
        probe["apiVersion"].rpartition("/")[0],
        collection(probe).rpartition("/")[2],
    )
    match = {
        "matchConstraints": {
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
            "resourceRules": [
                {"apiGroups": [group], "apiVersions": ["v1"], "resources": [resource], "operations": ["CREATE"]}
            ],
        }
    }
    patch = {
        "patchType": "ApplyConfiguration",
        "applyConfiguration": {"expression": "Object{metadata: Object.metadata{labels: {'cel': 'x'}}}"},
    }
    rule = {
        "name": "r",
        "match": {"any": [{"resources": {"kinds": [probe["kind"]], "namespaces": [namespace]}}]},
        "mutate": {"patchStrategicMerge": {"metadata": {"labels": {"classic": "x"}}}},
    }
    return {
        "id": "canary",
        "requests": [],
        "documents": [
            thing("ClusterPolicy", ID, api="kyverno.io/v1", spec={"rules": [rule]}),
            thing("MutatingPolicy", ID, api="policies.kyverno.io/v1", spec=match | {"mutations": [patch]}),
            thing(
                "ValidatingPolicy",
                ID,
                api="policies.kyverno.io/v1",
                spec=match | {"validationActions": ["Warn"], "validations": [{"expression": "false"}]},
            ),
        ],
    }


def canary_acts(cluster: Cluster, probe: Json) -> bool:
    reply = cluster.create(probe, "?dryRun=All")
    return bool(reply.warnings) and {"cel", "classic"} <= reply.body.get("metadata", {}).get("labels", {}).keys()


def furnish(cluster: Cluster, case: Json, name: str) -> None:
    """What exists before the policies do."""
    for namespace in (PROD, DEV):
        item = thing("Namespace", namespace)
        item["metadata"]["labels"] = labels_of(namespace)
        cluster.create(renamed(item, ID, name))
    stored = [
        request["object"]
        for request in case["requests"]
        if (request["operation"] != "CREATE" or "subresource" in request) and not request.get("nostore")
    ]
    for item in (thing("ConfigMap", "settings", PROD, data=SETTINGS), *case.get("setup", []), *stored):
        cluster.create(renamed(item, ID, name))


def install(cluster: Cluster, case: Json) -> list[str]:
    """For each document, why it was rejected, or nothing. Exceptions and namespaced policies come first, or a wildcard policy could deny them."""
    order = sorted(
        enumerate(case["documents"]),
        key=lambda pair: (pair[1]["kind"] != "PolicyException", "namespace" not in pair[1]["metadata"]),
    )
    replies = {at: cluster.create(document, "?fieldValidation=Strict") for at, document in order}
    return ["" if replies[at].code == 201 else replies[at].body.get("message", "no message") for at in sorted(replies)]


def ask(cluster: Cluster, request: Json) -> Json:
    item, method = (
        request["object"],
        {"CREATE": "POST", "CONNECT": "POST", "UPDATE": "PATCH", "DELETE": "DELETE"}[request["operation"]],
    )
    path, body = (collection(item), item) if method == "POST" else (path_of(item), request.get("patch"))
    if "subresource" in request:
        path, body = f"{path_of(item)}/{request['subresource']}", request.get("patch") or request.get("body")
    if request.get("all"):
        path = collection(item)
    time.sleep(request.get("sleep", 0))  # as when it was recorded
    reply = cluster.call(
        request.get("method", method),
        f"{path}?{request.get('query', 'dryRun=All')}",
        body,
        request["user"],
        request.get("headers"),
    )
    if reply.code == 400 and "does not have a host assigned" in reply.body.get(
        "message", ""
    ):  # a CONNECT has passed admission
        return {"outcome": "admitted", "warnings": reply.warnings, "object": None}
    if reply.code < 300:
        kept = json.loads(
            json.dumps(reply.body),
            object_hook=lambda members: {key: members[key] for key in members if key not in DRAWN},
        )
        if "generateName" in item["metadata"]:
            del kept["metadata"]["name"]
            kept["metadata"].get("labels", {}).pop("kubernetes.io/metadata.name", None)
        if item["kind"] == "Node" and request.get("subresource") == "status":  # policies add extended resources there
            kept["status"] = reply.body["status"]
        return {"outcome": "admitted", "warnings": reply.warnings, "object": None if method == "DELETE" else kept}
    message = reply.body.get("message", "")
    if "denied the request" in message or reply.code == 403:  # 403: a webhook's match condition has failed
        return {"outcome": "denied", "message": message}
    return {
        "outcome": "unanswered" if "failed calling webhook" in message or reply.code == 599 else "invalid",
        "message": message,
    }


def play_batch(cluster: Cluster, batch: list[Json]) -> list[Json]:
    names, last = [next(NAMES) for _ in batch], next(NAMES)
    batch = [renamed(case, SLOT, slot) for case, slot in zip(batch, SLOTS)]
    list(POOL.map(lambda case, name: furnish(cluster, case, name), [*batch, canary()], [*names, last]))
    cases, marker = [renamed(case, ID, name) for case, name in zip(batch, names)], renamed(canary(), ID, last)
    rejections = list(POOL.map(lambda case: install(cluster, case), cases))
    install(cluster, marker)
    cluster.wait("the canary", lambda: canary_acts(cluster, renamed(SECRET, ID, last)))
    answers = list(
        POOL.map(
            lambda case, why: [] if any(why) else [ask(cluster, request) for request in case["requests"]],
            cases,
            rejections,
        )
    )
    list(
        POOL.map(
            lambda document: cluster.call("DELETE", path_of(document)),
            [item for case in (*cases, marker) for item in case["documents"]],
        )
    )
    records = [
        {"id": case["id"], "rejections": why, "answers": seen} for case, why, seen in zip(cases, rejections, answers)
    ]
    return [renamed(renamed(record, name, ID), slot, SLOT) for record, name, slot in zip(records, names, SLOTS)]


def await_policy_webhook(cluster: Cluster) -> None:
    cluster.wait(
        "an answer of the policy webhook",
        lambda: all(cluster.create(item, "?dryRun=All").code == 201 for item in canary()["documents"]),
    )


def play(cluster: Cluster, engine: Engine, cases: list[Json]) -> Iterator[Json]:
    runs = [list(run) for _, run in itertools.groupby(cases, lambda case: case.get("theme"))]
    batches = [run[start : start + len(SLOTS)] for run in runs for start in range(0, len(run), len(SLOTS))]
    for slot in SLOTS[
        : max((len(batch) for batch in batches if batch[0].get("theme") == kinds.versions.__name__), default=0)
    ]:
        cluster.create(renamed(kinds.widget_definition(), SLOT, slot))
        cluster.wait(
            "a custom kind",
            lambda slot=slot: cluster.call("GET", f"/apis/{kinds.GROUP}/v1".replace(SLOT, slot)).code == 200,
        )  # type: ignore[misc]
    with cluster.engine(engine):
        await_policy_webhook(cluster)
        for batch in batches:
            yield from play_batch(cluster, batch)
