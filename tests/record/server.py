"""A kube-apiserver with its etcd on this machine: starting, stopping, and an HTTP client for it."""

import http.client
import json
import os
import shutil
import signal
import ssl
import subprocess
import threading
import time


class PORTS:
    """Where the processes listen; cases name the default port of the webhook server."""

    api, etcd, hook = 17443, 13379, 18443


def alive(pidfile):
    try:
        pid = int(open(pidfile).read())
        try:
            os.waitpid(pid, os.WNOHANG)  # a child that has ended counts as alive until its parent asks
        except ChildProcessError:
            pass
        os.kill(pid, 0)
        return pid
    except (OSError, ValueError):
        return None


def make_keys(folder):
    """A CA, the certificates of the webhook server and the API server, and the key that signs service account tokens."""

    def openssl(command):
        subprocess.run(["openssl", *command.split()], check=True, cwd=folder, capture_output=True)

    os.makedirs(folder)
    with open(os.path.join(folder, "ext"), "w") as file:
        file.write("subjectAltName=DNS:localhost,IP:127.0.0.1,DNS:hook.oracle.svc\n")
    new_key = "-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes"  # much cheaper than RSA to make and to sign with
    openssl("ecparam -name prime256v1 -genkey -noout -out sa.key")
    openssl(f"req -x509 {new_key} -days 3650 -keyout apiserver.key -out apiserver.crt -subj /CN=apiserver -addext subjectAltName=DNS:localhost,IP:127.0.0.1")
    openssl(f"req -x509 {new_key} -days 3650 -keyout ca.key -out ca.crt -subj /CN=oracle-ca -addext keyUsage=keyCertSign")
    openssl(f"req {new_key} -keyout hook.key -out hook.csr -subj /CN=hook")
    openssl("x509 -req -in hook.csr -CA ca.crt -CAkey ca.key -CAcreateserial -days 3650 -extfile ext -out hook.crt")


AUDIT_POLICY = {
    "apiVersion": "audit.k8s.io/v1",
    "kind": "Policy",
    "omitStages": ["RequestReceived"],
    "rules": [
        {"level": "None", "verbs": ["get", "list", "watch"]},
        {"level": "None", "users": ["system:apiserver"]},
        {"level": "Request"},
    ],
}


def launch(work, bindir, program, pidfile, options):
    command = [os.path.join(bindir, program)] + [f"--{key}={value}" for key, value in options.items()]
    with open(os.path.join(work, program + ".log"), "w") as log:
        process = subprocess.Popen(command, stdout=log, stderr=subprocess.STDOUT, start_new_session=True)
    with open(os.path.join(work, pidfile), "w") as file:
        file.write(str(process.pid))


def start(work, bindir, disabled, overrides=None):
    """Starts etcd and the server, if they are not running so. `disabled`: admission plug-ins. All that they write lies in `work`."""

    def place(*names):
        return os.path.join(work, *names)

    state = json.dumps([bindir, disabled])
    if alive(place("api.pid")):
        if os.path.exists(place("state")) and open(place("state"), encoding="utf-8").read() == state:
            return
        stop(work)
    os.makedirs(work, exist_ok=True)
    with open(place("state"), "w", encoding="utf-8") as file:
        file.write(state)
    if not os.path.exists(place("pki", "hook.crt")):
        shutil.rmtree(place("pki"), ignore_errors=True)
        make_keys(place("pki"))
    shutil.rmtree(place("etcd"), ignore_errors=True)
    open(place("audit.log"), "w").close()
    with open(place("tokens.csv"), "w") as file:
        file.write('admintoken,admin,admin-uid,"system:masters"\n')
    with open(place("audit-policy.json"), "w") as file:
        json.dump(AUDIT_POLICY, file)
    client, peer = f"http://127.0.0.1:{PORTS.etcd}", f"http://127.0.0.1:{PORTS.etcd + 1}"
    etcd = {
        "data-dir": place("etcd"),
        "listen-client-urls": client,
        "advertise-client-urls": client,
        "listen-peer-urls": peer,
        "initial-advertise-peer-urls": peer,
        "initial-cluster": "default=" + peer,
        "unsafe-no-fsync": "true",
    }
    launch(work, bindir, "etcd", "etcd.pid", etcd)
    time.sleep(1)
    start_api(work, bindir, disabled, overrides)


def start_api(work, bindir, disabled, overrides=None):
    """Starts the API server alone, on the keys and the etcd that `start` left. `overrides`: flags that replace or add to ours."""

    def place(*names):
        return os.path.join(work, *names)

    options = {
        "etcd-servers": f"http://127.0.0.1:{PORTS.etcd}",
        "cert-dir": place("pki"),
        "secure-port": PORTS.api,
        "bind-address": "127.0.0.1",
        "service-account-issuer": "https://kubernetes.default.svc",
        "service-account-key-file": place("pki", "sa.key"),
        "service-account-signing-key-file": place("pki", "sa.key"),
        "service-cluster-ip-range": "10.0.0.0/24",
        "token-auth-file": place("tokens.csv"),
        "authorization-mode": "RBAC",
        "allow-privileged": "true",
        "disable-admission-plugins": disabled,
        "audit-policy-file": place("audit-policy.json"),
        "audit-log-path": place("audit.log"),
        "audit-log-mode": "blocking",
    }
    # conda-forge's etcd 3.4 does not report the progress of watches. With WatchList, one without a resourceVersion would then fail.
    # Kubernetes 1.38 no longer lets that gate be turned off.
    etcd, api = (subprocess.run([os.path.join(bindir, name), "--version"], capture_output=True).stdout for name in ("etcd", "kube-apiserver"))
    if b"etcd Version: 3.4." in etcd and int(api.split(b".")[1]) < 38:
        options["feature-gates"] = "WatchList=false"
    launch(work, bindir, "kube-apiserver", "api.pid", options | (overrides or {}))


