"""Seeded sets of policies, and requests that they are about. See README.md."""

import random
import string
from dataclasses import dataclass

GROUP = "chain.example.com"
CEL = "policies.kyverno.io/v1"
SHOPS = {"shop": {"env": "prod"}, "lab": {"env": "test"}}
TENANTS = [f"tenant-{i}" for i in range(26)]
EXCLUDED = ("kube-system", "portcullis")
ADMIN = {"username": "admin", "groups": ["system:masters", "system:authenticated"]}
TRUSTED = "policy-exceptions"
SELF_SERVICE = "portcullis/self-service-exceptions"
INIT_IMAGE = "mesh.example/init"
CONTAINERS = {
    "containers": [{"name": "app", "image": "app:1"}],
    "initContainers": [{"name": "init", "image": INIT_IMAGE}],
}
SCALED = {"spec": {"maxReplicas": 3, "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}}}


@dataclass(frozen=True)
class Resource:
    group: str
    versions: tuple[str, ...]
    kind: str
    body: tuple = ()
    namespaced: bool = True
    is_reachable: bool = True

    @property
    def plural(self):
        return self.kind.lower() + "s"


WIDGET = Resource(GROUP, ("v1", "v2", "v3"), "Widget")
GADGET = Resource(GROUP, ("v1", "v2"), "Gadget")  # it has a conversion webhook
RESOURCES = [
    Resource("", ("v1",), "ConfigMap"),
    Resource("", ("v1",), "Secret"),
    Resource("", ("v1",), "Pod", (("spec", CONTAINERS),)),
    Resource("autoscaling", ("v1", "v2"), "HorizontalPodAutoscaler", tuple(SCALED.items())),
    WIDGET,
    GADGET,
    Resource("", ("v1",), "Namespace", namespaced=False),
    Resource("", ("v1",), "Node", namespaced=False),
]
UNREACHABLE = [
    Resource(
        "admissionregistration.k8s.io", ("v1",), "ValidatingWebhookConfiguration", namespaced=False, is_reachable=False
    ),
    Resource(GROUP, ("v1",), "Missing", is_reachable=False),
]


def occurs(part, operations):
    return bool({"": {"CREATE", "UPDATE", "DELETE"}, "status": {"UPDATE"}}.get(part, set()) & set(operations))


def definition(resource, conversion=None):
    schema = {
        "openAPIV3Schema": {
            "type": "object",
            "properties": {"status": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}},
        }
    }
    versions = [
        {"name": name, "served": True, "storage": name == "v1", "schema": schema, "subresources": {"status": {}}}
        for name in resource.versions
    ]
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{resource.plural}.{GROUP}"},
        "spec": {
            "group": GROUP,
            "scope": "Namespaced",
            "names": {"kind": resource.kind, "plural": resource.plural},
            "versions": versions,
            "conversion": conversion or {"strategy": "None"},
        },
    }


def namespaces():
    return [
        {
            "apiVersion": "v1",
            "kind": "Namespace",
            "metadata": {"name": name, "labels": SHOPS.get(name, {}) | {"kubernetes.io/metadata.name": name}},
        }
        for name in (*SHOPS, *TENANTS, TRUSTED)
    ]


def document(kind, name, namespace, spec):
    return {
        "apiVersion": "kyverno.io/v1" if kind in ("Policy", "ClusterPolicy") else CEL,
        "kind": kind,
        "metadata": {"name": name} | ({"namespace": namespace} if namespace else {}),
        "spec": spec,
    }


def exception_from(policy, namespace):
    metadata = policy["metadata"]
    if "rules" not in policy["spec"]:
        return document(
            "PolicyException",
            metadata["name"],
            namespace,
            {"policyRefs": [{"name": metadata["name"], "kind": policy["kind"]}]},
        )
    name = "/".join(filter(None, (metadata.get("namespace"), metadata["name"])))
    spec = {
        "exceptions": [{"policyName": name, "ruleNames": ["*"]}],
        "match": {"any": [{"resources": {"kinds": ["*", "*/*"]}}]},
    }
    return document("PolicyException", metadata["name"], namespace, spec) | {"apiVersion": "kyverno.io/v2"}


