"""Mutations merge by the cluster's schemas, and lose nothing without them (docs/reference/evaluation/mutations.md)."""

import base64
import json

from framework.fault_proxy import FaultProxy
from framework.installation import eventually
from framework.objects import CEL, classic, mutating, rules, thing
from operators import run
from stage import check, definition

GROUP = "parts.example.com"
DOCUMENT = f"/openapi/v3/apis/{GROUP}/v1"
ADD_PART = "Object{parts: [Object.parts{name: 'b'}]}"
LABEL = "Object{metadata: Object.metadata{labels: {'seen': 'yes'}}}"


def keyed_list(key="name"):
    item = {"type": "object", "required": [key], "properties": {"name": {"type": "string"}, "id": {"type": "string"}}}
    return {"type": "array", "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": [key], "items": item}


def machines(**fields):
    crd = definition(GROUP, "Machine", "machines")
    crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"] = {
        "type": "object",
        "properties": {"parts": keyed_list()} | fields,
    }
    return crd


def machine(*parts):
    return thing("Machine", "m", version=GROUP + "/v1", parts=[{"name": name} for name in parts])


def test_published_schema(site):
    """A replica that may not read CRDs knows their kinds as it knows those of an aggregated API: from discovery and OpenAPI."""
    site.define(machines())
    assert eventually(lambda: site.api.req("GET", DOCUMENT)[0] == 200)
    proxy = FaultProxy(site.work)
    proxy.fail("customresourcedefinitions", 403)
    site.replica(proxy=proxy)
    site.enact(mutating("labels", LABEL))
    check("no document is read for built-in kinds", not [call for call in proxy.calls if "openapi" in call[1]])

    site.enact(adds := mutating("adds", ADD_PART, match=rules("machines", GROUP)))
    answer = site.create(machine("a"))
    check(
        "the first request is merged by the published keys",
        answer.document.get("parts") == machine("a", "b")["parts"],
        answer,
    )
    check(
        "only that group is read",
        {call[1] for call in proxy.calls if "openapi/v3/" in call[1]} == {DOCUMENT},
        proxy.calls,
    )

    def listed():
        return site.api.req("GET", "/openapi/v3")[2]["paths"][DOCUMENT.removeprefix("/openapi/v3/")]

    before = listed()
    proxy.fault = lambda target: 403 if "customresourcedefinitions" in target else 503 if DOCUMENT in target else None
    site.patch(machines(), {"spec": machines(spares=keyed_list())["spec"]})
    assert eventually(lambda: listed() != before)
    # A policy for another group starts a round of reading at once.
    site.enact(mutating("other", LABEL, match=rules("roles", "rbac.authorization.k8s.io")))
    assert eventually(lambda: "schemas for mutations cannot be read" in site.webhooks[-1].log())
    answer = site.create(machine("a"))
    check("the last schema stays during an outage", answer.document.get("parts") == machine("a", "b")["parts"], answer)
    proxy.fail("customresourcedefinitions", 403)
    site.patch(
        adds,
        {
            "spec": mutating("adds", "Object{spares: [Object.spares{name: 'b'}]}", match=rules("machines", GROUP))[
                "spec"
            ]
        },
    )
    spare = machine() | {"spares": [{"name": "a"}]}
    check(
        "a changed schema is followed",
        eventually(lambda: site.create(spare).document.get("spares") == machine("a", "b")["parts"]),
        site.create(spare),
    )


def test_unreadable_schema(site):
    site.define(machines())
    proxy = FaultProxy(site.work)
    proxy.fault = lambda target: 403 if "customresourcedefinitions" in target or DOCUMENT in target else None
    site.replica(proxy=proxy)
    site.enact(mutating("adds", ADD_PART, match=rules("machines", GROUP)))
    site.expect("a list is not replaced", machine("a"), ".parts: cannot merge into this list without its schema")
    check(
        "the message has the reason",
        eventually(lambda: f"cannot read {DOCUMENT}: injected fault" in site.create(machine("a")).message),
    )
    site.expect("a mutation that loses nothing works", machine())
    proxy.fail("customresourcedefinitions", 403)
    check(
        "it recovers", eventually(lambda: site.create(machine("a")).document.get("parts") == machine("a", "b")["parts"])
    )


