"""Generated native policies decide as the webhook does, leave no gap at hand-over, and touch nobody else's objects."""

import itertools
import random

import stage
from framework.installation import eventually
from framework.objects import CEL, NOT_BAD, classic, grant, mutating, rules, thing, validating
from stage import ADM, check, config_map

FLAGS = ("--controllers=native-policies", "--exception-namespace=*")
BAD = config_map("c", labels={"bad": "yes"})
NAMESPACES, NAMES, KINDS = ["default", "native"], ["a", "b"], ["ConfigMap", "Secret"]


def start(site):
    site.put(*grant("native", "admissionregistration.k8s.io", "*", "get list watch create patch delete"))
    return site.replica(*FLAGS)


def autogen(enabled=True, kind="validating"):
    return {"autogen": {kind + "AdmissionPolicy": {"enabled": enabled}}}


def native(name, kind="ValidatingAdmissionPolicy"):
    return thing(kind, name, version=ADM)


def native_objects(*policies):
    for policy in policies:
        name = f"{policy['kind'][0].lower()}pol-{policy['metadata']['name']}"
        kind = "MutatingAdmissionPolicy" if policy["kind"] == "MutatingPolicy" else "ValidatingAdmissionPolicy"
        yield from (native(name, kind), native(name + "-binding", kind + "Binding"))


def outcome(site, policy):
    """True if it is generated; otherwise the reason, which is empty until there is one."""
    status = site.get(policy).get("status", {})
    status = status.get("validatingadmissionpolicy") or status | status.get("conditionStatus", {})
    return status.get("generated") or status.get("message")


def in_webhook(site, name, kind="validating"):
    return any(name in hook["clientConfig"]["service"]["path"].split("/") for hook in site.registered(kind))


def restart_after_hand_over(site, replica, marked):
    replica.process.send_signal(stage.signal.SIGINT)
    replica.process.wait()
    site.expect("the API server denies alone", BAD, "ValidatingAdmissionPolicy 'vpol-moved'")
    check("it mutates alone, once", site.create(marked).document["data"] == {"marks": "x"})
    site.expect("the selector is translated", config_map("c"))
    replica = site.replica(*FLAGS)
    writes = [call for call in replica.proxy.calls if call[0] != "GET" and "admissionregistration" in call[1]]
    check("a restart writes nothing", not writes, writes)
    return replica


def test_hand_over_has_no_gap(site):
    replica = start(site)
    policy = validating("moved", NOT_BAD)
    marker = mutating(
        "marker",
        "[JSONPatch{op: 'add', path: '/data/marks', value: object.data.marks + 'x'}]",
        match={"objectSelector": {"matchLabels": {"mark": ""}}},
    )
    marked = config_map("c", labels={"mark": ""}, marks="")
    site.enact(policy, marker)
    moving = [policy, marker] if stage.has_kubernetes("1.36", "the hand-over of a mutation") else [policy]
    replica.proxy.lag = 0.4

    def send(api):
        stage.time.sleep(0.02)
        return site.create(BAD, api=api), site.create(marked, api=api)

    with stage.Load(1, send) as load:
        site.patch(policy, {"spec": autogen()})
        site.patch(marker, {"spec": autogen(kind="mutating")})
        check(
            "they are generated", eventually(lambda: all(outcome(site, one) is True for one in moving)), replica.log()
        )
        check("the validation has left the webhook", not in_webhook(site, "moved"), site.registered())
        check(
            "so has the mutation, if it can",
            bool(site.registered("mutating")) != (marker in moving),
            site.registered("mutating"),
        )
        if marker in moving:
            replica = restart_after_hand_over(site, replica, marked)
        else:
            check(
                "the status says why it stays",
                eventually(lambda: "does not serve" in str(outcome(site, marker))),
                outcome(site, marker),
            )

        replica.proxy.fail("webhookconfigurations/portcullis", 500)
        site.patch(
            policy,
            {
                "spec": {
                    "validations": [{"expression": NOT_BAD + " && hash.md5('a') != ''", "message": "moved says no"}]
                }
            },
        )
        site.patch(marker, {"spec": autogen(False, "mutating")})
        check(
            "it stays while the webhook cannot be registered",
            not eventually(lambda: "spec" not in site.get(native("vpol-moved")), 4),
        )
        replica.proxy.heal()
        check(
            "then the native objects go",
            eventually(lambda: all("spec" not in site.get(o) for o in native_objects(*moving))),
            replica.log(),
        )
        check("the webhook takes over", eventually(lambda: "admission webhook" in site.create(BAD).message))
        check("the status says why", "undeclared reference" in outcome(site, policy), outcome(site, policy))
        load.wait(20)
    gaps = [
        (str(bad), str(mark))
        for _, _, (bad, mark) in load.answers
        if "moved says no" not in bad.message or not mark.document["data"]["marks"]
    ]
    check("every request was denied or mutated", not gaps, gaps[:2])


