"""With --check-pods, a workload's Pod is judged like a Pod that the user wrote (docs/internals/shortcuts.md)."""

import copy
import json

from policy_samples import PODS_ONLY, merging, with_spec
from scenario import POD_RULES, ROUNDS, Scenario, classic, native, obj, pod, validating
from workload_samples import KINDS, containers, without_autogen, workload

APPLY = "apply p.yaml -r r.yaml"
GATE = APPLY + " --check-pods"
SHOP = {"namespace": "shop"}
TAGGED = "object.spec.containers.all(c, !c.image.endsWith(':latest'))"
SMALL = {"requests": {"cpu": "100m"}, "limits": {"cpu": "200m"}}


def resources(**sides):
    return lambda spec: spec["containers"][0].update(resources=sides)


def setting(**fields):
    return lambda spec: spec.update(fields)


def image(name):
    return lambda spec: spec["containers"][0].update(image=name)


def sidecar(name, **fields):
    value = {"name": name, "image": "ours/side:1", "resources": SMALL} | fields
    policy = classic(
        name, mutate={"patchesJson6902": json.dumps([{"op": "add", "path": "/spec/containers/-", "value": value}])}
    )
    condition = {"key": "{{ request.object.spec.schedulerName }}", "operator": "Equals", "value": name}
    policy["spec"]["rules"][0]["preconditions"] = {"all": [condition]}
    return without_autogen(policy)


def cpu(request, limit):
    return resources(requests={"cpu": request}, limits={"cpu": limit})


def starting(request, **fields):
    amounts = {"requests": {"cpu": request}, "limits": {"cpu": request}}
    return setting(initContainers=[{"name": "first", "image": "ours/first:1", "resources": amounts} | fields])


NO_TOKEN = {"automountServiceAccountToken": False}
LIMITS = [
    {"type": "Container", "default": {"memory": "512Mi"}, "min": {"cpu": "50m"}, "maxLimitRequestRatio": {"cpu": "4"}},
    {"type": "Pod", "max": {"cpu": "2"}},
]
CLUSTER = [
    obj("v1", "Namespace", "shop"),
    obj("v1", "LimitRange", "sizes", metadata=SHOP, spec={"limits": LIMITS}),
    obj("v1", "ResourceQuota", "all", metadata=SHOP, spec={"hard": {"limits.cpu": "9000", "memory": "9000Gi"}}),
    obj("scheduling.k8s.io/v1", "PriorityClass", "high", value=1000),
    obj("node.k8s.io/v1", "RuntimeClass", "safe", handler="safe", scheduling={"nodeSelector": {"pool": "safe"}}),
]
POLICIES = [
    *native("registry", "object.spec.containers.all(c, c.image.startsWith('ours/'))"),
    merging("secure", {"metadata": {"labels": {"+(pod-security.kubernetes.io/enforce)": "baseline"}}}, "Namespace"),
    sidecar("helper"),
    sidecar("foreign", image="theirs/side:1"),
]
# Changes of a Pod's spec that keep it from being created in CLUSTER, and harmless ones that look like them.
FATAL = {
    "registry": image("theirs/app:1"),
    "line-break": image("ours/app:1\n"),
    "above-default": resources(requests={"cpu": "100m", "memory": "1Gi"}, limits={"cpu": "200m"}),
    "below-minimum": cpu("40m", "100m"),
    "above-ratio": cpu("100m", "401m"),
    "above-pod": cpu("1", "2001m"),
    "sidecar-sum": starting("1900m", restartPolicy="Always"),
    "no-limit": resources(requests={"cpu": "100m"}),
    "priority": setting(priorityClassName="high", priority=0),
    "runtime": setting(runtimeClassName="safe", nodeSelector={"pool": "fast"}),
    "node-and-gate": setting(nodeName="a", schedulingGates=[{"name": "a"}]),
    "host-pid": setting(hostPID=True),
    "added-twice": setting(schedulerName="helper"),
    "foreign-sidecar": setting(schedulerName="foreign", **NO_TOKEN),
}
HARMLESS = {
    "upgrade": image("ours/app:2"),
    "below-default": resources(requests={"cpu": "100m", "memory": "256Mi"}, limits={"cpu": "200m"}),
    "at-minimum": cpu("50m", "200m"),
    "at-pod": cpu("1", "2"),
    "init-alone": starting("1900m"),
    "same-priority": setting(priorityClassName="high", priority=1000),
    "same-runtime": setting(runtimeClassName="safe", nodeSelector={"pool": "safe"}),
    "node": setting(nodeName="a"),
}


