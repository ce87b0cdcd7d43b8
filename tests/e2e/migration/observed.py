#!/usr/bin/env python3
"""`migrate observed` lists the requests that only Portcullis would deny, and never counts one of them as an agreement.

Both engines have the policy `guard`. Only Kyverno applies its exception, so they differ for each object named exempt-*.
Without --kyverno, a stand-in plays Kyverno 1.20.
"""

import argparse
import concurrent.futures
import datetime
import json
import pathlib
import subprocess
import sys
import time

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from admission.workloads import manifests
from framework.objects import CEL, mutating, rules, thing, validating
from framework.whole_cluster import installation, kubelet_logs
from framework.whole_cluster.control_plane import Object, eventually
from framework.whole_cluster.kyverno import Kyverno
from stage import check

from migration.handover import material
from migration.handover.stream import BAD, MAPS

GUARD = "ValidatingPolicy guard"
KEPT = {"kept": "yes"}
PODS, DEPLOYMENTS = (manifests.collection(kind, "stream") for kind in ("Pod", "Deployment"))
SECRETS = "/api/v1/namespaces/stream/secrets"
WRITES = ("CREATE", "UPDATE", "DELETE")
MATCH = material.IN_STREAM | {
    "resourceRules": [
        rule
        for resource, group in (("configmaps", ""), ("secrets", ""), ("pods", ""), ("deployments", "apps"))
        for rule in rules(resource, group, WRITES)["resourceRules"]
    ]
}
NO_AUTOGEN = {"podControllers": {"controllers": []}}
IS_FINE = (
    "request.operation == 'DELETE' ? !('kept' in oldObject.metadata.?labels.orValue({})) "
    ": !('bad' in object.metadata.?labels.orValue({}))"
)
EXCEPTION = thing(
    "PolicyException",
    "exempt",
    "kyverno",
    CEL,
    spec={
        "policyRefs": [{"name": "guard", "kind": "ValidatingPolicy"}],
        "matchConditions": [{"name": "exempt", "expression": "request.name.startsWith('exempt-')"}],
    },
)


def create_policy(o: Object) -> None:
    cluster.require(o["metadata"]["name"], lambda: kubectl_accepts(o) or time.sleep(1))


def kubectl_accepts(o: Object) -> bool:
    command = ["kubectl", "apply", "--validate=false", "--filename=-"]
    done = subprocess.run(
        command, input=json.dumps(o), env=cluster.environment, capture_output=True, text=True, check=False
    )
    return done.returncode == 0


def set_up() -> None:
    cluster.call("POST", "/api/v1/namespaces", thing("Namespace", "stream"))
    if kyverno.directory == material.STAND_IN:
        material.create_own_crds(cluster)
        cluster.install_kyverno(kyverno, "--set=version=v1.20.0")
    else:
        off = ("reportsController", "cleanupController", "backgroundController", "features.admissionReports")
        cluster.install_kyverno(
            kyverno, f"--values={material.VALUES}", *(f"--set={name}.enabled=false" for name in off)
        )
    create_policy(validating("guard", IS_FINE, match=MATCH, autogen=NO_AUTOGEN))
    # Beside `guard`, Kyverno records that this policy has blocked each new object, although it only audits.
    create_policy(validating("audits", match=MATCH, autogen=NO_AUTOGEN, validationActions=["Audit"]))
    create_policy(EXCEPTION)

    def is_admitted(name: str) -> bool:
        return cluster.request("POST", MAPS + "?dryRun=All", thing("ConfigMap", name, labels=BAD)).allowed

    cluster.require("Kyverno's verdicts", lambda: not is_admitted("first") and is_admitted("exempt-first"))
    values = {"observe": "true", "kyvernoCompat": "true", "replicas": 2, "autoscaling.enabled": "false"}
    cluster.install("--skip-crds", *(f"--set={name}={value}" for name, value in values.items()))
    cluster.require(
        "the observation",
        lambda: (
            not is_admitted("first") and any("observed a request" in one.log.read_text() for one in cluster.replicas())
        ),
    )


