"""No odd value in a request or a ConfigMap gets an object past the conditions of a classic rule."""

from admission_samples import Admission, in_shop
from policy_samples import classic_exception, deny, with_spec
from scenario import classic, obj, pod

TEAM = "{{ request.object.metadata.annotations.team }}"
LIFETIME = "{{ request.object.metadata.annotations.lifetime || '' }}"
LISTS = [{"name": "lists", "configMap": {"name": "lists", "namespace": "shop"}}]
LISTED = "{{ lists.data.allowed }}"
MARK = {"patchStrategicMerge": {"metadata": {"labels": {"seen": "yes"}}}}


def when(key, operator, value):
    return deny(key, operator, value)["deny"]["conditions"]


def annotated(**annotations):
    return in_shop(pod(), annotations=annotations)


def stored(**data):
    return in_shop(obj("v1", "ConfigMap", "lists", **({"data": data} if data else {})))


def accusing(key, operator, value, **rule):
    """Returns one requirement in each place where a condition of a validation can stand."""
    conditions = when(key, operator, value)
    loop = {"list": "request.object.spec.containers"}
    return [
        classic("p", validate={"deny": {"conditions": conditions}}, **rule),
        classic("p", preconditions=conditions, validate={"deny": {}}, **rule),
        classic("p", validate={"foreach": [loop | {"deny": {"conditions": conditions}}]}, **rule),
        classic("p", validate={"foreach": [loop | {"preconditions": conditions, "deny": {}}]}, **rule),
    ]


class Wildcards(Admission):
    def test_a_wildcard_from_the_request_excuses_nothing(self):
        for key, operator, value in (
            (TEAM, "AnyNotIn", ["storage", "net"]),
            (TEAM, "AllNotIn", ["storage", "net"]),
            (TEAM, "NotIn", ["storage", "net"]),
            ("storage", "NotEquals", TEAM),
        ):
            for policy in accusing(key, operator, value):
                with self.subTest(policy):
                    self.assertIn("is no wildcard here", self.denial([policy], annotated(team="*")))
                    self.assertNotIn("wildcard", self.denial([policy], annotated(team="sales")))
                    self.assertIn("wildcards-in-requests", self.differences(policy))
                    for form in self.forms_of(policy):
                        verdicts = [self.admits([form], annotated(team=team)) for team in ("storage", "*", "st?rage")]
                        self.assertEqual(verdicts, [True, False, False], form)

    def test_a_wildcard_never_stands_for_the_old_value_or_the_user(self):
        for key in "{{ request.oldObject.metadata.annotations.team }}", "{{ request.userInfo.username }}":
            policy = classic("p", validate=deny(key, "NotEquals", TEAM) | {"allowExistingViolations": False})
            for form in self.forms_of(policy):
                verdicts = [self.admits([form], annotated(team=team), annotated(team="ann")) for team in ("ann", "*")]
                self.assertEqual(verdicts, [True, False], form)

    def test_a_wildcard_gets_no_exception(self):
        policy = classic("pinned", validate={"deny": {}})
        for condition in (TEAM, "AnyIn", ["storage"]), ("storage", "Equals", TEAM):
            exception = classic_exception(conditions=when(*condition))
            self.assertIn("wildcards-in-requests", self.differences(exception))
            self.write("classic.yaml", policy, exception)
            for documents in [policy, exception], [self.cli("convert classic.yaml", 0)]:
                verdicts = [self.admits(documents, annotated(team=team)) for team in ("storage", "*")]
                self.assertEqual(verdicts, [True, False], documents)

    def test_a_wildcard_that_accuses_the_request_still_matches(self):
        for policy in accusing("delete", "Equals", TEAM) + accusing(TEAM, "AnyIn", ["delete"]):
            self.assertFalse(self.admits([policy], annotated(team="*")), policy)
            self.assertNotIn("wildcards-in-requests", self.differences(policy))

    def test_a_wildcard_takes_only_one_branch_of_two_mutations(self):
        def marks(operator):
            policy = classic("p", preconditions=when(TEAM, operator, ["storage"]), mutate=MARK)
            return bool(self.patched_paths([policy], annotated(team="*")))

        self.assertEqual([marks("AnyIn"), marks("AnyNotIn")], [True, False])

    def test_a_wildcard_matches_digits(self):
        for value, denied, admitted in ("?*", ["1", "1Gi", "gpu"], [""]), ("1.*", ["1.20"], ["2.1"]):
            policy = classic("p", validate=deny(TEAM, "Equals", value))
            self.assertIn("wildcards-match-digits", self.differences(policy))
            for form in self.forms_of(policy):
                for team in denied + admitted:
                    self.assertEqual(self.admits([form], annotated(team=team)), team in admitted, (team, form))

    def test_quantities_and_accounts_keep_their_meaning(self):
        for form in self.forms_of(classic("p", validate=deny(TEAM, "Equals", "1Gi"))):
            self.assertEqual([self.admits([form], annotated(team=size)) for size in ("1024Mi", "1G")], [False, True])
        for form in self.forms_of(classic("p", validate=deny("1234", "NotEquals", TEAM))):
            self.assertEqual([self.admits([form], annotated(team=name)) for name in ("1234", "*")], [True, False])


