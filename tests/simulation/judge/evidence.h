#ifndef PORTCULLIS_TESTS_SIMULATION_JUDGE_EVIDENCE_H_
#define PORTCULLIS_TESTS_SIMULATION_JUDGE_EVIDENCE_H_

// What the judge knows besides the stored writes: when the history itself has caused trouble, and
// which requests it has sent or refused. Nothing here comes from the controllers. All times are in
// milliseconds.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "doc/value.h"
#include "match/request.h"

namespace portcullis::simulation {

inline constexpr std::uint64_t kGracePeriod = 10'000;
inline constexpr std::uint64_t kForever = std::numeric_limits<std::uint64_t>::max();

struct Trouble {
  enum class Kind : std::uint8_t {
    kBadCalls,  // Calls fail, hang or are slow.
    kOutage,    // A replica is stopped.
    kPause,
    kDelay,       // A watch stalls, or another webhook refuses a write.
    kCompaction,  // The API server forgets its history, as it does in a long outage.
  };
  Kind kind = Kind::kBadCalls;
  std::uint64_t from = 0;
  std::uint64_t to = kForever;
};

// A review that a stranger has posted to the webhook.
struct FalseReview {
  doc::Value request;
  // How many writes the API server had stored when it was posted.
  std::size_t writes_before = 0;
  // The object that the stranger was creating at that moment, or null.
  doc::Value own_object = {};
  // The webhook had already answered the real review of that creation.
  bool follows_real_review = false;
  // The API server has forbidden a replica to read a Deployment meanwhile.
  bool met_forbidden_read = false;
};

// A write that the controllers must make before they have worked off a backlog.
struct UrgentWrite {
  std::string key;  // as in Write::Key
  // How many writes the API server had stored when the controllers could begin.
  std::size_t writes_before = 0;
};

struct Evidence {
  std::uint64_t first_start = 0;  // of a replica
  // From this time on, the cluster was at rest, and was only restarted.
  std::uint64_t rest = 0;
  bool predicts_kyverno = false;
  std::vector<Trouble> troubles = {};
  std::vector<FalseReview> false_reviews = {};
  std::vector<UrgentWrite> urgent_writes = {};
  // Returns whether another webhook still refuses such a write of the controllers at the end.
  std::function<bool(match::Operation, std::string_view ns, std::string_view name)> refuses =
      [](match::Operation, std::string_view, std::string_view) { return false; };
};

}  // namespace portcullis::simulation

#endif  // PORTCULLIS_TESTS_SIMULATION_JUDGE_EVIDENCE_H_
