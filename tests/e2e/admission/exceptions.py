#!/usr/bin/env python3
"""Exceptions for one container and those of tenants hold in a cluster, and their use is visible."""

import copy
import datetime
import json
import pathlib
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import installation
from framework.installation import eventually
from framework.objects import CEL, classic, rules, thing, validating
from stage import check

import yaml

FLAGS = ["--exception-namespace=ops", "--self-service-exceptions"]
IMAGE = "mesh.example/proxy"


def cli(*words):
    done = subprocess.run([stage.BINARY, *words], capture_output=True, text=True, timeout=300, check=False)
    return done.stdout, done.stderr


def exception(name, namespace, policy, hours=None, **spec):
    if hours is not None:
        spec["expiresAt"] = (datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=hours)).strftime(
            "%Y-%m-%dT%H:%M:%SZ"
        )
    return thing(
        "PolicyException",
        name,
        namespace,
        CEL,
        spec={"policyRefs": [{"name": policy, "kind": "ValidatingPolicy"}], **spec},
    )


def set_image(pod, image):
    patch = [{"op": "replace", "path": "/spec/containers/0/image", "value": image}]
    return stage.Answer(
        *site.api.req("PATCH", site.api.obj_path(pod) + "?dryRun=All", patch, ctype="application/json-patch+json")
    )


def containers():
    """The policies match only CREATE, and the image of a Pod can be changed."""
    expression = "object.spec.containers.all(c, !has(c.workingDir))"
    creates = [{"name": "new", "expression": "request.operation == 'CREATE'"}]
    site.enact(
        validating(
            "cel",
            expression,
            match=rules("pods"),
            matchConditions=creates,
            autogen={"podControllers": {"controllers": []}},
        ),
        classic(
            "old",
            {"pattern": {"spec": {"containers": [{"X(workingDir)": "null"}]}}},
            match={"kinds": ["Pod"]},
            spec={"background": True},
        ),
    )
    pod = thing(
        "Pod",
        "web",
        "a",
        spec={"containers": [{"name": "proxy", "image": IMAGE, "workingDir": "/"}, {"name": "app", "image": "app"}]},
    )
    site.expect("without an exception", pod, "says no")
    for name, flag in (("cel", "--policy=cel"), ("old", "--policy-rules=old,r")):
        site.put(
            yaml.safe_load(
                cli("create", "exception", name, flag, "--namespace=ops", "--container", IMAGE, "--in-namespace=a")[0]
            )
        )
    check("the container is exempt", eventually(lambda: site.create(pod).allowed), site.create(pod))
    other = copy.deepcopy(pod)
    other["spec"]["containers"][1]["workingDir"] = "/"
    site.expect("another container", other, "says no")
    site.put(pod)
    check(
        "another image",
        eventually(lambda: "judged as a creation" in set_image(pod, "shell").message),
        set_image(pod, "shell"),
    )
    check("another tag", set_image(pod, IMAGE + ":2").allowed, set_image(pod, IMAGE + ":2"))
    uses = [
        line for line in replica.get("/metrics")[1].splitlines() if line.startswith("portcullis_exception_uses_total")
    ]
    check(
        "uses are counted",
        len(uses) == 2 and all('namespace="ops"' in line and not line.endswith(" 0") for line in uses),
        uses,
    )


def expired():
    for name, flags in (("whole", ["--any=kind=Secret"]), ("partial", ["--container", IMAGE, "--in-namespace=a"])):
        one = yaml.safe_load(cli("create", "exception", name, "--policy-rules=old,r", "--namespace=ops", *flags)[0])
        one["metadata"]["labels"] = {"cleanup.kyverno.io/ttl": "2020-01-01"}
        site.put(one)
    output, errors = cli("scan", f"--kubeconfig={site.kubectl.config}", "--plan", "--controllers=ttl", "-o", "json")
    check(
        "an exception that guards images is not deleted",
        [row["resource"]["name"] for row in json.loads(output)["changes"]] == ["whole"],
        output + errors,
    )


