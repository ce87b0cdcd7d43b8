"""The executable, the chart and the manifests have one version, and the executable names its commit."""

import json
import os
import re
import sys

import unit
from scenario import BINARY, ROOT

import yaml


class Version(unit.Case):
    def test_the_copies_are_up_to_date(self):
        self.call(sys.executable, ROOT / "tools/gen_version.py", "--check")
        chart = yaml.safe_load((ROOT / "deploy/chart/Chart.yaml").read_text())
        self.assertEqual(json.loads(self.call(BINARY, "version", "-o", "json"))["version"], chart["appVersion"])

    def test_every_format_has_the_same_commit(self):
        commit = json.loads(self.call(BINARY, "version", "-o", "json"))["commit"]
        self.assertRegex(commit, r"^[0-9a-f]{40}(-dirty)?$|^$")
        self.assertEqual(yaml.safe_load(self.call(BINARY, "version", "-o", "yaml"))["commit"], commit)
        self.assertEqual(self.call(BINARY, "version").splitlines()[2:], [f"Git commit ID: {commit}"] if commit else [])

    def commit_of(self, source):
        """What a build of that directory would print."""
        self.call(
            "cmake",
            f"-DSOURCE={self.directory / source}",
            f"-DOUTPUT={self.directory}/commit.cc",
            "-P",
            f"{source}/cmake/WriteCommit.cmake",
        )
        return (self.directory / "commit.cc").read_text().split('return "')[1].split('"')[0]

    def test_the_commit_is_that_of_the_source(self):
        script = re.sub(
            r'set\(commit "[0-9a-f]{40}"', 'set(commit "$Format:%H$"', (ROOT / "cmake/WriteCommit.cmake").read_text()
        )
        for name, text in {
            "cmake/WriteCommit.cmake": script,
            "vendor/cmake/WriteCommit.cmake": script,
            "a.cc": "",
            ".gitattributes": (ROOT / ".gitattributes").read_text(),
        }.items():
            self.write(name, text)
        self.call("git", "init", "-q")
        self.assertEqual(self.commit_of("."), "")
        self.call("rm", "commit.cc")
        self.commit()
        head = self.call("git", "rev-parse", "HEAD").strip()
        self.assertEqual(self.commit_of("vendor"), "")
        self.assertEqual(self.commit_of("."), head)

        os.utime(self.directory / "commit.cc", (1, 1))
        self.call("sh", "-c", "git archive --prefix=archive/ HEAD | tar -x")
        self.assertEqual(self.commit_of("archive"), head)
        self.assertEqual(
            (self.directory / "commit.cc").stat().st_mtime, 1, "the same commit must not cause a compilation"
        )

        self.write("a.cc", "changed")
        self.assertEqual(self.commit_of("."), f"{head}-dirty")
