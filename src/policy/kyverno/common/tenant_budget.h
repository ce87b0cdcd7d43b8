#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_TENANT_BUDGET_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_TENANT_BUDGET_H_

// TenantBudget limits the steps, work and memory that a tenant's exceptions may use together for
// one rule and request. It is separate from the policy's budget, so a tenant cannot make a policy
// fail or keep the server busy. Not thread-safe.

#include <cstdint>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "base/arena.h"
#include "base/work_meter.h"
#include "policy/common/context.h"

namespace portcullis::policy::kyverno {

inline constexpr std::string_view kTenantBudgetSpent =
    "the self-service exceptions of this namespace take too much time or memory";

class TenantBudget final : private base::WorkMeter {
 public:
  // Calls `ask`, which evaluates one exception for `request`. Memory that `ask` allocates from its
  // context lives only as long as this budget. Returns false if the budget is spent, and the caller
  // must then ignore what `ask` found.
  bool Run(RequestContext& request, absl::FunctionRef<void(RequestContext&)> ask) {
    constexpr std::uint32_t kStepsOfAsking = 20;
    if (is_spent_) return false;
    provider::Providers providers = request.providers;
    providers.clock = request.clock();
    arena_.set_limit(kBytes);
    RequestContext own(request.request, providers, request.types, arena_);
    own.interrupt = request.interrupt;
    own.steps_left = steps_;
    if (own.Spend(kStepsOfAsking).empty()) {
      outer_ = current;
      current = this;
      ask(own);
      current = outer_;
    }
    steps_ = own.steps_left;
    is_spent_ = is_spent_ || own.IsOverBudget();
    return !is_spent_;
  }

  bool is_spent() const { return is_spent_; }

 private:
  static constexpr std::size_t kBytes = std::size_t{2} << 20;

  bool Allows(std::uint64_t units) override {
    is_spent_ = is_spent_ || units > work_;
    if (!is_spent_) work_ -= units;
    return !is_spent_;
  }
  // Also report the work to the request's meter, which needs it to move a slow request off the
  // event loop.
  bool AllowsMore(std::uint64_t units) override {
    const bool outer_allows = outer_ == nullptr || outer_->Count(units);
    is_spent_ = is_spent_ || !outer_allows || units > counted_work_;
    if (!is_spent_) counted_work_ -= units;
    return !is_spent_;
  }
  bool has_refused() const override { return is_spent_; }

  base::Arena arena_;
  std::uint64_t steps_ = 20'000;
  std::uint64_t work_ = 1'000'000;          // units left for large calls; 10 ms at worst
  std::uint64_t counted_work_ = 4'000'000;  // units left for comparisons and other small steps
  base::WorkMeter* outer_ = nullptr;
  bool is_spent_ = false;
};

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_TENANT_BUDGET_H_
