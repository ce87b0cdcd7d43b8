"""Finds a JSON writer without a byte limit in the code that handles the values that policies compute.

Such a value can refer to one part many times, so its JSON may be huge. All other code gets only objects whose size
engine::Evaluate has checked.
"""

import pathlib
import re

from look_ups import TOKEN

EVALUATING = re.compile(
    r"src/((assert|cel|engine|jmespath|lookup|patch|pattern|policy|variables)/"
    r"|pipeline/session/explain|webhooks/post\.|server/(attempt|reviewer)\.)"
)
STORED_OBJECTS_ONLY = ("src/lookup/rbac_index.cc", "src/policy/kyverno/status/status.cc")
UNBOUNDED = (["json", "::", "Write"], ["json", "::", "ToString"])


def applies_to(name: str) -> bool:
    is_source = name.endswith((".cc", ".h")) and not name.endswith(("_test.cc", "_fixture.h"))
    return is_source and EVALUATING.match(name) is not None and name not in STORED_OBJECTS_ONLY


def check(names: list[str]) -> str:
    problems = ""
    for name in names:
        source = pathlib.Path(name).read_text()
        tokens = [token for token in TOKEN.finditer(source) if not token["comment"]]
        for at, token in enumerate(tokens):
            if [one[0] for one in tokens[at : at + 3]] in UNBOUNDED:
                line = source.count("\n", 0, token.start()) + 1
                problems += f"{name}:{line}: this writer has no byte limit; use json::WriteWithin or json::Excerpt\n"
    return problems
