"""Runs `portcullis apply` on many objects at once, and gives its answer for each policy and object.

`policies` is always a dictionary from a label, such as the name of a form, to the documents that act together.
"""

import collections
import dataclasses
import json
import pathlib
import shlex
import subprocess
import tempfile
import typing

from tally import BINARY, SLOWDOWN

from .objects import name_of, namespace_of

DENIED, ADMITTED = "denied", "admitted"
SELECTED, NOT_SELECTED = "selected", "not selected"


def run_in_directory(arguments, files):
    """Runs the executable in a temporary directory, in which each file has one JSON document on every other line."""
    with tempfile.TemporaryDirectory(prefix="portcullis-laws-") as directory:
        for name, documents in files.items():
            pathlib.Path(directory, name).write_text(as_stream(documents))
        command = [BINARY, *arguments, "--threads", "1"]
        return subprocess.run(command, cwd=directory, capture_output=True, text=True, timeout=300 * SLOWDOWN)


def as_stream(documents):
    return "\n---\n".join(map(json.dumps, documents))


@dataclasses.dataclass
class Apply:
    """One run of `portcullis apply`."""

    policies: dict
    subjects: list  # the objects about which the run is asked
    others: dict = dataclasses.field(default_factory=dict)  # further objects, by the flag that takes their file
    subject_flag: str = "resource"

    def files(self):
        files = {"policies.yaml": [document for documents in self.policies.values() for document in documents]}
        for flag, documents in [(self.subject_flag, self.subjects), *self.others.items()]:
            files.setdefault(f"{flag}.yaml", []).extend(documents)
        return files

    def arguments(self):
        arguments = ["apply", "policies.yaml", "--no-config", "--validate", "off"]
        for flag in dict.fromkeys([self.subject_flag, *self.others]):
            arguments += [f"--{flag}", f"{flag}.yaml"]
        return arguments + (["--operation", "UPDATE"] if "old" in self.others else [])

    def output(self):
        done = run_in_directory([*self.arguments(), "-o", "json"], self.files())
        if not done.stdout.startswith("{"):
            raise RuntimeError(f"apply has ended with status {done.returncode}: {done.stderr}")
        output = json.loads(done.stdout)
        if errors := [one["message"] for one in output["diagnostics"] if one["severity"] == "error"]:
            raise RuntimeError(f"apply refuses a drawn input: {errors[:3]}")
        return output

    def narrowed(self, label, subject):
        """Returns the run of one label's policies on one subject, with the other objects that it can need."""

        def is_needed(flag, other):
            if flag == "old":
                return name_of(other) == name_of(subject)
            if other["kind"] == "Namespace":
                return name_of(other) == namespace_of(subject)
            return other["kind"] != "ConfigMap" or namespace_of(other) == namespace_of(subject)

        others = {flag: [one for one in objects if is_needed(flag, one)] for flag, objects in self.others.items()}
        return Apply({label: self.policies[label]}, [subject], others, self.subject_flag)

    def script(self):
        """Returns shell commands that repeat the run in the working directory."""
        lines = [f"cat > {name} <<'EOF'\n{as_stream(documents)}\nEOF" for name, documents in self.files().items()]
        return "\n".join([*lines, '"${PORTCULLIS:-portcullis}" ' + shlex.join(self.arguments())])


class Answer(typing.NamedTuple):
    """What the policies of one label did with one object."""

    verdict: str
    run: Apply
    label: str
    subject: dict

    def script(self):
        return f"# {self.label}: {self.verdict}\n{self.run.narrowed(self.label, self.subject).script()}"


class Results:
    """The results of one run, such as `pass` and `fail`, for each label and subject."""

    def __init__(self, policies, subjects, **others):
        distinct = {json.dumps(one): one for one in subjects}
        self.run = Apply(policies, list(distinct.values()), others)
        self.results = {key: collections.defaultdict(set) for key in distinct}
        by_position = list(self.results.values())
        labels = {name_of(document): label for label, documents in policies.items() for document in documents}
        for row in self.run.output()["results"]:
            position = row["location"]["line"] // 2
            if row["location"]["file"] == "resource.yaml" and position < len(by_position):
                by_position[position][labels[row["policy"]]].add(row["result"])
        self.denials = {label: denying_results(documents) for label, documents in policies.items()}

    def of(self, subject):
        """Returns the set of results for each label."""
        return self.results[json.dumps(subject)]

    def verdicts(self, subject):
        """Returns an Answer for each label, which says whether its policies deny the subject."""
        results = self.of(subject)
        return {
            label: Answer(DENIED if results[label] & denials else ADMITTED, self.run, label, subject)
            for label, denials in self.denials.items()
        }


def denying_results(documents):
    """An error denies a request, unless the policy has `failurePolicy: Ignore`."""
    ignores = any(document["spec"].get("failurePolicy") == "Ignore" for document in documents)
    return {"fail"} if ignores else {"fail", "error"}


def changed_objects(run):
    """Returns each object that the run has mutated or generated, in each version that it prints."""
    output = run.output()
    return [row["object"] for row in output["patched"] + output["generated"]]


def identity(document):
    return document["kind"], namespace_of(document), name_of(document)


def mutated(run):
    """Returns the subjects of the run as its mutations leave them. The subjects need distinct names."""
    changed = {identity(one): one for one in changed_objects(run)}
    return [changed.get(identity(one), one) for one in run.subjects]
