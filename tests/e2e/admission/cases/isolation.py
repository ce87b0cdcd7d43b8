"""One policy cannot harm another."""

import json
import random
import re

import stage
from framework.installation import eventually
from framework.objects import RBAC, classic, deny, mutating, rules, thing, validating
from operators import run
from stage import check, config_map

FAILING = [{"name": "web", "expression": "object.metadata.labels.app == 'web'"}]  # without labels


def unfit_for_webhooks(namespace):
    """Policies about Services with something that no webhook may have."""
    services = rules("services")
    rule = services["resourceRules"][0]
    conditions = [
        [{"name": "not for tokens", "expression": "true"}],
        [{"name": f"c{i}", "expression": "true"} for i in range(65)],
        [{"name": "not-by-nodes", "expression": "true"}],
    ]
    matches = [
        {"objectSelector": {"matchLabels": {"app": "web-*"}}},
        {"namespaceSelector": {"matchExpressions": [{"key": "a", "operator": "In"}]}},
        {"resourceRules": [rule | {"apiVersions": [""]}]},
        {"resourceRules": [rule | {"resources": ["", "services", "services/*"]}]},
        {
            "resourceRules": [
                rule
                | {key: [f"{key.lower()}{i}" for i in range(200)] for key in ("apiGroups", "apiVersions", "resources")}
            ]
        },
    ]
    return [
        *(
            validating(f"conditions-{i}", "true", namespace, services, matchConditions=c)
            for i, c in enumerate(conditions)
        ),
        *(validating(f"match-{i}", "true", namespace, services | match) for i, match in enumerate(matches)),
    ]


def test_configuration_stays_valid(site):
    site.namespace("tenant")
    site.put(*unfit_for_webhooks("tenant"), *unfit_for_webhooks(None))  # while no server checks them
    for i in range(40):
        site.namespace(f"tenant-{i}")
        site.put(
            validating(
                "own",
                namespace=f"tenant-{i}",
                match={"resourceRules": rules("secrets")["resourceRules"] + rules(f"r{i}")["resourceRules"]},
            )
        )
    site.put(*(mutating(f"m{i}", "Object{}", "tenant", webhookConfiguration={"timeoutSeconds": 1}) for i in range(15)))
    replica = site.replica()
    site.enact(
        validating("later"),
        validating("hasty", "true", webhookConfiguration={"timeoutSeconds": 1}),
        mutating("later", "Object{}"),
    )
    site.expect("a later policy is enforced", config_map("c"), "later says no")
    for i in range(40):
        site.expect("... and so is each tenant's", thing("Secret", "s", f"tenant-{i}"), "own says no")
    # A late answer about the Lease or a watch has the same message, and a busy API server gives those.
    problems = [
        entry
        for entry in map(json.loads, replica.log().splitlines())
        if "problem" in entry and "webhookconfigurations" in entry.get("call", "")
    ]
    check(
        "no write was rejected",
        not [entry for entry in problems if entry["call"].startswith(("write ", "match conditions "))],
        problems,
    )
    timeouts = [
        h["timeoutSeconds"]
        for h in site.registered() + site.registered("mutating")
        if "/later" in h["clientConfig"]["service"]["path"]
    ]
    check("timeouts are not shortened", timeouts == [10, 10], timeouts)
    check("tenants share webhooks", len(site.registered()) < 40, len(site.registered()))


def test_tenant_stays_in_its_namespace(site):
    replica = site.replica("--look-up=configmaps")
    site.namespace("tenant")
    site.put(
        thing(
            "GlobalContextEntry",
            "maps",
            version="kyverno.io/v2",
            spec={"kubernetesResource": {"group": "", "version": "v1", "resource": "configmaps"}},
        ),
        config_map("private", a="confidential"),
    )
    context = [
        {"name": "all", "globalReference": {"name": "maps", "jmesPath": "[?metadata.name == 'private'].data.a | [0]"}}
    ]
    shows = deny("{{ all }}", "NotEquals", "") | {"message": "{{ all }}"}
    site.enact(classic("admin", shows, match={"names": ["admin"]}, context=context))
    site.expect("a cluster-wide policy reads a GlobalContextEntry", config_map("admin"), "confidential")
    site.expect(
        "a tenant's policy that would is rejected",
        classic("spy", shows, "tenant", context=context),
        "globalReference is not allowed",
    )
    site.enact(validating("all", namespace="tenant", match=rules("*", "*"), matchConditions=FAILING))
    for state in ("up", "down"):
        site.expect(f"server {state}: cluster-scoped objects pass", thing("ClusterRole", "r", version=RBAC + "/v1"))
        site.expect(f"server {state}: other namespaces pass", thing("Secret", "s", "default"))
        site.expect(
            f"server {state}: its own does not",
            thing("Secret", "s", "tenant"),
            "no such key" if state == "up" else "failed calling webhook",
        )
        replica.kill()


