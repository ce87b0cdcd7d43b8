"""Ordinary objects in which one list or map is stretched to the largest size that the API server stores."""

import copy
import functools
import json

from growth_objects import NAMESPACE
from stretched_policies import is_policy, numbered, places

import yaml

LARGEST = 1_500_000  # bytes of JSON; etcd stores 1.5 MiB
LARGEST_ANNOTATIONS = 250_000
CONTAINER = {
    "name": "app",
    "image": "example.com/app:1",
    "args": ["--flag"],
    "env": [{"name": "SETTING", "value": "1"}],
    "ports": [{"containerPort": 80}],
    "volumeMounts": [{"name": "data", "mountPath": "/data"}],
    "securityContext": {"capabilities": {"add": ["CHOWN"]}},
}
POD = {
    "containers": [CONTAINER],
    "initContainers": [{"name": "init", "image": "app"}],
    "volumes": [{"name": "data", "hostPath": {"path": "/data"}}],
    "tolerations": [{"key": "a"}],
    "nodeSelector": {"a": "b"},
}
PATH = {"path": "/a", "pathType": "Prefix", "backend": {"service": {"name": "web", "port": {"number": 80}}}}
BODIES = {
    ("v1", "Pod"): {"spec": POD},
    ("apps/v1", "Deployment"): {"spec": {"template": {"spec": {"containers": [{"name": "app", "image": "app"}]}}}},
    ("v1", "Service"): {"spec": {"ports": [{"name": "web", "port": 80}], "externalIPs": ["192.0.2.1"]}},
    ("v1", "ConfigMap"): {"data": {"a": "b"}},
    ("v1", "Secret"): {"data": {"a": "cGFzc3dvcmQ="}},
    ("networking.k8s.io/v1", "Ingress"): {
        "spec": {"rules": [{"host": "example.com", "http": {"paths": [PATH]}}], "tls": [{"hosts": ["example.com"]}]}
    },
    ("rbac.authorization.k8s.io/v1", "Role"): {"rules": [{"apiGroups": [""], "resources": ["pods"], "verbs": ["get"]}]},
}


@functools.cache
def library_in(folder):
    """The policies of a folder such as Kyverno's library, under names that differ."""
    paths = [path for path in sorted(folder.rglob("*.yaml")) if "/." not in str(path.relative_to(folder))]
    texts = [text for path in paths if "kyverno.io/v" in (text := path.read_text())]
    documents = [one for text in texts for one in yaml.load_all(text, yaml.CSafeLoader) if is_policy(one)]
    for number, document in enumerate(documents):
        document["metadata"]["name"] = f"{document['metadata']['name'][:55]}-{number}"
    return json.loads(json.dumps(documents, default=str))


def is_stretchable(key, value):
    """The maps whose keys are free hold only strings."""
    is_free_map = key in ("labels", "annotations", "data", "nodeSelector")
    return isinstance(value, list) or (isinstance(value, dict) and is_free_map)


def stretch(value, size):
    if isinstance(value, dict):
        key, item = next(iter(value.items()))
        return {f"{key}{number}": item for number in range(size // (len(json.dumps({key: item})) + 5))}
    return [numbered(value[0], number) for number in range(size // (len(json.dumps(value[0])) + 7))]


def all_objects(size=LARGEST):
    """Yields a description and the object."""
    for (api_version, kind), body in BODIES.items():
        metadata = {"name": "web", "namespace": NAMESPACE}
        if kind == "Pod":
            metadata |= {"labels": {"app": "web"}, "annotations": {"note": "a"}}
        original = {"apiVersion": api_version, "kind": kind, "metadata": metadata} | body
        for number, (at, key) in enumerate(places(original)):
            if not is_stretchable(key, at[key]):
                continue
            obj = copy.deepcopy(original)
            holder, _ = list(places(obj))[number]
            holder[key] = stretch(holder[key], min(size, LARGEST_ANNOTATIONS) if key == "annotations" else size)
            yield f"{kind} with {len(holder[key])} {key}", obj
