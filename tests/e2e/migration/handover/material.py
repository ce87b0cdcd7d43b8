"""The policies of the migration, and what they must have generated."""

import base64
import dataclasses
import json
import pathlib
import random
import re

from admission.workloads import policies
from framework.objects import CEL, NOT_BAD, RBAC, binding, classic, deny, mutating, rules, thing, validating
from framework.whole_cluster.control_plane import Object
from framework.whole_cluster.installation import CHART, WholeCluster

NAME = "{{request.object.metadata.name}}"
NAMESPACES = ("stream", "inventory", "sources")
REVOCABLE = "revocable-"  # starts the names of the policies whose objects may be deleted at any time
SOURCE = thing("ConfigMap", "shared", "sources", data={"level": "0"})
SEEN = thing("ConfigMap", "seen", "inventory", data={"first": "yes"})
STREAM = {"namespaces": ["stream"]}
IN_STREAM = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "stream"}}}
VALUES = pathlib.Path(__file__).resolve().parent / "kyverno-values.yaml"
STAND_IN = pathlib.Path(__file__).resolve().parent / "stand_in"
NEEDS_NETWORK = r'"(imageRegistry|verifyImages|service)":|http\.(Get|Post)|image\.GetMetadata'


@dataclasses.dataclass
class Generated:
    """What a policy makes for each Namespace team-N. `{}` stands for its name."""

    policy: str
    path: str
    has: Object  # a part of the object


def create_own_crds(cluster: WholeCluster) -> None:
    """The stand-in's chart has no CRDs for policies and reports."""
    cluster.run(
        "kubectl", "create", "--validate=false", *(f"--filename={path}" for path in CHART.glob("*-crds/crds.yaml"))
    )


def is_classic(o: Object) -> bool:
    return bool(o["apiVersion"].startswith("kyverno.io/") and o["kind"] != "GlobalContextEntry")


def for_teams(name: str, kind: str = "ConfigMap", also: tuple[str, ...] = (), **generate: object) -> Object:
    rule = {
        "name": "r",
        "match": {"any": [{"resources": {"kinds": ["Namespace"], "names": ["team-*", *also]}}]},
        "generate": {"apiVersion": "v1", "kind": kind, "name": name, "namespace": NAME, "synchronize": True} | generate,
    }
    return thing("ClusterPolicy", name, version="kyverno.io/v1", spec={"background": False, "rules": [rule]})


def basic() -> tuple[list[Object], list[Generated]]:
    """What the stand-in understands."""
    count = {
        "name": "count",
        "apiCall": {"urlPath": "/api/v1/namespaces/{{request.namespace}}/services", "jmesPath": "length(items)"},
    }
    inventory = for_teams("inventory", data={"data": {"team": NAME}}, namespace="inventory")
    inventory["spec"]["rules"][0]["generate"]["name"] = NAME
    notes = for_teams("notes", data={"data": {"text": "generated"}})
    notes["spec"]["rules"][0]["match"]["any"][0]["resources"] |= {"names": ["team-edited"], "operations": ["CREATE"]}
    made = [
        classic("guard", match=STREAM | {"selector": {"matchLabels": {"bad": "yes"}}}),
        validating("cel-guard", NOT_BAD, match=rules("serviceaccounts") | IN_STREAM),
        classic("few-services", deny("{{count}}", "GreaterThan", 50), match=STREAM, context=[count]),
        classic("mark", match=STREAM, mutate={"patchStrategicMerge": {"metadata": {"labels": {"marked": "yes"}}}}),
        for_teams("settings", data={"data": {"level": "1"}}),
        for_teams("once", data={"data": {"team": NAME}}, synchronize=False),
        for_teams("owner", data={"data": {"by": "{{request.userInfo.username}}"}}, synchronize=False),
        for_teams("password", "Secret", data={"stringData": {"value": "{{ random('[a-z]{16}') }}"}}),
        for_teams("shared", also=("portcullis",), clone={"namespace": "sources", "name": "shared"}),
        inventory,
        notes,
    ]
    maps = "/api/v1/namespaces/{}/configmaps/"
    return made, [
        Generated("settings", maps + "settings", {"data": {"level": "1"}}),
        Generated("once", maps + "once", {"data": {"team": "{}"}}),
        Generated("owner", maps + "owner", {"data": {"by": "admin"}}),
        Generated("password", "/api/v1/namespaces/{}/secrets/password", {}),
        Generated("shared", maps + "shared", {}),
        Generated("inventory", "/api/v1/namespaces/inventory/configmaps/{}", {"data": {"team": "{}"}}),
    ]


