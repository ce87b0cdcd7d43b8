#!/usr/bin/env python3
"""A migration by commits loses nothing when Kyverno leaves Git, and the plan of the last release still works: migration_commits [TEST]

Helm applies each stage and marks the release as Flux's helm-controller does. Flux and Argo CD themselves do not run.
"""

import concurrent.futures
import json
import pathlib
import re
import shutil
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import sampling
from framework.installation import eventually
from framework.objects import classic, thing
from framework.plans.kyverno import Kyverno, Site, binding, rbac
from framework.plans.runner import Runner, helm_record
from operators import find_helm, run
from stage import check

import yaml
from migration.surroundings import MUTATES_EXISTING

KYVERNO, CHART = Kyverno(), stage.ROOT / "deploy/chart"
RECORDINGS = stage.ROOT / "tests/data/compatibility"
LAST_RELEASE = RECORDINGS / "plan-7b8d3a26"
POLICY = classic("team", match={"kinds": ["Ingress"]})
DEFINITION = thing("CustomResourceDefinition", "clusterpolicies.kyverno.io", version="apiextensions.k8s.io/v1")
PULL_SECRET, OWN_SECRET = KYVERNO.own("config", thing("Secret", "pull", "sec")), thing("Secret", "mine", "sec")
FROM_FLUX = {"helm.toolkit.fluxcd.io/name": "release", "helm.toolkit.fluxcd.io/namespace": "gate"}
SHIELDS = {
    "helm.sh/resource-policy": "keep",
    "kustomize.toolkit.fluxcd.io/prune": "disabled",
    "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
}


def helm_at_gate(*words):
    status, _, errors = run([helm, *words, "--namespace=gate"], env=site.kubectl.environment)
    check(f"helm {words[0]} works", status == 0, errors)


def awaits(name):
    status, state = site.migrate("status", "-n", "gate", "--stage", name.split("-")[1])
    return status == 1 and f"{name} is not deployed" in state["next"]["reasons"]


def commit(name):
    check(f"status waits for {name}", awaits(name))
    helm_at_gate(
        "upgrade",
        "--install",
        "portcullis",
        CHART,
        f"--values={plan / name}",
        f"--set-json=commonLabels={json.dumps(FROM_FLUX)}",
    )
    check("until it is deployed", not awaits(name))


def refusal_of_observing():
    observing = {
        "spec": {
            "template": {
                "spec": {"containers": [{"name": "portcullis", "image": "portcullis", "args": ["serve", "--observe"]}]}
            }
        }
    }
    status, _, errors = site.kubectl(
        "-n", "gate", "patch", "deployment", "portcullis", "--dry-run=server", "--patch", json.dumps(observing)
    )
    return errors if status else ""


def check_missing_controllers():
    site.kubectl("-n", "gate", "delete", "deployment", "portcullis-controllers")
    status, state = site.migrate("status")
    check(
        "status sees that the controllers are gone",
        (status, state["controllers"]) == (1, []) and "portcullis-controllers is missing" in str(state["problems"]),
        state,
    )


def next_is(runner, step, means):
    site.migrate("status", "--before", step, "--plan", plan, "--wait=2m")
    found = runner.state_after(f"the step before {step}")["next"]
    check(f"the next step is {step}", (found["step"], found["safe"]) == (step, True) and means in found["inGit"], found)


def dangers():
    status, state = site.migrate("status", "--before", "remove-from-git", "--plan", plan)
    check("the exit status agrees", status == bool(state["next"]["reasons"]), state)
    return " | ".join(state["next"]["reasons"])


def deletion_of(target, *words):
    """Why it is refused; empty if it is not."""
    status, _, errors = site.kubectl("delete", target, "--dry-run=server", *words)
    return errors if status else ""


def annotate(o, annotations):
    cluster.patch(o, {"metadata": {"annotations": annotations}})


