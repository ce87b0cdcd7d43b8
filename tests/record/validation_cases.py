"""Seeded edits of valid manifests, what an API server answers to them, and whether `portcullis validate` agrees."""

import collections
import contextlib
import copy
import dataclasses
import json
import pathlib
import random
import re
import subprocess
import tempfile
import time
from collections.abc import Iterator
from typing import Any

import yaml

DATA = pathlib.Path(__file__).resolve().parent.parent / "data/validation"
REMOVE = "$remove"
FIXED = [["apiVersion"], ["kind"], ["status"], ["metadata", "namespace"]]
PATCHED = ("Job", "Pod", "PersistentVolumeClaim")  # a PUT would drop what the server assigned to them
KEPT_IF_OMITTED = ("storageClassName", "dataSource", "appArmorProfile")  # the server may have assigned them
CLUSTER_STATE = re.compile("failed to allocate|not configured|already allocated|serviceAccountName is not set")
# What the server adds to the real error in a CRD's schema.
FOLLOW_UP = re.compile(
    "must result in valid metadata|failed to construct type information|rule compile error"
    '| in body must be of type (?!(?:string|integer|number|boolean|array|object|integer,string): )[^ ]*: "(?:string|integer|object|array)"'
)
TEXTS = ["", "..", "/a/../b", "a b", "a.b", "0", "-1", "150%", "1500m", "10.0.0.01", "fd00::1", "a/b/c", "a" * 260]

Object = dict[str, Any]
Path = list[Any]


@dataclasses.dataclass
class Case:
    """One edit of the object of this number. `causes` is None when the server accepts the result."""

    base: int
    path: Path
    value: Any
    update: bool
    causes: list[list[str]] | None = None

    def edited(self, objects: list[Object]) -> Object:
        result = copy.deepcopy(objects[self.base])
        parent = result
        for step in self.path[:-1]:
            parent = parent[step]
        if self.value == REMOVE:
            del parent[self.path[-1]]
        else:
            parent[self.path[-1]] = self.value
        return result


def load(name: str) -> list[Object]:
    """Through JSON, so that YAML aliases become copies."""
    return [json.loads(json.dumps(document)) for document in yaml.safe_load_all((DATA / name).read_text())]


def fields(node: Any, path: Path) -> Iterator[tuple[Path, Any]]:
    for key, child in node.items() if isinstance(node, dict) else enumerate(node) if isinstance(node, list) else ():
        if [*path, key] not in FIXED:
            yield [*path, key], child
            yield from fields(child, [*path, key])


def variations(value: Any) -> list[Any]:
    if isinstance(value, bool):
        return [not value]
    if isinstance(value, (int, float)):
        return [-1, 0, 200000, value + 1]
    if isinstance(value, list):
        return [[], value + value[:1], value[::-1], value[:1] * 21]
    if isinstance(value, dict):
        return [{}, {f"{key} " if i == 0 else key: item for i, (key, item) in enumerate(value.items())}]
    text = str(value)
    return [text.swapcase(), text + "_x", text + "2", "99" + text, text + "a" * 64, text[1:], "", *TEXTS]


def can_update(original: Object, path: Path) -> bool:
    """Not where the command assumes that assigned fields are kept and claims are bound, unlike this cluster."""
    assigned = path in (["spec"], ["spec", "template"]) or path[:2] in (["spec", "resources"], ["spec", "selector"])
    assumed = original["kind"] in PATCHED and assigned
    return "name" in original["metadata"] and path != ["metadata", "name"] and not assumed


def generate(objects: list[Object], seed: int, count: int) -> Iterator[Case]:
    """Removes a field, varies it, or borrows a value or a field from a like place in another object."""
    rng = random.Random(seed)
    places = [(base, path, value) for base, item in enumerate(objects) for path, value in fields(item, [])]

    def role(base: int, path: Path) -> str:
        names = [step if isinstance(step, str) else "*" for step in path]
        return ".".join([objects[base]["kind"], *names][-2:])

    alike = collections.defaultdict(list)
    for base, path, value in places:
        alike[role(base, path)].append(value)
    for base, path, value in rng.choices(places, k=count):
        other, dice = rng.choice(alike[role(base, path)]), rng.random()
        if dice < 0.2:
            value = REMOVE
        elif dice < 0.25:
            value = rng.choice([None, 7, 1.5, "x", True, [], {}])
        elif dice < 0.8 and isinstance(other, dict) and isinstance(value, dict) and other:
            key = rng.choice(list(other))
            path, value = [*path, key], other[key]
        else:
            value = other if dice < 0.5 and other != value else rng.choice(variations(value))
        if path != ["metadata"] and path not in FIXED:
            update = can_update(objects[base], path) and rng.random() < 0.25
            kept = value in (REMOVE, None) and path[-1] in KEPT_IF_OMITTED
            changes_default = path[-1] == "podFailurePolicy"  # a patch keeps the stored podReplacementPolicy
            yield Case(base, path, value, update and not kept and not changes_default)


