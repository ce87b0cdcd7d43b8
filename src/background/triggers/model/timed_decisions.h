#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TIMED_DECISIONS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TIMED_DECISIONS_H_

// The decisions that depend on time: when a grace period ends, when failed work is retried, and
// when a recorded request is dropped. They are pure, because the caller passes the time. Unless a
// name says otherwise, times are milliseconds of a monotonic clock.

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"

namespace portcullis::background {

// How long a deletion must still wait; 0: it is due. `since` is when this leader first saw the
// cause. It is never stored, so a new leader waits for the whole period again.
std::uint64_t GraceLeft(std::uint64_t since, std::uint64_t grace, std::uint64_t now);

// Whether the grace period ran out so long ago that a deletion no longer waits for a rule that has
// not listed its triggers yet.
bool IsOverdue(std::uint64_t since, std::uint64_t grace, std::uint64_t now);

// A downstream is *paired* once a leader has seen this very object while its trigger existed. Only
// a paired downstream is deleted with its trigger. One that is restored from a backup has a new UID
// and creation time, so it is not paired.
//
// This tells the next leader which downstreams of one rule and resource are paired.
struct Pairing {
  static constexpr std::size_t kMaxListed = 500;  // UIDs in each set
  static constexpr std::size_t kMaxLayouts = 100;

  struct Object {
    std::string_view uid;
    std::int64_t created = 0;  // seconds, by the clock of the API server
    bool is_paired = false;
    std::array<std::uint64_t, 2> layout = {};  // the parts of its FieldLayout; 0: not known
  };

  // Objects that were created before this second are paired, unless they are in `unpaired`.
  std::int64_t before = 0;
  // The UIDs of the older objects that are not paired.
  std::set<std::string> unpaired;
  // The UIDs of the paired objects that were created in the second `before` itself.
  std::set<std::string> newest;
  // The FieldLayout hashes that the paired objects had when they last agreed with their rule.
  // Nullopt if there are too many, or if an earlier release has written the checkpoint.
  std::optional<std::set<std::uint64_t>> layouts = {};

  bool Covers(const std::string& uid, std::int64_t created) const;
  // For the downstreams that exist now. If the sets would be too large, it covers fewer of them.
  static Pairing Of(std::vector<Object> objects);
  bool operator==(const Pairing&) const = default;
};

// The failures of one rule for one trigger since it last succeeded.
struct Failures {
  // Errors that are not transient are retried this often at once, for about 20 seconds.
  static constexpr unsigned kQuickAttempts = 12;

  unsigned attempts = 0;
  unsigned outages = 0;  // transient errors, which do not count as attempts
  std::optional<std::uint64_t> since = {};
  bool quick_retries_exhausted = false;  // the quick attempts did not help

  // Counts an error. Returns nullopt if the trigger gets another quick attempt, or else the delay
  // until it is retried as a failed trigger. `is_crowded`: its rule fails for many triggers.
  std::optional<std::uint64_t> Add(base::ErrorCode error, bool is_crowded, std::uint64_t now);
};

// What has become of the object that a waiting request is about.
enum class Presence : std::uint8_t {
  kExists,
  kNotStored,  // the request has deleted it, or it cannot be read
  kGone,       // it has been deleted since, or its namespace has
  kReplaced,   // another object has its name, or another namespace has that of its namespace
};
// Why a request that keeps failing with `error` is given up; empty if it is tried again.
std::string_view WhyRetriesEnd(Presence presence, base::ErrorCode error,
                               std::int64_t waited_seconds);

// What has become of an admitted request.
enum class Fate : std::uint8_t { kStored, kRejected, kUndecided };

// What the leader does with a recorded request.
enum class Disposal : std::uint8_t {
  kHandle,
  kWait,
  kDiscard,  // the API server has not stored it
  // It is dropped, because its object has been unreadable for ten minutes.
  kLose,
};
// `fate` is nullopt if the object of the request may not be read.
Disposal DisposalOf(std::optional<Fate> fate, std::int64_t recorded_seconds,
                    std::int64_t now_seconds);
// Whether the API server may still store the request.
bool MayBeUnderWay(std::int64_t recorded_seconds, std::int64_t now_seconds);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_TIMED_DECISIONS_H_
