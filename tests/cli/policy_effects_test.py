"""The log names each policy that changes an object and each exception that applies, and a metric counts the denials."""

import contextlib
import itertools
import json
import re

from scenario import POD_RULES, classic, dump, obj, pod, validating
from standalone import Server, post, wait_for

CEL = "policies.kyverno.io/v1"
CHANGED, EXEMPTED = "a policy changed an object", "an exception applied"
NUMBERS = itertools.count()


def sets_label(name, value="hunter2", kind="MutatingPolicy", version=CEL, **spec):
    expression = f"Object{{metadata: Object.metadata{{labels: {{'{name}': {value!r}}}}}}}"
    return mutates(name, expression, kind, version, **spec)


def mutates(name, expression, kind="MutatingPolicy", version=CEL, **spec):
    mutations = [{"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": expression}}]
    return obj(version, kind, name, spec={"matchConstraints": POD_RULES, "mutations": mutations} | spec)


def exception(name, policy, kind="ValidatingPolicy", **spec):
    spec = {
        "policyRefs": [{"name": policy, "kind": kind}],
        "matchConditions": [{"name": "c", "expression": f"object.metadata.name == '{name}'"}],
    } | spec
    return obj(CEL, "PolicyException", name, metadata={"namespace": "ops"}, spec=spec)


def with_spec(policy, **spec):
    return policy | {"spec": policy["spec"] | spec}


class Webhook(Server):
    def __init__(self, *documents, options=()):
        super().__init__(f"effects-{next(NUMBERS)}", {"all": dump(*documents)}, "--exception-namespace=ops", *options)

    def send(self, part, subject, times=1, **fields):
        request = {
            "uid": "1",
            "operation": "CREATE",
            "kind": {"group": "", "version": "v1", "kind": "Pod"},
            "resource": {"group": "", "version": "v1", "resource": "pods"},
            "namespace": "shop",
            "name": subject["metadata"].get("name", ""),
            "object": subject,
            "userInfo": {"username": "ann"},
        } | fields
        body = json.dumps({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request})
        with self.connection() as connection:
            return [json.loads(post(connection, body, f"/admit/{part}")[1])["response"] for _ in range(times)][-1]

    def lines(self, message):
        """Waits for a line that follows all earlier ones, so that a missing line is really missing."""
        marker = f"marker-{next(NUMBERS)}"
        self.send("validate", pod(), uid=marker, operation="NONE")

        def is_logged():
            with contextlib.suppress(ValueError):  # the last line may be incomplete
                return any(event.get("uid") == marker for event in self.events())

        assert wait_for(is_logged)
        return [event for event in self.events() if event["message"] == message]

    def denials(self):
        found = re.findall(r'^portcullis_policy_denials_total\{.*policy="(.*)"\} (\d+)', self.get("/metrics")[1], re.M)
        return {policy: int(count) for policy, count in found if count != "0"}


def test_changes_are_logged_without_values():
    native = "admissionregistration.k8s.io/v1"
    policies = [
        sets_label("cel"),
        sets_label("present"),
        sets_label("skipped", matchConditions=[{"name": "c", "expression": "false"}]),
        sets_label("native", kind="MutatingAdmissionPolicy", version=native, reinvocationPolicy="Never"),
        obj(native, "MutatingAdmissionPolicyBinding", "native", spec={"policyName": "native"}),
        classic("classic", mutate={"patchStrategicMerge": {"metadata": {"labels": {"classic": "hunter2"}}}}),
        classic("idle", mutate={"patchStrategicMerge": {"metadata": {"labels": {"+(present)": "other"}}}}),
    ]
    with Webhook(*policies) as server:
        subject = pod() | {"metadata": {"generateName": "web-\n", "labels": {"present": "hunter2"}}}
        assert server.send("mutate", subject)["patch"]
        lines = server.lines(CHANGED)
        assert sorted(line["policy"] for line in lines) == ["cel", "classic", "native"]
        for line in lines:
            assert line.items() >= {"kind": "Pod", "namespace": "shop", "generateName": "web-\n", "user": "ann"}.items()
            assert line["dryRun"] is False
        assert "hunter2" not in server.log()


def test_a_change_that_is_not_sent_is_not_logged():
    updates = {"resourceRules": [POD_RULES["resourceRules"][0] | {"operations": ["CREATE", "UPDATE"]}]}
    policies = [
        sets_label("label", matchConstraints=updates),
        mutates("spec", "Object{spec: Object.spec{hostname: 'a'}}", matchConstraints=updates),
        mutates("broken", "Object{spec: Object.spec{subdomain: object.spec.subdomain}}"),
    ]
    with Webhook(*policies) as server:
        assert not server.send("mutate", pod())["allowed"]
        assert server.lines(CHANGED) == []
        relabelled = pod() | {"metadata": {"name": "web", "labels": {"a": "b"}}}
        assert server.send("mutate", relabelled, operation="UPDATE", oldObject=pod())["patch"]
        assert [line["policy"] for line in server.lines(CHANGED)] == ["label"]


