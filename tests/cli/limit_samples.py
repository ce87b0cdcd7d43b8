"""LimitRanges, quotas and the policies that depend on them, for the tests of what a Pod meets."""

import json

from scenario import Scenario, classic, native, obj, pod
from workload_samples import workload


def placed(namespace, one):
    return one | {"metadata": one["metadata"] | {"namespace": namespace}}


def limit_range(name="range", namespace="shop", **item):
    return placed(namespace, obj("v1", "LimitRange", name, spec={"limits": [{"type": "Container", **item}]}))


def defaults(name="defaults", namespace="shop", memory="256Mi"):
    return limit_range(name, namespace, default={"memory": memory})


def at_most(memory, name="bounds", namespace="shop"):
    return limit_range(name, namespace, max={"memory": memory})


def quota(name="budget", namespace="shop"):
    return placed(namespace, obj("v1", "ResourceQuota", name, spec={"hard": {"limits.memory": "8Gi"}}))


def namespace(name="shop", **metadata):
    return obj("v1", "Namespace", name, metadata=metadata)


def app(name="web", namespace="shop", memory=None, kind="Deployment", **of_pod):
    """Returns a workload or a Pod, whose container has this memory limit."""
    resources = {"resources": {"limits": {"memory": memory}}} if memory else {}
    of_pod["containers"] = [{"name": "app", "image": "app:1", **resources}]
    return placed(namespace, pod(name, **of_pod) if kind == "Pod" else workload(kind, name, **of_pod))


def flux(name, path, **variables):
    source = {"kind": "GitRepository", "name": "flux-system"}
    spec = {"interval": "1m", "prune": True, "path": path, "sourceRef": source, "postBuild": {"substitute": variables}}
    return placed("flux-system", obj("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, spec=spec))


def generating(name, one, **rule):
    """Returns a policy that gives each Namespace a copy of the object."""
    data = {key: value for key, value in one.items() if key not in ("apiVersion", "kind", "metadata")}
    target = {"apiVersion": "v1", "kind": one["kind"], "name": one["metadata"]["name"]}
    target |= {"namespace": "{{ request.object.metadata.name }}", "data": data}
    return classic(name, "Namespace", generate=target, **rule)


ANY_POD = native("any", "true")
NEEDS_LIMIT = native("limited", "object.spec.containers.all(c, c.?resources.?limits.?memory.hasValue())")


class LimitScenario(Scenario):
    def write(self, path, *documents):
        super().write(str(self.root / path), *documents)

    def report(self, options):
        return json.loads(self.cli(f"apply {options} -o json", None))

    def failures(self, options):
        """Returns the messages of the findings, by the name of their object."""
        found = {}
        for row in self.report(options)["results"]:
            if row["result"] in ("fail", "error"):
                found.setdefault(row["resource"]["name"], []).append(row["message"])
        return found

    def assert_fails(self, options, *names):
        self.assertEqual(sorted(self.failures(options)), sorted(names), options)
