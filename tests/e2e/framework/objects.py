"""Builders of policies and objects. A policy NAME denies with the message "NAME says no"."""

CEL = "policies.kyverno.io/v1"
RBAC = "rbac.authorization.k8s.io"
NOT_BAD = "!('bad' in object.metadata.?labels.orValue({}))"


def thing(kind, name, namespace=None, version="v1", labels=None, **fields):
    metadata = {"name": name} | ({"namespace": namespace} if namespace else {}) | ({"labels": labels} if labels else {})
    return {"apiVersion": version, "kind": kind, "metadata": metadata} | fields


def rules(resource="configmaps", group="", operations=("CREATE",)):
    return {
        "resourceRules": [
            {"apiGroups": [group], "apiVersions": ["*"], "operations": list(operations), "resources": [resource]}
        ]
    }


def validating(name, expression="false", namespace=None, match=None, **spec):
    spec = {
        "validationActions": ["Deny"],
        "matchConstraints": rules() | (match or {}),
        "validations": [{"expression": expression, "message": f"{name} says no"}],
    } | spec
    return thing(("Namespaced" if namespace else "") + "ValidatingPolicy", name, namespace, CEL, spec=spec)


def mutating(name, expression, namespace=None, match=None, **spec):
    if expression.startswith("["):
        mutation = {"patchType": "JSONPatch", "jsonPatch": {"expression": expression}}
    else:
        mutation = {"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": expression}}
    spec = {"matchConstraints": rules() | (match or {}), "mutations": [mutation]} | spec
    return thing(("Namespaced" if namespace else "") + "MutatingPolicy", name, namespace, CEL, spec=spec)


def deny(key, operator, value):
    return {"deny": {"conditions": {"all": [{"key": key, "operator": operator, "value": value}]}}}


def classic(name, check=None, namespace=None, match=None, spec=None, **rule):
    """`check` goes into `validate`, `match` into `resources`."""
    rule = {
        "name": "r",
        "match": {"any": [{"resources": {"kinds": ["ConfigMap"], "operations": ["CREATE"]} | (match or {})}]},
    } | rule
    if "mutate" not in rule:
        rule["validate"] = {"failureAction": "Enforce", "message": f"{name} says no"} | (check or {"deny": {}})
    return thing(
        "Policy" if namespace else "ClusterPolicy",
        name,
        namespace,
        "kyverno.io/v1",
        spec={"background": False, "rules": [rule]} | (spec or {}),
    )


def quadratic(name, action="Audit", **options):
    """Passes, with memory that grows with the square of a ConfigMap's entries."""
    count = "{{ length(map(&length(split('{{ join('', keys(element)) }}', '')), keys(element))) }}"
    loop = {"list": "[request.object.data]"} | deny(count, "LessThan", 0)
    return classic(name, {"failureAction": action, "foreach": [loop]}, **options)


def slow(name, rounds, **options):
    """Passes after `rounds` times 90,000 loop steps, with little memory."""
    policy = validating(name, **options)
    policy["spec"]["variables"] = [{"name": "numbers", "expression": "lists.range(300)"}]
    policy["spec"]["validations"] = [
        {"expression": "variables.numbers.all(a, variables.numbers.all(b, a + b >= 0))"}
    ] * rounds
    return policy


def entries(count):
    return {f"k{i}": f"value-{i}" for i in range(count)}


def binding(name, role, subject):
    return thing(
        "ClusterRoleBinding",
        name,
        version=RBAC + "/v1",
        roleRef={"apiGroup": RBAC, "kind": "ClusterRole", "name": role},
        subjects=[subject],
    )


def grant(name, group, resource, verbs, subject=None):
    """A ClusterRole and its binding, by default for the server."""
    role = thing(
        "ClusterRole",
        name,
        version=RBAC + "/v1",
        rules=[{"apiGroups": [group], "resources": [resource], "verbs": verbs.split()}],
    )
    return role, binding(
        name, name, subject or {"kind": "ServiceAccount", "name": "portcullis", "namespace": "portcullis"}
    )
