#!/usr/bin/env python3
"""`scan` sees every object exactly once, only reads, and never exits 0 after a failed read: scan [PART OF A TEST'S NAME...]

PORTCULLIS_SEED chooses the objects, page sizes, shards and wrong reports.
"""

import json
import os
import pathlib
import random
import shlex
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import installation
from framework.fault_proxy import FaultProxy
from framework.objects import NOT_BAD, RBAC, binding, classic, deny, mutating, rules, thing, validating
from stage import check

import yaml

RANDOM = random.Random(os.environ.get("PORTCULLIS_SEED", "1"))
SPACES = ["a", "b", "c", "d"]
OURS = {"objectSelector": {"matchLabels": {"test": "scan"}}}
GOOD = validating("good", NOT_BAD, match=OURS)
MAPS = [
    thing(
        "ConfigMap",
        f"m{i}",
        RANDOM.choice(SPACES) if i > 1 else "a",
        data={"k": "v"},
        labels={"test": "scan"} | ({"bad": "yes"} if i == 0 or (i > 1 and RANDOM.random() < 0.4) else {}),
    )
    for i in range(30)
]
EXPECTED = sorted((o["metadata"]["name"], "fail" if "bad" in o["metadata"]["labels"] else "pass") for o in MAPS)
SECRET = thing("Secret", "token", "a", data={"k": "aHVudGVyMg=="})


def write(name, *documents):
    (site.folder / name).write_text("\n---\n".join(map(json.dumps, documents)))


def write_kubeconfig(name, **user):
    cluster = {
        "server": f"https://127.0.0.1:{proxy.server_port}",
        "certificate-authority": f"{site.work}/pki/ca.crt",
        "tls-server-name": "localhost",
    }
    write(
        name,
        {
            "current-context": name,
            "contexts": [{"name": name, "context": {"cluster": "c", "user": name}}],
            "clusters": [{"name": "c", "cluster": cluster}],
            "users": [{"name": name, "user": {"token": "admintoken", **user}}],
        },
    )


def call(command):
    return subprocess.run(
        [stage.BINARY, *shlex.split(command)],
        cwd=site.folder,
        env=os.environ | {"KUBECONFIG": "absent:admin:tenant"},
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )


def run(command, status, *texts, absent=()):
    done = call(command)
    output = done.stdout + done.stderr
    good = (
        done.returncode in ((0, 1) if status is None else (status,))
        and all(t in output for t in texts)
        and not any(t in output for t in absent)
    )
    check(command, good, f"exit {done.returncode}\n{done.stdout[-900:]}{done.stderr[-900:]}")
    return done.stdout


def verdicts(command, policy="good"):
    results = json.loads(run(command + " -o json", None))["results"]
    return sorted((row["resource"]["name"], row["result"]) for row in results if row["policy"] == policy)


def test_every_object_once():
    site.put(GOOD)
    for command in (
        "scan",
        "scan good.yaml",
        "scan good.yaml --cluster-policies",
        "apply good.yaml --cluster",
        "scan -n a,b,c,d,a",
    ):
        check(command, verdicts(f"{command} --page-size {RANDOM.randint(2, 12)}") == EXPECTED)
    for mode in ("object", "namespace"):
        count = RANDOM.randint(3, 5)
        parts = [verdicts(f"scan good.yaml --shard {i}/{count} --shard-by {mode}") for i in range(count)]
        check(
            f"shards by {mode}",
            sorted(row for part in parts for row in part) == EXPECTED and EXPECTED not in parts,
            parts,
        )
    run("scan good.yaml --shard 0/2 -n default", 0)
    run("scan good.yaml -A -l !bad", 0)
    run("apply good.yaml -c -r m1", 0, "pass: 1,")


def test_diff_names_blocked_workloads():
    write("lax.yaml", validating("pinned", "true", match=rules("pods")))
    write(
        "strict.yaml",
        validating("pinned", "object.spec.containers.all(c, c.image != 'app:latest')", match=rules("pods")),
    )
    for name, image, replicas in (("blocked", "app:latest", 1), ("fine", "app:1", 1), ("idle", "app:latest", 0)):
        template = {"metadata": {"labels": {"app": name}}, "spec": {"containers": [{"name": "app", "image": image}]}}
        spec = {"replicas": replicas, "selector": {"matchLabels": {"app": name}}, "template": template}
        site.must_create(
            {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name, "namespace": "d"}, "spec": spec}
        )
    run(
        "diff lax.yaml strict.yaml --cluster -n d",
        1,
        "2 workloads could no longer",
        "Deployment/d/blocked",
        "Deployment/d/idle",
        absent=("/fine",),
    )
    run("diff strict.yaml strict.yaml --cluster -n d", 0)
    found = json.loads(run("diff lax.yaml good.yaml --cluster -o json", 1))["decisions"]
    check(
        "stored objects",
        sorted(d["resource"].split("/")[2] for d in found) == [name for name, result in EXPECTED if result == "fail"],
        found,
    )


