"""Who has written what, according to the audit log."""

import collections
import datetime

from framework.whole_cluster.control_plane import Object
from framework.whole_cluster.installation import WholeCluster
from stage import AuditReader

WRITES = ("create", "update", "patch", "delete", "deletecollection")
OURS = "system:serviceaccount:portcullis:"


def writes(cluster: WholeCluster, account: str, begin: float = 0, end: float = float("inf")) -> list[Object]:
    """Of the users whose names start so, each with its `time`. Reviews and dry runs store nothing, and the log has no Leases."""
    found = []
    for entry in AuditReader(cluster.audit_log).new_entries(account):
        entry["time"] = datetime.datetime.fromisoformat(entry["stageTimestamp"]).timestamp()
        if (
            entry["user"]["username"].startswith(account)
            and entry["verb"] in WRITES
            and begin <= entry["time"] < end
            and not entry["objectRef"]["resource"].endswith("reviews")
            and "dryRun" not in entry["requestURI"]
        ):
            found.append(entry)
    return found


def summary(entries: list[Object]) -> dict[str, int]:
    return dict(
        collections.Counter(
            " ".join(
                filter(None, (entry["verb"], entry["objectRef"]["resource"], entry["objectRef"].get("subresource")))
            )
            for entry in entries
        )
    )


def is_own_state(entry: Object) -> bool:
    """Its webhook configurations, certificate and journal, or the status of a policy."""
    target = entry["objectRef"]
    return bool(
        target["resource"].endswith("webhookconfigurations")
        or target.get("subresource") == "status"
        or (target["resource"] == "secrets" and target.get("name", "").startswith("portcullis-"))
    )


def beside_kyverno_controllers(cluster: WholeCluster) -> list[str]:
    """The controllers' writes at times when a process of Kyverno's background, reports or cleanup controller was alive."""
    lives = [
        pod.life
        for pod in cluster.kyverno_pods.values()
        if "admission" not in pod.name and pod.pod["spec"]["restartPolicy"] == "Always"
    ]
    return [
        f"{entry['stageTimestamp']} {entry['verb']} {entry['requestURI']}"
        for entry in writes(cluster, OURS)
        if not is_own_state(entry) and any(begin < entry["time"] < end for begin, end in lives)
    ]
