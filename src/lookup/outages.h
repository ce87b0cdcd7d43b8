#ifndef PORTCULLIS_LOOKUP_OUTAGES_H_
#define PORTCULLIS_LOOKUP_OUTAGES_H_

// Turns lookups that got no answer into the answer to a request. The server, `review` and `apply`
// all decide here, so that they agree about an outage (docs/images.md, "Registry outages").

#include <span>
#include <vector>

#include "absl/functional/function_ref.h"
#include "engine/evaluate.h"
#include "lookup/task_runner.h"
#include "policy/common/context.h"

namespace portcullis::lookup {

// Whether the request must be evaluated again without the policy of `item`, because its result in
// `answer` means nothing or would deny despite `failurePolicy: Ignore`.
bool MustBeLeftOut(const Unanswered& item, const engine::Answer& answer);

// Whether the caller must get an HTTP error instead of `answer`, which lacks an enforcing policy.
// Its own failurePolicy then decides. `caller_fails_closed`: it would deny the request.
bool WithholdsVerdict(const policy::PolicyInfo& left_out, const engine::Answer& answer,
                      bool caller_fails_closed);

// The failed lookup that is the only reason for a denial, or null.
const Unanswered* OnlyReason(std::span<const Unanswered> unanswered, const engine::Answer& answer,
                             absl::FunctionRef<bool(const policy::PolicyInfo&)> enforces);

// Follows the evaluations of one request in a command. One thread.
class OutageWatch final : private policy::PolicyTimer {
 public:
  // `runner` is borrowed, and null if the command contacts nothing.
  explicit OutageWatch(TaskRunner* runner) : runner_(runner) {}

  // For engine::Limits.
  policy::PolicyTimer* timer() { return runner_ != nullptr ? this : nullptr; }

  // For a webhook's answer. True: the next evaluation lacks more policies, so run it.
  bool LeaveOut(const engine::Answer& answer);
  std::span<const Unanswered> left_out() const { return left_out_; }
  // Of the evaluation that LeaveOut saw last.
  std::span<const Unanswered> unanswered() const { return unanswered_; }

  // For a report, which keeps a result for each policy: an error that `failurePolicy: Ignore`
  // excuses becomes a skip with ResultRow::ignored_error. The new rows live in `arena`.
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
