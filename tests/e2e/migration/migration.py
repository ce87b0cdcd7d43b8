#!/usr/bin/env python3
"""Migrates from Kyverno with the files of `portcullis migrate plan` alone: observe, cut over, roll back, cut over, uninstall, stop predicting.

Meanwhile no forbidden object is admitted, no valid one is rejected, no generated object is lost, recreated or stale, and only one engine runs
controllers. Without --kyverno, a stand-in plays Kyverno. With --flux or --argocd, the steps are commits, and the last one removes Kyverno from Git.
"""

import abc
import argparse
import concurrent.futures
import contextlib
import itertools
import json
import os
import pathlib
import random
import re
import sys
import time

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from admission.workloads import manifests, policies
from framework.delivery import argo
from framework.objects import classic, thing
from framework.whole_cluster import installation
from framework.whole_cluster.control_plane import Object, eventually
from framework.whole_cluster.kyverno import Kyverno
from stage import check

import yaml
from migration.handover import audit, churn, day_two, flux, material
from migration.handover.material import STAND_IN
from migration.handover.samples import Samples
from migration.handover.scripts import OWN_VALUES, Scripts
from migration.handover.stream import ACCOUNTS, BAD, LEASES, MAPS, Stream

sys.path.insert(0, str(stage.ROOT / "tests/cli"))
from registries import Key, cel_images, classic_images, running_registry

LIBRARY = pathlib.Path(os.environ.get("PORTCULLIS_CORPUS") or stage.CACHE / "corpus") / "kyverno-policies"
PHASES = {
    "observe.sh": "observing",
    "cut-over.sh": "portcullis",
    "rollback.sh": "observing",
    "uninstall.sh": "done",
    "stop-predicting.sh": "done",
}
PATIENCE = 240


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    Kyverno.add_arguments(parser, STAND_IN)
    tool = parser.add_mutually_exclusive_group()
    tool.add_argument("--argocd", type=pathlib.Path, metavar="DIR", help="a directory with Argo CD's executables")
    tool.add_argument("--flux", type=pathlib.Path, metavar="DIR", help="a directory with Flux's controllers and `crds`")
    tool.add_argument(
        "--from-1.20",
        dest="from_1_20",
        action="store_true",
        help="the stand-in plays Kyverno 1.20, with classic policies that are asleep; the chart of --kyverno tells its own version",
    )
    tool.add_argument(
        "--slow-admission",
        action="store_true",
        help="end after the second cut-over, while labels come and go behind a slow webhook; needs --kyverno",
    )
    parser.add_argument(
        "--policies", type=int, default=90, help="how many the real Kyverno gets; the library fills the number up"
    )
    parser.add_argument(
        "--ignore-failures", action="store_true", help="give the real Kyverno 1.20 forceFailurePolicyIgnore"
    )
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument(
        "--interrupt",
        choices=("never", "once", "always", "turn-back"),
        default="once" if stage.SAMPLE == 1 else "never",
        help="kill the first cut-over and the rollback once, or every script after each command; or roll back after each command of the cut-over",
    )
    parser.add_argument(
        "--idle",
        type=int,
        default=0,
        metavar="SECONDS",
        help="also count the writes of so many idle seconds, before and after observe.sh",
    )
    parser.add_argument(
        "--chart-defaults", action="store_true", help="run Portcullis with its default replicas and shutdown delay"
    )
    parser.add_argument("--directory", type=pathlib.Path, help="a new directory that keeps the logs")
    arguments = parser.parse_args()
    if arguments.slow_admission and arguments.kyverno == STAND_IN:
        parser.error("--slow-admission needs --kyverno, because the stand-in knows no label selectors")
    if arguments.kyverno != STAND_IN and (chart := arguments.kyverno / "chart/Chart.yaml").exists():
        is_1_20 = yaml.safe_load(chart.read_text())["appVersion"].lstrip("v").startswith("1.20.")
        if is_1_20 and (arguments.flux or arguments.argocd or arguments.slow_admission):
            parser.error("--flux, --argocd and --slow-admission use classic policies, which Kyverno 1.20 refuses")
        arguments.from_1_20 = arguments.from_1_20 or is_1_20
    return arguments


