"""`apply` gives each kind of policy the `namespaceObject` that a cluster gives it for a new Namespace."""

import json
import pathlib
import subprocess
import tempfile

import stage
from framework.objects import CEL, grant, mutating, rules, thing, validating
from stage import check

from controllers.cases.common import becomes, data_of, start, stored

SEES = "namespaceObject != null && namespaceObject.metadata.labels.team == 'blue'"
CONDITIONS = [{"name": "sees", "expression": SEES}]
BLUE = rules("namespaces") | {"namespaceSelector": {"matchLabels": {"team": "blue"}}}


def applied(policy, *objects):
    """Returns the text that `apply` prints. The first object is the manifest, and the others exist already."""
    with tempfile.TemporaryDirectory() as directory:
        for name, documents in ("p", [policy]), ("r", objects[:1]), ("t", objects[1:]):
            pathlib.Path(directory, name + ".yaml").write_text("\n---\n".join(map(json.dumps, documents)))
        words = [
            stage.BINARY,
            "apply",
            "p.yaml",
            "-r",
            "r.yaml",
            *(["--target-resource=t.yaml"] if objects[1:] else []),
        ]
        return subprocess.run(words, cwd=directory, capture_output=True, text=True, check=False).stdout


def test_namespace_object_at_admission(site, ns):
    space = thing("Namespace", ns + "-new", labels={"team": "blue"})
    patch = f"Object{{metadata: Object.metadata{{labels: {{'seen': {SEES} ? 'itself' : 'nothing'}}}}}}"
    labels, denies = mutating("labels", patch, match=BLUE), validating("denies", SEES, match=BLUE)
    start(site)
    site.enact(labels)
    site.put(space)
    check("a cluster mutates without it", stored(site, space)["metadata"]["labels"].get("seen") == "nothing")
    check("... and so does apply", '"nothing"' in applied(labels, space))
    site.enact(denies)
    site.expect(
        "a cluster validates without it", thing("Namespace", ns + "-next", labels={"team": "blue"}), "denies says no"
    )
    check("... and so does apply", "denies says no" in applied(denies, space))

    def scanned():
        reports = site.api.req("GET", "/apis/wgpolicyk8s.io/v1alpha2/clusterpolicyreports")[2]["items"]
        return [row["result"] for report in reports for row in report["results"] if row["policy"] == "denies"]

    becomes("a scan sees it", scanned, ["pass"])
    check("... and so does apply to an export", "pass: 1, fail: 0" in applied(denies, stored(site, space)))


def test_namespace_object_after_admission(site, ns):
    space = thing("Namespace", ns + "-new", labels={"team": "blue"})
    target = thing("ConfigMap", "target", ns, data={"v": "1"})
    made = "{'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({'name': 'made'})}"
    generate = [{"expression": f"generator.Apply('{ns}', {SEES} ? [{made}] : [])"}]
    generates = thing(
        "GeneratingPolicy", "generates", version=CEL, spec={"matchConstraints": BLUE, "generate": generate}
    )
    changes = mutating(
        "changes",
        "[JSONPatch{op: 'add', path: '/data/v', value: '2'}]",
        match=BLUE,
        matchConditions=CONDITIONS,
        evaluation={"mutateExisting": {"enabled": True}},
        targetMatchConstraints={"resourceRules": [rules()["resourceRules"][0] | {"resourceNames": ["target"]}]},
    )
    schedule = {"schedule": "* * * * * * *", "matchConstraints": BLUE, "conditions": CONDITIONS}
    deletes = thing("DeletingPolicy", "deletes", version=CEL, spec=schedule)
    site.put(target, *grant("namespaces", "", "namespaces", "delete"))
    start(site)
    site.enact(generates, changes)
    site.put(space)
    becomes("a cluster generates with it", lambda: data_of(site, "made", ns), {})
    check("... and so does apply", f"ConfigMap/{ns}/made" in applied(generates, space))
    becomes("a cluster mutates an existing object with it", lambda: data_of(site, "target", ns), {"v": "2"})
    check("... and so does apply", f"ConfigMap/{ns}/target" in applied(changes, space, target))
    site.put(deletes)
    becomes("a cluster deletes with it", lambda: "deletionTimestamp" in stored(site, space)["metadata"], True)
    check("... and so does apply", "would delete Namespace" in applied(deletes, space))
