#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_HELD_OBJECTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_HELD_OBJECTS_H_

// Logs and lists the objects that --kyverno-compat keeps from being deleted or overwritten
// (docs/holds.md). Each leader finds them again. Thread of the loop only.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/environment.h"
#include "background/triggers/journal/backlog.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

class HeldObjects {
 public:
  // All are borrowed. `records` are those of the checkpoint.
  HeldObjects(Environment& env, TriggerStates& states, std::map<std::string, RuleRecord>& records)
      : env_(env), states_(states), records_(records) {}

  bool Has(const std::string& rule, const ObjectRef& object) const {
    return owners_.contains({rule, object.Key()});
  }
  // Adds the holds of the outcome to the owner's record, and ends those that it has settled.
  void Learn(const Owner& owner, const RuleOutcome& outcome);
  // Ends the holds for which `keep` is false, and those of deletions whose object has passed to
  // another trigger or rule.
  void Retain(const std::function<bool(const Owner&, const Downstream&)>& keep);
  // Stores in the checkpoint which targets a mutate-existing rule holds, so that they stay held
  // once the prediction is off.
  void LearnTargets(const std::string& rule, const RuleOutcome& outcome);
  // Tells the task about those stored holds.
  void RecallTargets(RuleTask& task) const;
  // Forgets the targets that the passes since the last call have not held again.
  void OnResync();
  std::vector<Owner> owners() const;
  // Adds the holds to the backlog, and logs each one the first time.
  void List(Backlog& out);

 private:
  using Key = std::pair<std::string, std::string>;  // RuleId, ObjectRef::Key

  void End(const Key& key);
  void StoreTarget(const Downstream& target, RuleRecord& record);

  Environment& env_;
  TriggerStates& states_;
  std::map<std::string, RuleRecord>& records_;
  // The mutate-existing rules that this leader has run for existing triggers, and those of them
  // that have failed since the last resync.
  std::set<std::string> swept_, failed_;
  // Whose record has each hold. Several triggers of a rule may hold one object, which is listed
  // once.
  std::map<Key, Owner> owners_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_HELD_OBJECTS_H_
