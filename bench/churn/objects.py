"""Builds the permanent policies of the soak test, and the objects of one CI pipeline."""

from collections.abc import Iterator
from typing import Any

from large.harness import stage
from large.objects import Json

CEL, RBAC = "policies.kyverno.io/v1", "rbac.authorization.k8s.io/v1"


def thing(
    kind: str, name: str, namespace: str = "", version: str = "v1", labels: Json | None = None, **members: Any
) -> Json:
    metadata: Json = {"name": name}
    metadata = metadata | ({"namespace": namespace} if namespace else {}) | ({"labels": labels} if labels else {})
    return {"apiVersion": version, "kind": kind, "metadata": metadata} | members


def classic(name: str, resources: Json, namespace: str = "", spec: Json | None = None, **rule: Any) -> Json:
    rules = [{"name": name, "match": {"any": [{"resources": resources}]}} | rule]
    return thing(
        "Policy" if namespace else "ClusterPolicy",
        name,
        namespace,
        "kyverno.io/v1",
        spec={"rules": rules} | (spec or {}),
    )


def constraints(resource: str, group: str = "") -> Json:
    return {
        "resourceRules": [
            {"apiGroups": [group], "apiVersions": ["v1"], "operations": ["CREATE", "UPDATE"], "resources": [resource]}
        ]
    }


def deny(key: str, value: object) -> Json:
    return {
        "failureAction": "Enforce",
        "message": "forbidden by the soak",
        "deny": {"conditions": {"any": [{"key": key, "operator": "Equals", "value": value}]}},
    }


def generates(
    kind: str, name: str, namespace: str = "{{request.object.metadata.name}}", synchronize: bool = True, **content: Any
) -> Json:
    return {
        "apiVersion": "v1",
        "kind": kind,
        "name": name,
        "namespace": namespace,
        "synchronize": synchronize,
    } | content


def standing_policies(service_url: str) -> Iterator[Json]:
    pods, spaces = (
        {"kinds": ["Pod"], "namespaces": ["ci-*"], "operations": ["CREATE"]},
        {"kinds": ["Namespace"], "names": ["ci-*"]},
    )
    asking, live = (pods | {"selector": {"matchLabels": {"asks": "yes"}}}, {"background": False})
    yield classic(
        "owner",
        {"kinds": ["Pod"], "namespaces": ["ci-*"]},
        validate={"failureAction": "Audit", "pattern": {"metadata": {"labels": {"owner": "?*"}}}},
    )
    yield classic(
        "baseline",
        {"kinds": ["Pod"], "namespaces": ["ci-*"]},
        validate={"failureAction": "Enforce", "podSecurity": {"level": "baseline", "version": "latest"}},
    )
    yield classic("label", pods, mutate={"patchStrategicMerge": {"metadata": {"labels": {"+(cost)": "ci"}}}})
    yield classic(
        "regex",
        pods,
        spec=live,
        validate=deny("{{ regex_match('^{{request.uid}}-[a-z]+[0-9]*$', request.namespace) }}", True),
    )
    yield classic(
        "roles",
        pods,
        spec=live,
        exclude={"any": [{"clusterRoles": ["admin"]}]},
        validate=deny("{{request.userInfo.username}}", "nobody"),
    )
    yield classic(
        "api",
        asking,
        spec=live,
        validate=deny("{{found}}", "stop"),
        context=[
            {
                "name": "found",
                "apiCall": {
                    "urlPath": "/api/v1/namespaces/default/configmaps/{{request.uid}}",
                    "jmesPath": "data.state",
                    "default": "go",
                },
            }
        ],
    )
    yield classic(
        "service",
        asking,
        spec=live,
        validate=deny("{{found.state}}", "stop"),
        context=[
            {
                "name": "found",
                "apiCall": {"method": "GET", "service": {"url": f"{service_url}/builds/{{{{request.uid}}}}"}},
            }
        ],
    )
    yield thing(
        "ValidatingPolicy",
        "cel-regex",
        version=CEL,
        spec={
            "validationActions": ["Deny"],
            "matchConstraints": constraints("pods"),
            "validations": [
                {"expression": "!object.spec.containers[0].image.matches('^bad/' + object.metadata.name + '[a-z]+$')"}
            ],
        },
    )
    yield classic("settings", spaces, generate=generates("ConfigMap", "settings", data={"data": {"a": "b"}}))
    yield classic("pull", spaces, generate=generates("Secret", "pull", clone={"namespace": "default", "name": "pull"}))
    yield classic(
        "password",
        spaces,
        generate=generates("Secret", "password", data={"stringData": {"p": "{{random('[a-z]{12}')}}"}}),
    )
    yield classic(
        "creator",
        spaces,
        spec=live,
        generate=generates("ConfigMap", "creator", data={"data": {"by": "{{request.userInfo.username}}"}}),
    )
    yield classic(
        "index",
        spaces,
        generate=generates("ConfigMap", "of-{{request.object.metadata.name}}", "default", data={"data": {"a": "b"}}),
    )
    yield classic(
        "receipt",
        {"kinds": ["Job"], "operations": ["DELETE"]},
        spec=live,
        generate=generates(
            "ConfigMap", "done-{{request.name}}", "{{request.namespace}}", False, data={"data": {"a": "b"}}
        ),
    )
    yield classic(
        "touch",
        {"kinds": ["ConfigMap"], "names": ["build-*"]},
        mutate={
            "targets": [{"apiVersion": "v1", "kind": "ServiceAccount", "namespace": "{{request.namespace}}"}],
            "patchStrategicMerge": {"metadata": {"labels": {"built": "yes"}}},
        },
    )
    yield thing(
        "ClusterCleanupPolicy",
        "scraps",
        version="kyverno.io/v2",
        spec={
            "schedule": "* * * * *",
            "match": {
                "any": [{"resources": {"kinds": ["ConfigMap"], "names": ["scrap-*"], "namespaces": ["default"]}}]
            },
        },
    )


