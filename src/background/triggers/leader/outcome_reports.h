#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_OUTCOME_REPORTS_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_OUTCOME_REPORTS_H_

// Turns what a generate or mutate-existing rule has done into events and report results. Thread of
// the loop only.

#include <memory>
#include <string>

#include "background/reports/report_queue.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

struct ReportedRun {
  const std::shared_ptr<const Catalog>& catalog;  // that has the rule
  const ObjectRef& trigger;
  const std::string& uid;
  const RuleTask& task;
  const RuleOutcome& outcome;
  bool has_failed_before = false;
};

void ReportOutcome(EventRecorder& events, ReportQueue& reports, const ReportedRun& run);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_LEADER_OUTCOME_REPORTS_H_
