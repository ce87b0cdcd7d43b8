"""Checks that mutations give one object, however their steps are grouped and whatever they are applied to."""

import itertools
import json

from .executable import Answer, Apply, mutated
from .findings import Law
from .objects import (
    apply_configuration,
    cel_policy,
    classic_policy,
    constraints,
    container,
    cron_job_of,
    deployment_of,
    named_expressions,
    pod,
    resource,
    variable,
)
from .roles import TRIGGER, mutating_existing

# A step adds an annotation, adds a container, or changes each container. Unless: no step appends to a list.
FIRST_STEPS, SECOND_STEPS = ["annotate-a", "inject", "change-each"], ["annotate-b", "change-each"]
PROXY = {"name": "proxy", "image": "example.com/proxy:1"}
VARIABLES = named_expressions(bare="!has(object.metadata.annotations)", containers="object.spec.containers")
# A style is a kind of policy, and the way in which its steps read the object.
STYLES = [
    ("ClusterPolicy", "anchors"),
    ("ClusterPolicy", "foreach"),
    ("MutatingAdmissionPolicy", "object"),
    ("MutatingAdmissionPolicy", "variables"),
    ("MutatingPolicy", "object"),
    ("MutatingPolicy", "variables"),
    ("MutatingPolicy", "request.object"),
]
# Unless: within one MutatingPolicy, variables and `request.object` keep their first values.
STYLES_THAT_KEEP_VALUES = [("MutatingPolicy", "variables"), ("MutatingPolicy", "request.object")]


def classic_step(step, reading):
    if step == "inject":
        return {"patchStrategicMerge": {"spec": {"containers": [PROXY]}}}
    if step != "change-each":
        return {"patchStrategicMerge": {"metadata": {"annotations": {f"+({step})": "on"}}}}
    if reading == "anchors":
        return {"patchStrategicMerge": {"spec": {"containers": [{"(name)": "*", "+(tty)": True}]}}}
    patch = {"spec": {"containers": [{"name": variable("element.name"), "tty": True}]}}
    return {"foreach": [{"list": "request.object.spec.containers", "patchStrategicMerge": patch}]}


def cel_step(step, reading):
    if step.startswith("annotate"):
        is_bare = "variables.bare" if reading == "variables" else f"!has({reading}.metadata.annotations)"
        add_map = f'JSONPatch{{op: "add", path: "/metadata/annotations", value: {{"{step}": "on"}}}}'
        add_key = f'JSONPatch{{op: "add", path: "/metadata/annotations/{step}", value: "on"}}'
        return {"patchType": "JSONPatch", "jsonPatch": {"expression": f"{is_bare} ? [{add_map}] : [{add_key}]"}}
    if step == "inject":
        containers = f"[Object.spec.containers{{name: '{PROXY['name']}', image: '{PROXY['image']}'}}]"
    else:
        present = "variables.containers" if reading == "variables" else f"{reading}.spec.containers"
        containers = f"{present}.map(c, Object.spec.containers{{name: c.name, tty: true}})"
    return apply_configuration(f"Object{{spec: Object.spec{{containers: {containers}}}}}")


def policy_with(name, style, steps):
    kind, reading = style
    if kind == "ClusterPolicy":
        return [classic_policy(name, *({"mutate": classic_step(step, reading)} for step in steps))]
    return cel_policy(kind, name, variables=VARIABLES, mutations=[cel_step(step, reading) for step in steps])


def changeable_parts(document):
    """Returns what the steps can change in a Pod or in the template of a workload, as a text."""
    while "containers" not in document["spec"]:
        document = document["spec"].get("template") or document["spec"]["jobTemplate"]
    containers = {one["name"]: one.get("tty", False) for one in document["spec"]["containers"]}
    return json.dumps([document["metadata"].get("annotations", {}), containers], sort_keys=True)


def mutate(label, documents, subjects, **options):
    """Returns the subjects after the mutations, and an Answer for each."""
    run = Apply({label: documents}, subjects, **options)
    results = mutated(run)
    return results, [Answer(changeable_parts(new), run, label, old) for old, new in zip(subjects, results)]


