"""Themes about what a policy matches: versions of a custom kind, wildcards, subresources and owned objects."""

import contextlib
from collections.abc import Callable, Iterator

from . import cases, fields, objects
from .dice import SLOT, Dice, Json
from .fields import Field
from .objects import WIDGET

GROUP, VERSIONS = f"{SLOT}.acme.io", ("v1", "v2", "v1beta1")
PARTS = {"Pod": ("status", "ephemeralcontainers", "eviction", "binding", "exec"), "Deployment": ("scale", "status")}
UID = "00000000-0000-4000-8000-000000000000"


def schema_of(sample: object) -> Json:
    if isinstance(sample, dict):
        return {"type": "object", "properties": {key: schema_of(value) for key, value in sample.items()}}
    return (
        {"type": "array", "items": schema_of(sample[0])}
        if isinstance(sample, list)
        else {"type": {bool: "boolean", int: "integer", str: "string"}[type(sample)]}
    )


def widget_definition() -> Json:
    spec = schema_of(
        {
            "replicas": 1,
            "mode": "",
            "public": True,
            "tags": [""],
            "members": [{"name": "", "role": "", "weight": 1}],
            "storage": {"sizeLimit": "", "tier": ""},
        }
    )
    spec["properties"]["members"] |= {"x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"]}
    spec["properties"]["members"]["items"]["required"] = ["name"]
    schema = {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{objects.APIS[WIDGET][1]}.{GROUP}"},
        "spec": {
            "group": GROUP,
            "scope": "Namespaced",
            "names": {"kind": WIDGET, "plural": objects.APIS[WIDGET][1]},
            "versions": [
                {"name": name, "served": True, "storage": name == "v1", "schema": schema} for name in VERSIONS
            ],
        },
    }


def filters(document: Json) -> Iterator[Json]:
    """The `resources` of a classic policy or exception."""
    for holder in document["spec"].get("rules", [document["spec"]]):
        for side in (holder[key] for key in ("match", "exclude") if key in holder):
            yield from (
                part["resources"] for part in side.get("any") or side.get("all") or [side] if "resources" in part
            )


def aim(documents: list[Json], classic: Callable[[], list[str]], cel: Callable[[Json], Json]) -> list[Json]:
    """Replaces the kinds that the documents name. `cel` gives the members to change in a resource rule."""
    for document in documents:
        named = classic()
        for resources in filters(document):
            resources.update({"kinds": named} if "kinds" in resources else {})
        for rule in document["spec"].get("matchConstraints", {}).get("resourceRules", []):
            rule.update(cel(rule))
    return documents


def narrow(d: Dice, documents: list[Json], tests: list[tuple[str, str, object]]) -> list[Json]:
    """Adds a condition to some policies. A test is a JMESPath expression, the same in CEL, and a value."""
    for spec in (document["spec"] for document in documents if d.chance(0.35)):
        (jmespath, cel, value), equal = d.choice(tests), d.chance(0.5)
        for rule in spec.get("rules", []):
            rule["preconditions"] = {
                "all": [
                    {"key": "{{ " + jmespath + " }}", "operator": "Equals" if equal else "NotEquals", "value": value}
                ]
            }
        if "matchConstraints" in spec:
            spec["matchConditions"] = [{"name": "narrow", "expression": f"{cel} {'==' if equal else '!='} {value!r}"}]
    return documents


def versions(d: Dice) -> Json:
    documents = aim(
        cases.documents(d, WIDGET, fields.of_kind(d, WIDGET), [WIDGET], of_cel=0.45),
        lambda: d.few(
            WIDGET,
            WIDGET,
            f"{GROUP}/*/{WIDGET}",
            *(f"{GROUP}/{version}/{WIDGET}" for version in VERSIONS * 2),
            f"v2/{WIDGET}",
        ),
        lambda _: {"apiVersions": d.one(["*"], d.few(*VERSIONS), d.few(*VERSIONS))},
    )
    for constraints in (item["spec"]["matchConstraints"] for item in documents if "matchConstraints" in item["spec"]):
        constraints |= d.maybe(0.4, matchPolicy=d.one("Exact", "Equivalent"))
    requests = [cases.request(d, WIDGET, number) for number in range(8)]
    for request in requests:
        request["object"]["apiVersion"] = f"{GROUP}/{d.choice(VERSIONS)}"
    tests = [
        (f"request.{path}", path if path.startswith("object") else f"request.{path}", value)
        for path, value in (("object.apiVersion", f"{GROUP}/v1"), ("kind.version", "v2"), ("requestKind.version", "v1"))
    ]
    return {"documents": narrow(d, documents, list(tests)), "requests": requests}


