"""Does for the Deployments of both engines what the controller manager, the kubelet and the programs would, one slow step at a time.

It keeps its own account of who enforces and who runs controllers, so it judges the scripts independently of `migrate status`.
"""

import datetime
import threading

import stage

from framework.objects import thing

KYVERNO_LABEL = {"webhook.kyverno.io/managed-by": "kyverno"}
TYPES = ("Validating", "Mutating")
# It matches no request.
HOOK = {
    "name": "none.example.com",
    "clientConfig": {"url": "https://127.0.0.1:1"},
    "sideEffects": "None",
    "admissionReviewVersions": ["v1"],
}
KYVERNO_WEBHOOKS = [
    thing(
        f"{kind}WebhookConfiguration",
        f"kyverno-resource-{kind.lower()}-webhook-cfg",
        None,
        stage.ADM,
        KYVERNO_LABEL,
        webhooks=[HOOK],
    )
    for kind in TYPES
]
OWN_WEBHOOKS = thing("ValidatingWebhookConfiguration", "portcullis", version=stage.ADM, webhooks=[HOOK])


def arguments(pod):
    return [word for container in pod["spec"]["containers"] for word in container.get("args", [])]


def runs_controllers(pod):
    return "--pause-controllers" not in arguments(pod) and any(
        word.startswith("--controllers=") for word in arguments(pod)
    )


class Simulation(threading.Thread):
    def __init__(self, site, namespace):
        super().__init__(daemon=True)
        self.site, self.cluster, self.namespace = site, site.cluster, namespace
        self.pods = {}  # by name
        self.stuck = set()  # the names of Deployments that get no new Pods
        self.violations = set()
        self.stopped = threading.Event()
        self.in_round = threading.Lock()  # another thread holds it to see a state that does not change
        self.rounds = 0

    def lease(self, name):
        return thing("Lease", name, self.namespace, "coordination.k8s.io/v1")

    def switches(self):
        return self.site.get(self.lease("portcullis")).get("metadata", {}).get("annotations", {})

    def running(self, prefix):
        return [pod for name, pod in self.pods.items() if name.startswith(prefix)]

    def roll(self, deployment):
        """Starts the Pod of the current template, or else stops an old one, or else reports the status."""
        metadata, spec = deployment["metadata"], deployment["spec"]
        wanted = f"{metadata['name']}.{abs(hash(str(spec['template'])))}" if spec["replicas"] else None
        old = [name for name in self.pods if name.startswith(metadata["name"] + ".") and name != wanted]
        if wanted and wanted not in self.pods:
            if metadata["name"] not in self.stuck:
                self.pods[wanted] = thing(
                    "Pod",
                    wanted,
                    metadata["namespace"],
                    labels=spec["template"]["metadata"]["labels"],
                    spec={
                        "containers": [
                            {key: value for key, value in one.items() if key in ("name", "image", "args", "env")}
                            for one in spec["template"]["spec"]["containers"]
                        ]
                    },
                )
                answer = self.cluster.create(self.pods[wanted], dry=False)
                assert answer.allowed, answer  # `must_create` would end this thread without a message
        elif deployment["status"].get("observedGeneration") != metadata["generation"]:
            # As in Kubernetes, the status does not count Pods that are stopping.
            counts = dict.fromkeys(
                ("replicas", "updatedReplicas", "readyReplicas", "availableReplicas"), spec["replicas"]
            )
            self.cluster.patch(
                deployment | {"apiVersion": "apps/v1", "kind": "Deployment"},
                {"status": counts | {"observedGeneration": metadata["generation"]}},
                "/status",
            )
        elif old:
            self.cluster.remove(self.pods.pop(old[0]))

    def step(self):
        deployments = self.cluster.api.req("GET", "/apis/apps/v1/deployments")[2]["items"]
        for name in [
            name for name in self.pods if not any(name.startswith(o["metadata"]["name"] + ".") for o in deployments)
        ]:
            self.cluster.remove(self.pods.pop(name))
        if self.running("kyverno-admission"):
            for configuration in KYVERNO_WEBHOOKS:
                if not self.site.get(configuration):
                    self.cluster.create(configuration, dry=False)
        if "portcullis/webhooks" in self.switches():
            self.cluster.remove(OWN_WEBHOOKS)
        elif servers := self.running("portcullis."):
            mode = {"portcullis/mode": "observe" if "--observe" in arguments(servers[0]) else "enforce"}
            if self.site.get(OWN_WEBHOOKS).get("metadata", {}).get("annotations") != mode:
                self.cluster.create(OWN_WEBHOOKS, dry=False)
                self.cluster.patch(OWN_WEBHOOKS, {"metadata": {"annotations": mode}})
        if self.running("portcullis-controllers.") and self.rounds % 4 == 0:
            now = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
            self.cluster.patch(
                self.lease("portcullis-controllers"), {"spec": {"holderIdentity": "pod", "renewTime": now}}
            )
        for deployment in deployments:
            self.roll(deployment)

    def engines(self):
        """Those that enforce, and those that run controllers."""
        servers = self.running("portcullis.")
        is_paused = "portcullis/controllers" in self.switches()
        enforces = {
            "kyverno": self.running("kyverno-admission") and all(map(self.site.get, KYVERNO_WEBHOOKS)),
            "portcullis": servers
            and self.site.get(OWN_WEBHOOKS)
            and not any("--observe" in arguments(pod) for pod in servers),
        }
        works = {
            "kyverno": len(self.running("kyverno-")) > len(self.running("kyverno-admission")),
            "portcullis": not is_paused and any(map(runs_controllers, self.running("portcullis"))),
        }
        return [[name for name, holds in facts.items() if holds] for facts in (enforces, works)]

    def run(self):
        has_started = False
        while not self.stopped.wait(0.25):
            with self.in_round:
                self.step()
                enforcing, working = self.engines()
                has_started = has_started or bool(enforcing)
                if has_started and (not enforcing or len(working) > 1):
                    self.violations.add(f"enforcing: {enforcing}, controllers: {working}")
                if not self.running("kyverno-admission") and any(map(self.site.get, KYVERNO_WEBHOOKS)):
                    self.violations.add("Kyverno's webhooks have no Pod")
            self.rounds += 1

    def settle(self):
        """Returns when every rollout that can end has ended."""
        end = self.rounds + 5
        stage.require("five rounds", lambda: self.rounds >= end or not self.is_alive(), 120)
        assert self.rounds >= end, "the simulation has stopped"
