#include "kube/watch_limit.h"

#include <sys/resource.h>

#include <algorithm>

namespace portcullis::kube {
namespace {

// Caps `watches` at a quarter of the limit of open files. The rest is left for the connections of
// the webhook and its lookups.
std::size_t WithinFileLimit(std::size_t watches) {
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return watches;
  return static_cast<std::size_t>(std::min<rlim_t>(watches, files.rlim_cur / 4));
}

}  // namespace

WatchLimit::WatchLimit(uv_loop_t* loop, std::size_t watches, std::uint64_t period)
    : watches_(WithinFileLimit(watches)),
      period_(period),
      tick_(loop, [this] { Tick(); }),
      start_(loop, [this] { StartLists(); }) {}

bool WatchLimit::Claim(Member& member) {
  if (std::ranges::contains(watching_, &member)) return true;
  Remove(member);
  if (watching_.size() < watches_) {
    watching_.push_back(&member);
    return true;
  }
  const auto lowest = std::ranges::min_element(watching_, {}, &Member::rank);
  if (lowest == watching_.end() || (*lowest)->rank() >= member.rank()) return false;
  Member* const loser = *lowest;
  *lowest = &member;
  loser->YieldWatch();
  return true;
}

void WatchLimit::Poll(Member& member, bool is_due) {
  Dequeue(member);
  if (is_due) return MakeDue(member);
  polled_.insert(&member);
  waiting_.push_back(&member);
  tick_.StartWithin(Spacing());
}

void WatchLimit::Remove(Member& member) {
  Dequeue(member);
  polled_.erase(&member);
}

void WatchLimit::Dequeue(Member& member) {
  if (listing_.erase(&member) != 0) return start_.StartWithin(0);
  std::erase(watching_, &member);
  std::erase(waiting_, &member);
  for (auto& [group, members] : due_) std::erase(members, &member);
}

void WatchLimit::MakeDue(Member& member) {
  due_[member.api_group()].push_back(&member);
  start_.StartWithin(0);
}

std::uint64_t WatchLimit::Spacing() const {
  return std::max<std::uint64_t>(kPollSpacingMilliseconds,
                                 period_ / std::max<std::size_t>(waiting_.size(), 1));
}

void WatchLimit::Tick() {
  if (waiting_.empty()) return;
  Member* const next = waiting_.front();
  waiting_.pop_front();
  MakeDue(*next);
  tick_.Start(Spacing());
}

void WatchLimit::StartLists() {
  const auto can_start = [this](const auto& due) {
    const auto is_of_group = [&](const auto& listing) { return listing.second == due.first; };
    return !due.second.empty() &&
           static_cast<std::size_t>(std::ranges::count_if(listing_, is_of_group)) < kListsOfGroup;
  };
  while (listing_.size() < kListsAtOnce) {
    auto group = std::find_if(due_.upper_bound(last_group_), due_.end(), can_start);
    if (group == due_.end()) group = std::ranges::find_if(due_, can_start);
    if (group == due_.end()) break;
    last_group_ = group->first;
    Member* const next = group->second.front();
    group->second.pop_front();
    listing_.emplace(next, last_group_);
    next->StartList();
  }
  std::erase_if(due_, [](const auto& item) { return item.second.empty(); });
}

}  // namespace portcullis::kube
