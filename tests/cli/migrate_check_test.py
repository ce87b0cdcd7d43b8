"""`migrate check`: the rows of the table of differences, as findings and as the judge of mismatches."""

import json
import re
import subprocess
import sys

from policy_samples import CEL, GIVE_AWAY, HOST_PID, QUIET, TABLE, deny, generating, merging, mutating
from scenario import PINNED, ROOT, Scenario, classic, deployment, obj, pod, validating

import yaml


class MigrateCheck(Scenario):
    def findings(self, *documents, flags="", status=None):
        self.write("policies.yaml", *documents)
        return json.loads(self.cli(f"migrate check policies.yaml -o json {flags}", status))["findings"]

    def subjects(self, code, *documents, flags=""):
        return {one["subject"]: one["objects"] for one in self.findings(*documents, flags=flags) if one["code"] == code}

    def test_pages_and_rules_are_generated_from_the_table(self):
        done = subprocess.run(
            [sys.executable, ROOT / "tools/gen_differences.py", "--check"], capture_output=True, text=True, check=False
        )
        self.assertEqual((done.returncode, done.stdout + done.stderr), (0, ""))

    def test_the_rows_that_code_names_exist(self):
        sources = [*(ROOT / "src/migrate").glob("*.cc"), ROOT / "src/convert/language/differences.h"]
        named = {
            name
            for path in sources
            for name in re.findall(r'(?:AddDifference\(\s*"|"(?=convert-))([a-z-]+)"', path.read_text())
        }
        self.assertGreater(len(named), 10)
        self.assertEqual(named - TABLE.keys(), set())
        self.assertEqual({name for name in TABLE if name.startswith("convert-")} - named, set())

    def test_a_policy_gives_its_row_away(self):
        for row, documents in GIVE_AWAY.items():
            with self.subTest(row):
                found = self.findings(*documents, flags="--verbose")
                self.assertIn(row, [one.get("difference") for one in found])
                self.assertEqual([one for one in found if one["code"].endswith("-broken")], [])

    def test_an_ordinary_policy_gives_few_rows_away(self):
        self.assertEqual({one.get("difference") for one in self.findings(PINNED, HOST_PID)}, {"workload-skips"})

    def test_ordinary_policies_need_no_attention(self):
        for name, documents in QUIET.items():
            with self.subTest(name):
                self.assertEqual(
                    [one for one in self.findings(*documents, status=0) if one["level"] == "attention"], []
                )

    def test_cases_in_which_kyverno_merely_fails_need_verbose(self):
        rows = [row for row in GIVE_AWAY if "kyverno-fails" in TABLE[row]["directions"]]
        self.assertGreater(len(rows), 3)
        for row in rows:
            self.assertNotIn(row, [one.get("difference") for one in self.findings(*GIVE_AWAY[row])])

    def test_every_row_that_admits_more_is_looked_for_or_named_at_the_end(self):
        self.write("p.yaml", PINNED)
        named = {
            one["difference"] for one in json.loads(self.cli("migrate check p.yaml -v -o json", 0))["notLookedFor"]
        }
        self.assertEqual(
            {
                name
                for name, row in TABLE.items()
                if "admits-more" in row["directions"] and not {"policy", "scope"} & row.keys()
            }
            | {name for name, row in TABLE.items() if "undetected" in row},
            named,
        )
        self.assertNotIn("Not looked for", self.cli("migrate check p.yaml", 0))
        ending = self.cli("migrate check p.yaml -v", 0).partition("\nNot looked for, ")[2]
        self.assertRegex(ending, r"\n  \S.*\. See docs/differences.md#data-is-never-code\n")
        self.assertIn(
            "\n      If the value of a variable, such as an annotation of the object, contains {{ }} or", ending
        )
        self.assertRegex(ending, r"^.*\n(  \S.*\n      [A-Z][^`\n]+\.\n)+$")
        self.assertNotIn("](", ending)

    def test_a_finding_names_only_the_cause_that_the_policy_has(self):
        def causes(**selectors):
            found = self.findings(generating(**selectors))
            return [one["objects"] for one in found if one.get("difference") == "no-longer-generated"]

        name = "kubernetes.io/metadata.name"
        by_name = {"matchExpressions": [{"key": name, "operator": "NotIn", "values": ["kube-system"]}]}
        self.assertEqual(causes(namespaceSelector=by_name), [])
        self.assertEqual(causes(namespaceSelector={"matchLabels": {name: "shop"}}, objectSelector=by_name), [])
        for selectors in (
            {"namespaceSelector": by_name | {"matchLabels": {"team": "a"}}},
            {"objectSelector": {"matchExpressions": [{"key": "team", "operator": "Exists"}]}},
        ):
            self.assertEqual(causes(**selectors), [["when a trigger leaves the selector"]])

    def test_a_policy_report_names_the_rule_as_kyverno_does(self):
        self.write("p.yaml", HOST_PID, validating("fails", "false"))
        self.write("pod.yaml", pod("web"))
        report = yaml.safe_load(self.cli("apply p.yaml -r pod.yaml --policy-report", 1))
        self.assertEqual([one.get("rule") for one in report["results"]], ["validation"] * 2)
        self.assertNotIn('"validation"', self.cli("apply p.yaml -r pod.yaml -o json", 1))

    def test_a_template_in_a_given_config_map(self):
        reader = classic(
            "p",
            context=[{"name": "a", "configMap": {"name": "names", "namespace": "shop"}}],
            validate=deny("{{ a.data.b }}", "Equals", "a"),
        )
        for text, wanted in ("{{ request.name }}", {"ClusterPolicy p": ["ConfigMap shop/names"]}), ("plain", {}):
            self.assertEqual(
                self.subjects(
                    "difference",
                    reader,
                    obj("v1", "ConfigMap", "names", metadata={"namespace": "shop"}, data={"b": text}),
                ),
                wanted,
            )

    def test_one_fact_about_several_policies_is_one_finding(self):
        self.assertEqual(
            list(self.subjects("difference", *GIVE_AWAY["versions-in-one-webhook"]).values()),
            [["ClusterPolicy p0", "ClusterPolicy p1"]],
        )

    def test_a_stated_order_is_no_difference(self):
        for items in [{"name": "a"}], [{"name": "a", "tty": True}, {"name": "b", "image": "b"}]:
            self.assertNotIn(
                "list-order",
                [one.get("difference") for one in self.findings(merging("p", {"spec": {"initContainers": items}}))],
            )

    def test_only_a_range_that_starts_below_zero_is_a_difference(self):
        for value, is_found in ("-5-5", True), ("1-5", False), ("1!-5", False):
            found = self.findings(
                classic("p", validate=deny("{{ request.object.spec.priority }}", "AnyNotIn", value)), flags="--verbose"
            )
            self.assertEqual("not-in-its-only-member" in [one.get("difference") for one in found], is_found, value)

    def test_every_row_can_be_evaluated_on_every_example(self):
        self.cli(f"migrate check {ROOT / 'examples'}", None, "attention: ")

    def test_policies_that_are_not_read_are_named_as_by_check(self):
        kustomizations = {
            "configMapGenerator: [{name: p, files: [other.yaml]}]": "other.yaml: warning: this file looks like a policy but was skipped",
            "resources: [other.yaml]\nnamePrefix: p-": "1 kustomization was not built",
        }
        self.write("pinned.yaml", PINNED)
        self.write("other.yaml", HOST_PID)
        for kustomization, warning in kustomizations.items():
            (self.root / "kustomization.yaml").write_text(kustomization)
            for command in "check", "migrate check":
                self.cli(f"{command} .", 0, warning)

    def test_an_unsupported_key_comes_with_its_remedy(self):
        policy = classic(
            "signed", validate={"manifests": {"attestors": [{"entries": [{"keys": {"kms": "env://KEY"}}]}]}}
        )
        [message] = (one["message"] for one in self.findings(policy, status=2) if one["code"] == "policy-broken")
        self.assertEqual(message.count("keys.kms"), 1, message)
        self.assertIn("cosign public-key --key URL", message)

    def test_output_and_status(self):
        self.write("versions.yaml", *GIVE_AWAY["invalid-versions"])
        self.cli(
            "migrate check versions.yaml",
            1,
            "Needs attention",
            "ClusterPolicy p: semver_compare is an error",
            "[difference]",
            "Notes",
        )
        self.cli("migrate check versions.yaml -q", 1, absent="Notes")
        (found,) = [
            one
            for one in json.loads(self.cli("migrate check versions.yaml -o json", 1))["findings"]
            if one["level"] == "attention"
        ]
        self.assertEqual(
            (found["difference"], found["directions"]), ("invalid-versions", TABLE["invalid-versions"]["directions"])
        )
        self.write("broken.yaml", validating("broken", "nothing("))
        self.cli("migrate check broken.yaml", 2, "broken.yaml:", "[policy-broken]")
        self.cli("migrate check missing.yaml", 2, "missing.yaml")
        self.cli("migrate check", 2, "no policies given")
        self.write("empty/pod.yaml", pod())
        self.cli("migrate check empty", 3)

    def test_only_accounts_count_as_accounts(self):
        name, user = "kyverno-background-controller", "{{ request.userInfo.username }}"
        subject = {"kind": "ServiceAccount", "name": name, "namespace": "kyverno"}
        own = {"kind": "ServiceAccount", "name": "portcullis-controllers", "namespace": "portcullis"}
        binding = {
            "apiVersion": "rbac.authorization.k8s.io/v1",
            "kind": "RoleBinding",
            "name": "b",
            "namespace": "a",
            "data": {"subjects": [subject], "roleRef": {"kind": "ClusterRole", "name": "edit"}},
        }
        pattern = PINNED["spec"]["rules"][0]["validate"]
        named = [
            classic("subject", exclude={"any": [{"subjects": [subject]}]}, validate=pattern),
            classic("role", exclude={"any": [{"clusterRoles": ["kyverno:background-controller"]}]}, validate=pattern),
            classic("wildcard", validate=deny(user, "NotEquals", "system:serviceaccount:*:kyverno-*")),
            classic("binds", "Namespace", generate=binding),
            validating("prefix", "request.userInfo.username.startsWith('system:serviceaccount:kyverno:')"),
            validating("regex", "request.userInfo.username.matches('^system:serviceaccount:kyverno:.*$')"),
            validating("parts", "request.userInfo.username.split(':')[2] == 'kyverno'"),
        ]
        others = [
            classic("names", exclude={"any": [{"resources": {"names": [name]}}]}, validate=pattern),
            classic("label", validate=deny("{{ request.object.metadata.labels.app }}", "AnyIn", [name])),
            classic("both", exclude={"any": [{"subjects": [subject, own]}]}, validate=pattern),
            classic(
                "another", exclude={"any": [{"subjects": [subject | {"name": "policy-reporter"}]}]}, validate=pattern
            ),
            validating("all", "request.userInfo.username.startsWith('system:serviceaccount:')"),
            validating("object", f"object.metadata.name != '{name}'"),
        ]
        self.assertEqual(
            {subject.split()[1] for subject in self.subjects("account-named", *named, *others)},
            {one["metadata"]["name"] for one in named},
        )
        self.assertEqual(self.subjects("account-named", named[0], flags="--kyverno-namespace sec"), {})

    def test_a_mutation_that_reads_what_another_sets(self):
        def spreading(name, label, kind="Pod", **more):
            guard = {
                "all": [
                    {
                        "key": f"{{{{ request.object.{'spec.template.' * (kind != 'Pod')}metadata.labels.{label} || '' }}}}",
                        "operator": "NotEquals",
                        "value": "",
                    }
                ]
            }
            return classic(
                name,
                kind,
                preconditions=guard,
                mutate={"patchStrategicMerge": {"metadata": {"annotations": {name: "yes"}}}},
                **more,
            )

        selecting = merging("selects", {"spec": {"hostPID": False}})
        selecting["spec"]["rules"][0]["match"]["any"][0]["resources"]["selector"] = {"matchLabels": {"app": "a"}}
        listed = self.subjects(
            "mutation-order",
            merging("label", {"metadata": {"labels": {"+(app)": "a"}}}),
            spreading("reads", "app"),
            selecting,
            spreading("template", "app", "Deployment"),
            spreading("other-label", "team"),
            spreading("other-kind", "app", "Service"),
        )
        self.assertEqual(
            listed,
            {f"ClusterPolicy {name}": ["ClusterPolicy label (app)"] for name in ("reads", "selects", "template")},
        )

    def test_mutations_compete_only_for_one_field(self):
        def env(name, variable, value):
            return merging(
                name, {"spec": {"containers": [{"(name)": "*", "env": [{"name": variable, "value": value}]}]}}
            )

        listed = self.subjects(
            "mutation-order",
            env("a", "TZ", "UTC"),
            env("b", "TZ", "CET"),
            env("same", "LANG", "C"),
            env("same-too", "LANG", "C"),
        )
        self.assertEqual(listed, {"ClusterPolicy a": ["ClusterPolicy b (value)"]})

    def test_mutations_for_other_labels_do_not_compete(self):
        def selecting(name, app, value):
            policy = merging(name, {"spec": {"hostname": value}})
            policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["selector"] = {"matchLabels": {"app": app}}
            return policy

        listed = self.subjects(
            "mutation-order", selecting("a", "web", "a"), selecting("b", "db", "b"), selecting("c", "w*", "c")
        )
        self.assertEqual(listed, {"ClusterPolicy a": ["ClusterPolicy c (hostname)"]})

    def test_lists_that_kyverno_reorders_are_named(self):
        patch = {"spec": {"containers": [{"name": "app", "env": [{"name": "TZ", "value": "UTC"}]}]}}
        (found,) = [one for one in self.findings(merging("p", patch)) if one.get("difference") == "list-order"]
        self.assertEqual((found["subject"], found["objects"]), ("ClusterPolicy p", ["containers", "env"]))

    def test_patches_that_repeat(self):
        append = "[JSONPatch{op: 'add', path: '/spec/' + 'tolerations/-', value: {'key': 'a'}}]"
        guarded = f"object.spec.?tolerations.orValue([]).exists(t, t.key == 'a') ? [] : {append}"
        self.assertEqual(
            list(self.subjects("not-idempotent", mutating("blind", append), mutating("guarded", guarded))),
            ["MutatingPolicy blind"],
        )

    def test_a_patch_of_targets_does_not_repeat(self):
        patch = {"patchesJson6902": '[{"op": "add", "path": "/spec/tolerations/-", "value": {"key": "a"}}]'}
        targets = {"targets": [{"apiVersion": "v1", "kind": "Pod"}]}
        policies = classic("request", mutate=patch), classic("targets", mutate=patch | targets)
        self.assertEqual(list(self.subjects("not-idempotent", *policies)), ["ClusterPolicy request"])

    def judge(self, documents, direction, item, operation="CREATE", status=None, flags="", **more):
        line = {
            "documents": documents,
            "direction": direction,
            "request": {"operation": operation, "object": item},
            "kyverno": {"outcome": "denied", "message": "p: variable substitution failed"},
            "ours": {"outcome": "admitted", "object": item},
        } | more
        answer = json.loads(self.cli(f"migrate check --mismatches - {flags}", status, stdin=json.dumps(line) + "\n"))
        return [row["id"] for row in answer["rows"]]

    def test_a_row_covers_only_its_policies_requests_and_directions(self):
        documents = GIVE_AWAY["patterns-on-delete"]
        self.assertEqual(self.judge(documents, "admits-more", pod(), "DELETE", 0), ["patterns-on-delete"])
        self.assertEqual(self.judge(documents, "admits-more", pod(), "CREATE", 1), [])
        self.assertEqual(self.judge(documents, "denies-more", pod(), "DELETE", 1), [])
        self.assertEqual(self.judge(documents, "admits-more", obj("v1", "Service", "a"), "DELETE", 1), [])
        self.assertEqual(self.judge([PINNED], "admits-more", pod(), "DELETE", 1), [])
        self.assertEqual(
            self.judge(documents, "admits-more", pod(), "DELETE", 1, kyverno={"outcome": "denied", "message": "no"}), []
        )

    def test_another_order_excuses_no_other_change(self):
        documents, ours = GIVE_AWAY["list-order"], pod(containers=[{"name": "side"}, {"name": "app"}])
        for containers, rows in ([{"name": "app"}, {"name": "side"}], ["list-order"]), ([{"name": "app"}], []):
            self.assertEqual(
                self.judge(
                    documents,
                    "other-object",
                    ours,
                    kyverno={"outcome": "admitted", "object": pod(containers=containers)},
                ),
                rows,
            )

    def test_a_wrong_table_or_mismatch_is_an_error(self):
        row = {
            "id": "a",
            "about": "a",
            "what": "a",
            "reason": "a",
            "directions": ["admits-more"],
            "policy": "true",
            "request": "true",
        }
        self.write("table/rows.yaml", yaml.safe_dump([row]))
        self.assertEqual(self.judge([PINNED], "admits-more", deployment(), flags="--table table"), ["a"])
        self.write(
            "policy.yaml",
            PINNED,
            obj(CEL, "PolicyException", "e", spec={"policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}]}),
        )
        for change, text in (
            ({"reason": ""}, "a.reason"),
            ({"directions": ["more"]}, "unknown direction"),
            ({"polcy": "true"}, "unknown field"),
            ({"policy": "rule.("}, "a.policy"),
            ({"policy": "rule.missing"}, "no such key"),
            ({"policy": ""}, "must announce"),
            ({"policy": "", "request": ""}, "must find its policies"),
            ({"scope": "all"}, "a.scope"),
        ):
            self.write("table/rows.yaml", yaml.safe_dump([row | change]))
            self.cli("migrate check policy.yaml --table table", 2, "rows.yaml", text)
        self.cli(
            "migrate check --mismatches -",
            2,
            ":2:",
            "unknown direction",
            stdin='{"direction": "admits-more"}\n{"direction": "up"}\n',
        )
