"""A workload that is admitted is reported if, and only if, its Pods would be rejected (docs/workloads.md)."""

import http.server
import json
import threading

from policy_samples import HOST_PID, PODS_ONLY, SIGNED, cel_exception, deny, merging, with_spec
from scenario import POD_RULES, ROUNDS, Scenario, classic, native, obj, pod, validating
from workload_samples import KINDS, containers, without_autogen, workload

APPLY = "apply p.yaml -r r.yaml"
GATE = APPLY + " --check-pods"
REJECTED = "would be rejected"
NO_PID = "!object.spec.?hostPID.orValue(false)"
TAGGED = "object.spec.containers.all(c, !c.image.endsWith(':latest'))"
FENCE = native("fence", NO_PID)
BAD = workload(hostPID=True)
SHOP = obj("v1", "Namespace", "shop")
FAMILIES = (
    native("tagged", TAGGED),
    [with_spec(validating("tagged", TAGGED), autogen=PODS_ONLY, validationActions=["Deny"])],
    [without_autogen(classic("tagged", validate={"pattern": {"spec": {"containers": [{"image": "!*:latest"}]}}}))],
)


class Rollouts(Scenario):
    def given(self, policies, *resources):
        self.write("p.yaml", *policies)
        self.write("r.yaml", *resources)

    def reported(self, *texts, flags=""):
        self.cli(f"{APPLY} --allow-empty {flags}", 0, REJECTED, *texts)
        self.cli(f"{GATE} --audit-warn {flags}", 1, *texts)
        self.cli(f"explain p.yaml -r r.yaml --check-pods {flags}", 1)

    def silent(self, flags="", gate=0):
        self.cli(f"{APPLY} --allow-empty {flags}", 0, absent=REJECTED)
        self.cli(f"{GATE} --allow-empty {flags}", gate)

    def test_a_workload_gets_the_verdict_of_its_pod(self):
        for _ in range(ROUNDS):
            specs = {
                f"w{i}": {
                    "hostPID": self.random.random() < 0.3,
                    "containers": containers(*self.random.choices(["a:1", "b:1", "a:latest"], k=2)),
                }
                for i in range(3 * len(KINDS))
            }
            policies = FENCE + self.random.choice(FAMILIES)
            self.given(policies, *(pod(name, **spec) for name, spec in specs.items()))
            expected = self.verdicts(APPLY, 1)
            self.given(policies, *(workload(kind, name, **specs[name]) for kind, name in zip(KINDS * 3, specs)))
            self.assertEqual(self.verdicts(GATE + " --threads 3", 1), expected)
            plain = json.loads(self.cli(APPLY + " -o json", 3))
            warned = [d["message"].split()[3].split("/")[2] for d in plain["diagnostics"] if REJECTED in d["message"]]
            self.assertEqual(sorted(warned), sorted({name for _, name, result in expected if result == "fail"}))
            self.assertEqual(plain["results"], [])

    def test_the_warning_changes_no_status_and_no_baseline(self):
        self.given(FENCE, BAD, pod("probe"))
        self.cli(APPLY + " --strict --warnings-as-errors", 0, "r.yaml:7:3", "by fence", "pass: 1, fail: 0, warn: 0")
        self.cli(APPLY + " --strict --baseline b.yaml --update-baseline", 0)
        self.assertNotIn("web", self.read("b.yaml"))
        self.cli(APPLY + " --severity critical", 0, absent=REJECTED)
        self.write("portcullis.yaml", {"checkPods": True})
        self.cli(APPLY, 1, "its Pods would be rejected", "spec.template.spec.hostPID")

    def test_policies_for_pods_alone_can_pass_strict(self):
        by_controller = native("sender", "request.userInfo.username.endsWith(':replicaset-controller')")
        self.given(FENCE + by_controller, workload())
        self.cli(GATE + " --strict", 0, "pass: 2")

    def test_the_flag_names_the_workloads_that_an_audit_will_stop(self):
        audits = [with_spec(FENCE[1], validationActions=[action]) for action in ("Audit", "Warn")]
        kyverno = with_spec(validating("fence", NO_PID), autogen=PODS_ONLY, validationActions=["Audit"])
        pattern = without_autogen(classic("fence", validate={"pattern": {"spec": {"=(hostPID)": False}}}))
        others = [[kyverno], [with_spec(pattern, validationFailureAction="Audit")]]
        for policies in [[FENCE[0], binding] for binding in audits] + others:
            self.given(policies, BAD, workload("CronJob", "nightly", hostPID=True), workload(name="good"))
            self.silent(gate=1)
            results = {name: result for _, name, result in self.verdicts(GATE, 1)}
            self.assertEqual(results, {"good": "pass", "nightly": "fail", "web": "fail"})
            self.cli(GATE + " --audit-warn", 0, "once this is enforced", "warn: 2")

    def test_workloads_that_start_no_pods_today(self):
        idle = [("Deployment", {"replicas": 0}), ("Deployment", {"paused": True}), ("CronJob", {"suspend": True})]
        idle += [("Job", {"parallelism": 0})]
        self.given(FENCE, *(workload(kind, f"w{i}", spec, hostPID=True) for i, (kind, spec) in enumerate(idle)))
        self.reported("w0", "w1", "w2", "w3")
        finished = {"status": {"conditions": [{"type": "Complete", "status": "True"}]}}
        self.given(
            FENCE, workload("Job", hostPID=True) | finished, workload("Job", "w", {"completions": 0}, hostPID=True)
        )
        self.silent()
        self.given(FENCE, BAD)
        self.silent("--operation DELETE")
        self.reported(flags="--operation UPDATE")

    def test_only_the_flag_follows_a_denied_or_invalid_workload(self):
        self.given([*FENCE, HOST_PID], BAD)
        self.assertEqual(self.verdicts(GATE, 1), [("fence", "web", "fail"), ("p", "web", "fail")])
        self.cli(APPLY + " --baseline b.yaml --update-baseline", 0)
        self.silent("--baseline b.yaml", gate=1)
        self.given(FENCE, workload(spec={"minReadySeconds": -1}, hostPID=True))
        self.silent(gate=1)

    def test_an_exception_must_cover_the_pods(self):
        self.given([HOST_PID, cel_exception("request.name == 'web'")], BAD)
        self.reported()
        self.given([HOST_PID, cel_exception("request.name.startsWith('web')")], BAD)
        self.silent("--strict")

    def test_generated_exceptions_cover_the_pods(self):
        for policies in FAMILIES[1:]:
            self.given(policies, *(workload(kind, kind.lower(), image="a:latest") for kind in KINDS))
            self.write("e.yaml", self.cli(GATE + " --generate-exceptions --exception-namespace a", None))
            self.cli(GATE + " -e e.yaml", 0, "skip: 7")

    def test_generated_exceptions_cover_names_that_the_api_server_shortens(self):
        for policies in FAMILIES[1:]:
            for length in (57, 58, 63):
                unnamed = workload("Job", "", image="a:latest")
                del unnamed["metadata"]["name"]
                unnamed["metadata"]["generateName"] = "j" * (length - 1) + "-"
                self.given(policies, workload("Deployment", "d" * length, image="a:latest"), unnamed)
                self.write("e.yaml", self.cli(GATE + " --generate-exceptions --exception-namespace a", None))
                self.cli(GATE + " -e e.yaml", 0, "skip: 2")

    def test_mutations_repair_or_break_the_pod(self):
        self.given([*FENCE, without_autogen(merging("m", {"spec": {"hostPID": False}}))], BAD)
        self.silent()
        repairs_jobs = merging("m", {"spec": {"template": {"spec": {"hostPID": False}}}}, "Job")
        self.given([*FENCE, repairs_jobs], workload("CronJob", hostPID=True))
        self.silent()
        for patch in {"hostname": "Not_Valid"}, {"hostPID": "yes"}:
            self.given([without_autogen(merging("m", {"spec": patch}))], workload())
            self.reported("after mutation")
        self.cli(GATE + " --baseline b.yaml --update-baseline", 0)
        self.cli(GATE + " --baseline b.yaml", 0)
        failing = without_autogen(merging("m", {"spec": {"hostname": "{{ request.object.metadata.labels.team }}"}}))
        self.given([with_spec(failing, validationFailureAction="Audit")], workload())
        self.reported("team")

    def test_rejections_of_jobs_and_by_the_api_server(self):
        self.given([classic("no-jobs", "Job", validate={"deny": {}})], workload("CronJob"))
        self.reported("Jobs")
        self.given(FENCE, workload("StatefulSet", "a" * 60))
        self.reported("63")
        enforcing = obj(
            "v1", "Namespace", "shop", metadata={"labels": {"pod-security.kubernetes.io/enforce": "baseline"}}
        )
        self.given(FENCE, enforcing, workload(hostIPC=True))
        self.reported("PodSecurity")

    def test_a_limit_range_among_the_inputs_repairs_the_pod(self):
        limited = native("limited", "object.spec.containers.all(c, has(c.resources.limits))")
        self.given(limited, workload())
        self.reported()
        limits = {"limits": [{"type": "Container", "default": {"memory": "1Gi"}}]}
        self.given(limited, workload(), obj("v1", "LimitRange", "l", metadata={"namespace": "shop"}, spec=limits))
        self.silent()

    def test_a_missing_input_is_no_rejection(self):
        selector = {"namespaceSelector": {"matchLabels": {"tier": "a"}}}
        context = [{"name": "c", "configMap": {"name": "c", "namespace": "shop"}}]
        with_params = with_spec(FENCE[0], paramKind={"apiVersion": "v1", "kind": "ConfigMap"})
        lacking = [
            [with_spec(FENCE[0], matchConstraints=POD_RULES | selector), FENCE[1]],
            [without_autogen(classic("c", context=context, validate=deny("{{ c.data.a }}", "Equals", "a")))],
            [without_autogen(classic("c", exclude={"any": [{"resources": selector}]}, validate={"deny": {}}))],
            [without_autogen(SIGNED)],
        ]
        for reference in {"name": "c"}, {"selector": {}}:
            lacking.append(
                [SHOP, with_params, with_spec(FENCE[1], paramRef=reference | {"parameterNotFoundAction": "Deny"})]
            )
        for policies in lacking:
            self.given(policies, BAD)
            self.silent(gate=1)
            self.given(policies + native("other", NO_PID), BAD)
            self.cli(APPLY, 3, "rejected by other\n")
        may_repair = classic(
            "m", context=context, mutate={"patchStrategicMerge": {"spec": {"hostPID": "{{ c.data.a }}"}}}
        )
        self.given([*FENCE, without_autogen(may_repair)], BAD)
        self.silent(gate=1)
        self.given(native("careless", "object.spec.hostname == 'a'"), SHOP, workload())
        self.reported("no such key")

    def test_only_the_flag_contacts_a_service(self):
        calls = []

        class Service(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                calls.append(self.path)
                self.send_response(200)
                self.end_headers()
                self.wfile.write(b'{"a": "no"}')

        server = http.server.HTTPServer(("127.0.0.1", 0), Service)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        host = f"127.0.0.1:{server.server_port}"
        context = [{"name": "c", "apiCall": {"method": "GET", "service": {"url": f"http://{host}/ask"}}}]
        self.given([without_autogen(classic("c", context=context, validate=deny("{{ c.a }}", "Equals", "no")))], BAD)
        self.cli(f"{APPLY} --allow-http {host}", 3, absent=REJECTED)
        self.assertEqual(calls, [])
        self.cli(f"{GATE} --allow-http {host}", 1, "fail: 1")
        self.assertEqual(calls, ["/ask"])

    def test_a_finding_points_to_the_item_of_the_template(self):
        patch = json.dumps([{"op": "add", "path": "/spec/containers/0", "value": {"name": "proxy", "image": "p:1"}}])
        injects = without_autogen(classic("inject", mutate={"patchesJson6902": patch}))
        self.given([*FAMILIES[0], injects], workload("CronJob", containers=containers("a:latest", "b:1")))
        self.cli(GATE, 1, "spec.jobTemplate.spec.template.spec.containers[0].image", absent="mutated")

    def test_a_baseline_or_an_ignore_hides_no_new_violation(self):
        for policies in FAMILIES:
            kind = self.random.choice(KINDS)
            self.given(policies, workload(kind, containers=containers("a:latest", "b:1")))
            self.cli(GATE + " --baseline b.yaml --update-baseline", 0)
            for image, status in ("b:2", 0), ("b:latest", 1):
                self.given(policies, workload(kind, containers=containers("a:latest", image)))
                self.cli(GATE + " --baseline b.yaml", status)
                ignore = "a:latest  # portcullis:ignore tagged because it is old"
                self.write("r.yaml", self.read("r.yaml").replace("a:latest", ignore))
                self.cli(GATE + " --allow-ignores", status)
            self.cli(GATE + " --all-violations", 1, "fail: 2")

    def test_an_unknown_flux_variable_leaves_the_pod_unchecked(self):
        self.given(native("registry", "object.spec.containers.all(c, c.image.startsWith('ours/'))"))
        self.write("repo/app/web.yaml", workload(image="${IMAGE}"))
        spec = {"path": "./app", "postBuild": {"substituteFrom": [{"kind": "ConfigMap", "name": "elsewhere"}]}}
        self.write("repo/flux.yaml", obj("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "app", spec=spec))
        self.cli("apply p.yaml -r repo", 3, absent=REJECTED)
        self.cli("apply p.yaml -r repo --check-pods --strict", 3, "${IMAGE} is unknown")

    def test_diff_and_explain(self):
        self.given(FENCE, BAD, pod("probe"))
        self.write("old.yaml", *native("fence", "true"))
        self.cli("diff old.yaml p.yaml -r r.yaml", 0, "1 workload could no longer replace its Pods", "fence: ")
        found = json.loads(self.cli("diff old.yaml p.yaml -r r.yaml -o json", 0))["workloads"]
        self.assertEqual([one["resource"] for one in found], ["Deployment/shop/web"])
        self.cli("diff p.yaml p.yaml -r r.yaml", 0, absent="workload")
        self.cli("explain p.yaml -r r.yaml", 0, absent="Pod/shop/web")
        self.cli("explain p.yaml -r r.yaml --check-pods", 1, "fence on Pod/shop/web-")
        self.cli(GATE + " --why fence", 1, "why: fence on Pod/shop/web-")
