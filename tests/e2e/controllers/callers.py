#!/usr/bin/env python3
"""Only real requests grant access, and access ends when it should: callers [PART OF A TEST NAME...]"""

import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
from controllers.cases import common, false_reviews, slow_admission, teams

common.run_tests(false_reviews, slow_admission, teams)
