"""Draws a Pod whose annotation can grow, an expression that reads it, and an output for its value."""

import dataclasses
import json

from growth_objects import NAMESPACE, amount, cel, classic, pod

CLOSED_PORT = "http://127.0.0.1:1/"


@dataclasses.dataclass
class Request:
    name: str
    policy: dict
    pod: dict
    # "denied" and "admitted" are verdicts. "mutated" also allows a denial, "generated" an error, and "answered" anything.
    expected: str
    command: str | None = None  # if it does not go to the server


def draw_data(rng):
    """At most the 256 KiB that annotations may have."""
    text = json.dumps(rng.choice("xx<|\\") * amount(rng, 100_000))
    copies = amount(rng, 9000)
    items = ",".join([rng.choice(["1", "{}", "{a: b}", "1e300"])] * amount(rng, 20_000))
    depth = amount(rng, 400)
    shapes = {
        "text": rng.choice("x<|\x01") * amount(rng, 250_000),
        "aliases": f"[&a {text}{', *a' * copies}]",
        "nested aliases": f"[[&a [{text}]{', *a' * copies}]]",
        "long keys": f"[&a {{? {text}: 1}}{', *a' * copies}]",
        "aliases of lists": f"[&a [{items}]{', *a' * amount(rng, 6)}]",
        "deep aliases": f"{'[' * depth}&a {text}{', *a' * copies}{']' * depth}",
    }
    return rng.choice(list(shapes.items()))


def draw_value(rng, parse, text, steps):
    """Returns the names of the steps, the expression, and whether it may meet a limit that Ignore excuses."""
    names, value, may_fail = [], text, False
    if parse and rng.random() < 0.7:
        names, value = ["parsed"], f"{parse}({text})"
    for _ in range(rng.choice([0, 0, 1, 1, 2])):
        name = rng.choice(sorted(steps))
        names.append(name)
        value = steps[name](value)
        may_fail = may_fail or name != "repeated" or names.count(name) > 1
    return names, value, may_fail


def classic_steps(rng):
    return {
        "repeated": lambda value: f"({value} | [{','.join('@' * amount(rng, 1000))}])",
        "doubled": lambda value: f"({value}{' | [@,@]' * amount(rng, 40)})",
        "written": lambda value: f"to_string({value})",
        "read again": lambda value: f"parse_json(to_string([{value}]))",
        "computed": lambda value: f"not_null({value}, `{{{{ request.dryRun }}}}`)",
        "mistyped": lambda value: f"to_upper({value})",
    }


def cel_steps(rng):
    return {
        "repeated": lambda value: f"dyn([{value}].map(v, lists.range({amount(rng, 1000)}).map(i, v))[0])",
        "doubled": lambda value: f"[{value}]{'.map(v, dyn([v, v]))' * amount(rng, 40)}[0]",
        "written": lambda value: f"dyn(json.marshal({value}))",
        "read again": lambda value: f"json.unmarshal(json.marshal({value}))",
        "formatted": lambda value: f"dyn('%s'.format([{value}]))",
        "evaluated often": lambda value: f"dyn([{', '.join([value] * amount(rng, 20))}])",
    }


