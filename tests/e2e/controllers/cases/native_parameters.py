"""Reports for native policies whose parameter is a custom resource."""

from framework.objects import rules, thing
from stage import definition

from controllers.cases.common import account, becomes, start, stop
from controllers.cases.reports_and_events import items

NATIVE = "admissionregistration.k8s.io/v1"


def reported_policy(name, ns, kind, reference, failure_policy):
    spec = {
        "failurePolicy": failure_policy,
        "paramKind": {"apiVersion": "reported.example.com/v1", "kind": kind},
        "matchConstraints": rules("serviceaccounts"),
        "validations": [{"expression": "object.metadata.name == params.spec.name"}],
    }
    binding = {
        "policyName": name,
        "validationActions": ["Audit"],
        "paramRef": reference | {"parameterNotFoundAction": "Allow"},
        "matchResources": {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": ns}}},
    }
    labels = {"reports.kyverno.io/enabled": "true"}
    return [
        thing("ValidatingAdmissionPolicy", name, version=NATIVE, labels=labels, spec=spec),
        thing("ValidatingAdmissionPolicyBinding", name, version=NATIVE, spec=binding),
    ]


def test_custom_parameters_of_native_policies(site, ns):
    def results():
        return {
            (result["policy"], report["scope"]["name"]): result["result"]
            for report in items(site, ns)
            for result in report["results"]
            if report["scope"]["name"] != "default"
        }

    def expected(good, bad):
        return {
            (policy, name): result
            for policy in ("by-name", "by-selector")
            for name, result in (("good", good), ("bad", bad))
        }

    site.define(
        definition("reported.example.com", "Rule", "rules"),
        definition("reported.example.com", "LocalRule", "localrules", "Namespaced"),
    )
    site.put(
        thing("Rule", "one", version="reported.example.com/v1", spec={"name": "good"}),
        thing("LocalRule", "one", ns, version="reported.example.com/v1", spec={"name": "good"}),
        account("good", ns),
        account("bad", ns),
        *reported_policy("by-name", ns, "Rule", {"name": "one"}, "Fail"),
        *reported_policy("by-selector", ns, "LocalRule", {"selector": {}}, "Ignore"),
    )
    replica = start(site)
    becomes("both scopes are read", results, expected("pass", "fail"))
    stop(replica)
    replica.proxy.fail("/apis/reported.example.com/v1/", 403)
    replica.start()
    becomes("an unreadable parameter is an error, also under Ignore", results, expected("error", "error"))