def test_a_patch_that_copies_stays_in_the_webhook(site):
    start(site)
    policy = mutating("copies", "[JSONPatch{op: 'add', path: '/data', value: object.metadata.labels}]")
    policy["spec"] |= autogen(kind="mutating") | {"matchConditions": [{"name": "always", "expression": "true"}]}
    site.enact(policy)
    check("the status says why", eventually(lambda: "1.37" in str(outcome(site, policy))), outcome(site, policy))
    check("the webhook mutates", site.create(config_map("c", labels={"a": "b"})).document["data"] == {"a": "b"})


def random_filter(chance, fields):
    choices = {
        "kinds": chance.sample(KINDS, chance.randint(1, 2)),
        "names": [chance.choice(NAMES)],
        "namespaces": [chance.choice(NAMESPACES)],
        "selector": {"matchLabels": {"tier": "1"}},
    }
    return {
        "resources": {field: choices[field] for field in fields.split()}
        | {"operations": chance.choice([["CREATE"]] * 4 + [["UPDATE"]])}
    }


def random_classic(chance, name, expression):
    def block(*shapes):
        return {"any": [random_filter(chance, chance.choice(shapes)) for _ in range(chance.randint(1, 2))]}

    policy = classic(name, {"cel": {"generate": True, "expressions": [{"expression": expression}]}})
    policy["spec"]["rules"][0]["match"] = block("kinds", "kinds", "kinds names", "kinds namespaces", "kinds selector")
    exception = {
        "exceptions": [{"policyName": name, "ruleNames": ["r"]}],
        "match": block("kinds names", "kinds names", "namespaces"),
    }
    if chance.random() < 0.3:
        policy["spec"]["rules"][0]["exclude"] = block("namespaces")
    for alternative in exception["match"]["any"]:
        del alternative["resources"]["operations"]  # only the native policy honours them
    return policy, thing("PolicyException", name, "default", "kyverno.io/v2", spec=exception)


def random_cel(chance, name, expression):
    tests = [
        "object.metadata.name == 'a' // a comment",
        "request.namespace == 'native' || false",
        "object.metadata.?labels.?tier.orValue('') == '1'",
    ]
    match = {"resourceRules": rules()["resourceRules"] + rules("secrets")["resourceRules"]}
    policy = validating(name, expression + " || object.kind in exceptions.allowedValues", match=match, **autogen())
    exception = {
        "policyRefs": [{"kind": "ValidatingPolicy", "name": name}],
        "matchConditions": [
            {"name": f"c{i}", "expression": test} for i, test in enumerate(chance.sample(tests, chance.randint(1, 3)))
        ],
        "allowedValues": chance.choice([[], ["Secret", "', 'ConfigMap", '", "ConfigMap']]),
    }
    return policy, thing("PolicyException", name, "default", CEL, spec=exception)


