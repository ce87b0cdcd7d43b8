"""Every line of tests/data/compatibility/interface.txt, which the last release printed, holds for the binary named by PORTCULLIS.

Additions and reworded messages are allowed. Run as a script, it prints that file for this binary.
"""

import contextlib
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

from script import BINARY, ROOT, check, work
from serving import Server, free_port

import yaml

DATA = ROOT / "tests/data/compatibility"
EXPECTED = (DATA / "interface.txt").read_text().splitlines()
# Each deliberate break since that release maps the start of the lines that no longer hold to words from its step in docs/upgrading.md.
BREAKS = {"route POST /admit/routed/": "`/admit/routed`"}
INPUTS = "--no-config policies -r manifests"
COMMANDS = {
    "configured": "apply --show-ignored",
    "baseline-v2": "apply --no-config policies -r manifests --baseline baseline-e01b004.yaml -o json",
    "baseline-values": "apply --no-config policies -r manifests --baseline baseline-9917581.yaml -o json",
    **{
        f"baseline-{release}": f"apply {INPUTS} -r invalid-pod.yaml --pss restricted --validate strict --baseline baseline-{release}.yaml -o json"
        for release in ("36bc84c", "0c468b4", "44ec7724", "db249e9d", "2dc71baf")
    },
    "cluster-version": "apply --config portcullis-0c468b4.yaml -o json",
    "validate": "validate --no-config invalid-pod.yaml -o json",
    "values": "apply --config with-values.yaml -o json",
    "rendering": "apply --config portcullis-9917581.yaml -o json",
    "environments": "apply --config portcullis-44ec7724.yaml -o json",
    "environment-policies": "apply --config portcullis-7b8d3a26.yaml -o json",
    "pods": "apply --config pods-0fccfecf/portcullis.yaml -o json",
    "baseline-pods": "apply --config pods-0fccfecf/portcullis.yaml --strict --baseline pods-0fccfecf/baseline.yaml -o json",
    "inputs": f"apply {INPUTS} -v -o json",
    "cel": "cel eval 1+1 -o json",
    "jp": "jp query --input user.yaml userInfo.username -o json",
    "migrate": "migrate check policies -o json",
    "autogen": "autogen policies -o json",
    "apply": f"apply {INPUTS} -o json",
    "sarif": f"apply {INPUTS} --pss restricted -o sarif",
    "explain": f"explain {INPUTS} -o json",
    "diff": f"diff lenient.yaml {INPUTS} -o json",
    "check": "check invalid.yaml -o json",
    "test": "test . -o json",
    "route": "webhooks route webhooks.yaml --requests manifests -o json",
    "webhooks": "webhooks check webhooks.yaml -o json",
    "coverage": "test . --coverage -o json",
    "gaps": "test gaps-d36710a6 -f cases.yaml --gaps -o json",
    "gaps-not-tried": "test . --gaps -o json",
    "version": "version -o json",
    "search": "diff lenient.yaml policies --no-config --search -o json",
}
# Which objects `diff --search` and `test --gaps` find may change, so only the names of the other fields are held.
FOUND = re.compile(r"\.(object|oldObject|namespace|userInfo|cluster|objections|effects)\b.*| \S+$")
SEARCHES = {"search", "gaps", "gaps-not-tried"}
# Fields whose values programs compare. Of all others only the type is held.
EXACT = re.compile(
    r"\.(apiVersion|kind|name|policy|rule|ruleId|result|level|allowed|patch|uid|summary\.(fail|error|skip)|\w*[fF]ingerprints\..*)$"
)
POST = [
    "/admit",
    "/admit/validate",
    "/admit/validate/fail",
    "/admit/validate/ignore",
    "/admit/validate/fail/tag",
    "/admit/mutate",
    "/admit/mutate/fail",
    "/admit/mutate/ignore",
    "/validate",
    "/validate/fail",
    "/validate/ignore",
    "/mutate",
    "/mutate/fail",
    "/mutate/ignore",
    "/vpol/tag",
    "/admit/validate/fail/route.a.any.full/tag",
    "/admit/routed/validate/fail/route.a.any.full",
    "/admit/routed/mutate/fail/route.a.any.full",
    "/verifyttl",
    "/protect-generation-labels",
    "/protect-generation-labels-namespaced",
]
POST_POLICY = ["/policyvalidate", "/policyvalidate/detailed"]
GET = ["/livez", "/readyz", "/readyz?verbose", "/health/liveness", "/health/readiness", "/metrics"]
# A metric that has only its name on its line needs a cluster. tests/e2e/admission/cases/released.py reads those from a replica.
CLUSTER_METRICS = {line for line in EXPECTED if re.fullmatch(r"metric \w+", line)}


def run(*arguments):
    return subprocess.run([BINARY, *arguments], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)


