"""Triggers that are written in another API version than the one that a rule names."""

import itertools

import stage
from framework.objects import thing

from controllers.cases.common import ALL, data_of, generates
from controllers.cases.labels import namespaced
from controllers.cases.recorded_requests import work_off_requests

VERSIONS = ("v1", "v2")
OTHER_VERSIONS = ("v3", "v4", "v5", "v6")
# So many webhooks are for tenants with equal rules, and as many for those that name equal versions.
TENANT_WEBHOOKS = 24


def noting(name, ns, *versions, tenant=False):
    """A policy that notes the version in which it sees the deletion of a Gadget."""
    kinds = [f"example.com/{version}/Gadget" for version in versions]
    seen = {"seen": "{{request.oldObject.apiVersion}}"}
    policy = generates(name, ns, seen, {"kinds": kinds, "operations": ["DELETE"]}, synchronize=False)
    return namespaced(policy, ns) if tenant else policy


def start_with_tenants(site, count):
    """Each tenant needs another webhook. They get them first, because namespaces do so in alphabetical order."""
    served = VERSIONS + OTHER_VERSIONS
    definition = stage.definition("example.com", "Gadget", "gadgets", "Namespaced")
    versions = definition["spec"]["versions"]
    versions += [versions[0] | {"name": name, "storage": False} for name in served[1:]]
    site.define(definition)
    choices = [one for size in (2, 3, 4) for one in itertools.combinations(served, size)]
    for i in range(count):
        site.namespace(f"a{i}")
        site.put(noting("p", f"a{i}", *choices[i], tenant=True))
    return site.replica(ALL, "--controllers-role=webhook")


def create_and_delete(site, ns, version):
    gadget = thing("Gadget", version, ns, f"example.com/{version}")
    site.put(gadget)
    return site.remove(gadget)


def test_rules_get_a_request_in_their_version(site, ns):
    start_with_tenants(site, TENANT_WEBHOOKS)
    for named in VERSIONS:
        site.enact(noting(f"cluster-{named}", ns, named), noting(f"tenant-{named}", ns, named, tenant=True))
    for written in VERSIONS:
        assert create_and_delete(site, ns, written).allowed
    work_off_requests(site)
    for owner, named, written in itertools.product(("cluster", "tenant"), VERSIONS, VERSIONS):
        found = data_of(site, f"{owner}-{named}-{written}", ns)
        stage.check(
            f"the {owner}'s rule for {named} runs for a request in {written}",
            found == {"seen": f"example.com/{named}"},
            found,
        )


def test_unconverted_triggers_are_not_lost_silently(site, ns):
    """All webhooks for tenants are taken, so the API server converts nothing for these two."""
    replica, lenient = start_with_tenants(site, 2 * TENANT_WEBHOOKS), ns + "-ignore"
    site.namespace(lenient)
    site.namespace("neighbour")
    for mode, place in ("Fail", ns), ("Ignore", lenient):
        policies = [
            noting(mode.lower(), where, named, tenant=True) for where, named in (("neighbour", "v1"), (place, "v2"))
        ]
        for policy in policies:
            policy["spec"]["failurePolicy"] = mode
        site.enact(*policies)
    why = "it names another version"
    for place, named in ("neighbour", "v1"), (ns, "v2"):
        answer = create_and_delete(site, place, named)
        stage.check("a request in the named version is admitted", answer.allowed, answer)
    stage.check("without a warning", why not in replica.log())
    answer = create_and_delete(site, lenient, "v1")
    stage.check(
        "Ignore admits another version, and logs it",
        answer.allowed and stage.eventually(lambda: why in replica.log()),
        answer,
    )
    answer = create_and_delete(site, ns, "v1")
    stage.check("Fail rejects it", why in answer.message, answer)
    widened = noting("fail", ns, "*", tenant=True)
    assert site.remove(widened).allowed
    site.enact(widened)
    assert site.remove(thing("Gadget", "v1", ns, "example.com/v1")).allowed
    work_off_requests(site)
    found = data_of(site, "fail-v1", ns)
    stage.check("a rule for all versions runs", found == {"seen": "example.com/v1"}, found)
