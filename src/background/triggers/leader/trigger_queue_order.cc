// The part of TriggerQueue that decides which work goes first, such as revoking a RoleBinding. It
// also delays the deletion of a generated object until earlier queued triggers, which may need the
// object, have run. docs/internals/controller-internals.md explains both.

#include <algorithm>
#include <cstdint>
#include <limits>
#include <map>
#include <string>

#include "background/triggers/leader/trigger_queue.h"

namespace portcullis::background {
namespace {

constexpr std::uint64_t kDeletionCheckMilliseconds = 50;

}  // namespace

bool TriggerQueue::IsRevocable(const ActiveRule& rule, const std::string& uid,
                               const Downstream& object) const {
  const ObjectRef& trigger = work_.at(uid).trigger;
  return rule.has_ended_first_pass && object.is_confirmed && !object.was_shared &&
         IsRbac(*object.ref.resource) && trigger.resource != nullptr &&
         trigger.resource->name() == "namespaces" && !object.ref.ns.empty() &&
         object.ref.ns == trigger.name;
}

controllers::Urgency TriggerQueue::UrgencyOf(const std::string& uid, const Item& item) const {
  using enum controllers::Urgency;
  const bool is_change =
      item.event != Moment() || !item.request.empty() || (item.causes & kTriggerChanged) != 0;
  const auto may_be_revoked = [&](const Downstream& object) {
    return (is_change || (object.grace && object.grace->is_over)) &&
           IsRevocable(*item.rule, uid, object);
  };
  if (std::ranges::any_of(parts_.states.Of({item.rule->id, uid}).objects, may_be_revoked))
    return kRevocation;
  if (is_change) return kChange;
  const auto is_lost = [this](const Downstream& former) {
    return !env_.own_writes.HasDeleted(former.uid);
  };
  const bool generates = item.rule->rule != nullptr && item.rule->rule->generates;
  const bool repairs =
      (item.causes & kObjectEdited) != 0 || std::ranges::any_of(item.objects, is_lost);
  return generates && repairs ? kRepair : kBacklog;
}

controllers::Urgency TriggerQueue::UrgencyOf(const Work& work) {
  controllers::Urgency out = controllers::Urgency::kBacklog;
  for (const Item& item : work.waiting) out = std::min(out, item.urgency);
  return out;
}

void TriggerQueue::EndTurn(Item& item) {
  item.serial = 0;
  item.urgency = controllers::Urgency::kBacklog;
}

void TriggerQueue::NoteWaitingDeletions(const RuleOutcome& outcome, Item& item) {
  for (const std::string& uid : outcome.waiting_deletions) {
    if (std::ranges::count(item.deletions, uid, &WaitingDeletion::uid) == 0)
      item.deletions.push_back({uid, last_serial_});
    deletions_.StartWithin(kDeletionCheckMilliseconds);
  }
}

void TriggerQueue::ResumeDeletions() {
  // The lowest serial among the unfinished items of each *tenant*, which is the namespace of the
  // item's policy. Cluster-wide rules have the key "".
  std::map<std::string, std::uint64_t> oldest;
  ForEach([&oldest](const ObjectRef& trigger, const Item& item) {
    // Skip the items that cannot need an object which is about to be deleted: those that have
    // already run, those whose trigger is unknown, and those whose rule is removed or generates
    // nothing.
    if (item.serial == 0 || trigger.resource == nullptr || item.rule->rule == nullptr ||
        !item.rule->rule->generates)
      return;
    std::uint64_t& serial = oldest.try_emplace(TenantOf(item), item.serial).first->second;
    serial = std::min(serial, item.serial);
  });
  const auto oldest_of = [&oldest](const std::string& tenant) {
    return oldest.contains(tenant) ? oldest.at(tenant) : std::numeric_limits<std::uint64_t>::max();
  };
  // Returns whether one of the item's deletions may go on now.
  const auto resume = [&](Item& item) {
    bool has_resumed = false;
    for (WaitingDeletion& deletion : item.deletions) {
      if (deletion.last_serial == 0) continue;
      // No tenant can delay the deletions of other tenants, or those of cluster-wide rules.
      if (deletion.last_serial < std::min(oldest_of(""), oldest_of(TenantOf(item)))) {
        deletion.last_serial = 0;
        has_resumed = true;
      } else {
        deletions_.StartWithin(kDeletionCheckMilliseconds);
      }
    }
    return has_resumed;
  };
  for (auto& [uid, work] : work_) {
    // If a running job puts a deletion off again, NoteWaitingDeletions restarts the timer.
    if (work.is_running) {
      if (std::ranges::any_of(work.waiting, &Item::awaits_jobs))
        deletions_.StartWithin(kDeletionCheckMilliseconds);
      continue;
    }
    for (Item& item : work.failed) resume(item);
    for (Item& item : work.waiting) {
      if (!resume(item)) continue;
      item.awaits_jobs = false;
      Schedule(uid, work);
    }
  }
}

}  // namespace portcullis::background
