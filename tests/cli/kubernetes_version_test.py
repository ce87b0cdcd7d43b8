"""--kubernetes-version decides the APIs, fields, rules, CEL libraries and Pod Security version."""

import shutil
import sys

from scenario import BINARY, ROOT, Scenario, classic, deployment, native, obj, pod

sys.path.insert(0, str(ROOT / "tests/record"))
import version_cases

SERVICE = obj("v1", "Service", "1web", spec={"ports": [{"port": 80}]})


class Versions(Scenario):
    def statuses(self, command: str, expected: dict[int, int], *documents: object) -> None:
        self.write("a.yaml", *documents)
        for minor, status in expected.items():
            self.cli(f"{command} a.yaml --kubernetes-version 1.{minor}", status)

    def test_flag_and_key(self) -> None:
        self.write("a.yaml", SERVICE)
        self.cli("validate a.yaml --kubernetes-version 1.29", 2, "1.30, 1.31", "1.38")
        self.cli("validate a.yaml --kubernetes-version v1.34.2-eks-1", 1)
        self.write("portcullis.yaml", {"kubernetesVersion": "1.34"})
        self.cli("validate a.yaml", 1)
        self.cli("validate a.yaml --kubernetes-version 1.37", 0)
        self.write("policy.yaml", *native("a", "[2, 1].sort() == [1, 2]"))
        self.cli("check policy.yaml", 2, "sort")
        self.cli("convert policy.yaml --kubernetes-version 1.3", 2, "the known ones are")
        self.cli("cel eval '[2, 1].sort()'", 1, "sort")
        self.cli("cel eval '[2, 1].sort()' --kubernetes-version 1.37", 0)
        self.write("portcullis.yaml", {"kubernetesVersion": "1.3"})
        for command in "validate a.yaml", "check policy.yaml", "test .", "pss baseline":
            self.cli(command, 2, "portcullis.yaml:1:1", "the known ones are")

    def test_apply_warns_of_a_removed_api(self) -> None:
        self.write(
            "a.yaml",
            pod(),
            obj(
                "flowcontrol.apiserver.k8s.io/v1beta3",
                "FlowSchema",
                "a",
                spec={"priorityLevelConfiguration": {"name": "a"}},
            ),
        )
        self.cli("apply -r a.yaml --kubernetes-version 1.30", 0, "use flowcontrol.apiserver.k8s.io/v1 FlowSchema")

    def test_validate_is_strict_by_configuration(self) -> None:
        self.write("a.yaml", pod(), obj("example.com/v1", "Widget", "a"))
        self.cli("validate a.yaml", 0)
        self.write("portcullis.yaml", {"strict": True})
        self.cli("validate a.yaml", 3, "missing-schemas")

    def test_recorded_verdicts(self) -> None:
        objects, recorded = version_cases.load(), version_cases.recorded()
        self.assertEqual(len(recorded), 8)
        for version, letters in recorded.items():
            ours = version_cases.verdicts(BINARY, int(version.partition(".")[2]), objects)
            wrong = [
                (one, errors)
                for one, errors, letter in zip(objects, ours, letters, strict=True)
                if letter == ("y" if errors else "n")
            ]
            self.assertEqual(wrong, [], version)

    def test_rules(self) -> None:
        peers = [{"from": [{"ipBlock": {"cidr": "192.168.1.10/24"}}]}]
        self.statuses(
            "validate", {34: 0, 37: 1}, obj("networking.k8s.io/v1", "NetworkPolicy", "a", spec={"ingress": peers})
        )
        self.statuses(
            "validate", {30: 1, 32: 0}, pod(containers=[{"name": "a", "image": "a", "env": [{"name": "Log:Level"}]}])
        )
        self.statuses("validate", {30: 1, 33: 0}, pod(dnsConfig={"searches": ["_a.local"]}))
        self.statuses(
            "validate", {33: 1, 34: 0}, pod(containers=[{"name": "a", "image": "a", "restartPolicy": "Never"}])
        )
        self.statuses(
            "validate",
            {33: 1, 34: 0},
            obj("v1", "Service", "a", spec={**SERVICE["spec"], "trafficDistribution": "PreferSameNode"}),
        )
        self.statuses("validate", {36: 1, 37: 0}, pod(securityContext={"seLinuxChangePolicy": "MountOption"}))
        self.statuses("validate", {33: 0, 34: 1}, {**deployment(image=""), "kind": "StatefulSet"})
        rule = {"action": "RestartAllContainers", "exitCodes": {"operator": "In", "values": [1]}}
        self.statuses(
            "validate",
            {35: 1, 36: 0},
            pod(containers=[{"name": "a", "image": "a", "restartPolicy": "Never", "restartPolicyRules": [rule]}]),
        )
        scaler = {"maxReplicas": 2, "scaleTargetRef": {"kind": "Deployment", "name": "a"}}
        self.statuses("validate", {33: 0, 34: 1}, obj("autoscaling/v2", "HorizontalPodAutoscaler", "a", spec=scaler))

    def test_fields(self) -> None:
        self.statuses("validate", {30: 1, 34: 0, 37: 0}, pod(volumes=[{"name": "a", "image": {"reference": "a"}}]))
        self.cli("validate a.yaml --kubernetes-version 1.30", 1, "added in Kubernetes 1.31")
        self.statuses("validate --strict", {32: 3, 33: 0}, pod(hostUsers=False))

    def test_features_that_are_on_in_1_38(self) -> None:
        stateful = {**deployment(), "kind": "StatefulSet"}
        stateful["spec"]["updateStrategy"] = {"type": "Recreate"}
        self.statuses("validate --strict", {37: 1, 38: 0}, stateful)
        self.cli("validate a.yaml --strict", 0)
        self.statuses("validate --strict", {37: 3, 38: 0}, pod(volumes=[{"name": "a", "emptyDir": {"mode": 0o1777}}]))
        self.write("a.yaml", pod(containers=[{"name": "a", "image": "a", "hostCgroupNamespace": True}]))
        self.cli("validate a.yaml --strict", 3, "Kubernetes 1.38 drops this field")

    def test_a_dropped_field_of_a_partly_validated_kind_gets_a_warning(self) -> None:
        registrations = [{"name": "disk.example.com", "nodeID": "a"}]
        spec = {"drivers": [], "driverRegistrations": registrations}
        self.write("a.yaml", obj("storage.k8s.io/v1", "CSINode", "a", spec=spec))
        self.cli("validate a.yaml", 0, "spec.driverRegistrations: Kubernetes 1.38 drops this field")
        self.cli("validate a.yaml --kubernetes-version 1.37", 1, "added in Kubernetes 1.38")
        self.write("a.yaml", obj("v1", "Node", "a", spec={"podPreemptionPolicy": {"disableResizePreemption": ["a/b"]}}))
        self.cli("validate a.yaml", 0, absent="drops this field")
        self.cli("validate a.yaml --kubernetes-version 1.37", 0, "Kubernetes 1.37 drops this field")

    def test_a_removed_api_keeps_its_schemas_and_defaults(self) -> None:
        spec = {"devices": {"requests": [{"name": "a", "deviceClassName": "a"}]}}
        self.write("a.yaml", obj("resource.k8s.io/v1beta1", "ResourceClaim", "a", spec=spec))
        policy, binding = native("a", "object.spec.devices.requests[0].count == 1")
        rule = {"apiGroups": ["resource.k8s.io"], "apiVersions": ["v1beta1"], "resources": ["resourceclaims"]}
        policy["spec"]["matchConstraints"] = {"resourceRules": [rule | {"operations": ["CREATE"]}]}
        self.write("policy.yaml", policy, binding)
        for flag in "--kubernetes-version 1.33", "--kubernetes-version 1.37", "":
            self.assertEqual([row[2] for row in self.verdicts(f"apply policy.yaml -r a.yaml {flag}", 0)], ["pass"])
        self.cli("validate a.yaml --kubernetes-version 1.37", 1, "does not serve it by default; use resource.k8s.io/v1")
        self.cli("validate a.yaml", 1, "Kubernetes 1.38 does not have it; use resource.k8s.io/v1")

    def test_a_new_expression_may_use_a_function_one_version_after_it_appears(self) -> None:
        self.statuses("check", {37: 2, 38: 0}, *native("a", "[1].includes(1)"))
        self.statuses("check", {38: 2}, *native("a", "cidr('10.0.0.0/8').isMask()"))
        for environment in "k8s", "k8s-new-1.38":
            self.cli(f"cel eval --env {environment} \"cidr('10.0.0.0/8').isMask()\"", 0, "true")
            self.cli(f"cel eval --env {environment} \"cidr('10.0.0.1/8').isMask()\"", 0, "false")

    def test_pod_security_checks_cgroups_in_every_version(self) -> None:
        safe = {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}, "runAsNonRoot": True}
        safe["seccompProfile"] = {"type": "RuntimeDefault"}
        plain = {"name": "a", "image": "a", "securityContext": safe}
        mounts = {
            mode: {"securityContext": safe | {"cgroupOptions": {"mountMode": mode}}}
            for mode in ("ReadWrite", "ReadOnly")
        }
        containers = {"host": {"hostCgroupNamespace": True}, "writes": mounts["ReadWrite"], "reads": mounts["ReadOnly"]}
        self.write("a.yaml", *(pod(name, containers=[plain | own]) for name, own in containers.items()))

        def failing(policies: str) -> list[str]:
            return sorted(name for _, name, result in self.verdicts(f"apply {policies} -r a.yaml") if result == "fail")

        for level, expected in ("baseline", ["host"]), ("restricted", ["host", "writes"]):
            for version in "v1.0", "v1.38", "latest":
                self.assertEqual(failing(f"--pss {level}:{version}"), expected)
                self.write("printed.yaml", self.cli(f"pss {level}:{version}", 0))
                self.assertEqual(failing("printed.yaml"), expected)
                for exclude, rest in ([], expected), ([{"controlName": "Host Namespaces"}], expected[1:]):
                    settings = {"level": level, "version": version, "exclude": exclude}
                    self.write("classic.yaml", classic("p", validate={"podSecurity": settings}))
                    self.assertEqual(failing("classic.yaml"), rest)
                    self.write("converted.yaml", self.cli("convert classic.yaml --max-objects 20", 0))
                    self.assertEqual(failing("converted.yaml"), rest)

    def test_a_baseline_outlives_the_rewording_of_an_error(self) -> None:
        shutil.copytree(ROOT / "tests/data/compatibility/reworded-08a60ba9", self.root, dirs_exist_ok=True)
        command = "validate new.yaml --crd crd.yaml --old old.yaml --baseline baseline.yaml --strict"
        self.cli(command, 0, "10 ignored", absent="warning")
        self.write("crd.yaml", self.read("crd.yaml").replace("minItems: 2", "minItems: 3"))
        self.cli(command, 1, "Too few: 1: must have at least 3 items", "9 ignored")

    def test_a_limit_range_counts_the_huge_pages_of_the_pod_itself(self) -> None:
        limits = obj("v1", "LimitRange", "a", spec={"limits": [{"type": "Pod", "max": {"hugepages-2Mi": "4Mi"}}]})
        workload = deployment()
        workload["spec"]["template"]["spec"]["resources"] = {"limits": {"memory": "1Gi", "hugepages-2Mi": "4Mi"}}
        self.write("policy.yaml", *native("a", "true"))
        self.statuses("apply policy.yaml --check-pods -r", {37: 1, 38: 0}, limits, workload)

    def test_apis(self) -> None:
        spec = {"priorityLevelConfiguration": {"name": "a"}}
        self.statuses(
            "validate", {30: 0, 32: 1}, obj("flowcontrol.apiserver.k8s.io/v1beta3", "FlowSchema", "a", spec=spec)
        )
        self.cli("validate a.yaml --kubernetes-version 1.30", 0, "use flowcontrol.apiserver.k8s.io/v1 FlowSchema")
        self.write("a.yaml", obj("resource.k8s.io/v1beta2", "DeviceClass", "a", spec={}))
        self.cli("validate a.yaml", 1, "does not serve it by default; use resource.k8s.io/v1")
        binding = obj(
            "admissionregistration.k8s.io/v1", "MutatingAdmissionPolicyBinding", "a", spec={"policyName": "a"}
        )
        self.statuses("validate", {34: 1, 36: 0}, binding)
        self.cli("check a.yaml --kubernetes-version 1.34", 2, "Kubernetes 1.34 does not have it")
        self.write("a.yaml", obj("v1", "Endpoints", "a"))
        self.cli("validate a.yaml --kubernetes-version 1.32", 0, absent="deprecated")
        self.cli("validate a.yaml --kubernetes-version 1.33", 0, "use discovery.k8s.io/v1 EndpointSlice")

    def test_cel_libraries(self) -> None:
        policy = native("a", "[2, 1].sort() == [1, 2]")
        self.statuses("validate", {34: 1, 35: 0}, *policy)
        self.statuses("check", {34: 2, 35: 0}, *policy)

    def test_pod_security(self) -> None:
        probe = {"tcpSocket": {"host": "a", "port": 80}}
        self.statuses("apply -r", {33: 0, 34: 1}, pod(containers=[{"name": "a", "image": "a", "livenessProbe": probe}]))
