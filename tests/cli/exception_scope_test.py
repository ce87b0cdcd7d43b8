"""An exception exempts exactly what it says (docs/exceptions.md): every kind of policy with every field of an exception, and expiry."""

import json
import shlex
import subprocess

from scenario import BINARY, PINNED, POD_RULES, ROUNDS, Scenario, classic, deployment, obj, pod, validating

import yaml

NOW = "2030-01-01T00:00:00Z"
CONDITIONS = {
    "true": "object.metadata.name != ''",
    "false": "object.metadata.name == ''",
    "error": "object.metadata.labels.app == 'x'",
}
PODS = [
    pod(name, containers=[{"name": "a", "image": first}, {"name": "b", "image": second}])
    | {"metadata": {"name": name, "namespace": "default"}}
    for name, first, second in (
        ("bad", "listed:1", "other:1"),
        ("good", "ok@sha256:" + "a" * 64, "ok@sha256:" + "b" * 64),
    )
]
TARGET = obj("v1", "ConfigMap", "target", metadata={"namespace": "default"}, data={"a": "b"})
WRITERS = {"existing", "generating", "deleting", "generate", "targets", "cleanup"}


def cel_policy(form, name, reads_lists):
    """Objects to the Pod `bad`, or acts on it, even if one of its two images is allowed."""
    allowed = " || c.image in exceptions.allowedImages || c.name in exceptions.allowedValues" if reads_lists else ""
    complies = f"object.spec.containers.all(c, c.image.startsWith('ok'){allowed})"
    if_bad = [{"name": "bad", "expression": "!" + complies}]
    patch = "[JSONPatch{op: 'add', path: '/metadata/annotations', value: {'%s': 'x'}}]" % name
    mutations = [{"patchType": "JSONPatch", "jsonPatch": {"expression": patch}}]
    generate = f"generator.Apply('default', [{{'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({{'name': '{name}'}})}}])"
    targets = {"resourceRules": [POD_RULES["resourceRules"][0] | {"resources": ["configmaps"]}]}
    kind, spec = {
        "validating": ("ValidatingPolicy", {"validations": [{"expression": complies}]}),
        "ignoring": ("ValidatingPolicy", {"validations": [{"expression": complies}], "failurePolicy": "Ignore"}),
        "namespaced": ("NamespacedValidatingPolicy", {"validations": [{"expression": complies}]}),
        "images": (
            "ImageValidatingPolicy",
            {
                "validations": [{"expression": "images.containers.all(i, i.startsWith('ok'))"}],
                "attestors": [{"name": "unused", "notary": {"certs": {"value": "none"}}}],
                "validationConfigurations": dict.fromkeys(("mutateDigest", "verifyDigest", "required"), False),
            },
        ),
        "mutating": ("MutatingPolicy", {"matchConditions": if_bad, "mutations": mutations}),
        "existing": (
            "MutatingPolicy",
            {
                "matchConditions": if_bad,
                "mutations": mutations,
                "targetMatchConstraints": targets,
                "evaluation": {"mutateExisting": {"enabled": True}},
            },
        ),
        "generating": ("GeneratingPolicy", {"matchConditions": if_bad, "generate": [{"expression": generate}]}),
        "deleting": ("DeletingPolicy", {"conditions": if_bad, "schedule": "* * * * *"}),
    }[form]
    return obj(
        "policies.kyverno.io/v1",
        kind,
        name,
        metadata={"namespace": "default"} if form == "namespaced" else {},
        spec={"matchConstraints": POD_RULES} | spec,
    )