def test_audit_never_denies(site):
    replica = site.replica()
    site.enact(
        validating("trial", validationActions=["Audit"], matchConditions=FAILING),
        validating("error", "object.nothing == 1", validationActions=["Warn"]),
        classic(
            "trial", {"failureAction": "Audit", "deny": {}}, spec={"webhookConfiguration": {"matchConditions": FAILING}}
        ),
    )
    site.expect("not on errors", config_map("c"))
    check("... which are logged", eventually(lambda: '"policy":"error"' in replica.log()), replica.log()[-1000:])
    replica.kill()
    site.expect("not while the server is down", config_map("c"))


def appender(name, letter, choose):
    """A random kind of policy that appends `letter` to data.v."""
    namespace, failure = choose([None, None, "tenant"]), {"failurePolicy": choose(["Fail", "Ignore"])}
    if choose([True, False]):
        return classic(
            name,
            None,
            namespace,
            spec=failure,
            mutate={"patchStrategicMerge": {"data": {"v": "{{ request.object.data.v }}" + letter}}},
        )
    match = choose([{}, {"objectSelector": {"matchLabels": {"app": "web"}}}])
    return mutating(
        name,
        f'[JSONPatch{{op: "replace", path: "/data/v", value: object.data.v + "{letter}"}}]',
        namespace,
        match,
        **failure,
    )


def test_classic_rules_see_later_mutations(site):
    site.replica()
    site.namespace("tenant")
    copy = classic(
        "copy", mutate={"patchStrategicMerge": {"data": {"seen": "{{ request.object.data.late || 'nothing' }}"}}}
    )
    append = classic("append", mutate={"patchStrategicMerge": {"data": {"v": "{{ request.object.data.v }}a"}}})
    site.enact(copy, append)
    for namespace in None, "tenant":
        late = mutating("late", '[JSONPatch{op: "add", path: "/data/late", value: "this"}]', namespace)
        site.enact(late)
        stored = site.create(config_map("c", "tenant", v="x")).document.get("data")
        check(
            f"after a {late['kind']}, and none is repeated",
            stored == {"v": "xa", "late": "this", "seen": "this"},
            stored,
        )
        site.remove(late)


def test_classic_rules_run_once_without_a_later_change(site):
    site.replica()
    site.enact(
        classic("a", mutate={"patchStrategicMerge": {"data": {"seen": "{{ request.object.data.late || 'nothing' }}"}}}),
        classic("b", mutate={"patchStrategicMerge": {"data": {"late": "this"}}}),
        mutating("idle", '[JSONPatch{op: "replace", path: "/data/v", value: "x"}]'),
    )
    stored = site.create(config_map("c", v="x")).document
    check(
        "a rule does not see the rule after it",
        stored.get("data") == {"v": "x", "late": "this", "seen": "nothing"},
        stored,
    )
    check("and no mark is left", "annotations" not in stored["metadata"], stored)


def test_mutations_run_as_in_apply(site):
    site.replica()
    site.namespace("tenant")
    o = config_map("c", "tenant", {"app": "web"}, v="x")
    for seed in range(12):
        choose = random.Random(seed).choice
        made = [appender(choose("pqr"), letter, choose) for letter in "abcdefg"[: 2 + seed % 6]]
        policies = list({(p["kind"], p["metadata"]["name"]): p for p in made}.values())
        site.enact(*policies)
        file = site.folder / "mutations.yaml"
        file.write_text("\n---\n".join(map(json.dumps, policies)))
        offline = re.search(
            r"\bx[a-g]+\b", run([stage.BINARY, "apply", file, "--post-renderer"], json.dumps(o))[1]
        ).group()
        answer = site.create(o)
        check(f"seed {seed}: {offline}", answer.document.get("data") == {"v": offline}, (str(answer), policies))
        for policy in policies:
            site.remove(policy)
