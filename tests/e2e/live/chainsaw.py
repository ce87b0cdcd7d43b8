"""Runs one suite with chainsaw and removes what it leaves behind."""

import contextlib
import pathlib
import re
import subprocess
from collections.abc import Iterator

from framework import programs
from framework.whole_cluster.control_plane import ControlPlane, Object, eventually, flags, path_of

import yaml

SUITE_SECONDS = 400
# The suites that apply a clone which they mean to assert, each with the file of that clone.
APPLIED_CLONES = {
    "generate/foreach/existing/cpol-clone-sync-create": "3-1-cloned-target.yaml",
    "generate/foreach/clusterpolicy/clone/sync/cpol-clone-sync-create-delete-source": "4-1-cloned-target.yaml",
    "generate/foreach/clusterpolicy/clone/sync/cpol-clone-sync-update-source": "4-1-cloned-target.yaml",
}
CONFIG = "/api/v1/namespaces/kyverno/configmaps/kyverno"
# In the order of removal: a leftover policy may deny the deletion of other objects.
SWEPT = [
    "/apis/kyverno.io/v1/clusterpolicies",
    "/apis/kyverno.io/v1/policies",
    *(
        f"/apis/policies.kyverno.io/v1/{scope}{kind}policies"
        for scope in ("", "namespaced")
        for kind in ("validating", "mutating", "generating", "imagevalidating")
    ),
    *(f"/api/v1/namespaces/default/{kind}" for kind in ("pods", "configmaps", "secrets", "limitranges")),
    "/api/v1/namespaces",
]


@contextlib.contextmanager
def restored(cluster: ControlPlane) -> Iterator[None]:
    def present() -> list[str]:
        return [
            path_of(collection, item)
            for collection in SWEPT
            for item in cluster.items(collection)
            if not item["metadata"]["name"].startswith("chainsaw-")
        ]

    before, config = set(present()), cluster.call("GET", CONFIG)
    yield
    left = [path for path in present() if path not in before]
    for path in left:
        cluster.call("DELETE", path)
    cluster.call("PUT", CONFIG, config | {"metadata": config["metadata"] | {"resourceVersion": ""}})
    cluster.write_kubeconfig("suite")
    _ = eventually(
        lambda: not any(cluster.call("GET", path) for path in left), 15
    )  # some suites leave a finalizer that nobody removes


def first_error(log: str) -> str:
    """The first failed operation, with chainsaw's diff."""
    error = re.search(r"\|([^|\n]*\| [A-Z]+ +)\| ERROR +\|(.*(?:\n(?!.*\| \d\d:).*){0,45})", log)
    text = " ".join(error.groups()) if error else log[-600:]
    return (
        "\n".join(
            line.removeprefix(" " * 8)[:400] for line in text.splitlines() if line.strip(" -") not in ("", "=== ERROR")
        )
        or "no output"
    )


def hidden_admission(log: str) -> str:
    """An apply that expects an error repeats its write until it gets one, so a write conflict can hide that the object was admitted."""
    write = r"\| (?:CREATE|PATCH) +\| OK .*\n.*"
    conflict = r"=== ERROR\n +Operation cannot be fulfilled on .*\n.*"
    found = re.search(write + write + conflict + r"\|([^|\n]*\| APPLY +)\| DONE +\|(.*)", log)
    return (
        f"{found[1]} {found[2]}\nthe object was admitted; the expected error was a later write conflict"
        if found
        else ""
    )


def failing_step(error: str) -> str:
    """The step, the operation and its object at the start of `first_error`: `step-02 | ASSERT v1/Pod @ shop/web`."""
    line = re.sub(r"\s+", " ", error.splitlines()[0]).strip()
    return re.sub(r"chainsaw-[a-z]+-[a-z]+", "$NAMESPACE", line)


def shorten_sleeps(suite: pathlib.Path, seconds: float) -> None:
    test = suite / "chainsaw-test.yaml"
    test.write_text(
        re.sub(
            r"(sleep:\s+duration: )(\d+)s", lambda found: f"{found[1]}{min(int(found[2]), seconds)}s", test.read_text()
        )
    )


def assert_before_applying(suite: pathlib.Path, file: str) -> None:
    path = suite / "chainsaw-test.yaml"
    test = yaml.safe_load(path.read_text())
    operation = {"apply": {"file": file}}
    operations = next(step["try"] for step in test["spec"]["steps"] if operation in step.get("try", []))
    operations.insert(operations.index(operation), {"assert": {"file": file}})
    path.write_text(yaml.safe_dump(test))


def play(cluster: ControlPlane, suite: str, timeout: int | None, server_log: pathlib.Path) -> str:
    """Why the suite failed; empty if it passed."""
    if suite in APPLIED_CLONES:
        assert_before_applying(cluster.work / "suites" / suite, APPLIED_CLONES[suite])
    # Upstream waits up to 3 s. With no delay, cleanup can outrun the watch that removes a deleted policy.
    options: Object = {"cleanup-delay": "100ms", "exec-timeout": "30s", "fast-namespace-deletion": "true"}
    config = cluster.work / "suites" / suite.split("/")[0] / ".chainsaw.yaml"
    if config.exists():
        options["config"] = config
    if timeout:
        options |= {f"{step}-timeout": f"{timeout}s" for step in ("apply", "assert", "error")}
    log = cluster.work.parent / (suite.replace("/", "__") + ".log")
    logged_before = server_log.stat().st_size
    command = [str(programs.find("chainsaw")), "test", "--no-color", *flags(options), f"suites/{suite}"]
    with restored(cluster), cluster.process(command, log) as process:
        try:
            process.wait(SUITE_SECONDS)
        except subprocess.TimeoutExpired:
            return f"not finished after {SUITE_SECONDS} s"
    text = log.read_text(errors="replace")
    log.write_text(f"{text}\nThe server's log:\n{server_log.read_bytes()[logged_before:].decode(errors='replace')}")
    passed = process.returncode == 0 and re.search(r"Passed +tests [1-9]", text)
    return hidden_admission(text) or ("" if passed else first_error(text))