class Limits(Admission):
    def test_an_unreadable_value_is_within_no_limit(self):
        for condition, within, unreadable in (
            ((LIFETIME, "GreaterThan", "8h"), "2h", "30d"),
            ((LIFETIME, "DurationGreaterThan", "8h"), "2h", "30d"),
            (("8h", "LessThan", LIFETIME), "2h", "30d"),
            ((LIFETIME, "GreaterThanOrEquals", "10Gi"), "1G", "500GB"),
        ):
            for policy in accusing(*condition):
                with self.subTest(policy):
                    self.assertIn("cannot be compared with", self.denial([policy], annotated(lifetime=unreadable)))
                    self.assertIn("unreadable-limits", self.differences(policy))
                    for form in self.forms_of(policy):
                        texts = within, "", "0", unreadable
                        verdicts = [self.admits([form], annotated(lifetime=text)) for text in texts]
                        self.assertEqual(verdicts, [True, True, True, False], form)

    def test_it_is_denied_under_ignore_and_hides_no_other_condition(self):
        limit = when(LIFETIME, "GreaterThan", "8h")["all"]
        for conditions in {"all": limit}, {"any": limit + when(TEAM, "Equals", "sales")["all"]}:
            policy = with_spec(classic("p", validate={"deny": {"conditions": conditions}}), failurePolicy="Ignore")
            self.assertFalse(self.admits([policy], annotated(lifetime="30d", team="sales")))

    def test_the_default_of_the_author_breaks_no_limit(self):
        policy = classic("p", validate=deny(LIFETIME.replace("''", "'none'"), "GreaterThan", "8h"))
        for form in self.forms_of(policy):
            self.assertEqual(
                [self.admits([form], one) for one in (annotated(), annotated(lifetime="1d"))], [True, False]
            )

    def test_other_comparisons_are_unchanged(self):
        for operator, limit, text in (
            ("GreaterThan", 3, "50%"),
            ("GreaterThan", "3", "50%"),
            ("LessThan", "1.25.0", "1.27"),
        ):
            policy = classic("p", validate=deny(LIFETIME, operator, limit))
            self.assertTrue(self.admits([policy], annotated(lifetime=text)), policy)
            self.assertNotIn("unreadable-limits", self.differences(policy))
        limit = when(LIFETIME, "GreaterThan", "8h")
        self.assertEqual(
            self.patched_paths([classic("p", preconditions=limit, mutate=MARK)], annotated(lifetime="30d")), []
        )
        exempting = [classic("pinned", validate={"deny": {}}), classic_exception(conditions=limit)]
        self.assertEqual([self.admits(exempting, annotated(lifetime=text)) for text in ("9h", "30d")], [True, False])


