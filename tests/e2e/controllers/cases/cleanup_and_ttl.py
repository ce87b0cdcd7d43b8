"""Cleanup and TTL delete only what was meant, and the warnings say what the controllers do."""

from admission.cases.permissions import warns
from framework.objects import grant, thing, validating
from stage import check, definition, eventually, require

from controllers.cases.common import becomes, generates, settle, start, stored
from controllers.cases.reports_and_events import TTL

JANITOR = {"kind": "User", "name": "janitor"}
EXPIRED = {TTL: "2020-01-01"}


def cleans(ns, *kinds):
    match = {"any": [{"resources": {"kinds": list(kinds)}}]}
    return thing("CleanupPolicy", "tidy", ns, "kyverno.io/v2", spec={"schedule": "@every 1s", "match": match})


def is_deleted(site, o):
    found = stored(site, o)
    return not found or "deletionTimestamp" in found["metadata"]


def test_cleanup_leaves_namesake_kinds(site, ns):
    def define(group, kind):
        site.define(definition(group, kind, kind.lower() + "s", "Namespaced"))
        return thing(kind, "old", ns, group + "/v1")

    namesake, backup, workload = (define("a.example.com", kind) for kind in ("Secret", "Backup", "Workload"))
    secret = thing("Secret", "old", ns)
    policy = cleans(ns, "Secret", "Backup", "Workload")
    site.put(*grant("all", "*", "*", "delete"), namesake, backup, workload, secret, policy)
    replica = site.replica("--controllers=cleanup", "--shutdown-delay=0s")
    check(
        "the built-in kind and the only custom one go",
        eventually(lambda: is_deleted(site, secret) and is_deleted(site, backup)),
    )
    check(
        "a built-in kind that is not served is no silent success",
        eventually(lambda: "as in a.example.com/v1/Workload" in replica.log()),
    )
    other = define("b.example.com", "Backup")
    question = "name its group, as in a.example.com/v1/Backup or b.example.com/v1/Backup"
    require(
        "a run that asks for the group",
        lambda: any(question in line and "background work failed" in line for line in replica.log().splitlines()),
    )
    warns(site, cleans("default", "Backup"), question)
    site.put(backup, other, secret)
    runs = replica.log().count("a cleanup policy ran")
    require("a whole run", lambda: replica.log().count("a cleanup policy ran") > runs + 1)
    check("the policy's other kinds still go", is_deleted(site, secret))
    check("nothing is deleted on a guess", not any(is_deleted(site, o) for o in (namesake, backup, other, workload)))


def test_a_misreading_deletes_nothing(site, ns):
    def policy(name, resources=None, **spec):
        match = {"any": [{"resources": {"kinds": ["ConfigMap"], "names": [name]} | (resources or {})}]}
        return thing(
            "ClusterCleanupPolicy", name, None, "kyverno.io/v2", spec={"schedule": "@every 1s", "match": match} | spec
        )

    def unless_found(name):
        call = {"urlPath": f"/api/v1/namespaces/{ns}/services/{name}-owner", "jmesPath": "kind", "default": "none"}
        conditions = {"all": [{"key": "{{ owner }}", "operator": "Equals", "value": "none"}]}
        return policy(name, context=[{"name": "owner", "apiCall": call}], conditions=conditions)

    goes = [thing("ConfigMap", "absent", ns), thing("ConfigMap", "due", ns, labels={TTL: "1s"})]
    stays = [
        thing("ConfigMap", "emptied", ns),
        thing("ConfigMap", "unknown", ns),
        thing("ConfigMap", "misread", ns, labels={TTL: "2.0d"}),
    ]
    replica = start(site, "--look-up=services")
    replica.proxy.fail("unknown-owner", 403)
    site.put(*stays, *goes, policy("emptied", {"namespaces": []}), unless_found("unknown"), unless_found("absent"))
    becomes("a 404 and a whole TTL delete", lambda: [is_deleted(site, o) for o in goes], [True, True])
    require("the error of the failed lookup", lambda: '"subject":"ClusterCleanupPolicy unknown"' in replica.log())
    for o in stays:
        check(f"{o['metadata']['name']} stays", not is_deleted(site, o))


def expire(site, replica, o):
    """Creates the object, and returns its warnings and whether its label has deleted it."""
    probe = thing("ServiceAccount", "probe", "default", labels=EXPIRED)
    require("the check of labels", lambda: site.create(probe).warnings)
    answer = site.create(o, dry=False)
    assert answer.allowed, answer
    require("the controller's decision", lambda: is_deleted(site, o) or f"may not delete {o['kind']} " in replica.log())
    return str(answer.warnings), is_deleted(site, o)


def test_a_ttl_label_deletes_unless_it_gets_the_warning(site, ns):
    cases = [
        (thing("Secret", "a", ns), "list watch delete", True),
        (thing("ConfigMap", "a", ns), "list delete", False),
        (thing("Namespace", ns + "-a"), "list delete", False),
        (thing("Lease", "a", ns, "coordination.k8s.io/v1"), "watch delete", False),
    ]
    site.put(*grant("spaces", "", "namespaces", "delete"))
    for o, verbs, _ in cases:
        resource = o["kind"].lower() + "s"
        site.put(*grant(resource, "*", resource, verbs, JANITOR))
    replica = start(site, "--cleanup-account=janitor")
    for o, verbs, is_enough in cases:
        o["metadata"]["labels"] = EXPIRED
        warnings, is_gone = expire(site, replica, o)
        check(
            f"{verbs} on a {o['kind']}", is_gone == is_enough == ("has no effect" not in warnings), (is_gone, warnings)
        )


def test_namespaces_expire_as_in_kyverno(site, ns):
    site.put(*grant("spaces", "", "namespaces", "delete"), *grant("janitor", "", "*", "list delete", JANITOR))
    replica = start(site, "--cleanup-account=janitor", "--kyverno-compat")
    warnings, is_gone = expire(site, replica, thing("Namespace", ns + "-a", labels=EXPIRED))
    check("the Namespace goes, as announced", is_gone and "will delete this Namespace" in warnings, warnings)
    warnings, is_gone = expire(site, replica, thing("Secret", "a", ns, labels=EXPIRED))
    check("other kinds stay", not is_gone and "has no effect" in warnings, warnings)


def test_only_own_roles_cause_access_reviews(site, ns):
    def reviews():
        return {target for _, target in replica.proxy.calls[first:] if "/authorization.k8s.io/" in target}

    replica = start(site, "--look-up=example.com/widgets")
    reader = validating("reader", "resource.List('example.com/v1', 'widgets', '').size() > 0")
    site.enact(generates("p", ns, {"v": "1"}))
    check("a lookup of a missing resource gets a warning", "has no such resource" in str(site.create(reader).warnings))
    settle(replica, timers=1)
    first = len(replica.proxy.calls)
    site.put(*grant("theirs", "", "pods", "get", JANITOR))
    settle(replica, timers=2)
    # The TTL controller also reviews its rules once a minute.
    check("another user's role causes none", not any("accessreviews" in one for one in reviews()), reviews())
    site.put(*grant("ours", "", "pods", "get", {"kind": "Group", "name": "system:serviceaccounts:portcullis"}))
    becomes("a role of its group causes those for the status and for TTL", lambda: len(reviews()), 2)
