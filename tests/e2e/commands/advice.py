#!/usr/bin/env python3
"""Provokes the messages that tell the user to delete or to grant something in a cluster, and does what they say: advice [PART OF A TEST NAME...]

Then the complaint is gone, what was forbidden elsewhere still is, and no generated object is lost. tests/cli/advice_test.py has the advice
that needs no cluster.
"""

import base64
import json
import pathlib
import re
import shlex
import subprocess
import sys

sys.path[0] = str(pathlib.Path(__file__).resolve().parents[1])
import stage
from controllers.cases import common
from controllers.cases.common import (
    GRACE,
    LABEL,
    account,
    backlog,
    becomes,
    data_of,
    generates,
    journal,
    settle,
    start,
    stop,
    uid_of,
)
from framework.installation import eventually
from framework.objects import NOT_BAD, grant, thing, validating
from stage import ADM, check, config_map

import yaml


def hand_over(site, engine, classic, exceptions=(), forbidden=None):
    """Follows the steps that `convert` prints for this engine, from the top."""
    file = site.folder / "classic.yaml"
    file.write_text("\n---\n".join(map(json.dumps, [classic, *exceptions])))
    output = subprocess.run(
        [stage.BINARY, "convert", file, "--max-objects=5"], capture_output=True, text=True, check=True
    ).stdout
    new = {one["metadata"]["name"]: one for one in yaml.safe_load_all(output) if one}
    section = engine
    for line in re.findall(r"^# +(.*)", output, re.M):
        if heading := re.match(r"If (\w+) runs the policies", line):
            section = heading[1]
        if section != engine:
            continue
        if line.startswith("kubectl "):
            status, _, errors = site.kubectl(*shlex.split(line)[1:])
            check(line, status == 0, errors)
            if line.startswith("kubectl patch"):
                site.wait_ready(classic)
            if forbidden:
                site.expect("no step lets a forbidden object in", forbidden, "says no")
        elif names := re.match(r"\d\. Install only the new exceptions (.*), so that", line):
            site.put(*(new.pop(name) for name in names[1].split(", ")))
        elif names := re.match(r"\d\. (?:Install only (.*) now,|Apply (.*?)\.( |$))", line):
            site.enact(*(new.pop(name) for name in (names[1] or names[2]).split(", ")))
    check("the steps install every new policy and exception", not new, new)


def test_takeover_keeps_holds_and_passwords(site, ns):
    site.namespace("kyverno")
    site.put(config_map("kyverno", "kyverno", resourceFilters="[Event,*,*]"))
    flags = ["--kyverno-compat", GRACE + "60s"]
    replica = start(site, *flags)
    names = ("early", "late")  # they are converted before and after the prediction ends
    policies = [generates(name, ns, {"v": "{{ random('[a-z]{16}') }}"}) for name in names]
    for name, policy in zip(names, policies, strict=True):
        plain = generates(f"{name}-plain", ns, {"v": "1"})
        policy["spec"]["rules"].append(plain["spec"]["rules"][0] | {"name": "plain"})
    site.enact(*policies)
    site.put(account("a", ns), account("b", ns))
    settle(replica, timers=1)
    stop(replica)
    made = [config_map(f"{name}{rule}-{trigger}", ns) for name in names for rule in ("", "-plain") for trigger in "ab"]
    for one in made[::2]:
        site.patch(one, {"data": {"v": "edited"}})
    site.remove(journal(0))  # as at a cut-over, whatever differs from its rule is then held
    replica = start(site, *flags)
    held = sorted(f"ConfigMap {ns}/{one['metadata']['name']}" for one in made[2::4])  # a password may have any value
    becomes("the other edits are held", lambda: backlog(site, "held"), held)

    def identities():
        return [(uid_of(site, one), site.get(one)["data"]) for one in made]

    def convert(policy, left):
        hand_over(site, "Portcullis", policy)
        becomes(
            "the new policies take over",
            lambda: sum(LABEL + "rule-name" in site.get(one)["metadata"]["labels"] for one in made),
            left,
        )
        settle(site.webhooks[-1], timers=2)
        check("edits and passwords stay", identities() == before, (identities(), before))
        becomes("and so do the holds", lambda: backlog(site, "held"), held)

    before = identities()
    convert(policies[0], 4)
    stop(replica)
    start(site, *flags, "--predict-kyverno=false")
    convert(policies[1], 0)


