"""Themes about what a policy reads: lookups, data that is JSON text, and the results of other mutations."""

import json

from . import cases, cel, classic, fields
from .conditions import EQUALITY, ORDER, SETS, Test
from .dice import DEV, ID, PROD, Dice, Json

MAPS = "/api/v1/namespaces/{{request.namespace}}/configmaps"
APP = "request.object.metadata.labels.app"
TEXTS = (
    '["a", "b"]',
    '["web"]',
    "[]",
    '{"a": "b"}',
    '{"app": "web", "n": "1"}',
    '[{"name": "TZ", "value": "UTC"}]',
    "[web, api]",
    "5",
    "true",
    "1.50",
    "007",
    "null",
    '"web"',
    "web",
    "a: b",
    "",
    '["a",\n "web"]\n',
    "[1, 2]",
    "web # app",
    "yes",
)


def config_map(name: str, namespace: str, data: Json, **labels: str) -> Json:
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": name, "namespace": namespace, "labels": labels},
        "data": data,
    }


def classic_policy(d: Dice, number: int, kind: str, *bodies: Json) -> Json:
    rules = [
        {"name": f"r{at}", "match": {"any": [{"resources": {"kinds": [kind], "namespaces": [f"{ID}-*"]}}]}} | body
        for at, body in enumerate(bodies)
    ]
    for rule in rules:
        rule.get("validate", {}).update(message="no", failureAction="Enforce")
    return classic.policy(d, f"{ID}-p{number}", rules)


def cel_policy(d: Dice, number: int, kind: str, **members: object) -> Json:
    policy = cel.policy(d, f"{ID}-p{number}", kind, fields.of_kind(d, kind), "mutations" in members)
    policy["spec"] = {
        key: value for key, value in policy["spec"].items() if key not in ("variables", "matchConditions")
    } | members
    return policy


def denies(d: Dice, test: Test) -> Json:
    return {"validate": {"deny": {"conditions": {"all": [condition(d, test)]}}}}


def condition(d: Dice, test: Test) -> Json:
    return {"key": "{{ " + test[0] + " }}", "operator": d.choice(test[1]), "value": test[2]}


def sets_label(d: Dice, key: str, value: str) -> Json:
    if d.chance(0.3):
        return {
            "mutate": {
                "patchesJson6902": json.dumps(
                    [{"op": "add", "path": f"/metadata/labels/{key}", "value": value}], indent=1
                )
            }
        }
    return {"mutate": {"patchStrategicMerge": {"metadata": {"labels": {d.one(key, key, f"+({key})"): value}}}}}


def cel_sets_label(d: Dice, key: str, value: str) -> list[Json]:
    if d.chance(0.5):
        return [
            {
                "patchType": "ApplyConfiguration",
                "applyConfiguration": {"expression": cel.initializer(("metadata", "labels", key), value)},
            }
        ]
    return [
        {
            "patchType": "JSONPatch",
            "jsonPatch": {"expression": f"[JSONPatch{{op: 'add', path: '/metadata/labels/{key}', value: {value}}}]"},
        }
    ]


def requests(d: Dice, kind: str) -> list[Json]:
    return [
        cases.request(d, d.one(*[kind] * 5, "Deployment") if kind == "Pod" else kind, number) for number in range(8)
    ]


