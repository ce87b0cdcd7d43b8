"""With `portcullis/templates`, variables in a ConfigMap's values are filled in, and no other data is ever evaluated."""

import json

from policy_samples import SIGNED, SYNCHRONIZED, deny, with_spec
from scenario import ROUNDS, Scenario, classic, obj, validating

import yaml

NOTE = "request.object.metadata.annotations.note"
SETTINGS = {"name": "settings", "configMap": {"name": "settings", "namespace": "platform"}}
DATA = {
    "host": "{{ request.object.metadata.name }}.example.com",
    "url": "https://{{ settings.data.host }}/",
    "alias": "{{ settings.data.host }}",
    "with-dash": "{{ to_upper(request.namespace) }}",
    "port": "{{ request.object.spec.ports[0].port }}",
    "escaped": "\\{{ a }}",
    "shallow": "{{- settings.data.host }}",
    "reference": "$(HOME){{ request.namespace }}",
    "nested": "{{ request.object.metadata.{{ request.object.metadata.annotations.note }} }}",
}
# What Kyverno's CLI makes of each string.
CHAINED = {
    "a {{ settings.data.host }}": "a web.example.com",
    "a {{settings.data.url}}": "a https://web.example.com/",
    "a {{ settings.data.alias }}": "a web.example.com",
    'a {{ settings.data."with-dash" }}': "a SHOP",
    "{{ settings.data.host }}:{{ settings.data.port }}": "web.example.com:80",
    "a {{ settings.data.escaped }}": "a {{ a }}",
    "a {{ settings.data.shallow }}": "a " + DATA["host"],
    "a {{ settings.data.reference }}": "a $(HOME)shop",
    "a {{ settings.data.nested }}": "a web",
    "{{ to_upper('{{ settings.data.host }}') }}": "WEB.EXAMPLE.COM",
    "a {{- settings.data.host }}": "a " + DATA["host"],
    "{{ settings.data.host }}": DATA["host"],
}


def service(note="name"):
    metadata = {"namespace": "shop", "annotations": {"note": note}}
    return obj("v1", "Service", "web", metadata=metadata, spec={"ports": [{"port": 80}]})


def config_map(name, data):
    return obj("v1", "ConfigMap", name, metadata={"namespace": "platform"}, data=data)


def listing(names, policy):
    return policy | {"metadata": {"name": "p", "annotations": {"portcullis/templates": names}}}


def templated(*entries, **body):
    return listing("settings", classic("p", "Service", context=[SETTINGS, *entries], **body))


def annotating(text, *entries):
    return templated(*entries, mutate={"patchStrategicMerge": {"metadata": {"annotations": {"out": text}}}})


def variable(name, **source):
    return {"name": name, "variable": source}


class Templates(Scenario):
    def evaluate(self, policy, data=DATA, subject=None, more=()):
        """The only result, and the annotation `out` of the mutated object."""
        self.write("p.yaml", policy, config_map("settings", data), *more)
        self.write("r.yaml", subject or service())
        self.write("out.yaml", {})
        (result,) = json.loads(self.cli("apply p.yaml -r r.yaml -o json --output-file out.yaml", None))["results"]
        mutated = next(yaml.safe_load_all(self.read("out.yaml")), None) or {}
        return result, mutated.get("metadata", {}).get("annotations", {}).get("out")


