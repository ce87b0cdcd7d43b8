"""What the scenarios of the seeded sets (../../chain/README.md) share: their kinds, and each request's outcome offline and in the cluster."""

import base64
import http.server
import json
import ssl
import sys
import threading

import stage
from operators import run

sys.path.insert(0, str(stage.ROOT / "tests/chain"))
import sets


class Converter(http.server.BaseHTTPRequestHandler):
    """A conversion webhook that changes nothing but the version."""

    def do_POST(self):
        review = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = review.pop("request")
        objects = [o | {"apiVersion": request["desiredAPIVersion"]} for o in request["objects"]]
        body = json.dumps(
            review | {"response": {"uid": request["uid"], "result": {"status": "Success"}, "convertedObjects": objects}}
        ).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


def conversion_webhook(folder):
    key, certificate = folder / "converter.key", folder / "converter.crt"
    run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "ec_paramgen_curve:P-256",
            "-nodes",
            "-subj",
            "/CN=converter",
            "-addext",
            "subjectAltName=IP:127.0.0.1",
            "-keyout",
            key,
            "-out",
            certificate,
        ]
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    listener = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Converter)
    listener.socket = context.wrap_socket(listener.socket, server_side=True)
    threading.Thread(target=listener.serve_forever, daemon=True).start()
    return {
        "strategy": "Webhook",
        "webhook": {
            "conversionReviewVersions": ["v1"],
            "clientConfig": {
                "url": f"https://127.0.0.1:{listener.server_port}",
                "caBundle": base64.b64encode(certificate.read_bytes()).decode(),
            },
        },
    }


def write(site, name, documents):
    (site.folder / name).write_text("\n---\n".join(map(json.dumps, documents)))
    return site.folder / name


def marks(o):
    return o["metadata"]["labels"]["tier"], {
        key: value for key, value in o["metadata"]["annotations"].items() if not key.startswith("autoscaling.")
    }


def inputs(site, policies):
    return [
        write(site, "policies.yaml", policies),
        "--crd",
        site.folder / "crds.yaml",
        "--namespaces",
        site.folder / "namespaces.yaml",
    ]


def warns_of_conditions(site, policies, request):
    objects = write(site, "objects.yaml", [request["object"]])
    update = ["--operation", "UPDATE", "--old", write(site, "old.yaml", [request["oldObject"]])] * (
        request["operation"] == "UPDATE"
    )
    report = json.loads(run([stage.BINARY, "apply", *inputs(site, policies), "-r", objects, *update, "-o", "json"])[1])
    return any(one["result"] == "warn" and "the API server may deny" in one["message"] for one in report["results"])


def offline(site, policies, requests):
    """By uid: the marks of the stored object, True if there is none to compare, and False for a denial."""
    given = inputs(site, policies)
    created = {request["uid"]: request["object"] for request in requests if request["operation"] == "CREATE"}
    out = {}
    if created:
        objects = write(site, "objects.yaml", created.values())
        report = json.loads(run([stage.BINARY, "apply", *given, "-r", objects, "-o", "json", "--show-secrets"])[1])
        out = {
            name: marks(o)
            for name, o in (created | {one["resource"]["name"]: one["object"] for one in report["patched"]}).items()
        }
    for request in requests:
        allowed = run([stage.BINARY, "review", *given, "--request", "-"], json.dumps(request))[0] in (0, 3)
        out[request["uid"]] = allowed and out.get(request["uid"], True)
    return out


def in_cluster(site, request):
    if request["operation"] == "CREATE":
        answer = site.create(request["object"])
        return answer.allowed and marks(answer.document), answer
    path = site.api.obj_path(request["oldObject"]) + ("/status" if request["subResource"] else "") + "?dryRun=All"
    if request["operation"] == "DELETE":
        answer = stage.Answer(*site.api.req("DELETE", path))
    else:
        is_pod = request["kind"]["kind"] == "Pod"
        patch, form = ({"spec": request["object"]["spec"]}, "strategic-merge") if is_pod else ({}, "merge")
        answer = stage.Answer(*site.api.req("PATCH", path, patch, ctype=f"application/{form}-patch+json"))
    return answer.allowed, answer


def prepare(site):
    """Creates the kinds and the Namespaces that the sets name."""
    site.define(sets.definition(sets.WIDGET), sets.definition(sets.GADGET, conversion_webhook(site.folder)))
    write(site, "crds.yaml", [sets.definition(sets.WIDGET), sets.definition(sets.GADGET)])
    write(site, "namespaces.yaml", sets.namespaces())
    for namespace in sets.namespaces():
        site.must_create(namespace)
    site.keep()


def admissible(policy):
    """A wildcard also matches the creation of later policies, so they need the labels and annotations that it reads."""
    policy["metadata"] |= {
        "labels": {"tier": "none", "rare": "no"},
        "annotations": policy["metadata"].get("annotations", {}) | {"deny": "none", "trail": "-"},
    }
    return policy
