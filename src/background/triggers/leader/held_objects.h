#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_HELD_OBJECTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_HELD_OBJECTS_H_

// Keeps the list of held objects, for the log and for `portcullis triggers list`. With
// --kyverno-compat, an update or deletion that Kyverno would not make is *held*: the object stays
// as it is until the user decides (docs/holds.md). An example is a generated Secret whose trigger
// was deleted while the controllers were down.
//
// The list is in memory, and a new leader rebuilds it by running the rules. An Owner is the rule
// and trigger of such a run. Use the class only on the thread of the event loop.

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
  // The arguments must outlive this object. `records` has what is stored about each rule for the
  // next leader, by the rule's ID.
  HeldObjects(Environment& env, TriggerStates& states, std::map<std::string, RuleRecord>& records)
      : env_(env), states_(states), records_(records) {}

  // Returns whether the rule with this ID holds a change of `object`.
  bool Has(const std::string& rule, const ObjectRef& object) const {
    return owners_.contains({rule, object.Key()});
  }
  // Adds the holds that a run has found, and removes those that the run shows to have ended.
  void Learn(const Owner& owner, const RuleOutcome& outcome);
  // Removes the holds for which `keep` returns false. It also removes a held deletion if the object
  // is gone, or now belongs to another owner.
  void Retain(const std::function<bool(const Owner&, const Downstream&)>& keep);
  // Stores in `records` the targets whose mutation the rule holds. They must stay held after
  // --predict-kyverno=false, when running the rule no longer finds holds.
  void LearnTargets(const std::string& rule, const RuleOutcome& outcome);
  // Copies the held targets of the task's rule from `records` into the task.
  void RecallTargets(RuleTask& task) const;
  // Removes the targets that are no longer held from `records`. It does so only for rules that have
  // run for existing triggers since the last call, without a failure.
  void OnResync();
  // Returns the owners that have at least one hold.
  std::vector<Owner> owners() const;
  // Adds the holds to `out`, for `portcullis triggers list`, and logs each one the first time.
  // A new hold of a deletion is left out while `awaits_update` says that a recorded update of its
  // trigger is still on its way, because that update may end the hold.
  void List(const std::function<bool(const Owner&)>& awaits_update, Backlog& out);

 private:
  using Key = std::pair<std::string, std::string>;  // RuleId, ObjectRef::Key

  void End(const Key& key);
  // Adds the target's UID to `record`. If there is no room, it notes the target's creation time
  // instead, and all targets up to that time count as held.
  void StoreTarget(const Downstream& target, RuleRecord& record);

  Environment& env_;
  TriggerStates& states_;
  std::map<std::string, RuleRecord>& records_;
  // The IDs of the mutate-existing rules that have run for existing triggers (`swept_`) or have
  // failed (`failed_`) since the last OnResync.
  std::set<std::string> swept_, failed_;
  // Says under which owner `states_` has each hold. If several triggers of a rule hold one object,
  // only the latest counts, so the object is listed once.
  std::map<Key, Owner> owners_;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_HELD_OBJECTS_H_
