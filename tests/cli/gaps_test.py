"""`test --gaps`. Each reported creation is given to `validate` and `apply`, and each help is followed."""

import http.server
import json
import threading
import xml.etree.ElementTree as ET

import yaml
from scenario import ROOT, Scenario, classic, deployment, native, obj, pod, validating

GOOD, BAD = "registry.example/app:1", "elsewhere.example/app:1"
REGULAR = "object.spec.containers"
WITH_INIT = f"({REGULAR} + object.spec.?initContainers.orValue([]))"
EVERY = f"({WITH_INIT} + object.spec.?ephemeralContainers.orValue([]))"
OURS = ".all(c, c.image.startsWith('registry.example/'))"
DEBUGGED = ["pods", "pods/ephemeralcontainers"]
BOTH = ["debug-container", "init-container"]


def matching(policy, resources=("pods",), group="", operations=("CREATE", "UPDATE")):
    rule = {"apiGroups": [group], "apiVersions": ["v1"], "operations": list(operations), "resources": list(resources)}
    policy["spec"]["matchConstraints"] = {"resourceRules": [rule]}
    return policy


def cel(name, expression, *match, **options):
    return [matching(validating(name, expression), *match, **options)]


def vap(name, expression, *match, **options):
    policy, binding = native(name, expression)
    return [matching(policy, *match, **options), binding]


def pattern(name, spec, kind="Pod"):
    return [classic(name, kind, validate={"pattern": {"spec": spec}})]


def pod_with(name, image=GOOD, spec=None, **container):
    made = pod(name, image, **(spec or {}))
    made["spec"]["containers"][0].update(container)
    return made


def memory(size):
    return {"limits": {"memory": size}}