def test_commits():
    site.put(MUTATES_EXISTING)  # so that the migration has its last stage
    site.put(PULL_SECRET, OWN_SECRET)
    cluster.patch(KYVERNO.deployment("admission"), {"metadata": {"labels": FROM_FLUX}})
    annotate(DEFINITION, PULL_SECRET["metadata"]["annotations"] | dict.fromkeys(SHIELDS))  # as Kyverno's chart makes it
    record = helm_record("pol", "default", "sec", manifest=yaml.safe_dump_all([PULL_SECRET, DEFINITION]))
    site.put(record)
    with Runner(site, helm, plan) as runner:
        runner.adopt_preferences()
        runner.environment["KYVERNO_SYNC_SUSPENDED"] = "yes"
        site.migrate("plan", "-o", plan, "-n", "gate", "--chart", CHART, "--image", "portcullis")
        told = dangers()
        check(
            "at first each tool could delete what must stay",
            all(
                part in told
                for part in (
                    "still installed",
                    "Flux could delete ConfigMap sec/pol-kyverno and 3 more",
                    "Argo CD could",
                    "Helm could",
                    "uninstalling the Helm release pol",
                )
            ),
            told,
        )

        commit("stage-1-observe.yaml")
        next_is(runner, "enforce", "stage-2-enforce.yaml")
        check(
            "a refused revert to this stage would pause no controllers",
            "portcullis/controllers" not in runner.simulation.switches(),
        )
        bound = site.get(rbac("ClusterRoleBinding", "portcullis-extra:grants-admin"))
        check(
            "the bindings are part of the release",
            (bound["metadata"]["annotations"]["meta.helm.sh/release-name"], bound["roleRef"]["name"], bound["subjects"])
            == (
                "portcullis",
                "admin",
                [{"kind": "ServiceAccount", "name": "portcullis-controllers", "namespace": "gate"}],
            ),
            bound,
        )
        runner.is_refused("cut-over.sh", "deployed from Git")
        runner.is_refused("stop-kyverno.sh", "only observes")
        commit("stage-2-enforce.yaml")
        next_is(runner, "stop-kyverno", "stop-kyverno.sh")
        check("stop-kyverno.sh works", runner.script("stop-kyverno.sh")[0] == 0)
        told = refusal_of_observing()
        check("no commit can now leave the cluster without an engine", "run rollback.sh first" in told, told)
        check("or without the CRDs", "Run uninstall.sh before" in deletion_of("crd/clusterpolicies.kyverno.io"))
        check("policies can be deleted as usual", deletion_of("clusterpolicy/team") == "")

        runner.simulation.stuck = {"kyverno-admission-controller"}
        runner.is_refused("rollback.sh", "no available Pod")
        check(
            "a rollback refuses the first stage until Kyverno enforces",
            "run rollback.sh first" in refusal_of_observing(),
        )
        runner.simulation.stuck = set()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            rollback = pool.submit(runner.succeeds, "rollback.sh", "observing", "kyverno")
            check(
                "a rollback waits for a commit",
                eventually(
                    lambda: "portcullis/webhooks" in runner.simulation.switches() and not refusal_of_observing(), 120
                ),
            )
            commit("stage-1-observe.yaml")
            check("and names it", "commit the values of" in rollback.result())
        commit("stage-2-enforce.yaml")
        annotate(
            runner.simulation.lease("portcullis"), {"portcullis/controllers": None}
        )  # Argo CD would not have applied it
        next_is(runner, "stop-kyverno", "stop-kyverno.sh")
        runner.script("stop-kyverno.sh")
        next_is(runner, "start-controllers", "stage-3-controllers.yaml")
        commit("stage-3-controllers.yaml")
        next_is(runner, "uninstall", "stage-4-without-kyverno.yaml")

        runner.is_refused("uninstall.sh", "first commit the values")
        cluster.patch(KYVERNO.config_map(), {"data": {"excludeGroups": "later"}})
        runner.is_refused("uninstall.sh", "differs from settings.yaml")
        site.migrate("plan", "-o", plan, "--chart", CHART)
        commit("stage-4-without-kyverno.yaml")
        next_is(runner, "uninstall", "uninstall.sh")
        check_refused_values(runner)
        text = runner.succeeds("uninstall.sh", "done", "portcullis")
        told = runner.succeeds("stop-predicting.sh", "done", "portcullis")
        check(
            "the last script only names its commit",
            "stage-5-without-prediction.yaml" in told and "helm upgrade" not in told,
            told,
        )
        fourth, fifth = (yaml.safe_load(path.read_text()) for path in sorted(plan.glob("stage-[45]-*")))
        check(
            "which changes one value", fourth["predictKyverno"] and fifth == fourth | {"predictKyverno": False}, fifth
        )
    check("it leaves our release to Git", "helm upgrade" not in text and "Now remove Kyverno from Flux" in text, text)
    check(
        "the settings have moved",
        site.get(stage.config_map("portcullis-settings", "gate"))["data"] == site.get(KYVERNO.config_map())["data"],
    )
    check("nothing is in danger", dangers() == "")
    check("a user's own object can still be pruned", "annotations" not in site.get(OWN_SECRET)["metadata"])
    for o in DEFINITION, thing("Namespace", "sec"), KYVERNO.config_map(), PULL_SECRET:
        managers = [
            one["manager"]
            for one in site.get(o)["metadata"]["managedFields"]
            if "f:helm.sh/resource-policy" in json.dumps(one)
        ]
        check(
            "Flux does not undo this field manager",
            managers and not any(name.startswith("kubectl") for name in managers),
            managers,
        )
        check(
            "Argo CD does not call it out of sync",
            site.get(o)["metadata"]["annotations"]["argocd.argoproj.io/compare-options"] == "IgnoreExtraneous",
        )
        for name in SHIELDS:
            annotate(o, {name: None})
            check(
                f"status misses {name} on the {o['kind']}",
                re.fullmatch(f"[^|]* {o['kind']} [^|]*{name}=[^|]*", dangers()),
                dangers(),
            )
            annotate(o, SHIELDS)
    site.put(record)
    check("and sees a release that is back", "uninstalling the Helm release pol could delete" in dangers())
    cluster.remove(record)
    annotate(
        DEFINITION,
        {"argocd.argoproj.io/tracking-id": "kyverno", "argocd.argoproj.io/sync-options": "Replace=true,Prune=false"},
    )
    status, state = site.migrate("status")
    check(
        "a tracked CRD without protection is a problem",
        status == 1 and "Argo CD could delete" in state["problems"][0],
        state,
    )
    annotate(DEFINITION, SHIELDS)
    check_the_last_step(runner)
    check("status waits for the last stage", awaits("stage-5-without-prediction.yaml"))
    check_missing_controllers()