def test_exceptions_are_logged():
    two_rules = classic("classic", validate={"pattern": {"spec": {"=(hostIPC)": False}}})
    two_rules["spec"]["rules"].append(two_rules["spec"]["rules"][0] | {"name": "other"})
    of_classic = {
        "exceptions": [{"policyName": "classic", "ruleNames": ["*"]}],
        "match": {"any": [{"resources": {"kinds": ["Pod"], "names": ["old"]}}]},
    }
    containers = exception("mesh", "containers:no-proxy")
    containers["metadata"]["annotations"] = {
        "portcullis/containers": "proxy=mesh.example/proxy",
        "portcullis/namespaces": "shop",
    }
    documents = [
        validating("no-pid", "!has(object.spec.hostPID) || 'pid' in exceptions.allowedValues"),
        validating("no-proxy", "object.spec.containers.all(c, c.name != 'proxy')"),
        sets_label("label"),
        two_rules,
        exception("whole", "no-pid"),
        exception("values", "no-pid", allowedValues=["pid"]),
        exception("expired", "no-pid", expiresAt="2001-01-01T00:00:00Z"),
        exception("unchanged", "label", "MutatingPolicy"),
        containers,
        obj("kyverno.io/v2", "PolicyException", "old", metadata={"namespace": "ops"}, spec=of_classic),
    ]
    with Webhook(*documents) as server:
        for name in ("whole", "values", "expired", "other"):
            assert server.send("validate", pod(name, hostPID=True))["allowed"] == (name in ("whole", "values"))
        assert server.send("validate", pod("old", hostIPC=True), dryRun=True)["allowed"]
        assert "patch" not in server.send("mutate", pod("unchanged"))
        meshed = pod("mesh")
        meshed["spec"]["containers"].append({"name": "proxy", "image": "mesh.example/proxy:1"})
        assert server.send("validate", meshed)["allowed"]
        assert [(one["exception"], one["policy"], one["name"], one["dryRun"]) for one in server.lines(EXEMPTED)] == [
            ("ops/whole", "no-pid", "whole", False),
            ("ops/values", "no-pid", "values", False),
            ("ops/old", "classic", "old", True),
            ("ops/unchanged", "label", "unchanged", False),
            ("ops/mesh", "no-proxy", "mesh", False),
        ]


def test_a_flood_hides_no_other_line():
    rare = sets_label("rare", matchConditions=[{"name": "c", "expression": "object.metadata.name == 'rare'"}])
    documents = [sets_label("busy"), rare, validating("p", "false"), exception("a", "p"), exception("b", "p")]
    with Webhook(*documents) as server:
        server.send("mutate", pod(), times=1000)
        server.send("mutate", pod("rare"))
        server.send("validate", pod("a"), times=1000, dryRun=True)
        server.send("validate", pod("a"))
        server.send("validate", pod("b"), dryRun=True)
        changes, exemptions = server.lines(CHANGED), server.lines(EXEMPTED)
        assert changes[-1]["policy"] == "rare" or changes[-2]["policy"] == "rare"
        assert [(line["name"], line["dryRun"]) for line in exemptions[-2:]] == [("a", False), ("b", True)]
        omitted = server.metric("portcullis_log_lines_omitted_total")
        assert omitted > 0
        assert len(changes) + len(exemptions) + omitted == 2004


def test_only_real_denials_are_counted():
    no_pid = {"pattern": {"spec": {"=(hostPID)": False}}}
    two_rules = classic("two-rules", validate=no_pid)
    two_rules["spec"]["rules"].append(two_rules["spec"]["rules"][0] | {"name": "other"})
    fails = "object.spec.hostname == 'a' || !has(object.spec.hostPID)"
    policies = [
        validating("denies", "!has(object.spec.hostPID)"),
        validating("fails", fails),
        with_spec(validating("fails-open", fails), failurePolicy="Ignore"),
        with_spec(validating("audits", "false"), validationActions=["Audit", "Warn"]),
        validating("passes", "true"),
        two_rules,
        classic("classic-audit", validate=no_pid | {"failureAction": "Audit"}),
        mutates("broken", "Object{spec: Object.spec{subdomain: object.spec.subdomain}}"),
        mutates("broken-open", "Object{spec: Object.spec{subdomain: object.spec.subdomain}}", failurePolicy="Ignore"),
    ]
    with Webhook(*policies) as server:
        assert server.send("validate", pod())["allowed"]
        assert not server.send("validate", pod(hostPID=True), dryRun=True)["allowed"]
        assert server.denials() == {}
        assert re.search(r'^portcullis_policy_denials_total\{.*policy="denies"\} 0$', server.get("/metrics")[1], re.M)
        server.send("validate", pod(hostPID=True), times=2)
        server.send("mutate", pod())
        assert server.denials() == {"denies": 2, "fails": 2, "two-rules": 2, "broken": 1}


def test_an_observer_has_no_effects():
    with Webhook(sets_label("label"), validating("p", "false"), exception("a", "p"), options=["--observe"]) as server:
        for part, name in (("mutate", "web"), ("validate", "web"), ("validate", "a")):
            assert server.send(part, pod(name))["allowed"]
        assert (server.lines(CHANGED), server.lines(EXEMPTED), server.denials()) == ([], [], {})
