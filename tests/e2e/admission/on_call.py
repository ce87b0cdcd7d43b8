#!/usr/bin/env python3
"""Each command of docs/on-call.md does what the page says, and `kubectl apply` tells of a policy's mistakes."""

import copy
import pathlib
import re
import shutil
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from controllers.cases.common import (
    GRACE,
    account,
    backlog,
    generates,
    generating,
    installed,
    rule_policy,
    settle,
    start,
    stored,
)
from controllers.cases.revoked_access import BINDINGS, access, binding_names
from framework.installation import eventually
from framework.objects import CEL, RBAC, classic, mutating, rules, thing, validating
from operators import code_block, run
from stage import check, require

import yaml

PAGE = "on-call.md"
followed = []


def example(path):
    return list(yaml.safe_load_all((stage.ROOT / "examples" / path).read_text()))


def follow(heading, *texts, status=0, **replaced):
    """Runs the commands under the heading, in which each keyword's first text becomes its second."""
    followed.append(block := code_block(PAGE, re.escape(heading), "sh"))
    for old, new in replaced.values():
        assert old in block
        block = block.replace(old, new)
    shell = ["bash", "-euo", "pipefail", "-c", block]
    outcome = []

    def succeeds():
        outcome[:] = run(shell, env=site.kubectl.environment, cwd=site.kubectl.home)
        return outcome[0] == status and all(re.search(text, outcome[1] + outcome[2]) for text in texts)

    # The server writes its log a moment after it has answered.
    check(heading, eventually(succeeds) if " logs " in block else succeeds(), outcome)
    return outcome[1]


def let_kubectl_read_the_log():
    """The replica is no Pod here, so `kubectl logs` prints its file. Every other command is the real one."""
    real = shutil.which("kubectl", path=site.kubectl.environment["PATH"])
    wrapper = site.kubectl.home / "bin/kubectl"
    wrapper.write_text(f'#!/bin/sh\n[ "$3" = logs ] && exec cat {replica.log_file}\nexec {real} "$@"\n')
    wrapper.chmod(0o755)


def pod_of(workload):
    template = copy.deepcopy(workload["spec"]["template"])
    template["metadata"] |= {"generateName": workload["metadata"]["name"] + "-", "namespace": "shop"}
    return {"apiVersion": "v1", "kind": "Pod"} | template


def is_admitted(subject):
    return site.create(subject).allowed


def explains_and_exempts():
    [reader] = example("kyverno/log-reader.yaml")
    site.enact(*example("kyverno/node-files.yaml"), *example("guide/spot-nodes/policy.yaml"))
    check("the log reader is denied", site.create(reader, dry=False).is_denied_by("node-files"))
    follow("Why was this denied?", r"ValidatingPolicy\tnode-files\tfail\tDaemonSet\tlog-reader\t.*hostPath")
    follow("See the expression and the field", "variables.onNode", "hostPath", status=1)
    site.put(BUILD)
    follow("Find the policy that changed an object", r"MutatingPolicy\tspot-nodes\tPod\tbuild\t")
    follow("How do I grant a short exception?")
    check(
        "the workload and its Pods are exempt", eventually(lambda: is_admitted(reader) and is_admitted(pod_of(reader)))
    )
    other = reader | {"metadata": {"name": "other", "namespace": "shop"}}
    check("no other workload is", site.create(other).is_denied_by("node-files"))
    site.put(reader)
    follow(
        "Who has used an exception",
        r"1 denied\tnode-files\tshop\t\S",
        r"1 policy-exceptions/log-reader\tnode-files\tshop\t\S",
    )

    site.enact(*example("classic/probes.yaml"))
    cart = copy.deepcopy(reader) | {"kind": "Deployment", "metadata": {"name": "cart", "namespace": "shop"}}
    cart["spec"]["template"]["spec"] = {"containers": [{"name": "app", "image": "app:1"}]}
    check("a workload without probes is denied", site.create(cart).is_denied_by("probes"))
    follow("For a ClusterPolicy")
    check("it and its Pods are exempt", eventually(lambda: is_admitted(cart) and is_admitted(pod_of(cart))))
    return other, cart | {"metadata": {"name": "other", "namespace": "shop"}}


