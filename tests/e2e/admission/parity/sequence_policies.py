"""The policies of sequences. ConfigMaps in one Namespace are triggers; Secrets in the other are generated, mutated or deleted."""

import base64

from .cluster import thing
from .dice import DEV, ID, PROD, Dice, Json

CEL = "policies.kyverno.io/v1"
TRIGGER_NAME = "{{request.object.metadata.name}}"
COPY = {"matchLabels": {"copy": "yes"}}


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def in_namespace(name: str, **labels: str) -> Json:
    return {"matchLabels": {"kubernetes.io/metadata.name": name} | labels}


def rule_for(resource: str, operations: list[str]) -> Json:
    return {"apiGroups": [""], "apiVersions": ["v1"], "resources": [resource], "operations": operations}


class Selection:
    """Which triggers a policy has. `edit` has "narrow" for a version that leaves out the usual trigger."""

    def __init__(self, d: Dice, theme: str, edit: str) -> None:
        self.operations: list[str] = d.one([], [], [], ["CREATE"], ["CREATE", "UPDATE"])
        self.by, self.is_narrow = d.one("nothing", "selector", "condition"), "narrow" in edit
        self.namespace_labels = {"copy": "yes"} if theme == "namespaces" else {}
        self.exclude = (
            {"exclude": {"any": [{"subjects": [{"kind": "User", "name": "nobody"}]}]}} if d.chance(0.1) else {}
        )

    def classic(self, **body: Json) -> Json:
        resources: Json = {
            "kinds": ["ConfigMap"],
            "namespaces": [PROD],
            "names": ["t-b" if self.is_narrow else "t-*"],
            "operations": self.operations,
        }
        resources |= {"selector": COPY} if self.by == "selector" else {}
        resources |= {"namespaceSelector": {"matchLabels": self.namespace_labels}} if self.namespace_labels else {}
        tests = [{"key": "{{request.object.metadata.labels.copy}}", "operator": "Equals", "value": "yes"}]
        rule = (
            {"name": "r", "match": {"any": [{"resources": resources}]}}
            | self.exclude
            | body
            | ({"preconditions": {"all": tests}} if self.by == "condition" else {})
        )
        return thing("ClusterPolicy", ID, api="kyverno.io/v1", spec={"background": not self.exclude, "rules": [rule]})

    def cel(self, kind: str, **spec: object) -> Json:
        rule = rule_for("configmaps", self.operations or ["CREATE", "UPDATE"]) | (
            {"resourceNames": ["t-b"]} if self.is_narrow else {}
        )
        constraints = {
            "resourceRules": [rule],
            "objectSelector": COPY if self.by == "selector" else {},
            "namespaceSelector": in_namespace(PROD, **self.namespace_labels),
        }
        conditions = [{"name": "c", "expression": "object.metadata.labels.copy == 'yes'"}] * (self.by == "condition")
        return thing(kind, ID, api=CEL, spec={"matchConstraints": constraints, "matchConditions": conditions} | spec)


def generating(d: Dice, theme: str, version: str, edit: str) -> Json:
    """All versions of a sequence's policy get equal dice. `edit` can also have "source" or "name", which this version changes."""
    selection, synchronize, existing, orphan = Selection(d, theme, edit), d.chance(0.85), d.chance(0.3), d.chance(0.25)
    form, source = (
        d.one("data", "data", "clone", *["clone", "cloneList"] * (theme != "loops")),
        "other" if edit == "source" else "source",
    )
    suffix = "-new" * ("name" in edit)
    if d.chance(0.3):

        def secret(name: str) -> str:
            data = f"{{'policy': dyn('{version}'), 'trigger': dyn(object.data.v)}}"
            return f"{{'apiVersion': dyn('v1'), 'kind': dyn('Secret'), 'metadata': dyn({{'name': {name} + '{suffix}'}}), 'stringData': dyn({data})}}"

        made = (
            "object.data.parts.split('.').map(part, " + secret("object.metadata.name + '-' + part") + ")"
            if theme == "loops"
            else f"[{secret('object.metadata.name')}]"
            if form == "data"
            else f"[resource.Get('v1', 'secrets', object.metadata.namespace, '{source}')]"
        )
        switches = {"synchronize": synchronize, "generateExisting": existing, "orphanDownstreamOnPolicyDelete": orphan}
        return selection.cel(
            "GeneratingPolicy",
            evaluation={name: {"enabled": is_on} for name, is_on in switches.items()},
            generate=[{"expression": f"generator.Apply('{DEV}', {made})"}],
            **d.maybe(0.15, useServerSideApply=True),
        )
    target = {
        "apiVersion": "v1",
        "kind": "Secret",
        "namespace": DEV,
        "name": d.one("fixed", TRIGGER_NAME, TRIGGER_NAME) + "-{{element}}" * (theme == "loops") + suffix,
    }
    forms: dict[str, Json] = {
        "data": target
        | {"data": {"stringData": {"policy": version, "trigger": d.one("-", "{{request.object.data.v}}")}}},
        "clone": target | {"clone": {"namespace": PROD, "name": source}},
        "cloneList": {"namespace": DEV, "cloneList": {"namespace": PROD, "kinds": ["v1/Secret"], "selector": COPY}},
    }
    body = (
        {"foreach": [{"list": "split(request.object.data.parts, '.')"} | forms[form]]}
        if theme == "loops"
        else forms[form]
    )
    policy = selection.classic(
        generate={"synchronize": synchronize, "generateExisting": existing, "orphanDownstreamOnPolicyDelete": orphan}
        | body
    )
    policy["spec"] |= d.maybe(0.15, useServerSideApply=True)
    return policy


