#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_JOB_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_JOB_H_

// One job of TriggerQueue, which runs all waiting rules of one *trigger*, such as a new Namespace.
// The queue fills it in on the thread of the event loop, a thread of the pool calls ExecuteAll, and
// the queue then reads `outcomes`.

#include <cstdint>
#include <string>
#include <vector>

#include "background/environment.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

inline Controller ControllerOf(const TriggerRule& rule) {
  return rule.generates ? Controller::kGenerate : Controller::kMutateExisting;
}

struct TriggerJob {
  ViewPtr view;
  std::string uid;
  // Its resource is null if the leader does not know the trigger. The job then searches for it.
  ObjectRef trigger;
  // The value of GeneratedObjects::clock before the job has read any source.
  std::uint64_t source_clock = 0;
  // True if the watch has reported the trigger's deletion.
  bool is_deleted = false;
  // True if a rule was left out of this job because it must wait, for example for a write to the
  // journal.
  bool has_postponed = false;
  std::vector<RuleTask> tasks = {};
  // For each task, the API version in which its rule reads the trigger, or null if any will do.
  std::vector<ResourcePtr> versions = {};
  std::vector<RuleOutcome> outcomes = {};

  // Runs the tasks in order, and adds an outcome for each. It blocks on the API server.
  void ExecuteAll(Environment& env, Writer writer);
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_JOB_H_