class Migration:
    def __init__(self, cluster: installation.WholeCluster, kyverno: Kyverno, arguments: argparse.Namespace) -> None:
        self.cluster, self.kyverno, self.arguments = cluster, kyverno, arguments
        self.is_real = kyverno.directory != STAND_IN
        has_every_kind = self.is_real and not arguments.slow_admission
        self.objects, generated = material.in_cel() if arguments.from_1_20 else material.basic()
        if has_every_kind:
            more, also = material.of_every_kind(kyverno.namespace, "kyverno-background-controller")
            if arguments.from_1_20:
                more = [o for o in more if not material.is_classic(o)]
                also = [one for one in also if one.policy in {o["metadata"]["name"] for o in more}]
            self.objects, generated = self.objects + more, generated + also
        self.stream = Stream(cluster, generated, 0.6 if self.is_real else 0.2, has_exceptions=has_every_kind)
        self.scripts, self.samples = Scripts(cluster, PATIENCE), Samples(cluster, [])
        self.random, self.begin = random.Random(arguments.seed), time.monotonic()
        self.paths: list[str] = []  # of the policies

    def say(self, text: str) -> None:
        print(f"{time.monotonic() - self.begin:4.0f} s  {text}", flush=True)

    def create(self, o: Object) -> None:
        group, kind = o["apiVersion"], o["kind"].lower()
        namespace = f"/namespaces/{o['metadata']['namespace']}" if "namespace" in o["metadata"] else ""
        path = f"/{'apis' if '/' in group else 'api'}/{group}{namespace}/{kind[:-1] + 'ies' if kind.endswith('y') else kind + 's'}"
        # Kyverno checks its permissions, which may have just been granted.
        if not eventually(lambda: self.cluster.request("POST", path, o).status in (201, 409) or time.sleep(1), 30):
            sys.exit(f"{o['kind']} {o['metadata']['name']}: {self.cluster.request('POST', path, o)}")
        if "kyverno.io" in group:
            self.paths.append(f"{path}/{o['metadata']['name']}")

    def install_kyverno(self, images: list[policies.Policy]) -> None:
        if self.is_real:
            has_classic = not self.arguments.from_1_20
            images = [one for one in images if has_classic or not material.is_classic(one.document)]
            count = self.arguments.policies - len(images) - sum("kyverno.io" in o["apiVersion"] for o in self.objects)
            self.samples = Samples(
                self.cluster, images + material.from_library(LIBRARY, max(count, 0), self.arguments.seed, has_classic)
            )
            self.samples.create_workloads()
        else:
            material.create_own_crds(self.cluster)
        for o in (*(thing("Namespace", name) for name in material.NAMESPACES), material.SOURCE, material.SEEN):
            self.create(o)
        self.deploy_kyverno()
        for o in self.objects + self.samples.documents():
            self.create(o)
        self.cluster.require("a policy", lambda: all(map(self.is_ready, self.paths)) or self.touch_unready_policies())
        for path, kind in ((MAPS, "ConfigMap"), (ACCOUNTS, "ServiceAccount")):
            self.cluster.require(
                "enforcement",
                lambda path=path, kind=kind: (
                    "says no"
                    in self.cluster.request("POST", path + "?dryRun=All", thing(kind, "forbidden", labels=BAD)).message
                ),
            )
        self.say(f"Kyverno enforces {len(self.paths)} policies")

    def deploy_kyverno(self) -> None:
        self.cluster.install_kyverno(self.kyverno, f"--values={material.VALUES}")

    def touch_unready_policies(self) -> None:
        """If Kyverno writes a policy's status before it has registered the webhook, it may not look again until the policy changes."""
        time.sleep(1)
        for path in self.paths if self.is_real else []:
            if not self.is_ready(path):
                self.say(f"waiting for {path}")
                self.cluster.call(
                    "PATCH", path, {"metadata": {"annotations": {"example.com/touched": str(time.time())}}}
                )

    def is_ready(self, path: str) -> bool:
        if not any(f"{part}policies/" in path for part in ("/cluster", "/", "validating", "mutating")):
            return True
        status = self.cluster.call("GET", path).get("status", {})
        return any(
            c["type"] in ("Ready", "WebhookConfigured") and c["status"] == "True"
            for c in status.get("conditionStatus", status).get("conditions", [])
        )

    def check_status(self, phase: str | None = None) -> None:
        status = self.scripts.status()
        check(
            f"{self.stream.step}: `migrate status` sees one engine enforce, and no problem",
            status["enforcing"] and not status["problems"],
            status,
        )
        check(f"{self.stream.step}: the phase is {phase}", phase in (None, status["phase"]), status)

    def interrupted(self, name: str, stop_after: int) -> bool:
        """Kills the script after that command, and lets the users work in what it leaves. False: it has fewer commands."""
        self.stream.step = name
        if self.scripts.run(name, stop_after):
            return False
        self.stream.step = f"{name} after `{self.scripts.last_command()}`"
        self.say(f"interrupted {self.stream.step}")
        self.stream.wait(10)
        self.check_status()
        return True

    def run(self, name: str, once_within: int = 0) -> None:
        self.scripts.begin()
        stops = {
            "always": itertools.count(1),
            "once": [self.random.randint(1, once_within)] if once_within else [],
        }.get(self.arguments.interrupt, [])
        if all(self.interrupted(name, number) for number in stops):
            self.interrupted(name, 0)
        self.stream.step = f"after {name}"
        if name in ("cut-over.sh", "rollback.sh"):
            comparison = (self.scripts.folder / "comparison.txt").read_text()
            self.stream.listed |= set(re.findall(r"\binventory/(team-\w+)", comparison))
        self.stream.wait(8)
        self.check_status(PHASES[name])
        self.stream.check_generated(PATIENCE if self.is_real else stage.PATIENCE)
        self.say(f"{name} is done")

    def turn_back_after_each_command(self) -> None:
        for number in itertools.count(1):
            self.scripts.begin()
            has_more = self.interrupted("cut-over.sh", number)
            self.run("rollback.sh")
            if not has_more:
                return

    def idle_writes(self) -> tuple[list[Object], list[Object]]:
        """Those of Kyverno and those of Portcullis, from a minute after the last request."""
        self.stream.halt()
        time.sleep(min(60, self.arguments.idle))
        begin = time.time()
        time.sleep(self.arguments.idle)
        found = [
            audit.writes(self.cluster, account, begin, time.time())
            for account in (f"system:serviceaccount:{self.kyverno.namespace}:", audit.OURS)
        ]
        self.say(
            f"in {self.arguments.idle} idle seconds Kyverno wrote {audit.summary(found[0])}, and Portcullis {audit.summary(found[1])}"
        )
        self.stream.running.set()
        return found[0], found[1]

    def observe(self) -> None:
        alone = self.idle_writes()[0] if self.arguments.idle else []
        self.run("observe.sh")
        if self.arguments.idle:
            beside, ours = self.idle_writes()
            check("idle beside Kyverno, Portcullis writes nothing", not ours, audit.summary(ours))
            check(
                "and Kyverno writes at most a tenth more than alone",
                len(beside) <= 1.1 * len(alone),
                (len(alone), len(beside)),
            )
        stored = [
            entry
            for entry in audit.writes(self.cluster, audit.OURS)
            if not audit.is_own_state(entry) or entry["objectRef"].get("subresource")
        ]
        check("while it observes, it writes only its webhooks and certificate", not stored, audit.summary(stored))

    def check_the_end(self) -> None:
        cluster, expired = (
            self.cluster,
            [
                thing("ConfigMap", name, "inventory", labels={"expired": name})
                for name in ("classic", "cel")
                if self.is_real and (name == "cel" or not self.arguments.from_1_20)
            ],
        )
        for o in expired:
            self.create(o)
        check("no Pod of Kyverno is left", not any(pod.is_alive() for pod in cluster.kyverno_pods.values()))
        check("and no Deployment", not cluster.items(f"/apis/apps/v1/namespaces/{self.kyverno.namespace}/deployments"))
        check("every policy is kept", all(cluster.call("GET", path) for path in self.paths))
        check("and ready", eventually(lambda: all(map(self.is_ready, self.paths)), stage.PATIENCE))
        if not self.arguments.from_1_20:
            check(
                "the clone in our own namespace is among those that follow",
                "/api/v1/namespaces/portcullis/configmaps/shared" in self.stream.objects,
            )
        check(
            "cleanup policies run",
            eventually(lambda: not cluster.items("/api/v1/configmaps?labelSelector=expired"), 90),
        )
        self.stream.halt()
        self.stream.check_generated(stage.PATIENCE)
        backlog = json.loads(cluster.run(stage.BINARY, "triggers", "list", "-o", "json"))["items"]
        unclaimed = [item for item in backlog if item["state"] == "unclaimed"]
        check(
            "no generated object is unclaimed, except those that Kyverno has revived or whose trigger no leader saw go",
            all(
                any(re.search(rf"\b{name}\b", json.dumps(item)) for name in self.stream.left_over())
                for item in unclaimed
            ),
            backlog,
        )

    def play(self, images: list[policies.Policy]) -> None:
        self.install_kyverno(images)
        answers = self.samples.answers()
        self.stream.running.set()
        self.stream.start()
        self.stream.create_slow_team()
        self.stream.wait(17)
        self.stream.check_generated(PATIENCE if self.is_real else stage.PATIENCE)
        plan = self.scripts.plan(self.arguments.chart_defaults)
        self.say(f"the plan has {plan['summary']}")
        self.hand_over()
        self.samples.compare(answers, plan)
        if not (self.arguments.flux or self.arguments.argocd):
            day_two.check_viewers(self.cluster)
            day_two.add_policy(self.cluster, self.stream, self.scripts.folder)
        self.check_the_end()
        if stage.SAMPLE == 1 and not self.arguments.from_1_20:
            day_two.play(self.cluster, self.stream)

    def hand_over(self) -> None:
        day_two.edit_notes(self.cluster, self.stream)
        self.observe()
        if self.arguments.interrupt == "turn-back":
            self.turn_back_after_each_command()
        else:
            self.run("cut-over.sh", once_within=8)
            self.stream.delete_slow_team()
            self.run("rollback.sh", once_within=4)
        self.run("cut-over.sh")
        self.run("uninstall.sh")
        self.stream.release_slow_team()
        # Only the real Kyverno gets a mutate-existing rule, which needs the prediction.
        next_step = self.scripts.status()["next"]["step"]
        check("the uninstall ends an unused prediction", next_step == ("stop-predicting" if self.is_real else "none"))
        if self.is_real:
            # The command compares two plans, so it would also list the objects of a Namespace that is created between them.
            with self.stream.at_rest(PATIENCE):
                status = json.loads(self.scripts.migrate("status", "--before=stop-predicting", "-o", "json").stdout)
            check(
                "the last step names the held object",
                "held" in {one["type"] for one in status["effects"] if "notes" in one["subject"]},
                status,
            )
        self.stop_predicting()
        check(
            "the object stays held", eventually(lambda: day_two.EDITED in day_two.listed(self.cluster), stage.PATIENCE)
        )
        check(
            "and `migrate status` counts it",
            eventually(lambda: self.scripts.status()["heldObjects"] > 0, stage.PATIENCE),
        )

    def stop_predicting(self) -> None:
        self.run("stop-predicting.sh")
        check("no step is left", self.scripts.status()["next"]["step"] == "none")
        for name in ("values.yaml", "chart-values.yaml"):
            values = yaml.safe_load((self.scripts.folder / name).read_text())
            check(f"later upgrades with {name} keep the setting", values["predictKyverno"] is False)

    def conclude(self) -> None:
        self.stream.halt()
        self.stream.check_faults()
        check("only one engine runs controllers", not (both := audit.beside_kyverno_controllers(self.cluster)), both)
        logs = "".join(
            pod.log.read_text(errors="replace") for pod in self.cluster.kyverno_pods.values() if pod.log.exists()
        )
        check(
            "Kyverno's label protection denies no write of Portcullis", f"denied the labels of {audit.OURS}" not in logs
        )
        check("no replica has crashed", not self.cluster.crashes(), self.cluster.crashes())
        self.say(
            f"{self.stream.requests} requests, {len(self.stream.teams) + len(self.stream.deleted)} new Namespaces of which {len(self.stream.deleted)} "
            f"were deleted, {self.stream.level} changes of a source, {len(self.stream.objects)} generated objects, "
            f"{len(self.stream.revived)} revived by Kyverno for a deleted Namespace"
        )


