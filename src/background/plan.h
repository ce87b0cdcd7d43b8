#ifndef PORTCULLIS_BACKGROUND_PLAN_H_
#define PORTCULLIS_BACKGROUND_PLAN_H_

// Plans what the controllers would change, by running their own reconciliation without writing.
// Calls block.

#include <functional>
#include <string>

#include "background/cluster/writer.h"
#include "background/evaluator.h"
#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

struct PlanSink {
  using ErrorHandler = std::function<void(const std::string& cause, const base::Error& error)>;

  // `cause` is the policy and rule, or the TTL label.
  std::function<void(const std::string& cause, const Change& change)> change;
  // Is called when the plan is incomplete, or a rule would fail.
  ErrorHandler problem;
  // Returns true if this trigger or candidate for deletion belongs to the plan. If the function is
  // unset, all objects do.
  std::function<bool(const doc::Value& object)> includes = {};
  // Receives a change that --kyverno-compat prevents. May be unset.
  std::function<void(const std::string& cause, const Hold& hold)> hold = {};
  // Adds to `task` what the journal has stored about the rule and trigger. It is unset if the
  // controllers have never run.
  std::function<void(const Owner& owner, RuleTask& task)> recall = {};
  // Receives an object that no rule generates, but that the plan does not delete, because it looks
  // like a copy or its trigger is gone. May be unset.
  std::function<void(const std::string& cause, const ObjectRef& object, const std::string& reason)>
      unclaimed = {};
  // Receives an error that can hide only unclaimed objects, and no change. It must be set if
  // `unclaimed` is.
  ErrorHandler may_lack_unclaimed = {};
};

// Reports to `sink` what the enabled controllers would write when they first start, and what
// cleanup policies would delete if they were due now. `client` must have run discovery.
void PlanChanges(ClusterClient& client, const PolicyView& view,
                 const controllers::Selection& enabled, const PlanSink& sink);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_PLAN_H_
