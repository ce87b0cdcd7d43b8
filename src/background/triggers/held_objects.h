#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_HELD_OBJECTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_HELD_OBJECTS_H_

// Logs and lists the objects that --kyverno-compat keeps from being deleted or overwritten
// (docs/holds.md). Each leader finds them again. Thread of the loop only.

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "background/environment.h"
#include "background/triggers/backlog.h"
#include "background/triggers/rule_run.h"

namespace portcullis::background {

class HeldObjects {
 public:
  // Both are borrowed.
  HeldObjects(Environment& env, TriggerStates& states) : env_(env), states_(states) {}

  bool Has(const std::string& rule, const ObjectRef& object) const {
    return owners_.contains({rule, object.Key()});
  }
  // Adds the holds of the outcome to the owner's record, and ends those that it has settled.
  void Learn(const Owner& owner, const RuleOutcome& outcome);
  // Ends the holds for which `keep` is false, and those of deletions whose object has passed to
  // another trigger or rule.
  void Retain(const std::function<bool(const Owner&, const Downstream&)>& keep);
  std::vector<Owner> owners() const;
  // Also logs those that it lists for the first time.
  void List(Backlog& out);

 private:
  using Key = std::pair<std::string, std::string>;  // RuleId, ObjectRef::Key

  void End(const Key& key);

  Environment& env_;
  TriggerStates& states_;
  // Whose record has each hold. Several triggers of a rule may hold one object, which is listed
  // once.
  std::map<Key, Owner> owners_;
};

// "its source is missing; Kyverno would not delete it".
std::string DetailOf(const Hold& hold);
// The command that deletes the object, or lets the controllers update it.
std::string CommandFor(const Hold& hold);
std::string DeleteCommand(const ObjectRef& object);
void Announce(telemetry::Log& log, const std::string& policy, const Hold& hold);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_HELD_OBJECTS_H_
