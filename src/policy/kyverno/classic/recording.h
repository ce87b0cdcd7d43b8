#ifndef PORTCULLIS_POLICY_KYVERNO_CLASSIC_RECORDING_H_
#define PORTCULLIS_POLICY_KYVERNO_CLASSIC_RECORDING_H_

// Decides whether the webhook must record a request for a generate or mutate-existing rule that has
// a `context`. For example, a rule that acts on crashing Pods does not need the status updates of
// healthy ones. The controllers run the rule later, so a request is left out only if the rule's
// preconditions are certain to be false then too. Only the request's thread uses its Context.

#include "doc/value.h"
#include "policy/kyverno/classic/policy.h"

namespace portcullis::policy::kyverno::classic {

// Returns true if the preconditions and the `variable` entries of `rule` read nothing that can
// differ between the admission of a request and the run of the rule, apart from lookups.
bool HasSteadyPreconditions(const doc::Value& rule);

// Returns true if the rule's preconditions are false without a lookup, and cannot change later.
bool IsSkippedWithoutLookups(const Policy& policy, const Rule& rule, Context& context);

}  // namespace portcullis::policy::kyverno::classic

#endif  // PORTCULLIS_POLICY_KYVERNO_CLASSIC_RECORDING_H_
