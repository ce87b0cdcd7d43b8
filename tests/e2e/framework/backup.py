"""Backs up the etcd of a test's API server, and restores it."""

import os
import pathlib
import shutil
import signal
import subprocess

import stage  # finds the modules of tests/record
from stage import eventually

import server
from framework.objects import CEL


class Etcd:
    def __init__(self, site):
        self.site, self.work = site, pathlib.Path(site.work)
        self.command = (
            pathlib.Path(f"/proc/{(self.work / 'etcd.pid').read_text()}/cmdline").read_text().split("\0")[:-1]
        )

    def start(self):
        process = subprocess.Popen(self.command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        (self.work / "etcd.pid").write_text(str(process.pid))

    def serves(self):
        try:
            return (
                self.site.api.req("GET", "/readyz")[0]
                == self.site.api.req("GET", f"/apis/{CEL}/policyexceptions")[0]
                == 200
            )
        except OSError:
            return False

    def back_up(self):
        pid = int((self.work / "etcd.pid").read_text())
        os.kill(pid, signal.SIGSTOP)
        shutil.copytree(self.work / "etcd", self.work / "backup")
        os.kill(pid, signal.SIGCONT)

    def restore(self):
        server.kill(self.work)
        shutil.rmtree(self.work / "etcd")
        (self.work / "backup").rename(self.work / "etcd")
        self.start()
        server.start_api(self.work, self.site.binaries, stage.DISABLED)
        assert eventually(self.serves, 4 * stage.PATIENCE), "the API server does not start on the backup"
