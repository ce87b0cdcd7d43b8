"""Nothing is deleted because an exception, a list, a label or a response was misread."""

import json
import re

from admission_samples import Admission, cel_policy, checking, exception_for, in_shop, matching
from policy_samples import classic_exception, with_spec
from scenario import PINNED, obj, pod

import yaml

LEDGER = in_shop(obj("v1", "ConfigMap", "ledger"), uid="a1", creationTimestamp="2027-01-05T00:00:00Z")
URL = "https://inventory.example/keep"
NOBODY = "--exception-namespace ''"
PLATFORM = "--exception-namespace platform"
SELF_SERVICE = NOBODY + " --self-service-exceptions"
TTL = "cleanup.kyverno.io/ttl"


def deleting(*expressions, kind="DeletingPolicy", **spec):
    conditions = [{"name": f"c{i}", "expression": text} for i, text in enumerate(expressions)]
    policy = cel_policy(
        kind, schedule="0 3 * * *", matchConstraints=matching("configmaps"), conditions=conditions, **spec
    )
    return policy if kind == "DeletingPolicy" else in_shop(policy)


def cleanup(match=None, kind="ClusterCleanupPolicy", **spec):
    match = match or {"any": [config_maps()]}
    policy = obj("kyverno.io/v2", kind, "p", spec={"schedule": "0 3 * * *", "match": match} | spec)
    return policy if kind == "ClusterCleanupPolicy" else in_shop(policy)


def config_maps(**limits):
    return {"resources": {"kinds": ["ConfigMap"]} | limits}


def only_if(expression):
    return [{"name": "c", "expression": expression}]


class Deletions(Admission):
    def deletes(self, policies, flags=""):
        output = self.results(policies, LEDGER, flags)
        self.messages = " ".join(row["message"] for row in output["results"])
        return "deleted" in output

    def answering(self, status, body):
        response = {"url": URL, "method": "GET", "response": {"statusCode": status, "body": body}}
        self.write("c.yaml", obj("cli.kyverno.io/v1alpha1", "Context", "c", spec={"apiCallResponses": [response]}))
        return "--context-file c.yaml"


