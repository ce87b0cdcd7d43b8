#!/usr/bin/env python3
"""Plays Kyverno's four controllers, by the name under which it is called. It knows only the policies of material.basic(), material.in_cel() and observed.py.

It repeats what Kyverno 1.19 was seen to do around a migration:
- It is ready some time before it registers its webhooks, recreates them when they are deleted, and deletes them when it is scaled to 0.
- It restores its own status of policies, and does not enforce a classic policy that is not ready.
- Its webhook writes an UpdateRequest for each trigger. The background controller runs and deletes those, and labels what it generates.
- It draws new values for synchronized passwords, although nothing has changed.

- It generates a native policy for a ValidatingPolicy that asks for one.
- As from 1.19.2 on, only its admission controller and the account in --backgroundServiceAccountName may set the labels of generated objects.

It also repeats what Kyverno 1.20 was seen to do:
- It runs no classic policy, marks each as unsupported, and denies writing one. Its chart refuses stored ones unless that is acknowledged.
- It deletes only the generated objects that it remembers. When it starts, it learns those whose trigger exists.
- Any update of a trigger deletes the objects of a synchronized GeneratingPolicy that matches only CREATE.

Its Events follow Kyverno's source, and were not seen: each failed ValidatingPolicy gets "Resource Blocked", even one that only audits.
"""

import base64
import datetime
import fnmatch
import http.client
import http.server
import json
import os
import pathlib
import re
import secrets
import signal
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from typing import Any

Object = dict[str, Any]
PROGRAM = pathlib.Path(sys.argv[0]).name
FLAGS = dict(argument.lstrip("-").split("=", 1) for argument in sys.argv[1:])
NAMESPACE = os.environ["KYVERNO_NAMESPACE"]
IS_1_20 = os.environ["VERSION"].startswith("v1.20.")
POLICIES = "/apis/kyverno.io/v1/clusterpolicies"
REQUESTS = f"/apis/kyverno.io/v2/namespaces/{NAMESPACE}/updaterequests"
CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/{}webhookconfigurations"
LABEL = "generate.kyverno.io/"
REGISTRATION_DELAY = 1.5  # seconds; Kyverno takes 10 to 25
REQUEST_DELAY = 1.5  # between its looks at UpdateRequests, so that some are pending when it stops
DRAIN = 2  # seconds for which a replaced Pod still answers on open connections
TLS = pathlib.Path("../../stand-in-tls")  # all Pods share it
CONFIG = json.loads(pathlib.Path(FLAGS["kubeconfig"]).read_text())
TRUST = ssl.create_default_context(
    cadata=base64.b64decode(CONFIG["clusters"][0]["cluster"]["certificate-authority-data"]).decode()
)
TRUST.verify_flags &= ~ssl.VERIFY_X509_STRICT
stopped, connections = threading.Event(), threading.local()
classic_policies: dict[str, Object] = {}
cel_rules: dict[str, Object] = {}  # each GeneratingPolicy has its classic rule in an annotation
validating_policies: dict[str, Object] = {}
remembered: set[str] = set()  # the paths of the generated objects that the background controller knows


def call(method: str, path: str, body: Object | None = None) -> Object:
    """The response, or {} for an error status."""
    if not hasattr(connections, "api"):
        connections.api = http.client.HTTPSConnection(
            CONFIG["clusters"][0]["cluster"]["server"].removeprefix("https://"), context=TRUST
        )
    connections.api.request(
        method,
        path,
        body and json.dumps(body),
        {
            "Authorization": f"Bearer {CONFIG['users'][0]['user']['token']}",
            "User-Agent": PROGRAM,
            "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json",
        },
    )
    response = connections.api.getresponse()
    answer = json.loads(response.read())
    return answer if response.status < 300 else {}


def repeat(step: Callable[[], None], seconds: float) -> None:
    while not stopped.wait(seconds):
        step()


def is_ready(policy: Object) -> bool:
    return any(
        one["type"] == "Ready" and one["status"] == "True" for one in policy.get("status", {}).get("conditions", [])
    )


