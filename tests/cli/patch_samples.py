"""Native JSON Patches that copy from the request, and others that only seem to. A real API server judges them too."""

from scenario import POD_RULES, obj, pod

NATIVE = "admissionregistration.k8s.io/v1"
CONDITIONS = [{"name": "always", "expression": "true"}]
VARIABLES = [{"name": "first", "expression": "object.spec.containers[0]"}]
SPOT = "{'key': 'spot', 'operator': 'Exists'}"
LABELS, TEAM = "/metadata/annotations", "/metadata/labels/team"
SUBJECT = pod(tolerations=[{"key": "own", "operator": "Exists"}], nodeSelector={"a": "b"})
SUBJECT["metadata"] |= {"namespace": "shop", "labels": {"a": "b"}}
SUBJECT["spec"]["containers"][0] |= {"args": ["run"], "securityContext": {"runAsUser": 1}}

# fmt: off
COPYING = [
    ("/spec/tolerations", f"object.spec.?tolerations.orValue([]) + [{SPOT}]"),
    ("/spec/tolerations", "object.spec.tolerations.filter(t, t.key != 'spot')"),
    ("/spec/tolerations", "object.spec.tolerations.slice(0, 1)"),
    ("/spec/tolerations/-", "object.spec['tolerations'][0]"),
    (LABELS, "object.metadata.labels"),
    (LABELS, "has(object.spec.nodeSelector) ? object.spec.nodeSelector : {}"),
    (LABELS, "namespaceObject.metadata.labels"),
    ("/spec/containers/0/command", "variables.first.args"),
    ("/spec/containers/0/command", "request.userInfo.groups"),
    ("/spec/initContainers", "object.spec.containers.map(c, {'name': dyn('init'), 'image': dyn(c.image), 'securityContext': dyn(c.securityContext)})"),
    ("/spec/initContainers", "object.spec.containers.transformList(i, c, {'name': dyn('init'), 'image': dyn(c.image), 'args': dyn(c.args)})"),
]
HARMLESS = [
    ("/spec/tolerations/-", SPOT),
    ("/spec/tolerations", "object.spec.tolerations.map(t, {'key': t.key, 'operator': t.operator})"),
    ("/spec/containers/0/args", "variables.first.args + ['-v']"),
    (TEAM, "object.metadata.name + '-' + request.namespace"),
    (TEAM, "object.metadata.labels[object.spec.containers[0].name.substring(0, 1)]"),
    (TEAM, "string(size(object.spec.containers))"),
    (TEAM, "namespaceObject.metadata.name"),
    (LABELS, "{'group': request.userInfo.groups[0]}"),
    (LABELS, "object.metadata.labels.transformMap(k, v, v + 'x')"),
]
# fmt: on


def spec_of(path, value):
    patch = {"expression": f"[JSONPatch{{op: 'add', path: '{path}', value: {value}}}]"}
    variables = VARIABLES if "variables." in value else []
    mutations = [{"patchType": "JSONPatch", "jsonPatch": patch}]
    return {
        "matchConstraints": POD_RULES,
        "matchConditions": CONDITIONS,
        "variables": variables,
        "mutations": mutations,
    }


def native_mutation(spec, name="p"):
    policy = obj(NATIVE, "MutatingAdmissionPolicy", name, spec=spec | {"reinvocationPolicy": "Never"})
    return policy, obj(NATIVE, "MutatingAdmissionPolicyBinding", name, spec={"policyName": name})
