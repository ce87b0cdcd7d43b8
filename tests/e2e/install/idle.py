#!/usr/bin/env python3
"""An idle installation leaves the API server alone, and still notices dead connections. After `helm uninstall` no policy looks ready."""

import contextlib
import json
import pathlib
import sys
import time
import urllib.parse

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.fault_proxy import FaultProxy
from framework.objects import classic, validating
from framework.whole_cluster import installation
from framework.whole_cluster.control_plane import eventually
from stage import check

CONTROLLERS = ("reports", "events", "generate", "mutateExisting", "cleanup", "ttl", "nativePolicies", "deployment")
POLICIES = {
    "/apis/kyverno.io/v1/clusterpolicies": classic("classic"),
    "/apis/policies.kyverno.io/v1/validatingpolicies": validating("cel"),
}
PROMISED = 45  # seconds until a dead connection is noticed
WINDOW = 30  # seconds in which requests are counted


class Watcher(stage.Webhook):
    """A server outside the release that reaches the API server through a proxy."""

    def __init__(self, cluster, name):
        self.folder, self.port, self.proxy = cluster.work / name, stage.free_port(), FaultProxy(cluster.work)
        self.folder.mkdir()
        config = json.loads(pathlib.Path(cluster.environment["KUBECONFIG"]).read_text())
        config["clusters"][0]["cluster"]["server"] = f"https://127.0.0.1:{self.proxy.server_port}"
        (self.folder / "config").write_text(json.dumps(config))
        self.command = [
            stage.BINARY,
            "serve",
            f"--kubeconfig={self.folder}/config",
            f"--listen=127.0.0.1:{self.port}",
            f"--cert={cluster.work}/pki/hook.crt",
            f"--key={cluster.work}/pki/hook.key",
        ]
        self.start()

    def trust(self):
        return stage.probe_trust()

    def policy_watches(self):
        return [port for port, target in self.proxy.watches.items() if "/validatingpolicies?" in target]


def drop_packets(cluster, port):
    """Of one connection, in this network namespace. The rule must precede the one for local addresses."""
    for rule in (
        "add priority 10 lookup local",
        "delete priority 0",
        f"add priority 5 ipproto tcp dport {port} blackhole",
    ):
        cluster.run("sh", "-c", f"PATH=$PATH:/usr/sbin:/sbin ip rule {rule}")


def requests_per_second(cluster, begin, seconds):
    """Watches outlast the test, so each counts as one request in the time that it asks for."""
    entries = stage.AuditReader(cluster.audit_log).new_entries()
    ours = [entry for entry in entries if entry["user"]["username"].startswith("system:serviceaccount:portcullis:")]
    ended = {entry["auditID"] for entry in ours if entry["stage"] == "ResponseComplete"}
    watches = [
        int(urllib.parse.parse_qs(entry["requestURI"])["timeoutSeconds"][0])
        for entry in ours
        if entry["auditID"] not in ended
    ]
    others = [
        entry["requestURI"] for entry in ours if entry["verb"] != "watch" and entry["requestReceivedTimestamp"] > begin
    ]
    rate = sum(1 / length for length in watches) + len(others) / seconds
    print(
        f"{rate:.2f} requests a second: {len(watches)} open watches, and {len(others)} other requests in {seconds:.0f} s: {sorted(set(others))}"
    )
    if stage.has_kubernetes("1.31", "counting open watches"):  # 1.30 audits a watch as complete when it begins
        check("the replicas watch", len(watches) > 50, len(watches))
    check("four idle Pods make less than one request a second", rate < 1, others)


def are_ready(cluster):
    return [
        status.get("conditionStatus", {}).get("ready")
        or any(c["status"] == "True" for c in status.get("conditions", []))
        for collection in POLICIES
        for status in (o.get("status", {}) for o in cluster.items(collection))
    ]


installation.isolate()
with installation.whole_cluster(audit=True) as cluster, contextlib.ExitStack() as stack:
    cluster.install(*(f"--set=controllers.{name}.enabled=true" for name in CONTROLLERS))
    check("there are four Pods", len(cluster.replicas()) == 4)
    watchers = {name: Watcher(cluster, name) for name in ("stalled", "unreachable")}
    for watcher in watchers.values():
        stack.callback(watcher.kill)
        cluster.require("a watch of policies", watcher.policy_watches)
    watchers["stalled"].proxy.stalled = set(watchers["stalled"].proxy.watches)
    drop_packets(cluster, watchers["unreachable"].policy_watches()[-1])
    lost = time.monotonic()
    for collection, policy in POLICIES.items():
        cluster.call("POST", collection, policy)
    cluster.require("each policy", lambda: are_ready(cluster) == [True, True])
    time.sleep(5)
    counting, counted_from = time.monotonic(), time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime())
    for name, watcher in watchers.items():
        check(
            f"the {name} watch misses the policy",
            "cel says no" not in watcher.review(stage.config_map("c"), "configmaps"),
        )
    for name, watcher in watchers.items():
        noticed = eventually(
            lambda watcher=watcher: len(watcher.policy_watches()) > 1, max(lost + PROMISED - time.monotonic(), 0.5)
        )
        check(f"the {name} watch is replaced within {PROMISED} s", noticed, watcher.log())
        check(
            "... and catches up",
            eventually(
                lambda watcher=watcher: "cel says no" in watcher.review(stage.config_map("c"), "configmaps"),
                stage.PATIENCE,
            ),
        )
    time.sleep(max(counting + WINDOW - time.monotonic(), 0))
    requests_per_second(cluster, counted_from, time.monotonic() - counting)

    cluster.helm("uninstall", "portcullis")
    cluster.require("the end of the replicas", lambda: not cluster.replicas())
    check(
        "after helm uninstall no policy is ready",
        are_ready(cluster) == [False, False],
        [cluster.items(collection) for collection in POLICIES],
    )
    cluster.install("--set=autoscaling.enabled=false", "--set=replicas=1")
    check(
        "after a new installation they are ready again",
        eventually(lambda: are_ready(cluster) == [True, True], stage.PATIENCE),
    )
    check("no replica has crashed", not cluster.crashes(), cluster.crashes())
stage.finish()
