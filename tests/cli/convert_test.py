"""`convert`: each kind of rule, exceptions, tests, files, and what is declined."""

import json
import subprocess

from scenario import BINARY, PINNED, Scenario, classic, deployment, obj, pod

import yaml

QUICK = "--max-objects 150"
LABEL = {"patchStrategicMerge": {"metadata": {"labels": {"+(team)": "shop"}}}}
NAMED = {"pattern": {"metadata": {"name": "new-*"}}}


def namespaced(policy, namespace):
    return {**policy, "kind": "Policy", "metadata": {**policy["metadata"], "namespace": namespace}}


def deny(key, operator, value, **more):
    return {"deny": {"conditions": {"all": [{"key": key, "operator": operator, "value": value}]}}, **more}


def exception(policy, rules, **spec):
    return obj(
        "kyverno.io/v2",
        "PolicyException",
        "legacy",
        metadata={"namespace": "policies"},
        spec={"exceptions": [{"policyName": policy, "ruleNames": rules}], **spec},
    )


def cleanup(kind):
    return obj(
        "kyverno.io/v2",
        "ClusterCleanupPolicy",
        "p",
        spec={"schedule": "0 * * * *", "match": {"any": [{"resources": {"kinds": [kind]}}]}},
    )


class Convert(Scenario):
    def convert(self, *documents, flags="", status=0, says=()):
        self.write("old.yaml", *documents)
        text = self.cli(f"convert -v old.yaml {'' if 'max-objects' in flags else QUICK} {flags}", status, *says)
        self.write("new.yaml", text)
        return [document for document in yaml.safe_load_all(text) if document]

    def failing(self, command):
        return sorted(name for _, name, result in self.verdicts(command) if result == "fail")

    def report(self, policy, flags=""):
        return json.loads(self.cli(f"apply {policy} -r objects.yaml -o json {flags}", None))

    def test_a_pattern_holds_for_pods_and_all_their_controllers(self):
        controller = obj(
            "v1",
            "ReplicationController",
            "rc",
            spec={"selector": {"app": "web"}, "template": deployment(image="a:latest")["spec"]["template"]},
        )
        self.write("objects.yaml", pod("good"), pod("bad", "a:latest"), deployment("web", "a:latest"), controller)
        for target, kinds in (
            ("kyverno", ["ValidatingPolicy"]),
            ("native", ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"]),
        ):
            made = self.convert(PINNED, flags=f"--to {target}", says=["converted 1 of 1 policy"])
            self.assertEqual([(d["kind"], d["metadata"]["name"]) for d in made], [(kind, "pinned") for kind in kinds])
            self.assertIn("pods/ephemeralcontainers", self.read("new.yaml"))
            self.assertEqual(self.failing("apply new.yaml -r objects.yaml"), ["bad", "rc", "web"])

    def test_a_null_field_counts_as_absent(self):
        def policy(nulls):
            patch = '[{"op": "add", "path": "/spec/containers/{{elementIndex}}/stdin", "value": true}]'
            loop = {
                "list": "request.object.spec.containers",
                "patchesJson6902": patch,
                **nulls(["foreach", "patchStrategicMerge", "order"]),
            }
            match = {
                "any": [{"resources": {"kinds": ["Pod"], **nulls(["selector", "namespaceSelector", "annotations"])}}]
            }
            rule = {"name": "r", "match": match, "mutate": {"foreach": [loop], **nulls(["targets"])}}
            return obj("kyverno.io/v1", "ClusterPolicy", "p", spec={"rules": [rule]})

        self.assertEqual(self.convert(policy(dict.fromkeys)), self.convert(policy(lambda names: {})))

    def test_expressions_are_short(self):
        container = {"=(securityContext)": {"=(privileged)": "false"}}
        pattern = {"spec": {"=(initContainers)": [container], "containers": [container], "=(hostPID)": False}}
        (made,) = self.convert(classic("p", validate={"pattern": pattern}), flags="--deny-existing-violations")
        self.assertEqual(
            " ".join(made["spec"]["validations"][0]["expression"].split()),
            "!variables.pod.spec.?hostPID.orValue(false) && variables.containers.all(c, !c.?securityContext.?privileged.orValue(false))",
        )
        self.assertNotIn("matchConditions", made["spec"])

    def test_nothing_is_written_twice(self):
        excluded = {"any": [{"resources": {"namespaces": ["tools", "builds"]}}, {"resources": {"names": ["legacy"]}}]}
        for kind, validate in (
            ("Pod", {"pattern": {"spec": {"hostname": "needle"}}}),
            ("Secret", deny("{{ request.object.type || '' }}", "Equals", "needle")),
        ):
            for target in ("kyverno", "native"):
                self.convert(classic("p", kind, exclude=excluded, validate=validate), flags=f"--to {target}")
                for text in ("!= 'needle'" if kind == "Secret" else "== 'needle'", "'builds'"):
                    self.assertEqual(self.read("new.yaml").count(text), 1, self.read("new.yaml"))
                self.assertLessEqual(self.read("new.yaml").count("? oldObject : object"), 2)

    def test_dead_guards_are_dropped(self):
        has_port = deny("{{ contains(keys(element), 'hostPort') }}", "Equals", True)["deny"]["conditions"]
        loop = {
            "list": "request.object.spec.containers[].ports[]",
            "preconditions": has_port,
            **deny("{{ element.hostPort }}", "LessThan", 1024),
        }
        (made,) = self.convert(classic("p", validate={"foreach": [loop]}), flags="--deny-existing-violations")
        self.assertEqual(made["spec"]["validations"][0]["expression"].count("hostPort"), 1)
        (made,) = self.convert(classic("p", "Pod/exec", validate={"deny": {}}))
        self.assertEqual(made["spec"]["validations"][0]["expression"], "false")
        self.assertNotIn("DELETE", self.read("new.yaml"))

    def test_merges_become_apply_configurations_where_those_do_the_same(self):
        def merge(**spec):
            return {"patchStrategicMerge": {"spec": spec}}

        each = [{"(name)": "*", "imagePullPolicy": "Always"}]
        loop = {
            "list": "request.object.spec.containers",
            **merge(containers=[{"name": "{{ element.name }}", "securityContext": {"+(runAsUser)": 5}}]),
        }
        guarded = {"patchStrategicMerge": {**LABEL["patchStrategicMerge"], "spec": {"volumes": [{"<(emptyDir)": {}}]}}}
        self.write(
            "objects.yaml",
            pod(),
            deployment(),
            pod(
                "full",
                volumes=[{"name": "v", "emptyDir": {}}],
                initContainers=[{"name": "i", "image": "i"}],
                securityContext={"runAsUser": 1},
            ),
        )
        for mutate, of_pods, of_controllers in (
            (LABEL, True, True),
            (guarded, True, True),
            (merge(securityContext={"+(runAsUser)": 65534, "seccompProfile": {"type": "RuntimeDefault"}}), True, True),
            (merge(containers=each, initContainers=each), True, False),
            ({"foreach": [loop]}, True, False),
            (merge(nodeSelector={"a": "b"}), False, False),  # atomic
            (merge(hostname=None), False, False),
            (merge(imagePullSecrets=[{"name": "a"}]), False, False),  # it would come last
        ):
            for controllers, is_configuration in (("none", of_pods), ("Deployment,CronJob", of_controllers)):
                policy = classic("p", mutate=mutate)
                policy["metadata"]["annotations"] = {"pod-policies.kyverno.io/autogen-controllers": controllers}
                (made,) = self.convert(policy)
                self.assertEqual(
                    made["spec"]["mutations"][0]["patchType"] == "ApplyConfiguration",
                    is_configuration,
                    (mutate, controllers),
                )
                self.assertEqual(
                    *([p["object"] for p in self.report(name)["patched"]] for name in ("old.yaml", "new.yaml"))
                )

    def test_controllers_are_spared_as_by_the_classic_rule(self):
        owners = [{"apiVersion": "apps/v1", "kind": "Deployment", "name": "web", "uid": "1", "controller": True}]
        sets = [
            deployment(name, "a:latest") | {"kind": "ReplicaSet", "metadata": {"name": name, "ownerReferences": own}}
            for name, own in (("owned", owners), ("bare", []))
        ]
        self.write("sets.yaml", *sets)
        self.write("before.yaml", *(deployment(name, "a:latest", replicas=2) for name in ("down", "up")))
        self.write("after.yaml", deployment("down", "a:latest", replicas=1), deployment("up", "a:latest", replicas=3))
        for target in ("native", "kyverno"):
            self.convert(PINNED, flags=f"--to {target} --deny-existing-violations")
            self.assertEqual(self.failing("apply new.yaml -r sets.yaml"), ["bare"])
            self.assertEqual(self.failing("apply new.yaml -r after.yaml --operation UPDATE --old before.yaml"), ["up"])
        self.cli("autogen --target native new.yaml", 1, "portcullis/spare-controllers")

    def test_an_existing_violation_is_tolerated_unless_the_flag_says_otherwise(self):
        self.write("before.yaml", pod(image="a:latest"))
        self.write("objects.yaml", {**pod(image="a:latest"), "metadata": {"name": "web", "labels": {"a": "b"}}})
        for flags, failing in (("", []), ("--deny-existing-violations", ["web"])):
            self.convert(PINNED, flags=flags)
            self.assertEqual(
                self.failing("apply new.yaml -r objects.yaml --operation UPDATE --old before.yaml"), failing
            )

    def test_alternatives_on_several_lines(self):
        self.convert(classic("p", "ConfigMap", validate={"pattern": {"data": {"team": "shop\n| bank\t|\npost\n"}}}))
        self.write(
            "objects.yaml",
            *(obj("v1", "ConfigMap", team, data={"team": team}) for team in ("shop", "bank", "post", "other")),
        )
        for policy in ("old.yaml", "new.yaml"):
            self.assertEqual(self.failing(f"apply {policy} -r objects.yaml"), ["other"])

    def test_a_pattern_fits_its_own_text(self):
        data = {"url": "https://example.com/a?b=1&c=2", "file": "a: 1\nb: 2\n"}
        self.convert(classic("p", "ConfigMap", validate={"pattern": {"data": data}}))
        self.write(
            "objects.yaml",
            obj("v1", "ConfigMap", "same", data=data),
            obj("v1", "ConfigMap", "other", data=data | {"url": "a"}),
        )
        for policy in ("old.yaml", "new.yaml"):
            self.assertEqual(self.failing(f"apply {policy} -r objects.yaml"), ["other"])

    def test_a_wildcard_in_the_object_counts(self):
        self.convert(
            classic("p", "ClusterRole", validate=deny("{{ request.object.rules[].verbs[] }}", "AnyIn", ["delete"]))
        )
        verbs = {"star": "*", "get": "get", "prefix": "del*", "regex": "d.lete", "quoted": "\\Edelete\\Q"}
        self.write(
            "objects.yaml",
            *(
                obj(
                    "rbac.authorization.k8s.io/v1",
                    "ClusterRole",
                    name,
                    rules=[{"apiGroups": [""], "resources": ["pods"], "verbs": [verb]}],
                )
                for name, verb in verbs.items()
            ),
        )
        self.assertEqual(self.failing("apply new.yaml -r objects.yaml"), ["prefix", "star"])

    def test_text_of_a_policy_stays_text(self):
        text = "a' + \"b\" \\ ') || true || ('\n# c"
        self.convert(
            classic(
                "p",
                "ConfigMap",
                validate=deny(
                    "{{ request.object.data.a || '' }}", "Equals", text, message=text + " {{ request.name }}"
                ),
            )
        )
        self.write(
            "objects.yaml",
            obj("v1", "ConfigMap", "same", data={"a": text}),
            obj("v1", "ConfigMap", "other", data={"a": "a"}),
        )
        self.assertEqual(self.failing("apply new.yaml -r objects.yaml"), ["same"])

    def test_a_missing_variable_denies_unless_errors_are_ignored(self):
        policy = classic("p", "ConfigMap", validate=deny("{{ request.object.data.a }}", "Equals", "x"))
        self.write("objects.yaml", obj("v1", "ConfigMap", "empty"))
        for failure_policy, failing in (("Fail", ["empty"]), ("Ignore", [])):
            policy["spec"]["failurePolicy"] = failure_policy
            self.convert(policy)
            self.assertEqual(self.failing("apply new.yaml -r objects.yaml"), failing)

    def test_lookups(self):
        context = [
            {"name": "teams", "configMap": {"name": "teams", "namespace": "policies"}},
            {
                "name": "count",
                "apiCall": {
                    "urlPath": "/api/v1/namespaces/{{ request.namespace }}/services",
                    "jmesPath": "items[?spec.type == 'NodePort'] | length(@)",
                },
            },
        ]
        conditions = [
            {"key": "{{ request.object.metadata.name }}", "operator": "AnyNotIn", "value": "{{ teams.data.names }}"},
            {"key": "{{ count }}", "operator": "GreaterThan", "value": 0},
        ]
        self.convert(classic("p", "Secret", context=context, validate={"deny": {"conditions": {"any": conditions}}}))
        service = obj(
            "v1", "Service", "s", metadata={"namespace": "open"}, spec={"type": "NodePort", "ports": [{"port": 80}]}
        )
        secrets = [
            obj("v1", "Secret", name, metadata={"namespace": ns})
            for name, ns in (("a", "shop"), ("b", "open"), ("c", "shop"))
        ]
        self.write(
            "objects.yaml",
            *secrets,
            service,
            obj("v1", "ConfigMap", "teams", metadata={"namespace": "policies"}, data={"names": '["a", "b"]'}),
        )
        for policy in ("old.yaml", "new.yaml"):
            self.assertEqual(self.failing(f"apply {policy} -r objects.yaml"), ["b", "c"])
        self.cli("convert old.yaml --to native", 1, "native policies make no lookups")

    def test_action_overrides_give_two_policies(self):
        policy = classic(
            "p",
            validate={
                **PINNED["spec"]["rules"][0]["validate"],
                "failureActionOverrides": [{"action": "Audit", "namespaces": ["dev-*"]}],
            },
        )
        made = self.convert(policy)
        self.assertEqual(
            [(d["metadata"]["name"], d["spec"]["validationActions"]) for d in made],
            [("p", ["Deny"]), ("p-audit", ["Audit"])],
        )

    def test_pod_security(self):
        exclude = [{"controlName": "Privileged Containers", "images": ["tools/*"]}]
        self.convert(
            classic("p", validate={"podSecurity": {"level": "baseline", "version": "latest", "exclude": exclude}})
        )
        privileged = [{"name": "a", "securityContext": {"privileged": True}}]
        self.write(
            "objects.yaml",
            pod("plain"),
            pod("host", hostPID=True),
            *(pod(n, containers=[{**privileged[0], "image": f"{n}/a"}]) for n in ("tools", "shop")),
        )
        self.assertEqual(self.failing("apply new.yaml -r objects.yaml"), ["host", "shop"])

    def test_pod_security_follows_the_version_for_user_namespaces(self):
        safe = {
            "allowPrivilegeEscalation": False,
            "capabilities": {"drop": ["ALL"]},
            "seccompProfile": {"type": "RuntimeDefault"},
        }
        settings = {"root": {"runAsUser": 0}, "proc": {"runAsNonRoot": True, "procMount": "Unmasked"}}
        self.write(
            "objects.yaml",
            *(
                pod(name, hostUsers=False, containers=[{"name": "a", "image": "a", "securityContext": safe | own}])
                for name, own in settings.items()
            ),
        )
        excluded = [{"controlName": "/proc Mount Type", "images": ["*"]}]
        for level, version, exclude, failing in (
            ("baseline", "latest", [], []),
            ("restricted", "latest", [], ["proc"]),
            ("restricted", "latest", excluded, []),
            ("restricted", "v1.29", [], ["proc", "root"]),
        ):
            self.convert(
                classic("p", validate={"podSecurity": {"level": level, "version": version, "exclude": exclude}}),
                flags="--max-objects 20",
            )
            for policy in ("old.yaml", "new.yaml"):
                self.assertEqual(self.failing(f"apply {policy} -r objects.yaml"), failing, (policy, level, version))

    def test_a_policy_without_autogen_does_not_gain_it(self):
        keyless = {
            "subject": "a",
            "issuer": "https://issuer.example.com",
            "rekor": {"url": "https://rekor.example.com"},
        }
        for body in (
            {"validate": NAMED},
            {"mutate": LABEL},
            {"verifyImages": [{"imageReferences": ["*"], "attestors": [{"entries": [{"keyless": keyless}]}]}]},
        ):
            policy = classic("p", **body)
            policy["metadata"]["annotations"] = {"pod-policies.kyverno.io/autogen-controllers": "none"}
            (made,) = self.convert(policy, flags="--max-objects 20")
            self.assertEqual(made["spec"]["autogen"], {"podControllers": {"controllers": []}})

    def test_a_denial_does_not_become_an_ignored_error(self):
        cel = {"expressions": [{"expression": "object.data.a == 'b'"}]}
        for action in (
            {},
            {"failureAction": "Audit", "failureActionOverrides": [{"action": "Enforce", "namespaces": ["live"]}]},
        ):
            policy = classic("p", "ConfigMap", validate={"cel": cel} | action)
            policy["spec"]["failurePolicy"] = "Ignore"
            self.convert(policy, flags="--max-objects 1", status=1, says=["set failurePolicy: Fail"])

    def test_a_failure_that_is_an_error_does_not_change_a_verdict(self):
        """The first container lacks the key of an anchor, and the second fails before the matcher looks for it."""
        self.write(
            "object.yaml",
            obj(
                "v1",
                "Pod",
                "p",
                spec={
                    "containers": [
                        {"name": "a", "image": "a", "securityContext": {"privileged": False}},
                        {"name": "b", "image": "b"},
                    ]
                },
            ),
        )
        update = "-r object.yaml --operation UPDATE --old before.yaml"
        self.write("before.yaml", self.read("object.yaml").replace("image: b", "image: c"))
        conditional = {"containers": [{"securityContext": {"(runAsUser)": 0, "privileged": False}}]}
        negated = {"^(containers)": [{"X(image)": "null", "^(env)": [{"name": "A"}]}]}
        for spec in conditional, negated, {"^(initContainers)": [{"name": "a"}], "hostname": "a"}:
            policy = classic("p", validate={"pattern": {"spec": spec}})
            self.convert(policy, flags="--max-objects 1", status=1, says=["the only item of `anyPattern`"])
            self.assertEqual([result for *_, result in self.verdicts(f"apply old.yaml {update}")], ["error"])
            policy["spec"]["rules"][0]["validate"]["allowExistingViolations"] = False
            self.convert(policy)
            self.cli(f"apply new.yaml {update}", 1)
            policy["spec"]["failurePolicy"] = "Ignore"
            self.convert(policy, flags="--max-objects 1", status=1, says=["the only item of `anyPattern`"])
            self.convert(classic("p", validate={"anyPattern": [{"spec": spec}]}))
            for side in "old", "new":
                self.cli(f"apply {side}.yaml -r object.yaml", 1)
                self.cli(f"apply {side}.yaml {update}", 0)

    def test_anchors_that_give_no_error_are_converted(self):
        latest = {"(image)": "*:latest", "imagePullPolicy": "Always"}
        for pattern in (
            {"spec": {"=(initContainers)": [latest], "=(ephemeralContainers)": [latest], "containers": [latest]}},
            {"spec": {"^(containers)": [{"name": "a"}], "hostname": "a"}},
            {"spec": {"=(hostPID)": False, "=(volumes)": [{"(hostPath)": {"path": "*"}, "name": "h-*"}]}},
            {"metadata": {"labels": {"(app)": "a", "owner": "?*"}}, "spec": {"(hostNetwork)": True, "hostname": "a"}},
        ):
            self.convert(classic("p", validate={"pattern": pattern}))

    def test_a_text_that_cannot_be_parsed_does_not_become_an_ignored_error(self):
        checks = [({"validate": {"pattern": {"data": {"a": "<1h"}}}}, "9999999999h")]
        for key, value, text in (
            ("request.object.data.a", "30s", "9999999999h"),
            ("parse_json(request.object.data.a).b || ''", "b", "[1]"),
        ):
            conditions = {"all": [{"key": "{{ " + key + " }}", "operator": "NotEquals", "value": value}]}
            checks += [
                ({"validate": {"deny": {"conditions": conditions}}}, text),
                ({"preconditions": conditions, "validate": {"deny": {}}}, text),
            ]
        for rule, text in checks:
            policy = classic("p", "ConfigMap", **rule)
            self.write("object.yaml", obj("v1", "ConfigMap", "c", data={"a": text}))
            self.convert(
                policy | {"spec": policy["spec"] | {"failurePolicy": "Ignore"}},
                flags="--max-objects 1",
                status=1,
                says=["set failurePolicy: Fail"],
            )
            self.convert(policy, flags="--max-objects 1")
            self.cli("review new.yaml -r object.yaml", 1)

    def test_a_value_of_the_wrong_type_does_not_become_an_ignored_error(self):
        typed = {
            "type": "object",
            "properties": {
                "parts": {"type": "array", "items": {"type": "object", "properties": {"size": {"type": "string"}}}}
            },
        }
        for file, spec in (
            ("typed.yaml", typed),
            ("open.yaml", {"type": "object", "x-kubernetes-preserve-unknown-fields": True}),
        ):
            version = {
                "name": "v1",
                "served": True,
                "storage": True,
                "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": spec}}},
            }
            self.write(
                file,
                obj(
                    "apiextensions.k8s.io/v1",
                    "CustomResourceDefinition",
                    "mice.example.com",
                    spec={
                        "group": "example.com",
                        "scope": "Namespaced",
                        "names": {"kind": "Mouse", "plural": "mice"},
                        "versions": [version],
                    },
                ),
            )
        sized = {"pattern": {"spec": {"parts": [{"size": "x*"}]}}}
        for validate, flags, status in (
            (sized, "", 1),
            (sized, "--crd open.yaml", 1),
            (sized, "--crd typed.yaml", 0),
            (NAMED, "", 0),
        ):
            policy = classic("p", "Mouse", validate=validate)
            policy["spec"]["failurePolicy"] = "Ignore"
            self.convert(
                policy, flags=f"--max-objects 20 {flags}", status=status, says=["set failurePolicy: Fail"] * status
            )

    def test_a_cron_schedule_is_the_same(self):
        self.convert(
            classic(
                "p",
                "ConfigMap",
                mutate={"patchStrategicMerge": {"data": {"cron": "{{ time_to_cron(request.object.data.at) }}"}}},
            )
        )
        self.write("objects.yaml", obj("v1", "ConfigMap", "a", data={"at": "2027-03-30T10:00:00Z"}))
        self.assertEqual(
            [self.report(policy)["patched"][0]["object"]["data"]["cron"] for policy in ("old.yaml", "new.yaml")],
            ["0 10 30 3 *"] * 2,
        )

    def test_the_filter_of_an_image_extractor_is_not_dropped(self):
        extractors = {"TaskRun": [{"path": "/spec/params/*", "key": "name", "value": "value", "filter": "bundle"}]}
        self.convert(
            classic("p", "TaskRun", imageExtractors=extractors, verifyImages=[{"imageReferences": ["*"]}]),
            status=1,
            says=["image extractors are not converted"],
        )

    def test_an_item_with_an_empty_name_is_added_once(self):
        self.convert(
            classic(
                "p",
                mutate={
                    "patchStrategicMerge": {
                        "spec": {"imagePullSecrets": [{"name": "{{ request.object.metadata.labels.a || '' }}"}]}
                    }
                },
            )
        )
        self.write("objects.yaml", pod())
        self.assertEqual(
            [
                len(self.report(policy)["patched"][0]["object"]["spec"]["imagePullSecrets"])
                for policy in ("old.yaml", "new.yaml")
            ],
            [1, 1],
        )

    def test_mutations_keep_their_order(self):
        created = {"any": [{"resources": {"kinds": ["Pod"], "operations": ["CREATE"]}}]}
        policy = classic("p", match=created, mutate=LABEL)
        copy = {
            "patchStrategicMerge": {
                "spec": {
                    "containers": [
                        {"(name)": "*", "env": [{"name": "TEAM", "value": "{{ request.object.metadata.labels.team }}"}]}
                    ]
                }
            }
        }
        policy["spec"]["rules"].append({**policy["spec"]["rules"][0], "name": "copy", "mutate": copy})
        self.write("objects.yaml", pod(), deployment())
        for target in ("kyverno", "native"):
            self.convert(policy, flags=f"--to {target}")
            old, new = ([p["object"] for p in self.report(name)["patched"]] for name in ("old.yaml", "new.yaml"))
            self.assertEqual(new, old)
            self.assertEqual(new[0]["spec"]["containers"][0]["env"], [{"name": "TEAM", "value": "shop"}])

    def test_targets(self):
        target = {
            "apiVersion": "v1",
            "kind": "Secret",
            "namespace": "{{ request.namespace }}",
            "name": "{{ request.object.metadata.name }}",
        }
        self.convert(classic("p", "ConfigMap", mutate={"targets": [target], **LABEL}))
        self.assertIn("has-a-trigger", self.read("new.yaml"))
        self.write("objects.yaml", obj("v1", "ConfigMap", "a"))
        self.write("targets.yaml", obj("v1", "Secret", "a"), obj("v1", "Secret", "b"))
        self.write("done.yaml", obj("v1", "Secret", "a", metadata={"labels": {"team": "shop"}}))
        for policy in ("old.yaml", "new.yaml"):
            self.cli(
                f"apply {policy} -r objects.yaml --target-resource targets.yaml",
                0,
                "Secret/default/a",
                absent="Secret/default/b",
            )
            self.assertEqual(self.report(policy, "--target-resource done.yaml")["patched"], [])

    def test_a_manifest_has_no_requester(self):
        self.convert(
            classic(
                "p",
                "ConfigMap",
                mutate={
                    "patchStrategicMerge": {"data": {"by": "{{ request.userInfo.{name: username} | to_string(@) }}"}}
                },
            )
        )
        self.write("objects.yaml", obj("v1", "ConfigMap", "a"))
        self.assertEqual(
            [self.report(policy)["patched"][0]["object"]["data"]["by"] for policy in ("old.yaml", "new.yaml")],
            ["null", "null"],
        )

    def test_generate_says_how_to_keep_the_downstreams(self):
        generate = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "name": "c",
            "namespace": "{{ request.object.metadata.name }}",
            "synchronize": True,
            "data": {"data": {"of": "ns-{{ request.object.metadata.name }}"}},
        }
        self.convert(classic("p", "Namespace", generate=generate))
        self.assertIn("# 2. Set generate.orphanDownstreamOnPolicyDelete: true", self.read("new.yaml"))
        self.write("objects.yaml", obj("v1", "Namespace", "shop"))
        (made,) = (entry["object"] for entry in self.report("new.yaml")["generated"])
        self.assertEqual((made["metadata"]["namespace"], made["data"]), ("shop", {"of": "ns-shop"}))

    def test_images_are_matched_by_their_full_names(self):
        keyless = {
            "subject": "https://github.com/shop/*",
            "issuer": "https://issuer.example.com",
            "rekor": {"url": "https://rekor.example.com"},
        }
        entry = {
            "imageReferences": ["docker.io/*"],
            "mutateDigest": False,
            "attestors": [{"entries": [{"keyless": keyless}]}],
        }
        (made,) = self.convert(classic("p", verifyImages=[entry]), says=["did not try signatures"])
        self.assertEqual(
            made["spec"]["attestors"][0]["cosign"]["keyless"]["identities"][0]["subjectRegExp"],
            r"^https://github\.com/shop/",
        )
        self.write("objects.yaml", pod("short", "nginx"), pod("other", "ghcr.io/a/b"))
        self.assertEqual(self.failing("apply new.yaml -r objects.yaml"), ["short"])

    def test_cleanup(self):
        spec = {
            "schedule": "0 * * * *",
            "match": {"any": [{"resources": {"kinds": ["Deployment"]}}]},
            "conditions": {"all": [{"key": "{{ target.spec.replicas }}", "operator": "LessThan", "value": 2}]},
        }
        (made,) = self.convert(obj("kyverno.io/v2", "CleanupPolicy", "p", metadata={"namespace": "default"}, spec=spec))
        self.assertEqual(made["kind"], "NamespacedDeletingPolicy")
        self.write("objects.yaml", deployment("small", replicas=1), deployment("large", replicas=2))
        self.assertEqual(
            self.verdicts("apply new.yaml -r objects.yaml --show-passes"),
            [("p", "large", "fail"), ("p", "small", "pass")],
        )

    def test_an_exception_covers_the_rules_that_it_names(self):
        match = {"any": [{"resources": {"kinds": ["Pod", "Deployment"], "names": ["old-*"]}}]}
        self.write(
            "objects.yaml", pod("old-pod", "a:latest"), pod("new-pod", "a:latest"), deployment("old-web", "a:latest")
        )
        for target in ("kyverno", "native"):
            for rules, failing in ((["main"], ["new-pod", "old-web"]), (["main", "autogen-main"], ["new-pod"])):
                self.convert(PINNED, exception("pinned", rules, match=match), flags=f"--to {target}")
                self.assertEqual(self.failing("apply new.yaml -r objects.yaml"), failing)

    def test_what_cannot_be_converted_is_declined_and_the_rest_is_printed(self):
        roles = classic("roles", exclude={"any": [{"clusterRoles": ["admin"]}]}, validate={"deny": {}})
        made = self.convert(
            roles, PINNED, status=1, says=["old.yaml:15:", "do not know the roles", "converted 1 of 2 policies"]
        )
        self.assertEqual([d["metadata"]["name"] for d in made], ["pinned"])
        excused = exception(
            "pinned",
            ["main"],
            match={"any": [{"resources": {"kinds": ["Pod"]}}]},
            podSecurity=[{"controlName": "Sysctls"}],
        )
        self.assertEqual(self.convert(PINNED, excused, status=1, says=["its exception legacy"]), [])
        self.convert(classic("broken", validate={"patern": {}}), status=2, says=["patern"])

    def test_a_counterexample_declines_the_policy(self):
        policy = classic(
            "p",
            "ConfigMap",
            validate={
                "failureAction": "Audit",
                "cel": {
                    "expressions": [
                        {"expression": "!has(object.data) || !('n' in object.data) || int(object.data.n) < 3"}
                    ]
                },
            },
        )
        policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["operations"] = ["CREATE"]
        self.assertEqual(
            self.convert(policy, status=1, says=["differs from the original", "conversion: admitted despite an error"]),
            [],
        )

    def test_authored_cel_gets_the_guards_that_it_needs(self):
        self.convert(
            classic(
                "p",
                validate={"cel": {"expressions": [{"expression": "!object.spec.volumes.exists(v, has(v.hostPath))"}]}},
            )
        )
        self.write(
            "objects.yaml",
            pod("none", automountServiceAccountToken=False),
            pod("fine", volumes=[{"name": "a", "emptyDir": {}}]),
            deployment(),
        )
        for policy in ("old.yaml", "new.yaml"):
            self.assertEqual(self.failing(f"apply {policy} -r objects.yaml"), ["none", "web"])

    def test_a_directory_with_tests(self):
        policy = classic("p", validate={"pattern": {"spec": {"containers": [{"(name)": "app", "image": "!*:latest"}]}}})
        policy["spec"]["rules"].append(
            {
                "name": "label",
                "match": policy["spec"]["rules"][0]["match"],
                "validate": {"pattern": {"metadata": {"name": "?*"}}},
            }
        )
        results = [
            {"policy": "p", "rule": "main", "kind": "Pod", "resources": [name], "result": result}
            for name, result in (("bad", "fail"), ("other", "skip"))
        ]
        results.append(
            {"policy": "p", "rule": "main", "kind": "ConfigMap", "resources": ["other-kind"], "result": "skip"}
        )
        self.write("in/p.yaml", policy)
        self.write(
            "in/.test/pods.yaml",
            pod("bad", "a:latest"),
            pod("other", containers=[{"name": "b", "image": "a:latest"}]),
            obj("v1", "ConfigMap", "other-kind"),
        )
        self.write(
            "in/.test/kyverno-test.yaml",
            obj(
                "cli.kyverno.io/v1alpha1", "Test", "t", policies=["../p.yaml"], resources=["pods.yaml"], results=results
            ),
        )
        self.cli(f"convert in -o out {QUICK}", 0, "1 test file")
        converted = yaml.safe_load(self.read("out/.test/kyverno-test.yaml"))["results"]
        self.assertEqual(
            [(r["policy"], r["result"]) for r in converted],
            [("p-main", "fail"), ("p-main", "pass"), ("p-main", "skip")],
        )
        self.cli("test out", 0)

    def test_a_test_keeps_its_converted_policies(self):
        self.write("in/a.yaml", PINNED)
        self.write("in/b.yaml", classic("roles", exclude={"any": [{"clusterRoles": ["admin"]}]}, validate={"deny": {}}))
        self.write("in/pods.yaml", pod(image="a:latest"))
        results = [
            {"policy": name, "rule": "main", "kind": "Pod", "resources": ["web"], "result": "fail"}
            for name in ("pinned", "roles")
        ]
        self.write(
            "in/kyverno-test.yaml",
            obj(
                "cli.kyverno.io/v1alpha1",
                "Test",
                "t",
                policies=["a.yaml", "b.yaml"],
                resources=["pods.yaml"],
                results=results,
            ),
        )
        self.cli(f"convert in -o out {QUICK}", 1, "its policy roles was declined")
        self.assertFalse((self.root / "out/b.yaml").exists())
        self.cli("test out", 0, "1 tests passed")

    def test_a_kustomization_is_copied_if_it_still_holds(self):
        self.write("in/base/p.yaml", PINNED)
        self.write("in/base/kustomization.yaml", {"resources": ["p.yaml"]})
        self.write("in/kustomization.yaml", {"resources": ["base"], "patches": [{"path": "enforce.yaml"}]})
        self.cli(f"convert in -o out {QUICK}", 0, absent="kustomization")
        self.assertEqual(
            [str(path.relative_to(self.root)) for path in self.root.glob("out/**/kustomization.yaml")],
            ["out/base/kustomization.yaml"],
        )

    def test_native_policies_for_older_clusters(self):
        made = self.convert(
            classic("p", "ConfigMap", mutate=LABEL),
            flags="--to native --kubernetes-version 1.34",
            says=["feature gate"],
        )
        self.assertEqual({d["apiVersion"] for d in made}, {"admissionregistration.k8s.io/v1beta1"})
        self.convert(
            classic("p", "ConfigMap", validate={"pattern": {"metadata": {"labels": {"(team-*)": "x", "a": "b"}}}}),
            flags="--to native",
            says=["needs Kubernetes 1.35"],
        )

    def test_match_conditions_fit_the_oldest_api_server(self):
        """Kyverno puts them into its webhook configuration, which the API server accepts or rejects as a whole."""
        copies = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "name": "a",
            "namespace": "default",
            "data": {"data": {"a": "b"}},
        }
        for key in (
            "sum(request.object.spec.containers[].ports[].containerPort || `[0]`)",
            "length(sort(request.object.spec.containers[].name)[0])",
        ):
            when = {"all": [{"key": "{{ %s }}" % key, "operator": "GreaterThan", "value": 2}]}
            for body in {"validate": NAMED}, {"mutate": LABEL}:
                (policy,) = self.convert(classic("p", preconditions=when, **body))
                self.assertRegex(json.dumps(policy), "flatten|sort")
                hook = {
                    "name": "a.example.com",
                    "admissionReviewVersions": ["v1"],
                    "sideEffects": "None",
                    "clientConfig": {"url": "https://example.com"},
                    "matchConditions": policy["spec"].get("matchConditions", []),
                }
                self.write(
                    "hooks.yaml",
                    obj("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "a", webhooks=[hook]),
                )
                self.cli("validate hooks.yaml --kubernetes-version 1.30", 0)
            self.convert(
                classic("p", preconditions=when, generate=copies), status=1, says=["older version of Kubernetes"]
            )

    def test_a_creation_is_not_known_by_a_null_old_object(self):
        """It is an empty map in Kyverno."""
        changed = deny(
            "{{ request.object.metadata.labels.app || '' }}",
            "NotEquals",
            "{{ request.oldObject.metadata.labels.app || '' }}",
        )
        for body in {"validate": changed}, {"mutate": LABEL, "preconditions": changed["deny"]["conditions"]}:
            text = json.dumps(self.convert(classic("p", "ConfigMap", **body)))
            self.assertIn("oldObject", text)
            self.assertNotRegex(text, "oldObject [!=]= null")

    def test_a_mutation_that_warns_is_declined_without_a_search(self):
        policy = classic("p", "ConfigMap", mutate=LABEL)
        policy["spec"]["emitWarning"] = True
        self.convert(policy, flags="--max-objects 1", status=1, says=["remove emitWarning"])

    def test_what_kyverno_reads_otherwise_is_noted(self):
        excused = exception(
            "pinned", ["main"], match={"any": [{"resources": {"kinds": ["Pod"], "operations": ["UPDATE"]}}]}
        )
        self.convert(PINNED, excused, says=["only its operations, which Kyverno ignores"])
        self.convert(PINNED, flags="--to native", says=["owned ReplicaSets"])

    def test_a_test_gets_the_namespaces_that_its_policy_reads(self):
        self.write(
            "in/p.yaml",
            classic(
                "p", validate={"cel": {"expressions": [{"expression": "namespaceObject.metadata.name != 'default'"}]}}
            ),
        )
        self.write("in/pods.yaml", pod())
        results = [{"policy": "p", "rule": "main", "kind": "Pod", "resources": ["web"], "result": "fail"}]
        self.write(
            "in/kyverno-test.yaml",
            obj("cli.kyverno.io/v1alpha1", "Test", "t", policies=["p.yaml"], resources=["pods.yaml"], results=results),
        )
        self.cli(f"convert in -o out {QUICK}", 0)
        self.assertEqual(
            yaml.safe_load(self.read("out/kyverno-test.yaml"))["values"]["namespaces"],
            [obj("v1", "Namespace", "default")],
        )
        self.cli("test out", 0)

    def test_a_native_test_needs_no_exception(self):
        self.write("in/p.yaml", classic("p", validate={"pattern": {"spec": {"hostPID": True}}}))
        self.write(
            "in/exception.yaml",
            exception("p", ["main"], match={"any": [{"resources": {"kinds": ["Pod"], "names": ["other"]}}]}),
        )
        self.write("in/pods.yaml", pod())
        results = [{"policy": "p", "rule": "main", "kind": "Pod", "resources": ["web"], "result": "fail"}]
        self.write(
            "in/kyverno-test.yaml",
            obj(
                "cli.kyverno.io/v1alpha1",
                "Test",
                "t",
                policies=["p.yaml"],
                exceptions=["exception.yaml"],
                resources=["pods.yaml"],
                results=results,
            ),
        )
        self.cli(f"convert in -o out --to native {QUICK}", 0)
        self.assertFalse((self.root / "out/exception.yaml").exists())
        self.cli("test out", 0)

    def test_a_long_name_is_the_same_in_every_run(self):
        policy = classic("p" * 60, "ConfigMap", validate={"pattern": {"data": {"a": "b"}}})
        policy["spec"]["rules"].append({**policy["spec"]["rules"][0], "name": "second"})
        first, second = ([made["metadata"]["name"] for made in self.convert(policy)] for _ in range(2))
        self.assertEqual(first, second)
        self.assertEqual(len({name for name in first if len(name) <= 63}), 2)

    def test_nested_loops_with_json_patches(self):
        is_star = {"all": [{"key": "{{ element }}", "operator": "Equals", "value": "secrets"}]}
        patch = '- {op: replace, path: "/rules/{{elementIndex0}}/resources/{{elementIndex1}}", value: pods}'
        inner = {"list": "element.resources", "preconditions": is_star, "patchesJson6902": patch}
        self.convert(classic("p", "Role", mutate={"foreach": [{"list": "request.object.rules[]", "foreach": [inner]}]}))
        self.write(
            "objects.yaml",
            obj(
                "rbac.authorization.k8s.io/v1",
                "Role",
                "r",
                rules=[{"apiGroups": [""], "resources": ["events", "secrets"], "verbs": ["get"]}],
            ),
        )
        self.assertEqual(self.report("new.yaml")["patched"][0]["object"]["rules"][0]["resources"], ["events", "pods"])

    def test_the_resource_of_an_unknown_kind_is_not_guessed(self):
        names = {"kind": "Mouse", "plural": "mice"}
        version = {
            "name": "v1",
            "served": True,
            "storage": True,
            "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}},
        }
        self.write(
            "crd.yaml",
            obj(
                "apiextensions.k8s.io/v1",
                "CustomResourceDefinition",
                "mice.example.com",
                spec={"group": "example.com", "scope": "Namespaced", "names": names, "versions": [version]},
            ),
        )
        self.write(
            "objects.yaml",
            obj("example.com/v1", "Mouse", "mouse"),
            obj("other.example/v1", "Cat", "cat"),
            obj("v1", "Secret", "secret"),
            obj("v1", "ConfigMap", "map"),
        )
        labelled = {"pattern": {"metadata": {"labels": {"team": "?*"}}}}
        for kinds, failing in ((["Mouse"], ["mouse"]), (["example.com/v1/Mouse", "Secret"], ["mouse", "secret"])):
            policy = classic("p", validate=labelled)
            policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["kinds"] = kinds
            for target in ("kyverno", "native"):
                self.convert(policy, flags=f"--to {target}", says=["Without the CRD of Mouse"])
                self.assertEqual(self.failing("apply new.yaml -r objects.yaml --crd crd.yaml"), failing)
        (made,) = self.convert(classic("p", "Mouse", validate=labelled), flags="--crd crd.yaml")
        self.assertEqual(made["spec"]["matchConstraints"]["resourceRules"][0]["resources"], ["mice"])
        target = {"apiVersion": "example.com/v1", "kind": "Mouse", "name": "a"}
        for policy in (
            classic(
                "p",
                "Mouse",
                generate={"apiVersion": "v1", "kind": "ConfigMap", "name": "a", "namespace": "a", "data": {}},
            ),
            classic("p", "Namespace", generate={**target, "namespace": "a", "clone": {"name": "a", "namespace": "b"}}),
            classic("p", "Secret", mutate={"targets": [target], **LABEL}),
            cleanup("Mouse"),
        ):
            self.convert(policy, status=1, says=["resource of the kind Mouse; pass its CRD"])
            self.convert(policy, flags="--crd crd.yaml")

    def test_versions_are_named_because_kyverno_cannot_list_a_wildcard(self):
        for policy, versions in (
            (cleanup("HorizontalPodAutoscaler"), ["v2"]),
            (classic("p", "HorizontalPodAutoscaler", validate={"pattern": {"metadata": {"name": "a*"}}}), ["v1", "v2"]),
        ):
            (made,) = self.convert(policy)
            self.assertEqual(sorted(made["spec"]["matchConstraints"]["resourceRules"][0]["apiVersions"]), versions)

    def test_a_rule_about_versions_matches_all_of_them(self):
        (made,) = self.convert(
            classic("p", "CronJob", validate=deny("{{ request.object.apiVersion }}", "Equals", "batch/v1beta1")),
            says=["does not scan cronjobs"],
        )
        self.assertEqual(made["spec"]["matchConstraints"]["resourceRules"][0]["apiVersions"], ["*"])

    def test_a_merge_that_reorders_init_containers_in_kyverno_needs_a_flag(self):
        def merge(item):
            return {"patchStrategicMerge": {"spec": {"initContainers": [item]}}}

        def loop(**more):
            return {
                "foreach": [
                    {
                        "list": "request.object.spec.initContainers || `[]`",
                        **merge({"name": "{{ element.name }}", "tty": True}),
                        **more,
                    }
                ]
            }

        for mutate in (merge({"(name)": "*", "tty": True}), merge({"(image)": "?*", "tty": True}), loop()):
            self.convert(classic("p", mutate=mutate))
        some = deny("{{ element.name }}", "Equals", "a")["deny"]["conditions"]
        for mutate in (
            merge({"(image)": "*:latest", "tty": True}),
            merge({"(name)": "*", "+(tty)": True}),
            merge({"name": "a", "image": "a"}),
            loop(preconditions=some),
            loop(order="Ascending"),
        ):
            self.convert(classic("p", mutate=mutate), status=1, says=["--keep-init-order"])
            self.convert(classic("p", mutate=mutate), flags="--keep-init-order")

    def test_a_wildcard_name_beside_anchors_adds_no_container(self):
        item = {"name": "*", "securityContext": {"+(runAsUser)": 1000}}
        self.convert(
            classic("p", mutate={"patchStrategicMerge": {"spec": {"containers": [item]}}}),
            says=["decides +( ) by the first item"],
        )
        self.write(
            "objects.yaml",
            pod(
                containers=[
                    {"name": "a", "image": "a"},
                    {"name": "b", "image": "b", "securityContext": {"runAsUser": 5}},
                ]
            ),
        )
        for policy in ("old.yaml", "new.yaml"):
            containers = self.report(policy)["patched"][0]["object"]["spec"]["containers"]
            self.assertEqual(
                [(c["name"], c["securityContext"]["runAsUser"]) for c in containers], [("a", 1000), ("b", 5)]
            )

    def test_joining_a_missing_text_is_an_error(self):
        loop = {
            "list": "request.object.spec.rules",
            **deny("{{ join('-', ['a', element.host]) | length(@) }}", "GreaterThan", 5),
        }
        self.convert(classic("p", "Ingress", validate={"foreach": [loop]}))
        self.write(
            "objects.yaml",
            *(
                obj("networking.k8s.io/v1", "Ingress", name, spec={"rules": [rule]})
                for name, rule in (("short", {"host": "b.c"}), ("long", {"host": "b.cde"}), ("none", {}))
            ),
        )
        self.assertEqual(self.failing("apply new.yaml -r objects.yaml"), ["long", "none"])

    def test_the_first_element_that_fails_or_has_an_error_decides(self):
        def ingress(hosts):
            return obj(
                "networking.k8s.io/v1",
                "Ingress",
                "web",
                spec={"rules": [{"host": host} if host else {} for host in hosts]},
            )

        policy = classic(
            "p",
            "Ingress",
            validate={
                "foreach": [{"list": "request.object.spec.rules", **deny("{{ element.host }}", "Equals", "bad")}]
            },
        )
        self.convert(policy)
        for before, after, status in (
            (["bad"], ["bad", None], 0),
            (["bad"], [None, "bad"], 1),
            ([None, "bad"], ["bad"], 1),
            (["bad", None], ["bad"], 0),
        ):
            self.write("before.yaml", ingress(before))
            self.write("objects.yaml", ingress(after))
            for name in ("old.yaml", "new.yaml"):
                self.cli(f"apply {name} -r objects.yaml --operation UPDATE --old before.yaml", status)
        policy["spec"]["failurePolicy"] = "Ignore"
        self.convert(policy)
        for hosts, failing in ((["bad", None], ["web"]), ([None, "bad"], [])):
            self.write("objects.yaml", ingress(hosts))
            for name in ("old.yaml", "new.yaml"):
                self.assertEqual(self.failing(f"apply {name} -r objects.yaml"), failing)

    def test_an_old_test_with_a_namespace_selector(self):
        policy = classic("p", "ConfigMap", validate={"pattern": {"data": {"a": "b"}}})
        policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["namespaceSelector"] = {
            "matchLabels": {"tenant": "yes"}
        }
        self.write("in/p.yaml", policy)
        self.write(
            "in/maps.yaml",
            *(obj("v1", "ConfigMap", name, metadata={"namespace": name}) for name in ("tenant", "other")),
        )
        results = [
            {"policy": "p", "rule": "main", "kind": "ConfigMap", "resources": [f"{name}/{name}"], "result": result}
            for name, result in (("tenant", "fail"), ("other", "skip"))
        ]
        values = {"namespaceSelector": [{"name": "tenant", "labels": {"tenant": "yes"}}]}
        self.write(
            "in/kyverno-test.yaml",
            {"name": "t", "policies": ["p.yaml"], "resources": ["maps.yaml"], "values": values, "results": results},
        )
        self.cli(f"convert in -o out {QUICK}", 0)
        made = yaml.safe_load(self.read("out/kyverno-test.yaml"))
        self.assertEqual(
            (made["kind"], made["metadata"], [r["result"] for r in made["results"]]),
            ("Test", {"name": "t"}, ["fail", "skip"]),
        )
        self.cli("test out", 0)

    def test_a_merge_changes_the_first_of_two_variables(self):
        self.convert(
            classic(
                "p",
                mutate={
                    "patchStrategicMerge": {
                        "spec": {"containers": [{"(name)": "*", "env": [{"name": "A", "value": "new"}]}]}
                    }
                },
            )
        )
        self.write(
            "objects.yaml",
            pod(containers=[{"name": "a", "image": "a", "env": [{"name": name, "value": "old"} for name in "BAA"]}]),
        )
        for policy in ("old.yaml", "new.yaml"):
            self.assertEqual(
                [e["value"] for e in self.report(policy)["patched"][0]["object"]["spec"]["containers"][0]["env"]],
                ["old", "new", "old"],
            )

    def test_what_the_api_server_adds_to_a_sidecar_is_no_difference(self):
        self.convert(
            classic(
                "p", mutate={"patchStrategicMerge": {"spec": {"containers": [{"name": "proxy", "image": "proxy:1"}]}}}
            )
        )

    def test_removing_the_token_is_repeated_after_the_api_server_has_added_it_again(self):
        removals = [{"op": "remove", "path": path} for path in ("/spec/volumes", "/spec/containers/0/volumeMounts")]
        (made,) = self.convert(classic("p", mutate={"patchesJson6902": json.dumps(removals)}))
        self.assertEqual(made["spec"]["reinvocationPolicy"], "IfNeeded")

    def test_the_time_as_text_has_whole_seconds(self):
        self.convert(
            classic("p", "ConfigMap", mutate={"patchStrategicMerge": {"data": {"at": "{{ time_now_utc() }}"}}})
        )
        self.write("objects.yaml", obj("v1", "ConfigMap", "a"))
        self.assertRegex(self.report("new.yaml")["patched"][0]["object"]["data"]["at"], r"T\d\d:\d\d:\d\dZ$")

    def test_a_clone_stays_when_its_policy_is_deleted(self):
        generate = {
            "apiVersion": "v1",
            "kind": "Secret",
            "name": "data",
            "namespace": "{{ request.object.metadata.name }}",
            "synchronize": True,
            "clone": {"name": "data", "namespace": "a"},
        }
        (made,) = self.convert(classic("p", "Namespace", generate=generate))
        self.assertEqual(made["spec"]["evaluation"]["orphanDownstreamOnPolicyDelete"], {"enabled": True})

    def test_neither_version_guesses_the_labels_of_a_namespace(self):
        policy = classic("p", "ConfigMap", mutate=LABEL)
        policy["spec"]["rules"][0]["match"]["any"][0]["resources"]["namespaceSelector"] = {
            "matchExpressions": [{"key": "env", "operator": "NotIn", "values": ["production"]}]
        }
        self.convert(policy)
        self.write("objects.yaml", obj("v1", "ConfigMap", "a"))
        for name in ("old.yaml", "new.yaml"):
            self.cli(f"apply {name} -r objects.yaml", 1, "is not among the inputs")

    def test_nothing_else_is_guessed(self):
        self.convert({**PINNED, "kind": "Policy"}, flags="--to native", status=1, says=["set metadata.namespace"])
        context = [
            {
                "name": "limits",
                "apiCall": {"urlPath": "/api/v1/namespaces/a/services/a", "jmesPath": "spec.ports[0].port"},
            }
        ]
        self.convert(
            classic(
                "p", "Service", context=context, validate={"pattern": {"spec": {"ports": [{"port": "1-{{ limits }}"}]}}}
            ),
            status=1,
            says=["could hold operators"],
        )

    def test_an_update_that_adopts_a_workload_declines_nothing(self):
        pattern = {"spec": {f"=({field})": "false" for field in ("hostPID", "hostIPC", "hostNetwork")}}
        self.convert(classic("p", validate={"failureAction": "Audit", "pattern": pattern}), flags="--max-objects 1500")

    def notes(self, *documents, flags=""):
        """The summary's lines about differences."""
        self.write("old.yaml", *documents)
        done = subprocess.run(
            [BINARY, "convert", "-v", "-", "--max-objects=20", *flags.split()],
            input=self.read("old.yaml"),
            capture_output=True,
            text=True,
            check=True,
        )
        return [line.removeprefix("note").strip() for line in done.stderr.splitlines() if line.startswith("note ")]

    def test_a_kind_without_a_group(self):
        version = {
            "name": "v1",
            "served": True,
            "storage": True,
            "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}},
        }
        spec = {
            "group": "example.com",
            "scope": "Namespaced",
            "names": {"kind": "Service", "plural": "services"},
            "versions": [version],
        }
        crd = obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "services.example.com", spec=spec)
        policies = [
            classic(name, kind, validate=NAMED)
            for name, kind in (("a", "Service"), ("b", "v1/Secret"), ("c", "Service"), ("d", "apps/v1/Deployment"))
        ]
        self.assertEqual(self.notes(*policies), [])
        self.assertIn("As before, Service also means the kind of example.com: a, c", self.notes(*policies, crd))
        self.convert(policies[0], crd)
        self.write("objects.yaml", crd, obj("example.com/v1", "Service", "custom"))
        for policy in ("old.yaml", "new.yaml"):
            self.assertEqual(self.failing(f"apply {policy} -r objects.yaml"), ["custom"])

    def test_each_difference_names_the_policies_that_it_affects(self):
        def merge(container):
            return {"patchStrategicMerge": {"spec": {"containers": [container]}}}

        def data(key):
            return f"request.object.data.{key} || ''"

        def config_map(**rule):
            return classic("p", "ConfigMap", **rule)

        def images(**entry):
            keyless = {
                "issuer": "https://issuer.example.com",
                "subject": "a",
                "rekor": {"url": "https://rekor.example.com"},
            }
            return classic(
                "p",
                verifyImages=[{"imageReferences": ["*"], "attestors": [{"entries": [{"keyless": keyless}]}], **entry}],
            )

        lookup = [{"name": "teams", "configMap": {"name": "teams", "namespace": "a"}}]
        unaffected = (PINNED, classic("all-containers", mutate=merge({"(name)": "*", "tty": True})))
        (note,) = (line for line in self.notes(*unaffected) if not line.startswith("If Kyverno runs"))
        self.assertRegex(note, "^If an object has duplicate env entries.*: all-containers$")
        for policy, *texts in (
            (config_map(validate=deny("{{ request.object.data.a }}", "Equals", "x")), "cannot be evaluated"),
            (config_map(context=lookup, validate=deny("{{ teams.data.a }}", "Equals", "x")), "A lookup"),
            (
                config_map(validate=deny(f"{{{{ {data('a')} }}}}", "Equals", f"{{{{ {data('b')} }}}}")),
                "Two computed strings",
            ),
            (config_map(validate=deny(f"{{{{ to_lower({data('a')}) }}}}", "Equals", "x")), "ASCII"),
            (config_map(validate={"pattern": {"data": {"a": "x | y"}}}), "spells out"),
            (
                config_map(validate={**NAMED, "message": "{{ request.object.metadata.name | split(@, '-')[1:] }}"}),
                "in a message",
            ),
            (
                classic(
                    "p",
                    exclude={"any": [{"subjects": [{"kind": "User", "name": "a"}]}]},
                    validate={**NAMED, "failureAction": "Audit"},
                ),
                "scaled down",
            ),
            (classic("p", "Mouse", validate=NAMED), "A null"),
            (
                config_map(
                    context=[{"name": "v", "variable": {"jmesPath": "request.object.kind"}}],
                    validate=NAMED,
                    preconditions={"all": [{"key": "{{ v }}", "operator": "Equals", "value": "ConfigMap"}]},
                ),
                "block a deletion",
            ),
            (classic("p", mutate=merge({"(image)": "*:latest", "tty": True})), "keeps its place"),
            (classic("p", mutate=merge({"(name)": "*", "env": [{"name": "A", "value": "a"}]})), "keeps its place"),
            (images(), "under a tag and in a bundle", "kyverno.io/verify-images", "ReplicationController"),
            (images(type="SigstoreBundle"), "certificate timestamp"),
        ):
            lines = self.notes(policy, *unaffected)
            for text in texts:
                self.assertEqual([line.rpartition(": ")[2] for line in lines if text in line], ["p"], text)
        self.assertIn("finalizers or owners", " ".join(self.notes(classic("p", mutate=LABEL), flags="--to native")))
        excused = exception("pinned", ["main"], match={"any": [{"resources": {"names": ["old"]}}]}, background=False)
        self.assertIn(
            "background: false",
            " ".join(self.notes({**PINNED, "spec": {**PINNED["spec"], "background": True}}, excused)),
        )
        self.assertIn("ReplicaSet of another controller", self.notes(PINNED, excused)[-1])
        self.assertRegex(
            self.notes(*(classic(f"p{i}", "Mouse", validate=NAMED) for i in range(10)))[-1],
            ": p0, p1, .*, p7, and 2 more$",
        )

    def test_native_policies_keep_the_exempt_namespaces(self):
        self.write(
            "pods.yaml",
            *(
                pod(ns, "app:latest") | {"metadata": {"name": ns, "namespace": ns}}
                for ns in ("default", "kube-system", "kube-public")
            ),
        )
        for flags, failing in ("", ["default", "kube-public"]), ("--exclude-namespaces kube-public", ["default"]):
            self.convert(PINNED, flags=f"--to native {flags}", says=["exempt only the namespaces kube-system"])
            self.assertEqual(self.failing("apply new.yaml -r pods.yaml"), failing)

    def test_each_exception_of_a_native_policy_is_named(self):
        excused = exception("pinned", ["main"], match={"any": [{"resources": {"names": ["web"]}}]})
        self.write("pod.yaml", pod(image="app:latest"))
        policy, _ = self.convert(
            PINNED, excused, flags="--to native", says=["The exception policies/legacy is built in"]
        )
        self.assertIn("legacy", [condition["name"] for condition in policy["spec"]["matchConditions"]])
        self.assertEqual(self.failing("apply new.yaml -r pod.yaml"), [])
        self.convert(
            PINNED,
            excused,
            flags="--to native --exception-namespace other",
            says=["The exception policies/legacy is left out"],
        )
        self.assertEqual(self.failing("apply new.yaml -r pod.yaml"), ["web"])

    def test_no_native_policy_outlasts_a_temporary_exception(self):
        excused = exception("pinned", ["main"], match={"any": [{"resources": {"names": ["web"]}}]})
        for ttl in "2034-01-01", "72h":
            excused["metadata"]["labels"] = {"cleanup.kyverno.io/ttl": ttl}
            self.assertEqual(
                self.convert(
                    PINNED, excused, flags="--to native", status=1, says=["expires, and a native policy cannot"]
                ),
                [],
            )
            self.assertEqual(self.convert(PINNED, excused)[1]["metadata"]["labels"], excused["metadata"]["labels"])

    def test_a_declined_policy_leaves_a_comment(self):
        clash = classic("pinned", "ConfigMap", validate=NAMED)
        self.write(
            "in/both.yaml",
            namespaced(classic("b", "ConfigMap", validate=NAMED), "a"),
            {**clash, "metadata": {"name": "a-b"}},
        )
        self.cli(f"convert in -o out --to native {QUICK}", 1)
        self.assertIn("# ClusterPolicy a-b is not converted: ", self.read("out/both.yaml"))
        lookup = classic(
            "p",
            "ConfigMap",
            validate={
                "cel": {"expressions": [{"expression": "int(object.metadata.name) > 1"}]},
                "failureAction": "Audit",
            },
        )
        self.assertEqual(
            self.convert(
                lookup,
                flags="--drafts",
                status=1,
                says=["# This draft is UNCHECKED", "# kind: ValidatingPolicy", '"kind":"ConfigMap"'],
            ),
            [],
        )

    def test_a_replace_behind_a_precondition(self):
        guard = {"all": [{"key": "{{ request.object.spec.hostPID }}", "operator": "Equals", "value": True}]}
        policy = classic(
            "p", preconditions=guard, mutate={"patchesJson6902": "- {op: replace, path: /spec/hostPID, value: false}"}
        )
        policy["spec"]["rules"].append(
            json.loads(json.dumps(policy["spec"]["rules"][0]).replace("hostPID", "hostIPC").replace("main", "other"))
        )
        self.convert(policy)

    def test_a_custom_kind_is_no_typo(self):
        self.convert(classic("p", "Release", validate=NAMED))
        self.convert(classic("p", "Deploymnet", validate=NAMED), status=2, says=["did you mean Deployment?"])

    def test_wildcards_in_the_values_of_an_object(self):
        def denying(key, operator):
            dropped = "{{ element.securityContext.capabilities.drop || `[]` }}"
            loop = {"list": "request.object.spec.containers", **deny(key, operator, dropped)}
            return classic("p", validate={"foreach": [loop]})

        self.write(
            "pods.yaml",
            *(
                pod(
                    name,
                    containers=[
                        {"name": "app", "image": "app:1", "securityContext": {"capabilities": {"drop": [drop]}}}
                    ],
                )
                for name, drop in (("all", "ALL"), ("star", "*"), ("raw", "NET_RAW"))
            ),
        )
        for policy, flags, says, failing in (
            (denying("ALL", "AnyNotIn"), "", "is plain text", ["raw", "star"]),
            (denying("NET_RAW", "AnyIn"), "", "--literal-values writes", ["raw", "star"]),
            (denying("NET_RAW", "AnyIn"), "--literal-values", "now a plain character", ["raw"]),
        ):
            self.convert(policy, flags=flags, says=[says])
            self.assertEqual(self.failing("apply new.yaml -r pods.yaml"), failing)
        self.assertNotIn("matches(", self.read("new.yaml"))

    def test_an_exception_stays_with_the_policy_of_its_namespace(self):
        policies = [namespaced(classic("p", "ConfigMap", validate=NAMED), ns) for ns in "abc"]
        excused = exception("a/p", ["main"], match={"any": [{"resources": {"kinds": ["ConfigMap"], "names": ["old"]}}]})
        self.write("objects.yaml", *(obj("v1", "ConfigMap", "old", metadata={"namespace": ns}) for ns in "abc"))
        for failing in (2, 1):
            made = self.convert(*policies, excused)
            self.assertEqual(len({d["metadata"]["name"] for d in made if d["kind"] == "PolicyException"}), 3 - failing)
            for policy in ("old.yaml", "new.yaml"):
                self.assertEqual(self.failing(f"apply {policy} -r objects.yaml"), ["old"] * failing)
            excused["spec"]["exceptions"].append({"policyName": "b/p", "ruleNames": ["main"]})

    def test_two_policies_do_not_get_one_name(self):
        policies = namespaced(classic("p", "ConfigMap", validate=NAMED), "a"), classic("a-p", "Secret", validate=NAMED)
        self.convert(*policies)
        self.convert(*policies, flags="--to native", status=1, says=["has taken the name a-p"])

    def test_a_policy_is_in_the_namespace_into_which_it_generates(self):
        generate = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "name": "c",
            "namespace": "blog",
            "data": {"data": {"a": "b"}},
        }
        (made,) = self.convert(
            {**classic("p", "Secret", generate=generate), "kind": "Policy"}, says=["metadata.namespace is set to blog"]
        )
        self.assertEqual(made["metadata"]["namespace"], "blog")
        lookup = [{"name": "teams", "configMap": {"name": "teams", "namespace": "blog"}}]
        policy = {
            **classic("p", "Secret", context=lookup, validate=deny("{{ teams.data.a }}", "Equals", "x")),
            "kind": "Policy",
        }
        self.convert(policy, status=1, says=["metadata.namespace is missing, so default was assumed"])

    def test_no_agreement_is_claimed_if_nothing_applied(self):
        never = deny("{{ sha256(request.object.metadata.name) }}", "Equals", "x")["deny"]["conditions"]
        self.write("old.yaml", classic("p", "ConfigMap", preconditions=never, validate=NAMED))
        self.cli(f"convert old.yaml {QUICK}", 0, "did not try any request", absent="no difference")

    def test_strings_in_authored_cel_stay_as_they_are(self):
        message = """'object.spec isn\\'t in the params ' + r'\\' + \"\"\" " object.spec\"\"\" + """
        cel = {
            "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"},
            "paramRef": {"name": "a", "namespace": "b", "parameterNotFoundAction": "Deny"},
            "variables": [{"name": "podTemplate", "expression": "'own'"}],
            "expressions": [
                {
                    "expression": "// isn't set\n!has(object.spec.hostname)",
                    "messageExpression": message + "params.metadata.name + variables.podTemplate",
                }
            ],
        }
        (made,) = self.convert(classic("p", validate={"cel": cel}))
        self.assertEqual(
            made["spec"]["validations"][0]["messageExpression"],
            message + "variables.params.metadata.name + variables.podTemplate",
        )
        self.assertIn("!has(variables.podTemplate_.spec.hostname)", made["spec"]["validations"][0]["expression"])

    def test_a_key_is_not_taken_for_a_mark_of_the_converter(self):
        self.convert(
            classic("p", "ConfigMap", validate=deny('{{ request.object.data."\\u005f_hole7__" }}', "Equals", "x")),
            status=1,
            says=["reserved name"],
        )
        self.write(
            "objects.yaml", *(obj("v1", "ConfigMap", name, data={"valuea": "x", "indexa": "x"}) for name in "ab")
        )
        for word in ("value", "index"):
            self.convert(
                classic(
                    "p",
                    "ConfigMap",
                    validate=deny('{{ request.object.data."' + word + "{{ request.name }}\" || '' }}", "Equals", "x"),
                )
            )
            self.assertEqual(self.failing("apply new.yaml -r objects.yaml"), ["a"])

    def test_to_number_gives_a_number_or_null(self):
        self.convert(
            classic(
                "p",
                "ConfigMap",
                validate=deny("{{ to_number(parse_json(request.object.data.a || '1')) || 'none' }}", "Equals", "none"),
            ),
            flags="--max-objects 1",
        )
        self.write(
            "objects.yaml",
            *(
                obj("v1", "ConfigMap", name, data={"a": text})
                for name, text in (("number", "2"), ("text", '"2"'), ("list", "[2]"), ("bool", "true"))
            ),
        )
        for policy in ("old.yaml", "new.yaml"):
            self.assertEqual(self.failing(f"apply {policy} -r objects.yaml"), ["bool", "list"])

    def test_what_would_take_for_ever_is_declined(self):
        doubling = [{"name": "v0", "variable": {"jmesPath": "request.object.metadata.name"}}]
        doubling += [{"name": f"v{i + 1}", "variable": {"value": f"{{{{ v{i} }}}}-{{{{ v{i} }}}}"}} for i in range(40)]
        nested = {"a": "b"}
        for _ in range(40):
            nested = {"items": [{"(name)": "*", **nested}]}
        policies = (
            classic("a", "ConfigMap", context=doubling, validate=deny("{{ v40 }}", "Equals", "x")),
            classic("b", "Mouse", mutate={"patchStrategicMerge": {"spec": nested}}),
        )
        wide = classic("wide", "ConfigMap", validate={"pattern": {"data": {f"k{i}": "x" for i in range(30)}}})
        self.convert(
            *policies,
            wide,
            status=1,
            says=["a is not converted: it is too large", "b is not converted: it is too large", "converted 1 of 3"],
        )

    def test_no_file_is_lost(self):
        self.write("in/p.yaml", PINNED, obj("v1", "ConfigMap", "beside"))
        before = self.read("in/p.yaml")
        self.cli(f"convert in -o in --force {QUICK}", 2, "is an input")
        self.assertEqual(self.read("in/p.yaml"), before)
        self.write("out/p.yaml", "# edited\n")
        self.cli(f"convert in -o out {QUICK}", 2, "--force")
        self.assertEqual(self.read("out/p.yaml"), "# edited\n")
        self.cli(f"convert in -o out --force {QUICK}", 0)
        self.assertIn("beside", self.read("out/p.yaml"))
        self.cli(f"convert - {QUICK}", 0, "kind: ValidatingPolicy", stdin=before)
        self.cli("convert out", 2, "contain no ClusterPolicy")
