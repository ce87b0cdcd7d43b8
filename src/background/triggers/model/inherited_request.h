#ifndef PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_INHERITED_REQUEST_H_
#define PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_INHERITED_REQUEST_H_

// Decides which stored admission request a rule may use for the objects that it takes over from
// other rules, its *predecessors*. Suppose that a rule generates a RoleBinding for the creator of
// each Namespace, and its policy is renamed. The new rule never saw those creations, so it needs
// the old rule's requests. With a wrong request, the RoleBinding would name another user.
//
// These functions make no API calls and keep no state.

#include <string>
#include <vector>

#include "background/triggers/model/rule_task.h"

namespace portcullis::background {

// Returns true if `rule` is the same as the removed rule `id`, apart from the policy's name. For
// rules with random values, the comparison ignores settings such as `synchronize`, which may be out
// of date in `record`.
bool IsTwin(const TriggerRule& rule, const std::string& id, const RuleRecord& record);
// Returns the first rule of the catalog for which IsTwin is true, or null.
const TriggerRule* TwinOf(const Catalog& catalog, const std::string& id, const RuleRecord& record);

// Returns true if the JSON requests `a` and `b` have the same user and the same old object. Each of
// those is compared only if the rule reads it.
bool RequestsAgree(const TriggerRule& rule, const std::string& a, const std::string& b);

// Copies a predecessor's request into a task that has none. Identical rules are preferred. Next
// comes the rule with the ID `chosen`, which an earlier attempt may have picked. If several
// candidates remain, or nothing shows yet that the trigger has an object of the only one, they go
// into RuleTask::predecessors, and the run chooses.
void InheritRequest(std::vector<Predecessor> predecessors, const std::string& chosen,
                    RuleTask& task);

// Returns one of the predecessors that `rule` is known to replace. Returns null if there is none,
// or if their requests disagree.
const Predecessor* UndisputedPredecessor(const TriggerRule& rule,
                                         const std::vector<Predecessor>& predecessors);

// Returns true if `successor` might generate `object`, which belongs to `owner`, but cannot be
// evaluated because neither rule has stored the admission request. For most objects, a name that
// may fit the successor's name patterns is enough. An RBAC object or a clone grants access, and a
// guess must not keep it alive. Such an object counts only if a run has listed it for `successor`
// in TriggerState::likely_wanted_by.
bool LacksRequestFor(const TriggerRule& successor, const TriggerStates& states, const Owner& owner,
                     const Downstream& object);

// A run must not take over objects that were generated for a different request, such as another
// user's. This adds the predecessors with such objects to RuleTask::barred_rules.
void BarOtherRequests(const std::vector<Predecessor>& predecessors, RuleTask& task);

}  // namespace portcullis::background

#endif  // PORTCULLIS_BACKGROUND_TRIGGERS_MODEL_INHERITED_REQUEST_H_
