"""A classic rule that denies a user, whatever the object holds, also denies that user's updates."""

from admission_samples import Admission, in_shop
from policy_samples import deny, with_spec
from scenario import classic, obj

USER = "{{ request.userInfo.username }}"
PLATFORM = {"any": [{"subjects": [{"kind": "User", "name": "platform"}]}]}
NOT_PLATFORM = deny(USER, "NotEquals", "platform")
ENDING = {"deletionTimestamp": "2026-01-01T00:00:00Z"}


def settings(mode, **metadata):
    return in_shop(obj("v1", "ConfigMap", "settings", data={"mode": mode}), **metadata)


def rule(**body):
    return classic("p", "ConfigMap", **body)


def also(key, operator, value):
    return {
        "deny": {
            "conditions": {
                "all": [
                    *NOT_PLATFORM["deny"]["conditions"]["all"],
                    *deny(key, operator, value)["deny"]["conditions"]["all"],
                ]
            }
        }
    }


def for_others(expression):
    conditions = [{"name": "others", "expression": expression}]
    return {"webhookConfiguration": {"matchConditions": conditions}}


ABOUT_THE_REQUESTER = (
    rule(exclude=PLATFORM, validate={"deny": {}}),
    rule(validate=NOT_PLATFORM),
    rule(validate=NOT_PLATFORM | {"message": "{{ request.object.data.mode }} is not yours"}),
    rule(validate=also("{{ request.object.metadata.name }}", "Equals", "settings")),
    rule(
        context=[
            {"name": "trusted", "variable": {"jmesPath": "request.userInfo.username == 'platform'"}},
            {"name": "mode", "variable": {"jmesPath": "request.object.data.mode"}},
        ],
        validate=deny("{{ trusted }}", "Equals", False) | {"message": "{{ mode }} is not yours"},
    ),
    with_spec(rule(validate={"deny": {}}), **for_others("request.userInfo.username != 'platform'")),
)


class Requester(Admission):
    def test_a_forbidden_user_cannot_update(self):
        for policy in ABOUT_THE_REQUESTER:
            with self.subTest(policy):
                self.assertIn("so it also denies updates", self.denial([policy], settings("open"), settings("safe")))
                self.assertNotIn("denies updates", self.denial([policy], settings("open")))
                self.assertIn("requester-rules", self.differences(policy))
                for form in self.forms_of(policy):
                    verdicts = [
                        self.admits([form], settings("open"), settings("safe"), user=user)
                        for user in ("ann", "system:serviceaccount:shop:operator", "platform")
                    ]
                    self.assertEqual(verdicts, [False, False, True], form)

    def test_kubernetes_and_finalizers_are_tolerated(self):
        held = settings("safe", finalizers=["example.com/keep"], **ENDING)
        for policy in ABOUT_THE_REQUESTER[:2]:
            for form in self.forms_of(policy):
                for user in (
                    "system:serviceaccount:kube-system:persistent-volume-binder",
                    "system:kube-controller-manager",
                    "system:node:node-1",
                ):
                    self.assertTrue(self.admits([form], settings("open"), settings("safe"), user=user), (user, form))
                self.assertTrue(self.admits([form], settings("safe", **ENDING), held), form)
                self.assertFalse(self.admits([form], settings("open", **ENDING), settings("safe")), form)

    def test_other_rules_still_tolerate_an_existing_violation(self):
        def selecting(**resources):
            match = {"any": [{"resources": {"kinds": ["ConfigMap"]} | resources}]}
            return rule(match=match, exclude=PLATFORM, validate={"deny": {}})

        old = settings("open", labels={"tier": "gold"}, annotations={"tier": "gold"})
        new = settings("open", labels={"tier": "gold", "a": "b"}, annotations={"tier": "gold"})
        mode = {"name": "is_open", "variable": {"jmesPath": "request.object.data.mode == 'open'"}}
        for policy in (
            rule(validate={"deny": {}}),
            rule(validate=deny("{{ request.operation }}", "NotEquals", "DELETE")),
            rule(validate=also("{{ request.object.data.mode }}", "Equals", "open")),
            rule(context=[mode], validate=also("{{ is_open }}", "Equals", True)),
            rule(exclude=PLATFORM, validate={"pattern": {"data": {"mode": "safe"}}}),
            with_spec(ABOUT_THE_REQUESTER[0], **for_others("has(object.metadata.labels)")),
            selecting(selector={"matchLabels": {"tier": "gold"}}),
            selecting(annotations={"tier": "gold"}),
            selecting(operations=["CREATE"]),
        ):
            with self.subTest(policy):
                self.assertFalse(self.admits([policy], new))
                self.assertNotIn("requester-rules", self.differences(policy))
                for form in policy, self.converted(policy):
                    self.assertTrue(self.admits([form], new, old), form)
