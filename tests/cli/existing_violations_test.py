"""allowExistingViolations tolerates an update only under a rule without preconditions, as in Kyverno 1.19.1."""

import itertools
import json
import os

import unit
from tally import ROOT

BINARY = os.path.abspath(os.environ.get("PORTCULLIS", ROOT / "build/release/bin/portcullis"))
IN_SHOP = [{"key": "{{ request.namespace }}", "operator": "Equals", "value": "shop"}]
CHECKS = [
    {
        "deny": {
            "conditions": {"all": [{"key": "{{ request.object.spec.hostPID }}", "operator": "Equals", "value": True}]}
        }
    },
    {"pattern": {"spec": {"hostPID": False}}},
    {"anyPattern": [{"spec": {"hostPID": False}}]},
    {"foreach": [{"list": "request.object.spec.containers", "pattern": {"image": "*:*"}}]},
    {"podSecurity": {"level": "baseline", "version": "latest"}},
]


def workload(group, kind, image):
    spec = {"hostPID": True, "containers": [{"name": "web", "image": image}]}
    return {
        "apiVersion": f"{group}/v1".lstrip("/"),
        "kind": kind,
        "metadata": {"name": "web", "namespace": "shop"},
        "spec": spec if kind == "Pod" else {"template": {"spec": spec}},
    }


class Updates(unit.Case):
    def test_every_kind_of_check_and_of_precondition(self):
        for check, conditions, (group, kind) in itertools.product(
            CHECKS, [None, IN_SHOP, {"all": IN_SHOP}, {"any": IN_SHOP}], [("", "Pod"), ("apps", "Deployment")]
        ):
            rule = {
                "name": "guard",
                "match": {"any": [{"resources": {"kinds": ["Pod"]}}]},
                "validate": {"failureAction": "Enforce", **check},
            }
            if conditions:
                rule["preconditions"] = conditions
            self.write(
                "policy.json",
                json.dumps(
                    {
                        "apiVersion": "kyverno.io/v1",
                        "kind": "ClusterPolicy",
                        "metadata": {"name": "p"},
                        "spec": {"background": False, "rules": [rule]},
                    }
                ),
            )
            api = {"group": group, "version": "v1"}
            review = {
                "apiVersion": "admission.k8s.io/v1",
                "kind": "AdmissionReview",
                "request": {
                    "uid": "1",
                    "operation": "UPDATE",
                    "name": "web",
                    "namespace": "shop",
                    "userInfo": {"username": "developer"},
                    "kind": {**api, "kind": kind},
                    "resource": {**api, "resource": kind.lower() + "s"},
                    "object": workload(group, kind, "new"),
                    "oldObject": workload(group, kind, "old"),
                },
            }
            with self.subTest(rule=rule, kind=kind):
                output = self.call(
                    BINARY,
                    "review",
                    "policy.json",
                    "--request",
                    "-",
                    input=json.dumps(review),
                    status=int(bool(conditions)),
                )
                self.assertRegex(output, "was blocked due to" if conditions else '"allowed": ?true')