def classic_lookup(d: Dice) -> tuple[Json, Test]:
    """A context entry `found`, and a test of it."""
    name = d.one("web", "absent", "{{" + APP + "}}", "{{ " + APP + " || 'web' }}", "{{ " + APP + " || 'web' }}")
    if d.chance(0.3):
        return (
            {"configMap": {"name": name} | d.maybe(0.9, namespace=d.one(PROD, DEV, "{{request.namespace}}"))},
            d.one(
                ("found.data.owner", EQUALITY, "core"),
                ("found.data.absent || 'x'", EQUALITY, "x"),
                ("found.metadata.labels.tier || ''", EQUALITY, "front"),
                ("found.data.limit", ORDER, 3),
                ("keys(found.data)", SETS, ["limit"]),
            ),
        )
    path, query, operators, value = d.one(
        (f"{MAPS}/{name}", "data.owner", EQUALITY, "core"),
        (f"{MAPS}/{name}", "data.absent", EQUALITY, "x"),
        (f"{MAPS}/{name}", "kind", EQUALITY, "ConfigMap"),
        (f"{MAPS}/{name}", "to_number(data.limit)", ORDER, 3),
        (MAPS + "?labelSelector=tier=front", "items | length(@)", ORDER, 1),
        (MAPS + "?labelSelector=tier", "items[].metadata.name", SETS, ["web"]),
        (MAPS + "?fieldSelector=metadata.name=api", "length(items)", ORDER, 1),
        (MAPS, "items[?data.owner == 'core'].metadata.name | [0]", EQUALITY, "api"),
        (MAPS, "items[0].kind", EQUALITY, "ConfigMap"),
        (MAPS, "items[?metadata.name == '{{ " + APP + " || 'web' }}'] | length(@)", ORDER, 1),
        (MAPS + "?limit=1", "length(items)", ORDER, 1),
        (f"/api/v1/namespaces/{DEV}/configmaps/{name}", "data.owner", EQUALITY, "core"),
        ("/api/v1/namespaces/{{request.namespace}}", "metadata.labels.env", EQUALITY, "prod"),
    )
    return {"apiCall": {"urlPath": path, "jmesPath": query} | d.maybe(0.35, default=d.one(value, "fallback"))}, (
        d.one("found", "found", "found || 'none'"),
        operators,
        value,
    )


def cel_lookup(d: Dice) -> tuple[str, str]:
    """A lookup, and a string that is taken from it as `variables.found`."""
    namespace = d.one("object.metadata.namespace", "request.namespace", f"'{PROD}'", f"'{DEV}'")
    if d.chance(0.55):
        name = d.one("'web'", "'absent'", "object.metadata.labels.app", "object.metadata.?labels.?app.orValue('web')")
        return f"resource.Get('v1', 'configmaps', {namespace}, {name})", d.one(
            "variables.found.data.owner", "variables.found.?data.?limit.orValue('0')", "variables.found.kind"
        )
    return (
        f"resource.List('v1', 'configmaps', {namespace}" + d.one(")", ", {'tier': 'front'})"),
        d.one(
            "string(size(variables.found.items))",
            "variables.found.items[0].metadata.name",
            "variables.found.items[0].kind",
            "string(variables.found.items.exists(m, m.?data.?owner.orValue('') == 'core'))",
        ),
    )


def lookups(d: Dice) -> Json:
    kind = d.one("Pod", "Service", "Ingress")
    setup = [
        config_map(
            name,
            namespace,
            d.maybe(0.8, owner=d.one("core", "payments"), limit=d.one("1", "3", "10")),
            **d.maybe(0.7, tier=d.one("front", "back")),
        )
        for name in ("web", "api")
        for namespace in (PROD, DEV)
        if d.chance(0.7)
    ]
    if d.chance(0.35):
        found, text = cel_lookup(d)
        test = f"{text} {d.one('==', '!=')} '{d.one('core', '1', 'web', 'true', 'ConfigMap')}'"
        members: Json = d.one(
            {"validations": [{"expression": d.one("", "!has(object.metadata.labels) || ") + test, "message": "no"}]},
            {"mutations": cel_sets_label(d, "found", text)},
        )
        policy = cel_policy(d, 0, kind, variables=[{"name": "found", "expression": found}], **members)
    else:
        entry, tested = classic_lookup(d)
        body = d.one(
            denies(d, tested),
            denies(d, tested),
            sets_label(d, "found", "x") | {"preconditions": {"all": [condition(d, tested)]}},
            {"mutate": {"patchStrategicMerge": {"metadata": {"annotations": {"found": "is {{ " + tested[0] + " }}"}}}}},
            denies(d, tested) | {"preconditions": {"all": [condition(d, (APP + " || ''", EQUALITY, "web"))]}},
            sets_label(d, "unused", "x"),
        )
        policy = classic_policy(d, 0, kind, {"context": [{"name": "found"} | entry]} | body)
    return {"setup": setup, "documents": [policy], "requests": requests(d, kind)}