def in_cel() -> tuple[list[Object], list[Generated]]:
    """What the stand-in understands when it plays Kyverno 1.20."""

    def generating(policy: Object) -> Object:
        rule = policy["spec"]["rules"][0]
        target, match = rule["generate"], rule["match"]["any"][0]["resources"]
        fields = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": target["name"]}} | target["data"]
        members = ", ".join(f'"{key}": dyn({json.dumps(value)})' for key, value in fields.items())
        expression = f'generator.Apply("{target["namespace"]}", [{{{members}}}])'
        expression = expression.replace(f'"{NAME}"', "string(object.metadata.name)").replace(
            '"{{request.userInfo.username}}"', "request.userInfo.username"
        )
        o = thing(
            "GeneratingPolicy",
            policy["metadata"]["name"],
            version=CEL,
            spec={
                "matchConstraints": rules(
                    "namespaces",
                    operations=match.get("operations", ("CREATE", "UPDATE") if target["synchronize"] else ("CREATE",)),
                ),
                "matchConditions": [
                    {
                        "name": "teams",
                        "expression": f"object.metadata.name.startsWith('{match['names'][0].rstrip('*')}')",
                    }
                ],
                "evaluation": {"synchronize": {"enabled": target["synchronize"]}},
                "generate": [{"expression": expression}],
            },
        )
        o["metadata"]["annotations"] = {"example.com/rule": json.dumps(rule)}
        return o

    names = ("settings", "once", "owner", "inventory")
    made, generated = basic()
    on_creation = for_teams(REVOCABLE + "pull", data={"data": {"login": "robot"}})
    on_creation["spec"]["rules"][0]["match"]["any"][0]["resources"] |= {"names": ["labelled"], "operations": ["CREATE"]}
    # For an object without labels, its expression ends in an error.
    owned = validating(
        "owned",
        "object.metadata.labels.owner != ''",
        match=rules("limitranges") | IN_STREAM,
        failurePolicy="Fail",
        autogen={"podControllers": {"controllers": []}, "validatingAdmissionPolicy": {"enabled": True}},
    )
    return (
        [
            validating("guard", NOT_BAD, match=IN_STREAM),
            validating("cel-guard", NOT_BAD, match=rules("serviceaccounts") | IN_STREAM),
            mutating("mark", "Object{metadata: Object.metadata{labels: {'marked': 'yes'}}}", match=IN_STREAM),
            *(generating(o) for o in made if o["metadata"]["name"] in names),
            generating(on_creation),
            owned,
        ],
        [one for one in generated if one.policy in names],
    )


def may_grant_admin(kyverno_namespace: str, background_account: str) -> Object:
    subject = {"kind": "ServiceAccount", "name": background_account, "namespace": kyverno_namespace}
    return binding("kyverno-grants-admin", "admin", subject)


