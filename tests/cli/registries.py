"""Fixtures for image policies, all on loopback: a real registry, a front that adds TLS, logins and faults, keys, and a webhook."""

import base64
import contextlib
import hashlib
import http.client
import http.server
import json
import os
import pathlib
import re
import socket
import ssl
import subprocess
import tempfile
import threading
import urllib.parse
from collections.abc import Callable, Iterator
from typing import Any

from scenario import BINARY, POD_RULES, ROOT, Object, classic, dump, obj
from serving import Server, free_port
from waiting import wait_for

MANIFEST = "application/vnd.oci.image.manifest.v1+json"
INDEX = "application/vnd.oci.image.index.v1+json"
USER, PASSWORD, TOKEN = "reader", "test-password", "test-token"
Response = tuple[int, dict[str, str], bytes]


def b64(data: bytes | str) -> str:
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


def canonical(value: Any) -> bytes:
    return json.dumps(value, separators=(",", ":"), sort_keys=True).encode()


def digest_of(data: bytes) -> str:
    return "sha256:" + hashlib.sha256(data).hexdigest()


def recorded(name: str) -> list[Object]:
    return [json.loads(line) for line in (ROOT / f"tests/data/images/{name}.jsonl").read_text().splitlines()]


def openssl(*words: Any, stdin: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *words], input=stdin, check=True, capture_output=True).stdout


def exchange(
    connection: http.client.HTTPConnection, method: str, path: str, body: bytes | None = None, **headers: str
) -> Response:
    with contextlib.closing(connection):
        connection.request(method, path, body, {name.replace("_", "-"): value for name, value in headers.items()})
        response = connection.getresponse()
        return (
            response.status,
            {k: v for k, v in response.getheaders() if k in ("Content-Type", "Docker-Content-Digest", "Location")},
            response.read(),
        )


def reply(value: Any, status: int = 200, **headers: str) -> Response:
    return (
        status,
        {"Content-Type": "application/json"} | {k.replace("_", "-"): v for k, v in headers.items()},
        canonical(value),
    )


def problem(status: int, code: str, **headers: str) -> Response:
    return reply({"errors": [{"code": code}]}, status, **headers)


class Key:
    def __init__(self, path: pathlib.Path) -> None:
        self.path = path
        openssl("ecparam", "-genkey", "-name", "prime256v1", "-noout", "-out", path)
        self.public = openssl("pkey", "-in", path, "-pubout").decode()

    def sign(self, data: bytes) -> bytes:
        return openssl("dgst", "-sha256", "-sign", self.path, stdin=data)


