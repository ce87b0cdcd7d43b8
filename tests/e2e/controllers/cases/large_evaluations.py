"""The leader's memory when all of its jobs evaluate a costly rule."""

import time

from admission.cases.bounded import check_memory
from framework.installation import eventually
from framework.objects import thing
from stage import check

from controllers.cases.common import ALL, becomes, data_of, generates, pause, settle

CHART_LIMIT_MIB = 512  # which gives one evaluation 32 MiB
STRINGS, COPIES = 28, 100


def test_ten_large_evaluations_fit_into_the_limit(site, ns):
    def trigger(name, size):
        return thing("ConfigMap", name, ns, data={"text": "x" * size})

    # Two entries build long strings from the trigger's text, because JMESPath limits the size of one value.
    # The third entry then waits for the API server.
    half = "join('', [%s])" % ",".join("@" * (COPIES // 2))
    strings = ",".join(["join('',[@,@])"] * STRINGS)
    total = f"request.object.data.text | {half} | [{strings}] | to_string(sum(map(&length(@), @)))"
    context = [
        {"name": "total", "variable": {"jmesPath": total}},
        {"name": "again", "variable": {"jmesPath": total + " | to_string(@)"}},
        {
            "name": "slow",
            "apiCall": {
                "urlPath": f"/api/v1/namespaces/{ns}/services?labelSelector=size-{{{{ total }}}}-{{{{ again }}}}"
            },
        },
    ]
    values = {"size": "is {{ total }}", "services": "are {{ length(slow.items) }}"}
    match = {"kinds": ["ConfigMap"], "names": ["t-*"]}
    replica = site.replica(ALL, "--shutdown-delay=0s", memory=f"{CHART_LIMIT_MIB}MiB")
    replica.proxy.fault = lambda target: time.sleep(1) if "labelSelector=size-" in target else None
    site.enact(generates("large", ns, values, match, {"context": context}))
    settle(replica)

    def fits(size):
        name = f"t-size-{size}"
        failure = f"for ConfigMap {ns}/{name}"
        site.put(trigger(name, size))
        assert eventually(lambda: data_of(site, f"large-{name}", ns) or failure in replica.log()), replica.log()[-2000:]
        is_generated = bool(data_of(site, f"large-{name}", ns))
        site.api.delete(trigger(name, size))  # which ends the retries
        return is_generated

    # The strings of the first size take 33 MiB. Each further size is about a sixth smaller.
    sizes = [6_200, 5_200, 4_300, 3_600]
    size = next(filter(fits, sizes), None)
    assert size, replica.log()[-2000:]
    check("the size before it is too large", size != sizes[0])

    names = [f"t-{number}" for number in range(10)]
    pause(site, replica)
    site.put(*(trigger(name, size) for name in names))
    assert eventually(lambda: replica.metric("portcullis_controller_queued") >= len(names))
    pause(site, replica, position="on")
    wanted = {"size": f"is {size * COPIES * STRINGS}", "services": "are 0"}
    becomes("all ten are generated", lambda: [data_of(site, f"large-{name}", ns) for name in names], [wanted] * 10)
    print(
        f"ten evaluations with {2 * size * COPIES * STRINGS / 2**20:.0f} MiB of strings: {replica.peak_mib():.0f} MiB"
    )
    # Requests need their share of the limit too. Ten such evaluations at once would take more than half.
    check_memory(replica, CHART_LIMIT_MIB // 2)
