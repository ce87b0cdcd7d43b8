"""For each kind of outgoing connection, a replica with a policy that needs it."""

import json
import os
import ssl
import subprocess
from typing import Any

import stage
from framework.network.mocks import IPV6, Fault, NameServer, Relay
from framework.whole_cluster.isolation import LOCAL_PODS
from registries import (
    Front,
    Key,
    Registry,
    Request,
    Response,
    Webhook,
    b64,
    classic_images,
    openssl,
    problem,
    recorded,
    reply,
    tuf_repository,
)
from scenario import Object, classic, pod

CLOUD_REGISTRY = "test-docker.pkg.dev"
LOCAL_POLICY = classic("local", "ConfigMap", validate={"message": "local says no", "deny": {}})


def add_address(address: str) -> None:
    subprocess.run(["ip", "address", "add", address, "dev", "lo", "nodad"], check=True)


class Replica(Webhook):
    """Has the scene's resolv.conf and environment."""

    def __init__(self, scene: Scene, policies: list[Object], *flags: str) -> None:
        self.scene = scene
        super().__init__(scene.registry, [LOCAL_POLICY, *policies], *flags)

    def start(self, probe: str = "/readyz") -> None:
        settings = self.folder / "resolv.conf"
        servers = "".join(f"nameserver {one}\n" for one in self.scene.dns.addresses)
        settings.write_text(f"{servers}options timeout:{self.scene.dns_timeout}\n")
        mount = 'mount --bind "$0" /etc/resolv.conf && exec env "$@"'
        self.command[:0] = ["unshare", "--mount", "sh", "-c", mount, settings, *self.scene.environment]
        super().start(probe)

    def status(self, field: str) -> int:
        with open(f"/proc/{self.process.pid}/status") as file:
            return next(int(line.split()[1]) for line in file if line.startswith(field))


class Scene:
    """A subclass starts `replica`, whose policy admits `good` and denies `bad`, and chooses the `neighbour` that fails."""

    named: str | None  # what the message of an outage must contain; None: there must be no outage
    uses_default: tuple[Fault, ...] = ()  # the faults that choose a lookup's `default`
    with_default: Object | None = None  # an object whose lookup has one
    neighbour: Relay | NameServer

    def __init__(self, number: int, registry: Registry, key: Key, dns_timeout: int) -> None:
        self.registry, self.key, self.dns_timeout = registry, key, dns_timeout
        self.address = f"{LOCAL_PODS}.{number + 2}"
        self.folder = registry.directory / f"scene-{number}"
        self.folder.mkdir()
        self.dns = NameServer(self.name_server_addresses(number))
        self.environment: list[str] = []
        self.relays: list[Relay] = []
        self.fronts: list[Front] = []
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.num_tickets = 0  # a resumed session would not show a new certificate
        self.rotate()
        self.start()

    def name_server_addresses(self, number: int) -> list[str]:
        ipv6 = f"2001:db8::53:{number}"
        add_address(ipv6)
        return [ipv6, self.address]

    def start(self) -> None:
        raise NotImplementedError

    def close(self) -> None:
        self.replica.kill()
        for relay in self.relays:
            relay.fail(Fault.REFUSED)
        for front in self.fronts:
            front.server_close()

    def rotate(self) -> None:
        """Replaces the CA and the token, here and in the replica's files."""
        self.token = os.urandom(8).hex()
        (self.folder / "token").write_text(self.token)
        certificate, key = self.folder / "ca.crt", Key(self.folder / "key").path
        names = f"subjectAltName=DNS:*.example.test,DNS:{CLOUD_REGISTRY}"
        openssl(*f"req -x509 -subj /CN={self.token} -addext {names}".split(), "-key", key, "-out", certificate)
        self.tls.load_cert_chain(certificate, key)
        self.reset_connections()

    def reset_connections(self) -> None:
        for relay in self.relays:
            relay.fail(Fault.NONE)

    def front(self, hook: Any = lambda _: None) -> int:
        """The port of a new HTTP server. It is the registry, unless `hook` answers."""
        self.fronts.append(Front(self.registry))
        self.fronts[-1].hook = hook
        return self.fronts[-1].server_port

    def publish(self, name: str, target: int, has_tls: bool = True) -> str:
        """Gives a port on loopback a name with addresses of both families, and makes it the neighbour. Returns HOST:PORT."""
        host = f"{name}.example.test"
        self.dns.names[host] = [*IPV6, self.address]
        self.neighbour = Relay(
            [*self.dns.names[host], "127.0.0.1"], stage.free_port(), target, self.tls if has_tls else None
        )
        self.relays.append(self.neighbour)
        return f"{host}:{self.neighbour.port}"

    def serve(self, policies: list[Object], *flags: str) -> None:
        common = f"--registry-hosts=*.example.test,{CLOUD_REGISTRY} --allow-http=*.example.test --image-cache-ttl=0s"
        self.replica = Replica(self, policies, *common.split(), f"--registry-ca={self.folder}/ca.crt", *flags)

    def verify_images(self, host: str, *flags: str) -> None:
        self.good, self.bad = (pod(image=f"{host}/signed:v1"), pod(image=f"{host}/unsigned:v1"))
        self.serve([classic_images(self.key.public, imageReferences=["*"])], *flags)

    def look_up(self, call: Object, *flags: str) -> None:
        """The answer to `call` names the one object that is allowed."""
        self.good, self.bad = pod("good"), pod("bad")
        self.with_default = pod("by-default") | {"kind": "Secret"}
        other = {"key": "{{ request.name }}", "operator": "NotEquals", "value": "{{ answer.data.name }}"}
        validate = {"deny": {"conditions": {"all": [other]}}}
        calls = {"Pod": call, "Secret": call | {"default": {"data": {"name": "by-default"}}}}
        self.serve(
            [
                classic(kind.lower(), kind, context=[{"name": "answer", "apiCall": one}], validate=validate)
                for kind, one in calls.items()
            ],
            *flags,
        )


