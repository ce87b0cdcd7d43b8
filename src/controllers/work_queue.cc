#include "controllers/work_queue.h"

#include <algorithm>
#include <utility>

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
  if (is_new) Schedule(key, delay);
}

void WorkQueue::Hurry(const std::string& key, std::uint64_t delay) {
  Add(key, delay);
  const Item& item = items_.at(key);
  if (item.is_running || item.due->first <= uv_now(loop_) + delay) return;
  due_.erase(item.due);
  Schedule(key, delay);
}

void WorkQueue::Prefer(const std::string& key) {
  Hurry(key);
  const auto item = items_.find(key);
  if (item->second.is_running || item->second.due->first == 0) return;
  due_.erase(item->second.due);
  item->second.due = due_.emplace(0, &item->first);
}

bool WorkQueue::Remove(const std::string& key) {
  const auto item = items_.find(key);
  if (item == items_.end()) return true;
  if (item->second.is_running) return false;
  due_.erase(item->second.due);
  items_.erase(item);
  return true;
}

void WorkQueue::Schedule(const std::string& key, std::uint64_t delay) {
  const auto item = items_.find(key);
  item->second.due = due_.emplace(uv_now(loop_) + delay, &item->first);
  timer_.StartWithin(delay);
}

void WorkQueue::Run() {
  // The loop also accepts connections, so a long queue is worked off in slices.
  constexpr int kKeysPerTurn = 8;
  for (int started = 0; !due_.empty() && running_ < concurrency_ && may_run_(); ++started) {
    const std::uint64_t now = uv_now(loop_);
    if (due_.begin()->first > now) return timer_.Start(due_.begin()->first - now);
    if (started == kKeysPerTurn) return timer_.Start(1);
    const std::string key = *due_.extract(due_.begin()).mapped();
    items_[key].is_running = true;
    ++running_;
    reconcile_(key, [this, key](Result result) { Finish(key, result); });
  }
}

void WorkQueue::Finish(const std::string& key, Result result) {
  --running_;
  const Item item = items_.extract(key).mapped();
  if (result.retry) {
    items_[key].failures = item.failures + 1;
    Schedule(key, std::max(net::Backoff(item.failures), result.not_before));
  } else if (item.is_dirty) {
    Add(key);
  }
  Resume();
}

}  // namespace portcullis::controllers
