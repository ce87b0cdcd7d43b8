#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_SYNC_HISTORY_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_SYNC_HISTORY_H_

// Works out what has happened to a generated object since it last agreed with its rule. Suppose
// that the Secret generated for a Namespace differs from what the rule generates now. A user may
// have edited it, or the Secret from which it is cloned may have changed. The caller needs to know
// which before it decides whether to overwrite the Secret.
//
// The answer can also be that an update or deletion is *held*: it waits for the user, because
// Kyverno would not have made it (docs/holds.md). No function here calls the API server.

#include "background/triggers/model/kyverno_prediction.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// The history of one object that a rule generates, and that already exists in the cluster.
struct SyncHistory {
  struct Inputs {
    // The rule, why it runs, and what the leader remembers about its objects.
    const RuleTask& task;
    const KyvernoPrediction& prediction;
    const doc::Value& trigger;
    // The resource, namespace and name of the generated object.
    const ObjectRef& ref;
    // The object as it is in the cluster.
    const doc::Value& live;
    // The object as the rule generates it now.
    const doc::Value& wanted;
    // The object that the rule clones, or null if the rule does not clone.
    const doc::Value& source;
    // True if `live` belongs to this rule and this trigger.
    bool is_own;
    // True if `wanted` may have random values or times, so that it cannot be compared with `live`.
    bool is_volatile;
  };
  static SyncHistory Of(const Inputs& inputs);

  // What has happened, such as kEdited or kSourceEdited.
  Situation::History state = Situation::History::kInSync;
  // An earlier run of the rule has found a user's edit, and has held the update that would undo it.
  bool is_edit_held = false;
};

// Returns whether a user has applied a manifest over `live` while no rule generated it, for example
// while its policy was deleted. The object then belongs to the user, and no rule changes it.
// `source` is the object that the rule clones now, or null.
bool IsTakenByUser(const RuleTask& task, const ObjectRef& ref, const doc::Value& live,
                   const doc::Value& source);

// Returns the record to store when `decision` holds the update of `live`, so that later runs hold
// it too. If the object is held already, it returns the existing record.
UpdateHold HoldAfter(const RuleTask& task, const Decision& decision, const doc::Value& live,
                     const doc::Value& source);

// Returns the history of an object that the rule no longer generates. It mainly says whether the
// deletion is already scheduled, due or held. Pass true for `is_dropped` if an admission request
// proves that an update of the trigger made the object obsolete. An earlier hold is then ignored.
Situation::History HistoryOfUnwanted(const RuleTask& task, const Downstream& object,
                                     bool is_dropped);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_SYNC_HISTORY_H_
