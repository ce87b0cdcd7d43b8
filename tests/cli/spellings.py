"""Requirements on a Pod, each in many spellings and in every policy family, and workloads that break chosen ones.

A fault is a pair: a container's name, or "" for the Pod, and what is wrong there.
"""

import dataclasses
from collections.abc import Iterator

from scenario import Object, classic, native, obj, validating

Fault = tuple[str, str]
LABELS = ["team", "owner", "cost"]
HOSTS = ["hostPID", "hostIPC", "hostNetwork"]
NAMES = "['team', 'owner', 'cost']"
CONTAINERS = "object.spec.containers"
EACH = {"list": "request.object.spec.containers"}
VARIABLES = [{"name": "items", "expression": CONTAINERS}, {"name": "labels", "expression": "object.metadata.labels"}]
PARAMS = obj(
    "v1",
    "ConfigMap",
    "settings",
    metadata={"namespace": "default"},
    data={"labels": "team,owner,cost", "registries": "corp.example/,mirror.example/"},
)


def container(name: str, faults: set[str], version: int) -> Object:
    image = (
        ("other.example/" if "registry" in faults else "corp.example/")
        + "app:"
        + ("latest" if "latest" in faults else str(version))
    )
    context = {
        "privileged": "privileged" in faults,
        "capabilities": {"add": ["CHOWN", *sorted(one for one in faults if one.isupper())]},
    }
    context |= {} if "root" in faults else {"runAsNonRoot": True}
    limits = {key: "1" for key in ("cpu", "memory") if key not in faults}
    ports = [{"containerPort": port} for port in (8080, 80, 22) if port == 8080 or f"port {port}" in faults]
    return {"name": name, "image": image, "securityContext": context, "resources": {"limits": limits}, "ports": ports}


def workload(name: str, faults: set[Fault], kind: str = "Pod", order: str = "ab", version: int = 1) -> Object:
    names = [*order, *sorted({at for at, _ in faults} - {"", *order})]
    spec: Object = {key: True for key in HOSTS if ("", key) in faults}
    spec["containers"] = [container(one, {fault for at, fault in faults if at == one}, version) for one in names]
    metadata = {"labels": {key: "shop" for key in ["app", *LABELS] if ("", key) not in faults}}
    if kind == "Pod":
        return obj("v1", "Pod", name, metadata=metadata, spec=spec)
    return obj(
        "apps/v1",
        kind,
        name,
        spec={"selector": {"matchLabels": {"app": "shop"}}, "template": {"metadata": metadata, "spec": spec}},
    )


def deny(*conditions: tuple[object, str, object], mode: str = "any") -> Object:
    return {
        "deny": {
            "conditions": {
                mode: [{"key": key, "operator": operator, "value": value} for key, operator, value in conditions]
            }
        }
    }


def of(path: str) -> str:
    return "{{ request.object." + path + " }}"


def for_containers(*tests: str) -> list[str | list[str]]:
    """Ways to say in CEL that each container `c` passes all the tests. A list has one validation for each item."""
    good = " && ".join(f"({test})" for test in tests)
    return [
        f"{CONTAINERS}.all(c, {good})",
        f"!{CONTAINERS}.exists(c, !({good}))",
        f"{CONTAINERS}.filter(c, !({good})).size() == 0",
        f"size({CONTAINERS}.filter(c, {good})) == size({CONTAINERS})",
        f"!(false in {CONTAINERS}.map(c, {good}))",
        f"({CONTAINERS} + object.spec.?initContainers.orValue([])).all(c, {good})",
        f"{CONTAINERS}.map(c, {good} ? 0 : 1).sum() == 0",
        f"variables.items.all(c, {good})",
        f"has(variables.labels.app) ? variables.items.all(c, {good}) : true",
        f"object.metadata.?labels.exempt.hasValue() || {CONTAINERS}.all(c, {good})",
        " && ".join(f"{CONTAINERS}.all(c, {test})" for test in tests),
        [f"{CONTAINERS}.all(c, {test})" for test in tests],
    ]


def for_items(item: Object, *conditions: tuple[object, str, object]) -> list[Object]:
    """The same for classic rules, from a pattern of a good container and the conditions of a bad `element`."""
    pattern = {"spec": {"containers": [item]}}
    exempt = {"metadata": {"labels": {"exempt": "yes"}}}
    return [
        {"pattern": pattern},
        {"anyPattern": [pattern, exempt]},
        {"anyPattern": [exempt, pattern]},
        {"foreach": [{**EACH, "pattern": item}]},
        {"foreach": [{**EACH, **deny(*conditions)}]},
    ]