class MigrationFrom120(Migration):
    """Awake, one stored classic policy would delete the inventory, and one would deny every valid request. The team accepts a third."""

    def deploy_kyverno(self) -> None:
        options = ["--set=version=v1.20.0"]
        if self.is_real:
            options = [f"--values={material.VALUES}", "--take-ownership"]
            if self.arguments.ignore_failures:
                options.append("--set=features.forceFailurePolicyIgnore.enabled=true")
            self.create_kyvernos_crds()
        sweep = {
            "schedule": "* * * * *",
            "match": {"any": [{"resources": {"kinds": ["ConfigMap"], "namespaces": ["inventory"]}}]},
        }
        for o in (
            thing("ClusterCleanupPolicy", "sweep", version="kyverno.io/v2", spec=sweep),
            classic("retired", match=material.STREAM),
            classic("wanted", match={"names": ["unwanted"]}),
        ):
            self.create(o)
        self.sleeping, self.paths = self.paths, []
        acknowledgement = "upgrade.acknowledgeLegacyPoliciesNotEnforced"
        try:
            self.cluster.install_kyverno(self.kyverno, *options)
            told = "it has succeeded"
        except SystemExit as refusal:
            told = str(refusal)
        check("Kyverno's chart refuses the stored classic policies", acknowledgement in told, told)
        self.cluster.install_kyverno(self.kyverno, *options, f"--set={acknowledgement}=true")

    def create_kyvernos_crds(self) -> None:
        """The classic policies must be stored before Kyverno runs, as after an upgrade from 1.19."""
        rendered = self.cluster.helm("template", "kyverno", self.kyverno.directory / "chart", "--kube-version=1.34.0")
        crds = [o for o in yaml.safe_load_all(rendered) if o and o["kind"] == "CustomResourceDefinition"]
        for o in crds:
            if o["spec"]["group"] == "kyverno.io":
                o["metadata"] = {"name": o["metadata"]["name"]}
                self.cluster.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", o)

    def run(self, name: str, once_within: int = 0) -> None:
        super().run(name, once_within)
        path = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies/vpol-owned"
        native = self.cluster.call("GET", path).get("spec", {})
        answer = self.cluster.request(
            "POST", "/api/v1/namespaces/stream/limitranges?dryRun=All", thing("LimitRange", "a")
        )
        check(
            f"after {name} the generated native policy fails closed",
            native.get("failurePolicy") == "Fail" and "vpol-owned" in answer.message,
            (native, answer),
        )

    def lose_an_object(self) -> str:
        """Kyverno deletes the object of a synchronized policy for CREATE when its trigger is updated. Returns its path."""
        path = f"/api/v1/namespaces/labelled/configmaps/{material.REVOCABLE}pull"
        self.cluster.call("POST", "/api/v1/namespaces", thing("Namespace", "labelled"))
        self.cluster.require("the object", lambda: self.cluster.call("GET", path))
        self.cluster.call("PATCH", "/api/v1/namespaces/labelled", {"metadata": {"labels": {"new": "yes"}}})
        check("a label makes Kyverno delete it", eventually(lambda: not self.cluster.call("GET", path), stage.PATIENCE))
        return path

    def is_refused(self, name: str, reason: str) -> None:
        try:
            self.scripts.run(name)
            told = "it has succeeded"
        except SystemExit as refusal:
            told = str(refusal).rpartition("====")[2]
        check(f"{name} waits for {reason}", f"do not run {reason}," in told, told)
        self.check_status("observing")

    def is_awake(self) -> bool:
        return (
            "wanted says no"
            in self.cluster.request("POST", MAPS + "?dryRun=All", thing("ConfigMap", "unwanted")).message
        )

    def roll_back_with_a_backlog(self) -> None:
        """Only Portcullis has seen some Namespaces, and it generates their objects when Kyverno already protects the labels."""

        def pause(value: str | None) -> None:
            self.cluster.call(
                "PATCH", f"{LEASES}/portcullis", {"metadata": {"annotations": {"portcullis/controllers": value}}}
            )

        forged = thing("ServiceAccount", "forged", labels={"generate.kyverno.io/policy-name": "any"})
        self.cluster.call("POST", "/api/v1/namespaces", thing("Namespace", "team-gap"))
        left = "/api/v1/namespaces/inventory/configmaps/team-gap"
        self.cluster.require("its inventory", lambda: self.cluster.call("GET", left))
        pause("off")
        self.stream.wait(17)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            rollback = pool.submit(self.run, "rollback.sh")
            self.cluster.require(
                "the protection",
                lambda: (
                    "only be set by Kyverno" in self.cluster.request("POST", ACCOUNTS + "?dryRun=All", forged).message
                ),
            )
            pause(None)
            self.cluster.require(
                "the time without controllers",
                lambda: (
                    not self.cluster.items(
                        "/api/v1/namespaces/portcullis/pods?labelSelector=app.kubernetes.io/name=portcullis-controllers"
                    )
                ),
            )
            self.stream.deleted.append("team-gap")
            self.cluster.call("DELETE", "/api/v1/namespaces/team-gap")
            rollback.result()
        comparison = (self.scripts.folder / "comparison.txt").read_text()
        check(
            "Kyverno leaves the object of a trigger that was deleted meanwhile, and the rollback lists it",
            self.cluster.call("GET", left) and "inventory/team-gap" in comparison,
            comparison,
        )
        check("but not the work that waits for Kyverno", "UpdateRequest" not in comparison, comparison)

    def hand_over(self) -> None:
        check(
            "the plan names what would be deleted",
            re.search(
                r"sweep: it would delete these objects.*\n( +ConfigMap inventory/.*\n)+",
                (self.cluster.work / "plan.txt").read_text(),
            ),
        )
        lost = self.lose_an_object()
        self.observe()
        self.is_refused("cut-over.sh", "ClusterCleanupPolicy sweep, ClusterPolicy retired, ClusterPolicy wanted")
        for path in self.sleeping[:2]:
            self.cluster.call("DELETE", path)
        self.is_refused("cut-over.sh", "ClusterPolicy wanted")
        (self.scripts.folder / "accepted-policies.txt").write_text("ClusterPolicy wanted\n")
        self.run("cut-over.sh")
        check("the accepted policy runs", self.is_awake())
        policy = f"/apis/policies.kyverno.io/v1/generatingpolicies/{material.REVOCABLE}pull"
        self.cluster.call("PATCH", policy, {"spec": {"evaluation": {"generateExisting": {"enabled": True}}}})
        check(
            "generateExisting brings the lost object back, as the plan advises",
            eventually(lambda: self.cluster.call("GET", lost), stage.PATIENCE),
        )
        self.roll_back_with_a_backlog()
        check("until the rollback", not self.is_awake())
        self.run("cut-over.sh")
        self.run("uninstall.sh")
        check(
            "GeneratingPolicies without synchronize need the prediction",
            self.scripts.status()["next"]["step"] == "stop-predicting",
        )
        self.stop_predicting()
        self.paths.append(self.sleeping[2])


