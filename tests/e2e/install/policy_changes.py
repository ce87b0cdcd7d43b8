"""Renames and removes the policies of `requirements` under only their derived grants. Each change has its effect, or says what it lacks."""

import stage
from framework.objects import RBAC, thing
from framework.whole_cluster.control_plane import eventually
from framework.whole_cluster.policies import create, path, refused_requests, unmet, wait_until_ready
from stage import check

CLOSED = thing("NetworkPolicy", "closed", "shop", "networking.k8s.io/v1")
CLONE = thing("PodTemplate", "worker", "shop")
UNSYNCHRONIZED = [thing("Secret", "login", "shop"), thing("ResourceQuota", "quota", "shop")]
STALE = thing("LimitRange", "stale", "default")


def metadata(cluster, o):
    return cluster.call("GET", path(cluster, o)).get("metadata", {})


def soon(cluster, what, condition):
    check(what, eventually(condition, cluster.patience))


def renamed(policy):
    return policy | {"metadata": {"name": policy["metadata"]["name"] + "-2"}}


def backlog(cluster):
    return cluster.run(stage.BINARY, "triggers", "list")


def set_controllers(cluster, position):
    cluster.run(
        "kubectl",
        "-n",
        "portcullis",
        "annotate",
        "--overwrite",
        "lease",
        "portcullis",
        f"portcullis/controllers={position}",
    )


def rename(cluster, policies):
    before = [metadata(cluster, o)["uid"] for o in (CLOSED, CLONE)]
    for name in ("generate", "cel-generate", "clone", "cel-clone"):
        assert create(cluster, renamed(policies[name])).allowed
        wait_until_ready(cluster, renamed(policies[name]))
        cluster.call("DELETE", path(cluster, policies[name]))
    cluster.call("DELETE", path(cluster, policies["cleanup"]))
    cleanup = renamed(policies["cleanup"])
    cleanup["spec"] = cleanup["spec"] | {"schedule": "@every 1s"}
    assert create(cluster, cleanup).allowed and create(cluster, STALE).allowed
    soon(cluster, "a renamed cleanup policy deletes", lambda: not metadata(cluster, STALE))
    for o, name in ((CLOSED, "generate-2"), (CLONE, "cel-clone-2")):
        soon(
            cluster,
            f"{name} takes its object over",
            lambda o=o, name=name: name in metadata(cluster, o).get("labels", {}).values(),
        )
    check("none was deleted meanwhile", [metadata(cluster, o).get("uid") for o in (CLOSED, CLONE)] == before)


def remove(cluster, policies):
    for name in ("cleanup", "cel-generate", "clone", "cel-clone"):
        cluster.call("DELETE", path(cluster, renamed(policies[name])))


def remove_with_its_grant(cluster, policy):
    role = f"/apis/{RBAC}/v1/clusterroles/portcullis-generate"
    granted = cluster.call("GET", role)["rules"]
    cluster.call("PATCH", role, {"rules": [rule for rule in granted if rule["resources"] != ["networkpolicies"]]})
    cluster.require("the loss of the grant", lambda: unmet(cluster, policy))
    cluster.call("DELETE", path(cluster, policy))
    cluster.require("the removal", lambda: "generate-2" in backlog(cluster))
    old = cluster.replicas()
    cluster.run("kubectl", "-n", "portcullis", "rollout", "restart", "deployment/portcullis-controllers")
    soon(
        cluster,
        "a new leader says what it may not delete",
        lambda: any(
            "cannot delete NetworkPolicy shop/closed" in pod.log.read_text(errors="replace")
            for pod in cluster.replicas()
            if pod not in old
        ),
    )
    soon(cluster, "and lists it", lambda: "generate-2" in backlog(cluster))
    cluster.call("PATCH", role, {"rules": granted})
    cluster.run(stage.BINARY, "triggers", "retry")
    soon(cluster, "the object goes once the grant is back", lambda: not metadata(cluster, CLOSED))


def add_with_a_role(cluster):
    """The controllers watch triggers in all namespaces, which a Role cannot allow."""
    everything = {"apiGroups": [""], "resources": ["secrets", "configmaps"], "verbs": ["*"]}
    accounts = [{"kind": "Group", "name": "system:serviceaccounts:portcullis"}]
    for o in (
        thing("Role", "own", "shop", RBAC + "/v1", rules=[everything]),
        thing("RoleBinding", "own", "shop", RBAC + "/v1", roleRef={"kind": "Role", "name": "own"}, subjects=accounts),
    ):
        assert create(cluster, o).allowed
    for kind, is_viewed in (("Secret", False), ("ServiceAccount", True)):
        made = {"apiVersion": "v1", "kind": "ConfigMap", "name": "note", "namespace": "shop", "data": {"data": {}}}
        rule = {"name": "r", "match": {"any": [{"resources": {"kinds": [kind]}}]}, "generate": made}
        policy = thing("Policy", kind.lower(), "shop", "kyverno.io/v1", spec={"rules": [rule]})
        cluster.require("the policy", lambda policy=policy: create(cluster, policy).allowed)
        wait_until_ready(cluster, policy)
        check(
            f"a Role and a trigger of kind {kind}",
            ("watch" not in unmet(cluster, policy)) == is_viewed,
            unmet(cluster, policy),
        )


def play(cluster, policies):
    start = cluster.audit_log.stat().st_size
    set_controllers(cluster, "on")
    rename(cluster, policies)
    remove(cluster, policies)
    refused = refused_requests(cluster, start)
    check("RBAC has refused nothing of that", not refused, refused)
    remove_with_its_grant(cluster, renamed(policies["generate"]))
    # The grace periods of the policies that were removed earlier are over too.
    check(
        "clones and objects without synchronize outlive their policies",
        all(metadata(cluster, o) for o in (CLONE, *UNSYNCHRONIZED)),
    )
    add_with_a_role(cluster)
