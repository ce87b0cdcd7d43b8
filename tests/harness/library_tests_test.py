"""A path selects the tests of that code, and the linter keeps the table of those tests complete."""

import json
import pathlib

import catalog
import unit
from tally import BINARY, ROOT


def selected(path):
    selection = catalog.Selection()
    catalog.add_tests_of(path, selection)
    return selection.tests


class Paths(unit.Case):
    def run_all(self, *words, status=0):
        self.write("CMakeCache.txt", "")
        self.write("CTestTestfile.cmake", "add_test(pc_variables_test none)\nadd_test(chain none)\n")
        return self.call(ROOT / "tests/run_all", "--build", ".", *words, status=status)

    def test_a_library_has_its_unit_tests_suites_and_scripts(self):
        names = set(self.run_all("--list", "src/variables").split())
        self.assertLess(
            {"unit/pc_variables_test", "recorded/variable-substitution", "cli/config_map_templates_test"}, names
        )
        self.assertNotIn("cli/images_test", names)

    def test_any_spelling_of_a_path_and_any_file_of_a_library_will_do(self):
        files = [str(path) for path in ROOT.glob("src/variables/*")]
        for path in "src/variables/", "./src/variables", "src/cel/../variables", files[0], files[-1]:
            self.assertEqual(selected(path), selected("src/variables"), path)

    def test_a_file_has_the_entries_above_it_and_a_directory_also_those_below(self):
        native, classic = selected("src/policy/native/validating/set.cc"), selected("src/policy/kyverno/classic")
        self.assertLess({"unit/pc_policy_test", "recorded/apiserver"}, native)
        self.assertEqual(["cli/classic_test" in names for names in (native, classic)], [False, True])
        self.assertLess(native | classic, selected("src/policy"))

    def test_a_script_stands_for_itself(self):
        self.assertEqual(self.run_all("--list", "tests/harness/ci_test.py"), "cli/ci_test\n")

    def test_only_what_is_needed_is_built(self):
        self.assertEqual(self.run_all("--targets", "src/gaps"), "portcullis\n")
        self.assertEqual(self.run_all("--targets", "ctest/chain"), "chain_simulator portcullis\n")

    def test_a_path_without_tests_is_an_error(self):
        self.assertIn("no such path", self.run_all("src/varaibles", status=2))
        self.assertIn("no tests for LICENSE", self.run_all("src/variables", "LICENSE", status=2))

    def test_the_run_says_what_it_has_left_out(self):
        output = self.run_all("tests/simulation", status=1)  # this build has none of them, and a run needs one pass
        self.assertIn("does not have it", output)
        self.assertIn("need an API server: ./dev e2e api_contract simulation_replay\n", output)
        selection = catalog.Selection(tests={"cli/a"}, slow={"cli/a", "cli/b"})
        self.assertEqual(selection.left_out(), ["Not run, because they are slow: ./dev test cli/b"])


class Table(unit.Case):
    def offences(self, **gaps):
        table = catalog.table()
        entry = table["src/gaps"] | gaps
        return [line.partition(": ")[2] for line in catalog.offences(table | {"src/gaps": entry})]

    def test_it_is_complete(self):
        self.assertEqual(self.call(ROOT / "tools/check_tests"), "")

    def test_a_test_that_no_entry_names_fails(self):
        table = {key: entry for key, entry in catalog.table().items() if key != "src/exe"}
        self.assertEqual(
            [line.partition(": ")[2] for line in catalog.offences(table)],
            ["no entry names cli/crash_test; add it to the code that it tests", "src/exe has no entry"],
        )

    def test_a_name_that_matches_nothing_fails(self):
        self.assertEqual(self.offences(tests=["cli/gaps_test", "cli/gone*"]), ["src/gaps: no test matches cli/gone*"])
        self.assertEqual(self.offences(slow=["cli/gitops_test"]), ["src/gaps: no test matches cli/gitops_test"])
        self.assertEqual(self.offences(e2e=["gone"]), ["src/gaps: no scenario is called gone"])
        self.assertIn("may have only", self.offences(slwo=[])[0])
        table = catalog.table() | {"src/gaps/gone_*": {"tests": ["cli/gaps_test"]}}
        self.assertEqual(catalog.offences(table), [f"{catalog.TABLE}: src/gaps/gone_*: no such path"])

    def test_the_catalog_has_each_program_that_cmake_registers(self):
        build = pathlib.Path(BINARY).parents[1]
        if not (build / "tests/CTestTestfile.cmake").exists():
            self.skipTest(f"{build} is no build with tests")
        tests = json.loads(self.call("ctest", "--test-dir", build, "--show-only=json-v1"))["tests"]
        self.assertGreater(len(tests), 50)
        self.assertEqual({catalog.name_of_program(test["name"]) for test in tests} - set(catalog.programs()), set())
