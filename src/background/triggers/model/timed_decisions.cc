#include "background/triggers/model/timed_decisions.h"

#include <algorithm>

namespace portcullis::background {

std::optional<std::uint64_t> Failures::Add(base::ErrorCode error, bool is_crowded,
                                           std::uint64_t now) {
  constexpr unsigned kRoutineOutages = 3;
  constexpr unsigned kQuickOutages = 20;
  constexpr std::uint64_t kShortestDelayMilliseconds = 10'000;
  constexpr std::uint64_t kLongestOutageDelayMilliseconds = 30'000;
  constexpr std::uint64_t kLongestDelayMilliseconds = 900'000;
  if (!since) since = now;
  const bool is_transient = error == base::ErrorCode::kIo;
  if (is_transient) {
    if (++outages < (is_crowded ? kRoutineOutages : kQuickOutages)) return std::nullopt;
  } else {
    // Quick retries help, because permissions, namespaces and sources often arrive a moment after
    // the trigger. They are skipped if a name is taken or the rule has run out of time, which would
    // only happen again.
    if (++attempts < kQuickAttempts && !quick_retries_exhausted && !is_crowded &&
        error != base::ErrorCode::kDuplicate && error != base::ErrorCode::kResourceLimit)
      return std::nullopt;
    outages = 0;
  }
  quick_retries_exhausted = true;
  return std::clamp(now - *since, kShortestDelayMilliseconds,
                    is_transient ? kLongestOutageDelayMilliseconds : kLongestDelayMilliseconds);
}

std::string_view WhyRetriesEnd(Presence presence, base::ErrorCode error,
                               std::int64_t waited_seconds) {
  constexpr std::int64_t kDay = 86'400;
  if (presence == Presence::kExists) return {};
  // After a transient error, the request is retried even if its object is gone, because the rule
  // has not had a fair attempt yet.
  if (presence == Presence::kGone && error != base::ErrorCode::kIo) return "its object is gone";
  return waited_seconds >= kDay ? "it still fails after a day" : "";
}

bool MayBeUnderWay(std::chrono::milliseconds age) {
  constexpr std::chrono::seconds kLongestRequest(40);  // the API server gives up after 34 seconds
  return age < kLongestRequest;
}

Disposal DisposalOf(std::optional<Fate> fate, std::chrono::milliseconds age) {
  constexpr std::chrono::minutes kLongestUnreadable(10);
  if (!fate) return age < kLongestUnreadable ? Disposal::kWait : Disposal::kLose;
  if (*fate == Fate::kStored) return Disposal::kHandle;
  return *fate == Fate::kUndecided && MayBeUnderWay(age) ? Disposal::kWait : Disposal::kDiscard;
}

}  // namespace portcullis::background
