#!/usr/bin/env python3
"""In a whole cluster, the chart pauses the controllers without a Lease, warns of too few nodes, and uninstalls on a full node. An uninstall
deletes no generated object. No Job of an earlier uninstall harms the next release, and the commands of its Jobs end on SIGTERM.
"""

import json
import os
import pathlib
import signal
import socket
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.delivery.tools import ImitatedApplication
from framework.installation import eventually
from framework.objects import thing
from framework.whole_cluster import installation
from framework.whole_cluster.control_plane import NODE
from framework.whole_cluster.installation import CHART
from operators import find_helm, run
from stage import check

import yaml

SMALL = "--set=replicas=1,autoscaling.enabled=false,crds.install=false,arguments={--shutdown-delay=0s}"
HOOK = "/apis/batch/v1/namespaces/portcullis/jobs/portcullis-uninstall"
SETTINGS = thing(
    "ClusterPolicy",
    "settings",
    version="kyverno.io/v1",
    spec={
        "rules": [
            {
                "name": "r",
                "match": {"any": [{"resources": {"kinds": ["Namespace"], "names": ["team"]}}]},
                "generate": {
                    "apiVersion": "v1",
                    "kind": "ConfigMap",
                    "name": "settings",
                    "namespace": "team",
                    "synchronize": True,
                    "data": {"data": {"a": "b"}},
                },
            }
        ]
    },
)


def helm(*words):
    return run([find_helm(), *words, "--namespace=portcullis"], env=cluster.environment)


def signals():
    """In the image each command is process 1. Here it waits for an API server that says nothing."""
    as_process_one = ["unshare", "--pid", "--fork", "--kill-child", stage.BINARY]
    for command, number in (["scan"], signal.SIGTERM), (["webhooks", "remove"], signal.SIGINT):
        with socket.create_server(("127.0.0.1", 0)) as silent:
            config = json.loads((cluster.work / "suite.kubeconfig").read_text())
            config["clusters"][0]["cluster"]["server"] = f"https://127.0.0.1:{silent.getsockname()[1]}"
            (path := cluster.work / "silent.kubeconfig").write_text(json.dumps(config))
            silent.settimeout(stage.PATIENCE)
            with subprocess.Popen([*as_process_one, *command, f"--kubeconfig={path}"]) as process, silent.accept()[0]:
                os.kill(int(subprocess.check_output(["ps", "-o", "pid=", "--ppid", str(process.pid)])), number)
                check(f"{command} ends on {number.name}", eventually(process.poll) == 128 + number, process.returncode)
                process.kill()


def host_network():
    def warns(*values):
        status, output, errors = helm(
            "install", "portcullis", CHART, "--dry-run=server", "--set=hostNetwork=true,replicas=1", *values
        )
        check("the chart renders", status == 0, errors)
        return "needs a node of its own" in output

    check("one replica fits on one node", not warns("--set=maxReplicas=1"))
    check("the autoscaler's ten do not", warns())
    check("nor does one that selects other nodes", warns("--set=maxReplicas=1,nodeSelector.pool=system"))
    cluster.run("kubectl", "taint", "node", NODE, "pool=system:NoSchedule")
    check("a tainted node does not count", warns("--set=maxReplicas=1"))
    check(
        "unless it is tolerated",
        not warns("--set=maxReplicas=1,tolerations[0].key=pool,tolerations[0].operator=Exists"),
    )
    cluster.run("kubectl", "taint", "node", NODE, "pool-")


def stale_hook():
    """No node accepts the Job of the first release."""
    cluster.helm("install", "portcullis", CHART, "--create-namespace", SMALL, "--set=nodeSelector.pool=system")
    job = cluster.work / "hook.yaml"
    job.write_text(cluster.helm("get", "hooks", "portcullis"))
    check("the Job has a deadline", yaml.safe_load(job.read_text())["spec"]["activeDeadlineSeconds"] < 300)
    check("the uninstall times out", helm("uninstall", "portcullis", "--timeout=1s")[0] != 0)
    check("and leaves no Job", eventually(lambda: not cluster.call("GET", HOOK)))
    cluster.run("kubectl", "create", f"--filename={job}")  # as after a Helm that was killed
    cluster.require("the Job's Pod", lambda: cluster.call("GET", HOOK)["status"].get("active"))
    cluster.helm("uninstall", "portcullis", "--no-hooks")
    cluster.install(SMALL)
    check(
        "the next release deletes such a Job, and its Pod",
        eventually(
            lambda: (
                not cluster.call("GET", HOOK)
                and not cluster.items("/api/v1/namespaces/portcullis/pods?labelSelector=job-name")
            )
        ),
    )


def full_node():
    cluster.call("PATCH", f"/api/v1/nodes/{NODE}/status", {"status": {"allocatable": {"pods": "2"}}})
    cluster.run("kubectl", "run", "filler", "--image=example.com/app:1")
    cluster.run("kubectl", "wait", "pod/filler", "--for=condition=Ready")
    status, _, errors = helm("uninstall", "portcullis", "--timeout=90s")
    check(
        "the uninstall makes room for its Job", status == 0 and not cluster.items(installation.CONFIGURATIONS), errors
    )
    cluster.require("the end of the replica", lambda: not cluster.replicas())


def pause_without_a_lease():
    application = ImitatedApplication(cluster)

    def sync(paused):
        application.deploy(
            {
                "replicas": 1,
                "autoscaling": {"enabled": False},
                "arguments": ["--shutdown-delay=0s"],
                "kyvernoCompat": True,
                "controllers": {"generate": {"enabled": True}, "nativePolicies": {"enabled": True}, "paused": paused},
            }
        )

    def backlog():
        return "".join(run([stage.BINARY, "triggers", "list"], env=cluster.environment)[1:])

    def generated():
        return cluster.call("GET", "/api/v1/namespaces/team/configmaps/settings")

    cluster.run("kubectl", "create", "--kustomize", stage.ROOT / "deploy/crds")
    sync(True)
    cluster.require("the policy", lambda: cluster.call("POST", "/apis/kyverno.io/v1/clusterpolicies", SETTINGS))
    cluster.run("kubectl", "wait", "clusterpolicy/settings", "--for=condition=Ready", "--timeout=90s")
    check("`triggers list` names the pause", eventually(lambda: "the controllers are paused" in backlog()), backlog())
    cluster.require("the trigger", lambda: cluster.call("POST", "/api/v1/namespaces", thing("Namespace", "team")))
    check("the trigger waits", eventually(lambda: "pending Namespace team" in backlog()) and not generated(), backlog())
    sync(False)
    check("it runs after the pause", eventually(generated, 90), backlog())
    check("and the warning ends", eventually(lambda: "paused" not in backlog()), backlog())
    before = generated()
    application.uninstall()
    cluster.require("the end of the replica", lambda: not cluster.replicas())
    check("uninstalling leaves the generated object alone", generated() == before)


installation.isolate()
with installation.whole_cluster(node_count=1) as cluster:
    for part in signals, host_network, stale_hook, full_node, pause_without_a_lease:
        part()
stage.finish()
