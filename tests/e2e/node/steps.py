"""What happens to the node and to Portcullis. Each step begins with a ready release and its policies in force."""

import time
from collections.abc import Callable

import stage
from framework.whole_cluster.control_plane import USERS, Object, eventually, kubelet_of
from stage import check

from node import pods
from node.real_cluster import NAME, NODE, UNREACHABLE, RealCluster
from node.release import CLUSTER_POLICIES, DENIED, FORBIDDEN_POD, REPLICAS, UNANSWERED, Release

NAMESPACE = "shop"
PODS, JOBS = pods.collection(NAMESPACE), f"/apis/batch/v1/namespaces/{NAMESPACE}/jobs"
KUBELET = kubelet_of(NAME)
ADMINISTRATOR = {
    "username": USERS["suite"][0],
    "groups": [USERS["suite"][1]],
}  # bound to cluster-admin, which protect-node-taints exempts
NODE_CONTROLLER, SCHEDULER = "system:serviceaccount:kube-system:node-controller", "system:kube-scheduler"
# It would deny the kubelet's last status update, and the removal of a Job's finalizer.
FROZEN = {
    "apiVersion": "kyverno.io/v1",
    "kind": "ClusterPolicy",
    "metadata": {"name": "frozen"},
    "spec": {
        "background": False,
        "rules": [
            {
                "name": "no-updates",
                "match": {"any": [{"resources": {"kinds": ["Pod", "Pod/status"], "operations": ["UPDATE"]}}]},
                "validate": {"failureAction": "Enforce", "allowExistingViolations": False, "deny": {}},
            }
        ],
    },
}


class Refusals:
    """The requests that webhooks have refused since this object was made. They end a wait that could otherwise only time out."""

    def __init__(self, cluster: RealCluster) -> None:
        self.cluster, self.reader = cluster, stage.AuditReader(cluster.audit_log, cluster.audit_log.stat().st_size)
        self.entries: list[Object] = []

    def find(self, user: str, resource: str, text: str) -> str:
        self.entries += [
            entry
            for entry in self.reader.new_entries()
            if "objectRef" in entry and "message" in entry.get("responseStatus", {})
        ]
        for entry in self.entries:
            message = entry["responseStatus"]["message"]
            if (entry["user"]["username"], entry["objectRef"].get("resource")) == (user, resource) and text in message:
                return f"{entry['verb']} {resource} by {user}: {' '.join(message.split())}"
        return ""

    def expect(self, what: str, condition: Callable[[], object], unless: tuple[str, str, str]) -> None:
        """Waits for the condition, and ends the step if it does not come. `unless`: the user, resource and message of a refusal that prevents it."""
        is_over = eventually(lambda: self.find(*unless) or condition(), self.cluster.patience)
        if (refusal := self.find(*unless)) or not is_over:
            raise SystemExit(
                f"expected that {what}, but {'a webhook refused ' + refusal if refusal else 'the wait timed out'}"
            )
        check(what, True)


def verdict(release: Release, send: Callable[[], stage.Answer]) -> stage.Answer:
    """The first answer that is not a failed call. On a busy machine, all replicas can miss a probe at once."""
    answers: list[stage.Answer] = []

    def is_answered() -> bool:
        answers.append(send())
        return UNANSWERED not in answers[-1].message

    release.cluster.require("an answer of Portcullis", is_answered)
    return answers[-1]


def check_enforcement(release: Release, when: str) -> None:
    release.cluster.require("Portcullis", release.is_ready)
    answer = verdict(release, lambda: release.try_pod(FORBIDDEN_POD))
    check(f"a forbidden Pod is denied {when}", answer.is_denied_by("disallow-host-namespaces"), answer)
    answer = verdict(release, lambda: release.try_pod(pods.pod("compliant")))
    check(f"a compliant Pod is admitted {when}", answer.allowed, answer)


def check_fails_closed(release: Release, when: str) -> None:
    answer = release.try_pod(FORBIDDEN_POD)
    check(f"a forbidden Pod is refused {when}", UNANSWERED in answer.message, answer)


def start(release: Release, collection: str, workload: Object) -> None:
    answer = verdict(release, lambda: release.cluster.request("POST", collection, workload))
    if not answer.allowed:
        raise SystemExit(f"{workload['metadata']['name']} could not be created: {answer}")


def install(release: Release) -> None:
    start(release, PODS, pods.pod("first"))
    pods.wait_until_ready(release.cluster, NAMESPACE, "first")


def node_requests(release: Release) -> None:
    """What a node may do to finish an eviction does not let it escape the policies."""
    cluster = release.cluster
    owner = {
        "apiVersion": "v1",
        "kind": "Node",
        "name": NAME,
        "uid": cluster.call("GET", NODE)["metadata"]["uid"],
        "controller": True,
    }
    mirror = pods.pod("mirror", nodeName=NAME)
    mirror["metadata"] |= {"annotations": {"kubernetes.io/config.mirror": "1"}, "ownerReferences": [owner]}
    answer = verdict(release, lambda: release.try_pod(mirror, KUBELET))
    check("the node creates a compliant mirror Pod", answer.allowed, answer)
    mirror["spec"]["hostPID"] = True
    answer = verdict(release, lambda: release.try_pod(mirror, KUBELET))
    check("the node cannot create a forbidden mirror Pod", answer.is_denied_by("disallow-host-namespaces"), answer)
    # This webhook fails open for nodes, so one admitted request may only mean that a call has failed.
    relabel = {"metadata": {"labels": {"foo": "bar"}}}
    check(
        "the node cannot change its labels against a policy",
        eventually(
            lambda: cluster.request("PATCH", f"{NODE}?dryRun=All", relabel, KUBELET).is_denied_by(
                "restrict-node-label-creation"
            ),
            stage.PATIENCE,
        ),
    )