class Gaps(Scenario):
    def arrange(self, policies, failing=None, passing=None, intended=None, folder=".", **keys):
        """The results are those of the first policy."""
        failing = [pod("bad", BAD)] if failing is None else failing
        passing = [pod("good", GOOD)] if passing is None else passing
        first = policies[0]
        rule = {"rule": "main"} if first["kind"] == "ClusterPolicy" else {}
        results = [
            {
                "policy": first["metadata"]["name"],
                "kind": o["kind"],
                "resources": [o["metadata"]["name"]],
                "result": result,
            }
            | rule
            for result, objects in (("fail", failing), ("pass", passing))
            for o in objects
        ]
        metadata = {} if intended is None else {"annotations": {"portcullis/intended-gaps": intended}}
        keys = {"policies": ["p.yaml"], "resources": ["r.yaml"], "results": results} | keys
        self.write(f"{folder}/p.yaml", *policies)
        self.write(f"{folder}/r.yaml", *failing, *passing)
        self.write(
            f"{folder}/kyverno-test.yaml", obj("cli.kyverno.io/v1alpha1", "Test", "t", metadata=metadata, **keys)
        )

    def report(self, *arguments, **options):
        self.arrange(*arguments, **options)
        return json.loads(self.cli("test . --gaps -o json", 0))

    def finds(self, moves, *arguments, **options):
        gaps = self.report(*arguments, **options)["gaps"]
        self.assertEqual(sorted(gap["move"] for gap in gaps), moves)
        for gap in gaps:
            self.write("created.yaml", gap["oldObject"] or gap["object"])
            self.cli("validate created.yaml", 0)
            self.cli("apply p.yaml -r created.yaml", 0)
        return {gap["move"]: gap for gap in gaps}

    def not_tried(self, *arguments, **options):
        report = self.report(*arguments, **options)
        self.assertEqual(report["gaps"], [])
        return " ".join(one["reason"] for one in report["gapsNotTried"])

    def test_containers_in_each_kind_of_policy(self):
        image = [{"image": "registry.example/*"}]
        for policies in cel("p", REGULAR + OURS), vap("p", REGULAR + OURS), pattern("p", {"containers": image}):
            gaps = self.finds(BOTH, policies)
            self.assertEqual(
                gaps["init-container"]["object"]["spec"]["initContainers"], [{"name": "moved", "image": BAD}]
            )
            self.assertEqual(gaps["init-container"]["from"], "Pod/bad")
            self.assertEqual(gaps["debug-container"]["subresource"], "ephemeralcontainers")
        for policies in (
            cel("p", EVERY + OURS, DEBUGGED),
            vap("p", EVERY + OURS, DEBUGGED),
            pattern("p", {"containers": image, "=(initContainers)": image, "=(ephemeralContainers)": image}),
        ):
            self.finds([], policies)

    def test_debugging_is_reported_until_it_is_checked_or_accepted(self):
        self.finds([], cel("p", EVERY + OURS))
        self.finds(["debug-container"], vap("p", EVERY + OURS))
        self.finds(["debug-container"], cel("p", WITH_INIT + OURS))
        self.finds([], cel("p", WITH_INIT + OURS), intended="debug-container")

    def test_a_gap_names_the_rule_that_it_evades(self):
        (two_rules,) = pattern("p", {"containers": [{"image": "registry.example/*"}]})
        (main,) = two_rules["spec"]["rules"]
        main["validate"]["message"] = "use our registry"
        named = {"name": "named", "validate": {"pattern": {"spec": {"containers": [{"name": "?*"}]}}}}
        two_rules["spec"]["rules"].insert(0, main | named)
        two_validations = matching(validating("p", "true", REGULAR + OURS))
        two_validations["spec"]["validations"][1]["message"] = "use our registry"
        for policy, rule in (two_rules, "main"), (two_validations, "spec.validations[1].expression"):
            for gap in self.finds(BOTH, [policy]).values():
                self.assertEqual((gap["rule"], "use our registry" in gap["ruleMessage"]), (rule, True))
            for name in "text", "markdown", "junit":
                self.cli(f"test . --gaps -o {name}", 0, f"evades {rule}: ", "use our registry")

    def test_a_passing_case_with_an_error_is_named(self):
        (policy,) = pattern("p", {"containers": [{"image": "registry.example/*"}]})
        condition = {"key": "{{ request.object.spec.hostname }}", "operator": "Equals", "value": "x"}
        (main,) = policy["spec"]["rules"]
        policy["spec"]["rules"].append(main | {"name": "host", "validate": {"deny": {"conditions": [condition]}}})
        named = "the passing case Pod/good ends in an error in the rule host: "
        self.assertRegex(self.not_tried([policy]), f'^no passing case is usable; {named}.*Unknown key "hostname"')
        report = self.report([policy], passing=[pod("good", GOOD), pod("usable", GOOD, hostname="a")])
        self.assertEqual(sorted(gap["move"] for gap in report["gaps"]), BOTH)
        self.assertIn(named, report["gapsNotTried"][0]["reason"])

    def test_a_workload_is_debugged_through_its_pod(self):
        cases = [deployment("bad", BAD)], [deployment("good", GOOD)]
        gaps = self.finds(BOTH, cel("p", REGULAR + OURS), *cases)
        self.assertEqual([gaps[move]["object"]["kind"] for move in BOTH], ["Pod", "Deployment"])
        self.finds(
            ["init-container"], vap("p", "object.spec.template.spec.containers" + OURS, ["deployments"], "apps"), *cases
        )

    def test_forbidden_fields_are_removed(self):
        probe = {"readinessProbe": {"tcpSocket": {"port": 80}}, "ports": [{"containerPort": 80}]}
        mount = {"volumeMounts": [{"name": "data", "mountPath": "/d", "subPath": "s"}]}
        bad = pod_with("bad", BAD, {"volumes": [{"name": "data", "emptyDir": {}}]}, **probe, **mount)
        debugged = self.finds(BOTH, cel("p", REGULAR + OURS), [bad])["debug-container"]["object"]
        self.assertEqual(
            debugged["spec"]["ephemeralContainers"],
            [{"name": "moved", "image": BAD, "volumeMounts": [{"name": "data", "mountPath": "/d"}]}],
        )
        self.finds([], cel("p", REGULAR + ".all(c, has(c.readinessProbe))"), [pod("bad")], [pod_with("good", **probe)])

    def test_nothing_is_reported_without_a_control(self):
        limited = [pod_with("good", resources=memory("1Gi"))]
        self.finds([], cel("p", REGULAR + ".exists(c, c.?resources.?limits.hasValue())"), [pod("bad")], limited)
        reason = self.not_tried(cel("p", "!object.spec.?hostNetwork.orValue(false)"), [pod("bad", hostNetwork=True)])
        self.assertIn("no move applies", reason)

    def test_security_context_in_both_directions(self):
        of_pod = "object.spec.?securityContext.?runAsUser.orValue(1) != 0"
        of_each = EVERY + ".all(c, c.?securityContext.?runAsUser.orValue(1) != 0)"
        root, user = {"runAsUser": 0}, {"runAsUser": 1000}
        in_pod = [pod("bad", securityContext=root)], [pod("good", securityContext=user)]
        in_container = [pod_with("bad", securityContext=root)], [pod_with("good", securityContext=user)]
        spec = self.finds(["security-context"], vap("p", of_pod), *in_pod)["security-context"]["object"]["spec"]
        self.assertEqual(spec["containers"][0]["securityContext"], root)
        gaps = self.finds(["security-context"], vap("p", of_each, DEBUGGED), *in_container)
        spec = gaps["security-context"]["object"]["spec"]
        self.assertEqual((spec["securityContext"], spec["containers"][0].get("securityContext", {})), (root, {}))
        for cases in in_pod, in_container:
            self.finds([], vap("p", f"{of_pod} && {of_each}", DEBUGGED), *cases)

    def test_resize_until_a_second_policy_closes_it(self):
        bound = WITH_INIT + ".all(c, quantity(c.resources.limits.memory).isLessThan(quantity('2Gi')))"
        cases = [pod_with("bad", resources=memory("8Gi"))], [pod_with("good", resources=memory("1Gi"))]
        self.finds(["resize"], cel("p", bound), *cases)
        self.cli(
            "test . --gaps",
            0,
            "a second policy for UPDATE of pods/resize",
            "kubectl patch pod bad --subresource resize -p '{",
        )
        self.finds([], cel("p", bound) + cel("second", bound, ["pods/resize"], operations=["UPDATE"]), *cases)
        limits = {"resources": memory("<2Gi")}
        first = pattern("p", {"containers": [limits], "=(initContainers)": [limits]})
        self.finds(["resize"], first, *cases)
        self.cli("test . --gaps", 0, "a second policy for UPDATE of Pod/resize")
        self.finds([], first + pattern("second", {"containers": [limits]}, "Pod/resize"), *cases)

    def test_a_resize_keeps_the_qos_class(self):
        bound = WITH_INIT + ".all(c, quantity(c.?resources.?limits.?memory.orValue('0')).isLessThan(quantity('2Gi')))"
        self.finds([], cel("p", bound), [pod_with("bad", resources=memory("8Gi"))], [pod("good")])

    def test_scale_until_a_second_policy_closes_it(self):
        cases = [deployment("bad", replicas=50)], [deployment("good", replicas=2)]
        few = pattern("p", {"replicas": "<10"}, "Deployment")
        gap = self.finds(["scale"], few, *cases)["scale"]
        self.assertEqual([gap[key]["spec"]["replicas"] for key in ("oldObject", "object")], [2, 50])
        self.finds([], few + pattern("second", {"=(replicas)": "<10"}, "Deployment/scale"), *cases)
        self.finds(
            [], few + vap("second", "object.spec.?replicas.orValue(0) < 10", ["deployments/scale"], "apps"), *cases
        )

    def test_an_unrelated_policy_hides_nothing(self):
        report = self.report(cel("p", REGULAR + OURS) + cel("team", "has(object.metadata.labels)", DEBUGGED))
        self.assertEqual(sorted(gap["move"] for gap in report["gaps"]), BOTH)

    def test_a_variant_that_a_mutation_repairs_is_no_gap(self):
        def mutation(field):
            patch = {"spec": {"initContainers": [{"(name)": "*"} | field]}}
            return [classic("m", mutate={"patchStrategicMerge": patch})]

        self.finds(["debug-container"], cel("p", REGULAR + OURS) + mutation({"image": GOOD}))
        self.finds(BOTH, cel("p", REGULAR + OURS) + mutation({"workingDir": "/tmp"}))

    def test_an_exempt_variant_is_no_gap(self):
        spec = {
            "policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}],
            "matchConditions": [{"name": "init", "expression": "has(object.spec.initContainers)"}],
        }
        self.write(
            "e.yaml", obj("policies.kyverno.io/v1", "PolicyException", "e", metadata={"namespace": "x"}, spec=spec)
        )
        self.finds(["debug-container"], cel("p", WITH_INIT + OURS), exceptions=["e.yaml"])

    def test_an_error_is_neither_a_gap_nor_silent(self):
        broken = REGULAR + OURS + " && object.spec.?initContainers.orValue([]).all(c, c.workingDir != '')"
        for policies in cel("p", broken), vap("p", broken):
            policies[0]["spec"]["failurePolicy"] = "Ignore"
            self.assertIn("init-container: p ends in an error", self.not_tried(policies, intended="debug-container"))

    def test_variants_make_no_calls(self):
        calls = []

        class Service(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                calls.append(self.path)
                self.send_response(200)
                self.end_headers()
                self.wfile.write(b"{}")

            def log_message(self, *_):
                pass

        server = http.server.HTTPServer(("127.0.0.1", 0), Service)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        host = f"127.0.0.1:{server.server_port}"
        self.arrange(cel("p", f"http.Get('http://{host}/').size() >= 0 && {REGULAR}{OURS}"))
        self.cli(f"test . --allow-http {host}", 0)
        plain = len(calls)
        self.cli(f"test . --allow-http {host} --gaps -v", 0, "p: not tried: it calls a registry or a service")
        self.assertEqual((plain > 0, len(calls)), (True, 2 * plain))

    def test_reasons_for_not_trying(self):
        policy = cel("p", REGULAR + OURS)
        self.assertIn("no passing case", self.not_tried(policy, passing=[]))
        self.assertIn("no failing case", self.not_tried(policy, failing=[]))
        self.assertIn("would reject", self.not_tried(policy, passing=[pod_with("good", imagePullPolicy="Sometimes")]))

    def test_intended_gaps_and_the_exit_status(self):
        policy = cel("p", REGULAR + OURS)
        self.arrange(policy)
        self.cli("test . --strict", 0, absent="gap")
        self.cli("test . --gaps --strict", 1, "2 gaps in 1 policy tried, 0 not tried")
        self.cli("test . --gaps --strict -o json", 1, "--strict fails on 2 gaps")
        self.finds(["debug-container"], policy, intended="init-container")
        self.finds(BOTH, policy, intended="other/init-container")
        self.arrange(policy, intended="p/init-container, debug-container")
        self.cli("test . --gaps --strict", 0, "0 gaps in 1 policy tried")
        for wrong, text in ("init-containers", 'unknown move "init-containers"'), (["scale"], "a string is expected"):
            self.arrange(policy, intended=wrong)
            self.cli("test . --gaps", 2, "kyverno-test.yaml:6:", text)
            self.cli("test .", 0)

    def test_a_policy_of_several_tests_is_reported_once(self):
        policy = cel("p", REGULAR + OURS)
        self.arrange(policy, passing=[], folder="a")
        for folder in "b", "c":
            self.arrange(
                policy, folder=folder, **{"results": [{"policy": "p", "resources": ["bad"], "result": "fail"}]}
            )
            self.write(
                f"{folder}/kyverno-test.yaml",
                self.read(f"{folder}/kyverno-test.yaml").replace("- p.yaml", "- ../a/p.yaml"),
            )
        self.cli("test . --gaps", 0, "2 gaps in 1 policy tried, 0 not tried")

    def test_each_format_shows_gaps_and_masks_secrets(self):
        password = "correct-horse-battery"
        self.write("s.yaml", obj("v1", "Secret", "login", stringData={"password": password}))
        bad = pod_with("bad", BAD, args=[password, "```\n::error::<b>\x1b[2J"])
        policies = cel("p", REGULAR + OURS)
        policies[0]["spec"]["validations"][0]["messageExpression"] = (
            REGULAR + ".filter(c, has(c.args))[0].args[0] + '!'"
        )
        self.arrange(policies, [bad], resources=["r.yaml", "s.yaml"])
        for name in "text", "json", "yaml", "markdown", "junit":
            shown = self.cli(f"test . --gaps -o {name}", 0, "init-container", "debug-container", "***", absent=password)
            self.assertNotIn("\x1b", shown)
            self.assertNotIn("\n::error", shown)
        self.cli("test . --gaps --show-secrets", 0, password)
        for flag, status, failures in ("", 0, 0), ("--strict", 1, 2):
            suites = ET.fromstring(self.cli(f"test . --gaps -o junit {flag}", status))  # noqa: S314
            self.assertEqual((len(suites.findall(".//failure")), suites.get("failures")), (failures, str(failures)))

    def test_the_text_shows_the_object_of_the_json(self):
        gap = self.finds(BOTH, cel("p", REGULAR + OURS), [deployment("bad", BAD, replicas=2)])["init-container"]
        text = self.cli("test . --gaps", 0).split("gap: init-container")[1]
        self.assertEqual(yaml.safe_load(text[text.index("\n") : text.index("    evades ")]), gap["object"])

    def test_our_own_policies_have_no_gaps(self):
        self.cli(f"test {ROOT}/examples --gaps", 0, "\n0 gaps in")
        for example in "require-label", "check-containers", "immutable-label", "add-defaults":
            self.cli(f"create policy {example} --example {example}", 0)
        self.cli("test . --gaps --strict", 0, "0 gaps in 1 policy tried")

    def test_the_policies_that_come_without_tests_have_no_gaps(self):
        def cases(name, image, **container):
            workload = deployment(name, image, replicas=2)
            workload["spec"]["template"]["spec"]["containers"][0].update(container)
            return workload

        secure = {
            "readOnlyRootFilesystem": True,
            "allowPrivilegeEscalation": False,
            "runAsNonRoot": True,
            "seccompProfile": {"type": "RuntimeDefault"},
            "capabilities": {"drop": ["ALL"]},
        }
        resources = {"requests": {"cpu": "1", "memory": "1Gi"}} | memory("1Gi")
        good = cases("good", "registry.example.com/app:1", securityContext=secure, resources=resources)
        self.write("r.yaml", good, cases("bad", "app:latest", securityContext={"runAsUser": 0}))
        files = [*(ROOT / "deploy/server/policies").iterdir(), ROOT / "examples/policies/memory-limits.yaml"]
        documents = [document for path in files for document in yaml.safe_load_all(path.read_text())]
        test = obj("cli.kyverno.io/v1alpha1", "Test", "t", policies=["p.yaml"], resources=["r.yaml"])
        # A debug container often has no tag, and must write files.
        spared = "images/debug-container, read-only-root/debug-container"
        test["metadata"]["annotations"] = {"portcullis/intended-gaps": spared}
        # One test for each policy, so that none closes the gap of another.
        for name in "images", "resources", "read-only-root", "pod-security", "memory-limits":
            self.write("p.yaml", *(d for d in documents if d["metadata"]["name"] == name))
            self.write(
                "kyverno-test.yaml", test | {"results": [{"policy": name, "resources": ["bad"], "result": "fail"}]}
            )
            self.cli("test . --gaps", 0, "0 gaps in 1 policy tried")
