#ifndef PORTCULLIS_DOC_EXPANSION_H_
#define PORTCULLIS_DOC_EXPANSION_H_

// A value that a policy computes can hold one part many times, as `[&a text, *a, *a]` does. That
// costs nothing until the value is written out or rebuilt, so whoever does that asks here first.
// base::Arena::MayExpand says what follows from a refusal. Thread-safe with an arena per thread.

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "base/arena.h"
#include "doc/value.h"

namespace portcullis::doc {

inline constexpr std::string_view kTooLargeToExpand =
    "a value is too large for the policy's memory budget: it needs more than the policy has left, "
    "or more than 64 MiB; let the policy select a smaller part of it";

// The memory that each scalar, list and map needs beside its text.
inline constexpr std::size_t kBytesToCopy = 48;
inline constexpr std::size_t kBytesToApply = 256;  // as part of a pattern or a patch

inline bool MayExpand(const Value& value, std::size_t per_value, base::Arena& arena) {
  return arena.MayExpand(Weight(value, base::Arena::kLargestExpansion + 1, per_value));
}

// Whether there is room to read `text` as JSON or YAML. An alias counts as one value.
inline bool MayParse(std::string_view text, base::Arena& arena) {
  const auto may_begin_value = [](char c) {
    return c == ',' || c == '[' || c == '{' || c == '\n' || c == '-' || c == '?';
  };
  const auto values = static_cast<std::size_t>(std::ranges::count_if(text, may_begin_value));
  return arena.MayExpand(text.size() + values * kBytesToCopy);
}

}  // namespace portcullis::doc

#endif  // PORTCULLIS_DOC_EXPANSION_H_
