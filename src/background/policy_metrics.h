#ifndef PORTCULLIS_BACKGROUND_POLICY_METRICS_H_
#define PORTCULLIS_BACKGROUND_POLICY_METRICS_H_

// The metrics of the controllers that have a policy label. Thread-safe.

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "background/catalog.h"
#include "background/policy_key.h"
#include "telemetry/metrics.h"

namespace portcullis::background {

// Says why a trigger or a downstream (a generated object) is in the backlog.
enum class BacklogState : std::uint8_t {
  kPending,    // a trigger that waits for its turn
  kFailed,     // a trigger whose rule keeps failing
  kDeleting,   // a downstream in its grace period
  kUnclaimed,  // a downstream whose trigger is unknown
  kHeld,       // an object that --kyverno-compat keeps from being deleted or overwritten
};
inline constexpr std::array<std::string_view, 5> kBacklogStates = {"pending", "failed", "deleting",
                                                                   "unclaimed", "held"};
using BacklogCounts = std::array<std::size_t, kBacklogStates.size()>;

class PolicyMetrics {
 public:
  // Starts the series of the policies that write or delete, and ends all others.
  void Follow(const Catalog& catalog);
  void Count(const PolicyEntry& policy, std::uint64_t writes, std::uint64_t errors);
  void SetBacklog(std::map<PolicyKey, BacklogCounts> backlog);
  void AddTo(telemetry::MetricsText& out) const;

 private:
  struct Totals {
    std::uint64_t writes = 0;
    std::uint64_t errors = 0;
  };

  mutable std::mutex mutex_;
  std::map<PolicyKey, Totals> totals_;
  std::map<PolicyKey, BacklogCounts> backlog_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_POLICY_METRICS_H_