class SlowMigration(Migration):
    """Each object of a synchronized rule ends as wanted, deleted or listed, although its admission has taken three seconds."""

    def __init__(self, cluster: installation.WholeCluster, kyverno: Kyverno, arguments: argparse.Namespace) -> None:
        arguments.policies = 0
        super().__init__(cluster, kyverno, arguments)
        self.objects += [
            material.may_grant_admin(kyverno.namespace, "kyverno-background-controller"),
            *churn.policies(),
        ]

    def deploy_kyverno(self) -> None:
        """Only the admission and background controllers take part."""
        off = ("reportsController", "cleanupController", "features.admissionReports")
        self.cluster.install_kyverno(
            self.kyverno, f"--values={material.VALUES}", *(f"--set={name}.enabled=false" for name in off)
        )

    def play(self, images: list[policies.Policy]) -> None:
        self.install_kyverno(images)
        labels = churn.Churn(self.cluster, self.arguments.seed)
        labels.start()
        self.stream.running.set()
        self.stream.start()
        self.stream.wait(17)
        self.say(f"the plan has {self.scripts.plan(self.arguments.chart_defaults)['summary']}")
        for name in ("observe.sh", "cut-over.sh", "rollback.sh", "cut-over.sh"):
            self.run(name)
        self.say(labels.judge(PATIENCE))


