#!/usr/bin/env python3
"""Whichever script of `migrate plan` runs, and wherever it fails, one engine enforces and at most one runs controllers: migration_steps [SEED [RUNS]]"""

import base64
import gzip
import json
import pathlib
import random
import re
import shlex
import shutil
import sys
import urllib.parse

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.objects import CEL, classic, rules, thing
from framework.plans.kyverno import Kyverno, Site, binding, rbac
from framework.plans.runner import Runner, helm_record
from operators import find_helm, run
from stage import check

import yaml
from migration.planned_values import binds_requester
from migration.surroundings import MUTATES_EXISTING

SEED, RUNS = (int(word) for word in [*sys.argv[1:], *["1", "3"][len(sys.argv) - 1 :]])
KYVERNO = Kyverno(version="v1.20.0")
HOSTILE = 'it\'s $(touch hacked) `touch hacked`; "x"\n*'
USER_ROLE = rbac("ClusterRole", "pol-kyverno:mine", labels=KYVERNO.selector("background-controller"))
POLICY = classic("team")
PASSWORDS = thing(
    "ClusterPolicy",
    "passwords",
    version="kyverno.io/v1",
    spec={
        "rules": [
            {
                "name": "r",
                "match": {"any": [{"resources": {"kinds": ["Namespace"]}}]},
                "generate": {
                    "apiVersion": "v1",
                    "kind": "Secret",
                    "name": "password",
                    "namespace": "default",
                    "synchronize": True,
                    "data": {"stringData": {"value": "{{ random('[a-z]{16}') }}"}},
                },
            }
        ]
    },
)
PASSWORD = thing(
    "Secret",
    "password",
    "default",
    labels={"generate.kyverno.io/policy-name": "passwords", "generate.kyverno.io/rule-name": "r"},
)
CLAIM = "{'apiVersion': dyn('v1'), 'kind': dyn('PersistentVolumeClaim'), 'metadata': dyn({'name': 'files'})}"
CLAIMS = thing(
    "GeneratingPolicy",
    "claims",
    version=CEL,
    spec={
        "evaluation": {"synchronize": {"enabled": True}},
        "matchConstraints": rules("namespaces"),
        "generate": [{"expression": f"generator.Apply('default', [{CLAIM}])"}],
    },
)


def write_plan():
    site.migrate("plan", "-o", plan, "-n", "gate", "--chart", stage.ROOT / "deploy/chart", "--image", "portcullis")


def admission_container():
    return site.get(KYVERNO.deployment("admission"))["spec"]["template"]["spec"]["containers"][1]


def keeps_pods_while_webhooks_stay(script, engine, deployment):
    """Runs the script with a kubectl that reports the deletion of webhooks as done, but deletes none."""
    kubectl = shutil.which("kubectl", path=site.kubectl.environment["PATH"])
    before = site.get(deployment)["spec"]
    runner.write_tool("kubectl", f'[[ $* == *"delete validatingwebhook"* ]] || exec {kubectl} "$@"')
    status, text, _ = runner.script(script)
    runner.write_counted_tool("kubectl", kubectl)
    check(f"{script} stops", status != 0 and f"{engine} still has webhooks" in text, text[-2500:])
    check("and leaves the Pods alone", site.get(deployment).get("spec") == before, site.get(deployment))


def stops_before_exposing_secrets(script):
    """The script gets no further than the chart's refusal, so it writes nothing."""
    (plan / "my-values.yaml").write_text("parameters: [secrets]")
    status, text, _ = runner.script(script, MIGRATE_ACCEPT_NEW_VALUES="yes")
    (plan / "my-values.yaml").unlink()
    check(f"{script} explains the refusal", status != 0 and "acceptSecretExposure" in text, text[-2500:])
    writes = re.findall(r"^\+ (?:kubectl|helm) .* (?:annotate|apply|delete|patch|scale|upgrade) .*", text, re.M)
    check("before it has changed anything", "nothing was changed" in text and not writes, text[-2500:])


