"""More kinds than a replica may watch, and kinds whose schemas it keeps compressed."""

from admission.cases.schemas import ADD_PART, GROUP, machine, machines
from framework.installation import eventually
from framework.objects import grant, mutating, rules, thing, validating
from stage import check, definition

from controllers.cases.common import ALL, becomes, data_of, generates, settle, start, stored
from controllers.cases.reports_and_events import TTL, results

POLLED = "portcullis_controller_polled_resources"


def test_kinds_beyond_the_watch_limit(site, ns):
    def gadget(name, **labels):
        return thing("Gadget", name, ns, "late.example.com/v1", labels=labels)

    def calls(part):
        return [target for _, target in replica.proxy.calls if "/gadgets?" in target and part in target]

    # This much memory allows 64 watches, which the wildcard and the TTL controller use up.
    replica = site.replica(ALL, "--shutdown-delay=0s", "--resync-interval=3s", memory="32MiB")
    settle(replica)
    check("nothing is polled below the limit", replica.metric(POLLED) == 0)
    here = [{"name": "here", "expression": "object.kind == 'Gadget'"}]
    site.put(
        validating(
            "all",
            "object.metadata.name != 'bad'",
            match=rules("*", "*"),
            validationActions=["Audit"],
            matchConditions=here,
        )
    )
    check("polling is shown", eventually(lambda: replica.metric(POLLED) > 0 and "some are polled" in replica.log()))

    site.put(*grant("gadgets", "late.example.com", "gadgets", "delete"))
    site.define(definition("late.example.com", "Gadget", "gadgets", "Namespaced"))
    assert eventually(lambda: len(calls("labelSelector")) >= 2), calls("")
    check("the new kind is listed again and again, and not watched", not calls("watch=1"), calls(""))
    site.put(gadget("bad"), expired := gadget("expired", **{TTL: "2020-01-01"}))
    becomes("its expired object is deleted", lambda: stored(site, expired), None)
    becomes("its violation is reported", lambda: results(site, ns).get("bad"), ["fail"])
    check(
        "with objects, it takes the watches of empty kinds",
        eventually(lambda: len({"labelSelector" in call for call in calls("watch=1")}) == 2),
    )

    site.enact(generates("made", ns, {"v": "1"}, generateExisting=True))
    site.put(thing("ServiceAccount", "trigger", ns))
    becomes("generate rules still work", lambda: data_of(site, "made-trigger", ns), {"v": "1"})


def test_targets_are_merged_by_their_crd(site, ns):
    site.define(machines())
    site.put(*grant("machines", GROUP, "machines", "update patch"), machine("a"))
    start(site)
    site.enact(
        mutating(
            "adds",
            ADD_PART,
            match=rules("serviceaccounts"),
            evaluation={"mutateExisting": {"enabled": True}},
            targetMatchConstraints=rules("machines", GROUP),
        )
    )
    site.put(thing("ServiceAccount", "trigger", ns))
    becomes("the target keeps its item", lambda: site.get(machine())["parts"], machine("a", "b")["parts"])