class MigrationByCommits(Migration, abc.ABC):
    """Also makes each mistake that a commit can: a stage too early, a revert without the rollback, and policies that leave Git with Kyverno."""

    def __init__(self, cluster: installation.WholeCluster, kyverno: Kyverno, arguments: argparse.Namespace) -> None:
        super().__init__(cluster, kyverno, arguments)
        self.scripts.environment["KYVERNO_SYNC_SUSPENDED"] = "yes"
        self.kyverno_values = yaml.safe_load(material.VALUES.read_text())
        self.kyverno_values["features"]["registryClient"]["credentialHelpers"] = [
            "default"
        ]  # the others ask metadata services

    @abc.abstractmethod
    def deploy(self, values: Object, is_refused: bool) -> None: ...

    @abc.abstractmethod
    def retry(self) -> None:
        """Deploys the commit that was refused."""

    @abc.abstractmethod
    def suspend_kyverno(self) -> None: ...

    @abc.abstractmethod
    def remove_from_git(self) -> None:
        """Removes Kyverno and policies, and then restores the policies."""

    def commit(self, number: int, is_refused: bool = False) -> None:
        [path] = self.scripts.folder.glob(f"stage-{number}-*.yaml")
        self.stream.step = path.name
        self.deploy(yaml.safe_load(path.read_text()) | OWN_VALUES, is_refused)
        done = self.scripts.migrate("status", f"--stage={number}", f"--wait={1 if is_refused else PATIENCE}s")
        check(f"status tells whether {path.name} is deployed", done.returncode == is_refused, done)

    def obstacles(self) -> str:
        return self.scripts.migrate("status", f"--plan={self.scripts.folder}").stdout

    def expect(self, step: str, engine: str | None, is_safe: bool = True) -> None:
        """`step` is next, and only `engine` runs controllers."""

        def status() -> Object:
            return dict(
                json.loads(self.scripts.migrate("status", f"--plan={self.scripts.folder}", "--output=json").stdout)
            )

        def is_there() -> bool:
            now = status()
            return (
                (now["next"]["step"], now["next"]["safe"], now["problems"]) == (step, is_safe, [])
                and engine in (None, *now["controllers"])
                or bool(time.sleep(2))
            )

        check(f"after {self.stream.step} the next step is {step}", eventually(is_there, PATIENCE), status())
        self.stream.wait(9)
        if engine:
            self.stream.check_generated(PATIENCE)
        self.say(f"{self.stream.step} is done")

    def script(self, name: str) -> None:
        self.scripts.begin()
        self.interrupted(name, 0)

    def hand_over(self) -> None:
        self.commit(1)
        self.expect("enforce", "kyverno")
        self.commit(3)
        self.expect("stop-kyverno", "kyverno")
        self.suspend_kyverno()
        self.script("stop-kyverno.sh")
        self.expect("uninstall", "portcullis")
        self.commit(1, is_refused=True)
        self.expect("uninstall", "portcullis", is_safe=False)
        self.check_status()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            rollback = pool.submit(self.script, "rollback.sh")
            self.cluster.require(
                "the rollback", lambda: "Now commit" in (self.cluster.work / "scripts.log").read_text() or time.sleep(1)
            )
            self.retry()
            rollback.result()
        self.expect("enforce", "kyverno")
        self.commit(2)
        self.expect("stop-kyverno", "kyverno")
        self.script("stop-kyverno.sh")
        self.expect("start-controllers", None)
        self.commit(3)
        self.expect("uninstall", "portcullis")
        self.commit(4)
        self.expect("uninstall", "portcullis")
        self.script("uninstall.sh")
        check("status sees that Kyverno is still in Git", "still deploys Kyverno" in self.obstacles(), self.obstacles())
        self.stream.step = "the removal from Git"
        self.remove_from_git()
        self.expect("finish", "portcullis")
        self.script("finish.sh")
        self.expect("stop-predicting", "portcullis")
        self.script("stop-predicting.sh")
        self.commit(5)
        self.expect("none", "portcullis")


