"""Finds C++ code that dereferences the result of a look-up without testing it, such as `*pod.Find("spec")`."""

import pathlib
import re
from collections.abc import Iterator

# These functions return a null pointer for a missing member.
LOOK_UP = re.compile(r"Find|FindKey|FindHashed|FindMapKey|FindNamed|Member|Lookup\w*")
TOKEN = re.compile(
    r"""(?P<comment>//[^\n]*|/\*.*?\*/)
      | R"(?P<mark>\w*)\(.*?\)(?P=mark)" | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])*'
      | \d[\w'.]* | \w+ | -> | :: | \S""",
    re.DOTALL | re.VERBOSE,
)
ENDS_CALLEE = re.compile(r"[\w>)\]]")
MEMBER_ACCESS = (".", "->", "::")


def bracket_partners(words: list[str]) -> dict[int, int]:
    partners, opened = {}, []
    for at, word in enumerate(words):
        if word in ("(", "["):
            opened.append(at)
        elif word in (")", "]") and opened:
            partners[at] = opened.pop()
            partners[partners[at]] = at
    return partners


def start_of_chain(words: list[str], partners: dict[int, int], at: int) -> int:
    """Return the index at which a chain of member accesses starts, such as that of `a` in `a.b(c)[0].Find`."""
    while words[at - 1] in MEMBER_ACCESS:
        at -= 2
        while words[at] in (")", "]") and at in partners:
            at = partners[at] - 1
        if not words[at].isidentifier():
            return at + 1
    return at


def offending_lines(source: str) -> Iterator[int]:
    tokens = [token for token in TOKEN.finditer(source) if not token["comment"]]
    words = [*(token[0] for token in tokens), ""]
    partners = bracket_partners(words)
    for at, word in enumerate(words):
        if not LOOK_UP.fullmatch(word) or words[at + 1] != "(":
            continue
        start, end = start_of_chain(words, partners, at), partners.get(at + 1, at)
        # Skip enclosing parentheses, unless they belong to a call.
        while partners.get(start - 1) == end + 1 and not ENDS_CALLEE.fullmatch(source[tokens[start - 1].start() - 1]):
            start, end = start - 1, end + 1
        following = words[end + 1]
        # Only a dereferencing star touches its operand: clang-format puts a space after that of a type or a product.
        has_star = source[tokens[start].start() - 1] == "*"
        if following == "->" or (has_star and following != "."):
            yield source.count("\n", 0, tokens[at].start()) + 1


def check(names: list[str]) -> str:
    return "".join(
        f"{name}:{line}: the look-up may find nothing; test its result, or use FieldAt or MapAt of doc/accessors.h\n"
        for name in names
        for line in offending_lines(pathlib.Path(name).read_text())
    )
