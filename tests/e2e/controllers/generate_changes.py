#!/usr/bin/env python3
"""Changes of generate policies, and of the cluster around them: generate_changes [PART OF A TEST NAME...]"""

import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
from controllers.cases import (
    changed_policies,
    common,
    indirect_lookups,
    irreplaceable,
    ordinary_operations,
    other_actors,
    shared_data,
    upgrades,
)

common.run_tests(
    changed_policies, indirect_lookups, irreplaceable, ordinary_operations, other_actors, shared_data, upgrades
)
