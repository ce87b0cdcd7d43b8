#include "background/triggers/leader/held_objects.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <set>

#include "background/triggers/run/object_advice.h"

namespace portcullis::background {

void HeldObjects::End(const Key& key) {
  const auto entry = owners_.extract(key);
  if (!entry.empty()) states_.Edit(entry.mapped()).holds.erase(entry.key().second);
}

void HeldObjects::Learn(const Owner& owner, const RuleOutcome& outcome) {
  // A held deletion is announced only after this many milliseconds. The watch shows a trigger's
  // update before the leader gets its recorded request, which may end the hold.
  constexpr std::uint64_t kUntilRecorded = 1000;
  if (owners_.empty() && outcome.held.empty()) return;
  std::set<std::string> settled;
  for (const auto& [key, hold] : states_.Of(owner).holds) {
    if (outcome.has_decided_all() || outcome.applied.contains(hold.object.uid)) settled.insert(key);
  }
  // A write ends the object's hold, even if another trigger of the rule has held the object.
  if (outcome.has_written) {
    for (const Downstream& object : outcome.objects) settled.insert(object.ref.Key());
  }
  for (Hold hold : outcome.held) {
    const Key key(owner.rule, hold.object.ref.Key());
    settled.erase(key.second);
    hold.announce_at =
        uv_now(env_.loop()) + (hold.decision.action == Action::kHoldDeletion ? kUntilRecorded : 0);
    if (const auto known = owners_.find(key); known != owners_.end()) {
      const Hold& before = states_.Of(known->second).holds.at(key.second);
      // Triggers that share an object can hold it in turn, and it must stay listed meanwhile.
      if (before.decision.action == hold.decision.action || known->second != owner)
        hold.announce_at = before.announce_at;
    }
    End(key);
    owners_[key] = owner;
    states_.Edit(owner).holds[key.second] = std::move(hold);
  }
  for (const std::string& key : settled) End({owner.rule, key});
}

void HeldObjects::Retain(const std::function<bool(const Owner&, const Downstream&)>& keep) {
  std::vector<Key> ended;
  for (const auto& [key, owner] : owners_) {
    const TriggerState& state = states_.Of(owner);
    const Hold& hold = state.holds.at(key.second);
    const bool has_passed_on =
        hold.decision.action == Action::kHoldDeletion && state.Find(hold.object.uid) == nullptr;
    if (has_passed_on || !keep(owner, hold.object)) ended.push_back(key);
  }
  for (const Key& key : ended) End(key);
}

void HeldObjects::StoreTarget(const Downstream& target, RuleRecord& record) {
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

void HeldObjects::LearnTargets(const std::string& rule, const RuleOutcome& outcome) {
  if (!records_.contains(rule)) return;
  if (outcome.has_decided_all()) swept_.insert(rule);
  if (outcome.error) failed_.insert(rule);
  std::set<std::string>& stored = records_.at(rule).held_targets;
  for (const Downstream& target : outcome.objects) {
    if (!Has(rule, target.ref)) stored.erase(target.uid);
  }
  for (const Hold& hold : outcome.held) StoreTarget(hold.object, records_.at(rule));
}

void HeldObjects::RecallTargets(RuleTask& task) const {
  if (records_.contains(task.rule->id)) task.RecallTargets(records_.at(task.rule->id));
}

void HeldObjects::OnResync() {
  for (auto& [id, record] : records_) {
    if (!swept_.contains(id) || failed_.contains(id)) continue;
    record.held_targets.clear();
    record.holds_targets_until = 0;
    for (const auto& [owner, state] : states_.OfRule(id)) {
      for (const auto& [key, hold] : state.holds) StoreTarget(hold.object, record);
    }
  }
  swept_.clear();
  failed_.clear();
}

std::vector<Owner> HeldObjects::owners() const {
  std::set<Owner> all;
  for (const auto& item : owners_) all.insert(item.second);
  return {all.begin(), all.end()};
}

void HeldObjects::List(const std::function<bool(const Owner&)>& awaits_update, Backlog& out) {
  constexpr std::uint64_t kLongestWaitMilliseconds = 40'000;
  for (const auto& [key, owner] : owners_) {
    Hold& hold = states_.Edit(owner).holds.at(key.second);
    const std::uint64_t now = uv_now(env_.loop());
    const bool may_end = hold.announce_at != 0 && hold.decision.action == Action::kHoldDeletion &&
                         now < hold.announce_at + kLongestWaitMilliseconds && awaits_update(owner);
    if (hold.announce_at > now || may_end) continue;
    if (std::exchange(hold.announce_at, 0) != 0)
      Announce(env_.log, PolicyKey::OfRule(owner.rule).Describe(), hold);
    out.Add(BacklogState::kHeld, key.first, hold.object.ref, DetailOf(hold), RemedyFor(hold));
  }
}

}  // namespace portcullis::background
