// The part of TriggerController that keeps generated objects alive when a policy is renamed, split
// or merged. A rule *gives up* an object when it is removed or no longer generates it. The object
// is then *offered* to other rules, and a rule that generates it (a *successor*) takes it over.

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

constexpr std::uint64_t kWhileUndecidedMilliseconds = 250;

// Returns true if the object's rule is still loaded but no longer generates it. The result is false
// for an object that a user has made their own, or that stays only because a PolicyException covers
// its trigger.
bool IsGivenUp(const TriggerState& state, const Downstream& object) {
  const bool is_unwanted = (object.grace && object.grace->reason == Reason::kNoLongerGenerated) ||
                           (object.is_dropped && state.exception.empty());
  return is_unwanted && !object.is_applied && !state.marks.applied.contains(object.uid);
}

// Returns true if other rules may take the object over: it is given up, and no update of it waits
// for the user's approval.
bool IsOnOffer(const TriggerState& state, const Downstream& object) {
  return IsGivenUp(state, object) && !state.marks.held_updates.contains(object.uid);
}

// Returns true if `rule` may take over the objects that the rule `id` no longer generates.
bool MaySucceed(const TriggerRule& rule, const std::string& id) {
  return rule.synchronizes && rule.id != id && HasScopeOf(rule, id);
}

// Returns true if `rule` seems to have taken objects over from the rule `id`. Both must have stored
// the same request for a trigger. If `id` is removed, it must have no object left for that trigger.
// Otherwise the trigger must have an object under `rule` that is older than `rule`.
bool HasTakenOver(TriggerStates& states, const ActiveRule& rule, const std::string& id,
                  bool is_removed) {
  const auto is_older = [&rule](const Downstream& one) { return one.created < rule.since.seconds; };
  return std::ranges::any_of(states.OfRule(id), [&](const auto& item) {
    const TriggerState& old = item.second;
    const TriggerState& now = states.Of({rule.id, item.first.trigger_uid});
    if (old.request.empty() || (now.request != old.request && now.offered_request != old.request))
      return false;
    return is_removed ? old.objects.empty() && !now.objects.empty()
                      : std::ranges::any_of(now.objects, is_older);
  });
}

// Returns true if the rule of a failing item may be meant to take `object` from the removed rule
// `id`, which began at `since`. An older rule cannot be the renamed version, but an edit may have
// merged the two. That weaker sign does not delay the end of access.
bool MayReplace(const TriggerQueue::Item& item, const std::string& id, const Moment& since,
                const Downstream& object) {
  const ActiveRule& rule = *item.rule;
  if (rule.since > since) return true;
  // If only writes have failed, `unwritten` lists all objects that the rule would take.
  if (item.settled_causes == item.causes && !item.unwritten.contains(object.ref.Key()))
    return false;
  return MayHaveGainedObjects(*rule.rule) && rule.written > since && !GrantsAccess(object) &&
         MaySucceed(*rule.rule, id) &&
         MatchName(rule.rule->name_patterns, object.ref.name) != NameMatch::kNo;
}

// Returns the reason that users see while a deletion waits for this rule.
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
        (state->since > record.since &&
         HasTakenOver(states_, *state, removed, /*is_removed=*/true)))
      OfferRequests(state, removed);
  }
}

void TriggerController::OfferRequests(const std::shared_ptr<RuleState>& state,
                                      const std::string& id) {
  if (DependsOnRequest(*state->rule) && MaySucceed(*state->rule, id) &&
      state->replaced_rules.insert(id).second)
    OfferTriggersWithRequests(state, id);
}

void TriggerController::OfferTriggersWithRequests(const std::shared_ptr<RuleState>& state,
                                                  const std::string& id) {
  for (const auto& [owner, known] : states_.OfRule(id)) {
    if (!known.request.empty()) OfferTrigger(state, owner.trigger_uid);
  }
}

void TriggerController::ResumeSplit(const std::shared_ptr<RuleState>& state) {
  constexpr std::int64_t kChangeOfLeader = 60;  // seconds
  const std::int64_t earliest =
      NowSeconds() - kChangeOfLeader - static_cast<std::int64_t>(env_.grace() / 1000);
  const auto is_recent = [&](const Moment& written) {
    return written.seconds >= earliest && written.seconds <= began_seconds_;
  };
  // Do nothing while the removal of a rule is being confirmed, because the objects may turn out to
  // have come from that rule instead.
  if (!DependsOnRequest(*state->rule) || !is_recent(state->since) ||
      !state->replaced_rules.empty() || removed_.busy() != 0)
    return;
  for (const auto& [id, other] : rules_) {
    if (other->rule->is_cel() && other->rule->policy->generation > 1 && is_recent(other->written) &&
        HasTakenOver(states_, *state, id, /*is_removed=*/false))
      OfferRequests(state, id);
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
    if (!state->IsSwept()) continue;
    ResumeSplit(state);
    NoteOfferedKeys(*state, given_up);
    if (!AdvanceOffers(state, given_up) && !env_.paused)
      offer_.StartWithin(kWhileUndecidedMilliseconds);
  }
}

void TriggerController::NoteOfferedKeys(RuleState& state, const GivenUp& given_up) {
  state.offered_keys.clear();
  for (const auto& [id, objects] : given_up) {
    if (!DependsOnRequest(*state.rule) || !MaySucceed(*state.rule, id)) continue;
    auto keys = std::make_shared<std::set<std::string>>();
    for (const auto& [trigger_uid, object] : objects) {
      if (CanGenerateKindOf(*state.rule, *object)) keys->insert(object->ref.Key());
    }
    if (!keys->empty()) state.offered_keys[id] = std::move(keys);
  }
}

