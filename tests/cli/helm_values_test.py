"""Helm reads all the values that a cluster would get, and a schema that is not applied is reported."""

import json
import shutil

from gitops_test import application, release
from scenario import Scenario, dump, obj

APPLY = "apply --pss baseline -r . --render --strict"
POD = """apiVersion: v1
kind: Pod
metadata: {name: app, annotations: {notes: {{ .Values.notes | default "" | b64enc | quote }}}}
spec:
  hostPID: {{ .Values.hostPID | default false }}
  containers: [{name: app, image: "example.com/app:1"}]
"""
REMOTE = {"$ref": "http://127.0.0.1:1/definitions.json"}
SKIPPED = "values.schema.json was not applied"


def one_line(size):
    """Returns values that set hostPID, as one line of this size without a newline."""
    short = json.dumps({"hostPID": True, "notes": ""}, separators=(",", ":"))
    return short.replace('""', '"' + "x" * (size - len(short)) + '"')


def installing(**spec):
    source = {"chart": "./chart", "sourceRef": {"kind": "GitRepository", "name": "home"}} | spec.pop("source", {})
    return release(**spec | {"chart": {"spec": source}})


class Charts(Scenario):
    def setUp(self):
        super().setUp()
        self.git("init -q -b main")
        self.chart("chart", POD)


class Values(Charts):
    def test_a_last_line_of_4096_bytes_counts(self):
        line = one_line(4096)
        self.write("chart/more.yaml", line)
        for deployer in (
            installing(values=json.loads(line)),
            installing(source={"valuesFiles": ["chart/more.yaml"]}),
            application(path="chart", helm={"valuesObject": json.loads(line)}),
            application(path="chart", helm={"values": line}),
            application(path="chart", helm={"valueFiles": ["more.yaml"]}),
        ):
            self.write("cluster/app.yaml", deployer)
            self.cli(APPLY, 1, "hostPID")
        (self.root / "cluster/app.yaml").unlink()
        self.cli(APPLY + " --helm-values chart/more.yaml", 1, "hostPID")

    def test_so_does_that_of_a_chart_or_subchart(self):
        self.write("chart/values.yaml", one_line(8192))
        self.cli(APPLY, 1, "hostPID")
        self.chart("parent", dump(obj("v1", "ConfigMap", "own")))
        shutil.move(self.root / "chart", self.root / "parent/charts/chart")
        self.cli(APPLY, 1, "hostPID")

    def test_every_character_arrives(self):
        self.write(
            "chart/templates/all.yaml",
            POD.replace(".Values.hostPID | default false", 'eq .Values.notes "a\\x7f\\u0085\\u2028b"'),
        )
        self.write("cluster/app.yaml", installing(values={"notes": "a\x7f\x85\u2028b"}))
        self.cli(APPLY, 1, "hostPID")

    def test_every_type_arrives(self):
        texts = ["yes", "n", "1e3", "0x10", "010", "1_000", "1:30", "2026-01-01", "~", "", "<<", "=", " a\n", "a\n\n"]
        values = {"texts": texts, "on": {"<<": "a", "1": None}, "numbers": [1, 1.5, -7], "empty": [{}, []]}
        same = f"eq (toJson .Values.all) (toJson (fromJson {json.dumps(json.dumps(values))}))"
        self.write("chart/templates/all.yaml", POD.replace(".Values.hostPID | default false", same))
        self.write("cluster/app.json", json.dumps(application(path="chart", helm={"valuesObject": {"all": values}})))
        self.cli(APPLY, 1, "hostPID")


class Schemas(Charts):
    def test_a_schema_that_refers_to_a_url_is_reported(self):
        for schema in {"properties": {"probe": REMOTE}}, {"$schema": REMOTE["$ref"]}:
            self.write("chart/values.schema.json", json.dumps(schema))
            self.write("cluster/app.yaml", installing())
            for flags in "", " --fetch-charts":
                self.cli(APPLY + flags, 3, SKIPPED, "fail: 0")
            self.cli(APPLY + " --accept releases", 0)
            self.write("cluster/app.yaml", installing(install={"disableSchemaValidation": True}))
            self.cli(APPLY, 0, absent=SKIPPED)

    def test_its_objects_are_still_checked(self):
        self.write("chart/values.schema.json", json.dumps({"properties": {"probe": REMOTE}}))
        self.write("cluster/app.yaml", installing(values={"hostPID": True}))
        self.cli(APPLY, 1, "hostPID", SKIPPED)