def classic_policy(form, name):
    if form == "cleanup":
        return obj(
            "kyverno.io/v2",
            "ClusterCleanupPolicy",
            name,
            spec={"schedule": "* * * * *", "match": {"any": [{"resources": {"kinds": ["Pod"], "names": ["bad"]}}]}},
        )
    patch = {"patchStrategicMerge": {"metadata": {"annotations": {name: "x"}}}}
    if_bad = {
        "preconditions": {"all": [{"key": "{{ request.object.metadata.name }}", "operator": "Equals", "value": "bad"}]}
    }
    config_map = {"apiVersion": "v1", "kind": "ConfigMap", "namespace": "default"}
    return classic(
        name,
        **{
            "validate": {"validate": {"pattern": {"spec": {"containers": [{"image": "ok*"}]}}}},
            "cel": {"validate": {"cel": {"expressions": [{"expression": "object.metadata.name != 'bad'"}]}}},
            "verify": {"verifyImages": [{"imageReferences": ["*"], "mutateDigest": False, "required": False}]},
            "mutate": if_bad | {"mutate": patch},
            "targets": if_bad | {"mutate": patch | {"targets": [config_map | {"name": "target"}]}},
            "generate": if_bad | {"generate": config_map | {"name": name, "data": {"data": {"a": "b"}}}},
        }[form],
    )


def cel_exception(policy, name="e", kind="ValidatingPolicy", condition=None, **spec):
    conditions = {"matchConditions": [{"name": "c", "expression": condition}]} if condition else {}
    return obj(
        "policies.kyverno.io/v1",
        "PolicyException",
        name,
        metadata={"namespace": "x"},
        spec={"policyRefs": [{"name": policy, "kind": kind}]} | conditions | spec,
    )


def classic_exception(policy, name="e", resources=None, **spec):
    return obj(
        "kyverno.io/v2",
        "PolicyException",
        name,
        metadata={"namespace": "x"},
        spec={
            "exceptions": [{"policyName": policy, "ruleNames": ["main"]}],
            "match": {"any": [{"resources": resources or {"kinds": ["Pod"]}}]},
        }
        | spec,
    )