def check_refused_values(runner):
    """The guard stays while Git has values that it may have refused."""
    for group, kind in (
        ("kustomize.toolkit.fluxcd.io", "Kustomization"),
        ("helm.toolkit.fluxcd.io", "HelmRelease"),
        ("argoproj.io", "Application"),
    ):
        site.put(stage.definition(group, kind, kind.lower() + "s", "Namespaced"))
        assert eventually(lambda known=(f"{group}/v1", kind): cluster.api.discover() or known in cluster.api.kinds)
    marked = {"kind": "ConfigMap", "name": "portcullis-policies", "namespace": "gate", "status": "OutOfSync"}
    for owner in (
        thing(
            "HelmRelease",
            "release",
            "gate",
            "helm.toolkit.fluxcd.io/v1",
            status={"conditions": [{"type": "Ready", "status": "False"}]},
        ),
        thing("Application", "release", "gate", "argoproj.io/v1", status={"resources": [marked]}),
    ):
        site.put(owner)
        runner.is_refused("uninstall.sh", "has not deployed its latest values")
        cluster.remove(owner)


def check_the_last_step(runner):
    """Policies that leave Git together with Kyverno stay, and so does the guard while a tool waits to prune them."""
    check(
        "no tool can prune a policy or a CRD",
        all("run finish.sh" in deletion_of(one) for one in ("clusterpolicy/team", "crd/clusterpolicies.kyverno.io")),
    )
    site.put(
        binding(
            "collector",
            "cluster-admin",
            {"kind": "ServiceAccount", "name": "namespace-controller", "namespace": "kube-system"},
        )
    )
    check(
        "Namespaces can still go",
        eventually(
            lambda: not deletion_of("clusterpolicy/team", "--as=system:serviceaccount:kube-system:namespace-controller")
        ),
    )
    tracked = {
        "metadata": {
            "labels": {"kustomize.toolkit.fluxcd.io/name": "all", "kustomize.toolkit.fluxcd.io/namespace": "gate"}
        }
    }
    for o in POLICY, KYVERNO.config_map():
        cluster.patch(o, tracked)

    def flux(ready, *entries):
        return thing(
            "Kustomization",
            "all",
            "gate",
            "kustomize.toolkit.fluxcd.io/v1",
            status={
                "conditions": [{"type": "Ready", "status": ready}],
                "inventory": {"entries": [{"id": one} for one in ("_team_kyverno.io_ClusterPolicy", *entries)]},
            },
        )

    def argo(**resource):
        return thing("Application", "all", "gate", "argoproj.io/v1", status={"resources": [resource]})

    policy, settings = (
        {"group": "kyverno.io", "kind": "ClusterPolicy", "name": "team"},
        {"kind": "ConfigMap", "name": "pol-kyverno", "namespace": "sec"},
    )
    for owner, reason in (
        (flux("True", "sec_pol-kyverno__ConfigMap"), "still deploys Kyverno"),
        (flux("False"), "is not ready"),
        (flux("True"), None),
        (argo(**settings), "still deploys Kyverno"),
        (argo(**policy, requiresPruning=True), "would prune"),
        (argo(**policy) | {"operation": {"sync": {}}}, "is still syncing"),
        (argo(**settings, requiresPruning=True), None),
        (argo(**policy), None),
    ):
        site.put(owner)
        found = site.migrate("status", "--plan", plan)[1]["next"]
        check(
            f"{owner['kind']}: {reason or 'finishing is safe'}",
            found["step"] == "finish" and [reason in one for one in found["reasons"]] == [True] * bool(reason),
            found,
        )
    check_argos_hooks(argo(**settings))
    (runner.tools / "budget").write_text("10")
    status, _, errors = run([plan / "finish.sh"], env=runner.environment)
    check(
        "finish.sh makes policies deletable again",
        status == 0 and eventually(lambda: not deletion_of("clusterpolicy/team")),
        errors,
    )
    check(
        "and status sees that",
        "apply keep-policies.yaml" in dangers() and site.migrate("status")[1]["next"]["step"] == "stop-predicting",
    )