def migrate_observed(*words: str, text: str | None = None) -> subprocess.CompletedProcess[str]:
    command = [stage.BINARY, "migrate", "observed", *words]
    return subprocess.run(command, input=text, env=cluster.environment, capture_output=True, text=True, check=False)


def timestamp(seconds: float) -> str:
    return datetime.datetime.fromtimestamp(seconds, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


def begin() -> str:
    """Returns the flag that leaves out all requests until now, once the next whole second has begun."""
    second = int(time.time()) + 1
    cluster.require("the next second", lambda: time.time() > second and cluster.call("GET", "/version"))
    return f"--since={timestamp(second)}"


def later() -> str:
    """Returns the flag that moves the clock until every request has ended."""
    return f"--now={timestamp(time.time() + 120)}"


def observed(*words: str) -> Object:
    done = migrate_observed(later(), "-o", "json", *words)
    assert done.stdout, done.stderr
    return dict(json.loads(done.stdout)) | {"status": done.returncode}


def settled(since: str, **summary: int) -> Object:
    """The answer, once the logs and Kyverno's Events are written."""
    wanted = {"differences": 0, "undecided": 0, "agreements": 0, "gaps": 0} | summary
    has_settled = eventually(lambda: observed(since)["summary"] == wanted or time.sleep(0.5), stage.PATIENCE)
    answer = observed(since)
    check(f"the summary is {summary}", bool(has_settled) and answer["summary"] == wanted, json.dumps(answer)[:3000])
    return answer


def listed(answer: Object, verdict: str) -> list[str]:
    return sorted(
        " ".join(filter(None, (one["operation"], one["object"].replace("stream/", ""), group.get("reason"))))
        for group in answer[verdict]
        for one in group["requests"]
    )


def send(is_admitted: bool, method: str, path: str, body: Object | None = None) -> None:
    answer = cluster.request(method, path, body)
    assert answer.allowed == is_admitted, (method, path, answer)


def config_map(name: str, labels: Object | None = BAD) -> Object:
    return thing("ConfigMap", name, labels=labels)


def relabel(is_admitted: bool, path: str, **labels: str | None) -> None:
    send(is_admitted, "PATCH", path, {"metadata": {"labels": labels}})


def send_denied_creations(count: int) -> None:
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda number: send(False, "POST", MAPS, config_map(f"both-{number}")), range(count)))


def test_a_burst() -> None:
    """Kyverno drops Events in a burst, so some of its denials stay undecided."""
    since, count = begin(), arguments.burst
    send_denied_creations(count)
    for number in range(5):
        send(True, "POST", MAPS, config_map(f"exempt-{number}"))
    cluster.require("the last line", lambda: observed(since)["summary"]["differences"] >= 5)
    start = time.monotonic()
    answer = observed(since)
    summary = answer["summary"]
    print(f"{count + 5} denials took {time.monotonic() - start:.1f} s: {summary}")
    wanted = [f"CREATE ConfigMap exempt-{number}" for number in range(5)]
    check("exactly the differences are listed", listed(answer, "differences") == wanted, summary)
    check("each other denial is counted", summary["agreements"] + summary["undecided"] == count, summary)


def test_creations() -> None:
    since, count = begin(), 100
    send_denied_creations(count)
    check("agreements alone are an all-clear", settled(since, agreements=count)["status"] == 0)
    for number in range(5):
        send(True, "POST", MAPS, config_map(f"exempt-{number}"))
    answer = settled(since, agreements=count, differences=5)
    wanted = [f"CREATE ConfigMap exempt-{number}" for number in range(5)]
    check(
        "exactly the differences are listed", listed(answer, "differences") == wanted and answer["status"] == 1, answer
    )
    policies = {group["policy"] for verdict in ("differences", "agreements") for group in answer[verdict]}
    check("by the policy that denies, and not the one that audits", policies == {GUARD}, policies)
    text = migrate_observed(since).stdout
    check("the text has the examples", all(f"ConfigMap stream/exempt-{n} at " in text for n in range(5)), text)
    check("and the counts", f"{GUARD}: 5 requests" in text and f"{GUARD}: {count} requests" in text, text)


