"""Policies do not stop Kubernetes from tidying up (docs/reference/housekeeping.md). The API server evaluates the match conditions here."""

import stage
from framework.installation import eventually
from framework.objects import classic, mutating, rules, thing, validating
from stage import check, config_map

from admission.cases import native_policies


def user(name, *groups):
    """The last group only gives the permission."""
    return {"username": name, "groups": [*groups, "system:masters"]}


def controller(name, namespace="kube-system"):
    return user(
        f"system:serviceaccount:{namespace}:{name}", "system:serviceaccounts", f"system:serviceaccounts:{namespace}"
    )


KUBELET, OTHER_KUBELET = user("system:node:one", "system:nodes"), user("system:node:two", "system:nodes")
SCHEDULER, NODE_CONTROLLER, COLLECTOR = (
    user("system:kube-scheduler"),
    controller("node-controller"),
    controller("pod-garbage-collector"),
)
RUNNING, TERMINATING = (
    thing("Pod", name, "default", spec={"nodeName": "one", "containers": [{"name": "c", "image": "app:1"}]})
    for name in ("running", "terminating")
)
OWN_TAINT, UNREACHABLE = (
    {"key": key, "effect": "NoSchedule"} for key in ("dedicated", "node.kubernetes.io/unreachable")
)
NODE = thing("Node", "one", spec={"taints": [OWN_TAINT, UNREACHABLE]})
LIFTED, FAILED, LABELLED = (
    {"spec": {"taints": [OWN_TAINT]}},
    {"status": {"phase": "Failed"}},
    {"metadata": {"labels": {"a": "b"}}},
)
LOST = {"status": {"conditions": [{"type": "Ready", "status": "Unknown"}]}}

# Each is the object, a subresource, a patch or None for a deletion, and the sender.
NEVER_DENIED = [
    (TERMINATING, "/status", FAILED, KUBELET),
    (TERMINATING, "", None, KUBELET),
    (TERMINATING, "", None, COLLECTOR),
    (NODE, "", LIFTED, NODE_CONTROLLER),
    (TERMINATING, "/status", FAILED, COLLECTOR),
    (RUNNING, "/status", FAILED, NODE_CONTROLLER),
    (NODE, "/status", LOST, NODE_CONTROLLER),
]
ADMITTED_IN_OUTAGE = [
    (NODE, "/status", LOST | LABELLED, NODE_CONTROLLER),
    (NODE, "/status", LOST, KUBELET),
    (RUNNING, "", None, SCHEDULER),
    (RUNNING, "/status", FAILED, SCHEDULER),
    (NODE, "", LIFTED, KUBELET),
    (NODE, "", LABELLED, KUBELET),
    (NODE, "", LIFTED | LABELLED, NODE_CONTROLLER),
    (NODE, "", {"spec": {"taints": []}}, NODE_CONTROLLER),
    (NODE, "", {"spec": LIFTED["spec"] | {"unschedulable": True}}, NODE_CONTROLLER),
    (NODE, "", LIFTED, controller("node-controller", "default")),
]
JUDGED = [
    (RUNNING, "", None, KUBELET),
    (RUNNING, "/status", FAILED, COLLECTOR),
    (RUNNING, "", None, COLLECTOR),
    (TERMINATING, "", None, OTHER_KUBELET),
    (TERMINATING, "", None, user("system:node:one")),
    (TERMINATING, "", None, controller("pod-garbage-collector", "default")),
    (TERMINATING, "", None, controller("generic-garbage-collector")),
    (TERMINATING, "", None, user("admin")),
    (RUNNING, "/status", FAILED, KUBELET),
    (TERMINATING, "/status", FAILED, OTHER_KUBELET),
    (TERMINATING, "/status", FAILED | LABELLED, KUBELET),
    (RUNNING, "/status", FAILED | LABELLED, SCHEDULER),
    (NODE, "", LIFTED, user("admin")),
]
POD_REQUESTS = {
    "resourceRules": rules("pods", operations=["DELETE"])["resourceRules"]
    + rules("pods/status", operations=["UPDATE"])["resourceRules"]
}
NODE_UPDATES = {
    "resourceRules": [
        rule for name in ("nodes", "nodes/status") for rule in rules(name, operations=["UPDATE"])["resourceRules"]
    ]
}
NO_CONTROLLERS = {"podControllers": {"controllers": []}}


