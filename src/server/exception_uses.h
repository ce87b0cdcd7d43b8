#ifndef PORTCULLIS_SERVER_EXCEPTION_USES_H_
#define PORTCULLIS_SERVER_EXCEPTION_USES_H_

// Counts the results in which each PolicyException exempted something, and limits the log lines
// about each. Copies of this object share their counters. It is thread-safe after construction.

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "engine/policy_set.h"
#include "telemetry/line_budget.h"
#include "telemetry/metrics.h"

namespace portcullis::server {

class ExceptionUses {
 public:
  struct Uses {
    std::atomic<std::uint64_t> count{0};
    telemetry::LineBudget lines;
  };

  ExceptionUses() = default;
  // Creates a counter for each exception that names a policy in `set`. Exceptions that are also in
  // `before` keep their counts.
  ExceptionUses(const engine::PolicySet& set, const ExceptionUses& before);

  // Returns the counters of the exception "namespace/name" that names `policy`, or null.
  Uses* Find(const policy::PolicyInfo& policy, std::string_view exception) const;
  void AddMetrics(telemetry::MetricsText& out) const;

 private:
  // Maps an exception's "namespace/name" to its counter.
  using Counts = std::map<std::string, std::shared_ptr<Uses>, std::less<>>;
  std::array<Counts, 2> by_group_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_EXCEPTION_USES_H_
