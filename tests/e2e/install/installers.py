#!/usr/bin/env python3
"""Whichever tool deploys the chart, policies are enforced, and an upgrade keeps the journal, a pause and an emergency stop.

A revert that a migration's guard refuses changes nothing, and renaming an Application admits no forbidden Pod.
"""

import argparse
import contextlib
import pathlib
import re
import sys
import time
from collections.abc import Callable, Iterable

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.delivery import argo, tools
from framework.delivery.tools import follow_manual
from framework.objects import rules, thing, validating
from framework.whole_cluster import installation
from framework.whole_cluster.control_plane import RBAC, Object, eventually
from node.release import CONFIGURATIONS, Build, earlier_build
from operators import run
from stage import check

TOOLS = {"imitation": tools.ImitatedApplication, "helm": tools.Helm, "template": tools.AppliedTemplate}
KINDS_OF_APPLY = ("server-side", "client-side")
HOME = "/api/v1/namespaces/portcullis"
LEASES = "/apis/coordination.k8s.io/v1/namespaces/portcullis/leases"
POLICIES = "/apis/policies.kyverno.io/v1/validatingpolicies"
GUARD = stage.ROOT / "src/migrate/scripts/guard.yaml"
EXAMPLE = argo.example()["spec"]["source"]["helm"]["valuesObject"]
SMALL = EXAMPLE | {"replicas": 1, "arguments": ["--shutdown-delay=1s"], "kyvernoCompat": True}
VALUES = SMALL | {"controllers": {"generate": {"enabled": True}, "deployment": {"enabled": True}}}
ALL_CONTROLLERS = ("reports", "events", "generate", "mutateExisting", "cleanup", "ttl", "nativePolicies", "deployment")
MOST_OBJECTS = SMALL | {
    "controllers": {name: {"enabled": True} for name in ALL_CONTROLLERS},
    "scan": {"enabled": True},
    "grafanaDashboard": {"enabled": True},
    "userRoles": True,
    "lookUp": ["configmaps", "secrets@default"],
    "acceptSecretExposure": True,
}
# It does not synchronize, so only the journal can make it run late.
GENERATE = {
    "name": "r",
    "match": {"any": [{"resources": {"kinds": ["Namespace"], "names": ["team-*"]}}]},
    "generate": {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "name": "settings",
        "namespace": "{{request.object.metadata.name}}",
        "data": {"data": {"a": "b"}},
    },
}
PATIENCE = 90


