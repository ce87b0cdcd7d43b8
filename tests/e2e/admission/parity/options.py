"""Themes about the settings around a check: actions, webhook conditions, parameters, and the fields of a request."""

from . import cel, classic, reads, simple
from .cluster import thing
from .dice import DEV, ID, PROD, Dice, Json

# A field of the AdmissionRequest, and a value that it has in some requests.
REQUEST_VALUES: dict[str, object] = {
    "dryRun": True,
    "options.kind": "CreateOptions",
    "options.fieldManager": "helm",
    "resource.resource": "configmaps",
    "requestResource.version": "v1",
    "requestSubResource": "status",
    "name": "web-5",
    "userInfo.uid": "alice",
}


def conditions(d: Dice) -> list[Json]:
    return [{"name": "c0", "expression": d.one("request.userInfo.username != 'bob'", "request.operation == 'CREATE'")}]


def overrides(d: Dice) -> list[Json]:
    places: list[Json] = [{"namespaces": [DEV]}, {"namespaces": ["*-prod"]}, {"namespaces": ["*"]}, {}]
    places += [{"namespaceSelector": classic.selector(d, "env", ("prod", "dev"))}]
    return [{"action": d.one("Audit", "Audit", "Enforce")} | place for place in d.few(*places)]


def with_actions(d: Dice, rules: list[Json]) -> Json:
    """A policy with actions and overrides in its spec, in its rules, or in both."""
    for validate in (rule["validate"] for rule in rules):
        del validate["failureAction"]
        validate |= d.maybe(0.7, failureAction=d.one("Enforce", "Enforce", "Audit"))
        validate |= d.maybe(0.25, failureActionOverrides=overrides(d))
    spec = d.maybe(
        0.8, validationFailureAction=d.one("Enforce", "Audit"), validationFailureActionOverrides=overrides(d)
    )
    spec |= d.maybe(0.15, emitWarning=True, webhookConfiguration={"matchConditions": conditions(d)})
    return simple.classic_policy(*rules, **spec)


def actions(d: Dice) -> Json:
    kind = d.one("ConfigMap", "Pod")
    rules = [simple.team_rule(kind, f"r{at}") for at in range(1 + d.chance(0.2))]
    return {"documents": [with_actions(d, rules)], "requests": reads.requests(d, kind)}


def cel_check(d: Dice) -> Json:
    check: Json = {"expressions": [{"expression": simple.HAS_TEAM, "message": "no"} | d.maybe(0.3, reason="Forbidden")]}
    if d.chance(0.6):
        reference: Json = d.one(
            {"name": "limits"}, {"name": "absent"}, {"selector": {"matchLabels": {"tier": "front"}}}
        )
        reference |= {"parameterNotFoundAction": d.one("Allow", "Deny")} | d.maybe(0.5, namespace=PROD)
        check |= {"paramKind": {"apiVersion": "v1", "kind": "ConfigMap"}, "paramRef": reference}
        check["expressions"][0]["expression"] = "params.data.label in object.metadata.?labels.orValue({})"
    return check | d.maybe(0.2, auditAnnotations=[{"key": "seen", "valueExpression": "'yes'"}])


def classic_options(d: Dice) -> Json:
    rule = simple.team_rule("Pod")
    pattern = rule["validate"].pop("pattern")
    loop = {
        "list": "request.object.spec.containers",
        "elementScope": d.chance(0.5),
        "pattern": d.one(pattern, {"image": "nginx*"}),
    }
    rule["validate"] |= d.one(
        {"pattern": pattern}, {"foreach": [loop]}, {"assert": {"object": pattern}}, *[{"cel": cel_check(d)}] * 3
    )
    rule |= d.maybe(0.4 * ("cel" in rule["validate"]), celPreconditions=conditions(d))
    rule |= d.maybe(0.2, skipBackgroundRequests=False, reportProperties={"owner": "core"})
    webhook = d.maybe(0.5, failurePolicy=d.one("Ignore", "Fail"), timeoutSeconds=25, matchConditions=conditions(d))
    spec = d.one(
        {}, {"webhookConfiguration": webhook}, {"webhookConfiguration": webhook}, {"webhookTimeoutSeconds": 25}
    )
    spec |= d.one(*[{}] * 8, {"admission": False, "background": True}, {"schemaValidation": False})
    setup = [reads.config_map("limits", PROD, {"label": "app"}, tier="front")]
    return {"setup": setup, "documents": [simple.classic_policy(rule, **spec)], "requests": reads.requests(d, "Pod")}


