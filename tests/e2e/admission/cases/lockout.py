"""No lock-out, and the exemptions that an operator chooses."""

import json

from framework.installation import CONFIGURATIONS, eventually
from framework.objects import classic, deny, rules, thing, validating
from stage import check, config_map

CHANGES = ["CREATE", "UPDATE", "DELETE"]


def test_invalid_policies(site):
    locked = {"all": [{"key": "{{ request.object.metadata.name }}", "operator": "Equals", "value": "locked"}]}
    broken = classic("broken", deny("{{ nonsense( }}", "Equals", 1), preconditions=locked)
    owners = {"=(ownerReferences)": [{"name": "!forbidden"}, {"kind": "Ignored"}]}
    mistaken = classic("mistaken", {"pattern": {"metadata": {"name": "!mistaken"} | owners}})
    site.put(broken, mistaken)
    site.replica()
    site.enact(validating("good", "true"))
    site.expect("a provable mistake is rejected", mistaken | {"metadata": {"name": "copy"}}, "is never checked")
    site.expect("a policy that was stored with one is enforced", config_map("mistaken"), "/metadata/name/")
    edit = site.patch(mistaken, {"spec": {"failurePolicy": "Ignore"}})
    check("... and can be edited", edit.allowed, edit)
    owners["=(ownerReferences)"].append({"uid": "ignored"})
    edit = site.patch(mistaken, {"spec": {"rules": mistaken["spec"]["rules"]}})
    check("... but not get another", not edit.allowed and "is never checked" in edit.message, edit)
    site.expect("an invalid policy is rejected", validating("typo", "oldObjet.a"), "oldObjet")
    edit = site.patch(validating("good"), {"spec": {"validations": [{"expression": "oldObjet.a"}]}})
    check("so is an edit that breaks a valid one", not edit.allowed and "oldObjet" in edit.message, edit)
    site.expect(
        "so is an invalid exception",
        thing(
            "PolicyException",
            "e",
            "default",
            "policies.kyverno.io/v1",
            spec={
                "policyRefs": [{"name": "good", "kind": "ValidatingPolicy"}],
                "matchConditions": [{"name": "a", "expression": "objet.a"}],
            },
        ),
        "objet",
    )
    site.expect("one that was stored earlier fails closed", config_map("locked"), "failurePolicy")
    site.expect("... within its preconditions", config_map("other"))
    conditions = eventually(lambda: site.get(broken).get("status", {}).get("conditions"))
    check("... and its status says so", conditions and conditions[0]["status"] == "False", conditions)


def test_policies_can_be_repaired(site):
    for match in (rules("*/*", "*", CHANGES), rules("validatingpolicies", "policies.kyverno.io", CHANGES)):
        for is_down in (False, True):
            first, second, plain = (
                validating("first", match=match),
                validating("second", match=match),
                validating("plain"),
            )
            site.put(first, second, plain)
            replica = site.replica()
            site.wait_ready(first, second)
            is_guarded = match["resourceRules"][0]["resources"] != ["*/*"]
            check("only a policy that names policies guards them", site.remove(plain).allowed != is_guarded)
            if is_down:
                replica.kill()
            answers = [
                site.patch(first, {"spec": {"validations": [{"expression": "1 > 2"}]}}),
                site.remove(first),
                site.remove(second),
            ]
            check(
                f"repair and deletion, down={is_down}, {match}",
                all(a.allowed for a in answers),
                list(map(str, answers)),
            )
            site.reset()


def test_a_guard_goes_with_its_collection(site):
    """The namespace controller deletes whole collections, and such requests have no name."""
    guard = validating("guard", match=rules("validatingpolicies", "policies.kyverno.io", ["DELETE"]))
    site.put(guard)
    site.replica()
    site.wait_ready(guard)
    status, answer = site.api.req("DELETE", site.api.obj_path(guard).removesuffix("/guard"))[:2]
    check("the guard is deleted", status == 200, answer)


