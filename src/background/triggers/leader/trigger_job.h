#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_JOB_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_JOB_H_

// One job of TriggerQueue, which runs all waiting rules of one *trigger*, such as a new Namespace.
// The queue fills it in on the thread of the event loop, a thread of the pool calls ExecuteAll, and
// the queue then reads `outcomes`.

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
  ObjectRef trigger;
  // True if the watch has reported the trigger's deletion.
  bool is_deleted = false;
  std::vector<RuleTask> tasks = {};
  // For each task, the API version in which its rule reads the trigger, or null if any will do.
  std::vector<ResourcePtr> versions = {};
  std::vector<RuleOutcome> outcomes = {};

  // Runs the tasks in order, and adds an outcome for each. It blocks on the API server.
  void ExecuteAll(Environment& env, Writer writer);
};

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_TRIGGER_JOB_H_