def check_argos_hooks(application):
    """Argo CD keeps an Application until its pre-delete hooks have run, and the uninstall has deleted their account."""

    def reasons():
        return " | ".join(site.migrate("status", "--plan", plan)[1]["next"]["reasons"])

    hooks, own = "pre-delete-finalizer.argocd.argoproj.io", "resources-finalizer.argocd.argoproj.io"
    site.put(application)
    cluster.patch(application, {"metadata": {"finalizers": [hooks, own, hooks + "/cleanup"]}})
    check("status says how to do without the hooks", "commit webhooksCleanup.enabled: false" in reasons(), reasons())
    cluster.remove(application)
    status, _, errors = run(["bash", "-c", reasons().partition("skip them with: ")[2]], env=site.kubectl.environment)
    check(
        "its command frees a stuck Application of them alone",
        status == 0 and site.get(application)["metadata"]["finalizers"] == [own],
        errors,
    )
    cluster.patch(application, {"metadata": {"finalizers": None}})


def is_within(released, now):
    """Whether a JSON document still has every field of an earlier one."""
    if isinstance(released, dict):
        return isinstance(now, dict) and all(
            key in now and is_within(value, now[key]) for key, value in released.items()
        )
    if isinstance(released, list):
        return isinstance(now, list) and all(is_within(item, other) for item in released[:1] for other in now[:1])
    return type(released) is type(now)


