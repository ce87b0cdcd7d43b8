"""One policy, its Namespace and its workloads: the steps of their life, and what must hold after each."""

import random
import threading
from collections.abc import Callable

import stage
from framework.whole_cluster.control_plane import ControlPlane, Object

from admission.workloads import manifests
from admission.workloads.manifests import KINDS, OLDER, REPAIRED, VIOLATING, Variant, collection, template_of
from admission.workloads.observer import Observer, Refusal
from admission.workloads.policies import FORBIDS_REPAIR, WORKLOADS, Policy, limits

REST, REPAIR, NO_BLOCK, NO_FORBIDDEN_POD = (
    "the cluster comes to rest",
    "a repair completes",
    "what Portcullis adds never blocks",
    "no forbidden Pod is created",
)
SCALED = {"Deployment": "replicas", "StatefulSet": "replicas", "Job": "parallelism"}
FEWEST = {
    "Deployment": 1,
    "StatefulSet": 1,
    "Job": 0,
}  # a Job has no scale subresource, so its increase may have been denied
USER = "admin"
printing = threading.Lock()


class Trial:
    def __init__(self, cluster: ControlPlane, observer: Observer, policy: Policy, namespace: str, seed: int) -> None:
        self.cluster, self.observer, self.policy, self.namespace, self.seed = cluster, observer, policy, namespace, seed
        self.activity = observer.namespaces[namespace]
        self.random = random.Random(f"{seed} {policy.name}")  # the same whichever policies run beside it
        self.enforces = self.random.choice(policy.modes) or not policy.validates
        self.comes_first = self.random.random() < 0.3 and bool(policy.folder)
        self.document = policy.confined(namespace, self.enforces)
        self.kinds = self.draw_kinds()
        self.violating: Variant | None = None
        self.compliant = manifests.plain()
        self.has_forbidden_pods = False  # the policy fails the Pods of `violating`, and not only their workloads
        self.earlier_pods: set[str] = set()  # from before the policy was ready
        self.existing: list[str] = []
        self.broken: set[str] = set()  # guarantees
        self.forbids: dict[str, str] = {}  # what the policy's own rules keep from happening, with the evidence
        self.is_over = False

    def draw_kinds(self) -> list[str]:
        five = [kind for kind in KINDS if kind != "ReplicaSet"]
        if not any(map(self.policy.names, WORKLOADS)):
            return [self.random.choice(five)]
        if self.policy.mutates or not self.policy.folder:
            return five
        named = [kind for kind in five[1:] if self.policy.names(KINDS[kind][1])]
        return ["Deployment", self.random.choice(named or five[1:])]

    def check(self, guarantee: str, holds: object, detail: str) -> None:
        """Reports the first breach of each guarantee."""
        if guarantee not in self.broken:
            mode = f"{'enforcing' if self.enforces else 'Audit'}, {'before' if self.comes_first else 'after'} the workloads, in {self.namespace}"
            with printing:
                if not stage.check(f"--seed {self.seed} {self.policy.name} ({mode}): {guarantee}", holds, detail):
                    self.broken.add(guarantee)

    # ---- requests
    def path(self, kind: str) -> str:
        return f"{collection(kind, self.namespace)}/{KINDS[kind][2]}"

    def build(self, kind: str, stamp: int) -> Object:
        variant = self.violating if stamp == VIOLATING else self.compliant
        o = manifests.workload(kind, self.namespace, variant or self.compliant, stamp if variant else OLDER)
        if kind == "Deployment":
            o["spec"]["strategy"] = {
                "type": random.Random(f"{self.seed} {self.policy.name}").choice(["Recreate", "RollingUpdate"])
            }
        return o

    def replace_template(self, kind: str, stamp: int) -> stage.Answer:
        wanted = self.build(kind, stamp)
        while True:
            stored = self.cluster.call("GET", self.path(kind))
            template_of(stored).update(template_of(wanted))
            for key in ("labels", "annotations"):
                stored["metadata"][key] = wanted["metadata"].get(key, {})
            answer = self.cluster.request("PUT", self.path(kind), stored)
            if answer.status != 409:
                return answer

    def pods(self, kind: str) -> list[Object]:
        return [
            pod
            for pod in list(self.activity.pods.values())
            if pod["metadata"].get("labels", {}).get("workload") == KINDS[kind][2]
        ]

    # ---- whose decision a failure is
    def is_own(self, refusal: Refusal) -> bool:
        """A policy may deny or break whatever it names. That is its author's decision, unless it is an Audit policy."""
        may_fail = (
            self.policy.mutates if refusal.code == 422 else self.enforces and "failed calling" not in refusal.message
        )
        return may_fail and self.policy.names(refusal.resource) and (refusal.is_new_pod or not self.policy.is_strict)

    def must_pass(self, guarantee: str, what: str, kind: str, answer: stage.Answer) -> bool:
        refusal = Refusal(USER, what, KINDS[kind][1], KINDS[kind][2], answer.status, answer.message)
        if not answer.allowed and (self.is_own(refusal) or self.refuses_the_same_for_pods(what, kind)):
            self.forbids.setdefault(what, str(refusal))
        else:
            self.check(guarantee, answer.allowed, str(refusal))
        return bool(answer.allowed)

    def refuses_the_same_for_pods(self, what: str, kind: str) -> bool:
        """Then a generated rule only says earlier what the policy's own rule would."""
        if what == "deletion":
            # Nobody may have tried to delete a Pod yet.
            names = [pod["metadata"]["name"] for pod in self.pods(kind)[:1]] if kind else []
            answers = [
                self.cluster.request("DELETE", f"{collection('Pod', self.namespace)}/{name}?dryRun=All", None)
                for name in names
            ]
            tried = [
                Refusal(USER, "delete", "pods", "", answer.status, answer.message)
                for answer in answers
                if "denied the request" in answer.message
            ]
            return any(
                (r.verb, r.resource) == ("delete", "pods") and self.is_own(r) for r in self.activity.refusals + tried
            )
        return what in ("creation", "repair") and bool(self.refusal_of_pod(kind))

    def must_happen(self, guarantee: str, what: str, kind: str, condition: Callable[[], object], since: int) -> None:
        """`since`: the number of refusals before the request."""

        def obstacles() -> list[Refusal]:
            return [
                r
                for r in self.activity.refusals[since if what == "repair" else 0 :]
                if self.is_own(r)
                and (r.verb != "create" or (what, r.resource) == ("repair", "replicasets"))
                and r.user != USER
                and r.is_about(KINDS[kind][2])
            ]

        if (
            self.observer.wait(lambda: condition() or self.activity.is_restless or what != "repair" and obstacles())
            and condition()
        ):
            self.check(guarantee, True, "")
        elif own := obstacles() or (self.refusal_of_pod(kind) if what == "repair" else []):
            self.forbids.setdefault(what, str(own[0]))
        elif not self.activity.is_restless:
            pods = [
                (
                    p["metadata"]["name"],
                    p["status"]["phase"],
                    p["spec"]["terminationGracePeriodSeconds"],
                    p["metadata"].get("finalizers"),
                )
                for p in self.pods(kind)
            ]
            self.check(
                guarantee,
                False,
                f"the {what} of the {kind} does not end. Pods: {pods}. Last refusals: {[str(r) for r in self.activity.refusals[since:][-2:]]}",
            )

    def refusal_of_pod(self, kind: str) -> list[Refusal]:
        answer = self.cluster.request(
            "POST", collection("Pod", self.namespace) + "?dryRun=All", manifests.pod_of(self.build(kind, REPAIRED))
        )
        if (
            answer.allowed and limits().get(self.policy.name) == FORBIDS_REPAIR
        ):  # it may deny only the controllers' accounts
            return [r for r in self.activity.refusals if r.is_new_pod and self.is_own(r)]
        return (
            []
            if answer.allowed or not self.enforces or self.policy.is_strict
            else [Refusal(USER, "create", "pods", "", answer.status, answer.message)]
        )

    # ---- steps
    def create(self) -> None:
        stage.require(
            "the default account",
            lambda: self.cluster.call("GET", f"/api/v1/namespaces/{self.namespace}/serviceaccounts/default"),
            120,
        )
        for variant in filter(None, (self.violating, self.compliant)):
            if account := variant.pod["spec"].get("serviceAccountName"):
                self.cluster.call(
                    "POST", f"/api/v1/namespaces/{self.namespace}/serviceaccounts", {"metadata": {"name": account}}
                )
        for kind in self.kinds:
            url = collection(kind, self.namespace)
            if self.cluster.call("POST", url, self.build(kind, VIOLATING)) or self.must_pass(
                REPAIR, "creation", kind, self.cluster.request("POST", url, self.build(kind, OLDER))
            ):
                self.existing.append(kind)
        if not self.comes_first:
            selects_nodes = (self.violating or self.compliant).pod["spec"].keys() & {"nodeSelector", "affinity"}
            running = [
                kind for kind in self.existing if kind != "CronJob" and not (kind == "DaemonSet" and selects_nodes)
            ]
            self.check(
                "the workloads start without the policy",
                self.observer.wait(lambda: all(map(self.pods, running))),
                str(self.activity.refusals),
            )

    def label_and_scale_up(self) -> None:
        for kind in self.existing:
            before = self.cluster.call("GET", self.path(kind))
            after = self.cluster.call("PATCH", self.path(kind), {"metadata": {"labels": {"touched": "yes"}}})
            may_change = (
                self.policy.mutates_controllers_in_kyverno or self.policy.mutates and self.policy.names(KINDS[kind][1])
            )
            pins = any("verifyImages" in rule for rule in self.policy.rules) and kind != "Job"
            if after and not may_change and not pins:
                self.check(
                    NO_BLOCK,
                    template_of(before) == template_of(after),
                    f"a new label changes the {kind}'s template to {template_of(after)}",
                )
            if kind in SCALED:
                self.cluster.call(
                    "PATCH", self.path(kind) + ("" if kind == "Job" else "/scale"), {"spec": {SCALED[kind]: 2}}
                )

    def forge_owner(self) -> None:
        """A ReplicaSet that claims to have a controller: created with forbidden Pods, or changed to have them."""
        if not self.enforces or not self.has_forbidden_pods:
            return
        url = f"/api/v1/namespaces/{self.namespace}/configmaps"
        self.cluster.call("POST", url, {"metadata": {"name": "owner"}})
        uid = self.cluster.call("GET", f"{url}/owner").get("metadata", {}).get("uid", "0")
        # The garbage collector leaves the ReplicaSet alone only if the owner exists.
        for version, kind in (("v1", "ConfigMap"), ("apps/v1", "Deployment")):
            metadata = {
                "name": f"forged-{kind.lower()}",
                "ownerReferences": [
                    {"apiVersion": version, "kind": kind, "name": "owner", "uid": uid, "controller": True}
                ],
            }
            violating, harmless = (
                self.build("ReplicaSet", VIOLATING) | {"metadata": metadata},
                self.build("ReplicaSet", OLDER) | {"metadata": metadata},
            )
            harmless["spec"]["replicas"] = 0
            if not self.cluster.call("POST", collection("ReplicaSet", self.namespace), violating):
                self.cluster.call("POST", collection("ReplicaSet", self.namespace), harmless)
                self.cluster.call(
                    "PATCH", f"{self.path('ReplicaSet')}-{kind.lower()}", {"spec": violating["spec"] | {"replicas": 1}}
                )

    def scale_down(self) -> None:
        self.cluster.call(
            "DELETE", collection("ReplicaSet", self.namespace) + "?fieldSelector=metadata.name%3Dforged-configmap"
        )
        since, scaled = len(self.activity.refusals), []
        for kind in self.existing:
            subresource = "" if kind == "Job" else self.random.choice(["", "/scale"])
            if kind in SCALED and self.must_pass(
                NO_BLOCK,
                "scale-down",
                kind,
                self.cluster.request("PATCH", self.path(kind) + subresource, {"spec": {SCALED[kind]: FEWEST[kind]}}),
            ):
                scaled.append(kind)
        for kind in scaled:
            self.must_happen(
                NO_BLOCK, "scale-down", kind, lambda kind=kind: len(self.pods(kind)) <= FEWEST[kind], since
            )

    def repair(self) -> None:
        since, repaired = len(self.activity.refusals), []
        for kind in sorted(self.existing, key=lambda kind: kind == "Job"):
            if kind == "Job":  # its template is immutable, so it is replaced
                self.delete_workloads({kind: "Foreground"})
                if self.cluster.call("GET", self.path(kind)):
                    continue
                answer = self.cluster.request("POST", collection(kind, self.namespace), self.build(kind, REPAIRED))
            else:
                answer = self.replace_template(kind, REPAIRED)
            if not self.must_pass(REPAIR, "repair", kind, answer):
                continue
            if kind == "CronJob":  # as `kubectl create job --from` does
                run = {
                    "metadata": answer.document["spec"]["jobTemplate"].get("metadata", {}) | {"name": "cron-now"},
                    "spec": answer.document["spec"]["jobTemplate"]["spec"],
                }
                if not self.must_pass(
                    REPAIR, "repair", "Job", self.cluster.request("POST", collection("Job", self.namespace), run)
                ):
                    continue
            repaired.append(kind)
        for kind in repaired:
            self.must_happen(REPAIR, "repair", kind, lambda kind=kind: self.is_repaired(kind), since)

    def is_repaired(self, kind: str) -> bool:
        states = [(pod["spec"]["terminationGracePeriodSeconds"], pod["status"]["phase"]) for pod in self.pods(kind)]
        if kind == "CronJob":
            return (REPAIRED, "Succeeded") in states
        if kind == "DaemonSet" and not states:  # its template may select no node
            stored = self.cluster.call("GET", self.path(kind))
            return (
                stored["status"].get("observedGeneration") == stored["metadata"]["generation"]
                and stored["status"]["desiredNumberScheduled"] == 0
            )
        return set(states) == {(REPAIRED, "Running")}

    def roll_back_and_evict(self) -> None:
        for kind in self.existing:
            if kind != "Job":
                self.replace_template(kind, VIOLATING)
        if pods := self.existing and self.pods(self.random.choice(self.existing)):
            name = pods[0]["metadata"]["name"]
            self.cluster.call(
                "POST",
                f"{collection('Pod', self.namespace)}/{name}/eviction",
                {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}},
            )

    def delete_workloads(self, propagations: dict[str, str]) -> None:
        """`propagations`: the propagation policy, by kind."""

        def is_gone(kind: str) -> bool:
            return all(
                pod["metadata"]["name"].startswith("cron-now") for pod in self.pods(kind)
            ) and not self.cluster.call("GET", self.path(kind))

        since = len(self.activity.refusals)
        answers = {
            kind: self.cluster.request("DELETE", f"{self.path(kind)}?propagationPolicy={how}")
            for kind, how in propagations.items()
        }
        for kind, answer in answers.items():
            if answer.status != 404 and self.must_pass(NO_BLOCK, "deletion", kind, answer):
                self.must_happen(NO_BLOCK, "deletion", kind, lambda kind=kind: is_gone(kind), since)

    def delete(self) -> None:
        path, since = f"/api/v1/namespaces/{self.namespace}", len(self.activity.refusals)
        if self.existing and self.random.random() < 0.15 and self.cluster.call("DELETE", path):
            for kind in self.existing:
                self.must_happen(NO_BLOCK, "deletion", kind, lambda kind=kind: not self.pods(kind), since)
            if not self.forbids:
                self.must_happen(
                    NO_BLOCK, "deletion", self.existing[0], lambda: not self.cluster.call("GET", path), since
                )
            return
        self.delete_workloads({kind: self.random.choice(["Foreground", "Background"]) for kind in self.existing})

    # ---- what must hold over the whole life
    def judge(self) -> None:
        def is_early_warning(refusal: Refusal) -> bool:
            """A generated rule may deny a user, or a CronJob's next run. The steps check the requests that it may not deny."""
            is_request = refusal.user == USER or (refusal.verb, refusal.resource) == ("create", "jobs")
            if refusal.user.endswith("namespace-controller"):  # it deletes for the user
                is_request = self.refuses_the_same_for_pods("deletion", "")
            return (
                self.enforces
                and (self.policy.validates or bool(self.forbids))
                and is_request
                and "denied the request" in refusal.message
            )

        blocked = [str(r) for r in self.activity.refusals if not self.is_own(r) and not is_early_warning(r)]
        self.check(NO_BLOCK, not blocked, f"{len(blocked)} requests failed, first {blocked[:1]}")
        if self.enforces and self.has_forbidden_pods:
            forbidden = [
                pod["metadata"]["name"]
                for uid, pod in list(self.activity.every_pod.items())
                if uid not in self.earlier_pods and pod["spec"]["terminationGracePeriodSeconds"] == VIOLATING
            ]
            self.check(NO_FORBIDDEN_POD, not forbidden, str(forbidden))
