"""A pytest plugin that ends the run with the closing line, and fails a test in which a `check` fails or a thread dies."""

import collections
import os
from unittest import mock

import checks
import closing
import pytest

outcomes = collections.defaultdict(set)  # by test: those of its setup, call, subtests and teardown
skips = []


@pytest.fixture(scope="module", autouse=True)
def own_environment():
    """What one file sets does not reach the next. Servers contact no public registry."""
    with mock.patch.dict(os.environ, PORTCULLIS_REGISTRY_HOSTS="127.0.0.1,localhost"):
        yield


@pytest.fixture(autouse=True)
def no_failed_check():
    yield
    failures, checks.counts["failed"] = checks.counts["failed"], 0
    if failures:
        pytest.fail(f"{failures} checks failed; see the captured output", pytrace=False)


def pytest_runtest_logreport(report):
    if report.when == "call" or not report.passed:
        outcomes[report.nodeid].add(report.outcome)
    if report.skipped:
        skips.append(report.longrepr[2].removeprefix("Skipped: "))


pytest_collectreport = pytest_runtest_logreport


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_sessionfinish(session):
    yield
    if session.config.option.collectonly:
        return
    # A test passes only if none of its parts has failed or was skipped.
    passed = sum(seen == {"passed"} for seen in outcomes.values()) + checks.counts["passed"]
    failed = sum("failed" in seen for seen in outcomes.values()) + checks.counts["failed"]
    reasons = skips + checks.skip_reasons
    for reason in reasons:
        print(f"---- {reason}")
    session.exitstatus = closing.announce(passed, failed, len(reasons), int(session.exitstatus))
