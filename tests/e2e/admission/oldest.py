#!/usr/bin/env python3
"""Kubernetes 1.30 leaves `items` out of some empty lists, and cannot compile all match conditions. Neither does any harm."""

import json
import os
import pathlib
import shutil
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from framework.installation import eventually, installed
from framework.objects import classic, deny, grant, rules, thing, validating
from operators import run
from stage import check, config_map

NATIVE_POLICIES = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies"
NOT_ADMIN = {"name": "not-admin", "expression": "request.userInfo.username != 'admin'"}
TOO_NEW = {"name": "too-new", "expression": "object.metadata.?labels.orValue({}).exists(k, v, v == 'x')"}


def empty_lists(site):
    check("this version omits items", "items" not in site.api.req("GET", NATIVE_POLICIES)[2])
    site.put(*grant("native", "admissionregistration.k8s.io", "validatingadmissionpolicies", "get list watch"))
    site.replica("--look-up=admissionregistration.k8s.io/validatingadmissionpolicies")
    site.enact(classic("named", {"pattern": {"metadata": {"name": "?*"}}}, spec={"background": True}))
    site.put(config_map("c"))
    status, output, errors = run([stage.BINARY, "scan", "-q"], env=site.kubectl.environment, cwd=site.folder)
    check("scan reads an empty list", status == 0, output + errors)
    context = [{"name": "count", "apiCall": {"urlPath": NATIVE_POLICIES, "jmesPath": "length(items)"}}]
    site.enact(
        validating(
            "cel",
            "size(resource.List('admissionregistration.k8s.io/v1', 'validatingadmissionpolicies', '').items) == 0",
        ),
        classic("classic", deny("{{ count }}", "GreaterThan", 0), context=context),
    )
    site.expect("so do lookups", config_map("d"))


def rejected_condition(site):
    newer = validating("newer", match=rules("secrets"), matchConditions=[NOT_ADMIN, TOO_NEW])
    site.put(newer)
    replica = site.replica()
    site.enact(validating("not-for-admin", matchConditions=[NOT_ADMIN]))
    site.wait_ready(newer)
    conditions = [condition["name"] for hook in site.registered() for condition in hook.get("matchConditions", [])]
    check(
        "only the rejected condition is left out",
        conditions.count("not-admin") == 2 and "too-new" not in conditions,
        json.dumps(site.registered()),
    )
    check(
        "the log names it and its policy",
        any("too-new" in line and "/newer" in line for line in replica.log().splitlines()),
        replica.log(),
    )
    check("it counts as a problem", replica.metric("portcullis_registration_problems") == 1)
    user = {"username": "somebody", "groups": ["system:masters"]}
    site.expect("the server still evaluates it", thing("Secret", "s", "default"), user=user)
    site.expect(
        "... and enforces the policy", thing("Secret", "s", "default", labels={"a": "x"}), "newer says no", user=user
    )
    site.remove(newer)
    check(
        "the problem ends with the policy",
        eventually(lambda: replica.metric("portcullis_registration_problems") == 0),
        replica.log(),
    )
    replica.kill()
    site.expect("the exempt user can write while no replica runs", config_map("c"))


if not shutil.which("micromamba"):
    stage.leave_out("there is no micromamba to install Kubernetes 1.30")
os.environ["PORTCULLIS_KUBERNETES"] = "1.30"
with installed() as cluster:
    for test in (empty_lists, rejected_condition):
        test(cluster)
        cluster.reset()
stage.finish()
