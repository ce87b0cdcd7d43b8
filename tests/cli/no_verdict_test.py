"""`portcullis serve` admits a request that a policy cannot judge only if that policy allows it."""

import contextlib
import json

from script import check
from standalone import POLICY, Server, post, review

CRD = """\
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  conversion:
    strategy: Webhook
    webhook: {conversionReviewVersions: [v1], clientConfig: {service: {namespace: a, name: b}}}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
  - {name: v2, served: true, storage: false, schema: {openAPIV3Schema: {type: object}}}
"""


def denies_widgets(name, version, setting=""):
    policy = POLICY % (name, "false", name) + f"  {setting}\n"
    policy = policy.replace('[""]', "[example.com]").replace("configmaps", "widgets")
    return policy.replace("[v1]", f"[{version}]")


def widget(version):
    body = json.loads(review())
    request = body["request"]
    request["kind"] = {"group": "example.com", "version": version, "kind": "Widget"}
    request["resource"] = {"group": "example.com", "version": version, "resource": "widgets"}
    request["object"] |= {"apiVersion": f"example.com/{version}", "kind": "Widget"}
    return json.dumps(body)


def expect(server, what, body, wanted, **options):
    """`wanted` is "allowed", "denied", or the HTTP status of an answer without a verdict."""
    with contextlib.closing(server.connect()) as connection:
        answer, text = post(connection, body, **options)
    outcome = answer.status
    if outcome == 200:
        outcome = "allowed" if json.loads(text)["response"]["allowed"] else "denied"
    check(what, outcome == wanted, (outcome, text))


def test_a_version_that_needs_a_conversion_webhook():
    old, new = widget("v1"), widget("v2")
    with Server("versions", {"crd": CRD, "p": denies_widgets("p", "v2")}) as server:
        expect(server, "the policy judges its own version", new, "denied")
        expect(server, "another version gets no verdict", old, 500)
        server.write("p", denies_widgets("p", "v2", "validationActions: [Audit]"))
        expect(server, "an audit holds nothing up", old, "allowed")
        tenant = denies_widgets("p, namespace: other", "v2")
        server.write("p", tenant.replace("kind: V", "kind: NamespacedV"))
        expect(server, "nor does another namespace's policy", old, "allowed")
        expect(server, "... except there", old.replace('"default"', '"other"'), 500)
        server.write("p", denies_widgets("p", "v2", "failurePolicy: Ignore"))
        expect(server, "Ignore is left to the API server", old, 500)
        server.write("q", denies_widgets("q", "v1"))
        expect(server, "... unless another policy denies", old, "denied")


def test_another_content_type():
    with Server("types", {"p": POLICY % ("p", "true", "p")}) as server:
        for name, wanted in (("application/json", "allowed"), ("text/plain", 415)):
            expect(server, name, review(), wanted, headers={"Content-Type": name})