def test_retried_creations() -> None:
    since = begin()
    send(False, "POST", MAPS, config_map("corrected"))
    send(True, "POST", MAPS, config_map("corrected", None))
    send(True, "POST", MAPS, config_map("exempt-twice"))
    send(False, "POST", MAPS, config_map("exempt-twice"))  # It exists already.
    send(True, "POST", MAPS + "?dryRun=All", config_map("exempt-dry"))
    send(False, "POST", MAPS + "?dryRun=All", config_map("dry"))
    answer = settled(since, agreements=2, differences=1, undecided=2)
    check("the stored attempt differs", listed(answer, "differences") == ["CREATE ConfigMap exempt-twice"], answer)
    check(
        "what Kyverno has admitted in vain is no agreement",
        listed(answer, "undecided") == ["CREATE ConfigMap exempt-dry dry-run", "CREATE ConfigMap exempt-twice gone"],
        answer,
    )


def test_pods_that_have_gone() -> None:
    def pod(name: str) -> Object:
        return thing(
            "Pod", name, labels=BAD, spec={"containers": [{"name": "app", "image": "app:1"}], "schedulerName": "none"}
        )

    since = begin()
    send(False, "POST", PODS, pod("refused"))
    send(True, "POST", PODS, pod("exempt-gone"))
    send(True, "DELETE", f"{PODS}/exempt-gone")
    cluster.require(
        "Kyverno's misleading Event",
        lambda: any(
            (o["action"], o.get("related", {}).get("name")) == ("Resource Blocked", "exempt-gone")
            for o in cluster.items("/apis/events.k8s.io/v1/namespaces/default/events")
            if "action" in o
        ),
    )
    answer = settled(since, agreements=1, undecided=1)
    check("the Pod is undecided", listed(answer, "undecided") == ["CREATE Pod exempt-gone gone"], answer)


def test_updates() -> None:
    for name in ("refused", "fixed", "exempt-updated", "exempt-undone"):
        send(True, "POST", MAPS, config_map(name, None))
    send(True, "POST", MAPS, config_map("exempt-same"))
    send(True, "POST", SECRETS, thing("Secret", "exempt-secret", stringData={"pin": "1234"}))
    since = begin()
    relabel(False, f"{MAPS}/refused", bad="yes")
    relabel(False, f"{MAPS}/fixed", bad="yes")
    relabel(True, f"{MAPS}/fixed", good="yes")
    relabel(True, f"{MAPS}/exempt-updated", bad="yes")
    relabel(True, f"{MAPS}/exempt-undone", bad="yes")
    relabel(True, f"{MAPS}/exempt-undone", bad=None)
    relabel(True, f"{MAPS}/exempt-same", bad="yes")
    relabel(True, f"{MAPS}/exempt-undone?dryRun=All", bad="yes")
    relabel(True, f"{SECRETS}/exempt-secret", bad="yes")
    answer = settled(since, agreements=1, differences=1, undecided=5)
    check("the stored update differs", listed(answer, "differences") == ["UPDATE ConfigMap exempt-updated"], answer)
    wanted = [
        "UPDATE ConfigMap exempt-same no-change",
        "UPDATE ConfigMap exempt-undone changed",
        "UPDATE ConfigMap exempt-undone dry-run",
        "UPDATE ConfigMap fixed changed",
        "UPDATE Secret exempt-secret changed",
    ]
    check("the others are undecided", listed(answer, "undecided") == wanted, answer)
    lines = [line for one in cluster.replicas() for line in one.log.read_text().splitlines() if "exempt-secret" in line]
    check("the log has no digest of a Secret", lines and not any("newDigest" in line for line in lines), lines)
    now = json.loads(migrate_observed(since, "-o", "json").stdout)
    check(
        "a request that may be under way is no agreement",
        "UPDATE ConfigMap refused recent" in listed(now, "undecided"),
        now,
    )


