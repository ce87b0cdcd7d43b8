"""An ordinary tenant policy: each labelled Namespace gets a NetworkPolicy, a quota, a RoleBinding and a cloned Secret."""

import json

from large.objects import RBAC, Json, thing
from large.policies import cluster_policy

LABELS = {"tenant": "true"}
# The API version and the name of each generated object, by kind.
GENERATED = {
    "NetworkPolicy": ("networking.k8s.io/v1", "deny"),
    "ResourceQuota": ("v1", "quota"),
    "RoleBinding": (RBAC + "/v1", "members"),
    "Secret": ("v1", "pull"),
}


def tenant(name: str) -> Json:
    return thing("v1", "Namespace", name, "", {"labels": LABELS})


def source(token: str) -> Json:
    """`token` is in base64."""
    return thing("v1", "Secret", "pull", "default", data={"token": token})


def generated(kind: str, namespace: str) -> Json:
    version, name = GENERATED[kind]
    return thing(version, kind, name, namespace)


def contents(pods: str, group: str) -> dict[str, Json]:
    """Returns the fields of the objects that are not clones, by kind."""
    return {
        "NetworkPolicy": {"spec": {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]}},
        "ResourceQuota": {"spec": {"hard": {"pods": pods}}},
        "RoleBinding": {
            "roleRef": {"apiGroup": RBAC, "kind": "ClusterRole", "name": "edit"},
            "subjects": [{"apiGroup": RBAC, "kind": "Group", "name": group}],
        },
    }


def classic(pods: str) -> Json:
    namespace = "{{request.object.metadata.name}}"
    match = {"any": [{"resources": {"kinds": ["Namespace"], "selector": {"matchLabels": LABELS}}}]}
    origins = {kind: {"data": data} for kind, data in contents(pods, namespace).items()}
    origins["Secret"] = {"clone": {"namespace": "default", "name": "pull"}}
    rules = []
    for kind, (version, name) in GENERATED.items():
        target = {"apiVersion": version, "kind": kind, "name": name, "namespace": namespace, "synchronize": True}
        rules.append({"name": name, "match": match, "generate": target | origins[kind]})
    return cluster_policy("tenant", *rules)


def cel(pods: str) -> Json:
    namespace = "object.metadata.name"

    def literal(value: object) -> str:
        if isinstance(value, dict):
            return "{" + ", ".join(f'"{key}": dyn({literal(one)})' for key, one in value.items()) + "}"
        if isinstance(value, list):
            return "[" + ", ".join(map(literal, value)) + "]"
        return namespace if value == namespace else json.dumps(value)

    made = [literal(generated(kind, "") | fields) for kind, fields in contents(pods, namespace).items()]
    namespaces = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["namespaces"]}
    spec = {
        "evaluation": {"synchronize": {"enabled": True}},
        "matchConstraints": {"resourceRules": [namespaces | {"operations": ["CREATE", "UPDATE"]}]},
        # With an objectSelector, neither engine would delete the objects of a Namespace that loses its label.
        "matchConditions": [{"name": "tenant", "expression": 'object.metadata.?labels.tenant.orValue("") == "true"'}],
        "variables": [{"name": "source", "expression": 'resource.Get("v1", "secrets", "default", "pull")'}],
        "generate": [{"expression": f"generator.Apply({namespace}, [{one}])"} for one in (*made, "variables.source")],
    }
    return thing("policies.kyverno.io/v1", "GeneratingPolicy", "tenant", "", spec=spec)


LANGUAGES = {"ClusterPolicy": classic, "GeneratingPolicy": cel}
