"""Builds the policies for the benchmark's scenes. Namespaced policies are templates, as in objects.py."""

import os
import pathlib
from typing import Any

import yaml

from .harness import require
from .objects import APP, NAMESPACE, TEAM, Json, thing

CORPUS = pathlib.Path(os.environ.get("PORTCULLIS_CORPUS", "~/.cache/portcullis/corpus")).expanduser()
NEW_PODS = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"], "operations": ["CREATE"]}


def rule(name: str, *kinds: str, **body: Any) -> Json:
    return {"name": name, "match": {"any": [{"resources": {"kinds": list(kinds)}}]}} | body


def cluster_policy(name: str, *rules: Json, **spec: Any) -> Json:
    return thing("kyverno.io/v1", "ClusterPolicy", name, "", spec={"rules": list(rules)} | spec)


def label_policy(*kinds: str) -> Json:
    check = {
        "failureAction": "Enforce",
        "message": "Name the application.",
        "pattern": {"metadata": {"labels": {"app.kubernetes.io/name": "?*"}}},
    }
    return cluster_policy("require-name", rule("name", *kinds, validate=check))


def registry_policy() -> Json:
    """Return a small ClusterPolicy, of which each team gets a copy."""
    check = {"message": "Do not use this registry.", "pattern": {"spec": {"containers": [{"image": f"!r{TEAM}/*"}]}}}
    return cluster_policy("registry-" + TEAM, rule("registry", "Pod", validate=check))


def label_accounts() -> Json:
    mutation = {"patchStrategicMerge": {"metadata": {"labels": {"seen": "yes"}}}}
    return cluster_policy("label", rule("label", "ServiceAccount", mutate=mutation))


def config_for_labelled_pods() -> Json:
    pods = {"kinds": ["Pod"], "selector": {"matchLabels": {"configured": "yes"}}}
    made = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "name": "{{request.object.metadata.name}}",
        "namespace": "{{request.object.metadata.namespace}}",
        "synchronize": True,
        "data": {"data": {"a": "b"}},
    }
    return cluster_policy("configure", {"name": "make", "match": {"any": [{"resources": pods}]}, "generate": made})


def tenant_policy() -> Json:
    """Return a Policy that replaces a PodSecurityPolicy: one rule sets the tenant's user, and one checks it."""
    ids = {field: int("1" + TEAM) for field in ("runAsUser", "runAsGroup", "fsGroup")}
    container = {
        "=(securityContext)": {
            "=(runAsUser)": ids["runAsUser"],
            "=(privileged)": False,
            "=(allowPrivilegeEscalation)": False,
        }
    }
    pattern = {
        "securityContext": ids | {"runAsNonRoot": True},
        "=(hostNetwork)": False,
        "=(hostPID)": False,
        "=(hostIPC)": False,
        "containers": [container],
        "=(initContainers)": [container],
        "=(ephemeralContainers)": [container],
    }
    defaults = {"spec": {"securityContext": {f"+({field})": value for field, value in ids.items()}}}
    return thing(
        "kyverno.io/v1",
        "Policy",
        "pod-identity",
        spec={
            "rules": [
                rule("set", "Pod", mutate={"patchStrategicMerge": defaults}),
                rule(
                    "check",
                    "Pod",
                    validate={
                        "failureAction": "Enforce",
                        "message": f"Run as the user of {NAMESPACE}.",
                        "pattern": {"spec": pattern},
                    },
                ),
            ]
        },
    )


def tenant_validation() -> Json:
    """Return a CEL policy whose expressions name the tenant, so that policies cannot share compiled expressions."""
    user = f"object.spec.?securityContext.?runAsUser.orValue(1{TEAM}) == 1{TEAM}"
    images = f"object.spec.containers.all(c, c.image.startsWith('registry.example.com/{NAMESPACE}/'))"
    return thing(
        "policies.kyverno.io/v1",
        "NamespacedValidatingPolicy",
        "pod-identity",
        spec={
            "matchConstraints": {"resourceRules": [NEW_PODS]},
            "validationActions": ["Deny"],
            "validations": [
                {"expression": user, "message": f"Run as the user of {NAMESPACE}."},
                {"expression": images, "message": f"Use the images of {NAMESPACE}."},
            ],
        },
    )