def spec_with(*changes):
    spec = {"containers": [{"name": "app", "image": "ours/app:1", "resources": copy.deepcopy(SMALL)}]}
    for change in changes:
        change(spec)
    return spec


def manifest(kind, name, spec):
    return pod(name, **spec) | {"metadata": {"name": name} | SHOP} if kind == "Pod" else workload(kind, name, **spec)


class PredictedPods(Scenario):
    def given(self, policies, *manifests):
        self.write("p.yaml", *policies)
        self.write("r.yaml", *manifests)

    def failures(self, command, status=None):
        results = json.loads(self.cli(command + " -o json", status))["results"]
        return [row for row in results if row["result"] in ("fail", "error")]

    def failing(self, command):
        return {row["resource"]["name"] for row in self.failures(command)}

    def test_drawn_workloads_fail_if_and_only_if_their_pods_would_be_rejected(self):
        changes = FATAL | HARMLESS
        for _ in range(ROUNDS):
            kinds = {name: self.random.choice(KINDS) for name in changes}
            flags = self.random.choice(["", " --validate strict", " --threads 3"])
            for drawn in kinds, dict.fromkeys(changes, "Pod"):
                # Each violates the level `restricted` from the start, which the baseline accepts.
                self.given(POLICIES, *CLUSTER, *(manifest(drawn[name], name, spec_with()) for name in changes))
                excused = f"{GATE}{flags} --pss restricted --baseline b.yaml"
                self.cli(excused + " --update-baseline", 0)
                self.cli(excused, 0)
                edited = [manifest(drawn[name], name, spec_with(change)) for name, change in changes.items()]
                self.given(POLICIES, *CLUSTER, *edited)
                self.assertEqual(self.failing(GATE + flags), set(FATAL), (flags, drawn))
                # A new container is a new violation of `restricted`.
                self.assertEqual(self.failing(excused) - {"init-alone"}, set(FATAL), (flags, drawn))

    def test_a_violation_of_the_template_is_reported_once(self):
        both = native(
            "tagged",
            "(object.kind == 'Pod' ? dyn(object) : dyn(object).spec.template).spec.containers.all(c, !c.image.endsWith(':latest'))",
        )
        rules = POD_RULES["resourceRules"] + [
            {"apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["*"]}
        ]
        both[0] = with_spec(both[0], matchConstraints={"resourceRules": rules})
        families = {
            "classic": [classic("tagged", validate={"pattern": {"spec": {"containers": [{"image": "!*:latest"}]}}})],
            "cel": [validating("tagged", "!has(object.spec.hostname) || object.spec.hostname != 'a'", TAGGED)],
            "native": both,
        }
        for family, policies in families.items():
            kinds = KINDS[:4] if family == "native" else KINDS[:6]
            images = [self.random.sample(["a:latest", "b:1", "c:latest"], k=2) for _ in kinds]
            manifests = [workload(kind, kind.lower(), containers=containers(*two)) for kind, two in zip(kinds, images)]
            for extra, is_new in ("ours/side:1", False), ("ours/side:latest", True):
                changed = copy.deepcopy(manifests)
                for one in changed:
                    template = one["spec"].get("jobTemplate", one)["spec"]["template"]
                    template["spec"] |= {"schedulerName": "helper"} | NO_TOKEN
                self.given([*policies, sidecar("helper", image=extra)], *changed)
                for flags in "", " --all-violations":
                    own = self.failures(APPLY + flags, 1)
                    added = [row for row in self.failures(GATE + flags, 1) if row not in own]
                    self.assertEqual(len(added), len(kinds) * is_new, (family, flags, added))
                self.cli(APPLY + " --baseline b.yaml --update-baseline", 0)
                self.cli(GATE + " --baseline b.yaml", int(is_new))

    def test_the_standards_and_validation_report_a_template_once(self):
        manifests = [workload(kind, kind.lower(), hostPID=True, dnsPolicy="Wrong") for kind in KINDS]
        self.write("r.yaml", *manifests)
        command = "apply --pss restricted -r r.yaml --validate strict --all-violations"
        self.assertEqual(self.failures(command + " --check-pods", 1), self.failures(command, 1))
        self.write("r.yaml", workload(dnsPolicy="Wrong"))
        self.cli("apply --pss baseline -r r.yaml", 0, "rejects the object")
        self.cli("apply --pss baseline -r r.yaml --check-pods", 1, "fail: 1", absent="rejects the object")

    def test_the_standards_see_an_injected_container(self):
        self.given(
            [sidecar("helper", securityContext={"privileged": True})], workload(schedulerName="helper", **NO_TOKEN)
        )
        self.cli(APPLY + " --pss baseline", 0)
        self.cli(GATE + " --pss baseline", 1, "pss-privileged", "its Pods would be rejected")

    def test_a_cronjob_has_a_job_and_a_pod(self):
        labelled = workload("CronJob")
        labelled["spec"]["jobTemplate"]["spec"]["template"]["metadata"]["labels"]["job-name"] = "other"
        self.given(native("any", "true"), labelled)
        self.cli(GATE, 1, "its Jobs would be rejected")
        self.given([classic("no-jobs", "Job", validate={"deny": {}}), *native("tagged", TAGGED)], workload("CronJob"))
        self.cli(GATE + " --baseline b.yaml --update-baseline", 0)
        self.write("r.yaml", workload("CronJob", image="a:latest"))
        self.cli(GATE + " --baseline b.yaml", 1, "its Pods would be rejected")

    def test_only_a_quota_without_scopes_requires_resources(self):
        for scopes, status in ({}, 1), ({"scopes": ["Terminating"]}, 0):
            quota = obj("v1", "ResourceQuota", "q", metadata=SHOP, spec={"hard": {"cpu": "1", "pods": "0"}} | scopes)
            self.given(native("any", "true"), quota, workload())
            self.cli(GATE, status, *["must specify cpu for: app"] * status)
            self.given(native("any", "true"), quota, workload(containers=spec_with()["containers"]))
            self.cli(GATE, 0)

    def test_an_unknown_bound_rejects_nothing(self):
        limits = [{"type": "Container", "max": {"memory": "${MOST}"}}]
        self.write("p.yaml", *native("any", "true"))
        sized = spec_with(resources(limits={"memory": "1Gi"}))
        self.write(
            "repo/app/all.yaml", workload(**sized), obj("v1", "LimitRange", "l", metadata=SHOP, spec={"limits": limits})
        )
        spec = {"path": "./app", "postBuild": {"substituteFrom": [{"kind": "ConfigMap", "name": "elsewhere"}]}}
        self.write("repo/flux.yaml", obj("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "app", spec=spec))
        self.cli("apply p.yaml -r repo --check-pods", 0, "MOST")
        self.cli("apply p.yaml -r repo --check-pods --flux-var MOST=512Mi", 1, "maximum memory usage per Container")

    def test_policies_see_a_namespace_with_its_mutations(self):
        label = merging("label", {"metadata": {"labels": {"tier": "locked"}}}, "Namespace")
        unlocked = "?metadata.?labels.?tier.orValue('') != 'locked'"
        for expression in (
            "dyn(namespaceObject)." + unlocked,
            "dyn(resource.Get('v1', 'namespaces', '', 'shop'))." + unlocked,
            "size(dyn(resource.List('v1', 'namespaces', '', {'tier': 'locked'})).items) == 0",
        ):
            policy = with_spec(validating("open", expression), autogen=PODS_ONLY, validationActions=["Deny"])
            self.given([label, policy], CLUSTER[0], workload(), manifest("Pod", "alone", {}))
            self.cli(APPLY, 0)
            self.assertEqual(self.failing(GATE), {"web", "alone"})
        # A Namespace that is only given for lookups exists already.
        self.write("r.yaml", workload())
        self.write("n.yaml", CLUSTER[0])
        self.cli(GATE + " --namespaces n.yaml", 0)

    def test_selectors_and_projections_see_the_mutations_of_a_namespace(self):
        label = merging("label", {"metadata": {"labels": {"tier": "locked"}}}, "Namespace")
        locked = "length([?metadata.labels.tier == 'locked'])"
        spec = {
            "kubernetesResource": {"version": "v1", "resource": "namespaces"},
            "projections": [{"name": "locked", "jmesPath": locked}],
        }
        entry = obj("kyverno.io/v2", "GlobalContextEntry", "all", spec=spec)
        deny = {"deny": {"conditions": {"any": [{"key": "{{ found }}", "operator": "GreaterThan", "value": 0}]}}}
        for source in (
            {"apiCall": {"urlPath": "/api/v1/namespaces?labelSelector=tier=locked", "jmesPath": "length(items)"}},
            {"apiCall": {"urlPath": "/api/v1/namespaces", "jmesPath": "items | " + locked}},
            {"globalReference": {"name": "all", "jmesPath": locked}},
            {"globalReference": {"name": "all.locked"}},
        ):
            policy = without_autogen(classic("open", context=[{"name": "found"} | source], validate=deny))
            self.given([label, policy, entry], CLUSTER[0], workload(), manifest("Pod", "alone", {}))
            self.cli(APPLY, 0)
            self.assertEqual(self.failing(GATE), {"web", "alone"}, source)

    def test_a_violation_that_cannot_be_listed_hides_none_that_a_controller_adds(self):
        """The result of a check that looks objects up cannot be taken apart, and a StatefulSet sets the hostname."""
        allowed = "resource.Get('v1', 'configmaps', 'shop', 'allowed').data"
        policy = validating("named", f"object.spec.hostname in {allowed}")
        data = obj("v1", "ConfigMap", "allowed", metadata=SHOP, data={"a": ""})
        for kind, findings in ("Deployment", 1), ("StatefulSet", 2):
            self.given([policy], data, workload(kind, hostname="b"))
            self.assertEqual(len(self.failures(GATE, 1)), findings, kind)

    def test_a_repaired_pod_gets_no_warning(self):
        enforcing = obj(
            "v1", "Namespace", "shop", metadata={"labels": {"pod-security.kubernetes.io/enforce": "baseline"}}
        )
        repair = without_autogen(merging("repair", {"spec": {"hostPID": False}}))
        self.given([repair, *native("any", "true")], enforcing, workload(hostPID=True))
        self.cli(GATE + " --validate strict --strict", 0)

    def test_the_flag_changes_no_printed_object(self):
        selected = merging("selected", {"metadata": {"labels": {"seen": "yes"}}})
        selector = {"matchLabels": {"pod-security.kubernetes.io/enforce": "baseline"}}
        selected["spec"]["rules"][0]["match"]["any"][0]["resources"]["namespaceSelector"] = selector
        manifests = [manifest(kind, kind.lower(), spec_with(FATAL["added-twice"])) for kind in ("Pod", "Deployment")]
        self.given([*POLICIES, selected], *CLUSTER, *manifests)
        printed = []
        for command, status in (APPLY, 0), (GATE, 1):
            self.cli(command + " -o out.yaml", status)
            printed.append(self.read("out.yaml"))
            (self.root / "out.yaml").unlink()
        self.assertEqual(printed[0], printed[1])
        self.assertEqual(printed[1].count("name: helper"), 1)