def test_an_update_that_a_controller_follows() -> None:
    def revision() -> str:
        annotations = cluster.call("GET", path)["metadata"].get("annotations", {})
        return str(annotations.get("deployment.kubernetes.io/revision"))

    workload, path = manifests.workload("Deployment", "stream", manifests.plain(), 0), f"{DEPLOYMENTS}/exempt-web"
    workload["metadata"]["name"] = "exempt-web"
    send(True, "POST", DEPLOYMENTS, workload)
    cluster.require("the first revision", lambda: revision() == "1")
    since = begin()
    template = {"metadata": {"annotations": {"restarted": "yes"}}}
    send(True, "PATCH", path, {"metadata": {"labels": BAD}, "spec": {"template": template}})
    cluster.require("the second revision", lambda: revision() == "2")
    answer = observed(since)
    check(
        "it differs",
        "UPDATE Deployment exempt-web" in listed(answer, "differences") and not answer["agreements"],
        answer,
    )
    relabel(True, path, bad=None)


def test_deletions() -> None:
    slow = config_map("exempt-slow", KEPT)
    slow["metadata"]["finalizers"] = ["example.com/held"]
    for o in (config_map("kept", KEPT), config_map("exempt-kept", KEPT), config_map("exempt-again", KEPT), slow):
        send(True, "POST", MAPS, o)
    since = begin()
    send(False, "DELETE", f"{MAPS}/kept")
    for name in ("exempt-kept", "exempt-again", "exempt-slow"):
        send(True, "DELETE", f"{MAPS}/{name}")
    send(True, "POST", MAPS, config_map("exempt-again", KEPT))
    answer = settled(since, agreements=1, undecided=3)
    wanted = [f"DELETE ConfigMap exempt-{name} deleted" for name in ("again", "kept", "slow")]
    check("a deletion that has happened is no agreement", listed(answer, "undecided") == wanted, answer)


def test_mutations() -> None:
    again = "Object{metadata: Object.metadata{annotations: {'n': object.metadata.?annotations.n.orValue('') + 'x'}}}"
    create_policy(mutating("appends", again, match=material.IN_STREAM | rules("limitranges")))
    since = begin()

    def is_listed() -> bool:
        cluster.request("POST", "/api/v1/namespaces/stream/limitranges?dryRun=All", thing("LimitRange", "twice"))
        return ("MutatingPolicy appends", "mutate") in {
            (o["policy"], o["reason"]) for o in observed(since)["undecided"]
        }

    check("a mutation is undecided", eventually(is_listed, stage.PATIENCE), observed(since))


def test_saved_logs() -> None:
    since = begin()
    send(True, "POST", MAPS, config_map("exempt-saved"))
    settled(since, differences=1)
    saved = cluster.work / "saved.log"
    text = cluster.run(
        "kubectl", "-n", "portcullis", "logs", "-l", "app.kubernetes.io/name=portcullis", "--tail=-1", "--prefix"
    )
    saved.write_text(text.replace("\n", "\r\n"), encoding="utf-16")
    answer = observed(since, "--log", str(saved), "--log", str(saved))
    check(
        "a file counts once",
        listed(answer, "differences") == ["CREATE ConfigMap exempt-saved"] and not answer["gaps"],
        answer,
    )
    [line] = (one for one in text.splitlines() if "observed a request" in one and "exempt-saved" in one)
    entry = json.loads(line[line.index("{") :])
    released = {
        name: entry[name] for name in ("time", "message", "outcome", "policies", "operation", "kind", "name", "uid")
    }
    dropped = {"time": entry["time"], "message": "log lines were dropped", "count": 3}
    for what, lines, wanted in (
        ("a line of an earlier release", [json.dumps(released)], "[no-uid]"),
        ("the outcome unknown", [json.dumps(entry | {"outcome": "unknown"})], "[unknown]"),
        ("dropped lines", [json.dumps(dropped), line], "has dropped 3 lines"),
        ("a line that is cut off", [line, line[:-20]], "line 2 cannot be read"),
    ):
        done = migrate_observed("--log=-", text="\n".join(lines))
        check(f"{what}: no all-clear", done.returncode == 1 and wanted in done.stdout, done)
    for other in (
        "",
        "2027-01-01T00:00:00Z info observed a request",
        json.dumps({"time": entry["time"], "message": line}),
    ):
        done = migrate_observed("--log=-", text=other)
        check("another format is refused", done.returncode == 2 and "no line of an observing" in done.stderr, done)
    done = migrate_observed("--since=yesterday")
    check("and so is a wrong time", done.returncode == 2 and "--since" in done.stderr, done)


