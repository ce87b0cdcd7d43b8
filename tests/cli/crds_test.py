"""`portcullis crds`: the chart has its output, the CRDs prune nothing, and they are interchangeable with Kyverno's."""

import json
import os
import pathlib
import subprocess

import pytest
from stage import BINARY, CACHE, ROOT, check

import yaml

PRESERVE = "x-kubernetes-preserve-unknown-fields"
UPSTREAM = pathlib.Path(os.environ.get("PORTCULLIS_CORPUS") or CACHE / "corpus") / "crds"


def nodes(schema, path):
    """Every node of a schema, by path."""
    found = {path: schema}
    for name, child in schema.get("properties", {}).items():
        found |= nodes(child, f"{path}.{name}")
    return found | (nodes(schema["items"], path + "[]") if "items" in schema else {})


def fields(crd):
    return {
        path: node
        for version in crd["versions"]
        for path, node in nodes(version["schema"]["openAPIV3Schema"]["properties"]["spec"], version["name"]).items()
    }


def identity(crd):
    versions = {v["name"]: (v["served"], v["storage"], v.get("subresources") or {}) for v in crd["versions"]}
    return crd["scope"], crd["names"] | {"categories": None}, versions


def accepts(ours, theirs):
    """Whether our node stores what Kyverno's stores, with the same default."""
    return (
        ours.get("type") in (None, theirs.get("type"))
        and ours.get("default") == theirs.get("default")
        and set(ours.get("required", [])) <= set(theirs.get("required", []))
        and ("enum" not in ours or set(ours["enum"]) >= set(theirs.get("enum", [None])))
    )


@pytest.fixture(scope="module")
def items():
    return json.loads(subprocess.check_output([BINARY, "crds", "-o", "json"]))["items"]


@pytest.fixture
def crds(items):
    return {item["metadata"]["name"]: item["spec"] for item in items}


def test_the_chart_has_the_output(items):
    text = subprocess.check_output([BINARY, "crds"], text=True)
    check(
        "the chart is current",
        text == (ROOT / "deploy/chart/policy-crds/crds.yaml").read_text(),
        "run: portcullis crds > deploy/chart/policy-crds/crds.yaml",
    )
    check("JSON and YAML agree", items == list(yaml.load_all(text, yaml.CSafeLoader)))
    check("each fits in the annotation of kubectl apply", all(len(json.dumps(item)) < 256 * 1024 for item in items))


def test_nothing_is_pruned(crds):
    for name, crd in crds.items():
        pruning = [
            path
            for version in crd["versions"]
            for path, node in nodes(version["schema"]["openAPIV3Schema"], "").items()
            if node.get("type", "object") == "object" and not node.get(PRESERVE) and "additionalProperties" not in node
        ]
        check(f"{name} prunes nothing", not pruning, pruning)


def test_they_can_replace_those_of_kyverno(crds):
    if not UPSTREAM.exists():
        pytest.skip("comparison with Kyverno's CRDs: PORTCULLIS_CORPUS has none")
    files = [
        file
        for group in ("kyverno", "policies.kyverno.io")
        for file in (UPSTREAM / group).glob("*.yaml")
        if "updaterequests" not in file.name
    ]
    upstream = {
        item["metadata"]["name"]: item["spec"]
        for item in (yaml.load(file.read_text(), yaml.CSafeLoader) for file in files)
    }
    check("the same kinds as Kyverno", crds.keys() == upstream.keys(), crds.keys() ^ upstream.keys())
    for name in sorted(crds.keys() & upstream.keys()):
        check(f"{name}: names and versions", identity(crds[name]) == identity(upstream[name]), identity(crds[name]))
        ours = fields(crds[name])
        different = [
            path for path, node in fields(upstream[name]).items() if path not in ours or not accepts(ours[path], node)
        ]
        check(f"{name}: fields and defaults", not different, different)
