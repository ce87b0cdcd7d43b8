"""Chooses the scenarios that the workflow's job `cluster` runs, and the tests of the long ones.

A test always runs unless it is listed here. Do not list one that is about what Portcullis deletes, overwrites or admits,
or one that compares the simulation with a real API server.
"""

import os
import zlib

# CI runs a fixed fifth of these, and only whole runs have the rest.
SAMPLED = {
    # Whole scenarios about reading a cluster, monitoring and packaging
    "migration_plan",
    "cluster_kinds",
    "versions",
    "monitoring",
    "idle",
    "chart_values",
    "deploy",
    "requirements",
    "authorities",
    "clusters",
    "chart_operations",
    # Reports
    "test_results_of_admission_go_with_their_scope",
    "test_reports_are_written_once",
    "test_scan_writes_current_results_from_pages",
    "test_admission_results_of_any_replica",
    "test_shutdown_writes_admission_results",
    "test_report_keeps_a_mutation",
    # Messages and status
    "test_a_missing_permission_is_granted",
    "test_a_cleanup_is_allowed",
    "test_a_lookup_is_allowed",
    "test_messages_name_a_remedy_that_works",
    "test_discarded_triggers_are_logged",
    "test_plan_knows_mutating_policies",
    "test_status",
    "test_permissions_of_controllers",
    "test_policies_that_cannot_work_here",
    "test_controllers_that_are_off",
    "test_a_version_that_is_no_longer_served",
    # Which objects start a rule, and its retries
    "test_targets_with_kind_patterns",
    "test_an_exception_of_a_cel_policy",
    "test_the_timer_skips_a_target_expression",
    "test_subresource_triggers",
    "test_a_request_waits_for_its_resource",
    "test_failed_triggers_are_kept",
    "test_a_failed_request_ends_with_its_object",
    "test_an_object_is_deleted_before_any_list_shows_it",
    # Load on the API server, and memory
    "test_large_crds",
    "test_entries_are_polled",
    "test_access_review_is_sent_once",
    "test_backoff",
    "test_dead_connection",
    "test_a_replica_holds_requests_up_to_its_limit",
}
# These run only in whole runs. The outcome of the first two depends on the speed of the machine, and ../../simulation has the assertions
# of controller_chaos. migration_helm3 installs a second Helm, and key_rotation takes five minutes.
UNSAMPLED = {"test_slow_request_blocks_nobody", "controller_chaos", "migration_helm3", "key_rotation"}


def turn():
    """Which sample runs. It is always the same one, unless PORTCULLIS_E2E_TURN names another."""
    return int(os.environ.get("PORTCULLIS_E2E_TURN") or 0)


def is_due(name, parts):
    """Whether this turn has the item. Each is due once in `parts` turns, whatever other items there are."""
    return parts == 1 or (zlib.crc32(name.encode()) + turn()) % parts == 0


def choose(tests, parts):
    """Of pairs of a name and a test."""
    return [
        (name, test)
        for name, test in tests
        if parts == 1 or (is_due(name, parts) if name in SAMPLED else name not in UNSAMPLED)
    ]