class MigrationWithFlux(MigrationByCommits):
    def __init__(
        self, cluster: installation.WholeCluster, kyverno: Kyverno, arguments: argparse.Namespace, git: flux.Flux
    ) -> None:
        super().__init__(cluster, kyverno, arguments)
        self.git = git
        self.kyverno_files = [
            thing("Namespace", kyverno.namespace),
            flux.release("kyverno", kyverno.namespace, self.kyverno_values),
        ]

    def deploy_kyverno(self) -> None:
        self.git.commit(kyverno=self.kyverno_files)

    def install_kyverno(self, images: list[policies.Policy]) -> None:
        super().install_kyverno(images)
        self.git.commit_policies(self.objects + self.samples.documents())
        self.paths.append(f"/apis/kyverno.io/v1/clusterpolicies/{flux.CHARTED_POLICY['metadata']['name']}")

    def deploy(self, values: Object, is_refused: bool) -> None:
        self.git.commit(
            str(not is_refused),
            portcullis=[thing("Namespace", "portcullis"), flux.release("portcullis", "portcullis", values)],
        )

    def retry(self) -> None:
        self.cluster.run(
            "kubectl",
            f"--namespace={flux.HOME}",
            "annotate",
            "helmrelease",
            "portcullis",
            *(f"reconcile.fluxcd.io/{name}=1" for name in ("requestedAt", "forceAt")),
        )

    def suspend_kyverno(self) -> None:
        self.kyverno_files[1]["spec"]["suspend"] = True
        self.git.commit(kyverno=self.kyverno_files)

    def remove_from_git(self) -> None:
        owners = self.git.tree["policies"]
        self.git.commit(kyverno=[], policies=[])
        self.stream.wait(17)
        check(
            "status names what would prune the policies",
            self.obstacles().count("is being deleted with its policies") == len(owners),
            self.obstacles(),
        )
        for o in owners:
            self.cluster.call("PATCH", flux.address(o), {"spec": {"suspend": True}})
            self.cluster.require("its deletion", lambda o=o: not self.cluster.call("GET", flux.address(o)))
        self.cluster.run(
            "kubectl", f"--namespace={flux.HOME}", "delete", "secrets", "--selector=owner=helm,name=policies"
        )
        self.git.commit(policies=owners)
        check(
            "Flux has pruned Kyverno's release",
            eventually(lambda: not self.cluster.call("GET", flux.address(self.kyverno_files[1])), PATIENCE),
        )


