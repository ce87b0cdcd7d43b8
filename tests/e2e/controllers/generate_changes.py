#!/usr/bin/env python3
"""Renaming, converting, splitting, merging and editing generate policies: generate_changes [PART OF A TEST NAME...]"""

import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
from controllers.cases import changed_policies, common, irreplaceable, shared_data, upgrades

common.run_tests(changed_policies, irreplaceable, shared_data, upgrades)