def mutating(d: Dice, theme: str, version: str, edit: str) -> Json:
    selection, by = Selection(d, theme, edit), d.one("nothing", "name", "selector")
    if d.chance(0.3):
        selection.by = "nothing"  # its conditions would see the target
        rule = rule_for("secrets", ["CREATE", "UPDATE"]) | ({"resourceNames": ["t-a"]} if by == "name" else {})
        patch = f"[JSONPatch{{op: 'add', path: '/data/policy', value: '{encoded(version)}'}}]"
        return selection.cel(
            "MutatingPolicy",
            evaluation={"mutateExisting": {"enabled": True}},
            mutations=[{"patchType": "JSONPatch", "jsonPatch": {"expression": patch}}],
            targetMatchConstraints={"resourceRules": [rule], "namespaceSelector": in_namespace(DEV)}
            | ({"objectSelector": COPY} if by == "selector" else d.maybe(0.3, objectSelector={})),
        )  # Kyverno cannot list with an empty one
    targets: dict[str, Json] = {"nothing": {}, "name": {"name": TRIGGER_NAME}, "selector": {"selector": COPY}}
    # With several triggers for one target, their order would decide.
    data = {"policy": encoded(version)} | (
        {"trigger": "{{base64_encode(request.object.data.v)}}"} if by == "name" else {}
    )
    return selection.classic(
        mutate={
            "mutateExistingOnPolicyUpdate": d.chance(0.6),
            "patchStrategicMerge": {"data": data},
            "targets": [{"apiVersion": "v1", "kind": "Secret", "namespace": DEV} | targets[by]],
        }
    )


def deleting(d: Dice) -> Json:
    by, excludes = d.one("nothing", "selector", "condition", "namespace"), d.chance(0.3)
    if d.chance(0.4):
        constraints = {
            "resourceRules": [rule_for("secrets", ["*"])],
            "objectSelector": COPY if by == "selector" else {},
            "namespaceSelector": in_namespace(DEV, **({"copy": "yes"} if by == "namespace" else {})),
            "excludeResourceRules": [rule_for("secrets", ["*"]) | {"resourceNames": ["t-b"]}] * excludes,
        }
        conditions = [{"name": "c", "expression": "object.metadata.labels.copy == 'yes'"}] * (by == "condition")
        return thing(
            "DeletingPolicy",
            ID,
            api=CEL,
            spec={"schedule": "* * * * *", "matchConstraints": constraints, "conditions": conditions},
        )
    selectors: dict[str, Json] = {"selector": {"selector": COPY}, "namespace": {"namespaceSelector": COPY}}
    spec: Json = {
        "schedule": "* * * * *",
        "match": {"any": [{"resources": {"kinds": ["Secret"], "namespaces": [DEV]} | selectors.get(by, {})}]},
    }
    spec |= {"exclude": {"any": [{"resources": {"names": ["*-b"]}}]}} if excludes else {}
    spec |= (
        {"conditions": {"all": [{"key": "{{target.metadata.labels.copy}}", "operator": "Equals", "value": "yes"}]}}
        if by == "condition"
        else {}
    )
    return thing(
        "ClusterCleanupPolicy",
        ID,
        api="kyverno.io/v2",
        spec=spec | d.maybe(0.3, deletionPropagationPolicy="Background"),
    )


def exception(policy: Json, name: str) -> Json:
    """For the trigger, or the candidate for deletion, with that name."""
    if policy["apiVersion"] == CEL:
        return thing(
            "PolicyException",
            ID,
            PROD,
            CEL,
            spec={
                "policyRefs": [{"kind": policy["kind"], "name": ID}],
                "matchConditions": [{"name": "c", "expression": f"object.metadata.name == '{name}'"}],
            },
        )
    return thing(
        "PolicyException",
        ID,
        PROD,
        "kyverno.io/v2",
        spec={
            "exceptions": [{"policyName": ID, "ruleNames": ["*"]}],
            "match": {"any": [{"resources": {"kinds": ["ConfigMap", "Secret"], "names": [name]}}]},
        },
    )
