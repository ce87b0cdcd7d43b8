"""convert drops no field of a classic kind in silence. convert_fields.yaml says what happens to each field."""

import collections
import concurrent.futures
import functools
import json
import pathlib
import subprocess

from scenario import BINARY, Scenario, dump, obj

import yaml

DATA = yaml.safe_load(pathlib.Path(__file__).with_name("convert_fields.yaml").read_text())
KINDS = {
    "ClusterPolicy": "policy",
    "Policy": "policy",
    "PolicyException": "exception",
    "ClusterCleanupPolicy": "cleanup",
    "CleanupPolicy": "cleanup",
}
HEADS = {
    "policy": ("kyverno.io/v1", "ClusterPolicy", "p"),
    "exception": ("kyverno.io/v2", "PolicyException", "e"),
    "cleanup": ("kyverno.io/v2", "ClusterCleanupPolicy", "c"),
}
OUTCOMES = ("kept", "warned", "declined", "invalid", "ignored")
ENTRIES = [
    (f"{group['table']}.{name}", group, entry) for group in DATA["tables"] for name, entry in group["fields"].items()
]
Conversion = collections.namedtuple("Conversion", "status documents text")


def paths_in(schema, path):
    for name, field in schema.get("items", schema).get("properties", {}).items():
        yield f"{path}.{name}"
        yield from paths_in(field, f"{path}.{name}")


def below(table, paths):
    return {path.removeprefix(table) for path in paths if path.startswith(table + ".")}


def with_value(specs, path, value):
    """Returns a copy of the specs with the value at the path, which leads through the first item of each list."""
    specs = owner = json.loads(json.dumps(specs))  # a deep copy would keep the sharing of YAML aliases
    *steps, last = path.split(".")
    for step in steps:
        owner = owner.setdefault(step, {})
        owner = owner[0] if isinstance(owner, list) else owner
    owner[last] = value
    if value is None:
        del owner[last]
    return specs


@functools.cache
def convert(text, target):
    command = [BINARY, "convert", "-", "--to", target, "--verbose", "--max-objects", "1", "--threads", "1"]
    done = subprocess.run(command, input=text, capture_output=True, text=True, timeout=600, check=False)
    return Conversion(done.returncode, list(yaml.safe_load_all(done.stdout)), done.stdout + done.stderr)


def conversions(path, group, entry, target):
    """Converts the example without the entry's value, and with it."""
    setup = group | entry
    specs, table = DATA["examples"][setup["example"]], group["table"]
    edits = list(setup.get("in", {}).items())
    edits += [(table, setup["start"])] if "start" in setup else []
    edits += [(f"{table}.{name}", value) for name, value in setup.get("with", {}).items()]
    for place, value in edits:
        specs = with_value(specs, place, value)
    changed = with_value(specs, path, entry[stated(entry)])
    for name, value in entry.get("also", {}).items():
        changed = with_value(changed, f"{table}.{name}", value)
    return [
        convert(dump(*(obj(*HEADS[kind], spec=spec) for kind, spec in one.items())), target) for one in (specs, changed)
    ]


def stated(entry):
    (outcome,) = (name for name in OUTCOMES if name in entry)
    return outcome


def observed(before, after):
    if before.status != 0 or after.status not in (0, 1, 2):
        return "a faulty example"
    if after.status != 0:
        return "declined" if after.status == 1 else "invalid"
    if after.documents != before.documents:
        return "kept"
    return "ignored" if after.text == before.text else "warned"


class ConvertFields(Scenario):
    def fields(self):
        """Returns the path of each field that any version of a classic kind has."""
        paths = set()
        for crd in json.loads(self.cli("crds -o json", 0))["items"]:
            kind = crd["spec"]["names"]["kind"]
            if crd["spec"]["group"] == "kyverno.io" and kind != "GlobalContextEntry":  # CEL policies use it as it is
                for version in crd["spec"]["versions"]:
                    paths.update(paths_in(version["schema"]["openAPIV3Schema"]["properties"]["spec"], KINDS[kind]))
        return paths

    def tried(self, entries, target):
        with concurrent.futures.ThreadPoolExecutor(2) as pool:
            return list(zip(entries, pool.map(lambda one: conversions(*one, target), entries), strict=True))

    def test_each_field_has_an_entry_and_each_entry_a_field(self):
        fields, listed = self.fields(), {path for path, _, _ in ENTRIES}
        self.assertEqual(sorted(listed - fields), [], "convert_fields.yaml lists fields that do not exist")
        covered = listed | {path for path in fields if below(path, listed)}
        for path, _, entry in ENTRIES:
            if "like" in entry:
                self.assertTrue(below(entry["like"], listed), f"{path}: {entry['like']} has no entries")
                covered |= {path + rest for rest in below(entry["like"], fields)}
            elif stated(entry) == "declined":
                covered |= {path + rest for rest in below(path, fields)}
        self.assertEqual(sorted(fields - covered), [], "make convert keep or decline these, and list them")

    def test_convert_does_what_each_entry_says(self):
        for (path, _, entry), (before, after) in self.tried(ENTRIES, "kyverno"):
            with self.subTest(path):
                self.assertEqual(observed(before, after), stated(entry), f"\n{before.text}\n{after.text}")
                if stated(entry) == "ignored":
                    self.assertTrue(entry["because"])
                elif stated(entry) != "kept":
                    self.assertIn(entry["says"], after.text)
                    self.assertNotIn(entry["says"], before.text)

    def test_a_native_policy_loses_no_further_field(self):
        entries = [
            (path, group, entry)
            for path, group, entry in ENTRIES
            if (group | entry)["example"] in DATA["native"] and stated(entry) in ("kept", "warned", "declined")
        ]
        for (path, _, entry), (before, after) in self.tried(entries, "native"):
            with self.subTest(path):
                if before.status == after.status == 1 and "native policies make no lookups" in before.text:
                    continue
                expected = ("ignored",) if "native" in entry else ("kept", "warned", "declined")
                self.assertIn(observed(before, after), expected, f"\n{before.text}\n{after.text}")