class Properties(Scenario):
    """Each drawn exception comes with its meaning: `exempts`, `silent`, `error`, or `unusable` for any other reason."""

    def rarely(self, *choices):
        return self.random.choice(choices) if self.random.random() < 0.25 else None

    def draw_cel(self, policy, name, reads_lists):
        match, control = self.random.choice([None, "true", "true", "false", "error"]), self.rarely(*CONDITIONS)
        lists = self.rarely(
            {"images": ["listed:1"]}, {"allowedValues": ["a"]}, {"images": ["listed:1"], "allowedValues": ["a"]}
        )
        expiry, mode = self.rarely(NOW, "2030-01-01T00:00:01Z"), self.rarely("Kubernetes", "JSON")
        flaw = self.rarely(
            {"mathConditions": []},
            {"reportResult": "fail"},
            {"validations": [{"expression": "1 +"}]},
            {"images": "text"},
        )
        spec = (
            {
                "validations": control and [{"expression": CONDITIONS[control]}],
                "expiresAt": expiry,
                "evaluationMode": mode,
                "reportResult": self.rarely("skip", "pass"),
                "properties": self.rarely({"ticket": "1"}),
            }
            | (lists or {})
            | (flaw or {})
        )
        document = cel_exception(
            policy["metadata"]["name"],
            name,
            policy["kind"],
            CONDITIONS.get(match),
            **{k: v for k, v in spec.items() if v is not None},
        )
        if match == "false" or expiry == NOW:
            return document, "silent"
        if flaw or mode == "JSON":
            return document, "unusable"
        if "error" in (match, control):
            return document, "error"
        if control == "false" or (lists and not reads_lists):
            return document, "unusable"
        return document, "silent" if lists else "exempts"

    def draw_classic(self, form, policy, name):
        kinds, operations = self.rarely(["Service"]) or ["Pod"], self.rarely(["CREATE"], ["DELETE"])
        condition, flaw = (
            self.rarely(*CONDITIONS),
            self.rarely({"condition": {}}, {"background": "no"}, {"conditions": 1}),
        )
        controls = self.rarely([{"controlName": "Capabilities", "images": ["listed:1"]}])
        key = {"true": "a", "false": "b", "error": "{{ request.object.metadata.labels.app }}"}.get(condition)
        spec = {
            "conditions": key and {"all": [{"key": key, "operator": "Equals", "value": "a"}]},
            "podSecurity": controls,
        } | (flaw or {})
        document = classic_exception(
            policy,
            name,
            {"kinds": kinds} | ({"operations": operations} if operations else {}),
            **{k: v for k, v in spec.items() if v is not None},
        )
        if kinds != ["Pod"] or (operations == ["DELETE"] and form not in WRITERS):
            return document, "silent"
        if flaw:
            return document, "unusable"
        if condition in ("false", "error"):
            return document, "silent" if condition == "false" else "error"
        return document, "unusable" if controls or form == "cleanup" else "exempts"

    def judge(self, cases):
        """`cases` maps the name of a policy to its form, its document, and its exceptions with their meanings."""
        self.write(
            "policies.yaml",
            *(document for _, policy, drawn in cases.values() for document in (policy, *(one for one, _ in drawn))),
        )
        self.write("pods.yaml", *PODS)
        self.write("target.yaml", TARGET)
        output = self.cli(
            f"apply policies.yaml -r pods.yaml --target-resource target.yaml --now {NOW} --show-passes -o json", 2
        )
        results = json.loads(output)["results"]
        for name, (form, _, drawn) in cases.items():
            meanings = {one["metadata"]["name"]: meaning for one, meaning in drawn}
            bad, good = (
                [row for row in results if (row["policy"], row["resource"]["name"]) == (name, which)]
                for which in ("bad", "good")
            )
            with self.subTest(form=form, drawn=drawn, rows=bad + good):
                self.assertTrue(bad)
                if "exempts" in meanings.values():
                    self.assertTrue(all("policy exception" in row["message"] or row.get("exceptions") for row in bad))
                elif form in WRITERS and set(meanings.values()) != {"silent"}:
                    self.assertEqual({row["result"] for row in bad}, {"error"})
                    self.assertRegex(bad[0]["message"], "stopped by PolicyException x/" + name)
                else:
                    acts = form in WRITERS or form.startswith("mutat")
                    self.assertEqual({row["result"] for row in bad}, {"pass" if acts else "fail"})
                    self.assertNotIn("policy exception", bad[0]["message"])
                    for failed in (key for key, meaning in meanings.items() if meaning == "error"):
                        self.assertIn("x/" + failed, bad[0]["properties"]["exceptionErrors"])
                if form not in WRITERS:
                    self.assertLessEqual({row["result"] for row in good}, {"pass", "skip"})

    def test_cel_kinds(self):
        cases = {}
        for number in range(8 * ROUNDS):
            for form in (
                "validating",
                "ignoring",
                "namespaced",
                "images",
                "mutating",
                "existing",
                "generating",
                "deleting",
            ):
                name, reads_lists = f"{form}-{number}", form != "images" and self.random.random() < 0.5
                policy = cel_policy(form, name, reads_lists)
                cases[name] = (
                    form,
                    policy,
                    [self.draw_cel(policy, f"{name}-{i}", reads_lists) for i in range(self.random.choice([1, 1, 2]))],
                )
        self.judge(cases)

    def test_classic_kinds(self):
        cases = {}
        for number in range(8 * ROUNDS):
            for form in ("validate", "cel", "verify", "mutate", "targets", "generate", "cleanup"):
                name = f"{form}-{number}"
                cases[name] = (
                    form,
                    classic_policy(form, name),
                    [self.draw_classic(form, name, f"{name}-{i}") for i in range(self.random.choice([1, 1, 2]))],
                )
        self.judge(cases)


