"""What Portcullis takes over from Kyverno 1.20, apart from images. tests/e2e/admission/both_generations.py repeats the new fields in a cluster."""

import itertools
import json
import re

from policy_samples import ATTESTED, HOST_PID, LABEL, PODS_ONLY, SIGNED, cel_exception, denies_if, mutating, with_spec
from registries import review_of
from scenario import POD_RULES, ROUNDS, Scenario, classic, deployment, obj, pod, validating

ROLLOUTS = {"podControllers": {"controllers": ["rollouts.v1alpha1.argoproj.io"]}}
DEBUG = "pods/ephemeralcontainers"
ERROR = "object.metadata.labels.stage == 'live'"


def rollout(*templates):
    return obj("argoproj.io/v1alpha1", "Rollout", "web", metadata={"namespace": "shop"}, spec={"templates": templates})


def matching(*resources):
    return {
        "resourceRules": [POD_RULES["resourceRules"][0] | {"resources": resources, "operations": ["CREATE", "UPDATE"]}]
    }


class Policies(Scenario):
    def answer(self, policies, new, old=None):
        self.write("p.yaml", *policies)
        return json.loads(self.cli("review p.yaml --request -", None, stdin=review_of(new, old).decode()))["response"]

    def results(self, policies, *objects, flags=""):
        self.write("p.yaml", *policies)
        self.write("r.yaml", *objects)
        return [result for _, _, result in self.verdicts(f"apply p.yaml -r r.yaml --allow-empty {flags}")]

    def check(self, document, status, *texts):
        self.write("p.yaml", document, HOST_PID | {"metadata": {"name": "other"}})
        self.cli("check p.yaml --strict", status, *texts)


class CustomWorkloads(Policies):
    def test_an_update_gets_a_verdict_whatever_the_old_template_was(self):
        policy = with_spec(HOST_PID, autogen=ROLLOUTS, matchConstraints=matching("pods"))
        for old, is_bad in itertools.product(
            (None, 1, [], {}, {"metadata": {}}, {"metadata": 1, "spec": None}, {"spec": {"containers": [1]}}),
            (False, True),
        ):
            new = rollout({"spec": pod(hostPID=is_bad)["spec"]})
            self.assertEqual(self.answer([policy], new, rollout(old))["allowed"], not is_bad, old)

    def test_a_template_cannot_choose_its_namespace(self):
        policy = with_spec(
            validating("p", "object.metadata.namespace == 'shop' && request.namespace == 'shop'"), autogen=ROLLOUTS
        )
        for metadata in (None, {}, *({"namespace": name} for name in ("monitoring", "", None, 1))):
            self.assertEqual(
                self.results([policy], rollout({"metadata": metadata, "spec": pod()["spec"]})), ["pass"], metadata
            )

    def test_an_exception_names_the_workload_as_a_pod(self):
        policy = with_spec(HOST_PID, autogen=ROLLOUTS)
        workload = rollout({"spec": pod(hostPID=True)["spec"]})
        for name, result in ("web", "skip"), ("other", "fail"):
            exception = cel_exception(f"request.namespace == 'shop' && request.name.startsWith('{name}')")
            self.assertEqual(self.results([policy, exception], workload), [result])


class Autogen(Policies):
    def test_which_policies_check_a_deployment(self):
        for resources, settings, is_checked in (
            (["pods", DEBUG], {}, True),
            ([DEBUG, "pods"], {"enabled": True}, True),
            (["pods", DEBUG], {"controllers": []}, False),
            (["pods"], {"enabled": False, "controllers": ["deployments"]}, False),
            (["pods"], {"enabled": True, "controllers": ["jobs"]}, False),
            (["pods", DEBUG, "pods/resize"], {}, False),
            ([DEBUG], {}, False),
        ):
            policy = with_spec(
                validating("p", "false"), matchConstraints=matching(*resources), autogen={"podControllers": settings}
            )
            self.assertEqual(self.results([policy], deployment()), ["fail"] * is_checked, policy)
            self.assertEqual("deployments" in self.cli("autogen p.yaml --target native", 0), is_checked, policy)

    def test_a_mutation_follows_unless_it_declines(self):
        for settings, is_mutated in (
            ({}, True),
            ({"enabled": False}, False),
            ({"controllers": []}, False),
            ({"enabled": True}, True),
            ({"controllers": ["deployments"]}, True),
        ):
            policy = mutating(
                "p", LABEL, matchConstraints=matching("pods", DEBUG), autogen={"podControllers": settings}
            )
            self.assertEqual(self.results([policy], deployment()), ["pass"] * is_mutated, settings)
            self.cli("check p.yaml --strict", 0)

    def test_such_a_mutation_starts_no_rollout(self):
        rules = matching("pods", DEBUG)
        sets = mutating("sets", "Object{spec: Object.spec{hostname: 'a'}}", matchConstraints=rules)
        requires = with_spec(validating("requires", "has(object.spec.hostname)"), matchConstraints=rules)
        self.write("p.yaml", sets)
        self.cli("migrate check p.yaml", 1, DEBUG)
        old = deployment()
        labelled = old | {"metadata": {"name": "web", "labels": {"a": "b"}}}
        for policy in (sets, self.cli("autogen p.yaml --target native", 0)):
            self.assertTrue(self.answer([policy, requires], old)["allowed"])
            self.assertTrue(self.answer([policy, requires], deployment(image="app:2"), old)["allowed"])
            self.assertFalse(self.answer([policy, requires], labelled, old)["allowed"])
            self.assertNotIn("patch", self.answer([policy, with_spec(HOST_PID, matchConstraints=rules)], labelled, old))


