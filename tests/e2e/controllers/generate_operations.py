#!/usr/bin/env python3
"""Grace periods, holds, renames, restores, pausing and failed triggers (docs/controllers.md): generate_operations [PART OF A TEST NAME...]"""

import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
from controllers.cases import (
    api_failures,
    common,
    deletion_causes,
    full_journal,
    holds,
    large_evaluations,
    pauses_and_retries,
    revoked_access,
    work_order,
)

common.run_tests(
    deletion_causes,
    holds,
    api_failures,
    pauses_and_retries,
    work_order,
    full_journal,
    revoked_access,
    large_evaluations,
)