def send(site, o, subresource, patch, sender):
    if patch is not None:
        return site.patch(o, patch, subresource + "?dryRun=All", user=sender)
    return stage.Answer(*site.api.req("DELETE", site.api.obj_path(o) + "?dryRun=All&gracePeriodSeconds=0", user=sender))


def expect(site, requests, text, when):
    """Each request is admitted if `text` is None, and otherwise rejected with it."""
    for o, subresource, patch, sender in requests:
        answer = send(site, o, subresource, patch, sender)
        what = f"{when}: {sender['username']} sends {patch or 'DELETE'} for {o['metadata']['name']}{subresource}"
        check(what, answer.allowed if text is None else text in answer.message, answer)


def set_scene(site):
    site.put(NODE, RUNNING, TERMINATING)
    site.api.req("DELETE", site.api.obj_path(TERMINATING))
    assert "deletionTimestamp" in site.get(TERMINATING)["metadata"]


def test_a_warning_with_control_characters_arrives(site):
    site.replica()
    site.enact(
        validating(
            "tabs",
            validationActions=["Warn"],
            validations=[{"expression": "false", "messageExpression": "string(object.data.text)"}],
        )
    )
    warnings = eventually(lambda: site.create(config_map("c", text="a\tb\x7fc\x85d")).warnings) or []
    check("they become spaces", any("a b c d" in warning for warning in warnings), warnings)


def test_each_entry_has_its_effect(site):
    set_scene(site)
    replica = site.replica()
    # The match condition fails in the API server for a deletion, which has no new object.
    named = [{"name": "named", "expression": "object.metadata.name != ''"}]
    site.enact(
        classic("rule", match={"kinds": ["Pod", "Pod/status"], "operations": ["UPDATE", "DELETE"]}),
        validating("pods", match=POD_REQUESTS, autogen=NO_CONTROLLERS),
        validating("nodes", match=NODE_UPDATES),
        mutating("relabels", "Object{metadata: Object.metadata{labels: {'seen': 'yes'}}}", match=NODE_UPDATES),
    )
    expect(site, NEVER_DENIED, None, "while a replica answers")
    expect(site, ADMITTED_IN_OUTAGE + JUDGED, "says no", "while a replica answers")
    site.enact(validating("failing", "true", match=POD_REQUESTS, matchConditions=named, autogen=NO_CONTROLLERS))
    expect(site, NEVER_DENIED, None, "under a match condition that fails")
    site.remove(validating("failing"))
    assert eventually(lambda: not native_policies.in_webhook(site, "failing"))
    replica.kill()
    expect(site, NEVER_DENIED + ADMITTED_IN_OUTAGE, None, "during an outage")
    check(
        "the API server has dropped the deleted policy's webhook",
        eventually(lambda: "failed calling" in send(site, *JUDGED[0]).message),
    )
    expect(site, JUDGED, "failed calling webhook", "during an outage")


