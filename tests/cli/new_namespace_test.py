"""A Namespace among the manifests exists for other objects and for later work, but not while it is admitted."""

import json

from limit_samples import namespace, placed
from policy_samples import CEL, with_spec
from scenario import POD_RULES, Scenario, obj, pod, validating

TEAM = {"matchLabels": {"team": "blue"}}
SEES = "namespaceObject.metadata.labels.team == 'blue'"
IS_NULL = "namespaceObject == null"


def rules(resource="namespaces", operation="CREATE"):
    return {"resourceRules": [POD_RULES["resourceRules"][0] | {"resources": [resource], "operations": [operation]}]}


def judging(expression, **spec):
    return with_spec(validating("p", expression), **{"matchConstraints": rules()} | spec)


def labelling(value):
    patch = f"Object{{metadata: Object.metadata{{labels: {{'seen': {value}}}}}}}"
    return [{"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": patch}}]


class NewNamespace(Scenario):
    def setUp(self):
        super().setUp()
        self.write("r.yaml", namespace(labels={"team": "blue"}))

    def run_with(self, policy, status, *texts, command="apply", flags=""):
        self.write("p.yaml", policy)
        self.cli(f"{command} p.yaml -r r.yaml {flags}", status, *texts)

    def test_it_is_null_at_admission(self):
        for command in "apply", "review":
            self.run_with(judging(IS_NULL), 0, command=command)
            self.run_with(judging(SEES), 1, command=command)
        self.run_with(judging(IS_NULL), 0, flags="--namespaces r.yaml")
        spec = {"matchConstraints": rules(), "mutations": labelling(f"{IS_NULL} ? 'nothing' : 'itself'")}
        self.run_with(obj(CEL, "MutatingPolicy", "p", spec=spec), 0, '"nothing"')

    def test_selectors_updates_and_scans_see_it(self):
        self.run_with(judging("false", matchConstraints=rules() | {"namespaceSelector": TEAM}), 1, "fail: 1")
        self.run_with(
            judging(SEES, matchConstraints=rules(operation="UPDATE")), 0, "pass: 1", flags="--operation UPDATE"
        )
        self.run_with(judging(SEES, evaluation={"admission": {"enabled": False}}), 0, "pass: 1")
        self.write("r.yaml", namespace(labels={"team": "blue"}, uid="a1"))
        self.run_with(judging(SEES), 0, "pass: 1")

    def test_the_work_after_admission_sees_it(self):
        conditions = [{"name": "team", "expression": SEES}]
        made = "{'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({'name': 'made'})}"
        generate = [{"expression": f"generator.Apply('shop', [{made}])"}]
        spec = {"matchConstraints": rules(), "matchConditions": conditions}
        self.run_with(obj(CEL, "GeneratingPolicy", "p", spec=spec | {"generate": generate}), 0, "ConfigMap/shop/made")
        self.write("target.yaml", placed("shop", obj("v1", "ConfigMap", "target")))
        existing = {
            "evaluation": {"mutateExisting": {"enabled": True}},
            "targetMatchConstraints": rules("configmaps"),
            "mutations": labelling("'yes'"),
        }
        self.run_with(
            obj(CEL, "MutatingPolicy", "p", spec=spec | existing),
            0,
            "ConfigMap/shop/target",
            flags="--target-resource target.yaml",
        )
        deleting = {"schedule": "0 * * * *", "matchConstraints": rules(), "conditions": conditions}
        self.run_with(obj(CEL, "DeletingPolicy", "p", spec=deleting), 0, "would delete Namespace/shop")


class Route(Scenario):
    def setUp(self):
        super().setUp()
        hook = {"name": "a.example.com", "clientConfig": {"url": "https://a.example.com"}, "sideEffects": "None"}
        hook |= {"admissionReviewVersions": ["v1"], "rules": POD_RULES["resourceRules"], "namespaceSelector": TEAM}
        self.write(
            "w.yaml", obj("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", "w", webhooks=[hook])
        )

    def calls(self, flags):
        """Returns how many webhooks each Pod meets."""
        report = json.loads(self.cli(f"webhooks route w.yaml {flags} -o json", 0, absent="warning"))
        return [len(one["webhooks"]) for one in report["calls"] if " pods " in one["request"]]

    def test_it_reads_the_namespaces_among_its_manifests(self):
        web, blue = placed("shop", pod()), namespace(labels={"team": "blue"})
        for documents in [blue, web], [web, blue], [{"apiVersion": "v1", "kind": "List", "items": [web, blue]}]:
            self.write("r.yaml", *documents)
            self.assertEqual(self.calls("-r r.yaml"), [1])
        self.write("stored.yaml", namespace())
        self.assertEqual(self.calls("-r r.yaml --namespaces stored.yaml"), [0])

    def test_each_request_gets_the_nearest_definition(self):
        for directory, team in ("dev", "red"), ("prod", "blue"):
            self.write(f"repo/{directory}/namespace.yaml", namespace(labels={"team": team}))
            self.write(f"repo/{directory}/web.yaml", placed("shop", pod()))
        self.assertEqual(self.calls("-r repo"), [0, 1])

    def test_check_names_the_command_for_a_configuration(self):
        self.cli("check w.yaml", 2, "`portcullis webhooks check`")
