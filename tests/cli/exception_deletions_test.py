"""An exception that is meant for a DeletingPolicy keeps its objects, and no others (docs/exceptions.md)."""

import re

from scenario import Scenario, obj, validating

import yaml

CEL = "policies.kyverno.io/v1"
KINDS = ("DeletingPolicy", "NamespacedDeletingPolicy")
OTHER_KINDS = [
    *(
        prefix + verb + "Policy"
        for prefix in ("", "Namespaced")
        for verb in ("Validating", "ImageValidating", "Mutating", "Generating", "Deleting")
    ),
    *("ClusterPolicy", "ClusterCleanupPolicy", "ValidatingAdmissionPolicy", "deletingpolicy"),
]
LEDGER = "object.metadata.name == 'ledger'"
NOW = "--now 2030-01-01T00:00:00Z"


def sweep(kind):
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["*"]}
    spec = {"schedule": "0 3 * * *", "matchConstraints": {"resourceRules": [rule]}}
    return obj(CEL, kind, "sweep", metadata={"namespace": "shop"} if kind.startswith("Namespaced") else {}, spec=spec)


def stored(kind, name, namespace=None):
    return obj("v1", kind, name, metadata={"uid": name} | ({"namespace": namespace} if namespace else {}))


def keep(kind, condition=LEDGER, name="sweep", metadata=None):
    spec = {"policyRefs": [{"name": name, "kind": kind}], "matchConditions": [{"name": "c", "expression": condition}]}
    return obj(CEL, "PolicyException", "keep", metadata={"namespace": "shop"} | (metadata or {}), spec=spec)


class Deletions(Scenario):
    def deleted(self, *documents, flags="", status=None):
        """Returns the names of the objects in `stored.yaml` that these policies and exceptions delete."""
        self.write("policies.yaml", *documents)
        output = self.cli(f"apply policies.yaml -r stored.yaml {flags}", status)
        return {name.rpartition("/")[2] for name in re.findall(r"would delete (\S+)", output)}


class WrongKind(Deletions):
    def setUp(self):
        super().setUp()
        self.write("stored.yaml", stored("ConfigMap", "ledger", "shop"), stored("ConfigMap", "scrap", "shop"))

    def test_every_other_kind_stops_the_deletion_of_what_it_matches(self):
        for kind in KINDS:
            for named in OTHER_KINDS:
                self.assertEqual(self.deleted(sweep(kind), keep(named)), {"scrap"}, (kind, named))

    def test_so_does_an_exception_that_is_also_faulty(self):
        for kind in KINDS:
            self.assertEqual(self.deleted(sweep(kind), keep("ValidatingPolicy", "request.name == 'ledger'")), set())
            invalid = keep("ValidatingPolicy")
            invalid["spec"]["matchConditions"].append({"name": "d", "expression": "1 +"})
            self.assertEqual(self.deleted(sweep(kind), invalid, status=2), {"scrap"}, kind)

    def test_an_exception_for_something_else_stops_nothing(self):
        annotations = {"portcullis/containers": "mesh.example/proxy", "portcullis/namespaces": "shop"}
        for_containers = keep("ValidatingPolicy", name="containers:sweep", metadata={"annotations": annotations})
        expired = keep("ValidatingPolicy")
        expired["spec"]["expiresAt"] = "2020-01-01T00:00:00Z"
        for kind in KINDS:
            for documents, flags in (
                ([keep("ValidatingPolicy"), validating("sweep", "true")], ""),
                ([keep("ValidatingPolicy", metadata={"namespace": "cafe"})], "--self-service-exceptions"),
                ([keep("ValidatingPolicy", name="other")], ""),
                ([for_containers], ""),
                ([expired], ""),
            ):
                self.assertEqual(self.deleted(sweep(kind), *documents, flags=flags), {"ledger", "scrap"}, documents)


class Created(Deletions):
    OBJECTS = (
        stored("ConfigMap", "web", "shop"),
        stored("ConfigMap", "web-old", "shop"),
        stored("Secret", "token", "shop"),
        stored("ConfigMap", "menu", "cafe"),
        stored("Namespace", "shop"),
        stored("Namespace", "cafe"),
        stored("PersistentVolume", "disk"),
    )

    def create(self, flags):
        return yaml.safe_load(self.cli(f"create exception keep -n ops {NOW} {flags}", 0))

    def test_each_filter_keeps_exactly_its_objects(self):
        self.write("stored.yaml", *self.OBJECTS)
        for kind in KINDS:
            everything = self.deleted(sweep(kind))
            self.assertGreaterEqual(everything, {"web", "web-old", "token"})
            for flags, kept in (
                ("--any name=web", "web"),
                ("--any 'name=web-*'", "web-old"),
                ("--any kind=Secret,kind=PersistentVolume", "token disk"),
                ("--any 'kind=Config*'", "web web-old menu"),
                ("--any namespace=shop", "web web-old token shop"),
                ("--any 'namespace=ca*'", "menu cafe"),
                ("--any namespace=shop,kind=ConfigMap --any name=menu", "web web-old menu"),
                ("--all namespace=shop --all name=web,name=menu,name=token", "web token"),
                ("--any kind=ConfigMap --condition 'size(object.metadata.name) == 3'", "web"),
            ):
                exception = self.create(f"--policy {kind}/sweep {flags}")
                # Status 0 shows that the exception has stopped the policy for no object.
                found = self.deleted(sweep(kind), exception, flags="--now 2099-01-01T00:00:00Z", status=0)
                self.assertEqual(found, everything - set(kept.split()), (kind, flags))
                self.cli("check --strict policies.yaml", 0, absent="PolicyException")

    def test_it_expires_only_on_request(self):
        for kind in KINDS:
            flags = f"--policy {kind}/sweep --any name=web"
            self.assertNotIn("expiresAt", self.create(flags)["spec"])
            self.assertEqual(self.create(flags + " --expires 2d")["spec"]["expiresAt"], "2030-01-03T00:00:00Z")

    def test_flags_that_cannot_work_are_refused(self):
        for kind in KINDS:
            for flags, text in (
                ("--any operation=DELETE", "leave out operation="),
                ("--all name=a --all operation=CREATE", "leave out operation="),
                ("--condition \"request.name == 'a'\"", "has no request"),
                ("--condition 'oldObject != null'", "has no oldObject"),
                ("--container mesh.example/proxy --in-namespace shop", "would still delete"),
                ("--policy other --any name=a --expires 1d", "separate exception"),
                (f'--policy other --condition "{LEDGER}"', "separate exception"),
            ):
                self.cli(f"create exception keep --policy {kind}/sweep {flags}", 2, text)
        self.create(f'--policy DeletingPolicy/sweep --policy other --condition "{LEDGER}" --expires never')
        self.create("--policy DeletingPolicy/a --policy NamespacedDeletingPolicy/b --any name=request")

    def test_check_warns_of_an_exception_that_reads_the_request(self):
        for kind in KINDS:
            self.write("policies.yaml", sweep(kind), keep(kind, "request.namespace == 'shop'"))
            self.cli("check --strict policies.yaml", 1, f"reads request, which {kind} sweep does not have")
