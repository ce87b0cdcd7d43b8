#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_NAME_OWNERSHIP_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_NAME_OWNERSHIP_H_

// Finds out whom an existing object belongs to when a rule generates one of the same name. Suppose
// that a rule generates the Secret shop/pull for the Namespace `shop`, and that Secret exists. It
// may belong to this rule and trigger, to another trigger, to another rule or to a user. The answer
// decides whether the rule may overwrite it.

#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// The fields describe one run of the rule. What they refer to must outlive this struct.
struct NameOwnership {
  const Writer& writer;
  const PolicyView& view;
  const RuleTask& task;
  const RuleLookups& lookups;
  // The rule and trigger that want the name.
  const Owner& claimant;
  // The run may take existing objects over but creates none, for example because the trigger is
  // older than the rule.
  bool only_adopts;
  // The rule runs because the trigger was created.
  bool is_creation;

  // Returns whom `live`, the object in the cluster, belongs to. `produced` is what the rule has
  // generated under that name. It blocks on the API server, so call it from a job.
  base::Result<Situation::Owner> Of(const ObjectRef& ref, const doc::Value& live,
                                    const doc::Value& produced) const;
  // After a restore from a backup, an object's labels still name the old UID of its trigger.
  // Returns whether `live` is such an object of this rule, and this trigger may synchronize it. The
  // result is false if the rule has random values, or if an update might need the user's approval
  // (docs/holds.md).
  bool IsRestored(const doc::Value& live) const;

 private:
  // Returns whether the leader remembers `live` as an object of `claimant`.
  bool IsKnown(const doc::Value& live) const;
  // Returns whether `owner` names no trigger, or one that seems to be gone.
  bool HasLostTrigger(const Owner& owner) const;
  // Returns whether `claimant` may take `live` over by changing only its labels, for example
  // because the object's rule has just been removed.
  base::Result<bool> IsAdoptable(const ObjectRef& ref, const doc::Value& live) const;
  // Returns whether somebody has deleted the generated object and created `live` before the rule
  // could restore it, as `kubectl replace --force` does.
  base::Result<bool> ReplacesOurs(const ObjectRef& ref, const doc::Value& live) const;
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_NAME_OWNERSHIP_H_