def test_hand_over_keeps_every_object(site, ns):
    site.namespace("kyverno")
    site.namespace("sources")
    site.put(
        config_map("kyverno", "kyverno", resourceFilters="[Event,*,*]"),
        config_map("listed", "sources", {"share": "yes"}, v="1"),
        config_map("one", "sources", v="1"),
    )
    start(site, "--kyverno-compat", "--exception-namespace=" + ns)
    copies = {
        "namespace": ns,
        "synchronize": True,
        "cloneList": {"namespace": "sources", "kinds": ["v1/ConfigMap"], "selector": {"matchLabels": {"share": "yes"}}},
    }
    policy = generates("mixed", ns, {"v": "1"})
    first = policy["spec"]["rules"][0]
    denial = {"failureAction": "Enforce", "message": "mixed says no", "pattern": {"metadata": {"name": "!bad"}}}
    policy["spec"]["rules"] += [
        first | {"name": "guard", "generate": None, "validate": denial},
        generates("second", ns, {"v": "1"})["spec"]["rules"][0] | {"name": "second"},
        generates("x", ns, name="one", clone={"namespace": "sources", "name": "one"})["spec"]["rules"][0]
        | {"name": "clone"},
        first | {"name": "list", "generate": copies},
    ]
    del policy["spec"]["rules"][1]["generate"]
    # In `ns`, the `cloneList` could name its object for the excepted trigger, and so would keep it.
    unguarded = generates("unguarded", ns, {"v": "1"}, namespace="sources")
    exception = thing(
        "PolicyException",
        "legacy",
        ns,
        "kyverno.io/v2",
        spec={
            "exceptions": [{"policyName": "mixed", "ruleNames": ["*"]}],
            "match": {"any": [{"resources": {"kinds": ["ServiceAccount"], "names": ["legacy"]}}]},
        },
    )
    site.put(exception)
    site.enact(policy, unguarded)
    site.put(account("legacy", ns), account("a", ns))
    made = [config_map(name, ns) for name in ("mixed-a", "second-a", "one", "listed")]
    assert eventually(lambda: all(uid_of(site, one) for one in made) and data_of(site, "unguarded-a", "sources"))
    before = [uid_of(site, one) for one in made]
    hand_over(site, "Kyverno", policy, [exception], account("bad", ns))
    # Its grace period ends after that of the policy that was handed over.
    site.remove(unguarded)
    becomes("a policy that is simply deleted loses its object", lambda: data_of(site, "unguarded-a", "sources"), None)
    check("no object is lost", [uid_of(site, one) for one in made] == before, before)
    for name in ("legacy", "a"):
        site.patch(account(name, ns), {"metadata": {"labels": {"written": "again"}}})
    site.patch(config_map("second-a", ns), {"data": {"v": "edited"}})
    becomes("the new policy keeps the object in step", lambda: data_of(site, "second-a", ns), {"v": "1"})
    check("an exempt trigger still has no object", data_of(site, "second-legacy", ns) is None)
    check("in place", [uid_of(site, one) for one in made] == before, before)


