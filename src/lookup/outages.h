#ifndef PORTCULLIS_LOOKUP_OUTAGES_H_
#define PORTCULLIS_LOOKUP_OUTAGES_H_

// Decides how an admission request is answered when some lookups got no response. The server,
// `review` and `apply` all use this code, so that they treat an outage alike (docs/images.md,
// "Registry outages").

#include <span>
#include <vector>

#include "absl/functional/function_ref.h"
#include "engine/evaluate.h"
#include "lookup/task_runner.h"
#include "policy/common/context.h"

namespace portcullis::lookup {

// Returns true if the request must be evaluated again without the policy of `item`. That is needed
// if the policy's result in `answer` is meaningless, or would deny the request despite
// `failurePolicy: Ignore`.
bool MustBeLeftOut(const Unanswered& item, const engine::Answer& answer);

// Returns true if the webhook must respond with an HTTP error instead of `answer`, which was
// computed without the enforcing policy `left_out`. The webhook's failurePolicy then decides.
// `caller_fails_closed` is true if the API server would deny the request after such an error.
bool WithholdsVerdict(const policy::PolicyInfo& left_out, const engine::Answer& answer,
                      bool caller_fails_closed);

// Returns the failed lookup that is the only reason why `answer` denies the request, or null if
// there is none.
const Unanswered* OnlyReason(std::span<const Unanswered> unanswered, const engine::Answer& answer,
                             absl::FunctionRef<bool(const policy::PolicyInfo&)> enforces);

// Tracks the unanswered lookups across the evaluations of one request in a CLI command. The class
// is not thread-safe.
class OutageWatch final : private policy::PolicyTimer {
 public:
  // `runner` must outlive this object. It is null if the command makes no network calls.
  explicit OutageWatch(TaskRunner* runner) : runner_(runner) {}

  // Returns the timer to set in engine::Limits, through which this object learns which policy is
  // running.
  policy::PolicyTimer* timer() { return runner_ != nullptr ? this : nullptr; }

  // Excludes the policies for which MustBeLeftOut() is true, as the webhook does. Returns true if
  // it excluded any, in which case the caller must evaluate the request again.
  bool LeaveOut(const engine::Answer& answer);
  std::span<const Unanswered> left_out() const { return left_out_; }
  // Returns the unanswered lookups of the evaluation that was last passed to LeaveOut().
  std::span<const Unanswered> unanswered() const { return unanswered_; }

  // Turns each outage error that `failurePolicy: Ignore` excuses into a skip with
  // ResultRow::ignored_error. This is for reports, which keep a result for every policy. The new
  // rows are allocated in `arena`.
  void MarkIgnored(engine::Answer& answer, base::Arena& arena);

 private:
  bool Includes(const policy::PolicyInfo& policy) override;
  void Start(const policy::PolicyInfo& policy) override { runner_->SetPolicy(&policy); }
  void Stop() override { runner_->SetPolicy(nullptr); }
  void Collect();

  TaskRunner* runner_;
  std::vector<Unanswered> unanswered_;
  std::vector<Unanswered> left_out_;
};

}  // namespace portcullis::lookup

#endif  // PORTCULLIS_LOOKUP_OUTAGES_H_
