"""Policies for the rows of src/differences/table: some that give a row away, and similar ones that need no attention."""

import yaml
from scenario import PINNED, POD_RULES, ROOT, classic, obj, validating

CEL = "policies.kyverno.io/v1"
TABLE = {
    row["id"]: row
    for path in (ROOT / "src/differences/table").glob("*.yaml")
    for row in yaml.safe_load(path.read_text())
}


def deny(key, operator, value):
    return {"deny": {"conditions": {"all": [{"key": key, "operator": operator, "value": value}]}}}


def merging(name, patch, kind="Pod"):
    return classic(name, kind, mutate={"patchStrategicMerge": patch})


def each_container(patch, containers="containers"):
    item = {"name": "{{ element.name }}"} | patch
    return classic(
        "p",
        mutate={
            "foreach": [
                {"list": f"request.object.spec.{containers}", "patchStrategicMerge": {"spec": {containers: [item]}}}
            ]
        },
    )


def mutating(name, expression, **spec):
    kind, field = (
        ("JSONPatch", "jsonPatch") if "JSONPatch" in expression else ("ApplyConfiguration", "applyConfiguration")
    )
    return obj(
        CEL,
        "MutatingPolicy",
        name,
        spec={"matchConstraints": POD_RULES, "mutations": [{"patchType": kind, field: {"expression": expression}}]}
        | spec,
    )


def with_spec(policy, **spec):
    return policy | {"spec": policy["spec"] | spec}


def classic_exception(operations=None, **spec):
    resources = {"kinds": ["Pod"]} | ({"operations": operations} if operations else {})
    return obj(
        "kyverno.io/v2",
        "PolicyException",
        "e",
        metadata={"namespace": "a"},
        spec={
            "exceptions": [{"policyName": "pinned", "ruleNames": ["main"]}],
            "match": {"any": [{"resources": resources}]},
        }
        | spec,
    )


def cel_exception(expression):
    return obj(
        CEL,
        "PolicyException",
        "e",
        metadata={"namespace": "a"},
        spec={
            "policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}],
            "matchConditions": [{"name": "c", "expression": expression}],
        },
    )


