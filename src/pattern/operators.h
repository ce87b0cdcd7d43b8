#ifndef PORTCULLIS_PATTERN_OPERATORS_H_
#define PORTCULLIS_PATTERN_OPERATORS_H_

// Comparisons of classic policies: wildcards, the texts of patterns such as ">=1Gi | !*:latest",
// and the operators of conditions (docs/spec/kyverno-classic.md 4.4, 6.7; docs/spec/jmespath.md 10,
// 11).
//
//   MatchWildcard("reg.io/*", "reg.io/shop:1")                 // true
//   MatchScalar(doc::Value::String("1-10"), doc::Value::Int(5))  // true
//   Compare(*ParseOperator("AnyIn"), key, value)
//
// Pure functions, thread-safe. None recurses deeper than its arguments are nested, and none takes
// more than linear time in the length of a text for each star of a pattern.

#include <cstdint>
#include <optional>
#include <string_view>

#include "base/arena.h"
#include "base/text.h"
#include "doc/value.h"

namespace portcullis::pattern {

// `*` stands for any run of characters, `?` for exactly one (a code point). Nothing else is
// special.
inline bool MatchWildcard(std::string_view pattern, std::string_view text) {
  return base::WildcardMatch(pattern, text);
}
using base::HasWildcard;

// Whether a scalar of a resource (or null, if it is missing) fits a scalar of a pattern.
bool MatchScalar(const doc::Value& pattern, const doc::Value& value);

enum class Operator : std::uint8_t {
  kEquals,
  kNotEquals,
  kIn,
  kAnyIn,
  kAllIn,
  kNotIn,
  kAnyNotIn,
  kAllNotIn,
  kGreaterThan,
  kGreaterThanOrEquals,
  kLessThan,
  kLessThanOrEquals,
  kDurationGreaterThan,
  kDurationGreaterThanOrEquals,
  kDurationLessThan,
  kDurationLessThanOrEquals,
  kNever,  // a known name in a spelling for which Kyverno always answers no
};

constexpr bool IsSetOperator(Operator op) {
  return op >= Operator::kIn && op <= Operator::kAllNotIn;
}
constexpr bool IsOrder(Operator op) {
  return op >= Operator::kGreaterThan && op != Operator::kNever;
}
constexpr bool OrdersOnlyDurations(Operator op) {
  return IsOrder(op) && op >= Operator::kDurationGreaterThan;
}
// Returns true for an operator that holds if the key is not found in the value.
constexpr bool IsNegated(Operator op) {
  return op == Operator::kNotEquals || (op >= Operator::kNotIn && op <= Operator::kAllNotIn);
}

// Nullopt: no operator has this name.
std::optional<Operator> ParseOperator(std::string_view name);

// Makes an operator read its sides more strictly than Kyverno does.
struct Strictness {
  // These two make `*` and `?` plain text in one side. The key of Equals never has wildcards.
  bool plain_key = false;
  bool plain_value = false;
  // If true, a value that is no list, such as a JSON map, has no members. Otherwise no set operator
  // holds of it, not even AnyNotIn.
  bool unreadable_is_empty = false;
};

// `key OP value` of a condition.
// The result means nothing if `arena.has_refused()` afterwards.
bool Compare(Operator op, const doc::Value& key, const doc::Value& value, base::Arena& arena,
             Strictness strict = {});

// Returns true if an operator such as GreaterThan can order the two sides.
bool AreOrdered(Operator op, const doc::Value& key, const doc::Value& value);

// Returns true if `parsed`, which was the JSON text of a condition's value, stands for a set.
bool IsListOfScalars(const doc::Value& parsed);

}  // namespace portcullis::pattern

#endif  // PORTCULLIS_PATTERN_OPERATORS_H_
