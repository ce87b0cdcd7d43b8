"""Checks rules that take a list from a ConfigMap. Each state of the ConfigMap has a namespace of its own."""

import itertools
import json

from .conversions import convert, draw
from .executable import Results
from .findings import Law
from .forms import REFERENCE
from .objects import (
    ALWAYS_DENY,
    cel_policy,
    classic_policy,
    condition,
    deny_if_any,
    expressions,
    native_policy,
    pod,
    resource,
    variable,
)

NAMESPACE = variable("request.namespace")
SOURCES = {
    "configMap": {"configMap": {"name": "list", "namespace": NAMESPACE}},
    "apiCall": {"apiCall": {"urlPath": f"/api/v1/namespaces/{NAMESPACE}/configmaps/list"}},
}
# Unless: an expression with a default, such as `|| '*'`, decides for itself what a missing list means.
JSON_READINGS = {"text": "list.data.items", "parsed": "parse_json(list.data.items)"}
READINGS = JSON_READINGS | {"flattened": "parse_json(list.data.items)[]", "split": "split(list.data.items, ',')"}
DAMAGED_STATES = {
    "other-key": {"data": {"other": "x"}},
    "no-data": {},
    "blank": {"data": {"items": ""}},
    "cut-off": {"data": {"items": '["gold"'}},
    "numbers": {"data": {"items": "[1, 2]"}},
    "map": {"data": {"items": '{"gold": true}'}},
    "null": {"data": {"items": "null"}},
    "absent": None,
}
TIER = "metadata.annotations.tier"
# Each of these fields has some values, and a function that makes a Pod in a namespace with one of them.
LISTED_FIELDS = {
    TIER: (["gold", "silver", "tin", "12"], lambda value, space: pod("web", space, {"annotations": {"tier": value}})),
    "spec.activeDeadlineSeconds": (
        [22, 80, 443, 1000680000],
        lambda value, space: pod("web", space, activeDeadlineSeconds=value),
    ),
}


def stored_list(namespace, items):
    return resource("ConfigMap", "list", namespace, data={"items": json.dumps(items)})


def classic_forms(dice, path, operators, readings):
    """Returns the policies that deny if the operator holds between the field and the list, and some conversions."""
    policies = {}
    for source, reading, operator in itertools.product(SOURCES, readings, operators):
        test = condition(variable(f"request.object.{path}"), operator, variable(readings[reading]))
        places = {
            "deny": {"validate": deny_if_any(test)},
            "loop": {"validate": {"foreach": [{"list": "request.object.spec.containers"} | deny_if_any(test)]}},
            "precondition": {"preconditions": {"all": [test]}} | ALWAYS_DENY,
        }
        for place, rule in places.items():
            policy = classic_policy(f"classic{len(policies)}", {"context": [{"name": "list"} | SOURCES[source]]} | rule)
            policies[f"{place}: {source}, {reading}, {operator}"] = [policy]
    return policies | convert(draw(dice, policies, 4), "kyverno")


def check_stored_lists(findings, dice):
    """A list in a ConfigMap gives the verdict of the same list in a native policy."""
    topic = findings.topic(Law.FORM, "lists in ConfigMaps")
    for path, (values, pod_with) in LISTED_FIELDS.items():
        listed = dice.sample(values, 2)
        is_listed = f"object.{path} in {json.dumps(listed)}"
        pods = [pod_with(value, "shop") for value in values]
        for operators, validation in (["AnyNotIn", "AllNotIn"], is_listed), (["AnyIn", "AllIn"], f"!({is_listed})"):
            policies = {REFERENCE: native_policy("native", validation)} | classic_forms(
                dice, path, operators, JSON_READINGS
            )
            results = Results(policies, pods, resource=[stored_list("shop", listed)])
            for subject in pods:
                verdicts = results.verdicts(subject)
                reference = verdicts.pop(REFERENCE)
                for label, answer in verdicts.items():
                    topic.expect_same(f"{path} [{label}] {answer.verdict}", reference, answer)


def check_damaged_lists(findings, dice):
    """A damaged list of allowed values admits nothing that the empty list denies."""
    topic = findings.topic(Law.HISTORY, "damaged lists")
    stored = "resource.Get('v1', 'configmaps', request.namespace, 'list').data.items"
    validations = expressions(f"object.{TIER} in json.unmarshal({stored})")
    policies = {"ValidatingPolicy": cel_policy("ValidatingPolicy", "cel", validations=validations)}
    policies |= classic_forms(dice, TIER, ["AnyNotIn", "AllNotIn"], READINGS)
    tier = dice.choice(["tin", "12"])
    _, pod_with = LISTED_FIELDS[TIER]
    pods = {state: pod_with(tier, state) for state in ["empty", "listing", *DAMAGED_STATES]}
    config_maps = [stored_list("empty", []), stored_list("listing", [tier])]
    config_maps += [
        resource("ConfigMap", "list", state, **one) for state, one in DAMAGED_STATES.items() if one is not None
    ]
    results = Results(policies, pods.values(), resource=config_maps)
    with_empty_list = results.verdicts(pods["empty"])
    topic.verdicts |= {answer.verdict for answer in results.verdicts(pods["listing"]).values()}
    for state in DAMAGED_STATES:
        for label, answer in results.verdicts(pods[state]).items():
            topic.expect_denied(f"{state} [{label}]", answer, denied=[with_empty_list[label]])
