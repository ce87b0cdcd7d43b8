"""A Service of several replicas: nothing here runs Services, so this does what kube-proxy and the endpoints controller do."""

import contextlib
import socket
import threading

import stage


class Service:
    """Forwards connections to `replicas` in turn: new ones go to those that are ready, and existing ones stay.

    Without `probes`, every replica counts as ready, and gets no requests but those of the clients.
    """

    def __init__(self, replicas, port=None, probes=True):
        self.replicas, self.endpoints, self.turn, self.running = replicas, list(replicas), 0, True
        self.port = port or stage.free_port()
        self.connections = {replica.port: 0 for replica in replicas}
        self.sockets = set()  # of the clients that are connected
        self.listener = socket.create_server(("127.0.0.1", self.port), backlog=128)
        threading.Thread(target=self.accept, daemon=True).start()
        if probes:
            threading.Thread(target=self.probe, daemon=True).start()

    def close(self):
        """Frees the port. Existing connections stay."""
        self.running = False
        with contextlib.suppress(OSError):
            self.listener.shutdown(socket.SHUT_RDWR)  # wakes the thread that waits in accept()
        self.listener.close()

    def lead_to(self, replica):
        """From now on only that one answers."""
        self.replicas = [replica]
        stage.require("the new endpoint", lambda: self.endpoints == [replica])
        for client in list(self.sockets):
            with contextlib.suppress(OSError):
                client.shutdown(socket.SHUT_RDWR)
        stage.time.sleep(0.05)  # for the client to notice

    def probe(self):
        while self.running:
            self.endpoints = [replica for replica in self.replicas if replica.ready()]
            stage.time.sleep(0.1)

    def accept(self):
        while self.running:
            with contextlib.suppress(OSError):
                client, _ = self.listener.accept()
                endpoints = self.endpoints or self.replicas
                self.turn += 1
                chosen = endpoints[self.turn % len(endpoints)]
                try:
                    backend = socket.create_connection(("127.0.0.1", chosen.port))
                except OSError:  # as a refused connection looks through kube-proxy
                    client.close()
                    continue
                self.connections[chosen.port] = self.connections.get(chosen.port, 0) + 1
                self.sockets.add(client)
                threading.Thread(target=self.relay, args=(client, backend), daemon=True).start()

    def relay(self, client, backend):
        with client, backend:
            for end in (client, backend):  # without this, a small write waits for the acknowledgement of the last one
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            answers = threading.Thread(target=self.forward, args=(backend, client), daemon=True)
            answers.start()
            self.forward(client, backend)
            answers.join()
        self.sockets.discard(client)

    @staticmethod
    def forward(source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                target.sendall(data)
        for end in (source, target):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)