class UntrustedExceptions(Deletions):
    def test_an_untrusted_exception_stops_the_policy(self):
        for kind in "DeletingPolicy", "NamespacedDeletingPolicy":
            for exception in (
                exception_for(kind),
                exception_for(kind, matchConditions=only_if("false")),
                exception_for(kind, matchConditions=only_if(f"http.Get('{URL}').keep")),
                exception_for(kind, matchConditions=only_if("not CEL")),
                exception_for("ValidatingPolicy"),
                classic_exception(exceptions=[{"policyName": "p", "ruleNames": ["*"]}]),
            ):
                with self.subTest(kind=kind, exception=exception):
                    self.assertFalse(self.deletes([deleting(kind=kind), exception], NOBODY))
                    self.assertIn("exceptionNamespaces", self.messages)

    def deleted_of_two_teams(self, exception, flags):
        """Each team has a Namespace with a ConfigMap. The PersistentVolume `shop` belongs to neither."""
        items = [obj("v1", "PersistentVolume", "shop")]
        for team in "shop", "default":
            items += [obj("v1", "Namespace", team), in_shop(LEDGER, namespace=team, uid=team)]
        everything = matching("configmaps", "namespaces", "persistentvolumes")
        self.write("policies.yaml", with_spec(deleting(), matchConstraints=everything), exception)
        self.write("items.yaml", *items)
        output = self.cli(f"apply policies.yaml -r items.yaml {flags}", None)
        self.assertNotIn("is ignored", output)
        return set(re.findall(r"would delete (\S+)", output))

    def test_it_keeps_only_its_own_namespace_once_exceptions_are_read(self):
        def others(team):
            return {"PersistentVolume/shop", f"Namespace/{team}", f"ConfigMap/{team}/ledger"}

        keep = exception_for("DeletingPolicy")
        for flags in PLATFORM, SELF_SERVICE:
            for exception in (
                keep,
                with_spec(keep, matchConditions=only_if("false")),
                with_spec(keep, matchConditions=only_if("object.missing == 1")),
                with_spec(keep, expiresAt="2999-01-01T00:00:00Z"),
                exception_for("ValidatingPolicy"),
                classic_exception(exceptions=[{"policyName": "p", "ruleNames": ["*"]}]),
            ):
                with self.subTest(flags=flags, exception=exception):
                    self.assertEqual(self.deleted_of_two_teams(in_shop(exception), flags), others("default"))
            self.assertEqual(self.deleted_of_two_teams(keep | {"metadata": {"name": "e"}}, flags), others("shop"))

    def test_other_exceptions_do_not(self):
        keep = exception_for("DeletingPolicy")
        for documents, flags in (
            ([keep], PLATFORM),
            ([keep], SELF_SERVICE),
            ([in_shop(with_spec(keep, expiresAt="2020-01-01T00:00:00Z"))], SELF_SERVICE),
            ([in_shop(exception_for("ValidatingPolicy")), checking(matching("configmaps"), "true")], SELF_SERVICE),
            ([exception_for("DeletingPolicy", "other")], NOBODY),
            ([with_spec(keep, expiresAt="2020-01-01T00:00:00Z")], NOBODY),
            ([exception_for("ValidatingPolicy"), checking(matching("configmaps"), "true")], NOBODY),
        ):
            with self.subTest(documents=documents, flags=flags):
                self.assertTrue(self.deletes([deleting(), *documents], flags))

    def test_it_affects_no_other_kind(self):
        denying = checking(matching("configmaps"), "false")
        output = self.results([denying, exception_for("ValidatingPolicy")], LEDGER, NOBODY, 1)
        self.assertEqual([row["result"] for row in output["results"]], ["fail"])
        copy = "generator.Apply('a', [dyn({'apiVersion': 'v1', 'kind': 'Secret', 'metadata': dyn({'name': 'a'})})])"
        copy = copy.replace("'v1'", "dyn('v1')").replace("'Secret'", "dyn('Secret')")
        generating = cel_policy(
            "GeneratingPolicy", matchConstraints=matching("configmaps"), generate=[{"expression": copy}]
        )
        self.assertEqual(
            len(self.results([generating, exception_for("GeneratingPolicy")], LEDGER, NOBODY)["generated"]), 1
        )

    def test_the_user_is_told(self):
        documents = deleting(), exception_for("DeletingPolicy")
        self.assertIn("untrusted-exceptions-stop-deletions", self.differences(*documents))
        for kind in "DeletingPolicy", "ValidatingPolicy":
            self.write("policies.yaml", deleting(), exception_for(kind))
            for flags, extent in (NOBODY, "every object"), (PLATFORM, "its own"), (SELF_SERVICE, "its own"):
                wanted = f"stops the DeletingPolicy that it names, for {extent}"
                output = self.cli(f"check policies.yaml {flags}", 0, wanted, absent="is ignored")
                self.assertNotIn("does not apply", output)

    def test_create_exception_finds_the_kind(self):
        command = "create exception keep --policy p --any name=ledger"

        def created():
            return yaml.safe_load(self.cli(command, 0))["spec"]

        self.assertEqual(created()["policyRefs"], [{"name": "p", "kind": "ValidatingPolicy"}])
        self.write("rules/sweep.yaml", deleting())
        self.assertEqual(created()["policyRefs"], [{"name": "p", "kind": "DeletingPolicy"}])
        self.assertNotIn("expiresAt", created())
        self.assertFalse(self.deletes([deleting(), self.cli(command, 0)]))
        self.write("drafts/p.yaml", checking(matching("pods"), "true"))
        self.cli(command, 2, "several kinds", "KIND/p")
        self.write("portcullis.yaml", {"policies": ["rules"]})
        self.assertEqual(created()["policyRefs"][0]["kind"], "DeletingPolicy")
        self.write("rules/pinned.yaml", PINNED)
        self.cli("create exception keep --policy pinned --any name=a", 2, "--policy-rules")


