"""Each linter fails on a new file and leaves an old one alone, also after a move. Needs the linters on the PATH: ./dev test extra."""

import json
import os
import shutil

import unit
from tally import ROOT

FAULTS = {
    "clang-tidy": ("a.h", "struct A {\n  A(int size);\n};\n"),
    "ruff": ("b.py", "import os\n"),
    "ruff format": ("e", "#!/usr/bin/env python3\nprint( 1 )\n"),
    "mypy": ("c", "#!/usr/bin/env python3\ndef f(x):\n    return x\n"),
    "ShellCheck": ("d", "#!/bin/sh\nls $1\n"),
}


class Lint(unit.Case):
    def setUp(self):
        super().setUp()
        self.cache = self.directory / "build/cache"
        for name in (".clang-tidy", ".clang-format", ".gitignore", "pyproject.toml"):
            shutil.copy(ROOT / name, self.directory)
        self.write("CMakeLists.txt", "cmake_minimum_required(VERSION 4.4)\nproject(a CXX)\nadd_library(a a.cc)\n")
        self.write("a.cc", "")
        self.write(
            "CMakePresets.json",
            json.dumps(
                {
                    "version": 6,
                    "configurePresets": [
                        {"name": "dev", "generator": "Ninja", "cacheVariables": {"CMAKE_EXPORT_COMPILE_COMMANDS": "ON"}}
                    ],
                }
            ),
        )
        self.add_faults("old")
        self.call("git", "init", "-q")
        self.commit()
        self.call("git", "branch", "baseline")

    def add_faults(self, directory):
        for name, text in FAULTS.values():
            self.write(f"{directory}/{name}", text)

    def lint(self, *arguments, status, seconds=""):
        env = os.environ | {"XDG_CACHE_HOME": str(self.cache), "PORTCULLIS_ALONE_SECONDS": seconds}
        return self.call(ROOT / "tools/lint/run", "--baseline", "baseline", *arguments, status=status, env=env)

    def test_new_files_fail_on_a_clean_checkout_and_failures_are_not_cached(self):
        self.add_faults("new")
        self.commit()
        for _ in range(2):
            output = self.lint(status=1)
            self.assertIn("google-explicit-constructor", output)
            for linter in FAULTS:
                self.assertIn(f"FAIL {linter}:", output)

    def test_the_two_parts_have_each_linter_once(self):
        self.add_faults("new")
        quick, rest = (self.lint(flag, status=1) for flag in ("--quick", "--tidy-only"))
        self.assertEqual(
            [linter for linter in FAULTS if f"FAIL {linter}:" in quick], ["ruff", "ruff format", "mypy", "ShellCheck"]
        )
        self.assertEqual([linter for linter in FAULTS if f"FAIL {linter}:" in rest], ["clang-tidy"])

    def test_a_changed_file_cannot_rely_on_its_neighbour(self):
        self.write("src/one/a.cc", "using Size = int;\n")
        self.write("src/one/b.cc", "Size Length();\n")
        self.commit()
        for text in ("a later commit", "and another"):
            self.write("notes.txt", text)
            self.commit()
        output = self.lint("--tidy-only", status=1)
        self.assertIn("FAIL compiled alone", output)
        self.assertIn("ok   clang-tidy", output)

    def test_a_pass_holds_in_a_new_clone_until_a_header_changes(self):
        self.write("src/one/size.h", "using Size = int;\n")
        self.write("src/one/a.cc", '#include "size.h"\nSize Length();\n')
        self.commit()
        self.assertIn("compiled alone: 1 now", self.lint("--tidy-only", status=0))
        self.call("git", "clone", "-q", ".", "build/a clone")
        self.directory /= "build/a clone"
        self.call("git", "branch", "baseline", "origin/baseline")
        output = self.lint("--tidy-only", status=0)
        self.assertIn("compiled alone: 0 now, 1 earlier", output)
        self.assertIn("clang-tidy: 0 now, 2 earlier", output)
        self.write("src/one/size.h", "")
        output = self.lint("--tidy-only", status=1)
        self.assertIn("FAIL compiled alone", output)
        self.assertIn("FAIL clang-tidy", output)

    def test_without_time_the_newest_change_is_compiled_first(self):
        for name, text in (("a", "using Size = int;\n"), ("b", "Size Length();\n"), ("c", "")):
            self.write(f"src/one/{name}.cc", text)
            self.commit()
        self.assertIn("1 now, 0 earlier, 2 left", self.lint("--tidy-only", status=0, seconds="0"))
        self.assertIn("src/one/b.cc", self.lint("--tidy-only", status=1, seconds="0"))

    def test_every_file_of_many_libraries_is_checked(self):
        names = [f"src/library{number % 5}/file{number}.h" for number in range(150)] + [
            "src/cli/args/parser.cc",
            "fuzz/a.h",
        ]
        for number, name in enumerate(names):
            self.write(name, FAULTS["clang-tidy"][1].replace("A", f"A{number}"))
        output = self.lint("--tidy-only", status=1)
        self.assertEqual([name for name in names if f"{name}:2:" not in output], [])

    def test_moved_and_then_rewritten_files_stay_exempt(self):
        self.call("git", "mv", "old", "moved")
        self.commit()
        self.write("moved/b.py", "import json, sys\n")
        self.write("tests/untyped.py", "def f(x):\n    return x\n")
        self.commit()
        self.call("git", "mv", "moved", "again")
        self.assertIn("ok   ruff: 1 files", self.lint(status=0))

    def test_workflows_are_checked_whatever_their_age(self):
        self.write(
            ".github/workflows/a.yml", "on: push\njobs: {a: {runs-on: ubuntu-24.04, needs: b, steps: [{run: ls}]}}\n"
        )
        self.commit()
        self.call("git", "branch", "-f", "baseline")
        self.assertIn("FAIL actionlint:", self.lint(".github", status=1))

    def test_a_look_up_must_be_tested_before_it_is_used(self):
        bad = [
            'x = *a.Find("b");',
            'a.Find(f(")"))->size();',
            "return *doc::Member(a, b);",
            "f(*a->b(c)[0].Find(d));",
            "*(*a).FindKey(b);",
            "doc::LookupKeys(a, {b, c})->size();",
            "f(1'000, *Lookup(a, b), 2'000);",
            "x = *(a.Find(b));",
            "return (a.Find(b))->size();",
        ]
        good = [
            "const Value* Find(int a);",
            "const Value* Map::Find(int a) {}",
            "x = (*a).Find(b);",
            "// *a.Find(b)",
            'x = R"("*a.Find(b))";',
            "x = doc::Member(*a, b);",
            "x = *a.Find(b).count;",
            "Checked(a.Find(b))->size();",
        ]
        for name in ("new.cc", "new_test.cc", "old/a.h"):
            self.write(name, "\n".join(bad + good))
        found = [
            line.split(": ")[0] for line in self.lint("--quick", status=1).splitlines() if "may find nothing" in line
        ]
        self.assertEqual(found, [f"new.cc:{number + 1}" for number in range(len(bad))])

    def test_a_writer_needs_a_limit_where_policies_are_evaluated(self):
        for name in ("src/policy/a.cc", "src/policy/a_test.cc", "src/cli/a.cc"):
            self.write(name, "x = json::Excerpt(a, 9);  // not json::Write\nx = json::ToString(a);\n")
        lines = self.lint("--quick", status=1).splitlines()
        self.assertEqual([line.split(": ")[0] for line in lines if "no byte limit" in line], ["src/policy/a.cc:2"])

    def test_an_empty_selection_is_an_error(self):
        self.assertIn("no files selected", self.lint(status=2))
        self.assertIn("no such file", self.lint("typo.cc", status=2))
        self.assertIn("--unshallow", self.lint("--baseline", "missing", status=1))
