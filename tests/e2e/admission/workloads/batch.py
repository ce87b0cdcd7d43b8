"""Takes many trials through the same steps at once, so that they share each change of the webhooks and each wait for rest."""

import concurrent.futures
import json
import subprocess
from collections.abc import Callable

import stage
from framework.whole_cluster.control_plane import ControlPlane, Object

from admission.workloads import manifests
from admission.workloads.manifests import KINDS, Variant, collection
from admission.workloads.observer import QUIET, Observer
from admission.workloads.policies import WORKLOADS
from admission.workloads.trial import REST, Trial

RUNS = "the policy can run here"
SCRATCH = "default"  # for dry runs, which no policy matches


def objects_of(trial: Trial, variant: Variant, namespace: str) -> list[Object]:
    workloads = [manifests.workload(kind, namespace, variant, manifests.VIOLATING) for kind in trial.kinds]
    return [manifests.pod_of(workloads[0]), *workloads]


def collection_of(policy: Object) -> str:
    return f"/apis/{policy['apiVersion']}/{policy['kind'].lower()[:-1]}ies"


def path_of(policy: Object) -> str:
    return f"{collection_of(policy)}/{policy['metadata']['name']}"


class Batch:
    def __init__(self, cluster: ControlPlane, observer: Observer, trials: list[Trial]) -> None:
        self.cluster, self.observer, self.trials = cluster, observer, trials

    def each(self, step: Callable[[Trial], None], trials: list[Trial] | None = None) -> None:
        self.observer.begin_step()
        with concurrent.futures.ThreadPoolExecutor(len(self.trials)) as pool:
            running = [
                pool.submit(step, trial) for trial in (self.trials if trials is None else trials) if not trial.is_over
            ]
            try:
                while concurrent.futures.wait(running, timeout=1).not_done:
                    self.stop_runaways()
            except SystemExit, KeyboardInterrupt:
                self.observer.is_interrupted = True
                raise
            for one in running:
                one.result()

    def verdicts(self, variants: dict[Trial, list[Variant]]) -> dict[tuple[str, str], set[tuple[str, str]]]:
        """Kinds and results of `portcullis apply`, by Namespace and the number of the variant."""
        policies, resources = self.cluster.work / "policies.yaml", self.cluster.work / "resources.yaml"
        policies.write_text("\n---\n".join(json.dumps(trial.document) for trial in variants))
        objects = [
            o | {"metadata": o["metadata"] | {"name": f"v{number}"}}
            for trial, some in variants.items()
            for number, variant in enumerate(some)
            for o in objects_of(trial, variant, trial.namespace)
        ]
        resources.write_text("\n---\n".join(map(json.dumps, objects)))
        done = subprocess.run(
            [stage.BINARY, "apply", policies, "-r", resources, "-o", "json", "--continue-on-error"],
            capture_output=True,
            text=True,
            cwd=self.cluster.work,
        )
        found: dict[tuple[str, str], set[tuple[str, str]]] = {}
        for row in json.loads(done.stdout or '{"results": []}')["results"]:
            found.setdefault((row["resource"]["namespace"], row["resource"]["name"]), set()).add(
                (row["resource"]["kind"], row["result"])
            )
        stage.check("apply judges the templates", found, done.stderr)
        return found

    def is_valid(self, trial: Trial, variant: Variant) -> bool:
        if account := variant.pod["spec"].get("serviceAccountName"):
            self.cluster.call("POST", f"/api/v1/namespaces/{SCRATCH}/serviceaccounts", {"metadata": {"name": account}})
        sent = objects_of(trial, variant, SCRATCH)
        stored = [self.cluster.call("POST", collection(o["kind"], SCRATCH) + "?dryRun=All", o) for o in sent]
        # Where its feature gate is off, Kubernetes resets procMount, and the Pod then complies.
        return all(stored) and ("Unmasked" in str(sent[0])) == ("Unmasked" in str(stored[0]))

    def choose_templates(self) -> None:
        """The webhook is not asked, so a webhook that admits everything cannot pass."""
        for trial in self.trials:
            if trial.policy.pair:
                trial.violating, trial.compliant = trial.policy.pair
                trial.has_forbidden_pods = trial.violating is not trial.compliant
        variants = {
            trial: trial.policy.variants()
            for trial in self.trials
            if trial.policy.folder
            and (trial.policy.validates or trial.policy.mutates)
            and any(map(trial.policy.names, WORKLOADS))
        }
        verdicts = self.verdicts(variants) if variants else {}
        for trial, some in variants.items():
            judged = [
                (variant, verdicts.get((trial.namespace, f"v{number}"), set())) for number, variant in enumerate(some)
            ]
            judged.sort(
                key=lambda pair: (("Pod", "fail") not in pair[1], not any(result == "pass" for _, result in pair[1]))
            )
            trial.violating, results = next(
                (
                    (v, found)
                    for v, found in judged
                    if any(result == "fail" for _, result in found) and self.is_valid(trial, v)
                ),
                (None, set()),
            )
            trial.has_forbidden_pods = ("Pod", "fail") in results and not trial.policy.reads_cluster
            trial.compliant = next(
                (
                    v
                    for v, found in judged
                    if all(result in ("pass", "skip") for _, result in found) and self.is_valid(trial, v)
                ),
                trial.compliant,
            )

    def is_ready(self, policy: Object) -> bool:
        status = self.cluster.call("GET", path_of(policy)).get("status", {})
        conditions = status.get("conditionStatus", status).get("conditions", [])
        return (
            "schedule" in policy["spec"]
            or any(c["type"] in ("Ready", "WebhookConfigured") and c["status"] == "True" for c in conditions)
            or status.get("conditionStatus", {}).get("ready")
        )

    def install(self, trials: list[Trial]) -> None:
        for trial in trials:
            answer = self.cluster.request("POST", collection_of(trial.document), trial.document)
            trial.check(RUNS, answer.allowed, answer.message)
            trial.is_over = not answer.allowed
        for trial in trials:
            if not trial.is_over:
                trial.is_over = not self.observer.wait(lambda trial=trial: self.is_ready(trial.document), 60)
                trial.check(
                    RUNS,
                    not trial.is_over,
                    f"it is not ready: {self.cluster.call('GET', path_of(trial.document)).get('status')}"[:600],
                )
        self.observer.wait(lambda: False, 1)  # for Pods that were on their way
        for trial in trials:
            stored = self.cluster.items(f"/api/v1/namespaces/{trial.namespace}/pods")  # the watch may lag
            trial.earlier_pods = set(trial.activity.every_pod) | {pod["metadata"]["uid"] for pod in stored}

    def create_namespace(self, trial: Trial) -> None:
        self.cluster.call("POST", "/api/v1/namespaces", {"metadata": {"name": trial.namespace}})

    def remove(self, trial: Trial) -> None:
        self.cluster.call("DELETE", path_of(trial.document))
        if trial.activity.pods or trial.is_over or trial.forbids:
            for kind in KINDS:
                self.cluster.call("DELETE", collection(kind, trial.namespace) + "?propagationPolicy=Background")

    def stop(self, restless: list[Trial]) -> None:
        for trial in restless:
            trial.check(REST, False, f"writes go on: {trial.activity.writes.most_common(4)}")
            trial.is_over = True
            self.remove(trial)

    def stop_runaways(self) -> None:
        """They would take the CPU from all others."""
        self.stop([trial for trial in self.trials if trial.activity.is_restless and not trial.is_over])

    def rest(self) -> None:
        self.observer.wait(self.stop_runaways, QUIET)
        restless = self.observer.still_writing()
        self.stop([trial for trial in self.trials if restless.pop(trial.namespace, None) and not trial.is_over])
        names = " ".join(trial.policy.name for trial in self.trials)
        stage.check(
            f"--seed {self.trials[0].seed} {names}: {REST}",
            not restless,
            {name: activity.writes.most_common(4) for name, activity in restless.items()},
        )

    def run(self) -> None:
        self.choose_templates()
        first = [trial for trial in self.trials if trial.comes_first]
        triggers = [
            trial for trial in first if trial.policy.generates and not trial.policy.validates
        ]  # a new Namespace may be their trigger
        self.each(self.create_namespace, [trial for trial in self.trials if trial not in triggers])
        self.observer.wait(lambda: False, 1)  # for their default accounts
        self.install(first)
        self.each(self.create_namespace, triggers)
        self.each(Trial.create)
        self.install([trial for trial in self.trials if not trial.comes_first])
        self.each(Trial.label_and_scale_up)
        self.each(Trial.forge_owner)
        self.rest()
        for step in (Trial.scale_down, Trial.repair, Trial.roll_back_and_evict):
            self.each(step)
        self.rest()
        self.each(Trial.delete)
        self.finish()

    def run_forgeries(self) -> None:
        """Only the forged owners, for configurations in which the Pods of real owners are admitted on purpose."""
        self.choose_templates()
        self.each(self.create_namespace)
        self.install(self.trials)
        for trial in self.trials:
            stage.require(
                "the default account",
                lambda trial=trial: self.cluster.call(
                    "GET", f"/api/v1/namespaces/{trial.namespace}/serviceaccounts/default"
                ),
                120,
            )
        self.each(Trial.forge_owner)
        self.finish()

    def finish(self) -> None:
        self.rest()
        for trial in self.trials:
            trial.judge()
        for trial in self.trials:
            self.remove(trial)
