#include "background/triggers/leader/unattended_objects.h"

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

#include "background/name_patterns.h"
#include "background/triggers/model/irreplaceable.h"
#include "background/triggers/run/object_advice.h"

namespace portcullis::background {

void UnattendedObjects::List(const std::vector<const TriggerRule*>& rules, Backlog& out) {
  const Keys had_no_trigger = std::exchange(without_trigger_, {});
  const Keys had_no_request = std::exchange(without_request_, {});
  for (const TriggerRule* rule : rules) {
    if (rule->synchronizes && !rule->MatchesEvents()) {
      ListWithoutTrigger(*rule, had_no_trigger, out);
      ListStaleClones(*rule, out);
    }
    if (rule->synchronizes) ListLeftBehind(*rule, out);
    if (!DependsOnRequest(*rule)) continue;
    ListWithoutRequest(*rule, had_no_request, out);
    ListUnrestored(*rule, out);
    if (rule->has_sources) ListClonesWithoutRequest(*rule, out);
  }
}

void UnattendedObjects::OnDeparted(const TriggerRule& rule, const Owner& owner,
                                   const Downstream& former) {
  const TriggerState& state = parts_.states.Of(owner);
  if (!DependsOnRequest(rule) || !state.request.empty() || parts_.generated.Shows(owner, former) ||
      env_.own_writes.HasDeleted(former.uid))
    return;
  SyncMarks marks = state.marks;
  marks.must_recreate = true;
  parts_.store.SetMarks(owner, std::move(marks));
  env_.log.Write(
      telemetry::Level::kWarning,
      "a generated object is gone, and its rule lacks the request that it needs to restore it",
      {{"object", former.ref.Describe()}, {"policy", rule.policy->Describe()}});
}

void UnattendedObjects::ListLeftBehind(const TriggerRule& rule, Backlog& out) const {
  for (const auto& [owner, state] : parts_.states.OfRule(rule.id)) {
    for (const Downstream& object : state.objects) {
      const bool is_applied = state.marks.applied.contains(object.uid);
      if (!(is_applied || object.left_because || object.is_kept) ||
          parts_.held.Has(rule.id, object.ref))
        continue;
      // A paired object may lack a watched trigger because its rule was edited to match another
      // kind. If it is a copy or irreplaceable, it is listed here, because ListWithoutTrigger lists
      // only objects that are not paired (never seen together with their trigger).
      const bool is_copy = object.left_because == Reason::kIsCopy;
      const bool has_trigger =
          parts_.triggers.Find(owner.trigger_uid) != nullptr ||
          (object.is_paired() && (is_copy || IsIrreplaceable(object, rule.is_random)));
      if (!has_trigger || (rule.MatchesEvents() && !object.is_kept)) continue;
      if (is_applied) {
        ListApplied(rule.id, object.ref, out);
      } else if (is_copy) {
        ListUnclaimed(rule.id, object, rule.is_random, DetailOfCopy(), out);
      } else {
        ListUnclaimed(rule.id, object, rule.is_random,
                      "it is kept, but not updated: " +
                          (state.exception.empty()
                               ? std::string(Explain(
                                     object.left_because.value_or(Reason::kNoLongerGenerated)))
                               : "the PolicyException " + state.exception + " covers its trigger"),
                      out);
      }
    }
  }
}

bool UnattendedObjects::IsGone(const std::string& id) const {
  return !id.empty() && !parts_.removed_rules->contains(id) &&
         env_.view->catalog->FindRule(id) == nullptr;
}

void UnattendedObjects::ListClonesWithoutRequest(const TriggerRule& rule, Backlog& out) const {
  for (const auto& [owner, state] : parts_.states.all()) {
    for (const Downstream& clone : state.objects) {
      const ObjectRef& ref = clone.ref;
      if (!clone.was_clone || !CanGenerateKindOf(rule, clone) || !IsGone(owner.rule) ||
          !HasScopeOf(rule, owner.rule) ||
          MatchName(rule.name_patterns, ref.name) == NameMatch::kNo ||
          !parts_.states.Of({rule.id, owner.trigger_uid}).request.empty())
        continue;
      out.Add(
          BacklogState::kUnclaimed, rule.id, ref,
          "a removed rule has cloned it, so it no longer follows its source; this rule cannot take "
          "it over, because it reads the requester or the old object, and that request is not "
          "known; if you delete it, it comes back only with a request that this rule matches",
          KeepOrDelete(ref));
    }
  }
}

void UnattendedObjects::ListStaleClones(const TriggerRule& rule, Backlog& out) const {
  Keys listed;  // triggers can share a clone
  for (const auto& [owner, state] : parts_.states.OfRule(rule.id)) {
    for (const auto& [uid, former] : state.stale_clones) {
      const Downstream* clone = parts_.states.Of(former).Find(uid);
      if (clone == nullptr || !clone->was_clone || !IsGone(former.rule) ||
          !listed.insert(clone->ref.Key()).second)
        continue;
      out.Add(BacklogState::kUnclaimed, rule.id, clone->ref,
              "a removed rule has cloned it, so it no longer follows its source; if you hand it "
              "over, this rule overwrites it, and deletes it with its trigger or source",
              {HandOverCommand(clone->ref, rule, owner.trigger_uid)});
    }
  }
}

void UnattendedObjects::ListUnrestored(const TriggerRule& rule, Backlog& out) const {
  for (const auto& [owner, state] : parts_.states.OfRule(rule.id)) {
    if (!state.marks.must_recreate || !state.request.empty() || !state.objects.empty()) continue;
    ObjectRef ref;
    const Trigger* trigger = parts_.triggers.Find(owner.trigger_uid, &ref);
    if (trigger == nullptr || trigger->is_terminating) continue;
    out.Add(BacklogState::kHeld, rule.id, ref,
            "the object that was generated for this trigger is gone, and is not restored, because "
            "its rule reads the requester or the old object, and that request is not known; this "
            "ends with the next CREATE or UPDATE that the rule matches, or when you restore the "
            "object with its labels");
  }
}

void UnattendedObjects::ListWithoutTrigger(const TriggerRule& rule, const Keys& logged,
                                           Backlog& out) {
  parts_.generated.ForEach(rule.id, [&](const Owner& owner, const Downstream& known) {
    if (known.is_paired()) return;
    const ObjectRef& object = known.ref;
    const bool is_logged = logged.contains(object.Key());
    // A new hold is listed only after a moment, and the object must not vanish from the list until
    // then.
    const std::map<std::string, Hold>& holds = parts_.states.Of(owner).holds;
    const bool awaits_hold =
        is_logged && holds.contains(object.Key()) && holds.at(object.Key()).announce_at != 0;
    if (parts_.triggers.Find(owner.trigger_uid) != nullptr ||
        (parts_.held.Has(rule.id, object) && !awaits_hold) ||
        (!is_logged && !env_.paused && queue_.IsWorkingOn(owner.trigger_uid)))
      return;
    ListUnclaimed(rule.id, known, rule.is_random, "its trigger is unknown, so it is kept", out);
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
      "request is not known; if you delete it, it does not come back; this ends with the next "
      "CREATE or UPDATE of its trigger that the rule "
      "matches, or when synchronize is turned off";
  parts_.generated.ForEach(rule.id, [&](const Owner& owner, const Downstream& object) {
    const bool is_logged = logged.contains(object.ref.Key());
    if (parts_.triggers.Find(owner.trigger_uid) == nullptr ||
        !parts_.states.Of(owner).request.empty() || parts_.held.Has(rule.id, object.ref) ||
        (!is_logged && queue_.IsWorkingOn(owner.trigger_uid)))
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
