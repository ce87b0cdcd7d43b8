#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_OUTCOME_REPORTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_OUTCOME_REPORTS_H_

// Turns what a generate or mutate-existing rule has done into Kubernetes Events and PolicyReport
// results. For example, a generated Secret gets a PolicyApplied Event. Use it only on the thread of
// the event loop.

#include <memory>
#include <string>

#include "background/reports/report_queue.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// One finished run of a rule for a trigger, which is the object that the rule matches.
struct ReportedRun {
  // The loaded policies, which include the rule that has run.
  const std::shared_ptr<const Catalog>& catalog;
  const ObjectRef& trigger;
  // The UID of the trigger.
  const std::string& uid;
  const RuleTask& task;
  const RuleOutcome& outcome;
  // An earlier attempt has failed, so this result must replace the error in the trigger's report.
  bool has_failed_before = false;
};

void ReportOutcome(EventRecorder& events, ReportQueue& reports, const ReportedRun& run);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_OUTCOME_REPORTS_H_
