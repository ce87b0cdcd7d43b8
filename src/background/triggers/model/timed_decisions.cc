#include "background/triggers/model/timed_decisions.h"

#include <algorithm>
#include <utility>

namespace portcullis::background {

std::uint64_t GraceLeft(std::uint64_t since, std::uint64_t grace, std::uint64_t now) {
  return grace - std::min(grace, now - std::min(since, now));
}

bool IsOverdue(std::uint64_t since, std::uint64_t grace, std::uint64_t now) {
  constexpr std::uint64_t kLongestWaitMilliseconds = 60'000;
  return GraceLeft(since, grace + kLongestWaitMilliseconds, now) == 0;
}

bool Pairing::Covers(const std::string& uid, std::int64_t created) const {
  return created < before ? !unpaired.contains(uid) : newest.contains(uid);
}

Pairing Pairing::Of(std::vector<Object> objects) {
  std::ranges::sort(objects, {}, &Object::created);
  Pairing out;
  std::size_t unpaired_count = 0;
  for (const Object& object : objects) {
    if (object.is_paired) out.before = object.created;
    if (!object.is_paired && ++unpaired_count > kMaxListed) break;
  }
  std::set<std::uint64_t> layouts;
  for (const Object& object : objects) {
    if (object.is_paired) layouts.insert(object.layout.begin(), object.layout.end());
    if (object.created < out.before && !object.is_paired) out.unpaired.emplace(object.uid);
    if (object.created == out.before && object.is_paired && out.newest.size() < kMaxListed)
      out.newest.emplace(object.uid);
  }
  layouts.erase(0);
  if (layouts.size() <= kMaxLayouts) out.layouts = std::move(layouts);
  return out;
}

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

bool MayBeUnderWay(std::int64_t recorded_seconds, std::int64_t now_seconds) {
  constexpr std::int64_t kLongestRequestSeconds = 40;  // the API server gives up after 34 seconds
  return now_seconds - recorded_seconds < kLongestRequestSeconds;
}

Disposal DisposalOf(std::optional<Fate> fate, std::int64_t recorded_seconds,
                    std::int64_t now_seconds) {
  constexpr std::int64_t kLongestUnreadableSeconds = 600;
  if (!fate)
    return now_seconds - recorded_seconds < kLongestUnreadableSeconds ? Disposal::kWait
                                                                      : Disposal::kLose;
  if (*fate == Fate::kStored) return Disposal::kHandle;
  return *fate == Fate::kUndecided && MayBeUnderWay(recorded_seconds, now_seconds)
             ? Disposal::kWait
             : Disposal::kDiscard;
}

}  // namespace portcullis::background