def test_gates():
    runner.is_refused("cut-over.sh", "run observe.sh")
    runner.is_refused("uninstall.sh", "is not scaled to 0")
    stops_before_exposing_secrets("observe.sh")
    status, text, state = runner.script("observe.sh")
    check(
        "a sleeping policy does not keep Portcullis from observing",
        (status, state["phase"], state["enforcing"]) == (0, "observing", ["kyverno"]),
        text[-2500:],
    )
    check("a first installation says nothing of a rollback", "rollback.sh" not in text, text)
    runner.is_refused("cut-over.sh", "do not run ClusterPolicy team, but Portcullis does")
    check(
        "and so does the cut-over by commits",
        "ClusterPolicy team"
        in str(site.migrate("status", "--before=stop-kyverno", "--plan", plan)[1]["next"]["reasons"]),
    )
    (plan / "accepted-policies.txt").write_text((plan / "sleeping-policies.txt").read_text())
    lookup = classic("count", context=[{"name": "all", "apiCall": {"urlPath": "/api/v1/services"}}])
    site.put(lookup)
    runner.is_refused("cut-over.sh", "lack the lookUp of services")
    cluster.remove(lookup)
    call = classic(
        "call", context=[{"name": "all", "apiCall": {"service": {"url": "https://inventory.tools.svc/items"}}}]
    )
    site.put(call)
    runner.is_refused("cut-over.sh", "lack the allowHTTP of inventory.tools.svc")
    cluster.remove(call)
    site.put(creators := binds_requester("creators", "Deployment"))
    runner.is_refused("cut-over.sh", "lack the triggerReads of apps/deployments")
    cluster.remove(creators)
    signed = classic("signed", {"manifests": {"attestors": [{"entries": [{"keys": {"kms": "hashivault://ci"}}]}]}})
    site.put(signed)
    runner.is_refused("cut-over.sh", "lack the allowKMS of hashivault://ci")
    runner.is_refused("cut-over.sh", "hashivault://ci needs VAULT_ADDR")
    cluster.remove(signed)
    (plan / "my-values.yaml").write_text("exceptionNamespaces: [other]")
    runner.is_refused("cut-over.sh", "replaces the planned list exceptionNamespaces")
    (plan / "my-values.yaml").unlink()
    stops_before_exposing_secrets("cut-over.sh")
    runner.is_refused("cut-over.sh", "cannot reach Portcullis", MIGRATE_SKIP_PROBE="no")
    runner.simulation.stuck = {"portcullis"}
    runner.is_refused("cut-over.sh", "is not rolled out")
    runner.simulation.stuck = set()
    keeps_pods_while_webhooks_stay("cut-over.sh", "Kyverno", KYVERNO.deployment("admission"))
    text = runner.succeeds("cut-over.sh", "portcullis", "portcullis")
    check("Helm prints no values", "COMPUTED VALUES" not in text, text[-2500:])
    first = thing("Secret", "sh.helm.release.v1.portcullis.v1", "gate")
    check("and keeps its history", site.get(first))
    runner.is_refused("observe.sh", "no available Pod")
    write_plan()  # Kyverno's Deployments now have no replicas
    site.put(CLAIMS)
    runner.is_refused("rollback.sh", "claims, volumes and Namespaces that GeneratingPolicy claims generates")
    cluster.remove(CLAIMS)
    site.put(PASSWORDS, PASSWORD)  # the plan does not know them
    runner.is_refused(
        "rollback.sh", "do not run ClusterPolicy passwords, so a rollback stops them", MIGRATE_ACCEPT_NEW_VALUES="yes"
    )
    site.kubectl("-n", "sec", "set", "image", "deployment/kyverno-admission-controller", "controller=kyverno:v1.19.2")
    before = admission_container()
    runner.is_refused("rollback.sh", "random values or times in Secret default/password")
    check("and has changed nothing", site.get(KYVERNO.deployment("admission"))["spec"]["replicas"] == 0)
    stops_before_exposing_secrets("rollback.sh")
    runner.simulation.stuck = {"kyverno-admission-controller"}
    runner.is_refused("rollback.sh", "no available Pod", MIGRATE_ACCEPT_NEW_VALUES="yes")
    trust = "--backgroundServiceAccountName=system:serviceaccount:gate:portcullis-controllers"
    check(
        "Kyverno's label protection admits our controllers meanwhile",
        admission_container()["args"] == [*before["args"], trust],
        admission_container(),
    )
    check(
        "and its Pods go on answering when they are replaced", "sleep" in admission_container()["lifecycle"]["preStop"]
    )
    site.kubectl(
        "patch",
        "clusterpolicy",
        "passwords",
        "--type=json",
        '--patch=[{"op": "remove", "path": "/spec/rules/0/generate/synchronize"}]',
    )
    runner.simulation.stuck = set()
    site.put(thing("MutatingWebhookConfiguration", "portcullis", version=stage.ADM))
    controllers = thing("Deployment", "portcullis-controllers", "gate", "apps/v1")
    keeps_pods_while_webhooks_stay("rollback.sh", "Portcullis", controllers)
    runner.write_tool("helm", '[[ " $* " == *" template "* ]]')  # It only renders.
    unreadable = runner.write_tool(
        "unreadable", f'[[ $1 == triggers ]] || exec {shlex.quote(str(stage.BINARY))} "$@"\nexit 2'
    )
    status, text, state = runner.script("rollback.sh", PORTCULLIS=unreadable)
    check("a backlog that cannot be saved gives a warning", "warning: cannot read the backlog" in text, text[-2500:])
    check("after Helm has failed, the next step is still the rollback", status and state["next"]["step"] == "roll-back")
    runner.use_helm(helm)
    # No controller runs here. The hold begins while the script looks for the sources of clones, and the next read fails.
    with_backlog = runner.write_tool(
        "with-backlog",
        f"""[[ $* != *--unlabeled-sources* ]] || touch scanned
[[ $1 == triggers ]] || exec {shlex.quote(str(stage.BINARY))} "$@"
[[ ! -e scanned || -e failed ]] || {{ touch failed; exit 2; }}
[[ ! -e scanned ]] || echo held Secret a/b
echo failed Namespace c
exit 1""",
    )
    (plan / "comparison.txt").unlink()
    text = runner.rolls_back_another_owner(PORTCULLIS=with_backlog)
    compared = (plan / "comparison.txt").read_text()
    check(
        "the rollback ends with the comparison",
        compared and compared in text and "incomplete" not in text,
        text[-2500:],
    )
    saved = [(plan / name).read_text() for name in ("held-objects.txt", "unfinished-triggers.txt")]
    check(
        "the rollback saves what Kyverno will not know", saved == ["held Secret a/b\n", "failed Namespace c\n"], saved
    )
    site.put(thing("Secret", "portcullis-journal-0", "gate"))  # as a stopping controller leaves it
    check(
        "Kyverno's Deployment has no trace of the rollback",
        admission_container() == before and "portcullis-rollback" not in str(site.get(KYVERNO.deployment("admission"))),
    )
    check("the replicas are restored", site.get(KYVERNO.deployment("admission"))["spec"]["replicas"] == 2)


