"""Stands between an engine and the API server. It counts requests, and serves the mocked collections."""

import collections
import contextlib
import http.client
import itertools
import socket
import socketserver
import ssl
import threading
import time
from collections.abc import Iterator

from .mock_storage import Collection, Request

JSON = b"application/json"


class Proxy(socketserver.ThreadingTCPServer):
    """Serves plain HTTP on loopback. It counts requests and the bytes of both bodies by "VERB RESOURCE"."""

    daemon_threads, request_queue_size = True, 256

    def __init__(self, api_port: int, trust: ssl.SSLContext) -> None:
        super().__init__(("127.0.0.1", 0), Connection)
        self.api_port, self.trust, self.token = api_port, trust, ""
        self.delay = 0.0  # seconds that each request waits before it is passed on
        self.unused: collections.deque[tuple[float, http.client.HTTPSConnection]] = collections.deque()
        self.mocked: dict[str, Collection] = {}  # by resource
        self.requests: collections.Counter[str] = collections.Counter()
        self.bytes: collections.Counter[str] = collections.Counter()
        self.watches: set[socket.socket] = set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def collection(self, request: Request) -> Collection | None:
        return None if request.namespace == "portcullis" else self.mocked.get(request.resource)

    def connect(self) -> http.client.HTTPSConnection:
        """Reuses a recent connection. Go's client keeps only two without TLS, and must not pay for our handshakes."""
        with contextlib.suppress(IndexError):
            since, connection = self.unused.pop()
            if time.monotonic() - since < 10:
                return connection
            connection.close()
        return http.client.HTTPSConnection("127.0.0.1", self.api_port, context=self.trust)

    def cut_watches(self) -> None:
        """Close all watch connections, as happens when an API server is replaced."""
        for connection in list(self.watches):
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)


class Connection(socketserver.StreamRequestHandler):
    server: Proxy
    disable_nagle_algorithm = True

    def handle(self) -> None:
        self.upstream = self.server.connect()
        try:
            while words := self.rfile.readline().decode().split():
                lines = iter(lambda: self.rfile.readline().decode().strip(), "")
                headers = {name.lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
                headers.pop("accept-encoding", None)  # bytes are counted uncompressed
                self.serve(Request(words[0], words[1], headers, self.rfile.read(int(headers.get("content-length", 0)))))
        except OSError, http.client.HTTPException:
            self.upstream.close()
        else:
            self.server.unused.append((time.monotonic(), self.upstream))

    def serve(self, request: Request) -> None:
        proxy, label = self.server, f"{request.verb} {request.resource}"
        proxy.requests[label] += 1
        proxy.bytes[label] += len(request.body)
        if proxy.delay:
            time.sleep(proxy.delay)
        media = JSON
        if (collection := proxy.collection(request)) is None:
            self.upstream.request(
                request.method,
                request.target,
                request.body,
                request.headers | {"authorization": "Bearer " + proxy.token},
            )
            response = self.upstream.getresponse()
            media = response.getheader("Content-Type", "").encode() or JSON
            if response.length is None:
                return self.stream(label, response.status, media, iter(lambda: response.read1(1 << 18), b""))
            status, body = response.status, response.read()
        elif request.verb == "watch":
            return self.stream(label, 200, media, collection.watch(request))
        else:
            status, body = collection.answer(request)
        proxy.bytes[label] += len(body)
        self.wfile.write(
            b"HTTP/1.1 %d -\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s" % (status, media, len(body), body)
        )

    def stream(self, label: str, status: int, media: bytes, chunks: Iterator[bytes]) -> None:
        if label.startswith("watch"):
            self.server.watches.add(self.connection)
        try:
            self.wfile.write(
                b"HTTP/1.1 %d -\r\nContent-Type: %s\r\nTransfer-Encoding: chunked\r\n\r\n" % (status, media)
            )
            for chunk in itertools.chain(chunks, [b""]):
                self.server.bytes[label] += len(chunk)
                self.wfile.write(b"%x\r\n%s\r\n" % (len(chunk), chunk))
        finally:
            self.server.watches.discard(self.connection)
