"""`validate` on a repository: where schemas come from, and how errors are counted and shown."""

import functools
import http.server
import json
import threading

from scenario import Scenario, deployment, dump, obj

SIZE = {"size": {"type": "integer"}}


def schema(properties, **spec):
    return {"type": "object", "properties": {"spec": {"type": "object", "properties": properties, **spec}}}


def crd(properties, **spec):
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema(properties, **spec)}}
    spec = {
        "group": "example.com",
        "scope": "Namespaced",
        "names": {"kind": "Queue", "plural": "queues"},
        "versions": [version],
    }
    return obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "queues.example.com", spec=spec)


def queue(**spec):
    return obj("example.com/v1", "Queue", "orders", spec=spec)


def binding(name):
    role = {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "view"}
    return obj(
        "rbac.authorization.k8s.io/v1",
        "ClusterRoleBinding",
        name,
        roleRef=role,
        subjects=[{"kind": "ServiceAccount", "name": name}],
    )


def flux(name, path, **spec):
    return obj(
        "kustomize.toolkit.fluxcd.io/v1",
        "Kustomization",
        name,
        spec={"path": path, "sourceRef": {"kind": "GitRepository", "name": "a"}, **spec},
    )


class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Schemas(Scenario):
    def serve(self, directory):
        server = http.server.ThreadingHTTPServer(
            ("127.0.0.1", 0), functools.partial(Quiet, directory=str(self.root / directory))
        )
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return server, f"http://127.0.0.1:{server.server_port}"

    def test_the_nearest_complete_crd_applies(self):
        self.write("a/patch.yaml", {**crd({}), "spec": {"conversion": {"strategy": "None"}}})
        self.write("dev/all.yaml", crd({**SIZE, "ttl": {"type": "string"}}), queue(ttl="1h"))
        self.write("prod/all.yaml", crd(SIZE), queue(ttl="1h"))
        self.assertEqual(
            [line.split(":")[0] for line in self.cli("validate . -q", 1, "spec.ttl").splitlines()], ["prod/all.yaml"]
        )

    def test_locations(self):
        self.write("catalog/example.com/queue_v1.json", json.dumps(schema(SIZE, additionalProperties=False)))
        self.write("app/queue.yaml", queue(size="large", sise=1), deployment())
        self.cli("validate app", 0, "--schemas crds-catalog")
        self.cli("validate app --fail-on missing-schemas", 3)
        self.cli("validate app --strict --accept missing-schemas", 0)
        self.cli("validate app --schemas absent", 2, "expected a directory")
        server, url = self.serve("catalog")
        for location in ("catalog", "catalog/{{.Group}}/{{.ResourceKind}}_{{.ResourceAPIVersion}}.json", url):
            self.cli("validate app --schemas " + location, 1, "must be of type integer", "spec.sise")
        server.shutdown()
        server.server_close()
        self.cli("validate app --schemas " + url, 1, "spec.sise")
        self.cli("validate app --no-cache --schemas " + url, 2, "cannot load 1 schema")

    def test_a_reference_is_a_json_pointer(self):
        number = {"type": "integer"}
        definitions = {"$defs": {"a/b~c d": number, "list": {"anyOf": [{}, number]}}}
        self.write("app/queue.yaml", queue(size="large"))
        for pointer, status in ("a~1b~0c%20d", 1), ("list/anyOf/1", 1), ("list/anyOf/2", 2):
            whole = schema({"size": {"$ref": "#/$defs/" + pointer}}) | definitions
            self.write("catalog/example.com/queue_v1.json", json.dumps(whole))
            self.cli("validate app --schemas catalog", status, "must be of type integer" if status == 1 else pointer)

    def test_a_url_without_any_schema_is_an_error(self):
        self.write("catalog/example.com/other_v1.json", json.dumps(schema(SIZE)))
        self.write("local/example.com/queue_v1.json", json.dumps(schema(SIZE)))
        self.write("app/queue.yaml", queue(size=1), deployment())
        url = self.serve("catalog")[1]
        self.cli("validate app --schemas " + url, 0, "for lack of a schema: Queue")
        for wrong in url + "/typo", url + "/typo/{{.Group}}/{{.Kind}}_{{.Version}}.json":
            self.cli("validate app --schemas " + wrong, 2, "404 for every schema")
            self.cli(f"validate app --schemas {wrong} --schemas local", 2, "404 for every schema")
            self.cli(f"validate app --schemas local --schemas {wrong}", 0)
            self.cli("validate app --accept missing-schemas --schemas " + wrong, 0)

    def test_hints_about_catalogues(self):
        self.write(
            "app/queue.yaml",
            "# yaml-language-server: $schema=https://schemas.example/a/example.com/queue_v1.json\n"
            + dump(queue(ttl=1)),
        )
        self.cli("validate app", 3, "--schemas https://schemas.example/a\n")
        self.write("catalog/example.com/queue_v1.json", json.dumps(schema(SIZE, additionalProperties=False)))
        self.cli("validate app --schemas catalog", 1, "may be older than the CRD")
        self.write("app/queue.yaml", queue(), {**queue(), "kind": "Qeueu"})
        self.cli(
            "validate app --schemas catalog",
            0,
            "no schema for example.com/v1 Qeueu",
            "did you mean example.com/v1 Queue?",
        )

    def test_from_cluster(self):
        self.write("api/version", json.dumps({"gitVersion": "v1.99.0"}))
        self.write(
            "api/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
            json.dumps({"metadata": {}, "items": [crd(SIZE)]}),
        )
        cluster = {"name": "c", "cluster": {"server": self.serve("api")[1]}}
        context = {"name": "c", "context": {"cluster": "c", "user": "u"}}
        self.write(
            "config",
            {
                "current-context": "c",
                "clusters": [cluster],
                "contexts": [context],
                "users": [{"name": "u", "user": {}}],
            },
        )
        self.write("app/queue.yaml", queue(size="large"))
        self.cli("validate app --from-cluster --kubeconfig config", 1, "must be of type integer", "Kubernetes 1.99")