def test_a_user_who_may_not_list() -> None:
    since = begin()
    send(False, "POST", SECRETS, thing("Secret", "hidden", labels=BAD))
    settled(since, agreements=1)
    cluster.bind("view", "User", "viewer")
    config = cluster.write_kubeconfig("viewer", "admintoken", {"username": "viewer", "groups": []})
    logs = [word for one in cluster.replicas() for word in ("--log", str(one.log))]
    answer = observed(since, f"--kubeconfig={config}", *logs)
    check(
        "gets an error, and no agreement",
        answer["status"] == 2 and listed(answer, "undecided") == ["CREATE Secret hidden unread"],
        answer,
    )


def restart_replicas() -> None:
    for pod in cluster.replicas():
        runs = len(pod.log_starts)
        assert pod.process
        pod.process.terminate()
        cluster.require("the restart", lambda pod=pod, runs=runs: len(pod.log_starts) > runs and pod.is_ready)


def test_lost_logs() -> None:
    def gaps(since: str) -> str:
        answer = observed(since)
        check("a gap is no all-clear", answer["status"] == 1 or not answer["gaps"], answer)
        return " ".join(answer["gaps"])

    since = begin()
    send(True, "POST", MAPS, config_map("exempt-earlier"))
    settled(since, differences=1)
    restart_replicas()
    check(
        "the log from before a restart counts",
        listed(settled(since, differences=1), "differences") == ["CREATE ConfigMap exempt-earlier"],
    )
    restart_replicas()
    check("a second restart leaves a gap", "has restarted 2 times" in gaps(since), gaps(since))
    check("which ends", not gaps(since := begin()))
    for pod in cluster.replicas():
        pod.log_starts[-2:] = [pod.log.stat().st_size] * 2
    check("so does a rotation", "has rotated the log" in gaps(since), gaps(since))
    cluster.run("kubectl", "-n", "portcullis", "rollout", "restart", "deployment/portcullis")
    cluster.require("the rollout", lambda: not any(pod.crashes for pod in cluster.replicas()))
    cluster.require("its Pods", lambda: len(cluster.items("/api/v1/namespaces/portcullis/pods")) == 2)
    check("and a rollout", gaps(since).count("may have replaced another Pod") == 2, gaps(since))
    check("but not for later requests", observed(begin())["status"] == 0)


parser = argparse.ArgumentParser(description=__doc__)
Kyverno.add_arguments(parser, material.STAND_IN)
parser.add_argument("--burst", type=int, metavar="N", help="only time the command after so many denials by both")
arguments = parser.parse_args()
kyverno = Kyverno.of(arguments)
installation.isolate()
with installation.whole_cluster(node_count=1, kyverno=kyverno) as cluster, kubelet_logs.serving(cluster):
    refusal = migrate_observed()
    check(
        "without Portcullis it fails",
        refusal.returncode == 2 and "no Portcullis is observing" in refusal.stderr,
        refusal,
    )
    set_up()
    tests = (
        test_creations,
        test_retried_creations,
        test_pods_that_have_gone,
        test_updates,
        test_an_update_that_a_controller_follows,
        test_deletions,
        test_mutations,
        test_saved_logs,
        test_a_user_who_may_not_list,
        test_lost_logs,
    )
    for test in [test_a_burst] if arguments.burst else tests:
        stage.run_test(test.__name__, test)
stage.finish()