def test_wildcards(site):
    replica = site.replica()
    site.enact(classic("all", match={"kinds": ["*"]}))
    site.expect("the wildcard works", thing("Node", "n"), "all says no")
    event = thing("Event", "e", "default", involvedObject={"namespace": "default"})
    site.expect("it leaves Events alone", event)
    path = site.registered()[0]["clientConfig"]["service"]["path"]
    for kind, group in (("TokenReview", "authentication"), ("SubjectAccessReview", "authorization")):
        answer = replica.review(thing(kind, "r", version=f"{group}.k8s.io/v1"), kind.lower() + "s", path)
        check(f"... and {kind}s", answer == "allowed", answer)
    site.patch(classic("all"), {"spec": classic("all", match={"kinds": ["Event"]})["spec"]})
    site.wait_ready(classic("all"))
    site.expect("a policy that names them sees them", event, "all says no")
    annotations = site.api.req("GET", CONFIGURATIONS % "validating")[2]["metadata"]["annotations"]
    check("AKS is told to leave the webhooks alone", annotations["admissions.enforcer/disabled"] == "true", annotations)


def test_filters_and_kyverno_config(site):
    namespaces = thing("Namespace", "kyverno"), thing("Namespace", "skipped", labels={"skip": "yes"})
    selector = {"namespaceSelector": {"matchExpressions": [{"key": "skip", "operator": "DoesNotExist"}]}}
    config = config_map(
        "kyverno",
        "kyverno",
        resourceFilters="[ConfigMap,*,free-*]",
        excludeGroups="ops",
        excludeUsernames="!intern",
        matchConditions="[",
        webhooks=json.dumps(selector),
        defaultRegistry="mirror.example.com",
        webhookLabels='{"team": "platform"}',
    )
    image = classic("image", {"message": "{{ image_normalize('web') }}", "deny": {}}, match={"kinds": ["Secret"]})

    def member(name):
        return {"username": name, "groups": ["ops", "system:masters"]}

    site.put(*namespaces, config)
    site.replica("--resource-filters=[ConfigMap,default,flagged]", "--exclude-usernames=robot-*")
    site.enact(validating("never"))
    site.expect("the ConfigMap needs --kyverno-compat", config_map("free-1"), "never says no")
    site.expect("--resource-filters", config_map("flagged"))
    site.expect("--exclude-usernames", config_map("c"), user=member("robot-1"))
    site.reset()

    site.put(*namespaces, config)
    replica = site.replica("--kyverno-compat")
    site.enact(validating("never"), image)
    site.expect("Kyverno's webhook name", config_map("c"), '"vpol.validate.kyverno.svc-fail" denied')
    site.expect("resourceFilters", config_map("free-1"))
    site.expect("excludeGroups", config_map("c"), user=member("someone"))
    site.expect("a cancelled exemption", config_map("c"), "never says no", user=member("intern"))
    site.expect("webhooks", config_map("c", "skipped"))
    site.expect("defaultRegistry", thing("Secret", "s", "default"), "mirror.example.com/web:latest")
    check(
        "webhookLabels",
        site.api.req("GET", CONFIGURATIONS % "validating")[2]["metadata"]["labels"].get("team") == "platform",
    )
    check("an invalid setting is reported", "data.matchConditions" in replica.log(), replica.log()[-1000:])
    idle = "[ConfigMap] [ConfigMap,default] [ConfigMap, *, *] [ConfigMap,*,*,*] [[ConfigMap,*,kept]"
    site.patch(config, {"data": {"resourceFilters": idle, "defaultRegistry": "mirror.example.com:5000"}})
    check(
        "a change needs no restart, and a filter that matches nothing in Kyverno exempts nothing",
        eventually(lambda: site.create(config_map("free-1")).is_denied_by("never")),
    )
    site.expect("the filter beside those", config_map("kept"))
    site.expect("a defaultRegistry that Kyverno ignores", thing("Secret", "s", "default"), "docker.io/web:latest")
    check("... is reported", "data.defaultRegistry" in replica.log(), replica.log()[-1000:])
