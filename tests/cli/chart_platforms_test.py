"""What managed clusters need of the installations: a quota for the priority class, and egress. Only renders them. Needs helm and kubectl."""

import ipaddress
import json
import subprocess

from scenario import ROOT, Scenario

import yaml

PUBLIC = "203.0.113.1"
PODS = {"cidr": "10.128.0.0/14"}  # what a peer that selects all namespaces stands for


def objects(*command, stdin=""):
    text = subprocess.run(command, input=stdin, check=True, stdout=subprocess.PIPE, text=True).stdout
    return [item for item in yaml.load_all(text, yaml.CSafeLoader) if item]


def chart(**values):
    return objects("helm", "template", "portcullis", ROOT / "deploy/chart", "-f", "-", stdin=json.dumps(values))


def covers(block, address):
    inside = [
        ipaddress.ip_address(address) in ipaddress.ip_network(network)
        for network in [block["cidr"], *block.get("except", [])]
    ]
    return inside[0] and not any(inside[1:])


def allows(rule, address, port, protocol="TCP"):
    return any((item["port"], item.get("protocol", "TCP")) == (port, protocol) for item in rule["ports"]) and (
        "to" not in rule
        or any(covers(PODS if peer == {"namespaceSelector": {}} else peer["ipBlock"], address) for peer in rule["to"])
    )


def quota_classes(rendered):
    return [
        value
        for item in rendered
        if item["kind"] == "ResourceQuota"
        for value in item["spec"]["scopeSelector"]["matchExpressions"][0]["values"]
    ]


