"""--help is readable for every command, and the generated reference is current."""

import functools
import os
import re
import subprocess
import sys

from scenario import BINARY, PINNED, ROOT, Scenario, pod


def help_of(command, columns=None, flag="--help"):
    environment = {name: value for name, value in os.environ.items() if name != "COLUMNS"} | (
        {"COLUMNS": str(columns)} if columns else {}
    )
    return subprocess.run(
        [BINARY, *command.split(), flag], env=environment, capture_output=True, text=True, check=True
    ).stdout


def section(text, title):
    found = re.search(rf"^{title}:\n((?:  .*\n)+)", text, re.M)
    return found[1] if found else ""


def commands_in(text):
    return re.findall(r"^  ([a-z][a-z-]*) ", text, re.M) if re.search(r"^Usage: .* COMMAND$", text, re.M) else []


@functools.cache
def pages(command=""):
    """The unwrapped help of a command and of all below it."""
    found = {command: help_of(command, 10_000)}
    for name in commands_in(found[command]):
        if name != "help":
            found |= pages(f"{command} {name}".strip())
    return found


class Help(Scenario):
    def test_lines_fit_and_lose_nothing(self):
        for command, whole in pages().items():
            for columns in (None, 70):
                text = help_of(command, columns)
                wrapped = text.replace(section(text, "Examples"), "")
                self.assertEqual([line for line in wrapped.splitlines() if len(line) > (columns or 80)], [], command)
                self.assertEqual(text.split(), whole.split(), command)

    def test_short_help_fits_one_screen(self):
        for command, whole in pages().items():
            text = help_of(command, flag="-h")
            self.assertLessEqual(len(text.splitlines()), 40, command)
            self.assertLessEqual(max(map(len, text.splitlines())), 80, command)
            if not commands_in(whole):
                self.assertEqual(section(text, "Examples").count(f"portcullis {command}"), 2, command)
                self.assertNotIn("--remove-color", text)
        self.assertIn("--strict", section(help_of("apply", flag="-h"), "Common flags"))

    def test_commands_are_grouped_by_task(self):
        for title, name in (
            ("Check manifests and clusters", "validate"),
            ("Write and test policies", "test"),
            ("Run in a cluster", "serve"),
            ("Move from Kyverno", "convert"),
        ):
            self.assertIn(f"  {name} ", section(pages()[""], title))

    def test_flags_for_kyverno_have_their_own_group(self):
        for flag in ("--policy-report", "--continue-on-fail", "--warn-exit-code", "--remove-color"):
            self.assertIn(flag, section(pages()["apply"], "For Kyverno's CLI"))

    def test_values_have_names(self):
        for command, text in pages().items():
            self.assertEqual(re.findall(r"\b(?:TEXT|U?INT|FLOAT|REQUIRED)\b|Excludes:|Needs:", text), [], command)
        for text in (
            "--cert FILE",
            "--max-wait DURATION",
            "--max-body SIZE",
            "(default: 20MiB)",
            "--native skip|evaluate",
            "--policies PATH...",
        ):
            self.assertIn(text, pages()["serve"])

    def test_each_command_has_its_exit_statuses(self):
        for command, text in pages().items():
            if not commands_in(text):
                statuses = re.findall(r"^  (\d)  ", section(text, "Exit status"), re.M)
                self.assertTrue({"0", "2"} <= set(statuses), command)
        self.assertIn("SIGTERM", section(pages()["serve"], "Exit status"))
        self.assertIn("for better or worse", section(pages()["diff"], "Exit status"))

    def test_flags_of_serve_are_grouped(self):
        self.assertEqual(
            re.findall(r"^  (?:-\w, )?(--[\w-]+)", section(pages()["serve"], "Options"), re.M),
            ["--help", "--log-format"],
        )

    def test_man_page_has_every_command(self):
        subprocess.run([sys.executable, ROOT / "tools/gen_manual.py", self.root / "page", BINARY], check=True)
        page = self.read("page").replace("\\-", "-")
        for command, text in pages().items():
            if not commands_in(text):
                self.assertIn(f".SH {command.upper()}\n", page)
        self.assertIn(".B --cert FILE\nPEM file", page)


class Flags(Scenario):
    def test_a_format_as_a_path_gets_a_warning(self):
        self.write("policy.yaml", PINNED)
        self.cli("convert policy.yaml --max-objects 20 -o json", 0, "warning: -o json names a directory")
        self.assertTrue((self.root / "json").is_dir())
        self.cli("convert policy.yaml --max-objects 20 -o ./yaml", 0, absent="names a directory")
        self.cli("create user-info -u ci -o sarif", 0, "warning: -o sarif names a file")

    def test_autogen_points_to_convert(self):
        self.write("policy.yaml", PINNED)
        self.cli("autogen policy.yaml --target native", 3, "`portcullis convert --to native`")

    def test_a_short_flag_with_an_equals_sign_follows_its_command(self):
        self.write("policy.yaml", PINNED)
        self.write("pod.yaml", pod())
        self.assertEqual(self.cli("jp query -i=pod.yaml -u=true metadata.name", 0).splitlines()[-1], "web")
        self.cli("apply policy.yaml -r=pod.yaml -t=true", 0, "POLICY")
        for off in ("false", "False", "0"):
            self.cli(f"apply policy.yaml -r=pod.yaml -t={off}", 0, absent="POLICY")
        self.cli("apply policy.yaml -r=pod.yaml -t=maybe", 2, "--table")


class Manual(Scenario):
    maxDiff = None

    def test_reference_is_current(self):
        done = subprocess.run(
            [sys.executable, ROOT / "tools/gen_reference.py", "--check"], capture_output=True, text=True, check=False
        )
        self.assertEqual((done.returncode, done.stdout + done.stderr), (0, ""))

    def test_reference_has_every_command_and_flag(self):
        reference = (ROOT / "docs/reference/flags.md").read_text()
        entries = {
            names for text in pages().values() for names in re.findall(r"^  ((?:-[\w-]+, )*--[\w-]+)", text, re.M)
        }
        self.assertGreater(len(entries), 200)
        self.assertEqual({names for names in entries if f"`{names}" not in reference}, {"-h, --help", "--version"})
        self.assertIn("\n## migrate plan\n", reference)

    def test_pages_for_users_have_no_test_identifiers(self):
        identifiers = re.findall(r"\bid: *([\w-]+)", (ROOT / "tests/differences.yaml").read_text())
        self.assertGreater(len(identifiers), 20)
        for page in sorted(set(ROOT.glob("docs/**/*.md")) - set(ROOT.glob("docs/spec/*"))):
            self.assertEqual([name for name in identifiers if f"`{name}`" in page.read_text()], [], page.name)