class ApiServer(Scene):
    named: str | None = "/api/v1/namespaces/default/configmaps/allowed"
    uses_default = (Fault.REFUSED,)

    def start(self) -> None:
        host = self.publish("api", stage.server.PORTS.api)
        self.relays[0].onward_tls = stage.probe_trust()
        self.relays[0].rewrite = lambda request: request.replace(self.token.encode(), b"admintoken")
        cluster = {"server": f"https://{host}", "certificate-authority": "ca.crt"}
        entries = {"cluster": cluster, "user": {"tokenFile": "token"}, "context": {"cluster": "a", "user": "a"}}
        config = {kind + "s": [{"name": "a", kind: one}] for kind, one in entries.items()}
        (self.folder / "config").write_text(json.dumps(config | {"current-context": "a"}))
        self.look_up({"urlPath": ApiServer.named}, f"--kubeconfig={self.folder}/config", "--look-up=configmaps")


class DnsOfApiServer(ApiServer):
    named = None  # its last address still works

    def start(self) -> None:
        super().start()
        self.neighbour = self.dns


class ImageRegistry(Scene):
    named = "registry.example.test"

    def start(self) -> None:
        self.verify_images(self.publish("registry", self.front()))


class DnsOfRegistry(ImageRegistry):
    named = "DNS"

    def start(self) -> None:
        super().start()
        self.neighbour = self.dns


class Proxy(Scene):
    named = "proxy.example.test"

    def start(self) -> None:
        host = self.publish("registry", self.front())
        proxy = self.publish("proxy", self.relays[0].port, has_tls=False)
        self.relays[1].is_proxy = True
        self.environment = [f"HTTPS_PROXY=http://{proxy}"]
        self.verify_images(host)


class CloudLogin(Scene):
    named: str | None = "provider google"
    is_public = False

    def start(self) -> None:
        self.dns.names[CLOUD_REGISTRY] = [self.address]
        self.relays.append(Relay([self.address], 443, self.front(self.log_in), self.tls))
        agent = self.front(lambda _: reply({"access_token": self.token, "expires_in": 3600}))
        self.environment = ["GCE_METADATA_HOST=" + self.publish("agent", agent, has_tls=False)]
        self.verify_images(CLOUD_REGISTRY, "--registry-providers=google")

    def log_in(self, request: Request) -> Response | None:
        given = request.headers["Authorization"]
        may_read = self.is_public or given == "Basic " + b64(f"oauth2accesstoken:{self.token}")
        if request.path.startswith("/token") and may_read:
            return reply({"token": self.token})
        if given == f"Bearer {self.token}":
            return None
        return problem(401, "UNAUTHORIZED", WWW_Authenticate=f'Bearer realm="https://{CLOUD_REGISTRY}/token"')


class CloudLoginForPublicImage(CloudLogin):
    named = None  # anonymous access works
    is_public = True


class Sigstore(Scene):
    named = "tuf.example.test"

    def start(self) -> None:
        host = self.publish("registry", self.front())
        [case] = [one for one in recorded("cases") if one["name"] == "cel-keyless-bundle"]
        case = json.loads(json.dumps(case).replace("REGISTRY", host))
        root = case["policy"][0]["spec"]["attestors"][0]["cosign"].pop("trustedRoot")["value"]
        files = tuf_repository(root.encode(), self.key, self.key)
        (self.folder / "root.json").write_bytes(files["/root.json"])
        mirror = self.front(lambda request: (200, {}, files[request.path]) if request.path in files else None)
        self.good, self.bad = case["resource"][0], pod(image=f"{host}/unsigned:v1")
        self.serve(
            case["policy"], "--tuf-mirror=https://" + self.publish("tuf", mirror), f"--tuf-root={self.folder}/root.json"
        )


class HttpCall(Scene):
    named = "service.example.test"
    uses_default = (Fault.REFUSED, Fault.DROPPED, Fault.STALLED)

    def start(self) -> None:
        host = self.publish("service", self.front(lambda _: reply({"data": {"name": "good"}})))
        self.look_up({"service": {"url": f"https://{host}/"}})


SCENES = (
    ApiServer,
    DnsOfApiServer,
    ImageRegistry,
    DnsOfRegistry,
    Proxy,
    CloudLogin,
    CloudLoginForPublicImage,
    Sigstore,
    HttpCall,
)
