"""Images that have collected attachments from several tools, drawn from a seed, and registries on loopback that serve them from memory."""

import base64
import contextlib
import dataclasses
import functools
import hashlib
import itertools
import json
import pathlib
import random
import re
import socket
from typing import Any

from registries import (
    INDEX,
    MANIFEST,
    Front,
    Key,
    Registry,
    Request,
    Response,
    b64,
    canonical,
    cel_images,
    classic_images,
    digest_of,
    key_attestors,
    openssl,
    problem,
    reply,
)
from scenario import Object, obj

SIGNATURE, SCAN = "https://sigstore.dev/cosign/sign/v1", "https://example.com/scan/v1"
SBOM, PROVENANCE = "https://spdx.dev/Document", "https://slsa.dev/provenance/v1"
BUNDLE, EMPTY = "application/vnd.dev.sigstore.bundle.v0.3+json", "application/vnd.oci.empty.v1+json"
STORAGES = (
    "api",
    "fallback",
    "tag",
)  # the referrers API, its fallback tag and cosign's tag: from the newest to the oldest
MIB = 1 << 20
UNAVAILABLE = problem(503, "UNAVAILABLE", Retry_After="60")  # too late for a retry
THROTTLED = problem(429, "TOOMANYREQUESTS", Retry_After="60")
# What the registry, or its token service if it has one, answers to a login that does not work.
REFUSED_LOGINS = {
    "wrong": problem(401, "UNAUTHORIZED"),
    "disabled": problem(403, "DENIED"),
    "garbled": problem(400, "UNKNOWN"),
    "locked": THROTTLED,
    "choking": problem(500, "UNKNOWN", Retry_After="60"),
}
# These accounts can log in, but the repository answers like this.
USELESS_LOGINS = {
    "stranger": problem(404, "NAME_UNKNOWN"),
    "exhausted": THROTTLED,
    "expired": (200, {"Content-Type": "text/html"}, b"<html>Sign in</html>"),
    "silenced": (204, {}, b""),
}
BAD_LOGINS = (*REFUSED_LOGINS, *USELESS_LOGINS, "malformed", "absent")
USERS = {
    header: name for name in ("working", *BAD_LOGINS) for header in (f"Bearer {name}", "Basic " + b64(f"{name}:secret"))
}


