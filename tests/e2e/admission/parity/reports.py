"""What a background scan reports about stored objects. An object counts as denied if a result fails or is an error."""

import time
from collections.abc import Iterator

from . import cases
from .cluster import Cluster, Engine, path_of, thing
from .dice import ID, Dice, Json
from .play import NAMES, POOL, await_policy_webhook, furnish, install, renamed

BATCH = 50
REPORTS = "/apis/wgpolicyk8s.io/v1alpha2/policyreports"
QUIET_SECONDS = {"kyverno": 25, "portcullis": 6}  # Kyverno aggregates its reports after a delay


def without_users(value: object) -> object:
    if isinstance(value, dict):
        return {key: without_users(item) for key, item in value.items() if key not in ("subjects", "clusterRoles")}
    return [item for item in map(without_users, value) if item != {}] if isinstance(value, list) else value


def draw(seed: int) -> Json:
    case = cases.plain(Dice(seed), mutating=0)
    for spec in (document["spec"] for document in case["documents"] if "background" in document["spec"]):
        spec["background"] = True
        for holder in spec.get("rules", [spec]):
            holder |= {key: without_users(holder[key]) for key in ("match", "exclude") if key in holder}
    stored = [request["object"] for request in case["requests"] if "name" in request["object"]["metadata"]][:5]
    return {
        "id": f"r{seed}",
        "documents": case["documents"],
        "requests": [{"operation": "SCAN", "object": item} for item in stored],
    }


def at_rest(cluster: Cluster, engine: Engine, is_scanned: str) -> list[Json]:
    """The reports, once there is one in the Namespace `is_scanned` and none has changed for a while."""
    cluster.wait(
        "a first report",
        lambda: cluster.call(
            "GET", REPORTS.replace("/policyreports", f"/namespaces/{is_scanned}/policyreports")
        ).body.get("items"),
    )
    state, since = None, time.monotonic()
    while time.monotonic() - since < QUIET_SECONDS[engine.name]:
        items: list[Json] = cluster.call("GET", f"{REPORTS}?resourceVersion=0").body["items"]
        if (now := {item["metadata"]["resourceVersion"] for item in items}) != state:
            state, since = now, time.monotonic()
        time.sleep(3)
    return items


def rule_of(result: Json) -> str:
    """Returns the rule's name as Kyverno 1.19 writes it. See the difference `unnamed-validation-results`."""
    rule: str = result.get("rule", "")
    return "" if (result.get("source"), rule) == ("KyvernoValidatingPolicy", "validation") else rule


def answer(reports: list[Json], item: Json) -> Json:
    results = [
        result
        for report in reports
        if [report["scope"].get(key) for key in ("kind", "namespace", "name")]
        == [item["kind"], item["metadata"]["namespace"], item["metadata"]["name"]]
        for result in report.get("results", [])
    ]
    bad = [
        f"{result['policy']}: {result.get('message', '')}"
        for result in results
        if result["result"] in ("fail", "error")
    ]
    return {
        "outcome": "denied" if bad else "admitted",
        "message": "; ".join(bad),
        "results": sorted(f"{result['policy']} {rule_of(result)} {result['result']}" for result in results),
    }


def define_reports(cluster: Cluster) -> None:
    """Unless Kyverno's CRDs are there."""
    version = {
        "name": "v1alpha2",
        "served": True,
        "storage": True,
        "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}},
    }
    for kind, scope in (("PolicyReport", "Namespaced"), ("ClusterPolicyReport", "Cluster")):
        spec = {
            "group": "wgpolicyk8s.io",
            "scope": scope,
            "names": {"kind": kind, "plural": f"{kind.lower()}s"},
            "versions": [version],
        }
        cluster.create(
            thing(
                "CustomResourceDefinition", f"{kind.lower()}s.wgpolicyk8s.io", api="apiextensions.k8s.io/v1", spec=spec
            )
        )


def play(cluster: Cluster, engine: Engine, inputs: list[Json]) -> Iterator[Json]:
    define_reports(cluster)
    for batch in (inputs[start : start + BATCH] for start in range(0, len(inputs), BATCH)):
        names = [next(NAMES) for _ in range(len(batch) + 1)]
        rule = {
            "name": "r",
            "match": {"any": [{"resources": {"kinds": ["ConfigMap"], "namespaces": [f"{ID}-prod"]}}]},
            "validate": {"deny": {}},
        }
        canary = {
            "requests": [],
            "documents": [
                {
                    "apiVersion": "kyverno.io/v1",
                    "kind": "ClusterPolicy",
                    "metadata": {"name": ID},
                    "spec": {"rules": [rule]},
                }
            ],
        }
        named = [renamed(case, ID, name) for case, name in zip([*batch, canary], names)]
        list(POOL.map(lambda case, name: furnish(cluster, case, name), named, names))
        with cluster.engine(engine):
            await_policy_webhook(cluster)
            rejections = list(POOL.map(lambda case: install(cluster, case), named))
        with cluster.reporter(engine):
            reports = at_rest(cluster, engine, f"{names[-1]}-prod")
        stored = [
            item
            for case in named
            for item in (*case["documents"], *(request["object"] for request in case["requests"]))
        ]
        list(
            POOL.map(
                lambda item: cluster.call(
                    "DELETE", path_of(item) + "?gracePeriodSeconds=0&propagationPolicy=Background"
                ),
                stored,
            )
        )
        for case, name, why in zip(named[:-1], names, rejections):
            yield renamed(
                {
                    "id": case["id"],
                    "rejections": why,
                    "answers": [] if any(why) else [answer(reports, request["object"]) for request in case["requests"]],
                },
                name,
                ID,
            )