def deleted_by_a_tenant():
    policy = validating("own", "object.spec.containers.all(c, !has(c.tty))", match=rules("pods"))
    policy["metadata"]["annotations"] = {"portcullis/self-service-exceptions": "true"}
    site.enact(policy)
    pod = thing("Pod", "shell", "a", spec={"containers": [{"name": "app", "image": "app", "tty": True}]})
    site.put(exception("own", "a", "own"))
    check("a tenant exempts its Pod", eventually(lambda: site.create(pod).allowed), site.create(pod))
    site.put(pod)
    site.kubectl("delete", "policyexceptions.policies.kyverno.io", "own", "--namespace=a")
    check(
        "its image stays without the exception",
        eventually(lambda: "judged as a creation" in set_image(pod, "sh").message),
        set_image(pod, "sh"),
    )


def tenants():
    policy = validating("maps", "!has(object.data)")
    policy["metadata"]["annotations"] = {"portcullis/self-service-exceptions": "24h"}
    site.enact(policy)
    before = site.registered()
    bad = {space: thing("ConfigMap", "bad", space, data={"a": "b"}) for space in "abc"}
    replica.kill()
    allowed = [{"name": "a", "expression": "authorizer.requestResource.check('get').allowed()"}]
    site.put(
        exception("too-long", "b", "maps", 48),
        exception("asks", "c", "maps", 1, matchConditions=allowed),
        exception("short", "a", "maps", 1),
    )
    site.replica(*FLAGS)
    check("a tenant's exception applies", eventually(lambda: site.create(bad["a"]).allowed), site.create(bad["a"]))
    site.expect("one that lasts too long does not", bad["b"], "says no")
    site.expect(
        "and the denial says why", bad["b"], "not exempted by b/too-long: the policy demands that it expires within 24h"
    )
    for hours, policy, text in (
        (48, "maps", "does not apply to maps: the policy demands"),
        (1, "cel", "does not allow self-service"),
        (1, "maps", None),
    ):
        warnings = " ".join(site.create(exception("new", "b", policy, hours)).warnings)
        check(
            "so does the answer to its creation",
            text in warnings if text else "does not apply" not in warnings,
            warnings,
        )
    by_label = exception("by-label", "b", "maps")
    by_label["metadata"]["labels"] = {"cleanup.kyverno.io/ttl": "1h"}
    site.put(by_label)
    answer = site.patch(by_label, {"metadata": {"labels": {"cleanup.kyverno.io/ttl": "9d"}}})
    check("and to a longer TTL", "the policy demands" in " ".join(answer.warnings), answer.warnings)
    site.remove(by_label)
    site.expect("nor one that asks the authorizer", bad["c"], "says no")
    check("no webhook has changed", site.registered() == before, site.registered())
    answer = site.create(exception("late", "c", "maps", 1, matchConditions=allowed))
    check("its author is told", "cannot read `authorizer" in " ".join(answer.warnings), answer.warnings)

    site.put(
        exception(
            "admins",
            "ops",
            "maps",
            matchConditions=[{"name": "c", "expression": "request.namespace == 'c'"}, {**allowed[0], "name": "b"}],
        )
    )
    check("a trusted exception may ask", eventually(lambda: site.create(bad["c"]).allowed), site.create(bad["c"]))
    site.put(
        exception(
            "ticket",
            "ops",
            "maps",
            matchConditions=[{"name": "b", "expression": "request.namespace == 'b'"}],
            validations=[{"expression": "!has(object.data)", "reason": "Forbidden"}],
        )
    )
    check("the reason sets the code", eventually(lambda: site.create(bad["b"]).status == 403), site.create(bad["b"]))

    site.put(bad["a"], thing("ConfigMap", "good", "b"))
    site.kubectl("delete", "policyexceptions.policies.kyverno.io", "asks", "--namespace=c")
    output, errors = cli("scan", f"--kubeconfig={site.kubectl.config}", "-o", "json", *FLAGS)
    results = {
        row["resource"]["name"]: row["result"] for row in json.loads(output)["results"] if row["policy"] == "maps"
    }
    check("scan agrees", (results["bad"], results["good"]) == ("skip", "skip"), results)
    for flags, result in (
        (["--exception-namespace=ops"], "fail"),
        (["--exception-namespace", ""], "fail"),
        (["--exception-namespace=a"], "skip"),
    ):
        rows = json.loads(cli("scan", f"--kubeconfig={site.kubectl.config}", "-o", "json", "-n", "a", *flags)[0])[
            "results"
        ]
        check(
            f"scan with {flags}",
            [row["result"] for row in rows if (row["policy"], row["resource"]["name"]) == ("maps", "bad")] == [result],
            rows,
        )
    for text, is_said in (
        ("short expires in less than a day", True),
        ("ops/ticket is needed by no stored object", True),
        ("a/short is needed by no", False),
        ("ops/cel is needed by no", False),
        ("ops/old is needed by no", False),
    ):
        check(text, (text in errors) == is_said, errors)


