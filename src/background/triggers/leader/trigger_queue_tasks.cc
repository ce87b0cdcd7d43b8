// The part of TriggerQueue that builds the RuleTask: a copy of what a worker thread must know to
// run one rule for one trigger, such as a new Namespace. That includes the rule's *predecessors*,
// which are other rules whose objects it may take over, as when a policy is renamed.

#include <algorithm>
#include <string>
#include <utility>

#include "background/triggers/leader/trigger_queue.h"
#include "background/triggers/model/inherited_request.h"
#include "background/triggers/model/kyverno_prediction.h"
#include "background/triggers/run/rule_life.h"

namespace portcullis::background {

RuleTask TriggerQueue::TaskFor(const std::string& uid, const Item& item,
                               const Trigger* known) const {
  const ActiveRule& active = *item.rule;
  const Owner owner{active.id, uid};
  const KyvernoPrediction prediction(*env_.view);
  RuleTask task{.rule = active.rule,
                .causes = item.causes,
                .settled_causes = item.settled_causes,
                .lost_triggers = active.lost_triggers,
                .aggregated_resources = parts_.triggers.definitions().aggregated(),
                .removed_rules = parts_.removed_rules,
                .has_grace_period = env_.grace() != 0,
                .quick_retries_exhausted = item.failures.quick_retries_exhausted,
                .has_quick_retry = item.failures.HasQuickRetry()};
  ((item.causes & kUpdateRecorded) != 0 ? task.update : task.request) = item.request;
  if (!active.rule->generates) task.mutated = item.objects;
  task.queued_at = item.order / 1'000'000;
  if (item.failures.attempts != 0 || !item.kept_key.empty()) task.overdue_since = task.queued_at;
  if (!prediction.FindsHoldsAgain()) parts_.held.RecallTargets(task);
  task.applied = parts_.store.AppliedObjects();
  if (!active.rule->policy->info->ns.empty()) task.reserved = parts_.reserved;
  task.doomed = doomed_;
  task.appeared_milliseconds = AppearanceOf(uid);
  if (!active.rule->synchronizes) return task;
  task.is_searched = item.is_searched;
  if (item.is_searched) task.causes |= kInherits;
  task.offered = parts_.offered;
  task.rule_written = active.WrittenAt();
  task.state = parts_.states.Of(owner);
  // The list of all held updates (those that wait for the user's approval) is rebuilt after each
  // new hold. During a migration from Kyverno, which makes many holds, a run therefore gets the
  // list only if its trigger has no objects yet.
  if (!prediction.FindsHoldsAgain() || task.state.objects.empty())
    task.migration.all_held_updates = parts_.store.HeldUpdates();
  for (Downstream former : item.objects) {
    former.ref.resource = env_.client.resources()->Served(*former.ref.resource);
    if (former.ref.resource != nullptr && task.state.Find(former.uid) == nullptr)
      task.state.objects.push_back(std::move(former));
  }
  for (const Downstream& object : task.state.objects)
    task.facts[object.uid] = FactsFor(uid, item, task.state, object);
  task.migration.holds_due_deletions = active.holds_due_deletions;
  task.migration.incarnation = active.incarnation;
  task.unlisted = parts_.generated.UnlistedOf(active.id);
  task.stores_marks = true;
  task.checked_source = active.checked_source;
  task.migration.needs_comparison = (prediction.HoldsUnfollowedObjects() && !active.is_compared) ||
                                    task.state.marks.needs_comparison;
  task.migration.followed_since = active.followed_since;
  task.migration.upgraded_at = active.upgraded_at;
  task.rule_version = active.written.version;
  task.migration.saw_rule_edit = active.saw_edit;
  task.migration.last_state = item.last_state;
  if (known != nullptr) {
    task.watched_version = known->created.version;
    task.causes |= StandingCauses(*known, *active.rule, active.since);
  }
  if (task.state.marks.must_recreate) task.causes |= kOnceCreated | kOnceUpdated;
  if (active.rule->follows_watch()) return task;
  std::vector<Predecessor> predecessors = PredecessorsOf(active, task, uid);
  if (DependsOnRequest(*active.rule) && task.state.request.empty() && task.request.empty()) {
    const auto grants_access = [](const Downstream& object) { return GrantsAccess(object); };
    for (const Predecessor& one : predecessors) {
      if (one.request.empty() &&
          std::ranges::any_of(parts_.states.Of({one.rule, uid}).objects, grants_access))
        task.without_request.push_back(one);
    }
  }
  if (task.state.request.empty() && item.is_searched) AddOfferingRules(active, uid, predecessors);
  if (task.state.request.empty() && task.Has(kInherits))
    InheritRequest(predecessors, item.predecessor, task);
  // If the rule has recorded the trigger's request itself, that request is certainly right. The
  // rule may then take objects over even if its predecessors have stored other requests.
  const bool has_own_request =
      !task.is_request_inherited && known != nullptr &&
      Moment{known->written.by_anyone, known->created.version} > active.since;
  if (!has_own_request) BarOtherRequests(predecessors, task);
  return task;
}

ObjectFacts TriggerQueue::FactsFor(const std::string& uid, const Item& item,
                                   const TriggerState& state, const Downstream& object) const {
  const ActiveRule& active = *item.rule;
  ObjectFacts out = parts_.generated.FactsOf({active.id, uid}, object);
  out.is_awaited = parts_.generated.IsContestedBy(object.ref, [&](const Owner& other) {
    // A recorded request can run before the watch has shown its trigger.
    const bool exists =
        parts_.triggers.Find(other.trigger_uid) != nullptr ||
        (Has(other.trigger_uid, other.rule) && !work_.at(other.trigger_uid).is_deleted);
    return other.trigger_uid != uid && HasScopeOf(other.rule, active.id) && exists &&
           env_.view->catalog->FindRule(other.rule) != nullptr;
  });
  if (out.heir && parts_.triggers.Find(out.heir->uid, &out.heir->trigger) == nullptr)
    out.heir->may_be_unlisted = !active.HasListedTriggers(parts_.triggers);
  // The edit may have moved the object into another rule, which has yet to take it over.
  if (active.IsEditedSince(object) && !parts_.successors(active.id, object).empty()) {
    out.cannot_move = !MayBeOffered(state, object);
    if (!out.cannot_move) out.check_after_trigger = HeirCheck::kOtherRules;
  }
  out.is_revocable = !out.heir && IsRevocable(active, uid, object);
  const TriggerSearch& search = active.heir_search;
  out.may_have_unknown_heir =
      active.IsNewerThan(object) &&
      (!active.searched_objects.contains(object.uid) ||
       (out.is_revocable ? search.AwaitsOlderTriggers() : search.Delays(object)));
  out.ended_check = EndedCheckOf(uid, item, object, out.is_revocable);
  if (!active.predecessor || object.confirmed_incarnation == active.incarnation) return out;
  const Remnant remnant = Remnant::Of(object, out, state, *active.predecessor);
  out.is_of_deleted_policy =
      FateOfRemnant(active.id, *active.predecessor, remnant, *env_.view).action == Action::kDelete;
  return out;
}

std::vector<Predecessor> TriggerQueue::PredecessorsOf(const ActiveRule& active,
                                                      const RuleTask& task,
                                                      const std::string& uid) const {
  std::vector<Predecessor> out;
  // `removed` is null for a rule that is still loaded.
  const auto add = [&](const std::string& id, const RuleRecord* removed) {
    if (std::ranges::count(out, id, &Predecessor::rule) != 0) return;
    const TriggerState& state = parts_.states.Of({id, uid});
    // A rule that was removed just after it took the objects over may have only its provisional
    // copy of the request, `offered_request`.
    const bool has_only_offer = state.request.empty() && !state.objects.empty();
    Predecessor one{id, has_only_offer ? state.offered_request : state.request};
    for (const Downstream& object : state.objects) {
      if (removed != nullptr || task.IsOffered(id, object.uid)) one.objects.push_back(object.ref);
    }
    one.is_replaced = active.replaced_rules.contains(id) && !state.request.empty();
    if (one.objects.empty() && !one.is_replaced) return;
    one.is_identical = removed != nullptr && IsTwin(*task.rule, id, *removed);
    one.needs_request = removed != nullptr && removed->is_recorded;
    out.push_back(std::move(one));
  };
  for (const auto& [id, record] : *parts_.removed_rules) add(id, &record);
  for (const auto& [id, objects] : *parts_.offered) add(id, nullptr);
  for (const std::string& id : active.replaced_rules) add(id, nullptr);
  // When policies are merged, the trigger may also share an object of a second removed rule that is
  // not known to be replaced yet. So a predecessor without objects is dropped if its request
  // disagrees with that rule's, unless the predecessor is identical to this rule.
  std::erase_if(out, [&](const Predecessor& one) {
    const auto disagrees = [&](const auto& removed) {
      const TriggerState& state = parts_.states.Of({removed.first, uid});
      return !state.contested.empty() && !state.request.empty() &&
             !RequestsAgree(*task.rule, one.request, state.request);
    };
    return one.objects.empty() && !one.is_identical &&
           std::ranges::any_of(*parts_.removed_rules, disagrees);
  });
  return out;
}

void TriggerQueue::AddOfferingRules(const ActiveRule& active, const std::string& uid,
                                    std::vector<Predecessor>& predecessors) const {
  for (const auto& [id, keys] : active.offered_keys) {
    const std::string& request = parts_.states.Of({id, uid}).request;
    if (const auto known = std::ranges::find(predecessors, id, &Predecessor::rule);
        known != predecessors.end()) {
      known->given_up = keys;
    } else if (!request.empty()) {
      predecessors.push_back({.rule = id, .request = request, .given_up = keys});
    }
  }
}

}  // namespace portcullis::background