class QuickKey(Key):
    """Signs without starting a process. It reuses one nonce, which gives the key away, so it is only for tests."""

    ORDER = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551  # of P-256

    def __init__(self, path: pathlib.Path) -> None:
        super().__init__(path)
        own, nonce = (
            openssl("ec", "-in", key.path, "-outform", "DER") for key in (self, Key(path.with_suffix(".nonce")))
        )
        self.secret = int.from_bytes(own[7:39], "big")
        self.inverse = pow(int.from_bytes(nonce[7:39], "big"), -1, self.ORDER)
        self.r = int.from_bytes(nonce[-64:-32], "big") % self.ORDER

    def sign(self, data: bytes) -> bytes:
        s = self.inverse * (int.from_bytes(hashlib.sha256(data).digest(), "big") + self.r * self.secret) % self.ORDER
        numbers = [number.to_bytes(number.bit_length() // 8 + 1, "big") for number in (self.r, s)]
        body = b"".join(bytes([2, len(number)]) + number for number in numbers)
        return bytes([0x30, len(body)]) + body


@dataclasses.dataclass(frozen=True)
class Attachment:
    storage: str
    kind: str  # the predicate type
    is_trusted: bool = True  # signed with the policy's key
    critical: int = 0  # flaws that a scan has found
    day: int = 1  # when it was made
    is_annotated: bool = True  # its descriptor or manifest names the predicate type
    size: int = 0  # of its padding
    is_retired: bool = False  # signed with an earlier key, which only the policies of a key rotation still accept
    finished: int = 0  # the day that its signed statement names, if any
    logged: int = 0  # the day of its entry in the log of the key `log`, if any; only in cosign's tag


@dataclasses.dataclass(frozen=True)
class Image:
    attachments: tuple[Attachment, ...]
    broken: str = ""  # a storage that cannot be read
    fault: Response = UNAVAILABLE  # its answer; 404 is given for the scans that it lists instead


def envelope(key: Key, digest: str, kind: str, predicate: Object) -> Object:
    form = "application/vnd.in-toto+json"
    statement = canonical(
        {
            "_type": "https://in-toto.io/Statement/v1",
            "predicateType": kind,
            "predicate": predicate,
            "subject": [{"name": "image", "digest": {"sha256": digest[7:]}}],
        }
    )
    signature = key.sign(f"DSSEv1 {len(form)} {form} {len(statement)} ".encode() + statement)
    return {"payloadType": form, "payload": b64(statement), "signatures": [{"sig": b64(signature)}]}


@functools.cache
def attestation_blob(
    key: Key, digest: str, kind: str, is_bundle: bool, critical: int, day: int, size: int, finished: int
) -> tuple[bytes, str]:
    dated = {"metadata": {"scanFinishedOn": f"2026-01-{finished:02}T00:00:00Z"}} if finished else {}
    signed = envelope(key, digest, kind, {"critical": critical, "day": day, "padding": "x" * size} | dated)
    blob = canonical(
        {"mediaType": BUNDLE, "verificationMaterial": {"publicKey": {"hint": "key"}}, "dsseEnvelope": signed}
        if is_bundle
        else signed
    )
    return blob, digest_of(blob)


def log_entry(log: Key, key: Key, blob: bytes, day: int) -> str:
    """Rekor's signed promise that it has logged an envelope, on a day of January 2024."""
    signed = json.loads(blob)
    hashed = {"envelopeHash": blob, "payloadHash": base64.b64decode(signed["payload"])}
    spec: Object = {name: {"algorithm": "sha256", "value": digest_of(data)[7:]} for name, data in hashed.items()}
    spec["signatures"] = [{"signature": signed["signatures"][0]["sig"], "verifier": b64(key.public)}]
    entry = {
        "body": b64(canonical({"apiVersion": "0.0.1", "kind": "dsse", "spec": spec})),
        "integratedTime": 1703980800 + day * 86400,
        "logIndex": day,
        "logID": digest_of(openssl("pkey", "-in", log.path, "-pubout", "-outform", "DER"))[7:],
    }
    return canonical({"SignedEntryTimestamp": b64(log.sign(canonical(entry))), "Payload": entry}).decode()


class Repository:
    """The responses for one image, by the end of their path. All images have one digest, so that large blobs are made only once."""

    def __init__(self, image: Image, keys: dict[bool | str, Key]) -> None:
        self.image, self.keys = image, keys
        self.responses: dict[str, Response] = {}
        self.listed: dict[str, list[Object]] = {"api": [], "fallback": [], ".sig": [], ".att": []}
        self.subject = self.add_manifest([], "v1")
        self.digest = self.subject["digest"]
        for attachment in image.attachments:
            self.attach(attachment)
        tag = self.digest.replace(":", "-")
        for suffix in (".sig", ".att"):
            if self.listed[suffix]:
                self.add_manifest(self.listed[suffix], tag + suffix)
        if self.listed["fallback"]:
            self.responses["manifests/" + tag] = self.index("fallback")
        if image.broken and image.fault[0] != 404:
            self.responses[
                {"api": "referrers/" + self.digest, "fallback": "manifests/" + tag, "tag": f"manifests/{tag}.att"}[
                    image.broken
                ]
            ] = image.fault

    def index(self, storage: str) -> Response:
        return reply({"schemaVersion": 2, "mediaType": INDEX, "manifests": self.listed[storage]}, Content_Type=INDEX)

    def add_blob(self, media_type: str, data: bytes, digest: str = "") -> Object:
        digest = digest or digest_of(data)
        self.responses["blobs/" + digest] = 200, {}, data
        return {"mediaType": media_type, "digest": digest, "size": len(data)}

    def add_manifest(self, layers: list[Object], tag: str = "", **fields: Any) -> Object:
        config = self.add_blob(EMPTY if fields else "application/vnd.oci.image.config.v1+json", b"{}")
        data = canonical({"schemaVersion": 2, "mediaType": MANIFEST, "config": config, "layers": layers} | fields)
        for reference in filter(None, (digest_of(data), tag)):
            self.responses["manifests/" + reference] = (
                200,
                {"Content-Type": MANIFEST, "Docker-Content-Digest": digest_of(data)},
                data,
            )
        return {"mediaType": MANIFEST, "digest": digest_of(data), "size": len(data)}

    def attach(self, item: Attachment) -> None:
        key, is_bundle = self.keys["retired" if item.is_retired else item.is_trusted], item.storage != "tag"
        if item.kind == SIGNATURE and not is_bundle:
            payload = canonical(
                {
                    "critical": {
                        "identity": {},
                        "image": {"docker-manifest-digest": self.digest},
                        "type": "cosign container image signature",
                    }
                }
            )
            layer = self.add_blob("application/vnd.dev.cosign.simplesigning.v1+json", payload)
            self.listed[".sig"].append(
                layer | {"annotations": {"dev.cosignproject.cosign/signature": b64(key.sign(payload))}}
            )
            return
        layer = self.add_blob(
            BUNDLE if is_bundle else "application/vnd.dsse.envelope.v1+json",
            *attestation_blob(
                key, self.digest, item.kind, is_bundle, item.critical, item.day, item.size, item.finished
            ),
        )
        if (item.storage, item.kind, 404) == (self.image.broken, SCAN, self.image.fault[0]):
            self.responses["blobs/" + layer["digest"]] = self.image.fault
        if not is_bundle:
            notes = {"predicateType": item.kind} if item.is_annotated else {}
            if item.logged:
                notes["dev.sigstore.cosign/bundle"] = log_entry(
                    self.keys["log"], key, self.responses["blobs/" + layer["digest"]][2], item.logged
                )
            self.listed[".att"].append(layer | {"annotations": {"dev.cosignproject.cosign/signature": ""} | notes})
            return
        notes = {"org.opencontainers.image.created": f"2026-01-{item.day:02}T00:00:00Z"}
        notes |= {"dev.sigstore.bundle.predicateType": item.kind} if item.is_annotated else {}
        referrer = self.add_manifest([layer], artifactType=BUNDLE, annotations=notes, subject=self.subject)
        # Cosign copies neither the annotations nor the artifact type into the fallback tag.
        self.listed[item.storage].append(
            referrer
            | ({"artifactType": BUNDLE, "annotations": notes} if item.storage == "api" else {"artifactType": EMPTY})
        )


class Host(Front):
    """A registry. `referrers` is the status of that API, `missing` that of a missing tag, and `login` one of none, anonymous, basic and bearer."""

    names = itertools.count()

    def __init__(
        self,
        registry: Registry,
        keys: dict[bool | str, Key],
        referrers: int = 200,
        missing: int = 404,
        login: str = "none",
    ) -> None:
        super().__init__(registry)
        self.keys, self.referrers, self.missing, self.login = keys, referrers, missing, login
        self.repositories: dict[str, Repository] = {}
        self.hook = self.answer

    def __repr__(self) -> str:
        return f"Host(referrers={self.referrers}, missing={self.missing}, login={self.login})"

    def serve_forever(self, poll_interval: float = 0.5) -> None:
        """Waits for connections without polling, which costs more than the requests when there are many hosts."""
        with contextlib.suppress(OSError):
            while True:
                self.process_request(*self.get_request())

    def shutdown(self) -> None:
        with contextlib.suppress(OSError):  # only Linux ends a waiting accept like this
            self.socket.shutdown(socket.SHUT_RDWR)

    @property
    def is_private(self) -> bool:
        return self.login in ("basic", "bearer")

    def push(self, image: Image, by_tag: bool = False) -> str:
        """Replaces the previous image. The new one gets a repository of its own, about which no cache knows anything."""
        name, repository = f"app{next(self.names)}", Repository(image, self.keys)
        self.repositories = {name: repository}
        self.requests.clear()
        return f"{self.address}/{name}" + (":v1" if by_tag else "@" + repository.digest)

    def answer(self, request: Request) -> Response:
        given = request.headers.get("Authorization", "")
        user = USERS.get(given, "")
        if self.login != "none" and user in REFUSED_LOGINS:
            return REFUSED_LOGINS[user]
        if request.path.startswith("/token"):
            return reply({"token": user or "anonymous"})
        if self.login != "none" and not user and (self.is_private or not given):
            challenge = 'Basic realm="tests"' if self.login == "basic" else f'Bearer realm="{self.url}/token"'
            return problem(401, "UNAUTHORIZED", WWW_Authenticate=challenge)
        match = re.fullmatch(r"/v2/(app\d+)/(.+)", request.path)
        if not match:
            return reply({}, 200 if request.path == "/v2/" else 404)
        if self.login != "none" and user in USELESS_LOGINS:
            return USELESS_LOGINS[user]
        return self.read(self.repositories[match[1]], match[2])

    def read(self, repository: Repository, path: str) -> Response:
        if path in repository.responses:
            return repository.responses[path]
        if path.startswith("referrers/"):
            return repository.index("api") if self.referrers == 200 else problem(self.referrers, "NOT_FOUND")
        return problem(self.missing, "MANIFEST_UNKNOWN" if self.missing == 404 else "UNAUTHORIZED")


def login_secrets() -> list[Object]:
    """A pull secret for each login but `absent`, for all hosts."""
    entries: dict[str, Object] = {
        name: {"username": name, "password": "secret"} for name in ("working", *REFUSED_LOGINS, *USELESS_LOGINS)
    }
    entries["malformed"] = {"registrytoken": "working\n"}
    return [
        obj(
            "v1",
            "Secret",
            name,
            metadata={"namespace": "default"},
            type="kubernetes.io/dockerconfigjson",
            data={".dockerconfigjson": b64(canonical({"auths": {"127.0.0.1:*": entry}}))},
        )
        for name, entry in entries.items()
    ]


@dataclasses.dataclass(frozen=True)
class Question:
    """What a policy asks: a signature, or a scan without critical flaws."""

    form: str  # cel, or the `type` of a classic rule
    kind: str
    rotation: str = ""  # `first` or `last`: the policy also accepts the retired key, and lists it there

    @property
    def storages(self) -> tuple[str, ...]:
        return {"cel": STORAGES, "SigstoreBundle": STORAGES[:2], "Cosign": STORAGES[2:]}[self.form]

    def policy(
        self, key: Key, failure_policy: str = "Fail", secrets: tuple[str, ...] = (), retired: Key | None = None
    ) -> Object:
        """It matches the Pods that have its name, and leaves their tags alone."""
        name = "-".join(
            [
                self.form,
                "scan" if self.kind == SCAN else "signature",
                failure_policy,
                *secrets,
                *filter(None, [self.rotation]),
            ]
        ).lower()
        publics = (
            [key.public]
            if not self.rotation
            else [retired.public, key.public]
            if self.rotation == "first"
            else [key.public, retired.public]
        )
        secrets = tuple("default/" + secret for secret in secrets)
        unpinned: Object = {"mutateDigest": False, "verifyDigest": False}
        if self.form == "cel":
            attestors = ", ".join(f"attestors.k{i}" for i in range(len(publics)))
            check = f"images.containers.all(i, verifyAttestationSignatures(i, 'scan', [{attestors}]) > 0 && extractPayload(i, 'scan').predicate.critical == 0)"
            scan: Object = {
                "attestations": [{"name": "scan", "intoto": {"type": SCAN}}],
                "validations": [{"expression": check}],
            }
            out = cel_images(
                *publics,
                secrets=secrets,
                validationConfigurations=unpinned,
                **(scan if self.kind == SCAN else {}),
                matchConditions=[{"name": "own", "expression": f"object.metadata.name == '{name}'"}],
            )
        else:
            clean = {
                "type": SCAN,
                "attestors": key_attestors(*publics),
                "conditions": [{"all": [{"key": "{{ critical }}", "operator": "Equals", "value": 0}]}],
            }
            wanted: Object = {"attestations": [clean]} if self.kind == SCAN else {"attestors": key_attestors(*publics)}
            out = classic_images(secrets=secrets, type=self.form, **unpinned, **wanted)
            out["spec"]["rules"][0]["match"]["any"][0]["resources"]["names"] = [name]
        return out | {"metadata": {"name": name}, "spec": out["spec"] | {"failurePolicy": failure_policy}}

    def admits(self, image: Image) -> bool:
        """The verdict that docs/images.md promises under `Fail`."""
        trusted = [
            item
            for item in image.attachments
            if (self.rotation if item.is_retired else item.is_trusted) and item.storage in self.storages
        ]
        if self.kind == SIGNATURE:
            return any(item.kind == SIGNATURE or item.storage != "tag" for item in trusted)
        for storage in self.storages:
            if storage == image.broken and (
                image.fault[0] != 404 or any((item.storage, item.kind) == (storage, SCAN) for item in image.attachments)
            ):
                return False
            if scans := [item for item in trusted if (item.storage, item.kind) == (storage, SCAN)]:
                if self.form == "cel":
                    return max(scans, key=lambda scan: scan.day).critical == 0
                # As in Kyverno, one attestor is enough, if all of its own scans are clean.
                return any(
                    all(scan.critical == 0 for scan in scans if scan.is_retired == signer)
                    for signer in {scan.is_retired for scan in scans}
                )
        return False


QUESTIONS = [Question(form, kind) for form in ("cel", "SigstoreBundle", "Cosign") for kind in (SIGNATURE, SCAN)]
ROTATIONS = [
    dataclasses.replace(question, rotation=rotation)
    for question in QUESTIONS
    if question.kind == SCAN
    for rotation in ("first", "last")
]


def storages_of(host: Host) -> tuple[str, ...]:
    """A registry that has gained the referrers API keeps its old fallback tags."""
    return STORAGES if host.referrers == 200 else STORAGES[1:]


def draw_image(draw: random.Random, host: Host) -> Image:
    days = draw.sample(range(1, 29), draw.randrange(8))
    items = [
        Attachment(
            draw.choice(storages_of(host)),
            draw.choice([SCAN, SCAN, SCAN, SIGNATURE, SBOM]),
            draw.random() < 0.75,
            draw.choice([0, 0, 3]),
            day,
            draw.random() < 0.8,
        )
        for day in days
    ]
    # Cosign appends to its tag, but registries list referrers in any order.
    return Image(tuple(sorted(items, key=lambda item: item.day if item.storage == "tag" else 0)))


def with_retired_key(draw: random.Random, image: Image) -> Image:
    return Image(tuple(dataclasses.replace(item, is_retired=draw.random() < 0.5) for item in image.attachments))


def with_fault(draw: random.Random, host: Host, image: Image) -> Image:
    # A refusal of a tag cannot be told from a missing tag where the registry refuses those too.
    refusals = [problem(403, "DENIED")] if host.missing == 404 else []
    return Image(
        image.attachments,
        draw.choice(storages_of(host)),
        draw.choice([UNAVAILABLE, problem(404, "BLOB_UNKNOWN"), *refusals]),
    )


def with_unrelated(draw: random.Random, host: Host, image: Image, question: Question) -> Image:
    """Adds attachments that the question is not about."""
    items = list(image.attachments)
    for _ in range(draw.randint(1, 4)):
        storage, size = draw.choice(storages_of(host)), draw.choices([0, 25 * MIB, MIB], [40, 8, 1])[0]
        kind = SBOM if size else draw.choice([SBOM, PROVENANCE, SIGNATURE if question.kind == SCAN else SCAN])
        # As in cosign, any bundle of the trusted key counts as a signature.
        is_trusted = draw.random() < 0.5 and (question.kind == SCAN or storage == "tag")
        items.insert(
            draw.randint(0, len(items)),
            Attachment(storage, kind, is_trusted, is_annotated=size > MIB or draw.random() < 0.7, size=size),
        )
    return Image(tuple(items))
