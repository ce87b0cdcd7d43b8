"""Imports the helpers that the scenes borrow from the end-to-end tests, whose code has no type annotations."""

import contextlib
import http.client
import importlib
import pathlib
import sys
import time
from collections.abc import Callable

PROJECT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(PROJECT / "tests/e2e"))
stage = importlib.import_module("stage")
server = importlib.import_module("server")
service = importlib.import_module("service")
operators = importlib.import_module("operators")
isolation = importlib.import_module("framework.whole_cluster.isolation")
parity = importlib.import_module("admission.parity.cluster")


class SceneError(Exception):
    """The scene did not go as intended, so its figures would mean nothing."""


def isolate() -> None:
    """Installs the API server if that is needed, and then starts this program again without a network."""
    stage.binaries()
    isolation.isolate()


def require(condition: object, problem: str) -> None:
    if not condition:
        raise SceneError(problem)


def wait(condition: Callable[[], object], what: str, seconds: float = 180, pause: float = 0.5) -> None:
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        with contextlib.suppress(OSError, http.client.HTTPException):
            if condition():
                return
        time.sleep(pause)
    raise SceneError(f"waited {seconds} s for {what}")
