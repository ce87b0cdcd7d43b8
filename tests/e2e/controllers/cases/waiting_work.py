"""The work for a report ends with its object, and one kind that fails delays no other."""

from framework.objects import classic, rules, thing, validating
from stage import check, require

from controllers.cases.common import becomes, pause, settle, start
from controllers.cases.reports_and_events import audit, results

QUEUED = "portcullis_controller_queued"


def test_a_failing_kind_stops_no_other_scan(site, ns):
    live = {"namespaceSelector": {"matchLabels": {"stage": "live"}}}
    site.put(
        thing("ConfigMap", "c", ns),
        thing("LimitRange", "l", ns),
        validating("maps", match=live, validationActions=["Audit"]),
        validating("limits", match=rules("limitranges"), validationActions=["Audit"]),
    )
    replica = site.replica("--controllers=reports", "--shutdown-delay=0s", "--resync-interval=1s")
    becomes("the first scan", lambda: results(site, ns), {"l": ["fail"]})
    replica.proxy.fail("/limitranges?limit", 500)
    require("a scan that fails", lambda: replica.metric("portcullis_controller_scan_problems"))
    replica.proxy.fail("/limitranges?limit", "hang")
    # Only the periodic scan notices the labels of a Namespace.
    site.patch(thing("Namespace", ns), {"metadata": {"labels": {"stage": "live"}}})
    becomes("the other kind is scanned again", lambda: results(site, ns).get("c"), ["fail"])
    replica.proxy.heal()
    becomes("the kind recovers", lambda: replica.metric("portcullis_controller_scan_problems"), 0)


def test_a_pause_keeps_work_only_for_what_exists(site, ns):
    replica = start(site)
    mutation = {"patchStrategicMerge": {"metadata": {"labels": {"seen": "yes"}}}}
    site.enact(audit(ns), classic("label", match={"names": ["stays"]}, mutate=mutation))
    settle(replica)
    pause(site, replica)
    passing = [thing("ConfigMap", f"c{number}", ns) for number in range(10)]
    site.put(thing("ConfigMap", "stays", ns), *passing)
    becomes("each object waits", lambda: replica.metric(QUEUED), 11)
    for o in passing:
        site.remove(o)
    becomes("a deleted one does not", lambda: replica.metric(QUEUED), 1)
    site.enact(validating("later", match=rules("limitranges")))
    pause(site, replica, position="on")
    becomes(
        "a result outlives the policies that it was found with", lambda: results(site, ns), {"stays": ["pass", "pass"]}
    )


def test_a_deleted_namespace_is_no_lost_work(site, ns):
    def refuse_report(name):
        first = len(replica.proxy.calls)
        site.put(thing("ConfigMap", name, ns))
        require(
            "the write",
            lambda: any(verb == "POST" and "policyreports" in target for verb, target in replica.proxy.calls[first:]),
        )
        settle(replica)
        return replica.metric("portcullis_controller_dropped_total")

    replica = start(site)
    site.enact(audit(ns))
    settle(replica)
    # This API server lacks the admission plugin that closes a terminating namespace.
    replica.proxy.fail(f"/{ns}/policyreports?", 403)
    check("a refused report counts", refuse_report("a") == 1)
    site.remove(thing("Namespace", ns))
    check("but not in a terminating namespace", refuse_report("b") == 1)
