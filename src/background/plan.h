#ifndef PORTCULLIS_BACKGROUND_PLAN_H_
#define PORTCULLIS_BACKGROUND_PLAN_H_

// Plans what the controllers would change, by running their own reconciliation without writing.
// Calls block.

#include <functional>
#include <string>

#include "background/cluster/writer.h"
#include "background/evaluator.h"
#include "background/triggers/journal/stored_state.h"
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
  // Receives an object that is held, or that stays although no rule wants it. May be unset.
  std::function<void(const std::string& cause, const LeftObject& object)> left = {};
  // Receives an error that can hide only unclaimed objects, and no change. If it is unset,
  // such objects are looked for only if a rule synchronizes.
  ErrorHandler may_lack_unclaimed = {};
};

// Reports to `sink` what the enabled controllers would write when they first start, and what
// cleanup policies would delete if they were due now. `client` must have run discovery.
// `journal` is what the controllers have stored. Pass an empty one if they have never run.
void PlanChanges(ClusterClient& client, PolicyView view, const controllers::Selection& enabled,
                 const StoredState& journal, const PlanSink& sink);

// Returns the journal of the cluster's only installation with the default name. If there is none,
// or it cannot be read, the result is that of a first start. Outside a migration, policies from
// files are then taken for an edit, which follows the comparison of that start.
StoredState FindJournal(ClusterClient& client, const PolicyView& view);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_PLAN_H_
