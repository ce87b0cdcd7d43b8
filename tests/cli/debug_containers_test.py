"""`check` warns of a policy that reads ephemeral containers and never sees one. No policy that we write has that gap."""

import json
import re

from policy_samples import ATTESTED, PODS_ONLY, mutating, with_spec
from registries import review_of
from scenario import POD_RULES, ROOT, Scenario, classic, native, pod, validating

import yaml

WARNING = "`kubectl debug` adds one"
PINNED = "object.spec.?ephemeralContainers.orValue([]).all(c, !c.image.endsWith(':latest'))"
PROBED = "object.spec.?ephemeralContainers.orValue([]).all(c, has(c.readinessProbe))"
POLICY = validating("p", PINNED)


def also_matching(resource, operation="UPDATE"):
    (pods,) = POD_RULES["resourceRules"]
    return with_spec(
        POLICY, matchConstraints={"resourceRules": [pods, pods | {"resources": [resource], "operations": [operation]}]}
    )


class DebugContainers(Scenario):
    def check(self, *documents):
        self.write("p.yaml", *documents)
        return self.cli("check p.yaml -o json", 0)

    def debug(self, status, text):
        review = json.loads(review_of(pod(ephemeralContainers=[{"name": "debug", "image": "shell:latest"}]), pod()))
        review["request"]["subResource"] = "ephemeralcontainers"
        self.cli("review p.yaml --request -", status, text, stdin=json.dumps(review))

    def test_each_kind_and_spelling_is_warned_of(self):
        for documents in (
            [POLICY],
            native("p", PINNED),
            [validating("p", "size(object['spec']['ephemeralContainers']) == 0")],
            [
                with_spec(
                    validating("p", "!has(variables.pod.ephemeralContainers)"),
                    variables=[{"name": "pod", "expression": "object.spec"}],
                )
            ],
            [mutating("p", f"{PINNED} ? [] : [JSONPatch{{op: 'add', path: '/spec/hostPID', value: false}}]")],
            [with_spec(ATTESTED, validations=[{"expression": "size(images.ephemeralContainers) == 0"}])],
            [also_matching("pods/ephemeralcontainers", "CREATE")],
            [with_spec(also_matching("*"), validations=[{"expression": PROBED}])],
        ):
            with self.subTest(documents):
                self.assertIn(WARNING, self.check(*documents))

    def test_other_policies_are_not(self):
        for policy in (
            validating("p", "object.metadata.name != 'ephemeralContainers'"),
            with_spec(POLICY, evaluation={"admission": {"enabled": False}}),
            ATTESTED,
            *map(also_matching, ("pods/ephemeralcontainers", "pods/*", "*/*", "*")),
        ):
            with self.subTest(policy):
                self.assertNotIn(WARNING, self.check(policy))

    def test_the_resources_that_it_shows_close_the_gap_and_keep_autogen(self):
        (shown,) = re.findall("write `(.*?)` and add the operation UPDATE", self.check(POLICY))
        rule = POD_RULES["resourceRules"][0] | yaml.safe_load(shown) | {"operations": ["CREATE", "UPDATE"]}
        self.assertNotIn(WARNING, self.check(with_spec(POLICY, matchConstraints={"resourceRules": [rule]})))
        self.debug(1, '"allowed":false')
        self.cli("autogen p.yaml", 0, "Deployment")

    def test_the_rule_that_it_shows_closes_the_gap(self):
        (shown,) = re.findall("add the rule `(.*?)`", self.check(with_spec(POLICY, autogen=PODS_ONLY)))
        self.debug(3, "no policy applies")
        self.assertNotIn(
            WARNING, self.check(with_spec(POLICY, matchConstraints={"resourceRules": [yaml.safe_load(shown)]}))
        )
        self.debug(1, '"allowed":false')

    def test_converted_policies_see_debug_containers(self):
        self.write(
            "classic.yaml",
            classic("p", validate={"pattern": {"spec": {"=(ephemeralContainers)": [{"image": "!*:latest"}]}}}),
        )
        for flags in ("", "--to native"):
            self.assertNotIn(WARNING, self.check(self.cli(f"convert classic.yaml {flags}", 0)))
            self.debug(1, '"allowed":false')

    def test_our_own_policies(self):
        for level in ("baseline", "restricted"):
            self.assertNotIn(WARNING, self.check(self.cli(f"pss {level}", 0)))
        self.cli(f"check {ROOT}/deploy/server/policies", 0, absent=WARNING)
        self.cli(f"check {ROOT}/examples", 0, absent=WARNING)