class Registry:
    """Debian's docker-registry, in memory. Use `running_registry`."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.directory, self.address = directory, f"127.0.0.1:{free_port()}"
        self.certificate = directory / "tls.crt"
        openssl(
            "req",
            "-x509",
            "-key",
            Key(directory / "tls.key").path,
            "-subj",
            "/CN=registry",
            "-days",
            "1",
            "-addext",
            "subjectAltName=IP:127.0.0.1,DNS:registry.test",
            "-out",
            self.certificate,
        )

    def call(self, method: str, path: str, body: bytes | None = None, **headers: str) -> Response:
        return exchange(http.client.HTTPConnection(self.address, timeout=60), method, path, body, **headers)

    def put_blob(self, name: str, data: bytes, media_type: str = "application/octet-stream") -> Object:
        place = self.call("POST", f"/v2/{name}/blobs/uploads/")[1]["Location"]
        assert self.call("PUT", f"{place}&digest={digest_of(data)}", data)[0] == 201
        return {"mediaType": media_type, "digest": digest_of(data), "size": len(data)}

    def put_manifest(self, name: str, reference: str, data: bytes) -> str:
        response = self.call(
            "PUT", f"/v2/{name}/manifests/{reference}", data, Content_Type=json.loads(data)["mediaType"]
        )
        assert response[0] == 201, response
        return digest_of(data)

    def push(self, name: str, tag: str = "v1", layers: list[Object] | None = None) -> str:
        """Points the tag at a new image and returns its digest."""
        config = self.put_blob(
            name,
            canonical({"author": os.urandom(8).hex(), "config": {"User": "app"}}),
            "application/vnd.oci.image.config.v1+json",
        )
        return self.put_manifest(
            name, tag, canonical({"schemaVersion": 2, "mediaType": MANIFEST, "config": config, "layers": layers or []})
        )

    def sign(self, name: str, digest: str, *keys: Key) -> str:
        payload = canonical(
            {
                "critical": {
                    "identity": {},
                    "image": {"docker-manifest-digest": digest},
                    "type": "cosign container image signature",
                }
            }
        )
        layer = self.put_blob(name, payload, "application/vnd.dev.cosign.simplesigning.v1+json")
        layers = [
            layer | {"annotations": {"dev.cosignproject.cosign/signature": b64(key.sign(payload))}} for key in keys
        ]
        self.push(name, digest.replace(":", "-") + ".sig", layers)
        return digest

    def attest(
        self, name: str, digest: str, key: Key, *predicates: Object, predicate_type: str = "scan"
    ) -> list[Object]:
        """Replaces the attestations by statements of one type, and returns their layers."""
        layers, kind = [], "application/vnd.in-toto+json"
        for predicate in predicates:
            statement = canonical(
                {
                    "_type": "https://in-toto.io/Statement/v0.1",
                    "predicateType": predicate_type,
                    "predicate": predicate,
                    "subject": [{"name": name, "digest": {"sha256": digest[7:]}}],
                }
            )
            signature = key.sign(f"DSSEv1 {len(kind)} {kind} {len(statement)} ".encode() + statement)
            layers.append(
                self.put_blob(
                    name,
                    canonical(
                        {"payloadType": kind, "payload": b64(statement), "signatures": [{"sig": b64(signature)}]}
                    ),
                )
            )
        self.push(name, digest.replace(":", "-") + ".att", layers)
        return layers

    def load_recorded(self, *names: str) -> None:
        contents = (
            blob["text"].encode() if "text" in blob else base64.b64decode(blob["base64"]) for blob in recorded("blobs")
        )
        blobs = {digest_of(data): data for data in contents}
        for repository in recorded("repositories"):
            if names and repository["name"] not in names:
                continue
            for digest in repository["blobs"]:
                self.put_blob(repository["name"], blobs[digest])
            for reference, digest in (
                {digest: digest for digest in repository["manifests"]} | repository["tags"]
            ).items():
                self.put_manifest(repository["name"], reference, blobs[digest])

    def referrers(self, name: str, digest: str) -> list[Object]:
        """What the referrers API would list, which this registry lacks."""

        def read(reference: str) -> Object:
            return json.loads(self.call("GET", f"/v2/{name}/manifests/{reference}", Accept=f"{INDEX},{MANIFEST}")[2])

        listed = [(item, read(item["digest"])) for item in read(digest.replace(":", "-")).get("manifests", [])]
        return [
            item | {"artifactType": manifest.get("artifactType") or manifest["config"]["mediaType"]}
            for item, manifest in listed
        ]


@contextlib.contextmanager
def running_registry() -> Iterator[Registry]:
    with tempfile.TemporaryDirectory() as name:
        registry = Registry(pathlib.Path(name))
        os.environ["DOCKER_CONFIG"] = name  # not the user's logins
        config = registry.directory / "registry.yaml"
        config.write_text(dump({"version": 0.1, "storage": {"inmemory": {}}, "http": {"addr": registry.address}}))
        with subprocess.Popen(
            ["docker-registry", "serve", config], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        ) as process:
            try:
                assert wait_for(lambda: registry.call("GET", "/v2/"), 60, ignore=[OSError]), (
                    "the registry does not start"
                )
                yield registry
            finally:
                process.kill()


class Request(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Front

    def log_message(self, *_: Any) -> None:
        pass

    def do_GET(self) -> None:
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append(self.path)
        status, headers, body = self.server.hook(self) or self.server.log_in(self) or self.server.forward(self)
        self.send_response(status)
        for name, value in ({"Content-Length": str(len(body))} | headers).items():
            self.send_header(name, value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    do_HEAD = do_POST = do_CONNECT = do_GET


class Front(http.server.ThreadingHTTPServer):
    """Traits: tls, basic, bearer, anonymous, referrers, busy-once, redirect, damaged. `hook` may answer in its place."""

    request_queue_size = 256

    def __init__(self, registry: Registry, *traits: str) -> None:
        super().__init__(("127.0.0.1", 0), Request)
        self.registry, self.traits, self.address = registry, set(traits), f"127.0.0.1:{self.server_port}"
        self.url = ("https://" if "tls" in traits else "http://") + self.address
        self.requests: list[str] = []
        self.connections = 0
        self.hook: Callable[[Request], Response | None] = lambda _: None
        self.released = threading.Event()
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(registry.certificate, registry.directory / "tls.key")
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def server_close(self) -> None:
        self.released.set()
        self.shutdown()
        super().server_close()

    def stall(self, _: Request) -> None:
        self.released.wait()

    def finish_request(self, request: Any, client_address: Any) -> None:
        self.connections += 1
        with contextlib.suppress(OSError):
            speaks_tls = request.recv(1, socket.MSG_PEEK) == b"\x16"
            if speaks_tls != ("tls" in self.traits):
                request.recv(65536)
                request.sendall(b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n")
                return
            with self.tls.wrap_socket(request, server_side=True) if speaks_tls else request as stream:
                Request(stream, client_address, self)

    def log_in(self, request: Request) -> Response | None:
        given = request.headers.get("Authorization")
        has_password = (
            given == "Basic " + b64(f"{USER}:{PASSWORD}") or f"refresh_token={PASSWORD}".encode() in request.body
        )
        if request.path.startswith("/token"):
            return (
                reply({"token": TOKEN, "expires_in": 300})
                if has_password or "anonymous" in self.traits
                else problem(401, "UNAUTHORIZED")
            )
        if "basic" in self.traits and not has_password:
            return problem(401, "UNAUTHORIZED", WWW_Authenticate='Basic realm="tests"')
        if "bearer" in self.traits and given != "Bearer " + TOKEN:
            return problem(401, "UNAUTHORIZED", WWW_Authenticate=f'Bearer realm="{self.url}/token",service="tests"')
        return None

    def forward(self, request: Request) -> Response:
        path, _, query = urllib.parse.unquote(request.path).partition("?")
        match = re.fullmatch(r"/v2/(.+)/(manifests|blobs|referrers)/([^/]+)", path)
        if not match:
            return reply({}, 200 if path == "/v2/" else 404)
        name, kind, reference = match.groups()
        if "busy-once" in self.traits:
            self.traits.discard("busy-once")
            return problem(503, "UNAVAILABLE")
        if "referrers" in self.traits and kind == "referrers":
            return reply(
                {"schemaVersion": 2, "mediaType": INDEX, "manifests": self.registry.referrers(name, reference)},
                Content_Type=INDEX,
            )
        if "referrers" in self.traits and re.fullmatch("sha256-[0-9a-f]{64}", reference):
            return problem(404, "MANIFEST_UNKNOWN")  # signers write no fallback tag to such a registry
        if "redirect" in self.traits and kind == "blobs" and query != "storage":
            return reply({}, 307, Location=path + "?storage")
        status, headers, body = self.registry.call("GET", path, Accept=",".join(request.headers.get_all("Accept", [])))
        return status, headers, body.replace(b"MODE=prod", b"MODE=prid") if "damaged" in self.traits else body


class Cosign:
    """The cosign program with a new key. Whatever it asks of Sigstore goes to `front` instead."""

    def __init__(self, front: Front, name: str) -> None:
        directory = front.registry.directory
        self.prefix = directory / name
        self.environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(directory),
            "COSIGN_PASSWORD": "",
            "TUF_MIRROR": front.url,
            "HTTPS_PROXY": front.url,
            "HTTP_PROXY": front.url,
            "SSL_CERT_FILE": str(front.registry.certificate),
        }
        self.run("generate-key-pair", f"--output-key-prefix={self.prefix}")
        self.public = self.prefix.with_suffix(".pub").read_text()

    def run(self, *words: str) -> None:
        done = subprocess.run(
            ["cosign", *words], env=self.environment, stdin=subprocess.DEVNULL, capture_output=True, text=True
        )
        assert done.returncode == 0, done.stderr

    def sign(self, *images: str, bundle: bool) -> None:
        self.run(
            "sign",
            "--yes",
            f"--key={self.prefix}.key",
            "--use-signing-config=false",
            "--tlog-upload=false",
            f"--new-bundle-format={bundle}",
            *images,
        )


def tuf_repository(target: bytes, key: Key, signer: Key) -> dict[str, bytes]:
    """The files of a repository that trusts `key`, and whose targets `signer` has signed."""

    def encoded(value: Any) -> bytes:
        return canonical(value).replace(b"\\n", b"\n")

    public = {"keytype": "ecdsa", "scheme": "ecdsa-sha2-nistp256", "keyval": {"public": key.public}}
    name = digest_of(encoded(public))[7:]
    roles = {
        "root": {
            "keys": {name: public},
            "consistent_snapshot": False,
            "roles": {
                role: {"keyids": [name], "threshold": 1} for role in ("root", "timestamp", "snapshot", "targets")
            },
        },
        "timestamp": {"meta": {"snapshot.json": {"version": 1}}},
        "snapshot": {"meta": {"targets.json": {"version": 1}}},
        "targets": {
            "targets": {"trusted_root.json": {"length": len(target), "hashes": {"sha256": digest_of(target)[7:]}}}
        },
    }
    files = {"/targets/trusted_root.json": target}
    for role, fields in roles.items():
        signed = {"_type": role, "spec_version": "1.0", "version": 1, "expires": "2100-01-01T00:00:00Z"} | fields
        signature = (signer if role == "targets" else key).sign(encoded(signed))
        files[f"/{role}.json"] = canonical({"signed": signed, "signatures": [{"keyid": name, "sig": signature.hex()}]})
    return files


def key_attestors(*keys: str) -> list[Object]:
    return [{"count": 1, "entries": [{"keys": {"publicKeys": key, "rekor": {"ignoreTlog": True}}} for key in keys]}]


def classic_images(*keys: str, secrets: tuple[str, ...] = (), **entry: Any) -> Object:
    """Any of the keys must have signed every image on loopback."""
    credentials = {"imageRegistryCredentials": {"secrets": secrets}} if secrets else {}
    return classic(
        "signed",
        verifyImages=[
            {"imageReferences": ["127.0.0.1:*"], "attestors": key_attestors(*keys) if keys else []}
            | credentials
            | entry
        ],
    )


def cel_images(*keys: str, secrets: tuple[str, ...] = (), **spec: Any) -> Object:
    """The same as an ImageValidatingPolicy."""
    attestors = [
        {
            "name": f"k{i}",
            "cosign": {"key": {"kms" if "://" in key else "data": key}, "ctlog": {"insecureIgnoreTlog": True}},
        }
        for i, key in enumerate(keys)
    ]
    names = ", ".join(f"attestors.k{i}" for i in range(len(keys)))
    check = {
        "expression": f"images.containers.map(i, verifyImageSignatures(i, [{names}])).all(n, n > 0)",
        "message": "failed to verify image",
    }
    return obj(
        "policies.kyverno.io/v1",
        "ImageValidatingPolicy",
        "signed",
        spec={
            "validationActions": ["Deny"],
            "matchConstraints": POD_RULES,
            "matchImageReferences": [{"glob": "127.0.0.1:*"}],
            "credentials": {"secrets": secrets},
            "attestors": attestors,
            "validations": [check],
        }
        | spec,
    )


def docker_config(host: str, password: str = PASSWORD) -> Object:
    return {"auths": {host: {"auth": b64(f"{USER}:{password}")}}}


def pull_secret(name: str, namespace: str, host: str, password: str = PASSWORD) -> Object:
    data = {".dockerconfigjson": b64(canonical(docker_config(host, password)))}
    return obj(
        "v1", "Secret", name, metadata={"namespace": namespace}, type="kubernetes.io/dockerconfigjson", data=data
    )


def forged_annotations(image: str, rule: str = "main") -> Object:
    """What the policy of `classic_images` writes when it has verified the image."""
    return {
        "kyverno.io/verify-images": json.dumps({image: "pass"}),
        "kyverno.io/verify-images-scoped": json.dumps({"version": 1, "policies": {"/signed": {rule: {image: "pass"}}}}),
    }


def review_of(pod: Object, old: Object | None = None) -> bytes:
    group, _, version = pod["apiVersion"].rpartition("/")
    request = {
        "uid": "1",
        "kind": {"group": group, "version": version, "kind": pod["kind"]},
        "name": pod["metadata"]["name"],
        "namespace": pod["metadata"].get("namespace", "default"),
        "resource": {"group": group, "version": version, "resource": pod["kind"].lower() + "s"},
        "operation": "CREATE",
        "userInfo": {"username": "ann"},
        "object": pod,
    }
    if old:
        request |= {"operation": "UPDATE", "oldObject": old}
    return canonical({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request})


class Webhook(Server):
    """`portcullis serve` without a cluster."""

    patience = 60

    def __init__(self, registry: Registry, policies: list[Object], *flags: str, failure_policy: str = "fail") -> None:
        self.failure_policy = failure_policy
        self.port, self.context = free_port(), ssl.create_default_context(cafile=registry.certificate)
        self.folder = pathlib.Path(tempfile.mkdtemp(dir=registry.directory))
        (self.folder / "policies").mkdir()
        (self.folder / "policies/policies.yaml").write_text(dump(*policies))
        self.command = [
            BINARY,
            "serve",
            f"--policies={self.folder}/policies",
            f"--listen=127.0.0.1:{self.port}",
            "--threads=1",
            f"--cert={registry.certificate}",
            f"--key={registry.directory}/tls.key",
            f"--registry-ca={registry.certificate}",
            "--shutdown-delay=0s",
            *flags,
        ]
        self.start()

    def __exit__(self, *_: Any) -> None:
        self.process.terminate()
        assert self.process.wait(60) == 0, self.log()

    def trust(self) -> ssl.SSLContext:
        return self.context

    def call(self, method: str, path: str, body: bytes | None = None) -> Response:
        return exchange(self.connect(), method, path, body, Content_Type="application/json")

    def ask(self, pod: Object, part: str = "validate", seconds: int = 30, old: Object | None = None) -> str:
        """Returns "allowed", or "denied: " or "no verdict: " with the reason. Patches the images of `pod`."""
        status, _, body = self.call(
            "POST", f"/admit/{part}/{self.failure_policy}?timeout={seconds}s", review_of(pod, old)
        )
        if status != 200:
            return "no verdict: " + body.decode()
        response = json.loads(body)["response"]
        for step in json.loads(base64.b64decode(response.get("patch", b64("[]")))):
            if match := re.fullmatch(r"/spec/(\w*[cC]ontainers)/(\d+)/image", step["path"]):
                pod["spec"][match[1]][int(match[2])]["image"] = step["value"]
            elif match := re.fullmatch(r"/spec/volumes/(\d+)/image/reference", step["path"]):
                pod["spec"]["volumes"][int(match[1])]["image"]["reference"] = step["value"]
        return "allowed" if response["allowed"] else "denied: " + " ".join(response["status"]["message"].split())

    def admit(self, pod: Object, seconds: int = 30) -> str:
        answer = self.ask(pod, "mutate", seconds)
        return self.ask(pod, "validate", seconds) if answer == "allowed" else answer
