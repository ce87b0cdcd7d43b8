#ifndef PORTCULLIS_GO_UNIX_TIME_H_
#define PORTCULLIS_GO_UNIX_TIME_H_

// Converts between RFC 3339 times and nanoseconds since 1970, the unit of our clocks. The functions
// are pure.

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include "go/time.h"

namespace portcullis::go {

inline constexpr std::int64_t kUnixSecond = 1'000'000'000;

// Returns the time in nanoseconds since 1970, or nullopt if the text is not an RFC 3339 time
// between the years 1678 and 2262.
inline std::optional<std::int64_t> ParseUnixNanoseconds(std::string_view text) {
  constexpr std::int64_t kMax = std::numeric_limits<std::int64_t>::max() / kUnixSecond - 1;
  const auto instant = ParseRfc3339(text, TimeRules::kStrict);
  if (!instant || instant->seconds > kMax || instant->seconds < -kMax) return std::nullopt;
  return instant->seconds * kUnixSecond + instant->nanos;
}

// Formats the time `duration_ns` after `now_ns` as RFC 3339, in whole seconds and UTC.
inline std::string FormatTimeAfter(std::int64_t now_ns, std::int64_t duration_ns) {
  return FormatRfc3339({now_ns / kUnixSecond + duration_ns / kUnixSecond, 0, 0});
}

}  // namespace portcullis::go

#endif  // PORTCULLIS_GO_UNIX_TIME_H_