def test_nothing_is_not_success():
    run("scan", 3, "no policies")
    run("scan --shard 0/2", 3)
    run("scan good.yaml --cluster-wide-resources", 3)
    run("scan good.yaml -n typo --allow-empty", 2, "no namespace typo")
    run("apply good.yaml -c -r typo", 2, "typo")
    for shard in ("2/2", "1", "0/0", "-1/2"):
        run(f"scan --shard={shard}", 2, "I/N")
    site.put(GOOD, validating("broken", "1 +"))
    run("scan -l !bad", 2, "broken")


def test_outputs_and_baseline():
    formats = ["table", "json", "yaml", "report", "sarif", "junit", "github", "markdown", "html"]
    run(
        "scan good.yaml -n a " + " ".join(f"-o {name}={name}.out" for name in formats),
        1,
        "configmaps/a/m0",
        'bad: "yes"',
    )
    for name in formats:
        check(name, "m0" in (site.folder / f"{name}.out").read_text())
    run("scan good.yaml -n a --why good", 1, "why: ")
    run("scan good.yaml --baseline known.yaml --update-baseline", 0)
    run("scan good.yaml --baseline known.yaml", 0)
    site.put(thing("ConfigMap", "new", "a", labels={"test": "scan", "bad": "yes"}))
    run("scan good.yaml --baseline known.yaml", 1, "fail: 1,")


def test_exceptions():
    site.put(GOOD)
    for exception in yaml.safe_load_all(run("scan -n a --generate-exceptions", 1)):
        site.put(exception)
    run("scan -n a", 0, "from all namespaces")
    run("scan -n a --exception-namespace b", 1)
    run("scan good.yaml -n a", 1)
    run("scan good.yaml --cluster-policies -n a", 0, "from all namespaces")
    for exception in yaml.safe_load_all(run("scan good.yaml -n a --generate-exceptions", 1)):
        ours, other = exception["spec"]["policyRefs"][0], {"name": "other", "kind": "ValidatingPolicy"}
        for name, references in ("other", [other]), ("both", [other, ours]):
            metadata = exception["metadata"] | {"name": f"{name}-{exception['metadata']['name']}"}
            site.put(exception | {"metadata": metadata, "spec": exception["spec"] | {"policyRefs": references}})
    run("scan good.yaml -n a --strict --exception-namespace *", 0)


def test_failed_reads():
    site.put(GOOD)
    for part in (
        "configmaps?",
        "bad&continue=",
        "/clusterpolicies",
        "/policyexceptions",
        "/customresourcedefinitions",
        "/apis",
    ):
        proxy.fail(part, RANDOM.choice([401, 403, 404, 410, 500, 503]))
        run("scan -l !bad --page-size 5 --allow-empty", 2, "injected fault")
    write(
        "p.yaml",
        validating(
            "lookup", "resource.Get('v1', 'configmaps', 'a', 'm1').data.k == 'v'", match=OURS, failurePolicy="Ignore"
        ),
    )
    for status in (403, 500):
        proxy.fail("configmaps/m1", status)
        run("scan p.yaml -n a", 2)
    proxy.heal()
    run("scan p.yaml --strict", 0, "pass: 30")
    entries = [
        {
            "name": name,
            "apiCall": {
                "urlPath": "/api/v1/namespaces/{{ request.namespace }}/configmaps/{{ request.object.metadata.name }}"
                + query,
                "jmesPath": "data.k",
                "default": "failed",
            },
        }
        for name, query in (("first", ""), ("second", "?resourceVersion=0"))
    ]
    write("p.yaml", classic("each", deny("{{ first }}{{ second }}", "NotEquals", "vv"), context=entries))
    run("scan p.yaml -l test --strict", 0, "pass: 30")


def test_tenant():
    role = thing(
        "Role", "read", "a", RBAC + "/v1", rules=[{"apiGroups": [""], "resources": ["configmaps"], "verbs": ["list"]}]
    )
    site.put(
        role,
        thing(
            "RoleBinding",
            "read",
            "a",
            RBAC + "/v1",
            roleRef={"kind": "Role", "name": "read"},
            subjects=[{"kind": "User", "name": "tenant"}],
        ),
    )
    stage.require(
        "the tenant's role",
        lambda: site.api.req("GET", "/api/v1/namespaces/a/configmaps", user={"username": "tenant"})[0] == 200,
    )
    run("scan good.yaml --context tenant -n a", 1)
    run("scan good.yaml --context tenant -n a,b", 2, "cannot list configmaps", "m0")