def merge_patch(old: Any, new: Any) -> Any:
    if not isinstance(old, dict) or not isinstance(new, dict):
        return new
    return {key: merge_patch(old.get(key), new.get(key)) for key in {**old, **new} if old.get(key) != new.get(key)}


def install(api: Any, crds: list[Object]) -> None:
    """Waits until the CRDs have been established for five seconds; before that, the server delays each create."""
    for crd in crds:
        status, _, body = api.create(crd)
        if status != 201:
            raise RuntimeError(body["message"])
    time.sleep(6)
    api.discover()


def abridged(message: str) -> str:
    """The first line, without a value that is a whole schema."""
    reason, _, rest = message.partition(": ")
    if len(rest) > 600 and rest.startswith(("{", "[")):
        with contextlib.suppress(ValueError):
            message = reason + ": {}" + rest[json.JSONDecoder().raw_decode(rest)[1] :]
    return message.split("\n")[0]


def ask(api: Any, objects: list[Object], cases: list[Case]) -> list[Case]:
    """The cases with the server's answers, except those that depend on the state of the cluster."""
    query = "?dryRun=All&fieldValidation=Strict"
    answered = []
    for base, original in enumerate(objects):
        stored = None
        for case in sorted((case for case in cases if case.base == base), key=lambda case: case.update):
            edited = case.edited(objects)
            spec = edited.get("spec")
            if isinstance(spec, dict) and spec.get("successPolicy") and spec.get("completions") is None:
                continue  # the server panics on such a Job and drops the connection
            if case.update and stored is None:
                created = api.create(original)[2]
                status, _, stored = api.req("GET", api.obj_path(original))
                if status != 200:
                    raise RuntimeError(created["message"])
            url = api.obj_path(original, case.update) + query
            if stored is None:
                try:
                    status, _, body = api.req("POST", url, edited)
                except ConnectionResetError:  # it also panics on some CRDs with selectable fields
                    continue
            elif original["kind"] in PATCHED:
                patch = merge_patch(original, edited)
                status, _, body = api.req("PATCH", url, patch, ctype="application/merge-patch+json")
            else:
                edited["metadata"]["resourceVersion"] = stored["metadata"]["resourceVersion"]
                status, _, body = api.req("PUT", url, edited)
            if status in (400, 422) and not CLUSTER_STATE.search(body["message"]):
                causes = body.get("details", {}).get("causes", [])
                case.causes = [
                    [c["field"], abridged(c["message"])] for c in causes if c.get("field", "patch") != "patch"
                ]
            elif status >= 300:
                continue
            answered.append(case)
        if stored is not None:
            api.delete(original)
    return answered


def validate(
    binary: str, manifests: list[Object], crds: list[Object], old: list[Object], *flags: str
) -> list[list[str]]:
    """The messages about each manifest, from one run of the command."""
    with tempfile.TemporaryDirectory() as work:
        command = [binary, "validate", "--no-config", "--show-secrets", "-o", "json", *flags]
        for option, documents in ("--resource", manifests), ("--crd", crds), ("--old", old):
            if documents:
                path = pathlib.Path(work, option[2:] + ".json")
                path.write_text("".join(json.dumps(document) + "\n" for document in documents))
                command += [option, str(path)]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode not in (0, 1, 2):
        raise RuntimeError(f"exit {done.returncode}: {done.stderr[-2000:]}")
    report = json.loads(done.stdout)
    messages: list[list[str]] = [[] for _ in manifests]
    for entry in report["results"] + report["diagnostics"]:
        # The server lists this remark among the errors, and the command gives it as a warning.
        is_remark = "some validation rules were not checked" in entry.get("message", "")
        if entry.get("result") == "fail" or entry.get("severity") == "error" or is_remark:
            messages[entry.get("location", entry)["line"] - 1].append(entry["message"])
    return messages