def flags(*command):
    text = run(*command, "--help").stdout
    for names, value in re.findall(
        r"^ {2,12}(-[\w-]+(?:\{\w+\})?(?:, *-[\w-]+)*)( (?!Needs:|Excludes:)\S)?", text, re.M
    ):
        for name in re.findall(r"-[\w-]+", names):
            yield " ".join(["flag", *command, name + ("=VALUE" if value else "")])
    listed = re.findall(r"^  ([a-z][a-z-]*) ", text, re.M) if re.search(r"^Usage: .*COMMAND\]?$", text, re.M) else []
    released = re.findall(rf"^{' '.join(['flag', *command])} ([a-z][a-z-]*) ", "\n".join(EXPECTED), re.M)
    for name in {*listed, *released} - {"help"}:
        yield from flags(*command, name)


def fields(path, value):
    if isinstance(value, dict):
        for key, item in value.items():
            yield from fields(f"{path}.{key}", item)
    elif isinstance(value, list):
        for item in value:
            yield from fields(f"{path}[]", item)
    else:
        yield f"{path} {json.dumps(value) if EXACT.search(path) else type(value).__name__}"


def outputs():
    for name, command in COMMANDS.items():
        done = run(*command.split())
        if not done.stdout:
            sys.exit(f"no output from {command}: {done.stderr}")
        yield f"exit {name} {done.returncode}"
        lines = fields(f"json {name} ", json.loads(done.stdout))
        yield from (FOUND.sub(r".\1", line).rstrip(".") for line in lines) if name in SEARCHES else lines


def ask(server, path, file=None):
    body = None
    if file:
        item = list(yaml.safe_load_all(pathlib.Path(file).read_text()))[-1]
        group, _, version = item["apiVersion"].rpartition("/")
        api = {"group": group, "version": version}
        request = {
            "uid": "1",
            "operation": "CREATE",
            "object": item,
            "userInfo": {"username": "ci"},
            "kind": {**api, "kind": item["kind"]},
            "resource": {**api, "resource": item["kind"].lower().replace("policy", "policie") + "s"},
            "name": item["metadata"]["name"],
            "namespace": item["metadata"].get("namespace", ""),
        }
        body = json.dumps({"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "request": request})
    with server.connection() as connection:
        connection.request("POST" if body else "GET", path, body, {"Content-Type": "application/json"})
        response = connection.getresponse()
        return response.status, response.read().decode()


class Webhook(Server):
    def __init__(self):
        self.folder, self.port = work, free_port()
        self.command = [
            BINARY,
            "serve",
            "--policies",
            "policies",
            "--listen",
            f"127.0.0.1:{self.port}",
            "--threads",
            "1",
        ]
        self.start()


def served():
    # A rule about replicas without their subresource gets a warning, so that the answer has that field.
    *_, policy = yaml.safe_load_all(pathlib.Path("policies/policies.yaml").read_text())
    policy["spec"]["rules"][0]["validate"]["pattern"] = {"spec": {"replicas": 1}}
    warned = work / "warned.txt"
    warned.write_text(json.dumps(policy))
    with Webhook() as server:
        for path, file in [
            *((path, "manifests/pods.yaml") for path in POST),
            *((path, warned) for path in POST_POLICY),
        ]:
            status, body = ask(server, path, file)
            yield from fields(f"route POST {path} {status} ", json.loads(body)["response"] if status == 200 else body)
        for path in GET:
            yield f"route GET {path} {ask(server, path)[0]}"
        for _ in range(32):  # policy durations are sampled
            ask(server, "/admit", "manifests/pods.yaml")
        metrics = ask(server, "/metrics")[1]
        yield from (f"metric {line}" for line in re.findall(r"^# TYPE (.*)", metrics, re.M))
        for name, labels in re.findall(r"^(\w+)\{(.*)\}", metrics, re.M):
            for label, value in re.findall(r'(\w+)="([^"]*)"', labels):
                yield f"metric {name} {label}={'*' if label == 'version' else value}"


def interface():
    with (
        tempfile.TemporaryDirectory() as directory,
        contextlib.chdir(shutil.copytree(DATA, directory, dirs_exist_ok=True)),
    ):
        return {*flags(), *outputs(), *served()}


def test_released_interfaces_hold():
    found = interface()
    lost = [line for line in EXPECTED if line not in found and line not in CLUSTER_METRICS]
    unannounced = [line for line in lost if not line.startswith(tuple(BREAKS))]
    check(f"{len(unannounced)} lines no longer hold", EXPECTED and not unannounced, "\n" + "\n".join(unannounced))
    for start, step in BREAKS.items():
        check(f"{start} is broken", any(line.startswith(start) for line in lost))
        check(f"{start} has its upgrade step", step in (ROOT / "docs/upgrading.md").read_text())


def test_each_commit_has_its_version():
    rows = re.findall(r"^\| \d+\.\d+\.\d+ \| (.*) \|$", (DATA / "README.md").read_text(), re.M)
    named = {commit for path in DATA.iterdir() for commit in re.findall(r"-([0-9a-f]{7,8})\b", path.name)}
    missing = named - set(", ".join(rows).split(", "))
    check("the README gives each commit its version", named and not missing, missing)


if __name__ == "__main__":
    print(*sorted(interface() | CLUSTER_METRICS), sep="\n")
