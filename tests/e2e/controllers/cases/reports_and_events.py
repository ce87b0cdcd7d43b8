"""Reports, events and deletions."""

import base64
import datetime
import json
import os
import random
import time

from admission.cases.bounded import check_memory
from framework.installation import eventually
from framework.objects import CEL, NOT_BAD, classic, deny, rules, thing, validating
from stage import check, require

from controllers.cases.common import ALL, account, becomes, data_of, generates, settle, start, stop, stored, writes

TTL = "cleanup.kyverno.io/ttl"


def items(site, ns, resource="policyreports", version="wgpolicyk8s.io/v1alpha2"):
    return site.api.req("GET", f"/apis/{version}/namespaces/{ns}/{resource}")[2]["items"]


def results(site, ns, *kind):
    return {
        report["scope"]["name"]: [result["result"] for result in report["results"]] for report in items(site, ns, *kind)
    }


def violations(replica, policy):
    lines = replica.get("/metrics")[1].splitlines()
    return [
        line.split()[1]
        for line in lines
        if line.startswith("portcullis_controller_violations{") and f'policy="{policy}"' in line
    ]


def audit(ns):
    return validating(
        "audit",
        NOT_BAD,
        match={"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": ns}}},
        validationActions=["Audit"],
    )


def test_a_new_leader_corrects_an_error(site, ns):
    replica = start(site)
    site.enact(generates("p", ns, {"v": "1"}))
    site.put(account("a", ns))
    becomes("it generates", lambda: results(site, ns), {"a": ["pass"]})
    settle(replica)
    replica.proxy.fail("/configmaps/p-a", 403)
    site.patch(thing("ConfigMap", "p-a", ns), {"data": {"v": "2"}})
    becomes("the error is reported", lambda: results(site, ns), {"a": ["error"]})
    stop(replica)
    replica.proxy.heal()
    site.patch(thing("ConfigMap", "p-a", ns), {"data": {"v": "1"}})
    replica.start()
    becomes("a success that writes nothing replaces it", lambda: results(site, ns), {"a": ["pass"]})


def test_results_of_admission_go_with_their_scope(site, ns):
    in_ns = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": ns}}}
    unscanned = {"validationActions": ["Audit"], "evaluation": {"background": {"enabled": False}}}
    selector = {"matchExpressions": [{"key": "selected", "operator": "Exists"}]}
    by_user = {
        "any": [
            {
                "resources": {"kinds": ["ConfigMap"], "namespaces": [ns], "selector": selector},
                "subjects": [{"kind": "Group", "name": "system:authenticated"}],
            }
        ]
    }
    policies = [
        validating("selector", "false", match=in_ns | {"objectSelector": selector}, **unscanned),
        validating(
            "condition",
            "false",
            match=in_ns,
            matchConditions=[{"name": "c", "expression": "has(object.metadata.labels.selected)"}],
            **unscanned,
        ),
        thing(
            "ClusterPolicy",
            "by-user",
            version="kyverno.io/v1",
            spec={
                "background": False,
                "rules": [{"name": "r", "match": by_user, "validate": {"failureAction": "Audit", "deny": {}}}],
            },
        ),
    ]
    replica = start(site)
    site.enact(*policies)
    site.put(*(thing("ConfigMap", name, ns, labels={"selected": "", "other": ""}) for name in ("leaves", "stays")))
    becomes("requests are reported", lambda: results(site, ns), {"leaves": ["fail"] * 3, "stays": ["fail"] * 3})
    site.patch(thing("ConfigMap", "leaves", ns), {"metadata": {"labels": {"selected": None}}})
    becomes("results go when the object leaves the scope", lambda: results(site, ns), {"stays": ["fail"] * 3})
    settle(replica)
    check("the others stay", results(site, ns) == {"stays": ["fail"] * 3}, results(site, ns))
    becomes(
        "only they are counted", lambda: violations(replica, "selector") + violations(replica, "by-user"), ["1", "1"]
    )


