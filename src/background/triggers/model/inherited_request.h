#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_INHERITED_REQUEST_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_INHERITED_REQUEST_H_

// Which recorded request a rule may use for the objects that it takes over from other rules. With a
// wrong one, a RoleBinding for the creator of a Namespace would name another user. Pure functions.

#include <string>
#include <vector>

#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// Whether `rule` is the removed rule `id` under the name of another policy. If it has random
// values, settings such as `synchronize` may differ, because `record` may lack their last edit.
bool IsTwin(const TriggerRule& rule, const std::string& id, const RuleRecord& record);
// The first such rule of the catalog, or null.
const TriggerRule* TwinOf(const Catalog& catalog, const std::string& id, const RuleRecord& record);

// Whether two requests, as JSON, have the same user and old object, as far as the rule reads those.
bool RequestsAgree(const TriggerRule& rule, const std::string& a, const std::string& b);

// Gives a task without a request that of the identical rule, or of the only predecessor that has
// one. If there are several, it sets RuleTask::predecessors. `chosen` is the RuleId that an earlier
// attempt has picked among those, or empty.
void InheritRequest(std::vector<Predecessor> predecessors, const std::string& chosen,
                    RuleTask& task);

// Returns one of the predecessors that `rule` is known to replace, or null if their requests
// disagree.
const Predecessor* UndisputedPredecessor(const TriggerRule& rule,
                                         const std::vector<Predecessor>& predecessors);

// Keeps the task from taking over objects that were generated for another request than its own.
void BarOtherRequests(const std::vector<Predecessor>& predecessors, RuleTask& task);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_INHERITED_REQUEST_H_
