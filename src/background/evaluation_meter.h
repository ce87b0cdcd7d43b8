#ifndef PORTCULLIS_BACKGROUND_EVALUATION_METER_H_
#define PORTCULLIS_BACKGROUND_EVALUATION_METER_H_

// Bounds the CPU time of each policy in one evaluation of the controllers, as server::PolicyMeter
// does for a request. Only Evaluator may use it: elsewhere, an interrupted comparison could replace
// a generated password. Use it on one thread only.

#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/work_meter.h"
#include "policy/common/family.h"

namespace portcullis::background {

// docs/reference/server-guarantees.md states this limit of CPU time.
inline constexpr std::chrono::seconds kTimeOfPolicy{5};

class EvaluationMeter final : private base::WorkMeter {
 public:
  // `interrupted` is borrowed. Another thread sets it to end the evaluation.
  EvaluationMeter(std::chrono::seconds limit, const std::atomic<bool>& interrupted)
      : limit_(limit), interrupted_(interrupted) {}
  ~EvaluationMeter() { Stop(); }
  EvaluationMeter(const EvaluationMeter&) = delete;
  EvaluationMeter& operator=(const EvaluationMeter&) = delete;

  // These three methods work as those of policy::PolicyTimer do.
  void Start(const policy::PolicyInfo& policy);
  std::string_view Spend(std::uint32_t steps);
  void Stop();

  // Returns the policy that the meter has stopped, or null. Once a policy is stopped, the whole
  // evaluation is invalid.
  const policy::PolicyInfo* stopped() const { return stopped_; }
  // Returns a message that names the limit which the stopped policy has reached.
  const std::string& why() const { return why_; }

 private:
  bool Allows(std::uint64_t units) override;
  bool AllowsSearch(std::uint64_t bytes, std::uint64_t instructions) override;
  bool has_refused() const override { return stopped_ != nullptr; }
  bool Refuse(std::string why);

  const std::chrono::seconds limit_;
  const std::atomic<bool>& interrupted_;
  const policy::PolicyInfo* stopped_ = nullptr;
  std::string why_;

  // These members describe the running policy. Most policies end before the clock is first read.
  const policy::PolicyInfo* policy_ = nullptr;
  std::uint64_t unchecked_ = 0;  // units since the last look at the clock
  std::optional<std::uint64_t> cpu_start_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_EVALUATION_METER_H_