def drain(release: Release) -> None:
    """Pods that are older than the policy which they violate can be evicted. Portcullis stays, because it has no other node."""
    cluster = release.cluster
    old, job = pods.pod("old"), pods.pod("old-job", restartPolicy="Never")
    for pod in (old, job):
        pod["metadata"]["annotations"] = {"fluxcd.io/cat": "forbidden"}
    release.lift("allowed-annotations")
    cluster.require("the end of allowed-annotations", lambda: release.try_pod(old).allowed)
    start(release, PODS, old)
    start(release, JOBS, pods.controller(job, backoffLimit=0))
    pods.wait_until_ready(cluster, NAMESPACE, "old", "old-job")
    release.enforce()
    cluster.require("allowed-annotations", lambda: release.try_pod(old).is_denied_by("allowed-annotations"))
    cluster.require(
        "the creation of frozen", lambda: cluster.request("POST", CLUSTER_POLICIES, FROZEN).status in (201, 409)
    )
    cluster.require(
        "frozen",
        lambda: cluster.request("PATCH", f"{PODS}/old/status?dryRun=All", {"status": {"reason": "a"}}).is_denied_by(
            "frozen"
        ),
    )

    refusals = Refusals(cluster)
    verdict(release, lambda: cluster.request("PATCH", NODE, {"spec": {"unschedulable": True}}, ADMINISTRATOR))
    with cluster.process(
        ["kubectl", "drain", NAME, "--force", "--pod-selector=app in (old, old-job)"], cluster.work / "drain.log"
    ) as kubectl:
        refusals.expect(
            "kubectl drain ends", lambda: kubectl.poll() is not None, unless=(KUBELET["username"], "pods", DENIED)
        )
    check(
        "the drain succeeds",
        kubectl.returncode == 0 and not cluster.items(PODS),
        (cluster.work / "drain.log").read_text(),
    )
    release.lift("frozen")
    refusals.expect("the cordoned node gets its taint", cluster.taints, unless=(NODE_CONTROLLER, "nodes", DENIED))
    verdict(release, lambda: cluster.request("PATCH", NODE, {"spec": {"unschedulable": None}}, ADMINISTRATOR))
    refusals.expect(
        "the uncordoned node loses its taint", cluster.is_schedulable, unless=(NODE_CONTROLLER, "nodes", DENIED)
    )


def preemption(release: Release) -> None:
    """No replica is left and the node is full, as after the loss of a node pool."""
    cluster = release.cluster
    start(release, PODS, pods.filling("filler", cluster.call("GET", NODE)))
    release.scale(0)
    cluster.require("the end of the replicas", lambda: not release.replicas())
    pods.wait_until_ready(cluster, NAMESPACE, "filler")
    check_fails_closed(release, "while there is no replica")
    refusals = Refusals(cluster)
    release.scale(REPLICAS)
    refusals.expect(
        "the scheduler deletes the victim",
        lambda: all("deletionTimestamp" in pod["metadata"] for pod in cluster.items(PODS)),
        unless=(SCHEDULER, "pods", UNANSWERED),
    )
    refusals.expect(
        "the victim is removed", lambda: not cluster.items(PODS), unless=(KUBELET["username"], "pods", UNANSWERED)
    )


def check_return(release: Release, refusals: Refusals) -> None:
    refusals.expect(
        "the node loses its taints", release.cluster.is_schedulable, unless=(NODE_CONTROLLER, "nodes", DENIED)
    )
    start(release, PODS, pods.pod("afterwards"))
    pods.wait_until_ready(release.cluster, NAMESPACE, "afterwards")


def network_failure(release: Release) -> None:
    cluster, refusals = release.cluster, Refusals(release.cluster)
    with cluster.without_network():
        cluster.require("the taint of the lost node", lambda: UNREACHABLE in cluster.taints())
        check_fails_closed(release, "while the network is down")
    check_return(release, refusals)


def power_failure(release: Release) -> None:
    cluster, refusals = release.cluster, Refusals(release.cluster)
    before = cluster.call("GET", NODE)["status"]["nodeInfo"]["bootID"]
    with cluster.without_power():
        cluster.require("the taint of the lost node", lambda: UNREACHABLE in cluster.taints())
    cluster.require("the reboot", lambda: cluster.call("GET", NODE)["status"]["nodeInfo"]["bootID"] != before)
    check_return(release, refusals)


def upgrade(release: Release) -> None:
    assert release.earlier
    release.uninstall()
    release.deploy(release.earlier)
    release.enforce()

    def send(_: object) -> stage.Answer:
        time.sleep(0.5)  # leaves the CPU to the guest
        return release.try_pod(FORBIDDEN_POD)

    with stage.Load(1, send) as load:
        release.deploy(release.current)
    answers = [answer for _, _, answer in load.answers if isinstance(answer, stage.Answer)]
    denied = sum(answer.is_denied_by("disallow-host-namespaces") for answer in answers)
    print(f"{denied} of {len(load.answers)} forbidden Pods were denied by their policy during the upgrade", flush=True)
    check("no forbidden Pod is admitted during the upgrade", denied and not any(answer.allowed for answer in answers))
    images = {pod["spec"]["containers"][0]["image"] for pod in release.replicas()}
    check("all replicas have the new image", images == {f"localhost/{release.current.name}:1"}, images)


def uninstall(release: Release) -> None:
    release.uninstall()
    check("uninstalling leaves no webhook configuration", not release.configurations(), release.configurations())
    check(
        "a forbidden Pod is admitted after uninstalling",
        eventually(lambda: release.try_pod(FORBIDDEN_POD).allowed, stage.PATIENCE),
    )