def edit_rights(name: str) -> Json:
    return {
        "roleRef": {"kind": "ClusterRole", "name": "edit"},
        "subjects": [{"kind": "ServiceAccount", "name": name, "namespace": name}],
    }


def pipeline_content(name: str, pod: Json) -> list[Json]:
    """Return a pipeline's objects that are deleted with its Namespace, by a cleanup policy, or by their TTL."""
    pods = {"kinds": ["Pod"]}
    return [
        thing("ServiceAccount", name, name),
        thing("RoleBinding", name, name, RBAC, **edit_rights(name)),
        thing("ConfigMap", f"build-{name}", name),
        thing("ConfigMap", f"scrap-{name}", "default"),
        thing("ConfigMap", f"ttl-{name}", "default", labels={"cleanup.kyverno.io/ttl": "30s"}),
        classic(
            f"v-{name}",
            pods,
            name,
            validate={"failureAction": "Enforce", "pattern": {"spec": {"=(hostname)": f"!{name}"}}},
        ),
        classic(
            f"m-{name}",
            pods | {"operations": ["CREATE"]},
            name,
            mutate={"patchStrategicMerge": {"metadata": {"labels": {name: "a"}}}},
        ),
        classic(
            f"g-{name}",
            {"kinds": ["Job"]},
            name,
            generate=generates("ConfigMap", f"job-{name}", name, data={"data": {"a": name}}),
        ),
        thing(
            "NamespacedValidatingPolicy",
            name,
            name,
            CEL,
            spec={
                "validationActions": ["Deny"],
                "matchConstraints": constraints("pods"),
                "validations": [{"expression": f"!object.metadata.name.matches('^x{name}[0-9]+')"}],
            },
        ),
        thing(
            "CleanupPolicy",
            name,
            name,
            "kyverno.io/v2",
            spec={"schedule": "0 3 * * *", "match": {"any": [{"resources": pods}]}},
        ),
        thing(
            "PolicyException",
            name,
            name,
            "kyverno.io/v2",
            spec={
                "exceptions": [{"policyName": "owner", "ruleNames": ["owner"]}],
                "match": {"any": [{"resources": pods | {"namespaces": [name]}}]},
            },
        ),
        thing(
            "Job",
            name,
            name,
            "batch/v1",
            spec={"template": {"metadata": {"annotations": {"runs-for": "10s"}}, "spec": pod["spec"]}},
        ),
        pod,
    ]


def custom_kind(name: str) -> tuple[Json, list[Json], Json]:
    """Return a CRD, two policies about its kind, and an object of that kind."""
    kind, group = "K" + name.removeprefix("ci-"), name + ".example.com"
    policies = [
        classic(
            name,
            {"kinds": [f"{group}/v1/{kind}"]},
            generate=generates("ConfigMap", f"cr-{name}", name, data={"data": {"a": "b"}}),
        ),
        thing(
            "ValidatingPolicy",
            name,
            version=CEL,
            spec={
                "validationActions": ["Audit"],
                "matchConstraints": constraints("things", group),
                "validations": [{"expression": "has(object.spec)"}],
            },
        ),
    ]
    return (stage.definition(group, kind, "things", "Namespaced"), policies, thing(kind, name, name, group + "/v1"))
