#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_SYNC_HISTORY_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_SYNC_HISTORY_H_

// Finds out what has happened to a generated object since it last agreed with its rule: whether
// somebody has edited it, and whether a hold still stands (docs/holds.md). Pure functions.

#include "background/triggers/model/kyverno_prediction.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// The history of a stored object whose name the rule generates.
struct SyncHistory {
  // All are borrowed.
  struct Inputs {
    const RuleTask& task;
    const KyvernoPrediction& prediction;
    const doc::Value& trigger;
    const ObjectRef& ref;
    const doc::Value& live;
    const doc::Value& wanted;
    const doc::Value& source;  // null: it is no clone
    bool is_own;               // it belongs to this rule and trigger
  };
  static SyncHistory Of(const Inputs& inputs);

  Situation::History state = Situation::History::kInSync;
  bool is_edit_held = false;  // by an earlier run
};

// Whether a user has applied a manifest over the object while no rule generated it, which makes it
// theirs. `source` is what the rule clones now, or null.
bool IsTakenByUser(const RuleTask& task, const ObjectRef& ref, const doc::Value& live,
                   const doc::Value& source);

// What to store when the update of `live` is held.
UpdateHold HoldAfter(const RuleTask& task, const Decision& decision, const doc::Value& live,
                     const doc::Value& source);

// The history of an object that the rule no longer generates. `is_dropped`: a recorded update of
// the trigger proves the cause, so a deletion that was held for lack of that proof may go ahead.
Situation::History HistoryOfUnwanted(const RuleTask& task, const Downstream& object,
                                     bool is_dropped);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_SYNC_HISTORY_H_
