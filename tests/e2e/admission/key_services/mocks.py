"""Google's Cloud KMS and Azure's Key Vault with their logins, written from the REST references. Each is a hook for a Front.

They have cryptoKeyVersions.list and getPublicKey of Cloud KMS v1, and Get Key of Key Vault 7.4. Neither has been compared with the real service.
"""

import base64
import os
import urllib.parse

from registries import openssl, reply

GOOGLE_HOST, AZURE_HOST, AZURE_HSM = "cloudkms.googleapis.com", "shop.vault.azure.net", "shop.managedhsm.azure.net"
GOOGLE_KEY = "projects/shop/locations/global/keyRings/ci/cryptoKeys/images"
AZURE_SECRET = "MARKEDazure"


class LocalKey:
    """`size` is a curve such as P-256, or the bits of an RSA key."""

    def __init__(self, directory, size="P-256", digest="sha256", pss=False):
        self.path, self.size = directory / os.urandom(4).hex(), size
        self.options = [
            f"-{digest}",
            *(["-sigopt", "rsa_padding_mode:pss", "-sigopt", "rsa_pss_saltlen:digest"] if pss else []),
        ]
        kind, option = ("RSA", "rsa_keygen_bits") if isinstance(size, int) else ("EC", "ec_paramgen_curve")
        openssl("genpkey", "-algorithm", kind, "-pkeyopt", f"{option}:{size}", "-out", self.path)
        self.public = openssl("pkey", "-in", self.path, "-pubout").decode()

    def sign(self, data):
        return openssl("dgst", "-sign", self.path, *self.options, stdin=data)

    def jwk(self):
        def text(data):
            return base64.urlsafe_b64encode(data).decode().rstrip("=")

        if isinstance(self.size, int):
            modulus = openssl("rsa", "-in", self.path, "-noout", "-modulus").decode().partition("=")[2]
            return {"kty": "RSA-HSM", "n": text(bytes.fromhex(modulus)), "e": "AQAB"}
        width = (int(self.size[2:]) + 7) // 8
        der = openssl("pkey", "-in", self.path, "-pubout", "-outform", "DER")
        return {"kty": "EC", "crv": self.size, "x": text(der[-2 * width : -width]), "y": text(der[-width:])}


class Google:
    def __init__(self):
        self.versions = []

    def add(self, key, algorithm):
        name = f"{GOOGLE_KEY}/cryptoKeyVersions/{len(self.versions) + 1}"
        self.versions.append({"name": name, "state": "ENABLED", "algorithm": algorithm, "pem": key.public})

    def __call__(self, request):
        def error(code, status):
            return reply({"error": {"code": code, "message": "see the status", "status": status}}, code)

        path, _, query = request.path.partition("?")
        if path.startswith("/computeMetadata/") and request.headers["Metadata-Flavor"] == "Google":
            return reply({"access_token": "MARKEDgoogle", "expires_in": 3599, "token_type": "Bearer"})
        if (request.headers["Host"], request.headers["Authorization"]) != (GOOGLE_HOST, "Bearer MARKEDgoogle"):
            return error(401, "UNAUTHENTICATED")
        if path == f"/v1/{GOOGLE_KEY}/cryptoKeyVersions":
            options = dict(urllib.parse.parse_qsl(query))
            found = [
                {field: one[field] for field in ("name", "state", "algorithm")}
                for one in self.versions
                if options.get("filter") in (None, "state=" + one["state"])
            ]
            found.sort(key=lambda one: one["name"], reverse=options.get("orderBy") == "name desc")
            return reply({"cryptoKeyVersions": found} if found else {})
        for one in self.versions:
            if path == f"/v1/{one['name']}/publicKey":
                public = {field: one[field] for field in ("name", "pem", "algorithm")}
                return reply(public) if one["state"] == "ENABLED" else error(400, "FAILED_PRECONDITION")
        return error(404, "NOT_FOUND")


class Azure:
    """It has the key `ci`, whose versions are v1, v2 and so on."""

    def __init__(self):
        self.versions = []

    def add(self, key):
        self.versions.append({"key": key.jwk() | {"key_ops": ["sign", "verify"]}, "attributes": {"enabled": True}})

    def __call__(self, request):
        if request.path == "/tenant/oauth2/v2.0/token":
            form = dict(urllib.parse.parse_qsl(request.body.decode()))
            if AZURE_SECRET not in (form.get("client_secret"), form.get("client_assertion")):
                return reply({"error": "invalid_client", "error_description": str(form)}, 401)
            return reply({"access_token": "MARKED" + form["scope"], "expires_in": 3599, "token_type": "Bearer"})
        audience = request.headers["Host"].partition(".")[2]
        if request.headers["Authorization"] != f"Bearer MARKEDhttps://{audience}/.default":
            return reply({"error": {"code": "Unauthorized", "message": "invalid audience"}}, 401)
        known = {f"/keys/ci/v{number}?api-version=7.4": one for number, one in enumerate(self.versions, 1)}
        found = (known | {"/keys/ci?api-version=7.4": self.versions[-1]}).get(request.path)
        return reply(found) if found else reply({"error": {"code": "KeyNotFound", "message": "no such key"}}, 404)
