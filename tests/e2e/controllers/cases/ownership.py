"""A downstream exists, with one UID, exactly as long as some trigger wants it. Nothing else is deleted."""

import random

from framework.installation import eventually
from framework.objects import thing
from stage import check

from controllers.cases.common import (
    LABEL,
    account,
    becomes,
    data_of,
    generates,
    generating,
    settle,
    start,
    stop,
    stored,
    uid_of,
    writes,
)

V1 = {"v": "1"}
SELECTED = {"selector": {"matchLabels": {"selected": "yes"}}}


def verbs(replica, ns):
    return [verb for verb, _ in writes(replica, f"/{ns}/configmaps")]


def test_shared_downstream(site, ns):
    replica = start(site)
    site.enact(generates("p", ns, V1, SELECTED, name="shared"))
    rng, shared = random.Random(1), thing("ConfigMap", "shared", ns)
    triggers = [account(name, ns, selected="yes") for name in "abcde"]
    site.put(*triggers)
    settle(replica)
    by_uid = {site.get(trigger)["metadata"]["uid"]: trigger for trigger in triggers}
    changes = [(is_down, deletes) for is_down in (False, True) for deletes in (False, True)]
    for is_down, deletes in rng.sample(changes, 4):
        owner = by_uid.pop(site.get(shared)["metadata"]["labels"][LABEL + "trigger-uid"])
        if is_down:
            stop(replica)
        assert (site.remove(owner) if deletes else site.patch(owner, {"metadata": {"labels": None}})).allowed
        if is_down:
            replica.start()
        # A new leader may first wait for the grace period, which `settle` does not cover.
        becomes(
            "it names a trigger that is left",
            lambda: site.get(shared)["metadata"].get("labels", {}).get(LABEL + "trigger-uid") in by_uid,
            True,
        )
        settle(replica)
        check(
            f"another trigger takes it over (down: {is_down}, deleted: {deletes})", "DELETE" not in verbs(replica, ns)
        )
    site.remove(*by_uid.values())
    becomes("it goes with the last trigger", lambda: stored(site, shared), None)


def test_edited_labels_and_copies(site, ns):
    replica = start(site)
    policy = generates("p", ns, V1)
    site.enact(policy)
    site.put(*(account(name, ns) for name in "abcd"))
    settle(replica)
    for name, uid in zip("abc", (None, "unknown", site.get(account("d", ns))["metadata"]["uid"]), strict=True):
        assert site.patch(
            thing("ConfigMap", f"p-{name}", ns),
            {"metadata": {"labels": {LABEL + "trigger-uid": uid}}, "data": {"v": "edited"}},
        ).allowed
    becomes("an edit of the link is undone", lambda: [data_of(site, f"p-{name}", ns) for name in "abc"], [V1] * 3)
    settle(replica)
    check("in place", "DELETE" not in verbs(replica, ns))
    site.put(
        *(
            thing(
                "ConfigMap",
                f"copy-{name}",
                ns,
                data=V1,
                labels=site.get(thing("ConfigMap", f"p-{name}", ns))["metadata"]["labels"],
            )
            for name in "ab"
        )
    )
    for name, cause in (("a", account("a", ns)), ("b", policy)):
        site.remove(cause)
        becomes(f"the downstream goes with its {cause['kind']}", lambda name=name: data_of(site, f"p-{name}", ns), None)
        settle(replica)
        check("a user's copy stays", data_of(site, f"copy-{name}", ns) == V1)


def test_a_foreign_trigger_uid_deletes_nothing(site, ns):
    replica = start(site)
    site.enact(generates("p", ns, V1))
    site.put(account("a", ns))
    becomes("it generates", lambda: data_of(site, "p-a", ns), V1)
    settle(replica)
    uid = uid_of(site, thing("ConfigMap", "p-a", ns))
    repair = f"/namespaces/{ns}/configmaps/p-a?fieldManager"
    replica.proxy.fail(repair, 500)
    site.patch(thing("ConfigMap", "p-a", ns), {"metadata": {"labels": {"generate.kyverno.io/trigger-uid": "unknown"}}})
    check(
        "it stays while it cannot be repaired",
        not eventually(lambda: any(call[0] == "DELETE" for call in writes(replica, "/configmaps/p-a")), 10),
    )
    replica.proxy.heal()
    check("it is the same object", uid_of(site, thing("ConfigMap", "p-a", ns)) == uid)


def test_rules_that_read_their_downstreams(site, ns):
    replica = start(site)
    site.enact(
        generates(
            "absent",
            ns,
            V1,
            rule={
                "context": [
                    {
                        "name": "all",
                        "apiCall": {
                            "urlPath": f"/api/v1/namespaces/{ns}/configmaps",
                            "jmesPath": "items[].metadata.name",
                        },
                    }
                ],
                "preconditions": {"all": [{"key": "absent-a", "operator": "AnyNotIn", "value": "{{all}}"}]},
            },
        ),
        generating(
            "counts",
            ns,
            f"{{'n': string(size(resource.List('v1', 'configmaps', '{ns}').items)), 'r': random('[a-z]{{9}}')}}",
        ),
    )
    site.put(account("a", ns))
    settle(replica)
    site.patch(account("a", ns), account("a", ns, unrelated="label"))
    settle(replica, timers=2, patience=30)
    check(
        "create-if-absent survives an update of the trigger",
        data_of(site, "absent-a", ns) == V1 and "DELETE" not in verbs(replica, ns),
    )
    check(
        "a rule does not react to its own writes",
        data_of(site, "counts-a", ns)["n"] in ("0", "1") and len(verbs(replica, ns)) <= 3,
        verbs(replica, ns),
    )


