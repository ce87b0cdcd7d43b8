#include "background/triggers/unattended_objects.h"

#include <string_view>
#include <utility>

namespace portcullis::background {

void UnattendedObjects::List(const std::vector<const TriggerRule*>& rules, Backlog& out) {
  const Keys had_no_trigger = std::exchange(without_trigger_, {});
  const Keys had_no_request = std::exchange(without_request_, {});
  for (const TriggerRule* rule : rules) {
    if (rule->synchronizes && !rule->MatchesEvents())
      ListWithoutTrigger(*rule, had_no_trigger, out);
    if (rule->FollowsStoredTriggers() && (rule->reads_requester || rule->reads_old_object))
      ListWithoutRequest(*rule, had_no_request, out);
  }
}

void UnattendedObjects::ListWithoutTrigger(const TriggerRule& rule, const Keys& logged,
                                           Backlog& out) {
  parts_.generated.ForEachUnpaired(rule.id, [&](const Owner& owner, const ObjectRef& object) {
    const bool is_logged = logged.contains(object.Key());
    if (parts_.triggers.Find(owner.trigger_uid) != nullptr || parts_.held.Has(rule.id, object) ||
        (!is_logged && !env_.paused && queue_.Has(owner.trigger_uid)))
      return;
    out.Add(BacklogState::kUnclaimed, rule.id, object, "its trigger is unknown, so it is kept",
            DeleteCommand(object));
    without_trigger_.insert(object.Key());
    if (!is_logged)
      env_.log.Write(
          telemetry::Level::kWarning, kUnclaimedMessage,
          {{"object", object.Describe()}, {"policy", PolicyKey::OfRule(rule.id).Describe()}});
  });
}

void UnattendedObjects::ListWithoutRequest(const TriggerRule& rule, const Keys& logged,
                                           Backlog& out) {
  constexpr std::string_view kReason =
      "it is not synchronized, because its rule reads the requester or the old object, and that "
      "request is not known; this ends with the next CREATE or UPDATE of its trigger that the rule "
      "matches, or when synchronize is turned off";
  parts_.generated.ForEach(rule.id, [&](const Owner& owner, const Downstream& object) {
    const bool is_logged = logged.contains(object.ref.Key());
    if (parts_.triggers.Find(owner.trigger_uid) == nullptr ||
        !parts_.states.Of(owner).request.empty() || parts_.held.Has(rule.id, object.ref) ||
        (!is_logged && queue_.Has(owner.trigger_uid)))
      return;
    out.Add(BacklogState::kHeld, rule.id, object.ref, kReason);
    without_request_.insert(object.ref.Key());
    if (!is_logged)
      env_.log.Write(telemetry::Level::kWarning, "an object is held",
                     {{"object", object.ref.Describe()},
                      {"policy", rule.policy->Describe()},
                      {"reason", kReason}});
  });
}

}  // namespace portcullis::background
