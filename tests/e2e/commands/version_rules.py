#!/usr/bin/env python3
"""Three rules that Kubernetes has changed give the server's verdict: quotas, the cost of URLs, and copies in a JSON Patch.

Run it on a server of each side of the changes, with PORTCULLIS_KUBERNETES=1.34 and without.
"""

import json
import pathlib
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework import programs
from framework.objects import thing
from stage import check

sys.path.append(str(stage.ROOT / "tests/cli"))
import patch_samples

VERSION = ".".join(programs.version().split(".")[:2])
BETA_MUTATIONS = {
    "feature-gates": "MutatingAdmissionPolicy=true,WatchList=false",
    "runtime-config": "admissionregistration.k8s.io/v1beta1=true",
}
SHOP = thing("Namespace", "shop", labels={"a": "b"})


def passes(cluster, words, *objects):
    """Runs a command, in which `objects.json` stands for the objects."""
    (cluster.folder / "objects.json").write_text("\n---\n".join(map(json.dumps, objects)))
    command = [stage.BINARY, *words.split(), f"--kubernetes-version={VERSION}"]
    done = subprocess.run(command, cwd=cluster.folder, capture_output=True, text=True, check=False)
    assert done.returncode in (0, 1), done
    return done.returncode == 0


def quotas(cluster):
    container = {"name": "app", "image": "app:1"}
    verdicts = set()
    for number, counted in enumerate((["limits.cpu", "limits.memory"], ["cpu", "requests.memory"], ["limits.memory"])):
        space, hard = f"quota-{number}", dict.fromkeys(counted, "100G")
        quota = thing("ResourceQuota", "compute", space, spec={"hard": hard})
        cluster.namespace(space)
        cluster.must_create(quota)
        cluster.patch(quota, {"status": {"hard": hard, "used": dict.fromkeys(counted, "0")}}, "/status")
        bare = thing("Pod", "web", space, spec={"containers": [container]})
        stage.require("the quota", lambda bare=bare: "must specify" in cluster.create(bare).message)
        for own in (
            {"limits": {"memory": "1Gi"}},
            {"limits": {"memory": "1Gi", "cpu": "1"}},
            {"requests": {"memory": "1Gi"}},
            {"requests": {"memory": "1Gi", "cpu": "1"}},
        ):
            pod = thing("Pod", "web", space, spec={"containers": [container], "resources": own})
            answer = cluster.create(pod)
            ours = passes(cluster, "apply --pss baseline -r objects.json --check-pods", quota, pod)
            check(f"{own} under a quota of {counted}", ours == answer.allowed, answer)
            verdicts.add(answer.allowed)
    check("only 1.38 refuses some of these Pods", (False in verdicts) == (VERSION >= "1.38"), verdicts)


def urls(cluster):
    for part in "getScheme", "getHostname", "getHost", "getPort", "getEscapedPath":
        definition = stage.definition("example.com", "Link", "links")
        rule = {"rule": f"url(self).{part}().matches('^[a-z.]+$')"}
        field = {"type": "string", "maxLength": 253, "x-kubernetes-validations": [rule]}
        schema = {"type": "object", "properties": {"address": field}}
        definition["spec"]["versions"][0]["schema"] = {"openAPIV3Schema": schema}
        answer = cluster.create(definition)
        check(f"only 1.38 knows the size of {part}", answer.allowed == (VERSION >= "1.38"), answer)
        check(part, passes(cluster, "validate objects.json", definition) == answer.allowed, answer)


def patches(cluster):
    version = next(version for version, kind in cluster.api.kinds if kind == "MutatingAdmissionPolicy")

    def install(name, path, value):
        """Creates a policy for the Pod of that name, and returns its objects and the Pod."""
        spec = patch_samples.spec_of(path, value)
        spec["matchConditions"] = [{"name": "own", "expression": f"object.metadata.name == '{name}'"}]
        policies = [one | {"apiVersion": version} for one in patch_samples.native_mutation(spec, name)]
        for one in policies:
            cluster.must_create(one)
        return policies, patch_samples.SUBJECT | {"metadata": patch_samples.SUBJECT["metadata"] | {"name": name}}

    cluster.must_create(SHOP)
    samples = patch_samples.COPYING + patch_samples.HARMLESS
    # The CEL of 1.34 has no `slice` in a new expression.
    samples = [(path, value) for path, value in samples if VERSION > "1.34" or ".slice(" not in value]
    installed = [install(f"case-{number}", *sample) for number, sample in enumerate(samples)]
    _, probe = install("last", patch_samples.TEAM, "'seen'")
    stage.require("the policies", lambda: "seen" in str(cluster.create(probe)))
    for (path, value), (policies, pod) in zip(samples, installed, strict=True):
        answer = cluster.create(pod)
        fails = VERSION >= "1.37" and (path, value) in patch_samples.COPYING
        check(f"the server on {value}", "conversion" in answer.message if fails else answer.allowed, answer)
        check(f"check on {value}", passes(cluster, "check objects.json --strict", *policies) != fails)


with stage.api_server(BETA_MUTATIONS if "1.34" <= VERSION < "1.36" else {}) as server:
    if stage.has_kubernetes("1.34", "a Pod's own resources, and MutatingAdmissionPolicy"):
        quotas(server)
        patches(server)
    urls(server)
stage.finish()
