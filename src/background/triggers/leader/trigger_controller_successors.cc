// The part of TriggerController that connects the objects of removed rules with the loaded rules.

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "background/triggers/leader/trigger_controller.h"

namespace portcullis::background {

void TriggerController::OfferInheritance(const std::shared_ptr<RuleState>& state) {
  if (!state->rule->generates) return;
  for (const auto& [removed, record] : *removed_.confirmed()) {
    for (const std::string& uid : generated_.TriggersOf(removed)) {
      ObjectRef trigger;
      const auto is_its_resource = [&](const std::string& path) {
        return state->resources.at(path)->name() == trigger.resource->name();
      };
      if (triggers_.Find(uid, &trigger) != nullptr && IsInScope(*state->rule, trigger) &&
          std::ranges::any_of(state->swept, is_its_resource))
        queue_->Add(uid, trigger, {state, kInherits});
    }
  }
}

RemovedRules::Obstacles TriggerController::ObstaclesToDeletion(const std::string& id,
                                                               bool is_overdue) const {
  std::map<std::string, ResourcePtr> kinds;        // by ApiResource::name
  std::multimap<std::string, Downstream> objects;  // by the ObjectRef::Key of their trigger
  generated_.ForEach(id, [&](const Owner& owner, const Downstream& object) {
    kinds.emplace(object.ref.resource->name(), object.ref.resource);
    if (ObjectRef ref; triggers_.Find(owner.trigger_uid, &ref) != nullptr)
      objects.emplace(ref.Key(), object);
  });
  const auto can_take = [&id](const ActiveRule& other, const ApiResource& resource) {
    return other.rule != nullptr && other.rule->CanGenerate(resource.group, resource.kind) &&
           (!IsRbac(resource) || HasScopeOf(*other.rule, id));
  };
  const auto waits_for = [](const std::string& rule) {
    return "it waits for " + PolicyKey::OfRule(rule).Describe() + ", which may take it over";
  };
  RemovedRules::Obstacles out;
  for (const auto& [other, state] : rules_) {
    if (is_overdue ||
        (state->digest == state->rule->digest && state->swept.size() == state->resources.size()))
      continue;
    for (const auto& [name, resource] : kinds) {
      if (can_take(*state, *resource)) out.for_all = waits_for(other);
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
      if (can_take(*item.rule, *at->second.ref.resource))
        (item.failures.since ? out.by_object[at->second.uid] : out.for_all) =
            waits_for(item.rule->id);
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
