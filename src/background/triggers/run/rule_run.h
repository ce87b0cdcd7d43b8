#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_RUN_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_RUN_H_

// Runs one generate or mutate-existing rule for one trigger. Blocks. Decide (object_decision.h)
// says what happens to each object that exists, which is read just before.

#include <optional>
#include <string>

#include "background/cluster/writer.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// The marks that a synchronized rule needs after a run. `state` has learned the outcome's objects.
SyncMarks MarksAfter(const TriggerState& state, const RuleTask& task, const RuleOutcome& outcome,
                     const PolicyView& view);

// `object` is the trigger as it is stored now. It is null if the trigger with this `uid` is gone,
// or if the task has a recorded request.
RuleOutcome RunRule(Writer writer, const PolicyView& view, const RuleTask& task,
                    const ObjectRef& trigger, const std::string& uid, const doc::Value& object);

// Finds the trigger that the labels of a downstream name. Its name is empty if it is gone. Nullopt:
// the labels prove nothing.
base::Result<std::optional<ObjectRef>> LocateTrigger(ClusterClient& client,
                                                     const Downstream& downstream,
                                                     const std::string& uid);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_RUN_H_