class NearMisses(Scenario):
    """The exception has the policy's name, but does not refer to it."""

    def outcome(self, *documents):
        self.write("policies.yaml", *documents)
        self.write("bad.yaml", PODS[0])
        self.write("target.yaml", TARGET)
        rows = json.loads(
            self.cli("apply policies.yaml -r bad.yaml --target-resource target.yaml --show-passes -o json", None)
        )["results"]
        return {"stopped" if "stopped by PolicyException x/e" in row["message"] else row["result"] for row in rows}

    def test_the_wrong_kind_stops_what_writes(self):
        for form in ("existing", "generating", "deleting"):
            policy = cel_policy(form, "p", False)
            for kind in ("Namespaced" + policy["kind"], policy["kind"].lower()):
                self.assertEqual(
                    self.outcome(policy, cel_exception("p", kind=kind, condition=CONDITIONS["true"])), {"stopped"}, kind
                )
                self.assertEqual(
                    self.outcome(policy, cel_exception("p", kind=kind, condition=CONDITIONS["false"])), {"pass"}, kind
                )
            leftover = cel_exception("p", kind="ValidatingPolicy")
            self.assertEqual(self.outcome(policy, leftover), {"stopped" if form == "deleting" else "pass"}, form)

    def test_a_missing_namespace_stops_what_writes(self):
        for form, kind in (("generate", "Policy"), ("cleanup", "CleanupPolicy")):
            policy = classic_policy(form, "p") | {"kind": kind, "metadata": {"name": "p", "namespace": "default"}}
            self.assertEqual(self.outcome(policy, classic_exception("p")), {"stopped"}, form)
            self.assertEqual(self.outcome(policy, classic_exception("other/p")), {"pass"}, form)

    def test_the_other_group_stops_what_writes(self):
        for form in ("existing", "generating", "deleting"):
            self.assertEqual(self.outcome(cel_policy(form, "p", False), classic_exception("p")), {"stopped"}, form)
        for form in ("targets", "generate", "cleanup"):
            policy = classic_policy(form, "p")
            self.assertEqual(self.outcome(policy, cel_exception("p", kind=policy["kind"])), {"stopped"}, form)

    def test_an_empty_target_name_selects_nothing(self):
        for field in ("name", "namespace"):
            policy = classic_policy("targets", "p")
            policy["spec"]["rules"][0]["mutate"]["targets"][0][field] = "{{ request.object.metadata.labels.app || '' }}"
            self.assertEqual(self.outcome(policy), {"error"})

    def test_a_converted_policy_is_not_stopped(self):
        policy, old = cel_policy("generating", "p", False), classic_exception("p", resources={"kinds": ["Service"]})
        self.assertEqual(self.outcome(policy, old, classic_policy("generate", "p")), {"pass"})
        self.assertEqual(
            self.outcome(policy, old, cel_exception("p", kind=policy["kind"], condition=CONDITIONS["false"])), {"pass"}
        )

    def test_it_exempts_nothing(self):
        self.assertEqual(
            self.outcome(classic_policy("validate", "p"), cel_exception("p", kind="ClusterPolicy")), {"fail"}
        )
        self.assertEqual(self.outcome(cel_policy("validating", "p", False), classic_exception("p")), {"fail"})
        self.assertEqual(self.outcome(cel_policy("mutating", "p", False), classic_exception("p")), {"pass"})


