#!/usr/bin/env python3
"""The controllers against a real API server, in a few tests that run each time. tests/simulation covers ordering, time and faults."""

import pathlib
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
from controllers.cases import common, synchronization

common.run_tests(synchronization)
