"""What the controllers do first."""

import time

from framework.fault_proxy import FaultProxy
from framework.installation import eventually
from framework.objects import thing
from stage import check

from controllers.cases.common import ALL, account, becomes, data_of, generates, settle, start, stop


def test_a_new_trigger_goes_ahead_of_a_resync(site, ns):
    old = [f"old-{number}" for number in range(60)]
    first = start(site)
    site.enact(generates("ahead", ns, {"a": "b"}))
    site.put(*(account(name, ns) for name in old))
    becomes("all are generated", lambda: all(data_of(site, f"ahead-{name}", ns) for name in old), True)
    settle(first)
    stop(first)

    def reads(name):
        return [number for number, (_, target) in enumerate(proxy.calls) if f"/{ns}/serviceaccounts/{name}" in target]

    # The next leader looks at every trigger again, and each look takes a second.
    proxy = FaultProxy(site.work)
    proxy.fault = lambda target: time.sleep(1) if "/serviceaccounts/old-" in target else None
    site.replica(ALL, "--shutdown-delay=0s", proxy=proxy)
    assert eventually(lambda: reads("old-"))
    site.put(account("new", ns))
    becomes("the new trigger runs", lambda: data_of(site, "ahead-new", ns), {"a": "b"})
    before = sum(number < reads("new")[0] for number in reads("old-"))
    check("it does not wait for the old ones", before < len(old) / 2, before)


def test_a_slow_tenant_holds_up_no_other_rule(site, ns):
    def trigger(name, a, b):
        return thing("ConfigMap", name, ns, data={"a": a, "b": b})

    key, value = ("{{ split(request.object.data.%s, ',') }}" % name for name in "ab")
    preconditions = {"all": [{"key": key, "operator": "AnyIn", "value": value}]}
    spec = generates("slow", ns, {"a": "b"}, rule={"preconditions": preconditions})["spec"]
    spec["rules"][0]["match"] = {"any": [{"resources": {"kinds": ["ConfigMap"], "names": ["t*"]}}]}
    # With a context, the webhook leaves the preconditions to the controller.
    spec["rules"][0]["context"] = [{"name": "unused", "variable": {"value": 1}}]
    replica = start(site)
    site.enact(generates("quick", ns, {"a": "b"}), thing("Policy", "slow", ns, "kyverno.io/v1", spec=spec))
    site.put(trigger("t0", "a*", "ab"))
    becomes("the tenant's rule runs", lambda: data_of(site, "slow-t0", ns), {"a": "b"})
    settle(replica)

    # They still match, but only with their last items.
    long_lists = "a*," * 100_000 + "c", "b," * 100_000 + "c"
    site.patch(trigger("t0", "", ""), {"data": trigger("t0", *long_lists)["data"]})
    site.put(*(trigger(f"t{number}", *long_lists) for number in (1, 2)), account("new", ns))
    becomes("the cluster-wide rule runs", lambda: data_of(site, "quick-new", ns), {"a": "b"})
    check("... before the tenant's work has ended", replica.log().count("ran out of time") < 3)
    failure = f"for ConfigMap {ns}/t0"
    check("the slow rule fails", eventually(lambda: failure in replica.log(), 120), replica.log()[-2000:])
    check("... because of its time", "ran out of time" in replica.log(), replica.log()[-2000:])
    check("... and deletes nothing", data_of(site, "slow-t0", ns) == {"a": "b"})