def wrong_kinds():
    def warnings(o):
        status, _, errors = site.kubectl("apply", "--dry-run=server", "-f", "-", text=json.dumps(o))
        assert status == 0, errors
        return [line for line in errors.splitlines() if " the kind " in line or "stops the DeletingPolicy" in line]

    def warns(o, *texts):
        def is_warned():
            return any(all(text in line for text in texts) for line in warnings(o))

        check(f"kubectl apply warns: {texts}", eventually(is_warned), warnings(o))

    deletes = {"schedule": "0 0 1 1 *", "matchConstraints": rules("configmaps")}
    generates = {"matchConstraints": rules("services"), "generate": [{"expression": "generator.Apply('a', [])"}]}
    site.put(
        thing("GeneratingPolicy", "default-deny", version=CEL, spec=generates),
        thing("DeletingPolicy", "maps", version=CEL, spec=deletes),
        thing("DeletingPolicy", "sweep", version=CEL, spec=deletes),
        thing("NamespacedDeletingPolicy", "tidy", "a", CEL, spec=deletes),
        exception("early", "ops", "later"),
    )
    warns(exception("e", "ops", "sweep"), "kind DeletingPolicy, not ValidatingPolicy", "stops it")
    warns(exception("e", "ops", "tidy"), "write `kind: NamespacedDeletingPolicy`", "stops it")
    warns(exception("e", "ops", "default-deny"), "kind GeneratingPolicy, not ValidatingPolicy", "does not apply")
    warns(exception("e", "ops", "old"), "kind ClusterPolicy, not ValidatingPolicy", "does not apply")
    warns(exception("e", "a", "tidy"), "stops the DeletingPolicy", "for its own Namespace")
    warns(thing("DeletingPolicy", "later", version=CEL, spec=deletes), "PolicyException ops/early", "stops it")
    for what, fine in (
        ("the right kind", exception("e", "ops", "sweep", policyRefs=[{"name": "sweep", "kind": "DeletingPolicy"}])),
        ("a policy that has a namesake", exception("e", "ops", "maps")),
        ("that namesake", thing("NamespacedDeletingPolicy", "maps", "a", CEL, spec=deletes)),
        ("the policy of another tenant", exception("e", "b", "tidy")),
    ):
        check(f"no warning for {what}", not warnings(fine), warnings(fine))


with installation.installed() as site:
    for space in ("ops", "a", "b", "c"):
        site.namespace(space)
    site.must_create(thing("ServiceAccount", "default", "a"), also=[409])
    replica = site.replica(*FLAGS)
    containers()
    tenants()
    deleted_by_a_tenant()
    expired()
    wrong_kinds()
stage.finish()
