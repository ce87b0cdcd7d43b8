"""The server as a place for scenarios: what is always there, what stands at the moment, and when it counts."""

import base64
import json
import os
import re
import sys
import time
import uuid

import builders
from audit_log import AuditReader
from hooks import Hooks
from normal import clean_input
from server import PORTS, Api

ADM = "admissionregistration.k8s.io/v1"
FAMILIES = {  # of policies; the server learns of each on a way of its own
    "ValidatingAdmissionPolicy": "vap",
    "ValidatingAdmissionPolicyBinding": "vap",
    "MutatingAdmissionPolicy": "map",
    "MutatingAdmissionPolicyBinding": "map",
    "ValidatingWebhookConfiguration": "vwc",
    "MutatingWebhookConfiguration": "mwc",
}
KEEPER = "zzx-oracle-keeper"
LEASES = builders.rules("leases", ("CREATE",), "coordination.k8s.io")  # no scenario touches leases


def webhooks(kind, name, hook, path, ca):
    """A webhook configuration of one hook, which the recorder's own server answers."""
    client = {"url": f"https://127.0.0.1:{PORTS.hook}{path}", "caBundle": ca}
    hook = {
        "sideEffects": "None",
        "admissionReviewVersions": ["v1"],
        "failurePolicy": "Ignore",
        "clientConfig": client,
    } | hook
    return {"apiVersion": ADM, "kind": kind, "metadata": {"name": name}, "webhooks": [hook]}


