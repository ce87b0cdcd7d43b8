"""The recorded cases of tests/data/images, through `apply --registry` and a real registry."""

import base64
import json
import os
import re
from unittest import mock

import pytest
from registries import PASSWORD, USER, Front, docker_config, recorded, running_registry
from scenario import Scenario, classic, dump

# Reports the object as later policies see it.
WITNESS = classic(
    "witness", "*", validate={"message": "OBJECT {{ base64_encode(to_string(request.object)) }}", "deny": {}}
)


def images_in(value):
    if isinstance(value, dict):
        return [value["image"]] if "image" in value else images_in([value[key] for key in sorted(value)])
    return [image for item in value for image in images_in(item)] if isinstance(value, list) else []


class Cases(Scenario):
    def log_in(self, kind, host):
        self.write(
            "docker-credential-cases",
            f"#!/bin/sh\n[ \"$1 $(cat)\" = 'get {host}' ] && echo '{json.dumps({'Username': USER, 'Secret': PASSWORD})}'\n",
        )
        (self.root / "docker-credential-cases").chmod(0o755)
        configs = {None: {}, "helper": {"credHelpers": {host: "cases"}}, "wrong": docker_config(host, "wrong")}
        self.write("config.json", json.dumps(configs.get(kind, docker_config(host))))

    def check(self, case):
        front = self.enterContext(Front(registry, *case.get("registry", [])))
        self.log_in(case.get("credentials"), front.address)
        trust = {} if "untrusted" in front.traits else {"SSL_CERT_FILE": str(registry.certificate)}
        self.enterContext(
            mock.patch.dict(os.environ, trust, DOCKER_CONFIG=str(self.root), PATH=f"{self.root}:{os.environ['PATH']}")
        )
        case = json.loads(json.dumps(case).replace("REGISTRY", front.address))
        self.write("policy.yaml", *case["policy"], WITNESS)
        output = self.cli(
            "apply policy.yaml -r - --registry -o json", None, absent=PASSWORD, stdin=dump(*case["resource"])
        )
        rows = [row for row in json.loads(output)["results"] if row["policy"] != "witness"]
        shown = {
            name: json.loads(base64.b64decode(text)) for name, text in re.findall(r"(OBJECT|DATA) ([\w+/=]+)", output)
        }
        expect = case["expect"]
        worst = min((row["result"] for row in rows), key=["error", "fail", "warn", "pass", "skip"].index)
        self.assertIn(worst, expect.pop("verdict").split("|"), rows)
        self.assertIn(expect.pop("message", ""), "\n".join(row.get("message", "") for row in rows))
        annotation = shown["OBJECT"]["metadata"].get("annotations", {}).get("kyverno.io/verify-images", "null")
        seen = {
            "images": images_in(shown["OBJECT"]),
            "annotation": json.loads(annotation),
            "data": shown.get("DATA"),
            "asks": front.connections > 0,
        }
        self.assertEqual({name: seen[name] for name in expect}, expect)


for recording in recorded("cases"):
    setattr(Cases, "test_" + recording["name"].replace("-", "_"), lambda self, case=recording: self.check(case))


@pytest.fixture(scope="module", autouse=True)
def registry_with_images():
    global registry
    with running_registry() as registry:
        registry.load_recorded()
        yield
