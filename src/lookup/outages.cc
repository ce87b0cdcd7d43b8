#include "lookup/outages.h"

#include <algorithm>

#include "policy/common/family.h"

namespace portcullis::lookup {
namespace {

// Returns true if `row` is an error from an outage that `failurePolicy: Ignore` excuses. A verdict
// that the policy reached without the missing response still counts.
bool IsIgnoredOutage(const Unanswered& item, const policy::ResultRow& row) {
  return item.is_remote && item.policy->fails_open && row.policy == item.policy &&
         row.outcome == policy::Outcome::kError;
}

}  // namespace

bool MustBeLeftOut(const Unanswered& item, const engine::Answer& answer) {
  if (!item.was_error) return true;
  // The CEL kinds cannot tell an outage from an unreadable image, which denies even under Ignore.
  // Classic policies apply Ignore themselves.
  return item.policy->type->family == policy::Family::kKyvernoCel &&
         std::ranges::any_of(
             answer.rows, [&](const policy::ResultRow& row) { return IsIgnoredOutage(item, row); });
}

bool WithholdsVerdict(const policy::PolicyInfo& left_out, const engine::Answer& answer,
                      bool caller_fails_closed) {
  // Under Ignore, an HTTP error must neither deny the request nor lose other policies' patches.
  return answer.allowed && (!left_out.fails_open || !(caller_fails_closed || answer.mutated));
}

const Unanswered* OnlyReason(std::span<const Unanswered> unanswered, const engine::Answer& answer,
                             absl::FunctionRef<bool(const policy::PolicyInfo&)> enforces) {
  if (answer.allowed || unanswered.empty()) return nullptr;
  const Unanswered* out = nullptr;
  for (const policy::ResultRow& row : answer.rows) {
    const bool is_error = row.outcome == policy::Outcome::kError;
    const bool is_violation =
        row.outcome == policy::Outcome::kFail || row.outcome == policy::Outcome::kWarn;
    if (!(is_error || is_violation) || !enforces(*row.policy)) continue;
    const auto cause = std::ranges::find(unanswered, row.policy, &Unanswered::policy);
    if (is_violation || cause == unanswered.end()) return nullptr;
    out = &*cause;
  }
  return out;
}

void OutageWatch::Collect() {
  if (runner_ == nullptr) return;
  Stop();
  unanswered_ = runner_->TakeUnanswered();
}

bool OutageWatch::Includes(const policy::PolicyInfo& policy) {
  return std::ranges::count(left_out_, &policy, &Unanswered::policy) == 0;
}

bool OutageWatch::LeaveOut(const engine::Answer& answer) {
  Collect();
  const std::size_t before = left_out_.size();
  for (const Unanswered& item : unanswered_) {
    if (Includes(*item.policy) && MustBeLeftOut(item, answer)) left_out_.push_back(item);
  }
  return left_out_.size() != before;
}

void OutageWatch::MarkIgnored(engine::Answer& answer, base::Arena& arena) {
  Collect();
  if (unanswered_.empty()) return;
  base::ArenaVector<policy::ResultRow> rows(answer.rows.begin(), answer.rows.end(),
                                            base::ArenaAllocator<policy::ResultRow>(arena));
  for (policy::ResultRow& row : rows) {
    const auto excuses = [&](const Unanswered& item) { return IsIgnoredOutage(item, row); };
    if (std::ranges::none_of(unanswered_, excuses)) continue;
    row.outcome = policy::Outcome::kSkip;
    row.ignored_error = true;
    answer.allowed = true;  // the other rows decide
  }
  answer.rows = {rows.data(), rows.size()};
}

}  // namespace portcullis::lookup
