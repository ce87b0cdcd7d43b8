"""With --client-ca, `portcullis serve` answers reviews only for the API server's certificate. See docs/callers.md."""

import contextlib
import http.client

from client_certificates import Authority, showing
from scenario import Scenario
from standalone import PATIENCE, POLICY, Server, ask, post, review, wait_for

PATHS = ("/admit/validate", "/admit/mutate", "/validate/fail", "/mutate", "/policyvalidate", "/unknown")


class ClientCertificates(Scenario):
    def setUp(self):
        super().setUp()
        self.ours, self.other = Authority(self.root, "ours"), Authority(self.root, "other")
        self.api_server = self.ours.issue("api")
        (self.root / "trusted").mkdir()
        self.trusted = self.root / "trusted/ca.crt"
        self.trust(self.ours.file.read_text())

    def trust(self, text):
        (self.root / "new").write_text(text)
        (self.root / "new").rename(self.trusted)

    def serve(self, *flags):
        policies = {"guard": POLICY % ("guard", "object.data.a != 'bad'", "guard")}
        flags = (f"--client-ca={self.trusted}", "--client-timeout=1h", *flags)
        self.server = self.enterContext(Server(self.id(), policies, *flags))

    def connect(self, files):
        connection = http.client.HTTPSConnection(
            "127.0.0.1", self.server.port, timeout=PATIENCE, context=showing(files)
        )
        connection.connect()
        return self.enterContext(contextlib.closing(connection))

    def status(self, files, path=PATHS[0]):
        connection = self.connect(files)
        return post(connection, review(), path)[0].status

    def test_only_the_api_server_is_answered(self):
        self.serve()
        connection = self.connect(self.api_server)
        self.assertEqual(ask(connection), "allowed")
        self.assertIn("guard says no", ask(connection, "bad"))
        strangers = {
            "no certificate": None,
            "another CA": self.other.issue("foreign"),
            "another name": self.ours.issue("node", "/CN=system:node:a"),
            "a longer name": self.ours.issue("longer", "/CN=kube-apiserver-kubelet-client"),
            "two names": self.ours.issue("twice", "/CN=kube-apiserver/CN=other"),
            "the name as an organization": self.ours.issue("group", "/O=kube-apiserver"),
            "a serving certificate": self.ours.issue("serving", usage="serverAuth"),
        }
        for what, files in strangers.items():
            with self.subTest(what):
                self.assertEqual({self.status(files, path) for path in PATHS}, {403})
                for path in ("/livez", "/readyz", "/metrics"):
                    self.assertEqual(self.server.get(path, self.connect(files))[0], 200)
        refused = self.server.metric('portcullis_unanswered_requests_total{reason="tls"}')
        self.assertEqual(refused, len(strangers) * len(PATHS))
        self.assertTrue(wait_for(lambda: "the client shows no certificate" in self.server.log()))

    def test_a_probe_does_not_open_the_connection_for_reviews(self):
        self.serve()
        connection = self.connect(None)
        self.assertEqual(self.server.get("/livez", connection)[0], 200)
        self.assertEqual(post(connection, review())[0].status, 403)

    def test_the_body_of_a_stranger_is_not_waited_for(self):
        self.serve()
        connection = self.connect(None)
        connection.putrequest("POST", PATHS[0])
        connection.putheader("Content-Length", "1000000")
        connection.endheaders()
        answer = connection.getresponse()
        self.assertEqual((answer.status, answer.will_close), (403, True))

    def test_client_name(self):
        self.serve("--client-name=front")
        self.assertEqual([self.status(self.ours.issue("front", "/CN=front")), self.status(self.api_server)], [200, 403])

    def test_a_new_ca_needs_no_restart(self):
        self.serve()
        successor = self.other.issue("successor")
        self.trust(self.ours.file.read_text() + self.other.file.read_text())
        self.assertTrue(wait_for(lambda: self.status(successor) == 200))
        idle = self.connect(self.api_server)
        self.assertEqual(ask(idle), "allowed")
        self.trust(self.other.file.read_text())
        self.assertTrue(wait_for(lambda: self.status(self.api_server) == 403))
        self.assertEqual(idle.sock.recv(1), b"", "a connection that the old CA has vouched for is closed")
        self.assertEqual(self.status(successor), 200)

    def test_a_broken_file_lets_nobody_in(self):
        self.serve()
        self.trust("")
        self.assertTrue(wait_for(lambda: "the new client CA cannot be used" in self.server.log()))
        self.assertEqual([self.status(self.api_server), self.status(None)], [200, 403])

    def test_mistakes_stop_the_start(self):
        self.write("policies/guard.yaml", POLICY % ("guard", "true", "guard"))
        serve = "serve --policies policies --listen 127.0.0.1:0"
        self.cli(f"{serve} --client-ca missing.crt", 2, "--client-ca", "missing.crt")
        self.cli(f"{serve} --client-ca ours.key", 2, "ours.key", "cannot be used")
        self.cli(f"{serve} --client-ca ''", 2, "empty")
        self.cli(f"{serve} --client-name front", 2, "--client-ca")
        self.write("cut.crt", self.ours.file.read_text() + self.other.file.read_text()[:200])
        self.cli(f"{serve} --client-ca cut.crt", 2, "cut.crt", "cannot be used")