def lists_actions_and_ends():
    by_policy = classic(
        "by-policy", {"failureAction": None}, match={"names": ["x"]}, spec={"validationFailureAction": "Enforce"}
    )
    mixed = classic("mixed", {"failureAction": "Audit", "deny": {}}, match={"names": ["x"]})
    by_policy["spec"]["rules"][0]["validate"] = {"deny": {}}
    mixed["spec"]["rules"].append(classic("mixed", match={"names": ["x"]})["spec"]["rules"][0] | {"name": "second"})
    site.enact(by_policy, mixed)
    follow(
        "Who is exempt, and what was denied?",
        r'node-files .*\["Deny"\]',
        r"probes .* Enforce +readiness",
        r"by-policy .* Enforce ",
        r"mixed .* Audit +second",
        r"/log-reader .* \d{4}-\d\d-\d\dT\d\d:",
        r"/cart .* \d{4}-\d\d-\d\dT\d{6}Z",
    )


def stops_admission_policies(with_host_path, without_probes):
    check("the classic policy denies", site.create(without_probes).is_denied_by("probes"))
    follow("A ClusterPolicy or Policy")
    check("it stops denying", eventually(lambda: is_admitted(without_probes)))
    check("and mutating", "labels" not in site.create(without_probes).document["metadata"])
    check("the CEL policy still denies", site.create(with_host_path).is_denied_by("node-files"))
    follow("A ValidatingPolicy or ImageValidatingPolicy")
    check("it stops", eventually(lambda: is_admitted(with_host_path)))
    build = BUILD | {"metadata": {"name": "next", "namespace": "ci"}}
    check("the mutation applies", "labels" in site.create(build).document["metadata"])
    follow("A MutatingPolicy, GeneratingPolicy or DeletingPolicy")
    check("it stops", eventually(lambda: "labels" not in site.create(build).document["metadata"]))

    if not stage.has_kubernetes("1.36", "stopping a native policy"):
        return followed.append(code_block(PAGE, "A native policy", "sh"))
    site.put(*example("policies/team-label.yaml"), *example("guide/job-ttl/policy.yaml"))
    job = thing(
        "Job",
        "j",
        "shop",
        "batch/v1",
        {"team": "a"},
        spec={"template": {"spec": BUILD["spec"] | {"restartPolicy": "Never"}}},
    )

    def effects():
        is_mutated = "ttlSecondsAfterFinished" in site.create(job).document.get("spec", {})
        return [site.create(without_probes).is_denied_by('"team" is required'), is_mutated]

    require("the native policies are in force", lambda: all(effects()))
    follow("A native policy")
    check("both stop", eventually(lambda: not any(effects())))


def stops_the_controllers_policies():
    heading = "A MutatingPolicy, GeneratingPolicy or DeletingPolicy"
    site.enact(generating("notes", "ci", "{'a': 'b'}"), generates("plans", "ci", {"a": "b"}))
    site.put(account("before", "ci"))

    def generated():
        items = site.api.req("GET", "/api/v1/namespaces/ci/configmaps")[2]["items"]
        return sorted(one["metadata"]["name"] for one in items)

    require("both policies generate", lambda: generated() == ["notes-before", "plans-before"])
    loaded = replica.generation()
    follow(
        heading, policy=("MutatingPolicy/spot-nodes", "GeneratingPolicy/notes"), name=("stop-spot-nodes", "stop-notes")
    )
    require("the exception is loaded", lambda: replica.generation() > loaded)
    loaded = replica.generation()
    follow("A ClusterPolicy or Policy", policy=("probes", "plans"))
    require("the exception is loaded", lambda: replica.generation() > loaded)
    site.put(account("after", "ci"))
    settle(replica, timers=1)
    check("they stop, and their objects stay", generated() == ["notes-before", "plans-before"], generated())
    check("none is about to be deleted", not backlog(site, "deleting"))

    spec = {"schedule": "0 0 1 1 *", "matchConstraints": rules(), "conditions": [{"name": "all", "expression": "true"}]}
    site.put(thing("DeletingPolicy", "sweep", version=CEL, spec=spec))

    def plan():
        return run(["portcullis", "scan", "--plan"], env=site.kubectl.environment)

    def would_delete():
        return "delete ConfigMap ci/notes-before" in plan()[1]

    check("the deleting policy has work", would_delete(), plan())
    follow(
        heading, policy=("MutatingPolicy/spot-nodes", "DeletingPolicy/sweep"), name=("stop-spot-nodes", "stop-sweep")
    )
    check("it stops", not would_delete())
    spec = {"schedule": "0 0 1 1 *", "match": {"any": [{"resources": {"kinds": ["ConfigMap"], "names": ["none"]}}]}}
    site.put(cleanup := thing("ClusterCleanupPolicy", "old-jobs", version="kyverno.io/v2", spec=spec))
    follow("A cleanup policy")
    check("the cleanup policy is gone", not stored(site, cleanup))
    check("and can be restored", site.kubectl("create", "-f", site.kubectl.home / "old-jobs.yaml")[0] == 0)


