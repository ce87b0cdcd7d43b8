"""Builders and a base class for tests that send one request to the webhook, and the same object through `apply`."""

import base64
import json

from policy_samples import CEL
from registries import review_of
from scenario import Scenario, obj


def in_shop(item, **metadata):
    return item | {"metadata": item["metadata"] | {"namespace": "shop"} | metadata}


def matching(*resources, group="", operations=("CREATE", "UPDATE"), **more):
    rule = {"apiGroups": [group], "apiVersions": ["v1"], "operations": list(operations), "resources": list(resources)}
    return {"resourceRules": [rule | more]}


def cel_policy(kind, name="p", **spec):
    return obj(CEL, kind, name, spec=spec)


def checking(constraints, *expressions, **spec):
    validations = [{"expression": text, "message": "no"} for text in expressions]
    return cel_policy("ValidatingPolicy", matchConstraints=constraints, validations=validations, **spec)


def exception_for(kind, name="p", metadata=None, **spec):
    metadata = {"namespace": "exceptions"} | (metadata or {})
    return obj(
        CEL, "PolicyException", "e", metadata=metadata, spec={"policyRefs": [{"name": name, "kind": kind}]} | spec
    )


class Admission(Scenario):
    def response(self, policies, new, old=None, subresource="", user="ann"):
        """Returns the webhook's response. It admits a request that no policy matches."""
        self.write("policies.yaml", *policies)
        review = json.loads(review_of(new, old))
        review["request"] |= {"subResource": subresource, "userInfo": {"username": user, "groups": ["users"]}}
        if new["kind"] == "Ingress":
            review["request"]["resource"]["resource"] = "ingresses"
        output = self.cli("review policies.yaml --request - -o json --allow-empty", None, stdin=json.dumps(review))
        return json.loads(output)["response"]

    def admits(self, *arguments, **named):
        return self.response(*arguments, **named)["allowed"]

    def denial(self, *arguments, **named):
        response = self.response(*arguments, **named)
        self.assertFalse(response["allowed"], response)
        return " ".join(response["status"]["message"].split())

    def patched_paths(self, *arguments, **named):
        patch = self.response(*arguments, **named).get("patch", "W10=")
        return [step["path"] for step in json.loads(base64.b64decode(patch))]

    def results(self, policies, item, flags="", status=None):
        """Returns the JSON of `apply`."""
        self.write("policies.yaml", *policies)
        self.write("item.yaml", item)
        return json.loads(self.cli(f"apply policies.yaml -r item.yaml -o json --allow-empty {flags}", status))

    def converted(self, policy, flags=""):
        self.write("classic.yaml", policy)
        return self.cli(f"convert classic.yaml {flags}", 0)

    def forms_of(self, policy):
        """Returns a classic policy, and what `convert` makes of it for each target."""
        return [policy, self.converted(policy), self.converted(policy, "--to native")]

    def differences(self, *documents):
        """Returns the rows of the table of differences that `migrate check` names."""
        self.write("policies.yaml", *documents)
        findings = json.loads(self.cli("migrate check policies.yaml -v -o json", None))["findings"]
        return {one.get("difference") for one in findings}
