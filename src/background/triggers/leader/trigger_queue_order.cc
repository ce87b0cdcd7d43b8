// The part of TriggerQueue that decides which work goes first, such as revoking a RoleBinding.
// docs/internals/controller-internals.md explains the order.

#include <algorithm>
#include <string>

#include "background/triggers/leader/trigger_queue.h"

namespace portcullis::background {

bool TriggerQueue::IsRevocable(const ActiveRule& rule, const std::string& uid,
                               const Downstream& object) const {
  const ObjectRef& trigger = work_.at(uid).trigger;
  return rule.has_ended_first_pass && object.is_confirmed && IsRbac(*object.ref.resource) &&
         trigger.resource != nullptr && trigger.resource->name() == "namespaces" &&
         !object.ref.ns.empty() && object.ref.ns == trigger.name;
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

}  // namespace portcullis::background
