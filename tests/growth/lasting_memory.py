"""Draws a policy and a series of different requests, each of which could leave something behind in the server."""

from growth_objects import NAMESPACE, amount, cel, classic, pod

REQUESTS = 6


def draw_pattern(rng):
    """A function from a number to a regular expression. Most have very many states."""
    width = rng.choice([4, 12, 18])
    return rng.choice(
        [
            lambda i: f"a[ab]{{{width}}}c{i}",
            lambda i: f"{i}c[ab]{{{width}}}a|b[ab]{{{width}}}$",
            lambda i: f"^[a-z]+-{i}$",
        ]
    )


def draw(rng):
    """Returns a description, the policy and the objects. Each object reaches other expressions."""
    pattern, count, length = draw_pattern(rng), amount(rng, 120), amount(rng, 16_000)
    texts = [f"object.metadata.?annotations.?a{i % REQUESTS}.orValue('')" for i in range(count)]
    calls = [
        f"regex_match('{pattern(i)}', request.object.metadata.annotations.a{i % REQUESTS} || '')" for i in range(count)
    ]
    conditions = [{"key": "{{ " + call + " }}", "operator": "Equals", "value": "never"} for call in calls]

    def validating(form):
        checks = [{"expression": form.format(text, pattern(i))} for i, text in enumerate(texts)]
        return cel("ValidatingPolicy", NAMESPACE, validations=checks)

    policies = {
        "matches": validating("{}.matches('{}') || true"),
        "find": validating("{}.find('{}') != 'never'"),
        "regex_match": classic({"validate": {"deny": {"conditions": {"any": conditions}}}}, namespace=NAMESPACE),
    }
    function = rng.choice(sorted(policies))
    objects = [pod() for _ in range(REQUESTS)]
    for i, obj in enumerate(objects):
        obj["metadata"]["annotations"] = {f"a{i}": "".join(rng.choices("ab", k=length))}
    return f"{function}, {count} expressions such as {pattern(0)}, {length} bytes", policies[function], objects
