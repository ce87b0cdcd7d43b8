"""`diff` compares what happens to objects, whatever the policies are called."""

import json

from scenario import PINNED, POD_RULES, Scenario, classic, native, obj, pod, validating

NOT_LATEST = "object.spec.containers.all(c, !c.image.endsWith(':latest'))"


def with_spec(policy, **spec):
    return {**policy, "spec": {**policy["spec"], **spec}}


def labelling(value):
    return classic("label", mutate={"patchStrategicMerge": {"metadata": {"labels": {"team": value}}}})


class Decisions(Scenario):
    def diff(self, old, new, status, *texts, options=""):
        self.write("old.yaml", *old)
        self.write("new.yaml", *new)
        self.write("app.yaml", pod(image="app:latest"))
        self.cli(f"diff old.yaml new.yaml -r app.yaml {options}", status, *texts)
        return json.loads(self.cli(f"diff old.yaml new.yaml -r app.yaml -o json {options}", status))

    def test_what_controllers_do_later_is_named(self):
        made = {
            "apiVersion": "v1",
            "kind": "ConfigMap",
            "name": "a",
            "namespace": "default",
            "data": {"data": {"a": "b"}},
        }
        plain, synchronized = (classic("p", generate={**made, "synchronize": value}) for value in (False, True))
        self.diff([plain], [synchronized], 0, "the sides differ in synchronize")
        self.write("cel.yaml", self.cli("convert new.yaml", 0))
        self.cli("diff new.yaml cel.yaml -r app.yaml", 0, absent="the sides differ")
        self.cli("diff old.yaml cel.yaml --search --max-objects 20", 0, "the sides differ in synchronize")

    def test_a_revision_is_named_in_relative_paths(self):
        self.write("policy.yaml", PINNED)
        self.write("apps/base/pod.yaml", pod())
        self.write("apps/base/kustomization.yaml", {"resources": ["pod.yaml", "missing.yaml"]})
        self.write("apps/prod/kustomization.yaml", {"resources": ["../base", "../../elsewhere"], "namePrefix": "a-"})
        for command in "init -q -b main", "add .", "commit -qm first":
            self.git(command)
        self.cli("diff policy.yaml -r apps --since main -v", None, "main:apps/", absent="..main:")

    def test_action(self):
        audit = with_spec(PINNED, validationFailureAction="Audit")
        found = self.diff([audit], [PINNED], 1, "Pod/default/web  now denied (was audited)")
        self.assertEqual(([d["changes"] for d in found["decisions"]], found["changes"]), ([["denied"]], []))
        self.diff([PINNED], [audit], 1, "now admitted, but audited (was denied)")

    def test_admission_turned_off(self):
        self.diff([PINNED], [with_spec(PINNED, admission=False, background=True)], 1, "now admitted, but audited")

    def test_bindings(self):
        policy, binding = native("pinned", NOT_LATEST)
        self.diff(
            [policy, with_spec(binding, validationActions=["Warn"])], [policy, binding], 1, "now denied (was warned)"
        )
        self.diff([policy, binding], [policy], 1, "now admitted (was denied)")
        for sides in ("old.yaml new.yaml", "new.yaml old.yaml"):
            self.cli(
                f"diff {sides} -r app.yaml",
                1,
                "new.yaml:1:1: warning: ValidatingAdmissionPolicy pinned has no binding",
                absent="as if bound",
            )
        self.cli("diff new.yaml new.yaml -r app.yaml", 0, "as if bound")

    def test_rewrite(self):
        found = self.diff(
            [PINNED], [with_spec(validating("other", NOT_LATEST), validationActions=["Deny"])], 0, "no decision changes"
        )
        self.assertEqual((found["decisions"], found["changes"]), ([], []))

    def test_mutation(self):
        self.diff([labelling("a")], [labelling("b")], 1, '- metadata.labels.team: "a"', '+ metadata.labels.team: "b"')
        self.diff([labelling("{{ random('[a-z]{20}') }}")], [labelling("{{ random('[a-z]{20}') }}")], 0)

    def test_generation(self):
        def generating(name, value):
            return classic(
                name,
                generate={
                    "apiVersion": "v1",
                    "kind": "ConfigMap",
                    "name": "c",
                    "namespace": "default",
                    "data": {"data": {"k": value}},
                },
            )

        self.diff([generating("a", "1")], [generating("b", "1")], 0)
        self.diff([generating("a", "1")], [generating("a", "2")], 1, '+ ConfigMap/default/c data.k: "2"')

    def test_deletion_at_another_time(self):
        spec = {
            "schedule": "0 * * * *",
            "matchConstraints": POD_RULES,
            "conditions": [{"name": "late", "expression": "time.now() > timestamp('2030-01-01T00:00:00Z')"}],
        }
        policy = obj("policies.kyverno.io/v1", "DeletingPolicy", "expire", spec=spec)
        found = self.diff(
            [policy], [policy], 1, "would delete", options="--old-now 2029-01-01T00:00:00Z --now 2031-01-01T00:00:00Z"
        )
        self.assertEqual((found["worse"], found["better"]), (1, 0))

    def test_bad_options(self):
        self.write("p.yaml", PINNED)
        self.cli("diff p.yaml p.yaml -r p.yaml --old-now soon", 2, "--old-now")
        self.cli("diff p.yaml p.yaml -r p.yaml -n shop", 2, "--cluster")
        self.cli("diff p.yaml p.yaml -r -", 2, "standard input")
        self.cli("diff p.yaml p.yaml -r /dev/stdin", 2, "pipe")