def generate_rules() -> dict[str, Object]:
    if IS_1_20:
        return dict(cel_rules)
    return {
        name: policy["spec"]["rules"][0]
        for name, policy in classic_policies.items()
        if "generate" in policy["spec"]["rules"][0]
    }


def load_policies() -> None:
    classic_policies.update({o["metadata"]["name"]: o for o in call("GET", POLICIES).get("items", [])})
    for o in call("GET", "/apis/policies.kyverno.io/v1/generatingpolicies").get("items", []) if IS_1_20 else []:
        cel_rules[o["metadata"]["name"]] = json.loads(o["metadata"]["annotations"]["example.com/rule"])


# ---------------------------------------------------------------- the admission controller
def request_updates(request: Object) -> None:
    metadata = (request["object"] or request["oldObject"])["metadata"]
    trigger = {"apiVersion": "v1", "kind": "Namespace", "name": metadata["name"], "uid": metadata["uid"]}
    deletes = request["operation"] != "CREATE"
    for name, rule in generate_rules().items():
        match = rule["match"]["any"][0]["resources"]
        if request["operation"] == "UPDATE" and not (IS_1_20 and match.get("operations") == ["CREATE"]):
            continue
        if (rule["generate"]["synchronize"] or not deletes) and any(
            fnmatch.fnmatch(trigger["name"], pattern) for pattern in match["names"]
        ):
            spec = {
                "requestType": "cel-generate" if IS_1_20 else "generate",
                "policy": name,
                "rule": "",
                "resource": {},
                "deleteDownstream": False,
                "ruleContext": [{"rule": rule["name"], "trigger": trigger, "deleteDownstream": deletes}],
                "context": {
                    "userInfo": {"userInfo": request["userInfo"]},
                    "admissionRequestInfo": {"admissionRequest": request, "operation": request["operation"]},
                },
            }
            metadata = {"generateName": "ur-", "labels": {LABEL + "policy-name": name}}
            made = call(
                "POST",
                REQUESTS,
                {"apiVersion": "kyverno.io/v2", "kind": "UpdateRequest", "metadata": metadata, "spec": spec},
            )
            call("PATCH", f"{REQUESTS}/{made['metadata']['name']}/status", {"status": {"state": "Pending"}})


def protect_labels(request: Object) -> Object:
    def links(o: Object | None) -> Object:
        labels = o["metadata"].get("labels", {}) if o else {}
        return {key: value for key, value in labels.items() if key.startswith(LABEL) and key != LABEL + "clone-source"}

    user = request["userInfo"]["username"]
    trusted = FLAGS["backgroundServiceAccountName"], f"system:serviceaccount:{NAMESPACE}:kyverno-admission-controller"
    if user in trusted or links(request["object"]) == links(request["oldObject"]):
        return {"allowed": True}
    print(f"denied the labels of {user}", flush=True)
    return {"allowed": False, "status": {"message": "Kyverno generate labels can only be set by Kyverno"}}


def record_event(policy: str, request: Object) -> None:
    metadata = (request["object"] or request["oldObject"])["metadata"]
    event = {
        "metadata": {"generateName": f"{policy}-"},
        "eventTime": datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ"),
        "type": "Warning",
        "reason": "PolicyViolation",
        "action": "Resource Blocked",
        "reportingController": "kyverno-admission",
        "reportingInstance": "stand-in",
        "regarding": {"kind": "ValidatingPolicy", "name": policy},
        "related": {"kind": request["kind"]["kind"]} | {key: metadata[key] for key in ("namespace", "name", "uid")},
    }
    call("POST", "/apis/events.k8s.io/v1/namespaces/default/events", event)


