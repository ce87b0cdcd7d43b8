#ifndef PORTCULLIS_DOC_EXPANSION_H_
#define PORTCULLIS_DOC_EXPANSION_H_

// Checks that a computed value fits in memory before it is expanded. A value that a policy computes
// can refer to one part many times, as `[&a text, *a, *a]` does. That costs nothing until the value
// is serialized or rebuilt, so code that does either must call these functions first. See
// base::Arena::MayExpand for the effect of a refusal. Thread-safe with one arena per thread.

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::doc {

inline constexpr std::string_view kTooLargeToExpand =
    "a value is too large for the policy's memory budget: it needs more than the policy has left, "
    "or more than 64 MiB; let the policy select a smaller part of it";

// The bytes that each scalar, list and map needs in addition to its text, when it is copied.
inline constexpr std::size_t kBytesToCopy = 48;
// The bytes that each value needs when it is applied as part of a pattern or a patch.
inline constexpr std::size_t kBytesToApply = 256;

inline bool MayExpand(const Value& value, std::size_t per_value, base::Arena& arena) {
  return arena.MayExpand(Weight(value, base::Arena::kLargestExpansion + 1, per_value));
}

// Returns true if the arena has room to parse `text` as JSON or YAML. A YAML alias counts as one
// value.
inline bool MayParse(std::string_view text, base::Arena& arena) {
  const auto may_begin_value = [](char c) {
    return c == ',' || c == '[' || c == '{' || c == '\n' || c == '-' || c == '?';
  };
  const auto values = static_cast<std::size_t>(std::ranges::count_if(text, may_begin_value));
  return arena.MayExpand(text.size() + values * kBytesToCopy);
}

}  // namespace portcullis::doc

#endif  // PORTCULLIS_DOC_EXPANSION_H_
