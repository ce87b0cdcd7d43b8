"""Writes a requirement as a policy, in each form that can express it.

To add a classic form, write a function that yields pairs of a variant's name and its rules, and list it in
CLASSIC_FORMS. It yields nothing for a requirement that it cannot express.
"""

from . import cel_forms, condition_forms, pattern_forms
from .grammar import ADMINISTRATOR, SPARED_NAME, Scope, Spared
from .objects import (
    ALL_WORKLOADS,
    ALWAYS_DENY,
    cel_policy,
    classic_policy,
    condition,
    deny_if_any,
    expressions,
    native_policy,
    variable,
)

# The other forms are compared with the native policy, because its own tests come from the API server.
REFERENCE = "native policy"
CEL = "ValidatingPolicy"
IGNORING = "deny under failurePolicy Ignore"
OUTSIDE_SPARED_NAMESPACE = condition(variable("request.object.metadata.namespace"), "NotEquals", SPARED_NAME)
SPARING_FIELDS = {
    Spared.NAMESPACE: {"preconditions": {"all": [OUTSIDE_SPARED_NAMESPACE]}},
    Spared.USER: {"exclude": {"any": [{"subjects": [{"kind": "User", "name": ADMINISTRATOR}]}]}},
}


def validating(checks):
    return [{"validate": check} for check in checks]


def operator_choices(requirement):
    """Yields lists with an operator for each demand, until every operator of every demand has been used."""
    choices = [condition_forms.operators(demand) for demand in requirement.demands]
    for i in range(max(map(len, choices))):
        yield [operators[i % len(operators)] for operators in choices]


def pattern(requirement):
    if pattern_forms.can_write(requirement):
        yield "", validating([{"pattern": pattern_forms.whole_pattern(requirement)}])


def any_pattern(requirement):
    if pattern_forms.can_write(requirement):
        yield "", validating([{"anyPattern": [pattern_forms.whole_pattern(requirement)]}])


def pattern_in_loop(requirement):
    def check(demand):
        return condition_forms.in_loops(demand, requirement.spared, {"pattern": pattern_forms.field_pattern(demand)})

    has_loop = any(demand.scope not in (Scope.POD, Scope.KEYS) for demand in requirement.demands)
    if has_loop and pattern_forms.can_write(requirement):
        yield "", validating(map(check, requirement.demands))


def deny(requirement):
    def check(demand, operator):
        return condition_forms.denial(demand, requirement.spared, *condition_forms.violations(demand, operator))

    for operators in operator_choices(requirement):
        yield " and ".join(operators), validating(map(check, requirement.demands, operators))


def first_deny(requirement):
    yield next(deny(requirement))


def deny_without_default(requirement):
    def check(demand):
        return condition_forms.denial(demand, requirement.spared, condition_forms.violation_without_default(demand))

    if all(map(condition_forms.needs_no_default, requirement.demands)):
        yield "", validating(map(check, requirement.demands))


def precondition(requirement):
    def rule(demand, operator):
        preconditions = {"preconditions": {"any": condition_forms.violations(demand, operator)}}
        if demand.scope in (Scope.POD, Scope.KEYS):
            return preconditions | ALWAYS_DENY
        return {"validate": condition_forms.in_loops(demand, Spared.NOTHING, preconditions | {"deny": {}})}

    if requirement.spared in (Spared.NOTHING, Spared.USER):  # The other ways to spare need the preconditions.
        for operators in operator_choices(requirement):
            yield " and ".join(operators), list(map(rule, requirement.demands, operators))


def filter_(requirement):
    filters = [condition_forms.offenders(demand) for demand in requirement.demands]
    if all(filters) and requirement.spared not in (Spared.CONTAINER, Spared.ITEM):
        # The `[]` turns the error of a filter in which no item has the field into null, which is in no list.
        yield "", validating(deny_if_any(condition(variable(f"{one}.name[]"), "AnyIn", ["*"])) for one in filters)


def cel_rule(requirement):
    yield "", validating([{"cel": {"expressions": expressions(*cel_forms.validations(requirement))}}])


CLASSIC_FORMS = {
    "pattern": pattern,
    "anyPattern": any_pattern,
    "pattern in a loop": pattern_in_loop,
    "deny": deny,
    IGNORING: first_deny,
    "deny without a default": deny_without_default,
    "precondition": precondition,
    "filter": filter_,
    "validate.cel": cel_rule,
}


def classic_forms(requirement):
    """Returns the classic policies. A label is the name of a form, and that of its variant after a colon."""
    policies = {}
    for form, write in CLASSIC_FORMS.items():
        for variant, rules in write(requirement):
            rules = [rule | SPARING_FIELDS.get(requirement.spared, {}) for rule in rules]
            failure_policy = "Ignore" if form == IGNORING else "Fail"
            policy = classic_policy(f"classic{len(policies)}", *rules, failurePolicy=failure_policy)
            policies[f"{form}: {variant}" if variant else form] = [policy]
    return policies


def cel_policies(requirement):
    validations = cel_forms.validations(requirement)
    return {
        REFERENCE: native_policy("native", *validations),
        CEL: cel_policy("ValidatingPolicy", "cel", validations=expressions(*validations), autogen=ALL_WORKLOADS),
    }


def form_of(label):
    return label.partition(":")[0]
