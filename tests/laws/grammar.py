"""The requirements on a Pod that can be drawn. Each has one plain meaning, whichever language it is written in.

A *demand* applies a predicate to a field. A *requirement* is one or two demands, and may spare something from them.
"""

import dataclasses
import enum

from .predicates import Above, AtLeast, AtMost, Below, Has, Lacks, NoneOf, OneOf, Predicate, QuarterAtMost

SPARED_NAME = "mesh"
ADMINISTRATOR = "administrator"


class Scope(enum.Enum):
    """Where the path of a field starts."""

    POD = enum.auto()
    KEYS = enum.auto()  # at the Pod, but the last step ends in `*` and means each key with that prefix
    CONTAINER = enum.auto()  # at each container and init container
    VARIABLE = enum.auto()  # at each item of their `env`
    VOLUME = enum.auto()  # at each item of `volumes`


class Spared(enum.StrEnum):
    """What a requirement does not apply to. All but the administrator are called SPARED_NAME."""

    NOTHING = "nothing"
    CONTAINER = "a container"
    ITEM = "a variable or volume"
    NAMESPACE = "a namespace"
    USER = "the administrator"


@dataclasses.dataclass
class Field:
    scope: Scope
    path: tuple
    values: list  # what a drawn Pod may have there
    predicates: list
    presence: tuple = (True, False)  # whether demands require the field, allow it to be absent, or both
    is_inherited: bool = False  # a container without the field takes it from the same path in the Pod's spec


# Unless: a pattern takes `1.20` for the number `1.2`, so only one of the two is a word here.
WORDS = ["gold", "silver", "tin", "v1.2", "1.2", "12", "true"]
WORD_PREDICATES = [
    OneOf("gold"),
    OneOf("gold", "silver"),
    OneOf("1.2", "12"),
    OneOf("?*"),
    NoneOf("tin", "true"),
    NoneOf("1.*"),
]
METALS = WORDS[:3]
USERS = [0, 1000, 1000680000]
REQUIRED, OPTIONAL = (True,), (False,)
ANNOTATIONS = ("metadata", "annotations")
LIMITS = ("resources", "limits")
DROPPED = ("securityContext", "capabilities", "drop")
FIELDS = [
    Field(Scope.CONTAINER, ("workingDir",), WORDS, WORD_PREDICATES),
    Field(Scope.CONTAINER, ("securityContext", "runAsNonRoot"), [True, False], [OneOf(True), NoneOf(False)]),
    Field(Scope.CONTAINER, ("securityContext", "runAsUser"), USERS, [AtLeast(1), NoneOf(0), OneOf(*USERS[1:])]),
    Field(Scope.CONTAINER, ("securityContext", "runAsGroup"), USERS, [AtLeast(1)], REQUIRED, is_inherited=True),
    Field(Scope.CONTAINER, (*LIMITS, "memory"), ["512Mi", "1Gi", "3G"], [AtMost("1Gi"), Above("1Gi")]),
    Field(Scope.CONTAINER, (*LIMITS, "cpu"), ["100m", "1500m", "2", "4"], [AtMost("2"), QuarterAtMost("300m")]),
    Field(Scope.CONTAINER, DROPPED, [["ALL"], ["KILL"], ["KILL", "ALL"]], [Has("ALL")], REQUIRED),
    Field(Scope.CONTAINER, ("args",), [["--safe"], ["--debug"], ["--safe", "--debug"]], [Lacks("--debug")], OPTIONAL),
    Field(Scope.VARIABLE, ("value",), WORDS, [OneOf("gold", "silver"), NoneOf("1.*")], OPTIONAL),
    # Unless: only a Pod has the volume for its token, so no demand requires a field of every volume.
    Field(Scope.VOLUME, ("hostPath", "path"), ["/var/log", "/etc"], [OneOf("/var/*"), NoneOf("/etc")], OPTIONAL),
    Field(Scope.POD, ("spec", "hostPID"), [True], [OneOf(False)], OPTIONAL),
    Field(Scope.POD, ("spec", "activeDeadlineSeconds"), [60, 7200], [AtMost(600)]),
    Field(Scope.POD, (*ANNOTATIONS, "tier"), WORDS, WORD_PREDICATES),
    Field(Scope.POD, (*ANNOTATIONS, "lifetime"), ["1h", "48h", "2d", "forever"], [AtMost("8h"), AtLeast("8h")]),
    Field(Scope.POD, (*ANNOTATIONS, "disk"), ["5Gi", "20Gi", "500GB"], [Below("20Gi")]),
    Field(Scope.KEYS, (*ANNOTATIONS, "tier.example.com/*"), METALS, [OneOf("gold", "silver")]),
    Field(Scope.KEYS, ("metadata", "labels", "tier-*"), METALS, [NoneOf("tin")], OPTIONAL),
]


@dataclasses.dataclass
class Demand:
    field: Field
    predicate: Predicate
    required: bool

    def __str__(self):
        return f"{'required' if self.required else 'optional'} {self.field.path[-1]} {self.predicate}"

    @property
    def scope(self):
        return self.field.scope

    @property
    def is_in_containers(self):
        return self.scope in (Scope.CONTAINER, Scope.VARIABLE)


@dataclasses.dataclass
class Requirement:
    demands: list
    spared: Spared = Spared.NOTHING

    def __str__(self):
        """Compound requirements share a few names, so that one fault is reported under few headings."""
        return str(self.demands[0]) if self.spared == Spared.NOTHING else f"demands that spare {self.spared}"


DEMANDS = [
    Demand(field, predicate, required)
    for field in FIELDS
    for predicate in field.predicates
    for required in field.presence
]
# A requirement that spares one of these has a demand in one of the scopes to which that makes a difference.
SCOPES_THAT_SPARE = {
    Spared.CONTAINER: (Scope.CONTAINER, Scope.VARIABLE),
    Spared.ITEM: (Scope.VARIABLE, Scope.VOLUME),
    Spared.NAMESPACE: tuple(Scope),
    Spared.USER: tuple(Scope),
}


def draw_compounds(dice, demands, count):
    """Yields requirements that spare something, and that mostly have two of these demands."""
    for i in range(count):
        spared = list(SCOPES_THAT_SPARE)[i % len(SCOPES_THAT_SPARE)]
        if fitting := [one for one in demands if one.scope in SCOPES_THAT_SPARE[spared]]:
            first = dice.choice(fitting)
            second = dice.choice([one for one in demands if one.field is not first.field])
            yield Requirement([first, second] if dice.random() < 0.75 else [first], spared)
