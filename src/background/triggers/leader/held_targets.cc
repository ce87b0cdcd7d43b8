#include "background/triggers/leader/held_targets.h"

#include <algorithm>
#include <cstddef>

#include "background/triggers/run/object_advice.h"

namespace portcullis::background {

void HeldTargets::Prepare(RuleTask& task) const {
  // While Kyverno is predicted, each run finds the holds again.
  const auto record = records_.find(task.rule->id);
  if (record == records_.end() || env_.view->predicts_kyverno()) return;
  task.held_targets = record->second.held_targets;
  task.holds_targets_until = record->second.holds_targets_until;
}

void HeldTargets::Store(const Target& target, RuleRecord& record) {
  // The limit is for all rules together, because the checkpoint must fit into a Secret.
  constexpr std::size_t kMaxStored = 5000;
  if (record.held_targets.contains(target.uid)) return;
  std::size_t count = 0;
  for (const auto& item : records_) count += item.second.held_targets.size();
  if (count < kMaxStored) {
    record.held_targets.insert(target.uid);
  } else {
    record.holds_targets_until = std::max(record.holds_targets_until, target.created);
  }
}

void HeldTargets::Learn(const Owner& owner, const RuleOutcome& outcome) {
  if (!records_.contains(owner.rule)) return;
  RuleRecord& record = records_.at(owner.rule);
  (outcome.error ? failed_ : completed_).insert(owner.rule);
  for (const Target& target : outcome.targets) {
    held_.erase({owner.rule, target.ref.Key()});
    record.held_targets.erase(target.uid);
  }
  std::set<std::string> still_held;
  for (const auto& [target, left] : outcome.held_targets) {
    still_held.insert(target.ref.Key());
    if (held_
            .insert_or_assign({owner.rule, target.ref.Key()}, Held{owner.trigger_uid, target, left})
            .second)
      Announce(env_.log, owner.rule, left);
    Store(target, record);
  }
  if (outcome.error) return;
  std::erase_if(held_, [&](const auto& item) {
    return item.first.first == owner.rule && item.second.trigger_uid == owner.trigger_uid &&
           !still_held.contains(item.first.second);
  });
}

void HeldTargets::Retain(const std::function<bool(const Owner&)>& keep) {
  std::erase_if(
      held_, [&](const auto& item) { return !keep({item.first.first, item.second.trigger_uid}); });
}

void HeldTargets::OnResync() {
  for (auto& [id, record] : records_) {
    if (!completed_.contains(id) || failed_.contains(id)) continue;
    record.held_targets.clear();
    record.holds_targets_until = 0;
    for (const auto& [key, held] : held_) {
      if (key.first == id) Store(held.target, record);
    }
  }
  completed_.clear();
  failed_.clear();
}

std::set<Owner> HeldTargets::owners() const {
  std::set<Owner> out;
  for (const auto& [key, held] : held_) out.insert({key.first, held.trigger_uid});
  return out;
}

void HeldTargets::List(Backlog& out) const {
  for (const auto& [key, held] : held_) out.Add(key.first, held.left);
}

}  // namespace portcullis::background
