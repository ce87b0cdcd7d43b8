#include "server/policy_meter.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

#include "policy/common/search_limit.h"

namespace portcullis::server {
namespace {

// The memory, in bytes, that a policy in Review::capped may use.
constexpr std::size_t kCappedMemory = std::size_t{256} << 10;
// Each call of Spend() adds this many steps, to cover work that is not counted otherwise.
constexpr std::uint32_t kStepsPerCall = 8;
constexpr std::uint64_t kStepsPerCheck = 256;
// A policy may always take this many steps, however little time the other policies have left.
constexpr std::uint64_t kGuaranteedSteps = 20'000;
// A call with at least this many units of work is refused once the policy's deadline has passed,
// despite the guaranteed steps.
constexpr std::uint64_t kLongCall = 1'000'000;
// On a busy machine, cold caches and page faults can multiply the CPU time of a cheap evaluation.
// So namespaced policies get kTenantTolerance times their time while their counted cost is below
// kOrdinaryTenantCost. One uninterruptible call of theirs must also fit into that longer time.
constexpr std::uint64_t kOrdinaryTenantCost = 4'000;
constexpr int kTenantTolerance = 10;
constexpr std::string_view kInterrupted = "operation interrupted";

}  // namespace

PolicyMeter::~PolicyMeter() {
  current = nullptr;
  if (shares_ == nullptr || costliest_of_tenant_ == nullptr) return;
  std::chrono::nanoseconds cpu = tenant_clock_.ExcessOver(TenantShares::kFree);
  if (cpu.count() == 0) return;
  // An attempt that ran out of time was wasted. It costs extra, so that most requests of a flood
  // go to the worker without one.
  if (is_tenant_overrun_) cpu += tier_.tenant_cpu * kTenantTolerance;
  shares_->Charge(costliest_of_tenant_->ns, cpu, std::chrono::steady_clock::now());
}

bool PolicyMeter::LacksShare(const policy::PolicyInfo& policy) const {
  return !policy.ns.empty() && shares_ != nullptr &&
         shares_->IsUsedUp(policy.ns, std::chrono::steady_clock::now());
}

void PolicyMeter::StopForTenant(const policy::PolicyInfo& policy) {
  overrun_ = Overrun::kTime;
  is_tenant_overrun_ = true;
  if (costliest_of_tenant_ == nullptr) costliest_of_tenant_ = &policy;
}

std::uint64_t PolicyMeter::CountedCost() const {
  return steps_ + counted_work_ / 8 + (arena_.bytes_used() - first_byte_) / 16;
}

std::chrono::nanoseconds PolicyMeter::UsedCpuTime() const {
  const std::uint64_t now = ThreadCpuTime();
  return std::chrono::nanoseconds(is_guest_ ? cpu_of_earlier_guests_ + now - guest_cpu_start_
                                            : now - cpu_start_);
}

void PolicyMeter::Start(const policy::PolicyInfo& policy, bool is_low_priority, Time deadline) {
  current = this;
  if (overrun_ != Overrun::kNone) return arena_.set_limit(1);
  policy_ = &policy;
  steps_ = 0;
  counted_work_ = 0;
  freed_bytes = 0;
  is_late_ = false;
  first_byte_ = arena_.bytes_used();
  // If the AdmissionReview takes more than kStoredReview, the excess is deducted from the memory
  // for its policies.
  if (ceiling_ == 0) ceiling_ = std::min(first_byte_, Budgets::kStoredReview) + tier_.memory;
  const bool is_capped = std::ranges::contains(review_.capped, &policy);
  const std::size_t own = first_byte_ + (is_capped ? kCappedMemory : budgets_.policy_memory);
  has_full_budget_ = own <= ceiling_;
  arena_.set_limit(std::min(own, ceiling_));
  if (review_.tier == Tier::kHeavy) {
    const Time now = std::chrono::steady_clock::now();
    share_ = (deadline - now) / 2;
    deadline_ = now + share_;
    is_guest_ = is_low_priority && !review_.is_low_priority;
    if (is_guest_) guest_cpu_start_ = ThreadCpuTime();
  }
  is_limited_tenant_ =
      !policy.ns.empty() && tier_.tenant_cpu.count() != 0 && !review_.is_low_priority;
  if (is_limited_tenant_) tenant_clock_.Start();
  Spend(0);
}

void PolicyMeter::CheckTenantTime() {
  const bool is_ordinary = cost_of_tenant_ + CountedCost() < kOrdinaryTenantCost;
  const auto limit = tier_.tenant_cpu * (is_ordinary ? kTenantTolerance : 1);
  if (tenant_clock_.ExcessOver(limit).count() != 0) StopForTenant(*policy_);
}

void PolicyMeter::CheckCpuTime(Time now) {
  if (is_limited_tenant_) CheckTenantTime();
  const std::chrono::milliseconds cpu = TimeBudget().cpu;
  if (cpu.count() == 0 || now - review_.begun <= cpu || now < next_cpu_check_) return;
  next_cpu_check_ = now + std::chrono::milliseconds(1);  // reading the CPU time is a system call
  if (UsedCpuTime() > cpu) overrun_ = Overrun::kTime;
}

std::string_view PolicyMeter::Spend(std::uint32_t steps) {
  steps_ += std::uint64_t{steps} + kStepsPerCall;
  unchecked_ += std::uint64_t{steps} + kStepsPerCall;
  if (unchecked_ >= kStepsPerCheck && overrun_ == Overrun::kNone) {
    unchecked_ = 0;
    const Time now = std::chrono::steady_clock::now();
    if (review_.tier == Tier::kHeavy) is_late_ = now >= deadline_ && steps_ > kGuaranteedSteps;
    CheckCpuTime(now);
  }
  return is_late_ || overrun_ != Overrun::kNone ? kInterrupted : std::string_view();
}

bool PolicyMeter::Allows(std::uint64_t units) {
  if (overrun_ != Overrun::kNone) return false;
  const bool fits = units <= TimeBudget().max_work / (is_limited_tenant_ ? kTenantTolerance : 1);
  // `units` is an upper bound that is usually far too high, so it only decides when to check the
  // clock.
  if (fits && Spend(static_cast<std::uint32_t>(std::min(units / 64, kStepsPerCheck))).empty() &&
      (units < kLongCall || review_.tier != Tier::kHeavy ||
       std::chrono::steady_clock::now() < deadline_)) {
    return true;
  }
  if (!fits || review_.tier == Tier::kHeavy) MarkAsCostliest();
  RefuseAsLate();
  return false;
}

bool PolicyMeter::AllowsMore(std::uint64_t units) {
  if (overrun_ != Overrun::kNone) return false;
  counted_work_ += units;
  const Time now = std::chrono::steady_clock::now();
  CheckCpuTime(now);
  // A policy that stops at its next step keeps the violations that it has found, but one that is
  // refused inside a call loses them. So the call is refused only when an eighth of the time is
  // left for the other policies.
  if (overrun_ == Overrun::kNone && review_.tier == Tier::kHeavy && counted_work_ > kLongCall &&
      now >= deadline_ + share_ * 3 / 4) {
    MarkAsCostliest();
    RefuseAsLate();
  }
  return overrun_ == Overrun::kNone;
}

bool PolicyMeter::AllowsSearch(std::uint64_t bytes, std::uint64_t instructions) {
  if (overrun_ != Overrun::kNone) return false;
  why_ = policy::WhySearchIsTooLong(*policy_, bytes, instructions);
  if (why_.empty()) return Allows(bytes * instructions);
  MarkAsCostliest();
  overrun_ = Overrun::kSearch;
  return false;
}

void PolicyMeter::MarkAsCostliest() {
  costliest_ = policy_;
  highest_cost_ = std::numeric_limits<std::uint64_t>::max();
}

void PolicyMeter::RefuseAsLate() {
  overrun_ = review_.tier == Tier::kHeavy && !is_guest_ ? Overrun::kDeadline : Overrun::kTime;
  if (overrun_ != Overrun::kDeadline) return;
  denies_despite_ignore_ = freed_bytes > arena_.Room(std::numeric_limits<std::size_t>::max());
  const auto in_words = [](std::chrono::nanoseconds time) {
    const auto count = std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
    return std::to_string(std::max<std::int64_t>(count, 0)) + " ms";
  };
  why_ = "it ran out of time: it was stopped after " +
         in_words(std::chrono::steady_clock::now() - (deadline_ - share_)) +
         ", and its share of the webhook's timeout is " + in_words(share_) +
         "; let it compare shorter lists, or raise its webhookConfiguration.timeoutSeconds";
}

void PolicyMeter::Stop() {
  if (overrun_ == Overrun::kNone) current = nullptr;
  const policy::PolicyInfo* policy = std::exchange(policy_, nullptr);
  if (policy == nullptr) return;
  const bool is_exhausted = arena_.exhausted();
  const std::size_t bytes = arena_.bytes_used() - first_byte_;
  std::uint64_t cost = CountedCost();
  if (std::exchange(is_limited_tenant_, false)) {
    tenant_clock_.Stop();
    cost_of_tenant_ += cost;
    if (cost >= highest_cost_of_tenant_) {
      highest_cost_of_tenant_ = cost;
      costliest_of_tenant_ = policy;
    }
  }
  if (is_exhausted && !has_full_budget_ && overrun_ != Overrun::kDeadline &&
      overrun_ != Overrun::kSearch) {
    overrun_ = Overrun::kMemory;
    cost += arena_.Room(ceiling_) / 16;  // the policy asked for more memory than was left
  }
  if (std::exchange(is_guest_, false)) {
    cpu_of_earlier_guests_ += ThreadCpuTime() - guest_cpu_start_;
    if (overrun_ == Overrun::kTime) cost = std::numeric_limits<std::uint64_t>::max();
  }
  if (cost >= highest_cost_) {
    highest_cost_ = cost;
    costliest_ = policy;
  }
  if (review_.tier != Tier::kHeavy) return;
  const Consumer consumer{policy, is_exhausted && has_full_budget_, !is_exhausted && !is_late_,
                          bytes};
  if (bytes > kCappedMemory || overrun_ != Overrun::kNone) consumers_.push_back(consumer);
  if (consumer.is_over_budget) over_budget_.push_back(consumer);
}

}  // namespace portcullis::server