class Errors(Scenario):
    def test_a_patch_repairs_only_its_own_container(self):
        broken = obj(
            "v1",
            "Pod",
            "p",
            spec={
                "containers": [
                    {"name": "main", "image": "a"},
                    {"name": "side", "image": "a", "imagePullPolicy": "Sometimes"},
                ]
            },
        )
        self.write("app/pod.yaml", broken)
        for name, status in ("side", 0), ("main", 1):
            patch = obj("v1", "Pod", "p", spec={"containers": [{"name": name, "imagePullPolicy": "Never"}]})
            self.write("app/kustomization.yaml", {"resources": ["pod.yaml"], "patches": [{"patch": dump(patch)}]})
            self.cli("validate app --allow-empty", status)

    def test_a_patch_may_repair_a_field_through_its_sibling(self):
        variable = {"name": "A", "value": "x", "valueFrom": {"secretKeyRef": {"name": "a", "key": "b"}}}
        rolling = deployment()
        rolling["spec"]["strategy"] = {"type": "Recreate", "rollingUpdate": {"maxSurge": 1}}
        for broken, path in (
            (
                obj("v1", "Service", "s", spec={"clusterIP": "None", "type": "LoadBalancer", "ports": [{"port": 80}]}),
                "/spec/type",
            ),
            (
                obj("v1", "Pod", "p", spec={"containers": [{"name": "c", "image": "a", "env": [variable]}]}),
                "/spec/containers/0/env/0/value",
            ),
            (rolling, "/spec/strategy/type"),
        ):
            self.write("app/object.yaml", broken)
            for changed, status in (path, 0), ("/metadata/annotations", 1):
                patch = {"target": {"kind": broken["kind"]}, "patch": dump([{"op": "remove", "path": changed}])}
                self.write("app/kustomization.yaml", {"resources": ["object.yaml"], "patches": [patch]})
                self.cli("validate app --allow-empty", status)

    def test_only_what_a_kustomization_may_repair_is_unchecked(self):
        self.write("app/kustomization.yaml", {"namespace": "shop", "resources": ["all.yaml"]})
        self.write("app/all.yaml", binding("a"), obj("v1", "Namespace", "_"))
        self.cli("validate app", 0, "unchecked: 3", "portcullis validate -", absent="0 policies")
        self.cli(
            "validate app --strict",
            3,
            "not checked: kustomizations",
            "2 objects are unchecked",
            "subjects[0].namespace is missing",
        )
        self.cli("validate app -v", 0, "metadata.name is invalid; it may be completed by app")
        self.write("app/all.yaml", binding("a"), deployment(replicas=-1, replica=1))
        self.cli("validate app", 1, "fail: 2")

    def test_a_release_may_get_patches_and_variables_from_an_overlay(self):
        self.git("init -q")
        self.write("crd.yaml", crd(SIZE, required=["size"]))
        self.write("apps/release.yaml", flux("apps", "./apps/${STAGE}"))
        self.write("apps/prod/all.yaml", queue(), obj("v1", "ServiceAccount", "${TEAM}"))
        self.cli("validate .", 1, "spec.size: Required", "${TEAM}")
        nested = {"target": {"kind": "Queue"}, "patch": dump(queue(size=1))}
        variables = {"substitute": {"TEAM": "shop"}}
        operations = [
            {"op": "add", "path": "/spec/patches/-", "value": nested},
            {"op": "add", "path": "/spec/postBuild", "value": variables},
        ]
        for body in operations, flux("any", "./apps/${STAGE}", patches=[nested], postBuild=variables):
            self.write(
                "cluster/kustomization.yaml",
                {
                    "resources": ["../apps/release.yaml"],
                    "patches": [{"target": {"kind": "Kustomization"}, "patch": dump(body)}],
                },
            )
            self.cli("validate .", 0, "2 objects are unchecked")

    def test_nothing_repairs_a_patch_that_is_no_longer_listed(self):
        fragment = obj("apps/v1", "Deployment", "web", spec={"replicas": 2})
        self.write("app/kustomization.yaml", {"resources": ["web.yaml"], "patches": [{"path": "prod.yaml"}]})
        self.write("app/web.yaml", deployment())
        self.write("app/prod.yaml", fragment)
        self.write("app/retired.yaml", fragment)
        self.cli("validate .", 1, "retired.yaml")
        self.write("release.yaml", flux("app", "./app"))
        for wrong in fragment, {**fragment, "metadata": {"name": "other"}}, deployment(replicas=-1):
            self.write("app/retired.yaml", wrong)
            self.cli("validate .", 1, "retired.yaml")

    def test_duplicate_keys(self):
        text = dump(deployment(replicas=-1))
        self.write("app/web.yaml", text + "  replicas: 1\n")
        self.cli("validate app", 0, "pass: 1", "use the last value")
        self.cli("validate app --strict", 3)
        self.write("release.yaml", flux("app", "./app"))
        self.cli("validate .", 2, '"replicas"')
        self.write("app/web.yaml", text + "  replicas: -2\n")
        self.cli("validate app/web.yaml -q", 1, f"web.yaml:{text.count(chr(10)) + 1}:3", "-2")
        self.write("app/kustomization.yaml", {"resources": ["web.yaml"]})
        self.cli("validate app", 2, '"replicas"')
        self.write("two.yaml", text + dump(deployment("other")))
        self.cli("validate two.yaml", 2, "three dashes")

    def test_files_that_are_no_manifests(self):
        self.git("init -q")
        self.write("app/web.yaml", deployment())
        self.write("app/values.yaml", {"extra": [obj("v1", "ConfigMap", "a")]})
        self.write("app/patch.yaml", obj("apps/v1", "Deployment", "web", spec={"replicas": 2}))
        self.write(
            "prod/kustomization.yaml", {"resources": ["../app/web.yaml"], "patches": [{"path": "../app/patch.yaml"}]}
        )
        self.cli("validate app --strict", 0)
        self.write("prod/kustomization.yaml", {"resources": ["deleted.yaml"]})
        self.cli("validate prod", 2, "prod/deleted.yaml, which does not exist")

    def test_variable_in_a_path(self):
        spec = {
            "path": "./apps/${STAGE}",
            "sourceRef": {"kind": "GitRepository", "name": "a"},
            "postBuild": {"substitute": {"TEAM": "shop"}},
        }
        self.write("clusters/apps.yaml", obj("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "apps", spec=spec))
        self.write("apps/prod/account.yaml", obj("v1", "ServiceAccount", "${TEAM}"))
        self.cli("validate .", 0, "its path has a variable")

    def test_errors_are_told_apart(self):
        self.write("app/all.yaml", *(binding(f"b{i}") for i in range(31)), deployment(replica=1))
        self.cli("validate app", 1, "subjects[0].namespace", "spec.replica", "-q lists")
        rules = json.loads(self.cli("validate app -o sarif", 1, absent="security-severity"))["runs"][0]["tool"][
            "driver"
        ]["rules"]
        self.assertEqual(
            [rule["id"] for rule in rules], ["api-validation/required-field", "api-validation/unknown-field"]
        )

    def test_a_baseline_entry_covers_one_error(self):
        rules = {"x-kubernetes-validations": [{"rule": "self.size > 1"}, {"rule": "self.size < 9"}]}
        command = "validate app --baseline known.yaml"
        self.write("app/crd.yaml", crd(SIZE, **rules))
        for before, after in (
            (deployment(replicas="2"), deployment(replicas="2", minReadySeconds=-1)),
            (queue(size=0), queue(size=10)),
        ):
            self.write("app/one.yaml", before)
            self.cli(command + " --update-baseline", 0)
            self.cli(command, 0)
            self.write("app/one.yaml", after)
            self.cli(command, 1)
        for version in (1, 2):
            self.write(
                "known.yaml",
                {
                    "version": version,
                    "findings": [{"policy": "api-validation", "resource": "Queue/default/orders", "path": "spec"}],
                },
            )
            self.cli(command, 0, "any validation error")


class Deployed(Scenario):
    """What Flux and Argo CD find at a path."""

    def setUp(self):
        super().setUp()
        self.git("init -q")
        self.account = obj("v1", "ServiceAccount", "web", metadata={"namespace": "shop"})
        self.write("release.yaml", flux("apps", "./apps"))
        self.write("apps/web.yaml", self.account)
        self.strict = "validate . --strict --accept missing-schemas"
        self.cli(self.strict, 0)

    def test_what_stops_flux(self):
        for path, content, reason in (
            ("apps/copy/web.yaml", self.account, "is also defined at"),
            ("apps/values.yaml", {"replicas": 2}, "is not a manifest"),
        ):
            self.write(path, content)
            self.cli(self.strict, 3, "Flux cannot apply Kustomization apps", reason)
            self.write(".sourceignore", path)
            self.cli(self.strict, 0)
            for name in path, ".sourceignore":
                (self.root / name).unlink()
        self.write("release.yaml", flux("apps", "./apps", postBuild={"substitute": {"my-team": "a"}}))
        self.cli(self.strict, 3, "the variable name my-team")

    def test_flux_has_no_default_namespace(self):
        self.write("apps/more/all.yaml", deployment(), obj("v1", "Namespace", "shop"))
        self.cli(self.strict, 3, "it has no namespace")
        self.write("apps/more/kustomization.yaml", {"namespace": "shop", "resources": ["all.yaml"]})
        self.cli(self.strict + ",kustomizations", 0)
        (self.root / "apps/more/kustomization.yaml").unlink()
        self.write("release.yaml", flux("apps", "./apps", targetNamespace="shop"))
        self.cli(self.strict + ",releases", 0)

    def test_hidden_manifests_are_unchecked(self):
        self.write(".notes/web.yaml", deployment())
        self.write("apps/.sops.yaml", {"creation_rules": []})
        self.cli(self.strict, 0)
        for path in "apps/old/.archive/web.yaml", "apps/.web.yaml":
            self.write(path, deployment())
            for inputs in ".", "apps":
                self.cli(f"apply -r {inputs} --strict --allow-empty", 3, path, "hidden")
            self.cli(f"apply -r . -r {path} --strict", 0)
            (self.root / path).unlink()

    def test_an_application_may_ask_for_server_side_apply(self):
        self.write(
            "argo/web.yaml",
            obj(
                "v1",
                "Pod",
                "web",
                spec={"containers": [{"name": "a", "image": "a", "env": [{"name": "A"}, {"name": "A"}]}]},
            ),
        )
        for options, status in ([], 0), (["ServerSideApply=true"], 1):
            spec = {
                "source": {"repoURL": "https://git.example/a.git", "path": "argo"},
                "syncPolicy": {"syncOptions": options},
            }
            self.write("application.yaml", obj("argoproj.io/v1alpha1", "Application", "web", spec=spec))
            self.cli("validate .", status)
