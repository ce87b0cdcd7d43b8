#ifndef PORTCULLIS_SERVER_TENANT_TIME_H_
#define PORTCULLIS_SERVER_TENANT_TIME_H_

// Measures and shares out the CPU time of namespaced policies, so that a tenant cannot occupy an
// event loop. A *tenant* is a namespace with such policies. Neither class is thread-safe.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/container/flat_hash_map.h"

namespace portcullis::server {

using Time = std::chrono::steady_clock::time_point;

// Adds up the CPU time of the namespaced policies in one evaluation. Reading a thread's CPU time is
// a system call, so the clock adds up wall time, and deducts the time in which the thread did not
// run only when the sum matters.
class TenantClock {
 public:
  // Start() and Stop() enclose each namespaced policy.
  void Start();
  void Stop();
  // Returns by how much the CPU time exceeds `limit`, or zero if it does not.
  std::chrono::nanoseconds ExcessOver(std::chrono::nanoseconds limit) const;

 private:
  // When the first policy began, by the wall clock and by the thread's CPU time.
  Time first_start_;
  std::optional<std::uint64_t> first_cpu_nanoseconds_;
  std::optional<Time> running_since_;
  std::chrono::nanoseconds finished_{0};  // the wall time of the policies that have stopped
};

// Limits each tenant to a twentieth of one event loop's time. Many requests could otherwise fill
// the loop, although each stays within its own budget. A tenant may use 10 ms at once.
class TenantShares {
 public:
  // This much of each evaluation is not charged, so that ordinary policies never use up a share.
  static constexpr std::chrono::microseconds kFree{100};

  // Returns true if the tenant's policies must not run on the loop now.
  bool IsUsedUp(std::string_view tenant, Time now) const;
  void Charge(std::string_view tenant, std::chrono::nanoseconds cpu, Time now);
  // Returns the CPU time that Charge has counted for all tenants together.
  std::chrono::nanoseconds charged() const { return charged_; }

 private:
  // When each tenant's evaluations so far would end if they had been spread out to its share.
  absl::flat_hash_map<std::string, Time> paced_until_;
  std::chrono::nanoseconds charged_{0};
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_TENANT_TIME_H_
