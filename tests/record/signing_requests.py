"""CertificateSigningRequests with the keys in tests/data/validation/signing-requests."""

import base64
from typing import Any

import validation_cases


def load(usages: list[str]) -> dict[str, dict[str, Any]]:
    """Returns a request for each type of key, by the name of that type."""
    return {
        path.stem: {
            "apiVersion": "certificates.k8s.io/v1",
            "kind": "CertificateSigningRequest",
            "metadata": {"name": path.stem},
            "spec": {
                "request": base64.b64encode(path.read_bytes()).decode(),
                "signerName": "example.com/signer",
                "usages": usages,
            },
        }
        for path in sorted((validation_cases.DATA / "signing-requests").glob("*.pem"))
    }