def check_the_comparison():
    """No controller runs here, so the cut-over ends with work that remains, and which the backlog lacks."""
    match = {"any": [{"resources": {"kinds": ["Namespace"], "names": ["default", "gate"]}}]}
    target = {"apiVersion": "v1", "kind": "ConfigMap", "name": "late", "namespace": "{{request.object.metadata.name}}"}
    rule = {"name": "r", "match": match, "generate": target | {"generateExisting": True, "data": {"data": {"a": "b"}}}}
    site.put(late := thing("ClusterPolicy", "late", version="kyverno.io/v1", spec={"rules": [rule]}))
    (plan / "my-values.yaml").write_text("arguments: [--exclude-namespaces, other]")
    pending_once = runner.write_tool(
        "pending-once",
        f"""[[ $1 == triggers ]] || exec {shlex.quote(str(stage.BINARY))} "$@"
[[ -e asked ]] || echo pending Namespace c
echo >> asked""",
    )
    text = runner.succeeds("cut-over.sh", "portcullis", "portcullis", PORTCULLIS=pending_once)
    check("the cut-over waits for pending triggers", (cluster.folder / "asked").read_text() == "\n\n")
    check(
        "and prints what remains", re.findall(r"^create ConfigMap (\S+)", text, re.M) == ["default/late"], text[-2500:]
    )
    [command] = re.findall(r"scan --plan --quiet --controllers generate .*", text)
    flags = {
        "--kyverno-compat",
        "--kyverno-config=sec/pol-kyverno",
        "--exception-namespace=sec",
        "--exclude-namespaces=other",
    }
    check("under the flags of the installation", flags <= set(command.split()), command)
    status, _, errors = site.portcullis("scan", "--plan", "--kyverno-compat", "--kyverno-config=sec")
    check("a mistyped ConfigMap is refused", status == 2 and "expected NAMESPACE/NAME" in errors, errors)
    (plan / "my-values.yaml").unlink()
    cluster.remove(late)


def test_interruptions():
    draw = random.Random(SEED)
    for name in (draw.choice(["cut-over.sh", "cut-over.sh", "rollback.sh"]) for _ in range(RUNS)):
        runner.script(name, draw.randrange(4, 21 if name == "cut-over.sh" else 29))
    check_the_comparison()


def check_the_last_step():
    """No controller runs here, so the test writes the checkpoint of a leader of release 0.9 that predicted Kyverno."""
    rules = {"ClusterPolicy//team/r": {"apiVersion": "kyverno.io/v1", "predicted": True}}
    packed = base64.b64encode(gzip.compress(json.dumps({"version": 1, "rules": rules}).encode())).decode()
    patch = json.dumps({"data": {"checkpoint": packed}})
    site.kubectl("-n", "gate", "patch", "secret", "portcullis-journal-0", "--patch", patch)
    check("such a checkpoint does not delay the last step", site.migrate("status", "--before=stop-predicting")[0] == 0)


