#!/usr/bin/env python3
"""The guarantees of docs/reference/server-guarantees.md, with lagging watches and failing calls: guarantees [PART OF A TEST'S NAME...]"""

import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import installation, sampling

from admission.cases import (
    bounded,
    global_context,
    guide,
    housekeeping,
    isolation,
    kyverno_metrics,
    lockout,
    lookups,
    native_policies,
    no_gap,
    path_keys,
    permissions,
    probe,
    races,
    released,
    replica_sets,
    roles,
    running_pods,
    schemas,
)

MODULES = (
    no_gap,
    lookups,
    isolation,
    lockout,
    housekeeping,
    bounded,
    global_context,
    permissions,
    native_policies,
    kyverno_metrics,
    schemas,
    released,
    replica_sets,
    roles,
    running_pods,
    probe,
    path_keys,
    races,
    guide,
)
TESTS = stage.find_tests(*map(vars, MODULES))

with installation.installed() as site:
    for name, test in sampling.choose(TESTS, stage.SAMPLE):
        print(name, flush=True)
        stage.run_test(name, test, site)
        site.reset()
stage.finish()
