"""Writes objects into a whole cluster, and reads what their status and the audit log say."""

from stage import AuditReader

ONE_REPLICA = ("--set=replicas=1", "--set=autoscaling.enabled=false", "--set=arguments={--shutdown-delay=0s}")


def collection(cluster, o):
    """The path of the object's kind, in its namespace or else in `default`. No object can be created at the path of an unknown kind."""
    base = ("/apis/" if "/" in o["apiVersion"] else "/api/") + o["apiVersion"]
    for resource in cluster.call("GET", base).get("resources", []):
        if resource["kind"] == o["kind"] and "/" not in resource["name"]:
            scope = f"/namespaces/{o['metadata'].get('namespace', 'default')}" if resource["namespaced"] else ""
            return f"{base}{scope}/{resource['name']}"
    return f"{base}/unknown"


def path(cluster, o):
    return f"{collection(cluster, o)}/{o['metadata']['name']}"


def create(cluster, o, dry=False):
    return cluster.request("POST", collection(cluster, o) + ("?dryRun=All" if dry else ""), o)


def conditions(cluster, policy):
    status = cluster.call("GET", path(cluster, policy)).get("status", {})
    return status.get("conditionStatus", status).get("conditions", [])


def wait_until_ready(cluster, policy):
    cluster.require(
        policy["metadata"]["name"], lambda: any(one["status"] == "True" for one in conditions(cluster, policy))
    )


def unmet(cluster, policy):
    return "".join(
        one["message"]
        for one in conditions(cluster, policy)
        if (one["type"], one["status"]) == ("RequirementsMet", "False")
    )


def refused_requests(cluster, offset):
    """The verbs and resources that RBAC has refused to Portcullis since the audit log had this size."""
    return {
        (event["verb"], event.get("objectRef", {}).get("resource"))
        for event in AuditReader(cluster.audit_log, offset).new_entries()
        if "system:serviceaccounts:portcullis" in event["user"].get("groups", [])
        and event.get("annotations", {}).get("authorization.k8s.io/decision") == "forbid"
    }
