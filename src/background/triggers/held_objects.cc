#include "background/triggers/held_objects.h"

#include "base/shell_word.h"

namespace portcullis::background {
namespace {

std::string KubectlFor(std::string_view verb, const ObjectRef& object) {
  return "kubectl " + (object.ns.empty() ? "" : "-n " + base::ShellWord(object.ns) + " ") +
         std::string(verb) + " " + base::ShellWord(object.resource->name() + "/" + object.name);
}

}  // namespace

std::string DetailOf(const Hold& hold) {
  return std::string(Explain(hold.decision.reason)) +
         (hold.decision.is_in_doubt ? "; Kyverno might not " : "; Kyverno would not ") +
         (hold.decision.action == Action::kHoldDeletion ? "delete it" : "update it");
}

std::string DeleteCommand(const ObjectRef& object) { return KubectlFor("delete", object); }

std::string CommandFor(const Hold& hold) {
  if (hold.decision.action == Action::kHoldDeletion) return DeleteCommand(hold.object.ref);
  return KubectlFor("annotate", hold.object.ref) + " " + std::string(kOverwriteAnnotation) +
         "=true" + (hold.is_watched ? "" : " && portcullis triggers retry");
}

void Announce(telemetry::Log& log, const std::string& policy, const Hold& hold) {
  log.Write(telemetry::Level::kWarning, "an object is held",
            {{"object", hold.object.ref.Describe()},
             {"policy", policy},
             {"reason", DetailOf(hold)},
             {"command", CommandFor(hold)}});
}

std::map<std::string, Reason> HeldObjects::DeletionsOf(const Owner& owner) const {
  std::map<std::string, Reason> out;
  const auto found = by_owner_.find(owner);
  if (found == by_owner_.end()) return out;
  for (const std::string& key : found->second) {
    const Hold& hold = entries_.at({owner.rule, key}).hold;
    if (hold.decision.action == Action::kHoldDeletion) out[hold.object.uid] = hold.decision.reason;
  }
  return out;
}

void HeldObjects::End(const Key& key) {
  const auto entry = entries_.extract(key);
  if (entry.empty()) return;
  const auto keys = by_owner_.find(entry.mapped().owner);
  keys->second.erase(entry.key().second);
  if (keys->second.empty()) by_owner_.erase(keys);
}

void HeldObjects::Learn(const PolicyEntry& policy, const Owner& owner, const RuleOutcome& outcome) {
  if (entries_.empty() && outcome.held.empty()) return;
  std::set<std::string> settled;
  if (const auto found = by_owner_.find(owner); found != by_owner_.end() && outcome.is_conclusive)
    settled = found->second;
  // Another trigger of the rule may have held it.
  if (outcome.has_written) {
    for (const Downstream& object : outcome.objects) settled.insert(object.ref.Key());
  }
  for (const Hold& hold : outcome.held) {
    const Key key(owner.rule, hold.object.ref.Key());
    settled.erase(key.second);
    const auto known = entries_.find(key);
    if (known == entries_.end() || known->second.hold.decision != hold.decision)
      Announce(env_.log, policy.Describe(), hold);
    End(key);
    entries_[key] = {owner, hold};
    by_owner_[owner].insert(key.second);
  }
  for (const std::string& key : settled) End({owner.rule, key});
}

void HeldObjects::Retain(const std::function<bool(const Owner&, const Downstream&)>& keep) {
  std::vector<Key> ended;
  for (const auto& [key, entry] : entries_) {
    if (!keep(entry.owner, entry.hold.object)) ended.push_back(key);
  }
  for (const Key& key : ended) End(key);
}

std::vector<Owner> HeldObjects::owners() const {
  std::vector<Owner> out;
  out.reserve(by_owner_.size());
  for (const auto& item : by_owner_) out.push_back(item.first);
  return out;
}

void HeldObjects::List(Backlog& out) const {
  for (const auto& [key, entry] : entries_)
    out.Add(BacklogState::kHeld, key.first, entry.hold.object.ref, DetailOf(entry.hold),
            CommandFor(entry.hold));
}

}  // namespace portcullis::background