def test_reports_are_written_once(site, ns):
    site.put(thing("ConfigMap", "good", ns), thing("ConfigMap", "bad", ns, labels={"bad": ""}), audit(ns))
    replica = start(site, "--resync-interval=2s", "--exception-namespace=*")
    wanted = {"good": ["pass"], "bad": ["fail"]}
    becomes("existing objects are scanned", lambda: results(site, ns), wanted)
    named = {result.get("rule") for report in items(site, ns) for result in report["results"]}
    check("the rule has the name that Kyverno 1.20 gives it", named == {"validation"}, named)
    becomes("violations are counted by policy", lambda: violations(replica, "audit"), ["1"])
    stop(replica)
    replica.start()
    seen = len(replica.proxy.calls)
    assert eventually(lambda: replica.proxy.calls[seen:].count(("GET", "/api/v1/configmaps?limit=100")) >= 3)
    check(
        "a restart and a rescan write nothing",
        len(writes(replica, f"{ns}/policyreports")) == 2,
        writes(replica, "reports"),
    )
    stop(replica)

    replica = start(site, "--exception-namespace=*")
    expiry = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=10)
    site.put(
        thing(
            "PolicyException",
            "brief",
            ns,
            CEL,
            spec={
                "policyRefs": [{"name": "audit", "kind": "ValidatingPolicy"}],
                "expiresAt": expiry.strftime("%FT%TZ"),
                "matchConditions": [{"name": "bad", "expression": "object.metadata.name == 'bad'"}],
            },
        )
    )
    becomes("an exception counts", lambda: results(site, ns), wanted | {"bad": ["skip"]})
    site.api.req("DELETE", f"/apis/wgpolicyk8s.io/v1alpha2/namespaces/{ns}/policyreports")
    becomes("it expires, and deleted reports return", lambda: results(site, ns), wanted)
    site.remove(audit(ns))
    becomes("reports go with their last policy", lambda: results(site, ns), {})


def test_scan_writes_current_results_from_pages(site, ns):
    rng, names = random.Random(3), [f"c{i:03}" for i in range(320)]
    site.put(*(thing("ConfigMap", name, ns) for name in names))
    replica = start(site)
    replica.proxy.fault = lambda target: (
        "hang" if "configmaps?limit=100&continue=" in target and writes(replica, f"{ns}/policyreports") else None
    )
    site.put(audit(ns))
    assert eventually(lambda: results(site, ns))
    changed = rng.sample(names, 30)
    for name in changed:
        assert site.patch(thing("ConfigMap", name, ns), {"metadata": {"labels": {"bad": ""}}}).allowed
    wanted = {name: ["fail" if name in changed else "pass"] for name in names}
    assert eventually(lambda: all(results(site, ns).get(name) == ["fail"] for name in changed))
    replica.proxy.heal()
    settle(replica)
    check("an outdated page overwrites no newer result", results(site, ns) == wanted)
    read = {
        target.rpartition("/")[2]
        for method, target in replica.proxy.calls
        if method == "GET" and f"{ns}/configmaps/" in target
    }
    check("only changed objects are read again", read == set(changed), read)


def test_admission_results_of_any_replica(site, ns):
    kind = ("reports", "openreports.io/v1alpha1")
    site.replica(ALL, "--open-reports", "--controllers-role=webhook")
    site.replica(ALL, "--open-reports", "--controllers-role=worker", asked=False)
    quotes = {"failureAction": "Audit", "message": "it is {{ base64_decode(request.object.data.key) }}"} | deny(
        1, "Equals", 1
    )
    here = {"kinds": ["Secret"], "namespaces": [ns]}
    site.enact(
        classic("at-admission", quotes, match=here),
        classic("in-scans", quotes, match=here, spec={"background": True}),
        validating("guard", NOT_BAD, ns, rules("secrets")),
    )
    for _ in range(5):
        site.create(thing("Secret", "denied", ns, labels={"bad": ""}, stringData={"key": "other"}), dry=False)
    site.put(thing("Secret", "stored", ns, stringData={"key": "hunter2-hunter2"}))
    becomes(
        "both kinds of results share a report", lambda: results(site, ns, *kind), {"stored": ["pass", "fail", "fail"]}
    )

    def events():
        return items(site, ns, "events", "events.k8s.io/v1")

    becomes(
        "repeated denials are one event",
        lambda: [e.get("series", {}).get("count") for e in events() if e["action"] == "Resource Blocked"],
        [5],
    )
    site.enact(classic("refuses", match=here | {"names": ["refused"]}))

    def blockers():
        site.create(thing("Secret", "refused", ns, stringData={"key": "other"}), dry=False)
        found = [
            e
            for e in items(site, "default", "events", "events.k8s.io/v1")
            if f"Secret {ns}/refused" in e.get("note", "")
        ]
        return {e["regarding"]["name"] for e in found if e["action"] == "Resource Blocked" or "(blocked)" in e["note"]}

    becomes("no Audit policy claims a denial", blockers, {"refuses"})
    for what, text in (("reports", json.dumps(items(site, ns, *kind))), ("events", json.dumps(events()))):
        check(f"{what} mask Secrets", "it is ***" in text and "hunter2" not in text, text)


