"""A Service of several replicas: nothing here runs Services, so this does what kube-proxy and the endpoints controller do."""

import contextlib
import socket
import threading

import stage


class Service:
    """Forwards connections to `replicas` in turn: new ones go to those that are ready, and existing ones stay."""

    def __init__(self, replicas, port=None):
        self.replicas, self.endpoints, self.turn, self.running = replicas, list(replicas), 0, True
        self.port = port or stage.free_port()
        self.connections = {replica.port: 0 for replica in replicas}
        self.sockets = []
        self.listener = socket.create_server(("127.0.0.1", self.port), backlog=64)
        for work in (self.accept, self.probe):
            threading.Thread(target=work, daemon=True).start()

    def lead_to(self, replica):
        """From now on only that one answers."""
        self.replicas = [replica]
        stage.require("the new endpoint", lambda: self.endpoints == [replica])
        while self.sockets:
            with contextlib.suppress(OSError):
                self.sockets.pop().shutdown(socket.SHUT_RDWR)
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
                self.sockets.append(client)
                for a, b in ((client, backend), (backend, client)):
                    threading.Thread(target=self.forward, args=(a, b), daemon=True).start()

    @staticmethod
    def forward(source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                target.sendall(data)
        for end in (source, target):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)
