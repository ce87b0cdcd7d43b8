#!/usr/bin/env python3
"""Before a policy is enforced, `scan` and `--check-pods` name exactly the workloads that it will stop.

`scan` also lists an exception as unneeded only if the stored objects can show that.
"""

import json
import pathlib
import re
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from commands.rollouts import NAMESPACE, created_by, workload, workload_controllers
from framework import installation
from framework.installation import eventually
from framework.objects import CEL, RBAC, binding, classic, mutating, rules, thing, validating
from stage import check

NO_PID = "!object.spec.?hostPID.orValue(false)"
PODS_ONLY = {"autogen": {"podControllers": {"controllers": []}}}
ADMISSION = "admissionregistration.k8s.io/v1"
BAD = {"hostPID": True}
CONTAINERS = [{"name": "app", "image": "app:1"}]
STOPPED = [workload("CronJob", "nightly", BAD), workload("Deployment", "idle", BAD, replicas=0)]
FINE = [workload("Deployment", "web"), workload("StatefulSet", "store", replicas=0)]


def cli(*words):
    """Returns the exit status and all output."""
    done = subprocess.run(
        [stage.BINARY, *words],
        cwd=site.folder,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    return done.returncode, done.stdout


def scan(*words):
    return cli("scan", f"--kubeconfig={site.kubectl.config}", *words)


def write(name, *objects):
    (site.folder / name).write_text("\n---\n".join(map(json.dumps, objects)))


def named(output):
    return sorted(set(re.findall(rf"(?:CronJob|Deployment|StatefulSet)/{NAMESPACE}/(\w+)", output)))


def pod(name, **spec):
    return thing("Pod", name, NAMESPACE, spec={"containers": CONTAINERS} | spec)


def refusals():
    events = site.api.req("GET", f"/api/v1/namespaces/{NAMESPACE}/events")[2]["items"]
    return {one["involvedObject"]["name"].split("-")[0] for one in events if one["reason"] == "FailedCreate"}


def roll_out(auditing, enforce):
    """Follows the guide: audit, scan, repair, enforce. One workload is left as it is, to show that the warning was true."""
    site.put(*STOPPED, *FINE)
    status, output = scan("--strict")
    check("scan warns of the workloads", (status, named(output)) == (3, ["idle", "nightly"]), output)
    check("scan says that they still run", output.count("once it is enforced") >= len(STOPPED), output)
    check("the warnings alone fail nothing", scan()[0] == 0)
    write("policy.json", *auditing)
    write("workloads.json", *STOPPED, *FINE)
    status, output = cli("apply", "policy.json", "-r", "workloads.json", "--check-pods")
    check("--check-pods fails them", (status, named(output)) == (1, ["idle", "nightly"]), output)

    repair = {"spec": {"template": {"spec": {"hostPID": False}}}}
    site.patch(STOPPED[0], {"spec": {"jobTemplate": repair}})
    enforce()
    stage.require("the denial", lambda: not site.create(pod("probe", **BAD)).allowed)
    output = scan()[1]
    check("scan names the one that is left", named(output) == ["idle"] and "once it" not in output, output)
    site.patch(STOPPED[0], {"status": {"lastScheduleTime": "2020-01-01T00:00:00Z"}}, "/status")
    for scaled in STOPPED[1], FINE[1]:
        site.patch(scaled, {"spec": {"replicas": 1}})
    with workload_controllers(site.kubectl.config):
        for name in "nightly", "web", "store":
            created_by(site, "Pod", name)
        check("only that workload gets no Pod", eventually(lambda: refusals() == {"idle"}), refusals())
    site.patch(STOPPED[1], repair)
    status, output = scan("--strict")
    check("scan is green after the repair", status == 0, output)


def test_a_native_policy():
    spec = {"matchConstraints": rules("pods"), "validations": [{"expression": NO_PID}]}
    policy = thing("ValidatingAdmissionPolicy", "pid", version=ADMISSION, spec=spec)
    spec = {"policyName": "pid", "validationActions": ["Warn", "Audit"]}
    bound = thing("ValidatingAdmissionPolicyBinding", "pid", version=ADMISSION, spec=spec)
    site.put(policy, bound)
    roll_out([policy, bound], lambda: site.patch(bound, {"spec": {"validationActions": ["Deny", "Audit"]}}))


def test_a_kyverno_policy():
    site.replica()
    policy = validating("pid", NO_PID, match=rules("pods"), validationActions=["Audit"], **PODS_ONLY)
    site.enact(policy)
    roll_out([policy], lambda: site.patch(policy, {"spec": {"validationActions": ["Deny"]}}))


def test_the_pod_is_the_one_that_the_cluster_would_admit():
    limits = "object.spec.containers.all(c, has(c.resources.limits))"
    site.put(validating("limits", limits, match=rules("pods"), **PODS_ONLY), workload("Deployment", "web"))
    check("without limits", named(scan()[1]) == ["web"])
    site.put(thing("LimitRange", "l", NAMESPACE, spec={"limits": [{"type": "Container", "default": {"cpu": "1"}}]}))
    check("a LimitRange supplies them", scan("--strict")[0] == 0, scan())
    site.put(mutating("pid", "Object{spec: Object.spec{hostPID: true}}", match=rules("pods"), **PODS_ONLY))
    unscanned = {"evaluation": {"background": {"enabled": False}}} | PODS_ONLY
    site.put(validating("pid", NO_PID, match=rules("pods"), **unscanned))
    output = scan()[1]
    check("a mutation counts, and a policy without scans", "would be rejected by pid" in output, output)
    check("--only selects warnings too", named(scan("--only=limits")[1]) == [])


def test_a_workload_is_named_once_for_each_policy():
    pods = rules("pods")
    pods["resourceRules"][0]["apiVersions"] = ["v1"]  # autogen needs the version
    site.put(validating("pid", NO_PID, match=pods), *STOPPED)
    status, output = scan()
    check("autogen's findings are enough", status == 1 and "would be rejected" not in output, output)


def test_a_replica_set_of_its_own():
    site.put(validating("pid", NO_PID, match=rules("pods"), **PODS_ONLY))
    site.put(workload("ReplicaSet", "lone", BAD, replicas=0))
    for words in [], ["--selector=!other"]:
        check("it is named", f"ReplicaSet/{NAMESPACE}/lone" in scan(*words)[1], scan(*words))


def test_a_tenant_who_cannot_read_workloads():
    write("pid.json", validating("pid", NO_PID, match=rules("pods"), **PODS_ONLY))
    reads = {"apiGroups": [""], "resources": ["pods", "namespaces"], "verbs": ["get", "list"]}
    site.put(thing("ClusterRole", "pods", version=RBAC + "/v1", rules=[reads]), pod("web"))
    site.put(binding("pods", "pods", {"kind": "User", "name": "tenant"}))
    config = json.loads(site.kubectl("config", "view", "--raw", "-o", "json")[1])
    config["users"][0]["user"]["as"] = "tenant"
    write("tenant", config)

    def as_tenant():
        return cli("scan", "pid.json", "--kubeconfig=tenant", "-n", NAMESPACE)

    check("the scan passes, with a warning", eventually(lambda: as_tenant()[0] == 0), as_tenant())
    check("the warning names what is missing", "cannot list cronjobs" in as_tenant()[1], as_tenant())


def test_unneeded_exceptions():
    def exception(name, policy, condition, **spec):
        spec |= {"policyRefs": [{"name": policy, "kind": "ValidatingPolicy"}]}
        spec |= {"matchConditions": [{"name": "only", "expression": condition}]}
        return thing("PolicyException", name, NAMESPACE, CEL, spec=spec)

    def classic_exception(name, policy, **more):
        match = {"any": [{"resources": {"kinds": ["Pod"], "names": ["web"]} | more.pop("resources", {})} | more]}
        spec = {"exceptions": [{"policyName": policy, "ruleNames": ["r"]}], "match": match, "background": not more}
        return thing("PolicyException", name, NAMESPACE, "kyverno.io/v2", spec=spec)

    is_web = "object.metadata.name == 'web'"
    pattern = {"pattern": {"spec": {"=(hostPID)": False}}}
    site.put(
        pod("web"),
        pod("profiler", **BAD),
        STOPPED[0],
        validating("pid", NO_PID, match=rules("pods"), **PODS_ONLY),
        validating("listed", "!('a' in exceptions.allowedValues)", match=rules("pods"), **PODS_ONLY),
        validating("exec", match=rules("pods/exec", operations=["CONNECT"])),
        validating("keep", "true", match=rules("pods", operations=["CREATE", "DELETE"])),
        validating("frozen", "oldObject == null", match=rules("pods", operations=["CREATE", "UPDATE"])),
        classic("old", pattern, match={"kinds": ["Pod"]}, spec={"background": True}),
        exception("repaired", "pid", is_web),
        exception("gone", "pid", "object.metadata.name == 'gone'"),
        exception("value", "listed", "object.metadata.name == 'gone'", allowedValues=["b"]),
        exception("nightly", "pid", "object.metadata.?labels.app.orValue('') == 'nightly'"),
        exception("ci", "pid", "'ci' in request.userInfo.?groups.orValue([])"),
        exception("on-call", "exec", "request.namespace == 'a'"),
        exception("scratch", "keep", is_web),
        exception("edited", "frozen", is_web),
        classic_exception("classic", "old"),
        classic_exception("admin", "old", subjects=[{"kind": "User", "name": "admin"}]),
        classic_exception("updates", "old", resources={"operations": ["UPDATE"]}),
    )
    scan("-o", "json=scan.json")
    listed = {
        found[1]: one["hint"]
        for one in json.loads((site.folder / "scan.json").read_text())["diagnostics"]
        if (found := re.search(r"/(\S+) is needed by no stored object", one["message"]))
    }
    reasons = {"repaired": "comply", "classic": "comply", "gone": "matches no object", "value": "of no object"}
    check("only these are listed", listed.keys() == reasons.keys(), listed)
    check("each has its reason", all(reasons.get(name, "") in hint for name, hint in listed.items()), listed)


with installation.installed() as site:
    site.namespace(NAMESPACE)
    site.keep()
    for title, test in stage.find_tests(globals()):
        stage.run_test(title, test)
        site.reset()
stage.finish()