def review(path: str, request: Object) -> Object:
    kind = request["kind"]["kind"]
    if path.startswith("/protect"):
        return protect_labels(request)
    if request["kind"]["group"] == "kyverno.io":
        return {"allowed": False, "status": {"message": "classic policies can no longer be written"}}
    if kind == "Namespace":
        if path.startswith("/validate") and not request.get("dryRun"):
            request_updates(request)
        return {"allowed": True}
    if request["namespace"] != "stream":
        return {"allowed": True}
    labels = (request["object"] or request["oldObject"])["metadata"].get("labels", {})
    if path.startswith("/mutate"):
        patch = (
            [{"op": "add", "path": "/metadata/labels", "value": labels | {"marked": "yes"}}]
            if (kind, request["operation"]) == ("ConfigMap", "CREATE")
            else []
        )
        return {
            "allowed": True,
            "patchType": "JSONPatch",
            "patch": base64.b64encode(json.dumps(patch).encode()).decode(),
        }
    if "audits" in validating_policies:
        record_event("audits", request)
    is_forbidden = ("kept" if request["operation"] == "DELETE" else "bad") in labels
    is_awake = kind != "ConfigMap" or IS_1_20 or is_ready(classic_policies.get("guard", {}))
    if is_forbidden and is_awake and not request["name"].startswith("exempt-"):
        record_event("guard", request)
        return {"allowed": False, "status": {"message": "the guard says no"}}
    return {"allowed": True}


