#!/usr/bin/env python3
"""The invariants of generate and mutate-existing rules (docs/controllers.md): generate [PART OF A TEST NAME...]"""

import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
from controllers.cases import (
    api_versions,
    common,
    generate_rules,
    journal_failures,
    kyverno_takeover,
    labels,
    ownership,
    promises,
    recorded_requests,
)

common.run_tests(
    api_versions, generate_rules, labels, ownership, promises, recorded_requests, journal_failures, kyverno_takeover
)