class Cluster:
    def __init__(self, work, service_accounts=False):
        self.work = work
        self.service_accounts = service_accounts  # the server has this plug-in: Pods need an account
        self.api = Api()
        self.hooks = Hooks(work)
        self.gen = 0
        self.active = []  # policies created and not yet deleted
        self.sentinel = []  # sentinel objects
        self.audit_reader, self.audit = AuditReader(os.path.join(work, "audit.log")), {}
        self.ca = base64.b64encode(open(os.path.join(work, "pki", "ca.crt"), "rb").read()).decode()
        for _ in range(600):
            try:
                if self.api.req("GET", "/readyz")[0] == 200:
                    break
            except OSError:
                pass
            time.sleep(0.5)
        self.version = self.api.req("GET", "/version")[2]["gitVersion"].lstrip("v")
        self.api.discover()
        self.served = [kind for kind in FAMILIES if (ADM, kind) in self.api.kinds]  # older servers lack some
        self.stale = {FAMILIES[kind] for kind in self.served}  # policy families that changed since the last sentinel

    def must_create(self, o, also=()):
        status, _, answer = self.api.create(o)
        if status != 201 and status not in also:
            sys.exit(f"{o['kind']}/{o['metadata']['name']}: {json.dumps(answer)}")
        return status == 201

    def add_account(self, namespace):
        """What a controller makes in every new namespace."""
        if self.service_accounts:
            o = {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "default", "namespace": namespace}}
            self.must_create(o, also=[409])

    def world(self, objects):
        """Creates what every scenario may rely on, and the webhooks that capture requests."""
        for kind in self.served:  # left by an interrupted run
            for o in self.api.req("GET", self.api.path(ADM, kind))[2].get("items", []):
                if o["metadata"]["name"] != KEEPER:
                    self.api.delete({"apiVersion": ADM, "kind": kind, "metadata": o["metadata"]})
        self.crds = [o for o in objects if o["kind"] == "CustomResourceDefinition"]
        fresh = [self.must_create(o, also=[409]) for o in self.crds]
        wanted = {
            (c["spec"]["group"] + "/" + c["spec"]["versions"][0]["name"], c["spec"]["names"]["kind"]) for c in self.crds
        }
        for _ in range(100):
            self.api.discover()
            if wanted <= set(self.api.kinds):
                break
            time.sleep(0.3)
        for o in objects:
            if o not in self.crds:
                self.must_create(o, also=[409])
        for name in ["default"] + [o["metadata"]["name"] for o in objects if o["kind"] == "Namespace"]:
            self.add_account(name)
        if any(fresh):
            time.sleep(35)  # the policy plugins' REST mapper is refreshed every 30 s
        self.world_objs = {(o["kind"], o["metadata"].get("namespace", ""), o["metadata"]["name"]) for o in objects}
        self.world_objs.add(("Namespace", "", "default"))
        # Without this the server stops its ConfigMap informer for good when the last policy with such params goes away,
        # and later policies see stale params. The keeper matches nothing.
        match = {"objectSelector": {"matchLabels": {"oracle-keeper": "never"}}, "resourceRules": LEASES}
        self.api.create(builders.vap(KEEPER, ["true"], match, paramKind={"apiVersion": "v1", "kind": "ConfigMap"}))
        self.api.create(builders.bind(KEEPER, KEEPER, ["Audit"]))
        captured = (
            "(has(request.options.fieldManager) && request.options.fieldManager == 'oracle-capture') || "
            "(has(request.userInfo.extra) && 'oraclecapture' in request.userInfo.extra)"
        )
        for kind, phase in (("MutatingWebhookConfiguration", "m"), ("ValidatingWebhookConfiguration", "v")):
            hook = {
                "name": "capture.oracle.example.com",
                "rules": builders.rules("*/*", ("*",), "*", "*"),
                "matchPolicy": "Exact",
                "matchConditions": [{"name": "capture", "expression": captured}],
            }
            if phase == "m":
                hook["reinvocationPolicy"] = "IfNeeded"
            o = webhooks(kind, "zzz-oracle-capture", hook, "/capture/" + phase, self.ca)
            self.api.delete(o)
            self.must_create(o)

    def clear(self):
        for o in self.active:
            self.stale.add(FAMILIES[o["kind"]])
            self.api.delete(o)
        self.active = []

    def substitute(self, o):
        text = json.dumps(o).replace('"@CA"', json.dumps(self.ca))
        return json.loads(re.sub(r"\b18443\b", str(PORTS.hook), text))  # scenarios always name the default hook port

    def settle(self):
        """Waits until the server acts on everything created or deleted so far."""
        if not self.stale:
            return
        for o in self.sentinel:
            self.api.delete(o)
        self.gen += 1
        mark = f"{self.gen}-{uuid.uuid4().hex[:6]}"
        name = "zzy-oracle-sentinel-" + mark
        selector = {"matchLabels": {"oracle-sentinel": mark}}
        match = {"resourceRules": LEASES, "objectSelector": selector}
        self.sentinel = []
        if "vap" in self.stale:
            note = [{"key": "x", "valueExpression": "'x'"}]
            self.sentinel += [builders.vap(name, ["true"], match, auditAnnotations=note), builders.bind(name, name)]
        if "map" in self.stale:
            seen = "[JSONPatch{op: 'add', path: '/metadata/labels/seen', value: 'yes'}]"
            self.sentinel += [builders.mapol(name, [seen], match, failurePolicy="Fail"), builders.mbind(name, name)]
        for family, kind in (("vwc", "ValidatingWebhookConfiguration"), ("mwc", "MutatingWebhookConfiguration")):
            if family in self.stale:
                hook = {"name": "sentinel.oracle.example.com", "rules": LEASES, "objectSelector": selector}
                self.sentinel.append(webhooks(kind, name, hook, f"/sentinel/{family}-{mark}", self.ca))
        for o in self.sentinel:
            self.must_create(o)
        probe = {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease"}
        probe["metadata"] = {"name": "probe", "labels": {"oracle-sentinel": mark}}
        want, deadline = set(self.stale), time.time() + 60
        while want:
            if time.time() > deadline:
                sys.exit("sentinel not active: " + str(want))
            audit = str(uuid.uuid4())
            path = "/apis/coordination.k8s.io/v1/namespaces/oracle-probe/leases?dryRun=All"
            _, _, answer = self.api.req("POST", path, probe, audit=audit)
            if answer.get("metadata", {}).get("labels", {}).get("seen") == "yes":
                want.discard("map")
            if "vap" in want and name + "/x" in self.audit_of(audit):
                want.discard("vap")
            want -= {family for family in ("vwc", "mwc") if f"{family}-{mark}" in self.hooks.sentinels}
            if want:
                time.sleep(0.05)
        self.stale = set()

    def audit_of(self, aid, wait=2.0):
        end = time.time() + wait
        while True:
            for e in self.audit_reader.new_entries():
                if e.get("stage") in ("ResponseComplete", "Panic"):
                    self.audit[e["auditID"]] = e.get("annotations", {})
            if aid in self.audit:
                return self.audit.pop(aid)
            if time.time() > end:
                return {}
            time.sleep(0.01)

    def setup(self, objs):
        made = []
        for o in objs:
            if o["kind"] == "CustomResourceDefinition":
                continue
            s, _, j = self.api.create(self.substitute(clean_input(o)))
            known = (o["kind"], o["metadata"].get("namespace", ""), o["metadata"]["name"]) in self.world_objs
            if s == 409 and not known:  # left by an interrupted run
                self.api.delete(o)
                s, _, j = self.api.create(self.substitute(clean_input(o)))
            if s == 201:
                made.append(o)
                if o["kind"] == "Namespace":
                    self.add_account(o["metadata"]["name"])
                if o.get("status") and o["kind"] not in ("Namespace",):
                    j["status"] = o["status"]
                    s, _, j = self.api.req("PUT", self.api.obj_path(o) + "/status", j)
            elif not (s == 409 and known):
                raise RuntimeError("setup %s/%s: %s" % (o["kind"], o["metadata"]["name"], j.get("message")))
        return made
