"""What happens in the cluster: its Pods, from a watch, and all writes, from the API server's audit log."""

import collections
import contextlib
import dataclasses
import threading
import time
from collections.abc import Callable

from framework.whole_cluster.control_plane import NODE, ControlPlane, Object
from stage import AuditReader

QUIET = 3  # seconds without a write, after which the cluster is at rest
STUCK = 15  # seconds without a write, after which nothing more will happen
LONGEST = 300  # seconds that a busy cluster may take for one step of a batch
MAX_WRITES = 400  # in a Namespace after one step; a Deployment's rollout takes about 50


@dataclasses.dataclass
class Refusal:
    """A write that a webhook denied, or that was invalid."""

    user: str
    verb: str
    resource: str
    name: str
    code: int
    message: str

    @property
    def is_new_pod(self) -> bool:
        return (self.verb, self.resource) == ("create", "pods")

    def is_about(self, workload: str) -> bool:
        """Or about an object that the workload owns."""
        return self.name.startswith(workload)

    def __str__(self) -> str:
        return f"{self.verb} {self.resource} by {self.user.rpartition(':')[2]}: {self.code} {' '.join(self.message.split())[:300]}"


@dataclasses.dataclass
class Activity:
    """Of one Namespace."""

    pods: dict[str, Object] = dataclasses.field(default_factory=dict)  # by UID
    every_pod: dict[str, Object] = dataclasses.field(default_factory=dict)  # as it was created
    refusals: list[Refusal] = dataclasses.field(default_factory=list)
    writes: collections.Counter[str] = dataclasses.field(
        default_factory=collections.Counter
    )  # since the last step began
    last_write: float = 0

    @property
    def is_restless(self) -> bool:
        return self.writes.total() > MAX_WRITES


class Observer:
    def __init__(self, cluster: ControlPlane) -> None:
        self.cluster, self.step_began = cluster, time.monotonic()
        self.is_interrupted = False  # ends the waits of all threads
        self.namespaces: dict[str, Activity] = collections.defaultdict(Activity)  # "" is for cluster-scoped objects
        cluster.follow("/api/v1/pods", self.on_pod)
        threading.Thread(target=self.read_audit_log, daemon=True).start()

    def on_pod(self, event: str, pod: Object) -> None:
        metadata = pod["metadata"]
        activity = self.namespaces[metadata["namespace"]]
        activity.every_pod.setdefault(metadata["uid"], pod)
        if event == "DELETED":
            activity.pods.pop(metadata["uid"], None)
            return
        activity.pods[metadata["uid"]] = pod
        # Policies ask for nodes, volumes and schedulers that do not exist here.
        is_waiting = any(
            c["type"] == "PodScheduled" and c["status"] == "False" for c in pod["status"].get("conditions", [])
        )
        if "nodeName" not in pod["spec"] and (is_waiting or pod["spec"]["schedulerName"] != "default-scheduler"):
            self.cluster.call(
                "POST",
                f"/api/v1/namespaces/{metadata['namespace']}/pods/{metadata['name']}/binding",
                {"metadata": {"name": metadata["name"]}, "target": {"kind": "Node", "name": NODE}},
            )

    def read_audit_log(self) -> None:
        reader = AuditReader(self.cluster.audit_log)
        assert self.cluster.audit_log.exists()
        with contextlib.suppress(FileNotFoundError):  # the log goes with the cluster
            while True:
                for entry in reader.new_entries():
                    self.on_request(entry)
                time.sleep(0.05)

    def on_request(self, entry: Object) -> None:
        target, status = entry.get("objectRef", {}), entry.get("responseStatus", {})
        resource, namespace, verb = target.get("resource", ""), target.get("namespace", ""), entry["verb"]
        if (
            verb in ("get", "list", "watch")
            or "dryRun" in entry["requestURI"]
            or resource == "events"
            or resource.endswith("reviews")
        ):
            return
        if namespace in ("portcullis", "kube-system"):
            return
        activity, user, message = self.namespaces[namespace], entry["user"]["username"], status.get("message", "")
        if status.get("code", 0) >= 300:
            if "webhook" in message or status["code"] == 422 and "UID in precondition" not in message:
                activity.refusals.append(Refusal(user, verb, resource, target.get("name", ""), status["code"], message))
            return
        is_retry = (
            target.get("subresource") == "status"
            and resource != "pods"
            and "kube-system" in user
            and any(r.is_new_pod for r in activity.refusals[-3:])
        )
        # The Namespace controller starts again for as long as a deletion is denied. Trial.judge looks at that denial.
        is_retry = is_retry or user.endswith("namespace-controller") and any(r.user == user for r in activity.refusals)
        # The audit log has no name for a Pod with a generated one. Its binding counts instead.
        is_cron = target.get("name", "cron-" if user.endswith("job-controller") else "").startswith(
            "cron-"
        ) or user.endswith("cronjob-controller")
        if not is_retry and not is_cron:
            activity.writes[f"{verb} {resource} by {user.rpartition(':')[2]}"] += 1
            activity.last_write = time.monotonic()

    def begin_step(self) -> None:
        self.step_began = time.monotonic()
        for activity in list(self.namespaces.values()):
            activity.writes.clear()

    def last_write(self) -> float:
        return max(activity.last_write for activity in list(self.namespaces.values()) if not activity.is_restless)

    def wait(self, condition: Callable[[], object], quiet: float = STUCK) -> bool:
        """Until the condition holds, or the whole cluster has stopped writing. A loaded machine therefore fails no test."""
        begin = time.monotonic()
        while not condition():
            if self.is_interrupted:
                raise SystemExit
            if time.monotonic() > min(max(begin, self.last_write()) + quiet, begin + LONGEST):
                return bool(condition())
            time.sleep(0.5)
        return True

    def still_writing(self) -> dict[str, Activity]:
        """After a wait for rest: the Namespaces that have not reached it."""
        if time.monotonic() < self.step_began + LONGEST:
            return {name: activity for name, activity in list(self.namespaces.items()) if activity.is_restless}
        return {
            name: activity
            for name, activity in list(self.namespaces.items())
            if activity.last_write > time.monotonic() - QUIET
        }