class Trial:
    def __init__(self, name: str, tool: tools.Tool) -> None:
        self.name, self.tool, self.cluster, self.values = (name, tool, tool.cluster, VALUES)

    def check(self, what: str, holds: object, detail: object = "") -> None:
        check(f"{self.name}: {what}", holds, detail)

    def try_pod(self, is_forbidden: bool = True) -> stage.Answer:
        pod = thing(
            "Pod",
            "probe",
            spec={"hostPID": is_forbidden, "containers": [{"name": "app", "image": "example.com/app:1"}]},
        )
        return self.cluster.request("POST", "/api/v1/namespaces/default/pods?dryRun=All", pod)

    def check_enforcement(self, when: str) -> None:
        holds = eventually(
            lambda: "host-pid says no" in self.try_pod().message and self.try_pod(False).allowed, PATIENCE
        )
        self.check(f"the policy is enforced {when}", holds, self.try_pod())

    def has_webhooks(self) -> bool:
        return any(map(self.cluster.items, CONFIGURATIONS))

    def backlog(self) -> str:
        return "".join(run([stage.BINARY, "triggers", "list"], env=self.cluster.environment)[1:])

    def create(self, collection: str, o: Object) -> None:
        self.cluster.require(
            f"the {o['kind']}", lambda: self.cluster.request("POST", collection, o).status in (201, 409)
        )

    def generated(self, team: str) -> Object:
        return self.cluster.call("GET", f"/api/v1/namespaces/{team}/configmaps/settings")

    def install(self, earlier: Build | None) -> None:
        chart, values = self.tool.chart, self.values
        if earlier:
            (self.cluster.work / "images/earlier").symlink_to(earlier.executable.resolve())
            self.tool.chart, values = (earlier.chart, values | {"image": "portcullis:earlier"})
        elif isinstance(self.tool, tools.RealApplication):
            self.tool.deploy(EXAMPLE)
        self.tool.deploy(values)
        self.tool.chart = chart
        self.create(
            "/apis/kyverno.io/v1/clusterpolicies",
            thing("ClusterPolicy", "settings", version="kyverno.io/v1", spec={"rules": [GENERATE]}),
        )
        self.cluster.run("kubectl", "wait", "clusterpolicy/settings", "--for=condition=Ready", f"--timeout={PATIENCE}s")
        # This one comes last, so that its first denial shows that the API server calls the webhooks of both.
        self.create(POLICIES, validating("host-pid", "!object.spec.?hostPID.orValue(false)", match=rules("pods")))
        self.check_enforcement("after the installation")

    def upgrade_during_an_emergency(self) -> None:
        def reports(metric: str, replicas: Callable[[Iterable[object]], bool] = any) -> bool:
            return replicas(
                re.search(rf"^portcullis_{metric} 1$", pod.get("/metrics")[1], re.M) for pod in self.cluster.replicas()
            )

        def is_waiting() -> bool:
            return reports("controller_paused") and "pending Namespace team-a" in self.backlog()

        self.cluster.call(
            "PATCH", f"{LEASES}/portcullis", {"metadata": {"annotations": {"portcullis/controllers": "off"}}}
        )
        # The webhook's Pod can notice the pause before the Pod that runs the controllers does.
        self.cluster.require("the pause", lambda: reports("controller_paused", all))
        self.create("/api/v1/namespaces", thing("Namespace", "team-a"))
        self.cluster.require("the journal's entry", is_waiting)
        follow_manual(self.cluster, "Emergency stop")
        self.check("the emergency stop works", eventually(lambda: self.try_pod().allowed, PATIENCE))

        before = set(self.cluster.replicas())
        self.values = self.values | {"image": "portcullis:next"}
        self.tool.deploy(self.values)
        self.check("the upgrade replaces every Pod", not before & set(self.cluster.replicas()))
        self.check(
            "it keeps the emergency stop",
            eventually(lambda: reports("webhooks_off"), PATIENCE) and not self.has_webhooks(),
        )
        self.check(
            "it keeps the pause and the journal",
            eventually(is_waiting, PATIENCE) and not self.generated("team-a"),
            self.backlog(),
        )
        follow_manual(self.cluster, "The end of an emergency")
        self.check_enforcement("after the emergency")
        self.cluster.call(
            "PATCH", f"{LEASES}/portcullis", {"metadata": {"annotations": {"portcullis/controllers": None}}}
        )
        self.check(
            "the recorded work is done after the pause",
            eventually(lambda: self.generated("team-a"), PATIENCE),
            self.backlog(),
        )

    def rename(self, application: tools.Application) -> None:
        def send(_: object) -> stage.Answer:
            time.sleep(0.1)
            return self.try_pod()

        with stage.Load(1, send) as load:
            application.delete_without_cascade()
            load.wait(5)
            application.deploy(self.values)
            load.wait(5)
        others = [
            str(answer)
            for _, _, answer in load.answers
            if not (isinstance(answer, stage.Answer) and answer.is_denied_by("host-pid"))
        ]
        self.check("the policy denies every forbidden Pod while the Application is renamed", not others, others[:3])
        self.check_enforcement("after the rename")

    def refuse_a_revert(self) -> None:
        def state() -> dict[str, object]:
            collections = (
                installation.DEPLOYMENTS,
                f"{HOME}/secrets",
                f"{HOME}/serviceaccounts",
                f"{RBAC}/clusterrolebindings",
            )
            return {
                f"{collection}/{o['metadata']['name']}": (o["metadata"]["uid"], o.get("spec"), o.get("subjects"))
                for collection in collections
                for o in self.cluster.items(f"{collection}?labelSelector=app.kubernetes.io/part-of=portcullis")
            }

        def is_guarded() -> bool:
            observing = {
                "spec": {
                    "template": {
                        "spec": {"containers": [{"name": "portcullis", "image": "portcullis", "args": ["--observe"]}]}
                    }
                }
            }
            return (
                "rollback.sh"
                in self.cluster.request("PATCH", f"{installation.DEPLOYMENTS}/portcullis?dryRun=All", observing).message
            )

        self.cluster.run("kubectl", "create", "--validate=false", f"--filename={GUARD}")
        self.cluster.require("the guard", is_guarded)
        before = state()
        for values in {"observe": True}, {"extraArgs": ["--observe=true"]}:
            error = self.tool.attempt(SMALL | values)
            self.check(f"the guard refuses {values}", "run rollback.sh first" in error, error)
        after = state()
        self.check(
            "a refused revert changes nothing",
            before == after,
            [name for name in before if before[name] != after.get(name)],
        )
        self.create("/api/v1/namespaces", thing("Namespace", "team-b"))
        self.check(
            "the controllers go on working", eventually(lambda: self.generated("team-b"), PATIENCE), self.backlog()
        )
        self.tool.deploy(self.values)

    def uninstall(self) -> None:
        self.tool.uninstall()
        self.check(
            "uninstalling leaves no webhook",
            eventually(lambda: not self.has_webhooks() and not self.cluster.replicas(), PATIENCE),
        )
        self.check("the policy stays", self.cluster.items(POLICIES))
        if isinstance(self.tool, tools.Application):
            self.check("Argo CD leaves the Leases", len(self.cluster.items(LEASES)) == 2)
            follow_manual(self.cluster, "Uninstall with Argo CD")
        self.check("no Lease is left", not self.cluster.items(LEASES))

    def play(self, earlier: Build | None) -> None:
        self.install(earlier)
        if stage.SAMPLE == 1:
            self.upgrade_during_an_emergency()
        if isinstance(self.tool, tools.Application):
            self.rename(self.tool)
            if isinstance(self.tool, tools.RealApplication):
                self.tool.deploy(MOST_OBJECTS)
            self.check("nothing is OutOfSync", not (kinds := self.tool.drift()), kinds)
        if not isinstance(self.tool, tools.AppliedTemplate):  # a migration uses Helm or Git
            self.refuse_a_revert()
        self.uninstall()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--tool", action="append", choices=[*TOOLS, *KINDS_OF_APPLY], help="only this one; the last two need --argocd"
    )
    parser.add_argument("--argocd", type=pathlib.Path, metavar="DIR", help="a directory with Argo CD's executables")
    parser.add_argument("--chart", type=pathlib.Path, default=installation.CHART)
    parser.add_argument(
        "--from-release", action="store_true", help="install the last release first, so that the upgrade starts from it"
    )
    arguments = parser.parse_args()
    names = arguments.tool or (KINDS_OF_APPLY if arguments.argocd else TOOLS if stage.SAMPLE == 1 else ["imitation"])
    if not arguments.argocd and set(names) - TOOLS.keys():
        parser.error("that tool needs --argocd")
    earlier = earlier_build() if arguments.from_release else None
    installation.isolate()
    for name in names:
        with installation.whole_cluster(node_count=1) as cluster, contextlib.ExitStack() as stack:
            if name in TOOLS:
                tool = TOOLS[name](cluster, arguments.chart)
            else:
                server = stack.enter_context(argo.running(cluster, arguments.argocd.resolve()))
                tool = tools.RealApplication(server, arguments.chart, name == "server-side")
            Trial(name, tool).play(earlier)
    stage.finish()


main()
