"""What Portcullis writes for Kubernetes is in a form that the API server and its clients take as it is meant."""

import json

from policy_samples import HOST_PID, with_spec
from scenario import Scenario, classic, obj, pod

import yaml


class AcceptedByKubernetes(Scenario):
    def response(self, policies):
        return json.loads(self.cli(f"review {policies} -r r.yaml -o json", None))["response"]

    def test_a_native_form_denies_without_inviting_a_forced_apply(self):
        self.write("r.yaml", pod(hostPID=True))
        for stated, code in ({}, 403), ({"reason": "Invalid"}, 422):
            validations = [HOST_PID["spec"]["validations"][0] | stated]
            self.write("p.yaml", with_spec(HOST_PID, validations=validations, validationActions=["Deny", "Warn"]))
            self.write("native.yaml", self.cli("autogen p.yaml --target native", 0))
            self.cli("validate native.yaml", 0)
            self.assertEqual(self.response("native.yaml")["status"]["code"], code)
        self.write("native.yaml", self.cli("pss baseline", 0))
        self.write("namespace.yaml", obj("v1", "Namespace", "default"))
        self.assertEqual(self.response("native.yaml --namespaces namespace.yaml")["status"]["code"], 403)

    def test_a_report_has_only_the_severities_of_its_crd(self):
        self.write("r.yaml", pod(hostPID=True))
        for written, reported in ("high", "high"), ("High", None):
            annotations = {"policies.kyverno.io/severity": written}
            self.write("p.yaml", HOST_PID | {"metadata": {"name": "p", "annotations": annotations}})
            report = yaml.safe_load(self.cli("apply p.yaml -r r.yaml -o report", 1))
            self.assertEqual(report["results"][0].get("severity"), reported)

    def test_a_warning_survives_bytes_that_are_not_utf_8(self):
        message = "bad format {{ base64_decode(request.object.data.format) }}"
        policy = classic("p", "ConfigMap", validate={"failureAction": "Audit", "message": message, "deny": {}})
        self.write("p.yaml", with_spec(policy, emitWarning=True))
        self.write("r.yaml", obj("v1", "ConfigMap", "a", data={"format": "cP9t"}))
        self.assertEqual(self.response("p.yaml")["warnings"], ["policy p.main: bad format p\ufffdm"])
