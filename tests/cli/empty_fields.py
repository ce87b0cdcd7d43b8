"""Small classic policies, each with one empty value in one field of the CRD. empty_fields_test and tests/record/empty_fields share them."""

import copy
import json
import subprocess

from scenario import BINARY, ROOT, classic, deployment, obj, pod

ANSWERS = ROOT / "tests/data/empty-fields.tsv"
OBJECTS = [pod(), deployment(), obj("v1", "Namespace", "shop")]
EMPTY = {"string": [""], "array": [[]], "object": [{}], None: [[], {}]}
PATTERN = {"spec": {"containers": [{"image": "example.com/*"}]}}
DENY = {"conditions": {"all": [{"key": "{{ request.object.metadata.name }}", "operator": "Equals", "value": "web"}]}}
CONTAINERS = "request.object.spec.containers"


def bodies(name):
    """Each mutation changes a field of its own, so that all can run together."""
    label = {"metadata": {"annotations": {name: "yes"}}}
    return {
        "pattern": {"validate": {"pattern": PATTERN}},
        "deny": {"validate": {"deny": DENY}},
        "check-each": {"validate": {"foreach": [{"list": CONTAINERS, "pattern": {"image": "example.com/*"}}]}},
        "merge": {"mutate": {"patchStrategicMerge": label}},
        "merge-each": {"mutate": {"foreach": [{"list": CONTAINERS, "patchStrategicMerge": label}]}},
        "patch": {
            "mutate": {
                "patchesJson6902": json.dumps([{"op": "add", "path": f"/metadata/annotations/{name}", "value": "yes"}])
            }
        },
        "generate": {
            "generate": {
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "name": name,
                "namespace": "shop",
                "data": {"data": {"a": "b"}},
            }
        },
    }


def places(value, schema, path=()):
    """Each field that the schema declares in a map of the value, with the empty values of its type."""
    if isinstance(value, list):
        yield from places(value[0], schema.get("items", {}), (*path, 0))
    elif isinstance(value, dict):
        for key, field in schema.get("properties", {}).items():
            if "enum" not in field and key not in schema.get("required", []):
                yield from (((*path, key), empty) for empty in EMPTY.get(field.get("type"), []))
            if key in value:
                yield from places(value[key], field, (*path, key))


def base(body, name):
    return copy.deepcopy(classic(name, "Namespace" if body == "generate" else "Pod", **bodies(name)[body]))


def spec_schema():
    crds = json.loads(
        subprocess.run([BINARY, "crds", "-o", "json"], capture_output=True, text=True, check=True).stdout
    )["items"]
    (crd,) = [one for one in crds if one["metadata"]["name"] == "clusterpolicies.kyverno.io"]
    (schema,) = [
        one["schema"]["openAPIV3Schema"]["properties"]["spec"] for one in crd["spec"]["versions"] if one["name"] == "v1"
    ]
    return schema


def variants():
    """Policies by their description, such as `merge rules.0.mutate.targets []`."""
    schema, out = spec_schema(), {}
    for body in bodies(""):
        out[body] = base(body, f"p{len(out)}")
        for path, empty in places(out[body]["spec"], schema):
            at = policy = base(body, f"p{len(out)}")
            for step in ("spec", *path[:-1]):
                at = at[step]
            at[path[-1]] = empty
            out[f"{body} {'.'.join(map(str, path))} {json.dumps(empty)}"] = policy
    return out


def answer(rows):
    """What a policy did, from its (kind, result) pairs. To skip an object is to do nothing."""
    return " ".join(sorted({f"{kind}:{result}" for kind, result in rows if result != "skip"})) or "nothing"