def json_text(d: Dice) -> Json:
    """The text comes from a ConfigMap, from the policy or from the object."""
    text, sent = d.choice(TEXTS), requests(d, "Pod")
    for request in sent:
        template = request["object"]["spec"].get("template", request["object"])
        template["metadata"].setdefault("annotations", {})["text"] = d.one(text, d.choice(TEXTS), d.choice(TEXTS))
    x, context = d.one(
        ("texts.data.text", [{"name": "texts", "configMap": {"name": "texts", "namespace": PROD}}]),
        ("text", [{"name": "text", "variable": {"value": text or "x"}}]),
        *[("request.object.metadata.annotations.text", list[Json]())] * 2,
    )
    hole = "{{ " + d.one(x, x, x, f"parse_json({x})", f"parse_yaml({x})", f"to_string({x})") + " }}"
    path = d.one(
        "metadata/annotations/copy",
        "spec/containers/0/args",
        "spec/containers/0/env",
        "spec/nodeSelector",
        "spec/terminationGracePeriodSeconds",
        "spec/hostPID",
    )
    merge: object = hole
    for step in reversed(path.split("/")):
        merge = [{"(name)": "*"} | merge] if step == "0" and isinstance(merge, dict) else {step: merge}
    quote = d.one("", "", "", "'", '"')
    body = d.one(
        *[{"mutate": {"patchesJson6902": f"- op: add\n  path: /{path}\n  value: {quote}{hole}{quote}\n"}}] * 3,
        {"mutate": {"patchStrategicMerge": merge}},
        denies(d, (APP + " || 'a'", SETS + EQUALITY, hole)),
        denies(d, (hole[3:-3], SETS + EQUALITY, d.one(["a", "web"], "web", 5, True, '["a", "b"]'))),
        {"validate": {"pattern": {"metadata": {"labels": {"app": hole}}}}},
        {
            "validate": {
                "foreach": [
                    {"list": hole[3:-3], "deny": {"conditions": {"any": [condition(d, ("element", EQUALITY, "web"))]}}}
                ]
            }
        },
    )
    policy = classic_policy(d, 0, "Pod", body | ({"context": context} if context else {}))
    if d.chance(0.15):
        parsed = f"{d.one('json.unmarshal', 'yaml.parse')}(object.metadata.annotations.text)"
        policy = cel_policy(
            d,
            0,
            "Pod",
            validations=[
                {
                    "expression": d.one(
                        f"'web' in {parsed}", f"{parsed} == 5", f"size({parsed}) > 1", f"{parsed} != null"
                    ),
                    "message": "no",
                }
            ],
        )
    return {"setup": [config_map("texts", PROD, {"text": text})], "documents": [policy], "requests": sent}


def chains(d: Dice) -> Json:
    """Each mutation writes a label that depends on another's, and a validation reads one."""
    kind, keys = d.one("Pod", "ConfigMap", "Service"), ("a", "b", "c", "app")

    def rule() -> Json:
        key, other = d.sample(keys, 2)
        read = f"request.object.metadata.labels.{other}"
        guard: Json = d.maybe(0.4, preconditions={"all": [condition(d, (read + " || ''", EQUALITY, ""))]})
        body = sets_label(d, key, d.one(key, "{{ " + read + " || 'none' }}", key + "-{{ " + read + " || 'none' }}"))
        if d.chance(0.2):
            guard["match"] = {
                "any": [
                    {
                        "resources": {
                            "kinds": [kind],
                            "namespaces": [f"{ID}-*"],
                            "selector": classic.selector(d, other, (other, "none")),
                        }
                    }
                ]
            }
        return body | guard

    def mutating(number: int) -> Json:
        key, other = d.sample(keys, 2)
        read = f"object.metadata.?labels.?{other}.orValue('none')"
        mutations = [
            item
            for name in (key, *[other] * d.chance(0.3))
            for item in cel_sets_label(d, name, d.one(f"'{name}'", read, f"'{name}-' + {read}"))
        ]
        return cel_policy(
            d,
            number,
            kind,
            mutations=mutations,
            **d.maybe(0.3, matchConditions=[{"name": "c", "expression": f"{read} {d.one('==', '!=')} 'none'"}]),
        )

    forms = d.one("c", "c", "m", "cm", "cm", "mc", "cc", "mm", "cmm")
    documents = [
        classic_policy(d, number, kind, *(rule() for _ in range(d.randint(1, 3) + (forms == "c"))))
        if form == "c"
        else mutating(number)
        for number, form in enumerate(forms)
    ]
    documents += [
        classic_policy(
            d,
            9,
            kind,
            denies(d, (f"request.object.metadata.labels.{d.choice(keys)} || ''", ("Equals",), d.one("", "*none"))),
        )
    ] * d.chance(0.3)
    return {"documents": documents, "requests": requests(d, kind)}
