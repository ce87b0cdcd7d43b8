"""Budgets are per policy, and memory is bounded for the process."""

import concurrent.futures
import os

from framework.installation import eventually
from framework.objects import NOT_BAD, classic, deny, entries, mutating, quadratic, rules, slow, thing, validating
from stage import check, config_map, definition, require

import server

IGNORE = {"failurePolicy": "Ignore"}


def check_memory(replica, mib):
    """Sanitizers multiply memory."""
    if not {"ASAN_OPTIONS", "TSAN_OPTIONS"} & os.environ.keys():
        check(f"memory stays below {mib} MiB", replica.peak_mib() < mib, replica.peak_mib())


def large_crd(number):
    """About 170 kB."""
    field = {"type": "string", "description": "What this field is for.\n" * 5}
    parts = {f"part{i}": {"type": "object", "properties": {f"field{k}": field for k in range(20)}} for i in range(50)}
    crd = definition(f"g{number}.example.com", "Thing", "things")
    crd["spec"]["versions"][0]["schema"] = {"openAPIV3Schema": {"type": "object", "properties": parts}}
    return crd


def test_costly_policies(site):
    replica = site.replica()
    grows = validating(
        "grows",
        "'aaaaaaaa'" + ".replace('a', 'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa')" * 4 + ".size() > 0",
        validationActions=["Audit"],
    )
    site.enact(
        *(quadratic(f"costly-{i}") for i in range(4)),
        grows,
        quadratic("tenant", namespace="default"),
        classic("guard", deny("{{ request.object.metadata.name }}", "Equals", "bad"), spec=IGNORE),
        validating("other", NOT_BAD, **IGNORE),
    )

    def send(name):
        return site.create(config_map(name, **entries(1500)), api=server.Api())

    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        answers = list(pool.map(send, ["bad", "good"] * 4))
    check(
        "the policy after them denies",
        all("guard says no" in a.message for a in answers[::2]),
        [a.message for a in answers],
    )
    check("... and allows", all(a.allowed for a in answers[1::2]), [a.message for a in answers])
    check_memory(replica, 200)


def test_budgets_do_not_add_up(site):
    site.replica()
    site.enact(*(quadratic(f"costly-{i}", "Enforce") for i in range(6)))
    site.expect("each policy has its own memory", config_map("c", **entries(300)))
    site.expect("... and no more", config_map("c", **entries(1500)), "operation cancelled")


def test_slow_request_blocks_nobody(site):
    replica = site.replica()
    named = [{"name": "slow", "expression": "object.metadata.name == 'slow'"}]
    site.enact(slow("slow", 400, matchConditions=named, **IGNORE), validating("quick", NOT_BAD))
    before = replica.metric("process_cpu_seconds_total")
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        running = [pool.submit(site.create, config_map("slow"), api=server.Api()) for _ in range(4)]
        require("the slow requests to begin", lambda: replica.metric("process_cpu_seconds_total") > before + 0.05)
        check("probes are answered", replica.ready())
        site.expect("quick requests are answered", config_map("c", labels={"bad": "1"}), "quick says no")
        check(
            "... before the slow ones, although those outnumber the threads",
            not any(request.done() for request in running),
        )
        check(
            "a spent budget follows failurePolicy Ignore",
            all(request.result().allowed for request in running),
            [str(r.result()) for r in running],
        )


def test_ignore_failures(site):
    site.replica("--ignore-failures")
    site.enact(
        validating("missing", "object.data.size == 'small'"),
        validating("lookup", "resource.List('v1', 'pods', '').items.size() == 0"),
        classic("variable", deny("{{ request.object.data.size }}", "Equals", "huge")),
    )
    site.expect("errors do not deny", config_map("c"))
    site.expect("violations do", config_map("c", size="large"), "missing says no")


