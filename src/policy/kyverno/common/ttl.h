#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_TTL_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_TTL_H_

// The label `cleanup.kyverno.io/ttl`, which gives an object a time to live: Kyverno's clean-up
// controller deletes the object when it is over (docs/spec/kyverno-classic.md 13).
//
//   cleanup.kyverno.io/ttl: 1d12h                 since the object was created
//   cleanup.kyverno.io/ttl: 2026-12-24T180000Z
//   cleanup.kyverno.io/ttl: 2026-12-24
//
// Pure, thread-safe.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "doc/value.h"
#include "go/unix_time.h"
#include "model/exception.h"

namespace portcullis::policy::kyverno {

using model::kTtlLabel;

// The advice for a label that means nothing.
inline constexpr std::string_view kTtlHint = "write 1d12h, 2026-12-24 or 2026-12-24T180000Z";

struct TimeToLive {
  std::int64_t end = 0;  // seconds since 1970
  std::string error;     // the warning of Kyverno's webhook: the value means nothing
  // True if the value means nothing but has a digit, unlike "never". An exception with such a label
  // counts as expired.
  bool is_meant_to_end = false;
};

// Nothing without the label. `now`, in seconds, is when an object was created that does not say.
std::optional<TimeToLive> ReadTimeToLive(const doc::Value& object, std::int64_t now);

// When the time to live ends, in seconds. Nothing without a valid label, or if the label is a
// duration and the object is not stored yet.
std::optional<std::int64_t> KnownEndOfLife(const doc::Value& object);

// The value of the label for the time that lies `duration_ns` after `now_ns`.
inline std::string TtlLabelAfter(std::int64_t now_ns, std::int64_t duration_ns) {
  std::string label = go::FormatTimeAfter(now_ns, duration_ns);
  std::erase(label, ':');
  return label;
}

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_TTL_H_
