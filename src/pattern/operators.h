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

// Nullopt: no operator has this name.
std::optional<Operator> ParseOperator(std::string_view name);

// Says in which sides of a set operator `*` and `?` are plain text instead of wildcards.
struct PlainSides {
  bool key = false;
  bool value = false;
};

// `key OP value` of a condition.
// The result means nothing if `arena.has_refused()` afterwards.
bool Compare(Operator op, const doc::Value& key, const doc::Value& value, base::Arena& arena,
             PlainSides plain = {});

}  // namespace portcullis::pattern

#endif  // PORTCULLIS_PATTERN_OPERATORS_H_
