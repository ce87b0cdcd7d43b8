"""Themes whose cases would affect each other, and so play alone: cluster-scoped kinds, and Kyverno's ConfigMap."""

import json

from . import cases, classic, options, reads, requesters, simple
from .cluster import collection, thing
from .dice import DEV, ID, PROD, Dice, Json

CLUSTER_KINDS = {"Namespace": "v1", "Node": "v1", "ClusterRole": requesters.RBAC, "Tenant": "x.acme.io/v1"}
USERS = list(cases.USERS | cases.PLATFORM_USERS)


def cluster_request(d: Dice, kind: str, number: int) -> Json:
    item = thing(kind, f"{ID}-{number}-{d.one('prod', 'dev')}", api=CLUSTER_KINDS[kind])
    item["metadata"]["labels"] = d.maybe(0.5, team="core", env=d.one("prod", "dev"))
    request = {
        "operation": d.one("CREATE", "CREATE", "UPDATE", "UPDATE", "DELETE"),
        "user": d.choice(list(cases.USERS)),
        "object": item,
    }
    if request["operation"] == "UPDATE":
        request["patch"] = {"metadata": {"labels": d.one({"team": None}, {"env": d.one("prod", "dev")})}}
    return request


def cluster_scoped(d: Dice) -> Json:
    kind = d.one("Namespace", *CLUSTER_KINDS)
    requests = [cluster_request(d, kind, number) for number in range(8)]
    selector = classic.selector(d, "env", ("prod", "dev"))
    match = {"match": {"any": [{"resources": {"kinds": [kind]}}]}}
    if d.chance(0.25):
        constraints = simple.constraints(CLUSTER_KINDS[kind], collection(requests[0]["object"]).rpartition("/")[2])
        constraints["resourceRules"][0] |= d.maybe(0.3, scope=d.one("Cluster", "Namespaced", "*"))
        constraints |= d.maybe(0.4, namespaceSelector=selector, objectSelector=selector)
        documents = [simple.cel_policy("Pod", d.chance(0.3), matchConstraints=constraints)]
    elif d.chance(0.35):
        documents = [options.with_actions(d, [simple.team_rule(kind) | match])]
    else:
        where = d.one(
            {"names": ["*-dev"]},
            {"namespaces": [d.one("*-dev", "*")]},
            {"selector": selector},
            {"namespaceSelector": selector},
        )
        documents = requesters.narrowed(
            d, simple.any_rule(d, kind) | match, d.one({"resources": where}, requesters.who(d))
        )
    return {"setup": requesters.bindings(d), "documents": documents, "requests": requests}


def config(d: Dice) -> Json:
    """It never exempts the player's own user or the canary."""
    not_dev = {"matchExpressions": [{"key": "env", "operator": "NotIn", "values": ["dev"]}]}
    not_web = {"matchExpressions": [{"key": "app", "operator": "NotIn", "values": ["web"]}]}
    filters = (
        f"[*,{DEV},*]",
        "[Pod,*,test-*]",
        f"[Pod/*,{PROD},*]",
        "[apps/*/Deployment,*,*]",
        "[Pod,*-dev]",
        "[v1/Pod,*-prod,web-?]",
    )
    return d.maybe(
        0.25,
        resourceFilters=" ".join(d.few(*filters)),
        excludeUsernames=",".join(d.few("bob", "system:*", "!system:kube-scheduler", "oidc:*", "!alice")),
        excludeGroups=",".join(d.few("system:nodes", "dev", "system:serviceaccounts:*", "!ops")),
        excludeRoles=f"{d.one(PROD, '*')}:{d.choice(requesters.ROLES)}",
        excludeClusterRoles=",".join(d.few(*requesters.ROLES)),
        webhooks=json.dumps(d.maybe(0.7, namespaceSelector=not_dev, objectSelector=not_web)),
        matchConditions=json.dumps([{"name": "c0", "expression": "request.userInfo.username != 'alice'"}]),
        defaultRegistry=d.one("mirror.example.com", "mirror.example.com/hub"),
        enableDefaultRegistryMutation=d.one("true", "false"),
        maxContextSize=d.one("1Mi", "0"),
    )


def configured(d: Dice) -> Json:
    part = d.one("registry", "path", "reference")
    rule = d.one(
        simple.team_rule("Pod"), simple.annotating_rule("Pod", f"is {{{{ images.containers.app.{part} || '' }}}}")
    )
    documents = d.few(
        simple.classic_policy(rule, **d.maybe(0.25, webhookConfiguration={"matchConditions": options.conditions(d)})),
        simple.cel_policy("Pod", d.chance(0.4), **d.maybe(0.25, matchConditions=options.conditions(d))),
    )
    requests = [request | d.maybe(0.3, user=d.choice(USERS)) for request in reads.requests(d, "Pod")]
    return {"config": config(d), "setup": requesters.bindings(d), "documents": documents, "requests": requests}


def draw(seed: int) -> Json:
    theme = (cluster_scoped, configured)[seed % 2]
    return cases.unshared({"id": str(seed), "theme": theme.__name__} | theme(Dice(seed)))
