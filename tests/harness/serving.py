"""Starts `portcullis serve` on a loopback port, and talks to it."""

import contextlib
import fcntl
import http.client
import itertools
import os
import random
import socket
import ssl
import subprocess
import sys
import tempfile

import waiting
from tally import SLOWDOWN

os.environ["PORTCULLIS_REGISTRY_HOSTS"] = "127.0.0.1,localhost"  # servers contact no public registry
PORTS = range(
    *map(int, os.environ.get("PORTCULLIS_E2E_PORTS", "20000-32000").split("-"))
)  # tests/e2e/run gives each scenario its own
port_order = itertools.cycle(random.sample(PORTS[::2], len(PORTS[::2])))  # even ones, because etcd also takes the next
# A test locks one byte for each port that it has chosen, so that a parallel test does not take the port before the server listens.
reservations = os.open(f"{tempfile.gettempdir()}/portcullis-ports-{os.getuid()}", os.O_WRONLY | os.O_CREAT, 0o600)


def free_port(neighbours=1):
    """Below 32768: above, other programs' outgoing connections take ports."""
    while True:
        port = next(port_order)
        with contextlib.ExitStack() as probes, contextlib.suppress(OSError):
            fcntl.lockf(reservations, fcntl.LOCK_EX | fcntl.LOCK_NB, neighbours, port)
            for offset in range(neighbours):
                probes.enter_context(socket.socket()).bind(("127.0.0.1", port + offset))
            return port


def with_cheap_curve(context):
    """A system may prefer the curve P-384, with which a handshake costs three times as much."""
    context.set_ecdh_curve("prime256v1")
    return context


def probe_trust():
    """As a node's probes have it, which look at no certificate."""
    context = with_cheap_curve(ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


def trust_in(authority):
    """`authority` is the file of a CA."""
    return with_cheap_curve(ssl.create_default_context(cafile=str(authority)))


class Server:
    """One process. A subclass sets `command`, `port` and `folder`, and calls `start`. It may change `log_file` and `trust`."""

    patience = None  # in seconds, if the default of wait_for is too short

    @property
    def log_file(self):
        return self.folder / "log"

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill()

    def start(self, probe="/readyz"):
        """Returns when the probe succeeds. If it does not, the test ends with the server's log."""
        with open(self.log_file, "a") as log:
            self.process = subprocess.Popen(
                self.command, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=log
            )
        is_over = waiting.wait_for(lambda: self.process.poll() is not None or self.answers(probe), self.patience)
        if not is_over or self.process.poll() is not None:
            self.kill()
            sys.exit(f"{self.folder.name} does not start: {self.log()}")

    def kill(self):
        """As the kernel does when memory is short."""
        self.process.kill()
        self.process.wait()

    def log(self):
        return self.log_file.read_text(errors="replace")  # the server may be in the middle of a character

    def trust(self):
        return probe_trust()

    def connect(self):
        timeout = (self.patience or waiting.SECONDS) * SLOWDOWN
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=timeout, context=self.trust())
        connection.connect()
        return connection

    def connection(self):
        return contextlib.closing(self.connect())

    def get(self, path, over=None):
        """Returns the status, text and headers. `over` is an open connection, which saves a handshake."""
        with contextlib.nullcontext(over) if over else self.connection() as connection:
            connection.request("GET", path)
            answer = connection.getresponse()
            return answer.status, answer.read().decode(), answer.headers

    def answers(self, path):
        with contextlib.suppress(OSError, http.client.HTTPException):
            return self.get(path)[0] == 200
        return False

    def ready(self):
        return self.answers("/readyz")

    def generation(self):
        return int(self.get("/readyz")[2]["Portcullis-Generation"])
