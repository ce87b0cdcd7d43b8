"""A policy that the controllers could not carry out is denied, or gets a warning, when it is written."""

import re

from framework.installation import eventually
from framework.objects import CEL, classic, grant, rules, thing, validating
from stage import check, config_map

SELF = "system:serviceaccount:portcullis:portcullis"
DEPLOYMENT = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "d", "namespace": "shop"}


def matching(kind):
    return {"match": {"any": [{"resources": {"kinds": [kind]}}]}}


def policy(trigger="Namespace", **rule):
    return thing(
        "ClusterPolicy", "p", version="kyverno.io/v1", spec={"rules": [{"name": "r"} | matching(trigger) | rule]}
    )


GENERATE = policy(generate=DEPLOYMENT | {"synchronize": True, "data": {"spec": {}}})
CLEANUP = thing(
    "ClusterCleanupPolicy", "p", version="kyverno.io/v2", spec=matching("Deployment") | {"schedule": "0 0 1 1 *"}
)


def warns(site, o, text):
    def found():
        answer = site.create(o)
        return answer.allowed and text in str(answer.warnings)

    check(f"it is admitted with the warning '{text}'", eventually(found), site.create(o).warnings)


def test_permissions_of_controllers(site):
    site.put(
        *grant("leases", "coordination.k8s.io", "leases", "get update"),
        *grant("journal", "", "secrets", "create patch"),
    )
    replica = site.replica(
        "--controllers=generate,mutate-existing,cleanup,ttl", "--cleanup-account=system:serviceaccount:janitors:one"
    )
    warns(site, config_map("c", labels={"cleanup.kyverno.io/ttl": "10ay"}), "10ay")
    warns(site, config_map("c", labels={"cleanup.kyverno.io/ttl": "2d"}), "the ttl controller lacks permissions")
    site.put(*grant("get", "apps", "deployments", "get"))
    site.expect(
        "generate",
        GENERATE,
        f"{SELF} requires permissions create,update,delete for resource apps/v1/Deployment in namespace shop",
    )
    site.expect(
        "every kind of a cloneList",
        policy(generate={"namespace": "shop", "cloneList": {"namespace": "a", "kinds": ["v1/Secret", "v1/Pod"]}}),
        "get,create for resource v1/Pod",
    )
    mutate = {"targets": [DEPLOYMENT], "patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}}
    site.expect("mutate existing", policy(mutate=mutate), "requires permissions update for resource apps/v1/Deployment")
    warns(
        site,
        thing("DeletingPolicy", "p", version=CEL, spec={"schedule": "0 0 1 1 *", "matchConstraints": rules("pods")}),
        "to delete kind pods",
    )
    replica.proxy.fail("accessreviews", 500)
    warns(site, GENERATE, "cannot check the permissions")
    replica.proxy.heal()
    site.put(*grant("manage", "apps", "deployments", "list create update delete"))
    site.expect("a new role counts at once", GENERATE)
    warns(site, policy("Pod", mutate=mutate), "get,list,watch for resource Pod")
    site.expect(
        "cleanup cannot use that role", CLEANUP, "cleanup controller has no permission to delete kind Deployment"
    )
    site.put(
        *grant(
            "janitors",
            "apps",
            "deployments",
            "list delete",
            {"kind": "Group", "name": "system:serviceaccounts:janitors"},
        )
    )
    site.expect("the groups of its account count", CLEANUP)


def test_the_scope_of_kinds_comes_from_the_cluster(site):
    site.replica()
    audit = {"validate": {"failureAction": "Audit", "pattern": {"metadata": {"labels": {"ticket": "?*"}}}}}
    site.expect("a policy can match Kyverno's own kinds", policy("PolicyException", **audit))
    warns(site, policy("NoSuchKind", **audit), "unable to convert GVK to GVR")
    site.expect("what a subresource holds is no kind", policy("Scale", **audit), "unable to convert GVK to GVR")
    target = {"apiVersion": "kyverno.io/v2", "name": "c", "data": {"spec": {}}}
    site.expect("a cluster-scoped kind needs no namespace", policy(generate=target | {"kind": "ClusterCleanupPolicy"}))
    site.expect(
        "a namespaced kind needs one",
        policy(generate=target | {"kind": "CleanupPolicy"}),
        "target namespace must be set",
    )
    native = validating("native", autogen={"validatingAdmissionPolicy": {"enabled": True}})
    warns(site, native, "stays in force until you delete its binding vpol-native-binding")


def test_policies_that_cannot_work_here(site):
    site.replica("--look-up=configmaps", "--exception-namespace=granted")
    site.namespace("granted")
    warns(site, validating("typo", match=rules("pod")), "spec.matchConstraints.resourceRules: no resource")
    warns(
        site,
        validating("debug", "!has(object.spec.ephemeralContainers)", match=rules("pods")),
        "resources: [pods/ephemeralcontainers]",
    )
    warns(
        site,
        validating("labelled", match=rules("pods/eviction") | {"objectSelector": {"matchLabels": {"a": "b"}}}),
        "never matches pods/eviction",
    )

    def reads(resource):
        return [{"name": "found", "apiCall": {"urlPath": f"/api/v1/{resource}"}}]

    def exception(ns):
        return thing("PolicyException", "e", ns, CEL, spec={"policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}]})

    warns(site, classic("p", context=reads("services")), "cannot read services: --look-up does not allow it")
    warns(site, validating("p", "size(resource.List('v1', 'services', '').items) == 0"), "cannot read services")
    warns(site, exception("default"), "is ignored: its namespace is not in --exception-namespace")
    for fine in (validating("p"), classic("p", context=reads("configmaps")), exception("granted")):
        answer = site.create(fine)
        check(
            "one that works gets no such warning",
            answer.allowed and not re.search("no resource|cannot read|is ignored", str(answer.warnings)),
            answer.warnings,
        )
    answer = site.create(policy(context=reads("services"), generate=DEPLOYMENT | {"data": {"spec": {}}}))
    check("--look-up does not apply to a generate rule", "--look-up" not in str(answer.warnings), answer.warnings)


def test_controllers_that_are_off(site):
    site.replica()
    warns(site, GENERATE, "generate controller, which is not enabled")
    warns(site, CLEANUP, "cleanup controller, which is not enabled")