def test_cache_overflow_reads_live(site):
    replica = site.replica("--look-up=configmaps", "--cached-look-ups", memory="64MiB")
    site.namespace("bulk")
    site.namespace("small")

    def with_param(name, /, **ref):
        cel = {
            "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"},
            "paramRef": ref | {"parameterNotFoundAction": "Allow"},
            "expressions": [{"expression": "params.data.open == 'yes'", "message": f"{name} says no"}],
        }
        return classic(name, {"cel": cel}, match={"kinds": ["Secret"]})

    limits, secret = config_map("limits", "small", {"a": "b"}, open="yes"), thing("Secret", "s", "small")
    site.put(limits)
    site.enact(
        with_param("named", name="limits"),
        with_param("labelled", selector={"matchLabels": {"a": "b"}}),
        validating(
            "listed",
            "dyn(resource.List('v1', 'configmaps', 'small').items).all(c, c.data.open == 'yes')",
            match=rules("secrets"),
        ),
    )
    before = replica.peak_mib()
    site.put(*(config_map(f"large-{i}", "bulk", text="x" * 1_000_000) for i in range(40)))
    check("the overflow is logged", eventually(lambda: "too large to cache" in replica.log()), replica.log())
    site.enact(validating("later", "true"))
    site.expect("policies still allow", secret)
    site.patch(limits, {"data": {"open": "no"}})
    for name in ("named", "labelled", "listed"):
        site.expect(f"{name} sees a later change", secret, f"{name} says no")
    check_memory(replica, before + 36)


def test_large_crds(site):
    replica = site.replica()
    before = replica.peak_mib()
    site.put(*map(large_crd, range(30)))
    site.enact(validating("after"))
    check_memory(replica, before + 12)


def test_objects_that_grow(site):
    """Each of these small ConfigMaps would become hundreds of megabytes."""
    replica = site.replica(memory="512MiB")
    data = "request.object.data.text"
    aliases = "[&a " + "x" * 100_000 + ", *a" * 9000 + "]"
    patch = {"patchesJson6902": "- op: add\n  path: /data/copy\n  value: {{ %s }}" % data}
    parsed = "{{ parse_yaml(%s) }}" % data
    written = "{{ to_string(parse_yaml(%s)[:600]) }}" % data
    checks = {
        "message": {"message": "got " + parsed, "deny": {}},
        "condition": deny([parsed], "AnyNotIn", ["a"]),
        "written": deny(written, "NotEquals", "a"),
    }
    # The ordinary requests wait behind the others, which takes long on a busy machine.
    patient = {"webhookConfiguration": {"timeoutSeconds": 30}}
    site.enact(
        classic("patch", match={"names": ["patch"]}, spec=IGNORE | patient, mutate=patch),
        *(
            classic(name, one, match={"names": [name]}, spec=patient if name == "written" else IGNORE | patient)
            for name, one in checks.items()
        ),
        validating("quick", NOT_BAD, **patient),
    )
    names = ["patch", *checks] * 8
    with concurrent.futures.ThreadPoolExecutor(len(names)) as pool:
        running = [pool.submit(site.create, config_map(name, text=aliases), api=server.Api()) for name in names]
        concurrent.futures.wait(running, return_when=concurrent.futures.FIRST_COMPLETED)
        site.expect("an ordinary request is denied meanwhile", config_map("c", labels={"bad": "1"}), "quick says no")
        site.expect("... or admitted", config_map("c"))
    for name, answer in zip(names, running):
        check(f"{name} is not admitted", not answer.result().allowed)
    site.expect("the mutation says why", config_map("patch", text=aliases), "too large")
    check_memory(replica, 256)


def test_very_many_changes(site):
    """The patch then replaces the whole object."""
    site.replica(memory="512MiB")
    copy = "[JSONPatch{op: 'add', path: '/data', value: object.data.transformMap(k, v, 'new')}]"
    site.enact(mutating("all", copy))
    keys = entries(17_000)
    site.put(config_map("many", **keys))
    stored = site.api.req("GET", "/api/v1/namespaces/default/configmaps/many")[2]
    check("each change is stored", stored["data"] == dict.fromkeys(keys, "new"))


def test_costly_tenant_policy_is_refused(site):
    site.replica()
    site.enact(validating("other"))
    costly = classic("costly", {"pattern": {f"a{i}": "{{@}}" for i in range(9000)}}, namespace="default")
    site.expect("the limit is named", costly, "too large for a namespaced policy")