class Substitution(Templates):
    def test_patches_and_messages(self):
        for text, expected in CHAINED.items():
            with self.subTest(text):
                self.assertEqual(self.evaluate(annotating(text))[1], expected)
                self.assertEqual(
                    self.evaluate(templated(validate={"message": text, "deny": {}}))[0]["message"], expected
                )

    def test_patterns_and_conditions(self):
        text = "{{ settings.data.url }}a"
        for check in (
            {"pattern": {"metadata": {"annotations": {"note": text}}}},
            deny("{{ " + NOTE + " }}", "NotEquals", text),
        ):
            for note, expected in (("https://web.example.com/a", "pass"), (DATA["url"] + "a", "fail")):
                self.assertEqual(self.evaluate(templated(validate=check), subject=service(note))[0]["result"], expected)

    def test_a_json_patch_is_a_longer_string(self):
        patch = '- {op: add, path: /metadata/annotations/out, value: "{{ settings.data.host }}"}'
        self.assertEqual(self.evaluate(templated(mutate={"patchesJson6902": patch}))[1], "web.example.com")

    def test_a_template_sees_what_its_user_sees(self):
        loop = {
            "list": "request.object.spec.ports",
            "context": [SETTINGS, variable("later", value="x")],
            "patchStrategicMerge": {"metadata": {"annotations": {"out": "a{{ settings.data.t }}"}}},
        }
        policy = listing("settings", classic("p", "Service", mutate={"foreach": [loop]}))
        self.assertEqual(self.evaluate(policy, {"t": "{{ element.port }}{{ later }}"})[1], "a80x")

    def test_other_expressions_give_text(self):
        for text in (
            "settings.data.host || 'b'",
            "settings.data.{{ key }}",
            "to_string(settings.data.host)",
            "copy.data.host",
            "again.data.host",
        ):
            entries = (
                variable("key", value="host"),
                variable("copy", jmesPath="settings"),
                SETTINGS | {"name": "again"},
            )
            self.assertEqual(self.evaluate(annotating("a {{ " + text + " }}", *entries))[1], "a " + DATA["host"], text)

    def test_nothing_changes_without_the_annotation(self):
        policy = annotating("a {{ settings.data.host }}") | {"metadata": {"name": "p"}}
        self.assertEqual(self.evaluate(policy)[1], "a " + DATA["host"])

    def test_a_values_file_can_give_the_template(self):
        self.write("p.yaml", templated(validate=deny("a {{ settings.data.host }}", "NotEquals", "a web.example.com")))
        self.write("r.yaml", service())
        values = {
            "policies": [{"name": "p", "rules": [{"name": "main", "values": {"settings.data.host": DATA["host"]}}]}]
        }
        result = {"policy": "p", "rule": "main", "kind": "Service", "resources": ["web"], "result": "pass"}
        self.write(
            "kyverno-test.yaml",
            obj(
                "cli.kyverno.io/v1alpha1",
                "Test",
                "t",
                policies=["p.yaml"],
                resources=["r.yaml"],
                values=values,
                results=[result],
            ),
        )
        self.cli("test .", 0)

    def test_an_error_names_the_key(self):
        def chain(length, width=1, end="{{ '' }}"):
            return {f"k{at}": f"{{{{ settings.data.k{at + 1} }}}}" * width for at in range(length)} | {
                f"k{length}": end
            }

        policy = annotating("a{{ settings.data.k0 }}")
        self.assertEqual(self.evaluate(policy, chain(15))[1], "a")
        for data, message in (
            ({"k0": "{{ settings.data.k0 }}"}, "k0: it uses itself"),
            (chain(1, end='{{ settings.data."k0" }}'), "it uses itself through settings.data.k1"),
            (chain(16), "k16: templates are nested more than 16 levels deep"),
            (chain(12, 10), "more than 1000 templates"),
            (chain(2, 20, "x" * 5000), "k0: its result is longer than 1 MiB"),
            (chain(2, 20, "{{ '' " + " " * 5000 + "}}"), "k2: one variable uses more than 1 MiB of templates"),
            (chain(1, end="{{ nothing }}"), "k1: failed to resolve nothing"),
            ({"k0": "{{ a..b }}"}, "k0: failed to resolve a..b"),
        ):
            result, out = self.evaluate(policy, data)
            self.assertEqual((result["result"], out), ("error", None))
            self.assertIn("in the template settings.data.", result["message"])
            self.assertIn(message, result["message"])