def test_condition_with_another_lookup(site, ns):
    start(site)
    site.put(thing("ConfigMap", "allowed", ns, data={"team": "a"}, labels={LABEL + "policy-name": "another"}))
    site.enact(
        generates(
            "p",
            ns,
            V1,
            rule={
                "context": [{"name": "allowed", "configMap": {"name": "allowed", "namespace": ns}}],
                "preconditions": {
                    "all": [
                        {
                            "key": "{{request.object.metadata.labels.team}}",
                            "operator": "Equals",
                            "value": "{{allowed.data.team}}",
                        }
                    ]
                },
            },
        )
    )
    site.put(account("a", ns, team="a"))
    becomes("it generates", lambda: data_of(site, "p-a", ns), V1)
    site.patch(account("a", ns), account("a", ns, team="b"))
    becomes("the downstream goes when the trigger stops qualifying", lambda: data_of(site, "p-a", ns), None)


def test_renamed_policy(site, ns):
    replica = start(site)
    site.put(account("a", ns))
    old, new = (generates(name, ns, {"by": name}, name="made", generateExisting=True) for name in ("old", "new"))
    for policy in (old, new):
        site.enact(policy)
        settle(replica)
    site.remove(old)
    becomes("the new rule generates once the name is free", lambda: data_of(site, "made", ns), {"by": "new"})


def test_downstreams_of_requests(site, ns):
    replica = start(site)
    site.enact(
        generates("status", ns, V1, {"kinds": ["Service/status"]}),
        generates("old", ns, {"v": "{{request.oldObject.kind || '1'}}"}, SELECTED),
    )
    service = thing("Service", "a", ns, spec={"type": "LoadBalancer", "ports": [{"port": 80}]})
    site.put(service, account("a", ns, selected="yes"))
    site.patch(service, {"status": {"loadBalancer": {"ingress": [{"hostname": "x"}]}}}, "/status")
    becomes("both generate", lambda: [data_of(site, name, ns) for name in ("status-a", "old-a")], [V1, V1])
    stop(replica)
    replica = start(site, "--resync-interval=3s")
    assert eventually(lambda: sum("serviceaccounts/a" in target for _, target in replica.proxy.calls) >= 4)
    check("a resync keeps them", not verbs(replica, ns), verbs(replica, ns))
    site.patch(account("a", ns), account("a", ns, selected="no"))
    becomes("a rule that reads oldObject follows the trigger's labels", lambda: data_of(site, "old-a", ns), None)


def test_a_tenant_cannot_mutate_what_the_cluster_generates(site, ns):
    def tenants(name, kind, **mutate):
        rule = {
            "name": "r",
            "match": {"any": [{"resources": {"kinds": [kind]}}]},
            "mutate": mutate | {"patchStrategicMerge": {"data": {name: "changed"}}},
        }
        return thing("Policy", name, ns, "kyverno.io/v1", spec={"rules": [rule]})

    replica = start(site)
    site.enact(
        generates("p", ns, V1, {"names": ["a"]}, synchronize=False),
        tenants("admitted", "ConfigMap"),
        tenants("existing", "Secret", targets=[{"apiVersion": "v1", "kind": "ConfigMap", "namespace": ns}]),
    )
    site.put(account("a", ns))
    becomes("the generated object is not mutated", lambda: data_of(site, "p-a", ns), V1)
    site.put(
        thing("ConfigMap", "own", ns, data=V1, labels=site.get(thing("ConfigMap", "p-a", ns))["metadata"]["labels"]),
        thing("Secret", "trigger", ns),
    )
    becomes(
        "its labels do not exempt another object",
        lambda: data_of(site, "own", ns),
        V1 | {"admitted": "changed", "existing": "changed"},
    )
    settle(replica)
    check(
        "it is no target either",
        data_of(site, "p-a", ns) == V1 and "a cluster-wide policy generates it" in replica.log(),
    )


def test_a_tenant_cannot_raise_a_quota_through_its_status(site, ns):
    def spec(resource):
        match = {"any": [{"resources": {"kinds": ["ResourceQuota/status"]}}]}
        return {
            "background": False,
            "rules": [
                {
                    "name": "r",
                    "match": match,
                    "mutate": {"patchStrategicMerge": {"status": {"hard": {resource: "100"}}}},
                }
            ],
        }

    start(site)
    site.put(quota := thing("ResourceQuota", "quota", ns, spec={"hard": {"pods": "1", "secrets": "1"}}))
    site.enact(
        thing("Policy", "tenant", ns, "kyverno.io/v1", spec=spec("pods")),
        thing("ClusterPolicy", "operator", version="kyverno.io/v1", spec=spec("secrets")),
    )
    written = site.api.req(
        "PATCH", site.api.obj_path(quota) + "/status", {"status": quota["spec"]}, ctype="application/merge-patch+json"
    )[2]
    check(
        "only the cluster-wide policy mutates the status",
        written["status"]["hard"] == {"pods": "1", "secrets": "100"},
        written,
    )
