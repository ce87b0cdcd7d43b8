"""`diff --since` evaluates an unchanged input once, and prints the same (docs/internals/shortcuts.md)."""

import collections
import http.server
import subprocess
import threading

from policy_samples import merging
from scenario import BINARY, PINNED, ROUNDS, Scenario, classic, deployment, native, obj, pod, validating

SHORT = ["diff", "--since", "HEAD", "--now", "2027-01-01T00:00:00Z"]
# The same moment, but only equal texts count as the same time.
LONG = [*SHORT, "--old-now", "2027-01-01T00:00:00+00:00"]
SHOP = {"namespace": "shop"}


def in_shop(manifest):
    return manifest | {"metadata": manifest["metadata"] | SHOP}


def namespace(**labels):
    return obj("v1", "Namespace", "shop", metadata={"labels": labels})


def definition(least):
    schema = {"type": "object", "properties": {"size": {"type": "integer", "minimum": least}}}
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
    names = {"kind": "Queue", "plural": "queues"}
    spec = {"group": "example.com", "scope": "Cluster", "names": names, "versions": [version]}
    return obj("apiextensions.k8s.io/v1", "CustomResourceDefinition", "queues.example.com", spec=spec)


def release(path, **spec):
    spec |= {"path": path, "sourceRef": {"kind": "GitRepository", "name": "flux-system"}}
    return obj("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "app", metadata={"namespace": "flux"}, spec=spec)


def tagged(tag):
    return release("./apps/flux", postBuild={"substitute": {"TAG": tag}})


def settings(closed):
    return obj("v1", "ConfigMap", "settings", metadata=SHOP, data={"closed": closed})


def config(**more):
    return {"policies": ["policies"], "resources": ["apps"], "validate": "strict"} | more


REPEATED = [{"name": "A", "value": "1"}, {"name": "A", "value": "2"}]
# Each file with its forms. None: it does not exist.
FORMS = {
    "portcullis.yaml": [config(), config(checkPods=True), config(defaultNamespace="shop"), config(validate="warn")],
    "policies/pinned.yaml": [PINNED, None, classic("pinned", validate={"pattern": {"spec": {"hostname": "?*"}}})],
    "policies/label.yaml": [None, merging("label", {"metadata": {"labels": {"a": "b"}}})],
    "apps/namespace.yaml": [namespace(tier="open"), namespace(tier="locked"), None],
    "apps/settings.yaml": [settings("none"), settings("plain"), None],
    "apps/crd.yaml": [definition(1), definition(5), None],
    "apps/queue.yaml": [obj("example.com/v1", "Queue", "q", size=size) for size in (2, 9)],
    "apps/limits.yaml": [
        None,
        obj("v1", "LimitRange", "l", metadata=SHOP, spec={"limits": [{"type": "Pod", "max": {"cpu": "1"}}]}),
    ],
    "apps/plain.yaml": [in_shop(pod("plain")), in_shop(pod("plain", "app:latest")), None],
    "apps/twin.yaml": [None, in_shop(pod("plain", "app:latest")), in_shop(pod("plain"))],
    "apps/homeless.yaml": [pod("homeless"), pod("homeless", unknown=True)],
    "apps/web.yaml": [in_shop(deployment()), in_shop(deployment(image="app:latest"))],
    "apps/policy.yaml": [None, classic("stray", validate={"deny": {}})],
    "apps/release.yaml": [tagged("1"), tagged("latest"), release("./apps/flux"), release("./apps/gone"), None],
    "apps/gone/pod.yaml": [in_shop(pod("gone")), None],
    "apps/flux/variable.yaml": [in_shop(pod("variable", "app:${TAG}"))],
    "apps/flux/bare.yaml": [pod("bare")],
    "apps/flux/repeated.yaml": [in_shop(pod("repeated", containers=[{"name": "a", "image": "a:1", "env": REPEATED}]))],
}
LOOKS_UP = [
    *native("open", "namespaceObject.metadata.?labels.?tier.orValue('') != 'locked'"),
    validating("closed", "resource.Get('v1', 'configmaps', 'shop', 'settings').data.closed != object.metadata.name"),
]


class Counter(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.calls[self.path] += 1
        self.send_response(200)
        self.send_header("Content-Length", "2")
        self.end_headers()
        self.wfile.write(b"{}")

    def log_message(self, *_):
        pass


class Reuse(Scenario):
    def put(self, path, form):
        if form is None:
            (self.root / path).unlink(missing_ok=True)
        else:
            self.write(path, form)

    def commit(self):
        self.git("add -A")
        self.git("commit -q --allow-empty -m change")

    def outcome(self, words):
        done = subprocess.run([BINARY, *words], cwd=self.root, capture_output=True, text=True, check=False)
        return done.returncode, done.stdout, done.stderr

    def assert_alike(self, context):
        flags = self.random.choice([[], ["-v"], ["-o", "json"]])
        short = self.outcome(SHORT + flags)
        self.assertEqual(short, self.outcome(LONG + flags), context)
        return short[0]

    def test_drawn_changes_give_the_output_of_two_whole_runs(self):
        self.write("policies/lookups.yaml", *LOOKS_UP)
        self.git("init -q -b main")
        statuses = set()
        for number in range(ROUNDS):
            old = {path: self.random.choice(forms) if number else forms[0] for path, forms in FORMS.items()}
            for path, form in old.items():
                self.put(path, form)
            self.commit()
            for path, forms in FORMS.items():
                for form in forms:
                    if form != old[path]:
                        self.put(path, form)
                        statuses.add(self.assert_alike((path, form, old)))
                self.put(path, old[path])
        self.assertLessEqual({0, 1}, statuses)

    def test_an_unchanged_input_is_evaluated_once(self):
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Counter)
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        host = f"127.0.0.1:{server.server_port}"
        self.write(
            "policies/p.yaml", validating("asks", f"size(http.Get('http://{host}/' + object.metadata.name)) == 0")
        )
        self.write("portcullis.yaml", config())
        self.write("apps/namespace.yaml", namespace())
        for name in "same", "edited":
            self.write(f"apps/{name}.yaml", in_shop(pod(name)))
        self.git("init -q -b main")
        self.commit()

        def calls(words):
            server.calls = collections.Counter()
            self.assertEqual(self.outcome([*words, "--allow-http", host])[0], 0)
            return server.calls["/same"], server.calls["/edited"]

        self.write("apps/edited.yaml", in_shop(pod("edited", "app:2")))
        self.assertEqual(calls(SHORT), (1, 2))
        self.assertEqual(calls(LONG), (2, 2))
        self.write("apps/namespace.yaml", namespace(tier="open"))
        self.assertEqual(calls(SHORT), (2, 2))
