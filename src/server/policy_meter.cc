#include "server/policy_meter.h"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <limits>
#include <utility>

namespace portcullis::server {
namespace {

constexpr std::size_t kCappedMemory = std::size_t{256} << 10;
constexpr std::uint32_t kStepsPerCall = 8;  // for the work that no step counts
constexpr std::uint64_t kStepsPerCheck = 256;
// A policy gets these whatever the others have left of the time.
constexpr std::uint64_t kGuaranteedSteps = 20'000;
constexpr std::uint64_t kLongCall = 1'000'000;  // units of work; such a call is not guaranteed
constexpr std::string_view kInterrupted = "operation interrupted";

}  // namespace

std::uint64_t ThreadCpuTime() {
  timespec time{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return static_cast<std::uint64_t>(time.tv_sec) * 1'000'000'000 +
         static_cast<std::uint64_t>(time.tv_nsec);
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
  is_late_ = false;
  first_byte_ = arena_.bytes_used();
  if (ceiling_ == 0) ceiling_ = first_byte_ + tier_.memory;
  const bool is_capped = std::ranges::find(review_.capped, &policy) != review_.capped.end();
  const std::size_t own = first_byte_ + (is_capped ? kCappedMemory : budgets_.policy_memory);
  has_full_budget_ = own <= ceiling_;
  arena_.set_limit(std::min(own, ceiling_));
  if (review_.tier == Tier::kHeavy) {
    const Time now = std::chrono::steady_clock::now();
    deadline_ = now + (deadline - now) / 2;
    is_guest_ = is_low_priority && !review_.is_low_priority;
    if (is_guest_) guest_cpu_start_ = ThreadCpuTime();
  }
  Spend(0);
}

std::string_view PolicyMeter::Spend(std::uint32_t steps) {
  steps_ += std::uint64_t{steps} + kStepsPerCall;
  unchecked_ += std::uint64_t{steps} + kStepsPerCall;
  if (unchecked_ >= kStepsPerCheck && overrun_ == Overrun::kNone) {
    unchecked_ = 0;
    const Time now = std::chrono::steady_clock::now();
    if (review_.tier == Tier::kHeavy) is_late_ = now >= deadline_ && steps_ > kGuaranteedSteps;
    const std::chrono::milliseconds cpu = TimeBudget().cpu;
    if (cpu.count() != 0 && now - review_.begun > cpu && now >= next_cpu_check_) {
      next_cpu_check_ = now + std::chrono::milliseconds(1);  // the check is a system call
      if (UsedCpuTime() > cpu) overrun_ = Overrun::kTime;
    }
  }
  return is_late_ || overrun_ != Overrun::kNone ? kInterrupted : std::string_view();
}

bool PolicyMeter::Allows(std::uint64_t units) {
  if (overrun_ != Overrun::kNone) return false;
  const bool fits =
      units <= TimeBudget().max_work && (units <= base::kLongestTenantCall || policy_->ns.empty());
  // The bound is usually far too high, so it only decides when to look at the clock.
  if (fits && Spend(static_cast<std::uint32_t>(std::min(units / 64, kStepsPerCheck))).empty() &&
      (units < kLongCall || review_.tier != Tier::kHeavy ||
       std::chrono::steady_clock::now() < deadline_)) {
    return true;
  }
  if (!fits || review_.tier == Tier::kHeavy) {
    costliest_ = policy_;
    highest_cost_ = std::numeric_limits<std::uint64_t>::max();
  }
  overrun_ = review_.tier == Tier::kHeavy && !is_guest_ ? Overrun::kDeadline : Overrun::kTime;
  return false;
}

void PolicyMeter::Stop() {
  if (overrun_ == Overrun::kNone) current = nullptr;
  const policy::PolicyInfo* policy = std::exchange(policy_, nullptr);
  if (policy == nullptr) return;
  const bool is_exhausted = arena_.exhausted();
  const std::size_t bytes = arena_.bytes_used() - first_byte_;
  std::uint64_t cost = steps_ + bytes / 16;
  if (is_exhausted && !has_full_budget_ && overrun_ != Overrun::kDeadline) {
    overrun_ = Overrun::kMemory;
    cost += arena_.Room(ceiling_) / 16;  // it asked for more than was left
  }
  if (std::exchange(is_guest_, false)) {
    cpu_of_earlier_guests_ += ThreadCpuTime() - guest_cpu_start_;
    if (overrun_ == Overrun::kTime) cost = std::numeric_limits<std::uint64_t>::max();
  }
  if (cost >= highest_cost_) {
    highest_cost_ = cost;
    costliest_ = policy;
  }
  if (review_.tier == Tier::kHeavy && (bytes > kCappedMemory || overrun_ != Overrun::kNone)) {
    consumers_.push_back({policy, is_exhausted && has_full_budget_, !is_exhausted && !is_late_});
  }
}

}  // namespace portcullis::server
