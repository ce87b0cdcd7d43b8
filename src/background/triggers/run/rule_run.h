#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_RUN_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_RUN_H_

// The entry point for running one generate or mutate-existing rule for one trigger, which is the
// object that the rule matches. For example, when the Namespace `shop` is created, the leader
// describes the work in a RuleTask. A job on a worker thread passes that to RunRule, which creates
// the Namespace's Secret and reports what it has done in a RuleOutcome.

#include <optional>
#include <string>

#include "background/cluster/writer.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// Returns `state.marks`, updated with the outcome of a run of a synchronized rule. *Marks* are the
// facts about a rule and trigger that are stored for the next leader, such as "this clone must be
// created again". The caller must already have added the outcome's objects to `state.objects`.
SyncMarks MarksAfter(const TriggerState& state, const RuleTask& task, const RuleOutcome& outcome,
                     const PolicyView& view);

// Evaluates the task's rule, and creates, updates or deletes objects accordingly. A failure is
// returned in RuleOutcome::error. It blocks on the API server, so call it from a job.
//
// `trigger` and `uid` identify the trigger, and `object` is its current content. Pass null for
// `object` if the trigger is gone, or if the task has an admission request to evaluate instead.
RuleOutcome RunRule(Writer writer, const PolicyView& view, const RuleTask& task,
                    const ObjectRef& trigger, const std::string& uid, const doc::Value& object);

// Finds the trigger with this `uid`, by listing the kind and namespace that the labels of the
// generated `object` name. The result has an empty name if the trigger no longer exists.
//
// Returns nullopt if it cannot search: the generated object is gone, its labels name another UID,
// or the API server does not store the trigger's kind. It blocks on the API server, so call it from
// a job.
base::Result<std::optional<ObjectRef>> LocateTrigger(ClusterClient& client, const ObjectRef& object,
                                                     const std::string& uid);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_RUN_H_