def for_container(exception, image, namespace):
    exception["metadata"]["annotations"] = {"portcullis/containers": image, "portcullis/namespaces": namespace}
    spec = exception["spec"]
    reference, key = (spec["exceptions"][0], "policyName") if "match" in spec else (spec["policyRefs"][0], "name")
    reference[key] = "containers:" + reference[key]
    return exception


def crowd():
    """More tenants with distinct rules than get webhooks of their own. No request is about their objects."""
    out = []
    for i, namespace in enumerate(TENANTS):
        match = {
            "resourceRules": [
                {
                    "apiGroups": [""],
                    "apiVersions": ["*"],
                    "operations": ["CREATE"],
                    "resources": ["limitranges", f"things{i}"],
                }
            ]
        }
        patch = {
            "patchType": "JSONPatch",
            "jsonPatch": {"expression": "[JSONPatch{op: 'add', path: '/metadata/labels', value: {'a': 'b'}}]"},
        }
        out += [
            document(
                "NamespacedValidatingPolicy",
                "crowd",
                namespace,
                {"validationActions": ["Deny"], "matchConstraints": match, "validations": [{"expression": "true"}]},
            ),
            document("NamespacedMutatingPolicy", "crowd", namespace, {"matchConstraints": match, "mutations": [patch]}),
        ]
    return out