def has_cause(messages: list[str], field: str, message: str) -> bool:
    """The server prints some values as Go's internal types, or as generated for one request. Those may differ."""
    prefix = "" if field == "<nil>" else field + ": "
    if "openAPIV3Schema" in field and FOLLOW_UP.search(message):
        return True
    # The type of `self` has a random name, and `ask` keeps only the first line.
    message, *messages = (re.sub(r"selfType[\w.@]*", "selfType", text.split("\n")[0]) for text in (message, *messages))
    # docs/differences.md#undeclared-references
    message = re.sub(r"(undeclared reference to '[^']*')( \(did you mean .*\))?$", r"\1 (in container '')", message)
    reason, _, rest = message.partition(": ")
    if rest.startswith(("{", "[", "null")) or (field.endswith("nodePort") and rest.isdigit()):
        detail = rest[json.JSONDecoder().raw_decode(rest)[1] :]
        detail = re.sub(r": must be '[-0-9a-f]{36}'$", "", detail)
        return any(ours.startswith(prefix + reason) and ours.endswith(detail) for ours in messages)
    return prefix + message in messages


def compare(binary: str, objects: list[Object], crds: list[Object], cases: list[Case]) -> Iterator[tuple[Case, str]]:
    """Each case with how the command differs from the server: in the verdict, or by lacking one of its errors."""
    # Beside the other edits of the same CRD, one without a spec would count as a patch.
    cases = [
        case for case in cases if case.path != ["spec"] or objects[case.base]["kind"] != "CustomResourceDefinition"
    ]
    for update in False, True:
        chosen = [case for case in cases if case.update == update]
        old = [objects[base] for base in {case.base for case in chosen} if update]
        results = validate(binary, [case.edited(objects) for case in chosen], crds, old) if chosen else []
        for case, ours in zip(chosen, results, strict=True):
            missing = [cause for cause in case.causes or [] if not has_cause(ours, *cause)]
            if missing or bool(ours) != (case.causes is not None):
                title = f"{objects[case.base]['kind']} {case.path} = {json.dumps(case.value)[:80]} (update: {update})"
                yield case, f"{title}\n  server: {missing or case.causes}\n  ours: {ours}"
            else:
                yield case, ""


def compare_fields(binary: str, objects: list[Object], cases: list[Case]) -> Iterator[str]:
    """Like `compare`, for kinds whose messages we word differently: the verdict, and the fields of a new object."""
    for update in False, True:
        chosen = [case for case in cases if case.update == update]
        results = validate(binary, [case.edited(objects) for case in chosen], [], objects if update else [])
        for case, ours in zip(chosen, results, strict=True):
            named = update or all(any(text.startswith(field) for text in ours) for field, _ in case.causes or [])
            if not named or bool(ours) != (case.causes is not None):
                yield f"{case}\n  ours: {ours}"


def save(cases: list[Case], name: str = "answers.json") -> None:
    """Keeps one case for each kind of answer, and for each accepted field."""
    messages: dict[str, int] = {}
    kept: dict[str, str] = {}
    for case in sorted(cases, key=lambda case: (case.base, len(json.dumps(case.value)))):
        shape = [[field.rsplit(".", 2)[-2:], re.sub(r'".*"', "", text)[:70]] for field, text in case.causes or []]
        key = re.sub(r"\d+", "", str(shape or (case.update, case.path[-2:] if case.causes is None else "")))
        if case.path[-1] == "x-kubernetes-validations":  # each rule has a cost of its own
            key += json.dumps(case.value)
        if key not in kept:
            causes = case.causes and [[field, messages.setdefault(text, len(messages))] for field, text in case.causes]
            kept[key] = json.dumps([case.base, case.path, case.value, case.update, causes], separators=(",", ":"))
    rows, texts = ",\n".join(kept.values()), ",\n".join(map(json.dumps, messages))
    (DATA / name).write_text(f'{{"cases": [\n{rows}\n], "messages": [\n{texts}\n]}}\n')


def recorded(name: str = "answers.json") -> list[Case]:
    data = json.loads((DATA / name).read_text())
    return [
        Case(base, path, value, update, causes and [[field, data["messages"][text]] for field, text in causes])
        for base, path, value, update, causes in data["cases"]
    ]