def test_a_message_with_invalid_bytes_gets_its_event(site, ns):
    """The API server replaces each such byte with three, and then refuses a note of more than 1,024 bytes."""
    start(site)
    quotes = {"failureAction": "Audit", "message": "it is {{ base64_decode(request.object.data.key) }}"}
    site.enact(classic("quotes", quotes | deny(1, "Equals", 1), match={"namespaces": [ns]}))
    site.put(thing("ConfigMap", "bytes", ns, data={"key": base64.b64encode(b"\xff" * 900).decode()}))
    becomes(
        "the event is stored",
        lambda: any("it is \ufffd" in event["note"] for event in items(site, ns, "events", "events.k8s.io/v1")),
        True,
    )


def test_shutdown_writes_admission_results(site, ns):
    replica = start(site)
    site.enact(
        classic(
            "at-admission",
            {"failureAction": "Audit"} | deny(1, "Equals", 1),
            match={"kinds": ["Secret"], "namespaces": [ns]},
        )
    )
    site.put(thing("Secret", "last", ns))
    stop(replica)
    check("the last request is reported", results(site, ns) == {"last": ["fail"]}, results(site, ns))


def cleanup(ns):
    return thing(
        "CleanupPolicy",
        "stale",
        ns,
        "kyverno.io/v2",
        spec={
            "schedule": "@every 1s",
            "match": {"any": [{"resources": {"kinds": ["ConfigMap"]}}]},
            "conditions": {"all": [{"key": "{{target.data.state}}", "operator": "Equals", "value": "stale"}]},
        },
    )


def test_a_new_schedule_has_missed_nothing(site, ns):
    replica = start(site)
    policy = cleanup(ns)
    site.put(
        thing("ConfigMap", "stale", ns, data={"state": "stale"}),
        policy | {"spec": policy["spec"] | {"schedule": "0 0 29 2 *"}},
    )
    settle(replica, 9)
    site.patch(policy, {"spec": {"schedule": "@every 8s"}})
    time.sleep(2)  # `eventually` would wait longer under a sanitizer, until the schedule is due
    check("the edit deletes nothing", data_of(site, "stale", ns) is not None)
    becomes("the schedule does", lambda: data_of(site, "stale", ns), None)


def test_deletes_only_when_named_and_what_was_evaluated(site, ns):
    stale, fresh = {"state": "stale"}, {"state": "fresh"}
    goes = [
        thing("ConfigMap", "stale", ns, data=stale),
        thing("ConfigMap", "expired", ns, labels={TTL: "1s"}, data=fresh),
    ]
    replaced = [
        thing("ConfigMap", "replaced-1", ns, data=stale),
        thing("ConfigMap", "replaced-2", ns, labels={TTL: "2020-01-01"}, data=fresh),
    ]
    stays = [
        thing("ConfigMap", "filtered", ns, data=stale),
        thing("ConfigMap", "elsewhere", "default", data=stale),
        thing("ConfigMap", "error", ns),
        *(
            thing("ConfigMap", f"ttl-{ttl}", ns, labels={TTL: ttl}, data=fresh)
            for ttl in ("3d", "soon", "99999999999999999999d")
        ),
    ]

    def present(objects):
        return [data_of(site, o["metadata"]["name"], o["metadata"]["namespace"]) is not None for o in objects]

    site.put(*goes, *replaced, *stays, cleanup(ns))
    replica = site.replica("--controllers=reports,events,generate", "--shutdown-delay=0s")
    settle(replica)
    check("an idle policy is shown", replica.metric("portcullis_idle_policies") == 1)
    stop(replica)
    replica = start(site, "--cleanup-account=nobody")
    assert eventually(
        lambda: all(f"nobody may not delete ConfigMap {ns}/{name}" in replica.log() for name in ("stale", "expired"))
    )
    stop(replica)
    check("nothing is deleted without the controller or the permission", all(present(goes + replaced)))

    proxy = replica.proxy
    held = {site.api.obj_path(o) for o in replaced}
    proxy.fault = lambda target: "hang" if target in held and ("DELETE", target) in proxy.calls else None
    site.replica(ALL, f"--resource-filters=[ConfigMap,{ns},filtered]", proxy=proxy)
    assert eventually(lambda: all(("DELETE", path) in proxy.calls for path in held))
    for o in replaced:
        site.remove(o)
        site.put(thing("ConfigMap", o["metadata"]["name"], ns, data=fresh))
    proxy.heal()
    becomes("selected objects go", lambda: present(goes), [False, False])
    check(
        "the log names them",
        eventually(
            lambda: all(f'"object":"ConfigMap {ns}/{name}"' in site.webhooks[-1].log() for name in ("stale", "expired"))
        ),
    )
    last = require("the end of a run", lambda: site.get(cleanup(ns)).get("status", {}).get("lastExecutionTime"))
    check(
        "the status follows the schedule",
        eventually(lambda: site.get(cleanup(ns))["status"]["lastExecutionTime"] > last),
    )
    check(
        "a new object of the same name stays, and so do the others",
        all(present(replaced + stays)),
        present(replaced + stays),
    )