def test_translations_decide_as_the_webhook(site):
    chance = random.Random(19)
    site.namespace("native")
    pairs = [
        (random_classic if i % 3 else random_cel)(
            chance, f"p{i}", f"object.metadata.?labels.?policy.orValue('') != 'p{i}'"
        )
        for i in range(18)
    ]
    policies = [policy for policy, _ in pairs]
    refused = {
        "already exists": validating("taken", NOT_BAD, **autogen()),
        "expiresAt": validating("expiring", "true", **autogen()),
    }
    expiring = {"policyRefs": [{"kind": "ValidatingPolicy", "name": "expiring"}], "expiresAt": "2099-01-01T00:00:00Z"}
    foreign = thing(
        "ValidatingAdmissionPolicy",
        "vpol-taken",
        version=ADM,
        labels={"app.kubernetes.io/managed-by": "kyverno"},
        spec={"matchConstraints": rules(), "validations": [{"expression": "false"}]},
    )
    site.put(
        *itertools.chain(*pairs),
        *refused.values(),
        foreign,
        thing("PolicyException", "expiring", "default", CEL, spec=expiring),
    )

    def verdicts():
        return {
            (i, kind, name, namespace, tier): site.create(
                thing(kind, name, namespace, labels={"policy": f"p{i}", "tier": tier})
            ).allowed
            for i, kind, name, namespace, tier in itertools.product(range(len(pairs)), KINDS, NAMES, NAMESPACES, "12")
        }

    replica = site.replica("--exception-namespace=*")
    site.wait_ready(*policies)
    expected = verdicts()
    check("the cases have both verdicts", 0.2 < sum(expected.values()) / len(expected) < 0.8, sum(expected.values()))
    replica.process.send_signal(stage.signal.SIGINT)
    replica.process.wait()
    replica = start(site)
    check(
        "each is generated or says why not",
        all(eventually(lambda p=p: outcome(site, p)) for p in policies),
        replica.log(),
    )
    check(
        "most have left the webhook",
        eventually(lambda: sum(in_webhook(site, p["metadata"]["name"]) for p in policies) <= 7),
        [outcome(site, p) for p in policies],
    )
    wrong = [(case, pairs[case[0]]) for case, allowed in verdicts().items() if allowed != expected[case]]
    check("the verdicts are the same", not wrong, wrong[:1])
    for reason, policy in refused.items():
        check(f"the status names {reason}", reason in str(outcome(site, policy)), outcome(site, policy))
    check("an object without our owner reference is unchanged", site.get(foreign)["metadata"]["generation"] == 1)
    site.expect("and the webhook enforces that policy", BAD, "taken says no")
    spec = site.get(native("vpol-p0"))["spec"]
    site.patch(native("vpol-p0"), {"spec": {"validations": [{"expression": "true"}]}})
    check("an edit is undone", eventually(lambda: site.get(native("vpol-p0"))["spec"] == spec))


def test_ignoring_failures_keeps_the_failure_policy(site):
    """A native policy needs no server, so --ignore-failures has no reason to weaken it."""
    site.put(*grant("native", "admissionregistration.k8s.io", "*", "get list watch create patch delete"))
    site.replica(*FLAGS, "--ignore-failures")
    owned = "object.metadata.labels.owner != ''"
    elsewhere = {"names": ["other"]}
    cel = {"cel": {"generate": True, "expressions": [{"expression": owned}]}}
    wanted = {"vpol-closed": "Fail", "vpol-open": "Ignore", "cpol-closed": "Fail", "cpol-inner": "Fail"}
    site.put(
        closed := validating("closed", owned, **autogen()),
        validating("open", owned, failurePolicy="Ignore", **autogen()),
        classic("closed", cel, match=elsewhere),
        classic("inner", cel, match=elsewhere, spec={"webhookConfiguration": {"failurePolicy": "Fail"}}),
    )

    def generated():
        return {name: site.get(native(name)).get("spec", {}).get("failurePolicy") for name in wanted}

    check("each has its stored failurePolicy", eventually(lambda: generated() == wanted), generated())
    check("so an error denies", eventually(lambda: "vpol-closed" in site.create(config_map("c")).message))
    site.patch(closed, {"spec": {"failurePolicy": "Ignore"}})
    check("until the policy is edited", eventually(lambda: site.create(config_map("c")).allowed), generated())
