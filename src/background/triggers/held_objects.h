#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_HELD_OBJECTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_HELD_OBJECTS_H_

// The objects that --kyverno-compat keeps from being deleted or overwritten, because Kyverno would
// leave them alone. Each leader finds them again. Thread of the loop only.

#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "background/environment.h"
#include "background/triggers/backlog.h"
#include "background/triggers/rule_run.h"

namespace portcullis::background {

class HeldObjects {
 public:
  explicit HeldObjects(Environment& env) : env_(env) {}

  // For RuleTask::held.
  std::map<std::string, Reason> DeletionsOf(const Owner& owner) const;
  bool Has(const std::string& rule, const ObjectRef& object) const {
    return entries_.contains({rule, object.Key()});
  }
  // Announces the new holds of the outcome, and ends those that it has settled.
  void Learn(const PolicyEntry& policy, const Owner& owner, const RuleOutcome& outcome);
  // Ends the holds for which `keep` is false.
  void Retain(const std::function<bool(const Owner&, const Downstream&)>& keep);
  std::vector<Owner> owners() const;
  void List(Backlog& out) const;

 private:
  using Key = std::pair<std::string, std::string>;  // RuleId, ObjectRef::Key
  struct Entry {
    Owner owner;
    Hold hold;
  };

  void End(const Key& key);

  Environment& env_;
  std::map<Key, Entry> entries_;
  std::map<Owner, std::set<std::string>> by_owner_;  // ObjectRef::Key
};

// "its source is missing; Kyverno would not delete it".
std::string DetailOf(const Hold& hold);
// The command that deletes the object, or lets the controllers update it.
std::string CommandFor(const Hold& hold);
std::string DeleteCommand(const ObjectRef& object);
void Announce(telemetry::Log& log, const std::string& policy, const Hold& hold);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_HELD_OBJECTS_H_
