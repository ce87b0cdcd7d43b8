#ifndef PORTCULLIS_SERVER_EXCEPTION_USES_H_
#define PORTCULLIS_SERVER_EXCEPTION_USES_H_

// Counts the results in which each PolicyException exempted something. A copy shares its counters.
// Thread-safe once it is made.

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "engine/policy_set.h"
#include "policy/common/verdict.h"
#include "telemetry/metrics.h"

namespace portcullis::server {

class ExceptionUses {
 public:
  ExceptionUses() = default;
  // Has the exceptions that name a policy of the set, and goes on with the counts of `before`.
  ExceptionUses(const engine::PolicySet& set, const ExceptionUses& before);

  void Count(const policy::ResultRow& row) const;
  void AddMetrics(telemetry::MetricsText& out) const;

 private:
  // By "namespace/name".
  using Counts = std::map<std::string, std::shared_ptr<std::atomic<std::uint64_t>>, std::less<>>;
  std::array<Counts, 2> by_group_;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_EXCEPTION_USES_H_