def check_the_values():
    def rendered(*words):
        text = run([helm, *words, "--namespace=gate"], env=site.kubectl.environment)[1]
        return [o for o in yaml.safe_load_all(text) if o and o["kind"] in ("Deployment", "ClusterRole", "ConfigMap")]

    installed = rendered("get", "manifest", "portcullis")
    later = rendered(
        "template", "portcullis", stage.ROOT / "deploy/chart", "--no-hooks", "-f", plan / "chart-values.yaml"
    )
    check("chart-values.yaml alone gives the same installation", installed and later == installed, (installed, later))
    saved = [path.read_text() for path in plan.glob("chart-values-*.yaml")]
    check("and a user's file of that name is kept", saved == ["mine: 1\n"], saved)


def test_uninstall():
    records = helm_record(KYVERNO.release, "default", KYVERNO.namespace), helm_record(KYVERNO.release, "gate", "gate")
    wrapped = "# Source: kyverno/charts/kyverno/templates/admission-controller/deployment.yaml"
    records += (helm_record(KYVERNO.release, "kube-public", KYVERNO.namespace, manifest=wrapped),)
    site.put(*records)

    def reads_update_requests():
        return [
            "--update-requests-from" in site.kubectl("-n", "gate", "get", "deployments", "-o", "json")[1],
            "updateRequestsFrom" in (plan / "controllers.yaml").read_text(),
        ]

    check("Portcullis runs Kyverno's UpdateRequests", reads_update_requests() == [True, True])
    runner.is_refused("stop-predicting.sh", "Kyverno is still installed")
    check("no rule needs the prediction", site.migrate("status", "--before=uninstall")[1].get("predictionIsUnused"))
    site.put(MUTATES_EXISTING)  # the plan does not know it
    (plan / "chart-values.yaml").write_text("mine: 1\n")
    runner.succeeds("uninstall.sh", "done", "portcullis")
    runner.is_refused("stop-predicting.sh", "MIGRATE_ACCEPT_CHANGES=yes")
    check_the_values()
    check("... and no longer does, also after a later upgrade", reads_update_requests() == [False, False])
    own = site.get(stage.config_map("portcullis-settings", "gate")).get("data")
    later = yaml.safe_load((plan / "controllers.yaml").read_text())["kyvernoSettings"]
    check(
        "nor does it need Kyverno's ConfigMap",
        own == later == KYVERNO.config_map()["data"]
        and "--kyverno-config=gate/portcullis-settings"
        in site.kubectl("-n", "gate", "get", "deployments", "-o", "json")[1],
        (own, later),
    )
    check(
        "Helm forgets this release, wherever it is recorded, and no other",
        [bool(site.get(o)) for o in records] == [False, True, True],
    )
    left = [o["metadata"]["name"] for o in [*KYVERNO.objects(), hostile] if site.get(o)]
    check(
        "only the ConfigMap and a role that is still bound stay",
        left == ["pol-kyverno", "pol-kyverno:reports-controller:core"],
        left,
    )
    check("policies and the user's roles stay", site.get(POLICY) and site.get(USER_ROLE))
    check(
        "the backup has the policies",
        all("team says no" in path.read_text() for path in plan.glob("policies-*")) and list(plan.glob("policies-*")),
    )
    runner.is_refused("cut-over.sh", "Kyverno is no longer installed")
    runner.is_refused("stop-kyverno.sh", "Kyverno is no longer installed")
    check("and the controllers go on", site.migrate("status")[1]["controllers"] == ["portcullis"])
    check_the_last_step()
    site.kubectl("-n", "gate", "annotate", "lease", "portcullis", "portcullis/controllers=off")
    check("a pause is a problem once Kyverno is gone", "are paused" in str(site.migrate("status")[1]["problems"]))
    check("names are never commands", not (cluster.folder / "hacked").exists())


helm = find_helm() or stage.leave_out("there is no helm, and no micromamba to install it")
with stage.api_server() as cluster:
    site = Site(cluster)
    site.install(KYVERNO)
    hostile = KYVERNO.own("rbac", rbac("ClusterRole", HOSTILE))
    site.kubectl("create", "-f", "-", text=json.dumps(hostile))
    hostile["metadata"]["name"] = urllib.parse.quote(HOSTILE)
    check("a role with an odd name exists", site.get(hostile))
    site.put(
        POLICY,
        USER_ROLE,
        binding("auditors", "pol-kyverno:reports-controller:core", {"kind": "Group", "name": "auditors"}),
        binding("grants-admin", "admin", KYVERNO.account("background")),
        thing("Namespace", "gate"),
    )
    plan = cluster.folder / "a plan"
    with Runner(site, helm, plan) as runner:
        runner.adopt_preferences()
        write_plan()
        test_gates()
        test_interruptions()
        test_uninstall()
stage.finish()
