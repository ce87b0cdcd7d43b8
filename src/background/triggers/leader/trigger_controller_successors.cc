// The part of TriggerController that finds a new rule for the objects that their own rule has given
// up, because it was removed or no longer generates them.

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/name_patterns.h"
#include "background/triggers/leader/trigger_controller.h"
#include "background/triggers/model/inherited_request.h"

namespace portcullis::background {

namespace {

// For an object of a loaded rule. One whose trigger has an exception has no grace period.
bool IsGivenUp(const TriggerState& state, const Downstream& object) {
  const bool is_unwanted = (object.grace && object.grace->reason == Reason::kNoLongerGenerated) ||
                           (object.is_dropped && state.exception.empty());
  return is_unwanted && !object.is_applied && !state.marks.applied.contains(object.uid);
}

bool IsOnOffer(const TriggerState& state, const Downstream& object) {
  return IsGivenUp(state, object) && !state.marks.held_updates.contains(object.uid);
}

// Whether `rule` is offered the objects that the rule `id` gives up.
bool MaySucceed(const TriggerRule& rule, const std::string& id) {
  return rule.synchronizes && rule.id != id && HasScopeOf(rule, id);
}

bool CanGenerateKindOf(const TriggerRule& rule, const Downstream& object) {
  return rule.CanGenerate(object.ref.resource->group, object.ref.resource->kind);
}

// Whether some request now has objects under the rule `id`, and no longer under the rule `removed`.
bool HasTakenOver(TriggerStates& states, const std::string& id, const std::string& removed) {
  return std::ranges::any_of(states.OfRule(removed), [&](const auto& item) {
    const TriggerState& old = item.second;
    if (old.request.empty() || !old.objects.empty()) return false;
    const TriggerState& now = states.Of({id, item.first.trigger_uid});
    return !now.objects.empty() &&
           (now.request == old.request || now.offered_request == old.request);
  });
}

std::string WaitsFor(const std::string& rule) {
  return "it waits for " + PolicyKey::OfRule(rule).Describe() + ", which may take it over";
}

}  // namespace

void TriggerController::OfferTrigger(const std::shared_ptr<RuleState>& state,
                                     const std::string& uid) {
  ObjectRef trigger;
  const auto is_its_resource = [&](const std::string& path) {
    return state->resources.at(path)->name() == trigger.resource->name();
  };
  if (triggers_.Find(uid, &trigger) != nullptr && IsInScope(*state->rule, trigger) &&
      std::ranges::any_of(state->swept, is_its_resource))
    queue_->Add(uid, trigger, {state, kInherits});
}

void TriggerController::OfferInheritance(const std::shared_ptr<RuleState>& state) {
  if (!state->rule->generates) return;
  for (const auto& [removed, record] : *removed_.confirmed()) {
    for (const std::string& uid : generated_.TriggersOf(removed)) OfferTrigger(state, uid);
    // An earlier leader may have done the takeover.
    if (IsTwin(*state->rule, removed, record) ||
        (state->since > record.since && HasTakenOver(states_, state->id, removed)))
      OfferRequests(state, removed);
  }
}

void TriggerController::OfferRequests(const std::shared_ptr<RuleState>& state,
                                      const std::string& id) {
  if (!DependsOnRequest(*state->rule) || !MaySucceed(*state->rule, id) || !state->IsSwept() ||
      !state->replaced_rules.insert(id).second)
    return;
  for (const auto& [owner, known] : states_.OfRule(id)) {
    if (!known.request.empty()) OfferTrigger(state, owner.trigger_uid);
  }
}

void TriggerController::OfferToTenants() {
  for (const auto& [id, state] : rules_) {
    if (!state->rule->generates || state->rule->policy->info->ns.empty()) continue;
    OfferInheritance(state);
    for (const auto& [owner, known] : states_.OfRule(id)) {
      if (!known.contested.empty()) queue_->RetryFailed(owner.trigger_uid);
    }
  }
}

void TriggerController::OfferObjects() {
  constexpr std::uint64_t kWhileUndecided = 250;
  auto offered = std::make_shared<OfferedObjects>();
  GivenUp given_up;
  for (const auto& [owner, state] : states_.all()) {
    for (const Downstream& object : state.objects) {
      const bool is_on_offer = IsOnOffer(state, object);
      if (is_on_offer) (*offered)[owner.rule].insert(object.uid);
      // An object that the watch does not show under a removed rule may belong to another by now.
      if (is_on_offer || (!object.minutes_expected && removed_.confirmed()->contains(owner.rule)))
        given_up[owner.rule].emplace_back(owner.trigger_uid, &object);
    }
  }
  offered_ = std::move(offered);
  for (const auto& [id, state] : rules_) {
    if (state->IsSwept() && !AdvanceOffers(state, given_up) && !env_.paused)
      offer_.StartWithin(kWhileUndecided);
  }
}

bool TriggerController::AdvanceOffers(const std::shared_ptr<RuleState>& state,
                                      const GivenUp& given_up) {
  const std::map<std::string, OfferStage> before = std::exchange(state->offers, {});
  std::vector<OfferStage*> unsearched;
  bool has_older_object = false;
  bool is_first_turn = false;  // some object may still move with the trigger in its labels
  for (const auto& [id, objects] : given_up) {
    if (!MaySucceed(*state->rule, id)) continue;
    for (const auto& [trigger_uid, object] : objects) {
      if (!CanGenerateKindOf(*state->rule, *object)) continue;
      const bool is_new = !before.contains(object->uid);
      OfferStage& stage = state->offers[object->uid] =
          is_new ? OfferStage::kOffered : before.at(object->uid);
      if (is_new) {
        // OfferInheritance does this for the objects of removed rules.
        if (offered_->contains(id)) OfferTrigger(state, trigger_uid);
      } else if (stage == OfferStage::kOffered) {
        unsearched.push_back(&stage);
        has_older_object = has_older_object || state->IsNewerThan(*object);
      } else if (!state->takeover_search.Delays(*object)) {
        stage = OfferStage::kDeclined;
      }
      if (DependsOnRequest(*state->rule) && queue_->IsInheriting(trigger_uid, *state))
        is_first_turn = true;
    }
  }
  if (!unsearched.empty() && !is_first_turn &&
      queue_->Search(state, state->takeover_search, has_older_object)) {
    for (OfferStage* stage : unsearched) *stage = OfferStage::kSearching;
  }
  return std::ranges::all_of(state->offers,
                             [](const auto& item) { return item.second == OfferStage::kDeclined; });
}

bool TriggerController::IsUndecided(const RuleState& state, const std::string& id,
                                    const Downstream& object, bool is_overdue) {
  if (!CanGenerateKindOf(*state.rule, object) || !MaySucceed(*state.rule, id)) return false;
  if (!state.IsSwept()) return !is_overdue;
  const auto stage = state.offers.find(object.uid);
  return stage == state.offers.end() || stage->second != OfferStage::kDeclined;
}

std::string TriggerController::ObstacleToDeletion(const Owner& owner, const Downstream& object,
                                                  bool is_overdue) const {
  const auto own = rules_.find(owner.rule);
  if (own == rules_.end() || !IsGivenUp(states_.Of(owner), object)) return {};
  const bool is_held = !IsOnOffer(states_.Of(owner), object);
  for (const auto& [id, state] : rules_) {
    if (!is_held && IsUndecided(*state, owner.rule, object, is_overdue)) return WaitsFor(id);
    const bool is_newer =
        state->since > own->second->since ||
        (MayHaveGainedObjects(*state->rule) && state->written > own->second->since);
    if (GrantsAccess(object) || !is_newer ||
        MatchName(state->rule->name_patterns, object.ref.name) == NameMatch::kNo ||
        !CanGenerateKindOf(*state->rule, object) || !MaySucceed(*state->rule, owner.rule))
      continue;
    if (is_held)
      return "its update is held, so " + PolicyKey::OfRule(id).Describe() +
             " cannot take it over; it stays until you give it the labels of another rule or "
             "delete it";
    // A newer rule cannot tell whether it wants the object while it fails or lacks its request.
    const auto has_its_trigger = [&](const auto& item) {
      return generated_.MayHaveTriggerOf(object.ref, *item.second);
    };
    const bool lacks_request = DependsOnRequest(*state->rule) &&
                               states_.Of(owner).request.empty() &&
                               states_.Of({id, owner.trigger_uid}).request.empty() &&
                               std::ranges::any_of(state->resources, has_its_trigger);
    if (lacks_request || queue_->Has(owner.trigger_uid, id)) return WaitsFor(id);
  }
  return {};
}

RemovedRules::Obstacles TriggerController::ObstaclesToDeletion(const std::string& id,
                                                               bool is_overdue) const {
  std::map<std::string, ResourcePtr> kinds;        // by ApiResource::name
  std::multimap<std::string, Downstream> objects;  // by the ObjectRef::Key of their trigger
  RemovedRules::Obstacles out;
  std::vector<const RuleState*> successors;
  for (const auto& [other, state] : rules_) {
    if (env_.grace() != 0 && MaySucceed(*state->rule, id)) successors.push_back(state.get());
  }
  generated_.ForEach(id, [&](const Owner& owner, const Downstream& object) {
    for (const RuleState* state : successors) {
      if (!IsUndecided(*state, id, object, is_overdue)) continue;
      out.by_object[object.uid] = WaitsFor(state->id);
      out.awaiting_successor.insert(object.uid);
    }
    kinds.emplace(object.ref.resource->name(), object.ref.resource);
    if (ObjectRef ref; triggers_.Find(owner.trigger_uid, &ref) != nullptr)
      objects.emplace(ref.Key(), object);
  });
  const auto can_take = [&id](const ActiveRule& other, const ApiResource& resource) {
    return other.rule != nullptr && other.rule->CanGenerate(resource.group, resource.kind) &&
           (!IsRbac(resource) || HasScopeOf(*other.rule, id));
  };
  for (const auto& [other, state] : rules_) {
    if (is_overdue || state->IsSwept()) continue;
    for (const auto& [name, resource] : kinds) {
      if (can_take(*state, *resource)) out.for_all = WaitsFor(other);
    }
  }
  const Moment since = checkpoint_.rules.at(id).since;
  queue_->ForEach([&](const ObjectRef& trigger, const TriggerQueue::Item& item) {
    // What it is still generating would be left behind.
    if (item.rule->id == id) out.for_all = "the rule is still running";
    const bool is_broken = item.failures.quick_retries_exhausted && item.failures.outages == 0;
    // A rule that is older than the removed one is not its new name.
    if ((item.causes & kInherits) == 0 || (is_broken && item.rule->since <= since)) return;
    for (auto [at, end] = objects.equal_range(trigger.Key()); at != end; ++at) {
      if (!can_take(*item.rule, *at->second.ref.resource)) continue;
      if (HasScopeOf(*item.rule->rule, id)) out.awaiting_successor.insert(at->second.uid);
      (item.failures.since ? out.by_object[at->second.uid] : out.for_all) = WaitsFor(item.rule->id);
    }
  });
  return out;
}

std::set<std::string> TriggerController::TriggersWithOldClones(const TriggerRule& rule) {
  std::set<std::string> out;
  if (!rule.synchronizes || !rule.has_sources) return out;
  for (const auto& [owner, state] : states_.all()) {
    if (owner.rule.empty() || rules_.contains(owner.rule) || removed_.IsUnderWay(owner.rule))
      continue;
    for (const Downstream& object : state.objects) {
      const ApiResource& resource = *object.ref.resource;
      if (object.was_clone && rule.CanGenerate(resource.group, resource.kind))
        out.insert(owner.trigger_uid);
    }
  }
  return out;
}

}  // namespace portcullis::background
