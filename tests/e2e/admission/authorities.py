#!/usr/bin/env python3
"""Changing the certificate authority, and rolling that back, loses no request: every ready replica is trusted by the registered webhooks."""

import base64
import contextlib
import pathlib
import shutil
import socket
import ssl
import subprocess
import sys
import threading
import time

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage  # finds the modules of tests/record
from framework.installation import CONFIGURATIONS, eventually, installed
from framework.objects import validating
from stage import check

import server


def issue(site, name):
    """A Secret's files, with an authority of their own."""
    folder = site.folder / name
    subprocess.run(
        [stage.ROOT / "deploy/make-certificate", "portcullis/portcullis", folder], check=True, capture_output=True
    )
    return folder


def mount(secret, volume):
    """As the kubelet does: all files change at once."""
    volume.mkdir(exist_ok=True)
    version = shutil.copytree(secret, volume / f"..{time.monotonic_ns()}")
    (volume / "..new").symlink_to(version)
    (volume / "..new").rename(volume / "..data")
    for file in ("ca.crt", "tls.crt", "tls.key"):
        with contextlib.suppress(FileExistsError):
            (volume / file).symlink_to(f"..data/{file}")


class Deployment(threading.Thread):
    """Two replicas, and a client that connects to the ready ones as an API server would."""

    def __init__(self, site, secret):
        super().__init__(daemon=True)
        self.site, self.replicas, self.problems, self.connections, self.lock = site, [], [], 0, threading.Lock()
        for _ in range(2):
            self.replicas.append(self.pod(secret))

    def pod(self, secret):
        volume = self.site.folder / f"volume-{len(self.site.webhooks)}"
        if secret:
            mount(secret, volume)
        flags = [f"--cert={volume}/tls.crt", f"--key={volume}/tls.key"] if secret else []
        replica = self.site.replica("--shutdown-delay=0s", *flags, asked=not self.replicas, direct=True)
        replica.volume = volume
        return replica

    def roll_out(self, secret):
        """The leader goes last, so that a replica with the old authority has to register the new one."""
        for old in sorted(self.replicas, key=lambda replica: replica.metric("portcullis_registration_leader")):
            new = self.pod(secret)
            with self.lock:
                self.replicas.append(new)
                self.connect(server.Api())
                self.replicas.remove(old)
            old.process.terminate()
            old.process.wait()

    def connect(self, api):
        bundle = base64.b64decode(
            api.req("GET", CONFIGURATIONS % "validating")[2]["webhooks"][0]["clientConfig"]["caBundle"]
        ).decode()
        for replica in self.replicas:
            self.connections += 1
            try:
                with socket.create_connection(("127.0.0.1", replica.port), stage.PATIENCE) as raw:
                    ssl.create_default_context(cadata=bundle).wrap_socket(
                        raw, server_hostname="portcullis.portcullis.svc"
                    ).close()
            except OSError as error:
                self.problems.append(f"{replica.folder.name}: {error}")

    def run(self):
        api = server.Api()
        while self.replicas:
            with self.lock:
                self.connect(api)
            time.sleep(0.05)

    def shows(self, replica, secret):
        return replica.certificate() == (secret / "tls.crt").read_text()

    def lost_nothing(self, what):
        with self.lock:
            check(
                f"{what}: all {self.connections} connections are trusted",
                self.connections and not self.problems,
                self.problems[:3],
            )
            self.problems, self.connections = [], 0


with installed() as site:
    first, second, third, fourth = (issue(site, name) for name in ("first", "second", "third", "fourth"))
    site.put(validating("any"))
    deployment = Deployment(site, first)
    deployment.start()
    for what, secret in (
        ("another tlsSecret", second),
        ("a rollback", first),
        ("no tlsSecret", None),
        ("a tlsSecret again", second),
    ):
        deployment.roll_out(secret)
        deployment.lost_nothing(what)

    assert eventually(lambda: any(replica.metric("portcullis_registration_leader") for replica in deployment.replicas))
    for what, secret, leader_first in (
        ("a renewal that reaches the leader last", third, False),
        ("one that reaches it first", fourth, True),
    ):
        for replica in sorted(
            deployment.replicas,
            key=lambda replica: replica.metric("portcullis_registration_leader"),
            reverse=leader_first,
        ):
            mount(secret, replica.volume)
            check(
                f"{what} is shown",
                eventually(lambda r=replica, s=secret: deployment.shows(r, s)),
                replica.log()[-1500:],
            )
        deployment.lost_nothing(what)
    with deployment.lock:
        deployment.replicas.clear()
stage.finish()
