#include "background/evaluation_meter.h"

#include <utility>

#include "base/thread_time.h"
#include "policy/common/search_limit.h"

namespace portcullis::background {

void EvaluationMeter::Start(const policy::PolicyInfo& policy) {
  current = this;
  policy_ = &policy;
  freed_bytes = 0;
  unchecked_ = 0;
  cpu_start_.reset();
}

std::string_view EvaluationMeter::Spend(std::uint32_t steps) {
  constexpr std::uint64_t kUnitsPerStep = 8;
  constexpr std::uint64_t kUnitsPerCall = 64;  // for the work that no step counts
  return Allows(steps * kUnitsPerStep + kUnitsPerCall) ? "" : "operation interrupted";
}

void EvaluationMeter::Stop() {
  current = nullptr;
  policy_ = nullptr;
}

bool EvaluationMeter::Allows(std::uint64_t units) {
  constexpr std::uint64_t kUnitsPerCheck = 16'384;
  if (has_refused()) return false;
  unchecked_ += units;
  if (unchecked_ < kUnitsPerCheck || policy_ == nullptr) return true;
  unchecked_ = 0;
  if (interrupted_.load(std::memory_order_relaxed)) return Refuse("it was interrupted");
  const std::uint64_t now = base::ThreadCpuTime();
  if (!cpu_start_) cpu_start_ = now;
  if (std::chrono::nanoseconds(now - *cpu_start_) <= limit_) return true;
  return Refuse("it ran out of time: a policy may use " + std::to_string(limit_.count()) +
                " s of CPU time for one object; let it compare shorter lists, or match fewer "
                "objects");
}

bool EvaluationMeter::AllowsSearch(std::uint64_t bytes, std::uint64_t instructions) {
  if (has_refused()) return false;
  std::string why = policy::WhySearchIsTooLong(*policy_, bytes, instructions);
  return why.empty() ? Allows(bytes * instructions) : Refuse(std::move(why));
}

bool EvaluationMeter::Refuse(std::string why) {
  stopped_ = policy_;
  why_ = std::move(why);
  return false;
}

}  // namespace portcullis::background