HOST_PID = validating("p", "!object.spec.?hostPID.orValue(false)")
PODS_ONLY = {"podControllers": {"controllers": []}}
NAMESPACED = HOST_PID | {"kind": "NamespacedValidatingPolicy", "metadata": {"name": "p", "namespace": "a"}}
GENERATES = classic(
    "maps", "Namespace", generate={"apiVersion": "v1", "kind": "Pod", "name": "a", "namespace": "a", "data": {}}
)
LABEL = "Object{metadata: Object.metadata{labels: {'a': 'b'}}}"
TEAM = "{{ request.object.metadata.labels.team }}"
SYNCHRONIZED = {
    "apiVersion": "v1",
    "kind": "ConfigMap",
    "name": "a",
    "namespace": "{{ request.name }}",
    "synchronize": True,
    "data": {"data": {"a": "b"}},
}
BINDING = SYNCHRONIZED | {
    "apiVersion": "rbac.authorization.k8s.io/v1",
    "kind": "RoleBinding",
    "data": {"roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "view"}},
}


def generating(**constraints):
    return obj(
        CEL,
        "GeneratingPolicy",
        "p",
        spec={
            "matchConstraints": POD_RULES | constraints,
            "evaluation": {"synchronize": {"enabled": True}},
            "generate": [{"expression": "generator.Apply('a', [resource.Get('v1', 'secrets', 'b', 'c')])"}],
        },
    )


def in_versions(*versions):
    return [
        classic(f"p{at}", f"autoscaling/{version}/HorizontalPodAutoscaler", validate=deny(TEAM, "Equals", "a"))
        for at, version in enumerate(versions)
    ]


def generates_if(key):
    return classic(
        "p", "Namespace", preconditions={"all": [{"key": key, "operator": "Equals", "value": "a"}]}, generate=BINDING
    )


def noting(value):
    return classic("p", "Namespace", generate=SYNCHRONIZED | {"data": {"data": {"a": value}}})


def denies_if(key):
    return classic("p", validate=deny(key, "Equals", "a"))


SIGNED = classic(
    "p",
    verifyImages=[
        {
            "imageReferences": ["*"],
            "attestors": [
                {"entries": [{"keyless": {"subject": "a", "issuer": "b", "rekor": {"url": "https://r.example"}}}]}
            ],
        }
    ],
)
ATTESTED = obj(
    CEL,
    "ImageValidatingPolicy",
    "p",
    spec={
        "matchConstraints": POD_RULES,
        "attestations": [{"name": "scan", "intoto": {"type": "scan"}}],
        "attestors": [
            {"name": name, "cosign": {"keyless": {"identities": [{"subject": name, "issuer": "b"}]}}}
            for name in ("old", "new")
        ],
        "validations": [{"expression": "images.containers.all(i, extractPayload(i, attestations.scan).ok == true)"}],
    },
)
FOR_CONTAINERS = {
    "name": "e",
    "namespace": "a",
    "annotations": {"portcullis/containers": "mesh.example/istio/proxy", "portcullis/namespaces": "a"},
}
GIVE_AWAY = {
    "empty-exclusions": [classic("p", exclude={"any": [{"subjects": []}]}, validate=deny(TEAM, "Equals", "a"))],
    "rules-with-only-assert": [classic("p", validate={"assert": {"object": {"kind": "Pod"}}})],
    "exceptions-past-their-ttl": [
        PINNED,
        classic_exception() | {"metadata": {"name": "e", "namespace": "a", "labels": {"cleanup.kyverno.io/ttl": "1h"}}},
    ],
    "quota-status": [
        merging("p", {"status": {"hard": {"pods": "9"}}}, "ResourceQuota/status")
        | {"kind": "Policy", "metadata": {"name": "p", "namespace": "a"}}
    ],
    "ignored-failures": [with_spec(HOST_PID, failurePolicy="Ignore")],
    "long-computed-patterns": [
        with_spec(
            validating("p", "object.spec.hostname.matches(object.metadata.annotations.a)"), failurePolicy="Ignore"
        )
    ],
    "updates-that-tidy-up": [denies_if("{{ request.object.metadata.finalizers[0] }}")],
    "housekeeping-in-outages": [classic("p", "Node", validate=deny(TEAM, "Equals", "a"))],
    "deletions-in-outages": [PINNED],
    "jmespath-panics": [denies_if("{{ contains(request.object.spec.tolerations, {key: 'a'}) }}")],
    "container-exceptions": [
        PINNED,
        classic_exception(exceptions=[{"policyName": "containers:pinned", "ruleNames": ["main"]}])
        | {"metadata": FOR_CONTAINERS},
    ],
    "older-storages": [SIGNED],
    "attestations-of-several-attestors": [ATTESTED],
    "attestation-annotations": [ATTESTED],
    "opt-in-labels": [generates_if(TEAM)],
    "failing-edits-end-access": [classic("p", "Namespace", generate=BINDING | {"name": TEAM})],
    "applied-cloned-secrets": [generating()],
    "recreated-triggers": [classic("p", "Deployment", generate=SYNCHRONIZED | {"kind": "PersistentVolumeClaim"})],
    "no-longer-generated": [classic("p", "Namespace", generate=SYNCHRONIZED | {"name": TEAM})],
    "lookups-end-access": [
        classic(
            "p",
            "Namespace",
            context=[{"name": "teams", "configMap": {"name": "teams", "namespace": "a"}}],
            preconditions={"all": [{"key": "{{ request.name }}", "operator": "In", "value": "{{ teams.data.all }}"}]},
            generate=BINDING,
        )
    ],
    "custom-resources-wait": [
        classic("p", "Namespace", generate=SYNCHRONIZED | {"apiVersion": "example.com/v1", "kind": "Database"})
    ],
    "values-drawn-once": [noting("{{ time_now_utc() }}")],
    "first-requester": [with_spec(noting("{{ request.userInfo.username }}"), background=False)],
    "deleted-with-trigger": [
        classic("p", "Namespace", exclude={"any": [{"clusterRoles": ["admin"]}]}, generate=SYNCHRONIZED)
    ],
    "irreplaceable-objects": [classic("p", "Namespace", generate=SYNCHRONIZED | {"kind": "PersistentVolumeClaim"})],
    "creations-in-outages": [
        with_spec(
            generating(resourceRules=[POD_RULES["resourceRules"][0] | {"resources": ["namespaces"]}]),
            matchConditions=[{"name": "user", "expression": "request.userInfo.username != 'admin'"}],
        )
    ],
    "existing-triggers-at-once": [generating(objectSelector={})],
    "versions-in-one-webhook": in_versions("v1", "v2"),
    "autogen-accesses": [validating("p", "!object['spec'].?hostPID.orValue(false)")],
    "autogen-workload-metadata": [validating("p", "object.metadata.name != 'a'")],
    "autogen-patches": [mutating("p", "[JSONPatch{op: 'add', path: '/spec/hostPID', value: false}]")],
    "autogen-exceptions": [HOST_PID, cel_exception("has(object.spec.hostNetwork)")],
    "workload-skips": [PINNED],
    "absent-object-is-null": [validating("p", "oldObject == null || object.spec.nodeName == oldObject.spec.nodeName")],
    "api-posts": [
        classic(
            "p",
            context=[{"name": "a", "apiCall": {"method": "POST", "urlPath": "/api/v1/namespaces/a/pods", "data": []}}],
            validate=deny("{{ a }}", "Equals", "a"),
        )
    ],
    "own-writes-are-mutated": [mutating("p", LABEL), GENERATES],
    "exception-operations": [PINNED, classic_exception(["CREATE"])],
    "exception-pod-security": [PINNED, classic_exception(podSecurity=[{"controlName": "Host Namespaces"}])],
    "patterns-on-delete": [classic("p", validate={"pattern": {"metadata": {"name": TEAM + "-*"}}})],
    "unreached-preconditions": [
        classic(
            "p",
            preconditions={"any": [{"key": TEAM, "operator": "Equals", "value": value} for value in "ab"]},
            mutate={"patchStrategicMerge": {"spec": {"hostPID": False}}},
        )
    ],
    "element-index": [
        classic(
            "p",
            validate={
                "foreach": [
                    {"list": "request.object.spec.containers"} | deny("{{ add(elementIndex, `1`) }}", "Equals", 2)
                ]
            },
        )
    ],
    "invalid-versions": [classic("p", validate=deny("{{ semver_compare(request.name, '>1.0.0') }}", "Equals", True))],
    "no-lock-out": [classic("p", "*", validate={"deny": {}})],
    "own-namespace-object": [
        with_spec(
            NAMESPACED,
            matchConstraints={"resourceRules": [POD_RULES["resourceRules"][0] | {"resources": ["namespaces"]}]},
        )
    ],
    "finished-deletions": [classic("p", validate=deny(TEAM, "Equals", "a"))],
    "health-taints": [classic("p", "Node", validate=deny(TEAM, "Equals", "a"))],
    "pod-status": [
        with_spec(
            PINNED,
            background=False,
            rules=[PINNED["spec"]["rules"][0] | {"exclude": {"any": [{"resources": {"kinds": ["Pod/status"]}}]}}],
        )
    ],
    "throttled-lookups": [
        classic(
            "p",
            context=[{"name": "a", "apiCall": {"urlPath": "/api/v1/pods", "default": {}}}],
            validate=deny("{{ a }}", "Equals", "a"),
        )
    ],
    "autogen-texts": [validating("p", "object.spec.hostname != 'object.spec'")],
    "native-translation": [with_spec(HOST_PID, autogen={"validatingAdmissionPolicy": {"enabled": True}})],
    "shallow-variables": [denies_if("{{- request.name }}")],
    "values-in-expressions": [denies_if("{{ request.object.metadata.labels.{{ request.name }} }}")],
    "variables-as-written": [denies_if("\u00e9{{ request.name }}")],
    "variables-in-keys": [merging("p", {"metadata": {"labels": {"{{ request.name }}": "a"}}})],
    "names-in-texts": [denies_if("{{ contains(request.name, 'request.object') }}")],
    "long-numbers": [denies_if("{{ regex_match('^1', request.object.spec.securityContext.runAsUser) }}")],
    "sorted-keys": [denies_if("{{ request.object.metadata.labels.* | [0] }}")],
    "not-in-its-only-member": [
        classic("p", validate=deny("{{ request.object.spec.containers[].name }}", "NotIn", "a"))
    ],
    "images-on-delete": [denies_if("{{ images.containers.app.tag }}")],
    "null-merge-keys": [merging("p", {"spec": {"imagePullSecrets": [{"name": TEAM}]}})],
    "existing-workloads": [SIGNED],
    "follows-cosign": [SIGNED],
    "outages": [with_spec(SIGNED, failurePolicy="Ignore")],
    "subresource-wildcards": [classic("p", "Pod/*", validate=deny(TEAM, "Equals", "a"))],
    "list-order": [merging("p", {"spec": {"containers": [{"name": "app", "imagePullPolicy": "Always"}]}})],
    "anchored-items": [
        merging("p", {"spec": {"containers": [{"(name)": name, "imagePullPolicy": "Always"} for name in "ab"]}})
    ],
    "defaults-of-each-item": [
        merging("p", {"spec": {"containers": [{"(name)": "*", "+(imagePullPolicy)": "Always"}]}})
    ],
    "unmerged-lists": [merging("p", {"spec": {"tolerations": [{"(key)": "a", "effect": "NoSchedule"}]}})],
    "ports-without-protocol": [merging("p", {"spec": {"ports": [{"port": 443, "targetPort": 8443}]}}, "Service")],
    "empty-maps": [merging("p", {"spec": {"volumes": [{"name": "a", "emptyDir": {}}]}})],
    "meaningful-empty-maps": [merging("p", {"spec": {"podSelector": {}}}, "NetworkPolicy")],
    "conditions-write-nothing": [merging("p", {"metadata": {"(labels)": {"a": "b"}, "annotations": {"a": "b"}}})],
}

REMOVES = "[JSONPatch{op: 'remove', path: '/spec/tolerations/0'}]"
AUTOSCALERS = {
    "resourceRules": [
        {
            "apiGroups": ["autoscaling"],
            "apiVersions": ["v2"],
            "operations": ["CREATE"],
            "resources": ["horizontalpodautoscalers"],
        }
    ]
}
OLD_PODS = obj(
    CEL,
    "PolicyException",
    "e",
    metadata={"namespace": "a"},
    spec={"policyRefs": [{"name": "p", "kind": "DeletingPolicy"}]},
)
IN_SHOP = {"kinds": ["Pod"], "namespaces": ["shop"]}
EXISTING = {"mutateExisting": {"enabled": True}}
# Documents before and after the advice of a row was followed.
FOLLOWED = {
    "exact-mutations": [
        [mutating("p", LABEL, matchConstraints=AUTOSCALERS | more)] for more in ({"matchPolicy": "Exact"}, {})
    ],
    "deleting-exception-lists": [[with_spec(OLD_PODS, images=["a"])], [OLD_PODS]],
    "emptied-cleanup-lists": [
        [
            obj(
                "kyverno.io/v2",
                "ClusterCleanupPolicy",
                "p",
                spec={"schedule": "0 3 * * *", "match": {"any": [{"resources": {"kinds": ["Pod"]} | more}]}},
            )
        ]
        for more in ({"namespaces": []}, {"namespaces": ["*"]})
    ],
    "widening-cleanup-updates": [
        [obj(CEL, "DeletingPolicy", "p", spec={"schedule": "0 3 * * *", "matchConstraints": {"resourceRules": [rule]}})]
        for rule in (POD_RULES["resourceRules"][0] | more for more in ({"resourceNames": ["a"]}, {}))
    ],
    "exception-operations": [
        [PINNED, classic_exception(match={"any": [{"resources": IN_SHOP | more}]})]
        for more in ({"operations": ["CREATE"]}, {})
    ],
    "deleted-with-trigger": [GIVE_AWAY["deleted-with-trigger"], [classic("p", "Namespace", generate=SYNCHRONIZED)]],
    "existing-triggers-at-once": [GIVE_AWAY["existing-triggers-at-once"], [generating()]],
    "empty-selectors": [
        [mutating("p", LABEL, evaluation=EXISTING, targetMatchConstraints=POD_RULES | more)]
        for more in ({"objectSelector": {}}, {})
    ],
    "meaningful-empty-maps": [
        [merging("p", {"spec": {"policyTypes": ["Ingress"]} | more}, "NetworkPolicy")]
        for more in ({"podSelector": {}}, {})
    ],
    "reinvoked-patches": [[mutating("p", REMOVES, reinvocationPolicy="IfNeeded")], [mutating("p", REMOVES)]],
    "reinvoked-mutations": [[mutating("p", LABEL, reinvocationPolicy="IfNeeded")], [mutating("p", LABEL)]],
    "shallow-variables": [GIVE_AWAY["shallow-variables"], [denies_if("{{ request.name }}")]],
}
WITH_DEBUGGING = {
    "resourceRules": [POD_RULES["resourceRules"][0] | {"resources": ["pods", "pods/ephemeralcontainers"]}]
}
FOLLOWED_SINCE_1_20 = {
    "autogen-beside-debugging": [
        [with_spec(HOST_PID, matchConstraints=WITH_DEBUGGING, autogen=autogen)] for autogen in ({}, PODS_ONLY)
    ],
    "ignored-errors": [[with_spec(HOST_PID, failurePolicy=value)] for value in ("Ignore", "Fail")],
    "newest-pod-security": [
        [classic("p", validate={"podSecurity": {"level": "baseline"} | more})] for more in ({}, {"version": "v1.32"})
    ],
    "cron-weekday": [
        [validating("p", text)] for text in ("!time.toCron(time.now()).endsWith('0')", "time.now().getDayOfWeek() != 0")
    ],
    "extractor-filters": [
        [
            with_spec(
                SIGNED,
                rules=[
                    SIGNED["spec"]["rules"][0]
                    | {"imageExtractors": {"Pod": [{"path": "/a/*/b", "key": "name"} | more]}}
                ],
            )
        ]
        for more in ({"filter": "a"}, {})
    ],
    "wildcards-in-extensions": [
        [
            with_spec(
                ATTESTED,
                attestors=[
                    {
                        "name": "a",
                        "cosign": {
                            "keyless": {
                                "identities": [{"subject": "a", "issuer": "b"}],
                                "additionalExtensions": {"githubWorkflowRepository": name},
                            }
                        },
                    }
                ],
            )
        ]
        for name in ("acme/*", "acme/shop")
    ],
}
FOLLOWED |= FOLLOWED_SINCE_1_20
GIVE_AWAY |= {row: before for row, (before, _) in FOLLOWED_SINCE_1_20.items()}
GIVE_AWAY["template-namespace"] = [
    with_spec(HOST_PID, autogen={"podControllers": {"controllers": ["rollouts.v1alpha1.argoproj.io"]}})
]
GIVE_AWAY["mutations-run-once"] = [
    mutating("p", "object.spec.containers.map(c, JSONPatch{op: 'add', path: '/spec/hostname', value: c.name})")
]
GIVE_AWAY["exceptions-for-controllers"] = [HOST_PID, cel_exception("has(object.spec.template.spec.hostPID)")]
GIVE_AWAY["pod-metadata-in-exceptions"] = [
    HOST_PID,
    cel_exception("has(object.metadata.labels)")
    | {"metadata": {"name": "e", "namespace": "a", "annotations": {"portcullis/pod-metadata": "true"}}},
]
GIVE_AWAY["only-plain-keys-are-templates"] = [
    classic("p", context=[{"name": "a", "configMap": {"name": "a", "namespace": "a"}}], validate={"deny": {}})
    | {"metadata": {"name": "p", "annotations": {"portcullis/templates": "a"}}}
]

QUIET = {
    "a precondition with a default": [generates_if("{{ request.object.metadata.labels.team || '' }}")],
    "a precondition of a rule that grants no access": [
        classic("p", "Namespace", preconditions=deny(TEAM, "Equals", "a")["deny"]["conditions"], generate=SYNCHRONIZED)
    ],
    "synchronized rules": [classic("p", "Namespace", generate=SYNCHRONIZED), generating()],
    "a synchronized object in its trigger": [
        classic("p", "Namespace", generate=SYNCHRONIZED | {"namespace": "{{ request.object.metadata.name }}"})
    ],
    "two policies for one version": in_versions("v2", "v2"),
    "a pattern": [PINNED],
    "an access that Kyverno rewrites": [HOST_PID],
    "another access, for Pods only": [with_spec(GIVE_AWAY["autogen-accesses"][0], autogen=PODS_ONLY)],
    "a namespaced policy": [NAMESPACED],
    "an exception for a policy without autogen": [
        with_spec(HOST_PID, autogen=PODS_ONLY),
        cel_exception("has(object.spec.hostNetwork)"),
    ],
    "an exception with all operations of its rule": [PINNED, classic_exception(["CREATE", "UPDATE"])],
    "a function's name in a message": [
        classic("p", validate={"message": "see semver_compare(a, b)"} | deny(TEAM, "Equals", "is_external_url(a)"))
    ],
    "an index in a path": [
        classic(
            "p",
            mutate={
                "foreach": [
                    {
                        "list": "request.object.spec.containers",
                        "patchesJson6902": "- op: add\n  path: /spec/containers/{{ elementIndex }}/tty\n  value: false",
                    }
                ]
            },
        )
    ],
    "a default in a loop": [each_container({"+(imagePullPolicy)": "Always"})],
    "all init containers": [merging("p", {"spec": {"initContainers": [{"(name)": "*", "imagePullPolicy": "Always"}]}})],
    "some init containers": [
        merging("p", {"spec": {"initContainers": [{"(image)": "*:latest", "imagePullPolicy": "Always"}]}})
    ],
    "an empty volume": GIVE_AWAY["empty-maps"],
    "a count of the items that another policy only changes": [
        classic(
            "counts",
            preconditions=deny("{{ length(request.object.spec.containers) }}", "GreaterThan", 1)["deny"]["conditions"],
            mutate={"patchStrategicMerge": {"spec": {"hostPID": False}}},
        ),
        merging("changes", {"spec": {"containers": [{"(name)": "app", "tty": True}]}}),
    ],
    "each init container in turn": [each_container({"imagePullPolicy": "Always"}, "initContainers")],
    "a port with its protocol": [
        merging("p", {"spec": {"ports": [{"port": 443, "protocol": "TCP", "targetPort": 8443}]}}, "Service")
    ],
    "a tested empty map": [
        merging("p", {"metadata": {"labels": {"a": "b"}}, "spec": {"volumes": [{"<(emptyDir)": {}}]}})
    ],
}
