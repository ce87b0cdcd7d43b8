"""The objects of a Kyverno installation, without its programs, and a way to run `portcullis migrate` against them."""

import json

import stage
from operators import Kubectl, run

from framework.installation import eventually
from framework.objects import RBAC, thing

COMPONENTS = ("admission", "background", "cleanup", "reports")
READ, WRITE = ["get", "list", "watch"], ["create", "update", "patch", "delete"]


def rule(resources, verbs, group="", **more):
    return {"apiGroups": [group], "resources": resources.split(), "verbs": verbs} | more


def rbac(kind, name, namespace=None, labels=None, **fields):
    return thing(kind, name, namespace, RBAC + "/v1", labels, **fields)


def binding(name, role, subject, namespace=None, role_kind="ClusterRole"):
    return rbac(
        "RoleBinding" if namespace else "ClusterRoleBinding",
        name,
        namespace,
        roleRef={"apiGroup": RBAC, "kind": role_kind, "name": role},
        subjects=[subject],
    )


class Kyverno:
    """Named and labelled as the chart does it for a release that is not called `kyverno`."""

    def __init__(self, namespace="sec", release="pol", version="v1.19.0"):
        self.version = version
        self.namespace, self.release, self.name = namespace, release, f"{release}-kyverno"

    def selector(self, component):
        return {
            "app.kubernetes.io/component": component,
            "app.kubernetes.io/instance": self.release,
            "app.kubernetes.io/part-of": self.name,
        }

    def own(self, component, o):
        metadata = o["metadata"]
        metadata["labels"] = (
            metadata.get("labels", {}) | self.selector(component) | {"app.kubernetes.io/version": "3.9.0"}
        )
        metadata["annotations"] = {
            "meta.helm.sh/release-name": self.release,
            "meta.helm.sh/release-namespace": self.namespace,
        }
        return o

    def account(self, part):
        return {"kind": "ServiceAccount", "name": f"kyverno-{part}-controller", "namespace": self.namespace}

    def deployment(self, part, *arguments, replicas=1, version=None):
        component = f"{part}-controller"
        variables = {
            "KYVERNO_NAMESPACE": self.namespace,
            "INIT_CONFIG": self.name,
            "METRICS_CONFIG": f"{self.name}-metrics",
        }
        container = {
            "name": "controller",
            "image": f"registry.example.com:5000/kyverno:{version or self.version}",
            "args": list(arguments),
            "env": [{"name": name, "value": value} for name, value in variables.items()],
        }
        pod = {
            "serviceAccountName": f"kyverno-{component}",
            "containers": [{"name": "sidecar", "image": "proxy:2"}, container],
        }
        spec = {
            "replicas": replicas,
            "selector": {"matchLabels": self.selector(component)},
            "template": {"metadata": {"labels": self.selector(component)}, "spec": pod},
        }
        return self.own(component, thing("Deployment", f"kyverno-{component}", self.namespace, "apps/v1", spec=spec))

    def config_map(self):
        filters = "".join(f"[*/*,{name},*]" for name in (self.namespace, "kube-system", "kube-node-lease"))
        return self.own("config", stage.config_map(self.name, self.namespace, resourceFilters=filters))

    def objects(self):
        core = {
            "admission": [rule("configmaps namespaces", READ)],
            "background": [rule("configmaps", READ + WRITE)],
            "cleanup": [],
            "reports": [],
        }
        out = [self.config_map(), self.own("config", stage.config_map(f"{self.name}-metrics", self.namespace))]
        for part in COMPONENTS:
            component = f"{part}-controller"
            role = f"{self.name}:{component}"
            selectors = [
                {"matchLabels": {f"rbac.kyverno.io/aggregate-to-{component}": "true"}},
                {"matchLabels": self.selector(component)},
            ]
            flags = (
                ("--enablePolicyException=true", "--exceptionNamespace", self.namespace, "--tlsSecretName=tls-pair")
                if part == "admission"
                else ()
            )
            out += [
                self.own(component, o)
                for o in (
                    thing("ServiceAccount", f"kyverno-{component}", self.namespace),
                    rbac("ClusterRole", role, aggregationRule={"clusterRoleSelectors": selectors}),
                    rbac(
                        "ClusterRole",
                        f"{role}:core",
                        rules=[rule("updaterequests", READ + WRITE, "kyverno.io"), *core[part]],
                    ),
                    binding(role, role, self.account(part)),
                    *([] if part == "cleanup" else [binding(f"{role}:view", "view", self.account(part))]),
                    self.deployment(part, *flags, replicas=2 if part == "admission" else 1),
                )
            ]
        return out


class Site:
    """A cluster with the CRDs of policies and reports."""

    def __init__(self, cluster):
        self.cluster, self.kubectl = cluster, Kubectl(cluster)
        self.kubectl(
            "create",
            "--validate=false",
            *(f"--filename={path}" for path in stage.ROOT.glob("deploy/chart/*-crds/crds.yaml")),
        )
        self.kubectl.wait_for_crds()
        cluster.api.discover()

    def get(self, o):
        status, _, answer = self.cluster.api.req("GET", self.cluster.api.obj_path(o))
        return answer if status == 200 else {}

    def put(self, *objects):
        """Creates or replaces them, and returns the last one as it is stored."""
        for o in objects:
            if self.get(o):
                self.cluster.remove(o)
            assert eventually(lambda o=o: self.cluster.create(o, dry=False).allowed), self.cluster.create(o)
        return self.get(objects[-1])

    def install(self, kyverno):
        self.cluster.namespace(kyverno.namespace)
        self.put(*kyverno.objects())

    def portcullis(self, *words):
        return run([stage.BINARY, *map(str, words)], env=self.kubectl.environment)

    def migrate(self, *words):
        """The exit status and the JSON document."""
        status, output, errors = self.portcullis("migrate", *words, "-o", "json")
        assert output, errors
        return status, json.loads(output)
