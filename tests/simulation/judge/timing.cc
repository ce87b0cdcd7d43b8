// Judges when the controllers write: in a pause, in a backlog and at rest.

#include <algorithm>
#include <cstddef>
#include <set>
#include <span>
#include <string>

#include "judge/judge.h"
#include "judge/timeline.h"

namespace portcullis::simulation {
namespace {

// A replica learns of a pause within a few seconds, unless its calls fail.
bool IsSentInPause(const Timeline& past, const Write& write) {
  const std::uint64_t sent = write.request.sent_at;
  return std::ranges::any_of(past.evidence().troubles, [&](const Trouble& pause) {
    return pause.kind == Trouble::Kind::kPause && pause.from + kFewSeconds < sent &&
           sent < pause.to && !past.HasTrouble(sent, sent, Trouble::Kind::kBadCalls);
  });
}

void CheckOrder(const Timeline& past, const UrgentWrite& urgent, Verdict& verdict) {
  constexpr std::size_t kMostAhead = 20;
  std::set<std::string> ahead;
  for (const Write& write : std::span(past.log()).subspan(urgent.writes_before)) {
    if (!IsByControllers(write) || PolicyOf(write.object()).empty()) continue;
    if (write.Key() == urgent.key) break;
    ahead.insert(TriggerUidOf(write.object()));
  }
  if (!verdict.Count("an urgent write passes a backlog", ahead.size() <= kMostAhead))
    verdict.Break("order", Fill("%1 has waited for %2 other triggers",
                                {urgent.key, std::to_string(ahead.size())}));
}

}  // namespace

void JudgeTiming(const Timeline& past, Verdict& verdict) {
  for (const Write& write : past.log()) {
    if (!IsByControllers(write) || IsInternal(write)) continue;
    if (IsSentInPause(past, write)) verdict.Break("pause", write.Key() + " is written in a pause");
    // A new leader reports a failure again, in the policy's status and the trigger's report.
    const bool is_reported_again =
        (write.subresource == "status" || write.resource->kind.ends_with("Report")) &&
        std::ranges::any_of(past.evidence().troubles, [&](const Trouble& restart) {
          return past.evidence().rest < restart.from && restart.from <= write.time;
        });
    if (write.time > past.evidence().rest && !is_reported_again)
      verdict.Break("rest", write.Key() + " is written at rest");
  }
  for (const UrgentWrite& urgent : past.evidence().urgent_writes) CheckOrder(past, urgent, verdict);
}

}  // namespace portcullis::simulation
