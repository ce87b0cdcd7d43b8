"""The prototypes of a large cluster's objects.

In each copy, TEAM becomes the number of its namespace, and SERIAL its own number.
"""

import base64
import json
import random
import uuid
from typing import Any

Json = dict[str, Any]
TEAM, SERIAL = "77777", "888888"
NAMESPACE, APP = f"team-{TEAM}", f"checkout-{SERIAL}"
RBAC = "rbac.authorization.k8s.io"
TIME = "2026-01-01T00:00:00Z"
SELECTOR = {"app.kubernetes.io/name": "checkout", "app.kubernetes.io/instance": APP}
LABELS = SELECTOR | {
    "app.kubernetes.io/version": "2.4.1",
    "app.kubernetes.io/managed-by": "Helm",
    "helm.sh/chart": "checkout-1.8.0",
}
RELEASE = {"meta.helm.sh/release-name": APP, "meta.helm.sh/release-namespace": NAMESPACE}


def encode(value: Any) -> bytes:
    return json.dumps(value, separators=(",", ":")).encode()


def stamp(text: bytes, team: int, serial: int) -> bytes:
    return text.replace(TEAM.encode(), b"%05d" % team).replace(SERIAL.encode(), b"%06d" % serial)


def uid_of_copies(prototype: Json) -> str:
    return f"{uuid.uuid5(uuid.NAMESPACE_URL, prototype['kind'] + prototype['metadata']['name'])!s:.24}abcdef{SERIAL}"


def numbered(prototype: Json, team: int, serial: int = 0) -> Json:
    return dict(json.loads(stamp(encode(prototype), team, serial)))


def thing(
    version: str, kind: str, name: str, namespace: str = NAMESPACE, metadata: Json | None = None, **members: Any
) -> Json:
    place = {"name": name} | ({"namespace": namespace} if namespace else {})
    return {"apiVersion": version, "kind": kind, "metadata": place | (metadata or {})} | members


def released(version: str, kind: str, name: str = APP, **members: Any) -> Json:
    """Return an object with the labels and annotations of a chart that `helm create` has made."""
    return thing(version, kind, name, metadata={"labels": LABELS, "annotations": RELEASE}, **members)


def namespace(name: str = NAMESPACE) -> Json:
    labels = {
        "example.com/tenant": name,
        "example.com/stage": "production",
        "pod-security.kubernetes.io/warn": "restricted",
    }
    return thing(
        "v1", "Namespace", name, "", {"labels": labels, "annotations": {"example.com/contact": f"{name}@example.com"}}
    )


def role() -> Json:
    reads = ["get", "list", "watch"]
    return released(
        RBAC + "/v1",
        "Role",
        rules=[
            {"apiGroups": [""], "resources": ["configmaps", "endpoints", "pods"], "verbs": reads},
            {"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "verbs": [*reads, "create", "update"]},
            {"apiGroups": [""], "resources": ["events"], "verbs": ["create", "patch"]},
        ],
    )


def role_binding() -> Json:
    return released(
        RBAC + "/v1",
        "RoleBinding",
        roleRef={"apiGroup": RBAC, "kind": "Role", "name": APP},
        subjects=[{"kind": "ServiceAccount", "name": APP, "namespace": NAMESPACE}],
    )


def pod_spec() -> Json:
    probe = {"httpGet": {"path": "/healthz", "port": "http"}}
    container = {
        "name": "app",
        "image": "registry.example.com/shop/checkout:2.4.1",
        "ports": [{"name": "http", "containerPort": 8080}],
        "env": [{"name": f"SETTING_{n}", "value": f"value-of-setting-{n}"} for n in range(6)],
        "readinessProbe": probe,
        "livenessProbe": probe,
        "resources": {"requests": {"cpu": "100m", "memory": "128Mi"}, "limits": {"memory": "256Mi"}},
        "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
        "volumeMounts": [{"name": "settings", "mountPath": "/etc/app"}],
    }
    return {
        "containers": [container],
        "volumes": [{"name": "settings", "configMap": {"name": APP}}],
        "securityContext": {"runAsNonRoot": True, "seccompProfile": {"type": "RuntimeDefault"}},
    }


def pod(name: str = APP + "-6d5f9c7b4d-x2k4q") -> Json:
    spec, steps = (pod_spec(), ("PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled"))
    running = {
        "name": "app",
        "ready": True,
        "started": True,
        "restartCount": 0,
        "image": spec["containers"][0]["image"],
        "imageID": "registry.example.com/shop/checkout@sha256:" + "ab" * 32,
        "containerID": "containerd://" + "cd" * 32,
        "state": {"running": {"startedAt": TIME}},
    }
    status = {
        "phase": "Running",
        "hostIP": "192.0.2.1",
        "podIP": "192.0.2.2",
        "startTime": TIME,
        "containerStatuses": [running],
        "conditions": [{"type": step, "status": "True", "lastTransitionTime": TIME} for step in steps],
    }
    return thing("v1", "Pod", name, metadata={"labels": LABELS}, spec=spec | {"nodeName": "node-1"}, status=status)


def workload(kind: str) -> Json:
    spec = {
        "replicas": 5,
        "selector": {"matchLabels": SELECTOR},
        "template": {"metadata": {"labels": LABELS}, "spec": pod_spec()},
    }
    return released(
        "apps/v1",
        kind,
        APP + ("-6d5f9c7b4d" if kind == "ReplicaSet" else "-web"),
        spec=spec,
        status={"replicas": 5, "readyReplicas": 5, "availableReplicas": 5, "observedGeneration": 1},
    )


def job() -> Json:
    return released(
        "batch/v1",
        "Job",
        spec={"template": {"metadata": {"labels": LABELS}, "spec": pod_spec() | {"restartPolicy": "Never"}}},
    )


def ingress(name: str = APP, host: str = APP + ".apps.example.com") -> Json:
    path = {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": APP, "port": {"number": 80}}}}
    spec = {
        "ingressClassName": "public",
        "tls": [{"hosts": [host], "secretName": APP + "-tls"}],
        "rules": [{"host": host, "http": {"paths": [path]}}],
    }
    return released(
        "networking.k8s.io/v1", "Ingress", name, spec=spec, status={"loadBalancer": {"ingress": [{"ip": "192.0.2.3"}]}}
    )


def secret(name: str, size: int, namespace: str = NAMESPACE, labels: Json = LABELS) -> Json:
    return thing(
        "v1",
        "Secret",
        name,
        namespace,
        {"labels": labels},
        data={"value": base64.b64encode(random.randbytes(size)).decode()},
    )


def config_map() -> Json:
    return released("v1", "ConfigMap", data={f"setting-{n}": "a line of configuration\n" * 8 for n in range(10)})