class Messages(Scenario):
    def test_the_webhook_names_a_failed_exception_and_admits_what_complies(self):
        failing = {"all": [{"key": "{{ request.object.metadata.labels.app }}", "operator": "Equals", "value": "a"}]}
        for policy, exception in (
            (cel_policy("validating", "p", False), cel_exception("p", condition=CONDITIONS["error"])),
            (
                cel_policy("images", "p", False),
                cel_exception("p", kind="ImageValidatingPolicy", condition=CONDITIONS["error"]),
            ),
            (classic_policy("validate", "p"), classic_exception("p", conditions=failing)),
        ):
            self.write("policy.yaml", policy, exception)
            self.write("bad.yaml", PODS[0])
            self.write("good.yaml", PODS[1])
            self.cli("review policy.yaml -r good.yaml", 0)
            self.assertIn(
                "not exempted by x/e",
                " ".join(self.cli("review policy.yaml -r bad.yaml -o json", 1).replace("\\n", " ").split()),
            )

    def test_unread_lists(self):
        self.write("policy.yaml", cel_policy("validating", "p", False), cel_exception("p", images=["listed:1"]))
        self.write("bad.yaml", PODS[0])
        self.cli(
            "check policy.yaml",
            0,
            "does not read exceptions.allowedImages",
            "1 policy, 0 bindings, 1 exception: 0 errors, 1 warning",
        )
        self.cli("apply policy.yaml -r bad.yaml", 1, "not exempted by x/e: it lists images")
        self.write(
            "policy.yaml", cel_policy("validating", "p", True), cel_exception("p", images=["listed:1", "other:1"])
        )
        self.cli("apply policy.yaml -r bad.yaml --strict", 0, "pass: 1")

    def test_a_namespaced_policy_is_named_with_its_namespace(self):
        self.write(
            "policy.yaml",
            PINNED | {"kind": "Policy", "metadata": {"name": "pinned", "namespace": "shop"}},
            classic_exception("pinned"),
        )
        self.cli("check policy.yaml", 0, 'did you mean "shop/pinned"?')

    def test_a_native_policy_takes_no_condition_that_may_fail(self):
        guarded = [
            "object.metadata.name == 'a' && request.namespace in ['b']",
            "object.metadata.?labels.?app.orValue('') == 'a'",
            "has(object.metadata.labels) && 'a/b' in object.metadata.labels && object.metadata.labels['a/b'] == 'c'",
            "!has(object.metadata.labels) || !has(object.metadata.labels.a)",
            "request.userInfo.groups.exists(g, g.startsWith('a'))",
        ]
        failing = [
            CONDITIONS["error"],
            "has(object.metadata.labels) || object.metadata.labels.a == ''",
            "oldObject.metadata.name == 'a'",
        ]
        self.write("pods.yaml", *PODS)
        for condition in guarded + failing:
            policy = cel_policy("validating", "p", False)
            self.write("policy.yaml", policy, cel_exception("p", condition=condition))
            self.write("native.yaml", self.cli("autogen policy.yaml --target native", 0))
            self.assertEqual("name: c\n" in self.read("native.yaml"), condition in guarded, condition)
            if condition in failing:
                self.cli("apply native.yaml -r pods.yaml", None, "pass: 1")
                policy["spec"]["failurePolicy"] = "Ignore"
                self.write("policy.yaml", policy, cel_exception("p", condition=condition))
                self.cli("autogen policy.yaml --target native", 1, "may fail to evaluate")