def test_released_plan():
    check_planning_again()
    shutil.copytree(LAST_RELEASE, plan)
    uid = site.get(thing("Namespace", "kube-system"))["metadata"]["uid"]
    (plan / "common.sh").write_text(re.sub(r"(?m)^cluster=.*", f"cluster={uid}", (plan / "common.sh").read_text()))
    with Runner(site, helm, plan) as runner:
        runner.environment |= {"PORTCULLIS_CHART": str(CHART), "KYVERNO_SYNC_SUSPENDED": "yes"}
        for command, words in {"plan": ["--image=portcullis", "-o", cluster.folder / "new"], "status": []}.items():
            now = site.migrate(command, "-n", "gate", *words)[1]
            check(
                f"the JSON of {command} has its fields",
                is_within(json.loads((plan / f"{command}.json").read_text()), now),
                now,
            )
        runner.succeeds("observe.sh", "observing", "kyverno")
        runner.succeeds("cut-over.sh", "portcullis", "portcullis")
        if stage.SAMPLE == 1:
            runner.succeeds("rollback.sh", "observing", "kyverno")
            runner.succeeds("cut-over.sh", "portcullis", "portcullis")
        runner.succeeds("uninstall.sh", "done", "portcullis")
    check("the policy stays", site.get(POLICY))
    check_released_steps_for_git(runner)


def stored_plans():
    found = [path.parent for path in sorted(RECORDINGS.glob("plan-*/plan.json"))]
    assert len(found) > 1, found
    return found


def check_planning_again():
    """The upgrade step replaces the plan of any release, and keeps the user's own values."""
    for stored in stored_plans():
        directory = shutil.copytree(stored, cluster.folder / stored.name)
        (directory / "my-values.yaml").write_text("threads: 7\n")
        site.migrate("plan", "-n", "gate", "--image=portcullis", "-o", directory)
        files = json.loads((directory / "plan.json").read_text())["files"]
        check(f"{stored.name} is planned again", files and all((directory / name).exists() for name in files), files)
        check("... with the user's values", (directory / "my-values.yaml").read_text() == "threads: 7\n")


def check_released_steps_for_git(runner):
    """`migrate status` reads from plan.json which objects must stay, and which files the plan has."""
    annotate(KYVERNO.config_map(), {"helm.sh/resource-policy": None})
    for stored in stored_plans():
        told = str(site.migrate("status", "--before", "remove-from-git", "--plan", stored)[1]["next"]["reasons"])
        # The first release listed no protected objects.
        has_list = "protected" in json.loads((stored / "plan.json").read_text())
        is_known = "Helm could delete ConfigMap sec/pol-kyverno" in told
        check(f"the protected objects of {stored.name} are known", is_known == has_list, told)
    annotate(KYVERNO.config_map(), SHIELDS)
    (runner.tools / "budget").write_text("10")
    status, _, errors = run([plan / "finish.sh"], env=runner.environment)
    check("finish.sh works", status == 0, errors)
    check("the plan's files are known", "apply keep-policies.yaml" in dangers(), dangers())


helm = find_helm() or stage.leave_out("there is no helm, and no micromamba to install it")
tests = {"test_commits": test_commits, "test_released_plan": test_released_plan}
for name, test in sampling.choose(tests.items(), stage.SAMPLE):
    if any(part in name for part in sys.argv[1:] or [""]):
        with stage.api_server() as cluster:
            site, plan = Site(cluster), cluster.folder / "plan"
            site.install(KYVERNO)
            site.put(
                POLICY, binding("grants-admin", "admin", KYVERNO.account("background")), thing("Namespace", "gate")
            )
            test()
stage.finish()