class Webhook(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def answer(self, body: Object) -> None:
        text = json.dumps(body).encode()
        self.send_response_only(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        if stopped.is_set():  # Kyverno sends HTTP/2's GOAWAY
            self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(text)

    def do_GET(self) -> None:
        self.answer({})

    def do_POST(self) -> None:
        asked = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        request = asked.pop("request")
        self.answer(asked | {"response": review(self.path, request) | {"uid": request["uid"]}})


def register() -> None:
    bundle = base64.b64encode((TLS / "ca.crt").read_bytes()).decode()
    resources = {
        "apiGroups": [""],
        "apiVersions": ["v1"],
        "operations": ["CREATE", "UPDATE", "DELETE"],
        "resources": ["configmaps", "serviceaccounts", "namespaces"],
    }
    workloads = resources | {"apiGroups": ["", "apps"], "resources": ["pods", "deployments", "secrets"]}
    others = {
        "matchExpressions": [
            {"key": "kubernetes.io/metadata.name", "operator": "NotIn", "values": ["kube-system", NAMESPACE]}
        ]
    }
    for subject, kind, verb in (
        ("resource", "validating", "validate"),
        ("resource", "mutating", "mutate"),
        ("policy", "validating", "validate"),
    ):
        name = f"kyverno-{subject}-{kind}-webhook-cfg"
        hook = {
            "name": f"{verb}.kyverno.svc-fail",
            "rules": [resources] if subject == "resource" else [],
            "namespaceSelector": others,
            "clientConfig": {
                "service": {"namespace": NAMESPACE, "name": "kyverno-svc", "path": f"/{verb}/fail"},
                "caBundle": bundle,
            },
            "failurePolicy": "Fail",
            "sideEffects": "NoneOnDryRun",
            "admissionReviewVersions": ["v1"],
        }
        hooks, writes = [hook], {"apiVersions": ["*"], "operations": ["CREATE", "UPDATE"]}
        if subject == "policy" and IS_1_20:
            hook["rules"] = [
                writes | {"apiGroups": ["kyverno.io"], "resources": ["clusterpolicies", "clustercleanuppolicies"]}
            ]
        if (subject, kind) == ("resource", "validating"):
            hooks.append(
                hook
                | {
                    "name": "protect-generation-labels.kyverno.svc",
                    "rules": [writes | {"apiGroups": ["*"], "resources": ["*"]}],
                    "objectSelector": {"matchExpressions": [{"key": LABEL + "policy-name", "operator": "Exists"}]},
                    "clientConfig": {
                        "service": {"namespace": NAMESPACE, "name": "kyverno-svc", "path": "/protect"},
                        "caBundle": bundle,
                    },
                }
            )
            in_stream = {"matchLabels": {"kubernetes.io/metadata.name": "stream"}}
            hooks.append(hook | {"name": "workloads.kyverno.svc", "rules": [workloads], "namespaceSelector": in_stream})
        if not call("GET", f"{CONFIGURATIONS.format(kind)}/{name}"):
            call(
                "POST",
                CONFIGURATIONS.format(kind),
                {"metadata": {"name": name, "labels": {"webhook.kyverno.io/managed-by": "kyverno"}}, "webhooks": hooks},
            )


def generate_native_policy(policy: Object) -> None:
    name, base = "vpol-" + policy["metadata"]["name"], "/apis/admissionregistration.k8s.io/v1/validatingadmission"
    owner = {"apiVersion": "policies.kyverno.io/v1beta1", "kind": "ValidatingPolicy"}
    owner |= {key: policy["metadata"][key] for key in ("name", "uid")}
    metadata = {"labels": {"app.kubernetes.io/managed-by": "kyverno"}, "ownerReferences": [owner]}
    native = {key: policy["spec"][key] for key in ("matchConstraints", "validations", "failurePolicy")}
    binding = {"policyName": name, "validationActions": policy["spec"]["validationActions"]}
    for plural, own_name, spec in (("policies", name, native), ("policybindings", f"{name}-binding", binding)):
        if not call("GET", f"{base}{plural}/{own_name}"):
            call("POST", base + plural, {"metadata": metadata | {"name": own_name}, "spec": spec})


def write_statuses() -> None:
    def condition(name: str) -> Object:
        return {
            "type": name,
            "status": "True",
            "reason": "Succeeded",
            "message": "Ready",
            "lastTransitionTime": "2026-01-01T00:00:00Z",
        }

    load_policies()
    skipped = "skip generating ValidatingAdmissionPolicy: not enabled."
    ready = condition("Ready") | ({"status": "False", "reason": "Unsupported"} if IS_1_20 else {})
    classic = {"conditions": [ready], "validatingadmissionpolicy": {"generated": False, "message": skipped}}
    cel = {"conditionStatus": {"conditions": [condition("WebhookConfigured")], "ready": True, "message": skipped}}
    for collection, status in (
        (POLICIES, classic),
        *((f"/apis/policies.kyverno.io/v1/{verb}policies", cel) for verb in ("validating", "mutating")),
    ):
        for o in call("GET", collection).get("items", []):
            if o["kind"] == "ValidatingPolicy":
                validating_policies[o["metadata"]["name"]] = o
                if o["spec"].get("autogen", {}).get("validatingAdmissionPolicy", {}).get("enabled"):
                    generate_native_policy(o)
            if any(o.get("status", {}).get(key) != value for key, value in status.items()):
                call("PATCH", f"{collection}/{o['metadata']['name']}/status", {"status": status})


def admission_controller() -> None:
    if not TLS.exists():
        subprocess.run(
            [pathlib.Path(__file__).resolve().parents[5] / "deploy/make-certificate", f"{NAMESPACE}/kyverno-svc", TLS],
            check=True,
        )
    identity = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    identity.load_cert_chain(TLS / "tls.crt", TLS / "tls.key")
    load_policies()
    server = http.server.ThreadingHTTPServer((FLAGS["webhookServerHost"], 9443), Webhook)
    server.socket = identity.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    stopped.wait(REGISTRATION_DELAY)
    threading.Thread(target=repeat, args=(write_statuses, 1), daemon=True).start()
    repeat(register, 0.25)
    if (
        not call("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/deployments/{os.environ['KYVERNO_DEPLOYMENT']}")
        .get("spec", {})
        .get("replicas")
    ):
        for kind in ("validating", "mutating"):
            call("DELETE", CONFIGURATIONS.format(kind) + "?labelSelector=webhook.kyverno.io/managed-by")
    else:
        server.shutdown()
        server.socket.close()
        time.sleep(DRAIN)


# ---------------------------------------------------------------- the background controller
def run_request(spec: Object) -> bool:
    """False: it must be tried again."""
    entry, request = spec["ruleContext"][0], spec["context"]["admissionRequestInfo"]["admissionRequest"]
    trigger = entry["trigger"]
    text = json.dumps(generate_rules()[spec["policy"]]["generate"])
    text = text.replace("{{request.object.metadata.name}}", trigger["name"]).replace(
        "{{request.userInfo.username}}", request["userInfo"]["username"]
    )
    rule = json.loads(re.sub(r"\{\{ random.*? \}\}", secrets.token_hex(8), text))
    collection = f"/api/v1/namespaces/{rule['namespace']}/{rule['kind'].lower()}s"
    path = f"{collection}/{rule['name']}"
    if entry["deleteDownstream"]:
        if path in remembered or not IS_1_20:
            call("DELETE", path)
        return True
    namespace = call("GET", f"/api/v1/namespaces/{trigger['name']}")
    if not namespace:  # it may not be stored yet
        return (
            time.time()
            - datetime.datetime.fromisoformat(request["object"]["metadata"]["creationTimestamp"]).timestamp()
            > 35
        )
    remembered.add(path)
    if "deletionTimestamp" in namespace["metadata"] or call("GET", path):
        return True
    links = {
        "policy-name": spec["policy"],
        "policy-namespace": "",
        "rule-name": entry["rule"],
        "trigger-group": "",
        "trigger-version": "v1",
        "trigger-kind": "Namespace",
        "trigger-namespace": "",
        "trigger-uid": trigger["uid"],
    }
    if IS_1_20:
        del links["policy-namespace"], links["rule-name"]
        links["trigger-name"] = trigger["name"]
    if "clone" in rule:
        source = call("GET", f"/api/v1/namespaces/{rule['clone']['namespace']}/configmaps/{rule['clone']['name']}")
        rule["data"] = {"data": source["data"]}
        links |= {
            "source-group": "",
            "source-version": "v1",
            "source-kind": "ConfigMap",
            "source-namespace": rule["clone"]["namespace"],
            "source-uid": source["metadata"]["uid"],
        }
    labels = {"app.kubernetes.io/managed-by": "kyverno"} | {LABEL + key: value for key, value in links.items()}
    return bool(call("POST", collection, rule["data"] | {"metadata": {"name": rule["name"], "labels": labels}}))


def remember_objects() -> None:
    triggers = {
        o["metadata"]["uid"]
        for o in call("GET", "/api/v1/namespaces").get("items", [])
        if "deletionTimestamp" not in o["metadata"]
    }
    for o in call("GET", f"/api/v1/configmaps?labelSelector={LABEL}trigger-uid").get("items", []):
        if o["metadata"]["labels"][LABEL + "trigger-uid"] in triggers:
            remembered.add(f"/api/v1/namespaces/{o['metadata']['namespace']}/configmaps/{o['metadata']['name']}")


def run_requests() -> None:
    load_policies()
    for o in sorted(call("GET", REQUESTS).get("items", []), key=lambda o: int(o["metadata"]["resourceVersion"])):
        if not stopped.is_set() and o.get("status", {}).get("state") == "Pending" and run_request(o["spec"]):
            call("DELETE", f"{REQUESTS}/{o['metadata']['name']}")
    if not stopped.is_set():
        call("PATCH", "/api/v1/namespaces/team-0/secrets/password", {"stringData": {"value": secrets.token_hex(8)}})
    source = call("GET", "/api/v1/namespaces/sources/configmaps/shared")
    for o in call("GET", f"/api/v1/configmaps?labelSelector={LABEL}source-uid").get("items", []):
        if o["data"] != source["data"] and not stopped.is_set():
            call(
                "PATCH",
                f"/api/v1/namespaces/{o['metadata']['namespace']}/configmaps/{o['metadata']['name']}",
                {"data": source["data"]},
            )


signal.signal(signal.SIGTERM, lambda *_: stopped.set())
if PROGRAM == "kyverno":
    admission_controller()
elif PROGRAM == "background-controller":
    remember_objects()
    repeat(run_requests, REQUEST_DELAY)
else:
    stopped.wait()
