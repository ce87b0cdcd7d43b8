"""What a demand can ask of one value, and how each policy language says that.

To add an operator, name it in `violations` of a predicate, or add a predicate and use it in `grammar.FIELDS`.
"""

import dataclasses
import json

from .objects import condition, variable


class Predicate:
    """The methods that return None say that a language cannot express the predicate plainly."""

    reads_list = False

    def cel(self, value):
        """Returns CEL that is true if the value complies."""
        raise NotImplementedError

    def violations(self, query):
        """Returns conditions, by their operator, each of which holds if the value of the query does not comply."""
        raise NotImplementedError

    def compliant_value(self, values):
        """Returns a value that complies, which a classic rule can use as the default of an absent field."""
        raise NotImplementedError

    def pattern(self, required):
        """Returns the pattern that a compliant value fits."""
        return None

    def filter(self, query):
        """Returns a JMESPath test that holds if the value does not comply. It ends in an error if there is no value."""
        return None


def word(value):
    return json.dumps(value).strip('"')


class Listed(Predicate):
    """A predicate about a list of values. A value with a wildcard stands alone in its list."""

    def __init__(self, *values):
        self.values = list(values)
        self.has_wildcard = "*" in word(values[0])

    def __str__(self):
        return f"{type(self).__name__}({', '.join(map(word, self.values))})"

    def cel_is_listed(self, value):
        if not self.has_wildcard:
            return f"{value} in {json.dumps(self.values)}"
        expression = self.values[0].replace(".", "[.]").replace("?", ".").replace("*", ".*")
        return f"{value}.matches('^{expression}$')"

    def conditions(self, query, equality, *memberships):
        conditions = {}
        if len(self.values) == 1:
            conditions[equality] = condition(variable(query), equality, self.values[0])
            if not self.has_wildcard:  # Only the `value` of this operator can have wildcards.
                conditions[f"reversed {equality}"] = condition(self.values[0], equality, variable(query))
        if not isinstance(self.values[0], bool):
            conditions |= {operator: condition(variable(query), operator, self.values) for operator in memberships}
        return conditions


class OneOf(Listed):
    def cel(self, value):
        return self.cel_is_listed(value)

    def violations(self, query):
        return self.conditions(query, "NotEquals", "AnyNotIn", "AllNotIn", "NotIn")

    def compliant_value(self, values):
        # Unless: if an expression has a wildcard of its own, such as a default, its whole result is a pattern.
        return self.values[0].replace("*", "x").replace("?", "x") if self.has_wildcard else self.values[0]

    def pattern(self, required):
        return " | ".join(map(word, self.values))


class NoneOf(Listed):
    def cel(self, value):
        return f"!({self.cel_is_listed(value)})"

    def violations(self, query):
        return self.conditions(query, "Equals", "AnyIn", "AllIn", "In")

    def compliant_value(self, values):
        return next(value for value in values if value not in self.values)

    def pattern(self, required):
        return " & ".join("!" + word(value) for value in self.values)

    def filter(self, query):
        return f"starts_with({query}, '{self.values[0].removesuffix('*')}')" if self.has_wildcard else None


class Bound(Predicate):
    """A predicate that compares a number, a quantity or a duration with a limit."""

    sign = None  # how a compliant value compares with the limit, in CEL and in patterns
    violating = None  # the operator of a condition that holds between any other value and the limit
    reversed_violating = None  # the operator that holds between the limit and such a value

    def __init__(self, limit):
        self.limit = limit
        self.is_duration = str(limit).endswith("h")

    def __str__(self):
        return f"{type(self).__name__}({self.limit})"

    def cel_amount(self, value):
        if isinstance(self.limit, int):
            return value
        return f"duration({value})" if self.is_duration else f"quantity({value}).asApproximateFloat()"

    def cel(self, value):
        return f"{self.cel_amount(value)} {self.sign} {self.cel_amount(json.dumps(self.limit))}"

    def violations(self, query):
        operators = [self.violating, f"Duration{self.violating}"] if self.is_duration else [self.violating]
        conditions = {operator: condition(variable(query), operator, self.limit) for operator in operators}
        reversed_condition = condition(self.limit, self.reversed_violating, variable(query))
        return conditions | {f"reversed {self.reversed_violating}": reversed_condition}

    def compliant_value(self, values):
        return self.limit

    def pattern(self, required):
        # Unless: in a pattern, an absent number is 0, so an upper limit alone does not require the field.
        presence = ">0 & " if required and self.sign.startswith("<") else ""
        return f"{presence}{self.sign}{self.limit}"


class AtLeast(Bound):
    sign, violating, reversed_violating = ">=", "LessThan", "GreaterThan"


class AtMost(Bound):
    sign, violating, reversed_violating = "<=", "GreaterThan", "LessThan"


class Above(Bound):
    sign, violating, reversed_violating = ">", "LessThanOrEquals", "GreaterThanOrEquals"

    def compliant_value(self, values):
        return values[-1]  # The values of a field ascend.


class Below(Bound):
    sign, violating, reversed_violating = "<", "GreaterThanOrEquals", "LessThanOrEquals"

    def compliant_value(self, values):
        return values[0]


class QuarterAtMost(AtMost):
    def cel(self, value):
        return f"{self.cel_amount(value)} / 4.0 <= {self.cel_amount(json.dumps(self.limit))}"

    def violations(self, query):
        return super().violations(f"divide({query}, `4`)")

    def pattern(self, required):
        return None


@dataclasses.dataclass
class Membership(Predicate):
    """A predicate about one item of a list of texts."""

    item: str
    reads_list = True

    def __str__(self):
        return f"{type(self).__name__}({self.item})"


class Has(Membership):
    def cel(self, value):
        return f"'{self.item}' in {value}"

    def violations(self, query):
        return {operator: condition(self.item, operator, variable(query)) for operator in ("AnyNotIn", "AllNotIn")}


class Lacks(Membership):
    def cel(self, value):
        return f"!('{self.item}' in {value})"

    def violations(self, query):
        return {
            "AnyIn": condition(self.item, "AnyIn", variable(query)),
            "reversed AnyIn": condition(variable(query), "AnyIn", [self.item]),
        }

    def pattern(self, required):
        return ["!" + self.item]

    def filter(self, query):
        return f"contains({query}, '{self.item}')"
