"""Vault from conda-forge, and moto, an emulator of AWS, from PyPI."""

import base64
import contextlib
import http.client
import json
import os
import shutil
import subprocess
import sys

from framework.whole_cluster.isolation import is_isolated
from registries import b64, canonical, exchange
from serving import free_port
from tally import CACHE
from waiting import require

VAULT_VERSION, MOTO_VERSION = "1.21", "5.2.1"
VAULT = CACHE / f"vault-{VAULT_VERSION}/bin/vault"
MOTO = CACHE / f"moto-{MOTO_VERSION}/bin/moto_server"
ROOT_TOKEN = "MARKEDroot"
REGION = "eu-west-1"


def install_vault():
    """False if that is not possible."""
    if not VAULT.exists() and shutil.which("micromamba"):
        subprocess.run(
            ["micromamba", "create", "-y", "-q", "-p", VAULT.parents[1], "-c", "conda-forge", f"vault={VAULT_VERSION}"],
            check=True,
        )
    return VAULT.exists()


def install_moto():
    if not MOTO.exists():
        subprocess.run([sys.executable, "-m", "venv", MOTO.parents[1]], check=True)
        packages = [f"moto=={MOTO_VERSION}", "flask==3.1.3", "flask-cors==6.0.2"]
        subprocess.run([MOTO.with_name("pip"), "install", "--quiet", "--no-compile", *packages], check=True)


class Program(contextlib.AbstractContextManager):
    def __init__(self):
        assert is_isolated()
        self.port = free_port(2)  # Vault also takes the next one
        self.url = f"http://127.0.0.1:{self.port}"

    def start(self, home, *command):
        environment = {"PATH": os.environ["PATH"], "HOME": str(home)}
        self.process = subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def send(self, method, path, body=None, **headers):
        return exchange(http.client.HTTPConnection("127.0.0.1", self.port, timeout=120), method, path, body, **headers)

    def relay(self, request):
        """A hook for a Front, which counts the requests."""
        return self.send(request.command, request.path, request.body, **request.headers)


class Vault(Program):
    def __init__(self, home):
        super().__init__()
        self.start(
            home,
            VAULT,
            "server",
            "-dev",
            "-dev-no-store-token",
            f"-dev-root-token-id={ROOT_TOKEN}",
            f"-dev-listen-address=127.0.0.1:{self.port}",
        )
        require("Vault", lambda: self.send("GET", "/v1/sys/mounts", X_Vault_Token=ROOT_TOKEN)[0] == 200, 120)
        self.write("sys/mounts/transit", type="transit")
        self.write("sys/policies/acl/keys", policy='path "transit/keys/*" { capabilities = ["read"] }')

    def write(self, path, method="POST", **fields):
        status, _, body = self.send(method, "/v1/" + path, canonical(fields), X_Vault_Token=ROOT_TOKEN)
        assert status < 300, body
        return json.loads(body or "{}")

    def token(self, policy="keys"):
        return self.write("auth/token/create", id="MARKED" + os.urandom(8).hex(), policies=[policy])["auth"][
            "client_token"
        ]


class VaultKey:
    def __init__(self, vault, kind="ecdsa-p256", engine="transit"):
        self.vault, self.engine, self.name = vault, engine, f"{kind}-{os.urandom(4).hex()}"
        self.address, self.path = "hashivault://" + self.name, f"{engine}/keys/{self.name}"
        vault.write(self.path, type=kind)

    def sign(self, data):
        answer = self.vault.write(f"{self.engine}/sign/{self.name}", input=b64(data))
        return base64.b64decode(answer["data"]["signature"].split(":")[2])

    def rotate(self):
        self.vault.write(self.path + "/rotate")

    def configure(self, **settings):
        self.vault.write(self.path + "/config", **settings)


class Moto(Program):
    def __init__(self, home):
        super().__init__()
        self.start(home, MOTO, "--host=127.0.0.1", f"--port={self.port}")
        require("moto", lambda: self.kms("ListKeys"), 120)

    def kms(self, operation, **fields):
        # moto reads the service and the region from this header, and does not check the signature.
        login = f"AWS4-HMAC-SHA256 Credential=id/20250101/{REGION}/kms/aws4_request, SignedHeaders=host, Signature=0"
        status, _, body = self.send(
            "POST",
            "/",
            canonical(fields),
            Authorization=login,
            Content_Type="application/x-amz-json-1.1",
            X_Amz_Target="TrentService." + operation,
        )
        assert status == 200, body
        return json.loads(body or "{}")


class AmazonKey:
    def __init__(self, moto, spec="ECC_NIST_P256"):
        made = moto.kms("CreateKey", KeySpec=spec, KeyUsage="SIGN_VERIFY")["KeyMetadata"]
        self.moto, self.id, self.algorithm = moto, made["KeyId"], made["SigningAlgorithms"][0]
        self.address = "awskms:///" + made["Arn"]

    def sign(self, data):
        """Cosign cannot do this, because it sends a digest, which moto hashes again."""
        answer = self.moto.kms(
            "Sign", KeyId=self.id, Message=b64(data), MessageType="RAW", SigningAlgorithm=self.algorithm
        )
        return base64.b64decode(answer["Signature"])
