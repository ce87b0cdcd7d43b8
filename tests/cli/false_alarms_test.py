"""A run neither fails on what a cluster accepts, nor passes on input that it has changed or not read."""

from gitops_test import flux
from policy_samples import HOST_PID, cel_exception, with_spec
from scenario import POD_RULES, Scenario, classic, dump, obj, pod, validating

TWICE = dump(pod()) + "  hostPID: false\n  hostPID: true\n"


class NoFalseAlarm(Scenario):
    def test_the_coming_end_of_an_exception_fails_nothing(self):
        exception = with_spec(cel_exception("object.metadata.name == 'web'"), expiresAt="2030-01-10T00:00:00Z")
        self.write("p.yaml", HOST_PID, exception)
        self.cli("check p.yaml --strict --now 2030-01-01T00:00:00Z", 0, "expires in 9 days")
        self.cli("check p.yaml --strict --now 2030-01-11T00:00:00Z", 1, "expired at")

    def test_a_repeated_key_in_a_manifest_has_its_last_value(self):
        self.write("p.yaml", HOST_PID)
        self.write("apps/pod.yaml", TWICE)
        for path in "apps", "apps/pod.yaml", "-":
            self.cli(f"apply p.yaml -r {path}", 1, "fail: 1", "already set", stdin=TWICE)
        result = {"policy": "p", "isValidatingPolicy": True, "kind": "Pod", "resources": ["web"], "result": "fail"}
        test = {"policies": ["p.yaml"], "resources": ["apps/pod.yaml"], "results": [result]}
        self.write("kyverno-test.yaml", obj("cli.kyverno.io/v1alpha1", "Test", "t", **test))
        self.cli("test .", 0, "already set")
        self.cli("test . --strict", 2, "already set")
        self.write("apps/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.cli("apply p.yaml -r apps", 2, "already set")

    def test_a_repeated_key_in_a_policy_or_exception_is_an_error(self):
        self.write("pod.yaml", pod(hostPID=True))
        self.write("p.yaml", dump(HOST_PID) + "  validations: [{expression: 'true'}]\n")
        self.cli("apply p.yaml -r pod.yaml", 2, "already set")
        self.write("p.yaml", HOST_PID)
        self.write("e.yaml", dump(cel_exception("false")) + "  matchConditions: []\n")
        for words in "-e e.yaml", "-r e.yaml --exceptions-within-resources":
            self.cli(f"apply p.yaml -r pod.yaml {words}", 2, "already set", absent="exempted: 1")

    def test_pod_security_is_skipped_for_an_unknown_variable(self):
        self.write("p.yaml", classic("pss", validate={"podSecurity": {"level": "baseline", "version": "latest"}}))
        self.write("repo/flux.yaml", flux(postBuild={"substituteFrom": [{"kind": "ConfigMap", "name": "absent"}]}))
        manifest = pod(
            securityContext={"sysctls": [{"name": "${A}", "value": "1"}], "seLinuxOptions": {"type": "${B}"}}
        )
        manifest["metadata"]["annotations"] = {"container.apparmor.security.beta.kubernetes.io/app": "${C}"}
        for privileged, status, text in (False, 0, "skip: 1"), (True, 1, "fail: 1"):
            context = {"capabilities": {"add": ["${D}"]}, "privileged": privileged}
            manifest["spec"]["containers"][0]["securityContext"] = context
            self.write("repo/apps/pod.yaml", manifest)
            self.cli("apply p.yaml -r repo", status, text)

    def test_a_template_may_offer_a_classic_or_a_cel_policy(self):
        either = (
            "{{- if .Values.cel }}\n" + dump(HOST_PID) + "{{- else }}\n" + dump(classic("p", validate={"deny": {}}))
        )
        for cel in True, False:
            self.chart("policies", either + "{{- end }}\n", cel=cel)
            self.cli("check policies --render", 0, "1 policy", absent="not rendered")


class NoSilentPass(Scenario):
    def test_a_named_directory_is_read_beside_a_tracked_file(self):
        self.write("p.yaml", HOST_PID)
        self.git("init -q -b main")
        self.write("out/kept.yaml", pod("kept"))
        self.git("add --force out/kept.yaml")
        self.write("out/deep/web.yaml", pod(hostPID=True))
        for name, patterns in (".gitignore", "out/\n"), (".gitignore", "out/*\n"), ("out/.gitignore", "*\n"):
            self.write(name, patterns)
            for path in "out", "'out/*/*.yaml'":
                self.cli(f"apply p.yaml -r {path}", 1, "fail: 1")
            self.cli("apply p.yaml -r .", 0, "pass: 1")
            (self.root / name).unlink()
        self.write(".gitignore", "web.yaml\n")
        self.cli("apply p.yaml -r out", 0, "pass: 1")

    def test_an_update_or_deletion_keeps_the_deletion_timestamp(self):
        rules = [POD_RULES["resourceRules"][0] | {"operations": ["CREATE", "UPDATE", "DELETE"]}]
        policy = validating("p", "![object, oldObject].exists(o, o != null && has(o.metadata.deletionTimestamp))")
        self.write("p.yaml", with_spec(policy, matchConstraints={"resourceRules": rules}))
        metadata = {"name": "web", "deletionTimestamp": "2026-01-01T00:00:00Z", "finalizers": ["example.com/a"]}
        self.write("pod.yaml", pod() | {"metadata": metadata})
        for words, status in ("CREATE", 0), ("UPDATE", 1), ("UPDATE --old pod.yaml", 1), ("DELETE", 1):
            self.cli(f"apply p.yaml -r pod.yaml --operation {words}", status)

    def test_a_pod_gets_a_limit_as_its_version_gives_it(self):
        limited = {"name": "app", "image": "app:1", "resources": {"limits": {"memory": "1Gi", "cpu": "1"}}}
        resources = {"requests": {"memory": "1Gi"}}
        for field, version, init, status in (
            ("limits.memory", "1.38", limited, 0),
            ("limits.memory", "1.38", {"image": "app:1"}, 1),
            ("limits.memory", "1.36", limited, 1),
            ("requests.cpu", "1.38", limited, 0),
            ("requests.cpu", "1.36", limited, 1),
        ):
            self.write("p.yaml", validating("p", f"object.spec.?resources.{field}.hasValue()"))
            self.write(
                "pod.yaml", pod(resources=resources, containers=[limited], initContainers=[init | {"name": "i"}])
            )
            self.cli(f"apply p.yaml -r pod.yaml --kubernetes-version {version}", status)