def tenant_mutation() -> Json:
    label = {"expression": "Object{metadata: Object.metadata{labels: {'team': '" + NAMESPACE + "'}}}"}
    return thing(
        "policies.kyverno.io/v1",
        "NamespacedMutatingPolicy",
        "team",
        spec={
            "matchConstraints": {"resourceRules": [NEW_PODS]},
            "mutations": [{"patchType": "ApplyConfiguration", "applyConfiguration": label}],
        },
    )


def exception(policy: str, rule_name: str) -> Json:
    resources = {"kinds": ["Pod", "Deployment", "ReplicaSet"], "namespaces": [NAMESPACE], "names": ["legacy-*"]}
    return thing(
        "kyverno.io/v2",
        "PolicyException",
        APP,
        spec={
            "exceptions": [{"policyName": policy, "ruleNames": [rule_name, "autogen-" + rule_name]}],
            "match": {"any": [{"resources": resources}]},
        },
    )


def generating(policy: str, **what: Any) -> Json:
    common = {"synchronize": True, "generateExisting": True, "namespace": "{{request.object.metadata.name}}"}
    return cluster_policy(
        policy,
        {
            "name": "make",
            "match": {"any": [{"resources": {"kinds": ["Namespace"], "names": ["team-*"]}}]},
            "generate": common | what,
        },
    )


def namespace_defaults() -> list[Json]:
    return [
        generating(
            "pull-secret",
            apiVersion="v1",
            kind="Secret",
            name="pull-secret",
            clone={"namespace": "default", "name": "pull-secret"},
        ),
        generating(
            "default-deny",
            apiVersion="networking.k8s.io/v1",
            kind="NetworkPolicy",
            name="default-deny",
            data={"spec": {"podSelector": {}, "policyTypes": ["Ingress"]}},
        ),
        generating(
            "quota",
            apiVersion="v1",
            kind="ResourceQuota",
            name="default-quota",
            data={"spec": {"hard": {"services.nodeports": "0"}}},
        ),
    ]


def library(*folders: str) -> list[Json]:
    """Load the policies of Kyverno's library whose directories match the glob patterns."""
    found = sorted(folder for pattern in folders for folder in (CORPUS / "kyverno-policies").glob(pattern))
    require(found, f"{CORPUS} lacks the policy library: run ./dev suites")
    return [yaml.safe_load((folder / f"{folder.name}.yaml").read_text()) for folder in found]


def pod_security() -> list[Json]:
    return library("pod-security/baseline/*", "pod-security/restricted/*")


def role_policy(role: str) -> Json:
    match = {"any": [{"resources": {"kinds": ["Pod"]}, "roles": [role]}]}
    check = {"failureAction": "Enforce", "message": "Not with this role.", "deny": {}}
    return cluster_policy("by-role", rule("role", match=match, validate=check), background=False)


def cleanup_policy() -> Json:
    """Return a cleanup policy without a selector, which therefore reads every Pod."""
    has_failed = {"key": "{{ target.status.phase }}", "operator": "Equals", "value": "Failed"}
    spec = {
        "schedule": "* * * * *",
        "match": {"any": [{"resources": {"kinds": ["Pod"]}}]},
        "conditions": {"all": [has_failed]},
    }
    return thing("kyverno.io/v2", "ClusterCleanupPolicy", "failed-pods", "", spec=spec)


def label_existing() -> Json:
    namespace = "{{ request.object.metadata.name }}"
    mutation = {
        "mutateExistingOnPolicyUpdate": True,
        "targets": [{"apiVersion": "apps/v1", "kind": "Deployment", "namespace": namespace}],
        "patchStrategicMerge": {"metadata": {"labels": {"team": namespace}}},
    }
    return cluster_policy("label-existing", rule("label", "Namespace", mutate=mutation))


def note_requester() -> Json:
    """Return a generate policy that reads the requester, so the journal must store the user for each object."""
    note = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "name": "requester",
        "namespace": "{{ request.object.metadata.name }}",
        "synchronize": True,
        "data": {"data": {"user": "{{ request.userInfo.username }}"}},
    }
    return cluster_policy("note-requester", rule("note", "Namespace", generate=note), background=False)
