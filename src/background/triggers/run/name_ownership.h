#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_NAME_OWNERSHIP_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_NAME_OWNERSHIP_H_

// When a rule generates a name that exists already, this finds out who owns that object: this rule
// and trigger, another one, or a user. Blocks.

#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// The references are borrowed.
struct NameOwnership {
  const Writer& writer;
  const PolicyView& view;
  const RuleTask& task;
  const RuleLookups& lookups;
  const Owner& claimant;  // the rule and trigger of the run
  bool only_adopts;       // the trigger is older than the rule
  bool is_creation;       // of the trigger

  // `live` is the stored object, and `produced` is what the rule has generated for its name.
  base::Result<Situation::Owner> Of(const ObjectRef& ref, const doc::Value& live,
                                    const doc::Value& produced) const;
  // Whether the object comes from a backup, and follows this trigger from now on. It is false for
  // an object that may be held, and for one with random values, which is only relabelled.
  bool IsRestored(const doc::Value& live) const;

 private:
  bool IsKnown(const doc::Value& live) const;
  bool HasLostTrigger(const Owner& owner) const;
  // Whether only the labels of an object must change to make it this rule's, for this trigger.
  base::Result<bool> IsAdoptable(const ObjectRef& ref, const doc::Value& live) const;
  // Whether somebody has deleted our object and created this one before the rule could restore it,
  // as `kubectl replace --force` does.
  base::Result<bool> ReplacesOurs(const ObjectRef& ref, const doc::Value& live) const;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_NAME_OWNERSHIP_H_
