"""Spreads connections over replicas, as a Service does."""

import contextlib
import itertools
import select
import socket
import socketserver
import threading
from collections.abc import Iterator


def relay(client: socket.socket, replica: socket.socket) -> None:
    """Copy bytes in both directions until either side closes its connection."""
    for side in (client, replica):
        side.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    while True:
        for source in select.select([client, replica], [], [])[0]:
            if not (data := source.recv(1 << 16)):
                return
            (replica if source is client else client).sendall(data)


class Listener(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = 128


@contextlib.contextmanager
def balanced(port: int, targets: list[int]) -> Iterator[None]:
    """Pass each connection to `port` on to the next of the ports in `targets`."""
    turns = itertools.cycle(targets)

    class Connection(socketserver.BaseRequestHandler):
        def handle(self) -> None:
            with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", next(turns))) as replica:
                relay(self.request, replica)

    with Listener(("127.0.0.1", port), Connection) as listener:
        threading.Thread(target=listener.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            listener.shutdown()