class Ignore(Policies):
    def test_the_advised_expression_denies_an_object_without_labels(self):
        self.write("p.yaml", with_spec(HOST_PID, failurePolicy="Ignore"))
        (advised,) = set(re.findall("test for it with (.*?), ", self.cli("migrate check p.yaml -o json", None)))
        policy = with_spec(validating("p", advised), failurePolicy="Ignore")
        for metadata, is_admitted in (({}, False), ({"labels": {"a": "b"}}, False), ({"labels": {"team": "a"}}, True)):
            self.assertEqual(
                self.answer([policy], pod() | {"metadata": {"name": "a"} | metadata})["allowed"], is_admitted
            )

    def test_an_error_admits_unless_a_validation_is_false(self):
        unverified = with_spec(
            ATTESTED, validationConfigurations=dict.fromkeys(("mutateDigest", "verifyDigest", "required"), False)
        )
        broken_text = "string(object.spec.missing)"
        for _ in range(12 * ROUNDS):
            checks = self.random.sample(["true", ERROR, ERROR, "false"], self.random.randint(1, 3))
            has_annotation = self.random.random() < 0.4
            policy = with_spec(
                self.random.choice([HOST_PID, unverified]),
                failurePolicy="Ignore",
                validations=[{"expression": text, "messageExpression": broken_text} for text in checks],
                auditAnnotations=[{"key": "a", "valueExpression": broken_text}] * has_annotation,
            )
            exception = self.random.choice(
                [cel_exception(ERROR), with_spec(cel_exception("true"), validations=[{"expression": ERROR}])]
            )
            documents = [policy, with_spec(exception, policyRefs=[{"name": "p", "kind": policy["kind"]}])]
            expected = "fail" if "false" in checks else "error" if ERROR in checks or has_annotation else "pass"
            self.assertEqual(self.results(documents, pod()), [expected], documents)
            answer = self.answer(documents, pod())
            self.assertEqual(answer["allowed"], expected != "fail", documents)
            self.assertEqual("Policy p error" in str(answer.get("warnings")), expected == "error", documents)

    def test_an_unusable_value_of_an_exception_admits_no_violation(self):
        listed = "exceptions.allowedValues.exists(v, object.metadata.name.matches(v))"
        for checks, (value, is_allowed) in itertools.product(
            ([listed], [ERROR, listed], ["variables.listed", ERROR]), (("^web$", True), ("other", False), ("*x", False))
        ):
            policy = with_spec(
                HOST_PID,
                failurePolicy="Ignore",
                variables=[{"name": "listed", "expression": listed}],
                validations=[{"expression": text} for text in checks],
            )
            exception = with_spec(cel_exception("true"), allowedValues=[value])
            answer = self.answer([policy, exception], pod())
            self.assertEqual(answer["allowed"], is_allowed, (checks, value))

    def test_an_error_in_one_template_hides_no_other(self):
        policy = with_spec(validating("p", "object.spec.hostPID == false"), autogen=ROLLOUTS, failurePolicy="Ignore")
        for specs in itertools.permutations(({}, {"hostPID": True}, {"hostPID": False}), 2):
            answer = self.answer([policy], rollout(*({"spec": pod(**spec)["spec"]} for spec in specs)))
            self.assertEqual(answer["allowed"], {"hostPID": True} not in specs, specs)

    def test_the_advice_keeps_the_denial(self):
        guarded = validating("p", f"has(object.metadata.labels) && has(object.metadata.labels.stage) && {ERROR}")
        for policy in (
            with_spec(validating("p", ERROR), failurePolicy="Fail"),
            with_spec(guarded, failurePolicy="Ignore"),
        ):
            self.assertFalse(self.answer([policy], pod())["allowed"])


class PodSecurity(Policies):
    def test_a_rule_agrees_with_the_standards_of_its_version(self):
        safe = {
            "allowPrivilegeEscalation": False,
            "capabilities": {"drop": ["ALL"]},
            "seccompProfile": {"type": "RuntimeDefault"},
            "runAsNonRoot": True,
        }
        choices = itertools.product(
            (True, False),
            ({}, {"runAsUser": 0}, {"runAsNonRoot": False}, {"procMount": "Unmasked"}),
            ([], [{"name": "net.ipv4.tcp_notsent_lowat", "value": "1"}]),
        )
        pods = [
            pod(
                f"p{i}",
                hostUsers=host_users,
                securityContext={"sysctls": sysctls},
                containers=[{"name": "a", "image": "a", "securityContext": safe | more}],
            )
            for i, (host_users, more, sysctls) in enumerate(choices)
        ]
        self.write("r.yaml", *pods)
        for level, version in itertools.product(("baseline", "restricted"), ("latest", "v1.35", "v1.32")):
            self.write("p.yaml", classic("p", validate={"podSecurity": {"level": level, "version": version}}))
            of_rule, of_standards = (
                {
                    name
                    for _, name, result in self.verdicts(f"apply {source} -r r.yaml --validate off", 1)
                    if result == "fail"
                }
                for source in ("p.yaml", f"--pss {level}:{version}")
            )
            self.assertEqual(of_rule, of_standards, (level, version))


