#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_HELD_TARGETS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_HELD_TARGETS_H_

// Remembers the targets whose mutation by a mutate-existing rule is *held*: it waits for the user,
// because Kyverno would not have made it. Use the class only on the thread of the event loop.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/environment.h"
#include "background/triggers/journal/backlog.h"
#include "background/triggers/model/checkpoint.h"

namespace portcullis::background {

class HeldTargets {
 public:
  // `records` is Checkpoint::rules, in which this class stores the UIDs of the held targets.
  HeldTargets(Environment& env, std::map<std::string, RuleRecord>& records)
      : env_(env), records_(records) {}

  // These two are TriggerQueue::Parts::prepare and `learn` for a mutate-existing rule.
  void Prepare(RuleTask& task) const;
  void Learn(const Owner& owner, const RuleOutcome& outcome);
  // Forgets the holds of the other rules and triggers.
  void Retain(const std::function<bool(const Owner&)>& keep);
  // Drops the stored UIDs that the last pass has not confirmed. Call it only while no work waits.
  void OnResync();
  // Returns the rules and triggers that have held a target.
  std::set<Owner> owners() const;
  void List(Backlog& out) const;

 private:
  struct Held {
    std::string trigger_uid;
    Target target;
    LeftObject left;
  };

  void Store(const Target& target, RuleRecord& record);

  Environment& env_;
  std::map<std::string, RuleRecord>& records_;
  // The key is the rule's ID and the target's ObjectRef::Key.
  std::map<std::pair<std::string, std::string>, Held> held_;
  // The rules that have had a complete run, and those that have failed, since OnResync.
  std::set<std::string> completed_, failed_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_HELD_TARGETS_H_