class Expiry(Scenario):
    def setUp(self):
        super().setUp()
        self.write("policy.yaml", validating("p", "object.spec.containers.size() == 0"))
        self.write("e.yaml", cel_exception("p", condition=CONDITIONS["true"], expiresAt=NOW))
        self.write("app.yaml", pod("web"))

    def write_test(self, now, *results):
        self.write(
            "kyverno-test.yaml",
            obj(
                "cli.kyverno.io/v1alpha1",
                "Test",
                "t",
                now=now,
                policies=["policy.yaml"],
                exceptions=["e.yaml"],
                resources=["app.yaml"],
                results=[{"policy": "p", "kind": "Pod", "resources": ["web"]} | result for result in results],
            ),
        )

    def test_a_test_names_the_time(self):
        self.write_test("2029-12-31T23:59:59Z", {"result": "fail", "now": NOW}, {"result": "skip"})
        self.cli("test . --now 2040-01-01T00:00:00Z", 0, "2 tests passed")
        self.write_test(NOW, {"result": "skip"})
        self.cli("test . --detailed-results", 1, "not exempted by x/e: expired at")
        self.write_test("tomorrow", {"result": "skip"})
        self.cli("test .", 2, "kyverno-test.yaml:5", "is not an RFC 3339 time")

    def test_check_warns(self):
        self.cli("check policy.yaml e.yaml --strict --now 2029-12-01T00:00:00Z", 0, "0 warnings")
        self.cli("check policy.yaml e.yaml --strict --now 2029-12-21T00:00:00Z", 0, "expires in 11 days")
        self.cli(f"check policy.yaml e.yaml --now {NOW}", 0, "expired at " + NOW)

    def test_written_exceptions_expire(self):
        self.write("app.yaml", pod("web"), deployment("web"))
        for command, status in (
            ("apply policy.yaml -r app.yaml --generate-exceptions --exception-namespace x", 1),
            (
                "create exception e --namespace x --policy p --any kind=Pod,kind=Deployment,name=w* --condition \"request.name != ''\"",
                0,
            ),
        ):
            self.write("e.yaml", self.cli(f"{command} --now {NOW}", status))
            for exception in filter(None, yaml.safe_load_all(self.read("e.yaml"))):
                self.assertEqual(
                    (exception["metadata"]["namespace"], exception["spec"]["expiresAt"]), ("x", "2030-01-31T00:00:00Z")
                )
            self.cli("apply policy.yaml -r app.yaml -e e.yaml --now 2030-01-30T23:59:59Z", 0, "skip: 2")
            self.cli("apply policy.yaml -r app.yaml -e e.yaml --now 2030-01-31T00:00:00Z", 1, "fail: 2")

    def test_a_created_classic_exception_expires(self):
        self.write("policy.yaml", classic("p", validate={"deny": {}}))
        self.write("app.yaml", pod("web"))
        command = "create exception e --namespace x --policy-rules p,main --any kind=Pod,name=web --expires 4h"
        self.write("e.yaml", self.cli(f"{command} --now {NOW}", 0, "cleanup.kyverno.io/ttl"))
        self.cli("apply policy.yaml -r app.yaml -e e.yaml --now 2030-01-01T03:59:00Z", 0, "skip: 1")
        self.cli("apply policy.yaml -r app.yaml -e e.yaml --now 2030-01-01T04:01:00Z", 1, "fail: 1")

    def test_create_refuses_what_would_not_work(self):
        self.cli("create exception e f --policy p --any name=a", 2, "portcullis create exception --help")
        self.cli(
            "create exception e --policy DeletingPolicy/p --any name=a --expires never",
            0,
            "kind: DeletingPolicy",
            absent="expiresAt",
        )
        for flags, text in (
            ("--any name=a", "--policy-rules"),
            ("--policy p", "every resource"),
            ("--policy ClusterPolicy/p --any name=a", "is not a kind"),
            ("--policy p --condition 1+", "Syntax error"),
            ("--policy p --any name=*a", "wildcard"),
            ("--policy p --any name=a --expires soon", "--expires"),
            ("--policy-rules p,r", "pass --any or --all"),
        ):
            self.cli("create exception e " + flags, 2, text)

    def test_create_writes_nothing_that_check_rejects(self):
        filters = ["kind=Pod", "kind=pod", "kind=", "kind=a/b/c/d/e", "name=", "operation=CREATE", "operation=create"]
        words = [f"e --any {one}" for one in filters] + ["e", "e --all kind=Pod,namespace=A_b"]
        words += [f"{names} --any kind=Pod" for names in ("Bad_Name", "''", "e -n Bad_Namespace", "e -n a")]
        statuses = set()
        for policy in "--policy-rules p,r", "--policy-rules p,", "--policy-rules ,r", "--policy p", "--policy ''":
            for rest in words:
                written = self.root / "e.yaml"
                written.unlink(missing_ok=True)
                command = [BINARY, "create", "exception", *shlex.split(f"{rest} {policy}"), "-o", written]
                status = subprocess.run(command, capture_output=True, check=False).returncode
                self.assertEqual((status, written.exists()), (0, True) if status == 0 else (2, False), command)
                if status == 0:
                    self.cli("check e.yaml", 0)
                statuses.add(status)
        self.assertEqual(statuses, {0, 2})