class MigrationWithArgo(MigrationByCommits):
    def __init__(
        self, cluster: installation.WholeCluster, kyverno: Kyverno, arguments: argparse.Namespace, server: argo.ArgoCD
    ) -> None:
        super().__init__(cluster, kyverno, arguments)
        self.server = server
        self.kyverno_application = server.application("kyverno", kyverno.namespace, self.kyverno_values)
        server.push_chart("kyverno", kyverno.directory / "chart")
        server.push_chart("portcullis", installation.CHART)

    def deploy_kyverno(self) -> None:
        self.server.declare(kyverno=[self.kyverno_application])
        self.server.wait("kyverno", argo.is_deployed)

    def install_kyverno(self, images: list[policies.Policy]) -> None:
        super().install_kyverno(images)
        self.server.push("policies", own=self.objects, samples=self.samples.documents())
        self.server.declare(policies=[self.server.application("policies", "default")])
        self.server.wait("policies")

    def deploy(self, values: Object, is_refused: bool) -> None:
        application = self.server.application("portcullis", "portcullis", values)
        del application["metadata"]["annotations"]  # server-side diff would stop a refused commit before the sync
        application["spec"]["syncPolicy"]["retry"] = {"limit": -1, "backoff": {"duration": "2s", "factor": 1}}
        self.server.declare(portcullis=[application])
        self.server.wait(
            "portcullis", (lambda o: "run rollback.sh first" in argo.errors(o)) if is_refused else argo.is_synced
        )

    def retry(self) -> None:
        """Argo CD has been trying all through the rollback."""
        self.server.wait("portcullis")

    def suspend_kyverno(self) -> None:
        del self.kyverno_application["spec"]["syncPolicy"]["automated"]
        self.server.declare(kyverno=[self.kyverno_application])

    def remove_from_git(self) -> None:
        self.kyverno_values["webhooksCleanup"] = {"enabled": False}
        self.server.declare(kyverno=[self.kyverno_application])
        self.server.wait("kyverno", lambda o: not o["metadata"].get("finalizers"))
        self.server.patch("kyverno", {"metadata": {"finalizers": [argo.CASCADE]}})
        self.server.declare(kyverno=[])
        check("Argo CD has deleted Kyverno's Application", eventually(lambda: not self.server.get("kyverno"), PATIENCE))
        self.server.push("policies", samples=[])
        self.server.wait("policies", lambda o: "run finish.sh" in argo.errors(o))
        check(
            "status names what would prune the policies", "would prune policies" in self.obstacles(), self.obstacles()
        )
        self.server.push("policies", samples=self.samples.documents())
        self.server.wait("policies", lambda o: o["status"]["sync"]["status"] == "Synced")
        check("and the sync that still tries to", "is still syncing" in self.obstacles(), self.obstacles())
        self.server.terminate("policies")

    def hand_over(self) -> None:
        super().hand_over()
        self.server.declare(policies=[])  # without cascade; self-heal would undo the changes that follow


