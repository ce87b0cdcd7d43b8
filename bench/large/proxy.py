"""Stands between Portcullis and the API server. It counts requests, and serves the mocked collections."""

import collections
import contextlib
import http.client
import itertools
import socket
import socketserver
import ssl
import threading
from collections.abc import Iterator

from .mock_storage import Collection, Request


class Proxy(socketserver.ThreadingTCPServer):
    """Serves plain HTTP on loopback. It counts requests and the bytes of both bodies by "VERB RESOURCE"."""

    daemon_threads, request_queue_size = True, 256

    def __init__(self, api_port: int, trust: ssl.SSLContext) -> None:
        super().__init__(("127.0.0.1", 0), Connection)
        self.api_port, self.trust, self.token = api_port, trust, ""
        self.mocked: dict[str, Collection] = {}  # by resource
        self.requests: collections.Counter[str] = collections.Counter()
        self.bytes: collections.Counter[str] = collections.Counter()
        self.watches: set[socket.socket] = set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def collection(self, request: Request) -> Collection | None:
        return None if request.namespace == "portcullis" else self.mocked.get(request.resource)

    def cut_watches(self) -> None:
        """Close all watch connections, as happens when an API server is replaced."""
        for connection in list(self.watches):
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)


class Connection(socketserver.StreamRequestHandler):
    server: Proxy
    disable_nagle_algorithm = True

    def handle(self) -> None:
        self.upstream = http.client.HTTPSConnection("127.0.0.1", self.server.api_port, context=self.server.trust)
        with contextlib.closing(self.upstream), contextlib.suppress(OSError, http.client.HTTPException):
            while words := self.rfile.readline().decode().split():
                lines = iter(lambda: self.rfile.readline().decode().strip(), "")
                headers = {name.lower(): value.strip() for name, _, value in (line.partition(":") for line in lines)}
                headers.pop("accept-encoding", None)  # bytes are counted uncompressed
                self.serve(Request(words[0], words[1], headers, self.rfile.read(int(headers.get("content-length", 0)))))

    def serve(self, request: Request) -> None:
        proxy, label = self.server, f"{request.verb} {request.resource}"
        proxy.requests[label] += 1
        proxy.bytes[label] += len(request.body)
        if (collection := proxy.collection(request)) is None:
            self.upstream.request(
                request.method,
                request.target,
                request.body,
                request.headers | {"authorization": "Bearer " + proxy.token},
            )
            response = self.upstream.getresponse()
            if response.length is None:
                return self.stream(label, response.status, iter(lambda: response.read1(1 << 18), b""))
            status, body = response.status, response.read()
        elif request.verb == "watch":
            return self.stream(label, 200, collection.watch(request))
        else:
            status, body = collection.answer(request)
        proxy.bytes[label] += len(body)
        self.wfile.write(
            b"HTTP/1.1 %d -\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
            % (status, len(body), body)
        )

    def stream(self, label: str, status: int, chunks: Iterator[bytes]) -> None:
        if label.startswith("watch"):
            self.server.watches.add(self.connection)
        try:
            self.wfile.write(
                b"HTTP/1.1 %d -\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n" % status
            )
            for chunk in itertools.chain(chunks, [b""]):
                self.server.bytes[label] += len(chunk)
                self.wfile.write(b"%x\r\n%s\r\n" % (len(chunk), chunk))
        finally:
            self.server.watches.discard(self.connection)
