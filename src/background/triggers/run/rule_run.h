#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_RUN_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_RUN_H_

// The entry point for running one generate or mutate-existing rule for one trigger, which is the
// object that the rule matches. For example, when the Namespace `shop` is created, the leader
// describes the work in a RuleTask. A job on a worker thread passes that to RunRule, which creates
// the Namespace's Secret and reports what it has done in a RuleOutcome. No run deletes an object,
// except to create it again; see sweep.h. All functions block on the API server.

#include <string>

#include "background/cluster/writer.h"
#include "background/evaluator.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// Returns true if the rule handles this recorded request, or "" for none, by bringing its objects
// in line with the stored trigger. Otherwise it runs once for the request.
bool FollowsStoredTrigger(const TriggerRule& rule, const std::string& request);

// Evaluates the task's rule, and writes objects accordingly. A failure is returned in
// RuleOutcome::error. `object` is the current content of the trigger. Pass null if the trigger is
// gone, or if the rule runs once for the task's request.
RuleOutcome RunRule(Writer writer, const PolicyView& view, const RuleTask& task,
                    const ObjectRef& trigger, const doc::Value& object);

// What the three kinds of run below share. It borrows all its members.
struct RuleRun {
  const Writer& writer;
  Evaluator& evaluator;
  const RuleTask& task;
  const ObjectRef& trigger;
  const doc::Value& object;
  RuleOutcome& out;

  // Returns the task's recorded request, or else a request for each operation that the task's
  // causes stand for.
  base::Result<std::vector<match::AdmissionRequest>> Requests(base::Arena& arena) const;
  // Creates the object. Returns null if its namespace is going away.
  base::Result<doc::Value> Create(const ObjectRef& ref, const doc::Value& content, bool applies,
                                  base::Arena& arena) const;
};

// Creates and updates the objects that a synchronized rule wants for the stored trigger.
base::Result<void> Apply(const RuleRun& run);
// Creates the missing objects of a generate rule for one event.
base::Result<void> GenerateOnce(const RuleRun& run);
// Updates each target of a mutate-existing rule once.
base::Result<void> MutateExisting(const RuleRun& run);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_RUN_RULE_RUN_H_
