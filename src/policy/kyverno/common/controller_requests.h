#ifndef PORTCULLIS_POLICY_KYVERNO_COMMON_CONTROLLER_REQUESTS_H_
#define PORTCULLIS_POLICY_KYVERNO_COMMON_CONTROLLER_REQUESTS_H_

// Keeps classic and CEL policies from blocking the requests of Kubernetes' own controllers
// (autogen/skips.h). Only the request's thread uses this code.

#include "autogen/skips.h"
#include "policy/common/context.h"
#include "policy/common/family.h"

namespace portcullis::policy::kyverno {

// Returns true if an autogen rule that matches the request should skip it, and tells the request's
// observer why. The caller need not set `rule.sees_every_pod`.
bool SkipsGeneratedRule(autogen::GeneratedRule rule, const PolicyInfo& policy,
                        RequestContext& context);

// Returns the mutated object, but with the Pod's spec, or the ReplicaSet's or Job's template, of
// `before` if the request protects that (autogen/skips.h).
doc::Value WithoutBlockingChange(const doc::Value& before, const RequestContext& context);

// Returns true if the request changes only the finalizers or owners of a Pod. `before` is its
// object before any mutation. A failed mutation does not deny such a request.
bool OnlyReleasesPod(const doc::Value& before, const RequestContext& context);

// Returns true if the evaluation is for a report, and only asks whether the policy still matches a
// stored object.
inline bool IsScopeCheck(const RequestContext& context) {
  return context.purpose == Purpose::kReport && context.reconciling != nullptr &&
         context.reconciling->match_only;
}

// Returns true if the webhook asks which generate and mutate-existing rules need a record of the
// request. The controllers also ask whether a rule matches, but they name the rule.
inline bool IsRecordingCheck(const RequestContext& context) {
  return context.purpose == Purpose::kBackground && context.reconciling != nullptr &&
         context.reconciling->match_only && context.reconciling->rule.empty();
}

}  // namespace portcullis::policy::kyverno

#endif  // PORTCULLIS_POLICY_KYVERNO_COMMON_CONTROLLER_REQUESTS_H_
