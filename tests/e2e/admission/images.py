#!/usr/bin/env python3
"""Image policies behind a real API server, with a real registry and images that cosign signs during the test."""

import json
import pathlib
import re
import shutil
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.installation import eventually, installed
from framework.objects import validating
from operators import run
from stage import check

import yaml
from admission.both_generations import check_both_generations

sys.path.insert(0, str(stage.ROOT / "tests/cli"))
from registries import (
    PASSWORD,
    Cosign,
    Front,
    b64,
    cel_images,
    classic_images,
    forged_annotations,
    problem,
    pull_secret,
    reply,
    running_registry,
)
from scenario import obj, pod

REPORTS = "/apis/wgpolicyk8s.io/v1alpha2/namespaces/default/policyreports"


def pod_of(reference, annotations=None, **spec):
    return pod(image=f"{front.address}/{reference}", **spec) | {
        "metadata": {"name": "web", "namespace": "default", "annotations": annotations}
    }


def replace(policy, **spec):
    def update():
        return (
            site.api.req("PUT", site.api.obj_path(policy), site.get(policy) | {"spec": policy["spec"] | spec})[0] == 200
        )

    assert eventually(update), policy
    site.wait_ready(policy)


def signatures(policy, digest):
    early = f"app@{registry.push('app', 'early')}"
    forged = pod_of(early, forged_annotations(f"{front.address}/{early}"))
    site.put(forged)
    site.enact(policy(signer.public, other.public))
    stored = site.get(forged)
    stored["metadata"]["labels"] = {"new": "label"}
    update = site.api.req("PUT", site.api.obj_path(stored), stored)
    if policy is classic_images:  # the other policy does not match updates
        check("an annotation from before the policy is ignored", "failed to verify image" in str(update), update)
    site.remove(stored)
    answer = site.create(pod_of("app:v1"))
    check(
        "a signed image is admitted and pinned",
        answer.allowed and answer.document["spec"]["containers"][0]["image"].endswith(":v1@" + digest),
        answer,
    )
    unsigned = registry.push("app")
    site.expect("a moved tag is denied", pod_of("app:v1"), "failed to verify image")
    site.expect("an unsigned image is denied", pod_of(f"app@{unsigned}"), "failed to verify image")
    site.expect(
        "the user's annotation is ignored",
        pod_of(f"app@{unsigned}", forged_annotations(f"{front.address}/app@{unsigned}")),
        "failed to verify image",
    )
    front.requests.clear()
    site.expect("the verified digest is still admitted", pod_of(f"app@{digest}"))
    check("... without a request", not front.requests, front.requests)
    replace(policy(other.public))
    site.expect("it is denied once its key is removed", pod_of(f"app@{digest}"), "failed to verify image")


def updates():
    policy = classic_images(signer.public)
    rule = policy["spec"]["rules"][0]
    replace(
        policy,
        rules=[
            rule
            | {"name": "earlier", "verifyImages": [rule["verifyImages"][0] | {"imageReferences": ["other.test/*"]}]}
        ],
    )
    unsigned = f"app@{registry.push('app')}"
    forged, good = pod_of(unsigned, forged_annotations(f"{front.address}/{unsigned}")), pod_of(f"app@{signed['app']}")
    good["metadata"] |= {"name": "good", "finalizers": ["a.example/b"]}
    site.put(forged)
    replace(policy)
    site.put(good)

    def update(item, status, what, **metadata):
        stored = site.get(item)
        answer = site.api.req("PUT", site.api.obj_path(stored), stored | {"metadata": stored["metadata"] | metadata})
        check(what, answer[0] == status, answer)

    update(forged, 400, "an annotation from before the rule is ignored", labels={"new": "label"})
    update(good, 200, "a verified Pod can be updated", labels={"new": "label"})
    debugged = site.get(good)
    debugged["spec"]["ephemeralContainers"] = [{"name": "debug", "image": f"{front.address}/{unsigned}"}]
    answer = site.api.req("PUT", site.api.obj_path(good) + "/ephemeralcontainers", debugged)
    check("an unsigned ephemeral container is denied", "failed to verify image" in str(answer), answer)
    replace(classic_images(other.public))
    update(good, 200, "a finalizer can be removed after the key is", finalizers=[])
    site.remove(forged)
    site.remove(good)


