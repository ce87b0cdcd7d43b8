"""What the controllers do first."""

import time

from framework.fault_proxy import FaultProxy
from framework.installation import eventually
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
