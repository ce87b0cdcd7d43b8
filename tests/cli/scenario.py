"""Fixtures for command-line tests: a temporary repository and object builders.

PORTCULLIS names the binary. PORTCULLIS_SEED and PORTCULLIS_ROUNDS control the property tests.
"""

import json
import os
import pathlib
import random
import shlex
import subprocess
import sys
import tempfile
from typing import Any

import yaml

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "harness"))
import quick_yaml  # noqa: F401
from checks import skip as skip
from tally import BINARY, use_installed_programs
from tally import ROOT as ROOT
from unit import Case

use_installed_programs()
SEED = int(os.environ.get("PORTCULLIS_SEED", "1"))
ROUNDS = int(os.environ.get("PORTCULLIS_ROUNDS", "3"))
POD_RULES = {
    "resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}]
}
Object = dict[str, Any]


def obj(api_version: str, kind: str, name: str, **fields: Any) -> Object:
    return {"apiVersion": api_version, "kind": kind, "metadata": {"name": name, **fields.pop("metadata", {})}, **fields}


def pod(name: str = "web", image: str = "app:1", **spec: Any) -> Object:
    return obj("v1", "Pod", name, spec={"containers": [{"name": "app", "image": image}], **spec})


def deployment(name: str = "web", image: str = "app:1", **spec: Any) -> Object:
    template = {"metadata": {"labels": {"app": "web"}}, "spec": pod(name, image)["spec"]}
    return obj(
        "apps/v1", "Deployment", name, spec={"selector": {"matchLabels": {"app": "web"}}, "template": template, **spec}
    )


def classic(name: str, kind: str = "Pod", **body: Any) -> Object:
    rule = {"name": "main", "match": {"any": [{"resources": {"kinds": [kind]}}]}, **body}
    return obj(
        "kyverno.io/v1",
        "ClusterPolicy",
        name,
        spec={"background": False, "validationFailureAction": "Enforce", "rules": [rule]},
    )


def validating(name: str, *expressions: str) -> Object:
    spec = {"matchConstraints": POD_RULES, "validations": [{"expression": text} for text in expressions]}
    return obj("policies.kyverno.io/v1", "ValidatingPolicy", name, spec=spec)


def native(name: str, *expressions: str) -> list[Object]:
    version = "admissionregistration.k8s.io/v1"
    return [
        obj(version, "ValidatingAdmissionPolicy", name, spec=validating(name, *expressions)["spec"]),
        obj(
            version, "ValidatingAdmissionPolicyBinding", name, spec={"policyName": name, "validationActions": ["Deny"]}
        ),
    ]


PINNED = classic("pinned", validate={"pattern": {"spec": {"containers": [{"image": "!*:latest"}]}}})


def dump(*documents: Any) -> str:
    return "---\n".join(
        d if isinstance(d, str) else yaml.safe_dump(json.loads(json.dumps(d)), sort_keys=False, width=999)
        for d in documents
    )


class Scenario(Case):
    def setUp(self) -> None:
        super().setUp()
        self.root = self.directory
        cache = tempfile.TemporaryDirectory(prefix="portcullis-cache-")
        self.addCleanup(cache.cleanup)
        os.environ["PORTCULLIS_CACHE_DIR"] = cache.name
        self.random = random.Random(f"{SEED} {self.id()}")

    def write(self, path: str, *documents: Any) -> None:
        super().write(path, dump(*documents))

    def read(self, path: str) -> str:
        return (self.root / path).read_text()

    def chart(self, path: str, *templates: Any, **values: Any) -> None:
        self.write(f"{path}/Chart.yaml", {"apiVersion": "v2", "name": "chart", "version": "1.0.0"})
        self.write(f"{path}/values.yaml", values)
        self.write(f"{path}/templates/all.yaml", *templates)

    def git(self, command: str) -> None:
        words = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *shlex.split(command)]
        subprocess.run(words, cwd=self.root, check=True, capture_output=True)

    def cli(self, command: str, status: int | None, *texts: str, absent: str = "\0", stdin: str = "") -> str:
        """Runs a command, checks its status and output, and returns its standard output."""
        done = subprocess.run(
            [BINARY, *shlex.split(command)],
            cwd=self.root,
            input=stdin,
            capture_output=True,
            text=True,
            timeout=600,
            check=False,
        )
        output = done.stdout + done.stderr
        context = f"\nseed {SEED}: {command}\n{done.stdout[-900:]}{done.stderr[-900:]}"
        self.assertIn(done.returncode, (0, 1) if status is None else (status,), context)
        self.assertEqual([text for text in texts if text not in output], [], context)
        self.assertFalse(absent in output, absent + context)
        return done.stdout

    def verdicts(self, command: str, status: int | None = None, stdin: str = "") -> list[tuple[str, str, str]]:
        results = json.loads(self.cli(command + " -o json", status, stdin=stdin))["results"]
        return sorted((row["policy"], row["resource"]["name"], row["result"]) for row in results)
