"""An HTTPS proxy between one replica and the API server, which delays watches and fails calls on demand."""

import contextlib
import http.client
import http.server
import json
import queue
import select
import socket
import ssl
import threading
import time
import urllib.parse

import stage  # finds the modules of tests/record

import server


class OpenWatch:
    """Knows how far the proxy has relayed one watch."""

    def __init__(self, target):
        self.path, _, query = target.partition("?")
        options = dict(urllib.parse.parse_qsl(query))
        self.selectors = {name: value for name, value in options.items() if name.endswith("Selector")}
        self.first_version, self.last_event = options.get("resourceVersion"), None
        self.shown = (None, None)  # a resourceVersion, and the objects at that version

    def objects(self, api, **options):
        """Their UIDs and resourceVersions; None if the resource or that version is no longer served."""
        status, _, found = api.req(
            "GET",
            f"{self.path}?{urllib.parse.urlencode(self.selectors | options)}",
            accept="application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1",
        )
        return (
            {(item["metadata"]["uid"], item["metadata"]["resourceVersion"]) for item in found["items"] or []}
            if status == 200
            else None
        )

    def is_current(self, api):
        event = self.last_event
        version = (
            json.loads(event)["object"].get("metadata", {}).get("resourceVersion") if event else self.first_version
        )
        if not version:  # an error, with which it ends
            return False
        if self.shown[0] != version:
            self.shown = (version, self.objects(api, resourceVersion=version, resourceVersionMatch="Exact"))
        return self.shown[1] is None or self.objects(api) in (None, self.shown[1])


class FaultProxy(http.server.ThreadingHTTPServer):
    """`lag`: seconds by which watch events are held back. `fault`: from a request target to None, an HTTP status, or "hang".
    Watches that get a status end; with 410 and 500 they send an ERROR event. `calls`: (method, target) of all requests.
    `watches`: the target of each watch so far, by the client's port. Those whose port is in `stalled` fall silent and stay open.
    `cuts`: from the target of a watch to whether it ends normally after its first event.
    `rejects`: from a method and a target to whether the request gets status 500. `rejected`: whether one has, since `heal`.
    `rewrite`: from a target and the body of its response to the body that the replica gets; not for watches.
    `clock`: seconds by which the `Date` header of responses is ahead."""

    request_queue_size = 128

    def __init__(self, work):
        super().__init__(("127.0.0.1", 0), Forwarder)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(f"{work}/pki/hook.crt", f"{work}/pki/hook.key")
        self.socket = context.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        self.upstream_trust, self.calls, self.retry_after = stage.probe_trust(), [], 1
        self.watches, self.stalled, self.clock = {}, set(), 0
        self.open_watches, self.api = {}, server.Api()
        self.heal()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def heal(self):
        self.lag, self.fault, self.cuts = 0, lambda target: None, lambda target: False
        self.rejects, self.rejected = lambda method, target: False, False
        self.rewrite = lambda target, body: body

    def fail(self, part, status):
        self.fault = lambda target: status if part in target else None

    def is_watching(self, part):
        return any(part in self.watches[port] for port in list(self.open_watches))

    def has_relayed_all(self):
        """Whether each watch that is open and not stalled has shown the replica the objects as they are now."""
        return all(
            watch.is_current(self.api) for port, watch in list(self.open_watches.items()) if port not in self.stalled
        )

    def handle_error(self, *_):
        """Replicas are killed, and cancel their watches."""


def failure(status):
    return {"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": status, "message": "injected fault"}


class Forwarder(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def date_time_string(self, timestamp=None):
        return super().date_time_string(time.time() + self.server.clock)

    def handle(self):
        self.upstream = http.client.HTTPSConnection(
            "127.0.0.1", server.PORTS.api, context=self.server.upstream_trust, timeout=60
        )
        super().handle()
        self.upstream.close()

    def begin(self, status):
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Transfer-Encoding", "chunked")
        if status == 429:
            self.send_header("Retry-After", str(self.server.retry_after))
        self.end_headers()

    def chunk(self, data):
        self.wfile.write(b"%x\r\n%s\r\n" % (len(data), data))

    def forward(self):
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        self.server.calls.append((self.command, self.path))
        while (fault := self.server.fault(self.path)) == "hang":
            time.sleep(0.1)
        if self.server.rejects(self.command, self.path):
            fault, self.server.rejected = 500, True
        is_watch = "watch=1" in self.path
        if fault and not (is_watch and fault in (410, 500)):
            self.begin(fault)
            self.chunk(json.dumps(failure(fault)).encode())
        else:
            del self.headers["Accept-Encoding"]  # tests read and rewrite the responses
            self.upstream.request(self.command, self.path, body, dict(self.headers))
            response = self.upstream.getresponse()
            self.begin(response.status)
            if is_watch:
                self.stream(response)
            else:
                self.chunk(self.server.rewrite(self.path, response.read()))
        self.chunk(b"")

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = forward

    def stream(self, response):
        events, upstream = queue.Queue(), self.upstream
        self.upstream = http.client.HTTPSConnection(
            "127.0.0.1", server.PORTS.api, context=self.server.upstream_trust, timeout=60
        )

        def read():
            with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(upstream):
                for line in response:
                    events.put((time.monotonic(), line))
            events.put((time.monotonic(), b""))

        source = upstream.sock
        threading.Thread(target=read, daemon=True).start()
        try:
            self.relay(events)
        finally:
            self.server.open_watches.pop(self.client_address[1], None)
            self.server.stalled.discard(self.client_address[1])  # a new connection may get the same port
            with contextlib.suppress(OSError):
                socket.socket.shutdown(source, socket.SHUT_RDWR)  # below TLS, which the other thread is using

    def relay(self, events):
        port, client = self.client_address[1], select.poll()
        self.server.watches[port] = self.path
        watch = self.server.open_watches[port] = OpenWatch(self.path)
        client.register(self.connection, select.POLLRDHUP)
        while (fault := self.server.fault(self.path)) in (None, "hang"):
            # Hundreds of watches of stopped replicas would keep the API server busy.
            if client.poll(0):
                raise ConnectionResetError
            with contextlib.suppress(queue.Empty):
                arrived, line = events.get(timeout=0.25)
                while (time.monotonic() < arrived + self.server.lag or port in self.server.stalled) and not client.poll(
                    0
                ):
                    time.sleep(0.1)
                if not line:
                    return
                self.chunk(line)
                watch.last_event = line
                if self.server.cuts(self.path):
                    return
        if fault in (410, 500):
            self.chunk(json.dumps({"type": "ERROR", "object": failure(fault)}).encode() + b"\n")
