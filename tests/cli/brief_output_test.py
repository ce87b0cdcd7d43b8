"""The text output folds what does not concern a finding, and shows all that a mutation adds."""

import json
import re

from limit_samples import placed
from policy_samples import cel_exception, classic_exception, merging, with_spec
from scenario import PINNED, Scenario, classic, pod, validating

RUN = "apply p.yaml -r r.yaml -e e.yaml"


def named(name, exception):
    return exception | {"metadata": exception["metadata"] | {"name": name}}


def of_cel_team(team):
    return named(team, cel_exception(f"request.namespace == '{team}'"))


def of_classic_team(team):
    return named(team, classic_exception(match={"any": [{"resources": {"kinds": ["Pod"], "namespaces": [team]}}]}))


def for_one_container(exception):
    annotations = {"portcullis/containers": "docker.io/library/app:latest", "portcullis/namespaces": "shop"}
    renamed = re.sub('"(p|pinned)"', r'"containers:\1"', json.dumps(exception))
    return json.loads(renamed) | {"metadata": exception["metadata"] | {"annotations": annotations}}


class Exceptions(Scenario):
    def setUp(self):
        super().setUp()
        self.write("r.yaml", placed("shop", pod(image="app:latest")))

    def test_a_baseline_records_the_file_of_each_unused_exception(self):
        self.write("p.yaml", PINNED)
        self.write("policies/unused-exceptions.yaml", *(of_classic_team(f"team-{number}") for number in range(10)))
        self.cli("apply p.yaml policies -r r.yaml --baseline known.yaml --update-baseline", 0)
        known = self.read("known.yaml")
        self.assertEqual(known.count("path: policies/unused-exceptions.yaml"), 10)
        # Release 0.9 has stored such entries with another path.
        self.write("known.yaml", known.replace("path: policies/unused-exceptions.yaml", "path: (stdin)"))
        self.cli("apply p.yaml policies -r r.yaml --baseline known.yaml --strict", 0)
        self.cli("apply p.yaml policies -r r.yaml --baseline known.yaml --update-baseline", 0)
        self.assertEqual(self.read("known.yaml"), known)

    def test_more_than_three_that_do_not_match_are_counted(self):
        cel = validating("p", "object.spec.containers.all(c, c.image == 'app:1')")
        for policy, make in (cel, of_cel_team), (PINNED, of_classic_team):
            self.write("p.yaml", policy)
            for wrap in (lambda one: one), for_one_container:
                exceptions = [wrap(make(f"team-{number}")) for number in range(4)]
                self.write("e.yaml", *exceptions[:3])
                self.cli(RUN, 1, "not exempted by a/team-2", "a/team-2 exempted nothing", absent="-v lists")
                self.write("e.yaml", *exceptions)
                folded = "not exempted by 4 exceptions that do not match", "4 PolicyExceptions exempted nothing"
                self.cli(RUN, 1, *folded, absent="team-")
                self.cli(RUN + " -v", 1, "not exempted by a/team-3", "a/team-3 exempted nothing", absent="-v lists")
                report = json.loads(self.cli(RUN + " -o json", 1))
                self.assertEqual((len(report["results"][0]["withheldExceptions"]), len(report["diagnostics"])), (4, 4))

    def test_those_that_expired_or_failed_are_named(self):
        expired = with_spec(named("expired", cel_exception("true")), expiresAt="2020-01-01T00:00:00Z")
        failing = named("failing", cel_exception("object.spec.hostname == 'a'"))
        conditions = {"all": [{"key": "{{ request.object.spec.hostname }}", "operator": "Equals", "value": "a"}]}
        for policy, make, faulty in (
            (validating("p", "false"), of_cel_team, [expired, failing]),
            (PINNED, of_classic_team, [named("failing", classic_exception(conditions=conditions))]),
        ):
            self.write("p.yaml", policy)
            self.write("e.yaml", *(make(f"team-{number}") for number in range(5)), *faulty)
            names = [one["metadata"]["name"] for one in faulty]
            texts = [text for name in names for text in (f"not exempted by a/{name}: ", f"a/{name} exempted nothing")]
            self.cli(RUN, 1, "by 5 exceptions", "5 PolicyExceptions", *texts, absent="team-")

    def test_folded_warnings_still_count_and_a_baseline_records_each(self):
        self.write("p.yaml", validating("p", "true"))
        self.write("e.yaml", *(of_cel_team(f"team-{number}") for number in range(5)))
        self.cli(RUN + " --strict", 3, "5 warnings")
        self.cli(RUN + " --strict --baseline known.yaml --update-baseline", 0)
        self.cli(RUN + " --strict --baseline known.yaml", 0, absent="exempted nothing")
        self.write("e.yaml", *(of_cel_team(f"team-{number}") for number in range(6)))
        self.cli(RUN + " --strict --baseline known.yaml", 3, "a/team-5 exempted nothing")


class Mutations(Scenario):
    def test_each_added_key_is_shown(self):
        keys = {f"platform.example.com/key-{number}": f"value-{number}" for number in range(6)}
        variables = [{"name": f"KEY_{number}", "value": value} for number, value in enumerate(keys.values())]
        sidecar = {"name": "sidecar", "image": "sidecar:1", "env": variables}
        for patch, written in (
            ({"metadata": {"annotations": keys}}, pod()),
            ({"spec": {"nodeSelector": keys}}, pod(nodeSelector=None)),
            ({"spec": {"initContainers": [sidecar]}}, pod()),
            ({"spec": {"containers": [sidecar]}}, pod()),
            (
                {"spec": {"tolerations": [{"key": key, "value": value} for key, value in keys.items()]}},
                pod(tolerations=[{"key": "a"}] * 9),
            ),
        ):
            self.write("p.yaml", merging("p", patch))
            self.write("r.yaml", written)
            self.cli("apply p.yaml -r r.yaml", 0, *(f'"{value}"' for value in keys.values()))


class GeneratedObjects(Scenario):
    def test_only_verbose_text_has_their_content(self):
        made = {"apiVersion": "v1", "kind": "ConfigMap", "name": "notes", "namespace": "shop"}
        self.write("p.yaml", classic("notes", generate=made | {"data": {"data": {"colour": "teal"}}}))
        self.write("r.yaml", pod())
        self.cli("apply p.yaml -r r.yaml", 0, "generated ConfigMap/shop/notes by notes", absent="teal")
        self.cli("apply p.yaml -r r.yaml -v", 0, "generated ConfigMap/shop/notes by notes", "colour: teal")
        self.cli("apply p.yaml -r r.yaml -o json", 0, "teal")