def mutated_pod(site, replica, pod):
    """Calls the registered webhooks without the API server, which would drop the fields that it does not know."""
    for hook in site.registered("mutating"):
        kind = {"group": "", "version": "v1"}
        request = {
            "uid": "1",
            "operation": "CREATE",
            "kind": kind | {"kind": "Pod"},
            "resource": kind | {"resource": "pods"},
            "name": "web",
            "namespace": "default",
            "object": pod,
            "userInfo": {"username": "user"},
        }
        with replica.connection() as connection:
            review = {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request}
            connection.request(
                "POST",
                hook["clientConfig"]["service"]["path"],
                json.dumps(review),
                {"Content-Type": "application/json"},
            )
            response = json.load(connection.getresponse())["response"]
        if not response["allowed"]:
            return response["status"]["message"]
        (file := site.folder / "pod.json").write_text(json.dumps(pod))
        patch = base64.b64decode(response.get("patch", "W10=")).decode()
        pod = json.loads(site.kubectl("patch", "--local", "-f", file, "--type=json", "-p", patch, "-o", "json")[1])
    return pod


def test_newer_cluster(site):
    def one_version_later(target, body):
        if target == "/version":
            return json.dumps({"gitVersion": "v1.99.0"}).encode()
        if target != "/openapi/v3/api/v1":
            return body
        document = json.loads(body)
        document["components"]["schemas"]["io.k8s.api.core.v1.PodSpec"]["properties"]["parts"] = keyed_list()
        return json.dumps(document).encode()

    proxy = FaultProxy(site.work)
    proxy.rewrite = one_version_later
    replica = site.replica(proxy=proxy)
    sidecar = {"patchStrategicMerge": {"spec": {"containers": [{"name": "sidecar", "image": "sidecar:1"}]}}}
    site.enact(
        adds := mutating(
            "adds", "Object{spec: Object.spec{parts: [Object.spec.parts{name: 'b'}]}}", match=rules("pods")
        ),
        classic("sidecar", match={"kinds": ["Pod"]}, mutate=sidecar),
    )
    volumes = [{"name": "v", "newSource": {"size": 1}}]
    pod = thing(
        "Pod",
        "web",
        "default",
        spec={"containers": [{"name": "app", "image": "app:1"}], "parts": [{"name": "a"}], "volumes": volumes},
    )
    assert eventually(lambda: isinstance(mutated_pod(site, replica, pod), dict)), mutated_pod(site, replica, pod)
    spec = mutated_pod(site, replica, pod)["spec"]
    check("a newer list is merged by its key", spec.get("parts") == [{"name": "a"}, {"name": "b"}], spec)
    check("other families keep newer fields", len(spec["containers"]) == 2 and spec["volumes"] == volumes, spec)
    site.patch(adds, {"spec": mutating("adds", "Object{spec: Object.spec{prats: 1}}", match=rules("pods"))["spec"]})
    site.wait_ready(adds)
    check("a misspelt field is still an error", ".spec.prats: field not declared" in mutated_pod(site, replica, pod))


def test_outdated_crds(site):
    """One CRD prunes a field, as Kyverno's do. The other keeps unknown fields, as our earlier ones do, but requires what a new field replaces."""

    def make_older(name, change):
        crd = site.get(thing("CustomResourceDefinition", name, version="apiextensions.k8s.io/v1"))
        for version in crd["spec"]["versions"]:
            change(version["schema"]["openAPIV3Schema"]["properties"]["spec"])
        site.patch(crd, {"spec": crd["spec"]})

    def prune(spec):
        del spec["properties"]["validations"], spec["x-kubernetes-preserve-unknown-fields"]

    def require_another(spec):
        del spec["properties"]["apiCall"]
        spec["required"] = ["kubernetesResource"]

    def warnings():
        return [json.loads(line) for line in replica.log().splitlines() if "a CRD is outdated" in line]

    def keeps_validations():
        spec = {"policyRefs": [{"name": "p", "kind": "ValidatingPolicy"}], "validations": [{"expression": "true"}]}
        return "validations" in site.create(thing("PolicyException", "e", "default", CEL, spec=spec)).document.get(
            "spec", {}
        )

    replica = site.replica()
    check("our own CRDs are current", eventually(keeps_validations) and not warnings(), warnings())
    make_older("policyexceptions.policies.kyverno.io", prune)
    make_older("globalcontextentries.kyverno.io", require_another)
    wanted = ["it drops spec.validations", "it refuses spec.apiCall without kubernetesResource"]
    check(
        "the log names each field once",
        eventually(lambda: [one["problem"] for one in warnings()] == wanted),
        warnings(),
    )
    check("which the API server does drop", eventually(lambda: not keeps_validations()))
    status, _, errors = run(
        ["bash", "-o", "pipefail", "-c", warnings()[0]["hint"].partition("with: ")[2]], env=site.kubectl.environment
    )
    check("the advice works", status == 0 and eventually(keeps_validations), errors)
    check(
        "and the log says so", eventually(lambda: replica.log().count("a CRD is up to date again") == 2), replica.log()
    )
