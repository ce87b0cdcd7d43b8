"""`diff --search` finds valid objects on which two policies differ, and none where they agree."""

import json

from scenario import PINNED, POD_RULES, Scenario, classic, obj, pod, validating

SEARCH = "diff old.yaml new.yaml --search --max-objects 400"


def denying(*expressions, **spec):
    policy = validating("p", *expressions)
    return {**policy, "spec": {**policy["spec"], "validationActions": ["Deny"], **spec}}


class Search(Scenario):
    def first(self, old, new):
        """The first counterexample, after `validate` and plain `diff` have confirmed the file."""
        self.write("old.yaml", old)
        self.write("new.yaml", new)
        found = json.loads(self.cli(f"{SEARCH} --operation CREATE --counterexamples found.yaml -o json", 1))[
            "counterexamples"
        ]
        self.cli("validate found.yaml", 0)
        self.assertEqual(
            len(json.loads(self.cli("diff old.yaml new.yaml -r found.yaml -o json", 1))["decisions"]), len(found)
        )
        return found[0]

    def test_it_says_that_it_does_not_vary_the_status(self):
        for name, phase in ("old", "Failed"), ("new", "Running"):
            self.write(f"{name}.yaml", validating("p", f"object.?status.phase.orValue('') != '{phase}'"))
        self.cli("diff old.yaml new.yaml --search", 0, "does not aim at the status that ValidatingPolicy p reads")
        self.cli("diff old.yaml old.yaml --search", 0, absent="does not aim")

    def test_forgotten_init_containers(self):
        check = "all(c, !c.image.endsWith(':latest'))"
        found = self.first(
            denying(f"(object.spec.containers + object.spec.?initContainers.orValue([])).{check}"),
            denying(f"object.spec.containers.{check}"),
        )
        self.assertEqual(found["changes"], ["admitted"])
        self.assertEqual(
            {name: len(items) for name, items in found["object"]["spec"].items()},
            {"containers": 1, "initContainers": 1},
        )

    def test_exceptions_that_it_does_not_aim_at_are_named(self):
        standard = classic("p", validate={"podSecurity": {"level": "baseline", "version": "latest"}})
        spec = {
            "exceptions": [{"policyName": "p", "ruleNames": ["*"]}],
            "match": {"any": [{"resources": {"kinds": ["Pod"]}}]},
        }
        controls = obj(
            "kyverno.io/v2", "PolicyException", "e", spec=spec | {"podSecurity": [{"controlName": "HostPath Volumes"}]}
        )
        containers = self.cli(
            "create exception e --policy-rules p,main --container mesh.example/proxy --in-namespace shop", 0
        )
        ending = obj(
            "kyverno.io/v2", "PolicyException", "e", metadata={"labels": {"cleanup.kyverno.io/ttl": "1h"}}, spec=spec
        )
        opted_in = standard | {"metadata": {"name": "p", "annotations": {"portcullis/self-service-exceptions": "true"}}}
        self.write("old.yaml", standard)
        for documents, what in (
            ([standard, controls], "controls of PolicyException e"),
            ([standard, containers], "containers of PolicyException e"),
            ([standard, ending], "end of PolicyException e"),
            ([opted_in], "write for ClusterPolicy p"),
        ):
            self.write("new.yaml", *documents)
            for sides in ("old.yaml new.yaml", "new.yaml old.yaml"):
                self.cli(f"diff {sides} --search --max-objects 10", None, what + ", which has changed")
            self.cli("diff new.yaml new.yaml --search --max-objects 10", 0, absent="does not aim")

    def test_sizes_cases_and_address_ranges(self):
        label = "object.metadata.?labels.?a.orValue('')"
        for old, new in (
            ("size(object.metadata.name) <= 40", "size(object.metadata.name) < 40"),
            ("size(object.metadata.?labels.orValue({})) <= 10", "size(object.metadata.?labels.orValue({})) <= 11"),
            (f"{label}.lowerAscii() != 'true'", f"{label} != 'true'"),
            *(
                (f"object.spec.?hostAliases.orValue([]).all(a, cidr('{one}').containsIP(a.ip))" for one in pair)
                for pair in (("10.0.0.0/8", "10.0.0.0/9"), ("fd00::/8", "fd00::/16"))
            ),
        ):
            with self.subTest(old):
                self.first(denying(old), denying(new))

    def test_the_size_of_a_change(self):
        rules = [{"apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["UPDATE"], "resources": ["deployments"]}]
        for name, step in ("old.yaml", 3), ("new.yaml", 4):
            self.write(
                name,
                denying(
                    f"oldObject.spec.replicas <= object.spec.replicas + {step}",
                    matchConstraints={"resourceRules": rules},
                ),
            )
        self.cli(SEARCH, 1, "now admitted")

    def test_forgotten_controllers(self):
        new = denying(
            "object.spec.containers.all(c, !c.image.endsWith(':latest'))",
            autogen={"podControllers": {"controllers": ["deployments"]}},
        )
        self.assertNotIn(self.first(PINNED, new)["object"]["kind"], ("Pod", "Deployment"))

    def test_objects_that_are_looked_up(self):
        lookup = (
            "dyn(resource.Get('v1', 'configmaps', 'policies', 'limits')).data[?object.metadata.namespace].orValue('')"
        )
        found = self.first(denying(f"{lookup} != 'closed'"), denying(f"{lookup} != 'shut'"))
        self.assertEqual(
            [(other["kind"], other["metadata"]) for other in found["cluster"]],
            [("ConfigMap", {"name": "limits", "namespace": "policies"})],
        )

    def test_a_count_of_other_objects(self):
        call = {"urlPath": "/api/v1/namespaces/{{ request.namespace }}/services", "jmesPath": "items | length(@)"}
        old, new = (
            classic(
                "p",
                context=[{"name": "count", "apiCall": call}],
                validate={"deny": {"conditions": {"all": [{"key": "{{ count }}", "operator": operator, "value": 2}]}}},
            )
            for operator in ("GreaterThan", "GreaterThanOrEquals")
        )
        self.assertEqual(len(self.first(old, new)["cluster"]), 2)

    def test_the_age_of_an_object(self):
        def cleanup(age):
            condition = {
                "key": "{{ time_since('', '{{ target.metadata.creationTimestamp }}', '') }}",
                "operator": "GreaterThan",
                "value": age,
            }
            spec = {
                "schedule": "0 * * * *",
                "match": {"any": [{"resources": {"kinds": ["ConfigMap"]}}]},
                "conditions": {"all": [condition]},
            }
            return obj("kyverno.io/v2", "ClusterCleanupPolicy", "p", spec=spec)

        self.write("old.yaml", cleanup("168h"))
        self.write("new.yaml", cleanup("24h"))
        self.cli(SEARCH, 1, "would delete", "creationTimestamp")
        self.write(
            "maps.yaml",
            *(
                obj("v1", "ConfigMap", f"day-{day}", metadata={"creationTimestamp": f"2026-01-{day}T00:00:00Z"})
                for day in (10, 18, 20)
            ),
        )
        for flags in ("", "--operation UPDATE"):
            self.cli(
                f"diff old.yaml new.yaml -r maps.yaml --now 2026-01-20T12:00:00Z {flags}",
                1,
                "day-18  would delete",
                "3 resources: 1 now deleted",
            )

    def test_an_error_on_both_sides_is_no_agreement(self):
        for name, tier in (("old.yaml", "a"), ("new.yaml", "b")):
            self.write(name, denying(f"namespaceObject.metadata.labels.tier == '{tier}'"))
        self.write("pod.yaml", pod())
        self.cli(
            "diff old.yaml new.yaml -r pod.yaml",
            3,
            "Pod/default/web was not compared",
            "is not among the inputs",
            "1 not compared",
        )
        self.assertEqual(
            json.loads(self.cli("diff old.yaml new.yaml -r pod.yaml --allow-empty -o json", 0))["notCompared"],
            ["Pod/default/web"],
        )

    def test_boundary(self):
        old = classic("p", validate={"pattern": {"spec": {"=(activeDeadlineSeconds)": "<=600"}}})
        found = self.first(old, classic("p", validate={"pattern": {"spec": {"=(activeDeadlineSeconds)": "<600"}}}))
        self.assertEqual(found["object"]["spec"]["activeDeadlineSeconds"], 600)

    def test_namespace_labels(self):
        found = self.first(
            denying("false"),
            denying(
                "false",
                matchConstraints={
                    **POD_RULES,
                    "namespaceSelector": {
                        "matchExpressions": [{"key": "tier", "operator": "NotIn", "values": ["test"]}]
                    },
                },
            ),
        )
        self.assertEqual(found["namespace"]["metadata"]["labels"], {"tier": "test"})

    def test_requester(self):
        self.write("old.yaml", denying("false"))
        self.write("new.yaml", denying("'admins' in request.userInfo.groups"))
        self.cli(SEARCH, 1, '# requester: {"groups":["admins"]}')

    def test_existing_violations(self):
        rules = {"resourceRules": [{**POD_RULES["resourceRules"][0], "operations": ["CREATE", "UPDATE"]}]}
        self.write(
            "old.yaml",
            {
                **PINNED,
                "metadata": {"name": "p", "annotations": {"pod-policies.kyverno.io/autogen-controllers": "Deployment"}},
            },
        )
        self.write(
            "new.yaml",
            denying(
                "object.spec.containers.all(c, !c.image.endsWith(':latest'))",
                matchConstraints=rules,
                autogen={"podControllers": {"controllers": ["deployments"]}},
            ),
        )
        self.cli(SEARCH + " --operation CREATE", 0, "found no difference")
        self.cli(SEARCH, 1, "# operation: UPDATE")

    def test_a_new_generation_and_a_field_of_the_old_object(self):
        conditions = [
            {"key": "{{ request.operation }}", "operator": "Equals", "value": "UPDATE"},
            {
                "key": "{{ request.object.metadata.generation }}",
                "operator": "NotEquals",
                "value": "{{ request.oldObject.metadata.generation }}",
            },
            {"key": "{{ request.oldObject.metadata.labels.tier || '' }}", "operator": "Equals", "value": "web"},
        ]
        for name, action in (("old.yaml", "Enforce"), ("new.yaml", "Audit")):
            self.write(
                name,
                classic(
                    "p",
                    "StatefulSet",
                    preconditions={"all": conditions},
                    validate={"failureAction": action, "deny": {}},
                ),
            )
        for seed in (1, 2, 3):
            self.cli(f"diff old.yaml new.yaml --search --seed {seed}", 1, "# operation: UPDATE", '"tier":"web"')

    def test_fields_of_which_only_the_size_is_read(self):
        for group, resource, field, limit in (
            ("networking.k8s.io", "networkpolicies", "podSelector.orValue({})", 0),
            ("example.com", "widgets", "names.orValue([])", 1),
        ):
            rules = {
                "resourceRules": [
                    {"apiGroups": [group], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": [resource]}
                ]
            }
            self.write("old.yaml", denying(f"object.?spec.?{field}.size() <= {limit}", matchConstraints=rules))
            self.write("new.yaml", denying(f"object.?spec.?{field}.size() <= {limit + 20}", matchConstraints=rules))
            self.cli(SEARCH, 1, "now admitted")

    def test_a_regular_expression_with_flags(self):
        found = self.first(denying("!object.spec.?hostname.orValue('').matches('(?s)^db-[a-c]{3}x$')"), denying("true"))
        self.assertRegex(found["object"]["spec"]["hostname"], "^db-[a-c]{3}x$")

    def test_a_pod_that_meets_the_restricted_standard(self):
        self.write("old.yaml", classic("p", validate={"podSecurity": {"level": "restricted", "version": "latest"}}))
        self.write("new.yaml", classic("p", validate={"deny": {}}))
        self.cli("diff old.yaml new.yaml --search --max-objects 1 --operation CREATE", 1, "now denied")

    def test_no_finding(self):
        self.write("old.yaml", denying("object.metadata.name.size() < 999"))
        self.write("new.yaml", denying("true"))
        self.write("app.yaml", pod())
        output = self.cli(SEARCH + " -r app.yaml", 0, "tried ", "never false: object.metadata.name.size() < 999")
        self.assertEqual(self.cli(SEARCH + " -r app.yaml", 0), output)

    def test_bad_options(self):
        self.write("old.yaml", PINNED)
        self.write("new.yaml", PINNED)
        self.cli(SEARCH + " --counterexamples old.yaml", 2, "not overwritten")
        self.cli(SEARCH + " --counterexamples absent/found.yaml", 2, "cannot write")
        self.cli(SEARCH + " --operation CONNECT", 2, "CONNECT")