def removes_access():
    target = {"apiVersion": RBAC + "/v1", "kind": "RoleBinding", "namespace": "shop"}
    context = [{"name": "members", "configMap": {"name": "members", "namespace": "shop"}}]
    names = "split(members.data.names, ',')"
    each = target | {"list": names, "name": "member-{{element}}", "data": access("reads", "{{element}}")}
    subjects = "{{" + names + "[].{apiGroup: '" + RBAC + "', kind: 'User', name: @}}}"
    shared = target | {"name": "team", "synchronize": True, "data": access("reads") | {"subjects": subjects}}
    site.put(*BINDINGS, thing("ConfigMap", "members", "shop", data={"names": "ann,bob"}))
    site.enact(
        rule_policy("members", "shop", context=context, generate={"synchronize": True, "foreach": [each]}),
        rule_policy("team", "shop", context=context, generate=shared),
    )
    site.put(account("team", "shop"))
    require("bob is bound", lambda: binding_names(site, "shop") == ["member-ann", "member-bob", "team"])
    follow("How do I remove a person's access?", r"shop\tmember-bob\tmembers\tServiceAccount", r"shop\tteam\tteam\t")
    check("bob may read Secrets", "secrets" in site.kubectl("-n", "shop", "auth", "can-i", "--list", "--as", "bob")[1])
    follow("Change the source")
    check("his own binding is listed", eventually(lambda: backlog(site, "deleting") == ["RoleBinding shop/member-bob"]))
    team = thing("RoleBinding", "team", "shop", RBAC + "/v1")
    check("the shared one loses him", eventually(lambda: len(stored(site, team)["subjects"]) == 1))
    follow("End the access now", "Resources")
    settle(replica)
    check("the binding does not return", binding_names(site, "shop") == ["member-ann", "team"])
    check(
        "bob has no access", site.kubectl("-n", "shop", "auth", "can-i", "get", "secrets", "--as", "bob")[1] == "no\n"
    )


def tells_of_mistakes():
    pods = rules("pods")
    spot = mutating("spot", "Object{spec: Object.spec{nodeSelector: {'pool': 'spot'}}}", match=pods)
    site.expect("a mutation that always fails is refused", spot, "atomic field `spec.nodeSelector`")
    typo = validating("typo", "!object.spec.?hostPid.orValue(false)", match=pods)
    answer = site.create(typo)
    check(
        "a misspelt field gets a warning", answer.allowed and "did you mean `hostPID`" in str(answer.warnings), answer
    )
    excuse = {
        "policyRefs": [{"name": "node-files", "kind": "ValidatingPolicy"}],
        "matchConditions": [{"name": "c", "expression": "!has(object.spec.hostPid)"}],
    }
    answer = site.create(thing("PolicyException", "typo", "policy-exceptions", CEL, spec=excuse))
    check("so does one in an exception for a stored policy", "hostPID" in str(answer.warnings), answer)
    scaled = rules("deployments", "apps", ["UPDATE"])
    limit = validating("limit", "object.spec.?replicas.orValue(0) < 9", match=scaled)
    check("a limit that `kubectl scale` bypasses too", "deployments/scale" in str(site.create(limit).warnings))
    site.enact(
        validating(
            "scale", "object.spec.?replicas.orValue(0) < 9", match=rules("deployments/scale", "apps", ["UPDATE"])
        )
    )
    check("unless a stored policy sees that request", not site.create(limit).warnings, site.create(limit))
    answer = site.create(classic("quiet"))
    check("a classic policy gets no warning", answer.allowed and not answer.warnings, answer)


BUILD = thing("Pod", "build", "ci", spec={"containers": [{"name": "app", "image": "app:1"}]})
with installed() as site:
    (site.kubectl.home / "examples").symlink_to(stage.ROOT / "examples")
    site.put(*example("shop/namespace.yaml"), thing("Namespace", "ci"), thing("Namespace", "policy-exceptions"))
    site.put(account("default", "shop"), account("default", "ci"))
    replica = start(site, "--exception-namespace=policy-exceptions", GRACE + "10m")
    let_kubectl_read_the_log()
    denied = explains_and_exempts()
    lists_actions_and_ends()
    tells_of_mistakes()
    stops_admission_policies(*denied)
    stops_the_controllers_policies()
    removes_access()
    blocks = re.findall(r"^```sh\n(.*?)^```", (stage.ROOT / "docs" / PAGE).read_text(), re.M | re.S)
    check("every command of the page has run", set(blocks) == set(followed), set(blocks) - set(followed))
stage.finish()