def stop(work, pidfiles=("api.pid", "etcd.pid")):
    for f in pidfiles:
        pid = alive(os.path.join(work, f))
        if pid:
            os.kill(pid, signal.SIGTERM)
            for i in range(150):  # wait, or the next start finds the port taken
                if not alive(os.path.join(work, f)):
                    break
                time.sleep(0.2)
                if i == 100:
                    os.kill(pid, signal.SIGKILL)


def kill(work):
    """For data that is discarded: a graceful stop would wait for open watches."""
    for name in ("api.pid", "etcd.pid"):
        if pid := alive(os.path.join(work, name)):
            os.kill(pid, signal.SIGKILL)
    stop(work)


class Api:
    """Threads may share it: each has its own connection."""

    def __init__(self, port=None):
        self.port = port
        self.ctx = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.ctx.check_hostname = False
        self.ctx.verify_mode = ssl.CERT_NONE
        self.ctx.set_ecdh_curve("prime256v1")  # much cheaper than P-384, which a system may prefer
        self.local = threading.local()
        self.kinds = {}

    def req(self, method, path, body=None, user=None, audit=None, capture=False, ctype="application/json", accept="application/json"):
        data = None if body is None else (body if isinstance(body, bytes) else json.dumps(body).encode())
        for attempt in (0, 1):
            try:
                if getattr(self.local, "conn", None) is None:
                    self.local.conn = http.client.HTTPSConnection("127.0.0.1", self.port or PORTS.api, context=self.ctx, timeout=60)
                c = self.local.conn
                c.putrequest(method, path)
                c.putheader("Authorization", "Bearer admintoken")
                c.putheader("Accept", accept)
                if capture and not user:
                    user = {"username": "admin", "uid": "admin-uid", "groups": ["system:masters"]}
                if user:
                    c.putheader("Impersonate-User", user["username"])
                    for g in user.get("groups", []):
                        c.putheader("Impersonate-Group", g)
                    if user.get("uid"):
                        c.putheader("Impersonate-Uid", user["uid"])
                    for k, vs in user.get("extra", {}).items():
                        for v in vs:
                            c.putheader("Impersonate-Extra-" + k, v)
                    if capture:
                        c.putheader("Impersonate-Extra-Oraclecapture", "1")
                if audit:
                    c.putheader("Audit-ID", audit)
                if data is not None:
                    c.putheader("Content-Type", ctype)
                    c.putheader("Content-Length", str(len(data)))
                c.endheaders(data)
                r = c.getresponse()
                raw = r.read()
                break
            except (http.client.HTTPException, OSError):
                self.local.conn = None
                if attempt:
                    raise
        try:
            j = json.loads(raw)
        except ValueError:
            j = {"raw": raw.decode("utf-8", "replace")}
        return r.status, r.headers, j

    def discover(self):
        kinds = {}
        lists = [("v1", "/api/v1")]
        for g in self.req("GET", "/apis")[2]["groups"]:
            for v in g["versions"]:
                lists.append((v["groupVersion"], "/apis/" + v["groupVersion"]))
        for gv, path in lists:
            for r in self.req("GET", path)[2].get("resources", []):
                if "/" not in r["name"]:
                    kinds[(gv, r["kind"])] = (r["name"], r["namespaced"])
        self.kinds = kinds  # another thread must never see only a part

    def path(self, api_version, kind, ns=None, name=None, sub=None, resource=None):
        plural, namespaced = self.kinds[(api_version, kind)] if not resource else (resource["resource"], bool(ns))
        if resource:
            api_version = (resource["group"] + "/" if resource["group"] else "") + resource["version"]
        p = ("/api/" if "/" not in api_version else "/apis/") + api_version
        if namespaced:
            p += "/namespaces/" + (ns or "default")
        p += "/" + plural
        if name:
            p += "/" + name
        if sub:
            p += "/" + sub
        return p

    def obj_path(self, o, with_name=True):
        m = o.get("metadata", {})
        return self.path(o["apiVersion"], o["kind"], m.get("namespace"), m.get("name") if with_name else None)

    def create(self, o, **kw):
        return self.req("POST", self.obj_path(o, False), o, **kw)

    def delete(self, o):
        s, h, j = self.req("DELETE", self.obj_path(o) + "?gracePeriodSeconds=0&propagationPolicy=Background")
        if (
            o["kind"] in ("PersistentVolumeClaim", "PersistentVolume") and s < 300
        ):  # no controller takes the protection away
            self.req(
                "PATCH", self.obj_path(o), b'{"metadata":{"finalizers":null}}', ctype="application/merge-patch+json"
            )
        if o["kind"] == "Namespace" and s < 300:
            ns = self.req("GET", self.obj_path(o))[2]
            if ns.get("kind") == "Namespace":
                ns["spec"]["finalizers"] = []
                self.req("PUT", self.obj_path(o) + "/finalize", ns)
        return s