class Injection(Templates):
    """The data of a request or a lookup travels along a drawn path. It names `vault.data.key`, whose value must never appear."""

    PAYLOADS = (
        "{{ vault.data.key }}",
        "vault.data.key",
        "x' && vault.data.key || '",
        "`null` || vault.data.key",
        "{{ settings.data.leak }}",
    )

    def draw_path(self, source):
        data, entries = {"empty": "", "leak": "{{ vault.data.key }}", "t": "{{ " + source + " }}"}, []
        # `{{ settings.data.empty }}` makes a string longer without changing its result.
        text = "{{ settings.data.t }}{{ settings.data.empty }}"
        for step in range(self.random.randint(0, 4)):
            name = f"s{step}"
            how = self.random.choice(["template", "value", "map", "default", "query", "indirect", "quoted", "bare"])
            if how == "template":
                data[name], text = text, f"{{{{ settings.data.{name} }}}}{{{{ settings.data.empty }}}}"
            elif how == "map":
                entries.append(variable(name, value={"data": {"t": text}}))
                text = f"{{{{ {name}.data.t }}}}{{{{ settings.data.empty }}}}"
            elif how in ("default", "query"):
                entries.append(
                    variable(name, jmesPath="request.nothing", default=text)
                    if how == "default"
                    else variable(name, jmesPath=text)
                )
                text = f"{{{{ {name} }}}}"
            else:
                entries += [variable(name, value=text), variable(name + "name", value=name)]
                form = {
                    "value": "{{ N }}",
                    "indirect": "{{ request.operation && {{ Nname }} }}",
                    "quoted": "{{ request.operation && '{{ N }}' }}",
                    "bare": "{{ request.operation && {{ N }} }}",
                }
                text = form[how].replace("N", name)
        entries.append(variable("last", value=text))
        return self.random.choice(["a" + text, "a{{ last }}", "a{{ request.operation && {{ last }} }}"]), data, entries

    def travel(self, text, data, entries, payload):
        lookups = {"vault": {"key": "LEAKED"}, "other": {"note": payload}}
        reads = [{"name": name, "configMap": {"name": name, "namespace": "platform"}} for name in lookups]
        return self.evaluate(
            annotating(text, *reads, *entries), data, service(payload), [config_map(*item) for item in lookups.items()]
        )

    def test_data_is_never_evaluated(self):
        self.assertEqual(self.travel("a{{ settings.data.t }}", {"t": self.PAYLOADS[0]}, [], "")[1], "aLEAKED")
        arrived = 0
        for _ in range(40 * ROUNDS):
            path, payload = (
                self.draw_path(self.random.choice([NOTE, "other.data.note"])),
                self.random.choice(self.PAYLOADS),
            )
            result, out = self.travel(*path, payload)
            self.assertNotIn("LEAKED", json.dumps([result, out]), (path, payload))
            arrived += out == "a" + payload
        self.assertGreater(arrived, 5 * ROUNDS)

    def test_data_is_no_part_of_an_expression(self):
        indirect = [variable("path", value=NOTE), variable("note", jmesPath="{{ path }}")]
        for text, template, entries in (
            ("a{{ request.operation && {{ settings.data.t }} }}", "vault.data.key", []),
            ("a{{ settings.data.t }}", "{{ request.operation && {{ other.data.note }} }}", []),
            ("a{{ request.operation && {{ note }} }}", "", indirect),
            ("a{{ request.operation && {{ request.operation && {{ path }} }} }}", "", indirect),
        ):
            result, _ = self.travel(text, {"t": template}, entries, "vault.data.key")
            self.assertIn("cannot be used as an expression", result["message"], text)


