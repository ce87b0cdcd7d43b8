"""Runs kubectl and `portcullis scan` with the same kubeconfig against the same loopback servers, and compares what they send. Needs kubectl."""

import base64
import contextlib
import gzip
import http.server
import json
import os
import pty
import ssl
import subprocess
import threading
import time
import urllib.parse
from unittest import mock

from registries import Key, b64, openssl, reply
from scenario import BINARY, Scenario, pod

import yaml

CLIENTS = {"kubectl": ["kubectl", "get", "--raw", "/api/v1/pods"], "portcullis": [BINARY, "scan", "--pss", "baseline"]}
EXEC = "client.authentication.k8s.io/v1"
DISCOVERY = {"apiVersion": "apidiscovery.k8s.io/v2", "kind": "APIGroupDiscoveryList", "items": []}
CORE = [
    {
        "resource": kind.lower() + "s",
        "responseKind": {"group": "", "version": "v1", "kind": kind},
        "scope": scope,
        "verbs": ["get", "list", "watch"],
    }
    for kind, scope in (("Pod", "Namespaced"), ("Namespace", "Cluster"))
]
DOCUMENTS = {
    "/api": DISCOVERY | {"items": [{"metadata": {}, "versions": [{"version": "v1", "resources": CORE}]}]},
    "/apis": DISCOVERY,
    "/api/v1/pods": {
        "kind": "PodList",
        "metadata": {},
        "items": [pod() | {"metadata": {"name": "web", "namespace": "default"}}],
    },
    "/api/v1/namespaces/default": {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "default"}},
}