def test_cleanup_with_failures_and_little_permission(site, ns):
    replica = start(site)
    lease = thing("Lease", "expired", ns, "coordination.k8s.io/v1", labels={TTL: "1s"})
    replica.proxy.fail("configmaps/stuck", 500)
    site.put(lease, thing("ConfigMap", "stuck", ns, data={"state": "stale"}), cleanup(ns))
    check("a run ends although one object cannot be deleted", eventually(lambda: site.get(cleanup(ns)).get("status")))
    becomes("a Lease expires", lambda: stored(site, lease), None)
    check(
        "neither needs the verb get",
        not [call for call in replica.proxy.calls if call[0] == "GET" and call[1].endswith(("/stuck", "/expired"))],
    )


def test_a_tenants_edit_or_exception_reads_only_its_namespace(site, ns):
    other = ns + "-other"
    site.namespace(other)
    site.put(*(thing(kind, "one", space) for kind in ("ConfigMap", "ServiceAccount") for space in (ns, other)))
    replica = start(site, "--exception-namespace=*")
    mine, theirs = (validating("tenant", "true", namespace=space, validationActions=["Audit"]) for space in (ns, other))
    # Its reports are about a kind that no policy scans.
    site.enact(
        mine,
        theirs,
        classic(
            "mutates",
            match={"kinds": ["ServiceAccount"], "namespaces": [other]},
            mutate={"patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}},
        ),
    )
    site.put(thing("ServiceAccount", "mutated", other))
    becomes(
        "both are reported",
        lambda: (results(site, ns), results(site, other)),
        ({"one": ["pass"]}, {"one": ["pass"], "mutated": ["pass"]}),
    )
    settle(replica, 4)
    # It names the policies of both namespaces.
    exception = thing(
        "PolicyException",
        "mine",
        ns,
        CEL,
        spec={
            "policyRefs": [{"name": "tenant", "kind": mine["kind"]}],
            "matchConditions": [{"name": "here", "expression": f"object.metadata.namespace == '{ns}'"}],
        },
    )
    for what, change, wanted in (
        ("an edit", lambda: site.patch(mine, {"spec": {"validations": [{"expression": "false"}]}}), {"one": ["fail"]}),
        ("an exception", lambda: site.put(exception), {"one": ["skip"]}),
        ("its removal", lambda: site.remove(exception), {"one": ["fail"]}),
        ("a deletion", lambda: site.remove(mine), {}),
    ):
        before = len(replica.proxy.calls)
        change()
        becomes(f"{what} changes the tenant's report", lambda: results(site, ns), wanted)
        settle(replica)
        reads = [
            target
            for _, target in replica.proxy.calls[before:]
            if "watch=1" not in target
            and any(resource in target for resource in ("/configmaps", "/serviceaccounts", "/policyreports"))
        ]
        check(
            f"{what} reads nothing elsewhere", reads and all(f"/namespaces/{ns}/" in target for target in reads), reads
        )


def test_large_objects_are_scanned_in_bounded_memory(site, ns):
    """PORTCULLIS_E2E_SECRETS=1000 is the long run."""
    count = int(os.environ.get("PORTCULLIS_E2E_SECRETS", "40"))
    data = {"release": base64.b64encode(b"release " * 125_000).decode()}
    site.put(
        *(
            thing("Secret", f"{size}-{number}", ns, data=data if size == "large" else {})
            for size in ("a-small", "large", "small")
            for number in range(count if size == "large" else 5)
        )
    )
    replica = start(site)
    in_ns = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": ns}}}
    site.enact(validating("secrets", "true", match=rules("secrets") | in_ns, validationActions=["Audit"]))
    check(
        "each Secret has a report",
        eventually(lambda: time.sleep(1) or len(items(site, ns)) == count + 10, 60 + count),
        len(items(site, ns)),
    )
    print(f"{count} Secrets of 1 MB: {replica.peak_mib():.0f} MiB")
    check_memory(replica, 128)
