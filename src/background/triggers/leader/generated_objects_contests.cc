// The part of GeneratedObjects that remembers who else wants an object. A rule and trigger
// *contest* an object that they would generate, but that belongs to somebody else.

#include <algorithm>
#include <functional>
#include <set>
#include <string>

#include "background/triggers/leader/generated_objects.h"
#include "background/triggers/model/irreplaceable.h"

namespace portcullis::background {

void GeneratedObjects::Contest(const Owner& owner, const ObjectRef& object, bool is_irreplaceable) {
  const std::string key = object.Key();
  contenders_[key].object = object;
  contenders_[key].owners.insert(owner);
  contenders_[key].is_irreplaceable |= is_irreplaceable;
  states_.Edit(owner).contested.insert(key);
}

void GeneratedObjects::NoteTaken(const Owner& from, const Owner& to, const TriggerRule* rule,
                                 const Downstream& object) {
  if (rule == nullptr || !rule->synchronizes) return;
  const std::string key = object.ref.Key();
  const bool is_irreplaceable = IsIrreplaceable(object, rule->is_random);
  const bool has_new_rule = from.rule != to.rule;
  if (has_new_rule && !is_irreplaceable) return;
  // The former rule may still want the object, and runs again only once the watch shows the change.
  if (has_new_rule && env_.view->catalog->FindRule(from.rule) != nullptr &&
      states_.Of(from).Find(object.uid) != nullptr)
    Contest(from, object.ref, is_irreplaceable);
  std::set<std::string> triggers{from.trigger_uid};
  if (has_new_rule && contenders_.contains(key)) {
    for (const Owner& other : contenders_.at(key).owners) {
      if (other.rule == from.rule) triggers.insert(other.trigger_uid);
    }
  }
  for (const std::string& uid : triggers) {
    const Owner heir{to.rule, uid};
    // Without the trigger's request, the rule could not write the object for it. A binding would go
    // on naming the users of the trigger that has handed it back.
    const bool lacks_request = DependsOnRequest(*rule) && states_.Of(heir).request.empty();
    // A recorded request can run before the watch has shown its trigger, which then only seems
    // gone.
    const bool may_be_new = is_irreplaceable && !has_new_rule && DependsOnRequest(*rule) &&
                            (!lacks_request || callbacks_.is_running(heir));
    const bool is_gone = !may_be_new && callbacks_.is_gone(heir);
    if (heir == to || is_gone || (lacks_request && !is_irreplaceable)) continue;
    Contest(heir, object.ref, is_irreplaceable);
    // A new rule may not want the object for this trigger. And a running job may have read the
    // object before it was taken, so that it would withdraw the heir.
    if (has_new_rule || callbacks_.is_running(heir)) callbacks_.notify(heir, kResync, nullptr);
  }
}

void GeneratedObjects::NoteHandedOver(const Owner& from, const std::string& heir,
                                      const std::string& uid) {
  const Downstream* former = states_.Of(from).Find(uid);
  TriggerState& next = states_.Edit({from.rule, heir});
  if (former == nullptr || next.Find(uid) != nullptr) return;  // the watch has shown it
  Downstream& object = next.objects.emplace_back(Downstream{former->ref, uid});
  object.minutes_expected = 0;
  object.was_clone = former->was_clone;
  object.is_unknown_to_kyverno = former->is_unknown_to_kyverno;
  object.created = former->created;
  object.synced = former->synced;
  if (former->is_paired()) SetPairing(object, PairingState::kPaired);
}

void GeneratedObjects::Withdraw(const Owner& owner,
                                const std::function<bool(const std::string&)>& stays) {
  std::erase_if(states_.Edit(owner).contested, [&](const std::string& key) {
    if (stays(key)) return false;
    contenders_[key].owners.erase(owner);
    if (contenders_[key].owners.empty()) contenders_.erase(key);
    return true;
  });
}

bool GeneratedObjects::HasLeftRule(const TriggerRule& rule, const ObjectRef& object) const {
  const Seen* seen = Find(object);
  return seen != nullptr && seen->owner.rule == rule.id &&
         !rule.CanGenerate(object.resource->group, object.resource->kind);
}

void GeneratedObjects::LearnContested(const Owner& owner, const RuleTask& task,
                                      const RuleOutcome& outcome) {
  // A request that the rule does not match is only one among many, and shows nothing.
  if (!task.request.empty() && !outcome.matched) return;
  for (const auto& [object, former] : outcome.taken) NoteTaken(former, owner, task.rule, object);
  const bool is_gone = outcome.IsTriggerGone(task);
  // A trigger without objects cannot be looked for, so only the lists show that it is gone.
  if (is_gone && !outcome.takes_trigger_for_deleted() && !callbacks_.is_gone(owner)) return;
  const std::set<std::string> before = states_.Of(owner).contested;
  // A brief error, even a refusal, must not end the trigger's claim to an object.
  const bool is_retried_soon = outcome.is_repeated() || (outcome.error && task.has_quick_retry);
  Withdraw(owner, [&](const std::string& key) {
    if (is_gone) return false;
    const Contenders& contenders = contenders_.at(key);
    if (contenders.is_irreplaceable && HasLeftRule(*task.rule, contenders.object)) return true;
    const bool may_be_wanted = !outcome.unwritten || outcome.unwritten->contains(key);
    return may_be_wanted && (is_retried_soon || contenders.is_irreplaceable);
  });
  for (const ObjectRef& object : outcome.contested) {
    const Seen* seen = Find(object);
    const Downstream other{
        .ref = object, .uid = {}, .was_clone = seen != nullptr && seen->source != 0};
    Contest(owner, object, IsIrreplaceable(other, task.rule->is_random));
    // The contested object may have been deleted since the rule read it.
    if (!before.contains(object.Key()) && seen == nullptr)
      callbacks_.notify(owner, kResync, nullptr);
  }
}

}  // namespace portcullis::background
