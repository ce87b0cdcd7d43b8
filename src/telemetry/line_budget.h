#ifndef PORTCULLIS_TELEMETRY_LINE_BUDGET_H_
#define PORTCULLIS_TELEMETRY_LINE_BUDGET_H_

// Limits how many log lines one subject, such as a policy, gets. The subject may write kBurst lines
// at once, and regains one line in each kInterval. Dry runs have an allowance of their own, so that
// they cannot crowd out real requests. The class is thread-safe, and takes no lock.

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>

namespace portcullis::telemetry {

class LineBudget {
 public:
  using Time = std::chrono::steady_clock::time_point;
  static constexpr int kBurst = 100;
  static constexpr std::chrono::seconds kInterval{1};

  // Returns nothing if the line must be left out. Otherwise it returns how many lines were left out
  // since the last one that was written.
  std::optional<std::uint64_t> Take(Time now, bool is_dry_run) {
    Allowance& allowance = allowances_[is_dry_run ? 1 : 0];
    Time full_at = allowance.full_at.load(std::memory_order_relaxed);
    do {
      if (full_at - now > (kBurst - 1) * kInterval) {
        allowance.omitted.fetch_add(1, std::memory_order_relaxed);
        return std::nullopt;
      }
    } while (!allowance.full_at.compare_exchange_weak(full_at, std::max(full_at, now) + kInterval,
                                                      std::memory_order_relaxed));
    return allowance.omitted.exchange(0, std::memory_order_relaxed);
  }

 private:
  struct Allowance {
    std::atomic<Time> full_at{};  // when the subject has regained all its lines
    std::atomic<std::uint64_t> omitted{0};
  };
  std::array<Allowance, 2> allowances_;
};

}  // namespace portcullis::telemetry

#endif  // PORTCULLIS_TELEMETRY_LINE_BUDGET_H_
