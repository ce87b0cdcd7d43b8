"""Provokes the messages that tell the user to delete or to grant something, and does what they say.

Then the complaint is gone, and what was forbidden elsewhere still is. Advice that needs a cluster is in tests/e2e/commands/advice.py.
"""

import json
import re

from policy_samples import FOLLOWED, TABLE, with_spec
from registries import Registry, Webhook
from scenario import PINNED, POD_RULES, Object, Scenario, classic, deployment, dump, native, obj, pod, validating

import yaml

LATEST = validating(
    "p", "object.spec.containers.all(c, !c.image.endsWith(':latest') || c.image in exceptions.allowedImages)"
)
LEGACY = [{"name": "c", "expression": "request.namespace == 'shop'"}]


def exception(namespace: str, **spec: object) -> Object:
    return obj(
        "policies.kyverno.io/v1",
        "PolicyException",
        "e",
        metadata={"namespace": namespace},
        spec={"policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}], **spec},
    )


def classic_exception(name: str, *policies: str) -> Object:
    spec = {
        "exceptions": [{"policyName": one, "ruleNames": ["*"]} for one in policies],
        "match": {"any": [{"resources": {"kinds": ["Pod"], "namespaces": ["shop"]}}]},
    }
    return obj("kyverno.io/v2", "PolicyException", name, metadata={"namespace": "ops"}, spec=spec)


class Advice(Scenario):
    def setUp(self) -> None:
        super().setUp()
        self.write(
            "pods.yaml",
            *(pod(image="a:latest") | {"metadata": {"name": space, "namespace": space}} for space in ("shop", "bank")),
        )

    def denied(self, arguments: str = "p.yaml") -> list[str]:
        return sorted(
            {name for _, name, result in self.verdicts(f"apply {arguments} -r pods.yaml") if result == "fail"}
        )

    def test_an_ignored_exception(self) -> None:
        flags = "p.yaml --exception-namespace ops"
        self.write("p.yaml", LATEST, exception("shop", matchConditions=LEGACY))
        self.cli(
            f"check --strict {flags}",
            1,
            "is ignored",
            "move it to a namespace that is listed there, or use --self-service-exceptions",
        )
        self.assertEqual(self.denied(flags), ["bank", "shop"])
        self.write("p.yaml", LATEST, exception("ops", matchConditions=LEGACY))
        self.cli(f"check --strict {flags}", 0)
        self.assertEqual(self.denied(flags), ["bank"])

        # The tenant's exception names no namespace, and must still stay in its own.
        flags += " --self-service-exceptions"
        self.write("p.yaml", LATEST, exception("shop"))
        self.cli(f"check --strict {flags}", 1, "does not allow self-service exceptions", absent="is ignored")
        self.write(
            "p.yaml",
            LATEST | {"metadata": {"name": "p", "annotations": {"portcullis/self-service-exceptions": "true"}}},
            exception("shop"),
        )
        self.cli(f"check --strict {flags}", 0)
        self.assertEqual(self.denied(flags), ["bank"])

    def test_an_expired_exception(self) -> None:
        self.write("p.yaml", LATEST, exception("ops", matchConditions=LEGACY, expiresAt="2020-01-01T00:00:00Z"))
        self.cli("check --strict p.yaml", 1, "remove or extend it")
        for left, denied in (
            ([], ["bank", "shop"]),
            ([exception("ops", matchConditions=LEGACY, expiresAt="2199-01-01T00:00:00Z")], ["bank"]),
        ):
            self.write("p.yaml", LATEST, *left)
            self.cli("check --strict p.yaml", 0)
            self.assertEqual(self.denied(), denied)

    def test_an_empty_list_in_an_exception(self) -> None:
        emptied = [
            (LATEST, exception("ops", matchConditions=LEGACY, **{field: value}), field)
            for field in ("images", "allowedValues", "validations")
            for value in ([], None)
        ]
        for field in ("names", "namespaces", "operations"):
            one = classic_exception("e", "pinned")
            one["spec"]["match"]["any"][0]["resources"][field] = []
            emptied.append((PINNED, one, field))
        emptied.append(
            (PINNED, one | {"spec": classic_exception("e", "pinned")["spec"] | {"podSecurity": []}}, "podSecurity")
        )
        for policy, one, field in emptied:
            self.write("p.yaml", policy, one)
            # An error needs a list that was the only limit, and here `namespaces` is another.
            status = 1 if field in ("validations", "names", "operations") else 2
            self.cli("check --strict p.yaml", status, field + ": it is empty", "delete the exception if nothing is")
        self.write("p.yaml", LATEST, exception("ops", matchConditions=LEGACY, images=["a:latest"]))
        self.cli("check --strict p.yaml", 0)
        self.assertEqual(self.denied(), ["bank"])

    def test_an_empty_any_is_false(self) -> None:
        one = classic_exception("e", "pinned")
        for conditions, warning, denied in (
            ({"any": []}, "conditions.any: it is empty, so it is false", ["bank", "shop"]),
            ({"any": None}, "conditions.any: it is empty, which counts as absent", ["bank"]),
            ({"all": []}, "conditions.all: it is empty, which counts as absent", ["bank"]),
        ):
            self.write("p.yaml", PINNED, one | {"spec": one["spec"] | {"conditions": conditions}})
            self.cli("check --strict p.yaml", 1, warning)
            self.assertEqual(self.denied(), denied)

    def test_a_lookup_of_a_kind(self) -> None:
        def frozen(resource: str) -> Object:
            return validating("p", f"!has(resource.Get('v1', '{resource}', object.metadata.namespace, 'freeze').data)")

        self.write("freeze.yaml", obj("v1", "ConfigMap", "freeze", metadata={"namespace": "bank"}, data={"a": "b"}))
        for wrong in ("ConfigMap", "configmap"):
            self.write("p.yaml", frozen(wrong))
            self.cli("check --strict p.yaml", 1, "a lookup can never succeed", 'did you mean "configmaps"?')
            self.cli("apply p.yaml -r pods.yaml -r freeze.yaml", 1, "error: 2", "did you mean configmaps?")
        self.write("p.yaml", frozen("configmaps"))
        self.cli("check --strict p.yaml", 0)
        self.assertEqual(self.denied("p.yaml -r freeze.yaml"), ["bank"])
        calls = classic(
            "c",
            context=[{"name": "a", "apiCall": {"urlPath": "/apis/example.com/v1/Widget"}}],
            validate={"deny": {"conditions": {"all": [{"key": "{{ a }}", "operator": "Equals", "value": "b"}]}}},
        )
        self.write("p.yaml", calls)
        self.cli("check --strict p.yaml", 1, 'no resource "Widget"')

    def test_two_policies_of_one_name_in_a_server(self) -> None:
        registry, other = Registry(self.root), validating("p", "object.spec.containers[0].image != 'a:latest'")
        for policies in ([LATEST, other], [LATEST], [other]):
            with Webhook(registry, policies) as server:
                self.assertEqual("there is another ValidatingPolicy p" in server.log(), len(policies) == 2)
                self.assertIn("denied", server.ask(pod(image="a:latest")))

    def test_a_baseline_is_started_over(self) -> None:
        self.write("p.yaml", LATEST)
        self.write("shop.yaml", next(yaml.safe_load_all(self.read("pods.yaml"))))
        self.write("bank.yaml", list(yaml.safe_load_all(self.read("pods.yaml")))[1])
        update = "--baseline known.yaml --update-baseline"
        self.cli(f"apply p.yaml -r shop.yaml -r bank.yaml {update}", 0)
        self.cli(f"apply p.yaml -r shop.yaml {update}", 0, "remove the file first to start over")
        (self.root / "known.yaml").unlink()
        self.cli(f"apply p.yaml -r shop.yaml {update}", 0, absent="start over")
        self.cli("apply p.yaml -r shop.yaml -r bank.yaml --baseline known.yaml", 1, "fail: 1")

    def test_a_file_in_the_way_of_a_report(self) -> None:
        self.write("p.yaml", LATEST)
        self.write("out.json", json.dumps({"notes": "mine"}))
        self.cli("apply p.yaml -r pods.yaml -o json=out.json", 2, "or delete this one")
        (self.root / "out.json").unlink()
        self.cli("apply p.yaml -r pods.yaml -o json=out.json", 1, absent="delete this one")

    def test_a_mutation_that_warns(self) -> None:
        policy = classic("p", mutate={"patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}})
        self.write("p.yaml", policy | {"spec": policy["spec"] | {"emitWarning": True}})
        self.cli("convert p.yaml --max-objects 5", 1, "remove emitWarning first")
        self.write("p.yaml", policy)
        self.cli("convert p.yaml --max-objects 5", 0)

    def test_what_to_delete_after_a_conversion(self) -> None:
        declined = classic("roles", exclude={"any": [{"clusterRoles": ["admin"]}]}, validate={"deny": {}})
        installed = [PINNED, declined, classic_exception("one", "pinned"), classic_exception("both", "pinned", "roles")]
        self.write("in/p.yaml", *installed)
        before = self.denied("in/p.yaml")
        self.assertEqual(before, ["bank"])
        self.cli(
            "convert in -o out --max-objects 5",
            1,
            "What remains to be done by hand:",
            "delete these classic policies: pinned.\n",
            "delete these kyverno.io exceptions: ops/one.\n",
            "or rewrite them: roles.\n",
            "stays classic: ops/both.\n",
        )
        self.assertEqual(self.denied("out/p.yaml"), before)

    def test_an_empty_field_that_switches_a_rule_off(self) -> None:
        idle = classic("idle", mutate={"patchStrategicMerge": {"metadata": {"labels": {"a": "b"}}}, "targets": []})
        self.write("p.yaml", PINNED, idle)
        self.cli("check --strict p.yaml", 1, "fill in the field, or remove it")
        self.cli("convert p.yaml --max-objects 5", 1, "fill it in, or remove it")
        del idle["spec"]["rules"][0]["mutate"]["targets"]
        self.write("p.yaml", PINNED, idle)
        self.cli("check --strict p.yaml", 0)
        self.write("cel.yaml", self.cli("convert p.yaml --max-objects 5", 0))
        self.assertEqual(self.denied("cel.yaml"), ["bank", "shop"])

    def test_a_deprecated_field(self) -> None:
        for old, new in (
            ({"webhookTimeoutSeconds": 5}, {"timeoutSeconds": 5}),
            ({"failurePolicy": "Fail"}, {"failurePolicy": "Fail"}),
        ):
            self.write("p.yaml", with_spec(PINNED, **old, webhookConfiguration=new))
            self.cli("check p.yaml", 2, "remove the deprecated field")
            self.write("p.yaml", with_spec(PINNED, webhookConfiguration=new))
            self.assertEqual(self.denied(), ["bank", "shop"])
        self.write(
            "p.yaml",
            PINNED
            | {"metadata": {"name": "pinned", "annotations": {"pod-policies.kyverno.io/autogen-controllers": "all"}}},
        )
        self.cli("check p.yaml", 2, "remove the annotation")
        self.write("p.yaml", PINNED)
        self.assertEqual(
            self.verdicts("apply p.yaml -r -", stdin=dump(deployment(image="a:latest"))), [("pinned", "web", "fail")]
        )

    def test_an_expired_exception_for_a_container(self) -> None:
        self.write("p.yaml", LATEST)
        self.write(
            "e.yaml",
            self.cli(
                "create exception e --policy p --container mesh.example/istio/proxy --in-namespace shop --expires 2199-01-01T00:00:00Z",
                0,
            ),
        )
        later = "--now 2200-01-01T00:00:00Z"
        self.cli(f"check --strict p.yaml e.yaml {later}", 1, "replace those before you remove it")
        self.cli(f"check --strict p.yaml {later}", 0)
        self.assertEqual(self.denied(), ["bank", "shop"])

    def test_an_unused_ignore(self) -> None:
        self.write("p.yaml", PINNED)
        command, ignore = (
            "apply p.yaml -r pods.yaml -r own.yaml --allow-ignores",
            "  # portcullis:ignore pinned because it is old",
        )
        for image in ("a:1", "a:latest"):
            text = dump(pod(image=image, initContainers=[{"name": "first", "image": "b:1"}]))
            self.write("own.yaml", text.replace("b:1", "b:1" + ignore))
            self.cli(command, 1, "remove it, or move it to the field that the policy reports")
            self.write("own.yaml", text.replace("a:latest", "a:latest" + ignore))
            self.cli(command, 1, "fail: 2", absent="unused ignore")

    def test_an_empty_document_in_a_static_manifest(self) -> None:
        policy = dump(*native("a.static.k8s.io", "false"))
        for wrong, followed in (
            (policy + "---\n---\n", policy),
            ("# a licence\n---\n" + policy, "---\n# a licence\n" + policy),
        ):
            self.write("static/a.yaml", wrong)
            self.cli("check --static-manifests static", 2, "remove the extra `---`, or move the comment below it")
            self.write("static/a.yaml", followed)
            self.cli("check --static-manifests static", 0)
            self.assertEqual(self.denied("static/a.yaml"), ["bank", "shop"])

    def test_a_webhook_configuration(self) -> None:
        """The hints remove rules, or let requests pass the webhook."""
        pods = POD_RULES["resourceRules"][0]
        self.write(
            "requests.yaml",
            [
                {
                    "id": "a",
                    "operation": "CREATE",
                    "resource": {"version": "v1", "resource": "pods"},
                    "namespace": "bank",
                    "name": "web",
                }
            ],
        )

        def hints(*hooks: Object) -> list[str]:
            common = {
                "clientConfig": {"url": "https://hooks.example.com"},
                "sideEffects": "None",
                "admissionReviewVersions": ["v1"],
            }
            webhooks = [common | {"name": f"h{i}.example.com"} | hook for i, hook in enumerate(hooks)]
            self.write(
                "hooks.yaml",
                obj("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "v", webhooks=webhooks),
            )
            self.assertIn(
                "validating  h0.example.com",
                self.cli("webhooks route hooks.yaml --requests requests.yaml", 0),
                "other Pods still reach the webhook",
            )
            return [
                one["hint"] for one in json.loads(self.cli("webhooks check hooks.yaml -o json", None))["diagnostics"]
            ]

        (hint,) = hints({"rules": [pods]})
        safe = yaml.safe_load(hint.removeprefix("exclude the namespace: ")) | {"rules": [pods]}
        self.assertEqual(sorted(hints(safe | {"rules": [pods, pods]}, {})), ["add rules, or remove it", "remove it"])
        self.assertEqual(hints(safe), [])
        for rule in (pods | {"operations": ["DELETE"]}, pods | {"resources": ["nodes"]}):
            (hint,) = hints(safe | {"rules": [pods, rule]})
            condition = re.search("match condition (?:such as )?(.*)", hint)[1]
            self.assertEqual(
                hints(safe | {"rules": [pods, rule], "matchConditions": [{"name": "c", "expression": condition}]}), []
            )

    def test_a_namespaced_policy_may_call_a_service(self) -> None:
        calls = validating("p", "http.Get('https://127.0.0.1:9/a').ok == true")
        self.write(
            "p.yaml", calls | {"kind": "NamespacedValidatingPolicy", "metadata": {"name": "p", "namespace": "shop"}}
        )
        command = "apply p.yaml -r pods.yaml --allow-http=127.0.0.1:1"
        self.cli(command, 1, "set --allowHTTPInNamespacedPolicies to enable")
        self.cli(
            command + " --allowHTTPInNamespacedPolicies",
            1,
            "does not allow the host 127.0.0.1:9",
            absent="namespaced policies",
        )

    def test_the_advice_of_migrate_check(self) -> None:
        """Each row that it can find, and whose advice removes something, has a policy before and after that."""
        removing = {
            name
            for name, row in TABLE.items()
            if "policy" in row and re.search(r"(^|, or )remove ", row.get("advice", ""), re.I)
        }
        self.assertEqual(
            removing - FOLLOWED.keys(), {"duplicate-items"}, "only a request shows whether that one was followed"
        )
        for row, versions in FOLLOWED.items():
            for documents, is_found in zip(versions, (True, False), strict=True):
                self.write("p.yaml", *documents)
                findings = json.loads(self.cli("migrate check p.yaml -v -o json", None))["findings"]
                self.assertEqual(row in [one.get("difference") for one in findings], is_found, row)
        self.write("p.yaml", *FOLLOWED["exception-operations"][1])
        self.assertEqual(self.denied(), ["bank"])

    def test_the_output_of_kustomize_converts(self) -> None:
        self.write("p.yaml", PINNED | {"metadata": {"name": "pinned", "namespace": "kyverno"}})
        self.assertEqual(self.denied(), ["bank", "shop"])
        converted = self.cli("convert p.yaml --max-objects 5", 0)
        self.assertEqual(re.findall(r"^kind: (.*)|^  namespace:", converted, re.M), ["ValidatingPolicy"])