class EmptyLists(Deletions):
    def test_an_empty_list_matches_nothing(self):
        for kind in "ClusterCleanupPolicy", "CleanupPolicy":
            for key in "names", "namespaces":
                for match in {"any": [config_maps(**{key: []})]}, {"all": [config_maps(), config_maps(**{key: []})]}:
                    with self.subTest(kind=kind, match=match):
                        policy = cleanup(match, kind)
                        self.assertFalse(self.deletes([policy]))
                        self.cli("check policies.yaml --strict", 1, f"resources.{key}", "matches nothing")
                        self.assertFalse(self.deletes([self.converted(policy)]))
                        self.assertIn("emptied-cleanup-lists", self.differences(policy))

    def test_migrate_check_names_the_lists_that_an_update_must_keep(self):
        named = with_spec(deleting(), matchConstraints=matching("configmaps", resourceNames=["ledger"]))
        for policy in cleanup({"any": [config_maps(namespaces=["shop"])]}), named:
            self.assertIn("widening-cleanup-updates", self.differences(policy))
        self.assertNotIn("widening-cleanup-updates", self.differences(cleanup(), deleting()))

    def test_other_filters_and_exclusions_keep_their_meaning(self):
        either = cleanup({"any": [config_maps(namespaces=[]), config_maps(namespaces=["shop"])]})
        self.assertTrue(self.deletes([either]))
        self.assertTrue(self.deletes([self.converted(either)]))
        excluding = cleanup({"any": [config_maps(namespaces=["shop"])]}, exclude={"any": [config_maps(namespaces=[])]})
        self.assertFalse(self.deletes([excluding]))
        self.assertNotIn("emptied-cleanup-lists", self.differences(excluding))

    def test_check_refuses_a_key_without_a_value(self):
        for key in "names", "namespaces":
            self.write("p.yaml", cleanup({"any": [config_maps(**{key: None})]}))
            self.cli("check p.yaml", 2, "p.yaml:", f"spec.match.any[0].resources.{key}", "has no value")


class TimeToLive(Deletions):
    def test_a_ttl_is_read_as_a_whole(self):
        """The object is three hours old."""
        due, unreadable = "TTL expired", "cannot be parsed"
        for text, values in (
            (due, "2h 1.5h 1h30m 30minutes 90Min 2H 1hr30secs 0d 100ms"),
            (unreadable, "2.0d 1_000h 6M P1M 1y30m 1d-1h 1h30 h 5secrets 1month 1d.5h x1h"),
            (None, "1d 4h 2weeks 1Day 1d1s 9999999999999w"),
        ):
            for value in values.split():
                with self.subTest(value):
                    item = in_shop(LEDGER, labels={TTL: value})
                    output = self.results(
                        [checking(matching("configmaps"), "true")], item, "--now 2027-01-05T03:00:00Z"
                    )
                    said = json.dumps(output["diagnostics"])
                    self.assertEqual([one for one in (due, unreadable) if one in said], [text] if text else [])

    def test_an_exception_with_an_unreadable_ttl_has_expired(self):
        latest = in_shop(pod(image="app:latest"))
        for value, has_expired in ("6M", True), ("2.0d", True), ("never", False):
            labels = {"namespace": "exceptions", "labels": {TTL: value}}
            for documents in (
                [checking(matching("pods"), "false"), exception_for("ValidatingPolicy", metadata=labels)],
                [PINNED, classic_exception() | {"metadata": {"name": "e"} | labels}],
            ):
                with self.subTest(value=value, kind=documents[0]["kind"]):
                    if has_expired:
                        self.assertIn("TTL label cannot be read", self.denial(documents, latest))
                    else:
                        self.assertTrue(self.admits(documents, latest))
                    self.cli("check policies.yaml", 0, "counts as expired" if has_expired else "never expires")
                    self.assertEqual("whole-ttl" in self.differences(*documents), has_expired)

    def test_such_an_exception_still_keeps_objects(self):
        self.assertFalse(self.deletes([deleting(), exception_for("DeletingPolicy", metadata={"labels": {TTL: "6M"}})]))


