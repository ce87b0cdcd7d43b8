"""`validate.manifests` tolerates what controllers add and what `ignoreFields` names, and no other change or signer."""

import base64
import gzip
import json
import os
import pathlib
import subprocess

from stage import BINARY, check


def deployment(annotations=None, metadata=None, pod=None, container=None):
    spec = {"containers": [{"name": "a", "image": "a:1", **(container or {})}], **(pod or {})}
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"name": "a", "annotations": annotations or {}, **(metadata or {})},
        "spec": {
            "selector": {"matchLabels": {"a": "b"}},
            "template": {"metadata": {"labels": {"a": "b"}}, "spec": spec},
        },
    }


def test_signed_manifests(tmp_path):
    directory = tmp_path
    key, policy = pathlib.Path(directory, "key"), pathlib.Path(directory, "policy.json")
    subprocess.check_call(["openssl", "ecparam", "-genkey", "-name", "prime256v1", "-noout", "-out", key])
    message = json.dumps(deployment()).encode()
    signed = {
        "message": gzip.compress(message),
        "signature": subprocess.check_output(["openssl", "dgst", "-sha256", "-sign", key], input=message),
    }
    public = subprocess.check_output(["openssl", "pkey", "-in", key, "-pubout"], text=True)
    manifests = {
        "attestors": [{"entries": [{"keys": {"publicKeys": public}}]}],
        "ignoreFields": [
            {"fields": ["spec.template.spec.containers.*.workingDir"], "objects": [{"kind": "Deployment"}]}
        ],
    }
    rule = {
        "name": "r",
        "match": {"any": [{"resources": {"kinds": ["Deployment"]}}]},
        "validate": {"failureAction": "Enforce", "manifests": manifests},
    }
    policy.write_text(
        json.dumps(
            {
                "apiVersion": "kyverno.io/v1",
                "kind": "ClusterPolicy",
                "metadata": {"name": "p"},
                "spec": {"rules": [rule]},
            }
        )
    )
    for allowed, change in [
        (True, {}),
        (True, {"annotations": {"deployment.kubernetes.io/revision": "2"}}),
        (True, {"metadata": {"finalizers": ["foregroundDeletion"]}}),
        (True, {"pod": {"terminationGracePeriodSeconds": 1}}),
        (True, {"container": {"workingDir": "/a"}}),
        (False, {"container": {"image": "a:2"}}),
        (False, {"pod": {"hostPID": True}}),
        (False, {"annotations": {"other": "2"}}),
    ]:
        resource = deployment(**change)
        resource["metadata"]["annotations"] |= {
            f"cosign.sigstore.dev/{name}": base64.b64encode(data).decode() for name, data in signed.items()
        }
        done = subprocess.run(
            [BINARY, "apply", policy, "-r", "-"], input=json.dumps(resource), capture_output=True, text=True
        )
        check(change, done.returncode == 0 if allowed else "diff found" in done.stdout, done.stdout + done.stderr)

    def openssl(arguments, data=None):
        return subprocess.run(
            ["openssl", *arguments.split()], input=data, cwd=directory, capture_output=True, check=True
        ).stdout

    def expect(name, entry, annotations, problem=None, flags=(), domain="cosign.sigstore.dev"):
        manifests["attestors"] = [{"entries": [entry]}]
        policy.write_text(json.dumps({**json.loads(policy.read_text()), "spec": {"rules": [rule]}}))
        encoded = {
            f"{domain}/{field}": base64.b64encode(data).decode() for field, data in (signed | annotations).items()
        }
        result = subprocess.run(
            [BINARY, "apply", policy, "-r", "-", *flags],
            input=json.dumps(deployment(encoded)),
            capture_output=True,
            text=True,
            env={**os.environ, "OPENSSL_CONF": str(config)},
        )
        output = result.stdout + result.stderr
        check(name, result.returncode != 0 and problem in output if problem else result.returncode == 0, output)

    # If the host's configuration were read, no algorithm would be available.
    config = pathlib.Path(directory, "openssl.cnf")
    config.write_text("openssl_conf = a\n[a]\nalg_section = b\n[b]\ndefault_properties = fips=yes\n")
    root = openssl("req -x509 -key key -subj /CN=root").decode()
    pathlib.Path(directory, "root").write_text(root)
    leaf = openssl(
        "req -x509 -newkey rsa:2048 -nodes -keyout rsa -subj /CN=leaf -CA root -CAkey key -addext subjectAltName=email:dev@example.com"
    )
    second = {"signature_1": openssl("dgst -sha256 -sign rsa", message), "certificate_1": gzip.compress(leaf)}
    rsa = {"keys": {"publicKeys": openssl("pkey -in rsa -pubout").decode()}}
    keyless = {
        "roots": root,
        "subject": "*@example.com",
        "rekor": {"url": "http://127.0.0.1", "ignoreTlog": True},
        "ctlog": {"ignoreSCT": True},
    }
    expect("RSA key", rsa, second)
    expect(
        "no subject",
        {"keyless": {**keyless, "subject": "{{ request.object.metadata.labels.a || '' }}"}},
        second,
        "fail: 1",
    )
    expect("unreadable key", {"keys": {"publicKeys": rsa["keys"]["publicKeys"][:99]}}, second, "error: 1")
    expect("a wrong signature is a failure", rsa, {}, "fail: 1")
    expect("so is a malformed one", rsa, {"signature": b"\0\0\0"}, "sign the manifest with a key that the policy names")
    expect("other key", rsa, {}, "verification error")
    expect("required annotation", {**rsa, "annotations": {"team": "a"}}, second, "annotations mismatch")
    expect("certificate", {"certificates": {"cert": leaf.decode()}}, second)
    expect("chain", {"certificates": {"certChain": root}}, second)
    expect(
        "other chain",
        {"certificates": {"certChain": openssl("req -x509 -key rsa -subj /CN=other").decode()}},
        second,
        "unknown authority",
    )
    expect("keyless", {"keyless": keyless}, second)
    expect("other subject", {"keyless": {**keyless, "subject": "ops@example.com"}}, second, "subject mismatch")
    expect(
        "not logged",
        {"keyless": {**keyless, "rekor": {"url": "http://127.0.0.1"}}},
        second,
        "failed to verify signature",
    )

    secret, trusted = pathlib.Path(directory, "secret.json"), pathlib.Path(directory, "trusted.json")
    secret.write_text(
        json.dumps(
            {
                "apiVersion": "v1",
                "kind": "Secret",
                "metadata": {"name": "key", "namespace": "keys"},
                "stringData": {"cosign.pub": rsa["keys"]["publicKeys"]},
            }
        )
    )
    trusted.write_text(
        json.dumps(
            {
                "mediaType": "application/vnd.dev.sigstore.trustedroot+json;version=0.1",
                "certificateAuthorities": [
                    {"certChain": {"certificates": [{"rawBytes": "".join(root.splitlines()[1:-1])}]}}
                ],
            }
        )
    )
    remote = ["--params", secret, "--registry", "--registry-hosts=127.0.0.1", f"--trusted-root={trusted}"]
    in_secret = {"keys": {"secret": {"name": "key", "namespace": "keys"}}}
    expect("key in a Secret", in_secret, second, None, remote)
    expect("other key in a Secret", in_secret, {}, "verification error", remote)
    expect("that is a failure too", in_secret, {}, "fail: 1", remote)
    del keyless["roots"]
    expect("trusted root", {"keyless": keyless}, second, None, remote)
    expect("no trusted root", {"keyless": keyless}, second, "no Sigstore trusted root")
    manifests["annotationDomain"] = "acme.example"
    expect("another annotationDomain", {"keys": {"publicKeys": public}}, {}, domain="acme.example")
    expect("the usual domain then does not count", {"keys": {"publicKeys": public}}, {}, "pass: 0")