def image_policies(stack: contextlib.ExitStack) -> list[policies.Policy]:
    registry = stack.enter_context(running_registry())
    key = Key(registry.directory / "signer.key")
    registry.sign("signed", registry.push("signed"), key)
    registry.push("unsigned")
    pair = (manifests.plain(f"{registry.address}/unsigned:v1"), manifests.plain(f"{registry.address}/signed:v1"))
    # Without both switches, Kyverno asks the public Sigstore for its keys.
    keys = {"publicKeys": key.public, "rekor": {"ignoreTlog": True}, "ctlog": {"ignoreSCT": True}}
    made = (
        classic_images(attestors=[{"entries": [{"keys": keys}]}]),
        cel_images(key.public, matchConstraints=policies.PODS),
    )
    return [policies.Policy(f"own/{o['kind']}", o, pair=pair) for o in made]


def main() -> None:
    arguments = parse_arguments()
    kyverno = Kyverno.of(arguments)
    installation.isolate()
    if arguments.directory:
        arguments.directory.mkdir(parents=True)
    with contextlib.ExitStack() as stack:
        cluster = stack.enter_context(
            installation.whole_cluster(arguments.directory, node_count=1, audit=True, kyverno=kyverno)
        )
        if arguments.flux:
            git = stack.enter_context(flux.running(cluster, arguments.flux.resolve(), kyverno.directory / "chart"))
            migration: Migration = MigrationWithFlux(cluster, kyverno, arguments, git)
        elif arguments.argocd:
            migration = MigrationWithArgo(
                cluster, kyverno, arguments, stack.enter_context(argo.running(cluster, arguments.argocd.resolve()))
            )
        elif arguments.slow_admission:
            migration = SlowMigration(cluster, kyverno, arguments)
        else:
            migration = (MigrationFrom120 if arguments.from_1_20 else Migration)(cluster, kyverno, arguments)
        try:
            migration.play(image_policies(stack) if migration.is_real and not arguments.slow_admission else [])
        finally:
            migration.conclude()
    stage.finish()


main()