class OtherCommands(Templates):
    POLICY = templated(validate=deny("a{{ settings.data.t }}", "NotEquals", "agood"))
    READS_NOTE = {"t": "{{ " + NOTE + " }}"}

    def test_unusable_entries_are_refused(self):
        def reading(**place):
            return listing(
                "settings",
                classic("p", context=[SETTINGS | {"configMap": SETTINGS["configMap"] | place}], validate={"deny": {}}),
            )

        target = {"apiVersion": "v1", "kind": "ConfigMap", "name": "a", "namespace": "a"}
        cleanup = {
            "schedule": "0 0 * * *",
            "context": [SETTINGS],
            "match": {"any": [{"resources": {"kinds": ["Pod"]}}]},
        }
        for policy, message in (
            (reading(name="{{ request.name }}"), "literal name and namespace"),
            (reading(namespace="a-{{ request.namespace }}"), "literal name and namespace"),
            (listing("settings, setings", self.POLICY), 'did you mean "settings"'),
            (templated(variable("settings", jmesPath="request.object"), validate={"deny": {}}), "not a configMap"),
            (templated(generate=SYNCHRONIZED), "only validate rules"),
            (
                templated(mutate={"targets": [target], "patchStrategicMerge": {"data": {"a": "b"}}}),
                "only validate rules",
            ),
            (
                listing("settings", with_spec(SIGNED, rules=[SIGNED["spec"]["rules"][0] | {"context": [SETTINGS]}])),
                "only validate rules",
            ),
            (
                listing("settings", obj("kyverno.io/v2", "ClusterCleanupPolicy", "p", spec=cleanup)),
                "only validate rules",
            ),
        ):
            self.write("p.yaml", policy)
            self.cli("check p.yaml", 2, "p.yaml:6:", "portcullis/templates", message)
        self.write("p.yaml", listing("settings", validating("p", "true")))
        self.cli("check p.yaml --strict", 1, "has no effect")

    def test_a_baseline_notices_any_field(self):
        self.evaluate(self.POLICY, self.READS_NOTE, service("bad"))
        command = "apply p.yaml -r r.yaml --baseline baseline.json"
        self.cli(command + " --update-baseline", 0)
        self.cli(command, 0)
        self.write("r.yaml", service("worse"))
        self.cli(command, 1)

    def test_the_post_renderer_assumes_no_namespace(self):
        template = {"t": "{{ request.namespace == 'live' }}"}
        self.write("p.yaml", annotating("a{{ settings.data.t }}"), config_map("settings", template))
        self.write("r.yaml", service() | {"metadata": {"name": "web"}})
        self.cli("apply p.yaml --post-renderer", 2, "the result depends on the namespace", stdin=self.read("r.yaml"))

    def test_convert_and_the_search_decline(self):
        self.evaluate(self.POLICY, self.READS_NOTE)
        self.cli("convert p.yaml", 1, "cannot fill in the templates")
        self.write("q.yaml", self.POLICY, config_map("settings", {"t": "{{ request.object.spec.externalName }}"}))
        self.cli("diff p.yaml q.yaml --search", None, "what the templates of ClusterPolicy p read")

    def test_explain_shows_the_filled_value(self):
        self.evaluate(annotating("a {{ settings.data.url }}"))
        self.assertRegex(
            self.cli("explain p.yaml -r r.yaml", 0), r'settings.data.url }}\s+= "https://web.example.com/"'
        )

    def test_migrate_check_offers_the_annotation_until_it_is_there(self):
        for metadata, is_offered in (({"name": "p"}, True), (self.POLICY["metadata"], False)):
            self.write("p.yaml", self.POLICY | {"metadata": metadata}, config_map("settings", self.READS_NOTE))
            text = " ".join(self.cli("migrate check p.yaml", None).split())
            self.assertEqual(
                "portcullis/templates. Whoever can edit the ConfigMap can then read" in text, is_offered, text
            )

    def test_migrate_check_goes_on_warning_of_a_template_that_stays_text(self):
        for text, entries, findings in (
            ("settings.data.t", [], 0),
            ("settings.data.fixed || 'b'", [], 0),
            ("settings.data.t || 'b'", [], 1),
            ('settings.data."{{ request.name }}"', [], 1),
            ("copy", [variable("copy", jmesPath="settings.data.t")], 1),
            ("copy", [variable("copy", value="{{ settings.data.t }}")], 1),
        ):
            policy = templated(*entries, validate=deny("a{{ " + text + " }}", "Equals", "a"))
            self.write("p.yaml", policy, config_map("settings", self.READS_NOTE | {"fixed": "a"}))
            self.assertEqual(
                self.cli("migrate check p.yaml -q", None).count("ConfigMap platform/settings"), findings, text
            )
