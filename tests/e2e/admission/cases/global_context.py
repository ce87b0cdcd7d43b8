"""GlobalContextEntries are polled on every replica, not for each request, and a failing one is an error."""

from framework.installation import eventually
from framework.objects import thing, validating
from stage import check, config_map

PATH = "/api/v1/namespaces/default/services?fieldSelector=metadata.name%3Dgate"  # the watch cache cannot answer this


def test_entries_are_polled(site):
    entry = thing(
        "GlobalContextEntry",
        "gates",
        version="kyverno.io/v2",
        spec={
            "apiCall": {"urlPath": PATH, "refreshInterval": "1h", "retryLimit": 2},
            "projections": [{"name": "names", "jmesPath": "items[].metadata.name"}],
        },
    )
    leader, follower = site.replica("--look-up=services"), site.replica("--look-up=services", asked=False)
    site.put(entry)
    site.enact(validating("gated", "'gate' in globalContext.Get('gates', 'names')"))

    def refreshed():
        return site.get(entry).get("status", {}).get("lastRefreshTime")

    def polls(replica):
        return sum("gate" in target and "/services" in target for _, target in replica.proxy.calls)

    def all_say(text):
        return all(text in replica.review(config_map("c"), "configmaps") for replica in (leader, follower))

    first = eventually(refreshed)
    check(
        "the status has the time, and the follower polls too",
        first and eventually(lambda: polls(follower)),
        leader.log(),
    )
    site.put(thing("Service", "gate", "default", spec={"type": "ExternalName", "externalName": "localhost"}))
    check("requests get the polled data", eventually(lambda: all_say("gated says no")))
    check("and make no call", polls(leader) == polls(follower) == 1, leader.proxy.calls[-5:])
    site.patch(entry, {"spec": {"apiCall": {"refreshInterval": "1s"}}})
    check("a changed entry is polled again", eventually(lambda: all_say("allowed") and refreshed() > first))
    for replica in (leader, follower):
        replica.proxy.fail("default/services", 403)
    check(
        "a failing entry is an error, not old data",
        eventually(lambda: all_say("injected fault")),
        leader.review(config_map("c"), "configmaps"),
    )
    for replica in (leader, follower):
        replica.proxy.heal()
    check("it recovers", eventually(lambda: all_say("allowed")))
    check("only the leader writes the status", not any(method == "PATCH" for method, _ in follower.proxy.calls))