def existing_pods(policy):
    """Background reports and `scan` judge Pods that were there before the policy."""
    pods = {"pass": pod_of(f"app@{signed['app']}"), "fail": pod_of(f"app@{registry.push('app', 'unsigned')}")}
    site.put(*(item | {"metadata": {"name": name, "namespace": "default"}} for name, item in pods.items()))
    audit = policy(signer.public)
    audit["spec"].pop("background", None)
    site.replica(f"--registry-ca={registry.certificate}", "--controllers=reports")
    site.enact(audit)
    expected = {(name, name) for name in pods}

    def reported():
        reports = site.api.req("GET", REPORTS)[2].get("items", [])
        return {(report["scope"]["name"], row["result"]) for report in reports for row in report.get("results", [])}

    check("reports verify images", eventually(lambda: reported() == expected), reported())
    for flags, wanted in (
        (["--registry", f"--registry-ca={registry.certificate}"], expected),
        ([], {(name, "error") for name in pods}),
    ):
        _, output, errors = run(
            [stage.BINARY, "scan", "-n", "default", "-o", "json", *flags], env=site.kubectl.environment
        )
        check(
            f"scan {flags}",
            {(row["resource"]["name"], row["result"]) for row in json.loads(output)["results"]} == wanted,
            output + errors,
        )
    site.reset()


def allow_reports():
    for file in (stage.ROOT / "deploy/chart/report-crds").glob("*.yaml"):
        site.kubectl("apply", "--server-side", "-f", file)
    site.kubectl(
        "create",
        "clusterrolebinding",
        "reports",
        "--clusterrole=cluster-admin",
        "--serviceaccount=portcullis:portcullis",
    )
    site.kubectl.wait_for_crds()
    site.keep()


def entries():
    front.hook = lambda request: reply({"authorization": request.headers.get("Authorization", "none")})
    site.put(obj("kyverno.io/v2", "GlobalContextEntry", "echo", spec={"apiCall": {"service": {"url": front.url}}}))
    site.replica(f"--registry-ca={registry.certificate}", f"--allow-http={front.address}")
    site.enact(
        validating(
            "calls", f"[globalContext.Get('echo'), dyn(http.Get('{front.url}'))].all(r, r.authorization == 'none')"
        )
    )
    site.expect("policies and entries call services, without the service account's token", stage.config_map("c"))
    site.reset()


def service_token():
    """The manual's commands and the example, beside a service that checks its caller with a TokenReview."""
    [commands] = re.findall(
        r"```sh\n(kubectl create namespace policy-tokens.*?)```", (stage.ROOT / "docs/images.md").read_text(), re.S
    )
    status, _, errors = run(["sh", "-ec", commands], env=site.kubectl.environment)
    check("the manual's commands store a token", status == 0, errors)
    example = stage.ROOT / "examples/service-token/policy.yaml"
    values = yaml.safe_load(run([stage.BINARY, "create", "chart-values", example])[1])
    check(
        "the example needs the values that the manual names",
        values == {"lookUp": ["secrets@policy-tokens"], "allowHTTP": ["approver.tools.svc"]},
        values,
    )
    tokens = []

    def approve(request):
        tokens.append(request.headers["Authorization"].removeprefix("Bearer "))
        review = obj("authentication.k8s.io/v1", "TokenReview", "", spec={"token": tokens[-1]})
        reviewed = run(
            ["kubectl", "create", "--raw=/apis/authentication.k8s.io/v1/tokenreviews", "-f-"],
            json.dumps(review),
            env=site.kubectl.environment,
        )[1]
        if (
            json.loads(reviewed)["status"].get("user", {}).get("username")
            != "system:serviceaccount:policy-tokens:caller"
        ):
            return reply({}, 401)
        return reply({"verified": json.loads(request.body)["images"] == [f"{front.address}/good"]})

    front.hook = approve
    replica = site.replica(
        f"--registry-ca={registry.certificate}", f"--allow-http={front.address}", "--look-up=secrets@policy-tokens"
    )
    site.enact(yaml.safe_load(example.read_text().replace("approver.tools.svc", front.address)))
    site.expect("the service accepts the token", pod_of("good"))
    site.expect("... and its answer decides", pod_of("bad"), "has not approved")
    front.hook = lambda _: reply({}, 401)
    answer = site.create(pod_of("good"))
    check(
        "a rejected token denies, and is not shown",
        not answer.allowed and tokens[0] not in answer.message + replica.log(),
        answer,
    )
    site.reset()


