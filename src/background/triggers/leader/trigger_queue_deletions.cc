// The part of TriggerQueue that drops the waiting work of a deleted trigger, such as a finished
// Pod. Without that, the queue would keep every object that comes and goes while the controllers
// are paused.

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "background/triggers/leader/trigger_queue.h"

namespace portcullis::background {

bool TriggerQueue::Has(const std::string& uid, const std::string& rule) const {
  const auto found = work_.find(uid);
  const auto is_of_rule = [&](const Item& item) { return item.rule->id == rule; };
  return found != work_.end() && (std::ranges::any_of(found->second.waiting, is_of_rule) ||
                                  std::ranges::any_of(found->second.running, is_of_rule) ||
                                  std::ranges::any_of(found->second.failed, is_of_rule));
}

// Returns true if the item must still run although its trigger is gone: a recorded request runs at
// least once, unless it only proves an update, and the deletion of generated objects is never
// dropped.
bool TriggerQueue::OutlivesTrigger(const std::string& uid, const Item& item) const {
  if ((item.done || !item.request.empty()) && (item.causes & kUpdateRecorded) == 0) return true;
  const TriggerRule* rule = item.rule->rule;
  if (rule == nullptr || !rule->synchronizes) return false;
  const TriggerState& state = parts_.states.Of({rule->id, uid});
  return state.has_applied() || !state.maybe_created.empty() ||
         !parts_.generated.IsCompleteFor(*rule);
}

void TriggerQueue::OnDeleted(const std::string& uid) {
  // The trigger may still exist: while the controllers imitate Kyverno, the watch reports a
  // deletion as soon as the trigger begins to terminate.
  if (const auto found = work_.find(uid); found != work_.end())
    found->second.is_deleted = parts_.triggers.Find(uid) == nullptr;
  RetryFailed(uid);
}

void TriggerQueue::ForgetDeleted(const std::string& uid) {
  const auto found = work_.find(uid);
  if (found == work_.end()) return;
  Work& work = found->second;
  const bool is_watched =
      work.trigger.resource == nullptr || parts_.triggers.IsSynced(work.trigger.resource->Path());
  if (work.is_running || !is_watched || parts_.triggers.Find(uid) != nullptr) return;
  for (std::vector<Item>* items : {&work.waiting, &work.failed}) {
    std::erase_if(*items, [&](Item& item) {
      if (OutlivesTrigger(uid, item)) return false;
      if (item.failures.quick_retries_exhausted)
        NoteDiscarded(env_, item.rule->id, work.trigger, uid, "its object is gone");
      Release(item);
      return true;
    });
  }
  if (!work.waiting.empty()) return;
  queue_.Remove(uid);
  if (work.retried) std::exchange(work.retried, nullptr)({});
  if (!work.failed.empty()) return;
  retries_.Remove(uid);
  work_.erase(found);
}

}  // namespace portcullis::background
