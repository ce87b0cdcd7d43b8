"""Lists the checks. Each takes the Findings and a source of random numbers."""

import random

from . import exception_checks, lookup_checks, mutation_checks, requester_checks, requirement_checks, selection_checks
from .findings import Findings, Law

CHECKS = {
    check.__name__.removeprefix("check_"): check
    for check in [
        requirement_checks.check_requirements,
        requester_checks.check_requesters,
        lookup_checks.check_stored_lists,
        lookup_checks.check_damaged_lists,
        selection_checks.check_classic_filters,
        selection_checks.check_match_constraints,
        selection_checks.check_match_conditions,
        exception_checks.check_exception_conditions,
        exception_checks.check_exempt_workloads,
        exception_checks.check_pod_security,
        mutation_checks.check_grouping,
        mutation_checks.check_targets,
        mutation_checks.check_mutated_workloads,
    ]
}


def run_checks(seed, names=tuple(CHECKS)):
    """Returns the Findings. Each check has its own random numbers, so it draws the same cases when it runs alone."""
    findings = Findings(seed)
    for name in names:
        CHECKS[name](findings, random.Random(f"{seed} {name}"))
    if set(names) == set(CHECKS):
        for law in Law:
            if not findings.comparison_count(law):
                findings.topic(law, "any topic")  # It stays idle, and is reported as such.
    return findings
