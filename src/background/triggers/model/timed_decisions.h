#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TIMED_DECISIONS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TIMED_DECISIONS_H_

// The decisions of generate and mutate-existing rules that depend on time: when failed work is
// retried, and when to give up on an admission request that the webhook has recorded for the
// leader. The caller passes the time in, so all functions are pure. Unless stated otherwise, times
// are milliseconds of a monotonic clock.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/error.h"

namespace portcullis::background {

// The failures of one rule for one trigger since it last succeeded.
struct Failures {
  // After an error that is not transient, a rule gets this many attempts within about 20 seconds.
  static constexpr unsigned kQuickAttempts = 12;

  unsigned attempts = 0;
  unsigned outages = 0;  // transient errors, which do not count as attempts
  // When the first of these failures happened.
  std::optional<std::uint64_t> since = {};
  // The quick attempts did not help, so the trigger is now retried at long intervals.
  bool quick_retries_exhausted = false;

  // Returns whether another quick attempt is left after the next one.
  bool HasQuickRetry() const { return !quick_retries_exhausted && attempts + 1 < kQuickAttempts; }
  // Counts an error. Returns nullopt if the trigger gets another quick attempt, or else the delay
  // until the next slow one. `is_crowded` cuts the quick attempts short, for a rule that fails
  // often.
  std::optional<std::uint64_t> Add(base::ErrorCode error, bool is_crowded, std::uint64_t now);
};

// What has become of the object that a waiting request is about.
enum class Presence : std::uint8_t {
  kExists,
  // No object is expected, as after a DELETE request, or the object's kind cannot be read.
  kNotStored,
  // The object or its namespace has been deleted.
  kGone,
  // The object or its namespace has been deleted and created again under the same name.
  kReplaced,
};
// Returns why to give up a request whose rule keeps failing with `error`, or "" to try it again.
std::string_view WhyRetriesEnd(Presence presence, base::ErrorCode error,
                               std::int64_t waited_seconds);

// Says whether the API server has carried out a request that our webhook admitted.
enum class Fate : std::uint8_t { kStored, kRejected, kUndecided };

// What the leader does with a recorded request.
enum class Disposal : std::uint8_t {
  // Run the rules that the request triggers.
  kHandle,
  // Check the request again later.
  kWait,
  // Drop the request, because the API server has not carried it out.
  kDiscard,
  // Drop the request and report an error, because its object is still unreadable after ten minutes.
  kLose,
};
// Decides what to do with a recorded request. `fate` is nullopt if its object could not be read.
// `age` is a time that has surely passed since the request was admitted.
Disposal DisposalOf(std::optional<Fate> fate, std::chrono::milliseconds age);
// Returns whether the request is so recent that the API server may still carry it out.
bool MayBeUnderWay(std::chrono::milliseconds age);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TIMED_DECISIONS_H_