class StoredLists(Admission):
    DAMAGED = stored(), stored(allowed='{"storage": true}'), stored(allowed='[["storage"]]')

    def test_nothing_is_on_a_damaged_list(self):
        item = annotated(team="storage")
        for operator in "AnyNotIn", "AllNotIn", "NotIn":
            for policy in accusing(TEAM, operator, LISTED, context=LISTS):
                with self.subTest(policy):
                    self.assertIn("emptied-lists", self.differences(policy))
                    for form in policy, with_spec(policy, failurePolicy="Ignore"), self.converted(policy):
                        self.assertTrue(self.admits([form, stored(allowed='["storage"]')], item), form)
                        self.assertEqual([one for one in self.DAMAGED if self.admits([form, one], item)], [], form)
                    self.assertIn("missing or unreadable", self.denial([policy, stored()], item))

    def test_an_emptied_list_of_exemptions_denies_no_compliant_pod(self):
        exempt = when("{{ request.namespace }}", "AnyNotIn", LISTED)
        policy = classic(
            "p", context=LISTS, preconditions=exempt, validate={"pattern": {"spec": {"=(hostPID)": False}}}
        )
        for form in policy, self.converted(policy):
            verdicts = [self.admits([form, stored()], in_shop(pod(hostPID=host))) for host in (False, True)]
            self.assertEqual(verdicts, [True, False], form)

    def test_a_list_is_followed_through_variables_and_calls(self):
        copy = {"name": "copy", "variable": {"jmesPath": "lists.data"}}
        call = {"name": "copy", "apiCall": {"urlPath": "/api/v1/namespaces/shop/configmaps/lists", "jmesPath": "data"}}
        for context in [*LISTS, copy], [call]:
            policy = classic("p", context=context, validate=deny(TEAM, "AnyNotIn", "{{ copy.allowed }}"))
            verdicts = [self.admits([policy, stored(allowed=text)], annotated(team="a")) for text in ('["a"]', "{}")]
            self.assertEqual(verdicts, [True, False], context)

    def test_a_default_decides_for_itself(self):
        for default in "'*'", '""':
            policy = classic(
                "p", context=LISTS, validate=deny(TEAM, "AnyNotIn", f"{{{{ lists.data.allowed || {default} }}}}")
            )
            for form in policy, self.converted(policy):
                self.assertTrue(self.admits([form, stored()], annotated(team="sales")), form)

    def test_other_lists_are_unchanged(self):
        item, unlisted = annotated(team="sales"), when(TEAM, "AnyNotIn", LISTED)
        self.assertTrue(
            self.admits([classic("p", context=LISTS, validate=deny(TEAM, "AnyIn", LISTED)), stored()], item)
        )
        marking = classic("p", context=LISTS, preconditions=unlisted, mutate=MARK)
        self.assertEqual(self.patched_paths([marking, stored()], item), [])
        exempting = [classic("pinned", context=LISTS, validate={"deny": {}}), classic_exception(conditions=unlisted)]
        self.assertEqual(
            [self.admits([*exempting, one], item) for one in (stored(allowed="[]"), stored())], [True, False]
        )

    def test_a_large_number_is_found_in_a_parsed_list(self):
        listed, flattened = (
            classic("p", context=LISTS, validate=deny("{{ request.object.spec.priority }}", "AnyIn", value))
            for value in (LISTED, "{{ parse_json(lists.data.allowed)[] }}")
        )
        # `[]` forgives a text that is not JSON, but CEL does not. So `convert` declines that policy, unless its search
        # is too short to meet such a text.
        self.write("flattened.yaml", flattened)
        self.cli("convert flattened.yaml", 1, "the conversion differs from the original")
        for form in listed, self.converted(listed), flattened, self.converted(flattened, "--max-objects 1"):
            documents = [form, stored(allowed="[1, 1000680000]")]
            verdicts = [self.admits(documents, in_shop(pod(priority=number))) for number in (2, 1000680000)]
            self.assertEqual(verdicts, [True, False], form)

    def test_a_text_with_numbers_is_that_list(self):
        def serving(port):
            return in_shop(obj("v1", "Service", "web", spec={"ports": [{"port": port}]}))

        for key in "{{ request.object.spec.ports[].port }}", "{{ request.object.spec.ports[0].port }}":
            for text in "[80, 443]", '[80, "443"]':
                for operator, verdicts in ("AnyNotIn", [True, True, False]), ("AnyIn", [False, False, True]):
                    for value, context, data in (text, [], []), (LISTED, LISTS, [stored(allowed=text)]):
                        policy = classic("p", "Service", context=context, validate=deny(key, operator, value))
                        self.assertIn("lists-of-numbers", self.differences(policy))
                        for form in policy, self.converted(policy):
                            found = [self.admits([form, *data], serving(port)) for port in (80, 443, 22)]
                            self.assertEqual(found, verdicts, (text, form))