class Draw:
    """One set. Each policy has a letter, by which a request can make it deny, and which its mutation leaves in the object."""

    def __init__(self, seed):
        self.random, self.removals = random.Random(seed), random.Random(f"removals {seed}")
        self.updates, self.failing = random.Random(f"updates {seed}"), {}
        self.resources = self.random.sample(RESOURCES, self.pick(1, 2, 2, 3))
        theme = self.pick("pods", "versions", *["any"] * 4)
        if theme == "pods":  # only they have images that an update can change
            self.resources = [resource for resource in RESOURCES if resource.kind == "Pod"]
        if theme == "versions":
            self.resources = [self.pick(*(resource for resource in RESOURCES if len(resource.versions) > 1))]
        self.resources = self.narrowed(self.resources)
        self.has_crowd = self.chance(0.1)
        self.namespaces = [*SHOPS] if not self.has_crowd else ["shop", TENANTS[-1], TENANTS[-2]]
        self.unreachable, self.outdated, self.denying = [], [], ""
        self.letters = string.ascii_lowercase[: self.random.randint(2, 7)]
        mutations = self.pick(0, 0.5, 0.5, 1)
        self.fails = self.pick(0, 0.5, 0.7, 1)
        self.filters = self.pick(0, 1, 1)  # without them, more policies share a webhook
        self.policies = [self.policy(letter, self.chance(mutations)) for letter in self.letters]
        self.requests = [self.request(i) for i in range(10)]
        self.compat = self.chance(0.3)
        self.exceptions = (
            [one for policy in self.policies for one in self.self_service(policy)]
            if self.chance(0.4) or theme == "pods"
            else []
        )
        self.trusted = [
            for_container(exception_from(policy, TRUSTED), INIT_IMAGE, self.updates.choice(self.namespaces))
            for policy in self.policies
            if policy["metadata"]["name"][-1] in self.denying and self.updates.random() < 0.1
        ]
        for request in self.requests:
            request["selected"] = [self.selects(policy, request) for policy in self.policies]

    def narrowed(self, resources):
        """The resources that the set is about."""
        return resources

    def selects(self, policy, request):
        """Whether an outage may block the request on behalf of the policy, whatever its selectors and conditions are."""
        metadata, operations = policy["metadata"], {request["operation"]}
        has_new_image = request["operation"] == "UPDATE" and request["object"].get("spec") != request["oldObject"].get(
            "spec"
        )
        is_self_service = metadata.get("annotations", {}).get(SELF_SERVICE, "false") != "false"
        has_exception = any(one["metadata"]["name"] == metadata["name"] for one in self.trusted)
        if (has_new_image and is_self_service) or (request["operation"] == "UPDATE" and has_exception):
            operations.add("CREATE")
        return any(
            (not resource or resource.kind == request["kind"]["kind"]) and operations & set(named)
            for resource, _, _, named in self.failing.get(metadata["name"], ())
        )

    def pick(self, *choices):
        return self.random.choice(choices)

    def chance(self, share):
        return self.random.random() < share

    def removes(self):
        """Whether a mutation also removes the label that a condition needs."""
        return self.removals.random() < 0.1

    def targets(self, namespace):
        """Each is a resource or None for all, a version, a subresource and operations."""
        out = []
        for _ in range(self.pick(1, 1, 2)):
            resource = self.pick(*UNREACHABLE) if self.chance(0.04) else self.pick(*self.resources)
            operations = self.pick(
                ["CREATE"], ["CREATE", "UPDATE"], ["CREATE", "UPDATE"], ["CREATE", "UPDATE", "DELETE"], ["UPDATE"]
            )
            part = "status" if resource in (WIDGET, GADGET) and self.chance(0.2) else ""
            if part and (self.chance(0.9) or "UPDATE" not in operations):
                operations = ["UPDATE"]
            if self.chance(0.03):  # what no request has
                part, operations = self.pick(("status", ["CREATE"]), ("statu", ["UPDATE"]), ("", ["CONNECT"]))
            out.append((resource, self.pick("*", *resource.versions, *resource.versions), part, operations))
        if self.chance(0.12):
            out = [(None, "*", "", ["CREATE", "UPDATE"])]
        return out, any(
            not r or (r.is_reachable and (r.namespaced or not namespace) and occurs(part, operations))
            for r, _, part, operations in out
        )

    def condition(self):
        return {
            "name": "c",
            "expression": self.pick(
                "object == null || object.metadata.name.endsWith('0') || object.metadata.name.endsWith('1') || object.metadata.name.endsWith('2')",
                "object == null || object.metadata.labels.tier == 'web'",
                "object == null || object.metadata.labels.tier != 'web'",
                "request.operation == 'CREATE'",
                "object.metadata.labels.rare == 'yes'",
            ),
        }

    def policy(self, letter, mutates):
        namespace = self.pick(*self.namespaces) if self.chance(0.6 if self.has_crowd else 0.25) else None
        if namespace and self.chance(0.04):
            namespace = self.pick(*EXCLUDED)
        targets, is_reachable = self.targets(namespace)
        name = self.pick("p", "q", "r") + letter
        spec = {"failurePolicy": "Fail" if self.chance(self.fails) else "Ignore"}
        if spec["failurePolicy"] == "Fail":
            self.failing[name] = targets
        if self.chance(0.08):
            spec["webhookConfiguration"] = {"timeoutSeconds": self.pick(2, 5)}
        only_in = (
            self.pick(*EXCLUDED)
            if self.chance(0.04) and not namespace and all(r and r.namespaced for r, *_ in targets)
            else None
        )
        is_valid_in_classic = all(
            (not namespace or not r or r.namespaced) and occurs(part, operations) for r, _, part, operations in targets
        )
        make = self.classic if is_valid_in_classic and self.chance(0.5) else self.cel
        is_outdated = self.updates.random() < 0.03 and all(r not in (None, WIDGET) for r, *_ in targets)
        if is_outdated:  # as after an upgrade of the CRD
            targets.append((WIDGET, "v1alpha1", "", ["CREATE"]))
        self.denying += letter * (not mutates)
        policy = make(name, namespace, spec, letter, mutates, targets, only_in)
        if not is_reachable or only_in or namespace in EXCLUDED:
            self.unreachable.append(name)
        elif is_outdated:
            self.outdated.append(name)
        return policy

    def selectors(self, only_in):
        out = {}
        if only_in or self.chance(0.2 * self.filters):
            out["namespaceSelector"] = {
                "matchLabels": {"kubernetes.io/metadata.name": only_in}
                if only_in
                else {"env": self.pick("prod", "test")}
            }
        if self.chance(0.25 * self.filters):
            out["objectSelector"] = {"matchLabels": {"tier": self.pick("web", "db")}}
        return out

    def cel(self, name, namespace, spec, letter, mutates, targets, only_in):
        rules = [
            {
                "apiGroups": [r.group if r else "*"],
                "apiVersions": [version],
                "operations": operations,
                "resources": [(r.plural if r else "*") + (f"/{part}" if part else "")],
            }
            for r, version, part, operations in targets
        ]
        spec["matchConstraints"] = (
            {"resourceRules": rules} | self.selectors(only_in) | ({"matchPolicy": "Exact"} if self.chance(0.1) else {})
        )
        if self.chance(0.25 * self.filters):
            spec["matchConditions"] = [self.condition()]
        prefix = "Namespaced" if namespace else ""
        if not mutates:
            subject = "(request.operation == 'DELETE' ? oldObject : object).metadata.annotations"
            check = self.pick(
                f"{subject}.deny != '{letter}'", f"{subject}.deny != '{letter}' || {subject}.trail == '-'"
            )
            spec |= {
                "validationActions": [self.pick("Deny", "Deny", "Audit", "Warn")],
                "validations": [{"expression": check, "message": f"{name} says no"}],
            }
            return document(prefix + "ValidatingPolicy", name, namespace, spec)
        path, value = self.pick(
            *[("annotations/trail", f"object.metadata.annotations.trail + '{letter}' + object.apiVersion")] * 2,
            ("labels/tier", self.pick("'web'", "'db'")),
            (f"annotations/seen-{letter}", "object.metadata.labels.tier"),
        )
        if "trail" not in path and self.chance(0.3):
            spec["reinvocationPolicy"] = "IfNeeded"
        spec["mutations"] = [
            {
                "patchType": "JSONPatch",
                "jsonPatch": {"expression": f"[JSONPatch{{op: 'add', path: '/metadata/{path}', value: {value}}}]"},
            }
        ]
        if self.removes():
            spec["mutations"].append(
                {
                    "patchType": "JSONPatch",
                    "jsonPatch": {
                        "expression": "has(object.metadata.labels.rare) ? [JSONPatch{op: 'remove', path: '/metadata/labels/rare'}] : []"
                    },
                }
            )
        return document(prefix + "MutatingPolicy", name, namespace, spec)

    def classic(self, name, namespace, spec, letter, mutates, targets, only_in):
        selectors = self.selectors(None)
        narrowed = {"selector": selectors["objectSelector"]} if "objectSelector" in selectors else {}
        if only_in:
            narrowed["namespaces"] = [only_in]
        elif not namespace and "namespaceSelector" in selectors:
            narrowed["namespaceSelector"] = selectors["namespaceSelector"]
        filters = []
        for r, version, part, operations in targets:
            kind = "*" if not r else r.kind if version == "*" else "/".join(filter(None, (r.group, version, r.kind)))
            filters.append(
                {"resources": {"kinds": [kind + (f"/{part}" if part else "")], "operations": operations} | narrowed}
            )
        if self.chance(0.2 * self.filters):
            spec.setdefault("webhookConfiguration", {})["matchConditions"] = [self.condition()]
        rule = {"name": "r", "match": {"any": filters}}
        if mutates:
            rule["mutate"] = {
                "patchStrategicMerge": {
                    "metadata": self.pick(
                        *[
                            {
                                "annotations": {
                                    "trail": "{{ request.object.metadata.annotations.trail }}"
                                    + letter
                                    + "{{ request.object.apiVersion }}"
                                }
                            }
                        ]
                        * 2,
                        {"labels": {"tier": self.pick("web", "db")}},
                        {"annotations": {f"seen-{letter}": "{{ request.object.metadata.labels.tier }}"}},
                    )
                }
            }
        else:
            rule["validate"] = {
                "failureAction": self.pick("Enforce", "Enforce", "Audit"),
                "message": f"{name} says no",
                "allowExistingViolations": False,
                "pattern": {"metadata": {"annotations": {"deny": f"!{letter}"}}},
            }
        removal = {
            "name": "s",
            "match": rule["match"],
            "mutate": {"patchesJson6902": "[{op: remove, path: /metadata/labels/rare}]"},
        }
        rules = [rule, removal] if mutates and self.removes() else [rule]
        policy = document(
            "Policy" if namespace else "ClusterPolicy", name, namespace, spec | {"background": False, "rules": rules}
        )
        policy["metadata"]["annotations"] = {"pod-policies.kyverno.io/autogen-controllers": "none"}
        return policy

    def self_service(self, policy):
        """Tenants ask to be exempt from the policy, whether or not it lets them. Each request lists the policies that must not judge it."""
        metadata, terms = policy["metadata"], self.pick("true", "true", "true", "1h", "false", None)
        if terms:
            metadata["annotations"] = metadata.get("annotations", {}) | {SELF_SERVICE: terms}
        for namespace in self.random.sample(self.namespaces, self.pick(1, 2)):
            made = exception_from(policy, namespace)
            if self.chance(0.2):
                for_container(made, "mesh.example/proxy", namespace)  # no Pod has this container
            elif terms == "true" and metadata["name"][-1] in self.denying:
                for request in self.requests:
                    if request["namespace"] == namespace and request["kind"]["kind"] != "Namespace":
                        request.setdefault("exempt", []).append(metadata["name"])
            yield made

    def request(self, number):
        resource = self.pick(*self.resources)
        version = self.pick(*resource.versions)
        name = f"object-{number}"
        labels = {"tier": self.pick("web", "db")} | ({"rare": "yes"} if self.chance(0.7) else {})
        metadata = {
            "name": name,
            "labels": labels,
            "annotations": {"trail": "-", "deny": self.pick("none", *self.denying * 3)},
        }
        if resource.namespaced:
            metadata["namespace"] = self.pick(*self.namespaces)
        operation = self.pick("CREATE", "CREATE", "CREATE", "UPDATE", "DELETE")
        if resource.kind == "Namespace":
            if operation != "CREATE":
                metadata["name"] = self.pick(*self.namespaces)
            labels |= SHOPS.get(metadata["name"], {}) | {"kubernetes.io/metadata.name": metadata["name"]}
        o = {
            "apiVersion": "/".join(filter(None, (resource.group, version))),
            "kind": resource.kind,
            "metadata": metadata,
        } | dict(resource.body)
        old = o
        if resource.kind == "Pod" and operation != "DELETE" and self.updates.random() < 0.5:
            operation, key = "UPDATE", self.updates.choice([*CONTAINERS, None])
            o = o | {"spec": CONTAINERS | ({key: [CONTAINERS[key][0] | {"image": "shell:1"}]} if key else {})}
        where = {"group": resource.group, "version": version}
        return {
            "uid": name,
            "operation": operation,
            "userInfo": ADMIN,
            "name": metadata["name"],
            "kind": where | {"kind": resource.kind},
            "namespace": metadata["name"] if resource.kind == "Namespace" else metadata.get("namespace", ""),
            "resource": where | {"resource": resource.plural},
            "subResource": "status"
            if operation == "UPDATE" and resource in (WIDGET, GADGET) and self.chance(0.5)
            else "",
            "object": None if operation == "DELETE" else o,
            "oldObject": None if operation == "CREATE" else old,
        }