def cel_options(d: Dice) -> Json:
    mutates = d.chance(0.3)
    evaluation = d.maybe(
        0.4, admission={"enabled": d.chance(0.6)}, background={"enabled": d.chance(0.5)}, mode="Kubernetes"
    )
    evaluation |= d.maybe(0.4 * mutates, skipBackgroundRequests=d.chance(0.5), useServerSideApply=d.chance(0.5))
    annotations = [{"key": "seen", "valueExpression": "'yes'"}]
    spec = d.maybe(
        0.5, evaluation=evaluation, webhookConfiguration={"timeoutSeconds": 25}, auditAnnotations=annotations
    )
    if not mutates:
        test = d.one(
            simple.HAS_TEAM,
            "object.spec.containers.all(c, c.image.startsWith('ghcr.io/') || string(c.image) in exceptions.allowedImages)",
            "object.spec.containers.all(c, c.name == 'app' || string(c.name) in exceptions.allowedValues)",
        )
        spec["validations"] = [{"expression": test, "message": "no"} | d.maybe(0.3, reason="Forbidden")]
    policy = simple.cel_policy("Pod", mutates, **spec)
    exempt = {
        "policyRefs": [{"name": policy["metadata"]["name"], "kind": policy["kind"]}],
        "matchConditions": conditions(d),
    }
    exempt |= d.maybe(0.3, images=["nginx", "nginx:latest"], allowedValues=["proxy"], reportResult="pass")
    exempt |= d.maybe(
        0.25,
        expiresAt=d.one("2001-01-01T00:00:00Z", "2201-01-01T00:00:00Z"),
        evaluationMode=d.one("Kubernetes", "JSON"),
    )
    exception = thing("PolicyException", f"{ID}-p1", PROD, cel.API, spec=exempt)
    return {"documents": [policy, *[exception] * d.chance(0.7)], "requests": reads.requests(d, "Pod")}


def sent_otherwise(d: Dice, request: Json) -> Json:
    """Some updates become a PUT or a server-side apply, and some requests are no dry runs."""
    request = request | {"query": d.one("dryRun=All&", "dryRun=All&", "") + "fieldManager=" + d.one("helm", "flux")}
    if request["operation"] != "UPDATE":
        return request
    whole = {"patch": request["object"] | {"binaryData": {"new": "eA=="}}}
    return request | d.one(
        {}, whole | {"method": "PUT"}, whole | {"headers": {"Content-Type": "application/apply-patch+yaml"}}
    )


def request_fields(d: Dice) -> Json:
    path, value = d.choice(list(REQUEST_VALUES.items()))
    absent, literal = ("false", "true") if value is True else ("''", repr(value))
    in_cel = f"dyn(request).?{path.replace('.', '.?')}.orValue({absent}) {d.one('==', '!=')} {literal}"
    validations = [{"expression": in_cel, "message": "no"}]
    rule = simple.team_rule("ConfigMap")
    del rule["validate"]["pattern"]
    denial = reads.denies(
        d, (f"request.{path} || {'`false`' if value is True else absent}", ("Equals", "NotEquals"), value)
    )
    rule["validate"] |= d.one(denial["validate"], {"cel": {"expressions": validations}})
    policy = d.one(*[simple.classic_policy(rule)] * 2, simple.cel_policy("ConfigMap", False, validations=validations))
    return {"documents": [policy], "requests": [sent_otherwise(d, one) for one in reads.requests(d, "ConfigMap")]}
