#include "controllers/work_queue.h"

#include <algorithm>
#include <array>
#include <utility>

#include "controllers/job_shares.h"
#include "net/backoff.h"

namespace portcullis::controllers {

WorkQueue::WorkQueue(uv_loop_t* loop, std::size_t concurrency, std::function<bool()> may_run,
                     Reconcile reconcile)
    : loop_(loop),
      concurrency_(concurrency),
      may_run_(std::move(may_run)),
      reconcile_(std::move(reconcile)),
      timer_(loop, [this] { Run(); }) {}

void WorkQueue::Add(const std::string& key, std::uint64_t delay) {
  const auto [item, is_new] = items_.try_emplace(key);
  item->second.is_dirty = item->second.is_running;
  if (is_new) Schedule(key, delay, Urgency::kBacklog);
}

void WorkQueue::Hurry(const std::string& key, std::uint64_t delay) {
  Add(key, delay);
  Item& item = items_.at(key);
  if (item.is_running) return;
  if (!item.tenant.empty()) {
    // The key waits for a tenant's job, but by now it may have work that does not need that job.
    Unschedule(item);
    due_.emplace(item.place, &items_.find(key)->first);
    return Resume();
  }
  if (item.place.due_milliseconds <= uv_now(loop_) + delay) return;
  Unschedule(item);
  Schedule(key, delay, item.place.urgency);
}

void WorkQueue::Prefer(const std::string& key, Urgency urgency, std::uint64_t delay) {
  Hurry(key, delay);
  const auto item = items_.find(key);
  if (item->second.is_running || item->second.place.urgency <= urgency) return;
  const std::uint64_t now = uv_now(loop_);
  Unschedule(item->second);
  Schedule(key, std::max(item->second.place.due_milliseconds, now) - now, urgency);
}

bool WorkQueue::Remove(const std::string& key) {
  const auto item = items_.find(key);
  if (item == items_.end()) return true;
  if (item->second.is_running) return false;
  Unschedule(item->second);
  items_.erase(item);
  return true;
}

bool WorkQueue::ClaimForTenant(const std::string& key, const std::string& tenant) {
  if (!HasJobFor(tenant)) return false;
  busy_tenants_.insert(tenant);
  items_.at(key).tenant = tenant;
  return true;
}

void WorkQueue::WaitForTenant(const std::string& key, const std::string& tenant) {
  const auto found = items_.find(key);
  Item& item = found->second;
  running_.erase(running_.find(item.place.urgency));
  item.is_running = item.is_dirty = false;
  item.tenant = tenant;
  waiting_[tenant].emplace(item.place, &found->first);
}

bool WorkQueue::YieldsToRevocation(Urgency urgency) const {
  using enum Urgency;
  if (!yields_ && !running_.contains(kRevocation)) return false;
  return (urgency == kChange && running_.count(kChange) >= kMostJobsOfChanges) ||
         (urgency == kBacklog && running_.count(kBacklog) >= kMostJobsOfBacklog);
}

bool WorkQueue::HasJobForTenants() const {
  return busy_tenants_.size() < std::min(kMostJobsOfTenants, concurrency_ - 1);
}

bool WorkQueue::HasJobFor(const std::string& tenant) const {
  return HasJobForTenants() && !busy_tenants_.contains(tenant);
}

void WorkQueue::Unschedule(Item& item) {
  if (item.tenant.empty()) {
    due_.erase(item.place);
    return;
  }
  const auto waiting = waiting_.find(std::exchange(item.tenant, {}));
  waiting->second.erase(item.place);
  if (waiting->second.empty()) waiting_.erase(waiting);
}

const WorkQueue::Due::value_type* WorkQueue::FirstOf(Urgency urgency) const {
  if (YieldsToRevocation(urgency)) return nullptr;
  const Due::value_type* first = nullptr;
  const auto consider = [&](const Due& keys) {
    const auto found = keys.lower_bound({urgency});
    if (found != keys.end() && found->first.urgency == urgency &&
        (first == nullptr || found->first < first->first))
      first = &*found;
  };
  consider(due_);
  for (const auto& [tenant, keys] : waiting_) {
    if (!HasJobForTenants()) break;
    if (HasJobFor(tenant)) consider(keys);
  }
  return first;
}

const WorkQueue::Due::value_type* WorkQueue::Next() const {
  using enum Urgency;
  std::array order = {kRevocation, kChange, kBacklog, kRepair};
  if (turns_since_repair_ != 0) order = {kRevocation, kChange, kRepair, kBacklog};
  if (turns_since_repair_ >= kChangesBetweenRepairs)
    order = {kRepair, kRevocation, kChange, kBacklog};
  const Due::value_type* earliest = nullptr;
  for (const Urgency urgency : order) {
    const Due::value_type* first = FirstOf(urgency);
    if (first == nullptr) continue;
    if (first->first.due_milliseconds <= uv_now(loop_)) return first;
    if (earliest == nullptr || first->first.due_milliseconds < earliest->first.due_milliseconds)
      earliest = first;
  }
  return earliest;
}

void WorkQueue::Schedule(const std::string& key, std::uint64_t delay, Urgency urgency) {
  const auto item = items_.find(key);
  item->second.place = {urgency, uv_now(loop_) + delay, ++serial_};
  due_.emplace(item->second.place, &item->first);
  timer_.StartWithin(delay);
}

void WorkQueue::Run() {
  // The event loop also accepts connections, so each turn of the loop starts only a few keys.
  constexpr int kKeysPerTurn = 8;
  for (int started = 0; running_.size() < concurrency_; ++started) {
    const Due::value_type* next = Next();
    if (next == nullptr || !may_run_()) return;
    const std::uint64_t now = uv_now(loop_);
    const std::uint64_t since = next->first.due_milliseconds;
    if (since > now) return timer_.Start(since - now);
    if (started == kKeysPerTurn) return timer_.Start(1);
    const std::string key = *next->second;
    turns_since_repair_ = next->first.urgency == Urgency::kRepair ? 0 : turns_since_repair_ + 1;
    Item& item = items_.at(key);
    Unschedule(item);
    item.is_running = true;
    running_.insert(item.place.urgency);
    reconcile_(key, [this, key](Result result) { Finish(key, result); });
  }
}

void WorkQueue::Finish(const std::string& key, Result result) {
  const Item item = items_.extract(key).mapped();
  running_.erase(running_.find(item.place.urgency));
  busy_tenants_.erase(item.tenant);
  if (result.retry) {
    items_[key].failures = item.failures + 1;
    Schedule(key, std::max(net::Backoff(item.failures), result.not_before), result.urgency);
  } else if (item.is_dirty) {
    Prefer(key, result.urgency);
  }
  Resume();
}

}  // namespace portcullis::controllers
