"""Samples what the replicas and the cluster keep, and plots the samples."""

import base64
import contextlib
import http.client
import json
import os
import re
from collections.abc import Iterator
from typing import Any

from large.cost import cpu_seconds, mebibytes
from large.harness import require, server
from large.objects import Json


def of_replica(pod: Any) -> dict[str, float]:
    pid, (status, metrics) = pod.process.pid, pod.get("/metrics")
    require(status == 200, f"{pod.name} serves no metrics")

    def total(name: str) -> float:
        series = rf"^portcullis_controller_{name}(?:{{.*}})? (\S+)$"
        return sum(map(float, re.findall(series, metrics, re.M)))

    return {
        "RSS, MiB": mebibytes(pid, "VmRSS"),
        "Threads": len(os.listdir(f"/proc/{pid}/task")),
        "Descriptors": len(os.listdir(f"/proc/{pid}/fd")),
        "/metrics, kB": len(metrics) / 1e3,
        "Log, MB": pod.log.stat().st_size / 1e6,
        "CPU seconds": cpu_seconds(pid),
        "Queued": total("queued"),
        "Backlog": total("backlog"),
        "Dropped": total("dropped_total"),
    }


def of_cluster(cluster: Any) -> dict[str, float]:
    etcd = http.client.HTTPConnection("127.0.0.1", server.PORTS.etcd, timeout=30)
    with contextlib.closing(etcd):
        # Select all keys that start with "/": the range from "/" to "0", in base64.
        everything = {"key": "Lw==", "range_end": "MA==", "keys_only": True}
        etcd.request("POST", "/v3/kv/range", json.dumps(everything))
        keys = [base64.b64decode(one["key"]) for one in json.load(etcd.getresponse())["kvs"]]
    events = sum(key.startswith(b"/registry/events/") for key in keys)
    journal = sum(
        len(base64.b64decode(value))
        for one in cluster.items("/api/v1/namespaces/portcullis/secrets")
        if "journal" in one["metadata"]["name"]
        for value in one.get("data", {}).values()
    )
    return {
        "Objects in etcd, without Events": len(keys) - events,
        "Events in etcd": events,
        "Journal, kB": journal / 1e3,
    }


def take(cluster: Any) -> dict[str, list[float]]:
    """Take one sample. Each figure has one value for each replica, or one for the whole cluster."""
    out: dict[str, list[float]] = {}
    for figures in (*map(of_replica, cluster.replicas()), of_cluster(cluster)):
        for title, value in figures.items():
            out.setdefault(title, []).append(value)
    return out


def plot(rows: list[Json]) -> Iterator[str]:
    """Yield the lines of an SVG image with one panel for each figure."""
    yield '<svg xmlns="http://www.w3.org/2000/svg" width="960" height="800" font-family="sans-serif" font-size="12">'
    yield '<rect width="960" height="800" fill="white"/>'
    seconds = rows[-1]["seconds"] or 1
    for number, (title, first) in enumerate(rows[0]["figures"].items()):
        top = max(max(row["figures"][title]) for row in rows) or 1
        yield f'<g transform="translate({number % 3 * 320 + 20} {number // 3 * 200 + 30})"><text y="-10">{title}: 0 to {top:.4g}</text>'
        yield f'<path d="M0 0V140H280" fill="none" stroke="gray"/><text x="280" y="155" text-anchor="end">{seconds / 60:.0f} minutes</text>'
        for line, colour in enumerate(("navy", "darkorange")[: len(first)]):
            points = " ".join(
                f"{280 * row['seconds'] / seconds:.0f},{140 - 140 * row['figures'][title][line] / top:.0f}"
                for row in rows
            )
            yield f'<polyline fill="none" stroke="{colour}" points="{points}"/>'
        yield "</g>"
    yield "</svg>"