def key_secrets(policy, digest):
    replace(policy("k8s://portcullis/key"))
    for cosign, text in ((signer, None), (other, "failed to verify image")):
        secret = obj(
            "v1", "Secret", "key", metadata={"namespace": "portcullis"}, data={"cosign.pub": b64(cosign.public)}
        )
        site.must_create(secret)
        site.expect("the current key of a Secret counts", pod_of(f"app@{digest}"), text)
        site.remove(secret)
    site.expect("a missing key Secret denies", pod_of(f"app@{digest}"), "failed to verify image")


def failures(policy):
    for failure_policy, text in (("Fail", "UNAVAILABLE"), ("Ignore", None)):
        replace(policy(signer.public), failurePolicy=failure_policy)
        front.hook = lambda _: problem(503, "UNAVAILABLE")
        stage.require(
            "the registry's outage to count", lambda text=text: site.create(pod_of("app:v1")).allowed == (text is None)
        )
        site.expect(f"{failure_policy} decides while the registry is down", pod_of("app:v1"), text)
        front.hook = lambda request: problem(503, "UNAVAILABLE") if "/app/" in request.path else None
        both = [{"name": name, "image": f"{front.address}/{name}:v1"} for name in ("app", "private")]
        site.expect("... also beside a signed image", pod_of("", containers=both), text)
        both[1]["image"] = f"{front.address}/private@{registry.push('private', 'unsigned')}"
        site.expect("... but not beside an unsigned one", pod_of("", containers=both), "failed to ")
        front.hook = lambda _: None
        site.expect(f"{failure_policy}: an unsigned image is denied", pod_of("app:v1"), "failed to verify image")
        site.expect(f"{failure_policy}: a missing tag is denied", pod_of("app:missing"), "MANIFEST_UNKNOWN")


def pull_secrets(policy):
    front.traits.add("bearer")
    site.put(pull_secret("shared", "portcullis", front.address), pull_secret("own", "default", front.address))
    replace(policy(signer.public, secrets=("shared",)))
    site.expect("the policy's pull secret works", pod_of("private:v1"))
    replace(policy(signer.public))
    site.expect("the Pod's pull secret works", pod_of("private:v1", imagePullSecrets=[{"name": "own"}]))
    site.expect("without one it is denied", pod_of("private:v1"), "UNAUTHORIZED")
    tenant = policy(signer.public, secrets=("portcullis/shared",))
    site.remove(tenant)
    tenant |= {
        "kind": "Policy" if policy is classic_images else "NamespacedImageValidatingPolicy",
        "metadata": {"name": "tenant", "namespace": "default"},
    }
    if policy is cel_images:
        site.expect(
            "a new policy that names another namespace's Secret is refused", tenant, "Secrets of its own namespace"
        )
    site.reset()  # without a webhook, the policy can be stored as an earlier release stored it
    site.put(pull_secret("shared", "portcullis", front.address), tenant)
    site.replica(f"--registry-ca={registry.certificate}", "--look-up=secrets@default")
    site.wait_ready(tenant)
    check(
        "a tenant cannot use another namespace's Secret",
        eventually(lambda: "(outside" in site.create(pod_of("private:v1")).message),
    )


if not shutil.which("cosign"):
    stage.leave_out("there is no cosign")
with running_registry() as registry, installed() as site:
    allow_reports()
    for family in (classic_images, cel_images):
        with Front(registry, "tls") as front:
            signer, other = (Cosign(front, family.__name__ + name) for name in "ab")
            signed = {name: registry.push(name) for name in ("app", "private")}
            for name, pushed in signed.items():
                signer.sign(f"{registry.address}/{name}@{pushed}", bundle=family is cel_images)
            existing_pods(family)
            replica = site.replica(f"--registry-ca={registry.certificate}", "--look-up=secrets@default")
            signatures(family, signed["app"])
            if family is classic_images:
                updates()
            key_secrets(family, signed["app"])
            failures(family)
            pull_secrets(family)
            check("the log has no password", PASSWORD not in replica.log())
            site.reset()
    with Front(registry, "tls") as front:
        check_both_generations(site, front)
    with Front(registry, "tls") as front:
        entries()
        service_token()
stage.finish()