def test_mutations_hide_nothing():
    write(
        "p.yaml",
        GOOD,
        mutating("clean", "[JSONPatch{op: 'replace', path: '/metadata/labels', value: {'test': 'scan'}}]", match=OURS),
    )
    check("the stored objects are validated", verdicts("scan p.yaml") == EXPECTED)
    run("apply p.yaml --cluster", 0, "mutated")


def test_kinds_and_families():
    site.define(stage.definition("example.com", "Widget", "widgets"))
    site.put(
        thing("Widget", "custom", version="example.com/v1"),
        thing("Pod", "host", "a", spec={"hostPID": True, "containers": [{"name": "c", "image": "app"}]}),
        classic("custom", match={"kinds": ["Widget"]}, spec={"background": True}),
        classic("requests-only"),
    )
    run("scan", 1, "Widget/custom", "fail: 1,", "not evaluated: ClusterPolicy requests-only", absent=["matched no"])
    run("scan --pss baseline", 1, "hostPID: true", "fail: 1,")
    spec = {
        "paramKind": {"apiVersion": "v1", "kind": "ConfigMap"},
        "validations": [{"expression": "params.data.k != 'v'"}],
        "matchConstraints": rules("pods") | {"namespaceSelector": {"matchLabels": {"team": "a"}}},
    }
    bound = {
        "policyName": "native",
        "validationActions": ["Deny"],
        "paramRef": {"name": "m1", "parameterNotFoundAction": "Allow"},
    }
    site.put(
        thing("ValidatingAdmissionPolicy", "native", version=stage.ADM, spec=spec),
        thing("ValidatingAdmissionPolicyBinding", "native", version=stage.ADM, spec=bound),
    )
    run("scan -n a", 1, "native  Pod/a/host", "fail: 1,", absent=["parameter"])


def test_secrets_are_masked():
    site.put(SECRET)
    leak = {"message": "has {{ base64_decode(request.object.data.k) }}"} | deny(
        "{{ request.object.data.k }}", "NotEquals", ""
    )
    label = mutating("label", "Object{metadata: Object.metadata{labels: {'a': 'b'}}}", match=rules("secrets"))
    for more in ([], [label]):
        write("p.yaml", classic("leak", leak, match={"kinds": ["Secret"]}), *more)
        for command in ("scan p.yaml", "scan p.yaml -o json", "apply p.yaml -c -o yaml"):
            run(command + " -n a", 1, "has ***", absent=["hunter2", "aHVudGVyMg"])
        run("scan p.yaml -n a --show-secrets", 1, "has hunter2")


def test_compare_reports():
    site.put(GOOD, validating("limits", match=rules("limitranges")))
    expected = []
    for o in [*MAPS, thing("ConfigMap", "gone", "b")]:
        name, space = o["metadata"]["name"], o["metadata"]["namespace"]
        ours, uid = dict(EXPECTED).get(name, "none"), site.get(o)["metadata"].get("uid", "gone")
        stored = ours if space == "a" else "fail" if name == "gone" else RANDOM.choice(["pass", "fail", "none"])
        results = [
            {"source": "another-tool", "policy": "good", "result": "warn"},
            {"source": "KyvernoValidatingPolicy", "policy": "limits", "result": "skip"},
        ]
        results += [{"source": "KyvernoValidatingPolicy", "policy": "good", "result": stored}] * (stored != "none")
        scope = {"apiVersion": "v1", "kind": "ConfigMap", "name": name, "namespace": space, "uid": uid}
        site.put(thing("PolicyReport", uid, space, "wgpolicyk8s.io/v1alpha2", scope=scope, results=results))
        expected += [(name, stored, ours)] * (stored != ours)
    for variants in (["-o json"], [f"-o yaml --shard {i}/2" for i in range(2)]):
        found = [
            row
            for flags in variants
            for row in yaml.safe_load(run("scan --compare-reports " + flags, None))["differences"]
        ]
        check(
            "exactly the wrong results differ",
            sorted((row["resource"]["name"], row["report"], row["portcullis"]) for row in found) == sorted(expected),
            found,
        )
    run("scan --compare-reports -n a", 0, "different: 0")
    run("scan --compare-reports -n b", 1, "ConfigMap b/gone  good  report: fail, portcullis: none")
    for part in ("policyreports", "configmaps"):
        proxy.fail(part, 403)
        run("scan --compare-reports", 2, "different: 0")


