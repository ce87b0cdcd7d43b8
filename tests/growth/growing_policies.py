"""Draws a namespaced policy that is small, but may be costly to compile."""

import json

from growth_objects import NAMESPACE, amount, cel, classic

SIZE = 200_000  # below the 256 KiB that a namespaced policy may have


def count(rng, most):
    """Often just below one of the webhook's limits, where the costliest accepted policies are."""
    return amount(rng, min(most, rng.choice([30, 500, 2000, most])))


def draw_variable(rng):
    """A function from a number to a variable, so that the variables of one policy can differ."""
    width = rng.choice([1, 25, amount(rng, 30_000)])
    depth = amount(rng, 15)
    variables = {
        "places": lambda _: "{{@}}",
        "variables": lambda i: f"{{{{request.a{i}}}}}",
        "nested places": lambda _: "{{ to_upper('" + "{{@}}" * width + "') }}",
        "nested variables": lambda i: "{{request." * depth + f"a{i}" + "}}" * depth,
        "wide expressions": lambda i: f"{{{{[request.object.spec.a{i}{',a' * width}]}}}}",
        "long paths": lambda i: f"{{{{request.object.spec.a{i}{'.a' * min(width, 900)}}}}}",
        "projections": lambda i: f"{{{{request.object.spec.a{i}{'[]' * min(width, 200)}}}}}",
        "alternatives": lambda _: "a|" * width,
    }
    return rng.choice(list(variables.items()))


def below_keys(rng, value):
    depth = rng.choice([1, amount(rng, 450)])
    length = rng.choice([1, amount(rng, 900 // depth), amount(rng, 50_000 // depth)])
    for _ in range(depth):
        value = {"k" * length: value}
    return {"spec": value}


def in_loops(rng, body):
    most = rng.choice([80, 4900])
    for _ in range(amount(rng, most)):
        body = {"foreach": [body | ({"list": "request.object.spec.containers"} if most == 80 else {})]}
    return body


def assembled(rng, variable, copies):
    """Fields in each of which a reference supplies a part of the variable, which may include its braces."""
    text = variable(0)
    start = rng.choice([1, min(len(text), len("{{request.object.spec.a0")), rng.randrange(len(text))])
    end = max(start, len(text) - rng.choice([0, 2]))
    fields = range(min(copies, SIZE // (start + 20)))
    return {"a": text[start:end]} | {
        f"b{i}": f"{text[:start].replace('0', str(i))}$(./../a) {text[end:]}" for i in fields
    }


def draw_classic(rng):
    kind, variable = draw_variable(rng)
    texts = [variable(i) for i in range(count(rng, min(9000, SIZE // (len(variable(9000)) + 6))))]
    fields = {f"a{i}": text for i, text in enumerate(texts)}
    text = " ".join(texts)
    copies = count(rng, 3000)
    patch = f"- op: add\n  path: /spec/a\n  value: [&a {json.dumps(text)}{', *a' * copies}]"
    loops = [{"list": "request.object.spec.containers", "deny": {}}] * copies
    conditions = [{"key": one, "operator": "Equals", "value": 1} for one in texts[:2400]]
    entries = [{"name": f"v{i}", "variable": {"value": one}} for i, one in enumerate(texts[:2400])]
    layouts = {
        "fields": [{"validate": {"pattern": below_keys(rng, fields)}}],
        "one text": [{"validate": {"pattern": below_keys(rng, text)}}],
        "merge": [{"mutate": {"patchStrategicMerge": below_keys(rng, fields)}}],
        "references": [{"validate": {"pattern": below_keys(rng, {"a": text, "b": "$(./../a) " * copies})}}],
        "assembled by references": [{"validate": {"pattern": below_keys(rng, assembled(rng, variable, copies))}}],
        "aliases in a patch": [{"mutate": {"patchesJson6902": patch}}],
        "nested loops": [{"validate": in_loops(rng, {"pattern": {"a": texts[0]}})}],
        "message of many loops": [{"validate": {"message": text, "foreach": loops}}],
        "conditions": [{"validate": {"deny": {"conditions": {"any": conditions}}}}],
        "context": [{"context": entries, "validate": {"deny": {}}}],
        "rules": [{"validate": {"pattern": {"spec": {"a": one}}}} for one in texts[:800]],
    }
    layout = rng.choice(sorted(layouts))
    policy = classic(*layouts[layout], namespace=NAMESPACE)
    if rng.random() < 0.1:
        kinds = ",".join(f"Kind{i}" for i in range(amount(rng, 5000)))
        policy["metadata"]["annotations"] = {"pod-policies.kyverno.io/autogen-controllers": kinds}
    return f"{kind}, {layout}", policy


def draw_expression(rng):
    width = rng.choice([1, 20, amount(rng, 30_000)])
    depth = amount(rng, 40)
    repeats = amount(rng, rng.choice([10, 63, 1000]))
    expressions = {
        "wide lists": lambda i: f"[object.spec].exists(a, {i} in [a{',a' * width}])",
        "macros": lambda i: " && ".join([f"object.spec.a{i}.all(a,a)"] * (width // 12 + 1)),
        "doubled types": lambda i: f"[object.spec.a{i}]{'.map(v,{v:v})' * depth}.size() > 0",
        "reused types": lambda i: f"[[]]{'.map(v,{v:v})' * min(depth, 10)}.map(v,[v{',v' * width}]).size() > {i}",
        "constants": lambda i: f"object.spec.a == '{i}x'" + ".replace('x','xxxx')" * depth,
        "ranges": lambda i: f"object.spec.a in lists.range({width * 30 + i})",
        "Unicode classes": lambda i: f"object.spec.a.matches(r'{i}\\pL{{{repeats}}}')",
        "many classes": lambda i: f"object.spec.a.matches(r'{i}" + r"\pL\pN" * (width // 3) + "')",
        "mistakes": lambda i: f"objct.a{i}",
        "long patterns": lambda i: f"object.spec.a.matches('{i}{'a?' * width}')",
    }
    return rng.choice(list(expressions.items()))


def draw_cel(rng):
    kind, expression = draw_expression(rng)
    texts = [expression(i) for i in range(count(rng, min(3000, SIZE // (len(expression(3000)) + 25))))]
    checks = [{"expression": text} for text in texts]
    variables = [{"name": f"v{i}"} | check for i, check in enumerate(checks)]
    placeholders = json.dumps(" ".join(f"(( {text} ))" for text in texts))
    template = (
        f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata: [&a {placeholders}{', *a' * count(rng, 9000)}]"
    )
    layouts = {
        "validations": cel("ValidatingPolicy", NAMESPACE, validations=checks),
        "variables": cel("ValidatingPolicy", NAMESPACE, variables=variables, validations=[{"expression": "true"}]),
        "classic rule": classic({"validate": {"cel": {"expressions": checks}}}, namespace=NAMESPACE),
        "aliases in a template": cel(
            "GeneratingPolicy", NAMESPACE, generate=[{"template": {"interpolate": "cel", "value": template}}]
        ),
    }
    layout = rng.choice(sorted(layouts))
    return f"{kind}, {layout}", layouts[layout]


def draw(rng):
    """Returns a description and the policy."""
    return draw_classic(rng) if rng.random() < 0.6 else draw_cel(rng)