std::set<std::string> TriggerController::FailedTakeoversOf(const RuleState& state) const {
  std::set<std::string> out;
  queue_->ForEach([&](const ObjectRef&, const TriggerQueue::Item& item) {
    if (item.rule.get() == &state) out.insert(item.unwritten.begin(), item.unwritten.end());
  });
  return out;
}

bool TriggerController::AdvanceOffers(const std::shared_ptr<RuleState>& state,
                                      const GivenUp& given_up) {
  const auto before = std::exchange(state->offers, {});
  const std::set<std::string> failed =
      before.empty() ? std::set<std::string>() : FailedTakeoversOf(*state);
  const auto must_wait = [&](const Downstream& object) {
    return state->takeover_search.Delays(object) ||
           (!GrantsAccess(object) && failed.contains(object.ref.Key()));
  };
  std::vector<OfferStage*> unsearched;
  bool has_older_object = false;
  // True while the rule may still take some object over for the trigger that the object's labels
  // name. The search among other triggers waits for that.
  bool is_first_turn = false;
  for (const auto& [id, objects] : given_up) {
    if (!MaySucceed(*state->rule, id)) continue;
    for (const auto& [trigger_uid, object] : objects) {
      if (!CanGenerateKindOf(*state->rule, *object)) continue;
      const std::pair offer(id, object->uid);
      const bool is_new = !before.contains(offer);
      OfferStage& stage = state->offers[offer] = is_new ? OfferStage::kOffered : before.at(offer);
      if (is_new) {
        // OfferInheritance has done this for a removed rule's objects, unless a last job of that
        // rule has created one since.
        if (offered_->contains(id) || !state->IsNewerThan(*object))
          OfferTrigger(state, trigger_uid);
      } else if (stage == OfferStage::kOffered) {
        unsearched.push_back(&stage);
        has_older_object = has_older_object || state->IsNewerThan(*object);
      } else if (!must_wait(*object)) {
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
  const auto stage = state.offers.find({id, object.uid});
  return stage == state.offers.end() || stage->second != OfferStage::kDeclined;
}

std::string TriggerController::ObstacleToDeletion(const Owner& owner, const Downstream& object,
                                                  bool is_overdue) const {
  const auto own = rules_.find(owner.rule);
  if (own == rules_.end() || !IsGivenUp(states_.Of(owner), object)) return {};
  const bool is_held = !IsOnOffer(states_.Of(owner), object);
  // Recreating the object's policy must not make a successor look older than it.
  const Moment begun =
      object.created < own->second->since.seconds ? Moment{object.created, 0} : own->second->since;
  for (const auto& [id, state] : rules_) {
    if (!is_held && IsUndecided(*state, owner.rule, object, is_overdue)) return WaitsFor(id);
    const bool is_newer =
        state->since > begun || (MayHaveGainedObjects(*state->rule) && state->written > begun);
    if (!is_newer || !CanGenerateKindOf(*state->rule, object) ||
        !MaySucceed(*state->rule, owner.rule))
      continue;
    const auto has_its_trigger = [&](const auto& item) {
      return generated_.MayHaveTriggerOf(object.ref, *item.second);
    };
    if (!is_held && LacksRequestFor(*state->rule, states_, owner, object) &&
        std::ranges::any_of(state->resources, has_its_trigger))
      return WaitsFor(id);
    if (GrantsAccess(object) ||
        MatchName(state->rule->name_patterns, object.ref.name) == NameMatch::kNo)
      continue;
    if (is_held)
      return "its update is held, so " + PolicyKey::OfRule(id).Describe() +
             " cannot take it over; it stays until you give it the labels of another rule or "
             "delete it";
    // A newer rule cannot tell whether it wants the object while it fails.
    if (queue_->Has(owner.trigger_uid, id)) return WaitsFor(id);
  }
  return {};
}

std::vector<const ActiveRule*> TriggerController::SuccessorsOf(const std::string& id,
                                                               const Downstream& object) const {
  std::vector<const ActiveRule*> out;
  for (const auto& [other, state] : rules_) {
    if (CanGenerateKindOf(*state->rule, object) && MaySucceed(*state->rule, id))
      out.push_back(state.get());
  }
  return out;
}

std::string TriggerController::UndecidedSuccessor(const std::string& id, const Downstream& object) {
  for (const auto& [other, state] : rules_) {
    if (!IsUndecided(*state, id, object, state->HasListedTriggers(triggers_))) continue;
    offer_.StartWithin(kWhileUndecidedMilliseconds);
    return PolicyKey::OfRule(other).Describe() + ", which may take it over";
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
    // Objects that the removed rule is still generating would be left behind.
    if (item.rule->id == id) out.for_all = "the rule is still running";
    const bool is_broken = item.failures.quick_retries_exhausted && item.failures.outages == 0;
    if ((item.causes & kInherits) == 0) return;
    for (auto [at, end] = objects.equal_range(trigger.Key()); at != end; ++at) {
      if (!can_take(*item.rule, *at->second.ref.resource) ||
          (is_broken && !MayReplace(item, id, since, at->second)))
        continue;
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
      if (object.was_clone && CanGenerateKindOf(rule, object)) out.insert(owner.trigger_uid);
    }
  }
  return out;
}

}  // namespace portcullis::background