class PolicyMistakes(Scenario):
    def test_a_namespaced_policy_cannot_read_the_global_context(self):
        metadata = {"metadata": {"name": "p", "namespace": "shop"}}
        for policy in (
            validating("p", "globalContext.Get('teams', '') != null") | {"kind": "NamespacedValidatingPolicy"},
            classic("p", context=[{"name": "teams", "globalReference": {"name": "teams"}}], validate={"deny": {}})
            | {"kind": "Policy"},
        ):
            self.write("policy.yaml", policy | metadata)
            self.cli("check policy.yaml", 2, "is not allowed in namespaced policies")
            self.write("other.yaml", PINNED)
            self.cli(
                "review other.yaml -r policy.yaml --endpoint /policyvalidate",
                1,
                "is not allowed in namespaced policies",
            )

    def test_an_encoded_path_stays_in_its_namespace(self):
        self.write("app.yaml", PODS[0])
        for step in ("%2e%2E/", "..%2f"):
            call = {"name": "found", "apiCall": {"urlPath": f"/api/v1/namespaces/default/{step}other/configmaps"}}
            policy = classic(
                "p",
                context=[call],
                validate={"deny": {"conditions": {"all": [{"key": "{{ found }}", "operator": "Equals", "value": ""}]}}},
            )
            self.write("policy.yaml", policy | {"kind": "Policy", "metadata": {"name": "p", "namespace": "default"}})
            self.cli("apply policy.yaml -r app.yaml", 1, "contains relative segments")

    def test_an_extractor_passes_over_scalars_and_into_nested_lists(self):
        self.write(
            "policy.yaml",
            classic(
                "p",
                "Task",
                imageExtractors={"Task": [{"path": "/steps/*/image"}]},
                verifyImages=[{"imageReferences": ["*"], "mutateDigest": False, "required": False}],
            ),
        )
        self.write("app.yaml", obj("example.com/v1", "Task", "c", steps=["text", [{"image": "nested:1"}]]))
        self.cli("apply policy.yaml -r app.yaml", 1, "missing digest for docker.io/nested:1")

    def test_a_missing_source_is_named(self):
        policy = cel_policy("generating", "p", False)
        policy["spec"] |= {
            "variables": [{"name": "source", "expression": "resource.Get('v1', 'secrets', 'default', 'gone')"}],
            "generate": [{"expression": "generator.Apply('shop', [variables.source])"}],
        }
        self.write("policy.yaml", policy)
        self.write("app.yaml", PODS[0])
        self.cli("apply policy.yaml -r app.yaml", 1, "variables.source is null: the object does not exist")

    def test_a_default_of_the_cluster_is_no_mistake(self):
        policy = classic(
            "p", validate={"allowExistingViolations": True, "cel": {"expressions": [{"expression": "true"}]}}
        )
        for metadata, count in (({"name": "p"}, "1 warning"), ({"name": "p", "uid": "1"}, "0 warnings")):
            self.write("policy.yaml", policy | {"metadata": metadata})
            self.cli("check policy.yaml", 0, count)

    def test_explain_shows_quantities(self):
        self.write("policy.yaml", validating("p", "quantity('1024Mi').isLessThan(quantity('512Mi'))"))
        self.write("app.yaml", PODS[0])
        self.cli("explain policy.yaml -r app.yaml", None, "1Gi", absent="<kubernetes.Quantity>")


class SeveralExceptions(Scenario):
    def test_their_lists_add_up(self):
        self.write("r.yaml", PODS[0])
        reference = {"policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}]}
        for field, values in ("allowedValues", ["a", "b"]), ("images", ["listed:1", "other:1"]):
            exceptions = [
                obj("policies.kyverno.io/v1", "PolicyException", f"e{number}", spec=reference | {field: [value]})
                for number, value in enumerate(values)
            ]
            for given, status in (exceptions, 0), (exceptions[:1], 1), (exceptions[1:], 1):
                self.write("p.yaml", cel_policy("validating", "p", reads_lists=True), *given)
                self.cli("apply p.yaml -r r.yaml", status)