def test_controllers_finish_the_deletion_of_any_kind(site):
    owner = {"apiVersion": "v1", "kind": "ConfigMap", "name": "gone", "uid": "1"}
    ending, owned = (thing("ConfigMap", name, "default", data={"a": "1"}) for name in ("ending", "owned"))
    ending["metadata"]["finalizers"], owned["metadata"]["ownerReferences"] = ["example.com/a"], [owner]
    owned["metadata"]["finalizers"] = ["example.com/a"]
    site.put(ending, owned)
    site.remove(ending)
    native_policies.start(site)
    released, orphaned, edited = (
        {"metadata": {"finalizers": None}},
        {"metadata": {"ownerReferences": None}},
        {"data": {"a": "2"}},
    )
    collector = controller("generic-garbage-collector")
    tidying = [
        (ending, "", released, collector),
        (ending, "", released, controller("pvc-protection-controller")),
        (owned, "", orphaned, collector),
    ]
    misses = [
        (ending, "", released | edited, collector),
        (owned, "", orphaned | edited, collector),
        (owned, "", released, collector),
        (ending, "", released, controller("pvc-protection-controller", "default")),
        (ending, "", released, user("admin")),
        (owned, "", orphaned, controller("job-controller")),
    ]
    updates, failing = (
        rules("configmaps", operations=["UPDATE"]),
        [{"name": "failing", "expression": "object.data.absent == ''"}],
    )
    # Each policy's denial comes before that of the one above it, and the last two come from the API server itself.
    for policy, denial in (
        (validating("frozen", match=updates), "frozen says no"),
        (validating("conditional", match=updates, matchConditions=failing), "no such key: absent"),
        (validating("native", match=updates, **native_policies.autogen()), "vpol-native"),
    ):
        site.enact(policy)
        assert eventually(lambda denial=denial: denial in send(site, *misses[0]).message), send(site, *misses[0])
        expect(site, tidying, None, f"tidying up under {policy['metadata']['name']}")
        expect(site, misses, denial, "a near miss")
    for o in (owned, ending):
        site.remove(o)
        check(
            "the object goes with its finalizer",
            site.patch(o, released, user=collector).allowed and site.api.req("GET", site.api.obj_path(o))[0] == 404,
        )


def test_the_permissions_of_portcullis_can_be_restored_in_an_outage(site):
    def role(name):
        return thing("ClusterRole", name, None, "rbac.authorization.k8s.io/v1")

    def binding(name):
        return thing(
            "ClusterRoleBinding",
            name,
            None,
            "rbac.authorization.k8s.io/v1",
            roleRef={"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "portcullis"},
        )

    replica = site.replica()
    site.enact(validating("rbac", match=rules("*", "rbac.authorization.k8s.io", ["CREATE", "UPDATE", "DELETE"])))
    own = [(make("portcullis"), "", patch, user("admin")) for make in (role, binding) for patch in (LABELLED, None)]
    expect(site, own, "rbac says no", "while a replica answers")
    replica.kill()
    expect(site, own, None, "during an outage")
    for make in (role, binding):
        site.expect("the creation passes the webhook", make("portcullis"), "already exists")
        site.expect("another name does not", make("portcullis-2"), "failed calling webhook")


def test_generated_native_policies_spare_housekeeping(site):
    set_scene(site)
    replica = native_policies.start(site)
    match = {"resourceRules": POD_REQUESTS["resourceRules"] + NODE_UPDATES["resourceRules"]}
    policy = validating("tidy", match=match, autogen=native_policies.autogen()["autogen"] | NO_CONTROLLERS)
    site.enact(policy)
    assert eventually(lambda: native_policies.outcome(site, policy) is True), native_policies.outcome(site, policy)
    replica.kill()
    assert eventually(lambda: "vpol-tidy" in send(site, *JUDGED[0]).message)
    expect(site, NEVER_DENIED, None, "under a native policy")
    expect(site, ADMITTED_IN_OUTAGE + JUDGED, "vpol-tidy", "under a native policy")


def test_a_pattern_rule_is_not_asked_about_deletions(site):
    set_scene(site)
    replica = site.replica()
    policy = classic("labelled", {"pattern": {"metadata": {"labels": {"team": "?*"}}}})
    policy["spec"]["rules"][0]["match"] = {"any": [{"resources": {"kinds": ["Pod"]}}]}
    site.enact(policy)
    site.expect(
        "it denies a creation", RUNNING | {"metadata": {"name": "new", "namespace": "default"}}, "labelled says no"
    )
    replica.kill()
    expect(site, [(RUNNING, "", None, user("admin"))], None, "during an outage")
