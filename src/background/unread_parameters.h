#ifndef PORTCULLIS_BACKGROUND_UNREAD_PARAMETERS_H_
#define PORTCULLIS_BACKGROUND_UNREAD_PARAMETERS_H_

// Handles the parameters of native policies that a report scan could not read. The API server can
// read every parameter, so it does not skip such a policy under `failurePolicy: Ignore`, and the
// report must not show a skip. The function is pure.

#include <algorithm>
#include <span>

#include "base/arena.h"
#include "engine/evaluate.h"
#include "lookup/task_runner.h"
#include "policy/common/family.h"

namespace portcullis::background {

// Turns the skips of native policies whose reads got no answer into errors. The new rows live in
// `arena`.
inline engine::Answer WithErrorsForUnreadParameters(engine::Answer answer,
                                                    std::span<const lookup::Unanswered> unanswered,
                                                    base::Arena& arena) {
  if (unanswered.empty()) return answer;
  base::ArenaVector<policy::ResultRow> rows(answer.rows.begin(), answer.rows.end(),
                                            base::ArenaAllocator<policy::ResultRow>(arena));
  for (policy::ResultRow& row : rows) {
    if (!row.ignored_error || row.policy->type->family != policy::Family::kNative ||
        std::ranges::count(unanswered, row.policy, &lookup::Unanswered::policy) == 0)
      continue;
    row.outcome = policy::Outcome::kError;
    row.ignored_error = false;
  }
  answer.rows = {rows.data(), rows.size()};
  return answer;
}

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_UNREAD_PARAMETERS_H_