def of_every_kind(kyverno_namespace: str, background_account: str) -> tuple[list[Object], list[Generated]]:
    """The other kinds, for the real Kyverno. Exceptions are in its namespace."""
    admin = {"apiGroup": RBAC, "kind": "ClusterRole", "name": "admin"}
    made = "[{'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({'name': 'cel'}), 'data': dyn({'team': object.metadata.name})}]"
    teams = {
        "matchConstraints": rules("namespaces", operations=("CREATE", "UPDATE")),
        "matchConditions": [{"name": "teams", "expression": "object.metadata.name.startsWith('team-')"}],
    }
    expired = {"matchLabels": {"expired": "classic"}}
    seen = {
        "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "seen", "namespace": "inventory"}],
        "patchStrategicMerge": {"data": {NAME: "yes"}},
    }
    exempt = {"any": [{"resources": {"kinds": ["ConfigMap"], "names": ["exempt-*"]}}]}
    entry = {"name": "count", "globalReference": {"name": "services", "jmesPath": "length(@)"}}
    objects = [
        may_grant_admin(kyverno_namespace, background_account),
        for_teams(
            "admins",
            "RoleBinding",
            apiVersion=RBAC + "/v1",
            data={"roleRef": admin, "subjects": [{"apiGroup": RBAC, "kind": "Group", "name": NAME}]},
        ),
        for_teams(
            "closed",
            "NetworkPolicy",
            apiVersion="networking.k8s.io/v1",
            data={"spec": {"podSelector": {}, "policyTypes": ["Ingress"]}},
        ),
        thing(
            "GeneratingPolicy",
            "cel",
            version=CEL,
            spec=teams
            | {
                "evaluation": {"synchronize": {"enabled": True}},
                "generate": [{"expression": f"generator.Apply(object.metadata.name, {made})"}],
            },
        ),
        classic("seen", match={"kinds": ["Namespace"], "names": ["team-*"]}, mutate=seen),
        mutating("cel-mark", "Object{metadata: Object.metadata{annotations: {'marked': 'yes'}}}", match=IN_STREAM),
        mutating("tenant-mark", "Object{metadata: Object.metadata{annotations: {'tenant': 'yes'}}}", "stream"),
        classic("tenant", namespace="stream", match={"names": ["never"]}),
        validating("cel-tenant", "object.metadata.name != 'never'", "stream"),
        validating(
            "native",
            "object.metadata.name != 'never'",
            match=IN_STREAM,
            autogen={"podControllers": {"controllers": []}, "validatingAdmissionPolicy": {"enabled": True}},
        ),
        thing(
            "GlobalContextEntry",
            "services",
            version="kyverno.io/v2",
            spec={"kubernetesResource": {"group": "", "version": "v1", "resource": "services"}},
        ),
        classic("all-services", deny("{{count}}", "GreaterThan", 500), match=STREAM, context=[entry]),
        thing(
            "PolicyException",
            "exempt",
            kyverno_namespace,
            "kyverno.io/v2",
            spec={"exceptions": [{"policyName": "guard", "ruleNames": ["r"]}], "match": exempt},
        ),
        thing(
            "PolicyException",
            "cel-exempt",
            kyverno_namespace,
            CEL,
            spec={
                "policyRefs": [{"name": name, "kind": "ValidatingPolicy"} for name in ("cel-guard", "guard")],
                "matchConditions": [{"name": "exempt", "expression": "object.metadata.name.startsWith('exempt-')"}],
            },
        ),
        thing(
            "ClusterCleanupPolicy",
            "expired",
            version="kyverno.io/v2",
            spec={
                "schedule": "* * * * *",
                "match": {"any": [{"resources": {"kinds": ["ConfigMap"], "selector": expired}}]},
            },
        ),
        thing(
            "DeletingPolicy",
            "cel-expired",
            version=CEL,
            spec={
                "schedule": "* * * * *",
                "matchConstraints": {
                    "objectSelector": {"matchLabels": {"expired": "cel"}},
                    "resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"]}],
                },
            },
        ),
    ]
    return objects, [
        Generated("admins", f"/apis/{RBAC}/v1/namespaces/{{}}/rolebindings/admins", {"roleRef": admin}),
        Generated("closed", "/apis/networking.k8s.io/v1/namespaces/{}/networkpolicies/closed", {}),
        Generated("cel", "/api/v1/namespaces/{}/configmaps/cel", {"data": {"team": "{}"}}),
        Generated("seen", "/api/v1/namespaces/inventory/configmaps/seen", {"data": {"{}": "yes"}}),
    ]


def from_library(root: pathlib.Path, count: int, seed: int, has_classic: bool) -> list[policies.Policy]:
    """Validating and mutating policies about workloads, which contact nothing."""
    limits = policies.limits()
    usable = [
        policy
        for policy in policies.library(root)
        if (policy.validates or policy.mutates)
        and not policy.generates
        and (has_classic or not is_classic(policy.document))
        and limits.get(policy.name) != policies.CANNOT_RUN
        and any(map(policy.names, policies.WORKLOADS))
        and not policy.document["kind"].startswith("Image")
        and not re.search(NEEDS_NETWORK + r'|"targets"|mutateExisting', json.dumps(policy.document["spec"]))
    ]
    return random.Random(seed).sample(usable, min(count, len(usable)))


def secret_value(o: Object) -> str:
    return base64.b64decode(o.get("data", {}).get("value", "")).decode()
