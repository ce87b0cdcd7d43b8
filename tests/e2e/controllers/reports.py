#!/usr/bin/env python3
"""The invariants of reports, events, cleanup and TTL (docs/controllers.md): reports [PART OF A TEST NAME...]"""

import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
from controllers.cases import (
    annotated_policies,
    cleanup_and_ttl,
    common,
    exempt_objects,
    failed_calls,
    many_kinds,
    namespace_object,
    native_parameters,
    reports_and_events,
    shared_account,
    waiting_work,
)

common.run_tests(
    reports_and_events,
    cleanup_and_ttl,
    exempt_objects,
    waiting_work,
    many_kinds,
    annotated_policies,
    native_parameters,
    namespace_object,
    failed_calls,
    shared_account,
)
