"""A requester has the roles that the cluster's bindings give in the namespace of the request."""

from framework.installation import Site, eventually
from framework.objects import RBAC, classic, grant, thing, validating
from stage import check, config_map

DANA = {"kind": "User", "name": "dana"}


def role_binding(namespace: str, kind: str, role: str) -> dict:
    return thing("RoleBinding", role, namespace, RBAC + "/v1", roleRef={"kind": kind, "name": role}, subjects=[DANA])


def expect(site: Site, what: str, namespace: str, text: str) -> None:
    def answer() -> str:
        made = site.create(config_map("c", namespace), user={"username": "dana"})
        return " ".join(made.message.split()) or "admitted"

    check(what, eventually(lambda: text in answer()), answer())


def test_excluded_cluster_role(site: Site) -> None:
    site.namespace("sandbox")
    site.put(*grant("writer", "", "configmaps", "create", DANA))
    site.replica("--exclude-cluster-roles=cluster-admin")
    site.enact(validating("guard"))
    expect(site, "the policy denies", "sandbox", "guard says no")
    site.put(owner := role_binding("sandbox", "ClusterRole", "cluster-admin"))
    expect(site, "a RoleBinding exempts in its namespace", "sandbox", "admitted")
    expect(site, "... and in no other", "default", "guard says no")
    site.remove(owner)
    expect(site, "... until it is deleted", "sandbox", "guard says no")


def test_roles_in_variables(site: Site) -> None:
    site.namespace("own")
    site.put(
        *grant("writer", "", "configmaps", "create", DANA),
        role_binding("own", "ClusterRole", "view"),
        role_binding("own", "Role", "lead"),
    )
    site.replica()
    roles = "[request.roles, request.clusterRoles][] | [?@ == 'system:basic-user' || !starts_with(@, 'system:')]"
    site.enact(classic("shows", {"message": "<{{ join('+', " + roles + ") }}>", "deny": {}}))
    expect(site, "in the namespace of the bindings", "own", "<own:lead+system:basic-user+view+writer>")
    expect(site, "in another namespace", "default", "<own:lead+system:basic-user+writer>")
    builtin = site.get(thing("ClusterRoleBinding", "system:basic-user", version=RBAC + "/v1"))
    site.remove(builtin)
    expect(site, "a deleted built-in binding gives no role", "default", "<own:lead+writer>")
    del builtin["metadata"]["resourceVersion"]
    site.must_create(builtin)