class Platforms(Scenario):
    def egress(self, rendered, allowed=(), blocked=()):
        policies = [item["spec"]["egress"] for item in rendered if item["kind"] == "NetworkPolicy"]
        self.assertTrue(policies)
        for rules in policies:
            self.assertEqual(
                [to for to in [*allowed, *blocked] if any(allows(rule, *to) for rule in rules)], list(allowed)
            )

    def test_defaults(self):
        for rendered in (chart(), objects("kubectl", "kustomize", ROOT / "deploy/cluster")):
            self.assertEqual(quota_classes(rendered), ["system-cluster-critical"])
            self.egress(
                rendered,
                [(PUBLIC, 443), (PUBLIC, 80), ("10.128.0.4", 5353, "UDP"), ("10.128.0.4", 5353)],
                [("169.254.169.254", 80), ("169.254.170.23", 80), ("fd00:ec2::254", 80), (PUBLIC, 5000)],
            )
            for port in (8053, "UDP"), (8053, "TCP"), (1053, "UDP"), (1053, "TCP"):
                self.egress(rendered, [("10.128.0.4", *port)], [(PUBLIC, *port)])

    def test_only_rules_about_pods_replace_the_spreading(self):
        def affinity(**values):
            return next(item for item in chart(**values) if item["kind"] == "Deployment")["spec"]["template"][
                "spec"
            ].get("affinity")

        nodes, pods = {"nodeAffinity": {"a": "b"}}, {"podAntiAffinity": {"a": "b"}}
        self.assertEqual(affinity(affinity=nodes), affinity() | nodes)
        self.assertEqual(affinity(affinity=pods), pods)
        self.assertIsNone(affinity(topologySpreadConstraints=[{"topologyKey": "rack"}]))

    def test_the_manuals_values_for_other_platforms(self):
        page = (ROOT / "docs/reference/platforms.md").read_text()
        section = page.split("### NetworkPolicy on other platforms")[1].split("\n##")[0]
        microk8s, clouds = (chart(**yaml.safe_load(block.split("```")[0])) for block in section.split("```yaml")[1:])
        self.egress(microk8s, [("10.0.0.1", 16443)])
        self.assertNotIn("ipBlock", str([item for item in clouds if item["kind"] == "NetworkPolicy"]))
        self.egress(clouds, [("169.254.20.10", 53, "UDP")], [("169.254.169.254", 80)])

    def test_the_quota_follows_the_class(self):
        self.assertEqual(quota_classes(chart(priorityClassName="system-node-critical")), ["system-node-critical"])
        self.assertEqual(quota_classes(chart(priorityClassName="mine") + chart(resourceQuota={"enabled": False})), [])

    def test_openshift_can_start_its_networking(self):
        on_openshift = (
            "helm",
            "template",
            "portcullis",
            ROOT / "deploy/chart",
            "--api-versions=security.openshift.io/v1",
            "--set=excludeNamespaces={mine}",
        )
        self.assertRegex(
            str(objects(*on_openshift)), "--exclude-namespaces=mine,[^']*openshift-dns,[^']*openshift-ovn-kubernetes"
        )
        self.assertNotIn("openshift-", str(objects(*on_openshift, "--set=excludeOpenShiftNamespaces=false") + chart()))

    def test_cloud_identities(self):
        amazon, google = (
            [("169.254.170.23", 80), ("fd00:ec2::23", 80)],
            [("169.254.169.254", 80), ("169.254.169.252", 988)],
        )
        self.egress(
            chart(
                registry={"providers": ["amazon"]},
                controllers={"reports": {"enabled": True}, "deployment": {"enabled": True}},
            ),
            amazon,
            google,
        )
        self.egress(chart(registry={"providers": ["google"]}), google, amazon)
        self.egress(chart(allowKMS=["awskms:///alias/ci"]), amazon, google)
        self.egress(chart(allowKMS=["gcpkms://projects/p/locations/l/keyRings/r/cryptoKeys/k"]), google, amazon)
        self.egress(chart(allowKMS=["hashivault://ci"]), [(PUBLIC, 8200)], amazon + google)

    def test_ports_of_a_kms(self):
        vault = [{"name": "VAULT_ADDR", "value": "https://vault.example.com:8300/"}]
        ports = [(PUBLIC, 8300), (PUBLIC, 4566)]
        self.egress(chart(allowKMS=["hashivault://ci", "awskms://kms.test:4566/alias/ci"], extraEnv=vault), ports)
        self.egress(chart(extraEnv=vault), [], [*ports, (PUBLIC, 8200)])

    def test_ports_that_values_name(self):
        narrow = {"apiServerPorts": [6443]}
        rendered = chart(
            networkPolicy=narrow,
            allowHTTP=["inventory.tools.svc:8444"],
            registry={"hosts": ["*.example.com:5000", "fd00::/8"], "tufMirror": "https://tuf.example.com:7443/root"},
            extraEnv=[
                {"name": "https_proxy", "value": "http://ann:1234@proxy:3128/"},
                {"name": "HTTP_PROXY", "valueFrom": {}},
            ],
        )
        self.egress(rendered, [(PUBLIC, port) for port in (443, 8444, 5000, 7443, 3128)], [(PUBLIC, 1234), (PUBLIC, 8)])
        self.egress(
            chart(networkPolicy=narrow, registry={"enabled": False}), [(PUBLIC, 6443)], [(PUBLIC, 443), (PUBLIC, 80)]
        )
        self.egress(
            chart(networkPolicy=narrow, registry={"enabled": False}, allowHTTP=["inventory"]),
            [(PUBLIC, 443), (PUBLIC, 80)],
        )

    def test_each_container_states_its_own_security(self):
        def contexts(rendered):
            specs = [
                item["spec"].get("jobTemplate", item)["spec"].get("template") for item in rendered if "spec" in item
            ]
            return [container["securityContext"] for spec in specs if spec for container in spec["spec"]["containers"]]

        everything = {
            "controllers": {"reports": {"enabled": True}, "deployment": {"enabled": True}},
            "scan": {"enabled": True},
        }
        own = {
            "allowPrivilegeEscalation": False,
            "privileged": False,
            "readOnlyRootFilesystem": True,
            "capabilities": {"drop": ["ALL"]},
        }
        of_pod = {
            "runAsNonRoot": True,
            "runAsUser": 65532,
            "runAsGroup": 65532,
            "seccompProfile": {"type": "RuntimeDefault"},
        }
        self.assertEqual(
            contexts(chart(**everything) + objects("kubectl", "kustomize", ROOT / "deploy/cluster")), [own | of_pod] * 4
        )
        # OpenShift assigns the user.
        self.assertEqual(contexts(chart(podSecurityContext={"runAsNonRoot": True})), [own | {"runAsNonRoot": True}])

    def test_each_pod_selects_linux(self):
        def pods(rendered):
            return [
                item["spec"].get("jobTemplate", item)["spec"]["template"]["spec"]
                for item in rendered
                if item["kind"] in ("Deployment", "Job", "CronJob")
            ]

        linux = {"kubernetes.io/os": "linux"}
        everything = {
            "controllers": {"reports": {"enabled": True}, "deployment": {"enabled": True}},
            "scan": {"enabled": True},
        }
        self.assertEqual(
            [
                pod["nodeSelector"]
                for pod in pods(chart(**everything) + objects("kubectl", "kustomize", ROOT / "deploy/cluster"))
            ],
            [linux] * 4,
        )
        self.assertEqual(
            [
                (pod["nodeSelector"], pod["priorityClassName"])
                for pod in pods(chart(nodeSelector={"infra": ""}, priorityClassName="mine"))
            ],
            [(linux | {"infra": ""}, "mine")],
        )

    def test_without_a_cluster_the_chart_has_no_hook(self):
        """`kubectl apply` would run it at once, and Argo CD runs a deletion hook even if it keeps the resources."""
        rendered = chart(observe=True) + chart(controllers={"generate": {"enabled": True}}, scan={"enabled": True})
        self.assertEqual([item for item in rendered if "helm.sh/hook" in item["metadata"].get("annotations", {})], [])

    def test_observe(self):
        deployment = next(item for item in chart(observe=True) if item["kind"] == "Deployment")
        self.assertIn("--observe", deployment["spec"]["template"]["spec"]["containers"][0]["args"])
        with self.assertRaises(subprocess.CalledProcessError):
            chart(observe=True, controllers={"reports": {"enabled": True}})
        self.cli("serve --policies . --observe --controllers reports", 2, "cannot run --controllers")

    def test_kyvernos_default_role_may_write_events(self):
        rendered = chart(kyvernoCompat=True, controllers={"generate": {"enabled": True}})
        rules = [rule for item in rendered if item["kind"] == "ClusterRole" for rule in item.get("rules") or []]
        self.assertTrue(
            any(
                "" in rule["apiGroups"] and "events" in rule["resources"] and {"get", "create"} <= set(rule["verbs"])
                for rule in rules
            )
        )
