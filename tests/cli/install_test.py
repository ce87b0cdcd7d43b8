"""Installs the build that contains the binary named by PORTCULLIS, and uses the installation from outside the checkout."""

import os
import pathlib
import shutil
import sys

import unit
from tally import ROOT

BUILD = pathlib.Path(os.environ.get("PORTCULLIS", ROOT / "build/release/bin/portcullis")).resolve().parents[1]


class Install(unit.Case):
    def test_a_relocated_installation_runs_and_can_be_embedded(self):
        self.call("cmake", "--install", BUILD, "--prefix", self.directory / "staged")
        prefix = (self.directory / "staged").rename(self.directory / "prefix")
        self.assertRegex(self.call(prefix / "bin/portcullis", "version"), r"^portcullis \d")
        self.assertIn(r"\-\-memory\-limit", (prefix / "share/man/man1/portcullis.1").read_text())
        for path in prefix.rglob("*.cmake"):
            self.assertNotIn(str(ROOT), path.read_text())
        shutil.copytree(ROOT / "examples/embed", self.directory / "example")
        self.call("cmake", "-G", "Ninja", "-S", "example", "-B", "build", f"-DCMAKE_PREFIX_PATH={prefix}")
        self.call("cmake", "--build", "build")
        self.assertIn("hostNetwork false: allowed\nhostNetwork true: denied", self.call("build/embed_example"))

    def test_pip_names_missing_packages(self):
        self.call(sys.executable, "-m", "venv", "venv")
        hidden = {**os.environ, "PKG_CONFIG_LIBDIR": str(self.directory), "PKG_CONFIG_PATH": ""}
        self.assertRegex(
            self.call("venv/bin/pip", "install", ROOT, env=hidden, status=1), "apt install .*libyaml-dev libre2-dev"
        )
