"""The names of all tests, and which of them test a path (tools/library_tests.yaml). It needs no build."""

import dataclasses
import fnmatch
import os
import re

import yaml

import suites
from tally import ROOT

TABLE = "tools/library_tests.yaml"
# These need a browser, Helm, linters or package indexes.
EXTRA = {
    "baseline_releases_test",
    "baseline_routes_test",
    "baseline_secret_patches_test",
    "baseline_versions_test",
    "changed_since_test",
    "chart_platforms_test",
    "chart_warnings_test",
    "compatibility_chart_test",
    "convert_replace_test",
    "deployed_objects_test",
    "deployed_policies_test",
    "diff_agreement_test",
    "diff_since_test",
    "environments_test",
    "failed_calls_test",
    "failed_runs_test",
    "false_alarms_test",
    "generated_repositories_test",
    "gitops_random_test",
    "gitops_releases_test",
    "gitops_test",
    "helm_values_test",
    "html_test",
    "input_accounting_test",
    "install_test",
    "kubeconfig_test",
    "lint_test",
    "package_test",
    "publish_test",
    "released_policies_test",
    "render_cache_test",
    "repository_graph_test",
    "secret_exposure_test",
    "unchecked_inputs_test",
}
# These run several programs of the group `ctest` as one test.
SUMMARIES = {"other/ctest", "other/fuzz", "other/parsers"}


def scripts():
    """The path of each test script, by the test's name."""
    paths = [*ROOT.glob("tests/cli/*_test"), *ROOT.glob("tests/cli/*_test.py"), *ROOT.glob("tests/harness/*_test.py")]
    return {f"{'extra' if path.stem in EXTRA else 'cli'}/{path.stem}": path for path in sorted(paths)}


def name_of_program(ctest_name):
    return f"{'unit' if fnmatch.fnmatch(ctest_name, 'pc_*_test') else 'ctest'}/{ctest_name}"


def unit_tests():
    """The name of each library's own unit tests, by its directory."""
    libraries = {path.relative_to(ROOT).parts[1] for path in ROOT.glob("src/*/**/*_test.cc")}
    return {f"src/{library}": f"unit/pc_{library}_test" for library in libraries}


def programs():
    """The build target of each test that CMake registers, by the test's name."""
    targets = {name: name.partition("/")[2] for name in unit_tests().values()}
    for folder in ROOT.glob("fuzz/regressions/*"):
        targets[f"ctest/{folder.name}_replay"] = f"{folder.name}_replay"
    for path in [*ROOT.glob("tests/**/CMakeLists.txt"), ROOT / "fuzz/CMakeLists.txt"]:
        for name, target in re.findall(
            r"add_test\(NAME (\w+)\s+COMMAND (?:\S+ \$<TARGET_FILE:)?(\w+)", path.read_text()
        ):
            targets[name_of_program(name)] = target
    return targets


def names():
    recorded = {f"recorded/{suites.name_of(suite)}" for suite in suites.SUITES}
    return {*scripts(), *programs(), *recorded, "other/demo", "other/layers", *SUMMARIES}


def scenarios():
    paths = [*ROOT.glob("tests/e2e/*"), *ROOT.glob("tests/e2e/*/*.py")]
    return {path.stem for path in paths if path.is_file() and os.access(path, os.X_OK)} - {"run"}


def table():
    return yaml.safe_load((ROOT / TABLE).read_text())


def matching(patterns, tests):
    return {name for pattern in patterns for name in fnmatch.filter(tests, pattern)}


@dataclasses.dataclass
class Selection:
    tests: set = dataclasses.field(default_factory=set)
    slow: set = dataclasses.field(default_factory=set)
    e2e: set = dataclasses.field(default_factory=set)

    def left_out(self):
        """Tells the user what else tests the same code."""
        lines = []
        if self.slow - self.tests:
            lines.append(f"Not run, because they are slow: ./dev test {' '.join(sorted(self.slow - self.tests))}")
        if self.e2e:
            lines.append(f"Not run, because they need an API server: ./dev e2e {' '.join(sorted(self.e2e))}")
        return lines


def is_path(word):
    return bool(word) and (ROOT / word).exists()


def add_tests_of(word, selection):
    """Adds the tests of a file or directory. Returns whether it has any."""
    path, known = (ROOT / word).resolve(), names()

    def applies(key):
        return any(path.is_relative_to(place) or place.is_relative_to(path) for place in ROOT.glob(key))

    tests = {name for name, script in scripts().items() if script.is_relative_to(path)}
    if not (tests and path.is_file()):  # a test script stands for itself
        tests |= {name for key, name in unit_tests().items() if applies(key)}
        for entry in (entry for key, entry in table().items() if applies(key)):
            tests |= matching(entry["tests"], known)
            selection.slow |= matching(entry.get("slow", []), known)
            selection.e2e.update(entry.get("e2e", []))
    selection.tests |= tests
    return bool(tests)


def offences(entries):
    """What is wrong with that table, as lines for the linter."""
    known, e2e = names(), scenarios()
    found = [f"src/{path.name} has no entry" for path in ROOT.glob("src/*/") if f"src/{path.name}" not in entries]
    named = {*unit_tests().values(), *SUMMARIES}
    for key, entry in entries.items():
        if not any(ROOT.glob(key)):
            found.append(f"{key}: no such path")
        if not isinstance(entry, dict) or not entry.get("tests") or set(entry) - {"tests", "slow", "e2e"}:
            found.append(f"{key}: an entry needs `tests`, and may have only `slow` and `e2e` besides")
            continue
        patterns = [*entry["tests"], *entry.get("slow", [])]
        found += [f"{key}: no test matches {pattern}" for pattern in patterns if not fnmatch.filter(known, pattern)]
        found += [f"{key}: no scenario is called {name}" for name in entry.get("e2e", []) if name not in e2e]
        named |= matching(patterns, known)
    found += [f"no entry names {name}; add it to the code that it tests" for name in known - named]
    return sorted(f"{TABLE}: {text}" for text in found)
