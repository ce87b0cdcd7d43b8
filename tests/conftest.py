"""Tests write nothing into the checkout. pyproject.toml has the settings of pytest."""

import sys

sys.dont_write_bytecode = True
pytest_plugins = ["pytest_counting"]