@dataclasses.dataclass
class Topic:
    faults: list[str]
    cel: list[str | list[str]]
    rules: list[Object]  # the `validate` of classic rules
    with_params: list[str] = dataclasses.field(default_factory=list)  # CEL that reads PARAMS

    def all_faults(self) -> list[Fault]:
        """The container `c` exists only where it has a fault, so such an edit adds a container."""
        return [(at, fault) for fault in self.faults for at in ([""] if fault in LABELS + HOSTS else "abc")]

    def spellings(self, topic: str) -> Iterator[list[Object]]:
        for number, spelling in enumerate(self.cel):
            texts = [spelling] if isinstance(spelling, str) else spelling
            for policy, *binding in (
                [validating(f"{topic}-cel-{number}", *texts)],
                native(f"{topic}-native-{number}", *texts),
            ):
                policy["spec"]["variables"] = VARIABLES
                yield [policy, *binding]
            yield [
                classic(
                    f"{topic}-classic-cel-{number}",
                    validate={"cel": {"variables": VARIABLES, "expressions": [{"expression": text} for text in texts]}},
                )
            ]
        for number, rule in enumerate(self.rules):
            yield [classic(f"{topic}-classic-{number}", validate=rule)]
        for number, text in enumerate(self.with_params):
            policy, binding = native(f"{topic}-native-params-{number}", text)
            policy["spec"] |= {"paramKind": {"apiVersion": "v1", "kind": "ConfigMap"}}
            binding["spec"]["paramRef"] = {
                "name": "settings",
                "namespace": "default",
                "parameterNotFoundAction": "Deny",
            }
            yield [policy, binding]


