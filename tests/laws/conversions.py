"""Adds what `portcullis convert` writes to a set of classic forms, so that it has to obey the same laws."""

import yaml

from .executable import run_in_directory
from .objects import name_of

TARGETS = ("kyverno", "native")
LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


def converted_label(target, label):
    return f"converted to {target}: {label}"


def renamed(document, name, policy_name):
    copy = document | {"metadata": document["metadata"] | {"name": name}}
    if document["kind"] == "PolicyException":
        copy["spec"] = document["spec"] | {"exceptions": [{"policyName": policy_name, "ruleNames": ["*"]}]}
    return copy


def convert(policies, target):
    """Returns the conversions of those labels that `convert` does not decline, under labels of their own.

    The documents of a label are one ClusterPolicy and then its exceptions.
    """
    labels = {f"{target}{i}": label for i, label in enumerate(policies)}
    sources = [
        renamed(document, f"{name}-exception{i}" if i else name, name)
        for name, label in labels.items()
        for i, document in enumerate(policies[label])
    ]
    # `convert` declines a translation that its own search finds wrong, which would hide the fault from the laws.
    done = run_in_directory(
        ["convert", "classic.yaml", "--to", target, "--max-objects", "1"], {"classic.yaml": sources}
    )
    if done.returncode not in (0, 1):
        raise RuntimeError(f"convert has ended with status {done.returncode}: {done.stderr}")
    conversions = {}
    for document in filter(None, yaml.load_all(done.stdout, LOADER)):
        label = labels[name_of(document).partition("-")[0]]
        conversions.setdefault(converted_label(target, label), []).append(document)
    return conversions


def draw(dice, policies, count):
    """Returns some of the policies. Converting all of them under each seed would take too long."""
    return {label: policies[label] for label in dice.sample(list(policies), count)}


def conversions_of(policies):
    """Returns the conversions to all targets."""
    return {label: documents for target in TARGETS for label, documents in convert(policies, target).items()}