def test_plan():
    def on_namespace(name, space, **body):
        rule = {"name": "r", "match": {"any": [{"resources": {"kinds": ["Namespace"], "names": [space]}}]}, **body}
        return thing("ClusterPolicy", name, version="kyverno.io/v1", spec={"rules": [rule]})

    run("scan --plan --controllers generate", 0, "create: 0")
    clone = {
        "apiVersion": "v1",
        "kind": "Secret",
        "name": "copy",
        "namespace": "b",
        "generateExisting": True,
        "clone": {"namespace": "a", "name": "token"},
    }
    edit = {
        "mutateExistingOnPolicyUpdate": True,
        "targets": [{"apiVersion": "v1", "kind": "ConfigMap", "name": "target", "namespace": "a"}],
        "patchStrategicMerge": {"data": {"k": "new"}},
    }
    cleanup = {"schedule": "0 0 1 1 *", "match": {"any": [{"resources": {"kinds": ["ConfigMap"], "names": ["m0"]}}]}}
    site.put(
        SECRET,
        on_namespace("clone", "b", generate=clone),
        on_namespace("edit", "a", mutate=edit),
        thing("ClusterCleanupPolicy", "old", version="kyverno.io/v2", spec=cleanup),
        thing("ConfigMap", "target", "a", data={"k": "v"}),
        thing("ConfigMap", "expired", "c", labels={"cleanup.kyverno.io/ttl": "2020-01-01"}),
    )
    site.put(
        thing(
            "ClusterRole",
            "expired",
            version="rbac.authorization.k8s.io/v1",
            labels={"cleanup.kyverno.io/ttl": "2020-01-01"},
        )
    )
    run(
        "scan --plan",
        1,
        "create Secret b/copy",
        "--- a/clusterroles.rbac.authorization.k8s.io/expired",
        "\n-  k: v\n+  k: new\n kind:",
        "delete ConfigMap a/m0",
        "delete ConfigMap c/expired",
        absent=["aHVudGVyMg"],
    )
    changes = json.loads(run("scan --plan --controllers cleanup -o json", 1))["changes"]
    check(
        "one controller", [(row["action"], row["resource"]["name"]) for row in changes] == [("delete", "m0")], changes
    )
    run("scan --plan -n d", 0)
    proxy.fail("configmaps", 403)
    run("scan --plan", 2)
    run("scan --plan --quiet --controllers generate -n d", 0, "the plan may lack unclaimed objects", "configmaps")
    proxy.heal()
    site.put(
        GOOD,
        binding(
            "controllers", "cluster-admin", {"kind": "ServiceAccount", "name": "portcullis", "namespace": "portcullis"}
        ),
    )
    site.replica("--controllers=generate,mutate-existing,ttl,reports")
    for command in ("scan --plan --controllers generate,mutate-existing,ttl", "scan --compare-reports"):
        check(
            "the controllers do what was predicted",
            stage.eventually(lambda command=command: call(command).returncode == 0, 60),
            call(command),
        )
    check("the planned Secret exists", site.get(thing("Secret", "copy", "b")).get("data") == SECRET["data"])


def test_unavailable_api_service():
    spec = {
        "group": "down.example.com",
        "version": "v1",
        "groupPriorityMinimum": 1,
        "versionPriority": 1,
        "service": {"namespace": "a", "name": "absent"},
    }
    site.put(thing("APIService", "v1.down.example.com", version="apiregistration.k8s.io/v1", spec=spec))
    discovery = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
    stage.require(
        "the failing API",
        lambda: any(
            group["metadata"]["name"] == spec["group"] and group["versions"][0]["freshness"] == "Stale"
            for group in site.api.req("GET", "/apis", accept=discovery)[2]["items"]
        ),
    )
    write("p.yaml", GOOD, validating("down", match=rules("things", "down.example.com")))
    run("scan p.yaml -l !bad", 2, "unavailable")
    run("scan good.yaml -l !bad", 0)


with installation.installed() as site:
    site.kubectl("apply", "--server-side", "-f", stage.ROOT / "deploy/chart/report-crds/crds.yaml")
    stage.require(
        "the report kinds", lambda: site.api.discover() or ("wgpolicyk8s.io/v1alpha2", "PolicyReport") in site.api.kinds
    )
    proxy = FaultProxy(site.work)
    write_kubeconfig("admin")
    write_kubeconfig("tenant", **{"as": "tenant"})
    write("good.yaml", GOOD)
    for item in [*(thing("Namespace", name, labels={"team": name}) for name in SPACES), *MAPS]:
        site.must_create(item)
    site.keep()
    for title, test in stage.find_tests(globals()):
        stage.run_test(title, test)
        proxy.heal()
        site.reset()
    writes = [
        (method, path)
        for method, path in proxy.calls
        if method != "GET" and not path.startswith("/apis/authorization.k8s.io/")
    ]
    check("nothing was written", proxy.calls and not writes, writes)
stage.finish()
