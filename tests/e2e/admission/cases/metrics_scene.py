"""The policies and requests behind tests/data/kyverno-metrics.txt, which tests/record/kyverno_metrics records."""

import re

from framework.objects import CEL, NOT_BAD, classic, deny, mutating, rules, thing, validating
from stage import ROOT

PAGE = ROOT / "tests/data/kyverno-metrics.txt"
NAMESPACE = "measured"
OWN = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": NAMESPACE}}}
MARKED = OWN | {"objectSelector": {"matchLabels": {"measured": "yes"}}}
SELECTED = {"namespaces": [NAMESPACE], "selector": MARKED["objectSelector"]}
IS_BAD = deny("{{ request.object.metadata.name }}", "Equals", "bad")
SECRETS = MARKED | rules("secrets")
ACCOUNTS = MARKED | rules("serviceaccounts")
MADE = "[{'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({'name': 'made'})}]"

POLICIES = [
    classic("classic", IS_BAD, match=SELECTED),
    classic("tenant", {"failureAction": "Audit", "deny": {}}, NAMESPACE, {"names": ["good"]}),
    classic("classic-mark", match=SELECTED, mutate={"patchStrategicMerge": {"data": {"seen": "yes"}}}),
    validating("cel", NOT_BAD, match=SECRETS),
    validating("cel-tenant", "false", NAMESPACE, ACCOUNTS, validationActions=["Audit"]),
    mutating("cel-mark", 'Object{metadata: Object.metadata{labels: {"seen": "yes"}}}', match=SECRETS),
    thing(
        "GeneratingPolicy",
        "cel-make",
        version=CEL,
        spec={"matchConstraints": ACCOUNTS, "generate": [{"expression": f"generator.Apply('{NAMESPACE}', {MADE})"}]},
    ),
    validating(
        "images",
        "size(images.containers) == 2",
        match=MARKED | rules("pods"),
        matchImageReferences=[{"glob": "*/other:*"}],
        attestors=[{"name": "unused", "notary": {}}],
        validationConfigurations={"mutateDigest": False, "verifyDigest": False, "required": False},
    )
    | {"kind": "ImageValidatingPolicy"},
]
LABELS = {"measured": "yes"}
# Each is created once, and has this verdict.
REQUESTS = [
    (thing("ConfigMap", "good", NAMESPACE, labels=LABELS), True),
    (thing("ConfigMap", "bad", NAMESPACE, labels=LABELS), False),
    (thing("Secret", "good", NAMESPACE, labels=LABELS), True),
    (thing("Secret", "bad", NAMESPACE, labels=LABELS | {"bad": ""}), False),
    (thing("ServiceAccount", "good", NAMESPACE, labels=LABELS), True),
    (
        thing(
            "Pod", "bad", NAMESPACE, labels=LABELS, spec={"containers": [{"name": "c", "image": "127.0.0.1:1/web:1"}]}
        ),
        False,
    ),
]


def series_of(page):
    """Maps each name and set of labels to its value. The labels of Kyverno's exporter are left out, and so are empty ones, as in Prometheus."""
    return {
        (name, frozenset(re.findall(r'\b(?!otel_)(\w+)="([^"]+)"', labels))): float(value)
        for name, labels, value in re.findall(r"^(kyverno_\w+){(.*)} (\S+)$", page, re.M)
    }