def classic_outputs(rng, value):
    """Each has a rule, the expected outcome, and whether an error of the variable can change that."""
    whole = "{{ " + value + " }}"
    many = amount(rng, 60_000 // len(whole))
    text = f"got {whole}" * many
    fields = {f"k{i}": whole for i in range(many)}
    containers = "request.object.spec.containers"

    def deny(key, operator="AnyNotIn"):
        return {"deny": {"conditions": {"all": [{"key": key, "operator": operator, "value": ["approved"]}]}}}

    def patch(path, written):
        return {"patchesJson6902": f"- op: add\n  path: {path}\n  value: {written}\n"}

    def merge(name, content):
        return {"patchStrategicMerge": {"spec": {"containers": [{"(name)": name, "copy": content}]}}}

    def loop(items, body):
        return {"foreach": [{"list": items} | body]}

    call = {"method": "POST", "service": {"url": CLOSED_PORT}, "data": [{"key": "copy", "value": fields}]}
    generated = {"apiVersion": "v1", "kind": "ConfigMap", "name": "copy", "namespace": NAMESPACE}
    guard = {"preconditions": deny([whole])["deny"]["conditions"], "deny": {}}
    return {
        "message": ({"validate": {"message": text, "deny": {}}}, "denied", False),
        "whole message": ({"validate": {"message": whole, "pattern": {"kind": "None"}}}, "denied", False),
        "audit message": ({"validate": {"failureAction": "Audit", "message": text, "deny": {}}}, "admitted", False),
        "properties": ({"reportProperties": fields, "validate": {"pattern": {"kind": "Pod"}}}, "admitted", False),
        "condition": ({"validate": deny([whole] * many)}, "denied", True),
        "loop's precondition": ({"validate": loop(containers, guard)}, "guarded", True),
        "pattern": ({"validate": {"pattern": {"absent": fields}}}, "denied", True),
        "pattern of elements": ({"validate": loop(f"[{{a: {value}}}]", {"pattern": {"a": 7}})}, "answered", True),
        "embedded": ({"validate": deny(text, "NotEquals")}, "answered", True),
        "variable": (
            {"context": [{"name": "v", "variable": {"value": fields}}], "validate": deny("{{v}}")},
            "answered",
            True,
        ),
        "call": ({"context": [{"name": "v", "apiCall": call}], "validate": deny("{{v}}")}, "answered", True),
        "unquoted patch": ({"mutate": patch("/copy", whole)}, "mutated", True),
        "quoted patch": ({"mutate": patch("/copy", f'"{whole}"')}, "mutated", True),
        "patch in a loop": ({"mutate": loop(containers, patch("/copy{{elementIndex}}", whole))}, "mutated", True),
        "merge": ({"mutate": merge("*", rng.choice([whole, fields]))}, "mutated", True),
        "merge in a loop": ({"mutate": loop(containers, merge("{{element.name}}", whole))}, "mutated", True),
        "generated": ({"generate": generated | {"data": {"data": fields}}}, "generated", False),
    }


def cel_outputs(rng):
    """The same for the value `variables.v`, with a kind and its fields in place of the rule."""
    many = amount(rng, 200)
    text = "json.marshal(variables.v)"
    message = [{"expression": "false", "messageExpression": rng.choice([text, "string(variables.v)"])}]
    notes = [{"key": f"k{i}", "valueExpression": text} for i in range(many)]
    patches = "object.spec.containers.map(c, JSONPatch{op: 'add', path: '/' + c.name, value: variables.v})"
    container = "Object.spec.containers{name: c.name, workingDir: json.marshal(variables.v)}"
    merge = f"Object{{spec: Object.spec{{containers: object.spec.containers.map(c, {container})}}}}"
    head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: copy, namespace: shop}\ndata:\n"
    template = head + "".join(f"  k{i}: {'(( variables.v ))' * rng.choice([1, 5])}\n" for i in range(many))
    generated = (
        "{'apiVersion': dyn('v1'), 'kind': dyn('ConfigMap'), 'metadata': dyn({'name': 'a'}), 'data': variables.v}"
    )

    def validating(validations, action="Deny", **more):
        return {"kind": "ValidatingPolicy", "validationActions": [action], "validations": validations} | more

    def mutating(patch_type, field, expression):
        return {"kind": "MutatingPolicy", "mutations": [{"patchType": patch_type, field: {"expression": expression}}]}

    def generating(**entry):
        return {"kind": "GeneratingPolicy", "generate": [entry]}

    return {
        "message": (validating(message), "denied", False),
        "warning": (validating(message, "Warn"), "admitted", False),
        "audit annotations": (validating([{"expression": "false"}], auditAnnotations=notes), "denied", False),
        "validation": (validating([{"expression": f"{text} == 'approved'"}]), "answered", True),
        "call": (validating([{"expression": f"http.Post('{CLOSED_PORT}', variables.v).ok == 1"}]), "answered", True),
        "patch": (mutating("JSONPatch", "jsonPatch", patches), "mutated", True),
        "merge": (mutating("ApplyConfiguration", "applyConfiguration", merge), "answered", True),
        "generated": (generating(expression=f"generator.Apply('shop', [{generated}])"), "generated", False),
        "template": (generating(template={"interpolate": "cel", "value": template}), "generated", False),
    }


def draw(rng):
    shape, data = draw_data(rng)
    failure_policy = rng.choice(["Fail", "Ignore"])
    is_yaml = shape != "text"
    if rng.random() < 0.6:
        text = "request.object.metadata.annotations.data"
        steps, value, may_fail = draw_value(rng, is_yaml and "parse_yaml", text, classic_steps(rng))
        output, (rule, expected, needs_value) = rng.choice(list(classic_outputs(rng, value).items()))
        policy = classic(rule, failure_policy=failure_policy)
        # Parsing the annotation for each of many variables uses up the policy's memory.
        may_fail = may_fail or (
            "parsed" in steps and output in ("condition", "pattern") and json.dumps(rule).count("{{") > 10
        )
    else:
        text = "dyn(object.metadata.annotations.data)"
        steps, value, may_fail = draw_value(rng, is_yaml and "yaml.parse", text, cel_steps(rng))
        output, (fields, expected, needs_value) = rng.choice(list(cel_outputs(rng).items()))
        policy = cel(failure_policy=failure_policy, variables=[{"name": "v", "expression": value}], **fields)
    if expected == "guarded":  # as in Kyverno, a loop passes over an element whose precondition is an error
        expected = "answered" if may_fail else "denied"
    if may_fail and needs_value and failure_policy == "Ignore":
        expected = "answered"
    command = "apply" if expected == "generated" else "explain" if output != "call" and rng.random() < 0.08 else None
    name = ", ".join([policy["kind"], failure_policy, shape, *steps, output, command or "serve"])
    return Request(name, policy, pod(data, amount(rng, 1500)), expected, command)