L = "object.metadata.labels"
LABEL_PATTERN = {"metadata": {"labels": dict.fromkeys(LABELS, "?*")}}
NO_HOST = [f"!object.spec.?{key}.orValue(false)" for key in HOSTS]
HAS_LIMITS = ["c.resources.?limits.cpu.hasValue()", "c.resources.?limits.memory.hasValue()"]
TOPICS = {
    "labels": Topic(
        LABELS,
        [
            f"{NAMES}.all(k, k in {L})",
            f"{NAMES}.all(k, {L}.exists(l, l == k))",
            f"{NAMES}.all(k, {L}[?k].hasValue())",
            f"{NAMES}.all(k, {L}[k] != '')",
            f"{NAMES}.filter(k, k in variables.labels).size() == 3",
            f"!{NAMES}.exists(k, !(k in {L}))",
            f"{NAMES}.filter(k, !(k in {L})).size() == 0",
            f"sets.contains({L}.map(k, k), {NAMES})",
            f"{L}.filter(k, k in {NAMES}).size() == 3",
            f"{L}.filter(k, k.matches('^(team|owner|cost)$')).size() == 3 && has({L}.app)",
            f"'team,owner,cost'.split(',').all(k, k in {L})",
            f"['te', 'own', 'co'].all(k, k + {{'te': 'am', 'own': 'er', 'co': 'st'}}[k] in {L})",
            f"[object.metadata].all(m, {NAMES}.all(k, k in m.labels))",
            "{'m': object.metadata}.m.labels.size() == 4",
            f"has({L}.exempt) || {NAMES}.all(k, k in {L})",
            f"{NAMES}.all(k, k in {L}) || has({L}.exempt)",
            f"has({L}.app) ? {NAMES}.all(k, k in {L}) : true",
            " && ".join(f"has({L}.{key})" for key in LABELS),
            [f"{L}.exists(l, l == '{key}')" for key in LABELS],
            [f"'{key}' in {L}" for key in LABELS],
        ],
        [
            {"pattern": LABEL_PATTERN},
            {"anyPattern": [{"metadata": {"labels": {"exempt": "yes"}}}, LABEL_PATTERN]},
            deny((LABELS, "AnyNotIn", of("metadata.labels.keys(@)"))),
            deny(*((of(f"metadata.labels.{key} || ''"), "Equals", "") for key in LABELS)),
            deny(
                (
                    "{{ length(keys(request.object.metadata.labels)[?@ == 'team' || @ == 'owner' || @ == 'cost']) }}",
                    "LessThan",
                    3,
                )
            ),
            deny(("{{ length(request.object.metadata.labels.*) }}", "LessThan", 4)),
            deny(("{{ items(request.object.metadata.labels, 'k', 'v')[?k != 'app'] | length(@) }}", "LessThan", 3)),
            deny((of("metadata | {m: @} | m.labels | length(@)"), "LessThan", 4)),
            {
                "foreach": [
                    {
                        "list": "['team', 'owner', 'cost']",
                        **deny(("{{ request.object.metadata.labels.\"{{ element }}\" || '' }}", "Equals", "")),
                    }
                ]
            },
        ],
        [
            f"params.data.labels.split(',').filter(k, !(k in {L})).size() == 0",
            f"params.data.labels.split(',').all(k, k in {L})",
        ],
    ),
    "hosts": Topic(
        HOSTS,
        [
            " && ".join(NO_HOST),
            NO_HOST,
            "!(true in [" + ", ".join(test[1:] for test in NO_HOST) + "])",
            f"{HOSTS}.all(k, !dyn(object.spec)[?k].orValue(false))",
            f"!dyn(object.spec).exists(k, k in {HOSTS})",
        ],
        [
            {"pattern": {"spec": {f"=({key})": False for key in HOSTS}}},
            deny(*((of(f"spec.{key} || `false`"), "Equals", True) for key in HOSTS)),
            deny((of("spec.[hostPID, hostIPC, hostNetwork][?@] | length(@)"), "GreaterThan", 0)),
        ],
    ),
    "limits": Topic(
        ["cpu", "memory"],
        [*for_containers(*HAS_LIMITS), f"{CONTAINERS}.all(c, c.resources.?limits.orValue({{}}).size() == 2)"],
        [
            *for_items(
                {"resources": {"limits": {"cpu": "?*", "memory": "?*"}}},
                *((f"{{{{ element.resources.limits.{key} || '' }}}}", "Equals", "") for key in ("cpu", "memory")),
            ),
            deny(
                (
                    of("spec.containers[?!(resources.limits.cpu && resources.limits.memory)] | length(@)"),
                    "GreaterThan",
                    0,
                )
            ),
        ],
    ),
    "images": Topic(
        ["registry", "latest"],
        [
            *for_containers("c.image.startsWith('corp.example/')", "!c.image.endsWith(':latest')"),
            f"{CONTAINERS}.all(c, c.image.matches('^corp[.]example/[a-z]+:[0-9]+$'))",
        ],
        [
            *for_items(
                {"image": "corp.example/* & !*:latest"},
                ("{{ element.image }}", "NotEquals", "corp.example/*"),
                ("{{ element.image }}", "Equals", "*:latest"),
            ),
            deny(
                (of("spec.containers[].image"), "AnyNotIn", ["corp.example/*"]),
                (of("spec.containers[].image"), "AnyIn", ["*:latest"]),
            ),
            deny(
                ("{{ images.containers.*.registry }}", "AnyNotIn", ["corp.example"]),
                ("{{ images.containers.*.tag }}", "AnyIn", ["latest"]),
            ),
        ],
        [
            f"{CONTAINERS}.all(c, params.data.registries.split(',').exists(r, c.image.startsWith(r)) && !c.image.endsWith(':latest'))"
        ],
    ),
    "registries": Topic(
        ["registry"],
        [
            f"{CONTAINERS}.all(c, ['corp.example/', 'mirror.example/'].exists(r, c.image.startsWith(r)))",
            f"{CONTAINERS}.all(c, c.image.split('/')[0] in ['corp.example'])",
        ],
        [deny(("{{ images.containers.*.registry }}", "AnyNotIn", ["corp.example"]))],
    ),
    "lists": Topic(
        ["NET_ADMIN", "SYS_TIME", "port 80", "port 22"],
        for_containers(
            "c.securityContext.capabilities.add.all(name, name == 'CHOWN')", "c.ports.all(p, p.containerPort > 1024)"
        )[:4],
        [
            deny(
                (of("spec.containers[].securityContext.capabilities.add[]"), "AnyNotIn", ["CHOWN"]),
                (of("spec.containers[].ports[].containerPort"), "AnyIn", [22, 80]),
            )
        ],
    ),
    "either": Topic(
        ["root"],
        [
            f"object.spec.?securityContext.runAsNonRoot.orValue(false) || {CONTAINERS}.all(c, c.securityContext.?runAsNonRoot.orValue(false))",
            f"{CONTAINERS}.all(c, c.securityContext.?runAsNonRoot.orValue(false)) || object.spec.?securityContext.runAsNonRoot.orValue(false)",
            f"{CONTAINERS}.all(c, c.securityContext.?runAsNonRoot.or(object.spec.?securityContext.runAsNonRoot).orValue(false))",
        ],
        [
            {
                "anyPattern": [
                    {"spec": {"securityContext": {"runAsNonRoot": True}}},
                    {"spec": {"containers": [{"securityContext": {"runAsNonRoot": True}}]}},
                ]
            }
        ],
    ),
    "standards": Topic(
        ["hostPID", "hostIPC", "privileged", "NET_ADMIN", "SYS_TIME"],
        [],
        [{"podSecurity": {"level": "baseline", "version": "latest"}}],
    ),
    "restricted": Topic(
        ["hostPID", "privileged", "root"], [], [{"podSecurity": {"level": "restricted", "version": "latest"}}]
    ),
}