def draw_pod(dice, name, namespace="shop", metadata=None):
    names = dice.sample(["app", "log", "web"], dice.randint(1, 3))
    return pod(name, namespace, metadata, containers=[container(one) for one in names])


def check_grouping(findings, dice):
    """Two steps give one object in two runs, in two policies and in one policy. A further run changes nothing."""
    topics = {way: findings.topic(Law.MUTATION, way) for way in ("two policies", "one policy", "a repeated run")}
    pods = [draw_pod(dice, "bare"), draw_pod(dice, "annotated", metadata={"annotations": {"team": "shop"}})]
    for style, steps in itertools.product(STYLES, itertools.product(FIRST_STEPS, SECOND_STEPS)):
        first, second = policy_with("a", style, steps[:1]), policy_with("b", style, steps[1:])
        both = policy_with("both", style, steps)
        halfway, _ = mutate("the first run", first, pods)
        finished, references = mutate("the second of two runs", second, halfway)
        ways = {"two policies": (first + second, pods), "one policy": (both, pods), "a repeated run": (both, finished)}
        if style in STYLES_THAT_KEEP_VALUES:
            del ways["one policy"]
        for way, (documents, subjects) in ways.items():
            for reference, answer in zip(references, mutate(way, documents, subjects)[1]):
                topics[way].expect_same(f"{style[0]} that reads {style[1]}", reference, answer)


def cel_annotation(value):
    return [apply_configuration(f"Object{{metadata: Object.metadata{{annotations: {{'copy': string({value})}}}}}}")]


def check_targets(findings, dice):
    """A mutation changes an existing target as it changes the same object in a request."""
    topic = findings.topic(Law.MUTATION, "targets")
    stages = dice.sample([{}, {"stage": "preview"}, {"stage": "live"}], 3)
    namespaces = [resource("Namespace", f"team{i}", metadata={"labels": one}) for i, one in enumerate(stages)]
    pods = [draw_pod(dice, f"web{i}", f"team{i}") for i in range(len(namespaces))]
    for value in "object.metadata.namespace", "namespaceObject.?metadata.?labels.?stage.orValue('none')":
        on_request = cel_policy("MutatingPolicy", "cel", mutations=cel_annotation(value))
        on_target = mutating_existing("cel", cel_annotation(value), targetMatchConstraints=constraints("pods"))
        _, references = mutate("in a request", on_request, pods, others={"resource": namespaces})
        others = {"resource": [TRIGGER, *namespaces]}
        _, answers = mutate("as a target", on_target, pods, others=others, subject_flag="target-resource")
        for reference, answer in zip(references, answers):
            topic.expect_same(f"a copy of {value}", reference, answer)


def check_mutated_workloads(findings, dice):
    """A mutation for Pods changes the template of a new workload as it changes the Pod."""
    topic = findings.topic(Law.WORKLOAD, "mutations")
    subject = draw_pod(dice, "web", dice.choice(["shop", "blog"]), {"annotations": {"team": "shop"}})
    copy = {"metadata": {"annotations": {"copy": variable("request.object.metadata.namespace || 'none'")}}}
    policies = {
        "ClusterPolicy that copies the namespace": [classic_policy("a", {"mutate": {"patchStrategicMerge": copy}})],
        "MutatingPolicy that copies the namespace": cel_policy(
            "MutatingPolicy", "a", mutations=cel_annotation("object.metadata.namespace")
        ),
    }
    for style in ("ClusterPolicy", "anchors"), ("ClusterPolicy", "foreach"), ("MutatingPolicy", "object"):
        policies[f"{style[0]} that reads {style[1]}"] = policy_with("a", style, ["inject", "change-each"])
    for label, documents in policies.items():
        _, (reference, *answers) = mutate(label, documents, [subject, deployment_of(subject), cron_job_of(subject)])
        for answer in answers:
            topic.expect_same(f"{answer.subject['kind']} [{label}]", reference, answer)
