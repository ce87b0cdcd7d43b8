"""Which inputs can change an answer, and which of them the generator draws.

An input has a name such as `ClusterPolicy.rules.validate.pattern`, `ConfigMap.excludeRoles` or `AdmissionRequest.dryRun`.
"""

import json
import pathlib
import re
import subprocess
from collections.abc import Iterator

import yaml

from .cluster import PORTCULLIS, ROOT, definitions
from .commands import SUITES
from .dice import Json

SEEDS = {"cases": 1600, "alone": 100, "sequences": 300}
# A type that appears in many places is decoded by the same code, so its fields count once.
SHARED_TYPES = {
    "Match": r".*\.(match|exclude)\.(?=any$|all$)",
    "Filter": r".*\.(match|exclude)(\.any|\.all)?\.(?=resources|subjects|roles|clusterRoles)",
    "MatchConstraints": r".*\.(match|targetMatch)Constraints\.",
    "Credentials": r".*\.(credentials|imageRegistryCredentials)\.",
    "Validation": r".*\.(validations|cel\.expressions)\.",
    "Variable": r".*\.variables\.",
    "MatchCondition": r".*\.(match|targetMatch)Conditions\.",
    "AuditAnnotation": r".*\.auditAnnotations\.",
    "WebhookConfiguration": r".*ingPolicy\.webhookConfiguration\.",
    "ResourceRule": r".*[rR]esourceRules\.",
    "Selector": r".*[sS]elector\.(?=match)",
    "ContextEntry": r".*\.context\.",
    "Conditions": r".*onditions\.(?=any|all)",
    "Attestors": r".*\.attestors\.(?=entries|count)",
}
NAMESPACED_TWINS = {"Policy": "ClusterPolicy", "CleanupPolicy": "ClusterCleanupPolicy"}


def name_of(path: str) -> str:
    for shared, place in SHARED_TYPES.items():
        if found := re.match(place, path):
            path = f"{shared}.{path[found.end() :]}"
    return path


def root_of(kind: str) -> str:
    return NAMESPACED_TWINS.get(kind, kind.removeprefix("Namespaced"))


def declared_paths(schema: Json, path: str) -> Iterator[str]:
    for key, member in schema.get("items", schema).get("properties", {}).items():
        yield f"{path}.{key}"
        yield from declared_paths(member, f"{path}.{key}")


def written_paths(value: object, path: str) -> Iterator[str]:
    for item in value if isinstance(value, list) else [value]:
        for key, member in item.items() if isinstance(item, dict) else ():
            yield f"{path}.{key}"
            yield from written_paths(member, f"{path}.{key}")


def is_input(group: str, kind: str) -> bool:
    return group.endswith("kyverno.io") and ("Policy" in kind or kind == "GlobalContextEntry")


def fields_in(directory: pathlib.Path) -> set[str]:
    """Those that some policy in the directory's JSON and JSON Lines files sets."""
    paths = set[str]()

    def visit(item: Json) -> Json:
        group, kind = str(item.get("apiVersion")).partition("/")[0], item.get("kind")
        if isinstance(kind, str) and is_input(group, kind):
            paths.update(written_paths(item.get("spec"), root_of(kind)))
        return item

    for file in directory.rglob("*.json"):
        json.loads(file.read_bytes(), object_hook=visit)
    for file in directory.rglob("*.jsonl"):
        for line in file.read_bytes().splitlines():
            json.loads(line, object_hook=visit)
    return set(map(name_of, paths))


def crd_fields(directory: pathlib.Path) -> set[str]:
    paths = set[str]()
    for text in definitions(directory):
        spec = yaml.load(text, yaml.CSafeLoader)["spec"]
        if is_input(spec["group"], spec["names"]["kind"]):
            for version in spec["versions"]:
                schema = version["schema"]["openAPIV3Schema"]["properties"]["spec"]
                paths.update(declared_paths(schema, root_of(spec["names"]["kind"])))
    return set(map(name_of, paths))


def config_keys() -> set[str]:
    """Those that `migrate plan` knows. It reports any other key of an installation."""
    (listed,) = re.findall(r"kKnownKeys =([^;]*);", (ROOT / "src/migrate/inventory.cc").read_text())
    return {f"ConfigMap.{key}" for key in re.findall(r"\w+", listed)}


def request_fields() -> set[str]:
    """Those that a real API server has sent."""
    lines = (ROOT / "tests/data/housekeeping/requests.jsonl").read_text().splitlines()
    return {f"AdmissionRequest.{key}" for line in lines for key in json.loads(line)["request"]}


def request_reads(documents: list[Json]) -> set[str]:
    text = "\n---\n".join(json.dumps(one | {"metadata": {"name": f"p{at}"}}) for at, one in enumerate(documents))
    done = subprocess.run(
        [PORTCULLIS.program, "migrate", "check", "-", "--rules"], input=text, capture_output=True, text=True
    )
    paths = {read["path"] for rule in json.loads(done.stdout) for read in rule["reads"]}
    return {"AdmissionRequest." + path.removeprefix("request/").partition("/")[0] for path in paths}


def drawn() -> set[str]:
    paths, documents = set[str](), list[Json]()
    for case in (SUITES[suite].draw(seed) for suite, count in SEEDS.items() for seed in range(count)):
        documents += case["documents"]
        paths.update(written_paths(case.get("config"), "ConfigMap"))
        for item in case["documents"] + [request["object"] for request in case["requests"] if "object" in request]:
            if "kyverno.io/" in item.get("apiVersion", ""):
                paths.update(written_paths(item.get("spec"), root_of(item["kind"])))
    return set(map(name_of, paths)) | request_reads(documents)