def jwt(seconds):
    return (
        "e30."
        + base64.urlsafe_b64encode(json.dumps({"exp": int(time.time()) + seconds}).encode()).decode().rstrip("=")
        + ".c2ln"
    )


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *_):
        pass

    def do_GET(self):
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        answer = self.server.answer(self)
        if answer is None:
            self.close_connection = True
            return
        self.send_response(answer[0])
        for name, value in (answer[1] | {"Content-Length": str(len(answer[2]))}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(answer[2])

    do_POST = do_GET


class Kubeconfigs(Scenario):
    def setUp(self):
        super().setUp()
        self.certificate = self.root / "ca.crt"
        openssl(
            "req",
            "-x509",
            "-key",
            Key(self.root / "ca.key").path,
            "-subj",
            "/CN=api",
            "-addext",
            "subjectAltName=IP:127.0.0.1",
            "-out",
            self.certificate,
        )
        self.server, self.seen, self.faults = self.serve(self.api), [], []

    def serve(self, answer, scheme="https"):
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        server.answer, server.handle_error = answer, lambda *_: None
        if scheme == "https":
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(self.certificate, self.root / "ca.key")
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"{scheme}://127.0.0.1:{server.server_port}"

    def api(self, request):
        path = request.path.partition("?")[0]
        if path == "/api/v1/pods":
            self.seen.append(
                sorted(
                    (k.lower(), v)
                    for k, v in request.headers.items()
                    if k.lower().startswith(("authorization", "impersonate-"))
                )
            )
            if self.faults:
                return self.faults.pop(0)
        return reply(DOCUMENTS[path]) if path in DOCUMENTS else reply({"kind": "Status", "code": 404}, 404)

    def test_scan_uses_the_version_of_the_server(self):
        """The baseline level forbids a probe's host since 1.34."""
        probed = pod(
            containers=[{"name": "a", "image": "a", "livenessProbe": {"tcpSocket": {"host": "a", "port": 80}}}]
        )
        pods = {
            "kind": "PodList",
            "metadata": {},
            "items": [probed | {"metadata": {"name": "web", "namespace": "default"}}],
        }
        documents = DOCUMENTS | {"/api/v1/pods": pods}
        self.config(
            {"token": "a"}, server=self.serve(lambda request: reply(documents.get(request.path.partition("?")[0], {})))
        )
        for version, status, note in (
            ({"gitVersion": "v1.33.4-eks-1"}, 0, ""),
            ({"gitVersion": "v1.34.0"}, 1, ""),
            ({"gitVersion": "v1.37.0", "emulationMinor": "33"}, 0, ""),
            ({"gitVersion": "v1.28.0"}, 0, "using the rules of 1.30"),
            ({"gitVersion": "v1.99.0"}, 1, "using the rules of 1.38"),
        ):
            documents["/version"] = version
            self.cli("scan --pss baseline --kubeconfig config", status, note, absent="\0" if note else "known version")

    def config(self, user, path="config", **cluster):
        self.write(
            path,
            {
                "apiVersion": "v1",
                "kind": "Config",
                "current-context": "a",
                "contexts": [{"name": "a", "context": {"cluster": "c", "user": "u"}}],
                "clusters": [
                    {
                        "name": "c",
                        "cluster": {"server": self.server, "certificate-authority": str(self.certificate)} | cluster,
                    }
                ],
                "users": [] if user is None else [{"name": "u", "user": user}],
            },
        )

    def plugin(self, script="", **fields):
        credential = json.dumps({"apiVersion": EXEC, "kind": "ExecCredential", "status": {"token": "TOKEN"}}).replace(
            "TOKEN", "'${token:-fetched}'"
        )
        self.write("login", f"#!/bin/sh\n{script}\necho '{credential}'\n")
        (self.root / "login").chmod(0o755)
        return {
            "exec": {"apiVersion": EXEC, "command": str(self.root / "login"), "interactiveMode": "IfAvailable"} | fields
        }

    def start(self, client, files="config", stdin=subprocess.DEVNULL):
        self.seen.clear()
        process = subprocess.Popen(
            CLIENTS[client],
            cwd=self.root,
            env={"PATH": os.environ["PATH"], "HOME": str(self.root), "KUBECONFIG": files, "SSL_CERT_DIR": "trusted"},
            stdin=stdin,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.PIPE,
            text=True,
        )
        self.addCleanup(process.kill)
        return process

    def finish(self, process, login):
        """`login` is the Authorization header; "" is none, and None means that the client must fail. Returns its errors."""
        errors = process.communicate(timeout=300)[1]
        self.assertEqual(process.returncode == 0, login is not None, f"{process.args}: {errors}")
        if login is not None:
            self.assertEqual({dict(headers).get("authorization", "") for headers in self.seen}, {login}, process.args)
        return errors

    def both(self, login, files="config", prepare=lambda: None, message=""):
        sent = []
        for client in CLIENTS:
            prepare()
            errors = self.finish(self.start(client, files), login)
            sent.append(list(self.seen))
        self.assertEqual(sent[0], sent[1])
        self.assertIn(message, errors)

    def test_users(self):
        self.write("token", "filed\n")
        self.write("empty", "")
        for user, login in [
            ({"token": "t", "auth-provider": None, "username": "", "exec": None}, "Bearer t"),
            ({"token": "t", "tokenFile": "token"}, "Bearer filed"),
            ({"token": "t", "tokenFile": "empty"}, "Bearer t"),
            ({"token": "t", "tokenFile": "missing"}, "Bearer t"),
            ({"token": "t", "client-key": "missing"}, "Bearer t"),
            ({"username": "ann", "password": "a:b"}, "Basic " + b64("ann:a:b")),
            (self.plugin() | {"token": "t"}, "Bearer t"),
            (self.plugin() | {"client-certificate": "ca.crt", "client-key": "ca.key"}, ""),
            (
                {
                    "token": "t",
                    "as": "eve",
                    "as-uid": "1",
                    "as-groups": ["a", "b"],
                    "as-user-extra": {"acme.com/a b%": ["one", "two"]},
                },
                "Bearer t",
            ),
            ({"token": "t", "username": "ann"}, None),
            ({"token": "t", "as-groups": ["a"]}, None),
            ({"auth-provider": {"name": "gcp"}}, None),
            (self.plugin(interactiveMode="Always"), None),
        ]:
            with self.subTest(user):
                self.config(user)
                self.both(login)

    def test_a_plugin_can_open_its_standard_output(self):
        self.config(self.plugin("exec >/dev/stdout"))
        self.both("Bearer fetched")

    def test_lists_are_compressed(self):
        asked = []

        def compressing(request):
            status, headers, body = self.api(request)
            if not request.path.startswith("/api/v1/pods"):
                return status, headers, body
            asked.append(request.headers["Accept-Encoding"])
            return (
                (status, headers | {"Content-Encoding": "gzip"}, gzip.compress(body))
                if asked[-1]
                else (status, headers, body)
            )

        for is_disabled, encoding in ((True, None), (False, "gzip")):
            asked.clear()
            self.config({"token": "t"}, server=self.serve(compressing), **{"disable-compression": is_disabled})
            self.both("Bearer t")
            self.assertEqual(asked, [encoding] * 2)
        self.cli("scan --pss restricted --kubeconfig config", 1, "web")

    def test_authorities(self):
        self.config({"token": "t"}, **{"insecure-skip-tls-verify": True})
        self.both(None, message="insecure-skip-tls-verify")
        self.config({"token": "t"}, **{"certificate-authority": None})
        self.both(None)
        self.write("trusted/ca.pem", self.certificate.read_text())
        self.both("Bearer t")

    def test_a_kind_that_cannot_be_watched_is_scanned(self):
        self.config({"token": "t"})
        with mock.patch.dict(CORE[0], verbs=["get", "list"]):
            self.both("Bearer t")

    def test_plain_http_gets_no_credentials(self):
        url = self.serve(self.api, "http")
        for server in (url, url.removeprefix("http://")):
            self.config({"token": "t"}, server=server)
            self.both("")

    def test_merged_files(self):
        self.config(None, "team/config", **{"certificate-authority": "../ca.crt"})
        self.write("mine/config", {"users": [{"name": "u", "user": {"tokenFile": "token"}}]})
        self.write("mine/token", "mine")
        self.write("empty", "")
        self.config({"token": "last"}, "last", server="https://127.0.0.1:1")
        self.both("Bearer mine", "missing::empty:mine/config:team/config:last")
        self.both("Bearer last", "team/config:last:mine/config")
        self.both(None, "team/config", message="the user u does not exist")

    def test_a_large_file(self):
        self.config({"token": "t"})
        self.write("config", self.read("config") + "# padding\n" * 150_000)
        self.both("Bearer t")

    def test_cluster_info(self):
        extensions = [
            {"name": "other", "extension": {"a": 1}},
            {"name": "client.authentication.k8s.io/exec", "extension": {"audience": "shop"}},
        ]
        for cluster in ({}, {"extensions": extensions, "tls-server-name": "127.0.0.1", "disable-compression": True}):
            self.write("told", "")
            self.config(
                self.plugin('printenv KUBERNETES_EXEC_INFO | tr -d "\\n" >>told; echo >>told', provideClusterInfo=True),
                **cluster,
            )
            self.both("Bearer fetched")
            theirs, ours = map(json.loads, self.read("told").splitlines())
            self.assertEqual(ours, theirs)

    def test_a_prompt_is_shown_and_answered(self):
        self.config(
            self.plugin(
                'echo "Enter the code" >&2; case $KUBERNETES_EXEC_INFO in *true*) read token;; esac',
                interactiveMode="Always",
            )
        )
        for client in CLIENTS:
            keyboard, terminal = pty.openpty()
            with contextlib.ExitStack() as stack:
                stack.callback(os.close, keyboard)
                stack.callback(os.close, terminal)
                process = self.start(client, stdin=terminal)
                self.assertEqual(process.stderr.readline(), "Enter the code\n")
                os.write(keyboard, b"typed\n")
                self.finish(process, "Bearer typed")

    def test_oidc(self):
        fresh, state = jwt(3600), {}

        def provider(request):
            if request.path == "/.well-known/openid-configuration":
                return reply({"token_endpoint": issuer + "/token"})
            form = dict(urllib.parse.parse_qsl(request.body))
            known = (
                request.headers.get("Authorization") == "Basic " + b64("k8s:s%26")
                if state["header"]
                else form.get("client_secret") == "s&"
            )
            if not known or form["refresh_token"] != state["refresh"]:
                return reply({"error": "invalid_grant"}, 400)
            state["refresh"] = "second"
            return reply({"access_token": "a", "token_type": "bearer", "id_token": fresh, "refresh_token": "second"})

        def log_in(token, refresh="first", header=True):
            state.update(refresh="first", header=header)
            self.config(
                {
                    "auth-provider": {
                        "name": "oidc",
                        "config": {
                            "idp-issuer-url": issuer + "/",
                            "idp-certificate-authority": "ca.crt",
                            "client-id": "k8s",
                            "client-secret": "s&",
                            "id-token": token,
                            "refresh-token": refresh,
                        },
                    }
                }
            )
            (self.root / "config").chmod(0o600)

        issuer, current = self.serve(provider), jwt(600)
        self.both("Bearer " + current, prepare=lambda: log_in(current))
        self.both(None, prepare=lambda: log_in(jwt(-1), "revoked"), message="invalid_grant")
        self.both(None, prepare=lambda: log_in(jwt(-1), ""), message="log in again")
        for header in (True, False):
            self.both("Bearer " + fresh, prepare=lambda header=header: log_in(jwt(5), header=header))
        stored = yaml.safe_load(self.read("config"))["users"][0]["user"]["auth-provider"]["config"]
        self.assertEqual(
            (stored["id-token"], stored["refresh-token"], stored["client-secret"]), (fresh, "second", "s&")
        )
        self.assertEqual(((self.root / "config").stat().st_mode & 0o777, list(self.root.glob("*.lock"))), (0o600, []))
        self.both("Bearer " + fresh)  # kubectl can use what Portcullis wrote

    def test_retries(self):
        def busy(status):
            return reply({}, status, Retry_After="0")

        self.config({"token": "t"})
        for faults, login in [
            ([busy(429)] * 7 + [busy(500), busy(503), busy(504)], "Bearer t"),
            ([busy(429)] * 11, None),
            ([reply({}, 503)], None),
        ]:
            with self.subTest(faults):
                self.both(login, prepare=lambda faults=faults: setattr(self, "faults", list(faults)))
        self.faults = [
            None
        ]  # the connection closes; `kubectl get --raw` streams, and client-go does not repeat a stream
        self.finish(self.start("portcullis"), "Bearer t")