class FailedCalls(Deletions):
    def test_a_failed_call_deletes_nothing(self):
        unlisted = "!(object.metadata.name in {}.?keep.orValue([]))".format
        get = f"http.Get('{URL}')"
        for policy in (
            deleting(unlisted(get)),
            deleting(unlisted(f"http.Client('').Get('{URL}')")),
            deleting(unlisted("variables.statusCode"), variables=[{"name": "statusCode", "expression": get}]),
            deleting(unlisted(get), "object.metadata.name != 'statusCode' && !object.?statusCode.hasValue()"),
        ):
            with self.subTest(policy):
                self.assertTrue(self.deletes([policy], self.answering(200, {"keep": []})))
                for status in 302, 404, 503:
                    self.assertFalse(self.deletes([policy], self.answering(status, {"error": "down"})))
                    self.assertIn("test statusCode", self.messages)
                self.assertIn("failed-calls-delete-nothing", self.differences(policy))

    def test_a_policy_that_reads_the_status_decides(self):
        for read in ".statusCode", "['statusCode']", ".?statusCode.orValue(0)":
            self.assertTrue(self.deletes([deleting(f"http.Get('{URL}'){read} == 404")], self.answering(404, {})))

    def test_a_failed_call_of_an_exception_keeps_the_object(self):
        listed = exception_for(
            "DeletingPolicy", matchConditions=only_if(f"http.Get('{URL}').?keep.orValue(false) == true")
        )
        self.assertTrue(self.deletes([deleting(), listed], self.answering(200, {"keep": False})))
        self.assertFalse(self.deletes([deleting(), listed], self.answering(503, {"error": "down"})))

    def test_a_validation_keeps_its_fallback(self):
        lenient = checking(matching("configmaps"), f"!http.Get('{URL}').?blocked.orValue(false)")
        self.results([lenient], LEDGER, self.answering(503, {}), 0)

    def test_a_default_replaces_only_a_404(self):
        call = {"service": {"url": URL}, "jmesPath": "keep"}
        conditions = {"all": [{"key": "{{ target.metadata.name }}", "operator": "AnyNotIn", "value": "{{ keep }}"}]}
        for context in (
            [{"name": "keep", "apiCall": call | {"default": ["other"]}}],
            [
                {"name": "found", "apiCall": call},
                {"name": "keep", "variable": {"jmesPath": "found", "default": ["other"]}},
            ],
        ):
            policy = cleanup(context=context, conditions=conditions)
            with self.subTest(context):
                self.assertTrue(self.deletes([policy], self.answering(404, {})))
                for status in 401, 500:
                    self.assertFalse(self.deletes([policy], self.answering(status, {})))
                    self.assertIn("replaces only a 404", self.messages)
                self.assertIn("failed-calls-delete-nothing", self.differences(policy))

    def test_a_default_replaces_an_object_that_does_not_exist(self):
        call = {"urlPath": "/api/v1/namespaces/shop/configmaps/keep", "jmesPath": "metadata.name", "default": "none"}
        conditions = {"all": [{"key": "{{ keep }}", "operator": "Equals", "value": "none"}]}
        self.assertTrue(self.deletes([cleanup(context=[{"name": "keep", "apiCall": call}], conditions=conditions)]))


class ForcedApplies(Admission):
    def test_only_an_update_is_forbidden_by_default(self):
        for reason, on_create, on_update in (None, 422, 403), ("Conflict", 422, 403), ("Invalid", 422, 422):
            validation = {"expression": "false", "message": "no"} | ({"reason": reason} if reason else {})
            documents = [
                checking(matching("configmaps"), "false"),
                exception_for("ValidatingPolicy", validations=[validation]),
            ]
            with self.subTest(reason):
                self.assertEqual(self.response(documents, LEDGER)["status"]["code"], on_create)
                self.assertEqual(self.response(documents, LEDGER, LEDGER)["status"]["code"], on_update)
                self.assertEqual("forbidden-updates" in self.differences(*documents), on_update == 403)
