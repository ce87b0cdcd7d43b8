"""A long run shows a counter on the terminal, and leaves nothing of it in its output."""

import contextlib
import os
import re
import select
import shlex
import subprocess

from scenario import BINARY, PINNED, Scenario, pod, validating

ERASE = "\r\x1b[K"
SLOW = validating("slow", "lists.range(300).all(a, lists.range(300).exists_one(b, a == b))")
# This stand-in for Kustomize waits until the test has seen the counter.
WAITING_KUBECTL = """#!/bin/sh
[ "$1" = version ] && exit 1
read -r _ < "$(dirname "$0")/go-on"
cat "$(dirname "$0")/../app/pod.yaml"
"""


class Terminal:
    """A command whose standard output and standard error are one terminal."""

    def __init__(self, command, directory, **environment):
        self.main, side = os.openpty()
        self.text = ""
        self.process = subprocess.Popen(
            [BINARY, *shlex.split(command)],
            cwd=directory,
            stdin=subprocess.DEVNULL,
            stdout=side,
            stderr=side,
            env=os.environ | {"TERM": "xterm", "NO_COLOR": "1"} | environment,
        )
        os.close(side)

    def read_until(self, pattern):
        """Returns false if the command ends, or stays silent for minutes, before its output matches."""
        with contextlib.suppress(OSError):
            while not re.search(pattern, self.text) and select.select([self.main], [], [], 300)[0]:
                part = os.read(self.main, 65536)
                if not part:
                    break
                self.text += part.decode()
        return re.search(pattern, self.text) is not None

    def screen(self):
        """Returns the lines as the terminal shows them."""
        return [line.rpartition(ERASE)[2] for line in self.text.split("\r\n")]

    def close(self):
        self.process.kill()
        self.process.wait()
        os.close(self.main)


class Progress(Scenario):
    def start(self, command, **environment):
        terminal = Terminal(command, self.root, **environment)
        self.addCleanup(terminal.close)
        return terminal

    def write_slow_run(self):
        """Writes inputs that take many minutes. The tests end the run once they have seen enough."""
        self.write("slow.yaml", *(SLOW | {"metadata": {"name": f"slow-{number}"}} for number in range(10)))
        self.write("pinned.yaml", PINNED)
        self.write("pods.yaml", *(pod(f"web-{number}", "app:latest") for number in range(3000)))

    def test_apply_and_diff_count_resources(self):
        self.write_slow_run()
        for command in "apply slow.yaml --threads 1", "diff slow.yaml pinned.yaml":
            terminal = self.start(command + " -r pods.yaml")
            self.assertTrue(terminal.read_until(re.escape(ERASE) + r"\d+ resources"), terminal.text)
            terminal.process.kill()

    def test_the_counter_is_erased_before_each_finding(self):
        self.write_slow_run()
        terminal = self.start("apply slow.yaml pinned.yaml -r pods.yaml --threads 1 -q")
        self.assertTrue(terminal.read_until(r"(?s)\d+ resources.*\n.*\d+ resources.*\n"), terminal.text)
        lines = terminal.screen()[:-1]
        self.assertEqual([line for line in lines if not line.startswith("pods.yaml:")], [])
        self.assertEqual(re.findall(r"web-(\d+)", "\n".join(lines)), [str(number) for number in range(len(lines))])

    def test_render_counts_builds_and_erases_the_counter(self):
        self.write("pinned.yaml", PINNED)
        self.write("app/pod.yaml", pod())
        self.write("app/kustomization.yaml", {"resources": ["pod.yaml"]})
        self.write("bin/kubectl", WAITING_KUBECTL)
        (self.root / "bin/kubectl").chmod(0o755)
        os.mkfifo(self.root / "bin/go-on")
        terminal = self.start("apply pinned.yaml -r app --render", PATH=f"{self.root}/bin:{os.environ['PATH']}")
        self.assertTrue(terminal.read_until("0 of 1 builds rendered"), terminal.text)
        (self.root / "bin/go-on").write_text("\n")
        self.assertTrue(terminal.read_until(r"pass: 1.*\n"), terminal.text)
        self.assertNotIn("builds rendered", "\n".join(terminal.screen()))
