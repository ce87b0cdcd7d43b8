#ifndef PORTCULLIS_SERVER_POLICY_METER_H_
#define PORTCULLIS_SERVER_POLICY_METER_H_

// Limits the time and memory of each policy in one evaluation. A policy that exceeds its own budget
// fails alone. An evaluation that exceeds the budget of its tier (budgets.h) is aborted. The class
// is not thread-safe.
//
// A low-priority (namespaced or Audit) policy is called a guest while it runs on a heavy worker
// that is meant for the other policies. Together, the guests of a request get only the CPU time of
// the medium tier there. In the lower tiers, namespaced policies get TierBudget::tenant_cpu.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/thread_time.h"
#include "base/work_meter.h"
#include "server/review.h"

namespace portcullis::server {

using base::ThreadCpuTime;

class PolicyMeter final : private base::WorkMeter {
 public:
  enum class Overrun : std::uint8_t {
    kNone,
    kTime,      // the CPU time of the tier, its guests or its tenant is used up
    kMemory,    // the memory of the tier is used up
    kDeadline,  // the policy costliest() ran out of time inside a function call
    kSearch,    // the policy costliest() would search a text that is too long for it
  };
  // A policy that took much memory in the heavy tier.
  struct Consumer {
    const policy::PolicyInfo* policy = nullptr;
    bool is_over_budget = false;  // the policy exceeded its own memory budget
    bool is_complete = false;     // the policy was not interrupted
    std::size_t bytes = 0;
  };

  // All references must outlive the meter. `cpu_start` is the thread's CPU time when this tier
  // began to work on the request. `shares` is null unless the thread is an event loop.
  PolicyMeter(const Budgets& budgets, const Review& review, base::Arena& arena,
              std::uint64_t cpu_start, TenantShares* shares)
      : budgets_(budgets),
        tier_(budgets.Of(review.tier)),
        review_(review),
        arena_(arena),
        cpu_start_(cpu_start),
        shares_(shares) {}
  // Charges the time of the namespaced policies to their share of the event loop.
  ~PolicyMeter();
  PolicyMeter(const PolicyMeter&) = delete;
  PolicyMeter& operator=(const PolicyMeter&) = delete;

  // Start(), Spend() and Stop() work as in policy::PolicyTimer. The policy gets half of the time
  // until `deadline`.
  void Start(const policy::PolicyInfo& policy, bool is_low_priority, Time deadline);
  std::string_view Spend(std::uint32_t steps);
  void Stop();

  // Returns which limit was exceeded. Unless it is kNone, the result of the evaluation must be
  // discarded.
  Overrun overrun() const { return overrun_; }
  // If the namespaced policies have used up their time, this returns the costliest of them.
  const policy::PolicyInfo* costliest() const {
    return is_tenant_overrun_ ? costliest_of_tenant_ : costliest_;
  }
  // Returns true if the policy is namespaced, and its tenant has used up its share of the loop.
  bool LacksShare(const policy::PolicyInfo& policy) const;
  // Ends the evaluation as if this namespaced policy had used up the tenant's time.
  void StopForTenant(const policy::PolicyInfo& policy);
  const std::vector<Consumer>& consumers() const { return consumers_; }
  // After kDeadline or kSearch, returns a message that says which limit the policy hit and what to
  // do about it.
  const std::string& why() const { return why_; }
  // After kDeadline, returns true if the request must be denied even with failurePolicy Ignore (see
  // base::CountFreed).
  bool denies_despite_ignore() const { return denies_despite_ignore_; }
  // Returns the policies that were stopped because they exceeded their own memory budget.
  const std::vector<Consumer>& over_budget() const { return over_budget_; }
  std::uint64_t guest_cpu() const { return cpu_of_earlier_guests_; }

 private:
  bool Allows(std::uint64_t units) override;
  bool AllowsMore(std::uint64_t units) override;
  bool AllowsSearch(std::uint64_t bytes, std::uint64_t instructions) override;
  void CheckCpuTime(Time now);
  void CheckTenantTime();
  // Returns a measure of the current policy's cost that does not depend on the machine.
  std::uint64_t CountedCost() const;
  // Marks the current policy as the costliest, because it has no time left on this thread.
  void MarkAsCostliest();
  void RefuseAsLate();
  bool has_refused() const override { return overrun_ != Overrun::kNone; }
  TierBudget TimeBudget() const { return is_guest_ ? budgets_.Of(Tier::kMedium) : tier_; }
  // Returns the CPU time that counts against TimeBudget().
  std::chrono::nanoseconds UsedCpuTime() const;

  const Budgets& budgets_;
  const TierBudget tier_;
  const Review& review_;
  base::Arena& arena_;
  const std::uint64_t cpu_start_;
  TenantShares* const shares_;
  std::size_t ceiling_ = 0;      // the arena's size limit for the whole evaluation
  std::uint64_t unchecked_ = 0;  // steps since the last look at a clock
  Time next_cpu_check_;
  std::uint64_t cpu_of_earlier_guests_ = review_.guest_cpu;
  Overrun overrun_ = Overrun::kNone;
  const policy::PolicyInfo* costliest_ = nullptr;
  std::uint64_t highest_cost_ = 0;
  std::vector<Consumer> consumers_;
  std::vector<Consumer> over_budget_;
  std::string why_;
  bool denies_despite_ignore_ = false;

  // These fields describe the namespaced policies that TierBudget::tenant_cpu limits.
  TenantClock tenant_clock_;
  std::uint64_t cost_of_tenant_ = 0;  // the sum of CountedCost() for those that have stopped
  const policy::PolicyInfo* costliest_of_tenant_ = nullptr;
  std::uint64_t highest_cost_of_tenant_ = 0;
  bool is_tenant_overrun_ = false;

  // The remaining fields describe the current policy.
  const policy::PolicyInfo* policy_ = nullptr;
  std::size_t first_byte_ = 0;
  bool has_full_budget_ = false;
  std::uint64_t steps_ = 0;
  std::uint64_t counted_work_ = 0;
  Time deadline_;
  std::chrono::nanoseconds share_{0};  // the policy's share of time, which ends at `deadline_`
  bool is_late_ = false;
  bool is_guest_ = false;
  bool is_limited_tenant_ = false;  // TierBudget::tenant_cpu limits the policy
  std::uint64_t guest_cpu_start_ = 0;
};

}  // namespace portcullis::server

#endif  // PORTCULLIS_SERVER_POLICY_METER_H_
