"""Every test that a promise of the manual names in a comment exists. docs/CONTRIBUTING.md gives the comment's form."""

import ast
import functools
import pathlib
import re

from scenario import ROOT

import unit

# A comment without its end runs to the end of its line.
COMMENT = re.compile(r"<!--.*?(?:-->|$)")
MEANT_TO_NAME_TESTS = re.compile(r"^<!--+\s*tests?\s*[: ]|\b(?:tests|src)/\S+:\w|_test\b", re.I)
REFERENCE = r"(?:[\w-]+/)+[\w.-]+(?::\w+(?:\.\w+)?)?"
WELL_FORMED = re.compile(rf"<!-- test: ({REFERENCE}(?:, {REFERENCE})*) -->")
CPP_COMMENT_OR_LITERAL = re.compile(
    r"""//[^\n]*|/\*.*?\*/|R"(\w*)\(.*?\)\1"|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])'""", re.S
)
GTEST_CASE = re.compile(r"^TEST(?:_F|_P)?\(\s*(\w+),\s*(\w+)\)\s*\{", re.M)
# A definition has a return type before its name, and a body after its parameters. A call or a declaration lacks one.
CPP_FUNCTION = re.compile(
    r"^ *(?:(?!(?:else|return)\b)[\w:<>,&*]+ )+(?:\w+::)*([A-Z]\w*)\((?:[^(){};]|\([^()]*\))*\)[a-z ]*\{", re.M
)


@functools.cache
def definitions(path: pathlib.Path) -> set[str]:
    """Returns the names of the functions and gtest cases that a file defines."""
    text = path.read_text()
    if path.suffix in (".cc", ".h"):
        code = CPP_COMMENT_OR_LITERAL.sub("", text)
        cases = {".".join(case) for case in GTEST_CASE.findall(code)}
        return cases if path.stem.endswith("_test") else cases | set(CPP_FUNCTION.findall(code))
    if path.suffix == ".py" or text.startswith("#!/usr/bin/env python"):
        return {node.name for node in ast.walk(ast.parse(text)) if isinstance(node, ast.FunctionDef)}
    return set()


def fault_of(reference: str, root: pathlib.Path) -> str | None:
    name, _, test = reference.partition(":")
    path = root / name
    if not path.is_file():
        return "the file does not exist"
    if not name.startswith("tests/") and not name.endswith("_test.cc"):
        return "the file is not a test"
    if not test:
        has_parts = any(function.startswith(("test_", "check_")) for function in definitions(path))
        return "name a test of this file" if has_parts or not path.read_text().startswith("#!") else None
    if test not in definitions(path):
        return "the file does not define this test"
    if name.endswith("_test.py") and not test.startswith("test"):
        return "this function is not a test"
    return None


def faults(markdown: str, root: pathlib.Path) -> list[str]:
    found = []
    for number, line in enumerate(markdown.splitlines(), 1):
        for comment in COMMENT.finditer(line):
            if not MEANT_TO_NAME_TESTS.search(comment[0]):
                continue
            if not (parsed := WELL_FORMED.fullmatch(comment[0])):
                found.append(f"{number}: malformed comment: {comment[0]}")
            elif not re.search(r"[A-Za-z]", line[: comment.start()]):
                # Markdown would also take the rest of such a line for HTML.
                found.append(f"{number}: the comment must follow its promise on the same line")
            else:
                checked = ((reference, fault_of(reference, root)) for reference in parsed[1].split(", "))
                found += [f"{number}: {reference}: {fault}" for reference, fault in checked if fault]
    return found


class Manual(unit.Case):
    def test_every_named_test_exists(self):
        pages = [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("deploy/**/*.md")]
        found = [f"{page.relative_to(ROOT)}:{fault}" for page in pages for fault in faults(page.read_text(), ROOT)]
        self.assertFalse(found, "\n".join(found))


class Check(unit.Case):
    def setUp(self):
        super().setUp()
        python = '# def test_comment():\nclass A:\n    def test_kept(self):\n        test_call("def test_text():")\n'
        self.write("tests/a_test.py", python + "def helper(): pass\n")
        self.write("tests/parts_test", "#!/usr/bin/env python3\ndef check_part(): pass\n")
        self.write("tests/plain_test", "#!/usr/bin/env python3\nassert True\n")
        self.write("tools/tool.py", "def test_kept(): pass\n")
        self.write("src/a_test.cc", "TEST_F(Suite,\n  Kept) {}\n/*\nTEST(Suite, Comment) {}\n*/\nvoid Helper() {}\n")
        self.write(
            "tests/examples.cc",
            "void Declared(Example& e);\n// void Comment() {\nvoid Kept(Example& e,\n  int n) {\n"
            '  if (Called(e)) {\n  }\n  Listed(e, [] {\n  });\n  Use(R"(\nvoid Text() {\n)");\n}\n'
            "class Judge {\n  std::optional<int> Method(const Write& write) const {\n  }\n};\n",
        )

    def faults(self, references):
        return faults(f"| It holds. <!-- test: {references} --> | More. <!-- a note --> |", self.directory)

    def test_it_accepts_definitions(self):
        references = (
            "tests/a_test.py:test_kept, tests/parts_test:check_part, tests/plain_test, src/a_test.cc:Suite.Kept, "
            "tests/examples.cc:Kept, tests/examples.cc:Method"
        )
        self.assertEqual(self.faults(references), [])

    def test_it_refuses_what_is_gone_only_mentioned_or_no_test(self):
        names = {
            "tests/a_test.py": ["", ":test_gone", ":test_kep", ":test_comment", ":test_call", ":test_text", ":helper"],
            "tests/parts_test": ["", ":check_gone"],
            "tests/gone_test": ["", ":check_part"],
            "tools/tool.py": [":test_kept"],
            "src/a_test.cc": ["", ":Kept", ":Other.Kept", ":Suite.Comment", ":Helper"],
            "tests/examples.cc": ["", ":Declared", ":Comment", ":Called", ":Listed", ":Text"],
        }
        for reference in (path + name for path in names for name in names[path]):
            found = self.faults(f"tests/plain_test, {reference}")
            self.assertEqual([fault.split(": ")[1] for fault in found], [reference])

    def test_it_refuses_a_malformed_comment(self):
        for line in (
            "It holds. <!-- test: -->",
            "It holds. <!--test: tests/plain_test -->",
            "It holds. <!-- tests: tests/plain_test -->",
            "It holds. <!-- tset: tests/examples.cc:Kept -->",
            "It holds. <!-- test: tests/plain_test tests/plain_test -->",
            "It holds. <!-- test: tests/a_test.py::test_kept -->",
            "It holds. <!-- test: ../tests/plain_test -->",
            "It holds. <!-- test: tests/plain_test,\ntests/plain_test -->",
            "It holds.\n<!-- test: tests/plain_test -->",
            "1. <!-- test: tests/plain_test --> It holds.",
        ):
            self.assertEqual(len(faults(line, self.directory)), 1, line)