def test_a_broken_checkpoint_is_removed(site, ns):
    replica = start(site)
    site.enact(generates("p", ns, {"v": "1"}))
    site.put(account("a", ns))
    becomes("an object is generated", lambda: data_of(site, "p-a", ns), {"v": "1"})
    before = uid_of(site, config_map("p-a", ns))
    stop(replica)
    site.patch(journal(0), {"data": {"checkpoint": base64.b64encode(b"broken").decode()}})
    replica = site.replica(common.ALL, "--shutdown-delay=0s", common.GRACE + "1s")
    assert eventually(lambda: "remove that key to start again" in replica.log())
    site.patch(journal(0), {"data": {"checkpoint": None}})
    assert eventually(lambda: site.create(account("b", ns), dry=False).allowed)
    becomes("the controller works again", lambda: data_of(site, "p-b", ns), {"v": "1"})
    check("no object is lost", uid_of(site, config_map("p-a", ns)) == before)


def test_a_missing_permission_is_granted(site, ns):
    start(site)
    policy = generates("p", ns, kind="LimitRange", data={"spec": {}})
    verbs = re.search(r"requires permissions (\S+) for resource v1/LimitRange", site.create(policy).message)
    site.put(*grant("as-told", "", "limitranges", verbs[1].replace(",", " ")))
    check("the policy is accepted", eventually(lambda: site.create(policy).allowed), site.create(policy))
    site.enact(policy)
    site.put(account("a", ns))
    check("and generates", eventually(lambda: uid_of(site, thing("LimitRange", "p-a", ns))))
    site.expect(
        "another kind is still refused",
        generates("q", ns, kind="ResourceQuota", data={"spec": {}}),
        "requires permissions",
    )


def test_a_cleanup_is_allowed(site, ns):
    def cleanup(kind):
        match = {"any": [{"resources": {"kinds": [kind], "names": ["stale"]}}]}
        return thing("CleanupPolicy", "p", ns, "kyverno.io/v2", spec={"schedule": "0 0 1 1 *", "match": match})

    start(site)
    verb = re.search(r"no permission to (\w+) kind LimitRange", site.create(cleanup("LimitRange")).message)[1]
    site.put(*grant("as-told", "", "limitranges", verb))
    check(
        "the policy is accepted",
        eventually(lambda: site.create(cleanup("LimitRange")).allowed),
        site.create(cleanup("LimitRange")),
    )
    site.expect("another kind is still refused", cleanup("ResourceQuota"), "no permission to delete")


def test_a_lookup_is_allowed(site, ns):
    def reads(resource):
        return validating("p", f"size(resource.List('v1', '{resource}', '{ns}').items) == 0")

    replica = site.replica("--shutdown-delay=0s")
    resource = re.search(
        r"cannot read (\w+): --look-up does not allow it", " ".join(site.create(reads("services")).warnings)
    )[1]
    stop(replica)
    site.replica("--look-up=" + resource)
    check(
        "the complaint is gone",
        eventually(lambda: (answer := site.create(reads("services"))).allowed and not answer.warnings),
        site.create(reads("services")).warnings,
    )
    check("Secrets stay out of reach", "cannot read secrets" in " ".join(site.create(reads("secrets")).warnings))


def test_the_binding_of_a_native_policy_is_deleted(site, ns):
    site.put(*grant("native", "admissionregistration.k8s.io", "*", "get list watch create patch delete"))
    replica = site.replica("--controllers=native-policies", "--shutdown-delay=0s")
    policy, bad = (
        validating("p", NOT_BAD, autogen={"validatingAdmissionPolicy": {"enabled": True}}),
        config_map("c", ns, {"bad": "yes"}),
    )
    site.put(policy)
    assert eventually(lambda: "ValidatingAdmissionPolicy 'vpol-p'" in site.create(bad).message)
    stop(replica)
    site.replica()
    warnings = eventually(lambda: site.patch(policy, {"spec": {"failurePolicy": "Fail"}}).warnings)
    site.remove(
        thing(
            "ValidatingAdmissionPolicyBinding",
            re.search(r"until you delete its binding (\S+)", " ".join(warnings))[1],
            version=ADM,
        )
    )
    check(
        "the webhook denies in its place",
        eventually(lambda: "admission webhook" in site.create(bad).message),
        site.create(bad),
    )


common.run_tests(sys.modules[__name__])
