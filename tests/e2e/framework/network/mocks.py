"""A name server and a relay that fail on demand. They need the network namespace of `whole_cluster.isolation`."""

import asyncio
import contextlib
import ctypes
import enum
import socket
import ssl
import struct
import threading
from collections.abc import Callable, Coroutine
from typing import Any

IPV6 = [f"2001:db8::{number}" for number in range(1, 5)]
SO_ATTACH_FILTER = 26
LOOP = asyncio.new_event_loop()
threading.Thread(target=LOOP.run_forever, daemon=True).start()


class Fault(enum.Enum):
    NONE = "healthy"
    REFUSED = "refused"
    DROPPED = "dropped"
    STALLED = "stalled"
    DEAD_IPV6 = "dead-ipv6"


def run(work: Coroutine[Any, Any, Any]) -> Any:
    return asyncio.run_coroutine_threadsafe(work, LOOP).result()


def drop_packets(target: Any) -> None:
    """Makes the kernel discard all that arrives for a socket, as a firewall does."""
    return_zero = ctypes.create_string_buffer(struct.pack("HBBI", 6, 0, 0, 0))
    program = struct.pack("HP", 1, ctypes.addressof(return_zero))
    target.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER, program)


class Relay:
    """Stands in front of a real server on loopback. With `tls` it ends TLS, so that it can stall in the middle of an answer."""

    def __init__(self, addresses: list[str], port: int, target: int, tls: ssl.SSLContext | None) -> None:
        self.addresses, self.port, self.target, self.tls = addresses, port, target, tls
        self.onward_tls: ssl.SSLContext | None = None
        self.is_proxy = False
        self.rewrite: Callable[[bytes], bytes] = lambda request: request
        self.servers: list[asyncio.Server] = []
        self.clients: dict[asyncio.StreamWriter, Any] = {}  # with the tasks that serve them
        self.fail(Fault.NONE)

    def fail(self, fault: Fault) -> None:
        """Open connections go silent if packets are dropped or answers stall. Otherwise they are reset."""
        run(self.change(fault))

    def interrupt(self, client: asyncio.StreamWriter) -> None:
        if client.is_closing() or self.fault is Fault.STALLED:
            return
        if self.fault is Fault.DROPPED:
            drop_packets(client.get_extra_info("socket"))
        else:
            client.transport.abort()

    async def change(self, fault: Fault) -> None:
        self.fault = fault
        for server in self.servers:
            # A process that another thread is starting has a copy of the socket, so closing alone may not free the port.
            server.sockets[0].shutdown(socket.SHUT_RDWR)
            server.close()
        for client in self.clients:
            self.interrupt(client)
        self.servers = []
        for address in [] if fault is Fault.REFUSED else self.addresses:
            server = await asyncio.start_server(self.serve, address, self.port, ssl=self.tls)
            self.servers.append(server)
            if fault is Fault.DROPPED or (fault is Fault.DEAD_IPV6 and ":" in address):
                drop_packets(server.sockets[0])

    async def serve(self, requests: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        self.clients[client] = asyncio.current_task()
        with contextlib.suppress(OSError, EOFError), contextlib.closing(client):
            if self.fault in (Fault.REFUSED, Fault.DROPPED):
                self.interrupt(client)  # it was in its handshake when the fault began
            if self.is_proxy:
                await requests.readuntil(b"\r\n\r\n")
                client.write(b"HTTP/1.1 200 OK\r\n\r\n")
            answers, server = await asyncio.open_connection("127.0.0.1", self.target, ssl=self.onward_tls)
            answering = asyncio.create_task(self.answer(answers, client))
            try:
                while data := await requests.read(65536):
                    server.write(self.rewrite(data))
            finally:
                answering.cancel()
                server.close()
        del self.clients[client]

    async def answer(self, answers: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError):
            while (data := await answers.read(65536)) and not client.is_closing():
                if self.fault is Fault.STALLED:
                    client.write(data[:-8])
                    return
                client.write(data)
        client.close()


class NameServer:
    """Answers from `names` on each of its addresses. To stall, it sends the client to a TCP port that never answers."""

    def __init__(self, addresses: list[str]) -> None:
        self.addresses, self.fault = addresses, Fault.NONE
        self.names: dict[str, list[str]] = {}
        self.silent_ports = []
        for address in addresses:
            family = socket.AF_INET6 if ":" in address else socket.AF_INET
            self.silent_ports.append(socket.create_server((address, 53), family=family))
            port = socket.socket(family, socket.SOCK_DGRAM)
            port.bind((address, 53))
            LOOP.call_soon_threadsafe(LOOP.add_reader, port, self.answer, port)

    def fail(self, fault: Fault) -> None:
        self.fault = fault

    def answer(self, port: socket.socket) -> None:
        query, client = port.recvfrom(1500)
        if self.fault is Fault.DROPPED or (self.fault is Fault.DEAD_IPV6 and port.family == socket.AF_INET6):
            return
        end, labels = 12, []
        while size := query[end]:
            labels.append(query[end + 1 : end + 1 + size].decode())
            end += size + 1
        name, kind = ".".join(labels), query[end + 2]
        no_such_name, refused, truncated, aaaa = 3, 5, 0x200, 28
        flags = {Fault.REFUSED: refused, Fault.STALLED: truncated}.get(
            self.fault, 0 if name in self.names else no_such_name
        )
        family = socket.AF_INET6 if kind == aaaa else socket.AF_INET
        found = (
            []
            if flags
            else [socket.inet_pton(family, one) for one in self.names[name] if (":" in one) == (kind == aaaa)]
        )
        header = query[:2] + struct.pack(">5H", 0x8180 | flags, 1, len(found), 0, 0)
        records = [struct.pack(">3HIH", 0xC00C, kind, 1, 30, len(one)) + one for one in found]
        port.sendto(header + query[12 : end + 5] + b"".join(records), client)