class Functions(Policies):
    def test_a_schedule_names_no_weekday(self):
        policies = [
            validating("cel", "time.toCron(timestamp('2027-03-30T10:00:00Z')) == '0 10 30 3 *'"),
            denies_if("{{ time_to_cron('2027-03-30T10:00:00Z') == '0 10 30 3 *' && 'b' || 'a' }}"),
        ]
        self.assertEqual(self.results(policies, pod()), ["pass", "pass"])

    def test_check_warns_of_reading_the_weekday(self):
        for index in 1, 4:
            for policy in (
                validating("p", f"time.toCron(time.now()).split(' ')[{index}] != '0'"),
                denies_if(f"{{{{ time_to_cron('{{{{ time_now_utc() }}}}') | split(@, ' ') | [{index}] }}}}"),
            ):
                self.write("p.yaml", policy)
                self.assertEqual("weekday" in self.cli("check p.yaml -o json", 0), index == 4, policy)

    def test_the_advice_gives_a_classic_rule_the_weekday(self):
        self.write("p.yaml", denies_if("{{ split(time_to_cron(time_now_utc()), ' ')[4] }}"))
        advice = re.search(r"`(time_diff.*?)`", self.cli("check p.yaml -o json", 0))[1]
        for day, expected in (29, "0s"), (30, "24h0m0s"), (28, "144h0m0s"):
            self.write("t.json", json.dumps({"t": f"2027-03-{day}T10:00:00Z"}))
            self.cli(f'jp query -i t.json "{advice}"', 0, f'"{expected}"')

    def test_includes(self):
        self.assertEqual(
            self.results([validating("p", "['a', 'c'].includes(object.metadata.name)")], pod("a"), pod("b")),
            ["pass", "fail"],
        )


class Projections(Policies):
    def entry(self, **projection):
        return obj(
            "kyverno.io/v2",
            "GlobalContextEntry",
            "pods",
            spec={
                "kubernetesResource": {"version": "v1", "resource": "configmaps"},
                "projections": [{"name": "x"} | projection],
            },
        )

    def test_results_keep_their_type(self):
        for expression, check, result in (
            ("size(object)", "+ 1 == 2", "pass"),
            ("null", "== null", "pass"),
            ("object[0].?data", "== null", "pass"),
            ("{'a': object.map(c, c.metadata.name)}", ".a == ['m']", "pass"),
            ("object[1]", "== 1", "error"),
            ("{1: 2}", "!= null", "error"),
        ):
            policies = [
                self.entry(expression=expression),
                with_spec(validating("p", "globalContext.Get('pods', 'x')" + check), autogen=PODS_ONLY),
            ]
            self.assertEqual(self.results(policies, pod(), obj("v1", "ConfigMap", "m")), [result], expression)

    def test_mistakes_are_refused(self):
        for projection in (
            {},
            {"expression": ""},
            {"expression": "object", "jmesPath": "@"},
            {"expression": "object."},
            {"expression": "resource.List('v1', 'secrets', '')"},
        ):
            self.check(self.entry(**projection), 2, "spec.projections[0].expression")


class WithoutEffect(Policies):
    def test_a_field_that_is_ignored_gets_a_warning(self):
        (images,) = SIGNED["spec"]["rules"][0]["verifyImages"]
        nested = [{"entries": [{"attestor": {"entries": [{"attestor": images["attestors"][0] | {"cuont": 1}}]}}]}]
        for rule, text in (
            (
                {"verifyImages": [images], "imageExtractors": {"Task": [{"path": "/a/*/b", "fliter": "a"}]}},
                'did you mean "filter"',
            ),
            (
                {"verifyImages": [images], "imageExtractors": {"Task": [{"path": "/a/*/b", "filter": "a"}]}},
                "a filter without `key`",
            ),
            ({"verifyImages": [images | {"attestors": nested}]}, "attestor.entries[0].attestor.cuont"),
            (
                {"mutate": {"patchesJson6902": "- {op: add, path: /spec/hostPID, value: false, when: never}"}},
                "patchesJson6902[0].when",
            ),
        ):
            self.write("p.yaml", classic("p", **rule))
            self.cli("check p.yaml", 0, "warning", text)

    def test_so_does_one_in_the_metadata(self):
        for policy in HOST_PID, SIGNED:
            self.write("p.yaml", policy | {"metadata": {"name": "p", "annotation": {}}})
            self.cli("check p.yaml", 0, "warning", 'did you mean "annotations"')