def part_request(d: Dice, kind: str, part: str, number: int) -> Json:
    """The object is stored, and the request goes to its subresource with a `patch` or a `body`."""
    item = objects.draw(d, kind, number)
    name, first = (
        {"name": item["metadata"]["name"]},
        item["spec"].get("template", item)["spec"]["containers"][0]["name"],
    )
    sent: Json = {
        "status": {
            "patch": {
                "status": d.maybe(0.8, message=d.one("ok", "late"), reason="Probe")
                if kind == "Pod"
                else {"replicas": d.one(1, 4)}
            }
        },
        "scale": {"patch": {"spec": {"replicas": d.one(0, 2, 12)}}},
        "ephemeralcontainers": {"patch": {"spec": {"ephemeralContainers": [debugger(d)]}}},
        "eviction": {"operation": "CREATE", "body": {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": name}},
        "binding": {
            "operation": "CREATE",
            "body": {"apiVersion": "v1", "kind": "Binding", "metadata": name, "target": {"name": d.one("n1", "n2")}},
        },
        "exec": {"operation": "CONNECT", "query": f"command={d.one('sh', 'ls')}&stdout=true&container={first}"},
    }[part]
    return {"operation": "UPDATE", "user": d.choice(list(cases.USERS)), "object": item, "subresource": part} | sent


def debugger(d: Dice) -> Json:
    return {key: value for key, value in objects.container(d, "debug").items() if key not in ("resources", "ports")}


def fields_of_part(d: Dice, kind: str, part: str) -> list[Field]:
    own = {
        "status": [Field(("status", "message"), ["ok", "late"])]
        if kind == "Pod"
        else [Field(("status", "replicas"), [1, 4])],
        "scale": [Field(("spec", "replicas"), [0, 2, 12])],
        "binding": [Field(("target", "name"), ["n1", "n2"])],
        "exec": [Field(("command",), [["sh"], ["ls"]]), Field(("stdout",), [True])],
        "eviction": [Field(("metadata", "name"), ["web-2", "test-3"])],
        "ephemeralcontainers": [
            Field(path, [value])
            for _ in range(3)
            for path, value in fields.leaves({"spec": {"ephemeralContainers": [debugger(d)]}})
        ],
    }[part]
    whole = fields.of_kind(d, kind)
    return own * (len(whole) // len(own)) + (
        whole
        if part in ("status", "ephemeralcontainers")
        else [Field(("metadata", "labels", "app"), ["web", "db"])] * 9
    )


def subresources(d: Dice) -> Json:
    kind = d.one("Pod", "Pod", "Deployment")
    part, plural = d.choice(PARTS[kind]), objects.APIS[kind][1]
    operations = {"eviction": ["CREATE"], "binding": ["CREATE"], "exec": ["CONNECT"]}.get(part, ["UPDATE"])
    documents = cases.documents(
        d, kind, fields_of_part(d, kind, part), [f"{kind}/{part}", kind], mutating=0.25 * (operations == ["UPDATE"])
    )
    aim(
        documents,
        lambda: d.one(
            *[[f"{kind}/{part}"]] * 4,
            [kind],
            [kind, f"{kind}/{part}"],
            [f"{kind}/*"],
            [f"{objects.APIS[kind][0]}/{kind}/{part}"],
            [f"{kind}.{part}"],
        ),
        lambda rule: {
            "resources": d.one(*[[f"{plural}/{part}"]] * 3, [plural], [plural, f"{plural}/{part}"], [f"{plural}/*"]),
            "operations": sorted({*operations, *rule["operations"]} - {"*"}),
        },
    )
    requests = [
        part_request(d, kind, part if number < 5 else d.choice(PARTS[kind]), number)
        if number
        else cases.request(d, kind, 0)
        for number in range(7)
    ]
    tests: list[tuple[str, str, object]] = [
        ("request.subResource || ''", "request.?subResource.orValue('')", part),
        ("request.name", "request.name", "web-2"),
    ]
    return {"documents": narrow(d, documents, tests), "requests": [*requests, cases.request(d, kind, 7)]}


def wildcards(d: Dice) -> Json:
    known = [field for field in fields.of_kind(d, "ConfigMap") if field.path[0] == "metadata"]
    classic = (
        *["*"] * 3,
        "*/*",
        "apps/*/*",
        "apps/v1/*",
        "v1/*",
        "*/v1/*",
        "*Set",
        "Deploy*",
        "*Job",
        "*/status",
        "*/scale",
        "*/*/Pod",
        "batch/*/Job",
    )
    documents = aim(
        cases.documents(d, "ConfigMap", known, ["*"], of_cel=0.4),
        lambda: [d.choice(classic)],
        lambda _: {
            "apiGroups": d.one(["*"], ["*"], ["apps"], ["", "batch"]),
            "apiVersions": d.one(["*"], ["v1"]),
            "scope": "Namespaced",  # or it would deny the policies of other cases
            "resources": d.one(["*"], ["*"], ["*/*"], ["*/scale"], ["*", "*/status"], ["pods", "deployments"]),
        },
    )
    requests = [
        cases.request(d, d.one("Pod", "ConfigMap", "Service", "Ingress", *objects.CONTROLLERS), number)
        for number in range(2, 8)
    ]
    parents = (d.choice(list(PARTS)) for _ in range(2))
    requests += [part_request(d, kind, d.choice(PARTS[kind]), number) for number, kind in enumerate(parents)]
    return {
        "documents": narrow(d, documents, [("request.kind.kind", "request.kind.kind", "Deployment")]),
        "requests": requests,
    }


def owned(d: Dice) -> Json:
    """What controllers do to workloads: they create owned objects, scale them, and release them."""
    requests = []
    for number in range(8):
        kind = d.one("Pod", "Pod", "ReplicaSet", "ReplicaSet", "Job", "Deployment", "CronJob")
        request, owner = (
            cases.request(d, kind, d.one(number, number + 8)),
            {"Pod": d.one("ReplicaSet", "Job"), "ReplicaSet": "Deployment", "Job": "CronJob"}.get(kind),
        )
        metadata = request["object"]["metadata"]
        if owner and d.chance(0.7):
            metadata["ownerReferences"] = [
                {"apiVersion": objects.APIS[owner][0], "kind": owner, "name": "owner", "uid": UID}
                | d.maybe(0.85, controller=True)
            ]
        metadata |= d.maybe(0.4, finalizers=["acme.io/hold"])
        if request["operation"] == "UPDATE":
            own = {"Job": {"suspend": True}, "CronJob": {"suspend": True}, "Pod": {"activeDeadlineSeconds": 60}}.get(
                kind, {"replicas": d.one(0, 2, 20)}
            )
            request["patch"] = d.one(
                request["patch"],
                {"spec": own},
                {"spec": own},
                {"metadata": {d.one("finalizers", "ownerReferences"): None}},
            )
        requests.append(request)
    kind = d.one("Pod", "Pod", "Pod", "Pod", "ReplicaSet")
    documents = cases.documents(d, kind, fields.of_kind(d, kind), ["Job", "Pod", "ReplicaSet"])
    with contextlib.suppress(KeyError):
        documents[0]["metadata"]["annotations"]["pod-policies.kyverno.io/autogen-controllers"] = d.one(
            "ReplicaSet", "Deployment,ReplicaSet", "Job,CronJob", "all"
        )
    tests: list[tuple[str, str, object]] = [
        (
            "request.object.metadata.ownerReferences[0].kind || ''",
            "object.metadata.?ownerReferences[?0].?kind.orValue('')",
            "ReplicaSet",
        ),
        (
            "length(request.object.metadata.ownerReferences || `[]`)",
            "size(object.metadata.?ownerReferences.orValue([]))",
            0,
        ),
    ]
    return {"documents": narrow(d, documents, tests), "requests": requests}
